/** Why a command has no reply, or is not taken. */
import type { Refusal } from "../call.js";
import { QuorateError } from "../error.js";

/**
 * A command has no reply, or is not taken.
 *
 * `code` is one of `unreachable`, `refused` (the server does not take who connects), `timed_out`, `unknown_outcome` (the connection was lost behind a
 * write), `protocol_error`, `changes_connection` (the message names what is right instead), `full`, `session_lost`, `unknown_session`, `invalid_url`,
 * `unknown_link`, `unknown_request`, `invalid_argument`, `closed`. Sentinels add `no_such_master`, `no_sentinel_answers` and their like, a cluster
 * those of `ClusterError`. {@members client::Error}
 */
export class ClientError extends QuorateError {
  /** Whether the command may have been carried out all the same. If not, it can be given again without harm. */
  readonly mayBeDone: boolean;

  constructor(code: string, message: string, mayBeDone = false, options?: ErrorOptions) {
    super(code, message, options);
    this.mayBeDone = mayBeDone;
  }
}
Object.defineProperty(ClientError.prototype, "name", { value: "ClientError", configurable: true, writable: true });

/** @internal The text of the underlying cause of each failure of a request or a subscription. */
export const causeTexts = /* @__PURE__ */ new WeakMap<Error, string>();

/** @internal Returns the error, after recording the text of its cause. */
export function causedBy(error: ClientError, text: string): ClientError {
  if (text !== "") causeTexts.set(error, text);
  return error;
}

export function clientError({ code, message }: Refusal): ClientError {
  return new ClientError(code, message);
}
