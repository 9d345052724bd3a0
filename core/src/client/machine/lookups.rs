//! Holds calls back while `COMMAND INFO` is in flight, and then submits them again under the same IDs.

use core::ops::Range;

use super::Client;
use crate::client::connections::command_queue::command_size;
use crate::client::connections::pending_outputs::Queued;
use crate::client::context::context;
use crate::client::reports::error::Error;
use crate::client::requests::lookups::{Call, Way};
use crate::command::{CommandTraits, Learned};

impl Client {
    /// Returns whether a call must be [held](Self::hold).
    #[inline]
    pub(super) fn must_hold<A: AsRef<[u8]>>(&mut self, commands: &[impl AsRef<[A]>], now: u64) -> bool {
        self.now = now;
        let mut must_hold = !self.requests.lookups.is_empty() && !commands.is_empty();
        for argv in commands.iter().map(AsRef::as_ref) {
            must_hold |=
                !self.requests.commands.is_listed(argv) && !argv.is_empty() && self.requests.lookups.lacks(argv, now);
        }
        must_hold
    }

    /// Holds a call back, and returns the IDs under which its caller gets outcomes.
    pub(super) fn hold<A: AsRef<[u8]>>(&mut self, way: Way, commands: &[impl AsRef<[A]>]) -> Result<Range<u64>, Error> {
        self.requests.lookups.failure.clone().map_or(Ok(()), Err)?;
        self.check_room()?;
        let ids = self.requests.next_ids(match way {
            Way::Commands => commands.len(),
            Way::SessionTransaction(_) => commands.len() + 2,
            _ => 1,
        });
        let awaited = if let Way::Commands = way {
            ids.clone()
        } else {
            ids.end - 1..ids.end
        };
        let (first, size) = (
            self.new_request(Some(0)),
            commands.iter().map(|argv| command_size(argv.as_ref())).sum(),
        );
        let owned = |argv: &[A]| argv.iter().map(|word| word.as_ref().to_vec()).collect();
        self.requests.last_id = ids.end - 1;
        self.connections.count_queued(size);
        self.requests.lookups.push(Call {
            way,
            commands: commands.iter().map(|argv| owned(argv.as_ref())).collect(),
            ids,
            awaited: awaited.clone().collect(),
            submitted_at: first.submitted_at,
            timeout_ms: self.requests.timeout_ms,
            deadline: first.deadline,
            size,
        });
        Ok(awaited)
    }

    /// Asks for the commands that calls wait for.
    pub(super) fn send_lookups(&mut self) {
        while let Some(name) = self.requests.lookups.wanted.pop_first() {
            let argv = [b"COMMAND", &b"INFO"[..], &name];
            let traits = CommandTraits {
                is_idempotent: true,
                ..CommandTraits::of(&argv)
            };
            let pending = self.new_request(Some(0)).with_traits(&traits);
            self.dispatch(pending, &traits, &argv, None)
                .unwrap_or_else(|error| self.fail(&pending, error));
            self.requests.lookups.queries.insert(pending.request, name);
        }
    }

    /// Handles the outcome of a query. Returns whether the output was one.
    pub(super) fn ends_lookup(&mut self, output: &Queued) -> bool {
        let (Queued::Reply(request, _) | Queued::Failed(request, _)) = output else {
            return false;
        };
        let lookups = &mut self.requests.lookups;
        let Some(name) = lookups.queries.remove(request) else {
            return false;
        };
        let reply = if let Queued::Reply(_, reply) = output {
            self.buffers.decode(reply)
        } else {
            None
        };
        match output {
            // The calls that have time left ask again.
            Queued::Failed(_, error) if error.code() == "timed_out" => {}
            Queued::Failed(_, error) if !error.may_be_done() => lookups.failure = Some(error.clone()),
            // A proxy may answer by closing the connection.
            _ => lookups.answered(
                name,
                reply.map(|it| Learned::from_reply(&it.to_value())).unwrap_or_default(),
                self.now,
            ),
        }
        if lookups.queries.is_empty() || lookups.failure.is_some() {
            self.submit_held();
        }
        true
    }

    fn submit_held(&mut self) {
        if let Some(cluster) = &mut self.cluster {
            cluster
                .routed
                .router_mut()
                .set_learned(self.requests.lookups.learned.clone());
        }
        let (last_id, timeout_ms, now) = (self.requests.last_id, self.requests.timeout_ms, self.now);
        for call in self.requests.lookups.take(|_| true) {
            self.requests.last_id = call.ids.start - 1;
            (self.requests.timeout_ms, self.requests.held_since) = (call.timeout_ms, Some(call.submitted_at));
            let (commands, argv) = (&call.commands, &call.commands[0]);
            let result = match &call.way {
                Way::Commands if commands.len() == 1 => self.submit(argv, now),
                Way::Commands => self.submit_all(commands, now).map(|ids| ids.start),
                Way::Script => self.submit_script(argv, now),
                Way::Transaction => self.submit_transaction(commands, now),
                Way::Session(session) => self.submit_in(*session, argv, now),
                Way::SessionTransaction(session) => self.submit_transaction_in(*session, commands, now),
                Way::Keyed(key) => self.submit_for(key, argv, now),
                Way::Node(node) => self.submit_to(node, argv, now),
            };
            (self.requests.last_id, self.requests.held_since) = (self.requests.last_id.max(last_id), None);
            match result {
                Ok(first) => (first..call.ids.end)
                    .filter(|id| !call.awaited.contains(id))
                    .for_each(|id| _ = self.cancel(id, now)),
                Err(error) => self.fail_held(&call, &error),
            }
        }
        (self.requests.timeout_ms, self.requests.lookups.failure) = (timeout_ms, None);
        if self.requests.lookups.is_empty() {
            self.requests.lookups.learned.limit();
        }
    }

    fn fail_held(&mut self, call: &Call, error: &Error) {
        self.outbox
            .extend(call.awaited.iter().map(|id| Queued::Failed(*id, error.clone())));
        // The session's later commands may rely on this one.
        if let Way::Session(session) | Way::SessionTransaction(session) = call.way
            && let Some(index) = self.connections.find(|other| other.session() == Some(session))
        {
            self.sessions.interrupt(&mut context!(self), index);
        }
    }

    pub(super) fn expire_held(&mut self) {
        while let Some(call) = self.requests.lookups.pop_expired(self.now) {
            let name = CommandTraits::of(&call.commands[0]).name;
            let error = Error::timed_out(name, self.config.servers.first().clone(), false);
            let error = error.caused_by("it waited for the answer to COMMAND INFO".into());
            self.outbox.record_timeout(None, name, &error);
            self.fail_held(&call, &error);
        }
    }
}
