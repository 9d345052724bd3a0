//! The commands of one connection, in order, from their submission to their replies.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::vec::Vec;
use core::ops::Range;

use super::deadlines::Deadlines;
use crate::client::settings::config::Config;
use crate::command::{Binding, CommandName, CommandTraits, Waits};

/// The request number of a command that no caller waits for. Callers' requests are numbered from 1.
pub(crate) const INTERNAL: u64 = 0;

/// The purpose of a request, beyond returning a reply to its caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RequestKind {
    Command,
    /// A command of a pipeline that writes, so that its order matters.
    Pipeline(Pipeline),
    /// A session's command that the router sends to every shard. Here it is a fence that is never sent, and only keeps
    /// the session's order.
    Broadcast,
    /// `PTTL` of the key that this request reads for the cache.
    Ttl(u64),
    /// `INFO server`, which shows whether a scan's cursor belongs to this server.
    ServerId,
    /// `CLUSTER NODES`, which also lists the primaries without slots.
    Members,
    /// `UNWATCH` or `DISCARD` after the end of a session.
    Reset,
    /// `AUTH` after a change of credentials.
    Login,
    /// A subscription that is restored on a new connection, or an unsubscribe from one that is no longer wanted.
    Resubscribe,
    /// `SCRIPT LOAD`, ahead of a pipeline that runs the script by its hash.
    Load,
    /// `PING`, which checks that the server is alive.
    Ping,
    /// `HELLO`, which shows whether the server is still a primary.
    Role,
    /// `CLIENT LIST`, which shows whether the server holds the commands of silent connections.
    Inquiry,
    /// `CLUSTER INFO` or `ROLE` to a replica whose primary has failed.
    Election,
    /// The question to a sentinel of who the master is.
    Survey,
    /// One node's part of the `WAIT` or `WAITAOF` with this request.
    Wait(u64),
}

/// A pipeline whose order matters.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Pipeline {
    /// Its first request. The others follow without a gap.
    pub(crate) first: u64,
    pub(crate) len: u32,
    /// Whether it has a `WAIT` or `WAITAOF`, and so needs connections of its own.
    pub(crate) has_wait: bool,
}

impl Pipeline {
    pub(crate) fn last(self) -> u64 {
        self.first + u64::from(self.len) - 1
    }
}

/// A command that has no reply yet.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PendingRequest {
    /// The caller's request ID, or [`INTERNAL`]. On a cluster node's connection it is the router's send ID.
    pub(crate) request: u64,
    /// The range of its bytes, counted from the first byte that the queue ever held.
    pub(crate) start: u64,
    pub(crate) end: u64,
    /// `u64::MAX` for none.
    pub(crate) deadline: u64,
    /// When the caller submitted it, or `u64::MAX` without a caller. `queued_at` moves with each retry.
    pub(crate) submitted_at: u64,
    pub(crate) queued_at: u64,
    /// The number of replies that precede the final one, as in a transaction.
    pub(crate) skip: u32,
    /// The number of times that a server has rejected it.
    pub(crate) tries: u32,
    /// How long it asks the server to wait, in milliseconds. `u32::MAX` stands for no limit.
    pub(crate) blocks_ms: u32,
    pub(crate) name: CommandName,
    pub(crate) kind: RequestKind,
    /// These four are from the [command table](CommandTraits).
    pub(crate) binding: Binding,
    pub(crate) is_idempotent: bool,
    pub(crate) may_write: bool,
    pub(crate) has_user_errors: bool,
    /// Whether running it can change anything beyond its connection.
    pub(crate) has_effect: bool,
    /// Whether the commands behind it stay unsent until its reply, so that they can still move to another connection.
    pub(crate) is_fence: bool,
    /// Whether it follows its session's `MULTI`.
    pub(crate) is_in_multi: bool,
    /// Whether the command itself asks the server to wait, as `BLPOP` and `WAIT` do.
    pub(crate) may_block: bool,
    /// Whether it was sent on an earlier socket, which was lost before the reply.
    pub(crate) may_have_run: bool,
    /// Whether its bytes lack arguments that the driver holds.
    pub(crate) has_references: bool,
}

impl PendingRequest {
    /// Returns a request without a caller or a deadline.
    pub(crate) fn internal(kind: RequestKind) -> Self {
        Self {
            request: INTERNAL,
            start: 0,
            end: 0,
            deadline: u64::MAX,
            submitted_at: u64::MAX,
            queued_at: 0,
            skip: 0,
            tries: 0,
            blocks_ms: 0,
            name: "",
            kind,
            binding: Binding::None,
            is_idempotent: false,
            may_write: false,
            has_user_errors: false,
            has_effect: false,
            is_fence: false,
            is_in_multi: false,
            may_block: false,
            may_have_run: false,
            has_references: false,
        }
    }

    /// Fills in the command's properties from the command table.
    pub(crate) fn with_traits(self, traits: &CommandTraits) -> Self {
        Self {
            name: traits.name,
            binding: traits.binding,
            is_idempotent: traits.is_idempotent,
            may_write: traits.may_write,
            has_user_errors: traits.has_user_errors,
            has_effect: !traits.is_idempotent && traits.binding != Binding::Connection,
            may_block: traits.waits != Waits::No,
            blocks_ms: traits
                .waits
                .max_ms()
                .and_then(|ms| ms.try_into().ok())
                .unwrap_or(u32::MAX),
            ..self
        }
    }

    /// Returns whether it can be retried after it may have run. A read in a pipeline cannot, since it could then see
    /// the writes that follow it.
    pub(crate) fn can_resend(&self) -> bool {
        self.is_idempotent && !matches!(self.kind, RequestKind::Pipeline(_))
    }

    /// Returns whether it is sent again after its connection was lost in flight.
    pub(crate) fn survives_loss(&self, config: &Config) -> bool {
        self.can_resend() || (config.retry_writes && self.binding.survives_loss())
    }

    /// Returns the entry of a node's queue for one of its sends.
    pub(crate) fn as_send(&self, send: u64) -> Self {
        Self {
            request: send,
            blocks_ms: self.blocks_ms,
            may_write: self.may_write,
            has_user_errors: self.has_user_errors,
            deadline: self.deadline,
            has_references: self.has_references,
            ..Self::internal(RequestKind::Command)
        }
    }

    /// Returns whether the server may hold it until data arrives.
    pub(crate) fn waits_for_data(&self) -> bool {
        self.may_block && !self.is_in_multi && self.binding != Binding::Connection
    }

    /// Returns the first request of its pipeline, if that has a `WAIT`.
    pub(crate) fn waiting_pipeline(&self) -> Option<u64> {
        self.pipeline()
            .filter(|_| matches!(self.kind, RequestKind::Pipeline(pipeline) if pipeline.has_wait))
    }

    /// Returns whether a cluster's replica must not answer it. A replica would miss a pipeline's writes, and does not
    /// know the cursors of other nodes.
    pub(crate) fn needs_primary(&self) -> bool {
        self.pipeline().is_some() || self.binding == Binding::Cursor
    }

    pub(crate) fn pipeline(&self) -> Option<u64> {
        match self.kind {
            RequestKind::Pipeline(pipeline) => Some(pipeline.first),
            _ => None,
        }
    }

    /// Returns whether it was cancelled before it was sent, and only awaits its removal from the queue.
    fn is_cancelled(&self) -> bool {
        self.request == INTERNAL && self.deadline == 0
    }
}

/// How many answered bytes may stay at the front of the buffer, and how much capacity an empty one keeps.
const SLACK: usize = 64 << 10;

#[derive(Clone, Debug, Default)]
pub(crate) struct RequestQueue {
    pending: VecDeque<PendingRequest>,
    /// The encoded commands. They are kept until their replies arrive, since they may be retried.
    buffer: Vec<u8>,
    /// The offset of the buffer's first byte.
    start: u64,
    /// The offset up to which bytes were passed to the driver.
    sent: u64,
    deadlines: Deadlines,
    /// The offsets of the requests that start before `indexed`. Only cancellation needs and builds this index.
    starts: BTreeMap<u64, u64>,
    indexed: u64,
    /// The bytes of unsent, cancelled commands that are still in the buffer.
    cancelled: u64,
    /// Whether a request may be a fence.
    may_have_fence: bool,
    /// Whether it has ever had a command that may write.
    pub(crate) has_had_write: bool,
    /// Whether an unsent command may have references.
    pub(crate) has_references: bool,
}

/// Returns the encoded size of a command in bytes.
pub(crate) fn command_size<A: AsRef<[u8]>>(argv: &[A]) -> usize {
    let header = |count: usize| count.max(1).ilog10() as usize + 4;
    let lengths = argv.iter().map(|argument| argument.as_ref().len());
    header(argv.len()) + lengths.map(|length| header(length) + length + 2).sum::<usize>()
}

impl RequestQueue {
    /// Appends a command, which `write` encodes, and returns its size.
    #[inline(always)]
    pub(crate) fn push(&mut self, pending: PendingRequest, write: impl FnOnce(&mut Vec<u8>)) -> usize {
        let start = self.end();
        write(&mut self.buffer);
        let end = self.end();
        self.deadlines.note(pending.deadline);
        self.has_references |= pending.has_references;
        self.may_have_fence |= pending.is_fence;
        self.has_had_write |= pending.may_write;
        // `push_back` would build the request on the stack first, and copying it from there stalls the processor.
        self.pending
            .extend(core::iter::once_with(|| PendingRequest { start, end, ..pending }));
        (end - start) as usize
    }

    fn end(&self) -> u64 {
        self.start + self.buffer.len() as u64
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.pending.is_empty()
    }

    pub(crate) fn first(&self) -> Option<&PendingRequest> {
        self.pending.front()
    }

    pub(crate) fn last(&self) -> Option<&PendingRequest> {
        self.pending.back()
    }

    pub(crate) fn iter(&self) -> impl Iterator<Item = &PendingRequest> {
        self.pending.iter()
    }

    /// Iterates over the sent requests from this index of the buffer on.
    pub(crate) fn starting_at(&self, index: usize) -> impl Iterator<Item = &PendingRequest> {
        let first = self.index_at(self.start + index as u64);
        self.pending.range(first..).take_while(|pending| self.is_sent(pending))
    }

    pub(crate) fn next_deadline(&self) -> Option<u64> {
        if self.is_empty() {
            None
        } else {
            self.deadlines.earliest()
        }
    }

    /// Returns the number of bytes of commands without a reply.
    pub(crate) fn waiting(&self) -> usize {
        self.first().map_or(0, |first| (self.end() - first.start) as usize)
    }

    /// Returns whether a command was passed to the driver, and so may have run.
    pub(crate) fn is_sent(&self, pending: &PendingRequest) -> bool {
        pending.start < self.sent
    }

    pub(crate) fn has_in_flight(&self) -> bool {
        self.first().is_some_and(|first| self.is_sent(first))
    }

    /// Returns the name of the first sent request that `select` accepts, and the number of such requests.
    pub(crate) fn summarize_sent(&self, select: impl Fn(&PendingRequest) -> bool) -> (CommandName, usize) {
        let selected = || {
            self.pending
                .range(..self.count_sent())
                .filter(|pending| select(pending))
        };
        (selected().next().map_or("", |first| first.name), selected().count())
    }

    fn count_sent(&self) -> usize {
        self.index_at(self.sent)
    }

    pub(crate) fn bytes(&self, pending: &PendingRequest) -> &[u8] {
        self.slice((pending.start - self.start) as usize..(pending.end - self.start) as usize)
    }

    pub(crate) fn slice(&self, range: Range<usize>) -> &[u8] {
        self.buffer.get(range).unwrap_or_default()
    }

    /// Marks the commands up to the first fence as sent, and returns the range of those that were not.
    ///
    /// With `holds_effects`, it also stops before the first command that has an effect.
    pub(crate) fn send(&mut self, holds_effects: bool) -> Range<usize> {
        if self.cancelled > 0 {
            self.drop_cancelled();
        }
        let fence = self.fence().map(|fence| match fence.kind {
            RequestKind::Broadcast => fence.start,
            _ => fence.end,
        });
        self.may_have_fence = fence.is_some();
        let from = (self.sent - self.start) as usize;
        let held = holds_effects
            .then(|| {
                self.pending
                    .range(self.count_sent()..)
                    .find(|pending| pending.has_effect)
            })
            .flatten();
        self.sent = fence
            .unwrap_or(self.end())
            .min(held.map_or(u64::MAX, |held| held.start));
        from..(self.sent - self.start) as usize
    }

    /// Takes the first request from its caller, but leaves it in the queue. Returns its command.
    pub(crate) fn detach_first(&mut self) -> Option<Vec<u8>> {
        let first = self.pending.front_mut()?;
        first.request = INTERNAL;
        first.deadline = u64::MAX;
        Some(self.bytes(self.first()?).to_vec())
    }

    /// Removes the first request, which is unsent.
    pub(crate) fn skip_first(&mut self) {
        self.sent = self.first().map_or(self.sent, |first| first.end);
        self.pop();
    }

    fn fence(&self) -> Option<&PendingRequest> {
        self.may_have_fence
            .then(|| self.iter().find(|pending| pending.is_fence))?
    }

    pub(crate) fn has_unsent(&self) -> bool {
        self.sent < self.end()
    }

    /// Removes the unsent requests, apart from those that concern this socket. Returns them with their commands.
    pub(crate) fn take_unsent(&mut self) -> Vec<(PendingRequest, Vec<u8>)> {
        self.drop_cancelled();
        let stays = |pending: &PendingRequest| matches!(pending.kind, RequestKind::Login | RequestKind::ServerId);
        let unsent = self
            .pending
            .range(self.count_sent()..)
            .filter(|pending| !stays(pending));
        let taken = unsent.map(|pending| (*pending, self.bytes(pending).to_vec())).collect();
        self.retain(self.count_sent(), stays);
        taken
    }

    /// Replaces the deadline of each caller's request.
    pub(crate) fn change_deadlines(&mut self, deadline: &dyn Fn(&PendingRequest) -> u64) {
        let requests = self.pending.iter_mut().filter(|pending| pending.request != INTERNAL);
        requests.for_each(|pending| pending.deadline = deadline(pending));
        self.reset_deadlines();
    }

    fn reset_deadlines(&mut self) {
        self.deadlines = Deadlines::default();
        for pending in &self.pending {
            self.deadlines.note(pending.deadline);
        }
    }

    pub(crate) fn find(&mut self, request: u64) -> Option<PendingRequest> {
        let pending = self.index_of(request).map(|index| self.pending[index])?;
        // `index_of` has removed its entry.
        self.starts.insert(request, pending.start);
        Some(pending)
    }

    /// Cancels a request. If it is still unsent, it never will be sent. Returns whether it was found.
    pub(crate) fn cancel(&mut self, request: u64) -> bool {
        self.index_of(request).map(|index| self.cancel_at(index)).is_some()
    }

    /// Cancels a request only if it is still unsent. Returns whether it did.
    pub(crate) fn cancel_unsent(&mut self, request: u64) -> bool {
        let index = self
            .index_of(request)
            .filter(|index| !self.is_sent(&self.pending[*index]));
        index.map(|index| self.cancel_at(index)).is_some()
    }

    fn cancel_at(&mut self, index: usize) {
        self.abandon(index);
        self.trim_cancelled();
    }

    /// Removes cancelled commands at the front. Removing others moves those behind them, so that happens in batches,
    /// and cancelling all commands costs no more than submitting them.
    fn trim_cancelled(&mut self) {
        while let Some(first) = self.first().filter(|first| first.is_cancelled()) {
            self.cancelled = self.cancelled.saturating_sub(first.end - first.start);
            self.skip_first();
        }
        if self.cancelled > 0 && 2 * self.cancelled >= self.end() - self.sent {
            self.drop_cancelled();
        }
    }

    /// Detaches a request from its caller. A sent one stays queued to consume its reply; an unsent one gets a deadline
    /// of 0, which marks it for removal.
    fn abandon(&mut self, index: usize) {
        let is_sent = self.is_sent(&self.pending[index]);
        let pending = &mut self.pending[index];
        pending.request = INTERNAL;
        pending.deadline = if is_sent { u64::MAX } else { 0 };
        if !is_sent {
            self.cancelled += pending.end - pending.start;
        }
    }

    fn index_of(&mut self, request: u64) -> Option<usize> {
        let new = self
            .pending
            .range(self.index_at(self.indexed)..)
            .map(|pending| (pending.request, pending.start));
        self.starts.extend(new);
        self.indexed = self.end();
        let start = self.starts.remove(&request)?;
        let index = self.index_at(start);
        (self.pending.get(index)?.request == request).then_some(index)
    }

    fn drop_cancelled(&mut self) {
        self.retain(self.count_sent(), |pending| !pending.is_cancelled());
        self.cancelled = 0;
    }

    /// Removes the first request after its final reply.
    pub(crate) fn pop(&mut self) {
        let Some(first) = self.pending.pop_front() else { return };
        if self.starts.len() > 2 * self.pending.len() {
            self.starts = BTreeMap::new();
            self.indexed = 0;
        }
        if self.pending.is_empty() {
            self.start = self.end();
            self.buffer.clear();
            self.buffer.shrink_to(SLACK);
            self.pending.shrink_to(SLACK / 8);
            self.deadlines = Deadlines::default();
        } else {
            let done = (first.end - self.start) as usize;
            if done >= SLACK && done >= self.buffer.len() / 2 {
                self.buffer.drain(..done);
                self.start = first.end;
            }
        }
    }

    /// Removes and returns all requests.
    pub(crate) fn clear(&mut self) -> VecDeque<PendingRequest> {
        core::mem::take(self).pending
    }

    /// Marks the requests that `keep` accepts as unsent. Removes the others, and returns them with whether they had
    /// been sent.
    pub(crate) fn rewind(&mut self, keep: impl Fn(&PendingRequest, bool) -> bool) -> Vec<(PendingRequest, bool)> {
        let in_flight = self.count_sent();
        for pending in self.pending.range_mut(..in_flight) {
            pending.may_have_run = true;
            self.has_references |= pending.has_references;
        }
        let sent = core::mem::take(&mut self.sent);
        let removed = self.retain(0, |pending| keep(pending, pending.start < sent));
        self.sent = self.first().map_or(self.end(), |first| first.start);
        let removed = removed.into_iter().map(|pending| (pending, pending.start < sent));
        removed.collect()
    }

    /// Cancels the callers' requests that `select` accepts, given whether they were sent. Returns copies of them with
    /// their encoded commands.
    pub(crate) fn extract(&mut self, select: impl Fn(&PendingRequest, bool) -> bool) -> Vec<(PendingRequest, Vec<u8>)> {
        let mut extracted = Vec::new();
        for index in 0..self.pending.len() {
            let pending = self.pending[index];
            let is_sent = self.is_sent(&pending);
            if pending.request != INTERNAL && select(&pending, is_sent) {
                let may_have_run = pending.may_have_run || is_sent;
                extracted.push((
                    PendingRequest {
                        may_have_run,
                        ..pending
                    },
                    self.bytes(&pending).to_vec(),
                ));
                self.abandon(index);
            }
        }
        extracted
    }

    /// Sets the deadline to `now` for callers' requests that have none and whose `queued_at` is too old.
    pub(super) fn expire_stalled(&mut self, is_too_old: impl Fn(u64) -> bool, now: u64) {
        for pending in &mut self.pending {
            if pending.request != INTERNAL && pending.deadline == u64::MAX && is_too_old(pending.queued_at) {
                pending.deadline = now;
            }
        }
        self.reset_deadlines();
    }

    /// Cancels the requests whose deadline has passed. Returns them with whether they had been sent.
    ///
    /// With `is_routed`, a sent request only loses its deadline, because the router still needs its reply.
    pub(crate) fn expire(&mut self, now: u64, is_routed: bool) -> Vec<(PendingRequest, bool)> {
        let new = self.pending.range(self.index_at(self.deadlines.indexed())..);
        let new = new.filter(|pending| !pending.is_cancelled());
        self.deadlines
            .extend_index(new.map(|pending| (pending.deadline, pending.start)), self.end());
        let is_pending = |deadline, start| {
            let index = self.pending.partition_point(|pending| pending.start < start);
            let found = self.pending.get(index);
            found.is_some_and(|pending| (pending.deadline, pending.start) == (deadline, start))
        };
        let mut due: Vec<u64> = core::iter::from_fn(|| self.deadlines.pop_due(now, is_pending)).collect();
        due.sort();
        let mut expired = Vec::new();
        for start in due {
            let index = self.index_at(start);
            if is_routed && start < self.sent && self.pending[index].request != INTERNAL {
                self.pending[index].deadline = u64::MAX;
                continue;
            }
            expired.push((self.pending[index], start < self.sent));
            self.abandon(index);
        }
        self.trim_cancelled();
        expired
    }

    /// Returns the index of the first request that starts at `offset` or later.
    fn index_at(&self, offset: u64) -> usize {
        self.pending.partition_point(|pending| pending.start < offset)
    }

    /// Removes the requests from `from` on that `keep` rejects, with their bytes, and returns them.
    fn retain(&mut self, from: usize, keep: impl Fn(&PendingRequest) -> bool) -> Vec<PendingRequest> {
        if self.pending.iter().skip(from).all(&keep) {
            return Vec::new();
        }
        let rest = self.pending.split_off(from);
        let at = rest
            .front()
            .map_or(self.buffer.len(), |first| (first.start - self.start) as usize);
        let bytes = self.buffer.split_off(at);
        let base = self.end();
        self.indexed = self.indexed.min(base);
        self.deadlines.clear_index();
        let mut removed = Vec::new();
        for pending in rest {
            self.starts.remove(&pending.request);
            if keep(&pending) {
                let range = (pending.start - base) as usize..(pending.end - base) as usize;
                self.push(pending, |buffer| {
                    buffer.extend_from_slice(bytes.get(range).unwrap_or_default());
                });
            } else {
                removed.push(pending);
            }
        }
        removed
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn expiry_finds_what_a_search_of_all_requests_finds(
            steps in prop::collection::vec((0..12_u8, 0..40_u64), 0..200),
            has_one_timeout: bool,
        ) {
            let (mut queue, mut now) = (RequestQueue::default(), 1);
            for (request, (step, number)) in (1_u64..).zip(steps) {
                match step {
                    0..=4 => {
                        let deadline = match number {
                            0..4 => u64::MAX,
                            _ if has_one_timeout => now + 20,
                            _ => now + number,
                        };
                        let pending = PendingRequest { request, deadline, ..PendingRequest::internal(RequestKind::Command) };
                        queue.push(pending, |buffer| buffer.extend(request.to_le_bytes()));
                    }
                    5 => {
                        queue.send(false);
                        prop_assert!(!queue.iter().any(PendingRequest::is_cancelled));
                    }
                    6 if queue.has_in_flight() => queue.pop(),
                    7 => _ = queue.cancel(request.saturating_sub(number).max(1)),
                    8 if number < 8 => _ = queue.rewind(|pending, _| pending.request % 3 > 0),
                    8 if number < 12 => queue.expire_stalled(|_| true, now),
                    _ => {
                        now += number / 4;
                        let callers = |queue: &RequestQueue| -> Vec<(u64, u64, bool)> {
                            let all = queue.iter().filter(|it| it.request != INTERNAL);
                            all.map(|it| (it.request, it.deadline, queue.is_sent(it))).collect()
                        };
                        let (due, rest): (Vec<_>, Vec<_>) = callers(&queue).into_iter().partition(|it| it.1 <= now);
                        let expired = queue.expire(now, false).into_iter().filter(|(it, _)| it.request != INTERNAL);
                        let expired: Vec<_> = expired.map(|(it, is_sent)| (it.request, it.deadline, is_sent)).collect();
                        prop_assert_eq!(expired, due);
                        prop_assert_eq!(&callers(&queue), &rest);
                        let earliest = rest.iter().map(|it| it.1).min().filter(|at| *at < u64::MAX);
                        prop_assert_eq!(queue.next_deadline(), earliest);
                    }
                }
                for pending in queue.iter().filter(|it| it.request != INTERNAL) {
                    prop_assert_eq!(queue.bytes(pending), pending.request.to_le_bytes());
                }
            }
        }
    }
}
