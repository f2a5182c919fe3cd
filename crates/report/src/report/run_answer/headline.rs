//! The answer that reports the headline metric at both ends of the agent counts or of a sweep.

use ceiling_core::metrics::MetricKey;
use ceiling_study::judge::Violation;
use ceiling_study::search::SizeJudgement;
use ceiling_wording::metrics::{phrase, value};
use ceiling_wording::phrases::{stated, violations};
use ceiling_wording::terms::Terms;
use ceiling_wording::verdict::{Claim, VerdictText};

use crate::report::headline_metric::HeadlineMetric;
use crate::report::remedies::Draft;
use crate::report::{RunStudy, SweepStudy};

/// The headline metric at one agent count or one sweep value.
struct Point {
    /// Such as `12.0 s with 10 agents`. `None` if the runs have no value for the metric.
    value: Option<String>,
    /// A clause on the violations at this point, if there are any.
    failure: Option<Draft>,
}

/// Reports the metric at the smallest and the largest agent count, preceded by the first violation if there is one.
///
/// For a sweep, it reports the first and the last value of the first axis, at the largest agent count. The other axes
/// stay at their first values unless they are zipped.
pub(super) fn ends(swept: &SweepStudy<'_>, topology: usize, headline: &HeadlineMetric) -> Option<Draft> {
    let first = swept.first();
    let terms = &swept.terms();
    let points = match swept.is_swept() {
        true => over_sweep(swept, topology, headline, terms),
        false => {
            let sizes = first.supported_sizes(topology);
            sizes.all.iter().map(|size| point(size, headline, terms, None)).collect()
        }
    };
    let failure = points.iter().find_map(|point| point.failure.as_ref());
    let values: Vec<&str> = points.iter().filter_map(|point| point.value.as_deref()).collect();
    let (from, to) = (values.first()?, values.last()?);
    let values = if from == to { (*from).to_owned() } else { format!("{from}, and {to}") };
    let cells: Vec<_> = first.of_topology(topology).collect();
    let largest = cells.last().filter(|_| swept.is_swept() && cells.len() > 1);
    let size =
        largest.map(|cell| format!(" with {}", terms.count(cell.cell.agent_count))).unwrap_or_default();
    let rest = format!("{}{size} is {values}", headline.group_suffix(first.loaded));
    Some(match failure {
        Some(failure) => {
            failure.clone().map(|own| own + &format!(". {}{rest}.", headline.capitalized_label()))
        }
        None => Draft::about(VerdictText::of_values(format!("{}{rest}", phrase(headline.metric))) + ".", []),
    })
}

fn over_sweep(
    swept: &SweepStudy<'_>,
    topology: usize,
    headline: &HeadlineMetric,
    terms: &Terms,
) -> Vec<Point> {
    let (mut points, mut others) = (Vec::new(), None);
    swept.visit(|values, study: &RunStudy<'_>| {
        let own = values[1..].to_vec();
        if *others.get_or_insert_with(|| own.clone()) != own && !swept.loaded.is_zipped() {
            return;
        }
        let settings = swept
            .loaded
            .axes()
            .iter()
            .zip(values)
            .map(|(axis, value)| format!("{} = {value}", axis.short_name()));
        let setting = settings.collect::<Vec<_>>().join(", ");
        points.extend(
            study
                .supported_sizes(topology)
                .all
                .last()
                .map(|size| point(size, headline, terms, Some(&setting))),
        );
    });
    points
}

/// The point at one agent count, or `at` one combination of a sweep.
fn point(size: &SizeJudgement<'_>, headline: &HeadlineMetric, terms: &Terms, at: Option<&str>) -> Point {
    let preposition = if at.is_some() { "at" } else { "with" };
    let setting = at.map_or_else(|| terms.count(size.agent_count()), str::to_owned);
    let estimate = headline
        .cells(std::slice::from_ref(size.cell))
        .first()
        .and_then(|cell| cell.estimate_of(headline.metric));
    // Skip violations of the headline metric, because its value already shows them.
    let others = size.judgement.violations.iter().filter(|one| one.metric() != Some(headline.metric));
    let others: Vec<Violation> = others.cloned().collect();
    let is_endless = headline.metric == MetricKey::Recovery && size.cell.has_not_recovered();
    Point {
        value: estimate
            .map(|estimate| {
                let value = value(headline.metric, estimate.mean, terms.rate_unit);
                format!("{value} {preposition} {setting}{}", headline.period_of(size.cell))
            })
            .or_else(|| is_endless.then(|| format!("unknown (did not recover) {preposition} {setting}"))),
        failure: (!others.is_empty()).then(|| Draft {
            statement: VerdictText {
                failing_counts: Vec::from_iter(at.is_none().then_some(size.agent_count())),
                ..Claim::Fails(setting).because(&violations(&others, terms))
            },
            stated: stated(&others).cloned().collect(),
        }),
    }
}
