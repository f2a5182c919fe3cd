//! The WebAssembly entry points that the HTML page calls. Requests and responses are JSON: see
//! `coordination_ceiling::page`.

/// Allocates a buffer of `length` bytes for a request.
#[unsafe(no_mangle)]
pub extern "C" fn allocate(length: usize) -> *mut u8 {
    Box::leak(vec![0_u8; length].into_boxed_slice()).as_mut_ptr()
}

/// Handles the request of `length` bytes at `question`. The response is a little-endian `u32` length, followed by the
/// text.
///
/// # Safety
/// `question` must come from [`allocate`] with exactly this `length`. This function frees it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn answer(question: *mut u8, length: usize) -> *const u8 {
    // SAFETY: the caller got this buffer from `allocate`.
    let question = unsafe { Box::from_raw(std::ptr::slice_from_raw_parts_mut(question, length)) };
    let answer = coordination_ceiling::page::answer(&String::from_utf8_lossy(&question));
    let mut bytes = (answer.len() as u32).to_le_bytes().to_vec();
    bytes.extend_from_slice(answer.as_bytes());
    Box::leak(bytes.into_boxed_slice()).as_ptr()
}
