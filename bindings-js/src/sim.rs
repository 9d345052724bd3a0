//! Simulated worlds. Questions and actions are text in the inbox. Views and reports are JSON in the outbox.

use quorate_simulator::{Config, Error, Kind, Moment, World};
use serde::Serialize;
use wasm_bindgen::prelude::wasm_bindgen;

use crate::{error, exchange, json};

/// A simulated world. Times are in microseconds, exact up to 2^53.
#[wasm_bindgen]
pub struct RawWorld {
    pub(crate) world: World,
    /// The storm for which this world was the run without faults.
    #[cfg(feature = "sim")]
    pub(crate) search: Option<Box<quorate_simulator::FaultSearch>>,
    #[cfg(feature = "sim")]
    pub(crate) drill: Option<Box<quorate_simulator::Drill>>,
}

impl From<World> for RawWorld {
    fn from(world: World) -> Self {
        Self {
            world,
            #[cfg(feature = "sim")]
            search: None,
            #[cfg(feature = "sim")]
            drill: None,
        }
    }
}

/// Creates a world from the script in the inbox.
#[wasm_bindgen]
pub fn world_from_script(len: usize) -> Option<RawWorld> {
    wrap(text(len, World::from_script))
}

/// Creates a world from lines in the inbox: the kind, then one line for each setting. Such a line has the name and the
/// possible interpretations of the value, separated by tabs. The first valid one is used.
#[wasm_bindgen]
pub fn world_of(len: usize) -> Option<RawWorld> {
    wrap(text(len, |lines| World::from_script(&script_of(lines)?)))
}

fn wrap(world: Result<World, Error>) -> Option<RawWorld> {
    or_report(world).map(RawWorld::from)
}

fn script_of(lines: &str) -> Result<String, Error> {
    let mut lines = lines.lines();
    let mut script = lines.next().unwrap_or_default().to_owned();
    let Some(kind) = Kind::named(&script) else {
        // Parsing the script reports the unknown kind.
        return Ok(script);
    };
    for line in lines {
        let mut words = line.split('\t');
        let name = words.next().unwrap_or_default();
        let mut refused = None;
        let accepted = words.find(|value| match Config::of(kind).set(name, value) {
            Ok(()) => true,
            // Keeps the first error, which is about the value as the user gave it.
            Err(error) => {
                refused.get_or_insert(error.with_settings_of(kind));
                false
            }
        });
        match (accepted, refused) {
            (Some(value), _) => script += &format!("\n{name} {value}"),
            (None, refused) => return Err(refused.unwrap_or_else(|| Error::UnknownSetting(name.to_owned()))),
        }
    }
    Ok(script)
}

#[wasm_bindgen]
#[allow(missing_docs, reason = "each wraps the simulator's method of the same name")]
impl RawWorld {
    /// Writes the report to the outbox.
    pub fn run(&mut self) {
        let report = self.world.run();
        write_json(&(&report, report.to_string()));
    }

    /// Writes the report to the outbox.
    pub fn report(&self) {
        let report = self.world.report();
        write_json(&(&report, report.to_string()));
    }

    /// Returns 0 if the script has no more lines.
    pub fn run_line(&mut self) -> usize {
        self.world.run_line().unwrap_or(0)
    }

    pub fn step(&mut self) -> bool {
        self.world.step()
    }

    pub fn run_until(&mut self, at: f64) {
        self.world.run_until(at as u64);
    }

    pub fn run_for(&mut self, duration: f64) {
        self.world.run_for(duration as u64);
    }

    /// Returns 1 if the predicate holds, 0 if not, or 2 on failure.
    pub fn until(&mut self, len: usize, within: f64) -> u32 {
        let holds = text(len, |predicate| self.world.until(predicate, within as u64));
        or_report(holds).map_or(2, u32::from)
    }

    pub fn act(&mut self, len: usize) -> bool {
        or_report(text(len, |action| self.world.act(action))).is_some()
    }

    /// Writes the answer to the outbox.
    pub fn ask(&self, len: usize) -> bool {
        let answer = or_report(text(len, |question| self.world.ask(question)));
        answer.map(|answer| exchange::set_outbox(answer.into_bytes())).is_some()
    }

    pub fn seek(&mut self, at: f64) {
        self.world.seek(at as u64);
    }

    pub fn seek_event(&mut self, events: f64) {
        self.world.seek_event(events as u64);
    }

    /// Writes the moment to the outbox.
    pub fn moment(&self) {
        write_json(&self.world.moment());
    }

    pub fn seek_moment(&mut self, at: f64, events: f64, actions: usize) -> bool {
        let moment = Moment {
            at: at as u64,
            events: events as u64,
            actions,
        };
        or_report(self.world.seek_moment(moment)).is_some()
    }

    pub fn branch(&self) -> RawWorld {
        self.world.branch().into()
    }

    pub fn copy(&self) -> RawWorld {
        self.world.clone().into()
    }

    pub fn now(&self) -> f64 {
        self.world.now() as f64
    }

    pub fn event_count(&self) -> f64 {
        self.world.event_count() as f64
    }

    pub fn view(&self) {
        write_json(&self.world.view());
    }

    /// Writes the recorded events from index `start` to the outbox.
    pub fn events(&self, start: usize) {
        write_json(&self.world.events_from(start));
    }

    pub fn history(&self) {
        write_json(&self.world.history());
    }

    pub fn violations(&self) {
        write_json(&self.world.violations());
    }

    pub fn diagram(&self, from: f64, to: f64) {
        exchange::set_outbox(self.world.diagram(from as u64, to as u64).into_bytes());
    }

    pub fn to_script(&self) {
        exchange::set_outbox(self.world.to_script().into_bytes());
    }

    pub fn state_hash(&self) -> String {
        format!("{:016x}", self.world.state_hash())
    }
}

#[cfg(feature = "sim")]
#[wasm_bindgen]
#[allow(missing_docs, reason = "each wraps the simulator's method of the same name")]
impl RawWorld {
    /// Returns the connection ID, or 0 on failure.
    pub fn connect(&mut self, len: usize) -> f64 {
        or_report(text(len, |address| self.world.connect(address))).unwrap_or(0) as f64
    }

    pub fn write(&mut self, link: f64, len: usize) -> bool {
        or_report(exchange::read(len, |bytes| self.world.write(link as u64, bytes))).is_some()
    }

    pub fn disconnect(&mut self, link: f64) -> bool {
        or_report(self.world.disconnect(link as u64)).is_some()
    }

    /// Returns the connection ID of the next output, negated if the connection closed, or 0 if there is no output.
    /// Writes the data to the outbox, which is empty for a new connection.
    pub fn poll_guests(&mut self) -> f64 {
        use quorate_simulator::GuestOutput::{Closed, Connected, Data};
        let (link, bytes) = match self.world.poll_guests() {
            None => return 0.0,
            Some(Closed(link)) => return -(link as f64),
            Some(Connected(link)) => (link, Vec::new()),
            Some(Data(link, bytes)) => (link, bytes),
        };
        exchange::set_outbox(bytes);
        link as f64
    }

    pub fn serve_guests(&mut self, least: f64, most: f64) -> bool {
        self.world.serve_guests(least as u64, most as u64)
    }

    /// The inbox holds the ports, separated by commas.
    pub fn announce(&mut self, len: usize) {
        self.world.announce(&text(len, |ports| {
            Vec::from_iter(ports.split(',').flat_map(str::parse))
        }));
    }

    pub fn plan(&mut self, after: f64, len: usize) -> bool {
        or_report(text(len, |action| self.world.plan(after as u64, action))).is_some()
    }

    pub fn faults(&self, seed: f64) {
        write_json(&self.world.faults(seed as u64));
    }

    pub fn aimed_faults(&self, seed: f64) {
        write_json(&self.world.aimed_faults(seed as u64));
    }

    pub fn plans(&self) {
        write_json(&self.world.plans());
    }

    pub fn keep_time(&mut self, passed: f64, may_lead: bool) -> f64 {
        self.world.keep_time(passed as u64, may_lead) as f64
    }

    pub fn has_served_guests(&self) -> bool {
        self.world.has_served_guests()
    }

    pub fn down_machines(&self) {
        write_json(&self.world.down_machines());
    }

    pub fn guest_report(&self) {
        write_json(&self.world.guest_report());
    }

    pub fn findings(&self) {
        write_json(&self.world.findings());
    }
}

/// Reads text from the inbox. The wrapper writes UTF-8; invalid input reads as an empty string.
pub(crate) fn text<T>(len: usize, read: impl FnOnce(&str) -> T) -> T {
    exchange::read(len, |bytes| read(std::str::from_utf8(bytes).unwrap_or_default()))
}

pub(crate) fn write_json(value: &impl Serialize) {
    exchange::set_outbox(json::text(value, "kind").into_bytes());
}

/// Returns the value, or reports the error.
pub(crate) fn or_report<T>(result: Result<T, Error>) -> Option<T> {
    let report = |error: Error| {
        error::report(error::Report {
            code: error.code(),
            message: error.to_string(),
            details: details(&error),
            ..error::Report::default()
        });
    };
    result.map_err(report).ok()
}

/// Returns the properties of an error beside its code and its message, as JSON.
fn details(error: &quorate_simulator::Error) -> String {
    if let quorate_simulator::Error::Script { line, reason } = error {
        return format!("{{\"line\":{line},\"reason\":{}}}", crate::json::text(reason, ""));
    }
    error
        .subject()
        .map_or("{}".into(), |subject| format!("{{\"subject\":{subject}}}"))
}
