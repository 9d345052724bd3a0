/*
 * etcd's history of every key, and what its clients do.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * A copy of a range of keys that follows etcd.
 *     quorate_revision_cache_new - A copy of a key or a range, with its last `window` revisions (2048 is usual).
 *     quorate_revision_cache_refresh - Has it catch up with etcd.
 *     quorate_revision_cache_range - Reads the copy, as quorate_revision_range does a store.
 *     quorate_revision_cache_as_of - Up to which revision the copy goes, and when that was heard.
 *     quorate_revision_cache_watch - Makes a watch on the copy, on a stream that the caller numbers.
 *     quorate_revision_cache_close_stream - Ends the watches of a stream.
 *     quorate_revision_cache_poll_watches - What the watches on the copy are told, or QUORATE_NOTHING.
 *
 * What clients of etcd do: a lease, a lock, an election, a transaction, a watch that misses nothing.
 *     quorate_revision_client_answer - The answer to QUORATE_REVISION_CALL: the JSON that etcd's gateway answered
 *         with, whatever the HTTP status was.
 *     quorate_revision_client_watched - A line of the stream of the watch that was asked for last.
 *     quorate_revision_client_watch_lost - The stream of the watch is lost, or could not be made.
 *     quorate_revision_client_session_ended - The session that a lock or a candidate rests on has ended, or must be
 *         thought to have.
 *     quorate_revision_client_tick - The clock reads `now`.
 *     quorate_revision_client_next_tick - When quorate_revision_client_tick has something to do next.
 *     quorate_revision_client_poll - The next thing to do, put to `output`.
 *     quorate_revision_session_new - Makes a session: a lease of one's own, which is kept alive three times in its
 *         life.
 *     quorate_revision_session_start - Asks for the lease: QUORATE_REVISION_STARTED.
 *     quorate_revision_session_close - Ends the lease, and with it all keys that live by it: QUORATE_REVISION_CLOSED.
 *     quorate_revision_session_valid_until_ms - Up to when the holder of a session may act on what rests on its
 *         lease.
 *     quorate_revision_mutex_new - Makes a lock over a name, which is held by a lease: that of a session that has
 *         started.
 *     quorate_revision_mutex_of_session - Makes a lock over a name of a session: the handle is that of the lock from
 *         now on, and functions of sessions still take it.
 *     quorate_revision_client_set_patience - Sets after how many milliseconds without news a lock, a candidate or an
 *         observer looks for itself, because its watch may be dead: 30,000 if nobody does.
 *     quorate_revision_client_needs_token - Whether requests wait for a new token: the last one was refused because
 *         its own is not valid any more.
 *     quorate_revision_mutex_lock - Takes the lock, and waits for it if somebody has it: QUORATE_REVISION_HELD.
 *     quorate_revision_mutex_try_lock - Takes the lock if nobody has it; else QUORATE_REVISION_FAILED with
 *         QUORATE_ERR_LOCKED.
 *     quorate_revision_mutex_unlock - Gives the lock back, or stops to wait for it: QUORATE_REVISION_RELEASED.
 *     quorate_revision_election_new - Makes a candidate for a name, by a lease: that of a session that has started.
 *     quorate_revision_election_of_session - Makes a candidate for a name of a session, as
 *         quorate_revision_mutex_of_session makes a lock.
 *     quorate_revision_election_campaign - Becomes a candidate with a value, and waits until it is elected:
 *         QUORATE_REVISION_ELECTED.
 *     quorate_revision_election_proclaim - Puts another value in place of the leader's: QUORATE_REVISION_PROCLAIMED
 *         or QUORATE_REVISION_NOT_LEADER.
 *     quorate_revision_election_resign - Stops to lead, or to be a candidate: QUORATE_REVISION_RESIGNED.
 *     quorate_revision_client_guard - The condition for transactions that the client holds its lock or leads: as JSON
 *         that goes into their `compare`.
 *     quorate_revision_observer_new - Makes somebody who wants to know who leads, without being a candidate:
 *         QUORATE_REVISION_LEADER.
 *     quorate_revision_stm_new - Makes a transaction that reads first and writes later.
 *     quorate_revision_stm_read - Reads a key: as this transaction wrote it, or as it is in the store.
 *     quorate_revision_stm_write - Writes a key, once the transaction is committed.
 *     quorate_revision_stm_delete - Deletes a key, once the transaction is committed.
 *     quorate_revision_stm_commit - Does it, if what it read still holds: QUORATE_REVISION_COMMITTED,
 *         QUORATE_REVISION_CONFLICT or QUORATE_REVISION_UNKNOWN.
 *     quorate_revision_tracker_new - Makes a watch that misses nothing, repeats nothing and splits nothing, whatever
 *         becomes of its connection.
 *     quorate_revision_tracker_revision - Up to which revision everything was told; -1 before anything was, and for
 *         other clients.
 *     quorate_revision_election_resume - A leader that goes on where it was, by the `token` and the `lease` that
 *         QUORATE_REVISION_ELECTED had.
 *     quorate_revision_fence_admit - Lets a holder's token pass unless a greater one came before:
 *         QUORATE_ERR_STALE_TOKEN.
 *     quorate_revision_stm_read_range - Reads a range, as quorate_revision_stm_read does a key: `kvs` has keys and
 *         values alone, until the next call.
 *     quorate_revision_stm_delete_range - Deletes a range, once the transaction is committed.
 *
 * A server of etcd's JSON gateway, before a store or as a proxy.
 *     quorate_revision_gateway_of_store - One that answers from a copy of a store, as a cluster of one member that
 *         clients find at `url`.
 *     quorate_revision_gateway_of_proxy - One that asks so many members, each of which may take `timeout_ms` (5000 is
 *         usual).
 *     quorate_revision_gateway_accept - A client has connected.
 *     quorate_revision_gateway_connected - A connection to a member stands.
 *     quorate_revision_gateway_received - Bytes came, in whatever pieces.
 *     quorate_revision_gateway_closed - A connection is gone, or did not come about.
 *     quorate_revision_gateway_tick - The clock reads `now`: milliseconds of any clock that does not go back.
 *     quorate_revision_gateway_next_tick - When quorate_revision_gateway_tick has something to do, or
 *         QUORATE_NOTHING.
 *     quorate_revision_gateway_poll - The next thing to do, or QUORATE_NOTHING.
 *
 * Snowflake ids, and numbers for the workers that make them.
 *     quorate_revision_snowflake_new - `after_ms` is the quorate_revision_snowflake_last_ms of the worker's last
 *         life, or 0.
 *     quorate_revision_snowflake_next_id - The next id, when the wall clock reads `unix_ms`.
 *     quorate_revision_snowflake_last_ms - The Unix time in the last id.
 *     quorate_revision_worker_new - A client that holds the least free number under a name, by a lease of its own,
 *         and makes ids with it: none comes twice, whatever clocks and pauses do.
 *     quorate_revision_worker_claim - Claims a number.
 *     quorate_revision_worker_release - Gives the number back, so that the next holder need not wait.
 *     quorate_revision_worker_number - Its number, or QUORATE_ERR_NO_NUMBER.
 *     quorate_revision_worker_next_id - As quorate_revision_snowflake_next_id; QUORATE_ERR_NO_NUMBER if it has none,
 *         or its lease may have ended.
 *
 * Namespaces, users and roles, for requests as the gateway's text.
 *     quorate_revision_namespace_request - Appends to `buffer` what is sent to `path` in place of `body`, so that the
 *         keys under `prefix` look like all keys.
 *     quorate_revision_namespace_response - The same for an answer from `path`, or a line of /v3/watch: the prefix is
 *         taken off.
 *     quorate_revision_auth_new - Makes one without users.
 *     quorate_revision_auth_add_user - Adds a user without roles.
 *     quorate_revision_auth_delete_user - Removes a user.
 *     quorate_revision_auth_add_role - Adds a role that may do nothing.
 *     quorate_revision_auth_delete_role - Removes a role, from its users too.
 *     quorate_revision_auth_grant_role - Gives a user a role.
 *     quorate_revision_auth_revoke_role - Takes a role from a user.
 *     quorate_revision_auth_grant_permission - Gives a role a quorate_revision_permission for a key or a range.
 *     quorate_revision_auth_revoke_permission - Takes that back.
 *     quorate_revision_auth_check - Whether the user may send that JSON to that path: QUORATE_ERR_PERMISSION_DENIED,
 *         QUORATE_ERR_INVALID_MESSAGE.
 *
 * The store.
 *     quorate_revision_config_init - Fills in the defaults.
 *     quorate_revision_store_new - Makes an empty store, at revision 1.
 *     quorate_revision_store_snapshot - Appends everything that members of a group have in common to `buffer`: keys
 *         with their history, revisions, leases.
 *     quorate_revision_store_restore - Takes over what a snapshot has, in place of what is here.
 *     quorate_revision_put - Writes a key.
 *     quorate_revision_get - Reads a key as it is, or as it was at `revision` if that is not 0.
 *     quorate_revision_range - Reads a range of keys as they are, or as they were at `revision` if that is not 0:
 *         `count` of them, in order.
 *     quorate_revision_delete - Deletes a key, or a range of them if `range_end_len` is not 0.
 *     quorate_revision_compact - Forgets what was superseded before a revision.
 *     quorate_revision_lease_grant - Grants a lease for `ttl` seconds.
 *     quorate_revision_lease_revoke - Ends a lease, and deletes its keys in one revision.
 *     quorate_revision_lease_keep_alive - Keeps a lease alive.
 *     quorate_revision_serve - Answers as etcd's JSON gateway does to a POST of the `len` bytes at `data` at `path`,
 *         which is ended by NUL: any request, transactions too.
 *     quorate_revision_serve_watch - Takes what a client sends over a stream of watches (/v3/watch): JSON with a
 *         create_request, a cancel_request or a progress_request.
 *     quorate_revision_watch - Makes a watch of a key, or of a range of them, on a stream: from now on,
 *         quorate_revision_store_poll gives what changes.
 *     quorate_revision_pause_stream - A stream takes nothing for a while.
 *     quorate_revision_resume_stream - A stream takes news again: what it missed comes first, or word that it is
 *         forgotten.
 *     quorate_revision_close_stream - A stream has ended, and its watches with it.
 *     quorate_revision_store_poll - The next thing to do.
 *     quorate_revision_store_tick - The clock reads `now`: leases end, watches hear how far they are, and what is
 *         forgotten is dropped.
 *     quorate_revision_store_next_tick - When quorate_revision_store_tick has something to do next, to `at`.
 *     quorate_revision_set_primary - Makes this store the one that looks at the clock for leases (not 0), or has it
 *         stop (0): in a group the leader's does.
 *     quorate_revision_set_term - The term of the Raft group that the store applies to, which answers carry beside
 *         the revision.
 *     quorate_revision_of - The present revision, to `revision`, and up to which history is forgotten, to
 *         `compacted`: -1 if it never was.
 *     quorate_revision_prefix_end - Appends the range end for all keys that begin with the `len` bytes at `data` to
 *         `buffer`.
 *     quorate_revision_store_of_version - As quorate_revision_store_new, with the rules of etcd 3.`minor`, from 4 to
 *         7.
 *     quorate_revision_next_lease_checkpoint - The next checkpoint for the primary of a group to propose: a lease,
 *         and the seconds that it has left; or QUORATE_NOTHING.
 *     quorate_revision_checkpoint_lease - Applies a checkpoint of the group's log.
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
 * What a store says.
 */
typedef enum quorate_revision_store_output_kind {
    /**
     * What a newer core says and this header does not know.
     */
    QUORATE_REVISION_STORE_UNLISTED = 0,
    /**
     * Send this over a stream of watches.
     */
    QUORATE_REVISION_NEWS = 1,
    /**
     * The time of `lease` is over. Have it revoked: by the group, if the store is one of several. Comes again if it is not.
     */
    QUORATE_REVISION_LEASE_ENDED = 2,
} quorate_revision_store_output_kind;

/**
 * What a client wants done, or says. The first five are for the driver, and alike for all; of the others each client says its own.
 */
typedef enum quorate_revision_client_output_kind {
    /**
     * What a newer core says and this header does not know.
     */
    QUORATE_REVISION_CLIENT_UNLISTED = 0,
    /**
     * Send `body` to etcd's gateway by POST at `path`, and hand over the body of the answer with quorate_revision_client_answer and `id`.
     */
    QUORATE_REVISION_CALL = 1,
    /**
     * Make a watch on a new stream, in place of the last one: send `body` by POST at `path`, and hand over each line that comes with
     * quorate_revision_client_watched; or call quorate_revision_client_watch_lost. `message` is a line of the HTTP header, without its end, that belongs to
     * it: else a server that has lost its leader says nothing, and keeps the stream open.
     */
    QUORATE_REVISION_WATCH = 2,
    /**
     * Ask on that stream how far the watch is. Where one cannot, leave it: the watch is made anew when no answer comes.
     */
    QUORATE_REVISION_REQUEST_PROGRESS = 3,
    /**
     * Close that stream.
     */
    QUORATE_REVISION_END_WATCH = 4,
    /**
     * The client gave up: `status` and `message` say why. It holds nothing, waits for nothing, and may be begun again.
     */
    QUORATE_REVISION_FAILED = 5,
    /**
     * The `lease` of a session is there.
     */
    QUORATE_REVISION_STARTED = 6,
    /**
     * A session was closed. Nothing that rests on the lease holds any more, as in the next two.
     */
    QUORATE_REVISION_CLOSED = 7,
    /**
     * A session is over: the server has no such lease any more. Stop at once.
     */
    QUORATE_REVISION_EXPIRED = 8,
    /**
     * A session is over: it was not heard in time that the lease lives on. Stop at once.
     */
    QUORATE_REVISION_UNSURE = 9,
    /**
     * A lock is held. `token` is greater than that of everybody who held it before: what the lock protects must refuse a lesser one. Without that a
     * lock excludes nobody, for who held it may not know yet that it lost it.
     */
    QUORATE_REVISION_HELD = 10,
    /**
     * A lock is given back.
     */
    QUORATE_REVISION_RELEASED = 11,
    /**
     * An election is won; `token` is as that of a lock.
     */
    QUORATE_REVISION_ELECTED = 12,
    /**
     * The new value of a leader is there, since `revision`.
     */
    QUORATE_REVISION_PROCLAIMED = 13,
    /**
     * It is no leader and no candidate any more, because it wanted so.
     */
    QUORATE_REVISION_RESIGNED = 14,
    /**
     * It does not lead: it wanted to say something, and somebody else does.
     */
    QUORATE_REVISION_NOT_LEADER = 15,
    /**
     * An observer sees that somebody leads, or says something else: `kv`. Nobody leads if its `mod_revision` is 0.
     */
    QUORATE_REVISION_LEADER = 16,
    /**
     * What a transaction read last is known now: read it again.
     */
    QUORATE_REVISION_ANSWERED = 17,
    /**
     * A transaction is done, in `revision` if it wrote something.
     */
    QUORATE_REVISION_COMMITTED = 18,
    /**
     * What a transaction read has changed: run it again from its first read. Its writes are forgotten.
     */
    QUORATE_REVISION_CONFLICT = 19,
    /**
     * The commit of a transaction has no answer: it may be done, and may not. Look before it is run again.
     */
    QUORATE_REVISION_UNKNOWN = 20,
    /**
     * A tracker asks what there is, instead of going on: `message` says why ("start", "compacted", "behind", "other_cluster").
     */
    QUORATE_REVISION_RELISTING = 21,
    /**
     * All that changed in one revision: `events`. If `relisted`, all that changed since the last one: then several changes of a key are one.
     */
    QUORATE_REVISION_CHANGED = 22,
    /**
     * Nothing else happened up to `revision`.
     */
    QUORATE_REVISION_PROGRESS = 23,
    /**
     * Revisions begin anew at `revision`: the store was restored, or is another. The next changes are the difference.
     */
    QUORATE_REVISION_RESTARTED = 24,
} quorate_revision_client_output_kind;

/**
 * What a gateway can want.
 */
typedef enum quorate_revision_gateway_output_kind {
    /**
     * Connect to `member`, and say quorate_revision_gateway_connected or quorate_revision_gateway_closed.
     */
    QUORATE_REVISION_GATEWAY_CONNECT = 1,
    /**
     * Write `data`.
     */
    QUORATE_REVISION_GATEWAY_SEND = 2,
    /**
     * Close the connection once all is written.
     */
    QUORATE_REVISION_GATEWAY_CLOSE = 3,
} quorate_revision_gateway_output_kind;

/**
 * What a transaction may see of others.
 */
typedef enum quorate_revision_isolation {
    /**
     * All that it reads is of one revision, and neither that nor what it writes has changed since.
     */
    QUORATE_REVISION_SERIALIZABLE_SNAPSHOT = 0,
    /**
     * All that it reads is of one revision, and has not changed since.
     */
    QUORATE_REVISION_SERIALIZABLE = 1,
    /**
     * What it reads has not changed since it was read.
     */
    QUORATE_REVISION_REPEATABLE_READS = 2,
    /**
     * What it reads was there.
     */
    QUORATE_REVISION_READ_COMMITTED = 3,
} quorate_revision_isolation;

/**
 * What a role may do with a range of keys.
 */
typedef enum quorate_revision_permission {
    /**
     * Read.
     */
    QUORATE_REVISION_READ = 0,
    /**
     * Write.
     */
    QUORATE_REVISION_WRITE = 1,
    /**
     * Both.
     */
    QUORATE_REVISION_READWRITE = 2,
} quorate_revision_permission;

/**
 * What is done when the clock is behind the last id.
 */
typedef enum quorate_revision_when_behind {
    /**
     * QUORATE_ERR_ID_NOT_DUE, until it has caught up.
     */
    QUORATE_REVISION_WAIT = 0,
    /**
     * Ids go on with times that are yet to come.
     */
    QUORATE_REVISION_BORROW = 1,
    /**
     * QUORATE_ERR_CLOCK_WENT_BACK.
     */
    QUORATE_REVISION_REFUSE = 2,
} quorate_revision_when_behind;

/**
 * Users, their roles, and what these may do. The role "root" may do everything. Names are ended by NUL.
 */
typedef struct quorate_revision_auth quorate_revision_auth;

/**
 * A client of etcd. All are driven alike, whatever they do; the functions of one kind are QUORATE_ERR_WRONG_KIND for the others.
 *
 *     quorate_revision_client *mutex;
 *     quorate_revision_mutex_new((const uint8_t *)"queue", 5, lease, &mutex);                   // 1. make it
 *     quorate_revision_mutex_lock(mutex);                                                       // 2. want something of it
 *     while (quorate_revision_client_poll(mutex, &output) == QUORATE_OK) { ... }                // 3. do what it says, and
 *     quorate_revision_client_answer(mutex, id, body, length, now);                             //    hand over what comes
 *
 * Calls are those of etcd's JSON gateway, so the driver needs HTTP and no more; quorate_revision_serve answers them as well. Times are milliseconds of
 * any clock that does not go back.
 */
typedef struct quorate_revision_client quorate_revision_client;

/**
 * A server of etcd's JSON gateway without its sockets. Tell it of each connection of a client and of what is read, tick it when it wants that, and do
 * what it says.
 */
typedef struct quorate_revision_gateway quorate_revision_gateway;

/**
 * Makes ids that only grow, for a worker whose number is given.
 */
typedef struct quorate_revision_snowflake quorate_revision_snowflake;

/**
 * etcd's history of every key: a store that remembers each version, tells what changes, and forgets when told to. Times are milliseconds of any
 * clock that does not go back; they matter to leases and to progress alone.
 *
 *     quorate_revision_store *store;
 *     quorate_revision_store_new(NULL, &store);                                                        // 1. make it
 *     quorate_revision_put(store, (const uint8_t *)"a", 1, (const uint8_t *)"1", 1, 0, &revision);     // 2. ask it for things
 *     while (quorate_revision_store_poll(store, &output) == QUORATE_OK) { ... }                        // 3. do what it says
 *
 * What is not a function here is a request of etcd's JSON gateway: quorate_revision_serve. A refused request changes nothing. What a function
 * hands out is valid until the same function is called again on that store, or until it is freed.
 */
typedef struct quorate_revision_store quorate_revision_store;

/**
 * A key as it was at one revision.
 */
typedef struct quorate_revision_key_value {
    /**
     * The key.
     */
    struct quorate_bytes key;
    /**
     * Its value.
     */
    struct quorate_bytes value;
    /**
     * The revision in which it was created last. 0 in the event of its deletion.
     */
    int64_t create_revision;
    /**
     * The revision in which it was changed last.
     */
    int64_t mod_revision;
    /**
     * How often it was put since it was created. 0 in the event of its deletion.
     */
    int64_t version;
    /**
     * The lease that it lives by; 0 for none.
     */
    int64_t lease;
} quorate_revision_key_value;

/**
 * A change.
 */
typedef struct quorate_revision_event {
    /**
     * Whether the key was deleted, or its lease ended; else it was put.
     */
    bool deleted;
    /**
     * The key as it is now; of a deleted one only its name and the revision.
     */
    struct quorate_revision_key_value kv;
    /**
     * What it was before, if that was asked for and is known; its `mod_revision` is 0 if not.
     */
    struct quorate_revision_key_value prev_kv;
} quorate_revision_event;

/**
 * What the caller must do. Its views are valid until the next poll of the store, or until it is freed.
 */
typedef struct quorate_revision_store_output {
    /**
     * What it is. All that follows but `lease` is of news.
     */
    enum quorate_revision_store_output_kind kind;
    /**
     * QUORATE_REVISION_LEASE_ENDED: which.
     */
    int64_t lease;
    /**
     * Over which stream.
     */
    uint64_t stream;
    /**
     * Of which watch; -1 for all of the stream.
     */
    int64_t watch_id;
    /**
     * The store's revision. If there are no events, and it is not 0, all up to there were told.
     */
    int64_t revision;
    /**
     * Not 0 if the watch ended because what it wanted is forgotten: up to there.
     */
    int64_t compact_revision;
    /**
     * What changed, in order.
     */
    const struct quorate_revision_event *events;
    /**
     * How many.
     */
    size_t event_count;
    /**
     * The same as a line of the stream that etcd's gateway has, without an end of line. Ended by NUL.
     */
    const char *json;
    /**
     * The watch was made.
     */
    bool created;
    /**
     * The watch has ended.
     */
    bool canceled;
} quorate_revision_store_output;

/**
 * What the caller must do, or may want to know. What its kind does not name is 0 or NULL. Its views are valid until the next poll of the client, or until
 * it is freed. Texts are ended by NUL.
 */
typedef struct quorate_revision_client_output {
    /**
     * What it is.
     */
    enum quorate_revision_client_output_kind kind;
    /**
     * Why the client gave up: QUORATE_ERR_SESSION_EXPIRED, QUORATE_ERR_LOCKED, QUORATE_ERR_WATCH_ENDED, or what etcd refused.
     */
    enum quorate_status status;
    /**
     * What to answer a call with.
     */
    uint64_t id;
    /**
     * Where the gateway takes a call or a watch.
     */
    const char *path;
    /**
     * The JSON of a call or a watch.
     */
    const char *body;
    /**
     * Words for people; of a watch a line of the header.
     */
    const char *message;
    /**
     * The number of a lease.
     */
    int64_t lease;
    /**
     * The token of a lock, or of a leader.
     */
    int64_t token;
    /**
     * A revision of the store.
     */
    int64_t revision;
    /**
     * A leader's key.
     */
    struct quorate_revision_key_value kv;
    /**
     * What changed, in order.
     */
    const struct quorate_revision_event *events;
    /**
     * How many.
     */
    size_t event_count;
    /**
     * Whether the events are a difference between then and now.
     */
    bool relisted;
} quorate_revision_client_output;

/**
 * What a gateway wants done. It is valid until the next poll.
 */
typedef struct quorate_revision_gateway_output {
    /**
     * What.
     */
    enum quorate_revision_gateway_output_kind kind;
    /**
     * With which connection.
     */
    uint32_t link;
    /**
     * Which member, from 0 on.
     */
    uint32_t member;
    /**
     * What is written.
     */
    struct quorate_bytes data;
} quorate_revision_gateway_output;

/**
 * How ids are made; NULL in its place is the defaults. All who make ids of one kind have the same epoch and bits, at most 64 in all.
 */
typedef struct quorate_revision_snowflake_config {
    /**
     * The Unix time from which milliseconds are counted. Default 1577836800000, the beginning of 2020.
     */
    uint64_t epoch_ms;
    /**
     * Default 41.
     */
    uint32_t time_bits;
    /**
     * Default 10; at most 16.
     */
    uint32_t worker_bits;
    /**
     * Default 12.
     */
    uint32_t sequence_bits;
    /**
     * A quorate_revision_when_behind. Default QUORATE_REVISION_WAIT.
     */
    uint32_t when_behind;
    /**
     * How far the clock may go back before that is refused in any case, and how much time is borrowed. Default 10000.
     */
    uint64_t tolerance_ms;
} quorate_revision_snowflake_config;

/**
 * Settings of a store, to be filled by quorate_revision_config_init before single ones are changed.
 */
typedef struct quorate_revision_config {
    /**
     * What answers say which cluster it is. Default 0.
     */
    uint64_t cluster_id;
    /**
     * What answers say which member it is. Default 0.
     */
    uint64_t member_id;
    /**
     * The most requests, or conditions, of a transaction; those of one within count too. Default 128.
     */
    uint64_t max_txn_ops;
    /**
     * What a lease lasts at least, in seconds: longer than an election. Default 2.
     */
    int64_t min_lease_ttl_s;
    /**
     * After how long without news a watch that wants it is told how far it is. Default 600,000.
     */
    uint64_t progress_notify_ms;
    /**
     * The most bytes of events in an answer that may be cut in parts. Default 2 MiB.
     */
    uint64_t max_response_bytes;
    /**
     * The most revisions in an answer to a watch that is behind. Default 1,000.
     */
    uint64_t max_batch_revisions;
    /**
     * How many superseded changes are dropped with each write, after history is forgotten. Default 16.
     */
    uint64_t sweep_per_write;
    /**
     * Whether the rules of etcd 3.4 hold where they differ from the latest ones: 0 for no and anything else for yes. Default no.
     */
    uint8_t as_v3_4;
} quorate_revision_config;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- A copy of a range of keys that follows etcd. ---- */

/**
 * A copy of a key or a range, with its last `window` revisions (2048 is usual). It is driven as a tracker is, and says the same.
 */
enum quorate_status quorate_revision_cache_new(const uint8_t *key,
                                               size_t key_len,
                                               const uint8_t *range_end,
                                               size_t range_end_len,
                                               int64_t window,
                                               struct quorate_revision_client **client);

/**
 * Has it catch up with etcd. After QUORATE_REVISION_ANSWERED, a read sees every write that was done before.
 */
enum quorate_status quorate_revision_cache_refresh(struct quorate_revision_client *client);

/**
 * Reads the copy, as quorate_revision_range does a store.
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
 * Up to which revision the copy goes, and when that was heard.
 */
enum quorate_status quorate_revision_cache_as_of(struct quorate_revision_client *client,
                                                 int64_t *revision,
                                                 uint64_t *heard_ms);

/**
 * Makes a watch on the copy, on a stream that the caller numbers. A `start_revision` of 0 is now.
 */
enum quorate_status quorate_revision_cache_watch(struct quorate_revision_client *client,
                                                 uint64_t stream,
                                                 const uint8_t *key,
                                                 size_t key_len,
                                                 const uint8_t *range_end,
                                                 size_t range_end_len,
                                                 int64_t start_revision);

/**
 * Ends the watches of a stream.
 */
enum quorate_status quorate_revision_cache_close_stream(struct quorate_revision_client *client, uint64_t stream);

/**
 * What the watches on the copy are told, or QUORATE_NOTHING. It is valid until the next call of this.
 */
enum quorate_status quorate_revision_cache_poll_watches(struct quorate_revision_client *client,
                                                        struct quorate_revision_store_output *output);

/* ---- What clients of etcd do: a lease, a lock, an election, a transaction, a watch that misses nothing. ---- */

/**
 * The answer to QUORATE_REVISION_CALL: the JSON that etcd's gateway answered with, whatever the HTTP status was. `data` is NULL if there is none, because
 * the connection failed or time ran out. An answer that came too late is passed over.
 *
 * QUORATE_ERR_INVALID_MESSAGE for what is no answer of the gateway: NULL is to be said then.
 */
enum quorate_status quorate_revision_client_answer(struct quorate_revision_client *client,
                                                   uint64_t id,
                                                   const uint8_t *data,
                                                   size_t len,
                                                   uint64_t now);

/**
 * A line of the stream of the watch that was asked for last. QUORATE_ERR_INVALID_MESSAGE if it is no news: the watch is lost then.
 */
enum quorate_status quorate_revision_client_watched(struct quorate_revision_client *client,
                                                    const uint8_t *line,
                                                    size_t len,
                                                    uint64_t now);

/**
 * The stream of the watch is lost, or could not be made.
 */
enum quorate_status quorate_revision_client_watch_lost(struct quorate_revision_client *client, uint64_t now);

/**
 * The session that a lock or a candidate rests on has ended, or must be thought to have. It is nothing to the others.
 */
enum quorate_status quorate_revision_client_session_ended(struct quorate_revision_client *client);

/**
 * The clock reads `now`.
 */
enum quorate_status quorate_revision_client_tick(struct quorate_revision_client *client, uint64_t now);

/**
 * When quorate_revision_client_tick has something to do next. QUORATE_NOTHING while there is nothing.
 */
enum quorate_status quorate_revision_client_next_tick(const struct quorate_revision_client *client, uint64_t *now);

/**
 * The next thing to do, put to `output`. QUORATE_NOTHING when there is nothing.
 */
enum quorate_status quorate_revision_client_poll(struct quorate_revision_client *client,
                                                 struct quorate_revision_client_output *output);

/**
 * Makes a session: a lease of one's own, which is kept alive three times in its life. It ends for its holder before it can end for the server.
 *
 * `ttl_s` is how many seconds the lease lasts when it is not kept alive (60 is usual); `lease` its number, 0 to have one chosen; `margin_ms` how long
 * before it can end its holder must think it lost (1,000 is usual): more than clocks drift in that time, and than it takes to stop what the holder does.
 */
enum quorate_status quorate_revision_session_new(int64_t ttl_s,
                                                 int64_t lease,
                                                 uint64_t margin_ms,
                                                 struct quorate_revision_client **client);

/**
 * Asks for the lease: QUORATE_REVISION_STARTED.
 */
enum quorate_status quorate_revision_session_start(struct quorate_revision_client *client, uint64_t now);

/**
 * Ends the lease, and with it all keys that live by it: QUORATE_REVISION_CLOSED.
 */
enum quorate_status quorate_revision_session_close(struct quorate_revision_client *client, uint64_t now);

/**
 * Up to when the holder of a session may act on what rests on its lease. 0 if it may not, and for other clients that have none.
 */
uint64_t quorate_revision_session_valid_until_ms(const struct quorate_revision_client *client);

/**
 * Makes a lock over a name, which is held by a lease: that of a session that has started. Its queue is the one of etcdctl and of other clients.
 * quorate_revision_mutex_of_session needs no such care.
 *
 * QUORATE_ERR_NO_LEASE for lease 0.
 */
enum quorate_status quorate_revision_mutex_new(const uint8_t *name,
                                               size_t len,
                                               int64_t lease,
                                               struct quorate_revision_client **client);

/**
 * Makes a lock over a name of a session: the handle is that of the lock from now on, and functions of sessions still take it. The session begins and ends
 * with the lock, is kept alive by the same loop, and when it ends the lock says so. Nothing else is to be told.
 *
 * QUORATE_ERR_NO_SESSION for what is none.
 */
enum quorate_status quorate_revision_mutex_of_session(struct quorate_revision_client *client,
                                                      const uint8_t *name,
                                                      size_t len);

/**
 * Sets after how many milliseconds without news a lock, a candidate or an observer looks for itself, because its watch may be dead: 30,000 if nobody does.
 */
enum quorate_status quorate_revision_client_set_patience(struct quorate_revision_client *client,
                                                         uint64_t milliseconds);

/**
 * Whether requests wait for a new token: the last one was refused because its own is not valid any more. Get one from /v3/auth/authenticate; they are
 * sent again by themselves. False on misuse.
 */
bool quorate_revision_client_needs_token(const struct quorate_revision_client *client);

/**
 * Takes the lock, and waits for it if somebody has it: QUORATE_REVISION_HELD.
 */
enum quorate_status quorate_revision_mutex_lock(struct quorate_revision_client *client);

/**
 * Takes the lock if nobody has it; else QUORATE_REVISION_FAILED with QUORATE_ERR_LOCKED.
 */
enum quorate_status quorate_revision_mutex_try_lock(struct quorate_revision_client *client);

/**
 * Gives the lock back, or stops to wait for it: QUORATE_REVISION_RELEASED.
 */
enum quorate_status quorate_revision_mutex_unlock(struct quorate_revision_client *client);

/**
 * Makes a candidate for a name, by a lease: that of a session that has started. QUORATE_ERR_NO_LEASE for lease 0.
 */
enum quorate_status quorate_revision_election_new(const uint8_t *name,
                                                  size_t len,
                                                  int64_t lease,
                                                  struct quorate_revision_client **client);

/**
 * Makes a candidate for a name of a session, as quorate_revision_mutex_of_session makes a lock.
 */
enum quorate_status quorate_revision_election_of_session(struct quorate_revision_client *client,
                                                         const uint8_t *name,
                                                         size_t len);

/**
 * Becomes a candidate with a value, and waits until it is elected: QUORATE_REVISION_ELECTED.
 */
enum quorate_status quorate_revision_election_campaign(struct quorate_revision_client *client,
                                                       const uint8_t *value,
                                                       size_t len);

/**
 * Puts another value in place of the leader's: QUORATE_REVISION_PROCLAIMED or QUORATE_REVISION_NOT_LEADER.
 */
enum quorate_status quorate_revision_election_proclaim(struct quorate_revision_client *client,
                                                       const uint8_t *value,
                                                       size_t len);

/**
 * Stops to lead, or to be a candidate: QUORATE_REVISION_RESIGNED.
 */
enum quorate_status quorate_revision_election_resign(struct quorate_revision_client *client);

/**
 * The condition for transactions that the client holds its lock or leads: as JSON that goes into their `compare`. They do nothing if it does not any
 * more. Valid until the next call of this function with the client. QUORATE_ERR_WRONG_KIND for what is neither a lock nor a candidate.
 */
enum quorate_status quorate_revision_client_guard(struct quorate_revision_client *client,
                                                  const char **guard);

/**
 * Makes somebody who wants to know who leads, without being a candidate: QUORATE_REVISION_LEADER.
 */
enum quorate_status quorate_revision_observer_new(const uint8_t *name,
                                                  size_t len,
                                                  struct quorate_revision_client **client);

/**
 * Makes a transaction that reads first and writes later. `isolation` is a quorate_revision_isolation. Read, write and commit; at
 * QUORATE_REVISION_CONFLICT, do the same again.
 */
enum quorate_status quorate_revision_stm_new(uint32_t isolation,
                                             struct quorate_revision_client **client);

/**
 * Reads a key: as this transaction wrote it, or as it is in the store. The `data` of `value` is NULL if there is none. QUORATE_NEED_MORE says that it has
 * to be asked for first: read again when QUORATE_REVISION_ANSWERED has come. `value` is valid until the next read.
 */
enum quorate_status quorate_revision_stm_read(struct quorate_revision_client *client,
                                              const uint8_t *key,
                                              size_t len,
                                              struct quorate_bytes *value);

/**
 * Writes a key, once the transaction is committed. `lease` is what it lives by, 0 for none.
 */
enum quorate_status quorate_revision_stm_write(struct quorate_revision_client *client,
                                               const uint8_t *key,
                                               size_t key_len,
                                               const uint8_t *value,
                                               size_t value_len,
                                               int64_t lease);

/**
 * Deletes a key, once the transaction is committed.
 */
enum quorate_status quorate_revision_stm_delete(struct quorate_revision_client *client,
                                                const uint8_t *key,
                                                size_t len);

/**
 * Does it, if what it read still holds: QUORATE_REVISION_COMMITTED, QUORATE_REVISION_CONFLICT or QUORATE_REVISION_UNKNOWN.
 */
enum quorate_status quorate_revision_stm_commit(struct quorate_revision_client *client);

/**
 * Makes a watch that misses nothing, repeats nothing and splits nothing, whatever becomes of its connection. It begins with what there is.
 *
 * It is of one key, or of a range if `range_end_len` is not 0. `progress_ms` is after how long without news it is asked how far the watch is, 0 for never;
 * `patience_ms` how long an answer may take (30,000 is usual).
 */
enum quorate_status quorate_revision_tracker_new(const uint8_t *key,
                                                 size_t key_len,
                                                 const uint8_t *range_end,
                                                 size_t range_end_len,
                                                 uint64_t progress_ms,
                                                 uint64_t patience_ms,
                                                 struct quorate_revision_client **client);

/**
 * Up to which revision everything was told; -1 before anything was, and for other clients.
 */
int64_t quorate_revision_tracker_revision(const struct quorate_revision_client *client);

/**
 * A leader that goes on where it was, by the `token` and the `lease` that QUORATE_REVISION_ELECTED had.
 */
enum quorate_status quorate_revision_election_resume(const uint8_t *name,
                                                     size_t name_len,
                                                     int64_t token,
                                                     int64_t lease,
                                                     struct quorate_revision_client **client);

/**
 * Lets a holder's token pass unless a greater one came before: QUORATE_ERR_STALE_TOKEN. `greatest` is the whole fence: it begins as 0, and is
 * kept with what is protected.
 */
enum quorate_status quorate_revision_fence_admit(int64_t *greatest,
                                                 int64_t token);

/**
 * Reads a range, as quorate_revision_stm_read does a key: `kvs` has keys and values alone, until the next call. It is a conflict if a key of it comes,
 * goes or changes.
 */
enum quorate_status quorate_revision_stm_read_range(struct quorate_revision_client *client,
                                                    const uint8_t *key,
                                                    size_t key_len,
                                                    const uint8_t *range_end,
                                                    size_t range_end_len,
                                                    const struct quorate_revision_key_value **kvs,
                                                    size_t *count);

/**
 * Deletes a range, once the transaction is committed. What is written into it afterwards stays.
 */
enum quorate_status quorate_revision_stm_delete_range(struct quorate_revision_client *client,
                                                      const uint8_t *key,
                                                      size_t key_len,
                                                      const uint8_t *range_end,
                                                      size_t range_end_len);

/* ---- A server of etcd's JSON gateway, before a store or as a proxy. ---- */

/**
 * One that answers from a copy of a store, as a cluster of one member that clients find at `url`.
 */
enum quorate_status quorate_revision_gateway_of_store(const struct quorate_revision_store *store,
                                                      const char *url,
                                                      struct quorate_revision_gateway **gateway);

/**
 * One that asks so many members, each of which may take `timeout_ms` (5000 is usual). Serializable reads are cached for `cache_ms` (1000).
 */
enum quorate_status quorate_revision_gateway_of_proxy(uint32_t members,
                                                      uint64_t timeout_ms,
                                                      uint64_t cache_ms,
                                                      struct quorate_revision_gateway **gateway);

/**
 * A client has connected. `link` becomes what the connection is called.
 */
enum quorate_status quorate_revision_gateway_accept(struct quorate_revision_gateway *gateway, uint32_t *link);

/**
 * A connection to a member stands.
 */
enum quorate_status quorate_revision_gateway_connected(struct quorate_revision_gateway *gateway, uint32_t link);

/**
 * Bytes came, in whatever pieces.
 */
enum quorate_status quorate_revision_gateway_received(struct quorate_revision_gateway *gateway,
                                                      uint32_t link,
                                                      const uint8_t *data,
                                                      size_t data_len,
                                                      uint64_t now);

/**
 * A connection is gone, or did not come about.
 */
enum quorate_status quorate_revision_gateway_closed(struct quorate_revision_gateway *gateway,
                                                    uint32_t link,
                                                    uint64_t now);

/**
 * The clock reads `now`: milliseconds of any clock that does not go back.
 */
enum quorate_status quorate_revision_gateway_tick(struct quorate_revision_gateway *gateway, uint64_t now);

/**
 * When quorate_revision_gateway_tick has something to do, or QUORATE_NOTHING.
 */
enum quorate_status quorate_revision_gateway_next_tick(const struct quorate_revision_gateway *gateway, uint64_t *now);

/**
 * The next thing to do, or QUORATE_NOTHING.
 */
enum quorate_status quorate_revision_gateway_poll(struct quorate_revision_gateway *gateway,
                                                  struct quorate_revision_gateway_output *output);

/* ---- Snowflake ids, and numbers for the workers that make them. ---- */

/**
 * `after_ms` is the quorate_revision_snowflake_last_ms of the worker's last life, or 0. QUORATE_ERR_INVALID_CONFIG.
 */
enum quorate_status quorate_revision_snowflake_new(const struct quorate_revision_snowflake_config *config,
                                                   uint32_t worker,
                                                   uint64_t after_ms,
                                                   struct quorate_revision_snowflake **ids);

/**
 * The next id, when the wall clock reads `unix_ms`. With QUORATE_ERR_ID_NOT_DUE, `wait_ms`, unless it is NULL, becomes how long to wait.
 * QUORATE_ERR_CLOCK_WENT_BACK, QUORATE_ERR_TIME_OUT_OF_RANGE.
 */
enum quorate_status quorate_revision_snowflake_next_id(struct quorate_revision_snowflake *ids,
                                                       uint64_t unix_ms,
                                                       uint64_t *id,
                                                       uint64_t *wait_ms);

/**
 * The Unix time in the last id. 0 on misuse.
 */
uint64_t quorate_revision_snowflake_last_ms(const struct quorate_revision_snowflake *ids);

/**
 * A client that holds the least free number under a name, by a lease of its own, and makes ids with it: none comes twice, whatever clocks and pauses
 * do. It says QUORATE_REVISION_HELD, QUORATE_REVISION_RELEASED and QUORATE_REVISION_FAILED.
 */
enum quorate_status quorate_revision_worker_new(const uint8_t *name,
                                                size_t name_len,
                                                int64_t ttl_s,
                                                const struct quorate_revision_snowflake_config *config,
                                                struct quorate_revision_client **client);

/**
 * Claims a number. `unix_ms` is the wall clock, `now` the clock that does not go back.
 */
enum quorate_status quorate_revision_worker_claim(struct quorate_revision_client *client,
                                                  uint64_t unix_ms,
                                                  uint64_t now);

/**
 * Gives the number back, so that the next holder need not wait.
 */
enum quorate_status quorate_revision_worker_release(struct quorate_revision_client *client, uint64_t now);

/**
 * Its number, or QUORATE_ERR_NO_NUMBER.
 */
enum quorate_status quorate_revision_worker_number(struct quorate_revision_client *client, uint32_t *number);

/**
 * As quorate_revision_snowflake_next_id; QUORATE_ERR_NO_NUMBER if it has none, or its lease may have ended. After QUORATE_ERR_ID_NOT_DUE, poll it.
 */
enum quorate_status quorate_revision_worker_next_id(struct quorate_revision_client *client,
                                                    uint64_t unix_ms,
                                                    uint64_t now,
                                                    uint64_t *id,
                                                    uint64_t *wait_ms);

/* ---- Namespaces, users and roles, for requests as the gateway's text. ---- */

/**
 * Appends to `buffer` what is sent to `path` in place of `body`, so that the keys under `prefix` look like all keys. QUORATE_ERR_INVALID_MESSAGE, also
 * for a path that is not about keys, leases or watches.
 */
enum quorate_status quorate_revision_namespace_request(const uint8_t *prefix,
                                                       size_t prefix_len,
                                                       const char *path,
                                                       const uint8_t *body,
                                                       size_t body_len,
                                                       struct quorate_buffer *buffer);

/**
 * The same for an answer from `path`, or a line of /v3/watch: the prefix is taken off.
 */
enum quorate_status quorate_revision_namespace_response(const uint8_t *prefix,
                                                        size_t prefix_len,
                                                        const char *path,
                                                        const uint8_t *body,
                                                        size_t body_len,
                                                        struct quorate_buffer *buffer);

/**
 * Makes one without users.
 */
enum quorate_status quorate_revision_auth_new(struct quorate_revision_auth **auth);

/**
 * Adds a user without roles. QUORATE_ERR_USER_EXISTS.
 */
enum quorate_status quorate_revision_auth_add_user(struct quorate_revision_auth *auth, const char *user);

/**
 * Removes a user. QUORATE_ERR_USER_NOT_FOUND.
 */
enum quorate_status quorate_revision_auth_delete_user(struct quorate_revision_auth *auth, const char *user);

/**
 * Adds a role that may do nothing. QUORATE_ERR_ROLE_EXISTS.
 */
enum quorate_status quorate_revision_auth_add_role(struct quorate_revision_auth *auth, const char *role);

/**
 * Removes a role, from its users too. QUORATE_ERR_ROLE_NOT_FOUND.
 */
enum quorate_status quorate_revision_auth_delete_role(struct quorate_revision_auth *auth, const char *role);

/**
 * Gives a user a role. QUORATE_ERR_USER_NOT_FOUND, QUORATE_ERR_ROLE_NOT_FOUND.
 */
enum quorate_status quorate_revision_auth_grant_role(struct quorate_revision_auth *auth,
                                                     const char *user,
                                                     const char *role);

/**
 * Takes a role from a user. QUORATE_ERR_USER_NOT_FOUND, QUORATE_ERR_ROLE_NOT_GRANTED.
 */
enum quorate_status quorate_revision_auth_revoke_role(struct quorate_revision_auth *auth,
                                                      const char *user,
                                                      const char *role);

/**
 * Gives a role a quorate_revision_permission for a key or a range. QUORATE_ERR_ROLE_NOT_FOUND, QUORATE_ERR_INVALID_AUTH_MGMT.
 */
enum quorate_status quorate_revision_auth_grant_permission(struct quorate_revision_auth *auth,
                                                           const char *role,
                                                           uint32_t permission,
                                                           const uint8_t *key,
                                                           size_t key_len,
                                                           const uint8_t *range_end,
                                                           size_t range_end_len);

/**
 * Takes that back. QUORATE_ERR_ROLE_NOT_FOUND, QUORATE_ERR_PERMISSION_NOT_GRANTED.
 */
enum quorate_status quorate_revision_auth_revoke_permission(struct quorate_revision_auth *auth,
                                                            const char *role,
                                                            const uint8_t *key,
                                                            size_t key_len,
                                                            const uint8_t *range_end,
                                                            size_t range_end_len);

/**
 * Whether the user may send that JSON to that path: QUORATE_ERR_PERMISSION_DENIED, QUORATE_ERR_INVALID_MESSAGE. The store is asked which keys live by a
 * lease.
 */
enum quorate_status quorate_revision_auth_check(const struct quorate_revision_auth *auth,
                                                const char *user,
                                                const char *path,
                                                const uint8_t *body,
                                                size_t body_len,
                                                const struct quorate_revision_store *store);

/* ---- The store. ---- */

/**
 * Fills in the defaults.
 */
enum quorate_status quorate_revision_config_init(struct quorate_revision_config *config);

/**
 * Makes an empty store, at revision 1. `config` may be NULL for the defaults. Free it with quorate_revision_store_free.
 */
enum quorate_status quorate_revision_store_new(const struct quorate_revision_config *config,
                                               struct quorate_revision_store **store);

/**
 * Appends everything that members of a group have in common to `buffer`: keys with their history, revisions, leases. Stores that applied the same
 * requests give the same bytes, in every language.
 */
enum quorate_status quorate_revision_store_snapshot(const struct quorate_revision_store *store,
                                                    struct quorate_buffer *buffer);

/**
 * Takes over what a snapshot has, in place of what is here. Watches stay, and are told what they did not hear of yet, or that it is forgotten; if it
 * is older than what is here, they end. QUORATE_ERR_INVALID_SNAPSHOT.
 */
enum quorate_status quorate_revision_store_restore(struct quorate_revision_store *store,
                                                   const uint8_t *data,
                                                   size_t len);

/**
 * Writes a key. `lease` is what it lives by from now on, 0 for none. `revision`, unless it is NULL, becomes that in which it was written.
 *
 * QUORATE_ERR_EMPTY_KEY, QUORATE_ERR_LEASE_NOT_FOUND.
 */
enum quorate_status quorate_revision_put(struct quorate_revision_store *store,
                                         const uint8_t *key,
                                         size_t key_len,
                                         const uint8_t *value,
                                         size_t value_len,
                                         int64_t lease,
                                         int64_t *revision);

/**
 * Reads a key as it is, or as it was at `revision` if that is not 0. QUORATE_NOTHING if there is none.
 *
 * QUORATE_ERR_EMPTY_KEY, QUORATE_ERR_FUTURE_REVISION, QUORATE_ERR_COMPACTED.
 */
enum quorate_status quorate_revision_get(struct quorate_revision_store *store,
                                         const uint8_t *key,
                                         size_t key_len,
                                         int64_t revision,
                                         struct quorate_revision_key_value *kv);

/**
 * Reads a range of keys as they are, or as they were at `revision` if that is not 0: `count` of them, in order. `range_end` is the key behind the
 * last one; one zero byte for all keys from `key` on. `limit` is the most that are wanted, 0 for all. Errors as of quorate_revision_get.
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
 * Deletes a key, or a range of them if `range_end_len` is not 0. `deleted`, unless it is NULL, becomes how many there were.
 *
 * QUORATE_ERR_EMPTY_KEY.
 */
enum quorate_status quorate_revision_delete(struct quorate_revision_store *store,
                                            const uint8_t *key,
                                            size_t key_len,
                                            const uint8_t *range_end,
                                            size_t range_end_len,
                                            int64_t *deleted);

/**
 * Forgets what was superseded before a revision. It is so at once for all who ask; what is dropped goes bit by bit, with later writes and ticks.
 *
 * QUORATE_ERR_COMPACTED, QUORATE_ERR_FUTURE_REVISION.
 */
enum quorate_status quorate_revision_compact(struct quorate_revision_store *store,
                                             int64_t revision);

/**
 * Grants a lease for `ttl` seconds. `id` 0 has a number chosen. `granted`, unless it is NULL, becomes its number.
 *
 * When its time is over, quorate_revision_store_poll says QUORATE_REVISION_LEASE_ENDED: have it revoked then. In a Raft group only the primary's store
 * does; its members say quorate_revision_set_term before they apply anything.
 *
 * QUORATE_ERR_LEASE_EXISTS, QUORATE_ERR_LEASE_TTL_TOO_LARGE.
 */
enum quorate_status quorate_revision_lease_grant(struct quorate_revision_store *store,
                                                 int64_t ttl,
                                                 int64_t id,
                                                 uint64_t now,
                                                 int64_t *granted);

/**
 * Ends a lease, and deletes its keys in one revision. QUORATE_ERR_LEASE_NOT_FOUND.
 */
enum quorate_status quorate_revision_lease_revoke(struct quorate_revision_store *store, int64_t id);

/**
 * Keeps a lease alive. `ttl`, unless it is NULL, becomes how many seconds it lasts from now on: 0 if there is no such lease any more, or its time is
 * over.
 */
enum quorate_status quorate_revision_lease_keep_alive(struct quorate_revision_store *store,
                                                      int64_t id,
                                                      uint64_t now,
                                                      int64_t *ttl);

/**
 * Answers as etcd's JSON gateway does to a POST of the `len` bytes at `data` at `path`, which is ended by NUL: any request, transactions too.
 * `http_status`, unless it is NULL, becomes 200 or that of an error, and `body` the JSON of the answer, ended by NUL.
 *
 * With an HTTP server around it, or without one, a client of etcd finds a store in place of a cluster. Requests of more than 1.5 MiB are refused, as
 * there.
 */
enum quorate_status quorate_revision_serve(struct quorate_revision_store *store,
                                           const char *path,
                                           const uint8_t *data,
                                           size_t len,
                                           uint64_t now,
                                           uint16_t *http_status,
                                           const char **body);

/**
 * Takes what a client sends over a stream of watches (/v3/watch): JSON with a create_request, a cancel_request or a progress_request.
 * QUORATE_ERR_INVALID_MESSAGE.
 */
enum quorate_status quorate_revision_serve_watch(struct quorate_revision_store *store,
                                                 uint64_t stream,
                                                 const uint8_t *data,
                                                 size_t len);

/**
 * Makes a watch of a key, or of a range of them, on a stream: from now on, quorate_revision_store_poll gives what changes. `start_revision` is the
 * first revision whose changes are wanted, 0 for those to come. `prev_kv` is whether to tell what keys were before. The first answer says that the
 * watch was made, and its number; or that it could not be.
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
 * A stream takes nothing for a while. Its watches keep their places, and cost nothing until quorate_revision_resume_stream.
 */
enum quorate_status quorate_revision_pause_stream(struct quorate_revision_store *store,
                                                  uint64_t stream);

/**
 * A stream takes news again: what it missed comes first, or word that it is forgotten.
 */
enum quorate_status quorate_revision_resume_stream(struct quorate_revision_store *store, uint64_t stream);

/**
 * A stream has ended, and its watches with it. Nothing more comes for it.
 */
enum quorate_status quorate_revision_close_stream(struct quorate_revision_store *store, uint64_t stream);

/**
 * The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing.
 */
enum quorate_status quorate_revision_store_poll(struct quorate_revision_store *store,
                                                struct quorate_revision_store_output *output);

/**
 * The clock reads `now`: leases end, watches hear how far they are, and what is forgotten is dropped.
 */
enum quorate_status quorate_revision_store_tick(struct quorate_revision_store *store, uint64_t now);

/**
 * When quorate_revision_store_tick has something to do next, to `at`. QUORATE_NOTHING while there is nothing.
 */
enum quorate_status quorate_revision_store_next_tick(const struct quorate_revision_store *store, uint64_t *at);

/**
 * Makes this store the one that looks at the clock for leases (not 0), or has it stop (0): in a group the leader's does. One that stands alone does from
 * its first lease on, and needs to be told only after quorate_revision_store_restore. `extra_ms` is what leases last longer at first, because nobody
 * knows when they were kept alive last: an election's time.
 */
enum quorate_status quorate_revision_set_primary(struct quorate_revision_store *store,
                                                 uint8_t primary,
                                                 uint64_t extra_ms,
                                                 uint64_t now);

/**
 * The term of the Raft group that the store applies to, which answers carry beside the revision.
 */
enum quorate_status quorate_revision_set_term(struct quorate_revision_store *store, uint64_t term);

/**
 * The present revision, to `revision`, and up to which history is forgotten, to `compacted`: -1 if it never was. Either may be NULL.
 */
enum quorate_status quorate_revision_of(const struct quorate_revision_store *store,
                                        int64_t *revision,
                                        int64_t *compacted);

/**
 * Appends the range end for all keys that begin with the `len` bytes at `data` to `buffer`.
 */
enum quorate_status quorate_revision_prefix_end(const uint8_t *data, size_t len, struct quorate_buffer *buffer);

/**
 * As quorate_revision_store_new, with the rules of etcd 3.`minor`, from 4 to 7. QUORATE_ERR_INVALID_ARGUMENT for another.
 */
enum quorate_status quorate_revision_store_of_version(const struct quorate_revision_config *config,
                                                      uint32_t minor,
                                                      struct quorate_revision_store **store);

/**
 * The next checkpoint for the primary of a group to propose: a lease, and the seconds that it has left; or QUORATE_NOTHING. Ask after each tick, and
 * after each keep-alive, which is answered when its checkpoint is applied. Without them each new leader gives a lease its whole time again.
 */
enum quorate_status quorate_revision_next_lease_checkpoint(struct quorate_revision_store *store,
                                                           uint64_t now,
                                                           int64_t *lease,
                                                           int64_t *remaining_s);

/**
 * Applies a checkpoint of the group's log.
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
