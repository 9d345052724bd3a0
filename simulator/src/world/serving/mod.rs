//! The methods of `World` for guests, which a listener calls: connections, the clock, planned actions and incidents.

mod drill_run;
mod failover;
mod incident;
pub(super) mod memory;
mod plans;
mod secrets;
mod socket_faults;

use alloc::format;
use alloc::vec::Vec;

use super::World;
use crate::base::error::Error;
use crate::base::time::{MILLISECOND, SECOND, Time};
use crate::guests::addresses::may_name_port;
use crate::guests::connections::GuestOutput;
use crate::kinds::Kind;
use crate::scene::action::Action;
use crate::scene::action::guest::GuestAction;
use crate::scene::action::guest_setting::GuestSetting;

/// The most that [`World::keep_time`] runs ahead of the real clock.
const MAX_LEAD: Time = 2 * MILLISECOND;
/// A call of it that is this late shows an overloaded machine.
const MIN_STALL: Time = 250 * MILLISECOND;

impl World {
    /// Connects a guest (an external program) to a machine, given its number or its simulated address. Returns the
    /// connection's number. Servers and sentinels speak RESP, and etcd members speak the HTTP of etcd's gateway, or
    /// the frames of one gRPC call. In actions, all guests have the address `c200`.
    ///
    /// ```
    /// use quorate_simulator::{GuestOutput, World};
    ///
    /// let mut world = World::from_script("sentinel")?;
    /// let link = world.connect("10.0.0.1:6379")?;
    /// world.write(link, b"INCR visits\r\n")?;
    /// world.serve_guests(0, 1_000_000);
    /// assert_eq!(world.poll_guests(), Some(GuestOutput::Connected(link)));
    /// assert_eq!(world.poll_guests(), Some(GuestOutput::Data(link, b":1\r\n".into())));
    /// # Ok::<(), quorate_simulator::Error>(())
    /// ```
    ///
    /// # Errors
    /// [`Error::UnknownNode`]; [`Error::InvalidAction`] if the address is invalid or this is a Raft world.
    pub fn connect(&mut self, address: &str) -> Result<u64, Error> {
        let host = address.split(':').next().unwrap_or(address);
        let node = host.parse().ok().or_else(|| crate::redis::node_at(host));
        let node = node.ok_or_else(|| {
            Error::InvalidAction(format!(
                "expected a machine such as 1 or 10.0.0.1:6379, found {address:?}"
            ))
        })?;
        self.engine.guests.shared.outputs.get_or_insert_default();
        let link = self.engine.guests.last + 1;
        self.apply(Action::Guest(link, GuestAction::Connect(self.reached_at(node))))?;
        // An external program cannot be rewound, so checkpoints are of no use.
        self.disable_checkpoints();
        Ok(link)
    }

    /// Writes a guest's bytes to a connection. They may be split at any point. Writes to a closed connection are
    /// ignored. The world gets a stand-in for each password in them, so that its script has none.
    ///
    /// # Errors
    /// [`Error::InvalidAction`] if the connection was never opened.
    pub fn write(&mut self, link: u64, bytes: &[u8]) -> Result<(), Error> {
        let bytes = self.engine.guests.filter(link, bytes);
        self.record_ports(link, &bytes)?;
        match bytes.is_empty() {
            true => Ok(()),
            false => self.apply(Action::Guest(link, GuestAction::Write(bytes))),
        }
    }

    /// Closes a guest's connection.
    ///
    /// # Errors
    /// [`Error::InvalidAction`] if the connection was never opened.
    pub fn disconnect(&mut self, link: u64) -> Result<(), Error> {
        self.apply(Action::Guest(link, GuestAction::Close))
    }

    /// Returns the next output for the guests, if there is one.
    pub fn poll_guests(&mut self) -> Option<GuestOutput> {
        self.engine.guests.shared.outputs.as_mut()?.pop_front()
    }

    /// Sets the machines' ports on 127.0.0.1, in the order of their numbers. Later replies to guests contain these
    /// instead of the simulated addresses.
    pub fn announce(&mut self, ports: &[u16]) {
        self.engine.guests.shared.ports.numbers = ports.into();
    }

    /// Sets the host that replies name with those ports, instead of 127.0.0.1.
    pub fn announce_host(&mut self, host: &str) {
        self.engine.guests.shared.ports.host = Some(host.into());
    }

    /// Makes etcd's member list name those ports with `https`.
    pub fn announce_tls(&mut self) {
        self.engine.guests.shared.ports.has_tls = true;
    }

    /// Takes the number of bytes that wait because a guest does not read. Its JSON watch is paused at 1 MiB, and
    /// catches up once 0 is reported.
    pub fn report_unsent(&mut self, link: u64, bytes: u64) {
        if self.engine.guests.reacts_to_unsent(link, bytes) {
            // It fails only for a connection that was never opened.
            _ = self.apply(Action::Guest(link, GuestAction::Unread(bytes)));
        }
    }

    /// Runs for `least` microseconds, and then for up to `most` more while guests are waiting. Returns whether they
    /// still are.
    ///
    /// A guest is waiting while it expects a reply that depends on no other guest, and for half a second after it was
    /// refused.
    pub fn serve_guests(&mut self, least: Time, most: Time) -> bool {
        let least = self.now().saturating_add(least);
        let most = least.saturating_add(most);
        loop {
            self.apply_due_plans();
            self.start_due_drill();
            self.advance_incident();
            self.follow_activities();
            let guests = &self.engine.guests;
            let wanted = if guests.has_pending_reply() {
                Time::MAX
            } else {
                guests.shared.busy_until
            };
            let until = wanted.clamp(least, most);
            if until <= self.now() {
                return wanted > self.now();
            }
            self.run_until(self.next_for_guests().min(until));
        }
    }

    /// Keeps the world's clock in step with a real one, on which `passed` microseconds have gone by since the last
    /// call. Returns the real time after which to call it again, unless a guest acts first.
    ///
    /// With `may_lead`, the world runs up to two milliseconds ahead while guests are waiting. That saves a timer for
    /// each reply, and is too little for a timeout or an expiry to depend on.
    pub fn keep_time(&mut self, passed: Time, may_lead: bool) -> Time {
        let (lead, late) = (self.engine.guests.lead, passed.saturating_sub(self.engine.guests.sleep));
        if let Some(trial) = self.engine.guests.shared.activities.followed_trial()
            && late >= MIN_STALL
        {
            trial.note_stall(late);
        }
        self.serve_guests(passed.saturating_sub(lead), 0);
        let (mut lead, now) = (lead.saturating_sub(passed), self.now());
        if may_lead {
            self.serve_guests(0, MAX_LEAD - lead);
            lead += self.now() - now;
        }
        self.engine.guests.lead = lead;
        let ahead = self.next_for_guests().saturating_sub(self.now());
        self.engine.guests.sleep = ahead.saturating_add(lead).min(SECOND);
        self.engine.guests.sleep
    }

    /// Returns the machines that are down. Their ports refuse connections. In a managed system, 1 is the endpoint.
    /// During the incident `proxy-outage` there are none, and the world closes each connection instead.
    pub fn down_machines(&self) -> Vec<u64> {
        let incident = self.engine.guests.incident.as_ref();
        if incident.is_some_and(|incident| incident.steps.is_behind_proxy && !incident.is_over()) {
            return Vec::new();
        }
        Vec::from_iter((1..=self.node_count()).filter(|node| !self.engine.scene.is_up(self.reached_at(*node))))
    }

    /// Returns the machines that are paused, or whose link to the guests is cut. A driver holds back what it would send
    /// in their name, such as the answer to an HTTP/2 `PING`.
    pub fn silent_machines(&self) -> Vec<u64> {
        Vec::from_iter((1..=self.node_count()).filter(|node| self.engine.is_silent_to_guests(*node)))
    }

    /// Returns the time of the next event or planned action.
    fn next_for_guests(&self) -> Time {
        let guests = &self.engine.guests;
        let step = guests
            .incident
            .as_ref()
            .map(|incident| incident.due)
            .filter(|due| *due > self.now());
        let times = [self.next_moment(), guests.schedule.next_time(), step];
        times.into_iter().flatten().min().unwrap_or(Time::MAX)
    }
}

impl World {
    /// Adds the announced ports to the script, if a write may name one of them. Other scripts stay free of them.
    pub(super) fn record_ports(&mut self, link: u64, bytes: &[u8]) -> Result<(), Error> {
        if self.kind() == Kind::Revision {
            return Ok(());
        }
        let is_opened = (1..=self.engine.guests.last).contains(&link);
        let shared = &self.engine.guests.shared;
        let (announced, recorded) = (&shared.ports.numbers, &shared.recorded_ports);
        if !is_opened || announced.is_empty() || *announced == recorded.ports || !may_name_port(bytes) {
            return Ok(());
        }
        let setting = GuestSetting::Ports(announced.clone());
        self.apply(Action::Guest(0, GuestAction::Set(setting)))
    }
}
