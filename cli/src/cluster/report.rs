//! Prints plans, results and the table of a check, as text or as JSON.

use std::time::Duration;

use quorate::cluster::bus::SlotSet;
use quorate::cluster::operation::{Cause, Config, Error, NodeSummary, Operation, Remedy, Report};
use quorate::cluster::{Address, NodeRole};
use serde_json::{Value, json};

use super::arguments::Cluster;

/// The number of slot ranges in a row of the table.
const MAX_RANGES: usize = 3;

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
            return print_json(&json!({"ok": problems.is_empty(), "nodes": nodes, "problems": problems}));
        }
        table(&nodes).iter().for_each(|line| self.line(line));
        self.line("");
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
                "message": error.to_string(),
                "node": error.node.as_ref().map(Address::to_string),
                "open_slots": error.open_slots,
                "slots_moved": error.slots_moved,
                "problems": error.problems,
            }}));
        }
        crate::eprint(&printable(&format!("quorate: {error}")));
        crate::eprint(match (is_read_only, &error.cause) {
            (true, _) => "Nothing was changed.",
            (false, Cause::Stopped) => "Run the same command again to continue.",
            (false, _) => "Remove the cause, and run the same command again to continue.",
        });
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

/// Sorts the shards by their first slots, each with its primary first.
fn in_shard_order(nodes: &[NodeSummary]) -> Vec<&NodeSummary> {
    let mut sorted = Vec::from_iter(nodes);
    sorted.sort_by_cached_key(|node| {
        let primary = nodes.iter().find(|other| Some(&other.id) == node.shard.as_ref());
        let first_slot = primary.and_then(|primary| primary.slots.first().copied());
        (
            first_slot.unwrap_or(u16::MAX),
            node.shard.clone(),
            node.role != NodeRole::Primary,
            node.address.clone(),
        )
    });
    sorted
}

fn role(node: &NodeSummary) -> &'static str {
    if node.role == NodeRole::Primary {
        "primary"
    } else {
        "replica"
    }
}

fn ranges(slots: &[u16]) -> Vec<(u16, u16)> {
    SlotSet::from_iter(slots.iter().copied()).ranges()
}

fn node_json(node: &NodeSummary) -> Value {
    json!({
        "id": node.id,
        "address": node.address.as_ref().map(Address::to_string),
        "role": role(node),
        "shard": node.shard,
        "slots": ranges(&node.slots),
        "keys": node.keys,
        "version": node.version,
    })
}

fn table(nodes: &[&NodeSummary]) -> Vec<String> {
    let mut rows = vec![["NODE", "ROLE", "KEYS", "SERVER", "ID", "SLOTS"].map(String::from)];
    for node in nodes {
        let indent = if node.role == NodeRole::Primary { "" } else { "  " };
        let silence = if node.has_refused { "refused" } else { "no answer" };
        let address = node.address.as_ref().map_or("no address".into(), Address::to_string);
        rows.push([
            format!("{indent}{address}"),
            role(node).into(),
            node.keys.map_or("?".into(), count),
            node.version.clone().unwrap_or(silence.into()),
            node.id.clone(),
            if node.role == NodeRole::Primary {
                slots_cell(&node.slots)
            } else {
                String::new()
            },
        ]);
    }
    let width = |column: usize| rows.iter().map(|row| row[column].len()).max().unwrap_or(0);
    let [node, role, keys, server, id] = [0, 1, 2, 3, 4].map(width);
    let line = |[a, b, c, d, e, slots]: &[String; 6]| {
        format!("{a:node$}  {b:role$}  {c:>keys$}  {d:server$}  {e:id$}  {slots}")
            .trim_end()
            .into()
    };
    rows.iter().map(line).collect()
}

fn slots_cell(slots: &[u16]) -> String {
    if slots.is_empty() {
        return "0".into();
    }
    let ranges = ranges(slots);
    let texts = ranges
        .iter()
        .enumerate()
        .take(MAX_RANGES + 1)
        .map(|(index, (first, last))| match index {
            MAX_RANGES => "...".into(),
            _ if first == last => first.to_string(),
            _ => format!("{first}-{last}"),
        });
    format!("{} ({})", count(slots.len() as u64), Vec::from_iter(texts).join(", "))
}
