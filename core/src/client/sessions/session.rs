//! Sessions: a connection reserved for one caller, on which `WATCH`, `MULTI` and `EXEC` are sent unchanged.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::client::connections::command_queue::{INTERNAL, PendingRequest, RequestKind};
use crate::client::connections::connection::{Connection, Purpose, State};
use crate::client::connections::pending_outputs::{Queued, UNBOUNDED};
use crate::client::connections::pool::Connections;
use crate::client::connections::written_keys::WrittenKeys;
use crate::client::context::Context;
use crate::client::reports::error::{Error, MovedSlot};
use crate::client::settings::config::Config;
use crate::cluster::{Address, Redirect, key_slot};
use crate::command::{Binding, CommandName, keys_of, needs_all_shards, spans_shards};
use crate::random::Random;
use crate::resp::{Decoder, write_command};

/// The state that a session's commands have set on its connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct SessionState {
    /// Whether the connection was lost, and with it the watched keys.
    is_broken: bool,
    is_watching: bool,
    is_in_multi: bool,
    /// The number of commands since `MULTI`.
    queued: u32,
    is_monitoring: bool,
    /// Whether a command has failed or was cancelled, so that the flags above may be wrong.
    has_error: bool,
    /// Whether `MULTI` is held back until a key determines the cluster node.
    is_multi_deferred: bool,
}

impl SessionState {
    fn record(&mut self, pending: &PendingRequest) {
        match pending.name {
            "watch" => self.is_watching = true,
            "unwatch" if !self.is_in_multi => self.is_watching = false,
            "multi" => self.is_in_multi = true,
            "exec" | "discard" if self.is_in_multi => {
                self.is_in_multi = false;
                self.is_watching = false;
                self.queued = 0;
            }
            "monitor" => self.is_monitoring = true,
            _ => self.queued += u32::from(self.is_in_multi),
        }
    }

    /// Returns whether the server holds no state of the session.
    pub(crate) fn is_clean(self) -> bool {
        self == Self::default()
    }

    /// Returns the command that removes the server's state of the session, if that is known.
    pub(crate) fn reset_command(self) -> Option<&'static [u8]> {
        let is_known = !(self.is_broken || self.has_error || self.is_monitoring || self.is_multi_deferred);
        (is_known && !self.is_clean()).then_some(if self.is_in_multi { b"DISCARD" } else { b"UNWATCH" })
    }
}

/// The keys for which a session has followed `ASK`. Other keys of their slot may still be on its owner, and would seem
/// to be missing after `ASKING`.
#[derive(Clone, Debug, Default)]
struct MovedKeys {
    keys: Vec<Vec<u8>>,
    /// In a transaction: whether it has such a key, and whether it has another.
    transaction: Option<(bool, bool)>,
}

impl MovedKeys {
    /// Returns whether a command follows `ASKING`, or `None` if it must not be sent. The server refuses several keys
    /// unless it has them all, so one moved key among them is enough.
    fn needs_asking(&mut self, name: CommandName, follows_multi: bool, argv: &[&[u8]]) -> Option<bool> {
        let keys = keys_in(argv);
        let has_moved_key = keys.iter().any(|key| self.keys.iter().any(|moved| moved == key));
        let begins = self.transaction.is_none() && (follows_multi || name == "multi");
        if self.transaction.is_none() && !begins {
            return Some(has_moved_key);
        }
        let (has_moved, has_other) = self.transaction.get_or_insert_default();
        *has_moved |= has_moved_key;
        *has_other |= !keys.is_empty() || name.is_empty();
        let is_unsafe = name == "exec" && *has_other && !*has_moved;
        self.transaction.take_if(|_| matches!(name, "exec" | "discard"));
        (!is_unsafe).then_some(begins)
    }
}

/// Returns whether the commands after this one must not run without it.
pub(super) fn controls_transaction(name: CommandName) -> bool {
    matches!(name, "watch" | "multi" | "exec" | "discard")
}

pub(crate) fn keys_in<'a>(argv: &[&'a [u8]]) -> Vec<&'a [u8]> {
    let positions = keys_of(argv).unwrap_or_default();
    positions
        .iter()
        .filter_map(|key| argv.get(key.index as usize).copied())
        .collect()
}

/// The commands of a transaction with which a cluster's session began. Valkey 9 answers `ASK` only to its `EXEC`, and
/// then all of them go to the other node.
#[derive(Clone, Debug, Default)]
struct OpeningTransaction {
    bytes: Vec<u8>,
    count: u32,
    keys: Vec<Vec<u8>>,
    is_complete: bool,
}

impl OpeningTransaction {
    fn push(&mut self, argv: &[&[u8]]) {
        write_command(argv, &mut self.bytes);
        self.count += 1;
        self.keys.extend(keys_in(argv).into_iter().map(<[u8]>::to_vec));
    }
}

#[derive(Clone, Debug, Default)]
struct Session {
    index: usize,
    state: SessionState,
    has_written: bool,
    moved: Option<MovedKeys>,
    opening: Option<OpeningTransaction>,
    /// The request with its first key, if earlier commands had already chosen a node. It follows `MOVED`.
    late_key: Option<u64>,
    /// The transaction that was open before its first key. Those commands are queued again on the key's node.
    keyless: Option<OpeningTransaction>,
    /// The first request of that transaction, and the latest request that has failed or was cancelled.
    keyless_since: u64,
    last_failed: u64,
    /// Whether a command that should have ended a transaction has not run.
    may_be_in_multi: bool,
    /// Whether it was cancelled, so that the session accepts only another such command.
    awaits_end: bool,
    last_exec: u64,
    /// Its requests that went to the shared connections.
    shared_requests: Vec<u64>,
    /// The one among them that its later commands wait for.
    broadcast: Option<PendingRequest>,
    /// Whether it has written over another socket than its present one, so that `WAIT` would miss that.
    has_written_elsewhere: bool,
    /// In a cluster, the keys that it has written since its last `WAIT`.
    written_keys: WrittenKeys,
}

impl Session {
    fn record_opening(&mut self, pending: &mut PendingRequest, argv: &[&[u8]]) {
        if self.state.is_multi_deferred && pending.is_fence {
            self.opening = Some(OpeningTransaction::default());
        } else if self.late_key == Some(pending.request) {
            self.opening.clone_from(&self.keyless);
        }
        let Some(opening) = self.opening.as_mut().filter(|it| !it.is_complete) else {
            return;
        };
        opening.push(argv);
        opening.is_complete = pending.name == "exec";
        pending.is_fence |= opening.is_complete;
        if pending.name == "discard" || pending.binding == Binding::Cursor {
            self.opening = None;
        }
    }

    fn record_keyless(&mut self, pending: &PendingRequest, argv: &[&[u8]]) {
        if self.keyless.is_none() {
            self.keyless_since = pending.request;
        }
        match pending.name {
            _ if !self.state.is_in_multi => self.keyless = None,
            "multi" => _ = self.keyless.get_or_insert_default(),
            _ => self.keyless.get_or_insert_default().push(argv),
        }
    }

    /// Returns the commands that must be queued again before a redirected request.
    fn keyless_before(&self, request: u64) -> Option<&OpeningTransaction> {
        if self.late_key == Some(request) {
            self.keyless.as_ref()
        } else {
            None
        }
    }

    /// Takes another connection, and leaves its own to later sessions.
    fn change_connection(&mut self, cx: &mut Context<'_>, node: Option<Address>) {
        let (old, new) = (self.index, cx.connections.dedicated());
        let purpose = core::mem::replace(&mut cx.connections[old].purpose, Purpose::Dedicated);
        if cx.connections[old].socket.is_outdated {
            cx.connections.drain(old);
        }
        let (slot, has_written) = (cx.connections[old].slot, cx.connections[old].has_written);
        self.has_written_elsewhere |= has_written;
        let connection = &mut cx.connections[new];
        connection.purpose = purpose;
        connection.slot = slot;
        connection.is_owner_known = node.is_some();
        (connection.has_sent, connection.has_written) = (false, has_written);
        node.inspect(|node| connection.address.clone_from(node));
        self.index = new;
    }
}

/// Which connections carry a session's command.
pub(crate) enum Route {
    Own,
    /// The router's, after it has waited for its turn on this connection.
    Broadcast(usize),
}

pub(crate) enum AfterCancel {
    /// Other commands rely on one that will not be sent.
    Interrupt,
    /// The server could pop an element that no caller receives.
    Close,
}

/// Where a session's command goes.
pub(crate) struct Place {
    pub(crate) index: usize,
    /// Its index in the reply of `EXEC`, if it is in a transaction.
    pub(crate) position: Option<usize>,
    /// Whether a deferred `MULTI` is sent with it.
    pub(crate) follows_multi: bool,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Sessions {
    all: BTreeMap<u64, Session>,
    /// The number of backoffs in a row after rejected sessions, the start of the first, and the end of the latest.
    rejections: u32,
    rejected_since: u64,
    retry_at: u64,
}

impl Sessions {
    /// Starts a session, and returns its connection.
    pub(crate) fn begin(&mut self, connections: &mut Connections, id: u64, now: u64) -> usize {
        let must_wait = now < self.retry_at;
        let index = if must_wait {
            connections.existing_or_new(None, Purpose::Dedicated)
        } else {
            connections.dedicated()
        };
        let connection = &mut connections[index];
        if must_wait {
            connection.state = State::Disconnected {
                retry_at: self.retry_at,
            };
        }
        (connection.has_sent, connection.has_written) = (false, false);
        connection.purpose = Purpose::Session(id);
        connection.slot = None;
        connection.is_owner_known = false;
        self.all.insert(
            id,
            Session {
                index,
                ..Session::default()
            },
        );
        index
    }

    /// Delays the next sessions, so that a caller who starts again at once does not flood a server that rejects them.
    /// Returns for how many milliseconds sessions have been rejected.
    pub(crate) fn back_off(&mut self, config: &Config, random: &mut Random, now: u64) -> u64 {
        if now >= self.retry_at {
            let is_repeated = self.retry_at > 0 && now - self.retry_at <= config.max_backoff_ms;
            (self.rejections, self.rejected_since) = if is_repeated {
                (self.rejections.saturating_add(1), self.rejected_since)
            } else {
                (0, now)
            };
            self.retry_at =
                now.saturating_add(random.backoff(config.backoff_ms, config.max_backoff_ms, self.rejections));
        }
        now.saturating_sub(self.rejected_since)
    }

    pub(crate) fn is_in_multi(&self, id: u64) -> bool {
        self.all.get(&id).is_some_and(|session| session.state.is_in_multi)
    }

    /// Checks that a session accepts a command, and chooses its connections.
    pub(crate) fn route(
        &mut self,
        cx: &Context<'_>,
        id: u64,
        pending: &PendingRequest,
        argv: &[&[u8]],
    ) -> Result<Route, Error> {
        let session = self.all.get_mut(&id).ok_or(Error::UnknownSession(id))?;
        let (connection, state) = (&cx.connections[session.index], session.state);
        let has_no_node = cx.cluster.is_some() && connection.slot.is_none() && !state.is_monitoring;
        let can_broadcast = has_no_node && !state.is_in_multi && !session.may_be_in_multi;
        session.awaits_end &= !matches!(pending.name, "exec" | "discard");
        match pending.binding {
            _ if state.is_broken || session.awaits_end => {
                Err(connection.ending(Error::SessionLost(connection.address.clone())))
            }
            Binding::Connection if state.is_in_multi || !session.has_written || session.has_written_elsewhere => {
                Err(Error::misplaced_wait(pending.name))
            }
            _ if cx.cluster.is_some() && state.is_in_multi && needs_all_shards(pending.name) => {
                Err(Error::spans_shards(pending.name))
            }
            _ if can_broadcast && spans_shards(pending.name) && keys_of(argv).is_ok() => {
                session.has_written_elsewhere |= pending.may_write;
                Ok(Route::Broadcast(session.index))
            }
            // A script that is loaded on the session's node serves that session.
            _ if cx.cluster.is_some() && needs_all_shards(pending.name) && !pending.name.contains('|') => {
                Err(Error::spans_shards(pending.name))
            }
            _ => Ok(Route::Own),
        }
    }

    /// Lets sessions go on whose broadcast has ended. Returns one whose turn has come, with its encoded command.
    pub(crate) fn next_broadcast(&mut self, cx: &mut Context<'_>) -> Option<(PendingRequest, Vec<u8>)> {
        let routed = &mut cx.cluster.as_mut()?.routed;
        for session in self.all.values_mut() {
            session
                .broadcast
                .take_if(|it| routed.router_request(it.request).is_none());
            let connection = &mut cx.connections[session.index];
            let is_ready = session.broadcast.is_none() && connection.state == State::Ready;
            match connection
                .queue
                .first()
                .filter(|first| is_ready && first.kind == RequestKind::Broadcast)
            {
                Some(&first) if first.request != INTERNAL => {
                    session.shared_requests.push(first.request);
                    session.broadcast = Some(first);
                    connection.has_sent = true;
                    return Some((first, connection.queue.detach_first()?));
                }
                Some(_) => {
                    connection.queue.skip_first();
                    cx.connections.schedule(session.index);
                }
                None => {}
            }
        }
        None
    }

    /// Stops waiting for a request, if it is a broadcast. Returns its session's connection.
    pub(crate) fn end_broadcast(&mut self, request: u64) -> Option<usize> {
        let mut sessions = self.all.values_mut();
        sessions.find_map(|session| {
            session
                .broadcast
                .take_if(|it| it.request == request)
                .map(|_| session.index)
        })
    }

    /// Call this when a request ends without a reply. A broadcast may still run, so later commands could overtake it.
    pub(crate) fn abandon_broadcast(&mut self, cx: &mut Context<'_>, request: u64) {
        if let Some(index) = self.end_broadcast(request) {
            self.interrupt(cx, index);
        }
    }

    /// Records a command, and binds a cluster's session to its first key. Returns `None` for a `MULTI` that is deferred
    /// until that key is known. Otherwise pass the command to [`send`](Self::send).
    pub(crate) fn place(
        &mut self,
        cx: &mut Context<'_>,
        id: u64,
        pending: &mut PendingRequest,
        argv: &[&[u8]],
    ) -> Option<Place> {
        let session = self.all.get_mut(&id)?;
        let (connection, state) = (&mut cx.connections[session.index], session.state);
        let is_stateless = cx.cluster.is_some() && (state.is_clean() || state.is_multi_deferred);
        let can_move = is_stateless && connection.slot.is_none() && connection.queue.is_empty();
        let keys = cx
            .cluster
            .as_ref()
            .and_then(|it| it.routed.router().learned().keys(argv).ok());
        if let Some(slot) = keys.and_then(|keys| Some(key_slot(argv[keys.first()?.index as usize]))) {
            pending.is_fence = is_stateless && !session.has_written;
            if connection.slot.is_none() && !can_move && !state.is_monitoring {
                session.late_key = Some(pending.request);
                pending.is_fence = true;
            }
            connection.slot.get_or_insert(slot);
            let node = connection.socket.link.map(|_| connection.address.clone());
            if can_move && node.is_some() && node != cx.owner_of(slot) {
                session.change_connection(cx, None);
            }
        }
        session.record_opening(pending, argv);
        session.has_written |= pending.may_write;
        if pending.may_write && cx.cluster.is_some() {
            session.written_keys.extend(keys_in(argv));
        }
        pending.is_in_multi = state.is_in_multi;
        pending.has_effect &= pending.name == "exec"
            || !(state.is_in_multi || matches!(pending.name, "watch" | "unwatch" | "multi" | "monitor"));
        if pending.name == "exec" {
            session.last_exec = pending.request;
        }
        // The server refuses these with arguments.
        if argv.len() == 1 || !matches!(pending.name, "multi" | "discard") {
            session.state.record(pending);
        }
        session.state.is_multi_deferred =
            can_move && !state.is_multi_deferred && pending.name == "multi" && argv.len() == 1;
        if session.state.is_multi_deferred {
            cx.outbox.push(Queued::Reply(pending.request, b"+OK\r\n".to_vec()));
            return None;
        }
        Some(Place {
            index: session.index,
            position: state.is_in_multi.then_some(state.queued as usize),
            follows_multi: state.is_multi_deferred,
        })
    }

    pub(crate) fn send(
        &mut self,
        cx: &mut Context<'_>,
        id: u64,
        pending: PendingRequest,
        follows_multi: bool,
        argv: &[&[u8]],
    ) {
        let Some(session) = self.all.get_mut(&id) else { return };
        let index = session.index;
        let asking = session.moved.as_mut().map_or(Some(false), |moved| {
            moved.needs_asking(pending.name, follows_multi, argv)
        });
        let asking = if session.state.is_broken { None } else { asking };
        let Some(asking) = asking else {
            let slot = cx.connections[index].slot.unwrap_or(0);
            return self.fail_moved(cx, index, &pending, MovedSlot::Split { slot });
        };
        let prefix = [("ASKING", asking), ("MULTI", follows_multi)]
            .into_iter()
            .filter(|(_, is_sent)| *is_sent);
        if cx.cluster.is_some() && cx.connections[index].slot.is_none() {
            session.record_keyless(&pending, argv);
        }
        let written = if pending.binding == Binding::Connection {
            core::mem::take(&mut session.written_keys)
        } else {
            WrittenKeys::default()
        };
        let (checks, check_bytes) = written.into_checks(session.moved.is_some());
        let keyless = if follows_multi {
            session.keyless_before(pending.request)
        } else {
            None
        };
        let skip = checks + prefix.clone().count() as u32 + keyless.map_or(0, |it| it.count);
        cx.connections
            .push(index, PendingRequest { skip, ..pending }, cx.now, |buffer| {
                buffer.extend(check_bytes);
                prefix.for_each(|(name, _)| write_command(&[name.as_bytes()], buffer));
                buffer.extend(keyless.iter().flat_map(|it| &it.bytes));
                write_command(argv, buffer);
            });
    }

    /// Handles `MOVED` or `ASK` for the first command of a connection. A session that has nothing on this node follows
    /// its first key; any other ends.
    pub(crate) fn redirected(&mut self, cx: &mut Context<'_>, index: usize, first: PendingRequest, redirect: Redirect) {
        let is_ask = matches!(redirect, Redirect::Ask { .. });
        let connection = &mut cx.connections[index];
        let mut commands = Vec::from([(
            PendingRequest {
                tries: first.tries + 1,
                ..first
            },
            connection.queue.bytes(&first).to_vec(),
        )]);
        connection.pop();
        let id = connection.session().unwrap_or(INTERNAL);
        let (Redirect::Moved { slot, address } | Redirect::Ask { slot, address }, Some(session)) =
            (redirect, self.all.get_mut(&id))
        else {
            return;
        };
        let is_first_slot = connection.slot == Some(slot);
        let is_late = session.late_key == Some(first.request);
        let requeues = session.keyless_before(first.request).is_some();
        let is_aborted = session.may_be_in_multi || (requeues && session.last_failed >= session.keyless_since);
        let can_follow =
            first.is_fence && first.request != INTERNAL && first.tries < cx.config.max_redirects && !is_aborted;
        let is_intact = !session.state.has_error && !session.state.is_broken;
        let opening = session.opening.take_if(|_| is_ask || !is_late);
        let is_repeatable = first.name == "exec" && is_ask && is_intact;
        let opening = if is_repeatable { opening } else { None };
        if !can_follow
            || (first.name == "exec" && opening.is_none())
            || !(is_ask || is_late || is_first_slot || session.moved.is_some())
        {
            let cause = if is_ask {
                MovedSlot::Migrating { slot, to: address }
            } else {
                MovedSlot::Moved { slot, to: address }
            };
            return self.fail_moved(cx, index, &first, cause);
        }
        commands.extend(connection.queue.take_unsent());
        if first.skip > 0 || !is_intact {
            // It may be inside the transaction.
            cx.connections.drain(index);
        } else if requeues {
            cx.push(index, PendingRequest::internal(RequestKind::Reset), &[b"DISCARD"]);
        }
        session.change_connection(cx, Some(address));
        session.moved = is_ask.then(|| {
            with_command(&commands[0].1, |_, argv| MovedKeys {
                keys: keys_in(argv).into_iter().map(<[u8]>::to_vec).collect(),
                transaction: None,
            })
        });
        if let Some((opening, moved)) = opening.zip(session.moved.as_mut()) {
            moved.keys = opening.keys;
            let (mut exec, _) = commands.remove(0);
            exec.skip = opening.count + 1;
            cx.connections.push(session.index, exec, cx.now, |buffer| {
                write_command(&[b"ASKING"], buffer);
                write_command(&[b"MULTI"], buffer);
                buffer.extend(&opening.bytes);
            });
        }
        for (pending, bytes) in commands {
            with_command(&bytes, |follows_multi, argv| {
                let follows_multi = follows_multi || (requeues && pending.request == first.request);
                self.send(cx, id, pending, follows_multi, argv);
            });
        }
    }

    fn fail_moved(&mut self, cx: &mut Context<'_>, index: usize, pending: &PendingRequest, moved: MovedSlot) {
        let address = cx.connections[index].address.clone();
        let error = cx.connections[index].ending(Error::SessionMoved { address, moved });
        cx.outbox.fail(pending, error.clone());
        self.end_with(cx, index, &error);
    }

    /// Breaks the session on a connection, if there is one. The command that has failed may have been its `WATCH` or
    /// `MULTI`, without which the unsent ones must not run.
    pub(crate) fn interrupt(&mut self, cx: &mut Context<'_>, index: usize) {
        let error = Error::SessionLost(cx.connections[index].address.clone());
        self.end_with(cx, index, &error);
    }

    /// Breaks a session, unless this request has been sent.
    pub(crate) fn interrupt_before(&mut self, cx: &mut Context<'_>, id: u64, request: u64) {
        let Some(index) = self.all.get(&id).map(|session| session.index) else {
            return;
        };
        let queue = &mut cx.connections[index].queue;
        if queue.find(request).is_some_and(|pending| !queue.is_sent(&pending)) {
            self.interrupt(cx, index);
        }
    }

    /// Breaks the session on a connection, and fails its unsent commands with `error`.
    pub(crate) fn end_with(&mut self, cx: &mut Context<'_>, index: usize, error: &Error) {
        let connection = &mut cx.connections[index];
        if let Some(id) = connection.session()
            && self
                .all
                .get_mut(&id)
                .is_some_and(|session| !core::mem::replace(&mut session.state.is_broken, true))
        {
            for (pending, _) in connection.queue.extract(|_, is_sent| !is_sent) {
                cx.outbox.fail(&pending, connection.ending(error.clone()));
            }
            cx.outbox.push(Queued::Ended(id));
        }
    }

    /// Call this when a command has failed, so that its recorded effect may be missing.
    pub(crate) fn command_failed(&mut self, connection: &Connection, pending: &PendingRequest) {
        if let Some(session) = connection.session().and_then(|id| self.all.get_mut(&id)) {
            session.state.has_error = true;
            session.last_failed = session.last_failed.max(pending.request);
            // A server that refuses `EXEC` still ends the transaction.
            session.may_be_in_multi |=
                pending.name == "discard" || (pending.name == "exec" && !connection.queue.is_sent(pending));
        }
    }

    /// Call this before a request is cancelled. Returns what must then happen to its session.
    pub(crate) fn prepare_cancel(&mut self, connection: &mut Connection, request: u64) -> Option<AfterCancel> {
        let (id, pending) = (connection.session()?, connection.queue.find(request)?);
        self.command_failed(connection, &pending);
        let (session, queue) = (self.all.get_mut(&id)?, &connection.queue);
        if queue.is_sent(&pending) {
            return pending.waits_for_data().then_some(AfterCancel::Close);
        }
        session.awaits_end |= pending.is_in_multi && matches!(pending.name, "exec" | "discard");
        let has_multi = pending.skip > 0 && with_command(queue.bytes(&pending), |follows_multi, _| follows_multi);
        let is_followed = queue.last().is_some_and(|last| last.request != request);
        let is_needed = controls_transaction(pending.name) || (pending.is_in_multi && request < session.last_exec);
        (has_multi || (is_followed && is_needed)).then_some(AfterCancel::Interrupt)
    }

    /// Removes a session. Returns its connection, its state, and its requests elsewhere.
    pub(crate) fn remove(&mut self, id: u64) -> Result<(usize, SessionState, Vec<u64>), Error> {
        let session = self.all.remove(&id).ok_or(Error::UnknownSession(id))?;
        Ok((session.index, session.state, session.shared_requests))
    }
}

/// Decodes a queued request. Passes on whether `MULTI` precedes its command, and that command.
pub(crate) fn with_command<T>(bytes: &[u8], use_it: impl FnOnce(bool, &[&[u8]]) -> T) -> T {
    let mut decoder = Decoder::new(UNBOUNDED);
    decoder.feed(bytes);
    let commands = decoder.poll_all().into_iter().flatten();
    let mut commands =
        Vec::from_iter(commands.map(|command| Vec::from_iter(command.items().filter_map(|word| word.as_bytes()))));
    let argv = commands.pop().unwrap_or_default();
    use_it(commands.iter().any(|before| before[..] == [b"MULTI"]), &argv)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::context::fixture::request;

    #[test]
    fn asking_is_sent_only_with_a_key_that_has_moved() {
        let mut moved = MovedKeys {
            keys: [b"a".into()].into(),
            transaction: None,
        };
        let (yes, no) = (Some(true), Some(false));
        for (commands, expected) in [
            ("GET a,GET b,MGET a b,UNWATCH", [yes, no, yes, no]),
            ("MULTI,INCR a,INCR b,EXEC", [yes, no, no, no]),
            ("WATCH a,MULTI,INCR b,EXEC", [yes, yes, no, None]),
        ] {
            let requests = commands.split(',').map(|command| request(1, command));
            assert!(
                requests
                    .map(|(pending, argv)| moved.needs_asking(pending.name, false, &argv))
                    .eq(expected),
                "{commands}"
            );
        }
    }
}
