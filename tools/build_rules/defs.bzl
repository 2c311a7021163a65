"""The rules that BUILD files use: one library and one test for each folder.

A library or program lists every library that it includes. A test lists only
those that it does not get through another one.

The C++ rules take these arguments, and those of the native rule:
  level: the optimisation level, 0, 1 or 2. Lower levels compile faster. The
    linker may pick any library's copy of a template, so one library at level 0
    slows down the whole program.
  clang_level: the level with --config=clang, which CI uses for the sanitizers.
    It is 0 unless the tests gain more time than the compiler loses.
  grpc: whether to precompile the headers of gRPC and Protobuf too. This pays
    when many of the files include them.
  alone: files that are compiled by themselves, usually because a private name
    is also used in another file of the folder.
  apart: groups of such files. Each group is compiled together.

The other files are compiled two dozen at a time, because they use the same
headers and templates. A unit of the product is its files' unchanged text, one
after the other. Only in test code does combine.py keep private names apart.
"""

load("@quorate_libraries//:options.bzl", "LIBRARY_COPTS")
load("@quorate_rules_cc//cc:defs.bzl", "cc_binary", "cc_library", "cc_test")
load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")
load("//third_party/pch:pch.bzl", "by_mode", "compile_options")

_FILES_PER_UNIT = 24

# The compiler sees what #include would give it. Included files would have to be
# declared as headers, and then an edit would recompile every dependent library.
_CONCATENATE = """for file in $(SRCS); do
  echo "#line 1 \\"$$file\\""
  cat "$$file"
done > $@"""

_COMBINE = str(Label("//tools/build_rules:combine.py"))

def _units(name, srcs, alone, apart, is_test_code):
    """Returns `srcs` with the source files combined into few generated ones."""
    listed = alone + [file for group in apart for file in group]
    files = [src for src in srcs if src.endswith(".cc") and src not in listed]
    count = (len(files) + _FILES_PER_UNIT - 1) // _FILES_PER_UNIT
    groups = apart + [
        files[i * len(files) // count:(i + 1) * len(files) // count]
        for i in range(count)
    ]
    groups = [group for group in groups if len(group) > 1]
    units = ["%s_unit%d.cc" % (name, i) for i in range(len(groups))]
    for unit, group in zip(units, groups):
        native.genrule(
            name = unit[:-len(".cc")],
            srcs = group,
            outs = [unit],
            cmd = "/usr/bin/python3 $(location %s) $@ $(SRCS)" % _COMBINE if is_test_code else _CONCATENATE,
            message = "Combining",
            tags = ["manual"],
            tools = [_COMBINE] if is_test_code else [],
        )
    combined = [file for group in groups for file in group]
    return units + [src for src in srcs if src not in combined]

def _define(
        rule,
        header,
        level,
        name,
        srcs = [],
        clang_level = 0,
        alone = [],
        apart = [],
        testonly = False,
        copts = [],
        deps = [],
        **kwargs):
    options = compile_options(header, level, clang_level)
    units = _units(name, srcs, alone, apart, is_test_code = testonly)
    rule(
        name = name,
        testonly = testonly,
        srcs = by_mode(units, units, srcs),
        copts = options.copts + LIBRARY_COPTS + copts,
        deps = deps + ["//third_party:abseil"] + options.deps,
        **kwargs
    )

def library(name, level = 2, grpc = False, **kwargs):
    """A library of the listed files."""
    header = "rpc" if grpc else "common"
    kwargs.setdefault("visibility", ["//visibility:public"])
    _define(cc_library, header, level, name = name, **kwargs)

def program(name, level = 2, grpc = False, **kwargs):
    """An executable of the listed files."""
    header = "rpc" if grpc else "common"
    kwargs.setdefault("visibility", ["//visibility:public"])
    _define(cc_binary, header, level, name = name, **kwargs)

def test(name, level = 0, grpc = False, copts = [], deps = [], **kwargs):
    """A GoogleTest program of the listed files."""
    _define(
        cc_test,
        "rpc_test" if grpc else "test",
        level,
        name = name,
        testonly = True,
        # With a precompiled header g++ 12 reports overruns in moved strings
        # where there are none (GCC bug 105651).
        copts = ["-Wno-array-bounds", "-Wno-restrict"] + copts,
        deps = deps + ["@com_google_googletest//:gtest_main"],
        **kwargs
    )

def folder_library(name, exclude = [], aliases = [], **kwargs):
    """The library of a folder and of its subfolders without a BUILD file.

    Args:
      name: usually the folder's name.
      exclude: files that belong to other targets. Tests and main.cc are always
        left out.
      aliases: further labels that users' BUILD files may depend on.
      **kwargs: as for library().
    """
    others = ["**/*_test.cc", "main.cc"] + exclude
    library(
        name = name,
        srcs = native.glob(["**/*.cc"], exclude = others, allow_empty = True),
        hdrs = native.glob(["**/*.h"], exclude = others, allow_empty = True),
        **kwargs
    )
    for alias in aliases:
        native.alias(
            name = alias,
            actual = name,
            visibility = ["//visibility:public"],
        )

def folder_tests(optimised = [], separate = [], exclude = [], apart = [], **kwargs):
    """The target `test`, made of all of a folder's *_test.cc files.

    Args:
      optimised: CPU-bound tests. Each is a target of its own, at level 1, with
        the tag cpu_bound. Under a sanitizer they may run only some of their
        rounds (tests/support/rounds.h).
      separate: tests that cannot share a process with the others. Each is a
        target of its own. For tests that only take long, set shard_count.
      exclude: tests that the BUILD file declares itself.
      apart: as for test(), but only for the target `test`.
      **kwargs: as for test(); they apply to all of these targets.
    """
    kwargs.setdefault("size", "medium")
    tags = kwargs.pop("tags", [])
    for file in optimised + separate:
        test(
            name = file.rpartition("/")[2][:-len(".cc")],
            srcs = [file],
            level = 1 if file in optimised else 0,
            tags = tags + (["cpu_bound"] if file in optimised else []),
            **kwargs
        )
    others = optimised + separate + exclude
    srcs = native.glob(["**/*_test.cc"], exclude = others, allow_empty = True)
    if srcs:
        test(name = "test", srcs = srcs, apart = apart, tags = tags, **kwargs)

def script_test(name, arguments, data = [], size = "large", **kwargs):
    """Runs NAME.sh with the paths of the labels in `arguments`."""
    sh_test(
        name = name,
        size = size,
        srcs = [name + ".sh"],
        args = ["$(rootpath %s)" % label for label in arguments],
        data = arguments + data,
        **kwargs
    )
