/** What the cluster's functions and machines refuse, and why. */
import type { Refusal } from "../call.js";
import { ProtocolError, QuorateError } from "../error.js";
import { ReplyError } from "../resp/value.js";
import { raw } from "./wasm.js";

/** {@core cluster::PartFailure} */
export interface PartFailure {
  readonly part: number;
  readonly error: ReplyError | undefined;
}

/**
 * Why an answer is no map, a command cannot be sent or has no reply, or there is no plan. What was asked is as it was before.
 *
 * `code` is one of `refused`, `unexpected_answer`, `slot_claimed_twice`, `too_many_nodes` for answers about the cluster;
 * `unknown_command`, `wrong_arity`, `invalid_arguments`, `cross_slot`, `slot_unserved`, `no_nodes` for commands; `wrong_reply_count`,
 * `parts_failed`, `unexpected_reply` for replies; `no_seeds`, `too_many_redirects`, `too_many_retries`, `unknown_outcome`, `timed_out`,
 * `changes_connection` (its message names what is right instead), `unknown_request`, `unknown_send`, `unknown_slot`, `invalid_config`, `invalid_state` for a router; `no_views`, `views_tied`, `views_too_rare` for a choice of views; and
 * `too_few_primaries`, `node_twice`, `no_such_primary`, `to_itself`, `slot_unassigned`, `no_slots`, `invalid_weight` for plans of an
 * administrator.
 */
export class ClusterError extends QuorateError {
  /** With `cross_slot`: two slots that its keys have. With `slot_unserved`: which one. */
  declare readonly slots?: readonly number[];
  /** With `parts_failed`: which parts failed, and with what. What the others did is done. */
  declare readonly failed?: readonly PartFailure[];
  /** With `too_many_retries`: what was answered last, if somebody answered. */
  declare readonly last?: ReplyError;
}
Object.defineProperty(ClusterError.prototype, "name", { value: "ClusterError", configurable: true, writable: true });

interface Details {
  slots?: number[];
  failed?: { part: number; error: string | null }[];
  last?: string | null;
}

export function clusterError({ code, message, details }: Refusal): QuorateError {
  // Only bytes have places, and only there something else is expected.
  const expected = raw.error_expected();
  return expected === "" ? errorOf(code, message, details) : new ProtocolError(code, message, raw.error_offset(), expected, raw.error_found());
}

/** An error of its parts. Errors of servers come as their text. */
export function errorOf(code: string, message: string, details: Details = {}): ClusterError {
  const said = (text: string | null | undefined): ReplyError | undefined => (typeof text === "string" ? new ReplyError(text) : undefined);
  const { slots, failed, last } = details;
  return Object.assign(
    new ClusterError(code, message),
    slots && { slots },
    failed && { failed: failed.map(({ part, error }) => ({ part, error: said(error) })) },
    typeof last === "string" && { last: said(last) },
  );
}
