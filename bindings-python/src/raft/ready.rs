//! `quorate.raft.ReadyNode`.

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use pyo3::types::PyBytes;
use quorate::raft;

use super::classes::{Classes, convert_to_python};
use super::config::{Config, Stored};
use super::message::{ConfChange, ConfState, Entries, HardState, Message, Snapshot, entries};
use super::output::{Role, Status, Trace};
use super::shared::node_methods;
use crate::data::Data;
use crate::error;
use crate::lock::Lock;

struct SoftState(raft::SoftState);

convert_to_python!(SoftState(raft::SoftState), "SoftState", |py, soft| {
    let class = Classes::get(py)?.soft_state.bind(py);
    class.call1((soft.lead, Role(soft.role)))
});

struct ReadState(raft::ReadState);

convert_to_python!(ReadState(raft::ReadState), "ReadState", |py, read| {
    let class = Classes::get(py)?.read_state.bind(py);
    class.call1((read.index, PyBytes::new(py, &read.context)))
});

pub(crate) struct Ready(raft::Ready);

convert_to_python!(Ready(raft::Ready), "Ready", |py, ready| {
    let read_states: Vec<_> = ready.read_states.into_iter().map(ReadState).collect();
    let messages: Vec<_> = ready.messages.into_iter().map(Message).collect();
    Classes::get(py)?.ready.bind(py).call1((
        ready.soft_state.map(SoftState),
        ready.hard_state.map(HardState),
        read_states,
        entries(&ready.entries),
        ready.snapshot.map(Snapshot),
        entries(&ready.committed_entries),
        messages,
        ready.must_sync,
    ))
});

/// A member of a Raft group with the interface of etcd's ``RawNode``: take a `Ready`, process it, then call `advance`.
///
/// `Node` is safer, because it holds back messages until the writes that they depend on are durable. Use this class to
/// port code from etcd, or to compare with it message by message.
///
/// - `config`: the node's settings.
/// - `stored`: the state to start from: `Stored.group` for a new group, or the persisted state after a restart.
/// - `async_storage`: if true, writes and entries to apply are messages to `APPEND_THREAD` and `APPLY_THREAD`. When one
///   is complete, send its `Message.responses`, or pass those for this node to `step`. By default, `advance` reports
///   completion.
///
/// Raises `ConfigError`, `StoredError` or `MembershipError`. Once an input has contradicted the committed log, every
/// input method raises `Corrupt`.
///
/// >>> from quorate.raft import Config, ReadyNode, Stored
/// >>> node = ReadyNode(Config(id=1, seed=42), Stored.group([1]))
/// >>> node.campaign()
/// >>> node.propose(b"x = 1")
/// Traceback (most recent call last):
/// quorate.raft.ProposalDropped: ...
/// >>> def work():
/// ...     while node.has_ready:
/// ...         ready = node.ready()
/// ...         # 1. Write ready.snapshot, ready.entries and ready.hard_state. 2. Send ready.messages. 3. Apply:
/// ...         for entry in ready.committed_entries:
/// ...             print(entry.index, entry.data)
/// ...         node.advance()
/// >>> work()
/// 2 b''
/// >>> node.propose(b"x = 1")
/// >>> work()
/// 3 b'x = 1'
#[pyclass(frozen, module = "quorate.raft")]
pub(crate) struct ReadyNode(Lock<raft::ReadyNode>);

#[pymethods]
impl ReadyNode {
    #[new]
    #[pyo3(signature = (config, stored, *, async_storage=false))]
    fn new(config: Config, stored: Stored, async_storage: bool) -> PyResult<Self> {
        let node = raft::ReadyNode::new(config.0, stored.0, async_storage).map_err(error::raft)?;
        Ok(Self(Lock::new(node)))
    }

    /// Whether `ready` has work to return.
    #[getter]
    fn has_ready(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.0.lock(py)?.has_ready())
    }

    /// Takes all pending work as one batch.
    fn ready(&self, py: Python<'_>) -> PyResult<Ready> {
        Ok(Ready(self.0.lock(py)?.ready_with_contexts()))
    }

    /// Call this when the last `Ready` has been written, sent and applied. Not used with asynchronous storage.
    fn advance(&self, py: Python<'_>) -> PyResult<()> {
        self.0.lock(py)?.advance().map_err(error::raft)
    }

    /// Proposes a command. Raises `ProposalDropped`, for example without a leader.
    fn propose(&self, py: Python<'_>, data: Data<'_>) -> PyResult<()> {
        let data = data.as_slice();
        self.0.lock(py)?.propose(data).map_err(error::raft)
    }

    /// Proposes entries that are already encoded: commands or membership changes of either version, with or without a
    /// context.
    ///
    /// Their terms and indexes are ignored. As in etcd, a membership change that cannot be made now is replaced by an
    /// empty entry. Raises `ProposalDropped`, for example without a leader.
    fn propose_entries(&self, py: Python<'_>, entries: Entries) -> PyResult<()> {
        self.0.lock(py)?.propose_entries(entries.0).map_err(error::raft)
    }

    /// Proposes a membership change. An empty change leaves a joint configuration.
    ///
    /// Raises `ProposalDropped`, also on a leader that cannot make the change now, or `MembershipError` for an invalid
    /// change.
    fn propose_conf_change(&self, py: Python<'_>, change: ConfChange) -> PyResult<()> {
        self.0.lock(py)?.propose_conf_change(&change.0).map_err(error::raft)
    }

    /// Requests the index for a linearizable read. The result arrives in `Ready.read_states`.
    ///
    /// `context` must be unique among all reads of this node: see `Node.read_index`. Raises `ReadDropped` if the read
    /// cannot be started.
    fn read_index(&self, py: Python<'_>, context: Data<'_>) -> PyResult<()> {
        let context = context.as_slice();
        self.0.lock(py)?.read_index(context).map_err(error::raft)
    }

    /// Takes the trace events since the last call. There are none unless `Config.trace` is set.
    fn traces(&self, py: Python<'_>) -> PyResult<Vec<Trace>> {
        Ok(self.0.lock(py)?.traces().into_iter().map(Trace).collect())
    }
}

node_methods!(ReadyNode);
