//! Runs whose caller reads the counts at regular intervals, and may end them early.

use std::ops::ControlFlow;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::metrics::RunCounts;
use ceiling_model::swarm::End;

use super::planes::{Planes, with_fastest_loop};
use super::recorder::StandardRecorder;
use super::request::{RunError, RunRequest};

/// The result of a watched run.
#[derive(Clone, Copy, Debug)]
pub struct Watched {
    /// The events that it has taken.
    pub event_count: u64,
    /// `None` if the caller or a budget has ended the run early.
    pub window: Option<WindowTasks>,
}

/// What has become of the tasks that arrived in the window.
#[derive(Clone, Copy, Debug)]
pub struct WindowTasks {
    /// The fraction that has succeeded; zero if none has arrived.
    pub success_ratio: f64,
    /// The mean latency. An unfinished task counts with its age.
    pub latency_s: f64,
}

/// Receives the counts since the start of a run, and says whether it continues.
type OnTick<'a> = &'a mut dyn FnMut(RunCounts) -> ControlFlow<()>;

/// Runs a request, and calls `on_tick` at each multiple of `tick` before the end of the window.
///
/// # Errors
/// Returns an error if a conservation check fails or the workload cannot be read.
pub fn watch(request: &RunRequest<'_>, tick: SimDuration, on_tick: OnTick<'_>) -> Result<Watched, RunError> {
    request.as_run(|request| with_fastest_loop(request, |planes| watched(request, planes, tick, on_tick)))
}

fn watched(
    request: &RunRequest<'_>,
    planes: &dyn Planes,
    tick: SimDuration,
    on_tick: OnTick<'_>,
) -> Result<Watched, RunError> {
    let settings = request.settings();
    let mut run = planes.begin(request, StandardRecorder::new(settings.window, 0, false), settings)?;
    let (mut at, mut counts) = (SimTime::ZERO, RunCounts::default());
    let is_whole = loop {
        if at >= settings.window.closes_at() {
            break run.finish()? == End::Finished;
        }
        // The run stops only after an event, which may be several ticks ahead.
        if run.now() < at {
            counts = run.run_until(at).unwrap_or(counts);
        }
        if run.is_over_budget() || on_tick(counts).is_break() {
            break false;
        }
        at += tick;
    };
    let totals = run.close()?;
    let (recorded_count, latency_s) = totals.recorder.whole.count_and_mean_s();
    let success_count = recorded_count.saturating_sub(totals.counts.censored);
    let success_ratio = success_count as f64 / totals.recorder.released_in_window.max(1) as f64;
    let window = is_whole.then_some(WindowTasks { success_ratio, latency_s });
    Ok(Watched { event_count: totals.counts.events, window })
}
