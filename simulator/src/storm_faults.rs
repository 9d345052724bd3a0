//! The faults that the storms of all kinds share, each with the action that ends it.

use alloc::vec::Vec;

use crate::action::Action;
use crate::network::{Address, Rule};
use crate::payload::MessageKind;
use crate::storm::{Draw, Fault};
use crate::time::Time;

pub(crate) fn crash(node: u64) -> Fault {
    (Vec::from([Action::Crash(node)]), Some(Action::Restart(node)))
}

pub(crate) fn pause(node: u64) -> Fault {
    (Vec::from([Action::Pause(node)]), Some(Action::Resume(node)))
}

pub(crate) fn cut(from: Address, to: Address) -> Fault {
    (Vec::from([Action::Cut { from, to }]), Some(Action::Mend { from, to }))
}

pub(crate) fn slow(address: Address, by: Time) -> Fault {
    let slow = |by| Action::Slow { address, by };
    (Vec::from([slow(by)]), Some(slow(0)))
}

pub(crate) fn slow_disk(node: u64, by: Time) -> Fault {
    let slow = |by| Action::SlowDisk { node, by };
    (Vec::from([slow(by)]), Some(slow(0)))
}

/// Lets a clock drift for good, by up to `most` parts per million either way.
pub(crate) fn drift(draw: &mut Draw, node: u64, most: u64) -> Fault {
    let parts_per_million = draw.below(2 * most) as i64 - most as i64;
    let drift = Action::Drift {
        node,
        parts_per_million,
    };
    (Vec::from([drift]), None)
}

/// Applies one of `rules` to one of these kinds of messages. An empty `to` means all receivers.
pub(crate) fn intercept(draw: &mut Draw, kinds: &[&str], rules: &[Rule], from: Address, to: &[Address]) -> Fault {
    let kind = MessageKind::named(draw.pick(kinds));
    let (from, to) = (Vec::from([from]), Vec::from(to));
    let rule = Action::Rule {
        rule: draw.pick(rules),
        kind,
        from: from.clone(),
        to: to.clone(),
    };
    (Vec::from([rule]), Some(Action::Release { kind, from, to }))
}
