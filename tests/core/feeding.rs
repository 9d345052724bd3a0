//! How bytes get in and replies get out: the contract of a decoder's doors, beyond what the corpus can say.

use quorate::resp::{Decoder, Limits, RequestDecoder, RequestLimits};

#[test]
fn reserved_bytes_are_not_decoded_until_committed() {
    let mut decoder = Decoder::default();
    decoder.reserve(100).fill(b'x');
    assert_eq!((decoder.buffered(), decoder.offset()), (0, 0));
    assert!(decoder.poll().expect("nothing was fed").is_none());

    let tail = decoder.reserve(5);
    assert!(tail.len() >= 5);
    tail[..5].copy_from_slice(b"+OK\r\n");
    decoder.commit(3).expect("a part of what was reserved");
    assert!(decoder.poll().expect("unfinished").is_none());
    assert_eq!(decoder.buffered(), 3);
    decoder.feed(b"\r\n");
    assert_eq!(
        decoder.poll().expect("well formed").map(|view| view.to_string()),
        Some("\"OK\"".into())
    );
}

#[test]
fn committing_more_than_was_reserved_is_rejected() {
    let mut decoder = Decoder::default();
    decoder.feed(b"+O");
    let reserved = decoder.reserve(4).len();
    let error = decoder.commit(reserved + 1).expect_err("too much");
    assert_eq!(error.code(), "commit_too_long");
    assert_eq!(decoder.buffered(), 2, "nothing was taken in");
    decoder.feed(b"K\r\n");
    assert!(decoder.poll().expect("well formed").is_some());

    let mut requests = RequestDecoder::new(RequestLimits::default());
    let reserved = requests.reserve(1).len();
    assert_eq!(
        requests.commit(reserved + 1).map_err(|error| error.code()),
        Err("commit_too_long")
    );
    assert!(Decoder::default().commit(1).is_err(), "nothing was reserved");
    assert!(Decoder::default().commit(0).is_ok());
}

#[test]
fn repeated_reserve_calls_lose_no_input() {
    let mut decoder = Decoder::default();
    let wire = b"*2\r\n$5\r\nhello\r\n:1\r\n+OK\r\n".repeat(50);
    let mut replies = 0;
    for (number, piece) in wire.chunks(3).enumerate() {
        // Reserved but not used in between, and of all sizes.
        decoder.reserve(number * 7 % 300);
        decoder.reserve(piece.len())[..piece.len()].copy_from_slice(piece);
        decoder.commit(piece.len()).expect("as reserved");
        while decoder.poll().expect("well formed").is_some() {
            replies += 1;
        }
    }
    assert_eq!(
        (replies, decoder.buffered(), decoder.offset()),
        (100, 0, wire.len() as u64)
    );
}

#[test]
fn after_an_error_input_is_dropped_until_reset() {
    let mut decoder = Decoder::default();
    decoder.feed(b"+OK\r\n?");
    assert!(decoder.poll().expect("before the error").is_some());
    let error = decoder.poll().expect_err("no type");
    let buffered = decoder.buffered();
    decoder.feed(b"+OK\r\n");
    decoder.reserve(5)[..5].copy_from_slice(b"+OK\r\n");
    decoder.commit(5).expect("as reserved");
    assert_eq!(decoder.buffered(), buffered);
    assert_eq!(decoder.poll_all().err(), Some(error.clone()));
    assert_eq!(decoder.poll_up_to(1).err(), Some(error));

    decoder.reset();
    assert_eq!((decoder.offset(), decoder.buffered(), decoder.error()), (0, 0, None));
    decoder.feed(b"!");
    decoder.feed(b"x\r\n");
    assert_eq!(
        decoder.poll().map_err(|error| error.offset).err(),
        Some(1),
        "offsets count from 0 again"
    );
}

#[test]
fn an_error_comes_after_the_replies_before_it() {
    let mut decoder = Decoder::default();
    decoder.feed(b":1\r\n:2\r\n:3\r\n?");
    assert_eq!(decoder.poll_up_to(2).expect("two").len(), 2);
    assert_eq!(decoder.error(), None);
    assert_eq!(decoder.poll_all().expect("one").len(), 1);
    let error = decoder.poll_all().expect_err("no type");
    assert_eq!((error.code(), error.offset), ("unknown_type", 12));
    assert_eq!(error.to_string().get(..10), Some("at byte 12"));
}

#[test]
fn an_empty_batch_is_not_an_error() {
    let mut decoder = Decoder::default();
    assert_eq!(decoder.poll_all().expect("nothing was fed").len(), 0);
    decoder.feed(b":1\r\n:2\r\n");
    assert_eq!(decoder.poll_up_to(0).expect("none were asked for").len(), 0);
    assert_eq!(decoder.buffered(), 8);
    let batch = decoder.poll_all().expect("two");
    assert_eq!(batch.map(|view| view.as_int()).collect::<Vec<_>>(), [Some(1), Some(2)]);
}

#[test]
fn needed_is_exact_inside_a_bulk_string() {
    let mut decoder = Decoder::new(Limits::default());
    decoder.feed(b"$1000\r\nabc");
    assert!(decoder.poll().expect("unfinished").is_none());
    assert_eq!(decoder.needed(), 1000 - 3 + 2);
    decoder.feed(&[b'x'; 997]);
    assert!(decoder.poll().expect("unfinished").is_none());
    assert_eq!(decoder.needed(), 2);
}

/// What a binding does that reads many replies and gives them out one by one: what it takes back comes again, as if it had never been read.
#[test]
fn take_back_makes_replies_available_again() {
    let wire = b"+a\r\n|1\r\n+x\r\n+y\r\n:1\r\n*2\r\n$1\r\nb\r\n>1\r\n+p\r\n:2\r\n$?\r\n;1\r\nc\r\n;0\r\n*?\r\n:3\r\n.\r\n%1\r\n+k\r\n+v\r\n*2\r\n:1\r\n";
    let mut whole = Decoder::default();
    whole.feed(wire);
    let all: Vec<String> = whole.poll_all().unwrap().map(|view| view.to_string()).collect();
    assert_eq!(all.len(), 7);
    for kept in 0..=all.len() {
        let mut ahead = Decoder::default();
        ahead.feed(wire);
        assert_eq!(ahead.poll_all().unwrap().count(), all.len());
        let first = (0..kept).fold(0, |first, _| ahead.last().view(first).unwrap().batch().tape().len());
        ahead.take_back(first);
        let mut single = Decoder::default();
        single.feed(wire);
        assert_eq!(single.poll_up_to(kept).unwrap().count(), kept);
        assert_eq!(
            (ahead.offset(), ahead.buffered()),
            (single.offset(), single.buffered()),
            "{kept}"
        );
        // A push inside a reply that was read ahead is in its place before it already.
        assert_eq!(ahead.state_hash() == single.state_hash(), kept > 2, "{kept}");
        let last: Vec<String> = ahead.last().map(|view| view.to_string()).collect();
        assert_eq!(last, all[..kept]);
        ahead.feed(b":2\r\nwrong");
        let rest: Vec<String> = ahead.poll_all().unwrap().map(|view| view.to_string()).collect();
        assert_eq!(rest[..rest.len() - 1], all[kept..]);
        assert!(ahead.poll().is_err());
        // An error that was read ahead is met again where it stands.
        single.feed(b":2\r\nwrong");
        single.poll_all().unwrap();
        single.take_back(0);
        assert_eq!(single.error(), None);
        assert_eq!(single.poll_all().unwrap().count(), all.len() - kept + 1);
        assert_eq!(single.poll().unwrap_err(), ahead.poll().unwrap_err());
    }
}

#[test]
fn unread_returns_the_bytes_after_the_last_polled_reply() {
    let mut decoder = Decoder::default();
    decoder.feed(b"+OK\r\n:1\r\nanother protocol");
    assert_eq!(decoder.poll_up_to(2).unwrap().count(), 2);
    assert_eq!(decoder.unread(), b"another protocol");
    assert!(decoder.poll().is_err());
    assert_eq!(decoder.unread(), b"another protocol");
}

#[test]
fn a_partial_top_level_string_can_be_read_outside_the_decoder() {
    let mut decoder = Decoder::default();
    let mut waiting = |piece: &[u8]| {
        decoder.feed(piece);
        assert!(decoder.poll().unwrap().is_none());
        decoder.waiting_string().map(|(length, start)| (length, start.to_vec()))
    };
    assert_eq!(waiting(b"$1"), None);
    assert_eq!(waiting(b"0\r\n"), Some((10, vec![])));
    assert_eq!(waiting(b"abcdefghij\r"), Some((10, b"abcdefghij".to_vec())));
    decoder.skip_to(17);
    decoder.feed(b"+next\r\n*1\r\n$10\r\nab");
    assert_eq!(decoder.poll().unwrap().unwrap().to_string(), "\"next\"");
    assert_eq!(decoder.offset(), 24);
    assert!(decoder.poll().unwrap().is_none());
    assert_eq!(decoder.waiting_string(), None, "one inside an array is not");
}

#[test]
fn poll_leaf_and_poll_can_alternate_for_any_chunk_size() {
    let wire = b"+OK\r\n$2\r\nab\r\n:-12345678901\r\n*2\r\n+a\r\n$1\r\nb\r\n|1\r\n+k\r\n+v\r\n+c\r\n-ERR\r\n$0\r\n\r\n?+OK\r\n";
    let mut whole = Decoder::default();
    whole.feed(wire);
    let expected: Vec<_> = whole
        .poll_all()
        .expect("replies")
        .map(|view| view.raw().to_vec())
        .collect();
    let error = whole.poll().expect_err("a question mark");
    let mut leaves = 0;
    for size in 1..=wire.len() {
        let (mut decoder, mut replies) = (Decoder::default(), Vec::new());
        for piece in wire.chunks(size) {
            decoder.feed(piece);
            loop {
                if let Some((_, bytes)) = decoder.poll_leaf() {
                    replies.push(bytes.to_vec());
                    leaves += 1;
                } else if let Ok(Some(view)) = decoder.poll() {
                    replies.push(view.raw().to_vec());
                } else {
                    break;
                }
            }
        }
        assert_eq!(
            (&replies, decoder.error()),
            (&expected, Some(&error)),
            "pieces of {size}"
        );
    }
    assert!(leaves > wire.len());
}
