"""Where a connection goes: the machine's choice, changed by the user's address map."""

from __future__ import annotations

import errno
import os
import socket
import ssl
import sys
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import TypeAlias

from .._records.address import Address
from .._records.client import ConnectOptions
from . import sockets

AddressMap: TypeAlias = Callable[[Address], tuple[str, int] | None]

_MAX_UNIX_PATH = 107 if sys.platform == "linux" else 103


class AddressMapError(socket.gaierror):
    """The address map has failed. The exception's cause is the map's own."""


@dataclass(frozen=True, slots=True)
class Endpoint:
    """The target of a connection attempt."""

    address: Address
    options: ConnectOptions
    context: ssl.SSLContext | None

    def mapped(self, address_map: AddressMap | None) -> Endpoint:
        """Applies the user's function, if any. Raises `AddressMapError`."""
        if address_map is None:
            return self
        try:
            result = address_map(self.address)
            address = self.address if result is None else _checked(result)
        except Exception as error:
            message = f"address_map failed for {self.address}: {type(error).__name__}: {error}"
            raise AddressMapError(socket.EAI_FAIL, message) from error
        keeps_name = self.options.is_tls_name_fixed or address.host == self.address.host
        return Endpoint(address, self.options if keeps_name else replace(self.options, tls_name=address.host), self.context)

    def known_address(self) -> sockets.AddressInfo | None:
        """Returns the socket address if it needs no lookup. Raises `OSError` if a Unix socket cannot have this path."""
        host, port = self.address
        if not self.options.is_unix:
            return sockets.numeric_address(host, port)
        if not hasattr(socket, "AF_UNIX"):
            raise OSError(errno.EAFNOSUPPORT, "this system has no Unix sockets")
        # The error of `connect` for this has no number, and so looks like a signal handler's.
        if len(os.fsencode(host)) > _MAX_UNIX_PATH:
            raise OSError(errno.ENAMETOOLONG, "the path is too long for a Unix socket")
        return socket.AF_UNIX, socket.SOCK_STREAM, 0, "", host


def _checked(result: object) -> Address:
    match result:
        case (str(host), int(port)) if host and host.isprintable() and 0 < port < 65_536:
            return Address(host, port)
    raise TypeError(f"expected a host and a port, found {result!r}")
