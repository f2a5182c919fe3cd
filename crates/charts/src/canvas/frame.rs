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
pub(crate) const SOURCE_PX: f64 = 11.5;

/// The distance from the bottom of a chart to the baseline of its source line.
pub(crate) const SOURCE_BASELINE_PX: f64 = 18.0;

const MARGIN_PX: f64 = 30.0;
const LINE_HEIGHT: f64 = 1.3;
/// Takes the place of the program's version while the source line is shortened. Another value would move the cuts in
/// saved charts.
const VERSION_STAND_IN: &str = "0.2.0";

/// Returns a scene that contains the heading and source line, and the content area that remains between them.
pub(crate) fn new_canvas(heading: &Heading, size: Size) -> (Scene, Area) {
    let (width, height) = (f64::from(size.width_px), f64::from(size.height_px));
    let mut scene = Scene::new(size.width_px, size.height_px);
    let mut area = Area {
        left: MARGIN_PX,
        top: MARGIN_PX - 4.0,
        right: width - MARGIN_PX,
        bottom: height - SOURCE_BASELINE_PX,
    };
    for line in title_lines(&heading.title, area.width()) {
        area.top += TITLE_PX * LINE_HEIGHT;
        let baseline = Position::new(area.left, area.top - 0.3 * TITLE_PX);
        scene.text(Text::new(line, baseline, TITLE_PX, TITLE).semibold());
    }
    for line in wrap(&heading.subtitle, SUBTITLE_PX, Weight::Regular, area.width()) {
        area.top += SUBTITLE_PX * LINE_HEIGHT;
        scene.text(Text::new(line, Position::new(area.left, area.top), SUBTITLE_PX, SUBTITLE));
    }
    if !heading.source.is_empty() {
        let line = source_line(&heading.source, env!("CARGO_PKG_VERSION"), area.width());
        scene.text(Text::new(line, Position::new(area.left, area.bottom), SOURCE_PX, SOURCE));
        area.bottom -= SOURCE_PX + 12.0;
    }
    area.top += 20.0;
    (scene, area)
}

/// Each sentence starts a line, unless that takes more lines.
fn title_lines(title: &str, width_px: f64) -> Vec<String> {
    let lines = |text: &str| wrap(text, TITLE_PX, Weight::Semibold, width_px);
    let by_sentence: Vec<String> = title.split_inclusive(". ").flat_map(lines).collect();
    std::cmp::min_by_key(by_sentence, lines(title), Vec::len)
}

/// Shortens the source line at the same characters for every `version` of the program, because the charts of two
/// versions are compared by exchanging their numbers. A longer version extends into the margin.
fn source_line(source: &str, version: &str, width_px: f64) -> String {
    let shortened = |text: &str| shorten(text, SOURCE_PX, Weight::Regular, width_px);
    if !source.contains(version) {
        return shortened(source);
    }
    shortened(&source.replacen(version, VERSION_STAND_IN, 1)).replacen(VERSION_STAND_IN, version, 1)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::canvas::typography::width_px;

    #[test]
    fn the_version_does_not_move_the_cut_of_a_long_source_line() {
        let line = |version: &str| {
            let source = format!("coordination-ceiling {version} · {}", "a long name ".repeat(20));
            source_line(&source, version, 600.0)
        };
        assert!(line("0.2.0").contains('…'));
        for version in ["0.1.0", "0.4.0-dev", "0.10.0"] {
            assert_eq!(line(version), line("0.2.0").replace("0.2.0", version));
            assert!(width_px(&line(version), SOURCE_PX, Weight::Regular) < 600.0 + MARGIN_PX, "{version}");
        }
    }
}
