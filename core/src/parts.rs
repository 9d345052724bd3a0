//! What large machines are built from: parts that only their own file can change, and slabs that can be saved.

#[cfg(feature = "serde")]
use alloc::vec::Vec;
use core::ops::{Deref, Index, IndexMut};

use slab::Slab;

/// Declares a part of a machine. The whole crate can read its fields, but only the declaring file can change them,
/// through the private method `edit`. So a part's invariants can be checked by reading one file.
///
/// The name in parentheses is that of the plain fields, from which a part is built or restored.
macro_rules! part {
    ($(#[$meta:meta])* struct $name:ident($fields:ident) {
        $($(#[$field_meta:meta])* $field:ident: $type:ty,)+
    }) => {
        $(#[$meta])*
        pub(crate) struct $name($fields);

        $(#[$meta])*
        pub(crate) struct $fields {
            $($(#[$field_meta])* pub(crate) $field: $type,)+
        }

        impl $name {
            #[inline]
            fn edit(&mut self) -> &mut $fields {
                &mut self.0
            }

            #[allow(dead_code, reason = "only some parts are taken apart to be saved")]
            pub(crate) fn into_fields(self) -> $fields {
                self.0
            }
        }

        impl core::ops::Deref for $name {
            type Target = $fields;

            #[inline]
            fn deref(&self) -> &$fields {
                &self.0
            }
        }

        impl From<$fields> for $name {
            fn from(fields: $fields) -> Self {
                Self(fields)
            }
        }
    };
}
pub(crate) use part;

/// A slab with its stored form: every slot ever used, and the list of the free ones. A restored slab hands out the
/// same indexes as the original.
#[derive(Clone, Debug)]
pub(crate) struct Slots<T> {
    slab: Slab<T>,
    /// One more than the highest index ever used.
    allocated: usize,
}

impl<T> Slots<T> {
    pub(crate) fn insert(&mut self, value: T) -> usize {
        let index = self.slab.insert(value);
        self.allocated = self.allocated.max(index + 1);
        index
    }

    pub(crate) fn remove(&mut self, index: usize) -> T {
        self.slab.remove(index)
    }

    pub(crate) fn iter_mut(&mut self) -> slab::IterMut<'_, T> {
        self.slab.iter_mut()
    }

    /// Returns all slots, with `placeholder()` in the free ones, and their indexes. The last is reused first.
    #[cfg(feature = "serde")]
    pub(crate) fn into_stored(self, placeholder: impl Fn() -> T) -> (Vec<T>, Vec<usize>) {
        let mut slab = self.slab;
        let mut free = Vec::from_iter((slab.len()..self.allocated).map(|_| slab.insert(placeholder())));
        free.reverse();
        (slab.drain().collect(), free)
    }

    /// Reverses [`into_stored`](Self::into_stored).
    #[cfg(feature = "serde")]
    pub(crate) fn from_stored(values: Vec<T>, free: &[usize]) -> Result<Self, &'static str> {
        let allocated = values.len();
        let mut slab = Slab::from_iter(values.into_iter().enumerate());
        for &index in free {
            slab.try_remove(index)
                .ok_or("a free slot is unknown, or listed twice")?;
        }
        Ok(Self { slab, allocated })
    }
}

impl<T> Default for Slots<T> {
    fn default() -> Self {
        let slab = Slab::new();
        Self { slab, allocated: 0 }
    }
}

impl<T> Deref for Slots<T> {
    type Target = Slab<T>;

    fn deref(&self) -> &Slab<T> {
        &self.slab
    }
}

impl<T> Index<usize> for Slots<T> {
    type Output = T;

    #[inline]
    fn index(&self, index: usize) -> &T {
        &self.slab[index]
    }
}

impl<T> IndexMut<usize> for Slots<T> {
    #[inline]
    fn index_mut(&mut self, index: usize) -> &mut T {
        &mut self.slab[index]
    }
}

impl<T: PartialEq> PartialEq for Slots<T> {
    fn eq(&self, other: &Self) -> bool {
        self.slab.vacant_key() == other.slab.vacant_key() && self.slab.iter().eq(&other.slab)
    }
}

impl<T: Eq> Eq for Slots<T> {}

/// Lets a part be indexed like the [`Slots`] in one of its fields.
macro_rules! indexed {
    ($part:ident.$field:ident: $item:ty) => {
        impl core::ops::Index<usize> for $part {
            type Output = $item;

            #[inline]
            fn index(&self, index: usize) -> &$item {
                &self.$field[index]
            }
        }

        impl core::ops::IndexMut<usize> for $part {
            #[inline]
            fn index_mut(&mut self, index: usize) -> &mut $item {
                &mut self.edit().$field[index]
            }
        }
    };
}
pub(crate) use indexed;

#[cfg(all(test, feature = "serde"))]
mod tests {
    use super::*;

    #[test]
    fn restored_slots_hand_out_the_same_indexes() {
        let mut slots = Slots::default();
        for value in 10..16 {
            slots.insert(value);
        }
        for index in [4, 5, 3] {
            slots.remove(index);
        }
        let (values, free) = slots.into_stored(|| 0);
        assert_eq!((&values[..], &free[..]), (&[10, 11, 12, 0, 0, 0][..], &[4, 5, 3][..]));
        let mut restored = Slots::from_stored(values, &free).unwrap();
        assert_eq!([1, 2, 3, 4].map(|value| restored.insert(value)), [3, 5, 4, 6]);
    }

    #[test]
    fn a_wrong_list_of_free_slots_is_refused() {
        assert!(Slots::from_stored(Vec::from([1, 2]), &[2]).is_err());
        assert!(Slots::from_stored(Vec::from([1, 2]), &[1, 1]).is_err());
    }
}
