//! Writes the Node methods: an interface with their types, and the definitions that `commands/methods.ts` installs.

use super::table::{Kind, Method, Parameter, Part, Rule};
use super::{NOTICE, join};

const PATH: &str = "bindings-js/ts/commands/generated.ts";

const IMPORTS: &str = r#"import type { Reply } from "../resp/value.js";
import * as args from "./arguments.js";
import * as replies from "./replies.js";
import type { Argument, Arguments, Cursor, Expiration, Fields, Integer, Limit, Scores, Streams, Trim, Weighted } from "./types.js";
import type { Autoclaimed, ConsumerInfo, Delivery, Entry, Field, GroupInfo, Pending, Scored, Stream, StreamInfo } from "./types.js";
import type { Area, BitRange, Coordinates, Places } from "./types.js";
import type { Chained, Definition, IteratorDefinition, Result } from "./types.js";
"#;

/// Returns the path and the text of the file.
pub(super) fn file(methods: &[Method]) -> (String, String) {
    let (iterators, commands): (Vec<_>, Vec<_>) = methods.iter().partition(|method| method.pages.is_some());
    let overloads = commands.chunk_by(|a, b| a.name == b.name);
    // Calls take the first overload that fits, but `ReturnType` takes the last. The first is the plain one of `set`.
    let declared = overloads
        .clone()
        .flat_map(|rows| rows.iter().chain(rows.first().filter(|_| rows.len() > 1)));
    let definitions = overloads
        .filter_map(|rows| rows.last())
        .map(|method| definition(method));
    let text = format!(
        "// {NOTICE}\n{IMPORTS}\n\
         /** The common commands, with node-redis' names and options. Methods return promises, or the builder if `Queued`. */\n\
         export interface Commands<Queued extends boolean = false, Text = string> {{\n{}}}\n\n\
         /** The same commands on a builder, which records the type of each result. */\n\
         export interface QueuedCommands<Builder, Text> {{\n{}}}\n\n\
         /** Iterators over the pages of a scan. A page may be empty. */\n\
         export interface ScanIterators<Text = string> {{\n{}}}\n\n\
         /** @internal */\nexport const COMMANDS: Record<keyof Commands, Definition> = {{\n{}}};\n\n\
         /** @internal */\nexport const ITERATORS: Record<keyof ScanIterators, IteratorDefinition> = {{\n{}}};\n",
        join(declared.clone().map(|method| declaration(method)), ""),
        join(declared.map(|method| queued_declaration(method)), ""),
        join(iterators.iter().map(|method| declaration(method)), ""),
        join(definitions, ""),
        join(iterators.iter().map(|method| iterator(method)), ""),
    );
    (PATH.into(), text)
}

fn declaration(method: &Method) -> String {
    let mut parameters = method.parameters.clone();
    let reply = &method.reply.annotation;
    let returns = if method.pages.is_some() {
        for cursor in parameters.iter_mut().filter(|parameter| parameter.name == "cursor") {
            (cursor.is_named, cursor.kind) = (true, Kind::Optional);
        }
        format!("AsyncGenerator<{reply}, void, undefined>")
    } else {
        format!("Result<Queued, this, {reply}>")
    };
    let signature = signature(&parameters, "options?");
    format!("  /** {} */\n  {}({signature}): {returns};\n", method.doc, method.name)
}

fn queued_declaration(method: &Method) -> String {
    let Method { doc, name, reply, .. } = method;
    let signature = format!("this: Self, {}", signature(&method.parameters, "options?"));
    format!(
        "  /** {doc} */\n  {name}<Self>({}): Chained<Builder, Self, {}>;\n",
        signature.trim_end_matches(", "),
        reply.annotation
    )
}

fn definition(method: &Method) -> String {
    let (options, positional): (Vec<_>, Vec<_>) = method.parameters.iter().partition(|one| one.is_named);
    let mut fields = vec![format!("arity: {}", positional.len())];
    if !options.is_empty() {
        fields.push(format!("options: [{}]", quoted(options)));
    }
    if !method.reply.conversion.is_empty() {
        fields.push(format!("convert: replies.{}", method.reply.conversion));
    }
    let groups = method.rules.iter().filter_map(|rule| match rule {
        Rule::Apart(options) => Some(format!("[{}]", quoted(options))),
        // The parser refuses these for Node.
        Rule::Needs(..) => None,
    });
    if !method.rules.is_empty() {
        fields.push(format!("apart: [{}]", join(groups, ", ")));
    }
    let body = format!("[{}]", expressions(&method.parts));
    let signature = signature(&method.parameters, "options");
    let separator = if body.len() + signature.len() > 80 {
        "\n    "
    } else {
        " "
    };
    format!(
        "  {}: {{ {},{separator}build: ({signature}) =>{separator}{body} }},\n",
        method.name,
        fields.join(", ")
    )
}

fn iterator(method: &Method) -> String {
    let arity = method
        .parameters
        .iter()
        .filter(|one| !one.is_named && one.name != "cursor");
    format!(
        "  {}: {{ arity: {}, method: \"{}\", items: \"{}\" }},\n",
        method.name,
        arity.count(),
        method.pages.as_deref().unwrap_or_default(),
        method.reply.conversion
    )
}

/// Returns the positional parameters, and then the options object, which is declared as `options`.
fn signature(parameters: &[Parameter], options: &str) -> String {
    let (named, positional): (Vec<_>, Vec<_>) = parameters.iter().partition(|one| one.is_named);
    let declare = |one: &Parameter| {
        let mark = if one.may_be_absent() { "?" } else { "" };
        format!("{}{mark}: {}", one.name, one.of.annotation)
    };
    let mut declared: Vec<String> = positional.into_iter().map(declare).collect();
    if !named.is_empty() {
        let members = named.into_iter().map(|one| declare(one) + " | undefined");
        declared.push(format!("{options}: {{ {} }}", join(members, "; ")));
    }
    declared.join(", ")
}

fn expressions(parts: &[Part]) -> String {
    let expression = |part: &Part| match part {
        Part::Word(word) => format!("\"{word}\""),
        Part::Helper(name, parameters) => format!("...args.{name}({})", join(parameters.iter().map(access), ", ")),
        Part::Value(parameter) => value(parameter),
        Part::If(switch, parts) => {
            let condition = match switch.kind {
                Kind::Flag => format!("args.flag({}, \"{}\")", access(switch), switch.name),
                _ => format!("{} !== undefined", access(switch)),
            };
            format!("...({condition} ? [{}] : args.NONE)", expressions(parts))
        }
    };
    join(parts.iter().map(expression), ", ")
}

fn value(parameter: &Parameter) -> String {
    let Parameter { name, of, .. } = parameter;
    let mut value = access(parameter);
    if of.annotation.starts_with('"') {
        value = format!("args.word({value}, [{}], \"{name}\")", of.annotation.replace(" |", ","));
    }
    match of.conversion.as_str() {
        "" => value,
        function => format!("{}args.{function}({value})", if of.is_list { "..." } else { "" }),
    }
}

fn access(parameter: &Parameter) -> String {
    format!("{}{}", if parameter.is_named { "options." } else { "" }, parameter.name)
}

fn quoted<'a>(parameters: impl IntoIterator<Item = &'a Parameter>) -> String {
    join(parameters.into_iter().map(|one| format!("\"{}\"", one.name)), ", ")
}
