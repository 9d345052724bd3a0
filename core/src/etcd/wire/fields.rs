//! Untyped JSON for small responses, written field by field with the same encoding as typed messages.

use alloc::string::String;

use serde_json::{Map, Value};

use crate::etcd::api::ResponseHeader;
use crate::etcd::api::document::write;
use crate::etcd::api::json::{Field, Wrapped};

#[derive(Clone, Debug, Default)]
pub(crate) struct Fields(Map<String, Value>);

impl Fields {
    pub(crate) fn answer(header: ResponseHeader) -> Self {
        Self::default().with("header", &header)
    }

    pub(crate) fn with<T: Field>(mut self, name: &str, value: &T) -> Self {
        if !value.is_default() {
            self.0
                .insert(name.into(), serde_json::to_value(Wrapped(value)).unwrap_or_default());
        }
        self
    }

    pub(crate) fn with_text(self, name: &str, text: &str) -> Self {
        self.with(name, &String::from(text))
    }

    /// Adds a text even if it is empty.
    pub(crate) fn with_present(mut self, name: &str, text: &str) -> Self {
        self.0.insert(name.into(), text.into());
        self
    }

    pub(crate) fn with_object(mut self, name: &str, object: Self) -> Self {
        self.0.insert(name.into(), Value::Object(object.0));
        self
    }

    pub(crate) fn with_all(mut self, name: &str, items: impl IntoIterator<Item = Self>) -> Self {
        let mut items = items.into_iter().map(|item| Value::Object(item.0)).peekable();
        if items.peek().is_some() {
            self.0.insert(name.into(), items.collect());
        }
        self
    }

    pub(crate) fn text(&self) -> String {
        write(&self.0)
    }
}
