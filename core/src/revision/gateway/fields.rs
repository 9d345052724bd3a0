//! Untyped JSON for small messages, read and written field by field with the same encoding as typed messages.

use alloc::string::String;

use serde_json::{Map, Value};

use super::text::{InvalidMessage, read, write};
use crate::revision::ResponseHeader;
use crate::revision::json::{self, Field, Wrapped};

#[derive(Clone, Debug, Default)]
pub(super) struct Fields(Map<String, Value>);

impl Fields {
    pub(super) fn read(body: &[u8]) -> Result<Self, InvalidMessage> {
        read(body).map(Self)
    }

    pub(super) fn answer(header: ResponseHeader) -> Self {
        Self::default().with("header", &header)
    }

    /// Returns a field by its snake_case or camelCase name, or `null` if it is missing.
    pub(super) fn raw(&self, name: &str) -> &Value {
        let plain = |name: &str| name.replace('_', "").to_ascii_lowercase();
        let found = self.0.iter().find(|(known, _)| plain(known) == plain(name));
        found.map_or(&Value::Null, |(_, value)| value)
    }

    pub(super) fn get<T: Field + Default>(&self, name: &str) -> Result<T, InvalidMessage> {
        json::deserialize(self.raw(name).clone()).map_err(|error| InvalidMessage::of(&error))
    }

    /// Returns the index in `variants` of an enum field, which may be a name or a number.
    pub(super) fn variant(&self, name: &str, variants: &[&str]) -> Result<usize, InvalidMessage> {
        let value = self.raw(name);
        let found = (0..variants.len()).find(|index| value.is_null() || *value == variants[*index] || *value == *index);
        found.ok_or_else(|| InvalidMessage {
            reason: alloc::format!("{name} must be one of {variants:?}, found {value}"),
        })
    }

    pub(super) fn within(&self, name: &str) -> Option<Self> {
        self.raw(name).as_object().cloned().map(Self)
    }

    pub(super) fn with<T: Field>(mut self, name: &str, value: &T) -> Self {
        if !value.is_default() {
            self.0
                .insert(name.into(), serde_json::to_value(Wrapped(value)).unwrap_or_default());
        }
        self
    }

    pub(super) fn with_text(self, name: &str, text: &str) -> Self {
        self.with(name, &String::from(text))
    }

    pub(super) fn with_all(mut self, name: &str, items: impl IntoIterator<Item = Self>) -> Self {
        let mut items = items.into_iter().map(|item| Value::Object(item.0)).peekable();
        if items.peek().is_some() {
            self.0.insert(name.into(), items.collect());
        }
        self
    }

    pub(super) fn text(&self) -> String {
        write(&self.0)
    }
}
