//! A simulated server's disk writes and its auxiliary file.

use alloc::string::String;

use super::{DiskWrite, Redis};
use crate::base::event::What;
use crate::base::time::Time;
use crate::scene::effects::Effects;

impl Redis {
    /// Completes the oldest disk write. Returns its ticket if it wrote the auxiliary file.
    pub(crate) fn durable(&mut self, now: Time, effects: &mut Effects) -> Option<u64> {
        let writing = self.writing.pop_front()?;
        effects.record(|| What::Durable { node: self.id });
        match writing {
            DiskWrite::Saved(data, stored) => {
                self.saved = Some((data, stored));
                self.record_save(now);
            }
            DiskWrite::File { ticket, text } => {
                self.file = Some(text);
                return Some(ticket);
            }
            DiskWrite::ForReplicas => {
                let clock = self.clock_ms(now);
                if let Some(process) = &mut self.process {
                    let _ = process.server.snapshot_taken(true, clock);
                }
                self.process_outputs(now, effects);
            }
        }
        None
    }

    /// Returns the durable content of the auxiliary file.
    pub(crate) fn file(&self) -> Option<&str> {
        self.file.as_deref()
    }

    /// Replaces the auxiliary file immediately.
    pub(crate) fn replace_file(&mut self, text: String) {
        self.file = Some(text);
    }

    /// Starts a write of the auxiliary file.
    pub(crate) fn write_file(&mut self, ticket: u64, text: String, effects: &mut Effects) {
        self.writing.push_back(DiskWrite::File { ticket, text });
        effects.writes += 1;
    }
}
