//! Finds the keys that a scenario sets without an effect.

use ceiling_core::metrics::MetricKey;
use ceiling_scenario::Model;
use ceiling_scenario::internal::Input;

use super::short_runs::ShortRuns;
use super::{Load, Study, TOPOLOGY_COUNT_MAX, Text};
use crate::experiment::execute::runs_of_cell;
use crate::experiment::{Cell, CellResult, Execution, ExperimentError, FollowUp, RunResult};

/// The keys are tested if their number times the length of the scenario is at most this, because each needs a load.
const BYTES_MAX: usize = 2_000_000;

/// The events of the short run in which most keys show their effect.
const EVENT_COUNT: f64 = 2_000.0;

/// A key has no effect if runs of the scenario's own size are the same with each of these multiples of its value.
const FACTORS: [f64; 2] = [0.5, 2.0];

/// Those runs may take as many events as they would for two keys, or this many.
const FULL_EVENT_COUNT_MIN: f64 = 5e6;

impl Study {
    /// The keys whose value does not reach the simulation. This needs no run.
    #[doc(hidden)]
    pub fn unread_keys(&self) -> Vec<String> {
        let base = format!("{:?}", self.base().scenario);
        let inputs = self.stated_inputs();
        self.with_unread_sharing_keys(keys(
            &inputs,
            inputs
                .iter()
                .map(|input| self.first_variation(input).is_some_and(|one| format!("{one:?}") == base)),
        ))
    }

    /// The keys that change nothing in `cells`, which must have all topologies. A limit counts only if it is not read.
    pub(in crate::session) fn keys_without_effect(
        &self,
        cells: &[CellResult],
        follow_ups: &[FollowUp],
        execution: &Execution<'_>,
    ) -> Result<Vec<String>, ExperimentError> {
        let (scenario, inputs) = (&self.base().scenario, self.stated_inputs());
        let largest: Vec<&CellResult> = cells
            .chunk_by(|one, other| one.cell.topology == other.cell.topology)
            .filter_map(<[_]>::last)
            .collect();
        let has_work =
            |cell: &&CellResult| cell.estimate_of(MetricKey::Throughput).is_some_and(|hz| hz.mean > 0.0);
        if inputs.is_empty() || largest.len() < scenario.topologies.len() || !largest.iter().all(has_work) {
            return Ok(self.unread_keys());
        }
        let mut short = Vec::new();
        for cell in &largest {
            let runs = ShortRuns::of(scenario, cell.cell.topology, Load::of(cell), EVENT_COUNT, execution);
            short.extend(
                runs.map(|runs| Ok::<_, ExperimentError>((runs, runs.run(scenario.clone())?))).transpose()?,
            );
        }
        let all_runs = cells.iter().flat_map(|cell| &cell.runs);
        let mut left = all_runs
            .map(|run| (2 * FACTORS.len()) as f64 * run.summary.counts.events as f64)
            .sum::<f64>()
            .max(FULL_EVENT_COUNT_MIN);
        let base = format!("{scenario:?}");
        let mut is_unused = |input: &Input| -> Result<bool, ExperimentError> {
            let Some(varied) = self.first_variation(input) else { return Ok(false) };
            if input.is_limit() {
                return Ok(format!("{varied:?}") == base);
            }
            for (runs, unchanged) in &short {
                if !are_same(unchanged.as_ref(), runs.run(varied.clone())?.as_ref()) {
                    return Ok(false);
                }
            }
            Ok(format!("{varied:?}") == base
                || (self.changes_no_cell(input, cells, &mut left, execution)?
                    && self.changes_no_ceiling(&varied, follow_ups, execution)?))
        };
        let unused = inputs.iter().map(&mut is_unused).collect::<Result<Vec<bool>, _>>()?;
        Ok(self.with_unread_sharing_keys(keys(&inputs, unused.into_iter())))
    }

    /// Adds the settings of a cache if tasks have no problems. They reach the simulation, which never reads them.
    fn with_unread_sharing_keys(&self, mut keys: Vec<String>) -> Vec<String> {
        let (loaded, reuse) = (self.base(), self.base().scenario.behavior.reuse);
        let stated = [
            ("knowledge.hit", reuse.returns_answers),
            ("knowledge.coalesce", reuse.coalesces.is_some()),
            ("knowledge.changes", loaded.file.knowledge.changes.is_some()),
        ];
        let are_unread = loaded.scenario.knowledge.is_none() && self.loaded.axes().is_empty();
        for (key, _) in stated.into_iter().filter(|(_, is_set)| *is_set && are_unread) {
            keys.extend(keys.iter().all(|known| known != key).then(|| key.to_owned()));
        }
        keys
    }

    /// Whether every run of each cell is the same with every variation of `input`. It is `false` if that would take
    /// more events than are `left`.
    fn changes_no_cell(
        &self,
        input: &Input,
        cells: &[CellResult],
        left: &mut f64,
        execution: &Execution<'_>,
    ) -> Result<bool, ExperimentError> {
        for varied in FACTORS.into_iter().filter_map(|factor| self.variation(input, factor)) {
            for (cell, run) in cells.iter().flat_map(|cell| cell.runs.iter().map(move |run| (cell, run))) {
                let mut runs = ShortRuns::in_full(&varied, cell.cell.topology, Load::of(cell), execution);
                runs.replicate = run.replicate;
                *left -= runs.event_count;
                if *left < 0.0 || !are_same(Some(run), runs.run(varied.clone())?.as_ref()) {
                    return Ok(false);
                }
            }
        }
        Ok(true)
    }

    /// Whether `varied` has the same run at each ceiling that a search has found, where no cell may lie.
    fn changes_no_ceiling(
        &self,
        varied: &Model,
        follow_ups: &[FollowUp],
        execution: &Execution<'_>,
    ) -> Result<bool, ExperimentError> {
        for FollowUp { topology, found, .. } in follow_ups {
            let Some(nearest) =
                found.as_ref().filter(|found| found.estimate.is_some()).and_then(Load::nearest)
            else {
                continue;
            };
            let cell = Cell { topology: *topology, agent_count: nearest.agent_count };
            let run = |scenario: &Model| runs_of_cell(scenario, cell, 0..1, execution);
            if !varied.can_hold(cell.agent_count)
                || !are_same(run(&self.base().scenario)?.first(), run(varied)?.first())
            {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// The numbers that the scenario sets. There are none if testing them would take too long, or if a sweep or a recording
    /// may give them an effect.
    fn stated_inputs(&self) -> Vec<Input> {
        let (base, mut all) = (self.base(), Vec::<Input>::new());
        let topology_count = base.scenario.topologies.len();
        if topology_count > TOPOLOGY_COUNT_MAX
            || !self.loaded.axes().is_empty()
            || base.scenario.recording.is_some()
        {
            return all;
        }
        for input in (0..topology_count).flat_map(|topology| self.loaded.stated(base, topology)) {
            all.extend(all.iter().all(|known| known.path != input.path).then_some(input));
        }
        if all.len() * self.sources().text().len() <= BYTES_MAX { all } else { Vec::new() }
    }

    fn first_variation(&self, input: &Input) -> Option<Model> {
        FACTORS.into_iter().find_map(|factor| self.variation(input, factor))
    }

    fn variation(&self, input: &Input, factor: f64) -> Option<Model> {
        Some(self.varied(self.base(), Text::AsWritten, &[input.scaled(factor)?])?.scenario)
    }
}

/// The keys of which all `inputs` are `unused`. A distribution has several, and so has a key of several topologies.
fn keys(inputs: &[Input], unused: impl Iterator<Item = bool>) -> Vec<String> {
    let all: Vec<(&Input, bool)> = inputs.iter().zip(unused).collect();
    let mut keys: Vec<String> = Vec::new();
    for (input, _) in &all {
        let is_unused = all.iter().all(|(other, is_unused)| other.key != input.key || *is_unused);
        keys.extend((is_unused && !keys.contains(&input.key)).then(|| input.key.clone()));
    }
    keys
}

/// Whether two runs have the same results. A speed-up is set after the run.
fn are_same(one: Option<&RunResult>, other: Option<&RunResult>) -> bool {
    one.zip(other).is_some_and(|(one, other)| {
        let (one, other) = (&one.summary.figures, &other.summary.figures);
        let mut own = MetricKey::ALL
            .iter()
            .filter(|metric| !matches!(metric, MetricKey::Speedup | MetricKey::RelativeCost));
        own.all(|metric| one.value(*metric) == other.value(*metric)) && one.loads() == other.loads()
    })
}
