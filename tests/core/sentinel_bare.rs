//! A sentinel without a world: what it answers, and all that it gives out.

use quorate::resp::Value;
use quorate::sentinel::{Config, EventKind, Output, Sentinel};

use crate::sentinels::text;

pub(crate) struct Bare {
    pub(crate) sentinel: Sentinel,
    pub(crate) now: i64,
    pub(crate) outputs: Vec<Output>,
}

impl Bare {
    pub(crate) fn new(config: Config) -> Self {
        Self::with(config, &[])
    }

    pub(crate) fn with(config: Config, lines: &[&str]) -> Self {
        let lines: Vec<String> = lines.iter().map(|line| (*line).to_owned()).collect();
        let mut bare = Self {
            sentinel: Sentinel::new(config, &lines, 0).unwrap(),
            now: 0,
            outputs: Vec::new(),
        };
        bare.drain();
        bare
    }

    pub(crate) fn drain(&mut self) {
        while let Some(output) = self.sentinel.poll() {
            if let Output::Persist { ticket, .. } = output {
                self.sentinel.persisted(ticket).unwrap();
            }
            self.outputs.push(output);
        }
    }

    pub(crate) fn tick(&mut self, span: i64) {
        self.now += span;
        self.sentinel.tick(self.now);
        self.drain();
    }

    pub(crate) fn ask_as(&mut self, client: u64, words: &[&str]) -> Vec<Value> {
        let argv: Vec<&[u8]> = words.iter().map(|word| word.as_bytes()).collect();
        let from = self.outputs.len();
        self.sentinel.command(client, &argv, self.now);
        self.drain();
        let replies = self.outputs[from..].iter().filter_map(|output| match output {
            Output::Reply { client: to, value } if *to == client => Some(value.clone()),
            _ => None,
        });
        replies.collect()
    }

    pub(crate) fn ask(&mut self, command: &str) -> String {
        let words: Vec<&str> = command.split(' ').collect();
        text(&self.ask_as(1, &words)[0])
    }

    /// Returns the messages of the events of a kind.
    pub(crate) fn events(&self, kind: EventKind) -> Vec<&str> {
        let events = self.outputs.iter().filter_map(|output| match output {
            Output::Event(event) if event.kind == kind => Some(&*event.message),
            _ => None,
        });
        events.collect()
    }

    pub(crate) fn sent(&self) -> Vec<String> {
        let sent = self.outputs.iter().filter_map(|output| match output {
            Output::Send { argv, .. } => {
                let words: Vec<_> = argv.iter().map(|arg| String::from_utf8_lossy(arg)).collect();
                Some(words.join(" "))
            }
            _ => None,
        });
        sent.collect()
    }
}
