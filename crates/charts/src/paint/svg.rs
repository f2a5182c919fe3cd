//! Renders a scene as an SVG document. The output is deterministic, so it can be committed.

use plotters::backend::SVGBackend;

use crate::canvas::scene::{Mark, Scene};
use crate::canvas::typography::FAMILY;
use crate::description::ChartError;
use crate::paint::painter::Painter;

/// plotters writes integer coordinates, so the scene is drawn ten times larger and the `viewBox` scales it back.
const UNITS_PER_PX: u32 = 10;

/// A shorter text, such as a tick label, has room to spare.
const FITTED_LENGTH_MIN: usize = 8;

/// Renders a scene as SVG text.
pub(crate) fn render(scene: &Scene, title: &str) -> Result<String, ChartError> {
    let (width, height) = (scene.width_px * UNITS_PER_PX, scene.height_px * UNITS_PER_PX);
    let mut drawn = String::new();
    let painter = Painter { units_per_px: f64::from(UNITS_PER_PX) };
    painter.paint(scene, &mut SVGBackend::with_string(&mut drawn, (width, height)))?;
    let body = drawn.split_once('\n').map_or("", |(_, body)| body);
    Ok(format!("{}{}", head(scene, width, height, title), with_widths(&tidied(body), scene)))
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
            true => format!(
                "textLength=\"{:.0}\" lengthAdjust=\"spacingAndGlyphs\" ",
                text.area().width() * f64::from(UNITS_PER_PX)
            ),
            false => String::new(),
        };
        result.extend(["<text ", &width, piece]);
    }
    result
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
        let svg = render(&Scene::new(960, 540), "a < b").expect("an empty scene is drawn");
        assert!(svg.contains("width=\"960\" height=\"540\" viewBox=\"0 0 9600 5400\""), "{svg}");
    }

    #[test]
    fn a_long_text_keeps_its_width_in_any_font() {
        let (mut scene, at) = (Scene::new(960, 540), Position::new(10.0, 20.0));
        ["<text a", "a longer label"]
            .into_iter()
            .for_each(|text| scene.text(Text::new(text, at, 15.0, TITLE)));
        let svg = render(&scene, "").expect("the scene is drawn");
        let fitted: Vec<&str> = svg.lines().filter(|line| line.contains("textLength=\"9")).collect();
        assert!(matches!(fitted[..], [line] if line.ends_with(">a longer label</text>")), "{svg}");
    }

    #[test]
    fn a_title_is_escaped() {
        let svg = render(&Scene::new(960, 540), "a < b").expect("an empty scene is drawn");
        assert!(svg.contains("<title>a &lt; b</title>"), "{svg}");
    }
}
