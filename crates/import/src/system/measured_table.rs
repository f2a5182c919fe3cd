//! The table of a system's measurements: a plain one, or the rows of its load tests.

use std::num::NonZeroU32;

use ceiling_core::quantities::Number;
use ceiling_experiment::analysis::ScalingTable;
use ceiling_numbers::rounded;
use ceiling_scenario::{EvidenceCheck, MeasuredTableFile, TableColumn};

use super::{AGENTS_MAX, System};
use crate::common::{ImportCaveat, grouped, highest};
use crate::error::ImportError;
use crate::limits::{self, Evidence, Given, Limits};
use crate::read::record::{FAILURE_RATIO_MIN, Load, LoadTest, MeasuredLoad, Pacing, Record};
use crate::requests::load_tests::Points;
use crate::requests::{WorkKind, Workload};

/// The range of the time per task, and of the time per task and agent, that a scenario can state.
const TIMES_S: std::ops::Range<f64> = 1e-7..1e6;
/// The requests of the load test that stands for a plain table.
const REQUEST_COUNT: u64 = 100;

impl System {
    /// The system of a plain table. Its last row stands for it as a load test.
    pub(crate) fn of_table(file: MeasuredTableFile, record: &mut Record) -> Result<System, ImportError> {
        let table = ScalingTable::new(&file).expect("the reader has checked the table");
        let (concurrency, warnings) =
            (table.last_size(), record.losses().into_iter().chain(record.warnings.clone()));
        let warnings = warnings.collect();
        let rate_hz = table.rates()[table.sizes().len() - 1];
        let mean_s = concurrency / rate_hz;
        let answers = MeasuredLoad {
            concurrency,
            is_concurrency_told: true,
            rate_hz,
            mean_s,
            count: REQUEST_COUNT,
            quantiles_s: Vec::new(),
        };
        let whole = Load { answers, request_hz: rate_hz, ..Load::default() };
        let mut own = Record { read_count: 1, ..Record::default() };
        LoadTest { pacing: Pacing::Closed, whole, ..LoadTest::default() }.add_to(&mut own);
        let mut workload = Workload::from_record(&mut own)?;
        let (limits, load) = limits::find(&mut workload, &Given::default(), &mut own)?;
        let (mut system, _) = System::new(&workload, load, limits, &mut own);
        let what = "one assumed hub stands for whatever limits the measured system, so its percentiles and any change to it forecast nothing";
        let what = if table.has_failures() {
            "the scenario only holds the table, so its runs forecast nothing"
        } else {
            what
        };
        let remedy = "use `ceiling plan`, which answers from the table";
        let caveat = ImportCaveat::warning(what, remedy).overestimating().failing(EvidenceCheck::Reached);
        system.caveats = vec![caveat];
        system.replay.table.clear();
        (system.origin.table, system.origin.is_plain_table, system.origin.warnings) =
            (Some(file), true, warnings);
        Ok(system)
    }

    /// Notes that the scenario does not reproduce the load tests, if there are any. Their limit is then not called measured.
    pub(crate) fn withdraw_tests(&mut self) {
        if let Some(table) = &mut self.origin.table {
            table.is_reproduced = false;
        }
        for limit in
            self.limits.list.iter_mut().filter(|limit| self.kind == WorkKind::Requests && limit.is_measured())
        {
            limit.evidence = Evidence::Assumed;
        }
    }

    /// The table, if it is all that is known.
    pub(crate) fn plain_table(&self) -> Option<ScalingTable> {
        ScalingTable::new(self.origin.table.as_ref().filter(|_| self.origin.is_plain_table)?)
    }

    /// Whether the input is a plain table of measurements.
    pub fn is_plain_table(&self) -> bool {
        self.origin.is_plain_table
    }

    /// Why no scenario can stand for a plain table, as a clause. Its rows still answer a plan.
    pub fn why_no_scenario(&self) -> Option<&'static str> {
        let table = self.plain_table().filter(|table| !table.has_failures())?;
        let mut rows = table.sizes().iter().zip(table.rates());
        if !table.bends() {
            Some("the table hardly bends, so a scenario would have an invented limit")
        } else if !rows
            .all(|(size, rate)| TIMES_S.contains(&(1.0 / rate)) && TIMES_S.contains(&(size / rate)))
        {
            Some("the tasks of the table are too short or too long to simulate")
        } else {
            (4.0 * table.last_size() > f64::from(AGENTS_MAX))
                .then_some("the table has too many agents to simulate")
        }
    }
}

/// The rows of load tests whose users wait for their responses, if hardly any request has failed.
pub(super) fn of_tests(workload: &Workload, limits: &Limits) -> Option<MeasuredTableFile> {
    let points = Points::new(&workload.tests).filter(|_| limits.servers.is_empty())?;
    let is_plain = points.all.iter().all(|point| {
        !matches!(point.test.pacing, Pacing::Open(_))
            && !point.test.is_burst
            && point.load.answers.is_concurrency_told
            && point.load.failure_ratio() < FAILURE_RATIO_MIN
    });
    let by_users = grouped(points.all.iter().map(|point| (point.load.user_count(), &point.load.answers)));
    let rows = by_users.values().filter_map(|all| highest(all.iter().copied(), |one| one.count as f64));
    let rows: Vec<&MeasuredLoad> = rows.collect();
    let value = |row: &MeasuredLoad, column: TableColumn| {
        let quantile_s = |ratio: f64| row.quantiles_s.iter().find(|one| one.0 == ratio).map(|one| one.1);
        let value = match column {
            TableColumn::Throughput => Some(row.rate_hz),
            TableColumn::Makespan => None,
            TableColumn::LatencyMean => Some(row.mean_s),
            TableColumn::LatencyP50 => quantile_s(0.5),
            TableColumn::LatencyP95 => quantile_s(0.95),
            TableColumn::LatencyP99 => quantile_s(0.99),
        };
        Number::new(rounded(value.filter(|value| *value > 0.0)?, 4))
    };
    let column = |column: TableColumn| {
        Some((column.name().to_owned(), rows.iter().map(|row| value(row, column)).collect::<Option<_>>()?))
    };
    is_plain.then(|| MeasuredTableFile {
        agents: by_users.keys().copied().filter_map(NonZeroU32::new).collect(),
        columns: TableColumn::ALL.into_iter().filter_map(column).collect(),
        is_reproduced: true,
        ..MeasuredTableFile::default()
    })
}
