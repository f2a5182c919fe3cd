//! Checks that every file reader returns a result or an error message for corrupt input, and never panics.
//!
//! Valid files are mutated at random, from a fixed seed. The targets in `fuzz/` do the same with coverage guidance. Set
//! `READERS_FILE_COUNT=1000000` to try more files in `tests/long readers::`.

mod reading;
mod samples;

use ceiling_core::random::{Address, ChaCha8Rng, Purpose};
use ceiling_testing::{in_repository, record, sized, two_forms};
use rand::RngExt;

/// Byte sequences that are significant to at least one reader.
const TOKENS: [&[u8]; 24] = [
    b"",
    b"\0",
    b"\n",
    b"\r",
    b"\t",
    b" ",
    b"\"",
    b"'",
    b"\\",
    b",",
    b";",
    b".",
    b"-",
    b"=",
    b"#",
    b"[",
    b"]",
    b"{",
    b"}",
    b"1e999",
    b"18446744073709551616",
    b"\xff",
    b"\xc2\xa0",
    b"\xef\xbb\xbf",
];

/// Generates `count` files. Each is a sample in which up to eight ranges are replaced by a token, a random byte, or a
/// range of another sample.
fn mutated(samples: &[Vec<u8>], count: usize) -> impl Iterator<Item = Vec<u8>> {
    let address = Address { seed: 1, purpose: Purpose::Own, entity: 0, index: 0 };
    let mut random: ChaCha8Rng = address.generator();
    (0..count).map(move |_| {
        let mut below = |limit: usize| random.random_range(0..limit.max(1));
        let mut bytes = samples[below(samples.len())].clone();
        for _ in 0..=below(8) {
            let start = below(bytes.len());
            let end = (start + below(12)).min(bytes.len());
            let other = &samples[below(samples.len())];
            let from = below(other.len());
            let replacement = match below(3) {
                0 => &other[from..(from + below(40)).min(other.len())],
                1 => &[below(256) as u8],
                _ => TOKENS[below(TOKENS.len())],
            };
            bytes.splice(start..end, replacement.iter().copied());
        }
        bytes
    })
}

/// Asserts that `read` accepts all `samples`, and some but not all of `count` mutated files.
fn assert_handles_mutations(samples: &[Vec<u8>], count: usize, read: impl Fn(&[u8]) -> bool) {
    let more = std::env::var("READERS_FILE_COUNT").map_or(0, |count| count.parse().expect("it is a number"));
    let count = if sized(count / 20, count) == count { count.max(more) } else { count / 20 };
    let rejected = samples.iter().position(|sample| !read(sample));
    assert_eq!(rejected, None, "a valid file was rejected");
    let accepted_count = mutated(samples, count).filter(|bytes| read(bytes)).count();
    record(accepted_count);
    assert!((1..count).contains(&accepted_count), "{accepted_count} of {count} mutated files were accepted");
}

#[test]
fn a_corrupt_scenario_never_panics() {
    two_forms!();
    let directory = tempfile::tempdir().expect("a temporary directory");
    let samples = samples::scenarios(&in_repository(""));
    assert_handles_mutations(&samples, 2_000, |bytes| reading::scenario(directory.path(), bytes));
}

#[test]
fn a_corrupt_table_never_panics() {
    two_forms!();
    assert_handles_mutations(&samples::tables(), 5_000, reading::table);
}

#[test]
fn corrupt_results_never_panic() {
    two_forms!();
    let directory = tempfile::tempdir().expect("a temporary directory");
    assert_handles_mutations(&samples::results(), 2_000, |bytes| reading::results(directory.path(), bytes));
}

#[test]
fn a_corrupt_run_cache_never_panics() {
    two_forms!();
    let directory = tempfile::tempdir().expect("a temporary directory");
    assert_handles_mutations(&samples::run_cache(), 5_000, |bytes| {
        reading::run_cache(directory.path(), bytes)
    });
}

#[test]
fn a_corrupt_recording_never_panics() {
    two_forms!();
    let directory = tempfile::tempdir().expect("a temporary directory");
    assert_handles_mutations(&samples::records(), 4_000, |bytes| reading::import(directory.path(), bytes));
}
