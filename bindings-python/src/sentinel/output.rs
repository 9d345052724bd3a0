//! Converts a sentinel's outputs and status.

use pyo3::exceptions::PyNotImplementedError;
use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::type_hint_identifier;
use pyo3::types::PyBytes;
use quorate::sentinel;

use super::MODULE;
use super::links::argv;
use crate::data::convert_to_python;
use crate::object::{Style, event};

/// A host and port.
pub(super) struct Address(pub(super) sentinel::Address);

convert_to_python!(
    Address(sentinel::Address),
    "quorate._records.sentinel",
    "Address",
    |py, address| {
        let class = py.import(MODULE)?.getattr("Address")?;
        class.call1((address.target(), address.port))
    }
);

impl FromPyObject<'_, '_> for Address {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = <Self as IntoPyObject<'static>>::OUTPUT_TYPE;

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        let (host, port): (String, u16) = object.extract()?;
        Ok(Self(sentinel::Address::new(&host, port)))
    }
}

/// An output, and its wire form if it is a reply.
pub(crate) struct Output(pub(super) (sentinel::Output, Vec<u8>));

convert_to_python!(
    Output((sentinel::Output, Vec<u8>)),
    "quorate._records.sentinel",
    "Output",
    |py, pair| {
        use sentinel::Output;

        let module = py.import(MODULE)?;
        let class = |name: &str| module.getattr(name);
        let (output, reply) = pair;
        match output {
            Output::Connect {
                link,
                address,
                kind,
                instance,
            } => {
                let kind = crate::object::object(py, &kind, Style::JSON)?;
                let instance = crate::object::object(py, &instance, Style::JSON)?;
                class("Connect")?.call1((link, Address(address), kind, instance))
            }
            Output::Close { link } => class("Close")?.call1((link,)),
            Output::Send { link, argv: command } => class("Send")?.call1((link, argv(py, &command)?)),
            Output::Persist { ticket, lines } => class("Persist")?.call1((ticket, lines)),
            Output::Reply { client, .. } => class("Reply")?.call1((client, PyBytes::new(py, &reply))),
            Output::CloseClient { client } => class("CloseClient")?.call1((client,)),
            Output::Event(event) => {
                let level = crate::object::object(py, &event.level, Style::JSON)?;
                class("Event")?.call1((event.kind.name(), event.message, level, event.master))
            }
            Output::RunScript { script, path, args } => class("RunScript")?.call1((script, path, args)),
            Output::KillScript { script } => class("KillScript")?.call1((script,)),
            Output::Resolve { host } => class("Resolve")?.call1((host,)),
            Output::Exit { code } => class("Exit")?.call1((code,)),
            Output::Trace(trace) => class("Trace")?.call1(event(py, &trace, Style::SNAKE)?),
            // Unreachable: the enum is `non_exhaustive`, but the binding is built with its own version of the core.
            other => Err(PyNotImplementedError::new_err(format!("{other:?}"))),
        }
    }
);

/// A status of plain objects, whose type in the stubs is `Status`.
pub(super) struct Status<'py>(pub(super) Bound<'py, PyAny>);

crate::data::typed_result!(
    Status,
    PyAny,
    type_hint_identifier!("quorate._records.sentinel", "Status")
);
