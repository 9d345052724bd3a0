//! Reads a prefix in pages.

use quorate::revision::{KeyValue, RangeRequest, Request, Response};

use super::{Error, Etcd, mismatch};

/// The pages of a prefix, from [`Etcd::pages`].
#[derive(Debug)]
pub struct Pages {
    pub(super) etcd: Etcd,
    pub(super) next: Option<RangeRequest>,
}

impl Pages {
    /// Returns the next page, or `None` after the last. After an error, the next call tries the same page again.
    ///
    /// # Errors
    /// Those of a read, including `compacted` if the first page's revision is gone.
    pub async fn next(&mut self) -> Result<Option<Vec<KeyValue>>, Error> {
        let Some(request) = &mut self.next else { return Ok(None) };
        if request.limit == 0 {
            return Err(Error::InvalidArgument("a page's size must be at least 1"));
        }
        let Response::Range(page) = self.etcd.request(Request::Range(request.clone())).await? else {
            return Err(mismatch());
        };
        if request.revision == 0 {
            request.revision = page.header.revision;
        }
        match page.kvs.last().filter(|_| page.more) {
            Some(last) => request.key = [&last.key[..], &[0]].concat(),
            None => self.next = None,
        }
        Ok(Some(page.kvs).filter(|kvs| !kvs.is_empty()))
    }
}
