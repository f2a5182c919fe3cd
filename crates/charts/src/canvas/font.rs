//! The embedded fonts, and the widths of their characters.
//!
//! `src/fonts` contains Inter 3.19, Regular and Semi Bold, from the Debian package `fonts-inter`, under the SIL Open Font
//! License (`OFL.txt`). The fonts were subset with fonttools to Latin, Greek, Cyrillic and a few symbols:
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
//! symbols. It comes from the Debian package `fonts-dejavu-core`, has its own license (`DejaVu-LICENSE.txt`), and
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

use ttf_parser::{Face, GlyphId};

pub(crate) static REGULAR_FILE: &[u8] = include_bytes!("../fonts/Inter-Regular.subset.otf");
pub(crate) static SEMIBOLD_FILE: &[u8] = include_bytes!("../fonts/Inter-SemiBold.subset.otf");
pub(crate) static FALLBACK_FILE: &[u8] = include_bytes!("../fonts/DejaVuSans.subset.ttf");

static REGULAR: LazyLock<Face<'static>> = LazyLock::new(|| embedded(REGULAR_FILE));
static SEMIBOLD: LazyLock<Face<'static>> = LazyLock::new(|| embedded(SEMIBOLD_FILE));
static FALLBACK: LazyLock<Face<'static>> = LazyLock::new(|| embedded(FALLBACK_FILE));

/// Font units per em, for Inter and for DejaVu Sans.
const EM: f64 = 2816.0;
const FALLBACK_EM: f64 = 2048.0;
/// The assumed width of an unsupported character, in em. The first value is for characters of up to two UTF-8 bytes
/// (such as Hebrew and Arabic), and the second for longer ones (such as East Asian scripts).
const UNSUPPORTED_EM: [f64; 2] = [0.65, 1.0];

/// A font weight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Weight {
    /// For most text.
    Regular,
    /// For titles.
    Semibold,
}

fn embedded(bytes: &'static [u8]) -> Face<'static> {
    Face::parse(bytes, 0).expect("the embedded font is valid")
}

fn font(weight: Weight) -> &'static Face<'static> {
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
fn glyph(font: &'static Face<'static>, character: char) -> Option<(&'static Face<'static>, f64, GlyphId)> {
    let in_font = |font: &'static Face<'static>, em| Some((font, em, font.glyph_index(character)?));
    let is_there = |(_, _, glyph): &(_, _, GlyphId)| *glyph != GlyphId(0);
    in_font(font, EM).filter(is_there).or_else(|| in_font(&FALLBACK, FALLBACK_EM).filter(is_there))
}

/// Returns the characters of `text` that no embedded font covers.
pub(crate) fn unsupported_chars(text: &str) -> BTreeSet<char> {
    text.chars().filter(|character| !character.is_control() && !is_supported(*character)).collect()
}

/// Whether an embedded font has the character.
pub(crate) fn is_supported(character: char) -> bool {
    glyph(&REGULAR, character).is_some()
}

/// Returns a character's advance width, in em.
fn advance(font: &'static Face<'static>, character: char) -> f64 {
    match glyph(font, character) {
        None => UNSUPPORTED_EM[usize::from(character.len_utf8() > 2)],
        Some((font, em, glyph)) => f64::from(font.glyph_hor_advance(glyph).unwrap_or(0)) / em,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_width_matches_the_font_metrics() {
        let digit_em = 1760.0 / 2816.0;
        assert!((width_px("0", 100.0, Weight::Regular) - 100.0 * digit_em).abs() < 1e-9);
        assert_eq!(f64::from(REGULAR.units_per_em()), EM);
    }

    #[test]
    fn names_in_other_scripts_have_a_width() {
        let known = ["концентратор", "κόμβος", "Łącznik", "trung tâm điều phối"];
        let is_known =
            |character: char| REGULAR.glyph_index(character).is_some_and(|glyph| glyph != GlyphId(0));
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
}
