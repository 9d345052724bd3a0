//! Copies doc comments from the core into the Python, TypeScript and C declarations that mirror its items.
//!
//! A binding's comment may contain these tags. `PATH` is relative to the core's root, or starts with
//! `quorate_simulator`. In a member it may be the name of a member of the type's item, or be left out to match by name.
//!
//! | Tag | Expands to |
//! |---|---|
//! | `{@core PATH}` | The item's comment, up to its first heading or example |
//! | `{@summary PATH}` | Its first paragraph |
//! | `{@members PATH}` | Nothing; it only names the item in which members are looked up |
//!
//! In C and TypeScript, a member without a comment counts as `{@core}`.

/// Returns a regular expression that is compiled once.
macro_rules! regex {
    ($pattern:literal) => {{
        static REGEX: std::sync::LazyLock<regex_lite::Regex> =
            std::sync::LazyLock::new(|| regex_lite::Regex::new($pattern).expect("a valid pattern"));
        &*REGEX
    }};
}

mod api;
mod declarations;
mod names;
#[cfg(test)]
mod tests;

pub use api::Api;
use declarations::Declaration;
use names::{Names, matching_member};
use regex_lite::Regex;

/// The language of a binding's declarations.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Language {
    /// A header as cbindgen writes it.
    C,
    /// Source files and stubs. A tag is in a `#` comment at the end of the declaration's line.
    Python,
    /// Declaration files as tsc writes them.
    TypeScript,
}

/// A file of declarations.
pub struct File {
    /// The name that errors show.
    pub name: String,
    /// The contents.
    pub text: String,
}

/// A declaration with the path of the core item that it mirrors, if any.
type Matched<'a> = (Declaration<'a>, Option<String>);

/// Returns the texts of all the files of one binding, with their tags expanded.
///
/// # Errors
/// Lists each tag that names no item, each copied comment that mentions something which the binding lacks, and each C
/// member that is left without a comment.
pub fn expand(api: &Api, language: Language, files: &[File]) -> Result<Vec<String>, String> {
    let mut names = Names::new(api, language, files.iter().flat_map(|file| file.text.lines()));
    let mut parsed = Vec::new();
    for file in files {
        let lines: Vec<&str> = file.text.lines().collect();
        let matched = match_items(api, declarations::parse(&lines, language));
        for (declaration, item) in &matched {
            item.iter().for_each(|item| names.declare(item, declaration.name));
        }
        parsed.push((&file.name, lines, matched));
    }
    let (mut texts, mut errors) = (Vec::new(), Vec::new());
    for (file, lines, matched) in parsed {
        let mut lines: Vec<String> = lines.into_iter().map(String::from).collect();
        for (index, (declaration, item)) in matched.iter().enumerate().rev() {
            match comment_text(api, &names, language, declaration, item.as_deref()) {
                Ok(Some(text)) => {
                    lines.splice(declaration.comment_lines.clone(), declaration.comment(&text, language));
                }
                Ok(None) => {}
                Err(error) => errors.push(format!("{file}: {}: {error}", full_name(&matched[..=index]))),
            }
        }
        texts.push(lines.iter().flat_map(|line| [line, "\n"]).collect());
    }
    errors.reverse();
    if errors.is_empty() {
        Ok(texts)
    } else {
        Err(errors.join("\n"))
    }
}

fn tag() -> &'static Regex {
    regex!(r"\{@(core|summary|members)(?:\s+([\w:]+))?\}")
}

/// Pairs each declaration with the item of its tag, or with the member of the same name in its type's item.
fn match_items<'a>(api: &Api, declarations: Vec<Declaration<'a>>) -> Vec<Matched<'a>> {
    let mut type_item: Option<String> = None;
    let mut matched = Vec::new();
    for declaration in declarations {
        let found = declaration.template.as_deref().and_then(|text| tag().captures(text));
        let path = found.and_then(|found| found.get(2)).map(|path| path.as_str());
        let item = match (path, type_item.as_ref().filter(|_| declaration.is_member)) {
            (Some(path), owner) => {
                let member = owner.map(|owner| format!("{owner}::{path}"));
                member.filter(|member| api.contains(member)).or_else(|| api.find(path))
            }
            // The discriminant of a TypeScript union is not the core's field of that name.
            (None, _) if regex!(r#"^ +readonly kind: "\w+";"#).is_match(declaration.code) => None,
            (None, Some(owner)) => {
                matching_member(declaration.name, &api.members(owner)).map(|member| format!("{owner}::{member}"))
            }
            (None, None) => None,
        };
        if !declaration.is_member {
            type_item.clone_from(&item);
        }
        matched.push((declaration, item));
    }
    matched
}

/// Returns the text of a declaration's generated comment, or `None` if its comment stays as it is.
fn comment_text(
    api: &Api,
    names: &Names<'_>,
    language: Language,
    declaration: &Declaration<'_>,
    item: Option<&str>,
) -> Result<Option<String>, String> {
    let template = match (&declaration.template, item) {
        (Some(template), _) if tag().is_match(template) => template,
        (None, Some(_)) => "{@core}",
        (None, None) if language == Language::C && declaration.is_member => {
            return Err("it has no comment, and no member of a core item matches it".into());
        }
        _ => return Ok(None),
    };
    let item = item.ok_or("its tag matches no item of the core")?;
    if tag().find_iter(template).count() > 1 {
        return Err("it has more than one tag".into());
    }
    let text = replace_all(tag(), template, |groups| {
        let paragraphs = match groups[1] {
            Some("members") => return Ok(String::new()),
            Some("summary") => 1,
            _ => usize::MAX,
        };
        match introduction(api.docs(item), paragraphs) {
            text if text.is_empty() => Err(format!("{item} has no comment")),
            text if declaration.code.contains('(') => names.translate(&text, item, declaration.code),
            text => names.translate(&as_noun_phrase(text), item, declaration.code),
        }
    })?;
    if ["/*", "*/", "\"\"\""].iter().any(|delimiter| text.contains(delimiter)) {
        return Err("the core's comment contains a comment delimiter".into());
    }
    match text.trim() {
        "" if language == Language::Python => Ok(None),
        "" => Err("it needs text beside {@members}".into()),
        text => Ok(Some(text.to_owned())),
    }
}

/// Returns the first paragraphs of a doc comment, without the sections and examples that are about Rust.
fn introduction(docs: &str, paragraphs: usize) -> String {
    let is_prose = |paragraph: &&str| !paragraph.starts_with('#') && !paragraph.contains("```");
    let mut kept: Vec<&str> = docs
        .trim()
        .split("\n\n")
        .take_while(is_prose)
        .take(paragraphs)
        .collect();
    if kept.len() > 1 {
        // Such a paragraph introduces the example that was cut.
        kept.pop_if(|last| last.ends_with(':'));
    }
    kept.join("\n\n")
}

/// Adapts a getter's comment to a field: "Returns the term." becomes "The term."
fn as_noun_phrase(text: String) -> String {
    match text.strip_prefix("Returns ").and_then(|rest| rest.split_at_checked(1)) {
        Some((initial, rest)) => initial.to_uppercase() + rest,
        None => text,
    }
}

/// Returns the name of the last declaration, with that of its type.
fn full_name(matched: &[Matched<'_>]) -> String {
    let mut backwards = matched.iter().rev().map(|(declaration, _)| declaration);
    match (backwards.next(), backwards.find(|declaration| !declaration.is_member)) {
        (Some(member), Some(owner)) if member.is_member => format!("{}.{}", owner.name, member.name),
        (last, _) => last.map_or("", |last| last.name).to_owned(),
    }
}

/// Replaces each match by the result of `replace`, which gets the match's groups and may fail.
fn replace_all(
    pattern: &Regex,
    text: &str,
    replace: impl Fn(&[Option<&str>]) -> Result<String, String>,
) -> Result<String, String> {
    let mut failure = None;
    let replaced = pattern.replace_all(text, |found: &regex_lite::Captures<'_>| {
        let groups: Vec<Option<&str>> = found.iter().map(|group| Some(group?.as_str())).collect();
        replace(&groups).unwrap_or_else(|error| failure.get_or_insert(error).clone())
    });
    failure.map_or(Ok(replaced.into_owned()), Err)
}
