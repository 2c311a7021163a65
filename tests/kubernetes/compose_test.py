"""Runs the image under Docker Compose, also in place of ZooKeeper's.

Usage: tools/test kubernetes, which runs this script in ./sandbox.
"""

import json
import os
import unittest
from pathlib import Path

from support import (IMAGE, PACKAGES, ROOT, Writer, connect, run, step,
                     wait_until)

HOSTS = "127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183"
START_ZOOKEEPER = """#!/bin/sh
echo "$ZOO_MY_ID" > /data/myid
printf '%s\\n' dataDir=/data dataLogDir=/datalog tickTime=2000 initLimit=30 \\
  syncLimit=10 admin.enableServer=false $ZOO_SERVERS > /tmp/zoo.cfg
exec JAVA -Xmx128m -XX:TieredStopAtLevel=1 -Dzookeeper.preAllocSize=64 \\
  -cp '/jars/*' org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/zoo.cfg
"""


def setUpModule():
    os.chdir(os.environ["SANDBOX"] + "/state")
    run(f"docker load --input {PACKAGES}/*.oci-root.tar")


def build_zookeeper_image():
    """Lays out Debian's ZooKeeper like the official image."""
    java = Path(run("realpath $(command -v java)").strip())
    home = java.parents[1]
    Path("start").write_text(START_ZOOKEEPER.replace("JAVA", str(java)))
    run(f"""mkdir -p zk/{{bin,jars,data,datalog,tmp}}
        install start zk && cp $(command -v busybox) zk/bin/sh
        cp -rL --parents {java} {home}/conf \\
          {home}/lib/{{server,modules,*.so,*.cfg,*.dat}} \\
          $(ldd {java} {home}/lib/server/libjvm.so zk/bin/sh |
            grep -oP '\\s\\K/(usr/)?lib(64)?/(?!jvm)\\S+' | sort -u) zk
        cp -L /usr/share/java/zookeeper{{,-jute}}.jar \\
          /usr/share/java/slf4j-{{api,simple}}.jar \\
          /usr/share/java/{{metrics-core,snappy-java,commons-io}}.jar \\
          /usr/share/java/netty-*[a-z].jar zk/jars
        chown 1000:1000 zk/{{data,datalog,tmp}}
        tar -cC zk . | docker import -c 'USER 1000:1000' -c 'CMD ["/start"]' \\
          -c 'VOLUME /data /datalog' - zookeeper""")


class ComposeTest(unittest.TestCase):
    def compose(self, words):
        return run(f"QUORATE_IMAGE={IMAGE} docker-compose {words}")

    def use(self, **settings):
        """Writes a compose file like that of the official image's manual."""
        servers = " ".join(f"server.{n}=zoo{n}:2888:3888;2181"
                           for n in (1, 2, 3))
        Path("compose.yaml").write_text(json.dumps({"services": {
            f"zoo{n}": {
                "hostname": f"zoo{n}", "ports": [f"218{n}:2181"], **settings,
                "environment": {"ZOO_MY_ID": n, "ZOO_SERVERS": servers}}
            for n in (1, 2, 3)}}))

    def assert_one_ensemble(self, services, port):
        statuses = [json.loads(self.compose(
            f"exec -T {name} quorate status --json "
            f"--endpoints 127.0.0.1:{port}")) for name in services]
        self.assertEqual(len({each["ensemble_id"] for each in statuses}), 1)
        self.assertEqual([each["role"] for each in statuses].count("leader"), 1)

    def test_the_compose_file_survives_the_loss_of_a_member(self):
        run(f"cp {ROOT}/packaging/image/compose.yaml .")
        self.addCleanup(self.compose, "down --volumes")
        self.compose("up --detach")
        wait_until("it names the next step",
                   lambda: "quorate init" in self.compose("logs"))
        self.compose("exec -T quorate1 quorate init")
        self.compose("up --wait")
        self.assert_one_ensemble(["quorate1", "quorate2", "quorate3"], 7400)
        writer = Writer(connect(HOSTS))
        self.compose("kill quorate1")
        writer.await_write()
        self.compose("up --wait")
        writer.finish()
        self.compose("exec -T quorate2 quorate snapshot save - > saved")
        self.assertIn("intact", run(
            f"docker run --rm -v $PWD/saved:/saved {IMAGE} "
            "quorate snapshot inspect /saved"))

    def test_it_replaces_running_zookeeper_servers(self):
        build_zookeeper_image()
        self.use(image="zookeeper")
        self.addCleanup(self.compose, "down --volumes")
        self.compose("up --detach")
        self.addCleanup(lambda: self.compose("logs > ../swap.log"))
        # Two servers are a quorum, but all three must have ZooKeeper's files.
        for host in HOSTS.split(","):
            connect(host).stop()
        writer = Writer(connect(HOSTS))
        writer.await_write()
        step("swap the image")
        self.use(image=IMAGE, user="1000:1000")
        self.compose("up --wait")
        self.assert_one_ensemble(["zoo1", "zoo2", "zoo3"], 2888)
        self.assertIn("Mode: ", self.compose("exec -T zoo1 zkServer.sh status"))
        writer.await_write()
        step("recreate the containers")
        self.compose("up --wait --force-recreate")
        written = writer.finish()
        step("without the volume's owner, it says what to do")
        self.use(image=IMAGE)
        self.compose("up --detach")
        wait_until("it refuses",
                   lambda: "--user 1000:1000" in self.compose("logs"))
        step("the image that starts as root becomes the owner")
        self.use(image=f"{IMAGE}-root")
        self.compose("up --wait")
        self.assert_runs_as("1000")
        step("go back to ZooKeeper")
        self.compose("stop")
        self.use(image=f"{IMAGE}-root", command="quorate-go-back")
        self.compose("up --abort-on-container-failure")
        self.use(image="zookeeper")
        self.compose("up --detach")
        for host in HOSTS.split(","):
            client = connect(host)
            self.assertLessEqual(written, set(client.get_children("/")))
            client.stop()

    def assert_runs_as(self, user):
        self.assertIn(f"Uid:\t{user}\t",
                      self.compose("exec -T zoo1 cat /proc/1/status"))

    def test_a_new_bind_mount_belongs_to_root(self):
        self.addCleanup(self.compose, "down --volumes")
        for user, settings in (("1000", {"image": f"{IMAGE}-root"}),
                               ("0", {"image": IMAGE, "user": "root"})):
            Path("compose.yaml").write_text(json.dumps({"services": {"zoo1": {
                "volumes": [f"./bound{user}:/data"], **settings,
                "environment": {"ZOOKEEPER_CLIENT_PORT": 2181}}}}))
            self.compose("up --wait")
            self.assert_runs_as(user)
            self.assertTrue(Path(f"bound{user}/coordd/state").exists())


if __name__ == "__main__":
    unittest.main(warnings="ignore")
