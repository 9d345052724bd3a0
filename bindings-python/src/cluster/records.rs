//! The classes of `quorate._records.cluster`, and the conversions that the cluster's modules share.

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::types::{PyList, PyRange};
use pyo3::{intern, type_hint_identifier, type_hint_subscript};
use quorate::cluster;

use crate::record::records;

records!("quorate._records.cluster" {
    node = "ClusterNode",
    shard = "Shard",
    slot_range = "SlotRange",
    open_slot = "OpenSlot",
    coverage = "Coverage",
    slots_changed = "SlotsChanged",
    node_joined = "NodeJoined",
    node_left = "NodeLeft",
    role_changed = "RoleChanged",
    health_changed = "HealthChanged",
    address_changed = "AddressChanged",
    merged = "Merged",
    redirect = "Redirect",
    key_position = "KeyPosition",
    command_info = "CommandInfo",
    part_failure = "PartFailure",
    send = "Send",
    refresh = "Refresh",
    done = "Done",
    failed = "Failed",
    changed = "Changed",
    reconnect = "Reconnect",
    close = "Close",
    subscribe = "Subscribe",
    unsubscribe = "Unsubscribe",
    message = "Message",
    interrupted = "Interrupted",
    resubscribed = "Resubscribed",
    decision = "Decision",
});

/// A node's client address. As an argument, it accepts any pair of a host and a port.
#[derive(Clone)]
pub(crate) struct Address(pub(super) cluster::Address);

impl FromPyObject<'_, '_> for Address {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_subscript!(
        type_hint_identifier!("builtins", "tuple"),
        type_hint_identifier!("builtins", "str"),
        type_hint_identifier!("builtins", "int")
    );

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        let (host, port): (String, u16) = object.extract()?;
        Ok(Self(cluster::Address::new(host, port)))
    }
}

impl<'py> IntoPyObject<'py> for &Address {
    type Target = PyAny;
    type Output = Bound<'py, PyAny>;
    type Error = PyErr;

    fn into_pyobject(self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        address(py, &self.0)
    }
}

/// Converts an address to a Python `Address`.
pub(crate) fn address<'py>(py: Python<'py>, address: &cluster::Address) -> PyResult<Bound<'py, PyAny>> {
    static CLASS: pyo3::sync::PyOnceLock<Py<PyAny>> = pyo3::sync::PyOnceLock::new();
    let class = CLASS.get_or_try_init(py, || {
        PyResult::Ok(py.import("quorate._records.address")?.getattr("Address")?.unbind())
    })?;
    class.bind(py).call1((&address.host, address.port))
}

/// Converts an optional address to a Python `Address` or `None`.
pub(super) fn address_or_none<'py>(
    py: Python<'py>,
    given: Option<&cluster::Address>,
) -> PyResult<Option<Bound<'py, PyAny>>> {
    given.map(|given| address(py, given)).transpose()
}

/// A cache of the last converted address. Consecutive outputs often have the same one.
#[derive(Default)]
pub(super) struct LastAddress<'py>(Option<(cluster::Address, Bound<'py, PyAny>)>);

impl<'py> LastAddress<'py> {
    pub(super) fn of(&mut self, py: Python<'py>, wanted: cluster::Address) -> PyResult<Bound<'py, PyAny>> {
        match &self.0 {
            Some((known, object)) if *known == wanted => Ok(object.clone()),
            _ => {
                let object = address(py, &wanted)?;
                self.0 = Some((wanted, object.clone()));
                Ok(object)
            }
        }
    }
}

/// Converts an inclusive range of slots to a `range`.
pub(super) fn range<'py>(py: Python<'py>, slots: &std::ops::RangeInclusive<u16>) -> PyResult<Bound<'py, PyRange>> {
    PyRange::new(py, *slots.start() as isize, *slots.end() as isize + 1)
}

/// A slot argument. It accepts any `int`; one that does not fit in 16 bits becomes the invalid slot 16384.
pub(crate) struct Slot(pub(super) u16);

impl FromPyObject<'_, '_> for Slot {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_identifier!("builtins", "int");

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        let number = object.cast::<pyo3::types::PyInt>()?;
        Ok(Self(number.extract().unwrap_or(cluster::SLOTS)))
    }
}

/// Defines a function that converts a core enum to an interned `str`.
macro_rules! words {
    ($name:ident($type:ty) { $($word:literal = $pattern:pat),+ $(,)? }) => {
        pub(super) fn $name(py: Python<'_>, value: $type) -> Bound<'_, PyAny> {
            match value {
                $($pattern => intern!(py, $word).clone().into_any(),)+
            }
        }
    };
}

words!(role(cluster::NodeRole) {
    "primary" = cluster::NodeRole::Primary,
    "replica" = cluster::NodeRole::Replica,
});

words!(health(cluster::Health) {
    "online" = cluster::Health::Online,
    "loading" = cluster::Health::Loading,
    "suspected" = cluster::Health::Suspected,
    "failed" = cluster::Health::Failed,
});

/// Collects objects into a list, stopping at the first error.
pub(super) fn list<'py>(
    py: Python<'py>,
    objects: impl Iterator<Item = PyResult<Bound<'py, PyAny>>>,
) -> PyResult<Bound<'py, PyList>> {
    PyList::new(py, objects.collect::<PyResult<Vec<_>>>()?)
}

/// Defines wrappers of returned objects, each with a class of `quorate._records.cluster` as its type in the stubs.
macro_rules! out {
    ($($type:ident = $class:literal),+ $(,)?) => {
        $(
            pub(crate) struct $type<'py>(pub(crate) Bound<'py, PyAny>);
            crate::data::typed_result!($type, PyAny, type_hint_identifier!("quorate._records.cluster", $class));
        )+
    };
}

/// Defines wrappers of returned lists, each with its element type in the stubs.
macro_rules! out_list {
    ($($type:ident = $class:literal),+ $(,)?) => {
        $(
            pub(crate) struct $type<'py>(pub(crate) Bound<'py, PyList>);
            crate::data::typed_result!(
                $type,
                PyList,
                type_hint_subscript!(
                    type_hint_identifier!("builtins", "list"),
                    type_hint_identifier!("quorate._records.cluster", $class)
                )
            );
        )+
    };
}

out! {
    Node = "ClusterNode",
    Shard = "Shard",
    Coverage = "Coverage",
    Redirect = "Redirect",
    CommandInfo = "CommandInfo",
    RouterOutput = "RouterOutput",
    SubscriptionOutput = "SubscriptionOutput",
    Decision = "Decision",
    Merged = "Merged",
}

out_list! {
    Nodes = "ClusterNode",
    Shards = "Shard",
    Ranges = "SlotRange",
    OpenSlots = "OpenSlot",
    Changes = "Change",
    KeyPositions = "KeyPosition",
    RouterOutputs = "RouterOutput",
    SubscriptionOutputs = "SubscriptionOutput",
}
