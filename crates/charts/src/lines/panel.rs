//! Draws the contents of one line chart panel, from back to front.

use crate::canvas::frame::LABEL_PX;
use crate::canvas::panel_frame::PanelFrame;
use crate::canvas::placement::Obstacles;
use crate::canvas::scene::{Anchor, Position, Scene, Text};
use crate::canvas::theme::SOURCE;
use crate::canvas::typography::{Weight, width_px};
use crate::description::{Panel, Series, Stroke};
use crate::lines::absent_rows::AbsentRows;
use crate::lines::end_labels::{self, EndLabel};
use crate::lines::guides;
use crate::lines::hidden::{self, Hidden};
use crate::lines::polylines::{Polyline, draw_intervals, draw_line, note_of, polylines};

const NOTE_PX: f64 = LABEL_PX - 1.0;

/// The location of the series labels.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Naming {
    /// At the ends of the lines, in space reserved to the right of each panel.
    AtEnds { reserved_px: f64 },
    /// In a legend above the plot.
    InLegend,
}

impl Naming {
    /// Returns the width reserved to the right of each panel.
    pub(crate) fn reserved_px(self) -> f64 {
        match self {
            Self::AtEnds { reserved_px } => reserved_px,
            Self::InLegend => 0.0,
        }
    }
}

/// A panel's index, and the chart-wide settings needed to draw it.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PanelContext<'a> {
    pub(crate) index: usize,
    pub(crate) naming: Naming,
    pub(crate) hidden: &'a Hidden<'a>,
}

/// Draws a panel's guides, bands, lines and labels, in that order. Returns the obstacles that later labels must avoid.
pub(crate) fn draw(
    scene: &mut Scene,
    panel: &Panel,
    rows: &AbsentRows,
    frame: &PanelFrame,
    context: PanelContext<'_>,
) -> Obstacles {
    guides::draw_lines(scene, &panel.guides, frame);
    let lines: Vec<(&Series, Vec<Polyline>)> =
        panel.series.iter().map(|series| (series, polylines(series, frame))).collect();
    draw_polylines(scene, &lines, context);
    let mut obstacles = Obstacles::default();
    for polyline in lines.iter().flat_map(|(_, polylines)| polylines) {
        obstacles.add_line(&polyline.spots);
    }
    let labels = end_labels_of(panel, rows, &lines, frame, context);
    let early = match context.naming {
        Naming::AtEnds { .. } => end_labels::draw(scene, labels, frame, &mut obstacles),
        Naming::InLegend => Vec::new(),
    };
    rows.draw(scene, &panel.series, frame, &mut obstacles);
    guides::label(scene, &panel.guides, frame, &mut obstacles);
    end_labels::draw_early(scene, &early, &frame.plot, &mut obstacles);
    if context.naming == Naming::InLegend {
        note_hidden(scene, &lines, frame, context, &mut obstacles);
    }
    if panel.series.iter().all(|series| last_spot(series, 0, rows, frame).is_none()) && !has_points(&lines) {
        draw_no_data(scene, frame);
    }
    obstacles
}

/// Draws the bands, then the dotted, solid and dashed lines, so that closed forms appear on top of simulation results.
/// Hidden series are skipped, because the corners of their markers would stick out.
fn draw_polylines(scene: &mut Scene, lines: &[(&Series, Vec<Polyline>)], context: PanelContext<'_>) {
    let is_visible = |index: &usize| !context.hidden.is_hidden(context.index, *index);
    let visible: Vec<usize> = (0..lines.len()).filter(is_visible).collect();
    for &index in &visible {
        let (series, polylines) = &lines[index];
        for polyline in polylines {
            draw_intervals(scene, polyline, series.color.rgb(), visible.len());
        }
    }
    for stroke in [Stroke::Dotted, Stroke::Solid, Stroke::Dashed] {
        let visible = visible.iter().map(|&index| &lines[index]);
        for (series, polylines) in visible.filter(|(series, _)| series.stroke == stroke) {
            for polyline in polylines {
                draw_line(scene, polyline, series);
            }
        }
    }
}

/// In a chart with a legend, adds a note to each line that hides others in this panel, unless the legend already lists
/// them.
fn note_hidden(
    scene: &mut Scene,
    lines: &[(&Series, Vec<Polyline>)],
    frame: &PanelFrame,
    context: PanelContext<'_>,
    obstacles: &mut Obstacles,
) {
    for (index, (series, polylines)) in lines.iter().enumerate() {
        let needs_note = |under: &&Series| context.hidden.always_under(&under.label).is_none();
        let under = context.hidden.under(context.index, index).into_iter().filter(needs_note);
        let names: Vec<&str> = under.map(|series| series.label.as_str()).collect();
        if names.is_empty() {
            continue;
        }
        let text = hidden::note(&names, frame.plot.width() - 20.0);
        let spots = polylines.iter().flat_map(|polyline| &polyline.spots).rev();
        let width = width_px(&text, NOTE_PX, Weight::Regular);
        // A rising line has free space at its upper left and lower right, and a falling line at the other two corners.
        let candidates = spots.flat_map(|spot| {
            let (left, right) = (spot.x - width - 10.0, spot.x + 10.0);
            let (above, below) = (spot.y - 8.0, spot.y + 8.0 + 0.75 * NOTE_PX);
            let corners = [(left, above), (right, below), (left, below), (right, above)];
            corners.into_iter().chain([(spot.x - width / 2.0, above), (spot.x - width / 2.0, below)])
        });
        let within = |x: f64| x.min(frame.plot.right - 4.0 - width).max(frame.plot.left + 4.0);
        let candidates = candidates.map(|(x, y)| Position::new(within(x), y));
        let text_at = |at: Position| Text::new(&*text, at, NOTE_PX, series.color.text_rgb());
        obstacles.place(scene, candidates.map(text_at).collect(), &frame.plot);
    }
}

fn has_points(lines: &[(&Series, Vec<Polyline>)]) -> bool {
    lines.iter().any(|(_, polylines)| !polylines.is_empty())
}

/// Returns the end labels. The label of a series without data is anchored at the bottom right corner.
fn end_labels_of(
    panel: &Panel,
    rows: &AbsentRows,
    lines: &[(&Series, Vec<Polyline>)],
    frame: &PanelFrame,
    context: PanelContext<'_>,
) -> Vec<EndLabel> {
    let hides = |index: usize| {
        let under = context.hidden.under(context.index, index).into_iter();
        under.map(|series| (series.label.clone(), series.color)).collect()
    };
    let label = |(index, series): (usize, &Series)| {
        let from_row = last_spot(series, index, rows, frame);
        let from_line = lines[index].1.last().and_then(|polyline| polyline.spots.last()).copied();
        let anchor = from_row.or(from_line);
        let foot = Position::new(frame.plot.right, frame.plot.bottom);
        EndLabel {
            text: end_labels::name_of(series),
            color: series.color,
            hides: hides(index),
            anchor: anchor.unwrap_or(foot),
            has_line: anchor.is_some(),
        }
    };
    let is_named = |(index, series): &(usize, &Series)| {
        !series.label.is_empty() && !context.hidden.is_hidden(context.index, *index)
    };
    let named = panel.series.iter().enumerate().filter(is_named);
    named.map(label).collect()
}

/// Returns the position of the last point's marker if that point has no drawable value.
fn last_spot(series: &Series, index: usize, rows: &AbsentRows, frame: &PanelFrame) -> Option<Position> {
    let last = series
        .points
        .iter()
        .rfind(|point| note_of(point, frame.y.scale).is_some() || point.value().is_some())?;
    note_of(last, frame.y.scale)?;
    rows.spot(index, last.x, &last.reading, frame)
}

fn draw_no_data(scene: &mut Scene, frame: &PanelFrame) {
    let plot = frame.plot;
    let center = Position::new((plot.left + plot.right) / 2.0, (plot.top + plot.bottom) / 2.0);
    scene.text(Text::new("no data", center, LABEL_PX, SOURCE).anchored(Anchor::Middle));
}
