//! The private methods of `quorate.aio` and `quorate.blocking`, which pass large values by reference and build fewer
//! objects.
//!
//! A driver that uses one of them must use them all, in place of `submit`, `received` and `drain_all`. Their inputs
//! ignore a connection that the client has already decided to close.

use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyList, PyMemoryView};
use quorate::client::Output;

use super::{Machine, RedisClient, invalid_argument, outputs};
use crate::data::Data;
use crate::record::{make, records};
use crate::resp::command::Argv;
use crate::resp::decoder::List;

records!("quorate._drivers.outputs" { write = "Write" });

#[pymethods]
impl RedisClient {
    /// Submits a command like `submit`, but keeps large `bytes` and `str` arguments instead of copying them.
    fn _submit(&self, py: Python<'_>, argv: Argv<'_>, now: u64) -> PyResult<u64> {
        let machine = &mut *self.0.lock(py)?;
        machine.large_arguments.submit(&mut machine.client, &argv.0, now)
    }

    /// Call this with the bytes that were read from a connection, unless they were read into `_unfilled`.
    fn _received(&self, py: Python<'_>, link: u64, data: Data<'_>, now: u64) -> PyResult<()> {
        let Machine {
            client, large_replies, ..
        } = &mut *self.0.lock(py)?;
        _ = large_replies.received(py, client, link, data.as_slice(), now);
        Ok(())
    }

    /// Returns the missing end of the large string that a connection is receiving, if any. Read into it, then drop it
    /// and call `_filled`.
    fn _unfilled<'py>(&self, py: Python<'py>, link: u64) -> PyResult<Option<Bound<'py, PyMemoryView>>> {
        let machine = &mut *self.0.lock(py)?;
        let string = machine.large_replies.unfinished(link);
        string.map(|string| string.unfilled(py)).transpose()
    }

    /// Call this when `count` bytes were read into `_unfilled`.
    fn _filled(&self, py: Python<'_>, link: u64, count: usize, now: u64) -> PyResult<()> {
        let machine = &mut *self.0.lock(py)?;
        if let Some(string) = machine.large_replies.unfinished(link) {
            string.advance(count);
        }
        _ = machine.client.received(link, &[], now);
        Ok(())
    }

    /// Returns all pending outputs like `drain_all`, with one `Write` in place of consecutive `Send` outputs.
    fn _drain<'py>(&self, py: Python<'py>) -> PyResult<List<'py>> {
        let machine = &mut *self.0.lock(py)?;
        machine.poll_all(py)?;
        let list = PyList::empty(py);
        let mut polled = machine.polled.drain(..).peekable();
        while let Some(output) = polled.next() {
            list.append(match output {
                Polled::Part(link, first) => {
                    let parts = PyList::new(py, [first])?;
                    let is_same_link = |next: &Polled| matches!(next, Polled::Part(other, _) if *other == link);
                    while let Some(Polled::Part(_, part)) = polled.next_if(is_same_link) {
                        parts.append(part)?;
                    }
                    make!(Records::get(py)?.write, py, link, parts)?
                }
                Polled::Reply(request, reply) => outputs::outcome(py, request, Ok(reply.into_bound(py)))?,
                Polled::Record(record) => record.into_bound(py),
            })?;
        }
        Ok(List(list))
    }

    /// Returns the link and the data of a `Send`, and `next_tick_ms`, if that is the only pending output. Otherwise
    /// call `_drain`.
    #[allow(clippy::type_complexity, reason = "it is a tuple in Python")]
    fn _only_send(&self, py: Python<'_>) -> PyResult<Option<(u64, Py<PyAny>, Option<u64>)>> {
        let machine = &mut *self.0.lock(py)?;
        machine.poll_all(py)?;
        if matches!(machine.polled[..], [Polled::Part(..)])
            && let Some(Polled::Part(link, data)) = machine.polled.pop()
        {
            return Ok(Some((link, data, machine.client.next_tick_ms())));
        }
        Ok(None)
    }

    /// Passes the first `count` bytes of `buffer` to `_received`. Returns the request and the reply of a `Done`, if that
    /// is then the only pending output. Otherwise call `_drain`.
    fn _only_reply(
        &self,
        py: Python<'_>,
        link: u64,
        buffer: Data<'_>,
        count: usize,
        now: u64,
    ) -> PyResult<Option<(u64, Py<PyAny>)>> {
        let machine = &mut *self.0.lock(py)?;
        let data = buffer.as_slice().get(..count);
        let data = data.ok_or_else(|| invalid_argument(format!("the buffer has fewer than {count} bytes")))?;
        _ = machine.large_replies.received(py, &mut machine.client, link, data, now);
        machine.poll_all(py)?;
        if matches!(machine.polled[..], [Polled::Reply(..)])
            && let Some(Polled::Reply(request, reply)) = machine.polled.pop()
        {
            return Ok(Some((request, reply)));
        }
        Ok(None)
    }
}

/// An output that the driver has not taken yet. The two common kinds become records only when they have to.
pub(super) enum Polled {
    /// Bytes to write to a link.
    Part(u64, Py<PyAny>),
    /// The reply to a request.
    Reply(u64, Py<PyAny>),
    Record(Py<PyAny>),
}

impl Polled {
    fn outcome(py: Python<'_>, request: u64, reply: PyResult<Bound<'_, PyAny>>) -> PyResult<Self> {
        Ok(match reply {
            Ok(reply) => Self::Reply(request, reply.unbind()),
            Err(error) => Self::Record(outputs::outcome(py, request, Err(error))?.unbind()),
        })
    }
}

impl Machine {
    /// Moves all outputs to `polled`.
    #[expect(clippy::wildcard_enum_match_arm, reason = "`outputs::convert` lists all outputs")]
    fn poll_all(&mut self, py: Python<'_>) -> PyResult<()> {
        while let Some((request, reply)) = self.large_replies.pop(py, &self.replies) {
            self.note_end(request);
            self.polled.push(Polled::outcome(py, request, reply)?);
        }
        while let Some(output) = self.client.poll() {
            match output {
                Output::Send { link, bytes } => {
                    let part = PyBytes::new(py, bytes).into_any();
                    self.polled.push(Polled::Part(link, part.unbind()));
                }
                Output::SendArgument { link, request, index } => {
                    let part = self.large_arguments.get(py, request, index)?;
                    self.polled.push(Polled::Part(link, part.unbind()));
                }
                Output::Done { request, reply } => {
                    let reply = self.replies.read(py, &reply);
                    self.polled.push(Polled::outcome(py, request, reply)?);
                    self.note_end(request);
                }
                other => {
                    match other {
                        Output::Failed { request, .. } => self.ended.push(request),
                        Output::Close { link } => self.large_replies.forget(link),
                        _ => {}
                    }
                    let converted = outputs::convert(py, other, &mut self.replies, self.has_events)?;
                    let record = converted.into_record(&self.client)?;
                    self.polled.extend(record.map(|record| Polled::Record(record.unbind())));
                }
            }
        }
        while let Some(request) = self.ended.pop() {
            self.large_arguments.release(request);
        }
        self.large_replies.start(py, &self.client);
        Ok(())
    }

    /// Has a request's large arguments released after the next outputs, which may still ask for them.
    pub(super) fn note_end(&mut self, request: u64) {
        if !self.large_arguments.is_empty() {
            self.ended.push(request);
        }
    }
}
