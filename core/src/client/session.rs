//! Sessions: a connection reserved for one caller, on which `WATCH`, `MULTI` and `EXEC` are sent unchanged.

use alloc::vec::Vec;

use super::connection::{Purpose, State};
use super::error::Error;
use super::machine::{Client, Queued};
use super::queue::PendingRequest;
use super::scan::is_scan;
use crate::cluster::{CommandName, CommandTraits, Instead, key_slot, keys_of};
use crate::resp::write_command;

/// The state that a session's commands have set on its connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct SessionState {
    /// Whether the connection was lost, and with it the watched keys.
    is_broken: bool,
    is_watching: bool,
    is_in_multi: bool,
    /// The number of commands since `MULTI`.
    queued: u32,
    is_monitoring: bool,
    /// Whether a command has failed or was cancelled, so that the flags above may be wrong.
    pub(super) has_error: bool,
    /// Whether `MULTI` is held back until a key determines the cluster node.
    is_multi_deferred: bool,
}

impl SessionState {
    fn record(&mut self, name: CommandName) {
        match name {
            "watch" => self.is_watching = true,
            "unwatch" if !self.is_in_multi => self.is_watching = false,
            "multi" => self.is_in_multi = true,
            "exec" | "discard" if self.is_in_multi => {
                (self.is_in_multi, self.is_watching, self.queued) = (false, false, 0);
            }
            "monitor" => self.is_monitoring = true,
            _ => self.queued += u32::from(self.is_in_multi),
        }
    }

    /// Returns whether the server holds no state of the session.
    fn is_clean(self) -> bool {
        self == Self::default()
    }
}

impl Client {
    /// Starts a session, and returns its ID. Commands that are [submitted in it](Self::submit_in) use a dedicated
    /// connection. If that connection is lost, so are the watched keys: the session accepts no more commands, and the
    /// caller must start a new one. In a cluster, a session is bound to the node that serves its first key.
    pub fn session(&mut self) -> u64 {
        let index = self.dedicated_connection();
        let connection = &mut self.connections[index];
        (connection.purpose, connection.slot) = (Purpose::Session(SessionState::default()), None);
        self.last_request += 1;
        self.sessions.insert(self.last_request, index);
        self.last_request
    }

    /// Submits a command in a session, and returns its request ID. `WATCH`, `UNWATCH`, `MULTI`, `EXEC` and `DISCARD`
    /// are allowed here. So is `MONITOR`, whose `Done` is followed by [`Monitored`](super::Output::Monitored) outputs
    /// until the session ends. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownSession`]; [`Error::SessionLost`] if the session's connection was lost; otherwise the same as
    /// for [`submit`](Self::submit).
    pub fn submit_in<A: AsRef<[u8]>>(&mut self, session: u64, argv: &[A], now: u64) -> Result<u64, Error> {
        self.now = now;
        let index = *self.sessions.get(&session).ok_or(Error::UnknownSession(session))?;
        let argv: Vec<&[u8]> = argv.iter().map(AsRef::as_ref).collect();
        let traits = CommandTraits::of(&argv);
        match traits.instead {
            None => _ = self.check(&argv)?,
            Some((_, Instead::Transaction) | ("watch" | "unwatch" | "monitor", _)) => {}
            Some((name, _)) if self.config.names_causes => return Err(Error::changes_session(name)),
            Some((name, instead)) => return Err(Error::changes_connection(name, instead)),
        }
        let connection = &self.connections[index];
        let mut state = match connection.purpose {
            Purpose::Session(state) if !state.is_broken => state,
            _ => return Err(Error::SessionLost(connection.address.clone())),
        };
        let mut pending = PendingRequest {
            is_idempotent: false,
            ..self.new_request(traits.waits.max_ms()).with_traits(&traits)
        };
        let connection = &self.connections[index];
        let is_unbound = self.cluster.is_some() && connection.slot.is_none();
        let can_move = is_unbound && connection.queue.is_empty() && (state.is_clean() || state.is_multi_deferred);
        if is_unbound {
            self.bind_session(index, &argv, can_move);
        }
        let was_multi_deferred = core::mem::take(&mut state.is_multi_deferred);
        let position = state.is_in_multi.then_some(state.queued as usize);
        state.record(traits.name);
        state.is_multi_deferred = can_move && !was_multi_deferred && traits.name == "multi" && argv.len() == 1;
        self.connections[index].purpose = Purpose::Session(state);
        if state.is_multi_deferred {
            self.outputs
                .push_back(Queued::Reply(pending.request, b"+OK\r\n".to_vec()));
            return Ok(pending.request);
        }
        self.invalidate_written(&argv);
        let replaced = self.track_scans(session, &pending, position, &argv);
        let argv = replaced
            .as_ref()
            .map_or(argv, |command| command.iter().map(Vec::as_slice).collect());
        // `INFO` cannot be sent inside a transaction, so any client that has scanned sends it before `MULTI`.
        let begins_multi = was_multi_deferred || (traits.name == "multi" && position.is_none());
        if (begins_multi && self.scans.has_issued()) || (position.is_none() && is_scan(traits.name)) {
            self.identify_server(index);
        }
        pending.skip = u32::from(was_multi_deferred);
        self.push(index, pending, |buffer| {
            if was_multi_deferred {
                write_command(&[b"MULTI"], buffer);
            }
            write_command(&argv, buffer);
        });
        Ok(pending.request)
    }

    /// Updates the scan state for a session's command, which has a `position` if it follows `MULTI`. Returns a
    /// replacement command, if one is needed.
    fn track_scans(
        &mut self,
        session: u64,
        pending: &PendingRequest,
        position: Option<usize>,
        argv: &[&[u8]],
    ) -> Option<Vec<Vec<u8>>> {
        match (pending.name, position) {
            ("exec", _) => self.scans.execute(session, pending.request),
            ("discard", _) => self.scans.forget(session),
            (name, None) if is_scan(name) => return self.scans.begin(pending.request, None, argv, false),
            (name, Some(_)) if is_scan(name) => return self.scans.begin(session, position, argv, false),
            _ => {}
        }
        None
    }

    /// Binds a cluster session to the slot of a command's first key. If `can_move`, a socket to another node is
    /// dropped.
    fn bind_session(&mut self, index: usize, argv: &[&[u8]], can_move: bool) {
        let keys = keys_of(argv).unwrap_or_default();
        let Some(key) = keys.first().and_then(|key| argv.get(key.index as usize)) else {
            return;
        };
        let slot = key_slot(key);
        self.connections[index].slot = Some(slot);
        let is_on_other_node = self.owner_of(slot).as_ref() != Some(&self.connections[index].address);
        if can_move && is_on_other_node && self.close_socket(index) {
            self.discard_socket(index);
            self.connections[index].state = State::Disconnected { retry_at: 0 };
        }
    }

    /// Returns the session that a connection belongs to.
    pub(super) fn session_at(&self, index: usize) -> Option<u64> {
        let found = self.sessions.iter().find(|(_, at)| **at == index);
        found.map(|(session, _)| *session)
    }

    pub(super) fn break_session(&mut self, index: usize) {
        if let Purpose::Session(state) = &mut self.connections[index].purpose {
            state.is_broken = true;
        }
        self.outputs.extend(self.session_at(index).map(Queued::Ended));
    }

    /// Ends the session on a connection, if there is one, because one of its commands failed before being sent. That
    /// may have been its `WATCH` or `MULTI`, without which the later ones must not run.
    pub(super) fn session_skipped_command(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        if matches!(connection.purpose, Purpose::Session(state) if !state.is_broken) {
            let error = Error::SessionLost(connection.address.clone());
            for (pending, _) in connection.queue.extract(|_, is_sent| !is_sent) {
                self.fail(&pending, error.clone());
            }
            self.break_session(index);
        }
    }

    /// Ends a cluster session whose command was redirected: the watched keys may be on another node by now.
    pub(super) fn session_moved(&mut self, index: usize, redirected: &PendingRequest) {
        self.fail(redirected, Error::SessionLost(self.connections[index].address.clone()));
        self.break_session(index);
        self.refresh_map();
        self.poll_router();
    }

    /// Ends a session. Its keys are unwatched, its queued commands do not run, and its pending requests get no reply.
    /// `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownSession`] if the session is unknown or has already ended.
    pub fn end_session(&mut self, session: u64, now: u64) -> Result<(), Error> {
        self.now = now;
        let index = self.sessions.remove(&session).ok_or(Error::UnknownSession(session))?;
        let is_moving = self.is_on_old_endpoint(index);
        let connection = &mut self.connections[index];
        let requests = connection.queue.iter().map(|pending| pending.request);
        requests.chain([session]).for_each(|request| self.scans.forget(request));
        let is_clean = matches!(connection.purpose, Purpose::Session(state) if state.is_clean());
        let is_current = connection.socket.handshake.credentials_version == self.credentials_version && !is_moving;
        // In a cluster, the next session may need another node.
        if !(is_clean && is_current && connection.is_idle() && self.cluster.is_none()) {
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
