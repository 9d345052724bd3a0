//! The callers' inputs for sessions.

use alloc::vec::Vec;

use super::Client;
use crate::client::connection::{Purpose, State};
use crate::client::context::context;
use crate::client::error::Error;
use crate::client::queue::{PendingRequest, command_size};
use crate::client::session::Place;
use crate::cluster::{Binding, CommandTraits, Instead};

impl Client {
    /// Starts a session, and returns its ID. Commands that are [submitted in it](Self::submit_in) use a dedicated
    /// connection. If that connection is lost, so are the watched keys: the session accepts no more commands, and the
    /// caller must start a new one. In a cluster, a session is bound to the node that serves its first key.
    pub fn session(&mut self) -> u64 {
        let session = self.requests.new_id();
        if !self.session_backlog.takes(&self.connections, session) {
            self.sessions.begin(&mut self.connections, session);
        }
        session
    }

    /// Submits a command in a session, and returns its request ID. `WATCH`, `UNWATCH`, `MULTI`, `EXEC` and `DISCARD`
    /// are allowed here. So is `MONITOR`, whose `Done` is followed by [`Monitored`](crate::client::Output::Monitored) outputs
    /// until the session ends. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownSession`]; [`Error::SessionLost`] if the session's connection was lost; otherwise the same as
    /// for [`submit`](Self::submit).
    pub fn submit_in<A: AsRef<[u8]>>(&mut self, session: u64, argv: &[A], now: u64) -> Result<u64, Error> {
        self.now = now;
        if !self.sessions.contains(session) && !self.session_backlog.contains(session) {
            return Err(Error::UnknownSession(session));
        }
        let argv: Vec<&[u8]> = argv.iter().map(AsRef::as_ref).collect();
        let traits = CommandTraits::of(&argv);
        match traits.instead {
            None => _ = self.check(&argv)?,
            Some((_, Instead::Transaction) | ("watch" | "unwatch" | "monitor", _)) => {}
            Some((name, _)) if self.config.names_causes => return Err(Error::changes_session(name)),
            Some((name, instead)) => return Err(Error::changes_connection(name, instead)),
        }
        let pending = PendingRequest {
            is_idempotent: false,
            ..self.new_request(traits.waits.max_ms()).with_traits(&traits)
        };
        if self.session_backlog.contains(session) {
            self.session_backlog.push(session, pending, &argv);
            self.connections.count_queued(command_size(&argv));
        } else {
            self.run_in(session, pending, argv)?;
        }
        Ok(pending.request)
    }

    /// Begins the sessions of the backlog for which there is room, and returns whether there were any.
    #[inline]
    pub(super) fn resume_sessions(&mut self) -> bool {
        let mut has_resumed = false;
        while let Some((session, commands)) = self.session_backlog.pop(&self.connections) {
            has_resumed = true;
            self.sessions.begin(&mut self.connections, session);
            for (pending, argv) in commands {
                if let Err(error) = self.run_in(session, pending, argv.iter().map(Vec::as_slice).collect()) {
                    self.fail(&pending, error);
                }
            }
        }
        has_resumed
    }

    fn run_in(&mut self, session: u64, mut pending: PendingRequest, argv: Vec<&[u8]>) -> Result<(), Error> {
        if !self.sessions.takes(&self.connections, session, &pending)? {
            self.waits.submit(&mut context!(self), pending, &argv);
            return Ok(());
        }
        let Some(Place {
            index,
            position,
            follows_multi,
        }) = self.sessions.place(&mut context!(self), session, &mut pending, &argv)
        else {
            return Ok(());
        };
        self.invalidate_written(&argv);
        let replaced = self.scans.track_in_session(session, &pending, position, &argv);
        let argv = replaced
            .as_ref()
            .map_or(argv, |command| command.iter().map(Vec::as_slice).collect());
        // `INFO` cannot be sent inside a transaction, so any client that has scanned sends it before `MULTI`.
        let begins_multi = follows_multi || (pending.name == "multi" && position.is_none());
        if (begins_multi && self.scans.has_issued()) || (position.is_none() && pending.binding == Binding::Cursor) {
            self.scans.identify_server(&mut context!(self), index);
        }
        if position.is_none() && pending.binding == Binding::Connection {
            self.waits.writes.cover(&mut context!(self), index, false);
        }
        self.sessions
            .send(&mut context!(self), session, pending, follows_multi, &argv);
        self.open(index);
        Ok(())
    }

    /// Ends a session. Its keys are unwatched, its queued commands do not run, and its pending requests get no reply.
    /// `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownSession`] if the session is unknown or has already ended.
    pub fn end_session(&mut self, session: u64, now: u64) -> Result<(), Error> {
        self.now = now;
        if self.session_backlog.remove(session).is_some() {
            return Ok(());
        }
        let (index, is_clean, waits) = self.sessions.remove(session)?;
        waits.into_iter().for_each(|request| _ = self.waits.cancel(request));
        let is_moving = self.maintenance.is_on_old_endpoint(&self.connections[index]);
        let connection = &mut self.connections[index];
        let requests = connection.queue.iter().map(|pending| pending.request);
        requests.chain([session]).for_each(|request| self.scans.forget(request));
        let is_current = connection.socket.handshake.credentials_version == self.provider.version() && !is_moving;
        if !(is_clean && is_current && connection.is_idle()) {
            connection.queue.clear();
            self.close(index);
        }
        let connection = &mut self.connections[index];
        connection.purpose = Purpose::Dedicated;
        if connection.socket.link.is_none() && connection.state != State::Resolving {
            connection.failures = 0;
            connection.state = State::Disconnected { retry_at: 0 };
        }
        Ok(())
    }
}
