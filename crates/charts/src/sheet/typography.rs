//! Typography: the embedded font, how wide words are, and where they break.
//!
//! `fonts/` holds Inter 3.19, Regular and Semi Bold, from the Debian package `fonts-inter`, under the SIL Open
//! Font License (`fonts/OFL.txt`), reduced with fonttools to Latin, Greek and Cyrillic letters and a few signs:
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
//! What Inter does not have, DejaVu Sans may: rarer letters of these scripts, accents that stand alone, Armenian,
//! Georgian and signs. It is from the Debian package `fonts-dejavu-core`, under a license of its own
//! (`fonts/DejaVu-LICENSE.txt`), reduced in the same way to
//!
//! ```text
//!   U+0180-0217,U+021C-02FF,U+0300-036F,U+0370-03FF,U+0400-052F,U+0531-058A,U+10A0-10FC,U+1E00-1EFF,U+1F00-1FFF,\
//!   U+2000-206F,U+2070-209C,U+20A0-20BF,U+2100-218F,U+2190-21FF,U+2200-22FF,U+2300-23FF,U+2460-24FF,U+25A0-25FF,\
//!   U+2600-26FF,U+2701-27BF
//! ```
//!
//! Letters of other scripts are drawn by the viewer of an SVG; a PNG has a box for each, and [`lacking`] lists them.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use ab_glyph::{Font, FontRef, GlyphId, OutlineCurve, Point};

static REGULAR: LazyLock<FontRef<'static>> =
    LazyLock::new(|| embedded(include_bytes!("../fonts/Inter-Regular.subset.otf")));
static SEMIBOLD: LazyLock<FontRef<'static>> =
    LazyLock::new(|| embedded(include_bytes!("../fonts/Inter-SemiBold.subset.otf")));
static MORE: LazyLock<FontRef<'static>> =
    LazyLock::new(|| embedded(include_bytes!("../fonts/DejaVuSans.subset.ttf")));

/// A CSS list, since an SVG carries it where Inter may be missing. Inter is wider than the others, so words
/// measured with it fit with them too.
pub(crate) const FAMILY: &str = "Inter, Helvetica Neue, Helvetica, Arial, sans-serif";
/// Font units per em: of Inter, and of DejaVu.
const EM: f64 = 2816.0;
const EM_OF_MORE: f64 = 2048.0;
/// Width of a letter that the font does not have, in em: of scripts such as Hebrew and Arabic, and of those of
/// East Asia, whose letters take three bytes and more.
const FOREIGN_EM: [f64; 2] = [0.65, 1.0];
/// Straight pieces that a curve is drawn as: letters are small.
const PIECES: u8 = 5;

/// How heavy letters are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Weight {
    Regular,
    Semibold,
}

/// A letter of a line of words, in em; y grows upwards from the baseline.
pub(crate) struct Letter {
    /// Where it begins.
    pub(crate) left: f64,
    /// Its closed outlines; holes turn the other way.
    pub(crate) contours: Vec<Vec<(f64, f64)>>,
}

fn embedded(bytes: &'static [u8]) -> FontRef<'static> {
    FontRef::try_from_slice(bytes).expect("the embedded font is sound")
}

fn font(weight: Weight) -> &'static FontRef<'static> {
    match weight {
        Weight::Regular => &REGULAR,
        Weight::Semibold => &SEMIBOLD,
    }
}

/// How wide words are.
pub(crate) fn width_px(text: &str, size_px: f64, weight: Weight) -> f64 {
    let font = font(weight);
    text.chars().map(|letter| advance(font, letter)).sum::<f64>() * size_px
}

/// A letter in the font that has it, and that font's units per em.
fn glyph(font: &'static FontRef<'static>, letter: char) -> Option<(&'static FontRef<'static>, f64, GlyphId)> {
    let in_font = |font: &'static FontRef<'static>, em| Some((font, em, font.glyph_id(letter)));
    let is_there = |(_, _, glyph): &(_, _, GlyphId)| *glyph != GlyphId(0);
    in_font(font, EM).filter(is_there).or_else(|| in_font(&MORE, EM_OF_MORE).filter(is_there))
}

/// The letters of a text that no font here has, each once.
pub(crate) fn lacking(text: &str) -> BTreeSet<char> {
    text.chars().filter(|letter| !letter.is_control() && glyph(&REGULAR, *letter).is_none()).collect()
}

/// From a letter to the next, in em.
fn advance(font: &'static FontRef<'static>, letter: char) -> f64 {
    match glyph(font, letter) {
        None => FOREIGN_EM[usize::from(letter.len_utf8() > 2)],
        Some((font, em, glyph)) => f64::from(font.h_advance_unscaled(glyph)) / em,
    }
}

/// The letters of a line of words, as they are drawn.
pub(crate) fn letters(text: &str, weight: Weight) -> Vec<Letter> {
    let font = font(weight);
    let mut left = 0.0;
    let letter = |letter: char| {
        let width = advance(font, letter);
        let contours = match glyph(font, letter) {
            None => empty_box(width),
            Some((font, em, glyph)) => {
                font.outline(glyph).map_or_else(Vec::new, |outline| contours(&outline.curves, em))
            }
        };
        left += width;
        Letter { left: left - width, contours }
    };
    text.chars().map(letter).collect()
}

/// The frame that stands for a letter which the font does not have.
fn empty_box(width: f64) -> Vec<Vec<(f64, f64)>> {
    const LINE: f64 = 0.06;
    let corners = |inset: f64| {
        let (left, right) = (0.08 + inset, width - 0.08 - inset);
        [(left, inset), (right, inset), (right, 0.72 - inset), (left, 0.72 - inset)]
    };
    let hole = corners(LINE).into_iter().rev().collect();
    vec![corners(0.0).to_vec(), hole]
}

/// Curves as closed outlines of straight pieces: one begins wherever a curve does not go on from the last.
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
            contour.extend(pieces(curve, units_per_em));
        }
    }
    contours
}

/// Where the straight pieces of a curve end, in em.
fn pieces(curve: &OutlineCurve, units_per_em: f64) -> Vec<(f64, f64)> {
    let em = |point: Point| (f64::from(point.x) / units_per_em, f64::from(point.y) / units_per_em);
    let between = |(x, y): (f64, f64), (to_x, to_y): (f64, f64), share: f64| {
        (x + (to_x - x) * share, y + (to_y - y) * share)
    };
    let shares = || (1..=PIECES).map(|piece| f64::from(piece) / f64::from(PIECES));
    let quad = |from, bend, to, share| between(between(from, bend, share), between(bend, to, share), share);
    match *curve {
        OutlineCurve::Line(_, to) => vec![em(to)],
        OutlineCurve::Quad(from, bend, to) => {
            shares().map(|share| quad(em(from), em(bend), em(to), share)).collect()
        }
        OutlineCurve::Cubic(from, first, second, to) => {
            let [from, first, second, to] = [from, first, second, to].map(em);
            let at = |share| between(quad(from, first, second, share), quad(first, second, to, share), share);
            shares().map(at).collect()
        }
    }
}

/// Words in as many lines as the width asks for; a word that is too long alone is shortened.
pub(crate) fn wrap(text: &str, size_px: f64, weight: Weight, width_px_max: f64) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for word in text.split_whitespace() {
        let longer = lines.last().map(|line| format!("{line} {word}"));
        match longer.filter(|line| width_px(line, size_px, weight) <= width_px_max) {
            Some(line) => *lines.last_mut().expect("a longer line came from a line") = line,
            None => lines.push(shorten(word, size_px, weight, width_px_max)),
        }
    }
    lines
}

/// By what sums of widths differ.
const ROUNDING_PX: f64 = 1e-6;

/// Words cut to a width, with an ellipsis in the middle where they were: ends tell names apart.
pub(crate) fn shorten(text: &str, size_px: f64, weight: Weight, width_px_max: f64) -> String {
    // A room that was made for these very words may be smaller by a rounding.
    if width_px(text, size_px, weight) <= width_px_max + ROUNDING_PX {
        return text.to_owned();
    }
    let letters: Vec<char> = text.chars().collect();
    let cut = |kept: usize| {
        let head: String = letters[..kept.div_ceil(2)].iter().collect();
        let tail: String = letters[letters.len() - kept / 2..].iter().collect();
        format!("{head}…{tail}")
    };
    let fitting =
        (1..letters.len()).rev().map(cut).find(|line| width_px(line, size_px, weight) <= width_px_max);
    fitting.unwrap_or_else(|| "…".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn widths_are_those_of_the_font() {
        let digit_em = 1760.0 / 2816.0;
        assert!((width_px("0", 100.0, Weight::Regular) - 100.0 * digit_em).abs() < 1e-9);
        assert_eq!(REGULAR.units_per_em().map(f64::from), Some(EM));
    }

    #[test]
    fn names_in_other_scripts_have_a_width() {
        let known = ["концентратор", "κόμβος", "Łącznik", "trung tâm điều phối"];
        let is_known = |letter: char| REGULAR.glyph_id(letter) != GlyphId(0);
        assert!(known.iter().all(|name| name.chars().all(is_known)));
        assert_eq!(width_px("集線器", 10.0, Weight::Semibold), 30.0);
    }

    #[test]
    fn an_accent_that_stands_alone_has_no_width_and_other_scripts_are_lacking() {
        let width = |text| width_px(text, 10.0, Weight::Regular);
        assert_eq!(width("e\u{301}"), width("e"));
        assert_eq!(lacking("ἀρχή ǎ e\u{301} ★ Ђ Việt\n"), BTreeSet::new());
        assert_eq!(lacking("中 hub 中"), BTreeSet::from(['中']));
    }

    #[test]
    fn a_hole_in_a_letter_turns_the_other_way() {
        let area = |contour: &Vec<(f64, f64)>| {
            let next = contour.iter().cycle().skip(1);
            contour.iter().zip(next).map(|(one, other)| one.0 * other.1 - other.0 * one.1).sum::<f64>()
        };
        let letter = letters("O", Weight::Regular).remove(0);
        let areas: Vec<f64> = letter.contours.iter().map(area).collect();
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
