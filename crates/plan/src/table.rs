//! Plans from the rows of a table instead of runs: a plain table, or load tests that the scenario would contradict.

use std::collections::BTreeMap;

use ceiling_answer::answer::{Axis, Gap, Interval};
use ceiling_answer::session::RequestError;
use ceiling_compare::SavedWork;
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::ScalingTable;
use ceiling_experiment::run::Study;
use ceiling_scenario::{TableColumn, VariedKey};
use ceiling_wording::answer::AnswerRecord;
use ceiling_wording::loads;
use ceiling_wording::phrases::sentence_case;
use ceiling_wording::scaling_table::label;
use ceiling_wording::terms::Terms;
use serde::Serialize;

use crate::evidence::Evidence;
use crate::load::{LoadAxis, Unit};
use crate::note::PlanNote;
use crate::performance::Performance;
use crate::sections::or_missing;
use crate::table_verdict::{NOT_MEASURED, SUCCEEDS, UNSATURATED, failures, judge, with_range};
use crate::unknowns::{Unknown, of_input};
use crate::verdict::Wording;
use crate::{CapacityPlan, PlanRequest, PlanVerdict, Section, Threshold, requirement_rows};

/// The number of points of the forecast's line.
const FORECAST_POINT_COUNT: u32 = 12;
/// The starts of the overrides that leave the measured system as it is.
const QUESTION_KEYS: [&str; 7] =
    ["ceiling.", "origin.", "agents", "replicates", "seed", "name", "workload.prices"];
/// Those of the overrides that can only slow it down.
const QUOTA_KEYS: [&str; 2] = ["provider.requests_per_minute", "provider.tokens_per_minute"];
/// A scenario's throughput never falls, so it cannot extend tests whose last one is below this fraction of the best.
const KEPT_RATIO_MIN: f64 = 0.95;

/// The low end, the estimate and the high end of each column that has a value.
type Values = BTreeMap<&'static str, [f64; 3]>;

/// What a plan shows of a table.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct TableView {
    /// The values at the target.
    at_target: Values,
    /// The column that is forecast.
    basis: &'static str,
    /// Its rows, each with the agents and the value.
    rows: Vec<[f64; 2]>,
    /// From the last row onward: the agents, and the low end, the estimate and the high end.
    forecast: Vec<[f64; 4]>,
    #[serde(skip)]
    pub(crate) notes: Vec<PlanNote>,
    #[serde(skip)]
    pub(crate) assumed_today: Option<PlanNote>,
    #[serde(skip)]
    pub(crate) comparison: Section,
}

/// Whether the runs of the scenario stand for its table.
pub(crate) fn is_reproduced(study: &Study) -> bool {
    study.base().scenario.origin.written.table.as_ref().is_some_and(|table| table.is_reproduced)
}

/// Whether the rows refute the runs: their verdict, their ceiling, or their trend.
pub(crate) fn contradicts(study: &Study, of_rows: &CapacityPlan, of_runs: &CapacityPlan) -> bool {
    let written = study.base().scenario.origin.written.table.as_ref();
    let Some(table) = written.and_then(ScalingTable::new) else { return false };
    let measured = || of_rows.thresholds.iter().filter(|one| one.limit != UNSATURATED);
    let is_measured = measured().count() == of_rows.thresholds.len();
    let is_refuted = measured().any(|one| one.holds == PlanVerdict::No) && of_runs.verdict != PlanVerdict::No;
    let is_extended = of_runs.verdict == PlanVerdict::Yes && of_runs.target > table.last_size();
    let is_too_fast = is_refuted || is_extended && table.last_to_best() < KEPT_RATIO_MIN;
    let thresholds_at = thresholds(study, &table);
    let holds_at = bounds(&table, |size| overall(&thresholds_at(size)).0)[0];
    let is_too_slow = of_rows.verdict == PlanVerdict::Yes && of_runs.verdict != PlanVerdict::Yes
        || of_runs.ceiling.zip(holds_at).is_some_and(|(ceiling, size)| ceiling.upper < size);
    is_too_fast && is_unchanged(study, &QUOTA_KEYS) || is_measured && is_too_slow && is_unchanged(study, &[])
}

/// Whether the scenario still describes the system that was measured, apart from overrides of `other_keys`.
fn is_unchanged(study: &Study, other_keys: &[&str]) -> bool {
    let (file, origin) = (&study.base().file, &study.base().scenario.origin.written);
    let is_of_question =
        |change: &str| QUESTION_KEYS.iter().chain(other_keys).any(|key| change.trim_start().starts_with(key));
    let mut limits = origin.measured.iter().chain(&origin.assumed);
    study.sources().changes().all(|(_, change)| is_of_question(change))
        && file.topology.len() == 1
        && limits
            .all(|(key, value)| VariedKey::in_file(file, key).is_some_and(|own| own.value == value.get()))
}

/// The plan by the scenario's table, if it has one.
pub(crate) fn plan(study: &Study, request: &PlanRequest) -> Result<Option<CapacityPlan>, RequestError> {
    let scenario = &study.base().scenario;
    let Some(file) = &scenario.origin.written.table else { return Ok(None) };
    let table = &ScalingTable::new(file).ok_or_else(invalid_table)?;
    let stated = stated_users(study);
    let largest = table.by_column().values().map(|own| own.last_size()).fold(0.0, f64::max);
    let today = stated.or(table.fails_from).unwrap_or(largest);
    let assumed = PlanNote::AssumedToday { user_count: today, has_failed: table.fails_from.is_some() };
    let axis = LoadAxis { unit: Unit::Users, today, agent_count: today as u32, key: None, fixed_hz: None };
    let target = axis.load(request.target)?;
    let thresholds_at = thresholds(study, table);
    let thresholds = thresholds_at(target);
    let (verdict, deciding) = overall(&thresholds);
    let bounds @ [holds_at, breaks_at] = bounds(table, |size| overall(&thresholds_at(size)).0);
    let reason = deciding.map_or("no requirement is set", |one| &one.observed);
    let object = loads::target(&Axis::Users, target, today);
    let wording = Wording::new(verdict.into(), "support", &object, sentence_case(reason) + ".");
    let (least, most) = table.ceiling();
    let topology = scenario.topologies[0].name.clone();
    Ok(Some(CapacityPlan {
        verdict,
        answer: wording.text(&Terms::default()),
        scenario: scenario.name.clone(),
        unit: axis.unit,
        today,
        target,
        ceiling: holds_at.zip(breaks_at).map(|(value, upper)| Interval { value, lower: value, upper }),
        limited_by: breaks_at.and_then(|size| Some(overall(&thresholds_at(size)).1?.limit.clone())),
        capacity: most.map(|upper| Interval { value: least, lower: least, upper }),
        peak: None,
        bottleneck: None,
        cost_per_request: None,
        requirements: scenario.question(),
        work: work(table, target),
        evidence: Evidence::default(),
        limits: Vec::new(),
        at_today: performance(table, today),
        at_target: performance(table, target),
        changes: Vec::new(),
        change_records: Vec::new(),
        designs: None,
        sharing: None,
        unknowns: Vec::from_iter(
            gap(study, table, deciding, target).map(|gap| Unknown::new(gap, &Terms::default())),
        ),
        curve: table.sizes().iter().map(|size| performance(table, *size)).collect(),
        answers: [AnswerRecord::without_runs(&topology, verdict.into(), target, bounds)],
        table: Some(TableView {
            assumed_today: stated.is_none().then_some(assumed),
            ..view(table, &axis, target)
        }),
        inputs: None,
        sizing: None,
        input: of_input(scenario, None),
        notes: Vec::new(),
        terms: Terms::default(),
        recovery: None,
        is_decided_by_recovery: false,
        bottleneck_label: None,
        utilization_max: None,
        latency_limits: requirement_rows::on_latency(scenario),
        has_periods: false,
        peak_factor: None,
        diagram: Vec::new(),
        waterfalls: Vec::new(),
        request: request.clone(),
        thresholds: thresholds
            .iter()
            .map(|one| Threshold { is_cited: one.observed == reason, ..one.clone() })
            .collect(),
        topology,
        wording,
    }))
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
fn thresholds<'a>(study: &'a Study, table: &'a ScalingTable) -> impl Fn(f64) -> Vec<Threshold> + 'a {
    let [is_same, is_no_faster] = [&[][..], &QUOTA_KEYS].map(|keys| is_unchanged(study, keys));
    let unless_changed = move |own: Threshold| {
        let is_decided = if own.holds == PlanVerdict::No { is_no_faster } else { is_same };
        if own.holds == PlanVerdict::Unknown || is_decided {
            return own;
        }
        Threshold {
            holds: PlanVerdict::Unknown,
            observed: format!("before your changes, {}", own.observed),
            ..own
        }
    };
    let limits = &study.base().scenario.ceiling.limits;
    move |size| {
        let of_limits = limits.iter().map(|limit| judge(table, limit, size));
        failures(table, limits, size).into_iter().chain(of_limits).map(unless_changed).collect()
    }
}

/// The verdict on all requirements, and the first that has it.
fn overall(thresholds: &[Threshold]) -> (PlanVerdict, Option<&Threshold>) {
    let with = |verdict: PlanVerdict| thresholds.iter().find(|one| one.holds == verdict);
    let deciding = with(PlanVerdict::No).or(with(PlanVerdict::Unknown)).or(thresholds.first());
    (deciding.map_or(PlanVerdict::Unknown, |one| one.holds), deciding)
}

/// The last row that holds before the first that fails, and that one.
fn bounds(table: &ScalingTable, verdict_at: impl Fn(f64) -> PlanVerdict) -> [Option<f64>; 2] {
    let sizes = || table.sizes().iter().copied().chain(table.fails_from);
    let holds_at = sizes()
        .take_while(|size| verdict_at(*size) != PlanVerdict::No)
        .filter(|size| verdict_at(*size) == PlanVerdict::Yes)
        .last();
    [holds_at, sizes().find(|size| verdict_at(*size) == PlanVerdict::No && Some(*size) > holds_at)]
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
fn gap(study: &Study, table: &ScalingTable, deciding: Option<&Threshold>, target: f64) -> Option<Gap> {
    if !is_unchanged(study, &[]) {
        return Some(Gap::ChangedSystem);
    }
    let deciding = deciding?;
    let column = table.by_column().into_keys().next_back().unwrap_or(table.basis());
    let is_row = table.by_column().values().all(|own| own.sizes().contains(&target));
    match deciding.holds {
        _ if deciding.limit == SUCCEEDS && (is_row || table.unclear_from.is_some()) => None,
        PlanVerdict::Unknown if !is_row && deciding.observed != NOT_MEASURED => {
            Some(Gap::NoRow { user_count: target.floor() })
        }
        _ if deciding.limit == UNSATURATED => Some(Gap::NoUtilization { column }),
        PlanVerdict::Unknown => Some(Gap::NoColumn { limit: deciding.limit.clone(), column }),
        _ => None,
    }
}

/// What `compare` gates besides the verdict.
fn work(table: &ScalingTable, target: f64) -> SavedWork {
    let metrics = [
        (TableColumn::Throughput, MetricKey::Throughput),
        (TableColumn::Makespan, MetricKey::BacklogDoneMax),
        (TableColumn::LatencyMean, MetricKey::TaskLatencyMean),
        (TableColumn::LatencyP99, MetricKey::TaskLatencyP99),
    ];
    let value = |(column, metric)| Some((metric, table.value_at(column, target)?[1]));
    SavedWork::of_measurements(target, metrics.into_iter().filter_map(value))
}

fn view(table: &ScalingTable, axis: &LoadAxis, target: f64) -> TableView {
    let (basis, last) = (table.basis(), table.last_size());
    let values_at = |size: f64| {
        table.by_column().into_keys().filter_map(move |column| Some((column, table.value_at(column, size)?)))
    };
    let row = |(name, size): (&str, f64)| {
        let is_row = |own: &&ScalingTable| own.sizes().contains(&size);
        let source = match table.neighbors(size) {
            _ if table.fails_from == Some(size) => "failed",
            _ if table.by_column().values().all(is_row) => "measured",
            _ if table.by_column().values().any(is_row) => "partly measured",
            Some(_) => "between rows",
            None if size < last || !table.has_trend() => "not measured",
            None if table.is_trusted(size) => "forecast",
            None => "a guess",
        };
        let cell = |column: &TableColumn| {
            or_missing(
                table
                    .value_at(*column, size)
                    .map(|values| with_range(*column, values, table.is_trusted(size))),
            )
        };
        [format!("{name} ({source})"), axis.unit.format(size)]
            .into_iter()
            .chain(table.by_column().keys().map(cell))
            .collect()
    };
    let loads =
        (axis.today != target).then_some(("today", axis.today)).into_iter().chain([("target", target)]);
    let header: Vec<&str> =
        ["", "load"].into_iter().chain(table.by_column().into_keys().map(label)).collect();
    let step = |index: u32| {
        last * libm::pow((target / last).max(2.0), f64::from(index) / f64::from(FORECAST_POINT_COUNT))
    };
    let point = |size: f64| table.value_at(basis, size).map(|[low, middle, high]| [size, low, middle, high]);
    TableView {
        at_target: values_at(target).map(|(column, values)| (column.name(), values)).collect(),
        basis: basis.name(),
        rows: table
            .sizes()
            .iter()
            .zip(&table.columns()[&basis])
            .map(|(size, value)| [*size, *value])
            .collect(),
        forecast: (0..=FORECAST_POINT_COUNT).map(step).filter_map(point).collect(),
        notes: if table.has_trend() && !basis.is_latency() {
            vec![
                PlanNote::TableCeiling { table: Box::new(table.clone()) },
                PlanNote::TableShape { table: Box::new(table.clone()) },
            ]
        } else {
            Vec::new()
        },
        assumed_today: None,
        comparison: Section::new("Today and the target", &header, loads.map(row).collect(), Vec::new()),
    }
}
