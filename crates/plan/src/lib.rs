//! Answers whether a system holds at a target load, what breaks first, what to change, and what it will cost.
//!
//! The runs at the target give the verdict, as in `ceiling run`, and a search the ceiling. Runs at a few loads give the headroom, the latency and the
//! cost, and further runs confirm each change. This crate is internal to the workspace and may change in any release.

mod brief;
mod diagram;
mod evidence;
mod formats;
mod framework_defaults;
mod further;
mod headroom;
#[cfg(feature = "files")]
mod html;
mod load;
mod names;
mod note;
mod outlook;
mod performance;
mod point;
mod query_fit;
mod question;
mod recovery;
mod request;
mod requirement_rows;
mod runner;
mod saved;
mod search;
mod sections;
mod setting;
mod sharing;
mod sharing_section;
mod survey;
mod table;
mod table_verdict;
mod unknowns;
mod verdict;
mod view;
mod waterfall;

use ceiling_answer::answer::{Cost, Finding, Gap, Interval, Note};
use ceiling_answer::basis::changes::{Change, ChangeRequest};
use ceiling_answer::basis::designs::Designs;
use ceiling_answer::session::RequestError;
use ceiling_core::metrics::ResourceLoad;
use ceiling_experiment::run::{Execution, Study, StudyError};
use ceiling_search::judge::{Caveat, Support};
use ceiling_search::judge::{Recovery, StoredCaveat};
use ceiling_search::search::what_if::JudgedRuns;
use ceiling_wording::answer::AnswerRecord;
use ceiling_wording::changes::ChangeRecord;
use ceiling_wording::designs::DesignsRecord;
use ceiling_wording::phrases::limit_label;
use ceiling_wording::terms::Terms;
use serde::Serialize;

pub use self::brief::plan_brief;
use self::diagram::Node;
use self::evidence::Evidence;
pub use self::formats::{plan_json, plan_junit, plan_markdown, plan_text};
use self::headroom::LimitRow;
#[cfg(feature = "files")]
pub use self::html::plan_html;
pub use self::load::Target;
use self::load::Unit;
use self::note::PlanNote;
pub use self::note::note_kinds;
use self::performance::Performance;
pub use self::query_fit::QueryFit;
pub use self::question::answer_page;
pub use self::request::PlanRequest;
pub use self::requirement_rows::Threshold;
use self::runner::Runner;
pub use self::sections::Section;
use self::sharing::Sharing;
use self::survey::Survey;
use self::table::TableView;
use self::unknowns::Unknown;
pub use self::verdict::PlanVerdict;
use self::verdict::Wording;
use self::waterfall::Waterfall;

/// The answer to a [`PlanRequest`]. Its serialized form is the JSON of `ceiling plan`.
#[derive(Clone, Debug, Serialize)]
pub struct CapacityPlan {
    verdict: PlanVerdict,
    /// The verdict and its reason, as sentences.
    answer: String,
    scenario: String,
    topology: String,
    unit: Unit,
    today: f64,
    target: f64,
    ceiling: Option<Interval>,
    /// The requirement that sets the ceiling.
    limited_by: Option<String>,
    capacity: Option<Interval>,
    /// The load at which throughput peaks, if a KV cache collapses beyond it.
    #[serde(skip_serializing_if = "Option::is_none")]
    peak: Option<Interval>,
    bottleneck: Option<String>,
    cost_per_request: Option<f64>,
    thresholds: Vec<Threshold>,
    /// What the ceiling must meet, so that `compare` can tell whether two plans answer the same question.
    requirements: Vec<String>,
    /// What `compare` judges besides the ceiling.
    work: ceiling_compare::SavedWork,
    #[serde(flatten)]
    evidence: Evidence,
    limits: Vec<LimitRow>,
    at_today: Performance,
    at_target: Performance,
    #[serde(rename = "changes")]
    change_records: Vec<ChangeRecord<Performance>>,
    sharing: Option<Sharing>,
    unknowns: Vec<Unknown>,
    /// The performance at each simulated load.
    curve: Vec<Performance>,
    /// The answer in the form that `run` and `find` have too.
    answers: [AnswerRecord; 1],
    /// The rows and the forecast, if the plan rests on measurements instead of runs.
    #[serde(skip_serializing_if = "Option::is_none")]
    table: Option<TableView>,
    /// The scenario, if its runs describe the system.
    #[serde(skip_serializing_if = "Option::is_none")]
    inputs: Option<saved::Inputs>,
    /// What each topology needs for the target, if there are several.
    #[serde(skip_serializing_if = "Option::is_none")]
    sizing: Option<DesignsRecord<Performance>>,
    #[serde(skip)]
    designs: Option<Designs>,
    #[serde(skip)]
    changes: Vec<Change>,
    /// The parts of `answer`.
    #[serde(skip)]
    wording: Wording,
    /// The nouns and units of the notes.
    #[serde(skip)]
    terms: Terms,
    /// The failures, losses and guesses in the input.
    #[serde(skip)]
    input: Vec<StoredCaveat>,
    /// The notes that every command has, unless another part of the plan states them.
    #[serde(skip)]
    notes: Vec<Note>,
    /// The test of recovery at the target.
    #[serde(skip)]
    recovery: Option<Recovery>,
    /// Whether that test has decided the verdict, which then states it.
    #[serde(skip)]
    is_decided_by_recovery: bool,
    /// The plain name of the bottleneck.
    #[serde(skip)]
    bottleneck_label: Option<String>,
    /// The highest utilization that the requirements allow.
    #[serde(skip)]
    utilization_max: Option<f64>,
    /// The requirements on latency, each with its level in seconds.
    #[serde(skip)]
    latency_limits: Vec<(String, f64)>,
    /// Whether the runs have several periods.
    #[serde(skip)]
    has_periods: bool,
    /// The highest load factor of the phases. The loads of a plan include it.
    #[serde(skip)]
    peak_factor: Option<f64>,
    #[serde(skip)]
    diagram: Vec<Node>,
    #[serde(skip)]
    waterfalls: Vec<Waterfall>,
    #[serde(skip)]
    request: PlanRequest,
}

impl CapacityPlan {
    /// Plans the scenario of `study`. `on_stage` gets the purpose of the next runs.
    ///
    /// # Errors
    /// Fails if the scenario has no load that fits the target, or if a run fails.
    pub fn of(
        study: &Study,
        request: &PlanRequest,
        execution: &Execution<'_>,
        on_stage: &dyn Fn(&str),
    ) -> Result<CapacityPlan, RequestError> {
        let stated = runner::with_stated_users(study, request)?;
        let study = stated.as_ref().unwrap_or(study);
        let mut plan = match table::plan(study, request)? {
            Some(of_rows) if !table::is_reproduced(study) => of_rows,
            of_rows => {
                let of_runs = CapacityPlan::of_runs(study, request, execution, on_stage)?;
                of_rows.filter(|of_rows| table::contradicts(study, of_rows, &of_runs)).unwrap_or(of_runs)
            }
        };
        if recovery::is_required(study, &plan.topology) {
            plan.require_recovery();
        }
        let gaps = plan.unknowns.iter().filter(|unknown| !unknown.is_note);
        let gaps = gaps.map(|unknown| PlanNote::Unknown { gap: unknown.gap.clone() });
        let next_step = plan.unknowns.first().map(|first| PlanNote::NextStep { gap: first.gap.clone() });
        let notes = plan.notes_on_changes().into_iter().chain(gaps).chain(next_step);
        let records: Vec<_> = notes.map(|note| note.record(&plan.terms)).collect();
        plan.answers[0].add_notes(records);
        Ok(plan)
    }

    fn of_runs(
        study: &Study,
        request: &PlanRequest,
        execution: &Execution<'_>,
        on_stage: &dyn Fn(&str),
    ) -> Result<CapacityPlan, RequestError> {
        let prepared = runner::prepared(study, request)?;
        let runner = Runner::new(study, &prepared, request, execution)?;
        let survey = Survey::of(&runner, request, on_stage)?;
        let plan = CapacityPlan::of_survey(study, &survey, request, on_stage)?;
        Ok(if plan.evidence.is_contradicted { plan.without_estimates() } else { plan })
    }

    fn of_survey(
        study: &Study,
        survey: &Survey<'_>,
        request: &PlanRequest,
        on_stage: &dyn Fn(&str),
    ) -> Result<CapacityPlan, RequestError> {
        let runner = survey.runner;
        let limits = headroom::rows(survey);
        let mut answer = survey.answer();
        let evidence = Evidence::new(survey, &answer);
        let designs = match request.is_brief() || evidence.is_contradicted {
            true => None,
            false => {
                on_stage("sizing each design");
                let load = runner.axis.unit.axis().at(survey.target);
                Designs::of(study, &runner.as_written_at(survey.target), &load, request.core_price)
                    .map_err(StudyError::Search)?
            }
        };
        let sharing =
            if request.is_brief() { None } else { Sharing::of(survey, request.queries.clone(), on_stage)? };
        if !evidence.is_contradicted {
            answer.basis.recovery = recovery::at_target(survey, &answer)?;
        }
        let terms = names::terms(survey);
        let common = verdict::at_target(survey, &answer, &evidence, request)?;
        let changes = match request.is_brief() || evidence.is_contradicted {
            true => Vec::new(),
            false => changes(survey, &common, designs.as_ref(), sharing.as_ref(), on_stage)?,
        };
        let performance = |done: &JudgedRuns| Performance::at_target(survey, done);
        let wording = Wording::of(&common, &terms);
        let (at_today, at_target) = (survey.performance(survey.today), survey.performance(survey.target));
        let unknowns = unknowns::of(survey, &common, &evidence, &at_target);
        Ok(CapacityPlan {
            verdict: answer.verdict.into(),
            answer: wording.text(&terms),
            scenario: runner.scenario().name.clone(),
            topology: runner.topology_name().to_owned(),
            unit: runner.axis.unit,
            today: survey.today,
            target: survey.target,
            ceiling: survey.ceiling(),
            limited_by: limited_by(survey),
            capacity: survey.capacity(),
            peak: survey.peak(),
            bottleneck: survey
                .named_bottleneck()
                .map(|one| ceiling_wording::phrases::resource(&one.queue.resource)),
            bottleneck_label: survey.named_bottleneck().map(|one| {
                names::in_system(survey, &one.queue.resource, names::of_limit(&one.queue.resource))
            }),
            cost_per_request: at_target.cost_per_request,
            thresholds: requirement_rows::at_target(survey, &answer, wording.ground()),
            requirements: runner.scenario().question(),
            work: saved::work(survey, &answer),
            curve: survey.points.iter().map(|point| survey.performance(point.load)).collect(),
            answers: [AnswerRecord::of(runner.scenario(), &common)],
            utilization_max: runner.utilization_max(),
            latency_limits: requirement_rows::on_latency(runner.scenario()),
            has_periods: survey.at(survey.target).unwrap_or(survey.reference()).has_periods(),
            peak_factor: runner.peak_factor(),
            diagram: diagram::nodes(survey, &limits),
            waterfalls: waterfall::typical_and_slow(survey),
            request: request.clone(),
            input: unknowns::of_input(runner.scenario(), survey.report),
            notes: further_notes(&common, &unknowns),
            unknowns,
            change_records: changes.iter().map(|one| ChangeRecord::of(one, &terms, performance)).collect(),
            sizing: designs.as_ref().map(|designs| DesignsRecord::of(designs, &terms, performance)),
            terms,
            inputs: (!evidence.is_contradicted).then(|| saved::Inputs::of(study, survey)),
            wording,
            recovery: answer.basis.recovery,
            is_decided_by_recovery: false,
            evidence,
            limits,
            at_today,
            at_target,
            changes,
            sharing,
            table: None,
            designs,
        })
    }

    /// Removes what the runs have estimated, because they do not represent the real system.
    fn without_estimates(mut self) -> CapacityPlan {
        (self.ceiling, self.capacity, self.peak, self.limited_by) = (None, None, None, None);
        (self.bottleneck, self.bottleneck_label) = (None, None);
        self.answers[0].withdraw_estimates();
        for performance in [&mut self.at_today, &mut self.at_target] {
            (performance.p50_s, performance.p95_s, performance.failure_ratio) = (None, None, None);
            performance.is_overloaded = false;
        }
        for one in &mut self.thresholds {
            (one.holds, one.observed) =
                (PlanVerdict::Unknown, "the scenario fails a check of the forecast".to_owned());
        }
        self.limits.iter_mut().for_each(|limit| limit.saturates_at = None);
        CapacityPlan { curve: Vec::new(), notes: Vec::new(), ..self }
    }

    /// The overrides of the first change that reaches the target.
    pub fn first_change(&self) -> Option<Vec<String>> {
        let mut confirmed = self.changes.iter().filter(|change| change.reaches_target == Support::Supported);
        Some(confirmed.next()?.settings()).filter(|settings| !settings.is_empty())
    }

    /// The name of the recommended design, and the overrides that size it.
    pub fn recommended(&self) -> Option<(&str, Vec<String>)> {
        self.designs.as_ref()?.first_choice()
    }

    /// The lines that state the failures, losses and guesses in the input.
    pub fn input_lines(&self) -> String {
        self.words(&self.notes_on_input()).into_iter().map(|line| line + "\n").collect()
    }

    fn notes_on_input(&self) -> Vec<PlanNote> {
        self.input.iter().map(|caveat| PlanNote::Input { clause: caveat.what.clone() }).collect()
    }

    /// The names of the scenario and of its topology.
    pub fn subject(&self) -> (&str, &str) {
        (&self.scenario, &self.topology)
    }

    /// The verdict on each requirement at the target.
    pub fn thresholds(&self) -> &[Threshold] {
        &self.thresholds
    }

    /// What the plan was asked.
    pub fn request(&self) -> &PlanRequest {
        &self.request
    }

    /// Whether the system holds at the target.
    pub fn verdict(&self) -> PlanVerdict {
        self.verdict
    }

    /// The answer in the form that `run` and `find` have too.
    pub fn record(&self) -> &AnswerRecord {
        &self.answers[0]
    }

    /// The verdict and its reason, as sentences.
    pub fn answer(&self) -> &str {
        &self.answer
    }
}

/// The ways to reach the target, unless it holds.
fn changes(
    survey: &Survey<'_>,
    finding: &Finding,
    designs: Option<&Designs>,
    sharing: Option<&Sharing>,
    on_stage: &dyn Fn(&str),
) -> Result<Vec<Change>, StudyError> {
    let at_target = |demand: &headroom::Demand| ResourceLoad {
        utilization: survey.utilization(demand, survey.target),
        ..demand.resource.clone()
    };
    let request = ChangeRequest {
        variant: &survey.runner.as_written_at(survey.target),
        answer: finding.answer(),
        needed: &survey.demands.iter().map(at_target).collect::<Vec<_>>(),
        designs,
        cache: sharing.and_then(Sharing::cache),
    };
    if !request.is_needed() {
        return Ok(Vec::new());
    }
    on_stage("confirming changes");
    request.changes().map_err(StudyError::Search)
}

/// The notes that no other part of a plan states. Unless the answer is yes, a change names the limit that follows it,
/// and only the table has the cost at the target.
fn further_notes(finding: &Finding, unknowns: &[Unknown]) -> Vec<Note> {
    let holds = finding.answer().verdict == Support::Supported;
    let is_further = |note: &&Note| {
        (holds || !matches!(note, Note::NextLimit { .. } | Note::Cost { cost: Cost::AtLoad { .. }, .. }))
            && !is_stated_elsewhere(note, unknowns)
    };
    finding.notes().iter().filter(is_further).cloned().collect()
}

/// Whether the verdict, the unknowns, a table or a section of a plan says what a note says.
fn is_stated_elsewhere(note: &Note, unknowns: &[Unknown]) -> bool {
    let has_section = matches!(
        note,
        Note::ModelDemand { .. }
            | Note::WayToLimit { .. }
            | Note::SavingNeedsRun { .. }
            | Note::Caveat { caveat: Caveat::Imported(_), .. }
            | Note::Gap { gap: Gap::UnlimitedModels { .. }, .. }
    );
    has_section
        || verdict::is_in_verdict(note)
        || unknowns.iter().any(|unknown| unknowns::restates(&unknown.gap, note))
}

/// The label of what fails first above the ceiling.
fn limited_by(survey: &Survey<'_>) -> Option<String> {
    match survey.found.deadlocked() {
        Some(_) => Some("deadlocks".to_owned()),
        None => survey.found.broke_first.as_ref().map(|criterion| limit_label(criterion.text())),
    }
}
