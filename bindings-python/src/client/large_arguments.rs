//! Large arguments, which go from the caller's object to the socket without a copy.

use std::collections::BTreeMap;

use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyString, PyTuple};
use quorate::client::{Client, LARGE_VALUE};

use super::memory;
use crate::resp::command::with_arguments;
use crate::{data, error};

/// The large arguments of the requests in flight, each with its index.
#[derive(Default)]
pub(super) struct LargeArguments(BTreeMap<u64, Vec<(usize, Py<PyAny>)>>);

impl LargeArguments {
    /// Submits a command, and keeps those of its arguments that the client takes by reference.
    pub(super) fn submit(&mut self, client: &mut Client, argv: &Bound<'_, PyTuple>, now: u64) -> PyResult<u64> {
        with_arguments(argv, |words| {
            if words.iter().any(|word| word.len() >= LARGE_VALUE) {
                return self.submit_large(client, argv, words, now);
            }
            client.submit(words, now).map_err(|refused| error::client(&refused))
        })?
    }

    /// Returns the bytes that a `SendArgument` asks for.
    pub(super) fn get<'py>(&self, py: Python<'py>, request: u64, index: usize) -> PyResult<Bound<'py, PyAny>> {
        let kept = self.0.get(&request).into_iter().flatten().find(|kept| kept.0 == index);
        let missing = || super::invalid_argument(format!("request {request} has no large argument {index}"));
        memory::as_buffer(kept.ok_or_else(missing)?.1.bind(py))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Releases the arguments of a request that has ended. The client must have no outputs left.
    pub(super) fn release(&mut self, request: u64) {
        self.0.remove(&request);
    }

    #[cold]
    fn submit_large(
        &mut self,
        client: &mut Client,
        argv: &Bound<'_, PyTuple>,
        words: &[&[u8]],
        now: u64,
    ) -> PyResult<u64> {
        let mut immutable = BTreeMap::new();
        for (index, (word, value)) in words.iter().zip(argv).enumerate() {
            // Other buffers may change, and releasing a subclass may run a finalizer while the machine is locked.
            let is_plain = value.is_exact_instance_of::<PyBytes>() || value.is_exact_instance_of::<PyString>();
            if word.len() >= LARGE_VALUE && is_plain && data::fixed(value.as_borrowed())?.is_some() {
                immutable.insert(index, value.unbind());
            }
        }
        let submitted = client.submit_large(words, |index| immutable.contains_key(&index), now);
        let (request, referenced) = submitted.map_err(|refused| error::client(&refused))?;
        if !referenced.is_empty() {
            let kept = referenced.iter().filter_map(|index| immutable.remove_entry(index));
            self.0.insert(request, kept.collect());
        }
        Ok(request)
    }
}
