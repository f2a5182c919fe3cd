//! Flips: 64 bits, each one with the same probability.

use super::mix::mixed;

/// Binary digits of the probability.
const DIGITS: u32 = 32;

/// 64 bits that are each one with `probability`, which is at most one half and has 32 binary digits. From the last
/// digit to the first, a fair bit is combined by *or* if the digit is one and by *and* if it is zero.
pub fn flips(key: u64, probability: f64) -> u64 {
    let digits = (probability * f64::from(1_u32 << (DIGITS - 1)) * 2.0) as u64;
    let mut mask = 0;
    for digit in digits.trailing_zeros()..DIGITS {
        let draw = mixed(key, u64::from(digit));
        mask = if digits >> digit & 1 == 1 { mask | draw } else { mask & draw };
    }
    mask
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bits_flip_with_the_probability_of_the_spread() {
        for probability in [0.02, 0.05, 0.1, 0.5] {
            let count: u32 = (0..20_000).map(|key| flips(mixed(5, key), probability).count_ones()).sum();
            let mean = f64::from(count) / 1_280_000.0;
            let deviation = (probability * (1.0 - probability) / 1_280_000.0).sqrt();
            assert!((mean - probability).abs() < 4.0 * deviation, "{probability}: {mean}");
        }
        assert_eq!(flips(1, 0.0), 0);
    }
}
