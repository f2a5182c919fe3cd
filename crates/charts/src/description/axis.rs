//! The label, unit and scale of an axis.

/// An axis: its label, unit, scale and minimum range.
#[derive(Clone, Debug, PartialEq)]
pub struct Axis {
    /// The name of the quantity, such as `agents N` or `time per task`. The chart adds the unit.
    pub label: String,
    /// The unit of the values, which determines the format of tick labels.
    pub unit: Unit,
    /// Linear or logarithmic.
    pub scale: Scale,
    /// A range that the axis includes regardless of the data, such as 0 to 1 for a fraction.
    pub covers: Option<(f64, f64)>,
}

/// The unit of the values on an axis. Values are always given in base units.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unit {
    /// Plain numbers: `10`, `1k`, `1M`.
    Count,
    /// Numbers in a named unit, such as `tasks/s`. The unit appears in the axis caption, not in the tick labels.
    Named(String),
    /// Seconds, formatted as ns, µs, ms, s, min or h depending on magnitude.
    Seconds,
    /// Ratios, formatted as percentages.
    Ratio,
    /// Bytes, formatted as B, kB, MB and so on (powers of 1,000).
    Bytes,
}

/// The scale of an axis.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Scale {
    /// A linear scale. A linear y axis always includes zero.
    Linear,
    /// A logarithmic scale. Falls back to linear if no value is positive.
    Log,
}

impl Axis {
    /// A linear axis.
    #[must_use]
    pub fn linear(label: impl Into<String>, unit: Unit) -> Self {
        Self { label: label.into(), unit, scale: Scale::Linear, covers: None }
    }

    /// A logarithmic axis.
    #[must_use]
    pub fn log(label: impl Into<String>, unit: Unit) -> Self {
        Self { label: label.into(), unit, scale: Scale::Log, covers: None }
    }

    /// Extends the axis to include at least `lowest` to `highest`.
    #[must_use]
    pub fn covering(self, lowest: f64, highest: f64) -> Self {
        Self { covers: Some((lowest, highest)), ..self }
    }

    /// Returns the axis caption: the label, then the unit if it is a named one, then "log scale" if that applies.
    pub(crate) fn caption(&self, scale_drawn: Scale) -> String {
        let mut caption = self.label.clone();
        if let Unit::Named(name) = &self.unit {
            caption = join(&caption, name);
        }
        if scale_drawn == Scale::Log {
            caption = join(&caption, "log scale");
        }
        caption
    }
}

fn join(head: &str, tail: &str) -> String {
    if head.is_empty() { tail.to_owned() } else { format!("{head}, {tail}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn caption_includes_the_named_unit_and_log_scale() {
        let axis = Axis::log("throughput", Unit::Named("tasks/s".into()));
        assert_eq!(axis.caption(Scale::Log), "throughput, tasks/s, log scale");
    }

    #[test]
    fn caption_omits_a_unit_that_tick_labels_show() {
        assert_eq!(Axis::linear("time per task", Unit::Seconds).caption(Scale::Linear), "time per task");
    }
}
