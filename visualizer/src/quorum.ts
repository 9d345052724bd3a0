/** Majorities in a Raft group, as the headline counts them. */
import type { MachineView, RaftView, StoreView, View } from "quorate/sim/slim";

export type RaftNode = MachineView & (RaftView | StoreView);

/** How many of a group's voters count, and how many are a majority. */
export interface Tally {
  readonly have: number;
  readonly need: number;
  readonly of: number;
}

/** Counts the voters that a node knows. During joint consensus, a second tally counts the old voters. */
export function tally({ members }: RaftNode, counts: (voter: number) => boolean): Tally[] {
  return [members.voters, members.outgoing]
    .filter(({ length }) => length > 0)
    .map((voters) => ({ have: voters.filter(counts).length, need: (voters.length >> 1) + 1, of: voters.length }));
}

/** Counts the voters that can answer a node: they are running, and the link works in both directions. */
export function contacts(node: RaftNode, { machines, cuts }: View): Tally[] {
  const id = String(node.node);
  const unreachable = new Set(cuts.flatMap(({ from, to }) => (from === id ? to : to === id ? from : [])));
  const answers = (peer: MachineView) => peer.up && !peer.paused && !("fenced" in peer && peer.fenced) && !unreachable.has(String(peer.node));
  return tally(node, (voter) => machines.some((peer) => peer.node === voter && answers(peer)));
}

/** Counts a candidate's votes. The engine lists its own vote only once that is on disk. */
export function ballots(candidate: RaftNode): Tally[] {
  return tally(candidate, (voter) => voter === candidate.node || candidate.votes.some((vote) => vote.voter === voter && vote.granted));
}

/** Returns the first tally that lacks a majority. */
export function shortfall(tallies: readonly Tally[]): Tally | undefined {
  return tallies.find(({ have, need }) => have < need);
}
