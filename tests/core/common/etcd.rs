//! A store in place of etcd, and clients in virtual time.
#![allow(
    dead_code,
    unreachable_pub,
    reason = "each test file is a program of its own and uses a part of it"
)]

use std::collections::{BTreeMap, BTreeSet};

use quorate::revision::client::{Call, CallFailure, Client, Output};
use quorate::revision::{
    Config, Error, LeaseGrantRequest, LeaseRevokeRequest, Output as Told, PutRequest, RangeRequest, Request, Response,
    Store, StreamId, WatchCreateRequest, WatchResponse,
};

/// A store, and watches on it by the number of who has them.
pub struct Etcd {
    pub store: Store,
    pub now: u64,
    pub news: BTreeMap<StreamId, Vec<WatchResponse>>,
}

impl Etcd {
    pub fn new() -> Self {
        let mut store = Store::new(Config {
            cluster_id: 7,
            ..Config::default()
        });
        store.set_primary(true, 0, 0);
        Self {
            store,
            now: 0,
            news: BTreeMap::new(),
        }
    }

    pub fn call(&mut self, call: &Call) -> Result<Response, CallFailure> {
        self.store.apply(&call.request, self.now).map_err(Into::into)
    }

    pub fn put(&mut self, key: &[u8], value: &[u8]) {
        let request = PutRequest {
            key: key.into(),
            value: value.into(),
            ..PutRequest::default()
        };
        self.store.put(&request).expect("a put");
    }

    pub fn get(&self, key: &[u8]) -> Option<Vec<u8>> {
        let request = RangeRequest {
            key: key.into(),
            ..RangeRequest::default()
        };
        let found = self.store.range(&request).expect("a read");
        found.kvs.first().map(|kv| kv.value.to_vec())
    }

    pub fn grant(&mut self, id: i64) {
        let request = LeaseGrantRequest { id, ttl: 60 };
        self.store.lease_grant(&request, self.now).expect("a lease");
    }

    pub fn revoke(&mut self, id: i64) {
        self.store
            .lease_revoke(&LeaseRevokeRequest { id })
            .expect("there is one");
    }

    pub fn watch(&mut self, stream: StreamId, request: &WatchCreateRequest) {
        self.store.close_stream(stream);
        self.store.watch(stream, request);
    }

    /// What each stream was told, and the ends of leases carried out.
    pub fn drain(&mut self) -> BTreeMap<StreamId, Vec<WatchResponse>> {
        while let Some(output) = self.store.poll() {
            match output {
                Told::News { stream, response } => self.news.entry(stream).or_default().push(response),
                Told::LeaseEnded { id } => self.revoke(id),
                _ => {}
            }
        }
        std::mem::take(&mut self.news)
    }

    pub fn advance(&mut self, milliseconds: u64) {
        self.now += milliseconds;
        self.store.tick(self.now);
    }
}

/// Clients that are driven as their documentation says, and what they said.
pub struct World {
    pub etcd: Etcd,
    pub clients: Vec<Client>,
    pub said: Vec<(usize, Output)>,
    /// Streams that stand, and say nothing.
    pub silent: BTreeSet<StreamId>,
    /// What is answered instead, if anything, by what is asked.
    pub refuse: fn(&Request) -> Option<Error>,
    /// All that was asked, to be repeated.
    pub calls: Vec<Call>,
}

impl World {
    pub fn new(clients: impl IntoIterator<Item = Client>) -> Self {
        let mut etcd = Etcd::new();
        (1..=3).for_each(|lease| etcd.grant(lease));
        Self {
            etcd,
            clients: clients.into_iter().collect(),
            said: Vec::new(),
            silent: BTreeSet::new(),
            refuse: |_| None,
            calls: Vec::new(),
        }
    }

    /// Does what one wants, until it says nothing more.
    fn serve(&mut self, who: usize) -> bool {
        let mut quiet = true;
        while let Some(output) = self.clients[who].poll() {
            quiet = false;
            let stream = who as StreamId;
            match output {
                Output::Call(call) => {
                    let answer = match (self.refuse)(&call.request) {
                        Some(error) => Err(error.into()),
                        None => self.etcd.call(&call),
                    };
                    self.clients[who].answer(call.id, answer, self.etcd.now);
                    self.calls.push(call);
                }
                Output::Watch(request) => {
                    self.silent.remove(&stream);
                    self.etcd.watch(stream, &request);
                }
                Output::EndWatch => self.etcd.store.close_stream(stream),
                Output::RequestProgress => self.etcd.store.request_progress(stream),
                other => self.said.push((who, other)),
            }
        }
        quiet
    }

    /// Lets everybody do what they want until nothing happens any more. Says who said what since the last time.
    pub fn settle(&mut self) -> Vec<(usize, Output)> {
        loop {
            let mut quiet = true;
            for who in 0..self.clients.len() {
                quiet &= self.serve(who);
            }
            for (stream, responses) in self.etcd.drain() {
                quiet = false;
                for response in responses {
                    if !self.silent.contains(&stream) {
                        self.clients[stream as usize].watched(&response, self.etcd.now);
                    }
                }
            }
            if quiet {
                return std::mem::take(&mut self.said);
            }
        }
    }

    /// Lets time pass, in steps of 100 ms.
    pub fn run(&mut self, milliseconds: u64) -> Vec<(usize, Output)> {
        let mut said = self.settle();
        for _ in 0..milliseconds / 100 {
            self.etcd.advance(100);
            for client in &mut self.clients {
                if client.next_tick_ms().is_some_and(|at| at <= self.etcd.now) {
                    client.tick(self.etcd.now);
                }
            }
            said.extend(self.settle());
        }
        said
    }
}

/// Numbers that are the same in every run.
pub struct Dice(pub u64);

impl Dice {
    pub fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        (self.0 >> 33) % bound
    }
}
