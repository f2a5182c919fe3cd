//! One design: what it needs at the target, and how it performs then.

use ceiling_core::kernel::SimTime;
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::round_up;
use ceiling_experiment::run::{ExperimentError, Study};
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Settings;
use ceiling_search::judge::{Caveat, FaultAssumption, Judgement, Support};
use ceiling_search::search::what_if::{Budget, JudgedRuns, Variant};
use serde::Serialize;

use super::cores::Cores;
use super::cpu_need::CpuNeed;
use super::model_cost;
use super::topology::{Found, Outcome};
use crate::basis::dimension::{Dimension, Kind};
use crate::basis::{RecoveryBudget, RecoveryRequest, recovery};

/// A row of the table of designs.
#[derive(Clone, Debug)]
pub struct Design {
    /// The name of its topology.
    pub topology: String,
    /// Why no sizes meet the requirements, or why that is unknown.
    pub obstacle: Option<Unsized>,
    /// Its whole cores.
    pub cores: Option<Cores>,
    /// Whether all smaller sizes are known to be too small.
    pub is_least: bool,
    /// The cores and pools.
    pub sizes: Vec<SizedKey>,
    /// The limits that are never lowered.
    pub quotas: Vec<SizedKey>,
    /// The overrides that give the scenario these sizes.
    pub settings: Settings,
    /// The runs with these sizes.
    pub at_target: Option<JudgedRuns>,
    /// Whether it recovers from a stall.
    pub recovers: Support,
    /// The cores without rounding, for its own work.
    pub cpu: CpuNeed,
    /// The model cost of a request, if the models have prices.
    pub model_cost: Option<f64>,
    /// What its cores and models cost in a month, if the cores have a price.
    pub monthly_cost: Option<f64>,
    /// The cores at growing loads. Only the last, at the target, is confirmed.
    pub curve: Vec<(f64, f64)>,
    /// The model cost of a request in each replicate.
    pub(super) model_costs: Vec<f64>,
}

/// Why a topology is no candidate.
#[derive(Clone, Debug)]
pub enum Unsized {
    /// The runs with ample sizes do not meet the requirements.
    Unmet(Box<Judgement>),
    /// The runs would take too long.
    TooLarge,
    /// The scenario does not allow the load or the sizes.
    Invalid,
    /// Recovery is required, and the least sizes are not seen to recover.
    NoRecovery,
}

/// A key with the value that the target needs.
#[derive(Clone, Debug, Serialize)]
pub struct SizedKey {
    /// The key, in the form that `--set` accepts.
    pub key: String,
    /// Its value in the scenario, unless the resource has no limit there.
    pub written: Option<f64>,
    /// The value that the target needs.
    pub needed: f64,
    #[serde(skip)]
    kind: Kind,
}

/// Why the faults of a scenario spare a design.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Spared {
    /// It lacks the target of each fault.
    NoTarget,
    /// The sizing has added a database, whose work survives a crash.
    NewDatabase,
}

impl SizedKey {
    fn of((dimension, value): &(Dimension, f64)) -> SizedKey {
        let is_kept = dimension.kind == Kind::Quota && dimension.written == Some(*value);
        let needed = if is_kept { round_up(dimension.needed(), true).min(*value) } else { *value };
        SizedKey { key: dimension.key.clone(), written: dimension.written, needed, kind: dimension.kind }
    }

    /// Whether the target needs more than the scenario has.
    pub fn is_raised(&self) -> bool {
        self.written < Some(self.needed)
    }

    /// Whether it sizes a pool or the agents, which have no price.
    pub fn is_of_pool(&self) -> bool {
        self.kind == Kind::Pool
    }
}

impl Design {
    pub(super) fn of(topology: String, outcome: Outcome) -> Design {
        let mut design = Design {
            topology,
            obstacle: None,
            cores: None,
            is_least: false,
            sizes: Vec::new(),
            quotas: Vec::new(),
            settings: Vec::new(),
            at_target: None,
            recovers: Support::Unknown,
            cpu: CpuNeed::default(),
            model_cost: None,
            monthly_cost: None,
            curve: Vec::new(),
            model_costs: Vec::new(),
        };
        match outcome {
            Outcome::Sized(found) => design.set_sizes(*found),
            Outcome::Unsized(cause) => design.obstacle = Some(cause),
        }
        design
    }

    fn set_sizes(&mut self, Found { values, cores, cpu, done, is_least }: Found) {
        let changed = values.iter().filter(|(dimension, value)| dimension.written != Some(*value));
        self.settings = changed.map(|(dimension, value)| format!("{}={value}", dimension.key)).collect();
        (self.quotas, self.sizes) = values.iter().map(SizedKey::of).partition(|one| one.kind == Kind::Quota);
        self.cores = Some(cores);
        self.cpu = cpu;
        self.model_costs = model_cost::of_runs(&done.runs);
        self.is_least = is_least;
        self.at_target = Some(done);
    }

    /// Stalls the sized design. If recovery `is_required`, a design that is not seen to recover is no candidate.
    pub(super) fn test_recovery(
        &mut self,
        study: &Study,
        original: &Variant<'_>,
        is_required: bool,
    ) -> Result<(), ExperimentError> {
        let Some(done) = &self.at_target else { return Ok(()) };
        let settings = original.settings().iter().chain(&self.settings).map(String::as_str);
        // A check may name an agent count that the design does not have.
        let sources = study.sources().clone().with_overrides(settings.chain(["expect=[]", "claim=[]"]));
        let Ok(study) = study.with_sources(sources) else { return Ok(()) };
        let budget = match is_required {
            true => RecoveryBudget::Required,
            false => RecoveryBudget::OfDesign(Budget::after(done.runs[0].summary.counts.events)),
        };
        let sized =
            Variant::new(&study, study.base(), done.cell.topology, original.execution()).in_cell(done.cell);
        let recovery =
            recovery(&RecoveryRequest { original: sized, settings: None, runs: &done.runs, budget })?;
        self.recovers = recovery.map_or(Support::Unknown, |one| one.support());
        if is_required && self.recovers != Support::Supported {
            self.obstacle = Some(Unsized::NoRecovery);
        }
        Ok(())
    }

    /// Whether some sizes meet the requirements.
    pub fn verdict(&self) -> Support {
        match &self.obstacle {
            None => Support::Supported,
            Some(Unsized::Unmet(judgement)) if judgement.support() == Support::Unsupported => {
                Support::Unsupported
            }
            Some(_) => Support::Unknown,
        }
    }

    /// Whether it can be recommended.
    pub fn is_candidate(&self) -> bool {
        self.obstacle.is_none()
    }

    /// Whether the runs leave open if some sizes meet the requirements.
    pub fn is_unknown(&self) -> bool {
        self.verdict() == Support::Unknown
    }

    /// Whether its topology reuses outcomes.
    pub fn shares_outcomes(&self) -> bool {
        let topology = self.at_target.as_ref().map(|done| &done.scenario.topologies[done.cell.topology]);
        topology.is_some_and(|topology| !topology.learning.description().is_baseline)
    }

    /// Why the faults of the scenario spare it, if they do.
    pub fn spared(&self) -> Option<Spared> {
        let done = self.at_target.as_ref()?;
        let lacks_target =
            |caveat: &Caveat| matches!(caveat, Caveat::FaultAssumption(FaultAssumption::NoTarget));
        if done.judgement.caveats.iter().any(lacks_target) {
            return Some(Spared::NoTarget);
        }
        let has_new_database =
            self.sizes.iter().any(|size| size.written.is_none() && size.key.ends_with("database.cores"));
        let has_crash = done.scenario.faults.iter().any(|fault| fault.target.is_coordinator());
        (has_new_database && has_crash).then_some(Spared::NewDatabase)
    }

    /// The value that it needs for `key`.
    pub fn needed(&self, key: &str) -> Option<f64> {
        Some(self.sizes.iter().chain(&self.quotas).find(|one| one.key == key)?.needed)
    }

    /// The cores and the quotas that it needs.
    pub(in crate::basis) fn capacities(&self) -> impl Iterator<Item = &SizedKey> {
        self.sizes.iter().filter(|size| !size.is_of_pool()).chain(&self.quotas)
    }

    /// The mean of a metric.
    pub fn mean(&self, metric: MetricKey) -> Option<f64> {
        self.at_target.as_ref()?.mean(metric)
    }

    /// The mean of a metric in its worst period.
    pub fn worst(&self, metric: MetricKey) -> Option<f64> {
        Some(self.at_target.as_ref()?.sample().worst_estimate(metric)?.0.mean)
    }

    /// The fraction of the requests that are lost, abandoned or rejected.
    pub fn failure_ratio(&self) -> Option<f64> {
        let done = self.at_target.as_ref()?;
        Some(done.mean(MetricKey::GivenUp).unwrap_or(0.0) + done.mean(MetricKey::Lost).unwrap_or(0.0))
    }

    /// The requests per second that complete, over all phases. Open arrivals have their stated rate, without its noise.
    pub fn mean_hz(&self) -> Option<f64> {
        let JudgedRuns { scenario, cell, .. } = self.at_target.as_ref()?;
        match scenario.workload.arrivals {
            ArrivalPlan::Closed { .. } => self.mean(MetricKey::Throughput),
            _ => Some(scenario.unqueued().rate_hz(cell.agent_count) * (1.0 - self.failure_ratio()?)),
        }
    }

    /// The sum of these amounts of a request in a minute of the peak phase, unless it is zero.
    pub fn per_minute(&self, amounts: &[MetricKey]) -> Option<f64> {
        let scenario = &self.at_target.as_ref()?.scenario;
        let mean_load = || scenario.workload.phases.mean_load(SimTime::ZERO, SimTime::MAX);
        let peak_hz = self.mean_hz()? * scenario.peak_load().map_or(1.0, |peak| peak / mean_load());
        let amount: f64 = amounts.iter().filter_map(|metric| self.mean(*metric)).sum();
        (amount > 0.0).then_some(60.0 * peak_hz * amount)
    }
}
