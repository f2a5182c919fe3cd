//! Line panel: what stands inside one panel of a line chart, from back to front.

use crate::description::{Panel, Series, Stroke, Unit};
use crate::lines::absent_rows::AbsentRows;
use crate::lines::crossings;
use crate::lines::end_labels::{self, EndLabel};
use crate::lines::guides;
use crate::lines::hidden::{self, Hidden};
use crate::lines::runs::{Run, draw_intervals, draw_line, note_of, runs};
use crate::sheet::frame::LABEL_PX;
use crate::sheet::inks::SOURCE;
use crate::sheet::panel_frame::PanelFrame;
use crate::sheet::placement::Obstacles;
use crate::sheet::scene::{Anchor, Scene, Spot, Words};
use crate::sheet::typography::{Weight, width_px};

const NOTE_PX: f64 = LABEL_PX - 1.0;

/// Where the names of lines stand.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Naming {
    /// At the ends of the lines, in room kept to the right of the panels.
    AtEnds { room_px: f64 },
    /// In a legend above the picture.
    InLegend,
}

impl Naming {
    /// Room kept to the right of the panels.
    pub(crate) fn room_px(self) -> f64 {
        match self {
            Self::AtEnds { room_px } => room_px,
            Self::InLegend => 0.0,
        }
    }
}

/// A panel among those of its chart.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Place<'a> {
    pub(crate) index: usize,
    pub(crate) naming: Naming,
    pub(crate) x_unit: &'a Unit,
    pub(crate) hidden: &'a Hidden<'a>,
}

/// Draws what stands on a panel's grid: guides, bands, lines, then all words. Returns what further words must
/// keep clear of.
pub(crate) fn draw(
    scene: &mut Scene,
    panel: &Panel,
    rows: &AbsentRows,
    frame: &PanelFrame,
    place: Place<'_>,
) -> Obstacles {
    guides::draw_lines(scene, &panel.guides, frame);
    let lines: Vec<(&Series, Vec<Run>)> =
        panel.series.iter().map(|series| (series, runs(series, frame))).collect();
    draw_runs(scene, &lines, place);
    let mut obstacles = Obstacles::default();
    for run in lines.iter().flat_map(|(_, runs)| runs) {
        obstacles.add_line(&run.spots);
    }
    let labels = end_labels_of(panel, rows, &lines, frame, place);
    let early = match place.naming {
        Naming::AtEnds { .. } => end_labels::draw(scene, labels, frame, &mut obstacles),
        Naming::InLegend => Vec::new(),
    };
    let seen = lines.iter().enumerate().filter(|(index, _)| !place.hidden.is_hidden(place.index, *index));
    let seen = seen.map(|(_, line)| line).filter(|(series, _)| !series.label.is_empty());
    crossings::draw(scene, panel, &seen, frame, place.x_unit, &mut obstacles);
    rows.draw(scene, &panel.series, frame, &mut obstacles);
    guides::label(scene, &panel.guides, frame, &mut obstacles);
    end_labels::draw_early(scene, &early, &frame.plot, &mut obstacles);
    if place.naming == Naming::InLegend {
        note_hidden(scene, &lines, frame, place, &mut obstacles);
    }
    if panel.series.iter().all(|series| last_spot(series, 0, rows, frame).is_none()) && !has_points(&lines) {
        say_empty(scene, frame);
    }
    obstacles
}

/// Hidden lines are left out: corners of their markers would stick out. Bands lie below all lines. Formulas lie above the simulated lines that they explain,
/// below markers.
fn draw_runs(scene: &mut Scene, lines: &[(&Series, Vec<Run>)], place: Place<'_>) {
    let is_seen = |index: &usize| !place.hidden.is_hidden(place.index, *index);
    let seen: Vec<usize> = (0..lines.len()).filter(is_seen).collect();
    for &index in &seen {
        let (series, runs) = &lines[index];
        for run in runs {
            draw_intervals(scene, run, series.colour.rgb(), seen.len());
        }
    }
    for stroke in [Stroke::Dotted, Stroke::Solid, Stroke::Dashed] {
        let seen = seen.iter().map(|&index| &lines[index]);
        for (series, runs) in seen.filter(|(series, _)| series.stroke == stroke) {
            for run in runs {
                draw_line(scene, run, series);
            }
        }
    }
}

/// Where names stand in a legend: says beside a line which others it hides in this panel, unless the legend does.
fn note_hidden(
    scene: &mut Scene,
    lines: &[(&Series, Vec<Run>)],
    frame: &PanelFrame,
    place: Place<'_>,
    obstacles: &mut Obstacles,
) {
    for (index, (series, runs)) in lines.iter().enumerate() {
        let is_told = |under: &&Series| place.hidden.always_under(&under.label).is_none();
        let under = place.hidden.under(place.index, index).into_iter().filter(is_told);
        let names: Vec<&str> = under.map(|series| series.label.as_str()).collect();
        if names.is_empty() {
            continue;
        }
        let text = hidden::words(&names, frame.plot.width() - 20.0);
        let spots = runs.iter().flat_map(|run| &run.spots).rev();
        let width = width_px(&text, NOTE_PX, Weight::Regular);
        // A rising line has room above it on the left and below it on the right; a falling one the other way round.
        let beside = spots.flat_map(|spot| {
            let (left, right) = (spot.x - width - 10.0, spot.x + 10.0);
            let (above, below) = (spot.y - 8.0, spot.y + 8.0 + 0.75 * NOTE_PX);
            let corners = [(left, above), (right, below), (left, below), (right, above)];
            corners.into_iter().chain([(spot.x - width / 2.0, above), (spot.x - width / 2.0, below)])
        });
        let within = |x: f64| x.min(frame.plot.right - 4.0 - width).max(frame.plot.left + 4.0);
        let beside = beside.map(|(x, y)| Spot::new(within(x), y));
        let words = |at: Spot| Words::new(&*text, at, NOTE_PX, series.colour.text_rgb());
        obstacles.place(scene, beside.map(words).collect(), &frame.plot);
    }
}

fn has_points(lines: &[(&Series, Vec<Run>)]) -> bool {
    lines.iter().any(|(_, runs)| !runs.is_empty())
}

/// The names, each where its line ends; a line without a single point says so at the foot.
fn end_labels_of(
    panel: &Panel,
    rows: &AbsentRows,
    lines: &[(&Series, Vec<Run>)],
    frame: &PanelFrame,
    place: Place<'_>,
) -> Vec<EndLabel> {
    let hides = |index: usize| {
        let under = place.hidden.under(place.index, index).into_iter();
        under.map(|series| (series.label.clone(), series.colour)).collect()
    };
    let label = |(index, series): (usize, &Series)| {
        let from_row = last_spot(series, index, rows, frame);
        let from_line = lines[index].1.last().and_then(|run| run.spots.last()).copied();
        let anchor = from_row.or(from_line);
        let foot = Spot::new(frame.plot.right, frame.plot.bottom);
        EndLabel {
            text: end_labels::name_of(series),
            colour: series.colour,
            hides: hides(index),
            anchor: anchor.unwrap_or(foot),
            has_line: anchor.is_some(),
        }
    };
    let is_named = |(index, series): &(usize, &Series)| {
        !series.label.is_empty() && !place.hidden.is_hidden(place.index, *index)
    };
    let named = panel.series.iter().enumerate().filter(is_named);
    named.map(label).collect()
}

/// Where a series ends if its last point has no value.
fn last_spot(series: &Series, index: usize, rows: &AbsentRows, frame: &PanelFrame) -> Option<Spot> {
    let last = series
        .points
        .iter()
        .rfind(|point| note_of(point, frame.y.scale).is_some() || point.value().is_some())?;
    note_of(last, frame.y.scale)?;
    rows.spot(index, last.x, &last.reading, frame)
}

fn say_empty(scene: &mut Scene, frame: &PanelFrame) {
    let plot = frame.plot;
    let centre = Spot::new((plot.left + plot.right) / 2.0, (plot.top + plot.bottom) / 2.0);
    scene.words(Words::new("no data", centre, LABEL_PX, SOURCE).anchored(Anchor::Middle));
}
