//! Reads the [`Contents`] of a message.

use alloc::boxed::Box;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use quorate::cluster::bus;
use quorate::resp::Value;

use crate::base::contents::{Contents, EntryView, RaftMessageView};
use crate::kinds::Payload;
use crate::raft::store::Outcome;
use crate::redis::payload::Body;
use crate::{raft, redis};

/// The most words of a message in a view, which is taken for every frame.
const MAX_WORDS_IN_VIEW: usize = 100;
/// The most words of a message in an event, which is kept.
const MAX_WORDS_IN_EVENT: usize = 8;
const MAX_WORD_BYTES: usize = 100;

impl Contents {
    pub(crate) fn for_view(payload: &Payload) -> Self {
        Self::of(payload, MAX_WORDS_IN_VIEW)
    }

    pub(crate) fn for_event(payload: &Payload) -> Box<Self> {
        Box::new(Self::of(payload, MAX_WORDS_IN_EVENT))
    }

    fn of(payload: &Payload, max_words: usize) -> Self {
        let mut contents = Self::default();
        match payload {
            Payload::Raft(raft::payload::Payload::Message(message)) => {
                let snapshot = message.snapshot.as_ref().map(|snapshot| &snapshot.metadata);
                let (index, log_term) = snapshot.map_or((message.index, message.log_term), |it| (it.index, it.term));
                contents.raft = Some(RaftMessageView {
                    term: message.term,
                    index,
                    log_term,
                    commit: message.commit,
                    reject: message.reject,
                    entries: message.entries.iter().map(EntryView::of).collect(),
                });
            }
            Payload::Raft(raft::payload::Payload::Request(request)) => contents.op = Some(request.op.to_string()),
            Payload::Raft(raft::payload::Payload::Reply { outcome, .. }) => match outcome {
                Outcome::Done(value) if value.is_empty() => contents.reply = Some(Vec::new()),
                Outcome::Done(value) => contents.reply = Some(Vec::from([word(value.as_bytes())])),
                Outcome::Refused { .. } => contents.error = Some(outcome.to_string()),
            },
            Payload::Redis(payload) if cfg!(feature = "all-kinds") => contents.read_redis(&payload.body, max_words),
            _ => {}
        }
        contents
    }

    fn read_redis(&mut self, body: &Body, max_words: usize) {
        match body {
            Body::Command(argv) => self.command = Some(argv.iter().take(max_words).map(|it| word(it)).collect()),
            Body::Reply(_, Value::SimpleError(error) | Value::BulkError(error)) => self.error = Some(word(error)),
            Body::Reply(_, Value::Array(elements)) => {
                self.reply = Some(
                    elements
                        .iter()
                        .take(max_words)
                        .map(|it| scalar(it).unwrap_or_default())
                        .collect(),
                );
            }
            Body::Reply(_, value) => self.reply = Some(Vec::from_iter(scalar(value))),
            Body::Stream(bytes) => self.streamed = Some(redis::payload::first_word(bytes)),
            Body::Bus(message, _) => {
                self.epoch = Some(message.header.current_epoch);
                if let bus::Body::Fail { node } = &message.body {
                    self.failed = redis::node_id::machine(node);
                }
            }
            _ => {}
        }
    }
}

fn word(bytes: &[u8]) -> String {
    String::from_utf8_lossy(bytes.get(..MAX_WORD_BYTES).unwrap_or(bytes)).into()
}

/// Returns a string or an integer as text.
fn scalar(value: &Value) -> Option<String> {
    match value {
        Value::SimpleString(bytes) | Value::BulkString(bytes) => Some(word(bytes)),
        Value::Integer(number) => Some(number.to_string()),
        _ => None,
    }
}
