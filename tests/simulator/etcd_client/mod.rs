//! Storms of the etcd cluster client against three simulated members, of which one at a time is dead, frozen or cut off.
//! The numbers in the assertions are those of the guarantees in `docs/reference/etcd-clients.md`.
//!
//! `QUORATE_SEEDS=1000 cargo test -p quorate-simulator-tests etcd_client` runs more of them.

mod network;

use std::collections::BTreeMap;

use network::{Deployment, Fate, Network, link_of};
use quorate::revision::client::{Mutex, Output as Event, Session, SessionConfig, TrackerConfig, WatchTracker};
use quorate::revision::cluster::{ClusterClient, Config, Error, Outcome, Output, Protocol};
use quorate::revision::gateway::{HttpClient, HttpRequest};
use quorate::revision::{Namespace, PutRequest, RangeRequest, Request, Response};
use quorate_simulator::{MILLISECOND, World};

use crate::random::Random;

/// Durations are in milliseconds.
const STEP: u64 = 20;
const STORM: u64 = 70_000;
const TTL: u64 = 10_000;
/// A write that starts this close to a fault's start or end can be caught by it, or by the election that follows.
const EXPOSED: u64 = 3_500;

/// What the clients have done and seen.
#[derive(Default)]
struct History {
    /// The result of each put, by its value: its revision, or its error.
    puts: BTreeMap<String, Result<i64, Error>>,
    acknowledged: i64,
    last_token: i64,
    /// The times at which faults started and ended.
    changes: Vec<u64>,
}

struct Pending {
    started: u64,
    /// The value of a put. A read has none.
    value: Option<String>,
    acknowledged_before: i64,
    /// Whether its own connection or process was hit.
    is_hit: bool,
    /// Whether its response is to be slow over gRPC, and whether one was.
    is_slow: bool,
    was_slowed: bool,
}

/// A process that writes and reads one key, watches it, and takes turns with a lock.
struct Process {
    number: usize,
    http: HttpClient,
    network: Network,
    pending: BTreeMap<u64, Pending>,
    puts: u64,
    watch: u64,
    watched: Vec<(String, i64)>,
    lock: u64,
    release_at: Option<u64>,
    /// The end of the last pause, and whether there was one since it asked for the lock.
    paused_until: u64,
    was_paused: bool,
    is_closed: bool,
}

impl Process {
    fn new(number: usize, seed: u64, deployment: Deployment, now: u64) -> Self {
        let is_direct = deployment == Deployment::Members;
        let mut config = Config::new(if is_direct { vec!["1", "2", "3"] } else { vec!["all"] });
        (config.user, config.seed) = (Some("app".into()), seed);
        let client = match (deployment, number) {
            (Deployment::Members, 0) => ClusterClient::new(config),
            (_, 1) => ClusterClient::with_pools(config, Protocol::Json),
            _ => ClusterClient::with_pools(config, Protocol::Auto),
        };
        let mut client = client.expect("valid settings");
        let tracker = WatchTracker::new(TrackerConfig {
            key: b"register".into(),
            progress_ms: Some(3_000),
            ..TrackerConfig::default()
        });
        Self {
            number,
            watch: client
                .start(tracker.into(), &Namespace::default(), now)
                .expect("a tracker"),
            lock: start_lock(&mut client, now),
            // Without `hasleader`, only the health checks notice a member that is cut off.
            http: if is_direct && number == 0 {
                HttpClient::for_browser(client)
            } else {
                HttpClient::new(client)
            },
            network: Network::new(deployment),
            pending: BTreeMap::new(),
            puts: 0,
            watched: Vec::new(),
            release_at: None,
            paused_until: 0,
            was_paused: false,
            is_closed: false,
        }
    }

    fn start_request(&mut self, history: &History, random: &mut Random, now: u64) {
        let value = (random.below(2) == 0).then(|| format!("{}-{}", self.number, self.puts));
        self.puts += 1;
        let request = put_or_get(value.as_deref());
        let pending = Pending {
            started: now,
            value,
            acknowledged_before: history.acknowledged,
            is_hit: false,
            was_slowed: false,
            is_slow: self.puts.is_multiple_of(30),
        };
        let client = self.http.client_mut();
        let id = match pending.value.is_some() && random.below(2) == 0 {
            true => client.call_raw(request.path(), request.to_json().into(), now),
            false => client.call(request, &Namespace::default(), now),
        };
        self.pending.insert(id, pending);
    }

    /// Handles what has arrived and what is due.
    fn run(&mut self, world: &mut World, history: &mut History, random: &mut Random) {
        let now = world.now() / MILLISECOND;
        self.network.deliver(world, &mut self.http);
        if self.http.client().next_tick_ms().is_some_and(|at| at <= now) {
            self.http.client_mut().tick(now);
        }
        while let Some(output) = self.http.poll() {
            match output {
                Output::Send(request) => {
                    let is_slow = |pending: &Pending| pending.is_slow && request.body.ends_with(b"register");
                    let fate = match random.below(60) {
                        0 => Fate::Reset,
                        1 if !request.is_watch && !request.is_urgent => Fate::Dropped,
                        _ if request.is_grpc && self.pending.values().any(is_slow) => Fate::Slow,
                        _ => Fate::Delivered,
                    };
                    for pending in self.pending.values_mut() {
                        pending.was_slowed |= fate == Fate::Slow;
                        pending.is_hit |= pending.may_fail_by(&request, fate);
                    }
                    self.network.send(world, &request, fate);
                }
                Output::Write { stream, bytes } => self.network.write(world, stream, &bytes),
                Output::Abort { stream } => self.network.abort(world, stream),
                Output::Done { id, result } => {
                    if let Some(pending) = self.pending.remove(&id) {
                        history.record(pending, result);
                    }
                }
                Output::Closed => self.is_closed = true,
                _ => {}
            }
        }
    }

    fn read_watch(&mut self, now: u64) {
        while let Some(event) = self
            .http
            .client_mut()
            .next_event(self.watch, now)
            .expect("2: a watch goes on")
        {
            if let Event::Changed { events, relisted, .. } = event {
                assert!(
                    !relisted || self.watched.is_empty(),
                    "2: a watch resumes without listing"
                );
                for event in events {
                    assert_eq!(event.kv.version, self.watched.len() as i64 + 1, "2: no gap or repeat");
                    let value = String::from_utf8_lossy(&event.kv.value).into();
                    self.watched.push((value, event.kv.mod_revision));
                }
            }
        }
    }

    fn use_lock(&mut self, history: &mut History, random: &mut Random, now: u64) {
        let client = self.http.client_mut();
        match client.next_event(self.lock, now) {
            Ok(Some(Event::Held { token, .. })) => {
                assert!(token > history.last_token, "tokens increase");
                (history.last_token, self.release_at) = (token, Some(now + 2_000 + random.below(25_000)));
                return;
            }
            Ok(_) if self.release_at.is_none_or(|at| now < at) => return,
            Ok(_) => assert!(
                self.was_paused || client.is_held(self.lock, now),
                "2: a live holder keeps its lock"
            ),
            Err(error) => assert!(self.was_paused, "2: a live holder keeps its lock, but {error}"),
        }
        client.cancel(self.lock, now);
        (self.lock, self.release_at, self.was_paused) = (start_lock(client, now), None, false);
    }
}

impl Pending {
    /// Reads look alike, so one that is dropped excuses them all. Every call waits for a login.
    fn may_fail_by(&self, sent: &HttpRequest, fate: Fate) -> bool {
        let is_own = match sent.is_grpc {
            true => sent
                .body
                .ends_with(self.value.as_deref().unwrap_or("register").as_bytes()),
            false => sent.body == put_or_get(self.value.as_deref()).to_json().as_bytes(),
        };
        match fate {
            Fate::Dropped => is_own || sent.path.to_lowercase().ends_with("/authenticate"),
            Fate::Reset => is_own && self.value.is_some(),
            Fate::Delivered | Fate::Slow => false,
        }
    }
}

fn put_or_get(value: Option<&str>) -> Request {
    let key = Vec::from(b"register");
    match value {
        Some(value) => Request::Put(PutRequest {
            key,
            value: value.into(),
            ..PutRequest::default()
        }),
        None => Request::Range(RangeRequest {
            key,
            ..RangeRequest::default()
        }),
    }
}

fn start_lock(client: &mut ClusterClient, now: u64) -> u64 {
    let session = Session::new(SessionConfig {
        ttl_s: TTL as i64 / 1_000,
        ..SessionConfig::default()
    });
    let mut mutex = Mutex::with_session(b"lock", session);
    mutex.lock();
    client.start(mutex.into(), &Namespace::default(), now).expect("a lock")
}

impl History {
    fn record(&mut self, pending: Pending, result: Result<Outcome, Error>) {
        let is_exposed = self.changes.iter().any(|at| pending.started.abs_diff(*at) < EXPOSED);
        let result = result.map(|outcome| match outcome {
            Outcome::Response(Response::Put(put)) => put.header.revision,
            Outcome::Response(Response::Range(found)) => found.kvs.first().map_or(0, |kv| kv.mod_revision),
            Outcome::Raw(json) => {
                let mut fields = json.split('"').skip_while(|field| *field != "revision");
                fields.nth(2).and_then(|it| it.parse().ok()).expect("a revision")
            }
            other => panic!("unexpected {other:?}"),
        });
        match &result {
            Ok(revision) => {
                assert!(*revision >= pending.acknowledged_before, "requests are linearizable");
                self.acknowledged = self.acknowledged.max(*revision);
            }
            Err(Error::UnknownOutcome(_)) if pending.value.is_some() && is_exposed => {}
            // An election takes the time that a slow read needs.
            Err(_) if pending.was_slowed && pending.value.is_none() && is_exposed => {}
            Err(error) => assert!(
                pending.is_hit,
                "2: calls succeed, but one from {} got: {error}; it wrote {:?}, and faults changed at {:?}",
                pending.started, pending.value, self.changes
            ),
        }
        self.puts.extend(pending.value.map(|value| (value, result)));
    }

    fn check_writes(&self, watched: &[(String, i64)]) {
        let applied: BTreeMap<&String, i64> = watched.iter().map(|(value, revision)| (value, *revision)).collect();
        assert_eq!(applied.len(), watched.len(), "1: no write runs twice");
        for (value, result) in &self.puts {
            match result {
                Ok(revision) => assert_eq!(applied.get(value), Some(revision), "2: a watch gets every write"),
                Err(Error::UnknownOutcome(_)) => {}
                Err(error) => assert_eq!(applied.get(value), None, "1: a write ran despite {error}"),
            }
        }
    }
}

struct Storm {
    world: World,
    processes: Vec<Process>,
    history: History,
    random: Random,
}

impl Storm {
    fn now(&self) -> u64 {
        self.world.now() / MILLISECOND
    }

    /// Runs for a duration. While `is_busy`, the processes start requests and take turns with the lock.
    fn run(&mut self, duration: u64, is_busy: bool) {
        for _ in 0..duration / STEP {
            self.world.run_for(STEP * MILLISECOND);
            let now = self.now();
            while let Some(output) = self.world.poll_guests() {
                if let Some(owner) = self
                    .processes
                    .iter_mut()
                    .find(|process| process.network.has(link_of(&output)))
                {
                    owner.network.inbox.push(output);
                }
            }
            for process in self.processes.iter_mut().filter(|process| process.paused_until <= now) {
                // The processes have different paces, so that some find their member unchecked.
                if is_busy && process.pending.is_empty() && self.random.below(10 << (2 * process.number)) == 0 {
                    for _ in 0..[1, 1, 1, 5][self.random.below(4) as usize] {
                        process.start_request(&self.history, &mut self.random, now);
                    }
                }
                if is_busy {
                    process.use_lock(&mut self.history, &mut self.random, now);
                }
                process.run(&mut self.world, &mut self.history, &mut self.random);
            }
            let is_held = |process: &&Process| process.http.client().is_held(process.lock, now);
            assert!(
                self.processes.iter().filter(is_held).count() <= 1,
                "3: one holder, also while paused"
            );
        }
    }

    fn read_watches(&mut self) {
        let now = self.now();
        self.processes.iter_mut().for_each(|process| process.read_watch(now));
    }

    fn act(&mut self, action: &str, broken: Option<u32>) {
        self.processes.iter_mut().for_each(|it| it.network.broken = broken);
        self.history.changes.push(self.now());
        self.world.act(action).expect("a possible action");
    }

    /// Breaks a member that a process uses, or any other, for a while.
    fn break_member(&mut self) {
        let member = match self.random.below(4) {
            3 => self.random.below(3) as u32 + 1,
            process => self.processes[process as usize].network.member + 1,
        };
        let others = (member % 3 + 1, (member + 1) % 3 + 1);
        let (fault, repair) = match self.random.below(3) {
            0 => (format!("crash {member}"), format!("restart {member}")),
            1 => (format!("pause {member}"), format!("resume {member}")),
            _ => (format!("partition {member} | {} {}", others.0, others.1), "heal".into()),
        };
        self.act(&fault, Some(member - 1));
        let duration = 8_000 + self.random.below(10_000);
        self.run(duration, true);
        // The watches have moved: each has all that was acknowledged before their last health check.
        let acknowledged = self.history.acknowledged;
        self.run(5_000, true);
        self.read_watches();
        for process in self
            .processes
            .iter()
            .filter(|process| process.paused_until + 5_000 < self.now())
        {
            let revision = process.watched.last().map_or(0, |(_, revision)| *revision);
            assert!(revision >= acknowledged, "2: a watch goes on during `{fault}`");
        }
        self.act(&repair, None);
    }

    fn pause_holder(&mut self) {
        let now = self.now();
        if let Some(process) = self.processes.iter_mut().find(|process| process.release_at.is_some()) {
            (process.paused_until, process.was_paused) = (now + 2 * TTL, true);
            process.pending.values_mut().for_each(|pending| pending.is_hit = true);
        }
    }
}

/// Runs one storm, and returns its history.
fn storm(seed: u64, deployment: Deployment) -> History {
    let mut world = World::from_script(&format!("revision\nseed {seed}\nnodes 3\nrefusals on")).expect("a script");
    world.run_for(3_000 * MILLISECOND);
    let mut storm = Storm {
        processes: (0..3)
            .map(|number| Process::new(number, seed * 3 + number as u64, deployment, 3_000))
            .collect(),
        world,
        history: History::default(),
        random: Random(seed),
    };
    // The first listing must be empty, so that the watches see every version.
    storm.run(12_000, false);
    while storm.now() < STORM {
        if storm.random.below(3) == 0 {
            storm.pause_holder();
        }
        storm.break_member();
        storm.run(4_000, true);
    }
    storm.run(2 * TTL, false);
    storm.read_watches();
    let now = storm.now();
    for process in &mut storm.processes {
        storm.history.check_writes(&process.watched);
        assert!(process.network.logins > 5, "4: tokens are renewed");
        process.http.client_mut().close(now);
    }
    storm.run(TTL + STEP, false);
    for Process {
        http,
        network,
        is_closed,
        ..
    } in &storm.processes
    {
        assert!(
            *is_closed && network.is_idle() && http.client().next_tick_ms().is_none(),
            "5: nothing stays open"
        );
    }
    assert_eq!(storm.world.violations(), []);
    storm.history
}

#[test]
fn storms_keep_the_guarantees() {
    storms(Deployment::Members);
}

#[test]
fn storms_keep_the_guarantees_behind_a_balancer() {
    storms(Deployment::Balancer);
}

#[test]
fn storms_keep_the_guarantees_for_a_name_whose_addresses_change() {
    storms(Deployment::Name);
}

fn storms(deployment: Deployment) {
    let seeds = std::env::var("QUORATE_SEEDS").map_or(8, |seeds| seeds.parse().expect("a number"));
    let (mut written, mut unknown) = (0, 0);
    for seed in 1..=seeds {
        println!("seed {seed}");
        let puts = storm(seed, deployment).puts;
        written += puts.values().filter(|result| result.is_ok()).count();
        unknown += puts
            .values()
            .filter(|result| matches!(result, Err(Error::UnknownOutcome(_))))
            .count();
    }
    println!("{written} writes acknowledged, {unknown} with an unknown outcome");
    assert!(unknown > 0 && written > 10 * unknown);
}
