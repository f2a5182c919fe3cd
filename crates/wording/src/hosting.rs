//! The sentences about self-hosted models: the collapse of a KV cache, and which gaps a fitted server has.

use ceiling_numbers::RateUnit;
use ceiling_scenario::Model;
use ceiling_study::answer::Gap;
use ceiling_study::judge::Extrapolation;
use ceiling_study::run::RunResult;
use ceiling_study::search::Level;

use crate::replay::amount;
use crate::terms::Terms;

/// The interval of a forecast is stated from this multiple of the measured load upward.
const DISTANCE_MIN: f64 = 1.2;

/// Why a collapse cannot be forecast, for each model to which that applies.
pub fn gaps_of_parameters(scenario: &Model) -> impl Iterator<Item = Gap> {
    scenario.hosted().filter_map(|(name, hosting)| match hosting.fleet.kv_tokens {
        _ if hosting.is_prefill_guessed => Some(Gap::GuessedPrefill { server: name.to_string() }),
        None => Some(Gap::UnsizedKvCache { server: name.to_string() }),
        Some(_) => None,
    })
}

/// The gap of `runs` that go beyond the load at which a server was measured.
pub fn gap_of_extrapolation(runs: &[RunResult]) -> Option<Gap> {
    let distance = Extrapolation::of(runs).filter(|distance| distance.load_ratio >= DISTANCE_MIN)?;
    Some(Gap::ExtrapolatedServer { distance })
}

pub(crate) fn peak(top: Level, beyond: Level, is_located: bool, is_exceeded: bool, terms: &Terms) -> String {
    let remark = match (is_located, is_exceeded) {
        (false, _) => " `ceiling find` locates the peak.",
        (true, true) => " The requirements allow a load beyond the peak, at which less work gets done.",
        (true, false) => "",
    };
    collapse(top, beyond, |value| terms.load(value)) + remark
}

pub(crate) fn thrashing(level: &Level, terms: &Terms) -> String {
    format!(
        "Throughput has no clear peak, but the KV cache overflows: at {}, cache hits have fallen to {:.0} %. Limit \
         \"cache hits\" or \"p95 TTFT\" to stay below that load.",
        terms.load(level.value),
        100.0 * level.hit_ratio
    )
}

/// States where throughput peaks, and how it collapses. `load` formats the value of a level.
pub fn collapse(top: Level, beyond: Level, load: impl Fn(f64) -> String) -> String {
    let rate_unit = RateUnit::for_throughputs([top.throughput_hz.mean].into_iter());
    let percent = |ratio: f64| format!("{:.0} %", 100.0 * ratio);
    let rate = |level: Level| {
        format!("{} {}", amount(level.throughput_hz.mean * rate_unit.seconds()), rate_unit.tasks_label())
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
