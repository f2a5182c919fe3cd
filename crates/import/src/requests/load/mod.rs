//! The load of the recordings. Recordings at different loads are never averaged: the scenario has the highest.

mod arrivals;
mod profile;
mod schedule;

use std::collections::BTreeSet;

pub use self::arrivals::Arrivals;
pub(crate) use self::profile::Profile;
pub(crate) use self::schedule::Schedule;
use super::recording::{HOLDOUT_WORKFLOWS_MIN, Recording};

/// The arrivals of a replay.
pub(crate) struct Load {
    pub(crate) arrivals: Arrivals,
    pub(crate) profile: Option<Profile>,
    /// The index of the recording with the highest load.
    pub(crate) peak_index: usize,
    /// By recording: the number of users, if the workload is closed.
    pub(crate) user_counts: Vec<Option<u32>>,
    has_sessions: bool,
}

impl Load {
    pub(crate) fn measure(recordings: &[Recording]) -> Load {
        let mut arrivals = Arrivals::infer(recordings, false);
        let is_open = matches!(arrivals, Arrivals::Open { .. });
        let user_count = |one: &Recording| match Arrivals::infer(std::slice::from_ref(one), false) {
            Arrivals::Closed { client_counts, .. } if !is_open => client_counts.last().copied(),
            _ => None,
        };
        let user_counts: Vec<Option<u32>> = recordings.iter().map(user_count).collect();
        let is_long = |index: usize| recordings[index].workflows.len() >= HOLDOUT_WORKFLOWS_MIN;
        let rank = |index: usize| (is_long(index), user_counts[index], recordings[index].rate_hz().to_bits());
        let peak_index = (0..recordings.len()).max_by_key(|index| rank(*index)).unwrap_or(0);
        let measured = if is_long(peak_index) { &recordings[peak_index..=peak_index] } else { recordings };
        let profile = Profile::fit(measured).filter(|_| is_open);
        if let Some(profile) = &profile {
            arrivals = Arrivals::in_phases(measured, profile);
        } else if is_open {
            arrivals = Arrivals::infer(measured, true);
        }
        if let (Arrivals::Open { gap_cv, .. }, Some(of_sessions)) =
            (&mut arrivals, session_gap_cv(measured, profile.as_ref()))
        {
            *gap_cv = of_sessions;
        }
        let has_sessions =
            recordings.iter().flat_map(|one| &one.workflows).any(|workflow| workflow.session != 0);
        Load { arrivals, profile, peak_index, user_counts, has_sessions }
    }

    pub(crate) fn is_closed(&self) -> bool {
        matches!(self.arrivals, Arrivals::Closed { .. })
    }

    /// Whether the workload is closed, and each request names its user, so that it has its own think time.
    pub(crate) fn has_named_users(&self) -> bool {
        self.is_closed() && self.has_sessions
    }
}

/// The coefficient of variation of the times between the starts of sessions, if any has several requests.
fn session_gap_cv(recordings: &[Recording], profile: Option<&Profile>) -> Option<f64> {
    let first_requests = |recording: &Recording| {
        let mut seen = BTreeSet::new();
        let first = recording
            .workflows
            .iter()
            .filter(|workflow| workflow.session == 0 || seen.insert(workflow.session));
        Recording::new(first.cloned().collect())
    };
    let starts: Vec<Recording> = recordings.iter().map(first_requests).collect();
    if starts.iter().zip(recordings).all(|(first, all)| first.workflows.len() == all.workflows.len()) {
        return None;
    }
    match profile
        .map_or_else(|| Arrivals::infer(&starts, true), |profile| Arrivals::in_phases(&starts, profile))
    {
        Arrivals::Open { gap_cv, .. }
            if starts.iter().any(|one| one.workflows.len() >= HOLDOUT_WORKFLOWS_MIN) =>
        {
            Some(gap_cv)
        }
        _ => Some(1.0),
    }
}
