//! Error responses, in the format of each etcd version's gateway.

use alloc::string::{String, ToString};

use serde::Serialize;

use super::text::Served;
use crate::etcd::api::document::write;
use crate::etcd::api::{Error, InvalidMessage, Profile};
use crate::etcd::store::AuthError;

/// A gRPC error status.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ErrorStatus {
    pub(crate) code: u32,
    pub(crate) message: String,
}

impl ErrorStatus {
    pub(crate) fn new(code: u32, message: impl Into<String>) -> Self {
        let message = message.into();
        Self { code, message }
    }

    pub(crate) fn not_found() -> Self {
        Self::new(5, "Not Found")
    }

    pub(crate) fn served(&self, profile: Profile) -> Served {
        // The mapping is gRPC-gateway's (`HTTPStatusFromCode`).
        let status = match self.code {
            5 => 404,
            7 => 403,
            16 => 401,
            8 => 429,
            12 => 501,
            14 => 503,
            9 if profile == Profile::V3_4 => 412,
            3 | 9 | 11 => 400,
            _ => 500,
        };
        /// A struct rather than a map, so that the field order does not depend on the features of `serde_json`.
        #[derive(Serialize)]
        struct Body<'a> {
            #[serde(skip_serializing_if = "Option::is_none")]
            error: Option<&'a str>,
            code: u32,
            message: &'a str,
        }
        let (code, message) = (self.code, &*self.message);
        let error = (!matches!(profile, Profile::V3_6 | Profile::V3_7)).then_some(message);
        let body = write(&Body { error, code, message });
        Served { status, body }
    }
}

impl From<Error> for ErrorStatus {
    fn from(error: Error) -> Self {
        Self::new(error.grpc_code(), error.to_string())
    }
}

impl From<InvalidMessage> for ErrorStatus {
    fn from(error: InvalidMessage) -> Self {
        Self::new(3, error.to_string())
    }
}

impl From<AuthError> for ErrorStatus {
    fn from(error: AuthError) -> Self {
        let code = match error {
            AuthError::PermissionDenied => 7,
            AuthError::InvalidAuthMgmt => 3,
            _ => 9,
        };
        Self::new(code, error.to_string())
    }
}

impl Served {
    pub(crate) fn of(answer: Result<String, ErrorStatus>, profile: Profile) -> Self {
        answer.map_or_else(|status| status.served(profile), |body| Self { status: 200, body })
    }
}
