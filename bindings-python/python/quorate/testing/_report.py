"""Formats a run for the failure message of a test."""

import os
import tempfile

from .._quorate import linked_report
from ..sim import World


def save_script(world: World) -> str:
    """Writes the world's script to a temporary file, and returns its path."""
    with tempfile.NamedTemporaryFile(prefix="quorate-", suffix=".txt", delete=False) as file:
        file.write(world.to_script().encode())
    return file.name


def lab_address() -> str | None:
    return os.environ.get("QUORATE_LAB")


def report(world: World) -> str:
    return linked_report(world, save_script(world), lab_address())
