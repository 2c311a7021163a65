# The macros of defs.bzl, which every other BUILD file loads.

exports_files(["combine.py"])
