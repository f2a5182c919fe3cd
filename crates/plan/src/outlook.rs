//! The pace of closed-loop clients, and what it projects: the next limits and the needs at the target.

use ceiling_core::metrics::MetricKey;
use ceiling_search::judge::Outlook;

use crate::point::Point;
use crate::survey::{LIGHT_RATIO, Survey};

/// Estimates of the requests per second that one client sends if it never waits.
pub(crate) fn paces<'a>(usable: impl Iterator<Item = &'a Point>, reference: &Point) -> Vec<f64> {
    if reference.scenario.knowledge.is_none() {
        // All light loads together measure the cycle of a client more precisely than one.
        let light = usable.filter(|point| point.peak_utilization() <= LIGHT_RATIO);
        return light.map(|point| point.throughput_hz / point.load).collect();
    }
    // With reuse, clients get faster as their number grows, so the highest usable load is nearest to the capacity.
    let waits = [MetricKey::StationWaitMean, MetricKey::ProviderMean].map(|metric| reference.mean(metric));
    let cycle_s = reference.load / reference.throughput_hz - waits.into_iter().flatten().sum::<f64>();
    Vec::from_iter(Some(1.0 / cycle_s).filter(|hz| *hz > 0.0 && hz.is_finite()))
}

/// The outlook of the search, if its bottleneck saturates first.
pub(crate) fn of_search<'a>(survey: &'a Survey<'_>) -> Option<&'a Outlook> {
    let is_same = survey.found.bottleneck.as_ref()?.id == survey.first_saturated()?.id;
    survey.basis.outlook.as_ref().filter(|_| is_same)
}

/// The next limits of the search, and the needs at the target or, if it is too high, of the load that it offers.
pub(crate) fn at_target(survey: &Survey<'_>) -> Option<Outlook> {
    let of_reference = survey.reference().judgement.outlook.as_ref()?;
    let offered_hz = survey.offered_hz(survey.target);
    let mut outlook = survey.basis.outlook.as_ref().unwrap_or(of_reference).clone();
    outlook.throughput_hz = offered_hz;
    outlook.take_needs(of_reference, offered_hz);
    survey.bottleneck().inspect(|bottleneck| outlook.set_reached(bottleneck));
    let exceeded = survey.at(survey.target).and_then(|point| point.judgement.exceeded()?.queue.as_ref());
    exceeded.inspect(|queue| outlook.set_reached(&queue.resource));
    // The work for a task can change with the load, and clients that wait send fewer tasks.
    if let Some(point) = survey.steady(survey.target).filter(|point| point.judgement.holds_in_simulation())
        && let Some(measured) = &point.judgement.outlook
    {
        outlook
            .take_needs(measured, if survey.runner.is_closed() { point.throughput_hz } else { offered_hz });
    }
    Some(outlook)
}
