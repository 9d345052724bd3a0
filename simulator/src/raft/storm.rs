//! Storms for a Raft group: random settings and faults.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use quorate::raft::{ConfChangeKind, ConfChangeSingle, ConfChangeTransition};

use super::action::RaftAction;
use super::config::{RaftConfig, Reads};
use crate::base::config::{Config, Driver};
use crate::base::message_kind::MessageKind;
use crate::base::network::{Address, Rule};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::kinds::Setup;
use crate::scene::action::Action;
use crate::scene::faults::{Draw, Fault, FaultSchedule, Storm, crash, cut, drift, intercept, pause, slow, slow_disk};
use crate::scene::operation::Op;

/// The duration of a storm.
pub(crate) const DURATION: Time = 2 * SECOND;

/// The time allowed for recovery after a storm.
pub(crate) const RECOVERY_TIMEOUT: Time = 10 * SECOND;

/// Returns the storm for a seed. Of every eight seeds, one changes leaders rapidly, one reboots candidates, one changes
/// the membership continuously, and five mix all faults. The reboots, the membership changes and two of the mixed
/// storms use the worst driver.
pub(crate) fn draw(seed: u64) -> Storm {
    let mut draw = Draw::new(seed);
    let mut storm = match seed % 8 {
        0 => leader_churn(&mut draw, seed),
        2 => reboots(&mut draw, seed),
        4 => reconfigurations(&mut draw, seed),
        _ => mixed(&mut draw, seed),
    };
    storm.config.driver = Driver::worst_if(matches!(seed % 8, 2 | 3 | 4 | 6));
    storm
}

fn mixed(draw: &mut Draw, seed: u64) -> Storm {
    let config = config(draw, seed);
    let schedule = FaultSchedule {
        duration: DURATION,
        mean_gaps_ms: [40, 100, 200],
        max_fault_duration: 600 * MILLISECOND,
    };
    let actions = draw.faults(&config, schedule, fault);
    Storm { config, actions }
}

/// Makes one machine after another lead briefly, often with its appends dropped. So the same indices are filled in many
/// terms, as in figure 3.7 of Ongaro's dissertation. Each message carries one entry, so that one may arrive while the
/// next is lost.
fn leader_churn(draw: &mut Draw, seed: u64) -> Storm {
    let group = RaftConfig {
        nodes: 3,
        // Long enough that no timer expires before the next `timeout` action.
        election_ticks: 30,
        max_message_size: 0,
        ..RaftConfig::default()
    };
    let config = Config {
        seed,
        disk_jitter: draw.pick(&[0, 5 * MILLISECOND]),
        clients: draw.pick(&[0, 2]),
        ..group.into()
    };
    let mut actions = Vec::new();
    let mut at = 0;
    while at < DURATION - 200 * MILLISECOND {
        let node = draw.node(&config);
        let part = |draw: &mut Draw| draw.below(70 * MILLISECOND);
        let silent = if draw.one_in(2) { 0 } else { part(draw) };
        let again = 20 * MILLISECOND + draw.below(20 * MILLISECOND);
        let ends = 40 * MILLISECOND + part(draw);
        for (after, action) in [
            (0, Action::Restart(node)),
            (0, RaftAction::Timeout(node).into()),
            // The first campaign may have been for a term that is already taken.
            (again, RaftAction::Timeout(node).into()),
            (silent, drop_appends(node, Some(Rule::Drop))),
            (ends, Action::Crash(node)),
            (ends, drop_appends(node, None)),
        ] {
            actions.push((at + after, action));
        }
        at += ends + draw.below(20 * MILLISECOND);
    }
    actions.sort_by_key(|(at, _)| *at);
    actions.extend((1..=3).map(|node| (DURATION, Action::Restart(node))));
    Storm { config, actions }
}

/// Makes a machine with a stalled disk campaign, crash, and campaign again at once, while messages from before the
/// crash are delayed.
fn reboots(draw: &mut Draw, seed: u64) -> Storm {
    let group = RaftConfig {
        nodes: 3,
        ..RaftConfig::default()
    };
    let config = Config {
        seed,
        jitter: draw.pick(&[MILLISECOND, 20 * MILLISECOND]),
        loss: draw.pick(&[0, 100_000]),
        duplicates: draw.pick(&[0, 100_000]),
        reordering: draw.pick(&[0, 200_000]),
        clients: 2,
        think: 20 * MILLISECOND,
        ..group.into()
    };
    let mut actions = Vec::new();
    let mut at = 200 * MILLISECOND;
    while at < DURATION - 600 * MILLISECOND {
        let node = draw.node(&config);
        let kind = MessageKind::named(draw.pick(&["App", "Vote", "VoteResp"]));
        let (from, to) = (Vec::from([Address::Node(draw.node(&config))]), Vec::new());
        let release = Action::Release {
            kind,
            from: from.clone(),
            to: to.clone(),
        };
        let rule = Rule::Delay(draw.below(200 * MILLISECOND));
        let slow_disk = |by| Action::SlowDisk { node, by };
        let steps = [
            (0, slow_disk(300 * MILLISECOND)),
            (0, Action::Rule { rule, kind, from, to }),
            (80, RaftAction::Timeout(node).into()),
            (80, Action::Crash(node)),
            (0, slow_disk(0)),
            (10, Action::Restart(node)),
            (0, RaftAction::Timeout(node).into()),
            (50, release),
        ];
        push_steps(draw, &mut at, steps, &mut actions);
        at += draw.below(300 * MILLISECOND);
    }
    Storm { config, actions }
}

/// Changes the membership continuously, while logs are compacted early and machines fall behind.
fn reconfigurations(draw: &mut Draw, seed: u64) -> Storm {
    let group = RaftConfig {
        nodes: draw.pick(&[2, 3]),
        spares: 2,
        prevote: true,
        check_quorum: draw.one_in(2),
        step_down_on_removal: draw.one_in(2),
        max_message_size: draw.pick(&[1 << 20, 1 << 20, 64, 0]),
        snapshot_every: draw.pick(&[0, 1, 3]),
        snapshot_keep: 0,
        ..RaftConfig::default()
    };
    let config = Config {
        seed,
        loss: draw.pick(&[0, 50_000]),
        disk: draw.pick(&[MILLISECOND, 10 * MILLISECOND]),
        clients: 2,
        think: 20 * MILLISECOND,
        ..group.into()
    };
    let schedule = FaultSchedule {
        duration: DURATION,
        mean_gaps_ms: [5, 10, 20],
        max_fault_duration: 400 * MILLISECOND,
    };
    let mut actions = draw.faults(&config, schedule, |draw, config| {
        let node = draw.node(config);
        match draw.below(20) {
            0 => crash(node),
            1 => fault(draw, config),
            _ => (change(draw, config), None),
        }
    });
    // One machine after another falls behind, and often crashes while it catches up.
    let mut at = 400 * MILLISECOND;
    while at < DURATION - 800 * MILLISECOND {
        let node = draw.node(&config);
        let (kind, from, to) = (MessageKind::named("App"), Vec::new(), Vec::from([Address::Node(node)]));
        let release = Action::Release {
            kind,
            from: from.clone(),
            to: to.clone(),
        };
        let rule = Rule::Drop;
        let mut steps = Vec::from([(0, Action::Rule { rule, kind, from, to }), (600, release)]);
        if draw.one_in(2) {
            let slow_disk = |by| Action::SlowDisk { node, by };
            steps.extend([
                (0, slow_disk(100 * MILLISECOND)),
                (150, Action::Crash(node)),
                (0, slow_disk(0)),
                (0, Action::Restart(node)),
                (0, RaftAction::Timeout(node).into()),
            ]);
        }
        push_steps(draw, &mut at, steps, &mut actions);
    }
    actions.sort_by_key(|(at, _)| *at);
    Storm { config, actions }
}

/// Appends actions, each after a random pause of at most its number of milliseconds.
fn push_steps(
    draw: &mut Draw,
    at: &mut Time,
    steps: impl IntoIterator<Item = (u64, Action)>,
    actions: &mut Vec<(Time, Action)>,
) {
    for (longest_pause, action) in steps {
        *at += draw.below(longest_pause * MILLISECOND + 1);
        actions.push((*at, action));
    }
}

/// Returns an action that drops a machine's appends or, without `rule`, lets them through again.
fn drop_appends(node: u64, rule: Option<Rule>) -> Action {
    let (kind, from, to) = (MessageKind::named("App"), Vec::from([Address::Node(node)]), Vec::new());
    match rule {
        Some(rule) => Action::Rule { rule, kind, from, to },
        None => Action::Release { kind, from, to },
    }
}

fn config(draw: &mut Draw, seed: u64) -> Config {
    let nodes = draw.pick(&[3, 5]);
    let reads = draw.pick(&[Reads::Index, Reads::Index, Reads::Log]);
    let spares = draw.pick(&[0, 0, 0, 2]);
    let (prevote, check_quorum) = (draw.one_in(2), draw.one_in(2));
    let group = RaftConfig {
        nodes,
        spares,
        // With neither pre-vote nor check-quorum, a node that is unaware of its removal deposes one leader after
        // another.
        prevote: prevote || (spares > 0 && !check_quorum),
        check_quorum,
        step_down_on_removal: draw.one_in(3),
        forwarding: !draw.one_in(4),
        reads,
        max_message_size: draw.pick(&[1 << 20, 1 << 20, 64, 0]),
        max_inflight: draw.pick(&[256, 256, 4, 1]),
        snapshot_every: draw.pick(&[0, 0, 5, 20]),
        snapshot_keep: draw.pick(&[0, 2, 10]),
        ..RaftConfig::default()
    };
    let world = Config {
        seed,
        latency: draw.pick(&[MILLISECOND, 5 * MILLISECOND]),
        jitter: draw.pick(&[MILLISECOND, 10 * MILLISECOND, 40 * MILLISECOND]),
        loss: draw.pick(&[0, 10_000, 50_000, 150_000]),
        duplicates: draw.pick(&[0, 10_000, 100_000]),
        reordering: draw.pick(&[0, 10_000, 100_000]),
        disk: draw.pick(&[0, MILLISECOND, 10 * MILLISECOND]),
        disk_jitter: draw.pick(&[0, MILLISECOND, 20 * MILLISECOND]),
        ..Config::default()
    };
    let group = RaftConfig {
        wire: draw.one_in(4),
        ..group
    };
    Config {
        clients: draw.pick(&[2, 3, 4]),
        keys: draw.pick(&[1, 2]),
        think: draw.pick(&[20 * MILLISECOND, 80 * MILLISECOND]),
        timeout: draw.pick(&[100 * MILLISECOND, 300 * MILLISECOND]),
        setup: Setup::Raft(group),
        ..world
    }
}

/// Generates a fault and the action that ends it.
fn fault(draw: &mut Draw, config: &Config) -> Fault {
    let Setup::Raft(group) = &config.setup else {
        return (Vec::new(), None);
    };
    let (node, other) = (draw.node(config), draw.node(config));
    let (one, two) = (Address::Node(node), Address::Node(other));
    let time = draw.below(80 * MILLISECOND);
    match draw.below(26) {
        0..5 => crash(node),
        // Crash right after a proposal, while writes are in flight.
        5 => {
            let op = put(draw);
            let actions = Vec::from([RaftAction::Propose { node, op }.into(), Action::Crash(node)]);
            (actions, Some(Action::Restart(node)))
        }
        6..9 => (Vec::from([draw.partition(config)]), Some(Action::Heal)),
        9..11 => cut(one, two),
        11..13 => pause(node),
        13 => slow(one, time),
        14 => slow_disk(node, time),
        15 => drift(draw, node, 200_000),
        16..18 => (Vec::from([RaftAction::Timeout(node).into()]), None),
        18 => (Vec::from([RaftAction::Transfer { node, to: other }.into()]), None),
        19 => (Vec::from([RaftAction::Snapshot(node).into()]), None),
        20 => (Vec::from([draw.disturb_link(one, two)]), None),
        21 => {
            let kinds = ["App", "AppResp", "VoteResp", "Heartbeat", "Snap"];
            intercept(draw, &kinds, &[Rule::Drop, Rule::Hold, Rule::Delay(time)], one, &[two])
        }
        22 => (Vec::from([RaftAction::ForgetLeader(node).into()]), None),
        23 if group.spares == 0 => {
            let op = put(draw);
            (Vec::from([RaftAction::Propose { node, op }.into()]), None)
        }
        _ if group.spares > 0 => (change(draw, config), None),
        _ => (
            Vec::from([RaftAction::Timeout(node).into(), RaftAction::Timeout(other).into()]),
            None,
        ),
    }
}

fn put(draw: &mut Draw) -> Op {
    Op::Put {
        key: "k1".to_string(),
        value: format!("p{},", draw.below(1 << 40)),
    }
}

/// Generates a membership change and proposes it on a random node, because the leader is not known in advance.
fn change(draw: &mut Draw, config: &Config) -> Vec<Action> {
    let count = 1 + draw.below(3);
    let mut changes: Vec<ConfChangeSingle> = Vec::new();
    for _ in 0..count {
        let node_id = draw.node(config);
        let kind = draw.pick(&[
            ConfChangeKind::AddNode,
            ConfChangeKind::AddNode,
            ConfChangeKind::AddLearnerNode,
            ConfChangeKind::RemoveNode,
        ]);
        if changes.iter().all(|change| change.node_id != node_id) {
            changes.push(ConfChangeSingle { kind, node_id });
        }
    }
    let transition = draw.pick(&[
        ConfChangeTransition::Auto,
        ConfChangeTransition::Auto,
        ConfChangeTransition::JointImplicit,
    ]);
    let node = draw.node(config);
    Vec::from([RaftAction::Change {
        node,
        transition,
        changes,
    }
    .into()])
}
