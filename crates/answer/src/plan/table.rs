//! Plans from the rows of a table instead of runs: a plain table, or load tests that the scenario would contradict.

mod verdict;

use ceiling_experiment::analysis::ScalingTable;
use ceiling_experiment::run::Study;
use ceiling_scenario::{TableColumn, VariedKey};
use ceiling_search::judge::Support;
use ceiling_search::search::is_floor;

pub use self::verdict::TableReading;
use super::{
    CapacityPlan, Grounds, LoadAxis, Performance, PlanRequest, Proviso, Reading, Requirement, RequirementRow,
};
use crate::answer::{Gap, Interval};
use crate::session::RequestError;

/// The starts of the overrides that leave the measured system as it is.
const QUESTION_KEYS: [&str; 7] =
    ["ceiling.", "origin.", "agents", "replicates", "seed", "name", "workload.prices"];
/// Those of the overrides that can only slow it down.
const QUOTA_KEYS: [&str; 2] = ["provider.requests_per_minute", "provider.tokens_per_minute"];
/// A scenario's throughput never falls, so it cannot extend tests whose last one is below this fraction of the best.
const KEPT_RATIO_MIN: f64 = 0.95;

/// What a plan from a table has, and one from runs lacks.
#[derive(Clone, Debug)]
pub struct PlanTable {
    /// The measurements.
    pub rows: ScalingTable,
    /// Whether the user has not stated today's load, so that it is the first that failed, or else the highest.
    pub is_today_assumed: bool,
    /// The last row that holds before the first that fails, and that one.
    pub bounds: [Option<f64>; 2],
}

/// The plan by the scenario's table, if it has one.
pub(super) fn plan(study: &Study, request: &PlanRequest) -> Result<Option<CapacityPlan>, RequestError> {
    let Some(file) = &study.base().scenario.origin.written.table else { return Ok(None) };
    let table = &ScalingTable::new(file).ok_or_else(invalid_table)?;
    let stated = stated_users(study);
    let largest = table.by_column().values().map(|own| own.last_size()).fold(0.0, f64::max);
    let axis = LoadAxis::of_users(stated.or(table.fails_from).unwrap_or(largest));
    let target = axis.load(request)?;

    let rows_at = requirement_rows(study, table);
    let requirements = rows_at(target);
    let deciding_index = deciding_index(&requirements);
    let bounds @ [holds_at, breaks_at] = bounds(table, &rows_at);
    let first_broken =
        breaks_at.and_then(|size| rows_at(size).into_iter().find(|row| row.support == Support::Unsupported));
    let (least, most) = table.ceiling();
    Ok(Some(CapacityPlan {
        study: study.clone(),
        scenario: study.base().scenario.clone(),
        request: request.clone(),
        topology: 0,
        target,
        verdict: overall(&requirements),
        ceiling: holds_at.zip(breaks_at).map(|(value, upper)| Interval { value, lower: value, upper }),
        limited_by: first_broken.map(|row| row.requirement),
        capacity: most.map(|upper| Interval { value: least, lower: least, upper }),
        unknowns: Vec::from_iter(gap(study, table, deciding_index.map(|index| &requirements[index]), target)),
        requirements,
        deciding_index,
        at_today: performance(table, axis.today),
        at_target: performance(table, target),
        curve: table.sizes().iter().map(|size| performance(table, *size)).collect(),
        grounds: Grounds::Table(Box::new(PlanTable {
            rows: table.clone(),
            is_today_assumed: stated.is_none(),
            bounds,
        })),
        axis,
    }))
}

/// Whether the runs of the scenario stand for its table.
pub(super) fn is_reproduced(study: &Study) -> bool {
    study.base().scenario.origin.written.table.as_ref().is_some_and(|table| table.is_reproduced)
}

/// Whether the rows refute the runs: their verdict, their ceiling, or their trend.
pub(super) fn contradicts(of_rows: &CapacityPlan, of_runs: &CapacityPlan) -> bool {
    let Some(PlanTable { rows: table, bounds: [holds_at, _], .. }) = of_rows.table() else { return false };
    let measured = || of_rows.requirements.iter().filter(|row| row.requirement != Requirement::Unsaturated);
    let is_measured = measured().count() == of_rows.requirements.len();
    let is_refuted =
        measured().any(|row| row.support == Support::Unsupported) && of_runs.verdict != Support::Unsupported;
    let is_extended = of_runs.verdict == Support::Supported && of_runs.target > table.last_size();
    let is_too_fast = is_refuted || is_extended && table.last_to_best() < KEPT_RATIO_MIN;
    let is_too_slow = of_rows.verdict == Support::Supported && of_runs.verdict != Support::Supported
        || of_runs.ceiling.zip(*holds_at).is_some_and(|(ceiling, size)| ceiling.upper < size);
    let study = &of_rows.study;
    is_too_fast && is_unchanged(study, &QUOTA_KEYS) || is_measured && is_too_slow && is_unchanged(study, &[])
}

/// Whether the scenario still describes the system that was measured, apart from overrides of `other_keys`.
fn is_unchanged(study: &Study, other_keys: &[&str]) -> bool {
    let file = &study.base().file;
    let origin = &study.base().scenario.origin.written;
    let is_of_question =
        |change: &str| QUESTION_KEYS.iter().chain(other_keys).any(|key| change.trim_start().starts_with(key));
    let mut limits = origin.measured.iter().chain(&origin.assumed);
    study.sources().changes().all(|(_, change)| is_of_question(change))
        && file.topology.len() == 1
        && limits
            .all(|(key, value)| VariedKey::in_file(file, key).is_some_and(|own| own.value == value.get()))
}

fn invalid_table() -> RequestError {
    RequestError::usage(
        "`origin.table` needs ascending counts, and in each column a value or 0 for each of them",
        "import it again",
    )
}

fn stated_users(study: &Study) -> Option<f64> {
    let is_stated = study.sources().changes().any(|(_, change)| change.starts_with("agents"));
    is_stated.then(|| study.base().scenario.agents.of_first_cell().into())
}

/// The verdict on each requirement, as a function of the users. The rows do not decide it for a changed system.
fn requirement_rows<'a>(
    study: &'a Study,
    table: &'a ScalingTable,
) -> impl Fn(f64) -> Vec<RequirementRow> + 'a {
    let [is_same, is_no_faster] = [&[][..], &QUOTA_KEYS].map(|keys| is_unchanged(study, keys));
    let unless_changed = move |row: RequirementRow| match row.support {
        Support::Supported if is_same => row,
        Support::Unsupported if is_no_faster => row,
        Support::Unknown => row,
        _ => RequirementRow { support: Support::Unknown, proviso: Some(Proviso::BeforeChanges), ..row },
    };
    let limits = &study.base().scenario.ceiling.limits;
    move |size| {
        let of_limits = limits.iter().map(|limit| verdict::of_limit(table, limit, size));
        verdict::of_failures(table, limits, size).into_iter().chain(of_limits).map(unless_changed).collect()
    }
}

/// The verdict on all requirements.
fn overall(rows: &[RequirementRow]) -> Support {
    deciding_index(rows).map_or(Support::Unknown, |index| rows[index].support)
}

/// The first row that has that verdict.
fn deciding_index(rows: &[RequirementRow]) -> Option<usize> {
    let verdicts = [Support::Unsupported, Support::Unknown, Support::Supported];
    verdicts.into_iter().find_map(|support| rows.iter().position(|row| row.support == support))
}

/// The last row that holds before the first that fails, and that one. Skips the lightest rows if they miss only a floor.
fn bounds(table: &ScalingTable, rows_at: impl Fn(f64) -> Vec<RequirementRow>) -> [Option<f64>; 2] {
    let verdict_at = |size| overall(&rows_at(size));
    let is_of_floor =
        |row: &RequirementRow| matches!(&row.requirement, Requirement::Limit(limit) if is_floor(limit));
    let is_too_light = |size: &f64| {
        let mut broken = rows_at(*size).into_iter().filter(|row| row.support == Support::Unsupported);
        verdict_at(*size) == Support::Unsupported && broken.all(|row| is_of_floor(&row))
    };
    let all = || table.sizes().iter().copied().chain(table.fails_from);
    let light_count = all().position(|size| !is_too_light(&size)).unwrap_or(0);
    let sizes = || all().skip(light_count);
    let holds_at = sizes()
        .take_while(|size| verdict_at(*size) != Support::Unsupported)
        .filter(|size| verdict_at(*size) == Support::Supported)
        .last();
    [holds_at, sizes().find(|size| verdict_at(*size) == Support::Unsupported && Some(*size) > holds_at)]
}

fn performance(table: &ScalingTable, size: f64) -> Performance {
    let interval =
        |column| table.value_at(column, size).map(|[lower, value, upper]| Interval { value, lower, upper });
    Performance {
        load: size,
        throughput_hz: interval(TableColumn::Throughput).map_or(f64::NAN, |one| one.value),
        p50_s: interval(TableColumn::LatencyP50),
        p95_s: interval(TableColumn::LatencyP95),
        ..Performance::default()
    }
}

/// What keeps the rows from deciding, or from confirming the default requirement.
fn gap(study: &Study, table: &ScalingTable, deciding: Option<&RequirementRow>, target: f64) -> Option<Gap> {
    if !is_unchanged(study, &[]) {
        return Some(Gap::ChangedSystem);
    }
    let RequirementRow { requirement, support, reading, .. } = deciding?;
    let column = table.by_column().into_keys().next_back().unwrap_or(table.basis());
    let is_row = table.by_column().values().all(|own| own.sizes().contains(&target));
    let is_measured = !matches!(reading, Reading::Table(TableReading::NotMeasured));
    match (requirement, support) {
        (Requirement::Success, _) if is_row || table.unclear_from.is_some() => None,
        (_, Support::Unknown) if !is_row && is_measured => Some(Gap::NoRow { user_count: target.floor() }),
        (Requirement::Unsaturated, _) => Some(Gap::NoUtilization { column }),
        (Requirement::Limit(limit), Support::Unknown) => {
            Some(Gap::NoColumn { limit: limit.text.clone(), column })
        }
        _ => None,
    }
}
