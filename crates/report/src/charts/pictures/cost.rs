//! A stacked bar chart of the cost per request and per day, by model and by kind of token.

use ceiling_charts::{Bar, BarPanel, Chart, Color, Measure, Part, Size, StackedBars, Unit};
use ceiling_core::metrics::{MetricKey, RunStatus};
use ceiling_experiment::run::CellResult;

use super::{heading, short_count};
use crate::data::models::{Cost, ModelSummary, TOKEN_LABELS};
use crate::studies::RunStudy;
use crate::studies::status::status_label;

/// The index of the color of each kind of token.
const TOKEN_COLORS: [usize; 4] = [0, 1, 6, 3];

/// With more segments than this in a bar, each model gets its own bar.
const SEGMENT_COUNT_MAX: usize = 8;

/// The height of a chart with two rows of panels.
const TALL_PX: u32 = 800;

/// The cost that a row of panels shows.
type Period = fn(&ModelSummary<'_>) -> Option<Cost>;

/// One kind of token of one model.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Segment<'a> {
    model: &'a str,
    kind: usize,
}

/// Draws a bar per agent count. Draws a bar per model instead, at the largest agent count, if there is only one count,
/// if there are too many segments, or if the total is unknown.
pub(super) fn cost(study: &RunStudy<'_>) -> Option<Chart> {
    let segments = segments(study);
    let has_results = |cell: &&CellResult| !ModelSummary::of_cell(cell).is_empty();
    let cells = || study.cells.iter().filter(has_results);
    let largest = cells().map(|cell| cell.cell.agent_count).max().filter(|_| !segments.is_empty())?;
    let mut periods: Vec<Period> = vec![|model| model.cost, |model| model.cost_per_day];
    periods.truncate(if study.grid().has_daily_cost() { 2 } else { 1 });
    let is_by_agent_count = study.loaded.scenario.agents.has_several_counts()
        && segments.len() <= SEGMENT_COUNT_MAX
        && cells().all(|cell| cell.estimate_of(MetricKey::CostPerRequest).is_some());
    let mut bars = match is_by_agent_count {
        true => by_agent_count(study, &segments, &periods),
        false => by_model(study, &segments, &periods, largest),
    };
    hatch(&mut bars, study, |topology, category| match is_by_agent_count {
        true => study.of_topology(topology).nth(category),
        false => study.cell_of(topology, largest),
    });
    let size = Size::WIDE.with_room_for(study.topologies().len());
    let size = if periods.len() > 1 { Size { height_px: TALL_PX, ..size } } else { size };
    Some(Chart::bars(heading(study, "Cost by model and kind of token"), bars).with_size(size))
}

/// Replaces each bar whose cost is not that of a working system by a hatched bar of the same height. `cell_of` takes
/// the indices of a topology and a category.
fn hatch<'a>(
    bars: &mut StackedBars,
    study: &RunStudy<'a>,
    cell_of: impl Fn(usize, usize) -> Option<&'a CellResult>,
) {
    let index = bars.parts.len();
    let mut reasons: Vec<&str> = Vec::new();
    for (panel, topology) in bars.panels.iter_mut().zip(study.topologies()) {
        for (category, bar) in panel.rows.iter_mut().flat_map(|row| row.iter_mut().enumerate()) {
            let reason = cell_of(topology, category).and_then(|cell| reason_to_hatch(study, cell));
            if let (Bar::Amounts(amounts), Some(reason)) = (bar, reason) {
                let total = amounts.iter().sum();
                amounts.fill(0.0);
                amounts.push(total);
                reasons.push(reason);
            }
        }
    }
    if reasons.is_empty() {
        return;
    }
    for bar in bars.panels.iter_mut().flat_map(|panel| &mut panel.rows).flatten() {
        if let Bar::Amounts(amounts) = bar {
            amounts.resize(index + 1, 0.0);
        }
    }
    reasons.sort_unstable();
    reasons.dedup();
    bars.parts.push(Part { color: Color::Guide, ..Part::new(reasons.join(", or "), index).hatched() });
}

fn reason_to_hatch(study: &RunStudy<'_>, cell: &CellResult) -> Option<&'static str> {
    study.loaded.scenario.named_models()?;
    let failure = study.failed_requests(cell).map(|_| "requests fail (abandoned ones are counted)");
    failure.or((cell.status() == RunStatus::NoSteadyState).then_some("no steady state"))
}

/// The segments that cost something in any cell.
fn segments<'a>(study: &RunStudy<'a>) -> Vec<Segment<'a>> {
    let mut segments = Vec::new();
    for model in study.cells.iter().flat_map(ModelSummary::of_cell) {
        for kind in 0..TOKEN_LABELS.len() {
            let segment = Segment { model: model.name, kind };
            if model.cost.is_some_and(|cost| cost.by_token[kind] > 0.0) && !segments.contains(&segment) {
                segments.push(segment);
            }
        }
    }
    segments
}

fn by_agent_count(study: &RunStudy<'_>, segments: &[Segment<'_>], periods: &[Period]) -> StackedBars {
    let has_one_model = segments.iter().all(|segment| segment.model == segments[0].model);
    let part = |(index, Segment { model, kind }): (usize, &Segment<'_>)| {
        let color = if has_one_model { TOKEN_COLORS[*kind] } else { index };
        Part::new(format!("{model}: {}", TOKEN_LABELS[*kind]), color)
    };
    let bar = |cell: &CellResult, period: Period| {
        let models = ModelSummary::of_cell(cell);
        let amount = |segment: &Segment<'_>| {
            let model = models.iter().find(|model| model.name == segment.model);
            model.and_then(period).map_or(0.0, |cost| cost.by_token[segment.kind])
        };
        if models.is_empty() { absent(cell) } else { Bar::Amounts(segments.iter().map(amount).collect()) }
    };
    StackedBars {
        category_label: "agents".to_owned(),
        categories: study.loaded.scenario.agents.of_cells().iter().copied().map(short_count).collect(),
        parts: segments.iter().enumerate().map(part).collect(),
        measures: measures(periods),
        panels: panels(study, periods, |topology, period| {
            study.of_topology(topology).map(|cell| bar(cell, period)).collect()
        }),
    }
}

fn by_model(
    study: &RunStudy<'_>,
    segments: &[Segment<'_>],
    periods: &[Period],
    agent_count: u32,
) -> StackedBars {
    let kinds: Vec<usize> =
        (0..TOKEN_LABELS.len()).filter(|kind| segments.iter().any(|one| one.kind == *kind)).collect();
    let mut names: Vec<&str> = Vec::new();
    for model in study.cells.iter().flat_map(ModelSummary::used_in) {
        if !names.contains(&model.name) {
            names.push(model.name);
        }
    }
    let has_total = names.len() > 1;
    let bars = |cell: &CellResult, period: Period| -> Vec<Bar> {
        let models = ModelSummary::of_cell(cell);
        let total = ModelSummary::total(cell, &models);
        let named = names.iter().map(|name| models.iter().find(|model| model.name == *name));
        let bar = |model: Option<&ModelSummary<'_>>| match model.and_then(period) {
            Some(cost) => Bar::Amounts(kinds.iter().map(|kind| cost.by_token[*kind]).collect()),
            None if models.is_empty() => absent(cell),
            None if model.is_some_and(|model| model.name != total.name && model.cost.is_none()) => {
                let has_tokens = model.is_some_and(ModelSummary::has_tokens);
                Bar::Absent(if has_tokens { "no prices" } else { "no tokens" }.to_owned())
            }
            None => Bar::Absent("unknown".to_owned()),
        };
        named.chain(has_total.then_some(Some(&total))).map(bar).collect()
    };
    StackedBars {
        category_label: format!("model, with {}", study.agents_label(agent_count)),
        categories: names
            .iter()
            .copied()
            .chain(has_total.then_some("all models"))
            .map(str::to_owned)
            .collect(),
        parts: kinds.iter().map(|kind| Part::new(TOKEN_LABELS[*kind], TOKEN_COLORS[*kind])).collect(),
        measures: measures(periods),
        panels: panels(study, periods, |topology, period| match study.cell_of(topology, agent_count) {
            Some(cell) => bars(cell, period),
            None => vec![Bar::Absent("not run".to_owned()); names.len() + usize::from(has_total)],
        }),
    }
}

fn measures(periods: &[Period]) -> Vec<Measure> {
    let labels = ["cost per request", "cost per day"].into_iter().take(periods.len());
    labels.map(|label| Measure::amounts(label, Unit::Count).with_shared_unit(false)).collect()
}

fn panels(
    study: &RunStudy<'_>,
    periods: &[Period],
    bars: impl Fn(usize, Period) -> Vec<Bar>,
) -> Vec<BarPanel> {
    let panel = |topology: usize| BarPanel {
        title: study.loaded.scenario.topologies[topology].name.clone(),
        color: study.color(topology),
        rows: periods.iter().map(|period| bars(topology, *period)).collect(),
    };
    study.topologies().into_iter().map(panel).collect()
}

/// The bar of a cell without results.
fn absent(cell: &CellResult) -> Bar {
    Bar::Absent(if cell.status() == RunStatus::Unstable { status_label(cell) } else { "no data".to_owned() })
}
