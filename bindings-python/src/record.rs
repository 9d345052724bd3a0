//! Creates instances of frozen Python dataclasses field by field. Calling their `__init__` takes several times as long.

use std::ptr;

use pyo3::ffi;
use pyo3::prelude::*;
use pyo3::types::{PyString, PyType};

/// A dataclass and its field names. It must have `slots`, no computed defaults and no essential `__post_init__`.
pub(crate) struct Record {
    class: Py<PyType>,
    fields: Vec<Py<PyString>>,
}

impl Record {
    pub(crate) fn of(module: &Bound<'_, PyModule>, class: &str) -> PyResult<Self> {
        let class = module.getattr(class)?.cast_into::<PyType>()?;
        let fields: Vec<Bound<'_, PyString>> = class.getattr("__slots__")?.extract()?;
        Ok(Self {
            class: class.unbind(),
            fields: fields.into_iter().map(Bound::unbind).collect(),
        })
    }

    /// Creates an instance from one value per field. See [`make`].
    pub(crate) fn make<'py, const N: usize>(
        &self,
        py: Python<'py>,
        values: [Bound<'py, PyAny>; N],
    ) -> PyResult<Bound<'py, PyAny>> {
        self.make_of(py, &values)
    }

    /// Creates an instance whose number of fields is only known at run time.
    pub(crate) fn make_of<'py>(&self, py: Python<'py>, values: &[Bound<'py, PyAny>]) -> PyResult<Bound<'py, PyAny>> {
        debug_assert_eq!(values.len(), self.fields.len());
        // SAFETY: the class is alive, derives from `object` and does not override `__new__`, so this call is equivalent
        // to it.
        let object = unsafe {
            let instance = ffi::PyType_GenericNew(self.class.as_ptr().cast(), ptr::null_mut(), ptr::null_mut());
            Bound::from_owned_ptr_or_err(py, instance)?
        };
        for (name, value) in self.fields.iter().zip(values) {
            // SAFETY: the object, name and value are alive. This is `object.__setattr__`, which the class's `__init__`
            // also uses.
            if unsafe { ffi::PyObject_GenericSetAttr(object.as_ptr(), name.as_ptr(), value.as_ptr()) } != 0 {
                return Err(PyErr::fetch(py));
            }
        }
        Ok(object)
    }
}

/// Creates an instance of a [`Record`] from values that convert to Python objects.
macro_rules! make {
    ($record:expr, $py:expr $(, $value:expr)* $(,)?) => {
        $record.make($py, [$(pyo3::IntoPyObjectExt::into_bound_py_any($value, $py)?),*])
    };
}
pub(crate) use make;

/// Defines `Records`, which caches the given classes of a module.
macro_rules! records {
    ($module:literal { $($field:ident = $class:literal),+ $(,)? }) => {
        pub(super) struct Records {
            $(pub(super) $field: crate::record::Record,)+
        }

        impl Records {
            /// Returns the classes. The first call imports their module.
            #[inline]
            pub(super) fn get(py: Python<'_>) -> PyResult<&'static Self> {
                static RECORDS: pyo3::sync::PyOnceLock<Records> = pyo3::sync::PyOnceLock::new();
                RECORDS.get_or_try_init(py, || {
                    let module = py.import($module)?;
                    Ok(Self { $($field: crate::record::Record::of(&module, $class)?,)+ })
                })
            }
        }
    };
}
pub(crate) use records;
