//! Reads an argument `--knob KEY=FROM..TO@PRICE`.

use ceiling_answer::session::{PricedKnob, knob_range};
use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Rate;
use ceiling_scenario::{Loaded, VariedKey};

use crate::cli::terminal::exit::Failure;

const FORM: &str = "use KEY=FROM..TO@PRICE, such as agents=10..200@5, where 5 is the price per unit";

/// A `--knob` argument, divided at its `@`.
pub(super) struct KnobArgument {
    /// `KEY=FROM..TO`.
    pub(super) range: String,
    /// The price of each unit of change.
    price: f64,
}

impl KnobArgument {
    pub(super) fn parse(text: &str) -> Result<KnobArgument, Failure> {
        let Some((range, price_text)) = text.rsplit_once('@') else {
            let message = format!("`--knob {text}` needs a price to be compared with the other knobs");
            return Err(Failure::usage(message).help(FORM));
        };
        match price_text.trim().parse::<f64>() {
            Ok(price) if price.is_finite() && price >= 0.0 => {
                Ok(KnobArgument { range: range.trim().to_owned(), price })
            }
            _ => Err(Failure::usage(format!("`{price_text}` is not a valid price")).help(FORM)),
        }
    }

    /// The knob, with the value that a scenario gives its key.
    pub(super) fn in_scenario(&self, loaded: &Loaded) -> Result<PricedKnob, Failure> {
        let (key, ends) = knob_range(&loaded.file, &self.range)?;
        if VariedKey::is_size(&key.key) && loaded.scenario.grows_with_agents() {
            let message =
                "adding agents cannot help, because the load in this scenario grows with the agent count";
            return Err(Failure::usage(message).help(format!("remove `--knob {}`", self.range)));
        }
        let current = current_value(loaded, &key);
        // A key that also takes fractions, such as the cores of a database, is bought in whole units if its range is.
        let is_whole = key.is_whole || key.unit.is_empty() && !self.has_fractions();
        Ok(PricedKnob { key: VariedKey { is_whole, ..key }, current, ends, price: self.price })
    }

    /// Whether an end of the range has a decimal point.
    fn has_fractions(&self) -> bool {
        let (_, ends) = self.range.split_once('=').unwrap_or_default();
        ends.split("..").any(|end| end.contains('.'))
    }
}

/// The value of a key in a scenario, in the unit of its knob. It is 0 if the scenario has none.
fn current_value(loaded: &Loaded, key: &VariedKey) -> f64 {
    if VariedKey::is_size(&key.key) {
        return loaded.scenario.agents.of_first_cell().into();
    }
    let Some(written) = VariedKey::in_file(&loaded.file, &key.key) else { return 0.0 };
    match (size_of_unit(&written.unit), size_of_unit(&key.unit)) {
        (Some(from), Some(to)) => written.value * (from / to),
        _ => written.value,
    }
}

/// A unit of time in seconds, or a unit of rate in hertz.
fn size_of_unit(unit: &str) -> Option<f64> {
    let one = format!("1 {unit}");
    one.parse().map(SimDuration::as_s).ok().or_else(|| one.parse().map(Rate::as_hz).ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_knob_needs_a_valid_price() {
        assert_eq!(KnobArgument::parse("agents=10..200@5").map(|knob| knob.price).ok(), Some(5.0));
        assert!(KnobArgument::parse("agents=10..200").is_err());
        assert!(KnobArgument::parse("agents=10..200@much").is_err());
    }
}
