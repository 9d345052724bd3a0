"""Describes the ABI of a C package. `python abi_facts.py PREFIX` writes it to `recorded.txt`.

A fact is something that a compiled program relies on. A struct is a single fact, so that it cannot gain a field even in
its padding. Each enumerator and each member of a union is a fact of its own, so that more can be added.
"""

import os
import re
import subprocess
import sys
from collections.abc import Iterator
from ctypes import CDLL
from functools import cache
from pathlib import Path
from typing import Any

from cffi import FFI

PREFIX = Path(os.environ.get("QUORATE_DIST", Path(__file__).parents[2] / "dist")) / "c"
RECORDED = Path(__file__).with_name("recorded.txt")
HEADING = """# The ABI of the current soname, on 64-bit platforms. abi_facts.py writes this file.
# Names lack the prefix `quorate_`. A type has its size/alignment, and a field its @offset.
# `client` marks the exports of libquorate-client.
"""

Facts = dict[str, list[str]]


def shared_library(prefix: Path, name: str) -> str:
    return str(prefix / "lib" / f"lib{name}.{'dylib' if sys.platform == 'darwin' else 'so'}")


def describe(header: str, library: str) -> Facts:
    """Returns the facts of each name in `header`. Raises `AttributeError` if `library` lacks one of its functions."""
    # cffi knows the standard types, and cannot parse the system's headers.
    code = subprocess.check_output(["cc", "-E", "-P", "-"], input=re.sub(r"(?m)^#include.*", "", header), text=True)
    ffi = FFI()
    ffi.cdef(code)
    exports = ffi.dlopen(library)
    facts = {name: [value] for name, value in re.findall(r"(?m)^#define (QUORATE_(?!VERSION)\w+) (.+)", header)}
    facts |= {name: list(_type_facts(ffi, ffi.typeof(name))) for name in ffi.list_types()[0]}
    facts |= {name: [ffi.typeof(getattr(exports, name)).cname] for name in dir(exports) if name.startswith("quorate_")}
    return {_shorten(name): [_shorten(fact) for fact in each] for name, each in facts.items()}


@cache
def describe_package(prefix: Path) -> Facts:
    """Returns the facts of `quorate.h`, and which of its functions `libquorate-client` exports."""
    facts = describe((prefix / "include/quorate.h").read_text("utf-8"), shared_library(prefix, "quorate"))
    client = CDLL(shared_library(prefix, "quorate-client"))
    return {name: [*each, "client"] if hasattr(client, f"quorate_{name}") else each for name, each in facts.items()}


def recorded() -> Facts:
    """Returns the facts that programs may rely on."""
    facts: Facts = {}
    for name, line in re.findall(r"(?m)^(\w+): (.+)", RECORDED.read_text("utf-8")):
        facts.setdefault(name, []).extend(line.split("; "))
    return facts


def subtract(facts: Facts, others: Facts) -> Facts:
    """Returns the facts that `others` lacks."""
    rest = {name: [fact for fact in each if fact not in others.get(name, [])] for name, each in facts.items()}
    return {name: each for name, each in rest.items() if each}


def record(prefix: Path) -> None:
    lines = [f"{name}: {'; '.join(each)}\n" for name, each in describe_package(prefix).items() if each]
    RECORDED.write_text(HEADING + "".join(lines), "utf-8")


def _type_facts(ffi: FFI, ctype: Any) -> Iterator[str]:
    if ctype.kind != "enum" and ctype.fields is None:
        return  # An opaque handle has no layout.
    size = f"{ffi.sizeof(ctype)}/{ffi.alignof(ctype)}"
    if ctype.kind == "enum":
        yield size
        yield from (f"{name}={value}" for name, value in sorted(ctype.relements.items(), key=lambda item: abs(item[1])))
        return
    layout = [size, *(f"{field.type.cname} {name}@{field.offset}" for name, field in ctype.fields)]
    yield from layout if ctype.kind == "union" else [", ".join(layout)]


def _shorten(text: str) -> str:
    text = re.sub(r"(?i)\b(struct |union |enum )?quorate_|\(\*\)| (?=\*)", "", text)
    return re.sub(r"\b(?:(u)int|(i)nt)(\d+)_t\b", r"\1\2\3", text).replace("_Bool", "bool")


if __name__ == "__main__":
    if len(sys.argv) != 2 or sys.platform != "linux":
        sys.exit("usage, on Linux: abi_facts.py PREFIX")
    record(Path(sys.argv[1]))
