//! Saving, restoring, copying and pickling machines. The format is that of `quorate::saved`.
//!
//! The macros add a `#[pymethods]` block to a class of the form `struct Class(Lock<Machine>)`.

use pyo3::PyTypeInfo;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyType};
use quorate::saved::{InvalidState, Saved};

use crate::raft::wire::Bytes;

/// The result of `__reduce__`: a function that restores the machine, and its arguments.
pub(crate) type Pickled<'py> = (Bound<'py, PyAny>, (Bound<'py, PyType>, Bound<'py, PyBytes>));

pub(crate) fn write<'py>(py: Python<'py>, machine: &impl Saved) -> Bound<'py, PyBytes> {
    PyBytes::new(py, &machine.state())
}

/// Restores a machine. An invalid state raises `E`, with the message and the code as its arguments.
pub(crate) fn read<M: Saved, E: PyTypeInfo>(state: &Bytes<'_>) -> PyResult<M> {
    read_or(state, |failed| PyErr::new::<E, _>((failed.to_string(), failed.code())))
}

/// Restores a machine of `quorate.revision`, whose errors have more arguments.
pub(crate) fn read_revision<M: Saved>(state: &Bytes<'_>) -> PyResult<M> {
    read_or(state, |failed| {
        crate::error::revision_without_grpc(&failed, failed.code())
    })
}

fn read_or<M: Saved>(state: &Bytes<'_>, error: fn(InvalidState) -> PyErr) -> PyResult<M> {
    M::from_state(state.0.as_slice()).map_err(error)
}

pub(crate) fn pickled<'py>(class: Bound<'py, PyType>, state: Bound<'py, PyBytes>) -> PyResult<Pickled<'py>> {
    // Existing pickles refer to this function by name.
    let restore = class.py().import("quorate._records.raft")?.getattr("again")?;
    Ok((restore, (class, state)))
}

/// Adds `state`, `from_state` and `__reduce__`.
///
/// A doc comment before the class becomes the last paragraph of the docstring of `state`. `read` restores the machine
/// from `&Bytes`, and `raises` names its exception for the docstring of `from_state`. `write` is only needed for a
/// machine that does not implement [`Saved`].
macro_rules! saved {
    ($(#[doc = $doc:tt])+ $class:ident, read: $($rest:tt)+) => {
        crate::state::saved!($(#[doc = $doc])+ $class, write: quorate::saved::Saved::state, read: $($rest)+);
    };
    ($(#[doc = $doc:tt])+ $class:ident, write: $write:path, read: $read:expr, raises: $error:ident $(,)?) => {
        #[pymethods]
        impl $class {
            /// Returns the object's state as bytes, for `from_state`. Pickling uses the same bytes.
            ///
            $(#[doc = $doc])+
            fn state<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, pyo3::types::PyBytes>> {
                Ok(pyo3::types::PyBytes::new(py, &$write(&*self.0.lock(py)?)))
            }

            /// Restores an object from the bytes that `state` returned, in any language and on any platform.
            ///
            /// The bytes may come from this release or an earlier one. Their checksum detects damage, not forgery.
            #[doc = concat!("Raises `", stringify!($error), "` (code ``invalid_state``) if they are not a valid state.")]
            #[staticmethod]
            fn from_state(state: crate::raft::wire::Bytes<'_>) -> PyResult<Self> {
                let read = $read;
                Ok(Self(crate::lock::Lock::new(read(&state)?)))
            }

            fn __reduce__<'py>(slf: &Bound<'py, Self>) -> PyResult<crate::state::Pickled<'py>> {
                crate::state::pickled(slf.get_type(), slf.get().state(slf.py())?)
            }
        }
    };
}
pub(crate) use saved;

/// Adds `__deepcopy__` to a class that has `__copy__`. A machine shares no mutable state with its copy.
macro_rules! deepcopy {
    ($class:ident) => {
        #[pymethods]
        impl $class {
            #[pyo3(signature = (memo, /))]
            fn __deepcopy__(&self, py: Python<'_>, memo: &Bound<'_, PyAny>) -> PyResult<Self> {
                let _ = memo;
                self.__copy__(py)
            }
        }
    };
}
pub(crate) use deepcopy;

/// Adds `__copy__` and `__deepcopy__`.
macro_rules! copyable {
    ($class:ident) => {
        #[pymethods]
        impl $class {
            /// Returns an independent copy in the same state.
            fn __copy__(&self, py: Python<'_>) -> PyResult<Self> {
                Ok(Self(crate::lock::Lock::new(self.0.lock(py)?.clone())))
            }
        }

        crate::state::deepcopy!($class);
    };
}
pub(crate) use copyable;

/// Adds `state_hash`, and the methods of [`saved`] and [`copyable`]. Takes the arguments of [`saved`].
macro_rules! lifecycle {
    ($(#[doc = $doc:tt])+ $class:ident, $($rest:tt)+) => {
        #[pymethods]
        impl $class {
            /// Returns a 64-bit hash of the object's state, which is the same on every platform and in every language.
            fn state_hash(&self, py: Python<'_>) -> PyResult<u64> {
                Ok(self.0.lock(py)?.state_hash())
            }
        }

        crate::state::saved!($(#[doc = $doc])+ $class, $($rest)+);
        crate::state::copyable!($class);
    };
}
pub(crate) use lifecycle;
