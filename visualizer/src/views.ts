/** The views, and what loads each: nobody loads what they do not look at. */
import type { Kind } from "quorate/sim/slim";
import type { KindOfWorld } from "./kinds/kind.js";

/** The lessons that a beginner takes, in order. */
export const PATH = [
  "raft/r00-why-consensus",
  "raft/r01-first-election",
  "raft/r05-replicate-and-commit",
  "raft/r04-even-and-odd",
  "sentinel/s00-replication",
  "sentinel/s00-sentinels",
  "sentinel/s01-clean-failover",
  "sentinel/s04-split-brain-lost-writes",
  "sentinel/s05-split-brain-bounded",
  "cluster/c01-key-to-slot",
  "cluster/c04-master-fails",
  "revision/e01-revisions",
  "revision/e02-watch-resumes",
  "revision/e04-five-consumers",
] as const;

/** In the order in which they are offered. */
export const VIEWS = ["raft", "sentinel", "cluster", "revision", "resp"] as const;
export type ViewName = (typeof VIEWS)[number];

/** Those that show a world. */
const KINDS: Record<Kind, () => Promise<KindOfWorld>> = {
  raft: async () => (await import("./kinds/raft.js")).raft,
  sentinel: async () => (await import("./kinds/sentinel.js")).sentinel,
  cluster: async () => (await import("./kinds/cluster.js")).cluster,
  revision: async () => (await import("./kinds/revision.js")).revision,
};

/** @throws {Error} for a name that no kind of world has. */
export function loadKind(name: string): Promise<KindOfWorld> {
  if (!Object.hasOwn(KINDS, name)) throw new Error(`a script's first line must be one of ${Object.keys(KINDS).join(", ")}; found "${name.slice(0, 40)}"`);
  return KINDS[name as Kind]();
}
