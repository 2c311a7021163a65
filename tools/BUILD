exports_files(["style"], visibility = ["//tests/style:__pkg__"])

filegroup(
    name = "scripts",
    srcs = glob(["*"], exclude = ["BUILD", "*.md"]),
    visibility = ["//tests/scripts:__pkg__"],
)
