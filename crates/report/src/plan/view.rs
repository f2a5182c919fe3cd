//! The data from which the page draws a plan, and simulates it again.

use serde_json::{Value, json};

use super::CapacityPlan;

impl CapacityPlan {
    /// The numbers for the charts, and the tables and sentences as the terminal has them.
    pub(crate) fn view(&self) -> Value {
        json!({
            "plan": self,
            "loads": self.loads(),
            "utilization_max": self.utilization_max,
            "diagram": self.diagram,
            "waterfalls": self.waterfalls,
            "headroom": self.headroom(),
            "comparison": self.comparison(),
            "changes": self.what_to_change(),
            "sharing": self.sharing_outcomes(),
            "backtest": self.backtest(),
            "assumptions": self.assumptions(),
        })
    }

    /// The page of the plan, as one HTML file. `study` is the one that was planned.
    #[cfg(feature = "files")]
    pub fn html(&self, study: &crate::session::Study) -> String {
        let mut data = self.view();
        data["question"] = self.question(study).into();
        crate::page::Page::of_plan(format!("Capacity plan: {}", self.scenario), data).to_html()
    }

    /// The request with which the page repeats the plan. A scenario that replays a request log has none, because the
    /// log may be private.
    #[cfg(feature = "files")]
    fn question(&self, study: &crate::session::Study) -> Option<Value> {
        let table = |name: &String| Some((name.clone(), Value::from(study.table_text(name)?)));
        let files = study.traces().is_empty().then(|| study.files().iter().map(|file| table(&file.name)))?;
        let files: serde_json::Map<String, Value> = files.collect::<Option<_>>()?;
        // Comments are left out. The resolved scenario would not show which values are defaults.
        let sources = study.sources();
        let (text, set): (String, Vec<&str>) = match sources.text().parse::<toml::Table>() {
            Ok(table) => (table.to_string(), sources.changes().map(|(_, change)| change).collect()),
            Err(_) => (study.base().as_toml(), Vec::new()),
        };
        let plan = super::PlanRequest { is_quick: true, ..self.request.clone() };
        Some(json!({ "ask": "plan", "text": text, "set": set, "files": files, "plan": plan }))
    }
}
