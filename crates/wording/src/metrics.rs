//! The labels and values of metrics and latency components in a sentence.

use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::Rate;
use ceiling_model::swarm::Part;
use ceiling_numbers::RateUnit;

use crate::notation::{Notation, count};

/// The latency components in display order, with their labels.
pub const PARTS: [(MetricKey, &str); 10] = [
    (MetricKey::DecideMean, "execution"),
    (MetricKey::WaitForAgentMean, "wait for an agent"),
    (MetricKey::StationWaitMean, "station wait"),
    (MetricKey::StationServiceMean, "station service"),
    (MetricKey::WireMean, "network"),
    (MetricKey::RetryMean, "retry"),
    (MetricKey::ReplicationMean, "replication"),
    (MetricKey::PollGapMean, "poll gap"),
    (MetricKey::HumanMean, "human"),
    (MetricKey::ProviderMean, "provider"),
];

/// The uses of the agents' time on one job in display order, with their labels.
pub const TIME_USES: [(MetricKey, &str); 6] = [
    (MetricKey::UsefulTime, "useful"),
    (MetricKey::DuplicatedTime, "duplicated"),
    (MetricKey::RedoneTime, "redone"),
    (MetricKey::WastedTime, "wasted"),
    (MetricKey::ReadingTime, "reading"),
    (MetricKey::WaitingTime, "waiting"),
];

/// The label of a component in tables and charts.
pub fn component_label(part: Part) -> &'static str {
    let metric = MetricKey::PARTS[part as usize];
    PARTS.iter().find(|(of, _)| *of == metric).map_or("", |(_, label)| label)
}

/// The label of a metric in a sentence: `coordination latency (mean)`.
pub fn phrase(metric: MetricKey) -> String {
    match metric.words() {
        (label, Some(qualifier)) => format!("{label} ({qualifier})"),
        (label, None) => label,
    }
}

/// The same for the start of a sentence.
pub fn capitalized(metric: MetricKey) -> String {
    let phrase = phrase(metric);
    let mut rest = phrase.chars();
    rest.next().into_iter().flat_map(char::to_uppercase).chain(rest).collect()
}

/// Names a kind of work or a phase, such as ` for "urgent"`. Empty for all work.
pub fn group_suffix(name: Option<&str>) -> String {
    name.map_or_else(String::new, |name| format!(" for \"{name}\""))
}

/// Formats a value of `metric` with its unit. Rates are converted to `rate_unit`.
pub fn value(metric: MetricKey, value: f64, rate_unit: RateUnit) -> String {
    match metric.unit() {
        "s" => Notation::Seconds.number(value, 3),
        _ if is_event_rate(metric) => {
            format!("{} {}", count(value * rate_unit.seconds()), rate_unit.symbol())
        }
        "1" if metric.name().contains("_ratio") => Notation::Percent.number(value, 3),
        "B" => format!("{} B", count(value)),
        _ => count(value),
    }
}

/// Returns `true` if the metric counts events per unit of simulated time.
pub fn is_event_rate(metric: MetricKey) -> bool {
    // Correct answers per agent second has its unit in its label, and tokens are always counted per second.
    metric.unit() == "1/s" && !matches!(metric, MetricKey::RightPerMind | MetricKey::OutputRate)
}

/// The unit at the end of `text`, such as `throughput >= 30 /min`.
pub fn unit_written_in(text: &str) -> Option<RateUnit> {
    let unit = text.rsplit(|character: char| character.is_ascii_digit()).next()?;
    let one_hz = format!("1{unit}").parse::<Rate>().ok()?.as_hz();
    RateUnit::ALL.into_iter().find(|unit| (one_hz * unit.seconds() - 1.0).abs() < 1e-9)
}
