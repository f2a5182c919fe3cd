//! Decides which outcomes apply to a problem: by the bits of their signatures or, for generated queries, by the cosine.

use ceiling_core::random::QueryMix;
use ceiling_outcome::{Outcome, Policy, Ranking};

use super::facts::Facts;
use super::first_expiries::FirstExpiries;
use super::{Packet, Problem};

/// A policy, and the measure of similarity to which its threshold refers.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Matcher {
    pub(crate) policy: Policy,
    line: Option<Line>,
    first_expiries: FirstExpiries,
    pub(crate) facts: Facts,
}

/// The line on which generated queries lie.
#[derive(Clone, Copy, Debug)]
struct Line {
    mix: QueryMix,
    /// The largest distance at which two queries match.
    radius: f64,
}

/// An instant, as one holder of outcomes knows it.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Moment {
    pub(crate) now_ns: u64,
    /// The holder has received the invalidations up to this instant.
    pub(crate) heard_ns: u64,
}

impl Moment {
    /// The moment of a holder that has received all invalidations.
    #[inline(always)]
    pub(crate) fn informed(now_ns: u64) -> Moment {
        Moment { now_ns, heard_ns: now_ns }
    }

    /// The moment of a holder that has received none.
    #[inline(always)]
    pub(crate) fn uninformed(now_ns: u64) -> Moment {
        Moment { now_ns, heard_ns: 0 }
    }
}

/// The fraction of its score that an outcome loses at the largest distance, so that the nearest of equal outcomes wins.
const TIE_BREAK_RATIO: f64 = 1e-6;

impl Matcher {
    /// Compares signatures, or the queries of `mix` if there is one.
    pub(crate) fn new(policy: Policy, mix: Option<QueryMix>) -> Self {
        Matcher {
            policy,
            line: mix.map(|mix| Line { mix, radius: mix.radius_at_cosine(policy.similarity_min) }),
            first_expiries: FirstExpiries::default(),
            facts: Facts::default(),
        }
    }

    /// The same matcher, with early expiries in the warm-up, and with facts that may invalidate outcomes.
    pub(crate) fn with_expiries(self, first_expiries: FirstExpiries, facts: Facts) -> Self {
        Matcher { first_expiries, facts, ..self }
    }

    /// Whether `packet` has not expired, and its holder knows of no invalidation.
    #[inline(always)]
    pub(crate) fn is_alive(&self, packet: &Packet, Moment { now_ns, heard_ns }: Moment) -> bool {
        self.policy.is_alive(packet, now_ns)
            && self.first_expiries.of(packet).is_none_or(|at_ns| now_ns < at_ns)
            && self.facts.invalidation_ns(packet).is_none_or(|at_ns| heard_ns < at_ns)
    }

    /// The first instant at which `packet` is not [alive](Matcher::is_alive) for an informed holder.
    pub(crate) fn expires_at_ns(&self, packet: &Packet) -> u64 {
        let late_ns = packet.emitted_at_ns().saturating_add(self.policy.time_to_live_ns.unwrap_or(u64::MAX));
        [self.first_expiries.of(packet), self.facts.invalidation_ns(packet)]
            .into_iter()
            .flatten()
            .fold(late_ns, u64::min)
    }

    /// The same matcher, for a store of `capacity` outcomes.
    pub(crate) fn with_capacity(self, capacity: usize) -> Self {
        Matcher { policy: Policy { capacity, ..self.policy }, ..self }
    }

    /// The largest distance at which two queries match; `None` if signatures decide.
    #[inline]
    pub(crate) fn radius(&self) -> Option<f64> {
        self.line.map(|line| line.radius)
    }

    /// The score of `packet` for `problem`; `None` if it is too different or has expired.
    #[inline(always)]
    pub(crate) fn score(&self, packet: &Packet, problem: Problem, moment: Moment) -> Option<f64> {
        match &self.line {
            None => self
                .policy
                .score(packet, problem.signature, moment.now_ns)
                .filter(|_| self.is_alive(packet, moment)),
            Some(line) => self.score_query(line, packet, problem, moment),
        }
    }

    fn score_query(&self, line: &Line, packet: &Packet, problem: Problem, moment: Moment) -> Option<f64> {
        let distance = (packet.problem().position() - problem.position()).abs();
        (distance <= line.radius && self.is_alive(packet, moment)).then(|| self.score_at(packet, distance))
    }

    /// The score of a live `packet` for a query at this `distance`, which is within the radius.
    #[inline(always)]
    pub(super) fn score_at(&self, packet: &Packet, distance: f64) -> f64 {
        self.line.as_ref().map_or(0.0, |line| {
            let factor = self.policy.similarity_factor(self.weighted_cosine(line, distance));
            packet.merit() * factor * (1.0 - TIE_BREAK_RATIO * distance / (line.radius + 1.0))
        })
    }

    /// The cosine of two queries, as far as it affects a reuse; `None` if signatures decide.
    pub(super) fn cosine(&self, one: Problem, other: Problem) -> Option<f64> {
        self.line.as_ref().map(|line| self.weighted_cosine(line, (one.position() - other.position()).abs()))
    }

    /// The cosine takes long to compute, and has no effect without a weight.
    fn weighted_cosine(&self, line: &Line, distance: f64) -> f64 {
        if self.policy.similarity_weight == 0.0 { 1.0 } else { line.mix.cosine(distance) }
    }

    /// Adds `packet` to `ranking` if it is among the best for `problem`.
    #[inline(always)]
    pub(crate) fn consider(
        &self,
        ranking: &mut Ranking<Packet>,
        packet: &Packet,
        problem: Problem,
        moment: Moment,
    ) {
        if let Some(score) = self.score(packet, problem, moment)
            && ranking.admits(score, packet.number(), self.policy.top_k)
        {
            ranking.offer(score, packet, self.policy.top_k);
        }
    }
}
