//! Finds out which traces the application's sampler drops, and states that in the recording.
//!
//! See <https://opentelemetry.io/docs/specs/otel/configuration/sdk-environment-variables/>.

use std::sync::{Mutex, PoisonError};

use ceiling_import::{CONTRADICTED_SAMPLER, RECORDED_ATTRIBUTE, TraceIds};
use ceiling_numbers::exact_percent;
use opentelemetry_proto::tonic::common::v1::KeyValue;
use opentelemetry_proto::tonic::common::v1::any_value::Value as Typed;
use opentelemetry_proto::tonic::trace::v1::ResourceSpans;

use super::launch::Launch;
use super::otlp::spans;
use super::receiver::Observer;
use super::redaction::attribute;

const SAMPLER: &str = "OTEL_TRACES_SAMPLER";
const ARGUMENT: &str = "OTEL_TRACES_SAMPLER_ARG";
/// The attributes of a resource from which an import reads its sampler.
const SAMPLER_ATTRIBUTE: &str = "otel.traces.sampler";
const ARGUMENT_ATTRIBUTE: &str = "otel.traces.sampler.arg";

/// What is known about the application's sampler.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Sampling {
    /// It keeps every trace.
    Off,
    /// It keeps a random fraction of the traces.
    Ratio { ratio: f64, is_parent_based: bool },
    /// The trace IDs contradict the ratio in its settings.
    Contradicted,
    /// It drops an unknown fraction of the traces.
    UnknownRatio,
    /// It may or may not drop traces.
    Unknown,
}

impl Sampling {
    pub(super) fn of(launch: &Launch) -> Sampling {
        let sampler = launch.choice(SAMPLER).unwrap_or_else(|| "always_on".to_owned());
        let root = sampler.trim_start_matches("parentbased_");
        let changes = |name: &str| {
            let mut settings = launch.late_settings(name);
            settings.retain(|setting| !launch.repeats(name, setting));
            settings
        };
        let late = changes(SAMPLER);
        if late.iter().any(|setting| !setting.value.ends_with("always_on")) {
            return Sampling::UnknownRatio;
        }
        if root == "always_on" {
            return Sampling::Off;
        }
        if root != "traceidratio" || !late.is_empty() || !changes(ARGUMENT).is_empty() {
            return Sampling::UnknownRatio;
        }
        match launch.value(ARGUMENT).map_or(Ok(1.0), str::parse::<f64>) {
            Ok(1.0) => Sampling::Off,
            Ok(0.0) => Sampling::UnknownRatio,
            Ok(ratio) if (0.0..1.0).contains(&ratio) => {
                Sampling::Ratio { ratio, is_parent_based: root != sampler }
            }
            // The SDKs differ in what they make of an invalid ratio.
            _ => Sampling::Unknown,
        }
    }

    /// What the sampler means for a plan, if it drops traces.
    pub(super) fn note(self) -> Option<String> {
        let effect = match self {
            Sampling::Off | Sampling::Unknown => return None,
            Sampling::Ratio { ratio, .. } => {
                format!("keeps {} of the traces, so a plan scales the load up", exact_percent(ratio))
            }
            Sampling::Contradicted => {
                format!("has kept trace IDs that contradict {ARGUMENT}, so a plan needs `--sampled`")
            }
            Sampling::UnknownRatio => {
                "keeps an unknown fraction of the traces, so a plan needs `--sampled`".to_owned()
            }
        };
        Some(format!("the sampler {effect}; to see queueing too, use the sampler always_on"))
    }

    fn attributes(self) -> Vec<KeyValue> {
        let text = |key: &str, text: &str| attribute(key.to_owned(), Typed::StringValue(text.to_owned()));
        match self {
            Sampling::Off => vec![text(RECORDED_ATTRIBUTE, "true")],
            Sampling::Ratio { ratio, is_parent_based } => vec![
                text(
                    SAMPLER_ATTRIBUTE,
                    if is_parent_based { "parentbased_traceidratio" } else { "traceidratio" },
                ),
                attribute(ARGUMENT_ATTRIBUTE.to_owned(), Typed::DoubleValue(ratio)),
            ],
            Sampling::Contradicted => vec![text(SAMPLER_ATTRIBUTE, CONTRADICTED_SAMPLER)],
            Sampling::UnknownRatio => vec![text(SAMPLER_ATTRIBUTE, "unknown")],
            Sampling::Unknown => Vec::new(),
        }
    }
}

/// States the sampling in each export.
pub(super) struct Marker {
    /// What the application's settings say.
    stated: Sampling,
    ids: Mutex<TraceIds>,
}

impl Marker {
    pub(super) fn new(stated: Sampling) -> Marker {
        Marker { stated, ids: Mutex::default() }
    }

    /// The stated sampling, unless the IDs of the traces so far contradict it.
    pub(super) fn sampling(&self) -> Sampling {
        let ids = self.ids.lock().unwrap_or_else(PoisonError::into_inner);
        match self.stated {
            Sampling::Off | Sampling::Unknown if ids.are_sampled() => Sampling::UnknownRatio,
            Sampling::Ratio { ratio, .. } if ids.contradict(ratio) => Sampling::Contradicted,
            stated => stated,
        }
    }
}

impl Observer for Marker {
    fn on_received(&self, resources: &mut [ResourceSpans]) {
        let mut ids = self.ids.lock().unwrap_or_else(PoisonError::into_inner);
        for root in spans(resources).filter(|span| span.parent_span_id.iter().all(|byte| *byte == 0)) {
            ids.add(root.trace_id.iter().fold(0, |id, byte| (id << 8) | u128::from(*byte)));
        }
    }

    fn on_redacted(&self, resources: &mut [ResourceSpans]) {
        let marks = self.sampling().attributes();
        for resource in resources {
            let attributes = &mut resource.resource.get_or_insert_default().attributes;
            attributes
                .retain(|one| one.key != RECORDED_ATTRIBUTE && marks.iter().all(|mark| mark.key != one.key));
            attributes.extend_from_slice(&marks);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_sampler_that_keeps_every_trace_is_off() {
        let tenth = |is_parent_based| Sampling::Ratio { ratio: 0.1, is_parent_based };
        for (sampler, argument, expected) in [
            ("", "0.1", Sampling::Off),
            ("parentbased_always_on", "", Sampling::Off),
            ("traceidratio", "", Sampling::Off),
            ("traceidratio", "1.0", Sampling::Off),
            ("TraceIdRatio", "1e-1", tenth(false)),
            ("parentbased_traceidratio", "0.1", tenth(true)),
            ("traceidratio", "10%", Sampling::Unknown),
            ("traceidratio", "10", Sampling::Unknown),
            ("traceidratio", "nan", Sampling::Unknown),
            ("traceidratio", "0", Sampling::UnknownRatio),
            ("parentbased_always_off", "", Sampling::UnknownRatio),
            ("jaeger_remote", "initialSamplingRate=0.25", Sampling::UnknownRatio),
            ("xray", "", Sampling::UnknownRatio),
            ("custom", "0.1", Sampling::UnknownRatio),
        ] {
            let variables = format!("{SAMPLER}={sampler} {ARGUMENT}={argument}");
            assert_eq!(Sampling::of(&Launch::of(&variables, "app")), expected, "{variables}");
            assert_eq!(Sampling::of(&Launch::of("", &format!("env {variables} app"))), expected);
        }
    }

    #[test]
    fn a_sampler_that_a_shell_sets_has_no_known_ratio() {
        let of = |variables: &str, command: &str| Sampling::of(&Launch::of(variables, command));
        assert_eq!(of("", "sh -c OTEL_TRACES_SAMPLER=traceidratio app"), Sampling::UnknownRatio);
        assert_eq!(of("", "sh -c OTEL_TRACES_SAMPLER=always_on app"), Sampling::Off);
        assert_eq!(of("JAVA_TOOL_OPTIONS=-Dotel.traces.sampler=traceidratio", "app"), Sampling::UnknownRatio);
        let ratio = "OTEL_TRACES_SAMPLER=traceidratio";
        assert_eq!(of(ratio, "sh -c OTEL_TRACES_SAMPLER_ARG=0.1 app"), Sampling::UnknownRatio);
    }
}
