//! Words the change of a topology in one line.

use ceiling_compare::{
    AtLoad, CeilingChange, ComparedLoad, LoadFinding, RecoveryFinding, SavedCeiling, StatedLoad,
};
use ceiling_compare::{Change, Standing};
use ceiling_numbers::{counted, rounded, significant, with_separators};
use ceiling_wording::notation::Notation;
use ceiling_wording::phrases::integer;
use ceiling_wording::terms::AS_NEEDED;

use super::rows;
use super::sentences::LIKELY;

/// A sentence states the change of the throughput if it differs from that of the ceiling by this much.
const OTHER_WORK_RATIO: f64 = 0.04;

/// A smaller change of the throughput is stated as none.
const SAME_WORK_RATIO: f64 = 0.02;

/// The topology, with the values of a sweep.
pub(super) fn label(own: &CeilingChange) -> String {
    let SavedCeiling { topology, combination, .. } = &own.new;
    if combination.is_empty() { topology.clone() } else { format!("{topology} ({combination})") }
}

/// Such as `hub: 69 → 34 agents (−50 % ± 1 %); at 30 agents, hub CPU 35.0 % → 70.0 %: regressed`.
///
/// What fails comes first. The verdict does not follow a ceiling that is not its cause.
pub(super) fn sentence(own: &CeilingChange) -> String {
    let ceiling = ceiling_clause(own);
    let standing = match own.worst_standing() {
        Standing::Regressed => ": regressed".to_owned(),
        Standing::Unproven => format!(": {LIKELY}"),
        _ if own.is_open || own.at_load.as_ref().is_some_and(|one| one.is_open) => {
            ": inconclusive".to_owned()
        }
        Standing::Within | Standing::Identical => String::new(),
    };
    let changes = match own.at_load.as_ref().filter(|_| own.worst_standing() > Standing::Identical) {
        Some(at_load) if at_load.standing > own.standing.max(Standing::Within) => {
            let noun = if own.new.is_needed { "" } else { "ceiling " };
            format!("{}{standing}; {noun}{ceiling}", at_load_clause(at_load, own))
        }
        Some(at_load) => format!("{ceiling}; {}{standing}", at_load_clause(at_load, own)),
        None => ceiling + &standing,
    };
    format!("{}: {changes}", label(own))
}

fn ceiling_clause(own: &CeilingChange) -> String {
    let (before, after, unit) = (value(&own.base), value(&own.new), &own.new.unit);
    let verb = if own.new.is_needed { "needs " } else { "" };
    let change = own.change.filter(|change| change.mean != 0.0).map(|change| {
        let interval =
            change.half_width.map(|half_width| format!(" ± {}", Notation::Percent.number(half_width, 1)));
        format!(" ({}{})", Notation::Percent.signed(change.mean), interval.unwrap_or_default())
    });
    let values = match change {
        _ if let Some(factor) = own.growth_factor => {
            let growth = Notation::Percent.number(factor - 1.0, 2);
            let rest = own
                .change
                .filter(|change| change.mean != 0.0)
                .map(|change| format!(", and otherwise {}", Notation::Percent.signed(change.mean)));
            format!(
                "{before} → {after} {unit} (the system has grown by {growth}{})",
                rest.unwrap_or_default()
            )
        }
        None if before == after && own.new.searched().is_none() => format!("{after} {unit} in both"),
        None if before == after => format!("{after} {unit}, unchanged"),
        change => format!("{before} → {after} {unit}{}", change.unwrap_or_default()),
    };
    let flipped = own.flipped.map_or_else(String::new, |load| {
        let state = if own.is_refuted { "supported" } else { "shown to be supported" };
        format!("; {} {unit} no longer {state}", number(load))
    });
    let other =
        own.other_load.map(|load| format!("; the new load of {} {unit} is not supported", number(load)));
    let as_changed = own.fails_as_changed.then(|| "; the requirements no longer hold".to_owned());
    let flipped = other.or(as_changed).unwrap_or(flipped);
    let recovery = recovery_clause(own).map(|clause| format!("; {clause}")).unwrap_or_default();
    format!("{verb}{values}{}{flipped}{recovery}", work(own).unwrap_or_default())
}

/// The change of the throughput at the ceiling, if the ceiling itself does not show it.
fn work(own: &CeilingChange) -> Option<String> {
    let (of_load, of_work) = (own.change?.mean, own.throughput_change()?);
    let amount = match of_work {
        _ if of_work.abs() < SAME_WORK_RATIO && of_load > 0.0 => "no more".to_owned(),
        _ if of_work.abs() < SAME_WORK_RATIO => "as many".to_owned(),
        ..0.0 => format!("{} fewer", Notation::Percent.number(-of_work, 2)),
        _ => format!("{} more", Notation::Percent.number(of_work, 2)),
    };
    ((of_load - of_work).abs() > OTHER_WORK_RATIO).then(|| format!(", which complete {amount} tasks"))
}

fn recovery_clause(own: &CeilingChange) -> Option<String> {
    let text = |load: f64| integer(rounded(load, 3));
    let (before, now) = match own.recovery.as_ref()?.finding {
        RecoveryFinding::Untested => {
            return Some("recovery is untested, which `[recovery]` would change".to_owned());
        }
        RecoveryFinding::FailsFirstTest => {
            return Some("does not recover from a stall, and was untested".to_owned());
        }
        RecoveryFinding::Moved([before, now]) => (before, text(now)),
        RecoveryFinding::FellBelow { before, fails_at } => (before, format!("fewer than {}", text(fails_at))),
    };
    Some(format!("recovery ceiling {} → {now} {}", text(before), own.new.work.recovery.as_ref()?.unit))
}

/// Such as `at 500 agents, task latency 9.81 s → 14.4 s (+47 %)`.
fn at_load_clause(at_load: &AtLoad, own: &CeilingChange) -> String {
    let load = load_name(at_load.load, own);
    match &at_load.finding {
        LoadFinding::WorseStatus => format!("at {load}, the runs no longer reach a steady state"),
        LoadFinding::Gone(metric) => format!("at {load}, {} no longer has a value", metric.spoken()),
        LoadFinding::Changes(changes) if changes.is_empty() => format!("no major change for users at {load}"),
        LoadFinding::Changes(changes) => {
            format!("at {load}, {}", changes.iter().map(phrase).collect::<Vec<String>>().join(", "))
        }
    }
}

fn phrase(change: &Change) -> String {
    let [base, new] = [change.base, change.new].map(|value| rows::number(change.metric, value, 3));
    // A percentage of a percentage would confuse.
    let ratio = Some(change.ratio()).filter(|ratio| ratio.is_finite() && change.metric.unit() != "1");
    let ratio = ratio.map(|ratio| format!(" ({})", Notation::Percent.signed(ratio))).unwrap_or_default();
    format!("{} {base} → {new}{ratio}", change.subject())
}

/// Names a load at which the topology of `own` is compared.
pub(super) fn load_name(load: ComparedLoad, own: &CeilingChange) -> String {
    match load {
        ComparedLoad::Stated(load) => stated_load(load),
        ComparedLoad::Saved(load) => format!("{} {}", number(load), own.new.unit),
        ComparedLoad::Ceiling => "the ceiling".to_owned(),
    }
}

/// Such as `500 agents`, or `2 requests/s with 10 agents (now 7)`.
pub(super) fn stated_load(load: StatedLoad) -> String {
    let now = |value: Option<String>| value.map(|value| format!(" (now {value})")).unwrap_or_default();
    let [peak, new_peak] = [load.peak_hz, load.new_peak_hz].map(|hz| hz.map(|hz| number(rounded(hz, 3))));
    let rate = peak.map(|peak| format!("{peak} requests/s{}", now(new_peak)));
    let [count, new_count] = load.agent_counts.map(|count| count.map(f64::from));
    let noun = if load.counts_users { "user" } else { "agent" };
    let agents = count.map_or(AS_NEEDED.to_owned(), |count| counted(count, noun))
        + &now((new_count != count).then(|| new_count.map_or("as needed".to_owned(), number)));
    match rate {
        Some(rate) if count.or(new_count).is_none() => rate,
        Some(rate) => format!("{rate} with {agents}"),
        None if count.or(new_count).is_none() => "the stated load".to_owned(),
        None => agents,
    }
}

/// The ceiling, or what bounds it.
fn value(saved: &SavedCeiling) -> String {
    let (good, bad) = if saved.is_needed { ("or fewer", "more than") } else { ("or more", "fewer than") };
    let good = if saved.is_projected { "or more (projected)" } else { good };
    match (saved.ceiling, saved.holds_at, saved.breaks_at) {
        (Some(ceiling), ..) if saved.is_interpolated => format!("about {}", number(ceiling)),
        (Some(ceiling), ..) if matches!(&*saved.unit, "agents" | "users") && ceiling >= 100.0 => {
            number(if saved.is_needed { ceiling.ceil() } else { ceiling.floor() })
        }
        (Some(ceiling), ..) => number(ceiling),
        (None, Some(holds_at), Some(breaks_at)) => {
            format!("{} to {}", number(holds_at.min(breaks_at)), number(holds_at.max(breaks_at)))
        }
        (None, Some(holds_at), None) => format!("{} {good}", number(holds_at)),
        (None, None, Some(breaks_at)) => format!("{bad} {}", number(breaks_at)),
        (None, None, None) => "an unknown number of".to_owned(),
    }
}

fn number(value: f64) -> String {
    with_separators(&if value.fract() == 0.0 { value.to_string() } else { significant(value, 3) })
}
