//! The table of calls, tokens and cost by model, which is shown if prices are known or several models are used.

use std::collections::BTreeSet;

use ceiling_answer::answer::unpriced_models;
use ceiling_core::metrics::{ResourceKind, RunStatus};
use ceiling_experiment::analysis::utilization::OVERLOADED_RATIO;
use ceiling_experiment::run::{Cell, CellResult};
use ceiling_numbers::price;
use ceiling_wording::document::Document;
use ceiling_wording::notation::{Notation, count, money};
use ceiling_wording::notes;

use super::grouped;
use crate::data::models::{MODELS, ModelSummary, TOKEN_LABELS};
use crate::studies::RunStudy;

/// A longer table shows only the largest agent count of each topology.
const ROW_COUNT_MAX: usize = 12;

/// Which of the first columns are aligned left: the topology and the model, but not the agent count.
const ARE_LEFT_ALIGNED: [bool; 3] = [true, false, true];

const OVER_QUOTA_NOTE: &str =
    "cost/day assumes that the load lasts, which a quota above 100 % utilization may prevent";
const FAILURE_NOTE: &str = "fail: cost/request counts abandoned and lost requests, so it can be far below the cost of a successful one";

/// Formats a row per cell and model, with notes on any cost that is unknown. Returns `None` if there is neither.
pub(crate) fn cost(study: &RunStudy<'_>) -> Option<Document> {
    let mut rows: Vec<Row<'_>> = study.cells.iter().flat_map(|cell| Row::all_of(study, cell)).collect();
    let is_priced = rows.iter().any(|row| row.model.cost.is_some());
    let has_several_models = rows.iter().any(|row| row.model.name != rows[0].model.name);

    let mut notes = Vec::from_iter(note_on_unpriced(study));
    if is_priced {
        notes.extend(note_on_uncounted(study));
    } else if !has_several_models {
        return (!notes.is_empty()).then(|| lines(&notes).into());
    }

    let row_count = rows.len();
    if row_count > ROW_COUNT_MAX || study.loaded.scenario.named_models().is_none() {
        retain_largest_counts(&mut rows);
    }
    if rows.len() < row_count {
        notes.push(format!("{MODELS} also has the smaller agent counts"));
    }
    notes.extend(notes_on_rows(study, &rows, is_priced));

    let columns = Column::all_with_values(study, &rows);
    let notes = [Vec::from_iter(note_on_tokens(&columns)), notes].concat();
    let separator = if notes.is_empty() { "" } else { "\n" };
    Some(table(study, &rows, &columns) + separator + lines(&notes))
}

/// What makes a cost in `rows` misleading.
fn notes_on_rows(study: &RunStudy<'_>, rows: &[Row<'_>], is_priced: bool) -> Vec<String> {
    let mut notes = Vec::new();
    if study.grid().has_daily_cost() && rows.iter().any(Row::is_over_quota) {
        notes.push(OVER_QUOTA_NOTE.to_owned());
    }
    if is_priced && rows.iter().any(|row| study.failed_requests(row.cell).is_some()) {
        notes.push(FAILURE_NOTE.to_owned());
    }
    notes
}

fn retain_largest_counts(rows: &mut Vec<Row<'_>>) {
    let cells: Vec<Cell> = rows.iter().map(|row| row.cell.cell).collect();
    let has_larger = |own: Cell| {
        cells.iter().any(|other| other.topology == own.topology && other.agent_count > own.agent_count)
    };
    rows.retain(|row| !has_larger(row.cell.cell));
}

fn table(study: &RunStudy<'_>, rows: &[Row<'_>], columns: &[Column]) -> Document {
    let mut headings = vec!["topology", study.size_noun(), "model"];
    headings.extend(columns.iter().map(|column| column.heading));
    headings.push("");

    let mut all = vec![headings.into_iter().map(str::to_owned).collect()];
    for (index, row) in rows.iter().enumerate() {
        let mut fields = row.labels(study);
        fields.extend(columns.iter().map(|column| column.field(index)));
        fields.push(row.status(study));
        all.push(fields);
    }
    grouped(all, &ARE_LEFT_ALIGNED)
}

/// One model in one cell, or the sum of that cell's models.
struct Row<'a> {
    cell: &'a CellResult,
    model: ModelSummary<'a>,
}

impl<'a> Row<'a> {
    /// A row for each model that is used, and one for their sum if there are several.
    fn all_of(study: &RunStudy<'_>, cell: &'a CellResult) -> Vec<Row<'a>> {
        let models = ModelSummary::used_in(cell);
        let total = (models.len() > 1).then(|| ModelSummary::total(cell, &models));
        models.into_iter().chain(total).map(|model| Row { cell, model: model.widened(study, cell) }).collect()
    }

    /// The topology, the agent count and the model.
    fn labels(&self, study: &RunStudy<'_>) -> Vec<String> {
        vec![
            study.topology_name(self.cell).to_owned(),
            study.size_label(self.cell),
            self.model.name.to_owned(),
        ]
    }

    /// What went wrong in the runs, or an empty text.
    fn status(&self, study: &RunStudy<'_>) -> String {
        let mut parts = Vec::new();
        if self.cell.status() != RunStatus::Complete {
            parts.push(self.cell.status().name().replace('_', " "));
        }
        if let Some(percentage) = study.failed_requests(self.cell) {
            parts.push(format!("{percentage} fail"));
        }
        parts.join(", ")
    }

    /// Whether a run uses a quota clearly faster than it is restored, which the allowance at the start permits for a while.
    fn is_over_quota(&self) -> bool {
        let mut loads = self.cell.runs.iter().flat_map(|run| run.summary.figures.loads());
        loads.any(|load| {
            matches!(load.kind, ResourceKind::ProviderTokens | ResourceKind::ProviderRequests)
                && load.utilization > OVERLOADED_RATIO
        })
    }
}

/// A heading, and the value of each row.
struct Column {
    heading: &'static str,
    values: Vec<Option<String>>,
}

impl Column {
    fn all_with_values(study: &RunStudy<'_>, rows: &[Row<'_>]) -> Vec<Column> {
        let mut columns = vec![
            Column::of("calls/request", rows, |model| Some(Notation::Plain.number(model.calls?, 3))),
            Column::of("tokens/request", rows, |model| {
                model.has_tokens().then(|| count(model.tokens.iter().sum()))
            }),
            Column::of("cost/request", rows, |model| Some(money(model.cost?.total))),
        ];
        if study.grid().has_daily_cost() {
            columns.push(Column::of("cost/day", rows, |model| Some(money(model.cost_per_day?.total))));
        }
        for (kind, label) in TOKEN_LABELS.into_iter().enumerate() {
            columns.push(Column::of(label, rows, |model| cost_of_tokens(model, kind)));
        }
        columns.retain(|column| column.values.iter().any(Option::is_some));
        columns
    }

    fn of(
        heading: &'static str,
        rows: &[Row<'_>],
        value: impl Fn(&ModelSummary<'_>) -> Option<String>,
    ) -> Column {
        Column { heading, values: rows.iter().map(|row| value(&row.model)).collect() }
    }

    fn field(&self, row_index: usize) -> String {
        self.values[row_index].as_deref().unwrap_or("–").to_owned()
    }
}

/// The cost per request of the tokens with this index in [`TOKEN_LABELS`], if the model has such tokens.
fn cost_of_tokens(model: &ModelSummary<'_>, kind: usize) -> Option<String> {
    let cost = model.cost?;
    (model.tokens[kind] > 0.0).then(|| price(cost.by_token[kind]))
}

/// Explains the columns that are named after a kind of token.
fn note_on_tokens(columns: &[Column]) -> Option<String> {
    let headings = columns.iter().map(|column| column.heading);
    let kinds: Vec<&str> = headings.filter(|heading| TOKEN_LABELS.contains(heading)).collect();
    (!kinds.is_empty()).then(|| format!("{}: cost per request for this kind of token", kinds.join(", ")))
}

/// Names the models that lack prices.
fn note_on_unpriced(study: &RunStudy<'_>) -> Option<String> {
    let unpriced = unpriced_models(study.loaded, study.cells.iter().flat_map(|cell| &cell.runs))?;
    let words = notes::cost::missing(&unpriced);
    Some(format!("{}; {}", words.what, words.measure))
}

/// Names the models that are called without token counts.
fn note_on_uncounted(study: &RunStudy<'_>) -> Option<String> {
    if study.loaded.scenario.billing().has_all_token_counts() {
        return None;
    }
    let models = study.cells.iter().flat_map(ModelSummary::of_cell);
    let uncounted = models.filter(|model| !model.has_tokens() && model.calls > Some(0.0));
    let names = Vec::from_iter(uncounted.map(|model| model.name).collect::<BTreeSet<&str>>());
    (!names.is_empty())
        .then(|| format!("the cost omits the calls to `{}`, which have no token counts", names.join("`, `")))
}

fn lines(notes: &[String]) -> String {
    notes.iter().map(|note| format!("{note}\n")).collect()
}
