//! What a program does from the start of a drill's incident, and when it works again.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::system::System;
use super::targets::Purpose;
use crate::base::time::{SECOND, Time};

/// A program should work again this long after the servers are ready. Sentinels take about as long to demote an old
/// master.
pub(crate) const MAX_IDLE: Time = 15 * SECOND;
/// After that, fewer successes than these may be only its cleanup.
const MIN_LATE_SUCCESSES: u64 = 3;

/// Something that a guest does or gets.
#[derive(Clone, Copy)]
pub(super) enum Activity<'a> {
    Connected,
    /// It asked a sentinel, or fetched the slot map.
    LookedUp,
    /// It subscribed, blocked or watched.
    Listened,
    Requested,
    Succeeded(Purpose),
    /// It got an error reply with this code.
    Refused(&'a str),
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Recovery {
    /// The least success that shows the program at work, and the machines on which it counts.
    pub(crate) work: Purpose,
    pub(crate) machines: Vec<u64>,
    /// Whether a success counts only after a redirect.
    pub(crate) awaits_redirect: bool,
    /// Whether the program had subscribed, blocked or watched, and has not done so again.
    pub(crate) lacks_listener: bool,
    /// The master or leader that is replaced.
    pub(crate) replaced: Option<u64>,
    /// A replaced Redis master may still acknowledge writes, which will be lost.
    pub(crate) is_redis: bool,
    pub(crate) started_at: Time,
    /// Since when a program can work again.
    pub(crate) ready_at: Option<Time>,
    /// Why the incident could not start.
    pub(crate) error: Option<String>,
    pub(crate) seen: Seen,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Seen {
    last_success: Time,
    longest_pause: Time,
    has_recovered: bool,
    last_error: Option<(String, u64)>,
    has_connected: bool,
    has_looked_up: bool,
    /// The following are counted from `ready_at`.
    errors: u64,
    pub(crate) has_late_error: bool,
    pub(crate) successes: u64,
    connections_to_old: u64,
    requests_to_old: u64,
}

impl Recovery {
    pub(super) fn note(&mut self, node: u64, activity: Activity<'_>, now: Time) {
        let (seen, is_ready) = (&mut self.seen, self.ready_at.is_some());
        let is_late = self.ready_at.is_some_and(|at| now - at >= MAX_IDLE);
        let to_old = u64::from(is_ready && self.replaced == Some(node));
        match activity {
            Activity::Connected => {
                seen.has_connected |= is_ready && self.machines.contains(&node);
                seen.connections_to_old += to_old;
            }
            Activity::LookedUp => seen.has_looked_up = true,
            Activity::Listened => self.lacks_listener = false,
            Activity::Requested => seen.requests_to_old += to_old,
            // Clients get this once for each script that they have to load again.
            Activity::Refused("NOSCRIPT") if seen.has_recovered || !is_late => {}
            Activity::Refused(code) => {
                self.awaits_redirect &= !matches!(code, "MOVED" | "ASK");
                seen.errors += u64::from(is_ready);
                seen.has_late_error |= is_late;
                seen.last_error = Some((code.into(), node));
            }
            Activity::Succeeded(Purpose::Write) if to_old > 0 && self.is_redis => {}
            Activity::Succeeded(purpose)
                if purpose >= self.work && self.machines.contains(&node) && !seen.has_recovered =>
            {
                seen.longest_pause = seen.longest_pause.max(now - seen.last_success.max(self.started_at));
                seen.last_success = now;
                seen.successes += u64::from(is_ready && !self.awaits_redirect);
                seen.has_recovered = seen.successes >= if is_late { MIN_LATE_SUCCESSES } else { 1 };
            }
            Activity::Succeeded(_) => {}
        }
    }

    /// Returns the longest time without a success, if the program has worked again.
    pub(crate) fn downtime(&self) -> Option<Time> {
        self.seen.has_recovered.then_some(self.seen.longest_pause)
    }

    /// Returns what the program has done. A closed port cannot tell who tries it, so this says nothing about that.
    pub(crate) fn describe(&self, system: System) -> String {
        let seen = &self.seen;
        let role = if system == System::Etcd { "leader" } else { "master" };
        let error = seen
            .last_error
            .as_ref()
            .map(|(code, node)| format!("{code} from machine {node}"));
        let behaviour = match (error, self.ready_at) {
            _ if seen.has_recovered && self.lacks_listener => {
                return "got replies again, but sent no new subscription, watch or blocking read".into();
            }
            (Some(error), _) if seen.has_recovered => {
                return format!("got replies again after {error}, but still failed");
            }
            _ if seen.has_recovered => return "got replies again, but still failed".into(),
            (Some(error), None) => return format!("ended during the incident, after {error}"),
            (None, None) => return "ended during the incident".into(),
            _ if self.awaits_redirect => return "got no redirect for a slot that moved".into(),
            (Some(error), _) if seen.errors > 1 => format!("kept getting {error}"),
            _ if seen.successes > 0 => return "ended right after its first success".into(),
            _ if seen.connections_to_old > 1 => format!("kept connecting to the old {role}"),
            _ if seen.requests_to_old > 1 => format!("kept sending to the old {role}"),
            (Some(error), _) => format!("stopped working after {error}"),
            _ if seen.has_connected => "connected again, but did not resume its work".into(),
            _ if self.replaced.is_some() => format!("never reached the new {role}"),
            _ => "never connected again".into(),
        };
        behaviour
            + match system {
                System::Sentinel if !seen.has_looked_up => "; never asked a sentinel",
                System::Cluster if !seen.has_looked_up => "; never fetched the slot map",
                _ => "",
            }
    }
}
