/** The events and the statistics of an etcd client. */
import type { Int } from "./types.js";

/** {@members revision::cluster::Event} Something that an etcd client did or noticed. It never contains keys, values or passwords. */
export interface EtcdEvent {
  readonly kind:
    | "connect"
    | "connect_failed"
    | "member_lost"
    | "failover"
    | "protocol"
    | "retry"
    | "timeout"
    | "login_failed"
    | "lease_lost"
    | "lock_lost"
    | "leadership_lost"
    | "number_lost"
    | "number_claimed"
    | "relist"
    | "restore"
    | "watch_held_back";
  readonly level: "debug" | "info" | "warning";
  /** The event as a line for a log. */
  readonly message: string;
  readonly endpoint: string | null;
  readonly name: string | null;
  readonly lease: Int | null;
  readonly cause: string | null;
}

/** {@core revision::cluster::Stats} */
export interface EtcdStats {
  readonly inFlight: number;
  readonly leases: number;
  readonly watches: number;
  readonly replies: number;
  readonly failures: number;
  readonly timeouts: number;
  readonly retries: number;
  readonly failovers: number;
  readonly failedChecks: number;
  readonly logins: number;
  readonly leasesLost: number;
  readonly relists: number;
}
