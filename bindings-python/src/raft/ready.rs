//! `quorate.raft.ReadyNode`.

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use pyo3::types::PyBytes;
use quorate::raft;

use super::classes::{Classes, comes_out};
use super::config::{Config, Stored};
use super::message::{ConfChange, ConfState, Entries, HardState, Message, Snapshot, entries};
use super::output::{Role, Status, Trace};
use super::shared::node_methods;
use crate::data::Data;
use crate::error;
use crate::lock::Lock;

struct SoftState(raft::SoftState);

comes_out!(SoftState(raft::SoftState), "SoftState", |py, soft| {
    let class = Classes::get(py)?.soft_state.bind(py);
    class.call1((soft.lead, Role(soft.role)))
});

struct ReadState(raft::ReadState);

comes_out!(ReadState(raft::ReadState), "ReadState", |py, read| {
    let class = Classes::get(py)?.read_state.bind(py);
    class.call1((read.index, PyBytes::new(py, &read.context)))
});

pub(crate) struct Ready(raft::Ready);

comes_out!(Ready(raft::Ready), "Ready", |py, ready| {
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

/// A member of a Raft group as users of etcd's ``RawNode`` drive it: take a `Ready`, do what it says, advance.
///
/// `Node` is the safer way: it holds back by itself what must not leave before a write is durable. This one is for those who port
/// code, and for comparing with etcd message by message.
///
/// - `config`, `stored`: as for a `Node`.
/// - `async_storage`: writes and applications are messages to `APPEND_THREAD` and `APPLY_THREAD`, whose `Message.responses` are
///   sent, or told to the node with `step`, when they are done. Default false: they are done when `advance` is called.
///
/// Raises `ConfigError`, `StoredError` or `MembershipError`. Every method that tells it something raises `Corrupt` once something
/// came in that contradicts what is committed.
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
/// ...         # 1. Write ready.hard_state, ready.entries and ready.snapshot. 2. Send ready.messages. 3. Apply:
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

    /// Whether `ready` would have anything in it.
    #[getter]
    fn has_ready(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.0.lock(py)?.has_ready())
    }

    /// Takes out all that there is to do.
    fn ready(&self, py: Python<'_>) -> PyResult<Ready> {
        Ok(Ready(self.0.lock(py)?.ready_with_contexts()))
    }

    /// The last `Ready` is done with: written, sent and applied. Not for asynchronous storage.
    fn advance(&self, py: Python<'_>) -> PyResult<()> {
        self.0.lock(py)?.advance().map_err(error::raft)
    }

    /// Proposes a command. Raises `ProposalDropped`.
    fn propose(&self, py: Python<'_>, data: Data<'_>) -> PyResult<()> {
        let data = data.as_slice();
        self.0.lock(py)?.propose(data).map_err(error::raft)
    }

    /// Proposes entries that are encoded already: changes of membership of either version, or commands, with or without a context.
    /// Their terms and indices are of no account. Raises `ProposalDropped`.
    fn propose_entries(&self, py: Python<'_>, entries: Entries) -> PyResult<()> {
        self.0.lock(py)?.propose_entries(entries.0).map_err(error::raft)
    }

    /// Proposes a change of membership. Raises `ProposalDropped`.
    fn propose_conf_change(&self, py: Python<'_>, change: ConfChange) -> PyResult<()> {
        self.0.lock(py)?.propose_conf_change(&change.0).map_err(error::raft)
    }

    /// Asks for an index from which a read is linearizable. The answer comes in `Ready.read_states`. No two reads of a node may
    /// have the same context: see `Node.read_index`. Raises `ReadDropped`.
    fn read_index(&self, py: Python<'_>, context: Data<'_>) -> PyResult<()> {
        let context = context.as_slice();
        self.0.lock(py)?.read_index(context).map_err(error::raft)
    }

    /// What happened since the last call, and why. Empty unless `Config.trace` is set.
    fn traces(&self, py: Python<'_>) -> PyResult<Vec<Trace>> {
        Ok(self.0.lock(py)?.traces().into_iter().map(Trace).collect())
    }
}

node_methods!(ReadyNode);
