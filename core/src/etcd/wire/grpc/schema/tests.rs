//! Compares the codec with prost, on random bytes that mostly have the form of a message.

use alloc::string::String;
use alloc::vec::Vec;

use proptest::prelude::*;
use prost::Message as _;

use super::super::schema;
use super::*;

declare! {
    Ours {
        1 flag: bool;
        2 small: i32;
        3 hash: u32;
        4 text: String;
        5 numbers: Vec<i32>;
        6 present: Option<Vec<u8>>;
        7 one: Option<Box<Ours>>;
        8 many: Vec<Ours>;
        9..=10 choice: Option<Choice>;
        11 texts: Vec<String>;
    }
}

oneof! {
    Choice {
        9 Number(i64),
        10 Nested(Box<Ours>),
    }
}

#[derive(Clone, prost::Message)]
struct Reference {
    #[prost(bool, tag = 1)]
    flag: bool,
    #[prost(int32, tag = 2)]
    small: i32,
    #[prost(uint32, tag = 3)]
    hash: u32,
    #[prost(string, tag = 4)]
    text: String,
    #[prost(int32, repeated, tag = 5)]
    numbers: Vec<i32>,
    #[prost(bytes = "vec", optional, tag = 6)]
    present: Option<Vec<u8>>,
    #[prost(message, optional, boxed, tag = 7)]
    one: Option<Box<Reference>>,
    #[prost(message, repeated, tag = 8)]
    many: Vec<Reference>,
    #[prost(oneof = "ReferenceChoice", tags = "9, 10")]
    choice: Option<ReferenceChoice>,
    #[prost(string, repeated, tag = 11)]
    texts: Vec<String>,
}

#[derive(Clone, prost::Oneof)]
enum ReferenceChoice {
    #[prost(int64, tag = 9)]
    Number(i64),
    #[prost(message, tag = 10)]
    Nested(Box<Reference>),
}

fn encoded(write: impl FnOnce(&mut Output)) -> Vec<u8> {
    let mut out = Output::Bytes(Vec::new());
    write(&mut out);
    let Output::Bytes(bytes) = out else { unreachable!() };
    bytes
}

fn message() -> impl Strategy<Value = Vec<u8>> {
    let one_of = |numbers: &'static [u64]| prop::sample::select(numbers);
    let varint = (one_of(&[1, 2, 3, 5, 9, 12]), prop_oneof![0..3_u64, any::<u64>()]);
    let text = (one_of(&[4, 5, 6, 11, 300]), "[a-c]{0,3}|[a-c]{130}");
    let field = prop_oneof![
        20 => varint.prop_map(|(number, value)| encoded(|out| out.number(number, value))),
        20 => text.prop_map(|(number, text)| encoded(|out| out.bytes(number, text.as_bytes()))),
        1 => (0..13_u8, prop::sample::select(&[0, 1, 2, 3, 4, 5, 6][..]), prop::sample::select(&[0, 1, 0x80, 0xff][..]))
            .prop_map(|(number, wire_type, byte)| Vec::from([number << 3 | wire_type, 1, byte, 8, 0])),
    ];
    let field = field.prop_recursive(3, 24, 4, move |inner| {
        let fields = prop::collection::vec(inner, 0..4).prop_map(|fields| fields.concat());
        let nested = (one_of(&[7, 8, 10]), fields.clone());
        // Field 7 is known, so it cannot be a group.
        let group = (one_of(&[7, 12, 12, 13]), one_of(&[12, 12, 12, 13]), fields);
        prop_oneof![
            4 => nested.prop_map(|(number, fields)| encoded(|out| out.bytes(number, &fields))),
            1 => group.prop_map(|(start, end, fields)| [&[(start << 3 | 3) as u8], &fields[..], &[(end << 3 | 4) as u8]].concat()),
        ]
    });
    prop::collection::vec(field, 0..6).prop_map(|fields| fields.concat())
}

/// Returns each codec's encoding of what it decodes.
fn round_trips(bytes: &[u8]) -> [Option<Vec<u8>>; 2] {
    let mut message = Ours::default();
    let ours = merge(&mut message, bytes, 0).ok().map(|()| {
        let mut again = Vec::new();
        append(&message, &mut again);
        assert_eq!(again.len(), length_of(&message));
        again
    });
    [
        ours,
        Reference::decode(bytes).ok().map(|message| message.encode_to_vec()),
    ]
}

proptest! {
    #[test]
    fn decodes_and_encodes_like_prost(bytes in message()) {
        let [ours, reference] = round_trips(&bytes);
        prop_assert_eq!(ours, reference);
    }
}

#[test]
fn unknown_groups_are_skipped_up_to_a_depth() {
    for (depth, is_accepted) in [(1, true), (100, true), (101, false)] {
        let bytes = [&[12 << 3 | 3].repeat(depth)[..], &[12 << 3 | 4].repeat(depth), &[8, 1]].concat();
        let expected = is_accepted.then(|| Vec::from([8, 1]));
        assert_eq!(round_trips(&bytes), [expected.clone(), expected]);
    }
}

#[test]
fn nesting_has_the_limit_of_prost() {
    let mut bytes = Vec::new();
    for depth in 1..=102 {
        bytes = encoded(|out| out.bytes(7, &bytes));
        let [ours, reference] = round_trips(&bytes);
        assert_eq!(ours.is_some(), depth <= 100);
        assert_eq!(ours, reference);
    }
}
