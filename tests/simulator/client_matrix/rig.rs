//! A world with two clients: one under test, and one that sends plain commands to compare it with.

use std::collections::BTreeSet;

use quorate::client::{Client, Error};
use quorate::resp::Value;
use quorate_simulator::{MILLISECOND, System, World};

use super::driver::Driver;
use super::ways::Way;

/// The time between two calls of a client.
pub(super) const PAUSE_MS: u64 = 100;
const STEP_MS: u64 = 20;
/// The default deadline, and the longest time for which a call of these tests blocks.
const DEADLINE_MS: u64 = 60_000 + 1_000;

pub(super) struct Failure {
    pub text: String,
    /// The code of the client's error, if the call got no reply.
    pub code: Option<&'static str>,
    pub may_be_done: bool,
}

impl From<Error> for Failure {
    fn from(error: Error) -> Self {
        Self {
            text: error.to_string(),
            code: Some(error.code()),
            may_be_done: error.may_be_done(),
        }
    }
}

impl Failure {
    pub(super) fn not_done(text: &str) -> Self {
        Self {
            text: text.into(),
            code: None,
            may_be_done: false,
        }
    }
}

pub(super) struct Rig {
    pub world: World,
    ports: Vec<u16>,
    pub tested: Driver,
    plain: Driver,
    /// The command that the plain client repeats. `#` stands for the time.
    feed: &'static str,
    plain_call: Option<(u64, u64)>,
    plain_due: u64,
    pub plain_successes: Vec<u64>,
    /// The times in the plain client's commands that got the reply 1, which for `PUBLISH` means that it was delivered.
    pub delivered: BTreeSet<u64>,
    /// A call without a deadline is given up at this time.
    pub end: u64,
    /// The tokens that must not have been written.
    pub refused_tokens: BTreeSet<u64>,
    /// What a way of calling remembers between two attempts.
    pub heard: BTreeSet<u64>,
    pub last_id: Option<String>,
}

pub(super) fn words(command: &str) -> Vec<&str> {
    command.split(' ').collect()
}

impl Rig {
    pub(super) fn new(system: System, way: &Way) -> Self {
        // A listener is silent on purpose, and checks its server every five seconds. So a cluster must not be faster.
        let node_timeout = if system == System::Cluster {
            "node-timeout 5s"
        } else {
            ""
        };
        let mut world = World::from_script(&(system.script() + node_timeout)).unwrap();
        world.start_system(system);
        if way.covers.contains(&"NodeEvents") {
            let servers = if system == System::Cluster {
                6
            } else {
                world.node_count().div_ceil(2)
            };
            for server in 1..=servers {
                world
                    .act(&format!("command {server} config set notify-keyspace-events K$"))
                    .unwrap();
                world.act(&format!("command {server} config rewrite")).unwrap();
            }
        }
        let ports = Vec::from_iter((1..=world.node_count()).map(|machine| 7000 + machine as u16));
        world.announce(&ports);
        let url = match system {
            System::Sentinel => "redis-sentinel://127.0.0.1:7004,127.0.0.1:7005,127.0.0.1:7006?master=m1&",
            System::Cluster => "redis-cluster://127.0.0.1:7001,127.0.0.1:7002,127.0.0.1:7003?",
            _ => "redis://127.0.0.1:7001?",
        };
        Self {
            world,
            ports,
            tested: Driver::new(&format!("{url}{}", way.options)),
            plain: Driver::new(url),
            feed: way.feed,
            plain_call: None,
            plain_due: u64::MAX,
            plain_successes: Vec::new(),
            delivered: BTreeSet::new(),
            end: u64::MAX,
            refused_tokens: BTreeSet::new(),
            heard: BTreeSet::new(),
            last_id: None,
        }
    }

    pub(super) fn now(&self) -> u64 {
        self.world.now() / MILLISECOND
    }

    pub(super) fn start_plain_client(&mut self) {
        self.plain_due = 0;
    }

    /// Lets the servers answer, or else lets some time pass.
    pub(super) fn step(&mut self) {
        let now = self.now();
        self.call_plainly(now);
        let [one, other] = [&mut self.tested, &mut self.plain].map(|it| it.drain(&mut self.world, &self.ports, now));
        let step_ms = if one || other { 1 } else { STEP_MS };
        self.world.serve_guests(step_ms * MILLISECOND, 0);
        while let Some(machine) = self.world.take_readdressed() {
            self.ports[machine as usize - 1] += 100;
            self.world.announce(&self.ports);
        }
        while let Some(output) = self.world.poll_guests() {
            let now = self.now();
            self.tested.receive(&output, now);
            self.plain.receive(&output, now);
        }
    }

    fn call_plainly(&mut self, now: u64) {
        if let Some((request, time)) = self.plain_call
            && let Some(outcome) = self.plain.outcomes.remove(&request)
        {
            self.plain_call = None;
            self.plain_due = now + PAUSE_MS;
            if outcome.as_ref().is_ok_and(|reply| !reply.is_error()) {
                self.plain_successes.push(now);
            }
            if outcome == Ok(Value::Integer(1)) {
                self.delivered.insert(time);
            }
        }
        if self.plain_call.is_none() && self.plain_due <= now {
            let command = self.feed.replace('#', &now.to_string());
            self.plain_call = Some((self.plain.client.submit(&words(&command), now).unwrap(), now));
        }
    }

    pub(super) fn pause(&mut self, ms: u64) {
        let until = self.now() + ms;
        while self.now() < until {
            self.step();
        }
    }

    /// Submits a request of the client under test.
    pub(super) fn submit<T>(&mut self, submit: impl FnOnce(&mut Client, u64) -> T) -> T {
        let now = self.now();
        submit(&mut self.tested.client, now)
    }

    /// Waits for a request of the client under test. An error reply is a failure too.
    pub(super) fn outcome(&mut self, request: u64) -> Result<Value, Failure> {
        let start = self.now();
        self.tested.drain(&mut self.world, &self.ports, start);
        loop {
            if let Some(outcome) = self.tested.outcomes.remove(&request) {
                let reply = outcome?;
                let error = [&reply].into_iter().chain(reply.items()).find(|it| it.is_error());
                return error
                    .map(|error| Failure::not_done(&error.to_string()))
                    .map_or(Ok(reply), Err);
            }
            if self.now() > self.end {
                self.submit(|client, now| client.cancel(request, now)).unwrap();
                return Err(Failure {
                    text: "no reply by the end of the test".into(),
                    code: None,
                    may_be_done: true,
                });
            }
            assert!(self.now() - start <= DEADLINE_MS, "a call has outlasted its deadline");
            self.step();
        }
    }

    pub(super) fn call(&mut self, command: &str) -> Result<Value, Failure> {
        let request = self.submit(|client, now| client.submit(&words(command), now))?;
        self.outcome(request)
    }

    /// Runs a command on the plain client, so that the other has no traffic but its own.
    pub(super) fn ask(&mut self, command: &str) -> Value {
        let now = self.now();
        let request = self.plain.client.submit(&words(command), now).unwrap();
        loop {
            self.step();
            if let Some(outcome) = self.plain.outcomes.remove(&request) {
                return outcome.unwrap();
            }
        }
    }
}
