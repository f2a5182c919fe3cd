//! An image at twice the nominal size, for use on slides.

use crate::coverage::{Coverage, Vertex};
use crate::font::{Glyph, Weight, glyphs};

/// An (x, y) position. In an image, it counts nominal pixels from the top left.
pub type Point = (f64, f64);

/// Image pixels per nominal pixel.
const SCALE: u32 = 2;
const CHANNELS: usize = 3;
/// The number of vertices of the polygon that approximates a disc.
const DISC_CORNERS: usize = 24;
/// Lines thinner than this do not need round joins.
const ROUNDED_PX_MIN: f64 = 1.5;
/// From this many pixels, a span is compared and copied in blocks.
const LONG_SPAN: usize = 16;

/// An RGB image. Add shapes, and then [`color`](Image::color) them.
pub struct Image {
    width: u32,
    height: u32,
    pixels: Vec<[u8; CHANNELS]>,
    coverage: Coverage,
    unit_disc: [Point; DISC_CORNERS],
}

impl Image {
    /// Creates a white image of this nominal size.
    pub fn new(width_px: u32, height_px: u32) -> Self {
        let [width, height] = [width_px, height_px].map(|length| length * SCALE);
        let unit_disc = std::array::from_fn(|index| {
            let angle = std::f64::consts::TAU * index as f64 / DISC_CORNERS as f64;
            (libm::cos(angle), libm::sin(angle))
        });
        let pixels = vec![[0xFF; CHANNELS]; width as usize * height as usize];
        Self { width, height, pixels, coverage: Coverage::new(width as usize, height as usize), unit_disc }
    }

    /// Adds a closed polygon.
    pub fn add_polygon(&mut self, corners: &[Point]) {
        self.coverage.add(&corners.iter().copied().map(to_vertex).collect::<Vec<_>>());
    }

    /// Adds a rectangle for each segment of the path and a disc at each join, all with the same winding.
    pub fn add_path(&mut self, points: &[Point], width_px: f64) {
        for &[(x, y), (to_x, to_y)] in points.array_windows() {
            let along_x = to_x - x;
            let along_y = to_y - y;
            let length = libm::sqrt(along_x * along_x + along_y * along_y);
            if length > 0.0 {
                let half = width_px / 2.0 / length;
                let dx = -along_y * half;
                let dy = along_x * half;
                let corners =
                    [(x - dx, y - dy), (to_x - dx, to_y - dy), (to_x + dx, to_y + dy), (x + dx, y + dy)];
                self.coverage.add(&corners.map(to_vertex));
            }
        }
        if width_px >= ROUNDED_PX_MIN && points.len() > 2 {
            for &bend in &points[1..points.len() - 1] {
                self.add_disc(bend, width_px / 2.0);
            }
        }
    }

    /// Adds a disc around a point.
    pub fn add_disc(&mut self, (x, y): Point, radius_px: f64) {
        self.coverage
            .add(&self.unit_disc.map(|(dx, dy)| to_vertex((x + radius_px * dx, y + radius_px * dy))));
    }

    /// Adds a line of text whose baseline begins at `start`.
    pub fn add_text(&mut self, text: &str, start: Point, size_px: f64, weight: Weight) {
        for Glyph { left, contours } in glyphs(text, weight) {
            for contour in contours {
                let placed =
                    |(x, y): Point| to_vertex((start.0 + (left + x) * size_px, start.1 - y * size_px));
                self.coverage.add(&contour.into_iter().map(placed).collect::<Vec<_>>());
            }
        }
    }

    /// Blends `rgb` into the pixels, in proportion to how far the added shapes cover them, and removes these shapes.
    pub fn color(&mut self, rgb: [u8; CHANNELS], opacity: f64) {
        self.coverage.read(|span, covered| blend(&mut self.pixels[span], rgb, covered * opacity as f32));
    }

    /// The pixels, row by row.
    pub fn pixels(&self) -> &[[u8; CHANNELS]] {
        &self.pixels
    }

    /// Returns the bytes of a PNG file.
    ///
    /// # Errors
    /// If the image is empty or too large.
    pub fn to_png(&self) -> Result<Vec<u8>, png::EncodingError> {
        let mut file = Vec::new();
        let mut encoder = png::Encoder::new(&mut file, self.width, self.height);
        encoder.set_color(png::ColorType::Rgb);
        encoder.set_depth(png::BitDepth::Eight);
        encoder.set_compression(png::Compression::Fast);
        // Most rows of a chart repeat the row above, so searching for a better filter is not worth the time.
        encoder.set_filter(png::Filter::Up);
        let mut writer = encoder.write_header()?;
        writer.write_image_data(self.pixels.as_flattened())?;
        writer.finish()?;
        Ok(file)
    }
}

fn blend(pixels: &mut [[u8; CHANNELS]], rgb: [u8; CHANNELS], alpha: f32) {
    if alpha >= 1.0 {
        return fill(pixels, rgb);
    }
    let mixed = |pixel: [u8; CHANNELS]| {
        std::array::from_fn(|at| {
            (f32::from(pixel[at]) * (1.0 - alpha) + f32::from(rgb[at]) * alpha + 0.5) as u8
        })
    };
    // A long span mostly lies on one color.
    if pixels.len() >= LONG_SPAN && pixels[1..] == pixels[..pixels.len() - 1] {
        return fill(pixels, mixed(pixels[0]));
    }
    for alike in pixels.chunk_by_mut(|one, other| one == other) {
        fill(alike, mixed(alike[0]));
    }
}

fn fill(pixels: &mut [[u8; CHANNELS]], rgb: [u8; CHANNELS]) {
    let (blocks, rest) = pixels.as_chunks_mut();
    if !blocks.is_empty() {
        blocks.fill([rgb; LONG_SPAN]);
    }
    rest.fill(rgb);
}

fn to_vertex((x, y): Point) -> Vertex {
    let scale = f64::from(SCALE);
    ((x * scale) as f32, (y * scale) as f32)
}
