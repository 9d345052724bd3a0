//! The ports of `quorate.testing.Servers`. The `quorate` command's listener serves them, on a thread without the GIL.

use pyo3::exceptions::{PyOSError, PyRuntimeError};
use pyo3::prelude::*;
use quorate_cli::embedded::{Error, ServedWorld};
use quorate_simulator::{SECOND, Time};

use crate::error;
use crate::lock::Lock;
use crate::sim::World;
use crate::testing::Drill;

/// The simulated time between two checks for signals.
const SLICE: Time = 60 * SECOND;

/// Serves a copy of a world. `ports` has the ports of the first machines, or 0 for a free one.
#[pyclass(frozen, module = "quorate._quorate")]
pub(crate) struct Listener(ServedWorld);

#[pymethods]
impl Listener {
    #[new]
    fn new(py: Python<'_>, world: &World, real_time: bool, ports: Vec<u16>) -> PyResult<Self> {
        let world = world.0.lock(py)?.branch();
        ServedWorld::start(world, &ports, !real_time).map(Self).map_err(convert)
    }

    /// The port of each machine.
    #[getter]
    fn ports(&self) -> Vec<u16> {
        self.0.ports.clone()
    }

    /// Returns a copy of the world.
    fn world(&self, py: Python<'_>) -> PyResult<World> {
        Ok(World(Lock::new(self.call(py, |world| Ok(world.branch()))?)))
    }

    /// Answers a question.
    fn ask(&self, py: Python<'_>, question: String) -> PyResult<String> {
        self.call(py, move |world| world.ask(&question))
    }

    /// Applies an action.
    fn act(&self, py: Python<'_>, action: String) -> PyResult<()> {
        self.call(py, move |world| world.act(&action))?;
        self.check_ports(py)
    }

    /// Schedules an action for `after` microseconds from now.
    fn plan(&self, py: Python<'_>, after: Time, action: String) -> PyResult<()> {
        self.call(py, move |world| world.plan(after, &action))
    }

    /// Plans the run of a drill's incident with this index.
    fn plan_incident(&self, py: Python<'_>, drill: &Drill, incident: String, index: usize) -> PyResult<()> {
        let drill = drill.0.lock(py)?.clone();
        self.call(py, move |world| drill.plan_run(world, &incident, index))
    }

    /// Returns the reason to end a run that has taken `elapsed` microseconds, if there is one.
    fn overdue(&self, py: Python<'_>, elapsed: Time, timeout: Option<Time>) -> PyResult<Option<String>> {
        self.call(py, move |world| Ok(world.overdue_run("the scenario", elapsed, timeout)))
    }

    /// Returns why a test fails although its program has not. The first `count` planned faults are a storm's.
    fn failure(&self, py: Python<'_>, count: usize, is_strict: bool) -> PyResult<Option<String>> {
        self.call(py, move |world| Ok(world.run_failure(count, is_strict)))
    }

    /// Advances the clock by `duration` microseconds.
    fn advance(&self, py: Python<'_>, mut duration: Time) -> PyResult<()> {
        loop {
            let slice = duration.min(SLICE);
            self.call(py, move |world| Ok(world.serve_guests(slice, 0)))?;
            duration -= slice;
            if duration == 0 {
                return self.check_ports(py);
            }
            py.check_signals()?;
        }
    }

    /// Crashes a master or the leader. Returns its number, and that of its successor.
    fn failover(&self, py: Python<'_>, machine: Option<u64>) -> PyResult<(u64, u64)> {
        self.call(py, move |world| world.fail_over(machine))
    }

    /// Closes all ports and connections.
    fn close(&self, py: Python<'_>) {
        py.detach(|| self.0.close());
    }
}

impl Listener {
    fn call<T: Send + 'static>(
        &self,
        py: Python<'_>,
        job: impl FnOnce(&mut quorate_simulator::World) -> Result<T, quorate_simulator::Error> + Send + 'static,
    ) -> PyResult<T> {
        py.detach(|| Ok(self.0.with_world(job)??)).map_err(convert)
    }

    fn check_ports(&self, py: Python<'_>) -> PyResult<()> {
        py.detach(|| self.0.check_ports()).map_err(convert)
    }
}

fn convert(failure: Error) -> PyErr {
    match &failure {
        Error::Simulator(refusal) => error::sim(refusal),
        Error::Io { cause, .. } => PyOSError::new_err((cause.raw_os_error(), failure.to_string())),
        Error::Invalid(_) | Error::Stopped => PyRuntimeError::new_err(failure.to_string()),
    }
}
