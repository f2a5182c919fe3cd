//! Draws a scene as a PNG.

use std::io::Cursor;

use ceiling_raster::{Image, Point, width_px};

use crate::canvas::frame::{SOURCE_BASELINE_PX, SOURCE_PX};
use crate::canvas::scene::{Anchor, Ink, Mark, Position, Scene, Text};
use crate::description::{ChartError, Rgb};

/// Renders a scene as the bytes of a PNG file.
pub(crate) fn render(scene: &Scene) -> Result<Vec<u8>, ChartError> {
    let mut image = Image::new(scene.width_px, scene.height_px);
    for mark in &scene.marks {
        draw(&mut image, mark);
    }
    Ok(image.to_png()?)
}

fn draw(image: &mut Image, mark: &Mark) {
    let ink = match mark {
        Mark::Path { points, ink, width_px } => {
            image.add_path(&to_points(points), *width_px);
            *ink
        }
        Mark::Fill { points, ink } => {
            image.add_polygon(&to_points(points));
            *ink
        }
        Mark::Disc { center, radius_px, ink } => {
            image.add_disc((center.x, center.y), *radius_px);
            *ink
        }
        Mark::Text(label) => {
            image.add_text(&label.text, start_of(label), label.size_px, label.weight);
            Ink::solid(label.rgb)
        }
    };
    let Rgb(red, green, blue) = ink.rgb;
    image.color([red, green, blue], ink.opacity);
}

fn to_points(positions: &[Position]) -> Vec<Point> {
    positions.iter().map(|position| (position.x, position.y)).collect()
}

fn start_of(label: &Text) -> Point {
    let width = width_px(&label.text, label.size_px, label.weight);
    let shift = match label.anchor {
        Anchor::Start => 0.0,
        Anchor::Middle => width / 2.0,
        Anchor::End => width,
    };
    (label.at.x - shift, label.at.y)
}

/// The width of a rendered chart, and its pixels above the source line. Returns `None` if `file` is no such PNG.
pub(crate) fn above_source(file: &[u8]) -> Option<(u32, Vec<u8>)> {
    /// A PNG has twice the nominal size.
    const SOURCE_ROW_COUNT: usize = (2.0 * (SOURCE_BASELINE_PX + SOURCE_PX)) as usize;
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
    use crate::canvas::scene::Area;
    use crate::canvas::theme::TITLE;

    /// Draws a mark on a canvas of 2 by 1 nominal pixels, and returns the red channel of each image pixel.
    fn reds(mark: &Mark) -> Vec<u8> {
        let mut image = Image::new(2, 1);
        draw(&mut image, mark);
        image.pixels().iter().map(|pixel| pixel[0]).collect()
    }

    #[test]
    fn color_is_blended_in_proportion_to_coverage() {
        let area = Area { left: 0.5, top: 0.0, right: 1.25, bottom: 1.0 };
        let mark = Mark::Fill { points: area.corners().to_vec(), ink: Ink::solid(Rgb(55, 0, 0)) };
        assert_eq!(reds(&mark), [255, 55, 155, 255, 255, 55, 155, 255]);
    }

    #[test]
    fn translucent_path_is_not_darker_where_its_segments_overlap() {
        let points = vec![Position::new(0.0, 0.5), Position::new(1.0, 0.5), Position::new(2.0, 0.5)];
        let mark = Mark::Path { points, ink: Ink::translucent(Rgb(55, 0, 0), 0.5), width_px: 2.0 };
        assert_eq!(reds(&mark), [155; 8]);
    }

    #[test]
    fn text_darkens_pixels() {
        let label = Text::new("M", Position::new(0.0, 1.0), 2.0, TITLE);
        assert!(reds(&Mark::Text(label)).iter().any(|red| *red < 200));
    }
}
