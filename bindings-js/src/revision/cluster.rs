//! The client of an etcd cluster, over the JSON gateway or gRPC.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::revision::cluster::{ClusterClient, Config, Error, Outcome, Output, Protocol};
use quorate::revision::gateway::{HttpClient, HttpFailure, HttpRequest};
use quorate::revision::{Namespace, PutRequest, Request, Response};
use serde::{Deserialize, Serialize};
use wasm_bindgen::prelude::wasm_bindgen;

use super::client::{RawClient, to_js};
use super::{read_encoded, write_encoded};
use crate::error::{self, Report};
use crate::exchange;
use crate::marshal::Arguments;

#[wasm_bindgen]
pub struct RawCluster {
    http: HttpClient,
    drains_events: bool,
}

/// The settings, in the order in which the wrapper encodes them.
#[derive(Deserialize)]
struct Settings {
    endpoints: Vec<String>,
    user: Option<String>,
    password: Option<String>,
    timeout_ms: u64,
    health_interval_ms: u64,
    max_in_flight: u32,
    seed: u64,
    is_browser: bool,
    protocol: Option<String>,
}

/// An output as the wrapper decodes it.
#[derive(Serialize)]
enum JsOutput {
    Send(
        u64,
        u32,
        u32,
        u32,
        bool,
        bool,
        bool,
        String,
        Vec<(&'static str, String)>,
        Body,
    ),
    Abort(u64),
    Responded(u64, Response),
    RespondedRaw(u64, String),
    Stopped(u64),
    Failed(u64, &'static str, String, String),
    Ready(u64),
    Closed,
    Write(u64, Body),
    Event(
        &'static str,
        &'static str,
        String,
        Option<String>,
        Option<String>,
        Option<i64>,
        Option<String>,
    ),
}

/// Bytes that are encoded in one piece, and not as a list.
struct Body(Vec<u8>);

impl Serialize for Body {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_bytes(&self.0)
    }
}

/// The inbox holds the settings.
#[wasm_bindgen]
pub fn cluster_of(len: usize) -> Option<RawCluster> {
    let settings: Settings = read_encoded(len)?;
    let mut config = Config::new(settings.endpoints);
    (config.user, config.password, config.seed) = (settings.user, settings.password, settings.seed);
    (config.timeout_ms, config.health_interval_ms) = (settings.timeout_ms, settings.health_interval_ms);
    config.max_in_flight = settings.max_in_flight;
    let client = or_report(match settings.protocol.as_deref() {
        None => ClusterClient::new(config),
        Some("auto") => ClusterClient::with_pools(config, Protocol::Auto),
        Some("json") => ClusterClient::with_pools(config, Protocol::Json),
        Some("grpc") => ClusterClient::with_pools(config, Protocol::Grpc),
        Some(_) => Err(Error::InvalidArgument("the protocol must be auto, json or grpc")),
    })?;
    let http = match settings.is_browser {
        true => HttpClient::for_browser(client),
        false => HttpClient::new(client),
    };
    Some(RawCluster {
        http,
        drains_events: false,
    })
}

/// The inbox holds the URLs, the TLS name, and whether there are TLS settings. Writes the URL, the host, the port, the
/// prefix, the TLS name and the name for the handshake of each to the outbox.
#[wasm_bindgen]
pub fn parse_endpoints(len: usize) -> Option<bool> {
    let (urls, tls_name, has_tls_settings): (Vec<String>, _, _) = read_encoded(len)?;
    let mut config = Config::new(urls);
    config.tls_name = tls_name;
    let endpoints = or_report(config.parse_endpoints(has_tls_settings))?;
    let parts = endpoints.iter().map(|it| {
        (
            it.to_string(),
            &it.host,
            it.port,
            &it.prefix,
            &it.tls_name,
            it.server_name(),
        )
    });
    write_encoded(&Vec::from_iter(parts));
    Some(true)
}

/// Times and IDs are exact up to 2^53.
#[wasm_bindgen]
impl RawCluster {
    /// The inbox holds the namespace's prefix and the request.
    pub fn call(&mut self, len: usize, now: f64) -> Option<f64> {
        let (prefix, request): (Vec<u8>, Request) = read_encoded(len)?;
        Some(
            self.http
                .client_mut()
                .call(request, &Namespace::new(&prefix), now as u64) as f64,
        )
    }

    /// The inbox holds the namespace's prefix, the key and the value.
    pub fn put_with_ttl(&mut self, len: usize, ttl_s: f64, now: f64) -> f64 {
        Arguments::read(len, |arguments| {
            let [prefix, key, value] = [(); 3].map(|()| arguments.next().unwrap_or_default());
            let put = PutRequest {
                key: key.into(),
                value: value.into(),
                ..PutRequest::default()
            };
            self.http
                .client_mut()
                .put_with_ttl(put, ttl_s as i64, &Namespace::new(prefix), now as u64) as f64
        })
    }

    /// The inbox holds the path and the body.
    pub fn call_raw(&mut self, len: usize, now: f64) -> f64 {
        Arguments::read(len, |arguments| {
            let (path, body) = (arguments.text(), arguments.next().unwrap_or_default());
            self.http.client_mut().call_raw(path, body.into(), now as u64) as f64
        })
    }

    /// The inbox holds the namespace's prefix.
    pub fn start(&mut self, recipe: &RawClient, len: usize, now: f64) -> Option<f64> {
        let namespace = exchange::read(len, Namespace::new);
        let started = self
            .http
            .client_mut()
            .start(recipe.client.clone(), &namespace, now as u64);
        or_report(started).map(|id| id as f64)
    }

    pub fn recipe(&self, id: f64) -> Option<RawClient> {
        let client = or_report(self.http.client().recipe(id as u64))?.clone();
        Some(RawClient { client })
    }

    pub fn update(&mut self, id: f64, changed: &RawClient, now: f64) -> bool {
        let client = self.http.client_mut();
        or_report(client.update(id as u64, now as u64, |recipe| recipe.clone_from(&changed.client))).is_some()
    }

    /// Writes a list of at most one event to the outbox.
    pub fn next_event(&mut self, id: f64, now: f64) -> bool {
        let event = or_report(self.http.client_mut().next_event(id as u64, now as u64));
        event
            .map(|event| write_encoded(&Vec::from_iter(event.iter().map(to_js))))
            .is_some()
    }

    /// Returns whether the recipe still runs, and reports its error otherwise.
    pub fn is_running(&self, id: f64) -> bool {
        or_report(self.http.client().recipe(id as u64)).is_some()
    }

    pub fn is_held(&self, id: f64, now: f64) -> bool {
        self.http.client().is_held(id as u64, now as u64)
    }

    pub fn is_live(&mut self, id: f64, now: f64) -> bool {
        self.http.client_mut().is_live(id as u64, now as u64)
    }

    pub fn limit_wait(&mut self, id: f64, wait_ms: f64) -> bool {
        or_report(self.http.client_mut().limit_wait(id as u64, wait_ms as u64)).is_some()
    }

    pub fn cancel(&mut self, id: f64, now: f64) {
        self.http.client_mut().cancel(id as u64, now as u64);
    }

    pub fn close(&mut self, now: f64) {
        self.http.client_mut().close(now as u64);
    }

    /// The inbox holds the piece of the body.
    pub fn received(&mut self, stream: f64, status: u16, len: usize, now: f64) {
        exchange::read(len, |bytes| {
            self.http.received(stream as u64, status, bytes, now as u64);
        });
    }

    pub fn ended(&mut self, stream: f64, status: u16, now: f64) {
        self.http.ended(stream as u64, status, now as u64);
    }

    pub fn trailers(&mut self, stream: f64, status: &str, message: &str, now: f64) {
        self.http.trailers(stream as u64, status, message, now as u64);
    }

    /// `failure` is an index into the wrapper's list.
    pub fn failed(&mut self, stream: f64, failure: u8, cause: &str, now: f64) {
        let failure = match failure {
            0 => HttpFailure::NotSent,
            1 => HttpFailure::Rejected,
            2 => HttpFailure::Exhausted,
            _ => HttpFailure::Lost,
        };
        self.http.failed(stream as u64, failure, cause, now as u64);
    }

    pub fn failed_with(&mut self, stream: f64, name: &str, was_connected: bool, cause: &str, now: f64) {
        let failure = HttpFailure::classify(name, was_connected);
        self.http.failed(stream as u64, failure, cause, now as u64);
    }

    /// Adds the events to the outputs, for `quorate/etcd`.
    pub fn drain_events(&mut self) {
        self.drains_events = true;
    }

    /// An empty `user` stays the same.
    pub fn login(&mut self, user: &str, password: &str, now: f64) -> bool {
        let user = Some(user).filter(|user| !user.is_empty());
        or_report(self.http.client_mut().login(user, password, now as u64)).is_some()
    }

    pub fn generate_id(&mut self, id: f64, unix_ms: f64, now: f64) -> Option<u64> {
        let result = self
            .http
            .client_mut()
            .generate_id(id as u64, unix_ms as u64, now as u64);
        super::ids::or_report(or_report(result)?)
    }

    /// Writes the name to the outbox, if there is one.
    pub fn start_span(&mut self, id: f64) {
        write_encoded(&self.http.client_mut().start_span(id as u64));
    }

    pub fn end_span(&mut self, id: f64) -> Option<u32> {
        self.http.client_mut().end_span(id as u64)
    }

    /// Writes the names and the values to the outbox.
    pub fn stats(&self) {
        write_encoded(&Vec::from_iter(self.http.client().stats().fields()));
    }

    pub fn tick(&mut self, now: f64) {
        self.http.client_mut().tick(now as u64);
    }

    /// Returns NaN if no tick is needed.
    pub fn next_tick_ms(&self) -> f64 {
        self.http.client().next_tick_ms().map_or(f64::NAN, |at| at as f64)
    }

    pub fn member(&self) -> u32 {
        self.http.client().member()
    }

    /// Writes all outputs to the outbox. Returns whether there are any.
    pub fn drain(&mut self) -> bool {
        let mut outputs: Vec<JsOutput> = std::iter::from_fn(|| self.http.poll()).filter_map(convert).collect();
        if self.drains_events {
            let events = std::iter::from_fn(|| self.http.client_mut().take_event());
            outputs.splice(
                ..0,
                events.map(|event| {
                    let (kind, level, message) = (event.kind.as_str(), event.level.as_str(), event.to_string());
                    JsOutput::Event(
                        kind,
                        level,
                        message,
                        event.endpoint,
                        event.name,
                        event.lease,
                        event.cause,
                    )
                }),
            );
        }
        if !outputs.is_empty() {
            write_encoded(&outputs);
        }
        !outputs.is_empty()
    }
}

fn convert(output: Output<HttpRequest>) -> Option<JsOutput> {
    Some(match output {
        Output::Send(request) => {
            let HttpRequest { stream, member, .. } = request;
            JsOutput::Send(
                stream,
                member,
                request.pool,
                request.generation,
                request.is_urgent,
                request.is_watch,
                request.stays_open,
                request.path,
                request.headers,
                Body(request.body),
            )
        }
        Output::Write { stream, bytes } => JsOutput::Write(stream, Body(bytes)),
        Output::Abort { stream } => JsOutput::Abort(stream),
        Output::Done { id, result } => match result {
            Ok(Outcome::Response(response)) => JsOutput::Responded(id, response),
            Ok(Outcome::Raw(body)) => JsOutput::RespondedRaw(id, body),
            Ok(_) => JsOutput::Stopped(id),
            Err(error) => JsOutput::Failed(id, error.code(), error.to_string(), details(&error)),
        },
        Output::Ready { id } => JsOutput::Ready(id),
        Output::Closed => JsOutput::Closed,
        _ => return None,
    })
}

fn or_report<T>(result: Result<T, Error>) -> Option<T> {
    let report = |error: Error| {
        error::report(Report {
            code: error.code(),
            message: error.to_string(),
            details: details(&error),
            ..Report::default()
        });
    };
    result.map_err(report).ok()
}

/// Returns the further properties of an error, as JSON. etcd's own texts need no escapes.
fn details(error: &Error) -> String {
    let cause = |cause: quorate::revision::Error| {
        let (code, grpc_code) = (cause.code(), cause.grpc_code());
        format!(r#""cause":{{"code":"{code}","message":"{cause}","grpcCode":{grpc_code}}}"#)
    };
    let fields = [
        error.grpc_code().map(|code| format!(r#""grpcCode":{code}"#)),
        error
            .compact_revision()
            .map(|revision| format!(r#""compactRevision":{revision}"#)),
        error.server_cause().map(cause),
    ];
    format!("{{{}}}", Vec::from_iter(fields.into_iter().flatten()).join(","))
}
