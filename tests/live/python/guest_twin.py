"""Sends the same commands to a real and a simulated server, and compares the bytes of their replies."""

import contextlib
import os
import random
import socket

import pytest
from quorate.resp import NEED_MORE, Decoder
from quorate.sim import World

# Set QUORATE_SEEDS for a longer comparison.
SEEDS = range(int(os.environ.get("QUORATE_SEEDS", "1")))
COUNT = 5_000 if "QUORATE_FULL" in os.environ else 1_500
CLEAR = ("SELECT 12", "FLUSHDB", "SELECT 11", "FLUSHDB")


class Twin:
    """One connection to each server, on database 11. Commands may also use database 12."""

    def __init__(self, server):
        self.server, self.world = server, World("sentinel", servers=1)
        self.link = self.world.connect("1")

    def send(self, command):
        """Returns the simulated and the real reply."""
        request = f"{command}\r\n".encode()
        self.server.sendall(request)
        self.world.write(self.link, request)
        return read_reply(self.simulated_bytes), read_reply(self.real_bytes)

    def clear(self):
        for command in CLEAR:
            self.send(command)

    def real_bytes(self):
        return self.server.recv(1 << 16) or pytest.fail("the server has closed the connection")

    def simulated_bytes(self):
        for _ in range(1_000):
            self.world.serve_guests()
            if data := b"".join(data for *_, data in iter(self.world.poll_guests, None)):
                return data
            self.world.run_for(1_000)
        return pytest.fail("the simulated server does not reply")


def read_reply(receive):
    decoder, reply = Decoder(), b""
    while decoder.poll() is NEED_MORE:
        decoder.feed(piece := receive())
        reply += piece
    return reply


@contextlib.contextmanager
def connect(port, protocol):
    with socket.create_connection(("127.0.0.1", port), timeout=30) as server:
        twin = Twin(server)
        twin.send(f"HELLO {protocol}")
        twin.clear()
        yield twin
        twin.clear()


def random_commands(templates, words, seed, count=COUNT):
    """Fills in templates, which are separated by commas. A word of `words` stands for one of its alternatives.

    Alternatives are separated by spaces; within one, `_` is a space. Some commands run while a key is watched.
    """
    chance, templates = random.Random(seed), templates.split(",")

    def fill(template):
        return " ".join(
            chance.choice(words[word].split()).replace("_", " ") if word in words else word for word in template.split()
        )

    for _ in range(count):
        command = " ".join(fill(chance.choice(templates)).split())
        yield from (fill("WATCH k"), command, "MULTI", "EXEC") if chance.random() < 0.2 else (command,)


def compare(port, protocol, commands, normalize=lambda _command, reply: reply):
    """Fails if any replies differ after `normalize(command, reply)`."""
    differences, history = {}, []
    with connect(port, protocol) as twin:
        for command in commands:
            history.append(command)
            simulated, real = (normalize(command, reply) for reply in twin.send(command))
            if simulated != real:
                differences.setdefault(command.split()[0], f"{history[-4:]}\n  simulated {simulated}\n  real      {real}")
                twin.send("DISCARD")
                twin.clear()
    assert not differences, "\n".join(differences.values())


def sort_replies_of(*prefixes):
    """Returns a `normalize` function for commands whose replies have no defined order."""
    return lambda command, reply: sorted(reply.split()) if command.startswith(prefixes) else reply
