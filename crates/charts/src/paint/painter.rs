//! Painter: hands a scene to a vector backend of plotters, in the backend's own whole-number units.

use plotters::backend::DrawingBackend;
use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters::style::{Color, FontDesc, FontFamily, FontStyle, RGBAColor, ShapeStyle, TextStyle};

use crate::description::{ChartError, Rgb};
use crate::sheet::scene::{Anchor, Ink, Mark, Scene, Spot, Words};
use crate::sheet::typography::{FAMILY, Weight};

/// What plotters takes for the height of a font, in em.
const EM_HEIGHT: f64 = 1.24;

/// How far below a top anchor plotters puts the baseline, in em.
const BASELINE: f64 = 0.76;

/// How a backend wants its coordinates.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Painter {
    /// Backend units per nominal pixel; coordinates are whole, so this is the resolution.
    pub(crate) units_per_px: f64,
}

impl Painter {
    /// Draws every mark, in order.
    pub(crate) fn paint<D: DrawingBackend>(self, scene: &Scene, backend: &mut D) -> Result<(), ChartError> {
        for mark in &scene.marks {
            self.paint_mark(mark, backend)?;
        }
        backend.present().map_err(|error| ChartError::Drawing(error.to_string()))
    }

    fn paint_mark<D: DrawingBackend>(self, mark: &Mark, backend: &mut D) -> Result<(), ChartError> {
        let painted = match mark {
            Mark::Path { points, ink, width_px } => {
                backend.draw_path(self.units_of(points), &self.style(*ink, *width_px))
            }
            Mark::Fill { points, ink } => backend.fill_polygon(self.units_of(points), &self.style(*ink, 0.0)),
            Mark::Disc { centre, radius_px, ink } => {
                let radius = self.length(*radius_px).max(1);
                backend.draw_circle(self.place(*centre), radius, &self.style(*ink, 0.0), true)
            }
            Mark::Words(words) => {
                let text = words.text.replace(char::is_control, " ");
                let at = words.at.moved(0.0, -BASELINE * words.size_px);
                backend.draw_text(&text, &self.text_style(words), self.place(at))
            }
        };
        painted.map_err(|error| ChartError::Drawing(error.to_string()))
    }

    fn style(self, ink: Ink, width_px: f64) -> ShapeStyle {
        ShapeStyle { color: colour(ink.rgb, ink.opacity), filled: true, stroke_width: self.length(width_px) }
    }

    fn text_style(self, words: &Words) -> TextStyle<'static> {
        let weight = match words.weight {
            Weight::Regular => FontStyle::Normal,
            Weight::Semibold => FontStyle::Bold,
        };
        let size = words.size_px * self.units_per_px * EM_HEIGHT;
        let end = match words.anchor {
            Anchor::Start => HPos::Left,
            Anchor::Middle => HPos::Center,
            Anchor::End => HPos::Right,
        };
        let style = TextStyle::from(FontDesc::new(FontFamily::Name(FAMILY), size, weight));
        TextStyle { color: colour(words.rgb, 1.0).to_backend_color(), ..style }.pos(Pos::new(end, VPos::Top))
    }

    fn units_of(self, points: &[Spot]) -> Vec<(i32, i32)> {
        points.iter().map(|&point| self.place(point)).collect()
    }

    fn place(self, spot: Spot) -> (i32, i32) {
        // Pictures are a few thousand pixels wide: the casts are exact.
        let whole = |px: f64| libm::round(px * self.units_per_px) as i32;
        (whole(spot.x), whole(spot.y))
    }

    fn length(self, px: f64) -> u32 {
        libm::round(px * self.units_per_px) as u32
    }
}

fn colour(rgb: Rgb, opacity: f64) -> RGBAColor {
    RGBAColor(rgb.0, rgb.1, rgb.2, opacity)
}
