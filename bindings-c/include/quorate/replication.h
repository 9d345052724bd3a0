/*
 * Replication between Redis servers, and the ledger of what is lost.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * What a server is told before it starts.
 *     quorate_replication_config_init - Fills in the defaults, for a server on that port and with that randomness.
 *
 * The ledger: which acknowledged writes are replicated, at risk or lost.
 *     quorate_replication_ledger_new - Makes an empty ledger.
 *     quorate_replication_ledger_acknowledged - A client was told that its write is done: by `server`, in the history
 *         `id` (40 hexadecimal digits, ended by NUL), at `offset`, which is what quorate_replication_server_write
 *         said.
 *     quorate_replication_ledger_at - A server's data is the result of that history now.
 *     quorate_replication_ledger_changed - A server's history has another name, by that
 *         quorate_replication_history_cause: what QUORATE_REPLICATION_OUTPUT_HISTORY_CHANGED says.
 *     quorate_replication_ledger_gone - A server's data is gone: it started again without any, or threw it away for
 *         its primary's (QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT).
 *     quorate_replication_ledger_status - How a write stands.
 *     quorate_replication_ledger_counts - How many writes stand how.
 *     quorate_replication_ledger_losses - What was lost, in the order in which it was: `count` losses.
 *     quorate_replication_ledger_lost - The writes that are lost, by history, in the order of their offsets: `count`
 *         of them.
 *     quorate_replication_ledger_copies - How many servers have what is at `offset` of the history `id`, to `copies`.
 *
 * What can be asked of a server.
 *     quorate_replication_server_is_primary - Whether the server is a primary.
 *     quorate_replication_server_is_failing_over - Whether a FAILOVER is under way.
 *     quorate_replication_server_stream_database - Returns the database that the stream has selected, or 0 on misuse.
 *     quorate_replication_server_link_is_up - Whether the stream comes in (master_link_status:up).
 *     quorate_replication_server_next_tick - When quorate_replication_server_tick has something to do next, in
 *         milliseconds.
 *     quorate_replication_server_good_replicas - How many replicas were good when they were last counted: once a
 *         second, and whenever one comes or goes.
 *     quorate_replication_server_count_acknowledged - How many online replicas have said that they have everything up
 *         to `offset`.
 *     quorate_replication_server_link_attempt - The connection to the primary that is open or being opened, as it was
 *         called.
 *     quorate_replication_server_link_state - How far the connection to the primary is.
 *     quorate_replication_server_link_down - For how many seconds the link has been down that was up before, to
 *         `seconds`.
 *     quorate_replication_server_primary - Where the primary is, if the server is a replica: `host`, ended by NUL,
 *         and `port`.
 *     quorate_replication_server_history - What the data is the result of.
 *     quorate_replication_server_role - What ROLE answers, as it goes over the wire, the same in RESP2 and RESP3.
 *     quorate_replication_server_info - The lines of INFO replication, `name:value`, in the order and with the names
 *         of version 7.0, each ended by CR LF; the whole by NUL.
 *     quorate_replication_server_status - What a drawing needs, as a JSON object in one line, ended by NUL: `primary`
 *         ({"host","port"}, or null for a primary), `link_state`, `history`, `backlog` ({"first","next","size"}:
 *         which offsets are kept, or null), `good_replicas`, and `replicas` with their addresses, states and what
 *         they acknowledged.
 *
 * The server.
 *     quorate_replication_server_new - Makes a primary without data, as redis-server starts.
 *     quorate_replication_server_restore - Makes a server that starts again from data on its disk, which is of the
 *         history `id` (40 hexadecimal digits, ended by NUL) up to `offset`: as a replica of the primary at `host`
 *         and `port`, which asks to go on from there, or as a primary if `host` is NULL, which begins a history of
 *         its own and remembers the stored one, so that its replicas can go on.
 *     quorate_replication_server_poll - The next thing to do.
 *     quorate_replication_server_tick - The server's clock reads `now`.
 *     quorate_replication_server_configure - Replaces the settings (CONFIG SET).
 *     quorate_replication_server_accept - A connection was opened that comes from `ip` (ended by NUL) and speaks of
 *         replication.
 *     quorate_replication_server_request - A command came on a replica's connection: `count` arguments at `args`, as
 *         quorate_resp_request_decoder_poll gives them.
 *     quorate_replication_server_failover - FAILOVER [TO host port [FORCE]] [TIMEOUT ms] or FAILOVER ABORT, its name
 *         included: the primary changes places with a replica that has everything.
 *     quorate_replication_server_replica_closed - A replica's connection closed.
 *     quorate_replication_server_snapshot_taken - The data is frozen as QUORATE_REPLICATION_OUTPUT_TAKE_SNAPSHOT
 *         asked, or could not be, if `ok` is 0.
 *     quorate_replication_server_snapshot_sent - The snapshot was sent to that replica, to its last byte, or could
 *         not be, if `ok` is 0.
 *     quorate_replication_server_wait - WAIT of a client whose last write ended at `offset`, as
 *         quorate_replication_server_write said (0 if it wrote nothing).
 *     quorate_replication_server_cancel_wait - The client that waited is gone.
 *     quorate_replication_server_connected - The connection to the primary is open.
 *     quorate_replication_server_closed - The connection to the primary could not be opened, or closed.
 *     quorate_replication_server_received - `len` bytes came from the primary, in whatever pieces.
 *     quorate_replication_server_snapshot_loaded - The snapshot is loaded as QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT
 *         asked, or could not be, if `ok` is 0: then there is no data, and everything begins again.
 *     quorate_replication_server_replicate_from - REPLICAOF: from now on the server replicates from the one at `host`
 *         (ended by NUL) and `port`.
 *     quorate_replication_server_promote - REPLICAOF NO ONE.
 *     quorate_replication_server_check - Asks whether a client's command of that quorate_replication_access is let
 *         through, without telling of it to anybody.
 *     quorate_replication_server_write - A client's write, `count` arguments at `args`, is to be executed in that
 *         database: sends it to the replicas.
 *     quorate_replication_server_propagate - Sends a command to the replicas that is no write, so that no rule
 *         refuses it: PUBLISH, or what expires.
 *     quorate_replication_server_set_stream_database - Sets the database in which the primary's stream goes on, from
 *         a snapshot's repl-stream-db.
 *
 * Lifecycle functions of quorate_replication_ledger.
 *     quorate_replication_ledger_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_replication_ledger_clone - Returns an independent copy of `handle` in the same state, or NULL if
 *         `handle` is NULL or invalid.
 *     quorate_replication_ledger_state - Appends the saved state of `handle` to `buffer`, including any outputs that
 *         have not been polled.
 *     quorate_replication_ledger_from_state - Restores a saved state from the `len` bytes at `data`, and writes the
 *         new handle to `handle`.
 *     quorate_replication_ledger_state_hash - Returns a hash of the state of `handle`, which is the same on every
 *         platform and in every language.
 *
 * Lifecycle functions of quorate_replication_server.
 *     quorate_replication_server_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_replication_server_clone - Returns an independent copy of `handle` in the same state, or NULL if
 *         `handle` is NULL or invalid.
 *     quorate_replication_server_state - Appends the saved state of `handle` to `buffer`, including any outputs that
 *         have not been polled.
 *     quorate_replication_server_from_state - Restores a saved state from the `len` bytes at `data`, and writes the
 *         new handle to `handle`.
 *     quorate_replication_server_state_hash - Returns a hash of the state of `handle`, which is the same on every
 *         platform and in every language.
 *     quorate_replication_server_error_code - Returns the status of the last input that `handle` rejected, or
 *         QUORATE_OK if there was none.
 *     quorate_replication_server_error - Writes the message of the last input that `handle` rejected to `buf`: at
 *         most `cap` bytes, NUL-terminated.
 */

#ifndef QUORATE_REPLICATION_H
#define QUORATE_REPLICATION_H

#include "common.h"
/**
 * How an acknowledged write stands.
 */
typedef enum quorate_replication_write_state {
    /**
     * More than one server has it, and none is in a history that left its own before it.
     */
    QUORATE_REPLICATION_WRITE_REPLICATED = 0,
    /**
     * At risk: one server has it.
     */
    QUORATE_REPLICATION_WRITE_ONE_COPY = 1,
    /**
     * At risk: a server is in a history that left the write's before it, as one is that was promoted without it. Who follows that
     * one loses the write, however many have it now.
     */
    QUORATE_REPLICATION_WRITE_FORKED = 2,
    /**
     * No server has it any more.
     */
    QUORATE_REPLICATION_WRITE_LOST = 3,
} quorate_replication_write_state;

/**
 * How far a replica's connection to its primary is (repl_state).
 */
typedef enum quorate_replication_link_state {
    /**
     * There is no primary.
     */
    QUORATE_REPLICATION_LINK_NONE = 0,
    /**
     * There is no connection. The next cron opens one.
     */
    QUORATE_REPLICATION_LINK_CONNECT = 1,
    /**
     * A connection is being opened.
     */
    QUORATE_REPLICATION_LINK_CONNECTING = 2,
    /**
     * PING is not answered yet.
     */
    QUORATE_REPLICATION_LINK_PING = 3,
    /**
     * AUTH is not answered yet.
     */
    QUORATE_REPLICATION_LINK_AUTH = 4,
    /**
     * REPLCONF listening-port is not answered yet.
     */
    QUORATE_REPLICATION_LINK_PORT = 5,
    /**
     * REPLCONF ip-address is not answered yet.
     */
    QUORATE_REPLICATION_LINK_IP = 6,
    /**
     * REPLCONF capa is not answered yet.
     */
    QUORATE_REPLICATION_LINK_CAPA = 7,
    /**
     * PSYNC is not answered yet.
     */
    QUORATE_REPLICATION_LINK_PSYNC = 8,
    /**
     * A snapshot is being received or loaded.
     */
    QUORATE_REPLICATION_LINK_TRANSFER = 9,
    /**
     * The stream comes in.
     */
    QUORATE_REPLICATION_LINK_CONNECTED = 10,
} quorate_replication_link_state;

/**
 * What an output is, and which member of `as` it is in.
 */
typedef enum quorate_replication_output_kind {
    /**
     * What a newer core says and this header does not know.
     */
    QUORATE_REPLICATION_OUTPUT_UNLISTED = 0,
    /**
     * `as.send`: send these bytes on the replica's connection, behind what was sent before.
     */
    QUORATE_REPLICATION_OUTPUT_SEND = 1,
    /**
     * `as.close`: close this replica's connection. It is forgotten already: there is no need to say that it closed.
     */
    QUORATE_REPLICATION_OUTPUT_CLOSE = 2,
    /**
     * `as.take_snapshot`: freeze the data as it is now, then call quorate_replication_server_snapshot_taken. So many bytes of the
     * stream are behind this data: they and the history's id belong into the snapshot.
     */
    QUORATE_REPLICATION_OUTPUT_TAKE_SNAPSHOT = 3,
    /**
     * `as.send_snapshot`: send the frozen data on the replica's connection, framed so, then call
     * quorate_replication_server_snapshot_sent. Nothing else is to be sent there meanwhile.
     */
    QUORATE_REPLICATION_OUTPUT_SEND_SNAPSHOT = 4,
    /**
     * `as.connect`: open a connection to the primary, then call quorate_replication_server_connected or
     * quorate_replication_server_closed. Any earlier connection to a primary is closed already.
     */
    QUORATE_REPLICATION_OUTPUT_CONNECT = 5,
    /**
     * `as.disconnect`: close this connection. There is no need to say that it closed.
     */
    QUORATE_REPLICATION_OUTPUT_DISCONNECT = 6,
    /**
     * `as.send_to_primary`: send these bytes on that connection.
     */
    QUORATE_REPLICATION_OUTPUT_SEND_TO_PRIMARY = 7,
    /**
     * `as.snapshot_begins`: keep the pieces that follow, apart from the data.
     */
    QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BEGINS = 8,
    /**
     * `as.snapshot_bytes`: the next piece of the snapshot.
     */
    QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BYTES = 9,
    /**
     * The snapshot is whole. Throw away all data, load the snapshot in its place, then call
     * quorate_replication_server_snapshot_loaded.
     */
    QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT = 10,
    /**
     * The snapshot that began will not come to its end: throw its pieces away.
     */
    QUORATE_REPLICATION_OUTPUT_SNAPSHOT_ABORTED = 11,
    /**
     * `as.apply`: apply this command of the primary's to the data.
     */
    QUORATE_REPLICATION_OUTPUT_APPLY = 12,
    /**
     * `as.waited`: WAIT is over for that client: answer it with the number.
     */
    QUORATE_REPLICATION_OUTPUT_WAITED = 13,
    /**
     * `as.wait_broken`: the server became a replica while that client waited: answer with the error UNBLOCKED and close its
     * connection.
     */
    QUORATE_REPLICATION_OUTPUT_WAIT_BROKEN = 14,
    /**
     * `as.history_changed`: the server's history has another name, or is another one.
     */
    QUORATE_REPLICATION_OUTPUT_HISTORY_CHANGED = 15,
    /**
     * `as.link_changed`: the link to the primary came up or went down (master_link_status).
     */
    QUORATE_REPLICATION_OUTPUT_LINK_CHANGED = 16,
    /**
     * `as.trace`: why something happened, or did not.
     */
    QUORATE_REPLICATION_OUTPUT_TRACE = 17,
} quorate_replication_output_kind;

/**
 * Why a server's history has another name.
 */
typedef enum quorate_replication_history_cause {
    /**
     * It was promoted: the data stays, and the history grew out of the one before.
     */
    QUORATE_REPLICATION_PROMOTED = 0,
    /**
     * Its primary goes on under another name, and so does it: likewise.
     */
    QUORATE_REPLICATION_CONTINUED = 1,
    /**
     * It is a primary that did not count what was written to it, for it had no replicas. The data stays, and nobody can go on
     * from the name before.
     */
    QUORATE_REPLICATION_RENEWED = 2,
    /**
     * It loaded its primary's snapshot: the data before is gone since QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT.
     */
    QUORATE_REPLICATION_LOADED = 3,
} quorate_replication_history_cause;

/**
 * What a command does, as far as replication asks.
 */
typedef enum quorate_replication_access {
    /**
     * It reads data.
     */
    QUORATE_REPLICATION_READ = 0,
    /**
     * It may change data, or is a script or transaction that may.
     */
    QUORATE_REPLICATION_WRITE = 1,
} quorate_replication_access;

/**
 * Says of every acknowledged write whether it is replicated, at risk or lost.
 *
 * It stands outside of the servers, and is told what clients were promised (quorate_replication_ledger_acknowledged) and where
 * each server's data is (quorate_replication_ledger_at, _changed and _gone). A write is where its offset in its history is: a
 * server has it if its own history is that one, or grew out of it behind it. Writes and servers are called as the caller
 * likes; times are milliseconds of one clock, the caller's.
 */
typedef struct quorate_replication_ledger quorate_replication_ledger;

/**
 * The replication of one redis-server, be it a primary, a replica, or a replica with replicas of its own. A real redis-server can
 * be at the other end.
 *
 * It holds no data and opens no connection: the caller executes commands, freezes and loads snapshots, and carries bytes. Time
 * comes in as milliseconds of Unix time, of the server's own clock, which may jump. Tell it what happened; after each call, do
 * what its outputs say, in order.
 *
 *     quorate_replication_config config;
 *     quorate_replication_server *server;
 *     quorate_replication_output output;
 *     quorate_replication_config_init(&config, 6380, seed);
 *     quorate_replication_server_new(&config, now, &server, NULL, 0);                       // 1. make it
 *     quorate_replication_server_replicate_from(server, "10.0.0.1", 6379, now);             // 2. tell it what happened
 *     while (quorate_replication_server_poll(server, &output) == QUORATE_OK) {              // 3. do what it says
 *         switch (output.kind) {
 *         case QUORATE_REPLICATION_OUTPUT_CONNECT:
 *             open_connection(output.as.connect.attempt, output.as.connect.host, output.as.connect.port);
 *             break;
 *         case QUORATE_REPLICATION_OUTPUT_SEND_TO_PRIMARY:
 *             write_to(output.as.send_to_primary.to, &output.as.send_to_primary.data);
 *             break;
 *         case QUORATE_REPLICATION_OUTPUT_APPLY:
 *             execute(output.as.apply.args, output.as.apply.count);
 *             break;
 *         default:
 *             break;
 *         }
 *     }
 *
 * A refused input changes nothing. Inputs are copied where they are kept. What a function hands out is valid until the same
 * function is called again on that server, or until it is freed.
 */
typedef struct quorate_replication_server quorate_replication_server;

/**
 * Settings of a server, to be filled by quorate_replication_config_init before single ones are changed. Names and defaults are
 * those of redis.conf of version 7.0. Texts are ended by NUL; those that are NULL are not set. Flags are 0 for no and anything
 * else for yes.
 */
typedef struct quorate_replication_config {
    /**
     * replica-announce-ip: the address by which others are to know it. Default NULL: the one that its connection comes from.
     */
    const char *announce_ip;
    /**
     * masteruser: who it is to its primary. Default NULL: the default user.
     */
    const char *primary_user;
    /**
     * masterauth: its password there. Default NULL: none is asked for.
     */
    const char *primary_password;
    /**
     * repl-backlog-size, in bytes. Default 1 MiB; at least 16 KiB.
     */
    uint64_t backlog_size;
    /**
     * repl-backlog-ttl: seconds without a replica after which a primary forgets its backlog and its history. Default 3,600; 0 is
     * never.
     */
    uint64_t backlog_ttl_s;
    /**
     * repl-timeout: seconds of silence after which either side gives the other up. Default 60; at least 1.
     */
    uint64_t timeout_s;
    /**
     * repl-ping-replica-period: seconds between two pings in the stream. Default 10; at least 1.
     */
    uint64_t ping_period_s;
    /**
     * min-replicas-to-write: how many good replicas a primary must have to be written to. Default 0: none.
     */
    uint64_t min_replicas_to_write;
    /**
     * min-replicas-max-lag: for how many whole seconds without a word a replica is good. Default 10; 0 switches the rule off.
     */
    uint64_t min_replicas_max_lag_s;
    /**
     * repl-diskless-sync-delay: seconds that a diskless snapshot waits for further replicas. Default 5.
     */
    uint64_t diskless_delay_s;
    /**
     * repl-diskless-sync-max-replicas: as soon as so many wait, it starts. Default 0: it always waits.
     */
    uint64_t diskless_max_replicas;
    /**
     * The hard limit of client-output-buffer-limit replica, in bytes: how much of the stream is held for one replica while it
     * is sent a snapshot. Default 256 MiB.
     */
    uint64_t held_limit;
    /**
     * replica-priority: the lower, the sooner it is promoted; 0 is never. Default 100.
     */
    uint64_t priority;
    /**
     * The most connections of replicas at once. Default 10,000 (maxclients).
     */
    uint64_t max_replicas;
    /**
     * From which replication ids are drawn.
     */
    uint64_t seed;
    /**
     * Where the server listens, as it tells its primary. Default 6379.
     */
    uint16_t port;
    /**
     * replica-announce-port: the port by which others are to know it; 0 for `port`. Default 0.
     */
    uint16_t announce_port;
    /**
     * repl-diskless-sync: whether snapshots go to replicas without a detour over the disk. Default yes.
     */
    uint8_t diskless;
    /**
     * replica-announced: whether a sentinel tells of it. Default yes.
     */
    uint8_t announced;
    /**
     * replica-read-only. Default yes.
     */
    uint8_t read_only;
    /**
     * replica-serve-stale-data: whether it answers while its primary is away. Default yes.
     */
    uint8_t serve_stale;
    /**
     * Put out traces. Default no.
     */
    uint8_t trace;
} quorate_replication_config;

/**
 * What a server's data is the result of. Two servers of one id and offset hold the same data.
 */
typedef struct quorate_replication_history {
    /**
     * How many bytes of the stream are behind it (master_repl_offset).
     */
    uint64_t offset;
    /**
     * The first offset at which the two histories differ (second_repl_offset); 0 if there is no second.
     */
    uint64_t second_offset;
    /**
     * The history that the server is in (master_replid): 40 hexadecimal digits, ended by NUL.
     */
    char id[41];
    /**
     * The history that this one grew out of (master_replid2), or "" if it is not known.
     */
    char second_id[41];
} quorate_replication_history;

/**
 * How an acknowledged write stands, and what goes with it.
 */
typedef struct quorate_replication_write_status {
    /**
     * How many servers have it, of QUORATE_REPLICATION_WRITE_REPLICATED; else 0.
     */
    uint64_t servers;
    /**
     * When the last copy went, of QUORATE_REPLICATION_WRITE_LOST; else 0.
     */
    uint64_t at;
    /**
     * How it stands.
     */
    enum quorate_replication_write_state state;
} quorate_replication_write_status;

/**
 * How many writes stand how.
 */
typedef struct quorate_replication_counts {
    /**
     * All that were told of.
     */
    uint64_t acknowledged;
    /**
     * Those that are replicated.
     */
    uint64_t replicated;
    /**
     * Those that are at risk.
     */
    uint64_t at_risk;
    /**
     * Those that are lost.
     */
    uint64_t lost;
} quorate_replication_counts;

/**
 * Writes that were lost at one moment, all of one history.
 */
typedef struct quorate_replication_loss {
    /**
     * How many writes.
     */
    uint64_t writes;
    /**
     * The offset of the first of them.
     */
    uint64_t first_offset;
    /**
     * The offset of the last.
     */
    uint64_t last_offset;
    /**
     * When the first of them was acknowledged.
     */
    uint64_t first_ack;
    /**
     * When the last was.
     */
    uint64_t last_ack;
    /**
     * When they were lost.
     */
    uint64_t lost_at;
    /**
     * For how long clients were promised what was not kept: from the first lost write's acknowledgement to the last's.
     */
    uint64_t window;
    /**
     * The server that had the last copy.
     */
    uint64_t server;
    /**
     * Whether one had, and was not told of late: else `server` is 0.
     */
    bool has_server;
    /**
     * The history that they were in: 40 hexadecimal digits, ended by NUL.
     */
    char history[41];
} quorate_replication_loss;

/**
 * Bytes for a replica, or for the primary.
 */
typedef struct quorate_replication_send {
    /**
     * The replica's connection; of QUORATE_REPLICATION_OUTPUT_SEND_TO_PRIMARY the attempt.
     */
    uint64_t to;
    /**
     * What to send.
     */
    struct quorate_bytes data;
} quorate_replication_send;

/**
 * A snapshot for a replica.
 */
typedef struct quorate_replication_send_snapshot {
    /**
     * Whose connection.
     */
    uint64_t replica;
    /**
     * The mark that stands before and behind the data, ended by NUL: send "$EOF:", these 40 bytes, CR LF, the data, and these 40
     * bytes. NULL if the length stands before: send "$", the length of the data in digits, CR LF, and the data.
     */
    const char *mark;
} quorate_replication_send_snapshot;

/**
 * A connection to be opened.
 */
typedef struct quorate_replication_connect {
    /**
     * What the connection is called from now on.
     */
    uint64_t attempt;
    /**
     * The primary's address or name, ended by NUL.
     */
    const char *host;
    /**
     * The primary's port.
     */
    uint16_t port;
} quorate_replication_connect;

/**
 * The beginning of a snapshot.
 */
typedef struct quorate_replication_snapshot_begin {
    /**
     * How long it is in bytes, if the primary says so. Nothing may be reserved by it.
     */
    uint64_t size;
    /**
     * Whether it says so.
     */
    bool has_size;
} quorate_replication_snapshot_begin;

/**
 * A command of the primary's.
 */
typedef struct quorate_replication_apply {
    /**
     * The command's name and arguments: `count` of them.
     */
    const struct quorate_bytes *args;
    /**
     * How many.
     */
    size_t count;
    /**
     * How many bytes of the stream are behind the data then.
     */
    uint64_t offset;
} quorate_replication_apply;

/**
 * The end of a WAIT.
 */
typedef struct quorate_replication_waited {
    /**
     * Who waited.
     */
    uint64_t client;
    /**
     * How many replicas have what it wrote.
     */
    uint64_t replicas;
    /**
     * Whether the time ran out.
     */
    bool timed_out;
} quorate_replication_waited;

/**
 * Another history.
 */
typedef struct quorate_replication_history_change {
    /**
     * What the data is the result of now.
     */
    struct quorate_replication_history history;
    /**
     * How that came to be.
     */
    enum quorate_replication_history_cause cause;
} quorate_replication_history_change;

/**
 * Why something happened, or did not. Only with `trace` of the settings.
 */
typedef struct quorate_replication_trace {
    /**
     * What happened, in snake case, such as "psync_decided". Ended by NUL.
     */
    const char *kind;
    /**
     * What goes with it, as a JSON object in one line, by name. Names of variants are in snake case. Ended by NUL.
     */
    const char *json;
} quorate_replication_trace;

/**
 * What an output holds. The output's kind says which member.
 */
typedef union quorate_replication_output_as {
    /**
     * QUORATE_REPLICATION_OUTPUT_SEND
     */
    struct quorate_replication_send send;
    /**
     * QUORATE_REPLICATION_OUTPUT_CLOSE: which replica
     */
    uint64_t close;
    /**
     * QUORATE_REPLICATION_OUTPUT_TAKE_SNAPSHOT: the offset
     */
    uint64_t take_snapshot;
    /**
     * QUORATE_REPLICATION_OUTPUT_SEND_SNAPSHOT
     */
    struct quorate_replication_send_snapshot send_snapshot;
    /**
     * QUORATE_REPLICATION_OUTPUT_CONNECT
     */
    struct quorate_replication_connect connect;
    /**
     * QUORATE_REPLICATION_OUTPUT_DISCONNECT: which attempt
     */
    uint64_t disconnect;
    /**
     * QUORATE_REPLICATION_OUTPUT_SEND_TO_PRIMARY
     */
    struct quorate_replication_send send_to_primary;
    /**
     * QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BEGINS
     */
    struct quorate_replication_snapshot_begin snapshot_begins;
    /**
     * QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BYTES
     */
    struct quorate_bytes snapshot_bytes;
    /**
     * QUORATE_REPLICATION_OUTPUT_APPLY
     */
    struct quorate_replication_apply apply;
    /**
     * QUORATE_REPLICATION_OUTPUT_WAITED
     */
    struct quorate_replication_waited waited;
    /**
     * QUORATE_REPLICATION_OUTPUT_WAIT_BROKEN: which client
     */
    uint64_t wait_broken;
    /**
     * QUORATE_REPLICATION_OUTPUT_HISTORY_CHANGED
     */
    struct quorate_replication_history_change history_changed;
    /**
     * QUORATE_REPLICATION_OUTPUT_LINK_CHANGED: whether it is up
     */
    bool link_changed;
    /**
     * QUORATE_REPLICATION_OUTPUT_TRACE
     */
    struct quorate_replication_trace trace;
} quorate_replication_output_as;

/**
 * What the caller must do, or may want to know. Its views are valid until the next poll of the server, or until it is freed.
 */
typedef struct quorate_replication_output {
    /**
     * What it is.
     */
    enum quorate_replication_output_kind kind;
    /**
     * What it holds, by its kind.
     */
    union quorate_replication_output_as as;
} quorate_replication_output;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- What a server is told before it starts. ---- */

/**
 * Fills in the defaults, for a server on that port and with that randomness.
 */
enum quorate_status quorate_replication_config_init(struct quorate_replication_config *config,
                                                    uint16_t port,
                                                    uint64_t seed);

/* ---- The ledger: which acknowledged writes are replicated, at risk or lost. ---- */

/**
 * Makes an empty ledger. Free it with quorate_replication_ledger_free.
 */
struct quorate_replication_ledger *quorate_replication_ledger_new(void);

/**
 * A client was told that its write is done: by `server`, in the history `id` (40 hexadecimal digits, ended by NUL), at
 * `offset`, which is what quorate_replication_server_write said. QUORATE_ERR_DUPLICATE_WRITE,
 * QUORATE_ERR_INVALID_REPLICATION_ID.
 */
enum quorate_status quorate_replication_ledger_acknowledged(struct quorate_replication_ledger *ledger,
                                                            uint64_t write,
                                                            uint64_t server,
                                                            const char *id,
                                                            uint64_t offset,
                                                            uint64_t now);

/**
 * A server's data is the result of that history now. What it had and has no more may be lost. A server that went back, as one
 * does that starts again from an old snapshot on its disk, is told of so too. QUORATE_ERR_INVALID_REPLICATION_ID.
 */
enum quorate_status quorate_replication_ledger_at(struct quorate_replication_ledger *ledger,
                                                  uint64_t server,
                                                  const struct quorate_replication_history *history,
                                                  uint64_t now);

/**
 * A server's history has another name, by that quorate_replication_history_cause: what QUORATE_REPLICATION_OUTPUT_HISTORY_CHANGED
 * says. QUORATE_ERR_INVALID_REPLICATION_ID.
 */
enum quorate_status quorate_replication_ledger_changed(struct quorate_replication_ledger *ledger,
                                                       uint64_t server,
                                                       const struct quorate_replication_history *history,
                                                       uint32_t cause,
                                                       uint64_t now);

/**
 * A server's data is gone: it started again without any, or threw it away for its primary's
 * (QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT). One that is down and comes back with its data is not gone.
 */
enum quorate_status quorate_replication_ledger_gone(struct quorate_replication_ledger *ledger,
                                                    uint64_t server,
                                                    uint64_t now);

/**
 * How a write stands. QUORATE_NOTHING if it was never told of.
 */
enum quorate_status quorate_replication_ledger_status(const struct quorate_replication_ledger *ledger,
                                                      uint64_t write,
                                                      struct quorate_replication_write_status *status);

/**
 * How many writes stand how. Cost: linear in the writes, times the servers.
 */
enum quorate_status quorate_replication_ledger_counts(const struct quorate_replication_ledger *ledger,
                                                      struct quorate_replication_counts *counts);

/**
 * What was lost, in the order in which it was: `count` losses. The view is valid until the same function is called again, or the
 * ledger is freed.
 */
enum quorate_status quorate_replication_ledger_losses(struct quorate_replication_ledger *ledger,
                                                      const struct quorate_replication_loss **losses,
                                                      size_t *count);

/**
 * The writes that are lost, by history, in the order of their offsets: `count` of them. View as of
 * quorate_replication_ledger_losses.
 */
enum quorate_status quorate_replication_ledger_lost(struct quorate_replication_ledger *ledger,
                                                    const uint64_t **writes,
                                                    size_t *count);

/**
 * How many servers have what is at `offset` of the history `id`, to `copies`. QUORATE_ERR_INVALID_REPLICATION_ID.
 */
enum quorate_status quorate_replication_ledger_copies(const struct quorate_replication_ledger *ledger,
                                                      const char *id,
                                                      uint64_t offset,
                                                      uint64_t *copies);

/* ---- What can be asked of a server. ---- */

/**
 * Whether the server is a primary. False on misuse.
 */
bool quorate_replication_server_is_primary(const struct quorate_replication_server *server);

/**
 * Whether a FAILOVER is under way. False on misuse.
 */
bool quorate_replication_server_is_failing_over(const struct quorate_replication_server *server);

/**
 * Returns the database that the stream has selected, or 0 on misuse. Store it in each snapshot, as repl-stream-db: a replica passes the
 * stream on unchanged, so its own replicas get no SELECT.
 */
uint32_t quorate_replication_server_stream_database(const struct quorate_replication_server *server);

/**
 * Whether the stream comes in (master_link_status:up). False on misuse.
 */
bool quorate_replication_server_link_is_up(const struct quorate_replication_server *server);

/**
 * When quorate_replication_server_tick has something to do next, in milliseconds. 0 on misuse.
 */
uint64_t quorate_replication_server_next_tick(const struct quorate_replication_server *server);

/**
 * How many replicas were good when they were last counted: once a second, and whenever one comes or goes. Not counted, and 0,
 * unless both options of min-replicas are set. 0 on misuse.
 */
uint64_t quorate_replication_server_good_replicas(const struct quorate_replication_server *server);

/**
 * How many online replicas have said that they have everything up to `offset`. 0 on misuse.
 */
uint64_t quorate_replication_server_count_acknowledged(const struct quorate_replication_server *server,
                                                       uint64_t offset);

/**
 * The connection to the primary that is open or being opened, as it was called. 0 if there is none, or on misuse.
 */
uint64_t quorate_replication_server_link_attempt(const struct quorate_replication_server *server);

/**
 * How far the connection to the primary is.
 */
enum quorate_status quorate_replication_server_link_state(const struct quorate_replication_server *server,
                                                          enum quorate_replication_link_state *state);

/**
 * For how many seconds the link has been down that was up before, to `seconds`. QUORATE_NOTHING if it is up, or never was.
 */
enum quorate_status quorate_replication_server_link_down(const struct quorate_replication_server *server,
                                                         int64_t *seconds);

/**
 * Where the primary is, if the server is a replica: `host`, ended by NUL, and `port`. QUORATE_NOTHING for a primary.
 */
enum quorate_status quorate_replication_server_primary(struct quorate_replication_server *server,
                                                       const char **host,
                                                       uint16_t *port);

/**
 * What the data is the result of. Its id and offset are what goes into a snapshot on the disk, for
 * quorate_replication_server_restore.
 */
enum quorate_status quorate_replication_server_history(const struct quorate_replication_server *server,
                                                       struct quorate_replication_history *history);

/**
 * What ROLE answers, as it goes over the wire, the same in RESP2 and RESP3.
 */
enum quorate_status quorate_replication_server_role(struct quorate_replication_server *server,
                                                    struct quorate_bytes *role);

/**
 * The lines of INFO replication, `name:value`, in the order and with the names of version 7.0, each ended by CR LF; the whole
 * by NUL.
 */
enum quorate_status quorate_replication_server_info(struct quorate_replication_server *server,
                                                    const char **info);

/**
 * What a drawing needs, as a JSON object in one line, ended by NUL: `primary` ({"host","port"}, or null for a primary),
 * `link_state`, `history`, `backlog` ({"first","next","size"}: which offsets are kept, or null), `good_replicas`, and
 * `replicas` with their addresses, states and what they acknowledged.
 */
enum quorate_status quorate_replication_server_status(struct quorate_replication_server *server,
                                                      const char **status);

/* ---- The server. ---- */

/**
 * Makes a primary without data, as redis-server starts. Everything is copied. Free it with quorate_replication_server_free.
 *
 * QUORATE_ERR_INVALID_CONFIG for a setting that is outside its range; the reason is written to the `cap` bytes at `error`,
 * ended by NUL, unless that is NULL. QUORATE_ERR_INVALID_ARGUMENT for text that is not UTF-8.
 */
enum quorate_status quorate_replication_server_new(const struct quorate_replication_config *config,
                                                   uint64_t now,
                                                   struct quorate_replication_server **server,
                                                   char *error,
                                                   size_t cap);

/**
 * Makes a server that starts again from data on its disk, which is of the history `id` (40 hexadecimal digits, ended by NUL)
 * up to `offset`: as a replica of the primary at `host` and `port`, which asks to go on from there, or as a primary if `host`
 * is NULL, which begins a history of its own and remembers the stored one, so that its replicas can go on.
 *
 * As quorate_replication_server_new; QUORATE_ERR_INVALID_REPLICATION_ID, QUORATE_ERR_INVALID_STORED.
 */
enum quorate_status quorate_replication_server_restore(const struct quorate_replication_config *config,
                                                       const char *id,
                                                       uint64_t offset,
                                                       const char *host,
                                                       uint16_t port,
                                                       uint64_t now,
                                                       struct quorate_replication_server **server,
                                                       char *error,
                                                       size_t cap);

/**
 * The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing.
 */
enum quorate_status quorate_replication_server_poll(struct quorate_replication_server *server,
                                                    struct quorate_replication_output *output);

/**
 * The server's clock reads `now`. Call it at quorate_replication_server_next_tick, or every 100 ms. However late it comes, the
 * cron runs once.
 */
enum quorate_status quorate_replication_server_tick(struct quorate_replication_server *server,
                                                    uint64_t now);

/**
 * Replaces the settings (CONFIG SET). The replicas are counted anew at once. QUORATE_ERR_INVALID_CONFIG.
 */
enum quorate_status quorate_replication_server_configure(struct quorate_replication_server *server,
                                                         const struct quorate_replication_config *config,
                                                         uint64_t now);

/**
 * A connection was opened that comes from `ip` (ended by NUL) and speaks of replication. It may be told of as soon as it is
 * open, or with its first REPLCONF, PSYNC or SYNC. Connections of replicas are called as the caller likes.
 *
 * QUORATE_ERR_DUPLICATE_REPLICA, QUORATE_ERR_TOO_MANY_REPLICAS.
 */
enum quorate_status quorate_replication_server_accept(struct quorate_replication_server *server,
                                                      uint64_t replica,
                                                      const char *ip,
                                                      uint64_t now);

/**
 * A command came on a replica's connection: `count` arguments at `args`, as quorate_resp_request_decoder_poll gives them. PING,
 * REPLCONF, PSYNC and SYNC are answered here; who may use them, and every other command, is the server's matter.
 *
 * Pass no arguments when bytes came that hold no command. A replica sends empty lines while it loads a snapshot, and would time out.
 *
 * QUORATE_ERR_UNKNOWN_REPLICA, QUORATE_ERR_NOT_REPLICATION.
 */
enum quorate_status quorate_replication_server_request(struct quorate_replication_server *server,
                                                       uint64_t replica,
                                                       const struct quorate_bytes *args,
                                                       size_t count,
                                                       uint64_t now);

/**
 * FAILOVER [TO host port [FORCE]] [TIMEOUT ms] or FAILOVER ABORT, its name included: the primary changes places with a replica that has
 * everything. Hold writes back while quorate_replication_server_is_failing_over says so. QUORATE_ERR_FAILOVER_REFUSED.
 */
enum quorate_status quorate_replication_server_failover(struct quorate_replication_server *server,
                                                        const struct quorate_bytes *args,
                                                        size_t count,
                                                        uint64_t now);

/**
 * A replica's connection closed. QUORATE_ERR_UNKNOWN_REPLICA.
 */
enum quorate_status quorate_replication_server_replica_closed(struct quorate_replication_server *server,
                                                              uint64_t replica,
                                                              uint64_t now);

/**
 * The data is frozen as QUORATE_REPLICATION_OUTPUT_TAKE_SNAPSHOT asked, or could not be, if `ok` is 0.
 * QUORATE_ERR_NO_SNAPSHOT_WANTED.
 */
enum quorate_status quorate_replication_server_snapshot_taken(struct quorate_replication_server *server,
                                                              uint8_t ok,
                                                              uint64_t now);

/**
 * The snapshot was sent to that replica, to its last byte, or could not be, if `ok` is 0. QUORATE_ERR_UNKNOWN_REPLICA,
 * QUORATE_ERR_NOT_SENDING.
 */
enum quorate_status quorate_replication_server_snapshot_sent(struct quorate_replication_server *server,
                                                             uint64_t replica,
                                                             uint8_t ok,
                                                             uint64_t now);

/**
 * WAIT of a client whose last write ended at `offset`, as quorate_replication_server_write said (0 if it wrote nothing).
 * QUORATE_REPLICATION_OUTPUT_WAITED answers: at once if enough replicas have it, or when they do, or after `timeout`
 * milliseconds (0 is never). A replica that has the write need not be the one that is promoted: the answer is no promise.
 *
 * QUORATE_ERR_WAIT_ON_REPLICA, QUORATE_ERR_DUPLICATE_WAIT.
 */
enum quorate_status quorate_replication_server_wait(struct quorate_replication_server *server,
                                                    uint64_t client,
                                                    uint64_t offset,
                                                    uint64_t replicas,
                                                    uint64_t timeout,
                                                    uint64_t now);

/**
 * The client that waited is gone. QUORATE_ERR_UNKNOWN_WAIT.
 */
enum quorate_status quorate_replication_server_cancel_wait(struct quorate_replication_server *server,
                                                           uint64_t client);

/**
 * The connection to the primary is open. QUORATE_ERR_STALE_ATTEMPT for one that is over, which is to be ignored.
 */
enum quorate_status quorate_replication_server_connected(struct quorate_replication_server *server,
                                                         uint64_t attempt,
                                                         uint64_t now);

/**
 * The connection to the primary could not be opened, or closed. QUORATE_ERR_STALE_ATTEMPT.
 */
enum quorate_status quorate_replication_server_closed(struct quorate_replication_server *server,
                                                      uint64_t attempt,
                                                      uint64_t now);

/**
 * `len` bytes came from the primary, in whatever pieces. What cannot be read ends the connection
 * (QUORATE_REPLICATION_OUTPUT_DISCONNECT), and another attempt follows: that is no error of the caller's.
 * QUORATE_ERR_STALE_ATTEMPT.
 */
enum quorate_status quorate_replication_server_received(struct quorate_replication_server *server,
                                                        uint64_t attempt,
                                                        const uint8_t *data,
                                                        size_t len,
                                                        uint64_t now);

/**
 * The snapshot is loaded as QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT asked, or could not be, if `ok` is 0: then there is no
 * data, and everything begins again. QUORATE_ERR_NOT_LOADING.
 */
enum quorate_status quorate_replication_server_snapshot_loaded(struct quorate_replication_server *server,
                                                               uint8_t ok,
                                                               uint64_t now);

/**
 * REPLICAOF: from now on the server replicates from the one at `host` (ended by NUL) and `port`. QUORATE_NOTHING if it does
 * already.
 */
enum quorate_status quorate_replication_server_replicate_from(struct quorate_replication_server *server,
                                                              const char *host,
                                                              uint16_t port,
                                                              uint64_t now);

/**
 * REPLICAOF NO ONE. The history gets another name, and remembers the old one up to here. Replicas are disconnected, so that they
 * come back and learn of it. QUORATE_NOTHING for a primary.
 */
enum quorate_status quorate_replication_server_promote(struct quorate_replication_server *server,
                                                       uint64_t now);

/**
 * Asks whether a client's command of that quorate_replication_access is let through, without telling of it to anybody.
 *
 * QUORATE_ERR_NO_REPLICAS, QUORATE_ERR_READ_ONLY or QUORATE_ERR_MASTER_DOWN if not; quorate_replication_server_error has what the
 * server answers then.
 */
enum quorate_status quorate_replication_server_check(struct quorate_replication_server *server,
                                                     uint32_t access);

/**
 * A client's write, `count` arguments at `args`, is to be executed in that database: sends it to the replicas. `offset`,
 * unless it is NULL, becomes the offset behind it, which is what the client waits for with quorate_replication_server_wait. Of
 * a replica that is not read-only the write stays its own. While no replica ever came, no offset is counted.
 *
 * QUORATE_ERR_NO_REPLICAS, QUORATE_ERR_READ_ONLY or QUORATE_ERR_MASTER_DOWN: the write must not be executed then;
 * quorate_replication_server_error has what the server answers, such as "NOREPLICAS Not enough good replicas to write.".
 */
enum quorate_status quorate_replication_server_write(struct quorate_replication_server *server,
                                                     uint32_t database,
                                                     const struct quorate_bytes *args,
                                                     size_t count,
                                                     uint64_t now,
                                                     uint64_t *offset);

/**
 * Sends a command to the replicas that is no write, so that no rule refuses it: PUBLISH, or what expires. `offset`, unless it is
 * NULL, becomes the offset behind it.
 */
enum quorate_status quorate_replication_server_propagate(struct quorate_replication_server *server,
                                                         uint32_t database,
                                                         const struct quorate_bytes *args,
                                                         size_t count,
                                                         uint64_t now,
                                                         uint64_t *offset);

/**
 * Sets the database in which the primary's stream goes on, from a snapshot's repl-stream-db. Call it before
 * quorate_replication_server_snapshot_loaded, or after quorate_replication_server_restore.
 */
enum quorate_status quorate_replication_server_set_stream_database(struct quorate_replication_server *server,
                                                                   uint32_t database);

/* ---- Lifecycle functions of quorate_replication_ledger. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_replication_ledger_free(struct quorate_replication_ledger *handle);

/**
 * Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL or invalid.
 * Free the copy with quorate_replication_ledger_free.
 */
struct quorate_replication_ledger *quorate_replication_ledger_clone(const struct quorate_replication_ledger *handle);

/**
 * Appends the saved state of `handle` to `buffer`, including any outputs that have not been polled.
 *
 * quorate_replication_ledger_from_state restores it, in any language, on any platform and in later releases.
 * Use it to move, inspect or branch a running object. An object that has a persist output must restart from the
 * persisted data after a crash, because an older saved state could break a promise such as a vote.
 */
enum quorate_status quorate_replication_ledger_state(const struct quorate_replication_ledger *handle,
    struct quorate_buffer *buffer);

/**
 * Restores a saved state from the `len` bytes at `data`, and writes the new handle to `handle`.
 * Free it with quorate_replication_ledger_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE if the bytes are damaged or belong to another type. Unless `error` is NULL, the
 * reason is then written to its `cap` bytes, NUL-terminated. The checksum does not detect forgery: calls on a forged
 * state may give wrong results or QUORATE_ERR_PANIC.
 */
enum quorate_status quorate_replication_ledger_from_state(const uint8_t *data,
    size_t len,
    struct quorate_replication_ledger **handle,
    char *error,
    size_t cap);

/**
 * Returns a hash of the state of `handle`, which is the same on every platform and in every language.
 * Returns 0 if `handle` is NULL or invalid.
 */
uint64_t quorate_replication_ledger_state_hash(const struct quorate_replication_ledger *handle);

/* ---- Lifecycle functions of quorate_replication_server. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_replication_server_free(struct quorate_replication_server *handle);

/**
 * Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL or invalid.
 * Free the copy with quorate_replication_server_free.
 */
struct quorate_replication_server *quorate_replication_server_clone(const struct quorate_replication_server *handle);

/**
 * Appends the saved state of `handle` to `buffer`, including any outputs that have not been polled.
 *
 * quorate_replication_server_from_state restores it, in any language, on any platform and in later releases.
 * Use it to move, inspect or branch a running object. An object that has a persist output must restart from the
 * persisted data after a crash, because an older saved state could break a promise such as a vote.
 */
enum quorate_status quorate_replication_server_state(const struct quorate_replication_server *handle,
    struct quorate_buffer *buffer);

/**
 * Restores a saved state from the `len` bytes at `data`, and writes the new handle to `handle`.
 * Free it with quorate_replication_server_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE if the bytes are damaged or belong to another type. Unless `error` is NULL, the
 * reason is then written to its `cap` bytes, NUL-terminated. The checksum does not detect forgery: calls on a forged
 * state may give wrong results or QUORATE_ERR_PANIC.
 */
enum quorate_status quorate_replication_server_from_state(const uint8_t *data,
    size_t len,
    struct quorate_replication_server **handle,
    char *error,
    size_t cap);

/**
 * Returns a hash of the state of `handle`, which is the same on every platform and in every language.
 * Returns 0 if `handle` is NULL or invalid.
 */
uint64_t quorate_replication_server_state_hash(const struct quorate_replication_server *handle);

/**
 * Returns the status of the last input that `handle` rejected, or QUORATE_OK if there was none.
 * Misuse, such as a NULL argument, is not recorded.
 */
enum quorate_status quorate_replication_server_error_code(const struct quorate_replication_server *handle);

/**
 * Writes the message of the last input that `handle` rejected to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `handle` is NULL or invalid.
 */
size_t quorate_replication_server_error(const struct quorate_replication_server *handle, char *buf, size_t cap);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_REPLICATION_H */
