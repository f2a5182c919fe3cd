//! One design: what it needs at the target, and how it performs then.

use ceiling_answer::answer::Interval;
use ceiling_answer::basis::{RecoveryBudget, RecoveryRequest, recovery};
use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis::round_up;
use ceiling_experiment::run::ExperimentError;
use ceiling_search::judge::Support;
use ceiling_search::search::what_if::{Budget, Variant};
use ceiling_wording::reasons::reason;
use serde::Serialize;

use super::cores::Cores;
use super::cpu_need::CpuNeed;
use super::dimension::{Dimension, Kind, settings};
use super::model_cost;
use super::sizer::{Found, Outcome};
use crate::performance::Performance;
use crate::point::Point;
use crate::runner::peak_to_mean;
use crate::survey::Survey;
use crate::{PlanVerdict, names, recovery};

/// A row of the table of designs.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Design {
    pub(super) topology: String,
    /// Whether some sizes meet the requirements.
    pub(super) verdict: PlanVerdict,
    /// Why none does, or why that is unknown, as a clause.
    pub(super) reason: Option<String>,
    pub(super) cores: Option<f64>,
    pub(super) cores_by_use: Option<Cores>,
    /// The cores without rounding, for the most work that any design completes.
    pub(super) needed_cpu_cores: Option<f64>,
    /// Whether all smaller sizes are known to be too small.
    pub(super) is_least: bool,
    /// The cores and pools.
    pub(super) sizes: Vec<SizedKey>,
    /// The limits that are never lowered.
    pub(super) quotas: Vec<SizedKey>,
    /// The overrides that give the scenario these sizes, in the syntax of `--set`.
    pub(super) settings: Vec<String>,
    pub(super) at_target: Option<Performance>,
    pub(super) wrong_answers_ratio: Option<f64>,
    pub(super) recovers: PlanVerdict,
    pub(super) monthly_cost: Option<f64>,
    /// The cores at growing loads. Only the last, at the target, is confirmed.
    pub(super) curve: Vec<(f64, f64)>,
    #[serde(skip)]
    pub(super) cpu: CpuNeed,
    /// The model cost per request in each replicate, if the models have prices.
    #[serde(skip)]
    pub(super) model_costs: Vec<f64>,
    /// The runs with these sizes.
    #[serde(skip)]
    pub(super) point: Option<Point>,
}

/// A key with the value that the target needs.
#[derive(Clone, Debug, Serialize)]
pub(super) struct SizedKey {
    pub(super) key: String,
    pub(super) written: Option<f64>,
    pub(super) needed: f64,
    #[serde(skip)]
    pub(super) kind: Kind,
}

impl SizedKey {
    fn of((dimension, value): &(Dimension, f64)) -> SizedKey {
        let is_kept = dimension.kind == Kind::Quota && dimension.written == Some(*value);
        let needed = if is_kept { round_up(dimension.needed(), true).min(*value) } else { *value };
        SizedKey { key: dimension.key.clone(), written: dimension.written, needed, kind: dimension.kind }
    }

    pub(super) fn is_raised(&self) -> bool {
        self.written < Some(self.needed)
    }
}

impl Design {
    /// `curve` has the cores at lighter loads.
    pub(super) fn of(
        survey: &Survey<'_>,
        topology: usize,
        outcome: Outcome,
        curve: Vec<(f64, f64)>,
    ) -> Design {
        let has_lock =
            survey.runner.scenario().workload.held.resources.iter().any(|resource| resource.units == 1);
        let locks = if has_lock { " (a resource with one unit stays a lock)" } else { "" };
        let (verdict, reason) = match &outcome {
            Outcome::Sized(_) => (PlanVerdict::Yes, None),
            Outcome::Unmet(judgement) => (
                judgement.support().into(),
                Some(format!(
                    "even with ample cores, pools and quotas{locks}, {}",
                    reason(judgement, &names::terms(survey))
                )),
            ),
            Outcome::TooLarge => {
                (PlanVerdict::Unknown, Some("the runs would take too many events".to_owned()))
            }
            Outcome::Invalid => {
                (PlanVerdict::Unknown, Some("the scenario does not allow this load or its sizes".to_owned()))
            }
        };
        let mut design = Design {
            topology: survey.runner.scenario().topologies[topology].name.clone(),
            verdict,
            reason,
            cores: None,
            cores_by_use: None,
            needed_cpu_cores: None,
            is_least: false,
            sizes: Vec::new(),
            quotas: Vec::new(),
            settings: Vec::new(),
            at_target: None,
            wrong_answers_ratio: None,
            recovers: PlanVerdict::Unknown,
            monthly_cost: None,
            curve,
            cpu: CpuNeed::default(),
            model_costs: Vec::new(),
            point: None,
        };
        if let Outcome::Sized(found) = outcome {
            design.set_sizes(survey, *found);
        }
        design
    }

    fn set_sizes(&mut self, survey: &Survey<'_>, Found { values, cores, cpu, point, is_least }: Found) {
        let keys = |is_quota| {
            values.iter().filter(|(one, _)| (one.kind == Kind::Quota) == is_quota).map(SizedKey::of).collect()
        };
        self.cores = Some(cores.total());
        self.cores_by_use = Some(cores);
        self.cpu = cpu;
        self.model_costs = model_cost::of_runs(&point.runs);
        self.is_least = is_least;
        self.sizes = keys(false);
        self.quotas = keys(true);
        self.settings = settings(values.iter().map(|(dimension, value)| (dimension, *value)));
        self.at_target = Some(Performance::of(survey, survey.target, Some(&point)));
        self.wrong_answers_ratio = point.mean(MetricKey::WrongAnswers);
        self.curve.push((survey.target, cores.total()));
        self.point = Some(point);
    }

    /// Stalls the sized design. If recovery is required, a design that is not seen to recover is no candidate.
    pub(super) fn test_recovery(&mut self, survey: &Survey<'_>) -> Result<(), ExperimentError> {
        let runner = survey.runner;
        let Some(point) = &self.point else { return Ok(()) };
        let sources = runner.study.sources().clone().with_overrides(self.settings.iter().map(String::as_str));
        let Ok(study) = runner.study.with_sources(sources) else { return Ok(()) };
        let is_required =
            [runner.topology_name(), &self.topology].iter().any(|name| recovery::is_required(&study, name));
        let event_count = point.runs[0].summary.counts.events;
        let budget = if is_required {
            RecoveryBudget::Required
        } else {
            RecoveryBudget::OfDesign(Budget::after(event_count))
        };
        let setting = runner.axis.assignment(survey.target);
        let original =
            Variant::new(&study, study.base(), point.cell.topology, runner.execution()).in_cell(point.cell);
        let request = RecoveryRequest { original, setting, runs: &point.runs, budget };
        let support = recovery(&request)?.map_or(Support::Unknown, |one| one.support());
        self.recovers = support.into();
        if is_required && support != Support::Supported {
            self.verdict = PlanVerdict::Unknown;
            self.reason = Some(
                "its least sizes are not seen to recover from a stall, and no larger ones were tried"
                    .to_owned(),
            );
        }
        Ok(())
    }

    pub(super) fn is_candidate(&self) -> bool {
        self.verdict == PlanVerdict::Yes
    }

    pub(super) fn is_unknown(&self) -> bool {
        self.verdict == PlanVerdict::Unknown
    }

    pub(super) fn shares_outcomes(&self) -> bool {
        let topology = self.point.as_ref().map(|point| &point.scenario.topologies[point.cell.topology]);
        topology.is_some_and(|topology| !topology.learning.description().is_baseline)
    }

    pub(super) fn needed(&self, key: &str) -> Option<f64> {
        Some(self.sizes.iter().chain(&self.quotas).find(|one| one.key == key)?.needed)
    }

    /// A metric with its interval.
    pub(super) fn interval(&self, metric: MetricKey) -> Option<Interval> {
        self.point.as_ref()?.estimate(metric).map(Interval::of)
    }

    /// The requests per second, over all phases.
    pub(super) fn mean_hz(&self) -> Option<f64> {
        Some(self.at_target.as_ref()?.throughput_hz / peak_to_mean(&self.point.as_ref()?.scenario))
    }
}
