//! Sizes every topology of a scenario for the target, and recommends the cheapest.
//!
//! A *design* is a topology with the least sizes that meet the requirements. Its structure stays as written: the numbers of
//! shards, hosts and database instances, and every lock.

mod choice;
mod cores;
mod cpu_need;
mod demands;
mod design;
mod model_cost;
mod search;
mod topology;

use ceiling_experiment::run::{Cell, ExperimentError, Study, search_each};
use ceiling_scenario::Loaded;
use ceiling_search::judge::{Raise, RangedInput};
use ceiling_search::search::what_if::Variant;

pub use self::choice::{Choice, Lead, Pricing};
pub use self::cores::Cores;
pub use self::cpu_need::CpuNeed;
pub use self::design::{Design, SizedKey, Spared, Unsized};
use self::topology::{Care, Outcome, TopologySizing};
use super::{RangedTopology, is_recovery_required, ranged_inputs};
use crate::answer::{Load, Note, notes_on_designs};

/// With more topologies, only the first ones and the one in use are sized.
const DESIGN_COUNT_MAX: usize = 20;

/// The lighter loads of the chart, as fractions of the target.
const LOAD_RATIOS: [f64; 3] = [0.1, 0.25, 0.5];

/// Up to this many inputs with a range, all combinations of their ends are tried.
const COMBINED_COUNT_MAX: usize = 3;

/// More of the other sizes cannot make up for one that is too small by this factor.
const FAR_FACTOR: f64 = 2.0;

/// The designs for a target.
#[derive(Clone, Debug)]
pub struct Designs {
    /// The target.
    pub load: Load,
    /// One for each topology that was sized.
    pub all: Vec<Design>,
    /// The cheapest ones.
    pub choice: Choice,
    /// Whether that choice holds at the ends of the inputs' ranges.
    pub within_ranges: WithinRanges,
    /// Why designs differ for another reason than their structure, each with the name of its design if it is about one.
    pub notes: Vec<(Option<String>, Note)>,
    /// The topologies that were not sized.
    pub omitted_count: usize,
    /// Whether a resource has one unit, which no design changes.
    pub has_lock: bool,
}

/// What the ends of the inputs' ranges do to the choice.
#[derive(Clone, Debug)]
pub enum WithinRanges {
    /// There is no range, or no choice.
    Untried,
    /// No other design is cheaper there.
    Same,
    /// With these inputs at these ends, the designs with these indices are the cheapest.
    Other(Vec<(RangedInput, usize)>, Vec<usize>),
    /// The runs cannot tell.
    Unknown,
}

impl Designs {
    /// Sizes each topology of `study`. `target` is the variant of the one in use at `load`, whose design takes the
    /// values of `raises`. Returns `None` for a single topology.
    ///
    /// # Errors
    /// Fails if a run fails.
    pub fn of(
        study: &Study,
        target: &Variant<'_>,
        load: &Load,
        raises: &[Raise],
        core_price: Option<f64>,
    ) -> Result<Option<Designs>, ExperimentError> {
        let loaded = study.base();
        let count = loaded.scenario.topologies.len();
        if count == 1 {
            return Ok(None);
        }
        let topologies: Vec<usize> = (0..count)
            .filter(|index| *index < DESIGN_COUNT_MAX || *index == target.cell().topology)
            .collect();
        let sized = search_each(target.execution(), topologies.len(), |index| {
            sized(study, target, load, raises, topologies[index])
        })?;
        let (sizings, mut all): (Vec<_>, Vec<_>) = sized.into_iter().unzip();

        let pricing = Pricing::of(&all, core_price);
        model_cost::settle(target.execution(), &sizings, &mut all, pricing)?;
        let model_costs = model_cost::model_costs(&all);
        for (design, cost) in all.iter_mut().zip(model_costs) {
            design.model_cost = cost;
            design.monthly_cost = pricing.monthly_cost(design);
        }
        let choice = Choice::among(&all, pricing);
        Ok(Some(Designs {
            load: load.clone(),
            within_ranges: within_ranges(loaded, &sizings, &all, &choice)?,
            notes: notes(loaded, &all),
            omitted_count: count - all.len(),
            has_lock: loaded.scenario.workload.held.resources.iter().any(|resource| resource.units == 1),
            all,
            choice,
        }))
    }

    /// The design of the topology with this name, if it was sized.
    pub fn named(&self, name: &str) -> Option<&Design> {
        self.all.iter().find(|design| design.topology == name)
    }

    /// The name of the first recommended design, and the overrides that size it and give it enough replicates.
    pub fn first_choice(&self) -> Option<(&str, Vec<String>)> {
        let design = &self.all[*self.choice.cheapest.first()?];
        let replicates = format!("replicates={}", design.at_target.as_ref()?.runs.len());
        Some((&design.topology, design.settings.iter().cloned().chain([replicates]).collect()))
    }

    /// Whether the topology with this name needs so much more than its written sizes that it cannot reach the target with them.
    pub fn is_far_too_small(&self, name: &str) -> bool {
        let own = self.named(name).filter(|design| design.is_least);
        let mut sizes = own.into_iter().flat_map(Design::capacities);
        sizes.any(|size| size.written.is_some_and(|written| size.needed > FAR_FACTOR * (written + 1.0)))
    }
}

/// Sizes one topology at growing loads. Each gives the first guess for the next.
fn sized<'a>(
    study: &Study,
    target: &Variant<'a>,
    load: &Load,
    raises: &[Raise],
    topology: usize,
) -> Result<(TopologySizing<'a>, Design), ExperimentError> {
    let mut sizing = TopologySizing::new(target.in_cell(Cell { topology, ..target.cell() }));
    let mut curve = Vec::new();
    for value in lighter_loads(load) {
        if sizing.affordable_run(1.0).is_some()
            && let Outcome::Sized(found) = sizing.size(value / load.value, Care::Rough)?
        {
            curve.push((value, found.cores.total()));
        }
    }
    let name = study.base().scenario.topologies[topology].name.clone();
    let mut outcome = sizing.size(1.0, Care::Confirmed)?;
    if topology == target.cell().topology
        && let Outcome::Sized(found) = &mut outcome
        && let Some(raised) = sizing.with_raises(found, raises)?
    {
        **found = raised;
    }
    let mut design = Design::of(name, outcome);
    curve.extend(design.cores.map(|cores| (load.value, cores.total())));
    design.curve = curve;
    let is_required =
        [target.cell().topology, topology].into_iter().any(|index| is_recovery_required(study.base(), index));
    design.test_recovery(study, &sizing.original, is_required)?;
    Ok((sizing, design))
}

fn lighter_loads(load: &Load) -> Vec<f64> {
    let nearest = |value: f64| match load.axis.is_count() {
        true => value.round().max(1.0),
        false => ceiling_numbers::rounded(value, 6),
    };
    let mut values = Vec::from(LOAD_RATIOS.map(|ratio| nearest(ratio * load.value)));
    values.dedup();
    values.retain(|value| *value < load.value);
    values
}

fn notes(loaded: &Loaded, designs: &[Design]) -> Vec<(Option<String>, Note)> {
    let sized = designs.iter().filter_map(|design| design.at_target.as_ref());
    let sides: Vec<_> = sized.map(|done| (done.cell.topology, &done.runs[..])).collect();
    let name = |topology: usize| loaded.scenario.topologies[topology].name.clone();
    notes_on_designs(loaded, &sides).into_iter().map(|(topology, note)| (topology.map(name), note)).collect()
}

fn within_ranges(
    loaded: &Loaded,
    sizings: &[TopologySizing<'_>],
    designs: &[Design],
    choice: &Choice,
) -> Result<WithinRanges, ExperimentError> {
    let inputs = ranged_inputs(loaded);
    if inputs.is_empty() || choice.cheapest.is_empty() {
        return Ok(WithinRanges::Untried);
    }
    let choice_among = |moved: &[Design]| Choice::among(moved, Pricing::of(moved, choice.pricing.core_price));
    let mut found = WithinRanges::Same;
    for corner in corners(&inputs) {
        let mut moved = at_corner(loaded, sizings, designs, &corner, Care::Rough)?;
        if !choice_among(&moved).includes(choice) {
            moved = at_corner(loaded, sizings, designs, &corner, Care::Confirmed)?;
        }
        let other = choice_among(&moved);
        if moved.iter().zip(designs).any(|(moved, own)| moved.is_unknown() && !own.is_unknown()) {
            found = WithinRanges::Unknown;
        } else if !other.includes(choice) {
            let corner = corner.into_iter().map(|(input, end)| (input.clone(), end));
            return Ok(WithinRanges::Other(corner.collect(), other.cheapest));
        }
    }
    Ok(found)
}

/// Sizes the `designs` again, with some inputs at an end of their range.
fn at_corner(
    loaded: &Loaded,
    sizings: &[TopologySizing<'_>],
    designs: &[Design],
    corner: &[(&RangedInput, usize)],
    care: Care,
) -> Result<Vec<Design>, ExperimentError> {
    search_each(sizings[0].original.execution(), sizings.len(), |index| {
        let mut sizing = sizings[index].clone();
        let ranged = RangedTopology { loaded, topology: sizing.original.cell().topology };
        let Some(variant) = ranged.at_ends(&sizing.original, corner).filter(|_| !designs[index].is_unknown())
        else {
            return Ok(designs[index].clone());
        };
        sizing.original = variant;
        Ok(Design::of(designs[index].topology.clone(), sizing.size(1.0, care)?))
    })
}

/// All combinations of the ends of a few inputs. Of many, each goes to its ends alone, and then all go together.
fn corners(inputs: &[RangedInput]) -> Vec<Vec<(&RangedInput, usize)>> {
    if inputs.len() <= COMBINED_COUNT_MAX {
        let corner =
            |bits: usize| inputs.iter().zip(0..).map(|(input, index)| (input, bits >> index & 1)).collect();
        return (0..1 << inputs.len()).map(corner).collect();
    }
    let alone = inputs.iter().flat_map(|input| [0, 1].map(|end| vec![(input, end)]));
    alone.chain([0, 1].map(|end| inputs.iter().map(|input| (input, end)).collect())).collect()
}
