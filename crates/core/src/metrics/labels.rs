//! The names of metrics for people: `p99 coordination latency` for `coordination_latency_s_p99`.

use std::sync::LazyLock;

use super::MetricKey;

/// The statistics that can end the name of a metric.
const QUALIFIERS: [&str; 6] = ["mean", "p50", "p90", "p95", "p99", "max"];
/// Table headings that are accepted as names of metrics, also with `request` for `task`. The first match counts.
const HEADERS: [(&str, MetricKey); 29] = [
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
    ("redundant", MetricKey::RedundantSolves),
    ("repeated", MetricKey::RedundantSolves),
    ("simultaneous", MetricKey::ConcurrentDuplicates),
    ("simultaneous/task", MetricKey::ConcurrentDuplicates),
    ("avoidable", MetricKey::AvoidableWork),
    ("wrong", MetricKey::WrongAnswers),
    ("cpu/task", MetricKey::CoordinationCpu),
    ("cost/request", MetricKey::CostPerRequest),
    ("cost/task", MetricKey::Cost),
    ("cost/completed task", MetricKey::Cost),
    ("paths", MetricKey::PathsInWindow),
    ("wait at gate", MetricKey::GateWaitMean),
    ("backlog done", MetricKey::BacklogDoneMax),
    ("half done", MetricKey::BacklogDoneP50),
    ("90 % done", MetricKey::BacklogDoneP90),
    ("all done", MetricKey::BacklogDoneMax),
    ("too late", MetricKey::BacklogLate),
];
/// Other words for labels.
const SYNONYMS: [(&str, &str); 23] = [
    ("redundant agent time per task", "repeated agent time per task"),
    ("redundant agent time", "repeated agent time per task"),
    ("speed up", "speedup"),
    ("turns", "turns per task"),
    ("latency", "task latency"),
    ("wrong reuse", "wrong by reuse"),
    ("wrong answers caused by reuse", "wrong by reuse"),
    ("simultaneous duplicates", "concurrent duplicates per task"),
    ("ttft", "time to first token"),
    ("tpot", "time per output token"),
    ("cache hits", "cache hit"),
    ("first token", "time to first token"),
    ("time token", "time per output token"),
    ("time per token", "time per output token"),
    ("cache hit rate", "cache hit"),
    ("prefix cache hits", "cache hit"),
    ("prefix cache hit rate", "cache hit"),
    ("preemptions call", "preemptions per call"),
    ("session wait", "admission wait"),
    ("kv use", "kv cache use"),
    ("kv cache usage", "kv cache use"),
    ("preemptions", "preemptions per call"),
    ("output tokens s", "output token rate"),
];
/// The units in column names, which labels omit.
const UNITS: [&str; 4] = ["s", "hz", "ratio", "count"];

/// The labels of the metrics whose column names do not use the standard term.
const LABELS: &[(&str, &str)] = &[
    ("decide", "execution time"),
    ("wire", "network time"),
    ("hub level", "jobs at hub"),
    ("hub time", "hub response time"),
    ("hottest station", "station utilization"),
    ("busiest resource", "peak utilization"),
    ("inbox busy", "inbox utilization"),
    ("agents busy", "agent utilization"),
    ("gate busy", "gate utilization"),
    ("provider busy", "provider concurrency utilization"),
    ("provider tokens", "provider token utilization"),
    ("provider requests", "provider request utilization"),
    ("provider refusals per task", "provider rejections per task"),
    ("avoidable work", "redundant work"),
    ("redundant solves per task", "repeated solves per task"),
    ("redundant by itself per task", "repeated by itself per task"),
    ("redundant by others per task", "repeated by others per task"),
    ("redundant after failed reuse per task", "repeated after failed reuse per task"),
    ("redundant mind per task", "repeated agent time per task"),
    ("wasted mind per task", "wasted agent time per task"),
    ("right answers per second of a mind", "correct answers per agent second"),
    ("synthesis paths realised", "synthesis paths realized"),
    ("given up", "abandoned"),
    ("halted", "throughput lost during faults"),
    ("disordered updates", "out of order updates"),
    ("done again", "duplicate completions"),
    ("speedup", "speed-up"),
    ("delayed", "delayed tasks"),
    ("normal after", "time until normal"),
];

/// A metric with its label and the words of its column, both in lower case, and its statistic.
type Names = (MetricKey, [String; 2], Option<&'static str>);

/// Every combination of a sweep looks up metrics, so their names are built once.
static NAMES: LazyLock<Vec<Names>> = LazyLock::new(|| {
    let names = |metric: &MetricKey| {
        let (label, qualifier) = metric.words();
        (*metric, [label, metric.column_words().0].map(|name| name.to_lowercase()), qualifier)
    };
    MetricKey::ALL.iter().map(names).collect()
});

impl MetricKey {
    /// The label, and the statistic if the metric has one: `coordination latency` and `p99`.
    pub fn words(self) -> (String, Option<&'static str>) {
        let (words, qualifier) = self.column_words();
        let label = LABELS.iter().find(|(column, _)| *column == words);
        (label.map_or(words, |(_, label)| (*label).to_owned()), qualifier)
    }

    /// The words of the column name without the unit, and the statistic.
    pub fn column_words(self) -> (String, Option<&'static str>) {
        let name = self.name().replace("_per_mind_s", "_per_second_of_a_mind");
        let parts: Vec<&str> = name.split('_').collect();
        let qualifier = QUALIFIERS.into_iter().find(|qualifier| parts.last() == Some(qualifier));
        let is_word = |part: &&str| !UNITS.contains(part) && Some(*part) != qualifier;
        let spelled = |part: &str| match part {
            "cpu" => "CPU".to_owned(),
            "icc" => "ICC".to_owned(),
            "kv" => "KV".to_owned(),
            part => part.to_owned(),
        };
        let words: Vec<String> = parts.into_iter().filter(is_word).map(spelled).collect();
        (words.join(" "), qualifier)
    }

    /// The label after its statistic: `p99 coordination latency`.
    pub fn spoken(self) -> String {
        match self.words() {
            (words, Some(qualifier)) => format!("{qualifier} {words}"),
            (words, None) => words,
        }
    }

    /// Looks up a metric by its column name, its label, the words of its column name, or a table heading. `mean`, `p50`
    /// (or `median`), `p90`, `p95`, `p99` or `max` (or `maximum`) may come before or after the label. The default
    /// statistic is the mean.
    pub fn from_words(text: &str) -> Option<MetricKey> {
        if let Some(metric) = MetricKey::named(text) {
            return Some(metric);
        }
        let lower = text.trim().to_lowercase();
        let is_typed = |header: &str| header == lower || header.replace("task", "request") == lower;
        if let Some((_, metric)) = HEADERS.iter().find(|(header, _)| is_typed(header)) {
            return Some(*metric);
        }
        let parts =
            lower.split(|character: char| !character.is_alphanumeric()).filter(|part| !part.is_empty());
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
        let words = words.join(" ");
        let words =
            SYNONYMS.iter().find(|(synonym, _)| *synonym == words).map_or(&*words, |(_, label)| label);
        let is_named = |(_, names, qualifier): &&Names| {
            let is_asked = match asked {
                Some(_) => *qualifier == asked,
                None => matches!(qualifier, None | Some("mean")),
            };
            is_asked && names.iter().any(|name| name == words)
        };
        NAMES.iter().find(is_named).map(|(metric, ..)| *metric)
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
    fn unknown_names_are_rejected() {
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
    fn a_header_may_call_a_task_a_request() {
        let found = ["requests/s", "cost/completed request", "cost/request"].map(MetricKey::from_words);
        assert_eq!(found, [MetricKey::Throughput, MetricKey::Cost, MetricKey::CostPerRequest].map(Some));
    }

    #[test]
    fn every_metric_is_found_by_its_label_and_by_the_words_of_its_column() {
        for metric in MetricKey::ALL {
            assert_eq!(MetricKey::from_words(&metric.spoken()), Some(*metric));
            let (words, qualifier) = metric.column_words();
            let text = format!("{words} {}", qualifier.unwrap_or_default());
            assert_eq!(MetricKey::from_words(&text), Some(*metric), "{text}");
        }
    }
}
