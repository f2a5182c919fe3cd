//! Settles the next limits of `find` and `plan`: removes what the search sizes, and confirms the rest by runs if those are cheap.

mod next_limit;

use ceiling_core::metrics::{ResourceId, ResourceLoad};
use ceiling_experiment::run::ExperimentError;
use ceiling_model::workload::ArrivalPlan;
use ceiling_scenario::{Loaded, VariedKey};
use ceiling_search::judge::Outlook;
use ceiling_search::search::what_if::{Budget, Edit, Effort, Part, Searched, Variant, VariantRuns};
use ceiling_search::search::{Evaluation, FoundCeiling};

/// The runs at one load measure about this many tasks, so that a demand has an error of about 2 %.
const TASK_COUNT: f64 = 3_000.0;
const REPLICATE_COUNT_MAX: f64 = 6.0;

/// A ceiling, and the means to simulate higher loads.
struct Beyond<'a> {
    loaded: &'a Loaded,
    searched: &'a Searched,
    original: Variant<'a>,
    found: &'a FoundCeiling,
    ceiling: f64,
    /// The runs of the search that stand for the ceiling.
    near: &'a Evaluation,
    bottleneck: &'a ResourceLoad,
}

/// The outlook of `found`, a search of `original`, with its next limits settled.
pub(super) fn settled_outlook(
    original: &Variant<'_>,
    searched: &Searched,
    found: &FoundCeiling,
) -> Result<Option<Outlook>, ExperimentError> {
    let Some(mut outlook) = found.outlook().cloned() else { return Ok(None) };
    let beyond = Beyond::of(original, searched, found).filter(Beyond::has_pace);
    outlook.simulated_limits = beyond.map(|beyond| beyond.next_limits()).transpose()?.flatten();
    if let Searched::Load(key) | Searched::Need(key, _) = searched {
        let varied = original.with(key.settings(key.value + 1.0));
        outlook.exclude(|resource| is_sized_by(key, [original, &varied], &resource.id));
    }
    Ok(Some(outlook))
}

/// Whether `key` sets the size or the instances of a resource. The `variants` differ only in that key.
fn is_sized_by(key: &VariedKey, variants: [&Variant<'_>; 2], id: &ResourceId) -> bool {
    let size = |variant: &Variant<'_>| {
        let loaded = variant.loaded()?;
        let cell = variant.cell();
        let topology = &loaded.scenario.topologies[cell.topology];
        let coordinator_count = matches!(id, ResourceId::Coordinator(_))
            .then(|| topology.coordination.coordinator_count(cell.agent_count));
        let database = topology.database().filter(|_| *id == ResourceId::Database);
        let text = loaded.file.keys().size_of(cell.topology, id).map(|size| size.text);
        Some((text, coordinator_count, database.map(|one| one.count)))
    };
    let [own, other] = variants.map(size);
    *id == ResourceId::Host && key.key.starts_with("hosts.") || other.is_some() && own != other
}

impl<'a> Beyond<'a> {
    /// Returns `None` if the search has projected nothing.
    fn of(original: &'a Variant<'a>, searched: &'a Searched, found: &'a FoundCeiling) -> Option<Self> {
        let loaded = original.original();
        let scenario = &loaded.scenario;
        let is_of_load = match searched {
            _ if scenario.has_streams() => false,
            Searched::Agents => scenario.grows_with_agents(),
            Searched::Load(key) => key.is_total_rate(),
            Searched::Need(..) => false,
        };
        let is_steady = scenario.workload.backlog.is_none() && found.peak().is_none();
        let ceiling = found.estimate.filter(|_| is_of_load && is_steady && found.violation().is_none())?.mean;
        let near = found.best_near(ceiling)?;
        let bottleneck = found.bottleneck.as_ref()?;
        let original = original.edited(Edit::AsSearched);
        Some(Beyond { loaded, searched, original, found, ceiling, near, bottleneck })
    }

    fn is_closed(&self) -> bool {
        matches!(self.loaded.scenario.workload.arrivals, ArrivalPlan::Closed { .. })
    }

    fn has_shards(&self) -> bool {
        self.loaded.scenario.topologies[self.original.cell().topology].coordination.description().has_shards
    }

    /// Closed-loop clients also wait for the fault of a shared resource, which hides their pace.
    fn has_pace(&self) -> bool {
        self.loaded.scenario.faults.iter().all(|fault| fault.target.is_agents()) || !self.is_closed()
    }

    fn budget(&self, part: Part) -> f64 {
        Budget::after(self.found.event_count).of(part)
    }

    /// The load that is nearest to `value`. It may exceed the search's limit, because the budget bounds the runs.
    fn nearest(&self, value: f64) -> f64 {
        match self.searched {
            Searched::Agents => value.round().max(1.0),
            _ => value,
        }
    }

    /// Runs the load `value` with `settings`, and takes its events from `left_count`. Returns `None` if they do not suffice.
    fn run(
        &self,
        value: f64,
        settings: &[String],
        left_count: &mut f64,
    ) -> Result<Option<VariantRuns>, ExperimentError> {
        let counts = self.near.runs[0].judged().counts;
        let factor = value / self.near.value;
        let run_event_count = factor * counts.events as f64;
        // Each replicate spreads the agents in its own way, so more tasks in one do not measure the fullest shard better.
        let wanted_count = match self.has_shards() {
            true => REPLICATE_COUNT_MAX,
            false => (TASK_COUNT / (factor * counts.completed as f64)).ceil().min(REPLICATE_COUNT_MAX),
        };
        let replicate_count = wanted_count.min(*left_count / run_event_count) as u32;
        if replicate_count == 0 {
            return Ok(None);
        }
        let agent_count =
            if *self.searched == Searched::Agents { value as u32 } else { self.near.agent_count };
        let variant = self
            .original
            .with(settings)
            .with(self.searched.settings(value).unwrap_or_default())
            .with_agents(agent_count);
        let event_count_max = Effort::paired(0, run_event_count).event_count_max;
        let done = variant.run(&Effort { event_count_max, ..self.near.effort(replicate_count) })?;
        *left_count -= done.as_ref().map_or(0.0, |done| done.event_count() as f64);
        Ok(done)
    }
}
