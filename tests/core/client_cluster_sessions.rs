//! A cluster's session whose first commands have no key.

use crate::client_guarantees::{connected, net, only_error, results};
use crate::client_servers::{Answer, Net, cluster};

/// `foo` belongs to `b`. A session without a key starts at `a`.
fn servers(address: &str, command: &str) -> Option<String> {
    match address {
        _ if command.ends_with("BAD") => Some("-ERR syntax error\r\n".into()),
        "a:1" if command.contains("foo") => Some("-MOVED 12182 b:1\r\n".into()),
        _ => cluster(address, command),
    }
}

/// Returns the results of a session's commands, and what `a` and `b` have received.
fn run(commands: &str, is_pipelined: bool, answer: Answer<'_>) -> (Vec<String>, [String; 2]) {
    let mut net = connected("redis-cluster://a:1?seed=2");
    net.asked.clear();
    let (session, mut replies) = (net.client.session(), Vec::new());
    for command in commands.split(',') {
        let argv = Vec::from_iter(command.split(' '));
        net.client.submit_in(session, &argv, net.now).unwrap();
        if !is_pipelined {
            replies.extend(net.settle(answer));
        }
    }
    replies.extend(net.settle(answer));
    assert_eq!(replies.len(), commands.split(',').count());
    (results(replies), ["a:1: ", "b:1: "].map(|node| received(&net, node)))
}

fn received(net: &Net, node: &str) -> String {
    let asked = net.asked.iter().filter_map(|asked| asked.strip_prefix(node));
    Vec::from_iter(asked.filter(|it| *it != "CLUSTER SLOTS")).join(",")
}

#[test]
fn a_transaction_moves_whole_to_the_node_of_its_first_key() {
    let transaction = "MULTI,PUBLISH c 1,PING,SET foo 1,EXEC";
    for before in ["", "ECHO 1,", "MULTI,ECHO 1,EXEC,"] {
        for is_pipelined in [false, true] {
            let (_, [a, b]) = run(&format!("{before}{transaction}"), is_pipelined, &mut servers);
            assert_eq!(b, transaction);
            assert_eq!(a, format!("{before}{}", transaction.replace("EXEC", "DISCARD")));
        }
    }
}

#[test]
fn the_first_key_may_follow_an_unanswered_or_failed_command() {
    for (commands, is_pipelined) in [("PING,WATCH foo,GET foo", true), ("BAD,WATCH foo,GET foo", false)] {
        assert_eq!(run(commands, is_pipelined, &mut servers).1[1], "WATCH foo,GET foo");
    }
}

#[test]
fn an_error_before_a_pipelined_transaction_does_not_stop_it() {
    let (_, [_, b]) = run("BAD,MULTI,SET foo 1,EXEC", true, &mut servers);
    assert_eq!(b, "MULTI,SET foo 1,EXEC");
}

#[test]
fn a_moved_transaction_follows_ask_with_all_its_commands() {
    let transaction = "MULTI,PING,SET foo 1,EXEC";
    for redirected in ["SET foo 1", "EXEC"] {
        let mut at_target = Vec::new();
        run(transaction, false, &mut |address, command| {
            if address == "c:1" && !command.is_empty() {
                at_target.push(command.to_owned());
            }
            match address == "b:1" && command == redirected {
                true => Some("-ASK 12182 c:1\r\n".into()),
                false => servers(address, command),
            }
        });
        assert_eq!(at_target.join(","), format!("ASKING,{transaction}"));
    }
}

#[test]
fn a_session_with_an_earlier_key_or_a_failed_transaction_does_not_move() {
    for commands in [
        "WATCH bar,MULTI,PING,SET foo 1",
        "MULTI,PING,GET bar,SET foo 1",
        "MULTI,BAD,SET foo 1",
        "MULTI,DISCARD BAD,SET foo 1",
    ] {
        let (replies, [_, b]) = run(commands, false, &mut servers);
        assert_eq!(
            (replies.last().unwrap().as_str(), &*b),
            ("session_lost", ""),
            "{commands}"
        );
    }
}

#[test]
fn a_session_whose_slot_has_moved_says_so() {
    let mut net = connected("redis-cluster://a:1");
    let session = net.client.session();
    net.client.submit_in(session, &["WATCH", "bar"], net.now).unwrap();
    net.settle(&mut servers);
    net.client.submit_in(session, &["GET", "bar"], net.now).unwrap();
    let error = only_error(net.settle(&mut |address, command| match command {
        "GET bar" => Some("-MOVED 5061 b:1\r\n".into()),
        _ => cluster(address, command),
    }));
    assert!(matches!(error, quorate::client::Error::SessionMoved { .. }), "{error}");
    assert!(error.to_string().ends_with("slot 5061 belongs to b:1"), "{error}");
}

#[test]
fn no_write_runs_after_its_multi_was_cancelled_with_another_command() {
    let mut net = connected("redis-cluster://a:1");
    let session = net.client.session();
    let [_, first, _] = [&["MULTI"][..], &["INCR", "foo"], &["DEL", "foo"]]
        .map(|argv| net.client.submit_in(session, argv, net.now).unwrap());
    net.client.cancel(first, net.now).unwrap();
    assert!(results(net.settle(&mut servers)).contains(&"session_lost".into()));
    assert_eq!(received(&net, "b:1: "), "");
}

#[test]
fn a_session_without_a_key_goes_to_a_primary() {
    let [a, r] = ["a", "r"].map(|host| format!("*3\r\n+{host}\r\n:1\r\n+{host}\r\n"));
    for seed in 1..=2 {
        let mut net = net(&format!("redis-cluster://a:1?seed={seed}"));
        let session = net.client.session();
        net.client.submit_in(session, &["ROLE"], net.now).unwrap();
        net.settle(&mut |address, command| match command {
            "CLUSTER SLOTS" => Some(format!("*1\r\n*4\r\n:0\r\n:16383\r\n{a}{r}")),
            _ => cluster(address, command),
        });
        assert_eq!(received(&net, "a:1: "), "ROLE");
    }
}

#[test]
fn scripts_functions_and_flushes_before_the_first_key_reach_its_node() {
    for first in ["SCRIPT LOAD x", "FUNCTION LOAD x", "FUNCTION DELETE x", "FLUSHDB"] {
        for is_pipelined in [false, true] {
            let commands = format!("ECHO 1,{first},ECHO 2,SCRIPT FLUSH,GET foo");
            let (_, [a, b]) = run(&commands, is_pipelined, &mut servers);
            assert_eq!(a.trim_end_matches(",GET foo"), commands.trim_end_matches(",GET foo"));
            assert_eq!(b, format!("{first},SCRIPT FLUSH,GET foo"));
        }
    }
}

#[test]
fn kills_and_later_scripts_stay_on_one_node_and_a_later_flush_is_refused() {
    for commands in ["SCRIPT KILL", "GET bar,SCRIPT LOAD 1"] {
        assert_eq!(run(commands, true, &mut servers).1, [commands, ""]);
    }
    let mut net = connected("redis-cluster://a:1");
    let session = net.client.session();
    submit_all(&mut net, session, "GET bar");
    assert!(net.client.submit_in(session, &["FLUSHDB"], net.now).is_err());
}

#[test]
fn dbsize_before_the_first_key_covers_every_primary() {
    let (replies, _) = run(
        "DBSIZE,FLUSHDB,GET bar",
        true,
        &mut |address, command| match command == "DBSIZE" {
            true => Some(if address == "a:1" { ":2\r\n" } else { ":1\r\n" }.into()),
            false => servers(address, command),
        },
    );
    assert_eq!(replies, ["3", "OK", "a"]);
}

#[test]
fn no_write_overtakes_a_flush_that_a_node_has_not_answered() {
    for ending in ["cancel", "timeout", "end"] {
        let mut net = connected("redis-cluster://a:1?seed=2&timeout_ms=100");
        let session = net.client.session();
        let flush = net.client.submit_in(session, &["FLUSHDB"], net.now).unwrap();
        let mut slow = |at: &str, command: &str| servers(at, command).filter(|_| (at, command) != ("b:1", "FLUSHDB"));
        assert_eq!(net.settle(&mut slow), []);
        net.now += 50;
        net.client.submit_in(session, &["SET", "foo", "1"], net.now).unwrap();
        assert_eq!(net.settle(&mut slow), []);
        net.now += 50;
        match ending {
            "cancel" => net.client.cancel(flush, net.now).unwrap(),
            "timeout" => net.client.tick(net.now),
            _ => net.client.end_session(session, net.now).unwrap(),
        }
        let last = results(net.settle(&mut slow)).pop();
        assert_eq!(last.as_deref(), (ending != "end").then_some("session_lost"));
        assert!(!net.asked.iter().any(|asked| asked.contains("SET foo")));
        assert_eq!(net.client.stats().in_flight, 0);
    }
}

#[test]
fn a_backlogged_session_ends_if_its_multi_is_cancelled() {
    let mut net = net("redis-cluster://a:1");
    let mut session = net.client.session();
    let mut others = Vec::new();
    for _ in 0..200 {
        net.client.submit_in(session, &["PING"], net.now).unwrap();
        others.push(std::mem::replace(&mut session, net.client.session()));
    }
    let [multi, _] =
        [&["MULTI"][..], &["DEL", "foo"]].map(|argv| net.client.submit_in(session, argv, net.now).unwrap());
    net.client.cancel(multi, net.now).unwrap();
    for other in others {
        net.client.end_session(other, net.now).unwrap();
    }
    assert_eq!(results(net.settle(&mut servers)), ["session_lost"]);
}

#[test]
fn a_session_goes_on_after_all_or_some_nodes_refuse_a_function() {
    for (refusing, expected) in [("", "ERR exists"), ("b", "parts_failed")] {
        let (replies, _) = run("FUNCTION LOAD x,GET foo", true, &mut |address, command| match command
            == "FUNCTION LOAD x"
            && address.starts_with(refusing)
        {
            true => Some("-ERR exists\r\n".into()),
            false => servers(address, command),
        });
        assert!(replies[0].contains(expected) && replies[1] == "b", "{replies:?}");
    }
}

fn submit_all(net: &mut Net, session: u64, commands: &str) -> Vec<u64> {
    let commands = commands.split(',').map(|command| Vec::from_iter(command.split(' ')));
    Vec::from_iter(commands.map(|argv| net.client.submit_in(session, &argv, net.now).unwrap()))
}

#[test]
fn a_pipelined_transaction_does_not_commit_without_a_cancelled_command() {
    for (url, ahead) in [
        ("redis://a:1", 0),
        ("redis-cluster://a:1", 0),
        ("redis-cluster://a:1", 200),
    ] {
        for (cancelled, commits) in [(1, true), (4, false)] {
            let (mut net, mut others) = (net(url), Vec::new());
            for nth in 0..ahead {
                others.push(net.client.session());
                submit_all(&mut net, others[nth], "PING");
            }
            let session = net.client.session();
            let requests = submit_all(&mut net, session, "GET bar,PING,MULTI,DECR bar,INCR bar,EXEC");
            net.client.cancel(requests[cancelled], net.now).unwrap();
            for other in others {
                net.client.end_session(other, net.now).unwrap();
            }
            assert_eq!(net.settle(&mut servers).len(), 5);
            assert_eq!(received(&net, "a:1: ").contains("EXEC"), commits, "{url} {ahead}");
        }
    }
}

#[test]
fn no_command_joins_a_transaction_whose_exec_was_cancelled() {
    let mut net = connected("redis-cluster://a:1");
    let session = net.client.session();
    let exec = submit_all(&mut net, session, "MULTI,INCR bar,EXEC")[2];
    net.client.cancel(exec, net.now).unwrap();
    let refused = net.client.submit_in(session, &["GET", "bar"], net.now);
    assert_eq!(refused.unwrap_err().code(), "session_lost");
    submit_all(&mut net, session, "DISCARD,GET bar");
    assert_eq!(results(net.settle(&mut servers)).last().unwrap(), "a");
}

#[test]
fn cancelling_a_blocked_command_closes_its_sessions_connection() {
    for (commands, is_closed) in [("BLPOP bar 0", true), ("MULTI,BLPOP bar 0", false), ("GET bar", false)] {
        let mut net = connected("redis-cluster://a:1");
        let mut slow = |at: &str, command: &str| servers(at, command).filter(|_| !command.contains("bar"));
        let session = net.client.session();
        let last = submit_all(&mut net, session, commands).pop().unwrap();
        net.settle(&mut slow);
        let links = net.links.len();
        net.client.cancel(last, net.now).unwrap();
        net.settle(&mut slow);
        assert_eq!(net.links.len() < links, is_closed, "{commands}");
    }
}

#[test]
fn a_malformed_multi_or_discard_does_not_change_whether_a_flush_is_refused() {
    assert_eq!(run("MULTI BAD,FLUSHDB", true, &mut servers).1[1], "FLUSHDB");
    let mut net = connected("redis-cluster://a:1?seed=2");
    let session = net.client.session();
    submit_all(&mut net, session, "MULTI,DISCARD BAD");
    net.settle(&mut servers);
    assert!(net.client.submit_in(session, &["FLUSHDB"], net.now).is_err());
}

#[test]
fn a_session_without_a_key_tries_each_primary() {
    for (dead, expected) in [("a", "OK"), ("b", "OK"), ("", "timed_out")] {
        let mut net = connected("redis-cluster://a:1?seed=2");
        let session = net.client.session();
        submit_all(&mut net, session, "PUBLISH c 1");
        let replies = net.wait(if dead.is_empty() { 60_000 } else { 1_000 }, &mut |at, command| {
            servers(at, command).filter(|_| !at.starts_with(dead))
        });
        assert_eq!(results(replies), [expected]);
    }
}
