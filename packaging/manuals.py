"""Writes man pages and completions for bash, zsh and fish from what the programs' -help says, so they cannot differ from it.

    python3 packaging/manuals.py BINFOLDER OUTFOLDER
"""
import re
import subprocess
import sys
from pathlib import Path
from typing import NamedTuple

FILES: str = """.SH FILES
.TP
.I /etc/torc/torc.toml
The settings of torc.service.
.TP
.I /var/lib/torc
The data.
.TP
.I /usr/share/doc/torc
The manual.
"""


class Flag(NamedTuple):
    name: str
    value: str
    text: str

    @property
    def choices(self) -> list[str]: return self.value.split('|') if '|' in self.value else []


class Program:
    def __init__(self, path: Path, section: int) -> None:
        self.name, self.section = path.name, section
        lines: list[str] = subprocess.check_output([path, '-help'], text=True).splitlines()
        self.version: str = subprocess.check_output([path, '-version'], text=True).split()[1]
        self.summary, self.usage = lines[0].split(': ', 1)[1], lines[1].removeprefix('usage: ')
        end: int = [*lines, ''].index('', 3)
        self.flags: list[Flag] = [Flag(*re.fullmatch(r'  (-\S+)(?: (\S+))? +(.*)', line).groups('')) for line in lines[3:end]]
        self.rest: list[str] = lines[end:]
        # The flags of each command.
        self.commands: dict[str, set[str]] = {}
        for line in self.rest:
            if match := re.match(r' *([A-Z]{3,}|bench) (?:.* )? ', line):
                self.commands.setdefault(match[1].lower(), set()).update(re.findall(r'(?<= )-[a-z][a-z0-9-]+', line))


def roff(text: str) -> str: return '\\&' + text.replace('\\', '\\e').replace('-', '\\-').replace('…', '...')


def man_page(program: Program) -> str:
    lines: list[str] = [f'.TH {program.name.upper()} {program.section} "" "Torc {program.version}"', '.SH NAME',
                        f'{program.name} \\- {program.summary}', '.SH SYNOPSIS', roff(program.usage), '.SH OPTIONS']
    for flag in program.flags: lines += ['.TP', f'\\fB{roff(flag.name)}\\fR {roff(flag.value)}', roff(flag.text)]
    if program.rest: lines.append('.SH COMMANDS')
    for line in program.rest:
        form, *text = re.split(' {2,}', line.strip(), maxsplit=1)
        if text: lines += ['.TP', f'\\fB{roff(form)}\\fR', roff(text[0])]
        elif form: lines += ['.PP', roff(form)]
    other: str = 'torc (1)' if program.section == 8 else 'torc\\-node (8)'
    return '\n'.join(lines) + f'\n{FILES}.SH SEE ALSO\n.BR {other}\n'


def bash(program: Program) -> str:
    values: str = ''.join(f'        {flag.name}) words="{" ".join(flag.choices)}" ;;\n' for flag in program.flags if flag.value)
    commands: str = ''.join(f'            {name}) words="{" ".join(sorted(flags))}"; break ;;\n' for name, flags in program.commands.items())
    function: str = '_' + program.name.replace('-', '_')
    return f"""{function}() {{
    local word words="{' '.join([*(flag.name for flag in program.flags), *program.commands])}"
    for word in "${{COMP_WORDS[@]:1:COMP_CWORD-1}}"; do
        case ${{word,,}} in
{commands}        esac
    done
    case $3 in
{values}    esac
    [[ -z $2 && $words == -* && ${{#COMP_WORDS[@]}} -gt 2 ]] || mapfile -t COMPREPLY < <(compgen -W "$words" -- "$2")
}}
complete -o default -F {function} {program.name}
"""


def zsh(program: Program) -> str:
    def specification(flag: Flag) -> str:
        text: str = re.sub(r'([]:[])', r'\\\1', flag.text).replace("'", "'\\''")
        action: str = f'({" ".join(flag.choices)})' if flag.choices else '_files' if flag.value in ('FILE', 'DIR') else ' '
        return f"'{flag.name}[{text}]{f':value:{action}' if flag.value else ''}'"
    arguments: list[str] = [specification(flag) for flag in program.flags]
    if not program.commands: return f'#compdef {program.name}\n_arguments ' + ' \\\n  '.join(arguments) + '\n'
    arguments += [f"'1:command:({' '.join(program.commands)})'", "'*:: :->rest'"]
    cases: str = ''.join(f'  {name}) compadd -- {" ".join(sorted(flags))}; _files ;;\n' for name, flags in program.commands.items() if flags)
    return (f'#compdef {program.name}\nlocal context state state_descr line\ntypeset -A opt_args\n_arguments ' + ' \\\n  '.join(arguments)
            + f'\n[[ $state != rest ]] || case ${{(L)words[1]}} in\n{cases}esac\n')


def fish(program: Program) -> str:
    start: str = f'complete -c {program.name}'
    before: str = f" -n 'not __fish_seen_subcommand_from {' '.join(program.commands)}'" if program.commands else ''
    lines: list[str] = [f"{start}{before} -f -a '{' '.join(program.commands)}'"]
    for flag in program.flags:
        value: str = f" -x -a '{' '.join(flag.choices)}'" if flag.choices else ' -r -F' if flag.value in ('FILE', 'DIR') else ' -x' * bool(flag.value)
        text: str = flag.text.replace("'", "\\'")
        lines.append(f"{start}{before} -o {flag.name[1:]}{value} -d '{text}'")
    lines += [f"{start} -n '__fish_seen_subcommand_from {name}' -o {flag[1:]}" for name, flags in program.commands.items() for flag in sorted(flags)]
    return '\n'.join(lines) + '\n'


def main(binaries: Path, out: Path) -> None:
    for program in Program(binaries / 'torc', 1), Program(binaries / 'torc-node', 8):
        name: str = program.name
        files: dict[str, str] = {f'{name}.{program.section}': man_page(program), f'bash/{name}': bash(program), f'zsh/_{name}': zsh(program),
                                 f'fish/{name}.fish': fish(program)}
        for path, text in files.items():
            (out / path).parent.mkdir(parents=True, exist_ok=True)
            (out / path).write_text(text)


if __name__ == '__main__':
    main(Path(sys.argv[1]).resolve(), Path(sys.argv[2]))
