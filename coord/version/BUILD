# Only the programs' top layers depend on this, so a release recompiles little.

load("//tools/build_rules:defs.bzl", "folder_library")

folder_library(name = "version")
