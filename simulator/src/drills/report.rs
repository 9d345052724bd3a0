//! The faults of a run and their effects on the guests' commands.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;

use crate::base::time::{MILLISECOND, SECOND};
use crate::guests::journal::{Findings, seconds};
use crate::redis::Write;
use crate::scene::action::Action;
use crate::world::World;
use crate::world::script::NO_REPLAY;

/// The number of findings of each kind that a report shows.
const SHOWN_FINDINGS: usize = 10;
/// The number of faults and failovers that a report shows.
const SHOWN_FAULTS: usize = 40;
/// The longest script that Quorum Lab accepts in a link.
const MAX_LINKED_SCRIPT: usize = 200_000;
/// The address at which `quorate lab` and `cargo xtask demo` serve the Lab.
const DEFAULT_LAB: &str = "http://127.0.0.1:4173/";
/// The longest link that a drill prints.
const MAX_SHOWN_LINK: usize = 2_000;

impl World {
    /// Returns what became of the guests' commands.
    ///
    /// A lost write shows only after recovery, so this runs two copies of the world until they converge. In one, all
    /// faults end now, and in the other after 30 seconds.
    pub fn findings(&self) -> Findings {
        let journal = &self.engine.guests.shared.journal;
        if !journal.has_writes() {
            return journal.findings(|_| [true; 2]);
        }
        let futures = [0, 30 * SECOND].map(|delay| {
            let mut copy = self.branch();
            copy.run_for(delay);
            crate::storm::heal_and_recover(&mut copy);
            copy
        });
        journal.findings(|write| futures.each_ref().map(|future| future.has_write(write)))
    }

    /// Returns the faults, the failovers and the [`findings`](Self::findings) as text, for the message of a failed
    /// test.
    pub fn guest_report(&self) -> String {
        let found = self.findings();
        let (faults, timeline) = self.timeline();
        let mut text = String::new();
        let mut section = |title: &str, count: usize, lines: &[String], most: usize| {
            if !lines.is_empty() {
                text += &format!("{title} ({count}):\n");
                text.extend(lines.iter().take(most).map(|line| format!("  {line}\n")));
                text += if lines.len() > most { "  ...\n" } else { "" };
            }
        };
        section("faults", faults, &timeline, SHOWN_FAULTS);
        let refused = Vec::from_iter(self.engine.guests.schedule.refusals(0).map(|(text, _)| text));
        for (title, lines, most) in [
            ("skipped", &refused, SHOWN_FINDINGS),
            ("commands that the simulator lacks", &found.unsupported, usize::MAX),
            ("lost", &found.lost, SHOWN_FINDINGS),
            ("endangered", &found.endangered, SHOWN_FINDINGS),
            ("unanswered", &found.unanswered, SHOWN_FINDINGS),
            ("repeated", &found.repeated, SHOWN_FINDINGS),
            ("late", &found.late, SHOWN_FINDINGS),
            ("redirected", &found.redirected, SHOWN_FINDINGS),
        ] {
            section(title, lines.len(), lines, most);
        }
        text + &self.limit_notices()
    }

    /// Returns the [`guest_report`](Self::guest_report), then the path at which the caller has saved the
    /// [script](Self::to_script), and a link that opens it in Quorum Lab. `lab` replaces the Lab's usual address.
    /// There is no link unless the world [can be replayed](Self::can_replay).
    pub fn linked_report(&self, script_path: &str, lab: Option<&str>) -> String {
        let mut text = self.guest_report();
        let started_at = self.engine.guests.shared.started_at;
        if started_at >= MILLISECOND && !text.is_empty() {
            text += &format!(
                "in the script and the Lab, add {} to these times\n",
                seconds(started_at)
            );
        }
        text += &format!("script: {script_path}");
        if let Some(link) = self.link(lab) {
            text += &format!("\nwatch it: {link}");
        }
        text
    }

    /// Returns one line that tells how to watch this run, for a drill's row.
    pub(super) fn how_to_watch(&self, script_path: &str, lab: Option<&str>) -> String {
        match self.link(lab) {
            Some(link) if link.len() <= MAX_SHOWN_LINK => format!("watch it: {link}"),
            _ if self.can_replay() => format!("watch it: quorate lab {script_path}"),
            _ => NO_REPLAY.into(),
        }
    }

    /// Returns the link that opens this run in the Lab, unless it cannot be replayed or is too long.
    fn link(&self, lab: Option<&str>) -> Option<String> {
        let script = self.to_script();
        if !self.can_replay() || script.len() > MAX_LINKED_SCRIPT {
            return None;
        }
        let run = URL_SAFE_NO_PAD.encode(miniz_oxide::deflate::compress_to_vec(script.as_bytes(), 6));
        Some(format!("{}#run={run}", lab.unwrap_or(DEFAULT_LAB)))
    }

    /// Returns a line for each kind of record that the world has given up.
    fn limit_notices(&self) -> String {
        let (merged, omitted) = self.engine.guests.shared.journal.forgotten();
        let mut text = String::new();
        if merged > 0 {
            text += &format!("{merged} old writes are forgotten; a finding counts them with a later write\n");
        }
        if omitted > 0 {
            text += &format!("{omitted} more late or redirected commands are forgotten\n");
        }
        if !self.can_replay() {
            text += &format!("{NO_REPLAY}\n");
        }
        text
    }

    fn has_write(&self, write: Write) -> bool {
        let mut servers = self.engine.scene.servers().iter();
        // A replica of an address without a machine keeps its data.
        servers.any(|server| {
            server.follows().is_none_or(|master| master > self.node_count())
                && server.data().writes().contains_key(&write)
        })
    }

    /// Returns the number of actions that were not the guests', and a line for each of those and for each failover.
    fn timeline(&self) -> (usize, Vec<String>) {
        let shared = &self.engine.guests.shared;
        let actions = self.actions().iter();
        let faults = actions.filter(|done| !matches!(done.action, Action::Guest(..)));
        let mut lines = Vec::from_iter(faults.map(|done| (done.at, format!("{}", done.action))));
        let count = lines.len();
        let role = if self.engine.scene.servers().is_empty() {
            "leader"
        } else {
            "master"
        };
        let promotions = shared.promotions.iter().filter(|(at, _)| *at > shared.started_at);
        lines.extend(promotions.map(|(at, node)| (*at, format!("(machine {node} becomes {role})"))));
        lines.sort_by_key(|(at, _)| *at);
        let describe = |(at, text)| format!("at {} {text}", seconds(shared.elapsed(at)));
        (count, lines.into_iter().map(describe).collect())
    }
}
