//! Decompression of messages with the encoding `gzip` (RFC 1952).

use alloc::boxed::Box;
use alloc::format;
use alloc::vec::Vec;

use crc::{CRC_32_ISO_HDLC, Crc};
use miniz_oxide::inflate::TINFLStatus;
use miniz_oxide::inflate::core::inflate_flags::TINFL_FLAG_USING_NON_WRAPPING_OUTPUT_BUF as KEEPS_ALL_OUTPUT;
use miniz_oxide::inflate::core::{self as inflate, DecompressorOxide};

use crate::etcd::wire::limits::MAX_MESSAGE;
use crate::etcd::wire::status::ErrorStatus;

static CHECKSUM: Crc<u32> = Crc::<u32>::new(&CRC_32_ISO_HDLC);

// The flags of a header's optional fields.
const FHCRC: u8 = 2;
const FEXTRA: u8 = 4;
const FNAME: u8 = 8;
const FCOMMENT: u8 = 16;

/// Decompresses all members of a gzip stream. It stops as soon as the output exceeds [`MAX_MESSAGE`].
pub(crate) fn decompress(mut input: &[u8]) -> Result<Vec<u8>, ErrorStatus> {
    let invalid = |reason| ErrorStatus::new(13, format!("grpc: failed to decompress the received message: {reason}"));
    let (mut state, mut output, mut end) = (Box::<DecompressorOxide>::default(), Vec::new(), 0);
    loop {
        input = skip_header(input).ok_or_else(|| invalid("invalid header"))?;
        state.init();
        let (start, mut status) = (end, TINFLStatus::HasMoreOutput);
        while status == TINFLStatus::HasMoreOutput {
            if end == output.len() {
                output.resize((2 * end).clamp(1 << 10, MAX_MESSAGE + 1), 0);
            }
            let (read, written);
            (status, read, written) =
                inflate::decompress(&mut state, input, &mut output[start..], end - start, KEEPS_ALL_OUTPUT);
            (input, end) = (&input[read..], end + written);
            if end > MAX_MESSAGE {
                let message =
                    format!("grpc: received message after decompression larger than max ({end} vs. {MAX_MESSAGE})");
                return Err(ErrorStatus::new(8, message));
            }
        }
        if status != TINFLStatus::Done {
            return Err(invalid("invalid or incomplete data"));
        }
        let trailer = [CHECKSUM.checksum(&output[start..end]), (end - start) as u32].map(u32::to_le_bytes);
        input = (input.strip_prefix(trailer.as_flattened())).ok_or_else(|| invalid("invalid checksum"))?;
        if input.is_empty() {
            output.truncate(end);
            return Ok(output);
        }
    }
}

fn skip_header(input: &[u8]) -> Option<&[u8]> {
    let (&[0x1f, 0x8b, 8, flags, ..], mut rest) = input.split_first_chunk::<10>()? else {
        return None;
    };
    if flags & FEXTRA != 0 {
        let (length, extra) = rest.split_first_chunk()?;
        rest = extra.get(u16::from_le_bytes(*length).into()..)?;
    }
    for _ in 0..(flags & (FNAME | FCOMMENT)).count_ones() {
        rest = &rest[rest.iter().position(|byte| *byte == 0)? + 1..];
    }
    if flags & FHCRC != 0 {
        let checksum = CHECKSUM.checksum(&input[..input.len() - rest.len()]) as u16;
        rest = rest.strip_prefix(&checksum.to_le_bytes())?;
    }
    Some(rest)
}
