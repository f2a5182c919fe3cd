//! Reads the heads of HTTP/1.1 requests from a connection. The messages of rejections address the OTLP exporters of `record`.

use std::io::{self, BufRead, Read};

pub(super) const HEAD_BYTES_MAX: u64 = 64 << 10;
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

pub(super) fn malformed(message: &str) -> ReadError {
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
}
