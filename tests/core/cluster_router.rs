//! The client of a cluster in virtual time: redirects, patience, dead nodes and refreshes. The policy is that of cluster clients
//! (Valkey GLIDE's `retry_method`, go-redis' `process`); limits are redis-py's and node-redis'.

use quorate::cluster::{Address, ReadPolicy, RouteError, Router, RouterConfig, RouterOutput, SlotMap};
use quorate::resp::Value;

const TWO: &str = "aa a:1@2 master - 0 0 1 connected 0-8191\n\
                   bb b:1@2 master - 0 0 2 connected 8192-16383\n\
                   a1 a1:1@2 slave aa 0 0 1 connected\n";

fn map(text: &str) -> SlotMap {
    SlotMap::from_nodes(text.as_bytes(), &Address::new("a", 1)).expect("a map")
}

fn config() -> RouterConfig {
    RouterConfig {
        seeds: vec![Address::new("seed", 1)],
        seed: 3,
        ..RouterConfig::default()
    }
}

/// A router that has its map.
fn ready(config: RouterConfig) -> Router {
    let mut router = Router::new(config).expect("a router");
    router.submit(&["PING"], 0).expect("a command");
    assert_eq!(drain(&mut router), ["refresh seed:1"]);
    router.topology(map(TWO), 0);
    let sent = drain(&mut router);
    assert_eq!(&sent[1..], ["2 a:1 PING", "3 b:1 PING"]);
    for id in [2, 3] {
        router.reply(id, ok(), 0).expect("it is under way");
    }
    assert_eq!(drain(&mut router), ["done 1 \"OK\""]);
    router
}

fn ok() -> Value {
    Value::SimpleString(b"OK".as_slice().into())
}

fn error(text: &str) -> Value {
    Value::SimpleError(text.as_bytes().into())
}

/// Outputs in words: `ID NODE COMMAND / COMMAND`, with `(readonly)` where the connection must have said so.
fn drain(router: &mut Router) -> Vec<String> {
    let mut words = Vec::new();
    while let Some(output) = router.poll() {
        words.push(match output {
            RouterOutput::Send {
                id,
                node,
                bytes,
                readonly,
                replies,
            } => {
                let mut decoder = quorate::resp::RequestDecoder::default();
                decoder.feed(&bytes);
                let mut commands = Vec::new();
                while let Some(request) = decoder.poll().expect("requests") {
                    commands.push(
                        request
                            .args()
                            .map(String::from_utf8_lossy)
                            .collect::<Vec<_>>()
                            .join(" "),
                    );
                }
                assert_eq!(replies as usize, commands.len());
                let marks = [(readonly, " (readonly)"), (router.is_blocking(id), " (alone)")];
                let marks: String = marks.iter().filter(|(is, _)| *is).map(|(_, mark)| *mark).collect();
                format!("{id} {node} {}{marks}", commands.join(" / "))
            }
            RouterOutput::Refresh { nodes } => {
                format!(
                    "refresh {}",
                    nodes.iter().map(ToString::to_string).collect::<Vec<_>>().join(" ")
                )
            }
            RouterOutput::Done {
                request,
                reply: Ok(value),
            } => format!("done {request} {value}"),
            RouterOutput::Done {
                request,
                reply: Err(error),
            } => format!("failed {request} {}", error.code()),
            RouterOutput::Changed(changes) => format!("changed {}", changes.len()),
            RouterOutput::Reconnect { node } => format!("reconnect {node}"),
            RouterOutput::Close { id } => format!("close {id}"),
            other => format!("{other:?}"),
        });
    }
    words
}

// foo 12182 (b), bar 5061 (a)

#[test]
fn the_first_command_waits_for_the_first_map() {
    let mut router = Router::new(config()).expect("a router");
    let request = router.submit(&["GET", "foo"], 0).expect("a command");
    assert_eq!(drain(&mut router), ["refresh seed:1"]);
    router.topology(map(TWO), 5);
    assert_eq!(drain(&mut router), ["changed 5", "2 b:1 GET foo"]);
    router.reply(2, Value::bulk("x"), 6).expect("it is under way");
    assert_eq!(drain(&mut router), [format!("done {request} \"x\"")]);
    assert_eq!(router.pending(), 0);
}

#[test]
fn invalid_commands_and_settings_are_rejected_at_once() {
    let mut router = Router::new(config()).expect("a router");
    assert_eq!(
        router.submit(&["NOSUCH"], 0).expect_err("no command").code(),
        "unknown_command"
    );
    assert_eq!(router.pending(), 0);
    assert_eq!(
        Router::new(RouterConfig::default()).expect_err("no seeds").code(),
        "no_seeds"
    );
    let mut router = ready(config());
    assert_eq!(
        router
            .submit(&["RENAME", "foo", "bar"], 0)
            .expect_err("two slots")
            .code(),
        "cross_slot"
    );
    assert_eq!(router.reply(99, ok(), 0), Err(RouteError::UnknownSend(99)));
}

#[test]
fn a_failed_first_map_fetch_fails_waiting_commands() {
    let mut router = Router::new(config()).expect("a router");
    router.submit(&["GET", "foo"], 0).expect("a command");
    drain(&mut router);
    router.topology_failed(10);
    assert_eq!(drain(&mut router), ["failed 1 no_nodes"]);
}

#[test]
fn moved_updates_the_map_and_resends_at_once() {
    let mut router = ready(config());
    router.submit(&["GET", "foo"], 2_000).expect("a command");
    assert_eq!(drain(&mut router), ["5 b:1 GET foo"]);
    router
        .reply(5, error("MOVED 12182 a:1"), 2_000)
        .expect("it is under way");
    assert_eq!(
        drain(&mut router),
        ["changed 1", "refresh a:1 b:1 a1:1 seed:1", "6 a:1 GET foo"]
    );
    router.reply(6, Value::bulk("x"), 2_000).expect("it is under way");
    assert_eq!(drain(&mut router), ["done 4 \"x\""]);
    // The next one goes there straight, and nobody is asked for the map twice.
    router.submit(&["GET", "foo"], 2_001).expect("a command");
    assert_eq!(drain(&mut router), ["8 a:1 GET foo"]);
}

#[test]
fn moved_with_an_empty_host_uses_the_host_of_the_replying_node() {
    let mut router = ready(config());
    router.submit(&["GET", "foo"], 0).expect("a command");
    drain(&mut router);
    router.reply(5, error("MOVED 12182 :7777"), 0).expect("it is under way");
    assert!(drain(&mut router).contains(&"6 b:7777 GET foo".to_string()));
}

#[test]
fn map_refreshes_after_moved_are_rate_limited() {
    let mut router = ready(config());
    for _ in 0..10 {
        router.submit(&["GET", "foo"], 500).expect("a command");
    }
    drain(&mut router);
    for id in (5..25).step_by(2) {
        router
            .reply(id, error("MOVED 12182 a:1"), 500)
            .expect("it is under way");
    }
    let outputs = drain(&mut router);
    assert_eq!(
        outputs.iter().filter(|output| output.starts_with("refresh")).count(),
        0,
        "the last one was at 0"
    );
    assert_eq!(router.next_tick_ms(), Some(1_000));
    router.tick(1_000);
    assert_eq!(drain(&mut router), ["refresh a:1 b:1 a1:1 seed:1"]);
}

#[test]
fn ask_resends_with_asking_in_one_write_and_keeps_the_map() {
    let mut router = ready(config());
    router.submit(&["GET", "foo"], 0).expect("a command");
    drain(&mut router);
    router.reply(5, error("ASK 12182 a:1"), 0).expect("it is under way");
    assert_eq!(drain(&mut router), ["6 a:1 ASKING / GET foo"]);
    router.reply(6, ok(), 0).expect("the reply to ASKING");
    router.reply(6, Value::bulk("x"), 0).expect("it is under way");
    assert_eq!(drain(&mut router), ["done 4 \"x\""]);
    router.submit(&["GET", "foo"], 0).expect("a command");
    assert_eq!(drain(&mut router), ["8 b:1 GET foo"]);
}

#[test]
fn a_command_outlasts_two_seconds_of_redirects_in_a_circle() {
    for (ends_at, expected) in [(2_000, Ok(ok())), (u64::MAX, Err(RouteError::TooManyRedirects(16)))] {
        let (mut router, mut now) = (ready(config()), 0);
        router.submit(&["SET", "foo", "1"], now).unwrap();
        let result = loop {
            match router.poll() {
                Some(RouterOutput::Send { id, .. }) if now >= ends_at => router.reply(id, ok(), now).unwrap(),
                Some(RouterOutput::Send { id, node, .. }) => {
                    let other = if node.host == "a" { "b" } else { "a" };
                    router.reply(id, error(&format!("MOVED 12182 {other}:1")), now).unwrap();
                }
                Some(RouterOutput::Done { reply, .. }) => break reply,
                Some(_) => {}
                None => {
                    now = router.next_tick_ms().unwrap();
                    router.tick(now);
                }
            }
        };
        assert_eq!(result, expected);
    }
}

#[test]
fn a_command_fails_after_max_redirects() {
    let mut router = ready(RouterConfig {
        max_redirects: 3,
        ..config()
    });
    router.submit(&["GET", "foo"], 0).expect("a command");
    drain(&mut router);
    for (id, to) in [(5, "a:1"), (6, "b:1"), (7, "a:1"), (8, "b:1")] {
        router
            .reply(id, error(&format!("MOVED 12182 {to}")), 0)
            .expect("it is under way");
    }
    assert_eq!(
        drain(&mut router).last().map(String::as_str),
        Some("failed 4 too_many_redirects")
    );
}

#[test]
fn temporary_errors_back_off_exponentially_up_to_max_retries() {
    for text in [
        "TRYAGAIN Multiple keys",
        "CLUSTERDOWN The cluster is down",
        "MASTERDOWN Link with MASTER is down",
    ] {
        let mut router = ready(RouterConfig {
            max_retries: 5,
            ..config()
        });
        router.submit(&["GET", "foo"], 0).expect("a command");
        drain(&mut router);
        let (mut now, mut id, mut waits) = (0, 5, Vec::new());
        loop {
            router.reply(id, error(text), now).expect("it is under way");
            if drain(&mut router)
                .iter()
                .any(|output| output == "failed 4 too_many_retries")
            {
                break;
            }
            let at = router.next_tick_ms().expect("a wait");
            waits.push(at - now);
            now = at;
            router.tick(now);
            assert!(
                drain(&mut router).iter().any(|output| output.ends_with("b:1 GET foo")),
                "the same route"
            );
            id += 1;
        }
        assert_eq!(waits.len(), 5);
        for (nth, wait) in waits.iter().enumerate() {
            let full = 8 << nth;
            assert!((full / 2..=full).contains(wait), "wait {nth} was {wait}");
        }
    }
}

#[test]
fn crossslot_and_other_errors_are_returned_as_replies() {
    let mut router = ready(config());
    for (id, text) in [(5, "CROSSSLOT Keys in request"), (7, "WRONGTYPE Operation")] {
        router.submit(&["GET", "foo"], 0).expect("a command");
        drain(&mut router);
        router.reply(id, error(text), 0).expect("it is under way");
        assert_eq!(drain(&mut router), [format!("done {} !\"{text}\"", id - 1)]);
    }
}

#[test]
fn a_read_that_was_lost_goes_to_another_node() {
    let mut router = ready(RouterConfig {
        reads: ReadPolicy::RoundRobinReplicas,
        ..config()
    });
    router.submit(&["GET", "bar"], 2_000).expect("a command");
    assert_eq!(drain(&mut router), ["5 a1:1 GET bar (readonly)"]);
    router.lost(5, true, 2_000).expect("it is under way");
    assert_eq!(
        drain(&mut router),
        ["refresh a:1 b:1 seed:1 a1:1"],
        "who is gone is asked last"
    );
    let at = router.next_tick_ms().expect("a wait");
    router.tick(at);
    assert_eq!(drain(&mut router), ["6 a:1 GET bar"]);
}

#[test]
fn a_lost_write_is_retried_only_if_unsent_or_with_retry_writes() {
    let mut router = ready(config());
    router.submit(&["INCR", "bar"], 0).expect("a command");
    drain(&mut router);
    router.lost(5, true, 0).expect("it is under way");
    assert!(drain(&mut router).contains(&"failed 4 unknown_outcome".to_string()));

    for (sent, retry_writes) in [(false, false), (true, true)] {
        let mut router = ready(RouterConfig {
            retry_writes,
            ..config()
        });
        router.submit(&["INCR", "bar"], 0).expect("a command");
        drain(&mut router);
        router.lost(5, sent, 0).expect("it is under way");
        router.tick(router.next_tick_ms().expect("a wait"));
        assert_eq!(drain(&mut router), ["6 a:1 INCR bar"]);
    }
}

#[test]
fn waiting_commands_go_to_the_new_primary_after_a_failover() {
    let mut router = ready(config());
    router.submit(&["SET", "bar", "1"], 2_000).expect("a command");
    drain(&mut router);
    router.lost(5, false, 2_000).expect("it is under way");
    assert_eq!(drain(&mut router), ["refresh b:1 a1:1 seed:1 a:1"]);
    let text = TWO.replace(
        "aa a:1@2 master - 0 0 1 connected 0-8191",
        "aa a:1@2 master,fail - 0 0 1 connected",
    );
    let text = text.replace(
        "a1 a1:1@2 slave aa 0 0 1 connected",
        "a1 a1:1@2 master - 0 0 3 connected 0-8191",
    );
    router.topology(map(&text), 2_001);
    drain(&mut router);
    router.tick(router.next_tick_ms().expect("a wait"));
    assert_eq!(drain(&mut router), ["6 a1:1 SET bar 1"]);
}

#[test]
fn parts_are_redirected_one_by_one_and_merged_in_order() {
    let mut router = ready(config());
    router.submit(&["MGET", "foo", "bar"], 0).expect("a command");
    assert_eq!(drain(&mut router), ["5 a:1 MGET bar", "6 b:1 MGET foo"]);
    router.reply(6, error("ASK 12182 a:1"), 0).expect("it is under way");
    assert_eq!(drain(&mut router), ["7 a:1 ASKING / MGET foo"]);
    let one = |text: &str| Value::Array([Value::bulk(text)].into());
    router.reply(5, one("BAR"), 0).expect("it is under way");
    assert_eq!(drain(&mut router), Vec::<String>::new());
    router.reply(7, ok(), 0).expect("the reply to ASKING");
    router.reply(7, one("FOO"), 0).expect("it is under way");
    assert_eq!(drain(&mut router), [r#"done 4 ["FOO", "BAR"]"#]);

    // What one of them lost is told, and what the others did is done.
    router.submit(&["DEL", "foo", "bar"], 0).expect("a command");
    assert_eq!(drain(&mut router), ["9 a:1 DEL bar", "10 b:1 DEL foo"]);
    router.reply(9, Value::Integer(1), 0).expect("it is under way");
    router.lost(10, true, 0).expect("it is under way");
    assert!(drain(&mut router).contains(&"failed 8 parts_failed".to_string()));
}

#[test]
fn a_transaction_is_sent_and_retried_as_a_whole() {
    let mut router = ready(config());
    let commands = [vec!["SET", "foo", "1"], vec!["INCR", "foo"]];
    router.submit_transaction(&commands, 0).expect("one slot");
    assert_eq!(drain(&mut router), ["5 b:1 MULTI / SET foo 1 / INCR foo / EXEC"]);
    let queued = || Value::SimpleString(b"QUEUED".as_slice().into());
    for reply in [
        ok(),
        error("MOVED 12182 a:1"),
        error("MOVED 12182 a:1"),
        error("EXECABORT Transaction discarded"),
    ] {
        router.reply(5, reply, 0).expect("it is under way");
    }
    assert_eq!(
        drain(&mut router),
        ["changed 1", "6 a:1 MULTI / SET foo 1 / INCR foo / EXEC"]
    );
    let all = Value::Array([ok(), Value::Integer(2)].into());
    for reply in [ok(), queued(), queued(), all] {
        router.reply(6, reply, 0).expect("it is under way");
    }
    assert_eq!(drain(&mut router), [r#"done 4 ["OK", 2]"#]);

    // One ASKING holds until EXEC, as the live server shows (tests/live/rust/tests/cluster_serving.rs).
    router.submit_transaction(&commands, 0).expect("one slot");
    drain(&mut router);
    for reply in [
        ok(),
        error("ASK 12182 b:1"),
        error("ASK 12182 b:1"),
        error("EXECABORT Transaction discarded"),
    ] {
        router.reply(8, reply, 0).expect("it is under way");
    }
    assert_eq!(
        drain(&mut router),
        ["9 b:1 ASKING / MULTI / SET foo 1 / INCR foo / EXEC"]
    );
    // Some of its keys are still on the other side: EXEC says so, nothing was done, and it is tried again from the start.
    for reply in [ok(), ok(), queued(), queued(), error("TRYAGAIN Multiple keys request")] {
        router.reply(9, reply, 0).expect("it is under way");
    }
    assert_eq!(drain(&mut router), Vec::<String>::new());
    router.tick(router.next_tick_ms().expect("a wait"));
    assert_eq!(drain(&mut router), ["10 a:1 MULTI / SET foo 1 / INCR foo / EXEC"]);

    let two = [vec!["SET", "foo", "1"], vec!["INCR", "bar"]];
    assert_eq!(
        router.submit_transaction(&two, 0).expect_err("two slots").code(),
        "cross_slot"
    );
}

#[test]
fn a_keyless_command_is_retried_on_another_node() {
    let mut router = ready(config());
    router.submit(&["ECHO", "x"], 0).expect("a command");
    assert_eq!(drain(&mut router), ["5 a:1 ECHO x"]);
    router.lost(5, false, 0).expect("it is under way");
    drain(&mut router);
    router.tick(router.next_tick_ms().expect("a wait"));
    assert_eq!(drain(&mut router), ["6 b:1 ECHO x"]);
}

#[test]
fn a_command_fails_after_max_retries_if_map_refreshes_keep_failing() {
    let mut router = ready(RouterConfig {
        max_retries: 3,
        ..config()
    });
    let request = router.submit(&["SET", "bar", "1"], 0).expect("a command");
    drain(&mut router);
    // The node is gone, and the new map has nobody in its place.
    router.lost(5, false, 2_000).expect("it is under way");
    router.topology(map("bb b:1@2 master - 0 0 2 connected 8192-16383\n"), 2_001);
    drain(&mut router);
    let mut now = 2_001;
    for _ in 0..10 {
        let Some(next) = router.next_tick_ms() else { break };
        now = now.max(next);
        router.tick(now);
        for line in drain(&mut router) {
            if line.starts_with("refresh") {
                router.topology_failed(now);
            } else {
                assert_eq!(line, format!("failed {request} too_many_retries"));
            }
        }
        if router.pending() == 0 {
            return;
        }
    }
    panic!("{} requests wait for ever", router.pending());
}

#[test]
fn submit_to_slot_routes_an_unknown_command() {
    let mut router = ready(config());
    let argv = ["JSON.SET", "foo", "$", "1"];
    assert_eq!(
        router.submit(&argv, 0).expect_err("no command").code(),
        "unknown_command"
    );
    let request = router.submit_to_slot(&argv, 12182, 0).expect("a slot");
    assert_eq!(drain(&mut router), ["5 b:1 JSON.SET foo $ 1"]);
    router.reply(5, error("MOVED 12182 a:1"), 0).expect("it is under way");
    assert_eq!(drain(&mut router), ["changed 1", "6 a:1 JSON.SET foo $ 1"]);
    router.reply(6, ok(), 0).expect("it is under way");
    assert_eq!(drain(&mut router), [format!("done {request} \"OK\"")]);
}

// ---- connections that are shared

/// What each does to the server's `client` is in `multi.c`, `pubsub.c`, `networking.c`, `replication.c`, `cluster.c` and `eval.c`.
#[test]
fn commands_that_change_connection_state_are_rejected_with_an_alternative() {
    let mut router = ready(config());
    let before = router.state_hash();
    let right_ways = [
        ("submit the commands of a transaction together", "MULTI/exec/DISCARD"),
        (
            "open a dedicated connection for it",
            "WATCH foo/UNWATCH/SUBSCRIBE a/psubscribe a*/SSUBSCRIBE foo/UNSUBSCRIBE/PUNSUBSCRIBE/SUNSUBSCRIBE foo/MONITOR/SYNC/\
             PSYNC ? -1/REPLCONF ACK 0/CLIENT REPLY OFF/client caching YES/SCRIPT DEBUG YES",
        ),
        (
            "send it when each connection is opened",
            "SELECT 1/AUTH x/HELLO 3/CLIENT SETNAME a/CLIENT TRACKING ON/CLIENT NO-EVICT ON/CLIENT SETINFO LIB-NAME a/\
             CLIENT NO-TOUCH ON/CLIENT CAPA redirect",
        ),
        ("close the connection", "QUIT/RESET"),
        ("it is sent automatically when needed", "ASKING/READONLY/READWRITE"),
    ];
    for (way, commands) in right_ways {
        for command in commands.split('/') {
            let argv: Vec<&str> = command.split(' ').collect();
            let refused = [
                router.submit(&argv, 0),
                router.submit_to_slot(&argv, 12182, 0),
                router.submit_transaction(&[vec!["INCR", "foo"], argv.clone()], 0),
            ];
            for refused in refused {
                let error = refused.expect_err(command);
                assert_eq!(error.code(), "changes_connection", "{command}");
                assert!(error.to_string().ends_with(way), "{command}: {error}");
                let name = argv[0].to_uppercase();
                assert!(error.to_string().starts_with(&name), "{command}: {error}");
            }
        }
    }
    assert_eq!(router.state_hash(), before);
    // These tell of a connection, and leave it as it is.
    for command in [
        "HELLO",
        "CLIENT ID",
        "CLIENT INFO",
        "CLIENT GETNAME",
        "SCRIPT EXISTS x",
        "PUBSUB CHANNELS",
    ] {
        let argv: Vec<&str> = command.split(' ').collect();
        assert!(router.submit(&argv, 0).is_ok(), "{command}");
    }
}

#[test]
fn blocking_commands_need_a_dedicated_connection() {
    let mut router = ready(config());
    let alone = [
        "BLPOP foo 5",
        "brpop foo 0",
        "BLMPOP 0.5 1 foo LEFT",
        "BZPOPMIN foo 1",
        "XREAD BLOCK 0 STREAMS foo $",
        "XREADGROUP GROUP block c COUNT 1 BLOCK 10 STREAMS foo >",
    ];
    let shared = [
        "LPOP foo",
        "XREAD COUNT 1 STREAMS foo 0",
        "XREADGROUP GROUP block c STREAMS foo >",
        // Over a connection of its own it would be about no writes (`waitCommand`: `c->woff`).
        "WAIT 1 100",
    ];
    for (commands, is_alone) in [(&alone[..], true), (&shared, false)] {
        for command in commands {
            router
                .submit(&command.split(' ').collect::<Vec<_>>(), 0)
                .expect(command);
            for line in drain(&mut router) {
                assert_eq!(line.ends_with(" (alone)"), is_alone, "{line}");
            }
        }
    }
    // Nothing waits in a transaction.
    let commands = [vec!["BLPOP", "foo", "5"]];
    router.submit_transaction(&commands, 0).expect("one slot");
    assert!(drain(&mut router)[0].ends_with(" MULTI / BLPOP foo 5 / EXEC"));
}

// ---- an address is no server

#[test]
fn moved_to_the_same_address_means_a_new_connection() {
    let mut router = ready(config());
    for command in [["GET", "foo"], ["INCR", "foo"]] {
        router.submit(&command, 100).expect("a command");
    }
    assert_eq!(drain(&mut router), ["5 b:1 GET foo", "7 b:1 INCR foo"]);
    // Both went over the old connection: it is made anew once.
    router.reply(5, error("MOVED 12182 b:1"), 100).expect("it is under way");
    router.reply(7, error("MOVED 12182 b:1"), 100).expect("it is under way");
    assert_eq!(drain(&mut router), ["reconnect b:1"]);
    let mut sent = Vec::new();
    while sent.len() < 2 {
        let now = router.next_tick_ms().expect("a wait");
        assert!(now <= 108, "{now}");
        router.tick(now);
        sent.extend(drain(&mut router));
    }
    assert_eq!(sent.len(), 2, "{sent:?}");
    assert!(sent.iter().any(|line| line.ends_with(" b:1 INCR foo")), "{sent:?}");
    // The new one leads there, too.
    router.reply(8, error("MOVED 12182 b:1"), 110).expect("it is under way");
    assert_eq!(drain(&mut router), ["reconnect b:1"]);
}

#[test]
fn readonly_causes_a_reconnect_and_redirect_is_followed() {
    let mut router = ready(config());
    router.submit(&["SET", "foo", "1"], 2_000).expect("a command");
    drain(&mut router);
    // Behind a proxy the address stays, and only a new connection reaches the new primary.
    router
        .reply(5, error("READONLY You can't write"), 2_000)
        .expect("it is under way");
    assert_eq!(drain(&mut router), ["refresh a:1 b:1 a1:1 seed:1", "reconnect b:1"]);
    router.tick(router.next_tick_ms().expect("a wait"));
    assert_eq!(drain(&mut router), ["6 b:1 SET foo 1"]);
    router.reply(6, error("REDIRECT c:7"), 2_010).expect("it is under way");
    assert_eq!(drain(&mut router), ["7 c:7 SET foo 1"]);
}

/// The texts are those of `disconnectAllBlockedClients` and `clientCommand`.
#[test]
fn a_command_unblocked_by_a_failover_is_retried_on_the_new_primary() {
    let force = "UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)";
    let mut router = ready(config());
    router.submit(&["BLPOP", "foo", "0"], 2_000).expect("a command");
    assert_eq!(drain(&mut router), ["5 b:1 BLPOP foo 0 (alone)"]);
    router.reply(5, error(force), 90_000).expect("it is under way");
    assert_eq!(drain(&mut router), ["refresh a:1 b:1 a1:1 seed:1"]);
    let moved = TWO
        .replace("connected 0-8191", "connected 0-16383")
        .replace(" 8192-16383", "");
    router.topology(map(&moved), 90_001);
    drain(&mut router);
    router.tick(router.next_tick_ms().expect("a wait"));
    assert_eq!(drain(&mut router), ["6 a:1 BLPOP foo 0 (alone)"]);
    // Somebody wanted that.
    let asked_for = "UNBLOCKED client unblocked via CLIENT UNBLOCK";
    router.reply(6, error(asked_for), 90_002).expect("it is under way");
    assert_eq!(drain(&mut router), [format!("done 4 !\"{asked_for}\"")]);
    // What this one waited for was written over a connection that is gone.
    router
        .submit_to_slot(&["WAIT", "1", "0"], 5061, 90_002)
        .expect("a slot");
    drain(&mut router);
    router.reply(8, error(force), 90_003).expect("it is under way");
    assert_eq!(drain(&mut router), [format!("done 7 !\"{force}\"")]);
}

#[test]
fn a_read_falls_back_to_the_primary_after_loading_or_masterdown() {
    for text in [
        "LOADING Redis is loading the dataset",
        "MASTERDOWN Link with MASTER is down",
    ] {
        let mut router = ready(RouterConfig {
            reads: ReadPolicy::RandomReplica,
            ..config()
        });
        router.submit(&["GET", "bar"], 0).expect("a command");
        assert_eq!(drain(&mut router), ["5 a1:1 GET bar (readonly)"]);
        router.reply(5, error(text), 0).expect("it is under way");
        router.tick(router.next_tick_ms().expect("a wait"));
        assert_eq!(drain(&mut router), ["6 a:1 GET bar"], "{text}");
    }
}

/// A cluster replaces a primary 15 s after it was heard of last, at the earliest (`cluster-node-timeout`), and some seconds later as a rule.
#[test]
fn default_retries_outlast_a_failover() {
    for seed in 0..20 {
        let mut router = ready(RouterConfig { seed, ..config() });
        router.submit(&["GET", "foo"], 0).expect("a command");
        let mut now = 0;
        while router.pending() > 0 {
            while let Some(output) = router.poll() {
                match output {
                    RouterOutput::Send { id, .. } => router.reply(id, error("CLUSTERDOWN The cluster is down"), now),
                    RouterOutput::Refresh { .. } => {
                        router.topology(map(TWO), now);
                        Ok(())
                    }
                    _ => Ok(()),
                }
                .expect("it is under way");
            }
            now = router.next_tick_ms().unwrap_or(now).max(now);
            router.tick(now);
        }
        assert!((30_000..45_000).contains(&now), "{now}");
    }
}

// ---- nodes that hang

/// Somebody else has the slots of `b` now.
fn without_b() -> SlotMap {
    let text = TWO
        .replace("connected 8192-16383", "connected")
        .replace("connected 0-8191", "connected 0-16383");
    map(&text)
}

#[test]
fn a_hung_node_is_disconnected_and_gets_no_new_commands() {
    let mut router = ready(config());
    router.submit(&["GET", "foo"], 1_000).expect("a command");
    router.submit(&["INCR", "foo"], 2_000).expect("a command");
    router
        .submit(&["MSET", "foo", "1", "bar", "1"], 3_000)
        .expect("a command");
    assert_eq!(drain(&mut router).len(), 4);
    router.reply(9, ok(), 3_000).expect("it is under way");
    // The default is 10 s from when it owes the first reply.
    router.tick(10_999);
    assert_eq!(drain(&mut router), Vec::<String>::new());
    assert_eq!(router.next_tick_ms(), Some(11_000));
    router.tick(11_000);
    assert_eq!(
        drain(&mut router),
        [
            "refresh a:1 a1:1 seed:1 b:1",
            "close 5",
            "close 7",
            "failed 6 unknown_outcome",
            "close 10",
            "failed 8 parts_failed",
            "11 b:1 PING",
        ]
    );
    // The connection is closed, and what is said of it is no news.
    for id in [5, 7, 10] {
        router.lost(id, true, 11_000).expect("it is known");
    }
    // What comes now is not sent to it: whether it is done would not be known either.
    router.topology(map(TWO), 11_001);
    router.submit(&["INCR", "foo"], 11_002).expect("a command");
    router.tick(13_000);
    assert!(drain(&mut router).iter().all(|line| line.starts_with("refresh")));
    router.topology(without_b(), 13_001);
    drain(&mut router);
    router.tick(13_600);
    let sent = drain(&mut router);
    assert!(
        sent[0].ends_with(" a:1 GET foo") && sent[1].ends_with(" a:1 INCR foo"),
        "{sent:?}"
    );
}

#[test]
fn a_hung_node_is_used_again_once_it_answers_ping() {
    let mut router = ready(config());
    router.submit(&["GET", "foo"], 0).expect("a command");
    drain(&mut router);
    router.tick(10_000);
    assert_eq!(
        drain(&mut router),
        ["refresh a:1 a1:1 seed:1 b:1", "close 5", "6 b:1 PING"]
    );
    router.topology(map(TWO), 10_000);
    // It hangs still: it is asked again, over another connection.
    router.tick(20_000);
    let lines = drain(&mut router);
    assert!(
        lines.contains(&"close 6".to_string()) && lines.contains(&"7 b:1 PING".to_string()),
        "{lines:?}"
    );
    router.topology(map(TWO), 20_000);
    router
        .reply(7, Value::SimpleString(b"PONG".as_slice().into()), 20_001)
        .expect("it is under way");
    router.tick(20_600);
    assert_eq!(drain(&mut router), ["8 b:1 GET foo"]);
}

/// Callers that give up sooner than the router do not keep it from seeing why.
#[test]
fn a_hung_node_is_detected_even_if_its_requests_are_cancelled() {
    let mut router = ready(config());
    for nth in 0..10 {
        let request = router.submit(&["INCR", "foo"], nth * 1_000).expect("a command");
        assert_eq!(drain(&mut router).len(), 1);
        router.cancel(request).expect("it is not over");
    }
    assert_eq!(router.next_tick_ms(), Some(10_000));
    router.tick(10_000);
    let lines = drain(&mut router);
    assert_eq!(lines.iter().filter(|line| line.starts_with("close")).count(), 10);
    assert!(
        lines.last().is_some_and(|line| line.ends_with(" b:1 PING")),
        "{lines:?}"
    );
    router.submit(&["INCR", "foo"], 10_001).expect("a command");
    assert_eq!(drain(&mut router), Vec::<String>::new());
}

#[test]
fn a_slow_node_that_keeps_replying_is_not_considered_hung() {
    let mut router = ready(config());
    for _ in 0..10 {
        router.submit(&["INCR", "foo"], 0).expect("a command");
    }
    drain(&mut router);
    // The last is answered after 50 s.
    for nth in 0..10 {
        let now = nth * 5_000;
        router.tick(now);
        router
            .reply(5 + 2 * nth, Value::Integer(1), now)
            .expect("it is under way");
        assert_eq!(drain(&mut router).len(), 1);
    }
    assert_eq!(router.pending(), 0);
    let mut patient = ready(config());
    patient.set_answer_timeout_ms(0);
    patient.submit(&["GET", "foo"], 0).expect("a command");
    drain(&mut patient);
    assert_eq!(patient.next_tick_ms(), None);
}

/// Looks at the clock whenever the router wants to, and has nothing to do.
fn quiet_until(router: &mut Router, until: u64) {
    while let Some(at) = router.next_tick_ms().filter(|at| *at <= until) {
        router.tick(at);
        assert_eq!(drain(router), Vec::<String>::new());
    }
}

#[test]
fn a_blocking_timeout_extends_the_reply_timeout() {
    let mut router = ready(config());
    router.submit(&["BLPOP", "foo", "5"], 0).expect("a command");
    router.submit(&["BLPOP", "foo", "0"], 0).expect("a command");
    drain(&mut router);
    quiet_until(&mut router, 15_000);
    router.tick(15_001);
    // Something may have been taken for it. The other waits for ever, as it said.
    assert_eq!(drain(&mut router), ["close 5", "failed 4 unknown_outcome"]);
    router.submit(&["GET", "foo"], 15_001).expect("a command");
    drain(&mut router);
    router.tick(25_001);
    drain(&mut router);
    router.topology(map(TWO), 25_002);
    assert_eq!(drain(&mut router), Vec::<String>::new());
    // The node hangs, and another serves the slot: nobody will ever answer there.
    router.topology(without_b(), 26_000);
    assert!(drain(&mut router).ends_with(&["close 7".into(), "failed 6 unknown_outcome".into()]));

    // Behind WAIT all wait.
    let mut router = ready(config());
    router
        .submit_to_slot(&["WAIT", "1", "30000"], 12182, 0)
        .expect("a slot");
    router.submit(&["GET", "foo"], 0).expect("a command");
    drain(&mut router);
    quiet_until(&mut router, 40_000);
    router.tick(40_001);
    assert!(drain(&mut router).contains(&"failed 4 unknown_outcome".to_string()));
}

/// Timers of a program that stood still run out before it reads what came meanwhile.
#[test]
fn a_late_tick_or_an_unpolled_send_does_not_mark_a_node_as_hung() {
    let mut router = ready(config());
    router.submit(&["INCR", "foo"], 0).expect("a command");
    drain(&mut router);
    router.tick(60_000);
    assert_eq!(drain(&mut router), Vec::<String>::new());
    router.reply(5, Value::Integer(1), 60_001).expect("it is under way");
    assert_eq!(drain(&mut router), ["done 4 1"]);
    // What waits in the router's own outputs was not sent.
    router.submit(&["INCR", "foo"], 60_001).expect("a command");
    for _ in 0..3 {
        router.tick(router.next_tick_ms().expect("a node that owes a reply"));
    }
    assert_eq!(drain(&mut router), ["7 b:1 INCR foo"]);
}

// ---- giving up

#[test]
fn a_cancelled_request_is_not_sent_and_its_reply_is_discarded() {
    let mut router = ready(config());
    // Nobody took the output yet.
    let request = router.submit(&["SET", "foo", "old"], 0).expect("a command");
    assert_eq!(router.cancel(request), Ok(()));
    assert_eq!(drain(&mut router), Vec::<String>::new());
    assert_eq!(router.cancel(request), Err(RouteError::UnknownRequest(request)));
    // It was to be tried again.
    let request = router.submit(&["SET", "foo", "old"], 0).expect("a command");
    assert_eq!(drain(&mut router), ["7 b:1 SET foo old"]);
    router
        .reply(7, error("CLUSTERDOWN The cluster is down"), 0)
        .expect("it is under way");
    router.cancel(request).expect("it is not over");
    router.tick(900);
    assert_eq!(drain(&mut router), Vec::<String>::new());
    // It is under way: its reply is nobody's, and the next one is the next command's.
    let request = router.submit(&["INCR", "foo"], 900).expect("a command");
    router.submit(&["GET", "foo"], 900).expect("a command");
    assert_eq!(drain(&mut router), ["9 b:1 INCR foo", "11 b:1 GET foo"]);
    router.cancel(request).expect("it is not over");
    router.reply(9, Value::Integer(1), 901).expect("it is under way");
    router.reply(11, Value::bulk("1"), 901).expect("it is under way");
    assert_eq!(drain(&mut router), ["done 10 \"1\""]);
    // The server would take an element for somebody who is gone.
    let request = router.submit(&["BLPOP", "foo", "0"], 901).expect("a command");
    assert_eq!(drain(&mut router), ["13 b:1 BLPOP foo 0 (alone)"]);
    router.cancel(request).expect("it is not over");
    assert_eq!(drain(&mut router), ["close 13"]);
    router.lost(13, true, 901).expect("it is known");
    assert_eq!(drain(&mut router), Vec::<String>::new());
    assert_eq!((router.pending(), router.next_tick_ms()), (0, Some(1_000)));
}

#[test]
fn a_deadline_error_says_whether_a_write_may_have_run() {
    let mut router = ready(config());
    let ends = |router: &mut Router, argv: &[&str], answers: &[(u64, Value)]| {
        let request = router.submit(argv, 0).expect("a command");
        let first = request + 1;
        router.deadline(request, 500).expect("it is not over");
        drain(router);
        for (nth, reply) in answers {
            router.reply(first + nth, reply.clone(), 0).expect("it is under way");
        }
        assert!(router.next_tick_ms().is_some_and(|at| at <= 500));
        while let Some(at) = router.next_tick_ms().filter(|at| *at < 500) {
            router.tick(at);
            while let Some(output) = router.poll() {
                if let RouterOutput::Send { id, .. } = output {
                    router.reply(id, error("TRYAGAIN"), at).expect("it is under way");
                }
            }
        }
        router.tick(500);
        let lines = drain(router);
        let code = lines
            .iter()
            .find_map(|line| line.strip_prefix(&format!("failed {request} ")));
        code.unwrap_or_else(|| panic!("{lines:?}")).to_string()
    };
    assert_eq!(ends(&mut router, &["GET", "foo"], &[]), "timed_out");
    assert_eq!(ends(&mut router, &["INCR", "foo"], &[]), "unknown_outcome");
    assert_eq!(
        ends(&mut router, &["INCR", "foo"], &[(0, error("TRYAGAIN"))]),
        "timed_out"
    );
    assert_eq!(
        ends(&mut router, &["DEL", "foo", "bar"], &[(0, Value::Integer(1))]),
        "parts_failed"
    );
    assert_eq!(router.pending(), 0);
    assert_eq!(router.deadline(1, 0), Err(RouteError::UnknownRequest(1)));
}

// ---- commands of the whole cluster

#[test]
fn any_node_may_give_the_random_key() {
    let mut router = ready(config());
    let mut found = Vec::new();
    for _ in 0..20 {
        router.submit(&["RANDOMKEY"], 0).expect("a command");
        while let Some(output) = router.poll() {
            match output {
                RouterOutput::Send { id, node, .. } => router.reply(id, Value::bulk(node.host), 0).expect("under way"),
                RouterOutput::Done { reply, .. } => found.push(reply.expect("a key").to_string()),
                _ => {}
            }
        }
    }
    found.sort();
    found.dedup();
    assert_eq!(found, ["\"a\"", "\"b\""]);
}

#[test]
fn an_empty_command_is_rejected() {
    let mut router = ready(config());
    let empty: [&str; 0] = [];
    for refused in [
        router.submit(&empty, 0),
        router.submit_to_slot(&empty, 1, 0),
        router.submit_transaction(&[vec!["INCR", "foo"], vec![]], 0),
    ] {
        assert_eq!(refused.expect_err("nothing to send").code(), "unknown_command");
    }
}

/// Everything at once: sends under way, waits, a wait for a map, outputs that nobody took.
#[cfg(feature = "serde")]
#[test]
fn a_restored_router_produces_the_same_outputs() {
    use quorate::saved::Saved;

    let mut router = ready(config());
    router.submit(&["MGET", "foo", "bar"], 2_000).expect("a command");
    router.submit_to_slot(&["NEW", "foo"], 12182, 2_000).expect("a slot");
    router.submit(&["SET", "bar", "1"], 2_000).expect("a command");
    drain(&mut router);
    router.lost(6, false, 2_000).expect("it is under way");
    router.submit(&["GET", "bar"], 2_000).expect("a command");
    let late = router.submit(&["BLPOP", "bar", "1"], 2_000).expect("a command");
    router.deadline(late, 4_000).expect("it is not over");

    let bytes = router.state();
    let mut again: Router = Router::from_state(&bytes).expect("a state");
    assert_eq!(again.map(), router.map());
    for router in [&mut router, &mut again] {
        router.reply(5, Value::Integer(1), 2_001).expect("it is under way");
    }
    while let Some(at) = router.next_tick_ms() {
        router.tick(at);
        again.tick(at);
        let outputs = drain(&mut router);
        assert_eq!(drain(&mut again), outputs);
        if outputs.iter().any(|output| output.starts_with("refresh")) {
            router.topology_failed(at);
            again.topology_failed(at);
        }
        if at > 10_000 {
            break;
        }
    }
    assert_eq!(again.state_hash(), router.state_hash());

    let damaged = [&bytes[..bytes.len() - 1], b"x"].concat();
    let refused = Router::from_state(&damaged);
    assert_eq!(refused.expect_err("damage").code(), "invalid_state");
    assert!(quorate::cluster::SlotMap::from_state(&bytes).is_err());
}

/// What `COMMAND INFO` of Redis 8.2 answers in RESP2: name, arity, flags, first key, last key, step, and more that is not read.
fn info(name: &str, flags: &[&str], keys: [i64; 3]) -> Value {
    let flags = flags.iter().map(|flag| Value::SimpleString(flag.as_bytes().into()));
    let mut all = vec![Value::bulk(name), Value::Integer(-2), Value::Array(flags.collect())];
    all.extend(keys.map(Value::Integer));
    Value::Array([Value::Array(all.into())].into())
}

#[test]
fn module_commands_are_looked_up_once_with_command_info() {
    let mut router = ready(RouterConfig {
        reads: ReadPolicy::RoundRobinReplicas,
        ..config()
    });
    let refused = router
        .submit(&["JSON.GET", "foo", "."], 0)
        .expect_err("no table has it");
    assert_eq!(refused.code(), "unknown_command");
    router.learn();
    let first = router.submit(&["JSON.GET", "foo", "."], 0).expect("it will be known");
    let second = router.submit(&["json.get", "bar", "."], 0).expect("too");
    let sent = drain(&mut router);
    let [question] = &sent[..] else { panic!("{sent:?}") };
    let (id, asked) = question.split_once(' ').expect("words");
    assert_eq!(asked, "a:1 COMMAND INFO json.get");
    router
        .reply(
            id.parse().expect("a number"),
            info("json.get", &["readonly"], [1, 1, 1]),
            0,
        )
        .expect("asked");
    // `foo` is of slot 12182, `bar` of 5061, whose replica answers.
    let sent = drain(&mut router);
    let ends: Vec<&str> = sent.iter().filter_map(|sent| Some(sent.split_once(' ')?.1)).collect();
    assert_eq!(
        ends,
        [
            "b:1 JSON.GET foo .",
            "a1:1 ROLE (readonly)",
            "a1:1 json.get bar . (readonly)"
        ]
    );
    for (sent, request) in [(&sent[0], first), (&sent[2], second)] {
        let id = sent.split(' ').next().expect("an id").parse().expect("a number");
        router.reply(id, ok(), 0).expect("it is under way");
        assert_eq!(drain(&mut router), [format!("done {request} \"OK\"")]);
    }
    // Nobody is asked again, also not for a transaction, whose slot its keys say.
    let commands = [vec!["JSON.GET", "foo"], vec!["JSON.GET", "{foo}2"]];
    router.submit_transaction(&commands, 0).expect("known by now");
    assert!(drain(&mut router)[0].ends_with("b:1 MULTI / JSON.GET foo / JSON.GET {foo}2 / EXEC"));
    let crossed = router.submit(&["JSON.GET", "foo"], 0).and_then(|_| {
        let commands = [vec!["JSON.GET", "foo"], vec!["JSON.GET", "bar"]];
        router.submit_transaction(&commands, 0)
    });
    assert_eq!(crossed.map_err(|error| error.code()), Err("cross_slot"));
}

/// The last send, by its number and in words.
fn last_sent(router: &mut Router) -> (u64, String) {
    let sent = drain(router).pop().expect("something was sent");
    let (id, words) = sent.split_once(' ').expect("words");
    (id.parse().expect("a number"), words.into())
}

#[test]
fn a_command_is_still_sent_if_command_info_fails() {
    let mut router = Router::new(config()).expect("a router");
    router.learn();
    let request = router.submit(&["NOSUCH", "foo"], 0).expect("somebody may know it");
    assert_eq!(drain(&mut router), ["refresh seed:1"]);
    router.topology(map(TWO), 0);
    let mut answer = |command: &str, reply: Value| {
        let (id, sent) = last_sent(&mut router);
        assert_eq!(sent, command);
        router.reply(id, reply, 0).expect("it is under way");
    };
    answer("a:1 COMMAND INFO nosuch", Value::Array([Value::NullArray].into()));
    answer("a:1 NOSUCH foo", error("ERR unknown command 'NOSUCH'"));
    assert_eq!(
        drain(&mut router),
        [format!("done {request} !\"ERR unknown command 'NOSUCH'\"")]
    );
    // Where one belongs that a server does not tell of, whoever gets it says.
    let request = router.submit(&["BF.ADD", "foo", "x"], 0).expect("somebody may know it");
    let mut answer = |command: &str, reply: Value| {
        let (id, sent) = last_sent(&mut router);
        assert_eq!(sent, command);
        router.reply(id, reply, 0).expect("it is under way");
    };
    answer("a:1 COMMAND INFO bf.add", error("NOPERM no permission"));
    answer("a:1 BF.ADD foo x", error("MOVED 12182 b:1"));
    answer("b:1 BF.ADD foo x", Value::Integer(1));
    assert_eq!(drain(&mut router), [format!("done {request} 1")]);
}

/// Fields of `INFO server` as Valkey 8.1 has them. Its maps tell no zones.
#[test]
fn zones_missing_from_the_map_are_fetched_with_info() {
    const REPLICAS: &str = "aa a:1@2 master - 0 0 1 connected 0-16383\n\
                            a1 a1:1@2 slave aa 0 0 1 connected\n\
                            a2 a2:1@2 slave aa 0 0 1 connected\n\
                            a3 a3:1@2,,availability-zone=north slave aa 0 0 1 connected\n";
    let mut router = Router::new(RouterConfig {
        reads: ReadPolicy::Zone("north".into()),
        ..config()
    })
    .expect("a router");
    router.learn();
    router.topology(map(REPLICAS), 0);
    let asked = drain(&mut router);
    let questions = [
        "1 a:1 INFO server",
        "2 a1:1 INFO server (readonly)",
        "3 a2:1 INFO server (readonly)",
    ];
    assert_eq!(&asked[1..], questions);
    let zone = |zone: &str| {
        let text = format!("# Server\r\nredis_version:7.2.4\r\navailability_zone:{zone}\r\nport:6379\r\n");
        let (data, format) = (text.into_bytes().into(), *b"txt");
        Value::Verbatim { format, data }
    };
    router.reply(1, zone("south"), 0).expect("asked");
    router.reply(2, zone(""), 0).expect("asked");
    // As long as one did not answer, he is of another zone.
    let read = |router: &mut Router| {
        router.submit(&["GET", "foo"], 0).expect("a command");
        last_sent(router).1
    };
    assert_eq!([read(&mut router), read(&mut router)], ["a3:1 GET foo (readonly)"; 2]);
    router.reply(3, zone("north"), 0).expect("asked");
    let both = ["a2:1 GET foo (readonly)", "a3:1 GET foo (readonly)"];
    let mut reads = [read(&mut router), read(&mut router)];
    reads.sort_unstable();
    assert_eq!(reads, both);
    let zones = |router: &Router| -> Vec<Option<String>> {
        router.map().nodes().iter().map(|node| node.zone.clone()).collect()
    };
    let known = zones(&router);
    // What nodes said outlives the map, and no one is asked again.
    router.topology(map(&REPLICAS.replace("a2 a2:1@2 slave", "a2 a2:1@2 slave,fail")), 5);
    assert_eq!(zones(&router), known);
    assert!(!drain(&mut router).iter().any(|sent| sent.contains("INFO")));
    assert_eq!(known.iter().flatten().collect::<Vec<_>>(), ["south", "north", "north"]);
}
