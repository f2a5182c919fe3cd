//! A map of the best topology by agent count and swept value.

use ceiling_core::metrics::MetricKey;
use ceiling_numbers::{RateUnit, exact_percent};
use ceiling_scenario::{Axis, SweptValue};
use ceiling_wording::metrics::{phrase, value};
use ceiling_wording::notes::comparison::MARGIN_RATIO;
use ceiling_wording::phrases::integer;

use super::RunStudy;
use super::charts::{Heading, Tile, TileChart};
use super::ranking::Ranking;

/// The title of a panel, and its study at each value of the axis, if that was run.
pub(super) type BestPanel<'a> = (String, Vec<Option<RunStudy<'a>>>);

/// Builds the map. `heading` has the scenario's question as its subtitle.
pub(super) fn sweep_best(
    panels: &[BestPanel<'_>],
    axis: &Axis,
    (metric, rate_unit): (MetricKey, RateUnit),
    heading: Heading,
) -> Option<TileChart> {
    let sizes =
        panels.iter().flat_map(|(_, studies)| studies).flatten().next()?.loaded.scenario.agent_counts.clone();
    let tile = |study: Option<&RunStudy<'_>>, agent_count: u32| {
        let (study, ranking) =
            study.and_then(|study| Some((study, Ranking::of(study, metric, agent_count)?)))?;
        let names: Vec<&str> =
            ranking.best.iter().map(|index| &*study.loaded.scenario.topologies[*index].name).collect();
        let next = ranking.next_value.map(|next| format!("; next {}", value(metric, next, rate_unit)));
        Some(Tile {
            colour: (names.len() == 1).then(|| study.colour(ranking.best[0])),
            label: match names.len() {
                1 | 2 => names.join("\n= "),
                count if count == study.topologies().len() => "all equal".to_owned(),
                count => format!("{count} topologies equal"),
            },
            detail: value(metric, ranking.value, rate_unit) + &next.unwrap_or_default(),
        })
    };
    let tiles = |studies: &[Option<RunStudy<'_>>]| {
        let cells =
            studies.iter().rev().flat_map(|study| sizes.iter().map(move |size| (study.as_ref(), *size)));
        cells
            .map(|(study, size)| {
                tile(study, size).unwrap_or(Tile { label: "no data".to_owned(), ..Tile::default() })
            })
            .collect()
    };
    let rule = format!(
        "The best topology by {}. Equal: within {}, or within the noise of the runs.",
        phrase(metric),
        exact_percent(MARGIN_RATIO)
    );
    let title = if heading.subtitle.is_empty() { heading.title } else { heading.subtitle };
    Some(TileChart {
        heading: Heading::new(title, rule, heading.source),
        columns: ("agents".to_owned(), sizes.iter().map(|size| integer(*size)).collect()),
        rows: (axis.label().to_string(), axis.values.iter().rev().map(SweptValue::text).collect()),
        panels: panels.iter().map(|(title, studies)| (title.clone(), tiles(studies))).collect(),
    })
}
