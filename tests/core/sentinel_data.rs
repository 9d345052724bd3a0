//! A sentinel keeps the data: replicas without it, masters that restart without it, and late starts.

use quorate::sentinel::{EventKind, Profile};

use crate::sentinels::{MASTER, World, seat_config};

const REPLICA: u16 = MASTER + 1;
const KEYS: &str = "db0:keys=5";

fn report(world: &mut World, port: u16, fields: &str) {
    world.redis.get_mut(&port).unwrap().more_info = fields.replace(' ', "\r\n") + "\r\n";
}

/// Three sentinels, and servers whose keys are of the history `a`.
fn watching(replicas: u16, profile: Profile) -> World {
    let mut world = World::new(replicas, 0, 2);
    (MASTER..=MASTER + replicas).for_each(|port| report(&mut world, port, &format!("master_replid:a {KEYS}")));
    for seat in 0..3 {
        let mut config = seat_config(seat, 2);
        config.profile = profile;
        world.add_sentinel(config, &[]);
    }
    world.run_for(15_000);
    world
}

fn restart_master(world: &mut World, after_ms: i64, fields: &str) {
    world.kill(MASTER);
    world.run_for(after_ms);
    world.restart(MASTER);
    world.redis.get_mut(&MASTER).unwrap().syncs = false;
    let uptime = if fields.contains("uptime") {
        ""
    } else {
        "uptime_in_seconds:0"
    };
    report(world, MASTER, &format!("master_replid:b {fields} {uptime}"));
}

#[test]
fn the_default_profile_is_strict() {
    assert_eq!(seat_config(0, 1).profile, Profile::Strict);
}

#[test]
fn only_a_replica_that_has_the_data_is_promoted() {
    for (situation, down_seconds, offset, history, has_data) in [
        ("never synchronized", -1, 1, "x", false),
        ("formerly the master of other data", -1, 5_000, "x", false),
        ("emptied for a snapshot that has not arrived", 2, 1, "a", false),
        ("restarted from its own snapshot", -1, 900, "a", true),
        ("restarted from its append-only file", -1, 1, "x db0:keys=5", true),
        ("disconnected", 2, 900, "a", true),
    ] {
        for profile in [Profile::Strict, Profile::Compat] {
            let mut world = watching(1, profile);
            report(&mut world, REPLICA, &format!("master_replid:{history}"));
            let replica = world.redis.get_mut(&REPLICA).unwrap();
            (replica.link_down_seconds, replica.offset) = (Some(down_seconds), offset);
            world.kill(MASTER);
            world.run_for(60_000);
            let is_promoted = has_data || profile == Profile::Compat;
            assert_eq!(world.master_of(0) == REPLICA, is_promoted, "{situation}, {profile:?}");
        }
    }
}

#[test]
fn a_master_that_restarts_without_its_data_is_demoted_at_once_and_failed_over() {
    for (situation, fields, is_lost) in [
        ("empty", "", true),
        ("refilled by its clients", KEYS, true),
        (
            "an older snapshot",
            "master_replid2:a second_repl_offset:1000 db0:keys=5",
            true,
        ),
        (
            "the last snapshot",
            "master_replid2:a second_repl_offset:1001 db0:keys=5",
            false,
        ),
        ("its append-only file", "aof_enabled:1 db0:keys=5", false),
        ("a new append-only file", "aof_enabled:1", true),
        ("in use for an hour", "uptime_in_seconds:3600", false),
    ] {
        for after_ms in [10, 450, 2_000] {
            let mut world = watching(2, Profile::Strict);
            restart_master(&mut world, after_ms, fields);
            world.run_for(250);
            assert_eq!(
                world.redis[&MASTER].master.is_some(),
                is_lost,
                "{situation}, {after_ms}"
            );
            world.run_for(60_000);
            for seat in 0..3 {
                assert_eq!(world.master_of(seat) != MASTER, is_lost, "{situation}, {after_ms}");
            }
        }
    }
}

#[test]
fn a_restarted_master_is_judged_once_it_has_loaded() {
    for (end, is_lost) in [(1_000, true), (1_001, false)] {
        let mut world = watching(1, Profile::Strict);
        restart_master(&mut world, 500, "loading:1");
        world.run_for(90_000);
        assert_eq!(world.redis[&MASTER].master, None);
        let loaded = format!("master_replid:b master_replid2:a second_repl_offset:{end} uptime_in_seconds:90");
        report(&mut world, MASTER, &loaded);
        world.run_for(250);
        assert_eq!(world.redis[&MASTER].master.is_some(), is_lost);
    }
}

#[test]
fn a_replica_that_has_copied_the_empty_master_is_passed_over() {
    let mut world = watching(2, Profile::Strict);
    world.redis.get_mut(&REPLICA).unwrap().priority = 1;
    report(&mut world, REPLICA, "master_replid:b");
    restart_master(&mut world, 10, "");
    world.run_for(60_000);
    assert_eq!(world.master_of(0), REPLICA + 1);
}

#[test]
fn a_former_master_with_old_keys_does_not_replace_a_restarted_one() {
    let mut world = watching(1, Profile::Strict);
    report(&mut world, REPLICA, &format!("master_replid:x {KEYS}"));
    let replica = world.redis.get_mut(&REPLICA).unwrap();
    (replica.link_down_seconds, replica.offset) = (Some(-1), 9_000);
    world.run_for(12_000);
    restart_master(
        &mut world,
        500,
        &format!("master_replid2:a second_repl_offset:1001 {KEYS}"),
    );
    world.run_for(60_000);
    assert_eq!((world.master_of(0), world.redis[&MASTER].master), (MASTER, None));
}

#[test]
fn sentinels_that_start_with_an_empty_master_keep_the_replicas_data() {
    let mut world = World::new(1, 0, 2);
    report(&mut world, REPLICA, &format!("master_replid:a {KEYS}"));
    restart_master(&mut world, 10, "");
    world.redis.get_mut(&REPLICA).unwrap().link_down_seconds = Some(2);
    (0..3).for_each(|seat| _ = world.add_sentinel(seat_config(seat, 2), &[]));
    world.run_for(500);
    assert_eq!(world.redis[&MASTER].master, Some(REPLICA));
}

#[test]
fn an_operator_can_keep_a_demoted_master() {
    let mut world = watching(1, Profile::Strict);
    world.redis.get_mut(&REPLICA).unwrap().priority = 0;
    restart_master(&mut world, 10, "");
    world.until(0, EventKind::Odown, 5_000);
    world.redis.get_mut(&MASTER).unwrap().master = None;
    world.until(0, EventKind::SdownOver, 15_000);
    world.run_for(30_000);
    assert_eq!((world.master_of(0), world.redis[&MASTER].master), (MASTER, None));
}

#[test]
fn a_new_master_is_connected_without_a_wait() {
    let mut world = watching(1, Profile::Strict);
    world.kill(MASTER);
    world.until(0, EventKind::SwitchMaster, 60_000);
    let switched = world.now - 10;
    world.run_for(250);
    // Its connections as a replica have ended with the switch.
    assert_ne!(world.sent_to(0, REPLICA, switched, "CLIENT SETNAME"), []);
}

#[test]
fn a_sentinel_that_starts_late_in_an_outage_leaves_the_failover_to_the_others() {
    for (profile, tries) in [(Profile::Strict, false), (Profile::Compat, true)] {
        let lines = watching(1, profile).seats[0].lines.clone();
        let mut world = World::new(1, 0, 1);
        world.kill(MASTER);
        world.redis.get_mut(&REPLICA).unwrap().link_down_seconds = Some(600);
        let mut config = seat_config(0, 1);
        (config.profile, config.masters) = (profile, Vec::new());
        world.add_sentinel(config, &lines);
        world.ask(0, "SENTINEL SET mymaster quorum 1");
        world.run_for(20_000);
        assert_ne!(world.told(0, EventKind::Odown), []);
        assert_eq!(!world.told(0, EventKind::TryFailover).is_empty(), tries, "{profile:?}");
    }
}
