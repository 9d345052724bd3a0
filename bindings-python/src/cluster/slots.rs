//! `quorate.cluster`: keys and slots.

use pyo3::inspect::PyStaticExpr;
use pyo3::prelude::*;
use pyo3::types::{PyBytes, PyDict, PyInt, PyList, PyTuple};
use pyo3::{ffi, type_hint_identifier, type_hint_subscript};
use quorate::cluster;

use crate::data::{Data, Keys, fixed, typed_result};
use crate::error;

/// Returns the part of a key that is hashed: its hash tag if it has one, and otherwise the whole key.
///
/// The tag is the bytes between the first ``{`` and the next ``}``, unless there are none.
///
/// >>> from quorate.cluster import hash_tag
/// >>> hash_tag("{user:1000}.following"), hash_tag("foo{}bar")
/// (b'user:1000', b'foo{}bar')
#[pyfunction]
pub(crate) fn hash_tag<'py>(py: Python<'py>, key: Data<'_>) -> Bound<'py, PyBytes> {
    PyBytes::new(py, cluster::hash_tag(key.as_slice()))
}

/// Returns a key's hash slot, from 0 to 16383, like ``CLUSTER KEYSLOT``: the CRC16 of its `hash_tag`, modulo 16384.
///
/// >>> from quorate.cluster import key_slot
/// >>> key_slot("somekey"), key_slot(b"foo{hash_tag}")
/// (11058, 2515)
#[pyfunction]
pub(crate) fn key_slot(key: KeySlot) -> u16 {
    key.0
}

/// Returns the hash slot of each key, in order. This is faster than calling `key_slot` for each.
///
/// Raises `TypeError` if a key is neither bytes-like nor `str`.
///
/// >>> from quorate.cluster import key_slots
/// >>> key_slots(["a", "b", "{a}c"])
/// [15495, 3300, 15495]
#[pyfunction]
pub(crate) fn key_slots<'py>(keys: Keys<'py>) -> PyResult<Slots<'py>> {
    let py = keys.0.py();
    let keys = keys.to_tuple()?;
    // SAFETY: the list is as long as the tuple, and every slot is filled before Python sees it. If a key is rejected,
    // `Bound` frees the partly filled list.
    unsafe {
        let length = ffi::PyTuple_Size(keys.as_ptr());
        let list = Bound::from_owned_ptr_or_err(py, ffi::PyList_New(length))?;
        for index in 0..length {
            let key = KeySlot::extract(item(&keys, index))?;
            let slot = ffi::PyLong_FromLong(key.0.into());
            if slot.is_null() || ffi::PyList_SetItem(list.as_ptr(), index, slot) != 0 {
                return Err(PyErr::fetch(py));
            }
        }
        Ok(Slots(list.cast_into_unchecked()))
    }
}

/// Groups keys by hash slot. Returns a dict from each slot, in ascending order, to the indexes of its keys.
///
/// Raises `TypeError` if a key is neither bytes-like nor `str`.
///
/// >>> from quorate.cluster import group_by_slot
/// >>> group_by_slot(["b", "a", "{b}c"])
/// {3300: [0, 2], 15495: [1]}
#[pyfunction]
pub(crate) fn group_by_slot(keys: Keys<'_>) -> PyResult<Groups<'_>> {
    let groups = PyDict::new(keys.0.py());
    for (slot, indices) in with_slices(&keys, |keys| cluster::group_by_slot(keys))?.iter() {
        groups.set_item(slot, PyList::new(keys.0.py(), indices)?)?;
    }
    Ok(Groups(groups))
}

/// Returns the slot of each key.
pub(super) fn slots_of(keys: &Keys<'_>) -> PyResult<Vec<u16>> {
    let keys = keys.to_tuple()?;
    let mut slots = Vec::with_capacity(keys.len());
    for index in 0..keys.len() {
        // SAFETY: `index` is below the tuple's length.
        let key = unsafe { item(&keys, index as ffi::Py_ssize_t) };
        slots.push(KeySlot::extract(key)?.0);
    }
    Ok(slots)
}

fn with_slices<R>(keys: &Keys<'_>, callback: impl FnOnce(&[&[u8]]) -> R) -> PyResult<R> {
    let keys = keys.to_tuple()?;
    let held = (0..keys.len())
        // SAFETY: `index` is below the tuple's length.
        .map(|index| Data::extract(unsafe { item(&keys, index as ffi::Py_ssize_t) }))
        .collect::<PyResult<Vec<_>>>()?;
    let slices: Vec<&[u8]> = held.iter().map(Data::as_slice).collect();
    Ok(callback(&slices))
}

/// Returns a short hash tag for a slot. A key whose first braces contain it hashes to that slot.
///
/// It is the shortest alphanumeric tag, and of those the first in the order ``0-9A-Za-z``. Raises `UnknownSlot` unless
/// `slot` is from 0 to 16383.
///
/// >>> from quorate.cluster import key_slot, tag_for_slot
/// >>> key_slot("{%s}:config" % tag_for_slot(9000))
/// 9000
#[pyfunction]
pub(crate) fn tag_for_slot(slot: &Bound<'_, PyInt>) -> PyResult<String> {
    // A number that does not fit in 16 bits gets the same error as any other invalid slot.
    match cluster::tag_for_slot(slot.extract().unwrap_or(cluster::SLOTS)) {
        Ok(tag) => Ok(tag.to_string()),
        Err(unknown) => Err(error::unknown_slot(unknown, slot)),
    }
}

/// A key argument, reduced to its slot.
pub(crate) struct KeySlot(pub(super) u16);

impl<'py> FromPyObject<'_, 'py> for KeySlot {
    type Error = PyErr;

    const INPUT_TYPE: PyStaticExpr = Data::INPUT_TYPE;

    /// Hashes the key during extraction: passing a `Data` around costs more than hashing a typical key.
    #[inline(always)]
    fn extract(object: Borrowed<'_, 'py, PyAny>) -> PyResult<Self> {
        match fixed(object)? {
            Some(bytes) => Ok(Self(cluster::key_slot(bytes))),
            None => Ok(Self(cluster::key_slot(Data::extract(object)?.as_slice()))),
        }
    }
}

/// # Safety
/// `index` must be below the tuple's length.
#[inline]
pub(super) unsafe fn item<'a, 'py>(tuple: &'a Bound<'py, PyTuple>, index: ffi::Py_ssize_t) -> Borrowed<'a, 'py, PyAny> {
    // SAFETY: the caller guarantees that `index` is in range, and a tuple keeps its items alive as long as it lives.
    unsafe { Borrowed::from_ptr(tuple.py(), ffi::PyTuple_GetItem(tuple.as_ptr(), index)) }
}

const INT: PyStaticExpr = type_hint_identifier!("builtins", "int");
const INTS: PyStaticExpr = type_hint_subscript!(type_hint_identifier!("builtins", "list"), INT);

/// `list[int]`
pub(crate) struct Slots<'py>(Bound<'py, PyList>);

/// `dict[int, list[int]]`
pub(crate) struct Groups<'py>(Bound<'py, PyDict>);

impl Groups<'_> {
    /// The type of a list of key indexes.
    pub(super) const INDICES: PyStaticExpr = INTS;
}

typed_result!(Slots, PyList, INTS);
typed_result!(
    Groups,
    PyDict,
    type_hint_subscript!(type_hint_identifier!("builtins", "dict"), INT, INTS)
);
