//! Finds the smallest limits with which the system reaches the target.

use std::cmp::Ordering;

use ceiling_answer::answer::{Answer, Place};
use ceiling_core::metrics::ResourceKind;
use ceiling_experiment::analysis::utilization::SATURATED_RATIO;
use ceiling_experiment::run::StudyError;
use ceiling_search::judge::{Caveat, Doubt, Judgement, Support};
use ceiling_search::search::what_if::{Bisection, Bracket, Scale};
use ceiling_wording::caveats::sentence;
use ceiling_wording::outlook::load_at;
use ceiling_wording::phrases::integer;
use ceiling_wording::reasons::reason;
use serde::Serialize;

use crate::designs::Sizing;
use crate::headroom::{Demand, LimitRow};
use crate::load::Unit;
use crate::names;
use crate::note::PlanNote;
use crate::performance::Performance;
use crate::point::Point;
use crate::runner::{Pace, Proposal};
use crate::setting::Setting;
use crate::survey::Survey;
use crate::verdict::PlanVerdict;

/// The most replicates of a run that confirms a change.
const REPLICATE_COUNT_MAX: u32 = 5;
/// The margin of a change covers the error of the ceiling, up to this fraction, and that of the next search.
const ERROR_RATIO_MAX: f64 = 0.3;
const SEARCH_ERROR_RATIO: f64 = 0.015;
/// A limit is raised at most this often beyond the first estimate, and lowered at most this often again.
const RAISE_COUNT_MAX: i32 = 7;
const BISECTION_COUNT_MAX: usize = 5;
/// The next limit is named if it lies below this multiple of the target.
const NEXT_FACTOR_MAX: f64 = 100.0;
/// The slope of the throughput near a peak is measured over this fraction of the load.
const PEAK_STEP_RATIO: f64 = 0.15;
/// Two sizes within this factor may differ only by noise.
const SAME_SIZE_FACTOR: f64 = 1.1;
/// A change costs throughput from this fraction upward.
const LOST_RATIO_MIN: f64 = 0.1;
/// Raising a resource whose utilization is below this does not help.
const RELEVANT_RATIO_MIN: f64 = 0.05;

/// One way to reach the target.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Change {
    /// What to do, as a clause.
    pub(crate) what: String,
    /// The overrides, in the syntax of `--set`.
    pub(crate) settings: Vec<String>,
    pub(crate) topology: Option<String>,
    /// What a run has shown. It is unknown if the target is too large to simulate.
    pub(crate) reaches_target: PlanVerdict,
    /// What follows, as a sentence.
    pub(crate) remark: Option<String>,
    pub(crate) at_target: Option<Performance>,
}

/// Whether the known limits fail at the target, or may.
pub(crate) fn are_needed(survey: &Survey<'_>, answer: &Answer) -> bool {
    let is_below_ceiling = survey.ceiling().is_some_and(|ceiling| survey.target <= ceiling.lower);
    let can_help = !survey.has_no_limit() && survey.runner.unreachable_limit().is_none();
    let holds =
        answer.judgement.as_ref().is_some_and(Judgement::holds_in_simulation) && survey.peak().is_none();
    let is_undecidable = answer.judgement.as_ref().is_some_and(|one| {
        matches!(one.doubt, Some(Doubt::OverBudget(_) | Doubt::NoValue(_) | Doubt::NoValueOfGroup(_)))
            && one.violations.is_empty()
    });
    can_help
        && !is_undecidable
        && (answer.verdict == Support::Unsupported
            || (answer.verdict == Support::Unknown && !is_below_ceiling && !holds))
}

/// Runs variants a little above the target, so that a change also holds within the margin of error.
pub(crate) struct TriedChange<'a> {
    survey: &'a Survey<'a>,
    load: f64,
}

impl<'a> TriedChange<'a> {
    pub(crate) fn of(survey: &'a Survey<'a>) -> Self {
        let intervals = survey.ceiling().into_iter().chain(survey.capacity()).filter(|load| load.value > 0.0);
        let error_ratio = intervals.map(|load| 1.0 - load.lower / load.value).fold(0.0, f64::max);
        let load = survey.target / (1.0 - error_ratio.min(ERROR_RATIO_MAX) - SEARCH_ERROR_RATIO);
        TriedChange { survey, load: if survey.runner.axis.unit == Unit::Rate { load } else { load.ceil() } }
    }

    fn run_at(&self, proposal: &Proposal, load: f64) -> Result<Option<Point>, StudyError> {
        let runner = self.survey.runner;
        runner.run(proposal, load, Some(self.pace()), runner.replicate_count.min(REPLICATE_COUNT_MAX))
    }

    /// The capacity of a variant is not known.
    fn pace(&self) -> Pace {
        Pace { capacity_hz: f64::INFINITY, ..self.survey.pace }
    }

    pub(crate) fn passes(&self, proposal: &Proposal) -> Result<Option<bool>, StudyError> {
        // An overloaded run is expensive, and one is enough to reject a variant.
        let first = self.survey.runner.run(proposal, self.load, Some(self.pace()), 1)?;
        if first.is_some_and(|point| {
            point.throughput_hz == 0.0 || !point.is_steady() && point.peak_utilization() > SATURATED_RATIO
        }) {
            return Ok(Some(false));
        }
        let Some(point) = self.run_at(proposal, self.load)? else { return Ok(None) };
        Ok(Some(self.holds(&point) && self.is_before_peak(proposal)? && self.is_confirmed(proposal)?))
    }

    /// Like [`TriedChange::passes`]. A proposal that is too large to simulate is not known to be enough.
    pub(crate) fn is_enough(&self, proposal: &Proposal) -> Result<bool, StudyError> {
        Ok(self.passes(proposal)? == Some(true))
    }

    /// Whether a plan of the variant would find no requirement violated at the target, also within the margin of error.
    fn is_confirmed(&self, proposal: &Proposal) -> Result<bool, StudyError> {
        let point = self.survey.runner.run_as_written(proposal, self.survey.target, self.pace())?;
        Ok(point.is_none_or(|point| point.judgement.exceeded().is_none()))
    }

    /// Whether a plan of the variant would say yes.
    fn supports_target(&self, proposal: &Proposal) -> Result<bool, StudyError> {
        let target = self.survey.target;
        let point = match self.survey.runner.run_as_written(proposal, target, self.pace())? {
            None => self.run_at(proposal, target)?,
            written => written,
        };
        Ok(point.is_some_and(|point| point.judgement.holds_in_simulation())
            && self.is_before_peak(proposal)?)
    }

    /// Whether throughput still rises at the load of which a requirement on utilization allows this one.
    fn is_before_peak(&self, proposal: &Proposal) -> Result<bool, StudyError> {
        let Some(level) = self.survey.peak().and(self.survey.runner.utilization_max()) else {
            return Ok(true);
        };
        let upper = self.load / level.min(1.0);
        let is_rate = self.survey.runner.axis.unit == Unit::Rate;
        let lower = upper * (1.0 - PEAK_STEP_RATIO);
        let [lower, upper] = if is_rate { [lower, upper] } else { [lower.floor(), upper.ceil()] };
        let points = self.run_at(proposal, lower)?.zip(self.run_at(proposal, upper)?);
        Ok(points.is_none_or(|(lower, upper)| upper.throughput_hz >= lower.throughput_hz))
    }

    /// Whether the requirements hold on average at the load of a trial. Its distance from the target is the margin of error.
    fn holds(&self, point: &Point) -> bool {
        let judgement = &point.judgement;
        let is_decided =
            judgement.doubt.is_none_or(|doubt| doubt.is_of_scenario() || doubt == Doubt::NoSmallestSwarm);
        is_decided
            && judgement.violations.is_empty()
            && judgement.checks.iter().all(|check| check.limit.holds(check.value.mean))
    }

    /// A note if closed-loop clients complete less work at the `changed` point than without the change.
    fn lost_throughput(&self, changed: &Point) -> Option<PlanNote> {
        let before_hz = self.survey.performance(self.survey.target).throughput_hz;
        let ratio = 1.0 - changed.throughput_hz / before_hz;
        (self.survey.runner.is_closed() && ratio >= LOST_RATIO_MIN)
            .then_some(PlanNote::SlowerChange { ratio })
    }

    /// Describes a variant, with its performance at the target itself if it reaches that.
    pub(crate) fn change(
        &self,
        what: String,
        proposal: Proposal,
        reaches_target: PlanVerdict,
    ) -> Result<Change, StudyError> {
        let target = self.survey.target;
        let mut point = None;
        if reaches_target == PlanVerdict::Yes {
            let written = self.survey.runner.run_as_written(&proposal, target, self.pace())?;
            point = if written.is_some() { written } else { self.run_at(&proposal, target)? };
        }
        // The trials may have used a stand-in.
        let fails = point.as_ref().is_some_and(|point| point.judgement.support() == Support::Unsupported);
        let (reaches_target, point) = if fails { (PlanVerdict::No, None) } else { (reaches_target, point) };
        let terms = &names::terms(self.survey);
        let mut caveats = point.iter().flat_map(|point| &point.judgement.caveats);
        let unseen = caveats.find(|caveat| matches!(caveat, Caveat::NoDeadlockSeen(_)));
        let slower = point.as_ref().and_then(|point| self.lost_throughput(point));
        let remark = unseen
            .map(|caveat| sentence(caveat, &Place::default(), terms))
            .or(slower.map(|note| note.words(terms)));
        let topologies = &self.survey.runner.scenario().topologies;
        Ok(Change {
            what,
            topology: proposal.topology.map(|index| topologies[index].name.clone()),
            settings: proposal.settings,
            reaches_target,
            remark,
            at_target: point.map(|point| Performance::of(self.survey, target, Some(&point))),
        })
    }
}

/// A limit while it is being raised.
#[derive(Clone)]
struct Raise<'a> {
    written: &'a Setting,
    new: Setting,
    /// A value that is too low.
    floor: f64,
}

/// The limits of the system, in the order of the survey's demands.
struct Raises<'a> {
    all: Vec<Option<Raise<'a>>>,
    /// The agents of the scenario, unless they are its load.
    agent_count: Option<u32>,
}

/// Raises the limits that the target exceeds. Returns `None` if no key sets any of them.
pub(crate) fn raised_limits(
    survey: &Survey<'_>,
    rows: &[LimitRow],
    sizing: Option<&Sizing>,
) -> Result<Option<Change>, StudyError> {
    let trial = TriedChange::of(survey);
    let mut raises = Raises::estimated(&trial, rows);
    let (reaches_target, obstacle) = raises.raise_until_enough(&trial, rows)?;
    if reaches_target == PlanVerdict::Yes {
        raises.lower(&trial)?;
        raises.drop_unneeded(&trial)?;
        if let Some(sizing) = sizing {
            raises.match_sizes(survey, sizing);
        }
    }
    if let Some(obstacle) = obstacle {
        let change = trial.change(
            "higher limits do not reach the target".to_owned(),
            Proposal::default(),
            PlanVerdict::No,
        )?;
        return Ok(Some(Change { remark: Some(obstacle), ..change }));
    }
    if raises.changed().next().is_none() {
        return Ok(None);
    }
    let describe = |raise: &Raise<'_>| {
        let key = &raise.new.key;
        let label =
            rows.iter().find(|row| row.key.as_ref() == Some(key)).and_then(|row| row.size_label.as_ref());
        let (old, new) = (raise.written.amount(), raise.new.amount());
        format!("the {} from {old} to {new} (`{key}`)", label.unwrap_or(key))
    };
    let mut parts: Vec<String> = raises.changed().map(describe).collect();
    parts.extend(raises.agents_with_roles().map(|count| format!("all agents to {count} (`agents`)")));
    if let [_, .., last] = &mut parts[..] {
        last.insert_str(0, "and ");
    }
    let what = format!("raise {}", parts.join(", "));
    let is_raised = |row: &&LimitRow| raises.changed().any(|raise| row.key.as_ref() == Some(&raise.new.key));
    let unchanged: Vec<_> = rows.iter().zip(&survey.demands).filter(|(row, _)| !is_raised(row)).collect();
    let next = next_limit(survey, &unchanged);
    let change = trial.change(what, raises.proposal(), reaches_target)?;
    let on_sizes = sizing.into_iter().flat_map(|sizing| raises.against_sizes(survey, sizing));
    let remarks = on_sizes.chain(change.remark.clone()).chain(next);
    Ok(Some(Change { remark: remarks.reduce(|first, next| format!("{first} {next}")), ..change }))
}

/// The sentence on the first of the search's next limits that is among the `unchanged` ones.
fn next_limit(survey: &Survey<'_>, unchanged: &[(&LimitRow, &Demand)]) -> Option<String> {
    let hz_max = NEXT_FACTOR_MAX * survey.target * survey.pace.hz_per_load;
    // It follows from utilizations, so another requirement may fail before it.
    let limits = survey
        .basis
        .outlook
        .as_ref()
        .filter(|_| survey.runner.scenario().ceiling.is_of_utilizations())?
        .next_limits();
    limits.iter().filter(|next| next.throughput_hz <= hz_max).find_map(|next| {
        let (row, _) = unchanged.iter().find(|(_, demand)| demand.resource.id == next.resource.id)?;
        Some(format!("The next limit, {}, comes at {}.", row.label, load_at(next, &names::terms(survey))))
    })
}

impl<'a> Raises<'a> {
    /// Sizes each limit so that its utilization is just allowed.
    fn estimated(trial: &TriedChange<'_>, rows: &'a [LimitRow]) -> Self {
        let (survey, level) = (trial.survey, trial.survey.runner.utilization_max());
        let raise = |(row, demand): (&'a LimitRow, &Demand)| {
            let written = row.setting.as_ref()?;
            let needed =
                written.value * demand.curve.at(trial.load * survey.pace.hz_per_load) / level.unwrap_or(0.95);
            // Closed-loop clients send less while they wait, so they may need less.
            let floor = match (level, survey.runner.is_closed()) {
                (None, true) => 0.0,
                // The demand on workers and pools includes waits for other limits, which may be raised too.
                _ if matches!(demand.resource.kind, ResourceKind::Agents | ResourceKind::Held)
                    && rows.len() > 1 =>
                {
                    0.6 * needed
                }
                (Some(_), true) => 0.9 * needed,
                (_, false) => 0.97 * needed,
            };
            let new = if needed > written.value && needed.is_finite() {
                written.at_least(needed)
            } else {
                written.clone()
            };
            Some(Raise { written, new, floor })
        };
        let mut raises: Vec<Option<Raise<'a>>> = rows.iter().zip(&survey.demands).map(raise).collect();
        // Several roles share the key `agents`. The first needs the most.
        for index in (1..raises.len()).rev() {
            if rows[..index].iter().any(|earlier| earlier.key == rows[index].key) {
                raises[index] = None;
            }
        }
        let axis = &survey.runner.axis;
        Raises { all: raises, agent_count: axis.key.as_ref().map(|_| axis.agent_count) }
    }

    fn changed(&self) -> impl Iterator<Item = &Raise<'a>> {
        self.all.iter().flatten().filter(|raise| raise.new != *raise.written)
    }

    fn proposal(&self) -> Proposal {
        let total = self.agents_with_roles();
        let own = self.changed().filter(|raise| total.is_none() || raise.new.key != "agents");
        let settings =
            own.map(|raise| raise.new.assignment()).chain(total.map(|count| format!("agents={count}")));
        Proposal { settings: settings.collect(), ..Proposal::default() }
    }

    /// The agents in all, if a role with a fixed count is raised. The other roles would otherwise lose agents to it.
    fn agents_with_roles(&self) -> Option<f64> {
        let is_of_role = |raise: &&Raise<'_>| raise.new.path.starts_with("role");
        self.changed().find(is_of_role)?;
        let of_agents = self.changed().filter(|raise| is_of_role(raise) || raise.new.key == "agents");
        Some(
            f64::from(self.agent_count?)
                + of_agents.map(|raise| raise.new.value - raise.written.value).sum::<f64>(),
        )
    }

    /// Raises the busiest resource until a run passes. Otherwise also returns a sentence on what still fails.
    fn raise_until_enough(
        &mut self,
        trial: &TriedChange<'_>,
        rows: &[LimitRow],
    ) -> Result<(PlanVerdict, Option<String>), StudyError> {
        for round in 0.. {
            let Some(point) = trial.run_at(&self.proposal(), trial.load)? else { break };
            let holds = trial.holds(&point);
            if holds && trial.is_before_peak(&self.proposal())? && trial.is_confirmed(&self.proposal())? {
                return Ok((PlanVerdict::Yes, None));
            }
            let cache = trial.survey.found.peak().filter(|_| holds).map(|peak| &peak.cache);
            let busiest =
                cache.or(point.busiest().filter(|resource| resource.utilization >= RELEVANT_RATIO_MIN));
            let mut demands = trial.survey.demands.iter();
            // A run that exceeded its budget has no utilizations.
            let index = match busiest {
                Some(busiest) => demands.position(|demand| demand.resource.id == busiest.id),
                None => point.resources.is_empty().then_some(0),
            };
            let key =
                index.and_then(|index| rows.get(index)?.key.as_ref()).filter(|_| round < RAISE_COUNT_MAX);
            let raise = self.all.iter_mut().flatten().find(|raise| key == Some(&raise.new.key));
            let Some(raise) = raise else {
                let too_near = cache.map(|_| "the target is too near the peak of the throughput".to_owned());
                let reason =
                    too_near.unwrap_or_else(|| reason(&point.judgement, &names::terms(trial.survey)));
                return Ok((PlanVerdict::No, Some(format!("With them, {reason}."))));
            };
            raise.floor = raise.new.value;
            raise.new = raise.new.at_least(raise.new.value * (1.0 + 0.04 * libm::pow(2.0, round.into())));
        }
        Ok((PlanVerdict::Unknown, None))
    }

    /// Lowers each raised limit by bisection, as far as the runs pass.
    fn lower(&mut self, trial: &TriedChange<'_>) -> Result<(), StudyError> {
        for index in 0..self.all.len() {
            let Some(raise) = self.all[index].clone() else { continue };
            let written = raise.written.value;
            let bisection = Bisection {
                scale: Scale::LinearFrom(written),
                allowed: &|value| Some(raise.new.at_least(value - raise.new.half_step()).value),
                // Once the first limit is raised, a later one may suffice as it is.
                first: (raise.floor < written && index > 0).then_some(written),
                test_count_max: BISECTION_COUNT_MAX,
            };
            let found =
                bisection.narrow(Bracket { passes: raise.new.value, fails: raise.floor }, |value| {
                    self.set(index, value);
                    trial.is_enough(&self.proposal()).map(Some)
                })?;
            self.set(index, found.passes);
        }
        Ok(())
    }

    /// Takes back each raise without which the target itself is still supported. Only the margin of a trial has needed it.
    fn drop_unneeded(&mut self, trial: &TriedChange<'_>) -> Result<(), StudyError> {
        for index in (0..self.all.len()).rev() {
            let raised = self.all[index].as_ref().filter(|raise| raise.new != *raise.written);
            let Some((value, written)) = raised.map(|raise| (raise.new.value, raise.written.value)) else {
                continue;
            };
            self.set(index, written);
            if self.changed().next().is_none() || !trial.supports_target(&self.proposal())? {
                self.set(index, value);
            }
        }
        Ok(())
    }

    /// Takes the value from the table of designs where only noise makes that higher, so that the plan has one size.
    fn match_sizes(&mut self, survey: &Survey<'_>, sizing: &Sizing) {
        for raise in self.all.iter_mut().flatten().filter(|raise| raise.new != *raise.written) {
            let needed = sizing.needed(survey.runner.topology_name(), &raise.new.path);
            let near = needed.filter(|needed| *needed <= SAME_SIZE_FACTOR * raise.new.value);
            raise.new.value = raise.new.value.max(near.unwrap_or(0.0));
        }
    }

    /// The sentences on the raised limits for which the table of designs has other values.
    fn against_sizes(&self, survey: &Survey<'_>, sizing: &Sizing) -> impl Iterator<Item = String> {
        let list = |order: Ordering| {
            let setting = |raise: &Raise<'_>| {
                let least = sizing.needed(survey.runner.topology_name(), &raise.new.path)?;
                (least.total_cmp(&raise.new.value) == order)
                    .then(|| format!("`{}` = {}", raise.new.key, integer(least)))
            };
            self.changed().filter_map(setting).reduce(|list, next| format!("{list}, {next}"))
        };
        let lower =
            list(Ordering::Less).map(|list| format!("That includes headroom: without any, {list} would do."));
        let higher = list(Ordering::Greater)
            .map(|list| format!("The table of designs has {list}, to go with its other sizes."));
        lower.into_iter().chain(higher)
    }

    fn set(&mut self, index: usize, value: f64) {
        if let Some(raise) = &mut self.all[index] {
            raise.new.value = value;
        }
    }
}
