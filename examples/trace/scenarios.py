"""Runs `small_raft.py` through the scenarios in `samples`, and prints the trace.

python examples/trace/scenarios.py forgotten-vote            # with the bug
python examples/trace/scenarios.py forgotten-vote --fixed    # the same steps without it
"""

from __future__ import annotations

import argparse
import random
from collections.abc import Callable

from small_raft import Bug, Message, Node


class Cluster:
    """Nodes numbered from 1, and a network that delivers only on request."""

    def __init__(self, size: int, bug: Bug | None) -> None:
        self.lines: list[str] = []
        self.network: list[Message] = []
        self.nodes = [Node(name, size, bug, self.network.append, self.lines.append) for name in range(1, size + 1)]

    def deliver(self, message: Message) -> None:
        if (node := self.nodes[message["to"] - 1]).is_up:
            node.receive(message)

    def settle(self, *connected: Node) -> None:
        """Delivers messages between these nodes until none is left. All others are lost."""
        names = {node.name for node in connected or self.nodes}
        while self.network:
            message = self.network.pop(0)
            if {message["from"], message["to"]} <= names:
                self.deliver(message)

    def elect(self, candidate: Node, *voters: Node) -> None:
        """Starts an election that only these voters hear of."""
        candidate.start_election()
        self.settle(candidate, *voters)


def correct(bug: Bug | None) -> Cluster:
    """A leader crashes with an uncommitted entry, which the next leader replaces."""
    cluster = Cluster(3, bug)
    s1, s2, s3 = cluster.nodes
    cluster.elect(s1, s2, s3)
    s1.propose("x=1")
    s1.propose("y=2")
    s1.replicate()
    cluster.settle()
    s1.propose("x=3")
    s1.crash()
    cluster.elect(s2, s3)
    s2.propose("y=4")
    s1.restart()
    for _ in range(2):
        s2.replicate()
        cluster.settle()
    return cluster


def forgotten_vote(bug: Bug | None) -> Cluster:
    """S3 votes, restarts, and is asked again in the same term."""
    cluster = Cluster(3, bug)
    s1, s2, s3 = cluster.nodes
    s2.start_election()
    delayed = cluster.network.pop()
    cluster.elect(s1, s3)
    s3.crash()
    s3.restart()
    cluster.deliver(delayed)
    cluster.settle()
    return cluster


def old_term_commit(bug: Bug | None) -> Cluster:
    """As in Figure 8, an entry of an earlier term reaches a majority, and is then overwritten."""
    cluster = Cluster(5, bug)
    s1, s2, s3, s4, s5 = cluster.nodes
    cluster.elect(s1, s2, s3, s4, s5)
    s1.propose("x=1")
    s1.replicate(2)
    cluster.settle()
    s1.crash()
    cluster.elect(s5, s2, s3, s4)
    s5.propose("x=2")
    s5.crash()
    s1.restart()
    # The first election of a restarted node is in a term that already had a leader.
    for _ in range(2):
        cluster.elect(s1, s2, s3)
    s1.replicate(2, 3)
    cluster.settle()
    s1.crash()
    s5.restart()
    for _ in range(2):
        cluster.elect(s5, s2, s3, s4)
    s5.propose("y=3")
    s5.replicate()
    cluster.settle()
    return cluster


def stale_truncation(bug: Bug | None) -> Cluster:
    """An AppendEntries arrives after a later one, whose entry is committed by then."""
    cluster = Cluster(3, bug)
    s1, s2, s3 = cluster.nodes
    cluster.elect(s1, s2, s3)
    s1.propose("x=1")
    s1.replicate(2)
    delayed = cluster.network.pop()
    s1.propose("y=2")
    s1.replicate(2)
    cluster.settle()
    cluster.deliver(delayed)
    s1.crash()
    cluster.elect(s2, s3)
    s2.propose("y=3")
    s2.replicate()
    cluster.settle()
    return cluster


def random_faults(bug: Bug | None, seed: int, steps: int, size: int = 3) -> Cluster:
    """Random elections, proposals and crashes, on a network that reorders, duplicates and loses messages."""
    cluster, rng = Cluster(size, bug), random.Random(seed)
    for step in range(steps):
        node, choice = rng.choice(cluster.nodes), rng.random()
        if not node.is_up:
            node.restart()
        elif cluster.network and choice < 0.75:
            message = cluster.network.pop(rng.randrange(len(cluster.network)))
            if rng.random() < 0.8:
                cluster.deliver(message)
            if rng.random() < 0.1:
                cluster.network.append(message)
        elif choice > 0.96:
            node.crash()
        elif node.role == "leader":
            if rng.random() < 0.6:
                node.propose(f"x={step}")
            node.replicate(rng.choice(node.peers))
        elif choice > 0.92:
            node.start_election()
    return cluster


SAMPLES: dict[str, tuple[Callable[[Bug | None], Cluster], Bug | None]] = {
    "correct": (correct, None),
    "forgotten-vote": (forgotten_vote, "forgotten-vote"),
    "old-term-commit": (old_term_commit, "old-term-commit"),
    "stale-truncation": (stale_truncation, "stale-truncation"),
}


def main() -> None:
    parser = argparse.ArgumentParser(description="Prints the trace of a scenario.")
    parser.add_argument("scenario", choices=SAMPLES)
    parser.add_argument("--fixed", action="store_true", help="switch the scenario's bug off")
    arguments = parser.parse_args()
    scenario, bug = SAMPLES[arguments.scenario]
    print("\n".join(scenario(None if arguments.fixed else bug).lines))


if __name__ == "__main__":
    main()
