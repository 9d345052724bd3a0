/*
 * A client of Redis or Valkey without its sockets: of one server, of the master that sentinels name, or of a cluster.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * A client of Redis or Valkey without its sockets: of one server, of the master that sentinels name, or of a cluster.
 *     quorate_client_new - Makes a client, which connects when there is something to do.
 *     quorate_client_poll - The next thing to do.
 *     quorate_client_submit - Takes a command of `count` arguments at `args`, the first of which is its name.
 *     quorate_client_submit_all - Takes `count` commands that are wanted together, all or none.
 *     quorate_client_submit_transaction - Takes the `count` commands of a transaction, without MULTI and EXEC.
 *     quorate_client_subscribe - Subscribes to a channel, if `kind` is 1 to those that the name matches, or if it is
 *         2 to one that a cluster keeps apart by its slot.
 *     quorate_client_subscription_status - Returns QUORATE_OK, or why a subscription cannot resume;
 *         quorate_client_error then has the text.
 *     quorate_client_unsubscribe - Ends a subscription.
 *     quorate_client_cancel - Nobody waits for a request any more: it has no output.
 *     quorate_client_login - Who logs in, and with what, has changed: all connections that stand are told so, and
 *         those to come.
 *     quorate_client_session - Begins a session: what is submitted in it goes over a connection that nobody shares.
 *     quorate_client_submit_in - Takes a command of a session.
 *     quorate_client_end_session - Ends a session.
 *     quorate_client_connected - A connection stands.
 *     quorate_client_received - `len` bytes came over a connection.
 *     quorate_client_closed - A connection could not be made, or is gone.
 *     quorate_client_closed_with_cause - As quorate_client_closed.
 *     quorate_client_tick - The clock reads `now`.
 *     quorate_client_next_tick - When quorate_client_tick has something to do next.
 *     quorate_client_waiting - How many bytes of commands wait for their replies.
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
 * What an output of a client is, and which member of `as` it is in.
 */
typedef enum quorate_client_output_kind {
    /**
     * What a newer core says and this header does not know.
     */
    QUORATE_CLIENT_UNLISTED = 0,
    /**
     * `as.connect`: open a connection, then call quorate_client_connected or quorate_client_closed.
     */
    QUORATE_CLIENT_CONNECT = 1,
    /**
     * `as.send`: write these bytes to a connection, all of them, in order.
     */
    QUORATE_CLIENT_SEND = 2,
    /**
     * `as.close`: close this connection. Nothing needs to be said of it again.
     */
    QUORATE_CLIENT_CLOSE = 3,
    /**
     * `as.done`: a request has its reply.
     */
    QUORATE_CLIENT_DONE = 4,
    /**
     * `as.failed`: a request ended without a reply.
     */
    QUORATE_CLIENT_FAILED = 5,
    /**
     * `as.message`: something was published.
     */
    QUORATE_CLIENT_MESSAGE = 6,
    /**
     * The connection of the subscriptions was lost. They go on over the next; what is published until then is missed.
     */
    QUORATE_CLIENT_INTERRUPTED = 7,
    /**
     * `as.invalidated`: a key changed whose replies were kept; `data` is NULL if any may have. Only with `cache_mb` in the URL.
     */
    QUORATE_CLIENT_INVALIDATED = 8,
    /**
     * `as.monitored`: what a server was asked by anybody, in a session that said MONITOR.
     */
    QUORATE_CLIENT_MONITORED = 9,
    /**
     * `as.ended`: the connection of this session was lost, and with it what was watched: it takes nothing more.
     */
    QUORATE_CLIENT_ENDED = 10,
} quorate_client_output_kind;

/**
 * A client of Redis or Valkey without its sockets: greeting, pipelines, deadlines, failovers, and what a lost connection means.
 *
 * Give it commands, do what its outputs say, and tell it what its connections do. Call quorate_client_tick at quorate_client_next_tick. Times
 * are milliseconds of any clock that does not go back.
 *
 *     quorate_client_new("redis://10.0.0.1", &client, NULL, 0);
 *     quorate_client_submit(client, args, count, now, &request);             // 1. a command
 *     while (quorate_client_poll(client, &output) == QUORATE_OK) {           // 2. do what it says
 *         switch (output.kind) {
 *         case QUORATE_CLIENT_CONNECT:                                       // 3. and tell it what came of it
 *             open_to(output.as.connect.link, &output.as.connect.address);   //    quorate_client_connected, quorate_client_closed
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
 * examples/client/poll.c does so with poll(2), and examples/client/uv.c with libuv. A refused input changes nothing. Inputs are copied.
 */
typedef struct quorate_client quorate_client;

/**
 * A connection to be opened.
 */
typedef struct quorate_client_connect {
    /**
     * What it is called from now on.
     */
    uint64_t link;
    /**
     * Where to.
     */
    struct quorate_cluster_address address;
    /**
     * Whether it is encrypted. The certificate is to be that of the host.
     */
    bool tls;
} quorate_client_connect;

/**
 * Bytes for a connection.
 */
typedef struct quorate_client_send {
    /**
     * Which connection.
     */
    uint64_t link;
    /**
     * What to write.
     */
    struct quorate_bytes wire;
} quorate_client_send;

/**
 * A request that has its reply.
 */
typedef struct quorate_client_done {
    /**
     * Which.
     */
    uint64_t request;
    /**
     * The reply, or an error of the server's. quorate_resp_reply_keep keeps it for longer.
     */
    struct quorate_resp_reply reply;
} quorate_client_done;

/**
 * A request that ended without a reply.
 */
typedef struct quorate_client_failure {
    /**
     * Which.
     */
    uint64_t request;
    /**
     * Why, in words. Ended by NUL.
     */
    const char *message;
    /**
     * Why: QUORATE_ERR_UNREACHABLE, QUORATE_ERR_REFUSED, QUORATE_ERR_TIMED_OUT, QUORATE_ERR_UNKNOWN_OUTCOME, QUORATE_ERR_SESSION_LOST,
     * QUORATE_ERR_PROTOCOL_ERROR; with sentinels as of quorate_sentinel_discovery_poll, in a cluster as of quorate_cluster_router_poll.
     */
    enum quorate_status status;
    /**
     * Whether the command may have been carried out all the same. If not, it can be given again without harm.
     */
    bool may_be_done;
} quorate_client_failure;

/**
 * Something that was published.
 */
typedef struct quorate_client_message {
    /**
     * The channel.
     */
    struct quorate_bytes channel;
    /**
     * The pattern that matched it; `data` is NULL if it was subscribed to by its name.
     */
    struct quorate_bytes pattern;
    /**
     * What was published.
     */
    struct quorate_bytes payload;
    /**
     * Whether a cluster keeps the channel apart by its slot.
     */
    bool is_sharded;
} quorate_client_message;

/**
 * What a server was asked.
 */
typedef struct quorate_client_monitored {
    /**
     * Which session wants to know.
     */
    uint64_t session;
    /**
     * The time, the database, who asked, and what.
     */
    struct quorate_bytes line;
} quorate_client_monitored;

/**
 * What an output of a client holds. Its kind says which member.
 */
typedef union quorate_client_output_as {
    /**
     * QUORATE_CLIENT_CONNECT
     */
    struct quorate_client_connect connect;
    /**
     * QUORATE_CLIENT_SEND
     */
    struct quorate_client_send send;
    /**
     * QUORATE_CLIENT_CLOSE: which connection
     */
    uint64_t close;
    /**
     * QUORATE_CLIENT_DONE
     */
    struct quorate_client_done done;
    /**
     * QUORATE_CLIENT_FAILED
     */
    struct quorate_client_failure failed;
    /**
     * QUORATE_CLIENT_MESSAGE
     */
    struct quorate_client_message message;
    /**
     * QUORATE_CLIENT_INVALIDATED
     */
    struct quorate_bytes invalidated;
    /**
     * QUORATE_CLIENT_ENDED: which session
     */
    uint64_t ended;
    /**
     * QUORATE_CLIENT_MONITORED
     */
    struct quorate_client_monitored monitored;
} quorate_client_output_as;

/**
 * What to do, or to know. Its views are valid until the client is told something or polled again, or until it is freed.
 */
typedef struct quorate_client_output {
    /**
     * What it is.
     */
    enum quorate_client_output_kind kind;
    /**
     * What it holds, by its kind.
     */
    union quorate_client_output_as as;
} quorate_client_output;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- A client of Redis or Valkey without its sockets: of one server, of the master that sentinels name, or of a cluster. ---- */

/**
 * Makes a client, which connects when there is something to do. Free it with quorate_client_free.
 *
 * `url` is redis://user:password@host:port/database, redis-sentinel://host,host?master=NAME or redis-cluster://host,host; with rediss it is
 * TLS. Options stand behind the `?`, with `&` between them: db, client_name, timeout_ms, connect_timeout_ms, cache_mb, reads (primary,
 * replica, any or zone:NAME), sentinel_username, sentinel_password, and the others in the manual.
 *
 * QUORATE_ERR_INVALID_URL; the reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
 */
enum quorate_status quorate_client_new(const char *url,
                                       struct quorate_client **client,
                                       char *error,
                                       size_t cap);

/**
 * The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing.
 */
enum quorate_status quorate_client_poll(struct quorate_client *client, struct quorate_client_output *output);

/**
 * Takes a command of `count` arguments at `args`, the first of which is its name. `request`, unless it is NULL, becomes the number that its
 * QUORATE_CLIENT_DONE or QUORATE_CLIENT_FAILED will have.
 *
 * QUORATE_ERR_INVALID_ARGUMENT without a name. QUORATE_ERR_CHANGES_CONNECTION for one that changes the connection that it goes over, which
 * others share. QUORATE_ERR_FULL if very much waits already. In a cluster also as quorate_cluster_router_submit.
 */
enum quorate_status quorate_client_submit(struct quorate_client *client,
                                          const struct quorate_bytes *args,
                                          size_t count,
                                          uint64_t now,
                                          uint64_t *request);

/**
 * Takes `count` commands that are wanted together, all or none. `first`, unless it is NULL, becomes the number of the first; each of the others has
 * the next. Errors as of quorate_client_submit.
 */
enum quorate_status quorate_client_submit_all(struct quorate_client *client,
                                              const struct quorate_resp_command *commands,
                                              size_t count,
                                              uint64_t now,
                                              uint64_t *first);

/**
 * Takes the `count` commands of a transaction, without MULTI and EXEC. The reply is that of EXEC. Errors as of quorate_client_submit.
 */
enum quorate_status quorate_client_submit_transaction(struct quorate_client *client,
                                                      const struct quorate_resp_command *commands,
                                                      size_t count,
                                                      uint64_t now,
                                                      uint64_t *request);

/**
 * Subscribes to a channel, if `kind` is 1 to those that the name matches, or if it is 2 to one that a cluster keeps apart by its slot. Its QUORATE_CLIENT_DONE says that it has begun; what is
 * published comes as QUORATE_CLIENT_MESSAGE. It goes on over the next connection when one is lost.
 */
enum quorate_status quorate_client_subscribe(struct quorate_client *client,
                                             struct quorate_bytes name,
                                             uint8_t kind,
                                             uint64_t now,
                                             uint64_t *request);

/**
 * Returns QUORATE_OK, or why a subscription cannot resume; quorate_client_error then has the text. Ask after each
 * QUORATE_CLIENT_INTERRUPTED. The client keeps trying. `name` and `kind` are as for quorate_client_subscribe.
 */
enum quorate_status quorate_client_subscription_status(struct quorate_client *client,
                                                       struct quorate_bytes name,
                                                       uint8_t kind);

/**
 * Ends a subscription. Its QUORATE_CLIENT_DONE says that it has ended.
 */
enum quorate_status quorate_client_unsubscribe(struct quorate_client *client,
                                               struct quorate_bytes name,
                                               uint8_t kind,
                                               uint64_t now,
                                               uint64_t *request);

/**
 * Nobody waits for a request any more: it has no output. What was not sent yet never is. QUORATE_ERR_UNKNOWN_REQUEST for one that is over.
 */
enum quorate_status quorate_client_cancel(struct quorate_client *client,
                                          uint64_t request,
                                          uint64_t now);

/**
 * Who logs in, and with what, has changed: all connections that stand are told so, and those to come. `username` may be NULL. Tokens that run
 * out are renewed by this in time.
 */
enum quorate_status quorate_client_login(struct quorate_client *client,
                                         const char *username,
                                         const char *password,
                                         uint64_t now);

/**
 * Begins a session: what is submitted in it goes over a connection that nobody shares. If that is lost, so is what was watched: the session takes
 * nothing more, and the caller begins another.
 */
enum quorate_status quorate_client_session(struct quorate_client *client,
                                           uint64_t *session);

/**
 * Takes a command of a session. WATCH, UNWATCH, MULTI, EXEC and DISCARD are taken, too, and so is MONITOR, behind whose QUORATE_CLIENT_DONE
 * come QUORATE_CLIENT_MONITORED until the session ends.
 *
 * QUORATE_ERR_UNKNOWN_SESSION, QUORATE_ERR_SESSION_LOST; else as of quorate_client_submit.
 */
enum quorate_status quorate_client_submit_in(struct quorate_client *client,
                                             uint64_t session,
                                             const struct quorate_bytes *args,
                                             size_t count,
                                             uint64_t now,
                                             uint64_t *request);

/**
 * Ends a session. What was watched is forgotten, and what has no reply yet gets none. QUORATE_ERR_UNKNOWN_SESSION.
 */
enum quorate_status quorate_client_end_session(struct quorate_client *client, uint64_t session, uint64_t now);

/**
 * A connection stands. QUORATE_ERR_UNKNOWN_LINK if the client has closed it meanwhile.
 */
enum quorate_status quorate_client_connected(struct quorate_client *client, uint64_t link, uint64_t now);

/**
 * `len` bytes came over a connection. QUORATE_ERR_UNKNOWN_LINK.
 */
enum quorate_status quorate_client_received(struct quorate_client *client,
                                            uint64_t link,
                                            const uint8_t *data,
                                            size_t len,
                                            uint64_t now);

/**
 * A connection could not be made, or is gone. QUORATE_ERR_UNKNOWN_LINK.
 */
enum quorate_status quorate_client_closed(struct quorate_client *client, uint64_t link, uint64_t now);

/**
 * As quorate_client_closed. The messages of failed commands repeat `cause`, such as the text of strerror or of TLS. It is copied, and may be NULL.
 */
enum quorate_status quorate_client_closed_with_cause(struct quorate_client *client,
                                                     uint64_t link,
                                                     const char *cause,
                                                     uint64_t now);

/**
 * The clock reads `now`.
 */
enum quorate_status quorate_client_tick(struct quorate_client *client, uint64_t now);

/**
 * When quorate_client_tick has something to do next. QUORATE_NOTHING, and `at` is left alone, while nothing waits.
 */
enum quorate_status quorate_client_next_tick(const struct quorate_client *client, uint64_t *at);

/**
 * How many bytes of commands wait for their replies. 0 on misuse.
 */
size_t quorate_client_waiting(const struct quorate_client *client);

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
