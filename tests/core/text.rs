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
    let line = |bytes: &[u8]| text::decode(bytes).unwrap_err().line;
    assert_eq!(line(b"a\nb\ncaf\xe9\n"), 3);
    assert_eq!(line(b"\xff\xfea\0\n\0b"), 2);
    assert_eq!(line(b"\xff\xfe\0\xd8a\0"), 1);
}
