//! Random 64-bit masks in which each bit is set with a given probability.

use super::mix::mixed;

/// Binary digits of precision of the probability.
const DIGITS: u32 = 32;

/// Returns 64 independent bits, each set with `probability`, which must be at most one half and is truncated to 32
/// binary digits. From the first digit on, a fair random bit is drawn until it equals the digit, and is then the
/// result. About eight digits decide all 64 bits.
pub fn flips(key: u64, probability: f64) -> u64 {
    let digits = (probability * f64::from(1_u32 << (DIGITS - 1)) * 2.0) as u64;
    let (mut mask, mut undecided) = (0, u64::MAX);
    for digit in (digits.trailing_zeros()..DIGITS).rev() {
        let (draw, is_one) = (mixed(key, u64::from(digit)), digits >> digit & 1 == 1);
        mask |= if is_one { undecided & draw } else { 0 };
        undecided &= if is_one { !draw } else { draw };
        if undecided == 0 {
            break;
        }
    }
    mask
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bits_are_set_with_the_given_probability() {
        for probability in [0.02, 0.05, 0.1, 0.5] {
            let count: u32 = (0..20_000).map(|key| flips(mixed(5, key), probability).count_ones()).sum();
            let mean = f64::from(count) / 1_280_000.0;
            let deviation = (probability * (1.0 - probability) / 1_280_000.0).sqrt();
            assert!((mean - probability).abs() < 4.0 * deviation, "{probability}: {mean}");
        }
        assert_eq!(flips(1, 0.0), 0);
    }
}
