//! Converts a 64-bit random draw to a uniform number strictly between 0 and 1.

/// 2⁻⁵², the distance between adjacent results.
const SPACING: f64 = 1.0 / (1_u64 << 52) as f64;

/// The smallest uniform number, 2⁻⁵³.
pub const UNIFORM_MIN: f64 = SPACING / 2.0;

/// The largest uniform number, 1 − 2⁻⁵³.
pub const UNIFORM_MAX: f64 = 1.0 - SPACING / 2.0;

/// Returns (k + ½) / 2⁵², where k is the upper 52 bits of `draw`. The result u is never 0 or 1, is exactly symmetric
/// about ½, and 1 − u is exact. (With 53 bits, the largest k + ½ would round up and give 1.)
#[inline]
pub fn uniform(draw: u64) -> f64 {
    ((draw >> 12) as f64 + 0.5) * SPACING
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_extreme_draws_are_symmetric_and_inside_the_unit_interval() {
        assert_eq!(uniform(0), UNIFORM_MIN);
        assert_eq!(uniform(u64::MAX), UNIFORM_MAX);
        assert_eq!(1.0 - uniform(u64::MAX), uniform(0));
    }

    #[test]
    fn the_complement_of_a_draw_gives_one_minus_u() {
        for draw in 0..10_000 {
            let draw = super::super::mixed(1, draw);
            assert_eq!(1.0 - uniform(draw), uniform(!draw));
        }
    }
}
