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
fn a_line_may_name_any_number_of_moments() {
    let world = run(&format!("raft\n{}crash 1", "at 1s ".repeat(20_000)));
    assert_eq!((world.now(), world.ask("up 1").unwrap()), (1_000_000, "no".into()));
}
