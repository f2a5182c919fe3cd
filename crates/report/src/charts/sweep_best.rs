//! A map of the best topology by agent count and swept value.
//!
//! Each panel is a grid of tiles. Its columns are the agent counts, and its rows the swept values, with the first at the bottom.

use ceiling_answer::answer::{MARGIN_RATIO, Ranking};
use ceiling_charts::{Heading, Tile, TileChart};
use ceiling_core::metrics::MetricKey;
use ceiling_numbers::{RateUnit, exact_percent};
use ceiling_scenario::{Axis, SweptValue};
use ceiling_wording::metrics::{phrase, value};
use ceiling_wording::phrases::integer;

use crate::studies::RunStudy;

/// The results that one panel shows.
pub(super) struct BestPanel<'a> {
    pub(super) title: String,
    /// The study at each value of the axis, if that was run.
    pub(super) studies: Vec<Option<RunStudy<'a>>>,
}

/// What decides which topology is best.
#[derive(Clone, Copy)]
pub(super) struct Criterion {
    pub(super) metric: MetricKey,
    /// The unit in which a tile shows the metric, if that is a rate.
    pub(super) rate_unit: RateUnit,
}

/// Builds the map. `heading` has the scenario's question as its subtitle. Returns `None` if nothing was run.
pub(super) fn sweep_best(
    panels: &[BestPanel<'_>],
    axis: &Axis,
    criterion: Criterion,
    heading: Heading,
) -> Option<TileChart> {
    let first_study = panels.iter().flat_map(|panel| &panel.studies).flatten().next()?;
    let agent_counts = first_study.loaded.scenario.agents.of_cells();
    let column_labels = agent_counts.iter().map(|count| integer(*count)).collect();
    let row_labels = axis.values.iter().rev().map(SweptValue::text).collect();
    let grids = panels.iter().map(|panel| (panel.title.clone(), tiles(panel, agent_counts, criterion)));
    Some(TileChart {
        heading: with_rule(heading, criterion.metric),
        columns: ("agents".to_owned(), column_labels),
        rows: (axis.label().to_string(), row_labels),
        panels: grids.collect(),
    })
}

/// Makes the scenario's question the title, if there is one, and the rule of the ranking the subtitle.
fn with_rule(heading: Heading, metric: MetricKey) -> Heading {
    let title = if heading.subtitle.is_empty() { heading.title } else { heading.subtitle };
    let rule = format!(
        "The best topology by {}. Equal: within {}, or within the noise of the runs.",
        phrase(metric),
        exact_percent(MARGIN_RATIO)
    );
    Heading::new(title, rule, heading.source)
}

/// The tiles of `panel`, row by row from the top.
fn tiles(panel: &BestPanel<'_>, agent_counts: &[u32], criterion: Criterion) -> Vec<Tile> {
    let mut tiles = Vec::new();
    for study in panel.studies.iter().rev() {
        for &agent_count in agent_counts {
            let tile = study.as_ref().and_then(|study| best_tile(study, agent_count, criterion));
            tiles.push(tile.unwrap_or_else(|| Tile { label: "no data".to_owned(), ..Tile::default() }));
        }
    }
    tiles
}

/// Returns `None` if no topology has the metric at `agent_count`.
fn best_tile(study: &RunStudy<'_>, agent_count: u32, criterion: Criterion) -> Option<Tile> {
    let ranking = Ranking::of(study.grid(), criterion.metric, agent_count)?;
    let color = match ranking.best[..] {
        [winner] => Some(study.color(winner)),
        _ => None,
    };
    Some(Tile { color, label: label(study, &ranking.best), detail: detail(&ranking, criterion) })
}

/// Names the `best` topologies, or counts them if a tile has no room for their names.
fn label(study: &RunStudy<'_>, best: &[usize]) -> String {
    let topologies = &study.loaded.scenario.topologies;
    match *best {
        [winner] => topologies[winner].name.clone(),
        [first, second] => format!("{}\n= {}", topologies[first].name, topologies[second].name),
        _ if best.len() == study.topologies().len() => "all equal".to_owned(),
        _ => format!("{} topologies equal", best.len()),
    }
}

/// The best value, followed by that of the next topology.
fn detail(ranking: &Ranking, Criterion { metric, rate_unit }: Criterion) -> String {
    let best = value(metric, ranking.value, rate_unit);
    match ranking.next_value {
        Some(next) => format!("{best}; next {}", value(metric, next, rate_unit)),
        None => best,
    }
}
