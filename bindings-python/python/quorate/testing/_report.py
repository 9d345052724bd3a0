"""Formats a run for the failure message of a test."""

import base64
import os
import re
import tempfile
import zlib

from ..sim import World

MAX_SHOWN_FINDINGS = 10
# The longest script that Quorum Lab accepts in a link.
MAX_LINKED_SCRIPT = 200_000


def report(world: World) -> str:
    script = world.to_script()
    lines = []
    for name, found in {"faults": re.findall(r"^at \S+ (?!guest ).*", script, re.MULTILINE), **world.findings()}.items():
        if found:
            lines += [f"{name} ({len(found)}):", *(f"  {line}" for line in found[:MAX_SHOWN_FINDINGS])]
    with tempfile.NamedTemporaryFile(prefix="quorate-", suffix=".txt", delete=False) as file:
        file.write(script.encode())
    lines.append(f"script: {file.name}")
    if len(script) <= MAX_LINKED_SCRIPT:
        run = base64.urlsafe_b64encode(zlib.compress(script.encode(), wbits=-15)).decode().rstrip("=")
        lines.append(f"watch it: {os.environ.get('QUORATE_LAB', 'http://127.0.0.1:4173/')}#run={run}")
    return "\n".join(lines)
