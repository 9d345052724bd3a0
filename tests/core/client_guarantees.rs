//! The guarantees of `docs/reference/client.md`, against scripted servers.

use std::assert_matches;
use std::collections::BTreeSet;

use quorate::client::{Channels, Client, Config, Error, Output};

use crate::client_servers::{Net, OK, cluster, sentinel};

const READONLY: &str = "-READONLY You can't write against a read only replica.\r\n";
pub(crate) const LOADING: &str = "-LOADING wait\r\n";

pub(crate) type Ended = Vec<(u64, Result<String, Error>)>;

pub(crate) fn net(url: &str) -> Net {
    let mut net = Net::new(url);
    net.client = Client::with_seed(Config::from_url(url).unwrap(), 0);
    net
}

/// Returns a client whose first connection is established.
pub(crate) fn connected(url: &str) -> Net {
    let mut net = net(url);
    net.submit("GET bar");
    net.settle(&mut cluster);
    net.asked.clear();
    net
}

fn split<'a>(commands: &[&'a str]) -> Vec<Vec<&'a str>> {
    commands.iter().map(|command| command.split(' ').collect()).collect()
}

pub(crate) fn pipeline(net: &mut Net, commands: &[&str]) -> Vec<u64> {
    net.client.submit_all(&split(commands), net.now).unwrap().collect()
}

/// Returns the replies, or the codes of the errors, in the order of the requests.
pub(crate) fn results(mut ended: Ended) -> Vec<String> {
    ended.sort_by_key(|(request, _)| *request);
    let results = ended.into_iter().map(|(_, result)| match result {
        Ok(reply) => reply.trim_matches('"').into(),
        Err(error) => error.code().into(),
    });
    results.collect()
}

pub(crate) fn only_error(ended: Ended) -> Error {
    let [(_, Err(error))] = &ended[..] else {
        panic!("{ended:?}")
    };
    error.clone()
}

/// Accepts connections, gives the map, and answers commands with `answer`.
pub(crate) fn server(mut answer: impl FnMut(&str, &str) -> Option<String>) -> impl FnMut(&str, &str) -> Option<String> {
    move |address, command| match command {
        "" | "CLUSTER SLOTS" => cluster(address, command),
        _ => answer(address, command),
    }
}

pub(crate) fn close_all(net: &mut Net) {
    for link in std::mem::take(&mut net.links).into_keys() {
        _ = net.client.closed(link, net.now);
    }
}

// ---- a reply belongs to its command

#[test]
fn a_protocol_error_of_a_node_fails_only_the_requests_that_were_sent_there() {
    let mut net = connected("redis-cluster://a:1");
    let (broken, other) = (net.submit("GET foo"), net.submit("GET bar"));
    let mut ended = net.settle(&mut server(|address, _| {
        Some(if address == "b:1" { "?\r\n" } else { OK }.into())
    }));
    ended.sort_by_key(|(request, _)| *request);
    assert_matches!(&ended[..], [(one, Err(Error::Protocol { .. })), (two, Ok(_))] if (*one, *two) == (broken, other));
}

#[test]
fn a_reply_that_arrives_with_the_close_counts() {
    let mut net = connected("redis://a:1");
    net.submit("INCR a");
    net.submit("INCR b");
    net.settle(&mut |_, _| None);
    net.client.received(1, b":7\r\n", 0).unwrap();
    net.client.closed(1, 0).unwrap();
    assert_eq!(results(net.settle(&mut |_, _| None)), ["7", "unknown_outcome"]);
}

#[test]
fn a_driver_that_was_busy_past_a_deadline_may_finish_reading_but_not_for_long() {
    for (late, rest_at, expected) in [(900, 1_099, "OK"), (900, 1_100, "timed_out"), (0, 100, "timed_out")] {
        let mut net = connected("redis://a:1?timeout_ms=100");
        net.submit("GETDEL a");
        net.settle(&mut |_, _| None);
        let mut ended = Vec::new();
        for (now, bytes) in [
            (100 + late, "+".to_owned() + &" ".repeat(5_000)),
            (rest_at, " ".repeat(5_000)),
            (rest_at, "OK\r\n".into()),
        ] {
            net.now = now;
            _ = net.client.received(1, bytes.as_bytes(), now);
            ended.extend(net.settle(&mut |_, _| None));
            net.client.tick(now);
            ended.extend(net.settle(&mut |_, _| None));
        }
        assert_eq!(
            results(ended).concat().trim(),
            expected,
            "{late} ms late, the rest at {rest_at}"
        );
    }
}

/// A server sends it to every tracking client when it flushes its data, as a replica does for a full sync.
const FLUSHED: &str = ">2\r\n+invalidate\r\n_\r\n";

#[test]
fn an_invalidation_does_not_answer_a_subscription() {
    let mut net = connected("redis-cluster://a:1?cache_mb=1");
    net.client.subscribe(Channels::Sharded, b"bar", 0);
    let ended = net.settle(&mut server(|address, _| match address {
        "a:1" => Some(format!("{FLUSHED}-MOVED 5061 b:1\r\n")),
        _ => Some(">3\r\n+ssubscribe\r\n+bar\r\n:1\r\n".into()),
    }));
    assert_matches!(&ended[..], [(_, Ok(reply))] if reply.contains("bar"));
    assert!(net.asked.contains(&"b:1: SSUBSCRIBE bar".into()), "{:?}", net.asked);
}

#[test]
fn an_invalidation_is_not_mistaken_for_the_role_reply() {
    let mut net = net("redis-sentinel://s?master=orders&cache_mb=1");
    net.submit("SET a 1");
    let ended = net.settle(&mut |address, command| {
        let reply = sentinel(address, command, "m:1")?;
        Some(if command == "ROLE" { FLUSHED } else { "" }.to_owned() + &reply)
    });
    assert_eq!(results(ended), ["OK"]);
}

// ---- at most once, and truthful errors

#[test]
fn ping_is_sent_again_after_a_lost_connection() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(url);
        net.submit("PING");
        net.settle(&mut server(|_, _| None));
        close_all(&mut net);
        assert_eq!(results(net.wait(3_000, &mut cluster)), ["OK"], "{url}");
    }
}

#[test]
fn a_transaction_whose_multi_was_refused_says_that_its_commands_ran() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(url);
        net.client.submit_transaction(&split(&["INCR n"]), 0).unwrap();
        let error = only_error(net.settle(&mut server(|_, command| {
            Some(match command {
                "MULTI" => "-NOPERM no multi\r\n".into(),
                "EXEC" => "-EXECABORT Transaction discarded because of: NOPERM\r\n".into(),
                _ => ":1\r\n".into(),
            })
        })));
        assert!(
            error.may_be_done() && error.to_string().contains("NOPERM no multi"),
            "{url}: {error}"
        );
    }
}

fn transaction_reply(command: &str, queued: &str) -> Option<String> {
    Some(match (command, queued.starts_with('-')) {
        ("MULTI", _) => OK.into(),
        ("EXEC", true) => "-EXECABORT Transaction discarded because of previous errors.\r\n".into(),
        ("EXEC", false) => "*1\r\n:1\r\n".into(),
        _ => queued.into(),
    })
}

#[test]
fn a_transaction_leaves_a_demoted_master() {
    let mut net = connected("redis://a:1");
    net.client.submit_transaction(&split(&["INCR n"]), 0).unwrap();
    let mut queued = READONLY;
    let ended = net.wait(3_000, &mut |_, command| {
        if command.is_empty() {
            queued = "+QUEUED\r\n";
        }
        transaction_reply(command, queued)
    });
    assert_eq!(results(ended), ["[1]"]);
}

#[test]
fn a_slow_write_keeps_its_deadline_after_another_connection_has_seen_a_demotion() {
    let mut net = connected("redis://a:1?timeout_ms=120000");
    let mut is_demoted = false;
    let mut answer = |_: &str, command: &str| match command {
        "" => Some(OK.into()),
        "BLPOP q 1" if !std::mem::replace(&mut is_demoted, true) => Some(READONLY.into()),
        "BLPOP q 1" => Some("*-1\r\n".into()),
        _ => None,
    };
    let write = net.submit("SET k slow");
    net.submit("BLPOP q 1");
    assert_eq!(net.wait(30_000, &mut answer).len(), 1, "only BLPOP has ended");
    net.client.received(1, OK.as_bytes(), net.now).unwrap();
    assert_eq!(net.settle(&mut cluster), [(write, Ok("\"OK\"".into()))]);
}

// ---- pipelines

#[test]
fn a_read_is_repeated_behind_the_write_that_a_replica_rejected() {
    let mut net = connected("redis://a:1");
    pipeline(&mut net, &["SET k x", "GET k"]);
    let (mut is_master, mut value) = (false, "_\r\n");
    let ended = net.wait(3_000, &mut |_, command| {
        is_master |= command.is_empty();
        Some(match command {
            "SET k x" if !is_master => READONLY.into(),
            "SET k x" => {
                value = "+x\r\n";
                OK.into()
            }
            _ => value.into(),
        })
    });
    assert_eq!(results(ended), ["OK", "x"]);
}

#[test]
fn a_rejected_write_is_not_repeated_behind_a_later_one_that_ran() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(url);
        pipeline(&mut net, &["SET k 1", "SET k 2"]);
        let mut replies = [LOADING].into_iter();
        let ended = net.wait(3_000, &mut server(|_, _| Some(replies.next().unwrap_or(OK).into())));
        assert_ne!(results(ended)[0], "OK", "{url}");
        net.asked.retain(|asked| asked.contains("SET"));
        assert_eq!(net.asked, ["a:1: SET k 1", "a:1: SET k 2"], "{url}");
    }
}

#[test]
fn a_read_that_overtook_a_write_in_a_cluster_is_repeated() {
    let mut net = connected("redis-cluster://a:1");
    pipeline(&mut net, &["MSET {k}1 x {k}2 x", "GET {k}1", "SET {k}3 x"]);
    let mut attempts = 0;
    let mut answer = server(|_, command| {
        attempts += usize::from(command.starts_with("MSET"));
        Some(match &command[..3] {
            "MSE" if attempts < 3 => "-TRYAGAIN\r\n".into(),
            "GET" if attempts < 3 => "_\r\n".into(),
            "GET" => "+x\r\n".into(),
            _ => OK.into(),
        })
    });
    assert_eq!(results(net.wait(3_000, &mut answer)), ["OK", "x", "OK"]);
}

#[test]
fn a_pipeline_follows_a_moved_slot_in_order() {
    let mut net = connected("redis-cluster://a:1");
    pipeline(&mut net, &["SET foo 1", "GET foo", "SET foo 2"]);
    let mut moved = server(|address, _| Some(if address == "b:1" { "-ASK 12182 a:1\r\n" } else { OK }.into()));
    assert_eq!(results(net.wait(3_000, &mut moved)), ["OK"; 3]);
    net.asked
        .retain(|asked| asked.starts_with("a:1") && asked.contains("foo"));
    assert_eq!(net.asked, ["a:1: SET foo 1", "a:1: GET foo", "a:1: SET foo 2"]);
}

#[test]
fn commands_do_not_overtake_a_blocking_one() {
    let mut net = connected("redis://a:1");
    pipeline(&mut net, &["RPUSH q x", "BLPOP q 1", "LLEN q"]);
    net.settle(&mut cluster);
    assert_eq!(net.asked, ["a:1: RPUSH q x", "a:1: BLPOP q 1", "a:1: LLEN q"]);

    let mut net = connected("redis-cluster://a:1");
    let requests = pipeline(&mut net, &["RPUSH b x", "BLPOP b 1", "LLEN b"]);
    let mut blocked = server(|_, command| (!command.starts_with("BLPOP")).then(|| OK.into()));
    assert_eq!(results(net.settle(&mut blocked)), ["OK"]);
    for request in &requests[1..] {
        net.client.cancel(*request, 0).unwrap();
    }
    net.settle(&mut blocked);
    assert_eq!(net.asked, ["a:1: RPUSH b x", "a:1: BLPOP b 1"]);
}

#[test]
fn commands_do_not_overtake_one_whose_keys_are_being_looked_up() {
    let mut net = connected("redis-cluster://a:1");
    pipeline(&mut net, &["JSON.SET b $ 1", "EXPIRE b 9"]);
    let mut answer = server(|_, command| {
        let info = "*1\r\n*6\r\n+json.set\r\n:-4\r\n*0\r\n:1\r\n:1\r\n:1\r\n";
        Some(if command.starts_with("COMMAND") { info } else { OK }.into())
    });
    assert_eq!(results(net.settle(&mut answer)), ["OK"; 2]);
    assert_eq!(net.asked[1..], ["a:1: JSON.SET b $ 1", "a:1: EXPIRE b 9"]);
}

#[test]
fn a_read_is_not_repeated_behind_a_later_write_that_may_have_run() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(url);
        pipeline(&mut net, &["GET b", "SET b 1"]);
        net.settle(&mut server(|_, _| None));
        close_all(&mut net);
        assert_eq!(results(net.wait(3_000, &mut cluster)), ["unknown_outcome"; 2], "{url}");
    }
}

#[test]
fn the_error_of_a_pipeline_says_that_an_earlier_write_ran() {
    for url in ["redis://a:1?timeout_ms=500", "redis-cluster://a:1?timeout_ms=500"] {
        let mut net = connected(url);
        pipeline(&mut net, &["INCR bar", "INCR foo"]);
        let mut answer = server(|_, command| Some(if command == "INCR bar" { OK } else { LOADING }.into()));
        let mut ended = net.wait(3_000, &mut answer);
        assert!(ended.remove(0).1.is_ok());
        let error = only_error(ended);
        assert!(
            error.may_be_done() && error.to_string().contains("LOADING"),
            "{url}: {error}"
        );
    }
}

// ---- deadlines

#[test]
fn silence_does_not_end_a_write_before_its_deadline_nor_hold_up_others() {
    for url in ["redis://a:1?timeout_ms=120000", "redis-cluster://a:1?timeout_ms=120000"] {
        let mut net = connected(url);
        let write = net.submit("SET b slow");
        net.submit("GET b");
        assert_eq!(net.wait(9_000, &mut server(|_, _| None)), []);
        assert_eq!(
            results(net.wait(100_000, &mut server(|_, _| Some("+new\r\n".into())))),
            ["new"],
            "{url}"
        );
        net.client.received(1, b"+OK\r\n+old\r\n", net.now).unwrap();
        assert_eq!(net.settle(&mut cluster), [(write, Ok("\"OK\"".into()))], "{url}");
        net.wait(20_000, &mut cluster);
        let links = net.links.values().filter(|address| *address == "a:1");
        assert_eq!((links.count(), net.client.next_tick_ms()), (1, None), "{url}");
    }
}

#[test]
fn one_half_open_connection_gets_the_idle_ones_checked() {
    let range = |node| {
        let (first, last) = (node * 2_048, node * 2_048 + 2_047);
        format!("*4\r\n:{first}\r\n:{last}\r\n*2\r\n+n{node}\r\n:1\r\n*2\r\n+n{node}\r\n:2\r\n")
    };
    let map = format!("*8\r\n{}", String::from_iter((0..8).map(range)));
    let mut nodes = |_: &str, command: &str| Some(if command == "CLUSTER SLOTS" { &map } else { OK }.into());
    let write_everywhere = |net: &mut Net| (0..64).for_each(|key| _ = net.submit(&format!("SET k{key} 1")));
    let mut net = net("redis-cluster://n0:1");
    write_everywhere(&mut net);
    net.settle(&mut nodes);
    net.half_open.extend(net.links.keys());
    net.submit("SET bar 1");
    assert_eq!(results(net.wait(60_000, &mut nodes)), ["timed_out"]);
    write_everywhere(&mut net);
    assert_eq!(results(net.wait(1_000, &mut nodes)), ["OK"; 64]);
}

#[test]
fn a_cluster_that_is_down_is_waited_for_until_the_deadline() {
    let mut net = connected("redis-cluster://a:1?timeout_ms=300000");
    net.submit("SET b 1");
    let mut down = server(|_, _| Some("-CLUSTERDOWN The cluster is down\r\n".into()));
    assert_eq!(net.wait(299_000, &mut down), []);
    let error = only_error(net.wait(2_000, &mut down));
    assert!(
        error.code() == "timed_out" && error.to_string().contains("CLUSTERDOWN"),
        "{error}"
    );
}

#[test]
fn a_client_that_inherits_from_a_connected_one_waits_for_its_servers() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut new = net(url);
        new.client.inherit(&connected(url).client, 0);
        new.submit("GET bar");
        assert_eq!(new.wait(10_000, &mut |_, _| None), [], "{url}");
        assert_eq!(results(new.wait(10_000, &mut cluster)), ["a"], "{url}");
    }
}

#[test]
fn a_blocked_call_waits_while_its_server_lives_and_ends_when_it_freezes() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        for (in_session, command) in [(false, "BLPOP b 0"), (true, "BLPOP b 0")] {
            let mut net = connected(url);
            let session = net.client.session();
            match in_session {
                true => _ = net.client.submit_in(session, &split(&[command])[0], 0).unwrap(),
                false => _ = net.submit(command),
            }
            let mut alive = server(|_, command| (command == "PING").then(|| OK.into()));
            assert_eq!(net.wait(600_000, &mut alive), [], "{url} {command}");
            let error = only_error(net.wait(15_000, &mut server(|_, _| None)));
            assert!(error.may_be_done(), "{url} {command}: {error}");
        }
    }
}

#[test]
fn a_blocked_call_ends_when_sentinels_replace_its_master() {
    let mut net = net("redis-sentinel://s1?master=orders&silence_ms=0");
    let answer = |master: &'static str| {
        move |address: &str, command: &str| sentinel(address, command, master).filter(|_| !command.starts_with("BLPOP"))
    };
    net.submit("BLPOP jobs 0");
    assert_eq!(net.wait(1_000, &mut answer("m1:1")), []);
    net.submit("SET a 1");
    assert_eq!(results(net.wait(1_000, &mut answer("m2:1"))), ["unknown_outcome", "OK"]);
}

#[test]
fn a_blocking_call_without_a_deadline_ends_when_its_server_stays_down() {
    for url in [
        "redis://a:1?",
        "redis-cluster://a:1?",
        "redis-sentinel://s?master=orders&",
    ] {
        let mut net = net(&format!("{url}timeout_ms=20000"));
        let mut answer = |address: &str, command: &str| match url.contains("sentinel") {
            true => sentinel(address, command, "a:1"),
            false => cluster(address, command),
        };
        net.submit("GET bar");
        net.wait(100_000, &mut answer);
        close_all(&mut net);
        net.submit("BLPOP bar 0");
        // This one has a deadline, which nothing brings forward.
        net.submit("BLPOP bar 30");
        assert_eq!(net.wait(19_000, &mut |_, _| None), [], "{url}");
        let error = only_error(net.wait(8_000, &mut |_, _| None));
        assert_eq!((error.code(), error.may_be_done()), ("timed_out", false), "{url}");
        assert!(error.to_string().contains("no route"), "{url}: {error}");
    }
}

#[test]
fn without_a_timeout_calls_end_when_their_server_stays_down() {
    let urls = [
        "redis://a:1?",
        "redis-cluster://a:1?",
        "redis-sentinel://s?master=orders&",
    ];
    let limits = [
        ("", Some(60_000)),
        ("&outage_timeout_ms=9000", Some(9_000)),
        ("&outage_timeout_ms=0", None),
    ];
    for (url, (option, limit)) in urls.into_iter().flat_map(|url| limits.map(|limit| (url, limit))) {
        let mut net = net(&format!("{url}timeout_ms=0{option}"));
        let mut answer = |address: &str, command: &str| match url.contains("sentinel") {
            true => sentinel(address, command, "a:1"),
            false => cluster(address, command),
        };
        net.submit("GET bar");
        net.wait(100_000, &mut answer);
        close_all(&mut net);
        net.submit("GET bar");
        net.submit("SET bar 1");
        let ended = net.wait(limit.unwrap_or(200_000) - 1_000, &mut |_, _| None);
        assert_eq!(ended, [], "{url}{option}");
        let expected = if limit.is_some() { &["timed_out"; 2][..] } else { &[] };
        assert_eq!(results(net.wait(8_000, &mut |_, _| None)), expected, "{url}{option}");
    }
}

#[test]
fn without_a_timeout_a_read_ends_when_its_server_accepts_connections_and_never_answers() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(&format!("{url}?timeout_ms=0"));
        net.hello = "";
        net.submit("GET bar");
        let mut silent = |_: &str, command: &str| command.is_empty().then(String::new);
        assert_eq!(net.wait(60_000, &mut silent), [], "{url}");
        assert_eq!(results(net.wait(30_000, &mut silent)), ["timed_out"], "{url}");
    }
}

#[test]
fn a_session_refuses_a_command_that_would_outlast_it() {
    let mut net = connected("redis://a:1");
    let session = net.client.session();
    let error = net.client.submit_in(session, &["select", "2"], 0).unwrap_err();
    assert_eq!(error, Error::ChangesSession("SELECT".into()));
    assert_eq!(error.code(), "changes_connection");
}

#[test]
fn a_read_that_loses_its_connection_again_and_again_backs_off_and_lets_others_pass() {
    for commands in [["GET big", "GET small"], ["GET small", "GET big"]] {
        let mut net = connected("redis://a:1?timeout_ms=2000");
        net.closes_on = Some("big");
        let requests = commands.map(|command| net.submit(command));
        let small = requests[usize::from(commands[1] == "GET small")];
        assert_eq!(net.wait(200, &mut cluster), [(small, Ok("\"a\"".into()))]);
        let error = only_error(net.wait(1_800, &mut cluster)).to_string();
        assert!(
            error.contains("closed") && !error.contains("nothing was sent"),
            "{error}"
        );
        assert!(net.asked.len() < 20, "{} attempts", net.asked.len());
    }
}

#[test]
fn a_read_on_a_dedicated_connection_is_retried_after_silence() {
    let mut net = connected("redis://a:1?timeout_ms=0");
    net.closes_on = Some("big");
    net.submit("GET big");
    net.wait(200, &mut cluster);
    net.closes_on = None;
    assert_eq!(
        net.wait(1_000, &mut server(|_, command| (command == "PING").then(|| OK.into()))),
        []
    );
    assert_eq!(results(net.wait(15_000, &mut cluster)), ["a"]);
}

#[test]
fn a_write_that_waits_to_be_sent_again_may_have_run() {
    let mut config = Config::from_url("redis://a:1?timeout_ms=2000").unwrap();
    config.retry_writes = true;
    for (hello, is_reachable) in [("%0\r\n", false), ("-WRONGPASS no\r\n", true)] {
        let mut net = net("redis://a:1");
        net.client = Client::with_seed(config.clone(), 0);
        net.submit("INCR n");
        net.settle(&mut server(|_, _| None));
        close_all(&mut net);
        net.hello = hello;
        let error = only_error(net.wait(3_000, &mut |_, _| is_reachable.then(|| OK.into())));
        assert!(error.may_be_done(), "{error}");
    }
}

// ---- subscriptions

const SUBSCRIBED: &str = ">3\r\n+subscribe\r\n+news\r\n:1\r\n";

#[test]
fn a_refused_resubscription_is_reported_once_and_retried() {
    let mut net = net("redis://a:1");
    net.client.subscribe(Channels::Named, b"news", 0);
    let mut accepts = server(|_, command| Some(if command == "PING" { OK } else { SUBSCRIBED }.into()));
    net.settle(&mut accepts);
    close_all(&mut net);
    net.wait(4_000, &mut server(|_, _| Some("-NOPERM no channel\r\n".into())));
    let error = net.client.subscription_error(Channels::Named, b"news").unwrap();
    assert!(error.to_string().contains("NOPERM no channel"), "{error}");
    assert_eq!(net.interrupted, 2);
    net.wait(2_000, &mut accepts);
    assert_eq!(net.client.subscription_error(Channels::Named, b"news"), None);

    close_all(&mut net);
    net.hello = "-WRONGPASS no\r\n";
    net.wait(4_000, &mut accepts);
    let error = net.client.subscription_error(Channels::Named, b"news").unwrap();
    assert!(error.to_string().contains("WRONGPASS"), "{error}");
}

/// Confirms `SUBSCRIBE a` and `UNSUBSCRIBE a`.
fn confirm(_: &str, command: &str) -> Option<String> {
    let kind = command.split(' ').next()?.to_lowercase();
    Some(format!(">3\r\n+{kind}\r\n+a\r\n:0\r\n"))
}

#[test]
fn a_subscription_that_ended_before_its_confirmation_does_not_resume() {
    let mut net = connected("redis://a:1");
    net.client.subscribe(Channels::Named, b"a", 0);
    net.client.unsubscribe(Channels::Named, b"a", 0);
    net.settle(&mut |address, command| confirm(address, command).filter(|_| command != "UNSUBSCRIBE a"));
    close_all(&mut net);
    net.asked.clear();
    net.settle(&mut confirm);
    assert_eq!(net.asked, ["a:1: UNSUBSCRIBE a"]);
}

#[test]
fn a_subscription_that_ended_while_it_resumed_is_ended_at_the_server() {
    let mut net = connected("redis://a:1?timeout_ms=1000");
    net.client.subscribe(Channels::Named, b"a", 0);
    net.settle(&mut confirm);
    close_all(&mut net);
    net.client.unsubscribe(Channels::Named, b"a", 0);
    // The new connection takes longer than the deadline of `UNSUBSCRIBE`.
    let mut link = 0;
    while let Some(output) = net.client.poll() {
        if let Output::Connect { link: opened, .. } = output {
            link = opened;
        }
    }
    assert_eq!(results(net.wait(2_000, &mut confirm)), ["timed_out"]);
    net.links.insert(link, "a:1".into());
    net.client.connected(link, net.now).unwrap();
    net.settle(&mut confirm);
    assert_eq!(net.asked.last().unwrap(), "a:1: UNSUBSCRIBE a");
}

#[test]
fn a_channel_follows_its_slot_while_another_is_being_unsubscribed() {
    let push = |kind: &str, name: &str| format!(">3\r\n+{kind}\r\n+{name}\r\n:1\r\n");
    let mut answer = server(|_, command| {
        Some(match command.split_once(' ')? {
            ("SSUBSCRIBE", name) => push("ssubscribe", name),
            (_, name) => push("sunsubscribe", "{bar}moves") + &push("sunsubscribe", name),
        })
    });
    let mut net = connected("redis-cluster://a:1");
    net.client.subscribe(Channels::Sharded, b"{bar}moves", 0);
    net.client.subscribe(Channels::Sharded, b"{bar}ends", 0);
    net.settle(&mut answer);
    net.asked.clear();
    net.client.unsubscribe(Channels::Sharded, b"{bar}ends", 0);
    net.settle(&mut answer);
    assert!(
        net.asked.contains(&"a:1: SSUBSCRIBE {bar}moves".into()),
        "{:?}",
        net.asked
    );
}

#[test]
fn a_first_sharded_subscription_tries_every_seed() {
    let mut net = net("redis-cluster://gone:1,a:1");
    net.client.subscribe(Channels::Sharded, b"foo", 0);
    let ended = net.settle(&mut |address, command| match (address, command) {
        ("gone:1", _) => None,
        ("b:1", "SSUBSCRIBE foo") => Some(">3\r\n+ssubscribe\r\n+foo\r\n:1\r\n".into()),
        _ => cluster(address, command),
    });
    assert_matches!(&ended[..], [(_, Ok(_))]);
    assert_eq!(net.asked.last().unwrap(), "b:1: SSUBSCRIBE foo");
}

#[test]
fn a_subscriber_asks_the_seed_again_when_all_addresses_have_changed() {
    let mut net = net("redis-cluster://seed:1");
    net.client.subscribe(Channels::Named, b"news", 0);
    for node in ["old", "new"] {
        net.wait(4_000, &mut |address, command| match command {
            _ if address != "seed:1" && !address.starts_with(node) => None,
            "CLUSTER SLOTS" => Some(format!(
                "*1\r\n*3\r\n:0\r\n:16383\r\n*3\r\n+{node}\r\n:1\r\n+{node}\r\n"
            )),
            _ => Some(SUBSCRIBED.into()),
        });
        assert!(
            net.asked.contains(&format!("{node}:1: SUBSCRIBE news")),
            "{:?}",
            net.asked
        );
        close_all(&mut net);
    }
}

#[test]
fn subscribers_with_different_seeds_spread_over_the_nodes() {
    let nodes = (1..=4).map(|seed| {
        let mut net = net(&format!("redis-cluster://a:1?seed={seed}"));
        net.client.subscribe(Channels::Named, b"news", 0);
        net.settle(&mut server(|_, _| Some(SUBSCRIBED.into())));
        net.asked.pop().unwrap()
    });
    assert_eq!(nodes.collect::<BTreeSet<_>>().len(), 2);
}

#[test]
fn a_strict_pipeline_keeps_its_order_across_the_nodes_of_a_cluster() {
    let commands = ["SET foo 1", "SET bar 2", "GET foo"];
    let mut net = connected("redis-cluster://a:1?strict_pipelines=1");
    pipeline(&mut net, &commands);
    let mut is_loading = true;
    let mut answer = server(|_, _| Some(if std::mem::take(&mut is_loading) { LOADING } else { OK }.into()));
    assert_eq!(results(net.wait(3_000, &mut answer)), ["OK"; 3]);
    net.asked.retain(|command| !command.ends_with("CLUSTER SLOTS"));
    assert_eq!(
        net.asked,
        ["b:1: SET foo 1", "b:1: SET foo 1", "a:1: SET bar 2", "b:1: GET foo"]
    );

    net.asked.clear();
    pipeline(&mut net, &commands);
    net.settle(&mut server(|_, _| None));
    close_all(&mut net);
    assert_eq!(results(net.wait(3_000, &mut cluster)), ["unknown_outcome"; 3]);
    assert!(
        !net.asked.iter().any(|command| command.contains("bar")),
        "{:?}",
        net.asked
    );
}

// ---- scans

/// A server with that `run_id`, whose every page has the cursor 17.
fn scanned(run_id: &'static str) -> impl FnMut(&str, &str) -> Option<String> {
    const PAGE: &str = "*2\r\n+17\r\n*1\r\n+field\r\n";
    let mut queued: Option<Vec<&str>> = None;
    server(move |_, command| {
        let reply = if command.contains("SCAN") { PAGE } else { OK };
        Some(match (command, &mut queued) {
            ("INFO server", None) => format!("+run_id:{run_id}\r\n"),
            ("MULTI", _) => {
                queued = Some(Vec::new());
                OK.into()
            }
            ("EXEC", _) => queued.take().map(|all| format!("*{}\r\n{}", all.len(), all.concat()))?,
            (_, Some(queued)) => {
                queued.push(reply);
                "+QUEUED\r\n".into()
            }
            _ => reply.into(),
        })
    })
}

/// Fetches a page in one of the ways that there are. Returns the cursor that the server was sent, and the one that the caller got.
fn scan(net: &mut Net, way: &str, cursor: &str, run_id: &'static str) -> (String, String) {
    let command = format!("HSCAN b {cursor}");
    let (now, commands) = (net.now, split(&["SET b:{b} 1", &command]));
    let session = net.client.session();
    match way {
        "call" => _ = net.submit(&command),
        "pipeline" => _ = net.client.submit_all(&commands, now).unwrap(),
        "transaction" => _ = net.client.submit_transaction(&commands, now).unwrap(),
        "session" => _ = net.client.submit_in(session, &commands[1], now).unwrap(),
        _ => {
            for argv in [vec![vec!["MULTI"]], commands, vec![vec!["EXEC"]]].concat() {
                net.client.submit_in(session, &argv, now).unwrap();
            }
        }
    }
    let page = results(net.wait(3_000, &mut scanned(run_id))).pop().unwrap();
    net.client.end_session(session, net.now).unwrap();
    assert!(page.contains("field"), "{page}");
    let sent = net.asked.iter().rev().find_map(|asked| asked.split_once("HSCAN b "));
    let got = page.split('"').find(|word| word.parse::<u64>().is_ok());
    (sent.unwrap().1.into(), got.unwrap().into())
}

#[test]
fn after_a_reconnect_a_scan_restarts_only_if_the_run_id_changed() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        for way in ["call", "pipeline", "transaction", "session", "MULTI in a session"] {
            for (run_id, expected) in [("one", ["17", "17", "17"]), ("two", ["17", "0", "17"])] {
                let mut net = connected(url);
                let (_, mut cursor) = scan(&mut net, "call", "0", "one");
                close_all(&mut net);
                let sent = [(); 3].map(|()| {
                    let (sent, got) = scan(&mut net, way, &cursor, run_id);
                    cursor = got;
                    sent
                });
                assert_eq!(sent, expected, "{url}, {way}");
            }
        }
    }
}

#[test]
fn a_scan_that_always_runs_within_multi_makes_progress() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let (mut net, mut cursor) = (connected(url), "0".to_owned());
        let sent = [(); 6].map(|()| {
            let (sent, got) = scan(&mut net, "MULTI in a session", &cursor, "one");
            cursor = got;
            sent
        });
        assert_eq!(sent[3..], ["17", "17", "17"], "{url}");
    }
}

#[test]
fn a_scan_whose_first_page_was_sent_again_still_notices_a_restart() {
    let mut net = connected("redis://a:1");
    net.submit("HSCAN b 0");
    net.settle(&mut |_, _| None);
    close_all(&mut net);
    assert_eq!(net.wait(3_000, &mut scanned("one")).len(), 1);
    close_all(&mut net);
    let (_, cursor) = scan(&mut net, "call", "17", "two");
    assert_eq!(scan(&mut net, "call", &cursor, "two").0, "0");
}

#[test]
fn a_page_that_is_sent_again_ahead_of_another_call_s_info_still_notices_a_restart() {
    let mut net = connected("redis://a:1");
    let (_, cursor) = scan(&mut net, "call", "0", "one");
    net.submit(&format!("HSCAN b {cursor}"));
    net.settle(&mut |_, _| None);
    close_all(&mut net);
    net.submit("HSCAN other 0");
    assert_eq!(net.wait(3_000, &mut scanned("two")).len(), 2);
    // The alias that stands for the start of the scan.
    let restart = (1_u64 << 44).to_string();
    assert_eq!(scan(&mut net, "call", &restart, "two").0, "0");
}

#[test]
fn two_scans_of_a_key_are_told_apart_when_two_servers_issue_the_same_cursor() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(url);
        let (_, earlier) = scan(&mut net, "call", "0", "one");
        close_all(&mut net);
        let (_, later) = scan(&mut net, "call", "0", "two");
        assert!(later.parse::<u64>().unwrap() < 1 << 53, "it is safe in JavaScript");
        for (cursor, expected) in [(earlier, "0"), (later, "17")] {
            let (sent, next) = scan(&mut net, "call", &cursor, "two");
            assert_eq!(sent, "17", "{url}");
            assert_eq!(scan(&mut net, "call", &next, "two").0, expected, "{url}");
        }
    }
}

#[test]
fn a_new_client_knows_the_cursors_that_it_inherits() {
    let (mut old, mut new) = (net("redis://a:1"), net("redis://a:1"));
    scan(&mut old, "call", "0", "one");
    new.client.inherit(&old.client, 0);
    let (_, cursor) = scan(&mut new, "call", "17", "two");
    assert_eq!(scan(&mut new, "call", &cursor, "two").0, "0");
}

#[test]
fn scans_and_the_reads_of_a_pipeline_that_writes_go_to_the_primary() {
    let mut net = net("redis-cluster://a:1?reads=replica");
    for command in ["GET k", "HSCAN k 0", "SSCAN k 0", "ZSCAN k 0"] {
        net.submit(command);
    }
    pipeline(&mut net, &["SET k 1", "GET k"]);
    let ended = net.settle(&mut |address, command| match command {
        "CLUSTER SLOTS" => Some("*1\r\n*4\r\n:0\r\n:16383\r\n*3\r\n+a\r\n:1\r\n+a\r\n*3\r\n+r\r\n:1\r\n+r\r\n".into()),
        _ => Some(format!("+{address}\r\n")),
    });
    assert_eq!(results(ended), ["r:1", "a:1", "a:1", "a:1", "a:1", "a:1"]);
}

// ---- credentials

/// Returns the first write to a new connection.
fn handshake(client: &mut Client) -> String {
    client.submit(&["PING"], 0).unwrap();
    let Some(Output::Connect { link, .. }) = client.poll() else {
        panic!("no connection")
    };
    client.connected(link, 0).unwrap();
    let Some(Output::Send { bytes, .. }) = client.poll() else {
        panic!("no handshake")
    };
    String::from_utf8_lossy(bytes).into_owned()
}

#[test]
fn the_user_is_kept_without_a_password_and_after_login() {
    let mut client = net("redis://ada@a:1").client;
    assert!(handshake(&mut client).contains("AUTH\r\n$3\r\nada\r\n$0\r\n"));
    let mut client = net("redis://ada:old@a:1").client;
    client.login(None, "new", 0);
    assert!(handshake(&mut client).contains("AUTH\r\n$3\r\nada\r\n$3\r\nnew\r\n"));
}

#[test]
fn another_user_does_not_get_the_cached_replies() {
    for (user, reads) in [(None, 0), (Some("ada"), 0), (Some("bob"), 1)] {
        let mut net = net("redis://ada:pw@a:1?cache_mb=1");
        let mut answer = server(|_, command| Some(if command == "PTTL k" { ":-1\r\n" } else { OK }.into()));
        net.submit("GET k");
        net.settle(&mut answer);
        net.asked.clear();
        net.client.login(user, "new", 0);
        net.submit("GET k");
        assert_eq!(net.settle(&mut answer).len(), 1);
        assert_eq!(net.asked.iter().filter(|asked| asked.ends_with("GET k")).count(), reads);
    }
}

#[test]
fn a_refused_name_is_an_error_and_no_change_of_protocol() {
    let mut net = net("redis://a:1?client_name=a%20b");
    net.hello = "-ERR Client names cannot contain spaces, newlines or special characters.\r\n";
    net.submit("GET k");
    assert_eq!(results(net.settle(&mut cluster)), ["refused"]);
}

#[test]
fn a_login_that_is_refused_later_fails_commands_at_once() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(url);
        close_all(&mut net);
        net.hello = "-WRONGPASS no\r\n";
        net.submit("GET b");
        assert_eq!(results(net.settle(&mut cluster)), ["refused"], "{url}");
    }
}

#[test]
fn the_role_comes_from_hello_where_role_and_info_are_forbidden() {
    let mut net = net("redis-sentinel://s1?master=orders");
    net.hello = "%1\r\n+role\r\n+master\r\n";
    net.submit("SET a 1");
    let ended = net.settle(&mut |address, command| match command {
        "ROLE" | "INFO replication" => Some("-NOPERM no\r\n".into()),
        _ => sentinel(address, command, "m1:1"),
    });
    assert_eq!(results(ended), ["OK"]);
}

#[test]
fn no_url_error_shows_a_password() {
    for url in [
        "redis://:hunter/x@db",
        "redis://:12/hunter@db",
        "redis://:hunter?x@db",
        "redis://:12?hunter@db",
        "my-user:hunter@db",
        "hunter@db",
        "redis://user:hunter",
        "redis-sentinel://s?master=m&sentinel_password=x&hunter",
    ] {
        let error = Config::from_url(url).unwrap_err();
        assert!(!format!("{error} {error:?}").contains("hunter"), "{url}: {error}");
    }
}

#[test]
fn options_for_sentinels_are_refused_without_sentinels() {
    for url in ["redis://db?master=m", "redis-cluster://db?sentinel_password=x"] {
        assert!(
            Config::from_url(url)
                .unwrap_err()
                .to_string()
                .contains("needs sentinels"),
            "{url}"
        );
    }
}

#[test]
fn an_option_that_would_have_no_effect_is_refused() {
    for (query, option) in [
        ("db=1&db=2", "db"),
        ("reads=replica", "reads"),
        ("reads=zone:a", "reads"),
        ("cache_stale_ms=5", "cache_stale_ms"),
        ("cache_max_age_ms=5", "cache_max_age_ms"),
        ("connect_timeout_ms=0", "connect_timeout_ms"),
        ("strict_pipelines=2", "strict_pipelines"),
    ] {
        let error = Config::from_url(&format!("redis://db?{query}")).unwrap_err();
        assert!(
            error.to_string().starts_with(&format!("the option {option} ")),
            "{error}"
        );
    }
    assert!(Config::from_url("redis-sentinel://s?master=a&master_name=b").is_err());
    for query in ["db=1&db=1", "reads=primary", "reads=any", "cache_stale_ms=5&cache_mb=0"] {
        Config::from_url(&format!("redis://db?{query}")).unwrap();
    }
}

// ---- causes

#[test]
fn a_write_that_times_out_in_a_cluster_says_so() {
    for (command, code) in [("SET foo 1", "timed_out"), ("DEL foo bar", "parts_failed")] {
        let mut net = connected("redis-cluster://a:1?timeout_ms=500");
        net.submit(command);
        let error = only_error(net.wait(1_000, &mut server(|address, _| (address == "a:1").then(|| OK.into()))));
        assert_eq!((error.code(), error.may_be_done()), (code, true));
        assert!(error.to_string().contains("in time"), "{error}");
    }
}

#[test]
fn a_close_during_the_tls_handshake_suggests_a_full_server() {
    for (cause, is_suggested) in [("", true), ("read ECONNRESET", true), ("certificate expired", false)] {
        let mut net = net("rediss://a:1");
        net.submit("GET a");
        assert_matches!(net.client.poll(), Some(Output::Connect { link: 1, .. }));
        net.client.closed_with_cause(1, cause, 0).unwrap();
        let error = only_error(net.settle(&mut cluster)).to_string();
        assert!(
            error.contains(cause) && error.contains("full") == is_suggested,
            "{error}"
        );
    }
}

#[test]
fn a_split_command_names_the_error_of_its_failed_part() {
    let mut net = connected("redis-cluster://a:1");
    net.submit("DEL foo bar");
    let mut answer = server(|address, _| Some(if address == "a:1" { OK } else { "-OOM no memory\r\n" }.into()));
    let error = only_error(net.settle(&mut answer));
    assert!(error.to_string().contains("OOM no memory"), "{error}");
}

#[test]
fn a_deadline_that_comes_before_discovery_gives_up_names_the_cause() {
    for (options, hello, cause) in [
        ("master=typo", "%0\r\n", "typo"),
        ("master=orders", "-ERR max number of clients reached\r\n", "max number"),
    ] {
        let mut net = net(&format!("redis-sentinel://s?{options}&timeout_ms=1000"));
        net.hello = hello;
        net.submit("GET a");
        let error = only_error(net.wait(1_000, &mut |address, command| sentinel(address, command, "m:1")));
        assert!(error.to_string().contains(cause) && !error.may_be_done(), "{error}");
        assert!(!error.to_string().contains("did not answer GET"), "{error}");
    }
}

#[test]
fn a_session_names_why_it_has_no_connection() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(url);
        net.hello = "-ERR max number of clients reached\r\n";
        let session = net.client.session();
        net.client.submit_in(session, &["WATCH", "bar"], 0).unwrap();
        let error = only_error(net.wait(60_000, &mut cluster));
        assert_eq!(error.code(), "timed_out");
        assert!(error.to_string().contains("max number"), "{url}: {error}");
        assert!(!matches!(error, Error::SessionMoved { .. }));
    }
}

#[test]
fn a_transaction_does_not_run_after_its_watch_has_timed_out_unsent() {
    let mut net = connected("redis://a:1?timeout_ms=2000");
    net.hello = "";
    let session = net.client.session();
    for command in [&["WATCH", "bar"][..], &["MULTI"]] {
        net.client.submit_in(session, command, net.now).unwrap();
        assert_eq!(net.wait(500, &mut cluster), []);
    }
    assert_eq!(results(net.wait(1_000, &mut cluster)), ["timed_out", "session_lost"]);
}

#[test]
fn errors_name_the_full_server_and_the_command_that_aborted_a_transaction() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = net(url);
        net.hello = "-ERR max number of clients reached\r\n";
        net.submit("PING");
        let error = only_error(net.settle(&mut cluster));
        assert!(
            error.code() == "unreachable" && error.to_string().contains("max number"),
            "{url}: {error}"
        );

        let mut net = connected(url);
        net.client.submit_transaction(&split(&["SET b 1"]), 0).unwrap();
        let replies = results(net.settle(&mut |_, command| transaction_reply(command, "-OOM no memory\r\n")));
        assert!(
            replies[0].contains("EXECABORT") && replies[0].contains("OOM no memory"),
            "{url}: {replies:?}"
        );
    }
}

#[test]
fn a_timeout_names_why_no_connection_could_be_made() {
    for url in [
        "redis://a:1",
        "redis-cluster://a:1",
        "redis-sentinel://s1?master=orders",
    ] {
        let mut net = net(url);
        net.submit("GET bar");
        net.settle(&mut |address, command| match command {
            "CLUSTER SLOTS" => cluster(address, command),
            _ => sentinel(address, command, "a:1"),
        });
        close_all(&mut net);
        net.submit("SET b 1");
        let error = only_error(net.wait(70_000, &mut |_, _| None));
        assert!(
            error.code() == "timed_out" && error.to_string().contains("no route"),
            "{url}: {error}"
        );
    }
}

// ---- resources and sessions

#[test]
fn idle_connections_for_blocking_commands_are_closed() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(url);
        for _ in 0..40 {
            net.submit("BLPOP b 1");
        }
        net.wait(9_000, &mut cluster);
        assert_eq!(net.links.len(), 41);
        net.wait(2_000, &mut cluster);
        assert_eq!((net.links.len(), net.client.next_tick_ms()), (1, None), "{url}");
    }
}

#[test]
fn an_idle_connection_that_does_not_answer_a_new_login_is_closed() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(url);
        net.submit("BLPOP bar 0");
        net.settle(&mut cluster);
        let dedicated = *net.links.keys().last().unwrap();
        net.client.login(None, "new", 0);
        let mut answered = Vec::new();
        while let Some(output) = net.client.poll() {
            if let Output::Send { link, .. } = output {
                answered.extend((link != dedicated).then_some(link));
            }
        }
        net.client.received(answered[0], OK.as_bytes(), 0).unwrap();
        net.wait(30_000, &mut cluster);
        assert_eq!(net.links.keys().copied().collect::<Vec<_>>(), answered, "{url}");
    }
}

/// Answers `WAIT` with one replica.
fn replicated(address: &str, command: &str) -> Option<String> {
    match command.starts_with("WAIT") {
        true => Some(":1\r\n".into()),
        false => cluster(address, command),
    }
}

#[test]
fn a_half_open_connection_is_closed_after_its_session_has_ended() {
    let mut net = net("redis://a:1");
    let session = net.client.session();
    for argv in split(&["SET k 1", "WATCH k"]) {
        net.client.submit_in(session, &argv, 0).unwrap();
        net.settle(&mut cluster);
    }
    net.half_open.extend(net.links.keys());
    net.client.end_session(session, 0).unwrap();
    net.settle(&mut cluster);
    assert_eq!(net.unanswered.len(), 1);
    net.wait(30_000, &mut cluster);
    assert_eq!((net.links.len(), net.client.next_tick_ms()), (0, None));
}

#[test]
fn a_half_open_connection_is_closed_after_its_write_and_its_wait_have_timed_out() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        let mut net = connected(url);
        pipeline(&mut net, &["SET bar 1", "WAIT 1 100"]);
        net.settle(&mut replicated);
        net.half_open.extend(net.links.keys());
        pipeline(&mut net, &["SET bar 2", "WAIT 1 100"]);
        assert_eq!(net.wait(120_000, &mut replicated).len(), 2, "{url}");
        assert_eq!((net.unanswered.len(), net.client.next_tick_ms()), (0, None), "{url}");
    }
}

#[test]
fn a_refused_login_names_the_sentinels_options_only_if_it_used_them() {
    for (query, is_sentinel) in [
        ("&sentinel_password=x", true),
        ("&sentinel_username=u", true),
        ("", false),
    ] {
        let mut net = net(&format!("redis-sentinel://:secret@s?master=orders{query}"));
        net.shows_handshakes = true;
        net.submit("GET bar");
        let error = only_error(
            net.wait(20_000, &mut |address, command| match command.split(' ').next() {
                Some("HELLO" | "AUTH") => Some("-WRONGPASS no\r\n".into()),
                _ => sentinel(address, command, "a:1"),
            }),
        );
        assert_matches!(&error, Error::Refused { message, .. } if message.starts_with("WRONGPASS no"));
        assert_eq!(error.to_string().contains("sentinel_password"), is_sentinel, "{error}");
    }
}

const ONE_SENTINEL_REFUSES: &str = "redis-sentinel://:secret@s1,s2?master=orders&sentinel_password=x";

#[test]
fn a_sentinels_later_refusal_does_not_hide_the_masters() {
    let mut net = net(ONE_SENTINEL_REFUSES);
    net.shows_handshakes = true;
    net.submit("GET bar");
    let mut has_master_refused = false;
    let ended = net.wait(20_000, &mut |address, command| match address {
        "a:1" => {
            has_master_refused = true;
            Some("-WRONGPASS no\r\n".into())
        }
        "s2:26379" => Some("-ERR no password is set\r\n".into()),
        _ if has_master_refused => None,
        _ => sentinel(address, command, "a:1"),
    });
    assert_eq!(
        only_error(ended).to_string(),
        "a:1 refused the connection: WRONGPASS no"
    );
}

#[test]
fn a_sentinels_refusal_neither_hides_an_unreachable_master_nor_ends_the_wait_for_a_failover() {
    let mut net = net(ONE_SENTINEL_REFUSES);
    net.shows_handshakes = true;
    net.submit("GET bar");
    let mut answer = |address: &str, command: &str| match address {
        "a:1" => None,
        "s2:26379" => Some("-ERR no password is set\r\n".into()),
        _ => sentinel(address, command, "a:1"),
    };
    assert_eq!(net.wait(50_000, &mut answer), []);
    let text = only_error(net.wait(20_000, &mut answer)).to_string();
    assert!(text.ends_with("a:1 is unreachable: a:1: no route"), "{text}");
}

#[test]
fn a_sentinels_error_reply_is_not_explained_by_another_sentinels_failure() {
    let mut net = net("redis-sentinel://s1,s2,s3?master=orders");
    net.submit("GET bar");
    let mut answer = |address: &str, _: &str| (address == "s2:26379").then(|| "-NOAUTH\r\n".into());
    let text = only_error(net.wait(20_000, &mut answer)).to_string();
    assert!(text.ends_with("sentinel s2:26379 replied \"NOAUTH\""), "{text}");
}

fn run_session(net: &mut Net, commands: &[&str]) {
    let session = net.client.session();
    for argv in split(commands) {
        net.client.submit_in(session, &argv, net.now).unwrap();
        assert!(net.settle(&mut cluster)[0].1.is_ok());
    }
    net.client.end_session(session, net.now).unwrap();
    net.settle(&mut cluster);
}

#[test]
fn sessions_reuse_a_connection_once_nothing_is_left_on_it() {
    let mut net = connected("redis://a:1");
    for _ in 0..3 {
        run_session(&mut net, &["WATCH k", "MULTI", "SET k 1", "EXEC"]);
        run_session(&mut net, &["WATCH k", "UNWATCH"]);
    }
    assert_eq!(net.links.keys().collect::<Vec<_>>(), [&1, &2]);
    for (commands, reset) in [
        (&["WATCH k"][..], "UNWATCH"),
        (&["MULTI"], "DISCARD"),
        (&["WATCH k", "EXEC"], "UNWATCH"),
        (&["WATCH k", "MULTI", "UNWATCH"], "DISCARD"),
    ] {
        run_session(&mut net, commands);
        assert_eq!(
            (net.links.len(), net.asked.last()),
            (2, Some(&format!("a:1: {reset}"))),
            "{commands:?}"
        );
    }
}

#[test]
fn a_session_whose_last_command_was_cancelled_unsent_loses_its_connection() {
    for (first, last) in [("MULTI", "EXEC"), ("MULTI", "DISCARD"), ("WATCH k", "UNWATCH")] {
        let mut net = connected("redis://a:1");
        let session = net.client.session();
        net.client.submit_in(session, &split(&[first])[0], net.now).unwrap();
        assert!(net.settle(&mut cluster)[0].1.is_ok());
        let request = net.client.submit_in(session, &[last], net.now).unwrap();
        net.client.cancel(request, net.now).unwrap();
        net.client.end_session(session, net.now).unwrap();
        net.settle(&mut cluster);
        assert_eq!(net.links.len(), 1, "{last}");
    }
}

#[test]
fn no_command_runs_behind_a_watch_or_transaction_boundary_that_was_cancelled_unsent() {
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        for cancelled in ["WATCH k", "MULTI", "DISCARD", "EXEC", "PING"] {
            for is_pipelined in [false, true] {
                let mut net = connected(url);
                let session = net.client.session();
                let submit = |net: &mut Net, command| net.client.submit_in(session, &split(&[command])[0], 0).unwrap();
                submit(&mut net, "GET k");
                let request = submit(&mut net, cancelled);
                let write = is_pipelined.then(|| submit(&mut net, "DEL k"));
                net.client.cancel(request, net.now).unwrap();
                if write.is_none() {
                    submit(&mut net, "DEL k");
                }
                let is_lost = results(net.settle(&mut cluster)).contains(&"session_lost".into());
                assert_eq!(is_lost, is_pipelined && cancelled != "PING", "{url} {cancelled}");
                assert_eq!(net.asked.iter().any(|it| it.ends_with("DEL k")), !is_lost);
            }
        }
    }
}

#[test]
fn a_session_follows_ask_at_exec_only_if_it_began_with_the_transaction() {
    let mut servers = |address: &str, command: &str| match (address, command) {
        ("a:1", "EXEC") => Some("-ASK 5061 b:1\r\n".into()),
        (_, "EXEC") => Some("+done\r\n".into()),
        _ => cluster(address, command),
    };
    let commands = ["WATCH bar", "MULTI", "SET bar 1", "SET bar 2", "EXEC", "GET bar"];
    let moved = "ASKING,MULTI,SET bar 1,SET bar 2,EXEC,ASKING,GET bar";
    for (commands, result, sent) in [(&commands[1..], "done", moved), (&commands[..5], "session_lost", "")] {
        let mut net = connected("redis-cluster://a:1");
        let session = net.client.session();
        for argv in split(commands) {
            net.client.submit_in(session, &argv, net.now).unwrap();
        }
        assert!(results(net.settle(&mut servers)).contains(&result.into()));
        let asked = net.asked.iter().filter_map(|asked| asked.strip_prefix("b:1: "));
        assert_eq!(
            Vec::from_iter(asked.filter(|it| *it != "CLUSTER SLOTS")).join(","),
            sent
        );
    }
}

#[test]
fn a_cluster_session_goes_to_the_node_of_its_first_key_whatever_precedes_that() {
    for first in ["MULTI", "PING"] {
        let mut net = connected("redis-cluster://a:1");
        run_session(&mut net, &[first, "SET foo 1"]);
        if first == "MULTI" {
            assert_eq!(net.asked.pop().unwrap(), "b:1: DISCARD");
        }
        assert_eq!(net.asked.last().unwrap(), "b:1: SET foo 1");
        assert_eq!(net.asked.contains(&"b:1: MULTI".into()), first == "MULTI");
    }
}

#[test]
fn a_tick_does_not_time_out_a_reply_that_was_received_and_not_yet_polled() {
    let mut net = connected("redis://a:1?timeout_ms=100");
    net.submit("INCR a");
    net.submit("INCR b");
    net.settle(&mut |_, _| None);
    net.client.received(1, b":7\r\n", 200).unwrap();
    net.client.tick(200);
    assert_eq!(results(net.settle(&mut |_, _| None)), ["7", "timed_out"]);
}

#[test]
fn clients_with_different_seeds_read_from_different_replicas_first() {
    let replica = |host| {
        format!(
            "*10\r\n+name\r\n+{host}:1\r\n+ip\r\n+{host}\r\n+port\r\n+1\r\n+flags\r\n+slave\r\n+master-link-status\r\n+ok\r\n"
        )
    };
    let [a, r, s] = ["a", "r", "s"].map(|host| format!("*3\r\n+{host}\r\n:1\r\n+{host}\r\n"));
    for url in ["redis-cluster://a:1?", "redis-sentinel://s1?master=orders&"] {
        let chosen = (1..=2).flat_map(|seed| {
            let mut net = net(&format!("{url}reads=replica&seed={seed}"));
            net.submit("GET k");
            results(net.settle(&mut |address, command| match command {
                "CLUSTER SLOTS" => Some(format!("*1\r\n*5\r\n:0\r\n:16383\r\n{a}{r}{s}")),
                "SENTINEL REPLICAS orders" => Some(format!("*2\r\n{}{}", replica("r"), replica("s"))),
                "GET k" => Some(format!("+{address}\r\n")),
                _ => sentinel(address, command, "a:1"),
            }))
        });
        assert_eq!(
            chosen.collect::<BTreeSet<_>>(),
            ["r:1".into(), "s:1".into()].into(),
            "{url}"
        );
    }
}

#[test]
fn the_limit_on_waiting_commands_holds_on_every_path() {
    type Submit = fn(&mut Client, u64, &[&[u8]]) -> Result<(), Error>;
    let alone: Submit = |client, _, argv| client.submit(argv, 0).map(drop);
    let in_session: Submit = |client, session, argv| client.submit_in(session, argv, 0).map(drop);
    let in_transaction: Submit = |client, _, argv| client.submit_transaction(&[argv.to_vec()], 0).map(drop);
    let held_back: Submit = |client, _, argv| {
        client
            .submit_all(&[vec![&b"DEL"[..], b"k"], argv.to_vec()], 0)
            .map(drop)
    };
    let value = [b'x'; 1_000];
    let set: &[&[u8]] = &[b"SET", b"k", &value];
    let paths = [
        ("redis://a", alone, set),
        ("redis://a", alone, &[b"BLPOP", &value, b"0"]),
        ("redis://a", in_session, set),
        ("redis-sentinel://s?master=m&reads=replica", alone, &[b"GET", &value]),
        ("redis-cluster://a", alone, set),
        ("redis-cluster://a", in_session, set),
        ("redis-cluster://a", in_transaction, set),
        ("redis-cluster://a?strict_pipelines=1", held_back, set),
    ];
    for (index, (url, submit, argv)) in paths.into_iter().enumerate() {
        let mut config = Config::from_url(url).unwrap();
        config.max_waiting = 9_900;
        let mut client = Client::with_seed(config, 0);
        let session = client.session();
        let refused = (0..100).find_map(|count| Some((count, submit(&mut client, session, argv).err()?)));
        assert_matches!(refused, Some((10, Error::Full(_))), "path {index}: {refused:?}");
    }
}

#[test]
fn commands_that_end_in_any_way_no_longer_count_as_waiting() {
    let mut net = connected("redis-cluster://a?strict_pipelines=1&timeout_ms=100");
    let pipeline = vec![vec!["SET", "bar", "1"]; 3];
    net.client.submit_all(&pipeline, net.now).unwrap();
    assert_eq!(
        net.client.waiting(),
        3 * "*3\r\n$3\r\nSET\r\n$3\r\nbar\r\n$1\r\n1\r\n".len()
    );
    assert_eq!((net.settle(&mut cluster).len(), net.client.waiting()), (3, 0));
    for request in net.client.submit_all(&pipeline, net.now).unwrap().rev() {
        net.client.cancel(request, net.now).unwrap();
    }
    assert_eq!(net.client.waiting(), 0);
    net.client.submit_all(&pipeline, net.now).unwrap();
    let ended = net.wait(200, &mut |_, _| Some(String::new()));
    assert_eq!((ended.len(), net.client.waiting()), (3, 0));
}

#[test]
fn a_command_that_is_cancelled_unsent_is_never_sent() {
    // `foo` is on a node that has no connection yet.
    for url in ["redis://a:1", "redis-cluster://a:1"] {
        for command in ["INCR bar", "INCR foo", "DEL foo bar", "BLPOP foo 0"] {
            let mut net = connected(url);
            net.submit("SET bar 1");
            let request = net.submit(command);
            net.submit("SET bar 2");
            net.client.cancel(request, 0).unwrap();
            assert_eq!(results(net.wait(30_000, &mut cluster)), ["OK", "OK"]);
            assert_eq!(net.asked, ["a:1: SET bar 1", "a:1: SET bar 2"], "{url} {command}");
        }
    }
}
