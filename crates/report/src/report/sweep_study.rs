//! Sweep study: the studies of all combinations that a scenario sweeps, reported as one.
//!
//! Each study is reported in turn by the functions for a single one, after the values of the axes. Without a sweep
//! there is one study, which is reported as it is.

use ceiling_scenario::{Axis, Loaded, LoadedSweep, SweptValue};
use ceiling_study::experiment::{CellResult, Searched};
use serde_json::{Map, Value};

use super::dataset::Dataset;
use super::records::runs;
use super::table::verdicts;
use super::{Study, summary_json, table, verdicts_csv};

/// A scenario at every combination of its sweep, with the results of its cells.
#[derive(Clone, Copy)]
pub struct SweepStudy<'a> {
    /// The scenario.
    pub loaded: &'a LoadedSweep,
    /// The results of each combination.
    pub results: &'a [Vec<CellResult>],
    /// The results of searches for statements, if there were any.
    pub searched: Option<&'a Searched>,
}

/// The name of a table, and a function that makes it from a study; `None` if the study has no such rows.
pub type DatasetOf<'t> = (&'static str, &'t dyn Fn(&Study<'_>) -> Option<Dataset>);

impl<'a> SweepStudy<'a> {
    /// The study at the first combination. Name, seed and sizes are the same in all, since they cannot be swept.
    pub fn first(&self) -> Study<'a> {
        Study { loaded: self.loaded.base(), cells: &self.results[0] }
    }

    /// Whether anything is swept.
    pub fn is_swept(&self) -> bool {
        !self.loaded.axes().is_empty()
    }

    /// Visits the study at every combination in turn, with the values of the axes as they are written. A scenario
    /// is in memory only while it is visited.
    pub fn visit(&self, mut visit: impl FnMut(&[String], &Study<'_>)) {
        for (combination, cells) in self.results.iter().enumerate() {
            let variant: Loaded = self.loaded.combination(combination);
            let values: Vec<String> =
                self.loaded.values(combination).into_iter().map(SweptValue::text).collect();
            visit(&values, &Study { loaded: &variant, cells });
        }
    }

    /// Some tables, each with all combinations under one header, the values of the axes before each row. One that no
    /// combination has is left out.
    pub fn datasets(&self, tables: &[DatasetOf<'_>]) -> Vec<(&'static str, Dataset)> {
        let names: Vec<String> = self.loaded.axes().iter().map(Axis::name).collect();
        let mut joined: Vec<Option<Dataset>> = vec![None; tables.len()];
        self.visit(|values, study| {
            for (joined, (_, of)) in joined.iter_mut().zip(tables) {
                if let Some(table) = of(study) {
                    joined.get_or_insert_default().append(table.behind(&names, values));
                }
            }
        });
        tables.iter().zip(joined).filter_map(|((name, _), joined)| Some((*name, joined?))).collect()
    }

    /// One table, with a column for each axis before its own.
    pub fn dataset(&self, of: &dyn Fn(&Study<'_>) -> Dataset) -> Dataset {
        let table = self.datasets(&[("", &|study| Some(of(study)))]).pop();
        table.map(|(_, table)| table).unwrap_or_default()
    }

    /// `runs.csv`: a row per run, with the messages of all planes that are in any study.
    pub fn runs_csv(&self) -> Vec<u8> {
        let kinds = self.kinds();
        self.dataset(&|study| runs(study, &kinds)).to_csv()
    }

    /// The kinds of messages that the planes send at any combination, each once.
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

    /// The tables of all studies, each below the values of its combination, and then the verdicts on statements.
    pub fn table(&self) -> String {
        let mut tables = Vec::new();
        self.visit(|values, study| {
            let values = self.loaded.axes().iter().zip(values);
            let values: Vec<String> =
                values.map(|(axis, value)| format!("{} = {value}", axis.name())).collect();
            let heading = if values.is_empty() { String::new() } else { values.join(", ") + "\n\n" };
            tables.push(heading + &table(study));
        });
        tables.join("\n") + &verdicts(&self.judged())
    }

    /// `verdicts.csv`, if anything is stated.
    pub fn verdicts_csv(&self) -> Option<Vec<u8>> {
        let judged = self.judged();
        (!judged.is_empty()).then(|| verdicts_csv(&judged, &self.first().topology_names()))
    }

    /// The summary as JSON: of a sweep, a list with one for each combination.
    pub fn summary_json(&self) -> String {
        if !self.is_swept() {
            return summary_json(&self.first(), &self.judged());
        }
        // Numbers that are read and written again might not be the same: the text is taken as it is.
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
