//! Converts the core's errors to the exceptions of `quorate._errors`, which are defined in Python.

use pyo3::exceptions::PyBaseException;
use pyo3::prelude::*;
use quorate::sentinel::discovery;
use quorate::{client, cluster, raft, replication, resp, revision, sentinel};

use crate::raft::snake_case;

pyo3::import_exception!(quorate._errors, ProtocolError);
pyo3::import_exception!(quorate._errors, RequestError);
pyo3::import_exception!(quorate._errors, EncodeError);
pyo3::import_exception!(quorate._errors, CommitError);
pyo3::import_exception!(quorate._errors, PrefixError);
pyo3::import_exception!(quorate._errors, UnbalancedQuotes);
pyo3::import_exception!(quorate._errors, UnknownSlot);
pyo3::import_exception!(quorate._errors, ConfigError);
pyo3::import_exception!(quorate._errors, StoredError);
pyo3::import_exception!(quorate._errors, ProposalDropped);
pyo3::import_exception!(quorate._errors, ReadDropped);
pyo3::import_exception!(quorate._errors, SnapshotOverdue);
pyo3::import_exception!(quorate._errors, LocalMessage);
pyo3::import_exception!(quorate._errors, UnknownPeer);
pyo3::import_exception!(quorate._errors, InvalidMessage);
pyo3::import_exception!(quorate._errors, MembershipError);
pyo3::import_exception!(quorate._errors, UnknownTicket);
pyo3::import_exception!(quorate._errors, NotApplying);
pyo3::import_exception!(quorate._errors, NotCompactable);
pyo3::import_exception!(quorate._errors, UselessSnapshot);
pyo3::import_exception!(quorate._errors, ConfChangeSkipped);
pyo3::import_exception!(quorate._errors, Corrupt);
pyo3::import_exception!(quorate._errors, StateError);
pyo3::import_exception!(quorate._errors, RaftError);
pyo3::import_exception!(quorate._errors, WireError);
pyo3::import_exception!(quorate._errors, SimError);
pyo3::import_exception!(quorate._errors, TraceError);
pyo3::import_exception!(quorate._errors, SentinelError);
pyo3::import_exception!(quorate._errors, SettingError);
pyo3::import_exception!(quorate._errors, UnknownLink);
pyo3::import_exception!(quorate._errors, ReplicationError);
pyo3::import_exception!(quorate._errors, StaleAttempt);
pyo3::import_exception!(quorate._errors, Refused);
pyo3::import_exception!(quorate._errors, ClusterError);
pyo3::import_exception!(quorate._errors, TopologyError);
pyo3::import_exception!(quorate._errors, NoPlurality);
pyo3::import_exception!(quorate._errors, PlanningError);
pyo3::import_exception!(quorate._errors, NodeError);
pyo3::import_exception!(quorate._errors, BusError);
pyo3::import_exception!(quorate._errors, RouteError);
pyo3::import_exception!(quorate._errors, TooManyRetries);
pyo3::import_exception!(quorate._errors, UnknownOutcome);
pyo3::import_exception!(quorate._errors, PlanError);
pyo3::import_exception!(quorate._errors, KeysError);
pyo3::import_exception!(quorate._errors, MergeError);
pyo3::import_exception!(quorate._errors, RevisionError);
pyo3::import_exception!(quorate._errors, EtcdConnectionError);
pyo3::import_exception!(quorate._errors, StaleToken);
pyo3::import_exception!(quorate._errors, IdNotDue);
pyo3::import_exception!(quorate._errors, ClientError);

#[cold]
pub(crate) fn protocol(error: &resp::Error) -> PyErr {
    ProtocolError::new_err((
        error.to_string(),
        error.code(),
        error.offset,
        error.expected(),
        error.found(),
    ))
}

#[cold]
pub(crate) fn request(error: &resp::RequestError) -> PyErr {
    RequestError::new_err((error.to_string(), error.code(), error.offset))
}

#[cold]
pub(crate) fn encode(error: resp::EncodeError) -> PyErr {
    EncodeError::new_err((error.to_string(), error.code()))
}

#[cold]
pub(crate) fn commit(error: resp::CommitError) -> PyErr {
    CommitError::new_err((error.to_string(), error.code()))
}

#[cold]
pub(crate) fn prefix(error: resp::PrefixError) -> PyErr {
    PrefixError::new_err((error.to_string(), error.code()))
}

#[cold]
pub(crate) fn unbalanced_quotes(error: resp::UnbalancedQuotes) -> PyErr {
    UnbalancedQuotes::new_err((error.to_string(), error.code()))
}

#[cold]
pub(crate) fn unknown_slot(error: cluster::UnknownSlot, given: impl std::fmt::Display) -> PyErr {
    // The core's error holds 16 bits, and the caller may have given a larger or a negative number.
    let message = format!("slots are numbered 0 to 16383, found {given}");
    UnknownSlot::new_err((message, error.code()))
}

#[cold]
pub(crate) fn client(error: &client::Error) -> PyErr {
    ClientError::new_err((error.to_string(), error.code(), error.may_be_done()))
}

/// Converts the failure of a request or a subscription, and keeps the text by which a driver finds its `__cause__`.
#[cold]
pub(crate) fn client_failure<'py>(py: Python<'py>, error: &client::Error) -> PyResult<Bound<'py, PyBaseException>> {
    let exception = client(error).into_value(py).into_bound(py);
    if let Some(text) = error.cause_text() {
        exception.setattr("_cause_text", text)?;
    }
    Ok(exception)
}

#[cold]
pub(crate) fn raft(error: raft::Error) -> PyErr {
    use raft::Error;

    let (text, code) = (error.to_string(), error.code());
    match error {
        Error::Config(_) => ConfigError::new_err((text, code)),
        Error::Stored(_) => StoredError::new_err((text, code)),
        Error::ProposalDropped(reason) => ProposalDropped::new_err((text, code, reason.code(), reason.node())),
        Error::ConfChangeSkipped(index) => ConfChangeSkipped::new_err((text, code, index)),
        Error::ReadDropped => ReadDropped::new_err((text, code)),
        Error::SnapshotOverdue => SnapshotOverdue::new_err((text, code)),
        Error::LocalMessage(kind) => LocalMessage::new_err((text, code, snake_case(&format!("{kind:?}")))),
        Error::UnknownPeer(id) => UnknownPeer::new_err((text, code, id)),
        Error::InvalidMessage(kind, _) => InvalidMessage::new_err((text, code, snake_case(&format!("{kind:?}")))),
        Error::Membership(_) => MembershipError::new_err((text, code)),
        Error::UnknownTicket(ticket) => UnknownTicket::new_err((text, code, ticket)),
        Error::NotApplying { index, from, to } => NotApplying::new_err((text, code, index, from, to)),
        Error::NotCompactable(index) => NotCompactable::new_err((text, code, index)),
        Error::UselessSnapshot(index) | Error::InvalidSnapshot { index, .. } => {
            UselessSnapshot::new_err((text, code, index))
        }
        Error::Corrupt { index, committed, last } => Corrupt::new_err((text, code, index, committed, last)),
        Error::State { offset, expected } => StateError::new_err((text, code, offset, expected)),
        _ => RaftError::new_err((text, code)),
    }
}

#[cold]
pub(crate) fn wire(error: raft::wire::WireError) -> PyErr {
    WireError::new_err((error.to_string(), error.code(), error.offset, error.expected))
}

#[cold]
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
pub(crate) fn sim(error: &quorate_simulator::Error) -> PyErr {
    let line = match error {
        quorate_simulator::Error::Script { line, .. } => *line,
        _ => 0,
    };
    SimError::new_err((error.to_string(), error.code(), line))
}

#[cold]
pub(crate) fn trace(error: &quorate_trace::Error) -> PyErr {
    let (file, line) = error.location().map(|(file, line)| (file.to_owned(), line)).unzip();
    TraceError::new_err((error.to_string(), error.code(), file, line))
}

#[cold]
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
pub(crate) fn sentinel(error: sentinel::Error) -> PyErr {
    use sentinel::Error;

    let (text, code) = (error.to_string(), error.code());
    match error {
        Error::Config(_) => SettingError::new_err((text, code, 0)),
        Error::Line { line, .. } => SettingError::new_err((text, code, line)),
        Error::UnknownLink(link) => UnknownLink::new_err((text, code, link)),
        _ => SentinelError::new_err((text, code)),
    }
}

#[cold]
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
pub(crate) fn discovery(error: discovery::Error) -> PyErr {
    use discovery::Error;

    let (text, code) = (error.to_string(), error.code());
    match error {
        Error::Config(_) => SettingError::new_err((text, code, 0)),
        Error::UnknownLink(link) => UnknownLink::new_err((text, code, link)),
        _ => SentinelError::new_err((text, code)),
    }
}

#[cold]
#[expect(
    clippy::wildcard_enum_match_arm,
    reason = "other errors need only their code and message"
)]
pub(crate) fn replication(error: replication::Error) -> PyErr {
    use replication::Error;

    let (text, code) = (error.to_string(), error.code());
    match error {
        Error::StaleAttempt { .. } => StaleAttempt::new_err((text, code)),
        Error::Refused(refusal) => refused(refusal),
        _ => ReplicationError::new_err((text, code)),
    }
}

#[cold]
pub(crate) fn refused(refusal: replication::Refusal) -> PyErr {
    Refused::new_err((refusal.reply(), refusal.code()))
}

#[cold]
pub(crate) fn revision(error: revision::Error) -> PyErr {
    RevisionError::new_err((error.to_string(), error.code(), error.grpc_code()))
}

/// Returns a `RevisionError` without a gRPC code, for errors that etcd does not have: client failures and parse errors.
#[cold]
pub(crate) fn revision_without_grpc(text: &impl std::fmt::Display, code: &'static str) -> PyErr {
    RevisionError::new_err((text.to_string(), code, None::<u32>))
}
