/*
 * The cluster: slots, maps, keys of commands, routing, planning, and the node.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * What is known of each command: which of its arguments are keys, and how a cluster takes it.
 *     quorate_cluster_keys_of - The keys of a command of `count` arguments at `args`, in the order in which the
 *         server finds them: what its COMMAND GETKEYSANDFLAGS says, without asking it.
 *     quorate_cluster_command_info - What is known of the command that begins with these `count` arguments, in any
 *         case; if it has subcommands, of the one that is named.
 *
 * Which node serves which slot.
 *     quorate_cluster_map_new - Makes a map of no nodes, which quorate_cluster_map_apply_moved can fill.
 *     quorate_cluster_map_node_for_key - The node that serves the slot of a key.
 *     quorate_cluster_map_node_for_slot - The node that serves a slot.
 *     quorate_cluster_map_shard_for_slot - The shard that serves a slot.
 *     quorate_cluster_map_nodes - The nodes, in the order in which they were told: `count` of them.
 *     quorate_cluster_map_shards - The shards, those without slots too: `count` of them.
 *     quorate_cluster_map_ranges - The slots that have a shard, in order, in as few ranges as there are: `count` of
 *         them.
 *     quorate_cluster_map_open_slots - The slots on their way, as the node that was asked told of itself: `count` of
 *         them.
 *     quorate_cluster_map_coverage - Which slots are served, and which are not.
 *     quorate_cluster_map_table - The shard of each of the QUORATE_CLUSTER_SLOTS slots, as a place in
 *         quorate_cluster_map_shards; 65,535 for nobody's.
 *
 * A node of a cluster, and the messages that nodes send each other.
 *     quorate_cluster_node_new - Makes a node that knows nobody: a master without slots.
 *     quorate_cluster_node_restore - Makes a node of its file: the text of the last QUORATE_CLUSTER_NODE_PERSIST,
 *         ended by NUL.
 *     quorate_cluster_node_poll - The next thing to do.
 *     quorate_cluster_node_tick - The clock reads `now`.
 *     quorate_cluster_node_accept - Somebody connected to the bus, from the IP address `peer_ip`, to `own_ip` of this
 *         machine.
 *     quorate_cluster_node_set_human_name - cluster-announce-human-nodename: what other nodes call this one in their
 *         logs and files.
 *     quorate_cluster_node_connected - A connection that was asked for stands.
 *     quorate_cluster_node_disconnected - A connection is gone, or did not come about.
 *     quorate_cluster_node_received - `len` bytes came over a connection.
 *     quorate_cluster_node_command - A client sent a command of the family CLUSTER: `count` arguments at `args`, the
 *         first of which is CLUSTER.
 *     quorate_cluster_node_set_replication - How far the replication of this node is, in bytes of its history, and
 *         how its connection to the master does: whether it stands (`connected` is not 0), and since when it does
 *         not, or when the master was last heard of.
 *     quorate_cluster_node_set_keys - How many keys there are in a slot.
 *     quorate_cluster_node_publish - Sends a message of PUBLISH to all nodes, or, if `sharded` is not 0, one of
 *         SPUBLISH to those of the same shard.
 *     quorate_cluster_node_persisted - The file of that ticket is on the disk.
 *     quorate_cluster_node_status - How the node stands.
 *     quorate_cluster_node_map - How the node sees the cluster, as clients would be told.
 *     quorate_cluster_decode_message - Reads one whole message of the cluster bus, `len` bytes, and appends what it
 *         says to `buffer`, as a JSON object in one line: its "header" and its "body".
 *
 * What a node of a cluster is made with.
 *     quorate_cluster_node_config_init - Fills in the defaults, for a node of that name, port for clients and
 *         randomness.
 *
 * Which nodes a command goes to, and what becomes of their replies.
 *     quorate_cluster_read_router_new - Makes one that goes by that quorate_cluster_read_policy.
 *     quorate_cluster_read_router_measured - Takes in how long the node of that id took to answer, for
 *         QUORATE_CLUSTER_READ_LOWEST_LATENCY.
 *     quorate_cluster_read_router_choose - The node that the next read of a slot goes to, a view of `map`.
 *     quorate_cluster_plan_new - Plans where a command of `count` arguments at `args` goes.
 *     quorate_cluster_plan_parts - Who gets what: `count` parts.
 *     quorate_cluster_plan_merge - Makes one reply of those of the plan's parts, `count` of them in their order, each
 *         as the bytes of its wire form; `data` is NULL of a node that did not answer.
 *
 * What a cluster's administrator does, as steps: create a cluster, move slots, balance them, and fix it.
 *     quorate_cluster_steps_next - Gives the next step.
 *     quorate_cluster_steps_with_databases - Fits the steps that are still to come to a cluster of so many databases:
 *         what CONFIG GET cluster-databases says, and 1 where that says nothing.
 *     quorate_cluster_steps_with_owner_checks - Adds two steps to each move of a slot, between its keys and the
 *         target's claim: a QUORATE_CLUSTER_STEP_AWAIT_AGREEMENT of both nodes, and a command that fails unless the
 *         source still owns the slot.
 *     quorate_cluster_steps_databases - In how many databases the latest step moves keys; 0 if it is no
 *         QUORATE_CLUSTER_STEP_MIGRATE_KEYS_IN_DATABASES, and on misuse.
 *     quorate_cluster_create - Plans a cluster of `count` new nodes, with so many replicas for each primary: hosts
 *         take turns in being given primaries, and replicas go to other hosts than their primary's, as far as there
 *         are some.
 *     quorate_cluster_create_meeting_at - As quorate_cluster_create.
 *     quorate_cluster_reshard - Plans how `slots` slots move to the primary of that id, while clients go on: each
 *         source gives in proportion to what it has, its lowest slots first.
 *     quorate_cluster_move_slot - Plans how one slot moves to the primary of that id, while clients go on.
 *     quorate_cluster_rebalance - Plans which slots move so that each primary has its share.
 *     quorate_cluster_migrate - Plans how the slots from `first` to `last` move to the primary of that id as a whole,
 *         with all their keys in all databases: no client meets a slot that is half here and half there.
 *     quorate_cluster_migration_over - Reads the answer in a QUORATE_CLUSTER_STEP_AWAIT_MIGRATION, as it came over
 *         the wire: `over` becomes whether the node's latest migration has succeeded and none is in progress.
 *     quorate_cluster_fix - Plans how open slots are closed, slots that nobody has are given to somebody, and slots
 *         that several have are given to one of them, from what each of `count` primaries says of itself.
 *     quorate_cluster_fix_with_databases - As quorate_cluster_fix, for a cluster with that many databases; see
 *         quorate_cluster_steps_with_databases.
 *     quorate_cluster_try_fix - As quorate_cluster_fix_with_databases.
 *
 * Sharded pub/sub across a cluster that changes.
 *     quorate_cluster_subscriptions_new - No subscriptions, and no map.
 *     quorate_cluster_subscriptions_poll - The next thing to do.
 *     quorate_cluster_subscriptions_subscribe - Subscribes to `count` channels.
 *     quorate_cluster_subscriptions_unsubscribe - Ends the subscriptions to `count` channels.
 *     quorate_cluster_subscriptions_topology - Takes a new map, which is copied: what is subscribed to at the wrong
 *         node goes to the right one.
 *     quorate_cluster_subscriptions_push - A push came from a node, or, in RESP2, an array: a value that `decoder`
 *         gave out.
 *     quorate_cluster_subscriptions_refused - A node refused SSUBSCRIBE for `count` channels (MOVED, CLUSTERDOWN):
 *         they are asked for again when there is a new map.
 *     quorate_cluster_subscriptions_lost - The connection to a node was lost, and its subscriptions with it.
 *     quorate_cluster_subscriptions_standing - The channels that messages come from now: `count` of them.
 *
 * The errors by which a node sends a client elsewhere, and those by which it asks for patience.
 *     quorate_cluster_redirect_parse - Reads the `len` bytes of an error, without the `-` and the line's end.
 *
 * The client of a cluster as a machine: commands in, sends and refreshes out, replies in, answers out.
 *     quorate_cluster_router_new - Makes a router that knows nothing but its seeds.
 *     quorate_cluster_router_poll - The next thing to do.
 *     quorate_cluster_router_submit - Takes a command of `count` arguments at `args`.
 *     quorate_cluster_router_submit_to_slot - Takes a command that goes to whoever serves `slot`, whatever it is: one
 *         of a module, or of a later version than the table of commands, which quorate_cluster_router_submit refuses.
 *     quorate_cluster_router_submit_transaction - Takes the `count` commands of a transaction, without MULTI and
 *         EXEC, whose keys must be of one slot.
 *     quorate_cluster_router_deadline - Gives a request a deadline, in place of any that it had.
 *     quorate_cluster_router_cancel - Nobody waits for a request any more.
 *     quorate_cluster_router_reply - Takes a reply to the send `id`: a value that `decoder` gave out.
 *     quorate_cluster_router_reply_bytes - The same for a reply as the `len` bytes of its wire form.
 *     quorate_cluster_router_lost - The connection of the send `id` could not be made, or was lost before all replies
 *         came.
 *     quorate_cluster_router_topology - Takes a new map, which is copied.
 *     quorate_cluster_router_topology_failed - Nobody gave a map.
 *     quorate_cluster_router_tick - The clock reads `now`.
 *     quorate_cluster_router_set_answer_timeout - How many milliseconds a node that owes replies may be silent.
 *     quorate_cluster_router_learn - Has it ask nodes what neither the table of commands nor the map says: what the
 *         commands of modules are, before they are sent, and which zones nodes are in, if reads go by them.
 *     quorate_cluster_router_measured - Takes in how long a node took to answer, for
 *         QUORATE_CLUSTER_READ_LOWEST_LATENCY.
 *     quorate_cluster_router_is_blocking - Whether the send `id` waits for something that others do, as BLPOP and
 *         XREAD BLOCK may, and so wants a connection of its own.
 *     quorate_cluster_router_next_tick - When quorate_cluster_router_tick has something to do, if nothing else comes
 *         before.
 *     quorate_cluster_router_map - A copy of the map, as far as it is known.
 *     quorate_cluster_router_pending - How many requests are not over.
 *
 * What a router is made with.
 *     quorate_cluster_router_config_init - Fills in the defaults, for a cluster of which `count` nodes at `seeds` are
 *         known.
 *
 * What a node does with a command that comes to it: serve it, or say where it should go.
 *     quorate_cluster_decide - What a node does with a command whose first key belongs to `slot`, as the server's
 *         getNodeByQuery decides it.
 *
 * Slot hashing for C.
 *     quorate_cluster_hash_tag - The part of a key that is hashed: what stands between the first `{` and the first
 *         `}` after it, if that is not empty; else the whole key.
 *     quorate_cluster_key_slot - The slot of a key, 0 to 16,383; an error status, which is negative, on misuse.
 *     quorate_cluster_key_slots - The slots of `count` keys at once, to `slots`, which has room for as many.
 *     quorate_cluster_group_by_slot - Groups `count` keys by slot.
 *     quorate_cluster_tag_for_slot - The shortest text of digits and letters that hashes to `slot`, as a hash tag for
 *         a key that must live there; the first in the order 0-9, A-Z, a-z if there are several.
 *
 * From what servers say of a cluster to a map: read, patched, compared, merged.
 *     quorate_cluster_map_from_slots - Reads the `len` bytes of the answer to CLUSTER SLOTS, as they came over the
 *         wire; of a value that a decoder gave out, quorate_resp_value_wire says them.
 *     quorate_cluster_map_from_shards - The same for the answer to CLUSTER SHARDS, which Redis 7.0 has.
 *     quorate_cluster_map_from_nodes - The same for the `len` bytes of text that CLUSTER NODES is answered with, and
 *         that nodes keep in nodes.conf: the string itself, not its wire form.
 *     quorate_cluster_map_apply_moved - Takes in that `slot` is served at `address`, as a MOVED says, as far as one
 *         slot tells about the others.
 *     quorate_cluster_map_diff - Appends to `buffer` what changed since `old`, as a JSON array in one line.
 *     quorate_cluster_map_merge - Merges what several nodes say, slot by slot, as nodes themselves do: a slot belongs
 *         to whoever claims it at the highest config epoch, which only quorate_cluster_map_from_nodes tells.
 *     quorate_cluster_map_plurality - Which of several maps clients of Valkey GLIDE's kind would take: the one that
 *         came most often, if it came in a fifth of the answers.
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
 * Lifecycle functions of quorate_cluster_read_router.
 *     quorate_cluster_read_router_free - Frees `handle`, which invalidates every view that it returned.
 *
 * Lifecycle functions of quorate_cluster_plan.
 *     quorate_cluster_plan_free - Frees `handle`, which invalidates every view that it returned.
 *
 * Lifecycle functions of quorate_cluster_steps.
 *     quorate_cluster_steps_free - Frees `handle`, which invalidates every view that it returned.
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
 * Room for the name of every host, with its NUL.
 */
#define QUORATE_CLUSTER_HOST_SIZE 256

/**
 * How many slots a cluster has. They are numbered from 0.
 */
#define QUORATE_CLUSTER_SLOTS 16384

/**
 * Room for every tag of quorate_cluster_tag_for_slot, with its NUL.
 */
#define QUORATE_CLUSTER_TAG_SIZE 4

/**
 * Which nodes a command goes to, where its keys do not say it.
 */
typedef enum quorate_cluster_request_policy {
    /**
     * The node of its keys; any, if it has none.
     */
    QUORATE_CLUSTER_REQUEST_DEFAULT = 0,
    /**
     * All nodes, replicas too.
     */
    QUORATE_CLUSTER_REQUEST_ALL_NODES = 1,
    /**
     * All primaries.
     */
    QUORATE_CLUSTER_REQUEST_ALL_SHARDS = 2,
    /**
     * The nodes of its keys, a command for each slot.
     */
    QUORATE_CLUSTER_REQUEST_MULTI_SHARD = 3,
    /**
     * Its own rule, as SCAN has.
     */
    QUORATE_CLUSTER_REQUEST_SPECIAL = 4,
} quorate_cluster_request_policy;

/**
 * What becomes of the replies to a command that went to several nodes.
 */
typedef enum quorate_cluster_response_policy {
    /**
     * Arrays are joined; with keys, each reply's part goes where its key stands.
     */
    QUORATE_CLUSTER_RESPONSE_DEFAULT = 0,
    /**
     * The first that is no error.
     */
    QUORATE_CLUSTER_RESPONSE_ONE_SUCCEEDED = 1,
    /**
     * Any of them, if none is an error.
     */
    QUORATE_CLUSTER_RESPONSE_ALL_SUCCEEDED = 2,
    /**
     * Whether all say 1.
     */
    QUORATE_CLUSTER_RESPONSE_AGG_LOGICAL_AND = 3,
    /**
     * Whether one says 1.
     */
    QUORATE_CLUSTER_RESPONSE_AGG_LOGICAL_OR = 4,
    /**
     * The least.
     */
    QUORATE_CLUSTER_RESPONSE_AGG_MIN = 5,
    /**
     * The greatest.
     */
    QUORATE_CLUSTER_RESPONSE_AGG_MAX = 6,
    /**
     * The sum.
     */
    QUORATE_CLUSTER_RESPONSE_AGG_SUM = 7,
    /**
     * Its own rule.
     */
    QUORATE_CLUSTER_RESPONSE_SPECIAL = 8,
} quorate_cluster_response_policy;

/**
 * What a node is for its shard.
 */
typedef enum quorate_cluster_role {
    /**
     * It serves the slots of its shard.
     */
    QUORATE_CLUSTER_PRIMARY = 0,
    /**
     * It copies the primary.
     */
    QUORATE_CLUSTER_REPLICA = 1,
} quorate_cluster_role;

/**
 * How a node does, as the one that was asked sees it.
 */
typedef enum quorate_cluster_health {
    /**
     * Nothing is known against it.
     */
    QUORATE_CLUSTER_ONLINE = 0,
    /**
     * It reads its data, and will be there.
     */
    QUORATE_CLUSTER_LOADING = 1,
    /**
     * The one that was asked cannot reach it (`fail?`).
     */
    QUORATE_CLUSTER_SUSPECTED = 2,
    /**
     * A majority cannot reach it (`fail`).
     */
    QUORATE_CLUSTER_FAILED = 3,
} quorate_cluster_health;

/**
 * Which way a slot goes.
 */
typedef enum quorate_cluster_way {
    /**
     * Away from the node that was asked.
     */
    QUORATE_CLUSTER_MIGRATING = 0,
    /**
     * To the node that was asked.
     */
    QUORATE_CLUSTER_IMPORTING = 1,
} quorate_cluster_way;

/**
 * What an output of a node is, and which member of `as` it is in.
 */
typedef enum quorate_cluster_node_output_kind {
    /**
     * What a newer core says and this header does not know.
     */
    QUORATE_CLUSTER_NODE_UNLISTED = 0,
    /**
     * `as.connect`: open a connection to the bus of a node, then call quorate_cluster_node_connected or
     * quorate_cluster_node_disconnected.
     */
    QUORATE_CLUSTER_NODE_CONNECT = 1,
    /**
     * `as.close`: close this connection. Nothing needs to be said of it again.
     */
    QUORATE_CLUSTER_NODE_CLOSE = 2,
    /**
     * `as.send`: send a message.
     */
    QUORATE_CLUSTER_NODE_SEND = 3,
    /**
     * `as.persist`: write the node's file in place of what was written before: it is what quorate_cluster_node_restore takes.
     */
    QUORATE_CLUSTER_NODE_PERSIST = 4,
    /**
     * `as.primary`: replicate that node from now on.
     */
    QUORATE_CLUSTER_NODE_BECOME_REPLICA_OF = 5,
    /**
     * Stop replicating, and keep the data.
     */
    QUORATE_CLUSTER_NODE_BECOME_PRIMARY = 6,
    /**
     * `as.state`: the cluster works from now on, or is down, to this node.
     */
    QUORATE_CLUSTER_NODE_STATE_CHANGED = 7,
    /**
     * `as.slots_lost`: other nodes own these slots now. Delete their keys.
     */
    QUORATE_CLUSTER_NODE_SLOTS_LOST = 8,
    /**
     * Delete all keys: CLUSTER RESET of a replica.
     */
    QUORATE_CLUSTER_NODE_DELETE_ALL_KEYS = 9,
    /**
     * `as.pause_until`: hold the clients' writes back until that time at the most, so that a replica can catch up.
     */
    QUORATE_CLUSTER_NODE_PAUSE_WRITES = 10,
    /**
     * Take the clients' writes again.
     */
    QUORATE_CLUSTER_NODE_RESUME_WRITES = 11,
    /**
     * `as.published`: a message for the subscribers of a channel.
     */
    QUORATE_CLUSTER_NODE_PUBLISHED = 12,
    /**
     * `as.module_message`: a message for a module.
     */
    QUORATE_CLUSTER_NODE_MODULE_MESSAGE = 13,
    /**
     * `as.trace`: why something happened, or did not.
     */
    QUORATE_CLUSTER_NODE_TRACE = 14,
} quorate_cluster_node_output_kind;

/**
 * Whether a node takes the cluster to be working.
 */
typedef enum quorate_cluster_state {
    /**
     * It answers CLUSTERDOWN.
     */
    QUORATE_CLUSTER_FAIL = 0,
    /**
     * It serves its slots.
     */
    QUORATE_CLUSTER_OK = 1,
} quorate_cluster_state;

/**
 * What is to be done in a step.
 */
typedef enum quorate_cluster_step_kind {
    /**
     * What a newer core knows and this header does not.
     */
    QUORATE_CLUSTER_STEP_UNLISTED = 0,
    /**
     * Send `wire` to `node`. The reply must be no error.
     * One error is harmless: "Please use SETSLOT only with ..." to SETSLOT ... NODE id, if the node is now a replica of that very id.
     * It gave away its last slot. From any other replica it means a failover, and going on deletes keys.
     */
    QUORATE_CLUSTER_STEP_COMMAND = 1,
    /**
     * Move all keys of `slot` from `node` to `to`, in database 0: ask `node` for CLUSTER GETKEYSINSLOT slot 10, send it MIGRATE with them,
     * until it has none left.
     * BUSYKEY means that an earlier MIGRATE timed out and left a key on both nodes. Keep the copy that clients see. Ask the
     * sender EXISTS key. On 1, migrate that key with REPLACE. On MOVED, send it ASKING and DEL key.
     */
    QUORATE_CLUSTER_STEP_MIGRATE_KEYS = 2,
    /**
     * Wait until all `nodes` tell the same of who serves which slot.
     */
    QUORATE_CLUSTER_STEP_AWAIT_AGREEMENT = 3,
    /**
     * Wait until each of `nodes`, which are primaries, has heard which config epochs the others have, and no two have the same (CLUSTER
     * NODES, the seventh field). That takes at most about half of cluster-node-timeout. Without it a node may lose a slot that it has
     * just been given, and the keys with it.
     */
    QUORATE_CLUSTER_STEP_AWAIT_EPOCHS = 4,
    /**
     * Move all keys of `slot` from `node` to `to`, in as many databases as quorate_cluster_steps_databases says: SELECT each, from 0 on, on
     * a connection to `node`, then do there as in QUORATE_CLUSTER_STEP_MIGRATE_KEYS, with the database's number in MIGRATE. Only
     * quorate_cluster_steps_with_databases makes it.
     */
    QUORATE_CLUSTER_STEP_MIGRATE_KEYS_IN_DATABASES = 5,
    /**
     * Send `wire` to `node` again and again, until quorate_cluster_migration_over says of the reply that it is so. Only
     * quorate_cluster_migrate makes it.
     */
    QUORATE_CLUSTER_STEP_AWAIT_MIGRATION = 6,
} quorate_cluster_step_kind;

/**
 * What an output of subscriptions is.
 */
typedef enum quorate_cluster_subscription_kind {
    /**
     * What a newer core says and this header does not know.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_UNLISTED = 0,
    /**
     * Send `wire`, an SSUBSCRIBE with these channels, all of one slot, to `node`.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_SUBSCRIBE = 1,
    /**
     * Send `wire`, a SUNSUBSCRIBE with these channels, to `node`.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_UNSUBSCRIBE = 2,
    /**
     * Ask for a new map, and hand it to quorate_cluster_subscriptions_topology.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_REFRESH = 3,
    /**
     * `payload` came on the one channel.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_MESSAGE = 4,
    /**
     * From here to its next RESUBSCRIBED, messages on the one channel may be missed: its slot moved, or the connection was lost.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_INTERRUPTED = 5,
    /**
     * Messages on the one channel come again, or for the first time.
     */
    QUORATE_CLUSTER_SUBSCRIPTION_RESUBSCRIBED = 6,
} quorate_cluster_subscription_kind;

/**
 * What an error means for the command that it answers.
 */
typedef enum quorate_cluster_redirect_kind {
    /**
     * What a newer core knows and this header does not.
     */
    QUORATE_CLUSTER_REDIRECT_UNLISTED = 0,
    /**
     * MOVED: the slot belongs to another node, from now on. The map is out of date.
     */
    QUORATE_CLUSTER_REDIRECT_MOVED = 1,
    /**
     * ASK: this command alone goes to another node, right behind ASKING. The map stays as it is.
     */
    QUORATE_CLUSTER_REDIRECT_ASK = 2,
    /**
     * TRYAGAIN: the slot is on its way, and the keys are not all on one side. The same again, later.
     */
    QUORATE_CLUSTER_REDIRECT_TRY_AGAIN = 3,
    /**
     * CLUSTERDOWN: the cluster, or the slot, is not served. The same again, later.
     */
    QUORATE_CLUSTER_REDIRECT_CLUSTER_DOWN = 4,
    /**
     * MASTERDOWN: a replica that has lost its primary and serves no stale data. The same again, later.
     */
    QUORATE_CLUSTER_REDIRECT_MASTER_DOWN = 5,
    /**
     * LOADING: the node reads its data from the disk.
     */
    QUORATE_CLUSTER_REDIRECT_LOADING = 6,
    /**
     * READONLY: a write came to a replica. The map is out of date.
     */
    QUORATE_CLUSTER_REDIRECT_READ_ONLY = 7,
    /**
     * CROSSSLOT: the keys belong to several slots. Trying again is of no use.
     */
    QUORATE_CLUSTER_REDIRECT_CROSS_SLOT = 8,
    /**
     * UNBLOCKED: the node became a replica while the command waited there. Nothing was taken: the same again, elsewhere.
     */
    QUORATE_CLUSTER_REDIRECT_UNBLOCKED = 9,
    /**
     * REDIRECT, of Valkey outside of clusters: a replica names its primary, in `host` and `port`.
     */
    QUORATE_CLUSTER_REDIRECT_REDIRECT = 10,
} quorate_cluster_redirect_kind;

/**
 * What an output of a router is, and which member of `as` it is in.
 */
typedef enum quorate_cluster_router_output_kind {
    /**
     * What a newer core says and this header does not know.
     */
    QUORATE_CLUSTER_ROUTER_UNLISTED = 0,
    /**
     * `as.send`: write these bytes to a node in one go, and hand each reply to quorate_cluster_router_reply; or call
     * quorate_cluster_router_lost.
     */
    QUORATE_CLUSTER_ROUTER_SEND = 1,
    /**
     * `as.refresh`: ask one of these nodes for CLUSTER SLOTS, SHARDS or NODES, and hand the map to
     * quorate_cluster_router_topology; or call quorate_cluster_router_topology_failed.
     */
    QUORATE_CLUSTER_ROUTER_REFRESH = 2,
    /**
     * `as.done`: a request is over.
     */
    QUORATE_CLUSTER_ROUTER_DONE = 3,
    /**
     * `as.changed`: the map changed.
     */
    QUORATE_CLUSTER_ROUTER_CHANGED = 4,
    /**
     * `as.send.node`, and nothing else of it: the connections to that node lead to a server that is another by now, for behind a name or a
     * proxy only a new one reaches the new server. What is sent there from now on goes over new ones. The old ones are closed once all that
     * is under way on them is answered.
     */
    QUORATE_CLUSTER_ROUTER_RECONNECT = 5,
    /**
     * `as.send.id`, and nothing else of it: nobody waits for that send any more, and its connection is of no use. Close it, and call
     * quorate_cluster_router_lost for all that is under way on it.
     */
    QUORATE_CLUSTER_ROUTER_CLOSE = 6,
} quorate_cluster_router_output_kind;

/**
 * What a node does with a command.
 */
typedef enum quorate_cluster_decision {
    /**
     * What a newer core knows and this header does not.
     */
    QUORATE_CLUSTER_DECISION_UNLISTED = 0,
    /**
     * It serves it.
     */
    QUORATE_CLUSTER_DECISION_SERVE = 1,
    /**
     * The slot is another's: `owner_address` has it.
     */
    QUORATE_CLUSTER_DECISION_MOVED = 2,
    /**
     * The keys went to where the slot is going: to `migrating_to`.
     */
    QUORATE_CLUSTER_DECISION_ASK = 3,
    /**
     * Some keys are here and some are not.
     */
    QUORATE_CLUSTER_DECISION_TRY_AGAIN = 4,
    /**
     * The keys belong to several slots.
     */
    QUORATE_CLUSTER_DECISION_CROSS_SLOT = 5,
    /**
     * The slot is nobody's.
     */
    QUORATE_CLUSTER_DECISION_SLOT_UNSERVED = 6,
    /**
     * The cluster is down.
     */
    QUORATE_CLUSTER_DECISION_CLUSTER_DOWN = 7,
    /**
     * The cluster is down, and takes reads alone.
     */
    QUORATE_CLUSTER_DECISION_CLUSTER_DOWN_READ_ONLY = 8,
} quorate_cluster_decision;

/**
 * What a MOVED changed.
 */
typedef enum quorate_cluster_moved {
    /**
     * There is no such slot, or the map is full. Nothing changed.
     */
    QUORATE_CLUSTER_MOVED_IGNORED = 0,
    /**
     * Nothing: the map says so already.
     */
    QUORATE_CLUSTER_MOVED_KNOWN = 1,
    /**
     * A replica of the slot's shard is its primary now: a failover, so all slots of the shard went along.
     */
    QUORATE_CLUSTER_MOVED_FAILOVER = 2,
    /**
     * The slot belongs to another shard that is known: a migration.
     */
    QUORATE_CLUSTER_MOVED_MIGRATED = 3,
    /**
     * The slot belongs to a node that was another shard's replica. It makes a shard of its own.
     */
    QUORATE_CLUSTER_MOVED_REPLICA_LEFT = 4,
    /**
     * The slot belongs to a node that was not known. It makes a shard of its own.
     */
    QUORATE_CLUSTER_MOVED_NEW_NODE = 5,
} quorate_cluster_moved;

/**
 * What a command does to a key, as bits of quorate_cluster_key. The names are the server's.
 */
typedef enum quorate_cluster_key_access {
    /**
     * RO: it is read.
     */
    QUORATE_CLUSTER_KEY_READ_ONLY = 1,
    /**
     * RW: it is read and written.
     */
    QUORATE_CLUSTER_KEY_READ_WRITE = 2,
    /**
     * OW: it is written over, whatever it was.
     */
    QUORATE_CLUSTER_KEY_OVERWRITE = 4,
    /**
     * RM: it is removed.
     */
    QUORATE_CLUSTER_KEY_REMOVE = 8,
    /**
     * What it holds is told or copied.
     */
    QUORATE_CLUSTER_KEY_ACCESS = 16,
    /**
     * What it holds changes, or is told after it changed.
     */
    QUORATE_CLUSTER_KEY_UPDATE = 32,
    /**
     * Something is added to it, whatever it holds.
     */
    QUORATE_CLUSTER_KEY_INSERT = 64,
    /**
     * Something is taken from it.
     */
    QUORATE_CLUSTER_KEY_DELETE = 128,
    /**
     * It is no key, but hashed like one: the channel of sharded pub/sub.
     */
    QUORATE_CLUSTER_KEY_NOT_KEY = 256,
    /**
     * The rule may not find all keys.
     */
    QUORATE_CLUSTER_KEY_INCOMPLETE = 512,
    /**
     * What is done to it depends on other arguments.
     */
    QUORATE_CLUSTER_KEY_VARIABLE_FLAGS = 1024,
} quorate_cluster_key_access;

/**
 * Which node of a shard reads go to. Whoever reads from replicas may read what is out of date, and has to say READONLY to them once
 * a connection.
 */
typedef enum quorate_cluster_read_policy {
    /**
     * The primary alone.
     */
    QUORATE_CLUSTER_READ_PRIMARY = 0,
    /**
     * The replicas in turn; the primary if there is none.
     */
    QUORATE_CLUSTER_READ_ROUND_ROBIN_REPLICAS = 1,
    /**
     * All nodes in turn.
     */
    QUORATE_CLUSTER_READ_ROUND_ROBIN = 2,
    /**
     * Any replica; the primary if there is none.
     */
    QUORATE_CLUSTER_READ_RANDOM_REPLICA = 3,
    /**
     * Any node.
     */
    QUORATE_CLUSTER_READ_RANDOM = 4,
    /**
     * The node that answers soonest, of those that were measured; those that were not come first, so that they are.
     */
    QUORATE_CLUSTER_READ_LOWEST_LATENCY = 5,
    /**
     * The replicas of a zone in turn, then those of others, then the primary.
     */
    QUORATE_CLUSTER_READ_ZONE = 6,
    /**
     * The replicas of a zone in turn, then its primary, then the replicas of others, then the primary.
     */
    QUORATE_CLUSTER_READ_ZONE_WITH_PRIMARY = 7,
} quorate_cluster_read_policy;

/**
 * Whose rules hold where servers differ.
 */
typedef enum quorate_cluster_profile {
    /**
     * Redis 7.0: reports of masters without slots count towards a failure (redis/redis#5376).
     */
    QUORATE_CLUSTER_REDIS = 0,
    /**
     * Valkey 8: only masters with slots report and count; an election that was overtaken begins anew at once.
     */
    QUORATE_CLUSTER_VALKEY = 1,
} quorate_cluster_profile;

/**
 * Whose a slot is, to a node.
 */
typedef enum quorate_cluster_owner {
    /**
     * Nobody's.
     */
    QUORATE_CLUSTER_OWNER_NOBODY = 0,
    /**
     * The node's own.
     */
    QUORATE_CLUSTER_OWNER_ME = 1,
    /**
     * The node's primary's: the node is a replica.
     */
    QUORATE_CLUSTER_OWNER_MY_PRIMARY = 2,
    /**
     * Another's.
     */
    QUORATE_CLUSTER_OWNER_OTHER = 3,
} quorate_cluster_owner;

/**
 * Which node serves which slot, as one node told it or as several were merged. quorate_cluster_map_from_slots and its like read
 * one; a lookup is one load.
 *
 *     quorate_cluster_address asked = {"10.0.0.1", 6379};
 *     quorate_cluster_map *map;
 *     const quorate_cluster_map_node *node;
 *     quorate_cluster_map_from_slots(reply, len, asked, &map, NULL, 0);       // what CLUSTER SLOTS was answered
 *     node = quorate_cluster_map_node_for_key(map, key, key_len);
 *     if (node != NULL) connect_to(node->address.host, node->address.port);
 *
 * What a map hands out is valid until quorate_cluster_map_apply_moved changes it, or until it is freed.
 */
typedef struct quorate_cluster_map quorate_cluster_map;

/**
 * A node of a Redis Cluster: its failure detector, election, epochs and slots, which speak with those of real servers over the cluster
 * bus. It executes no commands but CLUSTER, and moves no keys.
 *
 * Time comes in as milliseconds of Unix time, randomness as a seed, and storage as "persist this" followed by "it is persisted". Tell
 * it what happened; after each call, do what its outputs say, in order. What follows a change that must be durable, such as a vote, is
 * held back until quorate_cluster_node_persisted.
 *
 *     quorate_cluster_node_config_init(&config, id, 7000, seed);
 *     quorate_cluster_node_new(&config, now, &node, NULL, 0);                   // 1. make it
 *     quorate_cluster_node_tick(node, now);                                     // 2. tell it what happened, every 100 ms at least
 *     while (quorate_cluster_node_poll(node, &output) == QUORATE_OK) {          // 3. do what it says
 *         if (output.kind == QUORATE_CLUSTER_NODE_SEND) write_to(output.as.send.link, &output.as.send.wire);
 *     }
 *
 * Links name connections, and are never used again. Late news of one that the node closed is QUORATE_ERR_UNKNOWN_LINK, and is to be
 * ignored. A refused input changes nothing.
 */
typedef struct quorate_cluster_node quorate_cluster_node;

/**
 * Where a command goes: its keys' slots, its tips and the map decide. What it hands out is valid until it is freed, but for merged
 * replies.
 *
 *     quorate_cluster_plan_new(args, count, map, NULL, &plan, NULL, 0);             // MGET of three keys
 *     quorate_cluster_plan_parts(plan, &parts, &part_count);
 *     for (i = 0; i < part_count; i++) write_to(&parts[i].node, &parts[i].wire);
 *     quorate_cluster_plan_merge(plan, replies, part_count, &reply, NULL, 0);       // one reply, in the order of the keys
 */
typedef struct quorate_cluster_plan quorate_cluster_plan;

/**
 * Chooses nodes for reads, by one policy. The same seed and questions give the same choices.
 */
typedef struct quorate_cluster_read_router quorate_cluster_read_router;

/**
 * The client of a Redis Cluster without its sockets: it knows where commands go, follows redirects, tries again, asks for maps, and
 * never does a write twice that may have been done.
 *
 * Give it commands, do what its outputs say, and tell it what came of it. Call quorate_cluster_router_tick at
 * quorate_cluster_router_next_tick. Times are milliseconds of any clock that does not go back.
 *
 *     quorate_cluster_address seed = {"10.0.0.1", 6379};
 *     quorate_cluster_router_config_init(&config, &seed, 1);
 *     quorate_cluster_router_new(&config, &router, NULL, 0);
 *     quorate_cluster_router_submit(router, args, count, now, &request);             // 1. a command
 *     while (quorate_cluster_router_poll(router, &output) == QUORATE_OK) {           // 2. do what it says
 *         switch (output.kind) {
 *         case QUORATE_CLUSTER_ROUTER_SEND:                                          // 3. and tell it what came of it
 *             write_to(&output.as.send.node, &output.as.send.wire);                  //    quorate_cluster_router_reply
 *             break;
 *         case QUORATE_CLUSTER_ROUTER_REFRESH:
 *             ask_for_map(output.as.refresh.nodes, output.as.refresh.count);         //    quorate_cluster_router_topology
 *             break;
 *         case QUORATE_CLUSTER_ROUTER_DONE:
 *             write_answer(output.as.done.request, &output.as.done.reply);
 *             break;
 *         default:
 *             break;
 *         }
 *     }
 *
 * A refused input changes nothing. Inputs are copied.
 */
typedef struct quorate_cluster_router quorate_cluster_router;

/**
 * Steps of a plan, to be carried out in order; each is over when its reply is there. quorate_cluster_create, _reshard, _rebalance,
 * _move_slot and _fix make them, as redis-cli --cluster would go about it.
 *
 *     quorate_cluster_reshard(map, 100, id, NULL, 0, &steps, NULL, 0);
 *     while (quorate_cluster_steps_next(steps, &step) == QUORATE_OK) puts(step.text);
 *     quorate_cluster_steps_free(steps);
 */
typedef struct quorate_cluster_steps quorate_cluster_steps;

/**
 * Keeps subscriptions to sharded channels where their slots are. It opens no connection: tell it what happened, and do what its
 * outputs say.
 */
typedef struct quorate_cluster_subscriptions quorate_cluster_subscriptions;

/**
 * Where a node of a cluster listens for clients.
 */
typedef struct quorate_cluster_address {
    /**
     * An IP address or a name, without brackets. Ended by NUL; NULL in what comes out where no address is known.
     */
    const char *host;
    /**
     * The port.
     */
    uint16_t port;
} quorate_cluster_address;

/**
 * A key among the arguments of a command.
 */
typedef struct quorate_cluster_key {
    /**
     * Which argument, the command's name being 0.
     */
    uint32_t index;
    /**
     * What is done to it: bits of quorate_cluster_key_access.
     */
    uint32_t access;
} quorate_cluster_key;

/**
 * What a command is, as the server's COMMAND tells it.
 */
typedef struct quorate_cluster_command {
    /**
     * Its name in small letters; a subcommand's behind a `|`. Valid for ever.
     */
    struct quorate_bytes name;
    /**
     * How many arguments it has, its name included; at least so many if it is negative.
     */
    int32_t arity;
    /**
     * Which nodes it goes to.
     */
    enum quorate_cluster_request_policy request_policy;
    /**
     * What becomes of several replies.
     */
    enum quorate_cluster_response_policy response_policy;
    /**
     * Whether it only reads, so that a replica may answer it.
     */
    bool readonly;
} quorate_cluster_command;

/**
 * A node, as far as the answer told. CLUSTER NODES tells most. Texts are ended by NUL, and NULL where they were not told.
 */
typedef struct quorate_cluster_map_node {
    /**
     * Its name of 40 hexadecimal digits; "" where a server of before 4.0 did not say it.
     */
    const char *id;
    /**
     * Where clients reach it. Its host is NULL where the server does not know.
     */
    struct quorate_cluster_address address;
    /**
     * Its IP address, where it was told apart from the address.
     */
    const char *ip;
    /**
     * Its name in the network, where it was told apart from the address.
     */
    const char *hostname;
    /**
     * Its availability zone.
     */
    const char *zone;
    /**
     * Its config epoch (a replica's is its primary's). 0 where it was not told: only CLUSTER NODES does.
     */
    uint64_t config_epoch;
    /**
     * How far its replication is. 0 where it was not told: only CLUSTER SHARDS does.
     */
    uint64_t replication_offset;
    /**
     * What it is for its shard.
     */
    enum quorate_cluster_role role;
    /**
     * How it does.
     */
    enum quorate_cluster_health health;
    /**
     * The port for clients over TLS, where there is one beside the plain one; else 0.
     */
    uint16_t tls_port;
    /**
     * The port of the cluster bus; 0 where it was not told.
     */
    uint16_t bus_port;
    /**
     * Whether it is the node that was asked. Only CLUSTER NODES tells it.
     */
    bool myself;
    /**
     * Whether the one that was asked is known to have no link to it. Only CLUSTER NODES tells it.
     */
    bool unlinked;
} quorate_cluster_map_node;

/**
 * A primary and its replicas.
 */
typedef struct quorate_cluster_shard {
    /**
     * Who serves its slots; NULL if nobody is known to.
     */
    const struct quorate_cluster_map_node *primary;
    /**
     * Who copies the primary.
     */
    const struct quorate_cluster_map_node *const *replicas;
    /**
     * How many.
     */
    size_t replica_count;
} quorate_cluster_shard;

/**
 * Slots, one after the other, that one shard serves, or nobody.
 */
typedef struct quorate_cluster_range {
    /**
     * Whose they are; NULL for nobody's.
     */
    const struct quorate_cluster_shard *shard;
    /**
     * The first.
     */
    uint16_t first;
    /**
     * The last, which is among them.
     */
    uint16_t last;
} quorate_cluster_range;

/**
 * A slot on its way from one node to another.
 */
typedef struct quorate_cluster_open_slot {
    /**
     * The name of the other node. Ended by NUL.
     */
    const char *peer;
    /**
     * Whether the node that was asked gives it away.
     */
    enum quorate_cluster_way way;
    /**
     * Which slot.
     */
    uint16_t slot;
} quorate_cluster_open_slot;

/**
 * Which slots are served.
 */
typedef struct quorate_cluster_coverage {
    /**
     * Those that have no shard.
     */
    const struct quorate_cluster_range *missing;
    /**
     * How many ranges that are; 0 if every slot has a shard.
     */
    size_t missing_count;
    /**
     * How many slots have a shard.
     */
    uint16_t assigned;
    /**
     * How many have a shard whose primary failed or is unknown.
     */
    uint16_t unserved;
} quorate_cluster_coverage;

/**
 * Settings of a node, to be filled by quorate_cluster_node_config_init before single ones are changed. Names are those of redis.conf,
 * without `cluster-`. Texts are ended by NUL. Flags are 0 for no and anything else for yes.
 */
typedef struct quorate_cluster_node_config {
    /**
     * The node's name, if no file of it is read: 40 digits and small letters, drawn at random by whoever makes the first one.
     */
    const char *id;
    /**
     * announce-ip: where others reach it. Default "": they see where it connects from, and it learns it from them.
     */
    const char *announce_ip;
    /**
     * announce-hostname. Default "": none.
     */
    const char *hostname;
    /**
     * Where randomness begins.
     */
    uint64_t seed;
    /**
     * node-timeout: silence in milliseconds after which a node is suspected. Default 15,000; at least 1.
     */
    uint64_t node_timeout;
    /**
     * replica-validity-factor: how many timeouts a replica may have been without its master to take its place. 0 for any. Default 10.
     */
    uint32_t replica_validity_factor;
    /**
     * repl-ping-replica-period in seconds. Default 10.
     */
    uint32_t repl_ping_period_s;
    /**
     * migration-barrier: how many replicas a master keeps when another takes one of them. Default 1.
     */
    uint32_t migration_barrier;
    /**
     * The longest message that is read, in bytes. Default 64 MiB.
     */
    uint32_t max_message;
    /**
     * Whose rules hold: a quorate_cluster_profile. Default QUORATE_CLUSTER_REDIS.
     */
    uint32_t profile;
    /**
     * The port for clients.
     */
    uint16_t port;
    /**
     * The other port for clients: the one over TLS, if the bus is plain. Default 0: none.
     */
    uint16_t other_port;
    /**
     * The port of the bus. Default 10,000 above the port for clients.
     */
    uint16_t bus_port;
    /**
     * The most nodes known at once; those beyond are passed over. Default 4,096; from 1 to 65,534.
     */
    uint16_t max_nodes;
    /**
     * allow-replica-migration. Default yes.
     */
    uint8_t allow_replica_migration;
    /**
     * replica-no-failover: take the master's place only if told to. Default no.
     */
    uint8_t replica_no_failover;
    /**
     * require-full-coverage: down as a whole if a slot is not served. Default yes.
     */
    uint8_t require_full_coverage;
    /**
     * Put out traces. Default no.
     */
    uint8_t trace;
} quorate_cluster_node_config;

/**
 * A connection to be opened.
 */
typedef struct quorate_cluster_node_connect {
    /**
     * What it is called from now on.
     */
    uint64_t link;
    /**
     * Where to: an IP address, and the port of a bus.
     */
    struct quorate_cluster_address address;
} quorate_cluster_node_connect;

/**
 * A message to be sent.
 */
typedef struct quorate_cluster_node_send {
    /**
     * Over which connection.
     */
    uint64_t link;
    /**
     * The message as it goes over the wire.
     */
    struct quorate_bytes wire;
} quorate_cluster_node_send;

/**
 * What must survive a restart.
 */
typedef struct quorate_cluster_node_persist {
    /**
     * What to answer with.
     */
    uint64_t ticket;
    /**
     * The whole file, as nodes.conf has it. Ended by NUL.
     */
    const char *text;
    /**
     * Whether it has to be on the disk: then nothing else is given out until quorate_cluster_node_persisted. If not, nothing needs to
     * be answered.
     */
    bool fsync;
} quorate_cluster_node_persist;

/**
 * A primary to be replicated.
 */
typedef struct quorate_cluster_node_primary {
    /**
     * Its name. Ended by NUL.
     */
    const char *id;
    /**
     * Where it is for clients.
     */
    struct quorate_cluster_address address;
} quorate_cluster_node_primary;

/**
 * Slots that are another's.
 */
typedef struct quorate_cluster_slots {
    /**
     * Which, in order.
     */
    const uint16_t *slots;
    /**
     * How many.
     */
    size_t count;
} quorate_cluster_slots;

/**
 * A message for subscribers.
 */
typedef struct quorate_cluster_node_published {
    /**
     * On which channel.
     */
    struct quorate_bytes channel;
    /**
     * What it says.
     */
    struct quorate_bytes message;
    /**
     * Whether it came by SPUBLISH.
     */
    bool sharded;
} quorate_cluster_node_published;

/**
 * A message for a module.
 */
typedef struct quorate_cluster_node_module_message {
    /**
     * The name of who sent it. Ended by NUL.
     */
    const char *from;
    /**
     * Which module.
     */
    uint64_t module;
    /**
     * What it says.
     */
    struct quorate_bytes payload;
    /**
     * What kind it is, as the module likes.
     */
    uint8_t kind;
} quorate_cluster_node_module_message;

/**
 * Why something happened, or did not. Only with `trace` of the settings.
 */
typedef struct quorate_cluster_node_trace {
    /**
     * What happened, in snake case, such as "vote_refused". Ended by NUL.
     */
    const char *kind;
    /**
     * What goes with it, as a JSON object in one line, by name. Ended by NUL.
     */
    const char *json;
} quorate_cluster_node_trace;

/**
 * What an output of a node holds. Its kind says which member.
 */
typedef union quorate_cluster_node_output_as {
    /**
     * QUORATE_CLUSTER_NODE_CONNECT
     */
    struct quorate_cluster_node_connect connect;
    /**
     * QUORATE_CLUSTER_NODE_CLOSE: which link
     */
    uint64_t close;
    /**
     * QUORATE_CLUSTER_NODE_SEND
     */
    struct quorate_cluster_node_send send;
    /**
     * QUORATE_CLUSTER_NODE_PERSIST
     */
    struct quorate_cluster_node_persist persist;
    /**
     * QUORATE_CLUSTER_NODE_BECOME_REPLICA_OF
     */
    struct quorate_cluster_node_primary primary;
    /**
     * QUORATE_CLUSTER_NODE_STATE_CHANGED
     */
    enum quorate_cluster_state state;
    /**
     * QUORATE_CLUSTER_NODE_SLOTS_LOST
     */
    struct quorate_cluster_slots slots_lost;
    /**
     * QUORATE_CLUSTER_NODE_PAUSE_WRITES: in milliseconds of Unix time
     */
    uint64_t pause_until;
    /**
     * QUORATE_CLUSTER_NODE_PUBLISHED
     */
    struct quorate_cluster_node_published published;
    /**
     * QUORATE_CLUSTER_NODE_MODULE_MESSAGE
     */
    struct quorate_cluster_node_module_message module_message;
    /**
     * QUORATE_CLUSTER_NODE_TRACE
     */
    struct quorate_cluster_node_trace trace;
} quorate_cluster_node_output_as;

/**
 * What the caller must do, or may want to know. Its views are valid until the next poll of the node, or until it is freed.
 */
typedef struct quorate_cluster_node_output {
    /**
     * What it is.
     */
    enum quorate_cluster_node_output_kind kind;
    /**
     * What it holds, by its kind.
     */
    union quorate_cluster_node_output_as as;
} quorate_cluster_node_output;

/**
 * How a node stands. What it knows of others, quorate_cluster_node_map and CLUSTER NODES tell.
 */
typedef struct quorate_cluster_status {
    /**
     * Its name. Ended by NUL.
     */
    const char *id;
    /**
     * The name of its master. Ended by NUL; NULL if it is a master itself, or does not know it.
     */
    const char *master;
    /**
     * The epoch that it knows of.
     */
    uint64_t current_epoch;
    /**
     * Its own config epoch.
     */
    uint64_t config_epoch;
    /**
     * The epoch in which it last gave its vote.
     */
    uint64_t last_vote_epoch;
    /**
     * How many masters have slots, as it was last counted.
     */
    uint32_t size;
    /**
     * Whether it takes the cluster to be working.
     */
    enum quorate_cluster_state state;
    /**
     * Whether it is a master.
     */
    bool is_master;
} quorate_cluster_status;

/**
 * What one node gets of a command.
 */
typedef struct quorate_cluster_part {
    /**
     * Which node.
     */
    struct quorate_cluster_address node;
    /**
     * The command as it goes over the wire, with the arguments of this part alone. In memory, that of the next part follows.
     */
    struct quorate_bytes wire;
    /**
     * Which arguments, by their places in the whole command, in order; its name is the first.
     */
    const uint32_t *arguments;
    /**
     * How many.
     */
    size_t argument_count;
    /**
     * Which of the command's keys these are, counted from 0.
     */
    const uint32_t *keys;
    /**
     * How many.
     */
    size_t key_count;
    /**
     * The slot of its keys; -1 if it has none.
     */
    int32_t slot;
} quorate_cluster_part;

/**
 * One step. Its views are valid until the next one is asked for, or until the steps are freed.
 */
typedef struct quorate_cluster_step {
    /**
     * What is to be done, and which of the others say something.
     */
    enum quorate_cluster_step_kind kind;
    /**
     * Who gets the command, or has the keys.
     */
    struct quorate_cluster_address node;
    /**
     * Who gets the keys.
     */
    struct quorate_cluster_address to;
    /**
     * The command as it goes over the wire.
     */
    struct quorate_bytes wire;
    /**
     * The nodes that are waited for.
     */
    const struct quorate_cluster_address *nodes;
    /**
     * How many.
     */
    size_t node_count;
    /**
     * The step in words, such as "10.0.0.1:6379 CLUSTER SETSLOT 5 STABLE". Ended by NUL.
     */
    const char *text;
    /**
     * Whose keys move.
     */
    uint16_t slot;
} quorate_cluster_step;

/**
 * How much a primary should have, beside others.
 */
typedef struct quorate_cluster_weight {
    /**
     * Its id. Ended by NUL.
     */
    const char *id;
    /**
     * Its weight; 1 is that of nodes that are not named. One of weight 0 gives all that it has.
     */
    float weight;
} quorate_cluster_weight;

/**
 * What one primary says of its slots.
 */
typedef struct quorate_cluster_node_slots {
    /**
     * What it answered to CLUSTER NODES.
     */
    const struct quorate_cluster_map *map;
    /**
     * What it answered to CLUSTER COUNTKEYSINSLOT, in all databases together: QUORATE_CLUSTER_SLOTS numbers, one for each slot. Those of slots
     * that are nobody's, open, or claimed twice matter, and those of keys on another node than the slot's owner.
     */
    const uint64_t *keys;
} quorate_cluster_node_slots;

/**
 * What the caller must do, or may want to know. Its views are valid until the next poll of the subscriptions, or until they are freed.
 */
typedef struct quorate_cluster_subscription_output {
    /**
     * What it is, and which of the others say something.
     */
    enum quorate_cluster_subscription_kind kind;
    /**
     * Which node.
     */
    struct quorate_cluster_address node;
    /**
     * Which channels.
     */
    const struct quorate_bytes *channels;
    /**
     * How many.
     */
    size_t count;
    /**
     * A command as it goes over the wire.
     */
    struct quorate_bytes wire;
    /**
     * What a message says.
     */
    struct quorate_bytes payload;
} quorate_cluster_subscription_output;

/**
 * An error that is about where a command should go, or when.
 */
typedef struct quorate_cluster_redirect {
    /**
     * What it means.
     */
    enum quorate_cluster_redirect_kind kind;
    /**
     * Of MOVED and ASK: which slot.
     */
    uint16_t slot;
    /**
     * Of MOVED and ASK: the port of who has it.
     */
    uint16_t port;
    /**
     * Of MOVED and ASK: the host of who has it. Ended by NUL.
     */
    char host[QUORATE_CLUSTER_HOST_SIZE];
} quorate_cluster_redirect;

/**
 * Settings of a router, to be filled by quorate_cluster_router_config_init before single ones are changed. Times are milliseconds. How long
 * nodes may be silent is set by quorate_cluster_router_set_answer_timeout.
 */
typedef struct quorate_cluster_router_config {
    /**
     * Where the first map is asked for. At least one.
     */
    const struct quorate_cluster_address *seeds;
    /**
     * How many.
     */
    size_t seed_count;
    /**
     * The name of a zone, where `reads` has one. Ended by NUL. Default NULL.
     */
    const char *zone;
    /**
     * The first wait before a command is tried again; each is up to twice as long as the one before. Default 8.
     */
    uint64_t backoff_ms;
    /**
     * The most that it doubles to. Default 512.
     */
    uint64_t max_backoff_ms;
    /**
     * The least time between two questions for the map, unless there is none. Default 1,000.
     */
    uint64_t refresh_every_ms;
    /**
     * How long a node that could not be reached is passed over where another will do. Default 15,000.
     */
    uint64_t avoid_for_ms;
    /**
     * What is random.
     */
    uint64_t seed;
    /**
     * Where reads go: a quorate_cluster_read_policy. Default QUORATE_CLUSTER_READ_PRIMARY.
     */
    uint32_t reads;
    /**
     * How often a command is sent elsewhere before it is given up. Default 16.
     */
    uint32_t max_redirects;
    /**
     * How often a command is tried again for another reason before it is given up. Default 100: some 36 seconds, for a cluster replaces a
     * primary after 15 at the earliest (cluster-node-timeout).
     */
    uint32_t max_retries;
    /**
     * Whether a write is sent again that may have been done already, because the connection was lost behind it. 0 for no, which is the
     * default: its fate is unknown, and the caller is told so.
     */
    uint8_t retry_writes;
} quorate_cluster_router_config;

/**
 * Commands to be sent. If quorate_cluster_router_is_blocking says so, over a connection of their own.
 */
typedef struct quorate_cluster_send {
    /**
     * What to answer with.
     */
    uint64_t id;
    /**
     * Who gets it.
     */
    struct quorate_cluster_address node;
    /**
     * The commands as they go over the wire.
     */
    struct quorate_bytes wire;
    /**
     * How many replies come.
     */
    uint32_t replies;
    /**
     * Whether the connection must have said READONLY: the node is a replica.
     */
    bool readonly;
} quorate_cluster_send;

/**
 * A question for the map.
 */
typedef struct quorate_cluster_refresh {
    /**
     * Whom to ask, best first.
     */
    const struct quorate_cluster_address *nodes;
    /**
     * How many.
     */
    size_t count;
} quorate_cluster_refresh;

/**
 * A request that is over.
 */
typedef struct quorate_cluster_done {
    /**
     * Which.
     */
    uint64_t request;
    /**
     * What the nodes replied, errors of theirs too. If there is no reply, the error that was answered last, or a null if nobody
     * answered.
     */
    struct quorate_resp_reply reply;
    /**
     * Why there is no reply, in words. Ended by NUL; NULL if there is one.
     */
    const char *message;
    /**
     * QUORATE_OK if there is a reply. QUORATE_ERR_UNKNOWN_OUTCOME if the connection was lost behind a write, which may have been done;
     * QUORATE_ERR_TIMED_OUT if its deadline came first, and nothing was done; QUORATE_ERR_TOO_MANY_REDIRECTS, QUORATE_ERR_TOO_MANY_RETRIES; else as quorate_cluster_plan_new and quorate_cluster_plan_merge.
     */
    enum quorate_status status;
} quorate_cluster_done;

/**
 * A map that changed.
 */
typedef struct quorate_cluster_changed {
    /**
     * What changed, as quorate_cluster_map_diff has it. Ended by NUL.
     */
    const char *json;
    /**
     * How many changes that are.
     */
    size_t count;
} quorate_cluster_changed;

/**
 * What an output of a router holds. Its kind says which member.
 */
typedef union quorate_cluster_router_output_as {
    /**
     * QUORATE_CLUSTER_ROUTER_SEND, QUORATE_CLUSTER_ROUTER_RECONNECT, QUORATE_CLUSTER_ROUTER_CLOSE
     */
    struct quorate_cluster_send send;
    /**
     * QUORATE_CLUSTER_ROUTER_REFRESH
     */
    struct quorate_cluster_refresh refresh;
    /**
     * QUORATE_CLUSTER_ROUTER_DONE
     */
    struct quorate_cluster_done done;
    /**
     * QUORATE_CLUSTER_ROUTER_CHANGED
     */
    struct quorate_cluster_changed changed;
} quorate_cluster_router_output_as;

/**
 * What the caller must do, or may want to know. Its views are valid until the next poll of the router, or until it is freed.
 */
typedef struct quorate_cluster_router_output {
    /**
     * What it is.
     */
    enum quorate_cluster_router_output_kind kind;
    /**
     * What it holds, by its kind.
     */
    union quorate_cluster_router_output_as as;
} quorate_cluster_router_output;

/**
 * What a node is asked, what it knows of the slot, and how it stands. What is left 0 does not hold.
 */
typedef struct quorate_cluster_asked {
    /**
     * Whose the slot is: a quorate_cluster_owner.
     */
    uint32_t owner;
    /**
     * Where the primary, or the other, is. Else it is not looked at.
     */
    struct quorate_cluster_address owner_address;
    /**
     * Where the slot is going, if the node gives it away; else its host is NULL.
     */
    struct quorate_cluster_address migrating_to;
    /**
     * How many keys the command has, or all commands of a transaction.
     */
    uint32_t keys;
    /**
     * How many of them differ from each other; 0 for all.
     */
    uint32_t distinct_keys;
    /**
     * How many of them the node does not hold.
     */
    uint32_t missing_keys;
    /**
     * Whether the node is taking the slot over.
     */
    bool importing;
    /**
     * Whether the keys belong to several slots.
     */
    bool several_slots;
    /**
     * Whether the command writes.
     */
    bool write;
    /**
     * Whether it is about sharded pub/sub.
     */
    bool pubsub_shard;
    /**
     * Whether it is MIGRATE.
     */
    bool migrate;
    /**
     * Whether ASKING came right before it.
     */
    bool asking;
    /**
     * Whether the connection said READONLY.
     */
    bool readonly;
    /**
     * Whether the node takes the cluster to be down.
     */
    bool cluster_down;
    /**
     * cluster-allow-reads-when-down: a server's default is no.
     */
    bool allow_reads_when_down;
    /**
     * cluster-allow-pubsubshard-when-down: a server's default is yes.
     */
    bool allow_pubsub_when_down;
} quorate_cluster_asked;

/**
 * The keys of one slot, as quorate_cluster_group_by_slot finds them.
 */
typedef struct quorate_cluster_group {
    /**
     * Where the group starts in `order`.
     */
    size_t first;
    /**
     * How many keys it has: 1 or more.
     */
    size_t count;
    /**
     * The slot.
     */
    uint16_t slot;
} quorate_cluster_group;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- What is known of each command: which of its arguments are keys, and how a cluster takes it. ---- */

/**
 * The keys of a command of `count` arguments at `args`, in the order in which the server finds them: what its COMMAND
 * GETKEYSANDFLAGS says, without asking it. Channels of sharded pub/sub are among them. `keys` has room for `cap` of them;
 * `key_count` becomes how many there are, also with QUORATE_ERR_BUFFER_TOO_SMALL, which writes nothing else.
 *
 * QUORATE_ERR_UNKNOWN_COMMAND, QUORATE_ERR_WRONG_ARITY, QUORATE_ERR_INVALID_ARGUMENTS.
 */
enum quorate_status quorate_cluster_keys_of(const struct quorate_bytes *args,
                                            size_t count,
                                            struct quorate_cluster_key *keys,
                                            size_t cap,
                                            size_t *key_count);

/**
 * What is known of the command that begins with these `count` arguments, in any case; if it has subcommands, of the one that is
 * named. QUORATE_ERR_UNKNOWN_COMMAND if neither Redis 8.2 nor Valkey 9.1 has one of that name.
 */
enum quorate_status quorate_cluster_command_info(const struct quorate_bytes *args,
                                                 size_t count,
                                                 struct quorate_cluster_command *command);

/* ---- Which node serves which slot. ---- */

/**
 * Makes a map of no nodes, which quorate_cluster_map_apply_moved can fill. Free it with quorate_cluster_map_free.
 */
struct quorate_cluster_map *quorate_cluster_map_new(void);

/**
 * The node that serves the slot of a key. NULL if nobody is known to, or on misuse.
 */
const struct quorate_cluster_map_node *quorate_cluster_map_node_for_key(const struct quorate_cluster_map *map,
                                                                        const uint8_t *key,
                                                                        size_t len);

/**
 * The node that serves a slot. NULL if nobody is known to, or on misuse.
 */
const struct quorate_cluster_map_node *quorate_cluster_map_node_for_slot(const struct quorate_cluster_map *map,
                                                                         uint32_t slot);

/**
 * The shard that serves a slot. NULL if there is none, or on misuse.
 */
const struct quorate_cluster_shard *quorate_cluster_map_shard_for_slot(const struct quorate_cluster_map *map,
                                                                       uint32_t slot);

/**
 * The nodes, in the order in which they were told: `count` of them.
 */
enum quorate_status quorate_cluster_map_nodes(const struct quorate_cluster_map *map,
                                              const struct quorate_cluster_map_node **nodes,
                                              size_t *count);

/**
 * The shards, those without slots too: `count` of them.
 */
enum quorate_status quorate_cluster_map_shards(const struct quorate_cluster_map *map,
                                               const struct quorate_cluster_shard **shards,
                                               size_t *count);

/**
 * The slots that have a shard, in order, in as few ranges as there are: `count` of them.
 */
enum quorate_status quorate_cluster_map_ranges(const struct quorate_cluster_map *map,
                                               const struct quorate_cluster_range **ranges,
                                               size_t *count);

/**
 * The slots on their way, as the node that was asked told of itself: `count` of them. Only CLUSTER NODES tells them.
 */
enum quorate_status quorate_cluster_map_open_slots(const struct quorate_cluster_map *map,
                                                   const struct quorate_cluster_open_slot **slots,
                                                   size_t *count);

/**
 * Which slots are served, and which are not.
 */
enum quorate_status quorate_cluster_map_coverage(const struct quorate_cluster_map *map,
                                                 struct quorate_cluster_coverage *coverage);

/**
 * The shard of each of the QUORATE_CLUSTER_SLOTS slots, as a place in quorate_cluster_map_shards; 65,535 for nobody's. NULL on
 * misuse.
 */
const uint16_t *quorate_cluster_map_table(const struct quorate_cluster_map *map);

/* ---- A node of a cluster, and the messages that nodes send each other. ---- */

/**
 * Makes a node that knows nobody: a master without slots. Free it with quorate_cluster_node_free.
 *
 * QUORATE_ERR_INVALID_CONFIG for a setting that is outside its range; the reason is written to the `cap` bytes at `error`, ended by
 * NUL, unless that is NULL. QUORATE_ERR_INVALID_ARGUMENT for text that is not UTF-8, or a number that is none of its enum.
 */
enum quorate_status quorate_cluster_node_new(const struct quorate_cluster_node_config *config,
                                             uint64_t now,
                                             struct quorate_cluster_node **node,
                                             char *error,
                                             size_t cap);

/**
 * Makes a node of its file: the text of the last QUORATE_CLUSTER_NODE_PERSIST, ended by NUL. The name in it holds, whatever the settings
 * say. As quorate_cluster_node_new; QUORATE_ERR_INVALID_LINE.
 */
enum quorate_status quorate_cluster_node_restore(const struct quorate_cluster_node_config *config,
                                                 const char *text,
                                                 uint64_t now,
                                                 struct quorate_cluster_node **node,
                                                 char *error,
                                                 size_t cap);

/**
 * The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing, or when a write must be answered first.
 */
enum quorate_status quorate_cluster_node_poll(struct quorate_cluster_node *node,
                                              struct quorate_cluster_node_output *output);

/**
 * The clock reads `now`. To be called every 100 milliseconds.
 */
enum quorate_status quorate_cluster_node_tick(struct quorate_cluster_node *node, uint64_t now);

/**
 * Somebody connected to the bus, from the IP address `peer_ip`, to `own_ip` of this machine. `link` becomes what the connection is called.
 */
enum quorate_status quorate_cluster_node_accept(struct quorate_cluster_node *node,
                                                const char *peer_ip,
                                                const char *own_ip,
                                                uint64_t now,
                                                uint64_t *link);

/**
 * cluster-announce-human-nodename: what other nodes call this one in their logs and files. QUORATE_ERR_INVALID_CONFIG for what a node's
 * file cannot hold.
 */
enum quorate_status quorate_cluster_node_set_human_name(struct quorate_cluster_node *node,
                                                        const char *name,
                                                        uint64_t now);

/**
 * A connection that was asked for stands. QUORATE_ERR_UNKNOWN_LINK for one that was closed meanwhile.
 */
enum quorate_status quorate_cluster_node_connected(struct quorate_cluster_node *node, uint64_t link, uint64_t now);

/**
 * A connection is gone, or did not come about. QUORATE_ERR_UNKNOWN_LINK for one that was closed meanwhile.
 */
enum quorate_status quorate_cluster_node_disconnected(struct quorate_cluster_node *node, uint64_t link, uint64_t now);

/**
 * `len` bytes came over a connection. Any split of them is taken alike.
 *
 * QUORATE_ERR_UNKNOWN_LINK; the errors of bytes that are no messages, from QUORATE_ERR_BAD_SIGNATURE to QUORATE_ERR_BAD_EXTENSION. Those
 * around them were taken, unless the node closes the link.
 */
enum quorate_status quorate_cluster_node_received(struct quorate_cluster_node *node,
                                                  uint64_t link,
                                                  const uint8_t *data,
                                                  size_t len,
                                                  uint64_t now);

/**
 * A client sent a command of the family CLUSTER: `count` arguments at `args`, the first of which is CLUSTER. `answer` may be given once
 * the outputs are carried out; it is valid until the next command. Everything of Redis 7.0 is there but what is about keys themselves.
 */
enum quorate_status quorate_cluster_node_command(struct quorate_cluster_node *node,
                                                 const struct quorate_bytes *args,
                                                 size_t count,
                                                 uint64_t now,
                                                 struct quorate_resp_reply *answer);

/**
 * How far the replication of this node is, in bytes of its history, and how its connection to the master does: whether it stands
 * (`connected` is not 0), and since when it does not, or when the master was last heard of.
 */
enum quorate_status quorate_cluster_node_set_replication(struct quorate_cluster_node *node,
                                                         uint64_t offset,
                                                         uint8_t connected,
                                                         uint64_t at,
                                                         uint64_t now);

/**
 * How many keys there are in a slot. Slots from 16,384 on have none.
 */
enum quorate_status quorate_cluster_node_set_keys(struct quorate_cluster_node *node, uint16_t slot, uint64_t keys);

/**
 * Sends a message of PUBLISH to all nodes, or, if `sharded` is not 0, one of SPUBLISH to those of the same shard.
 */
enum quorate_status quorate_cluster_node_publish(struct quorate_cluster_node *node,
                                                 struct quorate_bytes channel,
                                                 struct quorate_bytes message,
                                                 uint8_t sharded,
                                                 uint64_t now);

/**
 * The file of that ticket is on the disk. QUORATE_ERR_UNKNOWN_TICKET if it was not given out.
 */
enum quorate_status quorate_cluster_node_persisted(struct quorate_cluster_node *node, uint64_t ticket);

/**
 * How the node stands. Its texts are valid until the same is asked again, or until the node is freed.
 */
enum quorate_status quorate_cluster_node_status(struct quorate_cluster_node *node,
                                                struct quorate_cluster_status *status);

/**
 * How the node sees the cluster, as clients would be told. Free it with quorate_cluster_map_free. NULL on misuse.
 */
struct quorate_cluster_map *quorate_cluster_node_map(const struct quorate_cluster_node *node);

/**
 * Reads one whole message of the cluster bus, `len` bytes, and appends what it says to `buffer`, as a JSON object in one line: its
 * "header" and its "body". For who watches a cluster.
 *
 * The errors from QUORATE_ERR_BAD_SIGNATURE to QUORATE_ERR_BAD_EXTENSION; the reason is written to the `cap` bytes at `error`, ended by
 * NUL, unless that is NULL.
 */
enum quorate_status quorate_cluster_decode_message(const uint8_t *data,
                                                   size_t len,
                                                   struct quorate_buffer *buffer,
                                                   char *error,
                                                   size_t cap);

/* ---- What a node of a cluster is made with. ---- */

/**
 * Fills in the defaults, for a node of that name, port for clients and randomness. The text is not copied before
 * quorate_cluster_node_new.
 */
enum quorate_status quorate_cluster_node_config_init(struct quorate_cluster_node_config *config,
                                                     const char *id,
                                                     uint16_t port,
                                                     uint64_t seed);

/* ---- Which nodes a command goes to, and what becomes of their replies. ---- */

/**
 * Makes one that goes by that quorate_cluster_read_policy. `zone` is the name of a zone where the policy has one, and may else be
 * NULL; `seed` decides what is random. Free it with quorate_cluster_read_router_free.
 */
enum quorate_status quorate_cluster_read_router_new(uint32_t policy,
                                                    const char *zone,
                                                    uint64_t seed,
                                                    struct quorate_cluster_read_router **reads);

/**
 * Takes in how long the node of that id took to answer, for QUORATE_CLUSTER_READ_LOWEST_LATENCY.
 */
enum quorate_status quorate_cluster_read_router_measured(struct quorate_cluster_read_router *reads,
                                                         const char *id,
                                                         uint64_t microseconds);

/**
 * The node that the next read of a slot goes to, a view of `map`. NULL if nobody who serves it can be reached, or on misuse.
 */
const struct quorate_cluster_map_node *quorate_cluster_read_router_choose(struct quorate_cluster_read_router *reads,
                                                                          const struct quorate_cluster_map *map,
                                                                          uint32_t slot);

/**
 * Plans where a command of `count` arguments at `args` goes. Reads go where `reads` says, to primaries if it is NULL. Free the plan
 * with quorate_cluster_plan_free.
 *
 * A command whose tips allow it is split by slot, even where one node serves several of them, because the server takes keys of one
 * slot only. What is split is not atomic any more.
 *
 * QUORATE_ERR_CROSS_SLOT if it cannot be split, QUORATE_ERR_SLOT_UNSERVED, QUORATE_ERR_NO_NODES, and as quorate_cluster_keys_of; the
 * reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
 */
enum quorate_status quorate_cluster_plan_new(const struct quorate_bytes *args,
                                             size_t count,
                                             const struct quorate_cluster_map *map,
                                             struct quorate_cluster_read_router *reads,
                                             struct quorate_cluster_plan **plan,
                                             char *error,
                                             size_t cap);

/**
 * Who gets what: `count` parts. Those for one node stand together, and so do their bytes: they can leave in one write.
 */
enum quorate_status quorate_cluster_plan_parts(const struct quorate_cluster_plan *plan,
                                               const struct quorate_cluster_part **parts,
                                               size_t *count);

/**
 * Makes one reply of those of the plan's parts, `count` of them in their order, each as the bytes of its wire form; `data` is NULL
 * of a node that did not answer. The command's tips say how. The reply is valid until the next merge of that plan.
 *
 * QUORATE_ERR_PARTS_FAILED if some parts failed (what the others did is done), QUORATE_ERR_WRONG_REPLY_COUNT,
 * QUORATE_ERR_UNEXPECTED_REPLY; the reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
 */
enum quorate_status quorate_cluster_plan_merge(struct quorate_cluster_plan *plan,
                                               const struct quorate_bytes *replies,
                                               size_t count,
                                               struct quorate_resp_reply *reply,
                                               char *error,
                                               size_t cap);

/* ---- What a cluster's administrator does, as steps: create a cluster, move slots, balance them, and fix it. ---- */

/**
 * Gives the next step. QUORATE_END, and `step` is left alone, behind the last.
 */
enum quorate_status quorate_cluster_steps_next(struct quorate_cluster_steps *steps,
                                               struct quorate_cluster_step *step);

/**
 * Fits the steps that are still to come to a cluster of so many databases: what CONFIG GET cluster-databases says, and 1 where that says
 * nothing. Call it before the first quorate_cluster_steps_next.
 *
 * Without it a plan moves database 0, and the old owner refuses to give up a slot that has keys in another. Unless the number is 1, the old owner
 * is told first, so the two nodes redirect clients to each other until the next step. For a repair, use quorate_cluster_fix_with_databases.
 */
enum quorate_status quorate_cluster_steps_with_databases(struct quorate_cluster_steps *steps,
                                                         uint32_t databases);

/**
 * Adds two steps to each move of a slot, between its keys and the target's claim: a QUORATE_CLUSTER_STEP_AWAIT_AGREEMENT of both nodes,
 * and a command that fails unless the source still owns the slot. Without them, a failover of the source during the plan can delete the
 * slot's keys. Call it on the steps of quorate_cluster_reshard, _rebalance or _move_slot, before the first quorate_cluster_steps_next.
 */
enum quorate_status quorate_cluster_steps_with_owner_checks(struct quorate_cluster_steps *steps);

/**
 * In how many databases the latest step moves keys; 0 if it is no QUORATE_CLUSTER_STEP_MIGRATE_KEYS_IN_DATABASES, and on misuse.
 */
uint32_t quorate_cluster_steps_databases(const struct quorate_cluster_steps *steps);

/**
 * Plans a cluster of `count` new nodes, with so many replicas for each primary: hosts take turns in being given primaries, and
 * replicas go to other hosts than their primary's, as far as there are some. `ids` are the nodes' names, as CLUSTER MYID says them;
 * `seed` decides what is random. Free the steps with quorate_cluster_steps_free.
 *
 * QUORATE_ERR_TOO_FEW_PRIMARIES, QUORATE_ERR_NODE_TWICE, QUORATE_ERR_INVALID_NODES; the reason is written to the `cap` bytes at `error`,
 * ended by NUL, unless that is NULL. If the first node has a host name or sets cluster-port, use quorate_cluster_create_meeting_at.
 */
enum quorate_status quorate_cluster_create(const struct quorate_cluster_address *nodes,
                                           const char *const *ids,
                                           size_t count,
                                           size_t replicas,
                                           uint64_t seed,
                                           struct quorate_cluster_steps **steps,
                                           char *error,
                                           size_t cap);

/**
 * As quorate_cluster_create. All nodes meet the first at `ip` and `bus_port`. `ip` is ended by NUL, and may be NULL if the first node's
 * host is an IP address. `bus_port` may be 0 if the first node does not set cluster-port.
 */
enum quorate_status quorate_cluster_create_meeting_at(const struct quorate_cluster_address *nodes,
                                                      const char *const *ids,
                                                      size_t count,
                                                      size_t replicas,
                                                      uint64_t seed,
                                                      const char *ip,
                                                      uint16_t bus_port,
                                                      struct quorate_cluster_steps **steps,
                                                      char *error,
                                                      size_t cap);

/**
 * Plans how `slots` slots move to the primary of that id, while clients go on: each source gives in proportion to what it has, its
 * lowest slots first. The sources are the primaries of `count` ids at `from`; all others if `count` is 0. Free the steps with
 * quorate_cluster_steps_free.
 *
 * QUORATE_ERR_NO_SUCH_PRIMARY, QUORATE_ERR_TO_ITSELF, QUORATE_ERR_NO_SLOTS. A cluster that needs a repair first gives
 * QUORATE_ERR_PRIMARY_UNREACHABLE, QUORATE_ERR_SLOT_OPEN or QUORATE_ERR_SLOT_UNASSIGNED. The reason is written to the `cap` bytes at
 * `error`, ended by NUL, unless that is NULL.
 */
enum quorate_status quorate_cluster_reshard(const struct quorate_cluster_map *map,
                                            uint16_t slots,
                                            const char *to,
                                            const char *const *from,
                                            size_t count,
                                            struct quorate_cluster_steps **steps,
                                            char *error,
                                            size_t cap);

/**
 * Plans how one slot moves to the primary of that id, while clients go on. Free the steps with quorate_cluster_steps_free.
 *
 * QUORATE_ERR_SLOT_UNASSIGNED, and as quorate_cluster_reshard.
 */
enum quorate_status quorate_cluster_move_slot(const struct quorate_cluster_map *map,
                                              uint16_t slot,
                                              const char *to,
                                              struct quorate_cluster_steps **steps,
                                              char *error,
                                              size_t cap);

/**
 * Plans which slots move so that each primary has its share. Nothing moves if everybody is within `threshold` percent: redis-cli takes
 * 2. `use_empty` is 0 if primaries without slots get none. Free the steps with quorate_cluster_steps_free.
 *
 * QUORATE_ERR_INVALID_WEIGHT, and as quorate_cluster_reshard.
 */
enum quorate_status quorate_cluster_rebalance(const struct quorate_cluster_map *map,
                                              const struct quorate_cluster_weight *weights,
                                              size_t count,
                                              uint8_t use_empty,
                                              float threshold,
                                              struct quorate_cluster_steps **steps,
                                              char *error,
                                              size_t cap);

/**
 * Plans how the slots from `first` to `last` move to the primary of that id as a whole, with all their keys in all databases: no client meets a
 * slot that is half here and half there. `servers` says whose commands do it: QUORATE_CLUSTER_VALKEY since version 9, QUORATE_CLUSTER_REDIS since
 * 8.4. The last steps send the new owner an EXISTS, which it answers with MOVED if the slots did not arrive. Free the steps with
 * quorate_cluster_steps_free.
 *
 * QUORATE_ERR_NO_SLOTS if they are all there, and as quorate_cluster_reshard.
 */
enum quorate_status quorate_cluster_migrate(const struct quorate_cluster_map *map,
                                            uint16_t first,
                                            uint16_t last,
                                            const char *to,
                                            uint32_t servers,
                                            struct quorate_cluster_steps **steps,
                                            char *error,
                                            size_t cap);

/**
 * Reads the answer in a QUORATE_CLUSTER_STEP_AWAIT_MIGRATION, as it came over the wire: `over` becomes whether the node's latest migration has
 * succeeded and none is in progress. Redis retries a failed import without limit, so that is not an end. QUORATE_ERR_MIGRATION_FAILED if the
 * latest migration failed or was cancelled, or if the node lists none, as after a restart.
 */
enum quorate_status quorate_cluster_migration_over(const uint8_t *reply,
                                                   size_t len,
                                                   bool *over);

/**
 * Plans how open slots are closed, slots that nobody has are given to somebody, and slots that several have are given to one of them,
 * from what each of `count` primaries says of itself. No step loses a key. Free the steps with quorate_cluster_steps_free.
 *
 * QUORATE_ERR_PRIMARY_UNREACHABLE if the maps name a primary that is missing from `nodes`, and the plan could lose its keys.
 * QUORATE_ERR_NODE_TWICE.
 */
enum quorate_status quorate_cluster_fix(const struct quorate_cluster_node_slots *nodes,
                                        size_t count,
                                        struct quorate_cluster_steps **steps);

/**
 * As quorate_cluster_fix, for a cluster with that many databases; see quorate_cluster_steps_with_databases.
 */
enum quorate_status quorate_cluster_fix_with_databases(const struct quorate_cluster_node_slots *nodes,
                                                       size_t count,
                                                       uint32_t databases,
                                                       struct quorate_cluster_steps **steps);

/**
 * As quorate_cluster_fix_with_databases. With `force`, the keys of missing primaries are given up. The reason for a refusal is written to
 * the `cap` bytes at `error`, ended by NUL, unless that is NULL.
 */
enum quorate_status quorate_cluster_try_fix(const struct quorate_cluster_node_slots *nodes,
                                            size_t count,
                                            uint32_t databases,
                                            uint8_t force,
                                            struct quorate_cluster_steps **steps,
                                            char *error,
                                            size_t cap);

/* ---- Sharded pub/sub across a cluster that changes. ---- */

/**
 * No subscriptions, and no map. Free them with quorate_cluster_subscriptions_free.
 */
struct quorate_cluster_subscriptions *quorate_cluster_subscriptions_new(void);

/**
 * The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing.
 */
enum quorate_status quorate_cluster_subscriptions_poll(struct quorate_cluster_subscriptions *subscriptions,
                                                       struct quorate_cluster_subscription_output *output);

/**
 * Subscribes to `count` channels. Those that are subscribed to already stay so.
 */
enum quorate_status quorate_cluster_subscriptions_subscribe(struct quorate_cluster_subscriptions *subscriptions,
                                                            const struct quorate_bytes *channels,
                                                            size_t count);

/**
 * Ends the subscriptions to `count` channels.
 */
enum quorate_status quorate_cluster_subscriptions_unsubscribe(struct quorate_cluster_subscriptions *subscriptions,
                                                              const struct quorate_bytes *channels,
                                                              size_t count);

/**
 * Takes a new map, which is copied: what is subscribed to at the wrong node goes to the right one.
 */
enum quorate_status quorate_cluster_subscriptions_topology(struct quorate_cluster_subscriptions *subscriptions,
                                                           const struct quorate_cluster_map *map);

/**
 * A push came from a node, or, in RESP2, an array: a value that `decoder` gave out. What is not about sharded channels is not looked
 * at. QUORATE_ERR_STALE for a value that is not of the decoder's latest poll.
 */
enum quorate_status quorate_cluster_subscriptions_push(struct quorate_cluster_subscriptions *subscriptions,
                                                       struct quorate_cluster_address node,
                                                       const struct quorate_resp_decoder *decoder,
                                                       const struct quorate_resp_value *value);

/**
 * A node refused SSUBSCRIBE for `count` channels (MOVED, CLUSTERDOWN): they are asked for again when there is a new map.
 */
enum quorate_status quorate_cluster_subscriptions_refused(struct quorate_cluster_subscriptions *subscriptions,
                                                          struct quorate_cluster_address node,
                                                          const struct quorate_bytes *channels,
                                                          size_t count);

/**
 * The connection to a node was lost, and its subscriptions with it.
 */
enum quorate_status quorate_cluster_subscriptions_lost(struct quorate_cluster_subscriptions *subscriptions,
                                                       struct quorate_cluster_address node);

/**
 * The channels that messages come from now: `count` of them. They are valid until the same is asked again, or until the subscriptions
 * are freed.
 */
enum quorate_status quorate_cluster_subscriptions_standing(struct quorate_cluster_subscriptions *subscriptions,
                                                           const struct quorate_bytes **channels,
                                                           size_t *count);

/* ---- The errors by which a node sends a client elsewhere, and those by which it asks for patience. ---- */

/**
 * Reads the `len` bytes of an error, without the `-` and the line's end. QUORATE_NOTHING, and `redirect` is left alone, for any
 * other error, and for one whose slot or address cannot be used: a server that does not know the other's name says `?`.
 *
 * `asked` is the host of the node that gave it, which is meant where the error names none. If it is NULL, `host` is "" then.
 */
enum quorate_status quorate_cluster_redirect_parse(const uint8_t *error,
                                                   size_t len,
                                                   const char *asked,
                                                   struct quorate_cluster_redirect *redirect);

/* ---- The client of a cluster as a machine: commands in, sends and refreshes out, replies in, answers out. ---- */

/**
 * Makes a router that knows nothing but its seeds. Free it with quorate_cluster_router_free.
 *
 * QUORATE_ERR_NO_SEEDS; the reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
 * QUORATE_ERR_INVALID_ARGUMENT for text that is not UTF-8, or a number that is none of its enum.
 */
enum quorate_status quorate_cluster_router_new(const struct quorate_cluster_router_config *config,
                                               struct quorate_cluster_router **router,
                                               char *error,
                                               size_t cap);

/**
 * The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing.
 */
enum quorate_status quorate_cluster_router_poll(struct quorate_cluster_router *router,
                                                struct quorate_cluster_router_output *output);

/**
 * Takes a command of `count` arguments at `args`. `request`, unless it is NULL, becomes the number that its
 * QUORATE_CLUSTER_ROUTER_DONE will have.
 *
 * QUORATE_ERR_UNKNOWN_COMMAND, QUORATE_ERR_WRONG_ARITY, QUORATE_ERR_INVALID_ARGUMENTS, QUORATE_ERR_CROSS_SLOT: no map can make it
 * right. QUORATE_ERR_CHANGES_CONNECTION: it changes the connection that it goes over, as MULTI and SUBSCRIBE do, and others share that.
 *
 * SCAN goes through the whole cluster, node after node: begin with the cursor 0, go on with that of each reply, and end when that is 0. Keys
 * whose slots move meanwhile may be missed.
 */
enum quorate_status quorate_cluster_router_submit(struct quorate_cluster_router *router,
                                                  const struct quorate_bytes *args,
                                                  size_t count,
                                                  uint64_t now,
                                                  uint64_t *request);

/**
 * Takes a command that goes to whoever serves `slot`, whatever it is: one of a module, or of a later version than the table of
 * commands, which quorate_cluster_router_submit refuses. It is taken for one that writes. QUORATE_ERR_UNKNOWN_SLOT.
 */
enum quorate_status quorate_cluster_router_submit_to_slot(struct quorate_cluster_router *router,
                                                          const struct quorate_bytes *args,
                                                          size_t count,
                                                          uint32_t slot,
                                                          uint64_t now,
                                                          uint64_t *request);

/**
 * Takes the `count` commands of a transaction, without MULTI and EXEC, whose keys must be of one slot. The reply is that of EXEC: a
 * null if a key that was watched changed. If the slot moved, all of it is sent again. Errors as of quorate_cluster_router_submit.
 */
enum quorate_status quorate_cluster_router_submit_transaction(struct quorate_cluster_router *router,
                                                              const struct quorate_resp_command *commands,
                                                              size_t count,
                                                              uint64_t now,
                                                              uint64_t *request);

/**
 * Gives a request a deadline, in place of any that it had. What is not served by then ends with QUORATE_ERR_TIMED_OUT, and nothing of it was
 * done, unless `retry_writes` let it be tried again; a write that is under way then ends with QUORATE_ERR_UNKNOWN_OUTCOME.
 * QUORATE_ERR_UNKNOWN_REQUEST for one that is over.
 */
enum quorate_status quorate_cluster_router_deadline(struct quorate_cluster_router *router,
                                                    uint64_t request,
                                                    uint64_t at);

/**
 * Nobody waits for a request any more. What was not sent yet never is, and there is no QUORATE_CLUSTER_ROUTER_DONE.
 * QUORATE_ERR_UNKNOWN_REQUEST for one that is over.
 */
enum quorate_status quorate_cluster_router_cancel(struct quorate_cluster_router *router, uint64_t request);

/**
 * Takes a reply to the send `id`: a value that `decoder` gave out. Replies to one send come in order.
 *
 * QUORATE_ERR_UNKNOWN_SEND, QUORATE_ERR_STALE for a value that is not of the decoder's latest poll.
 */
enum quorate_status quorate_cluster_router_reply(struct quorate_cluster_router *router,
                                                 uint64_t id,
                                                 const struct quorate_resp_decoder *decoder,
                                                 const struct quorate_resp_value *value,
                                                 uint64_t now);

/**
 * The same for a reply as the `len` bytes of its wire form.
 *
 * QUORATE_ERR_INVALID_ARGUMENT unless they are one whole reply, or why they cannot be read; QUORATE_ERR_UNKNOWN_SEND.
 */
enum quorate_status quorate_cluster_router_reply_bytes(struct quorate_cluster_router *router,
                                                       uint64_t id,
                                                       const uint8_t *data,
                                                       size_t len,
                                                       uint64_t now);

/**
 * The connection of the send `id` could not be made, or was lost before all replies came. `sent` is 0 only if none of its bytes can
 * have reached the node. QUORATE_ERR_UNKNOWN_SEND.
 */
enum quorate_status quorate_cluster_router_lost(struct quorate_cluster_router *router,
                                                uint64_t id,
                                                uint8_t sent,
                                                uint64_t now);

/**
 * Takes a new map, which is copied.
 */
enum quorate_status quorate_cluster_router_topology(struct quorate_cluster_router *router,
                                                    const struct quorate_cluster_map *map,
                                                    uint64_t now);

/**
 * Nobody gave a map. It is asked for again after a while; what waits for it is told when it has waited too often.
 */
enum quorate_status quorate_cluster_router_topology_failed(struct quorate_cluster_router *router, uint64_t now);

/**
 * The clock reads `now`.
 */
enum quorate_status quorate_cluster_router_tick(struct quorate_cluster_router *router, uint64_t now);

/**
 * How many milliseconds a node that owes replies may be silent. Then it counts as hanging: its reads go elsewhere, the outcome of its writes is
 * unknown, and what comes after them waits until it answers or another takes its place. A command that waits by itself, as BLPOP does, has its
 * own time on top. 0 for as long as it likes. Default 10,000.
 */
enum quorate_status quorate_cluster_router_set_answer_timeout(struct quorate_cluster_router *router,
                                                              uint64_t milliseconds);

/**
 * Has it ask nodes what neither the table of commands nor the map says: what the commands of modules are, before they are sent, and which zones nodes are
 * in, if reads go by them. Without this such commands are refused.
 */
enum quorate_status quorate_cluster_router_learn(struct quorate_cluster_router *router);

/**
 * Takes in how long a node took to answer, for QUORATE_CLUSTER_READ_LOWEST_LATENCY.
 */
enum quorate_status quorate_cluster_router_measured(struct quorate_cluster_router *router,
                                                    struct quorate_cluster_address node,
                                                    uint64_t microseconds);

/**
 * Whether the send `id` waits for something that others do, as BLPOP and XREAD BLOCK may, and so wants a connection of its own. False on misuse.
 */
bool quorate_cluster_router_is_blocking(const struct quorate_cluster_router *router,
                                        uint64_t id);

/**
 * When quorate_cluster_router_tick has something to do, if nothing else comes before. QUORATE_NOTHING if it never has.
 */
enum quorate_status quorate_cluster_router_next_tick(const struct quorate_cluster_router *router,
                                                     uint64_t *at);

/**
 * A copy of the map, as far as it is known. Free it with quorate_cluster_map_free. NULL on misuse.
 */
struct quorate_cluster_map *quorate_cluster_router_map(const struct quorate_cluster_router *router);

/**
 * How many requests are not over. 0 on misuse.
 */
size_t quorate_cluster_router_pending(const struct quorate_cluster_router *router);

/* ---- What a router is made with. ---- */

/**
 * Fills in the defaults, for a cluster of which `count` nodes at `seeds` are known. They are not copied before
 * quorate_cluster_router_new.
 */
enum quorate_status quorate_cluster_router_config_init(struct quorate_cluster_router_config *config,
                                                       const struct quorate_cluster_address *seeds,
                                                       size_t count);

/* ---- What a node does with a command that comes to it: serve it, or say where it should go. ---- */

/**
 * What a node does with a command whose first key belongs to `slot`, as the server's getNodeByQuery decides it. The error that it
 * answers, without the `-` and the line's end, is written to `reply`: at most `cap` bytes, ended by NUL; "OK" if it serves it. A
 * server that answers no errors hands in NULL and 0.
 *
 * QUORATE_ERR_UNKNOWN_SLOT, QUORATE_ERR_INVALID_ARGUMENT for an owner that there is not.
 */
enum quorate_status quorate_cluster_decide(uint32_t slot,
                                           const struct quorate_cluster_asked *asked,
                                           enum quorate_cluster_decision *decision,
                                           char *reply,
                                           size_t cap);

/* ---- Slot hashing for C. ---- */

/**
 * The part of a key that is hashed: what stands between the first `{` and the first `}` after it, if that is not empty; else
 * the whole key. `tag` becomes a view into the key.
 */
enum quorate_status quorate_cluster_hash_tag(const uint8_t *key,
                                             size_t len,
                                             struct quorate_bytes *tag);

/**
 * The slot of a key, 0 to 16,383; an error status, which is negative, on misuse.
 */
int32_t quorate_cluster_key_slot(const uint8_t *key, size_t len);

/**
 * The slots of `count` keys at once, to `slots`, which has room for as many.
 */
enum quorate_status quorate_cluster_key_slots(const struct quorate_bytes *keys, size_t count, uint16_t *slots);

/**
 * Groups `count` keys by slot. `order` has room for `count` numbers and becomes the keys' indices, group after group: groups in
 * the order of their slots, keys of one slot in the order given. `groups` has room for `cap` groups, of which the smaller of
 * `count` and 16,384 are always enough; `group_count` becomes their number, also with QUORATE_ERR_BUFFER_TOO_SMALL, which
 * writes nothing else.
 *
 * QUORATE_ERR_INVALID_ARGUMENT for 2^32 keys or more.
 */
enum quorate_status quorate_cluster_group_by_slot(const struct quorate_bytes *keys,
                                                  size_t count,
                                                  uint32_t *order,
                                                  struct quorate_cluster_group *groups,
                                                  size_t cap,
                                                  size_t *group_count);

/**
 * The shortest text of digits and letters that hashes to `slot`, as a hash tag for a key that must live there; the first in the
 * order 0-9, A-Z, a-z if there are several. Written to `buf`, ended by NUL: QUORATE_CLUSTER_TAG_SIZE bytes are always enough.
 *
 * QUORATE_ERR_UNKNOWN_SLOT from 16,384 on, QUORATE_ERR_BUFFER_TOO_SMALL if it does not fit, and then nothing is written.
 */
enum quorate_status quorate_cluster_tag_for_slot(uint32_t slot,
                                                 char *buf,
                                                 size_t cap);

/* ---- From what servers say of a cluster to a map: read, patched, compared, merged. ---- */

/**
 * Reads the `len` bytes of the answer to CLUSTER SLOTS, as they came over the wire; of a value that a decoder gave out,
 * quorate_resp_value_wire says them. `asked` is the node that gave it, which it may leave out. Free the map with
 * quorate_cluster_map_free.
 *
 * QUORATE_ERR_REFUSED if the answer is an error, QUORATE_ERR_UNEXPECTED_ANSWER, QUORATE_ERR_SLOT_CLAIMED_TWICE,
 * QUORATE_ERR_TOO_MANY_NODES; the reason, with its place, is written to the `cap` bytes at `error`, ended by NUL, unless that is
 * NULL. QUORATE_ERR_INVALID_ARGUMENT unless the bytes are one whole reply.
 */
enum quorate_status quorate_cluster_map_from_slots(const uint8_t *reply,
                                                   size_t len,
                                                   struct quorate_cluster_address asked,
                                                   struct quorate_cluster_map **map,
                                                   char *error,
                                                   size_t cap);

/**
 * The same for the answer to CLUSTER SHARDS, which Redis 7.0 has. Failed nodes and shards without slots are in it.
 */
enum quorate_status quorate_cluster_map_from_shards(const uint8_t *reply,
                                                    size_t len,
                                                    struct quorate_cluster_address asked,
                                                    struct quorate_cluster_map **map,
                                                    char *error,
                                                    size_t cap);

/**
 * The same for the `len` bytes of text that CLUSTER NODES is answered with, and that nodes keep in nodes.conf: the string itself,
 * not its wire form. It alone tells config epochs, by which maps are merged.
 */
enum quorate_status quorate_cluster_map_from_nodes(const uint8_t *text,
                                                   size_t len,
                                                   struct quorate_cluster_address asked,
                                                   struct quorate_cluster_map **map,
                                                   char *error,
                                                   size_t cap);

/**
 * Takes in that `slot` is served at `address`, as a MOVED says, as far as one slot tells about the others. `moved`, unless it is
 * NULL, becomes what that changed. What the map handed out is gone.
 */
enum quorate_status quorate_cluster_map_apply_moved(struct quorate_cluster_map *map,
                                                    uint32_t slot,
                                                    struct quorate_cluster_address address,
                                                    enum quorate_cluster_moved *moved);

/**
 * Appends to `buffer` what changed since `old`, as a JSON array in one line. Each change has a `kind`: "slots", with the `slots` from
 * `start` to `end`, whose they were (`from`) and are (`to`), and `why` ("failover", "migration", "assigned", "unassigned"); "joined" and
 * "left", with a `node`; "role", "health" and "address", with what the node has now.
 */
enum quorate_status quorate_cluster_map_diff(const struct quorate_cluster_map *map,
                                             const struct quorate_cluster_map *old,
                                             struct quorate_buffer *buffer);

/**
 * Merges what several nodes say, slot by slot, as nodes themselves do: a slot belongs to whoever claims it at the highest config
 * epoch, which only quorate_cluster_map_from_nodes tells. How many nodes say something is of no account. Free the merged map with
 * quorate_cluster_map_free.
 *
 * `disputed` and `outdated`, unless they are NULL, become how many slots two nodes claim at one epoch (the cluster settles it by
 * itself), and of how many an older map said something else.
 */
enum quorate_status quorate_cluster_map_merge(const struct quorate_cluster_map *const *maps,
                                              size_t count,
                                              struct quorate_cluster_map **merged,
                                              size_t *disputed,
                                              size_t *outdated);

/**
 * Which of several maps clients of Valkey GLIDE's kind would take: the one that came most often, if it came in a fifth of the
 * answers. It looks at no epoch; quorate_cluster_map_merge does. `last_try` is 0 if asking again is possible, so that a tie is an
 * error. `chosen` becomes its place.
 *
 * QUORATE_ERR_NO_VIEWS, QUORATE_ERR_VIEWS_TIED, QUORATE_ERR_VIEWS_TOO_RARE; the reason is written to the `cap` bytes at `error`,
 * ended by NUL, unless that is NULL.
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

/* ---- Lifecycle functions of quorate_cluster_steps. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_cluster_steps_free(struct quorate_cluster_steps *handle);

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
