/** What goes into the replication of a server and comes out of it: plain values. Offsets count bytes of the stream of commands, from 1 on. */

/** {@core replication::Config} */
export interface Config {
  readonly port?: number | undefined;
  readonly announceIp?: string | null | undefined;
  readonly announcePort?: number | null | undefined;
  readonly primaryUser?: string | null | undefined;
  readonly primaryPassword?: string | null | undefined;
  readonly backlogSize?: number | undefined;
  readonly backlogTtlS?: number | undefined;
  readonly timeoutS?: number | undefined;
  readonly pingPeriodS?: number | undefined;
  readonly minReplicasToWrite?: number | undefined;
  readonly minReplicasMaxLagS?: number | undefined;
  readonly diskless?: boolean | undefined;
  readonly disklessDelayS?: number | undefined;
  readonly disklessMaxReplicas?: number | undefined;
  readonly heldLimit?: number | undefined;
  readonly priority?: number | undefined;
  readonly announced?: boolean | undefined;
  readonly readOnly?: boolean | undefined;
  readonly serveStale?: boolean | undefined;
  readonly maxReplicas?: number | undefined;
  /** {@core} From 0 to 2^64 - 1. Default 0. */
  readonly seed?: number | bigint | undefined;
  readonly trace?: boolean | undefined;
}

/** {@core replication::History} */
export interface History {
  readonly id: string;
  readonly offset: number;
  /** {@core} Its `offset` is the first at which the two histories differ. */
  readonly second?: { readonly id: string; readonly offset: number } | null | undefined;
}

/** {@core replication::Stored} */
export interface Stored {
  readonly id: string;
  readonly offset: number;
}

/** {@core replication::PrimaryAddress} */
export interface PrimaryAddress {
  readonly host: string;
  readonly port: number;
}

/**
 * Why a server's history has another name. `promoted`: the data stays. `continued`: its primary goes on under another name. `renewed`:
 * it did not count what was written to it. `loaded`: it loaded its primary's snapshot.
 */
export type HistoryCause = "promoted" | "continued" | "renewed" | "loaded";
export const CAUSES: readonly HistoryCause[] = ["promoted", "continued", "renewed", "loaded"];

/** {@core replication::LinkState} */
export type LinkState = "none" | "connect" | "connecting" | "ping" | "auth" | "port" | "ip" | "capa" | "psync" | "transfer" | "connected";

/** What a server is and knows. */
export interface ServerStatus {
  readonly isPrimary: boolean;
  readonly history: History;
  /** The last bytes of the stream, once a replica came: the first that is kept, the next that comes, and how many are kept at most. */
  readonly backlog: { readonly first: number; readonly next: number; readonly size: number } | null;
  /** The replicas that asked for the data, in the order in which they came. */
  readonly replicas: readonly Replica[];
  /** {@core replication::Server::good_replicas} */
  readonly goodReplicas: number;
  /** {@core replication::Server::primary} */
  readonly primary: PrimaryAddress | null;
  readonly linkState: LinkState;
  /** {@core replication::Server::link_is_up} */
  readonly linkIsUp: boolean;
  /** {@core replication::Server::link_attempt} */
  readonly linkAttempt: number | null;
  /** {@core replication::Server::link_down_s} */
  readonly linkDownS: number | null;
}

/** {@core replication::Replica} */
export interface Replica {
  readonly id: number;
  readonly ip: string;
  readonly port: number;
  readonly state: "handshake" | "wait_snapshot_start" | "wait_snapshot_end" | "send_snapshot" | "online";
  readonly ackOffset: number;
  readonly ackS: number;
}

/** {@core replication::WriteStatus} */
export type WriteStatus =
  /** More than one server has it, and none is in a history that left its own before it. */
  | { readonly kind: "replicated"; readonly servers: number }
  /** One server has it; or one is in a history that left the write's before it: who follows that one loses the write. */
  | { readonly kind: "at_risk"; readonly risk: "one_copy" | "forked" }
  /** No server has it any more. */
  | { readonly kind: "lost"; readonly at: number };

/** {@core replication::Counts} */
export interface Counts {
  readonly acknowledged: number;
  readonly replicated: number;
  readonly atRisk: number;
  readonly lost: number;
}

/** {@core replication::Loss} */
export interface Loss {
  readonly history: string;
  readonly server: number | null;
  readonly writes: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly firstAckMs: number;
  readonly lastAckMs: number;
  readonly lostAtMs: number;
}
