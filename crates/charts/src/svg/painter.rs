//! Draws a scene on the SVG backend of plotters, converting pixels to the backend's integer coordinates.

use std::error::Error;

use plotters::backend::{DrawingBackend, SVGBackend};
use plotters::style::text_anchor::{HPos, Pos, VPos};
use plotters::style::{Color, FontDesc, FontFamily, FontStyle, RGBAColor, ShapeStyle, TextStyle};

use super::FAMILY;
use crate::canvas::scene::{Anchor, Ink, Mark, Position, Scene, Text};
use crate::canvas::typography::Weight;
use crate::description::Rgb;

/// The font height that plotters assumes, in em.
const EM_HEIGHT: f64 = 1.24;

/// The distance from a top anchor down to the baseline in plotters, in em.
const BASELINE: f64 = 0.76;

/// Draws scenes on a backend at a given resolution.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Painter {
    /// Backend units per nominal pixel. Coordinates are integers, so this sets the resolution.
    pub(super) units_per_px: f64,
}

impl Painter {
    /// Draws every mark, in order.
    pub(super) fn paint(self, scene: &Scene, backend: &mut SVGBackend) -> Result<(), Box<dyn Error>> {
        for mark in &scene.marks {
            self.paint_mark(mark, backend)?;
        }
        Ok(backend.present()?)
    }

    fn paint_mark(self, mark: &Mark, backend: &mut SVGBackend) -> Result<(), Box<dyn Error>> {
        let painted = match mark {
            Mark::Path { points, ink, width_px } => {
                backend.draw_path(self.units_of(points), &self.style(*ink, *width_px))
            }
            Mark::Fill { points, ink } => backend.fill_polygon(self.units_of(points), &self.style(*ink, 0.0)),
            Mark::Disc { center, radius_px, ink } => {
                let radius = self.length(*radius_px).max(1);
                backend.draw_circle(self.to_units(*center), radius, &self.style(*ink, 0.0), true)
            }
            Mark::Text(label) => {
                let text = label.text.replace(char::is_control, " ");
                let at = label.at.moved(0.0, -BASELINE * label.size_px);
                backend.draw_text(&text, &self.text_style(label), self.to_units(at))
            }
        };
        Ok(painted?)
    }

    fn style(self, ink: Ink, width_px: f64) -> ShapeStyle {
        ShapeStyle { color: color(ink.rgb, ink.opacity), filled: true, stroke_width: self.length(width_px) }
    }

    fn text_style(self, label: &Text) -> TextStyle<'static> {
        let weight = match label.weight {
            Weight::Regular => FontStyle::Normal,
            Weight::Semibold => FontStyle::Bold,
        };
        let size = label.size_px * self.units_per_px * EM_HEIGHT;
        let end = match label.anchor {
            Anchor::Start => HPos::Left,
            Anchor::Middle => HPos::Center,
            Anchor::End => HPos::Right,
        };
        let style = TextStyle::from(FontDesc::new(FontFamily::Name(FAMILY), size, weight));
        TextStyle { color: color(label.rgb, 1.0).to_backend_color(), ..style }.pos(Pos::new(end, VPos::Top))
    }

    fn units_of(self, points: &[Position]) -> Vec<(i32, i32)> {
        points.iter().map(|&point| self.to_units(point)).collect()
    }

    fn to_units(self, spot: Position) -> (i32, i32) {
        // Charts are only a few thousand pixels wide, so the casts are exact.
        let to_integer = |px: f64| libm::round(px * self.units_per_px) as i32;
        (to_integer(spot.x), to_integer(spot.y))
    }

    fn length(self, px: f64) -> u32 {
        libm::round(px * self.units_per_px) as u32
    }
}

fn color(rgb: Rgb, opacity: f64) -> RGBAColor {
    RGBAColor(rgb.0, rgb.1, rgb.2, opacity)
}
