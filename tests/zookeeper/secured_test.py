"""ZooKeeper and the member that replaces it treat each client alike.

Usage: secured_test.py QUORATE COORDD VERDICTS_JAVA
"""

import os
import socket
import subprocess
import sys
import tempfile
import unittest
import urllib.error
import urllib.request
from pathlib import Path

import servers
from servers import TIMEOUT_S, serves, wait_until

QUORATE, COORDD, CLIENTS = map(os.path.abspath, sys.argv[1:4])
JARS = ":".join([servers.JARS, *(
    f"/usr/share/java/netty-{name}.jar"
    for name in ["codec", "resolver", "handler"])])
NETTY = ("serverCnxnFactory="
         "org.apache.zookeeper.server.NettyServerCnxnFactory")
SASL = ("authProvider.1="
        "org.apache.zookeeper.server.auth.SASLAuthenticationProvider")
KEY = ["ssl.keyStore.location=server.jks", "ssl.keyStore.password=secret"]
TRUST = ["ssl.trustStore.location=ca.jks", "ssl.trustStore.password=secret",
         "ssl.hostnameVerification=false"]

# A client is a list of the Java client's properties.
PLAIN = {
    "anonymous": [],
    # Before any login, because ZooKeeper would try the last user's password.
    "padded name": ["sasl.clientconfig=Padded"],
    "password": ["sasl.clientconfig=Alice"],
    "wrong password": ["sasl.clientconfig=Guess"],
}
DIGEST = {
    "anonymous": [],
    "user": ["digest=bob:word"],
    "super user": ["digest=super:word"],
    "wrong password": ["digest=super:guess"],
}
TLS = {
    name: ["client.secure=true", "ssl.trustStore.location=ca.crt",
           "ssl.trustStore.type=PEM", "ssl.keyStore.password=secret",
           "clientCnxnSocket=org.apache.zookeeper.ClientCnxnSocketNetty",
           *[f"ssl.keyStore.location={store}"] * bool(store)]
    for name, store in {
        "no certificate": None,
        "certificate": "app.p12",
        "another CA's certificate": "stranger.p12",
        "several keys": "several.p12",
        "a member's certificate": "member.p12",
    }.items()}
KERBEROS = {
    "anonymous": [],
    **{name: [f"sasl.clientconfig={name}",
              "server.principal=zookeeper/localhost", "server.realm=HOME"]
       for name in ["User", "Service", "TrustedUser", "TrustedService"]}}

# The lines of zoo.cfg, the flags of the JVM, and the clients to try.
SERVERS = {
    "a required password": (
        [SASL], ["zookeeper.sessionRequireClientSASLAuth=true"], PLAIN),
    "an optional password, of a super user": (
        [SASL], ["zookeeper.superUser=alice"], PLAIN),
    "a required digest, and a super user": (
        ["enforce.auth.enabled=true", "enforce.auth.schemes=digest",
         "DigestAuthenticationProvider.superDigest="
         "super:LSb/9CV5f0Hw078RkGAvb26JCdE="], [], DIGEST),
    "TLS and plaintext on one port": (
        [NETTY, *KEY, *TRUST, "client.portUnification=true",
         "authProvider.x509="
         "org.apache.zookeeper.server.auth.X509AuthenticationProvider"], [],
        {"anonymous": [], **TLS}),
    "no certificates": ([NETTY, *KEY, "ssl.clientAuth=none"], [], TLS),
    "optional certificates, and a super user": (
        [NETTY, *KEY, *TRUST, "ssl.clientAuth=want"],
        ["zookeeper.X509AuthenticationProvider.superUser=CN=app"], TLS),
    "required certificates, also between servers": (
        [NETTY, *KEY, *TRUST, "sslQuorum=true",
         "ssl.quorum.keyStore.location=member.p12",
         "ssl.quorum.keyStore.password=secret",
         "ssl.quorum.trustStore.password=secret",
         "ssl.quorum.trustStore.location=ca.jks"], [], TLS),
    "Kerberos": (
        [SASL, "kerberos.removeHostFromPrincipal=true",
         "kerberos.removeRealmFromPrincipal=true"],
        ["zookeeper.sasl.serverconfig=Kerberos",
         "zookeeper.security.auth_to_local="
         r"RULE:[1:$1@$0](.*@\QFAR\E)s/@.*/-far/ DEFAULT"], KERBEROS),
}


def run(*command, **options):
    done = subprocess.run(command, capture_output=True, text=True, **options)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def issue(name, issuer, *extensions):
    run("openssl", "req", "-config", "/dev/null", "-x509", "-noenc",
        "-newkey", "ec", "-pkeyopt", "group:P-256", "-subj", f"/CN={name}",
        "-keyout", f"{name}.key", "-out", f"{name}.crt",
        *(f"-addext={extension}" for extension in extensions),
        *["-CA", f"{issuer}.crt", "-CAkey", f"{issuer}.key"] * bool(issuer))
    run("openssl", "pkcs12", "-export", "-in", f"{name}.crt", "-name", name,
        "-inkey", f"{name}.key", "-out", f"{name}.p12",
        "-passout", "pass:secret")


def make_stores():
    for name in "ca", "other":
        issue(name, None, "basicConstraints=critical,CA:TRUE")
    issue("server", "ca", "subjectAltName=DNS:localhost,IP:127.0.0.1",
          "extendedKeyUsage=serverAuth")
    for name, issuer in [("app", "ca"), ("member", "ca"),
                         ("aaa", "other"), ("stranger", "other")]:
        issue(name, issuer, f"subjectAltName=DNS:{name}.example")
    keytool = ["keytool", "-J-XX:TieredStopAtLevel=1", "-noprompt"]
    for name, store, kind in [("server", "server.jks", "JKS"), *(
            (name, "several.p12", "PKCS12")
            for name in ["aaa", "app", "stranger"])]:
        run(*keytool, "-importkeystore", "-srckeystore", f"{name}.p12",
            "-srcstorepass", "secret", "-destkeystore", store,
            "-deststorepass", "secret", "-deststoretype", kind)
    run(*keytool, "-importcert", "-file", "ca.crt", "-keystore", "ca.jks",
        "-storetype", "JKS", "-storepass", "secret")


def start_kdc():
    """Starts the realm HOME, which trusts the realm FAR."""
    port, = servers.free_ports(1)
    here = Path.cwd()
    Path("krb5.conf").write_text("\n".join([
        "[libdefaults]", "default_realm = HOME", "dns_lookup_kdc = false",
        "dns_lookup_realm = false", "dns_canonicalize_hostname = false",
        "[domain_realm]", "localhost = HOME", "[kdcdefaults]",
        f"kdc_listen = 127.0.0.1:{port}", f"kdc_tcp_listen = 127.0.0.1:{port}",
        "[realms]", *(
            f"{realm} = {{\nkdc = 127.0.0.1:{port}\n"
            f"database_name = {here}/{realm}.db\n"
            f"key_stash_file = {here}/{realm}.stash\n}}"
            for realm in ["HOME", "FAR"]), ""]))
    os.environ["KRB5RCACHEDIR"] = str(here)
    # The member must learn of this file from the conversion.
    env = {**os.environ, "KRB5_CONFIG": "krb5.conf",
           "KRB5_KDC_PROFILE": "krb5.conf"}
    for realm in "HOME", "FAR":
        run("/usr/sbin/kdb5_util", "-r", realm, "create", "-s", "-P", "x",
            env=env)
        lines = ["addprinc -pw trust krbtgt/HOME@FAR"]
        for name in "ann", "hbase/localhost", "zookeeper/localhost":
            lines += [f"addprinc -randkey {name}@{realm}",
                      f"ktadd -k {realm}.keytab {name}@{realm}"]
        # Tickets now name another version of the key than the keytab.
        lines.append(f"modprinc -kvno 7 zookeeper/localhost@{realm}")
        run("/usr/sbin/kadmin.local", "-r", realm, input="\n".join(lines),
            env=env)
    kdc = subprocess.Popen(
        ["/usr/sbin/krb5kdc", "-n", "-r", "HOME", "-r", "FAR"], env=env)
    unittest.addModuleCleanup(kdc.wait)
    unittest.addModuleCleanup(kdc.kill)


def write_jaas():
    digest = "org.apache.zookeeper.server.auth.DigestLoginModule required"
    sections = {
        "Server": f'{digest} user_alice="word"',
        "Alice": f'{digest} username="alice" password="word"',
        "Guess": f'{digest} username="alice" password="guess"',
        "Padded": f'{digest} username="alice " password="word"'}
    for section, principal in {
            "Kerberos": "zookeeper/localhost", "User": "ann@HOME",
            "Service": "hbase/localhost@HOME", "TrustedUser": "ann@FAR",
            "TrustedService": "hbase/localhost@FAR"}.items():
        realm = principal.partition("@")[2] or "HOME"
        sections[section] = (
            "com.sun.security.auth.module.Krb5LoginModule required "
            f'useKeyTab=true storeKey=true keyTab="{realm}.keytab" '
            f'principal="{principal}"')
    Path("jaas.conf").write_text("".join(
        f"{name} {{ {text}; }};\n" for name, text in sections.items()))


def java(*arguments):
    return [*servers.JAVA, "-cp", f"{JARS}:.",
            "-Djava.security.auth.login.config=jaas.conf",
            "-Djava.security.krb5.conf=krb5.conf", *arguments]


def setUpModule():
    os.chdir(unittest.enterModuleContext(
        tempfile.TemporaryDirectory(dir=os.environ.get("TEST_TMPDIR"))))
    make_stores()
    start_kdc()
    write_jaas()
    run("javac", "-J-XX:TieredStopAtLevel=1", "-cp", JARS, "-d", ".", CLIENTS)


class SecuredTest(unittest.TestCase):

    def start(self, command, port):
        server = subprocess.Popen(command)
        self.addCleanup(server.wait)
        self.addCleanup(server.kill)
        wait_until(lambda: server.poll() is not None or serves(
            f"127.0.0.1:{port}"), "the server serves")
        self.assertIsNone(server.poll())
        return server

    @staticmethod
    def verdicts(port, clients):
        """Returns each client's identities, or that it was refused."""
        lines = run(*java("Verdicts", f"localhost:{port}", *(
            ",".join(properties) for properties in clients.values())))
        return dict(zip(clients, lines.splitlines(), strict=True))

    @staticmethod
    def word(port, word):
        with socket.create_connection(("127.0.0.1", port), TIMEOUT_S) as link:
            link.sendall(word)
            return link.makefile("rb").read()

    def assert_other_ports_are_closed(self, member, metrics):
        for command in ["ls", "/"], ["snapshot", "save", "stolen"], ["dump"]:
            done = subprocess.run(
                [QUORATE, *command, f"--endpoints=127.0.0.1:{member}"],
                capture_output=True, text=True)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn("must log in", done.stdout + done.stderr)
        get = urllib.request.build_opener(urllib.request.ProxyHandler({})).open
        get(f"http://127.0.0.1:{metrics}/metrics").close()
        with self.assertRaisesRegex(urllib.error.HTTPError, "403"):
            get(f"http://127.0.0.1:{metrics}/api/znode?path=/")

    def compare(self, home, lines, flags, clients):
        plain, secure, member, election, metrics = servers.free_ports(5)
        if clients is TLS:
            lines = [*lines, f"secureClientPort={secure}",
                     "secureClientPortAddress=127.0.0.1"]
        (home / "myid").write_text("1")
        (home / "zoo.cfg").write_text("\n".join([
            f"dataDir={home}", f"clientPort={plain}", "preAllocSize=64",
            "clientPortAddress=127.0.0.1", "admin.enableServer=false",
            "standaloneEnabled=false", "initLimit=10", "syncLimit=10",
            "4lw.commands.whitelist=ruok",
            f"server.1=127.0.0.1:{member}:{election}", *lines]))

        def observe():
            seen = self.verdicts(secure if clients is TLS else plain, clients)
            return seen | {word: self.word(plain, word)
                           for word in [b"ruok", b"cons"]}

        zookeeper = self.start(java(
            *(f"-D{flag}" for flag in flags),
            "org.apache.zookeeper.server.quorum.QuorumPeerMain",
            home / "zoo.cfg"), plain)
        expected = observe()
        print(expected)
        self.assertIn("served", str(expected))
        if expected.get("anonymous") == "refused":
            self.assertIn("only totals were compared", run(
                QUORATE, "zookeeper", "rehearse", home / "zoo.cfg", "--coordd",
                COORDD, "--dir", home / "member", "--port-offset=5000"))
        run(QUORATE, "zookeeper", "convert", home / "zoo.cfg", "--coordd",
            COORDD, "--dir", home / "member", "--out", home / "coordd.conf")
        zookeeper.kill()
        zookeeper.wait()
        coordd = self.start(
            [COORDD, "--config", home / "coordd.conf",
             "--segment-bytes=4194304", f"--metrics=127.0.0.1:{metrics}"],
            plain)
        self.assertEqual(observe(), expected)
        if expected.get("anonymous") == "refused":
            self.assert_other_ports_are_closed(member, metrics)
        coordd.kill()

    def test_each_client_gets_the_same_verdict(self):
        for name, server in SERVERS.items():
            with self.subTest(name):
                self.compare(Path(tempfile.mkdtemp(dir=Path.cwd())), *server)


if __name__ == "__main__":
    unittest.main(argv=[sys.argv[0], *sys.argv[4:]], verbosity=2)
