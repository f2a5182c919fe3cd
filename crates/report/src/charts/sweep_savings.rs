//! The chart of a sweep over the settings of a cache: its saving against its wrong answers.

use ceiling_answer::answer::Saving;
use ceiling_charts::{Axis, Chart, Color, Guide, Heading, LineChart, Panel, Point, Series, Size, Unit};
use ceiling_wording::notation::Notation;
use ceiling_wording::notes::reuse::{basis, period};

use super::sweep_panels::{SweepPanel, x_of};
use crate::studies::SweepStudy;

/// Draws a line along the first axis for each of `panels`, for the first topology that saves anything.
pub(super) fn saving_against_wrong_answers(
    study: &SweepStudy<'_>,
    panels: &[SweepPanel],
    heading: impl Fn(&str) -> Heading,
) -> Option<Chart> {
    let all = &study.findings?.savings;
    let first = Some(&all.first()?.1).filter(|saving| saving.saved.wrong_ratio.is_some())?;
    let point = |saving: &Saving| Some(Point::at(saving.saved.wrong_ratio?, saving.saved.amount.mean));
    let series = panels.iter().enumerate().map(|(number, panel)| {
        let own =
            panel.combinations.iter().filter_map(|own| all.iter().find(|(index, _)| Some(*index) == *own));
        Series::new(&panel.title, Color::Topology(number))
            .with_points(own.filter_map(|(_, saving)| point(saving)))
    });
    let limit = first.limit.iter().map(|(limit, _)| {
        Guide::vertical(limit.level, format!("limit: {}", Notation::Percent.level(limit.level)), Color::Guide)
    });
    let chosen = Saving::best(all).and_then(|(index, saving)| {
        let values = study.loaded.axes().iter().zip(study.loaded.values(*index));
        let values: Vec<String> =
            values.map(|(axis, value)| format!("{} {}", axis.label(), value.text())).collect();
        let label = format!("best: {}", values.join(", "));
        Some(Series::new(label, Color::Guide).with_points([point(saving)?]))
    });
    let is_daily = first.saved.is_daily;
    let y = Axis::linear(format!("saving {}{}", period(is_daily), basis(is_daily)), Unit::Count)
        .covering(0.0, 0.0);
    let x = Axis::linear("wrong answers", Unit::Ratio).covering(0.0, 0.0);
    let panel = Panel::new("", y).with_series(series.chain(chosen)).with_guides(limit);
    let title =
        format!("Saving against wrong answers. From left to right, {}", order_of_points(study, panels, all));
    Some(Chart::lines(heading(&title), LineChart::new(x).with_panels([panel])).with_size(Size::SLIDE))
}

/// Such as `threshold = 0.9, 0.85, 0.8`: the values of the first axis by rising wrong answers.
fn order_of_points(study: &SweepStudy<'_>, panels: &[SweepPanel], all: &[(usize, Saving)]) -> String {
    let axis = &study.loaded.axes()[x_of(study.loaded.axes())];
    let wrong = |own: &Option<usize>| all.iter().find(|(index, _)| Some(*index) == *own)?.1.saved.wrong_ratio;
    let total = |index: usize| {
        panels.iter().filter_map(|panel| wrong(&panel.combinations[index])).reduce(|sum, one| sum + one)
    };
    let values = axis.values.iter().enumerate();
    let mut values: Vec<(f64, String)> =
        values.filter_map(|(index, value)| Some((total(index)?, value.text()))).collect();
    values.sort_by(|one, other| one.0.total_cmp(&other.0));
    let texts: Vec<String> = values.into_iter().map(|(_, text)| text).collect();
    format!("{} = {}", axis.label(), texts.join(", "))
}
