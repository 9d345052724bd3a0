//! `quorate.cluster.decide`.

use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use quorate::cluster::{self, Owner};

use super::records::{Address, Decision, Records, Slot, address_or_none};
use crate::data::{convert_from_python, word};
use crate::object::{Style, object};
use crate::record::make;
use pyo3::inspect::PyStaticExpr;
use pyo3::type_hint_identifier;

pub(crate) struct SlotServing(cluster::SlotServing);

convert_from_python!(SlotServing, "quorate._records.cluster", "SlotServing", |object| {
    let address = |name: &str| -> PyResult<Option<cluster::Address>> {
        let address: Option<Address> = object.getattr(name)?.extract()?;
        Ok(address.map(|address| address.0))
    };
    let words = [("nobody", 0), ("me", 1), ("my_primary", 2), ("other", 3)];
    let owner = match (word(&object.getattr("owner")?, "owner", &words)?, address("address")?) {
        (0, _) => Owner::Nobody,
        (1, _) => Owner::Me,
        (2, Some(address)) => Owner::MyPrimary(address),
        (_, Some(address)) => Owner::Other(address),
        (_, None) => {
            return Err(PyValueError::new_err("an owner other than this node needs an address"));
        }
    };
    cluster::SlotServing {
        owner,
        migrating_to: address("migrating_to")?,
        importing: object.getattr("importing")?.extract()?,
    }
});

pub(crate) struct Asked(cluster::Asked);

convert_from_python!(Asked, "quorate._records.cluster", "Asked", |object| {
    macro_rules! asked {
        ($($field:ident),+ $(,)?) => {{
            let keys = object.getattr("keys")?.extract()?;
            let distinct_keys: Option<u32> = object.getattr("distinct_keys")?.extract()?;
            cluster::Asked {
                keys,
                distinct_keys: distinct_keys.unwrap_or(keys),
                $($field: object.getattr(stringify!($field))?.extract()?,)+
            }
        }};
    }
    asked!(
        missing_keys,
        several_slots,
        write,
        pubsub_shard,
        migrate,
        asking,
        readonly,
        cluster_down,
        allow_reads_when_down,
        allow_pubsub_when_down,
    )
});

/// Decides whether a node serves, redirects or rejects a command whose first key hashes to `slot`.
///
/// `serving` is the node's state for that slot, and `asked` describes the command. The checks run in the server's
/// order.
///
/// >>> from quorate.cluster import Asked, SlotServing, decide
/// >>> str(decide(3999, SlotServing("other", ("10.0.0.2", 6379)), Asked(keys=1)))
/// 'MOVED 3999 10.0.0.2:6379'
#[pyfunction]
pub(crate) fn decide<'py>(py: Python<'py>, slot: Slot, serving: SlotServing, asked: Asked) -> PyResult<Decision<'py>> {
    let decision = cluster::decide(slot.0, &serving.0, &asked.0);
    let (kind, slot, address) = match &decision {
        cluster::Decision::Moved { slot, address } => ("moved".into(), Some(*slot), Some(address)),
        cluster::Decision::Ask { slot, address } => ("ask".into(), Some(*slot), Some(address)),
        cluster::Decision::Serve
        | cluster::Decision::TryAgain
        | cluster::Decision::CrossSlot
        | cluster::Decision::SlotUnserved
        | cluster::Decision::ClusterDown
        | cluster::Decision::ClusterDownReadOnly => {
            (object(py, &decision, Style::SNAKE)?.extract::<String>()?, None, None)
        }
        other => return Err(pyo3::exceptions::PyNotImplementedError::new_err(format!("{other:?}"))),
    };
    let address = address_or_none(py, address)?;
    make!(
        Records::get(py)?.decision,
        py,
        kind,
        slot,
        address,
        decision.to_string()
    )
    .map(Decision)
}
