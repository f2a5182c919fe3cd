//! What one request demands of a resource.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{
    Figures, LogPeak, MetricKey, Overhead, Period, ResourceId, ResourceKind, ResourceLoad, Server, Size,
    StatedLoad, UnitTimes,
};
use ceiling_experiment::run::{QueueLoad, queue_loads};
use ceiling_numbers::rounded;
use ceiling_scenario::Scenario;
use ceiling_search::judge::Gate;
use ceiling_search::judge::measured::{Measured, mean};

use super::focus::{Focus, Standing};

/// If less of the use of a resource is the requests' own work, rounding would decide their demand.
const OWN_RATIO_MIN: f64 = 1e-3;

/// The requests of a peak have the usual demand if they are within this factor of it.
const USUAL_FACTOR_MAX: f64 = 1.1;

/// A kind is missing among the requests that end if it falls short by this factor, and by this many standard deviations.
const MIX_FACTOR_MAX: f64 = 1.03;
const MIX_DEVIATION_COUNT: f64 = 3.0;

/// A resource with its size, and with the part of it that one request needs.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Demand {
    /// The resource, without an instance.
    pub resource: ResourceLoad,
    /// Its size.
    pub size: Size,
    /// The seconds of one unit, or the amount of a quota.
    pub amount: f64,
    /// The calls of a request, if the resource is a limit of one model.
    pub call_count: Option<f64>,
    /// The period in which requests have this demand: a fault that sends them to another model, or an unusual peak.
    pub period: Option<Period>,
    /// The rate that counts, as a fraction of that in the peak phase. A quota averages the phases over its period.
    pub peak_ratio: f64,
    /// The peak of a log in which the resource is fullest. `peak_ratio` is then its rate as a multiple of the mean.
    pub peak: Option<LogPeak>,
    /// The parts of the amount in which a unit starts or is kept.
    pub unit_times: Option<UnitTimes>,
}

impl Demand {
    /// The demand of this `amount` on a resource of a `scenario`.
    pub(crate) fn new(
        scenario: &Scenario,
        resource: &ResourceLoad,
        size: Size,
        amount: f64,
    ) -> Option<Demand> {
        let lasting = |period_s| scenario.workload.phases.load_max(SimDuration::from_s(period_s));
        let loads = size.period_s.and_then(lasting).zip(scenario.peak_load());
        amount.is_normal().then(|| Demand {
            resource: ResourceLoad { instance: None, ..resource.clone() },
            size,
            amount,
            call_count: None,
            period: None,
            peak: None,
            unit_times: None,
            peak_ratio: loads.map_or(1.0, |(lasting, peak)| rounded(lasting / peak, 6)),
        })
    }

    /// The demand in the `runs` on a resource of this `size`.
    fn measured(
        scenario: &Scenario,
        runs: Measured<'_>,
        resource: &ResourceLoad,
        size: Size,
    ) -> Option<Demand> {
        let used = runs.resource(&resource.id).filter(|used| used.own_ratio() > OWN_RATIO_MIN)?;
        if !ends_arriving_mix(scenario, runs) {
            return None;
        }
        let amount = used.own_ratio() * used.per_request(runs.mean_of(|report| report.ended_hz));
        let demand = Demand::new(scenario, resource, size, used.usual_demand.unwrap_or(amount))?;
        let call_count = call_count(runs, &resource.id).filter(|_| used.usual_demand.is_none());
        Some(Demand { call_count, unit_times: used.unit_times, ..demand })
    }

    /// The demand on a `queue` of the runs in focus.
    pub(crate) fn of(focus: &Focus<'_>, queue: &QueueLoad) -> Option<Demand> {
        let size = focus.measured.resource(&queue.resource.id)?.size;
        let of_runs = |runs| {
            let whole = Demand::measured(focus.scenario(), runs, &queue.resource, size)?;
            match queue.period.as_ref().filter(|_| is_stand_in(focus, queue)) {
                Some(period) => whole.during(focus.scenario(), runs, period),
                None => Some(whole.at_peak(focus, queue)),
            }
        };
        let holding = (focus.standing != Standing::Fails).then(|| focus.observed.sample(&focus.at));
        let gate = Gate { holding, failing: None };
        let id = &queue.resource.id;
        // A route shifts its calls as the load grows, so a lighter load may show another demand.
        let typical =
            of_runs(focus.source).filter(|one| one.period.is_some() || !gate.exceeds(id, one.capacity_hz()));
        let demand = typical.or_else(|| of_runs(focus.measured))?;
        (demand.period.is_some() || gate.admits_demand(id, demand.capacity_hz())).then_some(demand)
    }

    /// The demands on all limits, the tightest first.
    pub(crate) fn all(focus: &Focus<'_>) -> Vec<Demand> {
        let queues = queue_loads(focus.at.runs);
        let limits = queues.iter().filter(|queue| queue.resource.is_limit());
        let mut all: Vec<Demand> = limits.filter_map(|queue| Demand::of(focus, queue)).collect();
        all.sort_by(|one, other| one.capacity_hz().total_cmp(&other.capacity_hz()));
        all
    }

    /// The requests per second that saturate the resource.
    pub fn capacity_hz(&self) -> f64 {
        self.size.per_s() / self.amount
    }

    /// The demand in the peak of a log, if `queue` is fullest there. Those requests may differ from the others.
    fn at_peak(self, focus: &Focus<'_>, queue: &QueueLoad) -> Demand {
        let period = queue.period.as_ref().filter(|period| period.faults.is_empty());
        let peak =
            period.and_then(|period| period.peak).filter(|peak| self.size.period_s < Some(peak.length_s()));
        let (Some(peak), Some(StatedLoad::Rate { peak_hz })) = (peak, focus.measured.load()) else {
            return self;
        };
        let used = focus.measured.resource(&queue.resource.id);
        let own_ratio = used.map_or(1.0, |used| used.own_ratio() / used.imbalance);
        let amount = own_ratio * queue.resource.utilization * self.size.per_s() / peak.rate_hz();
        let whole = Demand { peak: Some(peak), peak_ratio: peak.rate_hz() / peak_hz, ..self };
        let is_usual =
            !amount.is_normal() || (amount / whole.amount).max(whole.amount / amount) < USUAL_FACTOR_MAX;
        if is_usual { whole } else { Demand { amount, call_count: None, period: period.cloned(), ..whole } }
    }

    fn during(self, scenario: &Scenario, runs: Measured<'_>, period: &Period) -> Option<Demand> {
        let queues = runs.figures(None).flat_map(|run| &run.queues().queues);
        let periods =
            queues.filter(|queue| queue.resource.id == self.resource.id).flat_map(|queue| &queue.periods);
        let utilization = mean(
            periods
                .filter(|one| one.period == *period)
                .filter_map(|one| Some(f64::from(*one.ratios.first()?))),
        );
        let arrived_hz = runs.figures(runs.0.first()?.judged().groups.len().checked_sub(1));
        let mut phases = scenario.workload.phases.spans_ns().map(|(phase, _)| phase);
        let loads = phases.find(|phase| Some(&phase.name) == period.phase.as_ref()).zip(scenario.peak_load());
        let peak_ratio = loads.map_or(1.0, |(phase, peak)| phase.load / peak);
        let rate_hz = match runs.load()? {
            StatedLoad::Rate { peak_hz } if loads.is_some() || !runs.is_healthy() => peak_ratio * peak_hz,
            _ => mean(arrived_hz.filter_map(|run| run.value(MetricKey::Throughput))),
        };
        let amount = utilization * runs.resource(&self.resource.id)?.size.per_s() / rate_hz;
        let period = Some(period.clone());
        amount.is_normal().then_some(Demand { amount, call_count: None, period, peak_ratio, ..self })
    }
}

/// Whether the requests that end in the `runs` have the kinds of those that arrive. If the queue of one kind grows, they
/// have less of it, and so another demand.
fn ends_arriving_mix(scenario: &Scenario, runs: Measured<'_>) -> bool {
    let arrived = |group| runs.figures(group).map(|own| own.request_count() as f64).sum::<f64>();
    let is_behind = |index: usize| {
        let hz = mean(runs.figures(Some(index)).filter_map(|own| own.value(MetricKey::Throughput)));
        let ended = arrived(None) * hz / runs.mean(MetricKey::Throughput);
        let expected = arrived(Some(index));
        MIX_FACTOR_MAX * ended < expected - MIX_DEVIATION_COUNT * expected.sqrt()
    };
    !runs.0.iter().any(|run| run.judged().is_growing) || !(0..scenario.workload.kinds.0.len()).any(is_behind)
}

/// Whether `queue` belongs to a model that takes the calls of another during a fault.
fn is_stand_in(focus: &Focus<'_>, queue: &QueueLoad) -> bool {
    let faults = queue.period.iter().flat_map(|period| &period.faults);
    let mut targets =
        faults.filter_map(|(index, _)| Some(&focus.scenario().faults.get(usize::from(*index))?.target));
    let server = queue.resource.id.server().map(Server::to_string).unwrap_or_default();
    queue.resource.kind >= ResourceKind::ProviderCalls
        && targets.any(|target| target.is_model() && !target.covers_server(&server))
}

fn call_count(runs: Measured<'_>, id: &ResourceId) -> Option<f64> {
    let Server::Model(name) = id.server()? else { return None };
    let uses = runs.figures(None).flat_map(Figures::models).filter(|model| model.name == *name);
    // A demand includes the calls that go to a fallback, but the answered calls do not.
    let used = runs.resource(id).filter(|used| used.served_ratio > 0.99 * used.offered_ratio)?;
    // Those include the calls of the steps that are repeated.
    let repeats = used
        .extra
        .iter()
        .filter(|(cause, _)| !matches!(cause, Overhead::FailedAttempts(_) | Overhead::CanceledCalls(_)));
    let own_ratio = 1.0 - repeats.map(|(_, ratio)| ratio).sum::<f64>();
    Some(mean(uses.filter_map(|model| model.calls))).filter(|count| *count > 0.0 && own_ratio > 0.99)
}
