"""Turns the keyword arguments of redis-py's ``from_url`` into those of ``connect``."""

from __future__ import annotations

import codecs
import ssl
from collections.abc import Mapping
from typing import Any, Literal, TypedDict
from urllib.parse import parse_qs, quote

from .._commands.arguments import invalid
from .endpoint import AddressMap
from .provider import AsyncProvider

_DRIVER_OPTIONS = ("tls", "sentinel_tls", "credentials", "address_map")


class Options(TypedDict, total=False):
    """The keywords of ``from_url``: the options of the URL, and those of ``connect``."""

    db: int | None
    timeout_ms: int | None
    connect_timeout_ms: int | None
    outage_timeout_ms: int | None
    silence_ms: int | None
    idle_timeout_ms: int | None
    health_check_ms: int | None
    keepalive_ms: int | None
    backoff_ms: int | None
    max_backoff_ms: int | None
    max_redirects: int | None
    refresh_ms: int | None
    max_connections: int | None
    max_waiting_mb: int | None
    max_reply_mb: int | None
    max_bulk_mb: int | None
    max_line: int | None
    max_elements: int | None
    max_depth: int | None
    cache_mb: int | None
    cache_stale_ms: int | None
    cache_max_age_ms: int | None
    sentinel_timeout_ms: int | None
    seed: int | None
    protocol: int | None
    username: str | None
    password: str | None
    client_name: str | None
    lib_name: str | None
    lib_version: str | None
    on_connect: str | None
    key_prefix: str | None
    tls_name: str | None
    maintenance_notices: str | None
    master: str | None
    master_name: str | None
    sentinel_username: str | None
    sentinel_password: str | None
    sentinel_tls_name: str | None
    encoding: str | None
    socket_timeout: float | None
    socket_connect_timeout: float | None
    health_check_interval: float | None
    fail_fast: bool | None
    retry_writes: bool | None
    strict_pipelines: bool | None
    socket_keepalive: bool | None
    ssl_check_hostname: bool | None
    reads: str | None
    ssl_cert_reqs: ssl.VerifyMode | Literal["required", "optional", "none"]
    tls: ssl.SSLContext | None
    sentinel_tls: ssl.SSLContext | None
    credentials: AsyncProvider | None
    address_map: AddressMap | None


def connect_arguments(url: str, decode_responses: bool, options: Mapping[str, Any]) -> dict[str, Any]:
    """Moves options to the URL, where the machine checks them. It refuses one that contradicts the URL."""
    if not isinstance(url, str):
        raise TypeError(f"url must be str, not {type(url).__name__}")
    arguments: dict[str, Any] = {"encoding": "utf-8" if decode_responses else None}
    base, _, query = url.partition("?")
    if base.lower().startswith(("rediss", "valkeys")) and "ssl_cert_reqs" not in parse_qs(query):
        options = _with_verification(options)
    added: list[str] = []
    for name, value in options.items():
        if name in _DRIVER_OPTIONS:
            arguments[name] = value
        elif name == "encoding":
            if codecs.lookup(value).name != "utf-8":
                raise invalid(f"encoding must be UTF-8, in which commands are sent, not {value!r}")
        elif not isinstance(value, str | int | float | None):
            raise TypeError(f"from_url takes no {type(value).__name__} as {name}; an option is text, a number or a bool")
        elif value is not None:
            added.append(f"{name}={int(value) if isinstance(value, bool) else quote(str(value), safe='')}")
    # An error hides any option that follows a password, because it could be a part of that.
    query = "&".join(sorted([*added, query] if query else added, key=lambda text: "assword=" in text))
    return {"url": f"{base}?{query}" if query else base, **arguments}


def _with_verification(options: Mapping[str, Any]) -> Mapping[str, Any]:
    """Replaces redis-py's values of ``ssl_cert_reqs``. A context in ``tls`` decides by itself."""
    others = dict(options)
    required = others.pop("ssl_cert_reqs", "required")
    has_context = others.get("tls") is not None
    if required in ("required", "optional", ssl.CERT_REQUIRED, ssl.CERT_OPTIONAL) or (required is None and has_context):
        return others
    if required is None:
        raise invalid("ssl_cert_reqs=None would accept any certificate; leave it out, or pass ssl.CERT_NONE if you mean that")
    if required not in ("none", ssl.CERT_NONE) or has_context:
        return options
    others["tls"] = context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    # As in redis-py, there is no name to check without a certificate.
    others.pop("ssl_check_hostname", None)
    return others
