//! The router. Per-command inputs and outputs are binary; all others are JSON.
//!
//! With the shared JSON serializer for those too, a command takes about twice as long.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::cluster::{Address, Router, RouterOutput};
use wasm_bindgen::prelude::wasm_bindgen;

use crate::cluster::error::{or_report, report_of};
use crate::cluster::map::{RawSlotMap, address, value};
use crate::macros::state_methods;
use crate::marshal::{Arguments, read_json};
use crate::wire::{encode_reply, put_sized};
use crate::{exchange, json, saved};

/// Returned instead of a request ID on failure.
const REFUSED: f64 = -1.0;

/// A router.
#[wasm_bindgen]
pub struct RawRouter {
    router: Router,
}

/// Creates a router from the JSON settings in the inbox.
#[wasm_bindgen]
pub fn router_of(len: usize) -> Option<RawRouter> {
    // The settings that are applied through methods.
    #[derive(serde::Deserialize)]
    struct ExtraSettings {
        answer_timeout_ms: Option<u64>,
        #[serde(default)]
        learn: bool,
    }
    let extra: ExtraSettings = read_json(len)?;
    let mut router = or_report(Router::new(read_json(len)?))?;
    if let Some(milliseconds) = extra.answer_timeout_ms {
        router.set_answer_timeout_ms(milliseconds);
    }
    if extra.learn {
        router.learn();
    }
    Some(RawRouter { router })
}

/// Restores a router from the state in the inbox.
#[wasm_bindgen]
pub fn router_from_state(len: usize) -> Option<RawRouter> {
    let router = saved::read(len)?;
    Some(RawRouter { router })
}

/// IDs and times are exact up to 2^53. A rejected request returns -1 and reports the error.
#[wasm_bindgen]
impl RawRouter {
    /// The inbox holds the command.
    pub fn submit(&mut self, len: usize, now: f64) -> f64 {
        let router = &mut self.router;
        let request = Arguments::read(len, |argv| router.submit(&argv.collect::<Vec<_>>(), now as u64));
        or_report(request).map_or(REFUSED, |request| request as f64)
    }

    /// The inbox holds the command.
    pub fn submit_to_slot(&mut self, len: usize, slot: u16, now: f64) -> f64 {
        let router = &mut self.router;
        let submit = |argv: &mut Arguments<'_>| router.submit_to_slot(&argv.collect::<Vec<_>>(), slot, now as u64);
        or_report(Arguments::read(len, submit)).map_or(REFUSED, |request| request as f64)
    }

    /// The inbox holds the commands, each prefixed with its argument count.
    pub fn submit_transaction(&mut self, len: usize, now: f64) -> f64 {
        let router = &mut self.router;
        let request = Arguments::read(len, |arguments| {
            router.submit_transaction(&arguments.commands(), now as u64)
        });
        or_report(request).map_or(REFUSED, |request| request as f64)
    }

    pub fn deadline(&mut self, request: f64, at: f64) -> bool {
        or_report(self.router.deadline(request as u64, at as u64)).is_some()
    }

    pub fn cancel(&mut self, request: f64) -> bool {
        or_report(self.router.cancel(request as u64)).is_some()
    }

    /// The inbox holds the reply.
    pub fn reply(&mut self, send: f64, len: usize, now: f64) -> bool {
        let reply = exchange::read(len, value);
        reply.is_some_and(|reply| or_report(self.router.reply(send as u64, reply, now as u64)).is_some())
    }

    pub fn lost(&mut self, send: f64, sent: bool, now: f64) -> bool {
        or_report(self.router.lost(send as u64, sent, now as u64)).is_some()
    }

    pub fn topology(&mut self, map: &RawSlotMap, now: f64) {
        self.router.topology(map.map.clone(), now as u64);
    }

    pub fn topology_failed(&mut self, now: f64) {
        self.router.topology_failed(now as u64);
    }

    pub fn tick(&mut self, now: f64) {
        self.router.tick(now as u64);
    }

    /// The inbox holds the node's host.
    pub fn measured(&mut self, len: usize, port: u16, microseconds: f64) {
        self.router.measured(&address(len, port), microseconds as u64);
    }

    /// Writes up to `max` outputs to the outbox, and returns their count.
    pub fn drain(&mut self, max: usize) -> usize {
        let (mut bytes, mut count) = (Vec::new(), 0);
        while count < max {
            let Some(output) = self.router.poll() else { break };
            let blocking = matches!(output, RouterOutput::Send { id, .. } if self.router.is_blocking(id));
            put(output, blocking, &mut bytes);
            count += 1;
        }
        if count > 0 {
            exchange::set_outbox(bytes);
        }
        count
    }

    // ---- queries

    /// Returns NaN if no tick is needed.
    pub fn next_tick_ms(&self) -> f64 {
        self.router.next_tick_ms().map_or(f64::NAN, |at| at as f64)
    }

    pub fn map(&self) -> RawSlotMap {
        RawSlotMap {
            map: self.router.map().clone(),
        }
    }

    pub fn pending(&self) -> usize {
        self.router.pending()
    }
}

state_methods!(RawRouter, router);

/// The tags that start each output. `ts/cluster/router.ts` decodes the rest.
const JSON: u8 = 0;
const SEND: u8 = 1;
const DONE: u8 = 2;
const FAILED: u8 = 3;

fn put(output: RouterOutput, blocking: bool, bytes: &mut Vec<u8>) {
    match output {
        RouterOutput::Send {
            id,
            node: Address { host, port },
            bytes: command,
            replies,
            readonly,
        } => {
            bytes.extend([SEND, u8::from(readonly) | u8::from(blocking) << 1]);
            bytes.extend((id as f64).to_le_bytes());
            bytes.extend(replies.to_le_bytes());
            bytes.extend(u32::from(port).to_le_bytes());
            put_sized(host.as_bytes(), bytes);
            put_sized(&command, bytes);
        }
        RouterOutput::Done { request, reply } => match reply {
            Ok(reply) => {
                bytes.push(DONE);
                bytes.extend((request as f64).to_le_bytes());
                bytes.extend(encode_reply(&reply));
            }
            Err(error) => {
                let report = report_of(&error);
                bytes.push(FAILED);
                bytes.extend((request as f64).to_le_bytes());
                for text in [report.code, &report.message, &report.details] {
                    put_sized(text.as_bytes(), bytes);
                }
            }
        },
        // Each needs a member in TypeScript's union of outputs.
        RouterOutput::Refresh { .. }
        | RouterOutput::Changed(_)
        | RouterOutput::Reconnect { .. }
        | RouterOutput::Close { .. } => {
            bytes.push(JSON);
            put_sized(json::text(&output, "kind").as_bytes(), bytes);
        }
        _ => {}
    }
}
