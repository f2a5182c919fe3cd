//! Validates the streams of the kinds of work that have their own arrivals.

use ceiling_core::stations::DAY;
use ceiling_model::workload::{ArrivalPlan, ArrivalStream, OpenRate, Phases, WorkloadPlan};

use super::arrivals::{WrittenArrivals, phases};
use crate::document::{Findings, Mistake};
use crate::file::ScenarioFile;
use crate::file::workload::ArrivalsFile;
use crate::files::ScenarioFiles;

const SHARED: &str = "workload.arrivals";

/// Gives `plan` its streams, if any kind has its own. Its arrivals then become their sum, unless they are clients. Returns
/// `None` if an error prevents that.
pub(super) fn add_streams(
    file: &ScenarioFile,
    plan: &mut WorkloadPlan,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<()> {
    let own: Vec<_> = (0..plan.kinds.0.len())
        .filter_map(|index| stream(file, index, &plan.phases, findings, files))
        .collect();
    if own.is_empty() {
        return Some(());
    }
    check_shared(file, findings);
    let is_closed = matches!(plan.arrivals, ArrivalPlan::Closed { .. });
    let shared = (file.workload.shares_arrivals() && !is_closed).then(|| {
        let has_rate = matches!(plan.arrivals, ArrivalPlan::Open { .. });
        let phases = if has_rate { plan.phases.clone() } else { Phases::default() };
        Some(ArrivalStream { kind: None, arrivals: plan.arrivals.clone(), phases })
    });
    plan.streams = shared.into_iter().chain(own).collect::<Option<_>>()?;
    plan.streams.iter().for_each(|stream| check_fixed_rate(stream, findings));
    set_shares(plan);
    if !is_closed {
        let mean_hz: f64 = plan.streams.iter().map(|stream| stream.mean_hz(1)).sum();
        plan.arrivals = ArrivalPlan::Streams { rate_hz: mean_hz / plan.phases.cycle_load() };
    }
    Some(())
}

/// The stream of the kind at `index`, if it has one. That is `None` after an error.
fn stream(
    file: &ScenarioFile,
    index: usize,
    default_phases: &Phases,
    findings: &mut Findings,
    files: &mut dyn ScenarioFiles,
) -> Option<Option<ArrivalStream>> {
    let (kind, path) = (&file.workload.kind[index], path_of_kind(index));
    let mut reject = |key: &str, message: &str, help: &str| {
        findings.report(Mistake::new(message).at(format!("{path}.{key}")).help(help));
    };
    if !kind.phase.is_empty() && !kind.arrivals.as_ref().is_some_and(ArrivalsFile::has_rate) {
        let help = "set `arrivals.poisson.rate` in the kind, or remove its phases";
        reject("phase", "the phases of a kind require its own `poisson` or `gamma` arrivals", help);
    }
    let written = kind.arrivals.as_ref()?;
    if kind.share.is_some() {
        reject("share", "`share` has no effect: the kind has its own arrivals", "remove `share`");
    }
    if file.recording.is_some() {
        reject(
            "arrivals",
            "a recording has only one stream of requests",
            "move the arrivals to `[workload.arrivals]`",
        );
    }
    if matches!(written, ArrivalsFile::Closed(_)) {
        let help =
            "move the clients to `[workload.arrivals.closed]`, which the kinds without `arrivals` share";
        reject("arrivals", "only `workload.arrivals` can have closed-loop clients", help);
        return Some(None);
    }
    let phases = match () {
        () if !written.has_rate() => Phases::default(),
        () if kind.phase.is_empty() => default_phases.clone(),
        () => phases(&kind.phase, &format!("{path}.phase"), findings),
    };
    let arrivals = WrittenArrivals { scenario: file, kind: Some(index) }.resolve(findings, files);
    Some(arrivals.map(|arrivals| ArrivalStream { kind: Some(index as u8), arrivals, phases }))
}

/// The path of the table of the kind at `index`.
pub(super) fn path_of_kind(index: usize) -> String {
    format!("workload.kind[{index}]")
}

/// Reports the keys of the shared stream if no kind is left for it.
fn check_shared(file: &ScenarioFile, findings: &mut Findings) {
    let workload = &file.workload;
    let unused = [
        (SHARED, workload.arrivals != ArrivalsFile::none()),
        ("workload.backlog", workload.backlog.is_some()),
    ];
    for (key, _) in unused.into_iter().filter(|(_, is_set)| *is_set && !workload.shares_arrivals()) {
        let error = Mistake::new(format!("`{key}` has no effect: every kind has its own arrivals")).at(key);
        findings.report(error.help("remove it, or add a kind without `arrivals`"));
    }
}

fn check_fixed_rate(stream: &ArrivalStream, findings: &mut Findings) {
    let key = match &stream.arrivals {
        ArrivalPlan::Open { rate: OpenRate::PerAgent(_), .. } => "rate_per_agent",
        ArrivalPlan::Trace(log) if log.recorded_for.is_some() => "recorded_for",
        _ => return,
    };
    let at = stream.kind.map_or(SHARED.to_owned(), |kind| path_of_kind(kind.into()) + ".arrivals");
    let error =
        Mistake::new(format!("`{key}` cannot be combined with kinds that have their own arrivals")).at(at);
    findings.report(error.help("state a load that does not depend on the number of agents"));
}

/// Gives each kind a weight in proportion to its mean rate, for estimates. The rate of clients is taken to be that of all streams.
fn set_shares(plan: &mut WorkloadPlan) {
    let weight = |stream: &ArrivalStream| match &stream.arrivals {
        ArrivalPlan::Bursts(bursts) if bursts.every.is_none() => f64::from(bursts.count) / DAY.as_s(),
        _ => stream.mean_hz(1).max(1.0 / DAY.as_s()),
    };
    let of_clients: f64 = plan.streams.iter().map(weight).sum();
    let shared: f64 = plan.kinds.0.iter().filter(|kind| !kind.has_stream).map(|kind| kind.share).sum();
    for index in 0..plan.kinds.0.len() {
        let of_stream = plan.stream_of(index).map_or(of_clients, weight);
        let kind = &mut plan.kinds.0[index];
        kind.share = if kind.has_stream { of_stream } else { of_stream * (kind.share / shared) };
    }
}
