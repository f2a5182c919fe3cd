//! Judges how the ceiling and the verdicts of a topology have changed.

use ceiling_experiment::analysis::Estimate;
use ceiling_search::judge::Support;

use super::at_load::{AtLoad, ComparedLoad};
use super::common_load::CommonLoad;
use super::recovery_change::RecoveryChange;
use super::saved_ceilings::{Command, SavedCeiling, SavedCeilings, Variable};
use crate::{Decision, Gate, Harm, Standing};

/// The largest error of the change between ceilings with two digits.
const INTERPOLATED_ERROR_RATIO: f64 = 0.1;

/// One more agent always counts if fewer than this many were needed.
const STEP_COUNT_MIN: f64 = 3.0;

/// A plan does not save its replicates. Its search has about this many.
const PLAN_REPLICATE_COUNT: usize = 10;

/// Faster tasks explain fewer agents if the latency has fallen by this fraction of what the agents have.
const EXPLAINED_RATIO: f64 = 0.5;

/// The change of one topology.
#[derive(Clone, Debug)]
pub struct CeilingChange {
    /// The name of the new results.
    pub study: String,
    /// The baseline's ceiling.
    pub base: SavedCeiling,
    /// The new ceiling.
    pub new: SavedCeiling,
    /// The factor by which the load and its agents have grown, if the baseline's need is judged as that many times larger.
    pub growth_factor: Option<f64>,
    /// The relative change beyond that growth, if both sides have an estimate.
    pub change: Option<Estimate>,
    /// The loss, if it has an interval.
    pub harm: Option<Harm>,
    /// The first load that was supported, and no longer is.
    pub flipped: Option<f64>,
    /// Whether its verdict is now "no" instead of "unknown".
    pub is_refuted: bool,
    /// A load of only the new results, which they do not support.
    pub other_load: Option<f64>,
    /// Whether the requirements no longer hold, with a higher rate or other agents than in the baseline.
    pub fails_as_changed: bool,
    /// The common load.
    pub load: Option<ComparedLoad>,
    /// The changes there, or at a load where they are worse.
    pub at_load: Option<AtLoad>,
    /// The change of the recovery ceiling.
    pub recovery: Option<RecoveryChange>,
    /// The standing of the ceiling and the verdicts.
    pub standing: Standing,
    /// Whether the results leave room for a regression.
    pub is_open: bool,
}

impl CeilingChange {
    /// Compares two ceilings of one topology, from the two `results`. Returns `None` if they count different things.
    pub(super) fn of(
        results: [&SavedCeilings; 2],
        sides: [&SavedCeiling; 2],
        gate: &Gate,
    ) -> Option<CeilingChange> {
        // A search over a key that finds no crossing cannot tell a need from a ceiling.
        let may_be_either = sides.iter().any(|side| side.holds_at.zip(side.breaks_at).is_none())
            && sides[1].unit.contains(['.', ' ']);
        if !sides[0].has_unit_of(sides[1]) || sides[0].is_needed != sides[1].is_needed && !may_be_either {
            return None;
        }
        let is_needed = sides.iter().any(|side| side.is_needed);
        let [base, new] = sides.map(|side| SavedCeiling { is_needed, ..side.clone() });
        let states_counts = !results[1].has_agents_as_needed;
        let grown = results[1].growth_factor.and_then(|factor| base.grown(factor, states_counts));
        let growth_factor = results[1].growth_factor.filter(|_| grown.is_some());
        let base = grown.unwrap_or(base);
        let threshold = gate.increase_max;
        let change = relative_change(&base, &new, results[0].seed == results[1].seed);
        let harm = change
            .filter(|change| change.half_width.is_some() && base != new && !is_one_step(&base, &new))
            .map(|change| Harm {
                size: Estimate { mean: loss(&base, &new, change.mean), ..change },
                allowed: threshold,
            });
        let recovery =
            RecoveryChange::of(&base, &new, threshold).filter(|_| results[0].requirements.is_some());
        // The metrics of runs show a harm themselves, and their only count may be undecided by chance.
        let has_regressed = results[1].command != Command::Run && has_lost_all(&base, &new)
            || recovery.as_ref().is_some_and(|one| one.has_regressed);
        Some(CeilingChange {
            study: results[1].name.clone(),
            standing: if has_regressed {
                Standing::Regressed
            } else {
                standing(&base, &new, harm, threshold)
            },
            is_open: base != new
                && harm.is_none_or(|harm| harm.decision(1) != Decision::Passes)
                && is_open(&base, &new, change, threshold)
                || recovery.as_ref().is_some_and(|one| one.is_open),
            base,
            new,
            growth_factor,
            change,
            harm,
            flipped: None,
            is_refuted: false,
            other_load: None,
            fails_as_changed: false,
            load: None,
            at_load: None,
            recovery,
        })
    }

    /// Judges the loads that the baseline supports. The runs of the comparison replace the stored verdict at the `common` load.
    pub(super) fn judge_loads(&mut self, common: Option<&CommonLoad>) {
        let simulated = common.and_then(|load| load.value.zip(load.supports));
        let verdict_at =
            |load: f64| simulated.filter(|(value, _)| *value == load).map(|(_, supports)| supports[1]);
        let supported =
            self.base.supported.iter().copied().filter(|load| verdict_at(*load) != Some(Support::Supported));
        let mut lost = supported
            .filter(|load| self.new.unsupported.contains(load) || self.new.unconfirmed.contains(load));
        let of_stored =
            lost.clone().find(|load| self.new.unsupported.contains(load) && verdict_at(*load).is_none());
        let of_common =
            simulated.filter(|(_, supports)| *supports == [Support::Supported, Support::Unsupported]);
        let refuted = of_stored.or(of_common.map(|(value, _)| value));
        self.flipped = refuted.or(lost.next());
        self.is_refuted = refuted.is_some();
        let is_lost = |load: &CommonLoad| load.supports == Some([Support::Supported, Support::Unsupported]);
        self.fails_as_changed = common.is_some_and(|load| load.value.is_none() && is_lost(load));
        if self.fails_as_changed {
            self.standing = Standing::Regressed;
        }
        // Faster agents are more load, so that count is not the load that the baseline has supported.
        if self.flipped.is_some() && !self.has_fewer_but_faster_agents() {
            self.is_open = true;
            self.standing =
                self.standing.max(if self.is_refuted { Standing::Regressed } else { Standing::Within });
        }
    }

    /// Judges new results that support none of their own loads, which are others than those of the baseline.
    pub(super) fn judge_other_loads(&mut self, fails: bool) {
        if self.flipped.is_none() && !self.base.supported.is_empty() && self.new.supported.is_empty() {
            let is_other =
                |load: &f64| !self.base.supported.contains(load) && !self.base.unsupported.contains(load);
            self.other_load = self.new.unsupported.iter().copied().find(is_other);
        }
        if self.other_load.is_some() {
            self.is_open = true;
            self.standing = self.standing.max(if fails { Standing::Regressed } else { Standing::Within });
        }
    }

    /// Judges agents that are the load, and have grown from the first of `counts` to the second.
    pub(super) fn judge_own_counts(&mut self, counts: [u32; 2]) {
        let [before, after] = counts.map(f64::from);
        let upper = self.new.searched().map(|ceiling| ceiling + self.new.half_width.unwrap_or(0.0));
        let has_outgrown = self.base.searched().or(self.base.holds_at) >= Some(before)
            && upper.is_some_and(|end| end < after);
        if has_outgrown && !self.new.is_needed && self.new.variable == Variable::Count {
            self.other_load = Some(after);
            self.standing = Standing::Regressed;
        }
    }

    fn has_fewer_but_faster_agents(&self) -> bool {
        let fall = self.change.filter(|change| -change.mean > change.half_width.unwrap_or(0.0));
        self.base.variable == Variable::Count
            && fall.is_some_and(|change| are_faster(&self.base, &self.new, -change.mean))
    }

    /// The mean latencies at both ceilings, if clearly more agents complete no more work. Their tasks are then slower.
    pub(super) fn latencies_of_slower_tasks(&self, threshold: f64) -> Option<[f64; 2]> {
        let gain = throughput_change(&self.base, &self.new)?;
        let latencies_s = [self.base.work.latency_s?, self.new.work.latency_s?];
        (gain <= threshold && self.change?.mean - gain > 2.0 * threshold).then_some(latencies_s)
    }

    /// The relative change of the throughput at the ceiling.
    pub fn throughput_change(&self) -> Option<f64> {
        throughput_change(&self.base, &self.new)
    }

    /// The standing of the ceiling together with that of the changes at a load.
    pub fn worst_standing(&self) -> Standing {
        self.at_load.iter().map(|at_load| at_load.standing).fold(self.standing, Standing::max)
    }
}

/// Replicates with the same seed have the same work, so their crossings are paired.
fn relative_change(base: &SavedCeiling, new: &SavedCeiling, is_paired: bool) -> Option<Estimate> {
    let (before, after) = (base.searched().filter(|ceiling| *ceiling > 0.0)?, new.searched()?);
    let pairs: Vec<(f64, f64)> = new.crossings.iter().copied().zip(base.crossings.iter().copied()).collect();
    let paired = Estimate::of_ratio(&pairs).filter(|_| is_paired).and_then(|ratio| ratio.half_width);
    let unpaired = base
        .half_width
        .zip(new.half_width)
        .map(|(one, other)| libm::hypot(one * after / before, other) / before);
    let half_width = paired.into_iter().chain(unpaired).reduce(f64::min);
    let count = if pairs.is_empty() { PLAN_REPLICATE_COUNT } else { pairs.len() };
    Some(Estimate { mean: after / before - 1.0, half_width, count })
}

fn throughput_change(base: &SavedCeiling, new: &SavedCeiling) -> Option<f64> {
    Some(new.work.throughput_hz? / base.work.throughput_hz.filter(|hz| *hz > 0.0)? - 1.0)
}

/// The relative loss of a ceiling that has changed by the fraction `change`.
///
/// The agents and their work must both hold: slower tasks let more agents share a weaker hub. Only faster tasks excuse
/// fewer agents, because those then complete as much.
fn loss(base: &SavedCeiling, new: &SavedCeiling, change: f64) -> f64 {
    let of_load = if new.is_needed { change } else { -change };
    let Some(of_work) = throughput_change(base, new).map(|change| -change) else { return of_load };
    // Only fewer agents or slower tasks can lower the throughput. The rest is noise of the search's short runs.
    let of_work = saved_time(base, new).map_or(of_work, |saved| of_work.min(of_load + (-saved).max(0.0)));
    if are_faster(base, new, of_load) { of_work } else { of_work.max(of_load) }
}

/// Whether faster tasks explain that the agents have fallen by the fraction `fall`.
fn are_faster(base: &SavedCeiling, new: &SavedCeiling, fall: f64) -> bool {
    saved_time(base, new) >= Some(EXPLAINED_RATIO * fall)
}

/// The fraction by which the latency at the ceiling has fallen.
fn saved_time(base: &SavedCeiling, new: &SavedCeiling) -> Option<f64> {
    Some(1.0 - new.work.latency_s? / base.work.latency_s?)
}

fn standing(base: &SavedCeiling, new: &SavedCeiling, harm: Option<Harm>, threshold: f64) -> Standing {
    let exceeds = |ends: Option<(f64, f64)>, allowed| {
        ends.is_some_and(|(before, after)| loss(base, new, after / before - 1.0) > allowed)
    };
    match harm {
        _ if base == new => Standing::Identical,
        _ if is_one_step(base, new) => Standing::Within,
        Some(harm) if !harm.is_likely() => Standing::Within,
        Some(harm) if harm.size.half_width >= Some(harm.size.mean) => Standing::Unproven,
        Some(_) => Standing::Regressed,
        // Without an interval, the bounds or a large change can show a loss.
        None if exceeds(
            base.searched().or(base.holds_at).zip(new.searched().or(new.breaks_at)),
            threshold,
        ) || exceeds(base.ceiling.zip(new.ceiling), threshold + INTERPOLATED_ERROR_RATIO) =>
        {
            Standing::Regressed
        }
        None => Standing::Within,
    }
}

/// Whether a need has moved from one whole number to the next. The smallest change can cause that, so the metrics decide.
fn is_one_step(base: &SavedCeiling, new: &SavedCeiling) -> bool {
    let is_step = |(before, after): (f64, f64)| before >= STEP_COUNT_MIN && after == before + 1.0;
    base.is_needed
        && base.variable == Variable::Count
        && base.searched().zip(new.searched()).is_some_and(is_step)
}

/// Whether no load is known to work any more, although none has been refuted.
fn has_lost_all(base: &SavedCeiling, new: &SavedCeiling) -> bool {
    let has_load = |one: &SavedCeiling| one.ceiling.or(one.holds_at).is_some();
    has_load(base) && !has_load(new) && new.unsupported.is_empty() && base.supported.is_empty()
}

/// Whether a loss beyond the `threshold` may hide in the interval of the change, or between the bounds of the ceilings.
fn is_open(base: &SavedCeiling, new: &SavedCeiling, change: Option<Estimate>, threshold: f64) -> bool {
    if let Some(change) = change {
        return loss(base, new, change.mean) + change.half_width.unwrap_or(0.0) > threshold;
    }
    let bounds = |one: &SavedCeiling| (one.ceiling, one.holds_at, one.breaks_at);
    let has_end = new.ceiling.or(new.breaks_at).is_some();
    let may_have_fallen = match (base.searched().or(base.breaks_at), new.searched().or(new.holds_at)) {
        (Some(best), Some(worst)) => loss(base, new, worst / best - 1.0) > threshold,
        (None, _) => has_end,
        (Some(_), None) => true,
    };
    base.ceiling.or(base.holds_at).is_some() && bounds(base) != bounds(new) && may_have_fallen
}
