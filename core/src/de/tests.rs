//! Compares the derive with serde's, on the same types.

use alloc::format;
use alloc::string::String;

use crate::saved;

macro_rules! types {
    ($module:ident, $derive:path) => {
        mod $module {
            use alloc::string::String;
            use alloc::vec::Vec;

            #[derive(Debug, serde::Serialize, $derive)]
            pub(super) struct Outer {
                id: u8,
                #[serde(rename = "stored", alias = "other")]
                optional: Option<String>,
                #[serde(skip)]
                _cache: u8,
                kinds: Vec<Kind>,
                #[serde(default)]
                settings: Settings,
            }

            #[derive(Debug, serde::Serialize, $derive)]
            #[serde(default)]
            struct Settings {
                limit: u8,
                #[serde(skip)]
                _hidden: u8,
                #[serde(default)]
                zero: u8,
            }

            impl Default for Settings {
                fn default() -> Self {
                    Self {
                        limit: 7,
                        _hidden: 8,
                        zero: 9,
                    }
                }
            }

            #[derive(Debug, serde::Serialize, $derive)]
            #[serde(rename_all = "snake_case")]
            enum Kind {
                NoFields,
                One(u8),
                Two(u8, String),
                #[serde(rename = "+named")]
                Named {
                    id: u8,
                },
                Empty {},
            }
        }
    };
}

types!(ours, crate::de::Deserialize);
types!(reference, serde::Deserialize);

const WHOLE: &str = r#"{"id": 1, "stored": "a", "settings": {"limit": 2, "zero": 3},
    "kinds": ["no_fields", {"one": 1}, {"two": [1, "b"]}, {"+named": {"id": 1}}, {"empty": {}}]}"#;

#[test]
fn json_gives_the_same_values_and_errors() {
    let kinds = [
        r#""one""#,
        r#""NoFields""#,
        r#"{"no_fields": null}"#,
        r#"{"no_fields": 1}"#,
        r#"{"two": [1]}"#,
        r#"{"two": {}}"#,
        r#"{"+named": [1]}"#,
        r#"{"+named": []}"#,
        r#"{"+named": {}}"#,
        r#"{"+named": 1}"#,
        "1",
    ];
    let documents = [
        WHOLE,
        r#"{"id": 1, "kinds": [], "unknown": [{}], "_cache": 1}"#,
        r#"{"kinds": [], "other": "a", "id": 1, "settings": {}}"#,
        r#"{"id": 1, "kinds": [], "stored": "a", "other": "b"}"#,
        r#"{"id": 1, "id": 1}"#,
        r#"{"id": "1"}"#,
        r#"{"id": 1}"#,
        "{}",
        "[1, null, []]",
        "[1, null, [], []]",
        "[1, null, [], [1, 2, 3]]",
        "[1, null]",
        "null",
    ];
    let with_kinds = kinds.map(|kind| format!(r#"{{"id": 1, "kinds": [{kind}]}}"#));
    for json in documents.map(String::from).iter().chain(&with_kinds) {
        assert_eq!(
            format!("{:?}", serde_json::from_str::<ours::Outer>(json)),
            format!("{:?}", serde_json::from_str::<reference::Outer>(json)),
            "{json}"
        );
    }
}

#[test]
fn saved_bytes_give_the_same_values_and_errors_even_if_damaged() {
    let whole = saved::encode(&serde_json::from_str::<reference::Outer>(WHOLE).unwrap());
    assert!(saved::decode::<ours::Outer>(&whole).is_ok());
    for index in 0..whole.len() {
        for byte in 0..8 {
            let mut changed = whole.clone();
            changed[index] = byte;
            for bytes in [&changed, &whole[..index]] {
                assert_eq!(
                    format!("{:?}", saved::decode::<ours::Outer>(bytes)),
                    format!("{:?}", saved::decode::<reference::Outer>(bytes))
                );
            }
        }
    }
}
