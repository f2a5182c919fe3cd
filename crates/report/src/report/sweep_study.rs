//! Combines the studies of all combinations of a sweep into one report.
//!
//! Each study is formatted by the functions for a single study, preceded by its axis values. Without a sweep there is
//! one study and no axis values.

use ceiling_scenario::{Axis, LoadedSweep, SweptValue};
use ceiling_study::answer::{FollowUp, FollowUps};
use ceiling_study::run::CellResult;
use ceiling_study::session::Runs;
use serde_json::{Map, Value};

use super::dataset::Dataset;
use super::records::runs;
use super::table::{table_in, verdicts};
use super::{RunStudy, summary_json, verdicts_csv};

/// A scenario at every combination of its sweep, with the results of its cells.
#[derive(Clone, Copy)]
pub struct SweepStudy<'a> {
    /// The scenario.
    pub loaded: &'a LoadedSweep,
    /// The results of each combination.
    pub results: &'a [Vec<CellResult>],
    /// The results of the searches that expectations and claims required, if any.
    pub searched: Option<&'a FollowUps>,
}

/// A table's name and a function that builds it from a study. The function returns `None` if the table does not apply.
pub type DatasetOf<'t> = (&'static str, &'t dyn Fn(&RunStudy<'_>) -> Option<Dataset>);

impl<'a> SweepStudy<'a> {
    /// What a session has run of `loaded`.
    pub fn new(loaded: &'a LoadedSweep, runs: &'a Runs) -> Self {
        SweepStudy { loaded, results: &runs.cells, searched: runs.searched.as_ref() }
    }

    /// The study at the first combination. The name, seed and agent counts cannot be swept, so they apply to all
    /// combinations.
    pub fn first(&self) -> RunStudy<'a> {
        RunStudy { loaded: self.loaded.base(), cells: &self.results[0], found: self.found() }
    }

    /// The narrowed ceilings. A sweep has none.
    fn found(&self) -> &'a [FollowUp] {
        self.searched.map_or(&[], |searched| &searched.follow_ups)
    }

    /// Whether anything is swept.
    pub fn is_swept(&self) -> bool {
        !self.loaded.axes().is_empty()
    }

    /// Calls `visit` with the axis values and the study of each combination.
    pub fn visit(&self, mut visit: impl FnMut(&[String], &RunStudy<'_>)) {
        for (combination, cells) in self.results.iter().enumerate() {
            let variant = self.loaded.shared(combination);
            let values: Vec<String> =
                self.loaded.values(combination).into_iter().map(SweptValue::text).collect();
            visit(&values, &RunStudy { loaded: &variant, cells, found: self.found() });
        }
    }

    /// Builds each of `tables` over all combinations, with a leading column per axis. A table that applies to no
    /// combination is omitted.
    pub fn datasets(&self, tables: &[DatasetOf<'_>]) -> Vec<(&'static str, Dataset)> {
        let names: Vec<String> = self.loaded.axes().iter().map(Axis::name).collect();
        let mut joined: Vec<Option<Dataset>> = vec![None; tables.len()];
        self.visit(|values, study| {
            for (joined, (_, of)) in joined.iter_mut().zip(tables) {
                if let Some(table) = of(study) {
                    joined.get_or_insert_default().append(table.with_leading_columns(&names, values));
                }
            }
        });
        tables.iter().zip(joined).filter_map(|((name, _), joined)| Some((*name, joined?))).collect()
    }

    /// Builds one table over all combinations, with a leading column per axis.
    pub fn dataset(&self, of: &dyn Fn(&RunStudy<'_>) -> Dataset) -> Dataset {
        let table = self.datasets(&[("", &|study| Some(of(study)))]).pop();
        table.map(|(_, table)| table).unwrap_or_default()
    }

    /// Returns the contents of `runs.csv`, with traffic columns for the message types of all combinations.
    pub fn runs_csv(&self) -> Vec<u8> {
        let kinds = self.kinds();
        self.dataset(&|study| runs(study, &kinds)).to_csv()
    }

    /// The message types sent in any combination, without duplicates.
    pub fn kinds(&self) -> Vec<&'static str> {
        let mut kinds: Vec<&str> = Vec::new();
        self.visit(|_, study| {
            for kind in study.kinds() {
                if !kinds.contains(&kind) {
                    kinds.push(kind);
                }
            }
        });
        kinds
    }

    /// Formats the table of each combination under its axis values, followed by the verdicts on expectations and
    /// claims.
    pub fn table(&self) -> String {
        let (mut tables, rate_unit) = (Vec::new(), self.rate_unit());
        self.visit(|values, study| {
            let values = self.loaded.axes().iter().zip(values);
            let values: Vec<String> =
                values.map(|(axis, value)| format!("{} = {value}", axis.name())).collect();
            let heading = if values.is_empty() { String::new() } else { values.join(", ") + "\n\n" };
            tables.push(heading + &table_in(study, rate_unit));
        });
        tables.join("\n") + &verdicts(&self.judged(), rate_unit)
    }

    /// Returns the contents of `verdicts.csv`, or `None` without expectations and claims.
    pub fn verdicts_csv(&self) -> Option<Vec<u8>> {
        let judged = self.judged();
        (!judged.is_empty()).then(|| verdicts_csv(&judged, &self.first().topology_names()))
    }

    /// Returns the summary as JSON. For a sweep, it is an array with one summary per combination.
    pub fn summary_json(&self) -> String {
        if !self.is_swept() {
            return summary_json(&self.first(), &self.judged());
        }
        // Splice the text instead of parsing it, because floats might not round-trip.
        let mut list: Vec<String> = Vec::new();
        self.visit(|values, study| {
            let axes = self.loaded.axes().iter().map(Axis::name).zip(values.iter().cloned().map(Value::from));
            let axes = Value::from(axes.collect::<Map<String, Value>>());
            let head = format!("{{\n  \"axes\": {axes},\n");
            let judged = self.judged_at(list.len());
            list.push(summary_json(study, &judged).trim_end().replacen("{\n", &head, 1));
        });
        format!("[\n{}\n]\n", list.join(",\n"))
    }
}
