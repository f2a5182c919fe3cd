//! Corrects clock skew between services.
//!
//! A child span must lie within its parent. If the spans of a service start too early or end too late, those
//! differences bound the offset of its clock.

use std::collections::{BTreeMap, BTreeSet};

use super::workflow::{parent_of, traces};
use crate::read::public_span_name;
use crate::read::record::{Name, Record, Span};

/// Offsets up to this size are treated as network latency, not as clock skew.
const TOLERANCE_NS: i64 = 1_000_000;
/// The most extreme bounds, one in this many, are ignored as possible outliers.
const OUTLIER_DIVISOR: usize = 20;
/// This is added to the spread of the bounds, so that their weight is finite.
const SPREAD_FLOOR_NS: i64 = 1_000;

/// Bounds on the clock offset of a service relative to a caller, with one entry per call.
#[derive(Default)]
struct Bounds {
    /// Lower bounds: the smallest shift that makes the child span start within its parent.
    lower_ns: Vec<i64>,
    /// Upper bounds: the largest shift that lets the child span end within its parent.
    upper_ns: Vec<i64>,
}

/// Aligns the clock of each service with that of its callers, and adds a note for each correction.
pub(crate) fn correct(record: &mut Record) {
    let mut offsets = offsets(&record.spans);
    offsets.retain(|_, offset_ns| offset_ns.abs() > TOLERANCE_NS);
    for span in &mut record.spans {
        let Some(offset_ns) = offsets.get(&span.service) else { continue };
        span.start_ns += offset_ns;
        span.end_ns += offset_ns;
        span.queued_ns = span.queued_ns.map(|queued_ns| queued_ns + offset_ns);
    }
    for (service, offset_ns) in &offsets {
        let service = public_span_name(record.names.text(*service)).filter(|_| !record.is_anonymous);
        let service = service.as_deref().unwrap_or("a service");
        let seconds = offset_ns.abs() as f64 / 1e9;
        let direction = if *offset_ns > 0 { "behind" } else { "ahead of" };
        record.notes.push(format!(
            "the clock of {service} is {seconds:.3} s {direction} that of its callers; its timestamps were corrected"
        ));
    }
}

/// Returns the offset to add to the timestamps of each service. `spans` are sorted by trace and ID.
fn offsets(spans: &[Span]) -> BTreeMap<Name, i64> {
    let mut pairs: BTreeMap<(Name, Name), Bounds> = BTreeMap::new();
    let calls =
        traces(spans).flat_map(|all| all.iter().filter_map(|span| Some((parent_of(all, span)?, span))));
    for (parent, child) in calls.filter(|(parent, child)| parent.service != child.service) {
        let bounds = pairs.entry((parent.service, child.service)).or_default();
        bounds.lower_ns.push(parent.start_ns - child.start_ns);
        bounds.upper_ns.push(parent.end_ns - child.end_ns);
    }
    // Services with root spans are the reference. Every other service is aligned with a caller that is already aligned.
    let roots = spans.iter().filter(|span| span.parent == 0);
    let mut offsets: BTreeMap<Name, i64> = roots.map(|span| (span.service, 0)).collect();
    // Callers are visited in rounds, ordered by name ID within each round.
    let mut pending: BTreeSet<(u32, Name)> = offsets.keys().map(|service| (0, *service)).collect();
    while let Some((round, parent)) = pending.pop_first() {
        let parent_offset_ns = offsets[&parent];
        for ((_, child), bounds) in pairs.range_mut((parent, Name::NONE)..=(parent, Name(u32::MAX))) {
            if !offsets.contains_key(child)
                && let Some(relative_ns) = bounds.offset_ns()
            {
                offsets.insert(*child, relative_ns + parent_offset_ns);
                pending.insert((round + u32::from(*child < parent), *child));
            }
        }
    }
    offsets
}

impl Bounds {
    /// Returns the offset to add: zero if the child spans already lie within their parents, and `None` if no single
    /// offset makes them fit.
    fn offset_ns(&mut self) -> Option<i64> {
        self.lower_ns.sort_unstable();
        self.upper_ns.sort_unstable();
        let count = self.lower_ns.len();
        let outlier_count = count / OUTLIER_DIVISOR;
        let lower_ns = self.lower_ns[count - 1 - outlier_count];
        let upper_ns = self.upper_ns[outlier_count];
        if lower_ns <= TOLERANCE_NS && upper_ns >= -TOLERANCE_NS {
            return Some(0);
        }
        // If both sides of a call have spans, both bounds are tight. Otherwise one bound varies with the work,
        // so weight each bound by the inverse of its squared spread.
        let variance = |all_ns: &[i64]| {
            let spread = (all_ns[count * 3 / 4] - all_ns[count / 4] + SPREAD_FLOOR_NS) as f64;
            spread * spread
        };
        let lower_variance = variance(&self.lower_ns);
        let upper_variance = variance(&self.upper_ns);
        let shift_ns = (upper_ns - lower_ns) as f64 * (lower_variance / (lower_variance + upper_variance));
        (lower_ns <= upper_ns + TOLERANCE_NS).then(|| lower_ns + shift_ns.round() as i64)
    }
}
