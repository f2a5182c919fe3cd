//! The report of a fit for the terminal.

use ceiling_numbers::{counted, rough_percent, with_separators};
use ceiling_queries::{DEFAULT_THRESHOLD_INDEX, Estimate, Evidence, FORECAST_FACTOR, ThresholdFit};
use ceiling_wording::document::{Document, Table};

use super::FittedQueries;

impl FittedQueries {
    /// The hits and wrong hits by threshold, with the warnings and assumptions.
    pub fn text(&self) -> Document {
        let lines = |title: &str, clauses: Vec<String>| -> String {
            clauses.iter().map(|clause| format!("{title}: {clause}.\n")).collect()
        };
        let skipped = self.source.left_out().iter().map(super::Skipped::clause).collect();
        let assumed: String = self.assumptions().iter().map(|clause| format!("  {clause}\n")).collect();
        let head = Document::from(self.headline())
            + self.input_line()
            + lines("Input", skipped)
            + lines("Warning", self.warnings());
        Document::separated([
            head,
            self.table().into(),
            self.legend().into(),
            format!("assumed:\n{assumed}").into(),
        ])
    }

    pub(super) fn headline(&self) -> String {
        let row = &self.fit.thresholds[DEFAULT_THRESHOLD_INDEX];
        let wrong = row.wrong.map_or("unknown".to_owned(), |wrong| interval(wrong.sample));
        format!(
            "At a cosine of {}, {} of {} match an earlier one; {} are identical to one. Wrong hits: {wrong}.",
            row.threshold,
            rough_percent(row.hit_ratio),
            counted(self.source.sample.query_count(), "query"),
            rough_percent(self.fit.identical_ratio),
        )
    }

    fn input_line(&self) -> String {
        let sample = &self.source.sample;
        let rows = &self.source.rows;
        let column = rows.label_column.as_ref().map_or_else(String::new, |name| format!(" in `{name}`"));
        let labels = match sample.labeled_count() {
            0 => "no labels".to_owned(),
            count => format!("labels{column} for {}", counted(count, "query")),
        };
        let pairs = match self.fit.evidence {
            Evidence::Pairs => {
                format!(", and {}", counted(self.fit.thresholds[0].judged_count, "judged pair"))
            }
            _ => String::new(),
        };
        let sampled = if rows.row_count - rows.empty_count > sample.query_count() as u64 {
            format!(" The sample is drawn at random from {}.", counted(rows.row_count, "row"))
        } else {
            String::new()
        };
        let values = counted(sample.dimension(), "value");
        format!("Input: embeddings of {values}, with {labels}{pairs}.{sampled}")
    }

    fn table(&self) -> Table {
        let count = self.source.sample.query_count();
        let now = with_separators(&count.to_string());
        let later = format!("forecast: {}", with_separators(&(FORECAST_FACTOR * count).to_string()));
        let names = ["threshold", "hits", "fitted", "wrong hits", "judged", "hits", "fitted", "wrong hits"];
        let header = [["", "sample:", &now, "", "", &later, "", ""], names].map(|row| row.map(str::to_owned));
        let row = |row: &ThresholdFit| {
            let wrong = row.wrong.map_or("unknown".to_owned(), |wrong| interval(wrong.sample));
            let later_wrong = row.wrong.map_or("unknown".to_owned(), |wrong| interval(wrong.forecast));
            let hits = rough_percent(row.hit_ratio);
            let fitted = rough_percent(row.fitted_hit_ratio);
            let later_fitted = rough_percent(row.fitted_forecast_ratio);
            let threshold = format!("{:.2}", row.threshold);
            let judged = with_separators(&row.judged_count.to_string());
            [threshold, hits, fitted, wrong, judged, interval(row.forecast_hits), later_fitted, later_wrong]
        };
        Table::new(header.into_iter().chain(self.fit.thresholds.iter().map(row)), &[true; 8])
    }

    fn legend(&self) -> String {
        let unknown = match self.fit.evidence {
            Evidence::None => {
                "\nA hit is not a saving until it is known to be right: similar queries often have different answers."
            }
            _ => "",
        };
        format!(
            "Hits are a fraction of the queries, starting with an empty store, and wrong hits a fraction of the hits.\n\
             `fitted` has the hits of the scenario's queries. Parentheses give 95 % intervals.{unknown}"
        )
    }
}

/// Such as `45 % (38 to 52)`.
fn interval(estimate: Estimate) -> String {
    let [low, high] = [estimate.low, estimate.high].map(|ratio| match ratio {
        0.0 => "0".to_owned(),
        ..0.1 => format!("{:.1}", 100.0 * ratio),
        _ => format!("{:.0}", 100.0 * ratio),
    });
    format!("{} ({low} to {high})", rough_percent(estimate.ratio))
}
