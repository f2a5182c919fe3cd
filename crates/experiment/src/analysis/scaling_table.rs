//! Answers from a table of measurements by agent count, and forecasts its throughput beyond the last row.
//!
//! The forecast fits the *cycle*, which is the time per task and agent, with three models: a queue that is full from some
//! count upward, a serial part, and the scalability law. Each is scaled to meet the last row. The estimate is their
//! weighted mean, and the range spans them with a margin. The models fit alike, so they do not show a cause.

use std::collections::BTreeMap;
use std::sync::OnceLock;

use ceiling_scenario::{MeasuredTableFile, TableColumn};
use libm::{exp, log};

use super::ScalabilityLaw;

/// A misfit below this fraction does not distinguish two models.
const NOISE_RATIO: f64 = 0.02;
/// With each doubling beyond the table, the logarithm of the range widens by this much in each direction.
const DRIFT: f64 = 0.12;
/// A table bends once a task takes this many times its shortest time.
const BEND_FACTOR: f64 = 1.5;
/// The ceiling is the first count with this fraction of the best throughput.
const NEAR_BEST_RATIO: f64 = 0.9;
/// Beyond this multiple of the largest count, a forecast is only a guess.
const REACH_FACTOR: f64 = 4.0;
/// The number of counts at which a queue may become full.
const KNEE_COUNT: u32 = 200;

/// A valid table.
#[derive(Clone, Debug)]
pub struct ScalingTable {
    sizes: Vec<f64>,
    columns: BTreeMap<TableColumn, Vec<f64>>,
    /// A table for each column whose rows differ from those of the first, because values are missing.
    others: BTreeMap<TableColumn, ScalingTable>,
    cycles: Vec<f64>,
    /// The shortest of them.
    cycle_min: f64,
    /// The models of the forecast, which are fitted when it is first needed.
    models: OnceLock<Option<[CycleModel; 3]>>,
    job_count: f64,
    /// The smallest count at which requests failed.
    pub fails_from: Option<f64>,
    /// The smallest count at which they may have failed.
    pub unclear_from: Option<f64>,
}

/// How the throughput of a table ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TableShape {
    /// It grows almost in proportion to the agents.
    Straight,
    /// It grows more slowly.
    Bending,
    /// It has stopped growing.
    Flat,
    /// It is clearly below its peak.
    Falling,
}

/// A model of the cycle, of which only ratios are used, and its weighted mean squared error in logarithms.
type CycleModel = (Cycle, f64);

/// The time per task and agent, as a function of the agents.
#[derive(Clone, Debug)]
enum Cycle {
    /// It is constant up to this count, and then grows in proportion.
    FullQueue(f64),
    Law(ScalabilityLaw),
}

impl Cycle {
    fn at(&self, size: f64) -> f64 {
        match self {
            Cycle::FullQueue(knee) => (size / knee).max(1.0),
            Cycle::Law(law) => size / law.throughput(size),
        }
    }
}

impl ScalingTable {
    /// Returns `None` unless the counts ascend, and each column has a known name, a value or 0 for each count, and a positive value.
    pub fn new(file: &MeasuredTableFile) -> Option<ScalingTable> {
        let sizes: Vec<f64> = file.agents.iter().map(|count| count.get().into()).collect();
        let column = |(name, values): (&String, &Vec<ceiling_core::quantities::Number>)| {
            let values: Vec<f64> = values.iter().map(|value| value.get()).collect();
            let is_valid = values.len() == sizes.len() && values.iter().all(|value| *value >= 0.0);
            Some((TableColumn::ALL.into_iter().find(|column| is_valid && column.name() == name)?, values))
        };
        let columns: BTreeMap<TableColumn, Vec<f64>> =
            file.columns.iter().map(column).collect::<Option<_>>()?;
        sizes
            .is_sorted_by(|one, next| one < next)
            .then(|| ScalingTable::of_columns(file, &sizes, &columns))?
    }

    /// The table of the rows in which the first of `all` columns has a value.
    fn of_columns(
        file: &MeasuredTableFile,
        all_sizes: &[f64],
        all: &BTreeMap<TableColumn, Vec<f64>>,
    ) -> Option<ScalingTable> {
        let measured = |values: &[f64], kept: &[f64]| -> Vec<f64> {
            values.iter().zip(kept).filter(|(value, _)| **value > 0.0).map(|(_, kept)| *kept).collect()
        };
        let sizes = measured(all.values().next()?, all_sizes);
        let (mut columns, mut others) = (BTreeMap::new(), BTreeMap::new());
        for (column, values) in all {
            if measured(values, all_sizes) == sizes {
                columns.insert(*column, measured(values, values));
            } else {
                let alone = BTreeMap::from([(*column, values.clone())]);
                others.insert(*column, ScalingTable::of_columns(file, all_sizes, &alone)?);
            }
        }
        let (basis, values) = columns.first_key_value()?;
        let cycle = |(size, value): (&f64, &f64)| match basis {
            TableColumn::Throughput => size / value,
            TableColumn::Makespan => size * value,
            _ => *value,
        };
        let cycles: Vec<f64> = sizes.iter().zip(values).map(cycle).collect();
        let cycle_min = cycles.iter().copied().fold(f64::INFINITY, f64::min);
        let job_count = file.jobs.map_or(f64::INFINITY, |count| count.get().into());
        let [fails_from, unclear_from] =
            [file.fails_from, file.unclear_from].map(|size| Some(size?.get().into()));
        (!sizes.is_empty()).then_some(ScalingTable {
            sizes,
            columns,
            others,
            cycles,
            cycle_min,
            models: OnceLock::new(),
            job_count,
            fails_from,
            unclear_from,
        })
    }

    /// Whether requests have failed in some row, or may have.
    pub fn has_failures(&self) -> bool {
        self.fails_from.or(self.unclear_from).is_some()
    }

    /// The agent counts.
    pub fn sizes(&self) -> &[f64] {
        &self.sizes
    }

    /// The largest agent count.
    pub fn last_size(&self) -> f64 {
        self.sizes[self.sizes.len() - 1]
    }

    /// All columns, each with the table of the rows that have a value in it.
    pub fn by_column(&self) -> BTreeMap<TableColumn, &ScalingTable> {
        let own = self.columns.keys().map(|column| (*column, self));
        own.chain(self.others.iter().map(|(column, table)| (*column, table))).collect()
    }

    /// The values of each column that has one for each of the counts.
    pub fn columns(&self) -> &BTreeMap<TableColumn, Vec<f64>> {
        &self.columns
    }

    /// The column from which the cycles follow.
    pub fn basis(&self) -> TableColumn {
        self.columns.keys().next().copied().unwrap_or(TableColumn::Throughput)
    }

    /// Whether it has three counts, of which the largest is at least twice the smallest, and no failures.
    pub fn has_trend(&self) -> bool {
        self.sizes.len() >= 3 && self.last_size() >= 2.0 * self.sizes[0] && !self.has_failures()
    }

    /// The low end, the estimate and the high end of a column. Between two rows, the ends are their values. There is
    /// none below the first row, and beyond the last for a latency.
    pub fn value_at(&self, column: TableColumn, size: f64) -> Option<[f64; 3]> {
        let Some(values) = self.columns.get(&column) else {
            return self.others.get(&column)?.value_at(column, size);
        };
        let mut all = match (self.neighbors(size), column) {
            (Some([below, above]), _) => [values[below], self.between(values, size), values[above]],
            (None, TableColumn::Throughput) => self.cycle_at(size)?.map(|cycle| size / cycle),
            (None, TableColumn::Makespan) => self.cycle_at(size)?.map(|cycle| cycle / size),
            (None, _) => return None,
        };
        all.sort_by(f64::total_cmp);
        Some(all)
    }

    /// The indices of the rows on both sides of `size`, which are equal at a row.
    pub fn neighbors(&self, size: f64) -> Option<[usize; 2]> {
        let above = self.sizes.partition_point(|own| *own < size);
        Some([if *self.sizes.get(above)? == size { above } else { above.checked_sub(1)? }, above])
    }

    /// Interpolates in logarithms. `size` must be within the table.
    fn between(&self, values: &[f64], size: f64) -> f64 {
        let [below, above] = self.neighbors(size).expect("the count is within the table");
        if below == above {
            return values[below];
        }
        let weight = log(size / self.sizes[below]) / log(self.sizes[above] / self.sizes[below]);
        values[below] * libm::pow(values[above] / values[below], weight)
    }

    /// The low end, the estimate and the high end of the time per task and agent.
    pub fn cycle_at(&self, size: f64) -> Option<[f64; 3]> {
        if self.neighbors(size).is_some() {
            return Some([self.between(&self.cycles, size); 3]);
        }
        let last_size = Some(self.last_size()).filter(|last| size > *last && self.has_trend())?;
        // Agents beyond the number of jobs stay idle.
        let rise = |cycle: &dyn Fn(f64) -> f64| {
            let at = |size: f64| cycle(size.min(self.job_count)) * size / size.min(self.job_count);
            log(at(size) / at(last_size))
        };
        let models = self.models.get_or_init(|| self.fitted_models()).as_ref()?;
        let rises = models.each_ref().map(|(cycle, _)| rise(&|size| cycle.at(size)));
        let weights = models.each_ref().map(|(_, misfit)| 1.0 / (misfit + NOISE_RATIO * NOISE_RATIO));
        let middle = ceiling_numbers::dot(rises, weights) / weights.iter().sum::<f64>();
        let (straight, flat) = (rise(&|_| 1.0), log(size / last_size));
        let margin = models[2].1.sqrt() + DRIFT * flat / std::f64::consts::LN_2;
        let low = (middle.min(rises[1]).min(rises[2]) - margin).max(straight);
        let high = middle.max(rises[1]).max(rises[2]) + margin;
        let all = if self.bends() { [low, middle, high] } else { [straight, middle, high.max(flat)] };
        Some(all.map(|rise| self.cycles[self.cycles.len() - 1] * exp(rise)))
    }

    fn fitted_models(&self) -> Option<[CycleModel; 3]> {
        let weights = &self.weights();
        Some([self.full_queue(weights), self.law(weights, false)?, self.law(weights, true)?])
    }

    /// The weights of the rows. Large counts matter more, and counts that lie close together share their weight.
    fn weights(&self) -> Vec<f64> {
        let weight = |index: usize| {
            let (below, above) = (index.saturating_sub(1), (index + 1).min(self.sizes.len() - 1));
            self.sizes[index] * log(self.sizes[above] / self.sizes[below]) / (above - below) as f64
        };
        let total: f64 = (0..self.sizes.len()).map(weight).sum();
        (0..self.sizes.len()).map(|index| weight(index) / total).collect()
    }

    /// The weighted mean of `term` over the logarithms of the errors of a model.
    fn mean_error(&self, weights: &[f64], cycle: &Cycle, term: impl Fn(f64) -> f64) -> f64 {
        let rows = self.sizes.iter().zip(&self.cycles).zip(weights);
        rows.map(|((size, own), weight)| weight * term(log(own / cycle.at(*size)))).sum()
    }

    /// The knee is within the table, or else infinite.
    fn full_queue(&self, weights: &[f64]) -> CycleModel {
        let span = self.sizes[0] / self.last_size();
        let knees = (1..=KNEE_COUNT)
            .map(|step| self.last_size() * libm::pow(span, f64::from(step) / f64::from(KNEE_COUNT)));
        let with_misfit = |knee: f64| {
            let cycle = &Cycle::FullQueue(knee);
            let offset = self.mean_error(weights, cycle, |error| error);
            (knee, self.mean_error(weights, cycle, |error| (error - offset) * (error - offset)))
        };
        let better = |best: (f64, f64), next: (f64, f64)| if next.1 < best.1 - 1e-12 { next } else { best };
        let (knee, misfit) = knees.map(with_misfit).fold(with_misfit(f64::INFINITY), better);
        (Cycle::FullQueue(knee), misfit)
    }

    fn law(&self, weights: &[f64], has_coherency: bool) -> Option<CycleModel> {
        let rows = self.sizes.iter().zip(self.rates()).zip(weights);
        let points: Vec<(f64, f64, f64)> =
            rows.map(|((size, rate), weight)| (*size, rate, *weight)).collect();
        let cycle = Cycle::Law(ScalabilityLaw::fit_relative(&points, has_coherency)?);
        let misfit = self.mean_error(weights, &cycle, |error| error * error);
        Some((cycle, misfit))
    }

    /// The throughput of each row, or what is proportional to it.
    pub fn rates(&self) -> Vec<f64> {
        self.sizes.iter().zip(&self.cycles).map(|(size, cycle)| size / cycle).collect()
    }

    /// The cycle at `size` as a multiple of the shortest in the table.
    pub fn slowdown_at(&self, size: f64) -> Option<f64> {
        Some(self.cycle_at(size)?[1] / self.cycle_min)
    }

    /// Whether the last row shows that something limits the agents.
    pub fn bends(&self) -> bool {
        self.slowdown_at(self.last_size()) >= Some(BEND_FACTOR)
    }

    /// Whether the values at `size` are more than a guess.
    pub fn is_trusted(&self, size: f64) -> bool {
        size <= self.last_size() || self.bends() && size <= REACH_FACTOR * self.last_size()
    }

    /// The index of the first of `rates` that is nearly the best.
    pub fn first_near_best(rates: &[f64]) -> usize {
        let best = rates.iter().copied().fold(0.0, f64::max);
        rates.iter().position(|rate| *rate >= NEAR_BEST_RATIO * best).unwrap_or(0)
    }

    /// The bounds of the count that gives nearly the best throughput. The upper one needs rows up to twice that count.
    pub fn ceiling(&self) -> (f64, Option<f64>) {
        let rates = self.rates();
        let first = ScalingTable::first_near_best(&rates);
        // No task gets faster under load, so that throughput needs at least this many agents.
        let least = first.checked_sub(1).map_or(1.0, |below| {
            (rates[first] * self.cycles[below]).clamp(self.sizes[below], self.sizes[first])
        });
        (least.round(), Some(self.sizes[first]).filter(|size| self.last_size() >= 2.0 * size))
    }

    /// How the throughput ends.
    pub fn shape(&self) -> TableShape {
        match self.ceiling() {
            _ if self.last_to_best() < NEAR_BEST_RATIO => TableShape::Falling,
            (_, Some(_)) => TableShape::Flat,
            _ if self.bends() => TableShape::Bending,
            _ => TableShape::Straight,
        }
    }

    /// The last throughput as a fraction of the best.
    pub fn last_to_best(&self) -> f64 {
        let rates = self.rates();
        rates[rates.len() - 1] / rates.iter().copied().fold(0.0, f64::max)
    }
}
