//! Every reader of text takes it as editors and terminals leave it.

use quorate::cluster::node::Node;
use quorate::cluster::{Address, SlotMap};
use quorate::text;

use crate::cluster_net::{Net, config};

fn forms(clean: &str) -> [String; 6] {
    [
        format!("\u{feff}txt:{clean}"),
        clean.replace('\n', "\r\n"),
        clean.replace('\n', "\r"),
        clean.replace('\n', " \n\n\t"),
        format!("# the night's state\n{clean}"),
        clean
            .replace("master", "MASTER")
            .replace("connected", "Connected")
            .replace("vars", "VARS"),
    ]
}

#[test]
fn a_nodes_file_parses_the_same_in_every_text_encoding() {
    let clean = Net::cluster(3, 1).files[&0].clone();
    let map = |bytes: &[u8]| SlotMap::from_nodes(bytes, &Address::new("asked", 1)).unwrap();
    let node = |text: &str| Node::restore(config(0), text, 1).unwrap();
    for form in forms(&clean) {
        assert_eq!(map(form.as_bytes()), map(clean.as_bytes()), "{form:?}");
        assert_eq!(node(&form), node(&clean), "{form:?}");
    }
    for order in [u16::to_le_bytes, u16::to_be_bytes] {
        let wide: Vec<u8> = format!("\u{feff}{clean}").encode_utf16().flat_map(order).collect();
        assert_eq!(map(&wide), map(clean.as_bytes()));
    }
}

#[test]
fn invalid_unicode_is_rejected_with_its_line() {
    let line = |bytes: &[u8]| text::decode(bytes, text::Encoding::default()).unwrap_err().line;
    assert_eq!(line(b"a\nb\ncaf\xe9\n"), 3);
    assert_eq!(line(b"\xff\xfea\0\n\0b"), 2);
    assert_eq!(line(b"\xff\xfe\0\xd8a\0"), 1);
    assert_eq!(line(b"a\rb\r\n\xe9"), 3);
    assert_eq!(line(b"a\0\n\0"), 1, "UTF-16 without a byte order mark");
}

#[test]
fn valid_utf8_is_never_read_as_another_encoding() {
    let long = "領導者é".repeat(50_000);
    for clean in ["Größe \u{fffd}", "Привет \u{fffd}", "", &long] {
        for form in [clean, &format!("\u{feff}{clean}")] {
            assert_eq!(
                text::decode(form.as_bytes(), text::Encoding::default()).as_deref(),
                Ok(clean)
            );
        }
    }
}

#[test]
fn a_named_encoding_applies_unless_the_file_has_a_byte_order_mark() {
    let decode = |bytes, name: &str| text::decode(bytes, name.parse().unwrap()).unwrap();
    assert_eq!(decode(b"\xc8\xfd\xcc\xa8", "GBK"), "三台");
    assert_eq!(decode(b"\0a\0\xe9", "utf-16be"), "aé");
    assert_eq!(decode("\u{feff}é".as_bytes(), "gbk"), "é");
    assert!("klingon".parse::<text::Encoding>().is_err());
}

#[test]
fn only_invalid_bytes_are_marked() {
    let marked = text::decode_marked(b"a\xff\xef\xbf\xbd\xc3", text::Encoding::default());
    assert_eq!(marked, "a\0\u{fffd}\0");
}
