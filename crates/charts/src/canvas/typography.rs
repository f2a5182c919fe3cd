//! The embedded fonts, and text measurement, wrapping and truncation.
//!
//! `fonts/` contains Inter 3.19, Regular and Semi Bold, from the Debian package `fonts-inter`, under the SIL Open Font
//! License (`fonts/OFL.txt`). The fonts were subset with fonttools to Latin, Greek, Cyrillic and a few symbols:
//!
//! ```text
//! pyftsubset Inter-Regular.otf --layout-features='' --drop-tables+=GSUB,GPOS,GDEF,DSIG --no-hinting \
//!   --desubroutinize --name-IDs='0,1,2,3,4,5,6,13,14' \
//!   --output-file=Inter-Regular.subset.otf --unicodes=\
//!   U+0020-007E,U+00A0-017F,U+0218-021B,U+0391-03A9,U+03AC-03CE,U+0400-045F,U+0490-0491,U+1E9E,U+1EA0-1EF9,\
//!   U+2009,U+202F,U+2010-2014,U+2018,U+2019,U+201C,U+201D,U+2022,U+2026,U+2030,U+2070,U+2074-2079,U+207B,\
//!   U+2190-2193,U+2212,U+221E,U+2248,U+2260,U+2264,U+2265
//! ```
//!
//! DejaVu Sans is the fallback for rarer characters of these scripts, combining accents, Armenian, Georgian and more
//! symbols. It comes from the Debian package `fonts-dejavu-core`, has its own license (`fonts/DejaVu-LICENSE.txt`), and
//! was subset in the same way to these ranges:
//!
//! ```text
//!   U+0180-0217,U+021C-02FF,U+0300-036F,U+0370-03FF,U+0400-052F,U+0531-058A,U+10A0-10FC,U+1E00-1EFF,U+1F00-1FFF,\
//!   U+2000-206F,U+2070-209C,U+20A0-20BF,U+2100-218F,U+2190-21FF,U+2200-22FF,U+2300-23FF,U+2460-24FF,U+25A0-25FF,\
//!   U+2600-26FF,U+2701-27BF
//! ```
//!
//! For other characters, an SVG uses the viewer's fonts and a PNG shows a box. [`unsupported_chars`] lists them.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use ab_glyph::{Font, FontRef, GlyphId, OutlineCurve, Point};

static REGULAR: LazyLock<FontRef<'static>> =
    LazyLock::new(|| embedded(include_bytes!("../fonts/Inter-Regular.subset.otf")));
static SEMIBOLD: LazyLock<FontRef<'static>> =
    LazyLock::new(|| embedded(include_bytes!("../fonts/Inter-SemiBold.subset.otf")));
static FALLBACK: LazyLock<FontRef<'static>> =
    LazyLock::new(|| embedded(include_bytes!("../fonts/DejaVuSans.subset.ttf")));

/// The CSS font list for SVGs, whose viewers may not have Inter.
pub(crate) const FAMILY: &str = "Inter, Helvetica Neue, Helvetica, Arial, sans-serif";
/// Font units per em, for Inter and for DejaVu Sans.
const EM: f64 = 2816.0;
const FALLBACK_EM: f64 = 2048.0;
/// The assumed width of an unsupported character, in em. The first value is for characters of up to two UTF-8 bytes
/// (such as Hebrew and Arabic), and the second for longer ones (such as East Asian scripts).
const UNSUPPORTED_EM: [f64; 2] = [0.65, 1.0];
/// The number of line segments that approximate a curve. A few are enough, because glyphs are small.
const CURVE_SEGMENTS: u8 = 5;

/// A font weight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Weight {
    Regular,
    Semibold,
}

/// A glyph in a line of text. Coordinates are in em, and y points up from the baseline.
pub(crate) struct Glyph {
    /// The offset from the start of the line.
    pub(crate) left: f64,
    /// The closed outlines. Holes have the opposite winding.
    pub(crate) contours: Vec<Vec<(f64, f64)>>,
}

fn embedded(bytes: &'static [u8]) -> FontRef<'static> {
    FontRef::try_from_slice(bytes).expect("the embedded font is valid")
}

fn font(weight: Weight) -> &'static FontRef<'static> {
    match weight {
        Weight::Regular => &REGULAR,
        Weight::Semibold => &SEMIBOLD,
    }
}

/// Returns the width of `text`.
pub(crate) fn width_px(text: &str, size_px: f64, weight: Weight) -> f64 {
    let font = font(weight);
    text.chars().map(|character| advance(font, character)).sum::<f64>() * size_px
}

/// Looks up a character in `font`, then in the fallback font. Returns the font that has it, that font's units per em,
/// and the glyph ID.
fn glyph(
    font: &'static FontRef<'static>,
    character: char,
) -> Option<(&'static FontRef<'static>, f64, GlyphId)> {
    let in_font = |font: &'static FontRef<'static>, em| Some((font, em, font.glyph_id(character)));
    let is_there = |(_, _, glyph): &(_, _, GlyphId)| *glyph != GlyphId(0);
    in_font(font, EM).filter(is_there).or_else(|| in_font(&FALLBACK, FALLBACK_EM).filter(is_there))
}

/// Returns the characters of `text` that no embedded font covers.
pub(crate) fn unsupported_chars(text: &str) -> BTreeSet<char> {
    text.chars()
        .filter(|character| !character.is_control() && glyph(&REGULAR, *character).is_none())
        .collect()
}

/// Returns a character's advance width, in em.
fn advance(font: &'static FontRef<'static>, character: char) -> f64 {
    match glyph(font, character) {
        None => UNSUPPORTED_EM[usize::from(character.len_utf8() > 2)],
        Some((font, em, glyph)) => f64::from(font.h_advance_unscaled(glyph)) / em,
    }
}

/// Returns the positioned glyph outlines for a line of text.
pub(crate) fn glyphs(text: &str, weight: Weight) -> Vec<Glyph> {
    let font = font(weight);
    let mut left = 0.0;
    let to_glyph = |character: char| {
        let width = advance(font, character);
        let contours = match glyph(font, character) {
            None => empty_box(width),
            Some((font, em, glyph)) => {
                font.outline(glyph).map_or_else(Vec::new, |outline| contours(&outline.curves, em))
            }
        };
        left += width;
        Glyph { left: left - width, contours }
    };
    text.chars().map(to_glyph).collect()
}

/// Returns the outline of the box that replaces an unsupported character.
fn empty_box(width: f64) -> Vec<Vec<(f64, f64)>> {
    const LINE: f64 = 0.06;
    let corners = |inset: f64| {
        let (left, right) = (0.08 + inset, width - 0.08 - inset);
        [(left, inset), (right, inset), (right, 0.72 - inset), (left, 0.72 - inset)]
    };
    let hole = corners(LINE).into_iter().rev().collect();
    vec![corners(0.0).to_vec(), hole]
}

/// Flattens curves into closed polygons. A new polygon starts wherever a curve does not continue the previous one.
fn contours(curves: &[OutlineCurve], units_per_em: f64) -> Vec<Vec<(f64, f64)>> {
    let mut contours: Vec<Vec<(f64, f64)>> = Vec::new();
    let mut pen = None;
    for curve in curves {
        let (from, to) = match curve {
            OutlineCurve::Line(from, to)
            | OutlineCurve::Quad(from, _, to)
            | OutlineCurve::Cubic(from, _, _, to) => (*from, *to),
        };
        if pen != Some(from) {
            contours.push(Vec::new());
        }
        pen = Some(to);
        if let Some(contour) = contours.last_mut() {
            contour.extend(flatten(curve, units_per_em));
        }
    }
    contours
}

/// Approximates a curve by line segments, and returns their end points in em.
fn flatten(curve: &OutlineCurve, units_per_em: f64) -> Vec<(f64, f64)> {
    let em = |point: Point| (f64::from(point.x) / units_per_em, f64::from(point.y) / units_per_em);
    let between =
        |(x, y): (f64, f64), (to_x, to_y): (f64, f64), t: f64| (x + (to_x - x) * t, y + (to_y - y) * t);
    let steps = || (1..=CURVE_SEGMENTS).map(|step| f64::from(step) / f64::from(CURVE_SEGMENTS));
    let quad = |from, bend, to, t| between(between(from, bend, t), between(bend, to, t), t);
    match *curve {
        OutlineCurve::Line(_, to) => vec![em(to)],
        OutlineCurve::Quad(from, bend, to) => steps().map(|t| quad(em(from), em(bend), em(to), t)).collect(),
        OutlineCurve::Cubic(from, first, second, to) => {
            let [from, first, second, to] = [from, first, second, to].map(em);
            let at = |t| between(quad(from, first, second, t), quad(first, second, to, t), t);
            steps().map(at).collect()
        }
    }
}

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
    fn text_width_matches_the_font_metrics() {
        let digit_em = 1760.0 / 2816.0;
        assert!((width_px("0", 100.0, Weight::Regular) - 100.0 * digit_em).abs() < 1e-9);
        assert_eq!(REGULAR.units_per_em().map(f64::from), Some(EM));
    }

    #[test]
    fn names_in_other_scripts_have_a_width() {
        let known = ["концентратор", "κόμβος", "Łącznik", "trung tâm điều phối"];
        let is_known = |character: char| REGULAR.glyph_id(character) != GlyphId(0);
        assert!(known.iter().all(|name| name.chars().all(is_known)));
        assert_eq!(width_px("集線器", 10.0, Weight::Semibold), 30.0);
    }

    #[test]
    fn combining_accent_has_no_width_and_unsupported_characters_are_listed() {
        let width = |text| width_px(text, 10.0, Weight::Regular);
        assert_eq!(width("e\u{301}"), width("e"));
        assert_eq!(unsupported_chars("ἀρχή ǎ e\u{301} ★ Ђ Việt\n"), BTreeSet::new());
        assert_eq!(unsupported_chars("中 hub 中"), BTreeSet::from(['中']));
    }

    #[test]
    fn hole_in_a_glyph_has_the_opposite_winding() {
        let area = |contour: &Vec<(f64, f64)>| {
            let next = contour.iter().cycle().skip(1);
            contour.iter().zip(next).map(|(one, other)| one.0 * other.1 - other.0 * one.1).sum::<f64>()
        };
        let glyph = glyphs("O", Weight::Regular).remove(0);
        let areas: Vec<f64> = glyph.contours.iter().map(area).collect();
        assert!(areas.len() == 2 && areas[0] * areas[1] < 0.0, "{areas:?}");
    }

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
