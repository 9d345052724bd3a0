//! One gRPC call. It translates between an HTTP/2 stream and the backend's frames.

use std::task::{Context, Poll, Waker};

use bytes::Bytes;
use h2::server::SendResponse;
use h2::{RecvStream, SendStream};
use http::header::CONTENT_TYPE;
use http::{HeaderMap, HeaderValue, Request, Response};
use quorate::revision::gateway::grpc::{Frame, FrameDecoder, METADATA};

pub(crate) struct Call {
    /// The request's body, until it has ended.
    request: Option<RecvStream>,
    response: Responder,
    /// The frames that the backend has not got yet.
    unsent: Vec<u8>,
    frames: FrameDecoder,
    /// Whether the backend waits for the client to have room for the response so far.
    is_flushing: bool,
    waker: Waker,
}

enum Responder {
    Head(SendResponse<Bytes>),
    Body(SendStream<Bytes>),
    Done,
}

impl Call {
    pub(crate) fn new(request: Request<RecvStream>, response: SendResponse<Bytes>, waker: Waker) -> Self {
        let mut head = request.uri().path().to_owned();
        for name in METADATA {
            if let Some(value) = request.headers().get(name) {
                head += &format!("\n{name}: {}", String::from_utf8_lossy(value.as_bytes()));
            }
        }
        let mut unsent = Vec::new();
        Frame::Head(&head).encode(&mut unsent);
        Self {
            request: Some(request.into_body()),
            response: Responder::Head(response),
            unsent,
            frames: FrameDecoder::default(),
            is_flushing: false,
            waker,
        }
    }

    /// Returns the new frames for the backend, or `None` if the client has cancelled the call.
    pub(crate) fn poll(&mut self) -> Option<Vec<u8>> {
        let mut context = Context::from_waker(&self.waker);
        let reset = match &mut self.response {
            Responder::Head(response) => response.poll_reset(&mut context),
            Responder::Body(stream) => stream.poll_reset(&mut context),
            Responder::Done => return Some(Vec::new()),
        };
        if reset.is_ready() {
            return None;
        }
        while let Some(request) = &mut self.request
            && let Poll::Ready(data) = request.poll_data(&mut context)
        {
            if let Some(data) = data.transpose().ok()? {
                request.flow_control().release_capacity(data.len()).ok()?;
                Frame::Data(&data).encode(&mut self.unsent);
            } else {
                Frame::End.encode(&mut self.unsent);
                self.request = None;
            }
        }
        if let (true, Responder::Body(stream)) = (self.is_flushing, &mut self.response) {
            // h2 grants capacity only beyond the data that it has buffered.
            stream.reserve_capacity(1);
            while stream.capacity() == 0 && matches!(stream.poll_capacity(&mut context), Poll::Ready(Some(Ok(_)))) {}
            if stream.capacity() > 0 {
                stream.reserve_capacity(0);
                self.is_flushing = false;
                Frame::Flush.encode(&mut self.unsent);
            }
        }
        Some(std::mem::take(&mut self.unsent))
    }

    /// Handles the backend's frames. Sending fails only on a stream that was reset, which `poll` notices.
    pub(crate) fn respond(&mut self, bytes: &[u8]) {
        self.frames.feed(bytes);
        while let Some(frame) = self.frames.poll() {
            match frame {
                Frame::Data(data) => _ = self.response.send_data(data),
                Frame::Status { code, message } => _ = self.response.send_status(code, message),
                Frame::Flush => self.is_flushing = true,
                _ => {}
            }
        }
    }
}

impl Responder {
    fn send_data(&mut self, data: &[u8]) -> Result<(), h2::Error> {
        if let Self::Head(response) = self {
            *self = Self::Body(response.send_response(head(HeaderMap::new()), false)?);
        }
        match self {
            Self::Body(stream) => stream.send_data(Bytes::copy_from_slice(data), false),
            Self::Head(_) | Self::Done => Ok(()),
        }
    }

    fn send_status(&mut self, code: u8, message: &str) -> Result<(), h2::Error> {
        let mut trailers = HeaderMap::new();
        trailers.insert("grpc-status", u16::from(code).into());
        if let Some(message) = HeaderValue::from_str(message)
            .ok()
            .filter(|message| !message.is_empty())
        {
            trailers.insert("grpc-message", message);
        }
        match std::mem::replace(self, Self::Done) {
            Self::Head(mut response) => response.send_response(head(trailers), true).map(drop),
            Self::Body(mut stream) => stream.send_trailers(trailers),
            Self::Done => Ok(()),
        }
    }
}

fn head(mut headers: HeaderMap) -> Response<()> {
    headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/grpc"));
    let mut response = Response::new(());
    *response.headers_mut() = headers;
    response
}
