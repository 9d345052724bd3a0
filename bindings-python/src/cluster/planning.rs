//! `quorate.cluster.planning`.

#![expect(deprecated, reason = "the lists of steps are deprecated together")]

use std::borrow::Cow;
use std::collections::HashMap;

use pyo3::exceptions::{PyNotImplementedError, PyValueError};
use pyo3::inspect::{PyStaticConstant, PyStaticExpr};
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyList, PyRange, PyRangeMethods};
use pyo3::{type_hint_identifier, type_hint_subscript};
use quorate::cluster::planning;

use super::map::{SlotMap, cores};
use super::records::{Address, LastAddress, address, list, range};
use crate::data::{convert_from_python, convert_to_python};
use crate::error::PlanningError;
use crate::record::{make, records};
use crate::resp::decoder::choice;
use crate::resp::value::to_core;

records!("quorate._records.cluster_planning" {
    command = "Command",
    migrate_keys = "MigrateKeys",
    await_agreement = "AwaitAgreement",
    await_epochs = "AwaitEpochs",
    migrate_keys_in_databases = "MigrateKeysInDatabases",
    await_migration = "AwaitMigration",
    creation = "Creation",
    slot_move = "SlotMove",
});

#[cold]
fn refused(error: planning::PlanningError) -> PyErr {
    PlanningError::new_err((error.to_string(), error.code()))
}

fn all(nodes: Vec<Address>) -> Vec<quorate::cluster::Address> {
    nodes.into_iter().map(|node| node.0).collect()
}

pub(crate) struct Creation(planning::Creation);

convert_to_python!(
    Creation(planning::Creation),
    "quorate._records.cluster_planning",
    "Creation",
    |py, creation| {
        let primaries = creation
            .primaries
            .iter()
            .map(|(index, slots)| Ok((*index, range(py, slots)?)));
        let primaries = primaries.collect::<PyResult<Vec<_>>>()?;
        make!(
            Records::get(py)?.creation,
            py,
            primaries,
            creation.replicas,
            creation.affinity
        )
    }
);

convert_from_python!(Creation, "quorate._records.cluster_planning", "Creation", |object| {
    let mut primaries = Vec::new();
    for primary in object.getattr("primaries")?.try_iter()? {
        let (index, slots): (usize, Bound<'_, PyRange>) = primary?.extract()?;
        let slot = |slot: isize| u16::try_from(slot).map_err(PyErr::from);
        primaries.push((index, slot(slots.start()?)?..=slot(slots.stop()? - 1)?));
    }
    planning::Creation {
        primaries,
        replicas: object.getattr("replicas")?.extract()?,
        affinity: object.getattr("affinity")?.extract()?,
    }
});

/// Plans a cluster of these nodes with `replicas` replicas per primary, as ``redis-cli --cluster create`` does.
///
/// Primaries are picked from the hosts in turn, and get consecutive slot ranges. Where possible, the nodes of a shard
/// are on different hosts. If the first assignment does not achieve that, replicas are swapped at random, as determined
/// by `seed`. Raises `PlanningError` if there are too few nodes, or one is listed twice.
#[pyfunction]
#[pyo3(signature = (nodes, replicas=0, seed=0))]
pub(crate) fn create(nodes: Vec<Address>, replicas: usize, seed: u64) -> PyResult<Creation> {
    planning::create(&all(nodes), replicas, seed)
        .map(Creation)
        .map_err(refused)
}

/// Implements `Creation.steps`.
#[pyfunction]
#[pyo3(signature = (creation, nodes, names, ip=None, bus_port=None))]
pub(crate) fn creation_steps(
    py: Python<'_>,
    creation: Creation,
    nodes: Vec<Address>,
    names: Vec<String>,
    ip: Option<String>,
    bus_port: Option<u16>,
) -> PyResult<Steps<'_>> {
    let planned = creation
        .0
        .try_steps(&all(nodes), &names, &planning::Meeting { ip, bus_port });
    steps(py, planned.map_err(refused)?)
}

/// Chooses `slots` slots to move to the primary `to`, as ``redis-cli --cluster reshard`` does.
///
/// Each source in `from_` contributes in proportion to its slot count, lowest slots first. Exactly `slots` slots move
/// if the sources have that many. Nodes are given by ID; if `from_` is empty, all other primaries are sources.
///
/// Raises `PlanningError` if the arguments are invalid, or if a slot is open, is unassigned or has a dead owner.
#[pyfunction]
#[pyo3(signature = (map, slots, to, from_=Vec::new()))]
pub(crate) fn reshard<'py>(
    py: Python<'py>,
    map: &Bound<'_, SlotMap>,
    slots: u16,
    to: &str,
    from_: Vec<String>,
) -> PyResult<Moves<'py>> {
    let map = map.get().lock(py)?;
    let from: Vec<&str> = from_.iter().map(String::as_str).collect();
    moves(py, planning::reshard(&map.core, slots, to, &from).map_err(refused)?)
}

/// Chooses the slot moves that give each primary its weighted share, as ``redis-cli --cluster rebalance`` does.
///
/// - `weights`: the weight of each node by its ID; 1 by default. A node of weight 0 gives up all its slots.
/// - `use_empty`: whether primaries without slots take part. Dead ones never do.
/// - `threshold`: the deviation from a node's share, in percent, that is tolerated. There are no moves if every primary
///   is within it.
///
/// Raises `PlanningError` if a weight is invalid, or if a slot is open, is unassigned or has a dead owner.
#[pyfunction]
#[pyo3(signature = (map, weights=HashMap::new(), *, use_empty=false, threshold=2.0))]
pub(crate) fn rebalance<'py>(
    py: Python<'py>,
    map: &Bound<'_, SlotMap>,
    weights: HashMap<String, f32>,
    use_empty: bool,
    threshold: f32,
) -> PyResult<Moves<'py>> {
    let mut weights: Vec<(String, f32)> = weights.into_iter().collect();
    weights.sort_by(|one, other| one.0.cmp(&other.0));
    let balance = planning::Balance {
        weights,
        use_empty,
        threshold,
    };
    let map = map.get().lock(py)?;
    moves(py, planning::rebalance(&map.core, &balance).map_err(refused)?)
}

/// A failover during these steps can delete the slot's keys. They are those of `move_slots`, without its checks.
///
/// Deprecated: can lose keys if the cluster changes while the steps run; use `quorate.cluster.operation`.
///
/// `from_` and `to` are each an address and a node ID. `others` are the addresses of the remaining primaries.
#[pyfunction]
#[pyo3(signature = (slot, from_, to, others, databases=0))]
pub(crate) fn move_slot<'py>(
    py: Python<'py>,
    slot: u16,
    from_: (Address, String),
    to: (Address, String),
    others: Vec<Address>,
    databases: u32,
) -> PyResult<Steps<'py>> {
    let planned = planning::move_slot(slot, (&from_.0.0, &from_.1), (&to.0.0, &to.1), &all(others));
    steps(py, planning::with_databases(planned, databases))
}

pub(crate) struct Move(planning::SlotMove);

convert_from_python!(Move, "quorate._records.cluster_planning", "SlotMove", |object| {
    planning::SlotMove {
        slot: object.getattr("slot")?.extract()?,
        from: object.getattr("from_")?.extract()?,
        to: object.getattr("to")?.extract()?,
    }
});

/// Returns the steps for `moves`, one slot after the other.
///
/// Deprecated: can lose keys if the cluster changes while the steps run; use `quorate.cluster.operation`.
///
/// `databases` is the value of ``CONFIG GET cluster-databases``, or 1 if there is no such setting. Without it, the
/// steps move database 0, and the old owner refuses to give up a slot that has keys in another. Unless it is 1, the old
/// owner gives up the slot first, so the two nodes redirect clients to each other until the next step.
///
/// Dead primaries get no commands. A primary that gives up its last slot becomes a replica, and gets no later commands.
/// Before a target claims a slot, the plan checks that the source has not failed over.
///
/// Raises `PlanningError` if a source or a target is down, a source does not own its slot, or a slot is open between
/// other nodes.
#[pyfunction]
#[pyo3(signature = (map, moves, databases=0))]
pub(crate) fn move_slots<'py>(
    py: Python<'py>,
    map: &Bound<'_, SlotMap>,
    moves: Vec<Move>,
    databases: u32,
) -> PyResult<Steps<'py>> {
    let moves: Vec<planning::SlotMove> = moves.into_iter().map(|one| one.0).collect();
    let planned = planning::move_slots(&map.get().lock(py)?.core, &moves).map_err(refused)?;
    steps(py, planning::with_databases(planned, databases))
}

choice!(
    /// The kind of server, which determines the commands for atomic slot migration.
    Servers,
    Valkey = "valkey",
    Redis = "redis"
);

/// Returns the steps that migrate slots atomically, with their keys in all databases. Clients never see a partly moved
/// slot.
///
/// `servers` is ``"valkey"`` (version 9 or later) or ``"redis"`` (8.4 or later). The last steps send each new owner an
/// ``EXISTS``, which it answers with ``MOVED`` if the slots did not arrive. Raises `PlanningError` if there are no
/// moves, a move is invalid or a slot is open.
///
/// Deprecated: use `quorate.cluster.operation`, which also waits through failures.
#[pyfunction]
pub(crate) fn migrate<'py>(
    py: Python<'py>,
    map: &Bound<'_, SlotMap>,
    moves: Vec<Move>,
    servers: Servers,
) -> PyResult<Steps<'py>> {
    let moves: Vec<planning::SlotMove> = moves.into_iter().map(|one| one.0).collect();
    let servers = match servers {
        Servers::Valkey => planning::Servers::Valkey,
        Servers::Redis => planning::Servers::Redis,
    };
    let steps_of = planning::migrate(&map.get().lock(py)?.core, &moves, servers);
    steps(py, steps_of.map_err(refused)?)
}

/// Parses the reply in an `AwaitMigration`. Returns whether the node's latest migration has succeeded and none is in
/// progress.
///
/// Redis retries a failed import without limit, so that counts as in progress. Raises `PlanningError` (code
/// ``migration_failed``) if the latest migration failed or was cancelled, or if the node lists none, as after a
/// restart.
#[pyfunction]
pub(crate) fn migration_over(reply: &Bound<'_, PyAny>) -> PyResult<bool> {
    planning::migration_over(&to_core(reply)?).map_err(refused)
}

pub(crate) struct NodeSlots(planning::NodeSlots);

convert_from_python!(NodeSlots, "quorate._records.cluster_planning", "NodeSlots", |object| {
    let Address(address) = object.getattr("address")?.extract()?;
    let owned: Vec<u16> = object
        .getattr("owned")?
        .try_iter()?
        .map(|slot| slot?.extract())
        .collect::<PyResult<_>>()?;
    planning::NodeSlots {
        address,
        name: object.getattr("name")?.extract()?,
        owned,
        migrating: object.getattr("migrating")?.extract()?,
        importing: object.getattr("importing")?.extract()?,
        keys: object.getattr("keys")?.extract()?,
    }
});

/// Plans a repair from each primary's report of its own slots, as ``redis-cli --cluster fix`` does.
///
/// Deprecated: can lose keys if the cluster changes while the steps run; use `quorate.cluster.operation`.
///
/// The plan closes open slots, assigns unowned slots, and gives each doubly owned slot to one node. That node receives
/// the keys of all others that own or import the slot, even if they were counted empty. A migration that both sides
/// know of is always completed. `databases` is the number of databases, as in `move_slots`.
///
/// `maps` are the ``CLUSTER NODES`` of every node in `nodes`. They show which primaries are missing. If the plan could
/// lose their keys, this raises `PlanningError` (code ``primary_unreachable``). `force` gives those keys up. Without
/// `maps`, the plan stops with ``Slot … is already busy`` at an unowned slot that may be such a primary's.
#[pyfunction]
#[pyo3(signature = (nodes, databases=0, *, maps=Vec::new(), force=false))]
pub(crate) fn fix<'py>(
    py: Python<'py>,
    nodes: Vec<NodeSlots>,
    databases: u32,
    maps: Vec<Bound<'_, SlotMap>>,
    force: bool,
) -> PyResult<Steps<'py>> {
    let nodes: Vec<planning::NodeSlots> = nodes.into_iter().map(|node| node.0).collect();
    let options = planning::FixOptions {
        maps: &cores(py, &maps)?,
        databases,
        force,
    };
    steps(py, planning::try_fix(&nodes, &options).map_err(refused)?)
}

pub(super) fn moves(py: Python<'_>, moves: Vec<planning::SlotMove>) -> PyResult<Moves<'_>> {
    let records = Records::get(py)?;
    let moves = moves
        .into_iter()
        .map(|one| make!(records.slot_move, py, one.slot, one.from, one.to));
    list(py, moves).map(Moves)
}

fn steps(py: Python<'_>, steps: Vec<planning::Step>) -> PyResult<Steps<'_>> {
    use planning::Step;

    let records = Records::get(py)?;
    let mut last = LastAddress::default();
    let addresses = |nodes: &[quorate::cluster::Address]| list(py, nodes.iter().map(|node| address(py, node)));
    let step = |step| match step {
        Step::Command { node, argv } => {
            let argv = PyList::new(py, argv.iter().map(|arg| PyBytes::new(py, arg)))?;
            make!(records.command, py, last.of(py, node)?, argv)
        }
        Step::MigrateKeys { slot, from, to } => {
            make!(records.migrate_keys, py, slot, address(py, &from)?, address(py, &to)?)
        }
        Step::AwaitAgreement { nodes } => make!(records.await_agreement, py, addresses(&nodes)?),
        Step::AwaitEpochs { nodes } => make!(records.await_epochs, py, addresses(&nodes)?),
        Step::MigrateKeysInDatabases {
            slot,
            databases,
            from,
            to,
        } => make!(
            records.migrate_keys_in_databases,
            py,
            slot,
            databases,
            address(py, &from)?,
            address(py, &to)?
        ),
        Step::AwaitMigration { node, argv } => {
            let argv = PyList::new(py, argv.iter().map(|arg| PyBytes::new(py, arg)))?;
            make!(records.await_migration, py, last.of(py, node)?, argv)
        }
        // Unreachable: the enum is `non_exhaustive`, but the binding is built with its own version of the core.
        other => Err(PyNotImplementedError::new_err(format!("{other:?}"))),
    };
    list(py, steps.into_iter().map(step)).map(Steps)
}

/// `list[SlotMove]`
pub(crate) struct Moves<'py>(Bound<'py, PyList>);

/// `list[Step]`
pub(crate) struct Steps<'py>(Bound<'py, PyList>);

crate::data::typed_result!(
    Moves,
    PyList,
    type_hint_subscript!(
        type_hint_identifier!("builtins", "list"),
        type_hint_identifier!("quorate._records.cluster_planning", "SlotMove")
    )
);
crate::data::typed_result!(
    Steps,
    PyList,
    type_hint_subscript!(
        type_hint_identifier!("builtins", "list"),
        type_hint_identifier!("quorate._records.cluster_planning", "Step")
    )
);
