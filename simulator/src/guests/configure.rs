//! Checks the guests' settings, and applies them to a server.

use crate::base::error::Error;
use crate::base::time::Time;
use crate::kinds::Kind;
use crate::redis::{Redis, User};
use crate::scene::action::guest_setting::GuestSetting;

impl GuestSetting {
    pub(super) fn check(&self, kind: Kind) -> Result<(), Error> {
        let reason = match self {
            Self::Password(_) if kind == Kind::Revision => "etcd has no password setting; add users through its API",
            Self::MasterName(_) if kind != Kind::Sentinel => "only a master with sentinels has a name",
            Self::User(_) if kind == Kind::Revision => "etcd has no user setting; add users through its API",
            Self::User(line) => return User::parse(line).map(drop).map_err(Error::InvalidAction),
            Self::SentinelPassword(_) if kind != Kind::Sentinel => "only a world with sentinels has their password",
            _ => return Ok(()),
        };
        Err(Error::InvalidAction(reason.into()))
    }

    pub(crate) fn apply_to(&self, server: &mut Redis, now: Time) {
        match self {
            Self::Date(date_ms) => server.set_date(now, *date_ms),
            Self::Password(password) => server.configure_password(password),
            Self::User(line) => {
                if let Ok((name, user)) = User::parse(line) {
                    server.configure_user(&name, &user);
                }
            }
            Self::MasterName(_) | Self::Ports(_) | Self::SentinelPassword(_) => {}
        }
    }
}
