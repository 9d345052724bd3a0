//! The callers' inputs: commands, pipelines, transactions and cancellations.

use alloc::vec::Vec;
use core::ops::Range;

use super::config::Servers;
use super::connection::Purpose;
use super::error::Error;
use super::machine::{Client, Queued};
use super::queue::{INTERNAL, PendingRequest, RequestKind, command_size, is_idempotent};
use super::scan::is_scan;
use crate::cluster::{CommandTraits, ReadPolicy, key_slot};
use crate::resp::{with_slices, write_command};

impl Client {
    /// Submits a command, and returns the request ID that its [`Done`](super::Output::Done) or
    /// [`Failed`](super::Output::Failed) output will carry. `now` is in milliseconds.
    ///
    /// # Errors
    /// [`Error::EmptyCommand`], [`Error::ChangesConnection`], [`Error::Full`], [`Error::NoServers`]; [`Error::Cluster`]
    /// for a command that a cluster cannot run, such as one with keys in different slots.
    pub fn submit<A: AsRef<[u8]>>(&mut self, argv: &[A], now: u64) -> Result<u64, Error> {
        self.now = now;
        with_slices(argv, |argv| {
            let traits = self.check(argv)?;
            let pending = self.new_request(traits.waits.max_ms()).with_traits(&traits);
            let result = self.dispatch(pending, &traits, argv, None);
            self.poll_router();
            result.map(|()| pending.request)
        })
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
        self.now = now;
        let all_traits = commands.iter().map(|argv| with_slices(argv, |argv| self.check(argv)));
        let all_traits: Vec<CommandTraits> = all_traits.collect::<Result<_, _>>()?;
        let requests = self.last_request + 1..self.last_request + 1 + commands.len() as u64;
        let waits = all_traits
            .iter()
            .try_fold(0_u64, |sum, traits| Some(sum.saturating_add(traits.waits.max_ms()?)));
        let is_ordered =
            all_traits.len() > 1 && (self.config.strict_pipelines || !all_traits.iter().all(is_idempotent));
        let is_blocking = all_traits.iter().any(|traits| traits.waits.is_dedicated());
        let connection = match &mut self.cluster {
            Some(cluster) => {
                if is_ordered {
                    cluster.pipelines.begin(requests.clone(), self.config.strict_pipelines);
                }
                None
            }
            None if is_blocking => Some(self.dedicated_connection()),
            None => is_ordered.then_some(self.shared),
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
            result = with_slices(argv, |argv| self.dispatch(pending, traits, argv, connection));
            if result.is_err() {
                self.withdraw(requests.clone());
                break;
            }
        }
        self.poll_router();
        result.map(|()| requests)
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
        self.outputs
            .retain(|queued| !matches!(queued, Queued::Reply(request, _) if requests.contains(request)));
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
        if self.cache.is_some() || self.cluster.is_some() || is_scan(traits.name) {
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
                self.outputs.push_back(Queued::Reply(pending.request, reply));
                return Ok(());
            }
        }
        if is_scan(traits.name) {
            // In a pipeline that writes, a second attempt would be out of order.
            if self.cluster.is_some()
                && traits.name == "scan"
                && pending.can_resend()
                && let Some(command) = self.cluster_scans.begin(pending.request, argv)
            {
                let result = self.route_command(pending, false, &command);
                return result.inspect_err(|_| self.forget(pending.request));
            }
            if let Some(command) = self.scans.begin(pending.request, None, argv, self.cluster.is_some()) {
                let command: Vec<&[u8]> = command.iter().map(Vec::as_slice).collect();
                return self.enqueue(pending, traits, &command, connection);
            }
        }
        self.enqueue(pending, traits, argv, connection)
    }

    pub(super) fn enqueue(
        &mut self,
        pending: PendingRequest,
        traits: &CommandTraits,
        argv: &[&[u8]],
        connection: Option<usize>,
    ) -> Result<(), Error> {
        if self.cluster.is_some() {
            let result = self.route_command(pending, traits.waits.is_dedicated(), argv);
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
            self.dedicated_connection()
        } else if traits.is_readonly && self.sentinels.is_some() && self.config.reads != ReadPolicy::Primary {
            let index = self.existing_or_new(self.reader, Purpose::Reader);
            *self.reader.insert(index)
        } else {
            self.shared
        }
    }

    /// Submits a command whose keys are not in the command table, such as a module command, and returns its request ID.
    /// In a cluster it is routed by `key`, and treated as a write. `now` is in milliseconds.
    ///
    /// # Errors
    /// The same as for [`submit`](Self::submit).
    pub fn submit_for<A: AsRef<[u8]>>(&mut self, key: &[u8], argv: &[A], now: u64) -> Result<u64, Error> {
        if self.cluster.is_none() {
            return self.submit(argv, now);
        }
        self.now = now;
        with_slices(argv, |argv| {
            let traits = self.check(argv)?;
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
    /// The same as for [`submit`](Self::submit).
    pub fn submit_transaction<A: AsRef<[u8]>>(&mut self, commands: &[Vec<A>], now: u64) -> Result<u64, Error> {
        self.now = now;
        let mut commands: Vec<Vec<&[u8]>> = commands
            .iter()
            .map(|argv| argv.iter().map(AsRef::as_ref).collect())
            .collect();
        let mut scans = Vec::new();
        for (position, argv) in commands.iter().enumerate() {
            scans.extend(is_scan(self.check(argv)?.name).then_some(position));
        }
        for argv in &commands {
            self.invalidate_written(argv);
        }
        let pending = PendingRequest {
            name: "exec",
            skip: u32::try_from(commands.len() + 1).unwrap_or(u32::MAX),
            ..self.new_request(Some(0))
        };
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
        self.identify_server_for(self.shared, pending.request);
        self.push(self.shared, pending, |buffer| {
            write_command(&[b"MULTI"], buffer);
            commands.iter().for_each(|argv| write_command(argv, buffer));
            write_command(&[b"EXEC"], buffer);
        });
        Ok(pending.request)
    }

    /// Cancels a request. It gets neither [`Done`](super::Output::Done) nor [`Failed`](super::Output::Failed), and if
    /// it is still unsent, it never will be sent. Cancelling a blocked command closes its connection; otherwise it
    /// could pop an element that no caller receives. `now` is in milliseconds.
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
        if self.cancel_routed(request) {
            self.poll_router();
            return Ok(());
        }
        let mut connections = self.connections.iter_mut();
        let index = connections
            .position(|connection| connection.cancel(request))
            .ok_or(unknown)?;
        let connection = &mut self.connections[index];
        if let Purpose::Session(state) = &mut connection.purpose {
            // An unsent `EXEC` or `UNWATCH` has been recorded, but will never run.
            state.has_error = true;
        } else if connection.purpose == Purpose::Dedicated && connection.queue.has_in_flight() {
            self.close(index);
        }
        Ok(())
    }

    /// Checks that a command can be accepted now, and returns its properties from the command table.
    pub(super) fn check(&mut self, argv: &[&[u8]]) -> Result<CommandTraits, Error> {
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
        if self.waiting_upper_bound > self.config.max_waiting {
            self.waiting_upper_bound = self.waiting();
            if self.waiting_upper_bound > self.config.max_waiting {
                return Err(Error::Full(self.waiting_upper_bound));
            }
        }
        let traits = self.recent.traits(argv);
        match traits.instead {
            Some((name, instead)) => Err(Error::changes_connection(name, instead)),
            None => Ok(traits),
        }
    }

    /// Returns a request with a new ID and its deadline. `waits` is how long the command may block in milliseconds, or
    /// `None` for no limit.
    pub(super) fn new_request(&mut self, waits: Option<u64>) -> PendingRequest {
        self.last_request += 1;
        let deadline = match (self.config.timeout_ms, waits) {
            (0, _) | (_, None) => u64::MAX,
            (timeout, Some(waits)) => self.now.saturating_add(timeout).saturating_add(waits),
        };
        PendingRequest {
            request: self.last_request,
            deadline,
            ..PendingRequest::internal(RequestKind::Command)
        }
    }
}
