//! Bounds the memory of all request bodies that are being read or wait to be decoded.

use std::time::Duration;

use tokio::sync::watch;
use tokio::time::timeout;

use super::size::BODY_BYTES_MAX;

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
    reserved_bytes: watch::Sender<u64>,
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
    /// Reserves what is missing to `total_bytes`, and returns whether it was available.
    pub(super) async fn grow_to(&mut self, total_bytes: u64) -> bool {
        let Some(bytes @ 1..) = total_bytes.checked_sub(self.bytes) else { return true };
        let limit = SHARED_BYTES + if total_bytes <= SMALL_BYTES_MAX { SPARE_BYTES } else { 0 };
        // Bodies that hold memory would wait for each other.
        let patience = if self.bytes == 0 { PATIENCE } else { Duration::ZERO };
        let mut reserved = self.budget.reserved_bytes.subscribe();
        let fits = timeout(patience, reserved.wait_for(|all| all + bytes <= limit)).await.is_ok();
        // The server has one thread, so no other request has taken the memory in between.
        if fits {
            self.budget.reserved_bytes.send_modify(|all| *all += bytes);
            self.bytes += bytes;
        }
        fits
    }
}

impl Drop for Reservation<'_> {
    fn drop(&mut self) {
        self.budget.reserved_bytes.send_modify(|all| *all -= self.bytes);
    }
}
