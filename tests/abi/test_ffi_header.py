"""cffi and LuaJIT read `quorate-client-ffi.h` unchanged, and drive a client against a real server with it."""

import multiprocessing
import os
import re
import socket
import subprocess
import sys
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from abi_facts import PREFIX, describe, describe_package, shared_library
from cffi import FFI

HEADER = (PREFIX / "include/quorate-client-ffi.h").read_text("utf-8")
LIBRARY = shared_library(PREFIX, "quorate-client")

ffi: Any = FFI()
ffi.cdef(HEADER)
lib = ffi.dlopen(LIBRARY)


class Driver:
    """A client and its one connection. Its clock stands still."""

    def __init__(self, port: int) -> None:
        handle = ffi.new("quorate_client **")
        assert lib.quorate_client_new(f"redis://127.0.0.1:{port}".encode(), handle, ffi.NULL, 0) == lib.QUORATE_OK
        self.client, self.link = handle[0], 0
        self.socket = socket.socket()
        self.socket.settimeout(60)

    def call(self, *words: bytes) -> bytes:
        buffers = [ffi.from_buffer("uint8_t[]", word) for word in words]
        args = [(buffer, len(buffer)) for buffer in buffers]
        assert lib.quorate_client_submit(self.client, args, len(args), 0, ffi.NULL) == lib.QUORATE_OK
        return self.next_reply()

    def next_reply(self) -> bytes:
        """Returns the text of the next reply, or the payload of the next message."""
        output, text = ffi.new("quorate_client_output *"), ffi.new("char[256]")
        data = getattr(output, "as")
        while True:
            if lib.quorate_client_poll(self.client, output) == lib.QUORATE_NOTHING:
                received = self.socket.recv(65536)
                assert received
                assert lib.quorate_client_received(self.client, self.link, received, len(received), 0) == lib.QUORATE_OK
            elif output.kind == lib.QUORATE_CLIENT_CONNECT:
                self.link, address = data.connect.link, data.connect.address
                self.socket.connect((ffi.string(address.host), address.port))
                assert lib.quorate_client_connected(self.client, self.link, 0) == lib.QUORATE_OK
            elif output.kind == lib.QUORATE_CLIENT_SEND:
                self.socket.sendall(ffi.buffer(data.send.wire.data, data.send.wire.len))
            elif output.kind == lib.QUORATE_CLIENT_MESSAGE:
                return bytes(ffi.buffer(data.message.payload.data, data.message.payload.len))
            else:
                assert output.kind == lib.QUORATE_CLIENT_DONE
                lib.quorate_resp_value_text(data.done.reply.decoder, ffi.addressof(data.done.reply.value), text, len(text))
                return bytes(ffi.string(text))

    def close(self) -> None:
        lib.quorate_client_free(self.client)
        self.socket.close()


@pytest.fixture
def port() -> int:
    if "QUORATE_REDIS_PORT" not in os.environ:
        pytest.skip("QUORATE_REDIS_PORT is not set")
    return int(os.environ["QUORATE_REDIS_PORT"])


def test_header_has_no_preprocessor_lines() -> None:
    assert "#" not in HEADER


@pytest.mark.skipif(sys.platform != "linux", reason="libquorate-client is the whole library")
def test_header_declares_exactly_the_exports() -> None:
    symbols = subprocess.check_output(["nm", "-D", "--defined-only", LIBRARY], text=True)
    assert set(re.findall(r"(quorate_\w+)\(", HEADER)) == set(re.findall(r"quorate_\w+", symbols))


def test_declarations_equal_those_of_the_full_header() -> None:
    facts, full = describe(HEADER, LIBRARY), describe_package(PREFIX)
    assert facts == {name: [fact for fact in full[name] if fact != "client"] for name in facts}


def test_constants_keep_their_values() -> None:
    limits = ffi.new("quorate_resp_limits *")
    assert lib.quorate_resp_limits_init(limits) == lib.QUORATE_OK
    assert limits.max_line == int(ffi.cast("uint64_t", ffi.cast("int64_t", lib.QUORATE_RESP_DEFAULT_LINE)))
    assert int(ffi.cast("uint64_t", ffi.cast("int64_t", lib.QUORATE_RESP_NO_LIMIT))) == 2**64 - 1
    assert lib.QUORATE_CLUSTER_TAG_SIZE == 4


def test_manual_names_the_functions_that_take_a_struct_by_value() -> None:
    types = {name: ffi.typeof(getattr(lib, name)) for name in dir(lib) if name.startswith("quorate_")}
    by_value = [name for name, each in types.items() if any(part.kind == "struct" for part in (each.result, *each.args))]
    manual = (Path(__file__).parents[2] / "docs/clients/write-a-client.md").read_text("utf-8")
    [line] = re.findall(r".*by value.*", manual)
    assert sorted(re.findall(r"quorate_\w+", line)) == by_value


def test_cffi_subscriber_receives_a_message(port: int) -> None:
    with closing(Driver(port)) as subscriber, closing(Driver(port)) as publisher:
        name = ffi.from_buffer("uint8_t[]", b"ffi")
        assert lib.quorate_client_subscribe(subscriber.client, (name, len(name)), 0, 0, ffi.NULL) == lib.QUORATE_OK
        subscriber.next_reply()
        assert publisher.call(b"PUBLISH", b"ffi", b"hello") == b"1"
        assert subscriber.next_reply() == b"hello"


def test_luajit_gets_a_reply(port: int) -> None:
    luajit = pytest.importorskip("lupa.luajit21")  # Not every build of lupa has it.
    script = Path(__file__).with_name("ping.lua").read_bytes()
    args = [text.encode() for text in (HEADER, LIBRARY, f"redis://127.0.0.1:{port}")]
    with socket.create_connection(("127.0.0.1", port), timeout=60) as server:
        assert luajit.LuaRuntime(encoding=None).execute(script, *args, server.sendall, server.recv) == b'"PONG"'


def test_forked_child_replaces_its_client_and_the_parent_keeps_its_connection(port: int) -> None:
    with closing(Driver(port)) as inherited:
        connection = inherited.call(b"CLIENT", b"ID")

        def in_child() -> None:
            inherited.close()
            with closing(Driver(port)) as own:
                assert int(own.call(b"CLIENT", b"ID")) != int(connection)

        child = multiprocessing.get_context("fork").Process(target=in_child)
        child.start()
        child.join()
        assert child.exitcode == 0
        assert inherited.call(b"CLIENT", b"ID") == connection
