//! Joins the datasets of all combinations of a sweep, with their axis values.

use ceiling_scenario::Axis;
use serde_json::{Map, Value};

use super::dataset::Dataset;
use super::records::{runs, summary_json};
use super::verdicts::verdicts_csv;
use crate::studies::{RunStudy, SweepStudy};

/// A table's name and a function that builds it from a study. The function returns `None` if the table does not apply.
pub type DatasetOf<'t> = (&'static str, &'t dyn Fn(&RunStudy<'_>) -> Option<Dataset>);

impl SweepStudy<'_> {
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
