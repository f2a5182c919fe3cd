//! Run answer: a line for each topology that answers the scenario's question from its runs.
//!
//! A scenario asks how many agents each topology supports, unless it has a backlog, a sweep, or statements about
//! another metric.

mod backlog;
mod headline;

use ceiling_core::metrics::{MetricKey, ResourceKind, ResourceLoad};
use ceiling_study::internal::{SizeJudgement, Support, SupportedSizes, Violation};

use super::caveats::caveats;
use super::headline_metric::HeadlineMetric;
use super::table::Notation;
use super::verdict_words::{agents, defaults, measured, percent, reason, resource, verdict};
use super::{Study, SweepStudy};

/// The default limit on utilization, which an answer does not repeat.
const USUAL_LEVEL: f64 = 0.8;

/// An inbox below this utilization decides nothing, so its defaults are not named.
const INBOX_UTILIZATION_MIN: f64 = 0.1;

/// A line for each topology: how many agents it supports, when a backlog is done, or the metric that the scenario's
/// statements are about.
pub fn run_answers(study: &SweepStudy<'_>) -> String {
    let first = study.first();
    let line = |topology: usize| {
        let name = &first.loaded.scenario.topologies[topology].name;
        Some(format!("{name}: {}\n", answer(study, &first, topology)?))
    };
    first.topologies().into_iter().filter_map(line).collect()
}

impl Study<'_> {
    /// The judgement of each size of a topology.
    pub(super) fn supported_sizes(&self, topology: usize) -> SupportedSizes<'_> {
        SupportedSizes::of(&self.loaded.scenario, self.of_topology(topology))
    }
}

fn answer(swept: &SweepStudy<'_>, study: &Study<'_>, topology: usize) -> Option<String> {
    let sizes = study.supported_sizes(topology);
    let loaded = study.loaded;
    let is_measured = |metric| study.of_topology(topology).any(|cell| cell.estimate_of(metric).is_some());
    let asked = HeadlineMetric::of(loaded, is_measured);
    let backlog = backlog::end_of_backlog(loaded);
    let is_default =
        |asked: &HeadlineMetric| matches!(asked.metric, MetricKey::BusiestResource | MetricKey::GateBusy);
    if swept.is_swept() {
        let asked = asked.map(|asked| match backlog.filter(|_| is_default(&asked)) {
            Some(metric) => HeadlineMetric { metric, ..asked },
            None => asked,
        });
        let of_first = || Some(format!("at {}: {}", swept.loaded.words(0), supported(swept, &sizes)?));
        return asked.and_then(|asked| headline::ends(swept, topology, &asked)).or_else(of_first);
    }
    if let Some(metric) = backlog.filter(|metric| !backlog::has_other_limit(loaded, *metric)) {
        return backlog::time_of_backlog(study, &sizes, metric);
    }
    let is_stated = !loaded.statements.is_empty() || loaded.file.knowledge.misleading.is_some();
    let has_throughput = |size: &SizeJudgement<'_>| {
        size.cell.estimate_of(MetricKey::Throughput).is_some_and(|hz| hz.mean > 0.0)
    };
    let asked = asked.filter(|asked| is_stated && loaded.file.ceiling.is_none() && !is_default(asked));
    let asked = asked.filter(|_| sizes.all.iter().any(has_throughput));
    asked.and_then(|asked| headline::ends(swept, topology, &asked)).or_else(|| supported(swept, &sizes))
}

/// How many agents are supported, or enough, with the assumptions that decide it.
fn supported(swept: &SweepStudy<'_>, sizes: &SupportedSizes<'_>) -> Option<String> {
    let loaded = swept.loaded.base();
    let grows = loaded.scenario.grows_with_agents();
    let supported = if grows { sizes.largest() } else { sizes.smallest() };
    let named = supported.or(if grows { sizes.all.first() } else { sizes.all.last() })?;
    let clause = |size: &SizeJudgement<'_>| verdict(&size.judgement, size.agent_count(), grows);
    let (boundary, opposite) =
        if grows { (sizes.above(), sizes.below()) } else { (sizes.below(), sizes.above()) };
    let mut text = match boundary {
        Some(above) if grows => ceiling(sizes, named, above),
        Some(below) => format!("{}; {}.", clause(named), clause(below)),
        None if grows && supported.is_some() && sizes.all.len() > 1 => {
            format!(
                "supports {}, the largest size run ({}).",
                agents(named.agent_count()),
                reason(&named.judgement)
            )
        }
        None => format!("{}.", clause(named)),
    };
    if let Some(size) = opposite.filter(|size| size.judgement.support() == Support::Unsupported) {
        let count = if grows { "few" } else { "many" };
        text +=
            &format!(" {} would be too {count}: {}.", agents(size.agent_count()), reason(&size.judgement));
    }
    if supported.is_some() && named.judgement.checks.iter().any(|check| check.limit.limited.is_busy_share()) {
        let closes_s = loaded.scenario.closes_at(named.agent_count()).as_s();
        text += &caveats(&loaded.scenario, closes_s, &named.cell.runs);
    }
    let deciding = boundary.filter(|size| size.judgement.bottleneck.is_some()).unwrap_or(named);
    let decides =
        |load: &&ResourceLoad| load.kind != ResourceKind::Inbox || load.busy_ratio >= INBOX_UTILIZATION_MIN;
    let is_overload = deciding.judgement.violations.iter().all(Violation::is_overload);
    if let Some(bottleneck) = deciding.judgement.bottleneck.as_ref().filter(decides).filter(|_| is_overload) {
        let cpu_s = named.cell.estimate_of(MetricKey::CoordinationCpu).map_or(0.0, |cpu_s| cpu_s.mean);
        text +=
            &defaults("\n  ", &swept.loaded.defaults(loaded, named.cell.cell.topology, bottleneck, cpu_s));
    }
    Some(text)
}

/// The ceiling between the `largest` supported size and the size `above` it.
fn ceiling(sizes: &SupportedSizes<'_>, largest: &SizeJudgement<'_>, above: &SizeJudgement<'_>) -> String {
    let (lower, upper) = (largest.agent_count(), above.agent_count());
    let exceeded = above.judgement.exceeded();
    let bottleneck = exceeded
        .and_then(|check| Some((check.resource.as_ref()?, largest.judgement.check_of(&check.limit)?, check)));
    match (sizes.ceiling(), bottleneck, above.judgement.support()) {
        (Some(ceiling), Some((load, low, high)), _) => format!(
            "supports about {}. Bottleneck: {} ({} utilization with {lower}, {} with {upper}{}).",
            agents(ceiling),
            resource(load),
            percent(low.value.mean),
            percent(high.value.mean),
            if high.limit.level == USUAL_LEVEL {
                String::new()
            } else {
                format!("; the limit is {}", Notation::Percent.level(high.limit.level))
            }
        ),
        (.., Support::Unknown) => {
            format!("supports {}; unknown for {upper}: {}.", agents(lower), reason(&above.judgement))
        }
        (_, Some((.., check)), _) if above.judgement.violations.is_empty() => {
            format!(
                "supports {}, but not {upper}. Bottleneck: {} with {upper}.",
                agents(lower),
                measured(check)
            )
        }
        _ => format!("supports {}, but not {upper}: {}.", agents(lower), reason(&above.judgement)),
    }
}
