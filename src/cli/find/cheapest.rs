//! Cheapest: of several knobs with prices, the one that makes everything hold for the least money.

use std::path::PathBuf;

use ceiling_report::internal::aligned;
use ceiling_scenario::{Loaded, VariedKey};
use ceiling_study::experiment::FoundCeiling;

use super::super::arguments::Format;
use super::super::exit::{Failure, Outcome};
use super::super::interrupt::Interrupt;
use super::super::output::{print, tell};
use super::files::write_files;
use super::{FindOptions, key, search, suffix};

/// A knob, and what one more costs.
struct Knob {
    text: String,
    price: f64,
}

/// What a topology takes of a knob.
struct Need {
    topology: String,
    key: String,
    now: f64,
    /// `None`: no value of the range is enough.
    needed: Option<f64>,
    price: f64,
}

impl Need {
    fn cost(&self) -> Option<f64> {
        self.needed.map(|needed| (needed - self.now).abs() * self.price)
    }
}

impl Knob {
    fn of(text: &str) -> Result<Knob, Failure> {
        let form = "write KEY=FROM..TO@PRICE, such as agents=10..200@5, where 5 is the price of one more";
        let priced = text.rsplit_once('@').ok_or_else(|| {
            Failure::usage(format!("`--knob {text}` has no price, and there are several to compare"))
                .help(form)
        });
        let (knob, price) = priced?;
        match price.trim().parse::<f64>() {
            Ok(price) if price.is_finite() && price >= 0.0 => {
                Ok(Knob { text: knob.trim().to_owned(), price })
            }
            _ => Err(Failure::usage(format!("`{price}` is no price")).help(form)),
        }
    }
}

/// Searches each knob on its own, while the others stay as they are, and tells them by what they cost.
pub(super) fn find(options: &FindOptions, interrupt: &Interrupt) -> Outcome {
    let knobs: Vec<Knob> = options.knob.iter().map(|knob| Knob::of(knob)).collect::<Result<_, _>>()?;
    if options.format != Format::Table {
        let message = "several knobs are told in one table, which has no other format";
        return Err(Failure::usage(message).help("leave out `--format`: each folder has its ceilings.csv"));
    }
    let name = options.scenario.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    let usual = || PathBuf::from("results").join(format!("{name}_{}", suffix(options)));
    let folder = options.out.clone().unwrap_or_else(usual);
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
    print(&(failures + &told(&needs)))?;
    if !options.quiet {
        tell(format_args!("a folder for each knob in {}", folder.display()));
    }
    Ok(())
}

fn need(loaded: &Loaded, found: &FoundCeiling, knob: &Knob, topology: String) -> Result<Need, Failure> {
    let key = knob.text.split('=').next().unwrap_or_default().to_owned();
    if VariedKey::is_size(&key) && loaded.scenario.grows_with_agents() {
        let message = "the work grows with the agents here: more of them carry no more";
        return Err(Failure::usage(message).help(format!("leave out `--knob {}`", knob.text)));
    }
    let (_, ends) = key::between(&loaded.file, &knob.text)?;
    let now = match VariedKey::is_size(&key) {
        true => loaded.scenario.agent_counts[0].into(),
        false => VariedKey::of(&loaded.file, &key).map_or(0.0, |varied| varied.value),
    };
    // More of it helps if it holds above the value at which it breaks; else less of it does.
    let needed = |enough: f64| match found.breaks_at {
        Some(breaks) if breaks < enough => now.max(enough),
        Some(_) => now.min(enough),
        // Everything holds throughout the range, and of what lies beyond nothing is known.
        None => now.clamp(ends.0, ends.1),
    };
    let needed = found.holds_at.filter(|_| found.violation().is_none()).map(needed);
    Ok(Need { topology, key, now, needed, price: knob.price })
}

/// Whole numbers as they are, others with three decimals.
fn number(value: f64) -> String {
    if value.fract() == 0.0 { value.to_string() } else { format!("{value:.3}") }
}

/// A sentence for each topology, and a table, the cheapest first.
fn told(needs: &[Need]) -> String {
    let mut text = String::new();
    let mut rows =
        vec![["topology", "knob", "now", "needed", "price of one", "cost", ""].map(str::to_owned).to_vec()];
    let mut last = None;
    for need in needs {
        let cost = need.cost();
        if last != Some(&need.topology) {
            last = Some(&need.topology);
            text += &match need.needed.zip(cost) {
                Some((_, 0.0)) => format!("With {}, everything holds as it is.\n", need.topology),
                Some((needed, cost)) => format!(
                    "With {}, the cheapest is {} = {} in place of {}, which costs {}.\n",
                    need.topology,
                    need.key,
                    number(needed),
                    number(need.now),
                    number(cost)
                ),
                None => format!("With {}, no setting was found that is enough.\n", need.topology),
            };
        }
        let or_none = |value: Option<f64>| value.map_or_else(|| "–".to_owned(), number);
        rows.push(vec![
            need.topology.clone(),
            need.key.clone(),
            number(need.now),
            or_none(need.needed),
            number(need.price),
            or_none(cost),
            String::new(),
        ]);
    }
    text + "\n" + &aligned(&rows, &[true, true])
}

#[cfg(test)]
mod tests {
    use super::*;

    fn need_of(key: &str, now: f64, needed: Option<f64>, price: f64) -> Need {
        Need { topology: "hub".to_owned(), key: key.to_owned(), now, needed, price }
    }

    #[test]
    fn the_cheapest_is_told_first() {
        let needs = [need_of("cores", 8.0, Some(10.0), 40.0), need_of("agents", 5.0, None, 1.0)];
        let told = told(&needs);
        assert!(
            told.starts_with("With hub, the cheapest is cores = 10 in place of 8, which costs 80.\n"),
            "{told}"
        );
        assert!(super::told(&needs[1..]).starts_with("With hub, no setting was found that is enough.\n"));
    }

    #[test]
    fn a_knob_has_a_price() {
        assert_eq!(Knob::of("agents=10..200@5").map(|knob| knob.price).ok(), Some(5.0));
        assert!(Knob::of("agents=10..200").is_err() && Knob::of("agents=10..200@much").is_err());
    }
}
