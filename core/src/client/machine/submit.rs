//! The callers' inputs: commands, pipelines, transactions, scripts, subscriptions and cancellations.

use alloc::vec::Vec;
use core::num::NonZero;
use core::ops::Range;

use super::Client;
use crate::client::connections::command_queue::{INTERNAL, PendingRequest, RequestKind, command_size};
use crate::client::connections::connection::Purpose;
use crate::client::connections::pending_outputs::Queued;
use crate::client::connections::pubsub::Channels;
use crate::client::context::context;
use crate::client::reports::error::Error;
use crate::client::requests::key_prefix::Submission;
use crate::client::requests::large_values::{LARGE_VALUE, has_opaque_arguments};
use crate::client::requests::nodes::Nodes;
use crate::client::sessions::session::{AfterCancel, keys_in};
use crate::client::settings::config::Servers;
use crate::cluster::{Address, ReadPolicy, key_slot};
use crate::command::{Binding, CommandTraits, Waits};
use crate::resp::{with_slices, write_command};

/// The least time for one attempt of a caller with a limit, in milliseconds.
const MIN_ATTEMPT_MS: u64 = 1_000;

impl Client {
    /// Submits a command, and returns the request ID that its [`Done`](crate::client::Output::Done) or
    /// [`Failed`](crate::client::Output::Failed) output will carry. `now` is in milliseconds.
    ///
    /// `WAIT` and `WAITAOF` cover all earlier writes of the client, or fail with the code `unknown_outcome`.
    ///
    /// # Errors
    /// [`Error::EmptyCommand`], [`Error::ChangesConnection`], [`Error::Full`], [`Error::NoServers`]; [`Error::Cluster`]
    /// for a command that a cluster cannot run, such as one with keys in different slots.
    pub fn submit<A: AsRef<[u8]>>(&mut self, argv: &[A], now: u64) -> Result<u64, Error> {
        if self.requests.prefix.is_some() {
            return self.prefixed(&[argv], Submission::Commands, |it, all| it.submit(&all[0], now));
        }
        with_slices(argv, |argv| self.submit_slices(argv, now))
    }

    /// Not generic, so that it is compiled once, and for speed even if the caller's crate is compiled for size.
    #[inline(never)]
    fn submit_slices(&mut self, argv: &[&[u8]], now: u64) -> Result<u64, Error> {
        self.now = now;
        let traits = *self.check(argv)?;
        let pending = self.new_request(traits.waits.max_ms()).with_traits(&traits);
        let result = self.dispatch(pending, &traits, argv, None);
        self.poll_router();
        result.map(|()| pending.request)
    }

    /// Submits one attempt of a caller that waits for at most `wait_ms` more, such as the `SET` that takes a lock. It
    /// times out then, unless the client's deadline is earlier. `now` is in milliseconds.
    ///
    /// So that a caller can try once without waiting, an attempt always gets a second, and also the time for the client's
    /// first connection.
    ///
    /// # Errors
    /// The same as for [`submit`](Self::submit).
    pub fn submit_attempt<A: AsRef<[u8]>>(&mut self, argv: &[A], wait_ms: u64, now: u64) -> Result<u64, Error> {
        let connect_ms = if self.connections.was_connected {
            0
        } else {
            self.config.connect_timeout_ms
        };
        let limit_ms = wait_ms.max(connect_ms.saturating_add(MIN_ATTEMPT_MS));
        let own = self.requests.timeout_ms;
        if own
            .or(NonZero::new(self.config.timeout_ms).map(u64::from))
            .is_none_or(|usual| limit_ms < usual)
        {
            self.requests.timeout_ms = Some(limit_ms);
        }
        let request = self.submit(argv, now);
        self.requests.timeout_ms = own;
        request
    }

    /// Submits `CLIENT SETNAME` for the shared connection, which keeps that name when it reconnects. Returns the request
    /// ID. To name every connection, set [`Config::name`](crate::client::Config::name). `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::ChangesConnection`] in a cluster; otherwise the same as for [`submit`](Self::submit).
    pub fn submit_name(&mut self, name: &[u8], now: u64) -> Result<u64, Error> {
        self.now = now;
        let argv = [b"CLIENT", &b"SETNAME"[..], name];
        self.check(if self.cluster.is_some() { &argv } else { &[b"PING"] })?;
        let pending = PendingRequest {
            is_idempotent: true,
            ..self.new_request(Some(0)).with_traits(&CommandTraits::of(&argv))
        };
        // The server refuses any other name, and keeps the previous one.
        if name.iter().all(u8::is_ascii_graphic) {
            self.connections.shared_name = Some(name.into());
        }
        self.push(self.connections.shared(), pending, |buffer| {
            write_command(&argv, buffer);
        });
        Ok(pending.request)
    }

    /// Submits a pipeline, and returns the request IDs of its commands. Either all are accepted or none.
    /// `now` is in milliseconds.
    ///
    /// If the pipeline contains a write, its commands run in order or fail; in a cluster, this holds for commands that
    /// share a key. The commands have one deadline, and [`Error::may_be_done`] then applies to the whole pipeline.
    ///
    /// # Errors
    /// The same as for [`submit`](Self::submit).
    pub fn submit_all<A: AsRef<[u8]>>(&mut self, commands: &[Vec<A>], now: u64) -> Result<Range<u64>, Error> {
        if self.requests.prefix.is_some() {
            return self.prefixed(commands, Submission::Commands, |it, all| it.submit_all(all, now));
        }
        self.now = now;
        let all_traits = commands
            .iter()
            .map(|argv| with_slices(argv, |argv| self.check(argv).copied()));
        let all_traits: Vec<CommandTraits> = all_traits.collect::<Result<_, _>>()?;
        let requests = self.requests.next_ids(commands.len());
        let waits = all_traits
            .iter()
            .try_fold(0_u64, |sum, traits| Some(sum.saturating_add(traits.waits.max_ms()?)));
        let is_ordered = all_traits.len() > 1
            && (self.config.strict_pipelines || !all_traits.iter().all(|traits| traits.is_idempotent));
        let is_blocking = all_traits.iter().any(|traits| traits.waits.is_dedicated());
        let is_wait = |traits: &CommandTraits| traits.binding == Binding::Connection;
        let confirms_itself = all_traits.iter().any(is_wait) && all_traits.iter().any(|traits| traits.may_write);
        let mut is_deferred = false;
        let connection = match &mut self.cluster {
            Some(cluster) => {
                if is_ordered {
                    cluster.pipelines.begin(requests.clone(), self.config.strict_pipelines);
                }
                None
            }
            None if confirms_itself => {
                let before_writes = all_traits.iter().take_while(|traits| !traits.may_write);
                for (request, _) in requests
                    .clone()
                    .zip(before_writes)
                    .filter(|(_, traits)| is_wait(traits))
                {
                    let wait = self.waits.writes.leading_wait(now)?;
                    self.requests.leading_waits.insert(request, wait);
                }
                is_deferred = self.backlog.takes(&self.connections, requests.start);
                (!is_deferred).then(|| self.connection_for_wait())
            }
            None if is_blocking => Some(self.connections.dedicated()),
            None => is_ordered.then_some(self.connections.shared()),
        };
        let mut result = Ok(());
        for (argv, traits) in commands.iter().zip(&all_traits) {
            let mut pending = self.new_request(waits).with_traits(traits);
            if is_ordered {
                pending.kind = RequestKind::Pipeline {
                    first: requests.start,
                    is_partly_done: false,
                };
            }
            if is_deferred {
                with_slices(argv, |argv| self.defer(requests.start, pending, argv));
                continue;
            }
            let connection = if confirms_itself || !is_wait(traits) {
                connection
            } else {
                None
            };
            result = with_slices(argv, |argv| self.dispatch(pending, traits, argv, connection));
            if result.is_err() {
                self.withdraw(requests.clone());
                break;
            }
        }
        self.poll_router();
        result.map(|()| requests)
    }

    /// Returns a connection for a pipeline that writes and waits for replicas.
    pub(super) fn connection_for_wait(&mut self) -> usize {
        let index = self.connections.dedicated();
        self.connections[index].is_for_wait = true;
        self.waits.writes.cover(&mut context!(self), index, false);
        index
    }

    /// Withdraws the commands of a pipeline that the router has rejected. None of them has been sent yet.
    fn withdraw(&mut self, requests: Range<u64>) {
        if let Some(cluster) = &mut self.cluster {
            cluster.pipelines.remove(requests.start);
        }
        for request in requests.clone() {
            self.withdraw_sends(request);
            self.cancel_routed(request);
            self.forget(request);
        }
        self.outbox.withdraw_replies(&requests);
    }

    /// Answers a command from the cache, or queues it, on `connection` if one is given.
    #[inline(always)]
    pub(super) fn dispatch(
        &mut self,
        pending: PendingRequest,
        traits: &CommandTraits,
        argv: &[&[u8]],
        connection: Option<usize>,
    ) -> Result<(), Error> {
        if self.cache.is_some() || self.cluster.is_some() || traits.binding != Binding::None {
            return self.dispatch_tracked(pending, traits, argv, connection);
        }
        let index = connection.unwrap_or_else(|| self.connection_for(traits));
        self.push(index, pending, |buffer| write_command(argv, buffer));
        Ok(())
    }

    /// Dispatches a command that the cache, the router, a scan or a wait keeps track of.
    fn dispatch_tracked(
        &mut self,
        pending: PendingRequest,
        traits: &CommandTraits,
        argv: &[&[u8]],
        connection: Option<usize>,
    ) -> Result<(), Error> {
        let is_ordered = pending.pipeline().is_some();
        self.invalidate_written(argv);
        if let Some(cache) = &mut self.cache {
            // A cache hit would overtake the earlier commands.
            let is_cacheable = !is_ordered && connection.is_none();
            if is_cacheable && let Some(reply) = cache.get(pending.request, argv, self.now) {
                self.outbox.push(Queued::Reply(pending.request, reply));
                return Ok(());
            }
        }
        if traits.binding == Binding::Cursor {
            // In a pipeline that writes, a second attempt would be out of order.
            if self.cluster.is_some()
                && traits.name == "scan"
                && pending.can_resend()
                && let Some(command) = self.cluster_scans.begin(pending.request, argv)
            {
                let result = self.route_command(pending, &command);
                return result.inspect_err(|_| self.forget(pending.request));
            }
            if let Some(command) = self.scans.begin(pending.request, None, argv, self.cluster.is_some()) {
                let command: Vec<&[u8]> = command.iter().map(Vec::as_slice).collect();
                return self.enqueue(pending, traits, &command, connection);
            }
        }
        self.enqueue(pending, traits, argv, connection)
    }

    fn enqueue(
        &mut self,
        pending: PendingRequest,
        traits: &CommandTraits,
        argv: &[&[u8]],
        connection: Option<usize>,
    ) -> Result<(), Error> {
        if self.cluster.is_some() {
            let result = self.route_command(pending, argv);
            return result.inspect_err(|_| self.forget(pending.request));
        }
        if traits.binding == Binding::Connection && connection.is_none() {
            self.waits.submit(&mut context!(self), pending, argv);
            return Ok(());
        }
        let index = connection.unwrap_or_else(|| self.connection_for(traits));
        self.identify_server_for(index, pending.request);
        self.push(index, pending, |buffer| write_command(argv, buffer));
        self.request_ttl(index, pending.request);
        Ok(())
    }

    fn connection_for(&mut self, traits: &CommandTraits) -> usize {
        if traits.waits.is_dedicated() {
            self.connections.dedicated()
        } else if traits.is_readonly && self.sentinels.is_some() && self.config.reads != ReadPolicy::Primary {
            self.connections.reader()
        } else {
            self.connections.shared()
        }
    }

    /// Submits a command whose keys are not in the command table, such as a module command, and returns its request ID.
    /// In a cluster it is routed by `key`, and treated as a write. `now` is in milliseconds.
    ///
    /// # Errors
    /// The same as for [`submit`](Self::submit).
    pub fn submit_for<A: AsRef<[u8]>>(&mut self, key: &[u8], argv: &[A], now: u64) -> Result<u64, Error> {
        if let Some(key) = self.requests.prefix.as_ref().map(|prefix| prefix.key(key)) {
            return self.prefixed(&[argv], Submission::Commands, |it, all| {
                it.submit_for(&key, &all[0], now)
            });
        }
        if self.cluster.is_none() || CommandTraits::of(argv).binding == Binding::Connection {
            return self.submit(argv, now);
        }
        self.now = now;
        with_slices(argv, |argv| {
            let traits = *self.check(argv)?;
            let pending = PendingRequest {
                is_idempotent: false,
                ..self.new_request(traits.waits.max_ms()).with_traits(&traits)
            };
            self.invalidate_written(&[b"DEL", key]);
            let result = self.route(pending, command_size(argv), |router| {
                router.submit_to_slot(argv, key_slot(key), now)
            });
            self.poll_router();
            result.map(|()| pending.request)
        })
    }

    /// Submits a transaction, and returns its request ID. Pass the commands without `MULTI` and `EXEC`. The reply is
    /// that of `EXEC`; an `EXECABORT` error has the error that caused it appended. `now` is in milliseconds.
    ///
    /// # Errors
    /// The same as for [`submit`](Self::submit). `WAIT` or `WAITAOF` is refused with the code `invalid_argument` if it
    /// would miss an earlier write, and with `unknown_outcome` if one may be lost.
    pub fn submit_transaction<A: AsRef<[u8]>>(&mut self, commands: &[Vec<A>], now: u64) -> Result<u64, Error> {
        if self.requests.prefix.is_some() {
            return self.prefixed(commands, Submission::Transaction, |it, all| {
                it.submit_transaction(all, now)
            });
        }
        self.now = now;
        let mut commands: Vec<Vec<&[u8]>> = commands
            .iter()
            .map(|argv| argv.iter().map(AsRef::as_ref).collect())
            .collect();
        let (mut scans, mut may_write, mut has_wait) = (Vec::new(), false, false);
        for (position, argv) in commands.iter().enumerate() {
            let traits = *self.check(argv)?;
            if may_write && traits.binding == Binding::Connection {
                return Err(Error::WaitInTransaction);
            }
            may_write |= traits.may_write;
            has_wait |= traits.binding == Binding::Connection;
            scans.extend((traits.binding == Binding::Cursor).then_some(position));
        }
        let mut wait = None;
        if has_wait {
            let slot = commands.iter().find_map(|argv| Some(key_slot(keys_in(argv).first()?)));
            wait = Some(self.waits.writes.cover_transaction(&mut context!(self), slot)?);
        }
        for argv in &commands {
            self.invalidate_written(argv);
        }
        let pending = PendingRequest {
            name: "exec",
            may_write,
            skip: u32::try_from(commands.len() + 1).unwrap_or(u32::MAX),
            ..self.new_request(Some(0))
        };
        self.requests
            .leading_waits
            .extend(wait.map(|wait| (pending.request, wait)));
        let begin = |at: usize| Some((at, self.scans.begin(pending.request, Some(at), &commands[at], false)?));
        let replaced: Vec<(usize, Vec<Vec<u8>>)> = scans.into_iter().filter_map(begin).collect();
        for (position, command) in &replaced {
            commands[*position] = command.iter().map(Vec::as_slice).collect();
        }
        if self.cluster.is_some() {
            let size = commands.iter().map(|argv| command_size(argv)).sum();
            let result = self.route(pending, size, |router| router.submit_transaction(&commands, now));
            self.poll_router();
            return result
                .map(|()| pending.request)
                .inspect_err(|_| self.forget(pending.request));
        }
        self.identify_server_for(self.connections.shared(), pending.request);
        self.push(self.connections.shared(), pending, |buffer| {
            write_command(&[b"MULTI"], buffer);
            commands.iter().for_each(|argv| write_command(argv, buffer));
            write_command(&[b"EXEC"], buffer);
        });
        Ok(pending.request)
    }

    /// Submits an `EVAL` or `EVAL_RO` command, and returns its request ID. Only the script's hash is sent, unless the
    /// server lacks the script, as after a restart or a failover. It runs at most once, within one deadline, but may be
    /// overtaken by later commands. In pipelines, transactions and sessions, send `EVAL` itself. `now` is in
    /// milliseconds.
    ///
    /// The client remembers 4 MiB of sources. To save passing one again, submit its `EVALSHA` or `EVALSHA_RO`.
    ///
    /// # Errors
    /// [`Error::NotAScript`] for any other command, and for an unknown hash;
    /// otherwise the same as for [`submit`](Self::submit).
    pub fn submit_script<A: AsRef<[u8]>>(&mut self, argv: &[A], now: u64) -> Result<u64, Error> {
        if self.requests.prefix.is_some() {
            return self.prefixed(&[argv], Submission::Commands, |it, all| it.submit_script(&all[0], now));
        }
        self.now = now;
        let mut by_hash: Vec<&[u8]> = argv.iter().map(AsRef::as_ref).collect();
        let traits = *self.check(&by_hash)?;
        let script = by_hash
            .get(1)
            .and_then(|script| self.requests.scripts.find(traits.name, script));
        let script = script.ok_or(Error::NotAScript)?;
        let name = if traits.may_write { "EVALSHA" } else { "EVALSHA_RO" };
        by_hash[0] = name.as_bytes();
        by_hash[1] = &script.hash;
        let traits = CommandTraits::of(&by_hash);
        let pending = self.new_request(Some(0)).with_traits(&traits);
        let result = self.dispatch(pending, &traits, &by_hash, None);
        if result.is_ok() {
            let arguments = argv[2..].iter().map(|argument| argument.as_ref().to_vec());
            self.requests.scripts.sent(pending, script, arguments.collect());
        }
        self.poll_router();
        result.map(|()| pending.request)
    }

    /// Submits a command like [`submit`](Self::submit), without copying its large arguments. `references` has the index
    /// and length of each, in ascending order; in `argv` they are empty. Keep them unchanged until the request has
    /// ended and [`poll`](Self::poll) has returned `None`: [`SendArgument`](crate::client::Output::SendArgument) asks
    /// for them on every attempt. `now` is in milliseconds.
    ///
    /// Returns `None`, and submits nothing, unless the command is a non-blocking write to a single key and `references`
    /// names only arguments after that key. Use `submit` then.
    ///
    /// # Errors
    /// The same as for [`submit`](Self::submit).
    pub fn submit_by_reference<A: AsRef<[u8]>>(
        &mut self,
        argv: &[A],
        references: &[(usize, usize)],
        now: u64,
    ) -> Result<Option<u64>, Error> {
        if self.requests.prefix.is_some() {
            return self.prefixed(&[argv], Submission::Commands, |it, all| {
                it.submit_by_reference(&all[0], references, now)
            });
        }
        self.now = now;
        with_slices(argv, |argv| {
            let traits = *self.check(argv)?;
            let is_placeholder = |index: usize| index > 1 && argv.get(index).is_some_and(|word| word.is_empty());
            let is_valid = references.is_sorted_by(|one, next| one.0 < next.0)
                && references.iter().all(|(index, _)| is_placeholder(*index));
            if !is_valid || traits.waits != Waits::No || !has_opaque_arguments(argv) {
                return Ok(None);
            }
            let pending = PendingRequest {
                has_references: true,
                ..self.new_request(Some(0)).with_traits(&traits)
            };
            self.dispatch(pending, &traits, argv, None)?;
            let bytes = self.requests.references.insert(pending.request, references);
            self.connections.count_queued(bytes);
            self.poll_router();
            Ok(Some(pending.request))
        })
    }

    /// Submits a command, [by reference](Self::submit_by_reference) if that is possible and saves copies. `can_keep`
    /// says whether the driver can keep the large argument with that index unchanged. Returns the request, and the
    /// indexes of the arguments to keep. `now` is in milliseconds.
    ///
    /// # Errors
    /// The same as for [`submit`](Self::submit).
    pub fn submit_large<A: AsRef<[u8]>>(
        &mut self,
        argv: &[A],
        mut can_keep: impl FnMut(usize) -> bool,
        now: u64,
    ) -> Result<(u64, Vec<usize>), Error> {
        let lengths = argv.iter().map(|argument| argument.as_ref().len()).enumerate();
        let large = lengths.filter(|&(index, length)| length >= LARGE_VALUE && index > 1 && can_keep(index));
        let references: Vec<_> = large.collect();
        if !references.is_empty() {
            let mut rest: Vec<&[u8]> = argv.iter().map(AsRef::as_ref).collect();
            references.iter().for_each(|(index, _)| rest[*index] = &[]);
            if let Some(request) = self.submit_by_reference(&rest, &references, now)? {
                return Ok((request, references.iter().map(|(index, _)| *index).collect()));
            }
        }
        Ok((self.submit(argv, now)?, Vec::new()))
    }

    /// Asks for the current servers, and returns the request ID. The reply is a sorted array of addresses for
    /// [`submit_to`](Self::submit_to), or a server's error. Outside a cluster, listing replicas needs permission to run
    /// `ROLE`. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::Full`], [`Error::NoServers`].
    pub fn submit_nodes(&mut self, nodes: Nodes, now: u64) -> Result<u64, Error> {
        self.now = now;
        let argv: &[&[u8]] = match nodes {
            _ if self.cluster.is_some() => &[b"CLUSTER", b"SLOTS"],
            Nodes::Primaries => &[b"PING"],
            _ => &[b"ROLE"],
        };
        let traits = *self.check(argv)?;
        let pending = PendingRequest {
            is_idempotent: true,
            ..self.new_request(Some(0)).with_traits(&traits)
        };
        self.enqueue(pending, &traits, argv, Some(self.connections.shared()))?;
        let first = self.config.servers.first().clone();
        self.requests.node_lists.insert(pending.request, (nodes, first));
        // The node that got the query may hang. A refresh moves on to the next.
        self.refresh_map();
        self.poll_router();
        Ok(pending.request)
    }

    /// Submits a command to one server, given as `host:port` with the address that it announces, and returns the
    /// request ID. The reply is that server's own: redirects and `LOADING` are not retried, and the request fails as
    /// soon as a connection attempt does. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::InvalidNode`], [`Error::BlocksNode`]; otherwise the same as for [`submit`](Self::submit).
    pub fn submit_to<A: AsRef<[u8]>>(&mut self, node: &str, argv: &[A], now: u64) -> Result<u64, Error> {
        if self.requests.prefix.is_some() {
            return self.prefixed(&[argv], Submission::Commands, |it, all| {
                it.submit_to(node, &all[0], now)
            });
        }
        self.now = now;
        let address = match self.config.servers.first() {
            socket if socket.is_path() && socket.host == node => socket.clone(),
            _ => Address::parse(node)
                .filter(|address| !address.host.is_empty() && address.port > 0)
                .ok_or(Error::InvalidNode)?,
        };
        with_slices(argv, |argv| {
            let traits = *self.check(argv)?;
            if traits.waits != Waits::No {
                return Err(Error::blocks_node(traits.name));
            }
            self.invalidate_written(argv);
            // It may be another deployment's server, so `WAIT` does not cover it.
            let pending = PendingRequest {
                may_write: false,
                ..self.new_request(Some(0)).with_traits(&traits)
            };
            let existing = self
                .connections
                .find(|other| other.purpose == Purpose::Direct && other.address == address);
            let index = existing.unwrap_or_else(|| self.connections.add(Purpose::Direct, address));
            self.push(index, pending, |buffer| write_command(argv, buffer));
            Ok(pending.request)
        })
    }

    /// Cancels a request. It gets neither [`Done`](crate::client::Output::Done) nor
    /// [`Failed`](crate::client::Output::Failed), and if it is still unsent, it never will be sent. Cancelling a
    /// blocked command closes its connection; otherwise it could pop an element that no caller receives. `now` is in
    /// milliseconds.
    ///
    /// # Errors
    /// [`Error::UnknownRequest`] if the request is unknown or already complete.
    pub fn cancel(&mut self, request: u64, now: u64) -> Result<(), Error> {
        self.now = now;
        let unknown = Error::UnknownRequest(request);
        if request == INTERNAL {
            return Err(unknown);
        }
        self.forget(request);
        self.withdraw_sends(request);
        if self.backlog.cancel(request) || self.cancel_routed(request) {
            self.poll_router();
            return Ok(());
        }
        let (mut connections, mut after) = (self.connections.iter_mut(), None);
        let index = connections
            .position(|connection| {
                after = self.sessions.prepare_cancel(connection, request);
                connection.cancel(request)
            })
            .ok_or(unknown)?;
        match after {
            Some(AfterCancel::Interrupt) => self.sessions.interrupt(&mut context!(self), index),
            Some(AfterCancel::Close) => self.close(index),
            None => {}
        }
        let connection = &self.connections[index];
        if connection.purpose == Purpose::Dedicated && connection.queue.has_in_flight() {
            self.close(index);
        }
        Ok(())
    }

    /// Subscribes to a channel or a pattern, and returns the ID of the request whose
    /// [`Done`](crate::client::Output::Done) confirms it. Messages are emitted as
    /// [`Message`](crate::client::Output::Message). The client resubscribes after a reconnect. `now` is in
    /// milliseconds.
    pub fn subscribe(&mut self, channels: Channels, name: &[u8], now: u64) -> u64 {
        self.now = now;
        let pending = self.new_request(Some(0));
        let index = self
            .subscriptions
            .subscribe(&mut context!(self), pending, &(channels, name.to_vec()));
        self.open(index);
        pending.request
    }

    /// Unsubscribes from a channel or a pattern, and returns the ID of the request whose
    /// [`Done`](crate::client::Output::Done) confirms it. `now` is in milliseconds.
    pub fn unsubscribe(&mut self, channels: Channels, name: &[u8], now: u64) -> u64 {
        self.now = now;
        let pending = self.new_request(Some(0));
        let index = self
            .subscriptions
            .unsubscribe(&mut context!(self), pending, &(channels, name.to_vec()));
        self.open(index);
        pending.request
    }

    /// Returns the error that prevents resubscribing, if any: the server rejects the credentials or the channel. The
    /// client keeps retrying, and emits [`Interrupted`](crate::client::Output::Interrupted) for each new error.
    pub fn subscription_error(&self, channels: Channels, name: &[u8]) -> Option<&Error> {
        self.subscriptions.error(&(channels, name.to_vec()))
    }

    /// Checks that a command can be accepted now, and returns its properties from the command table.
    pub(super) fn check(&mut self, argv: &[&[u8]]) -> Result<&CommandTraits, Error> {
        if argv.is_empty() {
            return Err(Error::EmptyCommand);
        }
        let has_servers = match self.config.servers {
            Servers::One(_) => true,
            Servers::Sentinels { .. } => self.sentinels.is_some(),
            Servers::Cluster { .. } => self.cluster.is_some(),
        };
        if !has_servers {
            return Err(Error::NoServers);
        }
        if self.connections.max_bytes > self.config.max_waiting {
            self.connections.max_bytes = self.waiting();
            if self.connections.max_bytes > self.config.max_waiting {
                return Err(Error::Full(self.connections.max_bytes));
            }
        }
        self.requests.traits(argv)
    }

    /// Returns a request with a new ID and its deadline. `waits` is how long the command may block in milliseconds, or
    /// `None` for no limit.
    #[inline(always)]
    pub(super) fn new_request(&mut self, waits: Option<u64>) -> PendingRequest {
        let deadline = match (self.config.timeout_ms, waits) {
            (0, _) | (_, None) => u64::MAX,
            (timeout, Some(waits)) => self.now.saturating_add(timeout).saturating_add(waits),
        };
        PendingRequest {
            request: self.requests.new_id(),
            submitted_at: self.now,
            deadline: match self.requests.timeout_ms {
                Some(own) => self.now.saturating_add(own),
                None => deadline.max(self.maintenance.min_deadline()),
            },
            ..PendingRequest::internal(RequestKind::Command)
        }
    }

    pub(super) fn invalidate_written(&mut self, argv: &[&[u8]]) {
        if let Some(cache) = &mut self.cache {
            cache.invalidate_written(argv, &mut self.outbox);
        }
    }

    pub(super) fn request_ttl(&mut self, index: usize, request: u64) {
        if let Some(cache) = &self.cache {
            cache.request_ttl(&mut context!(self), index, request);
        }
    }

    /// Returns whether any scan is in flight.
    #[inline]
    pub(super) fn is_scanning(&self) -> bool {
        !(self.scans.is_empty() && self.cluster_scans.is_empty())
    }

    /// Asks a connection's server for its `run_id`, if this request has a scan.
    pub(super) fn identify_server_for(&mut self, index: usize, request: u64) {
        if self.scans.contains(request) || self.cluster_scans.contains(request) {
            self.scans.identify_server(&mut context!(self), index);
        }
    }
}
