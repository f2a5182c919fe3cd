//! The data of the chart that shows the load, the machines and the waits of a plan over one cycle.

use ceiling_core::metrics::PoolUse;
use ceiling_wording::plan::WordedPlan;
use serde_json::{Value, json};

/// The chart of the state that the plan ends with. Returns `None` unless its load has a cycle.
pub(super) fn view(worded: &WordedPlan<'_>) -> Option<Value> {
    let product = worded.product.as_ref()?;
    let bill = product.after()?.bill.as_ref()?;
    let kinds = &worded.plan.scenario().workload.kinds.0;
    let name = |index: usize| kinds.get(index).map_or("all requests", |kind| &kind.name);
    let series = |name: &str, values: &[f32]| json!({ "name": name, "values": values });
    let of_pools = |values: fn(&PoolUse) -> &[f32]| {
        Vec::from_iter(bill.pools.iter().map(|pool| series(&pool.name, values(pool))))
    };
    Some(json!({
        "cycle_s": bill.cycle_s?,
        "is_after_change": product.changed.is_some(),
        "rates_hz": Vec::from_iter(bill.rates_hz.iter().enumerate().map(|(index, values)| series(name(index), values))),
        "machines": of_pools(|pool| &pool.machine_counts),
        "waits_s": of_pools(|pool| &pool.waits_s),
    }))
}
