//! Copies function libraries, which do not move with slots.

use alloc::format;
use alloc::vec::Vec;

use super::dialect::{Servers, field};
use crate::cluster::operation::connections::{Peer, Pipeline};
use crate::cluster::operation::obstacle::{Obstacle, is_error_with, require_success, text};
use crate::cluster::operation::planner::Planner;
use crate::cluster::operation::survey::status::Status;
use crate::cluster::operation::task::{Kind, Task};
use crate::resp::Value;

#[derive(Clone)]
pub(crate) struct Listing {
    target: Peer,
    /// The source's libraries, once they are read.
    wanted: Option<Vec<Value>>,
    /// Whether the target gets the libraries that it lacks.
    loads: bool,
    /// Whether an atomic import would replace the target's libraries.
    is_replaced_by_import: bool,
}

impl Planner {
    /// Queues the tasks that give `to` the libraries of `from` that it lacks.
    pub(crate) fn copy_functions(&mut self, from: &Status, to: &Status) {
        self.list_functions(from, to, !self.is_read_only());
    }

    /// Queues the tasks that report what [`Self::copy_functions`] would do.
    pub(crate) fn compare_functions(&mut self, from: &Status, to: &Status) {
        self.list_functions(from, to, false);
    }

    fn list_functions(&mut self, from: &Status, to: &Status, loads: bool) {
        if from.number("number_of_libraries") > 0 {
            let listing = Listing {
                target: to.peer.clone(),
                wanted: None,
                loads,
                is_replaced_by_import: to.dialect == Some(Servers::Redis),
            };
            self.tasks.push_back(list(&from.peer, listing));
        }
    }

    pub(crate) fn functions_listed(
        &mut self,
        peer: &Peer,
        mut listing: Listing,
        replies: &[Value],
    ) -> Result<Vec<Task>, Obstacle> {
        if replies.iter().any(|reply| is_error_with(reply, "unknown command")) {
            return Err(Obstacle::invalid(
                &peer.address,
                "has no FUNCTION command, but the cluster has functions",
            ));
        }
        require_success(&peer.address, replies)?;
        let present = replies.first().map(Value::items).unwrap_or_default();
        let Some(wanted) = listing.wanted.take() else {
            listing.wanted = Some(present.into());
            return Ok(Vec::from([list(&listing.target.clone(), listing)]));
        };
        let name = |library| field(library, "library_name").map(text).unwrap_or_default();
        let code = |library| {
            field(library, "library_code")
                .and_then(Value::as_bytes)
                .unwrap_or_default()
        };
        let mut loads = Vec::new();
        for library in &wanted {
            let (node, title) = (&peer.address, name(library));
            match present.iter().find(|other| name(other) == title) {
                Some(other) if code(other) == code(library) => {}
                Some(_) => {
                    self.note_problem(format!("{node}: keeps its own version of the function library {title}"));
                    if self.is_atomic && listing.is_replaced_by_import {
                        self.fall_back(&format!(
                            "an atomic import would overwrite the function library {title} on {node}"
                        ));
                    }
                }
                None => {
                    self.note_change(format!("copy the function library {title} to {node}"));
                    let load = Pipeline::default().and_bytes(&["FUNCTION", "LOAD"], &[code(library)]);
                    loads.extend(listing.loads.then(|| Task::new(peer, load, Kind::Command)));
                }
            }
        }
        Ok(loads)
    }
}

fn list(peer: &Peer, listing: Listing) -> Task {
    Task::new(
        peer,
        Pipeline::of(&["FUNCTION", "LIST", "WITHCODE"]),
        Kind::Functions(listing),
    )
}
