//! Converts the client's outputs to the records of `quorate.client`.

use pyo3::prelude::*;
use pyo3::types::PyBytes;
use quorate::client::{Client, Output};

use crate::error;
use crate::record::{make, records};
use crate::resp::value::Replies;

records!("quorate._records.client" {
    connect = "Connect",
    send = "Send",
    close = "Close",
    done = "Done",
    failed = "Failed",
    message = "Message",
    interrupted = "Interrupted",
    invalidated = "Invalidated",
    monitored = "Monitored",
    ended = "Ended",
    connect_options = "ConnectOptions",
    credentials_needed = "CredentialsNeeded",
    event = "Event",
    stats = "Stats",
});

/// An output that no longer borrows the client.
pub(super) enum Converted<'py> {
    Record(Bound<'py, PyAny>),
    /// The link, the address and the TLS flag of a `Connect`. Its options are a query of the client.
    Connect(u64, Bound<'py, PyAny>, bool),
    Nothing,
}

impl<'py> Converted<'py> {
    /// Returns the output's record, if it has one. Call this before the client is polled again.
    pub(super) fn into_record(self, client: &Client) -> PyResult<Option<Bound<'py, PyAny>>> {
        match self {
            Self::Record(record) => Ok(Some(record)),
            Self::Connect(link, address, tls) => {
                let py = address.py();
                let records = Records::get(py)?;
                let (options, config) = (client.connect_options(), client.config());
                let fixed_name = if options.is_sentinel {
                    &config.sentinel_tls_name
                } else {
                    &config.tls_name
                };
                let options = make!(
                    records.connect_options,
                    py,
                    options.is_unix,
                    options.is_sentinel,
                    &options.tls_name,
                    options.keepalive_ms,
                    fixed_name.is_some()
                )?;
                make!(records.connect, py, link, address, tls, options).map(Some)
            }
            Self::Nothing => Ok(None),
        }
    }
}

pub(super) fn convert<'py>(
    py: Python<'py>,
    output: Output<'_>,
    replies: &mut Replies,
    has_events: bool,
) -> PyResult<Converted<'py>> {
    let records = Records::get(py)?;
    Ok(Converted::Record(match output {
        Output::Connect { link, address, tls } => {
            return Ok(Converted::Connect(link, crate::cluster::address(py, address)?, tls));
        }
        Output::Send { link, bytes } => make!(records.send, py, link, PyBytes::new(py, bytes))?,
        Output::Close { link } => make!(records.close, py, link)?,
        Output::Done { request, reply } => outcome(py, request, replies.read(py, &reply))?,
        Output::Message {
            channel,
            pattern,
            payload,
            is_sharded,
        } => {
            let text = |bytes| replies.text(py, bytes);
            make!(
                records.message,
                py,
                text(channel)?,
                pattern.map(text).transpose()?,
                text(payload)?,
                is_sharded
            )?
        }
        Output::Interrupted => make!(records.interrupted, py)?,
        Output::Invalidated { key } => {
            let key = key.map(|key| replies.text(py, key)).transpose()?;
            make!(records.invalidated, py, key)?
        }
        Output::Monitored { session, line } => make!(records.monitored, py, session, replies.text(py, line)?)?,
        Output::Ended { session } => make!(records.ended, py, session)?,
        Output::Failed { request, error } => make!(records.failed, py, request, error::client_failure(py, &error)?)?,
        // It was queued before events were turned off.
        Output::Event(_) if !has_events => return Ok(Converted::Nothing),
        Output::Event(event) => make!(
            records.event,
            py,
            event.kind.as_str(),
            event.level.as_str(),
            event.to_string(),
            event.address.as_ref().map(ToString::to_string),
            event.target.as_ref().map(ToString::to_string),
            event.command.as_deref(),
            event.channel.as_deref(),
            event.slot,
            event.count,
            event.cause.as_deref()
        )?,
        Output::CredentialsNeeded => make!(records.credentials_needed, py)?,
        // Only `_submit` causes it, and `_drain` handles it.
        Output::SendArgument { .. } => return Ok(Converted::Nothing),
        _ => return Ok(Converted::Nothing),
    }))
}

/// Returns the `Done` of a reply, or a `Failed` if the reply could not be decoded.
pub(super) fn outcome<'py>(
    py: Python<'py>,
    request: u64,
    reply: PyResult<Bound<'py, PyAny>>,
) -> PyResult<Bound<'py, PyAny>> {
    let records = Records::get(py)?;
    match reply {
        Ok(reply) => make!(records.done, py, request, reply),
        Err(failed) => make!(records.failed, py, request, failed.into_value(py)),
    }
}
