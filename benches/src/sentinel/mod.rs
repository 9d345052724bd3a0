//! Benchmarks five sentinels: how much faster than real time they monitor few and many masters, and the cost of a
//! failover.
//!
//! No peer does the same, because `redis-sentinel` runs in real time. So the baseline is `real time`. The lower bound,
//! `limit: the servers and messages alone`, is the same world with the sentinels replaced by a replay of their outputs.

mod world;

use cpu_time::ThreadTime;
use quorate::sentinel::Millis;

use self::world::{SENTINELS, World};
use crate::report::{Comparison, line, median};

const RUNS: usize = 7;
/// Masters times simulated seconds per run, so that runs with few masters are not too short to measure.
const MASTER_SECONDS: usize = 6_000;
const REAL_TIME: f64 = 1e9;
/// The time allowed for the sentinels to discover all replicas and each other.
const SETTLING: Millis = 60_000;
const FAILOVERS: usize = 20;

pub(crate) fn run() {
    for masters in [3, 100, 400] {
        watch(masters);
    }
    for masters in [3, 100] {
        fail_over(masters);
    }
}

/// Returns a world in which discovery has completed.
fn settled(masters: usize) -> World {
    let mut world = World::new(masters);
    world.run_for(SETTLING);
    assert!(world.is_settled(), "the sentinels of {masters} masters");
    world
}

/// Benchmarks five sentinels that monitor a healthy deployment.
fn watch(masters: usize) {
    let seconds = (MASTER_SECONDS / masters).max(10);
    let span = seconds as Millis * 1_000;
    let settled = settled(masters);
    let mut recorded = settled.clone();
    recorded.record();
    let from = recorded.inputs;
    recorded.run_for(span);
    let inputs = recorded.inputs - from;

    let (mut ours, mut limits, mut ratios) = (Vec::new(), Vec::new(), Vec::new());
    for _ in 0..RUNS {
        let (mut world, mut replayed) = (settled.clone(), settled.clone());
        replayed.replay(&recorded);
        for (world, times) in [(&mut world, &mut ours), (&mut replayed, &mut limits)] {
            let from = world.inputs;
            let start = ThreadTime::now();
            world.run_for(span);
            times.push(start.elapsed().as_secs_f64() * 1e9 / seconds as f64);
            assert_eq!(world.inputs - from, inputs, "the replay diverged");
        }
        ratios.push(ours[ours.len() - 1] / limits[limits.len() - 1]);
    }
    let of_real_time = ours.iter().map(|time| time / REAL_TIME).collect();
    let (ours, limit) = (median(ours), median(limits));
    let workload = format!("{SENTINELS} sentinels, {masters} masters");
    let found = |peer, ratio| Comparison { ours, peer, ratio };
    let unit = "virtual second";
    line(
        "sentinel",
        &workload,
        unit,
        "real time",
        &found(REAL_TIME, median(of_real_time)),
    );
    let peer = "limit: the servers and messages alone";
    line("sentinel", &workload, unit, peer, &found(limit, median(ratios)));
}

/// Benchmarks repeated failovers of the first master. Each killed master rejoins as a replica before the next one.
fn fail_over(masters: usize) {
    let mut world = settled(masters);
    let mut times = Vec::new();
    let (mut spans, mut quiet) = (Vec::new(), Vec::new());
    for _ in 0..FAILOVERS {
        let master = world.master(0, 0);
        world.kill(master);
        let from = world.now;
        let start = ThreadTime::now();
        while (0..SENTINELS).any(|host| world.master(host, 0) == master) {
            world.run_for(10);
            assert!(world.now - from < 120_000, "no failover within 120 s");
        }
        times.push(start.elapsed().as_secs_f64() * 1e9);
        spans.push((world.now - from) as f64 * 1e6);
        world.restart(master);
        // Wait until the old master is a replica, and the last failover no longer delays the next.
        world.run_for(45_000);
        let start = ThreadTime::now();
        world.run_for(1_000);
        quiet.push(start.elapsed().as_secs_f64());
    }
    // The cost of the same simulated time without a failover.
    let peer = median(quiet) * median(spans.clone());
    let ours = median(times);
    let workload = format!("a failover among {masters} masters");
    let found = |peer: f64| Comparison {
        ours,
        peer,
        ratio: ours / peer,
    };
    line("sentinel", &workload, "failover", "real time", &found(median(spans)));
    line(
        "sentinel",
        &workload,
        "failover",
        "limit: as long without one",
        &found(peer),
    );
}
