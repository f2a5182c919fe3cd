//! Renders a scene as an SVG document. The output is deterministic, so it can be committed.

use crate::canvas::frame::SOURCE_PX;
use crate::canvas::scene::{Anchor, Ink, Mark, Position, Scene, Text};
use crate::canvas::typography::{Weight, width_px};
use crate::description::Rgb;

/// The CSS font list. A viewer may not have Inter.
const FAMILY: &str = "Inter, Helvetica Neue, Helvetica, Arial, sans-serif";

/// Coordinates are integers, so the scene is drawn ten times larger and the `viewBox` scales it back.
const UNITS_PER_PX: u32 = 10;

/// The distance from a text's `y` down to its baseline, in em.
const BASELINE_EM: f64 = 0.76;

/// A shorter text, such as a tick label, has room to spare.
const FITTED_LENGTH_MIN: usize = 8;

/// Renders a scene as SVG text.
pub(crate) fn render(scene: &Scene, title: &str) -> String {
    let elements: String = scene.marks.iter().map(element).collect();
    format!("{}{elements}</svg>\n", head(scene, title))
}

/// Returns the opening tag with the nominal size and shared attributes, a title for screen readers, and a white
/// background.
fn head(scene: &Scene, title: &str) -> String {
    let [width, height] = [scene.width_px, scene.height_px].map(|length| length * UNITS_PER_PX);
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"{}\" height=\"{}\" viewBox=\"0 0 {width} {height}\" \
         role=\"img\" stroke-linejoin=\"round\" font-family=\"{FAMILY}\">\n<title>{}</title>\n\
         <rect width=\"{width}\" height=\"{height}\" fill=\"#FFFFFF\"/>\n",
        scene.width_px,
        scene.height_px,
        escaped(title),
    )
}

/// Returns the line of the document that draws `mark`.
fn element(mark: &Mark) -> String {
    match mark {
        Mark::Path { points, ink, width_px } => format!(
            "<polyline fill=\"none\" {} stroke-width=\"{}\" points=\"{}\"/>\n",
            paint("stroke", *ink),
            units(*width_px),
            point_list(points),
        ),
        Mark::Fill { points, ink } => {
            format!("<polygon {} points=\"{}\"/>\n", paint("fill", *ink), point_list(points))
        }
        Mark::Disc { center, radius_px, ink } => format!(
            "<circle cx=\"{}\" cy=\"{}\" r=\"{}\" {} stroke=\"none\" stroke-width=\"0\"/>\n",
            units(center.x),
            units(center.y),
            units(*radius_px).max(1),
            paint("fill", *ink),
        ),
        Mark::Text(label) => text_element(label),
    }
}

/// A longer text gets the width that its layout assumed, so that it fits in whatever font the viewer has.
fn text_element(label: &Text) -> String {
    let width = match label.text.chars().count() >= FITTED_LENGTH_MIN {
        true => format!("{} lengthAdjust=\"spacingAndGlyphs\" ", text_length(label.area().width())),
        false => String::new(),
    };
    let anchor = match label.anchor {
        Anchor::Start => "",
        Anchor::Middle => " text-anchor=\"middle\"",
        Anchor::End => " text-anchor=\"end\"",
    };
    let weight = match label.weight {
        Weight::Regular => "",
        Weight::Semibold => " font-weight=\"600\"",
    };
    format!(
        "<text {width}x=\"{}\" y=\"{}\" dy=\"{BASELINE_EM}em\"{anchor} font-size=\"{}\" {}{weight}>{}</text>\n",
        units(label.at.x),
        units(label.at.y - BASELINE_EM * label.size_px),
        units(label.size_px),
        paint("fill", Ink::solid(label.rgb)),
        escaped(&label.text).replace('"', "&quot;").replace('\'', "&apos;"),
    )
}

/// Returns the attributes that give an element's `property`, which is `fill` or `stroke`, the color of `ink`.
fn paint(property: &str, ink: Ink) -> String {
    let Rgb(red, green, blue) = ink.rgb;
    let color = format!("{property}=\"#{red:02X}{green:02X}{blue:02X}\"");
    if ink.opacity < 1.0 { format!("opacity=\"{}\" {color}", ink.opacity) } else { color }
}

fn point_list(points: &[Position]) -> String {
    let pairs: Vec<String> = points.iter().map(|at| format!("{},{}", units(at.x), units(at.y))).collect();
    pairs.join(" ")
}

fn units(px: f64) -> i32 {
    // Charts are only a few thousand pixels wide, so the cast is exact.
    libm::round(px * f64::from(UNITS_PER_PX)) as i32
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
