//! The designs in the JSON of a plan.

use ceiling_answer::basis::designs::{Cores, Design, Designs, SizedKey, WithinRanges};
use ceiling_answer::plan::{CapacityPlan, Performance};
use ceiling_core::metrics::MetricKey;
use serde::Serialize;

use super::{obstacle, recommendation};
use crate::answer;
use crate::terms::Terms;

/// The field `sizing` of a plan.
#[derive(Clone, Debug, Serialize)]
pub struct DesignsRecord {
    designs: Vec<DesignRecord>,
    /// The names of the cheapest designs. Several are a tie, with the fastest first.
    recommended: Vec<String>,
    /// Whether other seeds or a slightly different load may change them.
    is_close: bool,
    recommendation: String,
    /// Whether the choice holds at the ends of the inputs' ranges. It is unset without ranges, or if the runs cannot tell.
    holds_within_ranges: Option<bool>,
}

#[derive(Clone, Debug, Serialize)]
struct DesignRecord {
    topology: String,
    verdict: &'static str,
    reason: Option<String>,
    cores: Option<f64>,
    cores_by_use: Option<Cores>,
    /// The cores without rounding, for the most work that any design completes.
    needed_cpu_cores: Option<f64>,
    is_least: bool,
    sizes: Vec<SizedKey>,
    quotas: Vec<SizedKey>,
    settings: Vec<String>,
    at_target: Option<Performance>,
    wrong_answers_ratio: Option<f64>,
    recovers: &'static str,
    monthly_cost: Option<f64>,
    curve: Vec<(f64, f64)>,
}

impl DesignsRecord {
    /// The record of the designs of `plan`.
    pub fn of(designs: &Designs, plan: &CapacityPlan, terms: &Terms) -> Self {
        let Designs { all, choice, .. } = designs;
        DesignsRecord {
            designs: all.iter().map(|one| DesignRecord::of(one, designs, plan, terms)).collect(),
            recommended: choice.cheapest.iter().map(|index| all[*index].topology.clone()).collect(),
            is_close: choice.is_close(),
            recommendation: recommendation::sentence(designs),
            holds_within_ranges: match designs.within_ranges {
                WithinRanges::Same => Some(true),
                WithinRanges::Other(..) => Some(false),
                WithinRanges::Untried | WithinRanges::Unknown => None,
            },
        }
    }
}

impl DesignRecord {
    fn of(design: &Design, designs: &Designs, plan: &CapacityPlan, terms: &Terms) -> Self {
        DesignRecord {
            topology: design.topology.clone(),
            verdict: answer::name(design.verdict()),
            reason: obstacle(design, designs, terms),
            cores: design.cores.map(Cores::total),
            cores_by_use: design.cores,
            needed_cpu_cores: design.cores.map(|_| designs.choice.pricing.cpu(design).cores),
            is_least: design.is_least,
            sizes: design.sizes.clone(),
            quotas: design.quotas.clone(),
            settings: design.settings.clone(),
            at_target: design.at_target.as_ref().map(|done| plan.performance_of(done)),
            wrong_answers_ratio: design.mean(MetricKey::WrongAnswers),
            recovers: answer::name(design.recovers),
            monthly_cost: design.monthly_cost,
            curve: design.curve.clone(),
        }
    }
}
