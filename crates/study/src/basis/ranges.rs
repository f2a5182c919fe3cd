//! Evaluates an answer at the ends of its inputs' ranges.
//!
//! Each input first goes to its ends alone. Then all go together to the ends that lower, or raise, each headline number.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Loaded;
use ceiling_scenario::internal::{HubPresets, ResultFile};

use super::subject::Subject;
use crate::judge::basis::Corner;
use crate::judge::{AnswerRange, Headline, RangedInput, Sample, Support, judge};
use crate::run::{ExperimentError, RunResult, pooled_estimate};
use crate::search::what_if::{Edit, Effort, Part, SearchEffort, Searched};
use crate::search::{Ending, FoundCeiling};

/// A search at an end goes at most this multiple beyond the central ceiling.
const BEYOND_FACTOR: f64 = 10.0;

/// A range is printed with two digits, so this precision suffices.
const PRECISION: f64 = 0.02;

impl Subject<'_> {
    /// Returns `None` if no input has a range.
    pub(super) fn range(&self) -> Result<Option<AnswerRange>, ExperimentError> {
        let inputs = ranged_inputs(self.loaded);
        if inputs.is_empty() {
            return Ok(None);
        }
        let central = Headline {
            ceiling: self.ceiling,
            throughput_hz: self.throughput_hz.filter(|_| self.ceiling.is_some()),
            ..headline(self.sample(self.reported))
        };
        let mut range =
            AnswerRange { inputs, agent_count: self.reported.agent_count, central, ends: Vec::new() };
        let count = range.inputs.len();
        for (index, end) in (0..count).flat_map(|index| [(index, 0), (index, 1)]) {
            self.add_end(&mut range, (0..count).map(|own| (own == index).then_some(end)).collect())?;
        }
        for number in Headline::NUMBERS {
            let at = |index: usize, end: usize| number(&range.ends[2 * index + end].1);
            let lowering = |index: usize| {
                (at(index, 0) != at(index, 1)).then(|| usize::from(at(index, 1) < at(index, 0)))
            };
            let lowest: Corner = (0..count).map(lowering).collect();
            let highest: Corner = lowest.iter().map(|end| end.map(|end| 1 - end)).collect();
            if lowest.iter().flatten().count() > 1 {
                self.add_end(&mut range, lowest)?;
                self.add_end(&mut range, highest)?;
            }
        }
        Ok(Some(range))
    }

    fn add_end(&self, range: &mut AnswerRange, corner: Corner) -> Result<(), ExperimentError> {
        if range.ends.iter().all(|(known, _)| *known != corner) {
            let moved = range.inputs.iter().zip(&corner).filter_map(|(input, end)| Some((input, (*end)?)));
            let moved: Vec<_> = moved.filter(|(input, _)| self.has(input)).collect();
            let projected = match moved[..] {
                [] => Some(range.central),
                [(RangedInput::Preset { .. }, end)] => self.by_shares(range.central, end),
                _ => None,
            };
            let end = projected.map_or_else(|| self.by_runs(range.central, &moved), Ok)?;
            range.ends.push((corner, end));
        }
        Ok(())
    }

    /// Whether `input` can affect the topology.
    fn has(&self, input: &RangedInput) -> bool {
        let scenario = &self.loaded.scenario;
        match input {
            RangedInput::Stated { .. } => true,
            RangedInput::Preset { name, .. } => {
                self.loaded.measured_hub(self.topology).is_some_and(|(preset, _)| preset.name == *name)
            }
            RangedInput::Measured { .. } => {
                !scenario.curves_of(&scenario.topologies[self.topology]).is_empty()
            }
        }
    }

    /// The answer of runs, and of a search if the central answer has a ceiling, with each input at the given end.
    fn by_runs(
        &self,
        central: Headline,
        moved: &[(&RangedInput, usize)],
    ) -> Result<Headline, ExperimentError> {
        let assignments: Vec<String> =
            moved.iter().flat_map(|(input, end)| self.assignments(input, *end)).collect();
        let mut variant = self.variant_at(self.reported, &assignments);
        let per_call: Vec<_> = self.loaded.scenario.cpu.iter().map(|cpu| cpu.results.per_call).collect();
        if per_call.iter().any(|work| work.is_any()) {
            variant = variant.edited(Edit::WorkPerCall(per_call));
        }
        if let Some((_, end)) = moved.iter().find(|(input, _)| matches!(input, RangedInput::Measured { .. }))
        {
            variant = variant.edited(Edit::MeasuredEnd(*end));
        }
        let replicate_count = (self.reported.runs.len() as u32).min(self.loaded.scenario.replicate_count);
        let Some(done) = variant.run(&Effort::of_replicates(0..replicate_count))? else {
            return Ok(Headline {
                support: Support::Unknown,
                ceiling: None,
                throughput_hz: None,
                cost: None,
                time_s: None,
                wrong_ratio: None,
            });
        };
        let end = headline(done.sample());
        let Some(central_ceiling) = central.ceiling else { return Ok(end) };
        let found = variant.search(self.searched, self.search_effort(central_ceiling))?;
        let throughput_hz = found.estimate.and(found.outlook()).map(|outlook| outlook.throughput_hz);
        Ok(Headline { ceiling: ceiling(&found), throughput_hz, ..end })
    }

    /// The effort of a search at an end, which starts at the central ceiling.
    fn search_effort(&self, central_ceiling: f64) -> SearchEffort {
        let effort =
            SearchEffort { precision: PRECISION, ..SearchEffort::within(self.budget.of(Part::RangeEnd)) };
        match self.searched {
            Searched::Agents => SearchEffort {
                start: Some(self.nearest.agent_count.into()),
                agent_count_max: (BEYOND_FACTOR * central_ceiling.max(10.0)) as u32,
                ..effort
            },
            _ => SearchEffort { start: Some(central_ceiling), ..effort },
        }
    }

    /// The overrides that move `input` to an `end`.
    fn assignments(&self, input: &RangedInput, end: usize) -> Vec<String> {
        match (input, self.loaded.measured_hub(self.topology)) {
            (RangedInput::Stated { key, ends }, _) => vec![format!("{key}={}", ends[end])],
            (RangedInput::Preset { .. }, Some((preset, history))) => {
                let table = match self.loaded.file.topology[self.topology].result {
                    Some(_) => format!("topology[{}].result", self.topology),
                    None => "workload.result".to_owned(),
                };
                let is_own =
                    self.loaded.file.result_of(self.topology).is_some_and(ResultFile::has_preset_database);
                let database = preset.database_at(history).filter(|_| is_own);
                let times = [
                    ("cpu", Some(preset.cpu_at(history)), preset.cpu_factors()),
                    ("database_cpu", database, HubPresets::all().database_factors),
                ];
                let assignment = |(key, time, factors): (&str, Option<SimDuration>, [f64; 2])| {
                    Some(format!("{table}.{key}=\"{}\"", time?.scaled(factors[end])))
                };
                times.into_iter().filter_map(assignment).collect()
            }
            _ => Vec::new(),
        }
    }
}

/// The inputs of the whole scenario that have a range. A stated range of the work for each result replaces a preset's.
fn ranged_inputs(loaded: &Loaded) -> Vec<RangedInput> {
    let ranges = &loaded.file.range;
    let stated = ranges.iter().map(|range| RangedInput::Stated {
        key: range.key.clone(),
        ends: [range.from.toml(), range.to.toml()],
    });
    let mut all: Vec<RangedInput> = stated.collect();
    let is_replaced = ranges.iter().any(|range| range.key == "workload.result.cpu");
    for (index, topology) in loaded.scenario.topologies.iter().enumerate().filter(|_| !is_replaced) {
        let Some((preset, history)) = loaded.measured_hub(index) else { continue };
        if !all.iter().any(|input| matches!(input, RangedInput::Preset { name, .. } if *name == preset.name))
        {
            let call_count =
                loaded.scenario.cpu_of(topology).and_then(|cpu| cpu.results.per_call.process_call_count);
            let time_s = preset.cpu_at(history).as_s() / f64::from(call_count.unwrap_or(1));
            let ends_s = preset.cpu_factors().map(|factor| factor * time_s);
            all.push(RangedInput::Preset {
                name: preset.name.clone(),
                ends_s,
                is_per_call: call_count.is_some(),
            });
        }
    }
    all.extend(
        loaded.file.measured.first().map(|measured| RangedInput::Measured { key: measured.key.clone() }),
    );
    all
}

/// The verdict, the cost and the time of some runs.
fn headline(sample: Sample<'_>) -> Headline {
    let first = |metrics: [MetricKey; 2], runs: &[RunResult]| {
        metrics.into_iter().find_map(|metric| Some(pooled_estimate(runs, metric)?.mean))
    };
    let total = if sample.scenario.is_one_job() { MetricKey::TotalCost } else { MetricKey::CostPerRequest };
    Headline {
        support: judge(sample).support(),
        ceiling: None,
        throughput_hz: None,
        cost: first([total, MetricKey::Cost], sample.runs),
        time_s: first([MetricKey::BacklogDoneMax, MetricKey::TaskLatencyMean], sample.runs),
        wrong_ratio: pooled_estimate(sample.runs, MetricKey::WrongByReuse).map(|estimate| estimate.mean),
    }
}

/// The result of a search as an end of a range. Without an estimate, it is the end that claims least.
fn ceiling(found: &FoundCeiling) -> Option<f64> {
    match (found.estimate, found.holds_at, found.breaks_at) {
        (Some(estimate), ..) => Some(estimate.mean),
        (None, Some(holds_at), Some(_)) => Some(holds_at),
        (None, Some(holds_at), None) => Some(if found.is_need { holds_at } else { f64::INFINITY }),
        (None, None, _) if found.ending == Ending::BudgetSpent || found.is_unknown() => None,
        (None, None, _) => Some(if found.is_need { f64::INFINITY } else { 0.0 }),
    }
}
