//! The contents of messages in flight, as typed fields.

use alloc::string::String;
use alloc::vec::Vec;

use super::World;
use crate::kinds::Payload;
use crate::raft::view::EntryView;
use crate::{raft, redis};

/// The contents of a message in flight. A field that the message does not have is left out when it is serialized.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[non_exhaustive]
pub struct Contents {
    /// The fields of a message between Raft members, also those of etcd.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub raft: Option<RaftMessageView>,
    /// The words of a Redis command: up to 100, each cut after 100 bytes.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub command: Option<Vec<String>>,
    /// The sender's current epoch, in a message on the cluster bus.
    #[cfg_attr(feature = "serde", serde(skip_serializing_if = "Option::is_none"))]
    pub epoch: Option<u64>,
}

/// A message between two Raft members. A number that its kind does not use is 0.
#[derive(Clone, Debug, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize))]
#[non_exhaustive]
pub struct RaftMessageView {
    /// The sender's term.
    pub term: u64,
    /// The index of the entry before the appended ones, of a candidate's or a snapshot's last entry, or of the entry
    /// that a reply is about.
    pub index: u64,
    /// The term of that entry, in a request.
    pub log_term: u64,
    /// The leader's commit index.
    pub commit: u64,
    /// Whether a reply refuses the vote or the entries.
    pub reject: bool,
    /// The entries that it carries.
    pub entries: Vec<EntryView>,
}

/// The most words of a command in a view, and the most bytes of each. A view is taken for every frame.
const MAX_SHOWN: usize = 100;

impl Contents {
    fn of(payload: &Payload) -> Self {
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
            Payload::Redis(payload) if cfg!(feature = "all-kinds") => match &payload.body {
                redis::payload::Body::Command(argv) => {
                    let words = argv
                        .iter()
                        .take(MAX_SHOWN)
                        .map(|word| word.get(..MAX_SHOWN).unwrap_or(word));
                    contents.command = Some(words.map(|word| String::from_utf8_lossy(word).into()).collect());
                }
                redis::payload::Body::Bus(message, _) => contents.epoch = Some(message.header.current_epoch),
                _ => {}
            },
            _ => {}
        }
        contents
    }
}

impl World {
    /// Returns the contents of the messages of [`in_flight`](Self::in_flight), in the same order.
    pub fn contents(&self) -> impl Iterator<Item = Contents> {
        self.engine
            .network
            .flights()
            .map(|(_, flight)| Contents::of(&flight.payload))
    }

    /// Returns the [`view`](Self::view) as the bindings have it: each message also has its [`Contents`].
    #[cfg(feature = "serde")]
    pub fn serializable_view(&self) -> impl serde::Serialize + use<> {
        serialize::WithContents(self.view(), self.contents().collect())
    }
}

/// Rust programs may construct `View` and `InFlight`, so these cannot get further fields.
#[cfg(feature = "serde")]
mod serialize {
    use serde::ser::{Serialize, SerializeStruct, Serializer};

    use super::{Contents, Vec};
    use crate::world::InFlight;
    use crate::world::view::View;

    pub(super) struct WithContents(pub(crate) View, pub(crate) Vec<Contents>);

    #[derive(serde::Serialize)]
    struct Flight<'a> {
        #[serde(flatten)]
        flight: &'a InFlight,
        #[serde(flatten)]
        contents: &'a Contents,
    }

    impl Serialize for WithContents {
        fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
            let Self(view, contents) = self;
            let flights = view
                .flights
                .iter()
                .zip(contents)
                .map(|(flight, contents)| Flight { flight, contents });
            let mut out = serializer.serialize_struct("View", 12)?;
            macro_rules! fields {
                ($($name:ident),+) => { $(out.serialize_field(stringify!($name), &view.$name)?;)+ };
            }
            fields!(kind, now, events, actions, next, machines);
            out.serialize_field("flights", &Vec::from_iter(flights))?;
            fields!(cuts, rules, slow, clients, violations);
            out.end()
        }
    }
}
