//! Plots the successes after a stall: just below and above the recovery ceiling, and with the cure.

use ceiling_charts::{Axis, Chart, Color, LineChart, Panel, Point, Region, Series, Unit};
use ceiling_numbers::RateUnit;
use ceiling_scenario::Scenario;
use ceiling_search::judge::{Basis, Course};
use ceiling_wording::recovery::{change, finding, load};
use ceiling_wording::terms::Terms;

use super::heading_of_search;
use crate::charts::rate_unit::convert_panel;

/// The chart of the first topology that does not recover. `bases` has the index of each topology.
pub(crate) fn recovery_chart<'a>(
    scenario: &Scenario,
    mut bases: impl Iterator<Item = (usize, &'a Basis)>,
) -> Option<Chart> {
    let (topology, recovery, collapse) = bases.find_map(|(topology, basis)| {
        let recovery = basis.recovery.as_ref()?;
        let collapse = recovery.collapse()?;
        collapse.courses.iter().any(|course| !course.has_recovered).then_some((topology, recovery, collapse))
    })?;
    let stall_s = recovery.stall.duration.as_s();
    let (unit_s, unit) = if stall_s < 1_800.0 { (60.0, "minutes") } else { (3_600.0, "hours") };
    let rates_hz = collapse.courses.iter().filter_map(|course| Some(course.successes.first()?.1));
    let rate_unit = RateUnit::for_throughputs(rates_hz);
    let panel = |course: &Course| {
        let (outcome, color) = match collapse.cure.as_ref().filter(|_| course.is_cured) {
            Some(cure) => (format!(" and {}: recovers", change(cure)), 2),
            None if course.has_recovered => (": recovers".to_owned(), 1),
            None => (": does not recover".to_owned(), 0),
        };
        let points = course.successes.iter().map(|(at_s, hz)| Point::at(at_s / unit_s, *hz));
        let series = Series::new("", Color::Topology(color)).with_points(points).without_markers();
        let y = Axis::linear("successes", Unit::Named("tasks/s".to_owned()));
        convert_panel(
            rate_unit,
            Panel::new(load(recovery.unit, course.load, &Terms::default()) + &outcome, y)
                .with_series([series]),
        )
    };
    let x = Axis::linear(format!("{unit} since the start of the stall"), Unit::Count);
    let lines = LineChart {
        shares_y: true,
        regions: vec![Region { lower: 0.0, upper: stall_s / unit_s, label: "stall".into() }],
        ..LineChart::new(x).with_panels(collapse.courses.iter().map(panel))
    };
    let mut heading = heading_of_search(scenario, &finding(recovery, &Terms::default()));
    heading.subtitle =
        format!("Successful tasks of \"{}\", in one run for each panel", scenario.topologies[topology].name);
    Some(Chart::lines(heading, lines))
}
