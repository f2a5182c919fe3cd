//! Text wrapping and truncation.

pub(crate) use crate::canvas::font::{Weight, width_px};

/// Wraps text at whitespace to fit `width_px_max`. A word that is wider than a whole line is shortened.
pub(crate) fn wrap(text: &str, size_px: f64, weight: Weight, width_px_max: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        let longer = lines.last().map(|line| format!("{line} {word}"));
        match longer.filter(|line| width_px(line, size_px, weight) <= width_px_max) {
            Some(line) => *lines.last_mut().expect("the word is appended to an existing line") = line,
            None => lines.push(shorten(word, size_px, weight, width_px_max)),
        }
    }
    lines
}

/// The tolerance for rounding errors in sums of widths.
const ROUNDING_PX: f64 = 1e-6;

/// Shortens text to fit `width_px_max`. The ellipsis goes in the middle, because names often differ only at their ends.
pub(crate) fn shorten(text: &str, size_px: f64, weight: Weight, width_px_max: f64) -> String {
    // A width that was computed from this same text may be slightly too small because of rounding.
    if width_px(text, size_px, weight) <= width_px_max + ROUNDING_PX {
        return text.to_owned();
    }
    let characters: Vec<char> = text.chars().collect();
    let cut = |kept: usize| {
        let head: String = characters[..kept.div_ceil(2)].iter().collect();
        let tail: String = characters[characters.len() - kept / 2..].iter().collect();
        format!("{head}…{tail}")
    };
    let fitting =
        (1..characters.len()).rev().map(cut).find(|line| width_px(line, size_px, weight) <= width_px_max);
    fitting.unwrap_or_else(|| "…".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wrapped_lines_keep_every_word() {
        let text = "How many agents can a central hub carry before it breaks?";
        assert_eq!(wrap(text, 20.0, Weight::Regular, 200.0).join(" "), text);
    }

    #[test]
    fn a_shortened_name_keeps_both_ends() {
        let short = shorten("a_very_long_name_of_a_topology_v2", 14.0, Weight::Regular, 120.0);
        assert!(short.starts_with("a_very") && short.ends_with("v2"), "{short}");
    }
}
