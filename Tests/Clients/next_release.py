"""Stands in for a release with another peer protocol, without building one.

Its nodes have another ring secret, so they and today's nodes refuse each other as two protocols do.
"""
import re
import secrets
from pathlib import Path

from relay import Relay

PROTOCOL = 9999


def write_program(path, node, secret):
    """Writes a torc-node that names another protocol, and runs `node` with the secret file `secret`."""
    Path(path).write_text(f'''#!/bin/sh
[ "$1" != -version ] || {{ {node} -version | sed 's/protocol [0-9]*$/protocol {PROTOCOL}/'; exit; }}
exec {node} "$@" -secret-file {secret}
''')
    Path(path).chmod(0o755)


def write_secret(path):
    Path(path).write_text(secrets.token_hex(24) + '\n')
    Path(path).chmod(0o644)


class StatusRelay(Relay):
    """Stands before a node, and raises the protocol in its STATUS. The number's first digit becomes 9, which keeps the length."""

    async def pump(self, reader, writer, record):
        try:
            while piece := await reader.read(1 << 16):
                writer.write(re.sub(rb'(peer_protocol\\?":)\d', rb'\g<1>9', piece))
        except OSError: pass
        finally: writer.close()
