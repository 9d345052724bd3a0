//! Sentinel storms: random settings and faults.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use quorate::sentinel::Profile;

use super::action::SentinelAction;
use super::config::SentinelConfig;
use crate::base::config::{Config, Driver};
use crate::base::network::{Address, Rule};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::kinds::Setup;
use crate::redis::host_name;
use crate::scene::action::Action;
use crate::scene::faults::{Draw, Fault, FaultSchedule, Storm, crash, cut, drift, intercept, pause, slow, slow_disk};

/// The time before the first fault, in which sentinels discover each other and all replicas. No invariant holds
/// earlier: each sentinel may consider itself a majority of one (redis/redis#6459), and a replica that is unknown when
/// its master dies is never discovered.
const WARM_UP: Time = 5 * SECOND;

/// The duration of a storm, including the warm-up.
pub(crate) const DURATION: Time = WARM_UP + 12 * SECOND;

/// The time allowed for convergence after the faults end.
pub(crate) const RECOVERY_TIMEOUT: Time = 90 * SECOND;

/// Generates the storm for a seed.
pub(crate) fn draw(seed: u64) -> Storm {
    let mut draw = Draw::new(seed);
    let mut config = config(&mut draw, seed);
    let schedule = FaultSchedule {
        duration: DURATION - WARM_UP,
        mean_gaps_ms: [300, 600, 1_500],
        max_fault_duration: 4 * SECOND,
    };
    let actions = draw.faults(&config, schedule, fault);
    let mut actions: Vec<_> = actions.into_iter().map(|(at, action)| (WARM_UP + at, action)).collect();
    // Chosen without a random draw, so that the other seeds keep their storms.
    if seed.is_multiple_of(12) {
        actions.extend(deployment(&mut draw, &config));
        actions.sort_by_key(|(at, _)| *at);
    }
    config.driver = Driver::worst_if(seed.is_multiple_of(6));
    Storm { config, actions }
}

/// Returns actions that imitate real deployments: replicas that announce host names, transactions in the stream,
/// snapshots that take longer to load than `repl-timeout`, and a sentinel's disk that stalls for longer than
/// `down-after`.
fn deployment(draw: &mut Draw, config: &Config) -> Vec<(Time, Action)> {
    let Setup::Sentinel(settings) = &config.setup else {
        return Vec::new();
    };
    let command = |at: Time, node: u64, text: &str| {
        let words = text.split(' ').map(ToString::to_string).collect();
        (at, Action::from(SentinelAction::Command { node, words }))
    };
    let (servers, mut actions) = (settings.all_servers(), Vec::new());
    let (has_names, load_time) = (!draw.one_in(3), draw.pick(&[0, 5 * SECOND]));
    for node in 1..=servers {
        let key_load_delay = load_time / config.keys;
        let timeouts = "repl-timeout 3 repl-ping-replica-period 1";
        let options = format!("stream-transactions 1 {timeouts} key-load-delay {key_load_delay}");
        actions.push(command(0, node, &format!("config set {options}")));
        if has_names {
            actions.push(command(
                0,
                node,
                &format!("config set replica-announce-ip {}", host_name(node)),
            ));
        }
    }
    for node in servers + 1..=settings.machines() {
        actions.push(command(0, node, "sentinel config set resolve-hostnames yes"));
    }
    let (node, at) = (servers + 1 + draw.below(settings.sentinels), WARM_UP - 2 * SECOND);
    actions.extend([
        (
            at,
            Action::SlowDisk {
                node,
                by: settings.down_after + SECOND,
            },
        ),
        command(at, node, "sentinel flushconfig"),
        (at + MILLISECOND, Action::SlowDisk { node, by: 0 }),
    ]);
    actions
}

/// Draws the settings. Sentinels run a few times faster than real ones, so that a short run covers more.
fn config(draw: &mut Draw, seed: u64) -> Config {
    let groups = draw.pick(&[1, 1, 1, 2]);
    let servers = draw.pick(&[2, 3, 3, 4]);
    let sentinels = draw.pick(&[3, 3, 5]);
    let settings = SentinelConfig {
        servers,
        sentinels,
        groups,
        quorum: draw.pick(&[1, 2, 2, 3]),
        down_after: draw.pick(&[500, 800, 1_500]) * MILLISECOND,
        failover_timeout: draw.pick(&[1_500, 3_000]) * MILLISECOND,
        parallel_syncs: draw.pick(&[1, 2]),
        profile: Profile::Strict,
        min_replicas_to_write: draw.pick(&[0, 0, 1, 2]).min(servers - 1),
        min_replicas_max_lag: draw.pick(&[1, 2, 3]),
        priorities: draw.pick(&[Vec::from([100]), Vec::from([100, 50, 100]), Vec::from([100, 0, 100])]),
        save_every: draw.pick(&[0, 100 * MILLISECOND, SECOND]),
        sync_delay: draw.pick(&[0, SECOND]),
        info_period: draw.pick(&[1_000, 2_000]) * MILLISECOND,
        ping_period: draw.pick(&[200, 500]) * MILLISECOND,
        ask_period: draw.pick(&[200, 1_000]) * MILLISECOND,
        publish_period: draw.pick(&[400, 1_000]) * MILLISECOND,
        tilt_trigger: 2 * SECOND,
        tilt_period: draw.pick(&[1_000, 4_000]) * MILLISECOND,
        ..SentinelConfig::default()
    };
    Config {
        seed,
        clients: draw.pick(&[1, 2, 3]),
        think: draw.pick(&[100 * MILLISECOND, 300 * MILLISECOND]),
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
    let Setup::Sentinel(settings) = &config.setup else {
        return (Vec::new(), None);
    };
    let (node, other) = (draw.node(config), draw.node(config));
    let first = settings.all_servers() + 1;
    let sentinel = first + draw.below(settings.sentinels);
    // The first machine of each group starts as its master, which makes it a good target.
    let master = settings.first_master(draw.below(settings.groups));
    let (one, two) = (Address::Node(node), Address::Node(other));
    let time = draw.below(80 * MILLISECOND);
    match draw.below(26) {
        0..4 => crash(node),
        4..6 => crash(master),
        6..8 => crash(sentinel),
        8..12 => (Vec::from([draw.partition(config)]), Some(Action::Heal)),
        12..14 => cut(one, two),
        14..16 => pause(node),
        16 => pause(master),
        17 => slow(one, time),
        18 => slow_disk(sentinel, 4 * time),
        19 => drift(draw, sentinel, 100_000),
        20 => {
            let jump = SentinelAction::Clock {
                node: sentinel,
                back: draw.one_in(2),
                by: draw.below(6 * SECOND) / MILLISECOND * MILLISECOND,
            };
            (Vec::from([jump.into()]), None)
        }
        21 => {
            // Crash several masters at once, so that elections overlap.
            let masters = (0..settings.groups).map(|group| settings.first_master(group));
            (masters.map(Action::Crash).collect(), Some(Action::Restart(master)))
        }
        22 => (Vec::from([draw.disturb_link(one, two)]), None),
        23 => {
            let kinds = ["Ask", "AskReply", "Hello", "Stream", "Slaveof", "InfoReply"];
            intercept(draw, &kinds, &[Rule::Hold, Rule::Delay(time)], one, &[two])
        }
        24 => (
            Vec::from([Action::Crash(node), Action::Wipe(node)])
                .into_iter()
                .take(if node < first { 2 } else { 1 })
                .collect(),
            Some(Action::Restart(node)),
        ),
        _ => {
            let words = ["CONFIG", "SET", "replica-priority", draw.pick(&["1", "0", "100"])];
            let node = master + draw.below(settings.servers);
            let words = words.iter().map(ToString::to_string).collect();
            (Vec::from([SentinelAction::Command { node, words }.into()]), None)
        }
    }
}
