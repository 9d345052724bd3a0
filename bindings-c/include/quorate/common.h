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

/* ---- Lifecycle functions of quorate_buffer. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_buffer_free(struct quorate_buffer *handle);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_COMMON_H */
