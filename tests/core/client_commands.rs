//! Commands that the table lacks or contradicts, scripts in batches, and the commands that cannot be right.

use crate::client_guarantees::{net, only_error, pipeline, results};
use crate::client_options::{URLS, servers};
use crate::client_servers::Net;

fn described(name: &str, arity: i32, flag: &str, first_key: u8) -> String {
    format!("*1\r\n*6\r\n+{name}\r\n:{arity}\r\n*1\r\n+{flag}\r\n:{first_key}\r\n:{first_key}\r\n:1\r\n")
}

/// Servers of a later release, with modules.
fn newer(address: &str, command: &str) -> Option<String> {
    Some(match command.strip_prefix("COMMAND INFO ") {
        Some(name @ "json.set") => described(name, -4, "write", 1),
        Some(name @ "json.mget") => described(name, -3, "readonly", 1),
        Some(name @ "ft.search") => described(name, -3, "readonly", 0),
        Some(name @ "bwait") => described(name, 2, "blocking", 1),
        Some(name @ "strlen") => described(name, -2, "readonly", 1),
        Some(name @ "exec") => described(name, -1, "movablekeys", 0),
        Some("listen") => described("subscribe", -2, "pubsub", 0),
        Some(_) => "*1\r\n_\r\n".into(),
        None if command.starts_with("BWAIT") => return None,
        None => return servers(address, command),
    })
}

fn with_option(url: &str, option: &str) -> String {
    format!("{url}{}{option}", if url.contains('?') { '&' } else { '?' })
}

fn sent(net: &Net, start: &str) -> Vec<String> {
    let commands = net.asked.iter().filter_map(|asked| Some(asked.split_once(": ")?.1));
    commands
        .filter(|command| command.starts_with(start))
        .map(String::from)
        .collect()
}

fn connected(url: &str) -> Net {
    let mut net = net(url);
    net.hello = "%1\r\n+role\r\n+master\r\n";
    net.submit("GET bar");
    assert!(net.settle(&mut servers)[0].1.is_ok());
    net.asked.clear();
    net
}

#[test]
fn an_unknown_command_is_asked_for_once_and_keeps_its_place() {
    for url in URLS {
        let mut net = net(url);
        let requests = ["JSON.SET bar $ 1", "SET bar 2", "JSON.SET bar $ 3"].map(|command| net.submit(command));
        let cancelled = net.submit("SET bar 4");
        net.client.cancel(cancelled, 0).unwrap();
        let ended = net.settle(&mut newer);
        assert_eq!(
            Vec::from_iter(ended.iter().map(|(request, _)| *request)),
            requests,
            "{url}"
        );
        net.submit("json.set bar $ 5");
        assert_eq!(results(net.settle(&mut newer)), ["OK"]);
        assert_eq!(sent(&net, "COMMAND"), ["COMMAND INFO json.set"], "{url}");
        let values = sent(&net, "").into_iter().filter(|command| command.contains(" bar "));
        assert_eq!(
            String::from_iter(values.filter_map(|command| command.chars().last())),
            "1235",
            "{url}"
        );
        assert_eq!((net.client.stats().in_flight, net.client.waiting()), (0, 0));
    }
}

#[test]
fn a_command_that_the_server_calls_blocking_gets_its_own_connection() {
    for url in URLS {
        let mut net = connected(url);
        let worker = net.submit("BWAIT bar");
        net.submit("SET bar 1");
        assert_eq!(results(net.settle(&mut newer)), ["OK"], "{url}");
        assert_eq!(sent(&net, "BWAIT"), ["BWAIT bar"]);
        let links = net.links.len();
        net.client.cancel(worker, 0).unwrap();
        net.settle(&mut newer);
        assert_eq!(net.links.len(), links - 1, "{url}");
    }
}

#[test]
fn another_name_of_subscribe_is_refused() {
    let mut net = net(URLS[0]);
    net.submit("LISTEN news");
    assert_eq!(only_error(net.settle(&mut newer)).code(), "changes_connection");
}

#[test]
fn under_a_prefix_a_command_gets_it_by_the_servers_answer_or_is_refused() {
    for url in URLS {
        let mut net = net(&with_option(url, "key_prefix={bar}:"));
        for command in ["JSON.SET k $ 1", "STRLEN k NEW"] {
            net.submit(command);
            assert_eq!(results(net.settle(&mut newer)), ["OK"], "{url}");
        }
        assert_eq!(
            [sent(&net, "JSON"), sent(&net, "STRLEN")].concat(),
            ["JSON.SET {bar}:k $ 1", "STRLEN {bar}:k NEW"]
        );
        for command in ["NOSUCH theirs", "FT.SEARCH theirs *", "JSON.MGET k theirs $"] {
            net.submit(command);
            assert_eq!(
                only_error(net.settle(&mut newer)).code(),
                "invalid_argument",
                "{url} {command}"
            );
        }
        let session = net.client.session();
        net.client.submit_in(session, &["EXEC", "NX", "theirs"], 0).unwrap();
        assert_eq!(only_error(net.settle(&mut newer)).code(), "invalid_argument");
        assert!(net.asked.iter().all(|asked| !asked.contains("theirs")));
    }
}

#[test]
fn a_call_that_waits_for_an_answer_keeps_its_deadline_and_has_not_run() {
    for url in URLS {
        let mut net = connected(&with_option(url, "timeout_ms=500"));
        net.submit("JSON.SET bar $ 1");
        let mut silent =
            |address: &str, command: &str| servers(address, command).filter(|_| !command.starts_with("COMMAND"));
        assert_eq!(net.wait(499, &mut silent), []);
        let error = only_error(net.wait(1, &mut silent));
        assert_eq!((error.code(), error.may_be_done()), ("timed_out", false), "{url}");

        let mut net = self::net(url);
        net.submit("JSON.SET bar $ 1");
        assert!(!only_error(net.wait(20_000, &mut |_, _| None)).may_be_done());
        assert_eq!(net.client.stats().in_flight, 0);
    }
}

#[test]
fn a_batch_sends_a_scripts_source_once_to_each_server() {
    let run = format!("EVAL {} 1 bar", "x".repeat(200));
    let argv = Vec::from_iter(run.split(' '));
    for url in URLS {
        let mut net = connected(url);
        pipeline(&mut net, &[run.as_str(); 50]);
        assert_eq!(results(net.settle(&mut servers)), ["OK"; 50], "{url}");
        assert_eq!(
            [sent(&net, "SCRIPT LOAD"), sent(&net, "EVAL "), sent(&net, "EVALSHA")].map(|it| it.len()),
            [1, 0, 50]
        );

        net.asked.clear();
        net.client.submit_transaction(&vec![argv.clone(); 50], 0).unwrap();
        net.settle(&mut servers);
        assert_eq!(
            [sent(&net, "EVAL "), sent(&net, "EVALSHA")].map(|it| it.len()),
            [1, 49],
            "{url}"
        );
    }
}

#[test]
fn a_redirected_script_is_loaded_on_its_new_node_and_one_that_does_not_compile_says_so() {
    let run = format!("EVAL {} 1 bar", "x".repeat(200));
    let mut net = connected("redis-cluster://a:1");
    pipeline(&mut net, &[run.as_str(); 2]);
    let ended = net.settle(&mut |address, command| match (address, command.split(' ').next()?) {
        ("a:1", "EVALSHA") => Some("-MOVED 5061 b:1\r\n".into()),
        (_, "EVALSHA") => Some("-NOSCRIPT No matching script.\r\n".into()),
        (_, "SCRIPT") => Some("-ERR Error compiling script\r\n".into()),
        _ => servers(address, command),
    });
    assert!(
        ended.len() == 2
            && ended
                .iter()
                .all(|(_, reply)| reply.as_ref().unwrap().contains("compiling")),
        "{ended:?}"
    );
    assert!(net.asked.iter().any(|asked| asked.starts_with("b:1: SCRIPT LOAD")));
}

#[test]
fn what_cannot_keep_its_meaning_is_refused() {
    for url in URLS {
        let client = &mut net(url).client;
        let blocked = client.submit_transaction(&[vec!["BLPOP", "bar", "0"]], 0);
        assert!(blocked.unwrap_err().to_string().contains("does not wait"));
        for scan in [&["SCAN", "17"][..], &["HSCAN", "bar", "17"]] {
            assert_eq!(client.submit(scan, 0).unwrap_err().code(), "invalid_argument");
            assert!(client.submit_to("a:1", scan, 0).is_ok());
        }
        assert_eq!(
            client
                .submit(&["HIMPORT", "PREPARE", "name", "field"], 0)
                .unwrap_err()
                .code(),
            "changes_connection"
        );
        assert!(client.submit(&["MSET", "{a}1", "1", "{a}2", "2"], 0).is_ok());
        let split = client.submit(&["MSET", "foo", "1", "bar", "2"], 0).err();
        assert_eq!(
            split.map(|error| error.code()),
            url.contains("cluster").then_some("cross_slot")
        );
    }
}

#[test]
fn a_cached_field_or_member_ends_with_its_own_lifetime() {
    for (read, reply, query) in [
        ("HGET k f", "+1\r\n", "HPTTL k FIELDS 1 f"),
        ("HGETALL k", "%2\r\n+f\r\n+1\r\n+g\r\n+2\r\n", "HPTTL k FIELDS 2 f g"),
        ("SMEMBERS k", "~1\r\n+m\r\n", "SPTTL k MEMBERS 1 m"),
    ] {
        for (lifetimes, expected) in [
            ("*2\r\n:-1\r\n:300\r\n", [1, 1, 2]),
            ("-ERR unknown command\r\n", [1, 1, 1]),
            ("-NOPERM\r\n", [1, 2, 3]),
        ] {
            let mut net = net("redis://a:1?cache_mb=1");
            let reads = [0, 299, 300].map(|now| {
                net.now = now;
                net.submit(read);
                net.settle(&mut |_, command| {
                    Some(match command {
                        "PTTL k" => ":-1\r\n".into(),
                        _ if command == query => lifetimes.into(),
                        _ => reply.into(),
                    })
                });
                sent(&net, read).len()
            });
            assert_eq!(reads, expected, "{read} {lifetimes}");
        }
    }
}
