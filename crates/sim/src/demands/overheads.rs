//! Names what has delayed the requests of a run, and what has made them fail.

use ceiling_core::metrics::{Delay, Figures, MetricKey, Overhead, ResourceId, ServerLimit};
use ceiling_model::swarm::{FaultConfig, Setback, Timeout};
use ceiling_scenario::LimitedByDefault;

use crate::measurements::Measurements;
use crate::resources::station_load;
use crate::setback_record::Source;

/// A resource below this utilization explains no queueing that was not measured there.
const QUEUED_RATIO_MIN: f64 = 0.05;

impl Measurements<'_, '_> {
    /// The delays for each of `ended_count` requests. A cause can have several entries.
    pub(super) fn delays(&self, metrics: &Figures, ended_count: f64) -> Vec<Delay> {
        let recorder = &self.remains.recorder;
        let mut all = Vec::new();
        for sum in &recorder.setbacks.sums {
            all.extend(self.overhead(sum.source, sum.role).map(|cause| Delay {
                cause,
                count: sum.count as f64 / ended_count,
                time_s: sum.time_ns as f64 / 1e9 / ended_count,
                square_s2: sum.square_ns2 as f64 / 1e18 / ended_count,
            }));
        }
        let of_stations =
            self.remains.busiest.iter().filter_map(|one| Some((station_load(one)?.id, one.all.wait_ns)));
        let gates = self.request.scenario.workload.gates.iter().zip(&recorder.gates);
        let of_gates = gates.map(|(gate, visits)| (ResourceId::Gate(gate.name.clone()), visits.wait_ns));
        let waits_s =
            of_stations.chain(of_gates).map(|(id, wait_ns)| (id, wait_ns as f64 / 1e9 / ended_count));
        let of_admission = self
            .admission_limits()
            .map(|(id, limit)| (id, limit.waiting_count * self.window.length().as_s() / ended_count));
        all.extend(waits_s.chain(of_admission).map(|(id, wait_s)| mean_wait(id, wait_s)));
        all.extend(unmeasured_wait(metrics, &all));
        all.retain(|delay| delay.time_s > 0.0);
        all
    }

    /// The fraction of the requests that each cause has made fail. A cause can have several entries.
    pub(super) fn causes_of_losses(&self, metrics: &Figures) -> Vec<(Overhead, f64)> {
        let value = |metric| metrics.value(metric).unwrap_or(0.0);
        let recorder = &self.remains.recorder;
        let counts = &recorder.setbacks.abandoned_counts;
        // Several branches of one request can fail.
        let abandoned_ratio = (value(MetricKey::GivenUp) - value(MetricKey::Rejected)).max(0.0);
        let all_count = counts.iter().map(|(_, count)| count).sum::<u64>() as f64;
        let each_ratio = (abandoned_ratio / all_count).min(1.0 / recorder.ended_in_window() as f64);
        let abandoned = counts.iter().filter_map(|(setback, count)| {
            Some((self.overhead(Source::Setback(*setback), None)?, each_ratio * *count as f64))
        });
        let rejected = self.admission_limits().map(|(id, limit)| {
            (Overhead::Queue(id), limit.rejected_count as f64 / recorder.released_in_window as f64)
        });
        let lost = (Overhead::Fault, value(MetricKey::Lost));
        abandoned.chain(rejected).chain([lost]).filter(|(_, ratio)| *ratio > 0.0).collect()
    }

    pub(super) fn overhead(&self, source: Source, role: Option<usize>) -> Option<Overhead> {
        let scenario = self.request.scenario;
        let agents = || Some(ResourceId::Agents(scenario.role_owner(role?)));
        Some(match source {
            Source::Duplicate => Overhead::Duplicates,
            Source::IdleAgent => Overhead::IdleAgents(agents()?),
            Source::Setback(Setback::Agent) => Overhead::Queue(agents()?),
            Source::Setback(Setback::Pool(index)) => Overhead::Queue(scenario.pool_id(index)),
            Source::Setback(Setback::ModelQueue(model)) => Overhead::Queue(self.slots_of(model)?),
            Source::Setback(Setback::Rejection(model)) => self.cause_of_rejections(model)?,
            Source::Setback(Setback::Oversized(model)) => Overhead::OversizedCalls(self.name_of(model)?),
            Source::Setback(Setback::FailedAttempt(model)) => Overhead::FailedAttempts(self.name_of(model)?),
            Source::Setback(Setback::Outage) => Overhead::Fault,
            Source::Setback(Setback::Conflict) => Overhead::Conflicts,
            Source::Setback(Setback::Quota(index)) => Overhead::Queue(self.quota_id(index)?),
            Source::Setback(Setback::SpentQuota(index)) => Overhead::SpentQuota(self.quota_id(index)?),
            Source::Setback(Setback::Timeout(index)) => {
                let Timeout { time, key, action } =
                    scenario.bodies.as_ref()?.timeouts[usize::from(index)].clone();
                Overhead::Timeout { action, key, time_ns: time.as_ns() }
            }
            Source::Setback(Setback::CallLimit) => self.system_limit(LimitedByDefault::Calls)?,
            Source::Setback(Setback::TimeLimit) => self.system_limit(LimitedByDefault::StepTime)?,
            Source::Setback(Setback::HistoryLimit) => self.system_limit(LimitedByDefault::Messages)?,
            Source::Setback(Setback::AttemptLimit) => Overhead::SystemLimit {
                rule: "a task is abandoned after its last attempt".to_owned(),
                key: "workload.task.max_attempts".to_owned(),
            },
            Source::Setback(Setback::Recorded) => Overhead::RecordedFailures,
        })
    }

    fn system_limit(&self, of: LimitedByDefault) -> Option<Overhead> {
        let limit = self.request.topology.default_limits.iter().find(|limit| limit.of == of)?;
        Some(Overhead::SystemLimit { rule: limit.failure?.to_owned(), key: of.key().to_owned() })
    }

    /// The quota that was exhausted for the longest time, or else a full queue, or else what has opened the breaker.
    fn cause_of_rejections(&self, model: u16) -> Option<Overhead> {
        let calls = self.remains.calls.as_ref()?;
        let config = &calls.config.list[usize::from(model)];
        let server = &calls.config.servers[usize::from(config.server)];
        let is_of_server = |fault: &FaultConfig| fault.target.covers_server(&server.id.to_string());
        let exhausted_ns = |index: &usize| calls.quotas[*index].exhausted_ns;
        let quota = config.quotas.iter().map(|index| usize::from(*index)).max_by_key(exhausted_ns);
        Some(match quota.filter(|index| exhausted_ns(index) > 0) {
            Some(index) => Overhead::Queue(calls.config.quotas[index].id.clone()),
            None if server.queue_capacity.is_some() => Overhead::Queue(self.slots_of(model)?),
            None if self.request.scenario.faults.iter().any(is_of_server) => Overhead::Fault,
            None => Overhead::FailedAttempts(config.name.clone()),
        })
    }

    fn quota_id(&self, index: u16) -> Option<ResourceId> {
        Some(self.remains.calls.as_ref()?.config.quotas[usize::from(index)].id.clone())
    }

    fn name_of(&self, model: u16) -> Option<String> {
        Some(self.remains.calls.as_ref()?.config.list[usize::from(model)].name.clone())
    }

    fn slots_of(&self, model: u16) -> Option<ResourceId> {
        let config = &self.remains.calls.as_ref()?.config;
        let server = &config.servers[usize::from(config.list[usize::from(model)].server)];
        Some(ResourceId::Server(server.id.clone(), ServerLimit::Calls))
    }
}

/// A wait of which only the mean is measured. Its square is that of an exponential time.
fn mean_wait(id: ResourceId, time_s: f64) -> Delay {
    Delay { cause: Overhead::Queue(id), count: 1.0, time_s, square_s2: 2.0 * time_s * time_s }
}

/// The queueing at stations that the `measured` delays leave. It has a cause if only one resource that does not measure its
/// own wait is in use.
fn unmeasured_wait(metrics: &Figures, measured: &[Delay]) -> Option<Delay> {
    let at_stations = measured.iter().filter(|delay| delay.cause.component() == MetricKey::StationWaitMean);
    let rest_s =
        metrics.value(MetricKey::StationWaitMean)? - at_stations.map(|delay| delay.time_s).sum::<f64>();
    let others = metrics.loads().iter().filter(|load| {
        matches!(
            load.id,
            ResourceId::Inbox | ResourceId::Host | ResourceId::SerialPart | ResourceId::Record(_)
        )
    });
    let mut used = others.filter(|load| load.utilization >= QUEUED_RATIO_MIN);
    let only = used.next()?;
    used.next().is_none().then(|| mean_wait(only.id.clone(), rest_s))
}
