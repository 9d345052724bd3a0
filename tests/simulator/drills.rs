//! Drills, and actions by role. The programs here use no sockets, so their time is simulated too.

use quorate_simulator::{Drill, DrillRow, DrillVerdict, GuestOutput, MILLISECOND, SECOND, System, Time, World};

const PUT: &str = "POST /v3/kv/put HTTP/1.1\r\nContent-Length: 14\r\n\r\n{\"key\":\"YQ==\"}";

pub(crate) fn started(system: System, seed: u64) -> World {
    let mut config = World::from_script(&system.script()).unwrap().config().clone();
    config.seed = seed;
    let mut world = World::new(config).unwrap();
    world.start_system(system);
    world
}

/// Returns what arrives within 200 ms.
fn send(world: &mut World, link: u64, request: &str) -> String {
    world.write(link, request.as_bytes()).unwrap();
    world.serve_guests(200 * MILLISECOND, 0);
    let reply = |output| match output {
        GuestOutput::Data(from, bytes) if from == link => String::from_utf8(bytes).ok(),
        _ => None,
    };
    std::iter::from_fn(|| world.poll_guests()).filter_map(reply).collect()
}

#[derive(Clone, Copy, PartialEq)]
enum OnError {
    NextMachine,
    SameMachine,
    SameConnection,
}

/// Writes five times a second, and ignores errors.
fn work(world: &mut World, system: System, duration: Time, on_error: OnError) {
    let (machines, request, success) = match system {
        System::Etcd => (3, PUT, "HTTP/1.1 200"),
        System::Cluster => (6, "INCR bar\r\n", ":"),
        System::Sentinel => (3, "INCR bar\r\n", ":"),
        _ => (1, "INCR bar\r\n", ":"),
    };
    let (end, mut machine, mut link) = (world.now() + duration, 1, world.connect("1").unwrap());
    while world.now() < end {
        if !send(world, link, request).starts_with(success) && on_error != OnError::SameConnection {
            world.disconnect(link).unwrap();
            if on_error == OnError::NextMachine {
                machine = machine % machines + 1;
            }
            link = world.connect(&machine.to_string()).unwrap();
        }
    }
}

fn drill(system: System, seed: u64, incidents: &[&str], seconds: Time, on_error: OnError) -> (Vec<DrillRow>, World) {
    let fresh = started(system, seed);
    let mut world = fresh.clone();
    work(&mut world, system, seconds * SECOND, on_error);
    let mut drill = Drill::new(&world).unwrap();
    for incident in incidents {
        world = fresh.clone();
        drill.plan(&mut world, incident).unwrap();
        work(&mut world, system, seconds * SECOND, on_error);
        drill.finished(&world, None, rerun);
    }
    println!("{} {seed}\n{drill}", system.name());
    (drill.rows().into(), world)
}

#[test]
fn a_correct_program_passes_every_incident() {
    let seeds = std::env::var("QUORATE_SEEDS").map_or(1, |seeds| seeds.parse().unwrap());
    let mut unexpected = Vec::new();
    for (system, seed) in System::all().flat_map(|system| (1..=seeds).map(move |seed| (system, seed))) {
        let (rows, _) = drill(system, seed, &system.incidents(), 30, OnError::NextMachine);
        let row = |name| rows.iter().find(|row| row.incident == name);
        assert!(row("long-outage").unwrap().recovery_ms >= Some(15_000));
        assert!(row("split-brain").is_none_or(|row| row.lost != Some(0)));
        assert!(row("restart").unwrap().lost <= Some(0));
        let is_expected = |row: &DrillRow| match row.incident {
            "compaction" => !row.applies,
            _ => row.verdict == DrillVerdict::Passed,
        };
        unexpected.extend(
            rows.into_iter()
                .filter(|row| !is_expected(row))
                .map(|row| (system, seed, row)),
        );
    }
    assert_eq!(unexpected, []);
}

#[test]
fn a_program_that_hides_its_errors_fails_with_an_explanation() {
    for (system, incident, on_error, explanation) in [
        (
            System::Sentinel,
            "master-dies",
            OnError::SameMachine,
            "INCR bar got no reply from machine 1; never asked a sentinel",
        ),
        (
            System::Managed,
            "demotion",
            OnError::SameConnection,
            "INCR bar got READONLY from machine 1 until the end",
        ),
        (
            System::Cluster,
            "slot-move",
            OnError::SameMachine,
            "INCR bar got MOVED from machine 1 until the end; never fetched the slot map",
        ),
        (
            System::Etcd,
            "leader-silent",
            OnError::SameMachine,
            "Put a got no reply from machine 1",
        ),
        (
            System::Redis,
            "half-open",
            OnError::SameConnection,
            "INCR bar did not reach a working server again; TCP keepalive has no effect here",
        ),
    ] {
        let (rows, mut world) = drill(system, 1, &[incident], 30, on_error);
        assert_eq!(
            (rows[0].verdict, &*rows[0].explanation),
            (DrillVerdict::Failed, explanation)
        );
        assert_eq!(world.drill_hang(), None);
        let mut replay = World::from_script(&world.to_script()).unwrap();
        replay.run();
        assert_eq!(replay.state_hash(), world.state_hash());
        world.serve_guests(60 * SECOND, 0);
        assert!(world.drill_hang().is_some());
    }
}

#[test]
fn a_lost_write_is_the_cause_of_a_failure_only_in_a_strict_run() {
    let (_, world) = drill(System::Sentinel, 1, &["split-brain"], 30, OnError::NextMachine);
    let cause_of = |failure| {
        let row = Drill::new(&world).unwrap().finished(&world, failure, rerun);
        let row = row.unwrap();
        assert_eq!(row.explanation, "worked again, but failed");
        let failure = row.failure.unwrap();
        let (cause, example) = failure.split_once('\n').unwrap();
        assert_eq!(example, format!("first lost write: {}", world.findings().lost[0]));
        cause.to_string()
    };
    assert!(cause_of(world.run_failure(0, true)).contains("lost"));
    assert_eq!(cause_of(Some("exit status 1".into())), "exit status 1");
    assert_eq!(world.run_failure(0, false), None);
}

#[test]
fn a_report_relates_its_times_to_those_of_the_script() {
    let mut world = started(System::Sentinel, 1);
    let start_ms = world.now() / MILLISECOND;
    world.act("guest 0 set date 1700000000000").unwrap();
    world.run_for(2 * SECOND);
    world.act("crash 1").unwrap();
    let report = world.linked_report("run.txt", None);
    assert!(report.contains("at 2.000s crash 1"), "{report}");
    let offset = format!("add {}.{:03}s to these times", start_ms / 1_000, start_ms % 1_000);
    assert!(report.contains(&offset), "{report}");
}

#[test]
fn a_program_that_ends_during_an_incident_has_not_passed() {
    let (rows, _) = drill(
        System::Sentinel,
        1,
        &["master-dies", "long-outage", "split-brain"],
        2,
        OnError::NextMachine,
    );
    assert!(rows.iter().all(|row| row.verdict == DrillVerdict::Inconclusive));
    assert!(Drill::new(&started(System::Redis, 1)).is_err());
}

#[test]
fn the_compaction_incident_advances_the_compacted_revision_and_leaves_no_keys() {
    let mut world = started(System::Etcd, 1);
    world.act("incident compaction").unwrap();
    world.serve_guests(SECOND, 0);
    assert_eq!(
        [world.ask("compacted 2").unwrap(), world.ask("keys 2 3").unwrap()],
        ["3", "none"]
    );
}

#[test]
fn a_managed_endpoint_follows_the_master_and_old_connections_stay() {
    let mut world = started(System::Managed, 1);
    let old = world.connect("1").unwrap();
    assert_eq!(send(&mut world, old, "INCR n\r\n"), ":1\r\n");
    world.fail_over(None).unwrap();
    let new = world.connect("1").unwrap();
    assert!(send(&mut world, old, "INCR n\r\n").starts_with("-READONLY"));
    assert_eq!(send(&mut world, new, "INCR n\r\n"), ":2\r\n");
    world.act("crash master").unwrap();
    assert!(world.down_machines().contains(&1));
}

#[test]
fn scripts_take_roles_and_record_numbers() {
    for (kind, role) in [
        ("raft", "leader"),
        ("revision", "leader"),
        ("sentinel", "master"),
        ("cluster", "master"),
    ] {
        let steps =
            format!("run 15s\nfailover\nrun 9s\ncrash replica\nrestart {role}\nrestart replica\nisolate {role}");
        let mut world = World::from_script(&format!("{kind}\n{steps}")).unwrap();
        assert_eq!(world.run().failures, []);
        let done = Vec::from_iter(world.actions().iter().map(|done| done.action.to_string()));
        assert_eq!(done[2..4], [0, 1].map(|index| done[index].replace("crash", "restart")));
        assert!(done[4].starts_with("partition ") && done[0] != done[1]);
    }
}

#[test]
fn unknown_names_list_the_valid_ones() {
    let mut world = started(System::Cluster, 1);
    for (action, listed) in [
        ("explode 1", "move-slot"),
        ("slow 1", "slow 1 50ms"),
        ("set lag 1", "latency"),
        ("incident fire", "slot-move"),
    ] {
        assert!(world.act(action).unwrap_err().to_string().contains(listed), "{action}");
    }
    assert!(world.ask("boss").unwrap_err().to_string().contains("masters"));
    assert!(
        World::from_script("cluster\nmastres 5")
            .err()
            .unwrap()
            .to_string()
            .contains("node-timeout")
    );
}

#[test]
fn a_refused_planned_action_fails_the_run_except_in_a_storm() {
    let mut world = started(System::Redis, 1);
    for action in ["restart 1", "command 1 explode"] {
        assert_eq!(world.run_failure(0, false), None);
        world.plan(0, action).unwrap();
        world.serve_guests(SECOND, 0);
    }
    assert!(world.run_failure(0, false).unwrap().contains("command 1 explode"));
    assert_eq!(world.run_failure(1, false), None);
}

#[test]
fn a_planned_action_that_is_not_possible_yet_is_reported_and_fails_only_a_strict_run() {
    let mut world = started(System::Sentinel, 1);
    for action in ["command 4 sentinel failover m1", "incident restart"] {
        world.plan(SECOND, action).unwrap();
        world.plan(SECOND + MILLISECOND, action).unwrap();
    }
    world.serve_guests(2 * SECOND, 0);
    assert_eq!(world.run_failure(0, false), None);
    assert!(world.run_failure(0, true).unwrap().contains("INPROG"));
    assert!(world.guest_report().contains("skipped (2)"));
}

/// Returns the row of a program that is given as a function.
fn row_of(system: System, incident: &str, program: impl Fn(&mut World)) -> DrillRow {
    let [mut probe, mut world] = [1, 1].map(|seed| started(system, seed));
    program(&mut probe);
    let mut drill = Drill::new(&probe).unwrap();
    drill.plan(&mut world, incident).unwrap();
    program(&mut world);
    drill.finished(&world, None, rerun).unwrap()
}

#[test]
fn a_watcher_that_stays_on_its_silent_member_has_not_passed() {
    let row = row_of(System::Etcd, "leader-silent", |world| {
        let link = world.connect("3").unwrap();
        let request = "POST /v3/watch HTTP/1.1\r\nContent-Length: 33\r\n\r\n{\"create_request\":{\"key\":\"YQ==\"}}";
        assert!(send(world, link, request).contains("created"));
        world.serve_guests(30 * SECOND, 0);
        world.disconnect(link).unwrap();
        assert!(world.silent_machines().iter().all(|machine| *machine == 3));
    });
    assert_eq!(
        (row.verdict, &*row.explanation),
        (DrillVerdict::Failed, "Watch a did not reach a working server again")
    );
}

#[test]
fn neither_reads_nor_a_last_cleanup_hide_refused_writes() {
    let row = row_of(System::Managed, "demotion", |world| {
        let link = world.connect("1").unwrap();
        for turn in 0..150 {
            send(world, link, if turn % 15 == 0 { "SET k 1\r\n" } else { "GET k\r\n" });
        }
        let cleaner = world.connect("1").unwrap();
        send(world, cleaner, "DEL k\r\n");
    });
    assert_eq!(row.verdict, DrillVerdict::Failed);
}

#[test]
fn a_drill_reports_repeated_noscript_errors_as_the_cause() {
    let row = row_of(System::Redis, "restart", |world| {
        let link = world.connect("1").unwrap();
        let hash = send(world, link, "SCRIPT LOAD return\r\n");
        for _ in 0..150 {
            let link = world.connect("1").unwrap();
            send(world, link, &format!("EVALSHA {} 0\r\n", hash[5..].trim()));
        }
    });
    assert_eq!(
        row.explanation,
        "the script 63143b got NOSCRIPT from machine 1 until the end"
    );
}

#[test]
fn a_blocking_read_that_is_refused_at_once_has_not_worked() {
    let row = row_of(System::Redis, "restart", |world| {
        let link = world.connect("1").unwrap();
        send(world, link, "BLPOP jobs 0\r\n");
        world.serve_guests(3 * SECOND, 0);
        world.disconnect(link).unwrap();
        let link = world.connect("1").unwrap();
        send(world, link, "BLPOP jobs 0\r\n");
        world.serve_guests(30 * SECOND, 0);
    });
    assert_eq!(
        row.explanation,
        "BLPOP jobs got LOADING from machine 1, and did not work again"
    );
}

#[test]
fn a_half_open_connection_does_not_deliver_one_more_renewal_of_a_lease() {
    let post = |path: &str, body: &str| {
        format!(
            "POST /v3/lease/{path} HTTP/1.1\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        )
    };
    let renewal = post("keepalive", r#"{"ID":7}"#);
    // It replaces a silent connection when a whole TTL has passed since the last reply.
    let row = row_of(System::Etcd, "half-open", |world| {
        let mut link = world.connect("1").unwrap();
        send(world, link, &post("grant", r#"{"ID":7,"TTL":9}"#));
        let mut silent = 0;
        for _ in 0..20 {
            world.serve_guests(3 * SECOND, 0);
            if silent == 3 {
                link = world.connect("1").unwrap();
            }
            silent = if send(world, link, &renewal).is_empty() {
                silent + 1
            } else {
                0
            };
        }
    });
    assert!(
        row.explanation.starts_with("LeaseKeepAlive got lease_not_found"),
        "{row}"
    );
}

#[test]
fn a_demoted_single_server_has_lost_no_writes() {
    let (rows, _) = drill(System::Redis, 1, &["demotion"], 2, OnError::SameMachine);
    assert_eq!(rows[0].lost, Some(0));
}

#[test]
fn a_managed_master_can_fail_over_right_after_the_start() {
    for seed in 1..=20 {
        assert_eq!(started(System::Managed, seed).fail_over(None).unwrap().0, 1);
    }
}

pub(crate) fn rerun() -> quorate_simulator::Rerun {
    quorate_simulator::Rerun {
        repeat: "again".into(),
        script_path: Ok("run.txt".into()),
        lab: None,
    }
}
