//! Submits commands under `key_prefix`.

use alloc::vec::Vec;

use super::Client;
use crate::client::reports::error::Error;
use crate::client::requests::key_prefix::Submission;

impl Client {
    /// Calls `submit` with the prefixed commands. Meanwhile the client has no prefix, so `submit` can be the same
    /// input.
    pub(super) fn prefixed<A: AsRef<[u8]>, T>(
        &mut self,
        commands: &[impl AsRef<[A]>],
        submission: Submission,
        submit: impl FnOnce(&mut Self, &[Vec<&[u8]>]) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let mut prefix = self.requests.prefix.take().unwrap_or_default();
        let first = self.requests.next_ids(0).start;
        let changed: Result<Vec<_>, _> = commands
            .iter()
            .map(|argv| prefix.apply(&slices(argv.as_ref()), &self.requests.lookups.learned))
            .collect();
        let result = changed.and_then(|changed| {
            let commands = Vec::from_iter(changed.iter().map(|argv| slices(argv)));
            let submitted = submit(self, &commands)?;
            // `submit_by_reference` may succeed without a request.
            if self.requests.next_ids(0).start > first {
                prefix.submitted(first, &commands, submission);
            }
            Ok(submitted)
        });
        self.requests.prefix = Some(prefix);
        result
    }
}

fn slices<A: AsRef<[u8]>>(argv: &[A]) -> Vec<&[u8]> {
    argv.iter().map(AsRef::as_ref).collect()
}
