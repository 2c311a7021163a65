"""ZooKeeper's clients on a port that requires TLS.

Usage: tls_test.py QUORATE COORDD
"""

import logging
import os
import socket
import ssl
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from kazoo.client import KazooClient
from kazoo.exceptions import NoAuthError
from kazoo.security import make_acl

import servers
from servers import TIMEOUT_S, wait_until

QUORATE, COORDD = sys.argv[1:3]


class TlsTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        logging.getLogger("kazoo").setLevel(logging.CRITICAL)
        cls.scratch = Path(cls.enterClassContext(
            tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))))
        cls.cluster = servers.Quorate(QUORATE, COORDD, cls.scratch / "quorate")
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.run("cluster", "up", "--tls", "--members", "1",
                        "--coordd-flag=--segment-bytes=4194304")
        cls.address = cls.cluster.run("cluster", "connect-string").strip()
        cls.ca = cls.scratch / "quorate/cluster/tls"

    def issue(self, name, ca=None):
        ca = ca or self.ca
        self.cluster.run("cert", "issue", name, "--ca", str(ca))
        stem = ca / name.replace(":", "-")
        return {"certfile": f"{stem}.pem", "keyfile": f"{stem}.key"}

    def connect(self, name):
        client = KazooClient(self.address, use_ssl=True,
                             ca=f"{self.ca}/ca.pem", **self.issue(name))
        self.addCleanup(client.close)
        self.addCleanup(client.stop)
        client.start(TIMEOUT_S)
        return client

    def ask(self, word, files=None):
        """Returns nothing if it is refused. Without files, in plaintext."""
        host, port = self.address.split(":")
        connection = self.enterContext(
            socket.create_connection((host, int(port)), TIMEOUT_S))
        try:
            if files is not None:
                context = ssl.create_default_context(cafile=self.ca / "ca.pem")
                if files:
                    context.load_cert_chain(**files)
                connection = self.enterContext(
                    context.wrap_socket(connection, server_hostname=host))
            connection.sendall(word)
            return connection.recv(100)
        except (ConnectionError, ssl.SSLError):
            return b""

    def test_an_acl_names_a_certificate(self):
        kafka, other = self.connect("kafka"), self.connect("other")
        data = os.urandom(500_000)
        kafka.create("/own", data, acl=[make_acl("auth", "", all=True)])
        self.assertEqual(kafka.get_acls("/own")[0],
                         [make_acl("x509", "CN=kafka", all=True)])
        for reply in [kafka.get_async("/own") for _ in range(40)]:
            self.assertEqual(reply.get(timeout=TIMEOUT_S)[0], data)
        self.assertRaises(NoAuthError, other.get, "/own")

    def test_only_ruok_needs_no_certificate(self):
        self.cluster.run("cert", "init", str(self.scratch / "other"))
        self.assertEqual(self.ask(b"ruok"), b"imok")
        self.assertIn(b"version", self.ask(b"srvr", self.issue("good")))
        self.assertIn(b"version", self.ask(b"srvr", self.issue("member:9")))
        log = self.ca.parent / "member-1/log"
        for files, reason in [
            (None, "without TLS"),
            (self.issue("eve", self.scratch / "other"), "local issuer"),
        ]:
            self.assertEqual(self.ask(b"srvr", files), b"", reason)
            wait_until(lambda: reason in log.read_text(), reason)
        self.assertEqual(self.ask(b"srvr", {}), b"")

    def test_zkcli(self):
        files = self.issue("cli")
        store = self.scratch / "key-and-cert.pem"
        store.write_text("".join(Path(f).read_text() for f in files.values()))
        settings = {
            "client.secure": "true",
            "clientCnxnSocket": "org.apache.zookeeper.ClientCnxnSocketNetty",
            "ssl.keyStore.location": store,
            "ssl.trustStore.location": self.ca / "ca.pem"}
        flags = [f"-Dzookeeper.{name}={to}" for name, to in settings.items()]
        # Debian's script leaves parts of Netty out of the class path.
        flags += ["-cp", f"{servers.JARS}:/usr/share/java/netty-codec.jar:"
                  "/usr/share/java/netty-resolver.jar", *servers.JAVA[1:]]
        subprocess.run(
            ["/usr/share/zookeeper/bin/zkCli.sh", "-server", self.address,
             "create", "/cli", "hello"], check=True, timeout=TIMEOUT_S,
            env={**os.environ, "CLIENT_JVMFLAGS": " ".join(flags)})
        self.assertEqual(self.cluster.run("get", "/cli"), "hello\n")


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1], verbosity=2)
