//! Serializes a command by name, because every build contains the table.

use alloc::string::String;

use serde::de::{Deserialize, Deserializer, Error};
use serde::ser::Serializer;

use super::{CommandInfo, CommandName};

pub(crate) fn serialize<S: Serializer>(command: &&'static CommandInfo, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.serialize_str(command.name)
}

pub(crate) fn deserialize<'de, D: Deserializer<'de>>(deserializer: D) -> Result<&'static CommandInfo, D::Error> {
    let name = String::deserialize(deserializer)?;
    if name.is_empty() {
        return Ok(&CommandInfo::UNKNOWN);
    }
    let index = CommandInfo::ALL.binary_search_by(|info| info.name.cmp(&name));
    index
        .map(|index| &CommandInfo::ALL[index])
        .map_err(|_| D::Error::custom("a known command name"))
}

/// Deserializes a command, and returns only its name.
pub(crate) fn name<'de, D: Deserializer<'de>>(deserializer: D) -> Result<CommandName, D::Error> {
    deserialize(deserializer).map(|command| command.name)
}
