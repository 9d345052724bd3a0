//! What `redis-cli --cluster` would do, without it. Ranges of slots were observed with a live 7.0.15 and its arithmetic in C.

use quorate::cluster::planning::{Balance, create, rebalance, reshard};
use quorate::cluster::{Address, SlotMap};

fn hosts(count: usize) -> Vec<Address> {
    (1..=count)
        .map(|host| Address::new(format!("10.0.0.{host}"), 6379))
        .collect()
}

// ---- create

#[test]
fn create_distributes_slots_like_redis_cli() {
    let ends = |count: usize| -> Vec<u16> {
        create(&hosts(count), 0, 0)
            .expect("a plan")
            .primaries
            .iter()
            .map(|(_, slots)| *slots.end())
            .collect()
    };
    assert_eq!(ends(3), [5460, 10922, 16383]);
    assert_eq!(ends(5), [3276, 6553, 9829, 13106, 16383]);
    assert_eq!(ends(6), [2730, 5460, 8191, 10922, 13652, 16383]);
    assert_eq!(ends(7)[..4], [2340, 4680, 7021, 9361]);
    for count in [3, 10, 77, 78, 500, 1000] {
        let creation = create(&hosts(count), 0, 0).expect("a plan");
        let mut next = 0;
        for (_, slots) in &creation.primaries {
            assert_eq!(*slots.start(), next, "{count} primaries leave no gap");
            next = slots.end() + 1;
        }
        assert_eq!(next, 16384);
    }
    // Single precision first differs from exact rounding at 78 primaries.
    let exact = |count: usize| -> Vec<u16> {
        (1..=count)
            .map(|nth| ((nth as f64 * 16384.0 / count as f64 - 1.0) + 0.5).floor() as u16)
            .collect()
    };
    assert_eq!(
        (3..78).find(|count| ends(*count)[..count - 1] != exact(*count)[..count - 1]),
        None
    );
    assert_ne!(ends(78)[..77], exact(78)[..77]);
}

#[test]
fn create_alternates_hosts_and_separates_replicas_from_their_primaries() {
    // Two hosts of three nodes each: primaries are a, b, a and replicas must cross over.
    let nodes: Vec<Address> = [("a", 1), ("a", 2), ("a", 3), ("b", 1), ("b", 2), ("b", 3)]
        .map(|(host, port)| Address::new(host, port))
        .into();
    let creation = create(&nodes, 1, 7).expect("a plan");
    assert_eq!(
        creation.primaries.iter().map(|(place, _)| *place).collect::<Vec<_>>(),
        [0, 3, 1]
    );
    assert_eq!(creation.affinity, 0);
    for (replica, primary) in &creation.replicas {
        assert_ne!(nodes[*replica].host, nodes[*primary].host);
    }
    // All on one host: nothing can be done, and it says how bad it is.
    let one: Vec<Address> = (1..=6).map(|port| Address::new("a", port)).collect();
    assert_eq!(create(&one, 1, 7).expect("a plan").affinity, 30_000);
}

#[test]
fn nodes_that_are_left_over_become_replicas_too() {
    let creation = create(&hosts(8), 1, 0).expect("a plan");
    assert_eq!((creation.primaries.len(), creation.replicas.len()), (4, 4));
    let creation = create(&hosts(7), 1, 0).expect("a plan");
    assert_eq!((creation.primaries.len(), creation.replicas.len()), (3, 4));
}

#[test]
fn create_rejects_too_few_primaries_and_duplicate_nodes() {
    assert_eq!(
        create(&hosts(5), 1, 0).expect_err("two primaries").code(),
        "too_few_primaries"
    );
    let mut twice = hosts(3);
    twice.push(twice[0].clone());
    assert_eq!(create(&twice, 0, 0).expect_err("one node twice").code(), "node_twice");
}

// ---- moving slots

fn map(slots: &[(&str, &str)]) -> SlotMap {
    let lines: Vec<String> = slots
        .iter()
        .map(|(name, slots)| format!("{name} {name}:1@2 master - 0 0 1 connected {slots}"))
        .collect();
    SlotMap::from_nodes(lines.join("\n").as_bytes(), &Address::new("a", 1)).expect("a map")
}

#[test]
fn reshard_takes_the_lowest_slots_of_each_source_in_proportion() {
    let map = map(&[("a", "0-5460"), ("b", "5461-10922"), ("c", "10923-16383"), ("d", "")]);
    // b has one slot more than the others, so it is the one that rounds up.
    let moves = reshard(&map, 10, "d", &[]).expect("a plan");
    let moved: Vec<(u16, &str)> = moves.iter().map(|slot| (slot.slot, slot.from.as_str())).collect();
    assert_eq!(
        moved,
        [
            (5461, "b"),
            (5462, "b"),
            (5463, "b"),
            (5464, "b"),
            (0, "a"),
            (1, "a"),
            (2, "a"),
            (10923, "c"),
            (10924, "c"),
            (10925, "c"),
        ]
    );
    let few = reshard(&map, 11, "d", &["a", "c"]).expect("a plan");
    assert_eq!(few.len(), 11, "6 and 5");
    let lost = reshard(&map, 100, "d", &["a", "b", "c"]).expect("a plan");
    assert_eq!(lost.len(), 34 + 33 + 33);
    assert_eq!(
        reshard(&map, 5, "d", &["d"]).expect_err("to itself").code(),
        "to_itself"
    );
    assert_eq!(
        reshard(&map, 5, "x", &[]).expect_err("nobody").code(),
        "no_such_primary"
    );
    assert_eq!(
        reshard(&map, 5, "a", &["d"]).expect_err("it has none").code(),
        "no_slots"
    );
}

#[test]
fn reshard_breaks_ties_by_source_order_or_else_by_the_queried_node() {
    let text = "a a:1@2 master - 0 0 1 connected 0-4\n\
                b b:1@2 myself,master - 0 0 2 connected 5-9\n\
                c c:1@2 master - 0 0 3 connected 10-16383\n";
    let map = SlotMap::from_nodes(text.as_bytes(), &Address::new("b", 1)).expect("a map");
    let given = |from: &[&str]| -> Vec<(u16, String)> {
        let moves = reshard(&map, 1, "c", from).expect("a plan");
        moves.into_iter().map(|one| (one.slot, one.from)).collect()
    };
    assert_eq!(given(&["a", "b"]), [(0, "a".to_owned())]);
    assert_eq!(given(&["b", "a"]), [(5, "b".to_owned())]);
    assert_eq!(given(&[]), [(5, "b".to_owned())]);
}

fn after(map: &SlotMap, moves: &[quorate::cluster::planning::SlotMove]) -> Vec<u16> {
    let mut map = map.clone();
    for slot in moves {
        assert_eq!(
            map.node_for_slot(slot.slot).map(|node| node.id.clone()),
            Some(slot.from.clone())
        );
        map.apply_moved(slot.slot, &Address::new(slot.to.clone(), 1));
    }
    (0..map.shards().len() as u16)
        .map(|shard| map.slot_counts().get(&shard).copied().unwrap_or(0))
        .collect()
}

#[test]
fn rebalance_follows_weights_and_moves_nothing_within_the_threshold() {
    let even = map(&[("a", "0-5460"), ("b", "5461-10922"), ("c", "10923-16383")]);
    assert_eq!(rebalance(&even, &Balance::default()), Ok(Vec::new()));

    let uneven = map(&[("a", "0-9999"), ("b", "10000-12000"), ("c", "12001-16383")]);
    let moves = rebalance(&uneven, &Balance::default()).expect("a plan");
    let counts = after(&uneven, &moves);
    assert!(counts.iter().all(|count| (5461..=5462).contains(count)), "{counts:?}");

    let grown = map(&[("a", "0-8191"), ("b", "8192-16383"), ("c", "")]);
    assert_eq!(
        rebalance(&grown, &Balance::default()),
        Ok(Vec::new()),
        "a node without slots takes no part"
    );
    let used = Balance {
        use_empty: true,
        ..Balance::default()
    };
    let counts = after(&grown, &rebalance(&grown, &used).expect("a plan"));
    assert!(counts.iter().all(|count| (5461..=5462).contains(count)), "{counts:?}");

    let weighted = Balance {
        weights: vec![("a".into(), 3.0), ("b".into(), 0.0)],
        ..Balance::default()
    };
    let counts = after(&even, &rebalance(&even, &weighted).expect("a plan"));
    assert_eq!(counts, [12288, 0, 4096]);
    let wrong = |weights: Vec<(String, f32)>| {
        rebalance(
            &even,
            &Balance {
                weights,
                ..Balance::default()
            },
        )
        .expect_err("wrong")
        .code()
    };
    let never = Balance {
        threshold: 0.0,
        ..Balance::default()
    };
    assert_eq!(
        rebalance(&uneven, &never),
        Ok(Vec::new()),
        "the server's tool takes 0 for never"
    );
    assert_eq!(wrong(vec![("x".into(), 1.0)]), "no_such_primary");
    assert_eq!(wrong(vec![("a".into(), -1.0)]), "invalid_weight");
    assert_eq!(wrong(vec![("a".into(), f32::NAN)]), "invalid_weight");
    assert_eq!(
        wrong(vec![("a".into(), 0.0), ("b".into(), 0.0), ("c".into(), 0.0)]),
        "invalid_weight"
    );
}
