//! Arguments and replies that stay in the driver's memory.

use std::assert_matches;

use quorate::client::{Error, LARGE_VALUE};

use crate::client_guarantees::{LOADING, net};
use crate::client_servers::{Net, OK, cluster};

const URLS: [&str; 2] = ["redis://b:1", "redis-cluster://a:1"];

fn connected(url: &str) -> Net {
    let mut net = net(url);
    net.submit("GET foo");
    net.settle(&mut cluster);
    net.asked.clear();
    net
}

fn link_to_b(net: &Net) -> u64 {
    *net.links.iter().find(|(_, address)| *address == "b:1").unwrap().0
}

fn silent(_: &str, command: &str) -> Option<String> {
    command.is_empty().then(String::new)
}

#[test]
fn arguments_are_written_in_their_places_between_other_commands() {
    for url in URLS {
        let mut net = connected(url);
        net.submit("GET foo");
        net.submit_by_reference("HSET foo a one b two c three", &[3, 7])
            .unwrap();
        net.submit_by_reference("SET foo four EX 5", &[2]).unwrap();
        net.submit("DEL foo");
        assert_eq!(net.settle(&mut cluster).len(), 4);
        let expected = [
            "GET foo",
            "HSET foo a one b two c three",
            "SET foo four EX 5",
            "DEL foo",
        ];
        assert_eq!(net.asked, expected.map(|command| format!("b:1: {command}")));
        assert_eq!(net.client.waiting(), 0);
    }
}

#[test]
fn a_command_whose_arguments_the_client_must_read_takes_no_references() {
    let mut net = connected("redis-cluster://a:1");
    for (command, indexes) in [
        ("SET foo value", &[1][..]),
        ("HSET foo a b", &[3, 2]),
        ("MSET foo 1 {foo}2 2", &[2]),
        ("RENAME foo bar", &[2]),
        ("BLPOP foo 1", &[2]),
        ("HGET foo field", &[2]),
        ("SORT foo STORE bar", &[3]),
        ("EVAL source 1 foo value", &[4]),
    ] {
        assert_eq!(net.submit_by_reference(command, indexes), Ok(None), "{command}");
    }
    for references in [[(2, 5)], [(3, 5)]] {
        let not_empty = net.client.submit_by_reference(&["SET", "foo", "value"], &references, 0);
        assert_eq!(not_empty, Ok(None));
    }
    assert_eq!(net.settle(&mut |_, command| panic!("{command}")), []);
    assert_eq!(net.submit_by_reference("UNKNOWN foo value", &[2]), Ok(None));
}

#[test]
fn retries_and_redirects_resend_a_referenced_argument() {
    for (url, rejection, last) in [
        ("redis://b:1", LOADING, &["b:1: SET foo value"][..]),
        ("redis-cluster://a:1", "-MOVED 12182 a:1\r\n", &["a:1: SET foo value"]),
        (
            "redis-cluster://a:1",
            "-ASK 12182 a:1\r\n",
            &["a:1: ASKING", "a:1: SET foo value"],
        ),
    ] {
        let mut net = connected(url);
        let request = net.submit_by_reference("SET foo value", &[2]).unwrap().unwrap();
        let mut rejection = Some(rejection.to_owned());
        let ended = net.wait(2_000, &mut |address, command| {
            rejection.take().or_else(|| cluster(address, command))
        });
        assert_eq!(ended, [(request, Ok("\"OK\"".into()))]);
        net.asked.retain(|asked| !asked.contains("CLUSTER"));
        assert_eq!(net.asked, [&["b:1: SET foo value"], last].concat());
    }

    let mut net = connected("redis://b:1?retry_writes=1");
    net.submit_by_reference("SET foo value", &[2]).unwrap();
    net.settle(&mut silent);
    net.client.closed(link_to_b(&net), 0).unwrap();
    assert_eq!(net.wait(2_000, &mut cluster).len(), 1);
    assert_eq!(net.asked, ["b:1: SET foo value"; 2]);
}

#[test]
fn a_placeholder_is_not_sent_after_its_request_has_timed_out() {
    let mut net = connected("redis-cluster://a:1?timeout_ms=100");
    net.shows_handshakes = true;
    let link = link_to_b(&net);
    net.links.remove(&link);
    net.client.closed(link, 0).unwrap();
    net.submit_by_reference("SET foo value", &[2]).unwrap();
    let ended = net.wait(200, &mut silent);
    assert_matches!(ended[..], [(_, Err(_))]);

    let handshake = net.asked.iter().filter(|asked| asked.starts_with("b:1")).count();
    let replies = format!("%0\r\n{}", OK.repeat(handshake - 1));
    net.client.received(link_to_b(&net), replies.as_bytes(), 200).unwrap();
    let read = net.submit("GET foo");
    assert_eq!(net.settle(&mut cluster), [(read, Ok("\"b\"".into()))]);
    assert!(
        !net.asked.iter().any(|asked| asked.contains("SET foo")),
        "{:?}",
        net.asked
    );
}

#[test]
fn referenced_bytes_count_as_waiting() {
    for url in URLS {
        let mut net = connected(url);
        let limit = net.client.config().max_waiting;
        let mut submit = || net.client.submit_by_reference(&["SET", "foo", ""], &[(2, limit)], 0);
        let first = submit().unwrap().unwrap();
        assert_matches!(submit(), Err(Error::Full(bytes)) if bytes > limit);
        net.client.cancel(first, 0).unwrap();
        assert_eq!(net.client.waiting(), 0);
    }
}

/// Returns a client that has received the start of a large reply to `command`, with the request and the link.
fn receiving(url: &str, command: &str) -> (Net, u64, u64) {
    let mut net = connected(url);
    let (request, link) = (net.submit(command), link_to_b(&net));
    net.settle(&mut silent);
    let start = format!("${}\r\nabc", LARGE_VALUE + 3);
    net.client.received(link, start.as_bytes(), 0).unwrap();
    assert_eq!(net.settle(&mut silent), []);
    (net, request, link)
}

#[test]
fn the_driver_reads_the_rest_of_a_large_reply() {
    for url in URLS {
        let (mut net, request, link) = receiving(url, "GET foo");
        let next = net.submit("GET foo");
        net.settle(&mut silent);
        assert_eq!(net.client.partial_string(link), Some((LARGE_VALUE + 3, &b"abc"[..])));
        assert_eq!(net.client.string_received(link, *b"\r\n", 0), Some(request));
        assert_eq!(net.client.partial_string(link), None);
        assert_eq!(net.client.string_received(link, *b"\r\n", 0), None);

        net.client.received(link, b"+next\r\n", 0).unwrap();
        assert_eq!(net.wait(60_000, &mut cluster), [(next, Ok("\"next\"".into()))]);
        assert_eq!((net.client.stats().replies, net.client.stats().in_flight), (3, 0));
    }
}

#[test]
fn a_large_reply_to_a_cancelled_request_is_discarded_by_the_client() {
    for url in URLS {
        let (mut net, request, link) = receiving(url, "GET foo");
        net.client.cancel(request, 0).unwrap();
        let next = net.submit("GET foo");
        net.settle(&mut silent);
        assert_eq!(net.client.string_received(link, *b"\r\n", 0), None);
        let rest = format!("{}\r\n+next\r\n", "x".repeat(LARGE_VALUE));
        net.client.received(link, rest.as_bytes(), 0).unwrap();
        assert_eq!(net.settle(&mut silent), [(next, Ok("\"next\"".into()))]);
    }
}

#[test]
fn a_bad_terminator_is_a_protocol_error() {
    let (mut net, request, link) = receiving("redis://b:1", "GET foo");
    assert_eq!(net.client.string_received(link, *b"xx", 0), None);
    net.client.received(link, &[b'x'; LARGE_VALUE + 2], 0).unwrap();
    let ended = net.settle(&mut silent);
    assert_matches!(ended[..], [(failed, Err(Error::Protocol { .. }))] if failed == request);
}

#[test]
fn a_reply_that_the_client_must_read_is_not_offered() {
    for (url, command) in [
        ("redis://b:1?cache_mb=1", "GET {foo}2"),
        ("redis-cluster://a:1", "INFO"),
    ] {
        let (net, _, link) = receiving(url, command);
        assert_eq!(net.client.partial_string(link), None, "{command}");
    }
}

#[test]
fn an_upload_without_a_deadline_gets_a_second_for_each_128_kib() {
    let value = vec![b'x'; 4 << 20];
    for url in URLS {
        for is_by_reference in [false, true] {
            let mut net = connected(&format!("{url}?timeout_ms=0"));
            let argv = [&b"SET"[..], b"foo", &value];
            let submitted = net.client.submit_large(&argv, |_| is_by_reference, net.now);
            let (request, referenced) = submitted.unwrap();
            assert_eq!(referenced, if is_by_reference { &[2][..] } else { &[] });
            // The outputs are dropped, as if the socket were slow.
            while net.client.poll().is_some() {}
            let mut slow = |address: &str, command: &str| cluster(address, command).filter(|_| address != "b:1");
            assert_eq!(net.wait(31_000, &mut slow), []);
            let ended = net.wait(2_000, &mut slow);
            assert_matches!(&ended[..], [(id, Err(error))] if *id == request && error.code() == "unknown_outcome");
        }
    }
}
