# Everything the build uses is installed by tools/setup from Debian packages;
# nothing is downloaded (.bazelrc forbids it). third_party/README.md explains
# how the repositories are made.

workspace(name = "quorate")

load("//third_party:bazel_version.bzl", "require_debian_bazel")

require_debian_bazel()

load("//third_party:repositories.bzl", "debian_bazel_repositories", "quorate_repositories")

debian_bazel_repositories()

quorate_repositories()
