//! Parses the table of commands into the methods of one language.

use std::collections::HashMap;

use super::TABLE;

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Language {
    Python,
    Node,
}

/// A row of `[types]` or `[replies]`.
#[derive(Clone, Default)]
pub(super) struct Type {
    pub(super) annotation: String,
    /// The name of a function, or empty.
    pub(super) conversion: String,
    /// Whether the conversion returns a list of words.
    pub(super) is_list: bool,
    /// The Rust type and its conversion. Either may be empty.
    pub(super) rust: (String, String),
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Kind {
    Required,
    Variadic,
    Optional,
    Flag,
}

#[derive(Clone)]
pub(super) struct Parameter {
    pub(super) name: String,
    pub(super) kind: Kind,
    pub(super) of: Type,
    /// A Python expression.
    pub(super) default: Option<String>,
    /// Whether it is keyword-only in Python, or a member of the options object in Node.
    pub(super) is_named: bool,
}

/// A part of a command.
#[derive(Clone)]
pub(super) enum Part {
    Word(String),
    Value(Parameter),
    Helper(String, Vec<Parameter>),
    /// Parts that are sent only if the parameter is given.
    If(Parameter, Vec<Part>),
}

/// A rule about which optional parameters may be given together.
pub(super) enum Rule {
    Apart(Vec<Parameter>),
    Needs(Parameter, Box<Parameter>),
}

#[derive(Default)]
pub(super) struct Method {
    pub(super) name: String,
    pub(super) doc: String,
    /// In the order of the signature.
    pub(super) parameters: Vec<Parameter>,
    pub(super) parts: Vec<Part>,
    pub(super) rules: Vec<Rule>,
    /// The replies that apply if a parameter is given. The first match counts.
    pub(super) cases: Vec<(Parameter, Type)>,
    pub(super) reply: Type,
    /// For an iterator, the method that returns a page. The iterator has its parameters, including the cursor.
    pub(super) pages: Option<String>,
}

/// Returns a language's methods in the order of the table. An error names the line.
pub(super) fn methods(table: &str, language: Language) -> Result<Vec<Method>, String> {
    let mut parser = Parser {
        language,
        section: "",
        doc: "",
        types: HashMap::new(),
        methods: Vec::new(),
    };
    for (index, line) in table.lines().enumerate() {
        parser
            .line(line)
            .map_err(|error| format!("{TABLE}:{}: {error}", index + 1))?;
    }
    Ok(parser.methods)
}

struct Parser<'a> {
    language: Language,
    section: &'a str,
    doc: &'a str,
    /// By section and name.
    types: HashMap<(&'a str, &'a str), Type>,
    methods: Vec<Method>,
}

impl<'a> Parser<'a> {
    fn line(&mut self, line: &'a str) -> Result<(), String> {
        if line.is_empty() || line.starts_with('#') {
            return Ok(());
        }
        if line.starts_with('[') {
            self.section = line;
            return Ok(());
        }
        let columns: Vec<&str> = line.splitn(5, ';').map(str::trim).collect();
        let [first, second, third, fourth, fifth] = columns[..] else {
            return Err(format!("expected 5 columns, found {}", columns.len()));
        };
        if self.section != "[commands]" {
            let mut rest = fifth.split(';').map(str::trim);
            let [fifth, rust_type, rust_conversion] = [(); 3].map(|()| rest.next().unwrap_or_default());
            let (annotation, conversion) = self.choose((second, third), (fourth, fifth));
            let of = Type {
                annotation: annotation.into(),
                conversion: conversion.trim_start_matches('*').into(),
                is_list: conversion.starts_with('*'),
                rust: (rust_type.into(), rust_conversion.into()),
            };
            self.types.insert((self.section, first), of);
            return Ok(());
        }
        if !fifth.is_empty() {
            self.doc = fifth;
        }
        let heading = self.choose(first, second);
        if !heading.is_empty() {
            self.methods.push(self.method(heading, third, fourth)?);
        }
        Ok(())
    }

    fn method(&self, heading: &str, command: &str, replies: &str) -> Result<Method, String> {
        let (name, order) = heading.split_once('(').unwrap_or((heading, ""));
        let mut method = Method {
            name: name.into(),
            doc: self.doc.into(),
            ..Method::default()
        };
        if let Some(pages) = command.strip_prefix('@') {
            let paged = self.methods.iter().find(|other| other.name.eq_ignore_ascii_case(pages));
            let paged = paged.ok_or(format!("no method {pages} precedes its iterator"))?;
            method.parameters.clone_from(&paged.parameters);
            method.pages = Some(paged.name.clone());
        } else {
            self.command(command, &mut method)?;
            method.order(order.trim_end_matches(')'))?;
        }
        let has_needs = method.rules.iter().any(|rule| matches!(rule, Rule::Needs(..)));
        if self.language == Language::Node && (has_needs || replies.contains('=')) {
            return Err("dependent options and conditional replies are for Python only".into());
        }
        let (cases, reply) = replies.rsplit_once(' ').unwrap_or(("", replies));
        method.reply = self.lookup("[replies]", reply)?;
        for case in cases.split_whitespace() {
            let (name, reply) = case
                .split_once('=')
                .ok_or(format!("expected name=reply, found {case}"))?;
            method
                .cases
                .push((method.find(name)?, self.lookup("[replies]", reply)?));
        }
        Ok(method)
    }

    fn command(&self, mut rest: &str, method: &mut Method) -> Result<(), String> {
        while !rest.is_empty() {
            let word = rest.split(' ').next().unwrap_or_default();
            let unclosed = || format!("unclosed bracket at {word}");
            let after = if let Some(group) = rest.strip_prefix('[') {
                let (inside, after) = group.split_once(']').ok_or_else(unclosed)?;
                let alternatives = inside.split('|').map(|text| self.alternative(text, method));
                let switches = alternatives.collect::<Result<Vec<_>, _>>()?;
                if switches.len() > 1 {
                    method.rules.push(Rule::Apart(switches));
                }
                after
            } else if let Some((function, _)) = word.split_once('(') {
                let (inside, after) = rest[function.len() + 1..].split_once(')').ok_or_else(unclosed)?;
                self.function(function, inside, method)?;
                after
            } else {
                if is_word(word) {
                    method.parts.push(Part::Word(word.into()));
                } else if self.language == Language::Python || !word.starts_with('+') {
                    let parameter = self.parameter(word)?;
                    method.parameters.push(parameter.clone());
                    method.parts.push(Part::Value(parameter));
                }
                &rest[word.len()..]
            };
            rest = after.trim_start();
        }
        Ok(())
    }

    /// Adds one alternative of a bracket, and returns the parameter that selects it.
    fn alternative(&self, text: &str, method: &mut Method) -> Result<Parameter, String> {
        let (first, rest) = text.split_once(' ').unwrap_or((text, ""));
        let (word, flag) = first.split_once('=').unwrap_or((first, first));
        let (word, values) = if is_word(word) {
            (Some(word), rest)
        } else {
            (None, text)
        };
        let mut parts: Vec<Part> = word.iter().map(|&word| Part::Word(word.into())).collect();
        let mut parameters = Vec::new();
        for value in values.split_whitespace() {
            let mut parameter = self.parameter(value)?;
            parameter.kind = Kind::Optional;
            if let Some(word) = word.filter(|_| self.language == Language::Node && !parameter.is_named) {
                parameter.name = word.into();
                parameter.is_named = true;
            }
            parts.push(Part::Value(parameter.clone()));
            parameters.push(parameter);
        }
        if parameters.is_empty() {
            parameters.push(Parameter {
                name: self.choose(flag.to_lowercase(), word.ok_or("empty brackets")?.into()),
                kind: Kind::Flag,
                of: self.lookup("[types]", "bool")?,
                default: None,
                is_named: self.language == Language::Node,
            });
        }
        let switch = parameters[0].clone();
        for other in &parameters[1..] {
            method.rules.push(Rule::Needs(switch.clone(), other.clone().into()));
            method.rules.push(Rule::Needs(other.clone(), switch.clone().into()));
        }
        method.parts.push(Part::If(switch.clone(), parts));
        method.parameters.extend(parameters);
        Ok(switch)
    }

    fn function(&self, name: &str, inside: &str, method: &mut Method) -> Result<(), String> {
        let words = inside.split(' ');
        if name == "apart" || name == "needs" {
            let named: Vec<_> = words.map(|word| method.find(word)).collect::<Result<_, _>>()?;
            method.rules.push(match (name, &named[..]) {
                ("apart", _) => Rule::Apart(named),
                (_, [option, needed]) => Rule::Needs(option.clone(), needed.clone().into()),
                _ => return Err("needs takes two names".into()),
            });
        } else {
            let parameters: Vec<_> = words.map(|word| self.parameter(word)).collect::<Result<_, _>>()?;
            method.parameters.extend(parameters.iter().cloned());
            method.parts.push(Part::Helper(name.into(), parameters));
        }
        Ok(())
    }

    fn parameter(&self, text: &str) -> Result<Parameter, String> {
        let (declaration, default) = text
            .split_once('=')
            .map_or((text, None), |(left, right)| (left, Some(right)));
        let (names, of) = declaration.split_once(':').unwrap_or((declaration, "any"));
        let names = names.trim_start_matches(['*', '+', '.']);
        let (python, node) = match names.split_once('/') {
            Some(both) => both,
            None if names == "name" => (names, "key"),
            None => (names, names),
        };
        let is_named = self.language == Language::Node && text.starts_with('.');
        let (kind, of) = if text.starts_with(['*', '+']) {
            self.choose((Kind::Variadic, of), (Kind::Required, "list"))
        } else if is_named || default == Some("None") {
            (Kind::Optional, of)
        } else {
            (Kind::Required, of)
        };
        Ok(Parameter {
            name: self.choose(python.into(), camel_case(node)),
            kind,
            of: self.lookup("[types]", of)?,
            default: self.choose(default.map(String::from), None),
            is_named,
        })
    }

    fn lookup(&self, section: &str, name: &str) -> Result<Type, String> {
        let found = self.types.get(&(section, name)).filter(|of| !of.annotation.is_empty());
        found
            .cloned()
            .ok_or(format!("{section} has no {name} for this language"))
    }

    fn choose<T>(&self, python: T, node: T) -> T {
        match self.language {
            Language::Python => python,
            Language::Node => node,
        }
    }
}

impl Method {
    fn find(&self, name: &str) -> Result<Parameter, String> {
        let found = self.parameters.iter().find(|parameter| parameter.name == name);
        found.cloned().ok_or(format!("{} has no parameter {name}", self.name))
    }

    /// Sorts the parameters as `order` lists them or, if it is empty, puts the required ones first.
    fn order(&mut self, order: &str) -> Result<(), String> {
        if order.is_empty() {
            self.parameters.sort_by_key(Parameter::may_be_absent);
            return Ok(());
        }
        let mut sorted = Vec::new();
        for (index, names) in order.split('*').enumerate() {
            for name in names.split_whitespace() {
                let mut parameter = self.find(name)?;
                parameter.is_named |= index > 0;
                sorted.push(parameter);
            }
        }
        let (expected, found) = (self.parameters.len(), sorted.len());
        if expected != found {
            return Err(format!("expected {expected} parameters in the order, found {found}"));
        }
        self.parameters = sorted;
        Ok(())
    }
}

impl Parameter {
    pub(super) fn may_be_absent(&self) -> bool {
        matches!(self.kind, Kind::Optional | Kind::Flag) || self.default.is_some()
    }
}

fn is_word(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_uppercase() || byte == b'_')
}

fn camel_case(name: &str) -> String {
    let mut words = name.split('_').filter(|word| !word.is_empty());
    let first = words.next().unwrap_or_default().to_owned();
    words.fold(first, |name, word| name + &word[..1].to_uppercase() + &word[1..])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_row_is_refused_with_its_line() {
        let head = "[types]\nany ; A ; ; A ;\nbool ; B ; ; B ;\n[replies]\nint ; I ; ; I ;\n[commands]\n";
        for (row, message) in [
            ("a ; ; A key ; int", "expected 5 columns, found 4"),
            ("a ; ; A key:odd ; int ; Doc.", "[types] has no odd for this language"),
            ("a ; ; A key ; odd ; Doc.", "[replies] has no odd for this language"),
            ("a ; ; A [NX ; int ; Doc.", "unclosed bracket at [NX"),
            ("a ; ; A [NX] apart(nx xx) ; int ; Doc.", "a has no parameter xx"),
            (
                "a(x) ; ; A x y ; int ; Doc.",
                "expected 2 parameters in the order, found 1",
            ),
        ] {
            let error = methods(&format!("{head}{row}"), Language::Python).err();
            assert_eq!(error, Some(format!("{TABLE}:7: {message}")));
        }
    }
}
