//! The slot arithmetic beside that of `redis-cli --cluster`.

use std::collections::BTreeMap;
use std::io::Write;
use std::process::{Command, Stdio};

use crate::cluster_net::{Cluster, until, view};
use quorate::cluster::planning::{Balance, create, rebalance, reshard};
use quorate::cluster::{Address, SlotMap};
use quorate_live::{Server, port};

/// What `redis-cli --cluster` prints, and whether it is content. Its question is answered with no.
fn tool(words: &[String]) -> (bool, String) {
    let mut child = Command::new("redis-cli")
        .arg("--cluster")
        .args(words)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("redis-cli starts");
    // A tool that has no question may be over already.
    let _ = child.stdin.take().expect("a pipe").write_all(b"no\n");
    let output = child.wait_with_output().expect("it ends");
    let printed = String::from_utf8(output.stdout).expect("a text");
    (output.status.success(), without_colours(&printed))
}

/// Text without what a terminal takes for colours: from an escape to the `m`.
fn without_colours(text: &str) -> String {
    let mut parts = text.split('\u{1b}');
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| {
        text + part.split_once('m').map_or(part, |(_, rest)| rest)
    })
}

fn words(words: &[&str]) -> Vec<String> {
    words.iter().map(|word| (*word).to_owned()).collect()
}

// ---- create

#[test]
fn create_plans_match_redis_cli() {
    if port("create_plans_match_redis_cli").is_none() {
        return;
    }
    // Nine nodes on six hosts of the loopback network.
    let hosts = [2, 3, 4, 5, 6, 7, 2, 3, 2].map(|host| format!("127.0.0.{host}"));
    let servers: Vec<Server> = hosts
        .iter()
        .map(|host| {
            let settings = [
                "--cluster-enabled",
                "yes",
                "--loglevel",
                "warning",
                "--bind",
                host,
                "127.0.0.1",
            ];
            Server::start(&settings)
        })
        .collect();
    let node = |place: usize| Address::new(hosts[place].clone(), servers[place].port);
    let cases: [(&[usize], usize); 9] = [
        (&[0, 1, 2], 0),
        (&[0, 1, 2, 3, 4, 5], 1),
        (&[5, 4, 3, 2, 1, 0], 0),
        (&[0, 6, 1, 7, 2, 3], 1),
        (&[0, 6, 8, 1, 2, 3], 0),
        (&[0, 1, 2, 3, 4, 5, 6], 1),
        (&[8, 6, 0, 7, 1, 2, 3, 4, 5], 1),
        (&[0, 1, 2, 3, 4, 5, 6, 7, 8], 2),
        (&[0, 6, 8, 1, 7, 2], 1),
    ];
    let mut compared = 0;
    for (places, replicas) in cases {
        let nodes: Vec<Address> = places.iter().map(|place| node(*place)).collect();
        let creation = create(&nodes, replicas, 0).expect("a plan");
        let mut command = vec!["create".to_owned()];
        command.extend(nodes.iter().map(|node| format!("{}:{}", node.host, node.port)));
        command.extend(["--cluster-replicas".to_owned(), replicas.to_string()]);
        let (_, printed) = tool(&command);
        let (slots, replicas) = read_creation(&printed);
        let named = |place: usize| format!("{}:{}", nodes[place].host, nodes[place].port);
        let ours: BTreeMap<String, (u16, u16)> = creation
            .primaries
            .iter()
            .map(|(place, slots)| (named(*place), (*slots.start(), *slots.end())))
            .collect();
        assert_eq!(ours, slots, "{printed}");
        // Where replicas are exchanged at random, there are as many good answers as there are seeds.
        let another = (1..5).any(|seed| create(&nodes, creation_replicas(&command), seed).expect("a plan") != creation);
        if !another {
            let ours: BTreeMap<String, String> = creation
                .replicas
                .iter()
                .map(|(replica, primary)| (named(*replica), named(*primary)))
                .collect();
            assert_eq!(ours, replicas, "{printed}");
            compared += usize::from(!ours.is_empty());
        }
    }
    assert!(compared >= 3, "{compared} assignments of replicas were compared");
}

fn creation_replicas(command: &[String]) -> usize {
    command.last().and_then(|last| last.parse().ok()).expect("a number")
}

/// Who gets which slots, and who follows whom, in the final list of what `create` proposes.
fn read_creation(printed: &str) -> (BTreeMap<String, (u16, u16)>, BTreeMap<String, String>) {
    let (mut slots, mut follows) = (BTreeMap::new(), BTreeMap::new());
    let mut names = BTreeMap::new();
    let mut current = String::new();
    for line in printed.lines() {
        let fields: Vec<&str> = line.split_whitespace().collect();
        match fields[..] {
            ["M:" | "S:", id, address, ..] => {
                current = address.to_owned();
                names.insert(id.to_owned(), current.clone());
            }
            [range, ..] if range.starts_with("slots:[") => {
                let range = range.trim_start_matches("slots:[").trim_end_matches(']');
                let (first, last) = range.split_once('-').expect("a range");
                slots.insert(
                    current.clone(),
                    (first.parse().expect("a slot"), last.parse().expect("a slot")),
                );
            }
            ["replicates", id] => {
                follows.insert(current.clone(), id.to_owned());
            }
            _ => {}
        }
    }
    let follows = follows.into_iter().map(|(replica, id)| (replica, names[&id].clone()));
    (slots, follows.collect())
}

// ---- moving slots

/// Six primaries of which the last has no slots; of the others some have equally many.
fn uneven() -> Cluster {
    let cluster = Cluster::start(6, 5_000);
    let ranges = [
        (0, 2_999),
        (3_000, 5_999),
        (6_000, 10_999),
        (11_000, 15_999),
        (16_000, 16_383),
    ];
    for (place, (first, last)) in ranges.into_iter().enumerate() {
        cluster.tell(
            place,
            &["CLUSTER", "ADDSLOTSRANGE", &first.to_string(), &last.to_string()],
        );
    }
    for place in 0..6 {
        cluster.tell(place, &["CLUSTER", "SET-CONFIG-EPOCH", &(place + 1).to_string()]);
    }
    for place in 1..6 {
        cluster.tell(
            place,
            &["CLUSTER", "MEET", "127.0.0.1", &cluster.addresses[0].port.to_string()],
        );
    }
    let knows_all = |node: &Address| cluster.ids.iter().all(|id| view(node).find_id(id).is_some());
    until("nodes that know each other", || {
        cluster.addresses.iter().all(knows_all).then_some(())
    });
    cluster.settled();
    cluster
}

/// Weights of nodes, by place.
type Weights = &'static [(usize, f32)];

/// The map as the tool sees it that was given this node.
fn seen_from(cluster: &Cluster, place: usize) -> SlotMap {
    view(&cluster.addresses[place])
}

#[test]
fn reshard_plans_match_redis_cli() {
    if port("reshard_plans_match_redis_cli").is_none() {
        return;
    }
    let cluster = uneven();
    let at = |place: usize| format!("127.0.0.1:{}", cluster.addresses[place].port);
    let ids: Vec<&str> = cluster.ids.iter().map(String::as_str).collect();
    let cases: [(u16, usize, &[usize]); 8] = [
        (10, 5, &[]),
        (1_000, 5, &[]),
        (4_097, 0, &[]),
        (7, 5, &[0, 1]),
        (7, 5, &[1, 0]),
        (333, 4, &[3, 2, 0]),
        (1, 5, &[4, 3]),
        (16_384, 5, &[]),
    ];
    for asked in 0..6 {
        let map = seen_from(&cluster, asked);
        for (slots, to, from) in cases {
            let sources: Vec<&str> = from.iter().map(|place| ids[*place]).collect();
            let moves = reshard(&map, slots, ids[to], &sources).expect("a plan");
            let named = if from.is_empty() {
                "all".to_owned()
            } else {
                sources.join(",")
            };
            let (_, printed) = tool(&words(&[
                "reshard",
                &at(asked),
                "--cluster-from",
                &named,
                "--cluster-to",
                ids[to],
                "--cluster-slots",
                &slots.to_string(),
            ]));
            let theirs: Vec<(u16, String)> = printed
                .lines()
                .filter_map(|line| line.trim().strip_prefix("Moving slot ")?.split_once(" from "))
                .map(|(slot, from)| (slot.parse().expect("a slot"), from.to_owned()))
                .collect();
            assert!(!theirs.is_empty(), "{printed}");
            let ours: Vec<(u16, String)> = moves.into_iter().map(|one| (one.slot, one.from)).collect();
            // The tool drops what rounding leaves over. Ours gives it at the end.
            let case = format!("{slots} slots to {to} from {from:?}, as {asked} sees it");
            assert_eq!(ours.get(..theirs.len()), Some(&theirs[..]), "{case}");
            assert_eq!(ours.len(), usize::from(slots), "{case}");
        }
    }
}

#[test]
fn rebalance_plans_match_redis_cli() {
    if port("rebalance_plans_match_redis_cli").is_none() {
        return;
    }
    let cluster = uneven();
    let address = |id: &str| {
        let node: &Address = &cluster.addresses[cluster.place(id)];
        format!("{}:{}", node.host, node.port)
    };
    let cases: [(Weights, bool, Option<f32>); 10] = [
        (&[], false, None),
        (&[], true, None),
        (&[(0, 2.0)], false, None),
        (&[(0, 0.0)], false, None),
        (&[(2, 0.0), (4, 3.5)], true, None),
        (&[(1, 0.3), (3, 1.7)], true, None),
        (&[], false, Some(1_000.0)),
        (&[], false, Some(0.0)),
        (&[], true, Some(50.0)),
        (&[(0, 3.0), (1, 3.0), (2, 5.0), (3, 5.0), (4, 0.384)], false, None),
    ];
    let mut moved = 0;
    for asked in 0..6 {
        let map = seen_from(&cluster, asked);
        for (weights, use_empty, threshold) in cases {
            let mut command = words(&["rebalance", &address(&cluster.ids[asked]), "--cluster-simulate"]);
            if !weights.is_empty() {
                command.push("--cluster-weight".into());
                command.extend(
                    weights
                        .iter()
                        .map(|(place, weight)| format!("{}={weight}", cluster.ids[*place])),
                );
            }
            if use_empty {
                command.push("--cluster-use-empty-masters".into());
            }
            if let Some(threshold) = threshold {
                command.extend(["--cluster-threshold".to_owned(), threshold.to_string()]);
            }
            let (_, printed) = tool(&command);
            let theirs: Vec<(usize, String, String)> = printed
                .lines()
                .filter_map(|line| {
                    let fields: Vec<&str> = line.split_whitespace().collect();
                    match fields[..] {
                        ["Moving", count, "slots", "from", from, "to", to, ..] => {
                            let to = to.trim_end_matches('#');
                            Some((count.parse().expect("a number"), from.to_owned(), to.to_owned()))
                        }
                        _ => None,
                    }
                })
                .collect();
            assert_eq!(
                theirs.is_empty(),
                printed.contains("No rebalancing needed"),
                "{printed}"
            );
            let balance = Balance {
                weights: weights
                    .iter()
                    .map(|(place, weight)| (cluster.ids[*place].clone(), *weight))
                    .collect(),
                use_empty,
                threshold: threshold.unwrap_or(2.0),
            };
            let mut ours: Vec<(usize, String, String)> = Vec::new();
            for one in rebalance(&map, &balance).expect("a plan") {
                let (from, to) = (address(&one.from), address(&one.to));
                match ours.last_mut() {
                    Some((count, last_from, last_to)) if (&*last_from, &*last_to) == (&from, &to) => *count += 1,
                    _ => ours.push((1, from, to)),
                }
            }
            assert_eq!(
                ours, theirs,
                "{weights:?} {use_empty} {threshold:?}, as {asked} sees it: {printed}"
            );
            moved += theirs.len();
        }
    }
    assert!(moved > 50, "{moved} moves");
}
