use super::*;

const CORE: &str = r#"
    pub mod sentinel {
        pub use config::{Config, Profile};
        pub use machine::*;

        mod config {
            /// The settings.
            ///
            /// They are checked by [`Sentinel::new`](super::Sentinel::new).
            ///
            /// For example:
            ///
            /// ```
            /// let rust = 1;
            /// ```
            pub struct Config {
                /// The address. [`announce_ip`](Self::announce_ip) overrides it.
                pub ip: String,
                /// The announced address, or `None`.
                pub announce_ip: Option<String>,
                /// The time after which `announce_ip` is
                /// given up. Default [`Profile::Strict`].
                pub give_up_after: u64,
                /// Implements [`Clone`].
                pub rusty: u64,
            }

            /// The rules.
            pub enum Profile {
                /// The safe rules.
                Strict,
                /// The other rules.
                NotStrict,
            }
        }

        messages! {
            /// A request.
            pub struct Request {
                /// The answer is an [`Profile::Strict`].
                pub lease_id: i64 as "leaseId",
                /// The kind of lease.
                pub kind: i64 = "type",
            }
        }

        numbered! {
            /// A kind.
            Kind {
                /// The first.
                First = 0,
            }
        }

        mod inputs {
            impl super::Sentinel {
                /// Creates a sentinel.
                pub fn new() {}
                /// Returns the `announce_ip` of the file.
                pub fn host() {}
                /// Waits `extra_ms` longer.
                pub fn wait() {}
            }
        }

        mod machine {
            /// A sentinel.
            pub struct Sentinel;
        }
    }"#;

fn expanded(language: Language, text: &str) -> Result<String, String> {
    let file = File {
        name: "file".into(),
        text: text.into(),
    };
    Ok(expand(&Api::of_source(CORE), language, &[file])?.remove(0))
}

#[test]
fn typescript_members_inherit_comments_with_their_own_names() {
    let source = r#"export type Profile = "strict";
/** {@summary sentinel::Config} It is frozen. */
export interface Settings {
    readonly ip: string;
    readonly announceIp?: string | null;
    readonly giveUpAfterMs: number;
    /** Its own comment. */
    readonly rusty: number;
    readonly extra: number;
}
export interface Other {
    readonly ip: string;
}
"#;
    let expected = r#"export type Profile = "strict";
/**
 * The settings. It is frozen.
 */
export interface Settings {
    /**
     * The address. `announceIp` overrides it.
     */
    readonly ip: string;
    /**
     * The announced address, or `null`.
     */
    readonly announceIp?: string | null;
    /**
     * The time after which `announceIp` is given up. Default `"strict"`.
     */
    readonly giveUpAfterMs: number;
    /** Its own comment. */
    readonly rusty: number;
    readonly extra: number;
}
export interface Other {
    readonly ip: string;
}
"#;
    assert_eq!(expanded(Language::TypeScript, source).as_deref(), Ok(expected));
}

#[test]
fn an_optional_typescript_parameter_has_its_own_name() {
    let source = "/** {@core sentinel::Sentinel::wait} */\nexport declare function wait(extraMs?: number): void;\n";
    assert!(expanded(Language::TypeScript, source).is_ok_and(|text| text.contains("Waits `extraMs` longer.")));
}

#[test]
fn c_enumerators_match_the_longest_variant_and_links_name_c_functions() {
    let source = "/**
 * {@core sentinel::Profile}
 */
typedef enum quorate_profile {
    QUORATE_NOT_STRICT = 0,
} quorate_profile;
/**
 * {@core sentinel::Config}
 *
 *     quorate_config config;
 */
typedef struct quorate_config {
    /**
     * {@core announce_ip}
     */
    const char *announced;
} quorate_config;
enum quorate_status quorate_sentinel_new(void);
";
    let text = expanded(Language::C, source).expect("valid tags");
    assert!(
        text.contains("The other rules.\n     */\n    QUORATE_NOT_STRICT"),
        "{text}"
    );
    let comment = " * They are checked by `quorate_sentinel_new`.\n *\n *     quorate_config config;\n */\n";
    assert!(text.contains(comment), "{text}");
    assert!(text.contains("The announced address, or `NULL`."), "{text}");
}

#[test]
fn python_docstrings_are_replaced_below_their_tags_and_then_stay() {
    let source = r#"class Config:  # {@members sentinel::Config}
    """Its own."""

    ip: str  # {@core}
    """Old,
    and long."""
    announce_ip: str | None  # {@core} Extra.
    rusty: int
    """Its own."""
"#;
    let expected = r#"class Config:  # {@members sentinel::Config}
    """Its own."""

    ip: str  # {@core}
    """The address. `announce_ip` overrides it."""
    announce_ip: str | None  # {@core} Extra.
    """The announced address, or `None`. Extra."""
    rusty: int
    """Its own."""
"#;
    assert_eq!(expanded(Language::Python, source).as_deref(), Ok(expected));
    assert_eq!(expanded(Language::Python, expected).as_deref(), Ok(expected));
}

#[test]
fn comments_that_would_be_wrong_or_missing_are_refused() {
    let source = "/** {@core sentinel::Gone} */
typedef struct quorate_gone quorate_gone;
/** {@summary sentinel::Config} */
typedef struct quorate_config {
    uint64_t announce_ip;
    uint64_t rusty;
    uint64_t count;
} quorate_config;
";
    let errors = expanded(Language::C, source).expect_err("four faults");
    let unknown = "which has no known equivalent here";
    assert_eq!(
        errors.lines().collect::<Vec<_>>(),
        [
            "file: quorate_gone: its tag matches no item of the core",
            &format!("file: quorate_config.announce_ip: the core's comment mentions `None`, {unknown}"),
            &format!("file: quorate_config.rusty: the core's comment mentions `Clone`, {unknown}"),
            "file: quorate_config.count: it has no comment, and no member of a core item matches it",
        ]
    );
}

#[test]
fn types_in_macros_are_found_and_discriminants_inherit_nothing() {
    let source = r#"/** {@core sentinel::Kind::First} */
export type First = "strict";
/** {@core sentinel::Request} */
export interface Request {
    readonly kind: "request";
    readonly leaseId: number;
}
"#;
    let text = expanded(Language::TypeScript, source).expect("valid tags");
    assert!(text.contains("The first."), "{text}");
    assert!(text.contains("The answer is a `\"strict\"`."), "{text}");
    assert!(!text.contains("The kind of lease."), "{text}");
}

#[test]
fn a_field_that_mirrors_a_getter_gets_a_noun_phrase_and_keeps_foreign_names() {
    let source = "/** {@core sentinel::Sentinel} */
export interface Status {
    readonly host: string;
    readonly announceIp: string;
}
";
    let text = expanded(Language::TypeScript, source).expect("valid tags");
    assert!(text.contains(" * The `announce_ip` of the file.\n"), "{text}");
}
