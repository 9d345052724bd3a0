"""One member of a replicated counter, which can share a group with counter.mjs. For a service, copy ../raft-kv.

Usage: counter.py FILE GROUP ID first|join|recover PORT...   (member N listens on the Nth port)
"""

import asyncio
import json
import os
import sys
from contextlib import closing, suppress
from pathlib import Path

from quorate import raft

TICK, TIMEOUT, SNAPSHOT_EVERY, MAX_BUFFER = 0.05, 2.0, 20, 1 << 24


class Disk:
    """Keeps everything in one file, which each write replaces atomically."""

    def __init__(self, path: Path) -> None:
        self.path = path
        saved = json.loads(path.read_text()) if path.exists() else {"hard": "", "snapshot": None, "entries": []}
        self.hard_state = raft.HardState.decode(bytes.fromhex(saved["hard"]))
        self.snapshot = raft.Snapshot.decode(bytes.fromhex(saved["snapshot"])) if saved["snapshot"] else None
        self.entries = [raft.Entry.decode(bytes.fromhex(entry)) for entry in saved["entries"]]

    def save(self) -> None:
        saved = {
            "hard": self.hard_state.encode().hex(),
            "snapshot": self.snapshot.encode().hex() if self.snapshot else None,
            "entries": [entry.encode().hex() for entry in self.entries],
        }
        with Path(f"{self.path}.new").open("w") as file:
            json.dump(saved, file)
            file.flush()
            os.fsync(file.fileno())
        Path(file.name).replace(self.path)
        folder = os.open(self.path.parent, os.O_RDONLY)
        os.fsync(folder)
        os.close(folder)


class Member:
    def __init__(self, path: Path, group: int, id: int, mode: str, ports: list[int]) -> None:
        self.disk = disk = Disk(path)
        self.ports, self.recovering = ports, mode == "recover"
        if self.recovering and not disk.snapshot:
            sys.exit(f"{path} has no state to recover")
        members = raft.ConfState(voters=[id] if self.recovering else [])  # If empty, the snapshot's.
        stored = raft.Stored(disk.hard_state, members, disk.snapshot, disk.entries)
        if mode == "first" and not path.exists():
            stored = raft.Stored.group([1, 2, 3])
        seed = int.from_bytes(os.urandom(6))
        config = raft.Config(id=id, seed=seed, pre_vote=True, check_quorum=True, disable_proposal_forwarding=True)
        self.node = raft.Node(config, stored, group_id=group)
        self.value = self.applied = 0
        self.has_input = asyncio.Event()
        self.peers: dict[int, asyncio.Queue[bytes]] = {}
        self.waiting: dict[object, asyncio.Future[str]] = {}  # Writes by index and term, reads by context.
        if disk.snapshot:
            self.load(disk.snapshot)

    async def run(self) -> None:
        server = await asyncio.start_server(self.serve, "127.0.0.1", self.ports[self.node.id - 1], limit=MAX_BUFFER)
        async with server, asyncio.TaskGroup() as tasks:
            for peer in range(1, len(self.ports) + 1):
                self.peers[peer] = asyncio.Queue(1000)
                tasks.create_task(self.send(peer))
            tasks.create_task(self.keep_time())
            while await self.has_input.wait():  # All inputs of a turn of the event loop share messages and a sync.
                self.has_input.clear()
                self.work()

    async def keep_time(self) -> None:
        while True:
            self.node.tick()
            self.has_input.set()
            await asyncio.sleep(TICK)

    def recover(self) -> None:
        """Commits the whole log as the only voter, and stores that membership in a snapshot."""
        end = self.node.last.index
        while self.applied <= end:
            self.node.tick()
            self.work()
        self.take_snapshot()

    def work(self) -> None:
        disk, fetch = self.disk, False
        while (output := self.node.poll()) is not None:
            match output:
                case raft.Send(message) if message.to in self.peers:
                    with suppress(asyncio.QueueFull):
                        self.peers[message.to].put_nowait(f"raft {message.encode().hex()}\n".encode())
                case raft.Persist(ticket, hard_state, snapshot, entries, must_sync):
                    if snapshot:
                        disk.snapshot, disk.entries = snapshot, []
                        self.load(snapshot)
                    if entries:
                        disk.entries = [old for old in disk.entries if old.index < entries[0].index] + list(entries)
                    disk.hard_state = hard_state or disk.hard_state
                    if must_sync:  # Otherwise only the commit index is new, and it goes with the next write.
                        disk.save()
                    self.node.persisted(ticket)
                case raft.Apply(entries):
                    for entry in entries:
                        self.apply(entry)
                    self.node.applied(entries[-1].index)
                case raft.ReadReady(_, context):
                    self.finish(context, f"ok {self.value}")
                case raft.ReadLost(context):
                    self.finish(context, "retry 0")
                case raft.Fetch():
                    fetch = True
        if fetch or (disk.snapshot and self.applied >= disk.snapshot.index + SNAPSHOT_EVERY):
            self.take_snapshot()

    def apply(self, entry: raft.Entry) -> None:
        if entry.index <= self.applied:  # A snapshot covers it.
            return
        if entry.kind != raft.EntryKind.NORMAL:
            # Recovery declines old changes, which would bring lost members back.
            change = raft.ConfChange().add_node(0) if self.recovering else raft.ConfChange.decode(entry.data)
            self.node.apply_conf_change(change)
        elif entry.data:  # A new leader's first entry is empty.
            self.value += 1
        self.applied = entry.index
        self.finish((entry.index, entry.term), f"ok {self.value}")

    def load(self, snapshot: raft.Snapshot) -> None:
        self.value, self.applied = int(snapshot.data or b"0"), snapshot.index

    def take_snapshot(self) -> None:
        disk, term = self.disk, self.node.term_at(self.applied)
        if term is None or (disk.snapshot and disk.snapshot.index >= self.applied):
            return
        snapshot = raft.Snapshot(self.applied, term, self.node.conf_state, str(self.value).encode())
        self.node.snapshot_taken(snapshot)
        disk.snapshot, disk.entries = snapshot, [entry for entry in disk.entries if entry.index > self.applied]
        disk.save()
        self.node.compact(self.applied)

    def finish(self, key: object, reply: str) -> None:
        if (future := self.waiting.get(key)) and not future.done():
            future.set_result(reply)

    async def send(self, peer: int) -> None:
        while True:
            line = await self.peers[peer].get()
            with suppress(OSError):
                reader, writer = await asyncio.open_connection("127.0.0.1", self.ports[peer - 1])
                with closing(writer):
                    while not reader.at_eof():
                        writer.write(line)
                        await writer.drain()
                        line = await self.peers[peer].get()
            self.node.report_unreachable(peer)

    async def serve(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        with closing(writer), suppress(ConnectionError):
            while (line := await reader.readline()).endswith(b"\n"):
                if line.startswith(b"raft "):
                    self.step(line[5:])
                else:
                    writer.write(f"{await self.answer(line.decode(errors='replace').split())}\n".encode())

    def step(self, digits: bytes) -> None:
        try:
            self.node.step(raft.Message.decode(bytes.fromhex(digits.decode())))
        except (raft.ProposalDropped, raft.ReadDropped, raft.UnknownPeer):
            pass
        except (ValueError, raft.WireError, raft.InvalidMessage, raft.LocalMessage) as error:
            print(error, file=sys.stderr)
        self.has_input.set()

    async def answer(self, words: list[str]) -> str:
        key: object
        try:
            match words:
                case ["get"]:
                    self.node.read_index(key := os.urandom(16))
                case ["incr"]:
                    key = position(self.node.propose(b"incr"))
                case ["add", id] if id in map(str, range(1, len(self.ports) + 1)):
                    key = position(self.node.propose_conf_change(raft.ConfChange().add_node(int(id))))
                case _:
                    return "error expected get, incr or add ID"
        except (raft.ProposalDropped, raft.ReadDropped):
            return f"retry {self.node.lead}"
        self.waiting[key] = future = asyncio.get_running_loop().create_future()
        self.has_input.set()
        await asyncio.wait([future], timeout=TIMEOUT)
        del self.waiting[key]
        return future.result() if future.done() else "unknown"


def position(result: raft.ProposalResult) -> tuple[int, int]:
    assert isinstance(result, raft.Proposed)  # Forwarding is off.
    return result.index, result.term


if __name__ == "__main__":
    if len(sys.argv) < 6 or sys.argv[4] not in ("first", "join", "recover"):
        sys.exit(__doc__)
    member = Member(Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]), sys.argv[4], [int(port) for port in sys.argv[5:]])
    if member.recovering:
        member.recover()
    else:
        asyncio.run(member.run())
