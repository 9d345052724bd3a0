//! The decisions of `quorate.testing`: its systems, its storms and its reports.

use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::PyDict;
use quorate_simulator::{System, Time, Verdict};

use crate::lock::Lock;
use crate::sim::{World, setting_lines};

type Faults = Vec<Vec<(Time, String)>>;

/// Returns the world of a system, whose servers are ready. `settings` replace the system's own.
#[pyfunction]
#[pyo3(signature = (system, settings: "dict[str, bool | float | str]"))]
pub(crate) fn world_for_guests(py: Python<'_>, system: &str, settings: &Bound<'_, PyDict>) -> PyResult<World> {
    let system = find_system(system)?;
    let world = World::from_script(&(system.script() + &setting_lines(system.kind(), settings)?))?;
    world.0.lock(py)?.start_servers();
    Ok(world)
}

fn find_system(name: &str) -> PyResult<System> {
    let names = System::ALL.map(System::name).join(", ");
    System::named(name).ok_or_else(|| PyValueError::new_err(format!("system must be one of {names}, found {name:?}")))
}

/// Returns the URL of a system's machine at `address`.
#[pyfunction]
pub(crate) fn system_url(system: &str, address: &str, password: &str) -> PyResult<String> {
    Ok(find_system(system)?.url(address, password))
}

/// Parses a duration into microseconds. Returns `None` if it is invalid.
#[pyfunction]
pub(crate) fn parse_time(text: &str) -> Option<Time> {
    quorate_simulator::parse_time(text)
}

/// Returns those of a world's first `count` planned faults that took effect, with the times at which they did.
#[pyfunction]
pub(crate) fn applied_faults(py: Python<'_>, world: &World, count: usize) -> PyResult<Faults> {
    Ok(world.0.lock(py)?.applied_faults(count))
}

/// Returns a world's report, with the path of its saved script and a link to the Lab at `lab`.
#[pyfunction]
pub(crate) fn linked_report(py: Python<'_>, world: &World, path: &str, lab: Option<&str>) -> PyResult<String> {
    let world = &mut *world.0.lock(py)?;
    Ok(py.detach(move || world.linked_report(path, lab)))
}

/// Decides the runs of a storm. `probe` is the world of a run without faults.
#[pyclass(frozen, module = "quorate._quorate")]
pub(crate) struct FaultSearch(Lock<quorate_simulator::FaultSearch>);

#[pymethods]
impl FaultSearch {
    #[new]
    fn new(py: Python<'_>, probe: &World, seeds: u64, seed: Option<u64>) -> PyResult<Self> {
        let search = quorate_simulator::FaultSearch::new(probe.0.lock(py)?.branch(), seeds, seed);
        Ok(Self(Lock::new(search)))
    }

    /// Returns the line for the report of a failed run, if its faults may not be the cause.
    #[staticmethod]
    fn remark(has_faults: bool, recurred: bool) -> &'static str {
        quorate_simulator::FaultSearch::remark(has_faults, recurred)
    }

    /// Returns the ID, the seed and the faults of a run to start, or `None` if there is none now.
    fn next_run(&self, py: Python<'_>) -> PyResult<Option<(u64, u64, Faults)>> {
        Ok(self.0.lock(py)?.next_run().map(|run| (run.id, run.seed, run.faults)))
    }

    /// Records a run's outcome. Returns the number of seeds that are done and of all, unless the run was for shrinking.
    fn finished(&self, py: Python<'_>, id: u64, applied: Faults, has_failed: bool) -> PyResult<Option<(u64, u64)>> {
        Ok(self.0.lock(py)?.finished(id, &applied, has_failed))
    }

    /// Returns a warning if the program has used commands that the simulator lacks.
    fn warning(&self, py: Python<'_>) -> PyResult<Option<String>> {
        Ok(self.0.lock(py)?.warning())
    }

    /// Returns the ID of the smallest failed run and whether its failure recurred, if that is the verdict.
    fn failure(&self, py: Python<'_>) -> PyResult<Option<(u64, bool)>> {
        Ok(match self.0.lock(py)?.verdict() {
            Some(Verdict::Failed { id, recurred, .. }) => Some((id, recurred)),
            _ => None,
        })
    }

    /// Returns the verdict's text, the number of runs, and the number of faults of each kind. There are none if the
    /// runs have not passed.
    #[expect(clippy::type_complexity, reason = "the stub shows the tuple")]
    fn summary(&self, py: Python<'_>) -> PyResult<(String, u64, Vec<(String, u64)>)> {
        Ok(match self.0.lock(py)?.verdict() {
            Some(Verdict::Passed { runs, faults, summary }) => (summary, runs, faults),
            Some(Verdict::NoFaults { message }) => (message, 0, Vec::new()),
            Some(Verdict::Failed { .. }) | None => Default::default(),
        })
    }
}
