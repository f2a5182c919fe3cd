//! Headline answer: the scenario's headline metric at both ends of its sizes or of its sweep.

use ceiling_study::internal::{SizeJudgement, Violation};

use crate::report::headline_metric::HeadlineMetric;
use crate::report::metric_words::{phrase, value};
use crate::report::verdict_words::{agents, failing, violations};
use crate::report::{Study, SweepStudy};

/// The headline metric at one size or one value of a sweep.
struct Point {
    /// `12.0 s with 10 agents`; `None` if the runs lack the metric.
    value: Option<String>,
    /// The clause on the violations there, if there are any.
    failure: Option<String>,
}

/// The metric at the first and the last size, or at the largest size at the first and the last value of a sweep. Of
/// several axes only the first varies, unless all vary together. The first violation comes before that.
pub(super) fn ends(swept: &SweepStudy<'_>, topology: usize, asked: &HeadlineMetric) -> Option<String> {
    let first = swept.first();
    let points = match swept.is_swept() {
        true => over_sweep(swept, topology, asked),
        false => {
            let sizes = first.supported_sizes(topology);
            sizes.all.iter().map(|size| point(size, asked, "with", &agents(size.agent_count()))).collect()
        }
    };
    let failure = points.iter().find_map(|point| point.failure.as_ref());
    let values: Vec<&str> = points.iter().filter_map(|point| point.value.as_deref()).collect();
    let (from, to) = (values.first()?, values.last()?);
    let values = if from == to { (*from).to_owned() } else { format!("{from}; {to}") };
    let cells: Vec<_> = first.of_topology(topology).collect();
    let largest = cells.last().filter(|_| swept.is_swept() && cells.len() > 1);
    let size = largest.map(|cell| format!(" with {}:", agents(cell.cell.agent_count))).unwrap_or_default();
    let rest = format!("{}{size} {values}.", asked.whose(first.loaded));
    Some(match failure {
        Some(failure) => format!("{failure}. {}{rest}", asked.words()),
        None => format!("{}{rest}", phrase(asked.metric)),
    })
}

fn over_sweep(swept: &SweepStudy<'_>, topology: usize, asked: &HeadlineMetric) -> Vec<Point> {
    let (mut points, mut others) = (Vec::new(), None);
    swept.visit(|values, study: &Study<'_>| {
        let own = values[1..].to_vec();
        if *others.get_or_insert_with(|| own.clone()) != own && !swept.loaded.is_zipped() {
            return;
        }
        let settings =
            swept.loaded.axes().iter().zip(values).map(|(axis, value)| format!("{} = {value}", axis.name()));
        let place = settings.collect::<Vec<_>>().join(", ");
        points
            .extend(study.supported_sizes(topology).all.last().map(|size| point(size, asked, "at", &place)));
    });
    points
}

fn point(size: &SizeJudgement<'_>, asked: &HeadlineMetric, preposition: &str, place: &str) -> Point {
    let estimate =
        asked.cells(std::slice::from_ref(size.cell)).first().and_then(|cell| cell.estimate_of(asked.metric));
    // The value itself states a violation of the headline metric.
    let others = size.judgement.violations.iter().filter(|one| one.metric() != Some(asked.metric));
    let others: Vec<Violation> = others.cloned().collect();
    Point {
        value: estimate
            .map(|estimate| format!("{} {preposition} {place}", value(asked.metric, estimate.mean))),
        failure: (!others.is_empty()).then(|| failing(place, &violations(&others))),
    }
}
