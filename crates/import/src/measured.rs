//! Measured: the figures of the part of a record that was held back, taken as a run takes its own.

use super::arrivals::Arrivals;
use super::held_load::HeldLoad;
use super::record::Names;
use super::recording::Recording;
use super::sample::Sample;
use super::system::System;
use super::work::Work;

/// What was measured of the workflows that ended in a stretch of time.
#[derive(Default)]
pub(super) struct Measured {
    pub(super) from_ns: i64,
    pub(super) load: Option<HeldLoad>,
    pub(super) agent_count: u32,
    pub(super) work_count: usize,
    pub(super) length_s: f64,
    pub(super) latency_s: f64,
    pub(super) quantiles_s: [Option<f64>; 2],
    pub(super) waits: Sample,
    pub(super) coordinator_ratio: Option<f64>,
    pub(super) workers_ratio: Option<f64>,
}

impl Measured {
    pub(super) fn is_load_given(&self) -> bool {
        matches!(self.load, Some(HeldLoad::Given { .. }))
    }
}

pub(super) const QUANTILES: [(&str, f64); 2] = [("latency, median", 0.5), ("latency, p95", 0.95)];

/// `None` if too little ended in it.
pub(super) fn measured(
    system: &System,
    held: &mut Recording,
    names: &Names,
    load: Option<HeldLoad>,
) -> Option<Measured> {
    if held.works.is_empty() {
        return None;
    }
    let own = System::of(std::slice::from_mut(held), names, true);
    let works = &held.works;
    let latency_ns = works.iter().map(|work| work.end_ns - work.start_ns).max()?;
    // A whole recording may have begun with an empty system, which fills first.
    let skipped_ns = if held.is_later_part { 0 } else { latency_ns.min((held.until_ns - held.from_ns) / 4) };
    let from_ns = held.from_ns + skipped_ns;
    // Behind the last arrival a record only runs empty.
    let last_ns = works.last()?.start_ns;
    let runs_empty = system.is_open() && last_ns > i64::midpoint(from_ns, held.until_ns);
    let until_ns = if runs_empty { last_ns } else { held.until_ns };
    let answered = || works.iter().filter(|work| !system.gives_up(work));
    let ended: Vec<&Work> =
        answered().filter(|work| work.end_ns > from_ns && work.end_ns <= until_ns).collect();
    let length_s = (until_ns - from_ns) as f64 / 1e9;
    if ended.len() < 10 || length_s <= 0.0 {
        return None;
    }
    let seconds = |work: &&Work| (work.end_ns - work.start_ns) as f64 / 1e9;
    // Runs time the work that came while they measure. Under an even load that is as long as the work that ended.
    let timed = match load {
        Some(_) => answered().filter(|work| work.start_ns >= from_ns).collect(),
        None => ended.clone(),
    };
    let latencies: Sample = timed.iter().map(seconds).collect();
    let pieces = || ended.iter().flat_map(|work| &work.pieces);
    let waits = timed
        .iter()
        .flat_map(|work| &work.pieces)
        .filter_map(|piece| Some((piece.start_ns - piece.queued_ns?) as f64 / 1e9));
    // What was under way at the end is missing, as is what was at the beginning: in the mean as much.
    let busy_s: f64 = pieces().map(|piece| (piece.end_ns - piece.start_ns) as f64 / 1e9).sum();
    let agent_count = match (&system.arrivals, &own.arrivals) {
        (Arrivals::Closed { .. }, Arrivals::Closed { client_counts, .. }) => {
            let (agents, clients) = system.agents_and_clients();
            (client_counts.last()? * agents).div_ceil(clients)
        }
        // Too short a part to tell its clients: as many as before.
        _ => *system.agent_counts().last()?,
    };
    Some(Measured {
        agent_count,
        work_count: ended.len(),
        length_s,
        from_ns,
        load,
        latency_s: latencies.mean_s(),
        quantiles_s: QUANTILES.map(|(_, ratio)| Some(latencies.quantile(ratio))),
        waits: match own.run_gaps {
            Some(gaps) => gaps.waits,
            None => waits.filter(|_| system.is_queue()).collect(),
        },
        coordinator_ratio: own.coordinator.zip(system.coordinator.as_ref()).and_then(|(own, known)| {
            // A short part may show fewer cores at work.
            Some(own.busy_ratios.first()? * own.core_count() / known.core_count())
        }),
        workers_ratio: system.is_queue().then_some(busy_s / length_s / f64::from(agent_count.max(1))),
    })
}
