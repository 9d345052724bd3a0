/*
 * Quorate: the high-availability logic of Redis and etcd, as state machines that do no IO.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * Generated from bindings-c/src by `cargo xtask gen`. Do not edit.
 *
 * Rules for all functions
 *
 * Status.    A function that can fail returns a quorate_status: 0 is success, a positive status means "no result yet",
 *            and a negative one is an error. quorate_status_str() returns its stable name. A function that fails
 *            leaves its handle and its out-parameters unchanged, unless its comment states otherwise.
 * Handles.   Free each handle from NAME_new exactly once, with NAME_free. NAME_free(NULL) does nothing. Use a handle
 *            from one thread at a time. Different handles are independent, and there is no global state.
 * Views.     A view is a pointer into a handle's memory, returned directly or inside a struct. Never free it. Its
 *            comment states how long it stays valid.
 * Enums.     An input field or argument has an integer type, and its comment names the enum that it takes.
 * Input.     `data` must point to `len` readable bytes, and may be NULL if `len` is 0. Other arrays work the same way.
 *            Strings must be NUL-terminated, and out-parameters writable. The library copies any input that it needs
 *            later. Do not pass a view from a RESP decoder, encoder or buffer as input to the same handle, because its
 *            memory may move; the call returns QUORATE_ERR_INVALID_ARGUMENT.
 * Misuse.    NULL for a required pointer, a handle that was freed or has another type, and a stale value or cursor each
 *            give an error status. A function without a status returns NULL, 0 or false, unless its comment states
 *            otherwise. A freed handle is detected only until the allocator reuses its memory, so do not rely on that.
 * Panics.    A bug inside the library gives QUORATE_ERR_PANIC (or NULL, 0 or false). It never aborts the process or
 *            unwinds into the caller. After that, the handle may only be freed.
 * Memory.    No memory is allocated for a length that a peer declares. Memory use follows the bytes actually received.
 */

#ifndef QUORATE_COMMON_H
#define QUORATE_COMMON_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The version of this header. quorate_version() returns the version of the linked library. */
#define QUORATE_VERSION "0.2.0"
#define QUORATE_VERSION_MAJOR 0
#define QUORATE_VERSION_MINOR 2
#define QUORATE_VERSION_PATCH 0
/* A version as an ordered number, for checks such as QUORATE_VERSION_NUMBER >= QUORATE_VERSION_OF(0, 1, 0). */
#define QUORATE_VERSION_OF(major, minor, patch) (((major) << 16) | ((minor) << 8) | (patch))
#define QUORATE_VERSION_NUMBER QUORATE_VERSION_OF(QUORATE_VERSION_MAJOR, QUORATE_VERSION_MINOR, QUORATE_VERSION_PATCH)

/**
 * The result of a call: 0 is success, a positive status means "no result yet", and a negative one is an error.
 *
 * The numbers are stable and never reused. They are grouped by the module that introduced them; a few errors are also
 * returned by other modules.
 *
 *     from -1     any function        from -601   the simulator and Raft traces
 *     from -101   RESP decoding       from -701   Sentinel and discovery
 *     from -201   RESP encoding       from -801   replication
 *     from -301   request decoding    from -901   etcd revisions
 *     from -401   Redis Cluster       from -1001  the Redis client
 *     from -501   Raft
 */
typedef enum quorate_status {
    /**
     * The call succeeded.
     */
    QUORATE_OK = 0,
    /**
     * No result is available yet: more input is needed. This is not an error.
     */
    QUORATE_NEED_MORE = 1,
    /**
     * The cursor has no more values. This is not an error.
     */
    QUORATE_END = 2,
    /**
     * There is no output to poll, or the requested item does not exist. This is not an error.
     */
    QUORATE_NOTHING = 3,
    /**
     * A required pointer argument is NULL.
     */
    QUORATE_ERR_NULL = -1,
    /**
     * The library hit an internal bug. The handle may now only be freed.
     */
    QUORATE_ERR_PANIC = -2,
    /**
     * The handle was already freed, or is of another type.
     */
    QUORATE_ERR_CLOSED = -3,
    /**
     * The RESP value or cursor is no longer valid: its decoder has changed since, or it belongs to another decoder.
     */
    QUORATE_ERR_STALE = -4,
    /**
     * The operation does not apply to this kind of RESP value or etcd client.
     */
    QUORATE_ERR_WRONG_KIND = -5,
    /**
     * The caller's buffer is too small for the result. The required size is written to the out-parameter.
     */
    QUORATE_ERR_BUFFER_TOO_SMALL = -6,
    /**
     * An argument is invalid: for example, it is out of range, or a string is not UTF-8.
     */
    QUORATE_ERR_INVALID_ARGUMENT = -7,
    /**
     * More bytes were committed to a decoder than were reserved. Nothing was committed.
     */
    QUORATE_ERR_COMMIT_TOO_LONG = -8,
    /**
     * An error that has no status in this version of the header.
     */
    QUORATE_ERR_UNLISTED = -9,
    /**
     * A RESP value starts with an unknown type byte.
     */
    QUORATE_ERR_UNKNOWN_TYPE = -101,
    /**
     * A length or count is not a plain decimal number (or `-1` or `?`, where those are allowed).
     */
    QUORATE_ERR_INVALID_LENGTH = -102,
    /**
     * An integer is malformed or does not fit in 64 bits.
     */
    QUORATE_ERR_INVALID_INTEGER = -103,
    /**
     * A double is malformed.
     */
    QUORATE_ERR_INVALID_DOUBLE = -104,
    /**
     * A boolean is neither `t` nor `f`.
     */
    QUORATE_ERR_INVALID_BOOLEAN = -105,
    /**
     * A null has a payload.
     */
    QUORATE_ERR_INVALID_NULL = -106,
    /**
     * A big number is not a decimal integer. Encoders also return this.
     */
    QUORATE_ERR_INVALID_BIG_NUMBER = -107,
    /**
     * A verbatim string does not start with three bytes and a colon.
     */
    QUORATE_ERR_INVALID_VERBATIM = -108,
    /**
     * A streamed string contains something other than a chunk.
     */
    QUORATE_ERR_INVALID_CHUNK = -109,
    /**
     * A payload is not followed by CR LF. Request decoders also return this.
     */
    QUORATE_ERR_MISSING_TERMINATOR = -110,
    /**
     * A line contains a lone CR or LF.
     */
    QUORATE_ERR_LINE_BREAK_IN_LINE = -111,
    /**
     * An end marker (`.`) or a chunk (`;`) appears outside a streamed value. Encoders also return this.
     */
    QUORATE_ERR_UNEXPECTED_END = -112,
    /**
     * A streamed map ends between a key and its value. Encoders also return this.
     */
    QUORATE_ERR_ODD_MAP = -113,
    /**
     * An attribute is not followed by a value. Encoders also return this.
     */
    QUORATE_ERR_DANGLING_ATTRIBUTE = -114,
    /**
     * A push appears inside another push, or between an attribute and its value. Encoders return this for a push
     * inside any value.
     */
    QUORATE_ERR_NESTED_PUSH = -115,
    /**
     * Aggregates are nested deeper than `quorate_resp_limits.max_depth`.
     */
    QUORATE_ERR_DEPTH_LIMIT = -116,
    /**
     * A string is longer than `quorate_resp_limits.max_bulk`.
     */
    QUORATE_ERR_BULK_LIMIT = -117,
    /**
     * A line is longer than `quorate_resp_limits.max_line`.
     */
    QUORATE_ERR_LINE_LIMIT = -118,
    /**
     * A reply has more values than `quorate_resp_limits.max_elements`.
     */
    QUORATE_ERR_ELEMENTS_LIMIT = -119,
    /**
     * A reply has more bytes than `quorate_resp_limits.max_reply`.
     */
    QUORATE_ERR_REPLY_LIMIT = -120,
    /**
     * A simple string or error contains a CR or LF.
     */
    QUORATE_ERR_LINE_BREAK = -201,
    /**
     * A streamed value was started in RESP2, which has none.
     */
    QUORATE_ERR_NOT_IN_RESP2 = -202,
    /**
     * A streamed string was given something other than a chunk, or a chunk was written outside a streamed string.
     */
    QUORATE_ERR_CHUNK_EXPECTED = -203,
    /**
     * A value was started and is not yet complete.
     */
    QUORATE_ERR_INCOMPLETE = -204,
    /**
     * The element count does not fit in a signed 64-bit integer.
     */
    QUORATE_ERR_TOO_MANY_ELEMENTS = -205,
    /**
     * The number of arguments differs from the number that the quorate_resp_prefix was created for.
     */
    QUORATE_ERR_WRONG_ARGUMENT_COUNT = -206,
    /**
     * A chunk is empty, which on the wire would end the string.
     */
    QUORATE_ERR_EMPTY_CHUNK = -207,
    /**
     * An inline request is longer than `max_line`.
     */
    QUORATE_ERR_TOO_BIG_INLINE_REQUEST = -301,
    /**
     * The quotes of an inline request do not match.
     */
    QUORATE_ERR_UNBALANCED_QUOTES = -302,
    /**
     * The header with the argument count is longer than `max_line`.
     */
    QUORATE_ERR_TOO_BIG_COUNT_STRING = -303,
    /**
     * The argument count is malformed or exceeds `max_args`.
     */
    QUORATE_ERR_INVALID_MULTIBULK_LENGTH = -304,
    /**
     * An unauthenticated client sent more than 10 arguments.
     */
    QUORATE_ERR_UNAUTHENTICATED_MULTIBULK_LENGTH = -305,
    /**
     * The header with an argument's length is longer than `max_line`.
     */
    QUORATE_ERR_TOO_BIG_BULK_COUNT_STRING = -306,
    /**
     * An argument of a request does not start with `$`.
     */
    QUORATE_ERR_EXPECTED_BULK = -307,
    /**
     * An argument's length is malformed or exceeds `max_bulk`.
     */
    QUORATE_ERR_INVALID_BULK_LENGTH = -308,
    /**
     * An unauthenticated client sent an argument of more than 16,384 bytes.
     */
    QUORATE_ERR_UNAUTHENTICATED_BULK_LENGTH = -309,
    /**
     * The whole request exceeds 1 GiB and twice `max_bulk`.
     */
    QUORATE_ERR_TOO_BIG_REQUEST = -310,
    /**
     * The hash slot is not between 0 and 16383.
     */
    QUORATE_ERR_UNKNOWN_SLOT = -401,
    /**
     * A reply that describes the cluster's topology has an unexpected type or value.
     */
    QUORATE_ERR_UNEXPECTED_ANSWER = -402,
    /**
     * Two shards claim the same slot.
     */
    QUORATE_ERR_SLOT_CLAIMED_TWICE = -403,
    /**
     * The cluster has more nodes than a slot map can hold: node indices end at 65,534.
     */
    QUORATE_ERR_TOO_MANY_NODES = -404,
    /**
     * No slot maps were given to choose from.
     */
    QUORATE_ERR_NO_VIEWS = -405,
    /**
     * Several slot maps are tied for most frequent, among at least three. Query the nodes again.
     */
    QUORATE_ERR_VIEWS_TIED = -406,
    /**
     * The most frequent slot map makes up less than a fifth of all the maps given.
     */
    QUORATE_ERR_VIEWS_TOO_RARE = -407,
    /**
     * The command is not in the built-in table. It may belong to a module or a newer server.
     */
    QUORATE_ERR_UNKNOWN_COMMAND = -408,
    /**
     * The command has too few or too many arguments.
     */
    QUORATE_ERR_WRONG_ARITY = -409,
    /**
     * The arguments are invalid, for example because `numkeys` exceeds the number of arguments.
     */
    QUORATE_ERR_INVALID_ARGUMENTS = -410,
    /**
     * The keys hash to different slots and the command cannot be split. The server would reply `CROSSSLOT`.
     */
    QUORATE_ERR_CROSS_SLOT = -411,
    /**
     * No node with a known address serves a slot. Refresh the slot map.
     */
    QUORATE_ERR_SLOT_UNSERVED = -412,
    /**
     * The slot map has no node with a known address.
     */
    QUORATE_ERR_NO_NODES = -413,
    /**
     * The number of replies differs from the number of parts that the command was split into.
     */
    QUORATE_ERR_WRONG_REPLY_COUNT = -414,
    /**
     * Some parts of a split command failed. The others took effect, because a split command is not atomic.
     */
    QUORATE_ERR_PARTS_FAILED = -415,
    /**
     * The configuration has no seed nodes from which to fetch the slot map.
     */
    QUORATE_ERR_NO_SEEDS = -416,
    /**
     * The command was redirected more than `max_redirects` times.
     */
    QUORATE_ERR_TOO_MANY_REDIRECTS = -417,
    /**
     * The command was still not served after `max_retries` retries.
     */
    QUORATE_ERR_TOO_MANY_RETRIES = -418,
    /**
     * A write was sent but its outcome is unknown, for example because the connection was lost or timed out. It may or
     * may not have run.
     */
    QUORATE_ERR_UNKNOWN_OUTCOME = -419,
    /**
     * The cluster router has no send with this ID in flight.
     */
    QUORATE_ERR_UNKNOWN_SEND = -420,
    /**
     * There are too few nodes for the requested number of replicas per primary. A cluster needs three primaries, or
     * one in an operation with `force`.
     */
    QUORATE_ERR_TOO_FEW_PRIMARIES = -421,
    /**
     * The same node address is listed twice.
     */
    QUORATE_ERR_NODE_TWICE = -422,
    /**
     * The slot map has no primary with this node ID.
     */
    QUORATE_ERR_NO_SUCH_PRIMARY = -423,
    /**
     * The same node is both the source and the target of a slot move.
     */
    QUORATE_ERR_TO_ITSELF = -424,
    /**
     * A slot has no owner. Fix the cluster first.
     */
    QUORATE_ERR_SLOT_UNASSIGNED = -425,
    /**
     * There are no slots to move.
     */
    QUORATE_ERR_NO_SLOTS = -426,
    /**
     * A weight is negative or not finite, or all weights are 0.
     */
    QUORATE_ERR_INVALID_WEIGHT = -427,
    /**
     * Cluster bus: The message does not begin with `RCmb`. A server closes the connection.
     */
    QUORATE_ERR_BAD_SIGNATURE = -428,
    /**
     * Cluster bus: The declared message length is less than the header's length. A server closes the connection.
     */
    QUORATE_ERR_BAD_LENGTH = -429,
    /**
     * Cluster bus: The message exceeds the decoder's size limit.
     */
    QUORATE_ERR_MESSAGE_TOO_LONG = -430,
    /**
     * Cluster bus: The input is shorter or longer than the declared message length.
     */
    QUORATE_ERR_TRUNCATED = -431,
    /**
     * Cluster bus: The protocol version is not 1. A server skips the message.
     */
    QUORATE_ERR_UNSUPPORTED_VERSION = -432,
    /**
     * Cluster bus: The declared message length differs from the total length of its fields. A server skips the
     * message.
     */
    QUORATE_ERR_LENGTH_MISMATCH = -433,
    /**
     * Cluster bus: An extension is shorter than its own header, or its length is not a multiple of 8. A server skips
     * the message.
     */
    QUORATE_ERR_BAD_EXTENSION = -434,
    /**
     * The command would change the state of a shared connection. The error message names the alternative.
     */
    QUORATE_ERR_CHANGES_CONNECTION = -435,
    /**
     * An atomic slot migration failed, was cancelled, or is no longer listed.
     */
    QUORATE_ERR_MIGRATION_FAILED = -436,
    /**
     * A primary that the plan depends on is down or missing from the input, so the plan could lose its keys.
     */
    QUORATE_ERR_PRIMARY_UNREACHABLE = -437,
    /**
     * A slot is migrating or importing. Fix the cluster first.
     */
    QUORATE_ERR_SLOT_OPEN = -438,
    /**
     * The plan is impossible with these nodes, for example because `CLUSTER MEET` would need a host name.
     */
    QUORATE_ERR_INVALID_NODES = -440,
    /**
     * The operation was stopped on request.
     */
    QUORATE_ERR_STOPPED = -441,
    /**
     * A key is too large to move without the risk of a failover.
     */
    QUORATE_ERR_KEY_TOO_LARGE = -442,
    /**
     * The next step could lose data or a shard's failover, and the setting that allows it is off.
     */
    QUORATE_ERR_UNSAFE = -443,
    /**
     * A receiver has fewer keys than its source had, and no deletion explains that.
     */
    QUORATE_ERR_KEYS_MISSING = -444,
    /**
     * A setting is invalid or out of range. This is not specific to Raft.
     */
    QUORATE_ERR_INVALID_CONFIG = -501,
    /**
     * The stored Raft state is inconsistent, or a stored replication offset is out of range.
     */
    QUORATE_ERR_INVALID_STORED = -502,
    /**
     * Raft: A proposal was dropped. It may be retried, possibly on another node.
     */
    QUORATE_ERR_PROPOSAL_DROPPED = -503,
    /**
     * Raft: A read was dropped because no leader is known.
     */
    QUORATE_ERR_READ_DROPPED = -504,
    /**
     * Raft: A message of a local-only kind was passed in as a message from a peer.
     */
    QUORATE_ERR_LOCAL_MESSAGE = -505,
    /**
     * Raft: A response came from a node that is not a member.
     */
    QUORATE_ERR_UNKNOWN_PEER = -506,
    /**
     * Raft: A message is malformed, is addressed to another member, or does not fit this node's log or group.
     */
    QUORATE_ERR_INVALID_MESSAGE = -507,
    /**
     * Raft: The configuration is already joint, so the only valid change is to leave it.
     */
    QUORATE_ERR_ALREADY_JOINT = -508,
    /**
     * Raft: A configuration without voters cannot become joint.
     */
    QUORATE_ERR_NO_VOTERS = -509,
    /**
     * Raft: There is no joint configuration to leave.
     */
    QUORATE_ERR_NOT_JOINT = -510,
    /**
     * Raft: A simple change must wait until the joint configuration is left.
     */
    QUORATE_ERR_SIMPLE_IN_JOINT = -511,
    /**
     * Raft: A simple change alters more than one voter, so the old and new majorities might not overlap.
     */
    QUORATE_ERR_TOO_MANY_CHANGED = -512,
    /**
     * Raft: The change would leave the group without voters.
     */
    QUORATE_ERR_REMOVED_ALL_VOTERS = -513,
    /**
     * The ticket of a disk write was never issued, or was already reported as persisted.
     */
    QUORATE_ERR_UNKNOWN_TICKET = -514,
    /**
     * Raft: The index reported as applied was not yet emitted for applying, or is below the applied index.
     */
    QUORATE_ERR_NOT_APPLYING = -515,
    /**
     * Raft: The index cannot be compacted: it is not applied, not durable, or below the last compacted index.
     */
    QUORATE_ERR_NOT_COMPACTABLE = -516,
    /**
     * Raft: The snapshot is older than the previous one, covers entries that were not yet emitted for applying, or has
     * the wrong term or members.
     */
    QUORATE_ERR_USELESS_SNAPSHOT = -517,
    /**
     * Raft: An input contradicts the committed log: a disk was lost, two nodes share an ID, or a peer is faulty. The
     * node is fenced and rejects all further input. It must be rebuilt under a new node ID.
     */
    QUORATE_ERR_CORRUPT = -518,
    /**
     * The bytes are not a valid protocol buffer of the expected Raft type.
     */
    QUORATE_ERR_INVALID_WIRE = -519,
    /**
     * The bytes are not a valid saved state of this type of handle, or have an unsupported version.
     */
    QUORATE_ERR_INVALID_STATE = -520,
    /**
     * Raft: the change with which the leader itself leaves a joint configuration was reported as applied, but not
     * passed to the node. Unlike other changes, it cannot be declined.
     */
    QUORATE_ERR_CONF_CHANGE_SKIPPED = -521,
    /**
     * Raft: a requested snapshot has not arrived within 20 election timeouts. The node goes on waiting.
     */
    QUORATE_ERR_SNAPSHOT_OVERDUE = -522,
    /**
     * Simulator: No setting has this name, or a `set` action names one that cannot change during a run.
     */
    QUORATE_ERR_UNKNOWN_SETTING = -601,
    /**
     * Simulator: A setting was given an invalid value.
     */
    QUORATE_ERR_INVALID_VALUE = -602,
    /**
     * Simulator: No breakable rule has this name.
     */
    QUORATE_ERR_UNKNOWN_RULE = -603,
    /**
     * Simulator: Rules cannot be broken, because this build lacks the feature `broken-rules`.
     */
    QUORATE_ERR_BROKEN_RULES_ABSENT = -604,
    /**
     * Simulator: No machine has this number.
     */
    QUORATE_ERR_UNKNOWN_NODE = -605,
    /**
     * Simulator: No client has this number.
     */
    QUORATE_ERR_UNKNOWN_CLIENT = -606,
    /**
     * Simulator: The machine is down, and the call needs it to be running.
     */
    QUORATE_ERR_NODE_DOWN = -607,
    /**
     * Simulator: The machine is running, and the action needs it to be down.
     */
    QUORATE_ERR_NODE_UP = -608,
    /**
     * Simulator: The client is still waiting for the reply to its previous operation.
     */
    QUORATE_ERR_CLIENT_BUSY = -609,
    /**
     * Simulator: No message in flight matches the selector.
     */
    QUORATE_ERR_NO_SUCH_MESSAGE = -610,
    /**
     * A server or a simulated machine rejected the request: for example a client's credentials, a query for the
     * cluster's topology, or an action in a world.
     */
    QUORATE_ERR_REFUSED = -611,
    /**
     * Simulator: A machine cannot start, because the state on its disk is invalid.
     */
    QUORATE_ERR_CANNOT_START = -612,
    /**
     * A line of a world's script cannot be parsed, or an action is invalid.
     */
    QUORATE_ERR_INVALID_SCRIPT = -613,
    /**
     * Simulator: The moment is not on this world's timeline: it has more actions than were ever applied here.
     */
    QUORATE_ERR_NO_SUCH_MOMENT = -614,
    /**
     * Simulator: A question or predicate is unknown or malformed, or refers to something that does not exist.
     */
    QUORATE_ERR_INVALID_QUESTION = -615,
    /**
     * No kind of simulated world has this name, or a cluster bus message has an unknown type.
     */
    QUORATE_ERR_UNKNOWN_KIND = -616,
    /**
     * A line of a Raft trace has the key "raft", but is not a valid event.
     */
    QUORATE_ERR_INVALID_TRACE = -617,
    /**
     * No line of a Raft trace is an event.
     */
    QUORATE_ERR_EMPTY_TRACE = -618,
    /**
     * A Raft trace has too many bytes, events or nodes.
     */
    QUORATE_ERR_TRACE_TOO_LARGE = -619,
    /**
     * A line of a sentinel's configuration or of a cluster node's `nodes.conf` is invalid.
     */
    QUORATE_ERR_INVALID_LINE = -701,
    /**
     * The link is unknown or already closed. This is harmless for input that arrives late on a closed link.
     */
    QUORATE_ERR_UNKNOWN_LINK = -702,
    /**
     * A reply arrived on a link that has no pending command. In a cluster, it also means that a reply cannot be
     * merged with those of other nodes.
     */
    QUORATE_ERR_UNEXPECTED_REPLY = -703,
    /**
     * Sentinel: The script ID is not that of a running script.
     */
    QUORATE_ERR_UNKNOWN_SCRIPT = -704,
    /**
     * The request is unknown or already complete.
     */
    QUORATE_ERR_UNKNOWN_REQUEST = -705,
    /**
     * The number of pending discovery requests has reached `max_requests`, or etcd is too far behind in applying
     * earlier requests.
     */
    QUORATE_ERR_TOO_MANY_REQUESTS = -706,
    /**
     * No sentinel could be reached or answered in time. Either the network or all sentinels are down.
     */
    QUORATE_ERR_NO_SENTINEL_ANSWERS = -707,
    /**
     * Sentinels answered, but none monitors a master with that name. The name or the sentinel addresses are wrong.
     */
    QUORATE_ERR_NO_SUCH_MASTER = -708,
    /**
     * The sentinels that answered reach too few other sentinels, so they may be on the minority side of a partition.
     */
    QUORATE_ERR_TOO_FEW_SENTINELS = -709,
    /**
     * A sentinel sent an error or a malformed reply. It may require a password, or may not be a sentinel.
     */
    QUORATE_ERR_SENTINEL_REFUSED = -710,
    /**
     * The server that a sentinel reported could not be reached, or did not reply in time.
     */
    QUORATE_ERR_NODE_UNREACHABLE = -711,
    /**
     * The server has a different role than the sentinel reported. A failover is in progress, or the sentinel's
     * information is outdated.
     */
    QUORATE_ERR_WRONG_ROLE = -712,
    /**
     * A replica was requested, but none is available for reads.
     */
    QUORATE_ERR_NO_REPLICA = -713,
    /**
     * The deadline of a Redis command or of a discovery request has passed.
     */
    QUORATE_ERR_TIMED_OUT = -714,
    /**
     * Replication: A replica connection with this ID already exists.
     */
    QUORATE_ERR_DUPLICATE_REPLICA = -801,
    /**
     * Replication: No replica connection has this ID.
     */
    QUORATE_ERR_UNKNOWN_REPLICA = -802,
    /**
     * Replication: Another replica connection would exceed the configured maximum.
     */
    QUORATE_ERR_TOO_MANY_REPLICAS = -803,
    /**
     * Replication: The command is not a replication command, so the caller must handle it.
     */
    QUORATE_ERR_NOT_REPLICATION = -804,
    /**
     * Replication: No snapshot was requested, or it was already reported as taken.
     */
    QUORATE_ERR_NO_SNAPSHOT_WANTED = -805,
    /**
     * Replication: No snapshot is being sent to this replica.
     */
    QUORATE_ERR_NOT_SENDING = -806,
    /**
     * Replication: The event belongs to a connection attempt to the primary that is no longer current.
     */
    QUORATE_ERR_STALE_ATTEMPT = -807,
    /**
     * Replication: No snapshot is waiting to be loaded.
     */
    QUORATE_ERR_NOT_LOADING = -808,
    /**
     * Replication: `WAIT` was called on a replica.
     */
    QUORATE_ERR_WAIT_ON_REPLICA = -809,
    /**
     * Replication: The client is already blocked in `WAIT`.
     */
    QUORATE_ERR_DUPLICATE_WAIT = -810,
    /**
     * Replication: The client is not blocked in `WAIT`.
     */
    QUORATE_ERR_UNKNOWN_WAIT = -811,
    /**
     * The primary has fewer good replicas than `min-replicas-to-write` requires. Do not execute the command.
     */
    QUORATE_ERR_NO_REPLICAS = -812,
    /**
     * The server is a read-only replica. Do not execute the command.
     */
    QUORATE_ERR_READ_ONLY = -813,
    /**
     * The replica's link to its primary is down, and it does not serve stale data (`replica-serve-stale-data no`).
     * Do not execute the command.
     */
    QUORATE_ERR_MASTER_DOWN = -814,
    /**
     * The string is not a replication ID, which has 40 hexadecimal digits.
     */
    QUORATE_ERR_INVALID_REPLICATION_ID = -815,
    /**
     * A write with this ID was already recorded as acknowledged.
     */
    QUORATE_ERR_DUPLICATE_WRITE = -816,
    /**
     * `FAILOVER` was rejected. The error message is the server's error reply, without the prefix `ERR`.
     */
    QUORATE_ERR_FAILOVER_REFUSED = -817,
    /**
     * etcd: The request has an empty key.
     */
    QUORATE_ERR_EMPTY_KEY = -901,
    /**
     * etcd: A put with `ignore_value` or `ignore_lease` names a key that does not exist, or a transaction has an
     * empty operation.
     */
    QUORATE_ERR_KEY_NOT_FOUND = -902,
    /**
     * etcd: A put has both a value and `ignore_value`.
     */
    QUORATE_ERR_VALUE_PROVIDED = -903,
    /**
     * etcd: A put has both a lease and `ignore_lease`.
     */
    QUORATE_ERR_LEASE_PROVIDED = -904,
    /**
     * A transaction has more operations or comparisons than `max_txn_ops`.
     */
    QUORATE_ERR_TOO_MANY_OPS = -905,
    /**
     * etcd: A transaction would write a key twice.
     */
    QUORATE_ERR_DUPLICATE_KEY = -906,
    /**
     * etcd: A range request has an unknown sort order or sort target.
     */
    QUORATE_ERR_INVALID_SORT_OPTION = -907,
    /**
     * etcd: The requested revision has been compacted.
     */
    QUORATE_ERR_COMPACTED = -908,
    /**
     * etcd: The requested revision is greater than the current one.
     */
    QUORATE_ERR_FUTURE_REVISION = -909,
    /**
     * etcd: The lease does not exist, or has expired.
     */
    QUORATE_ERR_LEASE_NOT_FOUND = -910,
    /**
     * etcd: A lease with the requested ID already exists.
     */
    QUORATE_ERR_LEASE_EXISTS = -911,
    /**
     * etcd: The requested lease TTL is more than 9,000,000,000 seconds.
     */
    QUORATE_ERR_LEASE_TTL_TOO_LARGE = -912,
    /**
     * etcd returned an error that has no status of its own.
     */
    QUORATE_ERR_SERVER = -913,
    /**
     * The bytes are not a valid snapshot of a store.
     */
    QUORATE_ERR_INVALID_SNAPSHOT = -914,
    /**
     * The session's lease has expired, and the client lost its lock or its position in the queue.
     */
    QUORATE_ERR_SESSION_EXPIRED = -915,
    /**
     * etcd: Another session holds the lock, and the client was asked not to wait.
     */
    QUORATE_ERR_LOCKED = -916,
    /**
     * etcd canceled the watch permanently. The error message has the reason.
     */
    QUORATE_ERR_WATCH_ENDED = -917,
    /**
     * etcd: The server's database is full. It rejects writes until space is freed and the alarm is disarmed.
     */
    QUORATE_ERR_NO_SPACE = -918,
    /**
     * etcd: The request exceeds the server's size limit, 1.5 MiB by default.
     */
    QUORATE_ERR_REQUEST_TOO_LARGE = -919,
    /**
     * etcd: None of the user's roles permits the request.
     */
    QUORATE_ERR_PERMISSION_DENIED = -920,
    /**
     * etcd: Authentication is enabled, and the request has no auth token.
     */
    QUORATE_ERR_USER_EMPTY = -921,
    /**
     * etcd: The user does not exist, or the password is wrong.
     */
    QUORATE_ERR_AUTH_FAILED = -922,
    /**
     * etcd: An auth token was requested, but authentication is not enabled.
     */
    QUORATE_ERR_AUTH_NOT_ENABLED = -923,
    /**
     * etcd: The auth token has expired, or was not issued by this server.
     */
    QUORATE_ERR_INVALID_AUTH_TOKEN = -924,
    /**
     * etcd: Users or roles have changed since the auth token was issued.
     */
    QUORATE_ERR_AUTH_OLD_REVISION = -925,
    /**
     * etcd: The member is no longer the leader, or cannot confirm that it is, so it does not know the state of
     * leases.
     */
    QUORATE_ERR_NOT_PRIMARY = -926,
    /**
     * etcd: The member has no known leader.
     */
    QUORATE_ERR_NO_LEADER = -927,
    /**
     * etcd: The leader changed while the request was in flight.
     */
    QUORATE_ERR_LEADER_CHANGED = -928,
    /**
     * etcd: The member is shutting down.
     */
    QUORATE_ERR_SERVER_STOPPED = -929,
    /**
     * etcd: The request was not committed in time.
     */
    QUORATE_ERR_TIMEOUT = -930,
    /**
     * etcd: The request timed out, possibly because the leader failed.
     */
    QUORATE_ERR_TIMEOUT_DUE_TO_LEADER_FAIL = -931,
    /**
     * etcd: The request timed out, possibly because the member lost its connections to the other members.
     */
    QUORATE_ERR_TIMEOUT_DUE_TO_CONNECTION_LOST = -932,
    /**
     * etcd: The request timed out while waiting for the member's applied index to catch up.
     */
    QUORATE_ERR_TIMEOUT_WAIT_APPLIED_INDEX = -933,
    /**
     * etcd: Too few members are healthy.
     */
    QUORATE_ERR_UNHEALTHY_CLUSTER = -934,
    /**
     * etcd: The members' data has diverged, so the cluster rejects requests.
     */
    QUORATE_ERR_CORRUPT_CLUSTER = -935,
    /**
     * etcd: The member is a learner, which does not serve this request. Send it to another member.
     */
    QUORATE_ERR_NOT_SUPPORTED_FOR_LEARNER = -936,
    /**
     * The lock or candidate was created with lease ID 0. A session has a lease only after it has started.
     */
    QUORATE_ERR_NO_LEASE = -937,
    /**
     * etcd: The client to convert to a lock or a candidate is not a session, or already belongs to one.
     */
    QUORATE_ERR_NO_SESSION = -938,
    /**
     * The fencing token is lower than one that was already admitted, or than a revision that the client has seen.
     */
    QUORATE_ERR_STALE_TOKEN = -939,
    /**
     * A Snowflake ID worker has no worker number, or cannot get one.
     */
    QUORATE_ERR_NO_NUMBER = -940,
    /**
     * The next Snowflake ID is not available yet. Retry when the clock has caught up.
     */
    QUORATE_ERR_ID_NOT_DUE = -941,
    /**
     * The clock went back further than the Snowflake ID generator tolerates.
     */
    QUORATE_ERR_CLOCK_WENT_BACK = -942,
    /**
     * The time is before the epoch of the Snowflake IDs, or too large for their timestamp bits.
     */
    QUORATE_ERR_TIME_OUT_OF_RANGE = -943,
    /**
     * etcd: A user with this name already exists.
     */
    QUORATE_ERR_USER_EXISTS = -944,
    /**
     * etcd: The user does not exist.
     */
    QUORATE_ERR_USER_NOT_FOUND = -945,
    /**
     * etcd: A role with this name already exists.
     */
    QUORATE_ERR_ROLE_EXISTS = -946,
    /**
     * etcd: The role does not exist.
     */
    QUORATE_ERR_ROLE_NOT_FOUND = -947,
    /**
     * etcd: The user does not have the role.
     */
    QUORATE_ERR_ROLE_NOT_GRANTED = -948,
    /**
     * etcd: The role has no permission for exactly this range.
     */
    QUORATE_ERR_PERMISSION_NOT_GRANTED = -949,
    /**
     * etcd: The change is invalid, for example because a permission's range is empty.
     */
    QUORATE_ERR_INVALID_AUTH_MGMT = -950,
    /**
     * Most members of an etcd cluster cannot be used with these settings, for example because of a certificate.
     */
    QUORATE_ERR_CONNECTION_REJECTED = -951,
    /**
     * Something other than etcd refused the request, such as an HTTP server that does not know its path.
     */
    QUORATE_ERR_INVALID_RESPONSE = -952,
    /**
     * A key below the name of a lock or an election has no lease, so it would block all waiters for ever.
     */
    QUORATE_ERR_KEY_WITHOUT_LEASE = -953,
    /**
     * The client's URL is invalid. The error message gives the reason, and never includes the password.
     */
    QUORATE_ERR_INVALID_URL = -1001,
    /**
     * The client's pending commands exceed its limit in bytes. Wait for some replies, then submit again.
     */
    QUORATE_ERR_FULL = -1002,
    /**
     * The connection to the server could not be established. Nothing was sent.
     */
    QUORATE_ERR_UNREACHABLE = -1003,
    /**
     * A session has lost its watched keys, because its connection was lost. Nothing was sent.
     */
    QUORATE_ERR_SESSION_LOST = -1004,
    /**
     * The server sent invalid RESP.
     */
    QUORATE_ERR_PROTOCOL_ERROR = -1005,
    /**
     * The session is unknown or has ended.
     */
    QUORATE_ERR_UNKNOWN_SESSION = -1006,
} quorate_status;

/**
 * A growable byte buffer that receives encoded commands, replies and saved states. Clear and reuse it to avoid
 * allocations.
 */
typedef struct quorate_buffer quorate_buffer;

/**
 * A view of bytes, not NUL-terminated. In an argument, `data` may be NULL if `len` is 0.
 */
typedef struct quorate_bytes {
    /**
     * The address of the first byte.
     */
    const uint8_t *data;
    /**
     * The number of bytes.
     */
    size_t len;
} quorate_bytes;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Quorate for C. ---- */

/**
 * Returns the version of the linked library, such as "0.1.0". The string is static.
 */
const char *quorate_version(void);

/**
 * Returns the version of the linked library as a number, for comparison with QUORATE_VERSION_OF.
 */
uint32_t quorate_version_number(void);

/* ---- Byte views and the growable buffer. ---- */

/**
 * Creates an empty buffer. Free it with quorate_buffer_free.
 */
struct quorate_buffer *quorate_buffer_new(void);

/**
 * Writes a view of the buffer's contents to `out`. The view is valid until the next call that changes the buffer.
 */
enum quorate_status quorate_buffer_bytes(const struct quorate_buffer *buffer, struct quorate_bytes *out);

/**
 * Empties the buffer, but keeps its memory for reuse.
 */
enum quorate_status quorate_buffer_clear(struct quorate_buffer *buffer);

/* ---- Status codes and their stable names. ---- */

/**
 * Returns the stable name of a status in snake case, such as "need_more" or "invalid_length". The names are the error
 * codes of the other languages. An unknown number gives "unknown_status". The string is static and never NULL.
 */
const char *quorate_status_str(int32_t status);

/* ---- Lifecycle functions of quorate_buffer. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_buffer_free(struct quorate_buffer *handle);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_COMMON_H */
