//! Prints what members do in the format of `docs/teaching/traces.md`, by comparing their state before and after each
//! step.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use crate::member::{Event, Item, Member, View};

/// The trace of each member.
pub(crate) struct Tracer(Vec<File>);

impl Tracer {
    pub(crate) fn new(members: usize) -> Self {
        Self((1..=members as u64).map(File::new).collect())
    }

    /// Records a crash, after which the member started from the snapshot with this index and term.
    pub(crate) fn restarted(&mut self, id: u64, member: &dyn Member, snapshot: (u64, u64)) {
        let (file, log) = (&mut self.0[id as usize - 1], member.log());
        let (index, term) = log.last().map_or(snapshot, |item| (item.index, item.term));
        file.print(json!({"raft": "crash"}));
        file.print(json!({"raft": "restart", "lastIndex": index, "lastTerm": term}));
        file.terms = log.iter().map(|item| (item.index, item.term)).collect();
        file.view = None;
    }

    /// Records a step that yielded `events`.
    pub(crate) fn worked(&mut self, id: u64, member: &dyn Member, events: &[Event]) {
        let (file, view) = (&mut self.0[id as usize - 1], member.view());
        let before = file.view.replace(view);
        if before.is_none_or(|before| (before.term, before.leads) != (view.term, view.leads)) {
            let role = if view.leads { "leader" } else { "follower" };
            file.print(json!({"raft": "state", "term": view.term, "role": role}));
        }
        for event in events {
            if let Event::Restored { index, term, .. } = event {
                file.print(json!({"raft": "snapshot", "index": index, "term": term}));
                file.terms.clear();
            }
        }
        for item in member.log() {
            file.append(&item);
        }
        if before.is_none_or(|before| before.commit != view.commit) {
            file.print(json!({"raft": "commit", "index": view.commit}));
        }
        for event in events {
            if let Event::Applied(item) = event {
                file.print(json!({"raft": "apply", "index": item.index, "command": command(item)}));
            }
        }
    }

    pub(crate) fn into_files(self) -> Vec<Vec<String>> {
        self.0.into_iter().map(|file| file.lines).collect()
    }
}

struct File {
    id: u64,
    lines: Vec<String>,
    view: Option<View>,
    /// The terms of the entries that have been printed, by index.
    terms: BTreeMap<u64, u64>,
}

impl File {
    fn new(id: u64) -> Self {
        Self {
            id,
            lines: Vec::new(),
            view: None,
            terms: BTreeMap::new(),
        }
    }

    fn append(&mut self, item: &Item) {
        if self.terms.get(&item.index) != Some(&item.term) {
            self.terms.split_off(&item.index);
            self.terms.insert(item.index, item.term);
            self.print(json!({"raft": "append", "index": item.index, "term": item.term, "command": command(item)}));
        }
    }

    fn print(&mut self, mut event: Value) {
        event["node"] = self.id.into();
        self.lines.push(format!("{event}\n"));
    }
}

fn command(item: &Item) -> String {
    item.data.escape_ascii().to_string()
}
