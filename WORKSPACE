# Everything the build uses is installed by tools/setup from Debian packages;
# nothing is downloaded (.bazelrc forbids it). third_party/README.md explains
# how the repositories below are made.

workspace(name = "quorate")

load("//third_party:abseil.bzl", "ABSEIL_LIBRARIES")
load("//third_party:pkg_config.bzl", "pkg_config_repository")

# Bazel would download these by itself unless they are declared first.

local_repository(
    name = "rules_cc",
    path = "third_party/rules_cc",
)

local_repository(
    name = "remote_coverage_tools",
    path = "third_party/remote_coverage_tools",
)

local_repository(
    name = "rules_java",
    path = "/usr/share/bazel/rules/java",
)

local_repository(
    name = "rules_proto",
    path = "/usr/share/bazel/rules/proto",
)

local_repository(
    name = "platforms",
    path = "/usr/share/bazel/tools/platforms",
)

local_repository(
    name = "bazel_skylib",
    path = "/usr/share/bazel/tools/skylib",
)

# System libraries, under the labels that the upstream repositories use.

pkg_config_repository(
    name = "com_google_absl",
    libraries = ABSEIL_LIBRARIES,
)

# As upstream, "gtest" carries gMock, and "gtest_main" runs both.
pkg_config_repository(
    name = "com_google_googletest",
    libraries = {
        ":gtest": "gmock gtest",
        ":gtest_main": "gmock_main gmock gtest",
    },
)

pkg_config_repository(
    name = "com_github_google_benchmark",
    libraries = {
        ":benchmark_main": "-lbenchmark_main benchmark",
    },
)

pkg_config_repository(
    name = "com_google_protobuf",
    libraries = {
        ":protobuf": "protobuf",
    },
)

pkg_config_repository(
    name = "com_github_grpc_grpc",
    libraries = {
        ":grpc++": "grpc++ protobuf",
        ":grpc++_reflection": "-lgrpc++_reflection grpc++ protobuf",
    },
)

pkg_config_repository(
    name = "com_github_cyan4973_xxhash",
    libraries = {":xxhash": "libxxhash"},
)

pkg_config_repository(
    name = "com_github_cliutils_cli11",
    libraries = {":cli11": "CLI11"},
)

pkg_config_repository(
    name = "com_github_gabime_spdlog",
    defines = [
        "SPDLOG_COMPILED_LIB",
        "SPDLOG_FMT_EXTERNAL",
        "SPDLOG_SHARED_LIB",
    ],
    libraries = {":spdlog": "spdlog"},
)

pkg_config_repository(
    name = "com_github_jupp0r_prometheus_cpp",
    libraries = {"core": "prometheus-cpp-core"},
)

pkg_config_repository(
    name = "com_github_nlohmann_json",
    libraries = {":json": "nlohmann_json"},
)

pkg_config_repository(
    name = "org_gnu_libmicrohttpd",
    libraries = {":microhttpd": "libmicrohttpd"},
)

# The HTTP client of tests. Debian builds the library with these macros, and
# they change its classes.
pkg_config_repository(
    name = "com_github_yhirose_cpp_httplib",
    defines = [
        "CPPHTTPLIB_BROTLI_SUPPORT",
        "CPPHTTPLIB_OPENSSL_SUPPORT",
        "CPPHTTPLIB_ZLIB_SUPPORT",
    ],
    libraries = {":httplib": "cpp-httplib -lssl -lcrypto"},
)

# Its libcrypto alone: SHA-1 and base64 for ZooKeeper's digests.
pkg_config_repository(
    name = "openssl",
    libraries = {":crypto": "libcrypto"},
)

# ZooKeeper's own client in C, with threads. Debian's has no pkg-config module.
pkg_config_repository(
    name = "org_apache_zookeeper",
    defines = ["THREADED"],
    libraries = {":zookeeper_mt": "-lzookeeper_mt"},
)

pkg_config_repository(
    name = "com_github_google_snappy",
    libraries = {":snappy": "snappy"},
)

pkg_config_repository(
    name = "zlib",
    libraries = {":zlib": "zlib"},
)

pkg_config_repository(
    name = "com_github_nghttp2_nghttp2",
    libraries = {":nghttp2": "libnghttp2"},
)

pkg_config_repository(
    name = "com_github_nemtrif_utfcpp",
    libraries = {":utfcpp": ""},
)

pkg_config_repository(
    name = "com_github_chriskohlhoff_asio",
    libraries = {":asio": ""},
)

pkg_config_repository(
    name = "com_github_cyrusimap_cyrus_sasl",
    libraries = {":sasl2": "libsasl2"},
)

pkg_config_repository(
    name = "libedit",
    libraries = {":libedit": "libedit"},
)

pkg_config_repository(
    name = "sqlite",
    libraries = {":sqlite3": "sqlite3"},
)
