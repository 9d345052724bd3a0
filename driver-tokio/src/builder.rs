//! The settings of a client that do not fit in a URL.

use std::fmt;
use std::future::Future;
use std::sync::Arc;

use quorate::client::Config;

use crate::credentials::{Credentials, Provider};
use crate::link::Tls;
use crate::{Error, Owner, Redis};

/// Creates a client with TLS settings, a credential provider or telemetry.
#[derive(Clone)]
#[must_use]
pub struct Builder {
    config: Config,
    tls: Option<Tls>,
    sentinel_tls: Option<Tls>,
    provider: Option<Provider>,
    #[cfg(feature = "opentelemetry")]
    telemetry: Option<crate::Telemetry>,
}

impl fmt::Debug for Builder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Builder")
            .field("config", &self.config)
            .finish_non_exhaustive()
    }
}

impl Builder {
    /// Starts from the given settings.
    pub fn new(config: Config) -> Self {
        Self {
            config,
            tls: None,
            sentinel_tls: None,
            provider: None,
            #[cfg(feature = "opentelemetry")]
            telemetry: None,
        }
    }

    /// Starts from a URL, which [`Config::from_url`] parses.
    ///
    /// # Errors
    /// [`Error::Url`] if the URL is invalid.
    pub fn from_url(url: &str) -> Result<Self, Error> {
        Ok(Self::new(Config::from_url(url)?))
    }

    /// Turns TLS on with these settings. Sentinels get them too, unless they have their own.
    #[cfg(feature = "tls")]
    pub fn tls(mut self, tls: Arc<crate::rustls::ClientConfig>) -> Self {
        self.tls = Some(tls.into());
        self
    }

    /// Turns TLS on for sentinels, with these settings.
    #[cfg(feature = "tls")]
    pub fn sentinel_tls(mut self, tls: Arc<crate::rustls::ClientConfig>) -> Self {
        self.sentinel_tls = Some(tls.into());
        self
    }

    /// Sets the credential provider. It is called before the first connection, when a server refuses its last answer,
    /// and before that answer's [lifetime](Credentials::with_lifetime) ends. The text of its error appears in the
    /// client's errors and events, so it must not contain a secret.
    pub fn credentials<F, E>(mut self, provider: impl Fn() -> F + Send + Sync + 'static) -> Self
    where
        F: Future<Output = Result<Credentials, E>> + Send + 'static,
        E: fmt::Display,
    {
        self.provider = Some(Provider::new(provider));
        self
    }

    /// Gives each command, script, pipeline and transaction a span and a duration, and exports the statistics.
    #[cfg(feature = "opentelemetry")]
    pub fn telemetry(mut self, telemetry: crate::Telemetry) -> Self {
        self.telemetry = Some(telemetry);
        self
    }

    /// Creates the client. It connects on the first command.
    ///
    /// # Errors
    /// [`Error::Url`] if the settings contradict each other.
    ///
    /// # Panics
    /// Outside of a tokio runtime, as [`tokio::spawn`] does.
    pub fn build(self) -> Result<Redis, Error> {
        let mut config = self.config.with_tls(self.tls.is_some(), self.sentinel_tls.is_some())?;
        if self.provider.is_some() {
            config = config.with_credential_provider()?;
        }
        let tls = self.tls.unwrap_or_default();
        let sentinel_tls = self.sentinel_tls.unwrap_or_else(|| tls.clone());
        #[allow(unused_mut, reason = "only one feature changes it")]
        let mut owner = Owner::spawn_driver(config, tls, sentinel_tls, self.provider);
        #[cfg(feature = "opentelemetry")]
        if let Some(telemetry) = self.telemetry {
            owner.1 = Some(telemetry.attach(&owner.0));
        }
        Ok(Redis(Arc::new(owner)))
    }
}
