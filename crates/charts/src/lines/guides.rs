//! Draws labeled reference lines (guides) and shaded regions.

use crate::canvas::dash;
use crate::canvas::frame::LABEL_PX;
use crate::canvas::panel_frame::PanelFrame;
use crate::canvas::placement::Obstacles;
use crate::canvas::scene::{Area, Ink, Position, Scene, Text};
use crate::canvas::theme::{REGION, SOURCE};
use crate::canvas::typography::{Weight, width_px};
use crate::description::{Color, Guide, Region, Stroke};

const GUIDE_PX: f64 = 1.3;
const TEXT_PX: f64 = LABEL_PX - 1.0;

/// Draws the shaded regions, clipped to the x range.
pub(crate) fn draw_regions(scene: &mut Scene, regions: &[Region], frame: &PanelFrame) {
    for region in regions {
        if let Some(area) = region_area(region, frame) {
            scene.fill_area(area, Ink::solid(REGION));
        }
    }
}

fn region_area(region: &Region, frame: &PanelFrame) -> Option<Area> {
    let left = frame.x_px(frame.x.clamp(region.lower))?;
    let right = frame.x_px(frame.x.clamp(region.upper))?;
    (right > left).then_some(Area { left, right, ..frame.plot })
}

/// Labels each region once, in the panel where the label covers the least.
pub(crate) fn label_regions(scene: &mut Scene, regions: &[Region], panels: &[(PanelFrame, Obstacles)]) {
    for region in regions {
        let in_panel = |(frame, obstacles): &(PanelFrame, Obstacles)| {
            obstacles.cheapest(region_candidates(region, frame), &frame.plot)
        };
        let best = panels.iter().filter_map(in_panel).min_by(|(left, _), (right, _)| left.total_cmp(right));
        if let Some((_, label)) = best {
            scene.text(label);
        }
    }
}

/// Returns candidate label positions inside a region, or to its right with an arrow if the region is too narrow.
fn region_candidates(region: &Region, frame: &PanelFrame) -> Vec<Text> {
    let Some(area) = region_area(region, frame) else { return Vec::new() };
    let width = width_px(&region.label, TEXT_PX, Weight::Regular);
    let text_at = |text: &str, x: f64, y: f64| Text::new(text, Position::new(x, y), TEXT_PX, SOURCE);
    let heights = rows_of(&area).into_iter();
    if width + 12.0 > area.width() {
        let pointing = format!("← {}", region.label);
        return heights.map(|y| text_at(&pointing, area.right + 6.0, y)).collect();
    }
    let xs = [area.left + 6.0, area.right - 6.0 - width];
    heights.flat_map(|y| xs.map(|x| text_at(&region.label, x, y))).collect()
}

/// Returns candidate text baselines in `area`, from top to bottom.
fn rows_of(area: &Area) -> Vec<f64> {
    let rows = (0..).map(|row| area.top + 15.0 + 9.0 * f64::from(row));
    rows.take_while(|&y| y < area.bottom - 6.0).collect()
}

/// Draws the guides that are within the axis ranges.
pub(crate) fn draw_lines(scene: &mut Scene, guides: &[Guide], frame: &PanelFrame) {
    for guide in guides {
        let Some((from, to)) = ends(guide, frame) else { continue };
        for dash in dash::split(&[from, to], Stroke::Dashed) {
            scene.path(dash, Ink::solid(color_of(guide).rgb()), GUIDE_PX);
        }
    }
}

fn ends(guide: &Guide, frame: &PanelFrame) -> Option<(Position, Position)> {
    match guide {
        Guide::Horizontal { at, .. } | Guide::Limit { at, .. } if frame.y.contains(*at) => {
            let y = frame.y_px(*at)?;
            Some((Position::new(frame.plot.left, y), Position::new(frame.plot.right, y)))
        }
        Guide::Vertical { at, .. } if frame.x.contains(*at) => {
            let x = frame.x_px(*at)?;
            Some((Position::new(x, frame.plot.bottom), Position::new(x, frame.plot.top)))
        }
        _ => None,
    }
}

impl Guide {
    fn has_label(&self) -> bool {
        let (Self::Horizontal { label, .. } | Self::Vertical { label, .. } | Self::Limit { label, .. }) =
            self;
        !label.is_empty()
    }

    /// Returns the guide's x or y value.
    fn at(&self) -> f64 {
        match self {
            Self::Horizontal { at, .. } | Self::Vertical { at, .. } | Self::Limit { at, .. } => *at,
        }
    }
}

fn color_of(guide: &Guide) -> Color {
    match guide {
        Guide::Horizontal { color, .. } | Guide::Vertical { color, .. } | Guide::Limit { color, .. } => {
            *color
        }
    }
}

/// Labels each guide next to its line, or at the nearest edge of the plot if the guide is out of range.
pub(crate) fn label(scene: &mut Scene, guides: &[Guide], frame: &PanelFrame, obstacles: &mut Obstacles) {
    for (from, to) in guides.iter().filter_map(|guide| ends(guide, frame)) {
        obstacles.add_line(&[from, to]);
    }
    for guide in guides.iter().filter(|guide| guide.at().is_finite() && guide.has_label()) {
        let candidates = match (guide, ends(guide, frame)) {
            (Guide::Horizontal { label, .. } | Guide::Limit { label, .. }, Some((from, _))) => {
                horizontal_candidates(label, from.y, guide, frame)
            }
            (Guide::Vertical { label, .. }, Some((from, _))) => {
                vertical_candidates(label, from.x, guide, frame)
            }
            (_, None) => out_of_range_candidates(guide, frame),
        };
        obstacles.place(scene, candidates, &frame.plot);
    }
}

fn guide_text(text: &str, x: f64, y: f64, guide: &Guide) -> Text {
    Text::new(text, Position::new(x, y), TEXT_PX, color_of(guide).text_rgb())
}

/// Returns candidate label positions above and below a horizontal line.
fn horizontal_candidates(label: &str, y: f64, guide: &Guide, frame: &PanelFrame) -> Vec<Text> {
    let slack_px = frame.plot.width() - width_px(label, TEXT_PX, Weight::Regular) - 12.0;
    let xs = [0.0, 1.0, 0.5, 0.25, 0.75].map(|fraction| frame.plot.left + 6.0 + fraction * slack_px);
    let sides = [y - 6.0, y + 0.8 * TEXT_PX + 5.0];
    xs.iter().flat_map(|&x| sides.map(|side| guide_text(label, x, side, guide))).collect()
}

/// Returns candidate label positions on both sides of a vertical line, from top to bottom.
fn vertical_candidates(label: &str, x: f64, guide: &Guide, frame: &PanelFrame) -> Vec<Text> {
    let left = x - 6.0 - width_px(label, TEXT_PX, Weight::Regular);
    let heights = rows_of(&frame.plot).into_iter();
    heights.flat_map(|y| [x + 6.0, left].map(|x| guide_text(label, x, y, guide))).collect()
}

/// Returns candidate labels for an out-of-range guide, at the edge of the plot with an arrow pointing toward it.
fn out_of_range_candidates(guide: &Guide, frame: &PanelFrame) -> Vec<Text> {
    let plot = frame.plot;
    let rows = rows_of(&plot).into_iter();
    match guide {
        Guide::Vertical { at, label, .. } if *at > frame.x.upper => {
            let text = format!("{label} →");
            let x = plot.right - 6.0 - width_px(&text, TEXT_PX, Weight::Regular);
            rows.map(|y| guide_text(&text, x, y, guide)).collect()
        }
        Guide::Vertical { label, .. } => {
            rows.map(|y| guide_text(&format!("← {label}"), plot.left + 6.0, y, guide)).collect()
        }
        Guide::Horizontal { at, label, .. } | Guide::Limit { at, label, .. } if *at > frame.y.upper => {
            horizontal_candidates(&format!("↑ {label}"), plot.top + 22.0, guide, frame)
        }
        Guide::Horizontal { label, .. } | Guide::Limit { label, .. } => {
            horizontal_candidates(&format!("↓ {label}"), plot.bottom - 2.0, guide, frame)
        }
    }
}
