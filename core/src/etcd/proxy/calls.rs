//! Request forwarding. A failed request is retried on the next member if that cannot apply it twice.

use alloc::collections::{BTreeMap, VecDeque};
use alloc::string::String;

use super::Proxy;
use super::cache::Entry;
use crate::etcd::api::{
    Ask, Error, ErrorClass, RangeRequest, Reply, Request, RequestOp, Response, SortOrder, SortTarget, StreamId,
    TxnRequest, retry,
};

/// The idle timeout of a shared keep-alive stream, in milliseconds.
const IDLE_MS: u64 = 60_000;

#[derive(Clone, Debug, Default)]
pub(super) struct Calls {
    /// The pending calls on each upstream stream, oldest first.
    waiting: BTreeMap<StreamId, VecDeque<Call>>,
    /// The shared keep-alive stream of each auth token.
    keep_alive_streams: BTreeMap<String, StreamId>,
}

#[derive(Clone, Debug)]
struct Call {
    client: StreamId,
    ask: Ask,
    tries: u32,
    /// The highest revision seen before the call was sent.
    since: i64,
}

impl Call {
    fn lease(&self) -> Option<i64> {
        match &self.ask {
            Ask::Call(Request::LeaseKeepAlive(lease)) => Some(lease.id),
            _ => None,
        }
    }

    fn is_idempotent(&self) -> bool {
        match &self.ask {
            Ask::Call(request) => retry::is_idempotent(request),
            Ask::Other { path, .. } => retry::is_idempotent_path(path),
            _ => false,
        }
    }
}

/// Returns whether a request has a sort option whose number was lost in decoding, so that it cannot be passed on.
fn has_unknown_sort_option(request: &Request) -> bool {
    fn in_range(range: &RangeRequest) -> bool {
        range.sort_order == SortOrder::Unrecognized || range.sort_target == SortTarget::Unrecognized
    }
    // The decoders' limits on nesting bound the recursion.
    fn in_txn(txn: &TxnRequest) -> bool {
        txn.success.iter().chain(&txn.failure).any(|operation| match operation {
            RequestOp::Range(range) => in_range(range),
            RequestOp::Txn(txn) => in_txn(txn),
            _ => false,
        })
    }
    match request {
        Request::Range(range) => in_range(range),
        Request::Txn(txn) => in_txn(txn),
        _ => false,
    }
}

impl Proxy {
    pub(super) fn call(&mut self, client: StreamId, token: &str, ask: Ask) {
        if matches!(&ask, Ask::Call(request) if has_unknown_sort_option(request)) {
            return self.send_reply(client, Reply::Answer(Err(Error::InvalidSortOption)));
        }
        if let Ask::Call(Request::Range(request)) = &ask
            && request.serializable
            && let Some(known) = self.cache.get(token, request, self.now)
        {
            return self.send_reply(client, Reply::Answer(Ok(Response::Range(known.clone()))));
        }
        let since = self.header.revision;
        self.forward(
            token,
            Call {
                client,
                ask,
                tries: 0,
                since,
            },
        );
    }

    fn forward(&mut self, token: &str, mut call: Call) {
        let shared = call.lease().and(self.calls.keep_alive_streams.get(token)).copied();
        let stream = shared.unwrap_or_else(|| self.open(token, None));
        if call.lease().is_some() {
            self.calls.keep_alive_streams.insert(token.into(), stream);
        }
        call.tries += 1;
        self.send(stream, call.ask.clone());
        let waiting = self.calls.waiting.entry(stream).or_default();
        waiting.push_back(call);
        if waiting.len() == 1 {
            self.set_timeout(stream, self.config.timeout_ms);
        }
    }

    pub(super) fn handle_call_reply(&mut self, stream: StreamId, reply: Reply) {
        let (Some(upstream), Some(mut waiting)) = (self.upstreams.get(&stream), self.calls.waiting.remove(&stream))
        else {
            return;
        };
        let token = upstream.token.clone();
        let is_shared = self.calls.keep_alive_streams.get(&token) == Some(&stream);
        if let (true, Reply::Answer(Ok(Response::LeaseKeepAlive(kept)))) = (is_shared, &reply) {
            let index = waiting.iter().position(|call| call.lease() == Some(kept.id));
            if let Some(call) = index.and_then(|index| waiting.remove(index)) {
                self.send_reply(call.client, reply);
            }
            self.set_timeout(
                stream,
                if waiting.is_empty() {
                    IDLE_MS
                } else {
                    self.config.timeout_ms
                },
            );
            self.calls.waiting.insert(stream, waiting);
            return;
        }
        let failure = match &reply {
            Reply::Answer(Err(error)) if error.class() == ErrorClass::Transient => Some(*error),
            Reply::Answer(_) | Reply::Other { .. } => None,
            Reply::Unreachable => Some(Error::NoLeader),
            Reply::Lost | Reply::News(_) => Some(Error::TimeoutDueToConnectionLost),
        };
        if failure.is_some() && !waiting.is_empty() {
            self.fail_over(stream);
        }
        if is_shared {
            self.calls.keep_alive_streams.remove(&token);
        }
        match is_shared || reply == Reply::Lost {
            true => self.close(stream),
            false => self.remove_upstream(stream),
        }
        let Some(failure) = failure else {
            if let Some(call) = waiting.pop_front() {
                self.finish(&token, call, reply);
            }
            // The member did not process the keep-alives queued after the rejected one.
            return waiting.into_iter().for_each(|call| self.forward(&token, call));
        };
        for call in waiting {
            match (call.is_idempotent() || !retry::may_have_run(failure)) && call.tries < self.config.members {
                true => self.forward(&token, call),
                false => self.finish(&token, call, Reply::Answer(Err(failure))),
            }
        }
    }

    fn finish(&mut self, token: &str, call: Call, reply: Reply) {
        if let Ask::Call(request) = call.ask {
            if let Reply::Answer(Ok(response)) = &reply {
                self.observe_response(token, &request, response, call.since);
            }
            self.cache.invalidate(&request, self.header.revision);
        }
        self.send_reply(call.client, reply);
    }

    fn observe_response(&mut self, token: &str, request: &Request, response: &Response, since: i64) {
        let header = response.header();
        match (request, response) {
            (Request::Range(request), Response::Range(response)) if request.serializable => self.cache.put(Entry {
                token: token.into(),
                request: request.clone(),
                response: response.clone(),
                until: self.now.saturating_add(self.config.cache_ms),
            }),
            // These are linearizable, so a lower revision means that the history was replaced.
            (Request::Range(_) | Request::Put(_) | Request::DeleteRange(_), _) if header.revision < since => {
                self.reset_history();
            }
            _ => {}
        }
        self.observe_header(header);
    }
}
