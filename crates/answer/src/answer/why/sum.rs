//! The arithmetic that a user can check: what one request demands of the bottleneck, against its size.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Figures, MetricKey, ModelUse, Server, StatedLoad};
use ceiling_experiment::run::QueueLoad;
use ceiling_experiment::run::queues::IDLE_RATIO;
use ceiling_model::swarm::Headcount;
use ceiling_search::judge::allowed_utilization;
use ceiling_search::judge::measured::{Measured, mean};

use super::demand::Demand;
use super::focus::{Focus, Standing};
use super::terms::Terms;

/// The sum that answers the question of a verdict. `level` is the utilization that the requirements allow.
#[derive(Clone, Debug)]
#[expect(missing_docs, reason = "each variant describes its fields")]
pub enum Sum {
    /// The size ÷ the demand is the highest rate, which these `clients` send. Phases raise the stated rate
    /// by `peak_factor`.
    #[non_exhaustive]
    Capacity { demand: Demand, level: f64, clients: Option<Clients>, peak_factor: Option<f64> },
    /// The rate × the demand is the agents that are needed.
    #[non_exhaustive]
    Agents { demand: Demand, level: f64, rate_hz: f64, is_peak: bool },
    /// The rate × the demand ÷ the size is the utilization, if any resource has a limit. With streams or a timetable, its `terms`
    /// add up to that.
    #[non_exhaustive]
    Utilization {
        demand: Option<Demand>,
        level: f64,
        rate_hz: f64,
        is_peak: bool,
        clients: Option<Clients>,
        terms: Option<Terms>,
    },
    /// The jobs × the demand ÷ the size is the time for a backlog. Further arrivals leave `spare_ratio` of the size. With
    /// the demand on agents, a `deadline` in seconds gives the agents that are needed.
    #[non_exhaustive]
    Backlog { demand: Demand, job_count: f64, spare_ratio: f64, deadline: Option<(Box<Demand>, f64)> },
    /// What a request sends to a self-hosted model. No division gives the capacity of its batches and its KV cache.
    #[non_exhaustive]
    Calls { calls: Calls },
}

/// How often each client or agent has a request.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Clients {
    /// Their number in the runs.
    pub count: f64,
    /// The time from one request to the next.
    pub cycle_s: f64,
    /// The pause within that time.
    pub pause_s: f64,
    /// The agents for each client.
    pub agents_each: f64,
    /// Whether they are the users of a recording.
    pub are_recorded: bool,
}

/// The calls of one request to one model.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Calls {
    /// The name of the model.
    pub model: String,
    /// The answered calls, if the runs count them.
    pub count: Option<f64>,
    /// Their input tokens, cached or not.
    pub input_tokens: f64,
    /// Their output tokens.
    pub output_tokens: f64,
}

impl Sum {
    const EMPTY: Sum = Sum::Utilization {
        demand: None,
        level: 1.0,
        rate_hz: 0.0,
        is_peak: false,
        clients: None,
        terms: None,
    };

    pub(super) fn of(focus: &Focus<'_>) -> Option<Sum> {
        if !focus.source.has_ended() {
            return Some(Sum::EMPTY);
        }
        let bottleneck = focus.bottleneck.as_ref().filter(|queue| queue.resource.utilization >= IDLE_RATIO);
        if let Some(server) = bottleneck.and_then(|queue| queue.resource.hosting_server()) {
            let is_own = |calls: &Calls| *server == Server::Model(calls.model.clone());
            // The calls of a mean request would blend the kinds.
            let calls =
                Calls::all(focus.source).into_iter().find(is_own).filter(|_| !focus.scenario().has_streams());
            return calls.map(|calls| Sum::Calls { calls });
        }
        let is_open = matches!(focus.measured.load(), Some(StatedLoad::Rate { .. }));
        let needs_terms = |queue: &&QueueLoad| Terms::are_needed(focus.scenario(), &queue.resource.id);
        if focus.scenario().has_streams() || is_open && bottleneck.as_ref().is_some_and(needs_terms) {
            return bottleneck
                .and_then(|queue| Sum::of_terms(focus, queue))
                .or(focus.is_of_losses().then_some(Sum::EMPTY));
        }
        let demand = match bottleneck {
            Some(queue) => Some(Demand::of(focus, queue)?),
            None => None,
        };
        let is_edge = matches!(focus.standing, Standing::Edge { .. })
            && focus.is_of_load()
            && focus.observed.is_load(&focus.at.load.axis);
        let of_edge = || match is_edge {
            true if focus.observed.answer.is_need => Sum::of_need(focus),
            true => Sum::of_ceiling(focus, demand.clone()?),
            false => None,
        };
        let sum = Sum::of_backlog(focus).or_else(of_edge).or_else(|| Sum::of_load(focus, demand));
        // Failures have a cause even if no resource is in use.
        sum.or(focus.is_of_losses().then_some(Sum::EMPTY))
    }

    /// Whether there is nothing to multiply: no limit is in use, or no request has ended.
    pub fn is_empty(&self) -> bool {
        matches!(self, Sum::Utilization { demand: None, clients: None, .. })
    }

    /// The demand on the resource that the sum is about.
    pub fn demand(&self) -> Option<&Demand> {
        match self {
            Sum::Capacity { demand, .. } | Sum::Agents { demand, .. } | Sum::Backlog { demand, .. } => {
                Some(demand)
            }
            Sum::Utilization { demand, .. } => demand.as_ref(),
            Sum::Calls { .. } => None,
        }
    }

    fn of_terms(focus: &Focus<'_>, queue: &QueueLoad) -> Option<Sum> {
        let (terms, demand) = Terms::of(focus, queue)?;
        let level = allowed_utilization(focus.scenario(), &demand.resource);
        Some(Sum::Utilization {
            demand: Some(demand),
            level,
            rate_hz: terms.rate_hz(),
            is_peak: false,
            clients: None,
            terms: Some(terms),
        })
    }

    fn of_backlog(focus: &Focus<'_>) -> Option<Sum> {
        let backlog = focus.scenario().workload.backlog?;
        let all = Demand::all(focus);
        let demand = all.first()?.clone();
        let is_catching_up = focus.measured.mean(MetricKey::CaughtUp) > 0.0 && !focus.is_of_utilization();
        let spare_ratio = match focus.measured.load()? {
            StatedLoad::Jobs { .. } => 1.0,
            _ if is_catching_up => {
                1.0 - focus.scenario().workload.arrivals.rate_hz(focus.at.agent_count)? / demand.capacity_hz()
            }
            _ => return None,
        };
        let of_agents =
            all.into_iter().find(|one| one.resource.is_of_agents() && spare_ratio == 1.0).map(Box::new);
        let deadline = of_agents.zip(backlog.deadline.map(SimDuration::as_s).filter(|time_s| *time_s > 0.0));
        // No number of agents meets a deadline that another limit misses.
        let is_in_time = |time_s: f64| f64::from(backlog.job_count) <= time_s * demand.capacity_hz();
        let deadline = deadline.filter(|(_, time_s)| demand.resource.is_of_agents() || is_in_time(*time_s));
        (spare_ratio > 0.0).then_some(Sum::Backlog {
            demand,
            job_count: backlog.job_count.into(),
            spare_ratio,
            deadline,
        })
    }

    fn of_need(focus: &Focus<'_>) -> Option<Sum> {
        let scenario = focus.scenario();
        let StatedLoad::Rate { peak_hz } = focus.measured.load()? else { return None };
        let is_sized = |demand: &Demand| {
            let role = scenario.role_index(&demand.resource.id).map(|index| &scenario.roles[index]);
            demand.resource.is_of_agents()
                && role.is_none_or(|role| matches!(role.headcount, Headcount::Share(_)))
        };
        let demand = Demand::all(focus).into_iter().find(is_sized)?;
        let level = allowed_utilization(scenario, &demand.resource);
        let rate_hz = demand.peak_ratio * peak_hz;
        Some(Sum::Agents { demand, level, rate_hz, is_peak: scenario.peak_load().is_some() })
    }

    fn of_ceiling(focus: &Focus<'_>, demand: Demand) -> Option<Sum> {
        let scenario = focus.scenario();
        let arrivals = &scenario.workload.arrivals;
        let clients = match focus.measured.load()? {
            StatedLoad::Clients { count, think_s } => {
                Some(Clients::new(focus, count, focus.measured.latency_s() + think_s, think_s))
            }
            StatedLoad::Rate { .. } if !focus.at.load.axis.is_count() => None,
            StatedLoad::Rate { peak_hz } if arrivals.rate_hz(1) < arrivals.rate_hz(2) => {
                let count = f64::from(focus.at.agent_count);
                Some(Clients::new(focus, count, count / (demand.peak_ratio * peak_hz), 0.0))
            }
            _ => return None,
        };
        let level = allowed_utilization(scenario, &demand.resource);
        let peak_factor =
            scenario.peak_load().or(demand.peak.and(Some(1.0))).map(|load| demand.peak_ratio * load);
        Some(Sum::Capacity { demand, level, clients, peak_factor })
    }

    fn of_load(focus: &Focus<'_>, demand: Option<Demand>) -> Option<Sum> {
        let scenario = focus.scenario();
        let peak_ratio = demand.as_ref().map_or(1.0, |demand| demand.peak_ratio);
        let (rate_hz, clients) = match focus.measured.load()? {
            StatedLoad::Rate { peak_hz } if demand.is_some() || scenario.agents.are_as_needed() => {
                (peak_ratio * peak_hz, None)
            }
            StatedLoad::Clients { count, think_s } => {
                let cycle_s = Some(focus.source.own_latency_s()).filter(|time_s| *time_s > 0.0)? + think_s;
                (count / cycle_s, Some(Clients::new(focus, count, cycle_s, think_s)))
            }
            _ => return None,
        };
        let level = demand.as_ref().map_or(1.0, |demand| allowed_utilization(scenario, &demand.resource));
        rate_hz.is_normal().then(|| Sum::Utilization {
            demand,
            level,
            rate_hz,
            is_peak: scenario.peak_load().is_some() && peak_ratio == 1.0,
            clients,
            terms: None,
        })
    }
}

impl Clients {
    fn new(focus: &Focus<'_>, count: f64, cycle_s: f64, pause_s: f64) -> Clients {
        let agents_each = f64::from(focus.at.agent_count) / count;
        Clients { count, cycle_s, pause_s, agents_each, are_recorded: focus.scenario().recording.is_some() }
    }
}

impl Calls {
    /// The calls to each model that gets any.
    pub(crate) fn all(runs: Measured<'_>) -> Vec<Calls> {
        let of_model = |first: &ModelUse| {
            let uses = || runs.figures(None).flat_map(Figures::models).filter(|one| one.name == first.name);
            Calls {
                model: first.name.clone(),
                count: first.calls.map(|_| mean(uses().filter_map(|one| one.calls))),
                input_tokens: mean(
                    uses().map(|one| one.tokens.input + one.tokens.cache_read + one.tokens.cache_write),
                ),
                output_tokens: mean(uses().map(|one| one.tokens.output)),
            }
        };
        let all = runs.figures(None).take(1).flat_map(Figures::models).map(of_model);
        all.filter(|calls| calls.count != Some(0.0)).collect()
    }
}
