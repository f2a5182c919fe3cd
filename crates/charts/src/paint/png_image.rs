//! PNG image: a scene as pixels, twice the nominal size, for slides.

use crate::description::{ChartError, Rgb};
use crate::paint::coverage::{Coverage, Place};
use crate::sheet::scene::{Anchor, Ink, Mark, Scene, Spot, Words};
use crate::sheet::typography::{Letter, letters, width_px};

/// Pixels per nominal pixel in the file.
const SCALE: u32 = 2;
const CHANNELS: usize = 3;
/// Corners of the shape that a disc is drawn as.
const DISC_CORNERS: u32 = 24;
/// Thinner lines need no rounding where they bend.
const ROUNDED_PX_MIN: f64 = 1.5;

/// The PNG file of a scene.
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
    /// White paper.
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
                let corners: Vec<Place> = points.iter().copied().map(place).collect();
                self.coverage.add(&corners);
                self.colour(*ink);
            }
            Mark::Disc { centre, radius_px, ink } => {
                self.add_disc(*centre, *radius_px);
                self.colour(*ink);
            }
            Mark::Words(words) => {
                self.add_words(words);
                self.colour(Ink::solid(words.rgb));
            }
        }
    }

    /// A bar along each piece of the path, and a disc where two of them meet. All turn the same way.
    fn add_path(&mut self, points: &[Spot], width_px: f64) {
        for pair in points.windows(2) {
            let (along_x, along_y) = (pair[1].x - pair[0].x, pair[1].y - pair[0].y);
            let length = libm::sqrt(along_x * along_x + along_y * along_y);
            if length > 0.0 {
                let half = width_px / 2.0 / length;
                let (dx, dy) = (-along_y * half, along_x * half);
                let (from, to) = (pair[0], pair[1]);
                let corners =
                    [from.moved(-dx, -dy), to.moved(-dx, -dy), to.moved(dx, dy), from.moved(dx, dy)];
                self.coverage.add(&corners.map(place));
            }
        }
        if width_px >= ROUNDED_PX_MIN && points.len() > 2 {
            for &bend in &points[1..points.len() - 1] {
                self.add_disc(bend, width_px / 2.0);
            }
        }
    }

    fn add_disc(&mut self, centre: Spot, radius_px: f64) {
        let corner = |index: u32| {
            let angle = std::f64::consts::TAU * f64::from(index) / f64::from(DISC_CORNERS);
            place(centre.moved(radius_px * libm::cos(angle), radius_px * libm::sin(angle)))
        };
        let corners: Vec<Place> = (0..DISC_CORNERS).map(corner).collect();
        self.coverage.add(&corners);
    }

    fn add_words(&mut self, words: &Words) {
        let width = width_px(&words.text, words.size_px, words.weight);
        let start = match words.anchor {
            Anchor::Start => words.at,
            Anchor::Middle => words.at.moved(-width / 2.0, 0.0),
            Anchor::End => words.at.moved(-width, 0.0),
        };
        for Letter { left, contours } in letters(&words.text, words.weight) {
            for contour in contours {
                let on_sheet =
                    |(x, y): (f64, f64)| start.moved((left + x) * words.size_px, -y * words.size_px);
                let corners: Vec<Place> = contour.into_iter().map(on_sheet).map(place).collect();
                self.coverage.add(&corners);
            }
        }
    }

    /// Colours what is covered.
    fn colour(&mut self, ink: Ink) {
        let Rgb(red, green, blue) = ink.rgb;
        let (opacity, pixels) = (ink.opacity as f32, &mut self.pixels);
        self.coverage.read(|index, covered| {
            let pixel = &mut pixels[index * CHANNELS..][..CHANNELS];
            let share = covered * opacity;
            if share >= 1.0 {
                return pixel.copy_from_slice(&[red, green, blue]);
            }
            for (channel, wanted) in pixel.iter_mut().zip([red, green, blue]) {
                let mixed = f32::from(*channel) * (1.0 - share) + f32::from(wanted) * share;
                *channel = (mixed + 0.5) as u8;
            }
        });
    }
}

fn place(spot: Spot) -> Place {
    let scale = f64::from(SCALE);
    ((spot.x * scale) as f32, (spot.y * scale) as f32)
}

fn encode(pixels: &[u8], width: u32, height: u32) -> Result<Vec<u8>, ChartError> {
    let mut file = Vec::new();
    let mut encoder = png::Encoder::new(&mut file, width, height);
    encoder.set_color(png::ColorType::Rgb);
    encoder.set_depth(png::BitDepth::Eight);
    encoder.set_compression(png::Compression::Fast);
    // Most of a chart repeats the row above it: other filters take longer to find than they save.
    encoder.set_filter(png::Filter::Up);
    let mut writer = encoder.write_header()?;
    writer.write_image_data(pixels)?;
    writer.finish()?;
    Ok(file)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sheet::inks::TITLE;
    use crate::sheet::scene::Area;

    /// The red of each pixel of a sheet of 2 by 1.
    fn reds(mark: &Mark) -> Vec<u8> {
        let mut image = Image::new(4, 2);
        image.draw(mark);
        image.pixels.chunks(CHANNELS).map(|pixel| pixel[0]).collect()
    }

    #[test]
    fn a_pixel_takes_as_much_of_an_ink_as_covers_it() {
        let area = Area { left: 0.5, top: 0.0, right: 1.25, bottom: 1.0 };
        let mark = Mark::Fill { points: area.corners().to_vec(), ink: Ink::solid(Rgb(55, 0, 0)) };
        assert_eq!(reds(&mark), [255, 55, 155, 255, 255, 55, 155, 255]);
    }

    #[test]
    fn a_translucent_path_is_nowhere_darker_than_its_ink() {
        let points = vec![Spot::new(0.0, 0.5), Spot::new(1.0, 0.5), Spot::new(2.0, 0.5)];
        let mark = Mark::Path { points, ink: Ink::translucent(Rgb(55, 0, 0), 0.5), width_px: 2.0 };
        assert_eq!(reds(&mark), [155; 8]);
    }

    #[test]
    fn letters_leave_ink_where_words_stand() {
        let words = Words::new("M", Spot::new(0.0, 1.0), 2.0, TITLE);
        assert!(reds(&Mark::Words(words)).iter().any(|red| *red < 200));
    }
}
