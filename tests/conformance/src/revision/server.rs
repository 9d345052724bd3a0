//! Our store as a server of one member, with the services for locks and elections that etcd has beside it (`v3lock`, `v3election`).

use quorate::revision::client::{Client, Election, LeaderKey, Mutex, Output};
use quorate::revision::{
    Config, DeleteRangeRequest, Error, LeaseKeepAliveRequest, Output as Told, Profile, RangeRequest, SortOrder,
    SortTarget, Store, StreamId, WatchCreateRequest, prefix_end,
};
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// The stream of short watches; those that last have the others.
const SHORT: StreamId = 0;
/// The stream of whoever waits for a lock or an election.
const WAITING: StreamId = StreamId::MAX;
/// How much time passes where a recording has a gap, in milliseconds.
const GAP: u64 = 10_000;

pub(super) struct Server {
    store: Store,
    now: u64,
    step: u64,
    /// What each long-lived watch was told.
    told: Vec<Vec<Value>>,
    /// What the last short watch was told.
    short: Vec<Value>,
    /// Who waits in the background.
    waiting: Option<Client>,
    /// What it got.
    joined: Option<Value>,
}

impl Server {
    pub(super) fn new(watches: &[Value]) -> Result<Self, String> {
        let profile = Profile::V3_4;
        let mut store = Store::new(Config {
            profile,
            ..Config::default()
        });
        store.set_primary(true, 0, 0);
        for (stream, watch) in (1..).zip(watches) {
            store.watch(stream, &read(&watch["req"])?);
        }
        let told = vec![Vec::new(); watches.len()];
        let mut server = Self {
            store,
            now: 0,
            step: 0,
            told,
            short: Vec::new(),
            waiting: None,
            joined: None,
        };
        server.drain();
        Ok(server)
    }

    /// What it answers to a recorded request: the message, or the error.
    pub(super) fn carry_out(&mut self, line: &Value) -> Result<Value, String> {
        if let Some(step) = line["step"].as_u64() {
            if step > self.step {
                self.now += GAP;
                self.store.tick(self.now);
                self.drain();
            }
            self.step = step + 1;
        }
        let answer = self.answer(line["op"].as_str().unwrap_or_default(), &line["req"])?;
        self.drain();
        Ok(answer)
    }

    fn answer(&mut self, op: &str, request: &Value) -> Result<Value, String> {
        let (store, now) = (&mut self.store, self.now);
        Ok(match op {
            "put" => message(store.put(&read(request)?)),
            "range" => message(store.range(&read(request)?)),
            "delete_range" => message(store.delete_range(&read(request)?)),
            "txn" => message(store.txn(&read(request)?)),
            "compact" => message(store.compact(&read(request)?)),
            "hash_kv" => message(store.hash_kv(&read(request)?)),
            "lease_grant" => message(store.lease_grant(&read(request)?, now)),
            "lease_revoke" => message(store.lease_revoke(&read(request)?)),
            "lease_ttl" => message(Ok(store.lease_time_to_live(&read(request)?, now))),
            "lease_leases" => message(Ok(store.lease_leases())),
            "keepalive" => {
                let lease: LeaseKeepAliveRequest = read(request)?;
                json!({ "result": message(Ok(store.lease_keep_alive(lease.id, now))) })
            }
            "watch" => {
                let request: WatchCreateRequest = read(request)?;
                self.short.clear();
                store.watch(SHORT, &request);
                self.drain();
                self.store.close_stream(SHORT);
                Value::Array(std::mem::take(&mut self.short))
            }
            "lock" | "lock-background" | "campaign" | "campaign-background" => {
                let name = bytes(&request["name"])?;
                let lease = request["lease"]
                    .as_str()
                    .and_then(|lease| lease.parse().ok())
                    .unwrap_or(0);
                self.waiting = Some(match op.starts_with("lock") {
                    true => {
                        let mut mutex = Mutex::new(&name, lease);
                        mutex.lock();
                        mutex.into()
                    }
                    false => {
                        let mut election = Election::new(&name, lease);
                        election.campaign(&bytes(&request["value"])?);
                        election.into()
                    }
                });
                self.drain();
                match op.ends_with("background") {
                    true => Value::Null,
                    false => self.joined.take().unwrap_or_default(),
                }
            }
            "join" => self.joined.take().unwrap_or_default(),
            "unlock" => {
                let key = bytes(&request["key"])?;
                let deleted = store.delete_range(&DeleteRangeRequest {
                    key,
                    ..DeleteRangeRequest::default()
                });
                json!({ "header": message(deleted)["header"] })
            }
            "leader" => {
                let prefix = [&bytes(&request["name"])?[..], b"/"].concat();
                let found = store.range(&RangeRequest {
                    range_end: prefix_end(&prefix),
                    key: prefix,
                    limit: 1,
                    sort_order: SortOrder::Ascend,
                    sort_target: SortTarget::Create,
                    ..RangeRequest::default()
                });
                let found = message(found);
                match found["kvs"].get(0) {
                    Some(kv) => json!({ "header": found["header"], "kv": kv }),
                    None => json!({ "error": "election: no leader", "code": 2 }),
                }
            }
            "proclaim" => {
                let leader = &request["leader"];
                let number = |field: &str| leader[field].as_str().and_then(|text| text.parse().ok()).unwrap_or(0);
                let mut election = Election::resume(LeaderKey {
                    name: bytes(&leader["name"])?,
                    key: bytes(&leader["key"])?,
                    rev: number("rev"),
                    lease: number("lease"),
                });
                election.proclaim(&bytes(&request["value"])?);
                let mut answer = Value::Null;
                while let Some(output) = election.poll() {
                    match output {
                        Output::Call(call) => {
                            election.answer(call.id, store.apply(&call.request, now).map_err(Into::into), now);
                        }
                        Output::Proclaimed { revision } => answer = header(revision),
                        _ => answer = json!({ "error": "election: not leader", "code": 2 }),
                    }
                }
                answer
            }
            other => return Err(format!("there is no operation {other:?}")),
        })
    }

    /// Goes on for whoever waits, as far as it gets.
    fn go_on(&mut self) -> bool {
        let (store, now) = (&mut self.store, self.now);
        let Some(client) = &mut self.waiting else { return false };
        let Some(output) = client.poll() else { return false };
        match output {
            Output::Call(call) => client.answer(call.id, store.apply(&call.request, now).map_err(Into::into), now),
            Output::Watch(request) => {
                store.close_stream(WAITING);
                store.watch(WAITING, &request);
            }
            Output::Held { revision, .. } => {
                let mut answer = header(revision);
                if let Client::Mutex(mutex) = client {
                    answer["key"] = base64(mutex.key());
                }
                self.joined = Some(answer);
            }
            Output::Elected { leader, revision } => {
                let mut answer = header(revision);
                answer["leader"] = json!({
                    "name": base64(&leader.name),
                    "key": base64(&leader.key),
                    "rev": leader.rev.to_string(),
                    "lease": leader.lease.to_string(),
                });
                self.joined = Some(answer);
            }
            _ => {}
        }
        true
    }

    fn drain(&mut self) {
        loop {
            while self.go_on() {}
            let Some(output) = self.store.poll() else { return };
            match output {
                Told::News {
                    stream: WAITING,
                    response,
                } => {
                    if let Some(client) = &mut self.waiting {
                        client.watched(&response, self.now);
                    }
                }
                Told::News { stream, response } => {
                    // That a watch was made is not in the recordings, unless it was refused.
                    if response.created && !response.canceled {
                        continue;
                    }
                    let response = message(Ok(response));
                    match stream.checked_sub(1) {
                        Some(watch) => self.told[watch as usize].push(response),
                        None => self.short.push(response),
                    }
                }
                Told::LeaseEnded { id } => {
                    // A group of one agrees at once.
                    let revoke = quorate::revision::LeaseRevokeRequest { id };
                    let _ = self.store.lease_revoke(&revoke);
                }
                other => unreachable!("an output that this server does not know: {other:?}"),
            }
        }
    }

    pub(super) fn told(self) -> Vec<Value> {
        self.told.into_iter().map(Value::Array).collect()
    }
}

/// Bytes of a request that the store itself does not read.
fn bytes(value: &Value) -> Result<Vec<u8>, String> {
    let put: quorate::revision::PutRequest = read(&json!({ "key": value }))?;
    Ok(put.key)
}

fn base64(bytes: &[u8]) -> Value {
    let put = quorate::revision::PutRequest {
        key: bytes.into(),
        ..Default::default()
    };
    serde_json::to_value(put).unwrap_or_default()["key"].clone()
}

fn header(revision: i64) -> Value {
    json!({ "header": { "revision": revision.to_string() } })
}

fn read<T: DeserializeOwned>(request: &Value) -> Result<T, String> {
    serde_json::from_value(request.clone()).map_err(|error| format!("{error} in {request}"))
}

/// An answer as the gateway gives it.
fn message(answer: Result<impl serde::Serialize, Error>) -> Value {
    match answer {
        Ok(answer) => serde_json::to_value(answer).unwrap_or_default(),
        Err(error) => json!({ "error": error.to_string(), "code": error.grpc_code() }),
    }
}
