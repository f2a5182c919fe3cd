//! The binary format of a cache file: a header, followed by records with checksums.
//!
//! ```text
//! file    "ceiling-cells 1\n"  32 bytes: blake3 of the sources  32 bytes: blake3 of the self-test  record…
//! record  length as u32  its complement  32 bytes: key  length bytes: payload  8 bytes: blake3 of key and payload
//! ```
//! Numbers are little-endian.

use std::io;
use std::io::{ErrorKind, Read};

use crate::run::Key;

/// The first bytes of every cache file in this format.
const MAGIC: &[u8; 16] = b"ceiling-cells 1\n";

/// The first bytes of a cache file of any version.
pub(super) const MAGIC_OF_ANY_FORMAT: &[u8] = b"ceiling-cells ";

pub(super) const HEADER_BYTES: usize = MAGIC.len() + 32 + 32;

/// The size of a record without its payload.
const FRAME_BYTES: usize = LENGTH_BYTES + KEY_BYTES + CHECK_BYTES;
const LENGTH_BYTES: usize = 8;
const KEY_BYTES: usize = 32;
const CHECK_BYTES: usize = 8;

/// Identifies a build of the simulator and its numerical behavior on a machine.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Program {
    /// The hash of the source files that affect results.
    pub sources: [u8; 32],
    /// The hash of the results of a small scenario. Machines that compute identical results have the same hash.
    pub self_test: [u8; 32],
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Record {
    pub(super) key: Key,
    pub(super) payload: Vec<u8>,
}

/// The result of reading one record.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Next {
    Record(Record),
    /// The end of the file.
    End,
    /// An incomplete record at the end of the file, left by a killed writer.
    Torn,
    /// A record whose length or checksum is wrong.
    Damaged,
}

impl Program {
    /// The header of the cache files that this program writes.
    pub(super) fn header(&self) -> Vec<u8> {
        [MAGIC.as_slice(), &self.sources, &self.self_test].concat()
    }

    /// Parses a header. Returns `None` if the format is unknown or the header is truncated.
    pub(super) fn of_header(header: &[u8]) -> Option<Program> {
        let (sources, rest) = header.strip_prefix(MAGIC)?.split_first_chunk()?;
        let (self_test, _) = rest.split_first_chunk()?;
        Some(Program { sources: *sources, self_test: *self_test })
    }
}

/// Encodes a record. Returns `None` if the payload's length does not fit in a `u32`.
pub(super) fn record(key: &Key, payload: &[u8]) -> Option<Vec<u8>> {
    let length = u32::try_from(payload.len()).ok()?;
    let mut bytes = Vec::with_capacity(payload.len() + FRAME_BYTES);
    bytes.extend(length.to_le_bytes());
    bytes.extend((!length).to_le_bytes());
    bytes.extend(key.0);
    bytes.extend(payload);
    bytes.extend(check(key, payload));
    Some(bytes)
}

/// Returns the size of a record with `payload_bytes` of payload, and the offset of the payload in it.
pub(super) fn extent(payload_bytes: usize) -> (u64, u64) {
    ((payload_bytes + FRAME_BYTES) as u64, (LENGTH_BYTES + KEY_BYTES) as u64)
}

/// Reads the next record from `bytes`, of which `remaining` are unread.
pub(super) fn next(bytes: &mut impl Read, remaining: u64) -> io::Result<Next> {
    if remaining == 0 {
        return Ok(Next::End);
    }
    let mut head = [0; LENGTH_BYTES];
    if !try_fill(bytes, &mut head)? {
        return Ok(Next::Torn);
    }
    let [length, complement] =
        [0, 4].map(|at| u32::from_le_bytes([head[at], head[at + 1], head[at + 2], head[at + 3]]));
    if length != !complement {
        return Ok(Next::Damaged);
    }
    let (whole, _) = extent(length as usize);
    if whole > remaining {
        return Ok(Next::Torn);
    }
    let (mut key, mut payload, mut found) = ([0; KEY_BYTES], vec![0; length as usize], [0; CHECK_BYTES]);
    for buffer in [key.as_mut_slice(), &mut payload, &mut found] {
        if !try_fill(bytes, buffer)? {
            return Ok(Next::Torn);
        }
    }
    let key = Key(key);
    Ok(match check(&key, &payload) == found {
        true => Next::Record(Record { key, payload }),
        false if whole == remaining => Next::Torn,
        false => Next::Damaged,
    })
}

/// Fills `buffer`. Returns `false` if the file ends first.
fn try_fill(bytes: &mut impl Read, buffer: &mut [u8]) -> io::Result<bool> {
    match bytes.read_exact(buffer) {
        Err(error) if error.kind() == ErrorKind::UnexpectedEof => Ok(false),
        outcome => outcome.map(|()| true),
    }
}

fn check(key: &Key, payload: &[u8]) -> [u8; CHECK_BYTES] {
    let mut hasher = blake3::Hasher::new();
    hasher.update(&key.0).update(payload);
    let mut check = [0; CHECK_BYTES];
    hasher.finalize_xof().fill(&mut check);
    check
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: Key = Key([7; 32]);

    fn read(bytes: &[u8]) -> Next {
        next(&mut &*bytes, bytes.len() as u64).expect("reading from memory cannot fail")
    }

    #[test]
    fn a_record_round_trips() {
        let whole = record(&KEY, b"payload").expect("the payload fits");
        assert_eq!(read(&whole), Next::Record(Record { key: KEY, payload: b"payload".to_vec() }));
        let (bytes, begins_at) = extent(7);
        assert_eq!((bytes, &whole[begins_at as usize..][..7]), (whole.len() as u64, b"payload".as_slice()));
    }

    #[test]
    fn a_record_truncated_anywhere_is_torn() {
        let whole = record(&KEY, b"payload").expect("the payload fits");
        assert_eq!(read(&[]), Next::End);
        assert!((1..whole.len()).all(|length| read(&whole[..length]) == Next::Torn));
    }

    #[test]
    fn a_flipped_bit_before_the_last_record_is_detected() {
        let whole = record(&KEY, b"payload").expect("the payload fits");
        for bit in 0..8 * whole.len() {
            let mut bytes = [whole.clone(), whole.clone()].concat();
            bytes[bit / 8] ^= 1 << (bit % 8);
            assert_eq!(read(&bytes), Next::Damaged, "bit {bit}");
        }
    }

    #[test]
    fn a_header_identifies_the_program() {
        let program = Program { sources: [1; 32], self_test: [2; 32] };
        let header = program.header();
        assert_eq!(header.len(), HEADER_BYTES);
        assert_eq!(Program::of_header(&header), Some(program));
        assert_eq!(Program::of_header(&header[..HEADER_BYTES - 1]), None);
        assert_eq!(Program::of_header(&[&b"x"[..], &header[1..]].concat()), None);
    }
}
