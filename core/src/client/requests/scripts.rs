//! Scripts: sent by their hash, and again with their source to a server that does not have them.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::sync::Arc;
use alloc::vec::Vec;

use sha1_smol::Sha1;

use crate::client::connections::command_queue::PendingRequest;
use crate::command::{CommandInfo, CommandName};

/// The start of the server's own error. A script may return another `NOSCRIPT` error after it has written.
pub(crate) const NOT_CACHED: &[u8] = b"-NOSCRIPT No matching script";

/// Returns the SHA-1 hash by which servers know a script, in lower-case hexadecimal.
///
/// ```
/// assert_eq!(quorate::client::script_hash(b"return 1"), "e0e1f9fabfc9d4800c877a703b823ac0578ff8db");
/// ```
pub fn script_hash(source: &[u8]) -> String {
    format!("{}", Sha1::from(source).digest())
}

/// The most bytes of sources that are remembered, beside the latest one.
const MAX_BYTES: usize = 4 << 20;
/// The approximate size of a remembered script without its source.
const OVERHEAD: usize = 200;

/// A shorter source costs little more than its hash.
const MIN_BATCHED_BYTES: usize = 128;

#[derive(Clone, Debug)]
pub(crate) struct Script {
    pub(crate) hash: Arc<[u8]>,
    pub(crate) source: Arc<[u8]>,
}

impl Script {
    /// Turns an `EVAL` or `EVAL_RO` of this script into the command that runs it by its hash.
    pub(crate) fn shorten<'a>(&'a self, argv: &mut [&'a [u8]]) {
        argv[0] = if argv[0].contains(&b'_') {
            b"EVALSHA_RO"
        } else {
            b"EVALSHA"
        };
        argv[1] = &self.hash;
    }
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Scripts {
    by_hash: BTreeMap<Arc<[u8]>, Script>,
    by_source: BTreeMap<Arc<[u8]>, Script>,
    bytes: usize,
    /// The requests whose `EVALSHA` is in flight, with their arguments from the number of keys on.
    in_flight: BTreeMap<u64, (PendingRequest, Script, Vec<Vec<u8>>)>,
    /// The requests of pipelines that are sent by hash, each with all such scripts of its pipeline.
    pub(crate) batched: BTreeMap<u64, Arc<Vec<Script>>>,
    /// The latest error of `SCRIPT LOAD`, which explains the `NOSCRIPT` that follows.
    pub(crate) load_error: Option<Vec<u8>>,
}

impl Scripts {
    /// Returns the script of a command. A source is hashed only the first time.
    pub(crate) fn find(&mut self, name: CommandName, argument: &[u8]) -> Option<Script> {
        match name {
            "eval" | "eval_ro" => self
                .by_source
                .get(argument)
                .cloned()
                .or_else(|| Some(self.add(argument))),
            "evalsha" | "evalsha_ro" => self.by_hash.get(argument).cloned(),
            _ => None,
        }
    }

    /// Returns the scripts that several commands of a batch run, and for each command the index of its own.
    pub(crate) fn repeated<A: AsRef<[u8]>>(&mut self, commands: &[Vec<A>]) -> (Vec<Script>, Vec<Option<usize>>) {
        let mut runs: BTreeMap<&[u8], Vec<usize>> = BTreeMap::new();
        for (position, argv) in commands.iter().enumerate() {
            match CommandInfo::find(argv).map(|info| info.name) {
                Some("eval" | "eval_ro") if argv.len() > 2 && argv[1].as_ref().len() >= MIN_BATCHED_BYTES => {
                    runs.entry(argv[1].as_ref()).or_default().push(position);
                }
                Some("script|flush") => return Default::default(),
                _ => {}
            }
        }
        let (mut scripts, mut indexes) = (Vec::new(), alloc::vec![None; commands.len()]);
        for (source, positions) in runs.into_iter().filter(|(_, positions)| positions.len() > 1) {
            positions
                .into_iter()
                .for_each(|position| indexes[position] = Some(scripts.len()));
            scripts.extend(self.find("eval", source));
        }
        (scripts, indexes)
    }

    fn add(&mut self, source: &[u8]) -> Script {
        if self.bytes > MAX_BYTES {
            self.by_hash = BTreeMap::new();
            self.by_source = BTreeMap::new();
            self.bytes = 0;
        }
        self.bytes += OVERHEAD + source.len();
        let script = Script {
            hash: script_hash(source).as_bytes().into(),
            source: source.into(),
        };
        self.by_hash.insert(script.hash.clone(), script.clone());
        self.by_source.insert(script.source.clone(), script.clone());
        script
    }

    pub(crate) fn sent(&mut self, pending: PendingRequest, script: Script, arguments: Vec<Vec<u8>>) {
        self.in_flight.insert(pending.request, (pending, script, arguments));
    }

    pub(crate) fn contains(&self, request: u64) -> bool {
        self.in_flight.contains_key(&request) || self.batched.contains_key(&request)
    }

    pub(crate) fn forget(&mut self, request: u64) {
        self.in_flight.remove(&request);
        self.batched.remove(&request);
    }

    /// Returns the `EVAL` that replaces a request, if its encoded reply says that the server lacks the script.
    pub(crate) fn replied(&mut self, request: u64, reply: &[u8]) -> Option<(PendingRequest, Vec<Vec<u8>>)> {
        let (pending, script, mut argv) = self.in_flight.remove(&request)?;
        if !reply.starts_with(NOT_CACHED) {
            return None;
        }
        let name = if pending.may_write { "EVAL" } else { "EVAL_RO" };
        argv.splice(..0, [name.into(), script.source.to_vec()]);
        Some((pending, argv))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::context::fixture::request;

    #[test]
    fn a_script_in_flight_keeps_its_source_when_the_registry_is_emptied() {
        let mut scripts = Scripts::default();
        let hash = scripts.find("eval", b"return 1").expect("a script").hash;
        let script = scripts.find("evalsha", &hash).expect("it is known");
        scripts.sent(request(1, "EVALSHA_RO").0, script, [b"0".into()].into());
        for byte in *b"ab" {
            scripts.find("eval", &[byte].repeat(MAX_BYTES));
        }
        assert!(scripts.find("evalsha", &hash).is_none());
        assert_eq!(
            scripts.replied(1, NOT_CACHED).expect("a command").1.join(&b' '),
            b"EVAL_RO return 1 0"
        );
    }
}
