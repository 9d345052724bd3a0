"""A member's URL. Pickles of clients name this module."""

from __future__ import annotations

import typing  # noqa: F401  # `dataclass` fails if another thread is still loading it.
from dataclasses import dataclass
from urllib.parse import urlsplit

from .defaults import DEFAULT_PORT


@dataclass(frozen=True, slots=True)
class Endpoint:
    """The parts of a member's URL."""

    url: str
    host: str
    port: int
    prefix: str
    is_tls: bool

    @staticmethod
    def parse(url: str) -> Endpoint:
        if not isinstance(url, str):
            raise TypeError(f"pass each endpoint as its own string, found {type(url).__name__}")
        parts = urlsplit(url, "http")
        address = parts.netloc.rpartition("@")[2]
        shown = url.replace(parts.netloc, address, 1)
        if parts.scheme not in ("http", "https") or parts.hostname is None:
            raise ValueError(f"an etcd endpoint must begin with http:// or https://, found {shown!r}")
        if address != parts.netloc:
            raise ValueError(f"the endpoint {shown!r} contains a login; pass `user` and `password` instead")
        if "," in url:
            raise ValueError(f"pass each endpoint as its own argument, found {url!r}")
        host, port = parts.hostname, parts.port or DEFAULT_PORT
        name = f"[{host}]" if ":" in host else host.encode("idna").decode()
        return Endpoint(f"{parts.scheme}://{name}:{port}{parts.path}", host, port, parts.path, parts.scheme == "https")
