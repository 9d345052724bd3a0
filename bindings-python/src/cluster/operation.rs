//! `quorate.cluster.operation`.

use pyo3::exceptions::{PyNotImplementedError, PyValueError};
use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use pyo3::types::{PyBytes, PyString};
use quorate::cluster::{Address, operation};

use super::planning::moves;
use super::records::address;
use crate::data::{Data, convert_from_python, convert_to_python, wrong_type};
use crate::lock::Lock;
use crate::record::{make, records};

records!("quorate._records.cluster_operation" {
    connect = "Connect",
    send = "Send",
    close = "Close",
    progress = "Progress",
    done = "Done",
    failed = "Failed",
    report = "Report",
});

/// A state machine that brings a Redis Cluster to a goal while clients use it. It does no IO; `run` is its driver.
///
/// - `seeds`: one or more addresses, through which the other nodes are found. For `Create`, all nodes.
/// - `now`: the time in milliseconds, on a clock that never goes back.
/// - `username`, `password`: the login on all nodes.
/// - `dry_run`: whether to report the changes without making them.
/// - `force`: whether to give up the keys and writes of primaries that are down, to reverse a move that cannot finish, and to
///   create a cluster of fewer than three primaries.
/// - `atomic`: whether to use atomic slot migration where it is known to be sound.
/// - `timeout_ms`: the longest wait without progress; 120,000 by default.
/// - `keys_per_migrate`: the most keys in one ``MIGRATE``; 250 by default.
/// - `allow_large_keys`: whether to move a key that may cause a failover, or may exceed its receiver's limits.
/// - `allow_eviction`: whether a move may make its nodes evict keys, after a warning.
/// - `allow_less_redundancy`: whether a change may leave slots unable to fail over.
/// - `allow_server_faults`: whether to go on although a server's release has a fault that can lose data.
///
/// Raises `OperationError` if the settings or the goal are invalid for any cluster.
///
/// >>> from quorate.cluster.operation import Check, Operation
/// >>> operation = Operation("10.0.0.1:6379", Check(), now=0)
/// >>> connect, send = operation.drain()
/// >>> operation.closed(connect.link, "connection refused", now=1)
/// >>> print(operation.drain()[-1].error)
/// 10.0.0.1:6379: unreachable: connection refused
#[pyclass(frozen, module = "quorate._quorate")]
pub(crate) struct ClusterOperation(Lock<operation::Operation>);

#[pymethods]
impl ClusterOperation {
    #[new]
    #[pyo3(signature = (
        seeds, goal, now, *, username=None, password=None, dry_run=false, force=false, atomic=true, timeout_ms=None,
        keys_per_migrate=None, allow_large_keys=false, allow_eviction=false, allow_less_redundancy=false,
        allow_server_faults=false
    ))]
    #[expect(clippy::too_many_arguments, reason = "they are Python's keyword arguments")]
    fn new(
        seeds: &Bound<'_, PyAny>,
        goal: Goal,
        now: u64,
        username: Option<String>,
        password: Option<String>,
        dry_run: bool,
        force: bool,
        atomic: bool,
        timeout_ms: Option<u64>,
        keys_per_migrate: Option<u32>,
        allow_large_keys: bool,
        allow_eviction: bool,
        allow_less_redundancy: bool,
        allow_server_faults: bool,
    ) -> PyResult<Self> {
        let mut config = operation::Config::new(match name(seeds) {
            Ok(_) => vec![parse_address(seeds)?],
            Err(_) => seeds
                .try_iter()?
                .map(|seed| parse_address(&seed?))
                .collect::<PyResult<_>>()?,
        });
        (config.username, config.password) = (username, password);
        (config.dry_run, config.force, config.atomic) = (dry_run, force, atomic);
        config.timeout_ms = timeout_ms.unwrap_or(config.timeout_ms);
        config.keys_per_migrate = keys_per_migrate.unwrap_or(config.keys_per_migrate);
        config.allow_large_keys = allow_large_keys;
        config.allow_eviction = allow_eviction;
        config.allow_less_redundancy = allow_less_redundancy;
        config.allow_server_faults = allow_server_faults;
        match operation::Operation::new(config, goal.0, now) {
            Ok(machine) => Ok(Self(Lock::new(machine))),
            Err(error) => Err(PyErr::from_value(exception(seeds.py(), &error)?)),
        }
    }

    /// Call this with the bytes that a connection has received. Input for a closed connection is ignored.
    fn received(&self, py: Python<'_>, link: u64, data: Data<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.received(link, data.as_slice(), now);
        Ok(())
    }

    /// Call this when a connection is lost or could not be opened. The reason appears in messages.
    fn closed(&self, py: Python<'_>, link: u64, reason: &str, now: u64) -> PyResult<()> {
        self.0.lock(py)?.closed(link, reason, now);
        Ok(())
    }

    /// Runs the timers.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.tick(now);
        Ok(())
    }

    /// Ends the operation with the error ``stopped``, once no slot is half moved. Keep driving it until then.
    fn stop(&self, py: Python<'_>) -> PyResult<()> {
        self.0.lock(py)?.stop();
        Ok(())
    }

    /// Returns all pending outputs, in order.
    fn drain(&self, py: Python<'_>) -> PyResult<Vec<Output>> {
        let mut machine = self.0.lock(py)?;
        Ok(std::iter::from_fn(|| machine.poll()).map(Output).collect())
    }

    /// The time in milliseconds at which `tick` is next due, or `None` once the operation has ended.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.next_tick_ms())
    }

    /// The problems so far. A `Progress` with one of them as its text is a warning.
    #[getter]
    fn problems(&self, py: Python<'_>) -> PyResult<Vec<String>> {
        Ok(self.0.lock(py)?.problems().into())
    }

    fn __copy__(&self, py: Python<'_>) -> PyResult<Self> {
        Ok(Self(Lock::new(self.0.lock(py)?.clone())))
    }
}

type UrlParts = (Vec<String>, Option<String>, Option<String>, bool);

/// Returns the addresses, the user and the password of a URL, and whether it asks for TLS.
#[pyfunction]
pub(crate) fn operation_url(url: &str) -> PyResult<UrlParts> {
    let (config, has_tls) =
        operation::Config::from_url(url).map_err(|error| PyValueError::new_err(error.to_string()))?;
    let seeds = config.seeds.iter().map(Address::to_string).collect();
    Ok((seeds, config.username, config.password, has_tls))
}

fn name(node: &Bound<'_, PyAny>) -> PyResult<String> {
    if node.is_instance_of::<PyString>() {
        return node.extract();
    }
    let (host, port): (String, u16) = node.extract().map_err(|_| wrong_type(node, "str or (host, port)"))?;
    Ok(Address::new(host, port).to_string())
}

fn parse_address(node: &Bound<'_, PyAny>) -> PyResult<Address> {
    let name = name(node)?;
    let shown = name.rsplit('@').next().unwrap_or_default();
    let invalid = || PyValueError::new_err(format!("expected an address as host:port, found {shown:?}"));
    Address::parse(&name).ok_or_else(invalid)
}

pub(crate) struct Goal(operation::Goal);

convert_from_python!(Goal, "quorate._records.cluster_operation", "Goal", |object| read_goal(
    &object
)?);

fn read_goal(goal: &Bound<'_, PyAny>) -> PyResult<operation::Goal> {
    use operation::Goal;

    let module = goal.py().import("quorate._records.cluster_operation")?;
    let is = |class: &str| goal.is_instance(&module.getattr(class)?);
    let node = |field: &str| name(&goal.getattr(field)?);
    Ok(if is("Check")? {
        Goal::Check
    } else if is("Create")? {
        let replicas = goal.getattr("replicas")?.extract()?;
        Goal::Create { replicas }
    } else if is("AddNode")? {
        let is_replica = !goal.getattr("replica_of")?.is_none();
        Goal::AddNode {
            node: parse_address(&goal.getattr("node")?)?,
            replica_of: is_replica.then(|| node("replica_of")).transpose()?,
        }
    } else if is("RemoveNode")? {
        Goal::RemoveNode { node: node("node")? }
    } else if is("Dissolve")? {
        Goal::Dissolve { node: node("node")? }
    } else if is("Failover")? {
        Goal::Failover { node: node("node")? }
    } else if is("Replicate")? {
        Goal::Replicate {
            node: node("node")?,
            primary: node("primary")?,
        }
    } else if is("MoveSlots")? {
        let slots = goal.getattr("slots")?.try_iter()?.map(|slot| slot?.extract());
        Goal::MoveSlots {
            slots: slots.collect::<PyResult<_>>()?,
            to: node("to")?,
        }
    } else if is("Reshard")? {
        Goal::Reshard {
            total: goal.getattr("total")?.extract()?,
            to: node("to")?,
        }
    } else if is("Rebalance")? {
        Goal::Rebalance {
            weights: read_weights(goal)?,
        }
    } else if is("RebalanceMemory")? {
        Goal::RebalanceMemory {
            weights: read_weights(goal)?,
        }
    } else {
        Goal::Fix
    })
}

fn read_weights(goal: &Bound<'_, PyAny>) -> PyResult<Vec<(String, f32)>> {
    let weights = goal.getattr("weights")?;
    let weight = |node: Bound<'_, PyAny>| Ok((name(&node)?, weights.get_item(node.unbind())?.extract()?));
    weights.try_iter()?.map(|node| weight(node?)).collect()
}

pub(crate) struct Output(operation::Output);

convert_to_python!(
    Output(operation::Output),
    "quorate._records.cluster_operation",
    "Output",
    |py, output| convert_output(py, output)
);

fn convert_output(py: Python<'_>, output: operation::Output) -> PyResult<Bound<'_, PyAny>> {
    use operation::Output;

    let records = Records::get(py)?;
    match output {
        Output::Connect { link, node, tls_name } => make!(records.connect, py, link, address(py, &node)?, tls_name),
        Output::Send { link, bytes } => make!(records.send, py, link, PyBytes::new(py, &bytes)),
        Output::Close { link } => make!(records.close, py, link),
        Output::Progress { done, total, text } => make!(records.progress, py, done, total, text),
        Output::Done { report } => {
            let report = make!(
                records.report,
                py,
                report.changes,
                report.problems,
                moves(py, report.moves)?,
                report.notes
            )?;
            make!(records.done, py, report)
        }
        Output::Failed { error } => make!(records.failed, py, exception(py, &error)?),
        // Unreachable: the enum is `non_exhaustive`, but the binding is built with its own version of the core.
        other => Err(PyNotImplementedError::new_err(format!("{other:?}"))),
    }
}

fn exception<'py>(py: Python<'py>, error: &operation::Error) -> PyResult<Bound<'py, PyAny>> {
    let node = error.node.as_ref().map(|node| address(py, node)).transpose()?;
    let arguments = (
        error.to_string(),
        error.code(),
        node,
        &error.open_slots,
        error.slots_moved,
    );
    py.import("quorate._errors")?.call_method1("OperationError", arguments)
}
