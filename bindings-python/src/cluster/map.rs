//! `quorate.cluster.SlotMap`.

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict, PyList, PyMemoryView, PyTuple};
use pyo3::{type_hint_identifier, type_hint_subscript, type_hint_union};
use quorate::cluster::{self, Change, OpenWay, Why};
use quorate::resp::{Decoder, View};

use super::error;
use super::records::{
    Address, Changes, Coverage, Merged, Node, Nodes, OpenSlots, Ranges, Records, Shard, Shards, Slot, address_or_none,
    health, list, range, role,
};
use super::slots::{Groups, KeySlot, slots_of};
use crate::data::{Data, Keys, word_out, wrong_type};
use crate::error::protocol;
use crate::lock::Lock;
use crate::raft::wire::Bytes;
use crate::record::make;
use crate::resp::value::to_core;
use crate::state;

/// A cluster's slot map: the node that serves each hash slot, as one node reported it or merged from several.
///
/// A lookup is one table access. The map can be modified, copied, compared and pickled. A new one has no nodes.
///
/// >>> from quorate.cluster import SlotMap
/// >>> reply = [[0, 8191, [b"10.0.0.1", 6379, b"a" * 40]], [8192, 16383, [b"10.0.0.2", 6379, b"b" * 40]]]
/// >>> map = SlotMap.from_slots(reply, asked=("10.0.0.1", 6379))          # the reply to CLUSTER SLOTS
/// >>> map.node_for_key("foo").address
/// Address(host='10.0.0.2', port=6379)
/// >>> map.coverage().is_full
/// True
/// >>> map.group_by_node(["foo", "bar", "{foo}2"]) == {map.node_for_key("foo"): [0, 2], map.node_for_key("bar"): [1]}
/// True
#[pyclass(frozen, module = "quorate.cluster")]
pub(crate) struct SlotMap(Lock<Machine>);

/// A map, with a cache of the Python objects for its nodes and shards, by index.
pub(super) struct Machine {
    pub(super) core: cluster::SlotMap,
    nodes: Vec<Option<Py<PyAny>>>,
    shards: Vec<Option<Py<PyAny>>>,
    /// The cached primary of each shard, for lookups.
    primaries: Vec<Option<Py<PyAny>>>,
}

impl From<cluster::SlotMap> for SlotMap {
    fn from(core: cluster::SlotMap) -> Self {
        Self(Lock::new(Machine {
            core,
            nodes: Vec::new(),
            shards: Vec::new(),
            primaries: Vec::new(),
        }))
    }
}

impl Machine {
    /// Returns the node at that index.
    pub(super) fn node<'py>(&mut self, py: Python<'py>, index: u16) -> PyResult<Option<Node<'py>>> {
        let at = usize::from(index);
        if let Some(Some(known)) = self.nodes.get(at) {
            return Ok(Some(Node(known.bind(py).clone())));
        }
        let Some(node) = self.core.node(index) else {
            return Ok(None);
        };
        let object = make!(
            Records::get(py)?.node,
            py,
            &node.id,
            address_or_none(py, node.address.as_ref())?,
            role(py, node.role),
            health(py, node.health),
            &node.ip,
            &node.hostname,
            &node.zone,
            node.tls_port,
            node.bus_port,
            node.config_epoch,
            node.replication_offset,
            node.myself,
            node.linked,
        )?;
        self.nodes.resize_with(self.core.nodes().len(), || None);
        self.nodes[at] = Some(object.clone().unbind());
        Ok(Some(Node(object)))
    }

    fn shard<'py>(&mut self, py: Python<'py>, index: u16) -> PyResult<Option<Shard<'py>>> {
        let at = usize::from(index);
        if let Some(Some(known)) = self.shards.get(at) {
            return Ok(Some(Shard(known.bind(py).clone())));
        }
        let Some(cluster::Shard { primary, replicas }) = self.core.shards().get(at).cloned() else {
            return Ok(None);
        };
        let primary = match primary {
            Some(primary) => self.node(py, primary)?,
            None => None,
        };
        let replicas = replicas
            .into_iter()
            .filter_map(|replica| self.node(py, replica).transpose());
        let replicas = PyTuple::new(py, replicas.collect::<PyResult<Vec<_>>>()?)?;
        let object = make!(Records::get(py)?.shard, py, primary, replicas)?;
        self.shards.resize_with(self.core.shards().len(), || None);
        self.shards[at] = Some(object.clone().unbind());
        Ok(Some(Shard(object)))
    }

    /// Returns the primary that serves a slot.
    #[inline]
    pub(super) fn primary<'py>(&mut self, py: Python<'py>, slot: u16) -> PyResult<Option<Node<'py>>> {
        let Some(shard) = self.core.shard_index(slot) else {
            return Ok(None);
        };
        match self.primaries.get(usize::from(shard)) {
            Some(Some(known)) => Ok(Some(Node(known.bind(py).clone()))),
            _ => self.find_primary(py, shard),
        }
    }

    #[cold]
    fn find_primary<'py>(&mut self, py: Python<'py>, shard: u16) -> PyResult<Option<Node<'py>>> {
        let at = usize::from(shard);
        let Some(primary) = self.core.shards().get(at).and_then(|shard| shard.primary) else {
            return Ok(None);
        };
        let found = self.node(py, primary)?;
        self.primaries.resize_with(self.core.shards().len(), || None);
        self.primaries[at] = found.as_ref().map(|node| node.0.clone().unbind());
        Ok(found)
    }
}

#[pymethods]
impl SlotMap {
    #[new]
    fn new() -> Self {
        cluster::SlotMap::new().into()
    }

    /// Parses the reply to ``CLUSTER SLOTS``.
    ///
    /// `reply` is its raw bytes, which is fastest, or the value from `quorate.resp` or another client library. `asked`
    /// is the address of the queried node, which replaces empty hosts. Raises `TopologyError` if the reply is an error
    /// or is malformed, and `ProtocolError` if the bytes are not RESP.
    ///
    /// >>> from quorate.cluster import SlotMap
    /// >>> SlotMap.from_slots(b"*1\r\n*3\r\n:0\r\n:99\r\n*2\r\n+10.0.0.2\r\n:6379\r\n", ("10.0.0.1", 6379)).node_for_slot(7).address
    /// Address(host='10.0.0.2', port=6379)
    #[staticmethod]
    fn from_slots(reply: &Bound<'_, PyAny>, asked: Address) -> PyResult<Self> {
        let read = match wire(reply)? {
            Some(wire) => cluster::SlotMap::from_slots(one_reply(&mut Decoder::default(), &wire)?, &asked.0),
            None => cluster::SlotMap::from_slots(&to_core(reply)?, &asked.0),
        };
        read.map(Self::from).map_err(error::topology)
    }

    /// Parses the reply to ``CLUSTER SHARDS`` (Redis 7.0), which includes failed nodes and shards without slots.
    ///
    /// `reply` is its raw bytes or its decoded value, in either protocol. `asked` is the address of the queried node.
    /// Raises `TopologyError` if the reply is an error or is malformed, and `ProtocolError` if the bytes are not RESP.
    #[staticmethod]
    fn from_shards(reply: &Bound<'_, PyAny>, asked: Address) -> PyResult<Self> {
        let read = match wire(reply)? {
            Some(wire) => cluster::SlotMap::from_shards(one_reply(&mut Decoder::default(), &wire)?, &asked.0),
            None => cluster::SlotMap::from_shards(&to_core(reply)?, &asked.0),
        };
        read.map(Self::from).map_err(error::topology)
    }

    /// Parses the text of ``CLUSTER NODES``, which has the most detail: epochs, link states and migrating slots.
    ///
    /// `asked` is the address of the queried node. Raises `TopologyError` if the text is an error or is malformed.
    #[staticmethod]
    fn from_nodes(text: ErrorOr<'_>, asked: Address) -> PyResult<Self> {
        let read = match text {
            ErrorOr::Data(text) => cluster::SlotMap::from_nodes(text.as_slice(), &asked.0),
            ErrorOr::Error(message) => Err(cluster::TopologyError::Refused(
                String::from_utf8_lossy(&message).into_owned(),
            )),
        };
        read.map(Self::from).map_err(error::topology)
    }

    /// Returns the primary that serves a key's slot, or `None` if there is none.
    fn node_for_key<'py>(&self, py: Python<'py>, key: KeySlot) -> PyResult<Option<Node<'py>>> {
        self.0.lock(py)?.primary(py, key.0)
    }

    /// Returns the primary that serves each key, with `None` where there is none. Faster than `node_for_key` in a loop.
    fn nodes_for_keys<'py>(&self, py: Python<'py>, keys: Keys<'_>) -> PyResult<MaybeNodes<'py>> {
        let slots = slots_of(&keys)?;
        let mut machine = self.0.lock(py)?;
        let nodes = slots.into_iter().map(|slot| machine.primary(py, slot));
        PyList::new(py, nodes.collect::<PyResult<Vec<_>>>()?).map(MaybeNodes)
    }

    /// Returns the primary that serves a slot, or `None` if there is none.
    fn node_for_slot<'py>(&self, py: Python<'py>, slot: Slot) -> PyResult<Option<Node<'py>>> {
        self.0.lock(py)?.primary(py, slot.0)
    }

    /// Returns the shard that serves a slot, or `None` if the slot is unassigned.
    fn shard_for_slot<'py>(&self, py: Python<'py>, slot: Slot) -> PyResult<Option<Shard<'py>>> {
        let mut machine = self.0.lock(py)?;
        match machine.core.shard_index(slot.0) {
            Some(shard) => machine.shard(py, shard),
            None => Ok(None),
        }
    }

    /// Returns the node with this client address, or `None`.
    fn find_address<'py>(&self, py: Python<'py>, address: Address) -> PyResult<Option<Node<'py>>> {
        let mut machine = self.0.lock(py)?;
        match machine.core.find_address(&address.0) {
            Some(index) => machine.node(py, index),
            None => Ok(None),
        }
    }

    /// Returns the node with this ID, or `None`.
    fn find_id<'py>(&self, py: Python<'py>, id: &str) -> PyResult<Option<Node<'py>>> {
        let mut machine = self.0.lock(py)?;
        match machine.core.find_id(id) {
            Some(index) => machine.node(py, index),
            None => Ok(None),
        }
    }

    /// Groups keys by the primary that serves them. Returns a dict from each primary to the indexes of its keys, in
    /// order.
    ///
    /// Raises `PlanError` (code ``slot_unserved``) if no known node serves one of the keys.
    fn group_by_node<'py>(&self, py: Python<'py>, keys: Keys<'py>) -> PyResult<ByNode<'py>> {
        let slots = slots_of(&keys)?;
        let mut machine = self.0.lock(py)?;
        let mut groups: Vec<Vec<u32>> = vec![Vec::new(); machine.core.nodes().len()];
        // The primaries, in the order of their first keys.
        let mut order = Vec::new();
        for (index, &slot) in (0..).zip(&slots) {
            let primary = machine.core.shard_for_slot(slot).and_then(|shard| shard.primary);
            let group = primary.and_then(|primary| Some((primary, groups.get_mut(usize::from(primary))?)));
            let (primary, group) = group.ok_or_else(|| error::plan(cluster::PlanError::SlotUnserved { slot }))?;
            if group.is_empty() {
                order.push(primary);
            }
            group.push(index);
        }
        let dict = PyDict::new(py);
        for index in order {
            let node = machine.node(py, index)?;
            dict.set_item(node, PyList::new(py, &groups[usize::from(index)])?)?;
        }
        Ok(ByNode(dict))
    }

    /// All nodes, in the order of the reply.
    #[getter]
    fn nodes<'py>(&self, py: Python<'py>) -> PyResult<Nodes<'py>> {
        let mut machine = self.0.lock(py)?;
        let indexes = 0..machine.core.nodes().len() as u16;
        let nodes = indexes.filter_map(|index| machine.node(py, index).transpose());
        list(py, nodes.map(|node| Ok(node?.0))).map(Nodes)
    }

    /// All shards, including those without slots.
    #[getter]
    fn shards<'py>(&self, py: Python<'py>) -> PyResult<Shards<'py>> {
        let mut machine = self.0.lock(py)?;
        let indexes = 0..machine.core.shards().len() as u16;
        let shards = indexes.filter_map(|index| machine.shard(py, index).transpose());
        list(py, shards.map(|shard| Ok(shard?.0))).map(Shards)
    }

    /// The slots that the queried node is migrating or importing. Only ``CLUSTER NODES`` reports them.
    #[getter]
    fn open_slots<'py>(&self, py: Python<'py>) -> PyResult<OpenSlots<'py>> {
        let machine = self.0.lock(py)?;
        let open = machine.core.open_slots().iter().map(|open| {
            let way = match open.way {
                OpenWay::Migrating => "migrating",
                OpenWay::Importing => "importing",
            };
            make!(Records::get(py)?.open_slot, py, open.slot, way, &open.peer)
        });
        list(py, open).map(OpenSlots)
    }

    /// Returns the assigned slots with their shards, in ascending order and in as few ranges as possible.
    fn ranges<'py>(&self, py: Python<'py>) -> PyResult<Ranges<'py>> {
        let mut machine = self.0.lock(py)?;
        let ranges = machine.core.ranges().into_iter().map(|found| {
            let shard = machine.shard(py, found.shard)?;
            make!(Records::get(py)?.slot_range, py, range(py, &found.slots)?, shard)
        });
        list(py, ranges).map(Ranges)
    }

    /// Returns a summary of the assigned, unassigned and unserved slots.
    fn coverage<'py>(&self, py: Python<'py>) -> PyResult<Coverage<'py>> {
        let coverage = self.0.lock(py)?.core.coverage();
        let missing = coverage.missing.iter().map(|slots| range(py, slots));
        let missing = PyTuple::new(py, missing.collect::<PyResult<Vec<_>>>()?)?;
        make!(
            Records::get(py)?.coverage,
            py,
            coverage.assigned,
            missing,
            coverage.unserved
        )
        .map(Coverage)
    }

    /// Returns a copy of the lookup table: each slot's index in `shards`, or 65535 if the slot is unassigned.
    ///
    /// Use it for your own lookups, as with NumPy. The view's format is ``H``, unsigned 16-bit integers.
    fn table<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyMemoryView>> {
        let bytes: Vec<u8> = self
            .0
            .lock(py)?
            .core
            .table()
            .iter()
            .flat_map(|shard| shard.to_ne_bytes())
            .collect();
        let view = PyMemoryView::from(&PyBytes::new(py, &bytes))?;
        Ok(view.call_method1("cast", ("H",))?.cast_into()?)
    }

    /// Applies a ``MOVED`` redirect of `slot` to `address`, and returns the kind of change:
    ///
    /// - ``known``: nothing changed.
    /// - ``failover``: a replica became the primary of its shard, so all the shard's slots moved.
    /// - ``migrated``: the slot moved to another shard.
    /// - ``replica_left``: the slot moved to a replica of another shard.
    /// - ``new_node``: the slot moved to a node that was not known.
    /// - ``ignored``: there is no such slot.
    ///
    /// >>> from quorate.cluster import SlotMap
    /// >>> map = SlotMap()
    /// >>> map.apply_moved(3999, ("10.0.0.1", 6379)), map.apply_moved(3999, ("10.0.0.1", 6379))
    /// ('new_node', 'known')
    fn apply_moved(&self, py: Python<'_>, slot: Slot, address: Address) -> PyResult<Moved> {
        let mut machine = self.0.lock(py)?;
        let moved = machine.core.apply_moved(slot.0, &address.0);
        if !matches!(moved, cluster::Moved::Known | cluster::Moved::Ignored) {
            machine.nodes.clear();
            machine.shards.clear();
            machine.primaries.clear();
        }
        Ok(Moved(match moved {
            cluster::Moved::Known => "known",
            cluster::Moved::Failover => "failover",
            cluster::Moved::Migrated => "migrated",
            cluster::Moved::ReplicaLeft => "replica_left",
            cluster::Moved::NewNode => "new_node",
            cluster::Moved::Ignored => "ignored",
            _ => "ignored",
        }))
    }

    /// Returns the changes since the map `old`: slot changes in ascending order, then node changes.
    fn diff<'py>(&self, py: Python<'py>, old: &Bound<'_, Self>) -> PyResult<Changes<'py>> {
        let old = old.get().core(py)?;
        let found = self.0.lock(py)?.core.diff(&old);
        changes(py, found)
    }

    /// Merges several nodes' views as the nodes do: a slot belongs to the node that claims it with the highest config
    /// epoch.
    ///
    /// Use views from ``CLUSTER NODES``, which includes epochs. A missing epoch counts as 0.
    #[staticmethod]
    fn merge<'py>(py: Python<'py>, views: Vec<Bound<'py, Self>>) -> PyResult<Merged<'py>> {
        let merged = cluster::SlotMap::merge(&cores(py, &views)?);
        make!(
            Records::get(py)?.merged,
            py,
            Self::from(merged.map),
            merged.disputed,
            merged.outdated
        )
        .map(Merged)
    }

    /// Returns the index of the most frequent view, as other clients choose one. Unlike `merge`, this ignores epochs.
    ///
    /// In a tie, the view that covers the most slots wins if there are fewer than three views or `last_try` is true.
    /// Raises `NoPlurality` for any other tie, or if no view is frequent enough; query the nodes again then.
    #[staticmethod]
    #[pyo3(signature = (views, last_try=false))]
    fn plurality(py: Python<'_>, views: Vec<Bound<'_, Self>>, last_try: bool) -> PyResult<usize> {
        cluster::SlotMap::plurality(&cores(py, &views)?, last_try).map_err(error::plurality)
    }

    fn __eq__(&self, py: Python<'_>, other: &Bound<'_, PyAny>) -> PyResult<bool> {
        match other.cast::<Self>() {
            Ok(other) => {
                let other = other.get().core(py)?;
                Ok(self.0.lock(py)?.core == other)
            }
            Err(_) => Ok(false),
        }
    }

    fn __copy__(&self, py: Python<'_>) -> PyResult<Self> {
        self.core(py).map(Self::from)
    }

    #[pyo3(signature = () -> "tuple[Any, ...]")]
    fn __reduce__<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyTuple>> {
        let py = slf.py();
        let state = state::write(py, &slf.get().0.lock(py)?.core);
        (py.import("quorate._records.cluster")?.getattr("map_again")?, (state,)).into_pyobject(py)
    }

    /// Restores a pickled map.
    #[staticmethod]
    fn _from_state(state: Bytes<'_>) -> PyResult<Self> {
        state::read::<cluster::SlotMap, crate::error::ClusterError>(&state).map(Self::from)
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let machine = self.0.lock(py)?;
        Ok(format!(
            "<SlotMap nodes={} shards={} slots={}>",
            machine.core.nodes().len(),
            machine.core.shards().len(),
            machine.core.coverage().assigned
        ))
    }
}

state::deepcopy!(SlotMap);

impl SlotMap {
    /// Returns a copy of the core's map. This avoids locking two maps at once, so a map can be compared with itself.
    pub(super) fn core(&self, py: Python<'_>) -> PyResult<cluster::SlotMap> {
        Ok(self.0.lock(py)?.core.clone())
    }

    pub(super) fn lock(&self, py: Python<'_>) -> PyResult<crate::lock::Locked<'_, Machine>> {
        self.0.lock(py)
    }
}

pub(super) fn cores(py: Python<'_>, views: &[Bound<'_, SlotMap>]) -> PyResult<Vec<cluster::SlotMap>> {
    views.iter().map(|view| view.get().core(py)).collect()
}

/// Returns the bytes if a reply was passed raw. That is unambiguous, because a decoded topology is never one string.
fn wire<'a>(answer: &'a Bound<'_, PyAny>) -> PyResult<Option<Data<'a>>> {
    Data::get(answer.as_borrowed())
}

/// Decodes one reply from raw bytes.
fn one_reply<'a>(decoder: &'a mut Decoder, wire: &Data<'_>) -> PyResult<View<'a>> {
    decoder.feed(wire.as_slice());
    let reply = decoder.poll().map_err(|failed| protocol(&failed))?;
    reply.ok_or_else(|| {
        error::topology(cluster::TopologyError::Unexpected {
            place: "reply".into(),
            expected: "a complete reply",
            found: "only part of one".into(),
        })
    })
}

/// Converts the differences between two maps.
pub(super) fn changes(py: Python<'_>, changes: Vec<Change>) -> PyResult<Changes<'_>> {
    let records = Records::get(py)?;
    let change = |change| match change {
        Change::Slots { slots, from, to, why } => {
            let why = match why {
                Why::Failover => "failover",
                Why::Migration => "migration",
                Why::Assigned => "assigned",
                Why::Unassigned => "unassigned",
            };
            make!(records.slots_changed, py, range(py, &slots)?, from, to, why)
        }
        Change::Joined(node) => make!(records.node_joined, py, node),
        Change::Left(node) => make!(records.node_left, py, node),
        Change::Role { node, role: now } => make!(records.role_changed, py, node, role(py, now)),
        Change::Health { node, health: now } => make!(records.health_changed, py, node, health(py, now)),
        Change::Address { node, from, to } => {
            let (old, new) = (address_or_none(py, from.as_ref())?, address_or_none(py, to.as_ref())?);
            make!(records.address_changed, py, node, old, new)
        }
        // Unreachable: the enum is `non_exhaustive`, but the binding is built with its own version of the core.
        other => Err(pyo3::exceptions::PyNotImplementedError::new_err(format!("{other:?}"))),
    };
    list(py, changes.into_iter().map(change)).map(Changes)
}

word_out!(
    Moved,
    "known",
    "failover",
    "migrated",
    "replica_left",
    "new_node",
    "ignored"
);

/// An argument that is a server's text or a `ReplyError`.
pub(crate) enum ErrorOr<'a> {
    Data(Data<'a>),
    Error(Vec<u8>),
}

impl<'a, 'py> FromPyObject<'a, 'py> for ErrorOr<'a> {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr =
        type_hint_union!(Data::INPUT_TYPE, type_hint_identifier!("quorate._errors", "ReplyError"));

    fn extract(object: Borrowed<'a, 'py, PyAny>) -> PyResult<Self> {
        if let Some(data) = Data::get(object)? {
            return Ok(Self::Data(data));
        }
        match crate::resp::value::to_core(&object) {
            Ok(quorate::resp::Value::SimpleError(message) | quorate::resp::Value::BulkError(message)) => {
                Ok(Self::Error(message.into_vec()))
            }
            _ => Err(wrong_type(&object, "bytes-like, str or ReplyError")),
        }
    }
}

/// `list[ClusterNode | None]`
pub(crate) struct MaybeNodes<'py>(Bound<'py, PyList>);

crate::data::typed_result!(
    MaybeNodes,
    PyList,
    type_hint_subscript!(
        type_hint_identifier!("builtins", "list"),
        <Option<Node<'static>> as IntoPyObject<'static>>::OUTPUT_TYPE
    )
);

/// `dict[ClusterNode, list[int]]`
pub(crate) struct ByNode<'py>(Bound<'py, PyDict>);

crate::data::typed_result!(
    ByNode,
    PyDict,
    type_hint_subscript!(
        type_hint_identifier!("builtins", "dict"),
        type_hint_identifier!("quorate._records.cluster", "ClusterNode"),
        Groups::INDICES
    )
);
