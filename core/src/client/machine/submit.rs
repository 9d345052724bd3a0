//! The callers' inputs: commands, pipelines, transactions, scripts, subscriptions and cancellations.

use alloc::sync::Arc;
use alloc::vec::Vec;
use core::num::NonZero;
use core::ops::Range;

use super::Client;
use super::scripts::shortened;
use crate::client::connections::command_queue::{INTERNAL, PendingRequest, Pipeline, RequestKind, command_size};
use crate::client::connections::connection::Purpose;
use crate::client::connections::pending_outputs::Queued;
use crate::client::connections::pubsub::Channels;
use crate::client::context::context;
use crate::client::failover::role_check::RoleCheck;
use crate::client::reports::error::{Error, display_name};
use crate::client::requests::key_prefix::Submission;
use crate::client::requests::large_values::{LARGE_VALUE, has_opaque_arguments};
use crate::client::requests::lookups::Way;
use crate::client::requests::nodes::Nodes;
use crate::client::sessions::session::AfterCancel;
use crate::client::settings::config::Servers;
use crate::cluster::{Address, ReadPolicy, key_slot};
use crate::command::{Binding, CommandTraits, Waits, needs_all_shards};
use crate::resp::{with_slices, write_command};

/// The least time for one attempt of a caller with a limit, in milliseconds.
const MIN_ATTEMPT_MS: u64 = 1_000;

impl Client {
    /// Submits a command, and returns the request ID that its [`Done`](crate::client::Output::Done) or
    /// [`Failed`](crate::client::Output::Failed) output will carry. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::EmptyCommand`], [`Error::ChangesConnection`], [`Error::MisplacedWait`], [`Error::Full`],
    /// [`Error::NoServers`]; [`Error::Cluster`] for a command that a cluster cannot run, such as one with keys in different slots.
    pub fn submit<A: AsRef<[u8]>>(&mut self, argv: &[A], now: u64) -> Result<u64, Error> {
        if self.must_hold(&[argv], now) {
            return self.hold(Way::Commands, &[argv]).map(|ids| ids.start);
        }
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
        if traits.has_user_errors && result.is_ok() {
            self.requests.releases.submitted(pending.request, argv, false);
        }
        self.poll_router();
        result.map(|()| pending.request)
    }

    /// Submits a lock's release again, for no caller.
    pub(super) fn repeat_release(&mut self, argv: &[Vec<u8>]) {
        with_slices(argv, |argv| {
            if let Ok(request) = self.submit_slices(argv, self.now) {
                self.requests.releases.submitted(request, argv, true);
            }
        });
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
    /// `WAIT` and `WAITAOF` may follow a write. They count the replicas that have the pipeline's earlier writes.
    ///
    /// # Errors
    /// The same as for [`submit`](Self::submit).
    pub fn submit_all<A: AsRef<[u8]>>(&mut self, commands: &[Vec<A>], now: u64) -> Result<Range<u64>, Error> {
        if self.must_hold(commands, now) {
            return self.hold(Way::Commands, commands);
        }
        if self.requests.prefix.is_some() {
            return self.prefixed(commands, Submission::Commands, |it, all| it.submit_all(all, now));
        }
        let (mut all_traits, mut follows_write) = (Vec::with_capacity(commands.len()), false);
        for argv in commands {
            let traits = with_slices(argv, |argv| self.check_after(argv, follows_write).copied())?;
            follows_write |= traits.may_write;
            all_traits.push(traits);
        }
        let requests = self.requests.next_ids(commands.len());
        let waits = all_traits
            .iter()
            .try_fold(0_u64, |sum, traits| Some(sum.saturating_add(traits.waits.max_ms()?)));
        let is_ordered = all_traits.len() > 1
            && (self.config.strict_pipelines || !all_traits.iter().all(|traits| traits.is_idempotent));
        let is_blocking = all_traits.iter().any(|traits| traits.waits.is_dedicated());
        let pipeline = Pipeline {
            first: requests.start,
            len: u32::try_from(commands.len()).map_err(|_| Error::Full(commands.len()))?,
            has_wait: all_traits.iter().any(|traits| traits.binding == Binding::Connection),
        };
        if let (true, Some(cluster)) = (pipeline.has_wait, &self.cluster) {
            // It may wait in the backlog, and must be refused before that.
            commands
                .iter()
                .try_for_each(|argv| cluster.routed.router().check_arguments(argv))
                .map_err(Error::Cluster)?;
        }
        let is_deferred = pipeline.has_wait && self.backlog.takes(&self.connections, requests.start);
        if is_ordered {
            self.outbox.effects.begin(pipeline.last());
        }
        let connection = match is_ordered {
            _ if is_deferred => None,
            true => self.begin_pipeline(pipeline, is_blocking),
            false => (is_blocking && self.cluster.is_none()).then(|| self.connections.dedicated()),
        };
        let (scripts, indexes) =
            self.repeated_scripts(commands, all_traits.iter().any(|traits| traits.has_user_errors));
        let (mut result, scripts) = (Ok(()), Arc::new(scripts));
        for (position, (argv, traits)) in commands.iter().zip(&all_traits).enumerate() {
            let mut pending = self.new_request(waits).with_traits(traits);
            if is_ordered {
                pending.kind = RequestKind::Pipeline(pipeline);
            }
            let mut submit = |argv: &[&[u8]]| match is_deferred {
                true => {
                    self.defer(requests.start, pending, argv);
                    Ok(())
                }
                false => self.dispatch(pending, traits, argv, connection),
            };
            if let Some(&Some(index)) = indexes.get(position) {
                let mut argv = Vec::from_iter(argv.iter().map(AsRef::as_ref));
                scripts[index].shorten(&mut argv);
                result = submit(&argv);
                self.requests.scripts.batched.insert(pending.request, scripts.clone());
            } else {
                result = with_slices(argv, submit);
            }
            if result.is_err() {
                self.withdraw(requests.clone());
                break;
            }
        }
        self.poll_router();
        result.map(|()| requests)
    }

    /// Returns the connection for all commands of a pipeline, or `None` in a cluster.
    pub(super) fn begin_pipeline(&mut self, pipeline: Pipeline, is_blocking: bool) -> Option<usize> {
        if let Some(cluster) = &mut self.cluster {
            cluster.pipelines.begin(
                pipeline.first..pipeline.last() + 1,
                self.config.strict_pipelines,
                pipeline.has_wait,
            );
            return None;
        }
        if !is_blocking && !pipeline.has_wait {
            return Some(self.connections.shared());
        }
        let index = self.connections.dedicated();
        self.connections[index].is_for_wait = pipeline.has_wait;
        Some(index)
    }

    /// Withdraws the commands of a pipeline that the router has rejected. None of them has been sent yet.
    fn withdraw(&mut self, requests: Range<u64>) {
        if let Some(cluster) = &mut self.cluster {
            cluster.pipelines.remove(requests.start);
        }
        for request in requests.clone() {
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
        if (traits.is_publish || (traits.has_user_errors && traits.may_write))
            && self.sentinels.is_none()
            && self.cluster.is_none()
        {
            let index = connection.unwrap_or(self.connections.shared());
            RoleCheck::before_publish(&mut context!(self), index, traits.is_publish);
        }
        if self.cache.is_some() || self.cluster.is_some() || traits.binding != Binding::None {
            return self.dispatch_tracked(pending, traits, argv, connection);
        }
        let index = connection.unwrap_or_else(|| self.connection_for(traits));
        self.push(index, pending, |buffer| write_command(argv, buffer));
        Ok(())
    }

    /// Dispatches a command that the cache, the router or a scan keeps track of.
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
        // The router keeps the cursors of a whole cluster.
        if traits.binding == Binding::Cursor
            && !(self.cluster.is_some() && traits.name == "scan")
            && let Some(command) = self.scans.begin(pending.request, None, argv)
        {
            let command: Vec<&[u8]> = command.iter().map(Vec::as_slice).collect();
            return self.enqueue(pending, traits, &command, connection);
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
        if self.must_hold(&[argv], now) {
            return self.hold(Way::Keyed(key.into()), &[argv]).map(|ids| ids.start);
        }
        if let Some(key) = self.requests.prefix.as_ref().map(|prefix| prefix.key(key)) {
            return self.prefixed(&[argv], Submission::Commands, |it, all| {
                it.submit_for(&key, &all[0], now)
            });
        }
        if self.cluster.is_none() {
            return self.submit(argv, now);
        }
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
    /// The same as for [`submit`](Self::submit).  In a cluster, also [`Error::SpansShards`].
    pub fn submit_transaction<A: AsRef<[u8]>>(&mut self, commands: &[Vec<A>], now: u64) -> Result<u64, Error> {
        if self.must_hold(commands, now) {
            return self.hold(Way::Transaction, commands).map(|ids| ids.start);
        }
        if self.requests.prefix.is_some() {
            return self.prefixed(commands, Submission::Transaction, |it, all| {
                it.submit_transaction(all, now)
            });
        }
        let (scripts, indexes) = self.repeated_scripts(commands, true);
        let mut commands = shortened(commands, &scripts, &indexes);
        let (mut scans, mut may_write) = (Vec::new(), false);
        for (position, argv) in commands.iter().enumerate() {
            let traits = self.check_queued(argv)?;
            may_write |= traits.may_write;
            scans.extend((traits.binding == Binding::Cursor).then_some(position));
        }
        for argv in &commands {
            self.invalidate_written(argv);
        }
        let pending = PendingRequest {
            name: "exec",
            may_write,
            has_effect: true,
            skip: u32::try_from(commands.len() + 1).unwrap_or(u32::MAX),
            ..self.new_request(Some(0))
        };
        let begin = |at: usize| Some((at, self.scans.begin(pending.request, Some(at), &commands[at])?));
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
        if self.must_hold(&[argv], now) {
            return Ok(None);
        }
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
        if self.must_hold(&[argv], now) {
            return self.hold(Way::Node(node.into()), &[argv]).map(|ids| ids.start);
        }
        if self.requests.prefix.is_some() {
            return self.prefixed(&[argv], Submission::Commands, |it, all| {
                it.submit_to(node, &all[0], now)
            });
        }
        let address = match self.config.servers.first() {
            socket if socket.is_path() && socket.host == node => socket.clone(),
            _ => Address::parse(node)
                .filter(|address| !address.host.is_empty() && address.port > 0)
                .ok_or(Error::InvalidNode)?,
        };
        with_slices(argv, |argv| {
            let traits = match self.check(argv) {
                // The chosen server reads its own cursors.
                Err(Error::UnknownCursor) => CommandTraits::of(argv),
                checked => *checked?,
            };
            if traits.waits != Waits::No {
                return Err(Error::blocks_node(traits.name));
            }
            self.invalidate_written(argv);
            // It may be another deployment's server, whose role says nothing about this one's.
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
        if let Some(release) = self.requests.releases.remove(request) {
            self.repeat_release(&release.argv);
        }
        if self.requests.lookups.cancel(request) || self.backlog.cancel(request) || self.cancel_routed(request) {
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
        self.check_after(argv, false)
    }

    #[inline]
    pub(super) fn check_after(&mut self, argv: &[&[u8]], follows_write: bool) -> Result<&CommandTraits, Error> {
        if argv.is_empty() {
            return Err(Error::EmptyCommand);
        }
        self.check_room()?;
        let traits = self.requests.traits(argv, follows_write)?;
        if traits.binding == Binding::Cursor
            && !self.scans.knows(argv)
            && !self
                .cluster
                .as_ref()
                .is_some_and(|it| traits.name == "scan" && it.routed.router().knows_cursor(argv[1]))
        {
            return Err(Error::UnknownCursor);
        }
        if traits.name == "mset" && self.cluster.is_some() {
            let mut slots = argv[1..].iter().step_by(2).map(|key| key_slot(key));
            if let Some(first) = slots.next()
                && slots.any(|slot| slot != first)
            {
                return Err(Error::SplitMset);
            }
        }
        Ok(traits)
    }

    pub(super) fn check_room(&mut self) -> Result<(), Error> {
        if !matches!(self.config.servers, Servers::One(_)) && self.sentinels.is_none() && self.cluster.is_none() {
            return Err(Error::NoServers);
        }
        if self.connections.max_bytes > self.config.max_waiting {
            self.connections.max_bytes = self.waiting();
            if self.connections.max_bytes > self.config.max_waiting {
                return Err(Error::Full(self.connections.max_bytes));
            }
        }
        Ok(())
    }

    /// Checks a command of a transaction.
    pub(super) fn check_queued(&mut self, argv: &[&[u8]]) -> Result<CommandTraits, Error> {
        let traits = *self.check(argv)?;
        match self.cluster.is_some() && needs_all_shards(traits.name) {
            true => Err(Error::spans_shards(traits.name)),
            false if traits.waits.is_dedicated() && !traits.name.is_empty() => {
                Err(Error::BlocksTransaction(display_name(traits.name)))
            }
            false => Ok(traits),
        }
    }

    /// Returns a request with a new ID and its deadline. `waits` is how long the command may block in milliseconds, or
    /// `None` for no limit.
    #[inline(always)]
    pub(super) fn new_request(&mut self, waits: Option<u64>) -> PendingRequest {
        let now = self.requests.held_since.unwrap_or(self.now);
        let deadline = match (self.config.timeout_ms, waits) {
            (0, _) | (_, None) => u64::MAX,
            (timeout, Some(waits)) => now.saturating_add(timeout).saturating_add(waits),
        };
        PendingRequest {
            request: self.requests.new_id(),
            submitted_at: now,
            deadline: match self.requests.timeout_ms {
                Some(own) => now.saturating_add(own),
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

    /// Asks a connection's server for its `run_id`, if this request has a scan.
    pub(super) fn identify_server_for(&mut self, index: usize, request: u64) {
        if self.scans.contains(request) {
            self.scans.identify_server(&mut context!(self), index);
        }
    }
}
