//! Serializes run cache entries in the `postcard` format, which preserves floats exactly.
//!
//! The format has no field names. That is safe for runs, because their cache keys include the hash of the sources.

use std::borrow::Cow;

use ceiling_core::metrics::RunSummary;
use ceiling_model::coordination::CoordinationChoice;
use ceiling_model::learning::LearningChoice;
use ceiling_model::swarm::Kind;
use serde::{Deserialize, Serialize};

use super::RunResult;

/// A [`RunResult`] in the run cache.
#[derive(Serialize, Deserialize)]
struct StoredRun<'a> {
    replicate: u32,
    wall_ns: u64,
    summary: Cow<'a, RunSummary>,
    /// The `kind` of each entry of its traffic, with and then without events, which serde skips there.
    #[serde(borrow)]
    kinds: Vec<&'a str>,
}

/// Encodes a run cache entry.
pub fn encoded(record: &impl Serialize) -> Vec<u8> {
    postcard::to_allocvec(record).expect("cache entries only contain types that postcard supports")
}

/// Decodes a run cache entry. Returns `None` unless `bytes` is exactly one valid `T`.
pub fn decoded<'a, T: Deserialize<'a>>(bytes: &'a [u8]) -> Option<T> {
    let (record, rest) = postcard::take_from_bytes(bytes).ok()?;
    rest.is_empty().then_some(record)
}

pub(super) fn encoded_run(run: &RunResult) -> Vec<u8> {
    let RunResult { replicate, ref summary, wall_ns } = *run;
    let of_load = summary.without_events.iter().flat_map(|run| &run.traffic);
    let kinds = summary.traffic.iter().chain(of_load).map(|traffic| traffic.kind).collect();
    encoded(&StoredRun { replicate, wall_ns, summary: Cow::Borrowed(summary), kinds })
}

/// Decodes a run from the run cache. Returns `None` if the bytes are corrupt or hold another kind of entry.
pub fn decoded_run(bytes: &[u8]) -> Option<RunResult> {
    let StoredRun { replicate, wall_ns, summary, kinds } = decoded(bytes)?;
    let mut summary = summary.into_owned();
    let of_load = summary.without_events.as_mut().map(|run| &mut run.traffic[..]).unwrap_or_default();
    if kinds.len() != summary.traffic.len() + of_load.len() {
        return None;
    }
    for (traffic, name) in summary.traffic.iter_mut().chain(of_load).zip(kinds) {
        traffic.kind = kind_named(name)?;
    }
    Some(RunResult { replicate, summary, wall_ns })
}

/// Looks up the static name of a message kind among those of all planes.
fn kind_named(name: &str) -> Option<&'static str> {
    let coordination_kinds = CoordinationChoice::PLANES.iter().flat_map(|plane| plane.kinds);
    let learning_kinds = LearningChoice::PLANES.iter().flat_map(|plane| plane.kinds);
    let context_kinds = Kind::OF_CONTEXT.iter().chain(&Kind::OF_FEATURES).map(|(name, _)| name);
    coordination_kinds.chain(context_kinds).chain(learning_kinds).copied().find(|known| *known == name)
}

#[cfg(test)]
mod tests {
    use ceiling_core::kernel::{SimDuration, SimTime};
    use ceiling_core::metrics::*;
    use ceiling_core::metrics::{MetricKey, ResourceId};

    use super::*;
    use crate::run::start::Start;

    fn run() -> RunResult {
        let mut figures = Figures::default();
        let gate = ResourceLoad::new(ResourceKind::Gate, ResourceId::Gate("reviewers".to_owned()), 0.3);
        figures.set_loads(vec![ResourceLoad { wait_s: Some(0.2), ..gate }]);
        figures.set(MetricKey::ALL[0], 0.1 + 0.2);
        figures.set(MetricKey::ALL[MetricKey::ALL.len() - 1], -0.0);
        figures.set_readings(Some(Readings { span: SimDuration::from_ns(7), ..Readings::default() }));
        let mut durations = Percentiles::with_room();
        figures.set_distribution(MetricKey::PropagationP50, &mut durations);
        durations.record(333_333_333);
        durations.record(2_000_000_000);
        figures.set_distribution(MetricKey::CoordinationLatencyP50, &mut durations);
        let kind = LearningChoice::PLANES.iter().find_map(|plane| plane.kinds.first());
        let traffic = KindTraffic {
            kind: kind.expect("some plane sends something"),
            messages_per_task: Some(f64::MIN_POSITIVE),
            bytes_per_task: None,
            cpu_s_per_task: Some(1e300),
        };
        let decision = DecisionRecord {
            client: None,
            number: 3,
            step: Some(7),
            agent: u32::MAX,
            problem: u64::MAX,
            signature: 5,
            solve: SimDuration::from_ns(1),
            confidence: 0.3,
            released_at: SimTime::from_ns(2),
            decided_at: SimTime::from_ns(3),
            manner: Manner::SolvedAfterReuse,
            is_right: true,
        };
        let bin = TimelineBin {
            at_s: 0.5,
            hub_cpu_ratio: Some(0.7),
            hub_queue_count: None,
            in_progress_count: 4.0,
            agents_busy_ratio: Some(0.1),
            throughput_hz: 3.3,
        };
        let spread = OutcomeSpread {
            reached_ratios: vec![0.1, 0.9],
            paths: vec![PathCount { tasks_per_agent: 1, realised: 2 }],
        };
        let summary = RunSummary {
            without_events: None,
            status: RunStatus::Censored,
            is_growing: true,
            figures,
            traffic: vec![traffic],
            hottest_station: "inbox 17".to_owned(),
            counts: RunCounts { released: 1, events: u64::MAX, ..RunCounts::default() },
            warm_up_s: 12.5,
            digest: 99,
            spread: Some(spread),
            decisions: vec![decision],
            timeline: vec![bin],
            groups: vec![Figures::default()],
        };
        RunResult { replicate: 4, summary, wall_ns: 77 }
    }

    #[test]
    fn a_run_round_trips() {
        let (run, decoded) = (run(), decoded_run(&encoded_run(&run())).expect("it is whole"));
        assert_eq!((decoded.replicate, decoded.wall_ns), (run.replicate, run.wall_ns));
        assert_eq!(decoded.summary, run.summary);
        let last = MetricKey::ALL[MetricKey::ALL.len() - 1];
        assert!(
            decoded.summary.figures.value(last).is_some_and(f64::is_sign_negative),
            "the sign of zero is preserved"
        );
    }

    #[test]
    fn the_messages_of_a_feature_are_read_back() {
        for (name, _) in Kind::OF_FEATURES {
            assert_eq!(kind_named(name), Some(name));
        }
    }

    #[test]
    fn truncated_or_padded_bytes_are_rejected() {
        let whole = encoded_run(&run());
        assert!((0..whole.len()).all(|length| decoded_run(&whole[..length]).is_none()));
        assert!(decoded_run(&[whole.as_slice(), &[0]].concat()).is_none(), "trailing bytes are rejected");
    }

    #[test]
    fn damaged_bytes_never_give_a_run_with_missing_metrics() {
        let whole = encoded_run(&run());
        let huge_length = [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x7f];
        for at in 0..whole.len() {
            for damage in [&[0][..], &[1], &[0x7f], &[0xff], &huge_length] {
                if let Some(run) = decoded_run(&[&whole[..at], damage, &whole[at + 1..]].concat()) {
                    let mut values =
                        MetricKey::ALL.iter().filter_map(|metric| run.summary.figures.value(*metric));
                    assert!(values.all(f64::is_finite));
                }
            }
        }
        assert_eq!(decoded::<Figures>(&[0; 8]), None);
    }

    #[test]
    fn a_start_round_trips() {
        let start = Start { opens_at: SimTime::from_ns(123), is_steady: false };
        assert_eq!(decoded(&encoded(&start)), Some(start));
        assert_eq!(decoded::<Start>(&[]), None);
    }
}
