/** What the cluster's map, plans and machines speak of. */

/** {@core cluster::Address} */
export interface Address {
  readonly host: string;
  readonly port: number;
}

/** Slots one after the other, both ends included. */
export interface Slots {
  readonly start: number;
  readonly end: number;
}

/** {@core cluster::NodeRole} */
export type NodeRole = "primary" | "replica";

/** {@core cluster::Health} `suspected` is `fail?`, and `failed` is `fail`. */
export type Health = "online" | "loading" | "suspected" | "failed";

/** {@core cluster::ClusterNode} Absent values are `null`. */
export interface ClusterNode {
  readonly id: string;
  readonly address: Address | null;
  readonly ip: string | null;
  readonly hostname: string | null;
  readonly zone: string | null;
  readonly tlsPort: number | null;
  readonly busPort: number | null;
  readonly role: NodeRole;
  readonly health: Health;
  readonly configEpoch: number | bigint | null;
  readonly replicationOffset: number | bigint | null;
  readonly myself: boolean;
  readonly linked: boolean | null;
}

/** {@core cluster::Shard} */
export interface Shard {
  readonly primary: number | null;
  readonly replicas: readonly number[];
}

/** {@core cluster::SlotRange} */
export interface SlotRange {
  readonly slots: Slots;
  readonly shard: number;
}

/** {@core cluster::OpenSlot} */
export interface OpenSlot {
  readonly slot: number;
  readonly way: "migrating" | "importing";
  readonly peer: string;
}

/** {@core cluster::Coverage} */
export interface Coverage {
  readonly assigned: number;
  readonly missing: readonly Slots[];
  readonly unserved: number;
}

/**
 * What a `MOVED` changed: nothing (`known`); a replica took over, with all slots of its shard (`failover`); the slot went to another shard
 * (`migrated`), to what was another's replica (`replica_left`) or to a node that was not known (`new_node`). `ignored`: there is no such
 * slot, or the map is full.
 */
export type Moved = "known" | "failover" | "migrated" | "replica_left" | "new_node" | "ignored";

/** {@core cluster::Change} */
export type Change =
  | {
      /** {@core cluster::Change::Slots} */
      readonly kind: "slots";
      readonly slots: Slots;
      /** {@core cluster::Change::Slots::from} */
      readonly from: string | null;
      /** {@core cluster::Change::Slots::to} */
      readonly to: string | null;
      readonly why: "failover" | "migration" | "assigned" | "unassigned";
    }
  | { readonly kind: "joined" | "left"; readonly node: string }
  | { readonly kind: "role"; readonly node: string; readonly role: NodeRole }
  | { readonly kind: "health"; readonly node: string; readonly health: Health }
  | { readonly kind: "address"; readonly node: string; readonly from: Address | null; readonly to: Address | null };

/**
 * What an error of the server means for the command that it answers. `moved`: the slot belongs to another node from now on, and the map is
 * out of date. `ask`: this command alone goes there, right behind `ASKING`. `try_again`, `cluster_down`, `master_down`, `loading`: the same
 * again, later. `read_only`: a write came to a replica. `cross_slot`: trying again is of no use.
 */
export type Redirect =
  | { readonly kind: "moved" | "ask"; readonly slot: number; readonly address: Address }
  | { readonly kind: "try_again" | "cluster_down" | "master_down" | "loading" | "read_only" | "cross_slot" };

/**
 * The same with what is given out to those who ask for it. `unblocked`: the node became a replica while the command waited there; nothing was taken, and
 * it can wait elsewhere. `redirect`: a replica of Valkey outside of clusters names its primary, to a client that said `CLIENT CAPA redirect`.
 */
export type AnyRedirect = Redirect | { readonly kind: "unblocked" } | { readonly kind: "redirect"; readonly address: Address };
