load("//tools/build_rules:defs.bzl", "folder_library")

ASSETS = [
    "index.html",
    "page.css",
    "page.js",
]

# Each asset becomes a raw string literal.
[
    genrule(
        name = "embed_" + file,
        srcs = [file],
        outs = [file + ".inc"],
        cmd = """(printf 'R"asset('; cat $<; echo ')asset"') > $@""",
    )
    for file in ASSETS
]

folder_library(
    name = "status",
    grpc = True,
    level = 1,
    textual_hdrs = [file + ".inc" for file in ASSETS],
    deps = [
        "//coord/base",
        "//coord/consensus",
        "//coord/host",
        "//coord/replica",
        "//coord/rpc/codec",
        "//coord/runtime",
        "//coord/runtime/grpc",
        "//coord/runtime/http",
        "//coord/runtime/tls",
        "//coord/tree",
        "//coord/version",
        "//proto/coord/v1:admin_grpc",
        "//proto/coord/v1:admin_proto",
        "@com_github_grpc_grpc//:grpc++",
        "@com_google_protobuf//:protobuf",
    ],
)
