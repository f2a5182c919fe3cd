//! Rounds the size of a limit to a number that a user would write.

/// Rounds a positive value up to two significant digits, and to a whole number if it `is_whole`.
pub fn round_up(value: f64, is_whole: bool) -> f64 {
    let step = libm::pow(10.0, libm::log10(value).floor() - 1.0);
    let step = if is_whole { step.max(1.0) } else { step };
    ceiling_numbers::rounded((value / step - 1e-9).ceil() * step, 6)
}
