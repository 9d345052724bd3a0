//! `quorate.cluster.plan`, `merge` and their types.

use std::sync::Arc;

use pyo3::exceptions::{PyBaseException, PyIndexError};
use pyo3::inspect::{PyStaticConstant, PyStaticExpr};
use pyo3::prelude::*;
use pyo3::sync::PyOnceLock;
use pyo3::types::{PyList, PySequence, PyTuple};
use pyo3::{PyTypeInfo, ffi, type_hint_identifier, type_hint_subscript};
use quorate::cluster::{self, Scope};

use super::command::{info, response_policy};
use super::error;
use super::map::SlotMap;
use super::records::{CommandInfo, Node, Slot};
use super::slots::item;
use crate::data::{match_args, typed_result, word, word_out};
use crate::lock::Lock;
use crate::resp::command::{Argv, with_arguments};
use crate::resp::value::{to_core, to_python};

/// Reads a value of `ReadPolicy`, with the zone that some policies need.
pub(super) fn read_policy(policy: &Bound<'_, PyAny>, zone: Option<String>) -> PyResult<cluster::ReadPolicy> {
    use cluster::ReadPolicy;

    #[derive(Clone, Copy)]
    enum Zoned {
        Not(fn() -> ReadPolicy),
        By(fn(String) -> ReadPolicy),
    }
    let words = [
        ("primary", Zoned::Not(|| ReadPolicy::Primary)),
        ("round_robin_replicas", Zoned::Not(|| ReadPolicy::RoundRobinReplicas)),
        ("round_robin", Zoned::Not(|| ReadPolicy::RoundRobin)),
        ("random_replica", Zoned::Not(|| ReadPolicy::RandomReplica)),
        ("random", Zoned::Not(|| ReadPolicy::Random)),
        ("lowest_latency", Zoned::Not(|| ReadPolicy::LowestLatency)),
        ("zone", Zoned::By(ReadPolicy::Zone)),
        ("zone_with_primary", Zoned::By(ReadPolicy::ZoneWithPrimary)),
    ];
    match (word(policy, "ReadPolicy", &words)?, zone) {
        (Zoned::Not(make), _) => Ok(make()),
        (Zoned::By(make), Some(zone)) => Ok(make(zone)),
        (Zoned::By(_), None) => Err(pyo3::exceptions::PyValueError::new_err(format!(
            "the policy {policy} needs a zone"
        ))),
    }
}

/// Chooses nodes for reads according to a policy. The same seed and calls always give the same choices.
///
/// - `policy`: a `ReadPolicy` or its string value. By default, reads go to primaries.
/// - `seed`: the seed for random choices.
/// - `zone`: the client's availability zone. The zone policies raise `ValueError` without it.
#[pyclass(frozen, module = "quorate.cluster")]
pub(crate) struct ReadRouter(Lock<cluster::ReadRouter>);

#[pymethods]
impl ReadRouter {
    #[new]
    #[pyo3(signature = (policy: "str | None" = None, seed=0, zone=None))]
    fn new(policy: Option<&Bound<'_, PyAny>>, seed: u64, zone: Option<String>) -> PyResult<Self> {
        let policy = match policy {
            Some(policy) => read_policy(policy, zone)?,
            None => cluster::ReadPolicy::Primary,
        };
        Ok(Self(Lock::new(cluster::ReadRouter::new(policy, seed))))
    }

    /// Records a latency sample in microseconds for the node with this ID (or address, if it has no ID).
    ///
    /// The latency is a moving average in which the latest sample has weight 1/8.
    fn measured(&self, py: Python<'_>, node: &str, microseconds: u64) -> PyResult<()> {
        self.0.lock(py)?.measured(node, microseconds);
        Ok(())
    }

    /// Returns the node for the next read of a slot, or `None` if the slot has no node with a known address.
    ///
    /// Replicas that have failed or are loading are skipped, unless there is no other node.
    fn choose<'py>(&self, py: Python<'py>, map: &Bound<'_, SlotMap>, slot: Slot) -> PyResult<Option<Node<'py>>> {
        let mut map = map.get().lock(py)?;
        let Some(shard) = map.core.shard_for_slot(slot.0) else {
            return Ok(None);
        };
        let chosen = self.0.lock(py)?.choose(&map.core, shard);
        match chosen {
            Some(node_index) => map.node(py, node_index),
            None => Ok(None),
        }
    }
}

/// The routing plan of a command: its destinations, and the arguments for each. `plan` creates it.
#[pyclass(frozen, module = "quorate.cluster")]
pub(crate) struct Plan {
    planned: Arc<Planned>,
    /// Created on first access.
    parts: PyOnceLock<Py<PyTuple>>,
}

struct Planned {
    core: cluster::Plan,
    /// The number of arguments of the command.
    length: usize,
    /// The node of each part.
    nodes: Vec<Py<PyAny>>,
}

/// Plans the routing of a command from its keys' slots, its command tips and the slot map.
///
/// `reads` chooses the node for a read-only command. Without it, reads go to primaries.
///
/// If its tips allow it, a command is split by slot, even when one node serves several of the slots, because a server
/// only accepts keys of one slot per command. A split command is no longer atomic. ``MSETNX`` and ``MSETEX`` are never
/// split, because their purpose is to set all keys or none.
///
/// Raises `PlanError` if the command is unknown or invalid, spans slots but cannot be split, or has no node to go to.
///
/// >>> from quorate.cluster import SlotMap, merge, plan
/// >>> map = SlotMap.from_slots([[0, 8191, ["10.0.0.1", 6379]], [8192, 16383, ["10.0.0.2", 6379]]], ("10.0.0.1", 6379))
/// >>> argv = ["MGET", "foo", "bar", "{foo}2"]
/// >>> where = plan(argv, map)
/// >>> for node, commands in where.commands(argv):
/// ...     print(node.address, commands)                            # each with a reply of its own
/// 10.0.0.1:6379 [['MGET', 'bar']]
/// 10.0.0.2:6379 [['MGET', 'foo', '{foo}2']]
/// >>> merge(where, [[b"bar's"], [b"foo's", None]])                 # their replies, in that order
/// [b"foo's", b"bar's", None]
#[pyfunction]
#[pyo3(signature = (argv, map, reads=None))]
pub(crate) fn plan(
    py: Python<'_>,
    argv: Argv<'_>,
    map: &Bound<'_, SlotMap>,
    reads: Option<&Bound<'_, ReadRouter>>,
) -> PyResult<Plan> {
    let mut map = map.get().lock(py)?;
    let planned = match reads {
        Some(reads) => {
            let mut reads = reads.get().0.lock(py)?;
            with_arguments(&argv.0, |argv| cluster::plan(argv, &map.core, &mut reads))?
        }
        None => with_arguments(&argv.0, |argv| {
            cluster::plan(argv, &map.core, &mut cluster::ReadRouter::default())
        })?,
    };
    let core = planned.map_err(error::plan)?;
    let node = |part: &cluster::Part| match map.node(py, part.node)? {
        Some(Node(node)) => Ok(node.unbind()),
        None => Err(error::plan(cluster::PlanError::NoNodes)),
    };
    let nodes = core.parts.iter().map(node).collect::<PyResult<_>>()?;
    Ok(Plan {
        planned: Arc::new(Planned {
            core,
            length: argv.0.len(),
            nodes,
        }),
        parts: PyOnceLock::new(),
    })
}

#[pymethods]
impl Plan {
    /// The command's metadata, such as its name and flags.
    #[getter]
    fn command<'py>(&self, py: Python<'py>) -> PyResult<CommandInfo<'py>> {
        info(py, self.planned.core.command)
    }

    /// The command's targets.
    ///
    /// One of ``slot`` (keys in one slot), ``slots`` (keys in several), ``any_node`` (no keys), ``all_shards`` (every
    /// primary) and ``all_nodes``.
    #[getter]
    fn scope(&self) -> ScopeWord {
        ScopeWord(match self.planned.core.scope {
            Scope::AnyNode => "any_node",
            Scope::Slot(_) => "slot",
            Scope::Slots => "slots",
            Scope::AllShards => "all_shards",
            Scope::AllNodes => "all_nodes",
        })
    }

    /// The parts of the command, each for one node. Parts for the same node are adjacent, so they can be sent in one
    /// write.
    #[getter]
    fn parts<'py>(&self, py: Python<'py>) -> PyResult<Parts<'py>> {
        let parts = self.parts.get_or_try_init(py, || {
            let part = |index| Part {
                plan: self.planned.clone(),
                index,
            };
            PyTuple::new(py, (0..self.planned.core.parts.len()).map(part)).map(Bound::unbind)
        })?;
        Ok(Parts(parts.bind(py).clone()))
    }

    /// Returns each destination node with its list of commands, in the order of the parts.
    ///
    /// `argv` is the command that was planned. Each list can be passed to `quorate.resp.encode_pipeline`. Raises
    /// `IndexError` if `argv` is shorter than the planned command.
    fn commands<'py>(&self, argv: Argv<'py>) -> PyResult<Commands<'py>> {
        let (py, argv) = (argv.0.py(), argv.0);
        if argv.len() < self.planned.length {
            return Err(PyIndexError::new_err("argv is shorter than the planned command"));
        }
        let commands = PyList::empty(py);
        let mut last: Option<(u16, Bound<'py, PyList>)> = None;
        for (part, node) in self.planned.core.parts.iter().zip(&self.planned.nodes) {
            let arguments = part.arguments.iter();
            // SAFETY: each index is below the planned command's length, and the tuple was checked to be that long.
            let arguments = arguments.map(|index| unsafe { item(&argv, *index as ffi::Py_ssize_t) });
            let command = PyList::new(py, arguments)?;
            match &last {
                Some((node_index, of_node)) if *node_index == part.node => of_node.append(command)?,
                _ => {
                    let of_node = PyList::new(py, [command])?;
                    commands.append((node, &of_node))?;
                    last = Some((part.node, of_node));
                }
            }
        }
        Ok(Commands(commands))
    }

    /// The number of keys in the command.
    #[getter]
    fn keys(&self) -> u32 {
        self.planned.core.keys
    }

    /// The rule by which `merge` combines the parts' replies. See `CommandInfo.response_policy`.
    #[getter]
    fn response_policy(&self) -> &'static str {
        response_policy(self.planned.core.response_policy())
    }

    fn __repr__(&self) -> String {
        let core = &self.planned.core;
        format!(
            "<Plan {} scope={} parts={} keys={}>",
            core.command.name,
            self.scope().0,
            core.parts.len(),
            core.keys
        )
    }
}

const ANY: PyStaticExpr = type_hint_identifier!("typing", "Any");
const LIST: PyStaticExpr = type_hint_identifier!("builtins", "list");

/// `list[tuple[ClusterNode, list[list[Any]]]]`
pub(crate) struct Commands<'py>(Bound<'py, PyList>);

typed_result!(
    Commands,
    PyList,
    type_hint_subscript!(
        LIST,
        type_hint_subscript!(
            type_hint_identifier!("builtins", "tuple"),
            type_hint_identifier!("quorate._records.cluster", "ClusterNode"),
            type_hint_subscript!(LIST, type_hint_subscript!(LIST, ANY))
        )
    )
);

match_args!(PartArgs, "node", "slot", "arguments", "keys");

/// `tuple[Part, ...]`
pub(crate) struct Parts<'py>(Bound<'py, PyTuple>);

typed_result!(
    Parts,
    PyTuple,
    type_hint_subscript!(
        type_hint_identifier!("builtins", "tuple"),
        <Part as PyTypeInfo>::TYPE_HINT,
        PyStaticExpr::Constant {
            value: PyStaticConstant::Ellipsis
        }
    )
);

word_out!(ScopeWord, "any_node", "slot", "slots", "all_shards", "all_nodes");

/// The part of a command that is sent to one node.
#[pyclass(frozen, module = "quorate.cluster")]
pub(crate) struct Part {
    plan: Arc<Planned>,
    index: usize,
}

impl Part {
    fn core(&self) -> &cluster::Part {
        &self.plan.core.parts[self.index]
    }
}

#[pymethods]
impl Part {
    #[classattr]
    fn __match_args__() -> PartArgs {
        PartArgs
    }

    /// The node that this part is sent to.
    #[getter]
    fn node<'py>(&self, py: Python<'py>) -> Node<'py> {
        Node(self.plan.nodes[self.index].bind(py).clone())
    }

    /// The hash slot of this part's keys, or `None` if it has no keys.
    #[getter]
    fn slot(&self) -> Option<u16> {
        self.core().slot
    }

    /// The indexes of this part's arguments in the original command, in order. The first is that of the command name.
    #[getter]
    fn arguments(&self) -> Vec<u32> {
        self.core().arguments.clone()
    }

    /// The indexes of this part's keys among the original command's keys, starting at 0.
    #[getter]
    fn keys(&self) -> Vec<u32> {
        self.core().keys.clone()
    }

    /// Returns this part's arguments, selected from the original command `argv`.
    ///
    /// Raises `IndexError` if `argv` is shorter than the planned command.
    #[pyo3(signature = (argv: "list[Any] | tuple[Any, ...]") -> "list[Any]")]
    fn argv<'py>(&self, argv: &Bound<'py, PySequence>) -> PyResult<Bound<'py, PyList>> {
        let arguments = self.core().arguments.iter();
        let arguments = arguments.map(|index| argv.get_item(*index as usize));
        PyList::new(argv.py(), arguments.collect::<PyResult<Vec<_>>>()?)
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let core = self.core();
        let node: String = self.node(py).0.getattr("name")?.extract()?;
        Ok(format!(
            "<Part node={node} slot={:?} arguments={:?}>",
            core.slot, core.arguments
        ))
    }
}

/// Merges the replies to a plan's parts into one. Pass them in the order of the parts.
///
/// An exception instead of a reply, as `asyncio.gather` returns it, means that the node did not reply. A `ReplyError`
/// counts as a reply.
///
/// The command's response policy determines the result: per-key values are put in the order of the keys, counts are
/// summed, and lists from whole nodes are concatenated. For a command-specific policy (``INFO``), the result is the
/// list of replies. Raises `MergeError`, which lists the failed parts with their errors.
#[pyfunction]
pub(crate) fn merge<'py>(
    py: Python<'py>,
    plan: &Bound<'_, Plan>,
    replies: Vec<Bound<'_, PyAny>>,
) -> PyResult<Bound<'py, PyAny>> {
    let reply = |reply: &Bound<'_, PyAny>| match to_core(reply) {
        Ok(reply) => Ok(Some(reply)),
        Err(_) if reply.is_instance_of::<PyBaseException>() => Ok(None),
        Err(refused) => Err(refused),
    };
    let replies = replies.iter().map(reply).collect::<PyResult<Vec<_>>>()?;
    let merged = cluster::merge(&plan.get().planned.core, replies).map_err(|failed| error::merge(py, failed))?;
    to_python(py, &merged)
}
