//! `quorate.cluster.Router`.

use pyo3::exceptions::PyNotImplementedError;
use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use pyo3::types::{PyBytes, PyDict, PyTuple};
use quorate::cluster;

use super::error;
use super::map::{SlotMap, changes};
use super::plan::read_policy;
use super::records::{Address, LastAddress, Records, RouterOutput, RouterOutputs, Slot, list};
use crate::data::convert_from_python;
use crate::error::RouteError;
use crate::lock::Lock;
use crate::raft::wire::Bytes;
use crate::record::make;
use crate::resp::command::{Argv, with_arguments};
use crate::resp::decoder::{Maps, Sets};
use crate::resp::value::{Replies, Settings, to_core};
use crate::state;

/// The core's settings, with `answer_timeout_ms` and `learn`, which it sets through methods.
pub(crate) struct RouterConfig((cluster::RouterConfig, u64, bool));

convert_from_python!(RouterConfig, "quorate._records.cluster", "RouterConfig", |object| {
    let seeds: Vec<Address> = object.getattr("seeds")?.extract()?;
    macro_rules! config {
        ($($field:ident),+ $(,)?) => {
            cluster::RouterConfig {
                seeds: seeds.into_iter().map(|seed| seed.0).collect(),
                reads: read_policy(&object.getattr("reads")?, object.getattr("zone")?.extract()?)?,
                $($field: object.getattr(stringify!($field))?.extract()?,)+
            }
        };
    }
    let config = config!(
        max_redirects,
        max_retries,
        backoff_ms,
        max_backoff_ms,
        refresh_every_ms,
        avoid_for_ms,
        retry_writes,
        seed,
    );
    (
        config,
        object.getattr("answer_timeout_ms")?.extract()?,
        object.getattr("learn")?.extract()?,
    )
});

/// The routing logic of a cluster client, without IO. It routes commands, follows redirects, retries, and refreshes the
/// slot map.
///
/// 1. Pass commands to `submit`.
/// 2. Carry out the outputs of `drain`.
/// 3. Report the results with `reply`, `lost` and `topology`.
///
/// Call `tick` at `next_tick_ms`. All times, such as `now`, are milliseconds of a monotonic clock.
///
/// - `config`: the router's settings. Raises `RouteError` (code ``no_seeds``) if it has no seed nodes.
/// - `encoding`, `errors`, `maps`, `sets`, `attributes`: how replies are decoded, as in `quorate.resp.Decoder`. A reply
///   that cannot be decoded becomes its command's `Failed`.
///
/// >>> from quorate.cluster import Done, Refresh, Router, RouterConfig, Send, SlotMap
/// >>> router = Router(RouterConfig([("10.0.0.1", 6379)]))
/// >>> router.submit(["GET", "foo"], now=0)                                          # 1
/// 1
/// >>> while outputs := router.drain():                                              # 2
/// ...     for output in outputs:
/// ...         match output:
/// ...             case Refresh([node, *_]):
/// ...                 slots = [[0, 16383, [node.host, node.port]]]                  # its reply to CLUSTER SLOTS
/// ...                 router.topology(SlotMap.from_slots(slots, node), now=1)       # 3
/// ...             case Send(id, node, data):
/// ...                 print(node, data)
/// ...                 router.reply(id, b"bar", now=2)                               # 3
/// ...             case Done(request, reply):
/// ...                 print(request, reply)
/// 10.0.0.1:6379 b'*2\r\n$3\r\nGET\r\n$3\r\nfoo\r\n'
/// 1 b'bar'
#[pyclass(frozen, module = "quorate.cluster")]
pub(crate) struct Router(Lock<Machine>);

struct Machine {
    router: cluster::Router,
    replies: Replies,
}

impl Machine {
    fn lock(self) -> Router {
        Router(Lock::new(self))
    }
}

#[pymethods]
impl Router {
    #[new]
    #[pyo3(signature = (config, *, encoding=None, errors="strict", maps=Maps::Dict, sets=Sets::List, attributes=false))]
    fn new(
        py: Python<'_>,
        config: RouterConfig,
        encoding: Option<&str>,
        errors: &str,
        maps: Maps,
        sets: Sets,
        attributes: bool,
    ) -> PyResult<Self> {
        let replies = Replies::new(py, Settings::new(encoding, errors, maps, sets, attributes))?;
        let (config, answer_timeout_ms, learn) = config.0;
        let mut router = cluster::Router::new(config).map_err(|refused| error::route(py, refused))?;
        router.set_answer_timeout_ms(answer_timeout_ms);
        if learn {
            router.learn();
        }
        Ok(Machine { router, replies }.lock())
    }

    /// Submits a command, given as its name and arguments. Returns the request ID that its `Done` or `Failed` will
    /// carry.
    ///
    /// ``SCAN`` covers the whole cluster, node by node: start with cursor 0, and continue with each reply's cursor
    /// until it is 0 again. A cursor is valid only on its router.
    ///
    /// Raises `PlanError` if the command is unknown, has the wrong number of arguments, or spans slots and cannot be
    /// split. Raises `RouteError` (code ``changes_connection``) if it would change the state of a shared connection, as
    /// ``MULTI`` and ``SUBSCRIBE`` do.
    fn submit(&self, py: Python<'_>, argv: Argv<'_>, now: u64) -> PyResult<u64> {
        let router = &mut self.0.lock(py)?.router;
        with_arguments(&argv.0, |argv| router.submit(argv, now))?.map_err(|refused| error::route(py, refused))
    }

    /// Submits any command to the primary that serves `slot`, and returns its request ID. It is treated as a write.
    ///
    /// Use this for commands that `submit` does not know, such as those of modules or of later server versions.
    fn submit_to_slot(&self, py: Python<'_>, argv: Argv<'_>, slot: Slot, now: u64) -> PyResult<u64> {
        let router = &mut self.0.lock(py)?.router;
        let taken = with_arguments(&argv.0, |argv| router.submit_to_slot(argv, slot.0, now))?;
        taken.map_err(|refused| error::route(py, refused))
    }

    /// Submits a transaction, and returns its request ID. The reply is that of ``EXEC``.
    ///
    /// Pass the commands without ``MULTI`` and ``EXEC``. All keys must be in one slot. If the slot has moved, the whole
    /// transaction is resent. Raises `PlanError` or `RouteError`, like `submit`.
    fn submit_transaction(&self, py: Python<'_>, commands: Vec<Argv<'_>>, now: u64) -> PyResult<u64> {
        let owned = |argv: &Argv<'_>| with_arguments(&argv.0, |argv| argv.iter().map(|arg| arg.to_vec()).collect());
        let commands: Vec<Vec<Vec<u8>>> = commands.iter().map(owned).collect::<PyResult<_>>()?;
        let taken = self.0.lock(py)?.router.submit_transaction(&commands, now);
        taken.map_err(|refused| error::route(py, refused))
    }

    /// Sets or replaces a request's deadline. `at` is a time in milliseconds.
    ///
    /// A request that is not served by then fails with a `RouteError` (code ``timed_out``). It has not run, unless
    /// `RouterConfig.retry_writes` allowed a retry. A write that is in flight fails with `UnknownOutcome` instead.
    /// Raises `RouteError` (code ``unknown_request``) if the request is unknown or already complete.
    fn deadline(&self, py: Python<'_>, request: u64, at: u64) -> PyResult<()> {
        let set = self.0.lock(py)?.router.deadline(request, at);
        set.map_err(|refused| error::route(py, refused))
    }

    /// Cancels a request, so that it gets neither a `Done` nor a `Failed`. Its unsent parts are never sent.
    ///
    /// Raises `RouteError` (code ``unknown_request``) if the request is unknown or already complete.
    fn cancel(&self, py: Python<'_>, request: u64) -> PyResult<()> {
        let cancelled = self.0.lock(py)?.router.cancel(request);
        cancelled.map_err(|refused| error::route(py, refused))
    }

    /// Call this with each reply to the `Send` with this `id`, in order.
    ///
    /// `reply` is a value from `quorate.resp.Decoder` or another client library; a `str` is encoded as UTF-8. Raises
    /// `RouteError` (code ``unknown_send``) if that `Send` is not in flight.
    fn reply(&self, py: Python<'_>, id: u64, reply: &Bound<'_, PyAny>, now: u64) -> PyResult<()> {
        let reply = to_core(reply)?;
        let taken = self.0.lock(py)?.router.reply(id, reply, now);
        taken.map_err(|refused| error::route(py, refused))
    }

    /// Call this when the connection for a `Send` could not be established, or was lost before all replies arrived.
    ///
    /// `sent` is whether any of its bytes may have reached the node. Raises `RouteError` (code ``unknown_send``) if
    /// that `Send` is not in flight.
    fn lost(&self, py: Python<'_>, id: u64, sent: bool, now: u64) -> PyResult<()> {
        let taken = self.0.lock(py)?.router.lost(id, sent, now);
        taken.map_err(|refused| error::route(py, refused))
    }

    /// Sets a new slot map, usually in response to a `Refresh`. The router keeps a copy.
    fn topology(&self, py: Python<'_>, map: &Bound<'_, SlotMap>, now: u64) -> PyResult<()> {
        let map = map.get().core(py)?;
        self.0.lock(py)?.router.topology(map, now);
        Ok(())
    }

    /// Call this when none of a `Refresh`'s nodes returned a slot map.
    ///
    /// Requests that are not planned yet fail. Others that wait for the map use up one retry, and the refresh is
    /// repeated later.
    fn topology_failed(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.router.topology_failed(now);
        Ok(())
    }

    /// Runs the timers that are due at `now`, in milliseconds. Call this at `next_tick_ms`.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.router.tick(now);
        Ok(())
    }

    /// Records a node's latency in microseconds, for `ReadPolicy.LOWEST_LATENCY`.
    fn measured(&self, py: Python<'_>, node: Address, microseconds: u64) -> PyResult<()> {
        self.0.lock(py)?.router.measured(&node.0, microseconds);
        Ok(())
    }

    /// Returns the next output, or `None` if there is none.
    fn poll<'py>(&self, py: Python<'py>) -> PyResult<Option<RouterOutput<'py>>> {
        let Machine { router, replies } = &mut *self.0.lock(py)?;
        let object = next(router).map(|next| convert_output(py, next, replies, &mut LastAddress::default()));
        Ok(object.transpose()?.map(RouterOutput))
    }

    /// Returns all pending outputs in order, like calling `poll` until it returns `None`.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<RouterOutputs<'py>> {
        let Machine { router, replies } = &mut *self.0.lock(py)?;
        let mut last = LastAddress::default();
        let outputs = std::iter::from_fn(|| next(router));
        list(py, outputs.map(|next| convert_output(py, next, replies, &mut last))).map(RouterOutputs)
    }

    /// The time in milliseconds at which `tick` is next due, or `None` if no timer is set.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.router.next_tick_ms())
    }

    /// Returns a copy of the router's current slot map.
    fn map(&self, py: Python<'_>) -> PyResult<SlotMap> {
        Ok(self.0.lock(py)?.router.map().clone().into())
    }

    /// The number of requests that are not complete.
    #[getter]
    fn pending(&self, py: Python<'_>) -> PyResult<usize> {
        Ok(self.0.lock(py)?.router.pending())
    }

    /// Returns the router's state as bytes, for `from_state`. Pickling uses the same bytes.
    ///
    /// Use it to move, inspect or branch a running router.
    fn state<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyBytes>> {
        let router = &self.0.lock(py)?.router;
        Ok(state::write(py, router))
    }

    /// Restores a router from the bytes that `state` returned, in this release or an earlier one.
    ///
    /// The state does not include how replies are decoded, so pass those keywords again. Raises `ClusterError` (code
    /// ``invalid_state``) if the bytes are not a valid state.
    #[staticmethod]
    #[pyo3(signature = (state, *, encoding=None, errors="strict", maps=Maps::Dict, sets=Sets::List, attributes=false))]
    fn from_state(
        py: Python<'_>,
        state: Bytes<'_>,
        encoding: Option<&str>,
        errors: &str,
        maps: Maps,
        sets: Sets,
        attributes: bool,
    ) -> PyResult<Self> {
        let replies = Replies::new(py, Settings::new(encoding, errors, maps, sets, attributes))?;
        let router = state::read::<_, crate::error::ClusterError>(&state)?;
        Ok(Machine { router, replies }.lock())
    }

    /// Returns a 64-bit hash of the router's state, which is the same on every platform and in every language.
    fn state_hash(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.router.state_hash())
    }

    /// Returns an independent copy in the same state.
    fn __copy__(&self, py: Python<'_>) -> PyResult<Self> {
        let machine = self.0.lock(py)?;
        let replies = Replies::new(py, machine.replies.settings().clone())?;
        let router = machine.router.clone();
        Ok(Machine { router, replies }.lock())
    }

    #[pyo3(signature = () -> "tuple[Any, ...]")]
    fn __reduce__<'py>(slf: &Bound<'py, Self>) -> PyResult<Bound<'py, PyTuple>> {
        let (py, state) = (slf.py(), slf.get().state(slf.py())?);
        let settings = slf.get().0.lock(py)?.replies.settings().clone();
        if settings == Settings::new(None, "strict", Maps::Dict, Sets::List, false) {
            return state::pickled(slf.get_type(), state)?.into_pyobject(py);
        }
        let keywords = PyDict::new(py);
        keywords.set_item("encoding", settings.encoding)?;
        keywords.set_item("errors", settings.errors)?;
        keywords.set_item("maps", settings.maps.word())?;
        keywords.set_item("sets", settings.sets.word())?;
        keywords.set_item("attributes", settings.attributes)?;
        let restore = py.import("quorate._records.cluster")?.getattr("router_again")?;
        (restore, (state, keywords)).into_pyobject(py)
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let router = &self.0.lock(py)?.router;
        let nodes = router.map().nodes().len();
        Ok(format!("<Router nodes={nodes} pending={}>", router.pending()))
    }
}

state::deepcopy!(Router);

/// Returns the next output, and whether it is a blocking send, which needs a dedicated connection.
fn next(router: &mut cluster::Router) -> Option<(cluster::RouterOutput, bool)> {
    let output = router.poll()?;
    let blocking = matches!(output, cluster::RouterOutput::Send { id, .. } if router.is_blocking(id));
    Some((output, blocking))
}

fn convert_output<'py>(
    py: Python<'py>,
    (output, blocking): (cluster::RouterOutput, bool),
    replies: &mut Replies,
    last: &mut LastAddress<'py>,
) -> PyResult<Bound<'py, PyAny>> {
    use cluster::RouterOutput;

    let records = Records::get(py)?;
    match output {
        RouterOutput::Send {
            id,
            node,
            bytes,
            replies,
            readonly,
        } => {
            let data = PyBytes::new(py, &bytes);
            make!(
                records.send,
                py,
                id,
                last.of(py, node)?,
                data,
                replies,
                readonly,
                blocking
            )
        }
        RouterOutput::Refresh { nodes } => {
            let nodes = nodes.iter().map(|node| super::records::address(py, node));
            let nodes = PyTuple::new(py, nodes.collect::<PyResult<Vec<_>>>()?)?;
            make!(records.refresh, py, nodes)
        }
        RouterOutput::Done { request, reply } => match reply.map(|reply| replies.convert(py, &reply)) {
            Ok(Ok(reply)) => make!(records.done, py, request, reply),
            Ok(Err(undecodable)) => {
                // Fail only this request: raising here would lose the other outputs.
                let failed = RouteError::new_err((undecodable.to_string(), "unexpected_reply"));
                failed.set_cause(py, Some(undecodable));
                make!(records.failed, py, request, failed.into_value(py))
            }
            Err(failed) => {
                let failed = error::route(py, failed).into_value(py);
                make!(records.failed, py, request, failed)
            }
        },
        RouterOutput::Changed(found) => make!(records.changed, py, changes(py, found)?),
        RouterOutput::Reconnect { node } => make!(records.reconnect, py, last.of(py, node)?),
        RouterOutput::Close { id } => make!(records.close, py, id),
        // Unreachable: the enum is `non_exhaustive`, but the binding is built with its own version of the core.
        other => Err(PyNotImplementedError::new_err(format!("{other:?}"))),
    }
}
