"""Turns replies into the results of command methods. Each function accepts the forms of both RESP2 and RESP3."""

from __future__ import annotations

import re
from typing import Any, Literal, TypeAlias

Scored: TypeAlias = tuple[Any, float]
Entry: TypeAlias = tuple[Any, dict[Any, Any]]
"""A stream entry's ID and fields. A pending entry that was deleted has no fields."""

boolean = bool
score = float
members = set


def true_or_none(reply: object) -> Literal[True] | None:
    return None if reply is None else True


def optional_score(reply: Any) -> float | None:
    return None if reply is None else float(reply)


def scores(reply: list[Any]) -> list[float | None]:
    return [optional_score(item) for item in reply]


def optional_tuple(reply: list[Any] | None) -> tuple[Any, Any] | None:
    return None if reply is None else (reply[0], reply[1])


def popped_member(reply: list[Any] | None) -> tuple[Any, Any, float] | None:
    return None if reply is None else (reply[0], reply[1], float(reply[2]))


def pairs(reply: dict[Any, Any] | list[Any]) -> list[tuple[Any, Any]]:
    """Returns the pairs of a map, of a list of pairs, or of a list in which the two parts alternate."""
    if isinstance(reply, dict):
        return list(reply.items())
    if reply and isinstance(reply[0], list):
        return [(first, second) for first, second in reply]
    return list(zip(reply[::2], reply[1::2], strict=True))


def mapping(reply: dict[Any, Any] | list[Any]) -> dict[Any, Any]:
    return reply if isinstance(reply, dict) else dict(zip(reply[::2], reply[1::2], strict=True))


def scored(reply: list[Any]) -> list[Scored]:
    return [(member, float(value)) for member, value in pairs(reply)]


def page(reply: list[Any]) -> tuple[int, list[Any]]:
    return int(reply[0]), reply[1]


def hash_page(reply: list[Any]) -> tuple[int, dict[Any, Any]]:
    return int(reply[0]), mapping(reply[1])


def scored_page(reply: list[Any]) -> tuple[int, list[Scored]]:
    return int(reply[0]), scored(reply[1])


def entries(reply: list[Any] | None) -> list[Entry]:
    # `COUNT 0` gives a null. Redis 6 claims a deleted entry as a null, without its ID.
    return [_entry(entry) for entry in reply or () if entry is not None]


def streams(reply: dict[Any, Any] | list[Any] | None) -> list[list[Any]]:
    return [[name, entries(items)] for name, items in pairs(reply or [])]


def autoclaimed(reply: list[Any]) -> list[Any]:
    return [reply[0], entries(reply[1]), reply[2] if len(reply) > 2 else []]


def autoclaimed_ids(reply: list[Any]) -> list[Any]:
    return list(reply[1])


def pending(reply: list[Any]) -> dict[str, Any]:
    consumers = [{"name": name, "pending": int(count)} for name, count in reply[3] or ()]
    return {"pending": reply[0], "min": reply[1], "max": reply[2], "consumers": consumers}


def deliveries(reply: list[Any]) -> list[dict[str, Any]]:
    names = ("message_id", "consumer", "time_since_delivered", "times_delivered")
    return [dict(zip(names, item, strict=False)) for item in reply]


def stream_info(reply: dict[Any, Any] | list[Any]) -> dict[str, Any]:
    info = _info(reply)
    for name in ("first-entry", "last-entry"):
        if info.get(name) is not None:
            info[name] = _entry(info[name])
    return info


def infos(reply: list[Any]) -> list[dict[str, Any]]:
    return [_info(item) for item in reply]


def text(reply: str | bytes) -> str:
    return reply if isinstance(reply, str) else reply.decode(errors="surrogateescape")


def positions(reply: list[Any]) -> list[tuple[float, float] | None]:
    return [item and _place_detail(item) for item in reply]


def places(reply: list[Any]) -> list[Any]:
    return [[item[0], *map(_place_detail, item[1:])] if isinstance(item, list) else item for item in reply]


def server_info(reply: str | bytes | list[Any]) -> dict[str, Any]:
    """Returns the fields of ``INFO``. A cluster's reply does not name its nodes, so they are listed under ``nodes``."""
    if isinstance(reply, list):
        return {"nodes": [server_info(item) for item in reply]}
    info: dict[str, Any] = {}
    for name, value in re.findall(r"(?m)^([^#:\r\n]+):([^\r\n]*)", text(reply)):
        if name == "module":
            info.setdefault("modules", []).append(_info_value(value))
        else:
            # A hexadecimal ID may happen to have only digits.
            info[name] = value if name.endswith(("run_id", "build_id", "replid", "replid2", "sha1")) else _info_value(value)
    return info


def info_by_node(outcomes: dict[str, Any]) -> dict[str, Any]:
    for node, outcome in outcomes.items():
        if isinstance(outcome, Exception):
            outcome.add_note(f"on node {node}")
            raise outcome
    return {node: server_info(reply) for node, reply in outcomes.items()}


def _info_value(value: str) -> Any:
    if "=" in value:
        return {name: _info_value(item) for name, item in re.findall(r"([^,]+)=([^,=]*)", value)}
    if re.fullmatch(r"-?\d+(\.\d+)?", value):
        return float(value) if "." in value else int(value)
    return value


def _place_detail(reply: Any) -> Any:
    """Returns a position, a geohash or a distance."""
    if isinstance(reply, list):
        return float(reply[0]), float(reply[1])
    return reply if isinstance(reply, int) else float(reply)


def _entry(reply: list[Any]) -> Entry:
    return reply[0], mapping(reply[1] or [])


def _info(reply: dict[Any, Any] | list[Any]) -> dict[str, Any]:
    return {name.decode() if isinstance(name, bytes) else name: value for name, value in mapping(reply).items()}
