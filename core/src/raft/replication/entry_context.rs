//! Entry contexts, which raft-rs has and etcd does not.
//!
//! [`Entry`] has four public fields, and programs construct it with all of them, so there is no field for a context. An
//! entry with a context stores it in `data`: a marker byte that starts no valid membership change, the entry's real
//! kind, the context's length, the context, and the payload.

use crate::raft::message::{Entry, EntryKind};

/// No protocol buffer starts with this byte: it would be field number 0 with wire type 7.
const MARK: u8 = 0x07;

/// The `kind` of every entry that has a context, regardless of its payload.
const MARKED: EntryKind = EntryKind::ConfChange;

/// The decoded parts of an entry.
pub(crate) struct Parts<'a> {
    pub(crate) kind: EntryKind,
    pub(crate) context: &'a [u8],
    pub(crate) data: &'a [u8],
}

impl Entry {
    /// Returns the entry with its context replaced by `context`. An empty context removes it.
    ///
    /// Contexts are a raft-rs extension: opaque bytes that are delivered with each applied entry. etcd members ignore
    /// them. An entry with a context packs both context and payload into `data`, and its `kind` is only a marker, so
    /// read it with [`content`](Self::content) and [`context`](Self::context). Stored and sent entries therefore keep
    /// their contexts. Entries to apply have theirs in [`Node::context_at`](crate::raft::Node::context_at).
    ///
    /// ```
    /// use quorate::raft::{Entry, EntryKind};
    ///
    /// let entry = Entry::normal(&b"x = 1"[..]).with_context(b"urgent");
    /// assert_eq!(entry.context(), b"urgent");
    /// assert_eq!(entry.content(), (EntryKind::Normal, &b"x = 1"[..]));
    /// ```
    #[must_use]
    pub fn with_context(self, context: &[u8]) -> Self {
        let Parts { kind, data, .. } = self.parts();
        Self::from_parts(self.term, self.index, Parts { kind, context, data })
    }

    /// Returns the context that the proposer attached to the entry, or an empty slice.
    pub fn context(&self) -> &[u8] {
        self.parts().context
    }

    /// Returns the entry's real kind and payload, without its context.
    pub fn content(&self) -> (EntryKind, &[u8]) {
        let Parts { kind, data, .. } = self.parts();
        (kind, data)
    }

    /// Returns whether the entry is a membership change.
    pub(crate) fn is_conf_change(&self) -> bool {
        self.parts().kind != EntryKind::Normal
    }

    pub(crate) fn from_parts(term: u64, index: u64, Parts { kind, context, data }: Parts<'_>) -> Self {
        if context.is_empty() {
            let data = data.into();
            return Self {
                term,
                index,
                kind,
                data,
            };
        }
        let length = (context.len() as u64).to_le_bytes();
        let parts: [&[u8]; 4] = [&[MARK, kind.number()], &length, context, data];
        Self {
            term,
            index,
            kind: MARKED,
            data: parts.concat().into(),
        }
    }

    #[inline]
    pub(crate) fn parts(&self) -> Parts<'_> {
        self.marked_parts().unwrap_or(Parts {
            kind: self.kind,
            context: &[],
            data: &self.data,
        })
    }

    fn marked_parts(&self) -> Option<Parts<'_>> {
        if self.kind != MARKED {
            return None;
        }
        let ([MARK, kind], rest) = self.data.split_first_chunk()? else {
            return None;
        };
        let (length, rest) = rest.split_first_chunk()?;
        let length = usize::try_from(u64::from_le_bytes(*length)).ok()?;
        let (context, data) = rest.split_at_checked(length)?;
        let kind = EntryKind::from_number(u64::from(*kind))?;
        Some(Parts { kind, context, data })
    }
}

/// Removes the entries' contexts, for applications that do not use them.
pub(crate) fn without_contexts(entries: &mut [Entry]) {
    for entry in entries.iter_mut().filter(|entry| !entry.context().is_empty()) {
        *entry = entry.clone().with_context(&[]);
    }
}
