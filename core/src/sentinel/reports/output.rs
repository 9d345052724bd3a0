//! The actions that a sentinel asks of its driver.

use alloc::string::String;
use alloc::vec::Vec;

use super::events::Event;
use super::trace::Trace;
use crate::resp::{Bytes, Value};
use crate::secrets::debug_variants;
use crate::sentinel::{Address, ClientId, InstanceKind, LinkId, LinkKind, ScriptId, Ticket};
#[cfg(doc)]
use crate::sentinel::{Config, Sentinel};

/// An action for the driver to carry out, or a notification for it.
#[derive(Clone, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[non_exhaustive]
pub enum Output {
    /// A request to open a connection. Commands for it follow immediately: buffer them until it is established. Report
    /// the result with [`Sentinel::connected`] or [`Sentinel::disconnected`].
    Connect {
        /// The ID of the new connection.
        link: LinkId,
        /// The address of the instance. Connect to its [`Address::target`].
        address: Address,
        /// The purpose of the connection: commands or Pub/Sub.
        kind: LinkKind,
        /// The kind of instance at the address: a master, a replica or a sentinel.
        instance: InstanceKind,
    },
    /// A request to close a connection. Do not report it as disconnected afterwards.
    Close {
        /// The ID of the connection to close.
        link: LinkId,
    },
    /// A request to send a command. Replies are matched to the commands of a connection in order.
    Send {
        /// The ID of the connection to send on.
        link: LinkId,
        /// The command and its arguments.
        argv: Vec<Bytes>,
    },
    /// A request to durably replace all previously persisted configuration lines with these. Afterwards, call
    /// [`Sentinel::persisted`] or [`Sentinel::persist_failed`]. Other outputs are held back until then.
    ///
    /// Pass the lines to [`Sentinel::new`] after a restart. [`rewrite_config`](crate::sentinel::rewrite_config) merges them into
    /// a configuration file.
    Persist {
        /// The ID with which to acknowledge this write.
        ticket: Ticket,
        /// The configuration lines, without line endings.
        lines: Vec<String>,
    },
    /// A reply or a Pub/Sub message to send to a client, in the client's RESP version. [`Sentinel::poll_encoded`]
    /// returns the bytes to write.
    Reply {
        /// The ID of the client to send to.
        client: ClientId,
        /// The reply or message.
        value: Value,
    },
    /// An event that a real sentinel would publish and log, such as `+sdown`. Subscribed clients receive it through a
    /// separate [`Reply`](Self::Reply).
    Event(Event),
    /// A request to run a script. Call [`Sentinel::script_finished`] when it exits.
    RunScript {
        /// The ID of this run.
        script: ScriptId,
        /// The path of the executable.
        path: String,
        /// The command-line arguments, without the path.
        args: Vec<String>,
    },
    /// A request to kill a script that has timed out. Its exit must still be reported with
    /// [`Sentinel::script_finished`].
    KillScript {
        /// The ID of the run to kill.
        script: ScriptId,
    },
    /// A request to resolve a hostname. Report the result with [`Sentinel::resolved`].
    Resolve {
        /// The hostname to resolve.
        host: String,
    },
    /// A request to exit immediately, after `SHUTDOWN` or for a crash set up by `SENTINEL SIMULATE-FAILURE`.
    Exit {
        /// The exit code: 0 for `SHUTDOWN`, 99 for a simulated crash.
        code: u8,
    },
    /// A diagnostic that explains a decision. Emitted only if [`Config::trace`] is set.
    Trace(Trace),
    /// A request to close a client's connection once the preceding replies are sent. The cause is `CLIENT KILL`, a
    /// deleted user or `maxclients`. The sentinel has already dropped the client's state.
    CloseClient {
        /// The ID of the client to disconnect.
        client: ClientId,
    },
}

debug_variants! {
    Output: Connect { link, address, kind, instance }, Close { link }, Send { link; argv }, Persist { ticket; lines },
    Reply { client, value }, RunScript { script, path, args }, KillScript { script }, Resolve { host }, Exit { code },
    CloseClient { client };
    Event, Trace
}

/// The exit status of a script.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(rename_all = "snake_case"))]
pub enum ScriptExit {
    /// An exit with this code: 0 is success, 1 requests a retry, and any other code fails without a retry.
    Code(u8),
    /// Termination by this signal. The script is retried.
    Signal(u8),
    /// A failure to start the script. It is not retried.
    NotStarted,
}
