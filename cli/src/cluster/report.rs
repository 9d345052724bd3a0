//! Prints plans, results and checks, as text or as JSON.

use std::time::Duration;

use quorate::cluster::Address;
use quorate::cluster::operation::{Cause, Config, Error, Operation, Remedy, Report};
use serde_json::{Value, json};

use super::arguments::Cluster;
use super::table::{in_shard_order, node_json, table};

pub(super) struct Printer {
    is_json: bool,
    seeds: Vec<Address>,
    /// The options that reach the cluster, without the password.
    options: Vec<String>,
}

impl Printer {
    pub(super) fn new(arguments: &Cluster, config: &Config, has_tls: bool) -> Self {
        let connection = &arguments.connection;
        let path = |path: &Option<std::path::PathBuf>| path.as_ref().map(|path| path.display().to_string());
        let mut options = Vec::new();
        for (flag, is_set) in [
            ("--askpass", connection.askpass),
            ("--tls", has_tls),
            ("--any-name", connection.any_name),
            ("--insecure", connection.insecure),
        ] {
            options.extend(is_set.then(|| flag.to_string()));
        }
        for (name, value) in [
            ("--user", config.username.clone()),
            ("--cacert", path(&connection.cacert)),
            ("--cert", path(&connection.cert)),
            ("--key", path(&connection.key)),
            ("--sni", connection.sni.clone()),
        ] {
            options.extend(value.into_iter().flat_map(|value| [name.into(), value]));
        }
        Self {
            is_json: arguments.json,
            seeds: config.seeds.clone(),
            options,
        }
    }

    pub(super) fn check(&self, operation: &Operation, report: &Report) {
        let nodes = in_shard_order(operation.nodes());
        if self.is_json {
            let nodes = Vec::from_iter(nodes.into_iter().map(node_json));
            let problems = self.problems_json(operation, report);
            return print_json(
                &json!({"ok": problems.is_empty(), "nodes": nodes, "problems": problems, "notes": report.notes}),
            );
        }
        table(&nodes).iter().for_each(|line| self.line(line));
        self.line("");
        self.notes(&report.notes);
        if report.problems.is_empty() {
            self.line("No problems.");
        }
        self.problems(operation, &Vec::from_iter(&report.problems));
    }

    pub(super) fn plan(&self, operation: &Operation, plan: &Report) {
        if !plan.changes.is_empty() {
            self.line("Plan:");
        }
        plan.changes.iter().for_each(|change| self.line(&format!("  {change}")));
        if !plan.moves.is_empty() {
            let (slots, keys) = (count(plan.moves.len() as u64), count(operation.keys_moved().1));
            self.line(&format!("Slots to move: {slots}. Keys in them: {keys}."));
        }
        self.notes(&plan.notes);
        self.problems(operation, &Vec::from_iter(&plan.problems));
    }

    /// Ends a run that has only planned.
    pub(super) fn unchanged(&self, operation: &Operation, plan: &Report, is_dry_run: bool) {
        match (self.is_json, plan.changes.is_empty()) {
            (true, _) => self.report_json(operation, plan, is_dry_run),
            (false, true) => self.line("Nothing to do."),
            (false, false) => self.line("This was a dry run, so nothing was changed."),
        }
    }

    pub(super) fn outdated(&self) {
        self.line("The cluster has changed since that plan.");
    }

    pub(super) fn declined(&self) {
        self.line("Nothing was changed.");
        if self.is_json {
            print_json(&json!({"ok": false, "error": {"code": "declined", "message": "nothing was changed"}}));
        }
    }

    /// Prints what a run has done and found beyond its plan.
    pub(super) fn done(&self, operation: &Operation, plan: &Report, report: &Report, elapsed: Duration) {
        if self.is_json {
            return self.report_json(operation, report, false);
        }
        for change in report.changes.iter().filter(|change| !plan.changes.contains(change)) {
            self.line(&format!("Also done: {change}"));
        }
        self.notes(report.notes.iter().filter(|note| !plan.notes.contains(note)));
        let problems = report
            .problems
            .iter()
            .filter(|problem| !plan.problems.contains(problem));
        self.problems(operation, &Vec::from_iter(problems));
        let moved = match report.moves.len() as u64 {
            0 => String::new(),
            slots => format!(
                " Slots moved: {}. Keys in them: {}.",
                count(slots),
                count(operation.keys_moved().1)
            ),
        };
        self.line(&format!("Done in {}.{moved}", duration(elapsed)));
    }

    pub(super) fn failed(&self, error: &Error, is_read_only: bool) {
        if self.is_json {
            return print_json(&json!({"ok": false, "error": {
                "code": error.code(),
                "message": message(error),
                "node": error.node.as_ref().map(Address::to_string),
                "open_slots": error.open_slots,
                "slots_moved": error.slots_moved,
                "problems": error.problems,
            }}));
        }
        crate::eprint(&printable(&format!("quorate: {}", message(error))));
        crate::eprint(match (is_read_only, &error.cause) {
            (true, _) => "Nothing was changed.",
            (false, Cause::Stopped) => "Run the same command again to continue.",
            (false, _) => "Remove the cause, and run the same command again to continue.",
        });
    }

    fn notes<'a>(&self, notes: impl IntoIterator<Item = &'a String>) {
        notes.into_iter().for_each(|note| self.line(&format!("Note: {note}")));
    }

    fn problems(&self, operation: &Operation, problems: &[&String]) {
        for problem in problems {
            self.line(&format!("Problem: {problem}"));
            if let Some((advice, command)) = self.remedy(operation, problem) {
                self.line(format!("  Remedy: {advice} {}", command.unwrap_or_default()).trim_end());
            }
        }
    }

    /// Returns the advice for a problem, and the command with which it ends, if there is one.
    fn remedy(&self, operation: &Operation, problem: &str) -> Option<(String, Option<String>)> {
        let seeds = Vec::from_iter(self.seeds.iter().map(Address::to_string)).join(",");
        let command = |words: &[&str]| {
            let options = self.options.iter().map(String::as_str);
            shlex::try_join(["quorate", "cluster"].iter().chain(words).copied().chain(options)).ok()
        };
        // The problem may be that of another node.
        let start = |id: &str| {
            let summary = operation.nodes().iter().find(|node| node.id == id);
            match summary.and_then(|node| node.address.as_ref()) {
                Some(address) => format!("start {address}; if it is gone for good,"),
                None => format!("start node {id}; if it is gone for good,"),
            }
        };
        Some(match operation.remedy(problem)? {
            Remedy::Fix => ("run".into(), command(&["fix", &seeds])),
            Remedy::RestartOrRemove { node, force: false } => {
                (format!("{} run", start(node)), command(&["remove-node", &seeds, node]))
            }
            Remedy::RestartOrRemove { node, force: true } => (
                format!("{} give up its keys with", start(node)),
                command(&["remove-node", &seeds, node, "--force"]),
            ),
            Remedy::RestartOrTakeOver { primary, replica } => (
                format!(
                    "wait for the failover, or {} give up its last writes with",
                    start(primary)
                ),
                command(&["failover", &replica.to_string(), "--force"]),
            ),
            Remedy::FailOver { replica, force } => {
                let words = ["failover", &replica.to_string(), "--yes", "--force"];
                ("at once, run".into(), command(&words[..3 + usize::from(*force)]))
            }
            Remedy::Manual(advice) => ((*advice).into(), None),
            _ => return None,
        })
    }

    fn problems_json(&self, operation: &Operation, report: &Report) -> Vec<Value> {
        let problem = |text: &String| {
            let (advice, command) = self.remedy(operation, text).unzip();
            let command = command.flatten();
            let remedy = advice.map(|advice| format!("{advice} {}", command.as_deref().unwrap_or_default()));
            json!({"text": text, "remedy": remedy.as_deref().map(str::trim_end), "command": command})
        };
        report.problems.iter().map(problem).collect()
    }

    fn report_json(&self, operation: &Operation, report: &Report, is_dry_run: bool) {
        print_json(&json!({
            "ok": true,
            "dry_run": is_dry_run,
            "changes": report.changes,
            "problems": self.problems_json(operation, report),
            "notes": report.notes,
            "slots": report.moves.len(),
            "keys": operation.keys_moved().1,
        }));
    }

    /// Prints text for people, which must not mix with JSON.
    fn line(&self, text: &str) {
        match self.is_json {
            true => crate::eprint(&printable(text)),
            false => crate::print(&printable(text)),
        }
    }
}

/// Returns an error's message, with the option in place of the library's setting that it names.
pub(super) fn message(error: &Error) -> String {
    let text = error.to_string();
    match error
        .setting()
        .and_then(|setting| Some((setting, text.split_once(setting)?)))
    {
        Some((setting, (before, after))) => format!("{before}--{}{after}", setting.replace('_', "-")),
        None => text,
    }
}

/// Replaces the control characters that a server's text may have.
pub(super) fn printable(text: &str) -> String {
    text.replace(char::is_control, " ")
}

/// Formats a number with separators of thousands.
pub(super) fn count(number: u64) -> String {
    match number {
        0..1_000 => number.to_string(),
        _ => format!("{},{:03}", count(number / 1_000), number % 1_000),
    }
}

pub(super) fn duration(time: Duration) -> String {
    match time.as_secs() {
        0..10 => format!("{:.1} s", time.as_secs_f64()),
        seconds @ 10..120 => format!("{seconds} s"),
        seconds => format!("{} min", seconds.div_ceil(60)),
    }
}

fn print_json(value: &Value) {
    crate::print(&value.to_string());
}
