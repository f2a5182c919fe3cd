//! Words the change of a topology in one line.

use ceiling_numbers::{significant, with_separators};
use ceiling_study::analysis::Standing;
use ceiling_wording::notation::Notation;

use super::super::saved_ceilings::SavedCeiling;
use super::super::sentences::LIKELY;
use super::{CeilingChange, throughput_change};

/// A sentence states the change of the throughput if it differs from that of the ceiling by this much.
const OTHER_WORK_RATIO: f64 = 0.04;

/// A smaller change of the throughput is stated as none.
const SAME_WORK_RATIO: f64 = 0.02;

impl CeilingChange {
    /// The topology, with the values of a sweep.
    pub(in crate::report::comparison) fn label(&self) -> String {
        let SavedCeiling { topology, combination, .. } = &self.new;
        if combination.is_empty() { topology.clone() } else { format!("{topology} ({combination})") }
    }

    /// Such as `hub: 69 → 34 agents (−50 % ± 1 %); at 30 agents, hub CPU 35.0 % → 70.0 %: regressed`.
    ///
    /// What fails comes first. The verdict does not follow a ceiling that is not its cause.
    pub(in crate::report::comparison) fn sentence(&self) -> String {
        let ceiling = self.ceiling_clause();
        let standing = match self.worst_standing() {
            Standing::Regressed => ": regressed".to_owned(),
            Standing::Unproven => format!(": {LIKELY}"),
            _ if self.is_open || self.at_load.as_ref().is_some_and(|one| one.is_open) => {
                ": inconclusive".to_owned()
            }
            Standing::Within | Standing::Identical => String::new(),
        };
        let changes = match self.at_load.as_ref().filter(|_| self.worst_standing() > Standing::Identical) {
            Some(at_load) if at_load.standing > self.standing.max(Standing::Within) => {
                let noun = if self.new.is_needed { "" } else { "ceiling " };
                format!("{}{standing}; {noun}{ceiling}", at_load.clause)
            }
            Some(at_load) => format!("{ceiling}; {}{standing}", at_load.clause),
            None => ceiling + &standing,
        };
        format!("{}: {changes}", self.label())
    }

    fn ceiling_clause(&self) -> String {
        let (before, after, unit) = (self.base.text(), self.new.text(), &self.new.unit);
        let verb = if self.new.is_needed { "needs " } else { "" };
        let change = self.change.filter(|change| change.mean != 0.0).map(|change| {
            let interval =
                change.half_width.map(|half_width| format!(" ± {}", Notation::Percent.number(half_width, 1)));
            format!(" ({}{})", Notation::Percent.signed(change.mean), interval.unwrap_or_default())
        });
        let values = match change {
            None if before == after && self.new.searched().is_none() => format!("{after} {unit} in both"),
            None if before == after => format!("{after} {unit}, unchanged"),
            change => format!("{before} → {after} {unit}{}", change.unwrap_or_default()),
        };
        let flipped = self.flipped.map_or_else(String::new, |load| {
            let state = if self.is_refuted { "supported" } else { "shown to be supported" };
            format!("; {} {unit} no longer {state}", number(load))
        });
        let other =
            self.other_load.map(|load| format!("; the new load of {} {unit} is not supported", number(load)));
        let flipped = other.unwrap_or(flipped);
        let recovery = self.recovery.as_ref().map(|one| format!("; {}", one.clause)).unwrap_or_default();
        format!("{verb}{values}{}{flipped}{recovery}", self.work().unwrap_or_default())
    }

    /// The change of the throughput at the ceiling, if the ceiling itself does not show it.
    fn work(&self) -> Option<String> {
        let (of_load, of_work) = (self.change?.mean, throughput_change(&self.base, &self.new)?);
        let amount = match of_work {
            _ if of_work.abs() < SAME_WORK_RATIO && of_load > 0.0 => "no more".to_owned(),
            _ if of_work.abs() < SAME_WORK_RATIO => "as many".to_owned(),
            ..0.0 => format!("{} fewer", Notation::Percent.number(-of_work, 2)),
            _ => format!("{} more", Notation::Percent.number(of_work, 2)),
        };
        ((of_load - of_work).abs() > OTHER_WORK_RATIO).then(|| format!(", which complete {amount} tasks"))
    }
}

impl SavedCeiling {
    /// The ceiling, or what bounds it.
    fn text(&self) -> String {
        let (good, bad) = if self.is_needed { ("or fewer", "more than") } else { ("or more", "fewer than") };
        let good = if self.is_projected { "or more (projected)" } else { good };
        match (self.ceiling, self.holds_at, self.breaks_at) {
            (Some(ceiling), ..) if self.is_interpolated => format!("about {}", number(ceiling)),
            (Some(ceiling), ..) if matches!(&*self.unit, "agents" | "users") && ceiling >= 100.0 => {
                number(if self.is_needed { ceiling.ceil() } else { ceiling.floor() })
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
}

pub(in crate::report::comparison) fn number(value: f64) -> String {
    with_separators(&if value.fract() == 0.0 { value.to_string() } else { significant(value, 3) })
}
