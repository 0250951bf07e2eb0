"""Runs `scripts/bench NAME [ARGUMENT...]`."""
import argparse
import importlib
import os
import sys

import processes
import settings
from tools import Failed

from . import SCENARIOS, Delegated, Local, harness, listing


def common_parser(name: str, description: str | None = None) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(f'scripts/bench {name}', description=description, add_help=False, allow_abbrev=False,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument('-help', '-h', '--help', action='store_true', help='shows this')
    parser.add_argument('-bin', type=os.path.abspath, default=os.path.join(settings.ROOT, '.build', 'release'), metavar='DIR',
                        help='folder of torc-node and torc (default .build/release)')
    parser.add_argument('-short', action='store_true', help='small sizes: only shows that the scenario works')
    return parser


def run_local(name: str, scenario: Local, arguments: list[str]) -> None:
    module = importlib.import_module(f'.{scenario.module}', __package__)
    parser = common_parser(name, module.__doc__)
    module.add_arguments(parser)
    if '-short' in arguments: parser.set_defaults(**module.SHORT)
    options = parser.parse_args(arguments)
    if options.help: return parser.print_help()
    for program in ('torc-node', 'torc'):
        if not os.access(os.path.join(options.bin, program), os.X_OK):
            parser.error(f'there is no {program} in {options.bin}: run scripts/build, or give -bin DIR')
    if scenario.setup: processes.install(*scenario.setup.split())
    settings.binaries, settings.short = options.bin, options.short
    harness.handle_signals()
    try: module.run(options)
    except harness.BadArgument as error: parser.error(str(error))
    except Failed as error: sys.exit(f'bench {name}: {error}')


def run_delegated(name: str, scenario: Delegated, arguments: list[str]) -> None:
    # Split by hand: parse_known_args accepts abbreviations of flags with one dash, and could claim the program's own.
    common, rest, words = [], [], iter(arguments)
    for word in words:
        if word == '-bin': common += [word, *([folder] if (folder := next(words, None)) else [])]
        else: (common if word in ('-short', '-help', '-h', '--help') or word.startswith('-bin=') else rest).append(word)
    options = common_parser(name).parse_args(common)
    if scenario.setup: processes.install(*scenario.setup.split())
    python = os.path.join(settings.ROOT, '.build', 'clients-venv', 'bin', 'python') if scenario.setup else sys.executable
    command = [*scenario.prefix.split(), python, '-B', '-m', scenario.module, *['-bin'] * scenario.has_bin_flag, options.bin,
               *scenario.short.split() * options.short, *['-h'] * options.help, *rest]
    os.execvpe(command[0], command, os.environ | {'PYTHONPATH': os.path.join(settings.ROOT, 'Tests', 'Clients')})


def main(name: str, *arguments: str) -> None:
    match SCENARIOS.get(name):
        case Local() as scenario: run_local(name, scenario, list(arguments))
        case Delegated() as scenario: run_delegated(name, scenario, list(arguments))
        case None:
            print(f'bench: there is no scenario {name}\n{listing()}', file=sys.stderr)
            sys.exit(2)


if __name__ == '__main__': main(*sys.argv[1:])
