//! Finds the limits that show in the requests, and removes the time that the requests waited for them.
//!
//! A limit needs evidence that work has waited for it, or was rejected by it. No single detector finds all limits. They are
//! tried in this order, and the spans that one has explained are skipped by the later ones:
//!
//! | module | evidence |
//! | --- | --- |
//! | `saturation` | in the summaries of load tests, the response time grows because the throughput cannot |
//! | `rejections` | spans are rejected at a fixed concurrency, or at a fixed amount per minute |
//! | `plateau` | a span starts when another ends, and their number never exceeds a maximum; its test per host precedes `backlog` |
//! | `backlog` | a fixed number of jobs run whenever others wait in their queue |
//! | `queue` | a span lasts longer by the wait that a FIFO queue predicts |
//! | `step` | spans last longer if they start at or above some concurrency |
//! | `throughput` | in a probe, more spans are open but no more complete |
//! | `cpu` | the gaps of a process form a plateau or a queue |
//!
//! Rejections give a `concurrency` without a queue, and a step one with an assumed `retry`. A worker's pause counts as part of its job.

mod agreement;
mod backlog;
mod calls;
mod cpu;
mod event_loop;
mod given;
mod groups;
mod holds;
mod plateau;
mod queue;
mod rejections;
mod retries;
pub(super) mod saturation;
mod step;
pub(crate) mod throughput;
mod waits;

pub(crate) use self::cpu::is_lagging;

use self::groups::{Group, Groups};
use self::throughput::Service;
use super::{Evidence, Given, Limit, Subject, Supply, thresholds};
use crate::common::highest;
use crate::error::ImportError;
use crate::read::record::Record;
use crate::requests::load::Load;
use crate::requests::{Node, Recording, Requests, WorkKind, Workload};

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

struct Findings<T> {
    group: Group,
    by_recording: Vec<Option<Finding<T>>>,
}

/// The finding that stands for all recordings.
struct Choice<'f, T> {
    finding: &'f Finding<T>,
    /// The index of the latest recording that has a finding.
    latest_recording: usize,
    /// Whether the recordings disagree.
    has_changed: bool,
}

pub(super) struct Finder<'a> {
    requests: &'a mut Requests,
    recordings: &'a [Recording],
    kind: WorkKind,
    groups: Groups,
    limits: Vec<Limit>,
    notes: Vec<String>,
}

impl<'a> Finder<'a> {
    fn new(Workload { requests, recordings, kind, .. }: &'a mut Workload) -> Self {
        let groups = Groups::new(requests);
        Finder { requests, recordings, kind: *kind, groups, limits: Vec::new(), notes: Vec::new() }
    }

    /// Returns the limits that spans or jobs show and the given ones, and removes their waits.
    pub(super) fn find_all(
        workload: &'a mut Workload,
        load: &Load,
        given: &Given,
        record: &mut Record,
    ) -> Result<Vec<Limit>, ImportError> {
        let mut finder = Finder::new(workload);
        finder.find_rejections();
        finder.find_plateaus_per_host();
        finder.find_backlogs();
        finder.find_plateaus();
        // A client's limit on its calls shows above. The waits inside those calls are for the server.
        if let Some(label) = given.tested_server.as_ref().and_then(|server| server.label(finder.requests)) {
            let group = finder.groups.group(vec![label]);
            let limit = Limit::new(group.subject(), Supply::Slots(1), Evidence::Given, 0);
            finder.groups.explain(finder.requests, &group, &limit);
        }
        // A job has no tokens that would tell a wait inside it from its size.
        if finder.kind != WorkKind::Jobs {
            finder.find_queues();
            finder.find_steps();
            finder.find_flat_throughputs();
            finder.add_overhead();
            finder.mark_event_loops();
        }
        finder.add_given(given, load.is_closed())?;
        finder.find_cpus();
        if finder.kind == WorkKind::Jobs && !load.is_closed() {
            finder.assume_named_workers();
        }
        finder.check_workers();
        retries::remove(finder.requests, &mut finder.limits);
        record.notes.append(&mut finder.notes);
        Ok(finder.limits)
    }

    /// Returns the limit that the single requests of a load test show, and removes its waits.
    pub(super) fn find_queue(workload: &'a mut Workload) -> Vec<Limit> {
        let mut finder = Finder::new(workload);
        finder.find_queues();
        finder.limits
    }

    /// Applies `test` to each group in each recording. Returns the groups with a finding, the strongest first.
    fn test<T>(
        &self,
        groups: Vec<Group>,
        test: impl Fn(&Group, &[u32], &Recording) -> Option<Finding<T>>,
    ) -> Vec<Findings<T>> {
        let of_group = |group: Group| {
            let members = self.groups.members(self.requests, &group);
            let tested = members.iter().zip(self.recordings).map(|(nodes, recording)| {
                let is_testable = nodes.len() >= thresholds::SPAN_COUNT_MIN && !recording.is_sampled();
                if is_testable { test(&group, nodes, recording) } else { None }
            });
            let mut by_recording: Vec<Option<Finding<T>>> = tested.collect();
            // The mock model of a probe says nothing about a limit that real calls have shown.
            let is_real =
                by_recording.iter().zip(self.recordings).any(|(own, one)| own.is_some() && !one.is_probe());
            for (finding, recording) in by_recording.iter_mut().zip(self.recordings) {
                if group.is_of_models && is_real && recording.is_probe() {
                    *finding = None;
                }
            }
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
        evidence: Evidence,
        remove: fn(&mut Requests, &[u32], &Finding<T>),
        describe: impl Fn(&mut Limit, &T),
    ) {
        for findings in all {
            let Choice { finding: chosen, latest_recording, has_changed } = findings.chosen(self.recordings);
            let mut limit = Limit::new(findings.group.subject(), chosen.supply, evidence, chosen.count);
            describe(&mut limit, &chosen.detail);
            if self.groups.is_explained(&findings.group) || self.groups.is_echo(&findings.group, &limit) {
                continue;
            }
            let members = self.groups.members(self.requests, &findings.group);
            for (nodes, own) in members.iter().zip(&findings.by_recording) {
                remove(self.requests, nodes, own.as_ref().unwrap_or(chosen));
            }
            self.groups.explain(self.requests, &findings.group, &limit);
            if has_changed {
                let what = "the recordings show different values of this limit, and the latest applies";
                limit.remark(what, "check the value");
            }
            if self.is_lifted(&limit, &members, latest_recording) {
                let note = format!("a later probe has exceeded a limit of {}", limit.supply.amount());
                self.notes.push(note + ", so it no longer applies");
            } else {
                self.limits.push(limit);
            }
        }
    }

    /// Whether a probe after the `recording` had more spans at once than a limit of the application allows. A mock model
    /// does not test the limits of the provider.
    fn is_lifted(&self, limit: &Limit, members: &[Vec<u32>], recording: usize) -> bool {
        let is_later_probe =
            |one: &Recording| one.is_probe() && one.from_ns > self.recordings[recording].from_ns;
        let most = (1.0 + thresholds::CHANGE_RATIO_MIN) * limit.supply.amount() + 1.0;
        let exceeds = |nodes: &[u32]| match (limit.evidence, &limit.subject) {
            (_, Subject::Opened(_)) => false,
            (Evidence::Plateau | Evidence::Backlog, _) => {
                f64::from(self.requests.occupancy(nodes).peak()) > most
            }
            (_, Subject::Models { .. }) => false,
            // Spans that wait inside are open, but not served.
            _ => {
                let times: Vec<(i64, i64)> = self.requests.select(nodes).map(Node::times).collect();
                Service::measure(&times).is_some_and(|service| service.served > most)
            }
        };
        self.recordings.iter().zip(members).any(|(one, nodes)| is_later_probe(one) && exceeds(nodes))
    }
}

/// The gain in log-likelihood per trial if a `ratio` of the trials succeed, and chance would let `chance` succeed.
fn divergence(ratio: f64, chance: f64) -> f64 {
    let term = |one: f64, other: f64| if one > 0.0 { one * libm::log(one / other) } else { 0.0 };
    term(ratio, chance) + term(1.0 - ratio, 1.0 - chance)
}

impl<T> Findings<T> {
    fn score(&self) -> f64 {
        let preference = if self.group.is_of_models { thresholds::MODEL_PREFERENCE } else { 1.0 };
        preference * self.by_recording.iter().flatten().map(|finding| finding.score).sum::<f64>()
    }

    /// The finding that the scenario gets. Missing spans make a limit look lower, so it is the highest. If the limit has
    /// changed, it is that of the latest recording.
    fn chosen(&self, recordings: &[Recording]) -> Choice<'_, T> {
        let found =
            || self.by_recording.iter().enumerate().filter_map(|(index, one)| Some((index, one.as_ref()?)));
        let largest = highest(found(), |one| one.1.supply.amount()).expect("there is a finding");
        let least = (1.0 - thresholds::CHANGE_RATIO_MIN) * largest.1.supply.amount();
        let (latest, finding) = found().max_by_key(|one| recordings[one.0].from_ns).unwrap_or(largest);
        let has_changed = found().any(|(_, one)| one.supply.amount() < least);
        let finding = if has_changed { finding } else { largest.1 };
        Choice { finding, latest_recording: latest, has_changed }
    }
}
