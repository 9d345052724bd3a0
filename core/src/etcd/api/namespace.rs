//! Key namespaces: a key prefix that appears to be the whole keyspace (`client/v3/namespace`).

use alloc::sync::Arc;
use alloc::vec::Vec;

use super::message::{
    Compare, DeleteRangeRequest, Event, KeyValue, LeaseTimeToLiveResponse, PutRequest, RangeRequest, RequestOp,
    ResponseOp, TxnRequest, TxnResponse, WatchCreateRequest, WatchResponse,
};
use super::range::{End, prefix_end};
use super::request::{Request, Response};

/// A key prefix that is added to all keys in requests and removed from all keys in responses. An open-ended range stops
/// at the end of the namespace.
///
/// ```
/// use quorate::revision::{Config, Namespace, PutRequest, RangeRequest, Request, Response, Store};
///
/// let mut store = Store::new(Config::default());
/// let team = Namespace::new(b"team/");
/// let put = PutRequest { key: b"a".into(), ..PutRequest::default() };
/// store.apply(&team.request(Request::Put(put.clone())), 0)?;
/// store.put(&put)?; // outside the namespace
///
/// let all = RangeRequest { key: vec![0], range_end: vec![0], ..RangeRequest::default() };
/// let response = team.response(store.apply(&team.request(Request::Range(all)), 0)?);
/// let Response::Range(found) = response else { unreachable!() };
/// assert_eq!((found.count, &*found.kvs[0].key), (1, &b"a"[..]));
/// # Ok::<(), quorate::revision::Error>(())
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Namespace {
    prefix: Vec<u8>,
}

impl Namespace {
    /// Creates a namespace of the keys that start with `prefix`.
    pub fn new(prefix: &[u8]) -> Self {
        Self { prefix: prefix.into() }
    }

    /// Adds the prefix. An empty key stays empty, so that the store still rejects it.
    fn key(&self, key: &mut Vec<u8>) {
        if !key.is_empty() {
            key.splice(..0, self.prefix.iter().copied());
        }
    }

    fn range(&self, key: &mut Vec<u8>, range_end: &mut Vec<u8>) {
        self.key(key);
        match End::new(range_end) {
            End::Single => {}
            End::Open => *range_end = prefix_end(&self.prefix),
            End::Before(_) => _ = range_end.splice(..0, self.prefix.iter().copied()),
        }
    }

    /// Adds the prefix to the keys of a request.
    pub fn request(&self, mut request: Request) -> Request {
        match &mut request {
            Request::Range(range) => self.range_request(range),
            Request::Put(put) => self.put_request(put),
            Request::DeleteRange(delete) => self.delete_request(delete),
            Request::Txn(txn) => self.txn_request(txn),
            // These have no keys.
            _ => {}
        }
        request
    }

    fn range_request(&self, request: &mut RangeRequest) {
        self.range(&mut request.key, &mut request.range_end);
    }

    fn put_request(&self, request: &mut PutRequest) {
        self.key(&mut request.key);
    }

    fn delete_request(&self, request: &mut DeleteRangeRequest) {
        self.range(&mut request.key, &mut request.range_end);
    }

    fn txn_request(&self, request: &mut TxnRequest) {
        let compare = |compare: &mut Compare| self.range(&mut compare.key, &mut compare.range_end);
        request.compare.iter_mut().for_each(compare);
        for op in request.success.iter_mut().chain(&mut request.failure) {
            match op {
                RequestOp::Range(range) => self.range_request(range),
                RequestOp::Put(put) => self.put_request(put),
                RequestOp::DeleteRange(delete) => self.delete_request(delete),
                RequestOp::Txn(txn) => self.txn_request(txn),
                RequestOp::Nothing => {}
            }
        }
    }

    /// Adds the prefix to the range of a watch request.
    pub fn watch(&self, mut request: WatchCreateRequest) -> WatchCreateRequest {
        if request.key.is_empty() {
            request.key.push(0);
        }
        self.range(&mut request.key, &mut request.range_end);
        request
    }

    fn strip(&self, key: &mut Arc<[u8]>) {
        if !self.prefix.is_empty()
            && let Some(rest) = key.strip_prefix(&*self.prefix)
        {
            *key = rest.into();
        }
    }

    fn strip_all<'a>(&self, kvs: impl IntoIterator<Item = &'a mut KeyValue>) {
        kvs.into_iter().for_each(|kv| self.strip(&mut kv.key));
    }

    /// Removes the prefix from the keys of a response.
    pub fn response(&self, mut response: Response) -> Response {
        match &mut response {
            Response::Range(range) => self.strip_all(&mut range.kvs),
            Response::Put(put) => self.strip_all(&mut put.prev_kv),
            Response::DeleteRange(delete) => self.strip_all(&mut delete.prev_kvs),
            Response::Txn(txn) => self.txn_response(txn),
            Response::LeaseTimeToLive(lease) => self.lease(lease),
            _ => {}
        }
        response
    }

    fn txn_response(&self, response: &mut TxnResponse) {
        for op in &mut response.responses {
            match op {
                ResponseOp::Range(range) => self.strip_all(&mut range.kvs),
                ResponseOp::Put(put) => self.strip_all(&mut put.prev_kv),
                ResponseOp::DeleteRange(delete) => self.strip_all(&mut delete.prev_kvs),
                ResponseOp::Txn(txn) => self.txn_response(txn),
            }
        }
    }

    /// Removes the prefix from the keys of a watch response.
    pub fn watched(&self, mut response: WatchResponse) -> WatchResponse {
        let kvs = |event: &mut Event| {
            self.strip(&mut event.kv.key);
            self.strip_all(&mut event.prev_kv);
        };
        response.events.iter_mut().for_each(kvs);
        response
    }

    /// Keeps only the lease's keys that are in the namespace, and removes their prefix.
    fn lease(&self, response: &mut LeaseTimeToLiveResponse) {
        let within = response.keys.iter().filter_map(|key| key.strip_prefix(&*self.prefix));
        response.keys = within.map(<[u8]>::to_vec).collect();
    }
}
