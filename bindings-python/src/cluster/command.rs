//! The keys and metadata of commands, and the parsing of redirects.

use pyo3::prelude::*;
use pyo3::types::PyFrozenSet;
use quorate::cluster::{self, CommandFlag, KeyAccess, RequestPolicy, ResponsePolicy};

use super::error;
use super::map::ErrorOr;
use super::records::{CommandInfo, KeyPositions, Records, Redirect, address_or_none, list};
use crate::object::{Style, object};
use crate::record::make;
use crate::resp::command::{Argv, with_arguments};

/// Returns the positions and access flags of a command's keys, like ``COMMAND GETKEYSANDFLAGS`` but without a server.
///
/// The keys are in the order in which the server finds them. Sharded pub/sub channels are included as ``not_key``,
/// because they are hashed like keys. It knows the commands of Redis 8.2 and Valkey 9.1. Raises `KeysError` if the
/// command is unknown or its arguments are invalid.
///
/// >>> from quorate.cluster import keys_of
/// >>> argv = ["ZUNIONSTORE", "sum", 2, "a", "b", "WEIGHTS", 1, 2]
/// >>> [argv[key.index] for key in keys_of(argv)]
/// ['sum', 'a', 'b']
#[pyfunction]
pub(crate) fn keys_of<'py>(py: Python<'py>, argv: Argv<'_>) -> PyResult<KeyPositions<'py>> {
    let keys = with_arguments(&argv.0, |argv| cluster::keys_of(argv))?.map_err(error::keys)?;
    let records = Records::get(py)?;
    // A command's keys nearly always have the same flags, so reuse the last set.
    let mut last: Option<(u32, Bound<'py, PyFrozenSet>)> = None;
    let keys = keys.into_iter().map(|key| {
        let access = match &last {
            Some((bits, words)) if *bits == key.access => words.clone(),
            _ => {
                let all = KeyAccess::ALL.iter().filter(|(_, access)| key.is(*access));
                last.insert((key.access, PyFrozenSet::new(py, all.map(|(word, _)| word))?))
                    .1
                    .clone()
            }
        };
        make!(records.key_position, py, key.index, access)
    });
    list(py, keys).map(KeyPositions)
}

/// Returns the metadata of the command or subcommand that `argv` begins with, ignoring case.
///
/// Returns `None` if neither Redis 8.2 nor Valkey 9.1 has it.
///
/// >>> from quorate.cluster import command_info
/// >>> info = command_info(["mget", "a", "b"])
/// >>> info.name, info.arity, "readonly" in info.flags, info.request_policy
/// ('mget', -2, True, 'multi_shard')
#[pyfunction]
pub(crate) fn command_info<'py>(py: Python<'py>, argv: Argv<'_>) -> PyResult<Option<CommandInfo<'py>>> {
    let found = with_arguments(&argv.0, |argv| cluster::CommandInfo::find(argv))?;
    found.map(|found| info(py, found)).transpose()
}

pub(super) fn info<'py>(py: Python<'py>, info: &cluster::CommandInfo) -> PyResult<CommandInfo<'py>> {
    let flags = CommandFlag::ALL.iter().filter(|(_, flag)| info.is(*flag));
    make!(
        Records::get(py)?.command_info,
        py,
        info.name,
        info.arity,
        PyFrozenSet::new(py, flags.map(|(word, _)| word))?,
        policy(RequestPolicy::NAMES, info.request_policy),
        response_policy(info.response_policy),
    )
    .map(CommandInfo)
}

pub(super) fn response_policy(of: ResponsePolicy) -> &'static str {
    policy(ResponsePolicy::NAMES, of)
}

fn policy<T: PartialEq>(names: &[(&'static str, T)], wanted: T) -> &'static str {
    let found = names.iter().find(|(_, policy)| *policy == wanted);
    found.map_or("default", |(name, _)| *name)
}

/// Implements `Redirect.parse`.
#[pyfunction]
pub(crate) fn parse_redirect<'py>(py: Python<'py>, error: ErrorOr<'_>) -> PyResult<Option<Redirect<'py>>> {
    let parsed = match &error {
        ErrorOr::Data(text) => cluster::Redirect::parse(text.as_slice()),
        ErrorOr::Error(message) => cluster::Redirect::parse(message),
    };
    parsed.map(|parsed| redirect(py, &parsed)).transpose()
}

fn redirect<'py>(py: Python<'py>, redirect: &cluster::Redirect) -> PyResult<Redirect<'py>> {
    let (kind, slot, address) = match redirect {
        cluster::Redirect::Moved { slot, address } => ("moved", Some(*slot), Some(address)),
        cluster::Redirect::Ask { slot, address } => ("ask", Some(*slot), Some(address)),
        cluster::Redirect::Redirect { address } => ("redirect", None, Some(address)),
        cluster::Redirect::TryAgain
        | cluster::Redirect::ClusterDown
        | cluster::Redirect::MasterDown
        | cluster::Redirect::Loading
        | cluster::Redirect::ReadOnly
        | cluster::Redirect::CrossSlot
        | cluster::Redirect::Unblocked => {
            let kind = object(py, redirect, Style::SNAKE)?;
            return make!(Records::get(py)?.redirect, py, kind, py.None(), py.None()).map(Redirect);
        }
        other => return Err(pyo3::exceptions::PyNotImplementedError::new_err(format!("{other:?}"))),
    };
    let address = address_or_none(py, address)?;
    make!(Records::get(py)?.redirect, py, kind, slot, address).map(Redirect)
}
