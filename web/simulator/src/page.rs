//! What the page gives the simulator: a run cache that outlives a canceled request, and a receiver of progress.

use ceiling_experiment::run::{Key, Observer, Piece, RunCache};
use ceiling_answer::session::Watcher;

// `web/src/instance.ts` defines these functions.
#[link(wasm_import_module = "page")]
unsafe extern "C" {
    /// The length of the entry for a key of 32 bytes, or 0 if there is none.
    fn cached_length(key: *const u8) -> usize;
    fn read_cached(key: *const u8, target: *mut u8);
    fn cache(key: *const u8, bytes: *const u8, length: usize);
    fn on_stage(text: *const u8, length: usize);
    safe fn on_run();
}

pub(crate) struct Page;

impl RunCache for Page {
    fn kept(&self, key: &Key) -> Option<Vec<u8>> {
        // SAFETY: the page reads the 32 bytes of the key.
        let mut bytes = vec![0; unsafe { cached_length(key.0.as_ptr()) }];
        if bytes.is_empty() {
            return None;
        }
        // SAFETY: the page writes the entry, whose length it has just given.
        unsafe { read_cached(key.0.as_ptr(), bytes.as_mut_ptr()) };
        Some(bytes)
    }

    fn keep(&self, key: &Key, bytes: &[u8]) {
        // SAFETY: the page copies the key and the bytes.
        unsafe { cache(key.0.as_ptr(), bytes.as_ptr(), bytes.len()) }
    }
}

impl Observer for Page {
    fn on_piece_started(&self, _piece: Piece) {
        on_run();
    }
}

impl Watcher for Page {}

pub(crate) fn report_stage(text: &str) {
    // SAFETY: the page copies the text.
    unsafe { on_stage(text.as_ptr(), text.len()) }
}
