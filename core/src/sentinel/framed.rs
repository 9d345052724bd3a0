//! A wrapper that lets a sentinel or a discovery take raw bytes instead of decoded replies.

use alloc::vec::Vec;
use core::ops::{Deref, DerefMut};

use super::discovery::{self, Discovery};
use super::{Error, LinkId, Millis, Output, Sentinel};
use crate::resp::{Links, NotTaken};

/// A [`Sentinel`] or [`Discovery`] with a RESP decoder for each open link. It dereferences to the machine.
///
/// The Python, JavaScript and C machines are of this type. Its saved state includes partly received replies.
///
/// ```
/// use quorate::sentinel::{Config, Framed, MasterConfig, Output, Sentinel};
///
/// let mut config = Config::new(&"a".repeat(40), 1);
/// config.masters.push(MasterConfig::new("mymaster", "10.0.0.1", 6379, 2));
/// let mut sentinel = Framed::new(Sentinel::new(config, &[], 0)?);
/// sentinel.tick(100);
/// while let Some(output) = sentinel.poll() {
///     match output {
///         Output::Persist { ticket, .. } => sentinel.persisted(ticket)?,
///         // The rest of this reply may come in a later call.
///         Output::Connect { link, .. } => sentinel.received(link, b"+O", 100)?,
///         _ => {}
///     }
/// }
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
pub struct Framed<M> {
    pub(crate) machine: M,
    pub(crate) links: Links,
}

/// Omits the buffers, which can hold a password.
impl<M: core::fmt::Debug> core::fmt::Debug for Framed<M> {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.debug_struct("Framed")
            .field("machine", &self.machine)
            .finish_non_exhaustive()
    }
}

impl<M> Framed<M> {
    /// Wraps a machine. Its links may already be open, as long as none is in the middle of a reply.
    pub fn new(machine: M) -> Self {
        Self {
            machine,
            links: Links::default(),
        }
    }
}

impl Framed<Sentinel> {
    /// Processes bytes received on a link. They may arrive in chunks of any size.
    ///
    /// # Errors
    /// [`NotTaken::Protocol`] if they are not RESP; otherwise the errors of [`Sentinel::reply`].
    pub fn received(&mut self, link: LinkId, bytes: &[u8], now: Millis) -> Result<(), NotTaken<Error>> {
        if self.machine.links.find(link).is_ok() {
            self.links.open_if_missing(link);
        }
        self.links
            .feed(link, bytes, |reply| self.machine.reply(link, reply, now))
    }

    /// Call this when a connection is lost or could not be established. Discards its partial reply, then calls
    /// [`Sentinel::disconnected`].
    ///
    /// # Errors
    /// [`Error::UnknownLink`] if the link is not open.
    pub fn disconnected(&mut self, link: LinkId) -> Result<(), Error> {
        self.links.close(link);
        self.machine.disconnected(link)
    }

    /// Returns the next output like [`Sentinel::poll`], and creates or drops decoders as links open and close.
    pub fn poll(&mut self) -> Option<Output> {
        self.machine.poll().inspect(|output| self.track(output))
    }

    /// Returns the next output, with the bytes to write if it is a reply. See [`Sentinel::poll_encoded`].
    pub fn poll_encoded(&mut self) -> Option<(Output, Vec<u8>)> {
        self.machine.poll_encoded().inspect(|(output, _)| self.track(output))
    }

    /// Appends all available outputs to `into`, like calling [`poll`](Self::poll) in a loop.
    pub fn drain(&mut self, into: &mut Vec<Output>) {
        into.extend(core::iter::from_fn(|| self.poll()));
    }

    fn track(&mut self, output: &Output) {
        if let Output::Close { link } = output {
            self.links.close(*link);
        } else if let Output::Connect { link, .. } = output {
            self.links.open_if_missing(*link);
        }
    }
}

impl Framed<Discovery> {
    /// Processes bytes received on a link that has not been handed to the caller. They may arrive in chunks of any
    /// size.
    ///
    /// # Errors
    /// [`NotTaken::Protocol`] if they are not RESP; otherwise the errors of [`Discovery::reply`].
    pub fn received(&mut self, link: LinkId, bytes: &[u8], now: Millis) -> Result<(), NotTaken<discovery::Error>> {
        if self.machine.reads_from(link) {
            self.links.open_if_missing(link);
        }
        self.links
            .feed(link, bytes, |reply| self.machine.reply(link, reply, now))
    }

    /// Call this when a connection is lost or could not be established. Discards its partial reply, then calls
    /// [`Discovery::disconnected`].
    ///
    /// # Errors
    /// [`discovery::Error::UnknownLink`] if the link is not open.
    pub fn disconnected(&mut self, link: LinkId, now: Millis) -> Result<(), discovery::Error> {
        self.links.close(link);
        self.machine.disconnected(link, now)
    }

    /// Returns the next output like [`Discovery::poll`], and creates or drops decoders as links open and close.
    pub fn poll(&mut self) -> Option<discovery::Output> {
        use discovery::Output::{Close, Connect, Resolved};

        let output = self.machine.poll()?;
        match &output {
            Connect { link, .. } => self.links.open_if_missing(*link),
            // The caller reads a resolved link itself.
            Close { link } | Resolved { link, .. } => self.links.close(*link),
            _ => {}
        }
        Some(output)
    }

    /// Appends all available outputs to `into`, like calling [`poll`](Self::poll) in a loop.
    pub fn drain(&mut self, into: &mut Vec<discovery::Output>) {
        into.extend(core::iter::from_fn(|| self.poll()));
    }
}

impl<M> Deref for Framed<M> {
    type Target = M;

    fn deref(&self) -> &M {
        &self.machine
    }
}

impl<M> DerefMut for Framed<M> {
    fn deref_mut(&mut self) -> &mut M {
        &mut self.machine
    }
}
