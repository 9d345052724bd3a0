//! A decoder that holds a copy of another decoder's reply.

use quorate::resp::Decoder;

#[test]
fn a_held_reply_equals_its_original_wherever_that_was_in_its_batch() {
    let replies = [
        "+OK\r\n",
        "*2\r\n*1\r\n:1\r\n%1\r\n$1\r\na\r\n,1.5\r\n",
        "|1\r\n+ttl\r\n:3\r\n=7\r\ntxt:abc\r\n",
        "$?\r\n;2\r\nab\r\n;0\r\n",
        "*?\r\n_\r\n.\r\n",
        "*0\r\n",
    ];
    let (mut decoder, mut holder) = (Decoder::default(), Decoder::default());
    decoder.feed(replies.concat().repeat(2).as_bytes());
    let batch = decoder.poll_all().unwrap();
    assert_eq!(batch.clone().count(), 2 * replies.len());
    for reply in batch {
        holder.hold(&reply);
        let held: Vec<_> = holder
            .last()
            .map(|held| (held.raw().to_vec(), held.to_value()))
            .collect();
        assert_eq!(held, [(reply.raw().to_vec(), reply.to_value())]);
        holder.feed(b":7\r\n");
        assert_eq!(holder.poll().unwrap().unwrap().raw(), b":7\r\n");
    }
}
