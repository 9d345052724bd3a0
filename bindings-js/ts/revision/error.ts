/** What etcd, or a store in its place, refuses, and why. */
import { QuorateError } from "../error.js";
import type { Refusal } from "../call.js";

/**
 * A store refused a request, or text or bytes cannot be read. Nothing changed. The message is etcd's own.
 *
 * `code` is one of `empty_key`, `key_not_found`, `value_provided`, `lease_provided`, `too_many_ops`, `duplicate_key`,
 * `invalid_sort_option`, `compacted`, `future_revision`, `lease_not_found`, `lease_exists`, `lease_ttl_too_large`; `invalid_message`,
 * `invalid_snapshot`, `invalid_state`; `no_lease`, `no_session`.
 *
 * What servers alone say, and clients give up for: `no_space`, `request_too_large`, `too_many_requests`, `permission_denied`, `user_empty`,
 * `auth_failed`, `auth_not_enabled`, `invalid_auth_token`, `auth_old_revision`, `not_primary`, `no_leader`, `leader_changed`,
 * `proposal_dropped`, `server_stopped`, `timeout`, `timeout_due_to_leader_fail`, `timeout_due_to_connection_lost`,
 * `timeout_wait_applied_index`, `unhealthy_cluster`, `corrupt_cluster`, `not_supported_for_learner`; and `server` for what is none of these.
 *
 * From the client of a cluster: `unreachable`, `connection_rejected`, `invalid_response`, `closed`, `invalid_argument`, `key_without_lease`,
 * `stale_token` and `unknown_outcome`. After the last, a write may have been applied. If etcd has answered it with an error, such as `no_space`,
 * that is the `cause`.
 */
export class RevisionError extends QuorateError {
  /** The number that gRPC has for it, if etcd would say it. */
  declare readonly grpcCode: number | undefined;
  /** With the code `id_not_due`: after how many milliseconds to ask again. */
  declare readonly waitMs?: number;
  /** For a watch that fails with `compacted`: the oldest revision that etcd still has. */
  declare readonly compactRevision?: number;
}

/** {@core revision::client::StaleToken} `code` is `stale_token`. */
export class StaleTokenError extends RevisionError {
  declare readonly token: number;
  declare readonly greatest: number;
}

// The names are said as text, so that they survive a minifier.
for (const [type, name] of [
  [RevisionError, "RevisionError"],
  [StaleTokenError, "StaleTokenError"],
] as const) {
  Object.defineProperty(type.prototype, "name", { value: name, configurable: true, writable: true });
}

export function revisionError({ code, message, details }: Refusal): QuorateError {
  if (Array.isArray(details)) return Object.assign(new StaleTokenError(code, message), { token: details[0], greatest: details[1] });
  const error = Object.assign(new RevisionError(code, message), details);
  if (error.cause) {
    const { code: causeCode, message: causeMessage, grpcCode } = error.cause as RevisionError;
    error.cause = Object.assign(new RevisionError(causeCode, causeMessage), { grpcCode });
  }
  return error;
}
