//! The alarm of a full database, and the requests that it refuses (`applierV3Capped` in etcd's `apply` package).

use alloc::collections::BTreeSet;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use crate::etcd::api::document::{Json, UnknownNames};
use crate::etcd::api::{Error, InvalidMessage, Profile, Request, RequestOp, TxnRequest};
use crate::etcd::store::{Store, txn};
use crate::etcd::wire::fields::Fields;
use crate::etcd::wire::status::ErrorStatus;

/// The IDs of the members that have raised `NOSPACE`.
#[derive(Clone, Debug, Default)]
pub(crate) struct Alarms(pub(super) BTreeSet<u64>);

impl Alarms {
    /// Serves `/v3/maintenance/alarm`.
    pub(crate) fn serve(&mut self, body: &[u8], store: &Store) -> Result<Fields, ErrorStatus> {
        let profile = store.config.profile;
        let member: u64 = Json::parse_object(body)?.get("memberID")?;
        let alarm = name_in(body, "alarm", ["NONE", "NOSPACE", "CORRUPT"], profile)?;
        let members = match (Self::action(body, profile)?, alarm) {
            ("GET", "NONE" | "NOSPACE") => Vec::from_iter(self.0.iter().copied()),
            ("ACTIVATE", "NOSPACE") => {
                self.0.insert(member);
                Vec::from([member])
            }
            ("ACTIVATE", "CORRUPT") => return Err(ErrorStatus::new(12, "only the alarm NOSPACE can be raised")),
            ("DEACTIVATE", "NOSPACE") => Vec::from_iter(self.0.take(&member)),
            _ => Vec::new(),
        };
        let answer = match profile {
            Profile::V3_4 => Fields::default(),
            _ => Fields::answer(store.header()),
        };
        let describe = |member| Fields::default().with("memberID", member).with_text("alarm", "NOSPACE");
        Ok(answer.with_all("alarms", members.iter().map(describe)))
    }

    pub(crate) fn action(body: &[u8], profile: Profile) -> Result<&'static str, InvalidMessage> {
        name_in(body, "action", ["GET", "ACTIVATE", "DEACTIVATE"], profile)
    }

    /// Refuses a valid request that may grow the database.
    pub(super) fn check(&self, request: &Request, store: &Store) -> Result<(), Error> {
        match request {
            _ if self.0.is_empty() => return Ok(()),
            Request::Put(put) => txn::check_put(put)?,
            Request::Txn(txn) if has_put(txn, store.config.profile) => txn::check_request(txn, &store.config)?,
            Request::LeaseGrant(_) => {}
            _ => return Ok(()),
        }
        Err(Error::NoSpace)
    }

    /// Returns the alarms as a member's status lists them.
    pub(crate) fn errors(&self) -> Vec<String> {
        Vec::from_iter(self.0.iter().map(|member| format!("memberID:{member} alarm:NOSPACE ")))
    }
}

fn name_in(
    body: &[u8],
    field: &str,
    names: [&'static str; 3],
    profile: Profile,
) -> Result<&'static str, InvalidMessage> {
    Ok(names[Json::parse_object(body)?.variant_with(field, &names, UnknownNames::of(profile))?])
}

/// Older versions overlook nested puts (`costTxnReq`). The decoders' limits on nesting bound the recursion.
fn has_put(txn: &TxnRequest, profile: Profile) -> bool {
    txn.success.iter().chain(&txn.failure).any(|operation| match operation {
        RequestOp::Txn(nested) => profile.minor() >= 6 && has_put(nested, profile),
        operation => matches!(operation, RequestOp::Put(_)),
    })
}
