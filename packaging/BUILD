# What tools/install and tools/package run. The scripts start in their runfiles.

load(":client_library.bzl", "client_library")

client_library(
    name = "client",
    protos = [
        "//proto/broker/v1:files",
        "//proto/coord/v1:files",
        "//proto/health/v1:files",
    ],
    deps = [
        "//broker/client",
        "//broker/dlq",
        "//broker/processor",
        "//coord/client",
        "//coord/client/recipes",
        "//coord/credential",
    ],
)

sh_binary(
    name = "lay_out",
    srcs = ["lay_out.sh"],
    data = glob([
        "etc/*",
        "library/*",
        "systemd/*",
    ]) + [
        "stamp",
        ":client",
        "//:CHANGELOG.md",
        "//:LICENSE",
        "//:README.md",
        "//broker/server:brokerd",
        "//coord/server:coordd",
        "//docs:manual",
        "//packaging/monitoring:files",
        "//tools/cluster/preload:libquorate-partition.so",
        "//tools/drill:quorate-drill",
        "//tools/quorate",
    ],
)

sh_binary(
    name = "make_debs",
    srcs = ["make_debs.sh"],
    data = glob(["debian/*"]) + [":lay_out"],
    visibility = ["//tests/end_to_end:__pkg__"],
)

sh_test(
    name = "package_test",
    size = "large",
    srcs = ["//tests/style:python_test.sh"],
    args = ["$(rootpath package_test.py)"],
    data = [
        "package_test.py",
        ":make_debs",
        "//packaging/example:files",
    ],
)

sh_binary(
    name = "make_archive",
    srcs = ["make_archive.sh"],
    data = [
        "packages_of",
        ":lay_out",
    ],
)

sh_test(
    name = "portable_test",
    size = "large",
    srcs = ["//tests/style:python_test.sh"],
    args = ["$(rootpath portable_test.py)"],
    data = [
        "image/coordd.conf",
        "image/nc",
        "image/quorate-environment",
        "image/quorate-go-back",
        "image/quorate-healthcheck",
        "image/quorate-start",
        "image/zkServer.sh",
        "make_image.sh",
        "portable_test.py",
        ":make_archive",
        "//tests/compatibility:adopt_copy",
        "//tests/compatibility:released/0.4.0/volumes.tar.xz",
        "//tests/compatibility:released/0.5.0/volumes.tar.xz",
        "//tests/compatibility:released/0.6.0/volumes.tar.xz",
        "//tests/compatibility:released/0.7.0/volumes.tar.xz",
    ],
)
