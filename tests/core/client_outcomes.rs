//! A way of calling has the same outcome under all three kinds of URL, and what cannot be right is refused.

use quorate::client::Error;

use crate::client_failover_time::lose;
use crate::client_guarantees::{Ended, net, only_error, pipeline, results};
use crate::client_options::{URLS, servers};
use crate::client_servers::Net;

const PURCHASE: [&str; 5] = ["WATCH bar", "GET bar", "MULTI", "SET bar 1", "EXEC"];

fn down(address: &str, command: &str) -> Option<String> {
    servers(address, command).filter(|_| address != "a:1")
}

fn connected(url: &str) -> Net {
    let mut net = net(url);
    net.hello = "%1\r\n+role\r\n+master\r\n";
    net.submit("GET bar");
    assert!(net.settle(&mut servers)[0].1.is_ok());
    net
}

fn submit_in(net: &mut Net, session: u64, command: &str) -> Result<u64, Error> {
    net.client
        .submit_in(session, &Vec::from_iter(command.split(' ')), net.now)
}

/// Runs a purchase up to the command `last`, whose server gives `reply`. Returns the session, and what has ended.
fn purchase(net: &mut Net, last: &str, reply: &str) -> (u64, Ended) {
    let session = net.client.session();
    for command in PURCHASE {
        submit_in(net, session, command).unwrap();
        let ended = net.settle(&mut |address, asked| {
            if asked == last {
                Some(reply.into())
            } else {
                servers(address, asked)
            }
        });
        if command == last {
            return (session, ended);
        }
        assert!(ended[0].1.is_ok(), "{ended:?}");
    }
    unreachable!("{last}")
}

#[test]
fn a_lost_connection_loses_a_session_until_its_exec_has_left() {
    for url in URLS {
        for last in PURCHASE {
            let mut net = connected(url);
            assert_eq!(purchase(&mut net, last, "").1, []);
            lose(&mut net, "a:1");
            let error = only_error(net.settle(&mut servers));
            let expected = if last == "EXEC" {
                ("unknown_outcome", true)
            } else {
                ("session_lost", false)
            };
            assert_eq!((error.code(), error.may_be_done()), expected, "{url}, {last}: {error}");
        }
    }
}

#[test]
fn queued_commands_share_the_outcome_of_an_exec_that_was_sent_with_them() {
    for url in URLS {
        let mut net = connected(url);
        let (session, _) = purchase(&mut net, "MULTI", "+OK\r\n");
        for command in ["SET bar 1", "EXEC"] {
            submit_in(&mut net, session, command).unwrap();
        }
        net.settle(&mut |_, _| Some(String::new()));
        lose(&mut net, "a:1");
        assert_eq!(results(net.settle(&mut servers)), ["unknown_outcome"; 2], "{url}");
    }
}

#[test]
fn a_temporary_rejection_loses_a_session_and_the_next_one_backs_off() {
    let rejections = [
        ("GET bar", "-LOADING Redis is loading the dataset in memory\r\n"),
        (
            "SET bar 1",
            "-READONLY You can't write against a read only replica.\r\n",
        ),
        (
            "EXEC",
            "-EXECABORT Transaction discarded because of: READONLY You can't write against a read only replica.\r\n",
        ),
    ];
    for url in URLS {
        for (last, rejection) in rejections {
            let mut net = connected(url);
            let (session, ended) = purchase(&mut net, last, rejection);
            let error = only_error(ended);
            assert_eq!(
                (error.code(), error.may_be_done()),
                ("session_lost", false),
                "{url}: {error}"
            );
            net.client.end_session(session, net.now).unwrap();
            let next = net.client.session();
            submit_in(&mut net, next, "WATCH bar").unwrap();
            assert_eq!(net.settle(&mut servers), [], "{url}, {last}");
            assert_eq!(results(net.wait(20, &mut servers)), ["OK"], "{url}, {last}");
        }
    }
}

#[test]
fn a_session_on_a_server_that_was_always_a_replica_gets_its_error() {
    let mut net = net(URLS[0]);
    net.hello = "%1\r\n+role\r\n+replica\r\n";
    let (_, ended) = purchase(
        &mut net,
        "SET bar 1",
        "-READONLY You can't write against a read only replica.\r\n",
    );
    assert!(results(ended)[0].contains("READONLY"));
}

#[test]
fn a_new_session_waits_for_its_server() {
    for url in URLS {
        let mut net = connected(url);
        lose(&mut net, "a:1");
        let session = net.client.session();
        submit_in(&mut net, session, "WATCH bar").unwrap();
        assert_eq!(net.wait(30_000, &mut down), [], "{url}");
        assert_eq!(results(net.wait(2_000, &mut servers)), ["OK"], "{url}");
    }
}

#[test]
fn a_write_that_times_out_may_be_done_exactly_if_it_was_sent() {
    for url in URLS {
        for is_sent in [false, true] {
            for is_pipeline in [false, true] {
                let mut net = connected(&format!("{url}&timeout_ms=400"));
                if !is_sent {
                    lose(&mut net, "a:1");
                    net.hello = "";
                }
                pipeline(&mut net, &["GET bar", "SET bar 1"][usize::from(!is_pipeline)..]);
                let mut silent = |address: &str, command: &str| {
                    if command.contains("bar") {
                        Some(String::new())
                    } else {
                        servers(address, command)
                    }
                };
                let ended = net.wait(400, &mut silent);
                assert_eq!(ended.len(), 1 + usize::from(is_pipeline), "{url}");
                for (_, result) in ended {
                    let error = result.unwrap_err();
                    assert_eq!(
                        (error.code(), error.may_be_done()),
                        ("timed_out", is_sent),
                        "{url}, {is_pipeline}: {error}"
                    );
                }
            }
        }
    }
}

#[test]
fn a_clusters_transaction_refuses_a_command_for_all_shards() {
    for command in ["KEYS *", "DBSIZE", "FLUSHDB", "SCAN 0", "SCRIPT FLUSH"] {
        for url in URLS {
            let (mut net, argv) = (connected(url), Vec::from_iter(command.split(' ')));
            let session = net.client.session();
            submit_in(&mut net, session, "MULTI").unwrap();
            for result in [
                net.client.submit_transaction(&[argv], 0),
                submit_in(&mut net, session, command),
            ] {
                let is_refused = result.is_err_and(|error| error.to_string().contains("transaction=False"));
                assert_eq!(is_refused, url.contains("cluster"), "{url}, {command}");
            }
        }
    }
}

#[test]
fn under_a_prefix_no_command_reaches_the_keys_of_others_or_silently_finds_none() {
    let refused = [
        "FLUSHDB",
        "FLUSHALL ASYNC",
        "SWAPDB 0 1",
        "GEORADIUS k 0 0 1 km STORE mine STORE theirs",
        "KEYS app:*",
        "SCAN 0 MATCH app:a*",
    ];
    for url in URLS {
        let mut net = connected(&format!("{url}&key_prefix=app:"));
        let session = net.client.session();
        for command in refused {
            let argv = Vec::from_iter(command.split(' '));
            for result in [net.client.submit(&argv, 0), submit_in(&mut net, session, command)] {
                assert_eq!(
                    result.map_err(|error| error.code()),
                    Err("invalid_argument"),
                    "{url}, {command}"
                );
            }
        }
        net.submit(r"KEYS \app:*");
        net.settle(&mut servers);
        assert!(net.asked.contains(&r"a:1: KEYS app:\app:*".into()), "{:?}", net.asked);
    }
}

fn submit_purchase(net: &mut Net) -> (u64, u64) {
    let (session, _) = purchase(net, "GET bar", "+3\r\n");
    net.asked.clear();
    let commands = [vec!["SET", "bar", "2"], vec!["INCR", "{bar}sold"]];
    (
        session,
        net.client.submit_transaction_in(session, &commands, net.now).unwrap(),
    )
}

#[test]
fn a_sessions_transaction_is_sent_together_and_has_one_outcome() {
    for url in URLS {
        for (reply, expected) in [("", "unknown_outcome"), ("+done\r\n", "done")] {
            let mut net = connected(url);
            let (_, request) = submit_purchase(&mut net);
            let mut ended = net.settle(&mut |address, command| match command {
                "MULTI" => servers(address, command),
                "EXEC" => Some(reply.into()),
                _ => Some(if reply.is_empty() { "" } else { "+QUEUED\r\n" }.into()),
            });
            assert_eq!(
                net.asked,
                ["MULTI", "SET bar 2", "INCR {bar}sold", "EXEC"].map(|it| format!("a:1: {it}")),
                "{url}"
            );
            lose(&mut net, "a:1");
            ended.extend(net.settle(&mut servers));
            assert_eq!(
                (ended[0].0, results(ended)),
                (request, [expected.into()].into()),
                "{url}"
            );
        }
    }
}

#[test]
fn nothing_follows_a_refused_multi_and_the_caller_gets_the_first_error() {
    for url in URLS {
        for (refused, sent) in [("MULTI", 1), ("SET bar 2", 4)] {
            let mut net = connected(url);
            submit_purchase(&mut net);
            let ended = net.settle(&mut |address, command| match command {
                "EXEC" => Some("-EXECABORT Transaction discarded because of previous errors.\r\n".into()),
                _ if command == refused => Some("-NOPERM this command\r\n".into()),
                _ => servers(address, command),
            });
            assert!(
                matches!(&results(ended)[..], [error] if error.contains("NOPERM")),
                "{url}, {refused}"
            );
            assert_eq!(net.asked.len(), sent, "{url}: {:?}", net.asked);
        }
    }
}

#[test]
fn a_loop_of_rejected_sessions_ends_like_a_command() {
    for url in URLS {
        let mut net = connected(&format!("{url}&timeout_ms=5000"));
        let mut loading = |address: &str, command: &str| {
            if command == "GET bar" {
                Some("-LOADING data\r\n".into())
            } else {
                servers(address, command)
            }
        };
        let mut codes = Vec::new();
        while codes.last().is_none_or(|code| code == "session_lost") && codes.len() < 100 {
            let session = net.client.session();
            submit_in(&mut net, session, "GET bar").unwrap();
            let ended = (0..2_000)
                .map(|_| net.wait(1, &mut loading))
                .find(|ended| !ended.is_empty());
            codes.extend(results(ended.unwrap()));
            net.client.end_session(session, net.now).unwrap();
        }
        assert!(
            (10..30).contains(&codes.len()) && codes.last().unwrap() == "unreachable",
            "{url}: {codes:?}"
        );
    }
}

#[test]
fn a_release_is_repeated_until_it_is_answered_and_closing_waits_for_it() {
    let release = ["EVAL", quorate::client::lock::LOCK_RELEASE, "1", "bar", "token"];
    for url in URLS {
        for is_cancelled in [false, true] {
            let mut net = connected(&format!("{url}&timeout_ms=2000"));
            lose(&mut net, "a:1");
            let request = net.client.submit(&release, net.now).unwrap();
            if is_cancelled {
                net.client.cancel(request, net.now).unwrap();
            }
            assert_eq!(net.wait(20_100, &mut down).len(), usize::from(!is_cancelled), "{url}");
            net.submit("BLPOP bar 0");
            assert!(!net.client.wind_down(), "{url}");
            let mut up = |address: &str, command: &str| {
                if command.starts_with("BLPOP") {
                    Some(String::new())
                } else {
                    servers(address, command)
                }
            };
            assert_eq!(net.wait(1_800, &mut up), [], "{url}");
            assert!(
                net.client.wind_down() && net.asked.iter().any(|asked| asked.ends_with("bar token")),
                "{url}"
            );
        }
    }
}

#[test]
fn a_session_that_has_written_does_not_invite_a_new_start() {
    for url in URLS {
        for (exec, code) in [("*1\r\n+OK\r\n", "unknown_outcome"), ("_\r\n", "session_lost")] {
            let mut net = connected(url);
            let (session, _) = purchase(&mut net, "EXEC", exec);
            lose(&mut net, "a:1");
            let error = submit_in(&mut net, session, "WAIT 1 0").unwrap_err();
            assert_eq!(
                (error.code(), error.may_be_done()),
                (code, code != "session_lost"),
                "{url}"
            );
        }
    }
}
