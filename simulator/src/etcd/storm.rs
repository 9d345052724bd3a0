//! etcd storms: random settings and faults.

use alloc::format;
use alloc::string::ToString;
use alloc::vec::Vec;

use super::action::{Change, ClientAction, RevisionAction};
use super::config::RevisionConfig;
use crate::base::config::{Config, Driver};
use crate::base::network::{Address, Rule};
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::raft::action::RaftAction;
use crate::raft::config::RaftConfig;
use crate::scene::action::Action;
use crate::scene::faults::{Draw, Fault, FaultSchedule, Storm, crash, cut, intercept, pause, slow, slow_disk};

/// The duration of a storm: long enough for leases to expire.
pub(crate) const DURATION: Time = 12 * SECOND;

/// The time allowed for convergence after the faults end.
pub(crate) const RECOVERY_TIMEOUT: Time = 40 * SECOND;

/// Generates the storm for a seed.
pub(crate) fn draw(seed: u64) -> Storm {
    let mut draw = Draw::new(seed);
    let mut config = config(&mut draw, seed);
    let schedule = FaultSchedule {
        duration: DURATION,
        mean_gaps_ms: [200, 400, 1_000],
        max_fault_duration: 4 * SECOND,
    };
    let actions = draw.faults(&config, schedule, fault);
    // The members also serve as the disks of the ID workers.
    config.driver = Driver::worst_if(seed % 3 == 2);
    Storm { config, actions }
}

fn config(draw: &mut Draw, seed: u64) -> Config {
    let defaults = RevisionConfig::default();
    let raft = RaftConfig {
        nodes: draw.pick(&[3, 5, 5]),
        prevote: !draw.one_in(3),
        check_quorum: !draw.one_in(3),
        forwarding: !draw.one_in(3),
        snapshot_every: draw.pick(&[0, 20, 50]),
        snapshot_keep: draw.pick(&[0, 5]),
        ..defaults.raft.clone()
    };
    let settings = RevisionConfig {
        consumers: draw.pick(&[0, 2, 3, 5]),
        watchers: draw.pick(&[1, 2, 2]),
        ttl: draw.pick(&[2, 3]) * SECOND,
        margin: draw.pick(&[200, 1_000]) * MILLISECOND,
        work_every: draw.pick(&[100, 300]) * MILLISECOND,
        hold: draw.pick(&[0, 500, 2_000]) * MILLISECOND,
        retention: draw.pick(&[0, 1, 5, 50]),
        raft,
        ..defaults
    };
    let settings = match draw.one_in(4) {
        true => settings,
        false => RevisionConfig {
            proxy: seed % 4 == 3,
            workers: if seed % 5 == 4 { 2 } else { 0 },
            ..worst_case(draw, settings)
        },
    };
    Config {
        seed,
        clients: draw.pick(&[1, 2, 3]),
        keys: draw.pick(&[1, 3]),
        think: draw.pick(&[100 * MILLISECOND, 400 * MILLISECOND]),
        timeout: draw.pick(&[300 * MILLISECOND, SECOND]),
        latency: draw.pick(&[MILLISECOND, 10 * MILLISECOND]),
        jitter: draw.pick(&[MILLISECOND, 40 * MILLISECOND]),
        loss: draw.pick(&[0, 0, 50_000]),
        reordering: draw.pick(&[0, 50_000]),
        disk: draw.pick(&[0, 2 * MILLISECOND, 10 * MILLISECOND]),
        disk_jitter: draw.pick(&[0, 20 * MILLISECOND]),
        ..settings.into()
    }
}

/// Draws the worst behavior of members and clients, and enables the checks of the clients' guarantees.
fn worst_case(draw: &mut Draw, settings: RevisionConfig) -> RevisionConfig {
    let own_session = draw.one_in(2);
    RevisionConfig {
        own_session,
        candidates: draw.pick(&[0, 2, 3]),
        refusals: !draw.one_in(4),
        late: draw.pick(&[0, 20_000, 100_000]),
        overtaking: draw.pick(&[0, 0, 100_000, 500_000]),
        progress_every: draw.pick(&[50 * MILLISECOND, SECOND]),
        probing: draw.one_in(4),
        // A machine that has only a lease ID cannot detect that it was paused.
        drowsy: if own_session { 300 * MILLISECOND } else { 0 },
        served_within: 30 * SECOND,
        ..settings
    }
}

/// Draws a fault and the action that ends it.
fn fault(draw: &mut Draw, config: &Config) -> Fault {
    let (node, other) = (draw.node(config), draw.node(config));
    let client = 1 + draw.below(config.active_clients());
    let (one, two) = (Address::Node(node), Address::Node(other));
    let time = draw.below(80 * MILLISECOND);
    let member = |action| Action::from(RevisionAction::Member(action));
    let order = |action| Action::from(RevisionAction::Client(client, action));
    match draw.below(30) {
        0..5 => crash(node),
        5..9 => (Vec::from([draw.partition(config)]), Some(Action::Heal)),
        9..11 => cut(one, two),
        // The client stops receiving from one member.
        11 => cut(one, Address::Client(client)),
        12..14 => pause(node),
        14..18 => (Vec::from([order(ClientAction::Sleep)]), Some(order(ClientAction::Wake))),
        18..20 => (Vec::from([order(ClientAction::Kill)]), Some(order(ClientAction::Start))),
        20 => slow(one, time),
        21 => slow_disk(node, 4 * time),
        22 => (Vec::from([member(RaftAction::Timeout(node))]), None),
        23 => (Vec::from([member(RaftAction::Transfer { node, to: other })]), None),
        24 => (Vec::from([member(RaftAction::Snapshot(node))]), None),
        25 => {
            let back = draw.below(10).cast_signed();
            (Vec::from([order(ClientAction::Compact(back + 2))]), None)
        }
        26 => (Vec::from([draw.disturb_link(one, two)]), None),
        27..29 => (Vec::from([order(multi_key_txn(draw))]), None),
        _ => {
            let kinds = ["App", "AppResp", "Heartbeat", "News", "Answer"];
            intercept(draw, &kinds, &[Rule::Hold, Rule::Delay(time)], one, &[])
        }
    }
}

/// Draws a multi-key transaction on keys that other operations do not write.
fn multi_key_txn(draw: &mut Draw) -> ClientAction {
    let changes = (1..=2 + draw.below(3)).map(|key| {
        let key = format!("t{key}");
        match draw.below(4) {
            0 => Change::Delete { key },
            value => Change::Put {
                key,
                value: value.to_string(),
            },
        }
    });
    ClientAction::Txn {
        changes: changes.collect(),
        conditions: Vec::new(),
        guarded: false,
    }
}
