//! Words: the names of metrics in words: `p99 coordination latency` for `coordination_latency_s_p99`.

use super::MetricKey;

/// The statistics of a distribution that metrics can be.
const QUALIFIERS: [&str; 6] = ["mean", "p50", "p90", "p95", "p99", "max"];
/// Further names of metrics: the headers of tables.
const HEADERS: [(&str, MetricKey); 21] = [
    ("tasks/s", MetricKey::Throughput),
    ("latency", MetricKey::TaskLatencyMean),
    ("p50", MetricKey::TaskLatencyP50),
    ("p90", MetricKey::TaskLatencyP90),
    ("p95", MetricKey::TaskLatencyP95),
    ("p99", MetricKey::TaskLatencyP99),
    ("coordination p50", MetricKey::CoordinationLatencyP50),
    ("coordination p95", MetricKey::CoordinationLatencyP95),
    ("coordination p99", MetricKey::CoordinationLatencyP99),
    ("busiest", MetricKey::BusiestResource),
    ("messages/task", MetricKey::Messages),
    ("redundant/task", MetricKey::RedundantSolves),
    ("cpu/task", MetricKey::CoordinationCpu),
    ("cost/task", MetricKey::Cost),
    ("paths", MetricKey::PathsRealised),
    ("wait at gate", MetricKey::GateWaitMean),
    ("backlog done", MetricKey::BacklogDoneMax),
    ("half done", MetricKey::BacklogDoneP50),
    ("90 % done", MetricKey::BacklogDoneP90),
    ("all done", MetricKey::BacklogDoneMax),
    ("too late", MetricKey::BacklogLate),
];
/// Units at the end of names, which are left out in words.
const UNITS: [&str; 4] = ["s", "hz", "ratio", "count"];

impl MetricKey {
    /// Its name in words, and its statistic if it has one: `coordination latency` and `p99`.
    pub fn words(self) -> (String, Option<&'static str>) {
        let name = self.name().replace("_per_mind_s", "_per_second_of_a_mind");
        let parts: Vec<&str> = name.split('_').collect();
        let qualifier = QUALIFIERS.into_iter().find(|qualifier| parts.last() == Some(qualifier));
        let is_word = |part: &&str| !UNITS.contains(part) && Some(*part) != qualifier;
        let spelled = |part: &str| match part {
            "cpu" => "CPU".to_owned(),
            "icc" => "ICC".to_owned(),
            part => part.to_owned(),
        };
        let words: Vec<String> = parts.into_iter().filter(is_word).map(spelled).collect();
        (words.join(" "), qualifier)
    }

    /// Its name in words after its statistic: `p99 coordination latency`.
    pub fn spoken(self) -> String {
        match self.words() {
            (words, Some(qualifier)) => format!("{qualifier} {words}"),
            (words, None) => words,
        }
    }

    /// The metric that `text` names: by the name of its column, or in words, with `mean`, `p50` (or `median`), `p90`,
    /// `p95`, `p99` or `max` (or `maximum`) before or after them. Without one of these it is the mean, if there is one.
    /// The headers of tables are accepted as well.
    pub fn from_words(text: &str) -> Option<MetricKey> {
        if let Some(metric) = MetricKey::named(text) {
            return Some(metric);
        }
        let lower = text.trim().to_lowercase();
        if let Some((_, metric)) = HEADERS.iter().find(|(header, _)| *header == lower) {
            return Some(*metric);
        }
        let parts = lower.split(|letter: char| !letter.is_alphanumeric()).filter(|part| !part.is_empty());
        let (mut words, mut asked) = (Vec::new(), None);
        for part in parts {
            let part = match part {
                "median" => "p50",
                "maximum" => "max",
                part => part,
            };
            match QUALIFIERS.into_iter().find(|qualifier| *qualifier == part) {
                Some(qualifier) if asked.replace(qualifier).is_some() => return None,
                Some(_) => (),
                None => words.push(part),
            }
        }
        let words = if words == ["latency"] { "task latency".to_owned() } else { words.join(" ") };
        let is_named = |metric: &&MetricKey| {
            let (own, qualifier) = metric.words();
            let is_asked = match asked {
                Some(_) => qualifier == asked,
                None => matches!(qualifier, None | Some("mean")),
            };
            is_asked && own.to_lowercase() == words
        };
        MetricKey::ALL.iter().find(is_named).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn metrics_are_found_by_column_and_by_words() {
        let found = [
            "coordination_latency_s_p99",
            "p99 coordination latency",
            "coordination latency, p99",
            "Coordination-latency p99",
            "task latency",
            "median task latency",
            "hub CPU",
            "hottest station",
            "throughput",
        ]
        .map(MetricKey::from_words);
        let expected = [
            MetricKey::CoordinationLatencyP99,
            MetricKey::CoordinationLatencyP99,
            MetricKey::CoordinationLatencyP99,
            MetricKey::CoordinationLatencyP99,
            MetricKey::TaskLatencyMean,
            MetricKey::TaskLatencyP50,
            MetricKey::HubCpu,
            MetricKey::HottestStation,
            MetricKey::Throughput,
        ];
        assert_eq!(found, expected.map(Some));
    }

    #[test]
    fn what_no_metric_is_called_is_found_nowhere() {
        let texts = ["", "latency of tasks", "p99 p50 task latency", "p99 hub cpu", "p97 task latency"];
        assert_eq!(texts.map(MetricKey::from_words), [None; 5]);
    }

    #[test]
    fn metrics_are_found_by_the_headers_of_tables() {
        let found = ["tasks/s", "Latency", "coordination p99", "CPU/task", "p99"].map(MetricKey::from_words);
        let expected = [
            MetricKey::Throughput,
            MetricKey::TaskLatencyMean,
            MetricKey::CoordinationLatencyP99,
            MetricKey::CoordinationCpu,
            MetricKey::TaskLatencyP99,
        ];
        assert_eq!(found, expected.map(Some));
    }

    #[test]
    fn every_metric_is_found_by_its_own_words() {
        for metric in MetricKey::ALL {
            let (words, qualifier) = metric.words();
            let text = format!("{words} {}", qualifier.unwrap_or_default());
            assert_eq!(MetricKey::from_words(&text), Some(*metric), "{text}");
            assert_eq!(MetricKey::from_words(&metric.spoken()), Some(*metric), "{text}");
        }
    }
}
