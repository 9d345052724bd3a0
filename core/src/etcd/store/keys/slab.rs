//! A slab allocator with reusable slots. It grows by pages and never moves entries, so no single write is slow.

use alloc::vec::Vec;

/// The number of slots allocated at a time.
const PAGE: usize = 1024;

/// An index into a [`Slab`].
pub(crate) type Slot = u32;
/// The null slot.
pub(crate) const NONE: Slot = Slot::MAX;

#[derive(Clone, Debug)]
pub(crate) struct Slab<T> {
    pages: Vec<Vec<T>>,
    /// The free list. It is paged too: growing one long list makes allocators pause to coalesce freed memory.
    free: Vec<Vec<Slot>>,
    len: usize,
}

impl<T> Default for Slab<T> {
    fn default() -> Self {
        Self {
            pages: Vec::new(),
            free: Vec::new(),
            len: 0,
        }
    }
}

impl<T: Default> Slab<T> {
    pub(crate) fn insert(&mut self, value: T) -> Slot {
        self.len += 1;
        while let Some(page) = self.free.last_mut() {
            if let Some(slot) = page.pop() {
                self[slot] = value;
                return slot;
            }
            self.free.pop();
        }
        push(&mut self.pages, value);
        let allocated = (self.pages.len() - 1) * PAGE + self.pages.last().map_or(0, Vec::len);
        (allocated - 1) as Slot
    }

    /// Frees a slot and returns its value.
    pub(crate) fn remove(&mut self, slot: Slot) -> T {
        self.len -= 1;
        push(&mut self.free, slot);
        core::mem::take(&mut self[slot])
    }

    /// Returns the number of occupied slots.
    pub(super) fn len(&self) -> usize {
        self.len
    }
}

/// Appends to the last page, or to a new one.
fn push<T>(pages: &mut Vec<Vec<T>>, value: T) {
    match pages.last_mut() {
        Some(page) if page.len() < PAGE => page.push(value),
        _ => {
            let mut page = Vec::with_capacity(PAGE);
            page.push(value);
            pages.push(page);
        }
    }
}

impl<T> core::ops::Index<Slot> for Slab<T> {
    type Output = T;

    #[inline]
    fn index(&self, slot: Slot) -> &T {
        #[cfg(test)]
        crate::etcd::store::growth_tests::count_read();
        &self.pages[slot as usize / PAGE][slot as usize % PAGE]
    }
}

impl<T> core::ops::IndexMut<Slot> for Slab<T> {
    #[inline]
    fn index_mut(&mut self, slot: Slot) -> &mut T {
        &mut self.pages[slot as usize / PAGE][slot as usize % PAGE]
    }
}
