"""Installs the Helm chart, and disturbs the ensemble while a client writes.

Usage: tools/test kubernetes, which runs this script in ./sandbox. Each test has
a namespace, and installs with no rights outside it.
"""

import collections
import contextlib
import json
import os
import ssl
import tempfile
import threading
import unittest
import urllib.request
from pathlib import Path

from support import (ARCHIVE, IMAGE, PACKAGES, ROOT, VERSION, Writer, connect,
                     run, step, wait_until)

SANDBOX = Path(os.environ["SANDBOX"])
CHART = PACKAGES / "quorate-chart.tgz"
# tests/kubernetes/run puts the older releases here.
RELEASES = ROOT / "out/kubernetes"
PREVIOUS_RELEASE = "0.26.0"
# Short waits make the test quicker, and long timeouts let it run on two cores.
VALUES = {
    "image": IMAGE,
    "limits": {"dead_ms": "8s", "stabilisation_ms": "2s", "contact_ms": "2s",
               "promotion_distance_ms": "2s", "max_fsync_ms": "5s"},
    "flags": {"heartbeat-ms": 250, "election-ms": 2000},
    "resources": {"requests": {"cpu": "10m"}},
}
TLS = {"memberSecret": "member", "operatorSecret": "operator"}


def setUpModule():
    os.chdir(tempfile.mkdtemp(dir=SANDBOX / "state"))
    run(f"tar xf {PACKAGES}/*.tar.gz --strip-components=1")
    os.environ["PATH"] += f":{os.getcwd()}/bin"


class Observer(threading.Thread):
    """Asks the members themselves who leads."""

    def __init__(self, test):
        super().__init__(daemon=True)
        self.test = test
        self.leaders = collections.defaultdict(set)  # By ensemble and epoch.
        self.done = threading.Event()
        self.start()

    def run(self):
        while not self.done.wait(0.5):
            for ordinal in range(5):
                status = self.test.ask(ordinal).get("status", {})
                if status.get("role") == "leader":
                    self.leaders[status["ensemble_id"], status["epoch"]].add(
                        status["member_id"])

    def finish(self):
        self.done.set()
        self.join()
        self.test.assertEqual(len({each for each, _ in self.leaders}), 1)
        self.test.assertEqual({len(ids) for ids in self.leaders.values()}, {1})
        step(f"one ensemble; one leader in each of {len(self.leaders)} epochs")


class ReleaseTest(unittest.TestCase):
    """Drives the release zk through Helm."""

    def setUp(self):
        self.namespace = run("openssl rand -hex 3").strip() + "n"
        self.name, self.chart, self.tls = "zk", CHART, None
        self.values = dict(VALUES)
        step(f"{self.id()} in namespace {self.namespace}")
        run(f"kubectl create namespace {self.namespace}")
        run(f"kubectl label namespace {self.namespace} "
            "pod-security.kubernetes.io/enforce=restricted")
        self.kubectl(
            "create rolebinding tenant --clusterrole=admin --user=tenant")
        self.addCleanup(run, f"kubectl delete namespace {self.namespace}")
        self.addCleanup(self.kubectl, "delete statefulsets --all")

    def kubectl(self, words, stdin=None):
        return run(f"kubectl --namespace {self.namespace} {words}", stdin)

    def helm(self, words):
        return run(
            f"helm --namespace {self.namespace} --kube-token tenant {words}",
            json.dumps(self.values))

    def get(self, what):
        return json.loads(self.kubectl(f"get {what} --output=json"))

    def deploy(self, **values):
        self.values.update(values)
        self.helm(f"upgrade --install zk {self.chart} --force-conflicts -f -")

    def uninstall(self):
        self.helm("uninstall zk")
        self.await_no_pods()

    def await_no_pods(self):
        self.kubectl("wait --for=delete pods --all --timeout=2m")

    def quorate(self, words, ordinal=0):
        return self.kubectl(
            f"exec {self.name}-{ordinal} -c agent -- quorate {words}")

    def ask(self, ordinal):
        """Returns what a member's status page says, or {}."""
        url = (f"http{'s' if self.tls else ''}://{self.name}-{ordinal}."
               f"{self.name}-members.{self.namespace}.svc:7401/api/status")
        with contextlib.suppress(OSError, ValueError), urllib.request.urlopen(
                url, timeout=1, context=self.tls) as response:
            return json.load(response)
        return {}

    def connect(self):
        ca = self.namespace
        options = {"use_ssl": True, "ca": f"{ca}/ca.pem",
                   "certfile": f"{ca}/operator-chart.pem",
                   "keyfile": f"{ca}/operator-chart.key"} if self.tls else {}
        address = self.get(f"service {self.name}")["spec"]["clusterIP"]
        return connect(f"{address}:2181", **options)

    def use_tls(self):
        ca = self.namespace
        run(f"""quorate cert init {ca}
            quorate cert issue operator:chart --ca {ca}
            quorate cert issue zk --ca {ca} --host '*.zk-members.{ca}.svc'""")
        for name, file in ("member", "zk"), ("operator", "operator-chart"):
            self.kubectl(
                f"create secret generic {name} --from-file=ca.crt={ca}/ca.pem,"
                f"tls.crt={ca}/{file}.pem,tls.key={ca}/{file}.key")
        self.values["tls"] = TLS
        self.tls = ssl.create_default_context(cafile=f"{ca}/ca.pem")
        self.tls.load_cert_chain(f"{ca}/operator-chart.pem",
                                 f"{ca}/operator-chart.key")

    def await_voters(self, count):
        """Waits until `count` ready, current pods, and no others, all vote."""
        def is_settled():
            found = self.get(f"statefulset {self.name}")
            status = found["status"]
            generation = found["metadata"]["generation"]
            if status.get("observedGeneration") != generation:
                return False
            if any(status.get(key) != count for key in (
                    "replicas", "readyReplicas", "updatedReplicas")):
                return False
            members = json.loads(self.quorate("member list --json"))["members"]
            return [each["voter"] for each in members] == [True] * count
        wait_until(f"{count} members vote", is_settled)
        step(f"{count} members vote")

    def await_log(self, ordinal, container, text):
        wait_until(f"{container} says {text}", lambda: text in self.kubectl(
            f"logs {self.name}-{ordinal} -c {container}"))

    def volume(self, ordinal):
        claim = self.get(f"pvc data-{self.name}-{ordinal}")
        return SANDBOX / "state/volumes" / claim["metadata"]["uid"]

    def assert_has(self, names):
        client = self.connect()
        self.assertLessEqual(names, set(client.get_children("/")))
        client.stop()

    def play_scaling(self):
        step("install with a mistyped image, and correct it")
        self.deploy(image="mistyped:1", shareNodes=True)
        wait_until("the pods exist",
                   lambda: len(self.get("pods")["items"]) == 3)
        self.deploy(image=IMAGE)
        self.await_voters(3)
        self.assertEqual([2181], [
            each["port"] for each in self.get("service zk")["spec"]["ports"]])
        observer, writer = Observer(self), Writer(self.connect())
        first_pod = self.get("pod zk-0")["metadata"]["uid"]
        step("scale with the chart's values and with kubectl")
        self.deploy(replicas=5)
        self.await_voters(5)
        self.quorate("member transfer " + str(self.ask_id(4)))
        self.kubectl("scale statefulset zk --replicas=1")
        self.await_voters(1)
        writer.await_write()
        self.kubectl("scale statefulset zk --replicas=5")
        self.await_voters(5)
        self.assertEqual(first_pod, self.get("pod zk-0")["metadata"]["uid"])
        step("scale in and restart in one change")
        self.deploy(replicas=3, podAnnotations={"restarted": "once"})
        self.await_voters(3)
        step("lose the first pod's volume")
        self.kubectl("delete pvc data-zk-0 --wait=false")
        self.kubectl("delete pod zk-0")
        self.await_voters(3)
        written = writer.finish()
        step("scale to zero and back")
        self.deploy(replicas=0)
        self.await_no_pods()
        self.deploy(replicas=3)
        self.await_voters(3)
        observer.finish()
        self.assert_has(written)
        return written

    def ask_id(self, ordinal):
        return json.loads(self.quorate("status --json", ordinal))["member_id"]

    def play_rescue(self, written):
        step("reinstall with only one volume, which was restored file by file")
        self.uninstall()
        self.kubectl("delete pvc data-zk-0 data-zk-1")
        run(f"cd {self.volume(2)}; mv coordd old; cp -a old coordd; rm -r old")
        record = self.get("configmap zk-founding")["data"]
        self.deploy()
        self.await_log(0, "prepare", "joins ensemble " + record["ensemble"])
        self.await_log(2, "coordd", "this is a copy")
        for ordinal in 0, 1:
            self.await_log(ordinal, "coordd", "waiting to be admitted")
        step("rescue it")
        self.kubectl("annotate configmap zk-founding quorate/rescue=undecided")
        self.kubectl("delete pods --selector app.kubernetes.io/instance=zk")
        self.await_log(2, "prepare", "waiting until")
        self.assertIn("last zxid",
                      self.quorate("rescue /data/coordd --dry-run", 2))
        self.kubectl(
            "annotate configmap zk-founding --overwrite quorate/rescue=zk-2")
        self.await_voters(3)
        self.assert_has(written)
        step("the volumes of the old ensemble join the new one")
        self.deploy(replicas=5)
        self.await_voters(5)

    def play_restore(self, written):
        step("save a snapshot, and start a release of one member from it")
        saved = f"{self.namespace}.snap"
        self.quorate(f"snapshot save - > {saved}")
        self.uninstall()
        self.kubectl("delete pvc --all")
        self.kubectl("delete configmap zk-founding")
        self.start_from(saved, replicas=1)
        self.assert_has(written)

    def start_from(self, file, replicas):
        self.deploy(fromSnapshot="/data/first.snap", replicas=replicas)
        self.await_log(0, "prepare", "waiting for the snapshot")
        self.kubectl(f"cp {file} {self.name}-0:/data/first.snap -c agent")
        self.await_voters(replicas)

    def play_everything(self):
        written = self.play_scaling()
        self.assertEqual(len(self.get("networkpolicies")["items"]),
                         0 if self.tls else 1)
        self.play_rescue(written)
        self.play_restore(written)


class HelmTest(ReleaseTest):
    def test_the_whole_life_with_tls(self):
        self.use_tls()
        self.play_everything()
        step("save snapshots on a schedule")
        self.kubectl("create -f -", json.dumps({
            "apiVersion": "v1", "kind": "PersistentVolumeClaim",
            "metadata": {"name": "data-zk-backups"},
            "spec": {"accessModes": ["ReadWriteOnce"],
                     "resources": {"requests": {"storage": "1Gi"}}}}))
        backups = self.volume("backups")
        wait_until("the volume exists", backups.exists)
        for name in "zk.1999.snap", "zk.2000.snap", "other":
            (backups / name).touch()
        self.deploy(backup={"schedule": "* * * * *", "claim": "data-zk-backups",
                            "keep": 2})
        wait_until("the oldest is removed",
                   lambda: not (backups / "zk.1999.snap").exists())
        self.assertTrue((backups / "other").exists())
        run(f"quorate snapshot inspect {max(backups.glob('*.snap'))}")

    def test_a_dependency_imports_zookeeper_and_keeps_voters_apart(self):
        self.name, self.chart = "zk-quorate", parent_chart()
        self.values = {"quorate": VALUES | {
            "image": {"repository": "quorate"},
            "fromSnapshot": "/data/first.snap",
            "priorityClassName": "coordination", "podLabels": {"team": "a"}}}
        run("kubectl create priorityclass coordination --value=10")
        self.addCleanup(run, "kubectl delete priorityclass coordination")
        self.start_from(import_from_zookeeper(), replicas=3)
        self.assert_has({"from-zookeeper"})
        observer, writer = Observer(self), Writer(self.connect())
        step("drain a node")
        node = self.get("pod zk-quorate-1")["spec"]["nodeName"]
        self.addCleanup(run, f"kubectl uncordon {node}")
        run(f"kubectl drain {node} --pod-selector team=a")
        wait_until("no node is free", lambda: "anti-affinity" in self.kubectl(
            "get pod zk-quorate-1 --output=json"))
        step("a rolling restart meanwhile waits for the missing member")
        self.kubectl("rollout restart statefulset zk-quorate")
        wait_until("the last pod is told to stop", lambda: "deletionTimestamp"
                   in self.get("pod zk-quorate-2")["metadata"])
        for _ in range(10):
            writer.await_write()
        self.assertTrue(self.ask(2)["status"]["serving"])
        run(f"kubectl uncordon {node}")
        self.await_voters(3)
        self.assertEqual(3, len({
            pod["spec"]["nodeName"] for pod in self.get("pods")["items"]}))
        writer.finish()
        observer.finish()

    def test_pods_that_stop_together_take_turns_and_damage_heals(self):
        self.deploy()
        self.await_voters(3)
        observer, writer = Observer(self), Writer(self.connect())

        def old_pods():
            return [pod for pod in self.get("pods")["items"]
                    if "deletionTimestamp" in pod["metadata"]]

        step("scale in, and undo it at once")
        self.kubectl("scale statefulset zk --replicas=1")
        wait_until("pods are told to stop", old_pods)
        self.kubectl("scale statefulset zk --replicas=3")
        wait_until("they are replaced", lambda: not old_pods())
        self.await_voters(3)
        step("delete two pods while no successor can start")
        self.addCleanup(run, "kubectl uncordon node1 node2 node3")
        run("kubectl cordon node1 node2 node3")
        self.kubectl("delete pod zk-2 zk-1 --wait=false")
        wait_until("one has stopped", lambda: len(old_pods()) < 2)
        for _ in range(30):
            writer.await_write()
        self.assertTrue(self.ask(1)["status"]["serving"])
        step("damage the state of the one that has stopped")
        (self.volume(2) / "coordd/state").write_text("damaged")
        run("kubectl uncordon node1 node2 node3")
        wait_until("both are replaced", lambda: not old_pods())
        self.await_voters(3)
        writer.finish()
        observer.finish()

    def test_an_upgrade_from_the_previous_release_keeps_serving(self):
        def versions():
            return {self.quorate("--version", ordinal).split()[1]
                    for ordinal in range(3)}

        self.chart = chart_of(PREVIOUS_RELEASE)
        self.deploy(image=load_image(PREVIOUS_RELEASE))
        self.await_voters(3)
        self.assertEqual(versions(), {PREVIOUS_RELEASE})
        observer, writer = Observer(self), Writer(self.connect())
        step("upgrade")
        self.helm(f"upgrade zk {CHART} --reuse-values --set image={IMAGE}")
        self.await_voters(3)
        self.assertEqual(versions(), {VERSION})
        writer.finish()
        observer.finish()

    def test_the_policy_admits_only_the_namespace_and_the_listed_clients(self):
        def covers(ports, port):
            return ports["port"] <= port <= ports.get("endPort", ports["port"])

        def sources_for(port):
            rules = self.get("networkpolicy zk")["spec"]["ingress"]
            return [source for rule in rules
                    if any(covers(ports, port) for ports in rule["ports"])
                    for source in rule.get("from", ["all"])]

        self.deploy()
        own = {"podSelector": {}}
        for port in 2181, 2281:
            self.assertEqual(sources_for(port), [own])
        for port in 7401, 7402:
            self.assertEqual(sources_for(port), ["all"])
        other = {"ipBlock": {"cidr": "10.0.0.0/8"}}
        self.deploy(networkPolicy={"clientsFrom": [other]})
        self.assertEqual(sources_for(2181), [own, other])
        self.assertNotIn(other, sources_for(7400))
        exposed = {"type": "NodePort"}
        self.deploy(service=exposed, networkPolicy={"clientsFrom": [other]})
        self.assertEqual(sources_for(2181), [own, other])
        self.deploy(service=exposed, networkPolicy={"clientsFrom": []})
        self.assertEqual(sources_for(2181), ["all"])
        self.assertNotIn("all", sources_for(7400))

    def test_a_dependency_from_0_3_0_keeps_its_volumes(self):
        self.deploy()
        self.await_voters(3)
        self.quorate("create /kept precious")
        # The chart recognises that release by this annotation.
        self.kubectl("annotate statefulset zk quorate/prepared=true")
        self.chart, self.values = parent_chart(), {"quorate": VALUES}
        self.deploy()
        # An upgrade from the real 0.3.0 removes it.
        self.kubectl("annotate statefulset zk quorate/prepared-")
        self.deploy()
        self.assertEqual(["zk"], [each["metadata"]["name"] for each in
                                  self.get("statefulsets")["items"]])
        self.await_voters(3)
        self.assertIn("precious", self.quorate("get /kept"))


class ApplyTest(ReleaseTest):
    """Drives the release through `helm template | kubectl apply`."""

    def send(self, verb):
        self.kubectl(f"--token tenant {verb} -f -", self.helm(
            f"template zk {self.chart} --kube-version 1.34.0 -f -"))

    def deploy(self, **values):
        self.values.update(values)
        self.send("apply")

    def uninstall(self):
        self.send("delete")
        self.await_no_pods()

    def test_the_whole_life(self):
        self.play_everything()


def import_from_zookeeper():
    """Returns a saved snapshot of a real ZooKeeper's data."""
    server = run("""java -cp /usr/share/java/zookeeper.jar \\
        -Dzookeeper.admin.enableServer=false \\
        org.apache.zookeeper.server.ZooKeeperServerMain 2181 zookeeper \\
        &> zookeeper.log & echo $!""").strip()
    client = connect("127.0.0.1:2181")
    client.create("/from-zookeeper")
    client.stop()
    run(f"kill {server}")
    run("quorate snapshot from-zookeeper zookeeper imported.snap")
    return "imported.snap"


def parent_chart():
    """Returns a chart that has ours as a dependency."""
    run(f"""mkdir -p parent/charts; cp {CHART} parent/charts
        echo '{{apiVersion: v2, name: parent, version: 1.0.0}}' \\
          > parent/Chart.yaml""")
    return "parent"


def chart_of(release):
    return RELEASES / release / "packaging/helm/quorate"


def load_image(release):
    """Gives the nodes an image with the programs of an older release."""
    name = f"quorate:{release}"
    run(f"""mkdir -p layout old/opt/quorate/bin; tar xf {ARCHIVE} -C layout
        install {RELEASES / release}/out/bin/{{coordd,quorate}} \\
          old/opt/quorate/bin
        patchelf --force-rpath --set-rpath /opt/quorate/lib/quorate \\
          old/opt/quorate/bin/*
        tar cf old.tar -C old opt
        umoci raw add-layer --image layout:{IMAGE} --tag old old.tar
        jq '.manifests = [.manifests[-1] | .annotations = {{
          "io.containerd.image.name": "docker.io/library/{name}"}}]' \\
          layout/index.json > index.json
        tar cf old.oci.tar index.json -C layout blobs oci-layout
        for file in {SANDBOX}/node?.pid; do
          nsenter --mount --target $(cat $file) \\
            ctr --namespace k8s.io images import - < old.oci.tar
        done""")
    return name


if __name__ == "__main__":
    unittest.main(warnings="ignore")
