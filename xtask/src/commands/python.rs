//! Writes the Python methods: a class for each way to run a command, and the functions that build commands with options.

use super::table::{Kind, Method, Parameter, Part, Rule, Type};
use super::{NOTICE, join};

const FOLDER: &str = "bindings-python/python/quorate/_commands/generated";
const WIDTH: usize = 128;

const ARGUMENT_TYPES: &str = "from ..arguments import Argument, Arguments, Pairs, Scores, Weighted\n";

#[derive(Clone, Copy, PartialEq)]
enum Class {
    Async,
    Blocking,
    Queued,
}

/// Returns the path and the text of each file.
pub(super) fn files(methods: &[Method]) -> Vec<(String, String)> {
    let builders = methods.iter().filter(|method| has_builder(method)).map(builder);
    let argv = format!(
        "from collections.abc import Sequence\nfrom datetime import datetime, timedelta\n\n\
         from .. import arguments\n{ARGUMENT_TYPES}\n\n{}",
        join(builders, "\n\n")
    );
    let modules = [
        ("argv", "Builds the commands that have options.", argv),
        ("aio", "Command methods for asyncio.", class(methods, Class::Async)),
        (
            "blocking",
            "Command methods for threads.",
            class(methods, Class::Blocking),
        ),
        ("queued", "Command methods for builders.", class(methods, Class::Queued)),
    ];
    let file = |(name, doc, body)| {
        let text =
            format!("\"\"\"{doc}\"\"\"\n\n# {NOTICE}\n# fmt: off\n\nfrom __future__ import annotations\n\n{body}");
        (format!("{FOLDER}/{name}.py"), text)
    };
    modules.into_iter().map(file).collect()
}

fn class(methods: &[Method], class: Class) -> String {
    let (name, iterator) = match class {
        Class::Async => ("AsyncCommands", "AsyncIterator, "),
        Class::Blocking => ("BlockingCommands", "Iterator, "),
        Class::Queued => ("QueuedCommands", ""),
    };
    let (builtins, typing, imported, bases) = match class {
        Class::Queued => ("", "Self", "Queue", "Queue"),
        _ => (
            "import builtins\n",
            "Any, Generic, Literal, overload",
            "Sender, String",
            "Sender, Generic[String]",
        ),
    };
    let written = methods.iter().filter_map(|method| match (&method.pages, class) {
        (Some(_), Class::Queued) => None,
        (Some(pages), _) => Some(iterator_method(method, pages, class)),
        (None, Class::Queued) => Some(queued_method(method)),
        (None, _) => Some(direct_method(method, class)),
    });
    let methods = join(written, "\n");
    let resumable = if matches!(class, Class::Async) {
        "from ... import _resumable\n"
    } else {
        ""
    };
    format!(
        "{builtins}from collections.abc import {iterator}Sequence\nfrom datetime import datetime, timedelta\n\
         from typing import {typing}\n\n{resumable}from .. import arguments, replies\n{ARGUMENT_TYPES}\
         from ..base import {imported}\nfrom . import argv\n\n\nclass {name}({bases}):\n    \
         \"\"\"The common commands, with redis-py's names and parameters.\"\"\"\n\n{methods}"
    )
}

fn direct_method(method: &Method, class: Class) -> String {
    let mut annotations: Vec<&str> = Vec::new();
    let replies = || method.cases.iter().map(|(_, reply)| reply).chain([&method.reply]);
    for reply in replies() {
        let plain = reply.annotation.strip_suffix(" | None").unwrap_or(&reply.annotation);
        if plain != "None" && !annotations.contains(&plain) {
            annotations.push(plain);
        }
    }
    if replies().any(|reply| reply.annotation.ends_with("None")) {
        annotations.push("None");
    }
    let returns = annotations.join(" | ");
    let (define, wait) = keywords(class);
    let send = format!("{wait}self.call(");
    let body = if replies().all(|reply| reply.conversion.is_empty()) {
        call(8, &format!("reply: {returns} = {send}"), words(method), ")") + "        return reply\n"
    } else if method.cases.is_empty() {
        call(
            8,
            &format!("return {}({send}", conversion(&method.reply)),
            words(method),
            "))",
        )
    } else {
        let result = |reply: &Type| match reply.conversion.as_str() {
            "" => "reply".to_owned(),
            name => format!("replies.{name}(reply)"),
        };
        call(8, &format!("reply = {send}"), words(method), ")")
            + &format!(
                "        result: {returns} = (\n            {}\n        )\n        return result\n",
                select(method, result)
            )
    };
    // Written out in each method, because a call of a shared check would double a method's cost.
    let guard = "        if self._is_queueing:\n            raise self._queueing_error()\n";
    overloads(method, define, &returns) + &heading(method, &method.parameters, define, &returns) + guard + &body
}

fn queued_method(method: &Method) -> String {
    let arguments = [select(method, conversion)].into_iter().chain(words(method)).collect();
    heading(method, &method.parameters, "def", "Self") + &call(8, "return self._queue(", arguments, ")")
}

fn iterator_method(method: &Method, pages: &str, class: Class) -> String {
    let mut parameters = method.parameters.clone();
    parameters.retain(|parameter| parameter.name != "cursor");
    let heading = |iterator| {
        let returns = format!("{iterator}[{}]", method.reply.annotation);
        heading(method, &parameters, "def", &returns)
    };
    let (arguments, conversion) = (names(&method.parameters), &method.reply.conversion);
    let items_of = (!conversion.is_empty()).then(|| format!("replies.{conversion}"));
    if matches!(class, Class::Async) {
        let fetch = format!("lambda cursor: self.{pages}({})", arguments.join(", "));
        let arguments = [fetch].into_iter().chain(items_of).collect();
        return heading("AsyncIterator") + &call(8, "return _resumable.scan(", arguments, ")");
    }
    let items = items_of.map_or("page".into(), |items_of| items_of + "(page)");
    heading("Iterator")
        + "        cursor = 0\n        while True:\n"
        + &call(12, &format!("cursor, page = self.{pages}("), arguments, ")")
        + &format!("            yield from {items}\n            if cursor == 0:\n                return\n")
}

/// Returns an overload for each reply, and one for arguments whose values the type checker does not know.
fn overloads(method: &Method, define: &str, any_reply: &str) -> String {
    if method.cases.is_empty() {
        return String::new();
    }
    let overload = |parameters: &[Parameter], returns: &str| {
        let open = format!("{define} {}(", method.name);
        "    @overload\n".to_owned() + &call(4, &open, with_self(parameters), &format!(") -> {returns}: ..."))
    };
    let mut text = String::new();
    let mut remaining = method.parameters.clone();
    for (switch, reply) in &method.cases {
        let Some(index) = remaining.iter().position(|parameter| parameter.name == switch.name) else {
            continue;
        };
        let is_flag = switch.kind == Kind::Flag;
        let mut given = remaining.clone();
        given[index].kind = Kind::Required;
        given[index].is_named |= given[..index].iter().any(Parameter::may_be_absent);
        if is_flag {
            given[index].of.annotation = "Literal[True]".into();
        }
        text += &overload(&given, &reply.annotation);
        remaining[index].of.annotation = if is_flag { "Literal[False]" } else { "None" }.into();
    }
    overload(&remaining, &method.reply.annotation) + &text + &overload(&method.parameters, any_reply)
}

/// Returns whether the command needs statements. They are written once, in a function that all classes call.
fn has_builder(method: &Method) -> bool {
    method.parts.iter().any(|part| matches!(part, Part::If(..)))
}

fn builder(method: &Method) -> String {
    let declared = method.parameters.iter().map(|one| match one.kind {
        Kind::Variadic => format!("{}: Sequence[{}]", one.name, annotation(one)),
        _ => format!("{}: {}", one.name, annotation(one)),
    });
    let mut text = call(
        0,
        &format!("def {}(", method.name),
        declared.collect(),
        ") -> list[Argument]:",
    );
    for rule in &method.rules {
        text += &match rule {
            Rule::Apart(options) => {
                let counted = options.iter().map(|option| match option.kind {
                    Kind::Flag => format!("bool({})", option.name),
                    _ => format!("({})", is_given(option)),
                });
                let condition = match options.len() {
                    2 => join(options.iter().map(is_given), " and "),
                    _ => join(counted, " + ") + " > 1",
                };
                let names = names(options).join(", ");
                format!("    if {condition}:\n        raise arguments.conflict(\"{names}\")\n")
            }
            Rule::Needs(option, needed) => format!(
                "    if {} and {1} is None:\n        raise arguments.invalid(\"{2} needs {1}\")\n",
                is_given(option),
                needed.name,
                option.name
            ),
        };
    }
    let runs = method
        .parts
        .chunk_by(|a, b| !matches!(a, Part::If(..)) && !matches!(b, Part::If(..)));
    for (index, run) in runs.enumerate() {
        text += &match run {
            [Part::If(switch, parts)] => {
                let values = parts.iter().filter_map(|part| match part {
                    Part::Value(value) if value.name != switch.name => Some(value),
                    _ => None,
                });
                let condition = join([switch].into_iter().chain(values).map(is_given), " and ");
                format!("    if {condition}:\n") + &call(8, "words += [", expressions(parts), "]")
            }
            _ if index == 0 => call(4, "words: list[Argument] = [", expressions(run), "]"),
            _ => call(4, "words += [", expressions(run), "]"),
        };
    }
    text + "    return words\n"
}

/// Returns the arguments that make up the command.
fn words(method: &Method) -> Vec<String> {
    if has_builder(method) {
        // In pieces, so that a long call can be wrapped.
        let call = format!("*argv.{}({})", method.name, names(&method.parameters).join(", "));
        return call.split(", ").map(String::from).collect();
    }
    expressions(&method.parts)
}

fn expressions(parts: &[Part]) -> Vec<String> {
    let expression = |part: &Part| match part {
        Part::Word(word) => format!("\"{word}\""),
        Part::Helper(name, parameters) => format!("*arguments.{name}({})", names(parameters).join(", ")),
        Part::Value(Parameter { name, kind, of, .. }) | Part::If(Parameter { name, kind, of, .. }, _) => {
            let star = if of.is_list || *kind == Kind::Variadic { "*" } else { "" };
            match of.conversion.as_str() {
                "" => format!("{star}{name}"),
                function => format!("{star}arguments.{function}({name})"),
            }
        }
    };
    parts.iter().map(expression).collect()
}

/// Returns a conditional expression that has `show` of the reply that applies.
fn select(method: &Method, show: impl Fn(&Type) -> String) -> String {
    let otherwise = show(&method.reply);
    let runs = method.cases.chunk_by(|(_, a), (_, b)| show(a) == show(b)).rev();
    let runs = runs.skip_while(|run| show(&run[0].1) == otherwise);
    runs.fold(otherwise.clone(), |rest, run| {
        let condition = join(run.iter().map(|(switch, _)| is_given(switch)), " or ");
        format!("{} if {condition} else {rest}", show(&run[0].1))
    })
}

fn conversion(reply: &Type) -> String {
    match reply.conversion.as_str() {
        "" => "None".into(),
        name => format!("replies.{name}"),
    }
}

fn heading(method: &Method, parameters: &[Parameter], define: &str, returns: &str) -> String {
    let open = format!("{define} {}(", method.name);
    let doc = &method.doc;
    call(4, &open, with_self(parameters), &format!(") -> {returns}:")) + &format!("        \"\"\"{doc}\"\"\"\n")
}

fn with_self(parameters: &[Parameter]) -> Vec<String> {
    let first_named = parameters.iter().position(|parameter| parameter.is_named);
    let mut declared = vec!["self".to_owned()];
    for (index, parameter) in parameters.iter().enumerate() {
        if first_named == Some(index) {
            declared.push("*".into());
        }
        let (star, default) = match (parameter.kind, &parameter.default) {
            (Kind::Variadic, _) => ("*", String::new()),
            (Kind::Flag, _) => ("", " = False".into()),
            (Kind::Optional, _) => ("", " = None".into()),
            (Kind::Required, Some(default)) => ("", format!(" = {default}")),
            (Kind::Required, None) => ("", String::new()),
        };
        declared.push(format!("{star}{}: {}{default}", parameter.name, annotation(parameter)));
    }
    declared
}

fn annotation(parameter: &Parameter) -> String {
    match (parameter.kind, parameter.of.annotation.as_str()) {
        (Kind::Optional, annotation) if annotation != "None" => format!("{annotation} | None"),
        (_, annotation) => annotation.into(),
    }
}

fn is_given(parameter: &Parameter) -> String {
    match parameter.kind {
        Kind::Flag => parameter.name.clone(),
        _ => format!("{} is not None", parameter.name),
    }
}

fn names(parameters: &[Parameter]) -> Vec<String> {
    parameters.iter().map(|parameter| parameter.name.clone()).collect()
}

fn keywords(class: Class) -> (&'static str, &'static str) {
    match class {
        Class::Async => ("async def", "await "),
        _ => ("def", ""),
    }
}

/// Returns items between two brackets: on one line if they fit, and otherwise on filled lines of their own.
fn call(indent: usize, open: &str, items: Vec<String>, close: &str) -> String {
    let margin = " ".repeat(indent);
    let line = format!("{margin}{open}{}{close}", items.join(", "));
    if line.len() <= WIDTH {
        return line + "\n";
    }
    let mut lines: Vec<String> = Vec::new();
    for item in items {
        match lines.last_mut() {
            Some(last) if last.len() + item.len() + 2 <= WIDTH => *last += &format!(" {item},"),
            _ => lines.push(format!("{margin}    {item},")),
        }
    }
    format!("{margin}{open}\n{}\n{margin}{close}\n", lines.join("\n"))
}
