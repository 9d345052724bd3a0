//! `quorate.cluster.node.Node`.

use pyo3::exceptions::PyNotImplementedError;
use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyList};
use pyo3::{type_hint_identifier, type_hint_subscript, type_hint_union};
use quorate::cluster::bus::NodeId;
use quorate::cluster::node::{self, ClusterState, Output, Profile, ReplicationLink};

use super::bus::{Flags, Message, Records, SlotRanges, flags, ranges, refused as bus_refused, text};
use super::map::SlotMap;
use super::records::{Slot, list};
use crate::data::{Data, convert_from_python, typed_result, word, word_out, wrong_type};
use crate::error::NodeError;
use crate::lock::Lock;
use crate::object::{Style, event};
use crate::raft::wire::Bytes;
use crate::record::make;
use crate::resp::command::{Argv, with_arguments};
use crate::resp::value::to_python;
use crate::state;

#[cold]
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
fn refused(error: node::Error) -> PyErr {
    match &error {
        node::Error::Bus(failed) => bus_refused(failed),
        _ => NodeError::new_err((error.to_string(), error.code())),
    }
}

pub(crate) struct Config(node::Config);

convert_from_python!(Config, "quorate._records.cluster_node", "Config", |object| {
    let profiles = [("redis", Profile::Redis), ("valkey", Profile::Valkey)];
    let id: String = object.getattr("id")?.extract()?;
    // An invalid ID becomes the null ID, which the core rejects when it validates the settings.
    let id = NodeId::parse(&id).unwrap_or(NodeId::NULL);
    let port: u16 = object.getattr("port")?.extract()?;
    let seed: u64 = object.getattr("seed")?.extract()?;
    let mut config = node::Config::new(id, port, seed);
    if let Some(bus_port) = object.getattr("bus_port")?.extract()? {
        config.bus_port = bus_port;
    }
    config.profile = word(&object.getattr("profile")?, "Profile", &profiles)?;
    macro_rules! set {
        ($($field:ident),+ $(,)?) => { $(config.$field = object.getattr(stringify!($field))?.extract()?;)+ };
    }
    set!(
        announce_ip,
        other_port,
        hostname,
        node_timeout,
        replica_validity_factor,
        repl_ping_period_s,
        migration_barrier,
        allow_replica_migration,
        replica_no_failover,
        require_full_coverage,
        max_nodes,
        max_message,
        trace,
    );
    config
});

/// A `Linked` or an `Unlinked`.
pub(crate) struct Link(ReplicationLink);

impl FromPyObject<'_, '_> for Link {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_union!(
        type_hint_identifier!("quorate._records.cluster_node", "Linked"),
        type_hint_identifier!("quorate._records.cluster_node", "Unlinked")
    );

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        let module = object.py().import("quorate._records.cluster_node")?;
        let is = |class: &str| object.is_instance(&module.getattr(class)?);
        if is("Linked")? {
            let last_heard = object.getattr("last_heard")?.extract()?;
            return Ok(Self(ReplicationLink::Connected { last_heard }));
        }
        if is("Unlinked")? {
            let since = object.getattr("since")?.extract()?;
            return Ok(Self(ReplicationLink::Down { since }));
        }
        Err(wrong_type(&object, "Linked or Unlinked"))
    }
}

/// A Redis Cluster node's side of the cluster bus, without IO. It starts as a master with no slots and no known peers.
///
/// The documentation of `quorate.cluster.node` explains how to drive it. All times, such as `now`, are in milliseconds.
/// Raises `NodeError` (code ``invalid_config``) if a setting is out of range.
#[pyclass(frozen, name = "BusNode", module = "quorate.cluster.node")]
pub(crate) struct Node(Lock<node::Node>);

#[pymethods]
impl Node {
    #[new]
    fn new(config: Config, now: u64) -> PyResult<Self> {
        let node = node::Node::new(config.0, now).map_err(refused)?;
        Ok(Self(Lock::new(node)))
    }

    /// Restores a node from its ``nodes.conf``, the text of the last `Persist`. The node ID in it overrides that of
    /// `config`.
    ///
    /// Raises `NodeError` (code ``invalid_config`` or ``invalid_line``).
    #[staticmethod]
    fn restore(config: Config, text: &str, now: u64) -> PyResult<Self> {
        let node = node::Node::restore(config.0, text, now).map_err(refused)?;
        Ok(Self(Lock::new(node)))
    }

    /// Returns the next output, or `None` if there is none or a `Persist` must be acknowledged first.
    fn poll<'py>(&self, py: Python<'py>) -> PyResult<Option<OutputOut<'py>>> {
        let output = self.0.lock(py)?.poll();
        Ok(output
            .map(|output| convert_output(py, output))
            .transpose()?
            .map(OutputOut))
    }

    /// Returns all available outputs in order, like calling `poll` until it returns `None`.
    ///
    /// Outputs after a `Persist` that must be durable are held back until you call `persisted`, so drain again until
    /// the list is empty.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<Outputs<'py>> {
        let mut node = self.0.lock(py)?;
        let outputs = std::iter::from_fn(|| node.poll());
        list(py, outputs.map(|output| convert_output(py, output))).map(Outputs)
    }

    /// Runs the periodic work at the time `now`, in milliseconds. Call this every 100 ms.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.tick(now);
        Ok(())
    }

    /// Registers an inbound bus connection from `peer_ip` to the local address `own_ip`. Returns its link ID.
    fn accept(&self, py: Python<'_>, peer_ip: &str, own_ip: &str, now: u64) -> PyResult<u64> {
        Ok(self.0.lock(py)?.accept(peer_ip, own_ip, now))
    }

    /// Sets ``cluster-announce-human-nodename``: the name that other nodes use for this one in their logs and files.
    ///
    /// Raises `NodeError` if it exceeds 255 bytes, or has characters other than letters, digits and ``-._:/``.
    fn set_human_name(&self, py: Python<'_>, name: &str, now: u64) -> PyResult<()> {
        self.0.lock(py)?.set_human_name(name, now).map_err(refused)
    }

    /// Call this when the connection that a `Connect` requested is established.
    ///
    /// Raises `NodeError` (code ``unknown_link``) if it was closed in the meantime.
    fn connected(&self, py: Python<'_>, link: u64, now: u64) -> PyResult<()> {
        self.0.lock(py)?.connected(link, now).map_err(refused)
    }

    /// Call this when a connection closes, or could not be established.
    ///
    /// Raises `NodeError` (code ``unknown_link``) if it was closed in the meantime.
    fn disconnected(&self, py: Python<'_>, link: u64, now: u64) -> PyResult<()> {
        self.0.lock(py)?.disconnected(link, now).map_err(refused)
    }

    /// Processes bytes received on a bus connection. They may arrive in chunks of any size.
    ///
    /// Raises `NodeError` (code ``unknown_link``) if the connection is not open. Raises `BusError` for the first
    /// message that cannot be decoded; the readable ones are still processed.
    fn received(&self, py: Python<'_>, link: u64, data: Bytes<'_>, now: u64) -> PyResult<()> {
        let mut node = self.0.lock(py)?;
        node.received(link, data.0.as_slice(), now).map_err(refused)
    }

    /// Processes a decoded message received on a connection. An alternative to `received`.
    ///
    /// Raises `NodeError` (code ``unknown_link``) if the connection is not open.
    fn message(&self, py: Python<'_>, link: u64, message: &Bound<'_, Message>, now: u64) -> PyResult<()> {
        let mut node = self.0.lock(py)?;
        node.message(link, &message.get().0, now).map_err(refused)
    }

    /// Executes a client's ``CLUSTER`` command, and returns the reply. `argv` includes the command name.
    ///
    /// The reply has the types of `quorate.resp.Decoder`, so an error is a returned `ReplyError`. Send it only after
    /// you have carried out the outputs.
    fn command<'py>(&self, py: Python<'py>, argv: Argv<'_>, now: u64) -> PyResult<Bound<'py, PyAny>> {
        let mut node = self.0.lock(py)?;
        let answer = with_arguments(&argv.0, |argv| node.command(argv, now))?;
        to_python(py, &answer)
    }

    /// Sets this node's replication offset, in bytes, and the state of its link to the master: `Linked` or `Unlinked`.
    ///
    /// A master ignores `link`.
    fn set_replication(&self, py: Python<'_>, offset: u64, link: Link, now: u64) -> PyResult<()> {
        self.0.lock(py)?.set_replication(offset, link.0, now);
        Ok(())
    }

    /// Sets the number of keys in a slot. A slot outside 0 to 16383 is ignored.
    fn set_keys(&self, py: Python<'_>, slot: Slot, keys: u64) -> PyResult<()> {
        self.0.lock(py)?.set_keys(slot.0, keys);
        Ok(())
    }

    /// Forwards a ``PUBLISH`` message to all nodes or, if `sharded`, an ``SPUBLISH`` message to the nodes of this
    /// shard.
    fn publish(&self, py: Python<'_>, channel: Data<'_>, message: Data<'_>, sharded: bool, now: u64) -> PyResult<()> {
        let mut node = self.0.lock(py)?;
        node.publish(channel.as_slice(), message.as_slice(), sharded, now);
        Ok(())
    }

    /// Call this when the file of the `Persist` with this ticket is on disk. Raises `NodeError` (code
    /// ``unknown_ticket``).
    fn persisted(&self, py: Python<'_>, ticket: u64) -> PyResult<()> {
        self.0.lock(py)?.persisted(ticket).map_err(refused)
    }

    // ---- Queries

    /// The node ID.
    #[getter]
    fn id(&self, py: Python<'_>) -> PyResult<String> {
        Ok(text(&self.0.lock(py)?.id()))
    }

    /// The cluster's state as this node sees it: ``ok`` or ``fail``.
    #[getter]
    fn cluster_state(&self, py: Python<'_>) -> PyResult<StateWord> {
        Ok(StateWord(word_of(self.0.lock(py)?.state())))
    }

    /// Whether this node is a master.
    #[getter]
    fn is_master(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.0.lock(py)?.is_master())
    }

    /// The ID of this node's master, or `None` if it is a master or does not know its master.
    #[getter]
    fn master(&self, py: Python<'_>) -> PyResult<Option<String>> {
        Ok(self.0.lock(py)?.master().as_ref().map(text))
    }

    /// The cluster's current epoch, as far as this node knows.
    #[getter]
    fn current_epoch(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.current_epoch())
    }

    /// This node's own config epoch.
    #[getter]
    fn config_epoch(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.config_epoch())
    }

    /// The epoch in which this node last voted.
    #[getter]
    fn last_vote_epoch(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.last_vote_epoch())
    }

    /// The number of masters with slots, as last counted (``cluster_size``).
    #[getter]
    fn size(&self, py: Python<'_>) -> PyResult<u32> {
        Ok(self.0.lock(py)?.size())
    }

    /// The IDs of all known nodes, including this one, in ascending order.
    #[getter]
    fn known_nodes(&self, py: Python<'_>) -> PyResult<Vec<String>> {
        Ok(self.0.lock(py)?.known_nodes().map(|id| text(&id)).collect())
    }

    /// Returns the flags of the node with the ID `node` as this node sees them, or `None` if it is unknown.
    ///
    /// They are those of ``CLUSTER NODES``: ``myself``, ``master``, ``slave``, ``fail?``, ``fail``, ``handshake``,
    /// ``noaddr`` and ``nofailover``.
    fn flags<'py>(&self, py: Python<'py>, node: &str) -> PyResult<Option<Flags<'py>>> {
        let found = NodeId::parse(node).map(|id| self.0.lock(py).map(|node| node.flags(id)));
        found.transpose()?.flatten().map(|found| flags(py, found)).transpose()
    }

    /// Returns the slot ranges of the node with the ID `node` as this node sees them, or `None` if it is unknown.
    fn slots_of<'py>(&self, py: Python<'py>, node: &str) -> PyResult<Option<SlotRanges<'py>>> {
        let found = NodeId::parse(node).map(|id| self.0.lock(py).map(|node| node.slots_of(id).cloned()));
        found.transpose()?.flatten().map(|found| ranges(py, &found)).transpose()
    }

    /// Returns the config epoch of the node with the ID `node` as this node sees it, or `None` if it is unknown.
    fn config_epoch_of(&self, py: Python<'_>, node: &str) -> PyResult<Option<u64>> {
        let found = NodeId::parse(node).map(|id| self.0.lock(py).map(|node| node.config_epoch_of(id)));
        Ok(found.transpose()?.flatten())
    }

    /// Returns the ID of a slot's owner as this node sees it, or `None` if the slot is unassigned.
    fn owner(&self, py: Python<'_>, slot: Slot) -> PyResult<Option<String>> {
        Ok(self.0.lock(py)?.owner(slot.0).as_ref().map(text))
    }

    /// Returns the ID of the owner of a key's slot as this node sees it, or `None` if the slot is unassigned.
    fn owner_of_key(&self, py: Python<'_>, key: Data<'_>) -> PyResult<Option<String>> {
        Ok(self.0.lock(py)?.owner_of_key(key.as_slice()).as_ref().map(text))
    }

    /// Returns the slot map that a client would get from this node.
    fn slot_map(&self, py: Python<'_>) -> PyResult<SlotMap> {
        Ok(self.0.lock(py)?.slot_map().into())
    }

    /// Returns the text of ``CLUSTER NODES``.
    fn nodes_text(&self, py: Python<'_>) -> PyResult<String> {
        Ok(self.0.lock(py)?.nodes_text())
    }

    /// Returns the text of ``CLUSTER INFO``.
    fn info_text(&self, py: Python<'_>) -> PyResult<String> {
        Ok(self.0.lock(py)?.info_text())
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let node = self.0.lock(py)?;
        Ok(format!(
            "<Node id={} {} epoch={} state={}>",
            &text(&node.id())[..8],
            if node.is_master() { "master" } else { "replica" },
            node.current_epoch(),
            word_of(node.state())
        ))
    }
}

state::lifecycle! {
    /// The state includes unpolled outputs and partly received messages. Use it to move, inspect or branch a running
    /// node. After a crash, restart with `restore` instead.
    Node,
    read: state::read::<_, crate::error::ClusterError>,
    raises: ClusterError,
}

fn convert_output(py: Python<'_>, output: Output) -> PyResult<Bound<'_, PyAny>> {
    let records = Records::get(py)?;
    let bytes = |bytes: &[u8]| PyBytes::new(py, bytes);
    match output {
        Output::Connect { link, ip, port } => make!(records.connect, py, link, ip, port),
        Output::Close { link } => make!(records.close, py, link),
        Output::Send { link, message } => make!(records.send, py, link, Message(message)),
        Output::Persist { ticket, text, fsync } => make!(records.persist, py, ticket, text, fsync),
        Output::BecomeReplicaOf { node, ip, port } => make!(records.become_replica_of, py, text(&node), ip, port),
        Output::BecomePrimary => make!(records.become_primary, py),
        Output::StateChanged { state } => make!(records.state_changed, py, word_of(state)),
        Output::SlotsLost { slots } => make!(records.slots_lost, py, ranges(py, &slots)?),
        Output::DeleteAllKeys => make!(records.delete_all_keys, py),
        Output::PauseWrites { until } => make!(records.pause_writes, py, until),
        Output::ResumeWrites => make!(records.resume_writes, py),
        Output::Published {
            channel,
            message,
            sharded,
        } => make!(records.published, py, bytes(&channel), bytes(&message), sharded),
        Output::ModuleMessage {
            from,
            module,
            kind,
            payload,
        } => make!(records.module_message, py, text(&from), module, kind, bytes(&payload)),
        Output::Trace(trace) => {
            let (kind, fields) = event(py, &trace, Style::SNAKE)?;
            make!(records.trace, py, kind, fields)
        }
        // Unreachable: the enum is `non_exhaustive`, but the binding is built with its own version of the core.
        other => Err(PyNotImplementedError::new_err(format!("{other:?}"))),
    }
}

fn word_of(state: ClusterState) -> &'static str {
    match state {
        ClusterState::Ok => "ok",
        ClusterState::Fail => "fail",
    }
}

word_out!(StateWord, "ok", "fail");

pub(crate) struct OutputOut<'py>(Bound<'py, PyAny>);

pub(crate) struct Outputs<'py>(Bound<'py, PyList>);

const OUTPUT: PyStaticExpr = type_hint_identifier!("quorate._records.cluster_node", "Output");

typed_result!(OutputOut, PyAny, OUTPUT);
typed_result!(
    Outputs,
    PyList,
    type_hint_subscript!(type_hint_identifier!("builtins", "list"), OUTPUT)
);
