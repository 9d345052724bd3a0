//! The callers' inputs for sessions, and the backlog in which those may wait.

use alloc::string::String;
use alloc::vec::Vec;
use core::iter::once;

use super::Client;
use super::scripts::shortened;
use crate::client::connections::command_queue::{PendingRequest, RequestKind, command_size};
use crate::client::connections::connection::{Purpose, State};
use crate::client::context::context;
use crate::client::reports::error::Error;
use crate::client::requests::key_prefix::Submission;
use crate::client::requests::lookups::Way;
use crate::client::sessions::backlog::Caller;
use crate::client::sessions::session::{Place, Route, with_command};
use crate::client::settings::config::Servers;
use crate::cluster::Redirect;
use crate::command::{Binding, CommandTraits, Instead};
use crate::resp::write_command;

impl Client {
    /// Starts a session, and returns its ID. Commands that are [submitted in it](Self::submit_in) use a dedicated
    /// connection. If that connection is lost, so are the watched keys: the session accepts no more commands, and the
    /// caller must start a new one. In a cluster, a session is bound to the node that serves its first key.
    pub fn session(&mut self) -> u64 {
        let session = self.requests.new_id();
        if !self.backlog.takes(&self.connections, session) {
            self.sessions.begin(&mut self.connections, session, self.now);
        }
        session
    }

    /// Submits a command in a session, and returns its request ID. `WATCH`, `UNWATCH`, `MULTI`, `EXEC` and `DISCARD`
    /// are allowed here. So is `MONITOR`, whose `Done` is followed by [`Monitored`](crate::client::Output::Monitored)
    /// outputs until the session ends. `now` is in milliseconds.
    ///
    /// `WAIT` and `WAITAOF` may follow a write of the session, outside a transaction.
    ///
    /// # Errors
    /// [`Error::UnknownSession`]; [`Error::SessionLost`] if the session's connection was lost; otherwise the same as
    /// for [`submit`](Self::submit).
    pub fn submit_in<A: AsRef<[u8]>>(&mut self, session: u64, argv: &[A], now: u64) -> Result<u64, Error> {
        if self.must_hold(&[argv], now) {
            return self.hold(Way::Session(session), &[argv]).map(|ids| ids.start);
        }
        if self.requests.prefix.is_some() {
            return self.prefixed(&[argv], Submission::Session(session), |it, all| {
                it.submit_in(session, &all[0], now)
            });
        }
        let argv: Vec<&[u8]> = argv.iter().map(AsRef::as_ref).collect();
        let traits = self.requests.lookups.learned.traits(&argv);
        match traits.instead {
            None => _ = self.check_after(&argv, true)?,
            Some((_, Instead::Transaction) | ("watch" | "unwatch" | "monitor", _)) => {}
            Some((name, _)) => return Err(Error::changes_session(name)),
        }
        self.accept_in(session, argv)
    }

    /// Submits a transaction in a session, and returns its request ID. Pass the commands without `MULTI` and `EXEC`.
    /// They are sent together, once the server has accepted `MULTI`. The reply is that of `EXEC`, which is null if a
    /// watched key has changed, or the error that has kept the transaction from running. `now` is in milliseconds.
    ///
    /// # Errors
    /// The same as for [`submit_in`](Self::submit_in) and [`submit_transaction`](Self::submit_transaction).
    pub fn submit_transaction_in<A: AsRef<[u8]>>(
        &mut self,
        session: u64,
        commands: &[Vec<A>],
        now: u64,
    ) -> Result<u64, Error> {
        if self.must_hold(commands, now) {
            return self
                .hold(Way::SessionTransaction(session), commands)
                .map(|ids| ids.start);
        }
        let (scripts, indexes) = self.repeated_scripts(commands, true);
        let queued = shortened(commands, &scripts, &indexes);
        let all = Vec::from_iter(
            once(Vec::from([&b"MULTI"[..]]))
                .chain(queued)
                .chain(once(Vec::from([&b"EXEC"[..]]))),
        );
        match self.requests.prefix {
            Some(_) => self.prefixed(&all, Submission::Session(session), |it, all| {
                it.accept_transaction_in(session, all)
            }),
            None => self.accept_transaction_in(session, &all),
        }
    }

    fn accept_transaction_in(&mut self, session: u64, commands: &[Vec<&[u8]>]) -> Result<u64, Error> {
        if self.sessions.is_in_multi(session) {
            return Err(Error::changes_connection("multi", Instead::Transaction));
        }
        for argv in &commands[1..commands.len() - 1] {
            self.check_queued(argv)?;
        }
        let requests = self.requests.next_ids(commands.len());
        self.transactions.begin(session, requests.start..=requests.end - 1);
        // Only the first can be refused, if the session is unknown or lost.
        let result = commands
            .iter()
            .try_fold(0, |_, argv| self.accept_in(session, argv.clone()));
        result.inspect_err(|_| self.transactions.withdraw(requests.end - 1))
    }

    fn accept_in(&mut self, session: u64, argv: Vec<&[u8]>) -> Result<u64, Error> {
        let traits = self.requests.lookups.learned.traits(&argv);
        let pending = PendingRequest {
            is_idempotent: false,
            ..self.new_request(traits.waits.max_ms()).with_traits(&traits)
        };
        if self.backlog.has_session(session) {
            self.defer(session, pending, &argv);
        } else {
            self.run_in(session, pending, argv)?;
        }
        Ok(pending.request)
    }

    pub(super) fn defer(&mut self, caller: u64, mut pending: PendingRequest, argv: &[&[u8]]) {
        pending.queued_at = self.now;
        self.backlog.push(caller, pending, argv);
        self.connections.count_queued(command_size(argv));
    }

    /// Lets the backlog's next caller go on. Returns whether there was one.
    #[inline]
    pub(super) fn resume_backlog(&mut self) -> bool {
        if self.backlog.is_empty() {
            self.connections.growths = 0;
            return false;
        }
        let next = self.backlog.pop(&self.connections, self.now);
        next.map(|(id, caller)| self.resume_caller(id, caller)).is_some()
    }

    fn resume_caller(
        &mut self,
        id: u64,
        Caller {
            is_pipeline,
            lacks_command,
            commands,
        }: Caller,
    ) {
        if !is_pipeline {
            let index = self.sessions.begin(&mut self.connections, id, self.now);
            if lacks_command {
                self.sessions.interrupt(&mut context!(self), index);
            }
        }
        let Some((first, _)) = commands.first() else { return };
        self.connections.grow_if_slow(first.queued_at, &self.config, self.now);
        let connection = match first.kind {
            RequestKind::Pipeline(pipeline) => self.begin_pipeline(pipeline, true),
            _ => None,
        };
        for (pending, argv) in commands {
            let argv = Vec::from_iter(argv.iter().map(Vec::as_slice));
            let result = match is_pipeline {
                true => self.dispatch(pending, &CommandTraits::of(&argv), &argv, connection),
                false => self.run_in(id, pending, argv),
            };
            result.unwrap_or_else(|error| self.fail(&pending, error));
        }
    }

    fn run_in(&mut self, session: u64, mut pending: PendingRequest, argv: Vec<&[u8]>) -> Result<(), Error> {
        match self.sessions.route(&context!(self), session, &pending, &argv)? {
            Route::Own => return self.send_in(session, pending, argv),
            Route::Broadcast(index) => {
                pending.kind = RequestKind::Broadcast;
                pending.is_fence = true;
                self.push(index, pending, |buffer| write_command(&argv, buffer));
            }
        }
        Ok(())
    }

    /// Passes a session's next broadcast to the router. Returns whether there was one.
    pub(super) fn resume_broadcast(&mut self) -> bool {
        let Some((mut pending, bytes)) = self.sessions.next_broadcast(&mut context!(self)) else {
            return false;
        };
        pending.kind = RequestKind::Command;
        pending.is_fence = false;
        let result = with_command(&bytes, |_, argv| {
            let traits = CommandTraits::of(argv);
            self.dispatch(pending.with_traits(&traits), &traits, argv, None)
        });
        result.unwrap_or_else(|error| self.fail(&pending, error));
        true
    }

    fn send_in(&mut self, session: u64, mut pending: PendingRequest, argv: Vec<&[u8]>) -> Result<(), Error> {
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
        // After a refused `MULTI`, the commands behind it would run on their own.
        pending.is_fence |= begins_multi && self.transactions.contains(pending.request);
        self.sessions
            .send(&mut context!(self), session, pending, follows_multi, &argv);
        self.open(index);
        Ok(())
    }

    /// Returns whether a rejection ends a connection's session, because a new one may succeed. That is so if a plain
    /// command would be retried, and the session has written nothing.
    pub(super) fn restarts_session(&self, index: usize, redirect: &Redirect) -> bool {
        let connection = &self.connections[index];
        connection.session().is_some()
            && !connection.has_written
            && match redirect {
                Redirect::ReadOnly => {
                    !matches!(self.config.servers, Servers::One(_))
                        || connection.socket.handshake.is_master == Some(true)
                        || self.has_lost_primary(index)
                }
                Redirect::Loading
                | Redirect::MasterDown
                | Redirect::Unblocked
                | Redirect::ClusterDown
                | Redirect::TryAgain => true,
                _ => false,
            }
    }

    /// Ends a connection's session after the rejection of its `first` command, and lets the next sessions back off.
    pub(super) fn restart_session(&mut self, index: usize, first: &PendingRequest, cause: Option<String>) {
        let waited_ms = self.sessions.back_off(&self.config, &mut self.random, self.now);
        let connection = &mut self.connections[index];
        // A caller that starts again after `session_lost` must not do so for ever.
        let error = match self.config.fail_fast || self.config.is_outage_too_long(waited_ms) {
            true => Error::Unreachable(connection.address.clone()),
            false => Error::SessionLost(connection.address.clone()),
        };
        let error = error.with_cause(cause);
        connection.pop();
        self.fail(first, error.clone());
        self.sessions.end_with(&mut context!(self), index, &error);
    }

    /// Ends a session. Its keys are unwatched, its queued commands do not run, and its pending requests get no reply.
    /// `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownSession`] if the session is unknown or has already ended.
    pub fn end_session(&mut self, session: u64, now: u64) -> Result<(), Error> {
        self.now = now;
        self.transactions.end_session(session);
        self.requests
            .lookups
            .take(|call| matches!(call.way, Way::Session(id) | Way::SessionTransaction(id) if id == session));
        if self.backlog.has_session(session) {
            self.requests.forget(session);
            self.backlog.remove(session);
            return Ok(());
        }
        let (index, state, shared) = self.sessions.remove(session)?;
        shared.into_iter().for_each(|request| _ = self.cancel(request, now));
        let reset = state.reset_command();
        let is_moving = self.maintenance.is_on_old_endpoint(&self.connections[index]);
        let connection = &mut self.connections[index];
        let requests = connection.queue.iter().map(|pending| pending.request);
        for id in requests.chain([session]) {
            self.scans.forget(id);
            self.requests.forget(id);
        }
        let is_current = connection.socket.handshake.credentials_version == self.provider.version()
            && !is_moving
            && !connection.socket.is_outdated;
        if !((state.is_clean() || reset.is_some()) && is_current && connection.is_idle()) {
            connection.queue.clear();
            self.close(index);
        } else if let Some(command) = reset {
            context!(self).push(index, PendingRequest::internal(RequestKind::Reset), &[command]);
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
