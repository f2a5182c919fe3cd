//! The table of calls, tokens and cost by model, which is shown if prices are known or several models are used.

use ceiling_answer::answer::{failed_ratio, unpriced_models};
use ceiling_core::metrics::{ResourceKind, ResourceLoad, RunStatus};
use ceiling_experiment::analysis::utilization::OVERLOADED_RATIO;
use ceiling_experiment::run::CellResult;
use ceiling_numbers::price;
use ceiling_wording::document::Document;
use ceiling_wording::notation::{Notation, count, money};
use ceiling_wording::notes;

use super::grouped;
use crate::data::models::{MODELS, ModelSummary, TOKEN_LABELS};
use crate::studies::RunStudy;

/// A longer table, or one without named models or bodies, shows only the largest agent count of each topology.
const ROW_COUNT_MAX: usize = 12;

struct Row<'a> {
    cell: &'a CellResult,
    model: ModelSummary<'a>,
}

struct Column {
    heading: &'static str,
    fields: Vec<Option<String>>,
}

/// Formats a row per cell and model, with notes on any cost that is unknown. Returns `None` if there is neither.
pub(crate) fn cost(study: &RunStudy<'_>) -> Option<Document> {
    let mut rows: Vec<Row<'_>> = study.cells.iter().flat_map(|cell| rows_of(study, cell)).collect();
    let is_priced = rows.iter().any(|row| row.model.cost.is_some());
    let mut notes = gaps(study, is_priced);
    if !is_priced && rows.iter().all(|row| row.model.name == rows[0].model.name) {
        return Some(notes).filter(|notes| !notes.is_empty()).map(Document::from);
    }
    let row_count = rows.len();
    if row_count > ROW_COUNT_MAX || study.loaded.scenario.named_models().is_none() {
        let cells: Vec<_> = rows.iter().map(|row| row.cell.cell).collect();
        rows.retain(|row| {
            let own = row.cell.cell;
            cells.iter().all(|other| other.topology != own.topology || other.agent_count <= own.agent_count)
        });
    }
    if rows.len() < row_count {
        notes += &format!("{MODELS} also has the smaller agent counts\n");
    }
    if study.grid().has_daily_cost() && rows.iter().any(|row| is_over_quota(row.cell)) {
        notes += "cost/day assumes that the load lasts, which a quota above 100 % utilization may prevent\n";
    }
    if is_priced && rows.iter().any(|row| study.failed_requests(row.cell).is_some()) {
        notes += "fail: cost/request counts abandoned and lost requests, so it can be far below the cost of a \
                  successful one\n";
    }
    let columns = columns(study, &rows);
    let headings = columns.iter().map(|column| column.heading);
    let heading = ["topology", study.size_noun(), "model"].into_iter().chain(headings).chain([""]);
    let lines = rows.iter().enumerate().map(|(index, Row { cell, model })| {
        let first = [study.topology_name(cell), &study.size_label(cell), model.name].map(str::to_owned);
        let fields = columns.iter().map(|column| column.fields[index].as_deref().unwrap_or("–").to_owned());
        let status = Some(cell.status()).filter(|status| *status != RunStatus::Complete);
        let status = status.map(|status| status.name().replace('_', " "));
        let failed = study.failed_requests(cell).map(|ratio| format!("{ratio} fail"));
        let status = status.into_iter().chain(failed).collect::<Vec<String>>().join(", ");
        first.into_iter().chain(fields).chain([status]).collect()
    });
    let lines: Vec<Vec<String>> =
        std::iter::once(heading.map(str::to_owned).collect()).chain(lines).collect();
    let kinds: Vec<&str> = columns
        .iter()
        .map(|column| column.heading)
        .filter(|heading| TOKEN_LABELS.contains(heading))
        .collect();
    if !kinds.is_empty() {
        notes.insert_str(0, &format!("{}: cost per request for this kind of token\n", kinds.join(", ")));
    }
    let separator = if notes.is_empty() { "" } else { "\n" };
    Some(grouped(lines, &[true, false, true]) + separator + notes)
}

/// A row for each model that is used, and one for their sum if there are several.
fn rows_of<'a>(study: &RunStudy<'_>, cell: &'a CellResult) -> Vec<Row<'a>> {
    let models = ModelSummary::used_in(cell);
    let total = (models.len() > 1).then(|| ModelSummary::total(cell, &models));
    models.into_iter().chain(total).map(|model| Row { cell, model: model.widened(study, cell) }).collect()
}

/// Whether a run uses a quota clearly faster than it is restored, which the allowance at the start permits for a while.
fn is_over_quota(cell: &CellResult) -> bool {
    let is_over = |load: &ResourceLoad| {
        matches!(load.kind, ResourceKind::ProviderTokens | ResourceKind::ProviderRequests)
            && load.utilization > OVERLOADED_RATIO
    };
    cell.runs.iter().any(|run| run.summary.figures.loads().iter().any(is_over))
}

/// The columns that have a value.
fn columns(study: &RunStudy<'_>, rows: &[Row<'_>]) -> Vec<Column> {
    let column = |heading, field: &dyn Fn(&ModelSummary<'_>) -> Option<String>| Column {
        heading,
        fields: rows.iter().map(|row| field(&row.model)).collect(),
    };
    let mut columns = vec![
        column("calls/request", &|model| Some(Notation::Plain.number(model.calls?, 3))),
        column("tokens/request", &|model| model.has_tokens().then(|| count(model.tokens.iter().sum()))),
        column("cost/request", &|model| Some(money(model.cost?.total))),
        column("cost/day", &|model| {
            Some(money(model.cost_per_day.filter(|_| study.grid().has_daily_cost())?.total))
        }),
    ];
    for (kind, label) in TOKEN_LABELS.into_iter().enumerate() {
        columns.push(column(label, &|model| {
            Some(price(model.cost?.by_token[kind])).filter(|_| model.tokens[kind] > 0.0)
        }));
    }
    columns.retain(|column| column.fields.iter().any(Option::is_some));
    columns
}

/// The names of the models for which `is_listed` holds in any cell, as text.
fn names(study: &RunStudy<'_>, is_listed: fn(&ModelSummary<'_>) -> bool) -> Vec<String> {
    let models = study.cells.iter().flat_map(ModelSummary::of_cell).filter(is_listed);
    Vec::from_iter(models.map(|model| model.name.to_owned()).collect::<std::collections::BTreeSet<String>>())
}

/// A line for the models that lack prices, and one for those that lack token counts.
fn gaps(study: &RunStudy<'_>, is_priced: bool) -> String {
    let unpriced = unpriced_models(study.loaded, study.cells.iter().flat_map(|cell| &cell.runs));
    let unpriced = unpriced.as_ref().map(notes::cost::missing);
    let mut text = unpriced.map(|words| format!("{}; {}\n", words.what, words.measure)).unwrap_or_default();
    let uncounted = names(study, |model| !model.has_tokens() && model.calls > Some(0.0));
    if is_priced && !uncounted.is_empty() && !study.loaded.scenario.billing().has_all_token_counts() {
        text += &format!(
            "the cost omits the calls to `{}`, which have no token counts\n",
            uncounted.join("`, `")
        );
    }
    text
}

impl RunStudy<'_> {
    /// The percentage of failed requests with which the cost of a cell is marked, if the scenario has named models.
    pub(crate) fn failed_requests(&self, cell: &CellResult) -> Option<String> {
        let ratio = failed_ratio(&cell.runs).filter(|_| self.loaded.scenario.named_models().is_some())?;
        Some(Notation::Percent.number(ratio, 2))
    }
}
