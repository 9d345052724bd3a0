//! The typed command methods of [`Redis`].

mod arguments;
#[rustfmt::skip]
mod generated;
mod replies;

use std::collections::{BTreeMap, HashMap};
use std::fmt;
use std::marker::PhantomData;
use std::pin::Pin;

use quorate::client::Nodes;

use crate::{Error, Redis};
use arguments::Words;
pub use generated::options;
pub use replies::FromReply;

/// A stream entry's ID and fields. A pending entry that was deleted has no fields.
pub type Entry<T> = (String, HashMap<String, T>);
/// A stream's key, and the entries that were read from it.
pub type Stream<T> = (String, Vec<Entry<T>>);
/// The next ID to start from, the claimed entries, and the IDs of deleted ones.
pub type Autoclaimed<T> = (String, Vec<T>, Vec<String>);
/// The number of a group's pending entries, their first and last ID, and their number for each consumer.
pub type Pending = (i64, Option<String>, Option<String>, HashMap<String, i64>);
/// A pending entry's ID, its consumer, the milliseconds since its last delivery, and its number of deliveries.
pub type Delivery = (String, String, u64, u64);

/// A command whose result is a `T`. Add its options in any order, and await it to send it.
///
/// It holds a copy of its arguments. Errors and cancellation are those of [`Redis::call_as`].
#[must_use = "a command is sent only when it is awaited"]
pub struct Command<'a, T, Options = ()> {
    redis: &'a Redis,
    /// In the order of the command's syntax. An absent option is empty.
    parts: Vec<Words>,
    types: PhantomData<fn() -> (T, Options)>,
}

impl<'a, T, Options> Command<'a, T, Options> {
    fn new(redis: &'a Redis) -> Self {
        Self {
            redis,
            parts: Vec::new(),
            types: PhantomData,
        }
    }

    fn with(mut self, position: usize, words: Words) -> Self {
        append(&mut self.parts, position, words);
        self
    }

    /// Returns the command's name and arguments, for a pipeline, a transaction or a session.
    pub fn into_argv(self) -> Vec<Vec<u8>> {
        self.parts.into_iter().flatten().collect()
    }
}

impl<'a, T: FromReply, Options> IntoFuture for Command<'a, T, Options> {
    type Output = Result<T, Error>;
    type IntoFuture = Pin<Box<dyn Future<Output = Self::Output> + Send + 'a>>;

    fn into_future(self) -> Self::IntoFuture {
        let (redis, argv) = (self.redis, self.into_argv());
        Box::pin(async move { Ok(T::from_reply(&redis.call(&argv).await?)?) })
    }
}

/// Shows no arguments, which may be secret.
impl<T, Options> fmt::Debug for Command<'_, T, Options> {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("Command").finish_non_exhaustive()
    }
}

impl Redis {
    /// Returns the fields of a section of `INFO`, such as `memory` or `default`, by the address of each primary.
    ///
    /// # Errors
    /// The same as for [`call`](Self::call), if any primary fails.
    pub async fn info(&self, section: &str) -> Result<BTreeMap<String, HashMap<String, String>>, Error> {
        let mut nodes = BTreeMap::new();
        for (node, reply) in self.call_on_each(Nodes::Primaries, &["INFO", section]).await? {
            let text = String::from_reply(&reply?)?;
            let fields = text.lines().filter_map(|line| line.split_once(':'));
            nodes.insert(node, fields.map(|(name, value)| (name.into(), value.into())).collect());
        }
        Ok(nodes)
    }
}

/// Not generic, so that it is compiled once.
fn append(parts: &mut Vec<Words>, position: usize, words: Words) {
    parts.resize_with(parts.len().max(position + 1), Vec::new);
    parts[position].extend(words);
}
