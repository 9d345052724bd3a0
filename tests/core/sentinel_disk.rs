//! A slow or failing disk is not taken for a dead peer, and lets no promise out.

use quorate::sentinel::{EventKind, Output};

use crate::sentinel_bare::Bare;
use crate::sentinels::{MASTER, World, run_id, seat_config, text};

/// Lets the first sentinel's disk hang for four times `down-after`.
fn stall(world: &mut World) {
    world.seats[0].disk = false;
    world.ask(0, "SENTINEL FLUSHCONFIG");
    world.run_for(12_000);
    let seat = &mut world.seats[0];
    let ticket = seat.outputs.iter().rev().find_map(|output| match output {
        Output::Persist { ticket, .. } => Some(*ticket),
        _ => None,
    });
    seat.disk = true;
    seat.sentinel.persisted(ticket.unwrap()).unwrap();
    world.drain(0);
}

#[test]
fn a_slow_disk_write_causes_no_sdown() {
    let mut world = World::new(1, 3, 1);
    world.run_for(10_000);
    stall(&mut world);
    world.run_for(10_000);
    for seat in 0..3 {
        assert_eq!(world.told(seat, EventKind::Sdown), [], "sentinel {seat}");
    }
}

#[test]
fn a_master_that_dies_during_a_slow_write_is_failed_over_after_it() {
    let mut world = World::new(1, 1, 1);
    world.run_for(10_000);
    world.kill(MASTER);
    stall(&mut world);
    world.until(0, EventKind::SwitchMaster, 10_000);
}

#[test]
fn after_a_failed_write_a_setting_gets_an_error_and_a_vote_waits() {
    let (mut bare, candidate) = (Bare::new(seat_config(0, 1)), run_id(9));
    let vote = format!("SENTINEL is-master-down-by-addr 127.0.0.1 6379 1 {candidate}");
    for (client, command) in [(1, &*vote), (2, "SENTINEL SET mymaster quorum 2")] {
        let argv: Vec<&[u8]> = command.split(' ').map(str::as_bytes).collect();
        bare.sentinel.command(client, &argv, 0);
    }
    let mut replies = Vec::new();
    while let Some(output) = bare.sentinel.poll() {
        match output {
            Output::Persist { ticket, .. } => bare.sentinel.persist_failed(ticket).unwrap(),
            Output::Reply { client, value } => replies.push((client, text(&value))),
            _ => {}
        }
    }
    assert_eq!(
        replies,
        [(2, "-ERR Failed to save config file. Check server logs.".into())]
    );
    bare.outputs.clear();
    bare.tick(100);
    let persist = bare
        .outputs
        .iter()
        .position(|output| matches!(output, Output::Persist { .. }));
    let is_vote =
        |output: &Output| matches!(output, Output::Reply { client: 1, value } if text(value).contains(&candidate));
    assert!(persist.unwrap() < bare.outputs.iter().position(is_vote).unwrap());
}
