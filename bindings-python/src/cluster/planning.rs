//! `quorate.cluster.planning`.

use std::collections::HashMap;

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::types::PyList;
use pyo3::{type_hint_identifier, type_hint_subscript};
use quorate::cluster::planning;

use super::map::SlotMap;
use super::records::{Address, list, range};
use crate::data::convert_to_python;
use crate::error::PlanningError;
use crate::record::{make, records};

records!("quorate._records.cluster_planning" {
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

pub(super) fn moves(py: Python<'_>, moves: Vec<planning::SlotMove>) -> PyResult<Moves<'_>> {
    let records = Records::get(py)?;
    let moves = moves
        .into_iter()
        .map(|one| make!(records.slot_move, py, one.slot, one.from, one.to));
    list(py, moves).map(Moves)
}

/// `list[SlotMove]`
pub(crate) struct Moves<'py>(Bound<'py, PyList>);

crate::data::typed_result!(
    Moves,
    PyList,
    type_hint_subscript!(
        type_hint_identifier!("builtins", "list"),
        type_hint_identifier!("quorate._records.cluster_planning", "SlotMove")
    )
);
