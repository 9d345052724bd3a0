/** What a sentinel and a discovery ask of their caller, and what they tell. */
import type { Failure, DiscoveryTrace, Trace } from "./trace.js";
import type { Address } from "./types.js";

/** A word of a command: text, or its bytes where they are not UTF-8. */
export type Word = string | Uint8Array;

/** {@core sentinel::Output::Connect} */
export interface Connect {
  /** The type of this output. */
  readonly kind: "connect";
  /** {@core} IDs are never reused. */
  readonly link: number;
  /** Where to: the IP address, or the name while there is none. */
  readonly host: string;
  readonly port: number;
  /** {@core kind} */
  readonly purpose: "command" | "pub_sub";
  /** {@core} */
  readonly instance: "master" | "replica" | "sentinel";
  /** The address of the instance. */
  readonly address: Address;
}

/** {@core sentinel::Output::Close} */
export interface Close {
  readonly kind: "close";
  readonly link: number;
}

/** {@core sentinel::Output::Send} `encodeCommand(...argv)` of `quorate/resp` returns its bytes. */
export interface Send {
  readonly kind: "send";
  readonly link: number;
  readonly argv: readonly Word[];
}

/** {@summary sentinel::Output::Persist} */
export interface Persist {
  readonly kind: "persist";
  readonly ticket: number;
  /** {@core} Pass them to a new `Sentinel` after a restart. `rewriteConfig` merges them into a configuration file. */
  readonly lines: readonly string[];
}

/** {@members sentinel::Output::Reply} A reply or a Pub/Sub message to send to a client. */
export interface ClientReply {
  readonly kind: "reply";
  readonly client: number;
  /** For its socket, in the protocol that it speaks. */
  readonly bytes: Uint8Array;
}

/** {@core sentinel::Output::CloseClient} */
export interface CloseClient {
  readonly kind: "close_client";
  readonly client: number;
}

/** {@core sentinel::Output::Event} */
export interface SentinelEvent {
  readonly kind: "event";
  /** {@core sentinel::Event::kind} It is also the channel's name. */
  readonly name: string;
  /** {@core sentinel::Event::message} */
  readonly message: string;
  /** {@core sentinel::Level} */
  readonly level: "debug" | "verbose" | "notice" | "warning";
  /** {@core sentinel::Event::master} */
  readonly master: string | null;
}

/** {@core sentinel::Output::RunScript} */
export interface RunScript {
  readonly kind: "run_script";
  readonly script: number;
  readonly path: string;
  readonly args: readonly string[];
}

/** {@core sentinel::Output::KillScript} */
export interface KillScript {
  readonly kind: "kill_script";
  readonly script: number;
}

/** {@core sentinel::Output::Resolve} */
export interface Resolve {
  readonly kind: "resolve";
  readonly host: string;
}

/** {@core sentinel::Output::Exit} */
export interface Exit {
  readonly kind: "exit";
  readonly code: number;
}

/** {@core sentinel::Output::Trace} */
export interface Traced {
  readonly kind: "trace";
  readonly trace: Trace;
}

/** {@core sentinel::Output} It comes from a {@link Sentinel}, and `kind` identifies the type. */
export type Output = Connect | Close | Send | Persist | ClientReply | CloseClient | SentinelEvent | RunScript | KillScript | Resolve | Exit | Traced;

/** {@core sentinel::discovery::Output::Connect} */
export interface DiscoveryConnect {
  readonly kind: "connect";
  readonly link: number;
  /** Where to: the IP address, or the name while there is none. `nat` is applied. */
  readonly host: string;
  readonly port: number;
  /**
   * {@core} `ask` queries a sentinel, and `listen` subscribes to one. `node` is a data server: complete the usual
   * handshake (`AUTH`, `HELLO`, `SELECT`) before calling `connected`.
   */
  readonly purpose: "ask" | "listen" | "node";
  /** The address of the sentinel or server, with `nat` applied. */
  readonly address: Address;
}

/** {@core sentinel::discovery::Output::Resolved} */
export interface Resolved {
  readonly kind: "resolved";
  readonly request: number;
  readonly link: number;
  readonly address: Address;
  readonly role: "primary" | "replica";
}

/** {@core sentinel::discovery::Output::Failed} */
export interface Failed {
  readonly kind: "failed";
  readonly request: number;
  readonly failure: Failure;
}

/** {@core sentinel::discovery::Output::Invalidate} */
export interface Invalidate {
  readonly kind: "invalidate";
  readonly link: number;
  /**
   * {@core} `primary_moved`: another server is the primary. `promoted`: this replica became the primary. `refused`: the
   * server sent an error that rules out its role.
   */
  readonly reason: "primary_moved" | "promoted" | "refused";
}

/** {@core sentinel::discovery::Output::PrimaryChanged} */
export interface PrimaryChanged {
  readonly kind: "primary_changed";
  readonly from: Address | null;
  readonly to: Address;
}

/** {@core sentinel::discovery::Output::Trace} */
export interface DiscoveryTraced {
  readonly kind: "trace";
  readonly trace: DiscoveryTrace;
}

/** {@core sentinel::discovery::Output} It comes from a {@link Discovery}, and `kind` identifies the type. */
export type DiscoveryOutput = DiscoveryConnect | Close | Send | Resolved | Failed | Invalidate | PrimaryChanged | DiscoveryTraced;

/** A connection that a discovery has handed out. */
export interface HandedOut {
  readonly link: number;
  readonly address: Address;
  readonly role: "primary" | "replica";
}
