//! Describes a heat map with contour lines, which shows one value as a function of two parameters.

use crate::description::{Axis, Color, Key};

/// A heat map with one panel per topology. All panels share their axes and color scale.
#[derive(Clone, Debug, PartialEq)]
pub struct MapChart {
    /// The horizontal axis.
    pub x: Axis,
    /// The x values of the columns, in ascending order.
    pub xs: Vec<f64>,
    /// The vertical axis.
    pub y: Axis,
    /// The y values of the rows, in ascending order.
    pub ys: Vec<f64>,
    /// The row labels if the y parameter is categorical. Empty if it is numeric.
    pub y_names: Vec<String>,
    /// The color scale. A log scale falls back to linear unless all values are positive.
    pub value: Axis,
    /// Values at which contour lines are drawn.
    pub levels: Vec<f64>,
    /// One panel per topology.
    pub panels: Vec<MapPanel>,
    /// Legend entries for the cell marks.
    pub keys: Vec<Key>,
}

/// The cells of one topology.
#[derive(Clone, Debug, PartialEq)]
pub struct MapPanel {
    /// The topology's name.
    pub title: String,
    /// The topology's color, used for the title.
    pub color: Color,
    /// The cells in row-major order, starting at the bottom left.
    pub cells: Vec<MapCell>,
}

/// A heat map cell.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct MapCell {
    /// The value that determines the color. A cell without a value is white.
    pub value: Option<f64>,
    /// A pattern or symbol to draw on the cell.
    pub mark: Option<CellMark>,
}

/// A pattern or symbol that flags a cell.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CellMark {
    /// Cross-hatching.
    Crossed,
    /// Diagonal hatching.
    Hatched,
    /// A dot in the center.
    Dotted,
    /// A dash in the center.
    Dashed,
}

impl MapChart {
    /// Returns the number of panels per row: at most four, with the rows filled as evenly as possible.
    #[must_use]
    pub fn column_count(panel_count: usize) -> usize {
        const COLUMNS_MAX: usize = 4;
        let rows = panel_count.div_ceil(COLUMNS_MAX).max(1);
        panel_count.div_ceil(rows).max(1)
    }

    /// Returns the finite values of all cells.
    pub(crate) fn values(&self) -> Vec<f64> {
        let cells = self.panels.iter().flat_map(|panel| &panel.cells);
        cells.filter_map(MapCell::value_drawn).collect()
    }
}

impl MapCell {
    /// Returns the value if it is finite.
    pub(crate) fn value_drawn(&self) -> Option<f64> {
        self.value.filter(|value| value.is_finite())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn panels_are_spread_evenly_over_rows() {
        let counts = [1, 2, 3, 4, 5, 6, 7, 8, 9, 12];
        assert_eq!(counts.map(MapChart::column_count), [1, 2, 3, 4, 3, 3, 4, 4, 3, 4]);
    }
}
