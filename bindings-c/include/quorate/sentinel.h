/*
 * Redis Sentinel: the sentinel itself, and the discovery with which clients find the primary.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * Sentinel settings.
 *     quorate_sentinel_config_init - Fills `config` with the defaults, the given run ID and random seed, and no
 *         masters.
 *     quorate_sentinel_master_config_init - Fills `config` with the defaults for the master `name` at `host` and
 *         `port`.
 *
 * Discovery: finding the primary and its replicas through sentinels.
 *     quorate_sentinel_discovery_new - Creates a discovery that initially knows only the sentinels in `config`.
 *     quorate_sentinel_discovery_poll - Writes the next output to `output`.
 *     quorate_sentinel_discovery_request - Requests a connection to a server that matches `preference`.
 *     quorate_sentinel_discovery_cancel - Cancels a pending request.
 *     quorate_sentinel_discovery_connected - Call this when a connection is established and its handshake is
 *         complete.
 *     quorate_sentinel_discovery_disconnected - Call this when a connection is lost or could not be established,
 *         including one that was handed to the caller.
 *     quorate_sentinel_discovery_reply - Processes a reply or a push.
 *     quorate_sentinel_discovery_reply_bytes - Processes one RESP-encoded reply or push, the `len` bytes at `data`,
 *         received on `link`.
 *     quorate_sentinel_discovery_received - Processes the `len` bytes at `data`, received on a link that has not been
 *         handed to the caller.
 *     quorate_sentinel_discovery_message - Processes a Pub/Sub message, for drivers that decode such messages
 *         themselves.
 *     quorate_sentinel_discovery_refused - Reports an error reply on a connection that was handed to the caller.
 *     quorate_sentinel_discovery_tick - Runs the timers.
 *     quorate_sentinel_discovery_next_tick - Writes to `at` the time at which to call quorate_sentinel_discovery_tick
 *         next, in milliseconds.
 *     quorate_sentinel_discovery_primary - Writes to `address` the announced address of the last server that
 *         confirmed that it is the primary.
 *     quorate_sentinel_discovery_sentinels - Lists the known sentinels, in the order in which they will be queried
 *         next.
 *     quorate_sentinel_discovery_handed_out - Lists the open connections that were handed to the caller.
 *
 * Discovery settings.
 *     quorate_sentinel_discovery_config_init - Fills `config` with the defaults, the master name `name` and the
 *         `count` initial sentinels at `sentinels`.
 *
 * Functions for a sentinel's configuration file and scripts.
 *     quorate_sentinel_driver_directives - Appends to `buffer` the configuration directives that a sentinel does not
 *         apply, such as `port` and `bind`.
 *     quorate_sentinel_rewrite_config - Merges the lines of a QUORATE_SENTINEL_OUTPUT_PERSIST into a configuration
 *         file, and appends the new text to `buffer`.
 *     quorate_sentinel_script_paths - Appends to `buffer` the script paths that a `SENTINEL SET` command would set,
 *         each NUL-terminated.
 *
 * The arithmetic of a failover.
 *     quorate_sentinel_check_quorum - Writes to `result` what `available` of `known` sentinels can decide with this
 *         `quorum`.
 *     quorate_sentinel_check_master_quorum - Writes to `result` what `sentinel` and those that it sees up can decide
 *         about the master `name`, as `SENTINEL CKQUORUM` does.
 *
 * The sentinel.
 *     quorate_sentinel_new - Creates a sentinel from settings and configuration lines.
 *     quorate_sentinel_poll - Writes the next output to `output`.
 *     quorate_sentinel_tick - Runs the timers.
 *     quorate_sentinel_connected - Call this when an outgoing connection is established.
 *     quorate_sentinel_disconnected - Call this when an outgoing connection is lost or could not be established.
 *     quorate_sentinel_reply - Processes a reply received on `link`.
 *     quorate_sentinel_reply_bytes - Processes one RESP-encoded reply or message, the `len` bytes at `data`, received
 *         on `link`.
 *     quorate_sentinel_received - Processes the `len` bytes at `data`, received on `link`.
 *     quorate_sentinel_message - Processes the payload of a hello message received on a Pub/Sub link.
 *     quorate_sentinel_accepted - Reports a new client connection and its `host:port`, for `CLIENT LIST`, `CLIENT
 *         KILL` and `maxclients`.
 *     quorate_sentinel_script_missing - Reports that one of the next command's `quorate_sentinel_script_paths` is not
 *         an executable file.
 *     quorate_sentinel_cpu_used - Reports the CPU time that the process has used, in microseconds.
 *     quorate_sentinel_command - Processes a command from a client.
 *     quorate_sentinel_client_closed - Call this when a client disconnects.
 *     quorate_sentinel_resolved - Reports the result of a QUORATE_SENTINEL_OUTPUT_RESOLVE.
 *     quorate_sentinel_script_finished - Call this when a script from `QUORATE_SENTINEL_OUTPUT_RUN_SCRIPT` has exited
 *         or could not be started.
 *     quorate_sentinel_persisted - Call this when the lines of a `QUORATE_SENTINEL_OUTPUT_PERSIST` are durable.
 *     quorate_sentinel_persist_failed - Reports that the lines of a `QUORATE_SENTINEL_OUTPUT_PERSIST` could not be
 *         written.
 *     quorate_sentinel_id - Returns the sentinel's NUL-terminated run ID, or NULL if the handle is NULL or invalid.
 *     quorate_sentinel_current_epoch - Returns the current epoch, which all monitored masters share.
 *     quorate_sentinel_in_tilt - Returns whether the sentinel is in TILT mode: after a clock jump or a stall, it
 *         monitors but takes no action.
 *     quorate_sentinel_tick_period - Returns the delay until the next tick, from 52 to 100 ms.
 *     quorate_sentinel_master_address - Writes the address of the master `name` to `address`, like `SENTINEL
 *         GET-MASTER-ADDR-BY-NAME`.
 *     quorate_sentinel_status - Writes to `status` a description of the sentinel, as a NUL-terminated JSON object on
 *         one line.
 *     quorate_sentinel_lines - Lists the state that must survive a restart, as NUL-terminated configuration lines.
 *
 * Lifecycle functions of quorate_sentinel_discovery.
 *     quorate_sentinel_discovery_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_sentinel_discovery_clone - Returns an independent copy of `handle` in the same state, or NULL if
 *         `handle` is NULL or invalid.
 *     quorate_sentinel_discovery_state - Appends the saved state of `handle` to `buffer`, including any outputs that
 *         have not been polled.
 *     quorate_sentinel_discovery_from_state - Restores a saved state from the `len` bytes at `data`, and writes the
 *         new handle to `handle`.
 *     quorate_sentinel_discovery_state_hash - Returns a hash of the state of `handle`, which is the same on every
 *         platform and in every language.
 *     quorate_sentinel_discovery_error_code - Returns the status of the last input that `handle` rejected, or
 *         QUORATE_OK if there was none.
 *     quorate_sentinel_discovery_error - Writes the message of the last input that `handle` rejected to `buf`: at
 *         most `cap` bytes, NUL-terminated.
 *
 * Lifecycle functions of quorate_sentinel.
 *     quorate_sentinel_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_sentinel_clone - Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL
 *         or invalid.
 *     quorate_sentinel_state - Appends the saved state of `handle` to `buffer`, including any outputs that have not
 *         been polled.
 *     quorate_sentinel_from_state - Restores a saved state from the `len` bytes at `data`, and writes the new handle
 *         to `handle`.
 *     quorate_sentinel_state_hash - Returns a hash of the state of `handle`, which is the same on every platform and
 *         in every language.
 *     quorate_sentinel_error_code - Returns the status of the last input that `handle` rejected, or QUORATE_OK if
 *         there was none.
 *     quorate_sentinel_error - Writes the message of the last input that `handle` rejected to `buf`: at most `cap`
 *         bytes, NUL-terminated.
 */

#ifndef QUORATE_SENTINEL_H
#define QUORATE_SENTINEL_H

#include "common.h"
#include "resp.h"
/**
 * The kind of a discovery's output, which selects the member of its union `as`.
 */
typedef enum quorate_sentinel_discovery_output_kind {
    /**
     * An output of a newer core that this header does not list. Ignore it.
     */
    QUORATE_SENTINEL_DISCOVERY_UNLISTED = 0,
    /**
     * A request to open a connection. Report the result with `quorate_sentinel_discovery_connected` or
     * `quorate_sentinel_discovery_disconnected`. See `as.connect`.
     */
    QUORATE_SENTINEL_DISCOVERY_CONNECT = 1,
    /**
     * A request to close a connection. Do not report it as disconnected afterwards. See `as.close`.
     */
    QUORATE_SENTINEL_DISCOVERY_CLOSE = 2,
    /**
     * A request to send a command. Replies are matched to the commands of a connection in order. See `as.send`.
     */
    QUORATE_SENTINEL_DISCOVERY_SEND = 3,
    /**
     * The successful result of a request: a connection that the caller now owns. See `as.resolved`.
     */
    QUORATE_SENTINEL_DISCOVERY_RESOLVED = 4,
    /**
     * The failure of a request. See `as.failed`.
     */
    QUORATE_SENTINEL_DISCOVERY_FAILED = 5,
    /**
     * A request to close a connection that was handed to the caller, because the server no longer serves its role.
     * Do not report it as disconnected afterwards. Make a new request to replace it. See `as.invalidate`.
     */
    QUORATE_SENTINEL_DISCOVERY_INVALIDATE = 6,
    /**
     * A notification that a different server has confirmed that it is the primary. See `as.primary_changed`.
     */
    QUORATE_SENTINEL_DISCOVERY_PRIMARY_CHANGED = 7,
    /**
     * A diagnostic that explains a decision. Emitted only if `quorate_sentinel_discovery_config.trace` is set. See
     * `as.trace`.
     */
    QUORATE_SENTINEL_DISCOVERY_TRACE = 8,
} quorate_sentinel_discovery_output_kind;

/**
 * The purpose of a connection, which determines the handshake that the driver must perform.
 */
typedef enum quorate_sentinel_purpose {
    /**
     * A connection to a sentinel, for queries.
     */
    QUORATE_SENTINEL_PURPOSE_ASK = 0,
    /**
     * A connection to a sentinel, for a subscription.
     */
    QUORATE_SENTINEL_PURPOSE_LISTEN = 1,
    /**
     * A connection to a data server. Complete the usual handshake (`AUTH`, `HELLO`, `SELECT`) before reporting it as
     * connected.
     */
    QUORATE_SENTINEL_PURPOSE_NODE = 2,
} quorate_sentinel_purpose;

/**
 * The role of a server, as reported by a sentinel and confirmed by the server itself.
 */
typedef enum quorate_sentinel_node_role {
    /**
     * The primary, which accepts writes.
     */
    QUORATE_SENTINEL_ROLE_PRIMARY = 0,
    /**
     * A replica of the primary.
     */
    QUORATE_SENTINEL_ROLE_REPLICA = 1,
} quorate_sentinel_node_role;

/**
 * The reason why a connection that was handed to the caller must be closed.
 */
typedef enum quorate_sentinel_invalid_reason {
    /**
     * Another server has become the primary.
     */
    QUORATE_SENTINEL_PRIMARY_MOVED = 0,
    /**
     * The server was a replica, and has been promoted to primary.
     */
    QUORATE_SENTINEL_PROMOTED = 1,
    /**
     * The server sent an error that rules out its role. For a primary, that is `READONLY`, `UNBLOCKED`, `REDIRECT`
     * or `MASTERDOWN`. For a replica, it is `LOADING` or `MASTERDOWN`, which mean that it cannot serve reads. It is
     * also the reason when a sentinel reports that a replica has lost its primary, or that reads can return from the
     * primary to a replica.
     */
    QUORATE_SENTINEL_REFUSED = 2,
} quorate_sentinel_invalid_reason;

/**
 * The kind of a sentinel's output, which selects the member of its union `as`.
 */
typedef enum quorate_sentinel_output_kind {
    /**
     * An output of a newer core that this header does not list. Ignore it.
     */
    QUORATE_SENTINEL_OUTPUT_UNLISTED = 0,
    /**
     * A request to open a connection. Commands for it follow immediately: buffer them until it is established.
     * Report the result with `quorate_sentinel_connected` or `quorate_sentinel_disconnected`. See `as.connect`.
     */
    QUORATE_SENTINEL_OUTPUT_CONNECT = 1,
    /**
     * A request to close a connection. Do not report it as disconnected afterwards. See `as.close`.
     */
    QUORATE_SENTINEL_OUTPUT_CLOSE = 2,
    /**
     * A request to send a command. Replies are matched to the commands of a connection in order. See `as.send`.
     */
    QUORATE_SENTINEL_OUTPUT_SEND = 3,
    /**
     * A request to durably replace all previously persisted configuration lines with these. Afterwards, call
     * `quorate_sentinel_persisted` or `quorate_sentinel_persist_failed`. Other outputs are held back until then. See
     * `as.persist`.
     */
    QUORATE_SENTINEL_OUTPUT_PERSIST = 4,
    /**
     * A reply or a Pub/Sub message to send to a client. See `as.reply`.
     */
    QUORATE_SENTINEL_OUTPUT_REPLY = 5,
    /**
     * An event that a real sentinel would publish and log, such as `+sdown`. Subscribed clients receive it through a
     * separate `QUORATE_SENTINEL_OUTPUT_REPLY`. See `as.event`.
     */
    QUORATE_SENTINEL_OUTPUT_EVENT = 6,
    /**
     * A request to run a script. Call `quorate_sentinel_script_finished` when it exits. See `as.run_script`.
     */
    QUORATE_SENTINEL_OUTPUT_RUN_SCRIPT = 7,
    /**
     * A request to kill a script that has timed out. Its exit must still be reported with
     * `quorate_sentinel_script_finished`. See `as.kill_script`.
     */
    QUORATE_SENTINEL_OUTPUT_KILL_SCRIPT = 8,
    /**
     * A request to resolve a hostname. Report the result with `quorate_sentinel_resolved`. See `as.resolve`.
     */
    QUORATE_SENTINEL_OUTPUT_RESOLVE = 9,
    /**
     * A request to exit immediately, after `SHUTDOWN` or for a crash set up by `SENTINEL SIMULATE-FAILURE`. See
     * `as.exit_code`.
     */
    QUORATE_SENTINEL_OUTPUT_EXIT = 10,
    /**
     * A diagnostic that explains a decision. Emitted only if `quorate_sentinel_config.trace` is set. See `as.trace`.
     */
    QUORATE_SENTINEL_OUTPUT_TRACE = 11,
    /**
     * A request to close a client's connection once the preceding replies are sent. The cause is `CLIENT KILL`, a
     * deleted user or `maxclients`. The sentinel has already dropped the client's state. See `as.close_client`.
     */
    QUORATE_SENTINEL_OUTPUT_CLOSE_CLIENT = 12,
} quorate_sentinel_output_kind;

/**
 * The purpose of a connection to a monitored instance.
 */
typedef enum quorate_sentinel_link_kind {
    /**
     * A connection for commands and their replies.
     */
    QUORATE_SENTINEL_LINK_COMMAND = 0,
    /**
     * A connection that is subscribed to the `__sentinel__:hello` channel.
     */
    QUORATE_SENTINEL_LINK_PUBSUB = 1,
} quorate_sentinel_link_kind;

/**
 * The kind of a monitored instance, according to the sentinel's configuration.
 */
typedef enum quorate_sentinel_instance_kind {
    /**
     * A monitored master.
     */
    QUORATE_SENTINEL_MASTER = 0,
    /**
     * A replica of a monitored master.
     */
    QUORATE_SENTINEL_REPLICA = 1,
    /**
     * Another sentinel that monitors the same master.
     */
    QUORATE_SENTINEL_SENTINEL = 2,
} quorate_sentinel_instance_kind;

/**
 * The log level of an event. Warnings run the master's notification script, and debug events are not published.
 */
typedef enum quorate_sentinel_level {
    /**
     * The debug level: logged, but not published.
     */
    QUORATE_SENTINEL_DEBUG = 0,
    /**
     * The verbose level: logged and published.
     */
    QUORATE_SENTINEL_VERBOSE = 1,
    /**
     * The notice level: logged and published.
     */
    QUORATE_SENTINEL_NOTICE = 2,
    /**
     * The warning level: logged, published and passed to the notification script.
     */
    QUORATE_SENTINEL_WARNING = 3,
} quorate_sentinel_level;

/**
 * The rules of failovers: those of Redis, or stricter ones without its known faults.
 */
typedef enum quorate_sentinel_profile {
    /**
     * The behaviour of Redis, for simulations and comparisons. It can promote an empty replica, let a restarted
     * master empty its replicas, and elect two leaders for one outage (redis/redis#12865).
     */
    QUORATE_SENTINEL_COMPAT = 0,
    /**
     * There is at most one leader and one master per epoch. A replica without the data is never promoted, and a
     * master that restarts without it is failed over. This is safe alongside real sentinels, but the guarantees need
     * all sentinels to use it.
     */
    QUORATE_SENTINEL_STRICT = 1,
} quorate_sentinel_profile;

/**
 * The exit status of a script.
 */
typedef enum quorate_sentinel_script_exit {
    /**
     * A normal exit. The exit code 0 is success, 1 requests a retry, and any other code fails without a retry.
     */
    QUORATE_SENTINEL_SCRIPT_CODE = 0,
    /**
     * Termination by a signal. The script is retried.
     */
    QUORATE_SENTINEL_SCRIPT_SIGNAL = 1,
    /**
     * A failure to start the script. It is not retried.
     */
    QUORATE_SENTINEL_SCRIPT_NOT_STARTED = 2,
} quorate_sentinel_script_exit;

/**
 * The policy for reading from replicas that have lost their link to the primary, and so may have stale data.
 */
typedef enum quorate_sentinel_stale {
    /**
     * Use a stale replica only if no other permitted server is available, as happens during a failover.
     */
    QUORATE_SENTINEL_STALE_LAST_RESORT = 0,
    /**
     * Never use a stale replica.
     */
    QUORATE_SENTINEL_STALE_NEVER = 1,
} quorate_sentinel_stale;

/**
 * The kind of server that a request asks for.
 */
typedef enum quorate_sentinel_read_preference {
    /**
     * Only the primary.
     */
    QUORATE_SENTINEL_WANT_PRIMARY = 0,
    /**
     * Only a replica.
     */
    QUORATE_SENTINEL_WANT_REPLICA = 1,
    /**
     * A replica, or the primary if no replica is up and synchronized.
     */
    QUORATE_SENTINEL_WANT_REPLICA_OR_PRIMARY = 2,
    /**
     * The primary or a replica, chosen by weight.
     */
    QUORATE_SENTINEL_WANT_ANY = 3,
} quorate_sentinel_read_preference;

/**
 * A Redis Sentinel that can replace a redis-sentinel process among real ones, with the same events as Redis 7.0.
 *
 * It does no IO. Each `now` is in milliseconds of any clock; a jump is detected, and triggers TILT mode. Randomness
 * comes from a seed. Pass in each input, then carry out the outputs in order. Outputs that depend on a durable change,
 * such as a vote, are held back until quorate_sentinel_persisted. The same inputs give the same outputs on every
 * platform.
 *
 *     quorate_sentinel_master_config master;
 *     quorate_sentinel_config config;
 *     quorate_sentinel *sentinel;
 *     quorate_sentinel_output output;
 *     quorate_sentinel_master_config_init(&master, "mymaster", "127.0.0.1", 6379, 2);
 *     quorate_sentinel_config_init(&config, "0123456789012345678901234567890123456789", 42);
 *     config.masters = &master;
 *     config.master_count = 1;
 *     quorate_sentinel_new(&config, NULL, 0, now, &sentinel, NULL, 0);      // 1. create it, with any persisted lines
 *     quorate_sentinel_tick(sentinel, now);                                 // 2. pass inputs
 *     while (quorate_sentinel_poll(sentinel, &output) == QUORATE_OK) {      // 3. handle outputs
 *         switch (output.kind) {
 *         case QUORATE_SENTINEL_OUTPUT_CONNECT:
 *             open_connection(output.as.connect.link, &output.as.connect.address);
 *             break;
 *         case QUORATE_SENTINEL_OUTPUT_SEND:
 *             write_to(output.as.send.link, &output.as.send.wire);
 *             break;
 *         case QUORATE_SENTINEL_OUTPUT_PERSIST:
 *             write_to_disk(output.as.persist.lines, output.as.persist.count);
 *             quorate_sentinel_persisted(sentinel, output.as.persist.ticket);
 *             break;
 *         default:
 *             break;
 *         }
 *     }
 *
 * A link is the ID of an outgoing connection, and is never reused. Late input for a link that the sentinel has closed
 * returns QUORATE_ERR_UNKNOWN_LINK, which is harmless. A rejected input changes nothing. Inputs are copied as needed.
 * A view is valid until the function that returned it is called again on the same sentinel, or the sentinel is freed.
 *
 * A saved state includes an unacknowledged write and partly received replies. After a crash, do not restore one: pass
 * the persisted lines to quorate_sentinel_new.
 */
typedef struct quorate_sentinel quorate_sentinel;

/**
 * The client side of Redis Sentinel: it finds the primary and its replicas, and detects failovers. It does no IO.
 * Each `now` is in milliseconds of a monotonic clock.
 *
 * Call quorate_sentinel_discovery_request for every connection, including one that replaces a broken one: addresses
 * are never cached. The result, QUORATE_SENTINEL_DISCOVERY_RESOLVED, is an established connection to a server that
 * has confirmed its role. The caller then owns it. Report its end with quorate_sentinel_discovery_disconnected,
 * report error replies on it with quorate_sentinel_discovery_refused, and close it on
 * QUORATE_SENTINEL_DISCOVERY_INVALIDATE. Call quorate_sentinel_discovery_tick at the time from
 * quorate_sentinel_discovery_next_tick.
 *
 *     quorate_sentinel_address known = {"10.0.0.9", NULL, 26379};
 *     quorate_sentinel_discovery_config config;
 *     quorate_sentinel_discovery *discovery;
 *     quorate_sentinel_discovery_config_init(&config, "mymaster", &known, 1);
 *     quorate_sentinel_discovery_new(&config, &discovery, NULL, 0);                             // 1. create it
 *     quorate_sentinel_discovery_request(discovery, QUORATE_SENTINEL_WANT_PRIMARY, now, NULL);  // 2. pass inputs
 *     while (quorate_sentinel_discovery_poll(discovery, &output) == QUORATE_OK) { ... }         // 3. handle outputs
 *
 * A rejected input changes nothing. A view is valid until the function that returned it is called again on the same
 * discovery, or the discovery is freed.
 */
typedef struct quorate_sentinel_discovery quorate_sentinel_discovery;

/**
 * A command that is renamed on a master and its replicas (`rename-command`).
 */
typedef struct quorate_sentinel_rename {
    /**
     * The command's original name.
     */
    const char *from;
    /**
     * The command's name on these servers.
     */
    const char *to;
} quorate_sentinel_rename;

/**
 * Settings for one monitored master. Call quorate_sentinel_master_config_init first, then change individual fields.
 * Strings are NUL-terminated.
 */
typedef struct quorate_sentinel_master_config {
    /**
     * The master name, by which all sentinels and clients refer to it. It must not contain spaces or commas.
     */
    const char *name;
    /**
     * The master's IP address, or its hostname if `quorate_sentinel_config.resolve_hostnames` is set.
     */
    const char *host;
    /**
     * The time without a valid reply after which an instance is considered down (`down-after-milliseconds`). Default
     * 30,000 ms; at least 1.
     */
    int64_t down_after;
    /**
     * The time limit for each stage of a failover (`failover-timeout`). Attempts are at least twice this far apart.
     * Default 180,000 ms; at least 1.
     */
    int64_t failover_timeout;
    /**
     * The time that a restarted master may spend loading before it is considered down
     * (`master-reboot-down-after-period`). Default 0 ms, which means no limit.
     */
    int64_t master_reboot_down_after;
    /**
     * The username for authenticating to the master and its replicas (`auth-user`). Default NULL: none.
     */
    const char *auth_user;
    /**
     * The password for authenticating to the master and its replicas (`auth-pass`). Default NULL: none.
     */
    const char *auth_pass;
    /**
     * The path of a script to run for each warning-level event (`notification-script`). Default NULL: none.
     */
    const char *notification_script;
    /**
     * The path of a script to run when the master's address changes (`client-reconfig-script`). Default NULL: none.
     */
    const char *client_reconfig_script;
    /**
     * The commands that are renamed on the master and its replicas (`rename-command`). Default: none.
     */
    const struct quorate_sentinel_rename *renames;
    /**
     * The number of elements in `renames`.
     */
    size_t rename_count;
    /**
     * The number of sentinels that must consider the master down before a failover is attempted. At least 1.
     * Electing a leader also needs a majority of all sentinels.
     */
    uint32_t quorum;
    /**
     * The number of replicas that a failover reconfigures at the same time (`parallel-syncs`). Default 1; at least
     * 1.
     */
    uint32_t parallel_syncs;
    /**
     * The master's TCP port.
     */
    uint16_t port;
} quorate_sentinel_master_config;

/**
 * Periods and timeouts in milliseconds. In Redis they are constants that only `SENTINEL DEBUG` can change. Each
 * value must be at least 1.
 */
typedef struct quorate_sentinel_timing {
    /**
     * The maximum interval between PINGs to an instance (`ping-period`). Default 1,000 ms.
     */
    int64_t ping;
    /**
     * The interval between INFO requests (`info-period`). A replica is polled every second instead while its master
     * is objectively down or failing over, or its replication link is down. Default 10,000 ms.
     */
    int64_t info;
    /**
     * The interval between requests that ask another sentinel whether a master is down (`ask-period`). Default 1,000
     * ms.
     */
    int64_t ask;
    /**
     * The interval between hello messages (`publish-period`). Default 2,000 ms.
     */
    int64_t publish;
    /**
     * The initial `down-after-milliseconds` of a master added by `SENTINEL MONITOR` (`default-down-after`). Default
     * 30,000 ms.
     */
    int64_t default_down_after;
    /**
     * The initial `failover-timeout` of a master added by `SENTINEL MONITOR` (`default-failover-timeout`). Default
     * 180,000 ms.
     */
    int64_t default_failover_timeout;
    /**
     * The longest gap between two ticks that does not trigger TILT mode (`tilt-trigger`). Default 2,000 ms.
     */
    int64_t tilt_trigger;
    /**
     * The duration of TILT mode, in which the sentinel takes no action (`tilt-period`). Default 30,000 ms.
     */
    int64_t tilt_period;
    /**
     * The time that a replica may take to switch to the new master (`slave-reconf-timeout`). Default 10,000 ms.
     */
    int64_t slave_reconf_timeout;
    /**
     * The minimum age of a connection before it may be closed for inactivity (`min-link-reconnect-period`). Default
     * 15,000 ms.
     */
    int64_t min_link_reconnect;
    /**
     * The time that a failover attempt waits to win its election, capped by `failover-timeout` (`election-timeout`).
     * Default 10,000 ms.
     */
    int64_t election_timeout;
    /**
     * The time after which a running script is killed (`script-max-runtime`). Default 60,000 ms.
     */
    int64_t script_max_runtime;
    /**
     * The delay before the first retry of a script, doubled for each further retry (`script-retry-delay`). Default
     * 30,000 ms. A script runs at most ten times.
     */
    int64_t script_retry_delay;
} quorate_sentinel_timing;

/**
 * Settings of a sentinel. Call quorate_sentinel_config_init first, then change individual fields. Strings are
 * NUL-terminated. For flags, 0 is false and any other value is true.
 */
typedef struct quorate_sentinel_config {
    /**
     * The sentinel's permanent run ID: 40 lower-case hexadecimal digits. A `sentinel myid` line overrides it.
     */
    const char *id;
    /**
     * The random seed for the jitter of ticks and of failover start times. Give each sentinel a different seed.
     */
    uint64_t seed;
    /**
     * The IP address at which others reach this sentinel. `announce_ip` overrides it. Default 127.0.0.1.
     */
    const char *ip;
    /**
     * The host to announce in hello messages instead of `ip` (`sentinel announce-ip`). Default NULL: none.
     */
    const char *announce_ip;
    /**
     * The password that clients must authenticate with (`requirepass`). It is also used to authenticate to other
     * sentinels, unless `sentinel_pass` is set. Default NULL: none.
     */
    const char *requirepass;
    /**
     * The username for authenticating to other sentinels (`sentinel sentinel-user`). Default NULL: none.
     */
    const char *sentinel_user;
    /**
     * The password for authenticating to other sentinels (`sentinel sentinel-pass`). Default NULL: none.
     */
    const char *sentinel_pass;
    /**
     * The masters to monitor from the start. `SENTINEL MONITOR` and configuration lines can add more. A master
     * removed with `SENTINEL REMOVE` stays removed after a restart, because the persisted lines record the removal.
     */
    const struct quorate_sentinel_master_config *masters;
    /**
     * The number of elements in `masters`.
     */
    size_t master_count;
    /**
     * The maximum total number of masters, replicas and sentinels to track. Further ones are ignored. Default
     * 100,000.
     */
    uint64_t max_instances;
    /**
     * The periods and timeouts that are constant in a real sentinel unless `SENTINEL DEBUG` changes them.
     */
    struct quorate_sentinel_timing timing;
    /**
     * The rules of failovers. Default `QUORATE_SENTINEL_STRICT`. The value is a quorate_sentinel_profile.
     */
    uint32_t profile;
    /**
     * The port at which others reach this sentinel. `announce_port` overrides it. Default 26379.
     */
    uint16_t port;
    /**
     * The port to announce in hello messages instead of `port` (`sentinel announce-port`). Default 0: announce
     * `port`.
     */
    uint16_t announce_port;
    /**
     * Whether hostnames are accepted as well as IP addresses (`sentinel resolve-hostnames`). Default false.
     */
    uint8_t resolve_hostnames;
    /**
     * Whether replies, hello messages and commands use hostnames instead of IP addresses (`sentinel
     * announce-hostnames`). Default false.
     */
    uint8_t announce_hostnames;
    /**
     * Whether `SENTINEL SET` is forbidden to change script paths (`sentinel deny-scripts-reconfig`). Default true.
     */
    uint8_t deny_scripts_reconfig;
    /**
     * Whether to emit `QUORATE_SENTINEL_OUTPUT_TRACE` diagnostics. Default false.
     */
    uint8_t trace;
} quorate_sentinel_config;

/**
 * The network address of a Redis server or a sentinel (`sentinelAddr`). Connect to `ip`, or to `host` if `ip` is
 * empty.
 */
typedef struct quorate_sentinel_address {
    /**
     * The host as given: an IP address, or a hostname if hostname resolution is enabled.
     */
    const char *host;
    /**
     * The IP address of the host. Empty until a hostname is resolved. In an argument, NULL derives it from `host`.
     */
    const char *ip;
    /**
     * The TCP port.
     */
    uint16_t port;
} quorate_sentinel_address;

/**
 * A NAT mapping for one server or sentinel.
 */
typedef struct quorate_sentinel_nat {
    /**
     * The address that the sentinels announce.
     */
    struct quorate_sentinel_address announced;
    /**
     * The address to connect to instead.
     */
    struct quorate_sentinel_address real;
} quorate_sentinel_nat;

/**
 * The load-balancing weight of one server.
 */
typedef struct quorate_sentinel_weight {
    /**
     * The server's address as the sentinels announce it.
     */
    struct quorate_sentinel_address announced;
    /**
     * The relative weight; 0 excludes the server from load balancing. Servers that are not listed have weight 1.
     */
    uint32_t weight;
} quorate_sentinel_weight;

/**
 * Settings of a discovery. Call quorate_sentinel_discovery_config_init first, then change individual fields. Strings
 * are NUL-terminated. For flags, 0 is false and any other value is true.
 */
typedef struct quorate_sentinel_discovery_config {
    /**
     * The master name under which the sentinels monitor the primary.
     */
    const char *name;
    /**
     * The addresses of the initial sentinels. At least one.
     */
    const struct quorate_sentinel_address *sentinels;
    /**
     * The number of elements in `sentinels`.
     */
    size_t sentinel_count;
    /**
     * The time to connect to a sentinel and get its replies. Default 500 ms; at least 1.
     */
    int64_t sentinel_timeout_ms;
    /**
     * The time to connect to a server and verify its role. Default 1,000 ms; at least 1.
     */
    int64_t node_timeout_ms;
    /**
     * The time for which a request is retried before it fails. Default 10,000 ms. With 0, each sentinel is tried once.
     * With a negative value, a request is retried forever.
     */
    int64_t give_up_after_ms;
    /**
     * The delay after a failed round of sentinel queries. It doubles with each failed round, up to `max_backoff_ms`,
     * plus up to 25% jitter. Default 100 ms; at least 1.
     */
    int64_t backoff_ms;
    /**
     * The maximum delay between failed rounds, before jitter. It is also the delay before a lost subscription is
     * reopened. Default 2,000 ms.
     */
    int64_t max_backoff_ms;
    /**
     * The interval between checks that the primary has not changed, while connections to it are open. A working
     * connection does not prove that. Default 10,000 ms. A negative value disables the checks.
     */
    int64_t check_every_ms;
    /**
     * The number of sentinels to subscribe to, in order to detect a failover immediately. Default 1; 0 disables
     * subscriptions. Correctness does not depend on them.
     */
    uint64_t listeners;
    /**
     * The number of other sentinels that a sentinel must be able to reach for its answer to be trusted. Those that
     * it reports as down do not count. Default 0.
     */
    uint64_t min_other_sentinels;
    /**
     * The maximum number of known sentinels. Default 64.
     */
    uint64_t max_sentinels;
    /**
     * The maximum number of pending requests. Default 1,024.
     */
    uint64_t max_requests;
    /**
     * The NAT mapping: pairs of the announced address of a server or sentinel, and the address to connect to
     * instead. Default: none.
     */
    const struct quorate_sentinel_nat *nat;
    /**
     * The number of elements in `nat`.
     */
    size_t nat_count;
    /**
     * The relative load-balancing weights of servers, by announced address. Default 1 for each; 0 excludes a server
     * from load balancing.
     */
    const struct quorate_sentinel_weight *weights;
    /**
     * The number of elements in `weights`.
     */
    size_t weight_count;
    /**
     * The random seed for backoff jitter, which keeps clients from retrying all at once.
     */
    uint64_t seed;
    /**
     * The policy for replicas that have lost their link to the primary. Default
     * `QUORATE_SENTINEL_STALE_LAST_RESORT`. The value is a quorate_sentinel_stale.
     */
    uint32_t stale;
    /**
     * Whether to also query sentinels that other sentinels report, after the initial ones. Those reported as down
     * are not added. Default true.
     */
    uint8_t learn_sentinels;
    /**
     * Whether to emit trace outputs that explain each decision. Default false.
     */
    uint8_t trace;
} quorate_sentinel_discovery_config;

/**
 * A connection that a discovery asks the caller to open.
 */
typedef struct quorate_sentinel_discovery_connect {
    /**
     * The ID of the new connection.
     */
    uint64_t link;
    /**
     * The address, with the setting `nat` already applied. Connect to its `ip`, or to its `host` if `ip` is empty.
     */
    struct quorate_sentinel_address address;
    /**
     * The purpose of the connection, which determines its handshake.
     */
    enum quorate_sentinel_purpose purpose;
} quorate_sentinel_discovery_connect;

/**
 * A command that a sentinel or a discovery asks the driver to send.
 */
typedef struct quorate_sentinel_send {
    /**
     * The ID of the connection to send on.
     */
    uint64_t link;
    /**
     * The RESP-encoded command, ready to write.
     */
    struct quorate_bytes wire;
    /**
     * The same command as separate arguments, starting with its name.
     */
    const struct quorate_bytes *args;
    /**
     * The number of elements in `args`.
     */
    size_t count;
} quorate_sentinel_send;

/**
 * The successful result of a request: a connection that the caller now owns.
 */
typedef struct quorate_sentinel_resolution {
    /**
     * The ID of the request.
     */
    uint64_t request;
    /**
     * The ID of the established connection.
     */
    uint64_t link;
    /**
     * The server's address as announced by the sentinel, before NAT mapping.
     */
    struct quorate_sentinel_address address;
    /**
     * The server's confirmed role.
     */
    enum quorate_sentinel_node_role role;
} quorate_sentinel_resolution;

/**
 * A discovery request that found no server.
 */
typedef struct quorate_sentinel_failure {
    /**
     * The ID of the request.
     */
    uint64_t request;
    /**
     * The reason for the failure, as a NUL-terminated message.
     */
    const char *message;
    /**
     * The reason for the failure: QUORATE_ERR_NO_SENTINEL_ANSWERS, QUORATE_ERR_NO_SUCH_MASTER,
     * QUORATE_ERR_TOO_FEW_SENTINELS, QUORATE_ERR_SENTINEL_REFUSED, QUORATE_ERR_NODE_UNREACHABLE,
     * QUORATE_ERR_WRONG_ROLE, QUORATE_ERR_NO_REPLICA or QUORATE_ERR_TIMED_OUT.
     */
    enum quorate_status status;
} quorate_sentinel_failure;

/**
 * A connection that the caller must close, because its server no longer serves its role.
 */
typedef struct quorate_sentinel_invalid {
    /**
     * The ID of the connection to close.
     */
    uint64_t link;
    /**
     * The reason why the connection is no longer usable.
     */
    enum quorate_sentinel_invalid_reason reason;
} quorate_sentinel_invalid;

/**
 * A notification that a different server has confirmed that it is the primary.
 */
typedef struct quorate_sentinel_primary_change {
    /**
     * The address of the previous primary, if one was known. Otherwise its `host` is NULL.
     */
    struct quorate_sentinel_address from;
    /**
     * The address of the new primary.
     */
    struct quorate_sentinel_address to;
} quorate_sentinel_primary_change;

/**
 * A diagnostic that explains a decision of a sentinel or a discovery. Emitted only if the setting `trace` is on.
 */
typedef struct quorate_sentinel_trace {
    /**
     * The type of the diagnostic in snake case, such as "vote_kept" or "replica_passed_over". NUL-terminated.
     */
    const char *kind;
    /**
     * The diagnostic's fields, as a NUL-terminated JSON object on one line. Enum values are in snake case.
     */
    const char *json;
} quorate_sentinel_trace;

/**
 * The payload of a discovery's output. The output's `kind` selects the member.
 */
typedef union quorate_sentinel_discovery_output_as {
    /**
     * The payload of QUORATE_SENTINEL_DISCOVERY_CONNECT.
     */
    struct quorate_sentinel_discovery_connect connect;
    /**
     * For QUORATE_SENTINEL_DISCOVERY_CLOSE: the ID of the connection to close.
     */
    uint64_t close;
    /**
     * The payload of QUORATE_SENTINEL_DISCOVERY_SEND.
     */
    struct quorate_sentinel_send send;
    /**
     * The payload of QUORATE_SENTINEL_DISCOVERY_RESOLVED.
     */
    struct quorate_sentinel_resolution resolved;
    /**
     * The payload of QUORATE_SENTINEL_DISCOVERY_FAILED.
     */
    struct quorate_sentinel_failure failed;
    /**
     * The payload of QUORATE_SENTINEL_DISCOVERY_INVALIDATE.
     */
    struct quorate_sentinel_invalid invalidate;
    /**
     * The payload of QUORATE_SENTINEL_DISCOVERY_PRIMARY_CHANGED.
     */
    struct quorate_sentinel_primary_change primary_changed;
    /**
     * The payload of QUORATE_SENTINEL_DISCOVERY_TRACE.
     */
    struct quorate_sentinel_trace trace;
} quorate_sentinel_discovery_output_as;

/**
 * An action that the caller must carry out for a discovery, or a notification. Its views are valid until the next
 * poll, or until the discovery is freed. Strings are NUL-terminated.
 */
typedef struct quorate_sentinel_discovery_output {
    /**
     * The kind of output, which selects the member of `as`.
     */
    enum quorate_sentinel_discovery_output_kind kind;
    /**
     * The payload for this `kind`.
     */
    union quorate_sentinel_discovery_output_as as;
} quorate_sentinel_discovery_output;

/**
 * An open connection that a discovery handed to the caller.
 */
typedef struct quorate_sentinel_handed_out {
    /**
     * The ID of the connection.
     */
    uint64_t link;
    /**
     * The server's address as announced by the sentinel, before NAT mapping.
     */
    struct quorate_sentinel_address address;
    /**
     * The server's confirmed role.
     */
    enum quorate_sentinel_node_role role;
} quorate_sentinel_handed_out;

/**
 * What a number of sentinels can decide about one master.
 */
typedef struct quorate_sentinel_quorum {
    /**
     * The number of sentinels that are known, up or not.
     */
    uint32_t known;
    /**
     * The number of those that are reachable, or that agree.
     */
    uint32_t available;
    /**
     * The master's configured quorum.
     */
    uint32_t quorum;
    /**
     * More than half of the known sentinels.
     */
    uint32_t majority;
    /**
     * The number of votes that elects a leader: the majority or the quorum, whichever is higher.
     */
    uint32_t votes_needed;
    /**
     * The number of further sentinels that may fail while a leader can still be elected. It is also 0 if none can
     * be.
     */
    uint32_t tolerated_failures;
    /**
     * Whether the available sentinels can mark the master as objectively down.
     */
    bool can_mark_down;
    /**
     * Whether they can elect a leader, and so fail the master over. `SENTINEL CKQUORUM` replies `OK` exactly then.
     */
    bool can_elect;
} quorate_sentinel_quorum;

/**
 * A connection that a sentinel asks the driver to open.
 */
typedef struct quorate_sentinel_connect {
    /**
     * The ID of the new connection.
     */
    uint64_t link;
    /**
     * The address of the instance. Connect to its `ip`, or to its `host` if `ip` is empty.
     */
    struct quorate_sentinel_address address;
    /**
     * The purpose of the connection: commands or Pub/Sub.
     */
    enum quorate_sentinel_link_kind kind;
    /**
     * The kind of instance at the address: a master, a replica or a sentinel.
     */
    enum quorate_sentinel_instance_kind instance;
} quorate_sentinel_connect;

/**
 * The configuration lines that a sentinel asks the driver to store durably.
 */
typedef struct quorate_sentinel_persist {
    /**
     * The ID with which to acknowledge this write.
     */
    uint64_t ticket;
    /**
     * The configuration lines, without line endings. Each is NUL-terminated. Pass them to quorate_sentinel_new after
     * a restart.
     */
    const char *const *lines;
    /**
     * The number of elements in `lines`.
     */
    size_t count;
} quorate_sentinel_persist;

/**
 * A reply or a Pub/Sub message for a client of the sentinel.
 */
typedef struct quorate_sentinel_answer {
    /**
     * The ID of the client to send to, as passed to quorate_sentinel_command.
     */
    uint64_t client;
    /**
     * The bytes to write, encoded in the client's RESP version.
     */
    struct quorate_bytes wire;
} quorate_sentinel_answer;

/**
 * An event as a real sentinel publishes it.
 */
typedef struct quorate_sentinel_event {
    /**
     * The event's name, which is also its Pub/Sub channel, such as "+sdown" or "+switch-master".
     */
    const char *channel;
    /**
     * The payload, exactly as Redis formats it.
     */
    const char *message;
    /**
     * The name of the master that the event concerns, or NULL if there is none.
     */
    const char *master;
    /**
     * The log level that Redis uses for the event.
     */
    enum quorate_sentinel_level level;
} quorate_sentinel_event;

/**
 * A script that a sentinel asks the driver to run.
 */
typedef struct quorate_sentinel_script {
    /**
     * The ID of this run.
     */
    uint64_t script;
    /**
     * The path of the executable.
     */
    const char *path;
    /**
     * The command-line arguments, without the path. A NULL follows the last one.
     */
    const char *const *args;
    /**
     * The number of elements in `args`, without the final NULL.
     */
    size_t count;
} quorate_sentinel_script;

/**
 * The payload of a sentinel's output. The output's `kind` selects the member.
 */
typedef union quorate_sentinel_output_as {
    /**
     * The payload of QUORATE_SENTINEL_OUTPUT_CONNECT.
     */
    struct quorate_sentinel_connect connect;
    /**
     * For QUORATE_SENTINEL_OUTPUT_CLOSE: the ID of the connection to close.
     */
    uint64_t close;
    /**
     * The payload of QUORATE_SENTINEL_OUTPUT_SEND.
     */
    struct quorate_sentinel_send send;
    /**
     * The payload of QUORATE_SENTINEL_OUTPUT_PERSIST.
     */
    struct quorate_sentinel_persist persist;
    /**
     * The payload of QUORATE_SENTINEL_OUTPUT_REPLY.
     */
    struct quorate_sentinel_answer reply;
    /**
     * The payload of QUORATE_SENTINEL_OUTPUT_EVENT.
     */
    struct quorate_sentinel_event event;
    /**
     * The payload of QUORATE_SENTINEL_OUTPUT_RUN_SCRIPT.
     */
    struct quorate_sentinel_script run_script;
    /**
     * For QUORATE_SENTINEL_OUTPUT_KILL_SCRIPT: the ID of the run to kill.
     */
    uint64_t kill_script;
    /**
     * For QUORATE_SENTINEL_OUTPUT_RESOLVE: the hostname to resolve.
     */
    const char *resolve;
    /**
     * For QUORATE_SENTINEL_OUTPUT_EXIT: the exit code, which is 0 for `SHUTDOWN` and 99 for a simulated crash.
     */
    uint8_t exit_code;
    /**
     * The payload of QUORATE_SENTINEL_OUTPUT_TRACE.
     */
    struct quorate_sentinel_trace trace;
    /**
     * For QUORATE_SENTINEL_OUTPUT_CLOSE_CLIENT: the ID of the client to disconnect.
     */
    uint64_t close_client;
} quorate_sentinel_output_as;

/**
 * An action that the driver must carry out for a sentinel, or a notification. Its views are valid until the next poll,
 * or until the sentinel is freed. Strings are NUL-terminated.
 */
typedef struct quorate_sentinel_output {
    /**
     * The kind of output, which selects the member of `as`.
     */
    enum quorate_sentinel_output_kind kind;
    /**
     * The payload for this `kind`.
     */
    union quorate_sentinel_output_as as;
} quorate_sentinel_output;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Sentinel settings. ---- */

/**
 * Fills `config` with the defaults, the given run ID and random seed, and no masters. `id` is not copied, so it must
 * stay valid until quorate_sentinel_new has returned.
 */
enum quorate_status quorate_sentinel_config_init(struct quorate_sentinel_config *config,
                                                 const char *id,
                                                 uint64_t seed);

/**
 * Fills `config` with the defaults for the master `name` at `host` and `port`. The strings are not copied, so they
 * must stay valid until quorate_sentinel_new has returned.
 */
enum quorate_status quorate_sentinel_master_config_init(struct quorate_sentinel_master_config *config,
                                                        const char *name,
                                                        const char *host,
                                                        uint16_t port,
                                                        uint32_t quorum);

/* ---- Discovery: finding the primary and its replicas through sentinels. ---- */

/**
 * Creates a discovery that initially knows only the sentinels in `config`. The settings are copied. Writes the
 * handle to `discovery`; free it with quorate_sentinel_discovery_free.
 *
 * Returns QUORATE_ERR_INVALID_CONFIG for an invalid setting. Unless `error` is NULL, the reason is then written to
 * its `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT for a string that is not UTF-8, or an
 * unknown enum value.
 */
enum quorate_status quorate_sentinel_discovery_new(const struct quorate_sentinel_discovery_config *config,
                                                   struct quorate_sentinel_discovery **discovery,
                                                   char *error,
                                                   size_t cap);

/**
 * Writes the next output to `output`. Its views are valid until the next poll, or until the discovery is freed.
 *
 * Returns QUORATE_NOTHING, and leaves `output` unchanged, if there is none.
 */
enum quorate_status quorate_sentinel_discovery_poll(struct quorate_sentinel_discovery *discovery,
                                                    struct quorate_sentinel_discovery_output *output);

/**
 * Requests a connection to a server that matches `preference`. The request completes with
 * `QUORATE_SENTINEL_DISCOVERY_RESOLVED` or `QUORATE_SENTINEL_DISCOVERY_FAILED`. `preference` is a
 * quorate_sentinel_read_preference. `now` is in milliseconds. Unless `request` is NULL, the request's ID is written
 * to it. IDs are never reused.
 *
 * Returns QUORATE_ERR_TOO_MANY_REQUESTS if `max_requests` requests are already pending.
 */
enum quorate_status quorate_sentinel_discovery_request(struct quorate_sentinel_discovery *discovery,
                                                       uint32_t preference,
                                                       int64_t now,
                                                       uint64_t *request);

/**
 * Cancels a pending request. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_REQUEST if the request is unknown or already complete.
 */
enum quorate_status quorate_sentinel_discovery_cancel(struct quorate_sentinel_discovery *discovery,
                                                      uint64_t request,
                                                      int64_t now);

/**
 * Call this when a connection is established and its handshake is complete. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if the connection has been closed in the meantime.
 */
enum quorate_status quorate_sentinel_discovery_connected(struct quorate_sentinel_discovery *discovery,
                                                         uint64_t link,
                                                         int64_t now);

/**
 * Call this when a connection is lost or could not be established, including one that was handed to the caller.
 * `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if the connection has been closed in the meantime.
 */
enum quorate_status quorate_sentinel_discovery_disconnected(struct quorate_sentinel_discovery *discovery,
                                                            uint64_t link,
                                                            int64_t now);

/**
 * Processes a reply or a push. Pass in everything received on a link, unless the link was handed to the caller.
 * `value` comes from `decoder`. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if the link is not open, QUORATE_ERR_UNEXPECTED_REPLY if it has no pending
 * command, or QUORATE_ERR_STALE if `value` is not from the decoder's latest poll.
 */
enum quorate_status quorate_sentinel_discovery_reply(struct quorate_sentinel_discovery *discovery,
                                                     uint64_t link,
                                                     const struct quorate_resp_decoder *decoder,
                                                     const struct quorate_resp_value *value,
                                                     int64_t now);

/**
 * Processes one RESP-encoded reply or push, the `len` bytes at `data`, received on `link`. `now` is in milliseconds.
 *
 * Returns the decoder's error if the bytes are not RESP, and QUORATE_ERR_INVALID_ARGUMENT if they are not exactly one
 * reply. Other errors are those of quorate_sentinel_discovery_reply.
 */
enum quorate_status quorate_sentinel_discovery_reply_bytes(struct quorate_sentinel_discovery *discovery,
                                                           uint64_t link,
                                                           const uint8_t *data,
                                                           size_t len,
                                                           int64_t now);

/**
 * Processes the `len` bytes at `data`, received on a link that has not been handed to the caller. Use this instead of
 * decoding replies yourself. The bytes may arrive in chunks of any size; a partial reply is kept, and is part of the
 * saved state. `now` is in milliseconds.
 *
 * Returns the decoder's error if the bytes are not RESP, and otherwise the errors of quorate_sentinel_discovery_reply.
 * After any error but QUORATE_ERR_UNKNOWN_LINK, close the connection and call quorate_sentinel_discovery_disconnected.
 */
enum quorate_status quorate_sentinel_discovery_received(struct quorate_sentinel_discovery *discovery,
                                                        uint64_t link,
                                                        const uint8_t *data,
                                                        size_t len,
                                                        int64_t now);

/**
 * Processes a Pub/Sub message, for drivers that decode such messages themselves. `channel` is NUL-terminated, and
 * the payload is the `len` bytes at `data`. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if the link is not an open subscription.
 */
enum quorate_status quorate_sentinel_discovery_message(struct quorate_sentinel_discovery *discovery,
                                                       uint64_t link,
                                                       const char *channel,
                                                       const uint8_t *data,
                                                       size_t len,
                                                       int64_t now);

/**
 * Reports an error reply on a connection that was handed to the caller. The `len` bytes at `data` are its text without
 * the leading `-`, such as "READONLY You can't ...". `now` is in milliseconds.
 *
 * Unless `useless` is NULL, it is set to whether the error makes the connection unusable. If so,
 * QUORATE_SENTINEL_DISCOVERY_INVALIDATE is emitted for it and for all others to that server in the same role.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if the link is not an open connection that was handed to the caller.
 */
enum quorate_status quorate_sentinel_discovery_refused(struct quorate_sentinel_discovery *discovery,
                                                       uint64_t link,
                                                       const uint8_t *data,
                                                       size_t len,
                                                       int64_t now,
                                                       bool *useless);

/**
 * Runs the timers. Call this at the time from quorate_sentinel_discovery_next_tick. `now` is in milliseconds.
 */
enum quorate_status quorate_sentinel_discovery_tick(struct quorate_sentinel_discovery *discovery, int64_t now);

/**
 * Writes to `at` the time at which to call quorate_sentinel_discovery_tick next, in milliseconds.
 *
 * Returns QUORATE_NOTHING if no timer is pending.
 */
enum quorate_status quorate_sentinel_discovery_next_tick(const struct quorate_sentinel_discovery *discovery,
                                                         int64_t *at);

/**
 * Writes to `address` the announced address of the last server that confirmed that it is the primary. It may be
 * outdated: use quorate_sentinel_discovery_request to connect. The result is valid until this function is called again
 * on the handle, or the handle is freed.
 *
 * Returns QUORATE_NOTHING if no primary is known yet.
 */
enum quorate_status quorate_sentinel_discovery_primary(struct quorate_sentinel_discovery *discovery,
                                                       struct quorate_sentinel_address *address);

/**
 * Lists the known sentinels, in the order in which they will be queried next. Writes the array to `sentinels` and its
 * length to `count`. The result is valid until this function is called again on the handle, or the handle is freed.
 */
enum quorate_status quorate_sentinel_discovery_sentinels(struct quorate_sentinel_discovery *discovery,
                                                         const struct quorate_sentinel_address **sentinels,
                                                         size_t *count);

/**
 * Lists the open connections that were handed to the caller. Writes the array to `links` and its length to `count`.
 * The result is valid until this function is called again on the handle, or the handle is freed.
 */
enum quorate_status quorate_sentinel_discovery_handed_out(struct quorate_sentinel_discovery *discovery,
                                                          const struct quorate_sentinel_handed_out **links,
                                                          size_t *count);

/* ---- Discovery settings. ---- */

/**
 * Fills `config` with the defaults, the master name `name` and the `count` initial sentinels at `sentinels`. Nothing
 * is copied, so both must stay valid until quorate_sentinel_discovery_new has returned.
 */
enum quorate_status quorate_sentinel_discovery_config_init(struct quorate_sentinel_discovery_config *config,
                                                           const char *name,
                                                           const struct quorate_sentinel_address *sentinels,
                                                           size_t count);

/* ---- Functions for a sentinel's configuration file and scripts. ---- */

/**
 * Appends to `buffer` the configuration directives that a sentinel does not apply, such as `port` and `bind`. `lines`
 * has the `count` lines of the file. Each directive is encoded as a RESP command with its name in lower case, for a
 * quorate_resp_request_decoder to read.
 *
 * Apply them, or warn the user that you do not. Refuse to start rather than ignore one that restricts access.
 *
 * Returns QUORATE_ERR_INVALID_LINE for a line that is malformed or has an unsupported directive. Unless `error` is
 * NULL, the reason is then written to its `cap` bytes, NUL-terminated.
 */
enum quorate_status quorate_sentinel_driver_directives(const char *const *lines,
                                                       size_t count,
                                                       struct quorate_buffer *buffer,
                                                       char *error,
                                                       size_t cap);

/**
 * Merges the lines of a QUORATE_SENTINEL_OUTPUT_PERSIST into a configuration file, and appends the new text to
 * `buffer`. `file` has the file's current lines, and `persisted` those of the output.
 *
 * Each setting replaces its old line, and new settings are appended. Comments and other directives are kept.
 */
enum quorate_status quorate_sentinel_rewrite_config(const char *const *file,
                                                    size_t file_count,
                                                    const char *const *persisted,
                                                    size_t persisted_count,
                                                    struct quorate_buffer *buffer);

/**
 * Appends to `buffer` the script paths that a `SENTINEL SET` command would set, each NUL-terminated. `args` has the
 * command's name and arguments. Report each missing script with quorate_sentinel_script_missing before you pass the
 * command to the sentinel.
 */
enum quorate_status quorate_sentinel_script_paths(const struct quorate_bytes *args,
                                                  size_t count,
                                                  struct quorate_buffer *buffer);

/* ---- The arithmetic of a failover. ---- */

/**
 * Writes to `result` what `available` of `known` sentinels can decide with this `quorum`. Both counts include the
 * sentinel that asks.
 *
 * Returns QUORATE_ERR_INVALID_CONFIG if `known` or `quorum` is 0, or if `available` exceeds `known`. Unless `error` is
 * NULL, the reason is then written to its `cap` bytes, NUL-terminated.
 */
enum quorate_status quorate_sentinel_check_quorum(uint32_t known,
                                                  uint32_t available,
                                                  uint32_t quorum,
                                                  struct quorate_sentinel_quorum *result,
                                                  char *error,
                                                  size_t cap);

/**
 * Writes to `result` what `sentinel` and those that it sees up can decide about the master `name`, as
 * `SENTINEL CKQUORUM` does.
 *
 * Returns QUORATE_NOTHING if that master is not monitored.
 */
enum quorate_status quorate_sentinel_check_master_quorum(const struct quorate_sentinel *sentinel,
                                                         const char *name,
                                                         struct quorate_sentinel_quorum *result);

/* ---- The sentinel. ---- */

/**
 * Creates a sentinel from settings and configuration lines. `lines` are those of a configuration file, or the most
 * recently persisted ones. If both define the same master, the lines take precedence.
 *
 * Applies the directives `sentinel`, `requirepass`, `user` and `maxclients`, and rejects `aclfile`, `include` and
 * `rename-command`. `quorate_sentinel_driver_directives` returns the others.
 *
 * `lines` has `count` NUL-terminated strings. `now` is in milliseconds. All arguments are copied. Writes the handle
 * to `sentinel`; free it with quorate_sentinel_free.
 *
 * Returns QUORATE_ERR_INVALID_CONFIG for an invalid setting, or QUORATE_ERR_INVALID_LINE for an invalid line. Unless
 * `error` is NULL, the reason is then written to its `cap` bytes, NUL-terminated. Returns
 * QUORATE_ERR_INVALID_ARGUMENT for a string that is not UTF-8, or an unknown enum value.
 */
enum quorate_status quorate_sentinel_new(const struct quorate_sentinel_config *config,
                                         const char *const *lines,
                                         size_t count,
                                         int64_t now,
                                         struct quorate_sentinel **sentinel,
                                         char *error,
                                         size_t cap);

/**
 * Writes the next output to `output`. Its views are valid until the next poll, or until the sentinel is freed.
 *
 * Returns QUORATE_NOTHING if there is none, or if a write must be acknowledged first. `output` is then unchanged, and
 * the views of the previous output stay valid.
 */
enum quorate_status quorate_sentinel_poll(struct quorate_sentinel *sentinel, struct quorate_sentinel_output *output);

/**
 * Runs the timers. Call this about every `quorate_sentinel_tick_period` with the current time in milliseconds.
 *
 * The cost is linear in the number of instances, and small for instances with nothing due.
 */
enum quorate_status quorate_sentinel_tick(struct quorate_sentinel *sentinel, int64_t now);

/**
 * Call this when an outgoing connection is established.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if the connection has been closed in the meantime.
 */
enum quorate_status quorate_sentinel_connected(struct quorate_sentinel *sentinel, uint64_t link);

/**
 * Call this when an outgoing connection is lost or could not be established.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if the connection has been closed in the meantime.
 */
enum quorate_status quorate_sentinel_disconnected(struct quorate_sentinel *sentinel, uint64_t link);

/**
 * Processes a reply received on `link`. On a Pub/Sub link, it also accepts messages, as arrays or pushes. `value`
 * comes from `decoder`. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if the link is not open, QUORATE_ERR_UNEXPECTED_REPLY if it has no pending
 * command, or QUORATE_ERR_STALE if `value` is not from the decoder's latest poll.
 */
enum quorate_status quorate_sentinel_reply(struct quorate_sentinel *sentinel,
                                           uint64_t link,
                                           const struct quorate_resp_decoder *decoder,
                                           const struct quorate_resp_value *value,
                                           int64_t now);

/**
 * Processes one RESP-encoded reply or message, the `len` bytes at `data`, received on `link`. `now` is in
 * milliseconds.
 *
 * Returns the decoder's error if the bytes are not RESP, and QUORATE_ERR_INVALID_ARGUMENT if they are not exactly one
 * reply. Other errors are those of quorate_sentinel_reply.
 */
enum quorate_status quorate_sentinel_reply_bytes(struct quorate_sentinel *sentinel,
                                                 uint64_t link,
                                                 const uint8_t *data,
                                                 size_t len,
                                                 int64_t now);

/**
 * Processes the `len` bytes at `data`, received on `link`. Use this instead of decoding replies yourself. The bytes
 * may arrive in chunks of any size; a partial reply is kept, and is part of the saved state. `now` is in milliseconds.
 *
 * Returns the decoder's error if the bytes are not RESP, and otherwise the errors of quorate_sentinel_reply. After any
 * error but QUORATE_ERR_UNKNOWN_LINK, close the connection and call quorate_sentinel_disconnected.
 */
enum quorate_status quorate_sentinel_received(struct quorate_sentinel *sentinel,
                                              uint64_t link,
                                              const uint8_t *data,
                                              size_t len,
                                              int64_t now);

/**
 * Processes the payload of a hello message received on a Pub/Sub link. This is for drivers that decode such messages
 * themselves. The payload is the `len` bytes at `data`. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if the link is not open.
 */
enum quorate_status quorate_sentinel_message(struct quorate_sentinel *sentinel,
                                             uint64_t link,
                                             const uint8_t *data,
                                             size_t len,
                                             int64_t now);

/**
 * Reports a new client connection and its `host:port`, for `CLIENT LIST`, `CLIENT KILL` and `maxclients`. Without
 * this call, a client is registered by its first command. `address` is NUL-terminated. `now` is in milliseconds.
 */
enum quorate_status quorate_sentinel_accepted(struct quorate_sentinel *sentinel,
                                              uint64_t client,
                                              const char *address,
                                              int64_t now);

/**
 * Reports that one of the next command's `quorate_sentinel_script_paths` is not an executable file. The command is
 * then rejected, as in Redis. `path` is NUL-terminated.
 */
enum quorate_status quorate_sentinel_script_missing(struct quorate_sentinel *sentinel, const char *path);

/**
 * Reports the CPU time that the process has used, in microseconds. `INFO` has a `cpu` section only after this call.
 */
enum quorate_status quorate_sentinel_cpu_used(struct quorate_sentinel *sentinel,
                                              uint64_t user_us,
                                              uint64_t system_us);

/**
 * Processes a command from a client. Replies are emitted as `QUORATE_SENTINEL_OUTPUT_REPLY`, in command order. The
 * client may be another sentinel. The caller chooses the ID `client`. `args` has `count` arguments, starting with
 * the command's name, as quorate_resp_request_decoder_poll returns them. `now` is in milliseconds.
 */
enum quorate_status quorate_sentinel_command(struct quorate_sentinel *sentinel,
                                             uint64_t client,
                                             const struct quorate_bytes *args,
                                             size_t count,
                                             int64_t now);

/**
 * Call this when a client disconnects. Drops the client's state.
 */
enum quorate_status quorate_sentinel_client_closed(struct quorate_sentinel *sentinel, uint64_t client);

/**
 * Reports the result of a QUORATE_SENTINEL_OUTPUT_RESOLVE. `ip` is the IP address of `host`, or NULL if the lookup
 * failed. `now` is in milliseconds.
 */
enum quorate_status quorate_sentinel_resolved(struct quorate_sentinel *sentinel,
                                              const char *host,
                                              const char *ip,
                                              int64_t now);

/**
 * Call this when a script from `QUORATE_SENTINEL_OUTPUT_RUN_SCRIPT` has exited or could not be started. `exit` is a
 * quorate_sentinel_script_exit, and `number` is the exit code or the signal. `now` is in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_SCRIPT if the script is not running.
 */
enum quorate_status quorate_sentinel_script_finished(struct quorate_sentinel *sentinel,
                                                     uint64_t script,
                                                     uint32_t exit,
                                                     uint8_t number,
                                                     int64_t now);

/**
 * Call this when the lines of a `QUORATE_SENTINEL_OUTPUT_PERSIST` are durable. Releases the outputs that were held
 * back.
 *
 * Returns QUORATE_ERR_UNKNOWN_TICKET if `ticket` is not that of the write in flight.
 */
enum quorate_status quorate_sentinel_persisted(struct quorate_sentinel *sentinel, uint64_t ticket);

/**
 * Reports that the lines of a `QUORATE_SENTINEL_OUTPUT_PERSIST` could not be written. The write is requested again
 * after the next tick.
 *
 * A command that changed a setting gets an error reply, as in Redis. Votes and other outputs that depend on the
 * write are still held back.
 *
 * Returns QUORATE_ERR_UNKNOWN_TICKET if `ticket` is not that of the write in flight.
 */
enum quorate_status quorate_sentinel_persist_failed(struct quorate_sentinel *sentinel, uint64_t ticket);

/**
 * Returns the sentinel's NUL-terminated run ID, or NULL if the handle is NULL or invalid. The result is valid until
 * this function is called again on the handle, or the handle is freed.
 */
const char *quorate_sentinel_id(struct quorate_sentinel *sentinel);

/**
 * Returns the current epoch, which all monitored masters share. Returns 0 if the handle is NULL or invalid.
 */
uint64_t quorate_sentinel_current_epoch(const struct quorate_sentinel *sentinel);

/**
 * Returns whether the sentinel is in TILT mode: after a clock jump or a stall, it monitors but takes no action.
 * Returns false if the handle is NULL or invalid.
 */
bool quorate_sentinel_in_tilt(const struct quorate_sentinel *sentinel);

/**
 * Returns the delay until the next tick, from 52 to 100 ms. It is chosen at random on every tick. Returns 0 if the
 * handle is NULL or invalid.
 */
uint32_t quorate_sentinel_tick_period(const struct quorate_sentinel *sentinel);

/**
 * Writes the address of the master `name` to `address`, like `SENTINEL GET-MASTER-ADDR-BY-NAME`. The result is valid
 * until this function is called again on the handle, or the handle is freed.
 *
 * Returns QUORATE_NOTHING if that master is not monitored.
 */
enum quorate_status quorate_sentinel_master_address(struct quorate_sentinel *sentinel,
                                                    const char *name,
                                                    struct quorate_sentinel_address *address);

/**
 * Writes to `status` a description of the sentinel, as a NUL-terminated JSON object on one line. It has the run ID,
 * the epoch, the TILT state and each master with its replicas and sentinels, including flags, votes, epochs and
 * failover state. Times are on the caller's clock. The result is valid until this function is called again on the
 * handle, or the handle is freed.
 */
enum quorate_status quorate_sentinel_status(struct quorate_sentinel *sentinel, const char **status);

/**
 * Lists the state that must survive a restart, as NUL-terminated configuration lines. Writes the array to `lines` and
 * its length to `count`. The result is valid until this function is called again on the handle, or the handle is
 * freed.
 */
enum quorate_status quorate_sentinel_lines(struct quorate_sentinel *sentinel,
                                           const char *const **lines,
                                           size_t *count);

/* ---- Lifecycle functions of quorate_sentinel_discovery. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_sentinel_discovery_free(struct quorate_sentinel_discovery *handle);

/**
 * Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL or invalid.
 * Free the copy with quorate_sentinel_discovery_free.
 */
struct quorate_sentinel_discovery *quorate_sentinel_discovery_clone(const struct quorate_sentinel_discovery *handle);

/**
 * Appends the saved state of `handle` to `buffer`, including any outputs that have not been polled.
 *
 * quorate_sentinel_discovery_from_state restores it, in any language, on any platform and in later releases.
 * Use it to move, inspect or branch a running object. An object that has a persist output must restart from the
 * persisted data after a crash, because an older saved state could break a promise such as a vote.
 */
enum quorate_status quorate_sentinel_discovery_state(const struct quorate_sentinel_discovery *handle,
    struct quorate_buffer *buffer);

/**
 * Restores a saved state from the `len` bytes at `data`, and writes the new handle to `handle`.
 * Free it with quorate_sentinel_discovery_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE if the bytes are damaged or belong to another type. Unless `error` is NULL, the
 * reason is then written to its `cap` bytes, NUL-terminated. The checksum does not detect forgery: calls on a forged
 * state may give wrong results or QUORATE_ERR_PANIC.
 */
enum quorate_status quorate_sentinel_discovery_from_state(const uint8_t *data,
    size_t len,
    struct quorate_sentinel_discovery **handle,
    char *error,
    size_t cap);

/**
 * Returns a hash of the state of `handle`, which is the same on every platform and in every language.
 * Returns 0 if `handle` is NULL or invalid.
 */
uint64_t quorate_sentinel_discovery_state_hash(const struct quorate_sentinel_discovery *handle);

/**
 * Returns the status of the last input that `handle` rejected, or QUORATE_OK if there was none.
 * Misuse, such as a NULL argument, is not recorded.
 */
enum quorate_status quorate_sentinel_discovery_error_code(const struct quorate_sentinel_discovery *handle);

/**
 * Writes the message of the last input that `handle` rejected to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `handle` is NULL or invalid.
 */
size_t quorate_sentinel_discovery_error(const struct quorate_sentinel_discovery *handle, char *buf, size_t cap);

/* ---- Lifecycle functions of quorate_sentinel. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_sentinel_free(struct quorate_sentinel *handle);

/**
 * Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL or invalid.
 * Free the copy with quorate_sentinel_free.
 */
struct quorate_sentinel *quorate_sentinel_clone(const struct quorate_sentinel *handle);

/**
 * Appends the saved state of `handle` to `buffer`, including any outputs that have not been polled.
 *
 * quorate_sentinel_from_state restores it, in any language, on any platform and in later releases.
 * Use it to move, inspect or branch a running object. An object that has a persist output must restart from the
 * persisted data after a crash, because an older saved state could break a promise such as a vote.
 */
enum quorate_status quorate_sentinel_state(const struct quorate_sentinel *handle,
    struct quorate_buffer *buffer);

/**
 * Restores a saved state from the `len` bytes at `data`, and writes the new handle to `handle`.
 * Free it with quorate_sentinel_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE if the bytes are damaged or belong to another type. Unless `error` is NULL, the
 * reason is then written to its `cap` bytes, NUL-terminated. The checksum does not detect forgery: calls on a forged
 * state may give wrong results or QUORATE_ERR_PANIC.
 */
enum quorate_status quorate_sentinel_from_state(const uint8_t *data,
    size_t len,
    struct quorate_sentinel **handle,
    char *error,
    size_t cap);

/**
 * Returns a hash of the state of `handle`, which is the same on every platform and in every language.
 * Returns 0 if `handle` is NULL or invalid.
 */
uint64_t quorate_sentinel_state_hash(const struct quorate_sentinel *handle);

/**
 * Returns the status of the last input that `handle` rejected, or QUORATE_OK if there was none.
 * Misuse, such as a NULL argument, is not recorded.
 */
enum quorate_status quorate_sentinel_error_code(const struct quorate_sentinel *handle);

/**
 * Writes the message of the last input that `handle` rejected to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `handle` is NULL or invalid.
 */
size_t quorate_sentinel_error(const struct quorate_sentinel *handle, char *buf, size_t cap);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_SENTINEL_H */
