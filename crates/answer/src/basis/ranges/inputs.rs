//! Lists the inputs that have a range, and moves each within it.

use ceiling_core::kernel::SimDuration;
use ceiling_scenario::{HubPresets, Loaded, ResultFile};
use ceiling_search::judge::basis::Position;
use ceiling_search::judge::{PresetPart, RangedInput};
use ceiling_search::search::what_if::{Edit, Variant};

/// The CPU times of a topology that come from a preset, and have no range of the user's.
pub(in crate::basis) struct PresetTimes {
    name: &'static str,
    /// The hub's time for a result, with the factors at the ends of its range.
    pub(in crate::basis) cpu: Option<(SimDuration, [f64; 2])>,
    /// The database's time for a result, with the factors at the ends of its range.
    pub(in crate::basis) database: Option<(SimDuration, [f64; 2])>,
}

impl PresetTimes {
    /// Returns `None` if there is no such time.
    pub(in crate::basis) fn of(loaded: &Loaded, topology: usize) -> Option<PresetTimes> {
        let table = if loaded.file.topology[topology].result.is_some() { "topology" } else { "workload" };
        let is_open = |key: &str| {
            let mut ranged = loaded.file.range.iter().map(|range| &range.key);
            !ranged.any(|ranged| ranged.starts_with(table) && ranged.ends_with(&format!(".result.{key}")))
        };
        let hub = loaded.file.stated_cpu().measured_hub(topology).filter(|_| is_open("cpu"));
        let cpu = loaded.file.stated_cpu().result_of(topology).and_then(ResultFile::cpu_of_preset);
        let database = loaded.file.stated_cpu().result_of(topology).and_then(ResultFile::preset_database);
        let database = database.filter(|_| is_open("database_cpu"));
        Some(PresetTimes {
            name: &hub.map(|(preset, _)| preset).or(database.map(|(preset, _)| preset))?.name,
            cpu: cpu.zip(hub.map(|(preset, _)| preset.cpu_factors())),
            database: database.map(|(_, time)| (time, HubPresets::all().database_factors)),
        })
    }
}

/// The inputs of the whole scenario that have a range.
pub fn ranged_inputs(loaded: &Loaded) -> Vec<RangedInput> {
    let stated = loaded.file.range.iter().map(|range| RangedInput::Stated {
        key: range.key.clone(),
        ends: [range.from.toml(), range.to.toml()],
    });
    let mut all: Vec<RangedInput> = stated.collect();
    for (index, topology) in loaded.scenario.topologies.iter().enumerate() {
        let Some(times) = PresetTimes::of(loaded, index) else { continue };
        let is_known =
            |input: &RangedInput| matches!(input, RangedInput::Preset { name, .. } if name == times.name);
        let Some((time, factors)) = times.cpu.or(times.database).filter(|_| !all.iter().any(is_known)) else {
            continue;
        };
        let cpu = topology.cpu.as_ref().filter(|_| times.cpu.is_some());
        let call_count = cpu.and_then(|cpu| cpu.results.per_call.process_call_count);
        all.push(RangedInput::Preset {
            name: times.name.to_owned(),
            ends_s: factors.map(|factor| factor * time.as_s() / f64::from(call_count.unwrap_or(1))),
            is_per_call: call_count.is_some(),
            part: match (times.cpu, times.database) {
                (None, _) => PresetPart::Database,
                (_, None) => PresetPart::Hub,
                _ => PresetPart::Both,
            },
        });
    }
    all.extend(
        loaded.file.measured.first().map(|measured| RangedInput::Measured { key: measured.key.clone() }),
    );
    all
}

/// A topology whose inputs can be moved.
#[derive(Clone, Copy)]
pub struct RangedTopology<'a> {
    /// The scenario.
    pub loaded: &'a Loaded,
    /// The index of the topology.
    pub topology: usize,
}

impl RangedTopology<'_> {
    /// `variant` with each of the `inputs` at its first (0) or second (1) end. Returns `None` if none can affect the topology.
    pub fn at_ends<'v>(
        &self,
        variant: &Variant<'v>,
        inputs: &[(&RangedInput, usize)],
    ) -> Option<Variant<'v>> {
        let own = inputs.iter().filter(|(input, _)| self.has(input));
        let moved: Vec<_> = own.map(|(input, end)| (*input, Position::ENDS[*end])).collect();
        (!moved.is_empty()).then(|| self.moved(variant, &moved))
    }

    /// `variant` with the `moved` inputs.
    pub(super) fn moved<'v>(&self, variant: &Variant<'v>, moved: &[(&RangedInput, Position)]) -> Variant<'v> {
        let mut variant = variant.with(moved.iter().flat_map(|(input, at)| self.assignments(input, *at)));
        let per_call: Vec<_> = self.loaded.scenario.cpu_times().map(|cpu| cpu.results.per_call).collect();
        if per_call.iter().any(|work| work.is_any()) {
            variant = variant.edited(Edit::WorkPerCall(per_call));
        }
        let measured = moved.iter().find(|(input, _)| matches!(input, RangedInput::Measured { .. }));
        if let Some(end) = measured.and_then(|(_, position)| position.end()) {
            variant = variant.edited(Edit::MeasuredEnd(end));
        }
        variant
    }

    /// Whether `input` can affect the topology.
    pub(super) fn has(&self, input: &RangedInput) -> bool {
        let scenario = &self.loaded.scenario;
        match input {
            RangedInput::Stated { .. } => true,
            RangedInput::Preset { name, .. } => {
                PresetTimes::of(self.loaded, self.topology).is_some_and(|times| times.name == name)
            }
            RangedInput::Measured { .. } => !scenario.topologies[self.topology].curves().is_empty(),
        }
    }

    /// The overrides that move `input` to a `position`. Only a stated range has values between its ends.
    fn assignments(&self, input: &RangedInput, position: Position) -> Vec<String> {
        match (input, position.end()) {
            (RangedInput::Stated { key, ends }, Some(end)) => vec![format!("{key}={}", ends[end])],
            (RangedInput::Stated { key, .. }, None) => {
                let range = self.loaded.file.range.iter().find(|range| range.key == *key);
                let value = range.and_then(|range| range.within(position.0, Position::STEP_COUNT));
                Vec::from_iter(value.map(|value| format!("{key}={}", value.toml())))
            }
            (RangedInput::Preset { .. }, Some(end)) => self.preset_assignments(end),
            _ => Vec::new(),
        }
    }

    fn preset_assignments(&self, end: usize) -> Vec<String> {
        let table = match self.loaded.file.topology[self.topology].result {
            Some(_) => format!("topology[{}].result", self.topology),
            None => "workload.result".to_owned(),
        };
        let times = PresetTimes::of(self.loaded, self.topology).into_iter();
        let times = times.flat_map(|times| [("cpu", times.cpu), ("database_cpu", times.database)]);
        let assignment = |(key, time): (&str, Option<(SimDuration, [f64; 2])>)| {
            time.map(|(time, factors)| format!("{table}.{key}=\"{}\"", time.scaled(factors[end])))
        };
        times.filter_map(assignment).collect()
    }
}
