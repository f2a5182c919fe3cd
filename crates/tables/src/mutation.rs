//! Mutates valid files at random, for fuzz tests of the readers.

/// Bytes with a meaning in one of the formats.
const SYNTAX_BYTES: &[u8] = b"\0\t\n\r \"',-.;0e|{}[]:\xa0\xc3\xff";

/// `count` copies of `sample`, each with up to eight bytes changed, removed or duplicated. They depend only on `seed`.
pub fn mutations(sample: &[u8], seed: u64, count: usize) -> impl Iterator<Item = Vec<u8>> {
    // Knuth's MMIX congruential generator, upper bits.
    let mut state = seed;
    let mut below = move |limit: usize| {
        state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (state >> 33) as usize % limit
    };
    (0..count).map(move |_| {
        let mut bytes = sample.to_vec();
        for _ in 0..=below(8) {
            let position = below(bytes.len().max(1));
            if position >= bytes.len() {
                break;
            }
            match below(4) {
                0 => drop(bytes.remove(position)),
                1 => bytes.insert(position, bytes[position]),
                2 => bytes[position] = SYNTAX_BYTES[below(SYNTAX_BYTES.len())],
                _ => bytes[position] = below(256) as u8,
            }
        }
        bytes
    })
}
