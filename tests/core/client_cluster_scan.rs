//! A cluster's `SCAN` returns every key while slots move.

use std::collections::BTreeSet;

use proptest::prelude::*;
use quorate::client::{Client, Config};
use quorate::cluster::{Address, Router, RouterConfig, RouterOutput, SLOTS, SlotMap, key_slot};
use quorate::resp::{Decoder, Value};

use crate::client_servers::Net;

const HOSTS: [&str; 4] = ["a", "b", "c", "d"];
const KEYS: usize = 48;
const PAGE: usize = 8;

fn key(number: usize) -> String {
    format!("{{{}}}{number}", number % 12)
}

fn slot_of(number: usize) -> usize {
    key_slot(key(number).as_bytes()).into()
}

/// Three primaries with slots, and one without.
struct Cluster {
    owners: Vec<usize>,
    epochs: [u64; 4],
    /// The node of each key. A key's number is its bucket on every node.
    homes: Vec<usize>,
    /// The open slot and its target.
    open: Option<(usize, usize)>,
    forbids_cluster_nodes: bool,
    restarts: usize,
}

impl Cluster {
    fn new() -> Self {
        let owners: Vec<usize> = (0..usize::from(SLOTS)).map(|slot| slot / 5462).collect();
        Self {
            homes: (0..KEYS).map(|number| owners[slot_of(number)]).collect(),
            owners,
            epochs: [1, 2, 3, 0],
            open: None,
            forbids_cluster_nodes: false,
            restarts: 0,
        }
    }

    /// Takes the next step of the open migration, or opens one for the slot of that key.
    fn migrate(&mut self, number: usize, to: usize) {
        let Some((slot, to)) = self.open else {
            self.open = Some((slot_of(number), to)).filter(|(slot, to)| self.owners[*slot] != *to);
            return;
        };
        match (0..KEYS).rfind(|number| slot_of(*number) == slot && self.homes[*number] != to) {
            Some(number) => self.homes[number] = to,
            None => {
                (self.owners[slot], self.open) = (to, None);
                let greatest = *self.epochs.iter().max().unwrap();
                self.epochs[to] = greatest + u64::from(self.epochs[to] != greatest);
            }
        }
    }

    fn move_slot(&mut self, number: usize, to: usize) {
        self.migrate(number, to);
        while self.open.is_some() {
            self.migrate(number, to);
        }
    }

    fn ranges(&self) -> Vec<(usize, usize, usize)> {
        let mut end = 0;
        let ranges = self.owners.chunk_by(|one, next| one == next).map(|range| {
            end += range.len();
            (end - range.len(), end - 1, range[0])
        });
        ranges.collect()
    }

    fn nodes(&self, asked: usize) -> String {
        let (mut text, ranges) = (String::new(), self.ranges());
        for (node, host) in HOSTS.iter().enumerate() {
            let flags = if node == asked { "myself,master" } else { "master" };
            let (id, epoch) = (host.repeat(40), self.epochs[node]);
            text += &format!("{id} {host}:1@2 {flags} - 0 0 {epoch} connected");
            for (first, last, _) in ranges.iter().filter(|range| range.2 == node) {
                text += &format!(" {first}-{last}");
            }
            match self.open.filter(|_| node == asked) {
                Some((slot, to)) if self.owners[slot] == node => {
                    text += &format!(" [{slot}->-{}]", HOSTS[to].repeat(40));
                }
                Some((slot, to)) if to == node => {
                    text += &format!(" [{slot}-<-{}]", HOSTS[self.owners[slot]].repeat(40));
                }
                _ => {}
            }
            text.push('\n');
        }
        text
    }

    fn answer(&self, address: &str, command: &str) -> String {
        let node = HOSTS.iter().position(|host| address.starts_with(host)).unwrap();
        let bulk = |text: String| format!("${}\r\n{text}\r\n", text.len());
        let array = |items: Vec<String>| format!("*{}\r\n{}", items.len(), items.concat());
        match command.split(' ').collect::<Vec<_>>()[..] {
            ["CLUSTER", "SLOTS"] => {
                let range = |(first, last, owner): (usize, usize, usize)| {
                    let host = HOSTS[owner];
                    format!(
                        "*3\r\n:{first}\r\n:{last}\r\n*3\r\n+{host}\r\n:1\r\n+{}\r\n",
                        host.repeat(40)
                    )
                };
                array(self.ranges().into_iter().map(range).collect())
            }
            ["CLUSTER", "NODES"] if self.forbids_cluster_nodes => "-NOPERM no\r\n".into(),
            ["CLUSTER", "NODES"] => bulk(self.nodes(node)),
            ["INFO", "server"] => bulk(format!("run_id:{node}-{}\r\n", self.restarts)),
            ["SCAN", cursor] => {
                let first: usize = cursor.parse().unwrap();
                let page = (first..first + PAGE).filter(|number| self.homes[*number] == node);
                let next = bulk(((first + PAGE) % KEYS).to_string());
                array(vec![next, array(page.map(key).map(bulk).collect())])
            }
            _ => "+OK\r\n".into(),
        }
    }
}

fn client() -> Net {
    let mut net = Net::new("redis-cluster://a:1");
    net.client = Client::with_seed(Config::from_url("redis-cluster://a:1").unwrap(), 0);
    net
}

#[derive(Default)]
struct Scan {
    cursor: Option<String>,
    keys: Vec<String>,
    pages: usize,
}

impl Scan {
    /// Fetches a page, which takes 100 ms, or up to a second more if the scan backs off. Returns whether there are more.
    fn next(&mut self, net: &mut Net, cluster: &Cluster) -> Result<bool, String> {
        if self.cursor.as_deref() == Some("0") {
            return Ok(false);
        }
        net.submit(&format!("SCAN {}", self.cursor.as_deref().unwrap_or("0")));
        let mut answer = |address: &str, command: &str| Some(cluster.answer(address, command));
        let ended = (0..=25).find_map(|_| net.wait(100, &mut answer).pop());
        let reply = ended.expect("a reply").1.unwrap();
        if reply.contains("ERR ") {
            return Err(reply);
        }
        let mut strings = reply.split('"').skip(1).step_by(2).map(String::from);
        self.cursor = strings.next();
        self.keys.extend(strings);
        self.pages += 1;
        assert!(self.pages < 2_000, "the scan does not end");
        Ok(true)
    }

    fn finish(&mut self, net: &mut Net, cluster: &Cluster) {
        while self.next(net, cluster).unwrap() {}
        let found: BTreeSet<String> = self.keys.iter().cloned().collect();
        assert_eq!(found, (0..KEYS).map(key).collect());
    }
}

/// Returns a key on that node.
fn key_on(cluster: &Cluster, node: usize) -> usize {
    cluster.homes.iter().rposition(|home| *home == node).unwrap()
}

#[test]
fn a_quiet_cluster_is_scanned_once() {
    let mut scan = Scan::default();
    scan.finish(&mut client(), &Cluster::new());
    assert_eq!((scan.pages, scan.keys.len()), (3 * KEYS / PAGE, KEYS));
}

#[test]
fn a_scan_that_cannot_see_the_slots_move_fails() {
    let (mut net, mut scan) = (client(), Scan::default());
    let cluster = Cluster {
        forbids_cluster_nodes: true,
        ..Cluster::new()
    };
    let error = std::iter::repeat_with(|| scan.next(&mut net, &cluster)).find(|page| *page != Ok(true));
    assert!(
        error
            .unwrap()
            .unwrap_err()
            .to_string()
            .contains("needs CLUSTER NODES: NOPERM")
    );
}

#[test]
fn a_node_that_restarts_during_its_pass_is_scanned_again() {
    let (mut net, mut cluster, mut scan) = (client(), Cluster::new(), Scan::default());
    scan.next(&mut net, &cluster).unwrap();
    cluster.restarts += 1;
    scan.finish(&mut net, &cluster);
    assert_eq!(scan.pages, 4 * KEYS / PAGE);
}

/// Asks a router for one page, and returns its strings.
fn page_of(router: &mut Router, cursor: &str, cluster: &Cluster, now: &mut u64) -> Vec<String> {
    router.submit(&["SCAN", cursor], *now).unwrap();
    let decoded = |bytes: &[u8]| {
        let mut decoder = Decoder::default();
        decoder.feed(bytes);
        Vec::from_iter(decoder.poll_all().unwrap().map(|view| view.to_value()))
    };
    let strings = |value: &Value| Vec::from_iter(value.to_string().split('"').skip(1).step_by(2).map(String::from));
    loop {
        let Some(output) = router.poll() else {
            *now = router.next_tick_ms().expect("a timer");
            router.tick(*now);
            continue;
        };
        match output {
            RouterOutput::Refresh { nodes } => {
                router.topology(
                    SlotMap::from_nodes(cluster.nodes(0).as_bytes(), &nodes[0]).unwrap(),
                    *now,
                );
            }
            RouterOutput::Send { id, node, bytes, .. } => {
                for command in decoded(&bytes) {
                    let reply = cluster.answer(&node.host, &strings(&command).join(" "));
                    router.reply(id, decoded(reply.as_bytes()).remove(0), *now).unwrap();
                }
            }
            RouterOutput::Done { reply: Ok(reply), .. } if reply.is_error() => return vec![reply.to_string()],
            RouterOutput::Done { reply, .. } => return strings(&reply.unwrap()),
            _ => {}
        }
    }
}

#[test]
fn a_router_alone_misses_no_key_of_a_slot_that_moves_to_a_scanned_node() {
    let config = RouterConfig {
        seeds: vec![Address::new("a", 1)],
        ..RouterConfig::default()
    };
    let (mut router, mut cluster) = (Router::new(config).unwrap(), Cluster::new());
    let (mut cursor, mut keys, mut now) = (String::from("0"), BTreeSet::new(), 0);
    for pages in 1.. {
        let mut page = page_of(&mut router, &cursor, &cluster, &mut now);
        cursor = page.remove(0);
        keys.extend(page);
        if pages == KEYS / PAGE {
            cluster.move_slot(key_on(&cluster, 2), 0);
        } else if cursor == "0" {
            break;
        }
        #[cfg(feature = "serde")]
        {
            use quorate::saved::Saved;
            router = Router::from_state(&router.state()).unwrap();
        }
    }
    assert_eq!(keys, (0..KEYS).map(key).collect());
    assert!(page_of(&mut router, "17", &cluster, &mut now)[0].contains("could miss keys"));
}

#[test]
fn a_slot_may_move_between_any_nodes_at_any_page() {
    for (from, to) in (0..3).flat_map(|from| (0..4).map(move |to| (from, to))) {
        for pages in 1..3 * KEYS / PAGE {
            let (mut net, mut cluster, mut scan) = (client(), Cluster::new(), Scan::default());
            for _ in 0..pages {
                scan.next(&mut net, &cluster).unwrap();
            }
            cluster.move_slot(key_on(&cluster, from), to);
            scan.finish(&mut net, &cluster);
        }
    }
}

#[test]
fn a_slot_may_leave_a_node_and_return_while_that_is_scanned() {
    let (mut net, mut cluster, mut scan) = (client(), Cluster::new(), Scan::default());
    let number = key_on(&cluster, 0);
    scan.next(&mut net, &cluster).unwrap();
    cluster.move_slot(number, 2);
    (0..3).for_each(|_| assert_eq!(scan.next(&mut net, &cluster), Ok(true)));
    cluster.move_slot(number, 0);
    scan.finish(&mut net, &cluster);
}

#[test]
fn a_slot_that_stays_open_is_scanned_on_its_source_and_then_on_its_target() {
    for (from, to, pages) in [(0, 2, 1), (2, 0, KEYS / PAGE)] {
        let (mut net, mut cluster, mut scan) = (client(), Cluster::new(), Scan::default());
        (0..pages).for_each(|_| assert_eq!(scan.next(&mut net, &cluster), Ok(true)));
        (0..3).for_each(|_| cluster.migrate(key_on(&cluster, from), to));
        scan.finish(&mut net, &cluster);
    }
}

#[test]
fn a_slot_that_stays_open_towards_a_node_without_slots_ends_the_scan_with_an_error() {
    let (mut net, mut cluster, mut scan) = (client(), Cluster::new(), Scan::default());
    (0..3).for_each(|_| cluster.migrate(key_on(&cluster, 1), 3));
    let error = std::iter::repeat_with(|| scan.next(&mut net, &cluster)).find(|page| *page != Ok(true));
    let (error, slot) = (error.unwrap().unwrap_err(), cluster.open.unwrap().0);

    assert!(error.to_string().contains(&format!("slot {slot}")), "{error}");
    let passes = net.asked.iter().filter(|asked| asked.ends_with("SCAN 0")).count();
    assert!(passes < 100, "{passes} passes in a minute: the scan does not back off");
}

#[test]
fn a_page_is_repeated_if_the_connection_is_lost_before_the_view_that_ends_its_pass() {
    let (mut net, cluster, mut scan) = (client(), Cluster::new(), Scan::default());
    (1..KEYS / PAGE).for_each(|_| assert_eq!(scan.next(&mut net, &cluster), Ok(true)));
    let request = net.submit(&format!("SCAN {}", scan.cursor.unwrap()));
    let ended =
        net.settle(&mut |address, command| (command != "CLUSTER NODES").then(|| cluster.answer(address, command)));
    assert_eq!(ended, []);
    for link in std::mem::take(&mut net.links).into_keys() {
        net.client.closed(link, net.now).unwrap();
    }
    let ended = net.wait(3_000, &mut |address, command| Some(cluster.answer(address, command)));
    let [(done, Ok(page))] = &ended[..] else {
        panic!("{ended:?}")
    };
    assert!(*done == request && page.contains(&key(key_on(&cluster, 0))), "{page}");
}

proptest! {
    #![proptest_config(ProptestConfig {
        cases: 32,
        max_shrink_iters: 0,
        rng_seed: proptest::test_runner::RngSeed::Fixed(1),
        failure_persistence: None,
        ..ProptestConfig::default()
    })]

    #[test]
    fn concurrent_scans_miss_no_key_while_slots_move(
        steps in proptest::collection::vec((0..8usize, 0..KEYS, 0..4usize), 200),
    ) {
        let (mut net, mut cluster) = (client(), Cluster::new());
        let mut scans = [Scan::default(), Scan::default(), Scan::default()];
        for (actor, number, to) in steps {
            match scans.get_mut(actor) {
                Some(scan) => _ = scan.next(&mut net, &cluster).unwrap(),
                None => cluster.migrate(number, to),
            }
        }
        cluster.move_slot(0, 0);
        scans.iter_mut().for_each(|scan| scan.finish(&mut net, &cluster));
    }
}
