//! Splits the C header into pages, one for each module of the crate, and `quorate.h`, which includes them all.
//!
//! What cbindgen writes is one text, sorted by kind. The crate's files say what belongs together: a folder is a page, a file is a section of it,
//! and the first sentence of a file's own text is its title.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;
use std::fs;
use std::path::Path;

use crate::lifecycle;

/// The pages, each after those that it needs.
const PAGES: [&str; 9] = [
    "common",
    "resp",
    "cluster",
    "sentinel",
    "client",
    "replication",
    "raft",
    "revision",
    "sim",
];
const WIDTH: usize = 118;

/// A file of the header: its path below the include folder, and its text.
pub(crate) type Page = (String, String);

/// Where the crate defines what the header declares: the page, and the title of the section.
type Places = BTreeMap<String, (&'static str, String)>;

/// One declaration with its comment.
struct Item<'a> {
    name: &'a str,
    text: &'a str,
    is_function: bool,
}

/// Cuts the header of the crate at `source` into pages.
///
/// # Errors
/// In words: the header is not of the form that cbindgen writes, or a page needs a later one.
pub(crate) fn pages(header: &str, source: &Path) -> Result<Vec<Page>, Box<dyn Error>> {
    let (head, items) = cut(header)?;
    let (rules, versions) = head.split_once("#ifndef QUORATE_H").ok_or("the header has no guard")?;
    let versions = versions.trim_start().trim_start_matches("#define QUORATE_H").trim();
    let mut places = Places::new();
    let mut titles = BTreeMap::new();
    look(&source.join("src"), None, &mut places, &mut titles)?;

    let mut pages = Vec::new();
    let mut whole = format!("{}\n\n#ifndef QUORATE_H\n#define QUORATE_H\n", rules.trim_end());
    let mut defined: BTreeMap<&str, &str> = BTreeMap::new();
    for page in PAGES {
        let of_page = |item: &&Item<'_>| places.get(item.name).map_or("common", |(page, _)| page) == page;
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
        let body = body(&items, &places, first);
        let title = titles.get(page).map_or("", String::as_str);
        let includes: String = std::iter::once(&"common")
            .filter(|_| page != "common")
            .chain(needs.iter().filter(|&&other| other != "common"))
            .map(|other| format!("\n#include \"{other}.h\""))
            .collect();
        let contents = contents(&items, &places);
        let about = match page {
            "common" => format!("{}\n", rules.trim_end()),
            _ => format!(
                "/*\n * {title}\n * SPDX-License-Identifier: MIT OR Apache-2.0\n *\n * The rules of every function stand in <quorate/common.h>.\n{contents} */\n"
            ),
        };
        pages.push((
            format!("quorate/{page}.h"),
            format!("{about}\n#ifndef {guard}\n#define {guard}\n{includes}\n{body}\n#endif /* {guard} */\n"),
        ));
        whole.push_str(&format!("\n/* {title} */\n#include \"quorate/{page}.h\"\n"));
    }
    whole.push_str("\n#endif /* QUORATE_H */\n");
    pages.push(("quorate.h".into(), whole));
    if let Some(item) = items
        .iter()
        .find(|item| !item.is_function && !defined.contains_key(item.name))
    {
        return Err(format!("{} is on no page", item.name).into());
    }
    Ok(pages)
}

/// What stands before the declarations, and these.
fn cut(header: &str) -> Result<(&str, Vec<Item<'_>>), Box<dyn Error>> {
    const START: &str = "\n/**\n";
    const END: &str = "\n */\n";
    let start = header.find(START).ok_or("the header declares nothing")?;
    let (head, rest) = header.split_at(start);
    let mut items = Vec::new();
    for text in rest.split("\n\n/**\n") {
        let text = text.strip_prefix(START).unwrap_or(text);
        let start = text.find(END).ok_or("a comment has no end")? + END.len();
        // What follows the last of a kind is no part of it.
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

/// The words of a declaration, without those of comments.
fn code(text: &str) -> impl Iterator<Item = &str> {
    let lines = text.lines().filter(|line| !line.trim_start().starts_with(['*', '/']));
    lines.flat_map(words)
}

/// Names, keywords and numbers.
fn words(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !(c.is_alphanumeric() || c == '_'))
        .filter(|word| !word.is_empty())
}

/// Looks for what the crate's files define.
fn look(
    folder: &Path,
    page: Option<&'static str>,
    places: &mut Places,
    titles: &mut BTreeMap<&'static str, String>,
) -> Result<(), Box<dyn Error>> {
    let mut paths: Vec<_> = fs::read_dir(folder)?.flatten().map(|entry| entry.path()).collect();
    paths.sort();
    for path in paths {
        let stem = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
        let page = page.or_else(|| PAGES.into_iter().find(|page| *page == stem));
        if path.is_dir() {
            look(&path, page, places, titles)?;
            continue;
        }
        let text = fs::read_to_string(&path)?;
        let about: Vec<&str> = text
            .lines()
            .map_while(|line| line.strip_prefix("//!"))
            .map(str::trim)
            .collect();
        let title = sentence(&about.join(" "));
        if let Some(page) = page.filter(|page| stem == "mod" || stem == *page) {
            titles.insert(page, title.clone());
        }
        for (handle, function) in lifecycle::functions(&text) {
            let title = format!("The lifecycle of {handle}.");
            places.insert(format!("{handle}_{function}"), (page.unwrap_or("common"), title));
        }
        for line in text.lines().filter(|line| line.starts_with("pub ")) {
            if let Some(name) = words(line).find(|word| word.to_lowercase().starts_with("quorate_")) {
                places.insert(name.into(), (page.unwrap_or("common"), title.clone()));
            }
        }
    }
    titles
        .entry("common")
        .or_insert_with(|| "Statuses, bytes and versions.".into());
    Ok(())
}

/// The first sentence.
fn sentence(text: &str) -> String {
    let text = text.trim();
    let end = text.find(". ").map_or(text.len(), |end| end + 1);
    text[..end].into()
}

/// The functions of a page by sections, in the order of the sections' titles in the crate.
fn sections<'a>(items: &[&'a Item<'a>], places: &Places) -> Vec<(String, Vec<&'a Item<'a>>)> {
    let mut sections: Vec<(String, Vec<&Item<'_>>)> = Vec::new();
    for item in items.iter().filter(|item| item.is_function) {
        let title = places.get(item.name).map_or(String::new(), |(_, title)| title.clone());
        match sections.iter_mut().find(|(known, _)| *known == title) {
            Some((_, items)) => items.push(item),
            None => sections.push((title, vec![item])),
        }
    }
    sections
}

/// What can be done with a page: a line for each function, by sections.
fn contents(items: &[&Item<'_>], places: &Places) -> String {
    let mut text = String::new();
    for (title, items) in sections(items, places) {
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

/// The declarations of a page: types first, then functions by sections.
fn body(items: &[&Item<'_>], places: &Places, first: &str) -> String {
    let mut text = String::new();
    if !first.is_empty() {
        text.push_str(&format!("{first}\n\n"));
    }
    for item in items.iter().filter(|item| !item.is_function) {
        text.push_str(&format!("/**\n{}\n\n", item.text));
    }
    text.push_str("#ifdef __cplusplus\nextern \"C\" {\n#endif\n\n");
    for (title, items) in sections(items, places) {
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
    fn a_header_is_cut_into_its_declarations() -> Result<(), Box<dyn Error>> {
        let header = "/* head */\n#ifndef QUORATE_H\n#define QUORATE_H\n\n/**\n * A number.\n */\n#define QUORATE_N 1\n\n/**\n * One.\n */\ntypedef struct quorate_one {\n    /**\n     * Its.\n     */\n    int n;\n} quorate_one;\n\n#ifdef __cplusplus\nextern \"C\" {\n#endif // __cplusplus\n\n/**\n * Makes.\n */\nstruct quorate_one *quorate_one_new(int n,\n                 int m);\n\n#ifdef __cplusplus\n}\n#endif\n";
        let (head, items) = cut(header)?;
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
