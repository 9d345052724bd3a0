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
use crate::data::{Data, comes_out, not_bytes, read_from_python, word, word_out};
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

read_from_python!(Config, "quorate._node", "Config", |object| {
    let profiles = [("redis", Profile::Redis), ("valkey", Profile::Valkey)];
    let id: String = object.getattr("id")?.extract()?;
    // One that is no name is refused with the other settings.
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
        type_hint_identifier!("quorate._node", "Linked"),
        type_hint_identifier!("quorate._node", "Unlinked")
    );

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        let module = object.py().import("quorate._node")?;
        let is = |class: &str| object.is_instance(&module.getattr(class)?);
        if is("Linked")? {
            let last_heard = object.getattr("last_heard")?.extract()?;
            return Ok(Self(ReplicationLink::Connected { last_heard }));
        }
        if is("Unlinked")? {
            let since = object.getattr("since")?.extract()?;
            return Ok(Self(ReplicationLink::Down { since }));
        }
        Err(not_bytes(&object, "Linked or Unlinked"))
    }
}

/// A node of a cluster: see the module for how to drive it. It begins as a master without slots that knows nobody.
///
/// Raises `NodeError` (code ``invalid_config``).
#[pyclass(frozen, name = "BusNode", module = "quorate.cluster.node")]
pub(crate) struct Node(Lock<node::Node>);

#[pymethods]
impl Node {
    #[new]
    fn new(config: Config, now: u64) -> PyResult<Self> {
        let node = node::Node::new(config.0, now).map_err(refused)?;
        Ok(Self(Lock::new(node)))
    }

    /// Makes a node of its file, the text of the last `Persist`. The name in it holds, whatever the settings say. Raises `NodeError` (codes
    /// ``invalid_config``, ``invalid_line``).
    #[staticmethod]
    fn restore(config: Config, text: &str, now: u64) -> PyResult<Self> {
        let node = node::Node::restore(config.0, text, now).map_err(refused)?;
        Ok(Self(Lock::new(node)))
    }

    /// The next thing to do, or `None` when there is nothing, or when a `Persist` must be answered first.
    fn poll<'py>(&self, py: Python<'py>) -> PyResult<Option<OutputOut<'py>>> {
        let output = self.0.lock(py)?.poll();
        Ok(output.map(|output| made(py, output)).transpose()?.map(OutputOut))
    }

    /// All that there is to do, in order: one call for a loop of them. After a `Persist` that must be on the disk comes nothing before it
    /// is answered, so drain until nothing comes.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<Outputs<'py>> {
        let mut node = self.0.lock(py)?;
        let outputs = std::iter::from_fn(|| node.poll());
        list(py, outputs.map(|output| made(py, output))).map(Outputs)
    }

    /// The clock reads `now`. To be called every 100 ms.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.tick(now);
        Ok(())
    }

    /// Somebody connected to the bus, from `peer_ip`, to `own_ip` of this machine. Says what the connection is called.
    fn accept(&self, py: Python<'_>, peer_ip: &str, own_ip: &str, now: u64) -> PyResult<u64> {
        Ok(self.0.lock(py)?.accept(peer_ip, own_ip, now))
    }

    /// ``cluster-announce-human-nodename``: what other nodes call this one in their logs and files. Raises `NodeError` for what a
    /// node's file cannot hold.
    fn set_human_name(&self, py: Python<'_>, name: &str, now: u64) -> PyResult<()> {
        self.0.lock(py)?.set_human_name(name, now).map_err(refused)
    }

    /// A connection that was asked for stands. Raises `NodeError` (code ``unknown_link``) for one that was closed meanwhile.
    fn connected(&self, py: Python<'_>, link: u64, now: u64) -> PyResult<()> {
        self.0.lock(py)?.connected(link, now).map_err(refused)
    }

    /// A connection is gone, or did not come about. Raises `NodeError` (code ``unknown_link``) for one that was closed meanwhile.
    fn disconnected(&self, py: Python<'_>, link: u64, now: u64) -> PyResult<()> {
        self.0.lock(py)?.disconnected(link, now).map_err(refused)
    }

    /// Bytes came over a connection, in pieces of any size.
    ///
    /// Raises `NodeError` (code ``unknown_link``), and `BusError` for bytes that are no message; what can be read was taken.
    fn received(&self, py: Python<'_>, link: u64, data: Bytes<'_>, now: u64) -> PyResult<()> {
        let mut node = self.0.lock(py)?;
        node.received(link, data.0.as_slice(), now).map_err(refused)
    }

    /// A message came over a connection, for those who read the bytes themselves or have none. Raises `NodeError` (code
    /// ``unknown_link``).
    fn message(&self, py: Python<'_>, link: u64, message: &Bound<'_, Message>, now: u64) -> PyResult<()> {
        let mut node = self.0.lock(py)?;
        node.message(link, &message.get().0, now).map_err(refused)
    }

    /// A client sent a command of the family ``CLUSTER``, its name included. Returns the answer, as `quorate.resp.Decoder` gives it: an
    /// error is a `ReplyError`. It may be sent once the outputs are carried out.
    fn command<'py>(&self, py: Python<'py>, argv: Argv<'_>, now: u64) -> PyResult<Bound<'py, PyAny>> {
        let mut node = self.0.lock(py)?;
        let answer = with_arguments(&argv.0, |argv| node.command(argv, now))?;
        to_python(py, &answer)
    }

    /// How far the replication of this node is, in bytes of its history, and how its connection to the master does: a `Linked` or an
    /// `Unlinked`. Of a master the latter is of no account.
    fn set_replication(&self, py: Python<'_>, offset: u64, link: Link, now: u64) -> PyResult<()> {
        self.0.lock(py)?.set_replication(offset, link.0, now);
        Ok(())
    }

    /// How many keys there are in a slot. What is no slot has none.
    fn set_keys(&self, py: Python<'_>, slot: Slot, keys: u64) -> PyResult<()> {
        self.0.lock(py)?.set_keys(slot.0, keys);
        Ok(())
    }

    /// Sends a message of ``PUBLISH`` to all nodes, or one of ``SPUBLISH`` to those of the same shard.
    fn publish(&self, py: Python<'_>, channel: Data<'_>, message: Data<'_>, sharded: bool, now: u64) -> PyResult<()> {
        let mut node = self.0.lock(py)?;
        node.publish(channel.as_slice(), message.as_slice(), sharded, now);
        Ok(())
    }

    /// The file of that ticket is on the disk. Raises `NodeError` (code ``unknown_ticket``).
    fn persisted(&self, py: Python<'_>, ticket: u64) -> PyResult<()> {
        self.0.lock(py)?.persisted(ticket).map_err(refused)
    }

    // ---- questions

    /// The node's name.
    #[getter]
    fn id(&self, py: Python<'_>) -> PyResult<String> {
        Ok(text(&self.0.lock(py)?.id()))
    }

    /// Whether it takes the cluster to be working: ``ok`` or ``fail``.
    #[getter]
    fn cluster_state(&self, py: Python<'_>) -> PyResult<StateWord> {
        Ok(StateWord(word_of(self.0.lock(py)?.state())))
    }

    /// Whether it is a master.
    #[getter]
    fn is_master(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.0.lock(py)?.is_master())
    }

    /// Its master, if it is a replica that knows it.
    #[getter]
    fn master(&self, py: Python<'_>) -> PyResult<Option<String>> {
        Ok(self.0.lock(py)?.master().as_ref().map(text))
    }

    /// The epoch that it knows of.
    #[getter]
    fn current_epoch(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.current_epoch())
    }

    /// Its own config epoch.
    #[getter]
    fn config_epoch(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.config_epoch())
    }

    /// The epoch in which it last gave its vote.
    #[getter]
    fn last_vote_epoch(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.last_vote_epoch())
    }

    /// How many masters have slots, as it was last counted.
    #[getter]
    fn size(&self, py: Python<'_>) -> PyResult<u32> {
        Ok(self.0.lock(py)?.size())
    }

    /// The names of all that are known, itself included, in order.
    #[getter]
    fn known_nodes(&self, py: Python<'_>) -> PyResult<Vec<String>> {
        Ok(self.0.lock(py)?.known_nodes().map(|id| text(&id)).collect())
    }

    /// What it takes a node for, in the words of ``CLUSTER NODES``: ``myself``, ``master``, ``slave``, ``fail?``, ``fail``, ``handshake``,
    /// ``noaddr``, ``nofailover``. `None` if it does not know it.
    fn flags<'py>(&self, py: Python<'py>, node: &str) -> PyResult<Option<Flags<'py>>> {
        let found = NodeId::parse(node).map(|id| self.0.lock(py).map(|node| node.flags(id)));
        found.transpose()?.flatten().map(|found| flags(py, found)).transpose()
    }

    /// The slots that it takes to be a node's; `None` if it does not know the node.
    fn slots_of<'py>(&self, py: Python<'py>, node: &str) -> PyResult<Option<SlotRanges<'py>>> {
        let found = NodeId::parse(node).map(|id| self.0.lock(py).map(|node| node.slots_of(id).cloned()));
        found.transpose()?.flatten().map(|found| ranges(py, &found)).transpose()
    }

    /// The config epoch that it knows of a node; `None` if it does not know it.
    fn config_epoch_of(&self, py: Python<'_>, node: &str) -> PyResult<Option<u64>> {
        let found = NodeId::parse(node).map(|id| self.0.lock(py).map(|node| node.config_epoch_of(id)));
        Ok(found.transpose()?.flatten())
    }

    /// Who serves a slot, as far as it knows.
    fn owner(&self, py: Python<'_>, slot: Slot) -> PyResult<Option<String>> {
        Ok(self.0.lock(py)?.owner(slot.0).as_ref().map(text))
    }

    /// Who serves the slot of a key, as far as it knows.
    fn owner_of_key(&self, py: Python<'_>, key: Data<'_>) -> PyResult<Option<String>> {
        Ok(self.0.lock(py)?.owner_of_key(key.as_slice()).as_ref().map(text))
    }

    /// How it sees the cluster, as clients would be told.
    fn slot_map(&self, py: Python<'_>) -> PyResult<SlotMap> {
        Ok(self.0.lock(py)?.slot_map().into())
    }

    /// The text of ``CLUSTER NODES``.
    fn nodes_text(&self, py: Python<'_>) -> PyResult<String> {
        Ok(self.0.lock(py)?.nodes_text())
    }

    /// The text of ``CLUSTER INFO``.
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
    /// The state includes unpolled outputs and partly received messages. Use it to move, inspect or branch a running node.
    /// After a crash, restart with `restore` instead.
    Node,
    read: state::read::<_, crate::error::ClusterError>,
    raises: ClusterError,
}

fn made(py: Python<'_>, output: Output) -> PyResult<Bound<'_, PyAny>> {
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
        // The core's enum may grow; the binding is built with the core it was written for.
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

const OUTPUT: PyStaticExpr = type_hint_identifier!("quorate._node", "Output");

comes_out!(OutputOut, PyAny, OUTPUT);
comes_out!(
    Outputs,
    PyList,
    type_hint_subscript!(type_hint_identifier!("builtins", "list"), OUTPUT)
);
