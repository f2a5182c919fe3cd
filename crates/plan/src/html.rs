//! The page of a plan, with the scenario and its tables for the sliders.

use ceiling_experiment::run::Study;
use ceiling_report::page::Page;
use serde_json::{Value, json};

use crate::{CapacityPlan, PlanRequest};

/// The page of the plan, as one HTML file. `study` is the one that was planned.
pub fn plan_html(plan: &CapacityPlan, study: &Study) -> String {
    let mut data = plan.view();
    data["question"] = question(plan, study).filter(|_| plan.table.is_none()).into();
    Page::of_plan(format!("Capacity plan: {}", study.base().scenario.name), data).to_html()
}

/// The request with which the page repeats the plan. A scenario that replays a request log has none, because the
/// log may be private.
fn question(plan: &CapacityPlan, study: &Study) -> Option<Value> {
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
    let plan = PlanRequest { is_quick: true, ..plan.request().clone() };
    Some(json!({ "ask": "plan", "text": text, "set": set, "files": files, "plan": plan }))
}
