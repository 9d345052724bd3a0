//! `quorate.sim`: simulated worlds. This module does not depend on the kinds of machines in them.

use std::ops::DerefMut;

use pyo3::exceptions::PyTypeError;
use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::types::{PyBool, PyBytes, PyDict, PyFloat, PyInt};
use pyo3::{type_hint_identifier, type_hint_subscript};
use quorate_simulator::{Config, Error, GuestOutput, Kind, MILLISECOND, SECOND, Time, print_time};

use crate::data::Data;
use crate::error;
use crate::lock::Lock;
use crate::object::{Style, object};

/// The simulated time between two checks for a signal, such as Ctrl-C.
const SLICE: Time = 100 * MILLISECOND;

/// A deterministic simulation of machines, clients and a network. All times are simulated microseconds.
///
/// - `kind`: ``"raft"`` (the default) for one Raft group, ``"sentinel"`` for replicating Redis servers and sentinels,
///   ``"cluster"`` for a Redis Cluster, or ``"revision"`` for etcd members with clients that write, lock and watch.
/// - `settings`: see `Settings`. A duration is in microseconds, or text such as ``"10ms"``. A probability is from 0 to
///   1, or text such as ``"2%"``.
///
/// Raises `SimError` for an unknown kind or an invalid setting.
///
/// >>> from quorate.sim import MILLISECOND, SECOND, World
/// >>> world = World("raft", nodes=5, seed=7, latency=10 * MILLISECOND)
/// >>> world.until("leader != none", within=SECOND)
/// True
/// >>> leader, then = world.ask("leader"), world.moment()
/// >>> world.act(f"crash {leader}")
/// >>> world.run_for(SECOND)
/// >>> world.ask("leader") in ("none", leader)
/// False
/// >>> world.violations()
/// []
/// >>> world.seek_moment(then)                            # back to before the crash
/// >>> world.ask("leader") == leader
/// True
#[pyclass(frozen, module = "quorate.sim")]
pub(crate) struct World(pub(crate) Lock<quorate_simulator::World>);

#[pymethods]
impl World {
    #[new]
    #[pyo3(signature = (kind="raft", **settings: "bool | int | float | str"))]
    fn new(kind: &str, settings: Option<Bound<'_, PyDict>>) -> PyResult<Self> {
        // An unknown kind is rejected when the script is parsed.
        let lines = settings
            .zip(Kind::named(kind))
            .map(|(settings, kind)| setting_lines(kind, &settings));
        Self::from_script(&format!("{kind}\n{}", lines.transpose()?.unwrap_or_default()))
    }

    /// Creates a world from a scenario script. Call `run` to execute its steps. ``docs/reference/scripts.md``
    /// describes the syntax.
    ///
    /// Raises `SimError` with code ``invalid_script`` and the line number, or with ``broken_rules_absent`` if the
    /// script breaks a safety rule and this build does not support that.
    #[staticmethod]
    pub(crate) fn from_script(text: &str) -> PyResult<Self> {
        let world = quorate_simulator::World::from_script(text);
        world
            .map(|world| Self(Lock::new(world)))
            .map_err(|failed| error::sim(&failed))
    }

    /// Runs the world's script to its end, and returns the report.
    fn run(&self, py: Python<'_>) -> PyResult<Report> {
        let mut world = self.0.lock(py)?;
        let world = world.deref_mut();
        Ok(py.detach(|| Report(world.run())))
    }

    /// Runs the next line of the world's script and returns its number, or `None` at the end.
    ///
    /// A failed expectation is added to the `report`, and does not stop the script.
    fn run_line(&self, py: Python<'_>) -> PyResult<Option<usize>> {
        let mut world = self.0.lock(py)?;
        let world = world.deref_mut();
        Ok(py.detach(|| world.run_line()))
    }

    /// Returns the report for the script's lines that have run so far.
    fn report(&self, py: Python<'_>) -> PyResult<Report> {
        let world = self.0.lock(py)?;
        Ok(Report(world.report()))
    }

    /// Processes the next event. Returns whether there was one.
    fn step(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.0.lock(py)?.step())
    }

    /// Runs until the time `at`, in microseconds, processing everything that is due by then. Does nothing if `at` has
    /// passed.
    fn run_until(&self, py: Python<'_>, at: Time) -> PyResult<()> {
        let mut world = self.0.lock(py)?;
        run_in_slices(py, &mut world, at, |world, until| {
            world.run_until(until);
            Ok(false)
        })?;
        Ok(())
    }

    /// Runs for `duration` microseconds.
    fn run_for(&self, py: Python<'_>, duration: Time) -> PyResult<()> {
        let mut world = self.0.lock(py)?;
        let at = world.now().saturating_add(duration);
        run_in_slices(py, &mut world, at, |world, until| {
            world.run_until(until);
            Ok(false)
        })?;
        Ok(())
    }

    /// Runs until `predicate` holds, for at most `within` microseconds (10 seconds by default). Returns whether it
    /// holds.
    ///
    /// `predicate` is written as in a script: ``"leader != none"``, ``"commit 1 >= 3"``. Raises `SimError` (code
    /// ``invalid_question``) if it cannot be parsed.
    #[pyo3(signature = (predicate, within=10 * SECOND))]
    fn until(&self, py: Python<'_>, predicate: &str, within: Time) -> PyResult<bool> {
        let mut world = self.0.lock(py)?;
        let at = world.now().saturating_add(within);
        run_in_slices(py, &mut world, at, |world, until| {
            world.until(predicate, until - world.now())
        })
    }

    /// Applies an action now, such as ``"crash 3"``, ``"partition 1 2 | 3 4 5"`` or ``"ask c1 x=1"``.
    ///
    /// ``docs/reference/scripts.md`` lists the actions. After a seek backwards, this discards the old future;
    /// use `branch` to keep it. Raises `SimError` if the action is invalid or impossible. The code ``refused`` means
    /// that a machine rejected it, which still counts as part of the run.
    fn act(&self, py: Python<'_>, action: &str) -> PyResult<()> {
        let mut world = self.0.lock(py)?;
        world.act(action).map_err(|failed| error::sim(&failed))
    }

    /// Answers a question as written in scripts, such as ``"leader"``, ``"commit 1"`` or ``"value 3 x"``.
    ///
    /// Raises `SimError` (code ``invalid_question``) if it is unknown or refers to something that does not exist.
    fn ask(&self, py: Python<'_>, question: &str) -> PyResult<String> {
        let world = self.0.lock(py)?;
        world.ask(question).map_err(|failed| error::sim(&failed))
    }

    /// Seeks backwards or forwards to the time `at`, in microseconds. All events and actions up to then are in effect.
    fn seek(&self, py: Python<'_>, at: Time) -> PyResult<()> {
        let mut world = self.0.lock(py)?;
        if at < world.now() {
            let world = world.deref_mut();
            py.detach(|| world.seek(at));
        }
        run_in_slices(py, &mut world, at, |world, until| {
            world.seek(until);
            Ok(false)
        })?;
        Ok(())
    }

    /// Seeks backwards or forwards to the point at which `events` events have been processed, including its actions.
    fn seek_event(&self, py: Python<'_>, events: u64) -> PyResult<()> {
        let mut world = self.0.lock(py)?;
        let world = world.deref_mut();
        const BATCH: u64 = 10_000;
        loop {
            let before = world.event_count();
            let next = match before < events {
                true => events.min(before.saturating_add(BATCH)),
                false => events,
            };
            py.detach(|| world.seek_event(next));
            py.check_signals()?;
            // The world may run out of events.
            if next == events || world.event_count() == before {
                return Ok(());
            }
        }
    }

    /// Returns the current point in the run, for `seek_moment`. Several moments may have the same time.
    fn moment(&self, py: Python<'_>) -> PyResult<Moment> {
        Ok(Moment(self.0.lock(py)?.moment()))
    }

    /// Seeks to a moment that `moment` returned. Raises `SimError` (code ``no_such_moment``) for one of another branch.
    fn seek_moment(&self, py: Python<'_>, moment: Moment) -> PyResult<()> {
        let mut world = self.0.lock(py)?;
        let world = world.deref_mut();
        let sought = py.detach(|| world.seek_moment(moment.0));
        sought.map_err(|failed| error::sim(&failed))
    }

    /// Returns an independent copy of the world at the current moment, without its future.
    fn branch(&self, py: Python<'_>) -> PyResult<Self> {
        Ok(Self(Lock::new(self.0.lock(py)?.branch())))
    }

    /// The simulated time, in microseconds since the world began.
    #[getter]
    fn now(&self, py: Python<'_>) -> PyResult<Time> {
        Ok(self.0.lock(py)?.now())
    }

    /// The number of events processed.
    #[getter]
    fn event_count(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.event_count())
    }

    /// Returns the current state as a `View`: machines, logs, timers, messages in flight and clients.
    fn view<'py>(&self, py: Python<'py>) -> PyResult<View<'py>> {
        object(py, &self.0.lock(py)?.view(), Style::JSON).map(View)
    }

    /// Returns the recorded events from index `start` on, each an `Event`. Seeking backwards shortens the list.
    #[pyo3(signature = (start=0))]
    fn events<'py>(&self, py: Python<'py>, start: usize) -> PyResult<Events<'py>> {
        let world = self.0.lock(py)?;
        object(py, world.events_from(start), Style::JSON).map(Events)
    }

    /// Returns the clients' operations and their outcomes, each an `Operation`.
    fn history<'py>(&self, py: Python<'py>) -> PyResult<Operations<'py>> {
        object(py, self.0.lock(py)?.history(), Style::JSON).map(Operations)
    }

    /// Returns the first `Violation` of each invariant. The list is empty if all invariants hold.
    fn violations<'py>(&self, py: Python<'py>) -> PyResult<Violations<'py>> {
        object(py, self.0.lock(py)?.violations(), Style::JSON).map(Violations)
    }

    /// Returns a text space-time diagram of the events between two times in microseconds; by default, of all events.
    ///
    /// Time runs down, each machine is a lane, and each arrow is a delivered message. Heartbeats are counted, not
    /// drawn.
    #[pyo3(signature = (start=0, end=None))]
    fn diagram(&self, py: Python<'_>, start: Time, end: Option<Time>) -> PyResult<String> {
        let world = self.0.lock(py)?;
        Ok(world.diagram(start, end.unwrap_or(world.now())))
    }

    /// Returns a script that reproduces this moment in this version of the simulator.
    ///
    /// A world that was created from a script and has not advanced since returns that script.
    fn to_script(&self, py: Python<'_>) -> PyResult<String> {
        Ok(self.0.lock(py)?.to_script())
    }

    /// Returns a hash of the observable state, as 16 hexadecimal digits. It is the same on every platform and in every
    /// language.
    fn state_hash(&self, py: Python<'_>) -> PyResult<String> {
        Ok(digits(self.0.lock(py)?.state_hash()))
    }

    /// Connects a guest (your own program) to a machine, such as ``"1"`` or ``"10.0.0.1:6379"``. Returns the connection
    /// ID.
    ///
    /// `quorate.testing` does this for real sockets. Raises `SimError` if the address is invalid or this is a Raft
    /// world.
    fn connect(&self, py: Python<'_>, address: &str) -> PyResult<u64> {
        self.0.lock(py)?.connect(address).map_err(|failed| error::sim(&failed))
    }

    /// Writes a guest's bytes to a connection: RESP for Redis, or HTTP for etcd. Raises `SimError` if it was never
    /// opened.
    fn write(&self, py: Python<'_>, link: u64, data: Data<'_>) -> PyResult<()> {
        self.0
            .lock(py)?
            .write(link, data.as_slice())
            .map_err(|failed| error::sim(&failed))
    }

    /// Closes a guest's connection. Raises `SimError` if it was never opened.
    fn disconnect(&self, py: Python<'_>, link: u64) -> PyResult<()> {
        self.0.lock(py)?.disconnect(link).map_err(|failed| error::sim(&failed))
    }

    /// Returns the next output for the guests, or `None` if there is none.
    ///
    /// It is a tuple of the kind (``"connected"``, ``"data"`` or ``"closed"``), the connection ID and the bytes.
    fn poll_guests<'py>(&self, py: Python<'py>) -> PyResult<Option<(&'static str, u64, Bound<'py, PyBytes>)>> {
        let output = self.0.lock(py)?.poll_guests().map(|output| match output {
            GuestOutput::Connected(link) => ("connected", link, Vec::new()),
            GuestOutput::Data(link, bytes) => ("data", link, bytes),
            GuestOutput::Closed(link) => ("closed", link, Vec::new()),
        });
        Ok(output.map(|(kind, link, bytes)| (kind, link, PyBytes::new(py, &bytes))))
    }

    /// Runs for `least` microseconds, and then for up to `most` more while guests are waiting. Returns whether they
    /// still are.
    #[pyo3(signature = (least=0, most=SECOND))]
    fn serve_guests(&self, py: Python<'_>, least: Time, most: Time) -> PyResult<bool> {
        let mut world = self.0.lock(py)?;
        let end = world.now().saturating_add(least);
        if least > 0 {
            run_in_slices(py, &mut world, end, |world, until| {
                world.serve_guests(until - world.now(), 0);
                Ok(false)
            })?;
        }
        let served = run_in_slices(py, &mut world, end.saturating_add(most), |world, until| {
            Ok(!world.serve_guests(0, until - world.now()))
        })?;
        Ok(!served)
    }

    /// Sets the machines' ports on 127.0.0.1, in the order of their numbers.
    ///
    /// Later replies to guests contain these instead of the simulated addresses.
    fn announce(&self, py: Python<'_>, ports: Vec<u16>) -> PyResult<()> {
        self.0.lock(py)?.announce(&ports);
        Ok(())
    }

    /// Schedules an action for `serve_guests` to apply `after` microseconds from now. Raises `SimError` if it is
    /// invalid.
    fn plan(&self, py: Python<'_>, after: Time, action: &str) -> PyResult<()> {
        self.0
            .lock(py)?
            .plan(after, action)
            .map_err(|failed| error::sim(&failed))
    }

    /// Generates one to four random faults from a seed. Each is a list of ``(after, action)`` arguments for `plan`.
    fn faults(&self, py: Python<'_>, seed: u64) -> PyResult<Vec<Vec<(Time, String)>>> {
        Ok(self.0.lock(py)?.faults(seed))
    }

    /// Generates one to four faults for another run of the program that has just run in this world. Each starts at one
    /// of its requests or during one of its waits, and most hit a machine that it used.
    fn aimed_faults(&self, py: Python<'_>, seed: u64) -> PyResult<Vec<Vec<(Time, String)>>> {
        Ok(self.0.lock(py)?.aimed_faults(seed))
    }

    /// Returns ``(after, action, applied)`` for each call of `plan`. ``after`` is `None` while the action waits for a
    /// request.
    fn plans(&self, py: Python<'_>) -> PyResult<Vec<(Option<Time>, String, bool)>> {
        let plans = self.0.lock(py)?.plans().into_iter();
        Ok(plans.map(|plan| (plan.after, plan.action, plan.applied)).collect())
    }

    /// Keeps the world's clock in step with a real one, on which `passed` microseconds have gone by since the last
    /// call. Returns the real time after which to call it again. With `may_lead`, the world runs up to two milliseconds
    /// ahead while guests are waiting.
    fn keep_time(&self, py: Python<'_>, passed: Time, may_lead: bool) -> PyResult<Time> {
        Ok(self.0.lock(py)?.keep_time(passed, may_lead))
    }

    /// Returns whether one of the guests' requests for data has succeeded or, if they sent none, a command that does
    /// more than set up a connection.
    fn has_served_guests(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.0.lock(py)?.has_served_guests())
    }

    /// Returns the machines that are down.
    fn down_machines(&self, py: Python<'_>) -> PyResult<Vec<u64>> {
        Ok(self.0.lock(py)?.down_machines())
    }

    /// Returns the faults, the failovers and the `findings` as text.
    fn guest_report(&self, py: Python<'_>) -> PyResult<String> {
        let mut world = self.0.lock(py)?;
        let world = world.deref_mut();
        Ok(py.detach(move || world.guest_report()))
    }

    /// Returns what became of the guests' commands, under the keys ``"lost"``, ``"endangered"``, ``"unanswered"``,
    /// ``"repeated"``, ``"late"``, ``"redirected"`` and ``"unsupported"``.
    fn findings(&self, py: Python<'_>) -> PyResult<std::collections::BTreeMap<&'static str, Vec<String>>> {
        let mut world = self.0.lock(py)?;
        let world = world.deref_mut();
        let found = py.detach(move || world.findings());
        Ok([
            ("lost", found.lost),
            ("endangered", found.endangered),
            ("unanswered", found.unanswered),
            ("repeated", found.repeated),
            ("late", found.late),
            ("redirected", found.redirected),
            ("unsupported", found.unsupported),
        ]
        .into())
    }

    fn __reduce__<'py>(&self, py: Python<'py>) -> PyResult<(Bound<'py, PyAny>, (String,), Option<PendingScript>)> {
        let restore = py.import("quorate._records.sim")?.getattr("again")?;
        let world = self.0.lock(py)?;
        let pending = world.pending_script().map(|(text, line)| (text.to_owned(), line));
        Ok((restore, (world.history_script(),), pending))
    }

    fn __setstate__(&self, py: Python<'_>, state: PendingScript) -> PyResult<()> {
        let resumed = self.0.lock(py)?.resume_script(&state.0, state.1);
        resumed.map_err(|failed| error::sim(&failed))
    }

    /// Returns a picture of the machines as SVG, which Jupyter displays.
    fn _repr_svg_(&self, py: Python<'_>) -> PyResult<String> {
        py.import("quorate._picture")?
            .call_method1("draw", (self.view(py)?,))?
            .extract()
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let world = self.0.lock(py)?;
        Ok(format!(
            "<World now={} events={} hash={}>",
            print_time(world.now()),
            world.event_count(),
            digits(world.state_hash())
        ))
    }
}

crate::state::copyable!(World);

/// The text of an unfinished script, and the number of its next line.
type PendingScript = (String, usize);

fn digits(hash: u64) -> String {
    format!("{hash:016x}")
}

/// Runs a world until `at` in slices, checking for signals between them. Stops early, and returns true, if `advance`
/// returns true. The slices double in length while the world is idle.
fn run_in_slices(
    py: Python<'_>,
    world: &mut quorate_simulator::World,
    at: Time,
    advance: impl Fn(&mut quorate_simulator::World, Time) -> Result<bool, Error> + Sync,
) -> PyResult<bool> {
    let mut slice = SLICE;
    loop {
        let (now, events) = (world.now(), world.event_count());
        let until = now.saturating_add(slice).min(at).max(now);
        let done = py
            .detach(|| advance(world, until))
            .map_err(|failed| error::sim(&failed))?;
        if done || until >= at {
            return Ok(done);
        }
        py.check_signals()?;
        slice = match world.event_count() == events {
            true => slice.saturating_mul(2),
            false => SLICE,
        };
    }
}

/// Formats settings as the lines of a script.
pub(crate) fn setting_lines(kind: Kind, settings: &Bound<'_, PyDict>) -> PyResult<String> {
    let line = |(name, value): (Bound<'_, PyAny>, Bound<'_, PyAny>)| {
        let name = name.extract::<String>()?.replace('_', "-");
        Ok(format!("{name} {}\n", setting(kind, &name, &value)?))
    };
    settings.iter().map(line).collect()
}

/// Formats a setting's value for a script.
fn setting(kind: Kind, name: &str, value: &Bound<'_, PyAny>) -> PyResult<String> {
    let mut texts = Vec::new();
    if value.is_instance_of::<PyBool>() {
        texts.push(if value.is_truthy()? { "on" } else { "off" }.to_string());
    } else if value.is_instance_of::<PyInt>() {
        // An integer may be a count, a duration, or a probability of 0 or 1.
        let number = value.str()?.extract::<String>()?;
        texts.extend([number.clone(), format!("{number}us")]);
        texts.extend(value.extract::<u64>().ok().and_then(integer_probability));
    } else if value.is_instance_of::<PyFloat>() {
        texts.push(probability(value.extract()?));
    } else if let Ok(text) = value.extract::<String>() {
        texts.push(text);
    } else {
        let found = value.get_type().qualname()?;
        return Err(PyTypeError::new_err(format!(
            "{name} must be bool, int, float or str, found {found}"
        )));
    }
    let mut refused = None;
    for text in texts {
        match Config::of(kind).set(name, &text) {
            Ok(()) => return Ok(text),
            // Report the first error, which is about the value as it was given.
            Err(failed) => refused = refused.or(Some(failed)),
        }
    }
    let refused = refused.unwrap_or_else(|| Error::UnknownSetting(name.to_string()));
    Err(error::sim(&refused.with_settings_of(kind)))
}

fn integer_probability(number: u64) -> Option<String> {
    (number <= 1).then(|| format!("{}%", number * 100))
}

/// Formats a probability in parts per million. The script's parser checks its range.
fn probability(value: f64) -> String {
    format!("{}ppm", (value * 1e6).round())
}

/// Defines wrappers of plain objects, each with its type in the stubs.
macro_rules! typed_objects {
    ($($type:ident: $hint:expr),+ $(,)?) => {
        $(struct $type<'py>(Bound<'py, PyAny>);

        crate::data::typed_result!($type, PyAny, $hint);)+
    };
}

macro_rules! list_of {
    ($class:literal) => {
        type_hint_subscript!(
            type_hint_identifier!("builtins", "list"),
            type_hint_identifier!("quorate._records.sim", $class)
        )
    };
}

typed_objects! {
    View: type_hint_identifier!("quorate._records.sim", "View"),
    Events: list_of!("Event"),
    Operations: list_of!("Operation"),
    Violations: list_of!("Violation"),
}

struct Report(quorate_simulator::Report);

impl<'py> IntoPyObject<'py> for Report {
    type Target = PyAny;
    type Output = Bound<'py, PyAny>;
    type Error = PyErr;

    const OUTPUT_TYPE: PyStaticExpr = type_hint_identifier!("quorate._records.sim", "Report");

    fn into_pyobject(self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        let module = py.import("quorate._records.sim")?;
        let class = module.getattr("Failure")?;
        let failures = self
            .0
            .failures
            .iter()
            .map(|failure| class.call1((failure.line, &failure.text)));
        let failures = failures.collect::<PyResult<Vec<_>>>()?;
        let hashes: Vec<_> = self
            .0
            .hashes
            .iter()
            .map(|(line, hash)| (*line, digits(*hash)))
            .collect();
        module.getattr("Report")?.call1((
            self.0.is_ok(),
            failures,
            self.0.expectations,
            hashes,
            digits(self.0.hash),
            self.0.at,
            self.0.events,
            self.0.to_string(),
            &self.0.notice,
        ))
    }
}

struct Moment(quorate_simulator::Moment);

impl<'py> IntoPyObject<'py> for Moment {
    type Target = PyAny;
    type Output = Bound<'py, PyAny>;
    type Error = PyErr;

    const OUTPUT_TYPE: PyStaticExpr = type_hint_identifier!("quorate._records.sim", "Moment");

    fn into_pyobject(self, py: Python<'py>) -> PyResult<Bound<'py, PyAny>> {
        let class = py.import("quorate._records.sim")?.getattr("Moment")?;
        class.call1((self.0.at, self.0.events, self.0.actions))
    }
}

impl FromPyObject<'_, '_> for Moment {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = <Self as IntoPyObject<'static>>::OUTPUT_TYPE;

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        let class = object.py().import("quorate._records.sim")?.getattr("Moment")?;
        if !object.is_instance(&class)? {
            return Err(crate::data::wrong_type(&object, "Moment"));
        }
        Ok(Self(quorate_simulator::Moment {
            at: object.getattr("at")?.extract()?,
            events: object.getattr("events")?.extract()?,
            actions: object.getattr("actions")?.extract()?,
        }))
    }
}
