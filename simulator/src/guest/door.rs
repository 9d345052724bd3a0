//! The methods of a world for its guests.

use alloc::format;

use super::action::GuestAction;
use super::journal::Findings;
use super::lobby::GuestOutput;
use crate::action::Action;
use crate::error::Error;
use crate::time::{SECOND, Time};
use crate::world::World;

impl World {
    /// Connects a guest to a machine, by its number or by the address that others name it with. Says what the connection is called. Servers and
    /// sentinels speak RESP, members of etcd the HTTP of its gateway. In actions, all guests are `c200`.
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
    /// [`Error::UnknownNode`]; [`Error::InvalidAction`] for what is no address, and in a world of Raft.
    pub fn connect(&mut self, address: &str) -> Result<u64, Error> {
        let host = address.split(':').next().unwrap_or(address);
        let node = host.parse().ok().or_else(|| crate::redis::node_at(host));
        let node = node.ok_or_else(|| {
            Error::InvalidAction(format!("expected a machine as 1 or 10.0.0.1:6379, found {address:?}"))
        })?;
        self.engine.guests.shared.outputs.get_or_insert_default();
        let link = self.engine.guests.last + 1;
        self.apply(Action::Guest(link, GuestAction::Connect(node)))?;
        // A program cannot go back in time with it.
        self.keep_no_checkpoints();
        Ok(link)
    }

    /// A guest writes, in whatever pieces. What is written to a closed connection is passed over.
    ///
    /// # Errors
    /// [`Error::InvalidAction`] for a connection that was never made.
    pub fn write(&mut self, link: u64, bytes: &[u8]) -> Result<(), Error> {
        match bytes {
            [] => Ok(()),
            _ => self.apply(Action::Guest(link, GuestAction::Write(bytes.into()))),
        }
    }

    /// A guest closes a connection.
    ///
    /// # Errors
    /// As [`write`](Self::write).
    pub fn disconnect(&mut self, link: u64) -> Result<(), Error> {
        self.apply(Action::Guest(link, GuestAction::Close))
    }

    /// The next thing that has come to a guest.
    pub fn poll_guests(&mut self) -> Option<GuestOutput> {
        self.engine.guests.shared.outputs.as_mut()?.pop_front()
    }

    /// From now on guests are told that the machines are at these ports of 127.0.0.1, in their order.
    pub fn announce(&mut self, ports: &[u16]) {
        self.engine.guests.shared.ports.0 = ports.into();
    }

    /// Has [`serve_guests`](Self::serve_guests) do an action after a time. It is left out if it makes no sense by then, as the crash of a machine that is
    /// down.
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

    /// Lets `least` pass, and then up to `most` more while guests wait for the world: for a reply that depends on no other guest, or for half a second after
    /// they were refused. Says whether they still wait.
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
            let wanted = if guests.is_owed() {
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

    /// What went wrong for guests. What is lost shows only in the end, so a copy of the world goes on: for half a minute as it is, and then mended and with
    /// all machines up, until they agree.
    pub fn findings(&self) -> Findings {
        let (mut end, journal) = (self.branch(), &self.engine.guests.shared.journal);
        if journal.has_writes() {
            end.run_for(30 * SECOND);
            crate::storm::calm_down(&mut end);
        }
        let masters = end
            .engine
            .scene
            .servers()
            .iter()
            .filter(|server| server.follows().is_none());
        journal.findings(|write| masters.clone().any(|master| master.data().writes.contains_key(&write)))
    }
}
