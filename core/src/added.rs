//! Fields that some versions of the saved state format lack, or no longer use.

use core::fmt::{self, Debug};
use core::ops::{Deref, DerefMut};

/// A field that was added after states of its machine had been saved. Older states without it load with its
/// default value. `SINCE` is the first format version that has the field.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Added<T, const SINCE: usize = 2>(pub(crate) T);

impl<T: Debug, const SINCE: usize> Debug for Added<T, SINCE> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<T, const SINCE: usize> Deref for Added<T, SINCE> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.0
    }
}

impl<T, const SINCE: usize> DerefMut for Added<T, SINCE> {
    fn deref_mut(&mut self) -> &mut T {
        &mut self.0
    }
}

/// The place of a switch that stored states have. It is read and dropped, and written as off.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[cfg_attr(
    feature = "serde",
    derive(serde::Serialize, serde::Deserialize),
    serde(from = "bool", into = "bool")
)]
pub(crate) struct Discarded;

impl From<bool> for Discarded {
    fn from(_: bool) -> Self {
        Self
    }
}

impl From<Discarded> for bool {
    fn from(_: Discarded) -> Self {
        false
    }
}

#[cfg(feature = "serde")]
pub(crate) use as_serde::{NAMES, UNUSED};

#[cfg(feature = "serde")]
mod as_serde {
    use core::fmt;
    use core::marker::PhantomData;

    use serde::de::{Deserialize, Deserializer, Error, Visitor};
    use serde::ser::{Serialize, Serializer};

    use super::Added;

    /// The serde newtype names of fields added in version 2, 3 and so on. The reader uses them to skip fields that an
    /// older state lacks.
    pub(crate) const NAMES: [&str; 5] = ["Added", "Added3", "Added4", "Added5", "Added6"];

    /// Their names while they have their default values. From version 4 on, an earlier version can hold such a state.
    pub(crate) const UNUSED: [&str; 5] = ["Unused", "Unused3", "Unused4", "Unused5", "Unused6"];

    impl<T: Serialize + Default + PartialEq, const SINCE: usize> Serialize for Added<T, SINCE> {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            let is_unused = SINCE >= 4 && self.0 == T::default();
            serializer.serialize_newtype_struct((if is_unused { UNUSED } else { NAMES })[SINCE - 2], &self.0)
        }
    }

    impl<'de, T: Deserialize<'de> + Default, const SINCE: usize> Deserialize<'de> for Added<T, SINCE> {
        fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
            struct Field<T>(PhantomData<T>);
            impl<'de, T: Deserialize<'de> + Default> Visitor<'de> for Field<T> {
                type Value = T;

                fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                    f.write_str("a field")
                }

                fn visit_unit<E: Error>(self) -> Result<Self::Value, E> {
                    Ok(T::default())
                }

                fn visit_newtype_struct<D: Deserializer<'de>>(self, deserializer: D) -> Result<Self::Value, D::Error> {
                    T::deserialize(deserializer)
                }
            }
            deserializer
                .deserialize_newtype_struct(NAMES[SINCE - 2], Field(PhantomData))
                .map(Added)
        }
    }
}
