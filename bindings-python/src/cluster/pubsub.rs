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

/// Keeps subscriptions to sharded channels where their slots are.
///
/// A server whose slot leaves sends ``sunsubscribe`` unasked, which looks like the answer to a question; what tells them apart is whether
/// there was one. Channels of several slots are never named in one command, for the server would refuse it.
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

    /// Subscribes to channels. Those that are subscribed to already stay so.
    fn subscribe(&self, py: Python<'_>, channels: Keys<'_>) -> PyResult<()> {
        let channels = channels.to_tuple()?;
        let mut machine = self.0.lock(py)?;
        with_arguments(&channels, |channels| machine.subscribe(channels))
    }

    /// Ends subscriptions.
    fn unsubscribe(&self, py: Python<'_>, channels: Keys<'_>) -> PyResult<()> {
        let channels = channels.to_tuple()?;
        let mut machine = self.0.lock(py)?;
        with_arguments(&channels, |channels| machine.unsubscribe(channels))
    }

    /// Takes a new map, of which it keeps a copy: what is subscribed to at the wrong node goes to the right one.
    fn topology(&self, py: Python<'_>, map: &Bound<'_, SlotMap>) -> PyResult<()> {
        let map = map.get().core(py)?;
        self.0.lock(py)?.topology(&map);
        Ok(())
    }

    /// Takes a push of a node: ``ssubscribe``, ``sunsubscribe`` or ``smessage``. Others are not looked at. In RESP2 it is a list.
    fn push(&self, py: Python<'_>, node: Address, push: &Bound<'_, PyAny>) -> PyResult<()> {
        let push = to_core(push)?;
        self.0.lock(py)?.push(&node.0, &push);
        Ok(())
    }

    /// A node refused ``SSUBSCRIBE`` for channels (``MOVED``, ``CLUSTERDOWN``): it is asked again when there is a new map.
    fn refused(&self, py: Python<'_>, node: Address, channels: Keys<'_>) -> PyResult<()> {
        let channels = channels.to_tuple()?;
        let mut machine = self.0.lock(py)?;
        with_arguments(&channels, |channels| machine.refused(&node.0, channels))
    }

    /// The connection to a node was lost, and its subscriptions with it.
    fn lost(&self, py: Python<'_>, node: Address) -> PyResult<()> {
        self.0.lock(py)?.lost(&node.0);
        Ok(())
    }

    /// The next thing to do, or `None` when there is nothing.
    fn poll<'py>(&self, py: Python<'py>) -> PyResult<Option<SubscriptionOutput<'py>>> {
        let output = self.0.lock(py)?.poll();
        let made = output.map(|output| made(py, output, &mut LastAddress::default()));
        Ok(made.transpose()?.map(SubscriptionOutput))
    }

    /// All that there is to do, in order: one call for a loop of them.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<SubscriptionOutputs<'py>> {
        let mut machine = self.0.lock(py)?;
        let mut last = LastAddress::default();
        let outputs = std::iter::from_fn(|| machine.poll());
        list(py, outputs.map(|output| made(py, output, &mut last))).map(SubscriptionOutputs)
    }

    /// The channels that messages come from now.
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

fn made<'py>(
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
        // The core's enum may grow; the binding is built with the core it was written for.
        other => Err(PyNotImplementedError::new_err(format!("{other:?}"))),
    }
}
