//! `WAIT` when its server is down or replaced, or its connection lacks the earlier writes.

use crate::client_failover_time::lose;
use crate::client_guarantees::{net, only_error, results};
use crate::client_options::{URLS, servers};
use crate::client_servers::Net;

fn up(address: &str, command: &str) -> Option<String> {
    match command.starts_with("WAIT") {
        true => Some(":1\r\n".into()),
        false => servers(address, command),
    }
}

fn down(address: &str, command: &str) -> Option<String> {
    up(address, command).filter(|_| address != "a:1")
}

fn after(url: &str, commands: &[&str]) -> Net {
    let mut net = net(url);
    for command in commands {
        net.submit(command);
        assert!(net.settle(&mut up)[0].1.is_ok());
    }
    net
}

fn disconnected(url: &str) -> Net {
    let mut net = after(url, &["GET bar"]);
    lose(&mut net, "a:1");
    net
}

#[test]
fn an_unsent_wait_backs_off_until_its_server_is_back() {
    for url in URLS {
        let mut net = disconnected(url);
        net.submit("WAIT 1 100");
        assert_eq!(net.wait(30_000, &mut down), [], "{url}");
        let attempts = net.endpoints.iter().filter(|(address, ..)| address == "a:1").count();
        assert!(attempts < 150, "{url}: {attempts}");
        assert_eq!(results(net.wait(2_000, &mut up)), ["1"], "{url}");
    }
}

#[test]
fn an_unsent_wait_times_out_with_the_cause() {
    // Without a deadline, the limit on outages is checked when an attempt fails. With sentinels, one takes 5 s.
    for (command, limit, slack) in [("WAIT 1 100", 60_101, 0), ("WAIT 1 0", 60_000, 7_000)] {
        for url in URLS {
            let mut net = disconnected(url);
            net.submit(command);
            assert_eq!(net.wait(limit - 1, &mut down), [], "{url}");
            let ended = net.wait(1 + slack, &mut down);
            assert_eq!(ended.len(), 1, "{url}: {command}");
            let error = only_error(ended);
            assert_eq!((error.code(), error.may_be_done()), ("timed_out", false), "{url}");
            assert!(error.to_string().contains("no route"), "{url}: {error}");
        }
    }
}

#[test]
fn a_wait_that_times_out_during_the_handshake_was_not_sent() {
    for url in &URLS[..2] {
        let mut net = disconnected(&format!("{url}&timeout_ms=1000"));
        net.hello = "";
        net.submit("WAIT 1 100");
        let error = only_error(net.wait(1_101, &mut up));
        assert_eq!((error.code(), error.may_be_done()), ("timed_out", false), "{url}");
    }
}

#[test]
fn an_unsent_wait_goes_to_the_new_primary_of_a_cluster() {
    let mut net = disconnected(URLS[1]);
    net.submit("WAIT 1 100");
    assert_eq!(net.wait(5_000, &mut down), []);
    let mut replaced = |address: &str, command: &str| Some(down(address, command)?.replace("\na\r", "\nc\r"));
    assert_eq!(results(net.wait(3_000, &mut replaced)), ["1"]);
    assert!(net.asked.contains(&"c:1: WAIT 1 100".into()), "{:?}", net.asked);
}

#[test]
fn an_unsent_wait_fails_at_once_with_fail_fast() {
    for url in URLS {
        let mut net = disconnected(&format!("{url}&fail_fast=1"));
        for _ in 0..3 {
            net.wait(10_300, &mut down);
            net.submit("WAIT 1 100");
            let error = only_error(net.wait(20, &mut down));
            assert!(
                error.code().ends_with("unreachable") && error.to_string().contains("no route"),
                "{url}: {error}"
            );
        }
    }
}

#[test]
fn a_cancelled_wait_makes_no_further_attempts() {
    for url in &URLS[..2] {
        let mut net = disconnected(url);
        let wait = net.submit("WAIT 1 0");
        net.wait(5_000, &mut down);
        net.client.cancel(wait, net.now).unwrap();
        assert_eq!(net.wait(30_000, &mut down), []);
        assert_eq!(net.client.next_tick_ms(), None, "{url}");
    }
}

#[test]
fn a_wait_behind_another_does_not_count_replicas_on_the_next_connection() {
    for url in URLS {
        let mut net = after(url, &["SET bar 1", "WAIT 1 100"]);
        net.submit("WAIT 2 100");
        net.submit("WAIT 3 100");
        net.settle(&mut |_, _| None);
        lose(&mut net, "a:1");
        assert_eq!(results(net.wait(1_000, &mut up)), ["unknown_outcome"; 2], "{url}");
    }
}

#[test]
fn announced_maintenance_extends_the_deadline_of_a_wait() {
    let mut net = after(
        "redis://a:1?maintenance_notices=1&silence_ms=0&socket_timeout=60",
        &["SET bar 1"],
    );
    net.submit("WAIT 1 100");
    net.wait(59_000, &mut |address, command| {
        up(address, command).filter(|_| command != "WAIT 1 100")
    });
    let notice = b">3\r\n+MIGRATING\r\n:1\r\n:10\r\n";
    net.client.received(1, notice, net.now).unwrap();
    assert_eq!(net.wait(5_000, &mut |_, _| None), []);
    net.client.received(1, b":1\r\n", net.now).unwrap();
    assert_eq!(results(net.settle(&mut up)), ["1"]);
}

/// Submits a `WAIT` that precedes all writes of its transaction, pipeline or session. Returns the code of a refusal.
fn submit_leading_wait(net: &mut Net, form: &str) -> Result<(), &'static str> {
    let commands = [vec!["GET", "bar"], vec!["WAIT", "1", "100"], vec!["DEL", "bar"]];
    let result = match form {
        "transaction" => net.client.submit_transaction(&commands, net.now).map(drop),
        "pipeline" => net.client.submit_all(&commands, net.now).map(drop),
        _ => {
            let session = net.client.session();
            [&["MULTI"][..], &commands[0], &commands[1], &["EXEC"]]
                .into_iter()
                .try_for_each(|argv| net.client.submit_in(session, argv, net.now).map(drop))
        }
    };
    result.map_err(|error| error.code())
}

const REDIS_7_0: &str = "%2\r\n+server\r\n+redis\r\n+version\r\n+7.0.15\r\n";

#[test]
fn a_leading_wait_fails_if_the_earlier_writes_were_lost() {
    for url in URLS {
        for form in ["transaction", "pipeline", "session"] {
            for loss in ["none", "before the call", "after the call"] {
                let mut net = net(url);
                net.hello = REDIS_7_0;
                net.submit("SET bar 1");
                net.settle(&mut up);
                if loss == "before the call" {
                    lose(&mut net, "a:1");
                    net.settle(&mut up);
                }
                let refusal = submit_leading_wait(&mut net, form).err();
                if loss == "after the call" {
                    lose(&mut net, "a:1");
                }
                let ended = net.wait(1_000, &mut up);
                let failure = ended.into_iter().find_map(|(_, result)| Some(result.err()?.code()));
                let expected = (loss != "none").then_some("unknown_outcome");
                assert_eq!(refusal.or(failure), expected, "{url}, {form}, {loss}");
            }
        }
    }
}

/// Runs a transaction with a leading `WAIT`. Returns the number of barriers, and the code of its error.
fn run_transaction(net: &mut Net, barrier_reply: &str) -> (usize, Option<&'static str>) {
    submit_leading_wait(net, "transaction").unwrap();
    let mut barriers = 0;
    let mut ended = net.wait(1_000, &mut |address, command| {
        if command.starts_with("FUNCTION RESTORE") {
            barriers += 1;
            return Some(barrier_reply.into());
        }
        up(address, command)
    });
    assert_eq!(ended.len(), 1);
    (barriers, ended.remove(0).1.err().map(|error| error.code()))
}

const BARRIER_REPLIES: [(&str, Option<&str>); 2] = [("+OK\r\n", None), ("-NOPERM no\r\n", Some("unknown_outcome"))];

#[test]
fn a_wait_in_a_transaction_covers_the_writes_of_another_connection() {
    for url in URLS {
        for (reply, error) in BARRIER_REPLIES {
            let mut net = after(url, &["GET bar", "BLPOP bar 1"]);
            assert_eq!(run_transaction(&mut net, reply), (1, error), "{url}");
            let mut net = after(url, &["BLPOP bar 1", "SET bar 1"]);
            assert_eq!(run_transaction(&mut net, reply), (0, None), "{url}");
        }
    }
}

/// Sends a `WAIT` that its server leaves unanswered.
fn block_in_wait(net: &mut Net, ms: u64) {
    net.submit("WAIT 2 0");
    let ended = net.wait(ms, &mut |address, command| match (address, command) {
        ("a:1", "WAIT 2 0") => Some(String::new()),
        _ => up(address, command),
    });
    assert_eq!(ended, []);
}

#[test]
fn a_transaction_behind_a_blocked_wait_covers_that_connections_writes() {
    for url in URLS {
        for (reply, error) in BARRIER_REPLIES {
            let mut net = after(url, &["SET bar 1"]);
            block_in_wait(&mut net, 1);
            assert_eq!(run_transaction(&mut net, reply), (1, error), "{url}");
        }
    }
}

#[test]
fn a_refused_wait_names_only_the_cause_that_applies() {
    let causes = ["its own transaction", "another shard", "outside its session"];
    let url = URLS.iter().find(|url| url.contains("cluster")).unwrap();
    for (cause, first) in causes
        .into_iter()
        .zip([["DEL", "bar"], ["ECHO", "bar"], ["GET", "bar"]])
    {
        let mut net = after(url, &["SET bar 1"]);
        let session = net.client.session();
        let refusal = [&["MULTI"][..], &first, &["WAIT", "1", "0"]]
            .into_iter()
            .find_map(|argv| net.client.submit_in(session, argv, net.now).err());
        let message = refusal.unwrap().to_string();
        assert_eq!(
            Vec::from_iter(causes.into_iter().filter(|it| message.contains(it))),
            [cause],
            "{message}"
        );
    }
}

#[test]
fn a_wait_is_refused_where_it_may_miss_a_write_and_no_barrier_fits() {
    for url in URLS {
        let mut net = after(url, &["BLPOP bar 1", "SET bar 1"]);
        assert_eq!(
            submit_leading_wait(&mut net, "session"),
            Err("invalid_argument"),
            "{url}"
        );
        let without_key = net.client.submit_transaction(&[vec!["WAIT", "1", "0"]], net.now);
        assert_eq!(without_key.is_err(), url.contains("cluster"), "{url}");
        assert!(
            without_key
                .err()
                .is_none_or(|error| error.to_string().contains("no key"))
        );
        let mut net = after(&format!("{url}&protocol=2"), &["SET bar 1"]);
        assert_eq!(
            submit_leading_wait(&mut net, "session"),
            Err("invalid_argument"),
            "{url}"
        );
    }
}

const DEMOTIONS: [&str; 2] = [
    "-ERR WAIT cannot be used with replica instances.\r\n",
    "-UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)\r\n",
];

/// Returns the result of a `WAIT` that `a:1` answers with `error`. In a cluster's next map, `c:1` has its slots.
fn wait_with_error(url: &str, earlier: &[&str], error: &str) -> String {
    let mut net = after(url, earlier);
    net.submit("WAIT 1 100");
    let ended = net.wait(3_000, &mut |address, command| match (address, command) {
        ("a:1", "WAIT 1 100") => Some(error.into()),
        (_, "CLUSTER SLOTS") => Some(up(address, command)?.replace("\na\r", "\nc\r")),
        _ => up(address, command),
    });
    results(ended).concat()
}

#[test]
fn a_wait_on_a_demoted_server_fails_only_for_that_servers_writes() {
    for error in DEMOTIONS {
        for url in URLS {
            for earlier in [&["SET bar 1"][..], &["SET bar 1", "WAIT 1 100"]] {
                assert_eq!(wait_with_error(url, earlier, error), "unknown_outcome", "{url}");
            }
        }
        for earlier in [&["GET bar"][..], &["SET bar 1", "WAIT 1 100", "SET foo 1"]] {
            assert_eq!(wait_with_error(URLS[1], earlier, error), "1", "{earlier:?}");
        }
    }
}

#[test]
fn a_wait_returns_errors_that_no_failover_explains() {
    assert!(wait_with_error(URLS[0], &["GET bar"], DEMOTIONS[0]).contains("cannot be used"));
    for url in URLS {
        let result = wait_with_error(url, &["SET bar 1"], "-NOPERM User replicator has no permissions\r\n");
        assert!(result.contains("NOPERM"), "{url}: {result}");
    }
}

#[test]
fn a_failed_health_check_does_not_end_a_write_ahead_of_a_wait() {
    for url in &URLS[..2] {
        let mut net = after(url, &["SET bar 0", "WAIT 1 100"]);
        let mut frozen = |_: &str, command: &str| command.is_empty().then(String::new);
        net.submit("WAIT 1 0");
        net.submit("SET bar 1");
        assert_eq!(net.wait(59_999, &mut frozen), [], "{url}");
        assert_eq!(net.wait(20_000, &mut frozen).len(), 2, "{url}");
    }
}

#[test]
fn the_time_that_a_wait_has_blocked_is_no_part_of_an_outage() {
    let mut net = after(URLS[1], &["GET bar"]);
    block_in_wait(&mut net, 70_000);
    net.client.received(1, DEMOTIONS[1].as_bytes(), net.now).unwrap();
    let ended = net.wait(1_000, &mut |address, command| match (address, command) {
        ("a:1", "WAIT 2 0") => Some(DEMOTIONS[0].into()),
        _ => up(address, command),
    });
    assert_eq!(ended, []);
    assert_eq!(results(net.wait(2_000, &mut up)), ["1"]);
}
