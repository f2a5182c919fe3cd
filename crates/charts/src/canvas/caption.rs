//! Draws a panel's caption: its title and y-axis label, on one or more lines.

use crate::canvas::frame::{LABEL_PX, PANEL_TITLE_PX};
use crate::canvas::panel_frame::CAPTION_LINE_PX;
use crate::canvas::panel_title;
use crate::canvas::scene::{Area, Position, Scene, Text};
use crate::canvas::theme::{SUBTITLE, TITLE};
use crate::canvas::typography::{Weight, shorten, width_px};
use crate::description::{Color, Panel, Scale};

const GAP_PX: f64 = 10.0;

/// The text above a panel.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Caption<'a> {
    title: &'a str,
    topology: Option<Color>,
    axis_label: String,
}

impl<'a> Caption<'a> {
    /// Creates the caption of a panel whose y axis is drawn with `scale_drawn`.
    pub(crate) fn of(panel: &'a Panel, scale_drawn: Scale) -> Self {
        Self { title: &panel.title, topology: panel.color, axis_label: panel.y.caption(scale_drawn) }
    }

    /// Removes the y-axis label, for a panel that shares its axis with the first panel.
    pub(crate) fn without_axis_label(self) -> Self {
        Self { axis_label: String::new(), ..self }
    }

    /// Returns the number of lines that the caption needs at the given width.
    pub(crate) fn line_count(&self, width_px_max: f64) -> usize {
        let axis_label_px = width_px(&self.axis_label, LABEL_PX, Weight::Regular);
        if self.title.is_empty() || self.title_px() + GAP_PX + axis_label_px <= width_px_max {
            return 1;
        }
        1 + self.topology.map_or(1, |_| panel_title::line_count(self.title, width_px_max))
    }

    fn title_px(&self) -> f64 {
        match self.topology {
            Some(_) => panel_title::unwrapped_width_px(self.title),
            None => width_px(self.title, PANEL_TITLE_PX, Weight::Semibold),
        }
    }

    /// Draws the caption at the top of `area`. `line_count` is the same for all panels of a chart. If the y-axis label
    /// is on its own line, it may extend to `right`.
    pub(crate) fn draw(&self, scene: &mut Scene, area: Area, right: f64, line_count: usize) {
        let mut at = Position::new(area.left, area.top + 0.85 * PANEL_TITLE_PX);
        if let Some(topology) = self.topology {
            let lines_max = (line_count - 1).max(1);
            panel_title::draw(scene, self.title, topology, at, area.width(), lines_max);
        } else {
            let shown = shorten(self.title, PANEL_TITLE_PX, Weight::Semibold, area.width());
            scene.text(Text::new(shown, at, PANEL_TITLE_PX, TITLE).semibold());
        }
        if !self.title.is_empty() {
            at = match line_count {
                1 => at.moved(self.title_px() + GAP_PX, 0.0),
                _ => at.moved(0.0, CAPTION_LINE_PX * (line_count - 1) as f64),
            };
        }
        let right = if line_count > 1 { right } else { area.right };
        let axis_label = shorten(&self.axis_label, LABEL_PX, Weight::Regular, right - at.x);
        scene.text(Text::new(axis_label, at, LABEL_PX, SUBTITLE));
    }
}
