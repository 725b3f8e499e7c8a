#!/usr/bin/env python3
"""manual.py BIN OUT VERSION: man pages and completions, made from what the programs in BIN say with --help.

The help is the one source: what it lists, the manual explains and the shells complete.
"""
import re
import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path

OPTION = re.compile(
    r"^  (?:-(?P<letter>\w), |    )--(?P<name>[\w-]+)(?:\[?[ =](?P<value>\S.*?))?(?:  +(?P<text>\S.*))?$"
)
ALIASES = ("sbatch", "squeue", "scancel", "sinfo", "srun", "salloc", "sacct", "scontrol", "seff", "sacctmgr", "sstat",
           "sshare", "sprio")


@dataclass
class Option:
    name: str
    letter: str | None
    value: str
    text: str


@dataclass
class Page:
    """One program or verb, as its help describes it."""

    name: str
    summary: str = ""
    usage: list[str] = field(default_factory=list)
    options: list[Option] = field(default_factory=list)
    text: list[str] = field(default_factory=list)
    examples: list[str] = field(default_factory=list)


def ask(*command: str) -> str:
    return subprocess.run(command, check=True, capture_output=True, text=True).stdout


def add_option(options: list[Option], line: str) -> None:
    found = OPTION.match(line)
    if found:
        options.append(Option(found["name"], found["letter"], found["value"] or "", found["text"] or ""))
    elif options:
        options[-1].text = f"{options[-1].text} {line.strip()}".strip()


def parse(help_text: str) -> Page:
    head, *lines = help_text.splitlines()
    name, _, summary = head.partition(": ")
    page = Page(name.replace("hansa ", "hansa-"), summary)
    part = "text"
    for line in lines:
        if line.startswith("usage: "):
            part = "usage"
            page.usage.append(line.removeprefix("usage: "))
        elif heading := re.fullmatch(r"(?:[a-z]+ )*(options|examples):", line):
            part = heading[1]
        elif not line:
            part = "text"
            page.text.append("")
        elif part == "usage":
            page.usage.append(line.strip())
        elif part == "options":
            add_option(page.options, line)
        elif part == "examples":
            page.examples.append(line.strip())
        else:
            page.text.append(line)
    return page


def roff(text: str) -> str:
    """Text as it is: troff reads backslashes, and dots and quotes at the beginning of a line."""
    text = text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq").replace("`", "\\(ga")
    return re.sub(r"^\.", r"\\&.", text, flags=re.MULTILINE)


def paragraphs(lines: list[str]) -> list[str]:
    """Lines with two columns become a term and its explanation."""
    out: list[str] = []
    for line in lines:
        columns = re.match(r"^  (\S.*?)  +(\S.*)$", line)
        if columns:
            out += [".TP", f"\\fB{roff(columns[1])}\\fR", roff(columns[2])]
        elif line.startswith(" "):
            out += [".br", roff(line.strip())]
        else:
            out.append(roff(line) if line else ".PP")
    while out and out[-1] == ".PP":
        out.pop()
    return out


def man_page(page: Page, section: int, version: str) -> str:
    out = [f'.TH {page.name.upper()} {section} "" "Hansa {version}" "Hansa"', ".SH NAME"]
    out += [f"{roff(page.name)} \\- {roff(page.summary)}", ".SH SYNOPSIS"]
    for line in page.usage:
        out += [roff(line), ".br"]
    if any(page.text):
        out += [".SH DESCRIPTION", *paragraphs(page.text)]
    if page.options:
        out.append(".SH OPTIONS")
    for option in page.options:
        names = (f"-{option.letter}, " if option.letter else "") + f"--{option.name} {option.value}".rstrip()
        out += [".TP", f"\\fB{roff(names)}\\fR", roff(option.text)]
    if page.examples:
        out += [".SH EXAMPLES", ".nf", *map(roff, page.examples), ".fi"]
    out += [".SH SEE ALSO", "\\fBhansa\\fR(1), \\fBhansad\\fR(8), \\fBhansad.toml\\fR(5)"]
    return "\n".join(out) + "\n"


def settings_page(sample: str, version: str) -> str:
    """hansad.toml(5), from the comments of the file that `hansa init` writes."""
    out = [f'.TH HANSAD.TOML 5 "" "Hansa {version}" "Hansa"', ".SH NAME"]
    out += ["hansad.toml \\- the configuration of one Hansa site", ".SH DESCRIPTION"]
    comment: list[str] = []
    table = ""
    for line in [*sample.splitlines(), ""]:
        key = re.match(r"^#?([a-z]\w*) = (.*)$", line)
        if line.startswith("["):
            table = line.strip("[]#") + "."
            out.append(f".SS {roff(line)}")
        elif key:
            out += [".TP", f"\\fB{roff(table + key[1])}\\fR = {roff(key[2])}", roff(" ".join(comment))]
            comment = []
        elif line.startswith("#"):
            comment.append(line.removeprefix("#").strip())
        elif comment:
            out += [".PP", roff(" ".join(comment))]
            comment = []
    return "\n".join([*out, ".SH SEE ALSO", "\\fBhansad\\fR(8), \\fBhansa\\-init\\fR(1)"]) + "\n"


def words_of(page: Page) -> list[str]:
    return [f"--{option.name}" for option in page.options] + [f"-{o.letter}" for o in page.options if o.letter]


def bash_completion(verbs: list[Page], aliases: list[Page]) -> str:
    names = " ".join(page.name.removeprefix("hansa-") for page in verbs)
    out = ["# bash completion for hansa; made from its --help", "_hansa() {", "  local words"]
    out += ['  case "$COMP_CWORD:${COMP_WORDS[1]}" in', f'    1:*) words="{names}" ;;']
    for page in verbs:
        out.append(f'    *:{page.name.removeprefix("hansa-")}) words="{" ".join(words_of(page))}" ;;')
    out += ["    *) words= ;;", "  esac", "  _hansa_reply \"$words\"", "}", "_hansa_alias() {", "  local words"]
    out.append('  case "${1##*/}" in')
    out += [f'    {page.name}) words="{" ".join(words_of(page))}" ;;' for page in aliases]
    out += ["    *) words= ;;", "  esac", "  _hansa_reply \"$words\"", "}", "_hansa_reply() {"]
    out += ['  local current="${COMP_WORDS[COMP_CWORD]}"', "  COMPREPLY=()"]
    out += ['  [[ "$current" == -* || $COMP_CWORD == 1 ]] || return 0']
    out += ['  mapfile -t COMPREPLY < <(compgen -W "$1" -- "$current")', "}", "complete -o default -F _hansa hansa"]
    out.append(f"complete -o default -F _hansa_alias {' '.join(page.name for page in aliases)}")
    return "\n".join(out) + "\n"


def quoted(text: str) -> str:
    return "'" + text.replace("'", "'\\''") + "'"


def zsh_arguments(page: Page) -> str:
    specs = []
    for option in page.options:
        text = re.sub(r"([\[\]:\\])", r"\\\1", option.text)
        value = ":" + re.sub(r"[:\[\]]", " ", option.value) + ":_files" if option.value else ""
        names = [f"--{option.name}" + ("=" if option.value else "")]
        names += [f"-{option.letter}" + ("+" if option.value else "")] if option.letter else []
        specs += [quoted(f"*{name}[{text}]{value}") for name in names]
    return "_arguments " + " ".join([*specs, "'*:file:_files'"])


def zsh_completion(verbs: list[Page], aliases: list[Page]) -> str:
    out = [f"#compdef hansa {' '.join(page.name for page in aliases)}", "# Made from --help.", "local -a verbs"]
    out.append("verbs=(")
    for page in verbs:
        out.append("  " + quoted(page.name.removeprefix("hansa-") + ":" + page.summary.replace(":", "\\:")))
    out += [")", 'case "$service" in']
    out += [f"  {page.name}) {zsh_arguments(page)}; return ;;" for page in aliases]
    out += ["esac", "if (( CURRENT == 2 )); then", "  _describe -t verbs 'hansa verb' verbs", "  return", "fi"]
    out += ["local verb=$words[2]", "shift words", "(( CURRENT-- ))", 'case "$verb" in']
    out += [f"  {page.name.removeprefix('hansa-')}) {zsh_arguments(page)} ;;" for page in verbs]
    return "\n".join([*out, "  *) _files ;;", "esac"]) + "\n"


def fish_completion(verbs: list[Page], aliases: list[Page]) -> str:
    out = ["# fish completion for hansa; made from its --help"]
    for page in [*verbs, *aliases]:
        verb = page.name.removeprefix("hansa-")
        command = page.name if page in aliases else "hansa"
        when = "" if page in aliases else f" -n '__fish_seen_subcommand_from {verb}'"
        if page in verbs:
            out.append(f"complete -c hansa -n __fish_use_subcommand -a {verb} -d {fish_quoted(page.summary)}")
        for option in page.options:
            letter = f" -s {option.letter}" if option.letter else ""
            value = " -r" if option.value else ""
            out.append(f"complete -c {command}{when} -l {option.name}{letter}{value} -d {fish_quoted(option.text)}")
    return "\n".join(out) + "\n"


def fish_quoted(text: str) -> str:
    return "'" + text.replace("\\", "\\\\").replace("'", "\\'") + "'"


def verbs_in(overview: str) -> list[str]:
    return re.findall(r"^  (\w+)  +\S", overview, flags=re.MULTILINE)


def write(path: Path, text: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(text, encoding="utf-8")


def sample_settings(programs: Path, scratch: Path) -> str:
    folder = scratch / "sample"
    subprocess.run(["rm", "-rf", str(folder)], check=True)
    pool = "name=a100,model=nvidia-a100,nodes=1,accelerators=8,cpus=128,memory_gb=1024,tflops=312,price=6.8"
    listen = "tcp://10.0.0.1:7700"
    ask(str(programs / "hansa"), "init", str(folder), "--site", "taihu", "--listen", listen, "--pool", pool)
    text = (folder / "hansad.toml").read_text(encoding="utf-8")
    subprocess.run(["rm", "-rf", str(folder)], check=True)
    return text


def main() -> None:
    programs, out, version = Path(sys.argv[1]), Path(sys.argv[2]), sys.argv[3]
    hansa = str(programs / "hansa")
    overview = parse(ask(hansa, "--help"))
    verbs = [parse(ask(hansa, verb, "--help")) for verb in verbs_in(ask(hansa, "--help"))]
    aliases = [parse(ask(str(programs / f"hansa-{name}"), "--help")) for name in ALIASES]
    for page in [overview, *verbs, *aliases]:
        write(out / "man1" / f"{page.name}.1", man_page(page, 1, version))
    daemon = Page("hansad", "the daemon of one Hansa site", ["hansad --config FILE"])
    for line in ask(str(programs / "hansad"), "--help").splitlines():
        daemon.text += ["  " + line] if line.startswith("hansad --") else ["", line]
    write(out / "man8" / "hansad.8", man_page(daemon, 8, version))
    write(out / "man5" / "hansad.toml.5", settings_page(sample_settings(programs, out), version))
    write(out / "completions" / "bash" / "hansa", bash_completion(verbs, aliases))
    write(out / "completions" / "zsh" / "_hansa", zsh_completion(verbs, aliases))
    write(out / "completions" / "fish" / "hansa.fish", fish_completion(verbs, aliases))


if __name__ == "__main__":
    main()
