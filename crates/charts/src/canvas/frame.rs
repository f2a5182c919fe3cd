//! Creates the canvas, with the heading at the top and the source line at the bottom.

use crate::canvas::scene::{Area, Position, Scene, Text};
use crate::canvas::theme::{SOURCE, SUBTITLE, TITLE};
use crate::canvas::typography::{Weight, shorten, wrap};
use crate::description::{Heading, Size};

/// Font sizes in nominal pixels, chosen to stay readable when a slide shows the chart at half size.
pub(crate) const TITLE_PX: f64 = 25.0;
pub(crate) const SUBTITLE_PX: f64 = 15.5;
pub(crate) const PANEL_TITLE_PX: f64 = 16.0;
pub(crate) const LABEL_PX: f64 = 15.0;
pub(crate) const TICK_PX: f64 = 14.5;
const SOURCE_PX: f64 = 11.5;

const MARGIN_PX: f64 = 30.0;
const LINE_HEIGHT: f64 = 1.3;

/// Returns a scene that contains the heading and source line, and the content area that remains between them.
pub(crate) fn new_canvas(heading: &Heading, size: Size) -> (Scene, Area) {
    let (width, height) = (f64::from(size.width_px), f64::from(size.height_px));
    let mut scene = Scene::new(size.width_px, size.height_px);
    let mut area =
        Area { left: MARGIN_PX, top: MARGIN_PX - 4.0, right: width - MARGIN_PX, bottom: height - 18.0 };
    for line in wrap(&heading.title, TITLE_PX, Weight::Semibold, area.width()) {
        area.top += TITLE_PX * LINE_HEIGHT;
        let baseline = Position::new(area.left, area.top - 0.3 * TITLE_PX);
        scene.text(Text::new(line, baseline, TITLE_PX, TITLE).semibold());
    }
    for line in wrap(&heading.subtitle, SUBTITLE_PX, Weight::Regular, area.width()) {
        area.top += SUBTITLE_PX * LINE_HEIGHT;
        scene.text(Text::new(line, Position::new(area.left, area.top), SUBTITLE_PX, SUBTITLE));
    }
    if !heading.source.is_empty() {
        let line = shorten(&heading.source, SOURCE_PX, Weight::Regular, area.width());
        scene.text(Text::new(line, Position::new(area.left, area.bottom), SOURCE_PX, SOURCE));
        area.bottom -= SOURCE_PX + 12.0;
    }
    area.top += 20.0;
    (scene, area)
}
