"""Combines C++ files into one translation unit, for tests and clang-tidy.

Usage: combine.py OUTPUT SOURCE...

The files of a folder use the same headers and templates, which the compiler
then processes once. Names in anonymous namespaces stay private to their file,
and diagnostics keep their file and line.
"""

import pathlib
import re
import sys

# Headers, and the switches that are defined for them.
INCLUDE = re.compile(r'^#(?:include .*(?<!\.inc")|define \w+)$', re.MULTILINE)
# What is included under a condition may not exist otherwise, so it stays there.
CONDITIONAL = re.compile(r"(^#if.*?^#endif)", re.MULTILINE | re.DOTALL)
ANONYMOUS = re.compile(r"^namespace \{$(.*?)^\}  // namespace$",
                       re.MULTILINE | re.DOTALL)
# clang-format starts each declaration of a namespace in the first column.
DECLARATION = re.compile(
    r"^(?!template|static_assert|namespace|using [\w:]+;|[A-Z_]+\()"
    r"(?=[\w\[])(?:[^(={;<\n]|<[^;={\n]*>)*?(?<![\w:])(?!operator\b)(\w+)"
    r"(?:\(|\[| =|;| final| : | ?\{)", re.MULTILINE)


def clashing_names(text: str, others: str) -> list[str]:
    """Returns the private names of `text` that also occur in `others`.

    A name that is also a member's is left out: a macro would change both.
    """
    private = {name for body in ANONYMOUS.findall(text)
               for name in DECLARATION.findall(body)}
    members = set(re.findall(r"(?:\.|->|::)(\w+)", text))
    used = re.findall(r"(?<![\w.>])\w+", re.sub("//.*", "", others))
    return sorted(private.intersection(used) - members)


def without_includes(text: str) -> str:
    """Removes the includes that move to the top of the unit."""
    return "".join(part if part.startswith("#if") else INCLUDE.sub("", part)
                   for part in CONDITIONAL.split(text))


def combine(paths: list[str]) -> str:
    """Returns one translation unit with the code of all these files."""
    texts = [pathlib.Path(path).read_text("utf-8") for path in paths]
    # Headers come first, so that the macros below cannot change them.
    unconditional = "".join(CONDITIONAL.sub("", text) for text in texts)
    lines = list(dict.fromkeys(INCLUDE.findall(unconditional)))
    for i, path in enumerate(paths):
        text, names = without_includes(texts[i]), []
        if path.endswith(("_test.cc", "_fuzz.cc")):
            # A test is entirely anonymous, so it can have its own namespace.
            text = ANONYMOUS.sub(
                rf"namespace {{ namespace file_{i} {{\1}} }}", text)
        else:
            names = clashing_names(text, "".join(texts[:i] + texts[i + 1:]))
        lines += [f"#define {name} {name}_{i}" for name in names]
        lines += [f'#line 1 "{path}"', text]
        lines += [f"#undef {name}" for name in names]
    return "\n".join(lines) + "\n"


if __name__ == "__main__":
    pathlib.Path(sys.argv[1]).write_text(combine(sys.argv[2:]), "utf-8")
