//! The names and attributes of the spans of Redis calls.

use std::fmt;
use std::ops::Range;
use std::sync::Arc;

use opentelemetry::KeyValue;
use quorate::client::{Config, command_name, is_server_error_code, script_hash, telemetry as names};
use quorate::cluster::Address;
use quorate::resp::Value;

use super::{Measurement, Observer, Server, Telemetry};
use crate::Error;
use crate::shared::Shared;

impl Telemetry {
    pub(crate) fn attach(self, shared: &Arc<Shared>) -> RedisObserver {
        let server = server_of(shared.lock().client.config());
        shared.lock().client.track_peers();
        let client = Arc::clone(shared);
        RedisObserver {
            observer: self.observe(server, Arc::new(move || Some(client.stats().fields().collect()))),
            shared: Arc::clone(shared),
        }
    }
}

fn server_of(config: &Config) -> Server {
    Server::Redis(config.servers.first().clone(), config.database)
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

/// The telemetry of one client of Redis.
pub(crate) struct RedisObserver {
    observer: Observer,
    shared: Arc<Shared>,
}

impl RedisObserver {
    /// Starts a span, as a child of the current context.
    pub(crate) fn start(&self, operation: Operation) -> Box<Call<'_>> {
        Box::new(Call {
            shared: &self.shared,
            requests: 0..0,
            is_batch: operation.is_batch,
            measurement: self.observer.measure(operation.name, operation.node, operation.detail),
        })
    }
}

impl fmt::Debug for RedisObserver {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("RedisObserver").field(&self.observer.server).finish()
    }
}

impl Drop for RedisObserver {
    fn drop(&mut self) {
        self.observer.retire(self.shared.stats().fields());
    }
}

/// A call to Redis in progress. Dropping it ends its span.
pub(crate) struct Call<'a> {
    shared: &'a Shared,
    pub(crate) requests: Range<u64>,
    is_batch: bool,
    measurement: Measurement<'a>,
}

impl Call<'_> {
    pub(crate) fn record(&mut self, result: &Result<impl Replies, Error>) {
        self.measurement.failure = match result {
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
        self.measurement.peer = self.shared.lock().client.take_peer(self.requests.clone());
    }
}
