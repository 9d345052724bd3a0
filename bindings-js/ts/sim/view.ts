/** What a world shows, as plain objects. Times are microseconds since the world began. */

import type { Status } from "../sentinel/status.js";

/**
 * What kind of machines a world has. `raft`: members of a group. `sentinel`: servers that replicate, and the sentinels that watch them.
 * `cluster`: servers that share the slots of a cluster. `revision`: members of etcd, and clients that write, queue for a lock, or watch.
 */
export type Kind = "raft" | "sentinel" | "cluster" | "revision";

/** {@summary quorate_simulator::View} */
export interface View {
  readonly kind: Kind;
  readonly now: number;
  readonly events: number;
  readonly actions: number;
  readonly next: number | null;
  readonly machines: readonly MachineView[];
  readonly flights: readonly InFlight[];
  readonly cuts: readonly Link[];
  readonly rules: readonly RuleView[];
  readonly slow: readonly Slow[];
  readonly clients: readonly ClientView[];
  readonly violations: readonly Violation[];
}

/** {@core quorate_simulator::MachineView} `kind` identifies the variant. */
export type MachineView = Machine & (RaftView | ServerView | SentinelView | MemberView | StoreView);

/** {@core quorate_simulator::MachineView} */
interface Machine {
  readonly node: number;
  readonly up: boolean;
  readonly paused: boolean;
  readonly drift: number;
  readonly slowDisk: number;
  readonly nextTick: number | null;
  readonly durableAt: readonly number[];
  readonly backlog: number;
}

/** {@core quorate_simulator::RaftView} */
interface AnyRaftView {
  readonly role: "follower" | "pre-candidate" | "candidate" | "leader" | "down";
  readonly term: number;
  readonly vote: number;
  readonly lead: number;
  readonly commit: number;
  readonly applied: number;
  readonly first: number;
  readonly last: number;
  readonly durable: number;
  readonly snapshot: number;
  readonly log: readonly EntryView[];
  readonly electionElapsed: number;
  readonly electionTimeout: number;
  readonly votes: readonly VoteView[];
  readonly progress: readonly ProgressView[];
  readonly transferee: number;
  readonly members: MembersView;
  readonly values: { readonly [key: string]: string };
  readonly writes: readonly WriteView[];
  readonly fenced: string | null;
}

/** {@core quorate_simulator::RaftView} */
export interface RaftView extends AnyRaftView {
  readonly kind: "raft";
}

/** {@core quorate_simulator::StoreView} */
export interface StoreView extends AnyRaftView {
  readonly kind: "store";
  readonly revision: number;
  readonly compactRevision: number;
  readonly keys: readonly KeyView[];
  readonly leases: readonly LeaseView[];
  readonly watches: number;
}

/** {@core quorate_simulator::KeyView} */
export interface KeyView {
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  readonly owner: number;
}

/** {@core quorate_simulator::LeaseView} */
export interface LeaseView {
  readonly id: number;
  readonly owner: number;
  readonly leftS: number;
}

/** {@core quorate_simulator::ServerView} */
interface AnyServerView {
  readonly group: string;
  readonly role: "master" | "slave" | "down";
  readonly clockMs: number;
  readonly follows: number | null;
  readonly link: string;
  readonly history: string;
  readonly offset: number;
  readonly second: readonly [id: string, offset: number] | null;
  readonly replicas: readonly { readonly host: string; readonly state: string; readonly offset: number }[];
  readonly goodReplicas: number;
  readonly priority: number;
  readonly connections: number;
  readonly values: { readonly [key: string]: string };
  readonly writes: readonly { readonly write: string; readonly status: "unacknowledged" | "replicated" | "one-copy" | "forked" | "lost" }[];
  readonly writeCount: number;
  readonly refused: number;
}

/** {@core quorate_simulator::ServerView} */
export interface ServerView extends AnyServerView {
  readonly kind: "server";
}

/** {@core quorate_simulator::MemberView} */
export interface MemberView extends AnyServerView {
  readonly kind: "member";
  readonly name: string;
  readonly state: "ok" | "fail" | "down";
  readonly epoch: number;
  readonly configEpoch: number;
  readonly voteEpoch: number;
  readonly slots: readonly (readonly [first: number, last: number])[];
  readonly slotCount: number;
  readonly open: readonly string[];
  readonly peers: readonly PeerView[];
}

/** {@core quorate_simulator::PeerView} */
export interface PeerView {
  readonly node: number | null;
  readonly flags: string;
  readonly configEpoch: number;
  readonly slotCount: number;
}

/** {@core quorate_simulator::SentinelView} */
export interface SentinelView {
  readonly kind: "sentinel";
  readonly clockMs: number;
  readonly status: Status | null;
  readonly lines: readonly string[];
}

/** {@core quorate_simulator::EntryView} */
export interface EntryView {
  readonly index: number;
  readonly term: number;
  readonly kind: "normal" | "conf-change";
  readonly text: string;
  readonly command: string;
}

/** {@core quorate_simulator::VoteView} */
export interface VoteView {
  readonly voter: number;
  readonly granted: boolean;
}

/** {@core quorate_simulator::ProgressView} */
export interface ProgressView {
  readonly peer: number;
  readonly matched: number;
  readonly next: number;
  readonly state: "probe" | "replicate" | "snapshot";
  readonly pendingSnapshot: number;
  readonly recentActive: boolean;
  readonly paused: boolean;
  readonly inflight: number;
  readonly learner: boolean;
}

/** {@core quorate_simulator::MembersView} */
export interface MembersView {
  readonly voters: readonly number[];
  readonly outgoing: readonly number[];
  readonly learners: readonly number[];
  readonly learnersNext: readonly number[];
}

/** {@core quorate_simulator::WriteView} */
export interface WriteView {
  readonly first: number;
  readonly last: number;
  readonly term: number;
  readonly vote: number;
  readonly snapshot: number;
}

/** {@core quorate_simulator::InFlight} */
export interface InFlight extends Contents {
  readonly id: number;
  readonly kind: string;
  /** {@core} Machines are `1`, `2`, and clients `c1`. */
  readonly from: string;
  readonly to: string;
  readonly sent: number;
  readonly arrives: number;
  readonly held: boolean;
  readonly text: string;
}

/** {@core quorate_simulator::Contents} */
export interface Contents {
  readonly raft?: RaftMessageView;
  readonly command?: readonly string[];
  readonly epoch?: number;
  readonly failed?: number;
  readonly streamed?: string;
  readonly op?: string;
  readonly reply?: readonly string[];
  readonly error?: string;
}

/** {@core quorate_simulator::Details} */
export interface Details {
  readonly peer?: number;
  readonly informant?: number;
  readonly target?: number;
  readonly client?: number;
  readonly term?: number;
  readonly index?: number;
  readonly ownTerm?: number;
  readonly reason?: string;
  readonly count?: number;
  readonly rank?: number;
  readonly delayMs?: number;
  readonly slot?: number;
  readonly token?: number;
  readonly revision?: number;
  readonly worker?: number;
}

/** {@core quorate_simulator::RaftMessageView} */
export interface RaftMessageView {
  readonly term: number;
  readonly index: number;
  readonly logTerm: number;
  readonly commit: number;
  readonly reject: boolean;
  readonly entries: readonly EntryView[];
}

/** {@core quorate_simulator::Link} */
export interface Link {
  readonly from: string;
  readonly to: string;
}

/** {@core quorate_simulator::RuleView} A delay is written as `delay 50ms`. */
export interface RuleView extends Link {
  readonly rule: string;
  readonly kind: string | null;
}

/** {@core quorate_simulator::Slow} */
export interface Slow {
  readonly address: string;
  readonly by: number;
}

/** {@core quorate_simulator::ClientView} */
export interface ClientView {
  readonly client: number;
  readonly busy: boolean;
  readonly target: number;
  readonly attempts: number;
  readonly last: Operation | null;
  readonly process: "awake" | "asleep" | "dead";
  readonly activity: Activity;
  readonly doing: string;
}

/** {@summary quorate_simulator::Activity} */
export type Activity =
  | { readonly kind: "idle" | "waits" | "stands" | "claims" }
  | { readonly kind: "holds"; readonly token: number }
  | { readonly kind: "worker"; readonly worker: number }
  | { readonly kind: "watches"; readonly revision: number | null }
  | { readonly kind: "proxy"; readonly watches: number };

/** {@core quorate_simulator::Operation} */
export interface Operation {
  readonly client: number;
  readonly serial: number;
  /** {@core} `x=1` puts, `x+=1` appends, and `x?` gets. */
  readonly op: string;
  readonly asked: number;
  readonly ended: number | null;
  readonly fate: "pending" | "ok" | "refused" | "unknown";
  /** What it was answered, if it was. */
  readonly answer: string | null;
}

/** {@core quorate_simulator::Violation} */
export interface Violation {
  /** {@core} Examples: `election-safety`, `linearizability`. */
  readonly invariant: string;
  readonly nodes: readonly number[];
  readonly term: number;
  readonly index: number;
  readonly text: string;
}

/** {@core quorate_simulator::Moment} */
export interface Moment {
  readonly at: number;
  readonly events: number;
  readonly actions: number;
}

/** {@core quorate_simulator::Failure} */
export interface Failure {
  readonly line: number;
  readonly text: string;
}

/** {@core quorate_simulator::Report} */
export interface Report {
  /** Whether all was as expected, and no invariant violated but those that the script speaks of. */
  readonly ok: boolean;
  readonly failures: readonly Failure[];
  readonly expectations: number;
  readonly hashes: readonly { readonly line: number; readonly hash: string }[];
  /** {@core} It is 16 hexadecimal digits. */
  readonly hash: string;
  readonly at: number;
  readonly events: number;
  /** All of it in words: what was not as expected, a line each, and a summary. */
  readonly text: string;
  /** {@core} */
  readonly notice?: string;
}

interface Message {
  readonly kind: string;
  readonly from: string;
  readonly to: string;
}

type What =
  // Messages.
  | (Message & Contents & { readonly what: "sent"; readonly message: number; readonly text: string })
  | (Message & { readonly what: "lost"; readonly message: number | null; readonly why: "chance" | "cut" | "dropped" | "down" })
  | (Message & Contents & { readonly what: "delivered"; readonly message: number; readonly sent: number; readonly text: string })
  // Machines.
  | { readonly what: "durable" | "crashed" | "started"; readonly node: number }
  | { readonly what: "role"; readonly node: number; readonly role: string; readonly term: number; readonly lead: number }
  | { readonly what: "committed" | "snapshot"; readonly node: number; readonly index: number }
  | { readonly what: "applied" | "configured"; readonly node: number; readonly index: number; readonly text: string }
  | { readonly what: "refused"; readonly node: number; readonly reason: string }
  | { readonly what: "paused"; readonly node: number; readonly paused: boolean }
  | { readonly what: "told"; readonly node: number; readonly channel: string; readonly text: string; readonly details: Details }
  // Clients.
  | { readonly what: "learned"; readonly client: number; readonly channel: string; readonly text: string; readonly details: Details }
  | { readonly what: "asked"; readonly client: number; readonly serial: number; readonly text: string }
  | { readonly what: "answered"; readonly client: number; readonly serial: number; readonly fate: "ok" | "refused" | "unknown"; readonly text: string }
  // The world.
  | { readonly what: "acted"; readonly text: string }
  | { readonly what: "violated"; readonly invariant: string; readonly text: string };

/** {@core quorate_simulator::Event} `what` identifies the variant. */
export type Event = { readonly number: number; readonly at: number } & What;
