/** What goes into a sentinel and into a discovery. */

/** Where an instance is, as it may be given. */
export interface AddressInit {
  /** An IP address, or a name where names are resolved. */
  readonly host: string;
  /** Its IP address. Default: the host, if it is one. */
  readonly ip?: string | undefined;
  /** From 0 to 65,535. */
  readonly port: number;
}

/** {@core sentinel::Address} */
export interface Address {
  readonly host: string;
  readonly ip: string;
  readonly port: number;
}

/** {@core sentinel::Config} The sentinel's constructor throws a `SentinelError` for an invalid one. */
export interface Config {
  readonly id: string;
  /** {@core} From 0 to 2^64 - 1. */
  readonly seed: number | bigint;
  readonly ip?: string | undefined;
  readonly port?: number | undefined;
  /**
   * {@core}
   *
   * `compat` follows real sentinels, including their known races. With `strict`, there is at most one leader and one
   * new master per master and epoch, if all sentinels use it.
   */
  readonly profile?: "compat" | "strict" | undefined;
  /** {@core} Default none. */
  readonly masters?: Iterable<MasterConfig> | undefined;
  readonly announceIp?: string | null | undefined;
  readonly announcePort?: number | null | undefined;
  readonly resolveHostnames?: boolean | undefined;
  readonly announceHostnames?: boolean | undefined;
  readonly requirepass?: string | null | undefined;
  readonly sentinelUser?: string | null | undefined;
  readonly sentinelPass?: string | null | undefined;
  readonly denyScriptsReconfig?: boolean | undefined;
  readonly timing?: Timing | undefined;
  readonly trace?: boolean | undefined;
  readonly maxInstances?: number | undefined;
}

/** {@core sentinel::MasterConfig} */
export interface MasterConfig {
  readonly name: string;
  readonly host: string;
  readonly port: number;
  readonly quorum: number;
  readonly downAfter?: number | undefined;
  readonly failoverTimeout?: number | undefined;
  readonly parallelSyncs?: number | undefined;
  readonly masterRebootDownAfter?: number | undefined;
  readonly authUser?: string | null | undefined;
  readonly authPass?: string | null | undefined;
  readonly notificationScript?: string | null | undefined;
  readonly clientReconfigScript?: string | null | undefined;
  /** The commands that are renamed on the master and its replicas: the new name by original name (`rename-command`). */
  readonly renamedCommands?: { readonly [command: string]: string } | undefined;
}

/** {@core sentinel::Timing} Each value is at least 1. */
export interface Timing {
  readonly ping?: number | undefined;
  readonly info?: number | undefined;
  readonly ask?: number | undefined;
  readonly publish?: number | undefined;
  readonly defaultDownAfter?: number | undefined;
  readonly defaultFailoverTimeout?: number | undefined;
  readonly tiltTrigger?: number | undefined;
  readonly tiltPeriod?: number | undefined;
  readonly slaveReconfTimeout?: number | undefined;
  readonly minLinkReconnect?: number | undefined;
  readonly electionTimeout?: number | undefined;
  readonly scriptMaxRuntime?: number | undefined;
  readonly scriptRetryDelay?: number | undefined;
}

/** {@core sentinel::ScriptExit} A `code` of 0 is success, and 1 requests a retry. */
export type ScriptExit = { readonly code: number } | { readonly signal: number } | "not_started";

/**
 * {@core sentinel::discovery::ReadPreference} `replica_or_primary` falls back to the primary if no replica is
 * available, and `any` chooses among all servers by weight.
 */
export type ReadPreference = "primary" | "replica" | "replica_or_primary" | "any";
export const READ_PREFERENCES: readonly ReadPreference[] = ["primary", "replica", "replica_or_primary", "any"];

/**
 * {@core sentinel::discovery::Config} The discovery's constructor throws a `SentinelError` for an invalid one.
 * Addresses are the announced ones.
 */
export interface DiscoveryConfig {
  readonly name: string;
  readonly sentinels: Iterable<AddressInit>;
  readonly sentinelTimeoutMs?: number | undefined;
  readonly nodeTimeoutMs?: number | undefined;
  /** How long a request is tried before it fails. Default 10,000; 0 is one round of all sentinels, `null` never gives up. */
  readonly giveUpAfterMs?: number | null | undefined;
  readonly backoffMs?: number | undefined;
  readonly maxBackoffMs?: number | undefined;
  /** How often it is asked whether the primary still is one, while connections to it are open. Default 10,000; `null` is never. */
  readonly checkEveryMs?: number | null | undefined;
  readonly listeners?: number | undefined;
  readonly minOtherSentinels?: number | undefined;
  readonly learnSentinels?: boolean | undefined;
  readonly maxSentinels?: number | undefined;
  readonly maxRequests?: number | undefined;
  /** {@core} `last_resort` uses such a replica only if no other is available, and `never` never does. */
  readonly stale?: "last_resort" | "never" | undefined;
  readonly nat?: Iterable<readonly [AddressInit, AddressInit]> | undefined;
  readonly weights?: Iterable<readonly [AddressInit, number]> | undefined;
  /** {@core} From 0 to 2^64 - 1. Default 0. */
  readonly seed?: number | bigint | undefined;
  readonly trace?: boolean | undefined;
}
