//! Random calls, replies, notices and faults. Whatever happens, the client's accounts must add up.

use std::collections::{BTreeMap, BTreeSet};

use proptest::prelude::*;
use quorate::client::{Channels, Client, Config, EventKind, Level, Nodes};

use crate::client_servers::{Net, OK, cluster, sentinel};

const URLS: [&str; 10] = [
    "redis://a:1?fail_fast=1&cache_mb=1&key_prefix=p",
    "redis-cluster://a:1?fail_fast=1&key_prefix=p&max_connections=2",
    "redis-sentinel://s1,s2?master=orders&fail_fast=1&reads=replica",
    "redis-cluster://a:1?max_connections=1",
    "redis-sentinel://s1?master=orders&max_connections=1",
    "redis://a:1?maintenance_notices=internal-ip&health_check_ms=700&cache_mb=1",
    "redis://a:1?protocol=2&silence_ms=900",
    "redis-cluster://a:1?maintenance_notices=1&refresh_ms=1500&health_check_ms=700&silence_ms=900",
    "redis-sentinel://s1,s2?master=orders&health_check_ms=700",
    "redis-sentinel://s1,s2?master=orders&reads=replica&silence_ms=900",
];

const LOADING: &str = "-LOADING Redis is loading the dataset in memory\r\n";

const NOTICES: [&str; 4] = [
    ">4\r\n+MOVING\r\n:1\r\n:2\r\n+b:1\r\n",
    ">4\r\n+MOVING\r\n:2\r\n:2\r\n_\r\n",
    ">3\r\n+MIGRATING\r\n:3\r\n:0\r\n",
    ">2\r\n+SMIGRATED\r\n:4\r\n",
];

/// How the servers behave during one step.
#[derive(Clone, Copy, Debug)]
enum Servers {
    Healthy,
    Down,
    Loading,
    WithoutScripts,
    RefusingLogins,
}

struct Run {
    net: Net,
    pending: BTreeSet<u64>,
    /// Whether the servers have stopped answering. Only a restart ends that, since replies would then be out of order.
    is_silent: bool,
    /// How often each write has run, by its argument.
    writes: BTreeMap<String, u32>,
}

impl Run {
    fn act(&mut self, action: u8, choice: usize, step: usize) {
        let (net, mark) = (&mut self.net, format!("w{step}"));
        let (client, now) = (&mut net.client, net.now);
        let link = net.links.keys().nth(choice % net.links.len().max(1)).copied();
        let submitted = match action {
            0 => client.submit(&["GET", "bar"], now),
            1 => client.submit(&["SET", "foo", &mark], now),
            2 => client.submit_script(&["EVAL", "source", "1", "bar", &mark], now),
            3 => client.submit_to(["a:1", "m:1"][choice % 2], &["SET", "bar", &mark], now),
            4 => client.submit_nodes([Nodes::All, Nodes::Primaries][choice % 2], now),
            5 => client.submit(&["BLPOP", "bar", "1"], now),
            6 => Ok(client.subscribe(Channels::Named, b"c", now)),
            14 => client.submit(&["DEL", ["foo", "bar"][choice % 2]], now),
            15 => {
                let pipeline = [vec!["SET", "foo", &mark], vec!["WAIT", "1", "5"], vec!["GET", "foo"]];
                return self.pending.extend(client.submit_all(&pipeline, now).unwrap());
            }
            16 => Ok(client.subscribe(Channels::Named, b"__keyspace@0__:c", now)),
            17 => client.submit(&["HSCAN", "bar", "0"], now),
            13 => net
                .submit_by_reference(&format!("SET foo {mark}"), &[2])
                .map(Option::unwrap),
            _ => {
                match (action, link) {
                    (7, _) => {
                        if let Some(request) = self.pending.pop_last() {
                            client.cancel(request, now).unwrap();
                            net.arguments.remove(&(request, 2));
                        }
                    }
                    (8, Some(link)) => {
                        net.links.remove(&link);
                        _ = client.closed(link, now);
                    }
                    (9, Some(link)) => _ = client.received(link, NOTICES[choice % 4].as_bytes(), now),
                    (10, _) => client.credentials_failed("sealed", now),
                    (11, _) => self.is_silent = true,
                    (18, Some(link)) => net.half_open.push(link),
                    (19, _) => net.half_open.extend(net.links.keys()),
                    _ => self.restart_servers(),
                }
                return;
            }
        };
        self.pending.insert(submitted.unwrap());
    }

    fn restart_servers(&mut self) {
        self.is_silent = false;
        for link in std::mem::take(&mut self.net.links).into_keys() {
            _ = self.net.client.closed(link, self.net.now);
        }
    }

    fn wait(&mut self, milliseconds: u64, servers: Servers) {
        let mut answer = |address: &str, command: &str| {
            let name = command.split(' ').next().unwrap();
            match (servers, name) {
                (Servers::Down, "") => None,
                (_, "") => Some(String::new()),
                _ if self.is_silent => None,
                _ if address.starts_with('s') => sentinel(address, command, "m:1"),
                (Servers::RefusingLogins, "HELLO" | "AUTH") => Some("-WRONGPASS no\r\n".into()),
                (Servers::Loading, "GET" | "SET" | "EVAL" | "EVALSHA") => Some(LOADING.into()),
                (Servers::WithoutScripts, "EVALSHA") => Some("-NOSCRIPT No matching script.\r\n".into()),
                (_, "SET" | "EVAL" | "EVALSHA") => {
                    *self.writes.entry(command.rsplit(' ').next()?.into()).or_default() += 1;
                    Some(OK.into())
                }
                (_, "SUBSCRIBE") => Some(format!(">3\r\n+subscribe\r\n+{}\r\n:1\r\n", &command[10..])),
                (_, "WAIT") => Some(":1\r\n".into()),
                (_, "ROLE") => sentinel(address, command, address),
                _ => cluster(address, command),
            }
        };
        for (request, _) in self.net.wait(milliseconds, &mut answer) {
            assert!(
                self.pending.remove(&request),
                "request {request} ended twice, or after its cancellation"
            );
        }
        assert_eq!(self.net.client.stats().in_flight, self.pending.len() as u64);
    }

    fn answer_provider(&mut self, choice: usize) {
        if std::mem::take(&mut self.net.credential_requests) > 0 {
            let (password, lifetime_ms) = (
                format!("secret{}", choice % 3),
                choice.is_multiple_of(2).then_some(3_000),
            );
            let net = &mut self.net;
            net.client.credentials_provided(None, &password, lifetime_ms, net.now);
        }
    }
}

fn servers() -> impl Strategy<Value = Servers> {
    use Servers::*;
    prop::sample::select(&[Healthy, Healthy, Healthy, Down, Loading, WithoutScripts, RefusingLogins][..])
}

proptest! {
    #[test]
    fn every_request_ends_once_and_every_connection_is_accounted_for(
        url in prop::sample::select(&URLS[..]),
        has_provider: bool,
        steps in prop::collection::vec((0..20_u8, 0..12_usize, 0..900_u64, servers()), 0..60),
    ) {
        let config = Config::from_url(&format!("{url}&timeout_ms=3000")).unwrap();
        let mut net = Net::new(url);
        net.client = Client::with_seed(if has_provider { config.with_credential_provider().unwrap() } else { config }, 1);
        net.client.set_event_level(Some(Level::Debug));
        net.shows_handshakes = true;
        let mut run = Run { net, pending: BTreeSet::new(), is_silent: false, writes: BTreeMap::new() };
        for (step, (action, choice, milliseconds, servers)) in steps.into_iter().enumerate() {
            run.act(action, choice, step);
            run.wait(milliseconds, servers);
            run.answer_provider(choice);
        }
        run.wait(4_000, Servers::Healthy);
        prop_assert_eq!(&run.pending, &BTreeSet::new());
        prop_assert!(run.writes.values().all(|count| *count == 1), "{:?}", run.writes);
        prop_assert!(!run.writes.contains_key(""), "a placeholder was sent");

        run.wait(60_000, Servers::Healthy);
        let (mut lost, is_silent) = (run.net.unanswered.clone(), run.is_silent);
        run.wait(60_000, Servers::Healthy);
        lost.retain(|link| run.net.links.contains_key(link));
        prop_assert!(lost.is_empty() || is_silent, "the half-open links {lost:?} stay open");

        run.restart_servers();
        run.wait(0, Servers::Down);
        let count = |kind: EventKind| run.net.events.iter().filter(|event| event.kind == kind).count();
        prop_assert_eq!(count(EventKind::Connect), count(EventKind::Disconnect));
        let shown = format!("{:?}", run.net.events);
        prop_assert!(!shown.contains("secret"));
    }
}
