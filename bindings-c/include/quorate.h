/*
 * Quorate: the high-availability logic of Redis and etcd, as plain values that do no IO.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * Generated from bindings-c/src by `cargo xtask gen`: edit there, not here.
 *
 * The rules of every function in this file
 *
 * Status.    A function that can fail returns a quorate_status: 0 is success, above 0 means "nothing yet" and is no error,
 *            below 0 is an error. quorate_status_str() gives its stable name. A function that fails leaves its handle and
 *            its out-parameters as they were, unless its own text says otherwise.
 * Handles.   What NAME_new makes is freed by NAME_free, once; NAME_free(NULL) does nothing. A handle is used by one thread
 *            at a time; different handles are independent. There is no global state.
 * Views.     A pointer that a function hands out points into its handle's memory. Nothing handed out is ever freed by the
 *            caller, and each view says until when it is valid.
 * Enums.     A field or argument that goes in is an integer, and its text says which enum it is of.
 * Bytes in.  `data` must point to `len` readable bytes; it may be NULL when `len` is 0. Everything needed later is copied.
 *            What a handle of RESP handed out is not given back to it, which moves it: QUORATE_ERR_INVALID_ARGUMENT.
 * Misuse.    NULL where a pointer is needed, a handle that was freed or is of another type, a value or cursor of an earlier
 *            reply: each is an error status. (A freed handle is recognised by what is left in its memory, so only as long as
 *            the allocator has not given the memory away.)
 * Panics.    A defect inside the library is QUORATE_ERR_PANIC (or NULL, 0, false), never an abort or an unwinding into the
 *            caller. The handle may then only be freed.
 * Memory.    Never reserved by a number that a peer sent: it follows the bytes that came.
 */
/*
 * The pages, each also a file of its own, which begins with its contents:
 *     <quorate/common.h>  Statuses, bytes and versions.
 *     <quorate/resp.h>  The wire of Redis: replies read and written, commands, requests.
 *     <quorate/cluster.h>  The cluster: slots, maps, keys of commands, routing, planning, and the node.
 *     <quorate/sentinel.h>  Sentinel: the monitor that votes masters out and replicas in, and the discovery that clients build upon.
 *     <quorate/client.h>  A client of Redis or Valkey without its sockets: of one server, of the master that sentinels name, or of a cluster.
 *     <quorate/replication.h>  Replication between Redis servers, and the ledger of what is lost.
 *     <quorate/raft.h>  A member of a Raft group.
 *     <quorate/revision.h>  etcd's history of every key, and what its clients do.
 *     <quorate/sim.h>  Simulated worlds: text in, text out.
 */

#ifndef QUORATE_H
#define QUORATE_H

/* ======== quorate/common.h: Statuses, bytes and versions. ======== */

#ifndef QUORATE_COMMON_H
#define QUORATE_COMMON_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* The version of this header; quorate_version() is that of the library which is linked. */
#define QUORATE_VERSION "0.1.0"
#define QUORATE_VERSION_MAJOR 0
#define QUORATE_VERSION_MINOR 1
#define QUORATE_VERSION_PATCH 0
/* Grows with the version: compare it with QUORATE_VERSION_OF(0, 1, 0). */
#define QUORATE_VERSION_OF(major, minor, patch) (((major) << 16) | ((minor) << 8) | (patch))
#define QUORATE_VERSION_NUMBER QUORATE_VERSION_OF(QUORATE_VERSION_MAJOR, QUORATE_VERSION_MINOR, QUORATE_VERSION_PATCH)

/**
 * How a call went: 0 is success, above 0 means "nothing yet", below 0 is an error.
 *
 * The numbers are stable: one is never used again for something else. Errors of decoding are numbered from -101 down, of
 * encoding from -201, of requests from -301, of clusters from -401, of Raft from -501, of simulated worlds from -601, of
 * sentinels and discovery from -701, of replication from -801, of revisions from -901, of clients from -1001; those from -1 down can come
 * from any function.
 */
typedef enum quorate_status {
    /**
     * Success.
     */
    QUORATE_OK = 0,
    /**
     * Nothing yet: more bytes are needed first.
     */
    QUORATE_NEED_MORE = 1,
    /**
     * A cursor is at its end.
     */
    QUORATE_END = 2,
    /**
     * There is nothing: nothing to do, or nothing of what was asked for.
     */
    QUORATE_NOTHING = 3,
    /**
     * A pointer that is needed is NULL.
     */
    QUORATE_ERR_NULL = -1,
    /**
     * A defect inside the library. The handle may only be freed now.
     */
    QUORATE_ERR_PANIC = -2,
    /**
     * The handle was freed, or is of another type.
     */
    QUORATE_ERR_CLOSED = -3,
    /**
     * The value or cursor is not of the decoder's latest poll: its views are gone.
     */
    QUORATE_ERR_STALE = -4,
    /**
     * The value is not of a kind that has this.
     */
    QUORATE_ERR_WRONG_KIND = -5,
    /**
     * The caller's memory does not hold the answer. The out-parameter tells how much would.
     */
    QUORATE_ERR_BUFFER_TOO_SMALL = -6,
    /**
     * An argument is outside its range.
     */
    QUORATE_ERR_INVALID_ARGUMENT = -7,
    /**
     * More bytes were committed than reserve had handed out. Nothing was committed.
     */
    QUORATE_ERR_COMMIT_TOO_LONG = -8,
    /**
     * An error that this header does not know, of a newer core.
     */
    QUORATE_ERR_UNLISTED = -9,
    /**
     * The byte starts no type of RESP.
     */
    QUORATE_ERR_UNKNOWN_TYPE = -101,
    /**
     * A length or count is not a plain decimal number (or -1 or ? where those stand).
     */
    QUORATE_ERR_INVALID_LENGTH = -102,
    /**
     * An integer is not one, or does not fit 64 bits.
     */
    QUORATE_ERR_INVALID_INTEGER = -103,
    /**
     * A double is not one.
     */
    QUORATE_ERR_INVALID_DOUBLE = -104,
    /**
     * A boolean is neither t nor f.
     */
    QUORATE_ERR_INVALID_BOOLEAN = -105,
    /**
     * A null has a payload.
     */
    QUORATE_ERR_INVALID_NULL = -106,
    /**
     * A big number is not a decimal integer. Also of encoders.
     */
    QUORATE_ERR_INVALID_BIG_NUMBER = -107,
    /**
     * A verbatim string does not start with three bytes and a colon.
     */
    QUORATE_ERR_INVALID_VERBATIM = -108,
    /**
     * A streamed string goes on with something else than a chunk.
     */
    QUORATE_ERR_INVALID_CHUNK = -109,
    /**
     * A payload is not followed by CR LF. Also of request decoders.
     */
    QUORATE_ERR_MISSING_TERMINATOR = -110,
    /**
     * A CR or LF stands inside a line.
     */
    QUORATE_ERR_LINE_BREAK_IN_LINE = -111,
    /**
     * The end of a stream outside one. Also of encoders.
     */
    QUORATE_ERR_UNEXPECTED_END = -112,
    /**
     * A streamed map ends between a key and its value. Also of encoders.
     */
    QUORATE_ERR_ODD_MAP = -113,
    /**
     * An attribute decorates nothing. Also of encoders.
     */
    QUORATE_ERR_DANGLING_ATTRIBUTE = -114,
    /**
     * A push inside another one, or between an attribute and its value. Of encoders, one inside any value.
     */
    QUORATE_ERR_NESTED_PUSH = -115,
    /**
     * More aggregates are open at once than max_depth.
     */
    QUORATE_ERR_DEPTH_LIMIT = -116,
    /**
     * A string is longer than max_bulk.
     */
    QUORATE_ERR_BULK_LIMIT = -117,
    /**
     * A line is longer than max_line.
     */
    QUORATE_ERR_LINE_LIMIT = -118,
    /**
     * A reply has more values than max_elements.
     */
    QUORATE_ERR_ELEMENTS_LIMIT = -119,
    /**
     * A reply has more bytes than max_reply.
     */
    QUORATE_ERR_REPLY_LIMIT = -120,
    /**
     * A simple string or error may not hold CR or LF.
     */
    QUORATE_ERR_LINE_BREAK = -201,
    /**
     * RESP2 has no form of this.
     */
    QUORATE_ERR_NOT_IN_RESP2 = -202,
    /**
     * A streamed string is open: only a chunk or its end may follow.
     */
    QUORATE_ERR_CHUNK_EXPECTED = -203,
    /**
     * A value is begun and not complete, so this may not be done now.
     */
    QUORATE_ERR_INCOMPLETE = -204,
    /**
     * The count is more than an aggregate may have.
     */
    QUORATE_ERR_TOO_MANY_ELEMENTS = -205,
    /**
     * A prefix was given more or fewer arguments than it was made for.
     */
    QUORATE_ERR_WRONG_ARGUMENT_COUNT = -206,
    /**
     * A chunk without bytes would end the streamed string.
     */
    QUORATE_ERR_EMPTY_CHUNK = -207,
    /**
     * An inline request is longer than max_line.
     */
    QUORATE_ERR_TOO_BIG_INLINE_REQUEST = -301,
    /**
     * An inline request has a quote that does not end, or that text follows at once.
     */
    QUORATE_ERR_UNBALANCED_QUOTES = -302,
    /**
     * The line of a request's argument count is longer than max_line.
     */
    QUORATE_ERR_TOO_BIG_COUNT_STRING = -303,
    /**
     * A request's argument count is not a number, or exceeds max_args.
     */
    QUORATE_ERR_INVALID_MULTIBULK_LENGTH = -304,
    /**
     * A client that is not authenticated sent more than 10 arguments.
     */
    QUORATE_ERR_UNAUTHENTICATED_MULTIBULK_LENGTH = -305,
    /**
     * The line of an argument's length is longer than max_line.
     */
    QUORATE_ERR_TOO_BIG_BULK_COUNT_STRING = -306,
    /**
     * An argument does not start with $.
     */
    QUORATE_ERR_EXPECTED_BULK = -307,
    /**
     * An argument's length is not a number, or exceeds max_bulk.
     */
    QUORATE_ERR_INVALID_BULK_LENGTH = -308,
    /**
     * A client that is not authenticated sent an argument of more than 16,384 bytes.
     */
    QUORATE_ERR_UNAUTHENTICATED_BULK_LENGTH = -309,
    /**
     * There is no such slot: they are 0 to 16,383.
     */
    QUORATE_ERR_UNKNOWN_SLOT = -401,
    /**
     * An answer about the cluster's shape has another shape than it should.
     */
    QUORATE_ERR_UNEXPECTED_ANSWER = -402,
    /**
     * Two shards claim one slot.
     */
    QUORATE_ERR_SLOT_CLAIMED_TWICE = -403,
    /**
     * More nodes than a map has room for, which is 65,534.
     */
    QUORATE_ERR_TOO_MANY_NODES = -404,
    /**
     * There is no map to choose from.
     */
    QUORATE_ERR_NO_VIEWS = -405,
    /**
     * Several maps came equally often. Ask again.
     */
    QUORATE_ERR_VIEWS_TIED = -406,
    /**
     * No map came often enough.
     */
    QUORATE_ERR_VIEWS_TOO_RARE = -407,
    /**
     * The server has no such command, or had none when the table of commands was made.
     */
    QUORATE_ERR_UNKNOWN_COMMAND = -408,
    /**
     * A command has too few or too many arguments.
     */
    QUORATE_ERR_WRONG_ARITY = -409,
    /**
     * A command says that it has more keys than arguments.
     */
    QUORATE_ERR_INVALID_ARGUMENTS = -410,
    /**
     * The keys belong to several slots, and the command cannot be split.
     */
    QUORATE_ERR_CROSS_SLOT = -411,
    /**
     * Nobody that can be reached serves a slot. Ask for the map again.
     */
    QUORATE_ERR_SLOT_UNSERVED = -412,
    /**
     * No node is known that can be reached.
     */
    QUORATE_ERR_NO_NODES = -413,
    /**
     * There are not as many replies as parts.
     */
    QUORATE_ERR_WRONG_REPLY_COUNT = -414,
    /**
     * Some parts of a command failed. What the others did is done.
     */
    QUORATE_ERR_PARTS_FAILED = -415,
    /**
     * There is nowhere to ask for the map.
     */
    QUORATE_ERR_NO_SEEDS = -416,
    /**
     * A command was sent elsewhere too often.
     */
    QUORATE_ERR_TOO_MANY_REDIRECTS = -417,
    /**
     * A command was tried too often.
     */
    QUORATE_ERR_TOO_MANY_RETRIES = -418,
    /**
     * The connection was lost behind a write: it may have been done, and may not.
     */
    QUORATE_ERR_UNKNOWN_OUTCOME = -419,
    /**
     * There is no send of that number under way.
     */
    QUORATE_ERR_UNKNOWN_SEND = -420,
    /**
     * A cluster needs three primaries.
     */
    QUORATE_ERR_TOO_FEW_PRIMARIES = -421,
    /**
     * A node is named twice.
     */
    QUORATE_ERR_NODE_TWICE = -422,
    /**
     * There is no such node, or it is no primary that can be reached.
     */
    QUORATE_ERR_NO_SUCH_PRIMARY = -423,
    /**
     * Slots would move to a node that gives them.
     */
    QUORATE_ERR_TO_ITSELF = -424,
    /**
     * A slot is nobody's. Mend that first.
     */
    QUORATE_ERR_SLOT_UNASSIGNED = -425,
    /**
     * There are no slots to be moved.
     */
    QUORATE_ERR_NO_SLOTS = -426,
    /**
     * A weight is no number from 0 on, or none is more than 0.
     */
    QUORATE_ERR_INVALID_WEIGHT = -427,
    /**
     * A message of the cluster bus does not begin with RCmb.
     */
    QUORATE_ERR_BAD_SIGNATURE = -428,
    /**
     * A message of the bus says that it is shorter than its header.
     */
    QUORATE_ERR_BAD_LENGTH = -429,
    /**
     * A message of the bus is longer than the settings allow.
     */
    QUORATE_ERR_MESSAGE_TOO_LONG = -430,
    /**
     * There are fewer bytes than a message of the bus says, or more.
     */
    QUORATE_ERR_TRUNCATED = -431,
    /**
     * A message of the bus is of another version than 1.
     */
    QUORATE_ERR_UNSUPPORTED_VERSION = -432,
    /**
     * The parts of a message of the bus do not add up to its length.
     */
    QUORATE_ERR_LENGTH_MISMATCH = -433,
    /**
     * An extension in a message of the bus has a length that cannot be.
     */
    QUORATE_ERR_BAD_EXTENSION = -434,
    /**
     * A command changes the connection that it goes over, for all who share it. The error in words names what is right instead.
     */
    QUORATE_ERR_CHANGES_CONNECTION = -435,
    /**
     * An atomic migration failed, was cancelled, or is no longer listed.
     */
    QUORATE_ERR_MIGRATION_FAILED = -436,
    /**
     * A primary that a plan depends on is down, and the plan could lose its keys.
     */
    QUORATE_ERR_PRIMARY_UNREACHABLE = -437,
    /**
     * A slot is migrating or importing. Fix the cluster first.
     */
    QUORATE_ERR_SLOT_OPEN = -438,
    /**
     * A move names a source that does not own the slot.
     */
    QUORATE_ERR_NOT_OWNER = -439,
    /**
     * The nodes cannot do what a plan asks of them, such as meet at a host name.
     */
    QUORATE_ERR_INVALID_NODES = -440,
    /**
     * A setting is outside its range. Also of worlds.
     */
    QUORATE_ERR_INVALID_CONFIG = -501,
    /**
     * What was stored does not fit together.
     */
    QUORATE_ERR_INVALID_STORED = -502,
    /**
     * A proposal was refused. It may be made again, perhaps elsewhere.
     */
    QUORATE_ERR_PROPOSAL_DROPPED = -503,
    /**
     * A read was refused: nobody leads.
     */
    QUORATE_ERR_READ_DROPPED = -504,
    /**
     * A message of a kind that no member sends came in as one.
     */
    QUORATE_ERR_LOCAL_MESSAGE = -505,
    /**
     * An answer came from somebody who is no member.
     */
    QUORATE_ERR_UNKNOWN_PEER = -506,
    /**
     * A message lacks what its kind must have.
     */
    QUORATE_ERR_INVALID_MESSAGE = -507,
    /**
     * Only leaving is possible in a joint configuration.
     */
    QUORATE_ERR_ALREADY_JOINT = -508,
    /**
     * Nobody could agree to the first change of membership.
     */
    QUORATE_ERR_NO_VOTERS = -509,
    /**
     * There is no joint configuration to leave.
     */
    QUORATE_ERR_NOT_JOINT = -510,
    /**
     * A simple change must wait until the joint configuration is left.
     */
    QUORATE_ERR_SIMPLE_IN_JOINT = -511,
    /**
     * More than one voter would change at once: two majorities would be possible that do not meet.
     */
    QUORATE_ERR_TOO_MANY_CHANGED = -512,
    /**
     * Nobody could agree to anything any more.
     */
    QUORATE_ERR_REMOVED_ALL_VOTERS = -513,
    /**
     * A ticket was not given out, or was answered already.
     */
    QUORATE_ERR_UNKNOWN_TICKET = -514,
    /**
     * An index was not handed out to be applied, or its turn is over.
     */
    QUORATE_ERR_NOT_APPLYING = -515,
    /**
     * An index cannot be compacted: it is not applied, not durable, or compacted already.
     */
    QUORATE_ERR_NOT_COMPACTABLE = -516,
    /**
     * A snapshot is too old, is not applied yet, or has the wrong term or members.
     */
    QUORATE_ERR_USELESS_SNAPSHOT = -517,
    /**
     * What came in contradicts what is committed. The node takes no further input: rebuild it under another name.
     */
    QUORATE_ERR_CORRUPT = -518,
    /**
     * Bytes are not the protocol buffer that they should be.
     */
    QUORATE_ERR_INVALID_WIRE = -519,
    /**
     * Bytes are not the state of such a node, or of a later release.
     */
    QUORATE_ERR_INVALID_STATE = -520,
    /**
     * A membership change was reported as applied, but was not passed to the node.
     */
    QUORATE_ERR_CONF_CHANGE_SKIPPED = -521,
    /**
     * There is no setting of that name.
     */
    QUORATE_ERR_UNKNOWN_SETTING = -601,
    /**
     * A setting was given something that it cannot be.
     */
    QUORATE_ERR_INVALID_VALUE = -602,
    /**
     * There is no rule of that name.
     */
    QUORATE_ERR_UNKNOWN_RULE = -603,
    /**
     * This build keeps all rules, and none can be broken.
     */
    QUORATE_ERR_BROKEN_RULES_ABSENT = -604,
    /**
     * There is no machine of that number.
     */
    QUORATE_ERR_UNKNOWN_NODE = -605,
    /**
     * There is no client of that number.
     */
    QUORATE_ERR_UNKNOWN_CLIENT = -606,
    /**
     * The machine must run for that, and does not.
     */
    QUORATE_ERR_NODE_DOWN = -607,
    /**
     * The machine must be down for that, and runs.
     */
    QUORATE_ERR_NODE_UP = -608,
    /**
     * The client waits for an answer.
     */
    QUORATE_ERR_CLIENT_BUSY = -609,
    /**
     * No message in flight is meant.
     */
    QUORATE_ERR_NO_SUCH_MESSAGE = -610,
    /**
     * A machine refused what was asked of it. Also of a server that was asked for its cluster's shape.
     */
    QUORATE_ERR_REFUSED = -611,
    /**
     * A machine found on its disk what cannot be.
     */
    QUORATE_ERR_CANNOT_START = -612,
    /**
     * A line of a script, an action or a predicate cannot be read.
     */
    QUORATE_ERR_INVALID_SCRIPT = -613,
    /**
     * A moment of another branch.
     */
    QUORATE_ERR_NO_SUCH_MOMENT = -614,
    /**
     * A question that is not known, or is about what is not there.
     */
    QUORATE_ERR_INVALID_QUESTION = -615,
    /**
     * There is no kind of world of that name. Also of messages of the cluster bus.
     */
    QUORATE_ERR_UNKNOWN_KIND = -616,
    /**
     * A line of a sentinel's configuration cannot be read.
     */
    QUORATE_ERR_INVALID_LINE = -701,
    /**
     * The link was never asked for, or is closed already. Late news of one that was closed do no harm.
     */
    QUORATE_ERR_UNKNOWN_LINK = -702,
    /**
     * A reply came on a link on which no command waits for one. Also one that cannot be put together with those of other nodes.
     */
    QUORATE_ERR_UNEXPECTED_REPLY = -703,
    /**
     * The script does not run.
     */
    QUORATE_ERR_UNKNOWN_SCRIPT = -704,
    /**
     * A request was answered already, or was never made.
     */
    QUORATE_ERR_UNKNOWN_REQUEST = -705,
    /**
     * One more request than the settings allow; or etcd has not caught up with what it was asked before.
     */
    QUORATE_ERR_TOO_MANY_REQUESTS = -706,
    /**
     * Not one sentinel could be reached, or none answered in time.
     */
    QUORATE_ERR_NO_SENTINEL_ANSWERS = -707,
    /**
     * Sentinels answered, and none knows a primary of that name.
     */
    QUORATE_ERR_NO_SUCH_MASTER = -708,
    /**
     * Sentinels that know the primary reach too few others to be believed.
     */
    QUORATE_ERR_TOO_FEW_SENTINELS = -709,
    /**
     * A sentinel answered with an error, or with what is no answer.
     */
    QUORATE_ERR_SENTINEL_REFUSED = -710,
    /**
     * The server that was named could not be reached, or does not answer.
     */
    QUORATE_ERR_NODE_UNREACHABLE = -711,
    /**
     * The server that was named says that it is something else.
     */
    QUORATE_ERR_WRONG_ROLE = -712,
    /**
     * There is no replica that is fit to be read from.
     */
    QUORATE_ERR_NO_REPLICA = -713,
    /**
     * The time ran out before anything else was known.
     */
    QUORATE_ERR_TIMED_OUT = -714,
    /**
     * A connection of that name is known already.
     */
    QUORATE_ERR_DUPLICATE_REPLICA = -801,
    /**
     * No connection of that name is known.
     */
    QUORATE_ERR_UNKNOWN_REPLICA = -802,
    /**
     * One more connection than the settings allow.
     */
    QUORATE_ERR_TOO_MANY_REPLICAS = -803,
    /**
     * The command is none of replication's: the server itself answers it.
     */
    QUORATE_ERR_NOT_REPLICATION = -804,
    /**
     * Nobody asked for a snapshot, or it was given already.
     */
    QUORATE_ERR_NO_SNAPSHOT_WANTED = -805,
    /**
     * That replica is not being sent a snapshot.
     */
    QUORATE_ERR_NOT_SENDING = -806,
    /**
     * That attempt to reach the primary is over, so that what is said of it is of no use.
     */
    QUORATE_ERR_STALE_ATTEMPT = -807,
    /**
     * No snapshot is waiting to be loaded.
     */
    QUORATE_ERR_NOT_LOADING = -808,
    /**
     * A replica does not take WAIT.
     */
    QUORATE_ERR_WAIT_ON_REPLICA = -809,
    /**
     * The client is waiting already.
     */
    QUORATE_ERR_DUPLICATE_WAIT = -810,
    /**
     * The client is not waiting.
     */
    QUORATE_ERR_UNKNOWN_WAIT = -811,
    /**
     * Fewer replicas were heard of lately than min-replicas-to-write asks for: the command must not be executed.
     */
    QUORATE_ERR_NO_REPLICAS = -812,
    /**
     * A replica is not written to: the command must not be executed.
     */
    QUORATE_ERR_READ_ONLY = -813,
    /**
     * A replica that has lost its primary does not answer with old data: the command must not be executed.
     */
    QUORATE_ERR_MASTER_DOWN = -814,
    /**
     * A text is no replication id: 40 hexadecimal digits.
     */
    QUORATE_ERR_INVALID_REPLICATION_ID = -815,
    /**
     * A write was acknowledged before.
     */
    QUORATE_ERR_DUPLICATE_WRITE = -816,
    /**
     * FAILOVER is refused; the message has the server's words.
     */
    QUORATE_ERR_FAILOVER_REFUSED = -817,
    /**
     * A key is empty.
     */
    QUORATE_ERR_EMPTY_KEY = -901,
    /**
     * There is no such key whose value or lease could be kept; or a request of a transaction is none.
     */
    QUORATE_ERR_KEY_NOT_FOUND = -902,
    /**
     * A value came with the wish to keep the old one.
     */
    QUORATE_ERR_VALUE_PROVIDED = -903,
    /**
     * A lease came with the wish to keep the old one.
     */
    QUORATE_ERR_LEASE_PROVIDED = -904,
    /**
     * A transaction has more requests or conditions than the settings allow.
     */
    QUORATE_ERR_TOO_MANY_OPS = -905,
    /**
     * A transaction would write a key twice.
     */
    QUORATE_ERR_DUPLICATE_KEY = -906,
    /**
     * A range is to be sorted in a way that there is not.
     */
    QUORATE_ERR_INVALID_SORT_OPTION = -907,
    /**
     * That revision is forgotten.
     */
    QUORATE_ERR_COMPACTED = -908,
    /**
     * There is no such revision yet.
     */
    QUORATE_ERR_FUTURE_REVISION = -909,
    /**
     * There is no such lease.
     */
    QUORATE_ERR_LEASE_NOT_FOUND = -910,
    /**
     * There is a lease of that number already.
     */
    QUORATE_ERR_LEASE_EXISTS = -911,
    /**
     * A lease would last longer than 9,000,000,000 seconds.
     */
    QUORATE_ERR_LEASE_TTL_TOO_LARGE = -912,
    /**
     * etcd refused a request for a reason that this header does not know.
     */
    QUORATE_ERR_SERVER = -913,
    /**
     * Bytes are no snapshot of a store.
     */
    QUORATE_ERR_INVALID_SNAPSHOT = -914,
    /**
     * A lease ended, and a place in a queue with it.
     */
    QUORATE_ERR_SESSION_EXPIRED = -915,
    /**
     * Somebody else has the lock, and waiting was not asked for.
     */
    QUORATE_ERR_LOCKED = -916,
    /**
     * etcd ended a watch for good, and said why.
     */
    QUORATE_ERR_WATCH_ENDED = -917,
    /**
     * etcd's database is full.
     */
    QUORATE_ERR_NO_SPACE = -918,
    /**
     * A request is larger than etcd takes.
     */
    QUORATE_ERR_REQUEST_TOO_LARGE = -919,
    /**
     * No role of the user's allows it.
     */
    QUORATE_ERR_PERMISSION_DENIED = -920,
    /**
     * etcd tells users apart, and no token came.
     */
    QUORATE_ERR_USER_EMPTY = -921,
    /**
     * etcd knows no such user, or another password.
     */
    QUORATE_ERR_AUTH_FAILED = -922,
    /**
     * A token was asked for where etcd does not tell users apart.
     */
    QUORATE_ERR_AUTH_NOT_ENABLED = -923,
    /**
     * A token has expired, or is none of this server's.
     */
    QUORATE_ERR_INVALID_AUTH_TOKEN = -924,
    /**
     * Users or roles have changed since a token was given.
     */
    QUORATE_ERR_AUTH_OLD_REVISION = -925,
    /**
     * A member of etcd does not know how leases stand, because it does not lead any more.
     */
    QUORATE_ERR_NOT_PRIMARY = -926,
    /**
     * A member of etcd knows of no leader.
     */
    QUORATE_ERR_NO_LEADER = -927,
    /**
     * Another member of etcd became the leader meanwhile.
     */
    QUORATE_ERR_LEADER_CHANGED = -928,
    /**
     * A member of etcd is being stopped.
     */
    QUORATE_ERR_SERVER_STOPPED = -929,
    /**
     * The members of etcd did not agree on a request in time.
     */
    QUORATE_ERR_TIMEOUT = -930,
    /**
     * The same, while a leader was lost.
     */
    QUORATE_ERR_TIMEOUT_DUE_TO_LEADER_FAIL = -931,
    /**
     * The same, while the member did not reach the others.
     */
    QUORATE_ERR_TIMEOUT_DUE_TO_CONNECTION_LOST = -932,
    /**
     * A member of etcd did not catch up with the others in time.
     */
    QUORATE_ERR_TIMEOUT_WAIT_APPLIED_INDEX = -933,
    /**
     * Too few members of etcd are well.
     */
    QUORATE_ERR_UNHEALTHY_CLUSTER = -934,
    /**
     * The members of etcd do not have the same keys any more.
     */
    QUORATE_ERR_CORRUPT_CLUSTER = -935,
    /**
     * A member of etcd is a learner, which does not serve this.
     */
    QUORATE_ERR_NOT_SUPPORTED_FOR_LEARNER = -936,
    /**
     * A lock or a candidate has no lease: 0 is none, which a session has that has not started.
     */
    QUORATE_ERR_NO_LEASE = -937,
    /**
     * A client is no session, or is a part of a lock or a candidate already.
     */
    QUORATE_ERR_NO_SESSION = -938,
    /**
     * Somebody who held the lock later was here already.
     */
    QUORATE_ERR_STALE_TOKEN = -939,
    /**
     * A worker has no number, or cannot get one.
     */
    QUORATE_ERR_NO_NUMBER = -940,
    /**
     * The next id belongs to a time that has not come.
     */
    QUORATE_ERR_ID_NOT_DUE = -941,
    /**
     * The clock went back further than is tolerated.
     */
    QUORATE_ERR_CLOCK_WENT_BACK = -942,
    /**
     * The time is before the epoch of the ids, or more than their bits hold.
     */
    QUORATE_ERR_TIME_OUT_OF_RANGE = -943,
    /**
     * There is such a user already.
     */
    QUORATE_ERR_USER_EXISTS = -944,
    /**
     * There is no such user.
     */
    QUORATE_ERR_USER_NOT_FOUND = -945,
    /**
     * There is such a role already.
     */
    QUORATE_ERR_ROLE_EXISTS = -946,
    /**
     * There is no such role.
     */
    QUORATE_ERR_ROLE_NOT_FOUND = -947,
    /**
     * The user does not have the role.
     */
    QUORATE_ERR_ROLE_NOT_GRANTED = -948,
    /**
     * The role does not have the range.
     */
    QUORATE_ERR_PERMISSION_NOT_GRANTED = -949,
    /**
     * A permission's range ends before it begins.
     */
    QUORATE_ERR_INVALID_AUTH_MGMT = -950,
    /**
     * A URL cannot be used. What is wrong is told in words, without the password.
     */
    QUORATE_ERR_INVALID_URL = -1001,
    /**
     * Very many bytes of commands wait for their replies already: wait for some of them first.
     */
    QUORATE_ERR_FULL = -1002,
    /**
     * No connection stands yet, and none can be made. Nothing was sent.
     */
    QUORATE_ERR_UNREACHABLE = -1003,
    /**
     * The connection of a session was lost, and with it what was watched. Nothing was sent.
     */
    QUORATE_ERR_SESSION_LOST = -1004,
    /**
     * What a server sends are no replies.
     */
    QUORATE_ERR_PROTOCOL_ERROR = -1005,
    /**
     * No session has that number, or it is over.
     */
    QUORATE_ERR_UNKNOWN_SESSION = -1006,
} quorate_status;

/**
 * A growing buffer that commands are written to. Made once and cleared, it allocates nothing in the long run.
 */
typedef struct quorate_buffer quorate_buffer;

/**
 * A view of bytes, not ended by NUL. As an argument, `data` may be NULL when `len` is 0.
 */
typedef struct quorate_bytes {
    /**
     * The first byte.
     */
    const uint8_t *data;
    /**
     * How many bytes.
     */
    size_t len;
} quorate_bytes;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Quorate for C: the functions of `include/quorate.h`, which `cargo xtask gen` writes from this crate. ---- */

/**
 * The version of the linked library, such as "0.1.0". Valid for ever.
 */
const char *quorate_version(void);

/**
 * The version of the linked library as a number that grows with it; see QUORATE_VERSION_OF.
 */
uint32_t quorate_version_number(void);

/* ---- Byte strings across the border: views in both directions, and a growing buffer. ---- */

/**
 * Makes an empty buffer. Free it with quorate_buffer_free.
 */
struct quorate_buffer *quorate_buffer_new(void);

/**
 * Frees the buffer and with it every view of its bytes. NULL is ignored.
 */
void quorate_buffer_free(struct quorate_buffer *buffer);

/**
 * What was written since the last clear. The view is valid until the next call that changes the buffer.
 */
enum quorate_status quorate_buffer_bytes(const struct quorate_buffer *buffer, struct quorate_bytes *out);

/**
 * Empties the buffer and keeps its memory for what is written next.
 */
enum quorate_status quorate_buffer_clear(struct quorate_buffer *buffer);

/* ---- The status of every call: its numbers and their stable names. ---- */

/**
 * The stable name of a status, in snake case, such as "need_more" or "invalid_length"; the same as the codes in the other
 * languages. "unknown_status" if there is no such status. Never NULL, valid for ever.
 */
const char *quorate_status_str(int32_t status);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_COMMON_H */

/* ======== quorate/resp.h: The wire of Redis: replies read and written, commands, requests. ======== */

#ifndef QUORATE_RESP_H
#define QUORATE_RESP_H

/**
 * Switches a bound off.
 */
#define QUORATE_RESP_NO_LIMIT UINT64_MAX

/**
 * The value of quorate_resp_limits.max_line that means "not set". It is a marker, not a length. Headers and numbers may then have 64 KiB. Simple
 * strings and errors may be as long as max_bulk, because servers write whole values in them (MONITOR, the status reply of a script).
 */
#define QUORATE_RESP_DEFAULT_LINE (UINT64_MAX - 1)

/**
 * What a value or token is. The numbers are stable and the same in every language.
 */
typedef enum quorate_resp_kind {
    /**
     * No kind: what a newer core knows and this header does not.
     */
    QUORATE_RESP_UNLISTED = 0,
    /**
     * `+OK`
     */
    QUORATE_RESP_SIMPLE_STRING = 1,
    /**
     * `-ERR message`
     */
    QUORATE_RESP_SIMPLE_ERROR = 2,
    /**
     * `:1`
     */
    QUORATE_RESP_INTEGER = 3,
    /**
     * `$5 hello`
     */
    QUORATE_RESP_BULK_STRING = 4,
    /**
     * `_`
     */
    QUORATE_RESP_NULL = 5,
    /**
     * `$-1`, the null of a string in RESP2
     */
    QUORATE_RESP_NULL_BULK = 6,
    /**
     * `*-1`, the null of an array in RESP2
     */
    QUORATE_RESP_NULL_ARRAY = 7,
    /**
     * `#t`
     */
    QUORATE_RESP_BOOLEAN = 8,
    /**
     * `,1.5`
     */
    QUORATE_RESP_DOUBLE = 9,
    /**
     * `(12345678901234567890`
     */
    QUORATE_RESP_BIG_NUMBER = 10,
    /**
     * `!9 ERR a..b`
     */
    QUORATE_RESP_BULK_ERROR = 11,
    /**
     * `=7 txt:abc`
     */
    QUORATE_RESP_VERBATIM = 12,
    /**
     * `*1` and its elements
     */
    QUORATE_RESP_ARRAY = 13,
    /**
     * `%1` and its keys and values
     */
    QUORATE_RESP_MAP = 14,
    /**
     * `~1` and its elements
     */
    QUORATE_RESP_SET = 15,
    /**
     * `>1` and its elements, at top level only
     */
    QUORATE_RESP_PUSH = 16,
    /**
     * `|1` and its keys and values. Only of tokens.
     */
    QUORATE_RESP_ATTRIBUTE = 17,
    /**
     * `$?` and its chunks
     */
    QUORATE_RESP_STREAMED_STRING = 18,
    /**
     * `;3 abc`, a part of a streamed string. The last one, of length 0, is only a token.
     */
    QUORATE_RESP_CHUNK = 19,
    /**
     * `.`, the end of a streamed aggregate. Only of tokens.
     */
    QUORATE_RESP_END = 20,
} quorate_resp_kind;

/**
 * Decodes replies and pushes, of RESP2 and RESP3 alike, from bytes as they come.
 *
 * Feed it what was read, then poll until it says QUORATE_NEED_MORE. Any split of the input gives the same values, errors and
 * offsets. After an error it stays in error, and says the same one, until quorate_resp_decoder_reset.
 */
typedef struct quorate_resp_decoder quorate_resp_decoder;

/**
 * Writes replies and pushes in RESP2 or RESP3. What it gives out is always well formed.
 *
 * In RESP2 it writes what redis-server writes there: a map as an array of twice the pairs, a set or push as an array, a double,
 * big number or verbatim string as a bulk string, a boolean as 1 or 0, a null as `$-1`; attributes are dropped.
 *
 * A call that is refused writes nothing and leaves the encoder as it was. Any call may be refused with
 * QUORATE_ERR_CHUNK_EXPECTED (inside a streamed string) or QUORATE_ERR_NULL; other reasons are said with each.
 */
typedef struct quorate_resp_encoder quorate_resp_encoder;

/**
 * The first words of a command that is sent often, encoded once.
 */
typedef struct quorate_resp_prefix quorate_resp_prefix;

/**
 * Decodes the requests of a client as redis-server does: arrays of bulk strings, and inline commands with their quoting.
 *
 * Feed it what was read, then poll until it says QUORATE_NEED_MORE. Empty requests are skipped. After an error it stays in
 * error, and says the same one, until quorate_resp_request_decoder_reset.
 */
typedef struct quorate_resp_request_decoder quorate_resp_request_decoder;

/**
 * A value: a reply, a push, or what is in one.
 *
 * Which fields hold something follows from `kind`; the others are 0, NULL or false. The struct may be copied freely. It and
 * what its `data` points to are valid until the next call that changes its decoder (feed, reserve, commit, poll, poll_all,
 * reset, free); used after that in a call, it is QUORATE_ERR_STALE. Nothing of it is freed.
 */
typedef struct quorate_resp_value {
    /**
     * What it is. Never QUORATE_RESP_ATTRIBUTE or QUORATE_RESP_END: attributes are read by quorate_resp_attributes.
     */
    enum quorate_resp_kind kind;
    /**
     * A verbatim string's format, such as "txt", ended by NUL.
     */
    char format[4];
    /**
     * The bytes of a simple string, simple error, bulk string, big number, bulk error, verbatim string or chunk; not ended by
     * NUL. Bytes as the server sent them: they may hold NUL and need not be UTF-8. NULL in other kinds.
     */
    const uint8_t *data;
    /**
     * How many bytes `data` points to.
     */
    size_t len;
    /**
     * The value of an integer.
     */
    int64_t integer;
    /**
     * The value of a double.
     */
    double number;
    /**
     * How many values quorate_resp_children gives: of an array, set or push its elements, of a map twice its pairs, of a
     * streamed string its chunks.
     */
    size_t elements;
    /**
     * How many pairs of attributes decorate the value: quorate_resp_attributes gives twice as many values.
     */
    size_t attributes;
    /**
     * The value of a boolean.
     */
    bool boolean;
    /**
     * Whether it is an aggregate whose length was not announced.
     */
    bool streamed;
    /**
     * Whether attributes decorate the value, be it an empty set of them.
     */
    bool has_attributes;
    /**
     * Private: where the value is on the tape, its attributes included.
     */
    uint32_t first;
    /**
     * Private: where the value is on the tape.
     */
    uint32_t index;
    /**
     * Private: the decoder and the poll that it came from.
     */
    uint64_t generation;
} quorate_resp_value;

/**
 * A reply that a machine hands out, or that quorate_resp_reply_keep made. What is in it is read like what any decoder gave out, with
 * `decoder` in the calls. Only what was kept is the caller's to free.
 */
typedef struct quorate_resp_reply {
    /**
     * What it is, with its bytes.
     */
    struct quorate_resp_value value;
    /**
     * Whose it is: for quorate_resp_children, quorate_resp_value_text and the like.
     */
    const struct quorate_resp_decoder *decoder;
} quorate_resp_reply;

/**
 * One command of a pipeline: its name and arguments, in that order.
 */
typedef struct quorate_resp_command {
    /**
     * `count` arguments; the first is the command's name.
     */
    const struct quorate_bytes *args;
    /**
     * How many.
     */
    size_t count;
} quorate_resp_command;

/**
 * Bounds on one reply, to be filled by quorate_resp_limits_init before single ones are changed. QUORATE_RESP_NO_LIMIT switches
 * one off. Nothing is ever reserved by an announced number, so memory follows the bytes that really came.
 */
typedef struct quorate_resp_limits {
    /**
     * The most aggregates (attributes included) that may be open at once. Default 1,024.
     */
    uint64_t max_depth;
    /**
     * The longest bulk string, bulk error, verbatim string or streamed string, in bytes. Default 512 MiB.
     */
    uint64_t max_bulk;
    /**
     * The longest line, in bytes between the type byte and the CR LF. Default QUORATE_RESP_DEFAULT_LINE. Any other value bounds every line.
     */
    uint64_t max_line;
    /**
     * The most values in one reply at all depths; a map of n pairs counts 2n. Default 2^27.
     */
    uint64_t max_elements;
    /**
     * The most bytes in one reply, its attributes included. Default 1 GiB.
     */
    uint64_t max_reply;
} quorate_resp_limits;

/**
 * One token of the wire, with all that a byte inspector shows of it: a header, a leaf, a chunk or an end.
 */
typedef struct quorate_resp_token {
    /**
     * What it is.
     */
    enum quorate_resp_kind kind;
    /**
     * Whether it is an aggregate whose length was not announced.
     */
    bool streamed;
    /**
     * How many aggregates and attributes it stands in.
     */
    uint32_t depth;
    /**
     * Bytes from the type byte to the payload.
     */
    uint32_t header;
    /**
     * The absolute offset of its type byte, counted from the first byte that the decoder was ever fed.
     */
    uint64_t offset;
    /**
     * Bytes of the payload, without its CR LF. 0 for what has values or chunks below it.
     */
    uint64_t length;
    /**
     * How many values (twice the pairs of maps and attributes) or chunks are below it; in an unfinished stream, so far.
     */
    uint64_t elements;
    /**
     * All its own bytes on the wire, without what is below it.
     */
    uint64_t size;
} quorate_resp_token;

/**
 * Bounds on one request, to be filled by quorate_resp_request_limits_init before single ones are changed.
 * QUORATE_RESP_NO_LIMIT switches one off.
 */
typedef struct quorate_resp_request_limits {
    /**
     * The most arguments of one request. Default 2^31 - 1.
     */
    uint64_t max_args;
    /**
     * The longest argument, in bytes. Default 512 MiB.
     */
    uint64_t max_bulk;
    /**
     * The longest line: an inline request, a count or a length. Default 64 KiB.
     */
    uint64_t max_line;
    /**
     * Whether the client is authenticated: 0 is no, anything else is yes. Until it is, a server takes at most 10 arguments of
     * at most 16,384 bytes. Default 1. See quorate_resp_request_decoder_set_authenticated.
     */
    uint8_t authenticated;
} quorate_resp_request_limits;

/**
 * One request. It and what it points to are valid until the next call that changes its decoder. Nothing of it is freed.
 */
typedef struct quorate_resp_request {
    /**
     * `count` arguments; the first is the command's name. Not ended by NUL; they may hold any bytes.
     */
    const struct quorate_bytes *args;
    /**
     * How many: 1 or more.
     */
    size_t count;
    /**
     * The absolute offset of its first byte, counted from the first byte fed.
     */
    uint64_t offset;
    /**
     * Whether it came as an inline command.
     */
    bool is_inline;
} quorate_resp_request;

/**
 * A place among values of one decoder, for quorate_resp_next. May be copied, to go over the same values twice. All of it is
 * private.
 */
typedef struct quorate_resp_cursor {
    /**
     * Private: where the next value is on the tape, its attributes included.
     */
    uint32_t next;
    /**
     * Private: where the present run of values ends.
     */
    uint32_t run_end;
    /**
     * Private: where the last run of values ends; stacked attributes have several.
     */
    uint32_t end;
    /**
     * Private: the decoder and the poll that it came from.
     */
    uint64_t generation;
} quorate_resp_cursor;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Commands, as clients send them. ---- */

/**
 * Appends one command to `buffer`: `count` arguments at `args`, the first of which is the command's name.
 *
 * QUORATE_ERR_INVALID_ARGUMENT if there is none.
 */
enum quorate_status quorate_resp_encode_command(const struct quorate_bytes *args,
                                                size_t count,
                                                struct quorate_buffer *buffer);

/**
 * Appends `count` commands to `buffer`, or none of them on an error.
 */
enum quorate_status quorate_resp_encode_pipeline(const struct quorate_resp_command *commands,
                                                 size_t count,
                                                 struct quorate_buffer *buffer);

/**
 * Encodes the first `count` words at `fixed` of a command that will be given `more` further arguments each time. The words are
 * copied. Free it with quorate_resp_prefix_free. NULL if `fixed` is not usable, and if both numbers are 0.
 */
struct quorate_resp_prefix *quorate_resp_prefix_new(const struct quorate_bytes *fixed,
                                                    size_t count,
                                                    size_t more);

/**
 * Frees the prefix. NULL is ignored.
 */
void quorate_resp_prefix_free(struct quorate_resp_prefix *prefix);

/**
 * Appends the command to `buffer`: the prefix's words, then the `count` arguments at `rest`.
 *
 * QUORATE_ERR_WRONG_ARGUMENT_COUNT if `count` is not what the prefix was made for.
 */
enum quorate_status quorate_resp_prefix_encode(const struct quorate_resp_prefix *prefix,
                                               const struct quorate_bytes *rest,
                                               size_t count,
                                               struct quorate_buffer *buffer);

/* ---- The decoder: bytes in, values out. ---- */

/**
 * Makes a decoder with these limits, or with the defaults if `limits` is NULL. The limits are copied. Free it with
 * quorate_resp_decoder_free. NULL only on QUORATE_ERR_PANIC.
 */
struct quorate_resp_decoder *quorate_resp_decoder_new(const struct quorate_resp_limits *limits);

/**
 * Frees the decoder and with it every view of its values. NULL is ignored.
 */
void quorate_resp_decoder_free(struct quorate_resp_decoder *decoder);

/**
 * Takes in `len` bytes, which are copied. Values handed out so far become stale.
 *
 * In error, the bytes are ignored and the error's status is returned.
 */
enum quorate_status quorate_resp_decoder_feed(struct quorate_resp_decoder *decoder, const uint8_t *data, size_t len);

/**
 * Hands out room for at least `len` bytes, to be read into and then committed: it saves the copy that feed makes. `data` points
 * to `cap` writable bytes, valid until the next call that changes the decoder. Values handed out so far become stale.
 *
 * Ask for what one read may give, such as 16 KiB: what is asked for is reserved. quorate_resp_decoder_needed is a number that
 * the peer may have chosen, so it is no size to reserve unbounded.
 */
enum quorate_status quorate_resp_decoder_reserve(struct quorate_resp_decoder *decoder,
                                                 size_t len,
                                                 uint8_t **data,
                                                 size_t *cap);

/**
 * The first `len` bytes of what reserve handed out are input now. Values handed out so far become stale.
 *
 * QUORATE_ERR_COMMIT_TOO_LONG if reserve handed out fewer.
 */
enum quorate_status quorate_resp_decoder_commit(struct quorate_resp_decoder *decoder, size_t len);

/**
 * Gives the next reply or push; its kind tells which. QUORATE_NEED_MORE, and `value` is left alone, when none is complete yet.
 * Values handed out before become stale.
 *
 * An error status if the input is not RESP or exceeds a limit, from then on until reset; replies before the error come first.
 */
enum quorate_status quorate_resp_decoder_poll(struct quorate_resp_decoder *decoder,
                                              struct quorate_resp_value *value);

/**
 * Gives the complete replies and pushes at once, in order: at most `cap` of them to `values`, their number to `count`. All of
 * them are valid together. There may be more: once these are done with, call again, until QUORATE_NEED_MORE.
 *
 * QUORATE_NEED_MORE, with `count` 0, when none is complete yet. An error status only when no reply precedes the error.
 */
enum quorate_status quorate_resp_decoder_poll_all(struct quorate_resp_decoder *decoder,
                                                  struct quorate_resp_value *values,
                                                  size_t cap,
                                                  size_t *count);

/**
 * Makes the decoder as new: no bytes, no error, offset 0; the limits stay. Values handed out so far become stale.
 */
enum quorate_status quorate_resp_decoder_reset(struct quorate_resp_decoder *decoder);

/**
 * The least number of further bytes that could finish the next token: 1 or more, 0 in error or on misuse. A hint for how much
 * to read; a peer may have chosen it.
 */
size_t quorate_resp_decoder_needed(const struct quorate_resp_decoder *decoder);

/**
 * How many bytes were fed and are not yet given out as replies. 0 on misuse.
 */
size_t quorate_resp_decoder_buffered(const struct quorate_resp_decoder *decoder);

/**
 * Hands out these bytes: what a protocol begins with that follows this one on a connection. They are valid until the next call that changes the
 * decoder.
 */
enum quorate_status quorate_resp_decoder_unread(const struct quorate_resp_decoder *decoder,
                                                struct quorate_bytes *out);

/**
 * The absolute offset of the first byte not yet given out as a reply, counted from the first byte fed. 0 on misuse.
 */
uint64_t quorate_resp_decoder_offset(const struct quorate_resp_decoder *decoder);

/**
 * A number that is equal for decoders in equal states, in every language and on every platform. 0 on misuse.
 */
uint64_t quorate_resp_decoder_state_hash(const struct quorate_resp_decoder *decoder);

/**
 * The error that the decoder is in, or QUORATE_OK. quorate_status_str gives its code.
 */
enum quorate_status quorate_resp_decoder_error_code(const struct quorate_resp_decoder *decoder);

/**
 * The absolute offset of the byte that is wrong, counted from the first byte fed. 0 when there is no error.
 */
uint64_t quorate_resp_decoder_error_offset(const struct quorate_resp_decoder *decoder);

/**
 * Writes the error as a sentence, such as `at byte 12: expected a digit, found "a"`: at most `cap` bytes, ended by NUL. Returns
 * the length of the whole sentence without the NUL, as snprintf does: `buf` may be NULL with `cap` 0 to ask. 0, and nothing
 * written, when there is no error, or on misuse.
 */
size_t quorate_resp_decoder_error(const struct quorate_resp_decoder *decoder,
                                  char *buf,
                                  size_t cap);

/**
 * Writes what would have been right at the error's offset, such as `a digit`. Otherwise as quorate_resp_decoder_error.
 */
size_t quorate_resp_decoder_error_expected(const struct quorate_resp_decoder *decoder,
                                           char *buf,
                                           size_t cap);

/**
 * Writes what stands at the error's offset instead, quoted and escaped. Otherwise as quorate_resp_decoder_error.
 */
size_t quorate_resp_decoder_error_found(const struct quorate_resp_decoder *decoder, char *buf, size_t cap);

/**
 * Writes the finished tokens of the reply that is not complete yet: at most `cap` of them to `out`. `count` becomes the number
 * of all, whether they were written or not; `out` may be NULL with `cap` 0 to ask. Cost: linear in the tokens.
 */
enum quorate_status quorate_resp_decoder_tokens(const struct quorate_resp_decoder *decoder,
                                                struct quorate_resp_token *out,
                                                size_t cap,
                                                size_t *count);

/* ---- The encoder: replies and pushes, for servers, proxies and visualizers. ---- */

/**
 * Makes an encoder for protocol 2 or 3; NULL for other numbers. Free it with quorate_resp_encoder_free.
 */
struct quorate_resp_encoder *quorate_resp_encoder_new(int32_t protocol);

/**
 * Frees the encoder and with it every view of its bytes. NULL is ignored.
 */
void quorate_resp_encoder_free(struct quorate_resp_encoder *encoder);

/**
 * The protocol that is written, 2 or 3. 0 on misuse.
 */
uint32_t quorate_resp_encoder_protocol(const struct quorate_resp_encoder *encoder);

/**
 * Writes protocol 2 or 3 from now on, as a server does after HELLO.
 *
 * QUORATE_ERR_INVALID_ARGUMENT for other numbers, QUORATE_ERR_INCOMPLETE inside a value.
 */
enum quorate_status quorate_resp_encoder_set_protocol(struct quorate_resp_encoder *encoder, int32_t protocol);

/**
 * Whether no value is begun and unfinished. False on misuse.
 */
bool quorate_resp_encoder_is_complete(const struct quorate_resp_encoder *encoder);

/**
 * The complete values that were not yet taken; of an unfinished one nothing. The view is valid until the next call that changes
 * the encoder.
 */
enum quorate_status quorate_resp_encoder_bytes(const struct quorate_resp_encoder *encoder,
                                               struct quorate_bytes *out);

/**
 * Moves the complete values to the end of `buffer`, or drops them if `buffer` is NULL; an unfinished value stays and goes on.
 */
enum quorate_status quorate_resp_encoder_take(struct quorate_resp_encoder *encoder,
                                              struct quorate_buffer *buffer);

/**
 * Drops everything that was written, complete or not.
 */
enum quorate_status quorate_resp_encoder_clear(struct quorate_resp_encoder *encoder);

/**
 * Writes `+...`. QUORATE_ERR_LINE_BREAK if the bytes hold CR or LF.
 */
enum quorate_status quorate_resp_encoder_simple_string(struct quorate_resp_encoder *encoder,
                                                       const uint8_t *data,
                                                       size_t len);

/**
 * Writes `-...`; by convention the first word is the code. QUORATE_ERR_LINE_BREAK if the bytes hold CR or LF.
 */
enum quorate_status quorate_resp_encoder_simple_error(struct quorate_resp_encoder *encoder,
                                                      const uint8_t *data,
                                                      size_t len);

/**
 * Writes `:...`.
 */
enum quorate_status quorate_resp_encoder_integer(struct quorate_resp_encoder *encoder, int64_t value);

/**
 * Writes `$...`, any bytes.
 */
enum quorate_status quorate_resp_encoder_bulk_string(struct quorate_resp_encoder *encoder,
                                                     const uint8_t *data,
                                                     size_t len);

/**
 * Writes `_`; in RESP2 `$-1`.
 */
enum quorate_status quorate_resp_encoder_null(struct quorate_resp_encoder *encoder);

/**
 * Writes the null of an array, `*-1`; in RESP3, which has one null, `_`.
 */
enum quorate_status quorate_resp_encoder_null_array(struct quorate_resp_encoder *encoder);

/**
 * Writes `#t` or `#f`; in RESP2 `:1` or `:0`.
 */
enum quorate_status quorate_resp_encoder_boolean(struct quorate_resp_encoder *encoder, bool value);

/**
 * Writes `,...`, the shortest text that reads as the same double; in RESP2 as a bulk string.
 */
enum quorate_status quorate_resp_encoder_double(struct quorate_resp_encoder *encoder, double value);

/**
 * Writes `(...`: decimal digits, with a sign or without. QUORATE_ERR_INVALID_BIG_NUMBER for other bytes.
 */
enum quorate_status quorate_resp_encoder_big_number(struct quorate_resp_encoder *encoder,
                                                    const uint8_t *data,
                                                    size_t len);

/**
 * Writes `!...`, any bytes; in RESP2 a simple error, with spaces for line breaks.
 */
enum quorate_status quorate_resp_encoder_bulk_error(struct quorate_resp_encoder *encoder,
                                                    const uint8_t *data,
                                                    size_t len);

/**
 * Writes `=...`. `format` points to three bytes, such as "txt".
 */
enum quorate_status quorate_resp_encoder_verbatim(struct quorate_resp_encoder *encoder,
                                                  const char *format,
                                                  const uint8_t *data,
                                                  size_t len);

/**
 * Begins an array: the next `count` values are its elements.
 */
enum quorate_status quorate_resp_encoder_array(struct quorate_resp_encoder *encoder, uint64_t count);

/**
 * Begins a map: the next `pairs` times two values are its keys and values in turn.
 */
enum quorate_status quorate_resp_encoder_map(struct quorate_resp_encoder *encoder, uint64_t pairs);

/**
 * Begins a set: the next `count` values are its elements. They are not compared.
 */
enum quorate_status quorate_resp_encoder_set(struct quorate_resp_encoder *encoder, uint64_t count);

/**
 * Begins a push: the next `count` values are its elements. QUORATE_ERR_NESTED_PUSH inside another value.
 */
enum quorate_status quorate_resp_encoder_push(struct quorate_resp_encoder *encoder, uint64_t count);

/**
 * Begins the attributes of the value that follows them: the next `pairs` times two values are keys and values in turn.
 */
enum quorate_status quorate_resp_encoder_attributes(struct quorate_resp_encoder *encoder,
                                                    uint64_t pairs);

/**
 * Begins a string whose length is not known yet: chunks follow, then end_string. QUORATE_ERR_NOT_IN_RESP2 in RESP2.
 */
enum quorate_status quorate_resp_encoder_stream_string(struct quorate_resp_encoder *encoder);

/**
 * Writes a part of a streamed string. QUORATE_ERR_EMPTY_CHUNK for an empty one, which on the wire would be the end;
 * QUORATE_ERR_CHUNK_EXPECTED outside of a streamed string.
 */
enum quorate_status quorate_resp_encoder_chunk(struct quorate_resp_encoder *encoder, const uint8_t *data, size_t len);

/**
 * Ends a streamed string.
 */
enum quorate_status quorate_resp_encoder_end_string(struct quorate_resp_encoder *encoder);

/**
 * Begins an array whose length is not known yet: values follow, then end. QUORATE_ERR_NOT_IN_RESP2 in RESP2.
 */
enum quorate_status quorate_resp_encoder_stream_array(struct quorate_resp_encoder *encoder);

/**
 * Begins a set whose length is not known yet: values follow, then end. QUORATE_ERR_NOT_IN_RESP2 in RESP2.
 */
enum quorate_status quorate_resp_encoder_stream_set(struct quorate_resp_encoder *encoder);

/**
 * Begins a map whose length is not known yet: keys and values follow in turn, then end. QUORATE_ERR_NOT_IN_RESP2 in RESP2.
 */
enum quorate_status quorate_resp_encoder_stream_map(struct quorate_resp_encoder *encoder);

/**
 * Ends a streamed array, set or map. QUORATE_ERR_ODD_MAP after a key without its value, QUORATE_ERR_UNEXPECTED_END where no
 * stream is open.
 */
enum quorate_status quorate_resp_encoder_end(struct quorate_resp_encoder *encoder);

/**
 * Writes a decoded value with its attributes, as a proxy does; in RESP2 as the other functions write its parts.
 *
 * QUORATE_ERR_STALE for a value that is not of the decoder's latest poll.
 */
enum quorate_status quorate_resp_encoder_value(struct quorate_resp_encoder *encoder,
                                               const struct quorate_resp_decoder *decoder,
                                               const struct quorate_resp_value *value);

/* ---- What a peer may make a decoder hold. ---- */

/**
 * Fills in the defaults.
 */
enum quorate_status quorate_resp_limits_init(struct quorate_resp_limits *limits);

/**
 * Fills in the defaults.
 */
enum quorate_status quorate_resp_request_limits_init(struct quorate_resp_request_limits *limits);

/* ---- Whole replies that go into machines, and come out of them. ---- */

/**
 * Keeps a value that `decoder` gave out: `reply` is a copy of it with all that is in it, and stays as it is, whatever becomes of the decoder.
 * It is read like any other value, with `reply->decoder` in the calls, and freed by quorate_resp_reply_free.
 */
enum quorate_status quorate_resp_reply_keep(const struct quorate_resp_decoder *decoder,
                                            const struct quorate_resp_value *value,
                                            struct quorate_resp_reply *reply);

/**
 * Frees what quorate_resp_reply_keep made, and forgets it, so that doing so twice is harmless. NULL is ignored. A reply that a machine handed
 * out is the machine's: it is not to be freed.
 */
void quorate_resp_reply_free(struct quorate_resp_reply *reply);

/* ---- Requests, as servers read them. ---- */

/**
 * Makes a request decoder with these limits, or with the defaults if `limits` is NULL. The limits are copied. Free it with
 * quorate_resp_request_decoder_free.
 */
struct quorate_resp_request_decoder *quorate_resp_request_decoder_new(const struct quorate_resp_request_limits *limits);

/**
 * Frees the decoder and with it every view of its requests. NULL is ignored.
 */
void quorate_resp_request_decoder_free(struct quorate_resp_request_decoder *decoder);

/**
 * Whether the client is authenticated from now on: until it is, a server takes at most 10 arguments of at most 16,384 bytes.
 */
enum quorate_status quorate_resp_request_decoder_set_authenticated(struct quorate_resp_request_decoder *decoder,
                                                                   bool authenticated);

/**
 * Takes in `len` bytes, which are copied.
 *
 * In error, the bytes are ignored and the error's status is returned.
 */
enum quorate_status quorate_resp_request_decoder_feed(struct quorate_resp_request_decoder *decoder,
                                                      const uint8_t *data,
                                                      size_t len);

/**
 * Hands out room for at least `len` bytes, to be read into and then committed: it saves the copy that feed makes. `data` points
 * to `cap` writable bytes, valid until the next call that changes the decoder.
 */
enum quorate_status quorate_resp_request_decoder_reserve(struct quorate_resp_request_decoder *decoder,
                                                         size_t len,
                                                         uint8_t **data,
                                                         size_t *cap);

/**
 * The first `len` bytes of what reserve handed out are input now.
 *
 * QUORATE_ERR_COMMIT_TOO_LONG if reserve handed out fewer.
 */
enum quorate_status quorate_resp_request_decoder_commit(struct quorate_resp_request_decoder *decoder, size_t len);

/**
 * Gives the next request. QUORATE_NEED_MORE, and `request` is left alone, when none is complete yet.
 *
 * An error status if the input is no request or exceeds a limit, from then on until reset.
 */
enum quorate_status quorate_resp_request_decoder_poll(struct quorate_resp_request_decoder *decoder,
                                                      struct quorate_resp_request *request);

/**
 * Makes the decoder as new: no bytes, no error, offset 0; the limits stay.
 */
enum quorate_status quorate_resp_request_decoder_reset(struct quorate_resp_request_decoder *decoder);

/**
 * The least number of further bytes that could finish what is read next: 1 or more, 0 in error or on misuse. A hint for how
 * much to read; a client may have chosen it.
 */
size_t quorate_resp_request_decoder_needed(const struct quorate_resp_request_decoder *decoder);

/**
 * How many bytes were fed and are not yet given out as requests. 0 on misuse.
 */
size_t quorate_resp_request_decoder_buffered(const struct quorate_resp_request_decoder *decoder);

/**
 * The absolute offset of the first byte not yet given out as a request, counted from the first byte fed. 0 on misuse.
 */
uint64_t quorate_resp_request_decoder_offset(const struct quorate_resp_request_decoder *decoder);

/**
 * A number that is equal for decoders in equal states, in every language and on every platform. 0 on misuse.
 */
uint64_t quorate_resp_request_decoder_state_hash(const struct quorate_resp_request_decoder *decoder);

/**
 * The error that the decoder is in, or QUORATE_OK. quorate_status_str gives its code.
 */
enum quorate_status quorate_resp_request_decoder_error_code(const struct quorate_resp_request_decoder *decoder);

/**
 * The absolute offset of what is wrong, counted from the first byte fed. 0 when there is no error.
 */
uint64_t quorate_resp_request_decoder_error_offset(const struct quorate_resp_request_decoder *decoder);

/**
 * Writes the error as redis-server says it, such as `Protocol error: expected '$', got 'x'`: at most `cap` bytes, ended by NUL.
 * Returns the length of the whole text without the NUL, as snprintf does: `buf` may be NULL with `cap` 0 to ask. 0, and nothing
 * written, when there is no error, or on misuse.
 */
size_t quorate_resp_request_decoder_error(const struct quorate_resp_request_decoder *decoder,
                                          char *buf,
                                          size_t cap);

/**
 * Splits a line into words by the quoting rules of inline commands: "..." with \n \r \t \b \a \xHH escapes, '...' with \'.
 *
 * The words are written to the `cap` bytes at `buf`, of which `len` are always enough, and views of them to `words`, of which
 * `len / 2 + 1` are always enough. `count` becomes the number of words, also with QUORATE_ERR_BUFFER_TOO_SMALL, which writes
 * nothing else. QUORATE_ERR_UNBALANCED_QUOTES if a quote does not end, or text follows it at once.
 */
enum quorate_status quorate_resp_split_inline(const uint8_t *line,
                                              size_t len,
                                              uint8_t *buf,
                                              size_t cap,
                                              struct quorate_bytes *words,
                                              size_t words_cap,
                                              size_t *count);

/* ---- Kinds, and tokens for byte inspectors. ---- */

/**
 * The stable name of a kind in snake case, such as "bulk_string"; "unlisted" for other numbers. Never NULL, valid for ever.
 */
const char *quorate_resp_kind_str(int32_t kind);

/* ---- Values: a tagged struct each, read by a cursor over the tape that the decoder owns. ---- */

/**
 * Whether the value is a null of either protocol. False for NULL.
 */
bool quorate_resp_is_null(const struct quorate_resp_value *value);

/**
 * Whether the value is an error that the server answered, simple or bulk. False for NULL.
 */
bool quorate_resp_is_error(const struct quorate_resp_value *value);

/**
 * Whether the value is a push that answers a command: SUBSCRIBE, UNSUBSCRIBE, or one of their like for patterns and shards. Such a command
 * has no other answer but an error. False for all else, and on misuse: NULL, or a value that is not of the latest poll.
 *
 * There is one for each channel that the command names. To a command that ends subscriptions and names none, there is one for each that
 * there was, and one if there was none. In RESP2 the same comes as an array.
 */
bool quorate_resp_is_confirmation(const struct quorate_resp_decoder *decoder,
                                  const struct quorate_resp_value *value);

/**
 * Sets `cursor` before the values in `value`: the elements of an array, set or push; the keys and values of a map in turn; the
 * chunks of a streamed string. Cost: constant.
 *
 * QUORATE_ERR_WRONG_KIND for other kinds, QUORATE_ERR_STALE for a value that is not of the latest poll.
 */
enum quorate_status quorate_resp_children(const struct quorate_resp_decoder *decoder,
                                          const struct quorate_resp_value *value,
                                          struct quorate_resp_cursor *cursor);

/**
 * Sets `cursor` before the attributes that decorate `value`, keys and values in turn; it is at its end at once if there are
 * none. Cost: constant.
 *
 * QUORATE_ERR_STALE for a value that is not of the latest poll.
 */
enum quorate_status quorate_resp_attributes(const struct quorate_resp_decoder *decoder,
                                            const struct quorate_resp_value *value,
                                            struct quorate_resp_cursor *cursor);

/**
 * Gives the value at `cursor` and moves it on. QUORATE_END, and `value` is left alone, behind the last. Cost: constant, but for
 * the attributes of the value, which are passed over.
 *
 * QUORATE_ERR_STALE for a cursor that is not of the latest poll.
 */
enum quorate_status quorate_resp_next(const struct quorate_resp_decoder *decoder,
                                      struct quorate_resp_cursor *cursor,
                                      struct quorate_resp_value *value);

/**
 * Copies the bytes of a string of any kind, errors and big numbers included; of a streamed string all chunks, joined. `len`
 * becomes their number, also with QUORATE_ERR_BUFFER_TOO_SMALL, which copies nothing: `buf` may be NULL with `cap` 0 to ask.
 *
 * QUORATE_ERR_WRONG_KIND for other kinds, QUORATE_ERR_STALE for a value that is not of the latest poll.
 */
enum quorate_status quorate_resp_value_copy(const struct quorate_resp_decoder *decoder,
                                            const struct quorate_resp_value *value,
                                            uint8_t *buf,
                                            size_t cap,
                                            size_t *len);

/**
 * Writes the value as text for people and tests, the same in every language, such as `{"a": [1, null]}`: at most `cap` bytes,
 * ended by NUL. Returns the length of the whole text without the NUL, as snprintf does: `buf` may be NULL with `cap` 0 to ask.
 * 0, and nothing written, on misuse: NULL, or a value that is not of the latest poll.
 */
size_t quorate_resp_value_text(const struct quorate_resp_decoder *decoder,
                               const struct quorate_resp_value *value,
                               char *buf,
                               size_t cap);

/**
 * The bytes of the value on the wire, its attributes included, and the absolute offset of the first of them, counted from the
 * first byte that the decoder was ever fed. Either out-parameter may be NULL. The view is valid as long as the value.
 *
 * QUORATE_ERR_STALE for a value that is not of the latest poll.
 */
enum quorate_status quorate_resp_value_wire(const struct quorate_resp_decoder *decoder,
                                            const struct quorate_resp_value *value,
                                            struct quorate_bytes *bytes,
                                            uint64_t *offset);

/**
 * Writes the tokens of the value, its attributes included, in the order of the wire: at most `cap` of them to `out`. `count`
 * becomes the number of all, whether they were written or not; `out` may be NULL with `cap` 0 to ask. Cost: linear in the
 * tokens.
 *
 * QUORATE_ERR_STALE for a value that is not of the latest poll.
 */
enum quorate_status quorate_resp_value_tokens(const struct quorate_resp_decoder *decoder,
                                              const struct quorate_resp_value *value,
                                              struct quorate_resp_token *out,
                                              size_t cap,
                                              size_t *count);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_RESP_H */

/* ======== quorate/cluster.h: The cluster: slots, maps, keys of commands, routing, planning, and the node. ======== */

#ifndef QUORATE_CLUSTER_H
#define QUORATE_CLUSTER_H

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
 *             answer(output.as.done.request, &output.as.done.reply);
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
 * Frees the map and with it every view that it handed out. NULL is ignored.
 */
void quorate_cluster_map_free(struct quorate_cluster_map *map);

/**
 * A copy of the map. Free it with quorate_cluster_map_free. NULL on misuse.
 */
struct quorate_cluster_map *quorate_cluster_map_clone(const struct quorate_cluster_map *map);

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
 * Frees the node and with it every view that it handed out. NULL is ignored.
 */
void quorate_cluster_node_free(struct quorate_cluster_node *node);

/**
 * A node in the same state, which goes its own way from here. Free it with quorate_cluster_node_free. NULL on misuse.
 */
struct quorate_cluster_node *quorate_cluster_node_clone(const struct quorate_cluster_node *node);

/**
 * Appends all that the node knows to `buffer`, outputs that wait to be polled too: for moving, showing and branching one that runs, with
 * this version of the library. One that comes back after a crash starts by quorate_cluster_node_restore.
 */
enum quorate_status quorate_cluster_node_state(const struct quorate_cluster_node *node,
                                               struct quorate_buffer *buffer);

/**
 * Makes a node that goes on where the one that quorate_cluster_node_state was asked of was. Errors as of quorate_sentinel_from_state.
 * Free it with quorate_cluster_node_free.
 */
enum quorate_status quorate_cluster_node_from_state(const uint8_t *data,
                                                    size_t len,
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
 * A hash of everything that the node knows, the same on every platform and in every language. 0 on misuse.
 */
uint64_t quorate_cluster_node_state_hash(const struct quorate_cluster_node *node);

/**
 * The status of the call that was refused last, by a rule of the node; QUORATE_OK if none was.
 */
enum quorate_status quorate_cluster_node_error_code(const struct quorate_cluster_node *node);

/**
 * Writes the same error in words: at most `cap` bytes, ended by NUL. Returns the length of the whole text without the NUL, as snprintf
 * does. 0, and nothing written, when there was none, or on misuse.
 */
size_t quorate_cluster_node_error(const struct quorate_cluster_node *node,
                                  char *buf,
                                  size_t cap);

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
 * Frees it. NULL is ignored.
 */
void quorate_cluster_read_router_free(struct quorate_cluster_read_router *reads);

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
 * Frees the plan and with it every view that it handed out. NULL is ignored.
 */
void quorate_cluster_plan_free(struct quorate_cluster_plan *plan);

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
 * Frees the steps and with them every view that they handed out. NULL is ignored.
 */
void quorate_cluster_steps_free(struct quorate_cluster_steps *steps);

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
 * Frees the subscriptions and with them every view that they handed out. NULL is ignored.
 */
void quorate_cluster_subscriptions_free(struct quorate_cluster_subscriptions *subscriptions);

/**
 * Appends the saved state of the subscriptions to `buffer`, including outputs that have not been polled.
 */
enum quorate_status quorate_cluster_subscriptions_state(const struct quorate_cluster_subscriptions *subscriptions,
                                                        struct quorate_buffer *buffer);

/**
 * Restores subscriptions from the `len` bytes at `data`, saved in any language. Free them with
 * quorate_cluster_subscriptions_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE for any other bytes. Unless `error` is NULL, the reason is then written to its `cap` bytes,
 * ended by NUL.
 */
enum quorate_status quorate_cluster_subscriptions_from_state(const uint8_t *data,
                                                             size_t len,
                                                             struct quorate_cluster_subscriptions **subscriptions,
                                                             char *error,
                                                             size_t cap);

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
 * Frees the router and with it every view that it handed out. NULL is ignored.
 */
void quorate_cluster_router_free(struct quorate_cluster_router *router);

/**
 * A router in the same state, which goes its own way from here. Free it with quorate_cluster_router_free. NULL on misuse.
 */
struct quorate_cluster_router *quorate_cluster_router_clone(const struct quorate_cluster_router *router);

/**
 * Appends all that the router knows to `buffer`, outputs that wait to be polled too: for moving, showing and branching one that
 * runs, with this release and later ones.
 */
enum quorate_status quorate_cluster_router_state(const struct quorate_cluster_router *router,
                                                 struct quorate_buffer *buffer);

/**
 * Makes a router that goes on where the one that quorate_cluster_router_state was asked of was. Errors as of
 * quorate_sentinel_from_state. Free it with quorate_cluster_router_free.
 */
enum quorate_status quorate_cluster_router_from_state(const uint8_t *data,
                                                      size_t len,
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

/**
 * A hash of everything that the router knows, the same on every platform and in every language. 0 on misuse.
 */
uint64_t quorate_cluster_router_state_hash(const struct quorate_cluster_router *router);

/**
 * The status of the call that was refused last, by a rule of the router; QUORATE_OK if none was.
 */
enum quorate_status quorate_cluster_router_error_code(const struct quorate_cluster_router *router);

/**
 * Writes the same error in words: at most `cap` bytes, ended by NUL. Returns the length of the whole text without the NUL, as
 * snprintf does. 0, and nothing written, when there was none, or on misuse.
 */
size_t quorate_cluster_router_error(const struct quorate_cluster_router *router,
                                    char *buf,
                                    size_t cap);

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

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_CLUSTER_H */

/* ======== quorate/sentinel.h: Sentinel: the monitor that votes masters out and replicas in, and the discovery that clients build upon. ======== */

#ifndef QUORATE_SENTINEL_H
#define QUORATE_SENTINEL_H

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
 * Frees the discovery and with it every view that it handed out. NULL is ignored.
 */
void quorate_sentinel_discovery_free(struct quorate_sentinel_discovery *discovery);

/**
 * A discovery in the same state, which goes its own way from here. Free it with quorate_sentinel_discovery_free. NULL on misuse.
 */
struct quorate_sentinel_discovery *quorate_sentinel_discovery_clone(const struct quorate_sentinel_discovery *discovery);

/**
 * Appends all that the discovery knows to `buffer`, outputs that wait to be polled too: for moving, showing and branching one
 * that runs, with this release and later ones.
 */
enum quorate_status quorate_sentinel_discovery_state(const struct quorate_sentinel_discovery *discovery,
                                                     struct quorate_buffer *buffer);

/**
 * Makes a discovery that goes on where the one that quorate_sentinel_discovery_state was asked of was. Errors as of
 * quorate_sentinel_from_state. Free it with quorate_sentinel_discovery_free.
 */
enum quorate_status quorate_sentinel_discovery_from_state(const uint8_t *data,
                                                          size_t len,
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

/**
 * A hash of everything that the discovery knows, the same on every platform and in every language. 0 on misuse.
 */
uint64_t quorate_sentinel_discovery_state_hash(const struct quorate_sentinel_discovery *discovery);

/**
 * The status of the call that was refused last, by a rule of the discovery; QUORATE_OK if none was.
 */
enum quorate_status quorate_sentinel_discovery_error_code(const struct quorate_sentinel_discovery *discovery);

/**
 * Writes the same error in words: at most `cap` bytes, ended by NUL. Returns the length of the whole text without the NUL, as
 * snprintf does. 0, and nothing written, when there was none, or on misuse.
 */
size_t quorate_sentinel_discovery_error(const struct quorate_sentinel_discovery *discovery,
                                        char *buf,
                                        size_t cap);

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
 * Frees the sentinel and with it every view that it handed out. NULL is ignored.
 */
void quorate_sentinel_free(struct quorate_sentinel *sentinel);

/**
 * A sentinel in the same state, which goes its own way from here. Free it with quorate_sentinel_free. NULL on misuse.
 */
struct quorate_sentinel *quorate_sentinel_clone(const struct quorate_sentinel *sentinel);

/**
 * Appends all that the sentinel knows to `buffer`: outputs that wait to be polled and a write that is not answered, too. It is
 * for moving, showing and branching one that runs, with this release and later ones. One that comes back after a crash starts
 * from its lines.
 */
enum quorate_status quorate_sentinel_state(const struct quorate_sentinel *sentinel,
                                           struct quorate_buffer *buffer);

/**
 * Makes a sentinel that goes on where the one that quorate_sentinel_state was asked of was. Free it with quorate_sentinel_free.
 *
 * QUORATE_ERR_INVALID_STATE if the `len` bytes at `data` are none; the reason is written to the `cap` bytes at `error`, ended by
 * NUL, unless that is NULL. Damage is found by a checksum. Who forges a state gets a sentinel whose calls may be QUORATE_ERR_PANIC.
 */
enum quorate_status quorate_sentinel_from_state(const uint8_t *data,
                                                size_t len,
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

/**
 * A hash of everything that the sentinel knows, the same on every platform and in every language. 0 on misuse.
 */
uint64_t quorate_sentinel_state_hash(const struct quorate_sentinel *sentinel);

/**
 * The status of the call that was refused last, by a rule of the sentinel; QUORATE_OK if none was.
 */
enum quorate_status quorate_sentinel_error_code(const struct quorate_sentinel *sentinel);

/**
 * Writes the same error in words, such as "link 7 is not open": at most `cap` bytes, ended by NUL. Returns the length of the
 * whole text without the NUL, as snprintf does. 0, and nothing written, when there was none, or on misuse.
 */
size_t quorate_sentinel_error(const struct quorate_sentinel *sentinel,
                              char *buf,
                              size_t cap);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_SENTINEL_H */

/* ======== quorate/client.h: A client of Redis or Valkey without its sockets: of one server, of the master that sentinels name, or of a cluster. ======== */

#ifndef QUORATE_CLIENT_H
#define QUORATE_CLIENT_H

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
 * examples/poll.c does so with poll(2), and examples/uv.c with libuv. A refused input changes nothing. Inputs are copied.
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
 * Frees the client and with it every view that it handed out. NULL is ignored. Its connections are the caller's to close.
 */
void quorate_client_free(struct quorate_client *client);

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

/**
 * The status of the latest input that was refused, or QUORATE_OK.
 */
enum quorate_status quorate_client_error_code(const struct quorate_client *client);

/**
 * Writes why it was refused to the `cap` bytes at `buf`, ended by NUL, and returns the length of the whole text.
 */
size_t quorate_client_error(const struct quorate_client *client, char *buf, size_t cap);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_CLIENT_H */

/* ======== quorate/replication.h: Replication between Redis servers, and the ledger of what is lost. ======== */

#ifndef QUORATE_REPLICATION_H
#define QUORATE_REPLICATION_H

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
 * Frees the ledger and with it every view that it handed out. NULL is ignored.
 */
void quorate_replication_ledger_free(struct quorate_replication_ledger *ledger);

/**
 * The same ledger once more. Free it with quorate_replication_ledger_free. NULL on misuse.
 */
struct quorate_replication_ledger *quorate_replication_ledger_clone(const struct quorate_replication_ledger *ledger);

/**
 * Appends all that the ledger knows to `buffer`, to be read with this release and later ones.
 */
enum quorate_status quorate_replication_ledger_state(const struct quorate_replication_ledger *ledger,
                                                     struct quorate_buffer *buffer);

/**
 * Makes a ledger that knows what the one that quorate_replication_ledger_state was asked of knew. Errors as of
 * quorate_sentinel_from_state. Free it with quorate_replication_ledger_free.
 */
enum quorate_status quorate_replication_ledger_from_state(const uint8_t *data,
                                                          size_t len,
                                                          struct quorate_replication_ledger **ledger,
                                                          char *error,
                                                          size_t cap);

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

/**
 * A hash of everything that the ledger knows, the same on every platform and in every language. 0 on misuse.
 */
uint64_t quorate_replication_ledger_state_hash(const struct quorate_replication_ledger *ledger);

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
 * A hash of everything that the server knows, the same on every platform and in every language. 0 on misuse.
 */
uint64_t quorate_replication_server_state_hash(const struct quorate_replication_server *server);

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

/**
 * The status of the call that was refused last, by a rule of replication; QUORATE_OK if none was.
 */
enum quorate_status quorate_replication_server_error_code(const struct quorate_replication_server *server);

/**
 * Writes the same error in words, for a command that was not let through those that the server answers: at most `cap` bytes,
 * ended by NUL. Returns the length of the whole text without the NUL, as snprintf does. 0, and nothing written, when there was
 * none, or on misuse.
 */
size_t quorate_replication_server_error(const struct quorate_replication_server *server,
                                        char *buf,
                                        size_t cap);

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
 * Frees the server and with it every view that it handed out. NULL is ignored.
 */
void quorate_replication_server_free(struct quorate_replication_server *server);

/**
 * A server in the same state, which goes its own way from here. Free it with quorate_replication_server_free. NULL on misuse.
 */
struct quorate_replication_server *quorate_replication_server_clone(const struct quorate_replication_server *server);

/**
 * Appends all that the server knows to `buffer`, outputs that wait to be polled too: for moving, showing and branching one
 * that runs, with this release and later ones. One that comes back after a crash starts by quorate_replication_server_restore,
 * or anew.
 */
enum quorate_status quorate_replication_server_state(const struct quorate_replication_server *server,
                                                     struct quorate_buffer *buffer);

/**
 * Makes a server that goes on where the one that quorate_replication_server_state was asked of was. Errors as of
 * quorate_sentinel_from_state. Free it with quorate_replication_server_free.
 */
enum quorate_status quorate_replication_server_from_state(const uint8_t *data,
                                                          size_t len,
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

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_REPLICATION_H */

/* ======== quorate/raft.h: A member of a Raft group. ======== */

#ifndef QUORATE_RAFT_H
#define QUORATE_RAFT_H

/**
 * No member.
 */
#define QUORATE_RAFT_NONE 0

/**
 * Where messages for the storage go when it works on its own; see quorate_raft_ready_node_new.
 */
#define QUORATE_RAFT_APPEND_THREAD UINT64_MAX

/**
 * Where messages for the state machine go when it works on its own.
 */
#define QUORATE_RAFT_APPLY_THREAD (UINT64_MAX - 1)

/**
 * How a vote stands.
 */
typedef enum quorate_raft_vote_result {
    /**
     * Neither won nor lost: it depends on votes that did not come yet.
     */
    QUORATE_RAFT_VOTE_PENDING = 0,
    /**
     * A quorum can no longer agree.
     */
    QUORATE_RAFT_VOTE_LOST = 1,
    /**
     * A quorum agreed.
     */
    QUORATE_RAFT_VOTE_WON = 2,
} quorate_raft_vote_result;

/**
 * What an output is, and which member of `as` it is in.
 */
typedef enum quorate_raft_output_kind {
    /**
     * What a newer core says and this header does not know.
     */
    QUORATE_RAFT_OUTPUT_UNLISTED = 0,
    /**
     * `as.send`: send this message to the member `to`. It may be lost, late, repeated or out of order.
     */
    QUORATE_RAFT_OUTPUT_SEND = 1,
    /**
     * `as.persist`: make this durable, then call quorate_raft_node_persisted.
     */
    QUORATE_RAFT_OUTPUT_PERSIST = 2,
    /**
     * `as.apply`: apply these committed entries, at least one and without a gap, to the state machine, then call
     * quorate_raft_node_applied with the index of the last. One that is not QUORATE_RAFT_ENTRY_NORMAL goes to
     * quorate_raft_node_apply_entry before that.
     */
    QUORATE_RAFT_OUTPUT_APPLY = 3,
    /**
     * `as.read_ready`: serve the read of that context now, or later. It is linearizable; with a lease, that relies on clocks.
     */
    QUORATE_RAFT_OUTPUT_READ_READY = 4,
    /**
     * `as.read_lost`: the read of that context will not be answered: the leader changed, or did not answer in time. Ask again.
     */
    QUORATE_RAFT_OUTPUT_READ_LOST = 5,
    /**
     * `as.role_changed`: the node's role, its leader or its term changed.
     */
    QUORATE_RAFT_OUTPUT_ROLE_CHANGED = 6,
    /**
     * `as.fetch`: a member needs entries that are no longer in the window, and no snapshot is known that would do. Call
     * quorate_raft_node_entries_fetched with them, or take a snapshot and call quorate_raft_node_snapshot_taken.
     */
    QUORATE_RAFT_OUTPUT_FETCH = 7,
    /**
     * `as.trace`: why something happened, or did not.
     */
    QUORATE_RAFT_OUTPUT_TRACE = 8,
} quorate_raft_output_kind;

/**
 * What a node is.
 */
typedef enum quorate_raft_role {
    /**
     * It takes entries from a leader, or waits for one.
     */
    QUORATE_RAFT_FOLLOWER = 0,
    /**
     * It asks whether it could win an election.
     */
    QUORATE_RAFT_PRE_CANDIDATE = 1,
    /**
     * It asks for votes.
     */
    QUORATE_RAFT_CANDIDATE = 2,
    /**
     * It leads.
     */
    QUORATE_RAFT_LEADER = 3,
} quorate_raft_role;

/**
 * How a leader sends entries to a member.
 */
typedef enum quorate_raft_progress_state {
    /**
     * One message at a time, until it is known where the logs part.
     */
    QUORATE_RAFT_PROGRESS_PROBE = 0,
    /**
     * As many as fit the window, each optimistically after the one before.
     */
    QUORATE_RAFT_PROGRESS_REPLICATE = 1,
    /**
     * None, for a snapshot is on its way.
     */
    QUORATE_RAFT_PROGRESS_SNAPSHOT = 2,
} quorate_raft_progress_state;

/**
 * How a leader confirms a read.
 */
typedef enum quorate_raft_read_only {
    /**
     * By asking a quorum whether the leader still leads.
     */
    QUORATE_RAFT_READ_SAFE = 0,
    /**
     * By the leader's lease; needs check_quorum. All members must use it, and tick on time at nearly the same rate.
     */
    QUORATE_RAFT_READ_LEASE_BASED = 1,
} quorate_raft_read_only;

/**
 * What an entry holds.
 */
typedef enum quorate_raft_entry_kind {
    /**
     * A command for the state machine; empty when a leader begins its term.
     */
    QUORATE_RAFT_ENTRY_NORMAL = 0,
    /**
     * A change of one member, as older members write it.
     */
    QUORATE_RAFT_ENTRY_CONF_CHANGE = 1,
    /**
     * A change of any number of members.
     */
    QUORATE_RAFT_ENTRY_CONF_CHANGE_V2 = 2,
} quorate_raft_entry_kind;

/**
 * What a message says. The numbers are those of raftpb.
 */
typedef enum quorate_raft_message_kind {
    /**
     * Start an election. Local.
     */
    QUORATE_RAFT_MSG_HUP = 0,
    /**
     * Send heartbeats. Local.
     */
    QUORATE_RAFT_MSG_BEAT = 1,
    /**
     * Append these entries to the log.
     */
    QUORATE_RAFT_MSG_PROP = 2,
    /**
     * The leader's entries (AppendEntries).
     */
    QUORATE_RAFT_MSG_APP = 3,
    /**
     * The answer to it, and to a snapshot.
     */
    QUORATE_RAFT_MSG_APP_RESP = 4,
    /**
     * A candidate asks for a vote (RequestVote).
     */
    QUORATE_RAFT_MSG_VOTE = 5,
    /**
     * The answer to it.
     */
    QUORATE_RAFT_MSG_VOTE_RESP = 6,
    /**
     * A snapshot (InstallSnapshot). Tell with quorate_raft_node_report_snapshot how sending it ended.
     */
    QUORATE_RAFT_MSG_SNAP = 7,
    /**
     * The leader is there.
     */
    QUORATE_RAFT_MSG_HEARTBEAT = 8,
    /**
     * The answer to it.
     */
    QUORATE_RAFT_MSG_HEARTBEAT_RESP = 9,
    /**
     * The last message to a member did not arrive. Local.
     */
    QUORATE_RAFT_MSG_UNREACHABLE = 10,
    /**
     * How sending a snapshot ended. Local.
     */
    QUORATE_RAFT_MSG_SNAP_STATUS = 11,
    /**
     * Does a quorum still answer? Local.
     */
    QUORATE_RAFT_MSG_CHECK_QUORUM = 12,
    /**
     * Hand leadership over to the sender.
     */
    QUORATE_RAFT_MSG_TRANSFER_LEADER = 13,
    /**
     * Start an election at once.
     */
    QUORATE_RAFT_MSG_TIMEOUT_NOW = 14,
    /**
     * Ask for an index from which a read is linearizable.
     */
    QUORATE_RAFT_MSG_READ_INDEX = 15,
    /**
     * That index.
     */
    QUORATE_RAFT_MSG_READ_INDEX_RESP = 16,
    /**
     * Would you vote for me?
     */
    QUORATE_RAFT_MSG_PRE_VOTE = 17,
    /**
     * The answer to it.
     */
    QUORATE_RAFT_MSG_PRE_VOTE_RESP = 18,
    /**
     * Make this durable. Local.
     */
    QUORATE_RAFT_MSG_STORAGE_APPEND = 19,
    /**
     * It is. Local.
     */
    QUORATE_RAFT_MSG_STORAGE_APPEND_RESP = 20,
    /**
     * Apply this. Local.
     */
    QUORATE_RAFT_MSG_STORAGE_APPLY = 21,
    /**
     * It is applied. Local.
     */
    QUORATE_RAFT_MSG_STORAGE_APPLY_RESP = 22,
    /**
     * Forget who leads.
     */
    QUORATE_RAFT_MSG_FORGET_LEADER = 23,
} quorate_raft_message_kind;

/**
 * What happens to a member.
 */
typedef enum quorate_raft_conf_change_kind {
    /**
     * It becomes a voter.
     */
    QUORATE_RAFT_ADD_NODE = 0,
    /**
     * It leaves.
     */
    QUORATE_RAFT_REMOVE_NODE = 1,
    /**
     * Something that only the application knows of changes.
     */
    QUORATE_RAFT_UPDATE_NODE = 2,
    /**
     * It becomes a learner: it receives the log and has no vote.
     */
    QUORATE_RAFT_ADD_LEARNER_NODE = 3,
} quorate_raft_conf_change_kind;

/**
 * How a change of several members takes place.
 */
typedef enum quorate_raft_conf_change_transition {
    /**
     * By a joint configuration if more than one member changes; it is left by itself.
     */
    QUORATE_RAFT_TRANSITION_AUTO = 0,
    /**
     * By a joint configuration that is left by itself.
     */
    QUORATE_RAFT_TRANSITION_JOINT_IMPLICIT = 1,
    /**
     * By a joint configuration that is left when an empty change is proposed.
     */
    QUORATE_RAFT_TRANSITION_JOINT_EXPLICIT = 2,
} quorate_raft_conf_change_transition;

/**
 * Whose messages are read and written. They differ in the last fields of a message, and in the numbers of changes of
 * membership, which are translated where a message is read and written: a quorate_raft_entry is the same in both.
 */
typedef enum quorate_raft_dialect {
    /**
     * Those of etcd-io/raft (raftpb).
     */
    QUORATE_RAFT_DIALECT_ETCD = 0,
    /**
     * Those of raft-rs (eraftpb). It has no QUORATE_RAFT_UPDATE_NODE, and takes one for a change of nobody.
     */
    QUORATE_RAFT_DIALECT_RAFT_RS = 1,
} quorate_raft_dialect;

/**
 * Reads protocol buffers, and keeps what it read: a log or a peer's connection has one.
 *
 *     quorate_raft_decoder *decoder = quorate_raft_decoder_new();
 *     quorate_raft_message message;
 *     if (quorate_raft_decode_message(decoder, data, len, QUORATE_RAFT_DIALECT_ETCD, &message) == QUORATE_OK) {
 *         quorate_raft_node_step(node, &message);
 *     }
 *     quorate_raft_decoder_free(decoder);
 *
 * What a function hands out is valid until the same function is called again on that decoder, or until it is freed. Bytes that
 * are not what they should be are QUORATE_ERR_INVALID_WIRE, and quorate_raft_decoder_error says where and why.
 */
typedef struct quorate_raft_decoder quorate_raft_decoder;

/**
 * Who is a member, outside of any node: to find out what would become of a change, what a quorum has, or how a vote ends.
 *
 *     const uint64_t voters[] = {1, 2, 3};
 *     quorate_raft_conf_state state = {{voters, 3}, {NULL, 0}, {NULL, 0}, {NULL, 0}, 0};
 *     quorate_raft_ack acks[] = {{1, 7, 0}, {2, 5, 0}};
 *     quorate_raft_members *members;
 *     uint64_t committed;
 *     quorate_raft_members_new(&state, &members);
 *     quorate_raft_members_committed(members, acks, 2, &committed);    // 5
 *     quorate_raft_members_free(members);
 */
typedef struct quorate_raft_members quorate_raft_members;

/**
 * A member of a Raft group, which follows etcd-io/raft message for message.
 *
 * It does no IO: time comes in as ticks, randomness as a seed, and storage as "persist this" followed by "it is persisted". Tell
 * it what happened; after each call, do what its outputs say, in order. What must not leave before a write is durable is held
 * back until quorate_raft_node_persisted, so it cannot be sent too early. The same config, stored state and inputs give the same
 * outputs everywhere.
 *
 *     quorate_raft_config config;
 *     quorate_raft_stored stored;
 *     quorate_raft_node *node;
 *     quorate_raft_output output;
 *     const uint64_t voters[] = {1, 2, 3};
 *     quorate_raft_config_init(&config, 1, 42);
 *     quorate_raft_stored_group(&stored, voters, 3);
 *     quorate_raft_node_new(&config, &stored, &node, NULL, 0);     // 1. make it, of what is stored
 *     quorate_raft_node_tick(node);                                // 2. tell it what happened
 *     while (quorate_raft_node_poll(node, &output) == QUORATE_OK) { // 3. do what it says
 *         switch (output.kind) {
 *         case QUORATE_RAFT_OUTPUT_SEND:
 *             quorate_raft_encode_message(&output.as.send, QUORATE_RAFT_DIALECT_ETCD, buffer);
 *             send_to(output.as.send.to, buffer);
 *             break;
 *         case QUORATE_RAFT_OUTPUT_PERSIST:
 *             write_to_disk(&output.as.persist);
 *             quorate_raft_node_persisted(node, output.as.persist.ticket);
 *             break;
 *         case QUORATE_RAFT_OUTPUT_APPLY:
 *             last = apply(&output.as.apply);
 *             quorate_raft_node_applied(node, last);
 *             break;
 *         default:
 *             break;
 *         }
 *     }
 *
 * Inputs are copied where they are kept. Any call that tells the node something may be refused with QUORATE_ERR_CORRUPT, once
 * something came in that contradicts what is committed; other reasons are said with each. A refused input changes nothing.
 * What a function hands out is valid until the same function is called again on that node, or until it is freed.
 */
typedef struct quorate_raft_node quorate_raft_node;

/**
 * A node that is driven as etcd's RawNode is: take a quorate_raft_ready, do what it says, advance. quorate_raft_node is the safer
 * way: it holds back by itself what must not leave before a write is durable.
 *
 *     quorate_raft_ready ready;
 *     quorate_raft_ready_node_tick(node);
 *     while (quorate_raft_ready_node_ready(node, &ready) == QUORATE_OK) {
 *         write_to_disk(ready.snapshot, &ready.entries, ready.hard_state);    // first
 *         send_all(&ready.messages);                                         // then
 *         apply(&ready.committed_entries);
 *         quorate_raft_ready_node_advance(node);
 *     }
 *
 * Inputs are copied, errors are kept, and views are valid as with quorate_raft_node; and any call that tells the node something
 * may be refused with QUORATE_ERR_CORRUPT.
 */
typedef struct quorate_raft_ready_node quorate_raft_ready_node;

/**
 * Settings of a node, to be filled by quorate_raft_config_init before single ones are changed. Flags are 0 for no and anything
 * else for yes.
 */
typedef struct quorate_raft_config {
    /**
     * What the node is called: from 1 to 2^64 - 3.
     */
    uint64_t id;
    /**
     * Where its randomness comes from. Nodes of one group should differ.
     */
    uint64_t seed;
    /**
     * Ticks without word from a leader after which a follower stands for election: a number drawn from here to twice as many,
     * less one. Default 10; more than heartbeat_tick.
     */
    uint64_t election_tick;
    /**
     * Ticks between heartbeats. Default 1.
     */
    uint64_t heartbeat_tick;
    /**
     * The most bytes of entries in one message; at least one entry is sent. 0 sends one entry a message. Default 1 MiB.
     */
    uint64_t max_size_per_msg;
    /**
     * The most messages to a member that are not acknowledged. Default 256; at least 1.
     */
    uint64_t max_inflight_msgs;
    /**
     * The most bytes of entries to a member that are not acknowledged; 0 for no bound, else at least max_size_per_msg.
     * Default 0.
     */
    uint64_t max_inflight_bytes;
    /**
     * The most bytes of commands that a leader takes before they are committed; 0 for no bound. Default 0.
     */
    uint64_t max_uncommitted_size;
    /**
     * The most bytes of entries that are handed out to be applied and are not yet; 0 for max_size_per_msg. Default 0.
     */
    uint64_t max_committed_size;
    /**
     * How much the node should rather lead than others: a voter refuses a candidate of lower priority, unless its log is
     * longer. Of raft-rs. Default 0.
     */
    int64_t priority;
    /**
     * How a leader confirms reads: a quorate_raft_read_only. Default QUORATE_RAFT_READ_SAFE.
     */
    uint32_t read_only;
    /**
     * Ask before standing for election, so that a node which was cut off does not disturb. Default no.
     */
    uint8_t pre_vote;
    /**
     * Step down when a quorum was not heard of for an election timeout, and ignore candidates while a leader is heard of.
     * Default no.
     */
    uint8_t check_quorum;
    /**
     * Refuse proposals on followers instead of forwarding them. Default no.
     */
    uint8_t disable_proposal_forwarding;
    /**
     * Let changes of membership through unchecked: something above makes sure of them. Default no.
     */
    uint8_t disable_conf_change_validation;
    /**
     * A leader that is removed or becomes a learner follows at once. Default no: it leads until another is elected.
     */
    uint8_t step_down_on_removal;
    /**
     * Let what is appended in one go leave in one message for each member, when outputs are polled. Default yes; if no, messages
     * are those of etcd one by one.
     */
    uint8_t coalesce_appends;
    /**
     * Let votes carry how far the log is committed, so that a new leader knows sooner. Of raft-rs. Default no.
     */
    uint8_t commit_by_vote;
    /**
     * Commit only what voters of two groups have. Of raft-rs. Default no.
     */
    uint8_t group_commit;
    /**
     * Put out traces. Default no.
     */
    uint8_t trace;
} quorate_raft_config;

/**
 * What must be durable before anything that depends on it is sent.
 */
typedef struct quorate_raft_hard_state {
    /**
     * The latest term that was seen.
     */
    uint64_t term;
    /**
     * Who was voted for in it, or QUORATE_RAFT_NONE.
     */
    uint64_t vote;
    /**
     * How far the log is known to be committed.
     */
    uint64_t commit;
} quorate_raft_hard_state;

/**
 * A view of member ids. As an argument, `data` may be NULL when `len` is 0.
 */
typedef struct quorate_raft_ids {
    /**
     * The first id.
     */
    const uint64_t *data;
    /**
     * How many ids.
     */
    size_t len;
} quorate_raft_ids;

/**
 * Who is a member, and how.
 */
typedef struct quorate_raft_conf_state {
    /**
     * The voters; in a joint configuration those of the incoming half.
     */
    struct quorate_raft_ids voters;
    /**
     * Members that receive the log and have no vote.
     */
    struct quorate_raft_ids learners;
    /**
     * The voters of the outgoing half of a joint configuration.
     */
    struct quorate_raft_ids voters_outgoing;
    /**
     * Voters of the outgoing half that become learners when it is left.
     */
    struct quorate_raft_ids learners_next;
    /**
     * Whether the leader leaves the joint configuration by itself: 0 is no, anything else is yes.
     */
    uint8_t auto_leave;
} quorate_raft_conf_state;

/**
 * A state machine's state, in place of the entries that led to it.
 */
typedef struct quorate_raft_snapshot {
    /**
     * The last entry that it covers; 0 for no snapshot at all.
     */
    uint64_t index;
    /**
     * The term of that entry.
     */
    uint64_t term;
    /**
     * The members at that point.
     */
    struct quorate_raft_conf_state conf_state;
    /**
     * The state, in whatever form the state machine reads.
     */
    struct quorate_bytes data;
} quorate_raft_snapshot;

/**
 * One place in the log.
 */
typedef struct quorate_raft_entry {
    /**
     * The term of the leader that made it.
     */
    uint64_t term;
    /**
     * Its place, from 1 on.
     */
    uint64_t index;
    /**
     * The command or the encoded change, for quorate_raft_decode_entry_conf_change. One that is stored or sent may have a
     * context in here too: see quorate_raft_entry_with_context.
     */
    struct quorate_bytes data;
    /**
     * What it holds: a quorate_raft_entry_kind.
     */
    uint32_t kind;
} quorate_raft_entry;

/**
 * A view of entries. As an argument, `data` may be NULL when `len` is 0.
 */
typedef struct quorate_raft_entries {
    /**
     * The first entry.
     */
    const struct quorate_raft_entry *data;
    /**
     * How many entries.
     */
    size_t len;
} quorate_raft_entries;

/**
 * What a node finds when it starts: fill it with quorate_raft_stored_group for each first member of a new group, with
 * quorate_raft_stored_snapshot for what begins with a snapshot, or field by field with what was persisted. One that is all zero
 * is for a member that is added to a group later: it waits for a snapshot that names it.
 */
typedef struct quorate_raft_stored {
    /**
     * The last hard state that was made durable. Its commit index may be below the snapshot, if a crash came between the two
     * writes; beyond the last entry it is refused, for then entries were lost that this node said it has.
     */
    struct quorate_raft_hard_state hard_state;
    /**
     * The members as of `applied`. Leave it empty to take them from the snapshot.
     */
    struct quorate_raft_conf_state conf_state;
    /**
     * The last snapshot; its index is 0 if there is none.
     */
    struct quorate_raft_snapshot snapshot;
    /**
     * The durable entries, in order. Those that the snapshot covers are ignored.
     */
    struct quorate_raft_entries entries;
    /**
     * The last entry that a durable state machine has applied; 0 if the state machine starts from the snapshot.
     */
    uint64_t applied;
} quorate_raft_stored;

/**
 * One member's part in a change.
 */
typedef struct quorate_raft_conf_change_single {
    /**
     * To whom it happens.
     */
    uint64_t node_id;
    /**
     * What happens: a quorate_raft_conf_change_kind.
     */
    uint32_t kind;
} quorate_raft_conf_change_single;

/**
 * A change of any number of members. One that is all zero leaves a joint configuration.
 */
typedef struct quorate_raft_conf_change {
    /**
     * What happens to whom. May be NULL when `count` is 0.
     */
    const struct quorate_raft_conf_change_single *changes;
    /**
     * How many changes.
     */
    size_t count;
    /**
     * Whatever the application wants to be told when it is applied.
     */
    struct quorate_bytes context;
    /**
     * How it takes place: a quorate_raft_conf_change_transition.
     */
    uint32_t transition;
} quorate_raft_conf_change;

/**
 * What one voter acknowledged.
 */
typedef struct quorate_raft_ack {
    /**
     * Which voter.
     */
    uint64_t id;
    /**
     * How far its log is known to match.
     */
    uint64_t index;
    /**
     * Which group it belongs to, for quorate_raft_members_group_committed; 0 for none.
     */
    uint64_t group;
} quorate_raft_ack;

/**
 * A vote.
 */
typedef struct quorate_raft_vote {
    /**
     * Whose.
     */
    uint64_t id;
    /**
     * Whether it was given: 0 is no, anything else is yes.
     */
    uint8_t granted;
} quorate_raft_vote;

/**
 * A message from a member to another. Fields that a kind does not use are 0, NULL or empty.
 */
typedef struct quorate_raft_message {
    /**
     * Who it is for.
     */
    uint64_t to;
    /**
     * Who it is from.
     */
    uint64_t from;
    /**
     * The sender's term; 0 in local messages and in forwarded proposals and reads.
     */
    uint64_t term;
    /**
     * The term of the entry at `index`; in a rejection that of the entry at `reject_hint`.
     */
    uint64_t log_term;
    /**
     * The entry before `entries`, or the one that is acknowledged, rejected or asked about.
     */
    uint64_t index;
    /**
     * The entries that follow `index`.
     */
    struct quorate_raft_entries entries;
    /**
     * How far the sender knows the log to be committed.
     */
    uint64_t commit;
    /**
     * The term of the entry at `commit`. Only raft-rs sends it, with votes.
     */
    uint64_t commit_term;
    /**
     * The vote to make durable. Only in QUORATE_RAFT_MSG_STORAGE_APPEND.
     */
    uint64_t vote;
    /**
     * The snapshot, or NULL.
     */
    const struct quorate_raft_snapshot *snapshot;
    /**
     * How far the sender's log may match.
     */
    uint64_t reject_hint;
    /**
     * Whatever the sender wants back: a read's token, or why a vote is asked for.
     */
    struct quorate_bytes context;
    /**
     * How much the sender should rather lead than others. Only raft-rs sends it.
     */
    int64_t priority;
    /**
     * From where the sender wants a snapshot, 0 if it wants none. Only raft-rs sends it.
     */
    uint64_t request_snapshot;
    /**
     * What to step once this is done, or send if it is for another. Only comes out, in messages to the two threads; what is
     * handed in is not read.
     */
    const struct quorate_raft_message *responses;
    /**
     * How many of them.
     */
    size_t response_count;
    /**
     * What it says: a quorate_raft_message_kind.
     */
    uint32_t kind;
    /**
     * Whether the sender refuses: 0 is no, anything else is yes.
     */
    uint8_t reject;
} quorate_raft_message;

/**
 * What is to be made durable: in the order of the tickets, and in each the snapshot first (it replaces the whole log), then the
 * entries (they replace what is stored from the first one's index on), then the hard state.
 */
typedef struct quorate_raft_persist {
    /**
     * What to answer with.
     */
    uint64_t ticket;
    /**
     * The hard state, or NULL if it did not change.
     */
    const struct quorate_raft_hard_state *hard_state;
    /**
     * A snapshot from the leader, a new group's empty one, or NULL. Load it into the state machine before the write is reported.
     */
    const struct quorate_raft_snapshot *snapshot;
    /**
     * Entries, without a gap.
     */
    struct quorate_raft_entries entries;
    /**
     * Whether it must reach the disk: false where only the commit index changed, which may be lost.
     */
    bool must_sync;
} quorate_raft_persist;

/**
 * A read that may take place.
 */
typedef struct quorate_raft_read_state {
    /**
     * The entry that must be applied before the read.
     */
    uint64_t index;
    /**
     * What the read was asked for with.
     */
    struct quorate_bytes context;
} quorate_raft_read_state;

/**
 * What a node is now.
 */
typedef struct quorate_raft_role_change {
    /**
     * Who leads, or QUORATE_RAFT_NONE.
     */
    uint64_t lead;
    /**
     * The term.
     */
    uint64_t term;
    /**
     * What the node is.
     */
    enum quorate_raft_role role;
} quorate_raft_role_change;

/**
 * Entries that a member needs.
 */
typedef struct quorate_raft_fetch {
    /**
     * Who needs them.
     */
    uint64_t to;
    /**
     * The entry before the first that it needs, whose term is needed too.
     */
    uint64_t previous;
    /**
     * One past the last entry that is not in the window.
     */
    uint64_t end;
} quorate_raft_fetch;

/**
 * Why something happened, or did not. Only with `trace` of quorate_raft_config.
 */
typedef struct quorate_raft_trace {
    /**
     * What happened, in snake case, such as "became_leader" or "vote_refused". Ended by NUL.
     */
    const char *kind;
    /**
     * What goes with it, as a JSON object in one line, such as {"term":1,"to":2}, by name. Names of variants are in snake case.
     * Ended by NUL.
     */
    const char *json;
} quorate_raft_trace;

/**
 * What an output holds. The output's kind says which member.
 */
typedef union quorate_raft_output_as {
    /**
     * QUORATE_RAFT_OUTPUT_SEND
     */
    struct quorate_raft_message send;
    /**
     * QUORATE_RAFT_OUTPUT_PERSIST
     */
    struct quorate_raft_persist persist;
    /**
     * QUORATE_RAFT_OUTPUT_APPLY
     */
    struct quorate_raft_entries apply;
    /**
     * QUORATE_RAFT_OUTPUT_READ_READY
     */
    struct quorate_raft_read_state read_ready;
    /**
     * QUORATE_RAFT_OUTPUT_READ_LOST: its context
     */
    struct quorate_bytes read_lost;
    /**
     * QUORATE_RAFT_OUTPUT_ROLE_CHANGED
     */
    struct quorate_raft_role_change role_changed;
    /**
     * QUORATE_RAFT_OUTPUT_FETCH
     */
    struct quorate_raft_fetch fetch;
    /**
     * QUORATE_RAFT_OUTPUT_TRACE
     */
    struct quorate_raft_trace trace;
} quorate_raft_output_as;

/**
 * What the caller must do, or may want to know. Its views are valid until the next poll of the node, or until it is freed.
 */
typedef struct quorate_raft_output {
    /**
     * What it is.
     */
    enum quorate_raft_output_kind kind;
    /**
     * What it holds, by its kind.
     */
    union quorate_raft_output_as as;
} quorate_raft_output;

/**
 * What became of a proposal.
 */
typedef struct quorate_raft_proposed {
    /**
     * Its place in the log; of a batch, that of the last. It is committed if the entry applied at that index has that term, and
     * lost if it has another. 0 if it was forwarded.
     */
    uint64_t index;
    /**
     * Its term. 0 if it was forwarded.
     */
    uint64_t term;
    /**
     * The leader that it was sent on to; nobody says what becomes of it. QUORATE_RAFT_NONE if it stands in this node's log.
     */
    uint64_t forwarded_to;
} quorate_raft_proposed;

/**
 * Which group a member belongs to.
 */
typedef struct quorate_raft_commit_group {
    /**
     * The member.
     */
    uint64_t id;
    /**
     * Its group, or 0 for none.
     */
    uint64_t group;
} quorate_raft_commit_group;

/**
 * How far a log is durable, committed and applied.
 */
typedef struct quorate_raft_log_summary {
    /**
     * The last committed entry.
     */
    uint64_t committed;
    /**
     * The last applied entry.
     */
    uint64_t applied;
    /**
     * The last entry that was handed out to be applied.
     */
    uint64_t applying;
    /**
     * One past the last durable entry.
     */
    uint64_t stable_end;
    /**
     * One past the last entry that was handed out to be made durable.
     */
    uint64_t persisting_end;
    /**
     * How many entries are not durable.
     */
    uint64_t unstable;
} quorate_raft_log_summary;

/**
 * Which entry: no two entries with one term and index differ.
 */
typedef struct quorate_raft_entry_id {
    /**
     * The term of the leader that made it.
     */
    uint64_t term;
    /**
     * Its place in the log, from 1 on.
     */
    uint64_t index;
} quorate_raft_entry_id;

/**
 * What a leader knows of one member.
 */
typedef struct quorate_raft_progress {
    /**
     * Which member.
     */
    uint64_t id;
    /**
     * The last entry that the member is known to have (matchIndex).
     */
    uint64_t matched;
    /**
     * The next entry to send (nextIndex).
     */
    uint64_t next;
    /**
     * The index of the snapshot on its way, or 0.
     */
    uint64_t pending_snapshot;
    /**
     * How many messages were sent and not acknowledged.
     */
    uint64_t inflight;
    /**
     * Which group it belongs to, for group_commit; 0 for none.
     */
    uint64_t commit_group;
    /**
     * How entries are sent.
     */
    enum quorate_raft_progress_state state;
    /**
     * Whether anything came from the member since the last quorum check.
     */
    bool recent_active;
    /**
     * Whether nothing is sent before an answer comes.
     */
    bool paused;
    /**
     * Whether it has no vote.
     */
    bool is_learner;
} quorate_raft_progress;

/**
 * What a node knows and believes, for people and tests. Its views are valid until the status of the same node is asked for
 * again, or until it is freed.
 */
typedef struct quorate_raft_status {
    /**
     * What the node is called.
     */
    uint64_t id;
    /**
     * Who leads, or QUORATE_RAFT_NONE.
     */
    uint64_t lead;
    /**
     * What it would find after a restart, were all written.
     */
    struct quorate_raft_hard_state hard_state;
    /**
     * How far the log is durable, committed and applied.
     */
    struct quorate_raft_log_summary log;
    /**
     * The first entry in the window.
     */
    uint64_t first_index;
    /**
     * The last entry.
     */
    struct quorate_raft_entry_id last;
    /**
     * Who is a member.
     */
    struct quorate_raft_conf_state conf_state;
    /**
     * What a leader knows of each member, in the order of their ids; none of others.
     */
    const struct quorate_raft_progress *progress;
    /**
     * How many members that are.
     */
    size_t progress_count;
    /**
     * The votes of this election, as far as they came.
     */
    const struct quorate_raft_vote *votes;
    /**
     * How many votes.
     */
    size_t vote_count;
    /**
     * Who is to lead next, or QUORATE_RAFT_NONE.
     */
    uint64_t transferee;
    /**
     * Ticks since the last word from a leader.
     */
    uint64_t election_elapsed;
    /**
     * After how many of them the node stands for election.
     */
    uint64_t election_timeout;
    /**
     * Why the node takes no more input, ended by NUL; NULL if it does.
     */
    const char *fenced;
    /**
     * What it is.
     */
    enum quorate_raft_role role;
} quorate_raft_status;

/**
 * What an error says beside its status and text. Fields that an error does not have are 0, and `reason` is "".
 */
typedef struct quorate_raft_error {
    /**
     * Of QUORATE_ERR_PROPOSAL_DROPPED: "no_leader", "not_forwarded", "removed", "transferring", "uncommitted_limit" or "empty".
     * For a membership change also "conf_change_pending", "joint" or "not_joint". Never NULL, valid for ever.
     */
    const char *reason;
    /**
     * Who leads ("not_forwarded"), is to lead ("transferring"), or is no member (QUORATE_ERR_UNKNOWN_PEER).
     */
    uint64_t node_id;
    /**
     * The ticket, of QUORATE_ERR_UNKNOWN_TICKET.
     */
    uint64_t ticket;
    /**
     * The index that cannot be.
     */
    uint64_t index;
    /**
     * The least index that could be, of QUORATE_ERR_NOT_APPLYING.
     */
    uint64_t first;
    /**
     * The most that could be; of QUORATE_ERR_CORRUPT where the log ends.
     */
    uint64_t last;
    /**
     * How far the log is committed, of QUORATE_ERR_CORRUPT.
     */
    uint64_t committed;
    /**
     * Where the bytes are wrong, of QUORATE_ERR_INVALID_WIRE: counted from their start, or from that of the part of them that is
     * wrong.
     */
    uint64_t offset;
    /**
     * The quorate_raft_message_kind, of QUORATE_ERR_LOCAL_MESSAGE and QUORATE_ERR_INVALID_MESSAGE.
     */
    uint32_t message_kind;
    /**
     * Which error, or QUORATE_OK if there was none.
     */
    enum quorate_status status;
} quorate_raft_error;

/**
 * What a node is, and who leads.
 */
typedef struct quorate_raft_soft_state {
    /**
     * Who leads, or QUORATE_RAFT_NONE.
     */
    uint64_t lead;
    /**
     * What the node is.
     */
    enum quorate_raft_role role;
} quorate_raft_soft_state;

/**
 * A view of messages.
 */
typedef struct quorate_raft_messages {
    /**
     * The first message.
     */
    const struct quorate_raft_message *data;
    /**
     * How many messages.
     */
    size_t len;
} quorate_raft_messages;

/**
 * What is to be done, in this order: write the snapshot, entries and hard state; send the messages; apply the committed entries.
 * Its views are valid until the next ready of that node, or until it is freed.
 */
typedef struct quorate_raft_ready {
    /**
     * Who leads and what the node is, or NULL if that did not change.
     */
    const struct quorate_raft_soft_state *soft_state;
    /**
     * What to write before messages are sent, or NULL if it did not change.
     */
    const struct quorate_raft_hard_state *hard_state;
    /**
     * Reads that may take place.
     */
    const struct quorate_raft_read_state *read_states;
    /**
     * How many reads.
     */
    size_t read_state_count;
    /**
     * Entries to write.
     */
    struct quorate_raft_entries entries;
    /**
     * A snapshot to write, in place of all entries, or NULL.
     */
    const struct quorate_raft_snapshot *snapshot;
    /**
     * Entries to apply.
     */
    struct quorate_raft_entries committed_entries;
    /**
     * Messages to send. With asynchronous storage some are for the two threads.
     */
    struct quorate_raft_messages messages;
    /**
     * Whether what is written must be durable before messages are sent.
     */
    bool must_sync;
} quorate_raft_ready;

/**
 * A view of traces.
 */
typedef struct quorate_raft_traces {
    /**
     * The first trace.
     */
    const struct quorate_raft_trace *data;
    /**
     * How many traces.
     */
    size_t len;
} quorate_raft_traces;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- What a node is made with. ---- */

/**
 * Fills in the defaults, for a node of that name and randomness.
 */
enum quorate_status quorate_raft_config_init(struct quorate_raft_config *config, uint64_t id, uint64_t seed);

/**
 * Fills in a new group of these voters, for each of its first members: it begins with a snapshot of the empty state machine at
 * index 1 and term 1, which names the voters. The first leader is elected in term 2, its empty entry has index 2, and the first
 * command index 3. `stored` points to `voters` from then on.
 */
enum quorate_status quorate_raft_stored_group(struct quorate_raft_stored *stored,
                                              const uint64_t *voters,
                                              size_t count);

/**
 * Fills in a snapshot, applied, and nothing behind it. `stored` points to what `snapshot` points to from then on.
 */
enum quorate_status quorate_raft_stored_snapshot(struct quorate_raft_stored *stored,
                                                 const struct quorate_raft_snapshot *snapshot);

/* ---- Who is a member, how that changes, and what a quorum of them says. ---- */

/**
 * Makes the membership that `state` names, or that of nobody if it is NULL. Free it with quorate_raft_members_free.
 *
 * QUORATE_ERR_REMOVED_ALL_VOTERS, or another error of membership, if there are members of whom none votes.
 */
enum quorate_status quorate_raft_members_new(const struct quorate_raft_conf_state *state,
                                             struct quorate_raft_members **members);

/**
 * Frees the membership and with it every view that it handed out. NULL is ignored.
 */
void quorate_raft_members_free(struct quorate_raft_members *members);

/**
 * The same membership once more. Free it with quorate_raft_members_free. NULL on misuse.
 */
struct quorate_raft_members *quorate_raft_members_clone(const struct quorate_raft_members *members);

/**
 * Makes a change, or takes the first step of it. An error of membership, such as QUORATE_ERR_NOT_JOINT, if it cannot be; then
 * nothing changes.
 */
enum quorate_status quorate_raft_members_change(struct quorate_raft_members *members,
                                                const struct quorate_raft_conf_change *change);

/**
 * Whether the configuration is joint: both halves of it must agree. False on misuse.
 */
bool quorate_raft_members_is_joint(const struct quorate_raft_members *members);

/**
 * Whether `id` votes in either half. False on misuse.
 */
bool quorate_raft_members_is_voter(const struct quorate_raft_members *members, uint64_t id);

/**
 * Who is a member. The views are valid until the same function is called again, or the membership is freed.
 */
enum quorate_status quorate_raft_members_conf_state(struct quorate_raft_members *members,
                                                    struct quorate_raft_conf_state *state);

/**
 * Writes who is a member as etcd does, such as "voters=(1 2)&&(1) learners=(3)": at most `cap` bytes, ended by NUL. Returns the
 * length of the whole text without the NUL, as snprintf does. 0 on misuse.
 */
size_t quorate_raft_members_text(const struct quorate_raft_members *members,
                                 char *buf,
                                 size_t cap);

/**
 * Writes the latest error in words: at most `cap` bytes, ended by NUL. Returns the length of the whole text without the NUL, as
 * snprintf does. 0, and nothing written, when there was none, or on misuse.
 */
size_t quorate_raft_members_error(const struct quorate_raft_members *members,
                                  char *buf,
                                  size_t cap);

/**
 * The largest index that a quorum has, to `index`: in a joint configuration, that both majorities have. A voter that is not
 * among the `count` at `acks` has nothing; of one that is there twice the first counts. 2^64 - 1 without any voters.
 */
enum quorate_status quorate_raft_members_committed(const struct quorate_raft_members *members,
                                                   const struct quorate_raft_ack *acks,
                                                   size_t count,
                                                   uint64_t *index);

/**
 * As quorate_raft_members_committed, but counting an index only when voters of two groups have it (group_commit). `grouped`,
 * unless it is NULL, becomes whether that was possible.
 */
enum quorate_status quorate_raft_members_group_committed(const struct quorate_raft_members *members,
                                                         const struct quorate_raft_ack *acks,
                                                         size_t count,
                                                         uint64_t *index,
                                                         bool *grouped);

/**
 * How a vote stands, to `result`, when the `count` at `votes` came. Of a voter that is there twice the first counts. Won without
 * any voters.
 */
enum quorate_status quorate_raft_members_vote_result(const struct quorate_raft_members *members,
                                                     const struct quorate_raft_vote *votes,
                                                     size_t count,
                                                     enum quorate_raft_vote_result *result);

/* ---- What members say to each other and keep, as structs of C, which borrow in both directions. ---- */

/**
 * The name of a quorate_raft_message_kind in snake case, such as "app_resp"; "unlisted" if there is none of that number. Never
 * NULL, valid for ever.
 */
const char *quorate_raft_message_kind_str(uint32_t kind);

/* ---- The node. ---- */

/**
 * Makes a node. Everything is copied. Free it with quorate_raft_node_free.
 *
 * QUORATE_ERR_INVALID_CONFIG for a setting that is outside its range, QUORATE_ERR_INVALID_STORED or an error of membership for
 * what does not fit together; the reason is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
 * QUORATE_ERR_INVALID_ARGUMENT for a number that is none of its enum.
 */
enum quorate_status quorate_raft_node_new(const struct quorate_raft_config *config,
                                          const struct quorate_raft_stored *stored,
                                          struct quorate_raft_node **node,
                                          char *error,
                                          size_t cap);

/**
 * As quorate_raft_node_new, for a group with an id from 1 to 9,000,000. Give it to every member at every start.
 *
 * The disk of another group is QUORATE_ERR_INVALID_STORED, and its messages are QUORATE_ERR_INVALID_MESSAGE.
 */
enum quorate_status quorate_raft_node_with_group_id(const struct quorate_raft_config *config,
                                                    const struct quorate_raft_stored *stored,
                                                    uint64_t group_id,
                                                    struct quorate_raft_node **node,
                                                    char *error,
                                                    size_t cap);

/**
 * Frees the node and with it every view that it handed out. NULL is ignored.
 */
void quorate_raft_node_free(struct quorate_raft_node *node);

/**
 * A node in the same state, which goes its own way from here. Free it with quorate_raft_node_free. NULL on misuse.
 */
struct quorate_raft_node *quorate_raft_node_clone(const struct quorate_raft_node *node);

/**
 * Appends all that the node knows to `buffer`: outputs that wait to be polled and tickets that are open, too. It is for moving,
 * showing and branching a node that runs, with this release and later ones, in any language and on any platform. One that comes
 * back after a crash starts from quorate_raft_stored, for what was promised to others is there.
 */
enum quorate_status quorate_raft_node_state(const struct quorate_raft_node *node,
                                            struct quorate_buffer *buffer);

/**
 * Makes a node that goes on where the one that quorate_raft_node_state was asked of was. Free it with
 * quorate_raft_node_free.
 *
 * QUORATE_ERR_INVALID_STATE if the `len` bytes at `data` are none; the reason is written to the `cap` bytes at `error`, ended by
 * NUL, unless that is NULL. Any bytes are safe to give, but who can write what has the right hash decides what the node believes.
 */
enum quorate_status quorate_raft_node_from_state(const uint8_t *data,
                                                 size_t len,
                                                 struct quorate_raft_node **node,
                                                 char *error,
                                                 size_t cap);

/**
 * The next thing to do. QUORATE_NOTHING, and `output` is left alone, when there is nothing. The views of the output before are
 * gone then.
 */
enum quorate_status quorate_raft_node_poll(struct quorate_raft_node *node,
                                           struct quorate_raft_output *output);

/**
 * As quorate_raft_node_poll, for applications that want to know the contexts of the entries that they apply:
 * quorate_raft_decode_entry_context takes each apart.
 */
enum quorate_status quorate_raft_node_poll_with_contexts(struct quorate_raft_node *node,
                                                         struct quorate_raft_output *output);

/**
 * One tick of the clock.
 */
enum quorate_status quorate_raft_node_tick(struct quorate_raft_node *node);

/**
 * A message came from another member.
 *
 * Only QUORATE_ERR_CORRUPT is about this node, which must be stopped then. All other errors are about the message, which is
 * refused, and a driver goes on:
 *
 * - QUORATE_ERR_UNKNOWN_PEER: an answer of somebody who was removed. It happens, and means nothing.
 * - QUORATE_ERR_PROPOSAL_DROPPED, QUORATE_ERR_READ_DROPPED: of a proposal or a read that was forwarded here. It happens while
 *   leadership changes, and whoever asked asks again.
 * - QUORATE_ERR_LOCAL_MESSAGE, QUORATE_ERR_INVALID_MESSAGE, or an error of membership: no member sends such a message, which
 *   is worth a line in a log.
 * - QUORATE_ERR_INVALID_ARGUMENT: a number is none of its enum.
 */
enum quorate_status quorate_raft_node_step(struct quorate_raft_node *node,
                                           const struct quorate_raft_message *message);

/**
 * Messages came from other members. All are taken in, whatever is wrong with some; then the first error is returned, as by
 * quorate_raft_node_step. QUORATE_ERR_INVALID_ARGUMENT is said before any is taken in.
 */
enum quorate_status quorate_raft_node_step_many(struct quorate_raft_node *node,
                                                const struct quorate_raft_message *messages,
                                                size_t count);

/**
 * A message came from another member, as the bytes that a member of that quorate_raft_dialect wrote.
 *
 * QUORATE_ERR_INVALID_WIRE if they are none; else as quorate_raft_node_step.
 */
enum quorate_status quorate_raft_node_step_bytes(struct quorate_raft_node *node,
                                                 const uint8_t *data,
                                                 size_t len,
                                                 uint32_t dialect);

/**
 * What the ticket stands for is durable, and so is everything before it. QUORATE_ERR_UNKNOWN_TICKET if it was not given out, or
 * was answered already.
 */
enum quorate_status quorate_raft_node_persisted(struct quorate_raft_node *node,
                                                uint64_t ticket);

/**
 * The state machine has applied everything up to `index`. QUORATE_ERR_NOT_APPLYING if that was not handed out to be applied, or
 * its turn is over.
 */
enum quorate_status quorate_raft_node_applied(struct quorate_raft_node *node,
                                              uint64_t index);

/**
 * Proposes a command of `len` bytes. `proposed`, unless it is NULL, becomes its place or who it was sent on to.
 *
 * QUORATE_ERR_PROPOSAL_DROPPED; quorate_raft_node_error_details says why. It may be made again, perhaps elsewhere.
 */
enum quorate_status quorate_raft_node_propose(struct quorate_raft_node *node,
                                              const uint8_t *data,
                                              size_t len,
                                              struct quorate_raft_proposed *proposed);

/**
 * Proposes `count` commands that follow one another: all of them or none. `proposed` names the last.
 *
 * QUORATE_ERR_PROPOSAL_DROPPED, also for none at all.
 */
enum quorate_status quorate_raft_node_propose_many(struct quorate_raft_node *node,
                                                   const struct quorate_bytes *commands,
                                                   size_t count,
                                                   struct quorate_raft_proposed *proposed);

/**
 * Proposes `count` entries that follow one another, all of them or none: commands and encoded changes of membership, with or
 * without a context. Their terms and indices are not read. `proposed` names the last.
 *
 * QUORATE_ERR_PROPOSAL_DROPPED, also for none at all. QUORATE_ERR_INVALID_MESSAGE for a change that cannot be read.
 */
enum quorate_status quorate_raft_node_propose_entries(struct quorate_raft_node *node,
                                                      const struct quorate_raft_entry *entries,
                                                      size_t count,
                                                      struct quorate_raft_proposed *proposed);

/**
 * Proposes a change of membership. An empty one leaves a joint configuration. If it is forwarded, it has succeeded only when it is
 * applied. A leader answers QUORATE_ERR_PROPOSAL_DROPPED if it cannot make it now, or an error of membership.
 *
 * QUORATE_ERR_PROPOSAL_DROPPED; QUORATE_ERR_INVALID_ARGUMENT for a number that is none of its enum.
 */
enum quorate_status quorate_raft_node_propose_conf_change(struct quorate_raft_node *node,
                                                          const struct quorate_raft_conf_change *change,
                                                          struct quorate_raft_proposed *proposed);

/**
 * Applies a change of membership that was handed out to be applied. `members`, unless it is NULL, becomes who is a member then:
 * persist it with what is applied.
 *
 * An error of membership, such as QUORATE_ERR_NOT_JOINT, if it cannot be.
 */
enum quorate_status quorate_raft_node_apply_conf_change(struct quorate_raft_node *node,
                                                        const struct quorate_raft_conf_change *change,
                                                        struct quorate_raft_conf_state *members);

/**
 * As quorate_raft_node_apply_conf_change, for the change that an entry holds. QUORATE_NOTHING, and nothing is done, if it holds a
 * command. QUORATE_ERR_INVALID_WIRE if it holds what is no change.
 */
enum quorate_status quorate_raft_node_apply_entry(struct quorate_raft_node *node,
                                                  const struct quorate_raft_entry *entry,
                                                  struct quorate_raft_conf_state *members);

/**
 * Starts a linearizable read. It ends with one QUORATE_RAFT_OUTPUT_READ_READY or QUORATE_RAFT_OUTPUT_READ_LOST that has the `len`
 * bytes at `context`.
 *
 * QUORATE_ERR_READ_DROPPED: nobody leads.
 */
enum quorate_status quorate_raft_node_read_index(struct quorate_raft_node *node,
                                                 const uint8_t *context,
                                                 size_t len);

/**
 * Hands leadership over to `to`. Asked of a follower, it asks the leader.
 */
enum quorate_status quorate_raft_node_transfer_leader(struct quorate_raft_node *node, uint64_t to);

/**
 * Stands for election now.
 */
enum quorate_status quorate_raft_node_campaign(struct quorate_raft_node *node);

/**
 * Forgets who leads, so that the node may vote for another at once.
 */
enum quorate_status quorate_raft_node_forget_leader(struct quorate_raft_node *node);

/**
 * The last message to `peer` did not arrive.
 */
enum quorate_status quorate_raft_node_report_unreachable(struct quorate_raft_node *node, uint64_t peer);

/**
 * The snapshot for `peer` was sent, or could not be. Without this report, it is sent again after ten election timeouts.
 */
enum quorate_status quorate_raft_node_report_snapshot(struct quorate_raft_node *node,
                                                      uint64_t peer,
                                                      bool ok);

/**
 * The application took a snapshot of everything up to some applied index. Members that are too far behind are sent it.
 *
 * QUORATE_ERR_USELESS_SNAPSHOT if it is older than the last, is not applied yet, or has the wrong term or members.
 */
enum quorate_status quorate_raft_node_snapshot_taken(struct quorate_raft_node *node,
                                                     const struct quorate_raft_snapshot *snapshot);

/**
 * Drops the entries up to `index` from the window. QUORATE_ERR_NOT_COMPACTABLE if they are not all applied and durable, or are
 * dropped already.
 */
enum quorate_status quorate_raft_node_compact(struct quorate_raft_node *node,
                                              uint64_t index);

/**
 * The entries that an output of QUORATE_RAFT_OUTPUT_FETCH asked for, for the member `to`: the one at `previous` first, and as
 * many as there are behind it. None at all says that they are gone.
 *
 * QUORATE_ERR_INVALID_MESSAGE if they do not follow one another.
 */
enum quorate_status quorate_raft_node_entries_fetched(struct quorate_raft_node *node,
                                                      uint64_t to,
                                                      const struct quorate_raft_entry *entries,
                                                      size_t count);

/**
 * Asks the leader for a snapshot, because this node's own state is of no use. Of raft-rs.
 *
 * QUORATE_ERR_PROPOSAL_DROPPED while no leader is known, or a snapshot is under way.
 */
enum quorate_status quorate_raft_node_request_snapshot(struct quorate_raft_node *node);

/**
 * Puts members into groups, for group_commit. Ids of no member are passed over.
 */
enum quorate_status quorate_raft_node_assign_commit_groups(struct quorate_raft_node *node,
                                                           const struct quorate_raft_commit_group *groups,
                                                           size_t count);

/**
 * Sets the number of ticks without a leader after which the node stands for election, until it is drawn anew: for tests and
 * lessons in which it matters who is first.
 */
enum quorate_status quorate_raft_node_set_election_timeout(struct quorate_raft_node *node,
                                                           uint64_t ticks);

/**
 * What the node is called. 0 on misuse.
 */
uint64_t quorate_raft_node_id(const struct quorate_raft_node *node);

/**
 * The latest term that the node has seen. 0 on misuse.
 */
uint64_t quorate_raft_node_term(const struct quorate_raft_node *node);

/**
 * What the node knows and believes.
 */
enum quorate_status quorate_raft_node_status(struct quorate_raft_node *node, struct quorate_raft_status *status);

/**
 * The entries from `low` to before `high`, as far as the window has them.
 */
enum quorate_status quorate_raft_node_entries(struct quorate_raft_node *node,
                                              uint64_t low,
                                              uint64_t high,
                                              struct quorate_raft_entries *entries);

/**
 * The term of the entry at `index`. QUORATE_NOTHING, and `term` is left alone, where it is not known.
 */
enum quorate_status quorate_raft_node_term_at(const struct quorate_raft_node *node, uint64_t index, uint64_t *term);

/**
 * A hash of everything that the node knows, the same on every platform and in every language: the last eight bytes of its state,
 * the least first. 0 on misuse.
 */
uint64_t quorate_raft_node_state_hash(const struct quorate_raft_node *node);

/**
 * The status of the call that was refused last, by a rule of Raft or of the wire; QUORATE_OK if none was.
 */
enum quorate_status quorate_raft_node_error_code(const struct quorate_raft_node *node);

/**
 * What the same error says beside its status and text.
 */
enum quorate_status quorate_raft_node_error_details(const struct quorate_raft_node *node,
                                                    struct quorate_raft_error *error);

/**
 * Writes the same error in words, such as "ticket 7 is not open": at most `cap` bytes, ended by NUL. Returns the length of the
 * whole text without the NUL, as snprintf does. 0, and nothing written, when there was none, or on misuse.
 */
size_t quorate_raft_node_error(const struct quorate_raft_node *node,
                               char *buf,
                               size_t cap);

/* ---- What a node says: a tagged struct, whose views stand in its handle. ---- */

/**
 * The name of a quorate_raft_role in snake case, such as "pre_candidate"; "unlisted" if there is none of that number. Never
 * NULL, valid for ever.
 */
const char *quorate_raft_role_str(uint32_t role);

/* ---- The node as users of etcd's RawNode drive it. ---- */

/**
 * Makes a node, as quorate_raft_node_new does. With `async_storage` its writes and applications are messages to
 * QUORATE_RAFT_APPEND_THREAD and QUORATE_RAFT_APPLY_THREAD, whose `responses` are stepped or sent once they are done; without it
 * they are done when quorate_raft_ready_node_advance is called. Free it with quorate_raft_ready_node_free.
 */
enum quorate_status quorate_raft_ready_node_new(const struct quorate_raft_config *config,
                                                const struct quorate_raft_stored *stored,
                                                bool async_storage,
                                                struct quorate_raft_ready_node **node,
                                                char *error,
                                                size_t cap);

/**
 * Frees the node and with it every view that it handed out. NULL is ignored.
 */
void quorate_raft_ready_node_free(struct quorate_raft_ready_node *node);

/**
 * A node in the same state, which goes its own way from here. Free it with quorate_raft_ready_node_free. NULL on misuse.
 */
struct quorate_raft_ready_node *quorate_raft_ready_node_clone(const struct quorate_raft_ready_node *node);

/**
 * Appends all that the node knows to `buffer`: outputs that wait to be polled and tickets that are open, too. It is for moving,
 * showing and branching a node that runs, with this release and later ones, in any language and on any platform. One that comes
 * back after a crash starts from quorate_raft_stored, for what was promised to others is there.
 */
enum quorate_status quorate_raft_ready_node_state(const struct quorate_raft_ready_node *node,
                                                  struct quorate_buffer *buffer);

/**
 * Makes a node that goes on where the one that quorate_raft_ready_node_state was asked of was. Free it with
 * quorate_raft_ready_node_free.
 *
 * QUORATE_ERR_INVALID_STATE if the `len` bytes at `data` are none; the reason is written to the `cap` bytes at `error`, ended by
 * NUL, unless that is NULL. Any bytes are safe to give, but who can write what has the right hash decides what the node believes.
 */
enum quorate_status quorate_raft_ready_node_from_state(const uint8_t *data,
                                                       size_t len,
                                                       struct quorate_raft_ready_node **node,
                                                       char *error,
                                                       size_t cap);

/**
 * A hash of everything that the node knows, the same on every platform and in every language. 0 on misuse.
 */
uint64_t quorate_raft_ready_node_state_hash(const struct quorate_raft_ready_node *node);

/**
 * Whether quorate_raft_ready_node_ready would have anything in it. False on misuse.
 */
bool quorate_raft_ready_node_has_ready(const struct quorate_raft_ready_node *node);

/**
 * Takes out all there is to do. QUORATE_NOTHING, and `ready` is left alone, when there is nothing.
 */
enum quorate_status quorate_raft_ready_node_ready(struct quorate_raft_ready_node *node,
                                                  struct quorate_raft_ready *ready);

/**
 * As quorate_raft_ready_node_ready, for applications that want to know the contexts of the entries that they apply: see
 * quorate_raft_node_poll_with_contexts.
 */
enum quorate_status quorate_raft_ready_node_ready_with_contexts(struct quorate_raft_ready_node *node,
                                                                struct quorate_raft_ready *ready);

/**
 * The last ready is done with: written, sent and applied. Not for asynchronous storage.
 */
enum quorate_status quorate_raft_ready_node_advance(struct quorate_raft_ready_node *node);

/**
 * One tick of the clock.
 */
enum quorate_status quorate_raft_ready_node_tick(struct quorate_raft_ready_node *node);

/**
 * A message from another member, or from one of the two threads. Errors as of quorate_raft_node_step.
 */
enum quorate_status quorate_raft_ready_node_step(struct quorate_raft_ready_node *node,
                                                 const struct quorate_raft_message *message);

/**
 * Stands for election now.
 */
enum quorate_status quorate_raft_ready_node_campaign(struct quorate_raft_ready_node *node);

/**
 * Proposes a command of `len` bytes. QUORATE_ERR_PROPOSAL_DROPPED.
 */
enum quorate_status quorate_raft_ready_node_propose(struct quorate_raft_ready_node *node,
                                                    const uint8_t *data,
                                                    size_t len);

/**
 * Proposes entries that are encoded already: changes of membership of either kind, or commands. Their terms and indices are not
 * read. QUORATE_ERR_PROPOSAL_DROPPED.
 */
enum quorate_status quorate_raft_ready_node_propose_entries(struct quorate_raft_ready_node *node,
                                                            const struct quorate_raft_entry *entries,
                                                            size_t count);

/**
 * Proposes a change of membership. QUORATE_ERR_PROPOSAL_DROPPED.
 */
enum quorate_status quorate_raft_ready_node_propose_conf_change(struct quorate_raft_ready_node *node,
                                                                const struct quorate_raft_conf_change *change);

/**
 * Applies a change of membership that was handed out to be applied, as quorate_raft_node_apply_conf_change does.
 */
enum quorate_status quorate_raft_ready_node_apply_conf_change(struct quorate_raft_ready_node *node,
                                                              const struct quorate_raft_conf_change *change,
                                                              struct quorate_raft_conf_state *members);

/**
 * Hands leadership over to `to`.
 */
enum quorate_status quorate_raft_ready_node_transfer_leader(struct quorate_raft_ready_node *node, uint64_t to);

/**
 * Forgets who leads.
 */
enum quorate_status quorate_raft_ready_node_forget_leader(struct quorate_raft_ready_node *node);

/**
 * The last message to `peer` did not arrive.
 */
enum quorate_status quorate_raft_ready_node_report_unreachable(struct quorate_raft_ready_node *node, uint64_t peer);

/**
 * The snapshot for `peer` was sent, or could not be.
 */
enum quorate_status quorate_raft_ready_node_report_snapshot(struct quorate_raft_ready_node *node,
                                                            uint64_t peer,
                                                            bool ok);

/**
 * Asks for an index from which a read is linearizable. The answer comes in `read_states`. QUORATE_ERR_READ_DROPPED.
 */
enum quorate_status quorate_raft_ready_node_read_index(struct quorate_raft_ready_node *node,
                                                       const uint8_t *context,
                                                       size_t len);

/**
 * The application took a snapshot, which members that are too far behind may be sent. QUORATE_ERR_USELESS_SNAPSHOT.
 */
enum quorate_status quorate_raft_ready_node_snapshot_taken(struct quorate_raft_ready_node *node,
                                                           const struct quorate_raft_snapshot *snapshot);

/**
 * Drops the entries up to `index` from the window. QUORATE_ERR_NOT_COMPACTABLE.
 */
enum quorate_status quorate_raft_ready_node_compact(struct quorate_raft_ready_node *node, uint64_t index);

/**
 * Sets the number of ticks without a leader after which the node stands for election, until it is drawn anew.
 */
enum quorate_status quorate_raft_ready_node_set_election_timeout(struct quorate_raft_ready_node *node,
                                                                 uint64_t ticks);

/**
 * What the node knows and believes.
 */
enum quorate_status quorate_raft_ready_node_status(struct quorate_raft_ready_node *node,
                                                   struct quorate_raft_status *status);

/**
 * The traces since the last call, if `trace` of quorate_raft_config is on. They are valid until the next call, or until the node
 * is freed.
 */
enum quorate_status quorate_raft_ready_node_traces(struct quorate_raft_ready_node *node,
                                                   struct quorate_raft_traces *traces);

/**
 * What the latest error says beside its text. The status is QUORATE_OK if there was none.
 */
enum quorate_status quorate_raft_ready_node_error_details(const struct quorate_raft_ready_node *node,
                                                          struct quorate_raft_error *error);

/**
 * Writes the latest error in words: at most `cap` bytes, ended by NUL. Returns the length of the whole text without the NUL, as
 * snprintf does. 0, and nothing written, when there was none, or on misuse.
 */
size_t quorate_raft_ready_node_error(const struct quorate_raft_ready_node *node,
                                     char *buf,
                                     size_t cap);

/* ---- Messages, entries and changes as bytes of raftpb and eraftpb. ---- */

/**
 * Makes a decoder. Free it with quorate_raft_decoder_free.
 */
struct quorate_raft_decoder *quorate_raft_decoder_new(void);

/**
 * Frees the decoder and with it every view that it handed out. NULL is ignored.
 */
void quorate_raft_decoder_free(struct quorate_raft_decoder *decoder);

/**
 * Reads a message that a member of that quorate_raft_dialect wrote.
 */
enum quorate_status quorate_raft_decode_message(struct quorate_raft_decoder *decoder,
                                                const uint8_t *data,
                                                size_t len,
                                                uint32_t dialect,
                                                struct quorate_raft_message *message);

/**
 * Reads an entry, as quorate_raft_encode_entry wrote it.
 */
enum quorate_status quorate_raft_decode_entry(struct quorate_raft_decoder *decoder,
                                              const uint8_t *data,
                                              size_t len,
                                              struct quorate_raft_entry *entry);

/**
 * Reads an entry that a member of that quorate_raft_dialect stored. What it hands out is valid as long as that of
 * quorate_raft_decode_entry.
 */
enum quorate_status quorate_raft_decode_entry_as(struct quorate_raft_decoder *decoder,
                                                 const uint8_t *data,
                                                 size_t len,
                                                 uint32_t dialect,
                                                 struct quorate_raft_entry *entry);

/**
 * Takes an entry apart: `content` becomes what it holds beside its context, and `context` whatever its proposer gave it beside
 * the command. QUORATE_NOTHING, and both are left alone, if it has no context. See quorate_raft_entry_with_context.
 */
enum quorate_status quorate_raft_decode_entry_context(struct quorate_raft_decoder *decoder,
                                                      const struct quorate_raft_entry *entry,
                                                      struct quorate_raft_entry *content,
                                                      struct quorate_bytes *context);

/**
 * Reads a hard state.
 */
enum quorate_status quorate_raft_decode_hard_state(struct quorate_raft_decoder *decoder,
                                                   const uint8_t *data,
                                                   size_t len,
                                                   struct quorate_raft_hard_state *state);

/**
 * Reads a snapshot.
 */
enum quorate_status quorate_raft_decode_snapshot(struct quorate_raft_decoder *decoder,
                                                 const uint8_t *data,
                                                 size_t len,
                                                 struct quorate_raft_snapshot *snapshot);

/**
 * Reads a change of membership, as quorate_raft_encode_conf_change wrote it. No bytes at all are the change that leaves a joint
 * configuration.
 */
enum quorate_status quorate_raft_decode_conf_change(struct quorate_raft_decoder *decoder,
                                                    const uint8_t *data,
                                                    size_t len,
                                                    struct quorate_raft_conf_change *change);

/**
 * Reads the change of membership that an entry holds, of either kind. QUORATE_NOTHING, and `change` is left alone, if it holds a
 * command.
 */
enum quorate_status quorate_raft_decode_entry_conf_change(struct quorate_raft_decoder *decoder,
                                                          const struct quorate_raft_entry *entry,
                                                          struct quorate_raft_conf_change *change);

/**
 * What the latest error says beside its status and text. The status is QUORATE_OK if there was none.
 */
enum quorate_status quorate_raft_decoder_error_details(const struct quorate_raft_decoder *decoder,
                                                       struct quorate_raft_error *error);

/**
 * Writes the latest error in words, such as "at byte 3: a known kind of message": at most `cap` bytes, ended by NUL. Returns the
 * length of the whole text without the NUL, as snprintf does. 0, and nothing written, when there was none, or on misuse.
 */
size_t quorate_raft_decoder_error(const struct quorate_raft_decoder *decoder,
                                  char *buf,
                                  size_t cap);

/**
 * Appends a message to `buffer`, as members of that quorate_raft_dialect read it. Fields that only the other has are left out,
 * and so are `responses`. QUORATE_ERR_INVALID_ARGUMENT for a number that is none of its enum.
 */
enum quorate_status quorate_raft_encode_message(const struct quorate_raft_message *message,
                                                uint32_t dialect,
                                                struct quorate_buffer *buffer);

/**
 * Appends an entry to `buffer`, as it may be stored.
 */
enum quorate_status quorate_raft_encode_entry(const struct quorate_raft_entry *entry, struct quorate_buffer *buffer);

/**
 * Appends an entry to `buffer`, as members of that quorate_raft_dialect store it.
 */
enum quorate_status quorate_raft_encode_entry_as(const struct quorate_raft_entry *entry,
                                                 uint32_t dialect,
                                                 struct quorate_buffer *buffer);

/**
 * Gives an entry a context of `len` bytes, in place of the one that it had; none if `len` is 0. `with_context`, which may be
 * `entry` itself, becomes the whole. Its data is appended to `buffer`, and valid until the next call that changes that.
 *
 * raft-rs has contexts, and hands one out beside each entry that it applies; etcd's members pass over them. Such an entry has
 * both in its `data`, and a `kind` that says nothing. So whatever is stored or sent keeps its context, and
 * quorate_raft_decode_entry_context takes them apart. What quorate_raft_node_poll says is to be applied has none;
 * quorate_raft_node_poll_with_contexts leaves them there.
 */
enum quorate_status quorate_raft_entry_with_context(const struct quorate_raft_entry *entry,
                                                    const uint8_t *context,
                                                    size_t len,
                                                    struct quorate_buffer *buffer,
                                                    struct quorate_raft_entry *with_context);

/**
 * Appends a hard state to `buffer`, as it may be stored.
 */
enum quorate_status quorate_raft_encode_hard_state(const struct quorate_raft_hard_state *state,
                                                   struct quorate_buffer *buffer);

/**
 * Appends a snapshot to `buffer`, as it may be stored.
 */
enum quorate_status quorate_raft_encode_snapshot(const struct quorate_raft_snapshot *snapshot,
                                                 struct quorate_buffer *buffer);

/**
 * Appends a change of membership to `buffer`, as an entry holds it. The one that leaves a joint configuration has no bytes.
 */
enum quorate_status quorate_raft_encode_conf_change(const struct quorate_raft_conf_change *change,
                                                    struct quorate_buffer *buffer);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_RAFT_H */

/* ======== quorate/revision.h: etcd's history of every key, and what its clients do. ======== */

#ifndef QUORATE_REVISION_H
#define QUORATE_REVISION_H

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
 * Frees the client and with it every view that it handed out. NULL is ignored.
 */
void quorate_revision_client_free(struct quorate_revision_client *client);

/**
 * A client in the same state, which goes its own way from here. Free it with quorate_revision_client_free. NULL on misuse.
 */
struct quorate_revision_client *quorate_revision_client_clone(const struct quorate_revision_client *client);

/**
 * Appends all that the client knows to `buffer`, for quorate_revision_client_from_state of this release or a later one, in any language.
 */
enum quorate_status quorate_revision_client_state(const struct quorate_revision_client *client,
                                                  struct quorate_buffer *buffer);

/**
 * Makes a client that goes on where the one that quorate_revision_client_state was asked of was. QUORATE_ERR_INVALID_STATE; the reason is written to
 * the `cap` bytes at `error`, ended by NUL, unless that is NULL. Free it with quorate_revision_client_free.
 */
enum quorate_status quorate_revision_client_from_state(const uint8_t *data,
                                                       size_t len,
                                                       struct quorate_revision_client **client,
                                                       char *error,
                                                       size_t cap);

/**
 * A hash of everything that it knows, the same on every platform and in every language. 0 on misuse.
 */
uint64_t quorate_revision_client_state_hash(const struct quorate_revision_client *client);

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
 * The status of what was refused last. QUORATE_OK if nothing was.
 */
enum quorate_status quorate_revision_client_error_code(const struct quorate_revision_client *client);

/**
 * Writes why that was refused to the `cap` bytes at `buf`, ended by NUL. Returns the length of the whole text; 0 if there is none.
 */
size_t quorate_revision_client_error(const struct quorate_revision_client *client,
                                     char *buf,
                                     size_t cap);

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
 * Frees it. NULL is allowed.
 */
void quorate_revision_gateway_free(struct quorate_revision_gateway *gateway);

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
 * Frees it. NULL is allowed.
 */
void quorate_revision_snowflake_free(struct quorate_revision_snowflake *ids);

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
 * Frees it. NULL is allowed.
 */
void quorate_revision_auth_free(struct quorate_revision_auth *auth);

/**
 * Appends all users and roles to `buffer`.
 */
enum quorate_status quorate_revision_auth_state(const struct quorate_revision_auth *auth,
                                                struct quorate_buffer *buffer);

/**
 * Makes one of what quorate_revision_auth_state wrote, in any language. QUORATE_ERR_INVALID_STATE, with its reason in `error`.
 */
enum quorate_status quorate_revision_auth_from_state(const uint8_t *data,
                                                     size_t data_len,
                                                     struct quorate_revision_auth **auth,
                                                     char *error,
                                                     size_t cap);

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
 * Frees the store and with it every view that it handed out. NULL is ignored.
 */
void quorate_revision_store_free(struct quorate_revision_store *store);

/**
 * A store in the same state, watches too, which goes its own way from here. Free it with quorate_revision_store_free. NULL on misuse.
 */
struct quorate_revision_store *quorate_revision_store_clone(const struct quorate_revision_store *store);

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
 * Appends a snapshot, the settings, the clock and what the store is to others to `buffer`, for quorate_revision_store_from_state of this version of
 * the library. Its watches are left out, for they belong to connections.
 */
enum quorate_status quorate_revision_store_state(const struct quorate_revision_store *store,
                                                 struct quorate_buffer *buffer);

/**
 * Makes a store that goes on where the one that quorate_revision_store_state was asked of was. QUORATE_ERR_INVALID_STATE; the reason is written to
 * the `cap` bytes at `error`, ended by NUL, unless that is NULL. Free it with quorate_revision_store_free.
 */
enum quorate_status quorate_revision_store_from_state(const uint8_t *data,
                                                      size_t len,
                                                      struct quorate_revision_store **store,
                                                      char *error,
                                                      size_t cap);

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
 * A hash of all that a snapshot has, the same on every platform and in every language. 0 on misuse.
 */
uint64_t quorate_revision_store_state_hash(const struct quorate_revision_store *store);

/**
 * Appends the range end for all keys that begin with the `len` bytes at `data` to `buffer`.
 */
enum quorate_status quorate_revision_prefix_end(const uint8_t *data, size_t len, struct quorate_buffer *buffer);

/**
 * The status of the request that was refused last; QUORATE_OK if none was.
 */
enum quorate_status quorate_revision_store_error_code(const struct quorate_revision_store *store);

/**
 * Writes the same error in etcd's words: at most `cap` bytes, ended by NUL. Returns the length of the whole text without the NUL, as snprintf does.
 * 0, and nothing written, when there was none, or on misuse.
 */
size_t quorate_revision_store_error(const struct quorate_revision_store *store,
                                    char *buf,
                                    size_t cap);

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

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_REVISION_H */

/* ======== quorate/sim.h: Simulated worlds: text in, text out. ======== */

#ifndef QUORATE_SIM_H
#define QUORATE_SIM_H

/**
 * A microsecond: times of a world are whole numbers of it.
 */
#define QUORATE_SIM_MICROSECOND 1

/**
 * A millisecond.
 */
#define QUORATE_SIM_MILLISECOND 1000

/**
 * A second.
 */
#define QUORATE_SIM_SECOND 1000000

/**
 * The connection stands.
 */
#define QUORATE_SIM_CONNECTED 1

/**
 * Bytes came over it.
 */
#define QUORATE_SIM_DATA 2

/**
 * The machine has closed or refused it.
 */
#define QUORATE_SIM_CLOSED 3

/**
 * A seeded world of many machines: their disks, a network, clients and a virtual clock. Nothing in it is left to chance but what
 * its seed decides: the same script gives the same run, in every language.
 *
 *     static const char script[] = "raft\nnodes 3\nseed 7\n";
 *     quorate_sim_world *world;
 *     const char *leader;
 *     bool holds;
 *     quorate_sim_world_new((const uint8_t *)script, sizeof script - 1, &world, NULL, 0);    // 1. make it
 *     quorate_sim_world_until(world, "leader != none", QUORATE_SIM_SECOND, &holds);           // 2. let time pass
 *     quorate_sim_world_act(world, "partition 1 | 2 3");                                      // 3. do things to it
 *     quorate_sim_world_ask(world, "leader", &leader);                                        // 4. and ask
 *     quorate_sim_world_seek(world, 0);                                                       // or go back
 *     quorate_sim_world_free(world);
 *
 * Scripts, actions, questions and predicates are text, as tests/corpus/raft/README.md has them. Texts that a world hands out are
 * ended by NUL, and valid until the same function is called again on that world, or until it is freed.
 */
typedef struct quorate_sim_world quorate_sim_world;

/**
 * The hash of a world's state at one line of its script.
 */
typedef struct quorate_sim_hash {
    /**
     * The line, from 1 on.
     */
    uint64_t line;
    /**
     * The hash that was found. Scripts write it as 16 hexadecimal digits.
     */
    uint64_t hash;
} quorate_sim_hash;

/**
 * How a script went, as far as it was carried out.
 */
typedef struct quorate_sim_report {
    /**
     * What was not as expected, as a JSON array of {"line":LINE,"text":TEXT}; line 0 is about the whole. Ended by NUL.
     */
    const char *failures;
    /**
     * How many that are.
     */
    size_t failure_count;
    /**
     * How many expectations were looked at.
     */
    uint64_t expectations;
    /**
     * The hashes that the script asks for, in its order.
     */
    const struct quorate_sim_hash *hashes;
    /**
     * How many hashes.
     */
    size_t hash_count;
    /**
     * The hash of the state at the end.
     */
    uint64_t hash;
    /**
     * When that is, in microseconds.
     */
    uint64_t at;
    /**
     * After how many events.
     */
    uint64_t events;
    /**
     * Whether all was as expected.
     */
    bool ok;
} quorate_sim_report;

/**
 * What comes to a guest.
 */
typedef struct quorate_sim_guest_output {
    /**
     * The connection.
     */
    uint64_t link;
    /**
     * The bytes, valid until the next quorate_sim_world_poll_guests.
     */
    const uint8_t *data;
    /**
     * How many.
     */
    size_t len;
    /**
     * QUORATE_SIM_CONNECTED, QUORATE_SIM_DATA or QUORATE_SIM_CLOSED.
     */
    uint32_t kind;
} quorate_sim_guest_output;

/**
 * A moment of a world. Several may share a time.
 */
typedef struct quorate_sim_moment {
    /**
     * When, in microseconds.
     */
    uint64_t at;
    /**
     * How many events had been processed.
     */
    uint64_t events;
    /**
     * How many actions had been done.
     */
    uint64_t actions;
} quorate_sim_moment;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Simulated worlds: text in, text out. ---- */

/**
 * Makes a world from the `len` bytes of a script, whose machines have just started; quorate_sim_world_run carries the script out.
 * Free it with quorate_sim_world_free.
 *
 * QUORATE_ERR_INVALID_SCRIPT, QUORATE_ERR_INVALID_CONFIG or QUORATE_ERR_BROKEN_RULES_ABSENT, for a script about rules that this
 * build keeps; the reason, with the line, is written to the `cap` bytes at `error`, ended by NUL, unless that is NULL.
 * QUORATE_ERR_INVALID_ARGUMENT if the bytes are not UTF-8.
 */
enum quorate_status quorate_sim_world_new(const uint8_t *script,
                                          size_t len,
                                          struct quorate_sim_world **world,
                                          char *error,
                                          size_t cap);

/**
 * Frees the world and with it every text that it handed out. NULL is ignored.
 */
void quorate_sim_world_free(struct quorate_sim_world *world);

/**
 * Another world that is the same up to here and knows of no future. Free it with quorate_sim_world_free. NULL on misuse.
 */
struct quorate_sim_world *quorate_sim_world_branch(const struct quorate_sim_world *world);

/**
 * Carries out the script to its end. `report`, unless it is NULL, becomes how it went; its views are valid until the next run or
 * report of the world. What is not as expected is no error of this call.
 */
enum quorate_status quorate_sim_world_run(struct quorate_sim_world *world,
                                          struct quorate_sim_report *report);

/**
 * Carries out the next line of the script. `line`, unless it is NULL, becomes its number. QUORATE_NOTHING at the end. What is not as expected
 * stands in the report, and the script goes on.
 */
enum quorate_status quorate_sim_world_run_line(struct quorate_sim_world *world,
                                               size_t *line);

/**
 * How the script went, as far as it was carried out. Views as of quorate_sim_world_run.
 */
enum quorate_status quorate_sim_world_report(struct quorate_sim_world *world, struct quorate_sim_report *report);

/**
 * Lets the next thing happen: an event, or an action that was done at this point before. QUORATE_NOTHING if there is none.
 */
enum quorate_status quorate_sim_world_step(struct quorate_sim_world *world);

/**
 * Goes on until the time `at`: everything that is due by then happens.
 */
enum quorate_status quorate_sim_world_run_until(struct quorate_sim_world *world, uint64_t at);

/**
 * Goes on for so many microseconds.
 */
enum quorate_status quorate_sim_world_run_for(struct quorate_sim_world *world, uint64_t duration);

/**
 * Goes on until a predicate holds, such as "commit 1 == 3", for `within` microseconds at the most. `holds` becomes whether it
 * does. QUORATE_ERR_INVALID_SCRIPT or QUORATE_ERR_INVALID_QUESTION for one that cannot be read.
 */
enum quorate_status quorate_sim_world_until(struct quorate_sim_world *world,
                                            const char *predicate,
                                            uint64_t within,
                                            bool *holds);

/**
 * Does something to the world, now, such as "crash 3". If it went back in time, the future that it came from is gone; a branch
 * keeps it.
 *
 * The status says what the action needs and does not find, such as QUORATE_ERR_UNKNOWN_NODE; QUORATE_ERR_REFUSED is what a
 * machine said of it.
 */
enum quorate_status quorate_sim_world_act(struct quorate_sim_world *world,
                                          const char *action);

/**
 * Connects a program of yours to a machine, "1" or "10.0.0.1:6379", and says what the connection is called.
 */
enum quorate_status quorate_sim_world_connect(struct quorate_sim_world *world, const char *address, uint64_t *link);

/**
 * Writes to a connection: RESP, or HTTP to etcd.
 */
enum quorate_status quorate_sim_world_write(struct quorate_sim_world *world,
                                            uint64_t link,
                                            const uint8_t *data,
                                            size_t data_len);

/**
 * Closes a connection.
 */
enum quorate_status quorate_sim_world_disconnect(struct quorate_sim_world *world, uint64_t link);

/**
 * Lets `least` microseconds pass, and up to `most` more while guests wait for the world. QUORATE_NEED_MORE if they still wait.
 */
enum quorate_status quorate_sim_world_serve_guests(struct quorate_sim_world *world,
                                                   uint64_t least,
                                                   uint64_t most);

/**
 * The next thing that has come to a guest, or QUORATE_NEED_MORE.
 */
enum quorate_status quorate_sim_world_poll_guests(struct quorate_sim_world *world,
                                                  struct quorate_sim_guest_output *output);

/**
 * The commands of guests that went wrong, as JSON: arrays of sentences named "lost", "repeated" and "redirected".
 */
enum quorate_status quorate_sim_world_findings(struct quorate_sim_world *world, const char **findings);

/**
 * Goes to a time, back or on: everything that was due by then has happened, and every action until then was done.
 */
enum quorate_status quorate_sim_world_seek(struct quorate_sim_world *world, uint64_t at);

/**
 * Goes to where so many events were processed, back or on, and every action until then was done.
 */
enum quorate_status quorate_sim_world_seek_event(struct quorate_sim_world *world, uint64_t events);

/**
 * This moment.
 */
enum quorate_status quorate_sim_world_moment(const struct quorate_sim_world *world,
                                             struct quorate_sim_moment *moment);

/**
 * Goes to a moment that was, as quorate_sim_world_moment named it. QUORATE_ERR_NO_SUCH_MOMENT for one of another branch, in
 * which more was done than was ever done here.
 */
enum quorate_status quorate_sim_world_seek_moment(struct quorate_sim_world *world,
                                                  struct quorate_sim_moment moment);

/**
 * The time, in microseconds since the world began. 0 on misuse.
 */
uint64_t quorate_sim_world_now(const struct quorate_sim_world *world);

/**
 * How many events were processed. 0 on misuse.
 */
uint64_t quorate_sim_world_event_count(const struct quorate_sim_world *world);

/**
 * A hash of the state: time, machines, disks, messages in flight, clients. The same in every language. 0 on misuse.
 */
uint64_t quorate_sim_world_state_hash(const struct quorate_sim_world *world);

/**
 * Answers what scripts ask, such as "leader" or "commit 1". QUORATE_ERR_INVALID_QUESTION for one that is not known, or is about
 * what is not there.
 */
enum quorate_status quorate_sim_world_ask(struct quorate_sim_world *world,
                                          const char *question,
                                          const char **answer);

/**
 * All that a drawing of this moment needs, as a JSON object: the machines with their logs and timers, the messages in flight,
 * the links that are cut, the clients, what does not hold.
 */
enum quorate_status quorate_sim_world_view(struct quorate_sim_world *world,
                                           const char **view);

/**
 * What happened, from the event record `start` on, counted from 0, as a JSON array.
 */
enum quorate_status quorate_sim_world_events(struct quorate_sim_world *world, size_t start, const char **events);

/**
 * What happened between two times, as a space-time diagram in text: time runs down, each machine is a lane, an arrow is a
 * message that arrives.
 */
enum quorate_status quorate_sim_world_diagram(struct quorate_sim_world *world,
                                              uint64_t from,
                                              uint64_t to,
                                              const char **diagram);

/**
 * The invariants that do not hold, with their witnesses, as a JSON array.
 */
enum quorate_status quorate_sim_world_violations(struct quorate_sim_world *world, const char **violations);

/**
 * What clients asked and were answered, as a JSON array.
 */
enum quorate_status quorate_sim_world_history(struct quorate_sim_world *world, const char **history);

/**
 * A script that makes the same run: the settings, and every action at its moment.
 */
enum quorate_status quorate_sim_world_to_script(struct quorate_sim_world *world, const char **script);

/**
 * Writes why the latest call was refused: at most `cap` bytes, ended by NUL. Returns the length of the whole text without the
 * NUL, as snprintf does. 0, and nothing written, when none was, or on misuse.
 */
size_t quorate_sim_world_error(const struct quorate_sim_world *world,
                               char *buf,
                               size_t cap);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_SIM_H */

#endif /* QUORATE_H */
