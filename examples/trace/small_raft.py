"""A small Raft node that prints a trace, with switches for three classic bugs. `scenarios.py` runs it."""

from __future__ import annotations

import json
from collections.abc import Callable
from typing import Any, Literal

Bug = Literal["forgotten-vote", "old-term-commit", "stale-truncation"]
Message = dict[str, Any]


class Node:
    def __init__(
        self, name: int, size: int, bug: Bug | None, transmit: Callable[[Message], None], output: Callable[[str], None]
    ) -> None:
        self.name, self.bug, self.transmit, self.output = name, bug, transmit, output
        self.peers = [peer for peer in range(1, size + 1) if peer != name]
        self.majority = size // 2 + 1
        # The log's entries are (term, command). Index 0 is a placeholder.
        self.log: list[tuple[int, str]] = [(0, "")]
        self.commit_index = 0
        self.votes: set[int] = set()
        self.next_index: dict[int, int] = {}
        self.match_index: dict[int, int] = {}
        self.is_up = True
        self.set_state(0, "follower", None)

    def trace(self, event: str, **fields: object) -> None:
        self.output(json.dumps({"raft": event, "node": self.name, **fields}))

    def set_state(self, term: int, role: str, voted_for: int | None) -> None:
        self.term, self.role, self.voted_for = term, role, voted_for
        self.trace("state", term=term, role=role, votedFor=voted_for)

    def store(self, index: int, term: int, command: str) -> None:
        self.log[index:] = [(term, command)]
        self.trace("append", index=index, term=term, command=command)

    def commit(self, index: int) -> None:
        if index > self.commit_index:
            self.trace("commit", index=index)
            for applied in range(self.commit_index + 1, index + 1):
                self.trace("apply", index=applied, command=self.log[applied][1])
            self.commit_index = index

    def send(self, to: int, kind: str, **fields: object) -> None:
        message = {"from": self.name, "to": to, "type": kind, "term": self.term, **fields}
        self.trace("send", **message)
        self.transmit(message)

    def crash(self) -> None:
        self.is_up = False
        self.trace("crash")

    def restart(self) -> None:
        self.is_up, self.commit_index = True, 0
        self.trace("restart", lastIndex=len(self.log) - 1, lastTerm=self.log[-1][0])
        self.set_state(self.term, "follower", None if self.bug == "forgotten-vote" else self.voted_for)

    def start_election(self) -> None:
        self.set_state(self.term + 1, "candidate", self.name)
        self.votes = {self.name}
        for peer in self.peers:
            self.send(peer, "RequestVote", lastLogIndex=len(self.log) - 1, lastLogTerm=self.log[-1][0])

    def propose(self, command: str) -> None:
        self.store(len(self.log), self.term, command)

    def replicate(self, *peers: int) -> None:
        for peer in peers or self.peers:
            previous = self.next_index[peer] - 1
            self.send(
                peer,
                "AppendEntries",
                prevLogIndex=previous,
                prevLogTerm=self.log[previous][0],
                entries=self.log[previous + 1 :],
                leaderCommit=self.commit_index,
            )

    def receive(self, message: Message) -> None:
        self.trace("receive", **message)
        if message["term"] > self.term:
            self.set_state(message["term"], "follower", None)
        {
            "RequestVote": self.on_request_vote,
            "RequestVoteReply": self.on_vote,
            "AppendEntries": self.on_append_entries,
            "AppendEntriesReply": self.on_append_reply,
        }[message["type"]](message)

    def on_request_vote(self, message: Message) -> None:
        candidate = message["from"]
        is_up_to_date = (message["lastLogTerm"], message["lastLogIndex"]) >= (self.log[-1][0], len(self.log) - 1)
        granted = message["term"] == self.term and self.voted_for in (None, candidate) and is_up_to_date
        if granted:
            self.set_state(self.term, "follower", candidate)
        self.send(candidate, "RequestVoteReply", voteGranted=granted)

    def on_vote(self, message: Message) -> None:
        if self.role == "candidate" and message["term"] == self.term and message["voteGranted"]:
            self.votes.add(message["from"])
            if len(self.votes) >= self.majority:
                self.set_state(self.term, "leader", self.name)
                self.next_index = dict.fromkeys(self.peers, len(self.log))
                self.match_index = dict.fromkeys(self.peers, 0)

    def on_append_entries(self, message: Message) -> None:
        previous, is_current = message["prevLogIndex"], message["term"] == self.term
        if is_current and self.role != "follower":
            self.set_state(self.term, "follower", self.voted_for)
        if not is_current or previous >= len(self.log) or self.log[previous][0] != message["prevLogTerm"]:
            self.send(message["from"], "AppendEntriesReply", success=False)
            return
        for index, (term, command) in enumerate(message["entries"], previous + 1):
            if index >= len(self.log) or self.log[index][0] != term or self.bug == "stale-truncation":
                self.store(index, term, command)
        matched = previous + len(message["entries"])
        self.commit(min(message["leaderCommit"], matched))
        self.send(message["from"], "AppendEntriesReply", success=True, matchIndex=matched)

    def on_append_reply(self, message: Message) -> None:
        peer = message["from"]
        if self.role != "leader" or message["term"] != self.term:
            return
        if not message["success"]:
            self.next_index[peer] = max(self.next_index[peer] - 1, 1)
            self.replicate(peer)
            return
        self.match_index[peer] = max(self.match_index[peer], message["matchIndex"])
        self.next_index[peer] = self.match_index[peer] + 1
        replicated = sorted([len(self.log) - 1, *self.match_index.values()])[-self.majority]
        if self.log[replicated][0] == self.term or self.bug == "old-term-commit":
            self.commit(replicated)
