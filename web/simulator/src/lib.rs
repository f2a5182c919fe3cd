//! The WebAssembly entry points that the HTML page calls. Requests and responses are JSON: see
//! `ceiling_report::page`.

mod page;

use ceiling_report::page::{Host, answer_with};

use crate::page::Page;

/// Allocates a buffer of `length` bytes for a request.
#[unsafe(no_mangle)]
pub extern "C" fn allocate(length: usize) -> *mut u8 {
    Box::leak(vec![0_u8; length].into_boxed_slice()).as_mut_ptr()
}

/// Handles the request of `length` bytes at `question`. The response is a little-endian `u32` length, followed by the
/// text. The caller passes it to [`release`].
///
/// # Safety
/// `question` must come from [`allocate`] with exactly this `length`. This function frees it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn answer(question: *mut u8, length: usize) -> *const u8 {
    // SAFETY: the caller got this buffer from `allocate`.
    let question = unsafe { Box::from_raw(std::ptr::slice_from_raw_parts_mut(question, length)) };
    let host = Host { cache: Some(&Page), watcher: &Page, on_stage: &page::report_stage };
    let answer = answer_with(&String::from_utf8_lossy(&question), host);
    let mut bytes = (answer.len() as u32).to_le_bytes().to_vec();
    bytes.extend_from_slice(answer.as_bytes());
    Box::leak(bytes.into_boxed_slice()).as_ptr()
}

/// Frees a response whose text has `length` bytes.
///
/// # Safety
/// `response` must come from [`answer`], with exactly this `length`.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn release(response: *mut u8, length: usize) {
    // SAFETY: `answer` has leaked this buffer.
    drop(unsafe { Box::from_raw(std::ptr::slice_from_raw_parts_mut(response, size_of::<u32>() + length)) });
}
