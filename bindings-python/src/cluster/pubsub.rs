//! `quorate.cluster.ShardSubscriptions`.

use pyo3::exceptions::PyNotImplementedError;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyList};
use quorate::cluster;

use super::map::SlotMap;
use super::records::{Address, LastAddress, Records, SubscriptionOutput, SubscriptionOutputs, list};
use crate::data::Keys;
use crate::lock::Lock;
use crate::record::make;
use crate::resp::command::with_arguments;
use crate::resp::value::to_core;
use crate::state;

/// Keeps each sharded pub/sub subscription on the node that serves its channel's slot. It does no IO.
///
/// When a slot moves away, the server sends an unsolicited ``sunsubscribe``, which looks like the reply to
/// ``SUNSUBSCRIBE``. The two are distinguished by whether such a command is pending. A command never mixes channels of
/// different slots, because the server would reject it.
///
/// >>> from quorate.cluster import ShardSubscriptions, SlotMap
/// >>> map, subscriptions = SlotMap(), ShardSubscriptions()
/// >>> map.apply_moved(12182, ("10.0.0.1", 6379))
/// 'new_node'
/// >>> subscriptions.topology(map)
/// >>> subscriptions.subscribe(["foo"])
/// >>> subscriptions.drain()
/// [Subscribe(node=Address(host='10.0.0.1', port=6379), channels=[b'foo'])]
/// >>> map.apply_moved(12182, ("10.0.0.2", 6379))                       # the slot went to another node
/// 'new_node'
/// >>> subscriptions.topology(map)
/// >>> [(type(output).__name__, str(output.node)) for output in subscriptions.drain()]
/// [('Unsubscribe', '10.0.0.1:6379'), ('Subscribe', '10.0.0.2:6379')]
#[pyclass(frozen, module = "quorate.cluster")]
pub(crate) struct ShardSubscriptions(Lock<cluster::ShardSubscriptions>);

#[pymethods]
impl ShardSubscriptions {
    #[new]
    fn new() -> Self {
        Self(Lock::new(cluster::ShardSubscriptions::new()))
    }

    /// Subscribes to channels. Existing subscriptions are unaffected.
    fn subscribe(&self, py: Python<'_>, channels: Keys<'_>) -> PyResult<()> {
        let channels = channels.to_tuple()?;
        let mut machine = self.0.lock(py)?;
        with_arguments(&channels, |channels| machine.subscribe(channels))
    }

    /// Unsubscribes from channels.
    fn unsubscribe(&self, py: Python<'_>, channels: Keys<'_>) -> PyResult<()> {
        let channels = channels.to_tuple()?;
        let mut machine = self.0.lock(py)?;
        with_arguments(&channels, |channels| machine.unsubscribe(channels))
    }

    /// Sets a copy of a new slot map, and moves each subscription to the node that now serves its slot.
    fn topology(&self, py: Python<'_>, map: &Bound<'_, SlotMap>) -> PyResult<()> {
        let map = map.get().core(py)?;
        self.0.lock(py)?.topology(&map);
        Ok(())
    }

    /// Call this with each push message from a node (a list in RESP2).
    ///
    /// It handles ``ssubscribe``, ``sunsubscribe`` and ``smessage``, and ignores the rest.
    fn push(&self, py: Python<'_>, node: Address, push: &Bound<'_, PyAny>) -> PyResult<()> {
        let push = to_core(push)?;
        self.0.lock(py)?.push(&node.0, &push);
        Ok(())
    }

    /// Call this when a node rejects ``SSUBSCRIBE`` for these channels, as with ``MOVED`` or ``CLUSTERDOWN``.
    ///
    /// They are retried with the next slot map.
    fn refused(&self, py: Python<'_>, node: Address, channels: Keys<'_>) -> PyResult<()> {
        let channels = channels.to_tuple()?;
        let mut machine = self.0.lock(py)?;
        with_arguments(&channels, |channels| machine.refused(&node.0, channels))
    }

    /// Call this when the connection to a node is lost. Its subscriptions are restored with the next slot map.
    fn lost(&self, py: Python<'_>, node: Address) -> PyResult<()> {
        self.0.lock(py)?.lost(&node.0);
        Ok(())
    }

    /// Returns the next output, or `None` if there is none.
    fn poll<'py>(&self, py: Python<'py>) -> PyResult<Option<SubscriptionOutput<'py>>> {
        let output = self.0.lock(py)?.poll();
        let object = output.map(|output| convert_output(py, output, &mut LastAddress::default()));
        Ok(object.transpose()?.map(SubscriptionOutput))
    }

    /// Returns all pending outputs in order, like calling `poll` until it returns `None`.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<SubscriptionOutputs<'py>> {
        let mut machine = self.0.lock(py)?;
        let mut last = LastAddress::default();
        let outputs = std::iter::from_fn(|| machine.poll());
        list(py, outputs.map(|output| convert_output(py, output, &mut last))).map(SubscriptionOutputs)
    }

    /// The channels whose subscriptions are currently confirmed.
    #[getter]
    fn standing<'py>(&self, py: Python<'py>) -> PyResult<Vec<Bound<'py, PyBytes>>> {
        let machine = self.0.lock(py)?;
        Ok(machine.standing().map(|channel| PyBytes::new(py, channel)).collect())
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        Ok(format!(
            "<ShardSubscriptions standing={}>",
            self.0.lock(py)?.standing().count()
        ))
    }
}

state::lifecycle! {
    /// Use it to move, inspect or branch the subscriptions.
    ShardSubscriptions,
    read: state::read::<_, crate::error::ClusterError>,
    raises: ClusterError,
}

fn convert_output<'py>(
    py: Python<'py>,
    output: cluster::SubscriptionOutput,
    last: &mut LastAddress<'py>,
) -> PyResult<Bound<'py, PyAny>> {
    use cluster::SubscriptionOutput;

    let records = Records::get(py)?;
    let all = |channels: Vec<Vec<u8>>| PyList::new(py, channels.iter().map(|channel| PyBytes::new(py, channel)));
    let bytes = |bytes: Vec<u8>| PyBytes::new(py, &bytes);
    match output {
        SubscriptionOutput::Subscribe { node, channels } => {
            make!(records.subscribe, py, last.of(py, node)?, all(channels)?)
        }
        SubscriptionOutput::Unsubscribe { node, channels } => {
            make!(records.unsubscribe, py, last.of(py, node)?, all(channels)?)
        }
        SubscriptionOutput::Refresh => make!(records.refresh, py, pyo3::types::PyTuple::empty(py)),
        SubscriptionOutput::Message { channel, payload } => {
            make!(records.message, py, bytes(channel), bytes(payload))
        }
        SubscriptionOutput::Interrupted { channel } => make!(records.interrupted, py, bytes(channel)),
        SubscriptionOutput::Resubscribed { channel } => make!(records.resubscribed, py, bytes(channel)),
        // Unreachable: the enum is `non_exhaustive`, but the binding is built with its own version of the core.
        other => Err(PyNotImplementedError::new_err(format!("{other:?}"))),
    }
}
