//! Reads the body of an export, within its size limit and the memory budget.

use std::error::Error;
use std::io::{self, ErrorKind};
use std::iter;

use axum::body::{Body, HttpBody};
use http_body_util::BodyExt;
use tokio::time::timeout;

use super::budget::Reservation;
use super::otlp::Rejection;
use super::size::{BODY_BYTES_MAX, too_large};
use crate::cli::http::STALL_MAX;

/// Why a body could not be read.
pub(super) enum ReadError {
    TooLarge,
    NoMemory,
    InvalidChunk,
    /// The client closed the connection, or stalled.
    Stopped,
}

/// A declared length is reserved first, so a client that expects `100 Continue` gets it only if its body fits.
pub(super) async fn read(mut body: Body, reservation: &mut Reservation<'_>) -> Result<Vec<u8>, ReadError> {
    let length = body.size_hint().lower();
    reserve(reservation, length).await?;
    let mut bytes = Vec::with_capacity(length as usize);
    while let Some(frame) = timeout(STALL_MAX, body.frame()).await.map_err(|_| ReadError::Stopped)? {
        let data = frame?.into_data().unwrap_or_default();
        reserve(reservation, (bytes.len() + data.len()) as u64).await?;
        bytes.extend_from_slice(&data);
    }
    Ok(bytes)
}

async fn reserve(reservation: &mut Reservation<'_>, total_bytes: u64) -> Result<(), ReadError> {
    if total_bytes > BODY_BYTES_MAX {
        return Err(ReadError::TooLarge);
    }
    reservation.grow_to(total_bytes).await.then_some(()).ok_or(ReadError::NoMemory)
}

impl From<axum::Error> for ReadError {
    fn from(error: axum::Error) -> Self {
        let mut causes = iter::successors(error.source(), |&cause| cause.source());
        match causes.find_map(|cause| cause.downcast_ref()).map(io::Error::kind) {
            Some(ErrorKind::InvalidInput | ErrorKind::InvalidData) => ReadError::InvalidChunk,
            _ => ReadError::Stopped,
        }
    }
}

impl From<ReadError> for Rejection {
    fn from(error: ReadError) -> Self {
        match error {
            ReadError::TooLarge => too_large(),
            ReadError::NoMemory => {
                Rejection::new(503, "too many exports arrive at once; send this one again")
            }
            ReadError::InvalidChunk => Rejection::new(400, "the chunked encoding is invalid"),
            ReadError::Stopped => Rejection::new(503, "the body is incomplete; send it again"),
        }
    }
}
