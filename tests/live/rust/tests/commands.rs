//! Compares the command table with a real server's `COMMAND`, and `keys_of` with its `COMMAND GETKEYSANDFLAGS`.
//!
//! One table serves three servers that disagree in details. `tests/live/rust/differences` lists every difference for
//! each server. `QUORATE_BLESS=1` adds the running server's new commands and wider arities to the table.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::Path;

use quorate::cluster::{
    BeginSearch, CommandFlag, CommandInfo, FindKeys, KeyAccess, KeySpec, KeysError, RequestPolicy, ResponsePolicy,
    keys_of,
};
use quorate::resp::Value;
use quorate_live::{Client, Release, port, release};

/// A field of a map; RESP3 has maps there.
fn field<'a>(map: &'a Value, name: &str) -> &'a Value {
    let Value::Map(pairs) = map else {
        panic!("{map} is no map")
    };
    let found = pairs.iter().find(|(key, _)| key.as_bytes() == Some(name.as_bytes()));
    &found.unwrap_or_else(|| panic!("{map} has no {name}")).1
}

fn items(value: &Value) -> &[Value] {
    match value {
        Value::Array(items) | Value::Set(items) => items,
        other => panic!("{other} is no array"),
    }
}

fn text(value: &Value) -> String {
    String::from_utf8(
        value
            .as_bytes()
            .unwrap_or_else(|| panic!("{value} is no text"))
            .to_vec(),
    )
    .expect("ASCII")
}

fn integer(value: &Value) -> i64 {
    match value {
        Value::Integer(number) => *number,
        other => panic!("{other} is no number"),
    }
}

fn names(flags: &Value) -> BTreeSet<String> {
    items(flags).iter().map(text).collect()
}

/// Returns the bits of the flags that the table can hold. The others show up as differences of [`names`].
fn bits<T: Copy>(flags: &Value, all: &[(&str, T)], bit: fn(T) -> u32) -> u32 {
    let names = names(flags);
    let known = all.iter().filter(|(name, _)| names.contains(*name));
    known.fold(0, |bits, (_, flag)| bits | bit(*flag))
}

fn access_names(access: u32) -> BTreeSet<String> {
    let set = KeyAccess::ALL.iter().filter(|(_, flag)| access & *flag as u32 != 0);
    set.map(|(name, _)| (*name).to_owned()).collect()
}

/// Returns `+flag` for each flag that only the server has and `-flag` for each that only Quorate has, or `None` if they
/// agree.
fn flag_difference(ours: &BTreeSet<String>, theirs: &BTreeSet<String>) -> Option<String> {
    let added = theirs.difference(ours).map(|name| format!("+{name}"));
    let removed = ours.difference(theirs).map(|name| format!("-{name}"));
    (ours != theirs).then(|| added.chain(removed).collect::<Vec<_>>().join(" "))
}

/// Asserts that `found` is exactly the list in `differences/SERVER.SUBJECT.txt`.
fn assert_differences(release: Release, subject: &str, found: &BTreeSet<String>) {
    let server = match release {
        Release::Redis7_0 => "redis-7.0",
        Release::Redis8_8 => "redis-8.8",
        Release::Valkey9_1 => "valkey-9.1",
    };
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("differences/{server}.{subject}.txt"));
    let listed = std::fs::read_to_string(&path).expect("a list of differences");
    let listed: BTreeSet<String> = listed.lines().map(String::from).collect();
    assert!(
        listed == *found,
        "{}\nnot listed: {:#?}\nlisted, but not found: {:#?}",
        path.display(),
        found.difference(&listed).collect::<Vec<_>>(),
        listed.difference(found).collect::<Vec<_>>()
    );
}

fn spec(value: &Value) -> KeySpec {
    let begin = field(value, "begin_search");
    let find = field(value, "find_keys");
    let number = |part: &Value, name: &str| integer(field(field(part, "spec"), name));
    let begin = match text(field(begin, "type")).as_str() {
        "index" => BeginSearch::Index(number(begin, "index") as u8),
        "keyword" => {
            let word = text(field(field(begin, "spec"), "keyword"));
            BeginSearch::Keyword(word.leak(), number(begin, "startfrom") as i8)
        }
        _ => BeginSearch::Unknown,
    };
    let find = match text(field(find, "type")).as_str() {
        "range" => FindKeys::Range {
            last: number(find, "lastkey") as i8,
            step: number(find, "keystep") as u8,
            limit: number(find, "limit") as u8,
        },
        "keynum" => FindKeys::KeyNum {
            number: number(find, "keynumidx") as u8,
            first: number(find, "firstkey") as u8,
            step: number(find, "keystep") as u8,
        },
        _ => FindKeys::Unknown,
    };
    let access = bits(field(value, "flags"), KeyAccess::ALL, |access| access as u32);
    KeySpec { begin, find, access }
}

/// A command as the server describes it.
struct Described {
    info: CommandInfo,
    flags: BTreeSet<String>,
    /// The flags of each key specification.
    key_flags: Vec<BTreeSet<String>>,
}

impl Described {
    /// Returns one line for each field in which the server differs from the table's entry.
    fn differences(&self, ours: &CommandInfo) -> Vec<String> {
        let theirs = &self.info;
        let mut lines = Vec::new();
        if theirs.arity != ours.arity {
            lines.push(format!("arity {}, not {}", theirs.arity, ours.arity));
        }
        if theirs.request_policy != ours.request_policy {
            lines.push(format!(
                "request policy {:?}, not {:?}",
                theirs.request_policy, ours.request_policy
            ));
        }
        if theirs.response_policy != ours.response_policy {
            lines.push(format!(
                "response policy {:?}, not {:?}",
                theirs.response_policy, ours.response_policy
            ));
        }
        let flags = CommandFlag::ALL.iter().filter(|(_, flag)| ours.is(*flag));
        let flags = flags.map(|(name, _)| (*name).to_owned()).collect();
        lines.extend(flag_difference(&flags, &self.flags).map(|flags| format!("flags {flags}")));
        for (index, (spec, flags)) in ours.keys.iter().zip(&self.key_flags).enumerate() {
            let difference = flag_difference(&access_names(spec.access), flags);
            lines.extend(difference.map(|flags| format!("key spec {index} {flags}")));
        }
        lines.iter().map(|line| format!("{}: {line}", ours.name)).collect()
    }
}

fn collect(value: &Value, into: &mut Vec<Described>) {
    let [name, arity, flags, _, _, _, _, tips, specs, subcommands] = items(value) else {
        panic!("{value} has not ten fields");
    };
    let tips: Vec<String> = items(tips).iter().map(text).collect();
    let tip = |name: &str| tips.iter().find_map(|tip| tip.strip_prefix(name));
    let request = tip("request_policy:").map(|policy| {
        let known = RequestPolicy::NAMES.iter().find(|(name, _)| *name == policy);
        known.unwrap_or_else(|| panic!("{policy} is not known")).1
    });
    let response = tip("response_policy:").map(|policy| {
        let known = ResponsePolicy::NAMES.iter().find(|(name, _)| *name == policy);
        known.unwrap_or_else(|| panic!("{policy} is not known")).1
    });
    let info = CommandInfo {
        name: text(name).to_lowercase().leak(),
        arity: integer(arity) as i8,
        flags: bits(flags, CommandFlag::ALL, |flag| flag as u32),
        keys: items(specs).iter().map(spec).collect::<Vec<_>>().leak(),
        request_policy: request.unwrap_or(RequestPolicy::Default),
        response_policy: response.unwrap_or(ResponsePolicy::Default),
    };
    into.push(Described {
        info,
        flags: names(flags),
        key_flags: items(specs).iter().map(|spec| names(field(spec, "flags"))).collect(),
    });
    for sub in items(subcommands) {
        collect(sub, into);
    }
}

/// The table as source text.
fn source(commands: &[CommandInfo]) -> String {
    let mut text = String::from(
        "//! The commands of Redis 8.12 and Valkey 9.2. `tests/live/rust/tests/commands.rs` checks the rows against a server's\n\
         //! `COMMAND`, and adds its new ones. Those after Redis 8.8 and Valkey 9.1 come from the servers' command definitions.\n\n\
         use super::BeginSearch::{Index, Keyword, Unknown};\n\
         use super::FindKeys::{self, KeyNum, Range};\n\
         use super::{BeginSearch, CommandInfo, KeySpec, RequestPolicy, ResponsePolicy};\n\n\
         const fn command(\n    name: &'static str,\n    arity: i8,\n    flags: u32,\n    keys: &'static [KeySpec],\n    \
         request_policy: RequestPolicy,\n    response_policy: ResponsePolicy,\n) -> CommandInfo {\n    \
         CommandInfo { name, arity, flags, keys, request_policy, response_policy }\n}\n\n\
         const fn key(begin: BeginSearch, find: FindKeys, access: u32) -> KeySpec {\n    KeySpec { begin, find, access }\n}\n\n\
         #[rustfmt::skip]\npub(super) static COMMANDS: &[CommandInfo] = &[\n",
    );
    for command in commands {
        let keys: Vec<String> = command
            .keys
            .iter()
            .map(|key| {
                let begin = format!("{:?}", key.begin);
                let find = match key.find {
                    FindKeys::Unknown => "FindKeys::Unknown".to_string(),
                    find => format!("{find:?}"),
                };
                format!("key({begin}, {find}, {:#x})", key.access)
            })
            .collect();
        writeln!(
            text,
            "    command({:?}, {}, {:#x}, &[{}], RequestPolicy::{:?}, ResponsePolicy::{:?}),",
            command.name,
            command.arity,
            command.flags,
            keys.join(", "),
            command.request_policy,
            command.response_policy
        )
        .expect("a string");
    }
    text + "];\n"
}

fn commands_of(client: &mut Client) -> Vec<Described> {
    let mut commands = Vec::new();
    for command in items(&client.call(&[b"COMMAND"])) {
        collect(command, &mut commands);
    }
    commands
}

/// Whether the table takes every number of arguments that a server takes. A negative arity is a least number.
fn admits(table: i8, server: i8) -> bool {
    table == server || (table < 0 && table.abs() <= server.abs())
}

/// Returns the fields in which no server may differ from the table: key positions, and whether the command reads or
/// writes.
fn routing(command: &CommandInfo) -> impl PartialEq + std::fmt::Debug {
    let keys: Vec<_> = command.keys.iter().map(|key| (key.begin, key.find)).collect();
    let access = [CommandFlag::Write, CommandFlag::Readonly].map(|flag| command.is(flag));
    (command.name, keys, access)
}

fn table_entry(name: &str) -> Option<&'static CommandInfo> {
    CommandInfo::ALL.iter().find(|entry| entry.name == name)
}

fn extend_table(described: &[Described]) {
    let mut commands: Vec<CommandInfo> = described.iter().map(|command| command.info).collect();
    commands.retain(|command| table_entry(command.name).is_none_or(|entry| !admits(entry.arity, command.arity)));
    commands.extend(CommandInfo::ALL);
    commands.sort_by_key(|command| command.name);
    commands.dedup_by_key(|command| command.name);
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../core/src/command/table.rs");
    std::fs::write(path, source(&commands)).expect("the table is written");
}

#[test]
fn the_command_table_matches_a_real_server() {
    let test = "the_command_table_matches_a_real_server";
    let Some(port) = port(test) else { return };
    let commands = commands_of(&mut Client::connect(port, 3));
    if std::env::var_os("QUORATE_BLESS").is_some() {
        extend_table(&commands);
        return quorate_live::skip(test, "the table was rewritten, and not compared");
    }
    let Some(release) = release(test) else { return };
    let mut differences = BTreeSet::new();
    for command in &commands {
        let info = &command.info;
        let entry = table_entry(info.name).unwrap_or_else(|| panic!("{} is not known", info.name));
        assert!(admits(entry.arity, info.arity), "{entry:?} refuses {info:?}");
        assert_eq!(routing(entry), routing(info));
        differences.extend(command.differences(entry));
    }
    differences.insert(format!("{} commands", commands.len()));
    assert_differences(release, "commands", &differences);
}

/// Returns the keys that the server finds in a command, with their flags, or its error.
fn ask(client: &mut Client, argv: &[String]) -> Result<Vec<(String, BTreeSet<String>)>, String> {
    let mut question: Vec<&[u8]> = vec![b"COMMAND", b"GETKEYSANDFLAGS"];
    question.extend(argv.iter().map(String::as_bytes));
    let reply = client.call(&question);
    if let Value::SimpleError(error) = &reply {
        return Err(String::from_utf8_lossy(error).into_owned());
    }
    let key = |pair: &Value| {
        let [key, flags] = items(pair) else {
            panic!("{pair} is no pair")
        };
        (text(key), names(flags))
    };
    Ok(items(&reply).iter().map(key).collect())
}

/// Compares `keys_of` with a server, and collects the differences.
struct KeyComparison {
    client: Client,
    with_keys: usize,
    differences: BTreeSet<String>,
}

impl KeyComparison {
    fn compare(&mut self, argv: &[String]) {
        let name = CommandInfo::find(argv).map_or("", |info| info.name);
        // The server leaves out shard channels, which are hashed like keys.
        let ours = keys_of(argv).map(|mut keys| {
            keys.retain(|key| !key.is(KeyAccess::NotKey));
            keys
        });
        match (ask(&mut self.client, argv), ours) {
            (Ok(theirs), Ok(ours)) => {
                let our_keys: Vec<&String> = ours.iter().map(|key| &argv[key.index as usize]).collect();
                let their_keys: Vec<&String> = theirs.iter().map(|(key, _)| key).collect();
                assert_eq!(our_keys, their_keys, "{argv:?}");
                for (key, (_, flags)) in ours.iter().zip(&theirs) {
                    if let Some(flags) = flag_difference(&access_names(key.access), flags) {
                        self.differences
                            .insert(format!("{name}: argument {} {flags}", key.index));
                    }
                }
                self.with_keys += 1;
            }
            (Err(error), Ok(ours)) if ours.is_empty() && error.contains("no key arguments") => {}
            (Err(error), Ok(_)) => {
                self.differences
                    .insert(format!("{name}: {} words: {error}", argv.len()));
            }
            (Err(error), Err(ours)) => {
                // The server looks for keys in its table before it counts arguments.
                let keyless = CommandInfo::find(argv)
                    .is_some_and(|info| info.keys.iter().all(|spec| spec.access & KeyAccess::NotKey as u32 != 0));
                let same = match ours {
                    _ if keyless => error.contains("no key arguments"),
                    KeysError::UnknownCommand => error.contains("Invalid command"),
                    KeysError::WrongArity { .. } => error.to_lowercase().contains("number of arguments"),
                    _ => error.contains("Invalid arguments"),
                };
                assert!(same, "{argv:?}: ours {ours}, theirs {error}");
            }
            (Ok(theirs), Err(ours)) => panic!("{argv:?}: theirs {theirs:?}, ours {ours}"),
        }
    }
}

#[test]
fn key_positions_match_a_real_server() {
    let test = "key_positions_match_a_real_server";
    let Some(port) = port(test) else { return };
    let Some(release) = release(test) else { return };
    let mut comparison = KeyComparison {
        client: Client::connect(port, 3),
        with_keys: 0,
        differences: BTreeSet::new(),
    };
    // Every command, with every number of arguments that it may have, all of them numbers in turn so that counts are
    // small.
    for Described { info: command, .. } in commands_of(&mut comparison.client) {
        let name: Vec<String> = command.name.split('|').map(str::to_string).collect();
        let least = usize::from(command.arity.unsigned_abs());
        // The question itself needs two words.
        for length in least.saturating_sub(1).max(name.len()).max(2)..least + 6 {
            for numbers in 0..4_usize {
                let argument = |place: usize| match (place + numbers) % 4 {
                    0 => "1".to_string(),
                    1 => "2".to_string(),
                    _ => format!("k{place}"),
                };
                let rest = (name.len()..length).map(argument);
                let argv: Vec<String> = name.iter().cloned().chain(rest).collect();
                comparison.compare(&argv);
            }
        }
    }
    for line in [
        "SORT a BY b GET c LIMIT 0 10 STORE d",
        "SORT a STORE b STORE c",
        "SORT a LIMIT 0 STORE b",
        "SORT a GET STORE",
        "SORT_RO a BY b GET c",
        "SET a b GET",
        "SET a b EX 10",
        "SET get get",
        "BITFIELD a GET u8 0 GET u8 1",
        "BITFIELD a GET u8 0 SET u8 0 1",
        "BITFIELD a INCRBY u8 0 1",
        "BITFIELD_RO a GET u8 0",
        "XREAD STREAMS a b 0 0",
        "XREAD COUNT 2 BLOCK 0 STREAMS a b c 0 0 0",
        "XREAD COUNT 2 STREAMS",
        "XREADGROUP GROUP streams streams STREAMS a >",
        "XREADGROUP GROUP g c COUNT 1 NOACK STREAMS a b > >",
        "GEORADIUS a 1 2 3 km STORE b",
        "GEORADIUS a 1 2 3 km STOREDIST b",
        "GEORADIUS a 1 2 3 km COUNT 3 STORE b STOREDIST c",
        "GEORADIUSBYMEMBER a m 3 km STORE b",
        "MIGRATE h 1 a 0 10",
        "MIGRATE h 1 a 0 10 COPY REPLACE AUTH p",
        "MIGRATE h 1  0 10 KEYS a b c",
        "MIGRATE h 1  0 10 AUTH keys KEYS a b",
        "MIGRATE h 1  0 10 AUTH2 u keys KEYS a b",
        "EVAL s 0",
        "EVAL s 2 a b c",
        "EVAL s 3 a b",
        "EVAL s -1 a",
        "EVALSHA s 1 a",
        "FCALL f 2 a b",
        "ZUNIONSTORE d 2 a b WEIGHTS 1 2",
        "ZINTERCARD 2 a b LIMIT 1",
        "LMPOP 2 a b LEFT",
        "BLMPOP 0 2 a b LEFT",
        "BITOP AND d a b c",
        "OBJECT ENCODING a",
        "MEMORY USAGE a SAMPLES 1",
        "XINFO STREAM a FULL",
        "XGROUP CREATE a g 0",
        "PFCOUNT a b c",
        "PFMERGE a b c",
        "SPUBLISH c m",
        "SSUBSCRIBE a b",
        "GETEX a",
        "COPY a b DB 0",
        "LCS a b IDX",
        "DELEX a IFEQ b",
        "DELEX a ifne b",
        "DELEX a IFDEQ b",
        "DELEX a IFDNE b",
        "DEBUG OBJECT a",
        "NOSUCH a",
        "CONFIG NOSUCH a",
    ] {
        let argv: Vec<String> = line.split(' ').map(str::to_string).collect();
        comparison.compare(&argv);
    }
    let with_keys = comparison.with_keys;
    assert!(with_keys > 2_000, "only {with_keys} commands had keys");
    assert_differences(release, "keys", &comparison.differences);
}
