"""Formats a run for the failure message of a test."""

import os
import tempfile
from pathlib import Path

from .._quorate import linked_report
from ..sim import World


def new_script_path() -> str:
    """Creates a temporary file that outlives the test, and returns its path."""
    with tempfile.NamedTemporaryFile(prefix="quorate-", suffix=".txt", delete=False) as file:
        return file.name


def save_script(world: World, path: str) -> str:
    """Writes the world's script, and returns `path`."""
    Path(path).write_bytes(world.to_script().encode())
    return path


def lab_address() -> str | None:
    return os.environ.get("QUORATE_LAB")


def report(world: World, path: str) -> str:
    return linked_report(world, save_script(world, path), lab_address())
