//! `quorate.sentinel.discovery.Discovery`.

use pyo3::exceptions::PyNotImplementedError;
use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use quorate::sentinel::Framed;
use quorate::sentinel::Millis;
use quorate::sentinel::discovery::{self, ReadPreference, Stale};

use super::config::fields;
use super::links::{self, argv};
use super::output::Address;
use crate::data::{Data, convert_from_python, convert_to_python, word};
use crate::error;
use crate::lock::Lock;
use crate::object::{Style, event, object};
use crate::state;

const MODULE: &str = "quorate._records.discovery";

const PREFERENCES: [(&str, ReadPreference); 4] = [
    ("primary", ReadPreference::Primary),
    ("replica", ReadPreference::Replica),
    ("replica_or_primary", ReadPreference::ReplicaOrPrimary),
    ("any", ReadPreference::Any),
];

pub(crate) struct Config(discovery::Config);

convert_from_python!(Config, "quorate._records.discovery", "Config", |object| {
    let stale = word(
        &object.getattr("stale")?,
        "Stale",
        &[("last_resort", Stale::LastResort), ("never", Stale::Never)],
    )?;
    let mut sentinels = Vec::new();
    for address in object.getattr("sentinels")?.try_iter()? {
        sentinels.push(address?.extract::<Address>()?.0);
    }
    let mut nat = Vec::new();
    for pair in object.getattr("nat")?.call_method0("items")?.try_iter()? {
        let (announced, real): (Address, Address) = pair?.extract()?;
        nat.push((announced.0, real.0));
    }
    let mut weights = Vec::new();
    for pair in object.getattr("weights")?.call_method0("items")?.try_iter()? {
        let (announced, weight): (Address, u32) = pair?.extract()?;
        weights.push((announced.0, weight));
    }
    fields!(object, discovery::Config {
        name, sentinel_timeout_ms, node_timeout_ms, give_up_after_ms, backoff_ms, max_backoff_ms, check_every_ms, listeners,
        min_other_sentinels, learn_sentinels, max_sentinels, max_requests, seed, trace,
    } sentinels, stale, nat, weights)
});

/// An argument that is a value of `ReadPreference`.
pub(crate) struct Preference(ReadPreference);

impl FromPyObject<'_, '_> for Preference {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_identifier!("builtins", "str");

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        word(&object, "ReadPreference", &PREFERENCES).map(Self)
    }
}

pub(crate) struct Output(discovery::Output);

convert_to_python!(
    Output(discovery::Output),
    "quorate._records.discovery",
    "Output",
    |py, output| {
        use discovery::Output;

        let module = py.import(MODULE)?;
        let class = |name: &str| module.getattr(name);
        match output {
            Output::Connect { link, address, purpose } => {
                let purpose = object(py, &purpose, Style::SNAKE)?;
                class("Connect")?.call1((link, Address(address), purpose))
            }
            Output::Close { link } => class("Close")?.call1((link,)),
            Output::Send { link, argv: command } => class("Send")?.call1((link, argv(py, &command)?)),
            Output::Resolved {
                request,
                link,
                address,
                role,
            } => class("Resolved")?.call1((request, link, Address(address), role.as_str())),
            Output::Failed { request, failure } => {
                let (_, details) = event(py, &failure, Style::SNAKE)?;
                let failed = module
                    .getattr("failed")?
                    .call1((failure.to_string(), failure.code(), details))?;
                class("Failed")?.call1((request, failed))
            }
            Output::Invalidate { link, reason } => {
                class("Invalidate")?.call1((link, object(py, &reason, Style::SNAKE)?))
            }
            Output::PrimaryChanged { from, to } => class("PrimaryChanged")?.call1((from.map(Address), Address(to))),
            Output::Trace(trace) => class("Trace")?.call1(event(py, &trace, Style::SNAKE)?),
            other => Err(PyNotImplementedError::new_err(format!("{other:?}"))),
        }
    }
);

/// A connection that was handed to the caller.
struct HandedOut((u64, Address, &'static str));

convert_to_python!(
    HandedOut((u64, Address, &'static str)),
    "quorate._records.discovery",
    "HandedOut",
    |py, handed| py.import(MODULE)?.getattr("HandedOut")?.call1(handed)
);

/// Finds a primary and its replicas through sentinels, on behalf of a client. It does no IO.
///
/// The documentation of `quorate.sentinel.discovery` explains how to drive it. All times, such as `now`, are
/// milliseconds of a monotonic clock. Raises `SettingError` for an invalid setting.
#[pyclass(frozen, module = "quorate.sentinel.discovery")]
pub(crate) struct Discovery(Lock<Framed<discovery::Discovery>>);

#[pymethods]
impl Discovery {
    #[new]
    fn new(config: Config) -> PyResult<Self> {
        let core = discovery::Discovery::new(config.0).map_err(error::discovery)?;
        Ok(Self(Lock::new(Framed::new(core))))
    }

    /// Returns the next output, or `None` if there is none.
    fn poll(&self, py: Python<'_>) -> PyResult<Option<Output>> {
        Ok(self.0.lock(py)?.poll().map(Output))
    }

    /// Returns all pending outputs in order, like calling `poll` until it returns `None`.
    fn drain(&self, py: Python<'_>) -> PyResult<Vec<Output>> {
        let mut machine = self.0.lock(py)?;
        Ok(std::iter::from_fn(|| machine.poll()).map(Output).collect())
    }

    /// Requests a connection to a server that matches `preference`, a `ReadPreference`. Returns the request ID.
    ///
    /// The request completes with a `Resolved` or `Failed` output. Call this for every connection, including one that
    /// replaces a broken one. Raises `SentinelError` (code ``too_many_requests``) if `Config.max_requests` are pending.
    fn request(&self, py: Python<'_>, preference: Preference, now: Millis) -> PyResult<u64> {
        let mut machine = self.0.lock(py)?;
        machine.request(preference.0, now).map_err(error::discovery)
    }

    /// Cancels a pending request.
    ///
    /// Raises `SentinelError` (code ``unknown_request``) if it is unknown or already complete.
    fn cancel(&self, py: Python<'_>, request: u64, now: Millis) -> PyResult<()> {
        self.0.lock(py)?.cancel(request, now).map_err(error::discovery)
    }

    /// Call this when a connection is established and its handshake is complete.
    ///
    /// Raises `UnknownLink` if it was closed in the meantime.
    fn connected(&self, py: Python<'_>, link: u64, now: Millis) -> PyResult<()> {
        self.0.lock(py)?.connected(link, now).map_err(error::discovery)
    }

    /// Call this when a connection is lost or could not be established, including one that a `Resolved` handed to you.
    ///
    /// Raises `UnknownLink` if it was closed in the meantime.
    fn disconnected(&self, py: Python<'_>, link: u64, now: Millis) -> PyResult<()> {
        let mut machine = self.0.lock(py)?;
        machine.disconnected(link, now).map_err(error::discovery)
    }

    /// Processes bytes received on a connection, in chunks of any size. Stop calling it once a `Resolved` hands it to
    /// you.
    ///
    /// Raises `UnknownLink` if the connection was closed in the meantime, `ProtocolError` if the bytes are not RESP,
    /// and `SentinelError` (code ``unexpected_reply``) if no command is pending. After the last two, close the
    /// connection and call `disconnected`.
    fn received(&self, py: Python<'_>, link: u64, data: Data<'_>, now: Millis) -> PyResult<()> {
        let mut machine = self.0.lock(py)?;
        let result = machine.received(link, data.as_slice(), now);
        result.map_err(|failed| links::refusal(failed, error::discovery))
    }

    /// Processes a reply or push that a `quorate.resp.Decoder` has already decoded. An alternative to `received`.
    ///
    /// Raises `UnknownLink` if the connection was closed in the meantime, and `SentinelError` (code
    /// ``unexpected_reply``) if no command is pending.
    fn reply(&self, py: Python<'_>, link: u64, value: &Bound<'_, PyAny>, now: Millis) -> PyResult<()> {
        let value = links::value(value)?;
        let mut machine = self.0.lock(py)?;
        machine.reply(link, &value, now).map_err(error::discovery)
    }

    /// Reports an error reply (`ReplyError.raw`) on a connection that a `Resolved` handed to you.
    ///
    /// Returns whether the error makes the connection unusable. If so, `Invalidate` is emitted for it and for all
    /// others to that server in the same role. Raises `UnknownLink` if `link` is not such an open connection.
    fn refused(&self, py: Python<'_>, link: u64, error: Data<'_>, now: Millis) -> PyResult<bool> {
        let mut machine = self.0.lock(py)?;
        machine.refused(link, error.as_slice(), now).map_err(error::discovery)
    }

    /// Runs the timers that are due at `now`, in milliseconds of a monotonic clock. Call this at `next_tick_ms`.
    fn tick(&self, py: Python<'_>, now: Millis) -> PyResult<()> {
        self.0.lock(py)?.tick(now);
        Ok(())
    }

    /// The time in milliseconds at which `tick` is next due, or `None` if no timer is set.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<Option<Millis>> {
        Ok(self.0.lock(py)?.next_tick_ms())
    }

    /// The address of the last server that confirmed that it is the primary, or `None`.
    ///
    /// It may be outdated: use `request` to connect.
    #[getter]
    fn primary(&self, py: Python<'_>) -> PyResult<Option<Address>> {
        Ok(self.0.lock(py)?.primary().cloned().map(Address))
    }

    /// The known sentinels, in the order in which they will be queried next.
    #[getter]
    fn sentinels(&self, py: Python<'_>) -> PyResult<Vec<Address>> {
        let machine = self.0.lock(py)?;
        Ok(machine.sentinels().iter().cloned().map(Address).collect())
    }

    /// The open connections that `Resolved` outputs have handed to you.
    #[getter]
    fn handed_out(&self, py: Python<'_>) -> PyResult<Vec<HandedOut>> {
        let machine = self.0.lock(py)?;
        let handed = machine.handed_out();
        Ok(handed
            .map(|(link, address, role)| HandedOut((link, Address(address.clone()), role.as_str())))
            .collect())
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let machine = self.0.lock(py)?;
        let primary = machine.primary().map_or("unknown".into(), ToString::to_string);
        Ok(format!("<Discovery name={} primary={primary}>", machine.config().name))
    }
}

state::lifecycle! {
    /// The state includes unpolled outputs and partly received replies. Use it to move, inspect or branch a discovery.
    Discovery,
    read: state::read::<_, crate::error::SentinelError>,
    raises: SentinelError,
}
