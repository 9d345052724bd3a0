//! The decisions of `quorate.testing`: its systems, its drills, its storms and its reports.

use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::PyDict;
use quorate_simulator::{Rerun, System, Time, Verdict, runs};

use crate::lock::Lock;
use crate::sim::{World, setting_lines};

type Faults = Vec<Vec<(Time, String)>>;

/// Returns the world of a system, whose servers are ready. `settings` replace the system's own.
#[pyfunction]
#[pyo3(signature = (system, settings: "dict[str, bool | float | str]"))]
pub(crate) fn world_for_guests(py: Python<'_>, system: &str, settings: &Bound<'_, PyDict>) -> PyResult<World> {
    let system = find_system(system)?;
    let world = World::from_script(&(system.script() + &setting_lines(system.kind(), settings)?))?;
    world.0.lock(py)?.start_system(system);
    Ok(world)
}

fn find_system(name: &str) -> PyResult<System> {
    let names = Vec::from_iter(System::all().map(System::name)).join(", ");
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

/// Returns the number of runs at a time. Raises `ValueError` if `asked` is impossible.
#[pyfunction]
pub(crate) fn concurrent_runs(asked: Option<i64>, usual: usize, has_fixed_ports: bool) -> PyResult<usize> {
    let asked = asked.map(|jobs| usize::try_from(jobs).unwrap_or(0));
    runs::concurrent_runs(asked, usual, has_fixed_ports).map_err(PyValueError::new_err)
}

/// Raises `ValueError` if a run's timeout, in microseconds, is too short.
#[pyfunction]
pub(crate) fn check_timeout(timeout: Option<Time>) -> PyResult<()> {
    let explain = |reason| PyValueError::new_err(format!("{reason}; a number counts microseconds"));
    runs::time_limit(timeout).map(drop).map_err(explain)
}

/// Returns the report of a storm's failed run, from the world's report.
#[pyfunction]
pub(crate) fn storm_report(seed: u64, cause: &str, remark: &str, findings: &str) -> String {
    runs::storm_report(seed, cause, remark, findings, &format!("storm(..., seed={seed})"))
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

/// Returns whether a world's script still has its whole run.
#[pyfunction]
pub(crate) fn can_replay(py: Python<'_>, world: &World) -> PyResult<bool> {
    Ok(world.0.lock(py)?.can_replay())
}

/// Returns the numbers of lost and of repeated writes.
#[pyfunction]
pub(crate) fn write_counts(py: Python<'_>, world: &World) -> PyResult<(usize, usize)> {
    let world = &mut *world.0.lock(py)?;
    Ok(py.detach(move || world.write_counts()))
}

/// Returns a warning if the program has used commands that the simulator lacks.
#[pyfunction]
pub(crate) fn unsupported_warning(py: Python<'_>, world: &World) -> PyResult<Option<String>> {
    Ok(world.0.lock(py)?.unsupported_warning())
}

/// Plans and judges the runs of a drill. Raises `ValueError` if `probe`, the run without faults, did no work.
#[pyclass(frozen, module = "quorate._quorate")]
pub(crate) struct Drill(pub(crate) Lock<quorate_simulator::Drill>);

#[pymethods]
impl Drill {
    #[new]
    fn new(py: Python<'_>, probe: &World) -> PyResult<Self> {
        let drill = quorate_simulator::Drill::new(&*probe.0.lock(py)?);
        Ok(Self(Lock::new(drill.map_err(PyValueError::new_err)?)))
    }

    /// Checks the names of incidents, and returns them in order, without the skipped ones. No name selects all.
    #[staticmethod]
    fn select(system: &str, names: Vec<String>, skipped: Vec<String>) -> PyResult<Vec<&'static str>> {
        let selected = quorate_simulator::Drill::select_except(find_system(system)?, &names, &skipped);
        selected.map_err(|error| crate::error::sim(&error))
    }

    /// Judges a run. Returns its row as JSON, and as text. If it has failed, `save` is called, and returns the path of its script.
    fn finished(
        &self,
        py: Python<'_>,
        world: &World,
        failure: Option<String>,
        repeat: String,
        save: &Bound<'_, PyAny>,
        lab: Option<String>,
    ) -> PyResult<(String, String)> {
        let rerun = || Rerun {
            repeat,
            script_path: save
                .call0()
                .map(|path| path.to_string())
                .map_err(|error| error.to_string()),
            lab,
        };
        let row = self.0.lock(py)?.finished(&*world.0.lock(py)?, failure, rerun);
        let row = row.ok_or_else(|| PyValueError::new_err("the world has no planned incident"))?;
        Ok((serde_json::json!(row).to_string(), row.to_string()))
    }

    /// Returns the number of runs that an incident needs.
    fn runs(&self, py: Python<'_>, incident: &str) -> PyResult<usize> {
        Ok(self.0.lock(py)?.runs(incident))
    }

    /// Returns the runs of these incidents, each with its index.
    fn schedule(&self, py: Python<'_>, incidents: Vec<String>) -> PyResult<Vec<(String, usize)>> {
        let runs = self.0.lock(py)?.schedule(incidents.iter().map(String::as_str));
        Ok(runs.into_iter().map(|(name, index)| (name.into(), index)).collect())
    }

    /// Returns the verdict, the table, and the rows as JSON.
    fn summary(&self, py: Python<'_>) -> PyResult<(&'static str, String, String)> {
        let drill = self.0.lock(py)?;
        let rows = serde_json::json!(drill.rows()).to_string();
        Ok((drill.verdict().name(), drill.to_string(), rows))
    }
}

/// Decides the runs of a storm. `probe` is the world of a run without faults.
#[pyclass(frozen, module = "quorate._quorate")]
pub(crate) struct FaultSearch(Lock<quorate_simulator::FaultSearch>);

#[pymethods]
impl FaultSearch {
    #[new]
    fn new(py: Python<'_>, probe: &World, seeds: u64, seed: Option<u64>, incidents: bool) -> PyResult<Self> {
        let search = quorate_simulator::FaultSearch::new(probe.0.lock(py)?.branch(), seeds, seed);
        Ok(Self(Lock::new(search.with_incidents(incidents))))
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
    fn finished(
        &self,
        py: Python<'_>,
        id: u64,
        applied: Faults,
        writes: (usize, usize),
        has_failed: bool,
    ) -> PyResult<Option<(u64, u64)>> {
        let mut search = self.0.lock(py)?;
        search.count_writes(writes);
        Ok(search.finished(id, &applied, has_failed))
    }

    /// Returns the time after which a scenario counts as hung, given that of its run without faults.
    #[staticmethod]
    fn default_timeout(probe_time: Time) -> Time {
        quorate_simulator::FaultSearch::default_timeout(probe_time)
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
