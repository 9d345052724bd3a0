//! `quorate run`.

use std::fs::File;
use std::io::{self, Read};
use std::path::Path;

use quorate::text::decode;
use quorate_simulator::{Action, Done, Event, GuestAction, GuestSetting, SECOND, What, World};
use serde_json::json;

use crate::arguments::Run;
use crate::error::{Error, Exit};

/// Continues the advice to save a file as UTF-8.
pub(crate) const ENCODING_HINT: &str = ", or name its encoding, as in --encoding windows-1252 or --encoding utf-16le";
/// The simulator's limit on a script.
const MAX_SCRIPT: u64 = 1 << 30;
/// The events of sentinels, cluster nodes and etcd members that mark the stages of a failover.
const STAGES: [&str; 6] = [
    "+odown",
    "+elected-leader",
    "+switch-master",
    "fail",
    "wins",
    "lease ended",
];

pub(crate) fn run(arguments: &Run) -> Result<Exit, Error> {
    let name = arguments.script.display();
    let bytes = read(&arguments.script, MAX_SCRIPT).map_err(Error::io(format!("cannot read {name}")))?;
    let invalid = |reason: &dyn std::fmt::Display| Error::Invalid(format!("{name}: {reason}"));
    let text = decode(&bytes, arguments.encoding).map_err(|error| match error.is_marked {
        true => invalid(&error),
        false => invalid(&format!("{error}{ENCODING_HINT}")),
    })?;
    let mut world = World::from_script(&text).map_err(|error| match error {
        quorate_simulator::Error::BrokenRulesAbsent(_) => invalid(&format!("{error}; `quorate lab FILE` can run it")),
        _ => invalid(&error),
    })?;
    let report = world.run();
    if arguments.json {
        let result = json!({
            "ok": report.is_ok(),
            "failures": report.failures,
            "expectations": report.expectations,
            "timeline": timeline(&world),
            "findings": world.findings(),
            "notice": report.notice,
            "at": report.at,
            "hash": format!("{:016x}", report.hash),
        });
        crate::print(&result.to_string());
    } else {
        match arguments.diagram {
            true => crate::print(world.diagram(0, world.now()).trim_end()),
            false => timeline(&world).iter().for_each(|line| crate::print(line)),
        }
        if world
            .actions()
            .iter()
            .any(|done| matches!(done.action, Action::Guest(..)))
        {
            world.guest_report().lines().for_each(crate::print);
        }
        crate::print(&report.to_string());
    }
    Ok(if report.is_ok() { Exit::Success } else { Exit::Failure })
}

/// Reads a file, or stdin for `-`, and stops one byte after `limit`.
pub(crate) fn read(path: &Path, limit: u64) -> io::Result<Vec<u8>> {
    let source: Box<dyn Read> = match path.to_str() {
        Some("-") => Box::new(io::stdin()),
        _ => Box::new(File::open(path)?),
    };
    let mut bytes = Vec::new();
    source.take(limit + 1).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Returns a line for each action, each stage of a failover and each violation.
fn timeline(world: &World) -> Vec<String> {
    let describe = |Event { at, what, .. }: &Event| {
        let text = match what {
            What::Acted { text } => text.clone(),
            What::Role { node, role, .. } if *at > 0 && ["leader", "master"].contains(role) => {
                format!("  machine {node} becomes {role}")
            }
            What::Told {
                node, channel, text, ..
            } if STAGES.contains(channel) => {
                format!("  machine {node}: {channel} {text}")
            }
            What::Violated { invariant, text } => format!("  violation of {invariant}: {text}"),
            _ => return None,
        };
        Some((*at, text))
    };
    let mut lines = Vec::from_iter(world.events().iter().filter_map(describe));
    let sets_date = |done: &&Done| matches!(done.action, Action::Guest(_, GuestAction::Set(GuestSetting::Date(_))));
    if let Some(&Done { at, .. }) = world.actions().iter().find(sets_date) {
        let text = "the servers open; the times of faults and findings count from here";
        lines.insert(lines.partition_point(|line| line.0 < at), (at, text.into()));
    }
    let format =
        |(at, text): (u64, String)| format!("{:>4}.{:03}s  {}", at / SECOND, at % SECOND / 1_000, text.trim_end());
    let dropped = world.ask("dropped-events").ok().filter(|count| count != "0");
    let notice = dropped.map(|count| format!("(the first {count} events were not kept)"));
    notice.into_iter().chain(lines.into_iter().map(format)).collect()
}
