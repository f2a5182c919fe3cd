//! What an overview draws on top of its lines: ceilings, the laws of plateaus, a shaded gap, and the labels of reference lines.

use super::{FOOTNOTE_PX, NOTE_PX, Overview};
use crate::canvas::panel_frame::PanelFrame;
use crate::canvas::placement::Obstacles;
use crate::canvas::scene::{Anchor, Area, Ink, Position, Scene, Text};
use crate::canvas::spread::SPACING_PX;
use crate::canvas::theme::{SUBTITLE, TITLE, WHITE};
use crate::description::{Color, Panel, Series, Stroke};
use crate::lines::polylines::polylines;

const DOT_PX: f64 = 6.5;
const GAP_OPACITY: f64 = 0.14;

fn spots(series: &Series, frame: &PanelFrame) -> Vec<Position> {
    polylines(series, frame).into_iter().flat_map(|polyline| polyline.spots).collect()
}

pub(super) fn ceilings(scene: &mut Scene, chart: &Overview, frame: &PanelFrame) {
    for (series, line) in chart.main.series.iter().zip(&chart.lines) {
        let Some(at) = line.ceiling.and_then(|(x, y)| frame.spot(x, y)) else { continue };
        scene.disc(at, DOT_PX + 1.5, Ink::solid(WHITE));
        scene.disc(at, DOT_PX, Ink::solid(series.color.rgb()));
    }
}

/// Lines that end together share the law of the first.
pub(super) fn laws(scene: &mut Scene, chart: &Overview, frame: &PanelFrame, obstacles: &mut Obstacles) {
    let ends = chart.main.series.iter().zip(&chart.lines);
    let ends: Vec<(&Series, Position, Option<&String>)> = ends
        .filter_map(|(series, line)| Some((series, *spots(series, frame).last()?, line.law.as_ref())))
        .collect();
    let within = Area { top: frame.plot.top - SPACING_PX, ..frame.plot };
    for (index, (series, end, law)) in ends.iter().enumerate() {
        let is_near = |other: &Position| (other.y - end.y).abs() < SPACING_PX;
        let is_shared = ends.iter().all(|(_, other, own)| !is_near(other) || own == law);
        let is_first = ends[..index].iter().all(|(_, other, own)| !is_near(other) || own.is_none());
        let Some(law) = law.filter(|_| is_first) else { continue };
        // The color says which line is meant, if the others have another law.
        let rgb = if is_shared { TITLE } else { series.color.text_rgb() };
        let text = |dy| Text::new(law, end.moved(0.0, dy), NOTE_PX, rgb).anchored(Anchor::End);
        obstacles.place(scene, vec![text(-11.0), text(23.0)], &within);
    }
}

/// Shades the area between two lines where both have values, and labels it if it is high enough.
pub(super) fn gap(
    scene: &mut Scene,
    pair: [&Series; 2],
    label: &str,
    frame: &PanelFrame,
    obstacles: &Obstacles,
) {
    let [upper, lower] = pair.map(|series| spots(series, frame));
    let below = |top: &Position| Some((*top, *lower.iter().find(|bottom| bottom.x == top.x)?));
    let (tops, bottoms): (Vec<Position>, Vec<Position>) = upper.iter().filter_map(below).unzip();
    let outline = tops.iter().chain(bottoms.iter().rev()).copied().collect();
    scene.fill(outline, Ink::translucent(pair[1].color.rgb(), GAP_OPACITY));

    let Some((top, bottom)) = tops.last().zip(bottoms.last()).filter(|_| tops.len() > 1) else { return };
    let baselines = (0..).map(|step| top.moved(-4.0, 22.0 + 6.0 * f64::from(step)));
    let inside = baselines.take_while(|at| at.y < bottom.y - 4.0);
    let candidates = inside.map(|at| Text::new(label, at, FOOTNOTE_PX, TITLE).anchored(Anchor::End));
    if let Some((_, text)) = obstacles.cheapest(candidates.collect(), &frame.plot) {
        scene.text(text);
    }
}

/// The reference lines rise. A solid one lies above the others and is labeled at its end, and any other below its middle.
pub(super) fn reference_labels(
    scene: &mut Scene,
    panel: &Panel,
    frame: &PanelFrame,
    obstacles: &mut Obstacles,
) {
    for series in panel.series.iter().filter(|series| series.color == Color::Ideal) {
        let text = |at| Text::new(&series.label, at, FOOTNOTE_PX, SUBTITLE);
        let spots = spots(series, frame);
        let candidates = match series.stroke {
            Stroke::Solid => {
                spots.iter().rev().map(|spot| text(spot.moved(-6.0, -5.0)).anchored(Anchor::End)).collect()
            }
            _ => spots[spots.len() / 3..].iter().map(|spot| text(spot.moved(5.0, 14.0))).collect(),
        };
        obstacles.place(scene, candidates, &frame.plot);
    }
}
