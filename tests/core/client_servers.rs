//! A client of sentinels and of a cluster, whose servers are a function from a command to its reply.

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet};

use quorate::client::{Channels, Client, Config, ConnectOptions, Error, Event, Output};
use quorate::cluster::RouteError;
use quorate::resp::{Decoder, encode_command};

/// Servers that answer at once: by address and command. `None` is never.
pub(crate) type Answer<'a> = &'a mut dyn FnMut(&str, &str) -> Option<String>;

pub(crate) struct Net {
    pub(crate) client: Client,
    pub(crate) links: BTreeMap<u64, String>,
    /// The links on which nothing arrives.
    pub(crate) half_open: Vec<u64>,
    /// Those of them on which the client has sent something, and which it has not closed.
    pub(crate) unanswered: BTreeSet<u64>,
    /// What each server was asked for, greetings aside.
    pub(crate) asked: Vec<String>,
    /// The keys that are said to have changed.
    pub(crate) changed: Vec<Option<String>>,
    pub(crate) now: u64,
    /// How often subscriptions were interrupted.
    pub(crate) interrupted: usize,
    /// What all servers reply to `HELLO`.
    pub(crate) hello: &'static str,
    /// A server closes its connection, without any reply, when a write has this text.
    pub(crate) closes_on: Option<&'static str>,
    /// Whether the commands of handshakes are in `asked` too, and answered like any other.
    pub(crate) shows_handshakes: bool,
    /// The address, the use of TLS and the options of each `Connect` output.
    pub(crate) endpoints: Vec<(String, bool, ConnectOptions)>,
    pub(crate) events: Vec<Event>,
    pub(crate) credential_requests: usize,
    /// The arguments that were passed by reference, by request and index, until the request ends.
    pub(crate) arguments: BTreeMap<(u64, usize), String>,
    /// The start of a write that an argument interrupts.
    unfinished: Vec<u8>,
}

impl Net {
    pub(crate) fn new(url: &str) -> Self {
        Self {
            client: Client::with_seed(Config::from_url(url).expect("a URL"), 0),
            links: BTreeMap::new(),
            half_open: Vec::new(),
            unanswered: BTreeSet::new(),
            asked: Vec::new(),
            changed: Vec::new(),
            now: 0,
            interrupted: 0,
            hello: "%0\r\n",
            closes_on: None,
            shows_handshakes: false,
            endpoints: Vec::new(),
            events: Vec::new(),
            credential_requests: 0,
            arguments: BTreeMap::new(),
            unfinished: Vec::new(),
        }
    }

    pub(crate) fn submit(&mut self, command: &str) -> u64 {
        let argv: Vec<&str> = command.split(' ').collect();
        self.client.submit(&argv, self.now).expect("a command")
    }

    /// Submits a command whose arguments at `indexes` are passed by reference.
    pub(crate) fn submit_by_reference(&mut self, command: &str, indexes: &[usize]) -> Result<Option<u64>, Error> {
        let mut argv: Vec<&str> = command.split(' ').collect();
        let held: Vec<_> = indexes.iter().map(|&at| (at, std::mem::take(&mut argv[at]))).collect();
        let references: Vec<_> = held.iter().map(|(index, value)| (*index, value.len())).collect();
        let request = self.client.submit_by_reference(&argv, &references, self.now)?;
        for (index, value) in held {
            self.arguments
                .extend(request.map(|request| ((request, index), value.into())));
        }
        Ok(request)
    }

    /// Lets everything happen that does so without the clock; says how requests ended.
    pub(crate) fn settle(&mut self, answer: Answer<'_>) -> Vec<(u64, Result<String, Error>)> {
        let mut ended = Vec::new();
        loop {
            let mut opened = None;
            let mut written = None;
            match self.client.poll() {
                None => {
                    let has_ended = |request: &u64| ended.iter().any(|(other, _)| other == request);
                    self.arguments.retain(|(request, _), _| !has_ended(request));
                    self.unanswered.retain(|link| self.links.contains_key(link));
                    return ended;
                }
                Some(Output::Connect { link, address, tls }) => opened = Some((link, address.to_string(), tls)),
                Some(Output::Send { link, bytes }) => {
                    self.unfinished.extend_from_slice(bytes);
                    let mut decoder = Decoder::default();
                    decoder.feed(&self.unfinished);
                    decoder.poll_all().expect("commands");
                    if decoder.buffered() == 0 {
                        written = Some((link, std::mem::take(&mut self.unfinished)));
                    }
                }
                Some(Output::SendArgument { request, index, .. }) => {
                    self.unfinished.extend(self.arguments[&(request, index)].bytes());
                }
                Some(Output::Close { link }) => _ = self.links.remove(&link),
                Some(Output::Done { request, reply }) => ended.push((request, Ok(reply.to_string()))),
                Some(Output::Failed { request, error }) => ended.push((request, Err(error))),
                Some(Output::Invalidated { key }) => {
                    let key = key.map(|key| String::from_utf8_lossy(key).into_owned());
                    self.changed.push(key);
                }
                Some(Output::Ended { .. }) => {}
                Some(Output::Interrupted) => self.interrupted += 1,
                Some(Output::Event(event)) => self.events.push(event.clone()),
                Some(Output::CredentialsNeeded) => self.credential_requests += 1,
                Some(other) => panic!("{other:?}"),
            }
            if let Some((link, address, tls)) = opened {
                self.endpoints
                    .push((address.clone(), tls, self.client.connect_options().clone()));
                let is_there = answer(&address, "").is_some();
                self.links.insert(link, address);
                match is_there {
                    true => self.client.connected(link, self.now).expect("it was asked for"),
                    false => {
                        let closed = self.client.closed_with_cause(link, "no route", self.now);
                        closed.expect("it was asked for");
                    }
                }
            }
            match written {
                Some((link, _)) if self.half_open.contains(&link) => _ = self.unanswered.insert(link),
                Some((link, bytes)) => self.serve(link, &bytes, answer),
                None => {}
            }
        }
    }

    fn serve(&mut self, link: u64, bytes: &[u8], answer: Answer<'_>) {
        let address = self.links[&link].clone();
        if let Some(text) = self
            .closes_on
            .filter(|text| String::from_utf8_lossy(bytes).contains(text))
        {
            self.asked.push(format!("{address}: {text}"));
            assert!(self.asked.len() < 1_000, "the client does not back off");
            return self.client.closed(link, self.now).expect("it is open");
        }
        let mut decoder = Decoder::default();
        decoder.feed(bytes);
        for command in decoder.poll_all().expect("commands") {
            let words = command
                .items()
                .map(|word| String::from_utf8_lossy(word.as_bytes().expect("a word")).into_owned());
            let words = words.collect::<Vec<_>>().join(" ");
            let reply = match words.split(' ').next().filter(|_| !self.shows_handshakes) {
                Some("HELLO") => Some(self.hello.into()),
                Some("CLIENT" | "READONLY" | "AUTH") => Some("+OK\r\n".into()),
                _ => {
                    self.asked.push(format!("{address}: {words}"));
                    answer(&address, &words)
                }
            };
            if let Some(reply) = reply {
                // It may have hung up meanwhile.
                _ = self.client.received(link, reply.as_bytes(), self.now);
            }
        }
    }

    pub(crate) fn wait(&mut self, milliseconds: u64, answer: Answer<'_>) -> Vec<(u64, Result<String, Error>)> {
        let until = self.now + milliseconds;
        let mut ended = self.settle(answer);
        while let Some(at) = self.client.next_tick_ms().filter(|at| *at <= until) {
            self.now = at.max(self.now);
            self.client.tick(self.now);
            ended.extend(self.settle(answer));
        }
        self.now = until;
        ended
    }
}

fn array(words: &[&str]) -> String {
    let words: Vec<&[u8]> = words.iter().map(|word| word.as_bytes()).collect();
    let mut bytes = Vec::new();
    encode_command(&words, &mut bytes);
    String::from_utf8(bytes).expect("text")
}

pub(crate) const OK: &str = "+OK\r\n";

/// Sentinels that know a master at that address; whoever is there says that it is one.
pub(crate) fn sentinel(address: &str, command: &str, master: &str) -> Option<String> {
    let (host, port) = master.split_once(':').expect("an address");
    Some(match command {
        _ if address.ends_with(":26379") => match command {
            "SENTINEL GET-MASTER-ADDR-BY-NAME orders" => array(&[host, port]),
            // The names of the servers count the failovers.
            "SENTINEL MASTER orders" => array(&["config-epoch", &host[1..]]),
            _ if command.starts_with("SENTINEL GET-MASTER") => "*-1\r\n".into(),
            _ if command.starts_with("SUBSCRIBE") => "*3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n".into(),
            _ => "*0\r\n".into(),
        },
        "ROLE" if address == master => "*3\r\n$6\r\nmaster\r\n:0\r\n*0\r\n".into(),
        "ROLE" => "*5\r\n$5\r\nslave\r\n$1\r\na\r\n:1\r\n$9\r\nconnected\r\n:0\r\n".into(),
        _ if address == master => OK.into(),
        _ => "-READONLY You can't write against a read only replica.\r\n".into(),
    })
}

#[test]
fn writes_go_to_the_master_that_sentinels_report_and_follow_a_failover() {
    let mut net = Net::new("redis-sentinel://s1,s2?master=orders");
    let request = net.submit("SET a 1");
    // The first sentinel is not there.
    let mut before = |address: &str, command: &str| match address {
        "s1:26379" => None,
        _ => sentinel(address, command, "m1:1"),
    };
    assert_eq!(net.settle(&mut before), [(request, Ok("\"OK\"".into()))]);
    assert!(
        net.asked
            .contains(&"s2:26379: SENTINEL GET-MASTER-ADDR-BY-NAME orders".into())
    );
    assert_eq!(net.asked.last().map(String::as_str), Some("m1:1: SET a 1"));

    // It is made a replica, and keeps its connections: the write goes to the next master, once.
    let mut after = |address: &str, command: &str| sentinel(address, command, "m2:1");
    let request = net.submit("SET a 2");
    assert_eq!(net.wait(5_000, &mut after), [(request, Ok("\"OK\"".into()))]);
    let told = net
        .asked
        .iter()
        .filter(|asked| asked.ends_with("SET a 2"))
        .collect::<Vec<_>>();
    assert_eq!(told, ["m1:1: SET a 2", "m2:1: SET a 2"]);
}

#[test]
fn an_unknown_master_fails_with_an_error_that_names_it() {
    let mut net = Net::new("redis-sentinel://s1?master=other");
    let request = net.submit("GET a");
    let ended = net.wait(10_000, &mut |address, command| sentinel(address, command, "m1:1"));
    let [(ended, Err(error))] = &ended[..] else {
        panic!("{ended:?}")
    };
    assert_eq!(
        (*ended, error.code(), error.may_be_done()),
        (request, "no_such_master", false)
    );
    assert!(error.to_string().contains("\"other\""), "{error}");
}

/// What only reads may be read where the master is copied to; what writes may not.
#[test]
fn replica_reads_go_to_a_replica_that_sentinels_report() {
    let mut net = Net::new("redis-sentinel://s1?master=orders&reads=replica");
    let reply = |pairs: &[(&str, &str)]| {
        let words = pairs.iter().flat_map(|(name, value)| [*name, *value]);
        format!("*1\r\n{}", array(&words.collect::<Vec<_>>()))
    };
    let replicas = reply(&[
        ("name", "r1:1"),
        ("ip", "r1"),
        ("port", "1"),
        ("flags", "slave"),
        ("master-link-status", "ok"),
        ("slave-priority", "100"),
        ("slave-repl-offset", "10"),
    ]);
    let mut answer = |address: &str, command: &str| match (address, command) {
        ("s1:26379", _) if command.to_uppercase().starts_with("SENTINEL REPLICAS") => Some(replicas.clone()),
        ("s1:26379", _) if command.to_uppercase().starts_with("SENTINEL SLAVES") => Some(replicas.clone()),
        ("r1:1", "GET a") => Some("+from a replica\r\n".into()),
        _ => sentinel(address, command, "m1:1"),
    };
    let (write, read) = (net.submit("SET a 1"), net.submit("GET a"));
    let mut ended = net.wait(5_000, &mut answer);
    ended.sort_by_key(|(request, _)| *request);
    assert_eq!(
        ended,
        [(write, Ok("\"OK\"".into())), (read, Ok("\"from a replica\"".into()))],
        "{:?}",
        net.asked
    );
}

/// Two nodes: `a:1` has slots 0 to 8191, `b:1` the rest.
fn slots() -> String {
    let range = |first: u16, last: u16, host: &str| {
        format!(
            "*3\r\n:{first}\r\n:{last}\r\n*3\r\n$1\r\n{host}\r\n:1\r\n$40\r\n{}\r\n",
            host.repeat(40)
        )
    };
    format!("*2\r\n{}{}", range(0, 8191, "a"), range(8192, 16383, "b"))
}

/// A cluster in which each key has the name of its node as its value. `foo` is of slot 12182, `bar` of 5061.
pub(crate) fn cluster(address: &str, command: &str) -> Option<String> {
    let node = &address[..1];
    Some(match command.split(' ').next()? {
        "CLUSTER" => slots(),
        "MGET" => {
            let keys = command.split(' ').count() - 1;
            format!("*{keys}\r\n{}", format!("$1\r\n{node}\r\n").repeat(keys))
        }
        "GET" => format!("$1\r\n{node}\r\n"),
        "EXEC" => "*-1\r\n".into(),
        _ => OK.into(),
    })
}

#[test]
fn cluster_commands_are_routed_by_key_and_cross_slot_ones_are_rejected() {
    let mut net = Net::new("redis-cluster://gone:1,a:1");
    let (one, both) = (net.submit("GET foo"), net.submit("MGET foo bar"));
    let mut nodes = |address: &str, command: &str| (address != "gone:1").then(|| cluster(address, command)).flatten();
    let mut ended = net.settle(&mut nodes);
    ended.sort_by_key(|(request, _)| *request);
    assert_eq!(ended, [(one, Ok("\"b\"".into())), (both, Ok("[\"b\", \"a\"]".into()))]);
    assert_eq!(
        net.client
            .submit(&["SINTER", "foo", "bar"], 0)
            .map_err(|error| error.code()),
        Err("cross_slot")
    );
    // Beside one that is refused nothing is sent.
    let commands = [vec!["GET", "foo"], vec!["SINTER", "foo", "bar"]];
    assert_eq!(
        net.client.submit_all(&commands, 0).map_err(|error| error.code()),
        Err("cross_slot")
    );
    assert_eq!(net.settle(&mut |_, command: &str| panic!("{command}")), []);
}

#[test]
fn moved_redirects_a_command_and_a_new_session_but_ends_one_that_watches() {
    let mut net = Net::new("redis-cluster://a:1");
    net.submit("PING");
    net.settle(&mut cluster);
    // All is at `a` now, and nobody said so.
    let mut moved = |address: &str, command: &str| match (address, command) {
        (_, "") => Some(String::new()),
        ("b:1", _) if !command.starts_with("CLUSTER") => Some("-MOVED 12182 a:1\r\n".into()),
        _ => cluster(address, command),
    };
    let request = net.submit("GET foo");
    assert_eq!(net.settle(&mut moved), [(request, Ok("\"a\"".into()))]);

    let mut net = Net::new("redis-cluster://a:1");
    let session = net.client.session();
    let watch = net.client.submit_in(session, &["WATCH", "foo"], 0).expect("a session");
    assert_eq!(net.settle(&mut moved), [(watch, Ok("\"OK\"".into()))]);
    let get = net.client.submit_in(session, &["GET", "foo"], 0).expect("a session");
    let ended = net.settle(&mut |address, command| {
        if command == "GET foo" {
            Some("-MOVED 12182 b:1\r\n".into())
        } else {
            cluster(address, command)
        }
    });
    assert_matches!(&ended[..], [(request, Err(Error::SessionMoved { .. }))] if *request == get);
    let refused = net.client.submit_in(session, &["GET", "foo"], 0);
    assert_matches!(refused, Err(Error::SessionLost(_)));

    // Where nothing moves, it is at the node of its first key.
    let session = net.client.session();
    for (command, reply) in [("WATCH foo", "\"OK\""), ("MULTI", "\"OK\""), ("EXEC", "null")] {
        let argv: Vec<&str> = command.split(' ').collect();
        let request = net.client.submit_in(session, &argv, 0).expect("a session");
        assert_eq!(net.settle(&mut cluster), [(request, Ok(reply.into()))], "{command}");
    }
    assert_eq!(net.asked.last().map(String::as_str), Some("b:1: EXEC"));
}

/// Whoever only listens needs a node that is there, too.
#[test]
fn a_cluster_subscription_uses_any_reachable_node() {
    let mut net = Net::new("redis-cluster://a:1,b:1");
    let begun = net.client.subscribe(Channels::Named, b"news", 0);
    let mut without_a = |address: &str, command: &str| match (address, command) {
        ("a:1", _) => None,
        (_, "SUBSCRIBE news") => Some(">3\r\n+subscribe\r\n+news\r\n:1\r\n".into()),
        _ => cluster(address, command),
    };
    let ended = net.wait(1_000, &mut without_a);
    assert_matches!(&ended[..], [(request, Ok(_))] if *request == begun);
    assert_eq!(net.asked.last().map(String::as_str), Some("b:1: SUBSCRIBE news"));
}

/// A channel that is kept apart by its slot is at the slot's node, and goes with it: the server says `sunsubscribe` unasked when the slot leaves
/// (`removeChannelsInSlot`).
#[test]
fn a_sharded_subscription_follows_its_slot() {
    let mut net = Net::new("redis-cluster://a:1");
    // `foo` is of slot 12182.
    let answer = |owner: &'static str| {
        move |address: &str, command: &str| match command {
            "SSUBSCRIBE foo" if address == owner => Some(">3\r\n+ssubscribe\r\n+foo\r\n:1\r\n".into()),
            "SSUBSCRIBE foo" => Some(format!("-MOVED 12182 {owner}\r\n")),
            "SUNSUBSCRIBE foo" => Some(">3\r\n+sunsubscribe\r\n+foo\r\n:0\r\n".into()),
            _ => cluster(address, command),
        }
    };
    let begun = net.client.subscribe(Channels::Sharded, b"foo", 0);
    let ended = net.settle(&mut answer("b:1"));
    assert_matches!(&ended[..], [(request, Ok(_))] if *request == begun);

    let link_to = |net: &Net, node: &str| {
        let found = net.links.iter().find(|(link, address)| **link > 0 && *address == node);
        *found.expect("a connection").0
    };
    let gone = b">3\r\n+sunsubscribe\r\n+foo\r\n:0\r\n";
    let link = link_to(&net, "b:1");
    net.client.received(link, gone, net.now).expect("it stands");
    assert_eq!(net.wait(100, &mut answer("a:1")), []);
    let listens = |net: &Net| {
        net.asked
            .iter()
            .rfind(|asked| asked.ends_with("SSUBSCRIBE foo"))
            .cloned()
    };
    assert_eq!(listens(&net).as_deref(), Some("a:1: SSUBSCRIBE foo"));
    assert_eq!(net.interrupted, 1);

    // The node dies, and another has the slot.
    let links: Vec<u64> = net
        .links
        .iter()
        .filter(|(_, node)| *node == "a:1")
        .map(|(link, _)| *link)
        .collect();
    for link in links {
        net.client.closed(link, net.now).expect("it stands");
    }
    let mut without_a = |address: &str, command: &str| match address {
        "a:1" => None,
        _ => answer("b:1")(address, command),
    };
    assert_eq!(net.wait(10_000, &mut without_a), []);
    assert_eq!(listens(&net).as_deref(), Some("b:1: SSUBSCRIBE foo"));

    let ended = net.client.unsubscribe(Channels::Sharded, b"foo", net.now);
    assert_matches!(&net.settle(&mut without_a)[..], [(request, Ok(_))] if *request == ended);
    assert_eq!(net.asked.last().map(String::as_str), Some("b:1: SUNSUBSCRIBE foo"));
}

#[test]
fn unreachable_seeds_or_disabled_cluster_support_fail_the_request() {
    let mut net = Net::new("redis-cluster://a:1,b:1");
    let request = net.submit("GET foo");
    let nobody = net.settle(&mut |_, _| None);
    assert_matches!(
        &nobody[..],
        [(ended, Err(error))] if *ended == request && error.code() == "unreachable" && error.to_string().contains("a:1")
    );

    let request = net.submit("GET foo");
    let refused = "-ERR This instance has cluster support disabled\r\n";
    let ended = net.settle(&mut |_, _| Some(refused.into()));
    assert_matches!(
        &ended[..],
        [(ended, Err(Error::Refused { message, .. }))] if *ended == request && message.contains("disabled")
    );
}

#[test]
fn a_lost_cluster_connection_retries_reads_but_not_sent_writes() {
    let mut net = Net::new("redis-cluster://a:1");
    net.submit("PING");
    net.settle(&mut cluster);
    let write = net.submit("SET foo 1");
    let read = net.submit("GET foo");
    assert_eq!(
        net.settle(&mut |address, command| (address != "b:1" || command.is_empty())
            .then(|| cluster(address, command))
            .flatten()),
        []
    );
    let (&link, _) = net
        .links
        .iter()
        .find(|(_, address)| *address == "b:1")
        .expect("a connection");
    net.client.closed(link, 1).expect("it stands");
    let ended = net.wait(5_000, &mut cluster);
    assert_eq!(
        ended,
        [
            (write, Err(Error::Cluster(RouteError::Unknown))),
            (read, Ok("\"b\"".into()))
        ]
    );
}

#[test]
fn a_pipeline_that_has_to_wait_keeps_its_order() {
    for (url, refusal) in [
        ("redis://a:1", "-LOADING wait\r\n"),
        ("redis-cluster://a:1", "-LOADING wait\r\n"),
        ("redis-cluster://a:1", "-CLUSTERDOWN The cluster is down\r\n"),
    ] {
        let mut net = Net::new(url);
        let requests: Vec<u64> = (0..20).map(|nth| net.submit(&format!("RPUSH b {nth}"))).collect();
        let answer = |reply: &str, command: &str| {
            Some(if command == "CLUSTER SLOTS" {
                slots()
            } else {
                reply.into()
            })
        };
        assert_eq!(net.wait(3_000, &mut |_, command| answer(refusal, command)), []);
        let ended = net.wait(9_000, &mut |_, command| answer(OK, command));
        assert_eq!(
            ended.iter().map(|(request, _)| *request).collect::<Vec<_>>(),
            requests,
            "{url} {refusal}"
        );
    }
}

#[test]
fn commands_cancelled_in_any_order_are_dropped_and_the_rest_are_sent_in_order() {
    for refusals in [0, 1] {
        let mut net = Net::new("redis://a:1");
        let mut left = BTreeMap::new();
        for nth in 0..3_000_usize {
            left.insert(net.submit(&format!("INCR {nth}")), format!("a:1: INCR {nth}"));
            if nth % 500 < refusals {
                net.settle(&mut |_, _| Some("-LOADING wait\r\n".into()));
            }
            if nth % 4 > 0 {
                let request = *left.keys().nth(nth * 7_919 % left.len()).expect("one of them");
                left.remove(&request);
                assert_eq!(net.client.cancel(request, 0), Ok(()));
                assert_eq!(net.client.cancel(request, 0), Err(Error::UnknownRequest(request)));
            }
        }
        if refusals > 0 {
            net.settle(&mut |_, _| Some("-LOADING wait\r\n".into()));
        }
        net.asked.clear();
        assert_eq!(net.wait(9_000, &mut |_, _| Some(OK.into())).len(), left.len());
        assert_eq!(net.asked, left.into_values().collect::<Vec<_>>());
    }
}

#[test]
fn the_connection_to_a_node_that_left_the_cluster_is_closed() {
    let mut net = Net::new("redis-cluster://a:1");
    for owner in ["a", "b"] {
        net.submit("GET k");
        net.wait(9_000, &mut |address, command| {
            Some(match command {
                "CLUSTER SLOTS" => format!("*1\r\n*3\r\n:0\r\n:16383\r\n*3\r\n+{owner}\r\n:1\r\n+{owner}\r\n"),
                _ if address.starts_with(owner) => OK.into(),
                _ => "-MOVED 7629 b:1\r\n".into(),
            })
        });
        assert_eq!(net.links.values().collect::<Vec<_>>(), [&format!("{owner}:1")]);
    }
}
