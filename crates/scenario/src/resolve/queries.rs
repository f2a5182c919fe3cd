//! Validates the generated queries, and the price of reading outcomes.

use std::num::NonZeroU32;

use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::Number;
use ceiling_core::random::{AnswerMix, QueryMix};
use ceiling_model::workload::{QueriesConfig, WorkloadPlan};

use super::knowledge::coalesces;
use crate::Scenario;
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::body::BodyFile;
use crate::file::knowledge::EmitFile;
use crate::file::queries::QueriesFile;

const QUERIES: &str = "workload.queries";
const PRESETS_HELP: &str = "set `preset` to `support_desk`, `assistant`, `factual_questions` or `search_log`, or fit \
     your own queries with `ceiling import`";

/// Stands in for an unknown number of answers. It is so large that two stretches practically never have the same one.
const DISTINCT_ANSWERS: f64 = 1e9;

/// Validates the generated queries, if the workload has any.
pub(super) fn queries(
    file: &ScenarioFile,
    workload: Option<&WorkloadPlan>,
    findings: &mut Findings,
) -> Option<QueriesConfig> {
    let queries = file.workload.queries.as_ref().and_then(|queries| population(queries, findings));
    if file.workload.queries.is_some() {
        check_other_problems(file, workload, findings);
    }
    let threshold = file.knowledge.threshold.get();
    if let Some(mix) =
        queries.map(|queries| queries.mix).filter(|mix| mix.radius_at_cosine(threshold).is_infinite())
    {
        let message = format!(
            "every query would match every other: unrelated ones have a cosine of {:.2}",
            mix.cosine(f64::MAX)
        );
        findings.report(Mistake::new(message).at("knowledge.threshold").help("use a cosine such as 0.85"));
    }
    queries
}

/// Checks the price of reading outcomes, coalescing, and the changes of facts.
pub(super) fn check_reuse(file: &ScenarioFile, workload: Option<&WorkloadPlan>, findings: &mut Findings) {
    if file.knowledge.outcome_tokens > 0
        && !file.has_own_calls()
        && workload.is_some_and(|workload| !workload.knows_tokens())
    {
        let error = Mistake::new("`outcome_tokens` has no effect: tasks have no tokens")
            .at("knowledge.outcome_tokens");
        findings.report(error.help("set `input` and `output` in `[workload.tokens]`"));
    }
    if coalesces(&file.knowledge).is_some() {
        check_coalescing(file, findings);
    }
    let rate = file.knowledge.changes;
    if rate.is_some() && file.knowledge.emit == EmitFile::Always {
        let error = Mistake::new("an outcome that each reuse publishes again would never count as stale");
        findings.report(error.at("knowledge.changes").help("remove `emit`"));
    }
    if rate.is_none() && file.knowledge.invalidate_after.is_some() {
        let error = Mistake::new("nothing is invalidated, because no fact changes");
        findings.report(error.at("knowledge.invalidate_after").help("set `changes`, such as \"1 /d\""));
    }
}

/// Rejects coalescing where a solve may need what the tasks that wait for it hold.
fn check_coalescing(file: &ScenarioFile, findings: &mut Findings) {
    let mut actions = file.body.iter().flat_map(BodyFile::all_actions);
    let obstacles = [
        (file.workload.kind.iter().any(|kind| kind.preempts), "work that preempts"),
        (
            file.workload.workflow.as_ref().is_some_and(|one| !one.holds.is_empty()),
            "workflows that hold a resource",
        ),
        (file.recording.is_some() || actions.any(|action| action.coordinated_spawn().is_some()), "subagents"),
    ];
    if let Some((_, obstacle)) = obstacles.iter().find(|(is_set, _)| *is_set) {
        let error = Mistake::new(format!("tasks could wait for each other forever with {obstacle}"));
        findings.report(error.at("knowledge.coalesce").help("remove `coalesce`"));
    }
}

fn population(file: &QueriesFile, findings: &mut Findings) -> Option<QueriesConfig> {
    let QueriesFile {
        texts: Some(texts),
        spread: Some(spread),
        step: Some(step),
        near: Some(near),
        far: Some(far),
        ..
    } = *file
    else {
        let message = "the queries need a `preset`, or all of `texts`, `spread`, `step`, `near` and `far`";
        findings.report(Mistake::new(message).at(QUERIES).help(PRESETS_HELP));
        return None;
    };
    if file.reach.is_some() != file.stray.is_some() || (file.answers.is_some() && file.reach.is_none()) {
        let error = Mistake::new("the answers of the queries need both `reach` and `stray`").at(QUERIES);
        findings.report(error.help("set both, or remove `reach`, `stray` and `answers`"));
    }
    let mut is_valid = true;
    let mut within = |key: &str, number: Number, min: f64, max: f64| {
        if !(min..=max).contains(&number.get()) {
            is_valid = false;
            let error = Mistake::new(format!("`{key}` is out of range")).at(format!("{QUERIES}.{key}"));
            findings.report(error.help(format!("use a number from {min} to {max}")));
        }
        number.get()
    };
    let mix = QueryMix {
        texts: within("texts", texts, 0.001, 1e12),
        spread: within("spread", spread, 0.0, 6.0),
        step: within("step", step, 1.0, 90.0),
        near: within("near", near, 1e-6, 1e6),
        far: within("far", far, 1.0, 89.9),
        answers: file.reach.zip(file.stray).map(|(reach, stray)| AnswerMix {
            reach: within("reach", reach, 1.0, 90.0),
            stray: stray.get(),
            median: file.answers.map_or(DISTINCT_ANSWERS, |answers| within("answers", answers, 0.001, 1e12)),
        }),
    };
    let sample_count = file.sample.map(NonZeroU32::get);
    is_valid.then_some(QueriesConfig { mix, knows_answer_count: file.answers.is_some(), sample_count })
}

/// Rejects the settings that define problems, or their similarity, in another way.
fn check_other_problems(file: &ScenarioFile, workload: Option<&WorkloadPlan>, findings: &mut Findings) {
    let is_traced = file.workload.problems.is_none() && workload.is_some_and(WorkloadPlan::has_problems);
    let others = [
        ("workload.problems", file.workload.problems.is_some(), "a catalog of problems"),
        ("workload.arrivals.trace", is_traced, "a trace that names its problems"),
        ("knowledge.similarity", file.knowledge.similarity.is_some(), "several definitions of similarity"),
        ("knowledge.networks", file.knowledge.networks.is_some(), "several networks"),
    ];
    for (path, _, other) in others.into_iter().filter(|(_, is_set, _)| *is_set) {
        let error = Mistake::new(format!("queries cannot be combined with {other}")).at(QUERIES);
        findings.report(error.also(path, "defined here").help("remove one of them"));
    }
}

/// Rejects a limit on a metric that no run can measure, because it would always hold. One from `require` remains only
/// a check.
pub(super) fn check_limits(file: &ScenarioFile, scenario: &mut Scenario, findings: &mut Findings) {
    use MetricKey::{AvoidableWork, RightPerMind, WrongAnswers, WrongByReuse, WrongOfOthers, WrongSpread};
    const UNLABELED: (&str, &str) = (
        "the answers of the queries are unknown",
        "fit queries with labels or with `--judged` pairs, or remove the requirement",
    );
    let workload = &scenario.workload;
    let listed = file.ceiling.as_ref().map_or(&[][..], |ceiling| &ceiling.requirements);
    scenario.ceiling.limits.retain(|limit| {
        let (cause, help) = match limit.figure() {
            Some(AvoidableWork | WrongByReuse) if scenario.knowledge.is_none() => (
                "the tasks of this scenario have no problems or queries",
                "add `[workload.queries]`, or remove the limit",
            ),
            Some(AvoidableWork) if !workload.knows_avoidable_work() => UNLABELED,
            Some(WrongByReuse | WrongAnswers | WrongSpread | WrongOfOthers | RightPerMind)
                if !workload.knows_wrong_answers() =>
            {
                UNLABELED
            }
            _ => return true,
        };
        if let Some(index) = listed.iter().position(|text| text.trim() == limit.text) {
            let error = Mistake::new(format!("this limit cannot be checked: {cause}"));
            findings.report(error.at(format!("ceiling.requirements[{index}]")).help(help));
        }
        false
    });
}
