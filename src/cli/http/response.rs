//! Formats HTTP/1.1 responses.

/// A response with a body of known length.
pub(in crate::cli) struct Response<'a> {
    pub(in crate::cli) status: u16,
    pub(in crate::cli) content_type: &'a str,
    /// Names and values, in addition to `Content-Type`, `Content-Length` and `Connection`.
    pub(in crate::cli) headers: &'a [(&'a str, &'a str)],
    pub(in crate::cli) body: &'a [u8],
    pub(in crate::cli) keeps_alive: bool,
}

impl Response<'_> {
    pub(in crate::cli) fn to_bytes(&self) -> Vec<u8> {
        [self.head().as_bytes(), self.body].concat()
    }

    /// The status line and the headers, with the empty line that ends them.
    pub(in crate::cli) fn head(&self) -> String {
        let Response { status, content_type, .. } = self;
        let (phrase, length) = (reason_phrase(*status), self.body.len());
        let connection = if self.keeps_alive { "keep-alive" } else { "close" };
        let headers: String =
            self.headers.iter().flat_map(|&(name, value)| [name, ": ", value, "\r\n"]).collect();
        format!(
            "HTTP/1.1 {status} {phrase}\r\nContent-Type: {content_type}\r\nContent-Length: {length}\r\n\
             Connection: {connection}\r\n{headers}\r\n"
        )
    }
}

fn reason_phrase(status: u16) -> &'static str {
    match status {
        200 => "OK",
        403 => "Forbidden",
        404 => "Not Found",
        405 => "Method Not Allowed",
        413 => "Content Too Large",
        415 => "Unsupported Media Type",
        431 => "Request Header Fields Too Large",
        500 => "Internal Server Error",
        501 => "Not Implemented",
        503 => "Service Unavailable",
        _ => "Bad Request",
    }
}
