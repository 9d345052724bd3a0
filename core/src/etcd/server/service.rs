//! `/v3/lock` and `/v3/election`. As in etcd, the server runs the client recipe on the caller's behalf (`v3lock`,
//! `v3election`).

use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::etcd::api::document::Json;
use crate::etcd::api::{
    DeleteRangeRequest, Error, ErrorClass, LeaseGrantRequest, RangeRequest, Request, Response, ResponseHeader,
    SortOrder, SortTarget, prefix_end,
};
use crate::etcd::recipes::{Call, CallFailure, Client, Election, LeaderKey, Mutex, Observer, Output};
use crate::etcd::wire::fields::Fields;
use crate::etcd::wire::status::ErrorStatus;
use crate::etcd::wire::text::streamed;

/// An output of a service.
#[derive(Clone, Debug)]
pub(super) enum Step {
    /// An IO action of the recipe, for the front end to perform.
    Drive(Output),
    Line(String),
    Done(Result<String, ErrorStatus>),
}

#[derive(Clone, Debug)]
pub(super) struct Service {
    name: Vec<u8>,
    /// The candidate's value; `None` for a lock.
    value: Option<Vec<u8>>,
    /// The running recipe; `None` while a single plain request is in flight.
    pub(super) client: Option<Client>,
    next: Option<Step>,
    header: ResponseHeader,
}

impl Service {
    pub(super) fn handles(path: &str) -> bool {
        path.starts_with("/v3/lock/") || path.starts_with("/v3/election/")
    }

    pub(super) fn new(path: &str, body: &[u8]) -> Result<Self, ErrorStatus> {
        let fields = Json::parse_object(body)?;
        let value: Vec<u8> = fields.get("value")?;
        let mut service = Self {
            name: fields.get("name")?,
            value: (path != "/v3/lock/lock").then(|| value.clone()),
            client: None,
            next: None,
            header: ResponseHeader::default(),
        };
        match path {
            "/v3/lock/lock" | "/v3/election/campaign" => match fields.get("lease")? {
                // Without a lease, the server grants one that is never kept alive.
                0 => service.call(Request::LeaseGrant(LeaseGrantRequest { ttl: 60, id: 0 })),
                lease => service.queue(lease),
            },
            "/v3/lock/unlock" => {
                service.call(Request::DeleteRange(DeleteRangeRequest {
                    key: fields.get("key")?,
                    ..Default::default()
                }));
            }
            "/v3/election/leader" => {
                let key = [&service.name[..], b"/"].concat();
                service.call(Request::Range(RangeRequest {
                    range_end: prefix_end(&key),
                    key,
                    limit: 1,
                    sort_order: SortOrder::Ascend,
                    sort_target: SortTarget::Create,
                    ..RangeRequest::default()
                }));
            }
            "/v3/election/observe" => service.client = Some(Observer::new(&service.name).into()),
            "/v3/election/proclaim" | "/v3/election/resign" => {
                let leader: Option<LeaderKey> = fields.get("leader")?;
                let mut election =
                    Election::resume(leader.ok_or_else(|| ErrorStatus::new(2, "\"leader\" field must be provided"))?);
                match path.ends_with("resign") {
                    true => election.resign(),
                    false => election.proclaim(&value),
                }
                service.client = Some(election.into());
            }
            _ => return Err(ErrorStatus::not_found()),
        }
        Ok(service)
    }

    fn call(&mut self, request: Request) {
        self.next = Some(Step::Drive(Output::Call(Call { id: 0, request })));
    }

    fn queue(&mut self, lease: i64) {
        self.client = Some(match &self.value {
            None => {
                let mut mutex = Mutex::new(&self.name, lease);
                mutex.lock();
                mutex.into()
            }
            Some(value) => {
                let mut election = Election::new(&self.name, lease);
                election.campaign(value);
                election.into()
            }
        });
    }

    /// Leaves the queue after the client has disconnected.
    pub(super) fn abandon(&mut self) {
        match &mut self.client {
            Some(Client::Mutex(mutex)) => mutex.unlock(),
            Some(Client::Election(election)) if !election.is_leader() => election.resign(),
            _ => self.next = Some(Step::Done(Ok(String::new()))),
        }
    }

    pub(super) fn answer(&mut self, id: u64, answer: Result<Response, Error>, now: u64) {
        self.header = answer.as_ref().map_or(self.header, Response::header);
        let done = Fields::answer(self.header);
        // In etcd these errors pass through an embedded client, which loses their gRPC codes.
        let without_code = |error: Error| ErrorStatus::new(2, error.to_string());
        let done = match (&mut self.client, answer) {
            // The recipe would wait for a new auth token, which only the client can get.
            (_, Err(error)) if error.class() == ErrorClass::NeedsToken => Err(without_code(error)),
            (Some(_), Err(error @ (Error::LeaseNotFound | Error::NoSpace))) => Err(without_code(error)),
            (None, Err(error)) if error.class() != ErrorClass::Transient => Err(without_code(error)),
            (Some(client), answer) => return client.answer(id, answer.map_err(CallFailure::Refused), now),
            (None, Ok(Response::LeaseGrant(lease))) => return self.queue(lease.id),
            (None, Ok(Response::Range(found))) => match found.kvs.first() {
                Some(kv) => Ok(done.with("kv", kv)),
                None => Err(ErrorStatus::new(2, "election: no leader")),
            },
            (None, answer) => answer.map(|_| done).map_err(ErrorStatus::from),
        };
        self.next = Some(Step::Done(done.map(|done| done.text())));
    }

    pub(super) fn poll(&mut self) -> Option<Step> {
        if self.next.is_some() {
            return self.next.take();
        }
        let client = self.client.as_mut()?;
        let at = |revision| {
            Fields::answer(ResponseHeader {
                revision,
                ..self.header
            })
        };
        let done = match (client.poll()?, client) {
            (Output::Held { revision, .. }, Client::Mutex(mutex)) => {
                Ok(at(revision).with("key", &mutex.key().to_vec()))
            }
            (Output::Elected { leader, revision }, _) => Ok(at(revision).with("leader", &leader)),
            (Output::Proclaimed { .. } | Output::Resigned | Output::Released, _) => Ok(at(self.header.revision)),
            (Output::Leader { kv: Some(kv) }, _) => {
                let line = at(self.header.revision.max(kv.mod_revision)).with("kv", &kv);
                return Some(Step::Line(streamed(&line.text())));
            }
            (Output::NotLeader, _) => Err(ErrorStatus::new(2, "election: not leader")),
            (Output::Failed(failure), _) => Err(ErrorStatus::new(2, failure.to_string())),
            (output, _) => return Some(Step::Drive(output)),
        };
        Some(Step::Done(done.map(|done| done.text())))
    }
}
