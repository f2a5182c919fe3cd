//! The color ramp for heat maps, from pale for small values to dark for large ones.
//!
//! Lightness decreases monotonically, so the order is preserved with any color vision deficiency and in grayscale. The
//! hue goes from yellow through green to blue, which helps to distinguish adjacent values on a screen. The ramp is
//! based on Cynthia Brewer's YlGnBu scheme (colorbrewer2.org, Apache License 2.0). It omits the palest color, because
//! white denotes a cell without a value.

use crate::description::Rgb;

const STOPS: [Rgb; 8] = [
    Rgb(0xF7, 0xFC, 0xC4),
    Rgb(0xD6, 0xEF, 0xB3),
    Rgb(0x9C, 0xD8, 0xB8),
    Rgb(0x5D, 0xBF, 0xC0),
    Rgb(0x2C, 0x9F, 0xC2),
    Rgb(0x22, 0x6F, 0xB0),
    Rgb(0x25, 0x42, 0x97),
    Rgb(0x0C, 0x1F, 0x5C),
];

/// Marks are dark on colors above this luminance, and white on the others.
const PALE_LUMINANCE_MIN: f64 = 0.4;

/// Returns the color at `position`, from 0 for the smallest value to 1 for the largest.
pub(crate) fn color(position: f64) -> Rgb {
    let along = position.clamp(0.0, 1.0) * (STOPS.len() - 1) as f64;
    // The value is at most 7, so the cast is exact.
    let index = (libm::floor(along) as usize).min(STOPS.len() - 2);
    let (from, to, fraction) = (STOPS[index], STOPS[index + 1], along - index as f64);
    let between =
        |from: u8, to: u8| libm::round(f64::from(from) + (f64::from(to) - f64::from(from)) * fraction) as u8;
    Rgb(between(from.0, to.0), between(from.1, to.1), between(from.2, to.2))
}

/// Returns `true` if dark marks are more visible on this color than white ones.
pub(crate) fn is_pale(color: Rgb) -> bool {
    luminance(color) > PALE_LUMINANCE_MIN
}

/// Returns the relative luminance, from 0 to 1, with gamma approximated as 2.
fn luminance(color: Rgb) -> f64 {
    let linear = |channel: u8| f64::from(channel) * f64::from(channel) / (255.0 * 255.0);
    0.2126 * linear(color.0) + 0.7152 * linear(color.1) + 0.0722 * linear(color.2)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn ramp_darkens_monotonically() {
        let lightness: Vec<f64> = (0..=100).map(|step| luminance(color(f64::from(step) / 100.0))).collect();
        assert!(lightness.windows(2).all(|pair| pair[1] < pair[0]), "{lightness:?}");
    }

    #[test]
    fn out_of_range_positions_clamp_to_the_first_and_last_color() {
        assert_eq!((color(-1.0), color(2.0)), (STOPS[0], STOPS[7]));
        assert!(is_pale(STOPS[0]) && !is_pale(STOPS[7]));
    }
}
