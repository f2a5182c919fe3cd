//! Reads HTTP/1.1 requests from a connection. The messages of rejections address the OTLP exporters of `record`.

use std::io::{self, BufRead, Read, Write};

/// The largest request body, before and after decompression.
pub(in crate::cli) const BODY_BYTES_MAX: u64 = 64 << 20;
const HEAD_BYTES_MAX: u64 = 64 << 10;
const HEADER_COUNT_MAX: usize = 128;

/// Why a request is not accepted. The message never quotes the request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(in crate::cli) struct Rejection {
    pub(in crate::cli) status: u16,
    pub(in crate::cli) message: String,
}

/// Why a request could not be read.
#[derive(Debug, PartialEq, Eq)]
pub(in crate::cli) enum ReadError {
    /// The client closed the connection, or stalled.
    Disconnected,
    Rejected(Rejection),
}

/// The request line and the headers.
#[derive(Debug)]
pub(in crate::cli) struct Head {
    pub(in crate::cli) method: String,
    /// The path without the query.
    pub(in crate::cli) path: String,
    /// The text after `?`, which may be empty.
    pub(in crate::cli) query: String,
    is_version_1_1: bool,
    /// Names and values in lowercase.
    headers: Vec<(String, String)>,
}

impl Rejection {
    pub(in crate::cli) fn new(status: u16, message: impl Into<String>) -> Self {
        Rejection { status, message: message.into() }
    }

    pub(in crate::cli) fn too_large() -> Self {
        let mib = BODY_BYTES_MAX >> 20;
        Rejection::new(413, format!("the body exceeds {mib} MiB; lower OTEL_BSP_MAX_EXPORT_BATCH_SIZE"))
    }
}

impl From<io::Error> for ReadError {
    fn from(_: io::Error) -> Self {
        ReadError::Disconnected
    }
}

impl From<Rejection> for ReadError {
    fn from(rejection: Rejection) -> Self {
        ReadError::Rejected(rejection)
    }
}

fn malformed(message: &str) -> ReadError {
    Rejection::new(400, message).into()
}

impl Head {
    pub(in crate::cli) fn read(reader: &mut impl BufRead) -> Result<Head, ReadError> {
        // The first byte of a TLS handshake.
        if reader.fill_buf()?.first() == Some(&0x16) {
            return Err(malformed("the client uses TLS; use an http:// endpoint"));
        }
        let (mut bytes, mut reader) = (Vec::new(), reader.take(HEAD_BYTES_MAX));
        loop {
            if reader.read_until(b'\n', &mut bytes)? == 0 {
                let too_long = Rejection::new(431, "the headers are too long");
                return Err(if reader.limit() == 0 { too_long.into() } else { ReadError::Disconnected });
            }
            if bytes.starts_with(b"PRI * HTTP/2") {
                return Err(malformed("the client uses gRPC or HTTP/2; use the OTLP/HTTP exporter"));
            }
            let mut headers = [httparse::EMPTY_HEADER; HEADER_COUNT_MAX];
            let mut request = httparse::Request::new(&mut headers);
            if request
                .parse(&bytes)
                .map_err(|_| malformed("the request is not valid HTTP/1.1"))?
                .is_complete()
            {
                return Ok(Head::of(&request));
            }
        }
    }

    fn of(request: &httparse::Request<'_, '_>) -> Head {
        let lowercase = |header: &httparse::Header<'_>| {
            (header.name.to_lowercase(), String::from_utf8_lossy(header.value).trim().to_lowercase())
        };
        let target = request.path.unwrap_or_default();
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        Head {
            method: request.method.unwrap_or_default().to_owned(),
            path: path.to_owned(),
            query: query.to_owned(),
            is_version_1_1: request.version == Some(1),
            headers: request.headers.iter().map(lowercase).collect(),
        }
    }

    pub(in crate::cli) fn header(&self, name: &str) -> Option<&str> {
        self.headers.iter().find(|(known, _)| known == name).map(|(_, value)| value.as_str())
    }

    pub(in crate::cli) fn keeps_alive(&self) -> bool {
        self.is_version_1_1 && !self.header("connection").is_some_and(|value| value.contains("close"))
    }

    pub(in crate::cli) fn has_body(&self) -> bool {
        self.header("transfer-encoding").is_some()
            || self.header("content-length").is_some_and(|length| length != "0")
    }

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
    use ceiling_tables::internal::mutations;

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
