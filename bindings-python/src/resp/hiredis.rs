//! `quorate.compat.hiredis`: a replacement for hiredis-py, which redis-py and other clients use.

use std::sync::OnceLock;

use pyo3::exceptions::{PyTypeError, PyValueError};
use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::types::{PyBool, PyBytes, PyDict, PyTuple};
use pyo3::{PyTraverseError, PyVisit, type_hint_identifier};
use quorate::resp;

use super::build::{Builder, Shapes, Source};
use super::command::encode_command;
use super::text::Text;
use crate::data::Data;
use crate::lock::Lock;

/// The default result of `getmaxbuf`.
const MAX_BUFFER: usize = 16 << 10;

/// A reply parser with the interface and behavior of hiredis-py's ``Reader``.
///
/// - `protocolError`: a callable that gets a message, and returns the exception to raise if the input is not RESP.
/// - `replyError`: a callable that gets a message, and returns the object that represents an error reply.
/// - `encoding`, `errors`: how strings are decoded to `str`, as in `bytes.decode`. By default they stay `bytes`.
/// - `notEnoughData`: the value that `gets` returns while no reply is complete; `False` by default.
/// - `convertSetsToLists`: if false, a set is returned as a `set`, as in libvalkey-py.
#[pyclass(subclass, frozen, module = "quorate.compat.hiredis")]
pub(crate) struct Reader {
    machine: Lock<Machine>,
    user_objects: OnceLock<UserObjects>,
}

/// The caller's objects that a reader holds. They may refer back to the reader.
struct UserObjects {
    protocol_error: Py<PyAny>,
    reply_error: Py<PyAny>,
    not_enough: Py<PyAny>,
    push: Py<PyAny>,
}

struct Machine {
    core: resp::Decoder,
    builder: Builder,
    max_buffer: usize,
}

/// The `notEnoughData` argument. It distinguishes an explicit `None` from the default, `False`.
struct NotEnough(Option<Py<PyAny>>);

impl FromPyObject<'_, '_> for NotEnough {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = type_hint_identifier!("typing", "Any");

    fn extract(object: Borrowed<'_, '_, PyAny>) -> PyResult<Self> {
        Ok(Self(Some(object.to_owned().unbind())))
    }
}

#[pymethods]
impl Reader {
    /// Ignores its arguments and leaves them to `__init__`, so that subclasses may take their own.
    #[new]
    #[pyo3(signature = (*_args: "Any", **_kwargs: "Any"))]
    fn new(_args: &Bound<'_, PyTuple>, _kwargs: Option<&Bound<'_, PyDict>>) -> Self {
        Self {
            machine: Lock::new(Machine {
                core: resp::Decoder::default(),
                builder: Builder::new(Shapes::default()),
                max_buffer: MAX_BUFFER,
            }),
            user_objects: OnceLock::new(),
        }
    }

    #[expect(non_snake_case, reason = "these are hiredis-py's names")]
    #[expect(clippy::too_many_arguments, reason = "the signature is that of libvalkey-py")]
    #[pyo3(signature = (protocolError=None, replyError=None, encoding=None, errors=None, notEnoughData=NotEnough(None), *, convertSetsToLists=true))]
    fn __init__(
        &self,
        py: Python<'_>,
        protocolError: Option<Py<PyAny>>,
        replyError: Option<Py<PyAny>>,
        encoding: Option<&str>,
        errors: Option<&str>,
        notEnoughData: NotEnough,
        convertSetsToLists: bool,
    ) -> PyResult<()> {
        let module = py.import("quorate.compat.hiredis")?;
        let callable = |given: Option<Py<PyAny>>, name: &str, class: &str| match given {
            None => Ok(module.getattr(class)?.unbind()),
            Some(given) if given.bind(py).is_callable() => Ok(given),
            Some(_) => Err(PyTypeError::new_err(format!("{name} must be a callable"))),
        };
        let user_objects = UserObjects {
            protocol_error: callable(protocolError, "protocolError", "ProtocolError")?,
            reply_error: callable(replyError, "replyError", "ReplyError")?,
            not_enough: notEnoughData
                .0
                .unwrap_or_else(|| PyBool::new(py, false).to_owned().into_any().unbind()),
            push: module.getattr("PushNotification")?.unbind(),
        };
        let text = Text::optional(py, encoding, errors)?;
        let mut machine = self.machine.lock(py)?;
        let user_objects = self.user_objects.get_or_init(|| user_objects);
        machine.builder = Builder::new(Shapes {
            text,
            reply_error: Some(user_objects.reply_error.clone_ref(py)),
            sets_as_sets: !convertSetsToLists,
            as_hiredis: Some(user_objects.push.clone_ref(py)),
            ..Shapes::default()
        });
        Ok(())
    }

    /// Appends `len` bytes of `buf`, starting at the offset `off`, to the input. By default, it appends all of them.
    ///
    /// Raises `ValueError` if the range is outside `buf`.
    #[pyo3(signature = (buf, off=0, len=-1))]
    fn feed(&self, py: Python<'_>, buf: Data<'_>, off: isize, len: isize) -> PyResult<()> {
        let bytes = buf.as_slice();
        let start = usize::try_from(off).map_err(|_| PyValueError::new_err("negative input"))?;
        let end = match len {
            -1 => bytes.len(),
            _ => {
                let len = usize::try_from(len).map_err(|_| PyValueError::new_err("negative input"))?;
                start.saturating_add(len)
            }
        };
        let bytes = bytes
            .get(start..end)
            .ok_or_else(|| PyValueError::new_err("input is larger than buffer size"))?;
        self.machine.lock(py)?.core.feed(bytes);
        Ok(())
    }

    /// Returns the next reply, or `notEnoughData` if none is complete. With ``gets(False)``, its strings are `bytes`.
    ///
    /// Raises the result of `protocolError` if the input is not RESP.
    #[expect(non_snake_case, reason = "this is hiredis-py's name")]
    #[pyo3(signature = (shouldDecode=true))]
    fn gets<'py>(&self, py: Python<'py>, shouldDecode: bool) -> PyResult<Bound<'py, PyAny>> {
        let mut machine = self.machine.lock(py)?;
        let Machine { core, builder, .. } = &mut *machine;
        let user_objects = self.user_objects()?;
        if let Some((token, bytes)) = core.poll_leaf() {
            return builder.build_leaf(py, &token, bytes, shouldDecode);
        }
        match core.poll_up_to(1) {
            Ok(batch) if batch.tape().is_empty() => Ok(user_objects.not_enough.bind(py).clone()),
            Ok(batch) => builder.build(py, Source::of(&batch, shouldDecode), &mut 0),
            Err(error) => {
                drop(machine);
                let raised = user_objects.protocol_error.bind(py).call1((error.to_string(),))?;
                Err(PyErr::from_value(raised))
            }
        }
    }

    /// Sets the codec and the error handler for the strings of later replies. Without `encoding`, they are `bytes`.
    ///
    /// Raises `LookupError` if either is unknown.
    #[pyo3(signature = (encoding=None, errors=None))]
    fn set_encoding(&self, py: Python<'_>, encoding: Option<&str>, errors: Option<&str>) -> PyResult<()> {
        let text = Text::optional(py, encoding, errors)?;
        self.machine.lock(py)?.builder.set_text(text);
        Ok(())
    }

    /// Returns whether any bytes were fed and not yet returned as replies.
    fn has_data(&self, py: Python<'_>) -> PyResult<bool> {
        Ok(self.machine.lock(py)?.core.buffered() > 0)
    }

    /// Returns the number of bytes that were fed and not yet returned as replies.
    fn len(&self, py: Python<'_>) -> PyResult<usize> {
        Ok(self.machine.lock(py)?.core.buffered())
    }

    /// Returns the value set with `setmaxbuf`, or 16384. It has no effect: memory for large replies is freed
    /// automatically.
    fn getmaxbuf(&self, py: Python<'_>) -> PyResult<usize> {
        Ok(self.machine.lock(py)?.max_buffer)
    }

    /// Sets the value that `getmaxbuf` returns, or resets it with `None`. For compatibility only; it has no other
    /// effect.
    ///
    /// Raises `ValueError` if it is negative.
    #[pyo3(signature = (maxbuf))]
    fn setmaxbuf(&self, py: Python<'_>, maxbuf: Option<isize>) -> PyResult<()> {
        let max_buffer = maxbuf.map_or(Ok(MAX_BUFFER), usize::try_from);
        let max_buffer = max_buffer.map_err(|_| PyValueError::new_err("maxbuf value out of range"))?;
        self.machine.lock(py)?.max_buffer = max_buffer;
        Ok(())
    }

    fn __traverse__(&self, visit: PyVisit<'_>) -> Result<(), PyTraverseError> {
        let Some(user_objects) = self.user_objects.get() else {
            return Ok(());
        };
        visit.call(&user_objects.protocol_error)?;
        visit.call(&user_objects.not_enough)?;
        // Once per reference: the builder also holds these two.
        for shared in [&user_objects.reply_error, &user_objects.push] {
            visit.call(shared)?;
            visit.call(shared)?;
        }
        Ok(())
    }
}

impl Reader {
    fn user_objects(&self) -> PyResult<&UserObjects> {
        let user_objects = self.user_objects.get();
        user_objects.ok_or_else(|| PyTypeError::new_err("Reader.__init__() was not called"))
    }
}

/// Encodes a command, given as a `tuple` of its name and arguments. Raises `TypeError` for an unsupported argument.
#[pyfunction]
#[pyo3(signature = (cmd: "tuple[Any, ...]"))]
pub(crate) fn pack_command<'py>(cmd: &Bound<'py, PyTuple>) -> PyResult<Bound<'py, PyBytes>> {
    encode_command(cmd)
}
