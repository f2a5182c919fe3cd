//! `find --knob` with prices: finds the cheapest of several ways to meet the limits.

use std::path::PathBuf;

use ceiling_scenario::{Loaded, VariedKey};
use ceiling_study::search::FoundCeiling;
use ceiling_study::session::knob_range;
use ceiling_wording::columns::aligned;

use super::files::write_files;
use super::{FindOptions, search, suffix};
use crate::cli::machine::interrupt::Interrupt;
use crate::cli::options::Format;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::{eprint, print_text};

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
}

impl Need {
    fn with_unit(&self, value: f64) -> String {
        format!("{} {}", number(value), self.unit).trim_end().to_owned()
    }

    fn cost(&self) -> Option<f64> {
        self.needed.map(|needed| (needed - self.current).abs() * self.price)
    }
}

impl Knob {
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

/// Searches each knob with the others unchanged, and prints the results in order of cost.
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
    let folder = options.out.clone().unwrap_or_else(default);
    let (mut needs, mut failures): (Vec<Need>, _) = (Vec::new(), String::new());
    for (number, knob) in (1..).zip(&knobs) {
        let out = Some(folder.join(number.to_string()));
        let own = FindOptions { knob: vec![knob.text.clone()], out, ..options.clone() };
        search(&own, interrupt, |study, input, folder, combination| {
            for row in &study.ceilings {
                let topology = study.loaded.scenario.topologies[row.topology].name.clone();
                failures.extend(study.failure(row).map(|failure| format!("{topology}: {failure}\n")));
                needs.push(need(study.loaded, &row.found, knob, topology)?);
            }
            write_files(study, input, folder, combination, interrupt).map(drop)
        })?;
    }
    needs.sort_by(|one, other| {
        let cost = |need: &Need| need.cost().unwrap_or(f64::INFINITY);
        one.topology.cmp(&other.topology).then(cost(one).total_cmp(&cost(other)))
    });
    print_text(&(failures + &cost_report(&needs)))?;
    if !options.quiet {
        eprint(format_args!("wrote one directory per knob to {}", folder.display()));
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
    let (_, ends) = knob_range(&loaded.file, &knob.text)?;
    let (current, unit) = match VariedKey::is_size(&key) {
        true => (loaded.scenario.agent_counts[0].into(), String::new()),
        false => VariedKey::in_file(&loaded.file, &key)
            .map(|varied| (varied.value, varied.unit))
            .unwrap_or_default(),
    };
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
    Ok(Need { topology, key, unit, current, needed, price: knob.price })
}

/// Formats a number with at most six significant digits, or in full if it is whole.
fn number(value: f64) -> String {
    if value.fract() == 0.0 { value } else { ceiling_numbers::rounded(value, 6) }.to_string()
}

/// Formats a verdict for each topology, and a table. `needs` must be sorted by topology, then by cost.
fn cost_report(needs: &[Need]) -> String {
    let mut text = String::new();
    let mut rows = vec![
        ["topology", "knob", "current", "needed", "unit price", "added cost", ""].map(str::to_owned).to_vec(),
    ];
    let mut last = None;
    for need in needs {
        let cost = need.cost();
        if last != Some(&need.topology) {
            last = Some(&need.topology);
            text += &match need.needed.zip(cost) {
                Some((needed, _)) if needed == need.current => {
                    format!("{}: already meets all requirements.\n", need.topology)
                }
                Some((needed, cost)) => format!(
                    "{}: the cheapest option is {} = {} (currently {}), at an added cost of {}.\n",
                    need.topology,
                    need.key,
                    need.with_unit(needed),
                    need.with_unit(need.current),
                    number(cost)
                ),
                None => format!("{}: the searches found no sufficient setting.\n", need.topology),
            };
        }

        rows.push(vec![
            need.topology.clone(),
            need.key.clone(),
            need.with_unit(need.current),
            need.needed.map_or_else(|| "–".to_owned(), |needed| need.with_unit(needed)),
            number(need.price),
            cost.map_or_else(|| "–".to_owned(), number),
            String::new(),
        ]);
    }
    text + "\n" + &aligned(&rows, &[true, true])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn need_of(key: &str, current: f64, needed: Option<f64>, price: f64) -> Need {
        Need { topology: "hub".to_owned(), key: key.to_owned(), unit: String::new(), current, needed, price }
    }

    #[test]
    fn the_cheapest_option_is_reported_first() {
        let needs = [need_of("cores", 8.0, Some(10.0), 40.0), need_of("agents", 5.0, None, 1.0)];
        let cost_report = cost_report(&needs);
        assert!(
            cost_report.starts_with(
                "hub: the cheapest option is cores = 10 (currently 8), at an added cost of 80.\n"
            ),
            "{cost_report}"
        );
        assert!(
            super::cost_report(&needs[1..]).starts_with("hub: the searches found no sufficient setting.\n")
        );
    }

    #[test]
    fn a_free_change_is_still_a_change() {
        let report = cost_report(&[need_of("cores", 8.0, Some(10.0), 0.0)]);
        assert!(report.starts_with("hub: the cheapest option is cores = 10 "), "{report}");
    }

    #[test]
    fn a_knob_needs_a_valid_price() {
        assert_eq!(Knob::of("agents=10..200@5").map(|knob| knob.price).ok(), Some(5.0));
        assert!(Knob::of("agents=10..200").is_err() && Knob::of("agents=10..200@much").is_err());
    }
}
