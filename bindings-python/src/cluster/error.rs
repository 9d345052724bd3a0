//! Converts the cluster's errors to exceptions.

use pyo3::prelude::*;
use quorate::cluster;

use super::records::Records;
use crate::error::{
    KeysError, MergeError, NoPlurality, PlanError, RouteError, TooManyRetries, TopologyError, UnknownOutcome,
};
use crate::record::make;
use crate::resp::value::to_python;

#[cold]
pub(super) fn topology(error: cluster::TopologyError) -> PyErr {
    TopologyError::new_err((error.to_string(), error.code()))
}

#[cold]
pub(super) fn plurality(error: cluster::NoPlurality) -> PyErr {
    NoPlurality::new_err((error.to_string(), error.code()))
}

#[cold]
pub(super) fn keys(error: cluster::KeysError) -> PyErr {
    KeysError::new_err((error.to_string(), error.code()))
}

#[cold]
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
pub(super) fn plan(error: cluster::PlanError) -> PyErr {
    match error {
        cluster::PlanError::Keys(error) => keys(error),
        error => PlanError::new_err((error.to_string(), error.code())),
    }
}

#[cold]
pub(super) fn merge(py: Python<'_>, error: cluster::MergeError) -> PyErr {
    let (text, code) = (error.to_string(), error.code());
    let cluster::MergeError::Failed { failed, .. } = error else {
        return MergeError::new_err((text, code));
    };
    let failure = |failure: cluster::PartFailure| {
        let error = failure.error.map(|error| to_python(py, &error)).transpose()?;
        make!(Records::get(py)?.part_failure, py, failure.part, error).map(Bound::unbind)
    };
    match failed.into_iter().map(failure).collect::<PyResult<Vec<Py<PyAny>>>>() {
        Ok(failed) => MergeError::new_err((text, code, failed)),
        Err(raised) => raised,
    }
}

#[cold]
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
pub(super) fn route(py: Python<'_>, error: cluster::RouteError) -> PyErr {
    let (text, code) = (error.to_string(), error.code());
    match error {
        cluster::RouteError::Plan(error) => plan(error),
        cluster::RouteError::Merge(error) => merge(py, error),
        cluster::RouteError::Unknown => UnknownOutcome::new_err((text, code)),
        cluster::RouteError::TooManyRetries { tries, last } => {
            match last.map(|last| to_python(py, &last).map(Bound::unbind)).transpose() {
                Ok(last) => TooManyRetries::new_err((text, code, tries, last)),
                Err(raised) => raised,
            }
        }
        _ => RouteError::new_err((text, code)),
    }
}
