//! Sizes the limits that a load exceeds, from the demands of its requests.

use std::collections::BTreeMap;

use ceiling_core::metrics::{Overhead, ResourceId, SizeUnit, StatedLoad};
use ceiling_experiment::analysis::round_up;
use ceiling_search::judge::measured::Measured;
use ceiling_search::judge::{Judgement, allowed_utilization};
use ceiling_search::search::what_if::VariantRuns;

use super::Change;
use crate::answer::why::focus::{Focus, Standing};
use crate::answer::{Demand, GapCause};

/// A limit gets this multiple of what the load needs, so that noise does not decide.
const MARGIN_FACTOR: f64 = 1.08;
/// No limit is sized for a higher utilization, because queues grow fast above it.
const UTILIZATION_MAX: f64 = 0.9;
/// A limit that was not enough grows by this factor, and by its square after that.
const STEP_FACTOR: f64 = 1.5;

/// The factors by which the limits of a scenario have been raised.
pub(super) struct Sizes<'a> {
    focus: &'a Focus<'a>,
    /// The resource whose queue has caused the gap.
    culprit: Option<ResourceId>,
    factors: Vec<(ResourceId, f64)>,
    tried: Vec<Change>,
}

impl<'a> Sizes<'a> {
    /// Returns `None` if nothing fails, and the gap is only the queue of the bottleneck. Then more of that closes no gap.
    pub(super) fn of(focus: &'a Focus<'a>, cause: Option<&GapCause>) -> Option<Sizes<'a>> {
        let culprit = match cause.and_then(GapCause::overhead) {
            Some(Overhead::Queue(id)) => Some(id.clone()),
            _ => None,
        };
        let bottleneck = focus.bottleneck.as_ref().map(|queue| &queue.resource.id);
        let is_elsewhere =
            culprit.as_ref().is_some_and(|id| Some(id) != bottleneck && !matches!(id, ResourceId::Agents(_)));
        let can_help = focus.is_of_load() && !matches!(cause, Some(GapCause::Component { .. }));
        (can_help && (focus.standing == Standing::Fails || is_elsewhere)).then(|| Sizes {
            focus,
            culprit,
            factors: Vec::new(),
            tried: Vec::new(),
        })
    }

    /// The next sizes to try, after the `last` runs have not been enough.
    pub(super) fn next_change(&mut self, last: Option<&(VariantRuns, Judgement)>) -> Option<Change> {
        if let Some(fewer) = self.fewer_agents().filter(|change| !self.tried.contains(change)) {
            self.tried.push(fewer.clone());
            return Some(fewer);
        }
        let step = libm::pow(STEP_FACTOR, self.tried.len().max(1) as f64);
        if self.factors.is_empty() {
            self.raise_to_demands();
        } else {
            self.raise(self.obstacle(last?)?, step);
        }
        if self.factors.is_empty() {
            self.raise(
                self.culprit.clone().or_else(|| Some(self.focus.bottleneck.as_ref()?.resource.id.clone()))?,
                step,
            );
        }
        let change = Some(self.change())
            .filter(|change| *change != Change::default() && !self.tried.contains(change))?;
        self.tried.push(change.clone());
        Some(change)
    }

    /// Workers that flood a limit with a backlog lose its jobs. This is the count that the limit just keeps busy.
    fn fewer_agents(&self) -> Option<Change> {
        let all = Some(self.focus)
            .filter(|focus| focus.scenario().is_one_job() && focus.is_of_losses())
            .map(Demand::all)?;
        let agents = all.iter().find(|demand| demand.resource.is_of_agents())?;
        let ratio = Some(all[0].capacity_hz() / agents.capacity_hz()).filter(|ratio| *ratio < 1.0)?;
        let count = (UTILIZATION_MAX * MARGIN_FACTOR * ratio * f64::from(self.focus.at.agent_count)) as u32;
        Some(Change { settings: Vec::new(), agent_count: Some(count.max(1)) })
    }

    fn raise_to_demands(&mut self) {
        let focus = self.focus;
        let ceiling = focus.observed.answer.ceiling;
        if focus.standing != Standing::Fails {
            return;
        }
        if let Some(need) =
            ceiling.value.filter(|need| focus.observed.answer.is_need && *need > focus.at.agent_count.into())
        {
            let count = MARGIN_FACTOR * (need + ceiling.half_width.unwrap_or(0.0));
            return self.raise(ResourceId::Agents(None), count / f64::from(focus.at.agent_count));
        }
        for demand in Demand::all(focus) {
            let level = allowed_utilization(focus.scenario(), &demand.resource).min(UTILIZATION_MAX);
            let rate_hz = demand.peak_ratio * self.rate_hz();
            let utilization = rate_hz / demand.capacity_hz() * self.lasting_factor(&demand.resource.id);
            if MARGIN_FACTOR * utilization > level && (utilization > level || focus.is_of_utilization()) {
                self.raise(demand.resource.id, MARGIN_FACTOR * utilization / level);
            }
        }
    }

    /// The requests per second that the load brings if nothing waits, or that its deadline asks for.
    fn rate_hz(&self) -> f64 {
        let deadline = self.focus.scenario().workload.backlog.and_then(|backlog| backlog.deadline);
        match self.focus.measured.load() {
            Some(StatedLoad::Rate { peak_hz }) => peak_hz,
            Some(StatedLoad::Clients { count, think_s }) => {
                count / (self.focus.source.own_latency_s() + think_s)
            }
            Some(StatedLoad::Jobs { count }) => deadline.map_or(0.0, |time| count / time.as_s()),
            None => 0.0,
        }
    }

    /// The extra work and the imbalance that stay when no queue is left.
    fn lasting_factor(&self, id: &ResourceId) -> f64 {
        let Some(used) = self.focus.source.resource(id) else { return 1.0 };
        let lasting = used.extra.iter().filter(|(cause, _)| !matches!(cause, Overhead::Queue(_)));
        used.imbalance * (1.0 + lasting.map(|(_, ratio)| ratio).sum::<f64>() / used.own_ratio())
    }

    /// The resource that has kept a change from working.
    fn obstacle(&self, (done, judgement): &(VariantRuns, Judgement)) -> Option<ResourceId> {
        let exceeded = judgement
            .exceeded()
            .and_then(|check| check.behind().map(|one| &one.queue).or(check.queue.as_ref()));
        let rejecting = Measured(&done.runs).losses().into_iter().find_map(|(cause, _)| match cause {
            Overhead::Queue(id) => Some(id),
            _ => None,
        });
        let bottleneck = judgement.most_utilized.as_ref().map(|queue| queue.resource.id.clone());
        exceeded.map(|queue| queue.resource.id.clone()).or(rejecting).or(self.culprit.clone()).or(bottleneck)
    }

    fn raise(&mut self, id: ResourceId, factor: f64) {
        let before = self.factors.iter().rfind(|(known, _)| *known == id).map_or(1.0, |(_, factor)| *factor);
        // A small whole number has been rounded up by more than a step.
        let written = self.written(&id).map_or(f64::NAN, |(_, value)| value);
        let before = if before > 1.0 { before.max((before * written).ceil() / written) } else { before };
        self.factors.extend(factor.is_finite().then_some((id, before * factor)));
    }

    /// The key that sizes a resource, with its value.
    fn written(&self, id: &ResourceId) -> Option<(String, f64)> {
        let file = &self.focus.observed.loaded.file;
        let size = file.keys().size_of(self.focus.observed.topology, id)?;
        Some((file.keys().flag_key(&size.path), size.text.parse().ok()?))
    }

    fn change(&self) -> Change {
        let scenario = self.focus.scenario();
        let has_free_count = !scenario.grows_with_agents() && !scenario.agents.are_as_needed();
        let mut values = BTreeMap::new();
        let mut agent_count = None;
        for (id, factor) in &self.factors {
            if let Some((key, value)) = self.written(id) {
                let is_money =
                    self.focus.measured.resource(id).is_some_and(|used| used.size.unit == SizeUnit::Money);
                let raised = values.entry(key).or_insert(value);
                *raised = round_up(factor * value, !is_money).max(*raised);
            } else if has_free_count && matches!(id, ResourceId::Agents(_) | ResourceId::Workers) {
                agent_count = agent_count
                    .max(Some(round_up(factor * f64::from(self.focus.at.agent_count), true) as u32));
            }
        }
        Change {
            settings: values.into_iter().map(|(key, value)| format!("{key}={value}")).collect(),
            agent_count,
        }
    }
}
