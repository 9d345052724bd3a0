//! `WAIT`: blocks a client until enough replicas have acknowledged its writes.

use alloc::vec::Vec;

use super::ClientId;
use super::error::Error;
use super::output::{Outbox, Output};
use super::server::Server;
use super::trace::Trace;

/// The clients that are blocked in `WAIT`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub(super) struct Waits {
    /// Newest first, as in the server's list. Replies are sent in this order.
    waiting: Vec<Wait>,
}

#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
struct Wait {
    client: ClientId,
    offset: u64,
    replicas: u64,
    deadline_ms: Option<u64>,
}

impl Waits {
    pub(super) fn next_deadline_ms(&self) -> Option<u64> {
        self.waiting.iter().filter_map(|wait| wait.deadline_ms).min()
    }

    /// `disconnectAllBlockedClients`.
    pub(super) fn break_all(&mut self, out: &mut Outbox) {
        for wait in self.waiting.drain(..) {
            out.push(Output::WaitBroken { client: wait.client });
        }
    }
}

impl Server {
    /// Executes `WAIT replicas timeout` for a client. `offset` is the result of its last [`write`](Self::write), or 0
    /// if it wrote nothing. [`Output::Waited`] follows as soon as enough replicas have acknowledged the offset, or
    /// after `timeout_ms` (0 means no timeout). If the client blocks, the server sends `REPLCONF GETACK`, which adds 37
    /// bytes to the stream, except during a failover.
    ///
    /// Success does not guarantee durability: a replica without the write may still be promoted.
    ///
    /// # Errors
    /// [`Error::WaitOnReplica`] on a replica, or [`Error::DuplicateWait`] if the client is already waiting.
    pub fn wait(
        &mut self,
        client: ClientId,
        offset: u64,
        replicas: u64,
        timeout_ms: u64,
        now_ms: u64,
    ) -> Result<(), Error> {
        if !self.is_primary() {
            return Err(Error::WaitOnReplica);
        }
        if self.waits.waiting.iter().any(|wait| wait.client == client) {
            return Err(Error::DuplicateWait(client));
        }
        self.now_ms = now_ms;
        let acknowledged = self.count_acknowledged(offset);
        if acknowledged >= replicas {
            self.out.push(Output::Waited {
                client,
                replicas: acknowledged,
                timed_out: false,
            });
            return Ok(());
        }
        self.out.trace(|| Trace::WaitStarted {
            offset,
            replicas,
            acknowledged,
        });
        let deadline_ms = (timeout_ms > 0).then(|| now_ms.saturating_add(timeout_ms));
        self.waits.waiting.insert(
            0,
            Wait {
                client,
                offset,
                replicas,
                deadline_ms,
            },
        );
        // A failover waits for a replica to reach the offset, so the offset must not move.
        if !self.is_failing_over() {
            self.propagate_command(None, &[b"REPLCONF", b"GETACK", b"*"]);
        }
        self.finish();
        Ok(())
    }

    /// Cancels a client's `WAIT`. Call this when a waiting client disconnects.
    ///
    /// # Errors
    /// [`Error::UnknownWait`] if the client is not waiting.
    pub fn cancel_wait(&mut self, client: ClientId) -> Result<(), Error> {
        let before = self.waits.waiting.len();
        self.waits.waiting.retain(|wait| wait.client != client);
        if self.waits.waiting.len() == before {
            return Err(Error::UnknownWait(client));
        }
        Ok(())
    }

    /// Returns the number of online replicas that have acknowledged at least `offset` (`replicationCountAcksByOffset`).
    pub fn count_acknowledged(&self, offset: u64) -> u64 {
        let has = |replica: &&super::primary::Replica| replica.is_online() && replica.ack_offset >= offset;
        self.replicas.attached().filter(has).count() as u64
    }

    /// `processClientsWaitingReplicas`.
    pub(super) fn serve_waits(&mut self) {
        self.answer_waits(|_, acknowledged, wait| acknowledged >= wait.replicas);
    }

    pub(super) fn expire_waits(&mut self) {
        self.answer_waits(|now_ms, _, wait| wait.deadline_ms.is_some_and(|deadline| now_ms >= deadline));
    }

    fn answer_waits(&mut self, is_done: impl Fn(u64, u64, &Wait) -> bool) {
        if self.waits.waiting.is_empty() {
            return;
        }
        for wait in core::mem::take(&mut self.waits.waiting) {
            let acknowledged = self.count_acknowledged(wait.offset);
            if is_done(self.now_ms, acknowledged, &wait) {
                self.out.push(Output::Waited {
                    client: wait.client,
                    replicas: acknowledged,
                    timed_out: acknowledged < wait.replicas,
                });
            } else {
                self.waits.waiting.push(wait);
            }
        }
    }
}
