//! Corrects the bracket of a search that has run out of events before it had an estimate.

use super::bracket::Ends;
use super::criteria::Criteria;
use super::objective::Objective;

/// One lucky run may have set the end that holds. If more runs violate a criterion there or beyond, returns the next value
/// that holds, if there is one, and the last that does not.
pub(super) fn corrected(criteria: &mut Criteria<'_>, ends: Ends) -> Option<(Option<f64>, f64)> {
    let distance = |value: f64| (value - ends.holds) * (ends.holds - ends.breaks).signum();
    let mut values: Vec<f64> = criteria
        .evaluations
        .done
        .iter()
        .map(|one| one.value)
        .filter(|value| distance(*value) >= 0.0)
        .collect();
    values.sort_by(|one, other| distance(*one).total_cmp(&distance(*other)));
    let run_count_min = criteria.evaluations.run_count(ends.holds);
    let mut corrected: Option<(Option<f64>, f64)> = None;
    for value in values {
        let run_count = criteria.evaluations.run_count(value);
        let Some(measurement) = (run_count > 0).then(|| criteria.evaluate(value, run_count).ok()).flatten()
        else {
            continue;
        };
        if !criteria.broken(&measurement).is_any() {
            corrected = corrected.map(|(holds, breaks)| (holds.or(Some(value)), breaks));
        } else if run_count >= run_count_min {
            corrected = Some((None, value));
        }
    }
    corrected
}
