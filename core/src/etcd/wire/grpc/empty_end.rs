//! A `range_end` that is encoded although it is empty, as protobuf.js does.
//!
//! Up to 3.6, etcd's protobuf library decodes that to an empty slice instead of `nil`, and its index reads on from the
//! key. Writes are encoded again for the log, which drops the field.

use alloc::vec::Vec;

use super::encoding::{declare, decode};
use crate::etcd::api::{InvalidMessage, Request, RequestOp, retry};

declare! {
    Range {
        #[prost(bytes = "vec", optional, tag = 2)] range_end: Option<Vec<u8>>,
    }
    Compare {
        #[prost(bytes = "vec", optional, tag = 64)] range_end: Option<Vec<u8>>,
    }
    Operation {
        #[prost(message, optional, tag = 1)] range: Option<Range>,
    }
    Txn {
        #[prost(message, repeated, tag = 1)] compare: Vec<Compare>,
        #[prost(message, repeated, tag = 2)] success: Vec<Operation>,
        #[prost(message, repeated, tag = 3)] failure: Vec<Operation>,
    }
}

/// Makes those ranges of a read open-ended whose end is present and empty in `bytes`, the request's encoding.
pub(crate) fn open_ranges(request: &mut Request, bytes: &[u8]) -> Result<(), InvalidMessage> {
    let open = |range_end: &mut Vec<u8>, encoded: Option<Vec<u8>>| {
        if encoded.is_some() && range_end.is_empty() {
            range_end.push(0);
        }
    };
    match request {
        Request::Range(range) => open(&mut range.range_end, decode::<Range>(bytes)?.range_end),
        Request::Txn(txn) if retry::is_read_only(txn) => {
            let encoded: Txn = decode(bytes)?;
            for (compare, encoded) in txn.compare.iter_mut().zip(encoded.compare) {
                open(&mut compare.range_end, encoded.range_end);
            }
            let operations = txn.success.iter_mut().chain(&mut txn.failure);
            for (operation, encoded) in operations.zip(encoded.success.into_iter().chain(encoded.failure)) {
                if let (RequestOp::Range(range), Some(encoded)) = (operation, encoded.range) {
                    open(&mut range.range_end, encoded.range_end);
                }
            }
        }
        _ => {}
    }
    Ok(())
}
