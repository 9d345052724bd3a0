import { QuorateError } from "../error.js";

/**
 * Why a world refused something. It is as it was, but for `refused`, which is part of the run.
 *
 * `code` is one of `unknown_setting`, `invalid_value`, `invalid_config`, `unknown_rule`, `broken_rules_absent`, `unknown_node`,
 * `unknown_client`, `node_down`, `node_up`, `client_busy`, `no_such_message`, `refused`, `cannot_start`, `invalid_script`,
 * `invalid_question`, `no_such_moment`.
 */
export class SimError extends QuorateError {
  /** The number of the machine or client that the error is about, if it is about one. */
  declare readonly subject?: number;
  /** The number of the line, if a script cannot be read. */
  declare readonly line?: number;
  /** The message without that line's number. */
  declare readonly reason?: string;
}

// The name is said as text, so that it survives a minifier.
Object.defineProperty(SimError.prototype, "name", { value: "SimError", configurable: true, writable: true });
