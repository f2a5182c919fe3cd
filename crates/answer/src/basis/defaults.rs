//! Finds the defaults that decide an answer, and constant durations that do.
//!
//! Most defaults move nothing. So they are first changed in groups, and only a group with an effect is divided.

use ceiling_core::metrics::{MetricKey, ResourceKind};
use ceiling_experiment::run::original::Text;
use ceiling_experiment::run::{ExperimentError, RunResult, fullest_resource, judged_estimate};
use ceiling_numbers::with_separators;
use ceiling_scenario::{Input, InputKind};
use ceiling_search::judge::{DecidingDefault, Effect};
use ceiling_search::search::what_if::{Edit, Effort, Part, Searched, Variant};

use super::effect::{DECIDING_RATIO, Headlines};
use super::plausible::{self, Direction};
use super::subject::Subject;

/// No defaults are sought if the shortest run that resembles the scenario takes more than this multiple of the wanted events.
const OVERRUN_FACTOR_MAX: f64 = 50.0;

/// Agents that share nothing, and reuse less than this from their own memory, need no longer runs than those without any.
const REUSE_RATIO_MIN: f64 = 0.05;

/// A group is divided from this effect upward. It is below a deciding one, because short runs are noisy.
const GROUP_EFFECT_MIN: f64 = 0.07;

/// The largest effects are measured again, with another seed and this multiple of the events.
const CONFIRMED_COUNT_MAX: usize = 4;
const CONFIRMING_FACTOR: f64 = 3.0;

/// At most this many constants are spread one by one.
const CONSTANT_COUNT_MAX: usize = 16;

/// Short runs with a run of the unchanged scenario.
struct Pairs<'a> {
    subject: &'a Subject<'a>,
    headlines: &'a Headlines,
    effort: Effort,
    base: RunResult,
}

/// A default with the direction that gave it its effect.
struct Candidate<'a> {
    input: &'a Input,
    direction: Direction,
    effect: f64,
}

impl Subject<'_> {
    /// The defaults that decide, and the key of a constant duration that does.
    pub(super) fn deciding_values(&self) -> Result<(Vec<DecidingDefault>, Option<String>), ExperimentError> {
        let scenario = &self.loaded.scenario;
        // A recording states everything but the CPU times.
        let is_of_cpu = fullest_resource(self.nearest.runs).is_some_and(|resource| {
            matches!(resource.kind, ResourceKind::Coordinator | ResourceKind::Store | ResourceKind::Inbox)
        });
        if scenario.recording.is_some() && !(is_of_cpu && self.ceiling.is_some()) {
            return Ok((Vec::new(), None));
        }
        let shares = !scenario.topologies[self.topology].learning.description().is_baseline;
        let reuses = judged_estimate(self.nearest.runs, MetricKey::Reuse)
            .is_some_and(|reuse| shares || reuse.mean >= REUSE_RATIO_MIN);
        let part = if reuses { Part::DefaultWithReuse } else { Part::Default };
        let event_count = self.budget.of(part);
        let headlines = Headlines::of(self);
        let Some(pairs) = Pairs::of(self, &headlines, event_count, 0)? else { return Ok((Vec::new(), None)) };
        let defaults = self.defaults();
        let is_open = |input: &&Input| plausible::is_open(input, &self.loaded.file);
        let mut candidates = pairs.candidates(defaults.iter().filter(is_open).collect())?;
        let constants = self.constants(&defaults);
        let mut constant = pairs.overturning(&constants)?;
        if candidates.is_empty() && constant.is_none() {
            return Ok((Vec::new(), None));
        }
        if let Some(longer) = Pairs::of(self, &headlines, CONFIRMING_FACTOR * event_count, 1)? {
            let large_count = candidates.iter().filter(|one| one.effect >= Effect::LARGE_RATIO).count();
            candidates.truncate(CONFIRMED_COUNT_MAX.max(large_count));
            for candidate in &mut candidates {
                candidate.effect = longer.effect(&[candidate.input], candidate.direction)?.unwrap_or(0.0);
            }
            constant = if constant.is_some() { longer.overturning(&constants)? } else { None };
        }
        candidates.retain(|candidate| candidate.effect >= DECIDING_RATIO);
        let all = candidates.iter().map(|Candidate { input, effect, .. }| DecidingDefault {
            key: input.key.clone(),
            value: described(input, &defaults),
            effect: *effect,
        });
        Ok((DecidingDefault::named(all), constant))
    }

    /// The steady load that is nearest to the ceiling, with other values of defaults.
    fn with_defaults(&self, assignments: &[String]) -> Variant<'_> {
        self.variant_at(self.nearest, assignments).in_text(Text::Resolved).edited(Edit::AsSearched)
    }

    /// The defaults of the topology, except one that a search varies or that has a range.
    fn defaults(&self) -> Vec<Input> {
        let last = |key: &str| key.rsplit('.').next().map(str::to_owned);
        let mut all = self.original.sweep().defaults(self.loaded, self.topology);
        if let Searched::Load(varied) | Searched::Need(varied, _) = self.searched {
            all.retain(|input| last(&input.key) != last(&varied.key));
        }
        let is_within = |key: &str, table: &str| {
            key.strip_prefix(table).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
        };
        all.retain(|input| self.loaded.file.range.iter().all(|range| !is_within(&range.key, &input.key)));
        all
    }

    /// The constant durations that may keep agents in step.
    fn constants(&self, defaults: &[Input]) -> Vec<Input> {
        let stated = self.original.sweep().stated(self.loaded, self.topology);
        stated.into_iter().chain(defaults.iter().cloned()).filter(|input| input.spread().is_some()).collect()
    }
}

impl<'a> Pairs<'a> {
    fn of(
        subject: &'a Subject<'a>,
        headlines: &'a Headlines,
        event_count: f64,
        replicate: u32,
    ) -> Result<Option<Self>, ExperimentError> {
        let unchanged = subject.with_defaults(&[]);
        let short = unchanged.shortened(subject.nearest.runs, event_count, replicate);
        let Some(short) = short.filter(|short| short.event_count <= OVERRUN_FACTOR_MAX * event_count) else {
            return Ok(None);
        };
        Ok(unchanged.run_once(&short.effort)?.map(|base| Pairs {
            subject,
            headlines,
            effort: short.effort,
            base,
        }))
    }

    /// The defaults that may decide, the largest effect first.
    fn candidates<'i>(&self, mut defaults: Vec<&'i Input>) -> Result<Vec<Candidate<'i>>, ExperimentError> {
        defaults.sort_by_key(|input| group(input));
        let mut found: Vec<Candidate<'i>> = Vec::new();
        for inputs in defaults.chunk_by(|one, other| group(one) == group(other)) {
            self.divide(inputs, Direction::Higher, &mut found)?;
            let is_open = |input: &&Input| found.iter().all(|known| known.input.key != input.key);
            let rest: Vec<&Input> = inputs.iter().copied().filter(is_open).collect();
            self.divide(&rest, Direction::Lower, &mut found)?;
        }
        found.sort_by(|one, other| other.effect.total_cmp(&one.effect));
        Ok(found)
    }

    fn divide<'i>(
        &self,
        inputs: &[&'i Input],
        direction: Direction,
        found: &mut Vec<Candidate<'i>>,
    ) -> Result<(), ExperimentError> {
        match (inputs, self.effect(inputs, direction)?) {
            (_, Some(effect)) if effect < GROUP_EFFECT_MIN => (),
            ([input], effect) => found.extend(effect.map(|effect| Candidate { input, direction, effect })),
            _ => {
                let (first, second) = inputs.split_at(inputs.len() / 2);
                self.divide(first, direction, found)?;
                self.divide(second, direction, found)?;
            }
        }
        Ok(())
    }

    /// The effect of other values of `inputs`. Returns `None` if the scenario does not allow those values.
    fn effect(&self, inputs: &[&Input], direction: Direction) -> Result<Option<f64>, ExperimentError> {
        let assignments = inputs.iter().filter_map(|input| plausible::other_value(input, direction));
        self.effect_of(&assignments.collect::<Vec<_>>())
    }

    fn effect_of(&self, assignments: &[String]) -> Result<Option<f64>, ExperimentError> {
        if assignments.is_empty() {
            return Ok(Some(0.0));
        }
        let run = self.subject.with_defaults(assignments).run_once(&self.effort)?;
        Ok(run.map(|run| self.headlines.effect(&self.base, &run)))
    }

    /// The key among the `constants` whose spread alone moves the answer most, if a spread in all of them overturns it.
    fn overturning(&self, constants: &[Input]) -> Result<Option<String>, ExperimentError> {
        let effect =
            |inputs: &[Input]| self.effect_of(&inputs.iter().filter_map(Input::spread).collect::<Vec<_>>());
        if effect(constants)? < Some(Effect::LARGE_RATIO) {
            return Ok(None);
        }
        let mut largest = (None, None);
        for input in constants.iter().take(CONSTANT_COUNT_MAX) {
            let own = effect(std::slice::from_ref(input))?;
            if own > largest.0 {
                largest = (own, Some(input.key.clone()));
            }
        }
        Ok(largest.1)
    }
}

/// The value of `input` for a sentence. A popularity means nothing without the size of its catalog, if that is a default too.
fn described(input: &Input, defaults: &[Input]) -> String {
    let size = defaults.iter().find(|one| one.key == "workload.problems.count");
    match size.filter(|_| input.key == "workload.problems.popularity") {
        Some(size) => {
            format!("{}, in a default catalog of {} problems", input.value(), with_separators(&size.text))
        }
        None => input.value(),
    }
}

/// The defaults of a group act in the same direction, so their effects do not cancel. A longer step lowers the load that a
/// longer CPU time raises. A longer history is a longer CPU time, unlike any other count.
fn group(input: &Input) -> (InputKind, bool) {
    if plausible::is_key(input, "result.history") {
        return (InputKind::Duration, false);
    }
    let is_of_work = ["workload.", "model", "body"].iter().any(|table| input.path.starts_with(table));
    (input.kind, is_of_work && input.kind != InputKind::Size)
}
