//! The times of a run.

use ceiling_core::kernel::SimDuration;

/// The duration, warm-up and drain time of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Horizon {
    /// The time from the start to the end of measurement. `None` means until a log or a backlog is done, and
    /// otherwise the [first length](crate::RunLength::first) for the load.
    pub duration: Option<SimDuration>,
    /// The initial time that is excluded from measurement. `None` means that MSER-5 detects it. Without a `duration`, a
    /// chosen one is the shortest at any load.
    pub warm_up: Option<SimDuration>,
    /// How long the run continues after the window so that its workflows can finish. `None` means the length of the
    /// window.
    pub drain: Option<SimDuration>,
    /// The initial time in which the load rises from zero.
    pub ramp: SimDuration,
    /// The times that grow until the runs have settled.
    pub chosen: Chosen,
}

/// The times of a run that are not stated.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Chosen {
    /// The runs are judged at their length, whether they have settled or not.
    #[default]
    Nothing,
    /// The window grows after a stated warm-up.
    Window,
    /// Both grow.
    WindowAndWarmUp,
}

impl Horizon {
    /// Runs of exactly these times, in seconds.
    pub fn exactly(warm_up_s: f64, duration_s: f64, drain_s: f64) -> Horizon {
        let [warm_up, duration, drain] = [warm_up_s, duration_s, drain_s].map(SimDuration::from_s).map(Some);
        Horizon { duration, warm_up, drain, ..Horizon::default() }
    }
}
