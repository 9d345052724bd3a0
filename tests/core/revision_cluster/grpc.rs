//! The choice of the protocol, and the streams that watches and keep-alives share.

use std::assert_matches;
use std::collections::BTreeMap;

use quorate::revision::client::{Output as Event, Session, SessionConfig, TrackerConfig, WatchTracker};
use quorate::revision::cluster::{ClusterClient, Config, Output, Protocol};
use quorate::revision::gateway::grpc::{Frame, FrameDecoder};
use quorate::revision::gateway::{self, Gateway, HttpClient, HttpFailure, HttpRequest};
use quorate::revision::{self, Namespace, PutRequest, Request, Store};

use super::{PUT, Reaction, Rig, get, log_of, put, tracker, with_login};

const RANGE: &str = "/etcdserverpb.KV/Range";
const GRPC_PUT: &str = "/etcdserverpb.KV/Put";
const WATCH: &str = "/etcdserverpb.Watch/Watch";
const KEEP_ALIVE: &str = "/etcdserverpb.Lease/LeaseKeepAlive";
const PROGRESS_REQUEST: &[u8] = b"\0\0\0\0\x02\x1a\0";

fn has_logged(http: &mut HttpClient, text: &str) -> bool {
    log_of(http).iter().any(|line| line.contains(text))
}

fn automatic(change: impl FnOnce(&mut Config)) -> HttpClient {
    let mut config = Config::new(["a"]);
    change(&mut config);
    HttpClient::new(ClusterClient::with_pools(config, Protocol::Auto).unwrap())
}

/// Returns a client with default settings, whose gRPC requests get this reaction.
fn without_grpc(reaction: Reaction) -> Rig {
    Rig {
        http: automatic(|_| {}),
        ..Rig::new(move |it| if it.is_grpc { reaction } else { Reaction::Delay(10) })
    }
}

#[test]
fn an_endpoint_without_grpc_gets_json_and_that_is_logged() {
    let refusals = [HttpFailure::Lost, HttpFailure::NotSent, HttpFailure::Rejected].map(Reaction::Fail);
    for refusal in refusals
        .into_iter()
        .chain([Reaction::Respond(404, ""), Reaction::Ignore])
        .chain(["7", "12", "14"].map(|status| Reaction::Trailers(status, "refused by the proxy")))
    {
        let mut rig = without_grpc(refusal);
        let ids = [rig.submit(put()), rig.submit(put())];
        rig.run(5_000);
        assert!(rig.sent[0].is_grpc && ids.iter().all(|id| rig.results[id].is_ok()));
        assert!(has_logged(&mut rig.http, "using the JSON gateway"));
        rig.sent.clear();
        rig.run(60_000);
        assert!(rig.call(put()).0.is_ok());
        // A check of gRPC is due, unless the last one is still unanswered.
        let checks = usize::from(!matches!(refusal, Reaction::Ignore));
        let grpc = rig.sent.iter().filter(|it| it.is_grpc).count();
        assert_eq!((grpc, rig.count(RANGE), rig.count(PUT)), (checks, checks, 1));
        assert!(!has_logged(&mut rig.http, "using"));
    }
}

#[test]
fn a_working_gateway_is_logged_without_advice_about_the_address() {
    let mut rig = without_grpc(Reaction::Fail(HttpFailure::Lost));
    assert!(rig.call(put()).0.is_ok());
    let line = "a: using the JSON gateway, because gRPC fails: broken";
    assert_eq!(rig.log().last(), Some(&format!("etcd {line}")));
}

#[test]
fn an_outage_of_the_whole_server_is_not_logged_as_a_failure_of_grpc() {
    let mut rig = without_grpc(Reaction::Ignore);
    rig.react = Box::new(|_| Reaction::Fail(HttpFailure::NotSent));
    let id = rig.submit(put());
    rig.run(1_000);
    rig.react = without_grpc(Reaction::Ignore).react;
    rig.run(1_500);
    assert!(rig.results[&id].is_ok());
    let line = "a: using the JSON gateway, because gRPC has not answered";
    assert_eq!(rig.log().last(), Some(&format!("etcd {line}")));
}

#[test]
fn a_proxy_without_a_gateway_rejects_a_call_only_by_a_final_status() {
    for (status, code) in [("7", "connection_rejected"), ("14", "unreachable")] {
        let mut rig = Rig::new(move |request| match request.is_grpc {
            true => Reaction::Trailers(status, "refused by the proxy"),
            false => Reaction::Respond(404, ""),
        });
        rig.http = automatic(|_| {});
        let error = rig.call(put()).0.unwrap_err();
        assert!(
            error.code() == code && error.to_string().contains("by the proxy"),
            "{error}"
        );
    }
}

#[test]
fn the_first_call_succeeds_with_any_timeout_where_grpc_is_ignored() {
    for timeout_ms in [100, 500, 1_000, 2_000, 4_000, 10_000] {
        for endpoints in [1, 3] {
            let mut rig = without_grpc(Reaction::Ignore);
            rig.http = automatic(|config| {
                config.timeout_ms = timeout_ms;
                config.endpoints = vec!["a".into(); endpoints];
            });
            let (result, elapsed_ms) = rig.call(put());
            assert!(result.is_ok() && elapsed_ms <= 300, "{result:?} after {elapsed_ms}");
            assert_eq!(rig.http.client().next_tick_ms(), None, "a timer keeps Node running");
            rig.http.client_mut().close(rig.now);
            rig.settle();
            assert!(rig.open.is_empty());
        }
    }
}

#[test]
fn callers_that_give_up_early_reach_the_gateway_where_grpc_is_ignored() {
    let mut rig = without_grpc(Reaction::Ignore);
    let results = [(); 3].map(|()| {
        let id = rig.submit(put());
        rig.run(50);
        rig.http.client_mut().cancel(id, rig.now);
        rig.settle();
        rig.results[&id].is_ok()
    });
    assert_eq!(results, [false, true, true]);
}

#[test]
fn first_writes_over_the_gateway_use_checked_connections() {
    let mut rig = without_grpc(Reaction::Ignore);
    let ids = [rig.submit(put()), rig.submit(put())];
    rig.run(300);
    assert!(ids.iter().all(|id| rig.results.get(id).is_some_and(Result::is_ok)));
    let mut paths = BTreeMap::<_, Vec<_>>::new();
    for request in rig.sent.iter().filter(|it| !it.is_grpc) {
        let connection = (request.pool, request.generation);
        paths.entry(connection).or_default().push(&*request.path);
    }
    assert_eq!(Vec::from_iter(paths.into_values()), [["/v3/kv/range", PUT]; 2]);
}

#[test]
fn the_gateway_s_round_trip_extends_the_wait_for_grpc_s_handshakes() {
    let mut rig = without_grpc(Reaction::Ignore);
    rig.react = Box::new(|it| match it.is_grpc {
        true => Reaction::Ignore,
        false => Reaction::Delay(800),
    });
    rig.start(tracker());
    for (milliseconds, is_open) in [(3_500, true), (200, false)] {
        rig.run(milliseconds);
        assert_eq!(rig.open.contains_key(&rig.sent[0].stream), is_open);
    }
}

#[test]
fn checks_of_grpc_back_off_and_disturb_neither_a_json_watch_nor_the_login() {
    for refusal in [Reaction::Fail(HttpFailure::Lost), Reaction::Ignore] {
        let mut rig = without_grpc(refusal);
        rig.http = automatic(with_login);
        let watch = rig.start(tracker());
        rig.run(2_500);
        assert!(rig.http.client_mut().is_live(watch, rig.now));
        rig.run(100_000);
        assert_eq!((rig.count("/v3/watch"), rig.count(super::LOGIN)), (1, 1));
        rig.sent.clear();
        rig.run(300_000);
        assert!((6..=10).contains(&rig.count(RANGE)), "{}", rig.count(RANGE));
        // The watch reads its key each minute, and no call checks the token.
        let mut calls = rig.sent.iter().filter(|it| !it.is_urgent);
        assert!(calls.all(|it| String::from_utf8_lossy(&it.body).contains("min_mod_revision")));
    }
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Server {
    Current,
    /// Before 3.4.25: it answers each progress request at once, with a revision that is ahead of its events.
    Old,
    /// `etcd grpc-proxy`: it chooses the IDs of watches, and must get no progress request.
    Proxy,
    /// A proxy that has lost its own watch: it confirms each watch, and sends nothing more.
    MuteProxy,
    /// It closes each HTTP/2 connection, and has a gateway.
    OnlyJson,
    /// It takes so many milliseconds to establish an HTTP/2 connection.
    Slow(u64),
    /// It takes no keep-alive from the streams that are open now.
    Stuck(u64),
    /// It takes 400 ms for each keep-alive, as `etcd grpc-proxy` may.
    Late,
}

/// Returns the answer to a progress request. The revision must be below 128.
fn progress(revision: u8) -> Vec<u8> {
    let no_watch = b"\x10\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01";
    [&b"\0\0\0\0\x0f\x0a\x02\x18"[..], &[revision], no_watch].concat()
}

fn token_of(request: &HttpRequest) -> Option<char> {
    let (_, token) = request.headers.iter().find(|(name, _)| *name == "token")?;
    token.chars().next()
}

/// A client with open streams on an in-memory server.
struct Streams {
    http: HttpClient,
    gateway: Gateway,
    server: Server,
    now: u64,
    calls: BTreeMap<u32, (HttpRequest, FrameDecoder)>,
    /// Whether the server has answered a request for a watch since the client last wrote one.
    may_create: bool,
    /// The call whose messages are dropped.
    dead: Option<u32>,
    opened: Vec<HttpRequest>,
    /// The time at which each HTTP/2 connection is established, and the requests that wait for theirs.
    connected_at: BTreeMap<(u32, u32), u64>,
    waiting: BTreeMap<(u64, u64), HttpRequest>,
    /// The status and the body of all the gateway's responses, if it is broken.
    gateway_error: Option<(u16, &'static str)>,
    /// The only auth token that new requests may have.
    token: char,
    /// The bytes that the server has sent to watches.
    watched_bytes: usize,
}

impl Streams {
    fn new(server: Server) -> Self {
        Self::with(|_| {}, server)
    }

    fn with(change: impl FnOnce(&mut Config), server: Server) -> Self {
        Self {
            http: automatic(change),
            gateway: Gateway::of_store(Store::new(revision::Config::default()), "http://a"),
            server,
            now: 0,
            calls: BTreeMap::new(),
            may_create: true,
            dead: None,
            opened: Vec::new(),
            connected_at: BTreeMap::new(),
            waiting: BTreeMap::new(),
            gateway_error: None,
            token: 'a',
            watched_bytes: 0,
        }
    }

    fn link(&self, stream: u64) -> Option<u32> {
        let mut calls = self.calls.iter();
        calls.find_map(|(link, (request, _))| (request.stream == stream).then_some(*link))
    }

    fn send(&mut self, link: u32, frame: Frame<'_>) {
        let mut bytes = Vec::new();
        frame.encode(&mut bytes);
        self.gateway.received(link, &bytes, self.now);
    }

    fn write(&mut self, link: u32, mut bytes: &[u8]) {
        let request = self.calls[&link].0.clone();
        while let Some(&[_, length @ ..]) = bytes.first_chunk::<5>() {
            let mut message = bytes
                .split_off(..5 + u32::from_be_bytes(length) as usize)
                .unwrap()
                .to_vec();
            match self.server {
                _ if self.dead == Some(link) => continue,
                Server::Stuck(until) if request.path == KEEP_ALIVE && request.stream <= until => continue,
                Server::Old if message == PROGRESS_REQUEST => {
                    self.http.received(request.stream, 200, &progress(127), self.now);
                    continue;
                }
                Server::MuteProxy if request.path == WATCH => {
                    self.http
                        .received(request.stream, 200, b"\0\0\0\0\x02\x18\x01", self.now);
                    continue;
                }
                Server::Proxy if request.path == WATCH && message[5] == 0x0a => {
                    assert!(std::mem::take(&mut self.may_create), "its answers have no order");
                    // A later field overrides the watch's ID with 0.
                    message.extend([0x38, 0]);
                    message[4] += 2;
                    message[6] += 2;
                }
                Server::Late if request.path == KEEP_ALIVE => self.now += 400,
                Server::Proxy => assert_ne!(message, PROGRESS_REQUEST),
                _ => {}
            }
            self.send(link, Frame::Data(&message));
        }
    }

    fn open(&mut self, request: HttpRequest) {
        self.opened.push(request.clone());
        if !request.is_grpc {
            // Requests are answered in their order.
            while let Some(output) = self.gateway.poll() {
                if let gateway::Output::Send { link, bytes } = output {
                    self.deliver(link, &bytes);
                }
            }
            let served = Store::new(revision::Config::default()).serve(&request.path, &request.body, 0);
            let (status, body) = self.gateway_error.unwrap_or((200, &served.body));
            self.http.received(request.stream, status, body.as_bytes(), self.now);
            return self.http.ended(request.stream, status, self.now);
        }
        if let Server::Slow(handshake_ms) = self.server {
            let connection = self.connected_at.entry((request.pool, request.generation));
            let at = *connection.or_insert(self.now + handshake_ms);
            if at > self.now {
                return drop(self.waiting.insert((at, request.stream), request));
            }
        }
        self.serve(&request);
    }

    fn serve(&mut self, request: &HttpRequest) {
        let (stream, now) = (request.stream, self.now);
        if self.server == Server::OnlyJson {
            return self.http.failed(stream, HttpFailure::Lost, "closed", now);
        } else if token_of(request).is_some_and(|token| token != self.token) {
            return self.http.trailers(stream, "16", "etcdserver: invalid auth token", now);
        } else if request.path.ends_with("/Authenticate") {
            let response = format!("\0\0\0\0\x03\x12\x01{}", self.token);
            self.http.received(stream, 200, response.as_bytes(), now);
            return self.http.trailers(stream, "0", "", now);
        }
        let link = self.gateway.accept();
        self.calls.insert(link, (request.clone(), FrameDecoder::default()));
        self.send(link, Frame::Head(&request.path));
        self.write(link, &request.body);
        if !request.stays_open {
            self.send(link, Frame::End);
        }
    }

    fn deliver(&mut self, link: u32, bytes: &[u8]) {
        let Some((request, frames)) = self.calls.get_mut(&link) else {
            return;
        };
        self.may_create |= request.path == WATCH;
        self.watched_bytes += if request.path == WATCH { bytes.len() } else { 0 };
        frames.feed(bytes);
        while let Some(frame) = frames.poll() {
            match frame {
                Frame::Data(data) => self.http.received(request.stream, 200, data, self.now),
                Frame::Status { code, message } => {
                    self.http.trailers(request.stream, &code.to_string(), message, self.now);
                    return drop(self.calls.remove(&link));
                }
                Frame::Flush => {
                    let mut flushed = Vec::new();
                    Frame::Flush.encode(&mut flushed);
                    self.gateway.received(link, &flushed, self.now);
                }
                other => panic!("{other:?}"),
            }
        }
    }

    fn abort(&mut self, stream: u64) {
        self.waiting.retain(|_, request| request.stream != stream);
        if let Some(link) = self.link(stream) {
            self.calls.remove(&link);
            self.gateway.closed(link, self.now);
        }
    }

    fn next_tick_ms(&self) -> Option<u64> {
        let connected_at = self.waiting.keys().next().map(|(at, _)| *at);
        connected_at.into_iter().chain(self.http.client().next_tick_ms()).min()
    }

    fn run(&mut self, milliseconds: u64) {
        let end = self.now + milliseconds;
        loop {
            match self.http.poll() {
                Some(Output::Send(request)) => self.open(request),
                Some(Output::Write { stream, bytes }) => self.write(self.link(stream).unwrap(), &bytes),
                Some(Output::Abort { stream }) => self.abort(stream),
                Some(Output::Done { result, .. }) => drop(result.unwrap()),
                Some(_) => {}
                None => match (self.gateway.poll(), self.next_tick_ms()) {
                    (Some(gateway::Output::Send { link, bytes }), _) => self.deliver(link, &bytes),
                    (Some(_), _) => {}
                    (None, Some(at)) if at <= end => {
                        self.now = self.now.max(at);
                        if let Some(first) = self.waiting.first_entry().filter(|it| it.key().0 <= at) {
                            let request = first.remove();
                            self.serve(&request);
                        }
                        self.gateway.tick(self.now);
                        self.http.client_mut().tick(self.now);
                    }
                    (None, _) => return self.now = end,
                },
            }
        }
    }

    fn start(&mut self, recipe: impl Into<revision::client::Client>) -> u64 {
        let client = self.http.client_mut();
        client.start(recipe.into(), &Namespace::default(), self.now).unwrap()
    }

    fn watch(&mut self, key: &str) -> u64 {
        self.start(WatchTracker::new(TrackerConfig {
            key: key.into(),
            ..TrackerConfig::default()
        }))
    }

    fn session(&mut self) -> u64 {
        let mut session = Session::new(SessionConfig {
            ttl_s: 10,
            ..SessionConfig::default()
        });
        session.start(self.now);
        self.start(session)
    }

    fn put(&mut self, key: &str) {
        self.put_value(key, Vec::new());
    }

    fn put_value(&mut self, key: &str, value: Vec<u8>) {
        let put = Request::Put(PutRequest {
            key: key.into(),
            value,
            ..PutRequest::default()
        });
        self.http.client_mut().call(put, &Namespace::default(), self.now);
        self.run(1_000);
    }

    /// Returns the keys of a watch's unread events.
    fn changes(&mut self, id: u64) -> Vec<String> {
        let events = std::iter::from_fn(|| self.http.client_mut().next_event(id, self.now).unwrap());
        let changes = events.flat_map(|event| match event {
            Event::Changed { events, .. } => events,
            _ => Vec::new(),
        });
        changes.map(|it| String::from_utf8_lossy(&it.kv.key).into()).collect()
    }

    /// Sends a put of `k` to the watch of a mute proxy. Both revisions must be below 128.
    fn notify(&mut self, mod_revision: u8, header_revision: u8) {
        let request = self.opened.iter().rfind(|request| request.path == WATCH).unwrap();
        let (header, event) = (b"\0\0\0\0\x0d\x0a\x02\x18", b"\x5a\x07\x12\x05\x0a\x01k\x18");
        let message = [&header[..], &[header_revision], event, &[mod_revision]].concat();
        self.http.received(request.stream, 200, &message, self.now);
        self.run(0);
    }

    fn revision(&self, watch: u64) -> i64 {
        match self.http.client().recipe(watch).unwrap() {
            revision::client::Client::WatchTracker(tracker) => tracker.revision(),
            _ => unreachable!(),
        }
    }

    fn count(&self, path: &str) -> usize {
        self.opened.iter().filter(|request| request.path == path).count()
    }
}

#[test]
fn watches_share_one_stream_and_keep_alives_another() {
    // A short stream finds out whether a member orders its progress notifications.
    for (server, opened) in [(Server::Current, 2), (Server::Proxy, 1)] {
        let mut rig = Streams::new(server);
        let keys = Vec::from_iter((0..300).map(|number| format!("k{number}")));
        let watches = Vec::from_iter(keys.iter().map(|key| rig.watch(key)));
        let sessions = [(); 20].map(|()| rig.session());
        rig.run(20_000);
        rig.http.client_mut().cancel(watches[0], rig.now);
        for (key, watch) in keys.iter().zip(&watches).skip(1).step_by(50) {
            rig.put(key);
            assert_eq!(rig.changes(*watch), [&**key]);
        }
        assert!(sessions.iter().all(|id| rig.http.client().is_held(*id, rig.now)));
        assert_eq!(
            (rig.count(WATCH), rig.count(KEEP_ALIVE), rig.calls.len()),
            (opened, 1, 2)
        );
        assert!(rig.opened.iter().all(|request| request.is_grpc));
        rig.http.client_mut().close(rig.now);
        rig.run(0);
        assert!(rig.calls.is_empty());
    }
}

#[test]
fn a_quiet_watch_reads_nothing_and_advances_only_by_ordered_notifications() {
    for (server, revision, streams) in [(Server::Current, 2, 2), (Server::Old, 1, 2)] {
        let mut rig = Streams::new(server);
        let watch = rig.watch("quiet");
        rig.run(1_000);
        rig.put("other");
        rig.opened.retain(|request| request.path == WATCH);
        rig.run(300_000);
        assert!(
            rig.opened.iter().all(|it| it.path != RANGE || it.is_urgent),
            "{server:?}"
        );
        assert_eq!(
            (rig.revision(watch), rig.count(WATCH)),
            (revision, streams),
            "{server:?}"
        );
        rig.put("quiet");
        assert_eq!((rig.changes(watch), rig.calls.len()), (vec!["quiet".into()], 1));
    }
}

#[test]
fn a_notification_does_not_advance_a_watch_whose_creation_has_overtaken_it() {
    let mut rig = Streams::new(Server::Current);
    rig.watch("quiet");
    rig.run(10_000);
    let (link, (request, _)) = rig.calls.first_key_value().unwrap();
    let stream = request.stream;
    rig.dead = Some(*link);
    let watch = rig.watch("k");
    rig.run(0);
    // It is created at revision 4, and has yet to get the events since its listing.
    let created = b"\0\0\0\0\x08\x0a\x02\x18\x04\x10\x7f\x18\x01";
    rig.http.received(stream, 200, created, rig.now);
    for (notified, revision) in [(4, 1), (5, 5)] {
        rig.http.received(stream, 200, &progress(notified), rig.now);
        assert_eq!(rig.revision(watch), revision);
    }
}

#[test]
fn a_slow_reader_s_watch_is_cancelled_while_another_on_its_stream_goes_on() {
    let mut rig = Streams::new(Server::Current);
    let (slow, other) = (rig.watch("large"), rig.watch("small"));
    rig.run(0);
    for _ in 0..16 {
        rig.put_value("large", vec![0; 1 << 20]);
    }
    rig.watched_bytes = 0;
    rig.put_value("large", vec![0; 1 << 20]);
    assert!(rig.watched_bytes < 1 << 20, "the server still has the paused watch");
    assert!(rig.http.client_mut().is_live(other, rig.now));
    rig.put("small");
    assert_eq!(rig.changes(other), ["small"]);
    assert_eq!(rig.changes(slow).len(), 16);
    rig.run(1_000);
    assert_eq!(rig.changes(slow).len(), 1);
}

#[test]
fn watches_and_keep_alives_join_no_stream_of_an_earlier_login() {
    let mut rig = Streams::with(with_login, Server::Current);
    rig.watch("a");
    rig.session();
    rig.run(5_000);
    rig.token = 'b';
    rig.put("k");
    rig.opened.clear();
    rig.watch("b");
    rig.run(0);
    assert_eq!(rig.count(WATCH), 1);
    rig.run(5_000);
    assert_eq!(rig.count(KEEP_ALIVE), 1);
    let mut streams = rig.opened.iter().filter(|it| it.stays_open);
    assert!(streams.any(|it| it.path == WATCH && token_of(it) == Some('b')));
}

#[test]
fn a_silent_stream_is_replaced_and_its_watches_miss_nothing() {
    for (server, delay_ms) in [(Server::Current, 9_000), (Server::Old, 9_000), (Server::Proxy, 95_000)] {
        let mut rig = Streams::new(server);
        let watches = [rig.watch("k"), rig.watch("k")];
        rig.run(200_000);
        let link = *rig.calls.keys().next().unwrap();
        rig.gateway.closed(link, rig.now);
        rig.dead = Some(link);
        rig.put("k");
        rig.run(delay_ms);
        assert_eq!(watches.map(|id| rig.changes(id)), [["k"], ["k"]]);
    }
}

#[test]
fn a_proxy_s_watch_is_reopened_a_few_times_while_it_may_skip_events() {
    let mut rig = Streams::new(Server::MuteProxy);
    let watch = rig.watch("k");
    rig.run(0);
    for (mod_revision, header_revision, revision, streams) in [
        (2, 2, 2, 1),
        // A batch that may be cut, a current event in place of its repeat, and that repeat in a batch.
        (3, 9, 3, 2),
        (10, 10, 3, 3),
        (3, 10, 3, 4),
        // In a busy cluster, this would never end.
        (4, 12, 4, 4),
        (13, 13, 13, 4),
    ] {
        rig.notify(mod_revision, header_revision);
        assert_eq!((rig.revision(watch), rig.count(WATCH)), (revision, streams));
    }
}

#[test]
fn a_watch_that_has_missed_a_change_is_not_live_until_it_gets_an_event() {
    let mut rig = Streams::new(Server::MuteProxy);
    let watch = rig.watch("k");
    rig.run(100_000);
    assert!(
        !rig.http.client_mut().is_live(watch, rig.now),
        "nothing has shown it for 40 s"
    );
    for _ in 0..100 {
        rig.run(3_000);
        assert!(rig.http.client_mut().is_live(watch, rig.now), "at {}", rig.now);
    }
    rig.put("k");
    rig.run(4_000);
    for _ in 0..300 {
        assert!(!rig.http.client_mut().is_live(watch, rig.now), "at {}", rig.now);
        rig.run(1_000);
    }
    assert_eq!(rig.changes(watch), ["k"]);
    rig.notify(3, 3);
    assert!(rig.http.client_mut().is_live(watch, rig.now));
}

#[test]
fn a_late_answer_to_a_keep_alive_closes_its_stream() {
    let mut rig = Streams::new(Server::Late);
    let session = rig.session();
    rig.run(12_000);
    assert!(rig.http.client().is_held(session, rig.now));
    assert_eq!((rig.count(KEEP_ALIVE), rig.calls.len()), (3, 0));
}

#[test]
fn keep_alives_leave_a_stream_that_is_held_up() {
    let mut rig = Streams::new(Server::Current);
    let sessions = [(); 3].map(|()| rig.session());
    rig.run(5_000);
    rig.server = Server::Stuck(rig.opened.iter().map(|request| request.stream).max().unwrap());
    rig.run(30_000);
    assert!(sessions.iter().all(|id| rig.http.client().is_held(*id, rig.now)));
    assert_eq!((rig.count(KEEP_ALIVE), rig.calls.len()), (2, 1));
}

#[test]
fn the_protocol_is_chosen_again_after_the_endpoint_has_changed() {
    let mut rig = Streams::new(Server::Current);
    rig.put("k");
    rig.server = Server::OnlyJson;
    rig.run(2_000);
    rig.put("k");
    rig.run(2_000);
    assert!(rig.count(PUT) == 1 && has_logged(&mut rig.http, "JSON"));
    // The next regular check of gRPC is now many seconds away.
    for _ in 0..40 {
        rig.put("k");
    }
    rig.server = Server::Current;
    rig.http.client_mut().call(get(false), &Namespace::default(), rig.now);
    let Some(Output::Send(read)) = rig.http.poll() else {
        unreachable!()
    };
    rig.http.failed(read.stream, HttpFailure::Lost, "closed", rig.now);
    rig.put("k");
    assert!(rig.count(PUT) == 41 && has_logged(&mut rig.http, "gRPC again"));
}

#[test]
fn grpc_is_tried_again_after_transient_failures() {
    for (failing_s, delay_s) in [(1, 2), (200, 33)] {
        let mut rig = Streams::new(Server::OnlyJson);
        (0..failing_s).for_each(|_| rig.put("k"));
        assert_eq!(rig.count(PUT), failing_s);
        rig.server = Server::Current;
        (0..delay_s).for_each(|_| rig.put("k"));
        assert!(rig.count(GRPC_PUT) > 0 && has_logged(&mut rig.http, "gRPC again"));
    }
}

#[test]
fn a_slow_handshake_ends_on_grpc_although_each_call_is_over_sooner() {
    for handshake_ms in [400, 1_500, 2_400, 5_000] {
        let mut rig = Streams::new(Server::Slow(handshake_ms));
        rig.put("k");
        assert_eq!(rig.count(PUT), 1);
        (0..20).for_each(|_| rig.put("k"));
        rig.opened.clear();
        (0..5).for_each(|_| rig.put("k"));
        assert_eq!(rig.count(GRPC_PUT), 5, "{handshake_ms}");
    }
}

#[test]
fn watches_take_no_json_connections_after_one_slow_or_failed_check() {
    for server in [Server::Slow(1_500), Server::OnlyJson] {
        let mut rig = Streams::new(server);
        let watch = rig.watch("k");
        let check = std::iter::from_fn(|| rig.http.poll()).find_map(|output| match output {
            Output::Send(request) => Some(request),
            _ => None,
        });
        rig.open(check.unwrap());
        rig.server = Server::Slow(1_500);
        rig.run(2_000);
        assert!(rig.http.client_mut().is_live(watch, rig.now));
        assert_eq!((rig.count("/v3/watch"), rig.count(WATCH)), (0, 1), "{server:?}");
    }
}

#[test]
fn a_broken_gateway_is_not_blamed_on_a_member_with_slow_grpc() {
    for error in [
        (503, r#"{"code":14,"message":"connection closed"}"#),
        (400, r#"{"code":3,"message":"unknown field"}"#),
        (400, "CommonName of client sending a request against gateway"),
        (404, "404 page not found"),
    ] {
        for handshake_ms in [1_500, 3_000] {
            let mut rig = Streams::new(Server::Slow(handshake_ms));
            rig.gateway_error = Some(error);
            rig.put("k");
            rig.run(5_000);
            assert!(!has_logged(&mut rig.http, "using"));
            assert_eq!(rig.count(GRPC_PUT), 1);
        }
    }
}

#[test]
fn a_few_failed_checks_do_not_lead_to_the_gateway_once_grpc_has_worked() {
    let mut rig = Streams::new(Server::Current);
    rig.put("k");
    rig.run(2_000);
    rig.server = Server::OnlyJson;
    rig.http.client_mut().call(put(), &Namespace::default(), rig.now);
    rig.run(100);
    rig.server = Server::Slow(1_000);
    rig.run(2_000);
    assert!(rig.count(GRPC_PUT) == 2 && rig.opened.iter().all(|request| request.is_grpc));
}

#[test]
fn a_raw_call_takes_the_gateway_only_for_a_path_without_a_method() {
    let mut rig = Streams::new(Server::Current);
    for path in ["/v3/kv/range", "/v3/lease/keepalive"] {
        let body = br#"{"key":"aw==","ID":1}"#;
        rig.http.client_mut().call_raw(path, body.into(), 0);
        rig.run(0);
    }
    assert!(rig.opened.iter().all(|request| request.is_grpc) && rig.calls.is_empty());
    rig.http.client_mut().call_raw("/v3/new", b"{}".into(), 0);
    assert_matches!(rig.http.poll(), Some(Output::Send(request)) if !request.is_grpc);
}

#[test]
fn every_runtime_s_name_of_an_error_has_the_same_class() {
    use HttpFailure::{Exhausted, Lost, NotSent, Rejected};
    for (names, class) in [
        (
            "TLSV1_ALERT_UNKNOWN_CA ERR_SSL_TLSV1_ALERT_UNKNOWN_CA AlertReceived(UnknownCA)",
            Rejected,
        ),
        (
            "CERTIFICATE_VERIFY_FAILED UNABLE_TO_VERIFY_LEAF_SIGNATURE InvalidCertificate(Expired)",
            Rejected,
        ),
        ("WRONG_VERSION_NUMBER InvalidMessage(InvalidContentType)", Rejected),
        ("GOAWAY", NotSent),
        ("EMFILE ENFILE", Exhausted),
        ("ECONNRESET REFUSED_STREAM AlertReceived(InternalError)", Lost),
    ] {
        for name in names.split(' ') {
            assert_eq!(HttpFailure::classify(name, true), class, "{name}");
        }
    }
    assert_eq!(HttpFailure::classify("ECONNREFUSED", false), NotSent);
}
