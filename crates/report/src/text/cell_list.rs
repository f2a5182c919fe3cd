//! Lists the cells that a scenario would run, in plan order.

use ceiling_experiment::run::{SweepCell, SweepPlan};
use ceiling_scenario::{Axis, LoadedSweep, SweptValue};
use ceiling_wording::document::{Document, Table};
use serde_json::{Map, Value, json};

use crate::data::dataset::Rows;

/// The cells that a scenario would run.
#[derive(Clone, Copy)]
pub struct CellList<'a> {
    /// The scenario.
    pub loaded: &'a LoadedSweep,
    /// The plan with the cells.
    pub plan: &'a SweepPlan,
}

impl CellList<'_> {
    /// Formats the cells as an aligned table.
    pub fn table(&self) -> Document {
        let heading = self.columns();
        let text_columns = 1..heading.len() - 2;
        let is_left: Vec<bool> = (0..heading.len()).map(|column| text_columns.contains(&column)).collect();
        let rows = self.plan.cells().enumerate().map(|(index, cell)| self.fields(index, cell));
        // A trailing empty column keeps the numbers right-aligned.
        let rows = std::iter::once(heading).chain(rows).map(|row| row.into_iter().chain([String::new()]));
        Table::new(rows, &is_left).into()
    }

    /// Formats the cells as CSV.
    pub fn csv(&self) -> Vec<u8> {
        let rows: Vec<Vec<String>> =
            self.plan.cells().enumerate().map(|(index, cell)| self.fields(index, cell)).collect();
        let columns = self.columns().into_iter().enumerate();
        let rows = columns.fold(Rows::new(rows), |rows, (column, name)| {
            rows.text(&name, "", move |row| row[column].clone())
        });
        rows.finish().to_csv()
    }

    /// Formats the cells as a JSON array with one object per cell.
    pub fn json(&self) -> String {
        let object = |(index, SweepCell { combination, cell }): (usize, SweepCell)| {
            let values = self.loaded.values(combination).into_iter().map(|value| Value::from(value.text()));
            let axes = self.loaded.axes().iter().map(Axis::name).zip(values);
            let topology = &self.loaded.base().scenario.topologies[cell.topology].name;
            json!({
                "cell": index,
                "axes": axes.collect::<Map<String, Value>>(),
                "topology": topology,
                "agents": self.loaded.base().scenario.agents.shown(cell.agent_count),
                "replicates": self.loaded.base().scenario.replicate_count,
            })
        };
        let cells: Vec<Value> = self.plan.cells().enumerate().map(object).collect();
        serde_json::to_string_pretty(&cells).expect("numbers and names can be written as JSON") + "\n"
    }

    fn columns(&self) -> Vec<String> {
        let axes = self.loaded.axes().iter().map(Axis::name);
        let rest = ["topology", "agents", "replicates"].map(str::to_owned);
        std::iter::once("cell".to_owned()).chain(axes).chain(rest).collect()
    }

    fn fields(&self, index: usize, SweepCell { combination, cell }: SweepCell) -> Vec<String> {
        let scenario = &self.loaded.base().scenario;
        let mut fields = vec![index.to_string()];
        fields.extend(self.loaded.values(combination).into_iter().map(SweptValue::text));
        fields.push(scenario.topologies[cell.topology].name.clone());
        fields
            .push(scenario.agents.shown(cell.agent_count).map(|count| count.to_string()).unwrap_or_default());
        fields.push(scenario.replicate_count.to_string());
        fields
    }
}
