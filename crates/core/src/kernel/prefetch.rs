//! Hints to the processor to fetch memory that will be read soon.
//!
//! This is the only unsafe code in the crate. It affects only speed, and does nothing on targets other than x86-64.

const LINE_BYTES: usize = 64;

/// Prefetches all cache lines of `target`.
#[inline(always)]
pub fn prefetch_whole<T: ?Sized>(target: &T) {
    let first = std::ptr::from_ref(target).cast::<u8>();
    (0..size_of_val(target)).step_by(LINE_BYTES).for_each(|offset| prefetch(first.wrapping_add(offset)));
    // The last byte may be on a further cache line.
    prefetch(first.wrapping_add(size_of_val(target).saturating_sub(1)));
}

/// Prefetches the first cache line of `target`.
#[inline(always)]
pub fn prefetch_read<T>(target: &T) {
    prefetch(std::ptr::from_ref(target).cast());
}

#[inline(always)]
#[cfg_attr(not(target_arch = "x86_64"), expect(unused_variables, reason = "no hint on this target"))]
fn prefetch(byte: *const u8) {
    #[cfg(target_arch = "x86_64")]
    #[expect(unsafe_code, reason = "the hint has no safe form; it reads nothing, whatever the address")]
    unsafe {
        use std::arch::x86_64::{_MM_HINT_T0, _mm_prefetch};
        _mm_prefetch::<_MM_HINT_T0>(byte.cast());
    }
}
