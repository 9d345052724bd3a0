//! What the client takes from replies that scripted servers can give, and real ones only rarely.

use crate::client_guarantees::{close_all, connected, net, results, server};
use crate::client_servers::OK;

const XREAD: &str = "XREAD BLOCK 0 STREAMS bar $";
const MOVED: &str = "-MOVED 5061 b:1\r\n";
const READONLY: &str = "-READONLY You can't write against a read only replica.\r\n";

#[test]
fn a_read_from_a_streams_end_follows_a_redirect_only_if_it_has_not_blocked() {
    for (first_reply, delay_ms, is_resent) in [(MOVED, 0, true), (MOVED, 3_000, true), ("_\r\n", 0, false)] {
        let mut net = connected("redis-cluster://a:1");
        net.submit(XREAD);
        net.wait(delay_ms, &mut server(|_, _| None));
        assert_eq!(net.asked, ["a:1: XREAD STREAMS bar $", &format!("a:1: {XREAD}")]);
        let link = *net.links.keys().last().unwrap();
        let replies = [first_reply, MOVED].concat();
        net.client.received(link, replies.as_bytes(), net.now).unwrap();
        let ended = results(net.settle(&mut server(|_, _| Some(OK.into()))));
        assert_eq!(ended[0] == "OK", is_resent, "{ended:?}");
    }
}

#[test]
fn a_script_that_redis_6_refuses_as_a_replica_is_sent_again_on_a_new_connection() {
    const START: &str = "-ERR Error running script (call to f_1): @user_script:1:";
    let read_only = format!("{START} @user_script: 1: -READONLY You can't write against a read only replica.\r\n");
    for (error, connections) in [(read_only, 2), (format!("{START} WRONGTYPE\r\n"), 1)] {
        let (mut net, mut error) = (connected("redis://a:1"), Some(error));
        net.submit("EVAL write 0");
        let ended = results(net.wait(1_000, &mut server(|_, _| error.take().or(Some(OK.into())))));
        assert_eq!((ended[0] == "OK", net.endpoints.len()), (connections == 2, connections));
    }
}

#[test]
fn sessions_that_stay_open_all_get_a_connection_before_their_deadlines() {
    let mut net = connected("redis://a:1?timeout_ms=2000");
    for _ in 0..2_000 {
        let session = net.client.session();
        net.client.submit_in(session, &["WATCH", "k"], 0).unwrap();
    }
    // A real server needs time to accept them, so they must not wait until the last moment.
    assert_eq!(
        results(net.wait(1_500, &mut server(|_, _| Some(OK.into())))),
        ["OK"; 2_000]
    );
}

#[test]
fn an_attempt_ends_with_its_callers_wait_but_gets_a_second_and_no_more_than_the_deadline() {
    for (wait_ms, expected_ms) in [(0, 1_000), (2_500, 2_500), (u64::MAX, 4_000)] {
        let mut net = connected("redis://a:1?timeout_ms=4000");
        net.client.submit_attempt(&["SET", "lock", "1"], wait_ms, 0).unwrap();
        assert_eq!(net.wait(expected_ms - 1, &mut server(|_, _| None)), []);
        assert_eq!(results(net.wait(1, &mut server(|_, _| None))), ["timed_out"]);
    }
}

#[test]
fn without_hello_a_client_that_has_written_waits_out_a_demotion() {
    let mut net = connected("redis://a:1?protocol=2");
    net.submit("INCR orders");
    assert_eq!(results(net.settle(&mut server(|_, _| Some(OK.into())))), ["OK"]);
    net.submit("INCR orders");
    assert_eq!(net.wait(3_000, &mut server(|_, _| Some(READONLY.into()))), []);
    assert_eq!(results(net.wait(3_000, &mut server(|_, _| Some(OK.into())))), ["OK"]);
}

#[test]
fn a_busy_script_does_not_fail_the_optional_steps_of_a_handshake() {
    let mut net = net("redis://a:1");
    net.shows_handshakes = true;
    net.submit("SCRIPT KILL");
    let ended = net.settle(&mut server(|_, command| match command.split(' ').next() {
        Some("HELLO") => Some("%0\r\n".into()),
        Some("CLIENT") => Some("-BUSY Redis is busy running a script.\r\n".into()),
        _ => Some(OK.into()),
    }));
    assert!(net.asked.iter().any(|command| command.contains("CLIENT SETINFO")));
    assert_eq!(results(ended), ["OK"]);
}

#[test]
fn the_shared_connection_gets_its_name_again_after_a_reconnection() {
    let mut net = connected("redis://a:1");
    net.client.submit_name(b"events", 0).unwrap();
    net.settle(&mut server(|_, _| Some(OK.into())));
    close_all(&mut net);
    net.shows_handshakes = true;
    net.submit("GET bar");
    net.wait(1_000, &mut server(|_, _| Some(OK.into())));
    let is_named = net.asked.iter().any(|command| command.ends_with("SETNAME events"));
    assert!(is_named, "{:?}", net.asked);
}

#[test]
fn a_demotion_that_one_connection_sees_closes_the_idle_ones_too() {
    let mut net = connected("redis://a:1");
    net.submit("BLPOP jobs 1");
    assert_eq!(results(net.settle(&mut server(|_, _| Some(OK.into())))), ["OK"]);
    let before = Vec::from_iter(net.links.keys().copied());
    assert_eq!(before.len(), 2);
    let mut error = Some(READONLY.to_string());
    net.submit("INCR orders");
    let ended = net.wait(1_000, &mut server(|_, _| error.take().or(Some(OK.into()))));
    assert_eq!(results(ended), ["OK"]);
    assert!(before.iter().all(|link| !net.links.contains_key(link)));
}
