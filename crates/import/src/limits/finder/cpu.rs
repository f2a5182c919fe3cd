//! Finds the processes whose gaps between spans are CPU time.
//!
//! A gap may also be a sleep or untraced I/O. It counts as CPU time only if the gaps of different requests exclude each
//! other, or queue for one core.

use std::collections::BTreeMap;
use std::ops::Range;

use ceiling_model::workload::RowKind;

use super::calls::{Call, Calls};
use super::holds::{Hold, lane_count, lanes, occupancy, owner};
use super::plateau::Plateau;
use super::{Finder, waits};
use crate::common::{Occupancy, Sample, normal_scores};
use crate::limits::{Evidence, Limit, Subject, Supply, thresholds};

use crate::requests::{Label, Node, Outcome, Requests};

/// A correlation of successive gaps needs this multiple of the spans that other findings need.
const CORRELATION_SPAN_FACTOR: usize = 2;

/// Shorter gaps are not tested for a plateau, and for a queue.
const PLATEAU_GAP_NS_MIN: i64 = 300_000;
const QUEUE_GAP_NS_MIN: i64 = 2_000_000;
/// The gaps lie only before model calls if those have this fraction of their time.
const PACED_RATIO_MIN: f64 = 0.95;
/// The most consecutive gaps that are tested.
const GAP_COUNT_MAX: usize = 30_000;

/// The gap before a node, or the time after its last child.
#[derive(Clone, Copy)]
struct Piece {
    hold: Hold,
    is_tail: bool,
}

impl Finder<'_> {
    pub(super) fn find_cpus(&mut self) {
        let mut found: BTreeMap<Label, Limit> = BTreeMap::new();
        let all = pieces(self.requests);
        for ((process, recording), pieces) in &all {
            let recording = &self.recordings[usize::from(*recording)];
            if !recording.is_sampled()
                && let Some(limit) = find(self.requests, *process, pieces)
                && recording.user_count.is_none_or(|users| f64::from(users) > limit.supply.amount())
                && found.get(process).is_none_or(|known| limit.count > known.count)
            {
                found.insert(*process, limit);
            }
        }
        for ((process, _), pieces) in all {
            if found.get(&process).is_some_and(|limit| limit.evidence == Evidence::Queue) {
                remove_waits(self.requests, pieces);
            }
        }
        self.limits.extend(found.into_values());
    }
}

/// Whether the gaps before `nodes`, which are sorted by their start, are long, and long for different requests at the
/// same time. Their process is then short of CPU, even if no core shows.
pub(crate) fn is_lagging(requests: &Requests, nodes: &[u32]) -> bool {
    let mut nodes = nodes.to_vec();
    nodes.dedup_by_key(|node| requests.node(*node).request);
    let gaps_ns: Vec<i64> = nodes.iter().map(|node| waits::before_ns(requests, *node)).collect();
    let recorded_ns: f64 = requests.select(&nodes).map(|node| node.recorded_ns() as f64).sum();
    let products = || normal_scores(&gaps_ns).windows(2).map(|pair| pair[0] * pair[1]).sum::<f64>();
    nodes.len() >= CORRELATION_SPAN_FACTOR * thresholds::SPAN_COUNT_MIN
        && gaps_ns.iter().map(|ns| *ns as f64).sum::<f64>() >= thresholds::LAG_RATIO_MIN * recorded_ns
        && products() >= thresholds::LAG_CORRELATION_MIN * nodes.len() as f64
}

/// By process and recording: the gaps in which no wait was found, in the order of their requests.
fn pieces(requests: &Requests) -> BTreeMap<(Label, u16), Vec<Piece>> {
    let mut all: BTreeMap<(Label, u16), Vec<Piece>> = BTreeMap::new();
    for (index, node) in requests.indexed() {
        let Some(recording) = requests.request_of(index).recording else { continue };
        let is_after_rejection = requests.node(node.predecessor).outcome == Outcome::Rejected;
        let may_wait = node.may_wait || node.is_queued || node.wait_ns > 0;
        let mut add = |span: &Node, time_ns: Range<i64>, is_tail: bool| {
            if span.process == Label::NONE {
                return;
            }
            let hold = Hold {
                lane: span.host,
                from_ns: time_ns.start,
                until_ns: time_ns.end,
                owner: owner(requests, node.request),
                request: node.request,
                node: index,
            };
            all.entry((span.process, recording)).or_default().push(Piece { hold, is_tail });
        };
        if !is_after_rejection && !may_wait {
            add(requests.node(node.parent), node.start_ns - node.gap_ns..node.start_ns, false);
        }
        if node.own_ns > 0 {
            add(node, node.end_ns - node.own_ns..node.end_ns, true);
        }
    }
    all
}

/// Joins the pieces that follow each other in a request. Returns them sorted by lane and start.
fn joined(requests: &Requests, pieces: &[Piece]) -> Vec<Hold> {
    let request = |hold: &Hold| requests.node(hold.node).request;
    let mut holds: Vec<Hold> = pieces.iter().map(|piece| piece.hold).collect();
    holds.sort_by_cached_key(|hold| (request(hold), hold.from_ns));
    holds.dedup_by(|next, last| {
        let continues =
            request(next) == request(last) && next.lane == last.lane && next.from_ns <= last.until_ns;
        if continues {
            last.until_ns = last.until_ns.max(next.until_ns);
        }
        continues
    });
    holds.sort_by_cached_key(|hold| hold.from_ns);
    let outer_count = holds.len().saturating_sub(GAP_COUNT_MAX) / 2;
    holds.truncate(holds.len() - outer_count);
    holds.drain(..outer_count);
    holds.sort_by_key(|hold| hold.lane);
    holds
}

fn find(requests: &Requests, process: Label, pieces: &[Piece]) -> Option<Limit> {
    let mut holds = joined(requests, pieces);
    let limit = |cores, count, by| Limit::new(Subject::Cpu(process), Supply::Slots(cores), by, count);
    let is_work = are_work(&holds) && !may_be_paced(requests, pieces);
    holds.retain(|hold| hold.length_ns() >= PLATEAU_GAP_NS_MIN);
    if holds.len() < thresholds::SPAN_COUNT_MIN {
        return None;
    }
    if let Some(plateau) = Plateau::find(&holds, requests.tick_ns) {
        return Some(limit(plateau.units * plateau.lane_count, plateau.handover_count, Evidence::Plateau));
    }
    holds.retain(|hold| hold.length_ns() >= QUEUE_GAP_NS_MIN);
    let call = |hold: &Hold| Call {
        start_ns: hold.from_ns,
        end_ns: hold.until_ns,
        label: process,
        host: 0,
        terms: [1.0, 0.0, 0.0],
        is_scored: requests.request_of(hold.node).is_inner,
    };
    let largest = lanes(&holds).max_by_key(|lane| lane.len())?;
    if !is_work || largest.len() < thresholds::SPAN_COUNT_MIN {
        return None;
    }
    let finding = Calls::new(largest.iter().map(call).collect()).find_server(false, 1)?;
    Some(limit(lane_count(&holds), finding.count, Evidence::Queue))
}

/// Whether the gaps that begin on an idle core are long enough to explain its busy time. The wait for an untraced pool or
/// rate limiter also queues, but it is zero whenever a unit is free.
fn are_work(holds: &[Hold]) -> bool {
    let lane = lanes(holds).max_by_key(|lane| lane.len()).unwrap_or_default();
    let occupancy = occupancy(lane, 0);
    let alone = begun_alone(lane, &occupancy);
    let least_s = thresholds::CPU_WORK_RATIO_MIN * occupancy.seconds_from(1);
    alone.count() < thresholds::SPAN_COUNT_MIN || alone.mean_s() * lane.len() as f64 >= least_s
}

/// Whether the gaps lie only before model calls, and were not seen to take time on an idle core. A client's rate limiter
/// looks like that: at any load, it lets over a third of the calls pass at once if no other is waiting.
fn may_be_paced(requests: &Requests, pieces: &[Piece]) -> bool {
    let is_before_call =
        |piece: &&Piece| !piece.is_tail && requests.node(piece.hold.node).kind == RowKind::Model;
    let mut holds: Vec<Hold> = pieces.iter().filter(is_before_call).map(|piece| piece.hold).collect();
    let before_ns: f64 = holds.iter().map(|hold| hold.length_ns() as f64).sum();
    let total_ns: f64 = pieces.iter().map(|piece| piece.hold.length_ns() as f64).sum();
    if before_ns <= PACED_RATIO_MIN * total_ns {
        return false;
    }
    holds.sort_unstable_by_key(|hold| (hold.lane, hold.from_ns));
    let lane = lanes(&holds).max_by_key(|lane| lane.len()).unwrap_or_default();
    let alone = begun_alone(lane, &occupancy(lane, 0));
    alone.count() < thresholds::SPAN_COUNT_MIN || 1e9 * alone.quantile(0.25) < QUEUE_GAP_NS_MIN as f64
}

/// The lengths of the gaps that began while no other was open.
fn begun_alone(lane: &[Hold], occupancy: &Occupancy) -> Sample {
    let alone = lane.iter().filter(|hold| occupancy.at(hold.from_ns - 1) == 0);
    alone.map(|hold| hold.length_ns() as f64 / 1e9).collect()
}

/// Divides the time of each core among the gaps that were open.
fn remove_waits(requests: &mut Requests, mut pieces: Vec<Piece>) {
    pieces.sort_by_key(|piece| piece.hold.lane);
    for lane in pieces.chunk_by(|one, other| one.hold.lane == other.hold.lane) {
        let occupancy = Occupancy::new(lane.iter().map(|piece| (piece.hold.from_ns, piece.hold.until_ns)));
        let progress = occupancy.progress(|count| 1.0 / count);
        for Piece { hold, is_tail } in lane {
            let node = requests.node_mut(hold.node);
            let work_ns = progress(hold.from_ns, hold.until_ns) as i64;
            if *is_tail {
                node.own_ns = work_ns;
            } else {
                node.gap_ns = work_ns;
            }
        }
    }
}
