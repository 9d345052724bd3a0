/*
 * Raft consensus, compatible with etcd-io/raft.
 * SPDX-License-Identifier: MIT OR Apache-2.0
 *
 * See <quorate/common.h> for the rules that apply to all functions.
 *
 * Settings and stored state of a Raft node.
 *     quorate_raft_config_init - Fills `config` with the default settings, the node ID `id` and the random seed
 *         `seed`.
 *     quorate_raft_stored_group - Fills `stored` with the initial state of a new group of `count` voters.
 *     quorate_raft_stored_snapshot - Fills `stored` with a state that holds only `snapshot`, as applied, with no
 *         entries after it.
 *
 * Membership changes and quorum calculations.
 *     quorate_raft_members_new - Creates the membership that `state` describes, or an empty one if `state` is NULL,
 *         and writes it to `members`.
 *     quorate_raft_members_clone - Returns an independent copy of `members`, or NULL if `members` is NULL or invalid.
 *     quorate_raft_members_change - Applies `change` to the membership.
 *     quorate_raft_members_is_joint - Returns whether the configuration is joint, so that decisions need a majority
 *         of both halves.
 *     quorate_raft_members_is_voter - Returns whether the node `id` is a voter, in either half of a joint
 *         configuration.
 *     quorate_raft_members_conf_state - Writes the voters and learners to `state`.
 *     quorate_raft_members_text - Writes the membership to `buf` in etcd's format, such as "voters=(1 2)&&(1)
 *         learners=(3)": at most `cap` bytes, NUL-terminated.
 *     quorate_raft_members_error - Writes the message of the last rejected change to `buf`: at most `cap` bytes,
 *         NUL-terminated.
 *     quorate_raft_members_committed - Writes the highest index that a quorum has acknowledged to `index`.
 *     quorate_raft_members_group_committed - Like quorate_raft_members_committed, but an index counts only if voters
 *         of two commit groups have it (`group_commit`).
 *     quorate_raft_members_vote_result - Writes the result of an election to `result`, given the `count` votes
 *         received so far.
 *
 * Raft messages, entries and snapshots.
 *     quorate_raft_message_kind_str - Returns the name of a quorate_raft_message_kind in snake case, such as
 *         "app_resp", or "unlisted" for an unknown number.
 *
 * The Raft node.
 *     quorate_raft_node_without_group_id - Like quorate_raft_node_with_group_id, in a group that was started without
 *         an ID or has members of etcd or raft-rs.
 *     quorate_raft_node_with_group_id - Creates a node from copies of `config` and `stored`, and writes it to `node`.
 *     quorate_raft_node_state - Appends the node's complete state to `buffer`, including unpolled outputs and
 *         outstanding tickets.
 *     quorate_raft_node_from_state - Restores a node from the `len` bytes at `data`, which quorate_raft_node_state
 *         wrote, and writes it to `node`.
 *     quorate_raft_node_poll - Writes the next output to `output`, which invalidates the views of the previous one.
 *     quorate_raft_node_tick - Advances the node's logical clock by one tick.
 *     quorate_raft_node_step - Processes a message from another member.
 *     quorate_raft_node_step_many - Processes `count` messages from other members.
 *     quorate_raft_node_step_bytes - Decodes the `len` bytes at `data` and processes them as a message from another
 *         member.
 *     quorate_raft_node_persisted - Call this when the write with this ticket, and every earlier write, is durable.
 *     quorate_raft_node_applied - Call this when the state machine has applied all entries up to `index`.
 *     quorate_raft_node_propose - Proposes the `len` bytes at `data` as a command.
 *     quorate_raft_node_propose_many - Proposes `count` commands as consecutive entries, either all or none.
 *     quorate_raft_node_propose_entries - Proposes `count` consecutive entries, either all or none: commands and
 *         encoded membership changes, with or without a context.
 *     quorate_raft_node_propose_conf_change - Proposes a membership change.
 *     quorate_raft_node_apply_conf_change - Applies a committed membership change from QUORATE_RAFT_OUTPUT_APPLY.
 *     quorate_raft_node_apply_entry - Like quorate_raft_node_apply_conf_change, for the membership change that is
 *         encoded in `entry`.
 *     quorate_raft_node_read_index - Starts a linearizable read.
 *     quorate_raft_node_transfer_leader - Starts a leadership transfer to `to`.
 *     quorate_raft_node_campaign - Starts an election now.
 *     quorate_raft_node_forget_leader - Makes a follower forget its leader, so that it may vote for another candidate
 *         immediately.
 *     quorate_raft_node_report_unreachable - Call this when the last message to `peer` could not be delivered.
 *     quorate_raft_node_report_snapshot - Call this when sending a snapshot to `peer` has succeeded or failed.
 *     quorate_raft_node_snapshot_taken - Call this when the application has taken a snapshot at an applied index.
 *     quorate_raft_node_compact - Drops the entries up to and including `index` from the in-memory log.
 *     quorate_raft_node_entries_fetched - Passes the `count` entries that QUORATE_RAFT_OUTPUT_FETCH requested for the
 *         member `to`: the one at `previous` first, then as many of the following ones as are available.
 *     quorate_raft_node_request_snapshot - Requests a snapshot from the leader, for when this node's own state is
 *         unusable.
 *     quorate_raft_node_assign_commit_groups - Assigns `count` members to commit groups, for the setting
 *         `group_commit`.
 *     quorate_raft_node_set_election_timeout - Overrides the randomized election timeout, in ticks, until the node
 *         next draws one.
 *     quorate_raft_node_id - Returns the node ID, or 0 if `node` is NULL or invalid.
 *     quorate_raft_node_term - Returns the current term: the latest that the node has seen.
 *     quorate_raft_node_status - Writes the node's status to `status`, for monitoring and tests.
 *     quorate_raft_node_entries - Writes the in-memory entries from index `low` up to but excluding `high` to
 *         `entries`, in their stored form, with contexts.
 *     quorate_raft_node_context_at - Writes the context of the entry at `index` to `context`, which is empty if it
 *         has none, and valid until the next call on `node`.
 *     quorate_raft_node_term_at - Writes the term of the entry at `index` to `term`.
 *     quorate_raft_node_error_details - Writes the details of the last input that the node rejected to `error`.
 *
 * The outputs of a Raft node.
 *     quorate_raft_role_str - Returns the name of a quorate_raft_role in snake case, such as "pre_candidate", or
 *         "unlisted" for an unknown number.
 *
 * A Raft node with the interface of etcd's RawNode.
 *     quorate_raft_ready_node_new - Creates a node and writes it to `node`.
 *     quorate_raft_ready_node_state - Appends the node's complete state to `buffer`, including work that has not been
 *         taken yet.
 *     quorate_raft_ready_node_from_state - Restores a node from the `len` bytes at `data`, which
 *         quorate_raft_ready_node_state wrote, and writes it to `node`.
 *     quorate_raft_ready_node_has_ready - Returns whether `quorate_raft_ready_node_ready` has work to return.
 *     quorate_raft_ready_node_ready - Takes all pending work as one batch and writes it to `ready`, which invalidates
 *         the views of the previous batch.
 *     quorate_raft_ready_node_ready_with_contexts - Like quorate_raft_ready_node_ready, but keeps the contexts of the
 *         entries to apply.
 *     quorate_raft_ready_node_advance - Call this when the last `quorate_raft_ready` has been written, sent and
 *         applied.
 *     quorate_raft_ready_node_tick - Advances the node's logical clock by one tick.
 *     quorate_raft_ready_node_step - Processes a message from another member, or a response from the append or apply
 *         thread.
 *     quorate_raft_ready_node_campaign - Starts an election now.
 *     quorate_raft_ready_node_propose - Proposes the `len` bytes at `data` as a command.
 *     quorate_raft_ready_node_propose_entries - Proposes entries that are already encoded: commands or membership
 *         changes of either version, with or without a context.
 *     quorate_raft_ready_node_propose_conf_change - Proposes a membership change.
 *     quorate_raft_ready_node_apply_conf_change - Applies a membership change from a batch's `committed_entries`.
 *     quorate_raft_ready_node_transfer_leader - Starts a leadership transfer to `to`.
 *     quorate_raft_ready_node_forget_leader - Makes a follower forget its leader, so that it may vote for another
 *         candidate immediately.
 *     quorate_raft_ready_node_report_unreachable - Call this when the last message to `peer` could not be delivered.
 *     quorate_raft_ready_node_report_snapshot - Call this when sending a snapshot to `peer` has succeeded or failed.
 *     quorate_raft_ready_node_read_index - Requests the index for a linearizable read.
 *     quorate_raft_ready_node_snapshot_taken - Call this when the application has taken a snapshot.
 *     quorate_raft_ready_node_compact - Drops the entries up to and including `index` from the in-memory log.
 *     quorate_raft_ready_node_set_election_timeout - Overrides the randomized election timeout, in ticks, until the
 *         node next draws one.
 *     quorate_raft_ready_node_status - Writes the node's status to `status`, for monitoring and tests.
 *     quorate_raft_ready_node_traces - Takes the trace events since the last call and writes them to `traces`.
 *     quorate_raft_ready_node_error_details - Writes the details of the last input that the node rejected to `error`.
 *
 * The Raft wire format.
 *     quorate_raft_decoder_new - Returns a new decoder.
 *     quorate_raft_decode_message - Decodes the `len` bytes at `data` into `message`.
 *     quorate_raft_decode_entry - Decodes the `len` bytes at `data`, as written by quorate_raft_encode_entry, into
 *         `entry`.
 *     quorate_raft_decode_entry_as - Like quorate_raft_decode_entry, for an entry that was stored in the given
 *         quorate_raft_dialect.
 *     quorate_raft_decode_entry_context - Splits `entry` into `content`, which has its real kind and payload, and the
 *         `context` that its proposer attached with quorate_raft_entry_with_context.
 *     quorate_raft_decode_hard_state - Decodes the `len` bytes at `data` into the hard state `state`.
 *     quorate_raft_decode_snapshot - Decodes the `len` bytes at `data` into `snapshot`.
 *     quorate_raft_decode_conf_change - Decodes the `len` bytes at `data`, as written by
 *         quorate_raft_encode_conf_change, into `change`.
 *     quorate_raft_decode_entry_conf_change - Decodes the membership change in `entry`, of either format, into
 *         `change`.
 *     quorate_raft_decoder_error_details - Writes the details of the decoder's last error to `error`.
 *     quorate_raft_decoder_error - Writes the message of the decoder's last error, such as "at byte 3: expected a
 *         known message type", to `buf`: at most `cap` bytes, NUL-terminated.
 *     quorate_raft_encode_message - Encodes `message` in the given quorate_raft_dialect, and appends it to `buffer`.
 *     quorate_raft_encode_entry - Encodes `entry` for storage, in etcd's dialect, and appends it to `buffer`.
 *     quorate_raft_encode_entry_as - Encodes `entry` for storage, in the given quorate_raft_dialect, and appends it
 *         to `buffer`.
 *     quorate_raft_entry_with_context - Writes a copy of `entry` to `with_context`, with its context replaced by the
 *         `len` bytes at `context`.
 *     quorate_raft_encode_hard_state - Encodes a hard state for storage, and appends it to `buffer`.
 *     quorate_raft_encode_snapshot - Encodes `snapshot` for storage, and appends it to `buffer`.
 *     quorate_raft_encode_conf_change - Encodes a membership change as the data of an entry, and appends it to
 *         `buffer`.
 *
 * Lifecycle functions of quorate_raft_members.
 *     quorate_raft_members_free - Frees `handle`, which invalidates every view that it returned.
 *
 * Lifecycle functions of quorate_raft_node.
 *     quorate_raft_node_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_raft_node_clone - Returns an independent copy of `handle` in the same state, or NULL if `handle` is
 *         NULL or invalid.
 *     quorate_raft_node_state_hash - Returns a hash of the state of `handle`, which is the same on every platform and
 *         in every language.
 *     quorate_raft_node_error_code - Returns the status of the last input that `handle` rejected, or QUORATE_OK if
 *         there was none.
 *     quorate_raft_node_error - Writes the message of the last input that `handle` rejected to `buf`: at most `cap`
 *         bytes, NUL-terminated.
 *
 * Lifecycle functions of quorate_raft_ready_node.
 *     quorate_raft_ready_node_free - Frees `handle`, which invalidates every view that it returned.
 *     quorate_raft_ready_node_clone - Returns an independent copy of `handle` in the same state, or NULL if `handle`
 *         is NULL or invalid.
 *     quorate_raft_ready_node_state_hash - Returns a hash of the state of `handle`, which is the same on every
 *         platform and in every language.
 *     quorate_raft_ready_node_error - Writes the message of the last input that `handle` rejected to `buf`: at most
 *         `cap` bytes, NUL-terminated.
 *
 * Lifecycle functions of quorate_raft_decoder.
 *     quorate_raft_decoder_free - Frees `handle`, which invalidates every view that it returned.
 */

#ifndef QUORATE_RAFT_H
#define QUORATE_RAFT_H

#include "common.h"
/**
 * The node ID 0, which means "no node".
 */
#define QUORATE_RAFT_NONE 0

/**
 * The reserved ID of the thread that writes the log with asynchronous storage (etcd's `LocalAppendThread`). See
 * quorate_raft_ready_node_new.
 */
#define QUORATE_RAFT_APPEND_THREAD UINT64_MAX

/**
 * The reserved ID of the thread that applies entries with asynchronous storage (etcd's `LocalApplyThread`). See
 * quorate_raft_ready_node_new.
 */
#define QUORATE_RAFT_APPLY_THREAD (UINT64_MAX - 1)

/**
 * The result of a vote so far.
 */
typedef enum quorate_raft_vote_result {
    /**
     * Undecided: the result depends on outstanding votes.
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
 * The kind of a quorate_raft_output, which selects the member of its union `as`.
 */
typedef enum quorate_raft_output_kind {
    /**
     * An output of a newer library that this header does not know. Ignore it.
     */
    QUORATE_RAFT_OUTPUT_UNLISTED = 0,
    /**
     * A message to send to the member `quorate_raft_message.to`. It may be lost, delayed, duplicated or reordered.
     * See `as.send`.
     */
    QUORATE_RAFT_OUTPUT_SEND = 1,
    /**
     * A write to make durable, in ticket order; then call `quorate_raft_node_persisted`. Write the snapshot first
     * (it replaces the whole log), then the entries (they replace all stored entries from the first one's index on),
     * then the hard state. See `as.persist`.
     */
    QUORATE_RAFT_OUTPUT_PERSIST = 2,
    /**
     * Committed entries to apply to the state machine, in `as.apply`: at least one, with consecutive indexes. Pass
     * each that is not QUORATE_RAFT_ENTRY_NORMAL to quorate_raft_node_apply_entry. Then call quorate_raft_node_applied
     * with the index of the last.
     */
    QUORATE_RAFT_OUTPUT_APPLY = 3,
    /**
     * A read that may be served now or at any later time. It is linearizable; with a lease, that guarantee depends
     * on clock rates. See `as.read_ready`.
     */
    QUORATE_RAFT_OUTPUT_READ_READY = 4,
    /**
     * A read that failed because the leader changed or did not respond in time. Retry it. `as.read_lost` is its
     * context.
     */
    QUORATE_RAFT_OUTPUT_READ_LOST = 5,
    /**
     * A change of the node's role or of its leader. See `as.role_changed`.
     */
    QUORATE_RAFT_OUTPUT_ROLE_CHANGED = 6,
    /**
     * A request for compacted entries: a member needs entries that are no longer in memory, and no suitable snapshot
     * is known. Pass them to `quorate_raft_node_entries_fetched`, or take a snapshot and call
     * `quorate_raft_node_snapshot_taken`. If there is no entry at `previous`, only a snapshot helps: the member is
     * new, or has requested one. See `as.fetch`.
     */
    QUORATE_RAFT_OUTPUT_FETCH = 7,
    /**
     * A diagnostic event that explains a decision of the node. Emitted only with `quorate_raft_config.trace`. See
     * `as.trace`.
     */
    QUORATE_RAFT_OUTPUT_TRACE = 8,
} quorate_raft_output_kind;

/**
 * The role of a Raft node.
 */
typedef enum quorate_raft_role {
    /**
     * A node that receives entries from a leader, or waits for one.
     */
    QUORATE_RAFT_FOLLOWER = 0,
    /**
     * A node that requests pre-votes to learn whether it could win an election.
     */
    QUORATE_RAFT_PRE_CANDIDATE = 1,
    /**
     * A node that requests votes in an election.
     */
    QUORATE_RAFT_CANDIDATE = 2,
    /**
     * The node that accepts proposals and replicates the log.
     */
    QUORATE_RAFT_LEADER = 3,
} quorate_raft_role;

/**
 * The mode in which a leader replicates to a member.
 */
typedef enum quorate_raft_progress_state {
    /**
     * One append at a time, until the leader finds the last index at which the logs match.
     */
    QUORATE_RAFT_PROGRESS_PROBE = 0,
    /**
     * Pipelined appends, up to the in-flight limits.
     */
    QUORATE_RAFT_PROGRESS_REPLICATE = 1,
    /**
     * No appends, because a snapshot is in flight.
     */
    QUORATE_RAFT_PROGRESS_SNAPSHOT = 2,
} quorate_raft_progress_state;

/**
 * The method that makes reads linearizable (§6.4 of the Raft dissertation).
 */
typedef enum quorate_raft_read_only {
    /**
     * The leader confirms its leadership with a quorum before it answers reads (ReadIndex).
     */
    QUORATE_RAFT_READ_SAFE = 0,
    /**
     * The leader relies on its lease, and asks a quorum only while it has none. Requires
     * `quorate_raft_config.check_quorum`. Reads are linearizable only if all members use this mode, with the same
     * `election_tick`, and tick at nearly the same rate.
     */
    QUORATE_RAFT_READ_LEASE_BASED = 1,
} quorate_raft_read_only;

/**
 * The type of a log entry's payload.
 */
typedef enum quorate_raft_entry_kind {
    /**
     * A command for the state machine. A leader starts its term with an empty one.
     */
    QUORATE_RAFT_ENTRY_NORMAL = 0,
    /**
     * An encoded single-member change in raftpb's first format (`ConfChange` in raftpb).
     */
    QUORATE_RAFT_ENTRY_CONF_CHANGE = 1,
    /**
     * An encoded change of any number of members (`ConfChangeV2` in raftpb).
     */
    QUORATE_RAFT_ENTRY_CONF_CHANGE_V2 = 2,
} quorate_raft_entry_kind;

/**
 * The type of a Raft message. The numbers match etcd's `raftpb`.
 */
typedef enum quorate_raft_message_kind {
    /**
     * A trigger to start an election. Local only.
     */
    QUORATE_RAFT_MSG_HUP = 0,
    /**
     * A trigger for the leader to send heartbeats. Local only.
     */
    QUORATE_RAFT_MSG_BEAT = 1,
    /**
     * A proposal to append entries to the log.
     */
    QUORATE_RAFT_MSG_PROP = 2,
    /**
     * Entries from the leader (AppendEntries, §5.3 of the Raft paper).
     */
    QUORATE_RAFT_MSG_APP = 3,
    /**
     * The response to entries or to a snapshot.
     */
    QUORATE_RAFT_MSG_APP_RESP = 4,
    /**
     * A candidate's request for a vote (RequestVote, §5.2 of the Raft paper).
     */
    QUORATE_RAFT_MSG_VOTE = 5,
    /**
     * The response to a vote request.
     */
    QUORATE_RAFT_MSG_VOTE_RESP = 6,
    /**
     * A snapshot from the leader (InstallSnapshot, §7 of the Raft paper). Report the result of sending it with
     * quorate_raft_node_report_snapshot.
     */
    QUORATE_RAFT_MSG_SNAP = 7,
    /**
     * A heartbeat from the leader.
     */
    QUORATE_RAFT_MSG_HEARTBEAT = 8,
    /**
     * The response to a heartbeat.
     */
    QUORATE_RAFT_MSG_HEARTBEAT_RESP = 9,
    /**
     * A report that the last message to a member could not be delivered. Local only.
     */
    QUORATE_RAFT_MSG_UNREACHABLE = 10,
    /**
     * A report that sending a snapshot succeeded or failed. Local only.
     */
    QUORATE_RAFT_MSG_SNAP_STATUS = 11,
    /**
     * A trigger for the leader to check that a quorum is still active. Local only.
     */
    QUORATE_RAFT_MSG_CHECK_QUORUM = 12,
    /**
     * A request to transfer leadership to the node in `from`.
     */
    QUORATE_RAFT_MSG_TRANSFER_LEADER = 13,
    /**
     * The leader's instruction to start an election immediately, for a leadership transfer.
     */
    QUORATE_RAFT_MSG_TIMEOUT_NOW = 14,
    /**
     * A request for the index of a linearizable read.
     */
    QUORATE_RAFT_MSG_READ_INDEX = 15,
    /**
     * The leader's response with the index of a linearizable read.
     */
    QUORATE_RAFT_MSG_READ_INDEX_RESP = 16,
    /**
     * A pre-vote request: would the recipient grant its vote? (§9.6 of the Raft dissertation.)
     */
    QUORATE_RAFT_MSG_PRE_VOTE = 17,
    /**
     * The response to a pre-vote request.
     */
    QUORATE_RAFT_MSG_PRE_VOTE_RESP = 18,
    /**
     * A write for the append thread to make durable. Local only.
     */
    QUORATE_RAFT_MSG_STORAGE_APPEND = 19,
    /**
     * The append thread's report that a write is durable. Local only.
     */
    QUORATE_RAFT_MSG_STORAGE_APPEND_RESP = 20,
    /**
     * Committed entries for the apply thread. Local only.
     */
    QUORATE_RAFT_MSG_STORAGE_APPLY = 21,
    /**
     * The apply thread's report that entries are applied. Local only.
     */
    QUORATE_RAFT_MSG_STORAGE_APPLY_RESP = 22,
    /**
     * An instruction to a follower to forget its leader.
     */
    QUORATE_RAFT_MSG_FORGET_LEADER = 23,
} quorate_raft_message_kind;

/**
 * The operation that a membership change performs on one node.
 */
typedef enum quorate_raft_conf_change_kind {
    /**
     * Addition of a voter, or promotion of a learner.
     */
    QUORATE_RAFT_ADD_NODE = 0,
    /**
     * Removal of a member.
     */
    QUORATE_RAFT_REMOVE_NODE = 1,
    /**
     * An update of application data about a member. The membership does not change.
     */
    QUORATE_RAFT_UPDATE_NODE = 2,
    /**
     * Addition of a learner, or demotion of a voter.
     */
    QUORATE_RAFT_ADD_LEARNER_NODE = 3,
} quorate_raft_conf_change_kind;

/**
 * The way in which a membership change uses joint consensus.
 */
typedef enum quorate_raft_conf_change_transition {
    /**
     * Joint consensus only if there is more than one change. The joint configuration is left automatically.
     */
    QUORATE_RAFT_TRANSITION_AUTO = 0,
    /**
     * Joint consensus always. The joint configuration is left automatically.
     */
    QUORATE_RAFT_TRANSITION_JOINT_IMPLICIT = 1,
    /**
     * Joint consensus always. The application leaves the joint configuration by proposing an empty change.
     */
    QUORATE_RAFT_TRANSITION_JOINT_EXPLICIT = 2,
} quorate_raft_conf_change_transition;

/**
 * The variant of the Raft wire format: that of etcd or that of raft-rs.
 *
 * They differ in the last fields of a message, and in the encoding of membership changes. In memory, and when stored
 * without a dialect, a membership change always uses etcd's numbers. Messages are translated when they are encoded
 * and decoded, so no other code depends on the dialect.
 *
 * Both carry every field that members exchange. One that etcd or raft-rs lacks is written only if it is set, under a
 * number from 1001 to 1004, which they skip.
 */
typedef enum quorate_raft_dialect {
    /**
     * etcd-io/raft (raftpb).
     */
    QUORATE_RAFT_DIALECT_ETCD = 0,
    /**
     * raft-rs (eraftpb). It has no QUORATE_RAFT_UPDATE_NODE, which is sent as a change that raft-rs members ignore.
     */
    QUORATE_RAFT_DIALECT_RAFT_RS = 1,
} quorate_raft_dialect;

/**
 * A decoder of Raft's protocol buffers, which owns the decoded data. Use one per log or peer connection.
 *
 *     quorate_raft_decoder *decoder = quorate_raft_decoder_new();
 *     quorate_raft_message message;
 *     if (quorate_raft_decode_message(decoder, data, len, QUORATE_RAFT_DIALECT_ETCD, &message) == QUORATE_OK) {
 *         quorate_raft_node_step(node, &message);
 *     }
 *     quorate_raft_decoder_free(decoder);
 *
 * A function's views are valid until the same function is called again on that decoder, or the decoder is freed.
 * Malformed bytes give QUORATE_ERR_INVALID_WIRE, and quorate_raft_decoder_error has the offset and the reason.
 */
typedef struct quorate_raft_decoder quorate_raft_decoder;

/**
 * The membership of a Raft group, independent of any node. Use it to preview a change, or to compute a commit index or
 * the result of a vote.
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
 * It does no IO: time is passed in as ticks and randomness as a seed, and the caller performs each storage write and
 * reports its completion. After each input, poll the outputs and carry them out in order. Messages that depend on a
 * write are held back until quorate_raft_node_persisted, so they cannot be sent too early. The same settings, stored
 * state and inputs give the same outputs on every platform.
 *
 *     quorate_raft_config config;
 *     quorate_raft_stored stored;
 *     quorate_raft_node *node;
 *     quorate_raft_output output;
 *     const uint64_t voters[] = {1, 2, 3};
 *     quorate_raft_config_init(&config, 1, 42);
 *     quorate_raft_stored_group(&stored, voters, 3);
 *     quorate_raft_node_with_group_id(&config, &stored, 7, &node, NULL, 0); // 1. create it from the stored state
 *     quorate_raft_node_tick(node);                                 // 2. pass an input
 *     while (quorate_raft_node_poll(node, &output) == QUORATE_OK) { // 3. carry out the outputs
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
 * Once an input has contradicted the committed log, the node is fenced, and any input may return QUORATE_ERR_CORRUPT.
 * Each function lists its other errors. A rejected input changes nothing, except with QUORATE_ERR_SNAPSHOT_OVERDUE. A
 * function's views are valid until the same function is called again on that node, or the node is freed.
 */
typedef struct quorate_raft_node quorate_raft_node;

/**
 * A Raft node with the interface of etcd's RawNode: take a quorate_raft_ready, process it, and advance.
 * quorate_raft_node is safer, because it holds back the messages that depend on a write until that write is durable.
 *
 *     quorate_raft_ready ready;
 *     quorate_raft_ready_node_tick(node);
 *     while (quorate_raft_ready_node_ready(node, &ready) == QUORATE_OK) {
 *         write_to_disk(ready.snapshot, &ready.entries, ready.hard_state);   // first
 *         send_all(&ready.messages);                                         // then
 *         apply(&ready.committed_entries);
 *         quorate_raft_ready_node_advance(node);
 *     }
 *
 * Once an input has contradicted the committed log, the node is fenced, and any input may return QUORATE_ERR_CORRUPT.
 * A function's views are valid until the same function is called again on that node, or the node is freed.
 */
typedef struct quorate_raft_ready_node quorate_raft_ready_node;

/**
 * The settings of a Raft node. Fill them with quorate_raft_config_init, then change individual fields. A `uint8_t`
 * flag is off if it is 0, and on otherwise.
 */
typedef struct quorate_raft_config {
    /**
     * The node ID. Must not be 0, or one of the two reserved thread IDs, 2^64 - 1 and 2^64 - 2.
     */
    uint64_t id;
    /**
     * The seed for randomized election timeouts. Should differ between the nodes of a group.
     */
    uint64_t seed;
    /**
     * The minimum number of ticks without a message from the leader before a follower starts an election. The actual
     * timeout is random, from `election_tick` to just under twice that. Must be greater than `heartbeat_tick`.
     * Default 10.
     */
    uint64_t election_tick;
    /**
     * The number of ticks between heartbeats. Default 1.
     */
    uint64_t heartbeat_tick;
    /**
     * The maximum size of the entries in one append message, in bytes. At least one entry is always sent, so 0 means
     * one entry per message. Default 1 MiB.
     */
    uint64_t max_size_per_msg;
    /**
     * The maximum number of unacknowledged append messages per member. At least 1. Default 256.
     */
    uint64_t max_inflight_msgs;
    /**
     * The maximum size of the unacknowledged entries per member, in bytes: 0 for no limit, otherwise at least
     * `max_size_per_msg`. Default 0.
     */
    uint64_t max_inflight_bytes;
    /**
     * The maximum size of the commands that a leader has accepted and not yet applied, in bytes. Further proposals
     * are dropped. Default 0, for no limit.
     */
    uint64_t max_uncommitted_size;
    /**
     * The maximum size of the entries that were emitted for applying and are not yet reported as applied, in bytes.
     * Default 0, which means `max_size_per_msg`.
     */
    uint64_t max_committed_size;
    /**
     * The election priority. A voter rejects a candidate whose priority is lower than its own, if their logs are
     * equal. This is only a preference: other voters can outweigh it, and a leader does not yield to a higher
     * priority. To choose the leader, transfer leadership. A raft-rs extension. Default 0.
     */
    int64_t priority;
    /**
     * The method that makes reads linearizable. Default `QUORATE_RAFT_READ_SAFE`. The value is a
     * quorate_raft_read_only.
     */
    uint32_t read_only;
    /**
     * Whether to run a pre-vote before each election, so that a partitioned node does not disrupt the group when it
     * rejoins (§9.6 of the Raft dissertation). Default off.
     */
    uint8_t pre_vote;
    /**
     * Whether a leader steps down after an election timeout without contact to a quorum, and followers ignore
     * candidates while their leader is active (§6.2 of the Raft dissertation). Default off.
     */
    uint8_t check_quorum;
    /**
     * Whether followers reject proposals instead of forwarding them to the leader. Default off.
     */
    uint8_t disable_proposal_forwarding;
    /**
     * Whether to skip the checks on proposed membership changes. The application must then validate them. Default
     * off.
     */
    uint8_t disable_conf_change_validation;
    /**
     * Whether a leader steps down as soon as it is removed or demoted to learner. Default off: a removed leader
     * steps down after `election_tick` ticks, and a demoted one leads until another is elected.
     */
    uint8_t step_down_on_removal;
    /**
     * Whether the entries that are appended between two polls share one message per member, and the reads one round
     * of heartbeats. Default on. When off, each has its own, as in etcd.
     */
    uint8_t coalesce_appends;
    /**
     * Whether vote messages carry the commit index, so that a new leader learns it sooner. A raft-rs extension.
     * Default off.
     */
    uint8_t commit_by_vote;
    /**
     * Whether an entry commits only once voters of two commit groups have it. A raft-rs extension. Default off.
     */
    uint8_t group_commit;
    /**
     * Whether to emit `quorate_raft_trace` events. Default off.
     */
    uint8_t trace;
} quorate_raft_config;

/**
 * The state that must be durable before any message that depends on it is sent ("persistent state", §5.1 of the Raft
 * paper).
 */
typedef struct quorate_raft_hard_state {
    /**
     * The latest term that the node has seen.
     */
    uint64_t term;
    /**
     * The ID of the node that received this node's vote in that term, or 0.
     */
    uint64_t vote;
    /**
     * The highest log index known to be committed.
     */
    uint64_t commit;
} quorate_raft_hard_state;

/**
 * A view of an array of node IDs. As an argument, `data` may be NULL when `len` is 0.
 */
typedef struct quorate_raft_ids {
    /**
     * The first node ID.
     */
    const uint64_t *data;
    /**
     * The number of node IDs.
     */
    size_t len;
} quorate_raft_ids;

/**
 * The membership of a Raft group, in the form that snapshots store.
 */
typedef struct quorate_raft_conf_state {
    /**
     * The voters; in a joint configuration, those of the incoming half.
     */
    struct quorate_raft_ids voters;
    /**
     * The learners: members that receive the log but do not vote.
     */
    struct quorate_raft_ids learners;
    /**
     * The voters of the outgoing half of a joint configuration.
     */
    struct quorate_raft_ids voters_outgoing;
    /**
     * The voters of the outgoing half that become learners when the joint configuration is left.
     */
    struct quorate_raft_ids learners_next;
    /**
     * Nonzero if the leader leaves the joint configuration automatically.
     */
    uint8_t auto_leave;
} quorate_raft_conf_state;

/**
 * A copy of the state machine's state, which replaces the log entries that produced it.
 */
typedef struct quorate_raft_snapshot {
    /**
     * The index of the last entry that the snapshot covers. 0 means that there is no snapshot.
     */
    uint64_t index;
    /**
     * The term of the last entry that the snapshot covers.
     */
    uint64_t term;
    /**
     * The membership as of `index`.
     */
    struct quorate_raft_conf_state conf_state;
    /**
     * The serialized state, in a format that the application defines.
     */
    struct quorate_bytes data;
} quorate_raft_snapshot;

/**
 * An entry of the Raft log.
 */
typedef struct quorate_raft_entry {
    /**
     * The term of the leader that created the entry.
     */
    uint64_t term;
    /**
     * The log index, starting at 1.
     */
    uint64_t index;
    /**
     * The command or the encoded membership change. In stored or sent entries it may also contain a context: see
     * `quorate_raft_entry_with_context`. Decode a membership change with quorate_raft_decode_entry_conf_change.
     */
    struct quorate_bytes data;
    /**
     * The type of the payload: a quorate_raft_entry_kind.
     */
    uint32_t kind;
} quorate_raft_entry;

/**
 * A view of an array of log entries. As an argument, `data` may be NULL when `len` is 0.
 */
typedef struct quorate_raft_entries {
    /**
     * The first entry.
     */
    const struct quorate_raft_entry *data;
    /**
     * The number of entries.
     */
    size_t len;
} quorate_raft_entries;

/**
 * The persistent state that a Raft node starts from.
 *
 * - For the initial members of a new group, fill it with quorate_raft_stored_group.
 * - To start from a snapshot alone, fill it with quorate_raft_stored_snapshot.
 * - For a member that restarts, set each field from the persisted data.
 * - For a member that is added later, set it to all zeros. The node then waits for a snapshot that lists it as a
 *   member. If the group started without a snapshot, set `conf_state` to its first voters instead.
 */
typedef struct quorate_raft_stored {
    /**
     * The last persisted hard state. Its commit index may lag, even behind the snapshot after a crash between the two
     * writes. A commit index beyond the last entry is rejected, because it means that acknowledged entries were lost.
     */
    struct quorate_raft_hard_state hard_state;
    /**
     * The membership as of `applied`. Leave it empty to use the snapshot's.
     */
    struct quorate_raft_conf_state conf_state;
    /**
     * The last snapshot. Its index is 0 if there is none.
     */
    struct quorate_raft_snapshot snapshot;
    /**
     * The durable entries, in order. Those that the snapshot covers are ignored.
     */
    struct quorate_raft_entries entries;
    /**
     * The index of the last entry that a durable state machine has applied. Leave it 0 if the state machine starts
     * from the snapshot.
     */
    uint64_t applied;
} quorate_raft_stored;

/**
 * The operation on one node within a membership change.
 */
typedef struct quorate_raft_conf_change_single {
    /**
     * The ID of the affected node.
     */
    uint64_t node_id;
    /**
     * The operation to perform: a quorate_raft_conf_change_kind.
     */
    uint32_t kind;
} quorate_raft_conf_change_single;

/**
 * A change of any number of members. One that is all zeros leaves a joint configuration.
 */
typedef struct quorate_raft_conf_change {
    /**
     * The operations on individual nodes. May be NULL when `count` is 0.
     */
    const struct quorate_raft_conf_change_single *changes;
    /**
     * The number of elements in `changes`.
     */
    size_t count;
    /**
     * Opaque application data, delivered with the change when it is applied.
     */
    struct quorate_bytes context;
    /**
     * The way in which the change uses joint consensus: a quorate_raft_conf_change_transition.
     */
    uint32_t transition;
} quorate_raft_conf_change;

/**
 * The log position that one voter has acknowledged, with its commit group.
 */
typedef struct quorate_raft_ack {
    /**
     * The voter's node ID.
     */
    uint64_t id;
    /**
     * The highest index that the voter is known to have.
     */
    uint64_t index;
    /**
     * The voter's commit group for quorate_raft_members_group_committed, or 0 for none.
     */
    uint64_t group;
} quorate_raft_ack;

/**
 * One voter's response in an election.
 */
typedef struct quorate_raft_vote {
    /**
     * The voter's node ID.
     */
    uint64_t id;
    /**
     * Nonzero if the vote was granted, 0 if it was rejected.
     */
    uint8_t granted;
} quorate_raft_vote;

/**
 * A Raft message. Fields that its kind does not use are 0, NULL or empty.
 */
typedef struct quorate_raft_message {
    /**
     * The recipient's node ID.
     */
    uint64_t to;
    /**
     * The sender's node ID.
     */
    uint64_t from;
    /**
     * The sender's term; 0 in local messages and in forwarded proposals and reads.
     */
    uint64_t term;
    /**
     * The term of the entry at `index`; in a rejected append, that of the entry at `reject_hint`. In a forwarded
     * proposal or read, the first term of the sender's group if that has an ID.
     */
    uint64_t log_term;
    /**
     * The index of the entry before `entries`, or the index that is acknowledged, rejected or requested.
     */
    uint64_t index;
    /**
     * The entries that follow `index`.
     */
    struct quorate_raft_entries entries;
    /**
     * The sender's commit index.
     */
    uint64_t commit;
    /**
     * The term of the entry at `commit`. Only in vote messages. A raft-rs extension.
     */
    uint64_t commit_term;
    /**
     * The vote to persist. Only in `QUORATE_RAFT_MSG_STORAGE_APPEND`.
     */
    uint64_t vote;
    /**
     * The snapshot to install, or NULL.
     */
    const struct quorate_raft_snapshot *snapshot;
    /**
     * In a rejected append, the highest index at which the sender's log may match the leader's. In an append,
     * `index` if the recipient has both acknowledged and rejected that index.
     */
    uint64_t reject_hint;
    /**
     * Opaque bytes: a read token that the response echoes, or the reason for a vote request.
     */
    struct quorate_bytes context;
    /**
     * The sender's election priority. A raft-rs extension.
     */
    int64_t priority;
    /**
     * The minimum index of the snapshot that the sender requests, or 0 if it requests none. A raft-rs extension.
     */
    uint64_t request_snapshot;
    /**
     * The messages to deliver once this one is processed. Only in messages to the append and apply threads. Step
     * those addressed to this node, and send the others. Ignored in arguments.
     */
    const struct quorate_raft_message *responses;
    /**
     * The number of elements in `responses`.
     */
    size_t response_count;
    /**
     * The message type: a quorate_raft_message_kind.
     */
    uint32_t kind;
    /**
     * Nonzero if the sender rejects the request.
     */
    uint8_t reject;
} quorate_raft_message;

/**
 * A write to make durable, in ticket order; then call `quorate_raft_node_persisted`. Write the snapshot first (it
 * replaces the whole log), then the entries (they replace all stored entries from the first one's index on), then
 * the hard state.
 */
typedef struct quorate_raft_persist {
    /**
     * The ticket to pass to quorate_raft_node_persisted when the write is durable.
     */
    uint64_t ticket;
    /**
     * The hard state, or NULL if it did not change.
     */
    const struct quorate_raft_hard_state *hard_state;
    /**
     * A snapshot from the leader, or the empty one of `quorate_raft_stored_group`. Load it into the state machine
     * before `quorate_raft_node_persisted`. NULL if the write has no snapshot.
     */
    const struct quorate_raft_snapshot *snapshot;
    /**
     * The entries to write, with consecutive indexes.
     */
    struct quorate_raft_entries entries;
    /**
     * Whether the write must be synced to disk. False if only the commit index changed, and it covers no new
     * membership change.
     */
    bool must_sync;
} quorate_raft_persist;

/**
 * A confirmed read, which may be served as soon as `index` is applied.
 */
typedef struct quorate_raft_read_state {
    /**
     * The leader's commit index when it handled the read.
     */
    uint64_t index;
    /**
     * The context that was passed to quorate_raft_node_read_index or quorate_raft_ready_node_read_index.
     */
    struct quorate_bytes context;
} quorate_raft_read_state;

/**
 * A change of the node's role or of its leader.
 */
typedef struct quorate_raft_role_change {
    /**
     * The leader's ID, or `QUORATE_RAFT_NONE` (0) if no leader is known.
     */
    uint64_t lead;
    /**
     * The current term.
     */
    uint64_t term;
    /**
     * The node's new role.
     */
    enum quorate_raft_role role;
} quorate_raft_role_change;

/**
 * A request for compacted entries: a member needs entries that are no longer in memory, and no suitable snapshot is
 * known. Pass them to `quorate_raft_node_entries_fetched`, or take a snapshot and call
 * `quorate_raft_node_snapshot_taken`. If there is no entry at `previous`, only a snapshot helps: the member is new,
 * or has requested one.
 */
typedef struct quorate_raft_fetch {
    /**
     * The ID of the member that needs the entries.
     */
    uint64_t to;
    /**
     * The index of the entry before the first missing one. Fetch it too, because its term is needed.
     */
    uint64_t previous;
    /**
     * The end of the range to fetch, exclusive: the first index that is still in memory.
     */
    uint64_t end;
} quorate_raft_fetch;

/**
 * A diagnostic event that explains a decision of a Raft node. Emitted only if `trace` is on in quorate_raft_config.
 */
typedef struct quorate_raft_trace {
    /**
     * The event's name in snake case, such as "became_leader" or "vote_refused". NUL-terminated.
     */
    const char *kind;
    /**
     * The event's fields as a one-line JSON object with sorted keys, such as {"term":1,"to":2}. Enum values are in
     * snake case. NUL-terminated.
     */
    const char *json;
} quorate_raft_trace;

/**
 * The payload of a quorate_raft_output. The output's `kind` selects the member.
 */
typedef union quorate_raft_output_as {
    /**
     * For QUORATE_RAFT_OUTPUT_SEND, the message to send.
     */
    struct quorate_raft_message send;
    /**
     * For QUORATE_RAFT_OUTPUT_PERSIST, the write to make durable.
     */
    struct quorate_raft_persist persist;
    /**
     * For QUORATE_RAFT_OUTPUT_APPLY, the committed entries to apply.
     */
    struct quorate_raft_entries apply;
    /**
     * For QUORATE_RAFT_OUTPUT_READ_READY, the read that may be served.
     */
    struct quorate_raft_read_state read_ready;
    /**
     * For QUORATE_RAFT_OUTPUT_READ_LOST, the context of the failed read.
     */
    struct quorate_bytes read_lost;
    /**
     * For QUORATE_RAFT_OUTPUT_ROLE_CHANGED, the new role and leader.
     */
    struct quorate_raft_role_change role_changed;
    /**
     * For QUORATE_RAFT_OUTPUT_FETCH, the range of entries to fetch.
     */
    struct quorate_raft_fetch fetch;
    /**
     * For QUORATE_RAFT_OUTPUT_TRACE, the trace event.
     */
    struct quorate_raft_trace trace;
} quorate_raft_output_as;

/**
 * An action for the caller to carry out, or an event from a Raft node. Its views are valid until the node is polled
 * again or freed.
 */
typedef struct quorate_raft_output {
    /**
     * The kind of output, which selects the member of `as`.
     */
    enum quorate_raft_output_kind kind;
    /**
     * The output's payload.
     */
    union quorate_raft_output_as as;
} quorate_raft_output;

/**
 * The immediate result of a proposal: it was appended to this leader's log, or forwarded to the leader.
 */
typedef struct quorate_raft_proposed {
    /**
     * The log index of the proposal, or of the last entry of a batch; 0 if it was forwarded. The proposal is committed
     * if the entry later applied at this index has `term`, and lost otherwise.
     */
    uint64_t index;
    /**
     * The term of the proposal's entry; 0 if it was forwarded.
     */
    uint64_t term;
    /**
     * The ID of the leader that the proposal was forwarded to, which does not report the outcome. QUORATE_RAFT_NONE if
     * it was appended to this node's log.
     */
    uint64_t forwarded_to;
} quorate_raft_proposed;

/**
 * The assignment of one member to a commit group.
 */
typedef struct quorate_raft_commit_group {
    /**
     * The member's node ID.
     */
    uint64_t id;
    /**
     * The commit group, or 0 for none.
     */
    uint64_t group;
} quorate_raft_commit_group;

/**
 * The durable, committed and applied positions of a Raft log.
 */
typedef struct quorate_raft_log_summary {
    /**
     * The index of the last committed entry.
     */
    uint64_t committed;
    /**
     * The index of the last applied entry.
     */
    uint64_t applied;
    /**
     * The index of the last entry that was emitted for applying.
     */
    uint64_t applying;
    /**
     * The index after the last durable entry.
     */
    uint64_t stable_end;
    /**
     * The index after the last entry that was emitted for persisting.
     */
    uint64_t persisting_end;
    /**
     * The number of entries that are not yet durable.
     */
    uint64_t unstable;
} quorate_raft_log_summary;

/**
 * The term and index that identify a log entry.
 */
typedef struct quorate_raft_entry_id {
    /**
     * The entry's term.
     */
    uint64_t term;
    /**
     * The entry's log index.
     */
    uint64_t index;
} quorate_raft_entry_id;

/**
 * A leader's replication progress for one member.
 */
typedef struct quorate_raft_progress {
    /**
     * The member's node ID.
     */
    uint64_t id;
    /**
     * The highest index that the member is known to have (`matchIndex`). It is below `next`.
     */
    uint64_t matched;
    /**
     * The index of the next entry to send (`nextIndex`).
     */
    uint64_t next;
    /**
     * The index of the snapshot in flight, or 0.
     */
    uint64_t pending_snapshot;
    /**
     * The number of unacknowledged append messages.
     */
    uint64_t inflight;
    /**
     * The member's group for group commit, or 0 for none.
     */
    uint64_t commit_group;
    /**
     * The replication mode.
     */
    enum quorate_raft_progress_state state;
    /**
     * Whether the member has responded since the last quorum check.
     */
    bool recent_active;
    /**
     * Whether sending entries to the member is paused until it responds.
     */
    bool paused;
    /**
     * Whether the member is a learner, which does not vote.
     */
    bool is_learner;
} quorate_raft_progress;

/**
 * The status of a Raft node, for monitoring and tests. Its views are valid until the node's status is read again, or
 * the node is freed.
 */
typedef struct quorate_raft_status {
    /**
     * The node ID.
     */
    uint64_t id;
    /**
     * The leader's ID, or `QUORATE_RAFT_NONE` (0) if no leader is known.
     */
    uint64_t lead;
    /**
     * The current term, vote and commit index, which may not be durable yet.
     */
    struct quorate_raft_hard_state hard_state;
    /**
     * The log's durable, committed and applied positions.
     */
    struct quorate_raft_log_summary log;
    /**
     * The index of the first entry that is still in memory.
     */
    uint64_t first_index;
    /**
     * The term and index of the last log entry.
     */
    struct quorate_raft_entry_id last;
    /**
     * The current membership: voters and learners.
     */
    struct quorate_raft_conf_state conf_state;
    /**
     * The replication progress of each member, in ascending order of ID. Empty unless this node is the leader.
     */
    const struct quorate_raft_progress *progress;
    /**
     * The number of elements in `progress`.
     */
    size_t progress_count;
    /**
     * The votes received so far in the current election: each voter's ID, and whether it granted the vote.
     */
    const struct quorate_raft_vote *votes;
    /**
     * The number of elements in `votes`.
     */
    size_t vote_count;
    /**
     * The target of the leadership transfer in progress, or `QUORATE_RAFT_NONE` (0).
     */
    uint64_t transferee;
    /**
     * The ticks since the last message from the leader or, on a leader, since the last quorum check.
     */
    uint64_t election_elapsed;
    /**
     * The current randomized election timeout, in ticks.
     */
    uint64_t election_timeout;
    /**
     * The NUL-terminated error message if the node is fenced and rejects all input, otherwise NULL.
     */
    const char *fenced;
    /**
     * The node's role.
     */
    enum quorate_raft_role role;
} quorate_raft_status;

/**
 * The details of a Raft error. Fields that do not apply to the error are 0, and `reason` is then "".
 */
typedef struct quorate_raft_error {
    /**
     * For QUORATE_ERR_PROPOSAL_DROPPED, the cause: "no_leader", "not_forwarded", "removed", "transferring",
     * "uncommitted_limit" or "empty"; for a membership change also "conf_change_pending", "joint" or "not_joint". A
     * request for a snapshot gets "is_leader" or "installing_snapshot". A static string, never NULL.
     */
    const char *reason;
    /**
     * The ID of the leader (reason "not_forwarded"), of the transfer target (reason "transferring"), or of the node
     * that is not a member (QUORATE_ERR_UNKNOWN_PEER).
     */
    uint64_t node_id;
    /**
     * For QUORATE_ERR_UNKNOWN_TICKET, the rejected ticket.
     */
    uint64_t ticket;
    /**
     * The log index that was rejected, if the error is about one.
     */
    uint64_t index;
    /**
     * For QUORATE_ERR_NOT_APPLYING, the lowest valid index.
     */
    uint64_t first;
    /**
     * For QUORATE_ERR_NOT_APPLYING, the highest valid index. For QUORATE_ERR_CORRUPT, the index of the last log entry.
     */
    uint64_t last;
    /**
     * For QUORATE_ERR_CORRUPT, the node's commit index.
     */
    uint64_t committed;
    /**
     * For QUORATE_ERR_INVALID_WIRE, the byte offset of the error, from the start of the message or of the nested
     * message that contains it.
     */
    uint64_t offset;
    /**
     * For QUORATE_ERR_LOCAL_MESSAGE and QUORATE_ERR_INVALID_MESSAGE, the message's quorate_raft_message_kind.
     */
    uint32_t message_kind;
    /**
     * The error's status, or QUORATE_OK if there was no error.
     */
    enum quorate_status status;
} quorate_raft_error;

/**
 * A node's role and the leader that it knows of. This state is not persisted.
 */
typedef struct quorate_raft_soft_state {
    /**
     * The leader's ID, or `QUORATE_RAFT_NONE` (0) if no leader is known.
     */
    uint64_t lead;
    /**
     * The node's role.
     */
    enum quorate_raft_role role;
} quorate_raft_soft_state;

/**
 * A view of an array of Raft messages.
 */
typedef struct quorate_raft_messages {
    /**
     * The first message.
     */
    const struct quorate_raft_message *data;
    /**
     * The number of messages.
     */
    size_t len;
} quorate_raft_messages;

/**
 * A batch of work for the driver, like etcd's `Ready`. Process it in this order: write the snapshot, the entries and
 * then the hard state; send the messages; apply the committed entries.
 *
 * With asynchronous storage, only send the messages: those for the append and apply threads carry the writes and the
 * entries to apply.
 *
 * Its views are valid until the next batch is taken from the node, or the node is freed.
 */
typedef struct quorate_raft_ready {
    /**
     * The node's role and leader, or NULL if neither changed.
     */
    const struct quorate_raft_soft_state *soft_state;
    /**
     * The hard state to write before the messages are sent, or NULL if it did not change.
     */
    const struct quorate_raft_hard_state *hard_state;
    /**
     * The confirmed reads. Each may be served once its index is applied.
     */
    const struct quorate_raft_read_state *read_states;
    /**
     * The number of elements in `read_states`.
     */
    size_t read_state_count;
    /**
     * The entries to write to the log.
     */
    struct quorate_raft_entries entries;
    /**
     * A snapshot to write, which replaces all stored entries, or NULL.
     */
    const struct quorate_raft_snapshot *snapshot;
    /**
     * The committed entries to apply to the state machine.
     */
    struct quorate_raft_entries committed_entries;
    /**
     * The messages to send. With asynchronous storage, some are addressed to the append and apply threads.
     */
    struct quorate_raft_messages messages;
    /**
     * Whether the write must be synced to disk before the messages are sent.
     */
    bool must_sync;
} quorate_raft_ready;

/**
 * A view of an array of trace events.
 */
typedef struct quorate_raft_traces {
    /**
     * The first trace event.
     */
    const struct quorate_raft_trace *data;
    /**
     * The number of trace events.
     */
    size_t len;
} quorate_raft_traces;

#ifdef __cplusplus
extern "C" {
#endif

/* ---- Settings and stored state of a Raft node. ---- */

/**
 * Fills `config` with the default settings, the node ID `id` and the random seed `seed`.
 */
enum quorate_status quorate_raft_config_init(struct quorate_raft_config *config, uint64_t id, uint64_t seed);

/**
 * Fills `stored` with the initial state of a new group of `count` voters. Pass it to each initial member. `stored`
 * points into `voters`, which must stay valid while `stored` is used.
 *
 * It holds a snapshot of the empty state machine at index 1 and term 1, which lists the voters. The first leader is
 * elected in term 2, its empty entry has index 2, and the first command has index 3.
 */
enum quorate_status quorate_raft_stored_group(struct quorate_raft_stored *stored,
                                              const uint64_t *voters,
                                              size_t count);

/**
 * Fills `stored` with a state that holds only `snapshot`, as applied, with no entries after it. `stored` shares the
 * snapshot's data and member arrays, which must stay valid while `stored` is used.
 */
enum quorate_status quorate_raft_stored_snapshot(struct quorate_raft_stored *stored,
                                                 const struct quorate_raft_snapshot *snapshot);

/* ---- Membership changes and quorum calculations. ---- */

/**
 * Creates the membership that `state` describes, or an empty one if `state` is NULL, and writes it to `members`. Free
 * it with quorate_raft_members_free.
 *
 * Returns QUORATE_ERR_REMOVED_ALL_VOTERS or another membership error if there are members but no voters.
 */
enum quorate_status quorate_raft_members_new(const struct quorate_raft_conf_state *state,
                                             struct quorate_raft_members **members);

/**
 * Returns an independent copy of `members`, or NULL if `members` is NULL or invalid. Free the copy with
 * quorate_raft_members_free.
 */
struct quorate_raft_members *quorate_raft_members_clone(const struct quorate_raft_members *members);

/**
 * Applies `change` to the membership. It may be a simple change, or enter or leave a joint configuration.
 *
 * Returns a membership error, such as QUORATE_ERR_NOT_JOINT, if the change cannot be applied.
 */
enum quorate_status quorate_raft_members_change(struct quorate_raft_members *members,
                                                const struct quorate_raft_conf_change *change);

/**
 * Returns whether the configuration is joint, so that decisions need a majority of both halves. Returns false if
 * `members` is NULL or invalid.
 */
bool quorate_raft_members_is_joint(const struct quorate_raft_members *members);

/**
 * Returns whether the node `id` is a voter, in either half of a joint configuration. Returns false if `members` is
 * NULL or invalid.
 */
bool quorate_raft_members_is_voter(const struct quorate_raft_members *members, uint64_t id);

/**
 * Writes the voters and learners to `state`. Its views are valid until this function is called again on `members`, or
 * `members` is freed.
 */
enum quorate_status quorate_raft_members_conf_state(struct quorate_raft_members *members,
                                                    struct quorate_raft_conf_state *state);

/**
 * Writes the membership to `buf` in etcd's format, such as "voters=(1 2)&&(1) learners=(3)": at most `cap` bytes,
 * NUL-terminated.
 *
 * Returns the length of the whole text without the NUL, as snprintf does, or 0 if `members` is NULL or invalid.
 */
size_t quorate_raft_members_text(const struct quorate_raft_members *members, char *buf, size_t cap);

/**
 * Writes the message of the last rejected change to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `members` is NULL or invalid.
 */
size_t quorate_raft_members_error(const struct quorate_raft_members *members,
                                  char *buf,
                                  size_t cap);

/**
 * Writes the highest index that a quorum has acknowledged to `index`. In a joint configuration, both halves need a
 * majority. Without any voters, the result is 2^64 - 1.
 *
 * `acks` has `count` elements. A voter that is missing from it counts as index 0. If one appears twice, the first
 * counts.
 */
enum quorate_status quorate_raft_members_committed(const struct quorate_raft_members *members,
                                                   const struct quorate_raft_ack *acks,
                                                   size_t count,
                                                   uint64_t *index);

/**
 * Like quorate_raft_members_committed, but an index counts only if voters of two commit groups have it
 * (`group_commit`). Unless `grouped` is NULL, it is set to whether group commit could be used.
 */
enum quorate_status quorate_raft_members_group_committed(const struct quorate_raft_members *members,
                                                         const struct quorate_raft_ack *acks,
                                                         size_t count,
                                                         uint64_t *index,
                                                         bool *grouped);

/**
 * Writes the result of an election to `result`, given the `count` votes received so far. If a voter appears twice, the
 * first counts. Without any voters, the election is won.
 */
enum quorate_status quorate_raft_members_vote_result(const struct quorate_raft_members *members,
                                                     const struct quorate_raft_vote *votes,
                                                     size_t count,
                                                     enum quorate_raft_vote_result *result);

/* ---- Raft messages, entries and snapshots. ---- */

/**
 * Returns the name of a quorate_raft_message_kind in snake case, such as "app_resp", or "unlisted" for an unknown
 * number. The string is static, and never NULL.
 */
const char *quorate_raft_message_kind_str(uint32_t kind);

/* ---- The Raft node. ---- */

/**
 * Like quorate_raft_node_with_group_id, in a group that was started without an ID or has members of etcd or raft-rs.
 * The node cannot tell another group's disk from its own.
 */
enum quorate_status quorate_raft_node_without_group_id(const struct quorate_raft_config *config,
                                                       const struct quorate_raft_stored *stored,
                                                       struct quorate_raft_node **node,
                                                       char *error,
                                                       size_t cap);

/**
 * Creates a node from copies of `config` and `stored`, and writes it to `node`. Free it with quorate_raft_node_free.
 *
 * Returns QUORATE_ERR_INVALID_CONFIG for a setting outside its range, and QUORATE_ERR_INVALID_STORED or a membership
 * error for an inconsistent stored state. Unless `error` is NULL, the reason is then written to its `cap` bytes,
 * NUL-terminated. Returns QUORATE_ERR_INVALID_ARGUMENT for an unknown enum value.
 *
 * The group has an ID from 1 to 9,000,000. Pass the ID to every member at every start.
 * The stored state of another group is rejected with QUORATE_ERR_INVALID_STORED, and its messages with
 * QUORATE_ERR_INVALID_MESSAGE.
 */
enum quorate_status quorate_raft_node_with_group_id(const struct quorate_raft_config *config,
                                                    const struct quorate_raft_stored *stored,
                                                    uint64_t group_id,
                                                    struct quorate_raft_node **node,
                                                    char *error,
                                                    size_t cap);

/**
 * Appends the node's complete state to `buffer`, including unpolled outputs and outstanding tickets.
 * quorate_raft_node_from_state restores it, in any language, on any platform and in later releases. Its last eight
 * bytes are the quorate_raft_node_state_hash, in little-endian order.
 *
 * Use it to move, inspect or branch a running node. After a crash, restart from a quorate_raft_stored instead: only
 * that is sure to hold the votes and acknowledgements that were sent.
 */
enum quorate_status quorate_raft_node_state(const struct quorate_raft_node *node, struct quorate_buffer *buffer);

/**
 * Restores a node from the `len` bytes at `data`, which quorate_raft_node_state wrote, and writes it to `node`. Free
 * it with quorate_raft_node_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE if the bytes are not a valid state. Unless `error` is NULL, the reason is then
 * written to its `cap` bytes, NUL-terminated. Arbitrary bytes are safe to pass, but forged bytes with a valid checksum
 * control the node's state.
 */
enum quorate_status quorate_raft_node_from_state(const uint8_t *data,
                                                 size_t len,
                                                 struct quorate_raft_node **node,
                                                 char *error,
                                                 size_t cap);

/**
 * Writes the next output to `output`, which invalidates the views of the previous one. Returns QUORATE_NOTHING, and
 * leaves `output` unchanged, if there is none.
 */
enum quorate_status quorate_raft_node_poll(struct quorate_raft_node *node, struct quorate_raft_output *output);

/**
 * Advances the node's logical clock by one tick.
 */
enum quorate_status quorate_raft_node_tick(struct quorate_raft_node *node);

/**
 * Processes a message from another member.
 *
 * Only QUORATE_ERR_CORRUPT is fatal: the node must then be stopped. All other errors reject just the message, and
 * the caller should continue:
 *
 * - QUORATE_ERR_UNKNOWN_PEER: a response from a removed member. This is normal and harmless.
 * - QUORATE_ERR_PROPOSAL_DROPPED, QUORATE_ERR_READ_DROPPED: a forwarded proposal or read was dropped. This happens
 *   during leader changes, and the originator retries.
 * - QUORATE_ERR_LOCAL_MESSAGE, QUORATE_ERR_INVALID_MESSAGE or a membership error: no correct member sends such a
 *   message, so it is worth logging.
 * - QUORATE_ERR_INVALID_ARGUMENT: the kind of the message or of an entry is unknown.
 */
enum quorate_status quorate_raft_node_step(struct quorate_raft_node *node,
                                           const struct quorate_raft_message *message);

/**
 * Processes `count` messages from other members. An error does not stop the remaining messages.
 *
 * Returns the first error, as listed for quorate_raft_node_step. QUORATE_ERR_INVALID_ARGUMENT is returned before any
 * message is processed.
 */
enum quorate_status quorate_raft_node_step_many(struct quorate_raft_node *node,
                                                const struct quorate_raft_message *messages,
                                                size_t count);

/**
 * Decodes the `len` bytes at `data` and processes them as a message from another member. `dialect` is the sender's
 * quorate_raft_dialect.
 *
 * Returns QUORATE_ERR_INVALID_WIRE for malformed bytes, and the errors of quorate_raft_node_step.
 */
enum quorate_status quorate_raft_node_step_bytes(struct quorate_raft_node *node,
                                                 const uint8_t *data,
                                                 size_t len,
                                                 uint32_t dialect);

/**
 * Call this when the write with this ticket, and every earlier write, is durable.
 *
 * Returns QUORATE_ERR_UNKNOWN_TICKET if the ticket was never issued, or was already reported.
 */
enum quorate_status quorate_raft_node_persisted(struct quorate_raft_node *node, uint64_t ticket);

/**
 * Call this when the state machine has applied all entries up to `index`. Reporting entries that a snapshot has
 * since replaced is optional.
 *
 * Returns QUORATE_ERR_NOT_APPLYING if `index` was not yet emitted for applying, or is below the applied index.
 */
enum quorate_status quorate_raft_node_applied(struct quorate_raft_node *node, uint64_t index);

/**
 * Proposes the `len` bytes at `data` as a command. Unless `proposed` is NULL, it receives the entry's position, or the
 * leader that the command was forwarded to.
 *
 * Returns QUORATE_ERR_PROPOSAL_DROPPED if the proposal was dropped. It may be retried, possibly on another node;
 * quorate_raft_node_error_details has the reason.
 */
enum quorate_status quorate_raft_node_propose(struct quorate_raft_node *node,
                                              const uint8_t *data,
                                              size_t len,
                                              struct quorate_raft_proposed *proposed);

/**
 * Proposes `count` commands as consecutive entries, either all or none. Unless `proposed` is NULL, it receives the
 * result for the last one.
 *
 * Returns QUORATE_ERR_PROPOSAL_DROPPED if they were dropped, or if `count` is 0.
 */
enum quorate_status quorate_raft_node_propose_many(struct quorate_raft_node *node,
                                                   const struct quorate_bytes *commands,
                                                   size_t count,
                                                   struct quorate_raft_proposed *proposed);

/**
 * Proposes `count` consecutive entries, either all or none: commands and encoded membership changes, with or without a
 * context. Their terms and indexes are ignored. Unless `proposed` is NULL, it receives the result for the last one.
 *
 * Returns QUORATE_ERR_PROPOSAL_DROPPED if they were dropped, or if `count` is 0. For a membership change, returns
 * QUORATE_ERR_INVALID_MESSAGE if it cannot be decoded, and the errors of quorate_raft_node_propose_conf_change.
 */
enum quorate_status quorate_raft_node_propose_entries(struct quorate_raft_node *node,
                                                      const struct quorate_raft_entry *entries,
                                                      size_t count,
                                                      struct quorate_raft_proposed *proposed);

/**
 * Proposes a membership change. An empty change leaves a joint configuration. A forwarded change has succeeded only
 * once it appears in `QUORATE_RAFT_OUTPUT_APPLY`. Unless `proposed` is NULL, it receives the immediate result.
 *
 * Returns QUORATE_ERR_PROPOSAL_DROPPED if the proposal was dropped, or the leader cannot make the change now. A
 * leader returns a membership error for an invalid change. Returns QUORATE_ERR_INVALID_ARGUMENT for an unknown enum
 * value.
 */
enum quorate_status quorate_raft_node_propose_conf_change(struct quorate_raft_node *node,
                                                          const struct quorate_raft_conf_change *change,
                                                          struct quorate_raft_proposed *proposed);

/**
 * Applies a committed membership change from QUORATE_RAFT_OUTPUT_APPLY. To decline a change, pass a change of node 0
 * instead, on every member.
 *
 * Unless `members` is NULL, it receives the new membership: persist it with the applied state. Its views are valid
 * until the node applies another change.
 *
 * Returns a membership error, such as QUORATE_ERR_NOT_JOINT, if the change cannot be applied.
 */
enum quorate_status quorate_raft_node_apply_conf_change(struct quorate_raft_node *node,
                                                        const struct quorate_raft_conf_change *change,
                                                        struct quorate_raft_conf_state *members);

/**
 * Like quorate_raft_node_apply_conf_change, for the membership change that is encoded in `entry`.
 *
 * Returns QUORATE_NOTHING, and does nothing, if the entry is a command. Returns QUORATE_ERR_INVALID_WIRE if the change
 * is malformed.
 */
enum quorate_status quorate_raft_node_apply_entry(struct quorate_raft_node *node,
                                                  const struct quorate_raft_entry *entry,
                                                  struct quorate_raft_conf_state *members);

/**
 * Starts a linearizable read. It ends with exactly one `QUORATE_RAFT_OUTPUT_READ_READY` or
 * `QUORATE_RAFT_OUTPUT_READ_LOST` that carries `context`. A follower's read is lost if the leader changes, or does
 * not respond within twice `quorate_raft_config.election_tick`.
 *
 * `context` must be unique among all reads of this node, including those before a restart. Otherwise the leader's
 * response to an earlier read could be mistaken for the response to a later one, which could then be stale. A random
 * prefix per start, followed by a counter, is enough.
 *
 * `context` has `len` bytes. Returns QUORATE_ERR_READ_DROPPED if no leader is known.
 */
enum quorate_status quorate_raft_node_read_index(struct quorate_raft_node *node, const uint8_t *context, size_t len);

/**
 * Starts a leadership transfer to `to`. A follower forwards the request to the leader.
 */
enum quorate_status quorate_raft_node_transfer_leader(struct quorate_raft_node *node, uint64_t to);

/**
 * Starts an election now. With lease-based reads, it is delayed until the leader's lease has certainly expired.
 */
enum quorate_status quorate_raft_node_campaign(struct quorate_raft_node *node);

/**
 * Makes a follower forget its leader, so that it may vote for another candidate immediately. Has no effect with
 * lease-based reads.
 */
enum quorate_status quorate_raft_node_forget_leader(struct quorate_raft_node *node);

/**
 * Call this when the last message to `peer` could not be delivered.
 */
enum quorate_status quorate_raft_node_report_unreachable(struct quorate_raft_node *node, uint64_t peer);

/**
 * Call this when sending a snapshot to `peer` has succeeded or failed. Without this report, the leader pauses
 * replication to `peer` for ten times `quorate_raft_config.election_tick` and then resends the snapshot. The wait
 * doubles with each attempt.
 */
enum quorate_status quorate_raft_node_report_snapshot(struct quorate_raft_node *node, uint64_t peer, bool ok);

/**
 * Call this when the application has taken a snapshot at an applied index. The node sends it to members that are too
 * far behind.
 *
 * Returns QUORATE_ERR_USELESS_SNAPSHOT if the snapshot is older than the previous one, covers unapplied entries, or
 * has the wrong term or membership for its index.
 */
enum quorate_status quorate_raft_node_snapshot_taken(struct quorate_raft_node *node,
                                                     const struct quorate_raft_snapshot *snapshot);

/**
 * Drops the entries up to and including `index` from the in-memory log. They must be applied and durable.
 *
 * Returns QUORATE_ERR_NOT_COMPACTABLE if they are not, or if `index` is below the last compacted one.
 */
enum quorate_status quorate_raft_node_compact(struct quorate_raft_node *node, uint64_t index);

/**
 * Passes the `count` entries that QUORATE_RAFT_OUTPUT_FETCH requested for the member `to`: the one at `previous`
 * first, then as many of the following ones as are available. Pass none if they no longer exist.
 *
 * Returns QUORATE_ERR_INVALID_MESSAGE if the entries are not consecutive.
 */
enum quorate_status quorate_raft_node_entries_fetched(struct quorate_raft_node *node,
                                                      uint64_t to,
                                                      const struct quorate_raft_entry *entries,
                                                      size_t count);

/**
 * Requests a snapshot from the leader, for when this node's own state is unusable. A raft-rs extension.
 *
 * The request lasts until the snapshot arrives or the node restarts, and is repeated to each later leader. Until
 * then the node refuses entries once it has one of the leader's term. It may still apply entries and win an
 * election, so serve nothing from its state, and transfer leadership away if it leads.
 *
 * An etcd leader never answers. If a leader still sends entries after 20 election timeouts, `quorate_raft_node_step`
 * reports that with `QUORATE_ERR_SNAPSHOT_OVERDUE`.
 *
 * Returns QUORATE_ERR_PROPOSAL_DROPPED on the leader, while no leader is known, or while a snapshot is being
 * installed.
 */
enum quorate_status quorate_raft_node_request_snapshot(struct quorate_raft_node *node);

/**
 * Assigns `count` members to commit groups, for the setting `group_commit`. IDs that are not members are ignored.
 */
enum quorate_status quorate_raft_node_assign_commit_groups(struct quorate_raft_node *node,
                                                           const struct quorate_raft_commit_group *groups,
                                                           size_t count);

/**
 * Overrides the randomized election timeout, in ticks, until the node next draws one. For tests and teaching, to
 * control which node starts an election first.
 */
enum quorate_status quorate_raft_node_set_election_timeout(struct quorate_raft_node *node, uint64_t ticks);

/**
 * Returns the node ID, or 0 if `node` is NULL or invalid.
 */
uint64_t quorate_raft_node_id(const struct quorate_raft_node *node);

/**
 * Returns the current term: the latest that the node has seen. Returns 0 if `node` is NULL or invalid.
 */
uint64_t quorate_raft_node_term(const struct quorate_raft_node *node);

/**
 * Writes the node's status to `status`, for monitoring and tests. Its views are valid until the next call of this
 * function on `node`.
 */
enum quorate_status quorate_raft_node_status(struct quorate_raft_node *node, struct quorate_raft_status *status);

/**
 * Writes the in-memory entries from index `low` up to but excluding `high` to `entries`, in their stored form, with
 * contexts. The result is empty if `low` is compacted. It is valid until the next call of this function on `node`.
 */
enum quorate_status quorate_raft_node_entries(struct quorate_raft_node *node,
                                              uint64_t low,
                                              uint64_t high,
                                              struct quorate_raft_entries *entries);

/**
 * Writes the context of the entry at `index` to `context`, which is empty if it has none, and valid until the next call
 * on `node`. Returns QUORATE_NOTHING if the entry is beyond the end of the log, or a compaction or a snapshot has
 * replaced it.
 */
enum quorate_status quorate_raft_node_context_at(struct quorate_raft_node *node,
                                                 uint64_t index,
                                                 struct quorate_bytes *context);

/**
 * Writes the term of the entry at `index` to `term`. Returns QUORATE_NOTHING, and leaves `term` unchanged, if the
 * entry is compacted or beyond the end of the log.
 */
enum quorate_status quorate_raft_node_term_at(const struct quorate_raft_node *node, uint64_t index, uint64_t *term);

/**
 * Writes the details of the last input that the node rejected to `error`. Its `status` is QUORATE_OK if there was
 * none.
 */
enum quorate_status quorate_raft_node_error_details(const struct quorate_raft_node *node,
                                                    struct quorate_raft_error *error);

/* ---- The outputs of a Raft node. ---- */

/**
 * Returns the name of a quorate_raft_role in snake case, such as "pre_candidate", or "unlisted" for an unknown number.
 * The string is static, and never NULL.
 */
const char *quorate_raft_role_str(uint32_t role);

/* ---- A Raft node with the interface of etcd's RawNode. ---- */

/**
 * Creates a node and writes it to `node`. The other arguments and the errors are those of
 * quorate_raft_node_without_group_id. Free it with quorate_raft_ready_node_free.
 *
 * With `async_storage`, writes and entries to apply are messages to QUORATE_RAFT_APPEND_THREAD and
 * QUORATE_RAFT_APPLY_THREAD. When such a message has been processed, step or send its `responses`. Otherwise,
 * quorate_raft_ready_node_advance reports their completion.
 */
enum quorate_status quorate_raft_ready_node_new(const struct quorate_raft_config *config,
                                                const struct quorate_raft_stored *stored,
                                                bool async_storage,
                                                struct quorate_raft_ready_node **node,
                                                char *error,
                                                size_t cap);

/**
 * Appends the node's complete state to `buffer`, including work that has not been taken yet.
 * quorate_raft_ready_node_from_state restores it, in any language, on any platform and in later releases.
 *
 * Use it to move, inspect or branch a running node. After a crash, restart from a quorate_raft_stored instead: only
 * that is sure to hold the votes and acknowledgements that were sent.
 */
enum quorate_status quorate_raft_ready_node_state(const struct quorate_raft_ready_node *node,
                                                  struct quorate_buffer *buffer);

/**
 * Restores a node from the `len` bytes at `data`, which quorate_raft_ready_node_state wrote, and writes it to `node`.
 * Free it with quorate_raft_ready_node_free.
 *
 * Returns QUORATE_ERR_INVALID_STATE if the bytes are not a valid state. Unless `error` is NULL, the reason is then
 * written to its `cap` bytes, NUL-terminated. Arbitrary bytes are safe to pass, but forged bytes with a valid checksum
 * control the node's state.
 */
enum quorate_status quorate_raft_ready_node_from_state(const uint8_t *data,
                                                       size_t len,
                                                       struct quorate_raft_ready_node **node,
                                                       char *error,
                                                       size_t cap);

/**
 * Returns whether `quorate_raft_ready_node_ready` has work to return. Returns false if `node` is NULL or invalid.
 */
bool quorate_raft_ready_node_has_ready(const struct quorate_raft_ready_node *node);

/**
 * Takes all pending work as one batch and writes it to `ready`, which invalidates the views of the previous batch.
 * Returns QUORATE_NOTHING, and leaves `ready` unchanged, if there is no work.
 */
enum quorate_status quorate_raft_ready_node_ready(struct quorate_raft_ready_node *node,
                                                  struct quorate_raft_ready *ready);

/**
 * Like quorate_raft_ready_node_ready, but keeps the contexts of the entries to apply. Split each such entry with
 * quorate_raft_decode_entry_context.
 */
enum quorate_status quorate_raft_ready_node_ready_with_contexts(struct quorate_raft_ready_node *node,
                                                                struct quorate_raft_ready *ready);

/**
 * Call this when the last `quorate_raft_ready` has been written, sent and applied. Not used with asynchronous
 * storage.
 */
enum quorate_status quorate_raft_ready_node_advance(struct quorate_raft_ready_node *node);

/**
 * Advances the node's logical clock by one tick.
 */
enum quorate_status quorate_raft_ready_node_tick(struct quorate_raft_ready_node *node);

/**
 * Processes a message from another member, or a response from the append or apply thread.
 *
 * Returns the errors of quorate_raft_node_step, and for the apply thread's response those of
 * quorate_raft_ready_node_advance.
 */
enum quorate_status quorate_raft_ready_node_step(struct quorate_raft_ready_node *node,
                                                 const struct quorate_raft_message *message);

/**
 * Starts an election now.
 */
enum quorate_status quorate_raft_ready_node_campaign(struct quorate_raft_ready_node *node);

/**
 * Proposes the `len` bytes at `data` as a command.
 *
 * Returns QUORATE_ERR_PROPOSAL_DROPPED if the proposal was dropped; quorate_raft_ready_node_error_details has the
 * reason.
 */
enum quorate_status quorate_raft_ready_node_propose(struct quorate_raft_ready_node *node,
                                                    const uint8_t *data,
                                                    size_t len);

/**
 * Proposes entries that are already encoded: commands or membership changes of either version, with or without a
 * context. As in etcd, a membership change that cannot be made now is replaced by an empty entry, without an error.
 *
 * The terms and indexes of the `count` entries are ignored. Returns QUORATE_ERR_PROPOSAL_DROPPED if they were
 * dropped.
 */
enum quorate_status quorate_raft_ready_node_propose_entries(struct quorate_raft_ready_node *node,
                                                            const struct quorate_raft_entry *entries,
                                                            size_t count);

/**
 * Proposes a membership change. An empty change leaves a joint configuration.
 *
 * Returns the errors of quorate_raft_node_propose_conf_change, such as QUORATE_ERR_PROPOSAL_DROPPED.
 */
enum quorate_status quorate_raft_ready_node_propose_conf_change(struct quorate_raft_ready_node *node,
                                                                const struct quorate_raft_conf_change *change);

/**
 * Applies a membership change from a batch's `committed_entries`. Unless `members` is NULL, it receives the new
 * membership, whose views are valid until the node applies another change.
 *
 * Returns a membership error, such as QUORATE_ERR_NOT_JOINT, if the change cannot be applied.
 */
enum quorate_status quorate_raft_ready_node_apply_conf_change(struct quorate_raft_ready_node *node,
                                                              const struct quorate_raft_conf_change *change,
                                                              struct quorate_raft_conf_state *members);

/**
 * Starts a leadership transfer to `to`.
 */
enum quorate_status quorate_raft_ready_node_transfer_leader(struct quorate_raft_ready_node *node, uint64_t to);

/**
 * Makes a follower forget its leader, so that it may vote for another candidate immediately.
 */
enum quorate_status quorate_raft_ready_node_forget_leader(struct quorate_raft_ready_node *node);

/**
 * Call this when the last message to `peer` could not be delivered.
 */
enum quorate_status quorate_raft_ready_node_report_unreachable(struct quorate_raft_ready_node *node, uint64_t peer);

/**
 * Call this when sending a snapshot to `peer` has succeeded or failed.
 */
enum quorate_status quorate_raft_ready_node_report_snapshot(struct quorate_raft_ready_node *node,
                                                            uint64_t peer,
                                                            bool ok);

/**
 * Requests the index for a linearizable read. The result arrives in `quorate_raft_ready.read_states`. `context` must
 * be unique among all reads of this node: see `quorate_raft_node_read_index`.
 *
 * `context` has `len` bytes. Returns QUORATE_ERR_READ_DROPPED if no leader is known.
 */
enum quorate_status quorate_raft_ready_node_read_index(struct quorate_raft_ready_node *node,
                                                       const uint8_t *context,
                                                       size_t len);

/**
 * Call this when the application has taken a snapshot. The node sends it to members that are too far behind.
 *
 * Returns QUORATE_ERR_USELESS_SNAPSHOT if the snapshot is older than the previous one, covers unapplied entries, or
 * has the wrong term or membership for its index.
 */
enum quorate_status quorate_raft_ready_node_snapshot_taken(struct quorate_raft_ready_node *node,
                                                           const struct quorate_raft_snapshot *snapshot);

/**
 * Drops the entries up to and including `index` from the in-memory log. They must be applied and durable.
 *
 * Returns QUORATE_ERR_NOT_COMPACTABLE if they are not, or if `index` is below the last compacted one.
 */
enum quorate_status quorate_raft_ready_node_compact(struct quorate_raft_ready_node *node, uint64_t index);

/**
 * Overrides the randomized election timeout, in ticks, until the node next draws one.
 */
enum quorate_status quorate_raft_ready_node_set_election_timeout(struct quorate_raft_ready_node *node,
                                                                 uint64_t ticks);

/**
 * Writes the node's status to `status`, for monitoring and tests. Its views are valid until the next call of this
 * function on `node`.
 */
enum quorate_status quorate_raft_ready_node_status(struct quorate_raft_ready_node *node,
                                                   struct quorate_raft_status *status);

/**
 * Takes the trace events since the last call and writes them to `traces`. There are none unless `trace` is on in
 * quorate_raft_config. They are valid until the next call of this function on `node`.
 */
enum quorate_status quorate_raft_ready_node_traces(struct quorate_raft_ready_node *node,
                                                   struct quorate_raft_traces *traces);

/**
 * Writes the details of the last input that the node rejected to `error`. Its `status` is QUORATE_OK if there was
 * none.
 */
enum quorate_status quorate_raft_ready_node_error_details(const struct quorate_raft_ready_node *node,
                                                          struct quorate_raft_error *error);

/* ---- The Raft wire format. ---- */

/**
 * Returns a new decoder. Free it with quorate_raft_decoder_free.
 */
struct quorate_raft_decoder *quorate_raft_decoder_new(void);

/**
 * Decodes the `len` bytes at `data` into `message`. `dialect` is the sender's quorate_raft_dialect. The views are
 * valid until the next call of this function on `decoder`.
 *
 * Returns QUORATE_ERR_INVALID_WIRE for malformed bytes, and QUORATE_ERR_INVALID_ARGUMENT for an unknown dialect.
 */
enum quorate_status quorate_raft_decode_message(struct quorate_raft_decoder *decoder,
                                                const uint8_t *data,
                                                size_t len,
                                                uint32_t dialect,
                                                struct quorate_raft_message *message);

/**
 * Decodes the `len` bytes at `data`, as written by quorate_raft_encode_entry, into `entry`. Its data is valid until
 * this function or quorate_raft_decode_entry_as is next called on `decoder`.
 *
 * Returns QUORATE_ERR_INVALID_WIRE for malformed bytes.
 */
enum quorate_status quorate_raft_decode_entry(struct quorate_raft_decoder *decoder,
                                              const uint8_t *data,
                                              size_t len,
                                              struct quorate_raft_entry *entry);

/**
 * Like quorate_raft_decode_entry, for an entry that was stored in the given quorate_raft_dialect. A call of either
 * function invalidates the entry that the other returned.
 */
enum quorate_status quorate_raft_decode_entry_as(struct quorate_raft_decoder *decoder,
                                                 const uint8_t *data,
                                                 size_t len,
                                                 uint32_t dialect,
                                                 struct quorate_raft_entry *entry);

/**
 * Splits `entry` into `content`, which has its real kind and payload, and the `context` that its proposer attached
 * with quorate_raft_entry_with_context. Both are valid until the next call of this function on `decoder`.
 *
 * Returns QUORATE_NOTHING, and leaves both unchanged, if the entry has no context.
 */
enum quorate_status quorate_raft_decode_entry_context(struct quorate_raft_decoder *decoder,
                                                      const struct quorate_raft_entry *entry,
                                                      struct quorate_raft_entry *content,
                                                      struct quorate_bytes *context);

/**
 * Decodes the `len` bytes at `data` into the hard state `state`. Returns QUORATE_ERR_INVALID_WIRE for malformed bytes.
 */
enum quorate_status quorate_raft_decode_hard_state(struct quorate_raft_decoder *decoder,
                                                   const uint8_t *data,
                                                   size_t len,
                                                   struct quorate_raft_hard_state *state);

/**
 * Decodes the `len` bytes at `data` into `snapshot`. Its views are valid until the next call of this function on
 * `decoder`. Returns QUORATE_ERR_INVALID_WIRE for malformed bytes.
 */
enum quorate_status quorate_raft_decode_snapshot(struct quorate_raft_decoder *decoder,
                                                 const uint8_t *data,
                                                 size_t len,
                                                 struct quorate_raft_snapshot *snapshot);

/**
 * Decodes the `len` bytes at `data`, as written by quorate_raft_encode_conf_change, into `change`. Empty input is the
 * change that leaves a joint configuration. The views are valid until the next call of this function on `decoder`.
 *
 * Returns QUORATE_ERR_INVALID_WIRE for malformed bytes.
 */
enum quorate_status quorate_raft_decode_conf_change(struct quorate_raft_decoder *decoder,
                                                    const uint8_t *data,
                                                    size_t len,
                                                    struct quorate_raft_conf_change *change);

/**
 * Decodes the membership change in `entry`, of either format, into `change`. Its views are valid until the next call
 * of this function on `decoder`.
 *
 * Returns QUORATE_NOTHING, and leaves `change` unchanged, if the entry is a command. Returns QUORATE_ERR_INVALID_WIRE
 * for a malformed change.
 */
enum quorate_status quorate_raft_decode_entry_conf_change(struct quorate_raft_decoder *decoder,
                                                          const struct quorate_raft_entry *entry,
                                                          struct quorate_raft_conf_change *change);

/**
 * Writes the details of the decoder's last error to `error`. Its `status` is QUORATE_OK if there was none.
 */
enum quorate_status quorate_raft_decoder_error_details(const struct quorate_raft_decoder *decoder,
                                                       struct quorate_raft_error *error);

/**
 * Writes the message of the decoder's last error, such as "at byte 3: expected a known message type", to `buf`: at
 * most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `decoder` is NULL or invalid.
 */
size_t quorate_raft_decoder_error(const struct quorate_raft_decoder *decoder,
                                  char *buf,
                                  size_t cap);

/**
 * Encodes `message` in the given quorate_raft_dialect, and appends it to `buffer`. Only `responses` is omitted,
 * which is local to a process.
 *
 * Returns QUORATE_ERR_INVALID_ARGUMENT for an unknown dialect, message kind or entry kind.
 */
enum quorate_status quorate_raft_encode_message(const struct quorate_raft_message *message,
                                                uint32_t dialect,
                                                struct quorate_buffer *buffer);

/**
 * Encodes `entry` for storage, in etcd's dialect, and appends it to `buffer`.
 */
enum quorate_status quorate_raft_encode_entry(const struct quorate_raft_entry *entry, struct quorate_buffer *buffer);

/**
 * Encodes `entry` for storage, in the given quorate_raft_dialect, and appends it to `buffer`.
 */
enum quorate_status quorate_raft_encode_entry_as(const struct quorate_raft_entry *entry,
                                                 uint32_t dialect,
                                                 struct quorate_buffer *buffer);

/**
 * Writes a copy of `entry` to `with_context`, with its context replaced by the `len` bytes at `context`. An empty
 * context removes it. `with_context` may be `entry` itself. The copy's data is appended to `buffer`, and is valid
 * until `buffer` next changes.
 *
 * Contexts are a raft-rs extension: opaque bytes that are delivered with each applied entry. etcd members ignore them.
 * An entry with a context packs both context and payload into `data`, and its `kind` is only a marker, so split it
 * with quorate_raft_decode_entry_context. Stored and sent entries therefore keep their contexts. Entries to apply have
 * theirs in quorate_raft_node_context_at.
 */
enum quorate_status quorate_raft_entry_with_context(const struct quorate_raft_entry *entry,
                                                    const uint8_t *context,
                                                    size_t len,
                                                    struct quorate_buffer *buffer,
                                                    struct quorate_raft_entry *with_context);

/**
 * Encodes a hard state for storage, and appends it to `buffer`.
 */
enum quorate_status quorate_raft_encode_hard_state(const struct quorate_raft_hard_state *state,
                                                   struct quorate_buffer *buffer);

/**
 * Encodes `snapshot` for storage, and appends it to `buffer`.
 */
enum quorate_status quorate_raft_encode_snapshot(const struct quorate_raft_snapshot *snapshot,
                                                 struct quorate_buffer *buffer);

/**
 * Encodes a membership change as the data of an entry, and appends it to `buffer`. The change that leaves a joint
 * configuration encodes to no bytes.
 */
enum quorate_status quorate_raft_encode_conf_change(const struct quorate_raft_conf_change *change,
                                                    struct quorate_buffer *buffer);

/* ---- Lifecycle functions of quorate_raft_members. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_raft_members_free(struct quorate_raft_members *handle);

/* ---- Lifecycle functions of quorate_raft_node. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_raft_node_free(struct quorate_raft_node *handle);

/**
 * Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL or invalid.
 * Free the copy with quorate_raft_node_free.
 */
struct quorate_raft_node *quorate_raft_node_clone(const struct quorate_raft_node *handle);

/**
 * Returns a hash of the state of `handle`, which is the same on every platform and in every language.
 * Returns 0 if `handle` is NULL or invalid.
 */
uint64_t quorate_raft_node_state_hash(const struct quorate_raft_node *handle);

/**
 * Returns the status of the last input that `handle` rejected, or QUORATE_OK if there was none.
 * Misuse, such as a NULL argument, is not recorded.
 */
enum quorate_status quorate_raft_node_error_code(const struct quorate_raft_node *handle);

/**
 * Writes the message of the last input that `handle` rejected to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `handle` is NULL or invalid.
 */
size_t quorate_raft_node_error(const struct quorate_raft_node *handle, char *buf, size_t cap);

/* ---- Lifecycle functions of quorate_raft_ready_node. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_raft_ready_node_free(struct quorate_raft_ready_node *handle);

/**
 * Returns an independent copy of `handle` in the same state, or NULL if `handle` is NULL or invalid.
 * Free the copy with quorate_raft_ready_node_free.
 */
struct quorate_raft_ready_node *quorate_raft_ready_node_clone(const struct quorate_raft_ready_node *handle);

/**
 * Returns a hash of the state of `handle`, which is the same on every platform and in every language.
 * Returns 0 if `handle` is NULL or invalid.
 */
uint64_t quorate_raft_ready_node_state_hash(const struct quorate_raft_ready_node *handle);

/**
 * Writes the message of the last input that `handle` rejected to `buf`: at most `cap` bytes, NUL-terminated.
 *
 * Returns the length of the whole message without the NUL, as snprintf does. Returns 0 and writes nothing if there was
 * no error, or if `handle` is NULL or invalid.
 */
size_t quorate_raft_ready_node_error(const struct quorate_raft_ready_node *handle, char *buf, size_t cap);

/* ---- Lifecycle functions of quorate_raft_decoder. ---- */

/**
 * Frees `handle`, which invalidates every view that it returned. NULL is ignored.
 */
void quorate_raft_decoder_free(struct quorate_raft_decoder *handle);

#ifdef __cplusplus
}
#endif

#endif /* QUORATE_RAFT_H */
