//! The operation's handling of its inputs. Storms and live tests cover its work on clusters.

use std::cell::Cell;

use quorate::cluster::Address;
use quorate::cluster::operation::{Config, Error, Goal, Operation, Output, Report};
use quorate::resp::RequestDecoder;

pub(crate) fn config() -> Config {
    let mut config = Config::new(vec![Address::new("a", 1)]);
    (config.password, config.timeout_ms) = (Some("secret".into()), 2_000);
    config
}

/// Runs an operation against servers whose replies arrive one byte at a time, a millisecond after each pipeline.
pub(crate) fn run(goal: Goal, answer: impl FnMut(&str, &str) -> String) -> Result<Report, Error> {
    run_with(config(), goal, &Cell::new(0), answer)
}

/// Like [`run`]. A server takes time for a command by advancing `now`.
pub(crate) fn run_with(
    config: Config,
    goal: Goal,
    now: &Cell<u64>,
    mut answer: impl FnMut(&str, &str) -> String,
) -> Result<Report, Error> {
    run_on_ports(config, goal, now, |node, command| {
        answer(node.trim_end_matches('1'), command)
    })
}

/// Like [`run_with`]. A server's name is its host and its port, such as `a1`.
pub(crate) fn run_on_ports(
    config: Config,
    goal: Goal,
    now: &Cell<u64>,
    mut answer: impl FnMut(&str, &str) -> String,
) -> Result<Report, Error> {
    let (mut operation, mut hosts) = (Operation::new(config, goal, 0)?, vec![String::new()]);
    loop {
        match operation.poll() {
            Some(Output::Connect { node, .. }) => hosts.push(format!("{}{}", node.host, node.port)),
            Some(Output::Send { link, bytes }) => {
                let mut requests = RequestDecoder::default();
                requests.feed(&bytes);
                now.set(now.get() + 1);
                while let Some(request) = requests.poll().unwrap() {
                    let command = Vec::from_iter(request.args().map(String::from_utf8_lossy)).join(" ");
                    let reply = answer(&hosts[link as usize], &command);
                    operation.tick(now.get());
                    reply
                        .bytes()
                        .for_each(|byte| operation.received(link, &[byte], now.get()));
                }
            }
            Some(Output::Done { report }) => return Ok(report),
            Some(Output::Failed { error }) => return Err(error),
            Some(_) => assert!(!format!("{operation:?}").contains("secret")),
            None => {
                now.set(operation.next_tick_ms().expect("a timer until the end"));
                operation.tick(now.get());
            }
        }
    }
}

/// Two primaries that accept every command and never change. Slot 0 always has a key.
pub(crate) fn frozen_cluster(host: &str, command: &str) -> String {
    let nodes = "a a:1@2 master - 0 0 1 connected 0-99\nb b:1@2 master - 0 0 2 connected 100-16383";
    let text = match command {
        "CLUSTER NODES" => nodes.replace(&format!("{host}:1@2 "), &format!("{host}:1@2 myself,")),
        "CLUSTER INFO" => "cluster_state:ok".into(),
        _ if command.starts_with("CLUSTER GETKEYSINSLOT 0") => return "*1\r\n$0\r\n\r\n".into(),
        _ => "NOKEY".into(),
    };
    format!("${}\r\n{text}\r\n", text.len())
}

pub(crate) fn move_slot(slot: u16) -> Goal {
    Goal::MoveSlots {
        slots: vec![slot],
        to: "b:1".into(),
    }
}

#[test]
fn invalid_goals_are_refused_before_any_connection() {
    for (goal, code) in [
        (move_slot(16_384), "invalid_config"),
        (Goal::Create { replicas: 0 }, "too_few_primaries"),
        (
            Goal::Rebalance {
                weights: vec![("a".into(), f32::NAN)],
            },
            "invalid_weight",
        ),
    ] {
        assert_eq!(Operation::new(config(), goal, 0).unwrap_err().code(), code);
    }
}

#[test]
fn steps_without_an_effect_end_in_a_timeout() {
    assert_eq!(run(Goal::Check, frozen_cluster).unwrap().problems, [""; 0]);
    for slot in [0, 1] {
        assert_eq!(run(move_slot(slot), frozen_cluster).unwrap_err().code(), "timed_out");
    }
}

#[test]
fn a_silent_or_foreign_server_is_named() {
    for reply in ["", "HTTP/1.1 400\r\n"] {
        let answer = |host: &str, command: &str| {
            if host == "b" {
                reply.into()
            } else {
                frozen_cluster(host, command)
            }
        };
        let error = run(Goal::Fix, answer).unwrap_err();
        assert_eq!(
            (error.code(), error.node),
            ("node_unreachable", Some(Address::new("b", 1)))
        );
    }
}

#[test]
fn an_error_that_echoes_the_password_is_cut() {
    let error = run(move_slot(0), |host, command| match command.strip_prefix("MIGRATE") {
        Some(rest) => format!("-ERR unknown command 'MIGRATE', with args beginning with:{rest}\r\n"),
        None => frozen_cluster(host, command),
    });
    assert_eq!(error.unwrap_err().to_string(), "a:1: ERR unknown command 'MIGRATE'");
}

#[test]
fn a_reply_of_the_wrong_type_at_any_point_causes_no_panic() {
    for reply in [
        ":-1\r\n",
        "*0\r\n",
        "$-1\r\n",
        "-BUSYKEY\r\n",
        "*2\r\n*0\r\n:1\r\n",
        "+a\r\n+b\r\n",
    ] {
        for wrong in 0..40 {
            let mut count = 0..;
            let result = run(move_slot(0), |host, command| match count.next().unwrap() {
                number if number == wrong => reply.into(),
                60.. => "-NOAUTH\r\n".into(),
                _ => frozen_cluster(host, command),
            });
            assert_eq!(result.unwrap_err().code(), "refused");
        }
    }
}

/// Moves a slot between nodes with these `INFO` replies, and returns the error and the commands.
fn move_between(infos: [&str; 2]) -> (String, String) {
    let mut sent = String::new();
    let result = run(move_slot(0), |host, command| {
        sent += command;
        let info = infos[usize::from(host == "b")];
        match command {
            "INFO" => format!("${}\r\n{info}\r\n", info.len()),
            "FUNCTION RESTORE NOKEY" => "-ERR DUMP payload version or checksum are wrong\r\n".into(),
            _ => frozen_cluster(host, command),
        }
    });
    (result.unwrap_err().to_string(), sent)
}

#[test]
fn a_receiver_that_cannot_read_the_sources_format_is_refused_before_a_slot_opens() {
    let (error, sent) = move_between(["redis_version:8.8.0", "redis_version:7.0.15"]);
    assert!(error.starts_with("b:1: cannot read the DUMP format"), "{error}");
    assert!(!sent.contains("SETSLOT"));
}

/// Returns a cluster like [`frozen_cluster`] with one key, in which `c` replicates `b`.
fn replicated_cluster(host: &str, command: &str, versions: [&str; 3]) -> String {
    let nodes = "a a:1@2 master - 0 0 1 connected 0-99\nb b:1@2 master - 0 0 2 connected 100-16383\n\
                 c c:1@2 slave b 0 0 2 connected";
    let text = match command {
        "CLUSTER NODES" => nodes.replace(&format!("{host}:1@2 "), &format!("{host}:1@2 myself,")),
        "INFO" if host == "a" => format!("{}\ndb0:keys=1", versions[0]),
        "INFO" => versions[1 + usize::from(host == "c")].into(),
        "CLUSTER COUNTKEYSINSLOT 0" => return ":1\r\n".into(),
        _ => return frozen_cluster(host, command),
    };
    format!("${}\r\n{text}\r\n", text.len())
}

#[test]
fn a_replica_that_cannot_read_the_sources_format_is_refused_before_a_slot_opens() {
    let (redis_7, redis_8) = (("redis_version:7.0.12", '\x0a'), ("redis_version:8.8.0", '\x0e'));
    let (valkey_9, future) = (("valkey_version:9.1.5", 'P'), ("redis_version:9.0.0", '\x0f'));
    for (source, replica, is_refused) in [
        (redis_8, redis_7, true),
        (valkey_9, redis_7, true),
        (redis_8, valkey_9, true),
        (future, redis_8, true),
        (redis_7, valkey_9, false),
        (redis_8, future, false),
    ] {
        let mut sent = String::new();
        let result = run(move_slot(0), |host, command| {
            sent += command;
            match command {
                "FUNCTION DUMP" => format!(
                    "$10\r\n{}\0checksum\r\n",
                    if host == "c" { replica.1 } else { source.1 }
                ),
                _ => replicated_cluster(host, command, [source.0, source.0, replica.0]),
            }
        });
        let is_named = result
            .unwrap_err()
            .to_string()
            .starts_with("c:1: cannot read the DUMP format of a:1");
        assert_eq!(
            (is_named, sent.contains("SETSLOT")),
            (is_refused, !is_refused),
            "{source:?} {replica:?}"
        );
    }
}

#[test]
fn an_atomic_import_that_receives_nothing_is_cancelled_at_the_timeout() {
    let (mut is_running, mut surveys) = (false, 0);
    let result = run(move_slot(0), |host, command| {
        is_running = (is_running || command.contains("MIGRATION IMPORT")) && !command.contains("MIGRATION CANCEL");
        match command {
            "CLUSTER MIGRATION STATUS ALL" if is_running && host == "b" => {
                surveys += 1;
                assert!(surveys < 1_000, "it waits for ever");
                "*1\r\n*4\r\n+operation\r\n+import\r\n+state\r\n+auth-reply\r\n".into()
            }
            "INFO" => "+cluster_slot_migration_active_tasks:0\r\n".into(),
            _ => frozen_cluster(host, command),
        }
    });
    let expected = "b:1: is running an atomic slot migration (state: auth-reply); also: the atomic migration has made \
                    no progress; check that the nodes reach each other's data ports, or move key by key";
    assert_eq!((result.unwrap_err().to_string(), is_running), (expected.into(), false));
}

#[test]
fn the_wait_for_a_silent_node_ends_at_a_short_timeout() {
    for (goal, silent_at) in [(Goal::Fix, "CLUSTER NODES"), (move_slot(0), "PING")] {
        let (mut config, now) = (config(), Cell::new(0));
        config.timeout_ms = 1_000;
        let result = run_with(config, goal, &now, |host, command| match host {
            "b" if command == silent_at => String::new(),
            _ => frozen_cluster(host, command),
        });
        let expected = "b:1: unreachable: no answer within 1000 ms";
        assert_eq!(
            (result.unwrap_err().to_string(), now.get() / 100),
            (expected.into(), 10)
        );
    }
}

/// Moves a key of `size` bytes at a node timeout of three seconds, to a receiver that needs `restore_ms` for it. The
/// key stays on its source, as after a failover. Returns the result, and the start and the end of each `MIGRATE`.
fn move_key(mut config: Config, size: u64, restore_ms: u64) -> (Result<Report, Error>, Vec<(u64, u64)>) {
    let (now, mut attempts) = (Cell::new(0), Vec::new());
    config.timeout_ms = 60_000;
    let result = run_with(config, move_slot(0), &now, |host, command| match command {
        "CONFIG GET cluster-node-timeout" => "*2\r\n+cluster-node-timeout\r\n+3000\r\n".into(),
        "INFO" if host == "a" => {
            let info = format!("used_memory:{size}\nused_memory_dataset:{size}\ndb0:keys=1");
            format!("${}\r\n{info}\r\n", info.len())
        }
        _ if command.starts_with("MEMORY USAGE") => format!(":{size}\r\n"),
        _ if command.starts_with("MIGRATE") => {
            let timeout_ms: u64 = command.split(' ').nth(5).unwrap().parse().unwrap();
            let start = now.replace(now.get() + timeout_ms.min(restore_ms));
            attempts.push((start, now.get()));
            assert!(attempts.len() < 10, "it retries for ever");
            match attempts.len() {
                _ if timeout_ms < restore_ms => "-IOERR error or timeout reading to target instance\r\n".into(),
                2.. => "-NOAUTH\r\n".into(),
                _ => "+OK\r\n".into(),
            }
        }
        _ => frozen_cluster(host, command),
    });
    (result, attempts)
}

#[test]
fn a_source_rests_between_three_equal_attempts_to_reach_a_silent_receiver() {
    let (result, attempts) = move_key(config(), 100, u64::MAX);
    let blocked = Vec::from_iter(attempts.iter().map(|(start, end)| end - start));
    assert_eq!(
        (result.unwrap_err().code(), blocked),
        ("node_unreachable", vec![1_000; 3])
    );
    assert!(
        attempts.windows(2).all(|pair| pair[1].0 - pair[0].1 >= 2_000),
        "{attempts:?}"
    );
}

#[test]
fn a_key_at_the_size_limit_gets_one_attempt_of_two_thirds_of_the_node_timeout() {
    let (result, attempts) = move_key(config(), 24_000_000, u64::MAX);
    let blocked = Vec::from_iter(attempts.iter().map(|(start, end)| end - start));
    assert_eq!((result.unwrap_err().code(), blocked), ("key_too_large", vec![2_000]));
    let (result, attempts) = move_key(config(), 24_000_001, 0);
    assert_eq!((result.unwrap_err().code(), attempts), ("key_too_large", vec![]));
}

#[test]
fn an_allowed_large_key_is_awaited_and_is_not_sent_again_after_it_has_blocked_its_source() {
    let mut config = config();
    config.allow_large_keys = true;
    let (result, attempts) = move_key(config, 500_000_000, 20_000);
    let error = result.unwrap_err().to_string();
    assert!(
        error.contains("is still there after it has blocked its source"),
        "{error}"
    );
    assert_eq!((error.contains("blocked it for 20001 ms"), attempts.len()), (true, 1));
}

#[test]
fn the_plan_warns_of_each_way_in_which_an_allowed_key_can_cause_a_failover() {
    for (size, is_allowed, expected) in [
        (20_000_000, false, None),
        (74_000_000, true, Some("(slot 0, about 74 MB)")),
        (20_000_000, true, Some("large keys are allowed")),
        (1_000, true, None),
    ] {
        let mut config = config();
        config.dry_run = true;
        config.allow_large_keys = is_allowed;
        let problems = move_key(config, size, 0).0.unwrap().problems;
        let is_warning =
            |problem: &String| problem.contains("can cause a failover") && problem.contains(expected.unwrap());
        match expected {
            Some(_) => assert!(problems.iter().any(is_warning), "{size}: {problems:?}"),
            None => assert_eq!(problems, [""; 0]),
        }
    }
}
