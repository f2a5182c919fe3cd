//! The data that every page has, whatever it shows.

use ceiling_core::metrics::MetricKey;
use serde_json::{Value, json};

use crate::studies::latency_components::latency_part_names;

/// The version, and the names of the metrics and of the latency components.
pub(super) fn vocabulary() -> Value {
    let metrics = MetricKey::ALL.iter().map(|metric| {
        let (label, qualifier) = metric.words();
        let label = qualifier.map_or(label.clone(), |qualifier| format!("{label}, {qualifier}"));
        json!({
            "name": metric.name(),
            "words": label,
            "unit": metric.unit(),
            "meaning": metric.description(),
        })
    });
    json!({
        "version": env!("CARGO_PKG_VERSION"),
        "metrics": metrics.collect::<Vec<Value>>(),
        "parts": latency_part_names(),
    })
}
