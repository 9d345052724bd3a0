//! How sentinels come to agree: hellos, config epochs, what is put right and when, TILT, restarts.

use crate::sentinels as world;

use quorate::sentinel::{EventKind, FailoverState, Profile, RepairDelay, Trace};
use world::{MASTER, World, master_config, run_id, seat_config, sentinel_port, text};

fn one(replicas: u16) -> World {
    let mut world = World::empty();
    world.add_redis(MASTER, None);
    for replica in 1..=replicas {
        world.add_redis(MASTER + replica, Some(MASTER));
    }
    let mut config = seat_config(0, 2);
    config.trace = true;
    world.add_sentinel(config, &[]);
    world.run_for(5_000);
    world
}

fn hello(world: &mut World, payload: &str) -> Vec<String> {
    let from = world.seats[0].events.len();
    assert_eq!(
        world
            .ask(0, &format!("PUBLISH __sentinel__:hello {payload}"))
            .to_string(),
        "1"
    );
    let events = world.seats[0].events[from..].iter();
    events.map(|event| format!("{} {}", event.1.name(), event.2)).collect()
}

fn peer(number: u16) -> String {
    run_id(50_000 + number)
}

#[test]
fn a_hello_makes_a_sentinel_known() {
    let mut world = one(0);
    let id = peer(1);
    let events = hello(&mut world, &format!("10.0.0.9,5000,{id},0,mymaster,127.0.0.1,6379,0"));
    assert_eq!(
        events,
        [format!(
            "+sentinel sentinel {id} 10.0.0.9 5000 @ mymaster 127.0.0.1 6379"
        )]
    );
    assert!(
        world.seats[0]
            .lines
            .contains(&format!("sentinel known-sentinel mymaster 10.0.0.9 5000 {id}"))
    );
    assert!(hello(&mut world, &format!("10.0.0.9,5000,{id},0,mymaster,127.0.0.1,6379,0")).is_empty());
}

#[test]
fn malformed_unrelated_and_own_hellos_are_ignored() {
    let mut world = one(0);
    let (id, own) = (peer(1), run_id(sentinel_port(0)));
    for payload in [
        "x".to_owned(),
        format!("10.0.0.9,5000,{id},0,mymaster,127.0.0.1,6379"),
        format!("10.0.0.9,5000,{id},0,mymaster,127.0.0.1,6379,0,0"),
        format!("10.0.0.9,5000,{id},0,nobody,127.0.0.1,6379,0"),
        format!("10.0.0.9,5000,{own},0,mymaster,127.0.0.1,6379,0"),
    ] {
        assert_eq!(hello(&mut world, &payload), [""; 0], "{payload}");
    }
}

#[test]
fn a_hello_raises_the_epoch_even_if_its_sender_cannot_be_known() {
    let mut world = one(0);
    let events = hello(
        &mut world,
        &format!("a.name,5000,{},12,mymaster,127.0.0.1,6379,0", peer(1)),
    );
    assert_eq!(events, ["+new-epoch 12"]);
    assert_eq!(world.seats[0].sentinel.current_epoch(), 12);
}

#[test]
fn a_known_sentinel_at_a_new_address_is_updated_in_place() {
    let mut world = one(0);
    let id = peer(1);
    hello(&mut world, &format!("10.0.0.9,5000,{id},0,mymaster,127.0.0.1,6379,0"));
    let events = hello(&mut world, &format!("10.0.0.8,5001,{id},0,mymaster,127.0.0.1,6379,0"));
    assert_eq!(
        events,
        [format!(
            "+sentinel-address-switch master mymaster 127.0.0.1 6379 ip 10.0.0.8 port 5001 for {id}"
        )]
    );
    assert_eq!(world.seats[0].sentinel.status().masters[0].sentinels.len(), 1);
}

#[test]
fn a_sentinel_whose_address_is_taken_over_is_removed_from_all_masters() {
    let mut world = World::empty();
    world.add_redis(MASTER, None);
    let mut config = seat_config(0, 2);
    let mut other = master_config(2);
    (other.name, other.port) = ("other".into(), 7_000);
    config.masters.push(other);
    world.add_sentinel(config, &[]);
    let (a, b) = (peer(1), peer(2));
    for group in ["mymaster,127.0.0.1,6379", "other,127.0.0.1,7000"] {
        hello(&mut world, &format!("10.0.0.9,5000,{a},0,{group},0"));
    }
    let events = hello(&mut world, &format!("10.0.0.9,5000,{b},0,mymaster,127.0.0.1,6379,0"));
    assert_eq!(
        events,
        [
            format!("+sentinel-invalid-addr sentinel {a} 10.0.0.9 5000 @ mymaster 127.0.0.1 6379"),
            format!("+sentinel sentinel {b} 10.0.0.9 5000 @ mymaster 127.0.0.1 6379"),
        ]
    );
    let status = world.seats[0].sentinel.status();
    let known: Vec<usize> = status.masters.iter().map(|master| master.sentinels.len()).collect();
    assert_eq!(known, [1, 0]);
}

#[test]
fn skipping_repeated_hellos_does_not_change_behaviour() {
    // With traces each is read anew, as every reason to ignore one is told. Nothing else may tell the two apart.
    let run = |trace: bool| {
        let mut world = World::empty();
        for (port, master) in [(MASTER, None), (6380, Some(MASTER)), (6381, Some(MASTER))] {
            world.add_redis(port, master);
        }
        for seat in 0..3 {
            let mut config = seat_config(seat, 2);
            config.trace = trace;
            world.add_sentinel(config, &[]);
        }
        world.run_for(15_000);
        world.kill(MASTER);
        world.run_for(20_000);
        world.restart(MASTER);
        world.kill_sentinel(2);
        world.run_for(30_000);
        world
    };
    let (traced, plain) = (run(true), run(false));
    for (one, other) in traced.seats.iter().zip(&plain.seats) {
        assert_eq!(one.events, other.events);
        assert_eq!(one.sent, other.sent);
        assert_eq!(one.sentinel.status(), other.sentinel.status());
    }
    assert_eq!(plain.master_of(0), 6380);
}

#[test]
fn a_newer_configuration_wins_and_an_equal_one_does_not() {
    let mut world = one(1);
    let id = peer(1);
    hello(&mut world, &format!("10.0.0.9,5000,{id},0,mymaster,127.0.0.1,6379,0"));
    assert!(hello(&mut world, &format!("10.0.0.9,5000,{id},0,mymaster,127.0.0.1,6380,0")).is_empty());
    let events = hello(&mut world, &format!("10.0.0.9,5000,{id},3,mymaster,127.0.0.1,6380,3"));
    assert_eq!(
        events,
        [
            "+new-epoch 3".to_owned(),
            format!("+config-update-from sentinel {id} 10.0.0.9 5000 @ mymaster 127.0.0.1 6379"),
            "+switch-master mymaster 127.0.0.1 6379 127.0.0.1 6380".to_owned(),
            "+slave slave 127.0.0.1:6379 127.0.0.1 6379 @ mymaster 127.0.0.1 6380".to_owned(),
        ]
    );
    assert!(hello(&mut world, &format!("10.0.0.9,5000,{id},3,mymaster,127.0.0.1,6379,3")).is_empty());
    assert_eq!(world.master_of(0), 6380);
    assert!(
        world.seats[0]
            .lines
            .contains(&"sentinel config-epoch mymaster 3".to_owned())
    );
}

/// A sentinel that leads a failover from 6379 to 6380, in epoch 1, up to where it tells of that state.
fn leading(profile: Profile, state: EventKind) -> World {
    let mut world = World::empty();
    for (port, master) in [(MASTER, None), (6380, Some(MASTER)), (6381, Some(MASTER))] {
        world.add_redis(port, master);
    }
    let mut config = seat_config(0, 1);
    config.profile = profile;
    world.add_sentinel(config, &[]);
    world.run_for(12_000);
    world.kill(MASTER);
    world.until(0, state, 10_000);
    world
}

#[test]
fn a_leader_that_hears_of_a_newer_configuration_does_not_give_its_epoch_to_another_master() {
    // The new master may have failed, too, and the old one be back in its place: sentinelProcessHelloMessage compares with the old
    // address, finds nothing changed, and goes on to tell of the promoted replica in the epoch of the others' configuration.
    let newer = format!("10.0.0.9,5000,{},7,mymaster,127.0.0.1,6379,7", peer(1));
    let epoch = |world: &World| world.seats[0].sentinel.status().masters[0].config_epoch;
    let mut world = leading(Profile::Compat, EventKind::ReconfSlaves);
    hello(&mut world, &newer);
    assert_eq!((world.master_of(0), epoch(&world)), (6380, 7));

    let mut world = leading(Profile::Strict, EventKind::ReconfSlaves);
    let events = hello(&mut world, &newer);
    assert_eq!((world.master_of(0), epoch(&world)), (6379, 7));
    assert!(events.contains(&"+switch-master mymaster 127.0.0.1 6380 127.0.0.1 6379".to_owned()));
    assert_eq!(world.sentinel_state(), FailoverState::None);
    world.run_for(2_000);
    assert_eq!((world.master_of(0), epoch(&world)), (6379, 7));
}

#[test]
fn strict_promotes_no_replica_in_a_superseded_failover() {
    for (profile, promoted) in [(Profile::Compat, 1), (Profile::Strict, 0)] {
        let mut world = leading(profile, EventKind::WaitPromotion);
        let id = peer(1);
        let events = hello(&mut world, &format!("10.0.0.9,5000,{id},7,mymaster,127.0.0.1,6379,7"));
        assert!(
            !events.iter().any(|event| event.starts_with("+switch-master")),
            "{events:?}"
        );
        world.run_for(2_000);
        assert_eq!(world.told(0, EventKind::PromotedSlave).len(), promoted, "{profile:?}");
    }
}

#[test]
fn strict_ignores_a_config_epoch_with_an_unresolved_address() {
    // sentinelProcessHelloMessage takes the epoch first, and then finds that names are not resolved.
    for (profile, epoch) in [(Profile::Compat, 7), (Profile::Strict, 0)] {
        let mut world = World::empty();
        world.add_redis(MASTER, None);
        let mut config = seat_config(0, 2);
        config.profile = profile;
        world.add_sentinel(config, &[]);
        hello(
            &mut world,
            &format!("10.0.0.9,5000,{},7,mymaster,a.name,6379,7", peer(1)),
        );
        let master = &world.seats[0].sentinel.status().masters[0];
        assert_eq!(
            (master.config_epoch, world.master_of(0)),
            (epoch, MASTER),
            "{profile:?}"
        );
    }
}

#[test]
fn strict_keeps_the_new_master_after_a_reset_during_replica_reconfiguration() {
    // sentinelResetMaster forgets which replica was promoted, and not the epoch in which it was.
    for (profile, master) in [(Profile::Compat, MASTER), (Profile::Strict, 6380)] {
        let mut world = leading(profile, EventKind::ReconfSlaves);
        assert_eq!(world.ask(0, "SENTINEL RESET *").to_string(), "1");
        let status = &world.seats[0].sentinel.status().masters[0];
        assert_eq!((world.master_of(0), status.config_epoch), (master, 1), "{profile:?}");
    }
}

#[test]
fn a_switch_keeps_the_sentinels_and_the_epoch_of_the_vote() {
    let mut world = one(1);
    let id = peer(1);
    hello(&mut world, &format!("10.0.0.9,5000,{id},0,mymaster,127.0.0.1,6379,0"));
    world.ask(0, &format!("SENTINEL is-master-down-by-addr 127.0.0.1 6379 2 {id}"));
    hello(&mut world, &format!("10.0.0.9,5000,{id},2,mymaster,127.0.0.1,6380,2"));
    let master = &world.seats[0].sentinel.status().masters[0];
    assert_eq!((master.leader.as_deref(), master.leader_epoch), (None, 2));
    assert_eq!((master.sentinels.len(), master.replicas.len()), (1, 1));
    assert_eq!(master.failover_start, None, "another failover may start at once");
}

#[test]
fn an_old_master_that_comes_back_is_made_a_replica_in_about_ten_seconds() {
    // Recordings: 10.03 to 10.16 s after it was first seen: 8 s must pass, and INFO comes every 10.
    let mut world = World::new(2, 3, 2);
    world.run_for(15_000);
    world.kill(MASTER);
    world.run_for(20_000);
    world.restart(MASTER);
    let from = world.now;
    world.run_for(25_000);
    let seat = (0..3)
        .find(|&seat| !world.told(seat, EventKind::ConvertToSlave).is_empty())
        .expect("somebody does it");
    let (at, about) = world.told(seat, EventKind::ConvertToSlave)[0].clone();
    assert_eq!(about, "slave 127.0.0.1:6379 127.0.0.1 6379 @ mymaster 127.0.0.1 6380");
    let seen = world
        .told(seat, EventKind::RoleMismatch)
        .into_iter()
        .find(|event| event.0 >= from)
        .unwrap()
        .0;
    assert!((10_000..=10_150).contains(&(at - seen)), "{}", at - seen);
    assert_eq!(world.redis[&MASTER].master, Some(6380));
    let sent = world.sent_to(seat, MASTER, from, "SLAVEOF");
    assert_eq!(sent[0].1, "SLAVEOF 127.0.0.1 6380");
}

#[test]
fn a_replica_of_the_wrong_master_is_reconfigured_after_the_failover_timeout() {
    let mut world = one(2);
    world.run_for(10_000);
    world.redis.get_mut(&6381).unwrap().master = Some(9_999);
    let changed = world.now;
    let about = world.until(0, EventKind::FixSlaveConfig, 40_000);
    assert_eq!(about, "slave 127.0.0.1:6381 127.0.0.1 6381 @ mymaster 127.0.0.1 6379");
    // failover-timeout is 10 s, after INFO has told of it.
    let elapsed = world.now - changed;
    assert!((10_000..=21_500).contains(&elapsed), "{elapsed}");
    world.run_for(100);
    assert_eq!(world.redis[&6381].master, Some(MASTER));
}

#[test]
fn replicas_are_not_reconfigured_while_the_master_is_down() {
    let mut world = one(2);
    world.run_for(10_000);
    world.kill(MASTER);
    world.redis.get_mut(&6381).unwrap().master = None;
    world.run_for(60_000);
    assert!(world.told(0, EventKind::ConvertToSlave).is_empty());
    let reasons = world.seats[0].outputs.iter().any(|output| {
        matches!(
            output,
            quorate::sentinel::Output::Trace(Trace::RepairHeldBack {
                reason: RepairDelay::MasterNotSane,
                ..
            })
        )
    });
    assert!(reasons);
}

#[test]
fn a_clock_jump_enters_tilt_for_30_seconds() {
    let mut world = World::new(1, 3, 2);
    world.run_for(6_000);
    world.stop_sentinel(0);
    world.run_for(3_000);
    world.continue_sentinel(0);
    assert_eq!(world.until(0, EventKind::Tilt, 100), "#tilt mode entered");
    let entered = world.told(0, EventKind::Tilt)[0].0;
    world.kill(MASTER);
    world.run_for(6_000);
    assert!(world.told(0, EventKind::Sdown).is_empty(), "nothing is down in TILT");
    // It votes all the same, and adopts what the others have agreed upon.
    assert!(!world.told(0, EventKind::VoteForLeader).is_empty());
    assert_eq!(
        world.told(0, EventKind::SwitchMaster)[0].1,
        "mymaster 127.0.0.1 6379 127.0.0.1 6380"
    );
    assert_eq!(world.until(0, EventKind::TiltOver, 40_000), "#tilt mode exited");
    let elapsed = world.told(0, EventKind::TiltOver)[0].0 - entered;
    assert!((30_000..=30_110).contains(&elapsed), "{elapsed}");
}

#[test]
fn a_clock_rollback_enters_tilt_and_a_down_master_is_reported_as_up() {
    let mut world = one(0);
    world.run_for(5_000);
    world.kill(MASTER);
    world.until(0, EventKind::Sdown, 6_000);
    assert!(
        world
            .ask(0, "SENTINEL is-master-down-by-addr 127.0.0.1 6379 0 *")
            .to_string()
            .starts_with("[1,")
    );
    world.now -= 60_000;
    world.tick(0);
    assert_eq!(world.told(0, EventKind::Tilt).len(), 1);
    assert!(
        world
            .ask(0, "SENTINEL is-master-down-by-addr 127.0.0.1 6379 0 *")
            .to_string()
            .starts_with("[0,")
    );
    world.run_for(31_000);
    assert_eq!(world.told(0, EventKind::TiltOver).len(), 1);
}

#[test]
fn a_second_clock_jump_restarts_the_tilt_period() {
    let mut world = one(0);
    for _ in 0..2 {
        world.stop_sentinel(0);
        world.run_for(20_000);
        world.continue_sentinel(0);
        world.run_for(200);
    }
    let last = world.told(0, EventKind::Tilt)[1].0;
    world.until(0, EventKind::TiltOver, 40_000);
    assert_eq!(world.told(0, EventKind::TiltOver).len(), 1);
    assert!(world.told(0, EventKind::TiltOver)[0].0 - last >= 30_000);
}

#[test]
fn a_restart_keeps_known_replicas_and_sentinels() {
    let mut world = World::new(2, 3, 2);
    world.run_for(8_000);
    let lines = world.seats[0].lines.clone();
    let before = world.seats[0].sentinel.status();
    world.kill_sentinel(0);
    let config = seat_config(0, 2);
    let seat = world.add_sentinel(config, &lines);
    let after = world.seats[seat].sentinel.status();
    let names = |status: &quorate::sentinel::Status| {
        let master = &status.masters[0];
        let replicas = master.replicas.iter().map(|replica| replica.instance.name.clone());
        let sentinels = master.sentinels.iter().map(|peer| peer.instance.name.clone());
        (
            master.quorum,
            master.down_after,
            replicas.collect::<Vec<_>>(),
            sentinels.collect::<Vec<_>>(),
        )
    };
    assert_eq!(names(&after), names(&before));
    assert_eq!(world.seats[seat].sentinel.lines(), lines);
    let told = world.told(seat, EventKind::Monitor);
    assert_eq!(told[0].1, "master mymaster 127.0.0.1 6379 quorum 2");
}

#[test]
fn the_config_persisted_during_a_failover_names_the_new_master() {
    let mut world = World::empty();
    for (port, master) in [(MASTER, None), (6380, Some(MASTER)), (6381, Some(MASTER))] {
        world.add_redis(port, master);
    }
    world.add_sentinel(seat_config(0, 1), &[]);
    world.run_for(12_000);
    world.kill(MASTER);
    world.until(0, EventKind::ReconfSlaves, 10_000);
    let lines = &world.seats[0].lines;
    for line in [
        "sentinel monitor mymaster 127.0.0.1 6380 1",
        "sentinel known-replica mymaster 127.0.0.1 6379",
        "sentinel known-replica mymaster 127.0.0.1 6381",
        "sentinel config-epoch mymaster 1",
    ] {
        assert!(lines.contains(&line.to_owned()), "{line} in {lines:#?}");
    }
    assert_eq!(lines.iter().filter(|line| line.contains("known-replica")).count(), 2);
}

#[test]
fn a_partition_heals_to_one_master() {
    // The old master with one sentinel and the rest apart: after the heal all agree on the newer configuration.
    let mut world = World::new(2, 3, 2);
    world.run_for(15_000);
    let others = [6380, 6381, sentinel_port(1), sentinel_port(2)];
    for port in others {
        world.cut.insert((0, port));
    }
    for seat in [1, 2] {
        world.cut.insert((seat, MASTER));
        world.cut.insert((seat, sentinel_port(0)));
    }
    world.run_for(15_000);
    assert_eq!(
        (world.master_of(0), world.master_of(1), world.master_of(2)),
        (MASTER, 6380, 6380)
    );
    world.cut.clear();
    world.run_for(20_000);
    assert_eq!(
        (world.master_of(0), world.master_of(1), world.master_of(2)),
        (6380, 6380, 6380)
    );
    world.run_for(20_000);
    assert_eq!(world.redis[&MASTER].master, Some(6380));
    assert_eq!(
        text(&world.ask(0, "SENTINEL CKQUORUM mymaster")),
        "+OK 3 usable Sentinels. Quorum and failover authorization can be reached"
    );
}
