//! The endpoints that describe a member and its cluster: its version, health and metrics, `/v3/cluster` and
//! `/v3/maintenance`.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::accounts::alarms::Alarms;
use crate::etcd::api::document::Json;
use crate::etcd::api::{Error, HashKvRequest};
use crate::etcd::store::Store;
use crate::etcd::wire::fields::Fields;
use crate::etcd::wire::status::ErrorStatus;
use crate::etcd::wire::text::Served;

/// etcd's default `--quota-backend-bytes`. It is reported, and not enforced.
const QUOTA: i64 = 2 << 30;

/// The cluster's members and leader, which a store does not know.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct About {
    /// The ID and client URL of each member.
    pub members: Vec<(u64, String)>,
    /// The leader's member ID.
    pub leader: u64,
}

impl About {
    pub(super) fn standalone(store: &Store, url: &str) -> Self {
        let leader = store.config().member_id;
        Self {
            members: Vec::from([(leader, url.into())]),
            leader,
        }
    }

    /// Serves an [`Ask::Other`](crate::revision::Ask::Other) request as the member that owns `store`. Membership
    /// changes are rejected.
    pub fn serve(&self, store: &Store, path: &str, body: &[u8]) -> Served {
        self.serve_with(store, path, body, None)
    }

    pub(super) fn serve_with(&self, store: &Store, path: &str, body: &[u8], alarms: Option<&mut Alarms>) -> Served {
        let is_unhealthy = path == "/health" && self.health_problem(alarms.as_deref()).is_some();
        let mut served = Served::of(self.answer(store, path, body, alarms), store.config().profile);
        if is_unhealthy {
            served.status = 503;
        }
        served
    }

    pub(super) fn answer(
        &self,
        store: &Store,
        path: &str,
        body: &[u8],
        alarms: Option<&mut Alarms>,
    ) -> Result<String, ErrorStatus> {
        let (profile, header) = (store.config().profile, store.header());
        let answer = Fields::answer(header);
        let member = |field| match Json::parse_object(body)?.get::<u64>(field)? {
            id if self.members.iter().any(|(known, _)| *known == id) => Ok(id),
            _ if field == "ID" => Err(ErrorStatus::new(5, "etcdserver: member not found")),
            _ => Err(ErrorStatus::new(9, "etcdserver: bad leader transferee")),
        };
        let unsupported = || {
            ErrorStatus::new(
                12,
                format!("{path}: this cluster's membership and version cannot be changed"),
            )
        };
        let cluster_version = format!("3.{}.0", profile.minor());
        let storage_version = if profile.minor() < 6 { "" } else { &cluster_version };
        let answer = match path.strip_prefix("/v3/").unwrap_or(path) {
            "/version" => Fields::default()
                .with_text("etcdserver", profile.version())
                .with("etcdcluster", &cluster_version)
                .with_text("storage", storage_version),
            "/health" => {
                let problem = self.health_problem(alarms.as_deref());
                let health = Fields::default().with("health", &format!("{}", problem.is_none()));
                match profile.minor() {
                    4 => health,
                    _ => health.with_present("reason", problem.unwrap_or_default()),
                }
            }
            "/readyz" if !self.has_leader() => return Err(Error::NoLeader.into()),
            "/livez" | "/readyz" => return Ok("ok\n".into()),
            "/metrics" => return Ok(self.metrics(store)),
            "cluster/member/list" => answer.with_all("members", self.members.iter().map(describe)),
            "cluster/member/promote" => {
                member("ID")?;
                return Err(ErrorStatus::new(9, "etcdserver: can only promote a learner member"));
            }
            "cluster/member/remove" | "cluster/member/update" => return member("ID").and(Err(unsupported())),
            "maintenance/transfer-leadership" if member("targetID")? == self.leader => Fields::default(),
            "maintenance/transfer-leadership" => {
                return Err(ErrorStatus::new(12, "this cluster's clients cannot move its leader"));
            }
            "cluster/member/add" => return Err(unsupported()),
            "maintenance/downgrade" if profile.minor() >= 5 => return Err(unsupported()),
            "maintenance/status" => {
                let size = store.history.snapshot_size();
                let answer = match profile.minor() {
                    ..6 => answer,
                    _ => answer
                        .with("dbSizeQuota", &QUOTA)
                        .with_object("downgradeInfo", Fields::default()),
                };
                answer
                    .with_text("storageVersion", storage_version)
                    .with("errors", &alarms.as_deref().map(Alarms::errors).unwrap_or_default())
                    .with_text("version", profile.version())
                    .with("dbSize", &size)
                    .with("dbSizeInUse", &size)
                    .with("leader", &self.leader)
                    .with("raftTerm", &header.raft_term)
                    .with("raftIndex", &header.revision)
                    .with("raftAppliedIndex", &header.revision)
            }
            "maintenance/alarm" if alarms.is_none() && Alarms::action(body, profile)? == "ACTIVATE" => {
                return Err(ErrorStatus::new(
                    12,
                    "alarms need a gateway, or a world with the latest rules",
                ));
            }
            "maintenance/alarm" => alarms.unwrap_or(&mut Alarms::default()).serve(body, store)?,
            // There is no database file to defragment.
            "maintenance/defragment" => Fields::default(),
            "maintenance/hash" => answer.with("hash", &store.hash_kv(&HashKvRequest::default())?.hash),
            "maintenance/snapshot" => {
                return Ok(crate::etcd::wire::text::streamed(
                    &answer.with("blob", &store.snapshot()).text(),
                ));
            }
            _ => return Err(ErrorStatus::not_found()),
        };
        Ok(answer.text())
    }

    fn health_problem(&self, alarms: Option<&Alarms>) -> Option<&'static str> {
        match alarms.is_some_and(|alarms| !alarms.errors().is_empty()) {
            true => Some("ALARM NOSPACE"),
            false => (!self.has_leader()).then_some("RAFT NO LEADER"),
        }
    }

    fn has_leader(&self) -> bool {
        self.members.iter().any(|(id, _)| *id == self.leader)
    }

    /// Returns those of etcd's gauges that a store has, in the Prometheus text format.
    fn metrics(&self, store: &Store) -> String {
        let is_leader = self.has_leader() && self.leader == store.config().member_id;
        let gauges = [
            ("etcd_debugging_mvcc_compact_revision", store.compact_revision().max(0)),
            ("etcd_debugging_mvcc_current_revision", store.revision()),
            ("etcd_server_has_leader", self.has_leader().into()),
            ("etcd_server_is_leader", is_leader.into()),
        ];
        gauges
            .map(|(name, value)| format!("# TYPE {name} gauge\n{name} {value}\n"))
            .concat()
    }
}

fn describe((id, url): &(u64, String)) -> Fields {
    let urls = Vec::from([url.clone()]);
    let member = Fields::default().with("ID", id).with("name", &format!("member-{id}"));
    member.with("peerURLs", &urls).with("clientURLs", &urls)
}
