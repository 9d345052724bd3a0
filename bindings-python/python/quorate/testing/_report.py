"""Formats a run for the failure message of a test."""

import os
import tempfile

from .._quorate import linked_report
from ..sim import World


def report(world: World) -> str:
    with tempfile.NamedTemporaryFile(prefix="quorate-", suffix=".txt", delete=False) as file:
        file.write(world.to_script().encode())
    return linked_report(world, file.name, os.environ.get("QUORATE_LAB"))
