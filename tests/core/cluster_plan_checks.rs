//! Plans for clusters that are not healthy, and for input that is not tidy.

use std::assert_matches;

use quorate::cluster::planning::{
    Balance, FixOptions, Meeting, NodeSlots, PlanningError, Servers, SlotMove, Step, create, fix, migrate,
    migration_over, move_slot, move_slots, rebalance, reshard, try_fix, with_databases, with_owner_checks,
};
use quorate::cluster::{Address, SlotMap, key_slot};
use quorate::resp::Value;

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

fn survey(names: &[&str], lines: &[&str]) -> Vec<NodeSlots> {
    let node = |name: &&str| NodeSlots::from_map(&view(name, lines)).expect("it is in the map");
    names.iter().map(node).collect()
}

fn words(steps: &[Step]) -> Vec<String> {
    let step = |step: &Step| match step {
        Step::Command { node, argv } => format!("{}: {}", node.host, String::from_utf8_lossy(&argv.join(&b' '))),
        Step::MigrateKeys { slot, from, to } => format!("keys of {slot}: {} -> {}", from.host, to.host),
        Step::AwaitAgreement { nodes } => format!("agree {}", nodes.len()),
        _ => "wait".into(),
    };
    steps.iter().map(|one| step(one).replace("CLUSTER ", "")).collect()
}

fn moves(moves: &[(u16, &str, &str)]) -> Vec<SlotMove> {
    let one = |&(slot, from, to): &(u16, &str, &str)| SlotMove {
        slot,
        from: from.into(),
        to: to.into(),
    };
    moves.iter().map(one).collect()
}

fn checked(nodes: &[NodeSlots], map: &SlotMap, force: bool) -> Result<Vec<String>, PlanningError> {
    let options = FixOptions {
        maps: std::slice::from_ref(map),
        databases: 1,
        force,
    };
    try_fix(nodes, &options).map(|steps| words(&steps))
}

fn unreachable<T>(name: &str) -> Result<T, PlanningError> {
    Err(PlanningError::PrimaryUnreachable(name.into()))
}

const A: &str = "a master connected 0-8191";
const B: &str = "b master connected 8192-16383";
const DEAD: &str = "dead master,fail disconnected";

// ---- fix

#[test]
fn fix_refuses_to_reassign_the_slots_of_a_primary_that_is_down() {
    // The second has just died, and is not flagged yet.
    for c in ["c master,fail disconnected 16383", "c master connected 16383"] {
        let lines = [A, DEAD, "b master connected 8192-16382", c];
        let nodes = survey(&["a", "b"], &lines);
        assert_eq!(checked(&nodes, &map(&lines), false), unreachable("c"));
        let forced = checked(&nodes, &map(&lines), true).expect("a plan");
        assert!(forced.contains(&"b: SETSLOT 16383 NODE b".into()), "{forced:?}");
    }
}

/// The first node was asked just before it heard that its replica had taken over.
#[test]
fn fix_refuses_if_any_map_names_a_missing_primary() {
    let (before, after) = (
        [A, B, "r slave=a connected"],
        ["a slave=r connected", B, "r master connected 0-8191"],
    );
    let maps = [view("b", &before), view("a", &after)];
    let nodes: Vec<NodeSlots> = maps.iter().filter_map(NodeSlots::from_map).collect();
    let options = FixOptions {
        maps: &maps,
        ..FixOptions::default()
    };
    assert_eq!(try_fix(&nodes, &options), unreachable("r"));
}

/// Redis 8.8 counts none of the keys that it holds of such a slot.
#[test]
fn fix_gives_a_dropped_slot_back_to_its_last_owner() {
    let before = ["a master connected 0-9999", "b master connected 10000-16383"];
    let maps = [view("a", &["a master connected 1-9999", before[1]]), view("b", &before)];
    let nodes: Vec<NodeSlots> = maps.iter().filter_map(NodeSlots::from_map).collect();
    let options = FixOptions {
        maps: &maps,
        ..FixOptions::default()
    };
    assert_eq!(
        words(&try_fix(&nodes, &options).expect("a plan"))[2],
        "a: SETSLOT 0 NODE a"
    );
}

#[test]
fn fix_ignores_a_dead_primary_that_was_replaced() {
    let lines = [A, B, DEAD];
    let mut nodes = survey(&["a", "b"], &lines);
    assert_eq!(checked(&nodes, &map(&lines), false), Ok(Vec::new()));
    nodes[1].importing.push((7, "a".into()));
    assert!(checked(&nodes, &map(&lines), false).is_ok_and(|steps| !steps.is_empty()));
}

/// A new primary dies while it is being filled, and has only three slots.
#[test]
fn fix_without_a_map_lets_the_servers_refuse_the_slots_of_a_missing_primary() {
    let lines = ["a master connected 3-8191", "b master connected 8192-16383"];
    let claims = |nodes: &[NodeSlots]| {
        let steps = words(&fix(nodes));
        steps.iter().filter(|step| step.contains("ADDSLOTS")).count()
    };
    let mut nodes = survey(&["a", "b"], &lines);
    assert_eq!(claims(&nodes), 3);
    // Keys of every unowned slot show that the surveyed nodes owned them.
    nodes[0].keys.extend([(0, 1), (1, 1), (2, 1)]);
    assert_eq!(claims(&nodes), 0);
    nodes[0].migrating.push((3, "dead".into()));
    assert_eq!(claims(&nodes), 3);

    // It dies while it is being drained, and has keys of the open slot too.
    let mut nodes = survey(&["a", "b"], &lines);
    nodes[1].importing.push((0, "dead".into()));
    assert_eq!(claims(&nodes), 3);
}

#[test]
fn fix_without_a_map_lets_the_servers_refuse_many_slots() {
    let nodes = survey(
        &["a", "b"],
        &["a master connected 0-5460", "b master connected 5461-10922"],
    );
    let steps = words(&fix(&nodes));
    assert_eq!(
        steps[..4],
        ["wait", "a: BUMPEPOCH", "a: ADDSLOTS 10923", "b: SETSLOT 10923 NODE a"]
    );
    assert_eq!(steps.iter().filter(|step| step.contains("ADDSLOTS")).count(), 5461);
    let forced = FixOptions {
        force: true,
        ..FixOptions::default()
    };
    assert_eq!(
        words(&try_fix(&nodes, &forced).expect("a plan"))[2],
        "a: SETSLOT 10923 NODE a"
    );
}

#[test]
fn fix_without_a_map_notices_a_missing_source() {
    let mut nodes = survey(&["a", "b"], &["a master connected 1-8191", B]);
    nodes[0].importing.push((0, "c".into()));
    assert_eq!(try_fix(&nodes, &FixOptions::default()), unreachable("c"));
}

#[test]
fn fix_refuses_to_hide_the_keys_that_moved_to_a_dead_target() {
    let lines = [A, B, DEAD];
    let mut nodes = survey(&["a", "b"], &lines);
    nodes[0].migrating.push((7, "dead".into()));
    nodes[0].keys.push((7, 5));
    let refusal = PlanningError::TargetUnreachable {
        slot: 7,
        node: "dead".into(),
    };
    assert_eq!(checked(&nodes, &map(&lines), false), Err(refusal));
    // Redis 8.8 would not count the keys of a replica that took the target's place.
    let forced = checked(&nodes, &map(&lines), true).expect("a plan");
    assert!(forced.contains(&"keys of 7: b -> a".into()), "{forced:?}");
    nodes[1].keys.push((7, 2));
    assert_eq!(checked(&nodes, &map(&lines), false), Ok(forced));
}

#[test]
fn fix_accepts_unsorted_slots_and_replicas_but_not_duplicate_nodes() {
    let lines = [A, B, "r slave=a connected"];
    let mut nodes = survey(&["a", "b", "r"], &lines);
    nodes[0].owned.reverse();
    nodes[0].owned.push(5);
    assert_eq!(checked(&nodes, &map(&lines), false), Ok(Vec::new()));
    nodes[1].importing.push((7, "a".into()));
    nodes[2].keys.push((7, 1));
    let steps = checked(&nodes, &map(&lines), false).expect("a plan");
    assert!(
        !steps.iter().any(|step| step.contains("r:") || step.contains("r ->")),
        "{steps:?}"
    );
    for (host, name) in [("A", "other"), ("other", "a")] {
        let again = NodeSlots {
            address: Address::new(host, 1),
            name: name.into(),
            ..nodes[0].clone()
        };
        let twice = [nodes[0].clone(), again];
        assert_eq!(
            checked(&twice, &map(&lines), true).expect_err("twice").code(),
            "node_twice"
        );
    }
}

#[test]
fn fix_closes_a_primarys_last_slot_last_and_tells_it_first() {
    let lines = [
        "a master connected 0",
        "b master connected 1-9",
        "c master connected 10-16383",
    ];
    let mut nodes = survey(&["a", "b", "c"], &lines);
    nodes[0].migrating.push((0, "b".into()));
    nodes[1].importing.extend([(0, "a".into()), (10, "c".into())]);
    let steps = checked(&nodes, &map(&lines), false).expect("a plan");
    assert_eq!(
        steps[steps.len() - 4..],
        [
            "a: SETSLOT 0 MIGRATING b",
            "a: SETSLOT 0 NODE b",
            "b: SETSLOT 0 NODE b",
            "c: SETSLOT 0 NODE b"
        ]
    );

    // As a replica it would drop the keys that it has imported.
    nodes[0].importing.push((11, "c".into()));
    nodes[0].keys.push((11, 3));
    let steps = checked(&nodes, &map(&lines), false).expect("a plan");
    assert!(steps.contains(&"a: SETSLOT 0 NODE a".into()), "{steps:?}");
}

// ---- reshard and rebalance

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
            assert!(move_slots(&map, &moves).is_ok());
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

// ---- the steps of moves

#[test]
fn a_primary_gives_up_its_last_slot_first_and_gets_no_later_command() {
    let map = map(&[
        "a master connected 0",
        "b master connected 1-9",
        "c master connected 10-16383",
        DEAD,
    ]);
    let steps = move_slots(&map, &moves(&[(0, "a", "b"), (10, "c", "b")])).expect("a plan");
    assert_eq!(
        words(&with_databases(steps, 1)),
        [
            "b: SETSLOT 0 IMPORTING a",
            "a: SETSLOT 0 MIGRATING b",
            "keys of 0: a -> b",
            "agree 2",
            "a: SETSLOT 0 MIGRATING b",
            "b: SETSLOT 0 IMPORTING a",
            "a: SETSLOT 0 NODE b",
            "b: SETSLOT 0 NODE b",
            "c: SETSLOT 0 NODE b",
            "b: SETSLOT 10 IMPORTING c",
            "c: SETSLOT 10 MIGRATING b",
            "keys of 10: c -> b",
            "agree 2",
            "c: SETSLOT 10 MIGRATING b",
            "b: SETSLOT 10 NODE b",
            "c: SETSLOT 10 NODE b",
        ]
    );
}

#[test]
fn owner_checks_are_added_once_and_in_either_order() {
    let (a, b) = (Address::new("a", 1), Address::new("b", 1));
    let plain = move_slot(5, (&a, "a"), (&b, "b"), &[]);
    let checked = with_owner_checks(plain.clone());
    assert_eq!(
        Ok(&checked),
        move_slots(&map(&[A, B]), &moves(&[(5, "a", "b")])).as_ref()
    );
    assert_eq!(with_owner_checks(checked.clone()), checked);
    for databases in [1, 16] {
        let later = with_owner_checks(with_databases(plain.clone(), databases));
        assert_eq!(with_databases(checked.clone(), databases), later);
    }
}

#[test]
fn a_primary_that_has_become_a_replica_gets_no_slot() {
    let map = map(&["a master connected 0", "b master connected 1-16383"]);
    let (give, take) = ((0, "a", "b"), (1, "b", "a"));
    for planned in [
        move_slots(&map, &moves(&[give, take])),
        migrate(&map, &moves(&[give, take]), Servers::Redis),
    ] {
        assert_eq!(planned.expect_err("refused").code(), "invalid_nodes");
    }
    assert!(move_slots(&map, &moves(&[take, give])).is_ok());
}

#[test]
fn fix_returns_stranded_keys_to_the_owner_of_a_closed_slot() {
    let mut nodes = survey(&["a", "b"], &[A, B]);
    nodes[0].keys.extend([(7, 1), (8, 1)]);
    nodes[1].keys.extend([(7, 8), (8, 0)]);
    let steps = checked(&nodes, &map(&[A, B]), false).expect("a plan");
    assert_eq!(steps[..3], ["wait", "b: SETSLOT 7 IMPORTING a", "keys of 7: b -> a"]);
    assert!(steps[1..].iter().all(|step| step.contains(" 7")), "{steps:?}");
}

#[test]
fn moves_are_checked_against_the_map() {
    let map = map(&["a master connected 0-8190 [5->-b]", B, "c master connected", DEAD]);
    for (wrong, code) in [
        (&[(1, "b", "c")][..], "not_owner"),
        (&[(1, "a", "c"), (1, "a", "b")], "not_owner"),
        (&[(1, "a", "a")], "to_itself"),
        (&[(1, "a", "x")], "no_such_primary"),
        (&[(1, "a", "dead")], "primary_unreachable"),
        (&[(8191, "a", "b")], "slot_unassigned"),
        (&[(20_000, "a", "b")], "slot_unassigned"),
        (&[(5, "a", "c")], "slot_open"),
    ] {
        let atomic = migrate(&map, &moves(wrong), Servers::Valkey);
        for planned in [move_slots(&map, &moves(wrong)), atomic] {
            assert_eq!(planned.expect_err(code).code(), code);
        }
    }
    assert!(move_slots(&map, &moves(&[(5, "a", "b"), (5, "b", "c")])).is_ok());
}

#[test]
fn a_migration_awaits_live_primaries_and_then_asks_the_new_owner() {
    let steps = migrate(
        &map(&[A, B, DEAD]),
        &moves(&[(5, "a", "b"), (6, "a", "b")]),
        Servers::Redis,
    );
    let steps = words(&steps.expect("a plan"));
    assert_eq!(steps[..3], ["b: MIGRATION IMPORT 5 6", "wait", "agree 2"]);
    let keys = steps[3..]
        .iter()
        .map(|step| step.strip_prefix("b: EXISTS ").map(|key| key_slot(key.as_bytes())));
    assert_eq!(keys.collect::<Vec<_>>(), [Some(6)]);
}

/// Valkey 9.1 lists no migrations once it has become a replica.
#[test]
fn valkeys_last_slot_moves_alone_and_is_awaited_in_its_map() {
    let map = map(&["a master connected 0-2", "b master connected 3-16383"]);
    let steps = migrate(
        &map,
        &moves(&[(0, "a", "b"), (1, "a", "b"), (2, "a", "b")]),
        Servers::Valkey,
    )
    .expect("a plan");
    let (first, last) = (
        "a: MIGRATESLOTS SLOTSRANGE 0 1 NODE b",
        "a: MIGRATESLOTS SLOTSRANGE 2 2 NODE b",
    );
    assert_eq!(words(&steps)[..5], [first, "wait", last, "wait", "agree 2"]);
    assert_matches!(&steps[3], Step::AwaitMigration { argv, .. } if argv[1] == b"NODES");
    let over = |line: &str| {
        migration_over(&Value::bulk(format!(
            "{line}\nb b:1@2 master - 0 0 2 connected 3-16383\n"
        )))
    };
    assert_eq!(over("a a:1@2 myself,master - 0 0 1 connected 2"), Ok(false));
    assert_eq!(over("a a:1@2 myself,master - 0 0 1 connected"), Ok(true));
    assert_eq!(over("a a:1@2 myself,slave b 0 0 1 connected"), Ok(true));
}

/// The fields are those of Redis 8.8 and Valkey 9.1.
#[test]
fn a_migration_is_over_only_when_it_is_listed_as_a_success() {
    let over = |entries: &[(&str, &str, i64)]| {
        let entry = |&(operation, state, time): &(&str, &str, i64)| {
            let fields = ["operation", operation, "state", state, "create_time"].map(Value::bulk);
            Value::Array(fields.into_iter().chain([Value::Integer(time)]).collect())
        };
        migration_over(&Value::Array(entries.iter().map(entry).collect())).map_err(|error| error.code())
    };
    assert_eq!(over(&[]), Err("migration_failed"));
    assert_eq!(over(&[("import", "failed", 2), ("import", "completed", 1)]), Ok(false));
    assert_eq!(over(&[("import", "completed", 2), ("migrate", "failed", 1)]), Ok(true));
    assert_eq!(over(&[("import", "canceled", 2)]), Err("migration_failed"));
    assert_eq!(over(&[("EXPORT", "failed", 2)]), Err("migration_failed"));
}

// ---- create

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

#[test]
fn create_meets_the_first_node_at_its_ip_and_bus_port() {
    let (named, ids) = (nodes(&["a", "b", "c"], 6379), ["x", "y", "z"].map(String::from));
    let creation = create(&named, 0, 0).expect("a plan");
    let meeting = Meeting {
        ip: Some("10.0.0.1".into()),
        bus_port: Some(7000),
    };
    let steps = words(&creation.try_steps(&named, &ids, &meeting).expect("steps"));
    assert_eq!(
        steps[6..8],
        ["b: MEET 10.0.0.1 6379 7000", "c: MEET 10.0.0.1 6379 7000"]
    );
    // Servers refuse this step, so it comes before any change.
    assert_eq!(words(&creation.steps(&named, &ids))[0], "b: MEET a 6379");

    let refusal = |nodes: &[Address], ids: &[String]| {
        let steps = creation.try_steps(nodes, ids, &Meeting::default());
        steps.expect_err("refused").to_string()
    };
    let ips = |port| nodes(&["10.0.0.1", "10.0.0.2", "10.0.0.3"], port);
    assert!(refusal(&named, &ids).contains("resolve a"));
    assert!(refusal(&ips(60_000), &ids).contains("cluster-port"));
    assert!(refusal(&ips(1)[..2], &ids).contains("only 2 nodes"));
    assert!(refusal(&ips(1), &["x", "y", "x"].map(String::from)).contains("twice"));
}

#[test]
fn create_needs_the_names_of_primaries_with_replicas() {
    let six = nodes(
        &["10.0.0.1", "10.0.0.2", "10.0.0.3", "10.0.0.4", "10.0.0.5", "10.0.0.6"],
        1,
    );
    let steps = create(&six, 1, 0)
        .expect("a plan")
        .try_steps(&six, &["x".into()], &Meeting::default());
    assert_eq!(steps.expect_err("no replica would be attached").code(), "invalid_nodes");
}

#[test]
fn fix_refuses_while_a_replaced_primary_claims_its_successors_slots() {
    let before = ["a master connected 0-16383", "b slave=a connected"];
    let after = ["a master,fail connected", "b master connected 0-16383"];
    let nodes = [survey(&["a"], &before), survey(&["b"], &after)].concat();
    let refusal = checked(&nodes, &view("a", &before), false).unwrap_err();
    assert!(refusal.to_string().contains("b is in the middle of a failover"));
}
