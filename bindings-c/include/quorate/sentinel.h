/*
 * Sentinel: the monitor that votes masters out and replicas in, and the discovery that clients build upon.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * What a sentinel is made with.
 *     quorate_sentinel_config_init - Fills in the defaults, for a sentinel of that run id and randomness which
 *         monitors nothing yet.
 *     quorate_sentinel_master_config_init - Fills in the defaults, for a master of that name at that place.
 *
 * How a client finds the primary and its replicas through sentinels, and learns that they changed.
 *     quorate_sentinel_discovery_new - Makes a discovery that knows nothing yet but the settings' sentinels.
 *     quorate_sentinel_discovery_poll - The next thing to do.
 *     quorate_sentinel_discovery_request - Asks for a connection to what that quorate_sentinel_read_preference says.
 *     quorate_sentinel_discovery_cancel - Nobody waits for that request any more.
 *     quorate_sentinel_discovery_connected - The connection stands.
 *     quorate_sentinel_discovery_disconnected - The connection is gone, or did not come about: one that was asked
 *         for, or one that was handed out.
 *     quorate_sentinel_discovery_reply - A reply came, or a push: a value that `decoder` gave out.
 *     quorate_sentinel_discovery_reply_bytes - The same for a reply as the `len` bytes of its wire form.
 *     quorate_sentinel_discovery_received - Feeds the `len` bytes at `data` from a link, in pieces of any size, as an
 *         alternative to decoding replies yourself.
 *     quorate_sentinel_discovery_message - A message came over a subscription, for drivers that take them apart
 *         themselves: its channel, ended by NUL, and the `len` bytes of its payload.
 *     quorate_sentinel_discovery_refused - A command over a connection that was handed out was answered with that
 *         error, such as "READONLY You can't ...", without the `-`.
 *     quorate_sentinel_discovery_tick - The clock reads `now`.
 *     quorate_sentinel_discovery_next_tick - When quorate_sentinel_discovery_tick has something to do next, to `at`.
 *     quorate_sentinel_discovery_primary - The server that said last that it is the primary, as it is announced.
 *     quorate_sentinel_discovery_sentinels - The sentinels, in the order in which they are asked next: `count` of
 *         them.
 *     quorate_sentinel_discovery_handed_out - The connections that were handed out and not ended: `count` of them.
 *
 * What a client is told before it looks for servers.
 *     quorate_sentinel_discovery_config_init - Fills in the defaults, for the primary of that name and `count`
 *         sentinels at `sentinels`.
 *
 * Functions for a sentinel's configuration file and scripts.
 *     quorate_sentinel_driver_directives - Appends to `buffer` the directives among `count` lines that a sentinel
 *         does not apply, such as `port` and `bind`.
 *     quorate_sentinel_rewrite_config - Appends to `buffer` the text of a configuration file: its old lines, with
 *         those of a QUORATE_SENTINEL_OUTPUT_PERSIST in them.
 *     quorate_sentinel_script_paths - Appends to `buffer` the paths that a command would set as scripts, each ended
 *         by NUL.
 *
 * The sentinel.
 *     quorate_sentinel_new - Makes a sentinel that monitors what the settings name and what `count` lines say: those
 *         of a configuration file, or those that were persisted last.
 *     quorate_sentinel_poll - The next thing to do.
 *     quorate_sentinel_tick - The clock reads `now`.
 *     quorate_sentinel_connected - The connection stands.
 *     quorate_sentinel_disconnected - The connection is gone, or did not come about.
 *     quorate_sentinel_reply - A reply came: a value that `decoder` gave out.
 *     quorate_sentinel_reply_bytes - The same for a reply as the `len` bytes of its wire form.
 *     quorate_sentinel_received - Feeds the `len` bytes at `data` from a link, in pieces of any size, as an
 *         alternative to decoding replies yourself.
 *     quorate_sentinel_message - A message came over a subscription, for drivers that take them apart themselves: its
 *         `len` bytes.
 *     quorate_sentinel_accepted - Reports a new client and its `host:port`, for CLIENT LIST, CLIENT KILL and
 *         maxclients.
 *     quorate_sentinel_script_missing - Reports that one of the next command's quorate_sentinel_script_paths is no
 *         executable file.
 *     quorate_sentinel_cpu_used - Reports the processor time that the process has used, in microseconds.
 *     quorate_sentinel_command - A client sent a command, be it another sentinel: `count` arguments at `args`, the
 *         first of which is its name, as quorate_resp_request_decoder_poll gives them.
 *     quorate_sentinel_client_closed - A client is gone.
 *     quorate_sentinel_resolved - A name was looked up: its IP address, or NULL if there is none.
 *     quorate_sentinel_script_finished - A script ended as that quorate_sentinel_script_exit says; `number` is its
 *         exit code or signal.
 *     quorate_sentinel_persisted - The lines of that ticket are durable.
 *     quorate_sentinel_persist_failed - Reports that the lines of a ticket could not be written.
 *     quorate_sentinel_id - The run id, ended by NUL.
 *     quorate_sentinel_current_epoch - The epoch that all masters share.
 *     quorate_sentinel_in_tilt - Whether time is not believed at present, so that nothing is done.
 *     quorate_sentinel_tick_period - How long to wait for the next tick, in milliseconds: 52 to 100, drawn anew at
 *         each.
 *     quorate_sentinel_master_address - Where the master of that name is, as SENTINEL GET-MASTER-ADDR-BY-NAME says
 *         it.
 *     quorate_sentinel_status - All that the sentinel knows and believes, as a JSON object in one line, ended by NUL:
 *         its id, epoch and TILT, and the masters with their replicas and sentinels, flags, votes, epochs, how far a
 *         failover is, and times as they came in.
 *     quorate_sentinel_lines - What would be persisted now: `count` lines, each ended by NUL.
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
 * What an output is, and which member of `as` it is in.
 */
typedef enum quorate_sentinel_discovery_output_kind {
    /**
     * What a newer core says and this header does not know.
     */
    QUORATE_SENTINEL_DISCOVERY_UNLISTED = 0,
    /**
     * `as.connect`: open a connection, then call quorate_sentinel_discovery_connected or quorate_sentinel_discovery_disconnected.
     */
    QUORATE_SENTINEL_DISCOVERY_CONNECT = 1,
    /**
     * `as.close`: close this connection. Nothing needs to be said of it again.
     */
    QUORATE_SENTINEL_DISCOVERY_CLOSE = 2,
    /**
     * `as.send`: send a command. Replies are matched in the order of the commands of one link.
     */
    QUORATE_SENTINEL_DISCOVERY_SEND = 3,
    /**
     * `as.resolved`: the request is answered: this connection is the caller's.
     */
    QUORATE_SENTINEL_DISCOVERY_RESOLVED = 4,
    /**
     * `as.failed`: the request failed.
     */
    QUORATE_SENTINEL_DISCOVERY_FAILED = 5,
    /**
     * `as.invalidate`: close this connection, which was handed out: the server at its end is not what it was any more. Nothing
     * needs to be said of it again. Its place is taken by a new request.
     */
    QUORATE_SENTINEL_DISCOVERY_INVALIDATE = 6,
    /**
     * `as.primary_changed`: another server is known to be the primary, for it said so.
     */
    QUORATE_SENTINEL_DISCOVERY_PRIMARY_CHANGED = 7,
    /**
     * `as.trace`: why something happened, or did not.
     */
    QUORATE_SENTINEL_DISCOVERY_TRACE = 8,
} quorate_sentinel_discovery_output_kind;

/**
 * What a connection is for, so that its driver knows how to greet who is there.
 */
typedef enum quorate_sentinel_purpose {
    /**
     * Questions to a sentinel.
     */
    QUORATE_SENTINEL_PURPOSE_ASK = 0,
    /**
     * A subscription at a sentinel.
     */
    QUORATE_SENTINEL_PURPOSE_LISTEN = 1,
    /**
     * A server: set it up as any connection of the caller's (AUTH, HELLO, SELECT), and only then say that it is connected.
     */
    QUORATE_SENTINEL_PURPOSE_NODE = 2,
} quorate_sentinel_purpose;

/**
 * What a server was asked for as, and has said that it is.
 */
typedef enum quorate_sentinel_node_role {
    /**
     * It takes writes.
     */
    QUORATE_SENTINEL_ROLE_PRIMARY = 0,
    /**
     * It follows the primary.
     */
    QUORATE_SENTINEL_ROLE_REPLICA = 1,
} quorate_sentinel_node_role;

/**
 * Why a connection that was handed out is to be closed.
 */
typedef enum quorate_sentinel_invalid_reason {
    /**
     * Another server is the primary.
     */
    QUORATE_SENTINEL_PRIMARY_MOVED = 0,
    /**
     * The server was a replica, and is the primary now.
     */
    QUORATE_SENTINEL_PROMOTED = 1,
    /**
     * The server answered with an error that it can only have as something else: READONLY, MASTERDOWN.
     */
    QUORATE_SENTINEL_REFUSED = 2,
} quorate_sentinel_invalid_reason;

/**
 * What an output is, and which member of `as` it is in.
 */
typedef enum quorate_sentinel_output_kind {
    /**
     * What a newer core says and this header does not know.
     */
    QUORATE_SENTINEL_OUTPUT_UNLISTED = 0,
    /**
     * `as.connect`: open a connection. Commands for it follow at once: keep them until it stands. Say
     * quorate_sentinel_connected or quorate_sentinel_disconnected when it is known what became of it.
     */
    QUORATE_SENTINEL_OUTPUT_CONNECT = 1,
    /**
     * `as.close`: close this connection. Nothing needs to be said of it again.
     */
    QUORATE_SENTINEL_OUTPUT_CLOSE = 2,
    /**
     * `as.send`: send a command. Replies are matched in the order of the commands of one link.
     */
    QUORATE_SENTINEL_OUTPUT_SEND = 3,
    /**
     * `as.persist`: make these lines durable in place of all that were persisted before, then call quorate_sentinel_persisted
     * or quorate_sentinel_persist_failed. Other outputs wait until then.
     */
    QUORATE_SENTINEL_OUTPUT_PERSIST = 4,
    /**
     * `as.reply`: answer a client, or tell it of a message that it has subscribed to.
     */
    QUORATE_SENTINEL_OUTPUT_REPLY = 5,
    /**
     * `as.event`: something happened that a real sentinel publishes and logs. Clients that subscribed are told with
     * QUORATE_SENTINEL_OUTPUT_REPLY.
     */
    QUORATE_SENTINEL_OUTPUT_EVENT = 6,
    /**
     * `as.run_script`: run a program, and call quorate_sentinel_script_finished when it ended.
     */
    QUORATE_SENTINEL_OUTPUT_RUN_SCRIPT = 7,
    /**
     * `as.kill_script`: kill this program, which ran for too long. It still has to be said that it ended.
     */
    QUORATE_SENTINEL_OUTPUT_KILL_SCRIPT = 8,
    /**
     * `as.resolve`: look this name up and call quorate_sentinel_resolved.
     */
    QUORATE_SENTINEL_OUTPUT_RESOLVE = 9,
    /**
     * `as.exit_code`: stop at once: SHUTDOWN, or a failure that SENTINEL SIMULATE-FAILURE asked for (99).
     */
    QUORATE_SENTINEL_OUTPUT_EXIT = 10,
    /**
     * `as.trace`: why something happened, or did not.
     */
    QUORATE_SENTINEL_OUTPUT_TRACE = 11,
    /**
     * `as.close_client`: close this client's connection after the replies before this: CLIENT KILL, a deleted user, or maxclients.
     */
    QUORATE_SENTINEL_OUTPUT_CLOSE_CLIENT = 12,
} quorate_sentinel_output_kind;

/**
 * What a connection is for.
 */
typedef enum quorate_sentinel_link_kind {
    /**
     * Commands and their replies.
     */
    QUORATE_SENTINEL_LINK_COMMAND = 0,
    /**
     * A subscription to the channel of hellos.
     */
    QUORATE_SENTINEL_LINK_PUBSUB = 1,
} quorate_sentinel_link_kind;

/**
 * What an instance is held for.
 */
typedef enum quorate_sentinel_instance_kind {
    /**
     * The master of a group.
     */
    QUORATE_SENTINEL_MASTER = 0,
    /**
     * One of its replicas.
     */
    QUORATE_SENTINEL_REPLICA = 1,
    /**
     * Another sentinel that monitors it.
     */
    QUORATE_SENTINEL_SENTINEL = 2,
} quorate_sentinel_instance_kind;

/**
 * How loud an event is.
 */
typedef enum quorate_sentinel_level {
    /**
     * Logged alone.
     */
    QUORATE_SENTINEL_DEBUG = 0,
    /**
     * Published.
     */
    QUORATE_SENTINEL_VERBOSE = 1,
    /**
     * Published.
     */
    QUORATE_SENTINEL_NOTICE = 2,
    /**
     * Published, and told to the notification script of its master.
     */
    QUORATE_SENTINEL_WARNING = 3,
} quorate_sentinel_level;

/**
 * Whether epochs are handled as real sentinels do, or as they should be.
 */
typedef enum quorate_sentinel_profile {
    /**
     * As real sentinels do: votes are asked for and counted by the one current epoch that all masters share. Failovers of several
     * masters at once then disturb each other, and one outage may see two leaders (redis/redis#12865). And a leader that hears of a
     * newer configuration may give its epoch to the replica that it promoted itself.
     */
    QUORATE_SENTINEL_COMPAT = 0,
    /**
     * Votes are counted by the epoch of the attempt itself, and a newer configuration is taken over whole: there is at most one
     * leader, and one new master, for a master and an epoch. Safe among real sentinels; of use to all where everybody does it.
     */
    QUORATE_SENTINEL_STRICT = 1,
} quorate_sentinel_profile;

/**
 * How a script ended.
 */
typedef enum quorate_sentinel_script_exit {
    /**
     * With a code: 0 is success, 1 asks for another try, anything else gives up.
     */
    QUORATE_SENTINEL_SCRIPT_CODE = 0,
    /**
     * By a signal. It is tried again.
     */
    QUORATE_SENTINEL_SCRIPT_SIGNAL = 1,
    /**
     * It could not be started. It is not tried again.
     */
    QUORATE_SENTINEL_SCRIPT_NOT_STARTED = 2,
} quorate_sentinel_script_exit;

/**
 * What to do with replicas that have lost their primary, whose data grows old.
 */
typedef enum quorate_sentinel_stale {
    /**
     * They are read from if there is no other: during a failover there is none.
     */
    QUORATE_SENTINEL_STALE_LAST_RESORT = 0,
    /**
     * They are never read from.
     */
    QUORATE_SENTINEL_STALE_NEVER = 1,
} quorate_sentinel_stale;

/**
 * What a request wants to reach.
 */
typedef enum quorate_sentinel_read_preference {
    /**
     * The primary.
     */
    QUORATE_SENTINEL_WANT_PRIMARY = 0,
    /**
     * A replica, and nothing else.
     */
    QUORATE_SENTINEL_WANT_REPLICA = 1,
    /**
     * A replica, or the primary where no replica is fit.
     */
    QUORATE_SENTINEL_WANT_REPLICA_OR_PRIMARY = 2,
    /**
     * Any server, by weight.
     */
    QUORATE_SENTINEL_WANT_ANY = 3,
} quorate_sentinel_read_preference;

/**
 * A Redis Sentinel, which takes the seat of a redis-sentinel process among real ones, event for event as Redis 7.0 does.
 *
 * It does no IO: time comes in as milliseconds with each input (of any clock; one that jumps is noticed, and leads to TILT),
 * randomness as a seed, and storage as "persist this" followed by "it is persisted". Tell it what happened; after each call, do
 * what its outputs say, in order. What follows a change that must be durable, such as a vote, is held back until
 * quorate_sentinel_persisted, so it cannot be sent too early. The same inputs give the same outputs everywhere.
 *
 *     quorate_sentinel_master_config master;
 *     quorate_sentinel_config config;
 *     quorate_sentinel *sentinel;
 *     quorate_sentinel_output output;
 *     quorate_sentinel_master_config_init(&master, "mymaster", "127.0.0.1", 6379, 2);
 *     quorate_sentinel_config_init(&config, "0123456789012345678901234567890123456789", 42);
 *     config.masters = &master;
 *     config.master_count = 1;
 *     quorate_sentinel_new(&config, NULL, 0, now, &sentinel, NULL, 0);      // 1. make it, of what was persisted
 *     quorate_sentinel_tick(sentinel, now);                                 // 2. tell it what happened
 *     while (quorate_sentinel_poll(sentinel, &output) == QUORATE_OK) {      // 3. do what it says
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
 * Links name connections, and are never used again. Late news of a link that the sentinel closed is QUORATE_ERR_UNKNOWN_LINK, and
 * is to be ignored. A refused input changes nothing. Inputs are copied where they are kept. What a function hands out is valid
 * until the same function is called again on that sentinel, or until it is freed.
 */
typedef struct quorate_sentinel quorate_sentinel;

/**
 * How a client of Redis finds the primary and its replicas through sentinels, and learns that they changed. It opens no
 * connection; time comes in as milliseconds of a clock that never goes back.
 *
 * Ask with quorate_sentinel_discovery_request before every connection, also one that replaces a broken one: addresses are
 * never remembered. The answer, QUORATE_SENTINEL_DISCOVERY_RESOLVED, is a connection that stands, to a server that has said
 * itself that it is what was asked for. It is the caller's from then on; say quorate_sentinel_discovery_disconnected when it
 * ends, quorate_sentinel_discovery_refused when a command over it is answered with an error, and close it at
 * QUORATE_SENTINEL_DISCOVERY_INVALIDATE. Call quorate_sentinel_discovery_tick at quorate_sentinel_discovery_next_tick.
 *
 *     quorate_sentinel_address known = {"10.0.0.9", NULL, 26379};
 *     quorate_sentinel_discovery_config config;
 *     quorate_sentinel_discovery *discovery;
 *     quorate_sentinel_discovery_config_init(&config, "mymaster", &known, 1);
 *     quorate_sentinel_discovery_new(&config, &discovery, NULL, 0);                                       // 1. make it
 *     quorate_sentinel_discovery_request(discovery, QUORATE_SENTINEL_WANT_PRIMARY, now, NULL);            // 2. tell it
 *     while (quorate_sentinel_discovery_poll(discovery, &output) == QUORATE_OK) { ... }                   // 3. do what it says
 *
 * A refused input changes nothing. What a function hands out is valid until the same function is called again on that discovery,
 * or until it is freed.
 */
typedef struct quorate_sentinel_discovery quorate_sentinel_discovery;

/**
 * A command that is called otherwise at a master and its replicas.
 */
typedef struct quorate_sentinel_rename {
    /**
     * What it is called everywhere else.
     */
    const char *from;
    /**
     * What it is called there.
     */
    const char *to;
} quorate_sentinel_rename;

/**
 * Settings of one master, to be filled by quorate_sentinel_master_config_init before single ones are changed. Texts are ended by
 * NUL; those that are NULL are not set.
 */
typedef struct quorate_sentinel_master_config {
    /**
     * What the group is called, by all sentinels and clients alike. No spaces or commas.
     */
    const char *name;
    /**
     * Its host: an IP address, or a name with resolve_hostnames.
     */
    const char *host;
    /**
     * down-after-milliseconds: silence after which an instance counts as down. Default 30,000 ms; at least 1.
     */
    int64_t down_after;
    /**
     * failover-timeout. Default 180,000 ms; at least 1.
     */
    int64_t failover_timeout;
    /**
     * master-reboot-down-after-period: how long a master that restarted may load before it counts as down; 0 says for ever.
     * Default 0 ms.
     */
    int64_t master_reboot_down_after;
    /**
     * auth-user: as whom to log in at the master and its replicas. Default NULL.
     */
    const char *auth_user;
    /**
     * auth-pass: the password there. Default NULL.
     */
    const char *auth_pass;
    /**
     * notification-script: run for each event that is a warning. Default NULL.
     */
    const char *notification_script;
    /**
     * client-reconfig-script: run when the master's address changes. Default NULL.
     */
    const char *client_reconfig_script;
    /**
     * rename-command: `rename_count` commands that are called otherwise at the master and its replicas. Default none.
     */
    const struct quorate_sentinel_rename *renames;
    /**
     * How many.
     */
    size_t rename_count;
    /**
     * How many sentinels must hold the master for down before a failover is tried; at least 1. Electing a leader needs a majority
     * of all sentinels besides.
     */
    uint32_t quorum;
    /**
     * parallel-syncs: how many replicas are pointed to the new master at once. Default 1; at least 1.
     */
    uint32_t parallel_syncs;
    /**
     * Its port.
     */
    uint16_t port;
} quorate_sentinel_master_config;

/**
 * Periods and limits in milliseconds: constants of the server, which only SENTINEL DEBUG changes. Each is at least 1.
 */
typedef struct quorate_sentinel_timing {
    /**
     * ping-period: the longest time between two PINGs. Default 1,000.
     */
    int64_t ping;
    /**
     * info-period: the time between two INFOs; one second while a failover may need it. Default 10,000.
     */
    int64_t info;
    /**
     * ask-period: the time between two questions whether a master is down. Default 1,000.
     */
    int64_t ask;
    /**
     * publish-period: the time between two hellos. Default 2,000.
     */
    int64_t publish;
    /**
     * default-down-after: what a master that SENTINEL MONITOR adds begins with. Default 30,000.
     */
    int64_t default_down_after;
    /**
     * default-failover-timeout: likewise. Default 180,000.
     */
    int64_t default_failover_timeout;
    /**
     * tilt-trigger: the longest time between two ticks that is believed. Default 2,000.
     */
    int64_t tilt_trigger;
    /**
     * tilt-period: how long nothing is done after one that was not. Default 30,000.
     */
    int64_t tilt_period;
    /**
     * slave-reconf-timeout: how long a replica may take to follow the new master. Default 10,000.
     */
    int64_t slave_reconf_timeout;
    /**
     * min-link-reconnect-period: how old a link must be before it is closed for its silence. Default 15,000.
     */
    int64_t min_link_reconnect;
    /**
     * election-timeout: how long an attempt waits to be elected, if failover-timeout is not less. Default 10,000.
     */
    int64_t election_timeout;
    /**
     * script-max-runtime. Default 60,000.
     */
    int64_t script_max_runtime;
    /**
     * script-retry-delay: before the first retry; it doubles with each. Default 30,000.
     */
    int64_t script_retry_delay;
} quorate_sentinel_timing;

/**
 * Settings of a sentinel, to be filled by quorate_sentinel_config_init before single ones are changed. Texts are ended by NUL;
 * those that are NULL are not set. Flags are 0 for no and anything else for yes.
 */
typedef struct quorate_sentinel_config {
    /**
     * The sentinel's run id: 40 lower-case hexadecimal digits, its own for good. A line that was persisted goes before it.
     */
    const char *id;
    /**
     * Where the random numbers begin: the jitter of the ticks, and of the start of failovers. No two sentinels should share it.
     */
    uint64_t seed;
    /**
     * The IP address at which others reach this sentinel. Default "127.0.0.1".
     */
    const char *ip;
    /**
     * sentinel announce-ip: the host that hellos name instead of `ip`. Default NULL.
     */
    const char *announce_ip;
    /**
     * requirepass: what clients must say, and what other sentinels are told if no `sentinel_pass` is set. Default NULL.
     */
    const char *requirepass;
    /**
     * sentinel sentinel-user: as whom to log in at other sentinels. Default NULL.
     */
    const char *sentinel_user;
    /**
     * sentinel sentinel-pass: the password at other sentinels. Default NULL.
     */
    const char *sentinel_pass;
    /**
     * The masters that are monitored from the start. More come with SENTINEL MONITOR or with the lines of the configuration.
     */
    const struct quorate_sentinel_master_config *masters;
    /**
     * How many.
     */
    size_t master_count;
    /**
     * The most instances that are kept, of all kinds together; more are ignored. Default 100,000.
     */
    uint64_t max_instances;
    /**
     * Periods and limits that are the same in every real sentinel.
     */
    struct quorate_sentinel_timing timing;
    /**
     * Which epoch an election is counted by: a quorate_sentinel_profile. Default QUORATE_SENTINEL_COMPAT.
     */
    uint32_t profile;
    /**
     * The port at which others reach this sentinel. Default 26379.
     */
    uint16_t port;
    /**
     * sentinel announce-port: the port that hellos name instead of `port`; 0 for that. Default 0.
     */
    uint16_t announce_port;
    /**
     * sentinel resolve-hostnames: whether names may stand where addresses do. Default no.
     */
    uint8_t resolve_hostnames;
    /**
     * sentinel announce-hostnames: whether to name hosts by their names in replies, hellos and commands. Default no.
     */
    uint8_t announce_hostnames;
    /**
     * sentinel deny-scripts-reconfig: whether SENTINEL SET may not change scripts. Default yes.
     */
    uint8_t deny_scripts_reconfig;
    /**
     * Put out traces. Default no.
     */
    uint8_t trace;
} quorate_sentinel_config;

/**
 * Where an instance is.
 */
typedef struct quorate_sentinel_address {
    /**
     * The host as it was given: an IP address, or a name where names are resolved.
     */
    const char *host;
    /**
     * Its IP address; "" as long as a name is not resolved. It is what to connect to, unless it is "". In what goes in, NULL
     * is for what the host says.
     */
    const char *ip;
    /**
     * The port.
     */
    uint16_t port;
} quorate_sentinel_address;

/**
 * Where a server or sentinel is really to be reached.
 */
typedef struct quorate_sentinel_nat {
    /**
     * What it is announced as.
     */
    struct quorate_sentinel_address announced;
    /**
     * Where it is.
     */
    struct quorate_sentinel_address real;
} quorate_sentinel_nat;

/**
 * How often a server is chosen in proportion to others.
 */
typedef struct quorate_sentinel_weight {
    /**
     * What it is announced as.
     */
    struct quorate_sentinel_address announced;
    /**
     * How often; 0 is never. Servers that are not named have 1.
     */
    uint32_t weight;
} quorate_sentinel_weight;

/**
 * Settings of a discovery, to be filled by quorate_sentinel_discovery_config_init before single ones are changed. Times are
 * milliseconds; flags are 0 for no and anything else for yes.
 */
typedef struct quorate_sentinel_discovery_config {
    /**
     * What the sentinels call the primary, ended by NUL.
     */
    const char *name;
    /**
     * The sentinels that are known from the start, in the order in which they are asked. At least one.
     */
    const struct quorate_sentinel_address *sentinels;
    /**
     * How many.
     */
    size_t sentinel_count;
    /**
     * For a sentinel to be reached and to answer, before the next is asked. Default 500; at least 1.
     */
    int64_t sentinel_timeout_ms;
    /**
     * For a server to be reached and to say what it is. Default 1,000; at least 1.
     */
    int64_t node_timeout_ms;
    /**
     * How long a request is tried before it fails. 0 is one round of all sentinels; below 0 is for ever. Default 10,000.
     */
    int64_t give_up_after_ms;
    /**
     * Between a failed round and the next. It doubles with each that fails, up to `max_backoff_ms`, and up to a quarter of it is
     * added by chance. Default 100; at least 1.
     */
    int64_t backoff_ms;
    /**
     * Default 2,000.
     */
    int64_t max_backoff_ms;
    /**
     * How often it is asked whether the primary still is one while connections to it are open: a connection that does not break
     * tells nothing. Below 0 is never. Default 10,000.
     */
    int64_t check_every_ms;
    /**
     * To how many sentinels a subscription is kept, so that a change is known at once. Default 1; 0 is none. Nothing relies on
     * it.
     */
    uint64_t listeners;
    /**
     * How many other sentinels a sentinel must reach to be believed. Default 0. Those that it calls down do not count.
     */
    uint64_t min_other_sentinels;
    /**
     * The most sentinels that are known at once. Default 64.
     */
    uint64_t max_sentinels;
    /**
     * The most requests at once. Default 1,024.
     */
    uint64_t max_requests;
    /**
     * Where servers and sentinels are really to be reached. Default none.
     */
    const struct quorate_sentinel_nat *nat;
    /**
     * How many.
     */
    size_t nat_count;
    /**
     * How often servers are chosen. Default none.
     */
    const struct quorate_sentinel_weight *weights;
    /**
     * How many.
     */
    size_t weight_count;
    /**
     * For the part of waiting that is left to chance, so that clients do not come back all at once.
     */
    uint64_t seed;
    /**
     * What to do with replicas that have lost their primary: a quorate_sentinel_stale. Default
     * QUORATE_SENTINEL_STALE_LAST_RESORT.
     */
    uint32_t stale;
    /**
     * Whether sentinels that others name are asked too, after those known from the start. Default yes.
     */
    uint8_t learn_sentinels;
    /**
     * Put out traces. Default no.
     */
    uint8_t trace;
} quorate_sentinel_discovery_config;

/**
 * A connection to be opened.
 */
typedef struct quorate_sentinel_discovery_connect {
    /**
     * What it is called from now on.
     */
    uint64_t link;
    /**
     * Where to. `nat` of the settings is applied.
     */
    struct quorate_sentinel_address address;
    /**
     * What for.
     */
    enum quorate_sentinel_purpose purpose;
} quorate_sentinel_discovery_connect;

/**
 * A command to be sent.
 */
typedef struct quorate_sentinel_send {
    /**
     * Over which connection.
     */
    uint64_t link;
    /**
     * The command and its arguments, as they go over the wire.
     */
    struct quorate_bytes wire;
    /**
     * The same one by one: `count` of them; the first is the command's name.
     */
    const struct quorate_bytes *args;
    /**
     * How many.
     */
    size_t count;
} quorate_sentinel_send;

/**
 * An answered request.
 */
typedef struct quorate_sentinel_resolution {
    /**
     * Which request.
     */
    uint64_t request;
    /**
     * The connection, which stands.
     */
    uint64_t link;
    /**
     * Where the server is, as it is announced.
     */
    struct quorate_sentinel_address address;
    /**
     * What it is.
     */
    enum quorate_sentinel_node_role role;
} quorate_sentinel_resolution;

/**
 * A failed request.
 */
typedef struct quorate_sentinel_failure {
    /**
     * Which request.
     */
    uint64_t request;
    /**
     * Why, in words. Ended by NUL.
     */
    const char *message;
    /**
     * Why: QUORATE_ERR_NO_SENTINEL_ANSWERS, QUORATE_ERR_NO_SUCH_MASTER, QUORATE_ERR_TOO_FEW_SENTINELS,
     * QUORATE_ERR_SENTINEL_REFUSED, QUORATE_ERR_NODE_UNREACHABLE, QUORATE_ERR_WRONG_ROLE, QUORATE_ERR_NO_REPLICA or
     * QUORATE_ERR_TIMED_OUT.
     */
    enum quorate_status status;
} quorate_sentinel_failure;

/**
 * A connection that is of no use any more.
 */
typedef struct quorate_sentinel_invalid {
    /**
     * What it is called.
     */
    uint64_t link;
    /**
     * Why.
     */
    enum quorate_sentinel_invalid_reason reason;
} quorate_sentinel_invalid;

/**
 * Another primary.
 */
typedef struct quorate_sentinel_primary_change {
    /**
     * Which it was; its `host` is NULL if none was known.
     */
    struct quorate_sentinel_address from;
    /**
     * Which it is.
     */
    struct quorate_sentinel_address to;
} quorate_sentinel_primary_change;

/**
 * Why something happened, or did not. Only with `trace` of the settings.
 */
typedef struct quorate_sentinel_trace {
    /**
     * What happened, in snake case, such as "vote_kept" or "replica_passed_over". Ended by NUL.
     */
    const char *kind;
    /**
     * What goes with it, as a JSON object in one line, by name. Names of variants are in snake case. Ended by NUL.
     */
    const char *json;
} quorate_sentinel_trace;

/**
 * What an output holds. The output's kind says which member.
 */
typedef union quorate_sentinel_discovery_output_as {
    /**
     * QUORATE_SENTINEL_DISCOVERY_CONNECT
     */
    struct quorate_sentinel_discovery_connect connect;
    /**
     * QUORATE_SENTINEL_DISCOVERY_CLOSE: which link
     */
    uint64_t close;
    /**
     * QUORATE_SENTINEL_DISCOVERY_SEND
     */
    struct quorate_sentinel_send send;
    /**
     * QUORATE_SENTINEL_DISCOVERY_RESOLVED
     */
    struct quorate_sentinel_resolution resolved;
    /**
     * QUORATE_SENTINEL_DISCOVERY_FAILED
     */
    struct quorate_sentinel_failure failed;
    /**
     * QUORATE_SENTINEL_DISCOVERY_INVALIDATE
     */
    struct quorate_sentinel_invalid invalidate;
    /**
     * QUORATE_SENTINEL_DISCOVERY_PRIMARY_CHANGED
     */
    struct quorate_sentinel_primary_change primary_changed;
    /**
     * QUORATE_SENTINEL_DISCOVERY_TRACE
     */
    struct quorate_sentinel_trace trace;
} quorate_sentinel_discovery_output_as;

/**
 * What the caller must do, or may want to know. Its views are valid until the next poll of the discovery, or until it is freed.
 * Texts are ended by NUL.
 */
typedef struct quorate_sentinel_discovery_output {
    /**
     * What it is.
     */
    enum quorate_sentinel_discovery_output_kind kind;
    /**
     * What it holds, by its kind.
     */
    union quorate_sentinel_discovery_output_as as;
} quorate_sentinel_discovery_output;

/**
 * A connection that was handed out.
 */
typedef struct quorate_sentinel_handed_out {
    /**
     * What it is called.
     */
    uint64_t link;
    /**
     * Where it leads.
     */
    struct quorate_sentinel_address address;
    /**
     * To what.
     */
    enum quorate_sentinel_node_role role;
} quorate_sentinel_handed_out;

/**
 * A connection to be opened.
 */
typedef struct quorate_sentinel_connect {
    /**
     * What it is called from now on.
     */
    uint64_t link;
    /**
     * Where to.
     */
    struct quorate_sentinel_address address;
    /**
     * What for.
     */
    enum quorate_sentinel_link_kind kind;
    /**
     * What is there.
     */
    enum quorate_sentinel_instance_kind instance;
} quorate_sentinel_connect;

/**
 * What must survive a restart.
 */
typedef struct quorate_sentinel_persist {
    /**
     * What to answer with.
     */
    uint64_t ticket;
    /**
     * The `sentinel` lines of a configuration file, without line ends, each ended by NUL: what quorate_sentinel_new takes.
     */
    const char *const *lines;
    /**
     * How many.
     */
    size_t count;
} quorate_sentinel_persist;

/**
 * An answer to a client.
 */
typedef struct quorate_sentinel_answer {
    /**
     * Which client, as it was called in quorate_sentinel_command.
     */
    uint64_t client;
    /**
     * The answer as it goes over the wire, in the protocol that the client chose.
     */
    struct quorate_bytes wire;
} quorate_sentinel_answer;

/**
 * An event, as a real sentinel publishes it.
 */
typedef struct quorate_sentinel_event {
    /**
     * What happened, which is the channel: "+sdown", "+switch-master".
     */
    const char *channel;
    /**
     * The payload, exactly as the server prints it.
     */
    const char *message;
    /**
     * The name of the group that it is about, or NULL.
     */
    const char *master;
    /**
     * How loud the server is about it.
     */
    enum quorate_sentinel_level level;
} quorate_sentinel_event;

/**
 * A program to be run.
 */
typedef struct quorate_sentinel_script {
    /**
     * What the run is called.
     */
    uint64_t script;
    /**
     * The program.
     */
    const char *path;
    /**
     * Its arguments, without the program itself: `count` of them, and a NULL.
     */
    const char *const *args;
    /**
     * How many.
     */
    size_t count;
} quorate_sentinel_script;

/**
 * What an output holds. The output's kind says which member.
 */
typedef union quorate_sentinel_output_as {
    /**
     * QUORATE_SENTINEL_OUTPUT_CONNECT
     */
    struct quorate_sentinel_connect connect;
    /**
     * QUORATE_SENTINEL_OUTPUT_CLOSE: which link
     */
    uint64_t close;
    /**
     * QUORATE_SENTINEL_OUTPUT_SEND
     */
    struct quorate_sentinel_send send;
    /**
     * QUORATE_SENTINEL_OUTPUT_PERSIST
     */
    struct quorate_sentinel_persist persist;
    /**
     * QUORATE_SENTINEL_OUTPUT_REPLY
     */
    struct quorate_sentinel_answer reply;
    /**
     * QUORATE_SENTINEL_OUTPUT_EVENT
     */
    struct quorate_sentinel_event event;
    /**
     * QUORATE_SENTINEL_OUTPUT_RUN_SCRIPT
     */
    struct quorate_sentinel_script run_script;
    /**
     * QUORATE_SENTINEL_OUTPUT_KILL_SCRIPT: which run
     */
    uint64_t kill_script;
    /**
     * QUORATE_SENTINEL_OUTPUT_RESOLVE: which name
     */
    const char *resolve;
    /**
     * QUORATE_SENTINEL_OUTPUT_EXIT
     */
    uint8_t exit_code;
    /**
     * QUORATE_SENTINEL_OUTPUT_TRACE
     */
    struct quorate_sentinel_trace trace;
    /**
     * QUORATE_SENTINEL_OUTPUT_CLOSE_CLIENT: which client
     */
    uint64_t close_client;
} quorate_sentinel_output_as;

/**
 * What the caller must do, or may want to know. Its views are valid until the next poll of the sentinel, or until it is freed.
 * Texts are ended by NUL.
 */
typedef struct quorate_sentinel_output {
    /**
     * What it is.
     */
    enum quorate_sentinel_output_kind kind;
    /**
     * What it holds, by its kind.
     */
    union quorate_sentinel_output_as as;
} quorate_sentinel_output;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- What a sentinel is made with. ---- */

/**
 * Fills in the defaults, for a sentinel of that run id and randomness which monitors nothing yet. The text is not copied before
 * quorate_sentinel_new.
 */
enum quorate_status quorate_sentinel_config_init(struct quorate_sentinel_config *config,
                                                 const char *id,
                                                 uint64_t seed);

/**
 * Fills in the defaults, for a master of that name at that place. The texts are not copied before quorate_sentinel_new.
 */
enum quorate_status quorate_sentinel_master_config_init(struct quorate_sentinel_master_config *config,
                                                        const char *name,
                                                        const char *host,
                                                        uint16_t port,
                                                        uint32_t quorum);

/* ---- How a client finds the primary and its replicas through sentinels, and learns that they changed. ---- */

/**
 * Makes a discovery that knows nothing yet but the settings' sentinels. Everything is copied. Free it with
 * quorate_sentinel_discovery_free.
 *
 * QUORATE_ERR_INVALID_CONFIG for a setting that is outside its range; the reason is written to the `cap` bytes at `error`,
 * ended by NUL, unless that is NULL. QUORATE_ERR_INVALID_ARGUMENT for text that is not UTF-8, or a number that is none of its
 * enum.
 */
enum quorate_status quorate_sentinel_discovery_new(const struct quorate_sentinel_discovery_config *config,
                                                   struct quorate_sentinel_discovery **discovery,
                                                   char *error,
                                                   size_t cap);

/**
 * The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing.
 */
enum quorate_status quorate_sentinel_discovery_poll(struct quorate_sentinel_discovery *discovery,
                                                    struct quorate_sentinel_discovery_output *output);

/**
 * Asks for a connection to what that quorate_sentinel_read_preference says. QUORATE_SENTINEL_DISCOVERY_RESOLVED or
 * QUORATE_SENTINEL_DISCOVERY_FAILED answers. `request`, unless it is NULL, becomes its name, which is never used again.
 *
 * QUORATE_ERR_TOO_MANY_REQUESTS.
 */
enum quorate_status quorate_sentinel_discovery_request(struct quorate_sentinel_discovery *discovery,
                                                       uint32_t preference,
                                                       int64_t now,
                                                       uint64_t *request);

/**
 * Nobody waits for that request any more. QUORATE_ERR_UNKNOWN_REQUEST.
 */
enum quorate_status quorate_sentinel_discovery_cancel(struct quorate_sentinel_discovery *discovery,
                                                      uint64_t request,
                                                      int64_t now);

/**
 * The connection stands. QUORATE_ERR_UNKNOWN_LINK for one that was closed meanwhile.
 */
enum quorate_status quorate_sentinel_discovery_connected(struct quorate_sentinel_discovery *discovery,
                                                         uint64_t link,
                                                         int64_t now);

/**
 * The connection is gone, or did not come about: one that was asked for, or one that was handed out. QUORATE_ERR_UNKNOWN_LINK for
 * one that was closed meanwhile.
 */
enum quorate_status quorate_sentinel_discovery_disconnected(struct quorate_sentinel_discovery *discovery,
                                                            uint64_t link,
                                                            int64_t now);

/**
 * A reply came, or a push: a value that `decoder` gave out. Everything that comes over a link goes in here, but for those that
 * were handed out.
 *
 * QUORATE_ERR_UNKNOWN_LINK, QUORATE_ERR_UNEXPECTED_REPLY, QUORATE_ERR_STALE for a value that is not of the decoder's latest poll.
 */
enum quorate_status quorate_sentinel_discovery_reply(struct quorate_sentinel_discovery *discovery,
                                                     uint64_t link,
                                                     const struct quorate_resp_decoder *decoder,
                                                     const struct quorate_resp_value *value,
                                                     int64_t now);

/**
 * The same for a reply as the `len` bytes of its wire form.
 *
 * QUORATE_ERR_INVALID_ARGUMENT unless they are one whole reply, or why they cannot be read; else as
 * quorate_sentinel_discovery_reply.
 */
enum quorate_status quorate_sentinel_discovery_reply_bytes(struct quorate_sentinel_discovery *discovery,
                                                           uint64_t link,
                                                           const uint8_t *data,
                                                           size_t len,
                                                           int64_t now);

/**
 * Feeds the `len` bytes at `data` from a link, in pieces of any size, as an alternative to decoding replies yourself.
 * The bytes are copied. A partly received reply is kept, and is part of the saved state.
 *
 * Returns the decoder's error if the bytes are not RESP, and otherwise the errors of quorate_sentinel_discovery_reply. After any error
 * but QUORATE_ERR_UNKNOWN_LINK, close the connection and call quorate_sentinel_discovery_disconnected.
 */
enum quorate_status quorate_sentinel_discovery_received(struct quorate_sentinel_discovery *discovery,
                                                        uint64_t link,
                                                        const uint8_t *data,
                                                        size_t len,
                                                        int64_t now);

/**
 * A message came over a subscription, for drivers that take them apart themselves: its channel, ended by NUL, and the `len` bytes
 * of its payload. QUORATE_ERR_UNKNOWN_LINK.
 */
enum quorate_status quorate_sentinel_discovery_message(struct quorate_sentinel_discovery *discovery,
                                                       uint64_t link,
                                                       const char *channel,
                                                       const uint8_t *data,
                                                       size_t len,
                                                       int64_t now);

/**
 * A command over a connection that was handed out was answered with that error, such as "READONLY You can't ...", without the
 * `-`. `useless`, unless it is NULL, becomes whether the connection is of no use any more: then it, and all others to that
 * server, are given up with QUORATE_SENTINEL_DISCOVERY_INVALIDATE. QUORATE_ERR_UNKNOWN_LINK.
 */
enum quorate_status quorate_sentinel_discovery_refused(struct quorate_sentinel_discovery *discovery,
                                                       uint64_t link,
                                                       const uint8_t *data,
                                                       size_t len,
                                                       int64_t now,
                                                       bool *useless);

/**
 * The clock reads `now`.
 */
enum quorate_status quorate_sentinel_discovery_tick(struct quorate_sentinel_discovery *discovery, int64_t now);

/**
 * When quorate_sentinel_discovery_tick has something to do next, to `at`. QUORATE_NOTHING while nothing is under way.
 */
enum quorate_status quorate_sentinel_discovery_next_tick(const struct quorate_sentinel_discovery *discovery,
                                                         int64_t *at);

/**
 * The server that said last that it is the primary, as it is announced. It is no answer to where the primary is.
 * QUORATE_NOTHING if none has said so.
 */
enum quorate_status quorate_sentinel_discovery_primary(struct quorate_sentinel_discovery *discovery,
                                                       struct quorate_sentinel_address *address);

/**
 * The sentinels, in the order in which they are asked next: `count` of them.
 */
enum quorate_status quorate_sentinel_discovery_sentinels(struct quorate_sentinel_discovery *discovery,
                                                         const struct quorate_sentinel_address **sentinels,
                                                         size_t *count);

/**
 * The connections that were handed out and not ended: `count` of them.
 */
enum quorate_status quorate_sentinel_discovery_handed_out(struct quorate_sentinel_discovery *discovery,
                                                          const struct quorate_sentinel_handed_out **links,
                                                          size_t *count);

/* ---- What a client is told before it looks for servers. ---- */

/**
 * Fills in the defaults, for the primary of that name and `count` sentinels at `sentinels`. Neither is copied before
 * quorate_sentinel_discovery_new.
 */
enum quorate_status quorate_sentinel_discovery_config_init(struct quorate_sentinel_discovery_config *config,
                                                           const char *name,
                                                           const struct quorate_sentinel_address *sentinels,
                                                           size_t count);

/* ---- Functions for a sentinel's configuration file and scripts. ---- */

/**
 * Appends to `buffer` the directives among `count` lines that a sentinel does not apply, such as `port` and `bind`. Each is encoded as a
 * command, with its name in lower case, for a quorate_resp_request_decoder to read.
 *
 * Apply them, or tell the user that you do not. Refuse to start if you ignore one that restricts access.
 *
 * QUORATE_ERR_INVALID_LINE; the reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
 */
enum quorate_status quorate_sentinel_driver_directives(const char *const *lines,
                                                       size_t count,
                                                       struct quorate_buffer *buffer,
                                                       char *error,
                                                       size_t cap);

/**
 * Appends to `buffer` the text of a configuration file: its old lines, with those of a QUORATE_SENTINEL_OUTPUT_PERSIST in them.
 * Comments and other directives stay.
 */
enum quorate_status quorate_sentinel_rewrite_config(const char *const *file,
                                                    size_t file_count,
                                                    const char *const *persisted,
                                                    size_t persisted_count,
                                                    struct quorate_buffer *buffer);

/**
 * Appends to `buffer` the paths that a command would set as scripts, each ended by NUL. Report each missing one with
 * quorate_sentinel_script_missing before you pass the command on.
 */
enum quorate_status quorate_sentinel_script_paths(const struct quorate_bytes *args,
                                                  size_t count,
                                                  struct quorate_buffer *buffer);

/* ---- The sentinel. ---- */

/**
 * Makes a sentinel that monitors what the settings name and what `count` lines say: those of a configuration file, or those
 * that were persisted last. Where both know a master, what the lines say holds. It applies `sentinel`, `requirepass`, `user` and
 * `maxclients`; see quorate_sentinel_driver_directives for the others. Everything is copied. Free it with quorate_sentinel_free.
 *
 * QUORATE_ERR_INVALID_CONFIG for a setting that is outside its range, QUORATE_ERR_INVALID_LINE for a line that cannot be read;
 * the reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL. QUORATE_ERR_INVALID_ARGUMENT for
 * text that is not UTF-8, or a number that is none of its enum.
 */
enum quorate_status quorate_sentinel_new(const struct quorate_sentinel_config *config,
                                         const char *const *lines,
                                         size_t count,
                                         int64_t now,
                                         struct quorate_sentinel **sentinel,
                                         char *error,
                                         size_t cap);

/**
 * The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing, or when a write must be answered
 * first; the views of the output before stay valid then.
 */
enum quorate_status quorate_sentinel_poll(struct quorate_sentinel *sentinel,
                                          struct quorate_sentinel_output *output);

/**
 * The clock reads `now`. To be called about every quorate_sentinel_tick_period milliseconds. Cost: linear in the instances,
 * and low for those for which nothing is due.
 */
enum quorate_status quorate_sentinel_tick(struct quorate_sentinel *sentinel,
                                          int64_t now);

/**
 * The connection stands. QUORATE_ERR_UNKNOWN_LINK for one that was closed meanwhile.
 */
enum quorate_status quorate_sentinel_connected(struct quorate_sentinel *sentinel, uint64_t link);

/**
 * The connection is gone, or did not come about. QUORATE_ERR_UNKNOWN_LINK for one that was closed meanwhile.
 */
enum quorate_status quorate_sentinel_disconnected(struct quorate_sentinel *sentinel, uint64_t link);

/**
 * A reply came: a value that `decoder` gave out. Everything that comes over a link goes in here, messages of a subscription too.
 *
 * QUORATE_ERR_UNKNOWN_LINK, QUORATE_ERR_UNEXPECTED_REPLY for one that no command waits for, QUORATE_ERR_STALE for a value that is
 * not of the decoder's latest poll.
 */
enum quorate_status quorate_sentinel_reply(struct quorate_sentinel *sentinel,
                                           uint64_t link,
                                           const struct quorate_resp_decoder *decoder,
                                           const struct quorate_resp_value *value,
                                           int64_t now);

/**
 * The same for a reply as the `len` bytes of its wire form.
 *
 * QUORATE_ERR_INVALID_ARGUMENT unless they are one whole reply, or why they cannot be read; else as quorate_sentinel_reply.
 */
enum quorate_status quorate_sentinel_reply_bytes(struct quorate_sentinel *sentinel,
                                                 uint64_t link,
                                                 const uint8_t *data,
                                                 size_t len,
                                                 int64_t now);

/**
 * Feeds the `len` bytes at `data` from a link, in pieces of any size, as an alternative to decoding replies yourself.
 * The bytes are copied. A partly received reply is kept, and is part of the saved state.
 *
 * Returns the decoder's error if the bytes are not RESP, and otherwise the errors of quorate_sentinel_reply. After any error
 * but QUORATE_ERR_UNKNOWN_LINK, close the connection and call quorate_sentinel_disconnected.
 */
enum quorate_status quorate_sentinel_received(struct quorate_sentinel *sentinel,
                                              uint64_t link,
                                              const uint8_t *data,
                                              size_t len,
                                              int64_t now);

/**
 * A message came over a subscription, for drivers that take them apart themselves: its `len` bytes. QUORATE_ERR_UNKNOWN_LINK.
 */
enum quorate_status quorate_sentinel_message(struct quorate_sentinel *sentinel,
                                             uint64_t link,
                                             const uint8_t *data,
                                             size_t len,
                                             int64_t now);

/**
 * Reports a new client and its `host:port`, for CLIENT LIST, CLIENT KILL and maxclients. Without this, a client is known from its
 * first command.
 */
enum quorate_status quorate_sentinel_accepted(struct quorate_sentinel *sentinel,
                                              uint64_t client,
                                              const char *address,
                                              int64_t now);

/**
 * Reports that one of the next command's quorate_sentinel_script_paths is no executable file. The command is then refused, as by Redis.
 */
enum quorate_status quorate_sentinel_script_missing(struct quorate_sentinel *sentinel,
                                                    const char *path);

/**
 * Reports the processor time that the process has used, in microseconds. INFO has the section `cpu` only after this.
 */
enum quorate_status quorate_sentinel_cpu_used(struct quorate_sentinel *sentinel,
                                              uint64_t user_us,
                                              uint64_t system_us);

/**
 * A client sent a command, be it another sentinel: `count` arguments at `args`, the first of which is its name, as
 * quorate_resp_request_decoder_poll gives them. QUORATE_SENTINEL_OUTPUT_REPLY answers. Clients are called as the caller likes.
 */
enum quorate_status quorate_sentinel_command(struct quorate_sentinel *sentinel,
                                             uint64_t client,
                                             const struct quorate_bytes *args,
                                             size_t count,
                                             int64_t now);

/**
 * A client is gone.
 */
enum quorate_status quorate_sentinel_client_closed(struct quorate_sentinel *sentinel, uint64_t client);

/**
 * A name was looked up: its IP address, or NULL if there is none.
 */
enum quorate_status quorate_sentinel_resolved(struct quorate_sentinel *sentinel,
                                              const char *host,
                                              const char *ip,
                                              int64_t now);

/**
 * A script ended as that quorate_sentinel_script_exit says; `number` is its exit code or signal. QUORATE_ERR_UNKNOWN_SCRIPT if it
 * does not run.
 */
enum quorate_status quorate_sentinel_script_finished(struct quorate_sentinel *sentinel,
                                                     uint64_t script,
                                                     uint32_t exit,
                                                     uint8_t number,
                                                     int64_t now);

/**
 * The lines of that ticket are durable. QUORATE_ERR_UNKNOWN_TICKET if it was not given out, or was answered already.
 */
enum quorate_status quorate_sentinel_persisted(struct quorate_sentinel *sentinel, uint64_t ticket);

/**
 * Reports that the lines of a ticket could not be written. The next tick asks again. A command that has changed a setting gets an
 * error; votes keep waiting. QUORATE_ERR_UNKNOWN_TICKET.
 */
enum quorate_status quorate_sentinel_persist_failed(struct quorate_sentinel *sentinel,
                                                    uint64_t ticket);

/**
 * The run id, ended by NUL. NULL on misuse.
 */
const char *quorate_sentinel_id(struct quorate_sentinel *sentinel);

/**
 * The epoch that all masters share. 0 on misuse.
 */
uint64_t quorate_sentinel_current_epoch(const struct quorate_sentinel *sentinel);

/**
 * Whether time is not believed at present, so that nothing is done. False on misuse.
 */
bool quorate_sentinel_in_tilt(const struct quorate_sentinel *sentinel);

/**
 * How long to wait for the next tick, in milliseconds: 52 to 100, drawn anew at each. 0 on misuse.
 */
uint32_t quorate_sentinel_tick_period(const struct quorate_sentinel *sentinel);

/**
 * Where the master of that name is, as SENTINEL GET-MASTER-ADDR-BY-NAME says it. QUORATE_NOTHING if none of that name is
 * monitored.
 */
enum quorate_status quorate_sentinel_master_address(struct quorate_sentinel *sentinel,
                                                    const char *name,
                                                    struct quorate_sentinel_address *address);

/**
 * All that the sentinel knows and believes, as a JSON object in one line, ended by NUL: its id, epoch and TILT, and the masters
 * with their replicas and sentinels, flags, votes, epochs, how far a failover is, and times as they came in.
 */
enum quorate_status quorate_sentinel_status(struct quorate_sentinel *sentinel,
                                            const char **status);

/**
 * What would be persisted now: `count` lines, each ended by NUL.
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
