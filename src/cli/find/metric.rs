//! Looks up a metric by its column name or its label.

use ceiling_core::metrics::MetricKey;
use ceiling_core::quantities::closest;

use super::super::exit::Failure;

pub(super) fn named(text: &str) -> Result<MetricKey, Failure> {
    MetricKey::from_words(text).ok_or_else(|| {
        let failure = Failure::usage(format!("unknown metric `{text}`"));
        failure.help(match closest(text, MetricKey::ALL.iter().map(|metric| metric.name())) {
            Some(name) => format!("did you mean `{name}`?"),
            None => "run `ceiling list metrics` to see all metrics".to_owned(),
        })
    })
}
