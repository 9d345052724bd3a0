"""The parts of `quorate.client.Client` that a driver of one's own sees, and the ready drivers hide."""

from __future__ import annotations

import math
import pickle

import pytest
from quorate.client import Client, ClientError, Connect, ConnectOptions, Credentials, CredentialsNeeded, Event, Send, Stats
from quorate.sentinel import Address


def test_connect_keeps_its_positional_fields_and_equality() -> None:
    client = Client("rediss://10.0.0.1?address_map=10.0.0.1=db.example:7000&keepalive_ms=2000")
    client.submit(["PING"], 0)
    [connect] = client.drain_all()
    assert connect == Connect(1, Address("db.example", 7000), True)
    assert Connect.__match_args__ == ("link", "address", "tls")
    assert connect.options == ConnectOptions(tls_name="db.example", keepalive_ms=2000)


def test_events_are_outputs_while_they_are_on() -> None:
    client = Client("redis://10.0.0.1")
    client.submit(["PING"], 0)
    client.drain_all()
    client.set_event_level("warning")
    client.closed(1, 1, "no route")
    message = "could not connect to 10.0.0.1:6379: no route"
    assert Event("connect_failed", "warning", message, "10.0.0.1:6379", cause="no route") in client.drain_all()
    assert client.stats() == Stats(failures=1, connection_failures=1)

    client.submit(["PING"], 2)
    client.tick(1_000)
    client.closed(client.drain_all()[0].link, 1_001)
    client.set_event_level(None)
    assert [type(output).__name__ for output in client.drain_all()] == ["Failed"]
    with pytest.raises(ClientError, match='found "error"'):
        client.set_event_level("error")


def test_credentials_come_before_the_handshake() -> None:
    client = Client("redis://10.0.0.1", credential_provider=True)
    client.submit(["PING"], 0)
    client.drain_all()
    client.connected(1, 1)
    assert client.drain_all() == [CredentialsNeeded()]
    client.credentials_provided("token", 2, username="app", lifetime_ms=1_000)
    [send] = client.drain_all()
    assert isinstance(send, Send)
    assert b"$3\r\napp\r\n$5\r\ntoken\r\n" in send.data
    assert client.next_tick_ms == 802


@pytest.mark.parametrize(
    ("arguments", "kind"),
    [
        ((b"secret",), TypeError),
        (("secret", 7), TypeError),
        (("secret", None, "60"), TypeError),
        (("secret\udc80",), ClientError),
        *((("secret", None, lifetime), ClientError) for lifetime in (0, -1, math.inf, math.nan)),
    ],
)
def test_invalid_credentials(arguments: tuple[object, ...], kind: type[Exception]) -> None:
    with pytest.raises(kind) as raised:
        Credentials(*arguments)
    assert "secret" not in str(raised.value)


def test_a_connect_that_was_pickled_without_options_gets_the_defaults():
    address = Address("db", 7)
    old = Connect.__new__(Connect)
    old.__setstate__([1, address, True])
    assert (old, old.options) == (Connect(1, address, True), ConnectOptions())
    new = Connect(1, address, True, options=ConnectOptions(tls_name="name"))
    assert pickle.loads(pickle.dumps(new)).options.tls_name == "name"


def test_a_request_has_its_own_timeout() -> None:
    client = Client("redis://10.0.0.1?timeout_ms=100")
    for timeout_ms, due in [(300, 300), (None, 100)]:
        client.set_timeout(timeout_ms)
        client.submit(["PING"], 0)
        assert client.next_tick_ms == due
