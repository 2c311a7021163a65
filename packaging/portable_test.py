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
                "--setenv", *self.config["Env"][0].split("="),
                "--setenv", *self.config["Env"][1].split("="), *options]

    def test_it_serves_zkcli_with_sasl_and_stops_on_sigterm(self):
        (self.folder / "users").write_text("alice:secret\n")
        (self.folder / "jaas.conf").write_text(JAAS)
        check = self.container(*self.config["Healthcheck"]["Test"][1:])
        self.assertRaises(AssertionError, run, *check)
        # Bazel's sandbox has a network of its own, so the ports are free.
        server = self.enterContext(subprocess.Popen(self.container(
            "--ro-bind", self.folder / "users", "/data/users",
            "--setenv", "COORDD_ZOOKEEPER_SASL_USERS", "/data/users",
            "--setenv", "COORDD_ZOOKEEPER_REQUIRE_LOGIN", "sasl",
            *self.config["Cmd"])))
        self.addCleanup(server.kill)
        run(*self.container("quorate", "health", "--timeout", "1m"))
        self.assertIn("Mode: ", run(*self.container("zkServer.sh", "status")))
        run(*check)
        run(*self.container("nc", "-vz", "127.0.0.1", "2181", "-w", "9"))
        self.assertRaises(
            AssertionError, run, *self.container("nc", "-z", "127.0.0.1", "1"))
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
        """Runs the image's command with a coordd that prints its settings."""
        coordd = self.folder / "coordd"
        coordd.write_text('#!/bin/sh\nenv\ncat "${1#--config=}"\n')
        coordd.chmod(0o755)
        for name, value in variables.items():
            options += ("--setenv", name, value)
        return run(*self.container(
            "--ro-bind", coordd, "/opt/quorate/bin/coordd", "--unshare-uts",
            "--hostname", "b", *options, *self.config["Cmd"]))

    def test_a_server_list_names_the_founders(self):
        self.assertIn('founders = "1=a:2888,2=b:2888"', self.start(
            ZOO_SERVER_ID="2", ZOO_SERVERS="a:2888:3888,0.0.0.0:2888:3888"))

    def test_a_container_that_is_told_to_join_is_not_the_founder(self):
        self.assertNotIn("COORDD_ADVERTISE", self.start())
        for variables in {}, {"ZOO_TICK_TIME": "1000"}:
            self.assertIn("COORDD_ADVERTISE=b:7400",
                          self.start(COORDD_JOIN="a:7400", **variables))

    def test_it_says_what_to_do_about_a_volume_that_it_cannot_write(self):
        with self.assertRaisesRegex(AssertionError, "with --user"):
            self.start("--remount-ro", "/data", ZOO_MY_ID="1")

    def test_it_refuses_to_drop_a_guard_in_a_mounted_script(self):
        (self.folder / "java.env").write_text(
            'JVMFLAGS="$JVMFLAGS -Dzookeeper.authProvider.1=Own"\n')
        with self.assertRaisesRegex(AssertionError, "cannot run Own"):
            self.start("--ro-bind", self.folder / "java.env", "/data/java.env",
                       ZOO_CONF_DIR="/data")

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
