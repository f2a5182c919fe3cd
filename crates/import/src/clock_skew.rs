//! Clock skew: puts right what machines disagree about. A span lies within the one that caused it, so where those of
//! another program begin too early or end too late, its clock is off by something in between.

use std::collections::{BTreeMap, BTreeSet};

use super::privacy::public_name;
use super::record::{Name, Record, Span};

/// What is no more than this is the time that a message takes, and no clock.
const TOLERANCE_NS: i64 = 1_000_000;

/// How far the spans of one program stick out of those of another that caused them.
#[derive(Default)]
struct Bounds {
    /// By how much a span would have to be later to begin within its parent.
    later_ns: Vec<i64>,
    /// By how much it may be later at most to end within it.
    latest_ns: Vec<i64>,
}

/// Sets the clocks of all programs by those that called them, and notes what was changed.
pub(super) fn agree(record: &mut Record) {
    let mut offsets = offsets(&record.spans);
    offsets.retain(|_, offset_ns| offset_ns.abs() > TOLERANCE_NS);
    for span in &mut record.spans {
        let Some(offset_ns) = offsets.get(&span.service) else { continue };
        span.start_ns += offset_ns;
        span.end_ns += offset_ns;
        span.queued_ns = span.queued_ns.map(|queued_ns| queued_ns + offset_ns);
    }
    for (service, offset_ns) in &offsets {
        let service = public_name(record.names.text(*service)).filter(|_| !record.is_anonymous);
        let service = service.as_deref().unwrap_or("a program");
        let offset_s = *offset_ns as f64 / 1e9;
        let direction = if offset_s > 0.0 { "behind" } else { "ahead of" };
        record.notes.push(format!(
            "the clock of {service} is {:.3} s {direction} that of its callers: put right",
            offset_s.abs()
        ));
    }
}

/// By program: how much later its clock has to be.
fn offsets(spans: &[Span]) -> BTreeMap<Name, i64> {
    let mut places: Vec<(u64, u64, usize)> =
        spans.iter().enumerate().map(|(place, span)| (span.trace, span.id, place)).collect();
    places.sort_unstable();
    let mut pairs: BTreeMap<(Name, Name), Bounds> = BTreeMap::new();
    for child in spans.iter().filter(|span| span.parent != 0) {
        let found = places.binary_search_by_key(&(child.trace, child.parent), |(trace, id, _)| (*trace, *id));
        let Ok(found) = found else { continue };
        let parent = &spans[places[found].2];
        if parent.service != child.service {
            let bounds = pairs.entry((parent.service, child.service)).or_default();
            bounds.later_ns.push(parent.start_ns - child.start_ns);
            bounds.latest_ns.push(parent.end_ns - child.end_ns);
        }
    }
    // Programs are set one after the other, each by one that is set already; those that nobody calls are right.
    let roots = spans.iter().filter(|span| span.parent == 0);
    let mut offsets: BTreeMap<Name, i64> = roots.map(|span| (span.service, 0)).collect();
    // Callers take turns in the order of their names, round after round.
    let mut due: BTreeSet<(u32, Name)> = offsets.keys().map(|service| (0, *service)).collect();
    while let Some((round, parent)) = due.pop_first() {
        let of_parent_ns = offsets[&parent];
        for ((_, child), bounds) in pairs.range_mut((parent, Name::NONE)..=(parent, Name(u32::MAX))) {
            if !offsets.contains_key(child)
                && let Some(own_ns) = bounds.offset_ns()
            {
                offsets.insert(*child, own_ns + of_parent_ns);
                due.insert((round + u32::from(*child < parent), *child));
            }
        }
    }
    offsets
}

impl Bounds {
    /// How much later the clock has to be; zero if nothing sticks out, `None` if no clock explains what does.
    fn offset_ns(&mut self) -> Option<i64> {
        self.later_ns.sort_unstable();
        self.latest_ns.sort_unstable();
        let count = self.later_ns.len();
        // One in twenty may be wrong for another reason.
        let (later_ns, latest_ns) = (self.later_ns[count - 1 - count / 20], self.latest_ns[count / 20]);
        match () {
            () if later_ns <= TOLERANCE_NS && latest_ns >= -TOLERANCE_NS => Some(0),
            () if later_ns <= latest_ns + TOLERANCE_NS => {
                // Where both sides of a call were written, both bounds are tight. Else one varies with the work itself.
                let spread = |sorted: &[i64]| (sorted[count * 3 / 4] - sorted[count / 4] + 1_000) as f64;
                let (later_spread, latest_spread) = (spread(&self.later_ns), spread(&self.latest_ns));
                let (later, latest) = (later_spread * later_spread, latest_spread * latest_spread);
                let weight = later / (later + latest);
                Some(later_ns + ((latest_ns - later_ns) as f64 * weight).round() as i64)
            }
            () => None,
        }
    }
}
