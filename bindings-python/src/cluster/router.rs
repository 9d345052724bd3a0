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
use crate::data::read_from_python;
use crate::error::RouteError;
use crate::lock::Lock;
use crate::raft::wire::Bytes;
use crate::record::make;
use crate::resp::command::{Argv, with_arguments};
use crate::resp::decoder::{Maps, Sets};
use crate::resp::value::{Replies, Settings, to_core};
use crate::state;

/// The settings, and those that have methods of their own.
pub(crate) struct RouterConfig((cluster::RouterConfig, u64, bool));

read_from_python!(RouterConfig, "quorate._cluster", "RouterConfig", |object| {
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

/// The client of a cluster, without its sockets: it knows where commands go, follows redirects, tries again and asks for maps.
///
/// 1. Give it commands (`submit`); 2. do what `drain` says; 3. tell it what came of it (`reply`, `lost`, `topology`). Call `tick` at
/// `next_tick_ms`. Times are milliseconds of any clock that does not go back. Raises `RouteError` (code ``no_seeds``).
///
/// - `encoding`, `errors`, `maps`, `sets`, `attributes`: what replies are given out as, as a `quorate.resp.Decoder` with these settings
///   gives them. What cannot be decoded makes the command's `Failed`.
///
/// >>> from quorate.cluster import Done, Refresh, Router, RouterConfig, Send, SlotMap
/// >>> router = Router(RouterConfig([("10.0.0.1", 6379)]))
/// >>> router.submit(["GET", "foo"], now=0)                                          # 1
/// 1
/// >>> while outputs := router.drain():                                              # 2
/// ...     for output in outputs:
/// ...         match output:
/// ...             case Refresh([node, *_]):
/// ...                 slots = [[0, 16383, [node.host, node.port]]]                  # what it answers to CLUSTER SLOTS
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

    /// Takes a command, its name and arguments, and gives the number that its `Done` or `Failed` will have.
    ///
    /// Raises `PlanError` for one that no map can make right: unknown, of a wrong number of arguments, or of several slots; `RouteError` (code
    /// ``changes_connection``) for one that changes the connection that it goes over, as ``MULTI`` and ``SUBSCRIBE`` do, for others share it.
    ///
    /// ``SCAN`` goes through the whole cluster, node after node: begin with the cursor 0, go on with that of each reply, and end when that
    /// is 0. Keys whose slots move meanwhile may be missed.
    fn submit(&self, py: Python<'_>, argv: Argv<'_>, now: u64) -> PyResult<u64> {
        let router = &mut self.0.lock(py)?.router;
        with_arguments(&argv.0, |argv| router.submit(argv, now))?.map_err(|refused| error::route(py, refused))
    }

    /// Takes a command that goes to whoever serves `slot`, whatever it is: one of a module, or of a later version than the table of
    /// commands, which `submit` refuses. It is taken for one that writes.
    fn submit_to_slot(&self, py: Python<'_>, argv: Argv<'_>, slot: Slot, now: u64) -> PyResult<u64> {
        let router = &mut self.0.lock(py)?.router;
        let taken = with_arguments(&argv.0, |argv| router.submit_to_slot(argv, slot.0, now))?;
        taken.map_err(|refused| error::route(py, refused))
    }

    /// Takes the commands of a transaction, without ``MULTI`` and ``EXEC``, whose keys must be of one slot. The reply is that of ``EXEC``.
    /// If the slot moved, all of it is sent again. Raises as `submit`.
    fn submit_transaction(&self, py: Python<'_>, commands: Vec<Argv<'_>>, now: u64) -> PyResult<u64> {
        let owned = |argv: &Argv<'_>| with_arguments(&argv.0, |argv| argv.iter().map(|arg| arg.to_vec()).collect());
        let commands: Vec<Vec<Vec<u8>>> = commands.iter().map(owned).collect::<PyResult<_>>()?;
        let taken = self.0.lock(py)?.router.submit_transaction(&commands, now);
        taken.map_err(|refused| error::route(py, refused))
    }

    /// Gives a request a deadline, in place of any that it had. What is not served by then ends with a `RouteError` (code ``timed_out``), and
    /// nothing of it was done, unless `RouterConfig.retry_writes` let it be tried again; a write that is under way then ends with
    /// `UnknownOutcome`. Raises `RouteError` (code ``unknown_request``) for one that is over.
    fn deadline(&self, py: Python<'_>, request: u64, at: u64) -> PyResult<()> {
        let set = self.0.lock(py)?.router.deadline(request, at);
        set.map_err(|refused| error::route(py, refused))
    }

    /// Nobody waits for a request any more. What was not sent yet never is, and there is neither a `Done` nor a `Failed`. Raises `RouteError`
    /// (code ``unknown_request``) for one that is over.
    fn cancel(&self, py: Python<'_>, request: u64) -> PyResult<()> {
        let cancelled = self.0.lock(py)?.router.cancel(request);
        cancelled.map_err(|refused| error::route(py, refused))
    }

    /// Takes a reply to a `Send`, as `quorate.resp.Decoder` or another client library made it; text as its UTF-8. Replies to one come in
    /// order. Raises `RouteError` (code ``unknown_send``).
    fn reply(&self, py: Python<'_>, id: u64, reply: &Bound<'_, PyAny>, now: u64) -> PyResult<()> {
        let reply = to_core(reply)?;
        let taken = self.0.lock(py)?.router.reply(id, reply, now);
        taken.map_err(|refused| error::route(py, refused))
    }

    /// The connection for a `Send` could not be made, or was lost before all replies came. `sent` says whether any of its bytes may have
    /// reached the node. Raises `RouteError` (code ``unknown_send``).
    fn lost(&self, py: Python<'_>, id: u64, sent: bool, now: u64) -> PyResult<()> {
        let taken = self.0.lock(py)?.router.lost(id, sent, now);
        taken.map_err(|refused| error::route(py, refused))
    }

    /// Takes a new map, of which it keeps a copy.
    fn topology(&self, py: Python<'_>, map: &Bound<'_, SlotMap>, now: u64) -> PyResult<()> {
        let map = map.get().core(py)?;
        self.0.lock(py)?.router.topology(map, now);
        Ok(())
    }

    /// Nobody gave a map. It is asked for again after a while; what waits for it is told when it has waited too often.
    fn topology_failed(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.router.topology_failed(now);
        Ok(())
    }

    /// The clock reads `now`.
    fn tick(&self, py: Python<'_>, now: u64) -> PyResult<()> {
        self.0.lock(py)?.router.tick(now);
        Ok(())
    }

    /// Takes in how long a node took to answer, for `ReadPolicy.LOWEST_LATENCY`.
    fn measured(&self, py: Python<'_>, node: Address, microseconds: u64) -> PyResult<()> {
        self.0.lock(py)?.router.measured(&node.0, microseconds);
        Ok(())
    }

    /// The next thing to do, or `None` when there is nothing.
    fn poll<'py>(&self, py: Python<'py>) -> PyResult<Option<RouterOutput<'py>>> {
        let Machine { router, replies } = &mut *self.0.lock(py)?;
        let made = next(router).map(|next| made(py, next, replies, &mut LastAddress::default()));
        Ok(made.transpose()?.map(RouterOutput))
    }

    /// All that there is to do, in order: one call for a loop of them.
    fn drain<'py>(&self, py: Python<'py>) -> PyResult<RouterOutputs<'py>> {
        let Machine { router, replies } = &mut *self.0.lock(py)?;
        let mut last = LastAddress::default();
        let outputs = std::iter::from_fn(|| next(router));
        list(py, outputs.map(|next| made(py, next, replies, &mut last))).map(RouterOutputs)
    }

    /// When `tick` has something to do next, or `None` while nothing waits.
    #[getter]
    fn next_tick_ms(&self, py: Python<'_>) -> PyResult<Option<u64>> {
        Ok(self.0.lock(py)?.router.next_tick_ms())
    }

    /// A copy of the map, as far as it is known.
    fn map(&self, py: Python<'_>) -> PyResult<SlotMap> {
        Ok(self.0.lock(py)?.router.map().clone().into())
    }

    /// How many requests are not over.
    #[getter]
    fn pending(&self, py: Python<'_>) -> PyResult<usize> {
        Ok(self.0.lock(py)?.router.pending())
    }

    /// All that it knows, as bytes: for moving, showing and branching it, within this release and later ones. It is what a pickled one
    /// is.
    fn state<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyBytes>> {
        let router = &self.0.lock(py)?.router;
        Ok(state::write(py, router))
    }

    /// Makes one that goes on where the one that gave `state` was. What replies are given out as is said anew. Raises `ClusterError` (code
    /// ``invalid_state``).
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

    /// A hash of everything that it knows, the same on every platform and in every language.
    fn state_hash(&self, py: Python<'_>) -> PyResult<u64> {
        Ok(self.0.lock(py)?.router.state_hash())
    }

    /// One in the same state, which goes its own way from here.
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
        let again = py.import("quorate._cluster")?.getattr("router_again")?;
        (again, (state, keywords)).into_pyobject(py)
    }

    fn __repr__(&self, py: Python<'_>) -> PyResult<String> {
        let router = &self.0.lock(py)?.router;
        let nodes = router.map().nodes().len();
        Ok(format!("<Router nodes={nodes} pending={}>", router.pending()))
    }
}

state::deepcopy!(Router);

/// The next output, and whether it is a send that wants a connection of its own.
fn next(router: &mut cluster::Router) -> Option<(cluster::RouterOutput, bool)> {
    let output = router.poll()?;
    let blocking = matches!(output, cluster::RouterOutput::Send { id, .. } if router.is_blocking(id));
    Some((output, blocking))
}

fn made<'py>(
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
        RouterOutput::Done { request, reply } => match reply.map(|reply| replies.give(py, &reply)) {
            Ok(Ok(reply)) => make!(records.done, py, request, reply),
            Ok(Err(undecodable)) => {
                // It is told where the request was made, and other outputs with it.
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
        // The core's enum may grow; the binding is built with the core it was written for.
        other => Err(PyNotImplementedError::new_err(format!("{other:?}"))),
    }
}
