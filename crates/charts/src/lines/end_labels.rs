//! Draws series labels at the ends of their lines, moving them apart where they would overlap.

use crate::canvas::frame::LABEL_PX;
use crate::canvas::panel_frame::PanelFrame;
use crate::canvas::placement::Obstacles;
use crate::canvas::scene::{Area, Ink, Position, Scene, Text};
use crate::canvas::spread::{SPACING_PX, spread};
use crate::canvas::typography::{Weight, width_px};
use crate::description::{Color, Panel, Point, Reading, Series};
use crate::lines::hidden::{self, Hidden};

/// The distance from the edge of the plot to the labels.
const LEADER_PX: f64 = 16.0;

/// A series label, anchored at the end of its line.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct EndLabel {
    pub(crate) text: String,
    pub(crate) color: Color,
    /// The labels and colors of the series that this one hides.
    pub(crate) hides: Vec<(String, Color)>,
    pub(crate) anchor: Position,
    /// Whether a leader line may connect the label to its anchor.
    pub(crate) has_line: bool,
}

impl EndLabel {
    /// Expands the label into one row for itself and one row for each series that it hides, in that series' color.
    fn rows(self) -> impl Iterator<Item = EndLabel> {
        let anchor = self.anchor;
        let hidden = |(name, color): (String, Color)| {
            let text = hidden_label(&name);
            EndLabel { text, color, hides: Vec::new(), anchor, has_line: false }
        };
        let hides = self.hides.into_iter().map(hidden);
        std::iter::once(EndLabel { hides: Vec::new(), ..self }).chain(hides.collect::<Vec<_>>())
    }

    fn width_px(&self) -> f64 {
        let hides = self.hides.iter().map(|(name, _)| name_px(&hidden_label(name)));
        hides.fold(name_px(&self.text), f64::max)
    }
}

fn hidden_label(name: &str) -> String {
    format!("= {name}")
}

/// Returns the width that the labels need to the right of a panel.
pub(crate) fn reserved_px(panels: &[Panel], hidden: &Hidden<'_>) -> f64 {
    let names = panels.iter().enumerate().flat_map(|(panel, described)| {
        let name = move |(index, series): (usize, &Series)| match hidden.is_hidden(panel, index) {
            true => hidden_label(&series.label),
            false => name_of(series),
        };
        described.series.iter().enumerate().map(name)
    });
    names.map(|name| name_px(&name)).fold(0.0, f64::max) + LEADER_PX
}

/// Returns the end label of a series. A series without data gets the suffix "no data", so that it does not vanish
/// silently.
pub(crate) fn name_of(series: &Series) -> String {
    let is_empty = |point: &Point| point.value().is_none() && !matches!(point.reading, Reading::Absent(_));
    if series.label.is_empty() || !series.points.iter().all(is_empty) {
        series.label.clone()
    } else {
        format!("{}: no data", series.label)
    }
}

fn name_px(name: &str) -> f64 {
    width_px(name, LABEL_PX, Weight::Semibold)
}

/// Draws the labels of lines that reach the right edge of the plot, and returns the labels of lines that end earlier.
pub(crate) fn draw(
    scene: &mut Scene,
    labels: Vec<EndLabel>,
    frame: &PanelFrame,
    obstacles: &mut Obstacles,
) -> Vec<EndLabel> {
    let reaches_edge = |label: &EndLabel| {
        let text_end = label.anchor.x + LEADER_PX + label.width_px();
        label.anchor.x >= frame.inner.right - 1.0 || text_end > frame.plot.right - 4.0
    };
    let (mut at_edge, early): (Vec<_>, Vec<_>) = labels.into_iter().partition(reaches_edge);
    at_edge.sort_by(|left, right| left.anchor.y.total_cmp(&right.anchor.y));
    let rows: Vec<EndLabel> = at_edge.into_iter().flat_map(EndLabel::rows).collect();
    let wanted: Vec<f64> = rows.iter().map(|label| label.anchor.y).collect();
    let heights = spread(&wanted, SPACING_PX, frame.plot.top, frame.plot.bottom - 2.0);
    for (label, y) in rows.iter().zip(heights) {
        draw_at_edge(scene, label, Position::new(frame.plot.right + LEADER_PX, y), frame, obstacles);
    }
    early
}

fn draw_at_edge(
    scene: &mut Scene,
    label: &EndLabel,
    at: Position,
    frame: &PanelFrame,
    obstacles: &mut Obstacles,
) {
    let from = label.anchor.moved(7.0, 0.0);
    let leader = Ink::translucent(label.color.rgb(), 0.6);
    let bend = Position::new(from.x.max(frame.plot.right - 2.0), label.anchor.y);
    let is_displaced = (at.y - label.anchor.y).abs() > 2.0 || from.x < bend.x - 8.0;
    if label.has_line && is_displaced {
        scene.path(vec![from, bend, at.moved(-3.0, 0.0)], leader, 1.0);
    }
    let text = text_of(label, at.moved(0.0, 0.35 * LABEL_PX));
    obstacles.add_text(&text);
    scene.text(text);
}

/// Draws the labels of lines that end before the right edge, in the best free position near each end.
pub(crate) fn draw_early(scene: &mut Scene, labels: &[EndLabel], within: &Area, obstacles: &mut Obstacles) {
    for label in labels {
        let hides: Vec<&str> = label.hides.iter().map(|(name, _)| name.as_str()).collect();
        let hides = hidden::note(&hides, within.width() / 2.0);
        let text = [label.text.as_str(), &hides].into_iter().filter(|part| !part.is_empty());
        let label = &EndLabel { text: text.collect::<Vec<&str>>().join(", "), ..label.clone() };
        let width = name_px(&label.text);
        let baseline = label.anchor.moved(0.0, 0.35 * LABEL_PX);
        let steps = [0.0, -1.0, 1.0, -2.0, 2.0, -3.0, 3.0, -4.0, 4.0];
        let candidates = steps.iter().flat_map(|step| {
            let shifted = baseline.moved(0.0, step * SPACING_PX);
            [shifted.moved(11.0, 0.0), shifted.moved(-11.0 - width, 0.0), shifted.moved(-width / 2.0, 0.0)]
        });
        obstacles.place(scene, candidates.map(|at| text_of(label, at)).collect(), within);
    }
}

fn text_of(label: &EndLabel, at: Position) -> Text {
    Text::new(&*label.text, at, LABEL_PX, label.color.text_rgb()).semibold()
}
