"""Runs unmodified ZooKeeper clients against three members.

Usage: clients_test.py QUORATE COORDD C_CLIENT JAVA_SOURCE [TEST...]

With AGAINST=zookeeper in the environment, three real servers take their place.
"""

import contextlib
import logging
import os
import queue
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from kazoo import exceptions
from kazoo.client import KazooClient
from kazoo.security import make_acl, make_digest_acl

import servers
from servers import TIMEOUT_S, wait_until

QUORATE, COORDD, C_CLIENT, JAVA_SOURCE = sys.argv[1:5]
IS_QUORATE = os.environ.get("AGAINST") != "zookeeper"
ensemble = None


def setUpModule():
    global ensemble
    logging.getLogger("kazoo").setLevel(logging.CRITICAL)
    scratch = Path(unittest.enterModuleContext(
        tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))))
    if IS_QUORATE:
        ensemble = servers.Quorate(QUORATE, COORDD, scratch / "quorate")
        unittest.addModuleCleanup(ensemble.stop)
        ensemble.create("--members", "3")
    else:
        ensemble = servers.ZooKeeper(scratch, 3)
        unittest.addModuleCleanup(ensemble.stop)
        ensemble.start()


@contextlib.contextmanager
def held_by_quorate(verb, path):
    """Runs `quorate lock` or `quorate elect`, and waits until it holds."""
    with subprocess.Popen(
            [*ensemble.command, verb, path, "--data", "quorate",
             "--session-timeout", "1m"], stdout=subprocess.PIPE) as holder:
        try:
            if not holder.stdout.readline():
                raise AssertionError(f"quorate {verb} has failed")
            yield
        finally:
            holder.terminate()
            try:
                holder.wait(30)
            finally:
                holder.kill()


class KazooTest(unittest.TestCase):

    def connect(self, hosts=None, **options):
        client = KazooClient(hosts or ensemble.hosts, timeout=30, **options)
        self.addCleanup(client.close)
        self.addCleanup(client.stop)
        client.start(TIMEOUT_S)
        return client

    def test_null_data_differs_from_empty_data(self):
        client = self.connect()
        client.create("/null", None)
        self.assertIsNone(client.get("/null")[0])
        client.set("/null", b"")
        self.assertEqual(client.get("/null")[0], b"")
        client.set("/null", None)
        data, stat = client.get("/null")
        self.assertEqual((data, stat.dataLength, stat.version), (None, 0, 2))

    def test_a_multi_applies_all_or_nothing(self):
        client = self.connect()
        with client.transaction() as multi:
            multi.create("/multi")
            multi.create("/multi/n-", sequence=True)
        self.assertEqual(client.get_children("/multi"), ["n-0000000000"])
        multi = client.transaction()
        multi.set_data("/multi", b"lost")
        multi.check("/multi", 7)
        multi.delete("/multi/n-0000000000")
        self.assertEqual(
            [type(result) for result in multi.commit()],
            [exceptions.RolledBackError, exceptions.BadVersionError,
             exceptions.RuntimeInconsistency])
        self.assertEqual(client.get("/multi")[0], b"")

    def test_sasl_grants_its_user_and_refuses_a_wrong_password(self):
        login = {"mechanism": "DIGEST-MD5", "username": servers.SASL_USER,
                 "password": servers.SASL_PASSWORD}
        user = self.connect(sasl_options=login)
        user.create("/sasl", b"mine",
                    [make_acl("sasl", servers.SASL_USER, all=True)])
        self.assertEqual(user.get("/sasl")[0], b"mine")
        stranger = self.connect()
        stranger.sync("/")
        self.assertRaises(exceptions.NoAuthError, stranger.get, "/sasl")
        impostor = KazooClient(ensemble.hosts,
                               sasl_options={**login, "password": "wrong"})
        self.addCleanup(impostor.close)
        self.addCleanup(impostor.stop)
        states = []
        impostor.add_listener(lambda _: states.append(impostor.client_state))
        impostor.start_async()
        wait_until(lambda: "AUTH_FAILED" in states, "the login fails")

    def test_a_digest_acl_admits_its_user_and_super(self):
        self.connect().create("/digest", b"secret",
                              [make_digest_acl("bob", "pw", all=True)])
        for login in ["bob:pw", servers.SUPER_LOGIN]:
            client = self.connect(auth_data=[("digest", login)])
            client.sync("/")
            self.assertEqual(client.get("/digest")[0], b"secret")
        client = self.connect(auth_data=[("digest", "bob:wrong")])
        client.sync("/")
        self.assertRaises(exceptions.NoAuthError, client.get, "/digest")

    def test_session_and_watch_survive_the_kill_of_their_member(self):
        victim = ensemble.addresses[0]
        client = self.connect(randomize_hosts=False)
        session = client.client_id[0]
        client.create("/alive", b"before", ephemeral=True)
        values, states = queue.Queue(), queue.Queue()
        client.DataWatch("/alive", lambda data, stat: values.put(data))
        client.add_listener(states.put)
        ensemble.kill(victim)
        self.addCleanup(ensemble.await_serving)
        self.addCleanup(ensemble.restart, victim)
        for expected in ["SUSPENDED", "CONNECTED"]:
            self.assertEqual(states.get(timeout=TIMEOUT_S), expected)
        other = self.connect(ensemble.addresses[2])
        # The other members may still be electing a leader.
        stat = other.retry(other.set, "/alive", b"after")
        self.assertEqual(stat.ephemeralOwner, session)
        while values.get(timeout=TIMEOUT_S) != b"after":
            pass
        self.assertEqual(client.client_id[0], session)
        client.stop()
        wait_until(lambda: not other.exists("/alive"), "the ephemeral is gone")

    @unittest.skipUnless(IS_QUORATE, "ZooKeeper has no gRPC port")
    def test_both_ports_serve_one_tree(self):
        client = self.connect()
        client.create("/shared", b"from kazoo")
        self.assertEqual(ensemble.run("get", "/shared").strip(), "from kazoo")
        events = queue.Queue()
        client.get("/shared", watch=events.put)
        ensemble.run("set", "/shared", "from gRPC")
        self.assertEqual(events.get(timeout=TIMEOUT_S).type, "CHANGED")
        self.assertEqual(client.get("/shared")[0], b"from gRPC")

    @unittest.skipUnless(IS_QUORATE, "ZooKeeper has no gRPC port")
    def test_kazoo_and_quorate_lock_exclude_each_other(self):
        lock = self.connect().Lock("/both", extra_lock_patterns=["-lock-"])
        with held_by_quorate("lock", "/both"):
            self.assertFalse(lock.acquire(blocking=False))
        self.assertTrue(lock.acquire(timeout=TIMEOUT_S))
        refused = subprocess.run(
            [*ensemble.command, "lock", "/both", "--wait", "0", "--", "true"],
            stderr=subprocess.PIPE, text=True)
        self.assertIn("LockHeld", refused.stderr)


class ProgramsTest(unittest.TestCase):

    def run_program(self, *command, **options):
        done = subprocess.run(
            command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
            text=True, timeout=2 * TIMEOUT_S, **options)
        self.assertEqual(done.returncode, 0, done.stdout)
        return done.stdout

    def test_c_client(self):
        self.run_program(os.path.abspath(C_CLIENT),
                         env={**os.environ, "HOSTS": ensemble.hosts})

    def test_java_and_curator(self):
        jars = [f"/usr/share/java/{name}.jar" for name in [
            "curator-client", "curator-framework", "curator-recipes", "guava"]]
        grow = []
        if IS_QUORATE:
            self.enterContext(held_by_quorate("lock", "/quorate/lock"))
            self.enterContext(held_by_quorate("elect", "/quorate/latch"))
            grow = [*ensemble.command, "cluster", "grow", "5"]
            self.addCleanup(ensemble.run, "cluster", "shrink", "3")
        self.run_program(*servers.JAVA, "-cp", ":".join([servers.JARS, *jars]),
                         JAVA_SOURCE, ensemble.hosts, servers.SASL_USER,
                         servers.SASL_PASSWORD, *grow)

    def test_zkcli(self):
        # None: the command prints nothing, and the next one shows its effect.
        script = {
            "create /cli hello": "Created /cli",
            "create -s -e /cli/job-": "Created /cli/job-0000000000",
            "create -c /cli/box": "Created /cli/box",
            "create -t 600000 /cli/ttl": "Created /cli/ttl",
            "ls /cli": "[box, job-0000000000, ttl]",
            "get -w /cli": "hello",
            "set /cli again": "type:NodeDataChanged path:/cli",
            "stat /cli": "numChildren = 3",
            "getAcl /cli": ": cdrwa",
            "setquota -n 10 /cli": None,
            "get /zookeeper/quota/cli/zookeeper_limits": "count=10,",
            "listquota /cli": "count=4,bytes=5",
            "delete /cli": "Node not empty: /cli",
            "config": ";" + ensemble.addresses[1],
            "deleteall /cli": None,
            "get /cli": "Node does not exist: /cli",
            "ls /zookeeper": "[config, quota]",
        }
        output = self.run_program(
            "/usr/share/zookeeper/bin/zkCli.sh", "-server", ensemble.hosts,
            input="\n".join([*script, "quit", ""]),
            env={**os.environ, "CLIENT_JVMFLAGS": " ".join(servers.JAVA[1:])})
        for command, expected in script.items():
            if expected is not None:
                self.assertIn(expected, output, command)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[5:]], verbosity=2)
