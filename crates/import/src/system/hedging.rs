//! Finds calls that are sent again because the first is slow, while both run to their end.
//!
//! A replay has as many copies at every load. In the real system, waits cause more copies, and those cause more waits.

use ceiling_model::workload::RowKind;
use ceiling_numbers::{rounded, upper_median};

use crate::common::{ImportCaveat, ascending, duration, sorted};
use crate::limits::{Limit, Subject};
use crate::read::record::is_near;
use crate::read::vocabulary::hedges::{PAIR_COUNT_MIN, TIMER_RATIO_MAX, TOGETHER_NS_MAX};
use crate::requests::Requests;

/// A forecast holds only up to the rate at which the models could serve every call twice.
pub(super) fn caveat(requests: &Requests, limits: &[Limit]) -> Option<ImportCaveat> {
    let calls = requests.nodes.iter().filter(|node| node.kind == RowKind::Model);
    let calls = sorted(calls.map(|call| ((call.request, call.label, call.tokens.values()[0]), call.times())));
    let delays_s = calls.windows(2).filter_map(|pair| {
        let [(prompt, (first_ns, end_ns)), (other, (start_ns, other_end_ns))] = [pair[0], pair[1]];
        let are_apart = start_ns.abs_diff(first_ns) > 5 * TOGETHER_NS_MAX
            && end_ns.abs_diff(other_end_ns) > TOGETHER_NS_MAX;
        (prompt == other && start_ns < end_ns && are_apart).then(|| (start_ns - first_ns) as f64 / 1e9)
    });
    let delays_s = ascending(delays_s.collect());
    let delay_s = upper_median(&delays_s)?;
    let copy_count = delays_s.iter().filter(|own_s| is_near(**own_s, delay_s, TIMER_RATIO_MAX)).count();
    // Waits add copies only to the calls that now end within the delay. A staggered fan-out has none.
    let growth = 2.0 * (1.0 - copy_count as f64 / calls.len() as f64);
    let quick_count =
        calls.iter().filter(|(_, (start_ns, end_ns))| ((end_ns - start_ns) as f64) < 1e9 * delay_s).count();
    if copy_count < PAIR_COUNT_MIN.max(delays_s.len() / 2) || quick_count < copy_count {
        return None;
    }
    let of_models = limits.iter().filter(|limit| matches!(limit.subject, Subject::Models { .. }));
    let what = format!(
        "a model call is sent again after {} without an answer. Waits cause more such copies, so the system can collapse below \
         the capacity of the replay",
        duration(rounded(delay_s, 2))
    );
    let remedy = format!(
        "raise the model's limits to {growth:.1} times what the target needs, and pass them with `--set`"
    );
    Some(ImportCaveat {
        passing_hz: of_models.map(|limit| 1.0 / (growth * limit.mean_demand_s())).reduce(f64::min),
        ..ImportCaveat::warning(what, remedy).overestimating()
    })
}
