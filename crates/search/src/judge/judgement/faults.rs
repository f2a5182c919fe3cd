//! What an answer says about faults: what they have done, and what the runs assume about them.

use ceiling_core::metrics::{FaultReport, MetricKey, RunStatus};
use ceiling_experiment::run::{RunResult, pooled_estimate};
use ceiling_model::swarm::{Bodies, Coordination, FaultConfig, FaultEffect, FaultSchedule, FaultTarget};

use crate::judge::{Caveat, Effect, LimitCheck, Sample};

/// Availability is reported if it is below this value.
const AVAILABILITY_MIN: f64 = 0.99;

/// Where tasks also fail without faults, a loss must exceed this many standard deviations of their number.
const NOISE_COUNT: f64 = 3.0;

const HOUR_S: f64 = 3_600.0;

/// All that faults, and agents that only seem to have failed, do to the work.
#[derive(Clone, Copy, Debug)]
pub struct FaultImpact {
    /// The tasks that the faults have delayed, if the runs measure that.
    pub after: Option<AfterFaults>,
    /// The tasks that they have lost, if any.
    pub loss: Option<FaultLoss>,
    /// The outage that a requirement on utilization does not see.
    pub outage: Option<Outage>,
    /// How often a run drops a healthy agent.
    pub false_death_count: f64,
    /// The drops in an hour, unless one-time faults cause it.
    pub false_deaths_per_hour: Option<f64>,
}

/// How the tasks that faults affect are counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Tally {
    /// The faults are over, and so is their effect.
    InAll,
    /// The runs end before their effect does.
    AtLeast,
    /// They recur, or their effect never ends.
    PerHour,
}

/// The tasks that fail because of faults.
#[derive(Clone, Copy, Debug)]
pub struct FaultLoss {
    /// Their number.
    pub count: f64,
    /// How it is counted.
    pub tally: Tally,
    /// The failing fraction of the tasks that arrive during a fault, if those are most of the loss.
    pub ratio_during: Option<f64>,
    /// Whether there is one fault, which occurs once.
    pub is_of_one: bool,
}

/// Something is down for a while, and then has no utilization.
#[derive(Clone, Copy, Debug)]
pub struct Outage {
    /// The availability, if the outage recurs and makes it low.
    pub availability: Option<f64>,
}

/// What the faults of a scenario have done to its tasks.
#[derive(Clone, Copy, Debug)]
pub struct AfterFaults {
    /// The fraction of the tasks that they have delayed.
    pub delayed_ratio: f64,
    /// The number of those tasks.
    pub delayed_count: f64,
    /// How it is counted.
    pub tally: Tally,
    /// Their mean delay.
    pub delay_s: f64,
    /// The closed-loop clients that have waited for them. It is 0 for open arrivals.
    pub user_count: f64,
    /// The time from the start of the first until the system is back to normal. `None` if any run is not by its end.
    pub normal_after_s: Option<f64>,
    /// Whether any fault recurs, so that there is no such time.
    pub is_recurring: bool,
    /// The number of faults.
    pub fault_count: usize,
}

/// How the runs treat a fault, although a real system may differ.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FaultAssumption {
    /// Without `takeover`, work waits for a silent agent.
    WaitsForAgent,
    /// Without `takeover`, a job waits for a silent agent until its lease expires.
    WaitsForLease,
    /// Without `takeover`, a silent consumer keeps its partitions of a log.
    KeepsPartitions,
    /// The partitions of the other consumers go on while those of a failed one are reassigned.
    NoRebalance,
    /// Without `takeover` and a coordinator, the work of a crashed agent is lost.
    LosesWorkOfAgent,
    /// A crashed agent misses the posts to all. Any other post waits for its receiver, even with `takeover`.
    PostsWait,
    /// Without `takeover`, no shard takes the agents of another.
    WaitsForShard,
    /// Without `takeover`, the outage of a coordinator drops no agent.
    NoDrops,
    /// Agents reconnect without any cost of admission.
    FreeReconnects,
    /// A coordinator has its state only in memory.
    StateInMemory,
    /// Lookups miss at a crashed store.
    MissesAtStore,
    /// Lookups miss at a crashed holder of a bucket, which keeps it without `takeover`.
    MissesAtHolder,
    /// The topology has none of the components that fail.
    NoTarget,
}

impl FaultImpact {
    pub(super) const NAMES: &[&str] = &["after_faults", "outage", "false_deaths"];

    /// The kinds in JSON of the facts that it has. Dropped agents have one only if no fault explains them.
    pub fn names(&self) -> impl Iterator<Item = &'static str> {
        let has = [
            self.after.is_some(),
            self.outage.is_some(),
            self.after.is_none() && self.false_death_count > 0.0,
        ];
        FaultImpact::NAMES.iter().zip(has).filter_map(|(name, has)| has.then_some(*name))
    }

    /// Whether the runs have measured any harm.
    pub(super) fn is_measured(&self) -> bool {
        self.after.is_some() || self.false_death_count > 0.0
    }

    pub(super) fn effect(&self) -> Effect {
        let unavailable = self.outage.and_then(|outage| Some(1.0 - outage.availability?));
        Effect::largest(self.after.map(|after| after.delayed_ratio).into_iter().chain(unavailable))
    }
}

/// The caveats of the faults that affect the topology of `sample`.
pub(super) fn caveats(sample: Sample<'_>, checks: &[LimitCheck]) -> Vec<Caveat> {
    let faults: Vec<&FaultConfig> =
        sample.scenario.faults.iter().filter(|fault| has_target(sample, fault)).collect();
    let mut assumed: Vec<FaultAssumption> =
        faults.iter().flat_map(|fault| assumptions(sample, fault)).collect();
    assumed.sort_unstable();
    assumed.dedup();
    if faults.is_empty() && !sample.scenario.faults.is_empty() {
        assumed.push(FaultAssumption::NoTarget);
    }
    // No agent reconnects to a coordinator that never returns, and no step runs again.
    let never_returns = !sample.scenario.topologies[sample.topology].replaces_shards()
        && faults.iter().any(|fault| is_lasting_outage(fault) && fault.target.is_coordinator());
    assumed.retain(|one| !never_returns || *one != FaultAssumption::FreeReconnects);
    let false_deaths_hz =
        with_events(sample, MetricKey::FalseDeaths).filter(|_| !never_returns).unwrap_or(0.0);
    let of_run = |run: &RunResult| {
        let (figures, (opens_s, closes_s)) = (&run.summary.figures, sample.window_s());
        figures.value(MetricKey::FalseDeaths).unwrap_or(0.0)
            * figures.faults().map_or(closes_s - opens_s, |one| one.window_s)
    };
    let false_death_count = sample.runs.iter().filter(|_| false_deaths_hz > 0.0).map(of_run).sum::<f64>()
        / sample.runs.len() as f64;
    let after = after_faults(sample, &faults);
    let impact = Some(FaultImpact {
        after,
        loss: after.and_then(|after| loss(sample, after)),
        outage: outage(sample, &faults, checks),
        false_death_count,
        false_deaths_per_hour: after
            .is_none_or(|after| after.tally == Tally::PerHour)
            .then_some(HOUR_S * false_deaths_hz),
    });
    let impact = impact.filter(|impact| impact.names().next().is_some()).map(Caveat::Faults);
    impact.into_iter().chain(assumed.into_iter().map(Caveat::FaultAssumption)).collect()
}

/// The mean of a metric in the runs with their events.
fn with_events(sample: Sample<'_>, metric: MetricKey) -> Option<f64> {
    Some(pooled_estimate(sample.runs, metric)?.mean)
}

/// An outage needs a caveat only if a requirement limits a utilization.
fn outage(sample: Sample<'_>, faults: &[&FaultConfig], checks: &[LimitCheck]) -> Option<Outage> {
    let has_outage = faults.iter().any(|fault| fault.effect.is_outage() && !is_lasting_outage(fault));
    let limits_utilization = checks.iter().any(|check| check.limit.limited.is_utilization());
    let availability = sample
        .mean(MetricKey::Availability)
        .filter(|ratio| *ratio < AVAILABILITY_MIN && faults.iter().copied().any(recurs));
    // The delayed tasks, or a requirement on a latency, show what the utilization does not.
    let limits_latency = checks.iter().any(|check| check.limit.limited.is_of_latency());
    let is_shown = availability.is_none() && (limits_latency || sample.mean(MetricKey::Delayed).is_some());
    (has_outage && limits_utilization && !is_shown).then_some(Outage { availability })
}

fn is_lasting_outage(fault: &FaultConfig) -> bool {
    fault.effect.is_outage() && matches!(fault.schedule, FaultSchedule::Once { duration: None, .. })
}

fn recurs(fault: &FaultConfig) -> bool {
    matches!(fault.schedule, FaultSchedule::Repeated { .. })
}

/// The mean of a `value` over the runs, if all were compared with runs without faults.
fn mean_of(sample: Sample<'_>, value: impl Fn(&FaultReport) -> f64) -> Option<f64> {
    let values = sample.runs.iter().map(|run| run.judged().figures.faults().map(&value));
    Some(values.sum::<Option<f64>>()? / sample.runs.len() as f64)
}

fn after_faults(sample: Sample<'_>, faults: &[&FaultConfig]) -> Option<AfterFaults> {
    let has_time = sample.runs.iter().all(|run| run.judged().figures.value(MetricKey::NormalAfter).is_some());
    let is_recurring = sample.scenario.faults.iter().any(recurs);
    let is_endless =
        |fault: &&FaultConfig| matches!(fault.schedule, FaultSchedule::Once { duration: None, .. });
    let tally = match () {
        () if sample.scenario.is_one_job() => Tally::InAll,
        () if is_recurring || (!has_time && faults.iter().any(is_endless)) => Tally::PerHour,
        () if has_time => Tally::InAll,
        () => Tally::AtLeast,
    };
    // A delay counts from a tenth of the mean latency, which a growing backlog makes far too long.
    let is_growing = sample.runs.iter().any(|run| run.judged().status == RunStatus::NoSteadyState);
    if is_growing && sample.mean(MetricKey::NormalAfter) == Some(0.0) {
        return None;
    }
    let total_delay_s = mean_of(sample, |one| one.delayed_count * one.delay_s)?;
    Some(AfterFaults {
        delayed_ratio: sample
            .mean(MetricKey::Delayed)
            .filter(|_| !faults.is_empty() && !sample.misses_fault())?,
        delayed_count: mean_of(sample, |one| tally.of(one.delayed_count, one))?,
        tally,
        delay_s: total_delay_s / mean_of(sample, |one| one.delayed_count)?.max(f64::MIN_POSITIVE),
        user_count: mean_of(sample, |one| one.user_count)?,
        normal_after_s: sample.mean(MetricKey::NormalAfter).filter(|_| has_time),
        is_recurring,
        fault_count: faults.len(),
    })
}

fn loss(sample: Sample<'_>, after: AfterFaults) -> Option<FaultLoss> {
    let failed_count = mean_of(sample, |one| one.failed_count)?;
    let noise = (mean_of(sample, |one| one.usual_failed_count)? / sample.runs.len() as f64).sqrt();
    let arrived_count = mean_of(sample, |one| one.arrived_count)?;
    let during_count = mean_of(sample, |one| one.arrived_failed_count)?;
    (failed_count > NOISE_COUNT * noise).then_some(FaultLoss {
        count: mean_of(sample, |one| after.tally.of(one.failed_count, one))?,
        tally: after.tally,
        ratio_during: (2.0 * during_count > failed_count).then_some((during_count / arrived_count).min(1.0)),
        is_of_one: after.fault_count == 1 && !after.is_recurring,
    })
}

impl Tally {
    /// Counts the tasks of one `run`.
    fn of(self, count: f64, run: &FaultReport) -> f64 {
        if self == Tally::PerHour { count * HOUR_S / run.exposed_s.max(f64::MIN_POSITIVE) } else { count }
    }
}

/// Whether the topology has the part that `fault` affects.
fn has_target(sample: Sample<'_>, fault: &FaultConfig) -> bool {
    let topology = &sample.scenario.topologies[sample.topology];
    match &fault.target {
        FaultTarget::Coordinator(name) if fault.target.is_coordinator() => {
            topology.has_coordinator(name.as_deref(), sample.agent_count)
        }
        FaultTarget::Store => topology.has_store(),
        target if target.is_database() => topology.database().is_some(),
        _ => true,
    }
}

fn assumptions(sample: Sample<'_>, fault: &FaultConfig) -> Vec<FaultAssumption> {
    let topology = &sample.scenario.topologies[sample.topology];
    let has_takeover = topology.failover.takeover.is_some();
    let is_crash = matches!(fault.effect, FaultEffect::Crash { keeps_work: false });
    let is_of_coordinator = fault.effect.is_outage() && fault.target.is_coordinator();
    let is_of_agents = fault.effect.is_outage() && fault.target.is_agents() && !has_takeover;
    let of_agents = match () {
        () if is_crash && !topology.coordination.watches_agents() => FaultAssumption::LosesWorkOfAgent,
        () if topology.has_consumer_groups() => FaultAssumption::KeepsPartitions,
        () if topology.failover.has_lease => FaultAssumption::WaitsForLease,
        () => FaultAssumption::WaitsForAgent,
    };
    let loses_memory = is_of_coordinator && is_crash && !topology.failover.saves_work;
    let has_losses = with_events(sample, MetricKey::Lost) > Some(0.0);
    let has_posts = sample.scenario.bodies.as_ref().is_some_and(Bodies::have_posts);
    let all = [
        (fault.effect.is_outage() && fault.target.is_agents() && has_posts, FaultAssumption::PostsWait),
        (is_of_agents, of_agents),
        (
            fault.effect.is_outage()
                && fault.target.is_agents()
                && has_takeover
                && topology.has_consumer_groups(),
            FaultAssumption::NoRebalance,
        ),
        (is_of_agents && is_crash && topology.has_holders(), FaultAssumption::MissesAtHolder),
        (is_crash && fault.target == FaultTarget::Store, FaultAssumption::MissesAtStore),
        (loses_memory && has_losses, FaultAssumption::StateInMemory),
        (is_of_coordinator && !has_takeover && topology.can_replace_shards(), FaultAssumption::WaitsForShard),
        (is_of_coordinator && !has_takeover && !topology.can_replace_shards(), FaultAssumption::NoDrops),
        (
            is_of_coordinator && has_takeover && !topology.failover.has_connect_cost,
            FaultAssumption::FreeReconnects,
        ),
    ];
    all.into_iter().filter_map(|(applies, assumption)| applies.then_some(assumption)).collect()
}
