//! The table of what each command is bound to. Routing, retries and `may_be_done` read only these traits.

use super::connection::{Instead, Waits, instead_of, waits_of};
use super::{CommandFlag, CommandInfo, CommandName};

/// The context on which a command's meaning depends, beside its arguments and the data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Binding {
    #[default]
    None,
    /// It refers to the earlier writes of its connection.
    Connection,
    /// It acts on the server process that receives it. Its successor must not get it too.
    Node,
    /// Its cursor is valid only in the process that issued it.
    Cursor,
    /// It waits for entries after the newest one. A second attempt would skip those in between.
    Moment,
}

impl Binding {
    /// Returns whether the command keeps its meaning if it is sent again after a lost connection.
    pub(crate) fn survives_loss(self) -> bool {
        matches!(self, Self::None | Self::Cursor)
    }
}

/// The properties of a command that a client needs before sending it.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct CommandTraits {
    /// The name in the command table, or empty if the command is unknown.
    pub(crate) name: CommandName,
    pub(crate) arity: i8,
    /// The command's name and the alternative to it, if it would change the connection's state.
    pub(crate) instead: Option<(&'static str, Instead)>,
    pub(crate) waits: Waits,
    pub(crate) binding: Binding,
    /// Whether a replica may answer it.
    pub(crate) is_readonly: bool,
    /// Whether it can safely run twice.
    pub(crate) is_idempotent: bool,
    /// Whether it may change data that is replicated.
    pub(crate) may_write: bool,
    /// Whether a script or a module chooses its errors, possibly after a write.
    pub(crate) has_user_errors: bool,
    /// Whether it publishes a message, which a replica accepts and keeps to itself.
    pub(crate) is_publish: bool,
}

impl CommandTraits {
    /// Looks up a command. An unknown one counts as a script that writes.
    pub(crate) fn of<A: AsRef<[u8]>>(argv: &[A]) -> Self {
        let info = CommandInfo::find(argv).unwrap_or(&CommandInfo::UNKNOWN);
        let (name, waits, is_readonly) = (info.name, waits_of(argv), info.is_readonly());
        let binding = match name {
            "wait" | "waitaof" => Binding::Connection,
            // `ARSCAN` takes a range, and the cursor of `CLUSTERSCAN` identifies its node itself.
            "scan" | "hscan" | "sscan" | "zscan" => Binding::Cursor,
            "xread" if waits != Waits::No && argv.iter().any(|id| matches!(id.as_ref(), b"$" | b"+")) => {
                Binding::Moment
            }
            "client|kill" | "client|pause" | "client|unblock" | "cluster|failover" | "cluster|flushslots"
            | "cluster|replicate" | "cluster|reset" | "debug" | "failover" | "replicaof" | "shutdown" | "slaveof" => {
                Binding::Node
            }
            _ => Binding::None,
        };
        let has_user_errors = matches!(
            name,
            "" | "eval" | "eval_ro" | "evalsha" | "evalsha_ro" | "fcall" | "fcall_ro"
        );
        // The servers do not flag these as read-only.
        let is_query = matches!(name, "ping" | "echo" | "time" | "info" | "script|exists");
        Self {
            name,
            arity: info.arity,
            instead: instead_of(argv),
            waits,
            binding,
            is_readonly,
            is_idempotent: (is_readonly || is_query) && binding.survives_loss(),
            may_write: info.is(CommandFlag::Write) || name == "exec" || (has_user_errors && !is_readonly),
            has_user_errors,
            is_publish: matches!(name, "publish" | "spublish"),
        }
    }
}

/// Returns whether a command concerns the keys, scripts or functions of every shard. `SCRIPT KILL` is left out,
/// because on a shared connection it would wait behind its script.
#[cfg(feature = "client")]
pub(crate) fn spans_shards(name: CommandName) -> bool {
    matches!(
        name.split_once('|').unwrap_or((name, "")),
        ("dbsize" | "flushall" | "flushdb" | "keys" | "randomkey", _)
            | (
                "function" | "script",
                "delete" | "exists" | "flush" | "load" | "restore"
            )
    )
}

/// Returns whether a command's result would be incomplete if it reached only one shard.
#[cfg(feature = "client")]
pub(crate) fn needs_all_shards(name: CommandName) -> bool {
    spans_shards(name) || name == "scan"
}

/// Returns whether a channel, or one that a pattern may match, has keyspace events. Each node publishes only its own.
#[cfg(feature = "client")]
pub(crate) fn is_node_local(name: &[u8], is_pattern: bool) -> bool {
    let wildcard = name.iter().position(|byte| is_pattern && b"*?[\\".contains(byte));
    [&b"__keyspace@"[..], b"__keyevent@", b"__subkeyspace", b"__subkeyevent@"]
        .iter()
        .any(|prefix| name.starts_with(prefix) || wildcard.is_some_and(|at| prefix.starts_with(&name[..at])))
}

#[cfg(test)]
mod tests {
    use alloc::vec::Vec;

    use super::*;

    fn traits(command: &str) -> CommandTraits {
        CommandTraits::of(&Vec::from_iter(command.split([' ', '|'])))
    }

    #[test]
    fn every_command_agrees_with_its_servers_flags() {
        for info in CommandInfo::ALL {
            let traits = traits(&[info.name, "BLOCK 5"][..1 + usize::from(!info.has_subcommands())].join(" "));
            assert_eq!(
                traits.waits != Waits::No,
                info.is(CommandFlag::Blocking) || info.name == "wait",
                "{info}"
            );
            assert_eq!(traits.has_user_errors, info.is(CommandFlag::NoMandatoryKeys), "{info}");
            assert!(!(traits.may_write && traits.is_idempotent), "{info}");
            assert!(traits.binding != Binding::Node || info.is(CommandFlag::Admin), "{info}");
        }
    }

    #[test]
    fn xread_is_idempotent_unless_it_blocks_at_the_end_of_a_stream() {
        let forms = [
            "BLOCK 0 STREAMS a b 1-1 $",
            "BLOCK 0 STREAMS a +",
            "BLOCK 0 STREAMS a 1-1",
            "STREAMS a +",
        ];
        let repeatable = forms.map(|form| traits(&["XREAD", form].join(" ")).is_idempotent);
        assert_eq!(repeatable, [false, false, true, true]);
    }

    #[test]
    fn an_unknown_command_gets_the_cautious_answer() {
        let unknown = traits("JSON.SCAN a");
        assert!(unknown.may_write && unknown.has_user_errors && !unknown.is_idempotent && !unknown.is_readonly);
    }

    #[test]
    #[cfg(feature = "client")]
    fn patterns_that_can_match_keyspace_events_are_local_to_a_node() {
        for pattern in ["*", "__key*__:*", "__keyevent@0__:expired", "_[_]subkey*"] {
            assert!(is_node_local(pattern.as_bytes(), true), "{pattern}");
        }
        assert!(!is_node_local(b"*", false) && !is_node_local(b"__key", true) && !is_node_local(b"news*", true));
    }
}
