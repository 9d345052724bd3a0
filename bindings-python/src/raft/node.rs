//! `quorate.raft.Node`.

use std::sync::Arc;

use pyo3::prelude::*;
use quorate::raft;

use super::config::{Config, Stored};
use super::members::ById;
use super::message::{ConfChange, ConfState, Entries, Entry, EntryId, HardState, Message, Messages, Snapshot, entries};
use super::output::{Output, Proposed, Role, Status};
use super::shared::node_methods;
use crate::data::{Data, Keys};
use crate::error;
use crate::lock::Lock;

/// A member of a Raft group. The documentation of `quorate.raft` explains how to drive it.
///
/// - `config`: the node's settings.
/// - `stored`: the state to start from: `Stored.group` for the initial members of a new group, an empty `Stored` for a
///   node that joins later, and the persisted state for one that restarts.
/// - `group_id`: an ID from 1 to 9,000,000. Pass the same one to every member at every start. Stored state and
///   messages of other groups are then rejected. `None` is for a group that was started without an ID.
///
/// Raises `ConfigError`, `StoredError` or `MembershipError`. Once an input has contradicted the committed log, every
/// input method raises `Corrupt`.
///
/// >>> from quorate.raft import Config, Node, Stored
/// >>> node = Node(Config(id=1, seed=42), Stored.group([1, 2, 3]), group_id=7)
/// >>> for _ in range(node.status().election_timeout):
/// ...     node.tick()
/// >>> for output in node.drain():
/// ...     print(type(output).__name__)
/// RoleChanged
/// Send
/// Send
/// Persist
/// >>> node.status().votes                                # its own vote counts once it is durable
/// {}
/// >>> node.persisted(1)
/// >>> node.status().votes
/// {1: True}
#[pyclass(frozen, module = "quorate.raft")]
pub(crate) struct Node(Lock<raft::Node>);

#[pymethods]
impl Node {
    #[new]
    #[pyo3(signature = (config, stored, *, group_id))]
    fn new(config: Config, stored: Stored, group_id: Option<u64>) -> PyResult<Self> {
        let node = match group_id {
            Some(group_id) => raft::Node::with_group_id(config.0, stored.0, group_id),
            None => raft::Node::without_group_id(config.0, stored.0),
        };
        Ok(Self(Lock::new(node.map_err(error::raft)?)))
    }

    /// Returns the next output, or `None` if there is none.
    fn poll(&self, py: Python<'_>) -> PyResult<Option<Output>> {
        Ok(self.0.lock(py)?.poll_with_contexts().map(Output))
    }

    /// Returns all pending outputs in order, like calling `poll` until it returns `None`.
    fn drain(&self, py: Python<'_>) -> PyResult<Vec<Output>> {
        let mut node = self.0.lock(py)?;
        Ok(std::iter::from_fn(|| node.poll_with_contexts()).map(Output).collect())
    }

    /// Processes several messages from other members, like `step`.
    ///
    /// An error does not stop the remaining messages. The first one is raised at the end.
    fn step_many(&self, py: Python<'_>, messages: Messages) -> PyResult<()> {
        self.0.lock(py)?.step_many(messages.0).map_err(error::raft)
    }

    /// Call this when the `Persist` with this ticket, and every earlier one, is durable.
    ///
    /// Raises `UnknownTicket` if the ticket is unknown or already persisted.
    fn persisted(&self, py: Python<'_>, ticket: u64) -> PyResult<()> {
        self.0.lock(py)?.persisted(ticket).map_err(error::raft)
    }

    /// Call this when the state machine has applied all entries up to and including `index`.
    ///
    /// Raises `NotApplying` if `index` is outside the range of entries being applied.
    fn applied(&self, py: Python<'_>, index: u64) -> PyResult<()> {
        self.0.lock(py)?.applied(index).map_err(error::raft)
    }

    /// Proposes a command. Returns its log position on a leader, or `Forwarded` on a follower.
    ///
    /// The command is committed only once it appears in an `Apply`. Raises `ProposalDropped`, for example without a
    /// leader.
    fn propose(&self, py: Python<'_>, data: Data<'_>) -> PyResult<Proposed> {
        let data = data.as_slice();
        let proposed = self.0.lock(py)?.propose(data);
        proposed.map(Proposed).map_err(error::raft)
    }

    /// Proposes several commands as consecutive entries, either all or none. The result refers to the last entry.
    ///
    /// Raises `ProposalDropped`, for example without a leader.
    fn propose_batch(&self, py: Python<'_>, commands: Keys<'_>) -> PyResult<Proposed> {
        let mut batch: Vec<Arc<[u8]>> = Vec::new();
        for command in commands.to_tuple()?.iter() {
            batch.push(command.extract::<Data<'_>>()?.as_slice().into());
        }
        let proposed = self.0.lock(py)?.propose_batch(batch);
        proposed.map(Proposed).map_err(error::raft)
    }

    /// Proposes consecutive entries, either all or none: commands and encoded membership changes, with or without a
    /// context.
    ///
    /// Their terms and indexes are ignored. The result refers to the last entry. Raises the exceptions of
    /// `propose_conf_change`, or `InvalidMessage` for a membership change that cannot be decoded.
    ///
    /// >>> from quorate.raft import Config, Entry, Node, Stored
    /// >>> node = Node(Config(id=1, seed=42), Stored.group([1]), group_id=7)
    /// >>> node.campaign()
    /// >>> node.persisted(node.drain()[-1].ticket)
    /// >>> node.propose_entries([Entry(0, 0, data=b"x = 1", context=b"urgent")])
    /// Proposed(index=3, term=7000000002)
    fn propose_entries(&self, py: Python<'_>, entries: Entries) -> PyResult<Proposed> {
        let proposed = self.0.lock(py)?.propose_entries(entries.0);
        proposed.map(Proposed).map_err(error::raft)
    }

    /// Proposes a membership change. An empty change leaves a joint configuration.
    ///
    /// A forwarded change has succeeded only once it appears in an `Apply`. Raises `ProposalDropped`, also on a leader
    /// that cannot make the change now, or `MembershipError` for an invalid change.
    fn propose_conf_change(&self, py: Python<'_>, change: ConfChange) -> PyResult<Proposed> {
        let proposed = self.0.lock(py)?.propose_conf_change(&change.0);
        proposed.map(Proposed).map_err(error::raft)
    }

    /// Starts a linearizable read. It ends with exactly one `ReadReady` or `ReadLost` output that carries `context`.
    ///
    /// `context` must be unique among all reads of this node, including those before a restart. Otherwise the response
    /// to an earlier read could be mistaken for the response to a later one. A random prefix per start, followed by a
    /// counter, is enough. Raises `ReadDropped` if the read cannot be started.
    fn read_index(&self, py: Python<'_>, context: Data<'_>) -> PyResult<()> {
        let context = context.as_slice();
        self.0.lock(py)?.read_index(context).map_err(error::raft)
    }

    /// Passes the entries that a `Fetch` output requested for the node `to`.
    ///
    /// Pass the entry at `Fetch.previous` first, then as many of the following ones as are available, or an empty list
    /// if they no longer exist. Raises `InvalidMessage` if they are not consecutive.
    fn entries_fetched(&self, py: Python<'_>, to: u64, entries: Entries) -> PyResult<()> {
        self.0.lock(py)?.entries_fetched(to, entries.0).map_err(error::raft)
    }

    /// Requests a snapshot from the leader, for when this node's own state is unusable. A raft-rs extension.
    ///
    /// The request lasts until the snapshot arrives or the node restarts, and is repeated to each later leader. Until
    /// then the node refuses entries once it has one of the leader's term. It may still apply entries and win an
    /// election, so serve nothing from its state, and transfer leadership away if it leads.
    ///
    /// An etcd leader never answers. If a leader still sends entries after 20 election timeouts, `step` raises
    /// `SnapshotOverdue`.
    ///
    /// Raises `ProposalDropped` on the leader, while no leader is known, or while a snapshot is being installed.
    fn request_snapshot(&self, py: Python<'_>) -> PyResult<()> {
        self.0.lock(py)?.request_snapshot().map_err(error::raft)
    }

    /// Assigns members to commit groups for `Config.group_commit`.
    ///
    /// `groups` maps node IDs to groups; group 0 means none. IDs that are not members are ignored.
    fn assign_commit_groups(&self, py: Python<'_>, groups: ById<u64>) -> PyResult<()> {
        self.0.lock(py)?.assign_commit_groups(&groups.0);
        Ok(())
    }

    /// The node ID.
    #[getter]
    fn id(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.id())
    }

    /// The node's current role, such as follower or leader.
    #[getter]
    fn role(&self, py: Python<'_>) -> PyResult<Role> {
        Ok(Role(self.0.lock(py)?.soft_state().role))
    }

    /// The ID of the leader that this node knows of, or `NONE`.
    #[getter]
    fn lead(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.soft_state().lead)
    }

    /// The current term: the latest that the node has seen.
    #[getter]
    fn term(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.term())
    }

    /// The current term, vote and commit index, which may not be durable yet.
    #[getter]
    fn hard_state(&self, py: Python<'_>) -> PyResult<HardState> {
        Ok(HardState(self.0.lock(py)?.hard_state()))
    }

    /// The current membership: voters and learners.
    #[getter]
    fn conf_state(&self, py: Python<'_>) -> PyResult<ConfState> {
        Ok(ConfState(self.0.lock(py)?.membership().conf_state()))
    }

    /// The term and index of the last log entry.
    #[getter]
    fn last(&self, py: Python<'_>) -> PyResult<EntryId> {
        Ok(EntryId(self.0.lock(py)?.last()))
    }

    /// Returns the in-memory log entries from `low` up to but excluding `high`. The list is empty if `low` is
    /// compacted.
    fn entries(&self, py: Python<'_>, low: u64, high: u64) -> PyResult<Vec<Entry>> {
        Ok(entries(&self.0.lock(py)?.entries(low, high)))
    }

    /// Returns the term of the entry at `index`, or `None` if it is compacted or beyond the end of the log.
    fn term_at(&self, py: Python<'_>, index: u64) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.term_at(index))
    }
}

node_methods!(Node);
