//! Adds the limits that the user has given. One that a detector has found too counts once.

use ceiling_model::swarm::Counted;

use super::backlog::workers;
use super::calls::{Calls, Server};
use super::groups::Group;
use super::{Finder, waits};
use crate::common::distinct;
use crate::error::ImportError;
use crate::limits::{Evidence, Given, Limit, Subject, Supply, thresholds};
use crate::read::record::is_near;
use crate::requests::{Label, Recording, WorkKind, Workload};

/// Spans lie inside others if this fraction of their time does.
const INSIDE_RATIO_MIN: f64 = 0.9;
/// A pool of the given size is the workers if its spans take this fraction of the requests' time.
const WORKER_TIME_RATIO_MIN: f64 = 0.5;
/// The most names that the help for an unknown name lists.
const SUGGESTED_COUNT_MAX: usize = 12;
const HIDDEN_NAMES: &str = ". The recording hides some names; `ceiling record --keep-text` writes them all";

impl Finder<'_> {
    /// Adds the given limits to those of load tests, in which `reached` requests were served at once.
    pub(in crate::limits) fn add_to_tested(
        workload: &mut Workload,
        limits: Vec<Limit>,
        given: &Given,
        reached: f64,
    ) -> Result<Vec<Limit>, ImportError> {
        let mut finder = Finder { limits, ..Finder::new(workload) };
        finder.add_given(given, true)?;
        for limit in finder.limits.iter_mut().filter(|limit| limit.evidence == Evidence::Given) {
            // The response times of a single test may include the wait for the limit, which then sets the throughput.
            let is_unseen =
                matches!(limit.supply, Supply::Slots(_)) && limit.conflict.is_none() && limit.count == 0;
            if is_unseen && reached > limit.supply.amount() {
                let ratio = limit.supply.amount() / reached;
                for node in &mut finder.requests.nodes {
                    node.own_ns = (node.own_ns as f64 * ratio) as i64;
                }
            }
        }
        Ok(finder.limits)
    }

    pub(super) fn add_given(&mut self, given: &Given, is_closed: bool) -> Result<(), ImportError> {
        if let Some(count) = given.worker_count.or(given.agent_count.filter(|_| !is_closed)) {
            let group = self.groups.group(self.worker_labels(count));
            self.add_slots(&group, workers(group.labels.clone()), count);
        }
        for (names, count) in &given.pools {
            let group = self.groups.group(self.pool_labels(names)?);
            self.add_slots(&group, Subject::Spans(group.labels.clone()), *count);
        }
        let of_jobs = || self.groups.all_queued().filter(|_| self.kind == WorkKind::Jobs);
        let quotas =
            [(Counted::Requests, given.requests_per_minute), (Counted::Tokens, given.tokens_per_minute)];
        let Some(group) = self.groups.all_models().or_else(of_jobs) else {
            if given.concurrency.or(given.requests_per_minute).or(given.tokens_per_minute).is_some() {
                let note = "the input has no model calls, so the provider's limits have no effect";
                self.notes.push(note.to_owned());
            }
            return Ok(());
        };
        let subject = Subject::Models { labels: group.labels.clone(), are_all: true };
        if let Some(count) = given.concurrency {
            self.add_slots(&group, subject.clone(), count);
        }
        for (counts, amount) in quotas {
            let Some(supply) = amount.map(|amount| Supply::PerMinute(counts, amount.into())) else {
                continue;
            };
            let found =
                self.limits.iter().position(|one| one.subject == subject && one.supply.key() == supply.key());
            self.replace(found, subject.clone(), supply);
        }
        if self.kind == WorkKind::Workflows {
            self.check_agreement(&group);
        }
        Ok(())
    }

    /// The spans that workers run: those of measured workers, those behind a queue, or else whole requests.
    fn worker_labels(&self, count: u32) -> Vec<Label> {
        let roots = distinct(self.requests.roots().map(|root| root.label));
        let of_workers = |limit: &&Limit| match &limit.subject {
            Subject::Workers { .. } => true,
            Subject::Spans(labels) => {
                limit.supply == Supply::Slots(count) && self.are_inside(labels, &roots, WORKER_TIME_RATIO_MIN)
            }
            _ => false,
        };
        let found = self.limits.iter().find(of_workers).map(|limit| limit.subject.labels().to_vec());
        found.or_else(|| Some(self.groups.all_queued()?.labels)).unwrap_or(roots)
    }

    /// The labels of the spans in a list that commas separate.
    fn pool_labels(&self, names: &str) -> Result<Vec<Label>, ImportError> {
        let texts = self.requests.labels.texts();
        let known = self.groups.all_labels();
        let text = |label: &Label| &texts[label.index()];
        let label = |name: &str| {
            let spellings = [name, name.strip_prefix("execute_tool ").unwrap_or(name)];
            let is_named =
                |label: &&Label| spellings.iter().any(|name| text(label).eq_ignore_ascii_case(name));
            known.iter().find(is_named).copied().ok_or_else(|| {
                let main = Vec::from_iter(
                    known.iter().take(SUGGESTED_COUNT_MAX).map(|one| format!("`{}`", text(one))),
                )
                .join(", ");
                let message = format!("the recording has no span, tool or model `{name}`");
                let hidden = if self.requests.labels.has_hidden { HIDDEN_NAMES } else { "" };
                let help = format!(
                    "name the spans that hold a unit of the pool; those with the most time are {main}{hidden}"
                );
                ImportError::file(format!("--pool {names}"), message, &help)
            })
        };
        let measured = self.limits.iter().find(|limit| limit.name(texts).eq_ignore_ascii_case(names.trim()));
        let labels =
            measured.map(|limit| limit.subject.labels().to_vec()).filter(|labels| !labels.is_empty());
        labels.map_or_else(|| names.split(',').map(str::trim).map(label).collect(), Ok)
    }

    fn add_slots(&mut self, group: &Group, subject: Subject, count: u32) {
        let supply = Supply::Slots(count);
        let are_models = |subject: &Subject| matches!(subject, Subject::Models { .. });
        let repeats = |limit: &Limit| {
            let own = &group.labels;
            let labels = limit.subject.labels();
            let is_same = own.len() == labels.len() && own.iter().all(|label| labels.contains(label));
            let is_nested = || self.are_inside(own, labels, 0.0) || self.are_inside(labels, own, 0.0);
            let is_equal = is_near(limit.supply.amount(), count.into(), thresholds::CHANGE_RATIO_MIN);
            // The provider's concurrency is that of all replicas together, and does not replace their own.
            let is_of_replicas = limit.replica_count > 1 && are_models(&subject);
            let is_comparable = are_models(&limit.subject) == are_models(&subject);
            let is_repeated = is_same && is_comparable || is_equal && (is_same || is_nested());
            let is_measured_alike =
                limit.is_measured() && limit.supply.key() == supply.key() && !is_of_replicas;
            let is_assumed_alike = limit.evidence == Evidence::Assumed && is_same;
            is_measured_alike && is_repeated || is_assumed_alike
        };
        let found = self.limits.iter().position(repeats);
        let is_explained =
            found.is_some() || self.groups.is_explained(group) || self.kind == WorkKind::Requests;
        let slowdown = (!is_explained).then(|| self.remove_given_waits(group, count));
        let conflict = if self.recordings.iter().any(Recording::is_sampled) {
            "at this sampling rate, more were in progress at once"
        } else {
            "more were in progress at once during the recording, and did not wait"
        };
        let limit = self.replace(found, subject, supply);
        match slowdown {
            Some(Some(slowdown)) => limit.slowdown = slowdown,
            Some(None) => limit.exceed(conflict),
            None => (),
        }
    }

    /// Adds a given limit, in place of the one at the index `found`.
    fn replace(&mut self, found: Option<usize>, subject: Subject, supply: Supply) -> &mut Limit {
        let mut limit = Limit::new(subject, supply, Evidence::Given, 0);
        if let Some(found) = found.map(|index| self.limits.remove(index)).filter(Limit::is_measured) {
            let shown = found.supply.amount();
            let differs = !is_near(shown, supply.amount(), thresholds::CHANGE_RATIO_MIN);
            limit.count = found.count;
            if std::mem::discriminant(&found.subject) == std::mem::discriminant(&limit.subject) {
                limit = Limit { supply, evidence: Evidence::Given, remarks: Vec::new(), ..found };
            }
            limit.conflict = differs.then(|| format!("the recording shows {shown}"));
            limit.is_exceeded = differs && shown > supply.amount();
        }
        self.limits.push_mut(limit)
    }

    /// Whether the spans `inner` lie inside the spans `outer`, and take at least `ratio_min` of their time.
    fn are_inside(&self, inner: &[Label], outer: &[Label], ratio_min: f64) -> bool {
        let mut inner_ns = 0.0;
        let mut inside_ns = 0.0;
        let mut outer_ns = 0.0;
        let lengths_ns = self.requests.lengths_ns();
        for (index, node) in self.requests.indexed() {
            let length_ns = lengths_ns[index as usize] as f64;
            outer_ns += if outer.contains(&node.label) { length_ns } else { 0.0 };
            if inner.contains(&node.label) {
                inner_ns += length_ns;
                inside_ns += if self.requests.is_within(index, outer) { length_ns } else { 0.0 };
            }
        }
        inner_ns > 0.0 && inside_ns >= INSIDE_RATIO_MIN * inner_ns && inner_ns >= ratio_min * outer_ns
    }

    /// Removes the waits for a number of slots. Returns the slowdown of the server, or `None` if more spans were in progress
    /// without waiting.
    fn remove_given_waits(&mut self, group: &Group, slots: u32) -> Option<f64> {
        let members = self.groups.members(self.requests, group);
        // A mock model has neither the provider's limit nor its speed.
        let applies = |(_, one): &(_, &Recording)| !(group.is_of_models && one.is_test && one.is_probe());
        let members = || members.iter().zip(self.recordings).filter(applies);
        let complete = members().filter(|(_, one)| !one.is_sampled()).map(|(nodes, _)| &nodes[..]);
        let calls =
            Calls::peak_period(self.requests, complete.max_by_key(|nodes| nodes.len()).unwrap_or_default());
        let is_fitted =
            group.is_of_models && calls.list.len() >= thresholds::SPAN_COUNT_MIN && calls.is_feasible(slots);
        let server =
            if is_fitted { calls.with_best_slowdown(slots).0 } else { Server { slots, slowdown: 0.0 } };
        let mut has_applied = true;
        for (nodes, recording) in members() {
            has_applied &= if recording.is_sampled() {
                waits::remove_sampled(self.requests, nodes, slots, recording)
            } else {
                waits::remove(self.requests, nodes, server)
            };
        }
        has_applied.then_some(server.slowdown)
    }
}
