/** What a sentinel knows and believes. Times are as they came in; `null` is never. */
import type { Address } from "./types.js";

/**
 * {@members sentinel::Status} A snapshot of a sentinel's state. Timestamps are in milliseconds on the driver's clock,
 * and are `null` if the event has never happened.
 */
export interface Status {
  readonly id: string;
  readonly currentEpoch: number;
  /** The time at which TILT mode began, or `null` outside TILT mode. */
  readonly tiltSince: number | null;
  readonly masters: readonly MasterStatus[];
}

/** {@core sentinel::FailoverState} */
export type FailoverState = "none" | "wait_start" | "select_slave" | "send_slaveof_noone" | "wait_promotion" | "reconf_slaves" | "update_config";

/** {@core sentinel::MasterStatus} */
export interface MasterStatus {
  readonly name: string;
  readonly instance: InstanceStatus;
  readonly currentAddress: Address;
  readonly quorum: number;
  readonly majority: number;
  readonly agree: number;
  readonly configEpoch: number;
  readonly leader: string | null;
  readonly leaderEpoch: number;
  readonly failoverState: FailoverState;
  readonly failoverEpoch: number;
  readonly failoverStart: number | null;
  readonly nextFailover: number | null;
  readonly failoverStateChange: number | null;
  readonly promoted: string | null;
  readonly downAfter: number;
  readonly failoverTimeout: number;
  readonly parallelSyncs: number;
  readonly replicas: readonly ReplicaStatus[];
  readonly sentinels: readonly SentinelStatus[];
}

/** {@core sentinel::InstanceStatus} */
export interface InstanceStatus {
  readonly kind: "master" | "replica" | "sentinel";
  readonly name: string;
  readonly runId: string | null;
  readonly address: Address;
  readonly flags: readonly string[];
  readonly disconnected: boolean;
  readonly pingPendingSince: number | null;
  readonly lastAvail: number | null;
  readonly sDownSince: number | null;
  readonly oDownSince: number | null;
  readonly infoRefresh: number | null;
  readonly roleReported: "master" | "replica" | "unknown";
  readonly roleReportedSince: number;
}

/** {@core sentinel::ReplicaStatus} */
export interface ReplicaStatus {
  readonly instance: InstanceStatus;
  readonly priority: number;
  readonly offset: number;
  readonly linkDownTime: number;
  readonly linkUp: boolean;
  readonly masterHost: string | null;
  readonly masterPort: number;
}

/** {@core sentinel::SentinelStatus} */
export interface SentinelStatus {
  readonly instance: InstanceStatus;
  readonly masterDown: boolean;
  readonly lastDownReply: number | null;
  readonly lastHello: number | null;
  readonly leader: string | null;
  readonly leaderEpoch: number;
}

/** What has never been comes as a time longer ago than a number holds: `null`. */
export function withoutNever(status: Status): Status {
  for (const { sentinels } of status.masters) {
    for (const peer of sentinels as { -readonly [Field in keyof SentinelStatus]: unknown }[]) {
      if (typeof peer.lastDownReply === "bigint") peer.lastDownReply = null;
      if (typeof peer.lastHello === "bigint") peer.lastHello = null;
    }
  }
  return status;
}
