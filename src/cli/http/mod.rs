//! The HTTP/1.1 server of `record` and `watch`: `httparse`, and a thread for each connection.
//!
//! It uses no server library, because a client that stalls in the middle of a request must time out. The small blocking
//! library `tiny_http` has no timeouts, and allocates the declared length of a body that it discards.

#[cfg(all(unix, feature = "traces"))]
mod body;
mod connections;
mod listener;
mod request;
mod response;

pub(super) use self::connections::serve;
pub(super) use self::listener::listen;
pub(super) use self::request::{Head, ReadError};
pub(super) use self::response::Response;
#[cfg(all(unix, feature = "traces"))]
pub(super) use self::{body::BODY_BYTES_MAX, request::Rejection};
