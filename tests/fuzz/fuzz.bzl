"""fuzz_target: one fuzz target, for libFuzzer and as a test."""

load("//third_party/pch:pch.bzl", "compile_options")

def fuzz_target(name, deps, runs = 20000, grpc = False):
    """A fuzz target, NAME_fuzz, whose findings are in regressions/NAME.

    By itself it is a test: it runs its seeds, what was found before, and some
    mutants of them. With --config=fuzz it is a libFuzzer program.

    Args:
      name: the source is NAME_fuzz.cc, which defines what fuzz.h declares.
      deps: of the source, without :fuzz.
      runs: how many mutants the test runs: about a second's worth.
      grpc: whether the source includes gRPC or Protobuf.
    """
    found = native.glob(["regressions/%s/*" % name])
    options = compile_options("rpc" if grpc else "common", 0)
    native.cc_test(
        name = name + "_fuzz",
        size = "small",
        srcs = [name + "_fuzz.cc"],
        args = ["--runs=%d" % runs] +
               ["$(location %s)" % file for file in found],
        copts = options.copts,
        data = found,
        linkopts = select({
            ":libfuzzer": ["-fsanitize=fuzzer"],
            "//conditions:default": [],
        }),
        deps = deps + [":fuzz", "//third_party:abseil"] + options.deps + select({
            ":libfuzzer": [":libfuzzer_seeds"],
            "//conditions:default": [":replay_main"],
        }),
    )
