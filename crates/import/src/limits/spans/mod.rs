//! Finds the limits that show in the requests, and removes the time that the requests waited for them.
//!
//! No single test finds all limits. They are tried in this order, and the spans that one test has explained are left
//! out of the later ones:
//!
//! | module | evidence |
//! | --- | --- |
//! | `rejections` | calls are rejected at a fixed concurrency, or at a fixed amount per minute |
//! | `plateau` | a span starts when another ends, and their number never exceeds a maximum |
//! | `queue` | a span lasts longer by the wait that a FIFO queue predicts |
//! | `step` | spans last longer if they start at or above some concurrency |
//! | `cpu` | the gaps of a process form a plateau or a queue |

mod cpu;
mod groups;
mod limit;
mod plateau;
mod queue;
mod rejections;
mod retries;
mod step;

use ceiling_model::internal::Counted;

pub(crate) use self::cpu::is_lagging;
use self::groups::{Group, Groups};
pub(crate) use self::limit::{Evidence, Limit, Response, Subject, Supply};
pub(crate) use self::retries::Backoff;
use crate::requests::Requests;
use crate::requests::load::Load;

/// The fewest spans in which a limit is sought.
const SPAN_COUNT_MIN: usize = 50;
/// The gain in log-likelihood that evidence needs. Chance gives it less than once in a million tests.
const GAIN_MIN: f64 = 15.0;
/// Two recordings show different limits if these differ by more than this fraction.
const CHANGE_RATIO_MIN: f64 = 0.1;

/// The limits of the provider that the user has given.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct GivenLimits {
    pub(crate) concurrency: Option<u32>,
    pub(crate) requests_per_minute: Option<u32>,
    pub(crate) tokens_per_minute: Option<u32>,
}

/// What a test has found in one recording.
#[derive(Clone, Debug)]
struct Finding<T> {
    supply: Supply,
    /// The strength of the evidence. It decides between findings for the same spans.
    score: f64,
    /// The number of spans that have met the limit.
    count: usize,
    /// What the test needs to remove the waits.
    detail: T,
}

/// The findings of a test in each recording.
struct Findings<T> {
    group: Group,
    by_recording: Vec<Option<Finding<T>>>,
}

/// The state of the search for limits.
struct Finder<'a> {
    requests: &'a mut Requests,
    load: &'a Load,
    groups: Groups,
    limits: Vec<Limit>,
}

/// Returns the limits, and removes their waits from `requests`.
pub(crate) fn find(requests: &mut Requests, load: &Load, given: GivenLimits) -> Vec<Limit> {
    let mut finder = Finder { groups: Groups::new(requests), requests, load, limits: Vec::new() };
    finder.find_rejections();
    finder.find_plateaus();
    finder.find_queues();
    finder.find_steps();
    finder.add_given(given);
    finder.find_cpus();
    let Finder { requests, mut limits, .. } = finder;
    retries::remove(requests, &mut limits);
    limit::measure(requests, load, &mut limits);
    limits
}

impl Finder<'_> {
    /// Applies `test` to each group in each recording. Returns the groups with a finding, the strongest first.
    fn test<T>(
        &self,
        groups: Vec<Group>,
        test: impl Fn(&Group, &[u32], usize) -> Option<Finding<T>>,
    ) -> Vec<Findings<T>> {
        let of_group = |group: Group| {
            let members = self.groups.members(self.requests, &group);
            let tested = members.iter().enumerate().map(|(recording, nodes)| {
                (nodes.len() >= SPAN_COUNT_MIN).then(|| test(&group, nodes, recording))?
            });
            let by_recording: Vec<Option<Finding<T>>> = tested.collect();
            by_recording.iter().any(Option::is_some).then_some(Findings { group, by_recording })
        };
        let mut all: Vec<Findings<T>> = groups.into_iter().filter_map(of_group).collect();
        all.sort_by(|one, other| other.score().total_cmp(&one.score()));
        all
    }

    /// Adds the limit of each of the findings whose spans are not explained yet. `remove` removes the waits from the
    /// members in one recording, and `describe` completes the limit.
    fn accept<T>(
        &mut self,
        all: Vec<Findings<T>>,
        remove: impl Fn(&mut Requests, &[u32], &Finding<T>),
        describe: impl Fn(Limit, &T) -> Limit,
    ) {
        for findings in all {
            let (chosen, has_changed) = findings.chosen(self.requests);
            let limit =
                Limit { has_changed, ..Limit::new(findings.group.subject(), chosen.supply, chosen.count) };
            let limit = describe(limit, &chosen.detail);
            if self.groups.is_explained(&findings.group) || self.groups.is_echo(&findings.group, &limit) {
                continue;
            }
            for (nodes, own) in
                self.groups.members(self.requests, &findings.group).iter().zip(&findings.by_recording)
            {
                remove(self.requests, nodes, own.as_ref().unwrap_or(chosen));
            }
            self.groups.explain(self.requests, &findings.group, &limit);
            self.limits.push(limit);
        }
    }

    /// Adds the limits that the user has given. They replace those found for all models.
    fn add_given(&mut self, given: GivenLimits) {
        let Some(group) = self.groups.all_models() else { return };
        let per_minute = |counts, amount: Option<u32>| Some(Supply::PerMinute(counts, amount?.into()));
        let supplies = [
            given.concurrency.map(Supply::Slots),
            per_minute(Counted::Requests, given.requests_per_minute),
            per_minute(Counted::Tokens, given.tokens_per_minute),
        ];
        for supply in supplies.into_iter().flatten() {
            let subject = group.subject();
            let found =
                self.limits.iter().position(|limit| limit.subject == subject && limit.supply.is_like(supply));
            let mut limit =
                found.map_or_else(|| Limit::new(subject, supply, 0), |index| self.limits.remove(index));
            if let (Supply::Slots(slots), false) = (supply, self.groups.is_explained(&group)) {
                let slowdown = self.remove_given_waits(&group, slots);
                (limit.slowdown, limit.is_exceeded) = (slowdown.unwrap_or(0.0), slowdown.is_none());
            }
            let shown = Some(limit.supply.amount())
                .filter(|found| (found / supply.amount() - 1.0).abs() > CHANGE_RATIO_MIN);
            self.limits.push(Limit { supply, evidence: Evidence::Given, shown, ..limit });
        }
    }
}

/// The gain in log-likelihood per trial if a `ratio` of the trials succeed, and chance would let `chance` succeed.
fn divergence(ratio: f64, chance: f64) -> f64 {
    let term = |one: f64, other: f64| if one > 0.0 { one * libm::log(one / other) } else { 0.0 };
    term(ratio, chance) + term(1.0 - ratio, 1.0 - chance)
}

impl<T> Findings<T> {
    fn score(&self) -> f64 {
        // A model call and a span around it can show the same limit. It is then the model's, as users expect.
        let preference = if self.group.is_of_models { 1.2 } else { 1.0 };
        preference * self.by_recording.iter().flatten().map(|finding| finding.score).sum::<f64>()
    }

    /// The finding that the scenario gets, and whether the recordings disagree. Missing spans make a limit look lower, so
    /// it is the highest. If the limit has changed, it is that of the latest recording.
    fn chosen(&self, requests: &Requests) -> (&Finding<T>, bool) {
        let found =
            || self.by_recording.iter().enumerate().filter_map(|(index, one)| Some((index, one.as_ref()?)));
        let highest = found()
            .map(|(_, one)| one)
            .max_by(|one, other| one.supply.amount().total_cmp(&other.supply.amount()));
        let highest = highest.expect("there is a finding");
        if found().all(|(_, one)| one.supply.amount() >= (1.0 - CHANGE_RATIO_MIN) * highest.supply.amount()) {
            return (highest, false);
        }
        let start_ns = |recording: usize| {
            let first = requests.list.iter().find(|request| request.recording == Some(recording as u16));
            first.map(|request| requests.node(request.nodes.start).start_ns)
        };
        (found().max_by_key(|(index, _)| start_ns(*index)).map_or(highest, |(_, one)| one), true)
    }
}
