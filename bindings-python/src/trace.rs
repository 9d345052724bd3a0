//! `quorate.trace`: the checker of Raft traces. `python/quorate/trace` turns its results into dataclasses.

use pyo3::prelude::*;
use pyo3::types::PyBytes;
use quorate_trace::Trace;

use crate::error;
use crate::object::{Style, object};

/// Checks files, each given as its name and content. Returns the report as a dict, and as text.
#[pyfunction]
pub(crate) fn check_trace<'py>(
    py: Python<'py>,
    files: Vec<(String, Bound<'py, PyBytes>)>,
) -> PyResult<(Bound<'py, PyAny>, String)> {
    let files = Vec::from_iter(files.iter().map(|(name, content)| (name.as_str(), content.as_bytes())));
    let report = py.detach(|| Trace::parse(&files).map(|trace| trace.check()));
    let report = report.map_err(|failed| error::trace(&failed))?;
    Ok((object(py, &report, Style::JSON)?, report.to_string()))
}
