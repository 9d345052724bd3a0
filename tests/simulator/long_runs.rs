//! Long runs keep a bounded history, and can still seek.

use quorate_simulator::World;

fn run(script: &str) -> World {
    let mut world = World::from_script(script).unwrap();
    let report = world.run();
    assert!(report.is_ok(), "{report}");
    world
}

fn dropped(world: &World) -> usize {
    world.ask("dropped-events").unwrap().parse().unwrap()
}

#[test]
fn old_events_are_dropped_and_recorded_again_after_a_seek() {
    let mut world = run("raft\nrun 10s");
    let (early, early_hash, early_events) = (world.moment(), world.state_hash(), world.events().to_vec());
    while dropped(&world) == 0 {
        world.run_for(100_000_000);
    }
    let (late, late_hash, last) = (world.moment(), world.state_hash(), world.events().last().cloned());
    let count = dropped(&world) + world.events().len();
    assert!((500_000..1_000_000).contains(&world.events().len()));
    assert_eq!(world.events_from(count - 1).first(), last.as_ref());

    world.seek_moment(early).unwrap();
    assert_eq!(world.state_hash(), early_hash);
    assert!(!world.events().is_empty());
    assert_eq!(world.events(), &early_events[dropped(&world)..]);

    world.seek_moment(late).unwrap();
    assert_eq!(world.state_hash(), late_hash);
    assert_eq!(dropped(&world) + world.events().len(), count);
}

#[test]
fn a_script_line_may_have_many_at_prefixes() {
    let world = run(&format!("raft\n{}crash 1", "at 1s ".repeat(20_000)));
    assert_eq!((world.now(), world.ask("up 1").unwrap()), (1_000_000, "no".into()));
}

#[test]
fn a_change_may_add_many_absent_members() {
    let added: Vec<String> = (10..42).map(|id| format!("+{id}")).collect();
    let world = run(&format!(
        "raft\ntimeout 1\nuntil converged == yes\nchange 1 {}\nrun 1s",
        added.join(" ")
    ));
    assert!(world.ask("members 1").unwrap().contains("41"));
}

#[test]
fn a_line_past_a_limit_is_refused_by_its_name() {
    for (line, limit) in [
        (format!("change 1{}", " +4".repeat(33)), "at most 32 members"),
        (format!("partition{} | 2", " 1".repeat(5_000)), "at most 4096 addresses"),
        (
            format!("rule drop * 1{} 2", ",1".repeat(5_000)),
            "at most 4096 addresses",
        ),
    ] {
        let error = World::from_script(&format!("raft\n{line}")).err().expect("a refusal");
        assert_eq!(error.code(), "invalid_script");
        assert!(error.to_string().contains(limit), "{limit}");
    }
    let too_long = String::from_utf8(vec![0; (1 << 30) + 1]).unwrap();
    assert!(
        World::from_script(&too_long)
            .err()
            .expect("a refusal")
            .to_string()
            .contains("limit of 1 GiB")
    );
}
