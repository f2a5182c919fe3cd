//! `find --knob` with prices: finds the cheapest of several ways to meet the limits.

use std::path::PathBuf;
use std::sync::Arc;

use ceiling_answer::session::{PricedKnob, knob_range};
use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::Rate;
use ceiling_report::report::CeilingStudy;
use ceiling_scenario::{Loaded, VariedKey};
use ceiling_search::search::FoundCeiling;
use ceiling_wording::document::{Document, Table};

use super::files::write_files;
use super::{FindOptions, destinations, load_input, search, suffix};
use crate::cli::files::input::Input;
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::options::Format;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::failures::failed;
use crate::cli::terminal::output::{eprint, print_document};
use crate::cli::terminal::progress::Progress;

/// A `--knob` argument, split into `KEY=FROM..TO` and the price per unit.
struct Knob {
    text: String,
    price: f64,
}

/// The value of one knob that a topology needs to meet the limits.
struct Need {
    topology: String,
    key: String,
    /// The unit of both values; empty for a plain number.
    unit: String,
    current: f64,
    /// `None` if the search found no value that meets the limits and lets the work succeed.
    needed: Option<f64>,
    price: f64,
    /// The value in the cheapest change of several knobs, if that costs less than any single one.
    together: Option<f64>,
}

impl Need {
    fn with_unit(&self, value: f64) -> String {
        format!("{} {}", number(value), self.unit).trim_end().to_owned()
    }

    fn cost(&self) -> Option<f64> {
        self.needed.map(|needed| self.cost_of(needed))
    }

    fn cost_of(&self, value: f64) -> f64 {
        (value - self.current).abs() * self.price
    }
}

impl Knob {
    fn priced(&self, loaded: &Loaded) -> Result<PricedKnob, Failure> {
        let (key, ends) = knob_range(&loaded.file, &self.text)?;
        let current = match VariedKey::is_size(&key.key) {
            true => loaded.scenario.agents.of_first_cell().into(),
            false => {
                VariedKey::in_file(&loaded.file, &key.key).map_or(0.0, |written| in_unit(&written, &key.unit))
            }
        };
        // A key that also takes fractions, such as the cores of a database, is bought in whole units if its range is.
        let is_whole = key.is_whole
            || key.unit.is_empty() && !self.text.replace("..", "")[key.key.len()..].contains('.');
        Ok(PricedKnob { key: VariedKey { is_whole, ..key }, current, ends, price: self.price })
    }

    fn of(text: &str) -> Result<Knob, Failure> {
        let hint = "use KEY=FROM..TO@PRICE, such as agents=10..200@5, where 5 is the price per unit";
        let priced = text.rsplit_once('@').ok_or_else(|| {
            Failure::usage(format!("`--knob {text}` needs a price to be compared with the other knobs"))
                .help(hint)
        });
        let (knob, price) = priced?;
        match price.trim().parse::<f64>() {
            Ok(price) if price.is_finite() && price >= 0.0 => {
                Ok(Knob { text: knob.trim().to_owned(), price })
            }
            _ => Err(Failure::usage(format!("`{price}` is not a valid price")).help(hint)),
        }
    }
}

/// The value of a key in the unit of its knob.
fn in_unit(written: &VariedKey, unit: &str) -> f64 {
    let size = |unit: &str| {
        let one = format!("1 {unit}");
        one.parse().map(SimDuration::as_s).ok().or_else(|| one.parse().map(Rate::as_hz).ok())
    };
    written.value * size(&written.unit).zip(size(unit)).map_or(1.0, |(from, to)| from / to)
}

/// Searches each knob with the others unchanged, and then all together. Prints the results in order of cost.
pub(super) fn find(options: &FindOptions, interrupt: &Interrupt) -> Outcome {
    let knobs: Vec<Knob> = options.knob.iter().map(|knob| Knob::of(knob)).collect::<Result<_, _>>()?;
    if options.format != Format::Table {
        let message = "a comparison of priced knobs can only be printed as a table";
        return Err(
            Failure::usage(message).help("omit `--format`, and read ceilings.csv in each knob's directory")
        );
    }
    let name = options.scenario.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let default = || PathBuf::from("results").join(format!("{name}_{}", suffix(options)));
    let directory = options.out.clone().unwrap_or_else(default);
    let input = load_input(options)?;
    for number in 1..=knobs.len() {
        destinations(&input, &directory.join(number.to_string()), options, interrupt)?;
    }
    let (mut needs, mut failures): (Vec<Need>, _) = (Vec::new(), String::new());
    for (number, knob) in (1_usize..).zip(&knobs) {
        let out = Some(directory.join(number.to_string()));
        let own = FindOptions { knob: vec![knob.text.clone()], out, ..options.clone() };
        search(&own, interrupt, |study, input, directory, combination| {
            for row in study.searches() {
                let topology = study.loaded.scenario.topologies[row.topology].name.clone();
                failures.extend(study.failure(row).map(|failure| format!("{topology}: {failure}\n")));
                needs.push(need(study.loaded, row.found(), knob, topology)?);
            }
            if number > 1 && number == knobs.len() {
                let progress = Arc::new(Progress::of_search(options.quiet, options.jobs));
                interrupt.set_work(&progress, directory.directory());
                add_together(study, input, &progress, &knobs, &mut needs)?;
                progress.finish();
            }
            write_files(study, input, directory, combination, interrupt).map(drop)
        })?;
    }
    needs.sort_by(|one, other| {
        let cost = |need: &Need| need.cost().unwrap_or(f64::INFINITY);
        one.topology.cmp(&other.topology).then(cost(one).total_cmp(&cost(other)))
    });
    print_document(&(Document::from(failures) + cost_report(&needs)))?;
    if !options.quiet {
        eprint(format_args!("wrote one directory per knob to {}", directory.display()));
    }
    Ok(())
}

/// Changes all knobs together. `needs` must be in the order of `knobs`.
fn add_together(
    study: &CeilingStudy<'_>,
    input: &Input,
    progress: &Arc<Progress>,
    knobs: &[Knob],
    needs: &mut [Need],
) -> Outcome {
    let knobs: Vec<PricedKnob> =
        knobs.iter().map(|knob| knob.priced(study.loaded)).collect::<Result<_, _>>()?;
    for row in study.searches() {
        let mut loaded = study.loaded.clone();
        loaded.scenario.ceiling.limits = row.own_limits.clone().unwrap_or(loaded.scenario.ceiling.limits);
        let name = &loaded.scenario.topologies[row.topology].name;
        let own: Vec<&mut Need> = needs.iter_mut().filter(|need| need.topology == *name).collect();
        let least_cost = own.iter().filter_map(|need| need.cost()).fold(f64::INFINITY, f64::min);
        if least_cost == 0.0 {
            continue;
        }
        let found = progress.session(input).cheapest_combination(&loaded, row.topology, &knobs);
        let Some(values) = found.map_err(|error| failed(&error, ""))? else { continue };
        let changed: Vec<_> =
            own.into_iter().zip(&values).filter(|(need, value)| need.current != **value).collect();
        if changed.len() > 1 && PricedKnob::cost(&knobs, &values) < least_cost {
            changed.into_iter().for_each(|(need, value)| need.together = Some(*value));
        }
    }
    Ok(())
}

fn need(loaded: &Loaded, found: &FoundCeiling, knob: &Knob, topology: String) -> Result<Need, Failure> {
    let key = knob.text.split('=').next().unwrap_or_default().to_owned();
    if VariedKey::is_size(&key) && loaded.scenario.grows_with_agents() {
        let message =
            "adding agents cannot help, because the load in this scenario grows with the agent count";
        return Err(Failure::usage(message).help(format!("remove `--knob {}`", knob.text)));
    }
    let PricedKnob { key: VariedKey { unit, .. }, current, ends, price } = knob.priced(loaded)?;
    // For a continuous knob, `holds_at` is only an end of the bracket around the crossing.
    let crossing = found.estimate.filter(|_| !found.per_replicate.is_empty()).map(|estimate| estimate.mean);
    let value = |holds_at: f64| crossing.map_or(holds_at, |value| ceiling_numbers::rounded(value, 3));
    // If the limits break below the value that is enough, the knob must go up. Otherwise it must go down.
    let needed = |enough: f64| match found.breaks_at {
        Some(breaks) if breaks < enough => current.max(value(enough)),
        Some(_) => current.min(value(enough)),
        // The limits hold across the whole range. Values outside it were not tested.
        None => current.clamp(ends.0, ends.1),
    };
    let needed = found.holds_at.filter(|_| found.violation().is_none()).map(needed);
    Ok(Need { topology, key, unit, current, needed, price, together: None })
}

/// Formats a number with at most six significant digits, or in full if it is whole.
fn number(value: f64) -> String {
    if value.fract() == 0.0 { value } else { ceiling_numbers::rounded(value, 6) }.to_string()
}

/// Formats a verdict for each topology, and a table. `needs` must be sorted by topology, then by cost.
fn cost_report(needs: &[Need]) -> Document {
    let text: Document = needs.chunk_by(|one, other| one.topology == other.topology).map(verdict).collect();
    let needed = if needs.iter().any(|need| need.together.is_some()) { "needed alone" } else { "needed" };
    let mut rows = vec![
        ["topology", "knob", "current", needed, "unit price", "added cost", ""].map(str::to_owned).to_vec(),
    ];
    for need in needs {
        rows.push(vec![
            need.topology.clone(),
            need.key.clone(),
            need.with_unit(need.current),
            need.needed.map_or_else(|| "–".to_owned(), |needed| need.with_unit(needed)),
            number(need.price),
            need.cost().map_or_else(|| "–".to_owned(), number),
            String::new(),
        ]);
    }
    text + Document::gap() + Table::new(rows, &[true, true])
}

/// The line on the `needs` of one topology.
fn verdict(needs: &[Need]) -> String {
    let mut changes: Vec<(&Need, f64)> =
        needs.iter().filter_map(|need| Some((need, need.together?))).collect();
    if changes.is_empty() {
        changes.extend(needs[0].needed.map(|value| (&needs[0], value)));
    }
    let change = |(need, value): &(&Need, f64)| {
        format!("{} = {} (currently {})", need.key, need.with_unit(*value), need.with_unit(need.current))
    };
    let finding = match changes[..] {
        [] if needs.len() > 1 => {
            "the searches found no sufficient setting, with one knob or all together".to_owned()
        }
        [] => "the searches found no sufficient setting".to_owned(),
        [(need, value)] if value == need.current => "already meets all requirements".to_owned(),
        _ => format!(
            "the cheapest option is {}, at an added cost of {}",
            changes.iter().map(change).collect::<Vec<_>>().join(" together with "),
            number(changes.iter().map(|(need, value)| need.cost_of(*value)).sum())
        ),
    };
    format!("{}: {finding}.\n", needs[0].topology)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn need_of(key: &str, current: f64, needed: Option<f64>, price: f64) -> Need {
        Need {
            topology: "hub".to_owned(),
            key: key.to_owned(),
            unit: String::new(),
            current,
            needed,
            price,
            together: None,
        }
    }

    #[test]
    fn the_cheapest_option_is_reported_first() {
        let needs = [need_of("cores", 8.0, Some(10.0), 40.0), need_of("agents", 5.0, None, 1.0)];
        let cost_report = cost_report(&needs).to_string();
        assert!(
            cost_report.starts_with(
                "hub: the cheapest option is cores = 10 (currently 8), at an added cost of 80.\n"
            ),
            "{cost_report}"
        );
        assert!(
            super::cost_report(&needs[1..])
                .to_string()
                .starts_with("hub: the searches found no sufficient setting.\n")
        );
    }

    #[test]
    fn a_free_change_is_still_a_change() {
        let report = cost_report(&[need_of("cores", 8.0, Some(10.0), 0.0)]).to_string();
        assert!(report.starts_with("hub: the cheapest option is cores = 10 "), "{report}");
    }

    #[test]
    fn a_knob_needs_a_valid_price() {
        assert_eq!(Knob::of("agents=10..200@5").map(|knob| knob.price).ok(), Some(5.0));
        assert!(Knob::of("agents=10..200").is_err() && Knob::of("agents=10..200@much").is_err());
    }
}
