//! Size limits. etcd measures a request's protobuf encoding, not the JSON.

use alloc::vec::Vec;

use super::status::ErrorStatus;
use crate::etcd::api::{DeleteRangeRequest, Error, PutRequest, RangeRequest, Request, RequestOp, TxnRequest, retry};

/// The maximum size of a log entry in bytes (`--max-request-bytes`), and an entry's overhead around its request.
const MAX_ENTRY: usize = 3 << 19;
const ENTRY_OVERHEAD: usize = 18;
/// The maximum size of a gRPC message: `MAX_ENTRY` plus `grpcOverheadBytes`.
pub(crate) const MAX_MESSAGE: usize = MAX_ENTRY + (512 << 10);
/// The maximum size of a JSON request: enough for the largest message in base64, plus whitespace.
pub(crate) const MAX_TEXT: usize = 4 * MAX_MESSAGE;
/// The maximum size of a member's JSON response, or of one message of a stream.
pub(crate) const MAX_RESPONSE: usize = 1 << 30;
pub(crate) const LONG_RESPONSE: &str = "the response is larger than the limit of 1 GiB";
/// The size of the responses to pipelined requests, from one input, after which further requests are refused.
pub(crate) const MAX_PIPELINED: usize = 256 << 20;
pub(crate) const LONG_PIPELINE: &str = "the responses to pipelined requests exceed the limit of 256 MiB";
/// The levels of transactions inside a transaction, over gRPC and at a proxy. The JSON response to a deeper one has
/// more levels than the parser reads.
const MAX_NESTING: usize = 40;

pub(crate) fn check_nesting(request: &Request) -> Result<(), ErrorStatus> {
    fn exceeds(txn: &TxnRequest, levels: usize) -> bool {
        let mut operations = txn.success.iter().chain(&txn.failure);
        operations.any(|operation| matches!(operation, RequestOp::Txn(txn) if levels == 0 || exceeds(txn, levels - 1)))
    }
    match request {
        Request::Txn(txn) if exceeds(txn, MAX_NESTING) => {
            let message = alloc::format!("transactions exceed the limit of {MAX_NESTING} levels");
            Err(ErrorStatus::new(3, message))
        }
        _ => Ok(()),
    }
}

pub(crate) fn check(request: &Request) -> Result<(), ErrorStatus> {
    let (size, is_logged) = match request {
        Request::Range(request) => (range(request), false),
        Request::Put(request) => (put(request), true),
        Request::DeleteRange(request) => (delete(request), true),
        Request::Txn(request) => (txn(request), !retry::is_read_only(request)),
        _ => return Ok(()),
    };
    if size > MAX_MESSAGE {
        return Err(too_large(size));
    }
    match is_logged && size + ENTRY_OVERHEAD > MAX_ENTRY {
        true => Err(Error::RequestTooLarge.into()),
        false => Ok(()),
    }
}

pub(crate) fn too_large(size: usize) -> ErrorStatus {
    let message = alloc::format!("grpc: received message larger than max ({size} vs. {MAX_MESSAGE})");
    ErrorStatus::new(8, message)
}

fn varint(value: u64) -> usize {
    (value | 1).ilog2() as usize / 7 + 1
}

fn nested(size: usize) -> usize {
    1 + varint(size as u64) + size
}

fn message(bytes: &[&Vec<u8>], numbers: &[i64]) -> usize {
    let bytes = bytes
        .iter()
        .filter(|bytes| !bytes.is_empty())
        .map(|bytes| nested(bytes.len()));
    let numbers = numbers
        .iter()
        .filter(|number| **number != 0)
        .map(|number| 1 + varint(number.cast_unsigned()));
    bytes.chain(numbers).sum()
}

fn range(request: &RangeRequest) -> usize {
    message(&[&request.key, &request.range_end], &[request.limit, request.revision])
}

fn put(request: &PutRequest) -> usize {
    message(
        &[&request.key, &request.value],
        &[request.lease, request.prev_kv.into(), request.ignore_lease.into()],
    )
}

fn delete(request: &DeleteRangeRequest) -> usize {
    message(&[&request.key, &request.range_end], &[request.prev_kv.into()])
}

/// Returns a transaction's encoded size. The JSON parser's depth limit bounds the recursion.
fn txn(request: &TxnRequest) -> usize {
    let conditions = request.compare.iter().map(|it| {
        let numbers = [
            it.target as i64,
            it.result as i64,
            it.version,
            it.create_revision,
            it.mod_revision,
            it.lease,
        ];
        message(&[&it.key, &it.range_end, &it.value], &numbers)
    });
    let ops = request.success.iter().chain(&request.failure).map(|op| match op {
        RequestOp::Range(request) => nested(range(request)),
        RequestOp::Put(request) => nested(put(request)),
        RequestOp::DeleteRange(request) => nested(delete(request)),
        RequestOp::Txn(request) => nested(txn(request)),
        RequestOp::Nothing => 0,
    });
    conditions.chain(ops).map(nested).sum()
}
