/** The arithmetic of a failover. */
import { ArgumentError, describe } from "../error.js";
import { checkCount } from "../instance.js";
import { call, shown } from "./call.js";
import { sentinelError } from "./error.js";
import { raw } from "./wasm.js";

const MAX_COUNT = 0xffff_ffff;

/** {@core sentinel::Quorum} */
export interface Quorum {
  readonly known: number;
  readonly available: number;
  readonly quorum: number;
  readonly majority: number;
  readonly votesNeeded: number;
  readonly canMarkDown: boolean;
  readonly canElect: boolean;
  readonly toleratedFailures: number;
}

/**
 * {@summary sentinel::check_quorum}
 *
 * @throws {SentinelError} `invalid_config` if `known` or `quorum` is 0, or if `available` exceeds `known`.
 */
export function checkQuorum(counts: Pick<Quorum, "known" | "available" | "quorum">): Quorum;
export function checkQuorum(known: number, available: number, quorum: number): Quorum;
export function checkQuorum(first: unknown, second?: number, third?: number): Quorum {
  const counts = typeof first === "number" ? { known: first, available: second, quorum: third } : first;
  const { known, available, quorum } = Object(counts) as Record<string, unknown>;
  if (known === undefined || available === undefined || quorum === undefined) {
    const found = typeof first === "object" && first ? `{ ${Object.keys(first).join(", ")} }` : describe(first);
    throw new ArgumentError(`expected checkQuorum({ known, available, quorum }), found ${found}`);
  }
  checkCount(known, "known", MAX_COUNT);
  checkCount(available, "available", MAX_COUNT);
  checkCount(quorum, "quorum", MAX_COUNT);
  call(() => raw.sentinel_check_quorum(known, available, quorum), sentinelError);
  return shown(() => undefined);
}
