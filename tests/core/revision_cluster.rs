//! The etcd cluster client against scripted members. `tests/simulator/etcd_client` has its storms.
#![cfg(feature = "gateway")]

mod grpc;
mod restore;
mod safety;
mod slow_link;

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};

use quorate::revision::client::{
    Isolation, Mutex, Output as Event, Session, SessionConfig, Stm, TrackerConfig, WatchTracker,
};
use quorate::revision::cluster::{ClusterClient, Config, Error, Outcome, Output, Protocol};
use quorate::revision::gateway::{HttpClient, HttpFailure, HttpRequest};
use quorate::revision::{self, Namespace, PutRequest, RangeRequest, Request, Store};

const NO_LEADER: Reaction = Reaction::Respond(503, r#"{"code":14,"message":"etcdserver: no leader"}"#);
const PUT: &str = "/v3/kv/put";
const LOGIN: &str = "/v3/auth/authenticate";

#[derive(Clone, Copy)]
enum Reaction {
    Serve,
    Ignore,
    Respond(u16, &'static str),
    /// Ends a gRPC call with this status and message.
    Trailers(&'static str, &'static str),
    Fail(HttpFailure),
    /// Applies the request, and breaks the connection.
    LoseResponse,
    /// Serves the request after this many milliseconds.
    Delay(u64),
}

/// A client, and three members that share a store.
struct Rig {
    http: HttpClient,
    store: Store,
    now: u64,
    react: Box<dyn FnMut(&HttpRequest) -> Reaction>,
    sent: Vec<HttpRequest>,
    open: BTreeMap<u64, HttpRequest>,
    /// The delayed streams, by the time of their response.
    delayed: BTreeSet<(u64, u64)>,
    results: BTreeMap<u64, Result<Outcome, Error>>,
}

impl Rig {
    fn new(react: impl FnMut(&HttpRequest) -> Reaction + 'static) -> Self {
        Self::with(|_| {}, react)
    }

    fn with(change: impl FnOnce(&mut Config), react: impl FnMut(&HttpRequest) -> Reaction + 'static) -> Self {
        let mut config = Config::new(["a", "b", "c"]);
        change(&mut config);
        let mut store = Store::new(revision::Config::default());
        store.set_primary(true, 0, 0);
        Self {
            http: HttpClient::new(ClusterClient::new(config).unwrap()),
            store,
            now: 0,
            react: Box::new(react),
            sent: Vec::new(),
            open: BTreeMap::new(),
            delayed: BTreeSet::new(),
            results: BTreeMap::new(),
        }
    }

    fn settle(&mut self) {
        loop {
            match (self.http.poll(), self.store.poll()) {
                (None, None) => return,
                (output, event) => {
                    if let Some(revision::Output::News { stream, response }) = event {
                        // Lines may be split anywhere.
                        let line = response.to_json() + "\n";
                        for piece in line.as_bytes().chunks(line.len() / 3 + 1) {
                            self.http.received(stream, 200, piece, self.now);
                        }
                    }
                    output.into_iter().for_each(|output| self.carry_out(output));
                }
            }
        }
    }

    fn carry_out(&mut self, output: Output<HttpRequest>) {
        match output {
            Output::Send(request) => {
                self.sent.push(request.clone());
                let reaction = (self.react)(&request);
                self.serve(request, reaction);
            }
            Output::Abort { stream } => {
                self.open.remove(&stream);
                self.store.close_stream(stream);
            }
            Output::Done { id, result } => assert!(self.results.insert(id, result).is_none()),
            _ => {}
        }
    }

    fn serve(&mut self, request: HttpRequest, reaction: Reaction) {
        let (stream, now) = (request.stream, self.now);
        let (status, body) = match reaction {
            Reaction::Delay(milliseconds) => {
                self.delayed.insert((now + milliseconds, stream));
                return self.serve(request, Reaction::Ignore);
            }
            Reaction::Ignore => return drop(self.open.insert(stream, request)),
            Reaction::Fail(failure) => return self.http.failed(stream, failure, "broken", now),
            Reaction::Trailers(status, message) => return self.http.trailers(stream, status, message, now),
            Reaction::Respond(status, body) => (status, body.into()),
            Reaction::LoseResponse => {
                self.store.serve(&request.path, &request.body, now);
                return self.http.failed(stream, HttpFailure::Lost, "reset", now);
            }
            Reaction::Serve if request.is_watch => {
                self.store.serve_watch(stream, &request.body).unwrap();
                return drop(self.open.insert(stream, request));
            }
            Reaction::Serve if request.path == LOGIN => (200, r#"{"header":{},"token":"t0ken"}"#.into()),
            Reaction::Serve => {
                let served = self.store.serve(&request.path, &request.body, now);
                (served.status, served.body)
            }
        };
        self.http.received(stream, status, body.as_bytes(), now);
        self.http.ended(stream, status, now);
    }

    fn run(&mut self, milliseconds: u64) {
        let end = self.now + milliseconds;
        self.settle();
        loop {
            let times = [
                self.http.client().next_tick_ms(),
                self.delayed.first().map(|(at, _)| *at),
            ];
            let Some(at) = times.into_iter().flatten().min().filter(|at| *at <= end) else {
                break;
            };
            self.now = self.now.max(at);
            if let Some(&(_, stream)) = self.delayed.first().filter(|(due, _)| *due <= at) {
                self.delayed.pop_first();
                self.open
                    .remove(&stream)
                    .into_iter()
                    .for_each(|request| self.serve(request, Reaction::Serve));
            }
            self.http.client_mut().tick(self.now);
            self.settle();
        }
        self.now = end;
    }

    fn submit(&mut self, request: Request) -> u64 {
        self.http.client_mut().call(request, &Namespace::default(), self.now)
    }

    /// Returns the result of a request, and how long it took, to the next 50 ms.
    fn call(&mut self, request: Request) -> (Result<Outcome, Error>, u64) {
        let (id, start) = (self.submit(request), self.now);
        self.settle();
        while !self.results.contains_key(&id) {
            assert!(self.now - start <= 10_000, "a call ends by its deadline");
            self.run(50);
        }
        (self.results.remove(&id).unwrap(), self.now - start)
    }

    fn start(&mut self, recipe: impl Into<revision::client::Client>) -> u64 {
        let id = self
            .http
            .client_mut()
            .start(recipe.into(), &Namespace::default(), self.now);
        self.settle();
        id.unwrap()
    }

    fn events(&mut self, id: u64) -> Result<Vec<Event>, Error> {
        std::iter::from_fn(|| self.http.client_mut().next_event(id, self.now).transpose()).collect()
    }

    /// Returns the client's events since the last call, as lines for a log.
    fn log(&mut self) -> Vec<String> {
        log_of(&mut self.http)
    }

    fn count(&self, path: &str) -> usize {
        self.sent.iter().filter(|request| request.path == path).count()
    }

    fn write(&mut self, key: &str, value: &[u8]) {
        let put = PutRequest {
            key: key.into(),
            value: value.into(),
            ..PutRequest::default()
        };
        self.store.put(&put).unwrap();
        self.settle();
    }
}

fn log_of(http: &mut HttpClient) -> Vec<String> {
    std::iter::from_fn(|| http.client_mut().take_event().map(|event| event.to_string())).collect()
}

fn put() -> Request {
    Request::Put(PutRequest {
        key: b"k".into(),
        ..PutRequest::default()
    })
}

fn get(serializable: bool) -> Request {
    Request::Range(RangeRequest {
        key: b"k".into(),
        serializable,
        ..RangeRequest::default()
    })
}

fn lock() -> Mutex {
    let config = SessionConfig {
        ttl_s: 10,
        ..SessionConfig::default()
    };
    let mut mutex = Mutex::with_session(b"lock", Session::new(config));
    mutex.lock();
    mutex
}

fn tracker() -> WatchTracker {
    WatchTracker::new(TrackerConfig {
        key: b"k".into(),
        ..TrackerConfig::default()
    })
}

fn with_login(config: &mut Config) {
    (config.user, config.password) = (Some("app".into()), Some("s3cret".into()));
}

/// Reacts like this to the first request to `path`, and serves all others.
fn once(path: &'static str, reaction: Reaction) -> impl FnMut(&HttpRequest) -> Reaction {
    let mut reaction = Some(reaction);
    move |request| reaction.take_if(|_| request.path == path).unwrap_or(Reaction::Serve)
}

#[test]
fn a_write_is_resent_only_if_it_surely_did_not_run() {
    let status = Reaction::Respond;
    for (reaction, code, attempts) in [
        (Reaction::Fail(HttpFailure::NotSent), "ok", 2),
        (NO_LEADER, "ok", 2),
        (
            status(429, r#"{"code":8,"message":"etcdserver: too many requests"}"#),
            "ok",
            2,
        ),
        (Reaction::LoseResponse, "unknown_outcome", 1),
        (Reaction::Ignore, "unknown_outcome", 1),
        (
            status(503, r#"{"code":14,"message":"etcdserver: request timed out"}"#),
            "unknown_outcome",
            1,
        ),
        (
            status(500, r#"{"code":2,"message":"context canceled"}"#),
            "unknown_outcome",
            1,
        ),
        (status(502, "<h1>Bad Gateway</h1>"), "unknown_outcome", 1),
        (
            status(504, r#"{"code":504,"message":"upstream timed out"}"#),
            "unknown_outcome",
            1,
        ),
        (status(200, ""), "unknown_outcome", 1),
        (status(413, "<h1>Too Large</h1>"), "request_too_large", 1),
        (status(404, "<h1>Not Found</h1>"), "invalid_response", 1),
        (
            status(403, r#"{"code":7,"message":"etcdserver: permission denied"}"#),
            "permission_denied",
            1,
        ),
    ] {
        let mut rig = Rig::new(once(PUT, reaction));
        let (result, _) = rig.call(put());
        assert_eq!(
            (result.map_or_else(|error| error.code(), |_| "ok"), rig.count(PUT)),
            (code, attempts)
        );
    }
}

#[test]
fn a_write_avoids_a_member_that_is_dead_frozen_or_cut_off() {
    for reaction in [Reaction::Fail(HttpFailure::Lost), Reaction::Ignore, NO_LEADER] {
        let mut rig = Rig::new(|_| Reaction::Serve);
        rig.call(put()).0.unwrap();
        rig.run(1_500);
        rig.react = Box::new(move |request| if request.member == 0 { reaction } else { Reaction::Serve });
        let (result, milliseconds) = rig.call(put());
        assert!(result.is_ok() && milliseconds <= 250, "{result:?} after {milliseconds}");
        assert_eq!((rig.count(PUT), rig.http.client().member()), (2, 1));
        assert!(rig.open.is_empty() && rig.http.client().next_tick_ms().is_none());
    }
}

#[test]
fn without_a_quorum_calls_fail_with_each_cause_but_local_reads_work() {
    let mut rig = Rig::new(|request| {
        match (
            request.member,
            request.headers.iter().all(|it| !it.0.ends_with("hasleader")),
        ) {
            (0, _) => Reaction::Fail(HttpFailure::NotSent),
            (1, _) => Reaction::Ignore,
            (_, true) => Reaction::Serve,
            (_, false) => NO_LEADER,
        }
    });
    let (result, milliseconds) = rig.call(put());
    let causes = "a: broken; b: no response; c: etcdserver: no leader";
    assert_eq!(
        (result, milliseconds, rig.count(PUT)),
        (Err(Error::Unreachable(causes.into())), 10_000, 0)
    );
    assert!(rig.sent.len() < 80, "probes back off");
    rig.call(get(true)).0.unwrap();
}

#[test]
fn a_wrong_password_or_certificate_fails_every_operation_at_once() {
    const WRONG: &str = r#"{"code":3,"message":"etcdserver: authentication failed, invalid user ID or password"}"#;
    let wrong_password: fn(&HttpRequest) -> Reaction = |request| {
        if request.path == LOGIN {
            Reaction::Respond(400, WRONG)
        } else {
            Reaction::Serve
        }
    };
    for (react, code) in [
        (wrong_password, "auth_failed"),
        (|_| Reaction::Fail(HttpFailure::Rejected), "connection_rejected"),
        (
            |_| Reaction::Respond(400, "CommonName of client"),
            "connection_rejected",
        ),
    ] {
        let mut rig = Rig::with(with_login, react);
        let (result, milliseconds) = rig.call(get(false));
        assert_eq!((result.unwrap_err().code(), milliseconds), (code, 0));
        for id in [rig.start(lock()), rig.start(tracker())] {
            assert_eq!(rig.events(id).unwrap_err().code(), code);
        }
    }
    let mut rig = Rig::new(|request| match request.member {
        0 => Reaction::Fail(HttpFailure::Rejected),
        _ => Reaction::Serve,
    });
    rig.call(put()).0.expect("one bad certificate of three is tolerated");
}

#[test]
fn concurrent_requests_share_one_login_and_the_limit() {
    let mut rig = Rig::with(with_login, |request| match &*request.path {
        PUT => Reaction::Ignore,
        _ => Reaction::Serve,
    });
    let lease = rig.start(lock());
    let ids: Vec<u64> = (0..100).map(|_| rig.submit(put())).collect();
    rig.run(9_500);
    assert_eq!((rig.count(LOGIN), rig.count(PUT)), (1, 64));
    assert!(
        rig.http.client().is_held(lease, rig.now),
        "keep-alives do not wait for the limit"
    );
    assert!(!format!("{:?} {:?}", rig.http, rig.sent).contains("s3cret"));
    assert!(!format!("{:?} {:?}", rig.http, rig.sent).contains("t0ken"));
    rig.http.client_mut().cancel(ids[99], rig.now);
    rig.http.client_mut().cancel(ids[0], rig.now);
    rig.settle();
    assert_eq!(
        [0, 99].map(|index| rig.results[&ids[index]].clone().unwrap_err().code()),
        ["unknown_outcome", "closed"]
    );
}

#[test]
fn a_lock_is_not_held_once_its_lease_may_have_ended() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let id = rig.start(lock());
    assert!(rig.http.client().is_held(id, 8_999) && !rig.http.client().is_held(id, 9_000));
    rig.now = 9_000;
    assert_eq!(
        rig.events(id).unwrap_err().code(),
        "session_expired",
        "an unread `Held` is withdrawn"
    );
    rig.settle();
    assert!(rig.store.lease_leases().leases.is_empty());
}

#[test]
fn a_lock_is_kept_on_a_slow_link_and_while_checks_are_stuck() {
    let slow_keep_alives: fn(&HttpRequest) -> Reaction = |request| {
        Reaction::Delay(if request.path == "/v3/lease/keepalive" {
            2_400
        } else {
            300
        })
    };
    let stuck_reads: fn(&HttpRequest) -> Reaction = |request| {
        if request.path == "/v3/kv/range" {
            Reaction::Ignore
        } else {
            Reaction::Delay(700)
        }
    };
    for react in [slow_keep_alives, stuck_reads] {
        let mut rig = Rig::new(|_| Reaction::Serve);
        let id = rig.start(lock());
        rig.react = Box::new(react);
        for _ in 0..100 {
            rig.submit(get(false));
            rig.run(400);
            assert!(rig.http.client().is_held(id, rig.now), "lost at {}", rig.now);
        }
    }
}

#[test]
fn a_keep_alive_that_is_stuck_behind_a_frozen_leader_is_sent_again() {
    let mut rig = Rig::new(once("/v3/lease/keepalive", Reaction::Ignore));
    let id = rig.start(lock());
    rig.run(4_500);
    assert!(rig.http.client().is_held(id, 12_500) && rig.open.is_empty());
}

#[test]
fn a_keep_alive_that_is_answered_after_the_next_was_sent_counts_from_its_own_time() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let id = rig.start(lock());
    let mut first = Some(Reaction::Delay(4_000));
    rig.react = Box::new(move |it| {
        first
            .take_if(|_| it.path == "/v3/lease/keepalive")
            .unwrap_or(Reaction::Ignore)
    });
    rig.run(8_000);
    assert!(rig.http.client().is_held(id, 12_332) && !rig.http.client().is_held(id, 12_333));
}

#[test]
fn a_holder_notices_that_its_key_was_deleted() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let id = rig.start(lock());
    rig.run(10_000);
    assert!(rig.http.client().is_held(id, rig.now));
    rig.store
        .serve("/v3/kv/deleterange", br#"{"key":"AA==","range_end":"AA=="}"#, rig.now);
    rig.run(3_400);
    assert_eq!(rig.http.client().error(id).unwrap().code(), "session_expired");
}

#[test]
fn a_waiter_notices_that_its_key_was_deleted() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let [holder, waiter] = [rig.start(lock()), rig.start(lock())];
    rig.run(1_000);
    let Ok(revision::client::Client::Mutex(mutex)) = rig.http.client().recipe(waiter) else {
        panic!("the waiter is not running");
    };
    let delete = revision::DeleteRangeRequest {
        key: mutex.key().into(),
        ..Default::default()
    };
    assert_eq!(rig.store.delete_range(&delete).unwrap().deleted, 1);
    rig.run(3_400);
    assert_eq!(rig.http.client().error(waiter).unwrap().code(), "session_expired");
    assert!(rig.http.client().is_held(holder, rig.now));
}

#[test]
fn a_lease_that_is_granted_after_its_cancellation_is_revoked() {
    let mut rig = Rig::new(once("/v3/lease/grant", Reaction::Delay(100)));
    let id = rig.start(lock());
    rig.run(50);
    rig.http.client_mut().cancel(id, rig.now);
    rig.run(100);
    let paths: Vec<&str> = rig.sent.iter().map(|request| &*request.path).collect();
    assert_eq!(paths[1..], ["/v3/lease/grant", "/v3/lease/revoke"]);
    assert!(rig.store.lease_leases().leases.is_empty());
    assert_eq!(rig.results[&id], Ok(Outcome::Stopped));
}

#[test]
fn a_write_at_the_quota_has_an_unknown_outcome_with_etcds_error() {
    const FULL: &str = r#"{"code":8,"message":"etcdserver: mvcc: database space exceeded"}"#;
    let error = Rig::new(once(PUT, Reaction::Respond(429, FULL)))
        .call(put())
        .0
        .unwrap_err();
    assert_eq!(
        (error.code(), error.server_cause()),
        ("unknown_outcome", Some(revision::Error::NoSpace))
    );
    let mut rig = Rig::new(once("/v3/lease/grant", Reaction::Respond(429, FULL)));
    let id = rig.start(lock());
    assert!(rig.events(id).unwrap_err().to_string().ends_with("space exceeded"));
}

#[test]
fn a_lock_waits_out_an_outage_that_is_longer_than_its_lease() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    rig.call(put()).0.unwrap();
    rig.react = Box::new(|_| Reaction::Fail(HttpFailure::NotSent));
    let id = rig.start(lock());
    rig.run(60_000);
    rig.react = Box::new(|_| Reaction::Serve);
    rig.run(2_000);
    assert_matches!(rig.events(id).unwrap()[..], [Event::Held { .. }]);
}

#[test]
fn closing_revokes_leases_and_ends_streams() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let ids = [rig.start(lock()), rig.start(lock()), rig.start(tracker())];
    assert_eq!((rig.open.len(), rig.store.lease_leases().leases.len()), (2, 2));
    rig.http.client_mut().close(0);
    rig.settle();
    assert!(rig.open.is_empty() && rig.store.lease_leases().leases.is_empty());
    assert!(ids.iter().all(|id| rig.results[id] == Ok(Outcome::Stopped)));
    assert_eq!(rig.call(put()).0, Err(Error::Closed));
}

#[test]
fn a_commit_with_a_lost_response_is_not_repeated() {
    let mut rig = Rig::new(once("/v3/kv/txn", Reaction::LoseResponse));
    let mut stm = Stm::new(Isolation::default());
    stm.write(b"k", b"v", 0);
    stm.commit();
    let id = rig.start(stm);
    rig.run(20_000);
    assert_eq!(
        (rig.events(id).unwrap_err().code(), rig.store.revision()),
        ("unknown_outcome", 2)
    );
}

#[test]
fn a_quiet_watch_stays_open_and_a_half_open_one_is_replaced() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let id = rig.start(tracker());
    rig.events(id).unwrap();
    for _ in 0..10 {
        rig.write("other", b"");
        rig.run(60_000);
    }
    assert_eq!((rig.events(id).unwrap(), rig.count("/v3/watch")), (Vec::new(), 1));
    rig.store.close_stream(*rig.open.keys().next().unwrap());
    rig.write("k", b"missed");
    rig.run(95_000);
    assert_matches!(
        rig.events(id).unwrap()[..],
        [Event::Changed {
            relisted: false,
            revision: 12,
            ..
        }]
    );
}

#[test]
fn a_write_that_a_healthy_member_never_answers_reopens_the_watches() {
    let mut rig = Rig::new(once("/v3/kv/put", Reaction::Ignore));
    let id = rig.start(tracker());
    rig.events(id).unwrap();
    rig.store.close_stream(*rig.open.keys().next().unwrap());
    rig.write("k", b"missed");
    assert!(rig.call(put()).0.is_err());
    rig.run(10_000);
    assert_eq!((rig.events(id).unwrap().len(), rig.count("/v3/watch")), (1, 2));
}

#[test]
fn a_slow_reader_pauses_its_watch_and_misses_nothing() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let id = rig.start(tracker());
    rig.events(id).unwrap();
    for _ in 0..20 {
        rig.write("k", &[0; 1 << 20]);
    }
    rig.run(1_000);
    assert!(rig.open.is_empty());
    let mut events = rig.events(id).unwrap();
    assert_eq!(events.len(), 16);
    rig.run(1_000);
    events.extend(rig.events(id).unwrap());
    let revisions = events.iter().map(|event| match event {
        Event::Changed { revision, .. } => *revision,
        other => panic!("{other:?}"),
    });
    assert!(revisions.eq(2..22));
}

#[test]
fn invalid_settings_and_recipes_are_refused() {
    let changes: [fn(&mut Config); 3] = [
        |config| config.endpoints.clear(),
        |config| config.password = Some("p".into()),
        |config| config.timeout_ms = 0,
    ];
    for change in changes {
        let mut config = Config::new(["a"]);
        change(&mut config);
        assert_eq!(ClusterClient::new(config).unwrap_err().code(), "invalid_argument");
    }
    let mut rig = Rig::new(|_| Reaction::Serve);
    let unowned = rig
        .http
        .client_mut()
        .start(Mutex::new(b"lock", 7).into(), &Namespace::default(), 0);
    assert_eq!(unowned.unwrap_err().code(), "invalid_argument");
    let id = rig.http.client_mut().call_raw("/v3/kv/put HTTP/1.1\r\n", Vec::new(), 0);
    rig.settle();
    assert!(rig.sent.is_empty() && matches!(rig.results[&id], Err(Error::InvalidArgument(_))));
}

/// Returns a rig whose only endpoint leads to any member.
fn balanced(react: impl FnMut(&HttpRequest) -> Reaction + 'static) -> Rig {
    let client = ClusterClient::with_pools(Config::new(["balancer"]), Protocol::Json);
    Rig {
        http: HttpClient::new(client.unwrap()),
        ..Rig::new(react)
    }
}

#[test]
fn one_endpoint_gets_new_connections_until_one_leads_to_a_healthy_member() {
    for fault in [NO_LEADER, Reaction::Ignore] {
        let mut rig = balanced(|_| Reaction::Serve);
        let watch = rig.start(tracker());
        rig.react = Box::new(move |request| if request.generation < 5 { fault } else { Reaction::Serve });
        assert!(rig.call(get(false)).0.is_ok());
        rig.run(3_000);
        assert!(rig.http.client_mut().is_live(watch, rig.now));
        assert!(
            rig.open
                .values()
                .all(|request| !request.is_watch || request.generation >= 5)
        );
    }
}

#[test]
fn an_election_causes_few_new_connections() {
    let mut rig = balanced(|_| NO_LEADER);
    assert!(rig.call(get(false)).0.is_err());
    assert!(rig.sent.iter().all(|request| request.generation <= 33));
}

#[test]
fn callers_that_give_up_early_still_leave_a_dead_connection() {
    let mut rig = balanced(|_| Reaction::Serve);
    rig.call(put()).0.unwrap();
    rig.react = Box::new(|request| {
        if request.generation == 0 {
            Reaction::Ignore
        } else {
            Reaction::Serve
        }
    });
    assert!((0..10).any(|_| {
        let id = rig.submit(get(false));
        rig.run(100);
        rig.http.client_mut().cancel(id, rig.now);
        rig.settle();
        rig.results[&id].is_ok()
    }));
}

#[test]
fn a_slow_read_gets_its_whole_timeout() {
    let mut rig = Rig::new(|request| {
        if request.is_urgent {
            Reaction::Serve
        } else {
            Reaction::Delay(9_000)
        }
    });
    assert!(rig.call(get(false)).0.is_ok());
    assert!(rig.open.is_empty());
}

#[test]
fn a_response_that_is_arriving_is_not_requested_again() {
    let mut rig = Rig::new(|request| {
        if request.is_urgent {
            Reaction::Serve
        } else {
            Reaction::Delay(9_000)
        }
    });
    let id = rig.submit(get(false));
    rig.settle();
    let stream = *rig.open.keys().next().unwrap();
    // The response holds up the checks of its member.
    rig.react = Box::new(|request| {
        if request.member == 0 {
            Reaction::Ignore
        } else {
            Reaction::Serve
        }
    });
    for _ in 0..9 {
        rig.http.received(stream, 200, b" ", rig.now);
        rig.run(1_000);
    }
    assert!(rig.results[&id].is_ok());
    assert_eq!(rig.sent.iter().filter(|request| !request.is_urgent).count(), 1);
}

#[test]
fn a_watch_without_a_free_connection_fails() {
    let mut rig = Rig::new(once("/v3/watch", Reaction::Fail(HttpFailure::Exhausted)));
    let id = rig.start(tracker());
    assert!(
        rig.events(id)
            .unwrap_err()
            .to_string()
            .contains("each watch takes a connection")
    );
    rig.http = HttpClient::for_browser(ClusterClient::new(Config::new(["http://a"])).unwrap());
    let watches = [(); 6].map(|()| rig.start(tracker()));
    assert_eq!(
        watches.map(|id| rig.events(id).is_ok()),
        [true, true, true, true, true, false]
    );
}

#[test]
fn a_watch_is_not_live_without_a_quorum() {
    for fault in [NO_LEADER, Reaction::Ignore] {
        let mut rig = Rig::new(|_| Reaction::Serve);
        let id = rig.start(tracker());
        for (reaction, is_live) in [(Reaction::Serve, true), (fault, false), (Reaction::Serve, true)] {
            rig.react = Box::new(move |_| reaction);
            rig.run(5_000);
            assert_eq!(rig.http.client_mut().is_live(id, rig.now), is_live);
        }
        assert!(!rig.http.client_mut().is_live(id, rig.now + 5_001));
    }
}

#[test]
fn a_limited_wait_takes_a_free_lock_and_leaves_the_queue_of_a_held_one() {
    let mut rig = Rig::new(|_| Reaction::Delay(100));
    let attempt = |rig: &mut Rig, wait_ms, run_ms| {
        let id = rig.start(lock());
        rig.http.client_mut().limit_wait(id, wait_ms).unwrap();
        rig.run(run_ms);
        rig.events(id).map(|events| events.len()).map_err(|error| error.code())
    };
    assert_eq!(attempt(&mut rig, 0, 20_000), Ok(1));
    assert_eq!(attempt(&mut rig, 0, 1_000), Err("locked"));
    assert_eq!(attempt(&mut rig, 3_000, 2_999), Ok(0));
    assert_eq!(attempt(&mut rig, 3_000, 3_500), Err("locked"));
    assert_eq!(rig.count("/v3/lease/revoke"), 3);
    rig.react = Box::new(|_| NO_LEADER);
    assert_eq!(attempt(&mut rig, 0, 10_000), Err("unreachable"));
}

#[test]
fn a_limited_wait_whose_watch_is_held_back_reads_the_queue_at_its_end() {
    for (is_released, result) in [(true, Ok(1)), (false, Err("locked"))] {
        let mut rig = Rig::new(|it| {
            if it.is_watch {
                Reaction::Ignore
            } else {
                Reaction::Delay(10)
            }
        });
        let holder = rig.start(lock());
        rig.run(100);
        let id = rig.start(lock());
        rig.http.client_mut().limit_wait(id, 10_000).unwrap();
        rig.run(2_000);
        if is_released {
            rig.http.client_mut().cancel(holder, rig.now);
        }
        rig.run(8_100);
        let events = rig.events(id);
        assert_eq!(events.map(|events| events.len()).map_err(|error| error.code()), result);
    }
}

#[test]
fn a_put_with_a_ttl_repeats_its_grant_but_not_its_write() {
    for (path, code) in [("/v3/lease/grant", None), (PUT, Some("unknown_outcome"))] {
        let mut rig = Rig::new(once(path, Reaction::LoseResponse));
        let Request::Put(put) = put() else { unreachable!() };
        let id = rig.http.client_mut().put_with_ttl(put, 5, &Namespace::default(), 0);
        rig.run(1_000);
        assert_eq!(
            (rig.results[&id].as_ref().err().map(Error::code), rig.count(PUT)),
            (code, 1)
        );
    }
}

#[test]
fn a_refusal_by_the_gateway_is_final_unless_it_shows_that_grpc_will_work() {
    let refusals = [
        ("404 page not found", "connection_rejected", "--enable-grpc-gateway"),
        ("CommonName", "unreachable", "CommonName"),
    ];
    for (body, code, cause) in refusals {
        let mut rig = Rig::new(move |request| match request.is_grpc {
            true => Reaction::Fail(HttpFailure::Lost),
            false => Reaction::Respond(400, body),
        });
        rig.http = HttpClient::new(ClusterClient::with_pools(Config::new(["a"]), Protocol::Auto).unwrap());
        let error = rig.call(get(false)).0.unwrap_err();
        assert!(error.code() == code && error.to_string().contains(cause), "{error}");
        assert!(rig.sent.iter().filter(|request| request.is_grpc).count() >= 9);
    }
}

#[test]
fn a_refused_put_with_a_ttl_leaves_no_lease() {
    let mut rig = Rig::new(|_| Reaction::Serve);
    let id = rig
        .http
        .client_mut()
        .put_with_ttl(PutRequest::default(), 500, &Namespace::default(), 0);
    rig.settle();
    assert_eq!((rig.results[&id].is_err(), rig.count("/v3/lease/revoke")), (true, 1));
}

#[test]
fn a_silent_json_watch_moves_to_the_member_that_is_checked() {
    let checked = Reaction::Respond(200, r#"{"header":{"member_id":"1","revision":"1"}}"#);
    let mut rig = balanced(move |request| if request.is_watch { Reaction::Ignore } else { checked });
    rig.start(tracker());
    for (member, wait, watches) in [(2, 3_400, 2), (1, 30_000, 2)] {
        let created = format!(r#"{{"result":{{"header":{{"member_id":"{member}"}},"created":true}}}}"#) + "\n";
        rig.http
            .received(*rig.open.keys().next().unwrap(), 200, created.as_bytes(), rig.now);
        rig.run(wait);
        assert_eq!(rig.count("/v3/watch"), watches);
    }
}

#[test]
fn a_json_watch_that_a_proxy_holds_back_is_logged() {
    let mut rig = balanced(|it| if it.is_watch { Reaction::Ignore } else { Reaction::Serve });
    rig.start(tracker());
    rig.run(20_000);
    assert!(rig.log().iter().any(|line| line.contains("buffer")));
}

#[test]
fn a_raw_call_to_a_streaming_path_is_refused() {
    let mut rig = Rig::new(|_| Reaction::Ignore);
    for path in ["/v3/watch", "/v3/election/observe"] {
        let id = rig.http.client_mut().call_raw(path, b"{}".into(), 0);
        rig.settle();
        assert_matches!(rig.results.get(&id), Some(Err(Error::InvalidArgument(_))));
    }
}

#[test]
fn concurrent_json_calls_avoid_connections_to_a_frozen_member() {
    for request in [put(), get(false)] {
        let mut members = BTreeMap::new();
        let mut rig = balanced(move |request| {
            let next = members.len() % 3;
            match members.entry((request.pool, request.generation)).or_insert(next) {
                1 => Reaction::Ignore,
                _ => Reaction::Delay(10),
            }
        });
        let ids = [(); 30].map(|()| rig.submit(request.clone()));
        rig.run(15);
        let pools = BTreeSet::from_iter(rig.open.values().map(|request| request.pool));
        assert_eq!(pools.len(), 30);
        rig.run(4_000);
        assert!(ids.iter().all(|id| rig.results[id].is_ok()));
        assert!(rig.open.is_empty());
    }
}

#[test]
fn a_slow_check_of_a_connection_starts_its_write_once() {
    for handshake_ms in [600, 900, 1_500, 3_000] {
        let mut open = BTreeSet::new();
        let mut rig = balanced(move |request| {
            let is_new = open.insert((request.pool, request.generation)) && !request.is_urgent;
            Reaction::Delay(if is_new { handshake_ms } else { 200 })
        });
        let ids = [(); 100].map(|()| rig.submit(put()));
        rig.run(10_000);
        assert!(ids.iter().all(|id| rig.results[id].is_ok()));
        assert_eq!(rig.count(PUT), 100);
    }
}

#[test]
fn a_json_watch_that_meets_a_failed_member_leaves_the_others_open() {
    for fault in [NO_LEADER, Reaction::Ignore] {
        let mut opened = 0;
        let mut rig = balanced(move |request| {
            opened += u32::from(request.is_watch);
            match request.is_watch && opened % 3 == 0 {
                true => fault,
                false => Reaction::Serve,
            }
        });
        let watches = [(); 30].map(|()| rig.start(tracker()));
        rig.run(8_000);
        assert_eq!(rig.count("/v3/watch"), 44);
        assert!(watches.iter().all(|id| rig.http.client_mut().is_live(*id, rig.now)));
    }
}

#[test]
fn a_slow_link_keeps_its_connections_and_watches() {
    for round_trip_ms in [400, 700, 900] {
        let mut open = BTreeSet::new();
        // With TCP's and TLS' handshakes, a new connection answers after three round trips.
        let mut rig = balanced(move |request| {
            let is_new = request.is_watch || open.insert((request.pool, request.generation));
            Reaction::Delay(round_trip_ms * if is_new { 3 } else { 1 })
        });
        assert!(rig.call(get(false)).0.is_ok());
        let watch = rig.start(tracker());
        for _ in 0..20 {
            assert!(rig.call(put()).0.is_ok());
        }
        assert_eq!(rig.count("/v3/watch"), 1, "{round_trip_ms}");
        assert!(rig.http.client_mut().is_live(watch, rig.now));
        let checks = rig.count("/v3/kv/range");
        assert!(checks <= 12, "{checks} with {round_trip_ms}");
    }
}

#[test]
fn a_read_on_a_slow_link_passes_two_frozen_connections_in_seven_seconds() {
    let mut rig = balanced(|_| Reaction::Delay(800));
    assert!(rig.call(get(false)).0.is_ok());
    let mut open = BTreeSet::new();
    rig.react = Box::new(move |request| match request.generation {
        0 | 1 => Reaction::Ignore,
        _ if open.insert((request.pool, request.generation)) => Reaction::Delay(2_400),
        _ => Reaction::Delay(800),
    });
    let id = rig.submit(get(false));
    rig.run(7_000);
    assert!(rig.results.get(&id).is_some_and(Result::is_ok));
}

#[test]
fn one_slow_check_does_not_delay_the_next() {
    let mut delays = [10, 10, 900].into_iter();
    let mut rig = Rig::new(move |_| delays.next().map_or(Reaction::Ignore, Reaction::Delay));
    assert!(rig.call(put()).0.is_ok());
    rig.run(2_000);
    rig.submit(put());
    rig.run(900);
    let checks = rig.count("/v3/kv/range");
    rig.run(600);
    assert_eq!((rig.count(PUT), rig.count("/v3/kv/range")), (2, checks + 1));
}
