//! `quorate.cluster.node.Message` and `BusDecoder`: the cluster bus.

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use pyo3::types::{PyBytes, PyDict, PyFrozenSet, PyList};
use quorate::cluster::bus::{self, Body, BusError, NodeFlags, NodeId, SlotSet};

use super::records::range;
use crate::data::match_args;
use crate::error;
use crate::lock::Lock;
use crate::object::snake_case;
use crate::raft::wire::Bytes;
use crate::record::{make, records};

records!("quorate._records.cluster_node" {
    gossip = "Gossip",
    connect = "Connect",
    send = "Send",
    persist = "Persist",
    become_replica_of = "BecomeReplicaOf",
    become_primary = "BecomePrimary",
    state_changed = "StateChanged",
    slots_lost = "SlotsLost",
    delete_all_keys = "DeleteAllKeys",
    pause_writes = "PauseWrites",
    resume_writes = "ResumeWrites",
    published = "Published",
    module_message = "ModuleMessage",
    close = "Close",
    trace = "Trace",
});

#[cold]
pub(super) fn refused(error: &BusError) -> PyErr {
    error::BusError::new_err((error.to_string(), error.code(), error.is_fatal()))
}

/// A message of the cluster bus, the binary protocol between the nodes of a Redis Cluster.
///
/// >>> from quorate.cluster.node import Config, Connect, Message, Node, Persist, Send
/// >>> node = Node(Config(id="a" * 40, port=7000, seed=1), now=0)
/// >>> node.command(["CLUSTER", "MEET", "127.0.0.1", 7001], now=0)
/// b'OK'
/// >>> node.tick(100)
/// >>> while outputs := node.drain():
/// ...     for output in outputs:
/// ...         match output:
/// ...             case Persist(ticket):
/// ...                 node.persisted(ticket)
/// ...             case Connect(link):
/// ...                 node.connected(link, now=100)
/// ...             case Send(_, Message(kind, sender, body) as message):
/// ...                 print(kind, sender[:4], body["gossip"], Message.decode(message.encode()) == message)
/// meet aaaa [] True
#[pyclass(frozen, eq, name = "BusMessage", module = "quorate.cluster.node")]
#[derive(PartialEq)]
pub(crate) struct Message(pub(super) bus::Message);

#[pymethods]
impl Message {
    #[classattr]
    fn __match_args__() -> MessageArgs {
        MessageArgs
    }

    /// Decodes exactly one complete message. Raises `BusError` if it is malformed.
    #[staticmethod]
    fn decode(data: Bytes<'_>) -> PyResult<Self> {
        bus::Message::decode(data.0.as_slice())
            .map(Self)
            .map_err(|failed| refused(&failed))
    }

    /// Returns the message in its wire format.
    fn encode<'py>(&self, py: Python<'py>) -> Bound<'py, PyBytes> {
        PyBytes::new(py, &self.0.encode())
    }

    /// The message type.
    ///
    /// One of ``ping``, ``pong``, ``meet``, ``fail``, ``publish``, ``auth_request``, ``auth_ack``, ``update``,
    /// ``manual_failover_start``, ``module`` and ``publish_shard``.
    #[getter]
    fn kind(&self) -> String {
        snake_case(&format!("{:?}", self.0.body.kind()))
    }

    /// The sender's node ID.
    #[getter]
    fn sender(&self) -> String {
        self.0.header.sender.text().into_owned()
    }

    /// The message's content as a dict. Its keys depend on `kind`, and it is empty for kinds that are not listed:
    ///
    /// - ``ping``, ``pong``, ``meet``: ``gossip``, a list of `Gossip`, and ``hostname``.
    /// - ``fail``: ``node``.
    /// - ``publish``, ``publish_shard``: ``channel`` and ``message``.
    /// - ``update``: ``config_epoch``, ``node`` and ``slots``.
    /// - ``module``: ``module``, ``kind`` and ``payload``.
    #[getter]
    fn body<'py>(&self, py: Python<'py>) -> PyResult<BodyOut<'py>> {
        let body = PyDict::new(py);
        match &self.0.body {
            Body::Ping(ping) | Body::Pong(ping) | Body::Meet(ping) => {
                let gossip = ping.gossip.iter().map(|gossip| {
                    make!(
                        Records::get(py)?.gossip,
                        py,
                        text(&gossip.node),
                        gossip.ping_sent,
                        gossip.pong_received,
                        gossip.ip.text(),
                        gossip.port,
                        gossip.bus_port,
                        flags(py, gossip.flags)?,
                    )
                });
                body.set_item("gossip", gossip.collect::<PyResult<Vec<_>>>()?)?;
                let hostname = ping.extensions.iter().find_map(|extension| extension.as_hostname());
                body.set_item("hostname", hostname)?;
            }
            Body::Fail { node } => body.set_item("node", text(node))?,
            Body::Publish { channel, message } | Body::PublishShard { channel, message } => {
                body.set_item("channel", PyBytes::new(py, channel))?;
                body.set_item("message", PyBytes::new(py, message))?;
            }
            Body::Update {
                config_epoch,
                node,
                slots,
            } => {
                body.set_item("config_epoch", config_epoch)?;
                body.set_item("node", text(node))?;
                body.set_item("slots", ranges(py, slots)?)?;
            }
            Body::Module { module, kind, payload } => {
                body.set_item("module", module)?;
                body.set_item("kind", kind)?;
                body.set_item("payload", PyBytes::new(py, payload))?;
            }
            Body::AuthRequest | Body::AuthAck | Body::ManualFailoverStart => {}
            _ => {}
        }
        Ok(BodyOut(body))
    }

    /// The sender's current epoch.
    #[getter]
    fn current_epoch(&self) -> u64 {
        self.0.header.current_epoch
    }

    /// The sender's config epoch, or its primary's if it is a replica.
    #[getter]
    fn config_epoch(&self) -> u64 {
        self.0.header.config_epoch
    }

    /// The sender's replication offset, in bytes.
    #[getter]
    fn offset(&self) -> u64 {
        self.0.header.offset
    }

    /// The sender's hash slots as ranges, or its primary's if it is a replica.
    #[getter]
    fn slots<'py>(&self, py: Python<'py>) -> PyResult<SlotRanges<'py>> {
        ranges(py, &self.0.header.slots)
    }

    /// The node ID of the sender's primary, or `None` if the sender is not a replica.
    #[getter]
    fn replica_of(&self) -> Option<String> {
        self.0.header.replica_of.as_ref().map(text)
    }

    /// The sender's flags as in ``CLUSTER NODES``, such as ``master`` or ``slave``.
    #[getter]
    fn flags<'py>(&self, py: Python<'py>) -> PyResult<Flags<'py>> {
        flags(py, self.0.header.flags)
    }

    /// Whether the sender considers the cluster down.
    #[getter]
    fn cluster_down(&self) -> bool {
        self.0.header.cluster_down
    }

    #[pyo3(signature = () -> "tuple[Any, ...]")]
    fn __reduce__<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, pyo3::types::PyTuple>> {
        let py = slf.py();
        let restore = py.import("quorate._records.cluster_node")?.getattr("message_again")?;
        (restore, (slf.get().encode(py),)).into_pyobject(py)
    }

    fn __repr__(&self) -> String {
        format!("<Message {} from {}>", self.kind(), self.sender())
    }
}

/// An incremental decoder for the bytes of one cluster bus connection.
///
/// `limit` is the maximum length of a message in bytes; 64 MiB by default.
///
/// >>> from quorate.cluster.node import BusDecoder
/// >>> decoder = BusDecoder()
/// >>> decoder.feed(b"RCmb")
/// >>> decoder.poll(), decoder.buffered
/// (None, 4)
#[pyclass(frozen, module = "quorate.cluster.node")]
pub(crate) struct BusDecoder(Lock<bus::BusDecoder>);

#[pymethods]
impl BusDecoder {
    #[new]
    #[pyo3(signature = (limit=64 << 20))]
    fn new(limit: u32) -> Self {
        Self(Lock::new(bus::BusDecoder::new(limit)))
    }

    /// Appends received bytes to the input. Does nothing after a fatal error.
    fn feed(&self, py: Python<'_>, data: Bytes<'_>) -> PyResult<()> {
        self.0.lock(py)?.feed(data.0.as_slice());
        Ok(())
    }

    /// Returns the next message, or `None` if more bytes are needed.
    ///
    /// Raises `BusError` for a malformed message. If the error is fatal, every later call raises it again. Otherwise
    /// the message is skipped, and the next call continues after it.
    fn poll(&self, py: Python<'_>) -> PyResult<Option<Message>> {
        let polled = self.0.lock(py)?.poll().map_err(|failed| refused(&failed))?;
        Ok(polled.map(Message))
    }

    /// The number of buffered bytes that are not decoded yet.
    #[getter]
    fn buffered(&self, py: Python<'_>) -> PyResult<usize> {
        Ok(self.0.lock(py)?.buffered())
    }
}

/// Returns a node ID as a string.
pub(super) fn text(id: &NodeId) -> String {
    id.text().into_owned()
}

/// Converts a node's flags to their names in `CLUSTER NODES`.
pub(super) fn flags(py: Python<'_>, flags: NodeFlags) -> PyResult<Flags<'_>> {
    let words = flags.to_string();
    let words = words.split(',').filter(|word| *word != "noflags");
    PyFrozenSet::new(py, words).map(Flags)
}

/// Converts slots to as few ranges as possible.
pub(super) fn ranges<'py>(py: Python<'py>, slots: &SlotSet) -> PyResult<SlotRanges<'py>> {
    let ranges = slots
        .ranges()
        .into_iter()
        .map(|(first, last)| range(py, &(first..=last)));
    PyList::new(py, ranges.collect::<PyResult<Vec<_>>>()?).map(SlotRanges)
}

match_args!(MessageArgs, "kind", "sender", "body");

/// `frozenset[str]`
pub(crate) struct Flags<'py>(Bound<'py, PyFrozenSet>);

/// `list[range]`
pub(crate) struct SlotRanges<'py>(Bound<'py, PyList>);

/// A message's content, as a dict.
pub(crate) struct BodyOut<'py>(Bound<'py, PyDict>);

crate::data::typed_result!(
    Flags,
    PyFrozenSet,
    pyo3::type_hint_subscript!(
        type_hint_identifier!("builtins", "frozenset"),
        type_hint_identifier!("builtins", "str")
    )
);
crate::data::typed_result!(
    SlotRanges,
    PyList,
    pyo3::type_hint_subscript!(
        type_hint_identifier!("builtins", "list"),
        type_hint_identifier!("builtins", "range")
    )
);
crate::data::typed_result!(
    BodyOut,
    PyDict,
    type_hint_identifier!("quorate._records.cluster_node", "Body")
);
