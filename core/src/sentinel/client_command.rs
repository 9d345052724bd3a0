//! The `CLIENT` command.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;

use super::command::{Answer, Refusal, ok};
use super::server::{ClientId, Sentinel};
use super::syntax;
use crate::hash::{Pinned, Text};
use crate::resp::Value;

/// The names that connections have given themselves.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[cfg_attr(feature = "serde", derive(serde::Serialize, serde::Deserialize))]
#[cfg_attr(feature = "serde", serde(transparent))]
pub(super) struct ClientNames(BTreeMap<ClientId, Vec<u8>>);

impl ClientNames {
    pub(super) fn remove(&mut self, client: ClientId) {
        self.0.remove(&client);
    }
}

/// Left out of the state hash: every peer sets a name, and saved runs have hashes without them.
impl Pinned for ClientNames {
    fn write(&self, _: &mut Text) {}

    fn is_omitted(&self) -> bool {
        true
    }
}

impl Sentinel {
    /// Runs a subcommand that [`syntax::check`] has accepted.
    pub(super) fn client_subcommand(&mut self, client: ClientId, subcommand: &str, args: &[&[u8]]) -> Answer {
        match (subcommand, args) {
            ("setname", [name]) => self.set_client_name(client, name),
            ("getname", _) => {
                let name = self.client_names.0.0.get(&client);
                Ok(name.map_or(Value::Null, |name| Value::BulkString(name[..].into())))
            }
            ("id", _) => Ok(Value::Integer(client.cast_signed())),
            _ => Ok(syntax::help("CLIENT", syntax::CLIENT)),
        }
    }

    /// Sets a connection's name. An empty name removes it (`clientSetName`).
    pub(super) fn set_client_name(&mut self, client: ClientId, name: &[u8]) -> Answer {
        if !name.iter().all(u8::is_ascii_graphic) {
            return Err(Refusal::new(
                "ERR Client names cannot contain spaces, newlines or special characters.",
            ));
        }
        self.client_names.remove(client);
        if !name.is_empty() {
            self.client_names.0.0.insert(client, name.to_vec());
        }
        Ok(ok())
    }
}
