/** Majorities in a Raft group, as the headline counts them. */
import type { MachineView, RaftView, StoreView, View } from "quorate/sim/slim";

export type RaftNode = MachineView & (RaftView | StoreView);

/** How many of a group's voters count, and how many are a majority. */
export interface Tally {
  readonly have: number;
  readonly need: number;
  readonly of: number;
  /** Which voters these are, during joint consensus. */
  readonly side?: "new" | "old";
}

/** Counts the voters that a node knows. During joint consensus, a second tally counts the old voters. */
export function tally({ members }: RaftNode, counts: (voter: number) => boolean): Tally[] {
  return [members.voters, members.outgoing]
    .filter(({ length }) => length > 0)
    .map((voters, isOld) => ({
      ...(members.outgoing.length > 0 && { side: isOld ? "old" : "new" }),
      have: voters.filter(counts).length,
      need: (voters.length >> 1) + 1,
      of: voters.length,
    }));
}

/** Counts the voters that can answer a node: they are running, and the link works in both directions. Those past `term` are left out. */
export function contacts(node: RaftNode, { machines, cuts }: View, term = Infinity): Tally[] {
  const id = String(node.node);
  const unreachable = new Set(cuts.flatMap(({ from, to }) => (from === id ? to : to === id ? from : [])));
  const answers = (peer: MachineView) =>
    peer.up &&
    !peer.paused &&
    (peer as RaftNode).term <= term &&
    !("fenced" in peer && peer.fenced) &&
    !unreachable.has(String(peer.node));
  return tally(node, (voter) => machines.some((peer) => peer.node === voter && answers(peer)));
}

/** Counts a candidate's votes. The engine lists its own vote only once that is on disk. */
export function ballots(candidate: RaftNode): Tally[] {
  return tally(
    candidate,
    (voter) => voter === candidate.node || candidate.votes.some((vote) => vote.voter === voter && vote.granted),
  );
}

/** Returns the first tally that lacks a majority. */
export function shortfall(tallies: readonly Tally[]): Tally | undefined {
  return tallies.find(({ have, need }) => have < need);
}

/** Returns whether a node's membership includes `member`. */
export function isMember({ members }: RaftNode, member: number): boolean {
  return [members.voters, members.outgoing, members.learners].some((some) => some.includes(member));
}
