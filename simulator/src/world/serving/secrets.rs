//! Replaces the passwords in the actions and the output of a test.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use crate::cluster::action::ClusterAction;
use crate::guests::secrets::Secrets;
use crate::kinds::Deed;
use crate::redis::text;
use crate::scene::action::Action;
use crate::scene::action::guest::GuestAction;
use crate::scene::action::guest_setting::GuestSetting;
use crate::sentinel::action::SentinelAction;
use crate::world::World;

impl World {
    /// Returns a text, such as a program's output, with stand-ins for the passwords that this world's guests have used
    /// or were given. One of less than eight bytes is replaced only if it is the whole text.
    pub fn hide_passwords(&self, text: impl Into<String>) -> String {
        self.engine.guests.shared.secrets.in_text(&text.into())
    }

    /// Returns the value of a guests' setting, such as `password` or `user`, as the world's script has it.
    pub fn recorded_setting(&self, name: &str, value: &str) -> String {
        let mut secrets = self.engine.guests.shared.secrets.clone();
        match name {
            "password" | "sentinel-password" => text(&secrets.stand_in(value.as_bytes())),
            "user" => text(&secrets.in_user(value.as_bytes())),
            _ => value.to_string(),
        }
    }

    /// Replaces the passwords in an action that a user has given as text.
    pub(crate) fn hide_secrets(&mut self, action: &mut Action) {
        in_action(action, &mut self.engine.guests.shared.secrets);
    }

    /// Lets guests use the passwords of an action that has come from a script, and so is applied as it is.
    pub(crate) fn adopt_secrets(&mut self, action: &Action) {
        if matches!(
            action,
            Action::Guest(0, _) | Action::Deed(Deed::Sentinel(_) | Deed::Cluster(_))
        ) {
            self.engine
                .guests
                .shared
                .secrets
                .adopt(|secrets| in_action(&mut action.clone(), secrets));
        }
    }
}

fn in_action(action: &mut Action, secrets: &mut Secrets) {
    match action {
        Action::Guest(
            _,
            GuestAction::Set(GuestSetting::Password(password) | GuestSetting::SentinelPassword(password)),
        ) => {
            *password = secrets.stand_in(password);
        }
        Action::Guest(_, GuestAction::Set(GuestSetting::User(line))) => *line = secrets.in_user(line),
        Action::Deed(
            Deed::Sentinel(SentinelAction::Command { words, .. })
            | Deed::Cluster(ClusterAction::Machine(SentinelAction::Command { words, .. })),
        ) => *words = in_words(words.iter().map(String::as_str), secrets),
        Action::Shorthand(line) => {
            if let Some((role, command)) = line.strip_prefix("command ").and_then(|rest| rest.split_once(' ')) {
                *line = format!("command {role} {}", in_words(command.split(' '), secrets).join(" "));
            }
        }
        _ => {}
    }
}

fn in_words<'a>(words: impl Iterator<Item = &'a str>, secrets: &mut Secrets) -> Vec<String> {
    let mut argv = Vec::from_iter(words.map(Vec::from));
    secrets.in_command(&mut argv);
    argv.iter().map(|word| text(word)).collect()
}
