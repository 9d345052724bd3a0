//! Redis Cluster storms: random settings and faults.

use alloc::string::ToString;
use alloc::vec::Vec;

use quorate::cluster::SLOTS;
use quorate::cluster::node::Profile;

use super::action::{ClusterAction, Order};
use super::config::ClusterConfig;
use crate::base::config::{Config, Driver};
use crate::base::network::{Address, Rule};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::kinds::Setup;
use crate::scene::action::Action;
use crate::scene::faults::{Draw, Fault, FaultSchedule, Storm, crash, cut, drift, intercept, pause, slow, slow_disk};
use crate::sentinel::action::SentinelAction;

/// The time before the first fault. Masters wait two seconds after a start before they serve.
const WARM_UP: Time = 3 * SECOND;

/// The duration of a storm, including the warm-up.
pub(crate) const DURATION: Time = WARM_UP + 12 * SECOND;

/// The time allowed for convergence after the faults end.
pub(crate) const RECOVERY_TIMEOUT: Time = 90 * SECOND;

/// Generates the storm for a seed.
pub(crate) fn draw(seed: u64) -> Storm {
    let mut draw = Draw::new(seed);
    let mut config = config(&mut draw, seed);
    if seed % 4 == 1 {
        return resharding(draw, config);
    }
    let schedule = FaultSchedule {
        duration: DURATION - WARM_UP,
        mean_gaps_ms: [300, 600, 1_500],
        max_fault_duration: 4 * SECOND,
    };
    let actions = draw.faults(&config, schedule, fault);
    let mut actions: Vec<_> = actions.into_iter().map(|(at, action)| (WARM_UP + at, action)).collect();
    // Chosen without a random draw, so that the other seeds keep their storms.
    if seed.is_multiple_of(12) {
        // An operator reacts to every outage at once.
        let outages = actions
            .iter()
            .filter(|(_, action)| matches!(action, Action::Crash(_) | Action::Pause(_)));
        let times: Vec<Time> = outages
            .map(|(at, _)| (at + draw.below(500 * MILLISECOND)).min(DURATION))
            .collect();
        actions.extend(
            times
                .into_iter()
                .map(|at| (at, ClusterAction::Order(Order::Repair).into())),
        );
        actions.sort_by_key(|(at, _)| *at);
    }
    config.driver = Driver::worst_if(has_worst_disk(seed));
    Storm { config, actions }
}

/// A storm whose faults strike during slot moves. In the others the cluster is rarely healthy enough for one.
fn resharding(mut draw: Draw, mut config: Config) -> Storm {
    let Setup::Cluster(settings) = &mut config.setup else {
        return Storm {
            config,
            actions: Vec::new(),
        };
    };
    settings.spares = 1;
    let (masters, spare) = (settings.masters, settings.machines());
    config.keys = draw.pick(&[2, 4]);
    config.think = draw.pick(&[10, 40]) * MILLISECOND;
    let words = ["cluster", "meet", "10.0.0.1", "6379"].map(ToString::to_string).into();
    let mut actions = Vec::from([(
        0,
        ClusterAction::Machine(SentinelAction::Command { node: spare, words }).into(),
    )]);
    let order = |order| Action::from(ClusterAction::Order(order));
    let move_time = 24 * (config.latency + config.jitter / 2);
    // The first move starts as the masters begin to serve, so its slot is empty and gets its first write meanwhile.
    let mut at = 2 * SECOND;
    while at < DURATION - SECOND {
        let slot = workload_slot(&mut draw, &config);
        let (source, master) = (
            1 + u64::from(slot) * masters / u64::from(SLOTS),
            1 + draw.below(masters),
        );
        let to = draw.pick(&[master, master, spare]);
        actions.push((at, order(Order::MoveSlot { slot, to })));
        for _ in 0..draw.below(4) {
            let victim = draw.pick(&[source, to]);
            let (begin, end) = match draw.below(8) {
                0..3 => crash(victim),
                3..5 => pause(victim),
                5..7 => (Vec::from([order(Order::Restart)]), Some(order(Order::Restart))),
                _ => fault(&mut draw, &config),
            };
            let from = at + move_time / 4 + draw.below(move_time);
            actions.extend(begin.into_iter().map(|action| (from, action)));
            actions.extend(end.map(|action| ((from + draw.below(3 * SECOND)).min(DURATION), action)));
        }
        at += SECOND + draw.below(4 * SECOND);
    }
    actions.sort_by_key(|(at, _)| *at);
    Storm { config, actions }
}

/// Draws the slot of one of the clients' keys.
fn workload_slot(draw: &mut Draw, config: &Config) -> u16 {
    quorate::cluster::key_slot(alloc::format!("k{}", draw.below(config.keys) + 1).as_bytes())
}

fn has_worst_disk(seed: u64) -> bool {
    seed.is_multiple_of(6)
}

/// Draws the settings. Timeouts are a few times shorter than real ones, so that a short run covers more.
fn config(draw: &mut Draw, seed: u64) -> Config {
    let masters = draw.pick(&[3, 3, 3, 4, 5]);
    let settings = ClusterConfig {
        masters,
        replicas: if masters > 3 { 1 } else { draw.pick(&[1, 1, 2]) },
        profile: draw.pick(&[Profile::Redis, Profile::Redis, Profile::Valkey]),
        node_timeout: draw.pick(&[500, 800, 1_500]) * MILLISECOND,
        replica_validity_factor: draw.pick(&[0, 1, 3, 10]),
        require_full_coverage: draw.one_in(2),
        repl_ping_period: draw.pick(&[1, 2]) * SECOND,
        save_every: draw.pick(&[100 * MILLISECOND, SECOND]),
        sync_delay: draw.pick(&[0, SECOND]),
        ..ClusterConfig::default()
    };
    Config {
        seed,
        clients: draw.pick(&[1, 2, 3]),
        think: draw.pick(&[50 * MILLISECOND, 200 * MILLISECOND]),
        timeout: draw.pick(&[300 * MILLISECOND, SECOND]),
        latency: draw.pick(&[MILLISECOND, 5 * MILLISECOND]),
        jitter: draw.pick(&[MILLISECOND, 20 * MILLISECOND]),
        disk: draw.pick(&[0, MILLISECOND, 10 * MILLISECOND]),
        disk_jitter: draw.pick(&[0, 20 * MILLISECOND]),
        ..settings.into()
    }
}

/// Draws a fault and the action that ends it.
fn fault(draw: &mut Draw, config: &Config) -> Fault {
    let Setup::Cluster(settings) = &config.setup else {
        return (Vec::new(), None);
    };
    let (node, other) = (draw.node(config), draw.node(config));
    // The first machines start as masters, which makes them good targets.
    let master = 1 + draw.below(settings.masters);
    let (one, two) = (Address::Node(node), Address::Node(other));
    let time = draw.below(80 * MILLISECOND);
    match draw.below(30) {
        0..4 => crash(node),
        4..8 => crash(master),
        8..12 => (Vec::from([draw.partition(config)]), Some(Action::Heal)),
        12..14 => cut(one, two),
        14 => {
            // Isolate one master, possibly with a client.
            let mut alone = Vec::from([Address::Node(master)]);
            alone.extend(draw.one_in(2).then_some(Address::Client(1)));
            let others = (1..=config.setup.machines())
                .filter(|node| *node != master)
                .map(Address::Node);
            (
                Vec::from([Action::Partition(Vec::from([alone, others.collect()]))]),
                Some(Action::Heal),
            )
        }
        15..17 => pause(node),
        17..19 => pause(master),
        19 => slow(one, time),
        20 => slow_disk(node, 4 * time),
        21 => drift(draw, node, 100_000),
        22 => {
            let jump = SentinelAction::Clock {
                node,
                back: draw.one_in(2),
                by: draw.below(3 * SECOND) / MILLISECOND * MILLISECOND,
            };
            (Vec::from([ClusterAction::Machine(jump).into()]), None)
        }
        23 => {
            // Crash two masters at once, so that elections overlap.
            let next = master % settings.masters + 1;
            (
                Vec::from([Action::Crash(master), Action::Crash(next)]),
                Some(Action::Restart(master)),
            )
        }
        24 => (Vec::from([draw.disturb_link(one, two)]), None),
        25 => {
            let kinds = ["Ping", "Pong", "Fail", "VoteRequest", "Vote", "Stream"];
            intercept(draw, &kinds, &[Rule::Hold, Rule::Delay(time)], one, &[two])
        }
        26 => {
            let words = ["cluster", "failover", draw.pick(&["force", "force", "takeover"])];
            let words = words.iter().take(2 + draw.below(2) as usize).map(ToString::to_string);
            let replica = settings.masters + 1 + draw.below(settings.members() - settings.masters);
            let command = SentinelAction::Command {
                node: replica,
                words: words.collect(),
            };
            (Vec::from([ClusterAction::Machine(command).into()]), None)
        }
        // Redis saves `CLUSTER SETSLOT` without `fsync`, so no invariant about moved slots holds on a disk
        // that loses such writes.
        27.. if has_worst_disk(config.seed) => crash(master),
        27..29 => {
            let slot = workload_slot(draw, config);
            let order = Order::MoveSlot { slot, to: master };
            (Vec::from([ClusterAction::Order(order).into()]), None)
        }
        _ => {
            let slots = 1 + draw.below(u64::from(SLOTS) / 1_000) as u16;
            let order = Order::Reshard { slots, to: master };
            (Vec::from([ClusterAction::Order(order).into()]), None)
        }
    }
}
