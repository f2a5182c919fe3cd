//! Chooses the model for an attempt among the deployments of its route.

use ceiling_core::kernel::SimTime;
use ceiling_core::random::{Stream, mixed, uniform};

use super::breaker::{Breaker, Outcome};
use crate::swarm::behavior::models::Models;
use crate::swarm::behavior::routes::{Balancing, Deployment, Route};

/// The load balancers and circuit breakers of a run.
pub(super) struct Balancer {
    /// By model.
    breakers: Vec<Option<Breaker>>,
    /// By route and deployment: the credit of smooth weighted round robin.
    credits: Vec<Vec<f64>>,
}

/// An attempt that needs a model.
#[derive(Clone, Copy, Debug)]
pub(super) struct Choice {
    pub(super) now: SimTime,
    pub(super) route: u16,
    /// The random key of the call, or of its context for a sticky route.
    pub(super) key: u64,
    /// The number of earlier attempts of the call on this route.
    pub(super) attempt: u16,
    pub(super) tried: Tried,
}

/// The deployments of a route that a call has tried, as one bit for each position.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Tried {
    /// Those of the current round, in which each gets one attempt.
    round: u64,
    /// Those whose quotas can never admit the call.
    oversized: u64,
}

impl Tried {
    /// Adds an attempt at `model` that got no answer.
    pub(super) fn add(&mut self, route: &Route, model: u16, is_oversized: bool) {
        let bit = 1 << route.deployments.iter().position(|one| one.model == model).unwrap_or(0);
        self.oversized |= if is_oversized { bit } else { 0 };
        let is_round_over =
            (self.round | self.oversized | bit).count_ones() as usize == route.deployments.len();
        // A new round starts with another deployment than the last.
        self.round = if is_round_over { bit } else { self.round | bit };
    }

    /// Whether no deployment can ever admit the call.
    pub(super) fn is_hopeless(self, route: &Route) -> bool {
        self.oversized.count_ones() as usize == route.deployments.len()
    }
}

impl Balancer {
    pub(super) fn new(models: &Models) -> Balancer {
        Balancer {
            breakers: models.list.iter().map(|model| model.breaker.map(Breaker::new)).collect(),
            credits: models.routes.iter().map(|route| vec![0.0; route.deployments.len()]).collect(),
        }
    }

    /// The instant from which some model of the route may be called.
    #[inline]
    pub(super) fn blocked_until(&self, route: &Route) -> SimTime {
        let instants = route.deployments.iter().map(|deployment| blocked_until(&self.breakers, deployment));
        instants.min().unwrap_or(SimTime::ZERO)
    }

    /// Picks a model. If all breakers are open, returns the one that would have been picked otherwise. `load` returns a
    /// model's calls in progress.
    #[inline]
    pub(super) fn choose(&mut self, route: &Route, choice: Choice, load: impl Fn(u16) -> f64) -> u16 {
        if let [only] = route.deployments[..] {
            return only.model;
        }
        let breakers = &self.breakers;
        let rank = |(position, deployment): (usize, &Deployment)| {
            let has = |bits: u64| bits >> position & 1 == 1;
            [
                blocked_until(breakers, deployment) > choice.now,
                has(choice.tried.oversized),
                has(choice.tried.round),
            ]
        };
        let best = route.deployments.iter().enumerate().map(rank).min();
        let candidates = || route.deployments.iter().enumerate().filter(|one| Some(rank(*one)) == best);
        let draw = mixed(Stream::DEPLOYMENT.draw(choice.key), choice.attempt.into());
        // Each deployment draws an exponential time, and the first wins. So a sticky context moves only if its own
        // deployment is unavailable.
        let ticket = |one: &Deployment| -libm::log(uniform(mixed(draw, one.model.into()))) / one.weight;
        let credits = &mut self.credits[usize::from(choice.route)];
        if route.balancing == Balancing::RoundRobin {
            candidates().for_each(|(index, one)| credits[index] += one.weight);
        }
        let score = |(index, one): (usize, &Deployment)| match route.balancing {
            Balancing::Random | Balancing::Sticky => [ticket(one), 0.0],
            Balancing::RoundRobin => [-credits[index], 0.0],
            Balancing::LeastBusy => [load(one.model) / one.weight, ticket(one)],
        };
        let scored = candidates().map(|candidate| (score(candidate), candidate.0));
        let (_, index) =
            scored.reduce(|best, one| if one.0 < best.0 { one } else { best }).unwrap_or_default();
        if route.balancing == Balancing::RoundRobin {
            credits[index] -= candidates().map(|(_, one)| one.weight).sum::<f64>();
        }
        route.deployments[index].model
    }

    #[inline]
    pub(super) fn on_attempt(&mut self, now: SimTime, model: u16) {
        if let Some(breaker) = &mut self.breakers[usize::from(model)] {
            breaker.on_attempt(now);
        }
    }

    #[inline]
    pub(super) fn on_outcome(&mut self, now: SimTime, model: u16, began_at: SimTime, outcome: Outcome) {
        if let Some(breaker) = &mut self.breakers[usize::from(model)] {
            breaker.on_outcome(now, began_at, outcome);
        }
    }
}

#[inline]
fn blocked_until(breakers: &[Option<Breaker>], deployment: &Deployment) -> SimTime {
    breakers[usize::from(deployment.model)].as_ref().map_or(SimTime::ZERO, Breaker::blocked_until)
}
