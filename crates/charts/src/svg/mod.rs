//! Renders a scene as an SVG document. The output is deterministic, so it can be committed.

mod painter;

use plotters::backend::SVGBackend;

use self::painter::Painter;
use crate::canvas::frame::SOURCE_PX;
use crate::canvas::scene::{Mark, Scene};
use crate::canvas::typography::{Weight, width_px};

/// The CSS font list. A viewer may not have Inter.
const FAMILY: &str = "Inter, Helvetica Neue, Helvetica, Arial, sans-serif";

/// plotters writes integer coordinates, so the scene is drawn ten times larger and the `viewBox` scales it back.
const UNITS_PER_PX: u32 = 10;

/// A shorter text, such as a tick label, has room to spare.
const FITTED_LENGTH_MIN: usize = 8;

/// Renders a scene as SVG text.
pub(crate) fn render(scene: &Scene, title: &str) -> String {
    let (width, height) = (scene.width_px * UNITS_PER_PX, scene.height_px * UNITS_PER_PX);
    let mut drawn = String::new();
    let painter = Painter { units_per_px: f64::from(UNITS_PER_PX) };
    painter
        .paint(scene, &mut SVGBackend::with_string(&mut drawn, (width, height)))
        .expect("plotters can write to memory");
    let body = drawn.split_once('\n').map_or("", |(_, body)| body);
    format!("{}{}", head(scene, width, height, title), with_widths(&tidied(body), scene))
}

/// Returns the opening tag with the nominal size and shared attributes, a title for screen readers, and a white
/// background.
fn head(scene: &Scene, width: u32, height: u32, title: &str) -> String {
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{}\" height=\"{}\" viewBox=\"0 0 {width} {height}\" \
         role=\"img\" stroke-linejoin=\"round\" font-family=\"{FAMILY}\">\n<title>{}</title>\n\
         <rect width=\"{width}\" height=\"{height}\" fill=\"#FFFFFF\"/>\n",
        scene.width_px,
        scene.height_px,
        escaped(title),
    )
}

/// Cleans up the output of plotters: removes line breaks around text, trailing spaces in point lists, repeated font
/// families and default attributes, and changes bold to semibold.
///
/// The caller only supplies text between tags, and plotters escapes the quotes in it, so the attribute replacements
/// cannot match that text.
fn tidied(body: &str) -> String {
    let mut tidied = String::with_capacity(body.len());
    for line in body.lines() {
        tidied.push_str(line);
        let is_open_text = line.starts_with("<text ") && line.ends_with("\">");
        if !is_open_text {
            tidied.push('\n');
        }
    }
    tidied
        .replace("\n</text>", "</text>")
        .replace(" \"/>", "\"/>")
        .replace(" opacity=\"1\"", "")
        .replace(" text-anchor=\"start\"", "")
        .replace(&format!(" font-family=\"{FAMILY}\""), "")
        .replace("font-weight=\"bold\"", "font-weight=\"600\"")
}

/// Gives each longer text the width that its layout assumed, so that it fits in whatever font the viewer has.
fn with_widths(body: &str, scene: &Scene) -> String {
    let texts =
        scene.marks.iter().filter_map(|mark| if let Mark::Text(text) = mark { Some(text) } else { None });
    let mut pieces = body.split("<text ");
    let mut result = pieces.next().unwrap_or_default().to_owned();
    for (piece, text) in pieces.zip(texts) {
        let width = match text.text.chars().count() >= FITTED_LENGTH_MIN {
            true => format!("{} lengthAdjust=\"spacingAndGlyphs\" ", text_length(text.area().width())),
            false => String::new(),
        };
        result.extend(["<text ", &width, piece]);
    }
    result
}

/// Replaces the `start` of the source line in a rendered chart, and gives that line the width of its new text.
pub(crate) fn with_source_start(svg: &str, start: &str, replacement: &str) -> String {
    let lines = svg.split_inclusive('\n');
    lines
        .map(|line| changed_source_line(line, start, replacement).unwrap_or_else(|| line.to_owned()))
        .collect()
}

/// Returns `None` unless `line` is a text with a width that begins with `start`.
fn changed_source_line(line: &str, start: &str, replacement: &str) -> Option<String> {
    let (_, after_length) = line.strip_prefix("<text textLength=")?.split_once(' ')?;
    let (attributes, content) = after_length.split_once('>')?;
    let (rest, end) = content.strip_prefix(&escaped(start))?.split_once('<')?;
    let width = width_px(&format!("{replacement}{}", unescaped(rest)), SOURCE_PX, Weight::Regular);
    Some(format!("<text {} {attributes}>{}{rest}<{end}", text_length(width), escaped(replacement)))
}

fn text_length(width_px: f64) -> String {
    format!("textLength=\"{:.0}\"", width_px * f64::from(UNITS_PER_PX))
}

/// Undoes the escapes of plotters.
fn unescaped(text: &str) -> String {
    let entities = [("&lt;", "<"), ("&gt;", ">"), ("&quot;", "\""), ("&apos;", "'"), ("&amp;", "&")];
    entities.iter().fold(text.to_owned(), |text, (entity, character)| text.replace(entity, character))
}

fn escaped(text: &str) -> String {
    text.replace(char::is_control, " ").replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::scene::{Position, Text};
    use crate::canvas::theme::TITLE;

    #[test]
    fn svg_has_the_nominal_size() {
        let svg = render(&Scene::new(960, 540), "a < b");
        assert!(svg.contains("width=\"960\" height=\"540\" viewBox=\"0 0 9600 5400\""), "{svg}");
    }

    #[test]
    fn a_long_text_keeps_its_width_in_any_font() {
        let (mut scene, at) = (Scene::new(960, 540), Position::new(10.0, 20.0));
        ["<text a", "a longer label"]
            .into_iter()
            .for_each(|text| scene.text(Text::new(text, at, 15.0, TITLE)));
        let svg = render(&scene, "");
        let fitted: Vec<&str> = svg.lines().filter(|line| line.contains("textLength=\"9")).collect();
        assert!(matches!(fitted[..], [line] if line.ends_with(">a longer label</text>")), "{svg}");
    }

    #[test]
    fn a_changed_source_line_is_as_if_it_had_been_rendered() {
        let with = |start: &str| {
            let mut scene = Scene::new(960, 540);
            let source = format!("{start} · \"a\" & <b> · it's");
            scene.text(Text::new("a longer label", Position::new(10.0, 20.0), 15.0, TITLE));
            scene.text(Text::new(source, Position::new(30.0, 500.0), SOURCE_PX, TITLE));
            render(&scene, "")
        };
        assert_eq!(
            with_source_start(&with("version 0.10.0"), "version 0.10.0", "version 1"),
            with("version 1")
        );
    }

    #[test]
    fn a_title_is_escaped() {
        let svg = render(&Scene::new(960, 540), "a < b");
        assert!(svg.contains("<title>a &lt; b</title>"), "{svg}");
    }
}
