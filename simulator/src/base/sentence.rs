//! Sentences that a user interface can translate: a stable key, and the values that go into the text.

use alloc::string::{String, ToString};
use alloc::vec::Vec;
use core::fmt::Display;

/// A sentence, before its values are filled in.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Message {
    key: &'static str,
    template: &'static str,
    values: Vec<String>,
}

impl Message {
    /// Creates a message. `template` is the English text, with one `{}` for each value. Translations refer to the
    /// values by position, so a message whose values change needs a new key.
    #[inline(never)]
    pub(crate) fn new(key: &'static str, template: &'static str, values: &[&dyn Display]) -> Self {
        let values = values.iter().map(ToString::to_string).collect();
        Self { key, template, values }
    }

    /// Creates the message for an error that stopped a machine.
    pub(crate) fn fault(error: &str) -> Self {
        Self::new("fault", "{}", &[&error])
    }

    /// Returns the English sentence.
    pub(crate) fn text(&self) -> String {
        let mut values = self.values.iter();
        let mut text = String::new();
        for character in self.template.chars() {
            match character {
                '{' => text += values.next().map_or("", String::as_str),
                '}' => {}
                other => text.push(other),
            }
        }
        text
    }

    /// Returns the key and the values, separated by tabs. A tab in a value becomes a space.
    pub(crate) fn fields(&self) -> String {
        let mut fields = String::from(self.key);
        for value in &self.values {
            fields.push('\t');
            fields.extend(value.chars().map(|each| if each == '\t' { ' ' } else { each }));
        }
        fields
    }
}

#[cfg(test)]
mod tests {
    use super::Message;

    #[test]
    fn placeholders_and_tabs_in_values_are_not_interpreted() {
        let message = Message::new("key", "{} has {}", &[&"a{}\tb", &2]);
        assert_eq!(message.text(), "a{}\tb has 2");
        assert_eq!(message.fields(), "key\ta{} b\t2");
    }
}
