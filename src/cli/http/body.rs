//! Reads the body of a request. Only `record` and `probe` accept one.

use std::io::{BufRead, Read, Write};

use super::request::{HEAD_BYTES_MAX, Head, ReadError, Rejection, malformed};

/// The largest request body, before and after decompression.
pub(in crate::cli) const BODY_BYTES_MAX: u64 = 64 << 20;

impl Rejection {
    pub(in crate::cli) fn too_large() -> Self {
        let mib = BODY_BYTES_MAX >> 20;
        Rejection::new(413, format!("the body exceeds {mib} MiB; lower OTEL_BSP_MAX_EXPORT_BATCH_SIZE"))
    }
}

impl Head {
    /// Reads the body that follows this head. Writes to `writer` only if the client waits for permission to send it.
    /// `reserve` is asked for the memory of each part, in bytes, before it is read.
    pub(in crate::cli) fn read_body(
        &self,
        reader: &mut impl BufRead,
        writer: &mut impl Write,
        mut reserve: impl FnMut(u64) -> Result<(), Rejection>,
    ) -> Result<Vec<u8>, ReadError> {
        let length = match (self.header("transfer-encoding"), self.header("content-length")) {
            (Some("chunked"), _) => None,
            (Some(_), _) => return Err(Rejection::new(501, "the only transfer encoding is chunked").into()),
            (None, length) => {
                Some(length.unwrap_or("0").parse().map_err(|_| malformed("Content-Length is not a number"))?)
            }
        };
        if length.is_some_and(|length| length > BODY_BYTES_MAX) {
            return Err(Rejection::too_large().into());
        }
        length.map_or(Ok(()), &mut reserve)?;
        if self.header("expect") == Some("100-continue") {
            writer.write_all(b"HTTP/1.1 100 Continue\r\n\r\n")?;
        }
        let mut body = Vec::with_capacity(length.unwrap_or(0) as usize);
        match length {
            Some(length) => append(reader, length, &mut body)?,
            None => append_chunks(reader, &mut body, reserve)?,
        }
        Ok(body)
    }
}

fn append(reader: &mut impl BufRead, length: u64, body: &mut Vec<u8>) -> Result<(), ReadError> {
    let read = reader.take(length).read_to_end(body)?;
    if read as u64 == length { Ok(()) } else { Err(ReadError::Disconnected) }
}

fn append_chunks(
    reader: &mut impl BufRead,
    body: &mut Vec<u8>,
    mut reserve: impl FnMut(u64) -> Result<(), Rejection>,
) -> Result<(), ReadError> {
    let invalid = || malformed("the chunked encoding is invalid");
    loop {
        let Ok(httparse::Status::Complete((_, length))) = httparse::parse_chunk_size(&line(reader)?) else {
            return Err(invalid());
        };
        if length == 0 {
            // Trailers end with an empty line.
            while line(reader)? != b"\r\n" {}
            return Ok(());
        }
        if length > BODY_BYTES_MAX - body.len() as u64 {
            return Err(Rejection::too_large().into());
        }
        reserve(length)?;
        append(reader, length, body)?;
        if line(reader)? != b"\r\n" {
            return Err(invalid());
        }
    }
}

fn line(reader: &mut impl BufRead) -> Result<Vec<u8>, ReadError> {
    let mut line = Vec::new();
    reader.take(HEAD_BYTES_MAX).read_until(b'\n', &mut line)?;
    if line.is_empty() { Err(ReadError::Disconnected) } else { Ok(line) }
}

#[cfg(test)]
mod tests {
    use std::io;

    use ceiling_tables::mutations;

    use super::*;

    const CHUNKED: &[u8] =
        b"POST /v1/traces?a HTTP/1.1\r\nTransfer-Encoding: Chunked\r\n\r\n2;x=y\r\nab\r\n1\r\nc\r\n0\r\nT: 1\r\n\r\n";

    fn body(mut bytes: &[u8]) -> Result<Vec<u8>, ReadError> {
        Head::read(&mut bytes)?.read_body(&mut bytes, &mut io::sink(), |_| Ok(()))
    }

    #[test]
    fn chunks_may_have_extensions_and_trailers() {
        assert_eq!(body(CHUNKED), Ok(b"abc".to_vec()));
    }

    #[test]
    fn a_request_that_is_cut_anywhere_has_no_body() {
        assert_eq!((0..CHUNKED.len()).find(|length| body(&CHUNKED[..*length]).is_ok()), None);
    }

    #[test]
    fn a_damaged_request_never_yields_more_than_was_sent() {
        for bytes in mutations(CHUNKED, 1, 2000) {
            assert!(body(&bytes).unwrap_or_default().len() < bytes.len());
        }
    }
}
