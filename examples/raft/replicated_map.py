"""One member of a three-member Raft group that replicates a map, on asyncio, with its log on disk.

`replicated_map.py ID FOLDER PORT PORT PORT` runs member ID (1 to 3). The members listen on those loopback ports. Send any
member a line: `put KEY VALUE` or `get KEY`. The reply is `ok`, a value, `ask N` if member N is the leader, or `unknown` if
the request did not complete in time. The group stays available while two of the three members are up.
"""

import asyncio
import itertools
import os
import struct
import sys
from collections.abc import Sequence
from contextlib import closing, suppress
from pathlib import Path

from quorate import raft

TICK, TIMEOUT, FRAME = 0.03, 3.0, struct.Struct(">cI")


class Disk:
    """An append-only file of entries and hard states. A record that a crash left incomplete is discarded."""

    def __init__(self, path: Path, voters: range) -> None:
        self.file = path.open("a+b")
        self.file.seek(0)
        data, at = self.file.read(), 0
        first = raft.Stored.group(voters)
        hard_state, entries = first.hard_state, list[raft.Entry]()
        while at + FRAME.size <= len(data):
            kind, length = FRAME.unpack_from(data, at)
            record = data[at + FRAME.size : at + FRAME.size + length]
            if len(record) < length:
                break
            if kind == b"h":
                hard_state = raft.HardState.decode(record)
            else:
                entry = raft.Entry.decode(record)
                # Index 1 is the bootstrap snapshot. An entry replaces any from its index on.
                entries[entry.index - 2 :] = [entry]
            at += FRAME.size + length
        self.file.truncate(at)
        self.stored = raft.Stored(hard_state, first.conf_state, first.snapshot, entries, applied=1)

    def write(self, entries: Sequence[raft.Entry], hard_state: raft.HardState | None, sync: bool) -> None:
        records = [(b"e", entry.encode()) for entry in entries] + ([(b"h", hard_state.encode())] if hard_state else [])
        self.file.write(b"".join(FRAME.pack(kind, len(data)) + data for kind, data in records))
        self.file.flush()
        if sync:
            os.fsync(self.file.fileno())


class Member:
    def __init__(self, id: int, folder: Path, ports: list[int]) -> None:
        folder.mkdir(parents=True, exist_ok=True)
        self.disk = Disk(folder / f"{id}.log", range(1, len(ports) + 1))
        self.node = raft.Node(
            raft.Config(id=id, seed=id, pre_vote=True, check_quorum=True, disable_proposal_forwarding=True),
            self.disk.stored,
            group_id=None,  # Its logs have none. Give a new service an ID, as examples/raft-kv does.
        )
        self.ports = dict(enumerate(ports, 1))
        self.outboxes = {peer: asyncio.Queue[bytes](1000) for peer in self.ports if peer != id}
        self.map: dict[str, str] = {}
        self.waiting: dict[object, asyncio.Future[int | None]] = {}  # Puts by index and term, gets by context.
        # Read contexts must be unique, even across restarts.
        self.contexts = (os.urandom(8) + number.to_bytes(8) for number in itertools.count())

    async def run(self) -> None:
        server = await asyncio.start_server(self.serve, "127.0.0.1", self.ports[self.node.id])
        async with server, asyncio.TaskGroup() as tasks:
            for peer in self.outboxes:
                tasks.create_task(self.send(peer))
            while True:
                await asyncio.sleep(TICK)
                self.node.tick()  # 1. Feed inputs to the node: a tick, ...
                self.work()

    def work(self) -> None:
        while outputs := self.node.drain():  # 2. Process its outputs in order.
            for output in outputs:
                match output:
                    case raft.Send(message):
                        with suppress(asyncio.QueueFull):  # Messages may be lost.
                            self.outboxes[message.to].put_nowait(message.encode())
                    case raft.Persist(ticket, hard_state, _, entries, must_sync):
                        self.disk.write(entries, hard_state, must_sync)
                        self.node.persisted(ticket)
                    case raft.Apply(entries):
                        for entry in entries:
                            if entry.data:
                                key, _, value = entry.data.decode().partition(" ")
                                self.map[key] = value
                            self.finish((entry.index, entry.term), entry.index)
                        self.node.applied(entries[-1].index)
                    case raft.ReadReady(index, context):
                        self.finish(context, index)
                    case raft.ReadLost(context):
                        self.finish(context, None)

    def finish(self, key: object, index: int | None) -> None:
        if key in self.waiting and not self.waiting[key].done():
            self.waiting[key].set_result(index)

    async def wait(self, key: object) -> int | None:
        self.waiting[key] = asyncio.get_running_loop().create_future()
        self.work()
        try:
            return await asyncio.wait_for(self.waiting[key], TIMEOUT)
        except TimeoutError:
            return None
        finally:
            del self.waiting[key]

    async def send(self, peer: int) -> None:
        while True:
            with suppress(OSError):
                _, writer = await asyncio.open_connection("127.0.0.1", self.ports[peer])
                with closing(writer):
                    writer.write(b"member\n")
                    while data := await self.outboxes[peer].get():
                        writer.write(struct.pack(">I", len(data)) + data)
                        await writer.drain()
            self.node.report_unreachable(peer)
            await asyncio.sleep(TICK)

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with closing(writer), suppress(OSError, asyncio.IncompleteReadError):
            while (line := await reader.readline()) not in (b"", b"member\n"):
                writer.write((await self.answer(line.decode().split()) + "\n").encode())
            while line:
                (length,) = struct.unpack(">I", await reader.readexactly(4))
                message = raft.Message.decode(await reader.readexactly(length))
                try:
                    self.node.step(message)  # ... a message, ...
                except (raft.ProposalDropped, raft.ReadDropped, raft.UnknownPeer):
                    pass
                except (raft.InvalidMessage, raft.LocalMessage) as error:
                    print(error, file=sys.stderr)
                self.work()

    async def answer(self, words: list[str]) -> str:
        try:  # ... or a client's request.
            match words:
                case ["put", key, value]:
                    put = self.node.propose(f"{key} {value}")
                    assert isinstance(put, raft.Proposed)
                    return "ok" if await self.wait((put.index, put.term)) else "unknown"
                case ["get", key]:
                    self.node.read_index(context := next(self.contexts))
                    index = await self.wait(context)
                    while index and self.node.status().log.applied < index:
                        await asyncio.sleep(TICK)
                    return self.map.get(key, "") if index else "unknown"
            return "expected put KEY VALUE or get KEY"
        except (raft.ProposalDropped, raft.ReadDropped):
            return f"ask {self.node.lead}"


if __name__ == "__main__":
    if len(sys.argv) < 4:
        sys.exit(__doc__)
    asyncio.run(Member(int(sys.argv[1]), Path(sys.argv[2]), [int(port) for port in sys.argv[3:]]).run())
