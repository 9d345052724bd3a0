//! Splits the C header into pages, one for each module of the crate, and `quorate.h`, which includes them all.
//!
//! cbindgen writes a single file, sorted by kind of declaration. The pages follow the crate's layout instead: a folder
//! is a page, a file is a section, and the first sentence of a file's module comment is the section's title.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;

use crate::lifecycle;
use crate::sources::Source;

/// The pages, in dependency order.
const PAGES: [&str; 10] = [
    "common",
    "resp",
    "cluster",
    "sentinel",
    "client",
    "replication",
    "raft",
    "revision",
    "sim",
    "trace",
];
const WIDTH: usize = 118;

/// A file of the header: its path below the include folder, and its text.
pub(crate) type Page = (String, String);

/// Maps each declared name to its page and section title.
type Locations = BTreeMap<String, (&'static str, String)>;

/// One declaration with its comment.
struct Item<'a> {
    name: &'a str,
    text: &'a str,
    is_function: bool,
}

/// Splits the header of the crate with these `sources` into pages.
///
/// # Errors
/// The header is not in cbindgen's format.
pub(crate) fn pages(header: &str, sources: &[Source]) -> Result<Vec<Page>, Box<dyn Error>> {
    let (head, items) = split(header)?;
    let (rules, versions) = head
        .split_once("#ifndef QUORATE_H")
        .ok_or("the header has no include guard")?;
    let versions = versions.trim_start().trim_start_matches("#define QUORATE_H").trim();
    let (locations, titles) = scan(sources);

    let mut pages = Vec::new();
    let mut umbrella = format!("{}\n\n#ifndef QUORATE_H\n#define QUORATE_H\n", rules.trim_end());
    let mut defined: BTreeMap<&str, &str> = BTreeMap::new();
    for page in PAGES {
        let of_page = |item: &&Item<'_>| locations.get(item.name).map_or("common", |(page, _)| page) == page;
        let items: Vec<&Item<'_>> = items.iter().filter(of_page).collect();
        let mut needs = BTreeSet::new();
        for item in items.iter().filter(|item| !item.is_function) {
            defined.insert(item.name, page);
        }
        for word in items.iter().flat_map(|item| code(item.text)) {
            needs.extend(defined.get(word).filter(|&&other| other != page));
        }
        let guard = format!("QUORATE_{}_H", page.to_uppercase());
        let first = if page == "common" { versions } else { "" };
        let body = body(&items, &locations, first);
        let title = titles.get(page).map_or("", String::as_str);
        let includes: String = std::iter::once(&"common")
            .filter(|_| page != "common")
            .chain(needs.iter().filter(|&&other| other != "common"))
            .map(|other| format!("\n#include \"{other}.h\""))
            .collect();
        let contents = contents(&items, &locations);
        let about = match page {
            "common" => format!("{}\n", rules.trim_end()),
            _ => format!(
                "/*\n * {title}\n * SPDX-License-Identifier: MIT OR Apache-2.0\n *\n * See <quorate/common.h> for the rules that apply to all functions.\n{contents} */\n"
            ),
        };
        pages.push((
            format!("quorate/{page}.h"),
            format!("{about}\n#ifndef {guard}\n#define {guard}\n{includes}\n{body}\n#endif /* {guard} */\n"),
        ));
        umbrella.push_str(&format!("\n/* {title} */\n#include \"quorate/{page}.h\"\n"));
    }
    umbrella.push_str("\n#endif /* QUORATE_H */\n");
    pages.push(("quorate.h".into(), umbrella));
    if let Some(item) = items
        .iter()
        .find(|item| !item.is_function && !defined.contains_key(item.name))
    {
        return Err(format!("{} is not assigned to a header file", item.name).into());
    }
    Ok(pages)
}

/// Splits a header into its preamble and its declarations.
fn split(header: &str) -> Result<(&str, Vec<Item<'_>>), Box<dyn Error>> {
    const START: &str = "\n/**\n";
    const END: &str = "\n */\n";
    let start = header.find(START).ok_or("the header declares nothing")?;
    let (head, rest) = header.split_at(start);
    let mut items = Vec::new();
    for text in rest.split("\n\n/**\n") {
        let text = text.strip_prefix(START).unwrap_or(text);
        let start = text.find(END).ok_or("unterminated comment")? + END.len();
        // Drop the preprocessor lines that follow the last declaration of a kind.
        let end = text[start..].find("\n\n#").map_or(text.len(), |end| start + end);
        let text = text[..end].trim_end();
        let declared = &text[start..];
        let mut first = words(declared);
        let (name, is_function) = match first.next() {
            Some("define") => (first.next(), false),
            Some("typedef") => (first.nth(1), false),
            _ => (words(declared.split('(').next().unwrap_or_default()).last(), true),
        };
        items.push(Item {
            name: name.ok_or("a declaration has no name")?,
            text,
            is_function,
        });
    }
    Ok((head, items))
}

/// Returns the words of a declaration, excluding comments.
fn code(text: &str) -> impl Iterator<Item = &str> {
    let lines = text.lines().filter(|line| !line.trim_start().starts_with(['*', '/']));
    lines.flat_map(words)
}

/// Splits text into identifiers, keywords and numbers.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !(c.is_alphanumeric() || c == '_'))
        .filter(|word| !word.is_empty())
}

/// Returns the location of each exported name, and the title of each page.
fn scan(sources: &[Source]) -> (Locations, BTreeMap<&'static str, String>) {
    let (mut locations, mut titles) = (Locations::new(), BTreeMap::new());
    for Source { path, text } in sources {
        let module = path.with_extension("");
        let page = module
            .iter()
            .find_map(|part| PAGES.into_iter().find(|page| part == *page));
        let about: Vec<&str> = text
            .lines()
            .map_while(|line| line.strip_prefix("//!"))
            .map(str::trim)
            .collect();
        let title = sentence(&about.join(" "));
        if let Some(page) = page.filter(|page| module.ends_with("mod") || module.ends_with(page)) {
            titles.insert(page, title.clone());
        }
        for (handle, function) in lifecycle::functions(text) {
            let title = format!("Lifecycle functions of {handle}.");
            locations.insert(format!("{handle}_{function}"), (page.unwrap_or("common"), title));
        }
        for line in text.lines().filter(|line| line.starts_with("pub ")) {
            if let Some(name) = words(line).find(|word| word.to_lowercase().starts_with("quorate_")) {
                locations.insert(name.into(), (page.unwrap_or("common"), title.clone()));
            }
        }
    }
    titles
        .entry("common")
        .or_insert_with(|| "Status codes, byte buffers and version numbers.".into());
    (locations, titles)
}

/// Returns the first sentence of `text`.
fn sentence(text: &str) -> String {
    let text = text.trim();
    let end = text.find(". ").map_or(text.len(), |end| end + 1);
    text[..end].into()
}

/// Groups a page's functions into sections, in order of first appearance.
fn sections<'a>(items: &[&'a Item<'a>], locations: &Locations) -> Vec<(String, Vec<&'a Item<'a>>)> {
    let mut sections: Vec<(String, Vec<&Item<'_>>)> = Vec::new();
    for item in items.iter().filter(|item| item.is_function) {
        let title = locations
            .get(item.name)
            .map_or(String::new(), |(_, title)| title.clone());
        match sections.iter_mut().find(|(known, _)| *known == title) {
            Some((_, items)) => items.push(item),
            None => sections.push((title, vec![item])),
        }
    }
    sections
}

/// Returns a page's table of contents: one entry per function, by section.
fn contents(items: &[&Item<'_>], locations: &Locations) -> String {
    let mut text = String::new();
    for (title, items) in sections(items, locations) {
        text.push_str(&format!(" *\n * {title}\n"));
        for item in items {
            let about: Vec<&str> = item
                .text
                .lines()
                .map_while(|line| line.strip_prefix(" *").filter(|line| *line != "/"))
                .map(str::trim)
                .collect();
            let mut line = format!(" *     {}", item.name);
            for word in std::iter::once("-").chain(sentence(&about.join(" ")).split(' ')) {
                if line.len() + 1 + word.len() > WIDTH {
                    text.push_str(&line);
                    text.push('\n');
                    line = String::from(" *        ");
                }
                line.push(' ');
                line.push_str(word);
            }
            text.push_str(&line);
            text.push('\n');
        }
    }
    text
}

/// Returns a page's declarations: types first, then functions by section.
fn body(items: &[&Item<'_>], locations: &Locations, first: &str) -> String {
    let mut text = String::new();
    if !first.is_empty() {
        text.push_str(&format!("{first}\n\n"));
    }
    for item in items.iter().filter(|item| !item.is_function) {
        text.push_str(&format!("/**\n{}\n\n", item.text));
    }
    text.push_str("#ifdef __cplusplus\nextern \"C\" {\n#endif\n\n");
    for (title, items) in sections(items, locations) {
        text.push_str(&format!("/* ---- {title} ---- */\n\n"));
        for item in items {
            text.push_str(&format!("/**\n{}\n\n", item.text));
        }
    }
    text.push_str("#ifdef __cplusplus\n}\n#endif\n");
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_header_is_split_into_its_declarations() -> Result<(), Box<dyn Error>> {
        let header = "/* head */\n#ifndef QUORATE_H\n#define QUORATE_H\n\n/**\n * A number.\n */\n#define QUORATE_N 1\n\n/**\n * One.\n */\ntypedef struct quorate_one {\n    /**\n     * Its.\n     */\n    int n;\n} quorate_one;\n\n#ifdef __cplusplus\nextern \"C\" {\n#endif // __cplusplus\n\n/**\n * Makes.\n */\nstruct quorate_one *quorate_one_new(int n,\n                 int m);\n\n#ifdef __cplusplus\n}\n#endif\n";
        let (head, items) = split(header)?;
        assert!(head.ends_with("#define QUORATE_H\n"));
        let names: Vec<_> = items.iter().map(|item| (item.name, item.is_function)).collect();
        assert_eq!(
            names,
            [("QUORATE_N", false), ("quorate_one", false), ("quorate_one_new", true)]
        );
        assert!(items[1].text.ends_with("} quorate_one;"), "{}", items[1].text);
        assert!(items[2].text.ends_with("int m);"), "{}", items[2].text);
        Ok(())
    }
}
