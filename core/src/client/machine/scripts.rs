//! Sends scripts by their hashes, and their sources only where a server may lack them.

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::Client;
use crate::client::cluster::state::caller_request;
use crate::client::connections::command_queue::{PendingRequest, RequestKind};
use crate::client::connections::pending_outputs::Queued;
use crate::client::context::context;
use crate::client::reports::error::Error;
use crate::client::requests::key_prefix::Submission;
use crate::client::requests::lookups::Way;
use crate::client::requests::scripts::{NOT_CACHED, Script};
use crate::client::settings::config::Servers;
use crate::command::CommandTraits;
use crate::resp::with_slices;

impl Client {
    /// Submits an `EVAL` or `EVAL_RO` command, and returns its request ID. Only the script's hash is sent, unless the
    /// server lacks the script, as after a restart or a failover. It runs at most once, within one deadline, but may be
    /// overtaken by later commands. In a batch or a session, send `EVAL` itself. `now` is in
    /// milliseconds.
    ///
    /// The client remembers 4 MiB of sources. To save passing one again, submit its `EVALSHA` or `EVALSHA_RO`.
    ///
    /// # Errors
    /// [`Error::NotAScript`] for any other command, and for an unknown hash;
    /// otherwise the same as for [`submit`](Self::submit).
    pub fn submit_script<A: AsRef<[u8]>>(&mut self, argv: &[A], now: u64) -> Result<u64, Error> {
        if self.must_hold(&[argv], now) {
            // The driver must learn at once that a hash is unknown, and passes the source then.
            let is_source = matches!(CommandTraits::of(argv).name, "eval" | "eval_ro") && argv.len() > 1;
            return if is_source {
                self.hold(Way::Script, &[argv]).map(|ids| ids.start)
            } else {
                Err(Error::NotAScript)
            };
        }
        if self.requests.prefix.is_some() {
            return self.prefixed(&[argv], Submission::Commands, |it, all| it.submit_script(&all[0], now));
        }
        let mut by_hash: Vec<&[u8]> = argv.iter().map(AsRef::as_ref).collect();
        let traits = *self.check(&by_hash)?;
        let script = by_hash
            .get(1)
            .and_then(|script| self.requests.scripts.find(traits.name, script));
        let script = script.ok_or(Error::NotAScript)?;
        script.shorten(&mut by_hash);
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

    /// Sends a script's source if the encoded `reply` says that the server lacks it. Returns whether it did.
    pub(super) fn resend_script(&mut self, request: u64, reply: &[u8]) -> bool {
        let scripts = &mut self.requests.scripts;
        if scripts.batched.remove(&request).is_some()
            && reply.starts_with(NOT_CACHED)
            && let Some(error) = &scripts.load_error
        {
            self.outbox.push(Queued::Reply(request, error.clone()));
            return true;
        }
        let Some((pending, argv)) = scripts.replied(request, reply) else {
            return false;
        };
        let result = with_slices(&argv, |argv| {
            let traits = CommandTraits::of(argv);
            self.dispatch(pending.with_traits(&traits), &traits, argv, None)
        });
        if let Err(error) = result {
            self.fail(&pending, error);
        }
        self.poll_router();
        true
    }

    /// Returns the scripts that a batch repeats, and for each command the index of its own. A proxy may spread a batch
    /// over several servers, so a single address must have answered `HELLO`.
    pub(super) fn repeated_scripts<A: AsRef<[u8]>>(
        &mut self,
        commands: &[Vec<A>],
        may_have_any: bool,
    ) -> (Vec<Script>, Vec<Option<usize>>) {
        match may_have_any && (self.connections.has_seen_primary || !matches!(self.config.servers, Servers::One(_))) {
            true => self.requests.scripts.repeated(commands),
            false => Default::default(),
        }
    }

    /// Puts `SCRIPT LOAD` ahead of the unsent commands of each pipeline whose scripts the socket has not had. Unlike a
    /// first `EVAL`, it cannot be redirected, and it is repeated on a new socket.
    pub(super) fn load_scripts(&mut self, index: usize) {
        let connection = &mut self.connections[index];
        connection.socket.loaded.retain(|batch| batch.strong_count() > 0);
        for (pending, bytes) in connection.queue.take_unsent() {
            let request = caller_request(self.cluster.as_ref(), &self.connections[index], &pending).request;
            let loaded = &mut self.connections[index].socket.loaded;
            if let Some(batch) = self.requests.scripts.batched.get(&request)
                && !loaded
                    .iter()
                    .any(|other| core::ptr::addr_eq(other.as_ptr(), Arc::as_ptr(batch)))
            {
                loaded.push(Arc::<Vec<Script>>::downgrade(batch));
                for script in batch.iter() {
                    let load = PendingRequest::internal(RequestKind::Load);
                    context!(self).push(index, load, &[b"SCRIPT", b"LOAD", &script.source]);
                }
            }
            self.connections[index]
                .queue
                .push(pending, |buffer| buffer.extend(bytes));
        }
    }
}

/// Returns a transaction's commands. All run on one server, so only the first run of a script needs its source.
pub(super) fn shortened<'a, A: AsRef<[u8]>>(
    commands: &'a [Vec<A>],
    scripts: &'a [Script],
    indexes: &[Option<usize>],
) -> Vec<Vec<&'a [u8]>> {
    let mut commands = Vec::from_iter(
        commands
            .iter()
            .map(|argv| Vec::from_iter(argv.iter().map(AsRef::as_ref))),
    );
    let mut has_run = alloc::vec![false; scripts.len()];
    for (argv, index) in commands.iter_mut().zip(indexes) {
        if let Some(index) = index.filter(|index| core::mem::replace(&mut has_run[*index], true)) {
            scripts[index].shorten(argv);
        }
    }
    commands
}
