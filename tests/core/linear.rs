//! Work is linear in the bytes, however they are fed: one input of some size takes about as long as 64 inputs of a 64th of it,
//! not 64 times as long. The two are timed against each other, in one run, so that no machine is too slow for the test.

use std::fs;
use std::hint::black_box;
use std::time::Instant;

use quorate::client::{Client, Config, Output};
use quorate::resp::{Decoder, Limits, RequestDecoder, RequestLimits};

const FACTOR: usize = 64;
/// Half way (by factors) between the 1 of linear work and the 64 of quadratic work.
const MOST: f64 = 8.0;
/// The unit of the times in Linux' `stat` files, in seconds.
const CLOCK_TICK: f64 = 0.01;

/// Returns the clock ticks that this thread has spent in user mode, if the system tells.
fn user_ticks() -> Option<f64> {
    let stat = fs::read_to_string("/proc/thread-self/stat").ok()?;
    let (_, after_name) = stat.rsplit_once(") ")?;
    after_name.split(' ').nth(11)?.parse().ok()
}

/// Returns the seconds that `work` spent in user mode, or else the seconds that passed.
///
/// The kernel's time must not count. Only the large input needs fresh pages, and in a virtual machine those can cost
/// twenty times as much as the work itself.
fn seconds(work: impl FnOnce()) -> f64 {
    let start = Instant::now();
    let before = user_ticks();
    work();
    match (before, user_ticks()) {
        (Some(before), Some(after)) => (after - before).max(1.0) * CLOCK_TICK,
        _ => start.elapsed().as_secs_f64(),
    }
}

/// Compares `work(64 * size)` with 64 times `work(size)`, the best of some runs of each.
fn check(name: &str, size: usize, mut work: impl FnMut(usize)) {
    let (mut parts, mut whole) = (f64::MAX, f64::MAX);
    for _ in 0..5 {
        parts = parts.min(seconds(|| (0..FACTOR).for_each(|_| work(size))));
        whole = whole.min(seconds(|| work(FACTOR * size)));
        // Once more only where something else that ran spoilt the first look.
        if whole < MOST / 2.0 * parts {
            break;
        }
    }
    let ratio = whole / parts;
    println!(
        "{name}: {:.1} ms in parts, {:.1} ms whole, {ratio:.2} x",
        parts * 1e3,
        whole * 1e3
    );
    assert!(
        ratio < MOST,
        "{name}: the whole takes {ratio:.2} times as long as its parts"
    );
}

/// Feeds `wire` in pieces, polls after each, and counts the replies.
fn decode(wire: &[u8], piece: usize) -> usize {
    let limits = Limits {
        max_line: None,
        max_depth: None,
        ..Limits::default()
    };
    let mut decoder = Decoder::new(limits);
    let mut replies = 0;
    for piece in wire.chunks(piece) {
        decoder.feed(piece);
        while let Some(view) = decoder.poll().expect("well formed") {
            black_box(view.kind());
            replies += 1;
        }
    }
    replies
}

#[test]
fn a_bulk_string_fed_bytewise_takes_linear_time() {
    check("bulk", 64 << 10, |size| {
        let wire = [format!("${size}\r\n").into_bytes(), vec![b'\r'; size], b"\r\n".to_vec()].concat();
        assert_eq!(decode(&wire, 1), 1);
    });
}

#[test]
fn a_line_fed_bytewise_takes_linear_time() {
    check("line", 16 << 10, |size| {
        let wire = [&b"+"[..], &vec![b'a'; size], b"\r\n"].concat();
        assert_eq!(decode(&wire, 1), 1);
    });
}

#[test]
fn a_zero_padded_length_fed_bytewise_takes_linear_time() {
    check("zeros", 16 << 10, |size| {
        let wire = [&b"$"[..], &vec![b'0'; size], b"1\r\na\r\n"].concat();
        assert_eq!(decode(&wire, 1), 1);
    });
}

#[test]
fn a_big_number_fed_bytewise_takes_linear_time() {
    check("big number", 16 << 10, |size| {
        let wire = [&b"("[..], &vec![b'7'; size], b"\r\n"].concat();
        assert_eq!(decode(&wire, 1), 1);
    });
}

#[test]
fn an_array_fed_bytewise_takes_linear_time() {
    check("array", 4 << 10, |size| {
        let wire = [format!("*{size}\r\n"), ":1\r\n".repeat(size)].concat();
        assert_eq!(decode(wire.as_bytes(), 1), 1);
    });
}

#[test]
fn a_streamed_array_fed_bytewise_takes_linear_time() {
    check("stream", 4 << 10, |size| {
        let wire = ["*?\r\n".to_owned(), ":1\r\n".repeat(size), ".\r\n".to_owned()].concat();
        assert_eq!(decode(wire.as_bytes(), 1), 1);
    });
}

#[test]
fn a_streamed_string_fed_bytewise_takes_linear_time() {
    check("chunks", 4 << 10, |size| {
        let wire = ["$?\r\n".to_owned(), ";1\r\na\r\n".repeat(size), ";0\r\n".to_owned()].concat();
        assert_eq!(decode(wire.as_bytes(), 1), 1);
    });
}

#[test]
fn nested_arrays_fed_bytewise_take_linear_time() {
    check("levels", 4 << 10, |size| {
        let wire = ["*1\r\n".repeat(size), ":1\r\n".to_owned()].concat();
        assert_eq!(decode(wire.as_bytes(), 1), 1);
    });
}

#[test]
fn consecutive_attributes_fed_bytewise_take_linear_time() {
    check("attributes", 2 << 10, |size| {
        let wire = ["|1\r\n+a\r\n:1\r\n".repeat(size), ":1\r\n".to_owned()].concat();
        assert_eq!(decode(wire.as_bytes(), 1), 1);
    });
}

#[test]
fn pushes_inside_an_array_fed_bytewise_take_linear_time() {
    check("pushes", 2 << 10, |size| {
        let wire = [format!("*{size}\r\n"), ">1\r\n+a\r\n:1\r\n".repeat(size)].concat();
        assert_eq!(decode(wire.as_bytes(), 1), size + 1);
    });
}

#[test]
fn an_array_fed_in_tcp_segments_takes_linear_time() {
    check("segments", 16 << 10, |size| {
        let wire = [format!("*{size}\r\n"), "$3\r\nabc\r\n".repeat(size)].concat();
        assert_eq!(decode(wire.as_bytes(), 1460), 1);
    });
}

#[test]
fn many_replies_fed_at_once_take_linear_time() {
    check("replies", 8 << 10, |size| {
        let wire = "$3\r\nabc\r\n".repeat(size);
        assert_eq!(decode(wire.as_bytes(), wire.len()), size);
    });
}

#[test]
fn many_replies_polled_in_batches_take_linear_time() {
    check("batches", 8 << 10, |size| {
        let mut decoder = Decoder::default();
        decoder.feed("$3\r\nabc\r\n".repeat(size).as_bytes());
        let mut replies = 0;
        loop {
            let batch = decoder.poll_up_to(3).expect("well formed").count();
            replies += batch;
            if batch == 0 {
                break;
            }
        }
        assert_eq!(replies, size);
    });
}

#[test]
fn converting_and_printing_a_value_takes_linear_time() {
    check("values", 1 << 10, |size| {
        let wire = [
            format!("%{size}\r\n"),
            "+k\r\n*2\r\n:1\r\n|1\r\n+a\r\n:1\r\n:2\r\n".repeat(size),
        ]
        .concat();
        let mut decoder = Decoder::default();
        decoder.feed(wire.as_bytes());
        let view = decoder.poll().expect("well formed").expect("complete");
        let value = view.to_value();
        assert_eq!(value.clone().to_string(), view.to_string());
        assert_eq!(
            view.pairs().filter(|(key, _)| key.as_bytes() == Some(b"k")).count(),
            size
        );
        assert_eq!(view.tokens().count(), 1 + 7 * size);
    });
}

#[test]
fn a_request_fed_bytewise_takes_linear_time() {
    check("request", 4 << 10, |size| {
        let wire = [format!("*{size}\r\n"), "$3\r\nabc\r\n".repeat(size)].concat();
        assert_eq!(requests(wire.as_bytes(), 1), 1);
    });
}

#[test]
fn an_inline_request_fed_bytewise_takes_linear_time() {
    check("inline", 4 << 10, |size| {
        let wire = ["a ".repeat(size / 2), "\r\n".to_owned()].concat();
        assert_eq!(requests(wire.as_bytes(), 1), 1);
    });
}

#[test]
fn many_requests_fed_at_once_take_linear_time() {
    check("requests", 4 << 10, |size| {
        let wire = "*1\r\n$4\r\nPING\r\n".repeat(size);
        assert_eq!(requests(wire.as_bytes(), wire.len()), size);
    });
}

#[test]
fn many_empty_requests_take_linear_time() {
    check("empty requests", 4 << 10, |size| {
        let wire = "\r\n*0\r\n".repeat(size);
        assert_eq!(requests(wire.as_bytes(), 1), 0);
    });
}

fn requests(wire: &[u8], piece: usize) -> usize {
    let mut decoder = RequestDecoder::new(RequestLimits {
        max_line: None,
        ..RequestLimits::default()
    });
    let mut requests = 0;
    for piece in wire.chunks(piece) {
        decoder.feed(piece);
        while let Some(request) = decoder.poll().expect("well formed") {
            black_box(request.len());
            requests += 1;
        }
    }
    requests
}

/// Submits a command each millisecond to a server that never answers, and lets them time out one by one. Every
/// hundredth is a lock's attempt, with an earlier deadline than the commands before it.
fn time_out(url: &str, is_connected: bool, commands: usize) {
    let mut client = Client::with_seed(Config::from_url(url).unwrap(), 1);
    client.trust_settings();
    client.submit(&["PING"], 0).unwrap();
    let Some(Output::Connect { link, .. }) = client.poll() else {
        panic!("the client does not connect");
    };
    client.connected(link, 0).unwrap();
    for replies in [&b"%1\r\n+proto\r\n:3\r\n+OK\r\n+OK\r\n"[..], b"+PONG\r\n"] {
        while client.poll().is_some() {}
        client.received(link, replies, 0).unwrap();
    }
    while client.poll().is_some() {}
    if !is_connected {
        client.closed(link, 0).unwrap();
    }
    for now in 0..commands as u64 {
        let argv = ["SET", "key", "value"];
        match now % 100 {
            0 => client.submit_attempt(&argv, 199_000, now).unwrap(),
            _ => client.submit(&argv, now).unwrap(),
        };
    }
    let (mut now, mut failures) = (commands as u64, 0);
    while failures < commands {
        match client.poll() {
            Some(Output::Failed { error, .. }) => {
                assert_eq!((error.code(), error.may_be_done()), ("timed_out", is_connected));
                failures += 1;
            }
            Some(_) => {}
            None => {
                now = client.next_tick_ms().unwrap().max(now);
                client.tick(now);
            }
        }
    }
}

#[test]
fn commands_that_time_out_one_by_one_take_linear_time() {
    let url = "redis://10.0.0.1?timeout_ms=200000&connect_timeout_ms=600000&silence_ms=0";
    check("sent", 200, |size| time_out(url, true, size));
    check("unsent", 200, |size| time_out(url, false, size));
}
