//! The sentences about self-hosted models: the collapse of a KV cache, and what a fitted server leaves unknown.

use ceiling_numbers::RateUnit;
use ceiling_scenario::Model;
use ceiling_study::experiment::RunResult;
use ceiling_study::internal::{Extrapolation, Level};

use crate::notation::Notation;
use crate::replay::amount;

/// The interval of a forecast is stated from this multiple of the measured load upward.
const DISTANCE_MIN: f64 = 1.2;
/// Something that a self-hosted model leaves unknown, and what would settle it. Both are clauses.
pub struct OpenQuestion {
    /// What is unknown.
    pub what: String,
    /// What would settle it.
    pub measure: &'static str,
}

impl OpenQuestion {
    /// The question about any peak.
    pub fn of_peak() -> OpenQuestion {
        let what = "the position of the peak is approximate, and real servers have collapsed with fewer sessions than \
                    such a model predicts";
        OpenQuestion { what: what.to_owned(), measure: "confirm it with a load test of whole sessions" }
    }

    /// Why a collapse cannot be forecast, for each model to which that applies.
    pub fn of_parameters(scenario: &Model) -> impl Iterator<Item = OpenQuestion> {
        scenario.hosted().filter_map(|(name, hosting)| match hosting.fleet.kv_tokens {
            _ if hosting.is_prefill_guessed => Some(OpenQuestion {
                what: format!("the prefill cost of {name} is a guess, so it is unknown whether and where throughput collapses"),
                measure: "import a load test with uncached prompts",
            }),
            None => Some(OpenQuestion {
                what: format!("the KV cache of {name} has no size, so the scenario cannot collapse and may be too optimistic"),
                measure: "set `server.kv_tokens` to the \"GPU KV cache size\" in the server's log",
            }),
            Some(_) => None,
        })
    }

    /// The doubt about `runs` that go beyond the load at which a server was measured.
    pub fn of_extrapolation(runs: &[RunResult]) -> Option<OpenQuestion> {
        let Extrapolation { load_ratio, factor } = Extrapolation::of(runs)?;
        let what = format!(
            "at this load a server has {} times the most calls at once with which it was measured, so its latency may be {} \
             lower to {} higher (90 % interval)",
            Notation::Plain.number(load_ratio, 2),
            Notation::Percent.number(1.0 - 1.0 / factor, 2),
            Notation::Percent.number(factor - 1.0, 2)
        );
        (load_ratio >= DISTANCE_MIN)
            .then_some(OpenQuestion { what, measure: "import a heavier load test too" })
    }

    /// The doubt as an indented line.
    pub fn line(&self) -> String {
        let (first, rest) = self.measure.split_at(1);
        format!("\n  Warning: {}. {}{rest}.", self.what, first.to_uppercase())
    }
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

/// The indented lines of [`OpenQuestion::of_parameters`].
pub fn of_parameters(scenario: &Model) -> String {
    OpenQuestion::of_parameters(scenario).map(|question| question.line()).collect()
}
