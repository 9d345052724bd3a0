//! Copies function libraries, which do not move with slots. Their dump also shows whether keys can move.

use alloc::format;
use alloc::vec::Vec;

use super::connections::{Peer, Pipeline};
use super::obstacle::{Obstacle, is_error_with, require_success, text};
use super::planner::Planner;
use super::status::Status;
use super::task::{Kind, Task};
use crate::cluster::planning::field;
use crate::resp::Value;

#[derive(Clone)]
pub(super) enum Listing {
    OfSource { target: Peer },
    OfTarget { wanted: Vec<Value> },
}

impl Planner {
    /// Queues the tasks that give `to` the libraries of `from` that it lacks.
    pub(super) fn copy_functions(&mut self, from: &Status, to: &Status) {
        if from.number("number_of_libraries") > 0 {
            let target = to.peer.clone();
            self.tasks.push_back(list(&from.peer, Listing::OfSource { target }));
        }
    }

    /// Lets a receiver of another version judge the source's `DUMP` format. Otherwise it would refuse the first key of
    /// an open slot. `FUNCTION RESTORE` checks the format first, and then adds no library that is present.
    pub(super) fn compare_formats(&mut self, from: &Status, to: &Status) {
        if ["redis_version", "valkey_version"]
            .iter()
            .any(|name| from.info(name) != to.info(name))
        {
            let dump = Pipeline::of(&["FUNCTION", "DUMP"]);
            self.tasks
                .push_back(Task::new(&from.peer, dump, Kind::Format(to.peer.clone())));
        }
    }

    pub(super) fn functions_listed(
        &mut self,
        peer: &Peer,
        listing: Listing,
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
        let wanted = match listing {
            Listing::OfSource { target } => {
                return Ok(Vec::from([list(&target, Listing::OfTarget { wanted: present.into() })]));
            }
            Listing::OfTarget { wanted } => wanted,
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
                Some(_) => self.note_problem(format!("{node}: keeps its own version of the function library {title}")),
                None => {
                    self.note_change(format!("copy the function library {title} to {node}"));
                    let load = Pipeline::default().and_bytes(&["FUNCTION", "LOAD"], &[code(library)]);
                    loads.extend((!self.is_read_only()).then(|| Task::new(peer, load, Kind::Command)));
                }
            }
        }
        Ok(loads)
    }
}

/// Handles the source's dump, and then the receiver's verdict. A server without functions gives neither.
pub(super) fn format_replied(peer: &Peer, receiver: &Peer, replies: &[Value]) -> Result<Vec<Task>, Obstacle> {
    match replies {
        [Value::BulkString(dump)] if peer != receiver => {
            let restore = Pipeline::default().and_bytes(&["FUNCTION", "RESTORE"], &[dump]);
            Ok(Vec::from([Task::new(
                receiver,
                restore,
                Kind::Format(receiver.clone()),
            )]))
        }
        [verdict] if is_error_with(verdict, "payload version") => Err(Obstacle::invalid(
            &peer.address,
            "cannot read the DUMP format of the source, which runs another version",
        )),
        _ => Ok(Vec::new()),
    }
}

fn list(peer: &Peer, listing: Listing) -> Task {
    Task::new(
        peer,
        Pipeline::of(&["FUNCTION", "LIST", "WITHCODE"]),
        Kind::Functions(listing),
    )
}
