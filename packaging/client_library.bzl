"""Collects what a program outside Bazel needs in order to use some libraries."""

load("@quorate_libraries//:options.bzl", "LIBRARY_INCLUDE_FOLDERS")
load("@quorate_rules_cc//cc:defs.bzl", "CcInfo", "cc_common")

_ARCHIVE = """
archive=$1
shift
{ echo "CREATE ${archive}"; printf 'ADDLIB %s\\n' "$@"; echo SAVE; } | ar -DM
"""

def _client_library_impl(ctx):
    graph = cc_common.merge_cc_infos(
        cc_infos = [dep[CcInfo] for dep in ctx.attr.deps],
    )
    inputs = graph.linking_context.linker_inputs.to_list()

    parts = [
        library.pic_static_library or library.static_library
        for each in inputs
        for library in each.libraries
    ]
    archive = ctx.actions.declare_file(ctx.label.name + "/libquorate.a")
    ctx.actions.run_shell(
        command = _ARCHIVE,
        arguments = [file.path for file in [archive] + parts],
        inputs = parts,
        outputs = [archive],
        use_default_shell_env = True,
    )

    available = {
        file.short_path: file
        for file in graph.compilation_context.headers.to_list()
    }
    missing = [path for path in ctx.attr.headers if path not in available]
    if missing:
        fail("no library in deps has these headers: " + ", ".join(missing))
    headers = [available[path] for path in ctx.attr.headers]
    options = {
        option: None
        for each in inputs
        for option in each.user_link_flags
        if option.startswith(("-l", "-L", "-Wl,-rpath,"))
    }
    files = [archive] + headers + ctx.files.protos
    for name, lines in {
        "compile_options": ["-isystem" + folder for folder in LIBRARY_INCLUDE_FOLDERS],
        "includes": [file.short_path for file in headers + ctx.files.protos],
        "link_options": options.keys(),
    }.items():
        files.append(ctx.actions.declare_file(ctx.label.name + "/" + name))
        ctx.actions.write(files[-1], "\n".join(lines) + "\n")
    return [DefaultInfo(files = depset(files), runfiles = ctx.runfiles(files))]

client_library = rule(
    implementation = _client_library_impl,
    doc = """Makes four files in the folder NAME, from `deps` and all below them:
    libquorate.a, with the code; includes, which lists `headers` and `protos`;
    link_options, which lists the system's libraries; and compile_options, which
    finds their headers.""",
    attrs = {
        "deps": attr.label_list(mandatory = True, providers = [CcInfo]),
        "headers": attr.string_list(mandatory = True),
        "protos": attr.label_list(allow_files = [".proto"]),
    },
)
