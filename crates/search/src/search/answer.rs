//! The one value that every command, chart, page and the Python module render.

use ceiling_scenario::Limit;

use crate::judge::{Basis, Doubt, Judgement, Outlook, Standing, Support};
use crate::search::{FoundCeiling, SizeJudgement, SizeVerdict, SupportedSizes};

/// What is known about one topology.
#[derive(Clone, Debug)]
pub struct Answer {
    /// Whether the topology supports `load`.
    pub verdict: Support,
    /// The agent count, or the value of the searched key, that the verdict is about.
    pub load: Option<f64>,
    /// The largest load within all limits or, if `is_need`, the fewest agents.
    pub ceiling: Bounds,
    /// The largest agent count that has held in the short search of a run. It rests on few runs, so it is none of the bounds.
    pub seen_count: Option<f64>,
    /// Whether the work is fixed, so that the question is how few agents are enough.
    pub is_need: bool,
    /// The load at which the bottleneck saturates.
    pub capacity: Option<f64>,
    /// The bottleneck, the checks and the caveats at `load`. `None` if that load was too large to simulate.
    pub judgement: Option<Judgement>,
    /// The throughput, the next limits and the needs: at the ceiling if it is known, and otherwise at `load`.
    pub outlook: Option<Outlook>,
    /// The ranges of the inputs, and the defaults that decide.
    pub basis: Basis,
}

/// What is known about a ceiling.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Bounds {
    /// The estimate.
    pub value: Option<f64>,
    /// The half-width of its 95 % interval.
    pub half_width: Option<f64>,
    /// The nearest load that is supported.
    pub holds_at: Option<f64>,
    /// The nearest load that is not.
    pub breaks_at: Option<f64>,
}

impl Answer {
    /// The bounds of the largest supported load, unless they are in doubt.
    pub fn firm_ceiling(&self) -> Option<Bounds> {
        let has_doubt = self.judgement.as_ref().is_some_and(|judgement| judgement.doubt.is_some());
        (!self.is_need && !has_doubt).then_some(self.ceiling)
    }

    /// Converts the loads to a unit in which they are `factor` times as large.
    #[must_use]
    pub fn scaled(mut self, factor: f64) -> Answer {
        self.basis.range.iter_mut().for_each(|range| range.scale(factor));
        let scaled = |load: Option<f64>| load.map(|load| factor * load);
        let Bounds { value, half_width, holds_at, breaks_at } = self.ceiling;
        let [value, half_width, holds_at, breaks_at] = [value, half_width, holds_at, breaks_at].map(scaled);
        Answer {
            load: scaled(self.load),
            ceiling: Bounds { value, half_width, holds_at, breaks_at },
            capacity: scaled(self.capacity),
            ..self
        }
    }
}

impl SupportedSizes<'_> {
    /// The answer of the agent counts that were run. Returns `None` if there are none.
    pub fn answer(&self) -> Option<Answer> {
        let reported = self.reported()?;
        let count = |size: &SizeJudgement<'_>| f64::from(size.agent_count());
        let is_beyond = |size: &&SizeJudgement<'_>| {
            self.last().is_none_or(|last| (size.agent_count() > last.agent_count()) == self.grows)
        };
        let estimate = self.found.and_then(|found| found.estimate);
        let is_too_light =
            |size: &SizeJudgement<'_>| self.grows && self.found.is_some_and(|found| size.is_too_light(found));
        let broken = self
            .all
            .iter()
            .filter(|size| is_beyond(size) && !is_too_light(size))
            .filter(|size| size.judgement.support() == Support::Unsupported)
            .map(count);
        let breaks_at = broken.reduce(if self.grows { f64::min } else { f64::max });
        Some(Answer {
            verdict: reported.judgement.support(),
            load: Some(count(reported)),
            ceiling: Bounds {
                value: estimate.map(|estimate| estimate.mean).or_else(|| self.ceiling()),
                half_width: estimate.and_then(|estimate| estimate.half_width),
                holds_at: self.last().map(count),
                breaks_at,
            },
            seen_count: self.seen_count,
            is_need: !self.grows,
            capacity: self.found.and_then(FoundCeiling::capacity),
            judgement: Some(reported.judgement.clone()),
            outlook: self.outlook(),
            basis: self.basis.cloned().unwrap_or_default(),
        })
    }
}

impl FoundCeiling {
    /// The answer of the search by itself, about the reported value.
    pub fn answer(&self) -> Answer {
        self.answer_on(&Basis::default())
    }

    /// The answer with its `basis`: about the scenario's own load if that has been judged, and otherwise about the reported value.
    pub fn answer_on(&self, basis: &Basis) -> Answer {
        if let Some(own) = &basis.own_load {
            return self.answer_at(basis, own.value, own.judgement.clone());
        }
        let Some(check) = self.check() else {
            let judgement = self
                .doubt_of_requirement()
                .map(|doubt| Judgement { doubt: Some(doubt), ..Judgement::default() });
            return self.answer_with(basis, Support::Unknown, None, judgement);
        };
        let mut judgement = check.judgement.clone();
        // A crossing lies at its limit, where its own interval says more than the runs that confirm it.
        if self.estimate.is_some_and(|estimate| estimate.half_width.is_some()) {
            judgement.checks.iter_mut().for_each(|check| check.standing = Standing::Holds);
        }
        let verdict = match judgement.support() {
            _ if self.holds_at.is_none() || !judgement.violations.is_empty() => Support::Unsupported,
            // The search and the runs that confirm it disagree.
            Support::Unsupported => Support::Unknown,
            support => support,
        };
        self.answer_with(basis, verdict, Some(check.value), Some(judgement))
    }

    /// The answer at one value of the searched variable. The runs of the scenario as written decide, as they do without a
    /// search. The search decides only what they cannot show: an efficiency, the collapse of a KV cache, or a load that
    /// is too large to simulate.
    pub fn answer_at(&self, basis: &Basis, load: f64, judgement: Option<Judgement>) -> Answer {
        let by_search = match self.verdict_at(load) {
            SizeVerdict::Holds if self.violation().is_none() => Support::Supported,
            SizeVerdict::TooSmall | SizeVerdict::TooLarge => Support::Unsupported,
            _ => Support::Unknown,
        };
        let verdict = match judgement.as_ref().map(|one| (one, one.support())) {
            Some((_, Support::Supported)) if self.is_set_by_peak() => by_search,
            Some((one, Support::Unknown))
                if one.doubt == Some(Doubt::NoSmallestSwarm) && one.exceeded().is_none() =>
            {
                by_search
            }
            Some((_, support)) => support,
            None if by_search == Support::Supported => return self.answer_within_ceiling(basis, load),
            None => by_search,
        };
        // The interval of an import's ceiling includes the error of its recording, which the runs at one load may not show.
        let is_in_margin =
            |one: &&Judgement| one.forecast.is_some() && self.verdict_at(load) == SizeVerdict::WithinError;
        if let Some(own) = judgement.as_ref().filter(is_in_margin).filter(|_| verdict == Support::Unsupported)
        {
            let doubted = Judgement { doubt: Some(Doubt::MayBeHigher), ..own.clone() };
            return self.answer_with(basis, Support::Unknown, Some(load), Some(doubted));
        }
        let range = basis.range.as_ref().filter(|range| range.ceilings().is_some());
        let is_within = !self.is_need && range.is_some_and(|range| range.may_support_by_measurement(load));
        if verdict == Support::Unsupported && is_within {
            let mut judgement = judgement.unwrap_or_default();
            if judgement.violations.iter().all(crate::judge::Violation::is_overload) {
                judgement.doubt = Some(Doubt::BeyondMeasured);
                return self.answer_with(basis, Support::Unknown, Some(load), Some(judgement));
            }
            return self.answer_with(basis, verdict, Some(load), Some(judgement));
        }
        self.answer_with(basis, verdict, Some(load), judgement)
    }

    /// The verdict of an `answer` of this search on one of its limits.
    pub fn support_of(&self, answer: &Answer, limit: &Limit) -> Support {
        let breaks_first = self.broke_first.as_ref().is_some_and(|first| first.text() == limit.text);
        match &answer.judgement {
            _ if answer.verdict == Support::Supported => Support::Supported,
            Some(judgement) if judgement.support() == answer.verdict => judgement.support_of(limit),
            // Where the search has decided, it has decided about the limit that breaks first.
            _ if breaks_first => answer.verdict,
            judgement => judgement.as_ref().map_or(Support::Unknown, |judgement| judgement.support_of(limit)),
        }
    }

    /// The answer at a load that was not simulated, but lies within the ceiling. It has the doubt and the caveats there.
    fn answer_within_ceiling(&self, basis: &Basis, load: f64) -> Answer {
        let at_ceiling = self.check().map(|check| &check.judgement);
        let judgement = at_ceiling.filter(|one| one.doubt.is_some() || !one.caveats.is_empty());
        let judgement = judgement.map(|one| Judgement {
            doubt: one.doubt,
            caveats: one.caveats.clone(),
            ..Judgement::default()
        });
        self.answer_with(
            basis,
            judgement.as_ref().map_or(Support::Supported, Judgement::support),
            Some(load),
            judgement,
        )
    }

    fn answer_with(
        &self,
        basis: &Basis,
        verdict: Support,
        load: Option<f64>,
        judgement: Option<Judgement>,
    ) -> Answer {
        let estimate = self.estimate.filter(|_| self.violation().is_none());
        let ceiling = Bounds {
            value: estimate.map(|estimate| estimate.mean),
            half_width: estimate.and_then(|estimate| estimate.half_width),
            holds_at: self.projected_from().or(self.holds_at).filter(|_| self.violation().is_none()),
            breaks_at: self.breaks_at,
        };
        Answer {
            verdict,
            load,
            ceiling,
            seen_count: None,
            is_need: self.is_need,
            capacity: self.capacity(),
            judgement,
            outlook: basis.outlook.as_ref().or(self.outlook()).cloned(),
            basis: basis.clone(),
        }
    }
}
