//! Draws the colored cells of one heat map panel, and their marks.

use crate::canvas::hatching;
use crate::canvas::scene::{Area, Ink, Scene};
use crate::canvas::theme::WHITE;
use crate::description::{MapCell, MapPanel};
use crate::map::ramp;
use crate::map::steps::Steps;
use crate::values::mapping::Mapping;

/// The white gap between cells, which shows that the data is discrete rather than a smooth surface.
const GAP_PX: f64 = 1.0;

/// The cells of a panel, with their positions.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PlacedCells<'a> {
    pub(crate) panel: &'a MapPanel,
    pub(crate) plot: Area,
    pub(crate) columns: &'a Steps,
    pub(crate) rows: &'a Steps,
}

impl PlacedCells<'_> {
    /// Draws each cell in the color for its value, with its mark.
    pub(crate) fn draw(&self, scene: &mut Scene, range: &Mapping) {
        for (index, cell) in self.panel.cells.iter().enumerate() {
            let area = self.area(index);
            self.draw_cell(scene, cell, area, range);
        }
    }

    fn draw_cell(&self, scene: &mut Scene, cell: &MapCell, area: Area, range: &Mapping) {
        let position = cell.value_drawn().and_then(|value| range.position(value));
        let color = position.map_or(WHITE, ramp::color);
        scene.fill_area(area.grown(-GAP_PX / 2.0), Ink::solid(color));
        if let Some(mark) = cell.mark {
            hatching::draw(scene, area.grown(-GAP_PX / 2.0), mark, ramp::is_pale(color));
        }
    }

    fn area(&self, index: usize) -> Area {
        let count = self.columns.centers.len().max(1);
        let (row, column) = (index / count, index % count);
        Area {
            left: self.x_px(self.columns.edges[column]),
            right: self.x_px(self.columns.edges[column + 1]),
            top: self.y_px(self.rows.edges[row + 1]),
            bottom: self.y_px(self.rows.edges[row]),
        }
    }

    /// Converts a position on the x axis, from 0 to 1, to pixels.
    pub(crate) fn x_px(&self, position: f64) -> f64 {
        self.plot.left + position * self.plot.width()
    }

    /// Converts a position on the y axis, from 0 to 1, to pixels.
    pub(crate) fn y_px(&self, position: f64) -> f64 {
        self.plot.bottom - position * self.plot.height()
    }
}
