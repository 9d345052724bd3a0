//! OpenTelemetry spans and metrics, by the semantic conventions for Redis. They never contain arguments or error texts.

use std::collections::BTreeMap;
use std::fmt;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use opentelemetry::KeyValue;
use opentelemetry::global::{BoxedSpan, BoxedTracer};
use opentelemetry::metrics::{Histogram, Meter};
use opentelemetry::trace::{Span, SpanKind, Status, Tracer};
use quorate::client::{Config, Stats, command_name, is_server_error_code, script_hash, telemetry as names};
use quorate::cluster::Address;
use quorate::resp::Value;

use crate::Error;
use crate::shared::Shared;

/// The tracer and instruments for [`Builder::telemetry`](crate::Builder::telemetry). Create it once, and give each
/// client a clone: statistics are summed over the clients of one address and database.
#[derive(Clone)]
pub struct Telemetry {
    tracer: Arc<BoxedTracer>,
    duration: Histogram<f64>,
    groups: Groups,
}

impl fmt::Debug for Telemetry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Telemetry").finish_non_exhaustive()
    }
}

/// An address and a database.
type Server = (Address, u32);

#[derive(Clone, Default)]
struct Groups(Arc<Mutex<BTreeMap<Server, Group>>>);

#[derive(Default)]
struct Group {
    clients: Vec<Arc<Shared>>,
    /// The counters of the clients that are gone, so that no sum falls.
    gone: BTreeMap<&'static str, u64>,
}

impl Groups {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<Server, Group>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Calls `observe` with the sum of a statistic for each server.
    fn collect(&self, name: &str, observe: impl Fn(u64, &[KeyValue])) {
        for (server, group) in self.lock().iter() {
            let fields = group.clients.iter().flat_map(|client| client.stats().fields());
            let live: u64 = fields.filter(|field| field.0 == name).map(|field| field.1).sum();
            observe(live + group.gone.get(name).unwrap_or(&0), &attributes_of(server));
        }
    }
}

impl Telemetry {
    /// Creates the instruments. `opentelemetry::global::tracer` and `meter` give the arguments, once the SDK is set up.
    pub fn new(tracer: BoxedTracer, meter: &Meter) -> Self {
        let groups = Groups::default();
        for (field, _) in Stats::default().fields() {
            let (name, groups) = ([names::STATS_PREFIX, field].concat(), groups.clone());
            if Stats::GAUGES.contains(&field) {
                let unit = if field.ends_with("_bytes") { "By" } else { "" };
                let gauge = meter.i64_observable_up_down_counter(name).with_unit(unit);
                gauge
                    .with_callback(move |gauge| groups.collect(field, |sum, of| gauge.observe(sum.cast_signed(), of)))
                    .build();
            } else {
                meter
                    .u64_observable_counter(name)
                    .with_callback(move |counter| groups.collect(field, |sum, of| counter.observe(sum, of)))
                    .build();
            }
        }
        let duration = meter
            .f64_histogram(names::DURATION)
            .with_unit("s")
            .with_description(names::DURATION_DESCRIPTION)
            .with_boundaries(names::BUCKETS.into());
        Self {
            tracer: Arc::new(tracer),
            duration: duration.build(),
            groups,
        }
    }

    pub(crate) fn attach(self, shared: &Arc<Shared>) -> Observer {
        let server = server_of(shared.lock().client.config());
        shared.lock().client.track_peers();
        let shared = Arc::clone(shared);
        let mut groups = self.groups.lock();
        let group = groups.entry(server.clone()).or_default();
        group.clients.push(Arc::clone(&shared));
        drop(groups);
        Observer {
            telemetry: self,
            server,
            shared,
        }
    }
}

fn server_of(config: &Config) -> Server {
    (config.servers.first().clone(), config.database)
}

fn attributes_of((address, database): &Server) -> Vec<KeyValue> {
    database_attributes(*database)
        .into_iter()
        .chain(address_attributes(address, SERVER))
        .collect()
}

fn database_attributes(database: u32) -> Vec<KeyValue> {
    vec![
        KeyValue::new(names::SYSTEM_NAME, names::SYSTEM),
        KeyValue::new(names::NAMESPACE, database.to_string()),
    ]
}

const SERVER: [&str; 2] = [names::SERVER_ADDRESS, names::SERVER_PORT];
const PEER: [&str; 2] = [names::PEER_ADDRESS, names::PEER_PORT];

/// A Unix socket has no port.
fn address_attributes(address: &Address, [host, port]: [&'static str; 2]) -> impl Iterator<Item = KeyValue> {
    let port = (address.port > 0).then(|| KeyValue::new(port, i64::from(address.port)));
    [KeyValue::new(host, address.host.clone())].into_iter().chain(port)
}

/// The description of a call.
#[derive(Default)]
pub(crate) struct Operation {
    name: Option<String>,
    node: Option<Address>,
    /// An attribute with too many values for a metric.
    detail: Option<KeyValue>,
    is_batch: bool,
}

impl Operation {
    pub(crate) fn command<A: AsRef<[u8]>>(argv: &[A]) -> Self {
        Self {
            name: command_name(argv),
            ..Self::default()
        }
    }

    pub(crate) fn on_node<A: AsRef<[u8]>>(node: &str, argv: &[A]) -> Self {
        Self {
            node: Address::parse(node),
            ..Self::command(argv)
        }
    }

    pub(crate) fn script<A: AsRef<[u8]>>(argv: &[A]) -> Self {
        let hash = argv.get(1).map(|source| script_hash(source.as_ref()));
        Self {
            name: command_name(argv).map(|name| name.replace("EVAL", "EVALSHA")),
            detail: hash.map(|hash| KeyValue::new(names::SCRIPT_NAME, hash)),
            ..Self::default()
        }
    }

    pub(crate) fn batch<A: AsRef<[u8]>>(kind: &str, commands: &[Vec<A>]) -> Self {
        let mut names = commands.iter().map(|argv| command_name(argv));
        let first = names.next().flatten();
        let common = first.filter(|first| names.all(|name| name.as_ref() == Some(first)));
        let size = (commands.len() as u64).cast_signed();
        Self {
            name: Some(common.map_or_else(|| kind.into(), |name| format!("{kind} {name}"))),
            node: None,
            detail: (size > 1).then(|| KeyValue::new(names::BATCH_SIZE, size)),
            is_batch: true,
        }
    }
}

/// The result of a batch.
pub(crate) trait Replies {
    fn replies(&self) -> &[Value];
}

impl Replies for Vec<Value> {
    fn replies(&self) -> &[Value] {
        self
    }
}

impl Replies for Value {
    fn replies(&self) -> &[Value] {
        self.items()
    }
}

fn describe_error(error: &Error) -> Vec<KeyValue> {
    let kind = match error {
        Error::Client(error) | Error::Unreachable { error, .. } => error.code(),
        Error::Closed => "closed",
        Error::Missed => "full",
        Error::Reply(text) => match text.split(' ').next().filter(|word| is_server_error_code(word)) {
            Some(code) => {
                let with_code = |key| KeyValue::new(key, code.to_owned());
                return [names::ERROR_TYPE, names::STATUS_CODE].map(with_code).into();
            }
            None => names::OTHER,
        },
        Error::Url(_) | Error::Type(_) => names::OTHER,
    };
    vec![KeyValue::new(names::ERROR_TYPE, kind)]
}

/// The telemetry of one client.
#[derive(Debug)]
pub(crate) struct Observer {
    telemetry: Telemetry,
    server: Server,
    shared: Arc<Shared>,
}

impl Observer {
    /// Starts a span, as a child of the current context.
    pub(crate) fn start(&self, operation: Operation) -> Box<Call<'_>> {
        let address = operation.node.unwrap_or_else(|| self.server.0.clone());
        // The SDK does not replace an attribute, so the server is added at the end.
        let mut attributes = database_attributes(self.server.1);
        let name = operation.name;
        attributes.extend(name.clone().map(|name| KeyValue::new(names::OPERATION_NAME, name)));
        let tracer = &*self.telemetry.tracer;
        let span = tracer
            .span_builder(name.unwrap_or_else(|| names::SYSTEM.into()))
            .with_kind(SpanKind::Client)
            .with_attributes(attributes.iter().cloned().chain(operation.detail))
            .start(tracer);
        Box::new(Call {
            observer: self,
            requests: 0..0,
            address,
            started: Instant::now(),
            is_batch: operation.is_batch,
            span,
            attributes,
            failure: vec![KeyValue::new(names::ERROR_TYPE, "cancelled")],
        })
    }
}

impl Drop for Observer {
    fn drop(&mut self) {
        if let Some(group) = self.telemetry.groups.lock().get_mut(&self.server) {
            group.clients.retain(|client| !Arc::ptr_eq(client, &self.shared));
            for (name, count) in self.shared.stats().fields() {
                *group.gone.entry(name).or_default() += if Stats::GAUGES.contains(&name) { 0 } else { count };
            }
        }
    }
}

/// A call in progress. Dropping it ends its span.
pub(crate) struct Call<'a> {
    observer: &'a Observer,
    pub(crate) requests: Range<u64>,
    /// The server to name if the call is not sent to exactly one.
    address: Address,
    started: Instant,
    is_batch: bool,
    span: BoxedSpan,
    attributes: Vec<KeyValue>,
    failure: Vec<KeyValue>,
}

impl Call<'_> {
    pub(crate) fn record(&mut self, result: &Result<impl Replies, Error>) {
        self.failure = match result {
            Ok(batch) if self.is_batch => {
                let first_error = batch.replies().iter().find(|reply| reply.is_error());
                first_error.map_or_else(Vec::new, |reply| describe_error(&Error::from_reply(reply)))
            }
            Ok(_) => Vec::new(),
            Err(error) => describe_error(error),
        };
    }
}

impl Drop for Call<'_> {
    fn drop(&mut self) {
        let peer = self.observer.shared.lock().client.take_peer(self.requests.clone());
        let mut server = Vec::from_iter(address_attributes(peer.as_ref().unwrap_or(&self.address), SERVER));
        server.extend(peer.iter().flat_map(|peer| address_attributes(peer, PEER)));
        self.span.set_attributes(server.iter().cloned());
        self.attributes.append(&mut server);
        if !self.failure.is_empty() {
            self.span.set_attributes(self.failure.iter().cloned());
            self.span.set_status(Status::error(""));
        }
        self.attributes.append(&mut self.failure);
        self.observer
            .telemetry
            .duration
            .record(self.started.elapsed().as_secs_f64(), &self.attributes);
        self.span.end();
    }
}
