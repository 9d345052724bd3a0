"""What the documentation shows is run, and nothing public is without a docstring."""

from __future__ import annotations

import doctest
import inspect
import sys
from collections.abc import Iterator
from pathlib import Path
from types import ModuleType
from typing import Any, Union, get_origin

import pytest
import quorate
from quorate import aio, blocking, cluster, raft, replication, resp, revision, sentinel, sim, telemetry, testing, trace
from quorate import client as redis_client
from quorate.cluster import node, operation, planning
from quorate.compat import hiredis
from quorate.revision import client
from quorate.sentinel import discovery

MODULES = [
    quorate,
    resp,
    redis_client,
    aio,
    blocking,
    telemetry,
    cluster,
    operation,
    planning,
    node,
    sentinel,
    discovery,
    replication,
    raft,
    revision,
    client,
    sim,
    testing,
    trace,
    hiredis,
]
OPTIONS = doctest.ELLIPSIS | doctest.IGNORE_EXCEPTION_DETAIL
README = Path(__file__).resolve().parents[2] / "bindings-python" / "README.md"


def things() -> Iterator[tuple[str, Any]]:
    """Every public module, class, function, method and property, with its name."""
    for module in MODULES:
        yield module.__name__, module
        for name in module.__all__:
            thing = getattr(module, name)
            # Like other aliases, a union of literals has its docstring only in the source. Unlike them, it is callable.
            if (not isinstance(thing, type) and not callable(thing)) or get_origin(thing) is Union:
                continue
            yield f"{module.__name__}.{name}", thing
            if isinstance(thing, type):
                for member, value in sorted(vars(thing).items()):
                    value = getattr(value, "__func__", value)
                    described = callable(value) or isinstance(value, property) or inspect.isgetsetdescriptor(value)
                    if described and not member.startswith("_"):
                        yield f"{module.__name__}.{name}.{member}", value


THINGS = dict(things())


def test_public_items_are_found() -> None:
    assert {"quorate.resp.Decoder.poll", "quorate.resp.Decoder.needed", "quorate.cluster.key_slots"} <= set(THINGS)
    assert len(THINGS) > 100


@pytest.mark.parametrize("name", THINGS)
def test_docstring(name: str) -> None:
    doc = inspect.getdoc(THINGS[name])
    assert doc
    # etcd is written small wherever it stands.
    assert doc[0].isupper() or doc.startswith(("`", "etcd"))
    assert doc.endswith(".") or ">>>" in doc


EXAMPLES = {
    name: doc
    for name, thing in THINGS.items()
    if isinstance(thing, type | ModuleType) or callable(thing) or inspect.isgetsetdescriptor(thing)
    if ">>>" in (doc := inspect.getdoc(thing) or "")
}


@pytest.fixture(autouse=True)
def original_parsers() -> Iterator[None]:
    """Undoes an example's `hiredis.install()`. Otherwise later tests would compare the drop-in with itself."""
    before = {name: sys.modules.get(name) for name in ("hiredis", "libvalkey")}
    yield
    for name, module in before.items():
        if module is None:
            sys.modules.pop(name, None)
        else:
            sys.modules[name] = module


@pytest.mark.parametrize("name", EXAMPLES)
def test_examples(name: str) -> None:
    run(name, EXAMPLES[name])


def test_readme() -> None:
    text = README.read_text("utf-8")
    assert text.count(">>>") > 5
    run("README", text)


def run(name: str, text: str) -> None:
    # A fence would be read as what the line above it prints.
    text = text.replace("```python\n", "\n").replace("```\n", "\n")
    test = doctest.DocTestParser().get_doctest(text, {}, name, None, 0)
    assert test.examples
    failures: list[str] = []
    doctest.DocTestRunner(verbose=False, optionflags=OPTIONS).run(test, out=failures.append)
    assert not failures, "".join(failures)


def test_examples_are_found() -> None:
    with pytest.raises(AssertionError, match="Expected"):
        run("broken", ">>> 1 + 1\n3\n")
