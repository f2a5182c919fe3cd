//! Draws open markers for points that have no value, so that readers do not mistake a gap for data.
//!
//! Each affected series gets a marker row above the data. Values that a log axis cannot show (zero or negative) get a
//! row below the data.

use crate::canvas::frame::LABEL_PX;
use crate::canvas::markers;
use crate::canvas::panel_frame::PanelFrame;
use crate::canvas::placement::Obstacles;
use crate::canvas::scene::{Position, Scene, Text};
use crate::canvas::theme::SUBTITLE;
use crate::canvas::typography::{Weight, width_px};
use crate::description::{Reading, Scale, Series};
use crate::lines::polylines::note_of;

const ROW_PX: f64 = 18.0;
const TEXT_PX: f64 = LABEL_PX - 1.0;
/// The largest fraction of a panel's height that the marker rows may take.
const HEIGHT_RATIO_MAX: f64 = 0.3;

/// The indices of the series that need a marker row above or below the data.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct AbsentRows {
    above: Vec<usize>,
    below: Vec<usize>,
}

impl AbsentRows {
    /// Finds the series that need a marker row.
    pub(crate) fn of(series: &[Series], y_scale: Scale) -> Self {
        let with = |is_wanted: fn(&Reading) -> bool| {
            let has = |series: &Series| {
                series
                    .points
                    .iter()
                    .any(|point| is_wanted(&point.reading) && note_of(point, y_scale).is_some())
            };
            series.iter().enumerate().filter(|(_, series)| has(series)).map(|(index, _)| index).collect()
        };
        Self { above: with(is_absent), below: with(|reading| !is_absent(reading)) }
    }

    /// Returns the total heights of the rows above and below the data.
    pub(crate) fn reserved_px(&self, plot_height: f64) -> (f64, f64) {
        let height_px = |rows: &[usize]| {
            if rows.is_empty() { 0.0 } else { self.row_px(plot_height) * rows.len() as f64 + 6.0 }
        };
        (height_px(&self.above), height_px(&self.below))
    }

    fn row_px(&self, plot_height: f64) -> f64 {
        let count = (self.above.len() + self.below.len()).max(1);
        ROW_PX.min(plot_height * HEIGHT_RATIO_MAX / count as f64)
    }

    /// Returns the marker position for a point of series `index` that has no drawable value.
    pub(crate) fn spot(
        &self,
        index: usize,
        x: f64,
        reading: &Reading,
        frame: &PanelFrame,
    ) -> Option<Position> {
        let rows = if is_absent(reading) { &self.above } else { &self.below };
        let row = rows.iter().position(|&member| member == index)?;
        let depth = self.row_px(frame.plot.height()) * (row as f64 + 0.5) + 2.0;
        let y = if is_absent(reading) { frame.plot.top + depth } else { frame.plot.bottom - depth };
        Some(Position::new(frame.x_px(x)?, y))
    }

    /// Draws the markers, and one label for each distinct reason.
    pub(crate) fn draw(
        &self,
        scene: &mut Scene,
        series: &[Series],
        frame: &PanelFrame,
        obstacles: &mut Obstacles,
    ) {
        let mut notes: Vec<(&str, Vec<Position>)> = Vec::new();
        for (index, line) in series.iter().enumerate() {
            for point in &line.points {
                let Some(note) = note_of(point, frame.y.scale) else { continue };
                let Some(spot) = self.spot(index, point.x, &point.reading, frame) else { continue };
                markers::open(scene, spot, line.color);
                obstacles.add_line(&[spot]);
                match notes.iter_mut().find(|(known, _)| *known == note) {
                    Some((_, spots)) => spots.push(spot),
                    None => notes.push((note, vec![spot])),
                }
            }
        }
        for (note, spots) in notes {
            obstacles.place(scene, candidates(note, &spots), &frame.plot);
        }
    }
}

fn is_absent(reading: &Reading) -> bool {
    matches!(reading, Reading::Absent(_))
}

/// Returns candidate label positions in order of preference: left of each marker, right of each, then below each.
fn candidates(note: &str, spots: &[Position]) -> Vec<Text> {
    let width = width_px(note, TEXT_PX, Weight::Regular);
    let text_at = |at: Position| Text::new(note, at.moved(0.0, 0.36 * TEXT_PX), TEXT_PX, SUBTITLE);
    let left = spots.iter().map(|spot| text_at(spot.moved(-11.0 - width, 0.0)));
    let right = spots.iter().map(|spot| text_at(spot.moved(11.0, 0.0)));
    let below = spots.iter().map(|spot| text_at(spot.moved(-width / 2.0, 18.0)));
    left.chain(right).chain(below).collect()
}
