//! The small table of the screen of `ceiling run`. Rows and columns that do not fit are left to `--verbose`.

use ceiling_core::metrics::{MetricKey, RunCounts, RunStatus};
use ceiling_experiment::analysis::Estimate;
use ceiling_experiment::run::{CellResult, has_falling_value};
use ceiling_numbers::{RateUnit, price, rounded};
use ceiling_search::judge::{Doubt, Support};
use ceiling_search::search::SizeJudgement;
use ceiling_wording::document::{Document, Table, WIDTH, width};
use ceiling_wording::metrics::TIME_USES;
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::integer;

use crate::studies::paths::Windows;
use crate::studies::status::is_in_first_wave;
use crate::studies::{RunStudy, SweepStudy};
use crate::text::table::wrong_by_reuse_note;

const ROW_COUNT_MAX: usize = 12;

/// A longer name or swept value is cut.
const NAME_LENGTH_MAX: usize = 32;

/// A time that is less certain than this shows its interval.
const HALF_WIDTH_RATIO_MAX: f64 = 0.15;

/// The table with its legend.
pub(super) struct Shown {
    pub(super) text: Document,
    /// Whether it shows the reuse.
    pub(super) has_reuse: bool,
}

/// A column of values. If the table is too wide, the last are dropped.
type Column = (&'static str, MetricKey);

/// What gives each column its one unit.
struct Units {
    rate: RateUnit,
    highest: Vec<(MetricKey, f64)>,
}

const REUSE: Column = ("reuse", MetricKey::Reuse);
const WRONG: Column = ("wrong", MetricKey::WrongByReuse);
const PATHS: Column = ("paths", MetricKey::PathsInWindow);

/// Returns `None` if even one row for each topology and swept value would be too many, or if a search has chosen the counts.
pub(super) fn table(swept: &SweepStudy<'_>) -> Option<Shown> {
    let (first, rate_unit) = (swept.first(), swept.rate_unit());
    if first.loaded.scenario.agents.are_searched() {
        return None;
    }
    let line_count = first.topologies().len() * swept.results.len();
    let shown = shown_sizes(&first, ROW_COUNT_MAX.checked_div(line_count).filter(|count| *count > 0)?);
    let mut columns = columns(swept, rate_unit);
    let highest = |metric: MetricKey| {
        let cells = swept.results.iter().flatten().filter(|cell| shown.contains(&cell.cell.agent_count));
        (metric, cells.filter_map(|cell| Some(cell.estimate_of(metric)?.mean)).fold(0.0, f64::max))
    };
    let units = Units { rate: rate_unit, highest: columns.iter().map(|column| highest(column.1)).collect() };
    let mut windows = Windows::default();
    swept.visit(|_, study| windows.add(study));
    loop {
        let names =
            swept.loaded.axes().iter().map(|axis| heading(&axis.label())).chain(["topology".to_owned()]);
        let headings =
            [first.size_noun()].into_iter().chain(columns.iter().map(|column| column.0)).chain([""]);
        let mut rows =
            vec![names.chain(headings.map(|heading| first.label(heading))).collect::<Vec<String>>()];
        swept.visit(|values, study| {
            for topology in study.topologies() {
                let sizes = study.sizes(topology);
                let sizes = sizes.iter().filter(|size| shown.contains(&size.agent_count()));
                rows.extend(sizes.map(|size| row(study, values, size, &columns, &units)));
            }
        });
        let table = Table::new(rows, &vec![true; swept.loaded.axes().len() + 1]);
        if table.width() <= WIDTH {
            let has_reuse = columns.contains(&REUSE);
            let mut text = Document::from(table);
            text.extend(has_reuse.then(|| legend(&first)));
            text.extend(columns.contains(&PATHS).then(|| windows.note()));
            return Some(Shown { text: text.brief(), has_reuse });
        }
        // Reuse never appears without its wrong answers.
        if columns.pop()? == WRONG {
            columns.retain(|column| *column != REUSE);
        }
    }
}

fn legend(study: &RunStudy<'_>) -> String {
    let text = format!(
        "reuse: of all answers, those taken from an earlier, similar task (shown for designs that share)\nwrong: {}\n",
        if study.has_values(WRONG.1) { wrong_by_reuse_note(study) } else { "unknown for these queries" }
    );
    study.label(&text)
}

/// The columns that have values, in order of importance.
fn columns(swept: &SweepStudy<'_>, rate_unit: RateUnit) -> Vec<Column> {
    let first = swept.first();
    let has_queries = first.loaded.scenario.workload.queries.is_some();
    let is_positive = |metric| {
        swept.results.iter().flatten().any(|cell| cell.estimate_of(metric).is_some_and(|one| one.mean > 0.0))
    };
    let mut all = vec![("all done", MetricKey::BacklogDoneMax)];
    let failures = [("late starts", MetricKey::LateStarts), ("failed", MetricKey::GivenUp)];
    if is_positive(MetricKey::WorkTime) {
        all.extend([("speed-up", MetricKey::Speedup), ("rel. cost", MetricKey::RelativeCost)]);
        all.extend(failures.into_iter().chain(TIME_USES.map(|(metric, label)| (label, metric))));
        all.push(("total cost", MetricKey::TotalCost));
        all.retain(|column| is_positive(column.1));
        return all;
    }
    all.extend([("latency", MetricKey::TaskLatencyMean), ("utilization", MetricKey::BusiestResource)]);
    all.extend(failures);
    all.extend([
        ("cost/request", MetricKey::CostPerRequest),
        ("turns/request", MetricKey::Turns),
        ("duplicates", MetricKey::DuplicateJobs),
        ("conflicts", MetricKey::ConflictingWrites),
    ]);
    let throughput = (rate_unit.tasks_label(), MetricKey::Throughput);
    if first.topologies().into_iter().any(|topology| first.shares(topology)) && is_positive(MetricKey::Reuse)
    {
        all.extend([REUSE, WRONG, throughput]);
        // Queries are rarely identical.
        all.extend((!has_queries).then_some(("simultaneous", MetricKey::ConcurrentDuplicates)));
        all.push(PATHS);
    } else {
        all.extend([("p99", MetricKey::TaskLatencyP99), throughput]);
    }
    all.retain(|column| is_positive(column.1) || (*column == WRONG && first.has_values(WRONG.1)));
    all
}

fn row(
    study: &RunStudy<'_>,
    values: &[String],
    size: &SizeJudgement<'_>,
    columns: &[Column],
    units: &Units,
) -> Vec<String> {
    let status = match size.judgement.support() {
        Support::Supported => "",
        // Without a deadline, there is nothing to decide.
        Support::Unknown if size.judgement.doubt == Some(Doubt::NoDeadline) => "",
        Support::Unsupported => "unsupported",
        Support::Unknown => "undecided",
    };
    let names = values
        .iter()
        .map(|value| cut(value))
        .chain([cut(study.topology_name(size.cell)), study.size_label(size.cell)]);
    let fields =
        columns.iter().map(|column| field(study, size, column.1, units).unwrap_or_else(|| "–".to_owned()));
    names.chain(fields).chain([status.to_owned()]).collect()
}

fn field(study: &RunStudy<'_>, size: &SizeJudgement<'_>, metric: MetricKey, units: &Units) -> Option<String> {
    let (_, highest) = units.highest.iter().find(|(own, _)| *own == metric)?;
    let applies = study.shares(size.cell.cell.topology) || ![REUSE.1, WRONG.1, PATHS.1].contains(&metric);
    let Estimate { mean, half_width, .. } = study.estimate(size.cell, metric).filter(|_| applies)?;
    Some(match metric {
        // The verdict rests on the worst queue and period.
        MetricKey::BusiestResource => format!(
            "{:.1} %",
            100.0 * size.judgement.most_utilized.as_ref().map_or(mean, |queue| queue.resource.utilization)
        ),
        MetricKey::Throughput => Notation::BareRate(units.rate).number(mean, 3),
        MetricKey::CostPerRequest if !study.loaded.scenario.lasts_until_done() && is_in_first_wave(size) => {
            return None;
        }
        MetricKey::CostPerRequest | MetricKey::TotalCost => price(mean),
        MetricKey::Speedup | MetricKey::RelativeCost | MetricKey::Turns => Notation::Plain.number(mean, 3),
        MetricKey::PathsInWindow => integer(rounded(mean, 3).round()),
        _ if metric.unit() == "s" => {
            let time = Notation::Seconds.number_like(mean, *highest, 3);
            match half_width.map(|half_width| half_width / mean) {
                _ if is_lower_bound(size.cell) => format!("≥ {time}"),
                Some(ratio) if ratio > HALF_WIDTH_RATIO_MAX => format!("{time} ± {:.0} %", 100.0 * ratio),
                _ => time,
            }
        }
        _ => format!("{:.1} %", 100.0 * mean),
    })
}

/// Whether so much work was unfinished or still piling up that the latencies are too low.
pub(crate) fn is_lower_bound(cell: &CellResult) -> bool {
    let sum = |of: fn(&RunCounts) -> u64| cell.runs.iter().map(|run| of(&run.summary.counts)).sum::<u64>();
    cell.status() == RunStatus::NoSteadyState && !has_falling_value(&cell.runs)
        || 200 * sum(|counts| counts.censored) > sum(|counts| counts.released)
        || cell
            .runs
            .iter()
            .any(|run| run.summary.counts.censored > 0 && run.summary.figures.queues().stranded_count > 0)
}

/// The last two parts of a long key identify it.
fn heading(label: &str) -> String {
    let is_long_key = width(label) > NAME_LENGTH_MAX && !label.contains(' ');
    let dot = label.rmatch_indices('.').nth(1).filter(|_| is_long_key);
    cut(dot.map_or(label, |(index, _)| &label[index + 1..]))
}

fn cut(name: &str) -> String {
    match name.char_indices().nth(NAME_LENGTH_MAX) {
        Some(_) => name.chars().take(NAME_LENGTH_MAX - 1).chain(['…']).collect(),
        None => name.to_owned(),
    }
}

/// Chooses at most `count_max` agent counts, in this priority: the largest, the nearest within every ceiling, the smallest,
/// and then the rest in descending order.
fn shown_sizes(study: &RunStudy<'_>, count_max: usize) -> Vec<u32> {
    let all = study.loaded.scenario.agents.of_cells();
    let within = study.topologies().into_iter().filter_map(|topology| {
        let counts = study.counts(topology);
        Some(counts.beyond.as_ref().and(counts.answer.ceiling.holds_at)? as u32)
    });
    let wanted = all.last().copied().into_iter().chain(within.min()).chain(all.first().copied());
    let mut shown = Vec::new();
    for size in wanted.chain(all.iter().rev().copied()) {
        if shown.len() < count_max && !shown.contains(&size) {
            shown.push(size);
        }
    }
    shown
}
