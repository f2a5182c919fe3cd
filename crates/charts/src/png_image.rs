//! Draws the SVG of a chart as a PNG, with `resvg` and the embedded fonts.

use std::io::Cursor;

use resvg::tiny_skia::{Pixmap, Transform};
use resvg::usvg::{Font, FontData, FontKey, FontResolver, Options, Resolvers, Tree};
use unicode_normalization::UnicodeNormalization;

use crate::canvas::font::{FALLBACK_FILE, REGULAR_FILE, SEMIBOLD_FILE, is_supported};
use crate::canvas::frame::{SOURCE_BASELINE_PX, SOURCE_PX};
use crate::description::ChartError;

/// Image pixels per nominal pixel.
const SCALE: u32 = 2;

/// Returns the bytes of a PNG file.
pub(crate) fn render(svg: &str) -> Result<Vec<u8>, ChartError> {
    let pixmap = drawn(svg)?;
    let mut file = Vec::new();
    let mut encoder = png::Encoder::new(&mut file, pixmap.width(), pixmap.height());
    // The background is opaque, so the premultiplied colors are the plain ones.
    encoder.set_color(png::ColorType::Rgba);
    // `Compression::Fast` is generic code, which would be compiled in this crate, without optimization.
    encoder.set_deflate_compression(png::DeflateCompression::Level(1));
    // Most rows of a chart repeat the row above, so searching for a better filter is not worth the time.
    encoder.set_filter(png::Filter::Up);
    let mut writer = encoder.write_header()?;
    writer.write_image_data(pixmap.data())?;
    writer.finish()?;
    Ok(file)
}

fn drawn(svg: &str) -> Result<Pixmap, ChartError> {
    let resolvers = Resolvers { font: &EmbeddedFonts, ..Resolvers::default() };
    let tree = Tree::from_str(&prepared(svg), &Options::default(), &resolvers)
        .map_err(|error| ChartError::Drawing(error.to_string()))?;
    let (width_px, height_px) = tree.size().to_int_size().dimensions();
    let mut pixmap =
        Pixmap::new(width_px * SCALE, height_px * SCALE).ok_or(ChartError::NoRoom { width_px, height_px })?;
    resvg::render(&tree, Transform::from_scale(SCALE as f32, SCALE as f32), &mut pixmap.as_mut());
    Ok(pixmap)
}

/// Adapts a chart to `resvg`. Repeated spaces keep their width, as in the layout. A shape has either a fill or a stroke,
/// so that one takes its `opacity`, for which `resvg` would allocate a layer.
fn prepared(svg: &str) -> String {
    let lines = svg.split_inclusive('\n').map(|line| {
        if let Some(rest) = line.strip_prefix("<svg ") {
            format!("<svg xml:space=\"preserve\" {rest}")
        } else if let Some(rest) = line.strip_prefix("<polygon opacity=") {
            format!("<polygon fill-opacity={rest}")
        } else if let Some(rest) = line.strip_prefix("<polyline fill=\"none\" opacity=") {
            format!("<polyline fill=\"none\" stroke-opacity={rest}")
        } else if let Some((tag, content)) = line.split_once('>').filter(|_| !line.is_ascii()) {
            // `resvg` uses the fallback font only if it yields as many glyphs as the first font. So no font may have
            // an accent left to combine with its letter.
            format!("{tag}>{}", content.nfc().filter_map(drawable).collect::<String>())
        } else {
            line.to_owned()
        }
    });
    lines.collect()
}

/// Returns the character that is drawn for `character`, if any.
fn drawable(character: char) -> Option<char> {
    match character {
        _ if character.is_ascii() => Some(character),
        // These are invisible. They would change the number of glyphs, or end the text.
        '\u{AD}'
        | '\u{34F}'
        | '\u{200B}'..='\u{200F}'
        | '\u{2028}'..='\u{202E}'
        | '\u{2060}'..='\u{206F}' => None,
        _ if is_supported(character) => Some(character),
        // Each box is about as wide as the layout assumes.
        _ if character.len_utf8() > 2 => Some('□'),
        _ => Some('▯'),
    }
}

/// Gives `resvg` the fonts with which the layout measures text.
struct EmbeddedFonts;

const REGULAR: FontKey = FontKey(0);
const SEMIBOLD: FontKey = FontKey(1);
const FALLBACK: FontKey = FontKey(2);

impl FontResolver for EmbeddedFonts {
    fn select_font(&self, font: &Font) -> Option<FontKey> {
        Some(if font.weight() >= 600 { SEMIBOLD } else { REGULAR })
    }

    fn select_fallback(&self, _: char, _: &Font, _: &[FontKey]) -> Option<FontKey> {
        Some(FALLBACK)
    }

    fn load(&self, key: FontKey) -> Option<FontData> {
        let file = match key {
            REGULAR => REGULAR_FILE,
            SEMIBOLD => SEMIBOLD_FILE,
            _ => FALLBACK_FILE,
        };
        Some(FontData::new(file, 0))
    }
}

/// The width of a rendered chart, and its pixels above the source line. Returns `None` if `file` is no such PNG.
pub(crate) fn above_source(file: &[u8]) -> Option<(u32, Vec<u8>)> {
    const SOURCE_ROW_COUNT: usize = (SCALE as f64 * (SOURCE_BASELINE_PX + SOURCE_PX)) as usize;
    /// A file with a larger header is damaged, and must not exhaust the memory.
    const BYTES_MAX: usize = 1 << 28;
    let mut reader = png::Decoder::new(Cursor::new(file)).read_info().ok()?;
    let mut pixels = vec![0; reader.output_buffer_size().filter(|size| *size <= BYTES_MAX)?];
    let frame = reader.next_frame(&mut pixels).ok()?;
    pixels.truncate((frame.height as usize).checked_sub(SOURCE_ROW_COUNT)? * frame.line_size);
    Some((frame.width, pixels))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::scene::{Anchor, Area, Ink, Position, Scene, Text};
    use crate::canvas::theme::TITLE;
    use crate::description::Rgb;
    use crate::svg;

    fn pixmap(scene: &Scene) -> Pixmap {
        drawn(&svg::render(scene, "")).expect("the scene is drawn")
    }

    fn label(text: &str) -> Text {
        Text::new(text, Position::new(10.0, 30.0), 20.0, TITLE)
    }

    /// Returns the nominal x of each pixel that a text darkens, from the left.
    fn dark_columns(label: Text) -> Vec<f64> {
        let mut scene = Scene::new(200, 40);
        scene.text(label);
        let pixmap = pixmap(&scene);
        let is_dark = |x: u32, y: u32| pixmap.pixel(x, y).is_some_and(|pixel| pixel.red() < 160);
        let pixels = (0..pixmap.width()).flat_map(|x| (0..pixmap.height()).map(move |y| (x, y)));
        pixels.filter(|(x, y)| is_dark(*x, *y)).map(|(x, _)| f64::from(x) / f64::from(SCALE)).collect()
    }

    #[test]
    fn translucent_shapes_are_blended_once_on_opaque_white() {
        let ink = Ink::translucent(Rgb(55, 0, 0), 0.5);
        let mut scene = Scene::new(4, 2);
        scene.path([0.0, 2.0, 4.0].map(|x| Position::new(x, 0.0)).to_vec(), ink, 2.0);
        scene.fill_area(Area { left: 0.0, top: 1.0, right: 4.0, bottom: 2.0 }, ink);
        for pixel in pixmap(&scene).pixels() {
            assert!(pixel.red().abs_diff(155) <= 1 && pixel.is_opaque(), "{pixel:?}");
        }
    }

    #[test]
    fn text_fills_the_width_that_its_layout_assumed() {
        let texts = [
            "hub",
            "a <b> & \"c\"",
            "a    b",
            "中央",
            "hub א",
            "🚀 hub 🚀",
            "hub ★",
            "a\u{2029}b",
            "a\u{FFFF}",
        ];
        let accented = ["e\u{301} ★", "a\u{30C} 中", "★\u{200D}★", "\u{338} b"];
        for text in texts.into_iter().chain(accented) {
            let label = Text { at: Position::new(190.0, 30.0), ..label(text) }.anchored(Anchor::End);
            let area = label.area();
            let columns = dark_columns(label);
            let ends = [columns[0], columns[columns.len() - 1]];
            assert!(ends[1] > area.right - 4.0 && ends[1] < area.right + 1.0, "{text}: {ends:?} in {area:?}");
            assert!(ends[0] < area.left + 5.0, "{text}: {ends:?} in {area:?}");
        }
    }

    #[test]
    fn invisible_text_draws_nothing() {
        for text in [" ", "\u{200B}", "\u{2029}"] {
            assert!(dark_columns(label(text)).is_empty(), "{text:?}");
        }
    }

    #[test]
    fn semibold_text_is_heavier() {
        assert!(dark_columns(label("hub").semibold()).len() > dark_columns(label("hub")).len() * 6 / 5);
    }

    #[test]
    fn only_the_source_line_is_ignored_in_a_comparison() {
        let above = |title: &str, source: &str| {
            let mut scene = Scene::new(200, 100);
            scene.text(label(title));
            scene.text(Text::new(source, Position::new(10.0, 100.0 - SOURCE_BASELINE_PX), SOURCE_PX, TITLE));
            above_source(&render(&svg::render(&scene, title)).expect("the scene is drawn"))
                .expect("it is a PNG")
        };
        assert!(above("hub", "version 0.9.0") == above("hub", "version 0.10.0-dev"));
        assert!(above("hub", "version 0.9.0") != above("peer", "version 0.9.0"));
    }
}
