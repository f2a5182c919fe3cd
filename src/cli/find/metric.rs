//! Metric: finds a metric by its column or by its name in words.

use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::closest;

use super::super::exit::Failure;

/// The metric that `words` name.
pub(super) fn named(words: &str) -> Result<MetricKey, Failure> {
    MetricKey::from_words(words).ok_or_else(|| {
        let failure = Failure::usage(format!("unknown metric `{words}`"));
        failure.help(match closest(words, MetricKey::ALL.iter().map(|metric| metric.name())) {
            Some(name) => format!("did you mean `{name}`?"),
            None => "`ceiling list metrics` tells all of them".to_owned(),
        })
    })
}
