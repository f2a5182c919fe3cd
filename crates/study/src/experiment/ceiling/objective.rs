//! Objective: how far each limited figure is from its limit at a value, replicate by replicate.

use ceiling_core::metrics::{MetricKey, ResourceKind, RunStatus};
use ceiling_scenario::{Limit, Limited};

use super::super::judgement::busiest_limit;
use super::super::results::values_above_zero;
use super::super::{RunResult, fullest_resource};
use super::evaluations::{Evaluations, Halt};
use super::length::{RunSize, is_saturated};
use crate::analysis::{Excess, StartUp};

/// Figures are raised to this before their logarithm is taken: less than a nanosecond is not measured.
pub(super) const FIGURE_MIN: f64 = 1e-10;

/// A figure that is this far from its level needs no further replicates. For levels above 1 it is relative to the level.
const PLAIN_SHARE: f64 = 0.2;

/// The same for a time, as the logarithm of its ratio to the level: half of it, or double.
const PLAIN_RATIO: f64 = 0.7;

/// A busy share that is this far below its level is not there by chance.
const CLEAR_SHARE: f64 = 0.05;

/// The approximate busy share at which latencies begin to grow quickly.
const LEVEL_OF_TIMES: f64 = 0.9;

/// The result of the replicates at a value.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Measurement {
    /// For each limit the score of each replicate, which is above zero if the limit is broken: for a latency the
    /// logarithm of its ratio to the level, else the difference from the level. `None` without a figure.
    pub(super) scores: Vec<Option<Vec<f64>>>,
    /// For each replicate whether it was given up or, if stability is asked for, its backlog grows. Each is decided by
    /// its own run, so that more replicates do not change the others.
    pub(super) is_unstable: Vec<bool>,
    /// Whether any replicate was given up: then there are no figures.
    pub(super) is_given_up: bool,
    /// Whether latencies are lower bounds.
    pub(super) is_censored: bool,
    /// The load of the fullest resource relative to its limit; `None` if it is not known.
    pub(super) load: Option<f64>,
    /// Whether that resource is busy nearly all the time, so that its busy share does not tell how far away the crossing is.
    pub(super) is_saturated: bool,
    /// Whether agents have time left, and something is full that more of them do not relieve.
    pub(super) is_full_beside_agents: bool,
}

/// What a search evaluates at each value.
pub(super) trait Objective {
    /// Runs the first replicates at a value, as far as they are missing, and returns their scores.
    fn evaluate(&mut self, value: f64, replicate_count: u32) -> Result<Measurement, Halt>;

    /// Looks at a value by a run that is much shorter, if that is enough to step towards the crossing.
    fn glance(&mut self, _: f64) -> Result<Option<Measurement>, Halt> {
        Ok(None)
    }

    /// The same, if it was done before.
    fn glanced(&mut self, _: f64) -> Option<Measurement> {
        None
    }

    /// How much one run at a value says about the limited figures.
    fn run_size(&self, _: f64) -> RunSize {
        RunSize::Small
    }

    /// The value, or the largest at which a run is expected to stay within its own budget.
    fn within_run_budget(&self, value: f64) -> f64 {
        value
    }

    /// Whether the budget is enough for so many further runs at a value that was measured.
    fn affords(&self, _value: f64, _run_count: f64) -> bool {
        true
    }

    /// Which limits are broken at a value, by the mean of the replicates.
    fn broken(&mut self, measurement: &Measurement) -> Broken;

    /// Whether the scores are so far from zero that more replicates would not change the result.
    fn is_plain(&self, _: &Measurement) -> bool {
        false
    }

    /// Whether all limited figures are about linear, so that linear interpolation leads near the crossing.
    fn is_even(&self) -> bool {
        false
    }
}

/// The criteria that are broken at a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Broken {
    /// The numbers of the limits.
    pub(super) limits: Vec<usize>,
    /// Whether the backlog grows in most of the replicates, or a run was given up.
    pub(super) is_unstable: bool,
}

impl Broken {
    /// Whether any is.
    pub(super) fn is_any(&self) -> bool {
        self.is_unstable || !self.limits.is_empty()
    }
}

/// The criteria of a ceiling.
pub(super) struct Criteria<'a> {
    pub(super) evaluations: Evaluations<'a>,
    /// The value that was measured last.
    pub(super) last: f64,
    /// The last values at which all criteria held, and at which some broke.
    pub(super) known: (Option<f64>, Option<f64>),
    pub(super) limits: &'a [Limit],
    pub(super) is_stability_asked: bool,
}

impl Objective for Criteria<'_> {
    fn evaluate(&mut self, value: f64, replicate_count: u32) -> Result<Measurement, Halt> {
        let runs = self.evaluations.runs(value, replicate_count)?.to_vec();
        self.measurement(value, &runs)
    }

    fn glance(&mut self, value: f64) -> Result<Option<Measurement>, Halt> {
        if !self.is_even() {
            return Ok(None);
        }
        let run = self.evaluations.glance(value)?.cloned();
        run.map(|run| self.measurement(value, &[run])).transpose()
    }

    fn glanced(&mut self, value: f64) -> Option<Measurement> {
        let run = self.evaluations.glanced(value)?.clone();
        self.measurement(value, &[run]).ok()
    }

    fn run_size(&self, value: f64) -> RunSize {
        if self.is_even() { self.evaluations.run_size(value) } else { RunSize::Small }
    }

    fn within_run_budget(&self, value: f64) -> f64 {
        self.evaluations.within_run_budget(value)
    }

    fn affords(&self, value: f64, run_count: f64) -> bool {
        self.evaluations.affords(value, run_count)
    }

    fn broken(&mut self, measurement: &Measurement) -> Broken {
        let is_broken = |(index, scores): (usize, &Option<Vec<f64>>)| {
            let mean = mean(scores.as_ref()?);
            // The score after those of the limits is that of the offered load, which must stay below the capacity.
            let is_strict = self.limits.get(index).is_none_or(|limit| limit.relation.is_strict());
            (mean > 0.0 || (mean == 0.0 && is_strict)).then_some(index)
        };
        let unstable_count = measurement.is_unstable.iter().filter(|is_unstable| **is_unstable).count();
        let broken = Broken {
            limits: measurement.scores.iter().enumerate().filter_map(is_broken).collect(),
            is_unstable: measurement.is_given_up || 2 * unstable_count > measurement.is_unstable.len(),
        };
        *(if broken.is_any() { &mut self.known.1 } else { &mut self.known.0 }) = Some(self.last);
        self.evaluations.execution.observer.on_bracketed(self.known.0, self.known.1);
        broken
    }

    fn is_plain(&self, measurement: &Measurement) -> bool {
        if measurement.is_given_up {
            return true;
        }
        let margins = measurement.scores.iter().enumerate().map(|(index, scores)| {
            let plain = self.limits.get(index).map_or(PLAIN_SHARE, |limit| match limit.limited.unit() {
                "s" => PLAIN_RATIO,
                _ => PLAIN_SHARE * limit.level.max(1.0),
            });
            scores.as_deref().map_or(-1.0, |scores| mean(scores) / plain)
        });
        let farthest = margins.fold(f64::MIN, f64::max);
        farthest >= 1.0 || (farthest <= -1.0 && !measurement.is_unstable.contains(&true))
    }

    fn is_even(&self) -> bool {
        !self.limits.is_empty() && self.limits.iter().all(|limit| busy_level(limit).is_some())
    }
}

impl Criteria<'_> {
    /// What the runs at a value say.
    fn measurement(&mut self, value: f64, runs: &[RunResult]) -> Result<Measurement, Halt> {
        self.last = value;
        let is_given_up = runs.iter().any(|run| run.summary.status == RunStatus::Unstable);
        let has_efficiency = self.limits.iter().any(|limit| limit.limited == Limited::Efficiency);
        let (smallest, of_smallest) = match has_efficiency && !is_given_up {
            true => {
                let (smallest, runs) = self.evaluations.runs_of_smallest(value, runs.len() as u32)?;
                (smallest, runs.to_vec())
            }
            false => (1, Vec::new()),
        };
        let growth = f64::from(self.evaluations.agent_count(value)?) / f64::from(smallest);
        let excesses = self.excesses(value, runs);
        let scores = self.limits.iter().map(|limit| {
            let mut figures = figures(limit, runs, &of_smallest, growth).filter(|_| !is_given_up)?;
            if let Some(excesses) = excesses.as_ref().filter(|_| is_of_coordinators(limit)) {
                let busy_ratio = mean(&figures);
                figures
                    .iter_mut()
                    .zip(excesses)
                    .for_each(|(figure, excess)| *figure -= excess.load(busy_ratio));
            }
            Some(figures.into_iter().map(|figure| score(limit, figure)).collect())
        });
        let overload = || {
            let offered = of_runs(runs, MetricKey::OfferedLoad).filter(|_| !is_given_up)?;
            Some(offered.into_iter().map(|offered| offered - 1.0).collect())
        };
        let overload = self.is_stability_asked.then(overload);
        // `NoSteadyState` does not count: it may only mean that there were too few tasks to find the warm-up.
        let is_unstable = |run: &RunResult| {
            run.summary.status == RunStatus::Unstable || (self.is_stability_asked && run.summary.is_growing)
        };
        Ok(Measurement {
            load: self.load(runs).filter(|_| !is_given_up),
            is_saturated: runs.iter().all(|run| is_saturated(&run.summary)),
            scores: scores.chain(overload).collect(),
            is_unstable: runs.iter().map(is_unstable).collect(),
            is_given_up,
            // The status does not show it if the backlog grows.
            is_censored: runs.iter().any(|run| run.summary.counts.censored > 0),
            is_full_beside_agents: !runs.is_empty() && runs.iter().all(is_full_beside_agents),
        })
    }

    /// The excess load of the busiest resource of each run from the placement of agents, if it is a coordinator.
    fn excesses(&mut self, value: f64, runs: &[RunResult]) -> Option<Vec<Excess>> {
        let is_asked = self.limits.iter().any(is_of_coordinators);
        let fullest = fullest_resource(runs).filter(|_| is_asked)?;
        let is_coordinator = fullest.kind == ResourceKind::Coordinator;
        is_coordinator.then(|| self.evaluations.excesses(value, runs.len() as u32))?
    }

    /// The load of the fullest resource relative to its limit. Above its capacity the offered load is used if it is
    /// known, since the busy share stays at 1. Agents that are below the limit at any size are left out.
    /// While a backlog lasts, all agents are busy however many there are.
    fn load(&self, runs: &[RunResult]) -> Option<f64> {
        if of_runs(runs, MetricKey::BacklogDoneMax).is_some() {
            return None;
        }
        let levels = self.limits.iter().filter_map(busy_level);
        let level = levels.reduce(f64::min).unwrap_or(LEVEL_OF_TIMES);
        let busiest = mean(&of_runs(runs, MetricKey::BusiestResource)?);
        if busiest < level - CLEAR_SHARE && self.evaluations.variable.keeps_agents_as_busy() {
            let loads = runs[0].summary.figures.resources().iter();
            let growing = loads.filter(|load| load.is_limit() && load.kind != ResourceKind::Agents);
            return Some(growing.map(|load| load.busy_ratio).fold(0.0, f64::max) / level);
        }
        let offered = of_runs(runs, MetricKey::OfferedLoad)
            .map_or_else(|| closed_overload(&runs[0]), |offered| mean(&offered));
        Some(busiest.max(offered) / level)
    }
}

/// How many times as much work closed clients would bring at most if a saturated resource did not hold them up; zero if
/// there is none. Pauses make it less, but a step too far down is cheap.
fn closed_overload(run: &RunResult) -> f64 {
    let start_up = StartUp::of(&run.summary).filter(|_| is_saturated(&run.summary));
    start_up
        .map_or(0.0, |start_up| start_up.latency_s / (start_up.latency_s - start_up.wait_s).max(FIGURE_MIN))
}

/// Whether a limit may concern the busy share of coordinators.
fn is_of_coordinators(limit: &Limit) -> bool {
    let metrics = [MetricKey::HubCpu, MetricKey::HottestStation, MetricKey::BusiestResource];
    matches!(limit.limited, Limited::Metric(metric) if metrics.contains(&metric))
}

/// The busy share that a limit allows, if it limits one.
fn busy_level(limit: &Limit) -> Option<f64> {
    let is_busy_share = limit.limited.is_busy_share() && limit.relation.is_upper() && limit.level > 0.0;
    is_busy_share.then_some(limit.level)
}

fn of_runs(runs: &[RunResult], metric: MetricKey) -> Option<Vec<f64>> {
    let figures = runs.iter().map(|run| match metric {
        MetricKey::BusiestResource => busiest_limit(run),
        _ => run.summary.figures.value(metric),
    });
    figures.collect::<Option<Vec<f64>>>().filter(|figures| !figures.is_empty())
}

/// A resource is full from here on, and agents have time left below the other share.
const FULL: f64 = 0.98;
const HAVING_TIME: f64 = 0.7;

/// Whether people, the provider or something that is held is full in a run, and no agents are.
fn is_full_beside_agents(run: &RunResult) -> bool {
    let loads = run.summary.figures.resources();
    let is_full = |kind| {
        use ResourceKind::{Gate, Held, ProviderCalls, ProviderRequests, ProviderTokens};
        matches!(kind, Gate | Held | ProviderCalls | ProviderRequests | ProviderTokens)
    };
    let have_time =
        loads.iter().all(|load| load.kind != ResourceKind::Agents || load.busy_ratio < HAVING_TIME);
    have_time && loads.iter().any(|load| is_full(load.kind) && load.busy_ratio >= FULL)
}

/// The figures that a limit concerns; `None` if any run has none.
fn figures(limit: &Limit, runs: &[RunResult], of_smallest: &[RunResult], growth: f64) -> Option<Vec<f64>> {
    match limit.limited {
        Limited::Metric(metric) if metric.is_percentile() => values_above_zero(runs, metric),
        Limited::Metric(metric) => of_runs(runs, metric),
        Limited::Efficiency => {
            let of_swarm = of_runs(runs, MetricKey::Throughput)?;
            let of_one = of_runs(of_smallest, MetricKey::Throughput)?;
            efficiencies(&of_swarm, &of_one, growth)
        }
    }
}

/// The efficiency as each replicate sees it, of a swarm that is G times as large as the smallest. That one does little
/// in a run, so that ratios of single runs would be far too large in the mean; these are the linear parts of the ratio
/// of means E = X ÷ (G X₁), which is their mean: (x(r) − E G (x₁(r) − X₁)) ÷ (G X₁) (Cochran, Sampling Techniques,
/// section 6.3).
fn efficiencies(of_swarm: &[f64], of_one: &[f64], growth: f64) -> Option<Vec<f64>> {
    let of_smallest = mean(of_one);
    let efficiency = mean(of_swarm) / (growth * of_smallest);
    let linear = |(swarm, one): (&f64, &f64)| {
        (swarm - efficiency * growth * (one - of_smallest)) / (growth * of_smallest)
    };
    (of_smallest > 0.0).then(|| of_swarm.iter().zip(of_one).map(linear).collect())
}

/// How far a figure is above its level, or below it for a lower limit.
fn score(limit: &Limit, figure: f64) -> f64 {
    let beyond = match limit.limited.unit() {
        "s" if limit.level > 0.0 => libm::log(figure.max(FIGURE_MIN) / limit.level),
        _ => figure - limit.level,
    };
    if limit.relation.is_upper() { beyond } else { -beyond }
}

/// The mean of values, of which there is at least one.
pub(super) fn mean(values: &[f64]) -> f64 {
    values.iter().sum::<f64>() / values.len() as f64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mean_efficiency_is_the_ratio_of_means() {
        let seen =
            efficiencies(&[9.0, 11.0, 10.0], &[1.0, 3.0, 2.0], 10.0).expect("one agent does something");
        assert!((mean(&seen) - 0.5).abs() < 1e-12, "{seen:?}");
        // A replicate that does more with one agent is less efficient with many.
        assert!((seen[0] - 0.7).abs() < 1e-12 && (seen[1] - 0.3).abs() < 1e-12, "{seen:?}");
        assert_eq!(efficiencies(&[1.0], &[0.0], 10.0), None);
    }
}
