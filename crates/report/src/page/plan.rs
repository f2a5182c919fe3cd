//! The page of a plan: the data from which it is drawn, and the request with which its sliders repeat the plan.

mod day;
mod diagram;
mod waterfall;

use ceiling_answer::plan::CapacityPlan;
use ceiling_core::metrics::MetricKey;
use ceiling_wording::plan::WordedPlan;
use serde_json::{Value, json};

use crate::outputs::SavedPlan;

/// The page of the plan, as one HTML file.
#[cfg(feature = "files")]
pub fn plan_html(plan: &CapacityPlan) -> String {
    let mut data = view(plan);
    data["question"] =
        plan.runs().filter(|_| !plan.scenario().is_product()).and_then(|_| question(plan)).into();
    super::Page::of_plan(format!("Capacity plan: {}", plan.scenario().name), data).to_html()
}

/// The numbers for the charts, and the tables and sentences as the terminal has them.
pub(super) fn view(plan: &CapacityPlan) -> Value {
    let worded = WordedPlan::of(plan);
    let limits = plan.scenario().ceiling.limits.iter();
    let on_latency =
        limits.filter(|one| one.covers(MetricKey::TaskLatencyP50) || one.covers(MetricKey::TaskLatencyP95));
    json!({
        "plan": SavedPlan::of(&worded),
        "heading": worded.heading(),
        "reason": worded.reason(),
        "lines": worded.head().lines(),
        "is_product": plan.scenario().is_product(),
        "monthly": worded.monthly_bills(),
        "kinds": worded.kinds(),
        "bill": worded.bill(),
        "day": day::view(&worded),
        "loads": worded.loads(),
        "utilization_max": plan.utilization_max(),
        "latency_limits": Vec::from_iter(on_latency.map(|limit| (&limit.text, limit.level))),
        "diagram": plan.runs().map(|runs| diagram::nodes(&worded, runs)).unwrap_or_default(),
        "waterfalls": plan.runs().map(|runs| waterfall::typical_and_slow(&worded, runs.typical())).unwrap_or_default(),
        "headroom": worded.headroom(),
        "checks": worded.checks(),
        "comparison": worded.comparison(),
        "changes": worded.what_to_change(),
        "designs": worded.designs(true),
        "sharing": worded.sharing(),
        "backtest": worded.backtest(),
        "assumptions": worded.assumptions(),
    })
}

/// The request with which the page repeats the plan. A scenario that replays a request log has none, because the
/// log may be private.
#[cfg(feature = "files")]
fn question(plan: &CapacityPlan) -> Option<Value> {
    let study = &plan.study;
    // A path may be private, so the tables get neutral names.
    let names: Vec<(&str, String)> = study
        .files()
        .iter()
        .zip(1..)
        .map(|(file, number)| (file.name.as_str(), format!("table_{number}")))
        .collect();
    let table = |(path, name): &(&str, String)| Some((name.clone(), Value::from(study.table_text(path)?)));
    let files = study.traces().is_empty().then(|| names.iter().map(table))?;
    let files: serde_json::Map<String, Value> = files.collect::<Option<_>>()?;
    let renamed = |text: &str| {
        let forms = names.iter().flat_map(|(path, name)| {
            ["\"", "'"].map(|quote| [path, name.as_str()].map(|one| format!("{quote}{one}{quote}")))
        });
        let text = forms.fold(text.to_owned(), |text, [old, new]| text.replace(&old, &new));
        let unquoted = names
            .iter()
            .find_map(|(path, name)| Some(format!("{}={name}", text.strip_suffix(path)?.strip_suffix('=')?)));
        unquoted.unwrap_or(text)
    };
    // Comments are dropped. The resolved scenario would not show which values are defaults.
    let sources = study.sources();
    let (text, set): (String, Vec<String>) = match sources.text().parse::<toml::Table>() {
        Ok(table) => {
            (renamed(&table.to_string()), sources.changes().map(|(_, change)| renamed(change)).collect())
        }
        Err(_) => (renamed(&study.base().as_toml()), Vec::new()),
    };
    let plan = ceiling_answer::plan::PlanRequest { is_quick: true, ..plan.request.clone() };
    Some(json!({ "ask": "plan", "text": text, "set": set, "files": files, "plan": plan }))
}
