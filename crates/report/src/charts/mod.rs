//! Results as charts.

pub(crate) mod ceilings;
mod headline_chart;
mod metric_labels;
mod panel_bars;
pub(crate) mod pictures;
mod rate_unit;
mod replicates;
mod sweep_axis;
mod sweep_best;
mod sweep_map;
mod sweep_panels;
pub(crate) mod sweep_pictures;
mod sweep_savings;
mod sweep_subjects;
mod turnover;
