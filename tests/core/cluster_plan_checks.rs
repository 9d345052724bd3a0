//! Plans for clusters that are not healthy, and for input that is not tidy.

use quorate::cluster::planning::{Balance, PlanningError, create, rebalance, reshard};
use quorate::cluster::{Address, SlotMap};

/// Reads lines of `name flags link slots...`, as seen by the node `asked`.
fn view(asked: &str, lines: &[&str]) -> SlotMap {
    let line = |line: &&str| {
        let words: Vec<&str> = line.split(' ').collect();
        let (name, flags, link, slots) = (words[0], words[1], words[2], words[3..].join(" "));
        let (flags, primary) = flags.split_once('=').unwrap_or((flags, "-"));
        let myself = if name == asked { "myself," } else { "" };
        format!("{name} {name}:1@2 {myself}{flags} {primary} 0 0 1 {link} {slots}\n")
    };
    let text: String = lines.iter().map(line).collect();
    SlotMap::from_nodes(text.as_bytes(), &Address::new(asked, 1)).expect("a map")
}

fn map(lines: &[&str]) -> SlotMap {
    view("a", lines)
}

fn unreachable<T>(name: &str) -> Result<T, PlanningError> {
    Err(PlanningError::PrimaryUnreachable(name.into()))
}

const A: &str = "a master connected 0-8191";
const B: &str = "b master connected 8192-16383";
const DEAD: &str = "dead master,fail disconnected";

#[test]
fn reshard_moves_exactly_the_slots_that_were_asked_for() {
    let map = map(&[
        "a master connected 0-5460",
        "b master connected 5461-10922",
        "c master connected 10923-16383",
        "d master connected",
    ]);
    for from in [&[][..], &["a", "a"], &["c", "a", "c", "b"]] {
        for wanted in [1, 2, 10, 11, 101, 4_097, 5_461] {
            let moves = reshard(&map, wanted, "d", from).expect("a plan");
            let slots: std::collections::BTreeSet<u16> = moves.iter().map(|one| one.slot).collect();
            assert_eq!((moves.len(), slots.len()), (wanted.into(), wanted.into()), "{from:?}");
            assert!(
                moves
                    .iter()
                    .all(|one| map.node_for_slot(one.slot).is_some_and(|node| node.id == one.from))
            );
        }
    }
    assert_eq!(reshard(&map, 6_000, "d", &["a"]).map(|moves| moves.len()), Ok(5_461));
}

#[test]
fn slots_do_not_move_in_a_cluster_that_needs_a_repair() {
    for (a, error) in [
        ("a master connected 0-4000", PlanningError::SlotUnassigned(4001)),
        ("a master connected 0-8191 [5->-b]", PlanningError::SlotOpen(5)),
        (
            "a master,fail? connected 0-8191",
            PlanningError::PrimaryUnreachable("a".into()),
        ),
        (
            "a master,noaddr connected 0-8191",
            PlanningError::PrimaryUnreachable("a".into()),
        ),
    ] {
        let map = view("b", &[a, B, "c master connected"]);
        assert_eq!(reshard(&map, 1, "c", &["b"]), Err(error.clone()));
        assert_eq!(rebalance(&map, &Balance::default()), Err(error));
    }
    assert_eq!(reshard(&map(&[A, B, DEAD]), 1, "dead", &[]), unreachable("dead"));
}

#[test]
fn rebalance_gives_nothing_to_dead_primaries_or_to_weight_0() {
    let map = map(&[
        "old master connected",
        A,
        B,
        DEAD,
        "dying master disconnected",
        "new master connected",
    ]);
    let balance = |weights: &[(&str, f32)]| Balance {
        weights: weights.iter().map(|(name, weight)| ((*name).into(), *weight)).collect(),
        use_empty: true,
        ..Balance::default()
    };
    let moves = rebalance(
        &view("old", &["old master connected", A, B, "new master connected"]),
        &balance(&[("old", 0.0)]),
    );
    assert!(moves.expect("a plan").iter().all(|one| one.to == "new"));
    let moves = rebalance(&map, &balance(&[("old", 0.0), ("dead", 0.0)])).expect("a plan");
    assert_eq!(moves.len(), 5_462);
    assert!(moves.iter().all(|one| one.to == "new"));
    assert_eq!(rebalance(&map, &balance(&[("dead", 2.0)])), unreachable("dead"));
}

fn nodes(hosts: &[&str], port: u16) -> Vec<Address> {
    hosts.iter().map(|host| Address::new(*host, port)).collect()
}

#[test]
fn create_compares_hosts_in_any_spelling() {
    for hosts in [
        ["db", "DB", "c"],
        ["::1", "0:0:0:0:0:0:0:1", "c"],
        ["10.0.0.1", "::ffff:10.0.0.1", "c"],
    ] {
        assert_eq!(create(&nodes(&hosts, 1), 0, 0).expect_err("twice").code(), "node_twice");
    }
    let one_host = [nodes(&["db"], 1), nodes(&["DB"], 2), nodes(&["Db"], 3)].concat();
    let more = [nodes(&["dB"], 4), nodes(&["db"], 5), nodes(&["DB"], 6)].concat();
    assert_eq!(
        create(&[one_host, more].concat(), 1, 0).expect("a plan").affinity,
        30_000
    );
}
