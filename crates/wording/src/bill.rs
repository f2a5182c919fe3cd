//! Words a bill by the month, and the pools that scale.

use ceiling_core::metrics::{Bill, BillItem, DAYS_PER_MONTH, PoolUse};
use ceiling_numbers::{rough_percent, rounded};

use crate::phrases::integer;
use crate::why::quantities::{counted, number, time};

/// A bill names this many items, the largest ones.
const ITEM_COUNT_MAX: usize = 6;

/// The cost of a month, given that of a day.
pub fn monthly(cost_per_day: f64) -> String {
    integer(rounded(DAYS_PER_MONTH * cost_per_day, 3))
}

/// The items of a `bill` for this many days, the largest first: `big 77,400, and sandbox 2,700 (22 up on average, 53 % busy)`.
pub(crate) fn items(bill: &Bill, day_count: f64) -> String {
    let mut all: Vec<&BillItem> = bill.items.iter().filter(|item| item.cost_per_day() > 0.0).collect();
    all.sort_by(|one, other| other.cost_per_day().total_cmp(&one.cost_per_day()));
    let of_item = |item: &&BillItem| {
        let used = item.pool.map(|index| &bill.pools[index]).map(|pool| {
            let busy =
                pool.busy_ratio.map(|ratio| format!(", {} busy", rough_percent(ratio))).unwrap_or_default();
            format!(
                " ({} up{}{busy})",
                number(pool.machine_count),
                if pool.is_scaled || pool.machine_count.fract() != 0.0 { " on average" } else { "" }
            )
        });
        format!(
            "{} {}{}",
            item_name(bill, item),
            number(day_count * item.cost_per_day()),
            used.unwrap_or_default()
        )
    };
    let mut parts: Vec<String> = all.iter().take(ITEM_COUNT_MAX).map(of_item).collect();
    parts.extend((all.len() > ITEM_COUNT_MAX).then(|| format!("{} more", all.len() - ITEM_COUNT_MAX)));
    if let [_, .., last] = &mut parts[..] {
        last.insert_str(0, "and ");
    }
    parts.join(", ")
}

/// A model may have a price for its tokens and one for its machines.
pub(crate) fn item_name(bill: &Bill, item: &BillItem) -> String {
    let is_ambiguous = bill.items.iter().filter(|other| other.name == item.name).count() > 1;
    match item.pool {
        _ if !is_ambiguous => item.name.clone(),
        Some(_) => format!("machines of {}", item.name),
        None => format!("tokens of {}", item.name),
    }
}

/// Such as `` `sandbox` has 9.45 machines up on average, and a p95 wait of 12 s``.
pub(crate) fn scaled_pools(pools: &[PoolUse]) -> String {
    let clause = |pool: &PoolUse| {
        let wait = time(pool.wait_s_p95.unwrap_or(0.0));
        format!(
            "the pool `{}` has {} up on average, and a p95 wait of {wait}",
            pool.name,
            counted(pool.machine_count, "machine")
        )
    };
    pools.iter().map(clause).collect::<Vec<_>>().join("; ")
}
