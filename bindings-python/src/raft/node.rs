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

/// A member of a Raft group. See the module for how to drive it.
///
/// - `config`: its settings.
/// - `stored`: what it finds. `Stored.group` for the first members of a new group, and what was persisted for one that starts
///   again; see `Stored` for one that is added later.
/// - `group_id`: from 1 to 9,000,000, the same for every member at every start. The disks and messages of other groups are refused.
///
/// Raises `ConfigError`, `StoredError` or `MembershipError`. Every method that tells it something raises `Corrupt` once something
/// came in that contradicts what is committed.
///
/// >>> from quorate.raft import Config, Node, Stored
/// >>> node = Node(Config(id=1, seed=42), Stored.group([1, 2, 3]))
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
    #[pyo3(signature = (config, stored, *, group_id=None))]
    fn new(config: Config, stored: Stored, group_id: Option<u64>) -> PyResult<Self> {
        let node = match group_id {
            Some(group_id) => raft::Node::with_group_id(config.0, stored.0, group_id),
            None => raft::Node::new(config.0, stored.0),
        };
        Ok(Self(Lock::new(node.map_err(error::raft)?)))
    }

    /// The next thing to do, or `None` when there is nothing.
    fn poll(&self, py: Python<'_>) -> PyResult<Option<Output>> {
        Ok(self.0.lock(py)?.poll_with_contexts().map(Output))
    }

    /// All that there is to do, in order: one call for a loop of them.
    fn drain(&self, py: Python<'_>) -> PyResult<Vec<Output>> {
        let mut node = self.0.lock(py)?;
        Ok(std::iter::from_fn(|| node.poll_with_contexts()).map(Output).collect())
    }

    /// Messages came from other members. All are taken in, whatever is wrong with some; then the first error is raised, as by
    /// `step`.
    fn step_many(&self, py: Python<'_>, messages: Messages) -> PyResult<()> {
        self.0.lock(py)?.step_many(messages.0).map_err(error::raft)
    }

    /// What the ticket stands for is durable, and so is everything before it. Raises `UnknownTicket`.
    fn persisted(&self, py: Python<'_>, ticket: u64) -> PyResult<()> {
        self.0.lock(py)?.persisted(ticket).map_err(error::raft)
    }

    /// The state machine has applied everything up to `index`. Raises `NotApplying` or `ConfChangeSkipped`.
    fn applied(&self, py: Python<'_>, index: u64) -> PyResult<()> {
        self.0.lock(py)?.applied(index).map_err(error::raft)
    }

    /// Proposes a command. Raises `ProposalDropped`.
    fn propose(&self, py: Python<'_>, data: Data<'_>) -> PyResult<Proposed> {
        let data = data.as_slice();
        let proposed = self.0.lock(py)?.propose(data);
        proposed.map(Proposed).map_err(error::raft)
    }

    /// Proposes commands that follow one another: all of them or none. The answer names the last. Raises `ProposalDropped`.
    fn propose_batch(&self, py: Python<'_>, commands: Keys<'_>) -> PyResult<Proposed> {
        let mut batch: Vec<Arc<[u8]>> = Vec::new();
        for command in commands.to_tuple()?.iter() {
            batch.push(command.extract::<Data<'_>>()?.as_slice().into());
        }
        let proposed = self.0.lock(py)?.propose_batch(batch);
        proposed.map(Proposed).map_err(error::raft)
    }

    /// Proposes entries that follow one another, all of them or none: commands and encoded changes of membership, with or
    /// without a context. Their terms and indices are of no account. The answer names the last. Raises `ProposalDropped`.
    ///
    /// >>> from quorate.raft import Config, Entry, Node, Stored
    /// >>> node = Node(Config(id=1, seed=42), Stored.group([1]))
    /// >>> node.campaign()
    /// >>> node.persisted(node.drain()[-1].ticket)
    /// >>> node.propose_entries([Entry(0, 0, data=b"x = 1", context=b"urgent")])
    /// Proposed(index=3, term=2)
    fn propose_entries(&self, py: Python<'_>, entries: Entries) -> PyResult<Proposed> {
        let proposed = self.0.lock(py)?.propose_entries(entries.0);
        proposed.map(Proposed).map_err(error::raft)
    }

    /// Proposes a change of membership. An empty one leaves a joint configuration. If it is forwarded, it has succeeded only when
    /// it is applied. Raises `ProposalDropped`, also on a leader that cannot make it now, or `MembershipError`.
    fn propose_conf_change(&self, py: Python<'_>, change: ConfChange) -> PyResult<Proposed> {
        let proposed = self.0.lock(py)?.propose_conf_change(&change.0);
        proposed.map(Proposed).map_err(error::raft)
    }

    /// Starts a linearizable read. It ends with one `ReadReady` or `ReadLost` that has `context`.
    ///
    /// No two reads of a node may have the same context, in whichever of its lives: the answer to an earlier one, perhaps from
    /// before a restart, would be taken for that to a later. A counter behind something that each start draws anew will do.
    /// Raises `ReadDropped`.
    fn read_index(&self, py: Python<'_>, context: Data<'_>) -> PyResult<()> {
        let context = context.as_slice();
        self.0.lock(py)?.read_index(context).map_err(error::raft)
    }

    /// The entries that a `Fetch` asked for: the one at `previous` first, and as many as there are behind it. None at all says
    /// that they are gone. Raises `InvalidMessage` if they do not follow one another.
    fn entries_fetched(&self, py: Python<'_>, to: u64, entries: Entries) -> PyResult<()> {
        self.0.lock(py)?.entries_fetched(to, entries.0).map_err(error::raft)
    }

    /// Asks the leader for a snapshot, because this node's own state is of no use. Of raft-rs.
    ///
    /// Raises `ProposalDropped` while no leader is known, or a snapshot is under way.
    fn request_snapshot(&self, py: Python<'_>) -> PyResult<()> {
        self.0.lock(py)?.request_snapshot().map_err(error::raft)
    }

    /// Puts members into groups, each id with its group, for `Config.group_commit`. Ids of no member are passed over.
    fn assign_commit_groups(&self, py: Python<'_>, groups: ById<u64>) -> PyResult<()> {
        self.0.lock(py)?.assign_commit_groups(&groups.0);
        Ok(())
    }

    /// What the node is called.
    #[getter]
    fn id(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.id())
    }

    /// What the node is.
    #[getter]
    fn role(&self, py: Python<'_>) -> PyResult<Role> {
        Ok(Role(self.0.lock(py)?.soft_state().role))
    }

    /// Who leads, as far as the node knows, or `NONE`.
    #[getter]
    fn lead(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.soft_state().lead)
    }

    /// The latest term that the node has seen.
    #[getter]
    fn term(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.term())
    }

    /// The term, the vote and how far the log is committed, durable or not.
    #[getter]
    fn hard_state(&self, py: Python<'_>) -> PyResult<HardState> {
        Ok(HardState(self.0.lock(py)?.hard_state()))
    }

    /// Who is a member.
    #[getter]
    fn conf_state(&self, py: Python<'_>) -> PyResult<ConfState> {
        Ok(ConfState(self.0.lock(py)?.membership().conf_state()))
    }

    /// The last entry of the log.
    #[getter]
    fn last(&self, py: Python<'_>) -> PyResult<EntryId> {
        Ok(EntryId(self.0.lock(py)?.last()))
    }

    /// The entries from `low` to before `high`, as far as the window has them.
    fn entries(&self, py: Python<'_>, low: u64, high: u64) -> PyResult<Vec<Entry>> {
        Ok(entries(&self.0.lock(py)?.entries(low, high)))
    }

    /// The term of the entry at `index`, or `None` where it is not known.
    fn term_at(&self, py: Python<'_>, index: u64) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.term_at(index))
    }
}

node_methods!(Node);
