//! Status codes and their stable names.

use core::ffi::{CStr, c_char};

use crate::boundary;

/// The result of a call: 0 is success, a positive status means "no result yet", and a negative one is an error.
///
/// The numbers are stable and never reused. They are grouped by the module that introduced them; a few errors are also
/// returned by other modules.
///
///     from -1     any function        from -601   the simulator and Raft traces
///     from -101   RESP decoding       from -701   Sentinel and discovery
///     from -201   RESP encoding       from -801   replication
///     from -301   request decoding    from -901   etcd revisions
///     from -401   Redis Cluster       from -1001  the Redis client
///     from -501   Raft
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(C)]
pub enum quorate_status {
    /// The call succeeded.
    QUORATE_OK = 0,
    /// No result is available yet: more input is needed. This is not an error.
    QUORATE_NEED_MORE = 1,
    /// The cursor has no more values. This is not an error.
    QUORATE_END = 2,
    /// There is no output to poll, or the requested item does not exist. This is not an error.
    QUORATE_NOTHING = 3,
    /// A required pointer argument is NULL.
    QUORATE_ERR_NULL = -1,
    /// The library hit an internal bug. The handle may now only be freed.
    QUORATE_ERR_PANIC = -2,
    /// The handle was already freed, or is of another type.
    QUORATE_ERR_CLOSED = -3,
    /// The RESP value or cursor is no longer valid: its decoder has changed since, or it belongs to another decoder.
    QUORATE_ERR_STALE = -4,
    /// The operation does not apply to this kind of RESP value or etcd client.
    QUORATE_ERR_WRONG_KIND = -5,
    /// The caller's buffer is too small for the result. The required size is written to the out-parameter.
    QUORATE_ERR_BUFFER_TOO_SMALL = -6,
    /// An argument is invalid: for example, it is out of range, or a string is not UTF-8.
    QUORATE_ERR_INVALID_ARGUMENT = -7,
    /// More bytes were committed to a decoder than were reserved. Nothing was committed.
    QUORATE_ERR_COMMIT_TOO_LONG = -8,
    /// An error that has no status in this version of the header.
    QUORATE_ERR_UNLISTED = -9,
    /// A RESP value starts with an unknown type byte.
    QUORATE_ERR_UNKNOWN_TYPE = -101,
    /// {@core resp::ErrorKind::InvalidLength}
    QUORATE_ERR_INVALID_LENGTH = -102,
    /// {@core resp::ErrorKind::InvalidInteger}
    QUORATE_ERR_INVALID_INTEGER = -103,
    /// {@core resp::ErrorKind::InvalidDouble}
    QUORATE_ERR_INVALID_DOUBLE = -104,
    /// {@core resp::ErrorKind::InvalidBoolean}
    QUORATE_ERR_INVALID_BOOLEAN = -105,
    /// {@core resp::ErrorKind::InvalidNull}
    QUORATE_ERR_INVALID_NULL = -106,
    /// {@core resp::ErrorKind::InvalidBigNumber} Encoders also return this.
    QUORATE_ERR_INVALID_BIG_NUMBER = -107,
    /// {@core resp::ErrorKind::InvalidVerbatim}
    QUORATE_ERR_INVALID_VERBATIM = -108,
    /// {@core resp::ErrorKind::InvalidChunk}
    QUORATE_ERR_INVALID_CHUNK = -109,
    /// {@core resp::ErrorKind::MissingTerminator} Request decoders also return this.
    QUORATE_ERR_MISSING_TERMINATOR = -110,
    /// {@core resp::ErrorKind::LineBreakInLine}
    QUORATE_ERR_LINE_BREAK_IN_LINE = -111,
    /// {@core resp::ErrorKind::UnexpectedEnd} Encoders also return this.
    QUORATE_ERR_UNEXPECTED_END = -112,
    /// {@core resp::ErrorKind::OddMap} Encoders also return this.
    QUORATE_ERR_ODD_MAP = -113,
    /// {@core resp::ErrorKind::DanglingAttribute} Encoders also return this.
    QUORATE_ERR_DANGLING_ATTRIBUTE = -114,
    /// {@core resp::ErrorKind::NestedPush} Encoders return this for a push inside any value.
    QUORATE_ERR_NESTED_PUSH = -115,
    /// {@core resp::ErrorKind::DepthLimit}
    QUORATE_ERR_DEPTH_LIMIT = -116,
    /// {@core resp::ErrorKind::BulkLimit}
    QUORATE_ERR_BULK_LIMIT = -117,
    /// {@core resp::ErrorKind::LineLimit}
    QUORATE_ERR_LINE_LIMIT = -118,
    /// {@core resp::ErrorKind::ElementsLimit}
    QUORATE_ERR_ELEMENTS_LIMIT = -119,
    /// {@core resp::ErrorKind::ReplyLimit}
    QUORATE_ERR_REPLY_LIMIT = -120,
    /// {@core resp::EncodeError::LineBreak}
    QUORATE_ERR_LINE_BREAK = -201,
    /// {@core resp::EncodeError::NotInResp2}
    QUORATE_ERR_NOT_IN_RESP2 = -202,
    /// {@core resp::EncodeError::ChunkExpected}
    QUORATE_ERR_CHUNK_EXPECTED = -203,
    /// {@core resp::EncodeError::Incomplete}
    QUORATE_ERR_INCOMPLETE = -204,
    /// {@core resp::EncodeError::TooManyElements}
    QUORATE_ERR_TOO_MANY_ELEMENTS = -205,
    /// The number of arguments differs from the number that the quorate_resp_prefix was created for.
    QUORATE_ERR_WRONG_ARGUMENT_COUNT = -206,
    /// {@core resp::EncodeError::EmptyChunk}
    QUORATE_ERR_EMPTY_CHUNK = -207,
    /// {@core resp::RequestErrorKind::TooBigInlineRequest}
    QUORATE_ERR_TOO_BIG_INLINE_REQUEST = -301,
    /// {@core resp::RequestErrorKind::UnbalancedQuotes}
    QUORATE_ERR_UNBALANCED_QUOTES = -302,
    /// {@core resp::RequestErrorKind::TooBigCountString}
    QUORATE_ERR_TOO_BIG_COUNT_STRING = -303,
    /// {@core resp::RequestErrorKind::InvalidMultibulkLength}
    QUORATE_ERR_INVALID_MULTIBULK_LENGTH = -304,
    /// {@core resp::RequestErrorKind::UnauthenticatedMultibulkLength}
    QUORATE_ERR_UNAUTHENTICATED_MULTIBULK_LENGTH = -305,
    /// {@core resp::RequestErrorKind::TooBigBulkCountString}
    QUORATE_ERR_TOO_BIG_BULK_COUNT_STRING = -306,
    /// An argument of a request does not start with `$`.
    QUORATE_ERR_EXPECTED_BULK = -307,
    /// {@core resp::RequestErrorKind::InvalidBulkLength}
    QUORATE_ERR_INVALID_BULK_LENGTH = -308,
    /// {@core resp::RequestErrorKind::UnauthenticatedBulkLength}
    QUORATE_ERR_UNAUTHENTICATED_BULK_LENGTH = -309,
    /// {@core resp::RequestErrorKind::TooBigRequest}
    QUORATE_ERR_TOO_BIG_REQUEST = -310,
    /// The hash slot is not between 0 and 16383.
    QUORATE_ERR_UNKNOWN_SLOT = -401,
    /// A reply that describes the cluster's topology has an unexpected type or value.
    QUORATE_ERR_UNEXPECTED_ANSWER = -402,
    /// {@core cluster::TopologyError::SlotTwice}
    QUORATE_ERR_SLOT_CLAIMED_TWICE = -403,
    /// The cluster has more nodes than a slot map can hold: node indices end at 65,534.
    QUORATE_ERR_TOO_MANY_NODES = -404,
    /// No slot maps were given to choose from.
    QUORATE_ERR_NO_VIEWS = -405,
    /// Several slot maps are tied for most frequent, among at least three. Query the nodes again.
    QUORATE_ERR_VIEWS_TIED = -406,
    /// The most frequent slot map makes up less than a fifth of all the maps given.
    QUORATE_ERR_VIEWS_TOO_RARE = -407,
    /// {@core cluster::KeysError::UnknownCommand}
    QUORATE_ERR_UNKNOWN_COMMAND = -408,
    /// {@core cluster::KeysError::WrongArity}
    QUORATE_ERR_WRONG_ARITY = -409,
    /// {@core cluster::KeysError::InvalidArguments}
    QUORATE_ERR_INVALID_ARGUMENTS = -410,
    /// {@core cluster::PlanError::CrossSlot}
    QUORATE_ERR_CROSS_SLOT = -411,
    /// {@core cluster::PlanError::SlotUnserved}
    QUORATE_ERR_SLOT_UNSERVED = -412,
    /// {@core cluster::PlanError::NoNodes}
    QUORATE_ERR_NO_NODES = -413,
    /// The number of replies differs from the number of parts that the command was split into.
    QUORATE_ERR_WRONG_REPLY_COUNT = -414,
    /// Some parts of a split command failed. The others took effect, because a split command is not atomic.
    QUORATE_ERR_PARTS_FAILED = -415,
    /// {@core cluster::RouteError::NoSeeds}
    QUORATE_ERR_NO_SEEDS = -416,
    /// The command was redirected more than `max_redirects` times.
    QUORATE_ERR_TOO_MANY_REDIRECTS = -417,
    /// {@core cluster::RouteError::TooManyRetries}
    QUORATE_ERR_TOO_MANY_RETRIES = -418,
    /// A write was sent but its outcome is unknown, for example because the connection was lost or timed out. It may or
    /// may not have run.
    QUORATE_ERR_UNKNOWN_OUTCOME = -419,
    /// The cluster router has no send with this ID in flight.
    QUORATE_ERR_UNKNOWN_SEND = -420,
    /// {@core cluster::planning::PlanningError::TooFewPrimaries}
    QUORATE_ERR_TOO_FEW_PRIMARIES = -421,
    /// The same node address is listed twice.
    QUORATE_ERR_NODE_TWICE = -422,
    /// {@core cluster::planning::PlanningError::NoSuchPrimary}
    QUORATE_ERR_NO_SUCH_PRIMARY = -423,
    /// The same node is both the source and the target of a slot move.
    QUORATE_ERR_TO_ITSELF = -424,
    /// A slot has no owner. Fix the cluster first.
    QUORATE_ERR_SLOT_UNASSIGNED = -425,
    /// {@core cluster::planning::PlanningError::NoSlots}
    QUORATE_ERR_NO_SLOTS = -426,
    /// {@core cluster::planning::PlanningError::InvalidWeight}
    QUORATE_ERR_INVALID_WEIGHT = -427,
    /// Cluster bus: {@core cluster::bus::BusError::Signature}
    QUORATE_ERR_BAD_SIGNATURE = -428,
    /// Cluster bus: {@core cluster::bus::BusError::Length}
    QUORATE_ERR_BAD_LENGTH = -429,
    /// Cluster bus: {@core cluster::bus::BusError::TooLong}
    QUORATE_ERR_MESSAGE_TOO_LONG = -430,
    /// Cluster bus: {@core cluster::bus::BusError::Truncated}
    QUORATE_ERR_TRUNCATED = -431,
    /// Cluster bus: {@core cluster::bus::BusError::Version}
    QUORATE_ERR_UNSUPPORTED_VERSION = -432,
    /// Cluster bus: {@core cluster::bus::BusError::Parts}
    QUORATE_ERR_LENGTH_MISMATCH = -433,
    /// Cluster bus: {@core cluster::bus::BusError::Extension}
    QUORATE_ERR_BAD_EXTENSION = -434,
    /// {@core client::Error::ChangesConnection} The error message names the alternative.
    QUORATE_ERR_CHANGES_CONNECTION = -435,
    /// An atomic slot migration failed, was cancelled, or is no longer listed.
    QUORATE_ERR_MIGRATION_FAILED = -436,
    /// A primary that the plan depends on is down or missing from the input, so the plan could lose its keys.
    QUORATE_ERR_PRIMARY_UNREACHABLE = -437,
    /// A slot is migrating or importing. Fix the cluster first.
    QUORATE_ERR_SLOT_OPEN = -438,
    /// The plan is impossible with these nodes, for example because `CLUSTER MEET` would need a host name.
    QUORATE_ERR_INVALID_NODES = -440,
    /// {@core cluster::operation::Cause::Stopped}
    QUORATE_ERR_STOPPED = -441,
    /// {@core cluster::operation::Cause::KeyTooLarge}
    QUORATE_ERR_KEY_TOO_LARGE = -442,
    /// {@core cluster::operation::Cause::Unsafe}
    QUORATE_ERR_UNSAFE = -443,
    /// {@core cluster::operation::Cause::KeysMissing}
    QUORATE_ERR_KEYS_MISSING = -444,
    /// A setting is invalid or out of range. This is not specific to Raft.
    QUORATE_ERR_INVALID_CONFIG = -501,
    /// The stored Raft state is inconsistent, or a stored replication offset is out of range.
    QUORATE_ERR_INVALID_STORED = -502,
    /// Raft: {@core raft::Error::ProposalDropped}
    QUORATE_ERR_PROPOSAL_DROPPED = -503,
    /// Raft: {@core raft::Error::ReadDropped}
    QUORATE_ERR_READ_DROPPED = -504,
    /// Raft: {@core raft::Error::LocalMessage}
    QUORATE_ERR_LOCAL_MESSAGE = -505,
    /// Raft: {@core raft::Error::UnknownPeer}
    QUORATE_ERR_UNKNOWN_PEER = -506,
    /// Raft: {@core raft::Error::InvalidMessage}
    QUORATE_ERR_INVALID_MESSAGE = -507,
    /// Raft: {@core raft::MembershipError::AlreadyJoint}
    QUORATE_ERR_ALREADY_JOINT = -508,
    /// Raft: {@core raft::MembershipError::NoVoters}
    QUORATE_ERR_NO_VOTERS = -509,
    /// Raft: {@core raft::MembershipError::NotJoint}
    QUORATE_ERR_NOT_JOINT = -510,
    /// Raft: {@core raft::MembershipError::SimpleInJoint}
    QUORATE_ERR_SIMPLE_IN_JOINT = -511,
    /// Raft: {@core raft::MembershipError::TooManyChanged}
    QUORATE_ERR_TOO_MANY_CHANGED = -512,
    /// Raft: {@core raft::MembershipError::RemovedAllVoters}
    QUORATE_ERR_REMOVED_ALL_VOTERS = -513,
    /// The ticket of a disk write was never issued, or was already reported as persisted.
    QUORATE_ERR_UNKNOWN_TICKET = -514,
    /// Raft: {@core raft::Error::NotApplying}
    QUORATE_ERR_NOT_APPLYING = -515,
    /// Raft: {@core raft::Error::NotCompactable}
    QUORATE_ERR_NOT_COMPACTABLE = -516,
    /// Raft: The snapshot is older than the previous one, covers entries that were not yet emitted for applying, or has
    /// the wrong term or members.
    QUORATE_ERR_USELESS_SNAPSHOT = -517,
    /// Raft: {@core raft::Error::Corrupt}
    QUORATE_ERR_CORRUPT = -518,
    /// The bytes are not a valid protocol buffer of the expected Raft type.
    QUORATE_ERR_INVALID_WIRE = -519,
    /// The bytes are not a valid saved state of this type of handle, or have an unsupported version.
    QUORATE_ERR_INVALID_STATE = -520,
    /// Raft: the change with which the leader itself leaves a joint configuration was reported as applied, but not
    /// passed to the node. Unlike other changes, it cannot be declined.
    QUORATE_ERR_CONF_CHANGE_SKIPPED = -521,
    /// Raft: a requested snapshot has not arrived within 20 election timeouts. The node goes on waiting.
    QUORATE_ERR_SNAPSHOT_OVERDUE = -522,
    /// Simulator: {@core quorate_simulator::Error::UnknownSetting}
    QUORATE_ERR_UNKNOWN_SETTING = -601,
    /// Simulator: {@core quorate_simulator::Error::InvalidValue}
    QUORATE_ERR_INVALID_VALUE = -602,
    /// Simulator: {@core quorate_simulator::Error::UnknownRule}
    QUORATE_ERR_UNKNOWN_RULE = -603,
    /// Simulator: {@core quorate_simulator::Error::BrokenRulesAbsent}
    QUORATE_ERR_BROKEN_RULES_ABSENT = -604,
    /// Simulator: {@core quorate_simulator::Error::UnknownNode}
    QUORATE_ERR_UNKNOWN_NODE = -605,
    /// Simulator: {@core quorate_simulator::Error::UnknownClient}
    QUORATE_ERR_UNKNOWN_CLIENT = -606,
    /// Simulator: {@core quorate_simulator::Error::Down}
    QUORATE_ERR_NODE_DOWN = -607,
    /// Simulator: {@core quorate_simulator::Error::Up}
    QUORATE_ERR_NODE_UP = -608,
    /// Simulator: {@core quorate_simulator::Error::Busy}
    QUORATE_ERR_CLIENT_BUSY = -609,
    /// Simulator: {@core quorate_simulator::Error::NoSuchMessage}
    QUORATE_ERR_NO_SUCH_MESSAGE = -610,
    /// A server or a simulated machine rejected the request: for example a client's credentials, a query for the
    /// cluster's topology, or an action in a world.
    QUORATE_ERR_REFUSED = -611,
    /// Simulator: {@core quorate_simulator::Error::CannotStart}
    QUORATE_ERR_CANNOT_START = -612,
    /// A line of a world's script cannot be parsed, or an action is invalid.
    QUORATE_ERR_INVALID_SCRIPT = -613,
    /// Simulator: {@core quorate_simulator::Error::NoSuchMoment}
    QUORATE_ERR_NO_SUCH_MOMENT = -614,
    /// Simulator: {@core quorate_simulator::Error::InvalidQuestion}
    QUORATE_ERR_INVALID_QUESTION = -615,
    /// No kind of simulated world has this name, or a cluster bus message has an unknown type.
    QUORATE_ERR_UNKNOWN_KIND = -616,
    /// A line of a Raft trace has the key "raft", but is not a valid event.
    QUORATE_ERR_INVALID_TRACE = -617,
    /// No line of a Raft trace is an event.
    QUORATE_ERR_EMPTY_TRACE = -618,
    /// A Raft trace has too many bytes, events or nodes.
    QUORATE_ERR_TRACE_TOO_LARGE = -619,
    /// A line of a sentinel's configuration or of a cluster node's `nodes.conf` is invalid.
    QUORATE_ERR_INVALID_LINE = -701,
    /// {@core sentinel::Error::UnknownLink}
    QUORATE_ERR_UNKNOWN_LINK = -702,
    /// {@core sentinel::Error::UnexpectedReply} In a cluster, it also means that a reply cannot be merged with those of
    /// other nodes.
    QUORATE_ERR_UNEXPECTED_REPLY = -703,
    /// Sentinel: {@core sentinel::Error::UnknownScript}
    QUORATE_ERR_UNKNOWN_SCRIPT = -704,
    /// {@core sentinel::discovery::Error::UnknownRequest}
    QUORATE_ERR_UNKNOWN_REQUEST = -705,
    /// The number of pending discovery requests has reached `max_requests`, or etcd is too far behind in applying
    /// earlier requests.
    QUORATE_ERR_TOO_MANY_REQUESTS = -706,
    /// {@core sentinel::discovery::Failure::NoSentinelAnswers}
    QUORATE_ERR_NO_SENTINEL_ANSWERS = -707,
    /// {@core sentinel::discovery::Failure::NoSuchMaster}
    QUORATE_ERR_NO_SUCH_MASTER = -708,
    /// {@core sentinel::discovery::Failure::TooFewSentinels}
    QUORATE_ERR_TOO_FEW_SENTINELS = -709,
    /// {@core sentinel::discovery::Failure::SentinelRefused}
    QUORATE_ERR_SENTINEL_REFUSED = -710,
    /// {@core sentinel::discovery::Failure::NodeUnreachable}
    QUORATE_ERR_NODE_UNREACHABLE = -711,
    /// {@core sentinel::discovery::Failure::WrongRole}
    QUORATE_ERR_WRONG_ROLE = -712,
    /// {@core sentinel::discovery::Failure::NoReplica}
    QUORATE_ERR_NO_REPLICA = -713,
    /// The deadline of a Redis command or of a discovery request has passed.
    QUORATE_ERR_TIMED_OUT = -714,
    /// Replication: {@core replication::Error::DuplicateReplica}
    QUORATE_ERR_DUPLICATE_REPLICA = -801,
    /// Replication: {@core replication::Error::UnknownReplica}
    QUORATE_ERR_UNKNOWN_REPLICA = -802,
    /// Replication: {@core replication::Error::TooManyReplicas}
    QUORATE_ERR_TOO_MANY_REPLICAS = -803,
    /// Replication: {@core replication::Error::NotReplication}
    QUORATE_ERR_NOT_REPLICATION = -804,
    /// Replication: {@core replication::Error::NoSnapshotWanted}
    QUORATE_ERR_NO_SNAPSHOT_WANTED = -805,
    /// Replication: {@core replication::Error::NotSending}
    QUORATE_ERR_NOT_SENDING = -806,
    /// Replication: {@core replication::Error::StaleAttempt}
    QUORATE_ERR_STALE_ATTEMPT = -807,
    /// Replication: {@core replication::Error::NotLoading}
    QUORATE_ERR_NOT_LOADING = -808,
    /// Replication: {@core replication::Error::WaitOnReplica}
    QUORATE_ERR_WAIT_ON_REPLICA = -809,
    /// Replication: {@core replication::Error::DuplicateWait}
    QUORATE_ERR_DUPLICATE_WAIT = -810,
    /// Replication: {@core replication::Error::UnknownWait}
    QUORATE_ERR_UNKNOWN_WAIT = -811,
    /// {@core replication::Refusal::NoReplicas} Do not execute the command.
    QUORATE_ERR_NO_REPLICAS = -812,
    /// {@core replication::Refusal::ReadOnly} Do not execute the command.
    QUORATE_ERR_READ_ONLY = -813,
    /// {@core replication::Refusal::MasterDown} Do not execute the command.
    QUORATE_ERR_MASTER_DOWN = -814,
    /// The string is not a replication ID, which has 40 hexadecimal digits.
    QUORATE_ERR_INVALID_REPLICATION_ID = -815,
    /// A write with this ID was already recorded as acknowledged.
    QUORATE_ERR_DUPLICATE_WRITE = -816,
    /// `FAILOVER` was rejected. The error message is the server's error reply, without the prefix `ERR`.
    QUORATE_ERR_FAILOVER_REFUSED = -817,
    /// etcd: {@core revision::Error::EmptyKey}
    QUORATE_ERR_EMPTY_KEY = -901,
    /// etcd: {@core revision::Error::KeyNotFound}
    QUORATE_ERR_KEY_NOT_FOUND = -902,
    /// etcd: {@core revision::Error::ValueProvided}
    QUORATE_ERR_VALUE_PROVIDED = -903,
    /// etcd: {@core revision::Error::LeaseProvided}
    QUORATE_ERR_LEASE_PROVIDED = -904,
    /// A transaction has more operations or comparisons than `max_txn_ops`.
    QUORATE_ERR_TOO_MANY_OPS = -905,
    /// etcd: {@core revision::Error::DuplicateKey}
    QUORATE_ERR_DUPLICATE_KEY = -906,
    /// etcd: {@core revision::Error::InvalidSortOption}
    QUORATE_ERR_INVALID_SORT_OPTION = -907,
    /// etcd: {@core revision::Error::Compacted}
    QUORATE_ERR_COMPACTED = -908,
    /// etcd: {@core revision::Error::FutureRevision}
    QUORATE_ERR_FUTURE_REVISION = -909,
    /// etcd: {@core revision::Error::LeaseNotFound}
    QUORATE_ERR_LEASE_NOT_FOUND = -910,
    /// etcd: {@core revision::Error::LeaseExists}
    QUORATE_ERR_LEASE_EXISTS = -911,
    /// etcd: {@core revision::Error::LeaseTtlTooLarge}
    QUORATE_ERR_LEASE_TTL_TOO_LARGE = -912,
    /// etcd returned an error that has no status of its own.
    QUORATE_ERR_SERVER = -913,
    /// The bytes are not a valid snapshot of a store.
    QUORATE_ERR_INVALID_SNAPSHOT = -914,
    /// The session's lease has expired, and the client lost its lock or its position in the queue.
    QUORATE_ERR_SESSION_EXPIRED = -915,
    /// etcd: {@core revision::client::Failure::Locked}
    QUORATE_ERR_LOCKED = -916,
    /// etcd canceled the watch permanently. The error message has the reason.
    QUORATE_ERR_WATCH_ENDED = -917,
    /// etcd: {@core revision::Error::NoSpace}
    QUORATE_ERR_NO_SPACE = -918,
    /// etcd: {@core revision::Error::RequestTooLarge}
    QUORATE_ERR_REQUEST_TOO_LARGE = -919,
    /// etcd: {@core revision::AuthError::PermissionDenied}
    QUORATE_ERR_PERMISSION_DENIED = -920,
    /// etcd: {@core revision::Error::UserEmpty}
    QUORATE_ERR_USER_EMPTY = -921,
    /// etcd: {@core revision::Error::AuthFailed}
    QUORATE_ERR_AUTH_FAILED = -922,
    /// etcd: {@core revision::Error::AuthNotEnabled}
    QUORATE_ERR_AUTH_NOT_ENABLED = -923,
    /// etcd: {@core revision::Error::InvalidAuthToken}
    QUORATE_ERR_INVALID_AUTH_TOKEN = -924,
    /// etcd: {@core revision::Error::AuthOldRevision}
    QUORATE_ERR_AUTH_OLD_REVISION = -925,
    /// etcd: {@core revision::Error::NotPrimary}
    QUORATE_ERR_NOT_PRIMARY = -926,
    /// etcd: {@core revision::Error::NoLeader}
    QUORATE_ERR_NO_LEADER = -927,
    /// etcd: {@core revision::Error::LeaderChanged}
    QUORATE_ERR_LEADER_CHANGED = -928,
    /// etcd: {@core revision::Error::ServerStopped}
    QUORATE_ERR_SERVER_STOPPED = -929,
    /// etcd: {@core revision::Error::Timeout}
    QUORATE_ERR_TIMEOUT = -930,
    /// etcd: {@core revision::Error::TimeoutDueToLeaderFail}
    QUORATE_ERR_TIMEOUT_DUE_TO_LEADER_FAIL = -931,
    /// etcd: {@core revision::Error::TimeoutDueToConnectionLost}
    QUORATE_ERR_TIMEOUT_DUE_TO_CONNECTION_LOST = -932,
    /// etcd: {@core revision::Error::TimeoutWaitAppliedIndex}
    QUORATE_ERR_TIMEOUT_WAIT_APPLIED_INDEX = -933,
    /// etcd: {@core revision::Error::UnhealthyCluster}
    QUORATE_ERR_UNHEALTHY_CLUSTER = -934,
    /// etcd: {@core revision::Error::CorruptCluster}
    QUORATE_ERR_CORRUPT_CLUSTER = -935,
    /// etcd: {@core revision::Error::NotSupportedForLearner}
    QUORATE_ERR_NOT_SUPPORTED_FOR_LEARNER = -936,
    /// The lock or candidate was created with lease ID 0. A session has a lease only after it has started.
    QUORATE_ERR_NO_LEASE = -937,
    /// etcd: {@core revision::client::Failure::NoSession}
    QUORATE_ERR_NO_SESSION = -938,
    /// The fencing token is lower than one that was already admitted, or than a revision that the client has seen.
    QUORATE_ERR_STALE_TOKEN = -939,
    /// A Snowflake ID worker has no worker number, or cannot get one.
    QUORATE_ERR_NO_NUMBER = -940,
    /// The next Snowflake ID is not available yet. Retry when the clock has caught up.
    QUORATE_ERR_ID_NOT_DUE = -941,
    /// The clock went back further than the Snowflake ID generator tolerates.
    QUORATE_ERR_CLOCK_WENT_BACK = -942,
    /// The time is before the epoch of the Snowflake IDs, or too large for their timestamp bits.
    QUORATE_ERR_TIME_OUT_OF_RANGE = -943,
    /// etcd: {@core revision::AuthError::UserExists}
    QUORATE_ERR_USER_EXISTS = -944,
    /// etcd: {@core revision::AuthError::UserNotFound}
    QUORATE_ERR_USER_NOT_FOUND = -945,
    /// etcd: {@core revision::AuthError::RoleExists}
    QUORATE_ERR_ROLE_EXISTS = -946,
    /// etcd: {@core revision::AuthError::RoleNotFound}
    QUORATE_ERR_ROLE_NOT_FOUND = -947,
    /// etcd: {@core revision::AuthError::RoleNotGranted}
    QUORATE_ERR_ROLE_NOT_GRANTED = -948,
    /// etcd: {@core revision::AuthError::PermissionNotGranted}
    QUORATE_ERR_PERMISSION_NOT_GRANTED = -949,
    /// etcd: {@core revision::AuthError::InvalidAuthMgmt}
    QUORATE_ERR_INVALID_AUTH_MGMT = -950,
    /// Most members of an etcd cluster cannot be used with these settings, for example because of a certificate.
    QUORATE_ERR_CONNECTION_REJECTED = -951,
    /// {@core revision::cluster::Error::InvalidResponse}
    QUORATE_ERR_INVALID_RESPONSE = -952,
    /// A key below the name of a lock or an election has no lease, so it would block all waiters for ever.
    QUORATE_ERR_KEY_WITHOUT_LEASE = -953,
    /// The client's URL is invalid. The error message gives the reason, and never includes the password.
    QUORATE_ERR_INVALID_URL = -1001,
    /// The client's pending commands exceed its limit in bytes. Wait for some replies, then submit again.
    QUORATE_ERR_FULL = -1002,
    /// {@core client::Error::Unreachable}
    QUORATE_ERR_UNREACHABLE = -1003,
    /// {@core client::Error::SessionLost}
    QUORATE_ERR_SESSION_LOST = -1004,
    /// {@core client::Error::Protocol}
    QUORATE_ERR_PROTOCOL_ERROR = -1005,
    /// {@core client::Error::UnknownSession}
    QUORATE_ERR_UNKNOWN_SESSION = -1006,
}

pub(crate) use quorate_status::*;

impl quorate_status {
    /// Every status with its stable name, which for an error of the core is that error's code. `build.rs` derives the
    /// names from the enumerators.
    const ALL: &'static [(Self, &'static CStr)] = include!(concat!(env!("OUT_DIR"), "/statuses.rs"));

    /// Returns the status for an error code of the core. The search is linear, because only errors take this path.
    pub(crate) fn of_code(code: &str) -> Self {
        let known = Self::ALL.iter().find(|(_, name)| name.to_bytes() == code.as_bytes());
        known.map_or(QUORATE_ERR_UNLISTED, |(status, _)| *status)
    }
}

/// Returns the stable name of a status in snake case, such as "need_more" or "invalid_length". The names are the error
/// codes of the other languages. An unknown number gives "unknown_status". The string is static and never NULL.
#[unsafe(no_mangle)]
pub extern "C" fn quorate_status_str(status: i32) -> *const c_char {
    boundary::guard(|| {
        let known = quorate_status::ALL.iter().find(|(known, _)| *known as i32 == status);
        known.map_or(c"unknown_status", |(_, name)| name).as_ptr()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_the_enumerators_in_lower_case() {
        let names = ["ok", "need_more", "null_argument", "commit_too_long"];
        assert_eq!(
            names.map(quorate_status::of_code),
            [
                QUORATE_OK,
                QUORATE_NEED_MORE,
                QUORATE_ERR_NULL,
                QUORATE_ERR_COMMIT_TOO_LONG
            ]
        );
    }

    #[test]
    fn every_error_of_the_core_is_listed() {
        use quorate::resp::{EncodeError as E, ErrorKind as D};
        let decoding = [
            D::UnknownType,
            D::InvalidLength,
            D::InvalidInteger,
            D::InvalidDouble,
            D::InvalidBoolean,
            D::InvalidNull,
            D::InvalidBigNumber,
            D::InvalidVerbatim,
            D::InvalidChunk,
            D::MissingTerminator,
            D::LineBreakInLine,
            D::UnexpectedEnd,
            D::OddMap,
            D::DanglingAttribute,
            D::NestedPush,
            D::DepthLimit,
            D::BulkLimit,
            D::LineLimit,
            D::ElementsLimit,
            D::ReplyLimit,
        ];
        let encoding = [
            E::LineBreak,
            E::InvalidBigNumber,
            E::NestedPush,
            E::UnexpectedEnd,
            E::OddMap,
            E::DanglingAttribute,
            E::NotInResp2,
            E::ChunkExpected,
            E::EmptyChunk,
            E::Incomplete,
            E::TooManyElements,
        ];
        let codes = decoding.iter().map(|kind| kind.code());
        for code in codes.chain(encoding.iter().map(|error| error.code())) {
            assert_ne!(quorate_status::of_code(code), QUORATE_ERR_UNLISTED, "{code}");
        }
    }

    /// Reads the codes from the sources that define them, so that a new code without a status fails this test.
    #[test]
    fn every_code_of_machines_and_of_worlds_is_listed() {
        let sources = [
            include_str!("../../core/src/raft/error.rs"),
            include_str!("../../core/src/raft/membership/configuration.rs"),
            include_str!("../../core/src/sentinel/reports/error.rs"),
            include_str!("../../core/src/sentinel/discovery/error.rs"),
            include_str!("../../core/src/replication/error.rs"),
            include_str!("../../core/src/cluster/topology/error.rs"),
            include_str!("../../core/src/cluster/merge.rs"),
            include_str!("../../core/src/command/keys.rs"),
            include_str!("../../core/src/cluster/routing/plan.rs"),
            include_str!("../../core/src/cluster/routing/merge.rs"),
            include_str!("../../core/src/cluster/routing/router/output.rs"),
            include_str!("../../core/src/cluster/planning/mod.rs"),
            include_str!("../../core/src/cluster/node/reports/error.rs"),
            include_str!("../../core/src/cluster/bus/error.rs"),
            include_str!("../../core/src/client/reports/error.rs"),
            include_str!("../../core/src/etcd/api/error.rs"),
            include_str!("../../core/src/etcd/recipes/output.rs"),
            include_str!("../../simulator/src/base/error.rs"),
            include_str!("../../trace/src/error.rs"),
        ];
        for source in sources {
            let codes = source
                .lines()
                .filter_map(|line| line.trim().strip_suffix("\",")?.split_once("=> \""));
            let codes: Vec<_> = codes.map(|(_, code)| code).filter(|code| !code.contains(' ')).collect();
            assert!(codes.len() >= 3);
            for code in codes {
                assert_ne!(quorate_status::of_code(code), QUORATE_ERR_UNLISTED, "{code}");
            }
        }
        assert_eq!(quorate_status::of_code("invalid_wire"), QUORATE_ERR_INVALID_WIRE);
        let duplicate = quorate::replication::DuplicateWrite(1);
        assert_eq!(quorate_status::of_code(duplicate.code()), QUORATE_ERR_DUPLICATE_WRITE);
        let no_id = "".parse::<quorate::replication::ReplicationId>().unwrap_err();
        assert_eq!(
            quorate_status::of_code(no_id.code()),
            QUORATE_ERR_INVALID_REPLICATION_ID
        );
    }

    #[test]
    fn error_codes_map_to_their_statuses() {
        for (status, name) in quorate_status::ALL {
            assert_eq!(quorate_status::of_code(name.to_str().unwrap()), *status);
        }
        assert_eq!(quorate_status::of_code("no_such_code"), QUORATE_ERR_UNLISTED);
    }
}
