//! The kinds of work and the bill of a plan: today, at the target, and after the first change.

use ceiling_core::metrics::Bill;
use ceiling_scenario::Scenario;
use ceiling_search::judge::Support;
use ceiling_search::search::what_if::JudgedRuns;

use super::CapacityPlan;
use crate::answer::{KindRow, mean_bill};

/// The three states of a system with streams or with pools that vary or have a price.
#[derive(Clone, Debug)]
pub struct Product {
    /// At today's load, unless that is the target or was not simulated.
    pub today: Option<ProductState>,
    /// At the target, unless that was not simulated.
    pub target: Option<ProductState>,
    /// At the target after the first change that reaches it.
    pub changed: Option<ProductState>,
}

/// One of those states.
#[derive(Clone, Debug)]
pub struct ProductState {
    /// The verdict on the whole load.
    pub support: Support,
    /// Each kind of work, if the kinds have streams.
    pub kinds: Vec<KindRow>,
    /// The bill and the use of the pools, unless the runs had only the load of the peak.
    pub bill: Option<Bill>,
}

impl Product {
    /// Returns `None` unless the `plan` has runs of a system with streams or such pools.
    pub fn of(plan: &CapacityPlan) -> Option<Product> {
        let scenario = plan.scenario();
        let runs = plan.runs().filter(|_| scenario.is_product() && !plan.is_contradicted())?;
        let at = |load: f64| {
            runs.at(load)
                .filter(|point| !point.done.is_over_budget())
                .map(|point| ProductState::of(&point.done, scenario))
        };
        let changed = plan.changes().iter().find_map(|change| change.at_target.as_ref());
        Some(Product {
            today: at(plan.axis.today).filter(|_| plan.axis.today != plan.target),
            target: at(plan.target),
            changed: changed.map(|done| ProductState::of(done, scenario)),
        })
    }

    /// The state before anything changes.
    pub fn before(&self, plan: &CapacityPlan) -> Option<&ProductState> {
        if plan.axis.today == plan.target { self.target.as_ref() } else { self.today.as_ref() }
    }

    /// The state that the plan ends with: after the change, or else at the target.
    pub fn after(&self) -> Option<&ProductState> {
        self.changed.as_ref().or(self.target.as_ref())
    }
}

impl ProductState {
    fn of(done: &JudgedRuns, written: &Scenario) -> ProductState {
        ProductState {
            support: done.judgement.support(),
            kinds: KindRow::all(done.sample(), &done.judgement),
            bill: mean_bill(&done.runs)
                .filter(|_| done.scenario.workload.phases.period() == written.workload.phases.period()),
        }
    }

    /// The cost of a day, if it is known.
    pub fn cost_per_day(&self) -> Option<f64> {
        self.bill.as_ref()?.cost_per_day()
    }
}
