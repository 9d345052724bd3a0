//! OpenTelemetry spans and metrics, by the semantic conventions for databases. They never contain arguments or error texts.

mod redis;

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Instant;

use opentelemetry::KeyValue;
use opentelemetry::global::{BoxedSpan, BoxedTracer};
use opentelemetry::metrics::{Histogram, Meter};
use opentelemetry::trace::{Span, SpanKind, Status, Tracer};
use quorate::client::{Stats, telemetry as names};
use quorate::cluster::Address;
#[cfg(feature = "etcd")]
use quorate::revision::defaults as etcd;

pub(crate) use redis::{Operation, RedisObserver};

/// The tracer and instruments for [`Builder::telemetry`](crate::Builder::telemetry) and `Etcd::instrument`. Create it once, and give each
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

/// What the statistics of several clients are summed by.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Server {
    /// An address and a database.
    Redis(Address, u32),
    #[cfg(feature = "etcd")]
    Etcd(Address),
}

/// Returns a client's statistics, or `None` once it is being dropped.
type Source = Arc<dyn Fn() -> Option<Vec<(&'static str, u64)>> + Send + Sync>;

#[derive(Clone, Default)]
struct Groups(Arc<Mutex<BTreeMap<Server, Group>>>);

#[derive(Clone, Default)]
struct Group {
    clients: Vec<Source>,
    /// The counters of the clients that are gone, so that no sum falls.
    gone: BTreeMap<&'static str, u64>,
}

impl Groups {
    fn lock(&self) -> MutexGuard<'_, BTreeMap<Server, Group>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Creates an instrument for each of the statistics whose names start with `prefix`.
    fn create_instruments(&self, meter: &Meter, prefix: &'static str, fields: Vec<&'static str>, gauges: &[&str]) {
        for field in fields {
            let (name, groups) = ([prefix, field].concat(), self.clone());
            if gauges.contains(&field) {
                let unit = if field.ends_with("_bytes") { "By" } else { "" };
                let gauge = meter.i64_observable_up_down_counter(name).with_unit(unit);
                gauge
                    .with_callback(move |gauge| {
                        groups.collect(prefix, field, |sum, of| gauge.observe(sum.cast_signed(), of));
                    })
                    .build();
            } else {
                meter
                    .u64_observable_counter(name)
                    .with_callback(move |counter| groups.collect(prefix, field, |sum, of| counter.observe(sum, of)))
                    .build();
            }
        }
    }

    /// Calls `observe` with the sum of a statistic for each server.
    fn collect(&self, prefix: &str, name: &str, observe: impl Fn(u64, &[KeyValue])) {
        // Reading a client may drop its last handle, which takes the lock.
        let groups = self.lock().clone();
        for (server, group) in groups.iter().filter(|(server, _)| server.stats_prefix() == prefix) {
            // A sum without a client that is just being dropped would fall.
            let Some(clients) = group.clients.iter().map(|client| client()).collect::<Option<Vec<_>>>() else {
                continue;
            };
            let live: u64 = clients
                .iter()
                .flatten()
                .filter(|field| field.0 == name)
                .map(|field| field.1)
                .sum();
            let mut attributes = server.attributes();
            attributes.extend(address_attributes(server.address(), SERVER));
            observe(live + group.gone.get(name).unwrap_or(&0), &attributes);
        }
    }
}

impl Telemetry {
    /// Creates the instruments. `opentelemetry::global::tracer` and `meter` give the arguments, once the SDK is set up.
    pub fn new(tracer: BoxedTracer, meter: &Meter) -> Self {
        let groups = Groups::default();
        let fields = Stats::default().fields().map(|(name, _)| name);
        groups.create_instruments(meter, names::STATS_PREFIX, fields.collect(), &Stats::GAUGES);
        #[cfg(feature = "etcd")]
        {
            let fields = crate::etcd::Stats::default().fields().map(|(name, _)| name);
            groups.create_instruments(meter, etcd::STATS_PREFIX, fields.collect(), &crate::etcd::Stats::GAUGES);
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

    /// Adds a client to the sums, until [`Observer::retire`].
    pub(crate) fn observe(self, server: Server, source: Source) -> Observer {
        self.groups
            .lock()
            .entry(server.clone())
            .or_default()
            .clients
            .push(Arc::clone(&source));
        Observer {
            telemetry: self,
            server,
            source,
        }
    }
}

impl Server {
    fn address(&self) -> &Address {
        match self {
            Self::Redis(address, _) => address,
            #[cfg(feature = "etcd")]
            Self::Etcd(address) => address,
        }
    }

    fn system(&self) -> &'static str {
        match self {
            Self::Redis(..) => names::SYSTEM,
            #[cfg(feature = "etcd")]
            Self::Etcd(_) => etcd::SYSTEM,
        }
    }

    fn stats_prefix(&self) -> &'static str {
        match self {
            #[cfg(feature = "etcd")]
            Self::Etcd(_) => etcd::STATS_PREFIX,
            Self::Redis(..) => names::STATS_PREFIX,
        }
    }

    fn is_gauge(&self, field: &str) -> bool {
        match self {
            #[cfg(feature = "etcd")]
            Self::Etcd(_) => crate::etcd::Stats::GAUGES.contains(&field),
            Self::Redis(..) => Stats::GAUGES.contains(&field),
        }
    }

    /// Returns the attributes of the database, without its address.
    fn attributes(&self) -> Vec<KeyValue> {
        let system = KeyValue::new(names::SYSTEM_NAME, self.system());
        match self {
            Self::Redis(_, database) => vec![system, KeyValue::new(names::NAMESPACE, database.to_string())],
            #[cfg(feature = "etcd")]
            Self::Etcd(_) => vec![system],
        }
    }
}

const SERVER: [&str; 2] = [names::SERVER_ADDRESS, names::SERVER_PORT];
const PEER: [&str; 2] = [names::PEER_ADDRESS, names::PEER_PORT];

/// A Unix socket has no port.
fn address_attributes(address: &Address, [host, port]: [&'static str; 2]) -> impl Iterator<Item = KeyValue> {
    let port = (address.port > 0).then(|| KeyValue::new(port, i64::from(address.port)));
    [KeyValue::new(host, address.host.clone())].into_iter().chain(port)
}

/// The telemetry of one client.
pub(crate) struct Observer {
    telemetry: Telemetry,
    server: Server,
    source: Source,
}

impl Observer {
    /// Starts a span, as a child of the current context. `node` is the server, if the caller has chosen one.
    pub(crate) fn measure(
        &self,
        name: Option<String>,
        node: Option<Address>,
        detail: Option<KeyValue>,
    ) -> Measurement<'_> {
        // The SDK does not replace an attribute, so the server is added at the end.
        let mut attributes = self.server.attributes();
        attributes.extend(name.clone().map(|name| KeyValue::new(names::OPERATION_NAME, name)));
        let tracer = &*self.telemetry.tracer;
        let span = tracer
            .span_builder(name.unwrap_or_else(|| self.server.system().into()))
            .with_kind(SpanKind::Client)
            .with_attributes(attributes.iter().cloned().chain(detail))
            .start(tracer);
        Measurement {
            duration: &self.telemetry.duration,
            address: node.unwrap_or_else(|| self.server.address().clone()),
            peer: None,
            started: Instant::now(),
            span,
            attributes,
            failure: vec![KeyValue::new(names::ERROR_TYPE, "cancelled")],
        }
    }

    /// Keeps the last counters of a client that is dropped.
    pub(crate) fn retire(&self, stats: impl Iterator<Item = (&'static str, u64)>) {
        if let Some(group) = self.telemetry.groups.lock().get_mut(&self.server) {
            for (name, count) in stats {
                *group.gone.entry(name).or_default() += if self.server.is_gauge(name) { 0 } else { count };
            }
            group.clients.retain(|client| !Arc::ptr_eq(client, &self.source));
        }
    }
}

/// The span and the duration of an operation in progress. Dropping it ends them.
pub(crate) struct Measurement<'a> {
    duration: &'a Histogram<f64>,
    /// The server to name without a `peer`.
    address: Address,
    /// The server that has got the operation, if there was exactly one.
    pub(crate) peer: Option<Address>,
    started: Instant,
    span: BoxedSpan,
    attributes: Vec<KeyValue>,
    failure: Vec<KeyValue>,
}

#[cfg(feature = "etcd")]
impl Measurement<'_> {
    pub(crate) fn set_error_type(&mut self, code: Option<&'static str>) {
        self.failure = Vec::from_iter(code.map(|code| KeyValue::new(names::ERROR_TYPE, code)));
    }
}

impl Drop for Measurement<'_> {
    fn drop(&mut self) {
        let mut server = Vec::from_iter(address_attributes(self.peer.as_ref().unwrap_or(&self.address), SERVER));
        server.extend(self.peer.iter().flat_map(|peer| address_attributes(peer, PEER)));
        self.span.set_attributes(server.iter().cloned());
        self.attributes.append(&mut server);
        if !self.failure.is_empty() {
            self.span.set_attributes(self.failure.iter().cloned());
            self.span.set_status(Status::error(""));
        }
        self.attributes.append(&mut self.failure);
        self.duration
            .record(self.started.elapsed().as_secs_f64(), &self.attributes);
        self.span.end();
    }
}
