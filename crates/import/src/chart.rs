//! Draws the chart that compares the forecast with the measurements.

use ceiling_report::report::charts::{
    Axis, BarRow, Chart, ChartError, Color, Heading, IntervalBar, IntervalBars, Key, Sample, Unit,
};
use ceiling_report::report::{OutputFile, rendered};

use crate::{Backtest, Comparison};

/// Renders the chart of a backtest as SVG and PNG. Returns no files if nothing was compared.
///
/// # Errors
/// If the chart cannot be rendered.
pub fn backtest_picture(backtest: &Backtest, name: &str) -> Result<Vec<OutputFile>, ChartError> {
    if backtest.comparisons.is_empty() {
        return Ok(Vec::new());
    }
    let row = |comparison: &Comparison| {
        let half = comparison.half_width / comparison.measured;
        let ratio = comparison.forecast / comparison.measured;
        let bar = IntervalBar::to(ratio, Color::Topology(usize::from(comparison.is_covered())))
            .with_interval((ratio - half).max(0.0), ratio + half)
            .with_note(format!("{:+.1} %", 100.0 * comparison.error()))
            .with_marks([1.0]);
        BarRow::new(comparison.label(), [bar])
    };
    let title = match backtest.comparisons.iter().all(Comparison::is_covered) {
        true => "The simulation matches the holdout",
        false => "The simulation misses at least one metric of the holdout",
    };
    let subtitle = format!(
        "{} requests or jobs in {:.0} s; a test at the load of the holdout, not of the capacity",
        backtest.work_count, backtest.length_s
    );
    let source = format!("coordination-ceiling {} · {name}", env!("CARGO_PKG_VERSION"));
    let keys = [Key::new("95 % interval", Sample::Interval), Key::new("measured", Sample::Stroke)];
    let bars = IntervalBars::new(Axis::linear("simulated ÷ measured", Unit::Ratio))
        .with_rows(backtest.comparisons.iter().filter(|comparison| comparison.measured > 0.0).map(row))
        .with_keys(keys);
    Ok(rendered("backtest", Chart::intervals(Heading::new(title, subtitle, source), bars))?.into())
}
