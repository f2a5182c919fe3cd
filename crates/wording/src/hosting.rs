//! The sentences about self-hosted models: the collapse of a KV cache.

use ceiling_answer::answer::Axis;
use ceiling_numbers::RateUnit;
use ceiling_search::search::Level;

use crate::loads;
use crate::replay::amount;
use crate::terms::Terms;

/// What follows the [`collapse`]: how sure its position is, and the limit on the sessions that avoids it.
pub(crate) fn after_peak(is_located: bool, is_exceeded: bool, session_count: Option<u64>) -> String {
    let remark = match (is_located, is_exceeded) {
        (false, _) => " `ceiling find` locates the peak.",
        (true, true) => " The requirements allow a load beyond the peak, at which less work gets done.",
        (true, false) => "",
    };
    let remedy = session_count.map(|count| {
        format!(" `admission.max_sessions = {count}` keeps the throughput at its peak, and lets further sessions wait.")
    });
    remark.to_owned() + &remedy.unwrap_or_default()
}

pub(crate) fn thrashing(level: &Level, axis: &Axis) -> String {
    format!(
        "Throughput has no clear peak, but the KV cache overflows: at {}, cache hits have fallen to {:.0} %. Limit \
         \"cache hits\" or \"p95 TTFT\" to stay below that load.",
        loads::value(axis, level.value),
        100.0 * level.hit_ratio
    )
}

/// States where throughput peaks, and how it collapses.
pub(crate) fn collapse(top: Level, beyond: Level, axis: &Axis, terms: &Terms) -> String {
    let load = |value| loads::value(axis, value);
    let rate_unit = RateUnit::for_throughputs([top.throughput_hz.mean].into_iter());
    let percent = |ratio: f64| format!("{:.0} %", 100.0 * ratio);
    let rate = |level: Level| {
        format!(
            "{} {}",
            amount(level.throughput_hz.mean * rate_unit.seconds()),
            terms.label(rate_unit.tasks_label())
        )
    };
    if let Some(worst_ratio) = beyond.worst_hit_ratio.filter(|_| top.is_open) {
        return format!(
            "Throughput peaks near {} ({}). Above that, runs collapse because the KV cache overflows: at {}, cache hits fall \
             from {} to as little as {}. A longer period or a burst can also cause a lasting collapse below the peak; \
             `admission.max_sessions` prevents that.",
            load(top.value),
            rate(top),
            load(beyond.value),
            percent(top.hit_ratio),
            percent(worst_ratio)
        );
    }
    let cause = match top.hit_ratio - beyond.hit_ratio
        >= (beyond.preemption_count - top.preemption_count).min(0.02)
    {
        true => format!("cache hits fall from {} to {}", percent(top.hit_ratio), percent(beyond.hit_ratio)),
        false => format!("preemptions rise to {} per call", amount(beyond.preemption_count)),
    };
    format!(
        "Throughput peaks near {} ({}). It falls to {} of that at {}, because the KV cache overflows: {cause}.",
        load(top.value),
        rate(top),
        percent(beyond.throughput_hz.mean / top.throughput_hz.mean),
        load(beyond.value)
    )
}
