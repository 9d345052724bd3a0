//! Writes the methods of `quorate-tokio` from Node's rows, in which no option changes the type of the reply.

use super::table::{Kind, Method, Parameter, Part};
use super::{NOTICE, join};

const PATH: &str = "driver-tokio/src/commands/generated.rs";

const IMPORTS: &str = "use std::collections::HashMap;\n\nuse quorate::resp::{Argument, Value};\n\n\
                       use super::{Autoclaimed, Command, Delivery, Entry, FromReply, Pending, Stream, arguments};\n\
                       use crate::Redis;\n";

/// `SET` is the one exception: its `GET` changes the reply, so Rust lacks that option.
const SET_DOC: &str = "Sets a key. Returns false if `nx` or `xx` prevented the write.";

/// Returns the path and the text of the file.
pub(super) fn file(methods: &[Method]) -> (String, String) {
    let overloads = methods.chunk_by(|a, b| a.name == b.name);
    let (mut functions, mut markers, mut blocks) = (Vec::new(), String::new(), String::new());
    for method in overloads.filter_map(|rows| rows.iter().rfind(|row| has_rust_types(row))) {
        let parts = method.parts.iter().enumerate();
        let options = join(parts.map(|(position, part)| options(position, part)), "");
        let mut marker = String::new();
        if !options.is_empty() {
            let (function, title) = (name(method), method.name[..1].to_uppercase() + &method.name[1..]);
            let doc = format!("/// The options of [`{function}`](crate::Redis::{function}).");
            marker = format!(", options::{title}");
            markers += &format!("    {doc}\n    #[derive(Debug)]\n    pub enum {title} {{}}\n");
            blocks += &format!("\n{doc}\nimpl<T> Command<'_, T{marker}> {{\n{options}}}\n");
        }
        functions.push(function(method, &marker));
    }
    let text = format!(
        "// {NOTICE}\n\n{IMPORTS}\n/// The common commands. Await the [`Command`] to send it.\nimpl Redis {{\n{}}}\n{blocks}\n\
         /// Types that select the options of a [`Command`].\npub mod options {{\n{markers}}}\n",
        functions.join("\n")
    );
    (PATH.into(), text)
}

fn has_rust_types(method: &Method) -> bool {
    let mut types = required(method).map(|one| &one.of).chain([&method.reply]);
    types.all(|of| !of.rust.0.is_empty())
}

fn required(method: &Method) -> impl Iterator<Item = &Parameter> {
    method.parameters.iter().filter(|one| !one.may_be_absent())
}

/// Returns the command's name and the rest of Node's, such as `zrange_with_scores`.
fn name(method: &Method) -> String {
    let (mut words, mut rest) = (Vec::new(), method.name.as_str());
    for part in &method.parts {
        match part {
            Part::Word(word) if rest.to_uppercase().starts_with(word) => {
                words.push(word.to_lowercase());
                rest = &rest[word.len()..];
            }
            _ => break,
        }
    }
    identifier(&(words.join("_") + rest))
}

fn function(method: &Method, marker: &str) -> String {
    let reply = &method.reply.rust.0;
    let generic = if reply.contains('T') { "<T: FromReply>" } else { "" };
    let parts = method.parts.iter().enumerate();
    let calls = parts.filter_map(|(position, part)| Some(format!(".with({position}, {})", words(part)?)));
    format!(
        "    /// {}\n    pub fn {}{generic}(&self{}) -> Command<'_, {reply}{marker}> {{\n        Command::new(self){}\n    }}\n",
        if method.name == "set" { SET_DOC } else { &method.doc },
        name(method),
        join(required(method).map(declaration), ""),
        join(calls, "")
    )
}

/// Returns the methods that add an optional part.
fn options(position: usize, part: &Part) -> String {
    let Part::If(switch, parts) = part else {
        return String::new();
    };
    let option = |name: &str, shown: &str, parameter: &str, words: &str| {
        format!(
            "    /// Adds `{shown}`.\n    pub fn {}(self{parameter}) -> Self {{ self.with({position}, {words}) }}\n",
            identifier(name)
        )
    };
    let flag = |text: &str| {
        let (name, word) = text.split_once('=').unwrap_or((text, text));
        option(name, word, "", &format!("arguments::one(\"{word}\")"))
    };
    match (switch.of.rust.0.as_str(), switch.name.as_str()) {
        ("", _) | (_, "GET") => String::new(),
        (_, name) if switch.kind == Kind::Flag => flag(name),
        (flags, _) if flags.starts_with('[') => join(flags.trim_matches(['[', ']']).split(' ').map(flag), ""),
        (_, name) => {
            let words = format!("[{}].concat()", join(parts.iter().filter_map(words), ", "));
            option(name, name, &declaration(switch), &words)
        }
    }
}

/// Returns the expression for a part that is always sent.
fn words(part: &Part) -> Option<String> {
    match part {
        Part::Word(word) => Some(format!("arguments::one(\"{word}\")")),
        Part::Value(Parameter { name, of, .. }) => {
            let conversion = if of.rust.1.is_empty() { "one" } else { &of.rust.1 };
            Some(format!("arguments::{conversion}({})", identifier(name)))
        }
        Part::Helper(..) | Part::If(..) => None,
    }
}

fn declaration(parameter: &Parameter) -> String {
    format!(", {}: {}", identifier(&parameter.name), parameter.of.rust.0)
}

/// Returns a name in snake case that is not a keyword.
fn identifier(name: &str) -> String {
    let is_camel_case = name.starts_with(char::is_lowercase);
    let letters = name.chars().map(|letter| {
        let separator = if is_camel_case && letter.is_uppercase() {
            "_"
        } else {
            ""
        };
        format!("{separator}{}", letter.to_lowercase())
    });
    match join(letters, "").as_str() {
        "type" => "key_type".into(),
        "match" => "pattern".into(),
        "where" => "position".into(),
        other => other.into(),
    }
}
