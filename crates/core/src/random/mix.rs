//! Cheap counter-based draws under one key, such as one draw per network message.
//!
//! In that example, the key comes from one ChaCha block per sender, and the counter is the sender's message number.

/// Stafford's mix 13, the finalizer of SplitMix64 (Steele, Lea, Flood 2014). Each input bit flips each output bit with
/// probability one half.
#[inline]
fn finalize(word: u64) -> u64 {
    let word = (word ^ (word >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    let word = (word ^ (word >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    word ^ (word >> 31)
}

/// 64 random bits at `counter` under `key`.
///
/// The counter is hashed before it is combined with the key. In plain SplitMix64, all keys are positions in one
/// sequence, so the sequences of two out of a million senders would probably overlap. Here the sequences of two keys
/// never overlap.
#[inline]
pub fn mixed(key: u64, counter: u64) -> u64 {
    let spread = finalize(counter.wrapping_add(1).wrapping_mul(0x9e37_79b9_7f4a_7c15));
    finalize(key ^ spread)
}

/// The key of whatever has this name. Its draws do not depend on its position among others.
pub fn key_of_name(name: &str) -> u64 {
    name.bytes().fold(1, |key, byte| mixed(key, byte.into()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_finalizer_matches_splitmix64() {
        // Published outputs of SplitMix64 seeded with 1234567.
        let state = |draw: u64| 1_234_567_u64.wrapping_add(draw.wrapping_mul(0x9e37_79b9_7f4a_7c15));
        assert_eq!(finalize(state(1)), 6_457_827_717_110_365_317);
        assert_eq!(finalize(state(2)), 3_203_168_211_198_807_973);
    }

    #[test]
    fn flipping_a_bit_of_key_or_counter_flips_half_of_the_output() {
        let mut flipped = [0_u32; 2];
        for draw in 0..1_000_u64 {
            let key = finalize(draw ^ 0xabcd);
            for bit in 0..64 {
                flipped[0] += (mixed(key, draw) ^ mixed(key ^ (1 << bit), draw)).count_ones();
                flipped[1] += (mixed(key, draw) ^ mixed(key, draw ^ (1 << bit))).count_ones();
            }
        }
        for count in flipped {
            // 4,096,000 fair coins: one standard deviation is 1,012.
            assert!(count.abs_diff(2_048_000) < 5_000, "{count}");
        }
    }
}
