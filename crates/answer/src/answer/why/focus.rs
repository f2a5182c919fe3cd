//! Chooses the runs that the arithmetic of an answer is about.

use ceiling_core::metrics::{MetricKey, Period, ResourceId};
use ceiling_experiment::run::{QueueLoad, RunResult, queue_loads, worst_part};
use ceiling_model::swarm::FaultTarget;
use ceiling_scenario::{Limit, Scenario, may_use};
use ceiling_search::judge::measured::Measured;
use ceiling_search::judge::{Bottleneck, Doubt, Judgement, Support, Violation, is_in_event};
use ceiling_search::search::{Criterion, is_floor};

use super::sum::Sum;
use crate::answer::{Axis, Load, Observed, Simulated};

/// Below this utilization, a larger resource would hardly shorten any wait.
const SPARE_RATIO_MAX: f64 = 0.5;

/// Loads whose throughput is at least this fraction of the highest have about the same demands.
const HEAVY_RATIO_MIN: f64 = 0.8;

/// The runs at one load, with what the verdict says about that load.
#[derive(Clone)]
pub(crate) struct Focus<'a> {
    pub(crate) observed: &'a Observed<'a>,
    pub(crate) at: Simulated<'a>,
    pub(crate) measured: Measured<'a>,
    /// The runs that show the demands: these or, if work fails in them, the heaviest in which it does not.
    pub(crate) source: Measured<'a>,
    pub(crate) standing: Standing,
    /// The requirement that is violated there, or just beyond.
    pub(crate) limit: Option<Limit>,
    pub(crate) violations: &'a [Violation],
    /// The bottleneck or, if no resource explains a failure, the most utilized one. Its sum then shows that the load fits.
    pub(crate) bottleneck: Option<QueueLoad>,
    /// The period of an event that violates the requirement by itself, at any size of the resources.
    pub(crate) event: Option<Period>,
}

/// Where a load lies.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Standing {
    Holds,
    Fails,
    /// The ceiling or the need is `factor` times the load, within `error_ratio`.
    Edge {
        factor: f64,
        error_ratio: f64,
    },
}

impl<'a> Focus<'a> {
    /// The ceiling, or else the stated load that fails, or else the one that holds.
    pub(crate) fn of(observed: &'a Observed<'a>) -> Option<Focus<'a>> {
        let scenario = observed.scenario();
        let never_ends = observed.found().is_some_and(|found| {
            let ends_in_runaway = matches!(&found.broke_first, Some(Criterion::Violation(one)) if matches!(**one, Violation::Runaway(_)));
            found.deadlocked().is_some() || ends_in_runaway && observed.asks_for_ceiling()
        });
        let beyond = observed.counts().filter(|counts| counts.sizes.grows && observed.found().is_none());
        let beyond = beyond.and_then(|counts| counts.sizes.beyond()).map(|size| &size.judgement);
        if is_of_table(scenario)
            || never_ends
            || observed.answer.judgement.iter().chain(beyond).any(has_no_arithmetic)
        {
            return None;
        }
        let failing = Focus::of_failure(observed);
        let is_of_grid_with_job = observed.counts().is_some() && scenario.is_one_job();
        let loses_work = failing.as_ref().is_some_and(Focus::is_of_losses) && !observed.leads_with_search();
        // The sums of streams give a utilization, which says the most at the load in question.
        let is_of_streams =
            scenario.has_streams() && !observed.leads_with_search() && observed.at_stated_load().is_some();
        let edge = Focus::of_edge(observed).filter(|_| !is_of_grid_with_job && !loses_work && !is_of_streams);
        let focus = edge
            .or(failing)
            .or_else(|| Focus::of_end_of_search(observed))
            .or_else(|| Focus::of_stated_load(observed))?;
        if is_mostly_idle(focus.at.runs) {
            return Some(focus);
        }
        let is_of_agents = focus.bottleneck.as_ref().is_some_and(|queue| queue.resource.is_of_agents());
        let lacks_agents = is_of_agents && observed.lower_ceiling().is_none();
        let with_spare_agents = || Focus::of_spare_agents(observed).filter(|_| lacks_agents);
        Focus::of_light_load(observed).or_else(with_spare_agents).or(Some(focus))
    }

    /// The heaviest load that leaves all resources mostly idle, if even that fails. A sum over more would blame a resource.
    fn of_light_load(observed: &'a Observed<'a>) -> Option<Focus<'a>> {
        let search = observed.hopeless()?;
        let Some(Criterion::Limit(limit)) = search.found.broke_first.clone() else { return None };
        let light = search.found.evaluations.iter().rfind(|one| is_mostly_idle(&one.runs))?;
        let focus = Focus::new(observed, search.simulated(observed.scenario(), light), Standing::Fails)?;
        (!is_floor(&limit) && !limit.limited.is_utilization())
            .then_some(Focus { limit: Some(limit), ..focus })
    }

    /// The fewest agents of a search that are mostly idle, if no count has sufficed. A sum over fewer would advise more.
    fn of_spare_agents(observed: &'a Observed<'a>) -> Option<Focus<'a>> {
        let found = observed.found().filter(|found| found.is_need && found.holds_at.is_none())?;
        let evaluations = found.evaluations.iter().filter(|_| !observed.scenario().is_one_job());
        let spare = evaluations.filter(|one| is_mostly_idle(&one.runs));
        let at = observed.simulated(spare.min_by_key(|one| one.agent_count)?)?;
        Some(Focus { limit: Some(limit_of_search(observed)?), ..Focus::new(observed, at, Standing::Fails)? })
            .filter(|focus| !focus.is_of_utilization())
    }

    /// The stated load that fails. Fewer agents than another listed count that suffices are no failure.
    pub(crate) fn of_failure(observed: &'a Observed<'a>) -> Option<Focus<'a>> {
        let sizes = observed.counts().map(|counts| &counts.sizes).filter(|sizes| sizes.grows);
        let focus = match sizes.and_then(|sizes| sizes.beyond()) {
            Some(size) => {
                let at = observed.stated.iter().find(|one| one.agent_count == size.agent_count())?;
                Focus::judged(observed, at.clone(), &size.judgement)
            }
            None => Focus::of_stated_load(observed),
        };
        focus.filter(|focus| focus.standing == Standing::Fails)
    }

    pub(super) fn of_stated_load(observed: &'a Observed<'a>) -> Option<Focus<'a>> {
        Focus::judged(observed, observed.at_stated_load()?, observed.answer.judgement.as_ref()?)
    }

    fn judged(observed: &'a Observed<'a>, at: Simulated<'a>, judgement: &'a Judgement) -> Option<Focus<'a>> {
        let exceeded = judgement.exceeded().filter(|check| !check.limit.holds(check.value.mean));
        let fails = exceeded.is_some() || judgement.support() == Support::Unsupported;
        let focus = Focus::new(observed, at, if fails { Standing::Fails } else { Standing::Holds })?;
        let focus = (!has_no_arithmetic(judgement)).then(|| Focus {
            limit: exceeded.map(|check| check.limit.clone()),
            violations: &judgement.violations,
            bottleneck: judgement.bottleneck.clone().map(|one| one.queue).or(judgement.most_utilized.clone()),
            ..focus
        })?;
        Some(focus.in_event(judgement.bottleneck.as_ref()))
    }

    /// Turns to the event in which the requirement fails, if it does so in one. Only the runs with the event show its `bottleneck`.
    fn in_event(self, bottleneck: Option<&Bottleneck>) -> Focus<'a> {
        let scenario = self.scenario();
        let of_limit = self.limit.as_ref().and_then(|limit| {
            let worst = worst_part(self.at.runs, limit, &scenario.ceiling.limits);
            Some(worst.and_then(|worst| worst.part.period))
                .filter(|own| is_in_event(scenario, limit, own.as_ref()))
        });
        let period = match self.violations.first() {
            Some(first) => first.is_of_event().then(|| first.part().period),
            None => of_limit,
        };
        let Some(period) = period else { return self };
        if let Some(Bottleneck { queue, .. }) = bottleneck {
            let at = self.observed.as_written(self.at.clone());
            let measured = Measured(at.runs);
            // A fallback serves only in the event, so only runs with the event show its demand.
            let is_in_source =
                self.source.resource(&queue.resource.id).is_some_and(|used| used.offered_ratio > 0.0);
            let light = Measured(self.observed.runs_as_written(&self.observed.answer.basis.light_runs));
            let source = if is_in_source {
                self.source
            } else if light.has_ended() {
                light
            } else {
                measured
            };
            return Focus { measured, at, source, bottleneck: Some(queue.clone()), ..self };
        }
        let mut periods = self.measured.figures(None).flat_map(|run| &run.queues().periods).map(|one| &one.0);
        let event = period.or_else(|| periods.find(|one| one.is_of_event()).cloned());
        let group = self.limit.as_ref().and_then(|limit| limit.of.as_ref());
        let Some(kind) = group.filter(|group| !group.is_period) else { return Focus { event, ..self } };
        let mut queues = queue_loads(self.at.runs);
        queues.retain(|queue| may_use(scenario, kind.index, &queue.resource.id));
        Focus { event, bottleneck: QueueLoad::fullest(&queues).cloned(), ..self }
    }

    fn of_edge(observed: &'a Observed<'a>) -> Option<Focus<'a>> {
        let Some(found) = observed.found() else {
            let sizes = &observed.counts()?.sizes;
            let focus = Focus::of_stated_load(observed)?;
            let exceeded = sizes.beyond()?.judgement.exceeded()?;
            let standing = Standing::Edge {
                factor: sizes.ceiling()? / f64::from(focus.at.agent_count),
                error_ratio: 0.0,
            };
            return Some(Focus { standing, limit: Some(exceeded.limit.clone()), ..focus });
        };
        let estimate =
            found.estimate.filter(|estimate| found.violation().is_none() && estimate.mean > 0.0)?;
        let nearest = found.best_near(estimate.mean)?;
        let error_ratio = estimate.half_width.unwrap_or(0.0) / estimate.mean;
        let standing = Standing::Edge { factor: estimate.mean / nearest.value, error_ratio };
        let focus = Focus::new(observed, observed.simulated(nearest)?, standing)?;
        let queues = queue_loads(focus.at.runs);
        let bottleneck = found.named_bottleneck();
        let named = queues
            .into_iter()
            .find(|queue| bottleneck.as_ref().is_some_and(|one| one.queue.resource.id == queue.resource.id));
        let violations = match &found.broke_first {
            Some(Criterion::Violation(one)) if one.metric().is_some() => std::slice::from_ref(&**one),
            _ => &[],
        };
        let limit = limit_of_search(observed);
        Some(
            Focus { limit, violations, bottleneck: named.or(focus.bottleneck), ..focus }
                .in_event(bottleneck.as_ref()),
        )
    }

    /// The last runs of a search without an estimate, unless a stated load says more.
    fn of_end_of_search(observed: &'a Observed<'a>) -> Option<Focus<'a>> {
        let found = observed.found().filter(|_| observed.asks_for_ceiling())?;
        let fails = found.holds_at.is_none() || found.violation().is_some();
        let focus = Focus::new(
            observed,
            observed.at_ceiling()?,
            if fails { Standing::Fails } else { Standing::Holds },
        )?;
        Some(Focus {
            limit: limit_of_search(observed).filter(|_| found.holds_at.is_none()),
            violations: found.check().map_or(&[], |check| &check.judgement.violations),
            ..focus
        })
    }

    fn new(observed: &'a Observed<'a>, at: Simulated<'a>, standing: Standing) -> Option<Focus<'a>> {
        let measured = Some(Measured(at.runs)).filter(|runs| runs.load().is_some())?;
        let light = Some(Measured(&observed.answer.basis.light_runs)).filter(|runs| runs.has_ended());
        // Timeouts that do not depend on the load show better in the larger sample.
        let light = light.filter(|runs| {
            !runs.has_timeouts() || 2.0 * runs.failed_ratio(None) < measured.failed_ratio(None)
        });
        let source = Some(measured)
            .filter(|runs| shows_demands(observed, *runs))
            .or_else(|| heaviest_typical(observed))
            .or(light);
        let bottleneck = QueueLoad::fullest(&queue_loads(at.runs)).cloned();
        Some(Focus {
            observed,
            at,
            measured,
            source: source.unwrap_or(measured),
            standing,
            limit: None,
            violations: &[],
            bottleneck,
            event: None,
        })
    }

    /// The nearest runs beyond an edge. They show the cause of a sudden collapse.
    pub(super) fn beyond(&self) -> Option<Focus<'a>> {
        let found = self.observed.found().filter(|_| matches!(self.standing, Standing::Edge { .. }))?;
        let at = self
            .observed
            .simulated(found.evaluations.iter().find(|one| Some(one.value) == found.breaks_at)?)?;
        let is_as_written = self.at.runs.iter().all(|run| run.summary.without_events.is_none());
        let at =
            if is_as_written && self.scenario().has_events() { self.observed.as_written(at) } else { at };
        Some(Focus { measured: Some(Measured(at.runs)).filter(|runs| runs.has_ended())?, at, ..self.clone() })
    }

    pub(crate) fn scenario(&self) -> &'a Scenario {
        self.observed.scenario()
    }

    /// Whether work waits for the resource with this `id` because it is down, and not because it is full.
    pub(super) fn is_stalled(&self, id: &ResourceId) -> bool {
        let is_own = |target: &FaultTarget| match id {
            ResourceId::Pool { name, .. } => target.resource() == Some(name),
            _ => id.server().is_some_and(|server| target.covers_server(&server.to_string())),
        };
        let mut outages = self.scenario().faults.iter().filter(|one| one.effect.is_outage() && !one.is_event);
        outages.any(|fault| is_own(&fault.target))
            && self.measured.resource(id).is_none_or(|used| used.offered_ratio < SPARE_RATIO_MAX)
    }

    /// The metric of the requirement that is violated.
    pub(super) fn metric(&self) -> Option<MetricKey> {
        self.limit
            .as_ref()
            .and_then(Limit::figure)
            .or_else(|| self.violations.iter().find_map(Violation::metric))
    }

    /// Whether failed requests violate a requirement.
    pub(crate) fn is_of_losses(&self) -> bool {
        matches!(self.metric(), Some(MetricKey::GivenUp | MetricKey::Lost | MetricKey::Rejected))
            || self.violations.iter().any(|one| matches!(one, Violation::Failed(..)))
    }

    pub(crate) fn is_of_utilization(&self) -> bool {
        self.limit.as_ref().is_some_and(|limit| limit.limited.is_utilization())
    }

    /// Whether what is violated follows from the load on the resources, so that a sum can differ from it.
    pub(crate) fn is_of_load(&self) -> bool {
        use MetricKey::*;
        let has_own_cause = |one: &Violation| {
            matches!(one, Violation::Outage { .. } | Violation::Stranded | Violation::BeyondPeak(_))
        };
        let is_of_queues = |metric: MetricKey| {
            metric.is_of_latency()
                || metric.name().contains("wait_s_")
                || matches!(metric, Throughput | LateRatio | LateStarts | BacklogLate)
        };
        !self.violations.iter().any(has_own_cause)
            && (self.is_of_losses() || self.is_of_utilization() || self.metric().is_none_or(is_of_queues))
    }

    /// The load of the runs, if a reader could not tell it from the `sum`.
    pub(super) fn unnamed_load(&self, sum: &Sum) -> Option<Load> {
        let is_open =
            matches!(sum, Sum::Utilization { clients: None, .. }) && self.scenario().grows_with_agents();
        let is_of_key = matches!(self.at.load.axis, Axis::Key { .. }) && !matches!(sum, Sum::Capacity { .. });
        let has_terms = matches!(sum, Sum::Utilization { terms: Some(_), .. });
        let is_lighter =
            (has_terms || self.observed.hopeless().is_some()) && !self.observed.is_stated(&self.at);
        (is_open && self.at.load.axis.is_count() || is_of_key || is_lighter)
            .then(|| Load { agent_count: None, ..self.at.load.clone() })
    }
}

/// The stated load that fails, or that is too near a limit for a yes. Of several, it is the first beyond the ceiling.
pub(crate) fn failing_load(observed: &Observed<'_>) -> Option<Load> {
    let sizes = observed.counts().map(|counts| &counts.sizes).filter(|sizes| sizes.grows);
    let (at, fails) = match sizes.and_then(|sizes| sizes.beyond()) {
        Some(size) => {
            let at = observed.stated.iter().find(|one| one.agent_count == size.agent_count())?;
            (at.clone(), needs_change(&size.judgement))
        }
        None => {
            let is_refused = observed.answer.verdict == Support::Unsupported;
            (observed.at_stated_load()?, is_refused || needs_change(observed.answer.judgement.as_ref()?))
        }
    };
    (fails && !is_of_table(observed.scenario())).then_some(at.load)
}

/// Whether the runs fail, or come so near a limit that they may.
pub(crate) fn needs_change(judgement: &Judgement) -> bool {
    !judgement.violations.is_empty()
        || judgement.exceeded().is_some()
        || matches!(judgement.doubt, Some(Doubt::NearSaturation | Doubt::NoSteadyState))
}

fn is_mostly_idle(runs: &[RunResult]) -> bool {
    queue_loads(runs).iter().all(|queue| queue.resource.utilization < SPARE_RATIO_MAX)
}

/// The CPU times of an imported table only stand for its rows.
fn is_of_table(scenario: &Scenario) -> bool {
    scenario.origin.written.table.is_some() && scenario.recording.is_none()
}

fn has_no_arithmetic(judgement: &Judgement) -> bool {
    let never_ends = |one: &Violation| {
        matches!(one, Violation::Deadlock(_) | Violation::Runaway(_) | Violation::Stuck { .. })
    };
    let is_too_short =
        matches!(judgement.doubt, Some(Doubt::TooShort { .. })) && judgement.support() == Support::Unknown;
    is_too_short || judgement.violations.iter().any(never_ends)
}

fn limit_of_search(observed: &Observed<'_>) -> Option<Limit> {
    match observed.found()?.broke_first.clone()? {
        Criterion::Limit(limit) => Some(limit),
        Criterion::Violation(_) => None,
    }
}

/// A route passes on the calls that a saturated model rejects, which would hide that part of its demand.
pub(crate) fn shows_demands(observed: &Observed<'_>, runs: Measured<'_>) -> bool {
    let passes_calls_on = !observed.loaded.file.route.is_empty()
        && runs.has_saturated_model()
        && runs.mean(MetricKey::ProviderRefusals) > 0.0;
    runs.is_healthy() && !passes_calls_on
}

/// Another value of a searched key may change the demands, so only a search over the load counts.
fn heaviest_typical<'a>(observed: &'a Observed<'a>) -> Option<Measured<'a>> {
    let found = observed
        .found()
        .filter(|_| observed.search.as_ref().is_some_and(|search| observed.is_load(&search.axis)));
    let lower = observed.over_rate.as_ref().map(|search| search.found);
    let searched =
        found.into_iter().chain(lower).flat_map(|found| &found.evaluations).map(|one| &one.runs[..]);
    let all = observed.stated.iter().map(|one| one.runs).chain(searched).map(Measured);
    let hz = |runs: &Measured<'_>| runs.mean(MetricKey::Throughput);
    let typical: Vec<Measured<'a>> = all.filter(|runs| shows_demands(observed, *runs)).collect();
    let highest_hz = typical.iter().map(hz).reduce(f64::max)?;
    // The heaviest is often a single short run, which has held because its work was light by chance.
    let heavy = typical.into_iter().filter(|runs| hz(runs) >= HEAVY_RATIO_MIN * highest_hz);
    heavy.max_by_key(|runs| runs.0.iter().map(|run| run.judged().counts.completed).sum::<u64>())
}
