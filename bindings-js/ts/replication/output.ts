/** What a server asks of its caller, and why. */
import type { History, HistoryCause, LinkState } from "./types.js";

/** A word of a command: text, or its bytes where they are not UTF-8. */
export type Word = string | Uint8Array;

type Kind<Name extends string, Fields = unknown> = { readonly kind: Name } & Readonly<Fields>;

// ---- towards this server's replicas

/** {@core replication::Output::Send} */
export type Send = Kind<"send", { replica: number; bytes: Uint8Array }>;
/** {@core replication::Output::Close} */
export type Close = Kind<"close", { replica: number }>;
/** {@core replication::Output::TakeSnapshot} */
export type TakeSnapshot = Kind<"take_snapshot", { offset: number }>;
/**
 * Send the frozen data on the replica's connection, as {@link frameSnapshot} frames it, then call `snapshotSent`. Nothing else is to be
 * sent there meanwhile. `mark` is what stands around data whose length is not known ahead; `null` where its length goes before. {@members replication::Output::SendSnapshot}
 */
export type SendSnapshot = Kind<"send_snapshot", { replica: number; mark: string | null }>;

// ---- towards this server's primary

/** {@core replication::Output::Connect} */
export type Connect = Kind<"connect", { attempt: number; host: string; port: number }>;
/** {@core replication::Output::Disconnect} */
export type Disconnect = Kind<"disconnect", { attempt: number }>;
/** {@core replication::Output::SendToPrimary} */
export type SendToPrimary = Kind<"send_to_primary", { attempt: number; bytes: Uint8Array }>;
/** {@core replication::Output::SnapshotBegins} */
export type SnapshotBegins = Kind<"snapshot_begins", { size: number | null }>;
/** {@core replication::Output::SnapshotBytes} */
export type SnapshotBytes = Kind<"snapshot_bytes", { bytes: Uint8Array }>;
/** {@core replication::Output::LoadSnapshot} */
export type LoadSnapshot = Kind<"load_snapshot">;
/** {@core replication::Output::SnapshotAborted} */
export type SnapshotAborted = Kind<"snapshot_aborted">;
/** {@core replication::Output::Apply} */
export type Apply = Kind<"apply", { argv: readonly Word[]; offset: number }>;

// ---- towards clients and observers

/** {@core replication::Output::Waited} */
export type Waited = Kind<"waited", { client: number; replicas: number; timedOut: boolean }>;
/** {@core replication::Output::WaitBroken} */
export type WaitBroken = Kind<"wait_broken", { client: number }>;
/** {@core replication::Output::HistoryChanged} */
export type HistoryChanged = Kind<"history_changed", { history: History; cause: HistoryCause }>;
/** {@core replication::Output::LinkChanged} */
export type LinkChanged = Kind<"link_changed", { up: boolean }>;
/** {@core replication::Output::Trace} */
export type Traced = Kind<"trace", { trace: Trace }>;

/** {@core replication::Output} `kind` identifies the variant. */
export type Output =
  | Send
  | Close
  | TakeSnapshot
  | SendSnapshot
  | Connect
  | Disconnect
  | SendToPrimary
  | SnapshotBegins
  | SnapshotBytes
  | LoadSnapshot
  | SnapshotAborted
  | Apply
  | Waited
  | WaitBroken
  | HistoryChanged
  | LinkChanged
  | Traced;

/** {@core replication::FullReason} */
export type FullReason =
  | "requested"
  | "no_backlog"
  | Kind<"unknown_id", { id: string }>
  | Kind<"after_fork", { asked: number; upTo: number }>
  | Kind<"before_backlog", { asked: number; first: number }>
  | Kind<"after_backlog", { asked: number; next: number }>;

/** What of a replica's data nobody sends it again. */
export type Discarded = "nothing" | Kind<"tail", { after: number; bytes: number }> | Kind<"all", { bytes: number }>;

/** {@core replication::Resync} */
export type Resync = Kind<"partial", { from: number; bytes: number }> | Kind<"full", { reason: FullReason; discards: Discarded }>;

type Of<Event extends string, Fields = unknown> = { readonly event: Event } & Readonly<Fields>;

/** {@core replication::Trace} */
export type Trace =
  | Of<"backlog_created", { history: History }>
  | Of<"backlog_freed", { idleS: number; history: History }>
  | Of<"psync_decided", { replica: number; request: { readonly id: string | null; readonly offset: number }; resync: Resync }>
  | Of<"psync_refused", { replica: number; reason: string }>
  | Of<"snapshot_delayed", { replica: number; delayS: number }>
  | Of<"snapshot_shared" | "replica_online", { replica: number; offset: number }>
  | Of<"snapshot_queued", { replica: number }>
  | Of<"acknowledged", { replica: number; offset: number; behind: number }>
  | Of<"replica_timed_out", { replica: number; silentS: number }>
  | Of<"replica_overflowed", { replica: number; held: number }>
  | Of<"good_replicas_changed", { before: number; now: number; needed: number }>
  | Of<"refused", { refusal: "no_replicas" | "read_only" | "master_down"; good: number; needed: number }>
  | Of<"link_changed", { from: LinkState; to: LinkState }>
  | Of<"handshake_error_ignored", { state: LinkState; reply: string }>
  | Of<"attempt_failed", { attempt: number; reason: string }>
  | Of<"primary_timed_out", { silentS: number }>
  | Of<"history_renamed" | "promoted" | "demoted", { history: History }>
  | Of<"wait_started", { offset: number; replicas: number; acknowledged: number }>;
