"""Writes manual pages and bash completion from the programs' --help.

Usage: generate_manuals.py DIRECTORY_OF_PROGRAMS SHARE_DIRECTORY
"""

import re
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from generate_reference import (Entry, Help, full_help, parse_help, run,
                                section_kind)

PROGRAMS = {
    "quorate": "command line tool of the Quorate coordination service",
    "coordd": "member of a Quorate ensemble",
    "brokerd": "message broker of a Quorate cluster",
    "quorate-drill": "reproduce a split brain on real processes",
    "quorate-pod": "run the commands of the pods of Quorate's Helm chart",
}
ARGUMENTS = ("Positionals", "Arguments", "Options")
COMMANDS = ("Subcommands", "Commands")
COMPLETION = """\
# Generated from `{name} --help`.

{function}() {{
  # By command: its subcommands and its options.
  local -A commands=({commands}
  ) options=({options}
  )
  local path={name} word
  for word in "${{COMP_WORDS[@]:1:COMP_CWORD-1}}"; do
    [[ " ${{commands[$path]}} " != *" $word "* ]] || path+=" $word"
  done
  local words=${{commands[$path]}}
  [[ "$3" != --* || " {switches} " == *" $3 "* ]] || words=
  [[ "$2" != -* ]] || words="--help ${{options[$path]}} ${{options[{name}]}}"
  mapfile -t COMPREPLY < <(compgen -W "$words" -- "$2" | sort -u)
}}
complete -o default -F {function} {name}
"""


@dataclass
class Command:
    names: list[str]  # With the program and the parents; then the aliases.
    text: str
    help: Help


def walk(program: Path, names: list[str]) -> Iterator[Command]:
    """Yields a command and all commands below it."""
    text = full_help(program, names[0].split()[1:])
    command = Command(names, text, parse_help(text))
    yield command
    for child in command.help.entries(*COMMANDS):
        yield from walk(program, [f"{names[0]} {name}"
                                  for name in child.name.split(", ")])


def roff(text: str) -> str:
    text = text.replace("\\", r"\e").replace("-", r"\-")
    text = text.replace("'", r"\(aq").replace("`", r"\(ga")
    return re.sub(r"^\.", r"\\&.", text, flags=re.MULTILINE)


def describe(command: Command) -> list[str]:
    """Returns a command's summary, arguments and examples in roff."""
    lines = [roff(command.help.summary)]
    for entry in command.help.entries(*ARGUMENTS):
        lines += [".TP", rf"\fB{roff(entry.name)}\fR", roff(entry.text)]
    for title, body in re.findall(r"^(\w[\w ]*):\n((?:  .*\n)+)", command.text,
                                  re.MULTILINE):
        if (section_kind(title) not in ARGUMENTS + COMMANDS
                and f"{title}:\n{body}" not in command.help.summary + "\n"):
            lines += [".PP", f"{title}:", ".nf", roff(body.rstrip()), ".fi"]
    return lines


def usage(command: Command) -> str:
    return roff(command.text.partition("Usage: ")[2].partition("\n")[0])


def manual_page(name: str, release: str, commands: list[Command]) -> str:
    lines = [f'.TH {name.upper()} 1 "" "Quorate {release}"', ".ad l", ".nh",
             ".SH NAME", rf"{name} \- {PROGRAMS[name]}",
             ".SH SYNOPSIS", f"{name} [OPTIONS]"
             + (" [COMMAND]" if commands[1:] else ""),
             ".SH DESCRIPTION", *describe(commands[0])]
    if commands[1:]:
        lines.append(".SH COMMANDS")
    for command in commands[1:]:
        lines += [f".SS {usage(command)}", *describe(command)]
        if command.names[1:]:
            lines += [".PP", f"Also: {roff(', '.join(command.names[1:]))}"]
    others = [rf"\fB{other}\fR(1)" for other in PROGRAMS if other != name]
    return "\n".join([*lines, ".SH SEE ALSO", ", ".join(others), ""])


def long_flags(options: list[Entry]) -> list[str]:
    return [flag for option in options
            for flag in re.findall(r"--[\w-]+", option.name.split()[0])]


def completion(name: str, commands: list[Command]) -> str:
    children = options = ""
    for command in commands:
        words = " ".join(child.name.replace(",", "")
                         for child in command.help.entries(*COMMANDS))
        flags = " ".join(long_flags(command.help.entries("Options")))
        for path in command.names:
            children += f'\n    ["{path}"]="{words}"'
            options += f'\n    ["{path}"]="{flags}"'
    # After any other option comes its value, not a command.
    switches = [option for option in commands[0].help.entries("Options")
                if " " not in option.name]
    return COMPLETION.format(
        name=name, function="_" + name.replace("-", "_"), commands=children,
        options=options, switches=" ".join(long_flags(switches)))


def main(programs: Path, share: Path) -> None:
    release = run(programs / "quorate", "--version").split()[1]
    for name in PROGRAMS:
        commands = list(walk(programs / name, [name]))
        for path, text in {
            f"man/man1/{name}.1": manual_page(name, release, commands),
            f"bash-completion/completions/{name}": completion(name, commands),
        }.items():
            (share / path).parent.mkdir(parents=True, exist_ok=True)
            (share / path).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main(Path(sys.argv[1]), Path(sys.argv[2]))
