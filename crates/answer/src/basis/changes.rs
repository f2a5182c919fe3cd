//! The ways to reach a target that fails: its fix, higher limits, and the alternatives that raise none.

mod alternatives;

use ceiling_core::metrics::{MetricKey, ResourceLoad};
use ceiling_experiment::run::ExperimentError;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::Settings;
use ceiling_search::judge::{Caveat, Flags, Judgement, NextLimit, Raise, Support};
use ceiling_search::search::what_if::{JudgedRuns, Variant};

pub use self::alternatives::SharedCache;
use super::designs::Designs;
use super::dimension::Dimension;
use super::fix::purchase::cheapest;
use super::fix::{FailingLoad, Limits, Raised, Resized};
use crate::answer::why::focus::needs_change;
use crate::answer::{Finding, mean_bill};

/// The next limit is named if it lies below this multiple of the target.
const NEXT_FACTOR_MAX: f64 = 100.0;

/// A change costs throughput from this fraction upward.
const LOST_RATIO_MIN: f64 = 0.1;

/// A target that holds gets a purchase only if that saves this fraction of the bill.
const SAVING_RATIO_MIN: f64 = 0.05;

/// What is known about a target.
pub struct ChangeRequest<'a> {
    /// The scenario at the target, with its own length and replicates.
    pub variant: &'a Variant<'a>,
    /// The finding there, with its fix.
    pub finding: &'a Finding,
    /// The utilizations that the target would need. They size the limits if it is too large to simulate.
    pub needed: &'a [ResourceLoad],
    /// A shared cache, if requests are known to repeat.
    pub cache: Option<SharedCache>,
}

/// One way to reach a target.
#[derive(Clone, Debug)]
pub struct Change {
    /// What to do.
    pub action: Action,
    /// The flags that do it.
    pub flags: Flags,
    /// What its runs have shown. It is unknown if the target is too large to simulate.
    pub reaches_target: Support,
    /// What else follows from it.
    pub consequences: Vec<Consequence>,
    /// Its runs, if it reaches the target.
    pub at_target: Option<JudgedRuns>,
}

/// What a [`Change`] does.
#[derive(Clone, Debug, PartialEq)]
#[expect(missing_docs, reason = "the comment of each variant describes its fields")]
pub enum Action {
    /// It removes the cause that `Why` names.
    Cure,
    /// It raises these limits.
    Raise(Vec<Raise>),
    /// It is the cheapest purchase, which raises or lowers these sizes.
    Buy(Vec<Raise>),
    /// It makes all limits ample.
    AmpleLimits,
    /// It runs each subagent in its parent's process.
    InProcess,
    /// It keeps cached prompts for longer.
    CacheLifetime { minutes: u32 },
    /// It lengthens a lease.
    Lease,
    /// It routes each call to a replica that has its prefix.
    PrefixAffinity,
    /// It sends the calls that one model rejects to another. A recording has no latency for that one.
    Fallback { from: String, to: String, is_latency_assumed: bool },
    /// It gives work to any idle agent.
    LateBinding,
    /// It uses another topology, which may lack limits that the one in use has.
    Topology { name: String, has_unlimited_cores: bool, has_unlimited_database: bool },
    /// It shares outcomes through a cache.
    SharedCache,
}

/// What a reader must know about a [`Change`], besides whether it reaches the target.
#[derive(Clone, Debug)]
pub enum Consequence {
    /// The runs with it still fail.
    StillFails(Box<Judgement>),
    /// The runs have no deadlock, but cannot rule one out.
    NoDeadlockSeen(Caveat),
    /// Closed-loop clients complete this fraction less work than without it.
    Slower(f64),
    /// The first limit that it leaves as it is.
    NextLimit(NextLimit),
}

impl<'a> ChangeRequest<'a> {
    /// Whether the known limits fail at the target, or may.
    pub fn is_needed(&self) -> bool {
        let answer = self.finding.answer();
        match &answer.judgement {
            Some(judgement) => answer.verdict == Support::Unsupported || needs_change(judgement),
            None => answer.verdict != Support::Supported,
        }
    }

    /// The answer's fix, if it has one, and the higher limits, unless that fix raises them.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn fixes(&self) -> Result<Vec<Change>, ExperimentError> {
        let Some(failing) = self.simulated()? else { return Ok(Vec::from_iter(self.estimate())) };
        if failing.holds(&failing.variant)? {
            return Ok(Vec::new());
        }
        let mut changes = Vec::new();
        let fix = self.finding.basis().fix.as_ref();
        if let Some(fix) = fix {
            let action = if fix.raises.is_empty() { Action::Cure } else { Action::Raise(fix.raises.clone()) };
            changes.push(self.confirmed(&failing, action, fix.flags.clone(), self.variant)?);
        }
        if fix.is_none_or(|fix| fix.raises.is_empty()) {
            // The fix may itself be a higher limit.
            let is_relevant = |change: &Change| fix.is_none() || change.action != Action::AmpleLimits;
            changes.extend(self.higher_limits(&failing)?.filter(is_relevant));
        }
        Ok(changes)
    }

    /// The cheapest sizes with which the target holds, if any pool has a price. If it holds as it is, they must save money.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn purchase(&self) -> Result<Option<Change>, ExperimentError> {
        let has_prices = self.variant.original().scenario.pools().have_prices();
        let Some(load) = has_prices.then(|| self.simulated()).transpose()?.flatten() else { return Ok(None) };
        let holds = load.holds(&load.variant)?;
        let raised: Vec<Resized> = match (!holds).then(|| Limits::least(&load)).transpose()? {
            None => Vec::new(),
            Some(Raised::Enough(changes)) => changes,
            Some(_) => return Ok(None),
        };
        let Some((flags, sizes)) = cheapest(&load, &raised)?.filter(|(_, sizes)| !sizes.is_empty()) else {
            return Ok(None);
        };
        let change = self.confirmed(&load, Action::Buy(sizes), load.with_length(flags), self.variant)?;
        let [before, after] =
            [Some(&load.unchanged), change.at_target.as_ref()].map(|done| mean_bill(&done?.runs));
        let saves = before.zip(after).is_some_and(|(before, after)| {
            before.cost_of_machines() - after.cost_of_machines()
                >= SAVING_RATIO_MIN * before.cost_per_day().unwrap_or(0.0)
        });
        Ok((!holds || saves).then_some(change))
    }

    /// The changes that raise no limit. The `designs` rule out topologies that are far too small.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn alternatives(&self, designs: Option<&Designs>) -> Result<Vec<Change>, ExperimentError> {
        match self.simulated()? {
            Some(failing) if !failing.holds(&failing.variant)? => {
                alternatives::tried(self, &failing, designs)
            }
            _ => Ok(Vec::new()),
        }
    }

    /// The runs at the target, unless it is too large.
    fn simulated(&self) -> Result<Option<FailingLoad<'a>>, ExperimentError> {
        Ok(FailingLoad::of(self.variant)?.filter(|one| !one.unchanged.is_over_budget()))
    }

    fn estimate(&self) -> Option<Change> {
        let (flags, raises) =
            Some(Limits::estimated(self.variant, self.needed)).filter(|one| !one.1.is_empty())?;
        let consequences = Vec::from_iter(self.next_limit(&raises).map(Consequence::NextLimit));
        Some(Change { consequences, ..Change::new(Action::Raise(raises), flags, Support::Unknown) })
    }

    fn higher_limits(&self, failing: &FailingLoad<'_>) -> Result<Option<Change>, ExperimentError> {
        Ok(match Limits::least(failing)? {
            Raised::Enough(changes) => {
                let (flags, raises) = failing.flags_of(&changes);
                Some(self.confirmed(
                    failing,
                    Action::Raise(raises),
                    failing.with_length(flags),
                    self.variant,
                )?)
            }
            Raised::Unmet(judgement) => Some(Change {
                consequences: vec![Consequence::StillFails(judgement)],
                ..Change::new(Action::AmpleLimits, Flags::default(), Support::Unsupported)
            }),
            Raised::Nothing => None,
        })
    }

    /// A change with whose `flags` the `variant` holds.
    fn confirmed(
        &self,
        failing: &FailingLoad<'_>,
        action: Action,
        flags: Flags,
        variant: &Variant<'_>,
    ) -> Result<Change, ExperimentError> {
        let at_target = failing.run(&variant.with_flags(&flags))?;
        let mut consequences = Vec::new();
        if let Some(done) = &at_target {
            let unseen = done.judgement.caveats.iter().find(|one| matches!(one, Caveat::NoDeadlockSeen(_)));
            consequences.extend(unseen.cloned().map(Consequence::NoDeadlockSeen));
            consequences.extend(lost_ratio(&failing.unchanged, done).map(Consequence::Slower));
        }
        if let Action::Raise(raises) = &action {
            consequences.extend(self.next_limit(raises).map(Consequence::NextLimit));
        }
        Ok(Change { consequences, at_target, ..Change::new(action, flags, Support::Supported) })
    }

    /// The first of the answer's next limits that is not raised. It follows from utilizations, so it is unknown with another requirement.
    fn next_limit(&self, raises: &[Raise]) -> Option<NextLimit> {
        let loaded = self.variant.loaded().filter(|loaded| loaded.scenario.ceiling.is_of_utilizations())?;
        let cell = self.variant.cell();
        let is_raised = |resource: &ResourceLoad| {
            let key = Dimension::of(loaded, cell, resource).map(|one| loaded.file.keys().flag_key(&one.key));
            raises.iter().any(|raise| Some(&raise.key) == key.as_ref())
        };
        let target_hz = loaded.scenario.unqueued().rate_hz(cell.agent_count);
        let next = self.finding.next_limits().iter().find(|one| !is_raised(&one.resource));
        next.filter(|next| next.throughput_hz <= NEXT_FACTOR_MAX * target_hz).cloned()
    }
}

impl Change {
    fn new(action: Action, flags: Flags, reaches_target: Support) -> Change {
        Change { action, flags, reaches_target, consequences: Vec::new(), at_target: None }
    }

    /// The name of the other topology that it uses.
    pub fn topology(&self) -> Option<&str> {
        if let Action::Topology { name, .. } = &self.action { Some(name) } else { None }
    }

    /// The sizes that it changes, if that is all that it does.
    pub fn raises(&self) -> Option<&[Raise]> {
        if let Action::Raise(raises) | Action::Buy(raises) = &self.action { Some(raises) } else { None }
    }

    /// Its flags as overrides.
    pub fn settings(&self) -> Settings {
        self.flags.overrides()
    }
}

/// The fraction less work that closed-loop clients complete in the `changed` runs, if that is notable.
fn lost_ratio(unchanged: &JudgedRuns, changed: &JudgedRuns) -> Option<f64> {
    let ratio = 1.0 - changed.mean(MetricKey::Throughput)? / unchanged.mean(MetricKey::Throughput)?;
    let is_closed = matches!(changed.scenario.workload.arrivals, ArrivalPlan::Closed { .. });
    (is_closed && ratio >= LOST_RATIO_MIN).then_some(ratio)
}
