//! The load of the recordings. Recordings at different loads are never averaged: the scenario has the highest.
//!
//! The load has phases if the peak rate is at least 1.2 times the mean, and neither chance nor bursts explain it. If the
//! requests differ over time, each phase replays those of its own window. Scheduled batches become `bursts`, other
//! bursty arrivals `gamma`, and requests that were all started together a backlog. A long silence of all users is not think time.

mod arrivals;
mod profile;
mod schedule;

use std::collections::BTreeSet;

pub use self::arrivals::Arrivals;
pub(crate) use self::profile::Profile;
pub(crate) use self::schedule::Schedule;
use super::recording::Recording;
use super::{WorkKind, Workflow, Workload};
use crate::common::mean_of;

/// The arrivals of a replay.
pub(crate) struct Load {
    pub(crate) arrivals: Arrivals,
    pub(crate) profile: Option<Profile>,
    /// The bursts, if jobs arrive at regular intervals or in batches.
    pub(crate) schedule: Option<Schedule>,
    /// The index of the recording with the highest load.
    pub(crate) peak_index: usize,
    /// Whether each request names its user or session, and has its own think time.
    pub(crate) has_sessions: bool,
}

impl Load {
    pub(crate) fn steady(arrivals: Arrivals) -> Load {
        Load { arrivals, profile: None, schedule: None, peak_index: 0, has_sessions: false }
    }

    pub(crate) fn measure(workload: &Workload) -> Load {
        let recordings = workload.real();
        let mut load = Load::steady(Arrivals::infer(recordings, workload.are_queued()));
        let is_closed = load.is_closed();
        let is_backlog = |one: &Recording| !is_closed && one.is_backlog();
        let rank = |one: &Recording| {
            let rate_hz = if is_backlog(one) { one.workflows.len() as f64 } else { one.rate_hz() };
            (one.is_long(), !is_backlog(one), one.user_count.filter(|_| is_closed), rate_hz.to_bits())
        };
        load.peak_index = (0..recordings.len()).max_by_key(|index| rank(&recordings[*index])).unwrap_or(0);
        let peak = &recordings[load.peak_index];
        let is_alone = peak.is_long() || recordings.iter().any(is_backlog);
        let measured = if is_alone { std::slice::from_ref(peak) } else { recordings };
        if !is_closed {
            load.schedule = match is_backlog(peak) {
                true => Some(Schedule::of_backlog(peak)),
                false => Schedule::of_jobs(recordings).filter(|_| workload.kind == WorkKind::Jobs),
            };
            load.profile = Profile::fit(measured).filter(|_| load.schedule.is_none());
            load.arrivals = open(measured, load.profile.as_ref());
        }
        if let Arrivals::Open { rate_hz, gap_cv, .. } = &mut load.arrivals {
            *gap_cv = session_gap_cv(measured, load.profile.as_ref()).unwrap_or(*gap_cv);
            *rate_hz = load.schedule.map_or(*rate_hz, Schedule::rate_hz);
        }
        load.has_sessions = recordings.iter().flat_map(|one| &one.workflows).any(|one| one.session != 0);
        if peak.is_sampled() {
            load.add_unsampled(peak);
        }
        load
    }

    /// Adds the requests that a sampler has dropped.
    fn add_unsampled(&mut self, peak: &Recording) {
        let scaled = |value: f64| peak.weight * value;
        self.has_sessions = false;
        self.profile = self.profile.take().map(|profile| profile.scaled(peak.weight));
        if let Some(schedule) = &mut self.schedule {
            schedule.job_count = scaled(schedule.job_count as f64) as usize;
        }
        match &mut self.arrivals {
            Arrivals::Open { rate_hz, busiest_hz, .. } => {
                rate_hz.mean = scaled(rate_hz.mean);
                rate_hz.half_width = rate_hz.half_width.map(scaled);
                *busiest_hz = busiest_hz.map(scaled);
            }
            Arrivals::Closed { client_counts, think, how } => {
                let latency_s = mean_of(peak.settled().map(Workflow::latency_s));
                let users = peak.user_count.or(client_counts.last().copied()).unwrap_or(1);
                let factor = (f64::from(users) / peak.rate_hz() - latency_s) / think.mean_s();
                if factor < 0.0 {
                    // These users cannot have sent all requests, so the sampler has dropped whole users.
                    client_counts.iter_mut().for_each(|one| *one = scaled((*one).into()).round() as u32);
                } else if factor.is_finite() {
                    *think = think.values().iter().map(|seconds| factor * seconds).collect();
                    *how = "users ÷ throughput − response time (Little's law), because traces were sampled";
                }
            }
        }
    }

    pub(crate) fn is_closed(&self) -> bool {
        matches!(self.arrivals, Arrivals::Closed { .. })
    }
}

fn open(recordings: &[Recording], profile: Option<&Profile>) -> Arrivals {
    let steady = || Arrivals::infer(recordings, true);
    profile.map_or_else(steady, |profile| Arrivals::in_phases(recordings, profile))
}

/// The coefficient of variation of the times between the starts of sessions, if any has several requests.
fn session_gap_cv(recordings: &[Recording], profile: Option<&Profile>) -> Option<f64> {
    let first_requests = |recording: &Recording| {
        let mut seen = BTreeSet::new();
        let first = recording.workflows.iter().filter(|one| one.session == 0 || seen.insert(one.session));
        Recording::new(first.cloned().collect())
    };
    let has_sessions = recordings.iter().flat_map(|one| &one.workflows).any(|one| one.session != 0);
    let starts: Vec<Recording> = recordings.iter().filter(|_| has_sessions).map(first_requests).collect();
    if starts.iter().zip(recordings).all(|(first, all)| first.workflows.len() == all.workflows.len()) {
        return None;
    }
    match open(&starts, profile) {
        Arrivals::Open { gap_cv, .. } if starts.iter().any(Recording::is_long) => Some(gap_cv),
        _ => Some(1.0),
    }
}
