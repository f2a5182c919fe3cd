//! The page of a plan, with the scenario and its tables for the sliders.

use serde_json::{Value, json};

use super::Page;
use crate::plan::{CapacityPlan, PlanRequest};
use crate::session::Study;

impl CapacityPlan {
    /// The page of the plan, as one HTML file. `study` is the one that was planned.
    pub fn html(&self, study: &Study) -> String {
        let mut data = self.view();
        data["question"] = self.question(study).into();
        Page::of_plan(format!("Capacity plan: {}", study.base().scenario.name), data).to_html()
    }

    /// The request with which the page repeats the plan. A scenario that replays a request log has none, because the
    /// log may be private.
    fn question(&self, study: &Study) -> Option<Value> {
        let table = |name: &String| Some((name.clone(), Value::from(study.table_text(name)?)));
        let files = study.traces().is_empty().then(|| study.files().iter().map(|file| table(&file.name)))?;
        let files: serde_json::Map<String, Value> = files.collect::<Option<_>>()?;
        // Comments are left out. The resolved scenario would not show which values are defaults.
        let sources = study.sources();
        let (text, set): (String, Vec<&str>) = match sources.text().parse::<toml::Table>() {
            Ok(table) => (table.to_string(), sources.changes().map(|(_, change)| change).collect()),
            Err(_) => (study.base().as_toml(), Vec::new()),
        };
        let plan = PlanRequest { is_quick: true, ..self.request().clone() };
        Some(json!({ "ask": "plan", "text": text, "set": set, "files": files, "plan": plan }))
    }
}
