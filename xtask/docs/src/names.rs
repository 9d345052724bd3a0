//! Translates the Rust names in a doc comment into those of another language.

use std::collections::{BTreeMap, BTreeSet};

use heck::{ToLowerCamelCase, ToShoutySnakeCase, ToSnakeCase};

use crate::{Api, Language, replace_all};

/// The names that a binding has for the items of the core.
pub(crate) struct Names<'a> {
    api: &'a Api,
    language: Language,
    /// The identifiers and the quoted words in the binding's declarations.
    words: BTreeSet<&'a str>,
    /// The names of the declarations that were matched with an item, by the item's path.
    declared: BTreeMap<String, String>,
}

impl<'a> Names<'a> {
    pub(crate) fn new(api: &'a Api, language: Language, lines: impl Iterator<Item = &'a str>) -> Self {
        let code = lines.filter(|line| !line.trim_start().starts_with(['*', '/']));
        let words = code.flat_map(|line| regex!(r#""\w+"|\w+"#).find_iter(line));
        Self {
            api,
            language,
            words: words.map(|word| word.as_str()).collect(),
            declared: BTreeMap::new(),
        }
    }

    /// Records the name of an item. If it has several, the first is used.
    pub(crate) fn declare(&mut self, item: &str, name: &str) {
        self.declared.entry(item.to_owned()).or_insert_with(|| name.to_owned());
    }

    /// Translates the links and code spans of `text`, which documents `item`. `code` is the binding's declaration.
    pub(crate) fn translate(&self, text: &str, item: &str, code: &str) -> Result<String, String> {
        let pattern = regex!(r"\[`([^`]+)`\](?:\(([^)]+)\))?|\[([^\]`]+)\]\([\w:]+\)|`([^`]+)`");
        let translated = replace_all(pattern, text, |groups| match groups {
            [_, Some(label), target, ..] => {
                let target = self.api.link(item, target.unwrap_or(label));
                let name = target.and_then(|target| self.qualified_name(&target, item));
                name.map(|name| format!("`{name}`")).ok_or_else(|| no_equivalent(label))
            }
            [.., Some(prose), _] => Ok((*prose).to_owned()),
            [.., span] => self
                .code_span(span.unwrap_or_default(), item, code)
                .map(|span| format!("`{span}`")),
            [] => unreachable!("a match has groups"),
        })?;
        // "An `Output::Persist`" must not become "an `Persist`".
        let before_consonant =
            regex!(r#"\b([Aa])n(\s+`"?(?:[B-DF-HJ-NP-TV-Z][a-z]|QUORATE|quorate|[b-df-hj-np-tv-z][a-z]{3}))"#);
        Ok(before_consonant.replace_all(&translated, "$1$2").into_owned())
    }

    fn code_span(&self, span: &str, item: &str, code: &str) -> Result<String, String> {
        let translated = match (self.language, span) {
            (Language::Python, "true") => "True",
            (Language::Python, "false") => "False",
            (Language::Python, "None") => "None",
            (Language::TypeScript, "None") if code.contains("null") => "null",
            (Language::TypeScript, "None") if code.contains("undefined") => "undefined",
            (Language::C, "None") if code.contains('*') => "NULL",
            _ if regex!(r"^(?:None$|(?:Some|Ok|Err)\b|[A-Z]\w+::\w|[ui]\d+::)").is_match(span) => {
                return Err(no_equivalent(span));
            }
            (Language::TypeScript, _) if regex!(r"^[a-z][a-z0-9]*(?:_[a-z0-9]+)+$").is_match(span) => {
                // Only members and parameters are renamed. Any other such word may be a server's, like `cluster_state`.
                let member = [item, parent(item)]
                    .into_iter()
                    .find_map(|owner| self.declared.get(&format!("{owner}::{span}")));
                let parameter = camel_case(span)
                    .into_iter()
                    .find(|name| code.replace("?:", ":").contains(&format!("{name}:")));
                return Ok(member.cloned().or(parameter).unwrap_or_else(|| span.to_owned()));
            }
            _ => span,
        };
        Ok(translated.to_owned())
    }

    /// Returns the name of `target`, prefixed with its type unless it is a member of `item` or a sibling.
    fn qualified_name(&self, target: &str, item: &str) -> Option<String> {
        let name = self.name(target)?;
        let owner = parent(target);
        let is_variant = last(target).starts_with(char::is_uppercase);
        let is_global = match self.language {
            Language::C => name.to_lowercase().starts_with("quorate_"),
            Language::Python => is_variant && name != name.to_uppercase(),
            Language::TypeScript => is_variant,
        };
        if is_global || owner == item || owner == parent(item) || !self.api.contains(owner) {
            return Some(name);
        }
        Some(self.name(owner).map_or(name.clone(), |owner| format!("{owner}.{name}")))
    }

    fn name(&self, item: &str) -> Option<String> {
        let declared = self.declared.get(item).cloned();
        declared.or_else(|| self.first_existing(self.usual_names(item)))
    }

    /// Returns the names that the binding's conventions may give an item, the most specific first.
    fn usual_names(&self, item: &str) -> Vec<String> {
        let (name, owner) = (last(item), parent(item));
        let (snake, is_member) = (name.to_snake_case(), self.api.contains(owner));
        let is_capitalized = name.starts_with(char::is_uppercase);
        let literal = format!("\"{snake}\"");
        match self.language {
            // Outputs are classes there, so an equal string means something else.
            Language::Python if is_capitalized && last(owner) == "Output" => vec![name.to_owned()],
            Language::Python | Language::TypeScript if is_member && is_capitalized => {
                vec![literal, name.to_owned(), name.to_shouty_snake_case()]
            }
            Language::TypeScript if !is_capitalized => camel_case(name),
            Language::Python | Language::TypeScript => vec![name.to_owned()],
            Language::C => {
                let module = match item.split("::").nth(1).unwrap_or_default() {
                    // C's prefixes are the public modules' names.
                    "etcd" => "revision",
                    "command" => "cluster",
                    module => module,
                };
                let mut prefixes = Vec::from_iter(self.declared.get(owner).cloned());
                prefixes.push(format!("quorate_{module}_{}", last(owner).to_snake_case()));
                if owner.ends_with("Error") {
                    prefixes.push("quorate_err".to_owned());
                }
                prefixes.extend([format!("quorate_{module}"), "quorate".to_owned()]);
                let names = prefixes.iter().map(|prefix| format!("{prefix}_{snake}"));
                match (is_member && is_capitalized) || name == name.to_uppercase() {
                    true => names.map(|name| name.to_uppercase()).collect(),
                    false => names.collect(),
                }
            }
        }
    }

    fn first_existing(&self, names: Vec<String>) -> Option<String> {
        names.into_iter().find(|name| self.words.contains(name.as_str()))
    }
}

/// Returns the one of a core item's `members` that a binding calls `name`.
pub(crate) fn matching_member<'a>(name: &str, members: &[&'a str]) -> Option<&'a str> {
    let snake = name.to_snake_case();
    let is_constant = name == name.to_uppercase();
    let matches = |member: &&str| {
        let is_capitalized = member.starts_with(char::is_uppercase);
        let member = member.to_snake_case();
        match is_constant {
            // C puts the enum's name in front.
            true => is_capitalized && (snake == member || snake.ends_with(&format!("_{member}"))),
            false => !is_capitalized && (snake == member || snake == format!("{member}_ms")),
        }
    };
    members
        .iter()
        .copied()
        .filter(matches)
        .max_by_key(|member| member.len())
}

/// JavaScript adds the unit to some durations.
fn camel_case(name: &str) -> Vec<String> {
    let camel = name.to_lower_camel_case();
    vec![camel.clone(), format!("{camel}Ms")]
}

fn no_equivalent(name: &str) -> String {
    format!("the core's comment mentions `{name}`, which has no known equivalent here")
}

fn parent(path: &str) -> &str {
    path.rsplit_once("::").map_or("", |(parent, _)| parent)
}

fn last(path: &str) -> &str {
    path.rsplit("::").next().unwrap_or(path)
}
