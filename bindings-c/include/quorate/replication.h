/*
 * Redis replication: the primary and replica roles, and a ledger that tracks lost writes.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * Replication settings.
 *     quorate_replication_config_init - Fills `config` with the defaults, the given listening port and the seed for
 *         replication IDs.
 *
 * The ledger: which acknowledged writes are replicated, at risk or lost.
 *     quorate_replication_ledger_new - Creates an empty ledger.
 *     quorate_replication_ledger_acknowledged - Records that `server` acknowledged a write to a client, under the
 *         replication ID `id`.
 *     quorate_replication_ledger_at - Records a server's current replication ID and offset.
 *     quorate_replication_ledger_changed - Records that a server's replication ID changed.
 *     quorate_replication_ledger_gone - Records that a server lost its data: it restarted empty, or discarded the
 *         data to load its primary's snapshot (`QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT`).
 *     quorate_replication_ledger_status - Writes to `status` whether the write with the ID `write` is replicated, at
 *         risk or lost.
 *     quorate_replication_ledger_counts - Writes the number of writes in each status to `counts`.
 *     quorate_replication_ledger_losses - Lists all losses, oldest first.
 *     quorate_replication_ledger_lost - Lists the IDs of the lost writes, sorted by replication ID and then by
 *         offset.
 *     quorate_replication_ledger_copies - Writes to `copies` the number of servers that have the history of the
 *         replication ID `id` up to `offset`.
 *
 * Queries of a replication server.
 *     quorate_replication_server_is_primary - Returns whether the server is a primary.
 *     quorate_replication_server_is_failing_over - Returns whether a `FAILOVER` is in progress, or false if the
 *         handle is NULL or invalid.
 *     quorate_replication_server_stream_database - Returns the database that the stream has selected.
 *     quorate_replication_server_link_is_up - Returns whether the link to the primary is up
 *         (`master_link_status:up`).
 *     quorate_replication_server_next_tick - Returns the time when `quorate_replication_server_tick` is next due, in
 *         milliseconds of Unix time.
 *     quorate_replication_server_good_replicas - Returns the number of good replicas at the last count
 *         (`min_slaves_good_slaves`).
 *     quorate_replication_server_count_acknowledged - Returns the number of online replicas that have acknowledged at
 *         least `offset` (`replicationCountAcksByOffset`).
 *     quorate_replication_server_link_attempt - Returns the attempt number of the connection to the primary, if one
 *         is open or being opened.
 *     quorate_replication_server_link_state - Writes the state of the link to the primary to `state`.
 *     quorate_replication_server_link_down - Writes to `seconds` the time since the link to the primary went down
 *         (`master_link_down_since_seconds`).
 *     quorate_replication_server_primary - Writes the address of this replica's primary to `host` and `port`.
 *     quorate_replication_server_history - Writes the server's replication IDs and offset to `history`.
 *     quorate_replication_server_role - Writes to `role` the encoded reply to `ROLE`, which is the same in RESP2 and
 *         RESP3.
 *     quorate_replication_server_info - Writes to `info` the NUL-terminated text of `INFO replication`.
 *     quorate_replication_server_status - Writes to `status` a description of the server for display, as a
 *         NUL-terminated JSON object on one line.
 *
 * The replication server.
 *     quorate_replication_server_new - Creates a primary without data, like a newly started `redis-server`.
 *     quorate_replication_server_restore - Creates a server that restarts from a snapshot on disk.
 *     quorate_replication_server_poll - Writes the next output to `output`.
 *     quorate_replication_server_tick - Runs the timers that are due at `now`, in milliseconds of Unix time.
 *     quorate_replication_server_configure - Replaces the settings (`CONFIG SET`), and recounts the good replicas at
 *         once.
 *     quorate_replication_server_accept - Registers a replica connection from `ip` under the ID `replica`.
 *     quorate_replication_server_request - Handles a `PING`, `REPLCONF`, `PSYNC` or `SYNC` received on a replica's
 *         connection.
 *     quorate_replication_server_failover - Executes `FAILOVER [TO host port [FORCE]] [TIMEOUT ms]` or `FAILOVER
 *         ABORT`.
 *     quorate_replication_server_replica_closed - Call this when a replica's connection closes.
 *     quorate_replication_server_snapshot_taken - Call this when the snapshot requested by
 *         `QUORATE_REPLICATION_OUTPUT_TAKE_SNAPSHOT` is taken, or with `ok` false if that failed.
 *     quorate_replication_server_snapshot_sent - Call this when the last byte of the snapshot is sent to `replica`,
 *         or with `ok` false if the transfer failed.
 *     quorate_replication_server_wait - Executes `WAIT replicas timeout` for a client.
 *     quorate_replication_server_cancel_wait - Cancels a client's `WAIT`.
 *     quorate_replication_server_connected - Call this when the connection to the primary, requested by
 *         `QUORATE_REPLICATION_OUTPUT_CONNECT`, is established.
 *     quorate_replication_server_closed - Call this when the connection to the primary closes, or could not be
 *         established.
 *     quorate_replication_server_received - Processes bytes received from the primary.
 *     quorate_replication_server_snapshot_loaded - Call this when the snapshot is loaded, as
 *         `QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT` requested, or with `ok` false if that failed.
 *     quorate_replication_server_replicate_from - Executes `REPLICAOF host port`.
 *     quorate_replication_server_announce_version - Tells primaries, from the next connection on, that the driver can
 *         load the snapshots of this Valkey version.
 *     quorate_replication_server_promote - Executes `REPLICAOF NO ONE`.
 *     quorate_replication_server_check - Checks whether replication allows a client's command.
 *     quorate_replication_server_write - Propagates a client's write to the replicas; call this before executing it
 *         in `database`.
 *     quorate_replication_server_propagate - Propagates a command that the write checks do not apply to, such as
 *         `PUBLISH` or the deletion of an expired key.
 *     quorate_replication_server_set_stream_database - Sets the database that the primary's stream has selected, from
 *         a snapshot's `repl-stream-db`.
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
 * The durability of an acknowledged write.
 */
typedef enum quorate_replication_write_state {
    /**
     * More than one server has the write, and no server's history forked off before it.
     */
    QUORATE_REPLICATION_WRITE_REPLICATED = 0,
    /**
     * At risk: only one server has the write.
     */
    QUORATE_REPLICATION_WRITE_ONE_COPY = 1,
    /**
     * At risk. A server's history forked off before the write, for example because it was promoted without it. Every
     * server that replicates that one loses the write, however many copies exist now.
     */
    QUORATE_REPLICATION_WRITE_FORKED = 2,
    /**
     * No server has the write any more.
     */
    QUORATE_REPLICATION_WRITE_LOST = 3,
} quorate_replication_write_state;

/**
 * The state of a replica's link to its primary (`repl_state`).
 */
typedef enum quorate_replication_link_state {
    /**
     * The server has no primary.
     */
    QUORATE_REPLICATION_LINK_NONE = 0,
    /**
     * The replica is disconnected, and connects in the next cron run.
     */
    QUORATE_REPLICATION_LINK_CONNECT = 1,
    /**
     * The connection to the primary is being established.
     */
    QUORATE_REPLICATION_LINK_CONNECTING = 2,
    /**
     * The replica is waiting for the reply to `PING`.
     */
    QUORATE_REPLICATION_LINK_PING = 3,
    /**
     * The replica is waiting for the reply to `AUTH`.
     */
    QUORATE_REPLICATION_LINK_AUTH = 4,
    /**
     * The replica is waiting for the reply to `REPLCONF listening-port`.
     */
    QUORATE_REPLICATION_LINK_PORT = 5,
    /**
     * The replica is waiting for the reply to `REPLCONF ip-address`.
     */
    QUORATE_REPLICATION_LINK_IP = 6,
    /**
     * The replica is waiting for the reply to `REPLCONF capa`.
     */
    QUORATE_REPLICATION_LINK_CAPA = 7,
    /**
     * The replica is waiting for the reply to `PSYNC`.
     */
    QUORATE_REPLICATION_LINK_PSYNC = 8,
    /**
     * A snapshot is being received or loaded.
     */
    QUORATE_REPLICATION_LINK_TRANSFER = 9,
    /**
     * The link is up, and the replica receives the replication stream.
     */
    QUORATE_REPLICATION_LINK_CONNECTED = 10,
} quorate_replication_link_state;

/**
 * The kind of a replication server's output, which selects the member of its union `as`.
 */
typedef enum quorate_replication_output_kind {
    /**
     * An output of a newer core that this header does not list. Ignore it.
     */
    QUORATE_REPLICATION_OUTPUT_UNLISTED = 0,
    /**
     * Send these bytes on a replica's connection, after all bytes sent before. See `as.send`.
     */
    QUORATE_REPLICATION_OUTPUT_SEND = 1,
    /**
     * Close a replica's connection. The server has already removed it, so there is no need to report that it closed.
     * See `as.close`.
     */
    QUORATE_REPLICATION_OUTPUT_CLOSE = 2,
    /**
     * Take a snapshot of the data as it is now, then call `quorate_replication_server_snapshot_taken`. See
     * `as.take_snapshot`.
     */
    QUORATE_REPLICATION_OUTPUT_TAKE_SNAPSHOT = 3,
    /**
     * Send the snapshot on a replica's connection with the given framing, then call
     * `quorate_replication_server_snapshot_sent`. Send nothing else on that connection in the meantime. See
     * `as.send_snapshot`.
     */
    QUORATE_REPLICATION_OUTPUT_SEND_SNAPSHOT = 4,
    /**
     * Open a connection to the primary, then call `quorate_replication_server_connected` or
     * `quorate_replication_server_closed`. Any earlier connection to a primary is already closed. See `as.connect`.
     */
    QUORATE_REPLICATION_OUTPUT_CONNECT = 5,
    /**
     * Close the connection to the primary. There is no need to report that it closed. See `as.disconnect`.
     */
    QUORATE_REPLICATION_OUTPUT_DISCONNECT = 6,
    /**
     * Send these bytes to the primary. See `as.send_to_primary`.
     */
    QUORATE_REPLICATION_OUTPUT_SEND_TO_PRIMARY = 7,
    /**
     * A snapshot transfer from the primary begins. Store the chunks that follow separately from the current data.
     * See `as.snapshot_begins`.
     */
    QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BEGINS = 8,
    /**
     * The next chunk of the snapshot that the primary is sending. See `as.snapshot_bytes`.
     */
    QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BYTES = 9,
    /**
     * The snapshot is complete. Discard all data, load the snapshot, then call
     * `quorate_replication_server_snapshot_loaded`.
     */
    QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT = 10,
    /**
     * The snapshot transfer failed. Discard the chunks received so far.
     */
    QUORATE_REPLICATION_OUTPUT_SNAPSHOT_ABORTED = 11,
    /**
     * Apply this command from the primary to the data. See `as.apply`.
     */
    QUORATE_REPLICATION_OUTPUT_APPLY = 12,
    /**
     * A client's `WAIT` has completed. Reply with the number of replicas. See `as.waited`.
     */
    QUORATE_REPLICATION_OUTPUT_WAITED = 13,
    /**
     * The server became a replica while a client was blocked in `WAIT`. Reply with the error `UNBLOCKED`, and close
     * the client's connection. See `as.wait_broken`.
     */
    QUORATE_REPLICATION_OUTPUT_WAIT_BROKEN = 14,
    /**
     * The server's replication ID changed, or it loaded a snapshot. See `as.history_changed`.
     */
    QUORATE_REPLICATION_OUTPUT_HISTORY_CHANGED = 15,
    /**
     * The link to the primary came up or went down (`master_link_status`). See `as.link_changed`.
     */
    QUORATE_REPLICATION_OUTPUT_LINK_CHANGED = 16,
    /**
     * A diagnostic event that explains a decision. Emitted only with `quorate_replication_config.trace`. See
     * `as.trace`.
     */
    QUORATE_REPLICATION_OUTPUT_TRACE = 17,
} quorate_replication_output_kind;

/**
 * The reason why a server's replication ID changed.
 */
typedef enum quorate_replication_history_cause {
    /**
     * The server was promoted. It keeps its data, and the new history forks from the old one.
     */
    QUORATE_REPLICATION_PROMOTED = 0,
    /**
     * The replica adopted its primary's new ID. It keeps its data, and the new history forks from the old one.
     */
    QUORATE_REPLICATION_CONTINUED = 1,
    /**
     * The primary created or freed its backlog; without one, writes do not advance the offset. It keeps its data,
     * but no replica can continue from the old ID.
     */
    QUORATE_REPLICATION_RENEWED = 2,
    /**
     * The replica loaded its primary's snapshot. Its previous data was discarded at
     * `QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT`.
     */
    QUORATE_REPLICATION_LOADED = 3,
} quorate_replication_history_cause;

/**
 * The kind of data access that a client's command needs.
 */
typedef enum quorate_replication_access {
    /**
     * The command only reads data.
     */
    QUORATE_REPLICATION_READ = 0,
    /**
     * The command may change data, or is a script or transaction that may.
     */
    QUORATE_REPLICATION_WRITE = 1,
} quorate_replication_access;

/**
 * A record of acknowledged writes, which classifies each as replicated, at risk or lost.
 *
 * The ledger observes the servers from outside. Report each acknowledged write
 * (`quorate_replication_ledger_acknowledged`) and each server's position (`quorate_replication_ledger_at`,
 * `quorate_replication_ledger_changed`, `quorate_replication_ledger_gone`). A write is located by its replication ID
 * and offset. A server has the write if it reached that offset in the same history, or in one that forked off after
 * the write. All times come from one clock, the caller's. They are in milliseconds. The caller chooses the IDs of
 * writes and servers.
 */
typedef struct quorate_replication_ledger quorate_replication_ledger;

/**
 * The replication logic of one Redis server: a primary, a replica, or a replica with its own replicas. Its peers can
 * be real Redis servers.
 *
 * It stores no data and does no IO: the caller executes commands, takes and loads snapshots, and transfers bytes. Each
 * `now` is Unix time in milliseconds from the server's own clock, which may jump. Pass in each input, then carry out
 * the outputs in order.
 *
 *     quorate_replication_config config;
 *     quorate_replication_server *server;
 *     quorate_replication_output output;
 *     quorate_replication_config_init(&config, 6380, seed);
 *     quorate_replication_server_new(&config, now, &server, NULL, 0);                       // 1. create it
 *     quorate_replication_server_replicate_from(server, "10.0.0.1", 6379, now);             // 2. pass inputs
 *     while (quorate_replication_server_poll(server, &output) == QUORATE_OK) {              // 3. handle outputs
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
 * A rejected input changes nothing. For a client command that replication rejects, quorate_replication_server_error
 * gives the server's error reply. Inputs are copied as needed. A view is valid until the function that returned it is
 * called again on the same server, or the server is freed.
 *
 * After a crash, do not restore a saved state: call quorate_replication_server_restore if there is a snapshot, and
 * otherwise quorate_replication_server_new.
 */
typedef struct quorate_replication_server quorate_replication_server;

/**
 * Settings of a replication server. Call quorate_replication_config_init first, then change individual fields. Names
 * and defaults follow `redis.conf` of Redis 7.0. Strings are NUL-terminated; NULL or an empty string counts as
 * unset. For flags, 0 is false and any other value is true.
 */
typedef struct quorate_replication_config {
    /**
     * `replica-announce-ip`: the address that this replica announces. Default: the source address of its connection.
     */
    const char *announce_ip;
    /**
     * `masteruser`: the user name for authenticating to the primary. Default: the default user.
     */
    const char *primary_user;
    /**
     * `masterauth`: the password for authenticating to the primary. Default: no authentication.
     */
    const char *primary_password;
    /**
     * `repl-backlog-size`: the size of the replication backlog, in bytes. Default 1 MiB; at least 16 KiB.
     */
    uint64_t backlog_size;
    /**
     * `repl-backlog-ttl`: the seconds without a replica after which a primary frees its backlog and changes its
     * replication ID. Default 3,600; 0 means never.
     */
    uint64_t backlog_ttl_s;
    /**
     * `repl-timeout`: the seconds of silence after which either side closes the link. Default 60; at least 1.
     */
    uint64_t timeout_s;
    /**
     * `repl-ping-replica-period`: the seconds between pings in the replication stream. Default 10; at least 1.
     */
    uint64_t ping_period_s;
    /**
     * `min-replicas-to-write`: the number of good replicas that a primary needs to accept writes. Default 0: none.
     */
    uint64_t min_replicas_to_write;
    /**
     * `min-replicas-max-lag`: the whole seconds since its last acknowledgement for which a replica counts as good.
     * Default 10; 0 disables the check.
     */
    uint64_t min_replicas_max_lag_s;
    /**
     * `repl-diskless-sync-delay`: the seconds that a diskless snapshot waits for more replicas. Default 5.
     */
    uint64_t diskless_delay_s;
    /**
     * `repl-diskless-sync-max-replicas`: the number of waiting replicas at which a diskless snapshot starts early.
     * Default 0: always wait for the full delay.
     */
    uint64_t diskless_max_replicas;
    /**
     * The hard limit of `client-output-buffer-limit replica`: the maximum bytes of the stream buffered for one
     * replica while it receives a snapshot. Default 256 MiB.
     */
    uint64_t held_limit;
    /**
     * `replica-priority`: Sentinel prefers to promote replicas with a lower value, and never one with 0. Default
     * 100.
     */
    uint64_t priority;
    /**
     * The maximum number of replica connections. Default 10,000 (`maxclients`).
     */
    uint64_t max_replicas;
    /**
     * The seed from which replication IDs are generated.
     */
    uint64_t seed;
    /**
     * The port on which the server listens, which it reports to its primary. Default 6379.
     */
    uint16_t port;
    /**
     * `replica-announce-port`: the port that this replica announces. Default 0: announce `port`.
     */
    uint16_t announce_port;
    /**
     * `repl-diskless-sync`: whether snapshots are streamed to replicas without being written to disk. Default true.
     */
    uint8_t diskless;
    /**
     * `replica-announced`: whether Sentinel reports this replica to clients. Default true.
     */
    uint8_t announced;
    /**
     * `replica-read-only`: whether a replica rejects client writes. Default true.
     */
    uint8_t read_only;
    /**
     * `replica-serve-stale-data`: whether a replica serves clients while its link to the primary is down. Default
     * true.
     */
    uint8_t serve_stale;
    /**
     * Whether to emit `QUORATE_REPLICATION_OUTPUT_TRACE` events. Default false.
     */
    uint8_t trace;
} quorate_replication_config;

/**
 * A server's position in the replication history: its replication IDs and offset. Two servers with the same ID and
 * offset hold the same data.
 */
typedef struct quorate_replication_history {
    /**
     * The replication offset, in bytes (`master_repl_offset`).
     */
    uint64_t offset;
    /**
     * The first offset at which this history differs from that of `second_id` (`second_repl_offset`), or 0 if
     * `second_id` is empty.
     */
    uint64_t second_offset;
    /**
     * The current replication ID (`master_replid`). It has 40 hexadecimal digits and a NUL.
     */
    char id[41];
    /**
     * The previous replication ID, from which this history forked (`master_replid2`), or "" if it is unknown.
     */
    char second_id[41];
} quorate_replication_history;

/**
 * The durability of an acknowledged write, with its details.
 */
typedef struct quorate_replication_write_status {
    /**
     * For QUORATE_REPLICATION_WRITE_REPLICATED, the number of servers that have the write; otherwise 0.
     */
    uint64_t servers;
    /**
     * For QUORATE_REPLICATION_WRITE_LOST, the time when the last copy was lost, in milliseconds; otherwise 0.
     */
    uint64_t at;
    /**
     * Whether the write is replicated, at risk or lost.
     */
    enum quorate_replication_write_state state;
} quorate_replication_write_status;

/**
 * The number of acknowledged writes, by status.
 */
typedef struct quorate_replication_counts {
    /**
     * The total number of acknowledged writes.
     */
    uint64_t acknowledged;
    /**
     * The number of writes that are safely replicated (QUORATE_REPLICATION_WRITE_REPLICATED).
     */
    uint64_t replicated;
    /**
     * The number of writes that could still be lost (QUORATE_REPLICATION_WRITE_ONE_COPY or
     * QUORATE_REPLICATION_WRITE_FORKED).
     */
    uint64_t at_risk;
    /**
     * The number of writes that no server has any more (`QUORATE_REPLICATION_WRITE_LOST`).
     */
    uint64_t lost;
} quorate_replication_counts;

/**
 * A group of acknowledged writes of one history that were lost at the same moment.
 */
typedef struct quorate_replication_loss {
    /**
     * The number of lost writes.
     */
    uint64_t writes;
    /**
     * The replication offset of the first lost write.
     */
    uint64_t first_offset;
    /**
     * The replication offset of the last lost write.
     */
    uint64_t last_offset;
    /**
     * The time when the first lost write was acknowledged, in milliseconds.
     */
    uint64_t first_ack;
    /**
     * The time when the last lost write was acknowledged, in milliseconds.
     */
    uint64_t last_ack;
    /**
     * The time when the writes were lost, in milliseconds.
     */
    uint64_t lost_at;
    /**
     * The data loss window: the milliseconds between the acknowledgements of the first and the last lost write.
     */
    uint64_t window;
    /**
     * The server that had the last copy, or 0 if `has_server` is false.
     */
    uint64_t server;
    /**
     * Whether `server` is set. False if the write was already lost when its acknowledgement was recorded.
     */
    bool has_server;
    /**
     * The replication ID under which the writes were made. It has 40 hexadecimal digits and a NUL.
     */
    char history[41];
} quorate_replication_loss;

/**
 * Bytes to send to a replica or to the primary.
 */
typedef struct quorate_replication_send {
    /**
     * The ID of the replica's connection. For QUORATE_REPLICATION_OUTPUT_SEND_TO_PRIMARY, the attempt number of the
     * connection to the primary.
     */
    uint64_t to;
    /**
     * The bytes to send.
     */
    struct quorate_bytes data;
} quorate_replication_send;

/**
 * A request to send the snapshot to a replica.
 */
typedef struct quorate_replication_send_snapshot {
    /**
     * The ID of the replica's connection.
     */
    uint64_t replica;
    /**
     * The NUL-terminated end marker of 40 bytes, or NULL for a length prefix. With a marker, send "$EOF:", the marker,
     * CR LF, the snapshot and the marker again. With NULL, send "$", the snapshot's length in decimal, CR LF and the
     * snapshot.
     */
    const char *mark;
} quorate_replication_send_snapshot;

/**
 * A request to connect to the primary.
 */
typedef struct quorate_replication_connect {
    /**
     * The attempt number, which identifies the new connection.
     */
    uint64_t attempt;
    /**
     * The primary's IP address or hostname. NUL-terminated.
     */
    const char *host;
    /**
     * The primary's port.
     */
    uint16_t port;
} quorate_replication_connect;

/**
 * The start of a snapshot transfer from the primary.
 */
typedef struct quorate_replication_snapshot_begin {
    /**
     * The snapshot's length in bytes, if the primary announced it. It is untrusted: do not allocate from it.
     */
    uint64_t size;
    /**
     * Whether the primary announced the length. If not, `size` is 0.
     */
    bool has_size;
} quorate_replication_snapshot_begin;

/**
 * A command from the primary, to apply to the data.
 */
typedef struct quorate_replication_apply {
    /**
     * The command's name and arguments.
     */
    const struct quorate_bytes *args;
    /**
     * The number of elements in `args`.
     */
    size_t count;
    /**
     * The replication offset after the command.
     */
    uint64_t offset;
} quorate_replication_apply;

/**
 * The result of a client's `WAIT`.
 */
typedef struct quorate_replication_waited {
    /**
     * The ID of the waiting client.
     */
    uint64_t client;
    /**
     * The number of replicas that acknowledged the client's writes.
     */
    uint64_t replicas;
    /**
     * Whether the timeout expired before enough replicas acknowledged.
     */
    bool timed_out;
} quorate_replication_waited;

/**
 * A change of the server's replication ID.
 */
typedef struct quorate_replication_history_change {
    /**
     * The new replication IDs and offset.
     */
    struct quorate_replication_history history;
    /**
     * The reason for the change.
     */
    enum quorate_replication_history_cause cause;
} quorate_replication_history_change;

/**
 * A diagnostic that explains a decision of a replication server. Emitted only if the setting `trace` is on.
 */
typedef struct quorate_replication_trace {
    /**
     * The type of the diagnostic in snake case, such as "psync_decided". NUL-terminated.
     */
    const char *kind;
    /**
     * The diagnostic's fields, as a NUL-terminated JSON object on one line. Enum values are in snake case.
     */
    const char *json;
} quorate_replication_trace;

/**
 * The payload of a replication server's output. The output's `kind` selects the member.
 */
typedef union quorate_replication_output_as {
    /**
     * The payload of QUORATE_REPLICATION_OUTPUT_SEND.
     */
    struct quorate_replication_send send;
    /**
     * For QUORATE_REPLICATION_OUTPUT_CLOSE: the ID of the replica's connection.
     */
    uint64_t close;
    /**
     * For QUORATE_REPLICATION_OUTPUT_TAKE_SNAPSHOT. The replication offset of the data. Store it in the snapshot,
     * with the ID from `quorate_replication_server_history` and with `quorate_replication_server_stream_database`,
     * so that a server that loads the snapshot can continue replicating from there.
     */
    uint64_t take_snapshot;
    /**
     * The payload of QUORATE_REPLICATION_OUTPUT_SEND_SNAPSHOT.
     */
    struct quorate_replication_send_snapshot send_snapshot;
    /**
     * The payload of QUORATE_REPLICATION_OUTPUT_CONNECT.
     */
    struct quorate_replication_connect connect;
    /**
     * For QUORATE_REPLICATION_OUTPUT_DISCONNECT: the attempt number of the connection.
     */
    uint64_t disconnect;
    /**
     * The payload of QUORATE_REPLICATION_OUTPUT_SEND_TO_PRIMARY.
     */
    struct quorate_replication_send send_to_primary;
    /**
     * The payload of QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BEGINS.
     */
    struct quorate_replication_snapshot_begin snapshot_begins;
    /**
     * For QUORATE_REPLICATION_OUTPUT_SNAPSHOT_BYTES: the next chunk of the snapshot.
     */
    struct quorate_bytes snapshot_bytes;
    /**
     * The payload of QUORATE_REPLICATION_OUTPUT_APPLY.
     */
    struct quorate_replication_apply apply;
    /**
     * The payload of QUORATE_REPLICATION_OUTPUT_WAITED.
     */
    struct quorate_replication_waited waited;
    /**
     * For QUORATE_REPLICATION_OUTPUT_WAIT_BROKEN: the ID of the waiting client.
     */
    uint64_t wait_broken;
    /**
     * The payload of QUORATE_REPLICATION_OUTPUT_HISTORY_CHANGED.
     */
    struct quorate_replication_history_change history_changed;
    /**
     * For QUORATE_REPLICATION_OUTPUT_LINK_CHANGED: whether the link is up now.
     */
    bool link_changed;
    /**
     * The payload of QUORATE_REPLICATION_OUTPUT_TRACE.
     */
    struct quorate_replication_trace trace;
} quorate_replication_output_as;

/**
 * An action that the caller must carry out for a replication server, or a notification. Its views are valid until the
 * next poll, or until the server is freed.
 */
typedef struct quorate_replication_output {
    /**
     * The kind of output, which selects the member of `as`.
     */
    enum quorate_replication_output_kind kind;
    /**
     * The payload for this `kind`.
     */
    union quorate_replication_output_as as;
} quorate_replication_output;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Replication settings. ---- */

/**
 * Fills `config` with the defaults, the given listening port and the seed for replication IDs.
 */
enum quorate_status quorate_replication_config_init(struct quorate_replication_config *config,
                                                    uint16_t port,
                                                    uint64_t seed);

/* ---- The ledger: which acknowledged writes are replicated, at risk or lost. ---- */

/**
 * Creates an empty ledger. Free it with quorate_replication_ledger_free.
 */
struct quorate_replication_ledger *quorate_replication_ledger_new(void);

/**
 * Records that `server` acknowledged a write to a client, under the replication ID `id`. `offset` is the result of
 * `quorate_replication_server_write`. `id` has 40 hexadecimal digits and a NUL. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_DUPLICATE_WRITE if `write` is already recorded, or QUORATE_ERR_INVALID_REPLICATION_ID if `id`
 * is malformed.
 */
enum quorate_status quorate_replication_ledger_acknowledged(struct quorate_replication_ledger *ledger,
                                                            uint64_t write,
                                                            uint64_t server,
                                                            const char *id,
                                                            uint64_t offset,
                                                            uint64_t now);

/**
 * Records a server's current replication ID and offset. Writes that it no longer has may become lost.
 *
 * Also call this when a server's offset goes back, as after a restart from an old snapshot. `now` is in
 * milliseconds.
 *
 * Returns QUORATE_ERR_INVALID_REPLICATION_ID if an ID in `history` is malformed.
 */
enum quorate_status quorate_replication_ledger_at(struct quorate_replication_ledger *ledger,
                                                  uint64_t server,
                                                  const struct quorate_replication_history *history,
                                                  uint64_t now);

/**
 * Records that a server's replication ID changed. Call this for each `QUORATE_REPLICATION_OUTPUT_HISTORY_CHANGED`.
 * `cause` is a quorate_replication_history_cause. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_INVALID_REPLICATION_ID if an ID in `history` is malformed.
 */
enum quorate_status quorate_replication_ledger_changed(struct quorate_replication_ledger *ledger,
                                                       uint64_t server,
                                                       const struct quorate_replication_history *history,
                                                       uint32_t cause,
                                                       uint64_t now);

/**
 * Records that a server lost its data: it restarted empty, or discarded the data to load its primary's snapshot
 * (`QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT`). Do not call this for a server that is down but will return with its
 * data. `now` is in milliseconds.
 */
enum quorate_status quorate_replication_ledger_gone(struct quorate_replication_ledger *ledger,
                                                    uint64_t server,
                                                    uint64_t now);

/**
 * Writes to `status` whether the write with the ID `write` is replicated, at risk or lost.
 *
 * Returns QUORATE_NOTHING if that write was never recorded.
 */
enum quorate_status quorate_replication_ledger_status(const struct quorate_replication_ledger *ledger,
                                                      uint64_t write,
                                                      struct quorate_replication_write_status *status);

/**
 * Writes the number of writes in each status to `counts`. The cost is proportional to the number of writes times the
 * number of servers.
 */
enum quorate_status quorate_replication_ledger_counts(const struct quorate_replication_ledger *ledger,
                                                      struct quorate_replication_counts *counts);

/**
 * Lists all losses, oldest first. Writes the array to `losses` and its length to `count`. The result is valid until
 * this function is called again on the handle, or the handle is freed.
 */
enum quorate_status quorate_replication_ledger_losses(struct quorate_replication_ledger *ledger,
                                                      const struct quorate_replication_loss **losses,
                                                      size_t *count);

/**
 * Lists the IDs of the lost writes, sorted by replication ID and then by offset. Writes the array to `writes` and its
 * length to `count`. The result is valid until this function is called again on the handle, or the handle is freed.
 */
enum quorate_status quorate_replication_ledger_lost(struct quorate_replication_ledger *ledger,
                                                    const uint64_t **writes,
                                                    size_t *count);

/**
 * Writes to `copies` the number of servers that have the history of the replication ID `id` up to `offset`.
 *
 * Returns QUORATE_ERR_INVALID_REPLICATION_ID unless `id` has 40 hexadecimal digits and a NUL.
 */
enum quorate_status quorate_replication_ledger_copies(const struct quorate_replication_ledger *ledger,
                                                      const char *id,
                                                      uint64_t offset,
                                                      uint64_t *copies);

/* ---- Queries of a replication server. ---- */

/**
 * Returns whether the server is a primary. Returns false if the handle is NULL or invalid.
 */
bool quorate_replication_server_is_primary(const struct quorate_replication_server *server);

/**
 * Returns whether a `FAILOVER` is in progress, or false if the handle is NULL or invalid.
 */
bool quorate_replication_server_is_failing_over(const struct quorate_replication_server *server);

/**
 * Returns the database that the stream has selected. Store it in each snapshot, as `repl-stream-db`: a replica
 * forwards the stream unchanged, so its own replicas get no `SELECT`. Returns 0 if the handle is NULL or invalid.
 */
uint32_t quorate_replication_server_stream_database(const struct quorate_replication_server *server);

/**
 * Returns whether the link to the primary is up (`master_link_status:up`). Returns false if the handle is NULL or
 * invalid.
 */
bool quorate_replication_server_link_is_up(const struct quorate_replication_server *server);

/**
 * Returns the time when `quorate_replication_server_tick` is next due, in milliseconds of Unix time. Returns 0 if
 * the handle is NULL or invalid.
 */
uint64_t quorate_replication_server_next_tick(const struct quorate_replication_server *server);

/**
 * Returns the number of good replicas at the last count (`min_slaves_good_slaves`). They are counted once a second,
 * and whenever one comes online or disconnects. They are not counted, and the number starts at 0, unless both
 * `min-replicas` settings are non-zero. Returns 0 if the handle is NULL or invalid.
 */
uint64_t quorate_replication_server_good_replicas(const struct quorate_replication_server *server);

/**
 * Returns the number of online replicas that have acknowledged at least `offset` (`replicationCountAcksByOffset`).
 * Returns 0 if the handle is NULL or invalid.
 */
uint64_t quorate_replication_server_count_acknowledged(const struct quorate_replication_server *server,
                                                       uint64_t offset);

/**
 * Returns the attempt number of the connection to the primary, if one is open or being opened. Returns 0 if there is
 * none, or if the handle is NULL or invalid.
 */
uint64_t quorate_replication_server_link_attempt(const struct quorate_replication_server *server);

/**
 * Writes the state of the link to the primary to `state`.
 */
enum quorate_status quorate_replication_server_link_state(const struct quorate_replication_server *server,
                                                          enum quorate_replication_link_state *state);

/**
 * Writes to `seconds` the time since the link to the primary went down (`master_link_down_since_seconds`).
 *
 * Returns QUORATE_NOTHING if the link is up, or has never been up.
 */
enum quorate_status quorate_replication_server_link_down(const struct quorate_replication_server *server,
                                                         int64_t *seconds);

/**
 * Writes the address of this replica's primary to `host` and `port`. The host is NUL-terminated. The result is valid
 * until this function is called again on the handle, or the handle is freed.
 *
 * Returns QUORATE_NOTHING if this server is a primary.
 */
enum quorate_status quorate_replication_server_primary(struct quorate_replication_server *server,
                                                       const char **host,
                                                       uint16_t *port);

/**
 * Writes the server's replication IDs and offset to `history`. Store its `id` and `offset` in each snapshot, for
 * quorate_replication_server_restore.
 */
enum quorate_status quorate_replication_server_history(const struct quorate_replication_server *server,
                                                       struct quorate_replication_history *history);

/**
 * Writes to `role` the encoded reply to `ROLE`, which is the same in RESP2 and RESP3. The result is valid until this
 * function is called again on the handle, or the handle is freed.
 */
enum quorate_status quorate_replication_server_role(struct quorate_replication_server *server,
                                                    struct quorate_bytes *role);

/**
 * Writes to `info` the NUL-terminated text of `INFO replication`. Its `name:value` lines end in CR LF, and have the
 * names and order of Redis 7.0. The result is valid until this function is called again on the handle, or the handle
 * is freed.
 */
enum quorate_status quorate_replication_server_info(struct quorate_replication_server *server, const char **info);

/**
 * Writes to `status` a description of the server for display, as a NUL-terminated JSON object on one line. The result
 * is valid until this function is called again on the handle, or the handle is freed.
 *
 * The fields are `primary` ({"host","port"}, or null on a primary), `link_state`, `history`, `backlog`
 * ({"first","next","size"}, or null if there is none), `good_replicas`, and `replicas` with their addresses, states
 * and acknowledged offsets.
 */
enum quorate_status quorate_replication_server_status(struct quorate_replication_server *server, const char **status);

/* ---- The replication server. ---- */

/**
 * Creates a primary without data, like a newly started `redis-server`. `now` is Unix time in milliseconds. The
 * settings are copied. Writes the handle to `server`; free it with quorate_replication_server_free.
 *
 * Returns QUORATE_ERR_INVALID_CONFIG if a setting is out of range. Unless `error` is NULL, the reason is then written
 * to its `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT for a string that is not UTF-8.
 */
enum quorate_status quorate_replication_server_new(const struct quorate_replication_config *config,
                                                   uint64_t now,
                                                   struct quorate_replication_server **server,
                                                   char *error,
                                                   size_t cap);

/**
 * Creates a server that restarts from a snapshot on disk. `id` (40 hexadecimal digits and a NUL) and `offset` are
 * the snapshot's replication ID and offset. `now` is Unix time in milliseconds. Writes the handle to `server`; free
 * it with quorate_replication_server_free.
 *
 * The server is a replica of `host` and `port`, and requests a partial resynchronization from `offset`. If `host` is
 * NULL, it is a primary: it generates a new replication ID and keeps `id` as its second ID, so that its replicas can
 * resynchronize partially.
 *
 * Returns QUORATE_ERR_INVALID_REPLICATION_ID if `id` is malformed, or QUORATE_ERR_INVALID_STORED if `offset` is 2^63
 * or more. Other errors and `error` are as in quorate_replication_server_new.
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
 * Writes the next output to `output`. Its views are valid until the next poll, or until the server is freed.
 *
 * Returns QUORATE_NOTHING, and leaves `output` unchanged, if there is none.
 */
enum quorate_status quorate_replication_server_poll(struct quorate_replication_server *server,
                                                    struct quorate_replication_output *output);

/**
 * Runs the timers that are due at `now`, in milliseconds of Unix time. Call this at the time from
 * quorate_replication_server_next_tick, or every 100 ms. However late the call is, the cron runs only once.
 */
enum quorate_status quorate_replication_server_tick(struct quorate_replication_server *server, uint64_t now);

/**
 * Replaces the settings (`CONFIG SET`), and recounts the good replicas at once. `now` is Unix time in milliseconds.
 *
 * Returns QUORATE_ERR_INVALID_CONFIG if a setting is out of range.
 */
enum quorate_status quorate_replication_server_configure(struct quorate_replication_server *server,
                                                         const struct quorate_replication_config *config,
                                                         uint64_t now);

/**
 * Registers a replica connection from `ip` under the ID `replica`. Call this when the connection opens, or at the
 * latest before passing on its first `REPLCONF`, `PSYNC` or `SYNC`. The caller chooses the ID. `ip` is
 * NUL-terminated. `now` is Unix time in milliseconds.
 *
 * Returns QUORATE_ERR_DUPLICATE_REPLICA if the ID is in use, or QUORATE_ERR_TOO_MANY_REPLICAS at the connection
 * limit.
 */
enum quorate_status quorate_replication_server_accept(struct quorate_replication_server *server,
                                                      uint64_t replica,
                                                      const char *ip,
                                                      uint64_t now);

/**
 * Handles a `PING`, `REPLCONF`, `PSYNC` or `SYNC` received on a replica's connection. Authorization and all other
 * commands are up to the caller.
 *
 * Pass empty `args` when bytes arrive that contain no command. A replica sends empty lines while it loads a
 * snapshot, and would otherwise time out.
 *
 * `args` has `count` arguments, as quorate_resp_request_decoder_poll returns them. `now` is Unix time in
 * milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_REPLICA if the connection is not registered, or QUORATE_ERR_NOT_REPLICATION for
 * another command.
 */
enum quorate_status quorate_replication_server_request(struct quorate_replication_server *server,
                                                       uint64_t replica,
                                                       const struct quorate_bytes *args,
                                                       size_t count,
                                                       uint64_t now);

/**
 * Executes `FAILOVER [TO host port [FORCE]] [TIMEOUT ms]` or `FAILOVER ABORT`. `args` includes the command name.
 *
 * While `quorate_replication_server_is_failing_over` is true, the caller must hold back commands that would be
 * replicated, as `CLIENT PAUSE WRITE` does, and reject `REPLICAOF`. Afterwards this server is a replica. It stays a
 * primary if the failover timed out or the target refused.
 *
 * `count` is the number of elements in `args`. `now` is Unix time in milliseconds.
 *
 * Returns QUORATE_ERR_FAILOVER_REFUSED if the arguments are invalid or a failover is not possible now.
 */
enum quorate_status quorate_replication_server_failover(struct quorate_replication_server *server,
                                                        const struct quorate_bytes *args,
                                                        size_t count,
                                                        uint64_t now);

/**
 * Call this when a replica's connection closes. `now` is Unix time in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_REPLICA if the connection is not registered.
 */
enum quorate_status quorate_replication_server_replica_closed(struct quorate_replication_server *server,
                                                              uint64_t replica,
                                                              uint64_t now);

/**
 * Call this when the snapshot requested by `QUORATE_REPLICATION_OUTPUT_TAKE_SNAPSHOT` is taken, or with `ok` false
 * if that failed. `now` is Unix time in milliseconds.
 *
 * Returns QUORATE_ERR_NO_SNAPSHOT_WANTED if no request is pending.
 */
enum quorate_status quorate_replication_server_snapshot_taken(struct quorate_replication_server *server,
                                                              uint8_t ok,
                                                              uint64_t now);

/**
 * Call this when the last byte of the snapshot is sent to `replica`, or with `ok` false if the transfer failed.
 * `now` is Unix time in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_REPLICA if the connection is not registered, or QUORATE_ERR_NOT_SENDING if it has no
 * transfer.
 */
enum quorate_status quorate_replication_server_snapshot_sent(struct quorate_replication_server *server,
                                                             uint64_t replica,
                                                             uint8_t ok,
                                                             uint64_t now);

/**
 * Executes `WAIT replicas timeout` for a client. `offset` comes from its last quorate_replication_server_write, or is
 * 0 if it wrote nothing. QUORATE_REPLICATION_OUTPUT_WAITED follows as soon as enough replicas have acknowledged the
 * offset, or after `timeout` milliseconds (0 means no timeout). `now` is Unix time in milliseconds.
 *
 * Success does not guarantee durability: a replica without the write may still be promoted.
 *
 * Returns QUORATE_ERR_WAIT_ON_REPLICA on a replica, or QUORATE_ERR_DUPLICATE_WAIT if the client is already waiting.
 */
enum quorate_status quorate_replication_server_wait(struct quorate_replication_server *server,
                                                    uint64_t client,
                                                    uint64_t offset,
                                                    uint64_t replicas,
                                                    uint64_t timeout,
                                                    uint64_t now);

/**
 * Cancels a client's `WAIT`. Call this when a waiting client disconnects.
 *
 * Returns QUORATE_ERR_UNKNOWN_WAIT if the client is not waiting.
 */
enum quorate_status quorate_replication_server_cancel_wait(struct quorate_replication_server *server,
                                                           uint64_t client);

/**
 * Call this when the connection to the primary, requested by `QUORATE_REPLICATION_OUTPUT_CONNECT`, is established.
 * `now` is Unix time in milliseconds.
 *
 * Returns QUORATE_ERR_STALE_ATTEMPT if `attempt` is not the current attempt, or is already connected. That error can
 * be ignored.
 */
enum quorate_status quorate_replication_server_connected(struct quorate_replication_server *server,
                                                         uint64_t attempt,
                                                         uint64_t now);

/**
 * Call this when the connection to the primary closes, or could not be established. `now` is Unix time in
 * milliseconds.
 *
 * Returns QUORATE_ERR_STALE_ATTEMPT if `attempt` is not the current attempt.
 */
enum quorate_status quorate_replication_server_closed(struct quorate_replication_server *server,
                                                      uint64_t attempt,
                                                      uint64_t now);

/**
 * Processes bytes received from the primary. They may be split at any point.
 *
 * Invalid input is not returned as an error: the server emits `QUORATE_REPLICATION_OUTPUT_DISCONNECT` and connects
 * again.
 *
 * `data` has `len` bytes. `now` is Unix time in milliseconds. Returns QUORATE_ERR_STALE_ATTEMPT if `attempt` is not
 * the current attempt.
 */
enum quorate_status quorate_replication_server_received(struct quorate_replication_server *server,
                                                        uint64_t attempt,
                                                        const uint8_t *data,
                                                        size_t len,
                                                        uint64_t now);

/**
 * Call this when the snapshot is loaded, as `QUORATE_REPLICATION_OUTPUT_LOAD_SNAPSHOT` requested, or with `ok` false
 * if that failed. After a failure the replica has no data, and starts a new full resynchronization. `now` is Unix
 * time in milliseconds.
 *
 * Returns QUORATE_ERR_NOT_LOADING if no load is pending.
 */
enum quorate_status quorate_replication_server_snapshot_loaded(struct quorate_replication_server *server,
                                                               uint8_t ok,
                                                               uint64_t now);

/**
 * Executes `REPLICAOF host port`. `host` is NUL-terminated. `now` is Unix time in milliseconds.
 *
 * A demoted primary requests a partial resynchronization from its own ID and offset, so it keeps its data if the new
 * primary has all of it. The server's own replicas stay connected.
 *
 * Returns QUORATE_NOTHING, and does nothing, if that is already the primary.
 */
enum quorate_status quorate_replication_server_replicate_from(struct quorate_replication_server *server,
                                                              const char *host,
                                                              uint16_t port,
                                                              uint64_t now);

/**
 * Tells primaries, from the next connection on, that the driver can load the snapshots of this Valkey version.
 *
 * Otherwise Valkey sends RDB version 11, and fails while its data needs a later one, as a hash field with a TTL
 * does. Redis ignores the announcement.
 */
enum quorate_status quorate_replication_server_announce_version(struct quorate_replication_server *server,
                                                                uint8_t major,
                                                                uint8_t minor,
                                                                uint8_t patch);

/**
 * Executes `REPLICAOF NO ONE`. `now` is Unix time in milliseconds.
 *
 * The server generates a new replication ID, and keeps the old one as its second ID up to the current offset. It
 * disconnects its replicas, so that they reconnect and learn the new ID.
 *
 * Returns QUORATE_NOTHING, and does nothing, if the server is already a primary.
 */
enum quorate_status quorate_replication_server_promote(struct quorate_replication_server *server, uint64_t now);

/**
 * Checks whether replication allows a client's command. Changes nothing and emits no output. `access` is a
 * quorate_replication_access.
 *
 * Returns QUORATE_ERR_NO_REPLICAS, QUORATE_ERR_READ_ONLY or QUORATE_ERR_MASTER_DOWN if the command is not allowed.
 * quorate_replication_server_error then gives the server's error reply.
 */
enum quorate_status quorate_replication_server_check(struct quorate_replication_server *server, uint32_t access);

/**
 * Propagates a client's write to the replicas; call this before executing it in `database`. `args` has `count`
 * arguments, starting with the command's name. `now` is Unix time in milliseconds. Unless `offset` is NULL, it
 * receives the replication offset after the write, to pass to quorate_replication_server_wait.
 *
 * A write to a writable replica stays local. The offset does not advance until the first replica has attached.
 *
 * Returns QUORATE_ERR_NO_REPLICAS, QUORATE_ERR_READ_ONLY or QUORATE_ERR_MASTER_DOWN if the write must not be executed.
 * quorate_replication_server_error then gives the server's error reply, such as "NOREPLICAS Not enough good replicas
 * to write.".
 */
enum quorate_status quorate_replication_server_write(struct quorate_replication_server *server,
                                                     uint32_t database,
                                                     const struct quorate_bytes *args,
                                                     size_t count,
                                                     uint64_t now,
                                                     uint64_t *offset);

/**
 * Propagates a command that the write checks do not apply to, such as `PUBLISH` or the deletion of an expired key.
 * `args` has `count` arguments, starting with the command's name. `now` is Unix time in milliseconds. Unless `offset`
 * is NULL, it receives the replication offset after the command.
 */
enum quorate_status quorate_replication_server_propagate(struct quorate_replication_server *server,
                                                         uint32_t database,
                                                         const struct quorate_bytes *args,
                                                         size_t count,
                                                         uint64_t now,
                                                         uint64_t *offset);

/**
 * Sets the database that the primary's stream has selected, from a snapshot's `repl-stream-db`. Call this before
 * `quorate_replication_server_snapshot_loaded`, or after `quorate_replication_server_restore`.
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
