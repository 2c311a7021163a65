# For Debian's Bazel, which downloads nothing: tools/setup installs all that the
# build uses. Bazel 7 and later read MODULE.bazel instead.

workspace(name = "quorate")

load("//third_party:repositories.bzl", "debian_bazel_repositories", "quorate_repositories")

debian_bazel_repositories()

quorate_repositories()
