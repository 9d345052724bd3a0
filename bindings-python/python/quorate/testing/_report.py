"""Formats a run for the failure message of a test."""

import base64
import os
import tempfile
import zlib

from ..sim import World

# The longest script that Quorum Lab accepts in a link.
MAX_LINKED_SCRIPT = 200_000


def report(world: World) -> str:
    script = world.to_script()
    with tempfile.NamedTemporaryFile(prefix="quorate-", suffix=".txt", delete=False) as file:
        file.write(script.encode())
    text = f"{world.guest_report()}script: {file.name}"
    if len(script) <= MAX_LINKED_SCRIPT:
        run = base64.urlsafe_b64encode(zlib.compress(script.encode(), wbits=-15)).decode().rstrip("=")
        text += f"\nwatch it: {os.environ.get('QUORATE_LAB', 'http://127.0.0.1:4173/')}#run={run}"
    return text
