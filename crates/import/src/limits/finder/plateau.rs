//! Finds the limits whose wait lies before the span, such as semaphores, connection pools and workers.
//!
//! The number of open spans then never exceeds the limit. A span that has waited starts just after another one has
//! ended, which is called a *handover*.

use super::groups::Group;
use super::holds::{Hold, Shape, holds, lane_count, lanes, occupancy};
use super::{Finder, Finding, divergence, waits};
use crate::common::{Occupancy, Sample, highest, sorted};
use crate::limits::{Evidence, Limit, Placement, Subject, Supply, thresholds};
use crate::requests::{Recording, Requests, WorkKind};

/// The delays of a handover that are tried.
const WINDOWS_NS: [i64; 4] = [200_000, 1_000_000, 5_000_000, 50_000_000];
/// The most consecutive spans that are tested.
const HOLD_COUNT_MAX: usize = 50_000;
/// The score of a plateau of model calls per host is divided by this.
const MODEL_SCORE_DIVISOR: f64 = 2.0;
/// Replicas are sticky if more than one in this many handovers happens while another has a free unit.
const STICKY_DIVISOR: usize = 4;
/// The score of a plateau of a span's children counts this much.
const CHILDREN_SCORE_FACTOR: f64 = 0.8;
/// A window that is shorter than the resolution of the timestamps divided by this is not tried.
const TICK_DIVISOR: i64 = 10;
/// A span may release its unit one window before its end if the mean span lasts more than this many windows.
const EARLY_WINDOW_FACTOR: f64 = 20.0;
/// Handovers end visible waits if this quantile of the times before them exceeds their window.
const WAIT_QUANTILE: f64 = 0.75;

/// A maximum of open spans, with handovers at it.
#[derive(Clone, Copy, Debug)]
pub(super) struct Plateau {
    /// The units of each lane.
    pub(super) units: u32,
    pub(super) lane_count: u32,
    pub(super) score: f64,
    pub(super) handover_count: usize,
    window: Window,
}

/// When a start counts as a handover, relative to the end of another span.
#[derive(Clone, Copy, Debug)]
struct Window {
    after_ns: i64,
    /// A span may end this long after it has released its unit.
    before_ns: i64,
}

/// A plateau of spans.
#[derive(Clone, Copy, Debug)]
struct Found {
    plateau: Plateau,
    shape: Shape,
    /// Whether spans have waited for one lane while another had a free unit.
    is_sticky: bool,
    /// Whether the units are workers, and no pool.
    are_workers: bool,
}

impl Finder<'_> {
    /// Finds the limits that each instance of a service has. All instances together have a plateau too, but a lower one.
    pub(super) fn find_plateaus_per_host(&mut self) {
        let mut groups = self.groups.candidates();
        groups.retain(|group| group.labels.len() == 1 || group.is_queued || group.is_of_models);
        let all = self.test(groups, |group, nodes, recording| {
            let finding = self.plateau(group, nodes, Shape::PerHost, recording)?;
            // A limit that all instances share is reached by one of them at times.
            let is_shared = |whole: Finding<Found>| whole.score > finding.score;
            let has_slots = finding.detail.plateau.units > 1;
            match has_slots {
                true if self.plateau(group, nodes, Shape::Whole, recording).is_some_and(is_shared) => None,
                // The calls of a worker have the plateau of the worker.
                true if group.is_of_models => {
                    Some(Finding { score: finding.score / MODEL_SCORE_DIVISOR, ..finding })
                }
                _ => Some(finding).filter(|_| !group.is_of_models),
            }
        });
        self.accept(all, Evidence::Plateau, remove_waits, describe);
    }

    pub(super) fn find_plateaus(&mut self) {
        let all = self.test(self.groups.candidates(), |group, nodes, recording| {
            let has_parts = group.labels.len() == 1 && !group.is_of_models;
            let shapes = [Shape::Whole, Shape::Children, Shape::RestOfParent].into_iter();
            let shapes = shapes.filter(|shape| has_parts || *shape == Shape::Whole);
            let found = shapes.filter_map(|shape| self.plateau(group, nodes, shape, recording));
            let factor = thresholds::SHAPE_FACTOR;
            found.reduce(|best, next| if next.score > factor * best.score { next } else { best })
        });
        self.accept(all, Evidence::Plateau, remove_waits, describe);
    }

    fn plateau(&self, group: &Group, nodes: &[u32], shape: Shape, of: &Recording) -> Option<Finding<Found>> {
        let middle = (nodes.len() - nodes.len().min(HOLD_COUNT_MAX)) / 2;
        let holds = holds(self.requests, &nodes[middle..nodes.len() - middle], shape);
        let has_lanes = shape != Shape::PerHost || lanes(&holds).count() >= 2;
        if holds.len() < thresholds::SPAN_COUNT_MIN || !has_lanes {
            return None;
        }
        let plateau = Plateau::find(&holds, self.requests.tick_ns)?;
        // Many combinations of names are tested, and each has the handovers of its members.
        let is_combined = group.labels.len() > 1 && !group.is_of_models && !group.is_queued;
        if is_combined && plateau.handover_count < thresholds::WAITED_COUNT_MIN {
            return None;
        }
        let total = plateau.units * plateau.lane_count;
        let has_waits = || plateau.has_waits(self.requests, &holds, shape);
        // Closed-loop users are a maximum of their own. So are those of a load test that rises in steps.
        let is_of_users = of.user_count == Some(total) && (shape != Shape::PerHost || !has_waits());
        if of.user_count == Some(1) || is_of_users || plateau.is_followed_below(&holds) && !has_waits() {
            return None;
        }
        let all = occupancy(&holds, 0);
        let handovers = plateau.handovers(&holds).filter(|(_, is_handover)| *is_handover);
        let beside_free_count = handovers.filter(|(hold, _)| all.at(hold.from_ns) < total).count();
        // Under overload no replica has a free unit. But a span cannot leave the replica that runs its parent.
        let first = self.requests.node(nodes[0]);
        let is_bound = first.parent != nodes[0] && self.requests.node(first.parent).host == first.host;
        let is_sticky = match plateau.units {
            1 => 2 * beside_free_count > plateau.handover_count,
            _ => is_bound && !group.is_queued || STICKY_DIVISOR * beside_free_count > plateau.handover_count,
        };
        let are_workers = match shape {
            Shape::PerHost => plateau.units == 1 || group.is_queued && !is_sticky,
            _ => self.kind == WorkKind::Jobs && group.is_queued,
        };
        let detail = Found { plateau, shape, is_sticky, are_workers };
        // The children of a span show the plateau of their first one, whose name says more.
        let score =
            if shape == Shape::Children { CHILDREN_SCORE_FACTOR * plateau.score } else { plateau.score };
        Some(Finding { supply: Supply::Slots(total), score, count: plateau.handover_count, detail })
    }
}

fn describe(limit: &mut Limit, &Found { plateau, shape, is_sticky, are_workers }: &Found) {
    let labels = limit.subject.labels().to_vec();
    if are_workers {
        limit.subject = Subject::Workers { labels, is_sticky, placement: Placement::Resource };
    } else if shape == Shape::PerHost {
        limit.subject = Subject::Spans(labels);
        limit.replica_count = if is_sticky { plateau.lane_count } else { 1 };
    } else if shape == Shape::RestOfParent {
        limit.subject = Subject::Opened(labels[0]);
    }
}

/// Shortens the time before each start that has waited to the median of the starts that have not.
fn remove_waits(requests: &mut Requests, nodes: &[u32], finding: &Finding<Found>) {
    let Found { plateau, shape, .. } = finding.detail;
    let holds = holds(requests, nodes, shape);
    let wait_ns = |hold: &Hold| shape.wait_ns(requests, hold);
    let is_inner = |hold: &Hold| requests.request_of(hold.node).is_inner;
    let starts: Vec<(&Hold, bool)> = plateau.handovers(&holds).collect();
    let handovers = sorted(starts.iter().filter(|start| start.1).map(|(hold, _)| (hold.lane, hold.from_ns)));
    // A handover is missed if a span that held a unit is not in the recording. In a long queue, such a start has waited too.
    let inner_count = holds.iter().filter(|hold| is_inner(hold)).count();
    let is_saturated = 2 * starts.iter().filter(|start| start.1 && is_inner(start.0)).count() > inner_count;
    let spans_handover = |hold: &Hold| {
        let next = handovers.partition_point(|at| *at <= (hold.lane, hold.from_ns - wait_ns(hold)));
        handovers.get(next).is_some_and(|at| *at < (hold.lane, hold.from_ns))
    };
    let has_waited =
        |(hold, is_handover): &&(&Hold, bool)| *is_handover || is_saturated && spans_handover(hold);
    let free = starts.iter().filter(|start| !has_waited(start) && is_inner(start.0));
    let free: Vec<(u32, i64)> = free.map(|start| (start.0.node, wait_ns(start.0))).collect();
    let is_always_full = (free.len() as f64) <= thresholds::FREE_RATIO_MIN * inner_count as f64;
    let usual_ns = waits::usual_gaps(requests, if is_always_full { &[] } else { &free });
    let waited = starts.iter().filter(|start| is_always_full || has_waited(start));
    let excess = |hold: &Hold| (hold.node, wait_ns(hold) - usual_ns(requests.node(hold.node).label));
    let excesses: Vec<(u32, i64)> = waited.map(|start| excess(start.0)).filter(|one| one.1 > 0).collect();
    for (node, excess_ns) in excesses {
        match shape {
            Shape::RestOfParent => requests.node_mut(node).own_ns -= excess_ns,
            _ => waits::shorten(requests, node, excess_ns),
        }
    }
    for node in holds.iter().flat_map(|hold| requests.entry(hold.node)).collect::<Vec<u32>>() {
        requests.node_mut(node).may_wait = true;
    }
}

impl Plateau {
    /// Tests `holds`, which are sorted by lane and start, for a plateau.
    pub(super) fn find(holds: &[Hold], tick_ns: i64) -> Option<Plateau> {
        let mean_ns = holds.iter().map(|hold| hold.length_ns() as f64).sum::<f64>() / holds.len() as f64;
        let is_possible =
            |delay_ns: &i64| (*delay_ns as f64) < mean_ns && *delay_ns >= tick_ns / TICK_DIVISOR;
        let windows = WINDOWS_NS.into_iter().filter(is_possible).flat_map(|after_ns| {
            let early = (after_ns as f64 * EARLY_WINDOW_FACTOR < mean_ns).then_some(after_ns);
            [0].into_iter().chain(early).map(move |before_ns| Window { after_ns, before_ns })
        });
        // The windows with the same `before_ns` have the same occupancy, and most spans fail its test.
        let plain = Level::measure(holds, 0);
        let tested = windows.filter_map(|window| match window.before_ns {
            0 => plain.as_ref()?.test(holds, window, mean_ns, tick_ns),
            before_ns => Level::measure(holds, before_ns)?.test(holds, window, mean_ns, tick_ns),
        });
        highest(tested, |plateau| plateau.score)
    }

    /// Whether most handovers end a wait that the spans show.
    fn has_waits(&self, requests: &Requests, holds: &[Hold], shape: Shape) -> bool {
        let handovers = self.handovers(holds).filter(|(_, is_handover)| *is_handover);
        let waits: Sample = handovers.map(|(hold, _)| shape.wait_ns(requests, hold) as f64).collect();
        waits.quantile(WAIT_QUANTILE)
            > (self.window.after_ns + self.window.before_ns + requests.tick_ns) as f64
    }

    /// Whether most starts below the plateau follow an end too, as those of clients without a think time do.
    fn is_followed_below(&self, holds: &[Hold]) -> bool {
        let occupancy = occupancy(holds, 0);
        let ends = Ends::new(holds);
        let below =
            || holds.iter().filter(|hold| !is_high(occupancy.at(hold.from_ns), self.units * self.lane_count));
        let count = below().filter(|hold| ends.precede(hold, self.window)).count();
        count >= thresholds::WAITED_COUNT_MIN && 2 * count > below().count()
    }

    /// Each hold, and whether it starts with a handover.
    fn handovers<'h>(&self, holds: &'h [Hold]) -> impl Iterator<Item = (&'h Hold, bool)> {
        let Plateau { units, window, .. } = *self;
        lanes(holds).flat_map(move |lane| {
            let occupancy = occupancy(lane, window.before_ns);
            let ends = Ends::new(lane);
            let is_handover = move |hold: &Hold| {
                is_high(occupancy.at(hold.from_ns + window.after_ns), units) && ends.precede(hold, window)
            };
            lane.iter().map(move |hold| (hold, is_handover(hold)))
        })
    }
}

fn is_high(level: u32, units: u32) -> bool {
    f64::from(level) >= thresholds::HIGH_RATIO * f64::from(units)
}

/// The occupancy of each lane, whose maximum has lasted too long to be chance.
struct Level {
    lanes: Vec<Occupancy>,
    units: u32,
}

impl Level {
    fn measure(holds: &[Hold], shortened_ns: i64) -> Option<Level> {
        let all: Vec<Occupancy> = lanes(holds).map(|lane| occupancy(lane, shortened_ns)).collect();
        let units = all.iter().map(Occupancy::peak).max().filter(|units| *units > 0)?;
        let blocked = |(lane, occupancy): (&[Hold], &Occupancy)| {
            (lane.len() - 1) as f64 * occupancy.seconds_from(units) / occupancy.seconds_from(0).max(1e-9)
        };
        let blocked_count: f64 = lanes(holds).zip(&all).map(blocked).sum();
        (blocked_count >= thresholds::BLOCKED_COUNT_MIN).then_some(Level { lanes: all, units })
    }

    /// Returns the plateau if handovers are more frequent than chance allows.
    fn test(&self, holds: &[Hold], window: Window, mean_ns: f64, tick_ns: i64) -> Option<Plateau> {
        let width_ns = window.after_ns + window.before_ns + tick_ns;
        let mut count = 0_usize;
        let mut handover_count = 0;
        let mut mirrored_count = 0;
        let mut expected = 0.0;
        for (lane, occupancy) in lanes(holds).zip(&self.lanes) {
            let ends = Ends::new(lane);
            let ends_per_ns = (lane.len() as f64 / 1e9 / occupancy.seconds_from(0))
                .max(f64::from(self.units - 1) / mean_ns);
            for hold in lane.iter().filter(|hold| is_high(occupancy.at(hold.from_ns), self.units)) {
                count += 1;
                handover_count += usize::from(ends.precede(hold, window));
                let mirrored = Hold { from_ns: hold.from_ns + width_ns + 1, ..*hold };
                mirrored_count += usize::from(ends.precede(&mirrored, window));
                expected -= libm::expm1(-ends_per_ns * width_ns as f64);
            }
        }
        let ratio = handover_count as f64 / count as f64;
        let chance = expected.max(mirrored_count as f64) / count as f64;
        let score = count as f64 * divergence(ratio, chance);
        let plateau =
            Plateau { units: self.units, lane_count: lane_count(holds), score, handover_count, window };
        (ratio > thresholds::HANDOVER_FACTOR_MIN * chance && score > thresholds::GAIN_MIN).then_some(plateau)
    }
}

/// The ends of the holds of a lane with their owners, in ascending order.
struct Ends(Vec<(i64, u64)>);

impl Ends {
    /// The most ends that are looked at for one start.
    const COUNT_MAX: usize = 64;

    fn new(lane: &[Hold]) -> Ends {
        Ends(sorted(lane.iter().map(|hold| (hold.until_ns, hold.owner))))
    }

    /// Whether a hold of another owner ends just before `hold` starts.
    fn precede(&self, hold: &Hold, window: Window) -> bool {
        let first = self.0.partition_point(|(end_ns, _)| *end_ns < hold.from_ns - window.after_ns);
        let near =
            self.0[first..].iter().take_while(|(end_ns, _)| *end_ns <= hold.from_ns + window.before_ns);
        near.take(Ends::COUNT_MAX).any(|(_, owner)| *owner != hold.owner)
    }
}
