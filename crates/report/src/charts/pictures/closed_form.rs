//! Dashed curves that show the closed-form prediction next to the simulated results.
//!
//! The prediction takes the step duration from the workload. If tasks have problems, the duration depends on what
//! agents have learned, so there is no prediction.

use ceiling_charts::{Point, Series};
use ceiling_experiment::analysis::{Prediction, predict};

use crate::studies::RunStudy;

/// A curve for each topology that has a closed form, with enough points to show the bend at saturation.
pub(super) fn closed_forms(study: &RunStudy<'_>, value: impl Fn(Prediction) -> Option<f64>) -> Vec<Series> {
    let scenario = &study.loaded.scenario;
    let sizes = fine_sizes(scenario.agents.of_cells());
    let line = |index: usize| {
        let topology = &scenario.topologies[index];
        let at = |count: &u32| Some((f64::from(*count), value(predict(scenario, topology, *count)?)?));
        let points: Vec<Point> = sizes.iter().filter_map(at).map(|(x, y)| Point::at(x, y)).collect();
        let series = Series::new("", study.color(index)).with_points(points).dashed();
        (!series.points.is_empty()).then_some(series)
    };
    with_closed_form(study).into_iter().filter_map(line).collect()
}

/// The topologies that may have a closed form.
fn with_closed_form(study: &RunStudy<'_>) -> Vec<usize> {
    let is_covered = !study.has_problems() && !study.loaded.scenario.has_behavior();
    if is_covered { study.topologies() } else { Vec::new() }
}

/// Agent counts from the smallest to the largest, about 30 per decade.
pub(super) fn fine_sizes(agent_counts: &[u32]) -> Vec<u32> {
    let (Some(first), Some(last)) = (agent_counts.first(), agent_counts.last()) else { return Vec::new() };
    let mut sizes = vec![*first];
    while let Some(size) = sizes.last().filter(|size| *size < last) {
        sizes.push((size + (size / 13).max(1)).min(*last));
    }
    sizes
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::studies::samples::Sample;

    #[test]
    fn there_is_no_prediction_if_agents_learn() {
        assert!(!closed_forms(&Sample::without_problems().study(), |form| Some(form.utilisation)).is_empty());
        assert!(closed_forms(&Sample::with_problems().study(), |form| Some(form.utilisation)).is_empty());
    }

    #[test]
    fn fine_sizes_include_both_ends() {
        let sizes = fine_sizes(&[10, 1000]);
        assert_eq!((sizes.first(), sizes.last()), (Some(&10), Some(&1000)));
    }
}
