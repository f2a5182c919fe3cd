//! Gives the verdict on a check. A requirement gets it from [`judge`], as every answer does. An expectation or a claim
//! only compares its values with its bounds.

use ceiling_core::metrics::MetricKey;
use ceiling_experiment::analysis;
use ceiling_experiment::analysis::{Estimate, Side, Verdict};
use ceiling_experiment::run::queues::ratios_by_period;
use ceiling_experiment::run::{Aim, Cell, CellResult, ExperimentError};
use ceiling_scenario::{CeilingQuestion, Limit, Limited, Measure, Scenario, ScenarioCheck, Subject};
use ceiling_search::judge::{Judgement, Recovery, Sample, Support, judge};
use ceiling_search::search::what_if::{SearchEffort, Searched, Variant, settled_runs};
use ceiling_search::search::{Criterion, FoundCeiling, SizeJudgement, SupportedSizes};

use super::evidence::sizes;
use super::{Bounds, Evidence};

/// The verdict on a check at one agent count, or from one search.
#[derive(Clone, Debug)]
pub struct Ruling {
    /// The agent counts that it is about.
    pub agent_counts: Vec<u32>,
    /// The value, the verdict and the margin. There is no margin if something else than the value decides.
    pub judgement: analysis::Judgement,
    /// For a requirement: the verdict on that load, which has the cause.
    pub load: Option<Judgement>,
    /// For a requirement on recovery: the test of that load, unless the load itself decides.
    pub recovery: Option<Recovery>,
}

impl Ruling {
    /// Compares `evidence` with the bounds of `check`.
    pub fn of_evidence(check: &ScenarioCheck, evidence: &Evidence) -> Ruling {
        let mut judgement = analysis::Judgement::of(&evidence.values, evidence.side, &check.bounds);
        // A bound of a ceiling says nothing about its other side.
        let is_open = matches!(judgement.verdict, Verdict::Undecided { .. }) && evidence.side != Side::Exact;
        if is_open && check.is_requirement() && check.measure.is_searched() {
            judgement = overruled(judgement, judgement.verdict);
        }
        Ruling { agent_counts: evidence.agent_counts.clone(), judgement, load: None, recovery: None }
    }

    /// The rulings on `check`, which is one of `all`, at each of its agent counts. There are none if it needs a
    /// search, or a cell that did not run.
    pub fn of_cells(
        check: &ScenarioCheck,
        all: &[ScenarioCheck],
        scenario: &Scenario,
        cells: &[CellResult],
    ) -> Vec<Ruling> {
        let by_evidence = || {
            let evidence = Evidence::for_check(check, cells).unwrap_or_default();
            evidence.into_iter().map(|evidence| Ruling::of_evidence(check, &evidence))
        };
        if !check.is_requirement() || check.measure.is_searched() {
            return by_evidence().collect();
        }
        if scenario.agents.are_searched() {
            return Vec::new();
        }
        let topology = check.subject.topologies()[0];
        let own = all.iter().filter(|one| one.subject == Subject::Topology(topology));
        let own: Vec<Limit> = own.filter_map(|one| one.limit(scenario)).collect();
        let (all_cells, is_own) = (cells, |cell: &&CellResult| cell.cell.topology == topology);
        let cells: Vec<&CellResult> = all_cells.iter().filter(is_own).collect();
        let (scenario, judged) = judged_for_checks(scenario, &own, &cells);
        let at = |count: u32| judged.iter().find(|size| size.agent_count() == count);
        match check.limit(&scenario) {
            Some(limit) => {
                let counts = sizes(&check.sizes, &cells).unwrap_or_default().into_iter();
                counts.filter_map(at).map(|size| Ruling::of_limit(check, &limit, &scenario, size)).collect()
            }
            None => by_evidence()
                .map(|ruling| {
                    let size = at(ruling.agent_counts[0]);
                    ruling.in_worst_period(check, all_cells).unless_failing(size)
                })
                .collect(),
        }
    }

    fn of_limit(
        check: &ScenarioCheck,
        limit: &Limit,
        scenario: &Scenario,
        size: &SizeJudgement<'_>,
    ) -> Ruling {
        let (Cell { topology, agent_count }, mut load) = (size.cell.cell, size.judgement.clone());
        let sample =
            Sample { scenario, topology, agent_count, runs: &size.cell.runs, solo_throughput_hz: None };
        load.insist_on(sample, limit);
        load.spare_kind(sample, limit);
        load.checks.retain(|checked| checked.limit == *limit);
        let value = load.check_of(limit).map(|checked| checked.value);
        let by_value = analysis::Judgement::of_estimate(value, Side::Exact, &check.bounds);
        let undecided = Verdict::Undecided { replicate_count: None };
        let judgement = match (load.support_of(limit), by_value.verdict) {
            (Support::Unsupported, _) if !load.violations.is_empty() => {
                overruled(by_value, Verdict::DoesNotHold)
            }
            (Support::Unsupported, _) => analysis::Judgement { verdict: Verdict::DoesNotHold, ..by_value },
            (Support::Unknown, Verdict::NoData) if limit.limited == Limited::Efficiency => {
                overruled(by_value, undecided)
            }
            (_, Verdict::NoData) => by_value,
            (Support::Supported, _) => analysis::Judgement { verdict: Verdict::Holds, ..by_value },
            (Support::Unknown, _) if load.doubt.is_some() => overruled(by_value, undecided),
            (Support::Unknown, Verdict::Undecided { replicate_count }) => {
                // Only some runs have work in a short period.
                let (all, used) = (size.cell.runs.len(), value.map_or(1, |value| value.count.max(1)));
                let scaled =
                    |count: u32| (f64::from(count) * all as f64 / used.min(all) as f64).ceil() as u32;
                let verdict = Verdict::Undecided { replicate_count: replicate_count.map(scaled) };
                analysis::Judgement { verdict, ..by_value }
            }
            (Support::Unknown, _) => analysis::Judgement { verdict: undecided, ..by_value },
        };
        Ruling { agent_counts: vec![agent_count], judgement, load: Some(load), recovery: None }
    }

    /// Replaces the ruling on an upper bound of a ratio by that in the period with the highest ratio.
    fn in_worst_period(self, check: &ScenarioCheck, cells: &[CellResult]) -> Ruling {
        let (Subject::Ratio(own, other), Measure::Figure(metric), Some(_), None) =
            (check.subject, check.measure, check.bounds.upper, check.group)
        else {
            return self;
        };
        let runs = |topology| {
            let cell = Cell { topology, agent_count: self.agent_counts[0] };
            cells.iter().find(|one| one.cell == cell).map_or(&[][..], |one| &one.runs)
        };
        let ratios = ratios_by_period(runs(own), runs(other), metric).into_iter();
        let worst = ratios.max_by(|one, other| one.mean.total_cmp(&other.mean));
        let of_window = self.judgement.estimate.map(|estimate| estimate.mean);
        match worst.filter(|worst| of_window.is_some_and(|mean| worst.mean > mean)) {
            None => self,
            worst => Ruling {
                judgement: analysis::Judgement::of_estimate(worst, Side::Exact, &check.bounds),
                ..self
            },
        }
    }

    fn unless_failing(self, size: Option<&SizeJudgement<'_>>) -> Ruling {
        match size.map(|size| &size.judgement).filter(|load| !load.violations.is_empty()) {
            Some(load) => Ruling {
                judgement: overruled(self.judgement, Verdict::DoesNotHold),
                load: Some(load.clone()),
                ..self
            },
            None => self,
        }
    }

    /// The ruling on a requirement on the ceiling of one topology. If the search ends at a load that is not supported,
    /// the runs at the required load decide.
    pub(super) fn of_ceiling(
        check: &ScenarioCheck,
        original: &Variant<'_>,
        question: &CeilingQuestion,
    ) -> Result<Ruling, ExperimentError> {
        let scenario = &Ruling::tolerating_losses(check, original);
        let with =
            |value: Option<Estimate>, side| analysis::Judgement::of_estimate(value, side, &check.bounds);
        let of_search =
            |judgement| Ok(Ruling { agent_counts: Vec::new(), judgement, load: None, recovery: None });
        if !scenario.grows_with_agents() {
            return Ok(Ruling::without_data(check));
        }
        let tolerant = Variant::of_scenario(scenario.clone(), original.cell(), original.execution());
        let found = search_for_check(&tolerant, question.agent_count_max)?;
        if found.answer().verdict == Support::Supported && !found.is_censored {
            return of_search(match found.estimate {
                Some(estimate) if estimate.half_width.is_some() => with(Some(estimate), Side::Exact),
                Some(estimate) => with(Some(exactly(estimate.mean)), Side::Exact),
                None => with(found.holds_at.map(exactly), Side::AtLeast),
            });
        }
        let Some(agent_count) = Ruling::required_count(check, scenario, question) else {
            return Ok(Ruling::without_data(check));
        };
        let topology = original.cell().topology;
        let cell = Cell { topology, agent_count };
        let runs =
            settled_runs(scenario, cell, scenario.replicate_count, Aim::Values(None), original.execution())?
                .runs;
        let load = judge(Sample { scenario, topology, agent_count, runs: &runs, solo_throughput_hz: None });
        let judgement = match load.support() {
            Support::Supported => with(Some(exactly(agent_count.into())), Side::AtLeast),
            Support::Unsupported => with(Some(exactly(f64::from(agent_count) - 1.0)), Side::AtMost),
            Support::Unknown => {
                overruled(with(None, Side::Unknown), Verdict::Undecided { replicate_count: None })
            }
        };
        Ok(Ruling { agent_counts: vec![agent_count], judgement, load: Some(load), recovery: None })
    }

    /// The ruling on a requirement on the `ceiling` that an answer states.
    pub(super) fn of_stated_ceiling(check: &ScenarioCheck, ceiling: Bounds) -> Ruling {
        let Bounds { value, half_width, holds_at, breaks_at } = ceiling;
        let estimate = value.zip(half_width).map(|(mean, _)| Estimate { half_width, ..exactly(mean) });
        let at_least = holds_at.map(|count| exactly(value.map_or(count, |value| value.min(count))));
        let at_most = breaks_at.map(|count| exactly((count - 1.0).max(value.unwrap_or(0.0))));
        let all = [(estimate, Side::Exact), (at_least, Side::AtLeast), (at_most, Side::AtMost)]
            .map(|(value, side)| analysis::Judgement::of_estimate(value, side, &check.bounds));
        let undecided = match estimate {
            Some(_) => all[0],
            None => overruled(all[1], Verdict::Undecided { replicate_count: None }),
        };
        let judgement = all.into_iter().find(|one| is_decided(one.verdict)).unwrap_or(undecided);
        Ruling { judgement, ..Ruling::without_data(check) }
    }

    /// The ruling on the `limit` of `check` by the search for an omitted agent count: some count must meet all limits.
    pub(super) fn of_search(check: &ScenarioCheck, limit: &Limit, found: &FoundCeiling) -> Ruling {
        let is_cause =
            matches!(&found.broke_first, Some(Criterion::Limit(first)) if first.is_equivalent(limit));
        let verdict = match found.answer().verdict {
            Support::Supported => Verdict::Holds,
            Support::Unsupported if is_cause => Verdict::DoesNotHold,
            _ => Verdict::Undecided { replicate_count: None },
        };
        let unmeasured = Ruling::without_data(check);
        Ruling { judgement: overruled(unmeasured.judgement, verdict), ..unmeasured }
    }

    /// The ruling on a requirement that `agent_count` agents recover from a stall.
    pub(crate) fn of_recovery(
        check: &ScenarioCheck,
        agent_count: u32,
        load: Judgement,
        recovery: Option<Recovery>,
    ) -> Ruling {
        let recovers = recovery.as_ref().map_or(Support::Unknown, Recovery::support);
        let is_due_to_load = recovers != Support::Unsupported
            && (load.support() == Support::Unsupported || load.leans_to_no());
        let verdict = match (load.support(), recovers) {
            (Support::Unsupported, _) | (_, Support::Unsupported) => Verdict::DoesNotHold,
            (_, Support::Supported) if !is_due_to_load => Verdict::Holds,
            _ => Verdict::Undecided { replicate_count: None },
        };
        Ruling {
            agent_counts: vec![agent_count],
            judgement: overruled(Ruling::without_data(check).judgement, verdict),
            load: Some(load),
            recovery: recovery.filter(|_| !is_due_to_load),
        }
    }

    pub(crate) fn without_data(check: &ScenarioCheck) -> Ruling {
        let judgement = analysis::Judgement::of_estimate(None, Side::Unknown, &check.bounds);
        Ruling { agent_counts: Vec::new(), judgement, load: None, recovery: None }
    }

    /// The scenario of `original`. A check at one agent count may also say how much work may fail.
    pub(crate) fn tolerating_losses(check: &ScenarioCheck, original: &Variant<'_>) -> Scenario {
        let loaded = original.original();
        let own = loaded.checks.iter().filter(|other| other.subject == check.subject);
        let is_loss = |limit: &Limit| limit.figure().is_some_and(MetricKey::is_loss);
        let losses: Vec<Limit> = own.filter_map(|one| one.limit(&loaded.scenario)).filter(is_loss).collect();
        let limits = Limit::merged(&loaded.scenario, &losses, &loaded.scenario.ceiling.limits);
        loaded.scenario.changed(|scenario| scenario.ceiling.limits = limits)
    }

    /// The agent count that decides a requirement on a ceiling, if the scenario can run with it.
    pub(crate) fn required_count(
        check: &ScenarioCheck,
        scenario: &Scenario,
        question: &CeilingQuestion,
    ) -> Option<u32> {
        let agent_count = first_above_bound(check).max(scenario.agent_count_min());
        (agent_count <= question.agent_count_max && scenario.can_hold(agent_count)).then_some(agent_count)
    }
}

/// The verdicts on `cells` that the checks with the limits `own` rest on, and the scenario with those limits. The
/// scenario's other limits fail no check. But where its limits on losses hold, they say how much work may fail.
fn judged_for_checks<'c>(
    scenario: &Scenario,
    own: &[Limit],
    cells: &[&'c CellResult],
) -> (Scenario, Vec<SizeJudgement<'c>>) {
    let with = |limits: Vec<Limit>| scenario.changed(|copy| copy.ceiling.limits = limits);
    let strict = with(own.to_vec());
    let mut judged = SupportedSizes::of(&strict, cells.iter().copied()).all;
    let is_loss = |limit: &&Limit| limit.figure().is_some_and(MetricKey::is_loss);
    let losses: Vec<Limit> = scenario.ceiling.limits.iter().filter(is_loss).cloned().collect();
    let tolerant = with(Limit::merged(scenario, &losses, own));
    let tolerances = &tolerant.ceiling.limits[own.len()..];
    if !tolerances.is_empty() {
        for (size, other) in judged.iter_mut().zip(SupportedSizes::of(&tolerant, cells.iter().copied()).all) {
            if tolerances.iter().all(|limit| other.judgement.support_of(limit) == Support::Supported) {
                *size = other;
            }
        }
    }
    (strict, judged)
}

/// The bound of a check is often near the ceiling, so its search is finer than the default.
const CHECK_PRECISION: f64 = 0.01;

/// Searches for the ceiling that a check is about, up to `agent_count_max`.
pub(super) fn search_for_check(
    variant: &Variant<'_>,
    agent_count_max: u32,
) -> Result<FoundCeiling, ExperimentError> {
    let Some(mut scenario) = variant.scenario() else { return Ok(FoundCeiling::unknown()) };
    if scenario.ceiling.has_default_precision() {
        scenario.ceiling.precision = CHECK_PRECISION;
    }
    let effort = SearchEffort { agent_count_max, ..SearchEffort::FULL };
    Variant::of_scenario(scenario, variant.cell(), variant.execution()).search(&Searched::Agents, effort)
}

/// The smallest agent count that meets a lower bound, or violates an upper one.
fn first_above_bound(check: &ScenarioCheck) -> u32 {
    let (lower, upper) = (check.bounds.lower, check.bounds.upper);
    let ends = lower
        .map(|bound| (bound.level, !bound.is_strict))
        .or(upper.map(|bound| (bound.level, bound.is_strict)));
    ends.map_or(1.0, |(level, is_included)| if is_included { level.ceil() } else { level.floor() + 1.0 })
        as u32
}

/// Gives a `verdict` that the value does not explain.
fn overruled(judgement: analysis::Judgement, verdict: Verdict) -> analysis::Judgement {
    analysis::Judgement { verdict, margin: None, margin_ratio: None, ..judgement }
}

/// Whether the verdict is yes or no.
pub(super) fn is_decided(verdict: Verdict) -> bool {
    matches!(verdict, Verdict::Holds | Verdict::DoesNotHold)
}

fn exactly(mean: f64) -> Estimate {
    Estimate { mean, half_width: Some(0.0), count: 2 }
}
