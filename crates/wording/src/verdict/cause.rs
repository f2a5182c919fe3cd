//! Words what sets a ceiling.

use ceiling_answer::answer::{Cause, Reached};
use ceiling_numbers::percent;

use crate::loads;
use crate::notation::Notation;
use crate::phrases::{deadlock, limit_label, sentence_case, violations};
use crate::reasons::reason;
use crate::terms::Terms;

/// The default utilization limit, which is mentioned only if it adds to the numbers.
const DEFAULT_LEVEL: f64 = 0.8;

/// The cause of a ceiling. One that `is_ranged` leaves no room for the default requirement.
pub(super) fn sentence(cause: &Cause, is_ranged: bool, terms: &Terms) -> String {
    match cause {
        Cause::Bottleneck { bottleneck: named, reached, .. } => {
            let name = named.as_deref().map_or("unknown".to_owned(), |one| terms.bottleneck(one));
            bottleneck(&name, &detail(reached, is_ranged, terms))
        }
        Cause::Requirement { limit, bottleneck: named, .. } => {
            let limit = limit.as_ref().map(|limit| format!("Limited by \"{}\".", limit_label(&limit.text)));
            let name = named.as_deref().map(|one| terms.bottleneck(one));
            let name = name.or(limit.is_none().then(|| "unknown".to_owned()));
            let sentences: Vec<String> =
                limit.into_iter().chain(name.map(|name| bottleneck(&name, ""))).collect();
            sentences.join(" ")
        }
        Cause::Deadlock { load, runs, .. } => format!("At {}, {}.", loads::load(load, terms), deadlock(runs)),
        Cause::Violation { load, violation, .. } => {
            format!(
                "At {}, {}.",
                loads::load(load, terms),
                violations(std::slice::from_ref(violation), terms)
            )
        }
        Cause::Judgement { judgement, .. } => sentence_case(&reason(judgement, terms)) + ".",
    }
}

/// The sentence that names a bottleneck, and a `detail` after it.
pub(super) fn bottleneck(name: &str, detail: &str) -> String {
    format!("Bottleneck: {name}{detail}.")
}

fn detail(reached: &Reached, is_ranged: bool, terms: &Terms) -> String {
    let level = |ratio: &f64| Notation::Percent.level(*ratio);
    match reached {
        Reached::Level(DEFAULT_LEVEL) if is_ranged => String::new(),
        Reached::Level(ratio) => format!(" ({} utilization)", level(ratio)),
        Reached::AboveLevel(ratio) => format!(" (above {} utilization)", level(ratio)),
        Reached::AboveLevelWithFewer(ratio) => {
            format!(" (above {} utilization with fewer{})", level(ratio), terms.unit())
        }
        Reached::Collapse(ratio) => format!(", at {} of the load that collapses it", level(ratio)),
        Reached::Overload => " (overloaded)".to_owned(),
        Reached::Around([(lower, low), (upper, high)], ratio) => format!(
            " ({} utilization at {}, {} at {}{})",
            percent(*low),
            loads::load(lower, terms),
            percent(*high),
            loads::further(upper),
            if *ratio == DEFAULT_LEVEL {
                String::new()
            } else {
                format!("; the requirement is {}", level(ratio))
            }
        ),
        Reached::Measured(load, ratio) => {
            format!(" ({} utilization at {})", percent(*ratio), loads::load(load, terms))
        }
    }
}
