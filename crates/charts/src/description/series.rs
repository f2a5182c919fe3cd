//! A data series of a line chart, with its points, intervals and gaps.

use crate::description::Color;

/// One line of a line chart.
#[derive(Clone, Debug, PartialEq)]
pub struct Series {
    /// The label at the end of the line or in the legend. Empty if a [`super::Key`] explains the line.
    pub label: String,
    /// The line's color, which also selects its marker shape.
    pub color: Color,
    /// The points, in the order in which they are connected.
    pub points: Vec<Point>,
    /// The line style: solid for simulation results, dashed for a closed form.
    pub stroke: Stroke,
    /// Whether to draw a marker at each point. Sweep results have markers, and time series do not.
    pub has_markers: bool,
}

/// One point of a series.
#[derive(Clone, Debug, PartialEq)]
pub struct Point {
    /// The x value.
    pub x: f64,
    /// The y value, or the reason why there is none.
    pub reading: Reading,
    /// The lower and upper bounds of the interval around the value, drawn as a translucent band.
    pub interval: Option<(f64, f64)>,
}

/// The y value of a point, or the reason why there is none.
#[derive(Clone, Debug, PartialEq)]
pub enum Reading {
    /// A value. One that is not finite counts as [`Reading::Missing`].
    Value(f64),
    /// A value from a run that did not reach a steady state or was censored. It is drawn with a hollow marker and
    /// connected by a dashed line.
    Unsettled(f64),
    /// There is no data. The line has a gap here.
    Missing,
    /// There is no value, for the given reason, such as `unstable`. The line has a gap, and an open marker labeled with
    /// the reason appears in a row above the data.
    Absent(String),
}

/// A line style.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Stroke {
    /// For simulated or measured values.
    #[default]
    Solid,
    /// For values predicted by a formula.
    Dashed,
    /// For a bound or an ideal value.
    Dotted,
}

impl Series {
    /// Creates a solid line with markers and no points.
    #[must_use]
    pub fn new(label: impl Into<String>, color: Color) -> Self {
        Self { label: label.into(), color, points: Vec::new(), stroke: Stroke::Solid, has_markers: true }
    }

    /// Sets the points.
    #[must_use]
    pub fn with_points(self, points: impl IntoIterator<Item = Point>) -> Self {
        Self { points: points.into_iter().collect(), ..self }
    }

    /// Makes the line dashed and removes its markers, as for a closed form.
    #[must_use]
    pub fn dashed(self) -> Self {
        Self { stroke: Stroke::Dashed, has_markers: false, ..self }
    }

    /// Makes the line dotted and removes its markers, as for a bound or an ideal value.
    #[must_use]
    pub fn dotted(self) -> Self {
        Self { stroke: Stroke::Dotted, has_markers: false, ..self }
    }

    /// Removes the markers, as for a time series.
    #[must_use]
    pub fn without_markers(self) -> Self {
        Self { has_markers: false, ..self }
    }
}

impl Point {
    /// Creates a point with a value and no interval.
    #[must_use]
    pub fn at(x: f64, y: f64) -> Self {
        Self { x, reading: Reading::Value(y), interval: None }
    }

    /// Creates a point with no data.
    #[must_use]
    pub fn missing(x: f64) -> Self {
        Self { x, reading: Reading::Missing, interval: None }
    }

    /// Creates a point that has no value for the given reason.
    #[must_use]
    pub fn absent(x: f64, reason: impl Into<String>) -> Self {
        Self { x, reading: Reading::Absent(reason.into()), interval: None }
    }

    /// Marks the value as [`Reading::Unsettled`].
    #[must_use]
    pub fn unsettled(self) -> Self {
        let reading = match self.reading {
            Reading::Value(y) => Reading::Unsettled(y),
            other => other,
        };
        Self { reading, ..self }
    }

    /// Sets the interval to the value ± `half_width`.
    #[must_use]
    pub fn with_half_width(self, half_width: f64) -> Self {
        let interval = self.value().map(|y| (y - half_width, y + half_width));
        Self { interval, ..self }
    }

    /// Sets the interval.
    #[must_use]
    pub fn with_interval(self, lower: f64, upper: f64) -> Self {
        Self { interval: Some((lower, upper)), ..self }
    }

    /// Returns the y value if there is one and both coordinates are finite.
    #[must_use]
    pub fn value(&self) -> Option<f64> {
        match self.reading {
            Reading::Value(y) | Reading::Unsettled(y) if y.is_finite() && self.x.is_finite() => Some(y),
            _ => None,
        }
    }

    /// Returns the interval if the point has a value and the bounds are finite and in order.
    pub(crate) fn interval_drawn(&self) -> Option<(f64, f64)> {
        self.value()?;
        self.interval.filter(|(lower, upper)| lower.is_finite() && upper.is_finite() && lower <= upper)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nan_counts_as_missing() {
        assert_eq!(Point::at(1.0, f64::NAN).value(), None);
    }

    #[test]
    fn half_width_gives_a_symmetric_interval() {
        assert_eq!(Point::at(1.0, 5.0).with_half_width(2.0).interval, Some((3.0, 7.0)));
    }
}
