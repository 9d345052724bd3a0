//! The path that an operation chooses for each release, and its comparison of both sides.

use std::cell::Cell;

use quorate::cluster::operation::{Error, Report};

use crate::cluster_operation::{config, frozen_cluster, move_slot, run, run_with};

pub(crate) fn bulk(text: &str) -> String {
    format!("${}\r\n{text}\r\n", text.len())
}

fn info(release: &str) -> String {
    let (server, version) = release.split_once(' ').unwrap();
    let numbers = Vec::from_iter(version.split('.').map(|number| number.parse::<u32>().unwrap()));
    let lines = match server {
        "Valkey" => format!("redis_version:7.2.4\nvalkey_version:{version}"),
        _ if numbers < vec![8, 4] => format!("redis_version:{version}"),
        _ => format!("redis_version:{version}\ncluster_slot_migration_active_tasks:0"),
    };
    lines + "\ntotal_commands_processed:1"
}

/// Plans a move between two releases. `state` has further lines of both nodes' `INFO`, and may name a stream's key.
fn plan(source: &str, receiver: &str, state: &str, allow_server_faults: bool) -> Result<Report, Error> {
    let mut config = config();
    (config.dry_run, config.allow_server_faults) = (true, allow_server_faults);
    run_with(config, move_slot(0), &Cell::new(0), |host, command| match command {
        "INFO" => bulk(&format!(
            "{}\n{state}\ndb0:keys=1",
            info(if host == "a" { source } else { receiver })
        )),
        "INFO commandstats" => bulk(state),
        "CONFIG GET aof-use-rdb-preamble" if state.contains("plain") => "*2\r\n+name\r\n+no\r\n".into(),
        "SCAN 0 COUNT 5000 TYPE stream" => "*2\r\n+7\r\n*0\r\n".into(),
        "SCAN 7 COUNT 5000 TYPE stream" => match state.strip_prefix("stream:") {
            Some("refused") => "-NOPERM\r\n".into(),
            Some(key) => format!("*2\r\n+0\r\n*1\r\n{}", bulk(key)),
            None => "*2\r\n+0\r\n*0\r\n".into(),
        },
        "EXEC" => "*0\r\n".into(),
        _ => frozen_cluster(host, command),
    })
}

#[test]
fn each_release_gets_a_path_without_a_known_fault_or_is_refused() {
    const MSETEX: &str = "cmdstat_msetex:calls=1,usec=1";
    for (release, state, is_allowed, expected) in [
        (
            "Redis 7.0.15",
            "",
            false,
            "key by key, because a:1 runs Redis 7.0.15, which has no atomic",
        ),
        (
            "Redis 8.10.9",
            "",
            false,
            "key by key, because a:1 runs Redis 8.10.9, which loses writes",
        ),
        ("Redis 8.8.0", "", true, "atomically"),
        ("Redis 8.8.0", MSETEX, true, "redis/redis#15937"),
        ("Redis 8.12.0", MSETEX, false, "atomically"),
        // The empty key is in slot 0.
        ("Redis 8.12.2", "stream:", false, "redis/redis#15729"),
        ("Redis 8.12.2", "stream:elsewhere", false, "atomically"),
        ("Redis 8.12.2", "stream:refused", false, "refuses SCAN"),
        (
            "Redis 8.12.2",
            "cmdstat_xreadgroup:calls=1,usec=1",
            false,
            "redis/redis#15729",
        ),
        ("Redis 8.12.2", "blessed_keys:1", false, "atomically"),
        (
            "Redis 8.12.2",
            "blessed_keys:1\ncmdstat_xreadgroup:calls=1,",
            false,
            "unsafe: no release corrects",
        ),
        (
            "Redis 7.0.4",
            "db1:keys=1,expires=1,",
            false,
            "unsafe: upgrade it to Redis 7.0.5",
        ),
        (
            "Redis 7.2.6",
            "cmdstat_xread:calls=1,",
            false,
            "unsafe: upgrade it to Redis 7.2.7",
        ),
        ("Valkey 9.0.8", "", false, "valkey-io/valkey#5534"),
        ("Valkey 9.0.9", "stream:", false, "atomically"),
        ("Valkey 9.0.6", "db1:keys=1", true, "valkey-io/valkey#4952"),
        ("Valkey 9.1.2", "db1:keys=1", true, "valkey-io/valkey#4952"),
        ("Valkey 9.1.3", "db1:keys=1", true, "atomically"),
        (
            "Valkey 9.1.4",
            MSETEX,
            false,
            "unsafe: upgrade it to Valkey 9.1.5, or accept the risk with allow_server_faults",
        ),
        ("Valkey 9.1.4", MSETEX, true, "key by key"),
        ("Valkey 9.1.5", MSETEX, false, "atomically"),
        ("Valkey 9.2.1", "stream:", true, "valkey-io/valkey#4973"),
        ("Valkey 9.2.2", "stream:", false, "atomically"),
        ("Valkey 9.2.2", "aof_enabled:1\nplain", false, "valkey-io/valkey#5804"),
    ] {
        let result = plan(release, release, state, is_allowed);
        let is_right = match (&result, expected.strip_prefix("unsafe: ")) {
            (Ok(report), None) => matches!(&report.notes[..], [note] if note.contains(expected)),
            (Err(error), Some(expected)) => error.code() == "unsafe" && error.to_string().contains(expected),
            _ => false,
        };
        assert!(is_right, "{release}, {state}: {result:?}");
    }
}

#[test]
fn keys_do_not_move_between_releases_that_store_elements_differently() {
    for (source, receiver, refused) in [
        ("Redis 7.0.15", "Valkey 9.1.0", Some("b:1")),
        ("Valkey 9.1.3", "Valkey 9.1.2", Some("b:1")),
        ("Valkey 9.1.2", "Valkey 9.0.9", Some("a:1")),
        ("Valkey 9.1.0", "Valkey 9.1.2", None),
        ("Valkey 9.1.0", "Valkey 9.1.3", None),
        ("Redis 7.0.15", "Valkey 9.1.3", None),
    ] {
        let error = plan(source, receiver, "", false).err();
        assert_eq!(
            error
                .as_ref()
                .map(|error| error.node.as_ref().unwrap().to_string())
                .as_deref(),
            refused
        );
        assert!(error.is_none_or(|error| error.to_string().contains("upgrade it to Valkey 9.1.3")));
        assert_eq!(plan(source, receiver, "", true).unwrap().moves.len(), 1);
    }
}

#[test]
fn redis_imports_atomically_only_with_the_sources_version_and_modules() {
    let note = |source, receiver| plan(source, receiver, "", false).unwrap().notes.concat();
    assert!(note("Redis 8.14.0", "Redis 8.12.0").contains("is older"));
    let mut config = config();
    config.dry_run = true;
    let report = run_with(config, move_slot(0), &Cell::new(0), |host, command| match command {
        "INFO" => bulk(&format!("{}\nmodule:name=bf,ver={host},api=1", info("Redis 8.12.0"))),
        _ => frozen_cluster(host, command),
    });
    assert!(report.unwrap().notes[0].contains("lacks a module"));
}

/// Moves five keys, of which the receiver then has `found`, and gains `statistics`.
fn compare(found: u64, statistics: &str) -> Result<Report, Error> {
    let mut has_moved = false;
    run(move_slot(0), |host, command| {
        has_moved |= command.contains("MIGRATESLOTS");
        let gained = if has_moved && host == "b" { statistics } else { "" };
        match command {
            "INFO" => bulk(&format!(
                "{gained}\n{}\nrun_id:{host}\ndb0:keys=5",
                info("Valkey 9.2.2")
            )),
            "INFO commandstats" => bulk(&format!("cmdstat_cluster|nodes:calls=9,\n{gained}")),
            "CLUSTER COUNTKEYSINSLOT 0" if host == "a" && !has_moved => ":5\r\n".into(),
            "CLUSTER COUNTKEYSINSLOT 0" if host == "b" && has_moved => format!(":{found}\r\n"),
            "CLUSTER NODES" if has_moved => {
                let nodes = "a a:1@2 master - 0 0 1 connected 1-99\nb b:1@2 master - 0 0 2 connected 0 100-16383";
                bulk(&nodes.replace(&format!("{host}:1@2 "), &format!("{host}:1@2 myself,")))
            }
            _ => frozen_cluster(host, command),
        }
    })
}

#[test]
fn keys_that_are_missing_on_the_receiver_fail_the_move_unless_something_may_have_removed_them() {
    for (found, statistics, expected) in [
        (5, "", Ok("had 5, their receivers have 5, and no slot has fewer")),
        (6, "cmdstat_set:calls=1,", Ok("have 6, and no slot has fewer")),
        (3, "", Err("b:1: lacks 2 of the keys that left its source, in slot 0")),
        (
            3,
            "cmdstat_set:calls=9,\ncmdstat_get:calls=9,\ncmdstat_xgroup|create:calls=1,",
            Err("lacks 2"),
        ),
        (3, "expired_keys:1", Err("lacks 2")),
        (3, "expired_keys:1\nevicted_keys:1", Ok("whether the 2 that are gone")),
        (3, "cmdstat_lpop:calls=1,", Ok("whether the 2 that are gone")),
        (3, "cmdstat_json.del:calls=1,", Ok("whether the 2 that are gone")),
    ] {
        let result = compare(found, statistics);
        let is_right = match (&result, expected) {
            (Ok(report), Ok(part)) => report.notes[1].contains(part),
            (Err(error), Err(part)) => error.code() == "keys_missing" && error.to_string().contains(part),
            _ => false,
        };
        assert!(is_right, "{found}, {statistics}: {result:?}");
    }
}
