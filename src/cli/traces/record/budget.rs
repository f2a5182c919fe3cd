//! Bounds the memory of all request bodies that are being read or wait to be decoded.

use std::sync::{Condvar, Mutex, PoisonError};
use std::time::Duration;

use crate::cli::http::BODY_BYTES_MAX;

/// What large bodies may fill.
const SHARED_BYTES: u64 = 2 * BODY_BYTES_MAX;
/// What only small bodies may fill, so that large ones that stall do not block them.
const SPARE_BYTES: u64 = 32 << 20;
const SMALL_BYTES_MAX: u64 = 1 << 20;
/// How long a request waits for memory. An exporter's timeout is 10 s, which leaves it time for a retry.
const PATIENCE: Duration = Duration::from_secs(2);

/// The bytes that are reserved.
#[derive(Default)]
pub(super) struct Budget {
    reserved_bytes: Mutex<u64>,
    released: Condvar,
}

/// The memory of one body, which is released on drop.
pub(super) struct Reservation<'b> {
    budget: &'b Budget,
    bytes: u64,
}

impl Budget {
    pub(super) fn reservation(&self) -> Reservation<'_> {
        Reservation { budget: self, bytes: 0 }
    }
}

impl Reservation<'_> {
    /// Reserves further bytes, and returns whether they were available.
    pub(super) fn grow(&mut self, bytes: u64) -> bool {
        let limit = SHARED_BYTES + if self.bytes + bytes <= SMALL_BYTES_MAX { SPARE_BYTES } else { 0 };
        // Bodies that hold memory would wait for each other.
        let patience = if self.bytes == 0 { PATIENCE } else { Duration::ZERO };
        let reserved = self.budget.reserved_bytes.lock().unwrap_or_else(PoisonError::into_inner);
        let waited = self.budget.released.wait_timeout_while(reserved, patience, |all| *all + bytes > limit);
        let (mut reserved, _) = waited.unwrap_or_else(PoisonError::into_inner);
        let fits = *reserved + bytes <= limit;
        if fits {
            *reserved += bytes;
            self.bytes += bytes;
        }
        fits
    }
}

impl Drop for Reservation<'_> {
    fn drop(&mut self) {
        *self.budget.reserved_bytes.lock().unwrap_or_else(PoisonError::into_inner) -= self.bytes;
        self.budget.released.notify_all();
    }
}
