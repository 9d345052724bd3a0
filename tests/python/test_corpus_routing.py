"""Runs the corpus of what clients of a cluster do: the cases that every language runs."""

from __future__ import annotations

from collections import Counter
from typing import Any

import pytest
from corpus import Case, canonical, cases, quote, unescape
from quorate.cluster import (
    Address,
    Changed,
    Close,
    ClusterError,
    ClusterNode,
    Done,
    Failed,
    ReadRouter,
    Reconnect,
    Redirect,
    Refresh,
    Router,
    RouterConfig,
    RouterOutput,
    Send,
    SlotMap,
    keys_of,
    plan,
)
from quorate.resp import Decoder

CASES = list(cases("routing"))
ASKED = ("asked", 7000)


def test_corpus_has_cases_for_every_runner() -> None:
    counts = Counter(case.command for case in CASES)
    assert set(counts) == set(RUNNERS)
    assert sum(counts.values()) >= 45


@pytest.mark.parametrize("case", CASES, ids=lambda case: f"{case.place} {case.command}")
def test_case(case: Case) -> None:
    try:
        found = RUNNERS[case.command](case)
    except ClusterError as error:
        found = [f"error {error.code}"]
    assert found == case.result


def address(text: str) -> tuple[str, int]:
    host, _, port = text.rpartition(":")
    return host, int(port)


def value(data: bytes) -> Any:
    decoder = Decoder()
    decoder.feed(data)
    [reply] = decoder.poll_all()
    return reply


def keys(case: Case) -> list[str]:
    return [" ".join(str(key.index) for key in keys_of(case.inputs)) or "none"]


def redirect(case: Case) -> list[str]:
    return [words(Redirect.parse(line)) for line in case.inputs]


def words(redirect: Redirect | None) -> str:
    match redirect:
        case None:
            return "none"
        case Redirect(kind, None, Address(host, port)):
            return f"{kind} {host} {port}"
        case Redirect(kind, slot, Address(host, port)):
            return f"{kind} {slot} {host} {port}"
        case Redirect(kind):
            return kind


def map(case: Case) -> list[str]:
    match case.options:
        case ["nodes"]:
            return ranges(SlotMap.from_nodes("\n".join(case.lines), ASKED))
        case ["slots"]:
            return ranges(SlotMap.from_slots(value(case.data), ASKED))
        case _:
            return ranges(SlotMap.from_shards(value(case.data), ASKED))


def ranges(map: SlotMap) -> list[str]:
    def where(node: ClusterNode | None) -> str:
        return str(node.address) if node and node.address else "?"

    return [
        f"{one.slots[0]}-{one.slots[-1]} {' '.join(where(node) for node in (one.shard.primary, *one.shard.replicas))}"
        for one in map.ranges()
    ]


def moved(case: Case) -> list[str]:
    map = SlotMap.from_nodes("\n".join(case.lines), ASKED)
    return [map.apply_moved(int(case.options[0]), address(case.options[1])), *ranges(map)]


def plans(case: Case) -> list[str]:
    border = case.lines.index(">")
    map = SlotMap.from_nodes("\n".join(case.lines[:border]), ASKED)
    planned = plan(case.inputs[border + 1 :], map, ReadRouter(case.options[0], seed=3))
    return [
        f"{part.node.address} {'-' if part.slot is None else part.slot}: {' '.join(str(place) for place in part.arguments)}"
        for part in planned.parts
    ]


def router(case: Case) -> list[str]:
    pairs = (option.split("=") for option in case.options)
    settings: dict[str, Any] = {name: int(value) if value.isdigit() else value for name, value in pairs}
    router, lines = Router(RouterConfig([("seed", 1)], seed=3, **settings)), []
    for line in case.lines:
        time, name, rest = f"{line} ".split(" ", 2)
        try:
            tell(router, name, rest.strip(), int(time))
        except ClusterError as error:
            lines.append(f"error {error.code}")
        lines += [said(output) for output in router.drain()]
    return [*lines, f"next {'none' if router.next_tick_ms is None else router.next_tick_ms}"]


def tell(router: Router, name: str, rest: str, now: int) -> None:
    first, _, more = rest.partition(" ")
    match name:
        case "submit":
            router.submit(rest.split(" "), now)
        case "submit_to_slot":
            router.submit_to_slot(more.split(" "), int(first), now)
        case "submit_transaction":
            router.submit_transaction([command.split(" ") for command in rest.split(" / ")], now)
        case "reply":
            router.reply(int(first), value(unescape(more)), now)
        case "lost":
            router.lost(int(first), more == "sent", now)
        case "cancel":
            router.cancel(int(first))
        case "deadline":
            router.deadline(int(first), int(more))
        case "topology":
            router.topology(SlotMap.from_nodes(rest.replace(";", "\n"), ASKED), now)
        case _:
            getattr(router, name)(now)


def said(output: RouterOutput) -> str:
    match output:
        case Send(id, node, data, replies, readonly, blocking):
            marks = f"{'readonly ' if readonly else ''}{'blocking ' if blocking else ''}"
            return f"send {id} {node} {marks}{replies} {quote(data)}"
        case Refresh(nodes):
            return f"refresh {' '.join(str(node) for node in nodes)}"
        case Done(request, reply):
            return f"done {request} {canonical(reply)}"
        case Failed(request, error):
            return f"failed {request} {error.code}"
        case Changed(changes):
            return f"changed {len(changes)}"
        case Reconnect(node):
            return f"reconnect {node}"
        case Close(id):
            return f"close {id}"


RUNNERS = {"keys": keys, "redirect": redirect, "map": map, "moved": moved, "plan": plans, "router": router}
