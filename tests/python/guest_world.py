"""Talks to the Redis servers of a world without sockets."""

from quorate.resp import NEED_MORE, Decoder
from quorate.sim import SECOND, World

MOMENT = SECOND // 20
WAITING = "no reply yet"


class Guests:
    """Connections to the machines of a world."""

    def __init__(self, system="sentinel", **settings):
        self.world, self.decoders = World(system, **settings), {}
        assert self.world.until("converged == yes", 60 * SECOND)

    def connect(self, machine=1):
        link = self.world.connect(str(machine))
        self.decoders[link] = Decoder()
        return link

    def call(self, link, *commands):
        """Sends commands, and returns the last reply that arrives in a moment. An error becomes its text."""
        self.world.write(link, "".join(f"{command}\r\n" for command in commands))
        self.world.run_for(MOMENT)
        for _, to, data in iter(self.world.poll_guests, None):
            self.decoders[to].feed(data)
        *_, reply = WAITING, *iter(self.decoders[link].poll, NEED_MORE)
        return str(reply) if isinstance(reply, Exception) else reply

    def once(self, machine, *commands):
        return self.call(self.connect(machine), *commands)

    def act(self, action, then_seconds=0):
        self.world.act(action)
        self.world.run_for(then_seconds * SECOND)

    def findings(self, kind):
        return [line.split(" (connection")[0] for line in self.world.findings()[kind]]
