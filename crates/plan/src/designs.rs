//! Sizes every topology of a scenario for the target, and recommends the cheapest.
//!
//! A *design* is a topology with the least sizes that meet the requirements. Its structure stays as written: the numbers of
//! shards, hosts and database instances, and every lock.

mod choice;
mod cores;
mod cpu_need;
mod demands;
mod dimension;
mod model_cost;
mod recommendation;
mod row;
mod search;
mod section;
mod sizer;

use ceiling_answer::answer::{Note, notes_on_designs};
use ceiling_answer::basis::{RangedTopology, ranged_inputs};
use ceiling_experiment::run::{ExperimentError, search_each};
use ceiling_search::judge::RangedInput;
use serde::Serialize;

use self::choice::{Basis, Choice};
use self::dimension::Kind;
use self::row::Design;
use self::sizer::{Care, Outcome, Sizer};
use crate::survey::Survey;

/// With more topologies, only the first ones and the one in use are sized.
const DESIGN_COUNT_MAX: usize = 20;

/// The lighter loads of the chart, as fractions of the target.
const LOAD_RATIOS: [f64; 3] = [0.1, 0.25, 0.5];

/// Up to this many inputs with a range, all combinations of their ends are tried.
const COMBINED_COUNT_MAX: usize = 3;

/// More of the other sizes cannot make up for one that is too small by this factor.
const FAR_FACTOR: f64 = 2.0;

/// The designs for the target. Its serialized form is `sizing` in the JSON of a plan.
#[derive(Clone, Debug, Serialize)]
pub(crate) struct Sizing {
    designs: Vec<Design>,
    /// The names of the cheapest designs. Several are a tie, with the fastest first.
    recommended: Vec<String>,
    /// Whether other seeds or a slightly different load may change them.
    is_close: bool,
    /// The choice and its reason, as one sentence.
    recommendation: String,
    /// Whether the choice holds at the ends of the inputs' ranges. It is unset without ranges, or if the runs cannot tell.
    holds_within_ranges: Option<bool>,
    #[serde(skip)]
    choice: Choice,
    #[serde(skip)]
    within_ranges: WithinRanges,
    /// Why designs differ for another reason than their structure, each with the name of its design if it is about one.
    #[serde(skip)]
    notes: Vec<(Option<String>, Note)>,
    /// The topologies that were not sized.
    #[serde(skip)]
    omitted_count: usize,
}

/// What the ends of the inputs' ranges do to the choice.
#[derive(Clone, Debug)]
enum WithinRanges {
    /// There is no range, or no choice.
    Untried,
    Same,
    /// With these inputs at these ends, the designs with these indices are the cheapest.
    Other(Vec<(RangedInput, usize)>, Vec<usize>),
    Unknown,
}

impl Sizing {
    /// Returns `None` for a single topology.
    pub(crate) fn of(
        survey: &Survey<'_>,
        core_price: Option<f64>,
        on_stage: &dyn Fn(&str),
    ) -> Result<Option<Sizing>, ExperimentError> {
        let runner = survey.runner;
        let count = runner.scenario().topologies.len();
        if count == 1 {
            return Ok(None);
        }
        on_stage("sizing each design");
        let topologies: Vec<usize> =
            (0..count).filter(|index| *index < DESIGN_COUNT_MAX || *index == runner.topology).collect();
        let sized =
            search_each(runner.execution(), topologies.len(), |index| sized(survey, topologies[index]))?;
        let (sizers, mut designs): (Vec<_>, Vec<_>) = sized.into_iter().unzip();

        let basis = Basis::of(&designs, core_price);
        model_cost::settle(survey, &sizers, &mut designs, basis)?;
        for (index, cost) in basis.monthly_costs(&designs).into_iter().enumerate() {
            let design = &mut designs[index];
            design.monthly_cost = cost;
            design.needed_cpu_cores = design.cores.map(|_| basis.cpu(design).cores);
        }
        let choice = Choice::among(&designs, basis);
        let within_ranges = within_ranges(survey, &sizers, &designs, &choice)?;
        let runs = designs
            .iter()
            .filter_map(|design| design.point.as_ref())
            .map(|point| (point.cell.topology, &point.runs[..]));
        let name = |topology: usize| runner.scenario().topologies[topology].name.clone();
        let notes = notes_on_designs(runner.study.base(), &runs.collect::<Vec<_>>()).into_iter();
        let notes = notes.map(|(topology, note)| (topology.map(name), note)).collect();
        Ok(Some(Sizing {
            recommended: choice.cheapest.iter().map(|index| designs[*index].topology.clone()).collect(),
            is_close: choice.is_close(),
            recommendation: choice.sentence(
                &designs,
                &runner.axis.unit.format(survey.target),
                count > designs.len(),
            ),
            holds_within_ranges: match within_ranges {
                WithinRanges::Same => Some(true),
                WithinRanges::Other(..) => Some(false),
                WithinRanges::Untried | WithinRanges::Unknown => None,
            },
            omitted_count: count - designs.len(),
            designs,
            choice,
            within_ranges,
            notes,
        }))
    }

    pub(crate) fn has(&self, name: &str) -> bool {
        self.designs.iter().any(|design| design.topology == name)
    }

    /// The value that the topology with this name has for a `key` in the table.
    pub(crate) fn needed(&self, name: &str, key: &str) -> Option<f64> {
        self.designs.iter().find(|design| design.topology == name)?.needed(key)
    }

    /// Whether the topology with this name needs so much more than its written sizes that it cannot reach the target with them.
    pub(crate) fn is_far_too_small(&self, name: &str) -> bool {
        let own = self.designs.iter().filter(|design| design.topology == name && design.is_least);
        let mut sizes = own.flat_map(|design| {
            design.sizes.iter().filter(|size| size.kind == Kind::Cores).chain(&design.quotas)
        });
        sizes.any(|size| size.written.is_some_and(|written| size.needed > FAR_FACTOR * (written + 1.0)))
    }
}

/// Sizes one topology at growing loads. Each gives the first guess for the next.
fn sized<'a>(survey: &'a Survey<'a>, topology: usize) -> Result<(Sizer<'a>, Design), ExperimentError> {
    let mut sizer = Sizer::new(survey, topology);
    let mut curve = Vec::new();
    let mut loads =
        Vec::from(LOAD_RATIOS.map(|ratio| survey.runner.axis.unit.nearest(ratio * survey.target)));
    loads.dedup();
    // A light load shows the demands even if the written sizes are far too small. It has no point in the chart.
    drop(sizer.measure_demands(survey.points[0].load.min(loads[0]))?);
    let is_affordable = sizer.affordable_run(survey.target).is_some();
    for load in loads.into_iter().filter(|load| is_affordable && *load < survey.target) {
        if let Outcome::Sized(found) = sizer.size(load, Care::Rough)? {
            curve.push((load, found.cores.total()));
        }
    }
    let outcome = sizer.size(survey.target, Care::Confirmed)?;
    let mut design = Design::of(survey, topology, outcome, curve);
    design.test_recovery(survey)?;
    Ok((sizer, design))
}

fn within_ranges(
    survey: &Survey<'_>,
    sizers: &[Sizer<'_>],
    designs: &[Design],
    choice: &Choice,
) -> Result<WithinRanges, ExperimentError> {
    let inputs = ranged_inputs(survey.runner.study.base());
    if inputs.is_empty() || choice.cheapest.is_empty() {
        return Ok(WithinRanges::Untried);
    }
    let mut found = WithinRanges::Same;
    for corner in corners(&inputs) {
        let choice_among = |moved: &[Design]| Choice::among(moved, Basis::of(moved, choice.basis.core_price));
        let mut moved = at_corner(survey, sizers, designs, &corner, Care::Rough)?;
        if !choice_among(&moved).includes(choice) {
            moved = at_corner(survey, sizers, designs, &corner, Care::Confirmed)?;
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
    survey: &Survey<'_>,
    sizers: &[Sizer<'_>],
    designs: &[Design],
    corner: &[(&RangedInput, usize)],
    care: Care,
) -> Result<Vec<Design>, ExperimentError> {
    search_each(survey.runner.execution(), sizers.len(), |index| {
        let mut sizer = sizers[index].clone();
        let topology = sizer.original.cell().topology;
        let variant =
            RangedTopology { loaded: survey.runner.study.base(), topology }.at_ends(&sizer.original, corner);
        let Some(variant) = variant.filter(|_| !designs[index].is_unknown()) else {
            return Ok(designs[index].clone());
        };
        sizer.original = variant;
        Ok(Design::of(survey, topology, sizer.size(survey.target, care)?, Vec::new()))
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
