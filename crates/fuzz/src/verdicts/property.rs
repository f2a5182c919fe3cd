//! The properties of answers. They compare the JSON that users get.

use std::error::Error;

use ceiling_answer::answer::Findings;
use ceiling_answer::plan::{CapacityPlan, PlanRequest};
use ceiling_answer::session::{FindRequest, Session};
use ceiling_experiment::run::{Execution, Plan, Study, execute, execution};
use ceiling_report::outputs::plan_text;
use ceiling_scenario::Loaded;
use ceiling_search::search::what_if::Searched;
use ceiling_wording::answer::AnswerRecord;
use ceiling_wording::plan::{PlanRecord, WordedPlan};
use serde_json::{Value, json};

use super::scenario::Generated;

/// A supported load is run again for this multiple of its duration.
const LONGER_FACTOR: f64 = 4.0;
/// Runs that are far too short last for this fraction of a task.
const SHORT_LATENCY_RATIO: f64 = 0.5;
/// A violation quotes this many words before a number.
const CONTEXT_WORD_COUNT: usize = 12;
/// The loads of periods are stored with single precision.
const ROUNDING_RATIO: f64 = 1e-6;

/// A property of the answers for one scenario.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VerdictProperty {
    /// With longer runs and another seed, a supported load has no growing queue, no deadlock, and no limit whose whole
    /// interval is violated.
    Lasts,
    /// `run`, `find` and `plan` have the same verdict and the same caveats.
    Agrees,
    /// A limit that no run reaches changes neither the answer of `run` nor that of `find`.
    IgnoresUnreached,
    /// No answer has NaN or an infinite number, even if the runs are far too short.
    IsFinite,
}

impl VerdictProperty {
    pub(super) const ALL: [VerdictProperty; 4] = [
        VerdictProperty::Lasts,
        VerdictProperty::Agrees,
        VerdictProperty::IgnoresUnreached,
        VerdictProperty::IsFinite,
    ];

    /// The property, as a short sentence.
    pub fn check(self) -> &'static str {
        match self {
            VerdictProperty::Lasts => "a supported load stays supported in longer runs",
            VerdictProperty::Agrees => "run, find and plan agree",
            VerdictProperty::IgnoresUnreached => "a limit that is never reached changes no answer",
            VerdictProperty::IsFinite => "every number in an answer is finite",
        }
    }

    /// The fraction of the scenarios that may violate the property. A verdict rests on 95 % intervals, so a few are wrong.
    pub(super) fn violation_ratio_max(self) -> f64 {
        if self == VerdictProperty::Lasts { 0.005 } else { 0.0 }
    }
}

type Failed = Box<dyn Error>;

/// The properties that a scenario violates, each with what was observed. A command that fails violates the property
/// that needs it.
pub(super) fn violations(generated: &Generated) -> Vec<(VerdictProperty, String)> {
    let answers = Study::from_text(&generated.text, ".").map_err(Failed::from).and_then(Answers::of);
    let answers = match answers {
        Ok(answers) => answers,
        Err(error) => return vec![(VerdictProperty::Agrees, error.to_string())],
    };
    let violation = |property| {
        let observed = match property {
            VerdictProperty::Lasts if answers.run["verdict"] == "yes" => {
                failure_in_longer_runs(&answers.study)
            }
            VerdictProperty::Lasts => Ok(None),
            VerdictProperty::Agrees => answers.disagreement(),
            VerdictProperty::IgnoresUnreached => answers.change_by(generated.unreached_limit),
            VerdictProperty::IsFinite => answers.first_infinite_number(),
        };
        Some((property, observed.unwrap_or_else(|error| Some(error.to_string()))?))
    };
    VerdictProperty::ALL.into_iter().filter_map(violation).collect()
}

/// The answers of `run` and `find` for a scenario.
struct Answers {
    study: Study,
    run: Value,
    find: Value,
}

impl Answers {
    fn of(study: Study) -> Result<Answers, Failed> {
        let request = FindRequest {
            topologies: vec![0],
            searched: Searched::Agents,
            fits_law: true,
            ..FindRequest::all(study.base())
        };
        let found = Session::new(&study).with_execution(alone()).find(study.base(), &request)?;
        let find = record(&study, &found.findings)?;
        Ok(Answers { run: of_run(&study)?, find, study })
    }

    fn disagreement(&self) -> Result<Option<String>, Failed> {
        let plan = plan(&self.study)?;
        let others = [
            ("find", &self.find),
            ("plan", &about_own_load(&PlanRecord::of(&WordedPlan::of(&plan)).answers[0])),
        ];
        // `run` keeps a written length that is too short to decide. The others lengthen it, so `run` gets their length.
        let mut loaded = self.study.base().clone();
        loaded.scenario = loaded.scenario.length().long_enough().into_owned();
        let run =
            if self.run["verdict"] == "unknown" { &of_loaded(&self.study, &loaded)? } else { &self.run };
        let of_command = |(command, other): (&str, &Value)| {
            Some(format!("{command} against run: {}", difference(run, other, &["verdict", "caveats"])?))
        };
        Ok(others.into_iter().find_map(of_command))
    }

    fn first_infinite_number(&self) -> Result<Option<String>, Failed> {
        let scenario = &self.study.base().scenario;
        let duration_s = SHORT_LATENCY_RATIO * scenario.unqueued().latency_s();
        let settings = [format!("duration=\"{duration_s:.3} s\""), "warm_up=\"0 s\"".to_owned()];
        let short = Answers::of(changed(&self.study, settings)?)?;
        let texts = [
            json!([self.run, self.find, short.run, short.find]).to_string(),
            plan_text(&plan(&short.study)?).to_string(),
        ];
        let with_context = |text: &String| {
            let words: Vec<&str> =
                text.split(|one: char| one.is_whitespace() || "\"(),.-".contains(one)).collect();
            let at = words.iter().position(|word| ["NaN", "inf"].contains(word))?;
            Some(words[at.saturating_sub(CONTEXT_WORD_COUNT)..=at].join(" "))
        };
        Ok(texts.iter().find_map(with_context))
    }

    fn change_by(&self, setting: &str) -> Result<Option<String>, Failed> {
        const FIELDS: [&str; 6] = ["verdict", "caveats", "bottleneck", "ceiling", "holds_at", "breaks_at"];
        let limited = Answers::of(changed(&self.study, [setting.to_owned()])?)?;
        let of_command = |(command, own, other): (&str, &Value, &Value)| {
            Some(format!("{command} with `--set {setting}`: {}", difference(own, other, &FIELDS)?))
        };
        Ok([("run", &self.run, &limited.run), ("find", &self.find, &limited.find)]
            .into_iter()
            .find_map(of_command))
    }
}

/// The reason why the load is not supported in longer runs with another seed, if it is not.
fn failure_in_longer_runs(study: &Study) -> Result<Option<String>, Failed> {
    let scenario = &study.base().scenario;
    let settings = [
        format!(
            "duration=\"{} s\"",
            LONGER_FACTOR * scenario.length().closes_at(scenario.agents.of_first_cell()).as_s()
        ),
        format!("seed={}", scenario.seed + 1_000),
        "budget.events=100000000".to_owned(),
    ];
    let longer = of_run(&changed(study, settings.clone())?)?;
    Ok((longer["verdict"] == "no").then(|| format!("with {}: {}", settings.join(", "), longer["reason"])))
}

fn of_run(study: &Study) -> Result<Value, Failed> {
    of_loaded(study, study.base())
}

fn of_loaded(study: &Study, loaded: &Loaded) -> Result<Value, Failed> {
    let cells = execute(&Plan::new(&loaded.scenario, &[])?, &alone())?;
    record(study, &Findings::of_cells(loaded, &cells))
}

fn plan(study: &Study) -> Result<CapacityPlan, Failed> {
    let request = PlanRequest { is_quick: true, ..Default::default() };
    Ok(Session::new(study).with_jobs(1).plan_capacity(&request, &|_| ())?)
}

/// The answer on the first topology.
fn record(study: &Study, findings: &Findings) -> Result<Value, Failed> {
    let finding = findings.of_topology(0).ok_or("the scenario has no agent count")?;
    Ok(about_own_load(&AnswerRecord::of(&study.base().scenario, finding)))
}

/// The answer about the scenario's load. A plateau is left out, because a search finds it among other loads.
fn about_own_load(record: &AnswerRecord) -> Value {
    let mut record = json!(record);
    if let Some(caveats) = record["caveats"].as_array_mut() {
        caveats.retain(|caveat| caveat["kind"] != "unknown_cause");
    }
    record
}

fn changed(study: &Study, settings: impl IntoIterator<Item = String>) -> Result<Study, Failed> {
    let sources = settings.into_iter().fold(study.sources().clone(), |all, one| all.with_override(&one));
    Ok(study.with_sources(sources)?)
}

/// The first of `fields` in which two answers differ.
fn difference(own: &Value, other: &Value, fields: &[&str]) -> Option<String> {
    let field = fields.iter().find(|field| !is_same(&own[**field], &other[**field]))?;
    Some(format!("`{field}` is {} instead of {}", other[field], own[field]))
}

/// Whether two values are equal, apart from rounding.
fn is_same(own: &Value, other: &Value) -> bool {
    match (own, own.as_f64().zip(other.as_f64())) {
        (_, Some((own, other))) => (own - other).abs() <= ROUNDING_RATIO * own.abs(),
        (Value::Object(fields), _) => fields.iter().all(|(name, own)| is_same(own, &other[name])),
        _ => own == other,
    }
}

/// Scenarios run in parallel, so each gets one thread.
fn alone() -> Execution<'static> {
    Execution { job_count: 1, ..execution() }
}
