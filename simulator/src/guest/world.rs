//! The methods of `World` for guests.

use alloc::format;

use super::action::GuestAction;
use super::connections::GuestOutput;
use super::journal::Findings;
use crate::action::Action;
use crate::error::Error;
use crate::time::{SECOND, Time};
use crate::world::World;

impl World {
    /// Connects a guest (an external program) to a machine, given its number or its simulated address. Returns the
    /// connection's number. Servers and sentinels speak RESP, and etcd members speak the HTTP of etcd's gateway. In
    /// actions, all guests have the address `c200`.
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
        self.apply(Action::Guest(link, GuestAction::Connect(node)))?;
        // An external program cannot be rewound, so checkpoints are of no use.
        self.disable_checkpoints();
        Ok(link)
    }

    /// Writes a guest's bytes to a connection. They may be split at any point. Writes to a closed connection are
    /// ignored.
    ///
    /// # Errors
    /// [`Error::InvalidAction`] if the connection was never opened.
    pub fn write(&mut self, link: u64, bytes: &[u8]) -> Result<(), Error> {
        match bytes {
            [] => Ok(()),
            _ => self.apply(Action::Guest(link, GuestAction::Write(bytes.into()))),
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
        self.engine.guests.shared.ports.0 = ports.into();
    }

    /// Schedules an action for [`serve_guests`](Self::serve_guests) to apply `after` microseconds from now. It is
    /// skipped if it is not possible by then, such as crashing a machine that is down.
    ///
    /// # Errors
    /// [`Error::InvalidAction`], [`Error::UnknownNode`], [`Error::UnknownClient`].
    pub fn plan(&mut self, after: Time, action: &str) -> Result<(), Error> {
        let action = Action::parse(self.kind(), action).map_err(Error::InvalidAction)?;
        if let Err(error @ (Error::UnknownNode(_) | Error::UnknownClient(_))) = self.engine.check_action(&action) {
            return Err(error);
        }
        let (at, planned) = (self.now().saturating_add(after), &mut self.engine.guests.planned);
        planned.insert(planned.partition_point(|(other, _)| *other <= at), (at, action));
        Ok(())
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
            while let Some((_, action)) = self
                .engine
                .guests
                .planned
                .front()
                .filter(|(at, _)| *at <= self.now())
                .cloned()
            {
                self.engine.guests.planned.pop_front();
                let _ = self.apply(action);
            }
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
            let next = [self.next_moment(), guests.planned.front().map(|(at, _)| *at)];
            self.run_until(next.into_iter().flatten().fold(until, Time::min));
        }
    }

    /// Returns the guests' lost, repeated and redirected commands.
    ///
    /// Lost writes show only after recovery, so this runs a copy of the world: for 30 seconds as it is, and then with
    /// all faults healed and all machines up until they converge.
    pub fn findings(&self) -> Findings {
        let (mut copy, journal) = (self.branch(), &self.engine.guests.shared.journal);
        if journal.has_writes() {
            copy.run_for(30 * SECOND);
            crate::storm::heal_and_recover(&mut copy);
        }
        let masters = copy
            .engine
            .scene
            .servers()
            .iter()
            .filter(|server| server.follows().is_none());
        journal.findings(|write| {
            masters
                .clone()
                .any(|master| master.data().writes().contains_key(&write))
        })
    }
}
