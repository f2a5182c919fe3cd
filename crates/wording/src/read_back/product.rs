//! Words the streams, the pools and the prices that `ceiling check` has understood.

use ceiling_core::kernel::SimDuration;
use ceiling_core::stations::{CapacityRule, DAY, Scaling, Timetable};
use ceiling_model::swarm::{MONEY_UNITS, ModelConfig};
use ceiling_model::workload::{ArrivalPlan, Bursts, Phase, Phases};
use ceiling_numbers::counted;
use ceiling_scenario::{Pool, Scenario};

use super::rate;
use crate::bill::monthly;
use crate::phrases::integer;
use crate::why::quantities::{number, time};

/// One line for each stream. `agent_count` may be the number of its users.
pub(super) fn streams(scenario: &Scenario, agent_count: u32) -> String {
    let workload = &scenario.workload;
    let names = |own: Option<u8>| {
        let kinds = workload
            .kinds
            .0
            .iter()
            .zip(0..)
            .filter(|(kind, index)| own.map_or(!kind.has_stream, |own| own == *index));
        kinds.map(|(kind, _)| format!("`{}`", kind.name)).collect::<Vec<_>>().join(", ")
    };
    let line = |(kind, arrivals, phases): (Option<u8>, &ArrivalPlan, &Phases)| {
        let at = |load: f64| rate(load * arrivals.rate_hz(1).unwrap_or(0.0), 3, "request");
        let load = match (arrivals, phases.peak()) {
            (ArrivalPlan::Bursts(own), _) => bursts(*own),
            (ArrivalPlan::Closed { .. }, _) => counted(arrivals.client_count(agent_count) as f64, "user"),
            (ArrivalPlan::Trace(_), _) => at(1.0) + " on average in the log",
            (_, None) => at(1.0),
            (_, Some((phase, _))) => {
                format!("{}{}, and {} on average", at(phase.load), in_peak(phase), at(phases.cycle_load()))
            }
        };
        format!("{}: {load}.", names(kind))
    };
    let of_users = matches!(workload.arrivals, ArrivalPlan::Closed { .. }).then_some((
        None,
        &workload.arrivals,
        &workload.phases,
    ));
    of_users.into_iter().chain(workload.each_stream()).map(line).collect::<Vec<_>>().join("\n")
}

/// Names the peak `phase` after a space.
pub(super) fn in_peak(phase: &Phase) -> String {
    match Phase::is_named_by_hours(&phase.name) {
        true => format!(" in the peak from {}", phase.name),
        false => format!(" in the peak phase `{}`", phase.name),
    }
}

fn bursts(Bursts { count, at, every, .. }: Bursts) -> String {
    let at = if at.is_zero() { "the start".to_owned() } else { Phase::name_of_hour(at) };
    let repeats =
        every.map_or("only once".to_owned(), |every| format!("and again every {}", time(every.as_s())));
    format!("{} at {at}, {repeats}", counted(count, "job"))
}

/// One line for each pool that varies or has a price.
pub(super) fn pools(scenario: &Scenario, topology: &str, agent_count: u32) -> String {
    let topology = scenario.topologies.iter().filter(|one| one.name == topology);
    let all = topology.flat_map(|topology| scenario.pools().followed(topology, agent_count));
    all.filter(|one| one.varies() || one.config.price_per_hour.is_some())
        .map(|one| pool(&one))
        .collect::<Vec<_>>()
        .join("\n")
}

fn pool(pool: &Pool) -> String {
    let machines = |count: u32| {
        let slots =
            (pool.config.slot_count > 1).then(|| format!(" of {} slots", integer(pool.config.slot_count)));
        counted(count, "machine") + &slots.unwrap_or_default()
    };
    let size = match (&pool.config.rule, pool.machine_count, pool.start_time) {
        (_, None, _) => "as many as are busy".to_owned(),
        (Some(CapacityRule::Timetable(counts)), ..) => timetable(counts),
        (Some(CapacityRule::Scaling(Scaling { least, start, stop_after, .. })), Some(count), _) => {
            let least =
                if least.varies() { format!("({})", timetable(least)) } else { integer(least.highest()) };
            format!(
                "scales from {least} to {}, which start in {} and stop after {}",
                machines(count),
                time(start.as_s()),
                time(stop_after.as_s())
            )
        }
        (None, Some(count), Some(start)) => {
            format!("up to {} on demand, which start in {}", integer(count), time(start.as_s()))
        }
        (None, Some(count), None) => machines(count),
    };
    let kept = pool.keep_time.map(|kept| format!("; a session keeps its unit for {}", time(kept.as_s())));
    let price = pool.config.price_per_hour.map(|price| {
        format!("; each costs {} an hour, or {} a month", integer(price), monthly(24.0 * price))
    });
    format!("`{}`: {size}{}{}.", pool.name(), kept.unwrap_or_default(), price.unwrap_or_default())
}

/// Such as `4 from 9 h, 0 from 17 h, every day`.
fn timetable(counts: &Timetable) -> String {
    let at = |at: SimDuration| {
        let (day, rest) = (at.as_ns() / DAY.as_ns(), SimDuration::from_ns(at.as_ns() % DAY.as_ns()));
        let hour = Phase::name_of_hour(rest);
        if counts.period() == DAY { hour } else { format!("{hour} of day {}", day + 1) }
    };
    let entries: Vec<String> = counts
        .entries()
        .iter()
        .map(|(time, count)| format!("{} from {}", integer(*count), at(*time)))
        .collect();
    format!("{}, every {}", entries.join(", "), if counts.period() == DAY { "day" } else { "week" })
}

/// The prices of the tokens of each named model.
pub(super) fn prices(scenario: &Scenario) -> String {
    let of_model = |model: &ModelConfig| {
        let prices = model.prices?.map(|units| number(units as f64 / (MONEY_UNITS / 1e6)));
        Some(format!(
            "`{}`: {} for a million input tokens, and {} for a million output tokens.",
            model.name, prices.input, prices.output
        ))
    };
    let models =
        scenario.named_models().into_iter().filter(|_| scenario.is_product()).flat_map(|models| &models.list);
    models.filter_map(of_model).collect::<Vec<_>>().join("\n")
}
