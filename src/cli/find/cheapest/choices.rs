//! The ways in which one topology meets its requirements, and the cheapest of them.

use ceiling_answer::session::PricedKnob;
use ceiling_numbers::rounded;
use ceiling_search::search::FoundCeiling;

/// What a topology needs of each knob, and of all together.
#[derive(Default)]
pub(super) struct Choices {
    /// One need for each knob, in the order of the arguments.
    pub(super) alone: Vec<Need>,
    /// The cheapest values of all those knobs together, if any suffice.
    pub(super) together: Option<Vec<f64>>,
}

/// The value of one knob that suffices while the others stay unchanged.
pub(super) struct Need {
    pub(super) knob: PricedKnob,
    /// `None` if no value meets the requirements and lets the work succeed.
    pub(super) value: Option<f64>,
}

/// A knob with its new value.
pub(super) type Turn<'a> = (&'a PricedKnob, f64);

impl Choices {
    pub(super) fn knobs(&self) -> Vec<PricedKnob> {
        self.alone.iter().map(|need| need.knob.clone()).collect()
    }

    /// The needs in the order of their cost. Those without a value come last.
    pub(super) fn by_cost(&self) -> Vec<&Need> {
        let cost = |need: &Need| need.cost().unwrap_or(f64::INFINITY);
        let mut needs: Vec<&Need> = self.alone.iter().collect();
        needs.sort_by(|one, other| cost(one).total_cmp(&cost(other)));
        needs
    }

    /// The cost of the cheapest single knob. It is infinite if none suffices.
    pub(super) fn least_cost_alone(&self) -> f64 {
        self.alone.iter().filter_map(Need::cost).fold(f64::INFINITY, f64::min)
    }

    /// The cheapest way. It is empty if there is none.
    pub(super) fn cheapest(&self) -> Vec<Turn<'_>> {
        let alone = self.by_cost().first().and_then(|need| Some((&need.knob, need.value?)));
        self.cheaper_combination().unwrap_or_else(|| Vec::from_iter(alone))
    }

    /// The knobs that change together, if there are several, and they cost less than any single one.
    fn cheaper_combination(&self) -> Option<Vec<Turn<'_>>> {
        let values = self.together.as_ref()?;
        let turns = self.alone.iter().map(|need| &need.knob).zip(values.iter().copied());
        let changed: Vec<Turn<'_>> = turns.filter(|(knob, value)| *value != knob.current).collect();
        (changed.len() > 1 && cost(&changed) < self.least_cost_alone()).then_some(changed)
    }
}

impl Need {
    /// Reads the result of a search over the range of `knob`.
    pub(super) fn of(knob: PricedKnob, found: &FoundCeiling) -> Need {
        let Some(holds_at) = found.holds_at.filter(|_| found.violation().is_none()) else {
            return Need { knob, value: None };
        };
        // For a continuous knob, `holds_at` is only an end of the bracket around the crossing.
        let crossing = found.estimate.filter(|_| !found.per_replicate.is_empty());
        let enough = crossing.map_or(holds_at, |estimate| rounded(estimate.mean, 3));
        let value = match found.breaks_at {
            // More of the knob helps.
            Some(breaks_at) if breaks_at < holds_at => knob.current.max(enough),
            // Less of it helps.
            Some(_) => knob.current.min(enough),
            // The whole range suffices. Values outside it were not tested.
            None => knob.current.clamp(knob.ends.0, knob.ends.1),
        };
        Need { knob, value: Some(value) }
    }

    pub(super) fn cost(&self) -> Option<f64> {
        self.value.map(|value| self.knob.cost_of(value))
    }
}

/// The cost of all `turns`.
pub(super) fn cost(turns: &[Turn<'_>]) -> f64 {
    turns.iter().map(|(knob, value)| knob.cost_of(*value)).sum()
}
