//! Finds the declarations in a file with their doc comments, and writes new comments.
//!
//! This works on lines, because the files are laid out by tools: cbindgen, tsc and ruff all indent a member by four
//! spaces.

use std::ops::Range;

use textwrap::{Options, WordSplitter};

use crate::Language;

const MEMBER_INDENT: usize = 4;
const WIDTH: usize = 120;

/// A type, function or constant, or a member of a type.
pub(crate) struct Declaration<'a> {
    pub(crate) name: &'a str,
    /// Its first line.
    pub(crate) code: &'a str,
    pub(crate) is_member: bool,
    /// The hand-written comment, which may contain tags.
    pub(crate) template: Option<String>,
    /// The lines that a generated comment replaces. Empty if there is no comment yet.
    pub(crate) comment_lines: Range<usize>,
    comment_indent: usize,
}

/// Returns the declarations of a file, in order.
pub(crate) fn parse<'a>(lines: &[&'a str], language: Language) -> Vec<Declaration<'a>> {
    let is_candidate = |index: &usize| [0, MEMBER_INDENT].contains(&indent(lines[*index]));
    let candidates = (0..lines.len()).filter(is_candidate);
    match language {
        Language::Python => candidates.filter_map(|index| in_python(lines, index)).collect(),
        _ => candidates
            .filter_map(|index| in_braces(lines, index, language))
            .collect(),
    }
}

/// Parses a line of C or TypeScript, whose comment is above it.
fn in_braces<'a>(lines: &[&'a str], index: usize, language: Language) -> Option<Declaration<'a>> {
    let code = lines[index];
    let is_member = indent(code) > 0;
    let name = match (language, is_member) {
        (Language::C, false) => regex!(r"^(?:#define |typedef (?:struct|enum|union) )(\w+)|^\w[^(]*?(\w+)\("),
        (Language::C, true) => regex!(r"^ +(?:(\w+) = |\w[^(]*?(\w+)(?:\[.*\])?;)"),
        (_, false) => regex!(r"^(?:export )?(?:declare )?(?:abstract )?(?:class|interface|type|const|function) (\w+)"),
        (_, true) => regex!(r"^ +(?:(?:static|readonly|get) )*(\w+)[?:(<]"),
    };
    let name = name.captures(code)?.iter().skip(1).flatten().next()?.as_str();
    let above = &lines[..index];
    let is_doc_comment = |start: &usize| above[*start].trim_start().starts_with("/**");
    let start = above
        .last()
        .filter(|line| line.ends_with("*/"))
        .and_then(|_| above.iter().rposition(|line| line.trim_start().starts_with("/*")))
        .filter(is_doc_comment);
    let without_frame = |start: usize| {
        let comment = above[start..].join("\n");
        let text = regex!(r"(?m)^ */\*\* ?| *\*/$|^ *\* ?").replace_all(&comment, "");
        text.trim().to_owned()
    };
    Some(Declaration {
        name,
        code,
        is_member,
        template: start.map(without_frame),
        comment_lines: start.unwrap_or(index)..index,
        comment_indent: indent(code),
    })
}

/// Parses a line of Python. Its template is the comment at its end, and the generated docstring is below it.
fn in_python<'a>(lines: &[&'a str], index: usize) -> Option<Declaration<'a>> {
    let (code, comment) = lines[index].split_once("  # ").unwrap_or((lines[index], ""));
    let template = comment.contains("{@").then(|| comment.to_owned());
    // Untagged lines matter only where they end the previous class.
    if template.is_none() && !code.starts_with("class ") {
        return None;
    }
    let name = regex!(r"^ *(?:class |def )?(\w+)").captures(code)?.get(1)?.as_str();
    let below = &lines[index + 1..];
    let docstring_length = match below.first().map(|line| line.matches("\"\"\"").count()) {
        Some(1) => 2 + below[1..].iter().position(|line| line.contains("\"\"\""))?,
        Some(2) => 1,
        _ => 0,
    };
    Some(Declaration {
        name,
        code,
        is_member: indent(code) > 0,
        template,
        comment_lines: index + 1..index + 1 + docstring_length,
        comment_indent: indent(code) + if code.ends_with(':') { MEMBER_INDENT } else { 0 },
    })
}

impl Declaration<'_> {
    /// Returns the lines of this declaration's comment with the given text.
    pub(crate) fn comment(&self, text: &str, language: Language) -> Vec<String> {
        let margin = " ".repeat(self.comment_indent);
        let with_prefix = |prefix: &str, line: &str| format!("{margin}{prefix}{line}").trim_end().to_owned();
        let width = WIDTH - self.comment_indent - "\"\"\"\"\"\"".len();
        if language == Language::Python {
            let lines = wrap(&text.replace('\\', "\\\\"), width);
            let end = if lines.len() > 1 { "\n" } else { "" };
            let docstring = format!("\"\"\"{}{end}\"\"\"", lines.join("\n"));
            return docstring.lines().map(|line| with_prefix("", line)).collect();
        }
        let mut lines = vec![with_prefix("/**", "")];
        lines.extend(wrap(text, width).iter().map(|line| with_prefix(" * ", line)));
        lines.push(with_prefix(" */", ""));
        lines
    }
}

/// Wraps prose. Tables, indented code and fenced code keep their lines.
fn wrap(text: &str, width: usize) -> Vec<String> {
    let mut lines = Vec::new();
    let mut is_fenced = false;
    for line in unwrap(text).lines() {
        is_fenced ^= line.starts_with("```");
        if is_fenced || line.starts_with(['|', ' ']) {
            lines.push(line.to_owned());
            continue;
        }
        let options = Options::new(width)
            .subsequent_indent(if line.starts_with("- ") { "  " } else { "" })
            .word_splitter(WordSplitter::NoHyphenation)
            .break_words(false);
        lines.extend(textwrap::wrap(line, options).into_iter().map(String::from));
    }
    lines
}

/// Joins the lines of each paragraph and list item.
fn unwrap(text: &str) -> String {
    let mut joined = String::new();
    let (mut is_fenced, mut is_open) = (false, false);
    for line in text.lines() {
        let is_fence = line.starts_with("```");
        is_fenced ^= is_fence;
        let is_prose = !is_fenced && !is_fence && !regex!(r"^(?:$|\||    )").is_match(line);
        if is_open && is_prose && !regex!(r"^(?:- |\d+\. |@)").is_match(line) {
            joined.extend([" ", line.trim_start()]);
        } else {
            joined.extend(["\n", line]);
        }
        is_open = is_prose;
    }
    joined.trim().to_owned()
}

fn indent(line: &str) -> usize {
    line.len() - line.trim_start().len()
}
