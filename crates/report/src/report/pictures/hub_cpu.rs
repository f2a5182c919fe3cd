//! Hub CPU: how busy the hub is, and the station that is hottest, against N.

use ceiling_charts::{Axis, Chart, Guide, Panel, Point, Size, Unit};
use ceiling_core::metrics::MetricKey;

use super::against_size::{agents, keys, lines_over, of_topologies, within_shares};
use super::closed_form::closed_forms;
use super::heading;
use crate::report::Study;

/// Hub CPU at which one should have acted: the line that "The Coordination Ceiling in Agentic AI" draws.
const CPU_LINE: f64 = 0.8;

/// If nothing is busier than this there is no chart.
const SEEN_MIN: f64 = 0.01;

pub(super) fn hub_cpu(study: &Study<'_>) -> Option<Chart> {
    let forms = closed_forms(study, |prediction| Some(prediction.utilisation));
    let has_closed_form = !forms.is_empty();
    let share = || Axis::linear("busy share of its cores", Unit::Ratio).covering(0.0, 1.0);
    let line = || Guide::horizontal(CPU_LINE, "80 %");
    // A topology without a hub has no line there: it is not a hub at 0 %.
    let busy = |metric: MetricKey| {
        let lines = within_shares(of_topologies(study, metric));
        let mut values = lines.iter().flat_map(|line| &line.points).filter_map(Point::value);
        if values.any(|value| value >= SEEN_MIN) { lines } else { Vec::new() }
    };
    let mut hub = busy(MetricKey::HubCpu);
    if !hub.is_empty() {
        hub.extend(forms);
    }
    let hottest = busy(MetricKey::HottestStation);
    let panels = [
        Panel::new("hub", share()).with_series(hub).with_guides([line()]),
        Panel::new("hottest station, inboxes included", share()).with_series(hottest).with_guides([line()]),
    ];
    let lines = lines_over(agents(), panels)?.side_by_side().with_keys(keys(study, has_closed_form));
    let heading = heading(study, "CPU of the hub and of the hottest station");
    Some(Chart::lines(heading, lines).with_size(Size::WIDE))
}
