"""Builds the portable archive and the image, and runs the image's command."""

import json
import os
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

JAAS = """Client {
  org.apache.zookeeper.server.auth.DigestLoginModule required
  username="alice" password="secret";
};"""


def run(*command, **options):
    """Returns the output of a command that must succeed."""
    result = subprocess.run(command, text=True, stdout=subprocess.PIPE,
                            stderr=subprocess.STDOUT, **options)
    if result.returncode != 0:
        raise AssertionError(f"{command} failed:\n{result.stdout}")
    return result.stdout


class ImageTest(unittest.TestCase):
    """The image holds only the archive, glibc and BusyBox."""

    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        run("packaging/make_archive", cls.folder, "0123456789ab")
        archive, = cls.folder.glob("*.tar.gz")
        run("packaging/make_image.sh", archive)
        run("tar", "--extract", "--file", *cls.folder.glob("*.oci.tar"),
            "--one-top-level=layout", cwd=cls.folder)
        run("umoci", "unpack", "--rootless", "--image",
            "layout:quorate:" + archive.name.split("-")[1], "bundle",
            cwd=cls.folder)
        cls.root = cls.folder / "bundle/rootfs"
        manifest, = json.loads(
            (cls.folder / "layout/manifest.json").read_text())
        cls.config = json.loads(
            (cls.folder / "layout" / manifest["Config"]).read_text())["config"]

    def container(self, *options):
        """Returns the start of a command line that runs in the image."""
        user, group = self.config["User"].split(":")
        self.assertNotEqual(user, "0")
        return ["bwrap", "--unshare-user", "--uid", user, "--gid", group,
                "--unshare-pid", "--as-pid-1", "--die-with-parent",
                "--ro-bind", self.root, "/", "--dev", "/dev", "--proc", "/proc",
                "--tmpfs", "/data", "--clearenv",
                "--setenv", *self.config["Env"][0].split("="), *options]

    def test_it_serves_zkcli_with_sasl_and_stops_on_sigterm(self):
        (self.folder / "users").write_text("alice:secret\n")
        (self.folder / "jaas.conf").write_text(JAAS)
        # Bazel's sandbox has a network of its own, so the ports are free.
        server = self.enterContext(subprocess.Popen(self.container(
            "--ro-bind", self.folder / "users", "/data/users",
            "--setenv", "COORDD_ZOOKEEPER_SASL_USERS", "/data/users",
            "--setenv", "COORDD_ZOOKEEPER_REQUIRE_LOGIN", "sasl",
            *self.config["Cmd"])))
        self.addCleanup(server.kill)
        run(*self.container("quorate", "health", "--timeout", "1m"))
        self.assertIn("Mode: ", run(*self.container("zkServer.sh", "status")))
        output = run(
            "/usr/share/zookeeper/bin/zkCli.sh", "-server", "127.0.0.1:2181",
            input="create /a b auth::cdrwa\ngetAcl /a\nquit\n",
            env=os.environ | {
                "CLIENT_JVMFLAGS": "-Djava.security.auth.login.config="
                                   f"{self.folder}/jaas.conf"})
        self.assertIn("'sasl,'alice", output)
        child = Path(f"/proc/{server.pid}/task/{server.pid}/children")
        os.kill(int(child.read_text()), signal.SIGTERM)
        self.assertEqual(server.wait(60), 0)

    def start(self, *options, **variables):
        """Runs the image's command with a coordd that prints its variables."""
        coordd = self.folder / "coordd"
        coordd.write_text("#!/bin/sh\nenv\n")
        coordd.chmod(0o755)
        for name, value in variables.items():
            options += ("--setenv", name, value)
        lines = run(*self.container(
            "--ro-bind", coordd, "/opt/quorate/bin/coordd", "--unshare-uts",
            "--hostname", "b", *options, *self.config["Cmd"])).splitlines()
        return dict(line.removeprefix("COORDD_").split("=", 1)
                    for line in lines if line.startswith("COORDD_"))

    def test_the_server_lists_of_three_images_name_the_founders(self):
        for variables in (
            {"ZOO_MY_ID": "2", "ZOO_SERVERS":
             "server.1=a:2888:3888;2181 server.2=b:2888:3888;0.0.0.0:2181"},
            {"ZOO_SERVER_ID": "2",
             "ZOO_SERVERS": "a:2888:3888,0.0.0.0:2888:3888"},
            {"ZOO_SERVER_ID": "2",
             "ZOO_SERVERS": "a:2888:3888::1,b:2888:3888::2"},
            {"ZOOKEEPER_SERVER_ID": "2",
             "ZOOKEEPER_SERVERS": "a:2888:3888;b:2888:3888"},
        ):
            self.assertEqual(
                self.start(**variables),
                {"FOUNDERS": "1=a:7400,2=b:7400", "ADVERTISE": "b:7400"},
                variables)

    def test_a_container_that_is_told_to_join_is_not_the_founder(self):
        self.assertEqual(self.start(), {})
        self.assertEqual(self.start(COORDD_JOIN="a:7400"),
                         {"JOIN": "a:7400", "ADVERTISE": "b:7400"})

    def test_it_founds_from_zookeepers_files(self):
        self.assertEqual(self.start("--dir", "/data/version-2"),
                         {"FROM_ZOOKEEPER": "/data"})

    def test_it_refuses_to_drop_a_guard(self):
        self.assertEqual(self.start(ZOO_ENABLE_AUTH="no"), {})
        with self.assertRaisesRegex(AssertionError, "not read: JVMFLAGS"):
            self.start(JVMFLAGS="-Djava.security.auth.login.config=/jaas")

    def test_every_program_starts(self):
        for name in "quorate", "brokerd", "quorate-drill":
            self.assertIn("Usage:", run(*self.container(name, "--help")))

    def test_the_libraries_have_their_licences(self):
        licences = self.root / "opt/quorate/share/doc/quorate/libraries"
        for package in "busybox", "libc6", "libsasl2-modules", "libstdc++6":
            self.assertIn("Copyright", (licences / package).read_text())
        self.assertIn("\nglibc=", (licences / "SOURCES").read_text())


if __name__ == "__main__":
    unittest.main()
