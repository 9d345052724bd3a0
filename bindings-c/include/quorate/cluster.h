/*
 * Redis Cluster: hash slots, slot maps, command keys, routing, operations and the cluster node.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * Command metadata: key positions and routing policies.
 *     quorate_cluster_keys_of - Finds the positions and access flags of a command's keys, like `COMMAND
 *         GETKEYSANDFLAGS` but without a server.
 *     quorate_cluster_command_info - Looks up a command in the built-in table, ignoring case, and writes its metadata
 *         to `command`.
 *
 * Slot maps.
 *     quorate_cluster_map_new - Creates a map with no nodes, in which all slots are unassigned.
 *     quorate_cluster_map_node_for_key - Returns the primary that serves the hash slot of a key, the `len` bytes at
 *         `key`.
 *     quorate_cluster_map_node_for_slot - Returns the primary that serves `slot`, as a view of `map`.
 *     quorate_cluster_map_shard_for_slot - Returns the shard that serves `slot`, as a view of `map`.
 *     quorate_cluster_map_nodes - Lists all nodes, in the order of the reply.
 *     quorate_cluster_map_shards - Lists all shards, including those without slots.
 *     quorate_cluster_map_ranges - Lists the assigned slots in ascending order, in as few ranges as possible.
 *     quorate_cluster_map_open_slots - Lists the slots that the queried node is migrating or importing.
 *     quorate_cluster_map_coverage - Writes a summary of the assigned, unassigned and unserved slots to `coverage`.
 *     quorate_cluster_map_table - Returns the shard index of each of the QUORATE_CLUSTER_SLOTS slots, as a view of
 *         `map`.
 *
 * The cluster node and its bus messages.
 *     quorate_cluster_node_new - Creates a node that knows no other nodes: a master without slots.
 *     quorate_cluster_node_restore - Restores a node from its `nodes.conf`, the text of the last
 *         `QUORATE_CLUSTER_NODE_PERSIST`.
 *     quorate_cluster_node_poll - Writes the next output to `output`.
 *     quorate_cluster_node_tick - Runs the periodic work at time `now` (`clusterCron`).
 *     quorate_cluster_node_accept - Registers an inbound bus connection from the IP address `peer_ip` to the local
 *         address `own_ip`, and writes its ID to `link`.
 *     quorate_cluster_node_set_human_name - Sets `cluster-announce-human-nodename`: the name that other nodes use for
 *         this one in their logs and files.
 *     quorate_cluster_node_connected - Call this when a connection requested by `QUORATE_CLUSTER_NODE_CONNECT` is
 *         established.
 *     quorate_cluster_node_disconnected - Call this when a connection closes, or could not be established.
 *     quorate_cluster_node_received - Processes bytes received on a link.
 *     quorate_cluster_node_command - Executes a `CLUSTER` command, and writes the reply to `answer`.
 *     quorate_cluster_node_set_replication - Sets this node's replication offset, in bytes, and the state of its
 *         replication link to the master.
 *     quorate_cluster_node_set_keys - Sets the number of keys in a slot.
 *     quorate_cluster_node_publish - Forwards a `PUBLISH` message to all nodes, or, if `sharded` is non-zero, an
 *         `SPUBLISH` message to the nodes of this shard.
 *     quorate_cluster_node_persisted - Call this when the file of the `QUORATE_CLUSTER_NODE_PERSIST` with this ticket
 *         is on disk.
 *     quorate_cluster_node_status - Writes the node's role, epochs and cluster state to `status`.
 *     quorate_cluster_node_map - Returns the slot map that a client would get from this node.
 *     quorate_cluster_decode_message - Decodes one complete cluster bus message, the `len` bytes at `data`, for tools
 *         that observe a cluster.
 *
 * Cluster node settings.
 *     quorate_cluster_node_config_init - Fills `config` with the defaults, the node ID `id`, the client port and the
 *         random seed.
 *
 * Cluster administration: check, create, add and remove nodes, fail over, move slots, rebalance, and repair.
 *     quorate_cluster_operation_config_init - Writes the default settings to `config`.
 *     quorate_cluster_operation_new - Starts an operation.
 *     quorate_cluster_operation_received - Call this with the bytes that a connection has received.
 *     quorate_cluster_operation_closed - Call this when a connection is lost or could not be opened.
 *     quorate_cluster_operation_tick - Runs the timers.
 *     quorate_cluster_operation_stop - Ends the operation with QUORATE_ERR_STOPPED, once no slot is half moved.
 *     quorate_cluster_operation_poll - Writes the next output to `output`.
 *     quorate_cluster_operation_next_tick - Writes the time of the next quorate_cluster_operation_tick to `at`.
 *
 * Routing a command to nodes, and merging their replies.
 *     quorate_cluster_read_router_new - Creates a read router with the given policy.
 *     quorate_cluster_read_router_measured - Records a latency sample in microseconds for the node with this ID (or
 *         address, if it has no ID).
 *     quorate_cluster_read_router_choose - Chooses the node for the next read of `slot`, and returns it as a view of
 *         `map`.
 *     quorate_cluster_plan_new - Plans the routing of a command from its keys' slots, its command tips and `map`.
 *     quorate_cluster_plan_parts - Lists the parts of a plan.
 *     quorate_cluster_plan_merge - Merges the replies to a plan's parts by the command's response policy, and writes
 *         the result to `reply`.
 *
 * Sharded pub/sub subscriptions that follow their slots.
 *     quorate_cluster_subscriptions_new - Creates a tracker with no subscriptions and an empty slot map.
 *     quorate_cluster_subscriptions_poll - Writes the next output to `output`.
 *     quorate_cluster_subscriptions_subscribe - Subscribes to the `count` channels at `channels`.
 *     quorate_cluster_subscriptions_unsubscribe - Unsubscribes from the `count` channels at `channels`.
 *     quorate_cluster_subscriptions_topology - Sets a new slot map, and moves each subscription to the node that now
 *         serves its slot.
 *     quorate_cluster_subscriptions_push - Call this with each push message from a node (an array in RESP2).
 *     quorate_cluster_subscriptions_refused - Call this when a node rejects `SSUBSCRIBE` for these channels (`MOVED`,
 *         `CLUSTERDOWN`).
 *     quorate_cluster_subscriptions_lost - Call this when the connection to a node is lost.
 *     quorate_cluster_subscriptions_standing - Lists the channels whose subscriptions are currently confirmed.
 *
 * Redirects, and other error replies that affect routing.
 *     quorate_cluster_redirect_parse - Parses an error reply that affects routing, and writes it to `redirect`.
 *
 * The router: a cluster client without IO.
 *     quorate_cluster_router_new - Creates a router.
 *     quorate_cluster_router_poll - Writes the next output to `output`.
 *     quorate_cluster_router_submit - Submits a command.
 *     quorate_cluster_router_submit_to_slot - Submits any command to the owner of `slot`.
 *     quorate_cluster_router_submit_transaction - Submits a transaction of `count` commands, without `MULTI` and
 *         `EXEC`.
 *     quorate_cluster_router_deadline - Sets or replaces a request's deadline `at`, as a time in milliseconds.
 *     quorate_cluster_router_cancel - Cancels a request.
 *     quorate_cluster_router_reply - Call this with each reply to the send `id`, in order.
 *     quorate_cluster_router_reply_bytes - Processes one RESP-encoded reply to the send `id`, the `len` bytes at
 *         `data`.
 *     quorate_cluster_router_lost - Call this when the connection for the send `id` could not be opened, or was lost
 *         before all replies arrived.
 *     quorate_cluster_router_topology - Sets a new slot map, usually in response to `QUORATE_CLUSTER_ROUTER_REFRESH`,
 *         and sends the requests that waited for it.
 *     quorate_cluster_router_topology_failed - Call this when no node returned a slot map.
 *     quorate_cluster_router_tick - Advances the time to `now`, in milliseconds, and handles due retries, refreshes,
 *         timeouts and deadlines.
 *     quorate_cluster_router_set_answer_timeout - Sets how long a node with pending replies may stay silent, in
 *         milliseconds.
 *     quorate_cluster_router_learn - Enables queries for information that is in neither the command table nor the
 *         slot map: `COMMAND INFO` before an unknown command, such as a module's, is sent, and `INFO` for the nodes'
 *         availability zones if the read policy uses them.
 *     quorate_cluster_router_measured - Records a node's response time in microseconds, for
 *         `QUORATE_CLUSTER_READ_LOWEST_LATENCY`.
 *     quorate_cluster_router_is_blocking - Returns whether a send needs a dedicated connection, because it may block,
 *         as `BLPOP` and `XREAD BLOCK` do.
 *     quorate_cluster_router_next_tick - Writes to `at` the time in milliseconds at which to call
 *         quorate_cluster_router_tick next.
 *     quorate_cluster_router_map - Returns a copy of the current slot map, which is empty until the first one
 *         arrives.
 *     quorate_cluster_router_pending - Returns the number of pending requests.
 *
 * Router settings.
 *     quorate_cluster_router_config_init - Fills `config` with the defaults and the `count` seed nodes at `seeds`.
 *
 * A node's decision to serve, redirect or reject a command.
 *     quorate_cluster_decide - Decides whether a node serves, redirects or rejects a command whose first key hashes
 *         to `slot`.
 *
 * Hash slots.
 *     quorate_cluster_hash_tag - Finds the part of a key that is hashed: its hash tag if it has one, otherwise the
 *         whole key.
 *     quorate_cluster_key_slot - Returns the hash slot of the `len` bytes at `key`, from 0 to 16383, as `CLUSTER
 *         KEYSLOT` does.
 *     quorate_cluster_key_slots - Writes the hash slot of each of the `count` keys at `keys` to `slots`, which must
 *         have room for `count` elements.
 *     quorate_cluster_group_by_slot - Groups the `count` keys at `keys` by hash slot.
 *     quorate_cluster_tag_for_slot - Writes to `buf` the shortest alphanumeric hash tag that hashes to `slot`,
 *         NUL-terminated.
 *
 * Parsing, updating, comparing and merging slot maps.
 *     quorate_cluster_map_from_slots - Parses the reply to `CLUSTER SLOTS`.
 *     quorate_cluster_map_from_shards - Parses the reply to `CLUSTER SHARDS` (Redis 7.0).
 *     quorate_cluster_map_from_nodes - Parses the text of `CLUSTER NODES` or `nodes.conf`.
 *     quorate_cluster_map_apply_moved - Applies a `MOVED` redirect of `slot` to `address`.
 *     quorate_cluster_map_diff - Appends to `buffer` the changes from `old` to `map`, as a JSON array on one line.
 *     quorate_cluster_map_merge - Merges the `count` maps at `maps` slot by slot, as the nodes themselves do.
 *     quorate_cluster_map_plurality - Chooses one of the `count` maps at `maps` by plurality vote, as clients such as
 *         Valkey GLIDE do, and writes its index to `chosen`.
 *
 * Lifecycle functions of quorate_cluster_map.
 *     quorate_cluster_map_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_cluster_map_clone - Returns an independent copy of `handle` in the same state, or NULL if `handle` is
 *         NULL or invalid.
 *
 * Lifecycle functions of quorate_cluster_node.
 *     quorate_cluster_node_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_cluster_node_clone - Returns an independent copy of `handle` in the same state, or NULL if `handle` is
 *         NULL or invalid.
 *     quorate_cluster_node_state - Appends the saved state of `handle` to `buffer`, including any outputs that have
 *         not been polled.
 *     quorate_cluster_node_from_state - Restores a saved state from the `len` bytes at `data`, and writes the new
 *         handle to `handle`.
 *     quorate_cluster_node_state_hash - Returns a hash of the state of `handle`, which is the same on every platform
 *         and in every language.
 *     quorate_cluster_node_error_code - Returns the status of the last input that `handle` rejected, or QUORATE_OK if
 *         there was none.
 *     quorate_cluster_node_error - Writes the message of the last input that `handle` rejected to `buf`: at most
 *         `cap` bytes, NUL-terminated.
 *
 * Lifecycle functions of quorate_cluster_operation.
 *     quorate_cluster_operation_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_cluster_operation_clone - Returns an independent copy of `handle` in the same state, or NULL if
 *         `handle` is NULL or invalid.
 *
 * Lifecycle functions of quorate_cluster_read_router.
 *     quorate_cluster_read_router_free - Frees `handle`, which invalidates every view that it returned.
 *
 * Lifecycle functions of quorate_cluster_plan.
 *     quorate_cluster_plan_free - Frees `handle`, which invalidates every view that it returned.
 *
 * Lifecycle functions of quorate_cluster_subscriptions.
 *     quorate_cluster_subscriptions_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_cluster_subscriptions_state - Appends the saved state of `handle` to `buffer`, including any outputs
 *         that have not been polled.
 *     quorate_cluster_subscriptions_from_state - Restores a saved state from the `len` bytes at `data`, and writes
 *         the new handle to `handle`.
 *
 * Lifecycle functions of quorate_cluster_router.
 *     quorate_cluster_router_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_cluster_router_clone - Returns an independent copy of `handle` in the same state, or NULL if `handle`
 *         is NULL or invalid.
 *     quorate_cluster_router_state - Appends the saved state of `handle` to `buffer`, including any outputs that have
 *         not been polled.
 *     quorate_cluster_router_from_state - Restores a saved state from the `len` bytes at `data`, and writes the new
 *         handle to `handle`.
 *     quorate_cluster_router_state_hash - Returns a hash of the state of `handle`, which is the same on every
 *         platform and in every language.
 *     quorate_cluster_router_error_code - Returns the status of the last input that `handle` rejected, or QUORATE_OK
 *         if there was none.
 *     quorate_cluster_router_error - Writes the message of the last input that `handle` rejected to `buf`: at most
 *         `cap` bytes, NUL-terminated.
 */

#ifndef QUORATE_CLUSTER_H
#define QUORATE_CLUSTER_H

#include "common.h"
#include "resp.h"
/**
 * The size of a buffer that fits any host name, including its NUL.
 */
#define QUORATE_CLUSTER_HOST_SIZE 256

/**
 * The number of hash slots in a cluster. Slots are numbered from 0.
 */
#define QUORATE_CLUSTER_SLOTS 16384

/**
 * The size of a buffer that fits any tag of quorate_cluster_tag_for_slot, including its NUL.
 */
#define QUORATE_CLUSTER_TAG_SIZE 4

/**
 * The nodes that a command is sent to (the command tip `request_policy`).
 */
typedef enum quorate_cluster_request_policy {
    /**
     * The node that serves the command's keys, or any node if it has no keys.
     */
    QUORATE_CLUSTER_REQUEST_DEFAULT = 0,
    /**
     * All nodes, including replicas.
     */
    QUORATE_CLUSTER_REQUEST_ALL_NODES = 1,
    /**
     * All primaries.
     */
    QUORATE_CLUSTER_REQUEST_ALL_SHARDS = 2,
    /**
     * The nodes that serve the command's keys, with one command per slot.
     */
    QUORATE_CLUSTER_REQUEST_MULTI_SHARD = 3,
    /**
     * A command-specific rule, as for `SCAN`.
     */
    QUORATE_CLUSTER_REQUEST_SPECIAL = 4,
} quorate_cluster_request_policy;

/**
 * The rule for combining the replies to a command that was sent to several nodes (the command tip
 * `response_policy`).
 */
typedef enum quorate_cluster_response_policy {
    /**
     * Arrays are concatenated. If the command has keys, the values are put in the order of the keys.
     */
    QUORATE_CLUSTER_RESPONSE_DEFAULT = 0,
    /**
     * The first reply that is not an error.
     */
    QUORATE_CLUSTER_RESPONSE_ONE_SUCCEEDED = 1,
    /**
     * Any one reply, provided that none is an error.
     */
    QUORATE_CLUSTER_RESPONSE_ALL_SUCCEEDED = 2,
    /**
     * The logical AND of the replies: 1 if all are 1.
     */
    QUORATE_CLUSTER_RESPONSE_AGG_LOGICAL_AND = 3,
    /**
     * The logical OR of the replies: 1 if any is 1.
     */
    QUORATE_CLUSTER_RESPONSE_AGG_LOGICAL_OR = 4,
    /**
     * The minimum of the integer replies.
     */
    QUORATE_CLUSTER_RESPONSE_AGG_MIN = 5,
    /**
     * The maximum of the integer replies.
     */
    QUORATE_CLUSTER_RESPONSE_AGG_MAX = 6,
    /**
     * The sum of the integer replies.
     */
    QUORATE_CLUSTER_RESPONSE_AGG_SUM = 7,
    /**
     * A command-specific rule, as for `INFO`.
     */
    QUORATE_CLUSTER_RESPONSE_SPECIAL = 8,
} quorate_cluster_response_policy;

/**
 * A node's role in its shard.
 */
typedef enum quorate_cluster_role {
    /**
     * The node serves its shard's slots.
     */
    QUORATE_CLUSTER_PRIMARY = 0,
    /**
     * The node replicates its shard's primary.
     */
    QUORATE_CLUSTER_REPLICA = 1,
} quorate_cluster_role;

/**
 * A node's health, as seen by the queried node.
 */
typedef enum quorate_cluster_health {
    /**
     * No failure is reported for the node.
     */
    QUORATE_CLUSTER_ONLINE = 0,
    /**
     * The node is loading its dataset and is not ready yet.
     */
    QUORATE_CLUSTER_LOADING = 1,
    /**
     * The queried node cannot reach the node (`fail?`, PFAIL).
     */
    QUORATE_CLUSTER_SUSPECTED = 2,
    /**
     * A majority of primaries cannot reach the node (`fail`, FAIL).
     */
    QUORATE_CLUSTER_FAILED = 3,
} quorate_cluster_health;

/**
 * The direction of a slot migration, as seen by the queried node.
 */
typedef enum quorate_cluster_way {
    /**
     * The queried node is the source (`MIGRATING`).
     */
    QUORATE_CLUSTER_MIGRATING = 0,
    /**
     * The queried node is the target (`IMPORTING`).
     */
    QUORATE_CLUSTER_IMPORTING = 1,
} quorate_cluster_way;

/**
 * The kind of a cluster node's output, which selects the member of its union `as`.
 */
typedef enum quorate_cluster_node_output_kind {
    /**
     * An output of a newer core that this header does not list. Ignore it.
     */
    QUORATE_CLUSTER_NODE_UNLISTED = 0,
    /**
     * Open a connection to another node's cluster bus. Report the result with `quorate_cluster_node_connected` or
     * `quorate_cluster_node_disconnected`. See `as.connect`.
     */
    QUORATE_CLUSTER_NODE_CONNECT = 1,
    /**
     * Close a cluster bus connection. There is no need to report that it closed. See `as.close`.
     */
    QUORATE_CLUSTER_NODE_CLOSE = 2,
    /**
     * Send a cluster bus message. See `as.send`.
     */
    QUORATE_CLUSTER_NODE_SEND = 3,
    /**
     * Replace the node's `nodes.conf` with this text. `quorate_cluster_node_restore` reads it after a restart. See
     * `as.persist`.
     */
    QUORATE_CLUSTER_NODE_PERSIST = 4,
    /**
     * Start replicating the given master (`replicationSetMaster`). See `as.primary`.
     */
    QUORATE_CLUSTER_NODE_BECOME_REPLICA_OF = 5,
    /**
     * Stop replicating, and keep the data (`replicationUnsetMaster`).
     */
    QUORATE_CLUSTER_NODE_BECOME_PRIMARY = 6,
    /**
     * The cluster went up or down, as this node sees it. See `as.state`.
     */
    QUORATE_CLUSTER_NODE_STATE_CHANGED = 7,
    /**
     * Other nodes own these slots now. Delete their keys (`delKeysInSlot`). See `as.slots_lost`.
     */
    QUORATE_CLUSTER_NODE_SLOTS_LOST = 8,
    /**
     * Delete all keys, because this replica executed `CLUSTER RESET`.
     */
    QUORATE_CLUSTER_NODE_DELETE_ALL_KEYS = 9,
    /**
     * Pause client writes, so that a replica can catch up for a manual failover. See `as.pause_until`.
     */
    QUORATE_CLUSTER_NODE_PAUSE_WRITES = 10,
    /**
     * Resume client writes after a pause.
     */
    QUORATE_CLUSTER_NODE_RESUME_WRITES = 11,
    /**
     * A pub/sub message from another node, to deliver to local subscribers. See `as.published`.
     */
    QUORATE_CLUSTER_NODE_PUBLISHED = 12,
    /**
     * A message from another node, to deliver to a Redis module. See `as.module_message`.
     */
    QUORATE_CLUSTER_NODE_MODULE_MESSAGE = 13,
    /**
     * A diagnostic event that explains a decision. Emitted only with `quorate_cluster_node_config.trace`. See
     * `as.trace`.
     */
    QUORATE_CLUSTER_NODE_TRACE = 14,
} quorate_cluster_node_output_kind;

/**
 * The state of the cluster as one node sees it (`cluster_state`).
 */
typedef enum quorate_cluster_state {
    /**
     * The cluster is down, and the node replies with `CLUSTERDOWN`.
     */
    QUORATE_CLUSTER_FAIL = 0,
    /**
     * The cluster is up, and the node serves its slots.
     */
    QUORATE_CLUSTER_OK = 1,
} quorate_cluster_state;

/**
 * The kind of an operation's output.
 */
typedef enum quorate_cluster_operation_kind {
    /**
     * An output of a newer core that this header does not list. Ignore it.
     */
    QUORATE_CLUSTER_OPERATION_UNLISTED = 0,
    /**
     * Open a connection. Its first bytes follow at once: hold them until it is established. See `link` and `node`.
     * `text` is the name to verify with TLS.
     */
    QUORATE_CLUSTER_OPERATION_CONNECT = 1,
    /**
     * Write commands to a connection. They may contain the password. See `link` and `wire`.
     */
    QUORATE_CLUSTER_OPERATION_SEND = 2,
    /**
     * Close a connection, and discard its unsent bytes. See `link`.
     */
    QUORATE_CLUSTER_OPERATION_CLOSE = 3,
    /**
     * The operation has advanced, or is waiting. See `done`, `total` and `text`.
     */
    QUORATE_CLUSTER_OPERATION_PROGRESS = 4,
    /**
     * The goal is reached. This is the last output. `text` has a line for each change, and `slots` are those that
     * moved. See also `problems` and `notes`.
     */
    QUORATE_CLUSTER_OPERATION_DONE = 5,
    /**
     * The operation has ended before its goal. This is the last output. `text` is the message, and `slots` may be
     * left open. See also `status`, `node` and `done`.
     */
    QUORATE_CLUSTER_OPERATION_FAILED = 6,
} quorate_cluster_operation_kind;

/**
 * The kind of an output of sharded subscriptions.
 */
typedef enum quorate_cluster_subscription_kind {
    /**
     * An output of a newer core that this header does not list. Ignore it.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_UNLISTED = 0,
    /**
     * Send `wire` to `node`. It is an `SSUBSCRIBE` for `channels`, which are all of one slot.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_SUBSCRIBE = 1,
    /**
     * Send `wire` to `node`. It is an `SUNSUBSCRIBE` for `channels`, which are all of one slot.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_UNSUBSCRIBE = 2,
    /**
     * Fetch a new slot map, and pass it to `quorate_cluster_subscriptions_topology`.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_REFRESH = 3,
    /**
     * A message arrived on a subscribed channel. See `channels[0]` and `payload`.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_MESSAGE = 4,
    /**
     * A subscription was interrupted, because its slot moved or its connection was lost. Messages may be missed
     * until the next `QUORATE_CLUSTER_SUBSCRIPTION_RESUBSCRIBED`. The channel is `channels[0]`.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_INTERRUPTED = 5,
    /**
     * A node confirmed a subscription, for the first time or after an interruption. The channel is `channels[0]`.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_RESUBSCRIBED = 6,
} quorate_cluster_subscription_kind;

/**
 * The kind of an error reply that affects routing.
 */
typedef enum quorate_cluster_redirect_kind {
    /**
     * A redirect of a newer core that this header does not list.
     */
    QUORATE_CLUSTER_REDIRECT_UNLISTED = 0,
    /**
     * `MOVED`: the slot now belongs to another node. The slot map is stale.
     */
    QUORATE_CLUSTER_REDIRECT_MOVED = 1,
    /**
     * `ASK`: send only this command to another node, directly after `ASKING`. The slot map does not change.
     */
    QUORATE_CLUSTER_REDIRECT_ASK = 2,
    /**
     * `TRYAGAIN`: the slot is being migrated, and the command's keys are not all on one node. Retry later.
     */
    QUORATE_CLUSTER_REDIRECT_TRY_AGAIN = 3,
    /**
     * `CLUSTERDOWN`: the cluster is down, or the slot is not served. Retry later.
     */
    QUORATE_CLUSTER_REDIRECT_CLUSTER_DOWN = 4,
    /**
     * `MASTERDOWN`: the node is a replica that has lost its primary and does not serve stale data. Retry later.
     */
    QUORATE_CLUSTER_REDIRECT_MASTER_DOWN = 5,
    /**
     * `LOADING`: the node is loading its dataset from disk.
     */
    QUORATE_CLUSTER_REDIRECT_LOADING = 6,
    /**
     * `READONLY`: a write was sent to a replica. The slot map is stale.
     */
    QUORATE_CLUSTER_REDIRECT_READ_ONLY = 7,
    /**
     * `CROSSSLOT`: the keys hash to different slots. Retrying does not help.
     */
    QUORATE_CLUSTER_REDIRECT_CROSS_SLOT = 8,
    /**
     * `UNBLOCKED`: the node became a replica while the command was blocked (`disconnectAllBlockedClients`). The
     * command consumed nothing, so retry it on the new primary. The error from `CLIENT UNBLOCK` is deliberate, and
     * is not parsed as this.
     */
    QUORATE_CLUSTER_REDIRECT_UNBLOCKED = 9,
    /**
     * `REDIRECT`: a replica names its primary. Valkey 8 sends it outside cluster mode, to connections that sent
     * `CLIENT CAPA redirect`.
     */
    QUORATE_CLUSTER_REDIRECT_REDIRECT = 10,
} quorate_cluster_redirect_kind;

/**
 * The kind of a router's output, which selects the member of its union `as`.
 */
typedef enum quorate_cluster_router_output_kind {
    /**
     * An output of a newer core that this header does not list. Ignore it.
     */
    QUORATE_CLUSTER_ROUTER_UNLISTED = 0,
    /**
     * Write these bytes to a node in one piece, and pass each reply to `quorate_cluster_router_reply`. If the
     * connection fails, call `quorate_cluster_router_lost`. Use a dedicated connection if
     * `quorate_cluster_router_is_blocking` returns true for this send. See `as.send`.
     */
    QUORATE_CLUSTER_ROUTER_SEND = 1,
    /**
     * Query one of these nodes with `CLUSTER SLOTS`, `SHARDS` or `NODES`, and pass the slot map to
     * `quorate_cluster_router_topology`. If none replies, call `quorate_cluster_router_topology_failed`. See
     * `as.refresh`.
     */
    QUORATE_CLUSTER_ROUTER_REFRESH = 2,
    /**
     * A request has completed. See `as.done`.
     */
    QUORATE_CLUSTER_ROUTER_DONE = 3,
    /**
     * The slot map changed. See `as.changed`.
     */
    QUORATE_CLUSTER_ROUTER_CHANGED = 4,
    /**
     * A node's address now refers to a different server, as can happen with a DNS name or a proxy. Only a new
     * connection reaches that server. Use new connections for later sends to the node, and close the old ones once
     * all their sends are answered. Only `as.send.node` is set.
     */
    QUORATE_CLUSTER_ROUTER_RECONNECT = 5,
    /**
     * A send was abandoned, and its connection is no longer usable. Close the connection, and call
     * `quorate_cluster_router_lost` for every send in flight on it. Only `as.send.id` is set.
     */
    QUORATE_CLUSTER_ROUTER_CLOSE = 6,
} quorate_cluster_router_output_kind;

/**
 * A node's decision to serve, redirect or reject a command.
 */
typedef enum quorate_cluster_decision {
    /**
     * A decision of a newer core that this header does not list.
     */
    QUORATE_CLUSTER_DECISION_UNLISTED = 0,
    /**
     * The node serves the command.
     */
    QUORATE_CLUSTER_DECISION_SERVE = 1,
    /**
     * `MOVED`: another node owns the slot. Redirect to `owner_address`.
     */
    QUORATE_CLUSTER_DECISION_MOVED = 2,
    /**
     * `ASK`: the slot is migrating, and this node has none of the keys. Redirect to `migrating_to`.
     */
    QUORATE_CLUSTER_DECISION_ASK = 3,
    /**
     * `TRYAGAIN`: the slot is being migrated, and this node lacks some of the keys.
     */
    QUORATE_CLUSTER_DECISION_TRY_AGAIN = 4,
    /**
     * `CROSSSLOT`: the keys hash to different slots.
     */
    QUORATE_CLUSTER_DECISION_CROSS_SLOT = 5,
    /**
     * `CLUSTERDOWN`: the slot is unassigned.
     */
    QUORATE_CLUSTER_DECISION_SLOT_UNSERVED = 6,
    /**
     * `CLUSTERDOWN`: the cluster is down.
     */
    QUORATE_CLUSTER_DECISION_CLUSTER_DOWN = 7,
    /**
     * `CLUSTERDOWN`: the cluster is down and only accepts reads.
     */
    QUORATE_CLUSTER_DECISION_CLUSTER_DOWN_READ_ONLY = 8,
} quorate_cluster_decision;

/**
 * The change that a `MOVED` redirect made to a slot map.
 */
typedef enum quorate_cluster_moved {
    /**
     * No change: the slot number is invalid, or the map is full.
     */
    QUORATE_CLUSTER_MOVED_IGNORED = 0,
    /**
     * No change: the map already had this owner.
     */
    QUORATE_CLUSTER_MOVED_KNOWN = 1,
    /**
     * A failover: a replica of the slot's shard swapped roles with the primary, and now serves all of the shard's
     * slots.
     */
    QUORATE_CLUSTER_MOVED_FAILOVER = 2,
    /**
     * A migration: the slot now belongs to another known shard.
     */
    QUORATE_CLUSTER_MOVED_MIGRATED = 3,
    /**
     * The slot now belongs to a former replica of another shard, which becomes the primary of a new shard.
     */
    QUORATE_CLUSTER_MOVED_REPLICA_LEFT = 4,
    /**
     * The slot now belongs to a previously unknown node, which becomes the primary of a new shard.
     */
    QUORATE_CLUSTER_MOVED_NEW_NODE = 5,
} quorate_cluster_moved;

/**
 * The kind of an operation's goal.
 */
typedef enum quorate_cluster_goal_kind {
    /**
     * Lists the cluster's problems, and changes nothing.
     */
    QUORATE_CLUSTER_GOAL_CHECK = 0,
    /**
     * Forms a cluster of the seeds, which must be empty. A shard's nodes are on different hosts where possible.
     * Fewer than three primaries need `force`. `count` is the number of replicas per primary.
     */
    QUORATE_CLUSTER_GOAL_CREATE = 1,
    /**
     * Adds an empty node. A new primary gets the cluster's functions, and no slots. `node` is its address. With
     * `primary`, it becomes a replica.
     */
    QUORATE_CLUSTER_GOAL_ADD_NODE = 2,
    /**
     * Resets a node, and makes all nodes forget it. A primary with slots first hands its shard to a replica. It is
     * `node`.
     */
    QUORATE_CLUSTER_GOAL_REMOVE_NODE = 3,
    /**
     * Moves slots, with their keys in all databases. `primary` gets the `count` slots at `slots`.
     */
    QUORATE_CLUSTER_GOAL_MOVE_SLOTS = 4,
    /**
     * Gives a primary slots from all others, until it has a given number. It is `primary`, and the number is
     * `count`.
     */
    QUORATE_CLUSTER_GOAL_RESHARD = 5,
    /**
     * Gives each primary its share of the slots, also one that has none yet. `weights` has `count` elements.
     */
    QUORATE_CLUSTER_GOAL_REBALANCE = 6,
    /**
     * Completes interrupted moves, assigns unowned slots, and returns stray keys to their slots' owners. It then
     * lets each shard fail over, as far as a spare replica or a planned failover can.
     */
    QUORATE_CLUSTER_GOAL_FIX = 7,
    /**
     * Gives a primary's slots and replicas to the other primaries, and then removes it. It is `node`.
     */
    QUORATE_CLUSTER_GOAL_DISSOLVE = 8,
    /**
     * Makes a replica the primary of its shard, without losing a write. If its primary is down, this needs `force`.
     * The replica is `node`.
     */
    QUORATE_CLUSTER_GOAL_FAILOVER = 9,
    /**
     * Makes a replica, or a primary without slots, a replica in another shard. `node` becomes a replica of
     * `primary`.
     */
    QUORATE_CLUSTER_GOAL_REPLICATE = 10,
    /**
     * Gives each primary its share of the memory that the keys take, also one that has no slots yet. `weights` has
     * `count` elements.
     */
    QUORATE_CLUSTER_GOAL_REBALANCE_MEMORY = 11,
} quorate_cluster_goal_kind;

/**
 * A key specification flag, which describes how a command accesses a key. Named as in the reply to `COMMAND`. The
 * values are bits in the `access` of a quorate_cluster_key.
 */
typedef enum quorate_cluster_key_access {
    /**
     * The key is only read (`RO`).
     */
    QUORATE_CLUSTER_KEY_READ_ONLY = 1,
    /**
     * The key is read and written (`RW`).
     */
    QUORATE_CLUSTER_KEY_READ_WRITE = 2,
    /**
     * The key is overwritten, regardless of its value (`OW`).
     */
    QUORATE_CLUSTER_KEY_OVERWRITE = 4,
    /**
     * The key is removed (`RM`).
     */
    QUORATE_CLUSTER_KEY_REMOVE = 8,
    /**
     * The key's value is returned or copied.
     */
    QUORATE_CLUSTER_KEY_ACCESS = 16,
    /**
     * The key's value is updated, and the new value may be returned.
     */
    QUORATE_CLUSTER_KEY_UPDATE = 32,
    /**
     * Data is added to the key's value, regardless of its contents.
     */
    QUORATE_CLUSTER_KEY_INSERT = 64,
    /**
     * Data is deleted from the key's value.
     */
    QUORATE_CLUSTER_KEY_DELETE = 128,
    /**
     * The argument is not a key but is hashed like one, such as a sharded pub/sub channel.
     */
    QUORATE_CLUSTER_KEY_NOT_KEY = 256,
    /**
     * The key specification may not find all keys.
     */
    QUORATE_CLUSTER_KEY_INCOMPLETE = 512,
    /**
     * The kind of access depends on other arguments.
     */
    QUORATE_CLUSTER_KEY_VARIABLE_FLAGS = 1024,
} quorate_cluster_key_access;

/**
 * The policy for choosing which node of a shard serves a read. Reads from replicas may return stale data, and each
 * connection to a replica must send `READONLY` once.
 */
typedef enum quorate_cluster_read_policy {
    /**
     * Read from the primary. A replica is only used if the shard has no primary with a known address.
     */
    QUORATE_CLUSTER_READ_PRIMARY = 0,
    /**
     * Read from the replicas in turn, or from the primary if there are none.
     */
    QUORATE_CLUSTER_READ_ROUND_ROBIN_REPLICAS = 1,
    /**
     * Read from the primary and the replicas in turn.
     */
    QUORATE_CLUSTER_READ_ROUND_ROBIN = 2,
    /**
     * Read from a random replica, or from the primary if there are none.
     */
    QUORATE_CLUSTER_READ_RANDOM_REPLICA = 3,
    /**
     * Read from a random node, primary or replica.
     */
    QUORATE_CLUSTER_READ_RANDOM = 4,
    /**
     * Read from the node with the lowest measured latency. Unmeasured nodes come first, so that they get measured.
     */
    QUORATE_CLUSTER_READ_LOWEST_LATENCY = 5,
    /**
     * Read from the replicas in the availability zone `zone` in turn. Fall back to the other replicas, then to the
     * primary.
     */
    QUORATE_CLUSTER_READ_ZONE = 6,
    /**
     * Read from the replicas in the availability zone `zone` in turn. Fall back to the primary if it is in the zone,
     * then to the other replicas, then to the primary.
     */
    QUORATE_CLUSTER_READ_ZONE_WITH_PRIMARY = 7,
} quorate_cluster_read_policy;

/**
 * The server whose rules a node follows where Redis and Valkey differ.
 */
typedef enum quorate_cluster_profile {
    /**
     * Redis 7.0.15. Failure reports from masters without slots count towards the quorum, although those masters do
     * not count in the cluster size (redis#5376, #7962, #10024).
     */
    QUORATE_CLUSTER_REDIS = 0,
    /**
     * Valkey 9.1. Only failure reports from masters with slots count (valkey#634), and a master checks the quorum as
     * soon as it suspects a node. A replica whose election was overtaken by another starts a new one at once
     * (valkey#1009). Election delays shrink with the node timeout, failed shards hold their elections in turn, and a
     * replica that is certain to rank first does not wait.
     */
    QUORATE_CLUSTER_VALKEY = 1,
} quorate_cluster_profile;

/**
 * The owner of a slot, from one node's point of view.
 */
typedef enum quorate_cluster_owner {
    /**
     * The slot is unassigned.
     */
    QUORATE_CLUSTER_OWNER_NOBODY = 0,
    /**
     * This node owns the slot.
     */
    QUORATE_CLUSTER_OWNER_ME = 1,
    /**
     * This node is a replica, and its primary owns the slot.
     */
    QUORATE_CLUSTER_OWNER_MY_PRIMARY = 2,
    /**
     * Another node owns the slot.
     */
    QUORATE_CLUSTER_OWNER_OTHER = 3,
} quorate_cluster_owner;

/**
 * A map from hash slots to nodes, as one node reported it or merged from several. Create one with
 * quorate_cluster_map_from_slots, quorate_cluster_map_from_shards or quorate_cluster_map_from_nodes. A lookup is one
 * array access.
 *
 *     quorate_cluster_address asked = {"10.0.0.1", 6379};
 *     quorate_cluster_map *map;
 *     const quorate_cluster_map_node *node;
 *     quorate_cluster_map_from_slots(reply, len, asked, &map, NULL, 0);       // the reply to CLUSTER SLOTS
 *     node = quorate_cluster_map_node_for_key(map, key, key_len);
 *     if (node != NULL) connect_to(node->address.host, node->address.port);
 *
 * A map's views are valid until quorate_cluster_map_apply_moved is called on it, or it is freed.
 */
typedef struct quorate_cluster_map quorate_cluster_map;

/**
 * A Redis Cluster node: failure detection, elections, epochs and slot ownership. It interoperates with real servers
 * over the cluster bus. It executes only `CLUSTER` commands, and moves no keys.
 *
 * It does no IO. Each `now` is Unix time in milliseconds, and randomness comes from a seed. Pass in each input, then
 * carry out the outputs in order. Outputs that depend on a durable change, such as a vote, are held back until
 * quorate_cluster_node_persisted.
 *
 *     quorate_cluster_node_config_init(&config, id, 7000, seed);
 *     quorate_cluster_node_new(&config, now, &node, NULL, 0);                   // 1. create it
 *     quorate_cluster_node_tick(node, now);                                     // 2. pass inputs; tick every 100 ms
 *     while (quorate_cluster_node_poll(node, &output) == QUORATE_OK) {          // 3. handle outputs
 *         if (output.kind == QUORATE_CLUSTER_NODE_SEND) write_to(output.as.send.link, &output.as.send.wire);
 *     }
 *
 * A link is the ID of a bus connection, and is never reused. Late input for a link that the node has closed returns
 * QUORATE_ERR_UNKNOWN_LINK, which is harmless. A rejected input changes nothing, except for undecodable bus messages.
 * After a crash, call quorate_cluster_node_restore instead of restoring a saved state.
 */
typedef struct quorate_cluster_node quorate_cluster_node;

/**
 * A state machine that brings a Redis Cluster to a goal while clients use it.
 *
 * It never deletes or hides an acknowledged key, unless it is forced. It stops before a move that could cause a
 * failover or an eviction, unless that is allowed. It waits through failovers and restarts. It cannot be saved: a
 * new operation with the same goal finishes the work of one that has crashed.
 *
 * After each input, carry out the outputs of quorate_cluster_operation_poll in order.
 */
typedef struct quorate_cluster_operation quorate_cluster_operation;

/**
 * The routing plan of a command: its destinations, and the arguments for each. Its parts are valid until it is
 * freed.
 *
 *     quorate_cluster_plan_new(args, count, map, NULL, &plan, NULL, 0);             // MGET of three keys
 *     quorate_cluster_plan_parts(plan, &parts, &part_count);
 *     for (i = 0; i < part_count; i++) write_to(&parts[i].node, &parts[i].wire);
 *     quorate_cluster_plan_merge(plan, replies, part_count, &reply, NULL, 0);       // one reply, in key order
 */
typedef struct quorate_cluster_plan quorate_cluster_plan;

/**
 * Chooses nodes for reads according to a policy. It is deterministic: the same seed and calls give the same choices.
 */
typedef struct quorate_cluster_read_router quorate_cluster_read_router;

/**
 * A Redis Cluster client without IO. It routes commands, follows redirects, retries and refreshes the slot map. By
 * default it never resends a write that may have been executed.
 *
 * Submit commands, carry out the outputs in order, and report the results. Call quorate_cluster_router_tick at the
 * time from quorate_cluster_router_next_tick. Times are in milliseconds of a monotonic clock.
 *
 *     quorate_cluster_address seed = {"10.0.0.1", 6379};
 *     quorate_cluster_router_config_init(&config, &seed, 1);
 *     quorate_cluster_router_new(&config, &router, NULL, 0);
 *     quorate_cluster_router_submit(router, args, count, now, &request);         // 1. submit a command
 *     while (quorate_cluster_router_poll(router, &output) == QUORATE_OK) {       // 2. handle outputs
 *         switch (output.kind) {
 *         case QUORATE_CLUSTER_ROUTER_SEND:                                      // 3. report the results with
 *             write_to(&output.as.send.node, &output.as.send.wire);              //    quorate_cluster_router_reply
 *             break;
 *         case QUORATE_CLUSTER_ROUTER_REFRESH:
 *             ask_for_map(output.as.refresh.nodes, output.as.refresh.count);     //    quorate_cluster_router_topology
 *             break;
 *         case QUORATE_CLUSTER_ROUTER_DONE:
 *             complete(output.as.done.request, &output.as.done.reply);
 *             break;
 *         default:
 *             break;
 *         }
 *     }
 *
 * A rejected input changes nothing. Inputs are copied.
 */
typedef struct quorate_cluster_router quorate_cluster_router;

/**
 * Keeps each sharded pub/sub subscription on the node that serves its channel's slot. It does no IO: pass in each
 * input, then carry out the outputs in order.
 */
typedef struct quorate_cluster_subscriptions quorate_cluster_subscriptions;

/**
 * A cluster node's host and client port.
 */
typedef struct quorate_cluster_address {
    /**
     * The IP address or host name, NUL-terminated and without brackets. In a result, NULL means that there is no
     * address.
     */
    const char *host;
    /**
     * The TCP port.
     */
    uint16_t port;
} quorate_cluster_address;

/**
 * The position of a key among a command's arguments, and how the key is accessed.
 */
typedef struct quorate_cluster_key {
    /**
     * The argument index. The command name is 0.
     */
    uint32_t index;
    /**
     * How the key is accessed, as a bit set of quorate_cluster_key_access.
     */
    uint32_t access;
} quorate_cluster_key;

/**
 * A command's metadata, as reported by `COMMAND`.
 */
typedef struct quorate_cluster_command {
    /**
     * The command name in lowercase. A subcommand follows a `|`, as in `config|get`. The bytes are static.
     */
    struct quorate_bytes name;
    /**
     * The number of arguments, including the command name. A negative arity `-n` means at least `n`.
     */
    int32_t arity;
    /**
     * The nodes that the command is sent to.
     */
    enum quorate_cluster_request_policy request_policy;
    /**
     * The rule for combining replies from several nodes.
     */
    enum quorate_cluster_response_policy response_policy;
    /**
     * Whether the command only reads, so that a replica may serve it.
     */
    bool readonly;
} quorate_cluster_command;

/**
 * A cluster node, as described by `CLUSTER SLOTS`, `SHARDS` or `NODES`. `CLUSTER NODES` fills in the most fields.
 * Strings are NUL-terminated.
 */
typedef struct quorate_cluster_map_node {
    /**
     * The node ID, 40 hex digits. Empty if the reply had none, as from servers before 4.0.
     */
    const char *id;
    /**
     * The address that clients connect to. Its `host` is NULL if the server does not know it (`?`, `noaddr`).
     */
    struct quorate_cluster_address address;
    /**
     * The IP address, if the reply lists it separately from the address. Otherwise NULL.
     */
    const char *ip;
    /**
     * The host name, if the reply lists it separately from the address. Otherwise NULL.
     */
    const char *hostname;
    /**
     * The availability zone, if the server reports one. Otherwise NULL.
     */
    const char *zone;
    /**
     * The config epoch; for a replica, that of its primary. Only `CLUSTER NODES` reports it. Otherwise 0.
     */
    uint64_t config_epoch;
    /**
     * The replication offset in bytes. Only `CLUSTER SHARDS` reports it. Otherwise 0.
     */
    uint64_t replication_offset;
    /**
     * The node's role: primary or replica.
     */
    enum quorate_cluster_role role;
    /**
     * The node's health, as seen by the queried node.
     */
    enum quorate_cluster_health health;
    /**
     * The TLS client port, if the reply also lists a plaintext port. Otherwise 0.
     */
    uint16_t tls_port;
    /**
     * The cluster bus port, if the reply lists it. Otherwise 0.
     */
    uint16_t bus_port;
    /**
     * Whether this is the queried node. Only `CLUSTER NODES` reports it.
     */
    bool myself;
    /**
     * Whether the queried node's bus link to this node is disconnected. Only `CLUSTER NODES` reports it.
     */
    bool unlinked;
} quorate_cluster_map_node;

/**
 * A primary and its replicas.
 */
typedef struct quorate_cluster_shard {
    /**
     * The primary, which serves the shard's slots, or NULL if none is known.
     */
    const struct quorate_cluster_map_node *primary;
    /**
     * The shard's replicas.
     */
    const struct quorate_cluster_map_node *const *replicas;
    /**
     * The number of elements in `replicas`.
     */
    size_t replica_count;
} quorate_cluster_shard;

/**
 * A range of consecutive slots that belong to one shard, or are unassigned.
 */
typedef struct quorate_cluster_range {
    /**
     * The owning shard, or NULL if the slots are unassigned.
     */
    const struct quorate_cluster_shard *shard;
    /**
     * The first slot of the range.
     */
    uint16_t first;
    /**
     * The last slot of the range, inclusive.
     */
    uint16_t last;
} quorate_cluster_range;

/**
 * A slot that the queried node is migrating or importing.
 */
typedef struct quorate_cluster_open_slot {
    /**
     * The ID of the other node: the target when migrating, the source when importing. NUL-terminated.
     */
    const char *peer;
    /**
     * Whether the queried node is migrating or importing the slot.
     */
    enum quorate_cluster_way way;
    /**
     * The hash slot, from 0 to 16383.
     */
    uint16_t slot;
} quorate_cluster_open_slot;

/**
 * A summary of which slots are assigned and served.
 */
typedef struct quorate_cluster_coverage {
    /**
     * The ranges of unassigned slots.
     */
    const struct quorate_cluster_range *missing;
    /**
     * The number of elements in `missing`; 0 if every slot is assigned.
     */
    size_t missing_count;
    /**
     * The number of slots that are assigned to a shard.
     */
    uint16_t assigned;
    /**
     * The number of assigned slots whose primary has failed or is unknown.
     */
    uint16_t unserved;
} quorate_cluster_coverage;

/**
 * Settings of a cluster node. Call quorate_cluster_node_config_init first, then change individual fields. Names
 * follow `redis.conf`, without the prefix `cluster-`. Strings are NUL-terminated, and must not be NULL. For flags, 0
 * is false and any other value is true.
 */
typedef struct quorate_cluster_node_config {
    /**
     * The node ID: 40 digits or lowercase letters, which the caller generates at random. Ignored when the node is
     * restored from its `nodes.conf`.
     */
    const char *id;
    /**
     * `announce-ip`: the IP address at which other nodes reach this one. Default empty: they use the source address
     * of its connections, and it learns its own address from theirs.
     */
    const char *announce_ip;
    /**
     * `announce-hostname`: the hostname that the node announces. Default empty: none.
     */
    const char *hostname;
    /**
     * The seed of the random number generator.
     */
    uint64_t seed;
    /**
     * `node-timeout`: the milliseconds of silence after which a node is suspected (PFAIL). Default 15,000; at least
     * 1.
     */
    uint64_t node_timeout;
    /**
     * `replica-validity-factor`: the number of node timeouts for which a replica may be disconnected from its master
     * and still fail over. 0 means no limit. Default 10.
     */
    uint32_t replica_validity_factor;
    /**
     * `repl-ping-replica-period`: the seconds between a master's pings to its replicas. Default 10.
     */
    uint32_t repl_ping_period_s;
    /**
     * `migration-barrier`: the number of replicas that a master must keep for another one to migrate away. Default
     * 1.
     */
    uint32_t migration_barrier;
    /**
     * The maximum size of a received message, in bytes. Default 64 MiB.
     */
    uint32_t max_message;
    /**
     * The server whose rules apply where Redis and Valkey differ. Default `QUORATE_CLUSTER_REDIS`. The value is a
     * quorate_cluster_profile.
     */
    uint32_t profile;
    /**
     * The client port.
     */
    uint16_t port;
    /**
     * The secondary client port: the TLS port if the bus is plaintext. Default 0: none.
     */
    uint16_t other_port;
    /**
     * The cluster bus port. Default: the client port plus 10,000.
     */
    uint16_t bus_port;
    /**
     * The maximum number of known nodes; further ones are ignored. Default 4,096; from 1 to 65,534.
     */
    uint16_t max_nodes;
    /**
     * `allow-replica-migration`: whether a replica moves to an orphaned master, and a master that loses its last
     * slot becomes a replica. Default true.
     */
    uint8_t allow_replica_migration;
    /**
     * `replica-no-failover`: whether the replica fails over only on `CLUSTER FAILOVER`. Default false.
     */
    uint8_t replica_no_failover;
    /**
     * `require-full-coverage`: whether the whole cluster is down while any slot is not served. Default true.
     */
    uint8_t require_full_coverage;
    /**
     * Whether to emit `QUORATE_CLUSTER_NODE_TRACE` events. Default false.
     */
    uint8_t trace;
} quorate_cluster_node_config;

/**
 * A request to connect to another node's cluster bus.
 */
typedef struct quorate_cluster_node_connect {
    /**
     * The ID of the new connection.
     */
    uint64_t link;
    /**
     * The IP address and the cluster bus port to connect to.
     */
    struct quorate_cluster_address address;
} quorate_cluster_node_connect;

/**
 * A cluster bus message to send.
 */
typedef struct quorate_cluster_node_send {
    /**
     * The ID of the connection to send on.
     */
    uint64_t link;
    /**
     * The encoded message, ready to write.
     */
    struct quorate_bytes wire;
} quorate_cluster_node_send;

/**
 * A request to replace the node's `nodes.conf`.
 */
typedef struct quorate_cluster_node_persist {
    /**
     * The ID with which to confirm the write.
     */
    uint64_t ticket;
    /**
     * The whole file, in the format of `nodes.conf`. NUL-terminated.
     */
    const char *text;
    /**
     * Whether the file must be synced to disk. If so, the node emits nothing more until
     * `quorate_cluster_node_persisted` is called. Otherwise no confirmation is needed.
     */
    bool fsync;
} quorate_cluster_node_persist;

/**
 * The master that a node must start replicating.
 */
typedef struct quorate_cluster_node_primary {
    /**
     * The master's node ID, NUL-terminated.
     */
    const char *id;
    /**
     * The master's IP address and client port.
     */
    struct quorate_cluster_address address;
} quorate_cluster_node_primary;

/**
 * Slots that a node has lost to other nodes, and whose keys it must delete.
 */
typedef struct quorate_cluster_slots {
    /**
     * The lost slots that hold keys, in ascending order.
     */
    const uint16_t *slots;
    /**
     * The number of elements in `slots`.
     */
    size_t count;
} quorate_cluster_slots;

/**
 * A pub/sub message from another node, to deliver to local subscribers.
 */
typedef struct quorate_cluster_node_published {
    /**
     * The channel name.
     */
    struct quorate_bytes channel;
    /**
     * The published payload.
     */
    struct quorate_bytes message;
    /**
     * Whether the message was published with `SPUBLISH`.
     */
    bool sharded;
} quorate_cluster_node_published;

/**
 * A message from another node, to deliver to a Redis module.
 */
typedef struct quorate_cluster_node_module_message {
    /**
     * The sender's node ID. NUL-terminated.
     */
    const char *from;
    /**
     * The module ID.
     */
    uint64_t module;
    /**
     * The payload, defined by the module.
     */
    struct quorate_bytes payload;
    /**
     * The message type, defined by the module.
     */
    uint8_t kind;
} quorate_cluster_node_module_message;

/**
 * A diagnostic that explains a decision of a cluster node. Emitted only if the setting `trace` is on.
 */
typedef struct quorate_cluster_node_trace {
    /**
     * The type of the diagnostic in snake case, such as "vote_refused". NUL-terminated.
     */
    const char *kind;
    /**
     * The diagnostic's fields, as a NUL-terminated JSON object on one line.
     */
    const char *json;
} quorate_cluster_node_trace;

/**
 * The payload of a cluster node's output. The output's `kind` selects the member.
 */
typedef union quorate_cluster_node_output_as {
    /**
     * The payload of QUORATE_CLUSTER_NODE_CONNECT.
     */
    struct quorate_cluster_node_connect connect;
    /**
     * For QUORATE_CLUSTER_NODE_CLOSE: the ID of the connection to close.
     */
    uint64_t close;
    /**
     * The payload of QUORATE_CLUSTER_NODE_SEND.
     */
    struct quorate_cluster_node_send send;
    /**
     * The payload of QUORATE_CLUSTER_NODE_PERSIST.
     */
    struct quorate_cluster_node_persist persist;
    /**
     * The payload of QUORATE_CLUSTER_NODE_BECOME_REPLICA_OF.
     */
    struct quorate_cluster_node_primary primary;
    /**
     * For QUORATE_CLUSTER_NODE_STATE_CHANGED: the new cluster state.
     */
    enum quorate_cluster_state state;
    /**
     * The payload of QUORATE_CLUSTER_NODE_SLOTS_LOST.
     */
    struct quorate_cluster_slots slots_lost;
    /**
     * For QUORATE_CLUSTER_NODE_PAUSE_WRITES: the time at which the pause ends at the latest, in milliseconds of Unix
     * time.
     */
    uint64_t pause_until;
    /**
     * The payload of QUORATE_CLUSTER_NODE_PUBLISHED.
     */
    struct quorate_cluster_node_published published;
    /**
     * The payload of QUORATE_CLUSTER_NODE_MODULE_MESSAGE.
     */
    struct quorate_cluster_node_module_message module_message;
    /**
     * The payload of QUORATE_CLUSTER_NODE_TRACE.
     */
    struct quorate_cluster_node_trace trace;
} quorate_cluster_node_output_as;

/**
 * An action that the driver must carry out for a cluster node, or a notification. Its views are valid until the next
 * poll, or until the node is freed.
 */
typedef struct quorate_cluster_node_output {
    /**
     * The kind of output, which selects the member of `as`.
     */
    enum quorate_cluster_node_output_kind kind;
    /**
     * The payload for this `kind`.
     */
    union quorate_cluster_node_output_as as;
} quorate_cluster_node_output;

/**
 * A cluster node's own role, epochs and state. For its view of other nodes, use quorate_cluster_node_map or
 * `CLUSTER NODES`.
 */
typedef struct quorate_cluster_status {
    /**
     * The node ID, NUL-terminated.
     */
    const char *id;
    /**
     * The NUL-terminated ID of this node's master, or NULL if it is a master or does not know its master.
     */
    const char *master;
    /**
     * The cluster's current epoch, as far as this node knows.
     */
    uint64_t current_epoch;
    /**
     * This node's own config epoch.
     */
    uint64_t config_epoch;
    /**
     * The epoch in which this node last voted.
     */
    uint64_t last_vote_epoch;
    /**
     * The number of masters with slots, as last counted (`cluster_size`).
     */
    uint32_t size;
    /**
     * The cluster state as this node sees it (`cluster_state`).
     */
    enum quorate_cluster_state state;
    /**
     * Whether this node is a master.
     */
    bool is_master;
} quorate_cluster_status;

/**
 * The settings of a cluster operation. Start with quorate_cluster_operation_config_init.
 */
typedef struct quorate_cluster_operation_config {
    /**
     * The nodes through which the others are found. For a new cluster, all its nodes.
     */
    const struct quorate_cluster_address *seeds;
    /**
     * The number of elements in `seeds`.
     */
    size_t seed_count;
    /**
     * The user on all nodes, if it is not the default user. NULL or NUL-terminated.
     */
    const char *username;
    /**
     * The password on all nodes. NULL or NUL-terminated.
     */
    const char *password;
    /**
     * The longest wait without progress, in milliseconds. Default 120,000.
     */
    uint64_t timeout_ms;
    /**
     * The most keys in one `MIGRATE`, from 1 to 10,000. A node with large keys sends fewer. Default 250.
     */
    uint32_t keys_per_migrate;
    /**
     * Whether to report the changes without making them. Default false.
     */
    uint8_t dry_run;
    /**
     * Whether to give up the keys and writes of primaries that are down, to reverse a move that cannot finish, and
     * to create a cluster of fewer than three primaries. Default false.
     */
    uint8_t force;
    /**
     * Whether to use atomic slot migration where it is known to be sound. Default true.
     */
    uint8_t atomic;
    /**
     * Whether to move a key that may block its nodes until they are failed over, that may exceed its receiver's
     * limits, or that cannot be measured. Default false.
     */
    uint8_t allow_large_keys;
    /**
     * Whether a move may make its nodes evict keys, after a warning. Default false.
     */
    uint8_t allow_eviction;
    /**
     * Whether a change may leave slots unable to fail over, for lack of a usable replica or of a third primary. A
     * fix then changes no roles. Default false.
     */
    uint8_t allow_less_redundancy;
    /**
     * Whether to go on although a server's release has a fault that can lose data. Atomic migration is then also
     * used where only a coincidence can cause such a fault. Default false.
     */
    uint8_t allow_server_faults;
} quorate_cluster_operation_config;

/**
 * The weight of one primary in a rebalance.
 */
typedef struct quorate_cluster_weight {
    /**
     * The primary's node ID, NUL-terminated.
     */
    const char *id;
    /**
     * The relative share of slots. An unlisted primary has weight 1. A primary with weight 0 gives up all its slots.
     */
    float weight;
} quorate_cluster_weight;

/**
 * The state into which an operation brings a cluster.
 *
 * A node is named by its ID or as `host:port`. Where a primary is expected, a replica stands for its primary, so a
 * goal stays valid after a failover. The fields that its kind does not use must be zero.
 */
typedef struct quorate_cluster_goal {
    /**
     * A quorate_cluster_goal_kind.
     */
    uint32_t kind;
    /**
     * The node to add, remove, promote or move, NUL-terminated.
     */
    const char *node;
    /**
     * The primary that gets the slots or the replica, NUL-terminated.
     */
    const char *primary;
    /**
     * The slots to move.
     */
    const uint16_t *slots;
    /**
     * The weights of primaries.
     */
    const struct quorate_cluster_weight *weights;
    /**
     * The number of replicas, slots or weights.
     */
    size_t count;
} quorate_cluster_goal;

/**
 * An output of an operation. Its views are valid until the next poll, or until the operation is freed.
 */
typedef struct quorate_cluster_operation_output {
    /**
     * The kind of output, which selects the fields that apply.
     */
    enum quorate_cluster_operation_kind kind;
    /**
     * The error, or QUORATE_OK.
     */
    enum quorate_status status;
    /**
     * The ID of the connection.
     */
    uint64_t link;
    /**
     * The node concerned. Its port is 0 if there is none.
     */
    struct quorate_cluster_address node;
    /**
     * The encoded commands.
     */
    struct quorate_bytes wire;
    /**
     * A NUL-terminated text, which depends on the kind.
     */
    const char *text;
    /**
     * A line for each problem that needs an operator, NUL-terminated.
     */
    const char *problems;
    /**
     * The slots that have moved, or are left open.
     */
    const uint16_t *slots;
    /**
     * The number of elements in `slots`.
     */
    size_t slot_count;
    /**
     * The number of slots that have moved.
     */
    uint16_t done;
    /**
     * The number of slots to move.
     */
    uint16_t total;
    /**
     * A line for each fact that needs no action, NUL-terminated.
     */
    const char *notes;
} quorate_cluster_operation_output;

/**
 * The part of a command that is sent to one node.
 */
typedef struct quorate_cluster_part {
    /**
     * The address of the node to send to.
     */
    struct quorate_cluster_address node;
    /**
     * This part as a RESP-encoded command. The next part's bytes follow it directly in memory.
     */
    struct quorate_bytes wire;
    /**
     * This part's arguments in order, as indices into the original command. The first is the command name.
     */
    const uint32_t *arguments;
    /**
     * The number of elements in `arguments`.
     */
    size_t argument_count;
    /**
     * This part's keys, as indices into the original command's list of keys.
     */
    const uint32_t *keys;
    /**
     * The number of elements in `keys`.
     */
    size_t key_count;
    /**
     * The hash slot of this part's keys, or -1 if it has none.
     */
    int32_t slot;
} quorate_cluster_part;

/**
 * An action that the caller must carry out for sharded subscriptions, or a notification. Its views are valid until the
 * next poll, or until the subscriptions are freed.
 */
typedef struct quorate_cluster_subscription_output {
    /**
     * The kind of output, which selects the fields that apply.
     */
    enum quorate_cluster_subscription_kind kind;
    /**
     * The address of the node to send `wire` to.
     */
    struct quorate_cluster_address node;
    /**
     * The names of the channels that the output concerns.
     */
    const struct quorate_bytes *channels;
    /**
     * The number of elements in `channels`.
     */
    size_t count;
    /**
     * The RESP-encoded `SSUBSCRIBE` or `SUNSUBSCRIBE` command to send.
     */
    struct quorate_bytes wire;
    /**
     * The payload of a message.
     */
    struct quorate_bytes payload;
} quorate_cluster_subscription_output;

/**
 * An error reply that affects routing: a redirect, or a refusal that depends on the state of the node or cluster.
 */
typedef struct quorate_cluster_redirect {
    /**
     * The kind of error, which selects the fields that apply.
     */
    enum quorate_cluster_redirect_kind kind;
    /**
     * For `MOVED` and `ASK`, the hash slot; otherwise 0.
     */
    uint16_t slot;
    /**
     * For `MOVED`, `ASK` and `REDIRECT`, the port of the node to use; otherwise 0.
     */
    uint16_t port;
    /**
     * For `MOVED`, `ASK` and `REDIRECT`, the NUL-terminated host of the node to use; otherwise "".
     */
    char host[QUORATE_CLUSTER_HOST_SIZE];
} quorate_cluster_redirect;

/**
 * The settings of a `quorate_cluster_router`. The reply timeout is set separately, with
 * `quorate_cluster_router_set_answer_timeout`. Call quorate_cluster_router_config_init first, then change individual
 * fields.
 */
typedef struct quorate_cluster_router_config {
    /**
     * The nodes from which to fetch the first slot map. At least one is required.
     */
    const struct quorate_cluster_address *seeds;
    /**
     * The number of elements in `seeds`.
     */
    size_t seed_count;
    /**
     * The NUL-terminated availability zone, if `reads` is a zone policy. Default NULL.
     */
    const char *zone;
    /**
     * The delay before the first retry, in milliseconds. It doubles with each retry, and jitter shortens it by up to
     * half. Default 8.
     */
    uint64_t backoff_ms;
    /**
     * The maximum delay between retries, in milliseconds. Default 512.
     */
    uint64_t max_backoff_ms;
    /**
     * The minimum interval between refreshes of the slot map, in milliseconds. It does not apply until there is a
     * map. Default 1,000.
     */
    uint64_t refresh_every_ms;
    /**
     * The time for which an unreachable node is avoided if another node can serve the command, in milliseconds.
     * Default 15,000.
     */
    uint64_t avoid_for_ms;
    /**
     * The seed for random choices, such as retry jitter. Default 0.
     */
    uint64_t seed;
    /**
     * The policy for choosing the node that serves a read. Default `QUORATE_CLUSTER_READ_PRIMARY`. The value is a
     * quorate_cluster_read_policy.
     */
    uint32_t reads;
    /**
     * The maximum number of redirects to follow for a command. Default 16, as in redis-py, node-redis and ioredis.
     * From the fourth on, a `MOVED` waits like a retry, so the default outlasts a circle of two seconds.
     */
    uint32_t max_redirects;
    /**
     * The maximum number of retries of a command, not counting redirects. Default 100, which lasts about 36 seconds:
     * a failover takes at least 15 (`cluster-node-timeout`).
     */
    uint32_t max_retries;
    /**
     * Whether to resend a write whose connection was lost after it was sent, although it may already have been
     * executed. Any non-zero value is true. Default 0: the request fails with QUORATE_ERR_UNKNOWN_OUTCOME.
     */
    uint8_t retry_writes;
} quorate_cluster_router_config;

/**
 * Commands to write to a node. Use a dedicated connection if quorate_cluster_router_is_blocking returns true for
 * `id`.
 */
typedef struct quorate_cluster_send {
    /**
     * The send ID, to pass back with each reply or with the loss of the connection.
     */
    uint64_t id;
    /**
     * The address of the node to send to.
     */
    struct quorate_cluster_address node;
    /**
     * The RESP-encoded commands.
     */
    struct quorate_bytes wire;
    /**
     * The number of replies to expect.
     */
    uint32_t replies;
    /**
     * Whether the connection must have sent `READONLY`, because the node is a replica.
     */
    bool readonly;
} quorate_cluster_send;

/**
 * A request to fetch the slot map.
 */
typedef struct quorate_cluster_refresh {
    /**
     * The nodes to try, in order of preference.
     */
    const struct quorate_cluster_address *nodes;
    /**
     * The number of elements in `nodes`.
     */
    size_t count;
} quorate_cluster_refresh;

/**
 * The result of a completed request.
 */
typedef struct quorate_cluster_done {
    /**
     * The request ID that was returned when the command was submitted.
     */
    uint64_t request;
    /**
     * The reply, which may be a server error. If `status` is an error, this is the error reply or unexpected reply
     * that caused it, or a RESP null if there is none.
     */
    struct quorate_resp_reply reply;
    /**
     * The NUL-terminated reason why the request failed, or NULL if there is a reply.
     */
    const char *message;
    /**
     * QUORATE_OK if there is a reply. QUORATE_ERR_UNKNOWN_OUTCOME if the connection was lost after a write was sent,
     * which may have been executed. QUORATE_ERR_TIMED_OUT if the deadline passed and the request had no effect.
     * Otherwise QUORATE_ERR_TOO_MANY_REDIRECTS, QUORATE_ERR_TOO_MANY_RETRIES, or an error of quorate_cluster_plan_new
     * or quorate_cluster_plan_merge.
     */
    enum quorate_status status;
} quorate_cluster_done;

/**
 * A change of a router's slot map.
 */
typedef struct quorate_cluster_changed {
    /**
     * The changes, as a NUL-terminated JSON array in the format of quorate_cluster_map_diff.
     */
    const char *json;
    /**
     * The number of changes in the array.
     */
    size_t count;
} quorate_cluster_changed;

/**
 * The payload of a router's output. The output's `kind` selects the member.
 */
typedef union quorate_cluster_router_output_as {
    /**
     * The payload of QUORATE_CLUSTER_ROUTER_SEND, QUORATE_CLUSTER_ROUTER_RECONNECT and QUORATE_CLUSTER_ROUTER_CLOSE.
     */
    struct quorate_cluster_send send;
    /**
     * The payload of QUORATE_CLUSTER_ROUTER_REFRESH.
     */
    struct quorate_cluster_refresh refresh;
    /**
     * The payload of QUORATE_CLUSTER_ROUTER_DONE.
     */
    struct quorate_cluster_done done;
    /**
     * The payload of QUORATE_CLUSTER_ROUTER_CHANGED.
     */
    struct quorate_cluster_changed changed;
} quorate_cluster_router_output_as;

/**
 * An action that the caller must carry out for a router, or a notification. Its views are valid until the next poll,
 * or until the router is freed.
 */
typedef struct quorate_cluster_router_output {
    /**
     * The kind of output, which selects the member of `as`.
     */
    enum quorate_cluster_router_output_kind kind;
    /**
     * The payload for this `kind`.
     */
    union quorate_cluster_router_output_as as;
} quorate_cluster_router_output;

/**
 * The properties of a command, its connection and the node that determine whether the node serves the command.
 * Zero-initialize it, then set the fields that apply.
 */
typedef struct quorate_cluster_asked {
    /**
     * The owner of the slot, as a quorate_cluster_owner.
     */
    uint32_t owner;
    /**
     * The owner's address, for QUORATE_CLUSTER_OWNER_MY_PRIMARY and QUORATE_CLUSTER_OWNER_OTHER. Otherwise ignored.
     */
    struct quorate_cluster_address owner_address;
    /**
     * The migration's target, if the node is migrating the slot. Also set on a replica that knows of its primary's
     * migration, as replicas do since Valkey 8. Otherwise its `host` is NULL.
     */
    struct quorate_cluster_address migrating_to;
    /**
     * The number of keys in the command, or in all commands of a transaction.
     */
    uint32_t keys;
    /**
     * The number of distinct keys. 0 means the same as `keys`.
     */
    uint32_t distinct_keys;
    /**
     * The number of keys that the node does not hold. Ignored for sharded pub/sub, because channels are not stored.
     */
    uint32_t missing_keys;
    /**
     * Whether the node is importing the slot.
     */
    bool importing;
    /**
     * Whether the keys hash to more than one slot.
     */
    bool several_slots;
    /**
     * Whether the command writes.
     */
    bool write;
    /**
     * Whether the command is a sharded pub/sub command.
     */
    bool pubsub_shard;
    /**
     * Whether the command is `MIGRATE`, which is allowed on an open slot.
     */
    bool migrate;
    /**
     * Whether `ASKING` directly preceded the command, or the command implies it.
     */
    bool asking;
    /**
     * Whether the connection has sent `READONLY`.
     */
    bool readonly;
    /**
     * Whether the node considers the cluster down.
     */
    bool cluster_down;
    /**
     * The setting `cluster-allow-reads-when-down`. The server's default is no.
     */
    bool allow_reads_when_down;
    /**
     * The setting `cluster-allow-pubsubshard-when-down`. The server's default is yes.
     */
    bool allow_pubsub_when_down;
} quorate_cluster_asked;

/**
 * The keys of one hash slot, as quorate_cluster_group_by_slot returns them.
 */
typedef struct quorate_cluster_group {
    /**
     * The index in `order` at which the group starts.
     */
    size_t first;
    /**
     * The number of keys in the group, at least 1.
     */
    size_t count;
    /**
     * The hash slot, from 0 to 16383.
     */
    uint16_t slot;
} quorate_cluster_group;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Command metadata: key positions and routing policies. ---- */

/**
 * Finds the positions and access flags of a command's keys, like `COMMAND GETKEYSANDFLAGS` but without a server.
 * `args` has `count` arguments, starting with the command's name. Sharded pub/sub channels count as keys.
 *
 * Writes up to `cap` keys to `keys`, in the order in which the server finds them, and their number to `key_count`. If
 * there are more, it writes only `key_count` and returns QUORATE_ERR_BUFFER_TOO_SMALL.
 *
 * Returns QUORATE_ERR_UNKNOWN_COMMAND, QUORATE_ERR_WRONG_ARITY or QUORATE_ERR_INVALID_ARGUMENTS for an unknown or
 * invalid command.
 */
enum quorate_status quorate_cluster_keys_of(const struct quorate_bytes *args,
                                            size_t count,
                                            struct quorate_cluster_key *keys,
                                            size_t cap,
                                            size_t *key_count);

/**
 * Looks up a command in the built-in table, ignoring case, and writes its metadata to `command`. `args` has `count`
 * arguments, starting with the command's name. For a command with subcommands, the second argument selects one.
 *
 * Returns QUORATE_ERR_UNKNOWN_COMMAND if neither Redis 8.8 nor Valkey 9.1 has that command or subcommand.
 */
enum quorate_status quorate_cluster_command_info(const struct quorate_bytes *args,
                                                 size_t count,
                                                 struct quorate_cluster_command *command);

/* ---- Slot maps. ---- */

/**
 * Creates a map with no nodes, in which all slots are unassigned. quorate_cluster_map_apply_moved can fill it. Free
 * it with quorate_cluster_map_free.
 */
struct quorate_cluster_map *quorate_cluster_map_new(void);

/**
 * Returns the primary that serves the hash slot of a key, the `len` bytes at `key`. The result is a view of `map`.
 * Returns NULL if no primary is known for the slot, or if an argument is invalid.
 */
const struct quorate_cluster_map_node *quorate_cluster_map_node_for_key(const struct quorate_cluster_map *map,
                                                                        const uint8_t *key,
                                                                        size_t len);

/**
 * Returns the primary that serves `slot`, as a view of `map`. Returns NULL if no primary is known for the slot, or if
 * an argument is invalid.
 */
const struct quorate_cluster_map_node *quorate_cluster_map_node_for_slot(const struct quorate_cluster_map *map,
                                                                         uint32_t slot);

/**
 * Returns the shard that serves `slot`, as a view of `map`. Returns NULL if the slot is unassigned, or if an argument
 * is invalid.
 */
const struct quorate_cluster_shard *quorate_cluster_map_shard_for_slot(const struct quorate_cluster_map *map,
                                                                       uint32_t slot);

/**
 * Lists all nodes, in the order of the reply. Writes the array, a view of `map`, to `nodes` and its length to `count`.
 */
enum quorate_status quorate_cluster_map_nodes(const struct quorate_cluster_map *map,
                                              const struct quorate_cluster_map_node **nodes,
                                              size_t *count);

/**
 * Lists all shards, including those without slots. Writes the array, a view of `map`, to `shards` and its length to
 * `count`.
 */
enum quorate_status quorate_cluster_map_shards(const struct quorate_cluster_map *map,
                                               const struct quorate_cluster_shard **shards,
                                               size_t *count);

/**
 * Lists the assigned slots in ascending order, in as few ranges as possible. Writes the array, a view of `map`, to
 * `ranges` and its length to `count`.
 */
enum quorate_status quorate_cluster_map_ranges(const struct quorate_cluster_map *map,
                                               const struct quorate_cluster_range **ranges,
                                               size_t *count);

/**
 * Lists the slots that the queried node is migrating or importing. Only `CLUSTER NODES` reports them. Writes the
 * array, a view of `map`, to `slots` and its length to `count`.
 */
enum quorate_status quorate_cluster_map_open_slots(const struct quorate_cluster_map *map,
                                                   const struct quorate_cluster_open_slot **slots,
                                                   size_t *count);

/**
 * Writes a summary of the assigned, unassigned and unserved slots to `coverage`. Its `missing` is a view of `map`.
 */
enum quorate_status quorate_cluster_map_coverage(const struct quorate_cluster_map *map,
                                                 struct quorate_cluster_coverage *coverage);

/**
 * Returns the shard index of each of the QUORATE_CLUSTER_SLOTS slots, as a view of `map`. Each is an index into the
 * array of quorate_cluster_map_shards, or 65,535 for an unassigned slot. Returns NULL if the handle is NULL or
 * invalid.
 */
const uint16_t *quorate_cluster_map_table(const struct quorate_cluster_map *map);

/* ---- The cluster node and its bus messages. ---- */

/**
 * Creates a node that knows no other nodes: a master without slots. `now` is Unix time in milliseconds. Writes the
 * handle to `node`; free it with quorate_cluster_node_free.
 *
 * Returns QUORATE_ERR_INVALID_CONFIG if a setting is out of range. Unless `error` is NULL, the reason is then
 * written to its `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT for a string that is not UTF-8,
 * or an unknown enum value.
 */
enum quorate_status quorate_cluster_node_new(const struct quorate_cluster_node_config *config,
                                             uint64_t now,
                                             struct quorate_cluster_node **node,
                                             char *error,
                                             size_t cap);

/**
 * Restores a node from its `nodes.conf`, the text of the last `QUORATE_CLUSTER_NODE_PERSIST`. The node ID in the
 * file overrides the one in `config`. `text` is NUL-terminated. `now` is Unix time in milliseconds. Writes the
 * handle to `node`; free it with quorate_cluster_node_free.
 *
 * Returns QUORATE_ERR_INVALID_LINE if the file is invalid. Other errors and `error` are as in
 * quorate_cluster_node_new.
 */
enum quorate_status quorate_cluster_node_restore(const struct quorate_cluster_node_config *config,
                                                 const char *text,
                                                 uint64_t now,
                                                 struct quorate_cluster_node **node,
                                                 char *error,
                                                 size_t cap);

/**
 * Writes the next output to `output`. Its views are valid until the next poll, or until the node is freed.
 *
 * Returns QUORATE_NOTHING, and leaves `output` unchanged, if there is none or a write still awaits
 * quorate_cluster_node_persisted.
 */
enum quorate_status quorate_cluster_node_poll(struct quorate_cluster_node *node,
                                              struct quorate_cluster_node_output *output);

/**
 * Runs the periodic work at time `now` (`clusterCron`). Call this every 100 ms. The cost is linear in the number of
 * known nodes. `now` is Unix time in milliseconds.
 */
enum quorate_status quorate_cluster_node_tick(struct quorate_cluster_node *node, uint64_t now);

/**
 * Registers an inbound bus connection from the IP address `peer_ip` to the local address `own_ip`, and writes its ID
 * to `link`. `now` is Unix time in milliseconds.
 */
enum quorate_status quorate_cluster_node_accept(struct quorate_cluster_node *node,
                                                const char *peer_ip,
                                                const char *own_ip,
                                                uint64_t now,
                                                uint64_t *link);

/**
 * Sets `cluster-announce-human-nodename`: the name that other nodes use for this one in their logs and files. An
 * empty name clears it. `now` is Unix time in milliseconds.
 *
 * Returns QUORATE_ERR_INVALID_CONFIG if the name exceeds 255 bytes, or has characters other than letters, digits and
 * `-._:/`.
 */
enum quorate_status quorate_cluster_node_set_human_name(struct quorate_cluster_node *node,
                                                        const char *name,
                                                        uint64_t now);

/**
 * Call this when a connection requested by `QUORATE_CLUSTER_NODE_CONNECT` is established. `now` is Unix time in
 * milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if the link was closed in the meantime.
 */
enum quorate_status quorate_cluster_node_connected(struct quorate_cluster_node *node, uint64_t link, uint64_t now);

/**
 * Call this when a connection closes, or could not be established. `now` is Unix time in milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if the link was closed in the meantime.
 */
enum quorate_status quorate_cluster_node_disconnected(struct quorate_cluster_node *node, uint64_t link, uint64_t now);

/**
 * Processes bytes received on a link. They may be split at any point. `data` has `len` bytes. `now` is Unix time in
 * milliseconds.
 *
 * Returns QUORATE_ERR_UNKNOWN_LINK if the link is not open. For a message that cannot be decoded, returns one of the
 * errors from QUORATE_ERR_BAD_SIGNATURE to QUORATE_ERR_BAD_EXTENSION. The other messages are still processed, unless
 * the node closes the link.
 */
enum quorate_status quorate_cluster_node_received(struct quorate_cluster_node *node,
                                                  uint64_t link,
                                                  const uint8_t *data,
                                                  size_t len,
                                                  uint64_t now);

/**
 * Executes a `CLUSTER` command, and writes the reply to `answer`. `args` has `count` arguments, starting with
 * "CLUSTER". `now` is Unix time in milliseconds. All subcommands of Redis 7.0 are supported, except `GETKEYSINSLOT`,
 * which needs the keys.
 *
 * Send the reply only after carrying out the outputs. It is valid until the next command, or until the node is freed.
 */
enum quorate_status quorate_cluster_node_command(struct quorate_cluster_node *node,
                                                 const struct quorate_bytes *args,
                                                 size_t count,
                                                 uint64_t now,
                                                 struct quorate_resp_reply *answer);

/**
 * Sets this node's replication offset, in bytes, and the state of its replication link to the master. If `connected`
 * is non-zero, `at` is the time when data last arrived from the master. Otherwise it is the time when the link went
 * down. `at` and `now` are Unix time in milliseconds.
 */
enum quorate_status quorate_cluster_node_set_replication(struct quorate_cluster_node *node,
                                                         uint64_t offset,
                                                         uint8_t connected,
                                                         uint64_t at,
                                                         uint64_t now);

/**
 * Sets the number of keys in a slot. A slot above 16383 is ignored.
 */
enum quorate_status quorate_cluster_node_set_keys(struct quorate_cluster_node *node, uint16_t slot, uint64_t keys);

/**
 * Forwards a `PUBLISH` message to all nodes, or, if `sharded` is non-zero, an `SPUBLISH` message to the nodes of this
 * shard. `now` is Unix time in milliseconds.
 */
enum quorate_status quorate_cluster_node_publish(struct quorate_cluster_node *node,
                                                 struct quorate_bytes channel,
                                                 struct quorate_bytes message,
                                                 uint8_t sharded,
                                                 uint64_t now);

/**
 * Call this when the file of the `QUORATE_CLUSTER_NODE_PERSIST` with this ticket is on disk.
 *
 * Returns QUORATE_ERR_UNKNOWN_TICKET if the ticket was never issued.
 */
enum quorate_status quorate_cluster_node_persisted(struct quorate_cluster_node *node, uint64_t ticket);

/**
 * Writes the node's role, epochs and cluster state to `status`. The result is valid until this function is called
 * again on the handle, or the handle is freed.
 */
enum quorate_status quorate_cluster_node_status(struct quorate_cluster_node *node,
                                                struct quorate_cluster_status *status);

/**
 * Returns the slot map that a client would get from this node. Free it with quorate_cluster_map_free. Returns NULL
 * if the handle is NULL or invalid.
 */
struct quorate_cluster_map *quorate_cluster_node_map(const struct quorate_cluster_node *node);

/**
 * Decodes one complete cluster bus message, the `len` bytes at `data`, for tools that observe a cluster. Appends it to
 * `buffer` as a JSON object on one line, with the fields "header" and "body".
 *
 * For an invalid message, returns one of the errors from QUORATE_ERR_BAD_SIGNATURE to QUORATE_ERR_BAD_EXTENSION.
 * Unless `error` is NULL, the reason is then written to its `cap` bytes, NUL-terminated.
 */
enum quorate_status quorate_cluster_decode_message(const uint8_t *data,
                                                   size_t len,
                                                   struct quorate_buffer *buffer,
                                                   char *error,
                                                   size_t cap);

/* ---- Cluster node settings. ---- */

/**
 * Fills `config` with the defaults, the node ID `id`, the client port and the random seed. For a port above 55,535,
 * also set `bus_port`. `id` is not copied, so it must stay valid until the node has been created.
 */
enum quorate_status quorate_cluster_node_config_init(struct quorate_cluster_node_config *config,
                                                     const char *id,
                                                     uint16_t port,
                                                     uint64_t seed);

/* ---- Cluster administration: check, create, add and remove nodes, fail over, move slots, rebalance, and repair. ---- */

/**
 * Writes the default settings to `config`. It points to the `count` addresses at `seeds`, without copying them.
 */
enum quorate_status quorate_cluster_operation_config_init(struct quorate_cluster_operation_config *config,
                                                          const struct quorate_cluster_address *seeds,
                                                          size_t count);

/**
 * Starts an operation. Times are in milliseconds, on a clock that never goes back. It copies `config` and `goal`,
 * and writes the handle to `operation`. Free that with quorate_cluster_operation_free.
 *
 * Returns QUORATE_ERR_INVALID_CONFIG or a planning error for invalid settings or an invalid goal. Unless `error` is
 * NULL, the reason is then written to its `cap` bytes, NUL-terminated.
 */
enum quorate_status quorate_cluster_operation_new(const struct quorate_cluster_operation_config *config,
                                                  const struct quorate_cluster_goal *goal,
                                                  uint64_t now,
                                                  struct quorate_cluster_operation **operation,
                                                  char *error,
                                                  size_t cap);

/**
 * Call this with the bytes that a connection has received. Input for a closed connection is ignored.
 */
enum quorate_status quorate_cluster_operation_received(struct quorate_cluster_operation *operation,
                                                       uint64_t link,
                                                       const uint8_t *data,
                                                       size_t len,
                                                       uint64_t now);

/**
 * Call this when a connection is lost or could not be opened. The reason appears in messages. It is NUL-terminated
 * UTF-8.
 */
enum quorate_status quorate_cluster_operation_closed(struct quorate_cluster_operation *operation,
                                                     uint64_t link,
                                                     const char *reason,
                                                     uint64_t now);

/**
 * Runs the timers.
 */
enum quorate_status quorate_cluster_operation_tick(struct quorate_cluster_operation *operation, uint64_t now);

/**
 * Ends the operation with QUORATE_ERR_STOPPED, once no slot is half moved. Keep driving it until then.
 */
enum quorate_status quorate_cluster_operation_stop(struct quorate_cluster_operation *operation);

/**
 * Writes the next output to `output`. Returns QUORATE_NOTHING, and leaves `output` unchanged, if there is none.
 */
enum quorate_status quorate_cluster_operation_poll(struct quorate_cluster_operation *operation,
                                                   struct quorate_cluster_operation_output *output);

/**
 * Writes the time of the next quorate_cluster_operation_tick to `at`. Returns QUORATE_NOTHING once the operation has
 * ended.
 */
enum quorate_status quorate_cluster_operation_next_tick(const struct quorate_cluster_operation *operation,
                                                        uint64_t *at);

/* ---- Routing a command to nodes, and merging their replies. ---- */

/**
 * Creates a read router with the given policy. `seed` determines its random choices. `policy` is a
 * quorate_cluster_read_policy. `zone` names the availability zone for the zone policies, and may otherwise be NULL.
 * Writes the handle to `reads`; free it with quorate_cluster_read_router_free.
 */
enum quorate_status quorate_cluster_read_router_new(uint32_t policy,
                                                    const char *zone,
                                                    uint64_t seed,
                                                    struct quorate_cluster_read_router **reads);

/**
 * Records a latency sample in microseconds for the node with this ID (or address, if it has no ID). The latency is a
 * moving average in which the latest sample has weight 1/8, as in TCP. Only QUORATE_CLUSTER_READ_LOWEST_LATENCY uses
 * it.
 */
enum quorate_status quorate_cluster_read_router_measured(struct quorate_cluster_read_router *reads,
                                                         const char *id,
                                                         uint64_t microseconds);

/**
 * Chooses the node for the next read of `slot`, and returns it as a view of `map`. Returns NULL if the slot is
 * unassigned, no node of its shard has a known address, or an argument is invalid.
 */
const struct quorate_cluster_map_node *quorate_cluster_read_router_choose(struct quorate_cluster_read_router *reads,
                                                                          const struct quorate_cluster_map *map,
                                                                          uint32_t slot);

/**
 * Plans the routing of a command from its keys' slots, its command tips and `map`. `reads` chooses the node for a
 * read-only command.
 *
 * If its tips allow it, a command is split by slot, even when one node serves several of the slots, because a server
 * only accepts keys of one slot per command. A split command is no longer atomic. `MSETNX` and `MSETEX` are never
 * split, despite their tips, because their purpose is to set all keys or none.
 *
 * `args` has `count` arguments, starting with the command's name. If `reads` is NULL, reads go to primaries. Writes
 * the handle to `plan`; free it with quorate_cluster_plan_free.
 *
 * Returns QUORATE_ERR_CROSS_SLOT if the command spans slots but cannot be split, QUORATE_ERR_SLOT_UNSERVED or
 * QUORATE_ERR_NO_NODES if it has no node to go to, or an error of quorate_cluster_keys_of. Unless `error` is NULL,
 * the reason is then written to its `cap` bytes, NUL-terminated.
 */
enum quorate_status quorate_cluster_plan_new(const struct quorate_bytes *args,
                                             size_t count,
                                             const struct quorate_cluster_map *map,
                                             struct quorate_cluster_read_router *reads,
                                             struct quorate_cluster_plan **plan,
                                             char *error,
                                             size_t cap);

/**
 * Lists the parts of a plan. Writes the array, a view of `plan`, to `parts` and its length to `count`. Parts for the
 * same node are adjacent, and so are their bytes, so they can be sent in one write.
 */
enum quorate_status quorate_cluster_plan_parts(const struct quorate_cluster_plan *plan,
                                               const struct quorate_cluster_part **parts,
                                               size_t *count);

/**
 * Merges the replies to a plan's parts by the command's response policy, and writes the result to `reply`. `replies`
 * has `count` RESP-encoded replies in the order of the parts, with `data` NULL for a node that did not reply. The
 * result is valid until the next merge with this plan, or until the plan is freed.
 *
 * Returns QUORATE_ERR_PARTS_FAILED if some parts failed; the others took effect. Returns QUORATE_ERR_WRONG_REPLY_COUNT
 * if `count` is not the number of parts, or QUORATE_ERR_UNEXPECTED_REPLY for a reply that the policy cannot combine.
 * Unless `error` is NULL, the reason is then written to its `cap` bytes, NUL-terminated.
 */
enum quorate_status quorate_cluster_plan_merge(struct quorate_cluster_plan *plan,
                                               const struct quorate_bytes *replies,
                                               size_t count,
                                               struct quorate_resp_reply *reply,
                                               char *error,
                                               size_t cap);

/* ---- Sharded pub/sub subscriptions that follow their slots. ---- */

/**
 * Creates a tracker with no subscriptions and an empty slot map. Free it with quorate_cluster_subscriptions_free.
 */
struct quorate_cluster_subscriptions *quorate_cluster_subscriptions_new(void);

/**
 * Writes the next output to `output`. Its views are valid until the next poll, or until the subscriptions are freed.
 *
 * Returns QUORATE_NOTHING, and leaves `output` unchanged, if there is none.
 */
enum quorate_status quorate_cluster_subscriptions_poll(struct quorate_cluster_subscriptions *subscriptions,
                                                       struct quorate_cluster_subscription_output *output);

/**
 * Subscribes to the `count` channels at `channels`. Existing subscriptions are unaffected.
 */
enum quorate_status quorate_cluster_subscriptions_subscribe(struct quorate_cluster_subscriptions *subscriptions,
                                                            const struct quorate_bytes *channels,
                                                            size_t count);

/**
 * Unsubscribes from the `count` channels at `channels`.
 */
enum quorate_status quorate_cluster_subscriptions_unsubscribe(struct quorate_cluster_subscriptions *subscriptions,
                                                              const struct quorate_bytes *channels,
                                                              size_t count);

/**
 * Sets a new slot map, and moves each subscription to the node that now serves its slot. The map is copied.
 */
enum quorate_status quorate_cluster_subscriptions_topology(struct quorate_cluster_subscriptions *subscriptions,
                                                           const struct quorate_cluster_map *map);

/**
 * Call this with each push message from a node (an array in RESP2). Handles `ssubscribe`, `sunsubscribe` and
 * `smessage`, and ignores the rest. `value` comes from `decoder`.
 *
 * Returns QUORATE_ERR_STALE if `value` is not from the decoder's latest poll.
 */
enum quorate_status quorate_cluster_subscriptions_push(struct quorate_cluster_subscriptions *subscriptions,
                                                       struct quorate_cluster_address node,
                                                       const struct quorate_resp_decoder *decoder,
                                                       const struct quorate_resp_value *value);

/**
 * Call this when a node rejects `SSUBSCRIBE` for these channels (`MOVED`, `CLUSTERDOWN`). They are retried with the
 * next slot map. `channels` has `count` elements.
 */
enum quorate_status quorate_cluster_subscriptions_refused(struct quorate_cluster_subscriptions *subscriptions,
                                                          struct quorate_cluster_address node,
                                                          const struct quorate_bytes *channels,
                                                          size_t count);

/**
 * Call this when the connection to a node is lost. Its subscriptions are restored with the next slot map.
 */
enum quorate_status quorate_cluster_subscriptions_lost(struct quorate_cluster_subscriptions *subscriptions,
                                                       struct quorate_cluster_address node);

/**
 * Lists the channels whose subscriptions are currently confirmed. Writes the array to `channels` and its length to
 * `count`. The result is valid until this function is called again on the handle, or the handle is freed.
 */
enum quorate_status quorate_cluster_subscriptions_standing(struct quorate_cluster_subscriptions *subscriptions,
                                                           const struct quorate_bytes **channels,
                                                           size_t *count);

/* ---- Redirects, and other error replies that affect routing. ---- */

/**
 * Parses an error reply that affects routing, and writes it to `redirect`. The `len` bytes at `error` are its text,
 * without the leading `-` and the line ending. `asked` is the host of the node that replied, and replaces an empty
 * host in the reply. If `asked` is NULL, such a host stays "".
 *
 * Returns QUORATE_NOTHING, and leaves `redirect` unchanged, for any other error. It does the same if the slot or
 * address is unusable, such as the `?` that a server sends for an unknown host name.
 */
enum quorate_status quorate_cluster_redirect_parse(const uint8_t *error,
                                                   size_t len,
                                                   const char *asked,
                                                   struct quorate_cluster_redirect *redirect);

/* ---- The router: a cluster client without IO. ---- */

/**
 * Creates a router. It has no slot map yet, and will request one from the seed nodes. Writes the handle to `router`;
 * free it with quorate_cluster_router_free.
 *
 * Returns QUORATE_ERR_NO_SEEDS if `config` has no seeds. Unless `error` is NULL, the reason is then written to its
 * `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT for a string that is not UTF-8, or an unknown
 * enum value.
 */
enum quorate_status quorate_cluster_router_new(const struct quorate_cluster_router_config *config,
                                               struct quorate_cluster_router **router,
                                               char *error,
                                               size_t cap);

/**
 * Writes the next output to `output`. Its views are valid until the next poll, or until the router is freed.
 *
 * Returns QUORATE_NOTHING, and leaves `output` unchanged, if there is none.
 */
enum quorate_status quorate_cluster_router_poll(struct quorate_cluster_router *router,
                                                struct quorate_cluster_router_output *output);

/**
 * Submits a command. `args` has `count` arguments, starting with the command's name. `now` is in milliseconds. Unless
 * `request` is NULL, it receives the request ID that QUORATE_CLUSTER_ROUTER_DONE will carry.
 *
 * `SCAN` covers the whole cluster, node by node. Start with cursor 0, continue with the cursor of each reply, and stop
 * when it is 0. A cursor is valid only on its router.
 *
 * Returns QUORATE_ERR_UNKNOWN_COMMAND, QUORATE_ERR_WRONG_ARITY, QUORATE_ERR_INVALID_ARGUMENTS or
 * QUORATE_ERR_CROSS_SLOT if no slot map could make the command valid. Returns QUORATE_ERR_CHANGES_CONNECTION if it
 * would change the state of a shared connection, as `MULTI` and `SUBSCRIBE` do.
 */
enum quorate_status quorate_cluster_router_submit(struct quorate_cluster_router *router,
                                                  const struct quorate_bytes *args,
                                                  size_t count,
                                                  uint64_t now,
                                                  uint64_t *request);

/**
 * Submits any command to the owner of `slot`. Use it for commands that quorate_cluster_router_submit rejects as
 * unknown, such as those of modules or newer servers. The command is treated as a write. `args`, `now` and `request`
 * are as in that function.
 *
 * Returns QUORATE_ERR_UNKNOWN_SLOT if `slot` is above 16383, or QUORATE_ERR_CHANGES_CONNECTION if the command would
 * change the state of a shared connection.
 */
enum quorate_status quorate_cluster_router_submit_to_slot(struct quorate_cluster_router *router,
                                                          const struct quorate_bytes *args,
                                                          size_t count,
                                                          uint32_t slot,
                                                          uint64_t now,
                                                          uint64_t *request);

/**
 * Submits a transaction of `count` commands, without `MULTI` and `EXEC`. Their keys must hash to one slot. The reply
 * is that of `EXEC`. If the slot has moved, the whole transaction is resent.
 *
 * `now`, `request` and the errors are as in quorate_cluster_router_submit.
 */
enum quorate_status quorate_cluster_router_submit_transaction(struct quorate_cluster_router *router,
                                                              const struct quorate_resp_command *commands,
                                                              size_t count,
                                                              uint64_t now,
                                                              uint64_t *request);

/**
 * Sets or replaces a request's deadline `at`, as a time in milliseconds. A request that is not served by then fails
 * with QUORATE_ERR_TIMED_OUT and had no effect, unless `retry_writes` allowed it to be resent. A write that is in
 * flight at the deadline fails with QUORATE_ERR_UNKNOWN_OUTCOME.
 *
 * Returns QUORATE_ERR_UNKNOWN_REQUEST if the request is unknown or already complete.
 */
enum quorate_status quorate_cluster_router_deadline(struct quorate_cluster_router *router,
                                                    uint64_t request,
                                                    uint64_t at);

/**
 * Cancels a request. Its unsent parts are never sent, and no `QUORATE_CLUSTER_ROUTER_DONE` is emitted for it.
 *
 * Returns QUORATE_ERR_UNKNOWN_REQUEST if the request is unknown or already complete.
 */
enum quorate_status quorate_cluster_router_cancel(struct quorate_cluster_router *router, uint64_t request);

/**
 * Call this with each reply to the send `id`, in order. `now` is in milliseconds. `value` comes from `decoder`.
 *
 * Returns QUORATE_ERR_UNKNOWN_SEND if the send is not in flight, or QUORATE_ERR_STALE if `value` is not from the
 * decoder's latest poll.
 */
enum quorate_status quorate_cluster_router_reply(struct quorate_cluster_router *router,
                                                 uint64_t id,
                                                 const struct quorate_resp_decoder *decoder,
                                                 const struct quorate_resp_value *value,
                                                 uint64_t now);

/**
 * Processes one RESP-encoded reply to the send `id`, the `len` bytes at `data`. Pass a send's replies in order. `now`
 * is in milliseconds.
 *
 * Returns the decoder's error if the bytes are not RESP, QUORATE_ERR_INVALID_ARGUMENT if they are not exactly one
 * reply, or QUORATE_ERR_UNKNOWN_SEND if the send is not in flight.
 */
enum quorate_status quorate_cluster_router_reply_bytes(struct quorate_cluster_router *router,
                                                       uint64_t id,
                                                       const uint8_t *data,
                                                       size_t len,
                                                       uint64_t now);

/**
 * Call this when the connection for the send `id` could not be opened, or was lost before all replies arrived.
 * `sent` is whether any of its bytes may have reached the node. `now` is in milliseconds. Pass 0 only if it is
 * certain that none did.
 *
 * Returns QUORATE_ERR_UNKNOWN_SEND if the send is not in flight.
 */
enum quorate_status quorate_cluster_router_lost(struct quorate_cluster_router *router,
                                                uint64_t id,
                                                uint8_t sent,
                                                uint64_t now);

/**
 * Sets a new slot map, usually in response to `QUORATE_CLUSTER_ROUTER_REFRESH`, and sends the requests that waited
 * for it. `now` is in milliseconds.
 *
 * A map without slots is from a node that has left the cluster. The router then asks the other nodes, and accepts it
 * only if it has no other. The map is copied.
 */
enum quorate_status quorate_cluster_router_topology(struct quorate_cluster_router *router,
                                                    const struct quorate_cluster_map *map,
                                                    uint64_t now);

/**
 * Call this when no node returned a slot map. Requests that are not planned yet fail. Other requests that wait for
 * the map use up one retry, and the refresh is repeated later. `now` is in milliseconds.
 */
enum quorate_status quorate_cluster_router_topology_failed(struct quorate_cluster_router *router, uint64_t now);

/**
 * Advances the time to `now`, in milliseconds, and handles due retries, refreshes, timeouts and deadlines.
 */
enum quorate_status quorate_cluster_router_tick(struct quorate_cluster_router *router, uint64_t now);

/**
 * Sets how long a node with pending replies may stay silent, in milliseconds. 0 means no limit. Default 10,000.
 *
 * After that time the node counts as unresponsive: its reads are retried elsewhere, the outcome of its writes is
 * unknown, and later commands wait until it replies or is replaced. The timeout of a blocking command, such as
 * `BLPOP`, is added to the limit.
 */
enum quorate_status quorate_cluster_router_set_answer_timeout(struct quorate_cluster_router *router,
                                                              uint64_t milliseconds);

/**
 * Enables queries for information that is in neither the command table nor the slot map: `COMMAND INFO` before an
 * unknown command, such as a module's, is sent, and `INFO` for the nodes' availability zones if the read policy uses
 * them. `ROLE` keeps reads away from a replica that has lost its primary. Without this,
 * `quorate_cluster_router_submit` rejects unknown commands.
 */
enum quorate_status quorate_cluster_router_learn(struct quorate_cluster_router *router);

/**
 * Records a node's response time in microseconds, for `QUORATE_CLUSTER_READ_LOWEST_LATENCY`.
 */
enum quorate_status quorate_cluster_router_measured(struct quorate_cluster_router *router,
                                                    struct quorate_cluster_address node,
                                                    uint64_t microseconds);

/**
 * Returns whether a send needs a dedicated connection, because it may block, as `BLPOP` and `XREAD BLOCK` do. On a
 * shared connection it would delay all other commands. Returns false for `WAIT`, which must use the connection of
 * the preceding writes. `id` is the send ID. Returns false if the handle is NULL or invalid.
 */
bool quorate_cluster_router_is_blocking(const struct quorate_cluster_router *router, uint64_t id);

/**
 * Writes to `at` the time in milliseconds at which to call quorate_cluster_router_tick next. Any input may change it.
 *
 * Returns QUORATE_NOTHING if no timer is set.
 */
enum quorate_status quorate_cluster_router_next_tick(const struct quorate_cluster_router *router, uint64_t *at);

/**
 * Returns a copy of the current slot map, which is empty until the first one arrives. Free it with
 * quorate_cluster_map_free. Returns NULL if the handle is NULL or invalid.
 */
struct quorate_cluster_map *quorate_cluster_router_map(const struct quorate_cluster_router *router);

/**
 * Returns the number of pending requests. Returns 0 if the handle is NULL or invalid.
 */
size_t quorate_cluster_router_pending(const struct quorate_cluster_router *router);

/* ---- Router settings. ---- */

/**
 * Fills `config` with the defaults and the `count` seed nodes at `seeds`. They are not copied, so they must stay valid
 * until quorate_cluster_router_new has returned.
 */
enum quorate_status quorate_cluster_router_config_init(struct quorate_cluster_router_config *config,
                                                       const struct quorate_cluster_address *seeds,
                                                       size_t count);

/* ---- A node's decision to serve, redirect or reject a command. ---- */

/**
 * Decides whether a node serves, redirects or rejects a command whose first key hashes to `slot`. The checks run in
 * the server's order, which affects the result. It follows the server's `getNodeByQuery`, and writes the result to
 * `decision`.
 *
 * Writes the error reply to `reply`, without the leading `-` and the line ending, or "OK" if the node serves the
 * command. That text has at most `cap` bytes, and is NUL-terminated. Pass NULL and 0 if you do not need it.
 *
 * Returns QUORATE_ERR_UNKNOWN_SLOT if `slot` is above 16383, or QUORATE_ERR_INVALID_ARGUMENT for an unknown `owner`.
 */
enum quorate_status quorate_cluster_decide(uint32_t slot,
                                           const struct quorate_cluster_asked *asked,
                                           enum quorate_cluster_decision *decision,
                                           char *reply,
                                           size_t cap);

/* ---- Hash slots. ---- */

/**
 * Finds the part of a key that is hashed: its hash tag if it has one, otherwise the whole key. The key is the `len`
 * bytes at `key`, and `tag` receives a view into them.
 *
 * The tag is the bytes between the first `{` and the first `}` after it. If that pair is missing or empty, the whole
 * key is hashed.
 */
enum quorate_status quorate_cluster_hash_tag(const uint8_t *key, size_t len, struct quorate_bytes *tag);

/**
 * Returns the hash slot of the `len` bytes at `key`, from 0 to 16383, as `CLUSTER KEYSLOT` does. Returns a negative
 * quorate_status for an invalid argument.
 */
int32_t quorate_cluster_key_slot(const uint8_t *key, size_t len);

/**
 * Writes the hash slot of each of the `count` keys at `keys` to `slots`, which must have room for `count` elements.
 */
enum quorate_status quorate_cluster_key_slots(const struct quorate_bytes *keys, size_t count, uint16_t *slots);

/**
 * Groups the `count` keys at `keys` by hash slot.
 *
 * `order` must have room for `count` elements. It receives the keys' indices, group after group: groups in ascending
 * slot order, and the keys of a group in their original order. `groups` has room for `cap` elements; the smaller of
 * `count` and 16,384 is always enough. `group_count` receives the number of groups.
 *
 * If there are more than `cap` groups, it writes only `group_count` and returns QUORATE_ERR_BUFFER_TOO_SMALL. Returns
 * QUORATE_ERR_INVALID_ARGUMENT for 2^32 keys or more.
 */
enum quorate_status quorate_cluster_group_by_slot(const struct quorate_bytes *keys,
                                                  size_t count,
                                                  uint32_t *order,
                                                  struct quorate_cluster_group *groups,
                                                  size_t cap,
                                                  size_t *group_count);

/**
 * Writes to `buf` the shortest alphanumeric hash tag that hashes to `slot`, NUL-terminated. Of several, it chooses the
 * first in the order `0-9A-Za-z`. Put the tag in braces in a key to choose the key's slot. A `cap` of
 * QUORATE_CLUSTER_TAG_SIZE bytes is always enough.
 *
 * Returns QUORATE_ERR_UNKNOWN_SLOT if `slot` is above 16383, or QUORATE_ERR_BUFFER_TOO_SMALL if the tag does not fit.
 * Nothing is written then.
 */
enum quorate_status quorate_cluster_tag_for_slot(uint32_t slot,
                                                 char *buf,
                                                 size_t cap);

/* ---- Parsing, updating, comparing and merging slot maps. ---- */

/**
 * Parses the reply to `CLUSTER SLOTS`. `asked` is the address of the queried node. It replaces empty hosts and ports
 * of 0.
 *
 * Ranges with the same primary become one shard. The server omits failed replicas from this reply.
 *
 * `reply` has the `len` bytes of the RESP-encoded reply; for a decoded value, get them with quorate_resp_value_wire.
 * Writes the handle to `map`; free it with quorate_cluster_map_free.
 *
 * Returns QUORATE_ERR_REFUSED for an error reply, and QUORATE_ERR_UNEXPECTED_ANSWER, QUORATE_ERR_SLOT_CLAIMED_TWICE
 * or QUORATE_ERR_TOO_MANY_NODES for an invalid one. Unless `error` is NULL, the reason and its location are then
 * written to its `cap` bytes, NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT unless the bytes are exactly one
 * reply.
 */
enum quorate_status quorate_cluster_map_from_slots(const uint8_t *reply,
                                                   size_t len,
                                                   struct quorate_cluster_address asked,
                                                   struct quorate_cluster_map **map,
                                                   char *error,
                                                   size_t cap);

/**
 * Parses the reply to `CLUSTER SHARDS` (Redis 7.0). `asked` is the address of the queried node. It replaces missing
 * hosts and ports. If it has a TLS port, the TLS ports of all nodes are used.
 *
 * The reply includes failed nodes and shards without slots. If a shard lists two primaries, the one that has not
 * failed is used: the other has not rejoined yet.
 *
 * The other arguments and the errors are as in quorate_cluster_map_from_slots. Free the map with
 * quorate_cluster_map_free.
 */
enum quorate_status quorate_cluster_map_from_shards(const uint8_t *reply,
                                                    size_t len,
                                                    struct quorate_cluster_address asked,
                                                    struct quorate_cluster_map **map,
                                                    char *error,
                                                    size_t cap);

/**
 * Parses the text of `CLUSTER NODES` or `nodes.conf`. `asked` is the address of the queried node. It replaces empty
 * hosts and ports of 0.
 *
 * Nodes that are still in the handshake are not members yet, and are skipped. So is the `vars ...` line of
 * `nodes.conf`.
 *
 * `text` has the `len` bytes of the text itself, not RESP-encoded. Only this format has config epochs, which
 * quorate_cluster_map_merge needs. The other arguments and the errors are as in quorate_cluster_map_from_slots. Free
 * the map with quorate_cluster_map_free.
 */
enum quorate_status quorate_cluster_map_from_nodes(const uint8_t *text,
                                                   size_t len,
                                                   struct quorate_cluster_address asked,
                                                   struct quorate_cluster_map **map,
                                                   char *error,
                                                   size_t cap);

/**
 * Applies a `MOVED` redirect of `slot` to `address`. A failover also moves the shard's other slots. Unless `moved` is
 * NULL, it receives the kind of change. This invalidates all views of the map.
 */
enum quorate_status quorate_cluster_map_apply_moved(struct quorate_cluster_map *map,
                                                    uint32_t slot,
                                                    struct quorate_cluster_address address,
                                                    enum quorate_cluster_moved *moved);

/**
 * Appends to `buffer` the changes from `old` to `map`, as a JSON array on one line. Each change has a `kind`:
 *
 * - "slots": the `slots` from `start` to `end` passed from the owner `from` to `to`. `why` is "failover", "migration",
 *   "assigned" or "unassigned".
 * - "joined" or "left": the `node` was added or removed.
 * - "role" or "health": the `node` has a new `role` or `health`.
 * - "address": the address of the `node` changed from `from` to `to`.
 */
enum quorate_status quorate_cluster_map_diff(const struct quorate_cluster_map *map,
                                             const struct quorate_cluster_map *old,
                                             struct quorate_buffer *buffer);

/**
 * Merges the `count` maps at `maps` slot by slot, as the nodes themselves do. A slot belongs to the node that claims
 * it with the highest config epoch; the number of maps that agree is irrelevant. Only quorate_cluster_map_from_nodes
 * provides epochs, and a missing one counts as 0. Writes the handle to `merged`; free it with
 * quorate_cluster_map_free.
 *
 * Unless it is NULL, `disputed` receives the number of slots that two nodes claim with the same epoch, which the
 * cluster resolves itself. Likewise, `outdated` receives the number for which a map names a different owner with a
 * lower epoch.
 */
enum quorate_status quorate_cluster_map_merge(const struct quorate_cluster_map *const *maps,
                                              size_t count,
                                              struct quorate_cluster_map **merged,
                                              size_t *disputed,
                                              size_t *outdated);

/**
 * Chooses one of the `count` maps at `maps` by plurality vote, as clients such as Valkey GLIDE do, and writes its
 * index to `chosen`. The most frequent map wins if it makes up at least a fifth of them. Unlike
 * quorate_cluster_map_merge, this ignores epochs.
 *
 * In a tie, the map that covers the most slots wins if there are fewer than three maps or `last_try` is non-zero.
 * Otherwise a tie is an error, and the caller should query the nodes again.
 *
 * Returns QUORATE_ERR_NO_VIEWS, QUORATE_ERR_VIEWS_TIED or QUORATE_ERR_VIEWS_TOO_RARE if no map wins. Unless `error` is
 * NULL, the reason is then written to its `cap` bytes, NUL-terminated.
 */
enum quorate_status quorate_cluster_map_plurality(const struct quorate_cluster_map *const *maps,
                                                  size_t count,
                                                  uint8_t last_try,
                                                  size_t *chosen,
                                                  char *error,
                                                  size_t cap);

/* ---- Lifecycle functions of quorate_cluster_map. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_cluster_map_free(struct quorate_cluster_map *handle);

/**
 * Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL or invalid.
 * Free the copy with quorate_cluster_map_free.
 */
struct quorate_cluster_map *quorate_cluster_map_clone(const struct quorate_cluster_map *handle);

/* ---- Lifecycle functions of quorate_cluster_node. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_cluster_node_free(struct quorate_cluster_node *handle);

/**
 * Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL or invalid.
 * Free the copy with quorate_cluster_node_free.
 */
struct quorate_cluster_node *quorate_cluster_node_clone(const struct quorate_cluster_node *handle);

/**
 * Appends the saved state of `handle` to `buffer`, including any outputs that have not been polled.
 *
 * quorate_cluster_node_from_state restores it, in any language, on any platform and in later releases.
 * Use it to move, inspect or branch a running object. An object that has a persist output must restart from the
 * persisted data after a crash, because an older saved state could break a promise such as a vote.
 */
enum quorate_status quorate_cluster_node_state(const struct quorate_cluster_node *handle,
    struct quorate_buffer *buffer);

/**
 * Restores a saved state from the `len` bytes at `data`, and writes the new handle to `handle`.
 * Free it with quorate_cluster_node_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE if the bytes are damaged or belong to another type. Unless `error` is NULL, the
 * reason is then written to its `cap` bytes, NUL-terminated. The checksum does not detect forgery: calls on a forged
 * state may give wrong results or QUORATE_ERR_PANIC.
 */
enum quorate_status quorate_cluster_node_from_state(const uint8_t *data,
    size_t len,
    struct quorate_cluster_node **handle,
    char *error,
    size_t cap);

/**
 * Returns a hash of the state of `handle`, which is the same on every platform and in every language.
 * Returns 0 if `handle` is NULL or invalid.
 */
uint64_t quorate_cluster_node_state_hash(const struct quorate_cluster_node *handle);

/**
 * Returns the status of the last input that `handle` rejected, or QUORATE_OK if there was none.
 * Misuse, such as a NULL argument, is not recorded.
 */
enum quorate_status quorate_cluster_node_error_code(const struct quorate_cluster_node *handle);

/**
 * Writes the message of the last input that `handle` rejected to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `handle` is NULL or invalid.
 */
size_t quorate_cluster_node_error(const struct quorate_cluster_node *handle, char *buf, size_t cap);

/* ---- Lifecycle functions of quorate_cluster_operation. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_cluster_operation_free(struct quorate_cluster_operation *handle);

/**
 * Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL or invalid.
 * Free the copy with quorate_cluster_operation_free.
 */
struct quorate_cluster_operation *quorate_cluster_operation_clone(const struct quorate_cluster_operation *handle);

/* ---- Lifecycle functions of quorate_cluster_read_router. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_cluster_read_router_free(struct quorate_cluster_read_router *handle);

/* ---- Lifecycle functions of quorate_cluster_plan. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_cluster_plan_free(struct quorate_cluster_plan *handle);

/* ---- Lifecycle functions of quorate_cluster_subscriptions. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_cluster_subscriptions_free(struct quorate_cluster_subscriptions *handle);

/**
 * Appends the saved state of `handle` to `buffer`, including any outputs that have not been polled.
 *
 * quorate_cluster_subscriptions_from_state restores it, in any language, on any platform and in later releases.
 * Use it to move, inspect or branch a running object. An object that has a persist output must restart from the
 * persisted data after a crash, because an older saved state could break a promise such as a vote.
 */
enum quorate_status quorate_cluster_subscriptions_state(const struct quorate_cluster_subscriptions *handle,
    struct quorate_buffer *buffer);

/**
 * Restores a saved state from the `len` bytes at `data`, and writes the new handle to `handle`.
 * Free it with quorate_cluster_subscriptions_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE if the bytes are damaged or belong to another type. Unless `error` is NULL, the
 * reason is then written to its `cap` bytes, NUL-terminated. The checksum does not detect forgery: calls on a forged
 * state may give wrong results or QUORATE_ERR_PANIC.
 */
enum quorate_status quorate_cluster_subscriptions_from_state(const uint8_t *data,
    size_t len,
    struct quorate_cluster_subscriptions **handle,
    char *error,
    size_t cap);

/* ---- Lifecycle functions of quorate_cluster_router. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_cluster_router_free(struct quorate_cluster_router *handle);

/**
 * Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL or invalid.
 * Free the copy with quorate_cluster_router_free.
 */
struct quorate_cluster_router *quorate_cluster_router_clone(const struct quorate_cluster_router *handle);

/**
 * Appends the saved state of `handle` to `buffer`, including any outputs that have not been polled.
 *
 * quorate_cluster_router_from_state restores it, in any language, on any platform and in later releases.
 * Use it to move, inspect or branch a running object. An object that has a persist output must restart from the
 * persisted data after a crash, because an older saved state could break a promise such as a vote.
 */
enum quorate_status quorate_cluster_router_state(const struct quorate_cluster_router *handle,
    struct quorate_buffer *buffer);

/**
 * Restores a saved state from the `len` bytes at `data`, and writes the new handle to `handle`.
 * Free it with quorate_cluster_router_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE if the bytes are damaged or belong to another type. Unless `error` is NULL, the
 * reason is then written to its `cap` bytes, NUL-terminated. The checksum does not detect forgery: calls on a forged
 * state may give wrong results or QUORATE_ERR_PANIC.
 */
enum quorate_status quorate_cluster_router_from_state(const uint8_t *data,
    size_t len,
    struct quorate_cluster_router **handle,
    char *error,
    size_t cap);

/**
 * Returns a hash of the state of `handle`, which is the same on every platform and in every language.
 * Returns 0 if `handle` is NULL or invalid.
 */
uint64_t quorate_cluster_router_state_hash(const struct quorate_cluster_router *handle);

/**
 * Returns the status of the last input that `handle` rejected, or QUORATE_OK if there was none.
 * Misuse, such as a NULL argument, is not recorded.
 */
enum quorate_status quorate_cluster_router_error_code(const struct quorate_cluster_router *handle);

/**
 * Writes the message of the last input that `handle` rejected to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `handle` is NULL or invalid.
 */
size_t quorate_cluster_router_error(const struct quorate_cluster_router *handle, char *buf, size_t cap);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_CLUSTER_H */
