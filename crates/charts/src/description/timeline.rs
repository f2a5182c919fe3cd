//! Describes a timeline: stacked panels over simulated time, with the warm-up shaded.

use crate::description::{Arrangement, Axis, LineChart, Panel, Region, Unit};

/// Time series of a run, with one panel per quantity and one line per topology.
#[derive(Clone, Debug, PartialEq)]
pub struct Timeline {
    /// The panels from top to bottom, such as utilization, queue length and throughput. The x values are in seconds.
    pub panels: Vec<Panel>,
    /// The end of the warm-up, in seconds. If `None`, no region is shaded.
    pub warm_up_s: Option<f64>,
    /// The end of the run, in seconds.
    pub end_s: f64,
    /// Has no effect, like [`LineChart::sets_apart`].
    pub sets_apart: bool,
}

impl Timeline {
    /// Converts the timeline to the equivalent line chart.
    pub(crate) fn into_lines(self) -> LineChart {
        let warm_up = self.warm_up_s.map(|upper| Region { lower: 0.0, upper, label: "warm-up".into() });
        LineChart {
            x: Axis::linear("simulated time", Unit::Seconds).covering(0.0, self.end_s),
            panels: self.panels,
            arrangement: Arrangement::Stacked,
            shares_y: false,
            sets_apart: self.sets_apart,
            regions: warm_up.into_iter().collect(),
            keys: Vec::new(),
        }
    }
}
