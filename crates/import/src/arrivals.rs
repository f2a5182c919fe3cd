//! Arrivals: whether work comes from clients that wait for their answers, or from outside whatever is under way.

use std::collections::BTreeMap;

use ceiling_study::analysis::Estimate;

use super::profile::Profile;
use super::recording::Recording;
use super::sample::Sample;
use super::work::Work;

/// Who brings the work.
#[derive(Clone, Debug, PartialEq)]
pub enum Arrivals {
    /// Clients that wait for their answers.
    Closed {
        /// How many there were in each recording.
        client_counts: Vec<u32>,
        /// Between an answer and the next request.
        think: Sample,
        /// How they were told.
        how: &'static str,
    },
    /// A process that does not wait.
    Open {
        /// Arrivals in a second.
        rate_hz: Estimate,
        /// Standard deviation ÷ mean of the time between two.
        gap_cv: f64,
        /// Arrivals in a second at the peak, if the rate changes with time.
        busiest_hz: Option<f64>,
    },
}

/// The clients of a closed workload.
struct Clients {
    count: u32,
    /// Think times, in seconds.
    think: Sample,
}

/// Infers the clients from workflows; `None` if the workflows show none.
type Tell = fn(&[&Work]) -> Option<Clients>;

/// Ways to tell clients, the surest first.
const WAYS: [(Tell, &str); 3] = [
    (by_session, "by the conversation or client that asked"),
    (by_restart, "by their beginning whenever another one ended"),
    (by_turns, "as no two workflows were under way at the same time"),
];

/// Stretches of which the rate is compared.
const STRETCH_COUNT: usize = 20;

impl Arrivals {
    /// Finds out who brings the work of these recordings. That of a queue comes from outside.
    pub(super) fn of(recordings: &[Recording], is_queue: bool) -> Arrivals {
        let settled = recordings.iter().map(|recording| recording.settled().collect());
        let recordings: Vec<Vec<&Work>> = settled.filter(|works: &Vec<&Work>| works.len() > 1).collect();
        if !is_queue && let Some(closed) = WAYS.iter().find_map(|(tell, how)| closed(&recordings, *tell, how))
        {
            return closed;
        }
        if recordings.iter().map(Vec::len).sum::<usize>() < 3 {
            // Too few to tell: one after the other.
            let (client_counts, think) = (vec![1], [0.0].into_iter().collect());
            return Arrivals::Closed { client_counts, think, how: "*assumed*: one workflow after the other" };
        }
        open(&recordings)
    }

    /// Work from outside whose rate follows a profile.
    pub(super) fn in_phases(recordings: &[Recording], profile: &Profile) -> Arrivals {
        let covered =
            recordings.iter().map(|one| one.settled().filter(|work| profile.covers(work.start_ns)).collect());
        let (covered, rate_hz): (Vec<Vec<&Work>>, _) = (covered.collect(), profile.mean_hz());
        let gap_cv =
            gap_cv(&covered, |from_ns, at_ns| (profile.due(at_ns) - profile.due(from_ns)) / rate_hz.mean);
        Arrivals::Open { rate_hz, gap_cv, busiest_hz: Some(profile.peak().rate_hz()) }
    }
}

/// The clients of all recordings; `None` if one does not tell them.
fn closed(recordings: &[Vec<&Work>], tell: Tell, how: &'static str) -> Option<Arrivals> {
    let told: Vec<Clients> = recordings.iter().map(|works| tell(works)).collect::<Option<_>>()?;
    let _ = told.first()?;
    let mut think = Sample::default();
    told.iter().for_each(|clients| think.extend(&clients.think));
    let mut client_counts: Vec<u32> = told.iter().map(|clients| clients.count).collect();
    client_counts.sort_unstable();
    client_counts.dedup();
    Some(Arrivals::Closed { client_counts, think, how })
}

/// Clients by the conversation that asked, if these last: how many there are, and how long they think.
fn by_session(works: &[&Work]) -> Option<Clients> {
    let mut sessions: BTreeMap<u64, Vec<&Work>> = BTreeMap::new();
    works.iter().for_each(|work| sessions.entry(work.session).or_default().push(work));
    let length_ns = works.last()?.start_ns - works.first()?.start_ns;
    let lasts = |works: &&Vec<&Work>| {
        works.last().map_or(0, |last| last.start_ns) - works[0].start_ns > length_ns / 2
    };
    // A few workflows may not say who asked.
    let unknown_count = sessions.remove(&0).map_or(0, |works| works.len());
    if unknown_count * 20 > works.len() || sessions.values().filter(lasts).count() * 2 < sessions.len() {
        return None;
    }
    let pairs = sessions.values().flat_map(|works| works.windows(2));
    let thinks: Vec<i64> = pairs.map(|pair| pair[1].start_ns - pair[0].end_ns).collect();
    let overlap_count = thinks.iter().filter(|think_ns| **think_ns < 0).count();
    let think = thinks.iter().filter(|think_ns| **think_ns >= 0).map(|think_ns| *think_ns as f64 / 1e9);
    (overlap_count * 20 <= thinks.len() && !thinks.is_empty())
        .then(|| Clients { count: sessions.len() as u32, think: think.collect() })
}

/// Clients that ask again at once: then work begins when other work has ended, and as much is always under way.
fn by_restart(works: &[&Work]) -> Option<Clients> {
    let mut ends: Vec<i64> = works.iter().map(|work| work.end_ns).collect();
    ends.sort_unstable();
    let (mut ended_count, mut delays, mut levels) = (0, Vec::new(), Vec::new());
    for (started_count, work) in (1_usize..).zip(works) {
        let before = ended_count;
        ended_count += ends[ended_count..].partition_point(|end_ns| *end_ns <= work.start_ns);
        if ended_count > before {
            delays.push((work.start_ns - ends[ended_count - 1]) as f64 / 1e9);
        }
        // Work that takes no time has ended before it is counted.
        levels.push(started_count.saturating_sub(ended_count));
    }
    let first_end = ends[0];
    let later: Vec<usize> = (0..works.len()).filter(|place| works[*place].start_ns > first_end).collect();
    let length_s = (works[works.len() - 1].start_ns - first_end) as f64 / 1e9;
    if later.len() < 10 || length_s <= 0.0 {
        return None;
    }
    let mut steady: Vec<usize> = later.iter().map(|place| levels[*place]).collect();
    steady.sort_unstable();
    let level = steady[steady.len() / 2];
    let is_steady =
        steady.iter().filter(|one| one.abs_diff(level) <= 1 + level / 20).count() * 10 >= steady.len() * 9;
    let delays: Sample = delays.into_iter().collect();
    let gap_s = length_s / later.len() as f64;
    // Of work that comes by chance, half begins more than 0.69 mean gaps after the last end.
    (is_steady && delays.quantile(0.5) < 0.1 * gap_s)
        .then_some(Clients { count: level.max(1) as u32, think: delays })
}

/// One client, if two of its workflows would have met by chance.
fn by_turns(works: &[&Work]) -> Option<Clients> {
    const MEETING_COUNT: f64 = 10.0;
    let busy_ns: i64 = works.iter().map(|work| work.end_ns - work.start_ns).sum();
    let length_ns = works.last()?.end_ns - works.first()?.start_ns;
    let thinks = works.windows(2).map(|pair| pair[1].start_ns - pair[0].end_ns);
    let has_met = thinks.clone().any(|think_ns| think_ns < 0);
    let meeting_count = works.len() as f64 * busy_ns as f64 / length_ns.max(1) as f64;
    (!has_met && meeting_count > MEETING_COUNT)
        .then(|| Clients { count: 1, think: thinks.map(|think_ns| think_ns as f64 / 1e9).collect() })
}

fn open(recordings: &[Vec<&Work>]) -> Arrivals {
    let mut rates = Vec::new();
    for works in recordings {
        let first_ns = works[0].start_ns;
        let last_ns = match works[works.len() - 1].start_ns {
            // All at once: as much comes in the time that it takes.
            last_ns if last_ns == first_ns => works.iter().map(|work| work.end_ns).max().unwrap_or(last_ns),
            last_ns => last_ns,
        };
        let length_ns = (last_ns - first_ns).max(1);
        let stretches = STRETCH_COUNT.min(works.len() / 5).max(1);
        let mut counts = vec![0_u32; stretches];
        for work in &works[1..] {
            let stretch =
                i128::from(work.start_ns - first_ns) * stretches as i128 / i128::from(length_ns + 1);
            counts[stretch as usize] += 1;
        }
        let stretch_s = length_ns as f64 / 1e9 / stretches as f64;
        rates.extend(counts.iter().map(|count| f64::from(*count) / stretch_s));
    }
    let rate_hz = Estimate::of(&rates).unwrap_or(Estimate { mean: 0.0, half_width: None, count: 0 });
    Arrivals::Open {
        rate_hz,
        gap_cv: gap_cv(recordings, |from_ns, at_ns| (at_ns - from_ns) as f64 / 1e9),
        busiest_hz: None,
    }
}

/// Standard deviation ÷ mean of the time between two arrivals. By clocks that count in whole seconds, many seem to come at
/// once: then it is that of the time in which several come, which varies the less the more these are.
/// `apart_s` is the time between two instants by a clock at which the load is even.
fn gap_cv(recordings: &[Vec<&Work>], apart_s: impl Fn(i64, i64) -> f64) -> f64 {
    const TICKS: f64 = 10.0;
    let starts_ns = || recordings.iter().flatten().map(|work| work.start_ns);
    let tick_ns = [1_000_000_000, 1_000_000].into_iter().find(|tick| starts_ns().all(|ns| ns % tick == 0));
    let gaps = |several: usize| -> Sample {
        let starts_s = |works: &Vec<&Work>| -> Vec<f64> {
            works.iter().step_by(several).map(|work| apart_s(works[0].start_ns, work.start_ns)).collect()
        };
        let of = |starts_s: Vec<f64>| starts_s.windows(2).map(|pair| pair[1] - pair[0]).collect::<Vec<f64>>();
        recordings.iter().flat_map(|works| of(starts_s(works))).collect()
    };
    let mean_s = gaps(1).mean().map_or(0.0, |mean| mean.mean);
    let ticks_s = tick_ns.map_or(0.0, |tick_ns| TICKS * tick_ns as f64 / 1e9);
    let work_count: usize = recordings.iter().map(Vec::len).sum();
    let several = (ticks_s / mean_s.max(1e-9)).ceil().clamp(1.0, (work_count / 20).max(1) as f64);
    gaps(several as usize).cv() * several.sqrt()
}
