//! RESP, the Redis wire protocol: RESP2 and RESP3, for clients and servers, with every type.
//!
//! | | reads | writes |
//! |---|---|---|
//! | a client | replies: [`Decoder`] | commands: [`try_encode_command`], [`encode_pipeline`], [`Prefix`] |
//! | a server | requests: [`RequestDecoder`] | replies: [`Encoder`] |
//!
//! A proxy, a recorder or a teaching tool uses both rows.
//!
//! # Contract
//!
//! A [`Decoder`] is a plain value. Feed it bytes as they arrive, in chunks of any size; then poll until it returns
//! `None`, which means that more bytes are needed. The same bytes give the same values, errors and offsets, however
//! they were split. An error persists until [`Decoder::reset`], because the stream cannot be resynchronized after it.
//!
//! ```
//! use quorate::resp::{Data, Decoder, try_encode_command};
//!
//! let mut request = Vec::new();
//! try_encode_command(&["HGETALL", "user:7"], &mut request)?;       // the bytes to send
//!
//! let mut decoder = Decoder::default();                            // 1. create it
//! for piece in [&b"%1\r\n$4\r\nna"[..], b"me\r\n$3\r\nAda\r\n:1"] {
//!     decoder.feed(piece);                                         // 2. feed the received bytes
//!     while let Some(reply) = decoder.poll()? {                    // 3. poll until there are no more replies
//!         if let Data::Map(mut pairs) = reply.data() {
//!             let (key, value) = pairs.next().unwrap();
//!             assert_eq!((key.as_bytes(), value.as_bytes()), (Some(&b"name"[..]), Some(&b"Ada"[..])));
//!         }
//!         assert_eq!(reply.to_string(), r#"{"name": "Ada"}"#);
//!     }
//! }
//! assert_eq!(decoder.buffered(), 2);                               // `:1` waits for the rest of its line
//! # Ok::<(), Box<dyn core::error::Error>>(())
//! ```
//!
//! # Reading a reply
//!
//! A reply is parsed once, into a flat tape of 16-byte tokens. There are two ways to read it: a [`View`], which borrows
//! from the decoder and copies nothing, and an owned [`Value`]. [`View::tokens`] and [`Decoder::tokens`] return each
//! token's offset, kind, depth and length, for protocol inspectors.
//!
//! - *Pushes* ([`Kind::Push`]) can arrive between replies at any time, so check [`View::is_push`] first. They are not
//!   replies to commands, except for subscription confirmations ([`View::is_confirmation`]). A push that a server wrote
//!   inside a reply is returned before that reply.
//! - *Attributes* belong to the value that follows them ([`View::attributes`]); they are never replies or elements.
//! - *Maps* keep their order and repeated keys; *strings* are bytes; *big numbers* stay text; *doubles* are read
//!   exactly.
//!
//! # Limits
//!
//! [`Limits`] bound depth, lengths, elements and bytes. No memory is allocated for a declared length, and nothing
//! recurses: memory and time are proportional to the bytes received.
//!
//! # Sources
//!
//! The RESP specification in the Redis documentation, the RESP3 specification (`antirez/RESP3`) for streamed types and
//! attributes, and the server's `networking.c` for requests. Where the two specifications differ, the decoder accepts
//! everything that a real server sends: exponents in doubles, a leading plus sign, `-nan`.

// Design decisions:
// - A reply is parsed once into a flat tape of positions, in preorder. Views, owned values and all bindings read it
//   without recursion. Tokens are adjacent, so only their ends are stored.
// - A fast scanner gives up on anything unusual, and a careful one rereads the token. Errors cost the common case
//   nothing, and do not depend on how input was split.
// - Unfinished work is resumed, and the buffer is compacted only when little moves. Time stays linear.
// - Copying, comparing, printing and encoding use one stream of events. Each is written once, for tapes and trees.
// - A reply with a push inside is reordered and parsed again. Only that rare reply pays.
// - The decoder has no protocol mode. Connections switch protocols, and proxies mix them.
// - It is strict where servers are, but accepts `+1`, exponents and `-nan`. Real servers send these.
// - `*-1` is distinct from `$-1` and `_`. A proxy must reproduce it.
// - Strings of up to 38 bytes are stored inline. Arrays of 32-byte strings decode twice as fast as with 22 bytes and an
//   arena.
// - The corpus compares a canonical text. All languages can print it. Tokens distinguish the types that print alike.
// - The core uses `memchr`. It finds the ends of long lines quickly.

#[cfg(feature = "codec")]
mod codec;
mod decoder;
mod encoder;
mod error;
mod limits;
mod links;
mod number;
mod request;
mod value;

#[cfg(feature = "codec")]
pub use codec::{Codec, CodecError};
pub use decoder::tape::{Kind, RawToken, Token, Tokens};
pub use decoder::view::{Attributes, Chunks, Data, Items, Pairs, View};
pub use decoder::{Batch, Decoder, State};
pub use encoder::argument::Argument;
#[cfg(feature = "client")]
pub(crate) use encoder::command::with_slices;
pub use encoder::command::{
    EmptyCommand, Prefix, PrefixError, encode_command, encode_pipeline, try_encode_command, write_command,
};
pub use encoder::{EncodeError, Encoder, Protocol};
pub use error::{CommitError, Error, ErrorKind};
pub use limits::Limits;
pub use links::{Links, NotTaken};
#[cfg(feature = "sentinel")]
pub(crate) use number::push_u64;
pub use request::inline::{UnbalancedQuotes, split_inline};
pub use request::{Args, Request, RequestDecoder, RequestError, RequestErrorKind, RequestLimits, RequestState};
pub use value::bytes::Bytes;
#[cfg(feature = "serde")]
pub use value::typed::TypeError;
pub use value::{Attributed, List, PairList, Value};
