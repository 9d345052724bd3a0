"""Draws a simulated world as SVG, for notebooks."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping
from html import escape
from typing import TYPE_CHECKING, Any

from ._lazy import keep_first_copy

if TYPE_CHECKING:
    from ._records.sim import View

_RADIUS = 46
_INK, _LEADER, _FAULT = "#1d2129", "#cfe3f7", "#b3261e"


def draw(view: View) -> str:
    """Returns the machines on a ring, with the cut links and the messages between them. Points are complex numbers."""
    machines = view["machines"]
    ring = max(130, 22 * len(machines))
    size = 2 * (ring + _RADIUS + 10)
    places = {str(machine["node"]): ring * 1j ** (4 * index / len(machines) - 1) for index, machine in enumerate(machines)}
    title = f"{view['kind']} at {view['now'] / 1e6:g} s"
    notes = [title, *(f"violated: {violation['invariant']}" for violation in view["violations"])]
    notes += sorted({f"▸ {flight['kind']}" for flight in view["flights"] if {flight["from"], flight["to"]} <= places.keys()})
    height = size + 20 * len(notes)
    return "".join(
        [
            f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {size} {height}" width="{min(size, 900)}" role="img" ',
            f'font-family="sans-serif" font-size="13" text-anchor="middle" fill="{_INK}"><title>{title}</title>',
            f'<rect width="100%" height="100%" fill="#fff"/><g transform="translate({size / 2} {size / 2})">',
            *_links(view, places),
            *(_machine(machine, places[str(machine["node"])]) for machine in machines),
            *(f'<text y="{size / 2 + 10 + 20 * line}">{escape(note)}</text>' for line, note in enumerate(notes)),
            "</g></svg>",
        ]
    )


def _point(point: complex) -> str:
    return f"{point.real:.0f} {point.imag:.0f}"


def _links(view: View, places: Mapping[str, complex]) -> Iterator[str]:
    for one, other in sorted({tuple(sorted((cut["from"], cut["to"]))) for cut in view["cuts"]}):
        if one in places and other in places:
            yield f'<path d="M{_point(places[one])}L{_point(places[other])}" stroke="{_FAULT}" stroke-dasharray="3 6"/>'
    for flight in view["flights"]:
        start, end = places.get(flight["from"]), places.get(flight["to"])
        if start is not None and end is not None and (way := end - start):
            share = min((view["now"] - flight["sent"]) / max(flight["arrives"] - flight["sent"], 1), 1)
            along = _RADIUS + 8 + share * (abs(way) - 2 * _RADIUS - 16)
            turn = f"translate({_point(start)}) rotate({math.degrees(math.atan2(way.imag, way.real)):.0f})"
            label = escape(f"{flight['kind']}: {flight['text']!r}")  # XML cannot hold control characters.
            yield f'<path transform="{turn}" d="M{along + 7:.0f} 6l-14 -5v10z"><title>{label}</title></path>'


def _machine(machine: Mapping[str, Any], place: complex) -> str:
    role = machine.get("role", "sentinel").replace("slave", "replica") if machine["up"] else "down"
    lines = [f"S{machine['node']}", "paused" if machine["paused"] else role]
    if "term" in machine:
        lines += [f"term {machine['term']}", f"commit {machine['commit']}"]
    elif machine.get("follows"):
        lines.append(f"of S{machine['follows']}")
    elif machine.get("slot_count"):
        lines.append(f"{machine['slot_count']} slots")
    fill, stroke = _LEADER if role in ("leader", "master") else "#fff", _INK if machine["up"] else _FAULT
    texts = "".join(f'<text y="{15 * (index - len(lines) / 2) + 9}">{line}</text>' for index, line in enumerate(lines))
    return f'<g transform="translate({_point(place)})"><circle r="{_RADIUS}" fill="{fill}" stroke="{stroke}"/>{texts}</g>'


keep_first_copy(__name__)
