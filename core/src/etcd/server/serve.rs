//! Serves the gateway's JSON requests from a store, without HTTP.

use alloc::string::String;

use super::about::About;
use crate::etcd::api::document::UnknownNames;
use crate::etcd::api::{Ask, InvalidMessage, Response, StreamId};
use crate::etcd::store::Store;
use crate::etcd::wire::status::ErrorStatus;
use crate::etcd::wire::text::{Served, canonical, read_request, read_watch, with_short_nested_headers};

impl Store {
    /// Handles a `POST` of `body` to `path` as etcd's gateway does, so that a store can replace a cluster for an etcd
    /// client, with or without an HTTP server. Use [`serve_watch`](Self::serve_watch) for watches. Locks, elections and
    /// users need a [`Gateway`](crate::revision::gateway::Gateway). `now` is in milliseconds.
    ///
    /// Requests over 1.5 MiB are rejected, as in etcd by default; [`apply`](Self::apply) has no limit. Granting a lease
    /// here marks the store as standalone, as [`lease_grant`](Self::lease_grant) does.
    ///
    /// ```
    /// use quorate::revision::{Config, Store};
    ///
    /// let mut store = Store::new(Config::default());
    /// let put = store.serve("/v3/kv/put", br#"{"key": "Zm9v", "value": "YmFy"}"#, 0);
    /// assert_eq!(put.body, r#"{"header":{"revision":"2"}}"#);
    /// assert_eq!(store.serve("/v3/kv/put", b"{}", 0).status, 400);
    /// ```
    pub fn serve(&mut self, path: &str, body: &[u8], now: u64) -> Served {
        Served::of(self.answer_text(&canonical(path), body, now), self.config.profile)
    }

    fn answer_text(&mut self, path: &str, body: &[u8], now: u64) -> Result<String, ErrorStatus> {
        let Some(request) = read_request(path, body, UnknownNames::of(self.config.profile))? else {
            return About::standalone(self, "http://localhost:2379").answer(self, path, body, None);
        };
        let response = with_short_nested_headers(self.apply(&request, now)?);
        if matches!(response, Response::LeaseGrant(_)) {
            self.mark_standalone();
        }
        Ok(request.write_answer(&response, self.config.profile))
    }

    /// Handles a client's JSON message on a `/v3/watch` stream: a `create_request`, `cancel_request` or
    /// `progress_request`. Responses come from [`poll`](Self::poll); encode them with
    /// [`WatchResponse::to_json`](crate::revision::WatchResponse::to_json).
    ///
    /// # Errors
    /// [`InvalidMessage`].
    pub fn serve_watch(&mut self, stream: StreamId, body: &[u8]) -> Result<(), InvalidMessage> {
        read_watch(body, UnknownNames::of(self.config.profile)).map(|ask| self.handle_watch_message(stream, &ask))
    }

    pub(super) fn handle_watch_message(&mut self, stream: StreamId, ask: &Ask) {
        match ask {
            Ask::Watch(request) => self.watch(stream, request),
            Ask::Cancel(id) => _ = self.cancel_watch(stream, *id),
            Ask::Progress => self.request_progress(stream),
            Ask::Close => self.close_stream(stream),
            Ask::Pause => self.pause_stream(stream),
            Ask::Resume => self.resume_stream(stream),
            Ask::Call(_) | Ask::Other { .. } => {}
        }
    }
}
