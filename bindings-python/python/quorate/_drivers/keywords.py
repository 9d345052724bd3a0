"""Turns the keyword arguments of redis-py's ``from_url`` into those of ``connect``."""

from __future__ import annotations

import codecs
import re
from typing import Any
from urllib.parse import parse_qs, quote

from .._commands.arguments import invalid

_DRIVER_OPTIONS = ("tls", "sentinel_tls", "credentials", "address_map")
_PARTS_OF_URL = {"db": r"://[^/]*/\d+$", "username": r"://[^/:@]+(:[^/]*)?@", "password": r"://[^/:]*:[^/]+@"}


def connect_arguments(url: str, decode_responses: bool, options: dict[str, Any]) -> dict[str, Any]:
    """Moves options to the URL, where the machine checks them. As in redis-py, what the URL already says wins."""
    if not isinstance(url, str):
        raise TypeError(f"url must be str, not {type(url).__name__}")
    arguments: dict[str, Any] = {"encoding": "utf-8" if decode_responses else None}
    base, _, query = url.partition("?")
    present = {*parse_qs(query), *(name for name, pattern in _PARTS_OF_URL.items() if re.search(pattern, base))}
    for name, value in options.items():
        if name in _DRIVER_OPTIONS:
            arguments[name] = value
        elif name == "encoding":
            if codecs.lookup(value).name != "utf-8":
                raise invalid(f"encoding must be UTF-8, in which commands are sent, not {value!r}")
        elif not isinstance(value, str | int | float | None):
            raise TypeError(f"from_url takes no {type(value).__name__} as {name}; an option is text, a number or a bool")
        elif value is not None and name not in present:
            query += f"&{name}={int(value) if isinstance(value, bool) else quote(str(value), safe='')}"
    return {"url": f"{base}?{query.lstrip('&')}" if query else base, **arguments}
