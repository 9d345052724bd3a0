//! Tests of the format and of each property, on the shortest traces that show them.

use std::assert_matches;

use quorate_trace::{
    CauseKind, Error, Gap, MAX_EVENTS, MAX_LINE_BYTES, MAX_NODES, Order, Property, Report, Role, Trace,
};

/// Expands events such as `1 append 2 1 x`, separated by semicolons, to JSON Lines.
fn lines(events: &str) -> String {
    let line = |event: &str| {
        let words: Vec<&str> = event.split_whitespace().collect();
        let (kind, fields) = match words[1..] {
            [role @ ("follower" | "candidate" | "leader"), term] => {
                ("state", format!(r#","role":"{role}","term":{term}"#))
            }
            ["votes", term, to] => ("state", format!(r#","role":"follower","term":{term},"votedFor":{to}"#)),
            [role @ ("follower" | "candidate" | "leader"), term, to] => {
                ("state", format!(r#","role":"{role}","term":{term},"votedFor":{to}"#))
            }
            ["append", index, term, command] => (
                "append",
                format!(r#","index":{index},"term":{term},"command":"{command}""#),
            ),
            ["apply", index, command] => ("apply", format!(r#","index":{index},"command":"{command}""#)),
            ["snapshot", index, term] => ("snapshot", format!(r#","index":{index},"term":{term}"#)),
            ["loads", index, term] => ("snapshot", format!(r#","index":{index},"term":{term},"loaded":true"#)),
            ["restart", last] => ("restart", format!(r#","lastIndex":{last}"#)),
            ["restart", last, term] => ("restart", format!(r#","lastIndex":{last},"lastTerm":{term}"#)),
            ["send", to, name] => ("send", format!(r#","to":{to},"type":"{name}""#)),
            ["receive", from, name] => ("receive", format!(r#","from":{from},"type":"{name}""#)),
            [kind, index] => (kind, format!(r#","index":{index}"#)),
            [kind] => (kind, String::new()),
            _ => panic!("unknown event {event}"),
        };
        format!("{{\"raft\":\"{kind}\",\"node\":{}{fields}}}\n", words[0])
    };
    events.split(';').map(line).collect()
}

fn parse(text: impl AsRef<[u8]>) -> Result<Trace, Error> {
    Trace::parse(&[("t", text.as_ref())])
}

fn files(events: &[&str]) -> Trace {
    let texts: Vec<String> = events.iter().map(|events| lines(events)).collect();
    let named: Vec<_> = ["a", "b", "c"]
        .into_iter()
        .zip(texts.iter().map(String::as_bytes))
        .collect();
    Trace::parse(&named).unwrap()
}

fn check(events: &str) -> Report {
    files(&[events]).check()
}

/// Returns the first violation's property and lines.
fn first(events: &str) -> Option<(Property, Vec<usize>)> {
    let violation = check(events).violations.into_iter().next()?;
    Some((
        violation.property,
        violation.events.iter().map(|event| event.line).collect(),
    ))
}

fn cause(events: &str) -> Option<(CauseKind, Vec<usize>)> {
    let cause = check(events).violations.remove(0).cause?;
    Some((cause.kind, cause.events.iter().map(|event| event.line).collect()))
}

#[test]
fn two_leaders_in_a_term_violate_election_safety() {
    assert_eq!(first("1 leader 1; 1 leader 1; 2 leader 2"), None);
    assert_eq!(
        first("1 leader 1; 1 follower 2; 2 leader 1; 3 leader 1"),
        Some((Property::ElectionSafety, vec![1, 3]))
    );
    assert_eq!(cause("3 votes 1 1; 3 votes 2 2; 1 leader 1; 2 leader 1"), None);
    assert_eq!(cause("3 votes 1 -1; 3 votes 1 1; 1 leader 1; 2 leader 1"), None);
    assert_eq!(
        cause("3 votes 1 1; 1 leader 1; 3 restart; 3 votes 1 2; 2 leader 1"),
        Some((CauseKind::DoubleVote, vec![1, 4]))
    );
}

#[test]
fn a_leader_that_removes_entries_violates_leader_append_only() {
    let leader = "1 leader 1; 1 append 1 1 x; 1 append 2 1 y";
    for removal in ["1 truncate 2", "1 append 1 1 x", "1 append 2 1 z"] {
        let found = first(&format!("{leader}; {removal}"));
        assert_eq!(found, Some((Property::LeaderAppendOnly, vec![1, 4])), "{removal}");
    }
    for allowed in [
        "1 truncate 3",
        "1 append 2 1 y",
        "1 snapshot 1 1; 1 append 3 1 z",
        "1 follower 2; 1 truncate 1",
        "1 restart 1; 1 truncate 1",
        // The restart lost entry 2, and does not say so.
        "1 restart; 1 leader 2; 1 append 2 2 z",
    ] {
        assert_eq!(first(&format!("{leader}; {allowed}")), None, "{allowed}");
    }
}

#[test]
fn different_logs_up_to_the_same_index_and_term_violate_log_matching() {
    assert_eq!(first("1 append 1 1 x; 2 append 1 2 y; 3 append 1 1 x"), None);
    assert_eq!(
        first("1 append 1 1 x; 2 append 1 1 y"),
        Some((Property::LogMatching, vec![1, 2]))
    );
    // Node 3's earlier entries are unknown, which must not hide the difference between the other two.
    let prefixes = "3 append 2 3 z; 1 append 1 1 x; 1 append 2 3 z; 2 append 1 2 y; 2 append 2 3 z";
    assert_eq!(first(prefixes), Some((Property::LogMatching, vec![3, 5, 2, 4])));
    assert_eq!(check(prefixes).violations[0].other_index, Some(1));
}

const COMMITTED: &str = "1 leader 1; 1 append 1 1 x; 1 append 2 1 y; 1 commit 2";

#[test]
fn a_leader_without_a_committed_entry_violates_leader_completeness() {
    let after = |rest: &str| first(&format!("{COMMITTED}; {rest}"));
    let violated = |line| Some((Property::LeaderCompleteness, vec![4, line]));
    assert_eq!(after("2 append 1 1 x; 2 leader 2"), violated(6));
    assert_eq!(after("2 follower 0; 2 leader 2"), violated(6));
    assert_eq!(after("2 append 2 2 z; 2 leader 3"), violated(6));
    assert_eq!(after("2 leader 2; 2 append 1 2 z").unwrap().1, [4, 5, 6]);
    assert_eq!(after("2 append 2 1 y; 2 leader 2"), None);
    assert_eq!(after("2 follower 0; 2 snapshot 5 2; 2 leader 3"), None);
    // A deposed leader need not have what a later term commits.
    assert_eq!(
        first("1 leader 2; 1 append 1 2 x; 1 commit 1; 2 follower 0; 2 leader 1"),
        None
    );
}

#[test]
fn the_first_commit_that_a_leader_misses_is_reported_in_either_order() {
    let events = format!("2 follower 0; 2 leader 2; {COMMITTED}; 1 append 3 1 z; 1 commit 3");
    assert_eq!(first(&events), Some((Property::LeaderCompleteness, vec![6, 2])));
    assert_eq!(check(&events).violations[0].at, 5);
}

#[test]
fn a_missing_entry_is_traced_to_a_truncation_restart_or_old_term_commit() {
    let after = |rest: &str| cause(&format!("{COMMITTED}; 2 append 1 1 x; 2 append 2 1 y; {rest}"));
    assert_eq!(
        after("2 append 1 1 x; 2 leader 2"),
        Some((CauseKind::Truncation, vec![7]))
    );
    assert_eq!(
        after("2 restart 1; 2 leader 2"),
        Some((CauseKind::LostInRestart, vec![7]))
    );
    // A conflict is a good reason to truncate, and an entry that came back was not lost.
    assert_eq!(after("2 truncate 2; 2 append 2 2 z; 2 leader 3"), None);
    assert_eq!(after("2 truncate 2; 2 append 2 1 y; 3 follower 0; 3 leader 2"), None);
    assert_eq!(
        cause("1 append 1 2 x; 1 leader 4; 1 commit 1; 2 append 1 3 y; 2 leader 5"),
        Some((CauseKind::OldTermCommit, vec![3]))
    );
}

#[test]
fn different_applies_at_one_index_violate_state_machine_safety() {
    assert_eq!(
        first("1 apply 1 x; 2 apply 1 x; 1 restart; 1 apply 1 x; 2 apply 2 y"),
        None
    );
    assert_eq!(
        first("3 apply 1; 1 apply 1 x; 2 apply 1 y"),
        Some((Property::StateMachineSafety, vec![2, 3]))
    );
    assert_eq!(
        first("1 append 1 1 x; 1 apply 1; 2 append 1 2 x; 2 apply 1"),
        Some((Property::StateMachineSafety, vec![2, 4, 1, 3]))
    );
}

#[test]
fn commits_and_snapshots_count_as_applies() {
    let stale = "2 append 1 1 x; 2 commit 1";
    let later = "1 append 1 2 y; 1 append 2 2 z; 1 commit 2";
    for events in [format!("{stale}; {later}"), format!("{later}; {stale}")] {
        let violation = check(&events).violations.remove(0);
        assert_eq!(
            (violation.property, violation.index),
            (Property::StateMachineSafety, Some(1))
        );
    }
    assert!(first(&format!("{stale}; 1 follower 0; 1 snapshot 1 2")).is_some());
    assert!(first("1 follower 0; 1 follower 1; 1 snapshot 5 1; 2 follower 0; 2 leader 2").is_some());
}

#[test]
fn a_crash_may_undo_an_overwrite() {
    // Node 1 restarts with entry 1 of term 1, which a later leader commits.
    let overwritten = "1 follower 0; 1 append 1 1 x; 1 append 2 1 y; 1 append 1 2 z";
    let committed = "2 append 1 1 x; 2 append 2 1 y; 2 follower 3; 2 commit 2";
    for restart in ["restart", "restart 2", "restart 2 1"] {
        let events = format!("{overwritten}; 1 {restart}; {committed}; 1 commit 1; 1 leader 4; 1 append 3 4 w");
        assert_eq!(first(&events), None, "{restart}");
    }
    // With the last entry's term, the trace shows that the overwrite was durable.
    let durable = first(&format!("{overwritten}; 1 restart 1 2; {committed}; 1 commit 1"));
    assert_eq!(durable, Some((Property::StateMachineSafety, vec![9, 10, 6, 4])));
    // Without an overwrite, the log stays known.
    assert!(
        first(&format!(
            "1 follower 0; 1 append 1 2 z; 1 restart; {committed}; 1 commit 1"
        ))
        .is_some()
    );
}

#[test]
fn a_snapshot_may_discard_entries_whose_prefix_is_unknown() {
    assert_eq!(
        first("1 append 10 1 x; 1 snapshot 8 2; 1 leader 3; 1 append 9 3 y"),
        None
    );
}

#[test]
fn several_runs_in_one_file_are_pointed_out() {
    let second = "3 follower 0; 3 votes 1 2; 2 leader 1";
    for between in ["3 crash", "3 restart"] {
        let found = cause(&format!("3 votes 1 1; 1 leader 1; {between}; {second}"));
        assert_eq!(found, Some((CauseKind::TermWentBack, vec![1, 4])));
    }
    assert_eq!(
        cause("3 candidate 5; 3 restart; 3 follower 4; 1 leader 1; 2 leader 1"),
        None
    );
}

#[test]
fn indexes_may_start_at_zero() {
    let start = "1 commit -1; 1 leader 1; 1 append 0 1 x; 1 commit 0; 2 follower 0";
    assert_eq!(first(&format!("{start}; 2 append 0 1 x; 2 leader 2")), None);
    assert!(first(&format!("{start}; 2 leader 2")).is_some());
    // A placeholder of term 0 is no entry.
    assert_eq!(
        first("1 follower 0; 1 append 0 0 -; 1 commit 0; 2 follower 0; 2 leader 1"),
        None
    );
}

#[test]
fn unknown_state_raises_no_alarm() {
    assert_eq!(first(&format!("{COMMITTED}; 2 leader 2")), None);
    assert_eq!(first(&format!("{COMMITTED}; 2 snapshot 1 1; 2 leader 2")), None);
    // Node 1's term is unknown, so the commit may be later than term 2.
    assert_eq!(first("1 append 1 1 x; 1 commit 1; 2 follower 0; 2 leader 2"), None);
    // Two files of one node, given in the wrong order.
    let rotated = files(&["1 leader 2; 1 append 2 2 y", "1 append 1 1 x"]);
    assert!(rotated.check().ok);
}

#[test]
fn a_report_counts_its_evidence() {
    let report = check(&format!("{COMMITTED}; 2 append 2 1 y; 2 leader 2"));
    let counts: Vec<usize> = report.properties.iter().map(|property| property.checks).collect();
    assert_eq!(counts, [2, 2, 1, 1, 0]);
    assert!(report.to_string().contains("State Machine Safety: nothing to check"));
}

#[test]
fn files_are_merged_by_messages_and_times() {
    let trace = files(&[
        "1 receive 2 Ping; 1 send 2 Pong",
        "2 commit 0; 2 send 1 Ping; 2 receive 1 Pong",
    ]);
    let order: Vec<_> = trace
        .events(0..9)
        .into_iter()
        .map(|event| (event.file, event.line))
        .collect();
    let expected = [("b", 1), ("b", 2), ("a", 1), ("a", 2), ("b", 3)];
    assert_eq!(order, expected.map(|(file, line)| (file.to_owned(), line)));
    assert_eq!(trace.check().order, Order::Estimated);
    assert_eq!(trace.view(1, None).messages[0].received, Some(2));
    assert!(trace.view(0, None).messages.is_empty());

    let crash = |node, time| format!(r#"{{"raft":"crash","node":{node},"time":{time}}}"#);
    let timed = Trace::parse(&[("a", crash(1, 10.5).as_bytes()), ("b", crash(2, 9.0).as_bytes())]).unwrap();
    assert_eq!(
        (timed.events(0..1)[0].node.as_str(), timed.check().order),
        ("2", Order::Times)
    );
}

#[test]
fn a_view_shows_the_state_after_an_event() {
    let trace = files(&[&format!("10 crash; {COMMITTED}; 2 follower 1; 1 crash")]);
    let view = trace.view(4, None);
    let names: Vec<&str> = view.nodes.iter().map(|node| node.name.as_str()).collect();
    assert_eq!(names, ["1", "2", "10"]);
    let leader = &view.nodes[0];
    assert_eq!(
        (leader.role, leader.commit_index, leader.log.len()),
        (Some(Role::Leader), Some(2), 2)
    );
    assert_eq!((leader.up, view.nodes[1].term, view.nodes[2].up), (true, None, false));
    assert!(!trace.view(usize::MAX, None).nodes[0].up);
}

#[test]
fn other_output_and_encodings_are_accepted() {
    let text = concat!(
        "\u{feff}{\"raft\": \"state\", \"node\": \"1\", \"time\": \"noon\", \"term\": 1.0, \"role\": \"Leader\"}\r\n",
        "=== RUN TestElection\r\n\r\n",
        "{\"logger\":\"raft\",\"config\":{\"raft\":\"on\"}}\n",
        "12:00:01 {S1} {\"node\":1,\"term\":1,\"role\":\"leader\",\"raft\":\"state\"}{\"raft\":\"crash\",\"node\":\"é\"} ok\n",
        "{\"raft\":\"append\",\"node\":1,\"ind",
    );
    let utf16: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for bytes in [text.as_bytes(), &utf16, &[b"\xfe binary\n", text.as_bytes()].concat()] {
        let report = parse(bytes).unwrap().check();
        assert_eq!((report.ok, report.events), (true, 3));
        assert_eq!(report.nodes, ["1", "é"]);
    }
    assert_eq!(parse(text).unwrap().check().skipped_lines, 3);
    assert!(parse(format!("de\":1,\"raft\":\"crash\"}}\n{}", lines("1 crash"))).is_ok());
}

#[test]
fn an_event_that_is_no_text_is_refused_with_its_line() {
    let good = "{\"raft\":\"crash\",\"node\":\"\u{fffd}\"}\n";
    let unmarked: Vec<u8> = format!("start\n{good}")
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    let regional = [good.as_bytes(), b"{\"raft\":\"crash\",\"node\":\"caf\xe9\"}\n"].concat();
    let appended = |to_bytes: fn(u16) -> [u8; 2], indent: &str| -> Vec<u8> {
        let first = format!("\u{feff}{good}");
        let second = format!("{indent}{good}").into_bytes();
        first.encode_utf16().flat_map(to_bytes).chain(second).collect()
    };
    let mixed = ["", " "].map(|indent| [appended(u16::to_le_bytes, indent), appended(u16::to_be_bytes, indent)]);
    for bytes in [unmarked, regional].into_iter().chain(mixed.into_iter().flatten()) {
        let error = Trace::parse(&[("a", good.as_bytes()), ("b", &bytes)]).err().unwrap();
        assert_eq!(
            error.to_string(),
            "b:2: the event is not valid text; save the file as UTF-8"
        );
        assert_eq!((error.code(), error.location()), ("invalid_trace", Some(("b", 2))));
    }
}

#[test]
fn invalid_bytes_outside_events_are_harmless() {
    let bytes = b"\xe9 {\"raft\":\"crash\",\"node\":\"\xef\xbf\xbd\"} \xff\n{\"raft\":\"crash\",\"node\":\"\xc3";
    assert_eq!(parse(bytes).unwrap().check().nodes, ["\u{fffd}"]);
}

#[test]
fn commands_are_compared_as_json() {
    let append = |command| format!("{{\"raft\":\"append\",\"node\":1,\"index\":1,\"term\":1,\"command\":{command}}}\n");
    let agree = |a, b| parse(append(a) + &append(b)).unwrap().check().ok;
    assert!(agree(r#"{"a":1,"b":2}"#, r#"{"b": 2, "a": 1}"#));
    assert!(!agree("1", r#""1""#));
}

#[test]
fn a_bad_line_is_named() {
    let long = format!(r#"{{"raft":"crash","node":1,"x":"{}"}}"#, "x".repeat(MAX_LINE_BYTES));
    let deep = format!(r#"{{"raft":"crash","node":1,"x":{}}}"#, "[".repeat(10_000));
    for (line, expected) in [
        (r#"{"raft":"crash","node":1"#, "invalid JSON"),
        (r#"{"raft":"comit","node":1}"#, r#"found "comit""#),
        (
            r#"{"raft":"crash"}"#,
            r#""node" must be a string or a whole number, found nothing"#,
        ),
        (
            r#"{"raft":"commit","node":1,"index":"2"}"#,
            r#""index" must be a whole number"#,
        ),
        (
            r#"{"raft":"commit","node":1,"index":9223372036854775807}"#,
            r#""index" must be"#,
        ),
        (r#"{"raft":"state","node":1,"term":1,"role":2}"#, r#""role" must be"#),
        (&long, "longer than"),
        (&deep, "invalid JSON"),
        ("{\"raft\":\u{a0}\"crash\",\u{a0}\"node\":1}", "non-breaking"),
    ] {
        let second = format!("hello\n{line}\n");
        let error = Trace::parse(&[("a", lines("1 crash").as_bytes()), ("b", second.as_bytes())]).unwrap_err();
        assert_eq!((error.code(), error.location()), ("invalid_trace", Some(("b", 2))));
        let message = error.to_string();
        assert!(message.starts_with("b:2: ") && message.contains(expected), "{message}");
    }
}

#[test]
fn empty_and_oversized_traces_are_refused() {
    assert_eq!(parse("PASS\n").unwrap_err(), Error::Empty);
    // These lines are invalid too, so the error shows that they were counted before they were parsed.
    let error = parse("{\"raft\":\"\"}\n".repeat(MAX_EVENTS + 1)).unwrap_err();
    assert_eq!(error.code(), "trace_too_large");
    let nodes = |count| {
        parse(
            (0..count)
                .map(|node| lines(&format!("{node} crash")))
                .collect::<String>(),
        )
    };
    assert!(nodes(MAX_NODES).is_ok());
    assert_eq!(nodes(MAX_NODES + 1).unwrap_err().code(), "trace_too_large");
}

fn explanation(events: &str) -> String {
    check(events).violations.remove(0).explanation
}

#[test]
fn entries_are_applied_in_order() {
    for correct in [
        "1 apply 1 a; 1 apply 3 c; 2 apply 1 a; 2 apply 3 c",
        "1 apply 1 a; 1 apply 2 b; 1 restart; 1 apply 1 a",
        "1 apply 1 a; 1 apply 2 b; 1 snapshot 1 1; 1 apply 3 c",
        "1 apply 1 a; 1 snapshot 3 1; 1 apply 2 b; 1 apply 4 d; 2 apply 3 c",
        "1 apply 2 b; 1 apply 3 c; 1 loads 1 1; 1 apply 2 b",
    ] {
        assert_eq!(first(correct), None, "{correct}");
    }
    assert_eq!(
        explanation("1 apply 1 a; 1 apply 3 c; 2 apply 2 b"),
        "Node 1 skipped entry 2 when it applied entry 3."
    );
    assert_eq!(
        explanation("1 apply 2 b; 1 apply 1 a"),
        "Node 1 applied entry 1, although its state machine had already reached entry 2."
    );
    for (wrong, lines) in [
        ("1 apply 1 a; 1 apply 1 a", [1, 2]),
        ("1 apply 2 b; 1 loads 1 1; 1 apply 3 c", [2, 3]),
        ("1 loads 5 1; 1 apply 4 d", [1, 2]),
    ] {
        assert_eq!(first(wrong), Some((Property::StateMachineSafety, lines.to_vec())));
    }
}

#[test]
fn conflicting_entries_on_a_single_node_are_reported() {
    let replaced = "1 append 1 1 a; 1 commit 1; 1 append 1 2 b";
    assert_eq!(first(replaced), Some((Property::StateMachineSafety, vec![2, 3, 1])));
    assert!(explanation(replaced).starts_with("Node 1 committed"));
    assert!(explanation("1 append 1 1 a; 1 append 1 1 b").starts_with("Node 1 stored"));
}

#[test]
fn snapshots_are_compared_without_logs() {
    assert_eq!(first("1 snapshot 5 1; 2 snapshot 5 1"), None);
    assert!(first("1 snapshot 5 1; 2 snapshot 5 2").is_some());
}

#[test]
fn conflicting_commits_violate_completeness_in_either_order() {
    let (one, two) = (
        "1 follower 2; 1 append 1 1 a; 1 commit 1",
        "2 follower 2; 2 append 1 2 b; 2 commit 1",
    );
    for events in [format!("{one}; {two}"), format!("{two}; {one}")] {
        for leader in [1, 2] {
            assert_eq!(check(&format!("{events}; {leader} leader 3")).violations.len(), 2);
        }
    }
}

#[test]
fn losses_in_a_restart_or_snapshot_are_not_blamed_on_append_entries() {
    let after = |events: &str| {
        cause(&format!(
            "1 leader 1; 1 append 2 1 b; 1 commit 2; 2 follower 0; 2 append 1 1 a; 2 append 2 1 b; {events}"
        ))
    };
    assert_eq!(
        after("2 restart; 2 leader 2; 2 append 1 2 c"),
        Some((CauseKind::LostInRestart, vec![7]))
    );
    assert_eq!(after("2 restart; 2 append 1 1 a; 2 leader 2"), None);
    assert_eq!(
        after("2 snapshot 1 1; 2 truncate 2; 2 leader 2"),
        Some((CauseKind::SnapshotTruncation, vec![8]))
    );
}

#[test]
fn an_empty_log_has_no_entry_to_draw() {
    assert_eq!(files(&["1 restart 0 0"]).view(0, None).nodes[0].log, []);
}

#[test]
fn skewed_clocks_are_not_used() {
    let order = |received: u32| {
        let send = r#"{"raft":"send","node":1,"to":2,"type":"A","time":5}"#;
        let receive = format!(r#"{{"raft":"receive","node":2,"from":1,"type":"A","time":{received}}}"#);
        let trace = Trace::parse(&[("1", send.as_bytes()), ("2", receive.as_bytes())]);
        trace.unwrap().check().order
    };
    assert_eq!([order(5), order(4)], [Order::Times, Order::Estimated]);
}

#[test]
fn a_killed_process_may_leave_half_a_line() {
    let cut = |next: &str| parse(format!("\n{{\"raft\":\"append\",\"node\":1,\"ind{}", lines(next)));
    assert_eq!(cut("1 restart; 1 follower 1").unwrap().check().events, 2);
    assert_matches!(cut("1 commit 1"), Err(Error::InvalidLine { line: 2, .. }));
}

#[test]
fn an_applied_command_is_compared_with_the_log() {
    let log = "1 append 1 1 a; 1 append 2 1 b";
    assert_eq!(
        explanation(&format!("{log}; 1 apply 1 b")),
        "Node 1 applied another command at index 1 than its log has there."
    );
    assert_eq!(
        first(&format!("{log}; 1 apply 1 b")),
        Some((Property::StateMachineSafety, vec![1, 3]))
    );
    assert_eq!(first(&format!("{log}; 1 apply 1 a; 1 apply 2 b")), None);
    // A program may print its commands in one form when it appends them, and in another when it applies them.
    assert_eq!(first(&format!("{log}; 1 apply 1 set-a")), None);
}

#[test]
fn a_leader_without_a_majority_is_a_cause() {
    let start = "1 follower 0; 2 follower 0; 3 follower 0; 2 votes 1 1; 1 leader 1";
    assert_eq!(
        cause(&format!("{start}; 3 candidate 1; 3 leader 1")),
        Some((CauseKind::TooFewVotes, vec![7]))
    );
    // A vote that is cast after the election did not decide it.
    let late = "1 follower 0; 2 follower 0; 3 follower 0; 3 leader 1; 2 votes 1 3; 1 leader 1";
    assert_eq!(cause(late), Some((CauseKind::TooFewVotes, vec![4])));
    // The votes are unknown: none is printed, a node's lines start later, or a node prints nothing.
    for unknown in [
        "1 follower 0; 2 follower 0; 3 follower 0; 1 leader 1; 3 leader 1",
        "1 follower 0; 3 follower 0; 1 leader 1; 3 leader 1; 2 votes 2 1",
        &format!("{start}; 3 send 4 Vote; 3 send 5 Vote; 3 leader 1"),
    ] {
        assert_eq!(cause(unknown), None, "{unknown}");
    }
    let stale = "1 follower 0; 2 follower 0; 2 votes 1 1; 1 leader 1; 1 append 1 1 a; 1 commit 1; 2 leader 2";
    assert_eq!(cause(stale), Some((CauseKind::TooFewVotes, vec![7])));
}

#[test]
fn a_follower_that_commits_a_stale_entry_is_a_cause() {
    let start = "2 follower 1; 2 append 1 1 a; 1 leader 2; 1 append 1 2 b; 1 commit 1";
    assert_eq!(
        cause(&format!("{start}; 2 follower 2; 2 commit 1")),
        Some((CauseKind::StaleCommit, vec![7]))
    );
    // In term 1, it may have followed a leader that committed this entry.
    assert_eq!(cause(&format!("{start}; 2 commit 1")), None);
}

/// Six lines, in which node 1 wins term 1 with the vote of node 2.
const ELECTED: &str = "1 follower 0; 2 follower 0; 3 follower 0; 1 candidate 1 1; 2 votes 1 1; 1 leader 1 1";

/// Returns the kinds of the warnings, each with the event that it cites last.
fn warnings(events: &str) -> Vec<(CauseKind, &str)> {
    let report = check(&format!("{ELECTED}; {events}"));
    let cited = |line: usize| events.split("; ").nth(line - 7).unwrap();
    Vec::from_iter(
        report
            .warnings
            .iter()
            .map(|warning| (warning.kind, cited(warning.events.last().unwrap().line))),
    )
}

#[test]
fn a_broken_rule_is_a_warning_that_cites_its_line() {
    use CauseKind::*;

    let second_term =
        "3 candidate 2 3; 1 votes 2 3; 3 leader 2 3; 3 append 1 2 c; 3 append 2 2 d; 2 append 1 1 a; 2 follower 2";
    for (kind, before, wrong, after) in [
        (DoubleVote, "3 candidate 1 3", "2 votes 1 3", "2 crash"),
        (ForgottenVote, "2 send 1 Reply; 2 restart", "2 votes 1 null", "2 crash"),
        (ForgottenVote, "1 crash", "2 votes 1 null", "2 append 1 1 a"),
        (
            TermWentBack,
            "2 append 1 1 a; 2 apply 1 a; 2 restart",
            "2 follower 0",
            "2 crash",
        ),
        (
            OutdatedVote,
            "2 append 1 1 a; 3 candidate 2 3",
            "2 votes 2 3",
            "2 crash",
        ),
        (
            TooFewVotes,
            "3 candidate 2 3",
            "3 leader 2 3",
            "1 follower 3; 2 follower 3",
        ),
        (NoStepDown, "3 candidate 2 3", "1 leader 2 null", "1 append 1 2 a"),
        (UnmatchedAppend, second_term, "2 append 2 2 d", "2 commit 1"),
        (StaleAppend, "2 follower 2; 2 append 1 2 b", "2 append 1 1 a", "2 crash"),
        (
            StaleAppend,
            "2 follower 2; 2 append 1 2 b",
            "2 truncate 1",
            "2 append 1 1 a",
        ),
        (StaleCommit, second_term, "2 commit 1", "2 crash"),
        (Truncation, "2 append 1 1 a", "2 truncate 1", "2 crash"),
        (
            Truncation,
            "2 append 1 1 a; 2 append 2 1 b; 2 follower 2",
            "2 append 1 1 a",
            "2 crash",
        ),
        (
            SnapshotTruncation,
            "2 append 1 1 a; 2 append 2 1 b; 2 snapshot 1 1",
            "2 truncate 2",
            "2 crash",
        ),
        (LostInRestart, "2 append 1 1 a; 2 apply 1 a", "2 restart 0", "2 crash"),
        (
            OldTermCommit,
            "1 append 1 1 a; 1 candidate 2 1; 1 leader 2 1",
            "1 commit 1",
            "1 crash",
        ),
        (
            MinorityCommit,
            "1 append 1 1 a; 2 append 1 1 a; 1 append 2 1 b",
            "1 commit 2",
            "2 follower 2; 3 follower 2",
        ),
        (CommitWentBack, "2 append 1 1 a; 2 commit 1", "2 commit 0", "2 crash"),
        (CommitBeyondLog, "2 append 1 1 a", "2 commit 2", "2 crash"),
        (
            UncommittedApply,
            "2 commit 0; 2 append 1 1 a",
            "2 apply 1 a",
            "2 append 2 1 b",
        ),
    ] {
        assert_eq!(warnings(&format!("{before}; {wrong}; {after}")), [(kind, wrong)]);
    }
}

#[test]
fn legal_steps_that_resemble_mistakes_are_no_warnings() {
    for events in [
        // A crash loses what the node has not acted on.
        "2 restart; 2 votes 1 null; 2 votes 1 3",
        "2 append 1 1 a; 2 restart 0; 2 follower 0",
        // The voters' lines may go on after the trace.
        "3 candidate 2 3; 3 leader 2 3; 3 append 1 2 a; 3 commit 1",
        // Node 4 is missing, and may have voted.
        "3 candidate 2 3; 3 send 1 RV; 3 send 4 RV; 3 leader 2 3; 1 follower 3; 2 follower 3",
        "2 append 1 1 a; 2 follower 2; 2 truncate 1",
        "2 follower 1; 2 append 1 1 a",
        "3 votes 1 0; 3 votes 1 1",
        "1 append 1 1 a; 1 candidate 2 1; 1 leader 2 1; 1 append 2 2 b; 1 commit 1; 1 apply 1 a; 1 commit 2",
        "2 commit 0; 2 append 1 1 a; 2 apply 1 a; 2 commit 1",
    ] {
        assert_eq!(warnings(events), [], "{events}");
    }
}

#[test]
fn term_role_and_vote_may_be_printed_one_by_one_in_any_order() {
    for order in [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]] {
        let change = |node, mut state: [&str; 3], target: [&'static str; 3]| {
            order.map(|field| {
                state[field] = target[field];
                format!("{node} {}", state.join(" "))
            })
        };
        let candidacy = change(2, ["follower", "1", "1"], ["candidate", "2", "2"]).join("; ");
        let deposed = change(1, ["leader", "1", "1"], ["follower", "2", "null"]);
        for (printed, end) in [(1, "1 crash"), (2, "3 crash"), (3, "1 votes 2 2")] {
            let deposed = deposed[..printed].join("; ");
            let report = check(&format!(
                "{ELECTED}; {candidacy}; 3 votes 2 2; 2 leader 2 2; {deposed}; {end}"
            ));
            assert!(report.ok && report.warnings.is_empty(), "{order:?}: {report}");
        }
    }
}

#[test]
fn the_first_broken_rule_is_the_cause_of_the_damage_that_follows() {
    let kind = |events: &str| {
        cause(&format!("{ELECTED}; 1 append 1 1 a; 2 append 1 1 a; {events}"))
            .unwrap()
            .0
    };
    assert_eq!(
        kind("1 commit 1; 3 candidate 2 3; 2 votes 2 3; 3 leader 2 3"),
        CauseKind::OutdatedVote
    );
    let second_term = "2 candidate 2 2; 3 votes 2 2; 2 leader 2 2";
    assert_eq!(
        kind(&format!("1 append 2 1 b; 1 commit 2; {second_term}")),
        CauseKind::MinorityCommit
    );
    assert_eq!(
        kind(&format!("{second_term}; 1 leader 2 1; 1 append 2 2 b")),
        CauseKind::NoStepDown
    );
    let unchecked = "2 append 2 2 c; 2 append 3 2 d; 2 commit 2; 1 follower 2; 1 commit 2; 1 append 3 2 d";
    assert_eq!(
        kind(&format!("1 append 2 1 b; {second_term}; {unchecked}")),
        CauseKind::UnmatchedAppend
    );
}

#[test]
fn an_incomplete_trace_says_what_it_lacks() {
    let whole = format!("{ELECTED}; 1 append 1 1 a; 2 append 1 1 a; 1 commit 1");
    assert_eq!(check(&whole).gaps, []);
    for (gap, old, new) in [
        (Gap::NoLeader, "1 leader 1 1", "3 crash"),
        (Gap::NoVotes, "2 votes 1 1", "2 follower 1"),
        (Gap::NoEntries, "2 append 1 1 a", "3 crash"),
        (Gap::NoCommits, "1 commit 1", "3 crash"),
        (Gap::MissingNodes, "3 follower 0", "3 votes 1 4"),
        (Gap::LateStart, "3 follower 0", "3 follower 2"),
    ] {
        let report = check(&whole.replace(old, new));
        assert_eq!(report.gaps, [gap]);
        assert!(
            report
                .to_string()
                .ends_with(&format!("too incomplete to check every rule: {gap}."))
        );
    }
    assert_eq!(files(&[&whole, "3 follower 1"]).check().gaps, [Gap::SplitNode]);
}

#[test]
fn a_leader_that_takes_a_higher_term_and_keeps_sending_has_not_stepped_down() {
    let deposed = format!("{ELECTED}; 2 candidate 2 2; 3 votes 2 2; 2 leader 2 2; 1 leader 2 null");
    let heartbeats = "; 1 send 2 Append; 1 send 3 Append".repeat(3);
    for end in ["", "; 1 follower 2"] {
        assert_eq!(first(&format!("{deposed}; 1 send 2 Reply; 1 send 3 Append{end}")), None);
        let events = format!("{deposed}{heartbeats}{end}");
        assert_eq!(first(&events).unwrap().0, Property::ElectionSafety);
        assert_eq!(cause(&events).unwrap().0, CauseKind::NoStepDown);
    }
}

#[test]
fn a_cause_cites_the_harmful_rule_violation_and_skips_a_harmless_one() {
    let harmless = "1 leader 2 1; 1 append 1 2 a; 2 candidate 3 2; 1 votes 3 2; 2 leader 3 2";
    let events = format!("{ELECTED}; {harmless}; 3 leader 4 3; 2 leader 4 2; 2 append 1 4 b");
    assert_eq!(cause(&events), Some((CauseKind::NoStepDown, vec![11, 13])));
}
