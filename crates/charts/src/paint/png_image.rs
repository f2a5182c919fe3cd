//! Rasterizes a scene as a PNG at twice the nominal size, for use on slides.

use crate::canvas::scene::{Anchor, Ink, Mark, Position, Scene, Text};
use crate::canvas::typography::{Glyph, glyphs, width_px};
use crate::description::{ChartError, Rgb};
use crate::paint::coverage::{Coverage, Vertex};

/// Image pixels per nominal pixel.
const SCALE: u32 = 2;
const CHANNELS: usize = 3;
/// The number of vertices of the polygon that approximates a disc.
const DISC_CORNERS: u32 = 24;
/// Lines thinner than this do not need round joins.
const ROUNDED_PX_MIN: f64 = 1.5;

/// Renders a scene as the bytes of a PNG file.
pub(crate) fn render(scene: &Scene) -> Result<Vec<u8>, ChartError> {
    let (width, height) = (scene.width_px * SCALE, scene.height_px * SCALE);
    let mut image = Image::new(width as usize, height as usize);
    for mark in &scene.marks {
        image.draw(mark);
    }
    encode(&image.pixels, width, height)
}

struct Image {
    pixels: Vec<u8>,
    coverage: Coverage,
}

impl Image {
    /// Creates a white image.
    fn new(width: usize, height: usize) -> Self {
        Self { pixels: vec![0xFF; width * height * CHANNELS], coverage: Coverage::new(width, height) }
    }

    fn draw(&mut self, mark: &Mark) {
        match mark {
            Mark::Path { points, ink, width_px } => {
                self.add_path(points, *width_px);
                self.colour(*ink);
            }
            Mark::Fill { points, ink } => {
                let corners: Vec<Vertex> = points.iter().copied().map(to_vertex).collect();
                self.coverage.add(&corners);
                self.colour(*ink);
            }
            Mark::Disc { center, radius_px, ink } => {
                self.add_disc(*center, *radius_px);
                self.colour(*ink);
            }
            Mark::Text(label) => {
                self.add_text(label);
                self.colour(Ink::solid(label.rgb));
            }
        }
    }

    /// Adds a rectangle for each segment of the path and a disc at each join, all with the same winding.
    fn add_path(&mut self, points: &[Position], width_px: f64) {
        for pair in points.windows(2) {
            let (along_x, along_y) = (pair[1].x - pair[0].x, pair[1].y - pair[0].y);
            let length = libm::sqrt(along_x * along_x + along_y * along_y);
            if length > 0.0 {
                let half = width_px / 2.0 / length;
                let (dx, dy) = (-along_y * half, along_x * half);
                let (from, to) = (pair[0], pair[1]);
                let corners =
                    [from.moved(-dx, -dy), to.moved(-dx, -dy), to.moved(dx, dy), from.moved(dx, dy)];
                self.coverage.add(&corners.map(to_vertex));
            }
        }
        if width_px >= ROUNDED_PX_MIN && points.len() > 2 {
            for &bend in &points[1..points.len() - 1] {
                self.add_disc(bend, width_px / 2.0);
            }
        }
    }

    fn add_disc(&mut self, center: Position, radius_px: f64) {
        let corner = |index: u32| {
            let angle = std::f64::consts::TAU * f64::from(index) / f64::from(DISC_CORNERS);
            to_vertex(center.moved(radius_px * libm::cos(angle), radius_px * libm::sin(angle)))
        };
        let corners: Vec<Vertex> = (0..DISC_CORNERS).map(corner).collect();
        self.coverage.add(&corners);
    }

    fn add_text(&mut self, label: &Text) {
        let width = width_px(&label.text, label.size_px, label.weight);
        let start = match label.anchor {
            Anchor::Start => label.at,
            Anchor::Middle => label.at.moved(-width / 2.0, 0.0),
            Anchor::End => label.at.moved(-width, 0.0),
        };
        for Glyph { left, contours } in glyphs(&label.text, label.weight) {
            for contour in contours {
                let to_canvas =
                    |(x, y): (f64, f64)| start.moved((left + x) * label.size_px, -y * label.size_px);
                let corners: Vec<Vertex> = contour.into_iter().map(to_canvas).map(to_vertex).collect();
                self.coverage.add(&corners);
            }
        }
    }

    /// Blends `ink` into the pixels in proportion to their accumulated coverage.
    fn colour(&mut self, ink: Ink) {
        let Rgb(red, green, blue) = ink.rgb;
        let pixels = self.pixels.as_chunks_mut::<CHANNELS>().0;
        self.coverage
            .read(|span, covered| blend(&mut pixels[span], [red, green, blue], covered * ink.opacity as f32));
    }
}

fn blend(pixels: &mut [[u8; CHANNELS]], color: [u8; CHANNELS], alpha: f32) {
    if alpha >= 1.0 {
        return pixels.fill(color);
    }
    // A long span mostly lies on one color.
    for alike in pixels.chunk_by_mut(|one, other| one == other) {
        let mut pixel = alike[0];
        for (channel, wanted) in pixel.iter_mut().zip(color) {
            let mixed = f32::from(*channel) * (1.0 - alpha) + f32::from(wanted) * alpha;
            *channel = (mixed + 0.5) as u8;
        }
        alike.fill(pixel);
    }
}

fn to_vertex(spot: Position) -> Vertex {
    let scale = f64::from(SCALE);
    ((spot.x * scale) as f32, (spot.y * scale) as f32)
}

fn encode(pixels: &[u8], width: u32, height: u32) -> Result<Vec<u8>, ChartError> {
    let mut file = Vec::new();
    let mut encoder = png::Encoder::new(&mut file, width, height);
    encoder.set_color(png::ColorType::Rgb);
    encoder.set_depth(png::BitDepth::Eight);
    encoder.set_compression(png::Compression::Fast);
    // Most rows of a chart repeat the row above, so searching for a better filter is not worth the time.
    encoder.set_filter(png::Filter::Up);
    let mut writer = encoder.write_header()?;
    writer.write_image_data(pixels)?;
    writer.finish()?;
    Ok(file)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::scene::Area;
    use crate::canvas::theme::TITLE;

    /// Draws a mark on a canvas of 2 by 1 nominal pixels, and returns the red channel of each image pixel.
    fn reds(mark: &Mark) -> Vec<u8> {
        let mut image = Image::new(4, 2);
        image.draw(mark);
        image.pixels.chunks(CHANNELS).map(|pixel| pixel[0]).collect()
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
