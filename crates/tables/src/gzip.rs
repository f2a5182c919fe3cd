//! Decompresses all members of a gzip file as one stream, like `gzip --decompress`.
//!
//! Logs that are compressed incrementally have several members. Tapes and block devices pad the last block with zeros,
//! which are ignored. `MultiGzDecoder` would report those zeros like a damaged or truncated member.

use std::io::{self, BufRead, Read};

use flate2::bufread::GzDecoder;

/// A reader that decompresses the members of a gzip file one after the other.
pub(super) struct Members<Compressed> {
    /// The current member; `None` after the last.
    member: Option<GzDecoder<Compressed>>,
}

impl<Compressed: BufRead> Members<Compressed> {
    /// Starts before the first member.
    pub(super) fn new(compressed: Compressed) -> Self {
        Members { member: Some(GzDecoder::new(compressed)) }
    }
}

impl<Compressed: BufRead> Read for Members<Compressed> {
    fn read(&mut self, target: &mut [u8]) -> io::Result<usize> {
        while let Some(member) = &mut self.member {
            let size = member.read(target)?;
            if size > 0 || target.is_empty() {
                return Ok(size);
            }
            let mut compressed =
                self.member.take().expect("the loop condition ensures a current member").into_inner();
            self.member = has_more(&mut compressed)?.then(|| GzDecoder::new(compressed));
        }
        Ok(0)
    }
}

/// Skips zeros, and returns whether anything else follows.
fn has_more(compressed: &mut impl BufRead) -> io::Result<bool> {
    loop {
        let bytes = compressed.fill_buf()?;
        if bytes.is_empty() {
            return Ok(false);
        }
        let zero_count = bytes.iter().take_while(|byte| **byte == 0).count();
        let is_padding = zero_count == bytes.len();
        compressed.consume(zero_count);
        if !is_padding {
            return Ok(true);
        }
    }
}
