//! The sentences on what an answer rests on: the ranges of its inputs, and the defaults that decide it.

use ceiling_answer::answer::Assumption;
use ceiling_experiment::analysis::Estimate;
use ceiling_numbers::{price, rounded};
use ceiling_search::judge::{DecidingDefault, PresetPart};

use crate::notation::Notation;
use crate::phrases::integer;
use crate::terms::Terms;

/// A range that spans less than this factor gets three significant digits, and any other two.
const NARROW_FACTOR: f64 = 1.25;

/// A number with its range, with no more digits than the range justifies.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ranged {
    /// Such as `250`.
    pub value: String,
    /// Such as `100 to 330`, or `770 or more`.
    pub ends: String,
}

impl Ranged {
    /// Returns `None` if the confidence interval of `estimate` is wider than the range. `is_whole` rounds down to whole numbers.
    pub fn of(estimate: Estimate, [lowest, highest]: [f64; 2], is_whole: bool) -> Option<Ranged> {
        let digits = if highest < NARROW_FACTOR * lowest { 3 } else { 2 };
        let text = |value: f64| integer(rounded(if is_whole { value.floor() } else { value }, digits));
        let ends = if highest.is_finite() {
            format!("{} to {}", text(lowest), text(highest))
        } else {
            format!("{} or more", text(lowest))
        };
        let is_wider =
            highest - lowest > 2.0 * estimate.half_width.unwrap_or(0.0) && text(lowest) != text(highest);
        is_wider.then(|| Ranged { value: text(estimate.mean), ends })
    }

    /// Rounds the value up, because fewer agents than `needed` are not enough.
    #[must_use]
    pub fn of_need(self, needed: f64) -> Ranged {
        let step = libm::pow(10.0, libm::floor(libm::log10(needed)) - 1.0).max(1.0);
        Ranged { value: integer((needed / step).ceil() * step), ..self }
    }

    /// Such as `about 250 agents (100 to 330)`. `unit` starts with a space.
    pub fn with_unit(&self, unit: &str) -> String {
        format!("about {}", self.short(unit))
    }

    /// Such as `250 agents (100 to 330)`.
    pub fn short(&self, unit: &str) -> String {
        format!("{}{unit} ({})", self.value, self.ends)
    }
}

/// The ranges of the cost and the time of a request, or of the job with this many agents.
pub(crate) fn cost_and_time(
    job_agent_count: Option<u32>,
    cost: Option<[f64; 2]>,
    time_s: Option<[f64; 2]>,
    terms: &Terms,
) -> String {
    let subject = job_agent_count
        .map_or(format!("a {}", terms.work()), |count| format!("the job with {}", terms.count(count)));
    let cost = cost.map(|[lowest, highest]| format!("costs {} to {}", price(lowest), price(highest)));
    let time = time_s.map(|ends_s| format!("takes {}", seconds(ends_s)));
    let clauses: Vec<String> = cost.into_iter().chain(time).collect();
    format!("Within the range, {subject} {}.", clauses.join(", and "))
}

/// Two durations in one unit: `26 to 83 ms`.
pub(crate) fn seconds(ends_s @ [lowest_s, highest_s]: [f64; 2]) -> String {
    Notation::Seconds.range(ends_s, if highest_s < NARROW_FACTOR * lowest_s { 3 } else { 2 })
}

/// States an assumed input, and how to replace it.
pub(crate) fn assumption(assumption: &Assumption) -> String {
    match assumption {
        Assumption::Defaults { defaults: all, .. } => defaults(all),
        Assumption::RangedKeys { keys, .. } => ranged_keys(keys),
        Assumption::RangedPresets { ends_s, is_per_call, part, follows_keys, .. } => {
            ranged_presets(ends_s, *is_per_call, *part, *follows_keys)
        }
        Assumption::RepeatDuration { is_of_conflicts, .. } => format!(
            "A repeated task {}. Set `workload.task.repeat_duration`.",
            if *is_of_conflicts { "draws a new duration" } else { "takes as long as its first attempt" }
        ),
        Assumption::SweptPreset { .. } => {
            "The sweep uses a preset's central CPU time. `ceiling find` gives each ceiling its range."
                .to_owned()
        }
        Assumption::Queries { .. } => {
            "The parameters of the queries are assumed: they are no preset and no fit.".to_owned()
        }
    }
}

fn defaults(defaults: &[DecidingDefault]) -> String {
    let noun = if defaults.len() == 1 { "default" } else { "defaults" };
    format!("This rests on the {noun} of {}. Set your own.", keys_of(defaults))
}

/// Lists defaults with their values.
pub(crate) fn keys_of(defaults: &[DecidingDefault]) -> String {
    let named: Vec<String> = defaults.iter().map(|one| format!("`{}` ({})", one.key, one.value)).collect();
    match named.split_last() {
        Some((last, rest @ [_, ..])) => format!("{} and {last}", rest.join(", ")),
        _ => named.concat(),
    }
}

fn ranged_keys(keys: &[(String, [String; 2])]) -> String {
    let mut named = Vec::new();
    for (key, ends) in keys {
        let [lowest, highest] = ends.each_ref().map(|toml| toml.replace('"', ""));
        named.push(format!("`{key}` ({lowest} to {highest})"));
    }
    format!("The range follows from {}.", named.join(" and "))
}

fn ranged_presets(ends_s: &[[f64; 2]], is_per_call: bool, part: PresetPart, follows_keys: bool) -> String {
    let time = match ends_s {
        [ends_s] if part == PresetPart::Database => {
            format!("a preset's CPU time in the database, {}", seconds(*ends_s))
        }
        [ends_s] => format!("a preset's CPU time, {}", seconds(*ends_s)),
        _ => "the presets' CPU times".to_owned(),
    };
    let also = if follows_keys { "also " } else { "" };
    match is_per_call {
        true => format!(
            "The range {also}follows from {time} for each model call, and from that of any database. Your own `result.cpu` would cover all calls of a step or request."
        ),
        // The runs do not tell which of the two times moves the answer.
        false if part == PresetPart::Both && ends_s.len() == 1 => {
            format!("The range {also}covers {time}, and its database's. See `[workload.result]`.")
        }
        false => format!("The range {also}follows from {time}. Set your own in `[workload.result]`."),
    }
}

/// The warning on a key that the scenario sets without an effect.
pub fn without_effect(key: &str) -> String {
    format!("`{key}` has no effect: halving or doubling it changes no result")
}
