/*
 * etcd's multi-version key-value store and its client recipes.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * A local cache of a range of etcd's keys.
 *     quorate_revision_cache_new - Creates a watch cache, and writes it to `client`: a local copy of `key`, or of the
 *         keys up to but excluding `range_end` if `range_end_len` is not 0.
 *     quorate_revision_cache_refresh - Catches up with etcd's current revision, even if the cached keys have not
 *         changed.
 *     quorate_revision_cache_range - Reads a range from the cache's local copy.
 *     quorate_revision_cache_as_of - Writes the revision of the cache's copy to `revision`, and the time in
 *         milliseconds at which it was last known to be current to `heard_ms`.
 *     quorate_revision_cache_watch - Creates a local watch on the cache's copy, like quorate_revision_watch.
 *     quorate_revision_cache_close_stream - Closes a local watch stream of the cache, and removes its watches.
 *     quorate_revision_cache_poll_watches - Writes the next response for the cache's local watches to `output`, or
 *         returns QUORATE_NOTHING if there is none.
 *
 * etcd client recipes: sessions, locks, elections, transactions and resumable watches.
 *     quorate_revision_client_answer - Passes the response to the QUORATE_REVISION_CALL with this `id`: the `len`
 *         bytes of JSON at `data`, whatever the HTTP status was.
 *     quorate_revision_client_watched - Passes one JSON line, of `len` bytes, from the stream of the latest
 *         QUORATE_REVISION_WATCH.
 *     quorate_revision_client_watch_lost - Call this when the watch stream breaks or cannot be opened.
 *     quorate_revision_client_session_ended - Call this when the session of a lock or a candidate has ended, or may
 *         have.
 *     quorate_revision_client_tick - Advances the clock to `now`, in milliseconds, and handles the timers that are
 *         due.
 *     quorate_revision_client_next_tick - Writes the time in milliseconds at which quorate_revision_client_tick is
 *         next due to `now`.
 *     quorate_revision_client_poll - Writes the next output to `output`, which invalidates the views of the previous
 *         one.
 *     quorate_revision_session_new - Creates a session, and writes it to `client`: a lease that is kept alive, with
 *         three keep-alives per TTL.
 *     quorate_revision_session_start - Requests a lease, unless the session has one or is requesting one.
 *     quorate_revision_session_close - Closes the session: revokes its lease, which deletes all keys attached to it.
 *     quorate_revision_session_valid_until_ms - Returns the time in milliseconds until which the holder may rely on
 *         the lease.
 *     quorate_revision_mutex_new - Creates a lock whose name is the `len` bytes at `name`, and writes it to `client`.
 *     quorate_revision_mutex_of_session - Converts the session `client` into a lock whose name is the `len` bytes at
 *         `name`.
 *     quorate_revision_client_set_patience - Sets the watch idle timeout of a lock, candidate or observer, in
 *         milliseconds.
 *     quorate_revision_client_needs_token - Returns whether the last request was rejected for a missing or invalid
 *         auth token.
 *     quorate_revision_mutex_lock - Acquires the lock, waiting if another session holds it.
 *     quorate_revision_mutex_try_lock - Acquires the lock if it is free.
 *     quorate_revision_mutex_unlock - Releases the lock, or stops waiting for it.
 *     quorate_revision_election_new - Creates a candidate in the election whose name is the `len` bytes at `name`,
 *         and writes it to `client`.
 *     quorate_revision_election_of_session - Converts the session `client` into a candidate in the election whose
 *         name is the `len` bytes at `name`.
 *     quorate_revision_election_campaign - Joins the election with a value.
 *     quorate_revision_election_proclaim - Updates the leader's value without a new election.
 *     quorate_revision_election_resign - Gives up leadership, or withdraws the candidacy.
 *     quorate_revision_client_guard - Writes to `guard` a transaction comparison that holds only while this client
 *         holds its lock or is the leader.
 *     quorate_revision_observer_new - Creates an observer of the election whose name is the `len` bytes at `name`,
 *         and writes it to `client`.
 *     quorate_revision_stm_new - Creates an optimistic transaction (software transactional memory), and writes it to
 *         `client`.
 *     quorate_revision_stm_read - Reads a key into `value`: this transaction's own write if there is one, and
 *         otherwise the value from the store.
 *     quorate_revision_stm_write - Buffers a put until the commit.
 *     quorate_revision_stm_delete - Buffers the deletion of a key until the commit.
 *     quorate_revision_stm_commit - Commits the buffered writes, unless the isolation level detects a conflict.
 *     quorate_revision_tracker_new - Creates a watch tracker, and writes it to `client`: a watch that survives lost
 *         connections without missing, repeating or splitting a revision.
 *     quorate_revision_tracker_revision - Returns the revision up to which all changes have been reported, or -1
 *         before the first listing.
 *     quorate_revision_election_resume - Creates a candidate that resumes its leadership of the election `name` after
 *         a restart, and writes it to `client`.
 *     quorate_revision_fence_admit - Checks a lock holder's fencing token against `greatest`, the highest token
 *         admitted so far, and updates `greatest`.
 *     quorate_revision_stm_read_range - Reads the keys from `key` up to but excluding `range_end`, including this
 *         transaction's own writes.
 *     quorate_revision_stm_delete_range - Buffers the deletion of a range until the commit.
 *
 * The client of an etcd cluster, over the JSON gateway.
 *     quorate_revision_cluster_config_init - Writes the default settings, without endpoints, to `config`.
 *     quorate_revision_cluster_new - Creates a cluster client, and writes it to `cluster`.
 *     quorate_revision_cluster_login - Changes the NUL-terminated password for all later logins.
 *     quorate_revision_cluster_call - Starts a request to the NUL-terminated gateway `path`, with the `len` bytes of
 *         JSON at `body`.
 *     quorate_revision_cluster_start - Runs a copy of `recipe` until quorate_revision_cluster_cancel, and writes its
 *         ID to `id`.
 *     quorate_revision_cluster_recipe - Writes a copy of the running recipe `id` to `recipe`, for example to get a
 *         lock's guard.
 *     quorate_revision_cluster_update - Replaces the running recipe `id` by a copy of `recipe`.
 *     quorate_revision_cluster_next_event - Writes the next event of the recipe `id` to `event`, which invalidates
 *         the views of the previous one.
 *     quorate_revision_cluster_is_held - Returns whether a recipe holds its lease, lock, leadership or worker number
 *         at `now`, in milliseconds.
 *     quorate_revision_cluster_cancel - Cancels the call or stops the recipe `id`.
 *     quorate_revision_cluster_close - Cancels all operations, and refuses new ones.
 *     quorate_revision_cluster_received - Passes `len` bytes of the response body of the exchange `id`, split at any
 *         point.
 *     quorate_revision_cluster_ended - Call this when the response of the exchange `id` is complete.
 *     quorate_revision_cluster_failed - Call this when the exchange `id` fails.
 *     quorate_revision_cluster_tick - Advances the clock to `now`, in milliseconds, and handles the timers that are
 *         due.
 *     quorate_revision_cluster_next_tick - Writes the time in milliseconds at which quorate_revision_cluster_tick is
 *         next due to `now`.
 *     quorate_revision_cluster_poll - Writes the next output to `output`, which invalidates the views of the previous
 *         one.
 *
 * A server for etcd's JSON gateway, which serves a store or proxies a cluster.
 *     quorate_revision_gateway_of_store - Creates a gateway that serves a copy of `store` as a single-member cluster,
 *         and writes it to `gateway`.
 *     quorate_revision_gateway_of_proxy_at - Creates a gateway that forwards requests to the `members` NUL-terminated
 *         URLs at `member_urls`, and writes it to `gateway`.
 *     quorate_revision_gateway_allow - Lets later connections to a proxy come from the NUL-terminated origin `name`,
 *         such as "https://app.example", or name that host, such as "etcd-proxy".
 *     quorate_revision_gateway_accept - Call this when a client connects.
 *     quorate_revision_gateway_connected - Call this when a connection to a member is established.
 *     quorate_revision_gateway_received - Handles bytes read from a connection, split at any point.
 *     quorate_revision_gateway_closed - Call this when a connection closes or cannot be established.
 *     quorate_revision_gateway_tick - Advances the clock to `now`, in milliseconds of any monotonic clock, and
 *         handles the timers that are due.
 *     quorate_revision_gateway_next_tick - Writes the time in milliseconds at which quorate_revision_gateway_tick is
 *         next due to `now`.
 *     quorate_revision_gateway_poll - Writes the next output to `output`, which invalidates the data of the previous
 *         one.
 *
 * Snowflake IDs, and worker numbers leased from etcd.
 *     quorate_revision_snowflake_new - Creates an ID generator for the worker number `worker`, and writes it to
 *         `ids`.
 *     quorate_revision_snowflake_next_id - Writes the next ID to `id`.
 *     quorate_revision_snowflake_last_ms - Returns the timestamp of the last ID, as Unix time in milliseconds.
 *     quorate_revision_worker_new - Creates a Snowflake ID generator that leases the lowest free worker number from
 *         etcd, and writes it to `client`.
 *     quorate_revision_worker_claim - Claims a worker number, unless the worker has one or is claiming one.
 *     quorate_revision_worker_release - Releases the worker number and its unused timestamps, so that the next holder
 *         need not wait.
 *     quorate_revision_worker_number - Writes the worker number to `number`.
 *     quorate_revision_worker_next_id - Writes the worker's next ID to `id`, like quorate_revision_snowflake_next_id.
 *
 * Namespaces, users and roles for JSON gateway requests.
 *     quorate_revision_namespace_request - Adds `prefix` to the keys in the JSON `body` of a gateway request to the
 *         NUL-terminated `path`, and appends the new body to `buffer`.
 *     quorate_revision_namespace_response - Removes `prefix` from the keys in the JSON `body` of a gateway response
 *         from the NUL-terminated `path`, and appends the new body to `buffer`.
 *     quorate_revision_auth_new - Creates an instance with no users and the role "root", and writes it to `auth`.
 *     quorate_revision_auth_add_user - Adds a user without roles.
 *     quorate_revision_auth_delete_user - Removes a user.
 *     quorate_revision_auth_add_role - Adds a role without permissions.
 *     quorate_revision_auth_delete_role - Removes a role, and revokes it from all users.
 *     quorate_revision_auth_grant_role - Grants a role to a user.
 *     quorate_revision_auth_revoke_role - Revokes a role from a user.
 *     quorate_revision_auth_grant_permission - Grants a role access to `key`, or to the keys up to but excluding
 *         `range_end` if `range_end_len` is not 0.
 *     quorate_revision_auth_revoke_permission - Revokes a role's permission for exactly this range of keys.
 *     quorate_revision_auth_check - Checks that `user` may send the JSON `body` to the NUL-terminated gateway `path`.
 *
 * The key-value store.
 *     quorate_revision_config_init - Fills `config` with the default settings.
 *     quorate_revision_store_new - Creates an empty store at revision 1, and writes it to `store`.
 *     quorate_revision_store_snapshot - Serializes the replicated state: keys with their history, revisions and
 *         leases.
 *     quorate_revision_store_restore - Replaces the store's contents with a snapshot.
 *     quorate_revision_put - Writes a key, and attaches it to the lease with the ID `lease`, or to none if that is 0.
 *     quorate_revision_get - Reads a key at `revision`, or at the current revision if that is 0, into `kv`.
 *     quorate_revision_range - Reads the keys from `key` up to but excluding `range_end` at `revision`, or at the
 *         current revision if that is 0.
 *     quorate_revision_delete - Deletes `key`, or the keys from `key` up to but excluding `range_end` if
 *         `range_end_len` is not 0.
 *     quorate_revision_compact - Compacts the history, so that revisions before `revision` can no longer be read or
 *         watched.
 *     quorate_revision_lease_grant - Grants a lease for `ttl` seconds.
 *     quorate_revision_lease_revoke - Revokes a lease, and deletes its keys in one revision.
 *     quorate_revision_lease_keep_alive - Renews the lease `id` at the time `now`, in milliseconds.
 *     quorate_revision_serve - Handles a POST of the `len` bytes at `data` to the NUL-terminated `path`, as etcd's
 *         JSON gateway does.
 *     quorate_revision_serve_watch - Handles a client's JSON message on the /v3/watch stream with the ID `stream`: a
 *         create_request, cancel_request or progress_request.
 *     quorate_revision_watch - Creates a watch on a stream.
 *     quorate_revision_pause_stream - Pauses a stream, for backpressure.
 *     quorate_revision_resume_stream - Resumes a paused stream.
 *     quorate_revision_close_stream - Closes a stream: removes its watches and drops its pending outputs.
 *     quorate_revision_store_poll - Writes the next output to `output`, which invalidates the views of the previous
 *         one.
 *     quorate_revision_store_tick - Advances the clock to `now`, in milliseconds.
 *     quorate_revision_store_next_tick - Writes the time in milliseconds at which quorate_revision_store_tick is next
 *         due to `at`.
 *     quorate_revision_set_primary - Sets whether this store is the primary, which tracks lease expiry.
 *     quorate_revision_set_term - Sets the Raft term that response headers report.
 *     quorate_revision_of - Writes the store's current revision to `revision`, and the revision of its last
 *         compaction to `compacted`, or -1 if there was none.
 *     quorate_revision_prefix_end - Appends to `buffer` the range end that selects all keys starting with the `len`
 *         bytes at `data`.
 *     quorate_revision_next_lease_checkpoint - Takes the next lease checkpoint for the primary to propose: writes a
 *         lease ID to `lease`, and its remaining TTL in seconds to `remaining_s`.
 *     quorate_revision_checkpoint_lease - Applies a lease checkpoint from the Raft log.
 *
 * Lifecycle functions of quorate_revision_client.
 *     quorate_revision_client_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_revision_client_clone - Returns an independent copy of `handle` in the same state, or NULL if `handle`
 *         is NULL or invalid.
 *     quorate_revision_client_state - Appends the saved state of `handle` to `buffer`, including any outputs that
 *         have not been polled.
 *     quorate_revision_client_from_state - Restores a saved state from the `len` bytes at `data`, and writes the new
 *         handle to `handle`.
 *     quorate_revision_client_state_hash - Returns a hash of the state of `handle`, which is the same on every
 *         platform and in every language.
 *     quorate_revision_client_error_code - Returns the status of the last input that `handle` rejected, or QUORATE_OK
 *         if there was none.
 *     quorate_revision_client_error - Writes the message of the last input that `handle` rejected to `buf`: at most
 *         `cap` bytes, NUL-terminated.
 *
 * Lifecycle functions of quorate_revision_cluster.
 *     quorate_revision_cluster_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_revision_cluster_error_code - Returns the status of the last input that `handle` rejected, or
 *         QUORATE_OK if there was none.
 *     quorate_revision_cluster_error - Writes the message of the last input that `handle` rejected to `buf`: at most
 *         `cap` bytes, NUL-terminated.
 *
 * Lifecycle functions of quorate_revision_gateway.
 *     quorate_revision_gateway_free - Frees `handle`, which invalidates every view that it returned.
 *
 * Lifecycle functions of quorate_revision_snowflake.
 *     quorate_revision_snowflake_free - Frees `handle`, which invalidates every view that it returned.
 *
 * Lifecycle functions of quorate_revision_auth.
 *     quorate_revision_auth_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_revision_auth_state - Appends the saved state of `handle` to `buffer`, including any outputs that have
 *         not been polled.
 *     quorate_revision_auth_from_state - Restores a saved state from the `len` bytes at `data`, and writes the new
 *         handle to `handle`.
 *
 * Lifecycle functions of quorate_revision_store.
 *     quorate_revision_store_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_revision_store_clone - Returns an independent copy of `handle` in the same state, or NULL if `handle`
 *         is NULL or invalid.
 *     quorate_revision_store_state - Appends the saved state of `handle` to `buffer`, including any outputs that have
 *         not been polled.
 *     quorate_revision_store_from_state - Restores a saved state from the `len` bytes at `data`, and writes the new
 *         handle to `handle`.
 *     quorate_revision_store_state_hash - Returns a hash of the state of `handle`, which is the same on every
 *         platform and in every language.
 *     quorate_revision_store_error_code - Returns the status of the last input that `handle` rejected, or QUORATE_OK
 *         if there was none.
 *     quorate_revision_store_error - Writes the message of the last input that `handle` rejected to `buf`: at most
 *         `cap` bytes, NUL-terminated.
 */

#ifndef QUORATE_REVISION_H
#define QUORATE_REVISION_H

#include "common.h"
/**
 * An HTTP exchange failed at an unknown stage, or after connecting. The member may have received the request.
 */
#define QUORATE_REVISION_HTTP_LOST 0

/**
 * An HTTP exchange failed because no connection was established, so no byte of the request was sent.
 */
#define QUORATE_REVISION_HTTP_NOT_SENT 1

/**
 * An HTTP exchange failed because one side rejected the other's certificate or protocol in the TLS handshake.
 */
#define QUORATE_REVISION_HTTP_REJECTED 2

/**
 * The kind of a quorate_revision_store_output.
 */
typedef enum quorate_revision_store_output_kind {
    /**
     * An output of a newer library that this header does not know. Ignore it.
     */
    QUORATE_REVISION_STORE_UNLISTED = 0,
    /**
     * Send a watch response on the stream `stream`.
     */
    QUORATE_REVISION_NEWS = 1,
    /**
     * A lease has expired. Revoke it, through the Raft log if the store is replicated. This output repeats until the
     * lease is revoked. `lease` is its ID.
     */
    QUORATE_REVISION_LEASE_ENDED = 2,
} quorate_revision_store_output_kind;

/**
 * The kind of a quorate_revision_client_output. QUORATE_REVISION_CALL, QUORATE_REVISION_WATCH,
 * QUORATE_REVISION_REQUEST_PROGRESS and QUORATE_REVISION_END_WATCH are IO for the caller. They and
 * QUORATE_REVISION_FAILED are common to all recipes. The others are events of specific recipes.
 */
typedef enum quorate_revision_client_output_kind {
    /**
     * An output of a newer library that this header does not know. Ignore it.
     */
    QUORATE_REVISION_CLIENT_UNLISTED = 0,
    /**
     * POST `body` to `path` on etcd's gateway, and pass the response body and `id` to quorate_revision_client_answer.
     */
    QUORATE_REVISION_CALL = 1,
    /**
     * Create a watch on a new stream, replacing the previous stream: POST `body` to `path`. Pass each response line to
     * quorate_revision_client_watched, and call quorate_revision_client_watch_lost if the stream breaks.
     *
     * `message` is an HTTP header line, without its line break, to send with the request. Without it, a member that
     * has lost its leader keeps the stream open and sends nothing.
     */
    QUORATE_REVISION_WATCH = 2,
    /**
     * Send a progress request on the watch stream. If that is not possible, skip it: the watch is created again when
     * no response arrives.
     */
    QUORATE_REVISION_REQUEST_PROGRESS = 3,
    /**
     * Close the watch stream.
     */
    QUORATE_REVISION_END_WATCH = 4,
    /**
     * The client has failed. It holds nothing, waits for nothing, and may be started again. `status` and `message`
     * give the reason.
     */
    QUORATE_REVISION_FAILED = 5,
    /**
     * A session has obtained its lease, whose ID is `lease`.
     */
    QUORATE_REVISION_STARTED = 6,
    /**
     * A session has ended because the application closed it. Immediately stop all work that depends on its lease.
     */
    QUORATE_REVISION_CLOSED = 7,
    /**
     * A session has ended because the server reported that its lease no longer exists. Immediately stop all work that
     * depends on the lease.
     */
    QUORATE_REVISION_EXPIRED = 8,
    /**
     * A session has ended because no keep-alive was acknowledged in time, so its lease may have expired. Immediately
     * stop all work that depends on the lease.
     */
    QUORATE_REVISION_UNSURE = 9,
    /**
     * A lock has been acquired, or a worker has obtained its number, as of `revision`. `token` is the fencing token,
     * which is greater than that of every earlier holder. The protected resource must reject lower tokens
     * (quorate_revision_fence_admit, quorate_revision_client_guard). Without that check there is no mutual exclusion,
     * because an earlier holder may not know yet that it lost the lock.
     */
    QUORATE_REVISION_HELD = 10,
    /**
     * A lock has been released, or a worker has released its number.
     */
    QUORATE_REVISION_RELEASED = 11,
    /**
     * The candidate has won its election, which it joined at `revision`. `token` is a fencing token, as for a lock,
     * and `lease` is the leader's lease ID.
     */
    QUORATE_REVISION_ELECTED = 12,
    /**
     * The leader's new value has been stored, in `revision`.
     */
    QUORATE_REVISION_PROCLAIMED = 13,
    /**
     * The candidate has resigned, and is now neither the leader nor a candidate.
     */
    QUORATE_REVISION_RESIGNED = 14,
    /**
     * A proclamation failed, because the candidate is not the leader. etcd's clients report this as `election: not
     * leader`.
     */
    QUORATE_REVISION_NOT_LEADER = 15,
    /**
     * An observer has seen a change of the leader or of its value. `kv` has the leader's key and value; its
     * `mod_revision` is 0 if there is no leader.
     */
    QUORATE_REVISION_LEADER = 16,
    /**
     * The pending read of a transaction has completed, so repeat the read to get its result. From a watch cache, the
     * refresh has completed.
     */
    QUORATE_REVISION_ANSWERED = 17,
    /**
     * A transaction has committed. `revision` is the revision of the commit, or the current revision if it wrote
     * nothing.
     */
    QUORATE_REVISION_COMMITTED = 18,
    /**
     * A transaction conflicted with another write. Its writes were discarded; run it again from its first read.
     */
    QUORATE_REVISION_CONFLICT = 19,
    /**
     * The outcome of a transaction's commit is unknown. Check whether it was applied before running it again.
     */
    QUORATE_REVISION_UNKNOWN = 20,
    /**
     * A watch tracker is listing all its keys, because it has no revision to resume from. `message` is the reason:
     * "start", "compacted", "behind" or "other_cluster".
     */
    QUORATE_REVISION_RELISTING = 21,
    /**
     * All events of one revision. If `relisted` is set, the net changes since the last reported revision instead:
     * several changes to a key are merged, and keys that were created and deleted in between are missing. See
     * `events` and `revision`.
     */
    QUORATE_REVISION_CHANGED = 22,
    /**
     * The watched keys had no further changes up to `revision`.
     */
    QUORATE_REVISION_PROGRESS = 23,
    /**
     * The history was reset: the store was restored from a backup, or is a different cluster. The next changes are
     * the diff to the new state. `revision` is the current revision of the new history.
     */
    QUORATE_REVISION_RESTARTED = 24,
} quorate_revision_client_output_kind;

/**
 * The kind of a quorate_revision_cluster_output.
 */
typedef enum quorate_revision_cluster_output_kind {
    /**
     * An output of a newer library that this header does not know. Ignore it.
     */
    QUORATE_REVISION_CLUSTER_UNLISTED = 0,
    /**
     * POST `body` with `headers` to `path` on the member, exactly once and without following redirects. Pass the
     * response to quorate_revision_cluster_received and quorate_revision_cluster_ended, or call
     * quorate_revision_cluster_failed.
     */
    QUORATE_REVISION_CLUSTER_SEND = 1,
    /**
     * Abort the HTTP exchange `id`. The client ignores anything that it receives later.
     */
    QUORATE_REVISION_CLUSTER_ABORT = 2,
    /**
     * The call `id` has completed, or the cancelled recipe `id` has released its lease. See `status`, and `body` or
     * `message`.
     */
    QUORATE_REVISION_CLUSTER_DONE = 3,
    /**
     * The recipe `id` has new events or has failed. Call quorate_revision_cluster_next_event until it has none.
     */
    QUORATE_REVISION_CLUSTER_READY = 4,
    /**
     * The client is closed, and has no exchanges left.
     */
    QUORATE_REVISION_CLUSTER_CLOSED = 5,
} quorate_revision_cluster_output_kind;

/**
 * The kind of a quorate_revision_gateway_output.
 */
typedef enum quorate_revision_gateway_output_kind {
    /**
     * Connect to a member, then call `quorate_revision_gateway_connected` or `quorate_revision_gateway_closed`. Only
     * a proxy emits this.
     */
    QUORATE_REVISION_GATEWAY_CONNECT = 1,
    /**
     * Write bytes to a connection. If a client's send buffer grows too large, close the connection: the client can
     * resume its watch after reconnecting.
     */
    QUORATE_REVISION_GATEWAY_SEND = 2,
    /**
     * Close a connection after writing all its pending bytes.
     */
    QUORATE_REVISION_GATEWAY_CLOSE = 3,
} quorate_revision_gateway_output_kind;

/**
 * The isolation level of an STM transaction.
 */
typedef enum quorate_revision_isolation {
    /**
     * All reads see one revision. The commit conflicts if any key read or written has changed since.
     */
    QUORATE_REVISION_SERIALIZABLE_SNAPSHOT = 0,
    /**
     * All reads see one revision. The commit conflicts if any key read has changed since.
     */
    QUORATE_REVISION_SERIALIZABLE = 1,
    /**
     * Reads may see different revisions. The commit conflicts if any key has changed since it was read.
     */
    QUORATE_REVISION_REPEATABLE_READS = 2,
    /**
     * Reads see committed values. The commit does not check for conflicts.
     */
    QUORATE_REVISION_READ_COMMITTED = 3,
} quorate_revision_isolation;

/**
 * The access that a role has to a range of keys.
 */
typedef enum quorate_revision_permission {
    /**
     * Read-only access.
     */
    QUORATE_REVISION_READ = 0,
    /**
     * Write-only access.
     */
    QUORATE_REVISION_WRITE = 1,
    /**
     * Read and write access.
     */
    QUORATE_REVISION_READWRITE = 2,
} quorate_revision_permission;

/**
 * The policy of a Snowflake generator for when the clock is behind the last ID.
 */
typedef enum quorate_revision_when_behind {
    /**
     * Fail with QUORATE_ERR_ID_NOT_DUE until the clock has caught up.
     */
    QUORATE_REVISION_WAIT = 0,
    /**
     * Continue from the last ID with future timestamps. This also applies when a millisecond's sequence numbers run
     * out.
     */
    QUORATE_REVISION_BORROW = 1,
    /**
     * Fail with QUORATE_ERR_CLOCK_WENT_BACK.
     */
    QUORATE_REVISION_REFUSE = 2,
} quorate_revision_when_behind;

/**
 * Users, roles and permissions. A request is allowed if the user's roles together cover each of its key ranges
 * completely. The role "root" has every permission. User and role names are NUL-terminated.
 */
typedef struct quorate_revision_auth quorate_revision_auth;

/**
 * An etcd client recipe: a session, lock, election candidate, observer, transaction, watch tracker, watch cache or ID
 * worker. All are driven by the quorate_revision_client functions, and freed with quorate_revision_client_free. A
 * function for one kind of recipe returns QUORATE_ERR_WRONG_KIND for the others.
 *
 *     quorate_revision_client *mutex;
 *     quorate_revision_mutex_new((const uint8_t *)"queue", 5, lease, &mutex);           // 1. create it
 *     quorate_revision_mutex_lock(mutex);                                               // 2. start an operation
 *     while (quorate_revision_client_poll(mutex, &output) == QUORATE_OK) { ... }        // 3. carry out the outputs
 *     quorate_revision_client_answer(mutex, id, body, length, now);                     // 4. pass in the responses
 *
 * Requests use etcd's JSON gateway, so the caller needs only HTTP; quorate_revision_serve handles them too. Times are
 * in milliseconds of any monotonic clock.
 */
typedef struct quorate_revision_client quorate_revision_client;

/**
 * A client of an etcd cluster, with failover, login and retries. It speaks etcd's JSON gateway, and the caller supplies
 * the HTTP client.
 *
 * After every input, carry out the outputs of quorate_revision_cluster_poll. Call quorate_revision_cluster_tick when it
 * is due. Times are milliseconds of a clock that never goes back, and that keeps running while the machine is suspended,
 * such as CLOCK_BOOTTIME.
 */
typedef struct quorate_revision_cluster quorate_revision_cluster;

/**
 * An HTTP server for etcd's JSON gateway, without sockets. It serves a local store or proxies a cluster.
 *
 * Call quorate_revision_gateway_accept for each client connection, pass incoming bytes to
 * quorate_revision_gateway_received, call quorate_revision_gateway_tick when it is due, and carry out the outputs of
 * quorate_revision_gateway_poll.
 */
typedef struct quorate_revision_gateway quorate_revision_gateway;

/**
 * A generator of strictly increasing Snowflake IDs for a fixed worker number. To get the number from etcd instead, use
 * quorate_revision_worker_new.
 */
typedef struct quorate_revision_snowflake quorate_revision_snowflake;

/**
 * etcd's multi-version key-value store, with watches, leases and compaction. Times are in milliseconds of any
 * monotonic clock, and matter only for leases and progress notifications.
 *
 *     quorate_revision_store *store;
 *     quorate_revision_store_new(NULL, &store);                                                    // 1. create it
 *     quorate_revision_put(store, (const uint8_t *)"a", 1, (const uint8_t *)"1", 1, 0, &revision); // 2. make requests
 *     while (quorate_revision_store_poll(store, &output) == QUORATE_OK) { ... }                    // 3. poll outputs
 *
 * For requests that have no function here, such as transactions, use quorate_revision_serve. A rejected request
 * changes nothing, and its error message is etcd's. A function's views are valid until the same function is called
 * again on that store, or the store is freed.
 *
 * The saved state has a snapshot, the settings, the clock and the store's role in its group. It omits the watches,
 * which belong to connections; a clone keeps them. The state hash covers only the contents of a snapshot.
 */
typedef struct quorate_revision_store quorate_revision_store;

/**
 * A key with its value and metadata at one revision.
 */
typedef struct quorate_revision_key_value {
    /**
     * The key.
     */
    struct quorate_bytes key;
    /**
     * The value.
     */
    struct quorate_bytes value;
    /**
     * The revision in which the key was last created. 0 in a delete event.
     */
    int64_t create_revision;
    /**
     * The revision in which the key was last modified.
     */
    int64_t mod_revision;
    /**
     * The number of puts since the key was created. 0 in a delete event.
     */
    int64_t version;
    /**
     * The ID of the lease attached to the key; 0 for none.
     */
    int64_t lease;
} quorate_revision_key_value;

/**
 * A change to a key, as reported by a watch.
 */
typedef struct quorate_revision_event {
    /**
     * True if the key was deleted, also by the end of its lease; false if it was put.
     */
    bool deleted;
    /**
     * The key-value pair after the change. For a deletion, only the key and the mod revision are set.
     */
    struct quorate_revision_key_value kv;
    /**
     * The previous key-value pair, if it was requested and has not been compacted. Otherwise its `mod_revision` is
     * 0.
     */
    struct quorate_revision_key_value prev_kv;
} quorate_revision_event;

/**
 * An action that a store asks the caller to perform. All fields except `kind` and `lease` describe a watch response
 * (QUORATE_REVISION_NEWS). Its views are valid until the store is polled again or freed.
 */
typedef struct quorate_revision_store_output {
    /**
     * The action to perform.
     */
    enum quorate_revision_store_output_kind kind;
    /**
     * For QUORATE_REVISION_LEASE_ENDED, the ID of the expired lease.
     */
    int64_t lease;
    /**
     * The ID of the watch stream to send the response on.
     */
    uint64_t stream;
    /**
     * The watch ID; -1 for all watches of the stream.
     */
    int64_t watch_id;
    /**
     * The store's revision. In a progress notification, which has no events, a nonzero revision means that all events
     * up to it have been sent.
     */
    int64_t revision;
    /**
     * The compacted revision, if the watch was canceled because its next revision has been compacted; otherwise 0.
     */
    int64_t compact_revision;
    /**
     * The events, in order.
     */
    const struct quorate_revision_event *events;
    /**
     * The number of elements in `events`.
     */
    size_t event_count;
    /**
     * The whole response as one JSON line of a gateway watch stream, without a line break. NUL-terminated.
     */
    const char *json;
    /**
     * Whether this is the response to a request to create the watch.
     */
    bool created;
    /**
     * Whether the watch was canceled. No more events follow for it.
     */
    bool canceled;
} quorate_revision_store_output;

/**
 * An action or an event from a client recipe. Fields that its kind does not use are 0 or NULL. Strings are
 * NUL-terminated. Its views are valid until the client is polled again or freed.
 */
typedef struct quorate_revision_client_output {
    /**
     * The kind of output, which determines the fields that are set.
     */
    enum quorate_revision_client_output_kind kind;
    /**
     * For QUORATE_REVISION_FAILED, the reason, such as QUORATE_ERR_SESSION_EXPIRED, QUORATE_ERR_LOCKED,
     * QUORATE_ERR_WATCH_ENDED or the error with which etcd rejected a request.
     */
    enum quorate_status status;
    /**
     * For QUORATE_REVISION_CALL, the ID to pass to quorate_revision_client_answer.
     */
    uint64_t id;
    /**
     * For a call or a watch, the gateway path to POST to.
     */
    const char *path;
    /**
     * For a call or a watch, the JSON request body.
     */
    const char *body;
    /**
     * For QUORATE_REVISION_FAILED, the error message. For QUORATE_REVISION_WATCH, an HTTP header line. For
     * QUORATE_REVISION_RELISTING, the reason.
     */
    const char *message;
    /**
     * For QUORATE_REVISION_STARTED and QUORATE_REVISION_ELECTED, the lease ID.
     */
    int64_t lease;
    /**
     * For QUORATE_REVISION_HELD and QUORATE_REVISION_ELECTED, the fencing token.
     */
    int64_t token;
    /**
     * The store revision that the event refers to; see each kind.
     */
    int64_t revision;
    /**
     * For QUORATE_REVISION_LEADER, the leader's key and value.
     */
    struct quorate_revision_key_value kv;
    /**
     * For QUORATE_REVISION_CHANGED, the events, in order.
     */
    const struct quorate_revision_event *events;
    /**
     * The number of elements in `events`.
     */
    size_t event_count;
    /**
     * For QUORATE_REVISION_CHANGED, whether the events are a diff computed from a listing.
     */
    bool relisted;
} quorate_revision_client_output;

/**
 * Settings of a quorate_revision_cluster. Start from quorate_revision_cluster_config_init.
 */
typedef struct quorate_revision_cluster_config {
    /**
     * The members' NUL-terminated addresses, in order of preference. The client refers to them by index, and quotes
     * them in errors.
     */
    const char *const *endpoints;
    /**
     * The number of elements in `endpoints`.
     */
    size_t endpoint_count;
    /**
     * The NUL-terminated user to log in as, or NULL for none.
     */
    const char *user;
    /**
     * The user's NUL-terminated password, or NULL for the empty one.
     */
    const char *password;
    /**
     * The time in milliseconds that a call may take, including all its retries. Default 10,000.
     */
    uint64_t timeout_ms;
    /**
     * The interval in milliseconds at which the member is checked while a watch is open and no other response shows
     * that it has a quorum. Default 3,000.
     */
    uint64_t health_interval_ms;
    /**
     * The seed for the jitter of backoffs. Give each client its own. Default 0.
     */
    uint64_t seed;
    /**
     * The maximum number of requests in flight to one member. Further ones wait. More than 64 are sent only while
     * responses are prompt, and at most 128 without gRPC. Keep-alives, logins, health checks and watches are not
     * counted. Default 1,024.
     */
    uint32_t max_in_flight;
} quorate_revision_cluster_config;

/**
 * An action or an event from a cluster client. Fields that its kind does not use are 0 or NULL. Strings are
 * NUL-terminated. Its views are valid until the client is polled again or freed.
 */
typedef struct quorate_revision_cluster_output {
    /**
     * The kind of output, which determines the fields that are set.
     */
    enum quorate_revision_cluster_output_kind kind;
    /**
     * For a completed call, QUORATE_OK or the error. A write that failed was not applied, unless this is
     * QUORATE_ERR_UNKNOWN_OUTCOME. For a cancelled recipe, an error means that it had lost its lease, lock or leadership.
     */
    enum quorate_status status;
    /**
     * The ID of the HTTP exchange, the call or the recipe.
     */
    uint64_t id;
    /**
     * For a request, the path to append to the member's URL.
     */
    const char *path;
    /**
     * For a request, its header lines, without line breaks. Add Host and Content-Length.
     */
    const char *const *headers;
    /**
     * The number of elements in `headers`.
     */
    size_t header_count;
    /**
     * The JSON body of a request, or of a call's successful response.
     */
    struct quorate_bytes body;
    /**
     * For a failed call, the error message.
     */
    const char *message;
    /**
     * For a request, the member's index in the list of endpoints.
     */
    uint32_t member;
    /**
     * Whether the request is a health check or a keep-alive. These must never wait behind other requests.
     */
    bool is_urgent;
    /**
     * Whether the response is an endless stream, whose pieces must be passed on as they arrive.
     */
    bool is_watch;
} quorate_revision_cluster_output;

/**
 * An action that a gateway asks the caller to perform. Its `data` is valid until the gateway is polled again or freed.
 */
typedef struct quorate_revision_gateway_output {
    /**
     * The action to perform.
     */
    enum quorate_revision_gateway_output_kind kind;
    /**
     * The ID of the connection.
     */
    uint32_t link;
    /**
     * For QUORATE_REVISION_GATEWAY_CONNECT, the index of the cluster member, from 0.
     */
    uint32_t member;
    /**
     * For QUORATE_REVISION_GATEWAY_SEND, the bytes to write.
     */
    struct quorate_bytes data;
} quorate_revision_gateway_output;

/**
 * Settings of a `quorate_revision_snowflake`. All generators of one kind of ID must use the same epoch and bit
 * widths. Pass NULL instead for the defaults.
 */
typedef struct quorate_revision_snowflake_config {
    /**
     * The Unix time in milliseconds from which timestamps count. Default 1577836800000, the start of 2020.
     */
    uint64_t epoch_ms;
    /**
     * The width of the timestamp in bits. Default 41, which lasts 69 years. The three widths may total at most 64;
     * 63 bits fit a signed integer, and 53 a JavaScript number.
     */
    uint32_t time_bits;
    /**
     * The width of the worker number in bits, at most 16. Default 10.
     */
    uint32_t worker_bits;
    /**
     * The width of the per-millisecond sequence number in bits. Default 12.
     */
    uint32_t sequence_bits;
    /**
     * The policy for when the clock is behind the last ID: a quorate_revision_when_behind. Default
     * QUORATE_REVISION_WAIT.
     */
    uint32_t when_behind;
    /**
     * The limit in milliseconds on how far the clock may go back under any policy, and on how far IDs may run ahead
     * of it. Default 10,000.
     */
    uint64_t tolerance_ms;
} quorate_revision_snowflake_config;

/**
 * The settings of a quorate_revision_store. Fill them with quorate_revision_config_init, then change individual
 * fields.
 */
typedef struct quorate_revision_config {
    /**
     * The cluster ID in response headers. Default 0.
     */
    uint64_t cluster_id;
    /**
     * The member ID in response headers. Default 0.
     */
    uint64_t member_id;
    /**
     * The maximum number of operations, or of comparisons, in a transaction, including nested ones. Default 128.
     */
    uint64_t max_txn_ops;
    /**
     * The minimum lease TTL in seconds. It should be longer than an election takes. Default 2.
     */
    int64_t min_lease_ttl_s;
    /**
     * The idle time in milliseconds after which a watch with `progress_notify` gets a progress notification. Default
     * 600,000.
     */
    uint64_t progress_notify_ms;
    /**
     * The maximum bytes of events in one response to a watch that allows fragments. Default 2 MiB.
     */
    uint64_t max_response_bytes;
    /**
     * The maximum number of revisions in one response to a watch that is catching up. Default 1,000.
     */
    uint64_t max_batch_revisions;
    /**
     * The number of compacted changes that each write removes from memory. Default 16.
     */
    uint64_t sweep_per_write;
    /**
     * The minor version of etcd 3 whose behaviour to follow, from 4 to 7. The default, 0, follows the latest versions.
     */
    uint8_t etcd_minor;
} quorate_revision_config;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- A local cache of a range of etcd's keys. ---- */

/**
 * Creates a watch cache, and writes it to `client`: a local copy of `key`, or of the keys up to but excluding
 * `range_end` if `range_end_len` is not 0. Free the cache with quorate_revision_client_free.
 *
 * It keeps the last `window` revisions (typically 2,048), for historical reads and lagging watches. It is driven like
 * a tracker (quorate_revision_tracker_new), and has the same outputs.
 */
enum quorate_status quorate_revision_cache_new(const uint8_t *key,
                                               size_t key_len,
                                               const uint8_t *range_end,
                                               size_t range_end_len,
                                               int64_t window,
                                               struct quorate_revision_client **client);

/**
 * Catches up with etcd's current revision, even if the cached keys have not changed. After
 * `QUORATE_REVISION_ANSWERED`, reads see every write that completed before the last call to this method. The driver
 * must handle `QUORATE_REVISION_REQUEST_PROGRESS`.
 */
enum quorate_status quorate_revision_cache_refresh(struct quorate_revision_client *client);

/**
 * Reads a range from the cache's local copy. The arguments and errors are those of quorate_revision_range. The array
 * is valid until the next call of this function on `client`.
 */
enum quorate_status quorate_revision_cache_range(struct quorate_revision_client *client,
                                                 const uint8_t *key,
                                                 size_t key_len,
                                                 const uint8_t *range_end,
                                                 size_t range_end_len,
                                                 int64_t revision,
                                                 int64_t limit,
                                                 const struct quorate_revision_key_value **kvs,
                                                 size_t *count);

/**
 * Writes the revision of the cache's copy to `revision`, and the time in milliseconds at which it was last known to be
 * current to `heard_ms`. The revision is above 0 once the cache has loaded.
 */
enum quorate_status quorate_revision_cache_as_of(struct quorate_revision_client *client,
                                                 int64_t *revision,
                                                 uint64_t *heard_ms);

/**
 * Creates a local watch on the cache's copy, like quorate_revision_watch. The caller chooses the `stream` ID. A
 * `start_revision` of 0 watches future changes only. Responses come from quorate_revision_cache_poll_watches.
 */
enum quorate_status quorate_revision_cache_watch(struct quorate_revision_client *client,
                                                 uint64_t stream,
                                                 const uint8_t *key,
                                                 size_t key_len,
                                                 const uint8_t *range_end,
                                                 size_t range_end_len,
                                                 int64_t start_revision);

/**
 * Closes a local watch stream of the cache, and removes its watches.
 */
enum quorate_status quorate_revision_cache_close_stream(struct quorate_revision_client *client, uint64_t stream);

/**
 * Writes the next response for the cache's local watches to `output`, or returns QUORATE_NOTHING if there is none. Its
 * views are valid until the next call of this function on `client`.
 */
enum quorate_status quorate_revision_cache_poll_watches(struct quorate_revision_client *client,
                                                        struct quorate_revision_store_output *output);

/* ---- etcd client recipes: sessions, locks, elections, transactions and resumable watches. ---- */

/**
 * Passes the response to the QUORATE_REVISION_CALL with this `id`: the `len` bytes of JSON at `data`, whatever the
 * HTTP status was. Pass NULL as `data` if the connection failed or timed out. A response to a superseded call is
 * ignored. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_INVALID_MESSAGE if the body is not a gateway response. Call this again with NULL in that case.
 */
enum quorate_status quorate_revision_client_answer(struct quorate_revision_client *client,
                                                   uint64_t id,
                                                   const uint8_t *data,
                                                   size_t len,
                                                   uint64_t now);

/**
 * Passes one JSON line, of `len` bytes, from the stream of the latest QUORATE_REVISION_WATCH. `now` is in
 * milliseconds.
 *
 * Returns QUORATE_ERR_INVALID_MESSAGE if the line is not a watch response. Treat the stream as lost in that case, and
 * call quorate_revision_client_watch_lost.
 */
enum quorate_status quorate_revision_client_watched(struct quorate_revision_client *client,
                                                    const uint8_t *line,
                                                    size_t len,
                                                    uint64_t now);

/**
 * Call this when the watch stream breaks or cannot be opened. `now` is in milliseconds.
 */
enum quorate_status quorate_revision_client_watch_lost(struct quorate_revision_client *client, uint64_t now);

/**
 * Call this when the session of a lock or a candidate has ended, or may have. Other recipes ignore it.
 */
enum quorate_status quorate_revision_client_session_ended(struct quorate_revision_client *client);

/**
 * Advances the clock to `now`, in milliseconds, and handles the timers that are due.
 */
enum quorate_status quorate_revision_client_tick(struct quorate_revision_client *client, uint64_t now);

/**
 * Writes the time in milliseconds at which quorate_revision_client_tick is next due to `now`. Returns QUORATE_NOTHING
 * if no timer is pending.
 */
enum quorate_status quorate_revision_client_next_tick(const struct quorate_revision_client *client, uint64_t *now);

/**
 * Writes the next output to `output`, which invalidates the views of the previous one. Returns QUORATE_NOTHING if
 * there is none.
 */
enum quorate_status quorate_revision_client_poll(struct quorate_revision_client *client,
                                                 struct quorate_revision_client_output *output);

/**
 * Creates a session, and writes it to `client`: a lease that is kept alive, with three keep-alives per TTL. It ends
 * for its holder before it can expire on the server. It sends nothing until quorate_revision_session_start.
 *
 * `ttl_s` is the lease TTL in seconds (typically 60). `lease` is the lease ID, or 0 to let the server choose. The
 * holder treats the lease as lost `margin_ms` milliseconds before it can expire (typically 1,000). That margin should
 * exceed the clock drift over one TTL plus the time needed to stop work.
 */
enum quorate_status quorate_revision_session_new(int64_t ttl_s,
                                                 int64_t lease,
                                                 uint64_t margin_ms,
                                                 struct quorate_revision_client **client);

/**
 * Requests a lease, unless the session has one or is requesting one. An ended session gets a new lease. `now` is in
 * milliseconds. QUORATE_REVISION_STARTED follows.
 */
enum quorate_status quorate_revision_session_start(struct quorate_revision_client *client, uint64_t now);

/**
 * Closes the session: revokes its lease, which deletes all keys attached to it. QUORATE_REVISION_CLOSED follows. `now`
 * is in milliseconds.
 */
enum quorate_status quorate_revision_session_close(struct quorate_revision_client *client,
                                                   uint64_t now);

/**
 * Returns the time in milliseconds until which the holder may rely on the lease. This is always before the lease can
 * expire, because the TTL is counted from when the last acknowledged keep-alive was sent.
 *
 * Returns 0 if the session has not obtained a lease yet, or if `client` has no session. The value is not reset when
 * the session ends, so do not rely on it after QUORATE_REVISION_CLOSED, QUORATE_REVISION_EXPIRED or
 * QUORATE_REVISION_FAILED.
 */
uint64_t quorate_revision_session_valid_until_ms(const struct quorate_revision_client *client);

/**
 * Creates a lock whose name is the `len` bytes at `name`, and writes it to `client`. It shares its queue with etcdctl
 * and other etcd clients. `lease` is the lease ID of a started session that is kept alive elsewhere;
 * quorate_revision_mutex_of_session manages the lease itself.
 *
 * Returns QUORATE_ERR_NO_LEASE if `lease` is 0.
 */
enum quorate_status quorate_revision_mutex_new(const uint8_t *name,
                                               size_t len,
                                               int64_t lease,
                                               struct quorate_revision_client **client);

/**
 * Converts the session `client` into a lock whose name is the `len` bytes at `name`. The handle stays the same, and
 * session functions still accept it. The session runs from locking until unlocking, and is kept alive by the same
 * loop. The lock reports its end, so there is no need to call quorate_revision_client_session_ended.
 *
 * Returns QUORATE_ERR_NO_SESSION if `client` is not a session.
 */
enum quorate_status quorate_revision_mutex_of_session(struct quorate_revision_client *client,
                                                      const uint8_t *name,
                                                      size_t len);

/**
 * Sets the watch idle timeout of a lock, candidate or observer, in milliseconds. After waiting this long, it reads its
 * keys again, in case its watch is dead. Default 30,000. Other recipes ignore it.
 */
enum quorate_status quorate_revision_client_set_patience(struct quorate_revision_client *client,
                                                         uint64_t milliseconds);

/**
 * Returns whether the last request was rejected for a missing or invalid auth token. Get a new token from
 * `/v3/auth/authenticate`; the request is retried automatically. Returns false if `client` is NULL or invalid.
 */
bool quorate_revision_client_needs_token(const struct quorate_revision_client *client);

/**
 * Acquires the lock, waiting if another session holds it. Succeeds without waiting if the same lease already holds
 * it. QUORATE_REVISION_HELD follows once it is held.
 */
enum quorate_status quorate_revision_mutex_lock(struct quorate_revision_client *client);

/**
 * Acquires the lock if it is free. Either QUORATE_REVISION_HELD follows, or QUORATE_REVISION_FAILED with the status
 * QUORATE_ERR_LOCKED.
 */
enum quorate_status quorate_revision_mutex_try_lock(struct quorate_revision_client *client);

/**
 * Releases the lock, or stops waiting for it. The lock counts as not held immediately; `QUORATE_REVISION_RELEASED`
 * follows once others can acquire it.
 */
enum quorate_status quorate_revision_mutex_unlock(struct quorate_revision_client *client);

/**
 * Creates a candidate in the election whose name is the `len` bytes at `name`, and writes it to `client`. `lease` is
 * the lease ID of a started session that is kept alive elsewhere.
 *
 * Returns QUORATE_ERR_NO_LEASE if `lease` is 0.
 */
enum quorate_status quorate_revision_election_new(const uint8_t *name,
                                                  size_t len,
                                                  int64_t lease,
                                                  struct quorate_revision_client **client);

/**
 * Converts the session `client` into a candidate in the election whose name is the `len` bytes at `name`. The handle
 * stays the same, and the candidate manages the session, as with quorate_revision_mutex_of_session.
 *
 * Returns QUORATE_ERR_NO_SESSION if `client` is not a session.
 */
enum quorate_status quorate_revision_election_of_session(struct quorate_revision_client *client,
                                                         const uint8_t *name,
                                                         size_t len);

/**
 * Joins the election with a value. `QUORATE_REVISION_ELECTED` follows when this candidate wins.
 */
enum quorate_status quorate_revision_election_campaign(struct quorate_revision_client *client,
                                                       const uint8_t *value,
                                                       size_t len);

/**
 * Updates the leader's value without a new election. Emits `QUORATE_REVISION_PROCLAIMED`, or
 * `QUORATE_REVISION_NOT_LEADER`.
 */
enum quorate_status quorate_revision_election_proclaim(struct quorate_revision_client *client,
                                                       const uint8_t *value,
                                                       size_t len);

/**
 * Gives up leadership, or withdraws the candidacy. QUORATE_REVISION_RESIGNED follows.
 */
enum quorate_status quorate_revision_election_resign(struct quorate_revision_client *client);

/**
 * Writes to `guard` a transaction comparison that holds only while this client holds its lock or is the leader. It is
 * NUL-terminated JSON for the `compare` list of a gateway transaction, and is valid until the next call of this
 * function on `client`.
 *
 * Returns QUORATE_ERR_WRONG_KIND unless `client` is a lock or a candidate.
 */
enum quorate_status quorate_revision_client_guard(struct quorate_revision_client *client, const char **guard);

/**
 * Creates an observer of the election whose name is the `len` bytes at `name`, and writes it to `client`. It starts
 * immediately, and reports the leader with QUORATE_REVISION_LEADER without being a candidate.
 */
enum quorate_status quorate_revision_observer_new(const uint8_t *name,
                                                  size_t len,
                                                  struct quorate_revision_client **client);

/**
 * Creates an optimistic transaction (software transactional memory), and writes it to `client`. Read, write and
 * commit, and repeat after QUORATE_REVISION_CONFLICT.
 *
 * `isolation` is a quorate_revision_isolation. Returns QUORATE_ERR_INVALID_ARGUMENT for an unknown one.
 */
enum quorate_status quorate_revision_stm_new(uint32_t isolation, struct quorate_revision_client **client);

/**
 * Reads a key into `value`: this transaction's own write if there is one, and otherwise the value from the store. The
 * `data` of `value` is NULL if the key does not exist. It is valid until the next call of this function on `client`.
 *
 * Returns QUORATE_NEED_MORE while the key is being fetched. Read it again after QUORATE_REVISION_ANSWERED.
 */
enum quorate_status quorate_revision_stm_read(struct quorate_revision_client *client,
                                              const uint8_t *key,
                                              size_t len,
                                              struct quorate_bytes *value);

/**
 * Buffers a put until the commit. `lease` is a lease ID, or 0 for none.
 */
enum quorate_status quorate_revision_stm_write(struct quorate_revision_client *client,
                                               const uint8_t *key,
                                               size_t key_len,
                                               const uint8_t *value,
                                               size_t value_len,
                                               int64_t lease);

/**
 * Buffers the deletion of a key until the commit.
 */
enum quorate_status quorate_revision_stm_delete(struct quorate_revision_client *client,
                                                const uint8_t *key,
                                                size_t len);

/**
 * Commits the buffered writes, unless the isolation level detects a conflict. QUORATE_REVISION_COMMITTED,
 * QUORATE_REVISION_CONFLICT or QUORATE_REVISION_UNKNOWN follows.
 */
enum quorate_status quorate_revision_stm_commit(struct quorate_revision_client *client);

/**
 * Creates a watch tracker, and writes it to `client`: a watch that survives lost connections without missing,
 * repeating or splitting a revision. It starts by reporting the existing keys. It covers `key`, or the keys up to but
 * excluding `range_end` if `range_end_len` is not 0.
 *
 * `progress_ms` is the idle time in milliseconds after which it sends a progress request, or 0 for never.
 * `patience_ms` is the time in milliseconds to wait for a response before reconnecting (typically 30,000).
 */
enum quorate_status quorate_revision_tracker_new(const uint8_t *key,
                                                 size_t key_len,
                                                 const uint8_t *range_end,
                                                 size_t range_end_len,
                                                 uint64_t progress_ms,
                                                 uint64_t patience_ms,
                                                 struct quorate_revision_client **client);

/**
 * Returns the revision up to which all changes have been reported, or -1 before the first listing. Returns -1 for
 * other kinds of client, and 0 if `client` is NULL or invalid.
 */
int64_t quorate_revision_tracker_revision(const struct quorate_revision_client *client);

/**
 * Creates a candidate that resumes its leadership of the election `name` after a restart, and writes it to `client`.
 * `token` and `lease` are those of its QUORATE_REVISION_ELECTED.
 *
 * Returns QUORATE_ERR_NO_LEASE if `lease` is 0.
 */
enum quorate_status quorate_revision_election_resume(const uint8_t *name,
                                                     size_t name_len,
                                                     int64_t token,
                                                     int64_t lease,
                                                     struct quorate_revision_client **client);

/**
 * Checks a lock holder's fencing token against `greatest`, the highest token admitted so far, and updates `greatest`.
 * Start it at 0, and persist it with the protected data.
 *
 * Returns QUORATE_ERR_STALE_TOKEN if a higher token was already admitted.
 */
enum quorate_status quorate_revision_fence_admit(int64_t *greatest, int64_t token);

/**
 * Reads the keys from `key` up to but excluding `range_end`, including this transaction's own writes. The commit
 * conflicts if a key in the range is created, deleted or changed.
 *
 * `kvs` receives an array in key order, with only `key` and `value` set, and `count` its length. It is valid until the
 * next call of this function on `client`.
 *
 * Returns QUORATE_NEED_MORE while the range is being fetched. Read it again after QUORATE_REVISION_ANSWERED.
 */
enum quorate_status quorate_revision_stm_read_range(struct quorate_revision_client *client,
                                                    const uint8_t *key,
                                                    size_t key_len,
                                                    const uint8_t *range_end,
                                                    size_t range_end_len,
                                                    const struct quorate_revision_key_value **kvs,
                                                    size_t *count);

/**
 * Buffers the deletion of a range until the commit. Keys that the transaction writes into the range later are kept.
 */
enum quorate_status quorate_revision_stm_delete_range(struct quorate_revision_client *client,
                                                      const uint8_t *key,
                                                      size_t key_len,
                                                      const uint8_t *range_end,
                                                      size_t range_end_len);

/* ---- The client of an etcd cluster, over the JSON gateway. ---- */

/**
 * Writes the default settings, without endpoints, to `config`.
 */
enum quorate_status quorate_revision_cluster_config_init(struct quorate_revision_cluster_config *config);

/**
 * Creates a cluster client, and writes it to `cluster`. It copies the settings. Free it with
 * quorate_revision_cluster_free.
 *
 * Returns QUORATE_ERR_INVALID_ARGUMENT for an invalid setting. Unless `error` is NULL, the reason is then written to
 * its `cap` bytes, NUL-terminated.
 */
enum quorate_status quorate_revision_cluster_new(const struct quorate_revision_cluster_config *config,
                                                 struct quorate_revision_cluster **cluster,
                                                 char *error,
                                                 size_t cap);

/**
 * Changes the NUL-terminated password for all later logins. If `user` is NULL, the user stays the same, and the present
 * auth token serves until etcd refuses it. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_INVALID_ARGUMENT for a password without a user.
 */
enum quorate_status quorate_revision_cluster_login(struct quorate_revision_cluster *cluster,
                                                   const char *user,
                                                   const char *password,
                                                   uint64_t now);

/**
 * Starts a request to the NUL-terminated gateway `path`, with the `len` bytes of JSON at `body`. Writes its ID to `id`,
 * unless that is NULL. QUORATE_REVISION_CLUSTER_DONE follows within the timeout.
 *
 * Keys and values are base64, in the body and in the response: {"key":"Zm9v","value":"YmFy"} to /v3/kv/put sets foo to
 * bar. Reads, keep-alives and status requests are sent again after any failure; any other path counts as a write.
 * `now` is in milliseconds.
 */
enum quorate_status quorate_revision_cluster_call(struct quorate_revision_cluster *cluster,
                                                  const char *path,
                                                  const uint8_t *body,
                                                  size_t len,
                                                  uint64_t now,
                                                  uint64_t *id);

/**
 * Runs a copy of `recipe` until quorate_revision_cluster_cancel, and writes its ID to `id`. Start the recipe first, for
 * example with quorate_revision_mutex_lock. The caller still owns `recipe`, and may free it.
 *
 * Its keys are relative to the `prefix_len` bytes at `prefix`, which may be none. `now` is in milliseconds. Returns
 * QUORATE_ERR_INVALID_ARGUMENT for a watch cache, and for a lock or a candidate that does not own its session: create
 * those with quorate_revision_session_new, then quorate_revision_mutex_of_session or
 * quorate_revision_election_of_session.
 *
 * Cancel a recipe even after it has failed, to free it.
 */
enum quorate_status quorate_revision_cluster_start(struct quorate_revision_cluster *cluster,
                                                   const struct quorate_revision_client *recipe,
                                                   const uint8_t *prefix,
                                                   size_t prefix_len,
                                                   uint64_t now,
                                                   uint64_t *id);

/**
 * Writes a copy of the running recipe `id` to `recipe`, for example to get a lock's guard. Free the copy with
 * quorate_revision_client_free. If the recipe no longer runs, returns the reason.
 */
enum quorate_status quorate_revision_cluster_recipe(struct quorate_revision_cluster *cluster,
                                                    uint64_t id,
                                                    struct quorate_revision_client **recipe);

/**
 * Replaces the running recipe `id` by a copy of `recipe`. To proclaim a value, or to read in a transaction, get the
 * recipe from quorate_revision_cluster_recipe, change it, and pass it here before any other input to `cluster`.
 *
 * `now` is in milliseconds. If the recipe no longer runs, returns the reason. Returns QUORATE_ERR_INVALID_ARGUMENT if
 * it has changed since it was copied, or another was copied since.
 */
enum quorate_status quorate_revision_cluster_update(struct quorate_revision_cluster *cluster,
                                                    uint64_t id,
                                                    const struct quorate_revision_client *recipe,
                                                    uint64_t now);

/**
 * Writes the next event of the recipe `id` to `event`, which invalidates the views of the previous one. Returns
 * QUORATE_NOTHING until the next QUORATE_REVISION_CLUSTER_READY. `now` is in milliseconds.
 *
 * There is no QUORATE_REVISION_FAILED event here. If the recipe no longer runs, this returns the reason, such as
 * QUORATE_ERR_LOCKED, or QUORATE_ERR_CLOSED once it was cancelled. quorate_revision_cluster_error has the message.
 */
enum quorate_status quorate_revision_cluster_next_event(struct quorate_revision_cluster *cluster,
                                                        uint64_t id,
                                                        uint64_t now,
                                                        struct quorate_revision_client_output *event);

/**
 * Returns whether a recipe holds its lease, lock, leadership or worker number at `now`, in milliseconds. This is
 * false from the moment that the lease may have expired, even if no timer has run since. Returns false if `cluster`
 * is NULL or invalid.
 */
bool quorate_revision_cluster_is_held(const struct quorate_revision_cluster *cluster, uint64_t id, uint64_t now);

/**
 * Cancels the call or stops the recipe `id`. QUORATE_REVISION_CLUSTER_DONE follows, unless it was already done.
 *
 * A write that was not sent yet never will be. A recipe's lease is revoked first, which releases its lock or its place
 * in a queue. `now` is in milliseconds.
 */
enum quorate_status quorate_revision_cluster_cancel(struct quorate_revision_cluster *cluster,
                                                    uint64_t id,
                                                    uint64_t now);

/**
 * Cancels all operations, and refuses new ones. QUORATE_REVISION_CLUSTER_CLOSED follows once the leases are revoked.
 * `now` is in milliseconds.
 */
enum quorate_status quorate_revision_cluster_close(struct quorate_revision_cluster *cluster, uint64_t now);

/**
 * Passes `len` bytes of the response body of the exchange `id`, split at any point. `http_status` is the response's
 * status, and `now` is in milliseconds.
 */
enum quorate_status quorate_revision_cluster_received(struct quorate_revision_cluster *cluster,
                                                      uint64_t id,
                                                      uint16_t http_status,
                                                      const uint8_t *data,
                                                      size_t len,
                                                      uint64_t now);

/**
 * Call this when the response of the exchange `id` is complete. `http_status` is its status, and `now` is in
 * milliseconds.
 */
enum quorate_status quorate_revision_cluster_ended(struct quorate_revision_cluster *cluster,
                                                   uint64_t id,
                                                   uint16_t http_status,
                                                   uint64_t now);

/**
 * Call this when the exchange `id` fails. `failure` is QUORATE_REVISION_HTTP_LOST, QUORATE_REVISION_HTTP_NOT_SENT or
 * QUORATE_REVISION_HTTP_REJECTED; any other number gives QUORATE_ERR_INVALID_ARGUMENT.
 * The NUL-terminated `cause` appears in error messages. `now` is in milliseconds.
 */
enum quorate_status quorate_revision_cluster_failed(struct quorate_revision_cluster *cluster,
                                                    uint64_t id,
                                                    uint32_t failure,
                                                    const char *cause,
                                                    uint64_t now);

/**
 * Advances the clock to `now`, in milliseconds, and handles the timers that are due.
 */
enum quorate_status quorate_revision_cluster_tick(struct quorate_revision_cluster *cluster, uint64_t now);

/**
 * Writes the time in milliseconds at which quorate_revision_cluster_tick is next due to `now`. Returns QUORATE_NOTHING
 * if no timer is pending.
 */
enum quorate_status quorate_revision_cluster_next_tick(const struct quorate_revision_cluster *cluster,
                                                       uint64_t *now);

/**
 * Writes the next output to `output`, which invalidates the views of the previous one. Returns QUORATE_NOTHING if there
 * is none.
 */
enum quorate_status quorate_revision_cluster_poll(struct quorate_revision_cluster *cluster,
                                                  struct quorate_revision_cluster_output *output);

/* ---- A server for etcd's JSON gateway, which serves a store or proxies a cluster. ---- */

/**
 * Creates a gateway that serves a copy of `store` as a single-member cluster, and writes it to `gateway`. `url` is the
 * NUL-terminated client URL that it advertises. Free the gateway with quorate_revision_gateway_free.
 */
enum quorate_status quorate_revision_gateway_of_store(const struct quorate_revision_store *store,
                                                      const char *url,
                                                      struct quorate_revision_gateway **gateway);

/**
 * Creates a gateway that forwards requests to the `members` NUL-terminated URLs at `member_urls`, and writes it to
 * `gateway`. Free it with quorate_revision_gateway_free.
 *
 * Each request has its member's host and path prefix. The member list names `url`, the gateway's own client URL.
 * `timeout_ms` is the request timeout in milliseconds (typically 5,000). Serializable reads are cached for `cache_ms`
 * milliseconds (typically 1,000); 0 disables the cache.
 */
enum quorate_status quorate_revision_gateway_of_proxy_at(const char *url,
                                                         const char *const *member_urls,
                                                         uint32_t members,
                                                         uint64_t timeout_ms,
                                                         uint64_t cache_ms,
                                                         struct quorate_revision_gateway **gateway);

/**
 * Lets later connections to a proxy come from the NUL-terminated origin `name`, such as "https://app.example", or name
 * that host, such as "etcd-proxy". Otherwise a proxy refuses web pages, and any host name but localhost and its own.
 */
enum quorate_status quorate_revision_gateway_allow(struct quorate_revision_gateway *gateway,
                                                   const char *name);

/**
 * Call this when a client connects. Writes the ID of the connection to `link`.
 */
enum quorate_status quorate_revision_gateway_accept(struct quorate_revision_gateway *gateway, uint32_t *link);

/**
 * Call this when a connection to a member is established.
 */
enum quorate_status quorate_revision_gateway_connected(struct quorate_revision_gateway *gateway, uint32_t link);

/**
 * Handles bytes read from a connection, split at any point. A malformed request gets an error response, and its
 * connection is closed. `now` is in milliseconds.
 */
enum quorate_status quorate_revision_gateway_received(struct quorate_revision_gateway *gateway,
                                                      uint32_t link,
                                                      const uint8_t *data,
                                                      size_t data_len,
                                                      uint64_t now);

/**
 * Call this when a connection closes or cannot be established. `now` is in milliseconds.
 */
enum quorate_status quorate_revision_gateway_closed(struct quorate_revision_gateway *gateway,
                                                    uint32_t link,
                                                    uint64_t now);

/**
 * Advances the clock to `now`, in milliseconds of any monotonic clock, and handles the timers that are due.
 */
enum quorate_status quorate_revision_gateway_tick(struct quorate_revision_gateway *gateway, uint64_t now);

/**
 * Writes the time in milliseconds at which quorate_revision_gateway_tick is next due to `now`. Returns QUORATE_NOTHING
 * if no timer is pending.
 */
enum quorate_status quorate_revision_gateway_next_tick(const struct quorate_revision_gateway *gateway,
                                                       uint64_t *now);

/**
 * Writes the next output to `output`, which invalidates the data of the previous one. Returns QUORATE_NOTHING if there
 * is none.
 */
enum quorate_status quorate_revision_gateway_poll(struct quorate_revision_gateway *gateway,
                                                  struct quorate_revision_gateway_output *output);

/* ---- Snowflake IDs, and worker numbers leased from etcd. ---- */

/**
 * Creates an ID generator for the worker number `worker`, and writes it to `ids`. `config` may be NULL for the
 * defaults. Free the generator with quorate_revision_snowflake_free.
 *
 * Its IDs have timestamps after the Unix time `after_ms`: pass the quorate_revision_snowflake_last_ms of the previous
 * generator with this worker number, or 0.
 *
 * Returns QUORATE_ERR_INVALID_CONFIG for a setting outside its range, and QUORATE_ERR_INVALID_ARGUMENT for an unknown
 * `when_behind`.
 */
enum quorate_status quorate_revision_snowflake_new(const struct quorate_revision_snowflake_config *config,
                                                   uint32_t worker,
                                                   uint64_t after_ms,
                                                   struct quorate_revision_snowflake **ids);

/**
 * Writes the next ID to `id`. `unix_ms` is the current Unix time in milliseconds.
 *
 * Returns QUORATE_ERR_ID_NOT_DUE if the ID is not available yet. Unless `wait_ms` is NULL, it then receives the
 * milliseconds to wait. Other errors: QUORATE_ERR_CLOCK_WENT_BACK, QUORATE_ERR_TIME_OUT_OF_RANGE.
 */
enum quorate_status quorate_revision_snowflake_next_id(struct quorate_revision_snowflake *ids,
                                                       uint64_t unix_ms,
                                                       uint64_t *id,
                                                       uint64_t *wait_ms);

/**
 * Returns the timestamp of the last ID, as Unix time in milliseconds. Returns 0 if `ids` is NULL or invalid.
 */
uint64_t quorate_revision_snowflake_last_ms(const struct quorate_revision_snowflake *ids);

/**
 * Creates a Snowflake ID generator that leases the lowest free worker number from etcd, and writes it to `client`. No
 * ID is generated twice, even if clocks jump or processes pause. It emits QUORATE_REVISION_HELD,
 * QUORATE_REVISION_RELEASED and QUORATE_REVISION_FAILED. Free the worker with quorate_revision_client_free.
 *
 * `name` is its key prefix, and `ttl_s` its lease TTL in seconds. `config` may be NULL for the defaults. Returns
 * QUORATE_ERR_INVALID_CONFIG for a setting outside its range.
 */
enum quorate_status quorate_revision_worker_new(const uint8_t *name,
                                                size_t name_len,
                                                int64_t ttl_s,
                                                const struct quorate_revision_snowflake_config *config,
                                                struct quorate_revision_client **client);

/**
 * Claims a worker number, unless the worker has one or is claiming one. `unix_ms` is the wall clock and `now` the
 * monotonic clock, both in milliseconds.
 */
enum quorate_status quorate_revision_worker_claim(struct quorate_revision_client *client,
                                                  uint64_t unix_ms,
                                                  uint64_t now);

/**
 * Releases the worker number and its unused timestamps, so that the next holder need not wait. `now` is the
 * monotonic clock, in milliseconds.
 */
enum quorate_status quorate_revision_worker_release(struct quorate_revision_client *client, uint64_t now);

/**
 * Writes the worker number to `number`. Returns QUORATE_ERR_NO_NUMBER if none is held.
 */
enum quorate_status quorate_revision_worker_number(struct quorate_revision_client *client, uint32_t *number);

/**
 * Writes the worker's next ID to `id`, like quorate_revision_snowflake_next_id. `unix_ms` is the wall clock and `now`
 * the monotonic clock, both in milliseconds.
 *
 * Also returns QUORATE_ERR_NO_NUMBER if the worker has no number, or its lease may have expired. After
 * QUORATE_ERR_ID_NOT_DUE, poll the client: it may need to reserve more timestamps.
 */
enum quorate_status quorate_revision_worker_next_id(struct quorate_revision_client *client,
                                                    uint64_t unix_ms,
                                                    uint64_t now,
                                                    uint64_t *id,
                                                    uint64_t *wait_ms);

/* ---- Namespaces, users and roles for JSON gateway requests. ---- */

/**
 * Adds `prefix` to the keys in the JSON `body` of a gateway request to the NUL-terminated `path`, and appends the new
 * body to `buffer`. The keys under the prefix then look like the whole key space.
 *
 * Returns QUORATE_ERR_INVALID_MESSAGE for a malformed body, or a path that is not about keys, leases or watches.
 */
enum quorate_status quorate_revision_namespace_request(const uint8_t *prefix,
                                                       size_t prefix_len,
                                                       const char *path,
                                                       const uint8_t *body,
                                                       size_t body_len,
                                                       struct quorate_buffer *buffer);

/**
 * Removes `prefix` from the keys in the JSON `body` of a gateway response from the NUL-terminated `path`, and appends
 * the new body to `buffer`. For /v3/watch, pass one line at a time.
 *
 * Returns QUORATE_ERR_INVALID_MESSAGE for a malformed body.
 */
enum quorate_status quorate_revision_namespace_response(const uint8_t *prefix,
                                                        size_t prefix_len,
                                                        const char *path,
                                                        const uint8_t *body,
                                                        size_t body_len,
                                                        struct quorate_buffer *buffer);

/**
 * Creates an instance with no users and the role "root", and writes it to `auth`. Free it with
 * quorate_revision_auth_free.
 */
enum quorate_status quorate_revision_auth_new(struct quorate_revision_auth **auth);

/**
 * Adds a user without roles. Returns QUORATE_ERR_USER_EXISTS if the name is taken.
 */
enum quorate_status quorate_revision_auth_add_user(struct quorate_revision_auth *auth, const char *user);

/**
 * Removes a user. Returns QUORATE_ERR_USER_NOT_FOUND if the user does not exist.
 */
enum quorate_status quorate_revision_auth_delete_user(struct quorate_revision_auth *auth, const char *user);

/**
 * Adds a role without permissions. Returns QUORATE_ERR_ROLE_EXISTS if the name is taken.
 */
enum quorate_status quorate_revision_auth_add_role(struct quorate_revision_auth *auth, const char *role);

/**
 * Removes a role, and revokes it from all users. Returns QUORATE_ERR_ROLE_NOT_FOUND if the role does not exist.
 */
enum quorate_status quorate_revision_auth_delete_role(struct quorate_revision_auth *auth, const char *role);

/**
 * Grants a role to a user. Errors: QUORATE_ERR_USER_NOT_FOUND, QUORATE_ERR_ROLE_NOT_FOUND.
 */
enum quorate_status quorate_revision_auth_grant_role(struct quorate_revision_auth *auth,
                                                     const char *user,
                                                     const char *role);

/**
 * Revokes a role from a user. Errors: QUORATE_ERR_USER_NOT_FOUND, QUORATE_ERR_ROLE_NOT_GRANTED.
 */
enum quorate_status quorate_revision_auth_revoke_role(struct quorate_revision_auth *auth,
                                                      const char *user,
                                                      const char *role);

/**
 * Grants a role access to `key`, or to the keys up to but excluding `range_end` if `range_end_len` is not 0.
 * `permission` is a quorate_revision_permission. It replaces the role's permission for exactly that range, if it has
 * one.
 *
 * Errors: QUORATE_ERR_ROLE_NOT_FOUND, QUORATE_ERR_INVALID_AUTH_MGMT for an empty range, and
 * QUORATE_ERR_INVALID_ARGUMENT for an unknown `permission`.
 */
enum quorate_status quorate_revision_auth_grant_permission(struct quorate_revision_auth *auth,
                                                           const char *role,
                                                           uint32_t permission,
                                                           const uint8_t *key,
                                                           size_t key_len,
                                                           const uint8_t *range_end,
                                                           size_t range_end_len);

/**
 * Revokes a role's permission for exactly this range of keys. Errors: QUORATE_ERR_ROLE_NOT_FOUND,
 * QUORATE_ERR_PERMISSION_NOT_GRANTED.
 */
enum quorate_status quorate_revision_auth_revoke_permission(struct quorate_revision_auth *auth,
                                                            const char *role,
                                                            const uint8_t *key,
                                                            size_t key_len,
                                                            const uint8_t *range_end,
                                                            size_t range_end_len);

/**
 * Checks that `user` may send the JSON `body` to the NUL-terminated gateway `path`. `store` is used to look up the
 * keys attached to a lease.
 *
 * Returns QUORATE_OK if the request is allowed, QUORATE_ERR_PERMISSION_DENIED if it is not or the user is unknown, and
 * QUORATE_ERR_INVALID_MESSAGE if it is malformed.
 */
enum quorate_status quorate_revision_auth_check(const struct quorate_revision_auth *auth,
                                                const char *user,
                                                const char *path,
                                                const uint8_t *body,
                                                size_t body_len,
                                                const struct quorate_revision_store *store);

/* ---- The key-value store. ---- */

/**
 * Fills `config` with the default settings.
 */
enum quorate_status quorate_revision_config_init(struct quorate_revision_config *config);

/**
 * Creates an empty store at revision 1, and writes it to `store`. `config` may be NULL for the defaults.
 * Free the store with quorate_revision_store_free. Returns QUORATE_ERR_INVALID_ARGUMENT for an unknown `etcd_minor`.
 */
enum quorate_status quorate_revision_store_new(const struct quorate_revision_config *config,
                                               struct quorate_revision_store **store);

/**
 * Serializes the replicated state: keys with their history, revisions and leases. The clock, watches and outputs are
 * local, and are left out. Stores that applied the same commands return the same bytes. The last eight bytes are a
 * hash of the rest.
 *
 * The snapshot is appended to `buffer`, and is the same in every language.
 */
enum quorate_status quorate_revision_store_snapshot(const struct quorate_revision_store *store,
                                                    struct quorate_buffer *buffer);

/**
 * Replaces the store's contents with a snapshot. Watches continue with the events that they missed, or are canceled
 * if those have been compacted. If the snapshot is older than the store, all watches are canceled. This also opens
 * the file that `etcdctl snapshot save` gets from a gateway.
 *
 * Returns QUORATE_ERR_INVALID_SNAPSHOT if the `len` bytes at `data` are not a valid snapshot.
 */
enum quorate_status quorate_revision_store_restore(struct quorate_revision_store *store,
                                                   const uint8_t *data,
                                                   size_t len);

/**
 * Writes a key, and attaches it to the lease with the ID `lease`, or to none if that is 0. Unless `revision` is NULL,
 * it receives the revision of the write.
 *
 * Returns QUORATE_ERR_EMPTY_KEY if the key is empty, and QUORATE_ERR_LEASE_NOT_FOUND if the lease does not exist.
 */
enum quorate_status quorate_revision_put(struct quorate_revision_store *store,
                                         const uint8_t *key,
                                         size_t key_len,
                                         const uint8_t *value,
                                         size_t value_len,
                                         int64_t lease,
                                         int64_t *revision);

/**
 * Reads a key at `revision`, or at the current revision if that is 0, into `kv`. Its views are valid until the next
 * call of this function on `store`.
 *
 * Returns QUORATE_NOTHING if the key does not exist. Errors: QUORATE_ERR_EMPTY_KEY, QUORATE_ERR_FUTURE_REVISION,
 * QUORATE_ERR_COMPACTED.
 */
enum quorate_status quorate_revision_get(struct quorate_revision_store *store,
                                         const uint8_t *key,
                                         size_t key_len,
                                         int64_t revision,
                                         struct quorate_revision_key_value *kv);

/**
 * Reads the keys from `key` up to but excluding `range_end` at `revision`, or at the current revision if that is 0. A
 * `range_end` of one zero byte selects all keys from `key` on. `limit` is the maximum number of keys, or 0 for all.
 *
 * `kvs` receives an array in key order, and `count` its length. It is valid until the next call of this function on
 * `store`. Errors: QUORATE_ERR_EMPTY_KEY, QUORATE_ERR_FUTURE_REVISION, QUORATE_ERR_COMPACTED.
 */
enum quorate_status quorate_revision_range(struct quorate_revision_store *store,
                                           const uint8_t *key,
                                           size_t key_len,
                                           const uint8_t *range_end,
                                           size_t range_end_len,
                                           int64_t revision,
                                           int64_t limit,
                                           const struct quorate_revision_key_value **kvs,
                                           size_t *count);

/**
 * Deletes `key`, or the keys from `key` up to but excluding `range_end` if `range_end_len` is not 0. Unless `deleted`
 * is NULL, it receives the number of deleted keys.
 *
 * Returns QUORATE_ERR_EMPTY_KEY if the key is empty.
 */
enum quorate_status quorate_revision_delete(struct quorate_revision_store *store,
                                            const uint8_t *key,
                                            size_t key_len,
                                            const uint8_t *range_end,
                                            size_t range_end_len,
                                            int64_t *deleted);

/**
 * Compacts the history, so that revisions before `revision` can no longer be read or watched. This takes effect
 * immediately. The memory is freed incrementally by later writes and ticks.
 *
 * Returns QUORATE_ERR_COMPACTED if `revision` is already compacted, and QUORATE_ERR_FUTURE_REVISION if it does not
 * exist yet.
 */
enum quorate_status quorate_revision_compact(struct quorate_revision_store *store, int64_t revision);

/**
 * Grants a lease for `ttl` seconds. With an `id` of 0, the store chooses the lease ID. Unless `granted` is NULL, it
 * receives the ID. `now` is in milliseconds.
 *
 * When the lease expires, quorate_revision_store_poll returns QUORATE_REVISION_LEASE_ENDED, and the caller must revoke
 * it. In a Raft group only the primary reports this, so each member must call quorate_revision_set_term before it
 * applies anything.
 *
 * Errors: QUORATE_ERR_LEASE_EXISTS, QUORATE_ERR_LEASE_TTL_TOO_LARGE.
 */
enum quorate_status quorate_revision_lease_grant(struct quorate_revision_store *store,
                                                 int64_t ttl,
                                                 int64_t id,
                                                 uint64_t now,
                                                 int64_t *granted);

/**
 * Revokes a lease, and deletes its keys in one revision. Returns QUORATE_ERR_LEASE_NOT_FOUND if no lease has this
 * `id`.
 */
enum quorate_status quorate_revision_lease_revoke(struct quorate_revision_store *store, int64_t id);

/**
 * Renews the lease `id` at the time `now`, in milliseconds. Unless `ttl` is NULL, it receives the new TTL in seconds,
 * which is 0 if the lease has expired or does not exist. In a Raft group, call this on the primary.
 */
enum quorate_status quorate_revision_lease_keep_alive(struct quorate_revision_store *store,
                                                      int64_t id,
                                                      uint64_t now,
                                                      int64_t *ttl);

/**
 * Handles a POST of the `len` bytes at `data` to the NUL-terminated `path`, as etcd's JSON gateway does. This includes
 * transactions. A store can thus replace a cluster for an etcd client, with or without an HTTP server. Requests over
 * 1.5 MiB are rejected, as in etcd. `now` is in milliseconds.
 *
 * Unless `http_status` is NULL, it receives 200 or the HTTP status of the error. `body` receives the NUL-terminated
 * JSON response, which is valid until the next call of this function on `store`.
 */
enum quorate_status quorate_revision_serve(struct quorate_revision_store *store,
                                           const char *path,
                                           const uint8_t *data,
                                           size_t len,
                                           uint64_t now,
                                           uint16_t *http_status,
                                           const char **body);

/**
 * Handles a client's JSON message on the /v3/watch stream with the ID `stream`: a create_request, cancel_request or
 * progress_request. Responses come from quorate_revision_store_poll.
 *
 * Returns QUORATE_ERR_INVALID_MESSAGE if the `len` bytes at `data` are not such a message.
 */
enum quorate_status quorate_revision_serve_watch(struct quorate_revision_store *store,
                                                 uint64_t stream,
                                                 const uint8_t *data,
                                                 size_t len);

/**
 * Creates a watch on a stream. Its responses come from `quorate_revision_store_poll`. The first response either
 * confirms the watch and has its ID, or has `canceled` set and gives the reason.
 *
 * The caller chooses the `stream` ID. The watch covers `key`, or the keys up to but excluding `range_end` if
 * `range_end_len` is not 0. `start_revision` is the first revision to report, or 0 for future changes only. If
 * `prev_kv` is nonzero, events include the previous key-value pair.
 */
enum quorate_status quorate_revision_watch(struct quorate_revision_store *store,
                                           uint64_t stream,
                                           const uint8_t *key,
                                           size_t key_len,
                                           const uint8_t *range_end,
                                           size_t range_end_len,
                                           int64_t start_revision,
                                           uint8_t prev_kv);

/**
 * Pauses a stream, for backpressure. Its watches keep their positions, and cost nothing until
 * `quorate_revision_resume_stream`.
 */
enum quorate_status quorate_revision_pause_stream(struct quorate_revision_store *store, uint64_t stream);

/**
 * Resumes a paused stream. Each watch first gets the events that it missed, or is canceled if they have been
 * compacted.
 */
enum quorate_status quorate_revision_resume_stream(struct quorate_revision_store *store, uint64_t stream);

/**
 * Closes a stream: removes its watches and drops its pending outputs.
 */
enum quorate_status quorate_revision_close_stream(struct quorate_revision_store *store, uint64_t stream);

/**
 * Writes the next output to `output`, which invalidates the views of the previous one. Returns QUORATE_NOTHING, and
 * leaves `output` unchanged, if there is none.
 */
enum quorate_status quorate_revision_store_poll(struct quorate_revision_store *store,
                                                struct quorate_revision_store_output *output);

/**
 * Advances the clock to `now`, in milliseconds. Reports expired leases, sends progress notifications and frees
 * compacted history. Takes less than a millisecond.
 */
enum quorate_status quorate_revision_store_tick(struct quorate_revision_store *store, uint64_t now);

/**
 * Writes the time in milliseconds at which quorate_revision_store_tick is next due to `at`. Returns QUORATE_NOTHING if
 * no timer is pending.
 */
enum quorate_status quorate_revision_store_next_tick(const struct quorate_revision_store *store,
                                                     uint64_t *at);

/**
 * Sets whether this store is the primary, which tracks lease expiry. Make the Raft leader's store the primary, and
 * also a standalone store that was restored from a snapshot. The last keep-alives are unknown, so every lease
 * restarts with `extra_ms` more milliseconds; pass the election timeout.
 *
 * `primary` is nonzero for yes, and `now` is in milliseconds. A new standalone store becomes the primary with its
 * first lease.
 */
enum quorate_status quorate_revision_set_primary(struct quorate_revision_store *store,
                                                 uint8_t primary,
                                                 uint64_t extra_ms,
                                                 uint64_t now);

/**
 * Sets the Raft term that response headers report.
 */
enum quorate_status quorate_revision_set_term(struct quorate_revision_store *store, uint64_t term);

/**
 * Writes the store's current revision to `revision`, and the revision of its last compaction to `compacted`, or -1 if
 * there was none. Either pointer may be NULL.
 */
enum quorate_status quorate_revision_of(const struct quorate_revision_store *store,
                                        int64_t *revision,
                                        int64_t *compacted);

/**
 * Appends to `buffer` the range end that selects all keys starting with the `len` bytes at `data`.
 *
 * Returns QUORATE_ERR_INVALID_ARGUMENT if `data` points into `buffer`.
 */
enum quorate_status quorate_revision_prefix_end(const uint8_t *data, size_t len, struct quorate_buffer *buffer);

/**
 * Takes the next lease checkpoint for the primary to propose: writes a lease ID to `lease`, and its remaining TTL in
 * seconds to `remaining_s`. Returns QUORATE_NOTHING if there is none. `now` is in milliseconds.
 *
 * Call this after each tick. Also call it after each keep-alive, and apply the checkpoint before you respond. Without
 * checkpoints, each new leader resets leases to their full TTL.
 */
enum quorate_status quorate_revision_next_lease_checkpoint(struct quorate_revision_store *store,
                                                           uint64_t now,
                                                           int64_t *lease,
                                                           int64_t *remaining_s);

/**
 * Applies a lease checkpoint from the Raft log. `remaining_s` is in seconds. Unknown leases are ignored.
 */
enum quorate_status quorate_revision_checkpoint_lease(struct quorate_revision_store *store,
                                                      int64_t lease,
                                                      int64_t remaining_s);

/* ---- Lifecycle functions of quorate_revision_client. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_revision_client_free(struct quorate_revision_client *handle);

/**
 * Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL or invalid.
 * Free the copy with quorate_revision_client_free.
 */
struct quorate_revision_client *quorate_revision_client_clone(const struct quorate_revision_client *handle);

/**
 * Appends the saved state of `handle` to `buffer`, including any outputs that have not been polled.
 *
 * quorate_revision_client_from_state restores it, in any language, on any platform and in later releases.
 * Use it to move, inspect or branch a running object. An object that has a persist output must restart from the
 * persisted data after a crash, because an older saved state could break a promise such as a vote.
 */
enum quorate_status quorate_revision_client_state(const struct quorate_revision_client *handle,
    struct quorate_buffer *buffer);

/**
 * Restores a saved state from the `len` bytes at `data`, and writes the new handle to `handle`.
 * Free it with quorate_revision_client_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE if the bytes are damaged or belong to another type. Unless `error` is NULL, the
 * reason is then written to its `cap` bytes, NUL-terminated. The checksum does not detect forgery: calls on a forged
 * state may give wrong results or QUORATE_ERR_PANIC.
 */
enum quorate_status quorate_revision_client_from_state(const uint8_t *data,
    size_t len,
    struct quorate_revision_client **handle,
    char *error,
    size_t cap);

/**
 * Returns a hash of the state of `handle`, which is the same on every platform and in every language.
 * Returns 0 if `handle` is NULL or invalid.
 */
uint64_t quorate_revision_client_state_hash(const struct quorate_revision_client *handle);

/**
 * Returns the status of the last input that `handle` rejected, or QUORATE_OK if there was none.
 * Misuse, such as a NULL argument, is not recorded.
 */
enum quorate_status quorate_revision_client_error_code(const struct quorate_revision_client *handle);

/**
 * Writes the message of the last input that `handle` rejected to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `handle` is NULL or invalid.
 */
size_t quorate_revision_client_error(const struct quorate_revision_client *handle, char *buf, size_t cap);

/* ---- Lifecycle functions of quorate_revision_cluster. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_revision_cluster_free(struct quorate_revision_cluster *handle);

/**
 * Returns the status of the last input that `handle` rejected, or QUORATE_OK if there was none.
 * Misuse, such as a NULL argument, is not recorded.
 */
enum quorate_status quorate_revision_cluster_error_code(const struct quorate_revision_cluster *handle);

/**
 * Writes the message of the last input that `handle` rejected to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `handle` is NULL or invalid.
 */
size_t quorate_revision_cluster_error(const struct quorate_revision_cluster *handle, char *buf, size_t cap);

/* ---- Lifecycle functions of quorate_revision_gateway. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_revision_gateway_free(struct quorate_revision_gateway *handle);

/* ---- Lifecycle functions of quorate_revision_snowflake. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_revision_snowflake_free(struct quorate_revision_snowflake *handle);

/* ---- Lifecycle functions of quorate_revision_auth. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_revision_auth_free(struct quorate_revision_auth *handle);

/**
 * Appends the saved state of `handle` to `buffer`, including any outputs that have not been polled.
 *
 * quorate_revision_auth_from_state restores it, in any language, on any platform and in later releases.
 * Use it to move, inspect or branch a running object. An object that has a persist output must restart from the
 * persisted data after a crash, because an older saved state could break a promise such as a vote.
 */
enum quorate_status quorate_revision_auth_state(const struct quorate_revision_auth *handle,
    struct quorate_buffer *buffer);

/**
 * Restores a saved state from the `len` bytes at `data`, and writes the new handle to `handle`.
 * Free it with quorate_revision_auth_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE if the bytes are damaged or belong to another type. Unless `error` is NULL, the
 * reason is then written to its `cap` bytes, NUL-terminated. The checksum does not detect forgery: calls on a forged
 * state may give wrong results or QUORATE_ERR_PANIC.
 */
enum quorate_status quorate_revision_auth_from_state(const uint8_t *data,
    size_t len,
    struct quorate_revision_auth **handle,
    char *error,
    size_t cap);

/* ---- Lifecycle functions of quorate_revision_store. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_revision_store_free(struct quorate_revision_store *handle);

/**
 * Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL or invalid.
 * Free the copy with quorate_revision_store_free.
 */
struct quorate_revision_store *quorate_revision_store_clone(const struct quorate_revision_store *handle);

/**
 * Appends the saved state of `handle` to `buffer`, including any outputs that have not been polled.
 *
 * quorate_revision_store_from_state restores it, in any language, on any platform and in later releases.
 * Use it to move, inspect or branch a running object. An object that has a persist output must restart from the
 * persisted data after a crash, because an older saved state could break a promise such as a vote.
 */
enum quorate_status quorate_revision_store_state(const struct quorate_revision_store *handle,
    struct quorate_buffer *buffer);

/**
 * Restores a saved state from the `len` bytes at `data`, and writes the new handle to `handle`.
 * Free it with quorate_revision_store_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE if the bytes are damaged or belong to another type. Unless `error` is NULL, the
 * reason is then written to its `cap` bytes, NUL-terminated. The checksum does not detect forgery: calls on a forged
 * state may give wrong results or QUORATE_ERR_PANIC.
 */
enum quorate_status quorate_revision_store_from_state(const uint8_t *data,
    size_t len,
    struct quorate_revision_store **handle,
    char *error,
    size_t cap);

/**
 * Returns a hash of the state of `handle`, which is the same on every platform and in every language.
 * Returns 0 if `handle` is NULL or invalid.
 */
uint64_t quorate_revision_store_state_hash(const struct quorate_revision_store *handle);

/**
 * Returns the status of the last input that `handle` rejected, or QUORATE_OK if there was none.
 * Misuse, such as a NULL argument, is not recorded.
 */
enum quorate_status quorate_revision_store_error_code(const struct quorate_revision_store *handle);

/**
 * Writes the message of the last input that `handle` rejected to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `handle` is NULL or invalid.
 */
size_t quorate_revision_store_error(const struct quorate_revision_store *handle, char *buf, size_t cap);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_REVISION_H */
