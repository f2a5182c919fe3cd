//! The data from which the page draws a plan, and simulates it again.

use serde_json::{Value, json};

use crate::CapacityPlan;
use crate::brief::head;

impl CapacityPlan {
    /// The numbers for the charts, and the tables and sentences as the terminal has them.
    pub fn view(&self) -> Value {
        let labels: Vec<_> = self.limits.iter().map(|limit| (&limit.label, &limit.size_label)).collect();
        json!({
            "plan": self,
            "heading": self.wording.line.heading(),
            "reason": self.wording.rest(&self.terms),
            "lines": head(self).lines(),
            "loads": self.loads(),
            "utilization_max": self.utilization_max,
            "latency_limits": self.latency_limits,
            "limit_labels": labels,
            "diagram": self.diagram,
            "waterfalls": self.waterfalls,
            "headroom": self.headroom(),
            "checks": self.checks(),
            "comparison": self.comparison(),
            "changes": self.what_to_change(),
            "designs": self.designs(true),
            "sharing": self.sharing_outcomes(),
            "backtest": self.backtest(),
            "assumptions": self.assumptions(),
        })
    }
}
