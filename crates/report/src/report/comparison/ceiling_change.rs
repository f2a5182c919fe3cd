//! Judges how the ceiling and the verdicts of a topology have changed.

use ceiling_numbers::{significant, with_separators};
use ceiling_study::analysis::{Estimate, Standing};
use ceiling_wording::notation::Notation;

use super::saved_ceilings::{SavedCeiling, SavedCeilings};

/// The change of one topology.
#[derive(Clone, Debug)]
pub struct CeilingChange {
    pub(super) study: String,
    pub(super) base: SavedCeiling,
    pub(super) new: SavedCeiling,
    /// The relative change, if both sides have an estimate.
    pub(super) change: Option<Estimate>,
    /// The first load that was supported, and no longer is.
    pub(super) flipped: Option<f64>,
    pub(super) standing: Standing,
}

impl CeilingChange {
    /// Compares the topologies that both sides have, and about which either says anything. A ceiling may get worse by the
    /// fraction `threshold`.
    pub fn all(base: &SavedCeilings, new: &SavedCeilings, threshold: f64) -> Vec<CeilingChange> {
        let of_new = |own: &SavedCeiling| {
            let is_same = |one: &&SavedCeiling| {
                (&one.topology, &one.combination, &one.unit, one.is_needed)
                    == (&own.topology, &own.combination, &own.unit, own.is_needed)
            };
            let before = base.all.iter().find(is_same)?;
            let change = relative_change(before, own, base.seed == new.seed);
            let flipped = before
                .supported
                .iter()
                .copied()
                .find(|load| own.unsupported.contains(load) || own.unconfirmed.contains(load));
            let standing = if flipped.is_some() {
                Standing::Regressed
            } else {
                standing(before, own, change, threshold)
            };
            Some(CeilingChange {
                study: new.name.clone(),
                base: before.clone(),
                new: own.clone(),
                change,
                flipped,
                standing,
            })
        };
        new.all.iter().filter_map(of_new).collect()
    }

    /// The topology, with the values of a sweep.
    pub(super) fn label(&self) -> String {
        let SavedCeiling { topology, combination, .. } = &self.new;
        if combination.is_empty() { topology.clone() } else { format!("{topology} ({combination})") }
    }

    /// Such as `hub: 69 → 34 agents (−50 ± 1 %): regressed`.
    pub(super) fn sentence(&self) -> String {
        let (before, after, unit) = (self.base.text(), self.new.text(), &self.new.unit);
        let verb = if self.new.is_needed { "needs " } else { "" };
        let change = self.change.filter(|change| change.mean != 0.0).map(|change| {
            let interval =
                change.half_width.map(|half_width| format!(" ± {}", Notation::Percent.number(half_width, 1)));
            format!(" ({}{})", Notation::Percent.signed(change.mean), interval.unwrap_or_default())
        });
        let values = match change {
            None if before == after && self.new.ceiling.is_none() => format!("{after} {unit} in both"),
            None if before == after => format!("{after} {unit}, unchanged"),
            change => format!("{before} → {after} {unit}{}", change.unwrap_or_default()),
        };
        let flipped = self
            .flipped
            .map(|load| format!("; {} {unit} no longer supported", number(load)))
            .unwrap_or_default();
        let standing = match self.standing {
            Standing::Regressed => ": regressed",
            Standing::Unproven => ": inconclusive",
            Standing::Within | Standing::Identical => "",
        };
        format!("{}: {verb}{values}{flipped}{standing}", self.label())
    }
}

/// Replicates with the same seed have the same work, so their crossings are paired.
fn relative_change(base: &SavedCeiling, new: &SavedCeiling, is_paired: bool) -> Option<Estimate> {
    let (before, after) = (base.ceiling.filter(|ceiling| *ceiling > 0.0)?, new.ceiling?);
    let pairs: Vec<(f64, f64)> = new.crossings.iter().copied().zip(base.crossings.iter().copied()).collect();
    let paired = Estimate::of_ratio(&pairs).filter(|_| is_paired).and_then(|ratio| ratio.half_width);
    let unpaired = base
        .half_width
        .zip(new.half_width)
        .map(|(one, other)| libm::hypot(one * after / before, other) / before);
    let half_width = paired.into_iter().chain(unpaired).reduce(f64::min);
    Some(Estimate { half_width, ..Estimate::of(&[after / before - 1.0])? })
}

fn standing(base: &SavedCeiling, new: &SavedCeiling, change: Option<Estimate>, threshold: f64) -> Standing {
    let loss = |ratio: f64| if new.is_needed { ratio } else { -ratio };
    match (change, base.ceiling.or(base.holds_at), new.ceiling.or(new.breaks_at)) {
        _ if base == new => Standing::Identical,
        (Some(change), ..) if loss(change.mean) <= threshold => Standing::Within,
        (Some(change), ..) if change.half_width.is_some_and(|noise| noise >= loss(change.mean)) => {
            Standing::Unproven
        }
        (Some(_), ..) => Standing::Regressed,
        // Without an estimate, only the bounds can show a loss.
        (None, Some(before), Some(after)) if loss(after / before - 1.0) > threshold => Standing::Regressed,
        // No load is known to work any more.
        (None, Some(_), _)
            if new.ceiling.or(new.holds_at).is_none()
                && new.unsupported.is_empty()
                && base.supported.is_empty() =>
        {
            Standing::Regressed
        }
        (None, Some(_), _)
            if base.supported.iter().any(|load| !new.supported.contains(load))
                && base.unsupported == new.unsupported
                && new.ceiling.is_none() =>
        {
            Standing::Unproven
        }
        // The baseline's ceiling may have been anywhere up to its first unsupported load.
        (None, Some(_), Some(after))
            if base.ceiling.is_none()
                && (new.ceiling.is_some() || base.breaks_at != new.breaks_at)
                && base.breaks_at.is_none_or(|before| loss(after / before - 1.0) > threshold) =>
        {
            Standing::Unproven
        }
        (None, ..) => Standing::Within,
    }
}

impl SavedCeiling {
    /// The ceiling, or what bounds it.
    fn text(&self) -> String {
        let (good, bad) = if self.is_needed { ("or fewer", "more than") } else { ("or more", "fewer than") };
        let good = if self.is_projected { "or more (projected)" } else { good };
        match (self.ceiling, self.holds_at, self.breaks_at) {
            (Some(ceiling), ..) if matches!(&*self.unit, "agents" | "users") && ceiling >= 10.0 => {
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

fn number(value: f64) -> String {
    with_separators(&if value.fract() == 0.0 { value.to_string() } else { significant(value, 3) })
}
