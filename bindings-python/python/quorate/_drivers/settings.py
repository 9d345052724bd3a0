"""The arguments of ``connect``, and the rest of a client's state that outlives its machine."""

from __future__ import annotations

import ssl

from .._credentials import Credentials
from .._errors import ClientError
from .._quorate import RedisClient
from .._records.client import Connect, Event
from . import sockets
from .endpoint import AddressMap, Endpoint
from .events import Listeners
from .provider import AsyncProvider, is_async


class Settings:
    """The state of a client that outlives its machine, which is replaced after a fork or an interrupt."""

    def __init__(
        self,
        url: str,
        encoding: str | None,
        tls: ssl.SSLContext | None,
        sentinel_tls: ssl.SSLContext | None = None,
        provider: AsyncProvider | None = None,
        address_map: AddressMap | None = None,
    ) -> None:
        check_tls_context("tls", tls, "a rediss:// URL")
        check_tls_context("sentinel_tls", sentinel_tls, "sentinel_tls=1 in the URL")
        if provider is not None and not callable(provider):
            raise TypeError(f"credentials must be a function that returns them, not {type(provider).__name__}")
        if address_map is not None and (not callable(address_map) or is_async(address_map)):
            raise TypeError("address_map must be a function that is not async; a fixed map is an option of the URL")
        self.encoding = encoding
        self.provider = provider
        self.address_map = address_map
        self.listeners = Listeners[Event]()
        self.username: str | None = None
        """The last user that `set_login` or the provider has named."""
        self.refuses_calls = False
        """Set before `is_closed` while a close waits for pending replies."""
        self.is_closed = False
        self._url = url
        self._tls = tls
        self._sentinel_tls = sentinel_tls
        self._login: Credentials | None = None

    def set_login(self, password: str, username: str | None) -> None:
        self._login = Credentials(password, self.username if username is None else username)
        self.username = self._login.username

    def apply_login(self, machine: RedisClient, now: int) -> None:
        if login := self._login:
            machine.login(login.password, now, username=login.username)

    def new_machine(self, now: int) -> RedisClient:
        machine = RedisClient(
            self._url,
            encoding=self.encoding,
            errors="surrogateescape" if self.encoding else "strict",
            tls=self._tls is not None,
            sentinel_tls=self._sentinel_tls is not None,
            credential_provider=self.provider is not None,
        )
        if self.address_map is not None and machine.first_address.port == 0:
            raise ClientError("address_map does not apply to a Unix socket", "invalid_argument")
        machine.set_event_level(self.listeners.lowest_level())
        self.apply_login(machine, now)
        return machine

    def endpoint(self, request: Connect) -> Endpoint:
        own = (request.options.is_sentinel and self._sentinel_tls) or self._tls
        return Endpoint(request.address, request.options, (own or sockets.default_tls_context()) if request.tls else None)


def check_tls_context(name: str, context: ssl.SSLContext | None, alternative: str) -> None:
    if context is None:
        return
    # gevent and truststore replace `ssl.SSLContext`, so a valid context need not be an instance of it.
    if not (hasattr(context, "wrap_socket") and hasattr(context, "protocol")):
        raise TypeError(
            f"{name} must be an ssl.SSLContext or None, not {type(context).__name__}; {alternative} also turns TLS on"
        )
    if context.protocol == ssl.PROTOCOL_TLS_SERVER:
        raise ClientError(f"{name} must be a client's context, not one of PROTOCOL_TLS_SERVER", "invalid_argument")
