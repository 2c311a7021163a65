"""Shows that every rule of tools/style bites, and only where it should.

Each case is a small tree of files and the findings expected in it.
"""

import importlib.machinery
import os
import subprocess
import sys
import tempfile
import unittest

sys.dont_write_bytecode = True
STYLE = "tools/style"  # Relative to the runfiles, where Bazel runs tests.
style = importlib.machinery.SourceFileLoader("style", STYLE).load_module()

# Built from pieces, so that this file passes the rules that it tests.
MARKER = "TO" "DO"
MACHINE = "/ho" "me/"


def header(path, body=""):
    """Returns a header with the guard that belongs at `path`."""
    guard = "QUORATE_" + path.upper().replace("/", "_").replace(".", "_") + "_"
    return f"#ifndef {guard}\n#define {guard}\n{body}\n#endif  // {guard}\n"


def function(lines):
    """Returns a C++ function of so many lines."""
    return "int F(int x) {\n" + "  ++x;\n" * (lines - 2) + "}\n"


def write(root, files):
    """Writes `files`, path to text, below the folder `root`."""
    for path, text in files.items():
        full = os.path.join(root, path)
        os.makedirs(os.path.dirname(full), exist_ok=True)
        with open(full, "w", encoding="utf-8") as file:
            file.write(text)


class StyleTest(unittest.TestCase):

    def findings(self, files):
        """Returns "path:line: rule" of every finding in a tree of `files`."""
        with tempfile.TemporaryDirectory() as root:
            write(root, files)
            checker = style.Checker(root)
            checker.check()
        return [": ".join(line.split(": ")[:2]) for line in checker.findings]

    def cxx(self, text, path="coord/consensus/log/a.cc"):
        """Returns the findings in one C++ file that has a target."""
        folder, name = os.path.split(path)
        return self.findings({
            path: text, f"{folder}/BUILD": f'srcs = ["{name}"]'})

    def assert_rule(self, rule, text, line=1, path="coord/consensus/log/a.cc"):
        self.assertEqual(self.cxx(text, path), [f"{path}:{line}: {rule}"])

    def test_program_prints_and_fails(self):
        for text, status, out in (("#!/bin/sh\n", 0, ""), (
                f"#!/bin/sh\n# {MARKER}\n", 1,
                f"a/b:2: owner: write who will do it: {MARKER}(name)\n")):
            with tempfile.TemporaryDirectory() as root:
                write(root, {"a/b": text})
                run = subprocess.run(
                    [sys.executable, STYLE, root], text=True,
                    stdout=subprocess.PIPE, check=False)
            self.assertEqual((run.returncode, run.stdout), (status, out))

    def test_clean_file_passes(self):
        self.assertEqual(self.cxx("int F() { return 1; }\n"), [])

    def test_every_flag_and_route_is_in_a_test(self):
        self.assertCountEqual(self.findings({
            "docs/reference/servers.md":
                "- `--a N`: x\n- `--b`: y\n\n## brokerd\n\n- `--c`: z\n",
            "coord/server/BUILD": 'srcs = ["a.cc"]',
            "coord/server/a.cc": 'auto h = {{"/x", [] {}},\n{"/y", [] {}}};\n',
            "tests/a_test.sh": "coordd --a=1 --b-more; curl host/x\n",
        }), ["coord/server/a.cc:2: untested",
             "docs/reference/servers.md:2: untested"])

    def test_layers(self):
        for path, name in (
                ("coord/tree/a.cc", "coord/consensus/core.h"),
                ("coord/replica/a.cc", "coord/runtime/logger.h"),
                ("coord/replica/a.cc", "coord/tree/testing/test_member.h"),
                ("coord/host/a.cc", "grpcpp/server.h"),
                ("broker/data/a.cc", "coord/server/flags.h"),
                ("tools/quorate/a.cc", "tools/drill/stage.h")):
            self.assert_rule("layer", f'#include "{name}"\n', path=path)
        self.assert_rule("layer", "", path="coord/unknown/a.cc")
        for path, name in (
                ("coord/replica/a.cc", "coord/runtime/file_system.h"),
                ("coord/tree/a_test.cc", "coord/consensus/core.h")):
            self.assertEqual(self.cxx(f'#include "{name}"\n', path), [])

    def test_no_include_runs_upward_in_consensus(self):
        top = "coord/consensus/"
        for lower, upper in (("election/a", "core"),
                             ("leader/a", "follower/a"),
                             ("life_cycle/a", "leader/a"),
                             ("state/leader/a", "life_cycle/a"),
                             ("log/a", "state/message"),
                             ("membership/a", "log/record")):
            self.assert_rule("layer", f'#include "{top}{upper}.h"\n',
                             path=f"{top}{lower}.cc")
            self.assertEqual(self.cxx(f'#include "{top}{lower}.h"\n',
                                      f"{top}{upper}.cc"), [])
        self.assert_rule("layer", "", path=f"{top}a.cc")

    def test_draws_have_a_fixed_order(self):
        start = ("int Any(SeededRandom& dice) { return dice.Below(9); }\n"
                 "int Roll() { return Any(random_); }\n"
                 "void F(SeededRandom& dice) {\n")
        for statement in ("G(dice.Next(), 1, H(dice.Next()))",
                          "G(Roll(), Any(dice))", "G({Roll()}, Roll())",
                          "x = Roll() - 2 * Roll()"):
            self.assert_rule("draw-order", f"{start}{statement};\n}}\n", line=4)
        for statement in ("G({Roll(), Roll()})", "G(Roll() ? Roll() : 0)",
                          "G(dice, dice.Next())", "x = Roll() > 1 && Roll()",
                          "G(Roll(), [&] { return Roll(); })"):
            self.assertEqual(self.cxx(f"{start}{statement};\n}}\n"), [])

    def test_function_length(self):
        self.assertEqual(self.cxx(function(70)), [])
        self.assert_rule("function-length", function(71))

    def test_function_length_in_containers(self):
        text = "namespace a {\nclass B {\n" + function(71) + "};\n}\n"
        self.assert_rule("function-length", text, line=3)
        self.assert_rule("function-length",
                         "template <class T>\n" + function(70))
        self.assertEqual(self.cxx(
            "namespace a {\nclass B : C<int()> {\n" + "int x;\n" * 71
            + "};\n}\n"), [])

    def test_function_length_ignores_data_comments_and_literals(self):
        self.assertEqual(
            self.cxx("int k[] = {\n" + "1,\n" * 100 + "};\n"), [])
        self.assertEqual(self.cxx(
            "int F() {\n  // {\n  g(\"{\", '{', 1'000);\n}\n"
            + "int x;\n" * 80), [])
        self.assert_rule("function-length",
                         'int G() { return h(R"(})"); }\n' + function(71),
                         line=2)

    def test_function_length_of_constructor(self):
        self.assert_rule(
            "function-length",
            "A::A(int x) : a_{x}, b_{1} {\n" + "  ++a_;\n" * 70 + "}\n")

    def test_line_length(self):
        self.assertEqual(self.cxx("//" + "x" * 78 + "\n"), [])
        self.assert_rule("line-length", "//" + "x" * 79 + "\n")
        self.assertEqual(self.cxx("// https://" + "x" * 80 + "\n"), [])
        self.assertEqual(self.cxx(f'#include "{"x" * 80}.h"\n'), [])

    def test_owner(self):
        self.assert_rule("owner", f"// {MARKER}: later\n")
        self.assertEqual(self.cxx(f"// {MARKER}(ada): later\n"), [])
        self.assertEqual(self.findings({"tools/x": f"#!/bin/sh\n# {MARKER}"}),
                         ["tools/x:2: owner"])

    def test_machine_path(self):
        self.assert_rule("machine-path", f"// see {MACHINE}ada/x\n")
        self.assertEqual(self.cxx(f"// see coord{MACHINE}ada/x\n"), [])
        self.assertEqual(self.findings({"README.md": f"`{MACHINE}x`"}),
                         ["README.md:1: machine-path"])

    def test_pure_includes(self):
        for name in ("thread", "mutex", "condition_variable", "chrono",
                     "fstream", "iostream", "random", "future", "atomic",
                     "sys/socket.h", "unistd.h", "fcntl.h", "ctime",
                     "grpcpp/grpcpp.h", "google/protobuf/message.h",
                     "any/session.pb.h", "absl/time/clock.h",
                     "absl/synchronization/mutex.h", "absl/random/random.h"):
            for layer in ("base", "consensus/log", "tree"):
                self.assert_rule("pure-include",
                                 f"// A.\n#include <{name}>\n", line=2,
                                 path=f"coord/{layer}/a.cc")
            self.assertEqual(self.cxx(f'#include "{name}"\n',
                                      path="coord/server/a.cc"), [])

    def test_pure_includes_allow_the_rest(self):
        for name in ("vector", "absl/time/time.h", "coord/base/random.h",
                     "absl/status/status.h"):
            self.assertEqual(self.cxx(f"#include <{name}>\n"), [])

    def test_members_wait_by_the_monotonic_clock(self):
        for call in ("mutex_.AwaitWithTimeout(c, t);",
                     "changed_.WaitWithDeadline(&mutex_, t);"):
            for layer in ("server", "rpc", "client"):
                self.assert_rule("wall-clock-wait", f"// A.\n{call}\n", line=2,
                                 path=f"coord/{layer}/a.cc")
            for path in ("tools/quorate/a.cc", "coord/server/a_test.cc"):
                self.assertEqual(self.cxx(f"{call}\n", path=path), [])
        self.assertEqual(self.cxx("mutex_.Await(c);\n",
                                  path="coord/server/a.cc"), [])

    def test_random_is_for_seeded_random_alone(self):
        path = "coord/base/seeded_random.h"
        self.assertEqual(self.cxx(header(path, "#include <random>"), path), [])
        self.assert_rule("pure-include", header(path, "#include <ctime>"),
                         line=3, path=path)

    def test_pure_calls(self):
        for call in ("std::random_device d;", "system_clock::now();",
                     "std::chrono::steady_clock::now();", "rand();",
                     "std::rand();", "time(nullptr);", "std::time(&t);",
                     'std::getenv("A");', 'printf("a");', 'std::printf("a");',
                     'puts("a");', "std::cout << 1;", 'fputs("a", stdout);',
                     'absl::PrintF("a");'):
            self.assert_rule("pure-call", call + "\n")
            self.assertEqual(self.cxx(call, path="coord/server/a.cc"), [])

    def test_pure_calls_allow_the_rest(self):
        for call in ("random.rand();", "r->rand();", "// rand()", '"rand()"',
                     'std::fprintf(stderr, "a");', "ElectionTime(1);",
                     "session.time();", 'snprintf(a, 1, "a");'):
            self.assertEqual(self.cxx(call + "\n"), [])

    def test_header_guard(self):
        path = "coord/tree/stat_view.h"
        self.assertEqual(self.cxx(header(path), path), [])
        self.assert_rule("header-guard", header("coord/tree/stat.h"),
                         path=path)
        self.assert_rule("header-guard", "#pragma once\n", path=path)

    def test_own_header_first(self):
        files = {
            "coord/rpc/BUILD": '"a.cc", "a_test.cc", "a.h"',
            "coord/rpc/a.h": header("coord/rpc/a.h"),
            "coord/rpc/a.cc": '#include "coord/rpc/a.h"\n#include <map>\n',
            "coord/rpc/a_test.cc": "#include <map>\n",
        }
        self.assertEqual(self.findings(files),
                         ["coord/rpc/a_test.cc:1: own-header-first"])

    def test_standard_headers_are_included(self):
        use = "std::string F(std::vector<int> x);  // std::map\n"
        self.assertEqual(
            self.cxx("#include <string>\n" + use),
            ["coord/consensus/log/a.cc:2: missing-include"])
        # What its own header includes will do.
        path = "coord/consensus/log/a"
        text = header(path + ".h", "#include <string>\n#include <vector>")
        self.assertEqual([], self.findings({
            path + ".h": text, "coord/consensus/log/BUILD": '"a.h", "a.cc"',
            path + ".cc": f'#include "{path}.h"\n' + use}))

    def test_every_file_has_a_target(self):
        files = {
            "tests/BUILD": 'srcs = glob(["commands/*.cc"]) + ["a.cc"]\n'
                           '# "b.cc" is only mentioned.\n',
            "tests/a.cc": "",
            "tests/b.cc": "",
            "tests/commands/c.cc": "",
            "tests/other/d.cc": "",
            "broker/e.cc": "",
            "tests/folder/BUILD": "folder_library()",
            "tests/folder/f.cc": "",
            "tests/folder/f_test.cc": "",
        }
        self.assertEqual(self.findings(files), [
            "broker/e.cc:1: no-target", "tests/b.cc:1: no-target",
            "tests/folder/f_test.cc:1: no-target",
            "tests/other/d.cc:1: no-target"])

    def test_rules_are_loaded(self):
        for path, use, name in (
                ("a/BUILD", 'cc_library(name = "a")', "cc_library"),
                ("a/BUILD.bazel", "[sh_test(name = n) for n in N]", "sh_test"),
                ("a/BUILD", 'py_binary(name = "a")', "py_binary"),
                ("a/b.bzl", "define(cc_test)", "cc_test"),
                ("a/b.bzl", "info = dep[CcInfo]", "CcInfo"),
                ("a/b.bzl", "cc_common.link()", "cc_common")):
            for first in ("", f'# load(":c.bzl", "{name}")',
                          'load(":c.bzl", "sh_binary")',
                          f'load(":c.bzl", other = "{name}")'):
                self.assertEqual(self.findings({path: f"{first}\n{use}\n"}),
                                 [f"{path}:2: missing-load"])
            self.assertEqual(self.findings({
                path: f'load(\n  ":c.bzl",\n  "{name}",\n)\n{use}\n'}), [])

    def test_native_rules_are_for_the_stand_ins_alone(self):
        text = 'load(":c.bzl", "sh_test")\nrule = native.sh_test\n'
        self.assertEqual(self.findings({
            "a/b.bzl": text, "third_party/rules_shell/b.bzl": text,
        }), ["a/b.bzl:2: missing-load"])

    def test_loads_ignore_comments_strings_and_other_rules(self):
        self.assertEqual(self.findings({"a/b.bzl": (
            '"""A\ncc_library()."""\n# sh_test()\n'
            'native.genrule(name = "cc_test")\ncc_proto()\n')}), [])

    def test_the_module_has_every_repository(self):
        self.assertEqual(self.findings({
            "MODULE.bazel": 'bazel_dep(name = "a", version = "1")\n'
                            'use_repo(\n  system,\n  "b",\n  # "c",\n)\n',
            "x/BUILD": 'deps = ["@a//:x", "@b", "@bazel_tools//x"]\n'
                       'deps = ["@c//:x"]\ndeps = ["@d"]\n# "@e//:x"\n'
                       'cmd = "touch $@"\n',
            "x/y.bzl": 'load("@f//:defs.bzl", "g")\n',
        }), [f"x/{place}: missing-repository"
             for place in ("BUILD:2", "BUILD:3", "y.bzl:1")])

    def test_a_renamed_repository_has_only_its_new_name(self):
        self.assertEqual(self.findings({
            "MODULE.bazel": 'bazel_dep(name = "a", repo_name = "b")\n',
            "x/BUILD": 'deps = ["@a//:x"]\ndeps = ["@b//:x"]\n',
        }), ["x/BUILD:1: missing-repository"])

    def test_no_two_paths_differ_only_in_case(self):
        files = dict.fromkeys(["a/BUILD", "a/build", "B/x", "b/y",
                               "c/BUILD.bazel", "c/build"], "")
        self.assertEqual(self.findings(files),
                         ["a/build:1: path-case", "b/y:1: path-case"])

    def test_a_core_test_runs_in_a_plain_container(self):
        text = "# ip\n. a/machines.sh\nunshare -n\nip link\n(($#)) || curl y\n"
        self.assertEqual(self.findings({
            "tests/BUILD": 'tests = ["//a:core_test", "//a:test"]',
            "a/core_test.sh": text, "a/other_test.sh": text,
        }), [f"a/core_test.sh:{line}: core-test" for line in (2, 3, 4, 5)])

    def test_generated_folders_are_skipped(self):
        text = f"#!/bin/sh\n# {MARKER}\n"
        self.assertEqual(self.findings({
            "out/a": text, "bazel-out/a": text, ".git/a": text}), [])


if __name__ == "__main__":
    unittest.main()
