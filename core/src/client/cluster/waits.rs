//! `WAIT` and `WAITAOF` in a cluster's pipeline.
//!
//! Such a pipeline has its own connection to each node. Once its earlier commands are answered, the `WAIT` goes to each
//! connection that has written, and its reply is the lowest count.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use crate::client::connections::command_queue::{INTERNAL, PendingRequest, RequestKind};
use crate::client::connections::pool::Connections;
use crate::client::connections::written_keys::WrittenKeys;
use crate::client::reports::error::Error;
use crate::resp::{Value, write_command};

#[derive(Clone, Debug)]
struct Wait {
    pending: PendingRequest,
    unanswered: usize,
    /// The lowest counts so far.
    reply: Option<Value>,
}

/// The calls in flight, by request.
#[derive(Clone, Debug, Default)]
pub(crate) struct Waits(BTreeMap<u64, Wait>);

impl Waits {
    /// Queues the command on each of the sockets that have `written`.
    pub(crate) fn submit(
        &mut self,
        pending: PendingRequest,
        argv: &[&[u8]],
        written: BTreeMap<u64, WrittenKeys>,
        connections: &mut Connections,
        now: u64,
    ) -> Result<(), Error> {
        let locate = |(link, keys)| Some((connections.index_of(link).ok()?, keys));
        let nodes: Option<Vec<(usize, WrittenKeys)>> = written.into_iter().map(locate).collect();
        let nodes = nodes.filter(|nodes| !nodes.is_empty());
        let nodes = nodes.ok_or_else(|| Error::Unconfirmed("their connection has ended".into()))?;
        let wait = Wait {
            pending,
            unanswered: nodes.len(),
            reply: None,
        };
        self.0.insert(pending.request, wait);
        for (index, keys) in nodes {
            let (skip, mut bytes) = keys.into_checks(false);
            write_command(argv, &mut bytes);
            let send = PendingRequest {
                request: INTERNAL,
                kind: RequestKind::Wait(pending.request),
                skip,
                ..pending
            };
            connections.push(index, send, now, |buffer| buffer.extend(bytes));
        }
        Ok(())
    }

    /// Records one node's reply. Returns the caller's reply once that is known.
    pub(crate) fn replied(&mut self, request: u64, reply: Value) -> Option<Value> {
        let wait = self.0.get_mut(&request)?;
        wait.unanswered -= 1;
        let reply = match wait.reply.take() {
            Some(earlier) => lowest(earlier, reply),
            None => reply,
        };
        if wait.unanswered == 0 || reply.is_error() {
            return Some(reply);
        }
        wait.reply = Some(reply);
        None
    }

    pub(crate) fn remove(&mut self, request: u64) -> Option<PendingRequest> {
        self.0.remove(&request).map(|wait| wait.pending)
    }

    pub(crate) fn requests(&self) -> impl Iterator<Item = &PendingRequest> {
        self.0.values().map(|wait| &wait.pending)
    }

    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }
}

/// `WAIT` answers with one count, and `WAITAOF` with two.
fn lowest(earlier: Value, later: Value) -> Value {
    match (earlier, later) {
        (Value::Integer(one), Value::Integer(other)) => Value::Integer(one.min(other)),
        (Value::Array(one), Value::Array(other)) => {
            let pairs = one.into_vec().into_iter().zip(other.into_vec());
            Value::Array(pairs.map(|(one, other)| lowest(one, other)).collect())
        }
        (_, other) => other,
    }
}
