//! `quorate.client.Client`.

mod driver;
mod large_arguments;
mod large_replies;
mod memory;
mod outputs;

use std::borrow::Cow;

use pyo3::exceptions::PyBaseException;
use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::types::PyList;
use pyo3::{IntoPyObjectExt, type_hint_identifier, type_hint_subscript};
use quorate::client;

use self::large_arguments::LargeArguments;
use self::large_replies::LargeReplies;
use self::outputs::Records;
use crate::data::{Data, convert_to_python, typed_result};
use crate::error;
use crate::lock::Lock;
use crate::resp::command::{self, Argument, Argv, with_arguments};
use crate::resp::decoder::{Maps, Sets};
use crate::resp::value::{Replies, Settings};

/// A Redis or Valkey client that does no IO, for a standalone server, Sentinel or a cluster.
///
/// 1. Pass commands to `submit`.
/// 2. Carry out the outputs of `drain`: connect, write and close.
/// 3. Report what happens on each connection with `connected`, `received` and `closed`.
///
/// Call `tick` at `next_tick_ms`. All times, such as `now`, are milliseconds of a monotonic clock. `quorate.aio` and
/// `quorate.blocking` do all this for you.
///
/// - `url`: ``redis://user:password@host:port/database``, ``redis-sentinel://host,host?master=name`` or
///   ``redis-cluster://host,host``. ``rediss`` selects TLS. Options follow the ``?``: ``client_name``, ``timeout_ms``,
///   ``connect_timeout_ms``, ``cache_mb``, ``sentinel_username``, ``sentinel_password`` and ``reads`` (``primary``,
///   ``replica``, ``any`` or ``zone:NAME``). The manual lists the others.
/// - `tls`: whether to use TLS even if the URL's scheme does not ask for it.
/// - `sentinel_tls`: the same for sentinels alone.
/// - `credential_provider`: whether the credentials come from answers to `CredentialsNeeded`.
/// - `encoding`, `errors`, `maps`, `sets`, `attributes`: how replies are decoded, as in `quorate.resp.Decoder`.
///
/// Raises `ClientError` (code ``invalid_url``) if the URL is malformed, or contradicts the other arguments.
///
/// >>> from quorate.client import Client, Connect, Done, Send
/// >>> client = Client("redis://10.0.0.1", encoding="utf-8")
/// >>> client.submit(["GET", "greeting"], now=0)                                     # 1
/// 1
/// >>> client.drain_all()                                                            # 2
/// [Connect(link=1, address=Address(host='10.0.0.1', port=6379), tls=False)]
/// >>> client.connected(1, now=1)                                                    # 3
/// >>> client.drain_all()[0].data[:20]
/// b'*2\r\n$5\r\nHELLO\r\n$1\r\n3'
/// >>> client.received(1, b"%1\r\n+proto\r\n:3\r\n+OK\r\n+OK\r\n", now=2)
/// >>> client.drain_all()[0].data
/// b'*2\r\n$3\r\nGET\r\n$8\r\ngreeting\r\n'
/// >>> client.received(1, b"$2\r\nhi\r\n", now=3)
/// >>> client.drain_all()
/// [Done(request=1, reply='hi')]
#[pyclass(frozen, module = "quorate.client", name = "RedisClient")]
pub(crate) struct RedisClient(Lock<Machine>);

struct Machine {
    client: client::Client,
    replies: Replies,
    has_events: bool,
    large_arguments: LargeArguments,
    large_replies: LargeReplies,
    /// The requests whose large arguments, if any, are about to be released.
    ended: Vec<u64>,
    polled: Vec<driver::Polled>,
}

fn borrowed<'a>(commands: &'a [Argv<'_>]) -> PyResult<Vec<Vec<Argument<'a>>>> {
    commands.iter().map(|argv| command::borrowed(&argv.0)).collect()
}

pub(crate) struct Outputs<'py>(Bound<'py, PyList>);

typed_result!(
    Outputs,
    PyList,
    type_hint_subscript!(
        type_hint_identifier!("builtins", "list"),
        type_hint_identifier!("quorate._records.client", "ClientOutput")
    )
);

pub(crate) struct Stats(client::Stats);

convert_to_python!(Stats(client::Stats), "quorate._records.client", "Stats", |py, stats| {
    let values = stats.fields().map(|(_, value)| value.into_bound_py_any(py));
    Records::get(py)?
        .stats
        .make_of(py, &values.collect::<PyResult<Vec<_>>>()?)
});

pub(crate) struct Address(quorate::cluster::Address);

convert_to_python!(
    Address(quorate::cluster::Address),
    "quorate._records.sentinel",
    "Address",
    |py, address| crate::cluster::address(py, &address)
);

pub(crate) struct Level(client::Level);

impl FromPyObject<'_, '_> for Level {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_identifier!("quorate._records.client", "EventLevel");

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        let name = object.extract::<Cow<'_, str>>()?;
        let levels = [client::Level::Debug, client::Level::Info, client::Level::Warning];
        let unknown = || invalid_argument(format!(r#"expected "debug", "info" or "warning", found {name:?}"#));
        let level = levels.into_iter().find(|level| level.as_str() == name);
        level.map(Self).ok_or_else(unknown)
    }
}

pub(crate) struct Nodes(client::Nodes);

impl FromPyObject<'_, '_> for Nodes {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_identifier!("quorate._records.client", "Nodes");

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        let name = object.extract::<Cow<'_, str>>()?;
        let unknown = || invalid_argument(format!(r#"expected "all", "primaries" or "replicas", found {name:?}"#));
        client::Nodes::parse(&name).map(Self).ok_or_else(unknown)
    }
}

pub(crate) struct Refusal<'py>(Bound<'py, PyBaseException>);

typed_result!(
    Refusal,
    PyBaseException,
    type_hint_identifier!("quorate._errors", "ClientError")
);

#[pymethods]
impl RedisClient {
    #[new]
    #[pyo3(signature = (
        url, *, encoding=None, errors="strict", maps=Maps::Dict, sets=Sets::List, attributes=false, tls=false,
        sentinel_tls=false, credential_provider=false
    ))]
    #[allow(
        clippy::too_many_arguments,
        clippy::fn_params_excessive_bools,
        reason = "they are keywords in Python"
    )]
    fn new(
        py: Python<'_>,
        url: &str,
        encoding: Option<&str>,
        errors: &str,
        maps: Maps,
        sets: Sets,
        attributes: bool,
        tls: bool,
        sentinel_tls: bool,
        credential_provider: bool,
    ) -> PyResult<Self> {
        let config = client::Config::from_url(url)
            .and_then(|config| config.with_tls(tls, sentinel_tls))
            .and_then(|config| {
                if credential_provider {
                    config.with_credential_provider()
                } else {
                    Ok(config)
                }
            })
            .map_err(|refused| error::ClientError::new_err((refused.to_string(), refused.code())))?;
        // `RandomState` would repeat its keys in a forked child.
        let random = py.import("os")?.call_method1("urandom", (8,))?;
        let seed = u64::from_le_bytes(random.extract()?);
        let settings = Settings::new(encoding, errors, maps, sets, attributes);
        Ok(Self(Lock::new(Machine {
            client: client::Client::with_seed(config, seed),
            replies: Replies::new(py, settings)?,
            has_events: false,
            large_arguments: LargeArguments::default(),
            large_replies: LargeReplies::default(),
            ended: Vec::new(),
            polled: Vec::new(),
        })))
    }

    /// Submits a command, given as its name and arguments. Returns the request ID that its `Done` or `Failed` will
    /// carry.
    ///
    /// Raises `ClientError` if the command is rejected: for example, with code ``changes_connection`` if it would
    /// change the state of the shared connection.
    fn submit(&self, py: Python<'_>, argv: Argv<'_>, now: u64) -> PyResult<u64> {
        let client = &mut self.0.lock(py)?.client;
        with_arguments(&argv.0, |argv| client.submit(argv, now))?.map_err(|refused| error::client(&refused))
    }

    /// Submits a pipeline, and returns the request IDs of its commands. Either all are accepted or none.
    ///
    /// Raises `ClientError`, like `submit`.
    fn submit_all(&self, py: Python<'_>, commands: Vec<Argv<'_>>, now: u64) -> PyResult<Vec<u64>> {
        let taken = self.0.lock(py)?.client.submit_all(&borrowed(&commands)?, now);
        taken.map(Iterator::collect).map_err(|refused| error::client(&refused))
    }

    /// Submits a transaction, and returns its request ID. The reply is that of ``EXEC``.
    ///
    /// Pass the commands without ``MULTI`` and ``EXEC``. Raises `ClientError`, like `submit`.
    fn submit_transaction(&self, py: Python<'_>, commands: Vec<Argv<'_>>, now: u64) -> PyResult<u64> {
        let taken = self.0.lock(py)?.client.submit_transaction(&borrowed(&commands)?, now);
        taken.map_err(|refused| error::client(&refused))
    }

    /// Submits an ``EVAL`` or ``EVAL_RO`` command, and returns its request ID.
    ///
    /// Only the script's hash is sent, unless the server lacks the script. It runs at most once, but later commands may
    /// overtake it. Raises `ClientError` like `submit`, or with code ``invalid_argument`` for any other command
    /// except the ``EVALSHA`` or ``EVALSHA_RO`` of a source that was recently submitted.
    fn submit_script(&self, py: Python<'_>, argv: Argv<'_>, now: u64) -> PyResult<u64> {
        let client = &mut self.0.lock(py)?.client;
        with_arguments(&argv.0, |argv| client.submit_script(argv, now))?.map_err(|refused| error::client(&refused))
    }

    /// Submits one attempt of a caller that waits for at most `wait_ms` more, and returns the request ID.
    ///
    /// It times out then, but gets at least a second, and the time for the client's first connection. Raises
    /// `ClientError`, like `submit`.
    fn submit_attempt(&self, py: Python<'_>, argv: Argv<'_>, wait_ms: u64, now: u64) -> PyResult<u64> {
        let client = &mut self.0.lock(py)?.client;
        let taken = with_arguments(&argv.0, |argv| client.submit_attempt(argv, wait_ms, now))?;
        taken.map_err(|refused| error::client(&refused))
    }

    /// Asks for the current servers, and returns the request ID. The reply is a sorted list of addresses for
    /// `submit_to`, or a server's error.
    ///
    /// Outside a cluster, listing replicas needs permission to run ``ROLE``. Raises `ClientError`, like `submit`.
    fn submit_nodes(&self, py: Python<'_>, which: Nodes, now: u64) -> PyResult<u64> {
        let taken = self.0.lock(py)?.client.submit_nodes(which.0, now);
        taken.map_err(|refused| error::client(&refused))
    }

    /// Submits a command to one server, given as ``host:port``, and returns the request ID.
    ///
    /// The reply is that server's own: redirects and ``LOADING`` are not retried. Raises `ClientError` like `submit`,
    /// or with code ``invalid_argument`` for a malformed address or a blocking command.
    fn submit_to(&self, py: Python<'_>, node: &str, argv: Argv<'_>, now: u64) -> PyResult<u64> {
        let client = &mut self.0.lock(py)?.client;
        with_arguments(&argv.0, |argv| client.submit_to(node, argv, now))?.map_err(|refused| error::client(&refused))
    }

    /// Starts a session, and returns its ID. Commands passed to `submit_in` use a dedicated connection.
    ///
    /// If that connection is lost, so are the watched keys: the session accepts no more commands, and you must start a
    /// new one.
    fn session(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.client.session())
    }

    /// Submits a command in a session, and returns its request ID.
    ///
    /// ``WATCH``, ``UNWATCH``, ``MULTI``, ``EXEC`` and ``DISCARD`` are allowed here. So is ``MONITOR``, whose `Done` is
    /// followed by `Monitored` outputs. Raises `ClientError` like `submit`, or with code ``unknown_session`` or
    /// ``session_lost``.
    fn submit_in(&self, py: Python<'_>, session: u64, argv: Argv<'_>, now: u64) -> PyResult<u64> {
        let client = &mut self.0.lock(py)?.client;
        let taken = with_arguments(&argv.0, |argv| client.submit_in(session, argv, now))?;
        taken.map_err(|refused| error::client(&refused))
    }

    /// Submits a transaction in a session, and returns its request ID.
    ///
    /// Pass the commands without ``MULTI`` and ``EXEC``. The reply is that of ``EXEC``, or the error that has kept the
    /// transaction from running. Raises `ClientError`, like `submit_in`.
    fn submit_transaction_in(&self, py: Python<'_>, session: u64, commands: Vec<Argv<'_>>, now: u64) -> PyResult<u64> {
        let taken = self
            .0
            .lock(py)?
            .client
            .submit_transaction_in(session, &borrowed(&commands)?, now);
        taken.map_err(|refused| error::client(&refused))
    }

    /// Call this to close gracefully, and again after each round of polling. Returns whether the sockets can be closed.
    ///
    /// That is so once every command has ended, apart from those that block without a limit.
    fn wind_down(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.0.lock(py)?.client.wind_down())
    }

    /// Ends a session. Its keys are unwatched, and its pending requests get no reply.
    ///
    /// Raises `ClientError` (code ``unknown_session``) if the session is unknown or has already ended.
    fn end_session(&self, py: Python<'_>, session: u64, now: u64) -> PyResult<()> {
        let ended = self.0.lock(py)?.client.end_session(session, now);
        ended.map_err(|refused| error::client(&refused))
    }

    /// Subscribes to a channel, and returns the ID of the request whose `Done` confirms it.
    ///
    /// With `pattern`, `name` is a glob pattern (``PSUBSCRIBE``); with `sharded`, it is a shard channel
    /// (``SSUBSCRIBE``). Messages arrive as `Message` outputs. The client resubscribes after a reconnect.
    #[pyo3(signature = (name, now, *, pattern=false, sharded=false))]
    fn subscribe(&self, py: Python<'_>, name: Data<'_>, now: u64, pattern: bool, sharded: bool) -> PyResult<u64> {
        Ok(self
            .0
            .lock(py)?
            .client
            .subscribe(channels(pattern, sharded), name.as_slice(), now))
    }

    /// Unsubscribes from a channel or pattern, and returns the ID of the request whose `Done` confirms it.
    ///
    /// Pass the same `pattern` and `sharded` as to `subscribe`.
    #[pyo3(signature = (name, now, *, pattern=false, sharded=false))]
    fn unsubscribe(&self, py: Python<'_>, name: Data<'_>, now: u64, pattern: bool, sharded: bool) -> PyResult<u64> {
        let client = &mut self.0.lock(py)?.client;
        Ok(client.unsubscribe(channels(pattern, sharded), name.as_slice(), now))
    }

    /// Returns the error that prevents resubscribing to `name`, or `None`.
    ///
    /// The client keeps retrying, and emits `Interrupted` for each new error.
    #[pyo3(signature = (name, *, pattern=false, sharded=false))]
    fn subscription_error<'py>(
        &self,
        py: Python<'py>,
        name: Data<'_>,
        pattern: bool,
        sharded: bool,
    ) -> PyResult<Option<Refusal<'py>>> {
        let client = &self.0.lock(py)?.client;
        let refusal = client.subscription_error(channels(pattern, sharded), name.as_slice());
        refusal
            .map(|refusal| error::client_failure(py, refusal).map(Refusal))
            .transpose()
    }

    /// Takes over state from `previous`, the client that this new one replaces.
    ///
    /// It copies the cursors of unfinished scans, the slot map, the counters, and whether requests wait for a server
    /// that is down.
    fn inherit(&self, py: Python<'_>, previous: PyRef<'_, Self>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.client.inherit(&previous.0.lock(py)?.client, now);
        Ok(())
    }

    /// Updates the credentials of open and future connections, except for open sessions and sentinels.
    ///
    /// Without `username`, the user stays the same.
    #[pyo3(signature = (password, now, *, username=None))]
    fn login(&self, py: Python<'_>, password: &str, now: u64, username: Option<&str>) -> PyResult<()> {
        self.0.lock(py)?.client.login(username, password, now);
        Ok(())
    }

    /// Call this with the provider's answer to `CredentialsNeeded`.
    ///
    /// Without `username`, the user stays the same. With `lifetime_ms`, the client asks again before the credentials
    /// expire, and updates its connections as `login` does.
    #[pyo3(signature = (password, now, *, username=None, lifetime_ms=None))]
    fn credentials_provided(
        &self,
        py: Python<'_>,
        password: &str,
        now: u64,
        username: Option<&str>,
        lifetime_ms: Option<u64>,
    ) -> PyResult<()> {
        self.0
            .lock(py)?
            .client
            .credentials_provided(username, password, lifetime_ms, now);
        Ok(())
    }

    /// Call this when the provider could not answer `CredentialsNeeded`.
    ///
    /// The connection attempts that wait for it fail with `cause`, which must not contain a secret.
    fn credentials_failed(&self, py: Python<'_>, cause: &str, now: u64) -> PyResult<()> {
        self.0.lock(py)?.client.credentials_failed(cause, now);
        Ok(())
    }

    /// Sets the timeout of the requests that are submitted from now on, including the time for which a command blocks.
    /// With `None`, the URL's applies again.
    #[pyo3(signature = (timeout_ms))]
    fn set_timeout(&self, py: Python<'_>, timeout_ms: Option<u64>) -> PyResult<()> {
        self.0.lock(py)?.client.set_timeout(timeout_ms);
        Ok(())
    }

    /// Sets the lowest level of the `Event` outputs of `drain_all`. With `None`, the default, there are none.
    #[pyo3(signature = (level))]
    fn set_event_level(&self, py: Python<'_>, level: Option<Level>) -> PyResult<()> {
        let machine = &mut *self.0.lock(py)?;
        machine.has_events = level.is_some();
        machine.client.set_event_level(level.map(|level| level.0));
        Ok(())
    }

    /// Reports that the driver has dropped messages, which becomes an `Event`.
    fn _messages_dropped(&self, py: Python<'_>, count: u64, now: u64) -> PyResult<()> {
        self.0.lock(py)?.client.messages_dropped(count, now);
        Ok(())
    }

    /// Remembers the server of each request from now on.
    fn _track_peers(&self, py: Python<'_>) -> PyResult<()> {
        self.0.lock(py)?.client.track_peers();
        Ok(())
    }

    /// Returns the one server to which consecutive requests were sent.
    fn _take_peer(&self, py: Python<'_>, first: u64, count: u32) -> PyResult<Option<Address>> {
        Ok(self
            .0
            .lock(py)?
            .client
            .take_peer(first..first.saturating_add(count.into()))
            .map(Address))
    }

    /// Cancels a request, so that it gets neither a `Done` nor a `Failed`. If it is still unsent, it never will be
    /// sent.
    ///
    /// Raises `ClientError` (code ``unknown_request``) if the request is unknown or already complete.
    fn cancel(&self, py: Python<'_>, request: u64, now: u64) -> PyResult<()> {
        let machine = &mut *self.0.lock(py)?;
        let cancelled = machine.client.cancel(request, now);
        cancelled.map_err(|refused| error::client(&refused))?;
        machine.note_end(request);
        Ok(())
    }

    /// Call this when the connection that a `Connect` requested is established.
    ///
    /// Raises `ClientError` (code ``unknown_link``) if the connection is unknown or closed.
    fn connected(&self, py: Python<'_>, link: u64, now: u64) -> PyResult<()> {
        let taken = self.0.lock(py)?.client.connected(link, now);
        taken.map_err(|refused| error::client(&refused))
    }

    /// Call this with the bytes that were read from a connection.
    ///
    /// Raises `ClientError` (code ``unknown_link``) if the connection is unknown or closed.
    fn received(&self, py: Python<'_>, link: u64, data: Data<'_>, now: u64) -> PyResult<()> {
        let taken = self.0.lock(py)?.client.received(link, data.as_slice(), now);
        taken.map_err(|refused| error::client(&refused))
    }

    /// Call this when a connection attempt fails or a connection closes.
    ///
    /// `cause` is the operating system's or TLS library's message, which the resulting errors include. Raises
    /// `ClientError` (code ``unknown_link``) if the connection is unknown or already closed.
    #[pyo3(signature = (link, now, cause=None))]
    fn closed(&self, py: Python<'_>, link: u64, now: u64, cause: Option<&str>) -> PyResult<()> {
        let machine = &mut *self.0.lock(py)?;
        machine.large_replies.forget(link);
        let taken = machine.client.closed_with_cause(link, cause.unwrap_or_default(), now);
        taken.map_err(|refused| error::client(&refused))
    }

    /// Runs the timers that are due at `now`, in milliseconds. Call this at `next_tick_ms`.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.client.tick(now);
        Ok(())
    }

    /// Returns all pending outputs in order. A reply that cannot be decoded becomes its command's `Failed`.
    ///
    /// Later releases may add more kinds. Ignore those that you do not know.
    fn drain_all<'py>(&self, py: Python<'py>) -> PyResult<Outputs<'py>> {
        self.0.lock(py)?.drain(py).map(Outputs)
    }

    /// Returns the current statistics. The cost grows with the number of requests in flight.
    fn stats(&self, py: Python<'_>) -> PyResult<Stats> {
        Ok(Stats(self.0.lock(py)?.client.stats()))
    }

    /// Plans the connection attempts to the addresses of a host name (RFC 8305).
    ///
    /// `is_ipv6` has one item per address, in the resolver's order. Returns the indexes of the addresses in the order
    /// in which to try them, and the delay between attempts in milliseconds.
    fn plan_attempts(&self, py: Python<'_>, is_ipv6: Vec<bool>) -> PyResult<(Vec<usize>, u64)> {
        let attempts = client::Attempts::new(&is_ipv6, self.0.lock(py)?.client.connect_timeout_ms());
        Ok((attempts.order, attempts.delay_ms))
    }

    /// The time in milliseconds at which `tick` is next due, or `None` if no timer is set. Any input may change it.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.client.next_tick_ms())
    }

    /// The total size in bytes of the commands awaiting replies. Use it for backpressure.
    #[getter]
    fn waiting(&self, py: Python<'_>) -> PyResult<usize> {
        Ok(self.0.lock(py)?.client.waiting())
    }

    /// The first address in the URL: the server, a sentinel or a seed node. A Unix socket is its path, with port 0.
    #[getter]
    fn first_address(&self, py: Python<'_>) -> PyResult<Address> {
        Ok(Address(self.0.lock(py)?.client.config().servers.first().clone()))
    }

    /// The number of the database that connections select.
    #[getter]
    fn database(&self, py: Python<'_>) -> PyResult<u32> {
        Ok(self.0.lock(py)?.client.config().database)
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        Ok(format!("<Client waiting={}>", self.0.lock(py)?.client.waiting()))
    }
}

/// Returns the SHA-1 hash by which servers know a script, in lower-case hexadecimal.
///
/// >>> from quorate.client import script_hash
/// >>> script_hash("return 1")
/// 'e0e1f9fabfc9d4800c877a703b823ac0578ff8db'
#[pyfunction]
pub(crate) fn script_hash(source: Data<'_>) -> String {
    client::script_hash(source.as_slice())
}

/// Returns a command's name for logs and traces: in upper case, with its subcommand, and never with an argument.
///
/// Returns `None` if the first word is unknown and does not look like a command's name.
///
/// >>> from quorate.client import command_name
/// >>> command_name(["config", "set", "requirepass", "secret"]), command_name(["AUTH secret"])
/// ('CONFIG SET', None)
#[pyfunction]
pub(crate) fn command_name(argv: Argv<'_>) -> PyResult<Option<String>> {
    with_arguments(&argv.0.get_slice(0, 2), |argv| client::command_name(argv))
}

/// Returns whether the first word of an error reply is one of the servers' own codes.
///
/// A script can begin its error with anything, including a value.
#[pyfunction]
pub(crate) fn is_server_error_code(word: Data<'_>) -> bool {
    str::from_utf8(word.as_slice()).is_ok_and(client::is_server_error_code)
}

impl Machine {
    fn drain<'py>(&mut self, py: Python<'py>) -> PyResult<Bound<'py, PyList>> {
        let mut records = Vec::new();
        while let Some(output) = self.client.poll() {
            let converted = outputs::convert(py, output, &mut self.replies, self.has_events)?;
            records.extend(converted.into_record(&self.client)?);
        }
        PyList::new(py, records)
    }
}

fn invalid_argument(message: String) -> PyErr {
    error::ClientError::new_err((message, "invalid_argument"))
}

fn channels(pattern: bool, sharded: bool) -> client::Channels {
    match (pattern, sharded) {
        (true, _) => client::Channels::Matching,
        (_, true) => client::Channels::Sharded,
        _ => client::Channels::Named,
    }
}
