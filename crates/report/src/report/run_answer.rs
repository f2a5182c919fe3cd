//! The answer of `ceiling run`, with one line per topology.
//!
//! The answer states how many agents each topology supports, unless the scenario has a backlog, a sweep, or checks on
//! another metric.

mod backlog;
mod headline;
mod notes;
pub(super) mod one_job;
pub(crate) mod preliminary;
mod ranking;
mod supported;

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Model;
use ceiling_study::answer::Note;
use ceiling_study::judge::{Basis, Rank, Support};
use ceiling_study::run::CellResult;
use ceiling_study::search::{SizeJudgement, SupportedSizes};
use ceiling_wording::answer::AnswerRecord;
use ceiling_wording::form::Form;
use ceiling_wording::hosting::gaps_of_parameters;
use ceiling_wording::notes::reuse::saving;
use ceiling_wording::replay;
use ceiling_wording::terms::Terms;
use ceiling_wording::verdict::VerdictText;

use self::supported::supported;
use super::caveats::notes_on_verdict;
use super::ceilings::narrowed;
use super::cost_note::cost_note;
use super::headline_metric::HeadlineMetric;
use super::hosting::notes_of_run;
use super::remedies::{Draft, needs_remedy};
use super::savings::Saving;
use super::sharing_notes::reuse_note;
use super::{RunStudy, SweepStudy};

/// The default utilization limit. An answer mentions the limit only if it differs.
pub(super) const DEFAULT_UTILIZATION_LIMIT: f64 = 0.8;

/// Returns a line per topology: the number of agents it supports, the time to finish a backlog, or the metric that the
/// scenario's expectations and claims test. The notes on CPU and on reuse follow.
pub fn run_answers(study: &SweepStudy<'_>) -> String {
    form(study, false).full()
}

/// The verdicts and their notes. An answer omits the reuse if a table `has_reuse`.
pub(crate) fn form(study: &SweepStudy<'_>, has_reuse: bool) -> Form {
    let first = study.first();
    let mut form = Form::new(study.terms());
    for topology in first.topologies() {
        add_topology(&mut form, study, topology, has_reuse);
    }
    let bases: Vec<&Basis> = first.found.iter().map(|one| &one.basis).collect();
    form.add_common(study.ranking_note());
    if !study.is_swept() {
        form.add_common(ranking::notes(&first));
    }
    form.add_common(Note::of_bases(&bases));
    form.add_common(notes::of_swept_preset(study));
    study.add_cpu_notes(&mut form);
    form.add_common(study.notes_on_reuse());
    form.add_common(notes::of_exit_code(&first));
    form.add_common(notes::of_cost(&first));
    form
}

/// Adds the verdict on the `capacity` of a topology. If the scenario asks about a cache instead, its saving comes first.
fn add_verdict(form: &mut Form, swept: &SweepStudy<'_>, topology: usize, capacity: VerdictText) {
    let first = swept.first();
    let scenario = &first.loaded.scenario;
    let name = Some(scenario.topologies[topology].name.as_str());
    if let Some(verdict) = swept.best_setting(topology) {
        return form.add_verdict(name, verdict);
    }
    let Some(own) = Saving::of(&first, topology).filter(|_| !swept.is_swept()) else {
        return form.add_verdict(name, swept.cost_without_reuse(topology).unwrap_or(capacity));
    };
    if scenario.agent_counts.len() > 1 && scenario.grows_with_agents() {
        let note = Note::Saving { agent_count: own.agent_count, saved: Box::new(own.saved) };
        return form.add_verdict(name, capacity.with_notes([note]));
    }
    let verdict = saving(&own.saved).with_notes([own.details(None)]);
    if let Some(objection) = own.objection() {
        return form.add_verdict(name, verdict + " " + &objection);
    }
    form.add_verdict(name, verdict);
    let rank = if own.support == Support::Supported { Rank::Detail } else { Rank::Warning };
    form.add_as(rank, [Note::RestOfVerdict { text: capacity.sentence() }]);
    for note in capacity.notes {
        form.add_as(if note.is_required() { note.rank() } else { rank }, [note]);
    }
}

fn add_topology(form: &mut Form, swept: &SweepStudy<'_>, topology: usize, has_reuse: bool) -> Option<()> {
    let first = swept.first();
    let scenario = &first.loaded.scenario;
    let capacity = match scenario.recording.is_some() && !swept.is_swept() {
        true => replay_answer(&first, topology)?,
        false => with_first_remedies(answer(swept, &first, topology)?, swept, topology)
            .with_notes(replay::caveats(scenario, None)),
    };
    add_verdict(form, swept, topology, capacity);
    if swept.is_swept() {
        form.add(gaps_of_parameters(scenario).map(Note::from));
    } else {
        add_notes(form, &first, topology, has_reuse)?;
    }
    // The verdict may have stated the effect of the faults at its ceiling.
    let has_effect = form.has("after_faults") || form.has("after_faults_at");
    let is_new = |note: &Note| !has_effect || note.kind() != "after_faults";
    form.add(notes::of_faults(swept, topology).into_iter().filter(is_new));
    form.add(notes::of_random_choice(&first, topology).or_else(|| notes::of_binding(&first, topology)));
    Some(())
}

/// Adds the notes on one topology of a scenario without a sweep.
fn add_notes(form: &mut Form, study: &RunStudy<'_>, topology: usize, has_reuse: bool) -> Option<()> {
    let scenario = &study.loaded.scenario;
    let answer = study.supported_sizes(topology).answer()?;
    // The verdict of a run may be about another load or a cost, so it cannot just end with "recovers".
    form.add(
        answer.basis.recovery.iter().flat_map(|one| Note::of_recovery(one, scenario.recovery.is_some())),
    );
    let [opening, closing] = notes_on_verdict(&answer, scenario);
    form.add(opening);
    form.add(one_job::notes(study, topology));
    form.add(notes_of_run(study, topology));
    form.add(reuse_note(study, topology).filter(|_| !has_reuse));
    form.add_as(if scenario.is_one_job() { Rank::Detail } else { Rank::Result }, cost(study, topology));
    form.add(closing);
    form.add(Note::of_unseen(&answer.judgement.filter(|_| !answer.basis.has_deadlocked())?.caveats));
    Some(())
}

impl SweepStudy<'_> {
    /// The nouns and units of the answer.
    pub(super) fn terms(&self) -> Terms {
        Terms { rate_unit: self.rate_unit(), ..Terms::of(&self.loaded.base().scenario) }
    }

    /// The values of the combination with this index, if there is a sweep.
    pub(super) fn combination(&self, index: usize) -> Option<String> {
        self.is_swept().then(|| self.loaded.short_words(index))
    }
}

impl RunStudy<'_> {
    /// The typed answer for each topology.
    pub fn answers(&self) -> Vec<AnswerRecord> {
        let record = |topology: usize| {
            let name = &self.loaded.scenario.topologies[topology].name;
            let record =
                AnswerRecord::of(&self.loaded.scenario, name, &self.supported_sizes(topology).answer()?);
            Some(record.with_saving(Saving::of(self, topology).map(|saving| saving.record())))
        };
        self.topologies().into_iter().filter_map(record).collect()
    }

    /// Judges each agent count of a topology against the limits.
    pub(super) fn supported_sizes(&self, topology: usize) -> SupportedSizes<'_> {
        let own = self.found.iter().find(|one| one.topology == topology);
        let sizes = SupportedSizes::of(&self.loaded.scenario, self.of_topology(topology));
        sizes.narrowed(own.and_then(|one| one.found.as_ref())).with_basis(own.map(|one| &one.basis))
    }
}

/// The answer on a backlog whose only requirement, if any, is its deadline.
pub(super) fn of_backlog(study: &RunStudy<'_>, sizes: &SupportedSizes<'_>) -> Option<Draft> {
    let end =
        backlog::end_of_backlog(study.loaded).filter(|end| !backlog::has_other_limit(study.loaded, *end))?;
    backlog::time_of_backlog(study, sizes, end)
}

/// States the largest simulated load that a replay supports, and the next that it does not.
fn replay_answer(study: &RunStudy<'_>, topology: usize) -> Option<VerdictText> {
    let sizes = study.supported_sizes(topology);
    Some(of_replay(&study.loaded.scenario, sizes.reported()?, sizes.beyond()))
}

/// The answer for a replay at one size, and at the size `beyond` it that is not supported.
pub(super) fn of_replay(
    scenario: &Model,
    size: &SizeJudgement<'_>,
    beyond: Option<&SizeJudgement<'_>>,
) -> VerdictText {
    let agent_count = size.agent_count();
    let mut verdict = replay::verdict(scenario, &size.judgement, agent_count);
    if let Some(beyond) = beyond {
        verdict = verdict.and("; ", replay::verdict(scenario, &beyond.judgement, beyond.agent_count()));
    }
    verdict += ".";
    if scenario.replays_without_limit(&scenario.topologies[size.cell.cell.topology]) {
        return verdict.with_notes(replay::needs_without_limit(scenario, agent_count));
    }
    verdict.with_notes(Note::of_caveats(&size.judgement.caveats)).with_notes(replay::notes(
        scenario,
        replay::load(scenario, agent_count),
        &size.cell.runs,
        1.0,
    ))
}

/// Adds the remedies for the first combination that needs any.
fn with_first_remedies(draft: Draft, swept: &SweepStudy<'_>, topology: usize) -> VerdictText {
    let draft = draft.against_endless_posts();
    let is_troubled = |cell: &CellResult| cell.cell.topology == topology && needs_remedy(cell);
    let Some(index) = swept.results.iter().position(|cells| cells.iter().any(is_troubled)) else {
        return draft.statement;
    };
    let study =
        RunStudy { loaded: &swept.loaded.combination(index), cells: &swept.results[index], found: &[] };
    draft.with_remedies(&study, topology, swept.combination(index).as_deref())
}

/// The cost at the agent count that the answer reports, if the scenario has named models or bodies.
fn cost(study: &RunStudy<'_>, topology: usize) -> Option<Note> {
    let scenario = &study.loaded.scenario;
    scenario.behavior.models.as_ref()?;
    let sizes = study.supported_sizes(topology);
    let size = sizes.reported().filter(|size| size.judgement.holds_in_simulation())?;
    let count = size.agent_count();
    let load = if scenario.recording.is_some() {
        replay::load(scenario, count)
    } else {
        Terms::of(scenario).count(count)
    };
    cost_note(load, &size.cell.runs, study.has_daily_cost())
}

fn answer(swept: &SweepStudy<'_>, study: &RunStudy<'_>, topology: usize) -> Option<Draft> {
    let sizes = study.supported_sizes(topology);
    let loaded = study.loaded;
    let is_measured = |metric| study.of_topology(topology).any(|cell| cell.estimate_of(metric).is_some());
    let subject = HeadlineMetric::of(loaded, is_measured);
    let backlog = backlog::end_of_backlog(loaded);
    let is_default =
        |subject: &HeadlineMetric| matches!(subject.metric, MetricKey::BusiestResource | MetricKey::GateBusy);
    if swept.is_swept() {
        let subject = subject.map(|subject| match backlog.filter(|_| is_default(&subject)) {
            Some(metric) => HeadlineMetric { metric, ..subject },
            None => subject,
        });
        return subject
            .and_then(|subject| headline::ends(swept, topology, &subject))
            .or_else(|| Some(supported(swept, &sizes, false)?.map(|own| in_first_combination(swept, own))));
    }
    if let Some(answer) = of_backlog(study, &sizes) {
        return Some(answer);
    }
    // A requirement on the command line does not change the question of the scenario.
    let has_checks = loaded.statements.iter().any(|one| !one.is_added_check())
        || loaded.file.knowledge.misleading.is_some();
    let has_throughput = |size: &SizeJudgement<'_>| {
        size.cell.estimate_of(MetricKey::Throughput).is_some_and(|hz| hz.mean > 0.0)
    };
    let subject =
        subject.filter(|subject| has_checks && loaded.file.ceiling.is_none() && !is_default(subject));
    let subject = subject.filter(|_| sizes.all.iter().any(has_throughput));
    let Some(of_metric) = subject.and_then(|subject| headline::ends(swept, topology, &subject)) else {
        return supported(swept, &sizes, false);
    };
    let Some(found) = sizes.found else { return Some(of_metric) };
    let ceiling = narrowed(&loaded.scenario, found, sizes.basis, &swept.terms());
    Some(of_metric.map(|values| values.and(" It ", ceiling)))
}

/// Says that a verdict is about the first combination of a sweep.
fn in_first_combination(swept: &SweepStudy<'_>, verdict: VerdictText) -> VerdictText {
    verdict.after(&format!("at {}: ", swept.loaded.short_words(0)))
}
