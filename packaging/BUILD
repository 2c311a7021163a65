# What tools/install and tools/package run. The scripts start in their runfiles.

load("@quorate_rules_shell//shell:sh_binary.bzl", "sh_binary")
load("@quorate_rules_shell//shell:sh_test.bzl", "sh_test")
load(":client_library.bzl", "client_library")
load(":public_headers.bzl", "PUBLIC_HEADERS")

client_library(
    name = "client",
    headers = PUBLIC_HEADERS,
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

exports_files([
    "helm/quorate/Chart.yaml",
    "helm/quorate/templates/monitoring.yaml",
])

INSTALLED = glob([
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
    "//tools/kubernetes:quorate-pod",
    "//tools/quorate",
]

sh_binary(
    name = "lay_out",
    srcs = ["lay_out.sh"],
    data = INSTALLED,
)

NOTICES = [
    "compiled_in",
    "packages_of",
    "//third_party:static_link_options",
]

EXPECTED_NOTICES = NOTICES + [
    "expected_notices.py",
    "//third_party:repositories.bzl",
]

DEBIAN = glob(["debian/*"]) + NOTICES

sh_binary(
    name = "make_debs",
    srcs = ["make_debs.sh"],
    data = DEBIAN + [":lay_out"],
)

# The packages that the tests share. As a tool of this rule, make_debs would have
# every program compiled again, so its runfiles are laid out here.
genrule(
    name = "test_debs",
    testonly = True,
    srcs = INSTALLED + DEBIAN + [
        "lay_out.sh",
        "make_debs.sh",
    ],
    outs = ["test_debs.tar"],
    cmd = """root=$$(mktemp --directory)
trap 'rm -rf "$$root"' EXIT
for file in $(SRCS); do
  link=$$root/$${file#$(BINDIR)/}
  mkdir --parents "$${link%/*}"
  ln --symbolic --force "$$PWD/$$file" "$$link"
done
env --chdir="$$root" DPKG_DEB_COMPRESSOR_TYPE=gzip DPKG_DEB_COMPRESSOR_LEVEL=1 \
  packaging/make_debs.sh "$$root/debs" 0123456789ab > /dev/null
tar --create --file=$@ --directory="$$root" --owner=0 --group=0 debs""",
    visibility = ["//tests/end_to_end/manual:__pkg__"],
)

sh_test(
    name = "package_test",
    size = "large",
    srcs = ["//tests/style:python_test.sh"],
    args = ["$(rootpath package_test.py)"],
    data = EXPECTED_NOTICES + [
        "package_test.py",
        ":lay_out",
        ":test_debs",
        "//packaging/example:files",
        "//tests/compatibility:released/0.26.0/headers.txt",
    ],
)

sh_binary(
    name = "make_archive",
    srcs = ["make_archive.sh"],
    data = NOTICES + [":lay_out"],
)

sh_test(
    name = "portable_test",
    size = "large",
    srcs = ["//tests/style:python_test.sh"],
    args = ["$(rootpath portable_test.py)"],
    data = EXPECTED_NOTICES + [
        "etc/coordd.conf",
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
        "//tests/compatibility:volumes",
    ],
)
