//! The sentinel.
#![allow(missing_docs, reason = "each wraps the core's method of the same name")]

use quorate::sentinel::{self, Config, Framed, MasterConfig, Output, ScriptExit, Sentinel};
use serde::Serialize;
use serde_json::Value;
use wasm_bindgen::prelude::wasm_bindgen;

use super::error::{check_received, or_report};
use super::reply;
use crate::macros::state_methods;
use crate::marshal::{Arguments, Outputs, json_or_report, settings};
use crate::{exchange, json, saved};

/// A sentinel.
#[wasm_bindgen]
pub struct RawSentinel {
    machine: Framed<Sentinel>,
}

/// Creates a sentinel. The inbox holds its settings as JSON, then its configuration lines.
#[wasm_bindgen]
pub fn sentinel_of(len: usize, now: f64) -> Option<RawSentinel> {
    let (config, lines) = Arguments::read(len, |arguments| {
        let config = config(arguments.text());
        (config, arguments.map(lossy).collect::<Vec<_>>())
    });
    let core = or_report(Sentinel::new(json_or_report(config)?, &lines, now as i64))?;
    Some(RawSentinel {
        machine: Framed::new(core),
    })
}

/// Restores a sentinel from the state in the inbox.
#[wasm_bindgen]
pub fn sentinel_from_state(len: usize) -> Option<RawSentinel> {
    let machine = saved::read(len)?;
    Some(RawSentinel { machine })
}

/// The inbox holds configuration lines. Writes the driver's directives to the outbox, unless a line is invalid.
#[wasm_bindgen]
pub fn sentinel_driver_directives(len: usize) -> bool {
    let directives = or_report(sentinel::driver_directives(&texts(len)));
    directives.inspect(write_json).is_some()
}

/// The inbox holds `file_lines` lines of the file, then the persisted lines. Writes the new file's lines to the outbox.
#[wasm_bindgen]
pub fn sentinel_rewrite_config(len: usize, file_lines: usize) {
    let lines = texts(len);
    let (file, persisted) = lines.split_at(file_lines.min(lines.len()));
    write_json(&sentinel::rewrite_config(file, persisted));
}

/// The inbox holds a command and its arguments. Writes the script paths in it to the outbox.
#[wasm_bindgen]
pub fn sentinel_script_paths(len: usize) {
    write_json(&Arguments::read(len, |arguments| {
        sentinel::script_paths(&arguments.collect::<Vec<_>>())
    }));
}

/// Writes the result to the outbox, unless a count is invalid.
#[wasm_bindgen]
pub fn sentinel_check_quorum(known: u32, available: u32, quorum: u32) -> bool {
    let checked = or_report(sentinel::check_quorum(known, available, quorum));
    checked.inspect(write_json).is_some()
}

fn texts(len: usize) -> Vec<String> {
    Arguments::read(len, |arguments| arguments.map(lossy).collect())
}

fn config(text: &str) -> Result<Config, serde_json::Error> {
    let mut overrides: Value = serde_json::from_str(text)?;
    let masters = overrides
        .as_object_mut()
        .and_then(|overrides| overrides.remove("masters"));
    let mut config = settings(&Config::new("", 0), overrides)?;
    if let Some(Value::Array(masters)) = masters {
        let defaults = MasterConfig::new("", "", 0, 0);
        let masters = masters.into_iter().map(|master| settings(&defaults, master));
        config.masters = masters.collect::<Result<_, _>>()?;
    }
    Ok(config)
}

/// A call that fails returns false and reports the error. IDs, tickets and times are exact up to 2^53.
#[wasm_bindgen]
impl RawSentinel {
    /// Writes up to `max` outputs to the outbox, and returns their count.
    pub fn drain(&mut self, max: usize) -> usize {
        let mut outputs = Outputs::default();
        for _ in 0..max {
            let Some((output, reply)) = self.machine.poll_encoded() else {
                break;
            };
            put(&output, &reply, &mut outputs);
        }
        outputs.finish()
    }

    pub fn tick(&mut self, now: f64) {
        self.machine.tick(now as i64);
    }

    pub fn connected(&mut self, link: f64) -> bool {
        or_report(self.machine.connected(link as u64)).is_some()
    }

    pub fn disconnected(&mut self, link: f64) -> bool {
        or_report(self.machine.disconnected(link as u64)).is_some()
    }

    /// The inbox holds the received bytes.
    pub fn received(&mut self, link: f64, len: usize, now: f64) -> bool {
        let result = exchange::read(len, |bytes| self.machine.received(link as u64, bytes, now as i64));
        check_received(result, or_report)
    }

    /// The inbox holds one RESP value.
    pub fn reply(&mut self, link: f64, len: usize, now: f64) -> bool {
        let value = exchange::read(len, reply::decode);
        or_report(self.machine.reply(link as u64, &value, now as i64)).is_some()
    }

    /// The inbox holds the payload.
    pub fn message(&mut self, link: f64, len: usize, now: f64) -> bool {
        let core = &mut self.machine;
        or_report(exchange::read(len, |payload| {
            core.message(link as u64, payload, now as i64)
        }))
        .is_some()
    }

    /// The inbox holds the command and its arguments.
    pub fn command(&mut self, client: f64, len: usize, now: f64) {
        Arguments::read(len, |arguments| {
            let argv: Vec<&[u8]> = arguments.collect();
            self.machine.command(client as u64, &argv, now as i64);
        });
    }

    /// The inbox holds the address.
    pub fn accepted(&mut self, client: f64, len: usize, now: f64) {
        self.machine
            .accepted(client as u64, &exchange::read(len, lossy), now as i64);
    }

    /// The inbox holds the path.
    pub fn script_missing(&mut self, len: usize) {
        self.machine.script_missing(&exchange::read(len, lossy));
    }

    pub fn cpu_used(&mut self, user_us: f64, system_us: f64) {
        self.machine.cpu_used(user_us as u64, system_us as u64);
    }

    pub fn client_closed(&mut self, client: f64) {
        self.machine.client_closed(client as u64);
    }

    /// The inbox holds the host name, then its IP address if it was resolved.
    pub fn resolved(&mut self, len: usize, now: f64) {
        Arguments::read(len, |arguments| {
            let host = arguments.text();
            let ip = arguments.next().map(lossy);
            self.machine.resolved(host, ip.as_deref(), now as i64);
        });
    }

    /// `how` is 0 if the script exited with the code `number`, 1 if the signal `number` killed it, or 2 if it never
    /// started.
    pub fn script_finished(&mut self, script: f64, how: u8, number: u8, now: f64) -> bool {
        let exit = match how {
            0 => ScriptExit::Code(number),
            1 => ScriptExit::Signal(number),
            _ => ScriptExit::NotStarted,
        };
        or_report(self.machine.script_finished(script as u64, exit, now as i64)).is_some()
    }

    pub fn persisted(&mut self, ticket: f64) -> bool {
        or_report(self.machine.persisted(ticket as u64)).is_some()
    }

    pub fn persist_failed(&mut self, ticket: f64) -> bool {
        or_report(self.machine.persist_failed(ticket as u64)).is_some()
    }

    // ---- queries

    pub fn id(&self) -> String {
        self.machine.id().to_owned()
    }

    pub fn current_epoch(&self) -> f64 {
        self.machine.current_epoch() as f64
    }

    pub fn in_tilt(&self) -> bool {
        self.machine.in_tilt()
    }

    pub fn tick_period(&self) -> f64 {
        self.machine.tick_period() as f64
    }

    /// The inbox holds the master's name. Writes its address, or null, to the outbox.
    pub fn master_address(&self, len: usize) {
        let name = exchange::read(len, lossy);
        write_json(&self.machine.master_address(&name));
    }

    /// The inbox holds the master's name. Writes the result, or null, to the outbox.
    pub fn check_quorum(&self, len: usize) {
        let name = exchange::read(len, lossy);
        write_json(&self.machine.check_quorum(&name));
    }

    /// Returns the client's RESP version: 2 or 3.
    pub fn protocol(&self, client: f64) -> u8 {
        self.machine.protocol(client as u64).number()
    }

    pub fn status(&self) {
        write_json(&self.machine.status());
    }

    pub fn lines(&self) {
        write_json(&self.machine.lines());
    }
}

state_methods!(RawSentinel, machine);

fn put(output: &Output, reply: &[u8], outputs: &mut Outputs) {
    match output {
        Output::Connect {
            link,
            address,
            kind,
            instance,
        } => outputs
            .begin("connect")
            .put("link", link)
            .put("host", &address.target())
            .put("port", &address.port)
            .put("purpose", kind)
            .put("instance", instance)
            .put("address", address),
        Output::Close { link } => outputs.begin("close").put("link", link),
        Output::Send { link, argv } => outputs.begin("send").put("link", link).words("argv", argv),
        Output::Persist { ticket, lines } => outputs.begin("persist").put("ticket", ticket).put("lines", lines),
        Output::Reply { client, .. } => outputs.begin("reply").put("client", client).bytes("bytes", reply),
        Output::CloseClient { client } => outputs.begin("close_client").put("client", client),
        Output::Event(event) => outputs
            .begin("event")
            .put("name", &event.kind.name())
            .put("message", &event.message)
            .put("level", &event.level)
            .put("master", &event.master),
        Output::RunScript { script, path, args } => outputs
            .begin("run_script")
            .put("script", script)
            .put("path", path)
            .put("args", args),
        Output::KillScript { script } => outputs.begin("kill_script").put("script", script),
        Output::Resolve { host } => outputs.begin("resolve").put("host", host),
        Output::Exit { code } => outputs.begin("exit").put("code", code),
        Output::Trace(trace) => outputs.begin("trace").tagged("trace", trace, "event"),
        // The enum is `non_exhaustive`, but this crate is always built with the matching core.
        other => outputs.begin("unknown").put("text", &format!("{other:?}")),
    }
    .end();
}

fn lossy(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes).into_owned()
}

fn write_json(value: &impl Serialize) {
    exchange::set_outbox(json::text(value, "kind").into_bytes());
}
