//! Measures how often answers are wrong or disagree, on scenarios whose load is near a limit.

mod property;
mod scenario;

use std::io;

use ceiling_experiment::run::each_on_threads;

pub use self::property::VerdictProperty;
use super::Fuzzing;
use super::search::PIECE;

/// The scenarios that violate one property.
#[derive(Clone, Debug)]
pub struct Tally {
    /// The property.
    pub property: VerdictProperty,
    /// The index of each scenario, with what was observed in it.
    pub violations: Vec<(u64, String)>,
}

impl Tally {
    /// Whether more of `count` scenarios violate the property than chance explains.
    pub fn is_failed(&self, count: u64) -> bool {
        self.violations.len() as f64 > (self.property.violation_ratio_max() * count as f64).ceil()
    }
}

/// Checks the properties of the answers for `fuzzing.count` scenarios.
pub fn tallies(fuzzing: &Fuzzing<'_>) -> io::Result<Vec<Tally>> {
    fuzzing.observer.on_started(&vec![PIECE; fuzzing.count as usize]);
    let all = each_on_threads(fuzzing.job_count, fuzzing.count as usize, |number| {
        let began_ns = (fuzzing.clock)();
        let violations = property::violations(&scenario::generated(fuzzing.seed, number as u64));
        fuzzing.observer.on_piece_done(PIECE, (fuzzing.clock)() - began_ns, 0);
        violations
    })?;
    let tally = |property: VerdictProperty| {
        let of_scenario = |(number, violations): (u64, &Vec<(VerdictProperty, String)>)| {
            Some((number, violations.iter().find(|(violated, _)| *violated == property)?.1.clone()))
        };
        Tally { property, violations: (0..).zip(&all).filter_map(of_scenario).collect() }
    };
    Ok(VerdictProperty::ALL.map(tally).into())
}

/// Scenario `number` of a seed, as TOML.
pub fn scenario_text(seed: u64, number: u64) -> String {
    scenario::generated(seed, number).text
}
