//! Reports how often, over many seeds, the confidence interval of a ceiling contains the theoretical value.

use ceiling_experiment::analysis::Estimate;
use ceiling_search::search::{Ending, FoundCeiling};
use ceiling_wording::document::{Document, Table};
use ceiling_wording::notation::Notation;

use crate::data::dataset::{Dataset, Rows};

/// The ceilings of one topology, found with different seeds.
#[derive(Clone, Debug)]
pub struct Coverage {
    /// The topology's name.
    pub topology: String,
    /// The theoretical value.
    pub truth: f64,
    /// The result for each seed.
    pub trials: Vec<(u64, CoverageSearch)>,
}

/// The result for one seed.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CoverageSearch {
    /// The ceiling and its interval, if there is one.
    pub estimate: Option<Estimate>,
    /// How the search ended.
    pub ending: Ending,
    /// The number of events that the search simulated.
    pub event_count: u64,
}

impl CoverageSearch {
    /// Extracts the trial from the result of a search.
    pub fn from_search(found: &FoundCeiling) -> CoverageSearch {
        CoverageSearch { estimate: found.estimate, ending: found.ending, event_count: found.event_count }
    }

    /// Whether the interval contains the true value; `false` without an interval.
    pub fn covers(&self, truth: f64) -> bool {
        let interval = self.estimate.and_then(|one| Some((one.mean, one.half_width?)));
        interval.is_some_and(|(mean, half_width)| (mean - truth).abs() <= half_width)
    }
}

impl Coverage {
    fn covered_count(&self) -> usize {
        self.trials.iter().filter(|(_, trial)| trial.covers(self.truth)).count()
    }

    fn mean_of(&self, value: impl Fn(Estimate) -> Option<f64>) -> Option<Estimate> {
        let estimates = self.trials.iter().filter_map(|(_, trial)| trial.estimate);
        Estimate::of(&estimates.filter_map(value).collect::<Vec<f64>>())
    }
}

/// A row per topology and seed.
fn coverage(coverages: &[Coverage]) -> Dataset {
    let rows =
        coverages.iter().flat_map(|one| one.trials.iter().map(move |(seed, trial)| (one, *seed, trial)));
    Rows::new(rows)
        .text("topology", "The topology's name.", |(one, ..)| &one.topology)
        .text("seed", "The seed of the search.", |(_, seed, _)| seed.to_string())
        .number("ceiling", "", "The ceiling that the search found.", |(.., trial)| Some(trial.estimate?.mean))
        .number("half_width", "", "Half-width of the ceiling's 95 % confidence interval.", |(.., trial)| {
            trial.estimate?.half_width
        })
        .count("replicates", "Number of replicates in the estimate.", |(.., trial)| {
            trial.estimate.map_or(0, |one| one.count as u64)
        })
        .text("ending", "How the search ended.", |(.., trial)| trial.ending.name())
        .number("truth", "", "The ceiling predicted by theory.", |(one, ..)| Some(one.truth))
        .truth(
            "is_covered",
            "Whether the confidence interval contains the theoretical value.",
            |(one, _, trial)| trial.covers(one.truth),
        )
        .count("events", "Events simulated.", |(.., trial)| trial.event_count)
        .finish()
}

/// `coverage.csv`: a row per topology and seed.
pub fn coverage_csv(coverages: &[Coverage]) -> Vec<u8> {
    coverage(coverages).to_csv()
}

/// Formats a row per topology: how many intervals contained the theoretical value, and their mean half-width.
pub fn coverage_table(coverages: &[Coverage]) -> Document {
    let names =
        ["topology", "theory", "mean ceiling", "mean half-width", "seeds", "covered"].map(str::to_owned);
    let rows = coverages.iter().map(|coverage| {
        let truth = Estimate { mean: coverage.truth, half_width: None, count: 1 };
        let found = coverage.mean_of(|one| Some(one.mean));
        let width = coverage.mean_of(|one| Some(one.half_width? / coverage.truth));
        let width = width.map(|width| Estimate { half_width: None, ..width });
        let format_estimate = |estimate: Option<Estimate>, notation: Notation| {
            estimate.map_or_else(|| "–".to_owned(), |estimate| notation.short_estimate(estimate))
        };
        let (count, covered) = (coverage.trials.len(), coverage.covered_count());
        let covered_percent = 100.0 * covered as f64 / count as f64;
        vec![
            coverage.topology.clone(),
            format_estimate(Some(truth), Notation::Plain),
            format_estimate(found, Notation::Plain),
            format_estimate(width, Notation::Percent),
            count.to_string(),
            format!("{covered} ({covered_percent:.1} %)"),
        ]
    });
    let rows: Vec<Vec<String>> = [names.to_vec()].into_iter().chain(rows).collect();
    Table::new(rows, &[true]).into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn trial(mean: f64, half_width: f64) -> CoverageSearch {
        let estimate = Some(Estimate { mean, half_width: Some(half_width), count: 10 });
        CoverageSearch { estimate, ending: Ending::Precise, event_count: 7 }
    }

    #[test]
    fn a_trial_covers_only_values_inside_its_interval() {
        assert!(trial(27.0, 1.0).covers(27.8) && !trial(27.0, 0.5).covers(27.8));
        assert!(!CoverageSearch { estimate: None, ..trial(27.8, 1.0) }.covers(27.8));
    }

    #[test]
    fn the_table_and_the_csv_agree() {
        let trials = vec![(1, trial(27.9, 0.3)), (2, trial(28.9, 0.3))];
        let coverage = [Coverage { topology: "hub".to_owned(), truth: 27.8, trials }];
        let csv = String::from_utf8(coverage_csv(&coverage)).expect("the CSV is UTF-8");
        assert_eq!(csv.lines().nth(1), Some("hub,1,27.9,0.3,10,precise,27.8,true,7"));
        let table = coverage_table(&coverage).to_string();
        assert!(table.contains("1 (50.0 %)") && table.contains("1.08 %"), "{table}");
    }
}
