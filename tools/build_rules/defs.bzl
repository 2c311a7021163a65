"""The rules that BUILD files use: one library and one test for each folder.

A library or program lists every library that it includes. A test lists only
those that it does not get through another one.

The C++ rules take these arguments, and those of the native rule:
  level: the optimisation level, 0, 1 or 2. Lower levels compile faster.
  grpc: whether to precompile the headers of gRPC and Protobuf too. This pays
    when many of the files include them.
  alone: files that do not compile together with the others (combine.py).
  wrapped: whether tests/faults/broken replaces functions of the library. The
    linker can only do that between files that were compiled separately.
"""

load("//third_party/pch:pch.bzl", "by_mode", "compile_options")

_FILES_PER_UNIT = 12

def _units(name, srcs, alone):
    """Returns `srcs` with the source files combined into few generated ones."""
    files = [src for src in srcs if src.endswith(".cc") and src not in alone]
    if len(files) < 2:
        return srcs
    count = (len(files) - 1) // _FILES_PER_UNIT + 1
    units = ["%s_unit%d.cc" % (name, i) for i in range(count)]
    script = str(Label("//tools/build_rules:combine.py"))
    for i, unit in enumerate(units):
        native.genrule(
            name = unit[:-len(".cc")],
            srcs = files[i * len(files) // count:(i + 1) * len(files) // count],
            outs = [unit],
            cmd = "/usr/bin/python3 $(location %s) $@ $(SRCS)" % script,
            message = "Combining",
            tags = ["manual"],
            tools = [script],
        )
    return units + [src for src in srcs if src not in files]

def _define(
        rule,
        header,
        level,
        name,
        srcs = [],
        alone = [],
        wrapped = False,
        copts = [],
        deps = [],
        **kwargs):
    options = compile_options(header, level)
    units = _units(name, srcs, alone)
    rule(
        name = name,
        srcs = by_mode(srcs if wrapped else units, units, srcs),
        copts = options.copts + copts,
        deps = deps + ["//third_party:abseil"] + options.deps,
        **kwargs
    )

def library(name, level = 2, grpc = False, **kwargs):
    """A library of the listed files."""
    header = "rpc" if grpc else "common"
    kwargs.setdefault("visibility", ["//visibility:public"])
    _define(native.cc_library, header, level, name = name, **kwargs)

def program(name, level = 2, grpc = False, **kwargs):
    """An executable of the listed files."""
    header = "rpc" if grpc else "common"
    kwargs.setdefault("visibility", ["//visibility:public"])
    _define(native.cc_binary, header, level, name = name, **kwargs)

def test(name, level = 0, grpc = False, copts = [], deps = [], **kwargs):
    """A GoogleTest program of the listed files."""
    _define(
        native.cc_test,
        "rpc_test" if grpc else "test",
        level,
        name = name,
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
      exclude: files that belong to other targets. Tests, benchmarks and
        main.cc are always left out.
      aliases: further labels that users' BUILD files may depend on.
      **kwargs: as for library().
    """
    others = ["**/*_test.cc", "**/*_benchmark.cc", "main.cc"] + exclude
    library(
        name = name,
        srcs = native.glob(["**/*.cc"], exclude = others),
        hdrs = native.glob(["**/*.h"], exclude = others),
        **kwargs
    )
    for alias in aliases:
        native.alias(
            name = alias,
            actual = name,
            visibility = ["//visibility:public"],
        )

def folder_tests(optimised = [], separate = [], exclude = [], **kwargs):
    """The target `test`, made of all of a folder's *_test.cc files.

    Args:
      optimised: CPU-bound tests. Each is a target of its own, at level 1.
      separate: tests that start processes, change the whole process or take
        long. Each is a target of its own.
      exclude: tests that the BUILD file declares itself.
      **kwargs: as for test(); they apply to all of these targets.
    """
    kwargs.setdefault("size", "medium")
    for file in optimised + separate:
        test(
            name = file.rpartition("/")[2][:-len(".cc")],
            srcs = [file],
            level = 1 if file in optimised else 0,
            **kwargs
        )
    others = optimised + separate + exclude
    srcs = native.glob(["**/*_test.cc"], exclude = others)
    if srcs:
        test(name = "test", srcs = srcs, **kwargs)

def benchmarks(deps, **kwargs):
    """One Google Benchmark program for each *_benchmark.cc of a folder."""
    for file in native.glob(["**/*_benchmark.cc"]):
        program(
            name = file.rpartition("/")[2][:-len(".cc")],
            testonly = True,
            srcs = [file],
            deps = deps + ["@com_github_google_benchmark//:benchmark_main"],
            **kwargs
        )

def script_test(name, arguments, data = [], size = "large", **kwargs):
    """Runs NAME.sh with the paths of the labels in `arguments`."""
    native.sh_test(
        name = name,
        size = size,
        srcs = [name + ".sh"],
        args = ["$(rootpath %s)" % label for label in arguments],
        data = arguments + data,
        **kwargs
    )
