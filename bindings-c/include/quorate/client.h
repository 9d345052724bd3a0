/*
 * A Redis and Valkey client that does no IO, for a standalone server, Sentinel or a cluster.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * A Redis and Valkey client that does no IO, for a standalone server, Sentinel or a cluster.
 *     quorate_client_new - Creates a client, which connects when the first command is submitted.
 *     quorate_client_new_with_provider - Creates a client like quorate_client_new, which asks for its credentials
 *         with QUORATE_CLIENT_CREDENTIALS_NEEDED.
 *     quorate_client_poll - Writes the client's next output to `output`.
 *     quorate_client_submit - Submits a command, given as `count` arguments that start with its name.
 *     quorate_client_submit_all - Submits a pipeline of `count` commands.
 *     quorate_client_submit_transaction - Submits a transaction of `count` commands, given without MULTI and EXEC.
 *     quorate_client_submit_script - Submits an EVAL or EVAL_RO command, like quorate_client_submit.
 *     quorate_client_subscribe - Subscribes to a channel or a pattern.
 *     quorate_client_subscription_status - Returns the error that prevents a subscription from resuming, or
 *         QUORATE_OK.
 *     quorate_client_unsubscribe - Unsubscribes from a channel or a pattern.
 *     quorate_client_cancel - Cancels a request.
 *     quorate_client_login - Updates the credentials of open and future connections, except for open sessions and
 *         sentinels.
 *     quorate_client_session - Starts a session, whose commands use a dedicated connection, and writes its ID to
 *         `session`.
 *     quorate_client_submit_in - Submits a command in a session, like quorate_client_submit.
 *     quorate_client_end_session - Ends a session.
 *     quorate_client_connected - Call this when a connection is established.
 *     quorate_client_received - Call this with the bytes that were read from a connection.
 *     quorate_client_closed - Call this when a connection attempt fails or a connection closes.
 *     quorate_client_closed_with_cause - Reports a failed or closed connection like quorate_client_closed, with the
 *         reason.
 *     quorate_client_tick - Runs the timers that are due at `now`.
 *     quorate_client_next_tick - Sets `at` to the time in milliseconds at which quorate_client_tick is next due.
 *     quorate_client_waiting - Returns the total size in bytes of the commands awaiting replies.
 *
 * Large arguments and replies, which stay in the caller's memory.
 *     quorate_client_submit_by_reference - Submits a command like quorate_client_submit, but does not copy the
 *         arguments of 32 KiB or more of a write to a single key.
 *     quorate_client_get_partial_string - Writes the string reply that a connection is receiving to `string`, if at
 *         least 32 KiB of it are missing.
 *     quorate_client_string_received - Call this when you have read the rest of a partial string.
 *
 * Operating a client: events, statistics, connect options, the credential provider and chosen nodes.
 *     quorate_client_set_timeout - Sets the timeout of the requests that are submitted from now on.
 *     quorate_client_set_event_level - Sets the lowest level of the QUORATE_CLIENT_EVENT outputs.
 *     quorate_client_get_stats - Writes the client's statistics to `stats`.
 *     quorate_client_get_connect_options - Writes the options for the latest QUORATE_CLIENT_CONNECT to `options`.
 *     quorate_client_credentials_provided - Answers QUORATE_CLIENT_CREDENTIALS_NEEDED.
 *     quorate_client_credentials_failed - Reports that QUORATE_CLIENT_CREDENTIALS_NEEDED cannot be answered.
 *     quorate_client_submit_nodes - Asks for the current servers.
 *     quorate_client_submit_to - Submits a command to the server at `node`, given as `host:port`, like
 *         quorate_client_submit.
 *
 * Lifecycle functions of quorate_client.
 *     quorate_client_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_client_error_code - Returns the status of the last input that `handle` rejected, or QUORATE_OK if there
 *         was none.
 *     quorate_client_error - Writes the message of the last input that `handle` rejected to `buf`: at most `cap`
 *         bytes, NUL-terminated.
 */

#ifndef QUORATE_CLIENT_H
#define QUORATE_CLIENT_H

#include "common.h"
#include "cluster.h"
#include "resp.h"
/**
 * The kind of a quorate_client_output, which selects the member of its union `as`.
 */
typedef enum quorate_client_output_kind {
    /**
     * An output that this version of the header does not know. Ignore it.
     */
    QUORATE_CLIENT_UNLISTED = 0,
    /**
     * `as.connect`: Open a connection, then call `quorate_client_connected` or `quorate_client_closed`.
     */
    QUORATE_CLIENT_CONNECT = 1,
    /**
     * `as.send`: Write all of these bytes to a connection, in order.
     */
    QUORATE_CLIENT_SEND = 2,
    /**
     * `as.close`: Close a connection. Do not call `quorate_client_closed` for it.
     */
    QUORATE_CLIENT_CLOSE = 3,
    /**
     * `as.done`: The server answered a request. The reply may be an error reply.
     */
    QUORATE_CLIENT_DONE = 4,
    /**
     * `as.failed`: A request failed without a reply.
     */
    QUORATE_CLIENT_FAILED = 5,
    /**
     * `as.message`: A pub/sub message was received.
     */
    QUORATE_CLIENT_MESSAGE = 6,
    /**
     * Subscriptions may have missed messages: their connection was lost, or quorate_client_subscription_status has a
     * new error for one. The client resubscribes automatically. No member of `as` is set.
     */
    QUORATE_CLIENT_INTERRUPTED = 7,
    /**
     * `as.invalidated`: A key in the client-side cache was invalidated. Drop any values derived from it. Emitted only
     * if the URL sets `cache_mb`.
     */
    QUORATE_CLIENT_INVALIDATED = 8,
    /**
     * `as.monitored`: A line of `MONITOR` output was received.
     */
    QUORATE_CLIENT_MONITORED = 9,
    /**
     * `as.ended`: A session's connection was lost, along with its watched keys. The session accepts no more
     * commands.
     */
    QUORATE_CLIENT_ENDED = 10,
    /**
     * `as.event`: Something happened that an operator may want to know. Emitted only after
     * quorate_client_set_event_level.
     */
    QUORATE_CLIENT_EVENT = 11,
    /**
     * Get credentials, then call quorate_client_credentials_provided or quorate_client_credentials_failed. Emitted
     * only by a client from quorate_client_new_with_provider. No member of `as` is set.
     */
    QUORATE_CLIENT_CREDENTIALS_NEEDED = 12,
} quorate_client_output_kind;

/**
 * What a quorate_client_event reports. Each kind lists the members that it sets.
 */
typedef enum quorate_client_event_kind {
    /**
     * A kind that this version of the header does not know. Its `message` is set.
     */
    QUORATE_CLIENT_EVENT_UNLISTED = 0,
    /**
     * A connection to `address` has completed its handshake.
     */
    QUORATE_CLIENT_EVENT_CONNECT = 1,
    /**
     * An attempt to connect to `address` has failed with `cause`.
     */
    QUORATE_CLIENT_EVENT_CONNECT_FAILED = 2,
    /**
     * The connection to `address` has ended with `cause`.
     */
    QUORATE_CLIENT_EVENT_DISCONNECT = 3,
    /**
     * `count` commands for `address` are sent again because of `cause`. The first of them is `command`.
     */
    QUORATE_CLIENT_EVENT_RETRY = 4,
    /**
     * `address` has sent `command` to `target`, which serves `slot`. The `cause` is `MOVED` or `ASK`.
     */
    QUORATE_CLIENT_EVENT_REDIRECT = 5,
    /**
     * `target` has replaced `address` as a primary.
     */
    QUORATE_CLIENT_EVENT_FAILOVER = 6,
    /**
     * The slot map from `address` differs from the previous one. `count` slots have another owner.
     */
    QUORATE_CLIENT_EVENT_MAP_CHANGE = 7,
    /**
     * `address` has confirmed the subscription to `channel` again, after a lost connection or a moved slot.
     */
    QUORATE_CLIENT_EVENT_RESUBSCRIBE = 8,
    /**
     * `count` cached replies were dropped at once because of `cause`.
     */
    QUORATE_CLIENT_EVENT_CACHE_FLUSH = 9,
    /**
     * `command` has timed out. `cause` is what the client saw meanwhile. Outside a cluster, `address` is its server.
     */
    QUORATE_CLIENT_EVENT_TIMEOUT = 10,
    /**
     * `address` has sent the maintenance notice that `cause` names. `target` is its new endpoint, if any.
     */
    QUORATE_CLIENT_EVENT_MAINTENANCE = 11,
    /**
     * The credential provider has failed with `cause`.
     */
    QUORATE_CLIENT_EVENT_CREDENTIALS_FAILED = 12,
    /**
     * The replies of `address` are not cached, because of `cause`.
     */
    QUORATE_CLIENT_EVENT_CACHE_DISABLED = 13,
} quorate_client_event_kind;

/**
 * The log level of an event.
 */
typedef enum quorate_client_level {
    /**
     * For quorate_client_set_event_level: no events.
     */
    QUORATE_CLIENT_LEVEL_OFF = 0,
    /**
     * Routine work, such as opening a connection or following a redirect.
     */
    QUORATE_CLIENT_LEVEL_DEBUG = 1,
    /**
     * A change in the deployment, or a recovery.
     */
    QUORATE_CLIENT_LEVEL_INFO = 2,
    /**
     * A failure.
     */
    QUORATE_CLIENT_LEVEL_WARNING = 3,
} quorate_client_level;

/**
 * A Redis and Valkey client that does no IO. It handles handshakes, pipelining, timeouts, failovers and reconnects.
 *
 * Submit commands, carry out the outputs, and report the events of its connections. Call quorate_client_tick at the
 * time from quorate_client_next_tick. Every `now` is in milliseconds, on any monotonic clock.
 *
 *     quorate_client_new("redis://10.0.0.1", &client, NULL, 0);
 *     quorate_client_submit(client, args, count, now, &request);             // 1. submit a command
 *     while (quorate_client_poll(client, &output) == QUORATE_OK) {           // 2. carry out the outputs
 *         switch (output.kind) {
 *         case QUORATE_CLIENT_CONNECT:                                       // 3. report the results with
 *             open_to(output.as.connect.link, &output.as.connect.address);   //    quorate_client_connected or _closed
 *             break;
 *         case QUORATE_CLIENT_SEND:
 *             write_to(output.as.send.link, &output.as.send.wire);           //    quorate_client_received
 *             break;
 *         case QUORATE_CLIENT_DONE:
 *             take(output.as.done.request, &output.as.done.reply);
 *             break;
 *         default:
 *             break;
 *         }
 *     }
 *
 * examples/client/poll.c drives a client with poll(2), and examples/client/uv.c with libuv. Inputs are copied, and a rejected input
 * changes nothing. Freeing the client does not close its sockets: the caller does that.
 */
typedef struct quorate_client quorate_client;

/**
 * The data of QUORATE_CLIENT_CONNECT: a connection to open.
 */
typedef struct quorate_client_connect {
    /**
     * The ID of the new connection.
     */
    uint64_t link;
    /**
     * The server's address.
     */
    struct quorate_cluster_address address;
    /**
     * Whether to use TLS. The server's certificate must be valid for the name from quorate_client_get_connect_options.
     */
    bool tls;
} quorate_client_connect;

/**
 * The data of QUORATE_CLIENT_SEND: bytes to write to a connection.
 */
typedef struct quorate_client_send {
    /**
     * The connection ID.
     */
    uint64_t link;
    /**
     * The bytes to write.
     */
    struct quorate_bytes wire;
} quorate_client_send;

/**
 * The data of QUORATE_CLIENT_DONE: the reply to a request.
 */
typedef struct quorate_client_done {
    /**
     * The request ID that was returned on submission.
     */
    uint64_t request;
    /**
     * The server's reply, which may be an error reply. Copy it with quorate_resp_reply_keep to use it after the next
     * input or poll.
     */
    struct quorate_resp_reply reply;
} quorate_client_done;

/**
 * The data of QUORATE_CLIENT_FAILED: a request that failed without a reply.
 */
typedef struct quorate_client_failure {
    /**
     * The request ID that was returned on submission.
     */
    uint64_t request;
    /**
     * The error message, NUL-terminated.
     */
    const char *message;
    /**
     * The error: QUORATE_ERR_UNREACHABLE, QUORATE_ERR_REFUSED, QUORATE_ERR_TIMED_OUT, QUORATE_ERR_UNKNOWN_OUTCOME,
     * QUORATE_ERR_SESSION_LOST or QUORATE_ERR_PROTOCOL_ERROR. With Sentinel it may also be a failure from
     * quorate_sentinel_discovery_poll, and in a cluster one from quorate_cluster_router_poll.
     */
    enum quorate_status status;
    /**
     * Whether the command may have run. If not, it is safe to submit again.
     */
    bool may_be_done;
} quorate_client_failure;

/**
 * The data of QUORATE_CLIENT_MESSAGE: a pub/sub message.
 */
typedef struct quorate_client_message {
    /**
     * The channel that the message was published to.
     */
    struct quorate_bytes channel;
    /**
     * The matching pattern, for a pattern subscription. Otherwise its `data` is NULL.
     */
    struct quorate_bytes pattern;
    /**
     * The published data.
     */
    struct quorate_bytes payload;
    /**
     * Whether the subscription is sharded (`SSUBSCRIBE`).
     */
    bool is_sharded;
} quorate_client_message;

/**
 * The data of QUORATE_CLIENT_MONITORED: a line of MONITOR output.
 */
typedef struct quorate_client_monitored {
    /**
     * The ID of the session that sent `MONITOR`.
     */
    uint64_t session;
    /**
     * The time, the database, the client's address, and the command.
     */
    struct quorate_bytes line;
} quorate_client_monitored;

/**
 * Something that a client did or noticed. It never contains keys, values or passwords. Its strings are NUL-terminated,
 * and NULL if they are not set.
 */
typedef struct quorate_client_event {
    /**
     * What happened.
     */
    enum quorate_client_event_kind kind;
    /**
     * The log level.
     */
    enum quorate_client_level level;
    /**
     * A log message, never NULL.
     */
    const char *message;
    /**
     * The server concerned, as `host:port`.
     */
    const char *address;
    /**
     * The server that takes over, as `host:port`.
     */
    const char *target;
    /**
     * The command's name in upper case.
     */
    const char *command;
    /**
     * The channel or pattern.
     */
    const char *channel;
    /**
     * The reason.
     */
    const char *cause;
    /**
     * The number of commands, slots or cached replies, or 0.
     */
    uint64_t count;
    /**
     * The hash slot, or -1.
     */
    int32_t slot;
} quorate_client_event;

/**
 * The data of a quorate_client_output. The output's `kind` selects the member.
 */
typedef union quorate_client_output_as {
    /**
     * For QUORATE_CLIENT_CONNECT: the connection to open.
     */
    struct quorate_client_connect connect;
    /**
     * For QUORATE_CLIENT_SEND: the bytes to write.
     */
    struct quorate_client_send send;
    /**
     * For QUORATE_CLIENT_CLOSE: the ID of the connection to close.
     */
    uint64_t close;
    /**
     * For QUORATE_CLIENT_DONE: the request and its reply.
     */
    struct quorate_client_done done;
    /**
     * For QUORATE_CLIENT_FAILED: the request and its error.
     */
    struct quorate_client_failure failed;
    /**
     * For QUORATE_CLIENT_MESSAGE: the pub/sub message.
     */
    struct quorate_client_message message;
    /**
     * For QUORATE_CLIENT_INVALIDATED: the invalidated key. Its `data` is NULL if any key may have changed.
     */
    struct quorate_bytes invalidated;
    /**
     * For QUORATE_CLIENT_ENDED: the session ID.
     */
    uint64_t ended;
    /**
     * For QUORATE_CLIENT_MONITORED: the session and the line of MONITOR output.
     */
    struct quorate_client_monitored monitored;
    /**
     * For QUORATE_CLIENT_EVENT: the event, never NULL.
     */
    const struct quorate_client_event *event;
} quorate_client_output_as;

/**
 * An output of the client: an IO instruction for the driver, or a result or event for a caller. Its views are valid
 * until the client's next input or poll, or until the client is freed.
 */
typedef struct quorate_client_output {
    /**
     * The kind of output, which selects the member of `as`.
     */
    enum quorate_client_output_kind kind;
    /**
     * The output's data.
     */
    union quorate_client_output_as as;
} quorate_client_output;

/**
 * A string reply of which only the start has been received.
 */
typedef struct quorate_client_partial_string {
    /**
     * The length of the whole string, without its CR LF.
     */
    size_t len;
    /**
     * The bytes that the client has. They are valid until its next input or poll.
     */
    struct quorate_bytes start;
} quorate_client_partial_string;

/**
 * A snapshot of a client's gauges, and of its counters since it was created.
 */
typedef struct quorate_client_stats {
    /**
     * The connections that are established now, including those to sentinels.
     */
    uint64_t connections;
    /**
     * The requests that have no outcome yet, whether sent or not. A transaction is one request.
     */
    uint64_t in_flight;
    /**
     * The size of their commands in bytes.
     */
    uint64_t in_flight_bytes;
    /**
     * The requests that have ended with a reply, including error replies and cache hits.
     */
    uint64_t replies;
    /**
     * The requests that have ended without a reply, including timeouts. Cancelled ones are not counted.
     */
    uint64_t failures;
    /**
     * The requests whose deadline has passed.
     */
    uint64_t timeouts;
    /**
     * The times that a command was sent again after a lost connection or a temporary error.
     */
    uint64_t retries;
    /**
     * The `MOVED` and `ASK` replies.
     */
    uint64_t redirects;
    /**
     * The changes of a primary that the client has followed.
     */
    uint64_t failovers;
    /**
     * The connections that could not be made, or were lost.
     */
    uint64_t connection_failures;
    /**
     * The reads that the cache has answered.
     */
    uint64_t cache_hits;
    /**
     * The cacheable reads that went to a server.
     */
    uint64_t cache_misses;
    /**
     * The replies that are cached now.
     */
    uint64_t cache_entries;
    /**
     * Their approximate size in bytes.
     */
    uint64_t cache_bytes;
} quorate_client_stats;

/**
 * How to open the connection that a QUORATE_CLIENT_CONNECT requests.
 */
typedef struct quorate_client_connect_options {
    /**
     * The name for TLS: send it as SNI unless it is an IP address, and verify the certificate against it.
     */
    const char *tls_name;
    /**
     * The idle time before TCP keepalive probes in seconds, or 0 for no keepalive.
     */
    int32_t keepalive_s;
    /**
     * Whether the address's host is the path of a Unix socket.
     */
    bool is_unix;
    /**
     * Whether the server is a sentinel, which may need other TLS settings than the data servers.
     */
    bool is_sentinel;
} quorate_client_connect_options;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- A Redis and Valkey client that does no IO, for a standalone server, Sentinel or a cluster. ---- */

/**
 * Creates a client, which connects when the first command is submitted. Free it with quorate_client_free.
 *
 * `url` has one of these forms. For TLS, write `rediss` in place of `redis`.
 *
 *     redis://user:password@host:port/database
 *     redis-sentinel://host,host?master=NAME
 *     redis-cluster://host,host
 *     unix://user:password@/path?db=NUMBER
 *
 * Options follow the `?`, separated by `&`. They include db, client_name, timeout_ms, connect_timeout_ms, cache_mb,
 * reads (primary, replica, any or zone:NAME), sentinel_username and sentinel_password. The manual lists all of them.
 *
 * Returns QUORATE_ERR_INVALID_URL if the URL is malformed or has an invalid option. Unless `error` is NULL, the reason
 * is then written to its `cap` bytes, NUL-terminated.
 */
enum quorate_status quorate_client_new(const char *url,
                                       struct quorate_client **client,
                                       char *error,
                                       size_t cap);

/**
 * Creates a client like quorate_client_new, which asks for its credentials with QUORATE_CLIENT_CREDENTIALS_NEEDED.
 * `url` must not have a password.
 */
enum quorate_status quorate_client_new_with_provider(const char *url,
                                                     struct quorate_client **client,
                                                     char *error,
                                                     size_t cap);

/**
 * Writes the client's next output to `output`. Call this after every input, until it returns QUORATE_NOTHING, which
 * leaves `output` unchanged.
 */
enum quorate_status quorate_client_poll(struct quorate_client *client, struct quorate_client_output *output);

/**
 * Submits a command, given as `count` arguments that start with its name. Unless `request` is NULL, it receives the
 * request ID that the QUORATE_CLIENT_DONE or QUORATE_CLIENT_FAILED output will carry.
 *
 * Returns QUORATE_ERR_INVALID_ARGUMENT if `count` is 0, QUORATE_ERR_CHANGES_CONNECTION if the command would change the
 * state of a shared connection, or QUORATE_ERR_FULL if too many bytes of commands are pending. In a cluster, it also
 * returns the errors of quorate_cluster_router_submit.
 */
enum quorate_status quorate_client_submit(struct quorate_client *client,
                                          const struct quorate_bytes *args,
                                          size_t count,
                                          uint64_t now,
                                          uint64_t *request);

/**
 * Submits a pipeline of `count` commands. Either all are accepted or none. Unless `first` is NULL, it receives the
 * request ID of the first command; the others have consecutive IDs.
 *
 * Returns the same errors as quorate_client_submit.
 */
enum quorate_status quorate_client_submit_all(struct quorate_client *client,
                                              const struct quorate_resp_command *commands,
                                              size_t count,
                                              uint64_t now,
                                              uint64_t *first);

/**
 * Submits a transaction of `count` commands, given without MULTI and EXEC. Its reply is that of EXEC. Unless `request`
 * is NULL, it receives the request ID.
 *
 * Returns the same errors as quorate_client_submit.
 */
enum quorate_status quorate_client_submit_transaction(struct quorate_client *client,
                                                      const struct quorate_resp_command *commands,
                                                      size_t count,
                                                      uint64_t now,
                                                      uint64_t *request);

/**
 * Submits an EVAL or EVAL_RO command, like quorate_client_submit. Only the script's hash is sent, unless the server
 * lacks the script. It runs at most once, but may be overtaken by later commands.
 *
 * Returns QUORATE_ERR_INVALID_ARGUMENT for any other command, or an error of quorate_client_submit.
 */
enum quorate_status quorate_client_submit_script(struct quorate_client *client,
                                                 const struct quorate_bytes *args,
                                                 size_t count,
                                                 uint64_t now,
                                                 uint64_t *request);

/**
 * Subscribes to a channel or a pattern. `kind` is 0 for a channel (SUBSCRIBE), 1 for a pattern (PSUBSCRIBE) or 2 for a
 * shard channel (SSUBSCRIBE); other values give QUORATE_ERR_INVALID_ARGUMENT.
 *
 * Unless `request` is NULL, it receives the ID of the request whose QUORATE_CLIENT_DONE confirms the subscription.
 * Messages arrive as QUORATE_CLIENT_MESSAGE. The client resubscribes after a reconnect.
 */
enum quorate_status quorate_client_subscribe(struct quorate_client *client,
                                             struct quorate_bytes name,
                                             uint8_t kind,
                                             uint64_t now,
                                             uint64_t *request);

/**
 * Returns the error that prevents a subscription from resuming, or QUORATE_OK. quorate_client_error then has its
 * message. Call this after each QUORATE_CLIENT_INTERRUPTED; the client keeps retrying in any case. `name` and `kind`
 * are as for quorate_client_subscribe.
 */
enum quorate_status quorate_client_subscription_status(struct quorate_client *client,
                                                       struct quorate_bytes name,
                                                       uint8_t kind);

/**
 * Unsubscribes from a channel or a pattern. `name` and `kind` are as for quorate_client_subscribe. Unless `request` is
 * NULL, it receives the ID of the request whose QUORATE_CLIENT_DONE confirms this.
 */
enum quorate_status quorate_client_unsubscribe(struct quorate_client *client,
                                               struct quorate_bytes name,
                                               uint8_t kind,
                                               uint64_t now,
                                               uint64_t *request);

/**
 * Cancels a request. It gets neither `QUORATE_CLIENT_DONE` nor `QUORATE_CLIENT_FAILED`, and if it is still unsent,
 * it never will be sent. Cancelling a blocked command closes its connection; otherwise it could pop an element that
 * no caller receives. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_REQUEST if the request is unknown or already complete.
 */
enum quorate_status quorate_client_cancel(struct quorate_client *client, uint64_t request, uint64_t now);

/**
 * Updates the credentials of open and future connections, except for open sessions and sentinels. Without
 * `username`, the user stays the same. A connection that rejects them is replaced, so later commands report the
 * error. `now` is in milliseconds.
 *
 * `username` may be NULL. Call this to renew a token before it expires.
 */
enum quorate_status quorate_client_login(struct quorate_client *client,
                                         const char *username,
                                         const char *password,
                                         uint64_t now);

/**
 * Starts a session, whose commands use a dedicated connection, and writes its ID to `session`. If that connection is
 * lost, so are the watched keys: the session accepts no more commands, and the caller must start a new one. In a
 * cluster, a session is bound to the node that serves its first key.
 */
enum quorate_status quorate_client_session(struct quorate_client *client, uint64_t *session);

/**
 * Submits a command in a session, like quorate_client_submit. WATCH, UNWATCH, MULTI, EXEC and DISCARD are allowed
 * here. So is MONITOR, whose QUORATE_CLIENT_DONE is followed by QUORATE_CLIENT_MONITORED outputs until the session
 * ends.
 *
 * Returns QUORATE_ERR_UNKNOWN_SESSION, QUORATE_ERR_SESSION_LOST, or an error of quorate_client_submit.
 */
enum quorate_status quorate_client_submit_in(struct quorate_client *client,
                                             uint64_t session,
                                             const struct quorate_bytes *args,
                                             size_t count,
                                             uint64_t now,
                                             uint64_t *request);

/**
 * Ends a session. Its keys are unwatched, its queued commands do not run, and its pending requests get no reply.
 * `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_SESSION if the session is unknown or has already ended.
 */
enum quorate_status quorate_client_end_session(struct quorate_client *client, uint64_t session, uint64_t now);

/**
 * Call this when a connection is established. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if `link` is unknown, or the client has closed it in the meantime.
 */
enum quorate_status quorate_client_connected(struct quorate_client *client, uint64_t link, uint64_t now);

/**
 * Call this with the bytes that were read from a connection. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if `link` is unknown or closed.
 */
enum quorate_status quorate_client_received(struct quorate_client *client,
                                            uint64_t link,
                                            const uint8_t *data,
                                            size_t len,
                                            uint64_t now);

/**
 * Call this when a connection attempt fails or a connection closes. Replies that were already received are still
 * delivered. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if `link` is unknown or already closed.
 */
enum quorate_status quorate_client_closed(struct quorate_client *client, uint64_t link, uint64_t now);

/**
 * Reports a failed or closed connection like quorate_client_closed, with the reason. `cause` is a message such as that
 * of strerror or a TLS library, and appears in the errors of failed commands. It is copied, and may be NULL.
 */
enum quorate_status quorate_client_closed_with_cause(struct quorate_client *client,
                                                     uint64_t link,
                                                     const char *cause,
                                                     uint64_t now);

/**
 * Runs the timers that are due at `now`. Call this at the time from quorate_client_next_tick. Replies that were
 * already received do not time out.
 */
enum quorate_status quorate_client_tick(struct quorate_client *client, uint64_t now);

/**
 * Sets `at` to the time in milliseconds at which quorate_client_tick is next due. Any input may change it. Returns
 * QUORATE_NOTHING and leaves `at` unchanged if no timer is set.
 */
enum quorate_status quorate_client_next_tick(const struct quorate_client *client, uint64_t *at);

/**
 * Returns the total size in bytes of the commands awaiting replies. A driver can use it for backpressure.
 */
size_t quorate_client_waiting(const struct quorate_client *client);

/* ---- Large arguments and replies, which stay in the caller's memory. ---- */

/**
 * Submits a command like quorate_client_submit, but does not copy the arguments of 32 KiB or more of a write to a
 * single key. QUORATE_CLIENT_SEND outputs point into them instead. Keep them valid and unchanged until the request has
 * ended or was cancelled, and quorate_client_poll has returned QUORATE_NOTHING. The array `args` is not kept.
 */
enum quorate_status quorate_client_submit_by_reference(struct quorate_client *client,
                                                       const struct quorate_bytes *args,
                                                       size_t count,
                                                       uint64_t now,
                                                       uint64_t *request);

/**
 * Writes the string reply that a connection is receiving to `string`, if at least 32 KiB of it are missing. Otherwise
 * returns QUORATE_NOTHING. Call this after quorate_client_poll has returned QUORATE_NOTHING.
 *
 * You may then read the rest and its CR LF into your own memory, and call quorate_client_string_received. Meanwhile,
 * report progress by passing no bytes to quorate_client_received.
 */
enum quorate_status quorate_client_get_partial_string(const struct quorate_client *client,
                                                      uint64_t link,
                                                      struct quorate_client_partial_string *string);

/**
 * Call this when you have read the rest of a partial string. `terminator` points to the two bytes that follow it. Sets
 * `request` to the request that the string answers, which gets no QUORATE_CLIENT_DONE.
 *
 * Returns QUORATE_NOTHING if the client needs the string after all, as when the request has timed out. Then pass
 * everything that you held back to quorate_client_received.
 */
enum quorate_status quorate_client_string_received(struct quorate_client *client,
                                                   uint64_t link,
                                                   const uint8_t *terminator,
                                                   uint64_t now,
                                                   uint64_t *request);

/* ---- Operating a client: events, statistics, connect options, the credential provider and chosen nodes. ---- */

/**
 * Sets the timeout of the requests that are submitted from now on. It includes the time for which a command blocks.
 * With a negative `timeout_ms`, the URL's applies again.
 *
 * To give one request its own deadline, call this before and after submitting it.
 */
enum quorate_status quorate_client_set_timeout(struct quorate_client *client, int64_t timeout_ms);

/**
 * Sets the lowest level of the QUORATE_CLIENT_EVENT outputs. `level` is a quorate_client_level; the default is
 * QUORATE_CLIENT_LEVEL_OFF. Other values give QUORATE_ERR_INVALID_ARGUMENT.
 */
enum quorate_status quorate_client_set_event_level(struct quorate_client *client, uint8_t level);

/**
 * Writes the client's statistics to `stats`. To close after the pending replies, stop submitting, and free the client
 * once `in_flight` is 0.
 */
enum quorate_status quorate_client_get_stats(const struct quorate_client *client, struct quorate_client_stats *stats);

/**
 * Writes the options for the latest QUORATE_CLIENT_CONNECT to `options`. That output stays valid. `tls_name` is valid
 * until the next call of this function, or until the client is freed.
 */
enum quorate_status quorate_client_get_connect_options(struct quorate_client *client,
                                                       struct quorate_client_connect_options *options);

/**
 * Answers QUORATE_CLIENT_CREDENTIALS_NEEDED. If `username` is NULL, the user stays the same. Unless `lifetime_ms` is
 * 0, the client asks again before the credentials expire, and updates its connections. The strings are copied.
 */
enum quorate_status quorate_client_credentials_provided(struct quorate_client *client,
                                                        const char *username,
                                                        const char *password,
                                                        uint64_t lifetime_ms,
                                                        uint64_t now);

/**
 * Reports that QUORATE_CLIENT_CREDENTIALS_NEEDED cannot be answered. The connection attempts that wait for it fail
 * with `cause`, which is copied, and must not contain a secret.
 */
enum quorate_status quorate_client_credentials_failed(struct quorate_client *client, const char *cause, uint64_t now);

/**
 * Asks for the current servers. `nodes` is "all", "primaries" or "replicas"; other values give
 * QUORATE_ERR_INVALID_ARGUMENT. Unless `request` is NULL, it receives the request ID. The reply is a sorted array of
 * addresses for quorate_client_submit_to, or a server's error.
 */
enum quorate_status quorate_client_submit_nodes(struct quorate_client *client,
                                                const char *nodes,
                                                uint64_t now,
                                                uint64_t *request);

/**
 * Submits a command to the server at `node`, given as `host:port`, like quorate_client_submit. The reply is that
 * server's own: redirects and LOADING are not retried, and the request fails as soon as a connection attempt does.
 *
 * Returns QUORATE_ERR_INVALID_ARGUMENT if `node` is not an address or the command may block, or an error of
 * quorate_client_submit.
 */
enum quorate_status quorate_client_submit_to(struct quorate_client *client,
                                             const char *node,
                                             const struct quorate_bytes *args,
                                             size_t count,
                                             uint64_t now,
                                             uint64_t *request);

/* ---- Lifecycle functions of quorate_client. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_client_free(struct quorate_client *handle);

/**
 * Returns the status of the last input that `handle` rejected, or QUORATE_OK if there was none.
 * Misuse, such as a NULL argument, is not recorded.
 */
enum quorate_status quorate_client_error_code(const struct quorate_client *handle);

/**
 * Writes the message of the last input that `handle` rejected to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `handle` is NULL or invalid.
 */
size_t quorate_client_error(const struct quorate_client *handle, char *buf, size_t cap);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_CLIENT_H */
