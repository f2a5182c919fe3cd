//! Divides the content area among the panels of a line chart, in a column or a row.

use crate::canvas::caption::Caption;
use crate::canvas::panel_frame::{CAPTION_LINE_PX, CAPTION_PX, X_CAPTION_PX, X_TICKS_PX};
use crate::canvas::scene::Area;
use crate::description::{Arrangement, LineChart, Panel, Scale};

const STACK_GAP_PX: f64 = 16.0;
const SIDE_GAP_PX: f64 = 26.0;
/// The right margin, which fits the overhanging half of the last tick label.
const RIGHT_PX: f64 = 16.0;
const PLOT_PX_MIN: f64 = 60.0;
/// A generous estimate of the width of the y tick labels.
const GUTTER_PX: f64 = 100.0;

/// Returns a panel's caption. If side-by-side panels share a y axis, only the first caption names it.
pub(crate) fn caption(chart: &LineChart, index: usize, scale_drawn: Scale) -> Caption<'_> {
    let (panel, first) = (&chart.panels[index], &chart.panels[0]);
    let caption = Caption::of(panel, scale_drawn);
    let repeats_first_axis = index > 0 && chart.arrangement == Arrangement::SideBySide && panel.y == first.y;
    if repeats_first_axis && chart.shares_y { caption.without_axis_label() } else { caption }
}

/// The arrangement of the panels, computed before the axis ticks are known.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct LineGrid {
    content: Area,
    arrangement: Arrangement,
    shares_y: bool,
    panel_count: usize,
    /// The height of a panel including its caption, but excluding the x tick labels and the x caption.
    cell_height: f64,
    /// The number of text lines in the panel captions.
    pub(crate) caption_lines: usize,
}

impl LineGrid {
    /// Divides an area among a chart's panels.
    pub(crate) fn of(chart: &LineChart, content: Area) -> Self {
        let below = X_TICKS_PX + if chart.x.label.is_empty() { 0.0 } else { X_CAPTION_PX };
        let height = content.height() - below;
        let panel_count = chart.panels.len();
        let count = panel_count as f64;
        let (cell_height, cell_width) = match chart.arrangement {
            Arrangement::SideBySide => (height, content.width() / count),
            Arrangement::Stacked => ((height - STACK_GAP_PX * (count - 1.0)) / count, content.width()),
        };
        // Underestimate the width available to a topology's name, so that it wraps instead of being truncated.
        let spare_px = |panel: &Panel| panel.color.map_or(SIDE_GAP_PX, |_| SIDE_GAP_PX + GUTTER_PX / count);
        let lines = |(index, panel): (usize, &Panel)| {
            caption(chart, index, panel.y.scale).line_count(cell_width - spare_px(panel))
        };
        let caption_lines = chart.panels.iter().enumerate().map(lines).max().unwrap_or(1);
        let (arrangement, shares_y) = (chart.arrangement, chart.shares_y);
        Self { content, arrangement, shares_y, panel_count, cell_height, caption_lines }
    }

    /// Returns the height of each panel's plot area.
    pub(crate) fn plot_height(&self) -> f64 {
        self.cell_height - self.caption_height()
    }

    fn caption_height(&self) -> f64 {
        CAPTION_PX + CAPTION_LINE_PX * (self.caption_lines - 1) as f64
    }

    /// Returns the plot area of each panel, given the widths of the y tick labels (`gutters`) and the end labels
    /// (`names_px`).
    pub(crate) fn plots(&self, gutters: &[f64], names_px: f64) -> Vec<Area> {
        let columns = self.columns();
        let gutter = |column: usize| self.gutter(gutters, column);
        let between = SIDE_GAP_PX + names_px;
        let taken = (0..columns).map(gutter).sum::<f64>() + between * (columns - 1) as f64;
        let width = (self.content.width() - names_px.max(RIGHT_PX) - taken) / columns as f64;
        let plot = |index: usize| {
            let column = index % columns;
            let row = index / columns;
            let left_of = |column: usize| (width + between) * column as f64;
            let gutters = (0..=column).map(gutter).sum::<f64>();
            let left = self.content.left + left_of(column) + gutters;
            let bottom = self.content.top + self.cell_height + (self.cell_height + STACK_GAP_PX) * row as f64;
            Area { left, right: left + width, top: bottom - self.plot_height(), bottom }
        };
        (0..self.panel_count).map(plot).collect()
    }

    /// Returns `true` if all plots have the minimum size.
    pub(crate) fn is_large_enough(&self, plots: &[Area]) -> bool {
        plots.iter().all(|plot| plot.width() >= PLOT_PX_MIN && plot.height() >= PLOT_PX_MIN)
    }

    /// Returns the area of a panel's caption, which is aligned with the left edge of the y tick labels.
    pub(crate) fn caption_area(&self, plots: &[Area], gutters: &[f64], names_px: f64, index: usize) -> Area {
        let plot = plots[index];
        let left = plot.left - self.gutter(gutters, index % self.columns());
        Area { left, top: plot.top - self.caption_height(), right: plot.right + names_px, ..plot }
    }

    fn columns(&self) -> usize {
        match self.arrangement {
            Arrangement::SideBySide => self.panel_count,
            Arrangement::Stacked => 1,
        }
    }

    /// Returns the width reserved for y tick labels in a column. A shared y axis is labeled only in the first column.
    fn gutter(&self, gutters: &[f64], column: usize) -> f64 {
        let widest = gutters.iter().copied().fold(0.0, f64::max);
        match self.arrangement {
            Arrangement::Stacked => widest,
            Arrangement::SideBySide if !self.shares_y => gutters[column],
            Arrangement::SideBySide if column == 0 => widest,
            Arrangement::SideBySide => 0.0,
        }
    }
}
