//! Client-side discovery of servers through Sentinel.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::sentinel::discovery::{Config, Discovery, Failure, Output, ReadPreference};
use quorate::sentinel::{Address, Framed};
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;

use super::error::{check_received, discovery_or_report};
use super::reply;
use crate::macros::state_methods;
use crate::marshal::{Arguments, Outputs, json_or_report, settings};
use crate::{exchange, json, saved};

/// Returned instead of a request ID on failure.
const REFUSED: f64 = -1.0;

/// A discovery.
#[wasm_bindgen]
pub struct RawDiscovery {
    machine: Framed<Discovery>,
}

/// Creates a discovery from the JSON settings in the inbox.
#[wasm_bindgen]
pub fn discovery_of(len: usize) -> Option<RawDiscovery> {
    let config = exchange::read(len, config);
    let core = discovery_or_report(Discovery::new(json_or_report(config)?))?;
    Some(RawDiscovery {
        machine: Framed::new(core),
    })
}

/// Restores a discovery from the state in the inbox.
#[wasm_bindgen]
pub fn discovery_from_state(len: usize) -> Option<RawDiscovery> {
    let machine = saved::read(len)?;
    Some(RawDiscovery { machine })
}

fn config(text: &[u8]) -> Result<Config, serde_json::Error> {
    let mut config: Config = settings(&Config::default(), serde_json::from_slice(text)?)?;
    let nat_addresses = config.nat.iter_mut().flat_map(|(announced, real)| [announced, real]);
    let weight_addresses = config.weights.iter_mut().map(|(announced, _)| announced);
    for address in config.sentinels.iter_mut().chain(nat_addresses).chain(weight_addresses) {
        if address.ip.is_empty() {
            *address = Address::new(&address.host, address.port);
        }
    }
    Ok(config)
}

/// A call that fails returns false and reports the error. IDs and times are exact up to 2^53.
#[wasm_bindgen]
impl RawDiscovery {
    /// Writes up to `max` outputs to the outbox, and returns their count.
    pub fn drain(&mut self, max: usize) -> usize {
        let mut outputs = Outputs::default();
        for _ in 0..max {
            let Some(output) = self.machine.poll() else { break };
            put(&output, &mut outputs);
        }
        outputs.finish()
    }

    /// Returns the request ID, or -1 on failure.
    pub fn request(&mut self, preference: u8, now: f64) -> f64 {
        let preference = match preference {
            0 => ReadPreference::Primary,
            1 => ReadPreference::Replica,
            2 => ReadPreference::ReplicaOrPrimary,
            _ => ReadPreference::Any,
        };
        discovery_or_report(self.machine.request(preference, now as i64)).map_or(REFUSED, |request| request as f64)
    }

    pub fn cancel(&mut self, request: f64, now: f64) -> bool {
        discovery_or_report(self.machine.cancel(request as u64, now as i64)).is_some()
    }

    pub fn connected(&mut self, link: f64, now: f64) -> bool {
        discovery_or_report(self.machine.connected(link as u64, now as i64)).is_some()
    }

    pub fn disconnected(&mut self, link: f64, now: f64) -> bool {
        discovery_or_report(self.machine.disconnected(link as u64, now as i64)).is_some()
    }

    /// The inbox holds the received bytes.
    pub fn received(&mut self, link: f64, len: usize, now: f64) -> bool {
        let result = exchange::read(len, |bytes| self.machine.received(link as u64, bytes, now as i64));
        check_received(result, discovery_or_report)
    }

    /// The inbox holds one RESP value.
    pub fn reply(&mut self, link: f64, len: usize, now: f64) -> bool {
        let value = exchange::read(len, reply::decode);
        discovery_or_report(self.machine.reply(link as u64, &value, now as i64)).is_some()
    }

    /// The inbox holds the channel and the payload.
    pub fn message(&mut self, link: f64, len: usize, now: f64) -> bool {
        let core = &mut self.machine;
        let result = Arguments::read(len, |arguments| {
            let channel = arguments.text();
            core.message(link as u64, channel, arguments.next().unwrap_or_default(), now as i64)
        });
        discovery_or_report(result).is_some()
    }

    /// The inbox holds the error reply. Returns 1 if it makes the connection unusable, 0 if not, or 2 on failure.
    pub fn refused(&mut self, link: f64, len: usize, now: f64) -> u32 {
        let core = &mut self.machine;
        let result = exchange::read(len, |error| core.refused(link as u64, error, now as i64));
        discovery_or_report(result).map_or(2, u32::from)
    }

    pub fn tick(&mut self, now: f64) {
        self.machine.tick(now as i64);
    }

    // ---- queries

    /// Writes the primary's address, or null, to the outbox.
    pub fn primary(&self) {
        write_json(&self.machine.primary());
    }

    pub fn sentinels(&self) {
        write_json(&self.machine.sentinels());
    }

    /// Writes the link ID, address and role of each connection that the caller holds to the outbox.
    pub fn handed_out(&self) {
        write_json(&self.machine.handed_out().collect::<Vec<_>>());
    }

    /// Returns NaN if no tick is needed.
    pub fn next_tick_ms(&self) -> f64 {
        self.machine.next_tick_ms().map_or(f64::NAN, |at| at as f64)
    }
}

state_methods!(RawDiscovery, machine);

fn put(output: &Output, outputs: &mut Outputs) {
    match output {
        Output::Connect { link, address, purpose } => outputs
            .begin("connect")
            .put("link", link)
            .put("host", &address.target())
            .put("port", &address.port)
            .put("purpose", purpose)
            .put("address", address),
        Output::Close { link } => outputs.begin("close").put("link", link),
        Output::Send { link, argv } => outputs.begin("send").put("link", link).words("argv", argv),
        Output::Resolved {
            request,
            link,
            address,
            role,
        } => outputs
            .begin("resolved")
            .put("request", request)
            .put("link", link)
            .put("address", address)
            .put("role", role),
        Output::Failed { request, failure } => outputs
            .begin("failed")
            .put("request", request)
            .json("failure", &failure_text(failure)),
        Output::Invalidate { link, reason } => outputs.begin("invalidate").put("link", link).put("reason", reason),
        Output::PrimaryChanged { from, to } => outputs.begin("primary_changed").put("from", from).put("to", to),
        Output::Trace(trace) => outputs.begin("trace").tagged("trace", trace, "event"),
        // The enum is `non_exhaustive`, but this crate is always built with the matching core.
        other => outputs.begin("unknown").put("text", &format!("{other:?}")),
    }
    .end();
}

/// Returns a failure's fields and message as a JSON object, even for a variant without fields.
fn failure_text(failure: &Failure) -> String {
    let fields = json::text(failure, "code");
    let message = json::text(&failure.to_string(), "");
    match fields.strip_prefix('{') {
        Some(fields) => format!("{{\"text\":{message},{fields}"),
        None => format!("{{\"text\":{message},\"code\":{fields}}}"),
    }
}

fn write_json(value: &impl Serialize) {
    exchange::set_outbox(json::text(value, "kind").into_bytes());
}
