//! `pools.csv`: the machines, the waits and the cost of each pool in a cell.

use ceiling_core::metrics::{Bill, BillItem, RunStatus};
use ceiling_experiment::run::CellResult;

use super::dataset::Dataset;
use super::records::of_cells;
use crate::studies::RunStudy;

/// The name of the file.
pub(crate) const POOLS: &str = "pools.csv";

/// Returns a row per cell and pool, or `None` if the runs follow no pool.
pub(crate) fn pools(study: &RunStudy<'_>) -> Option<Dataset> {
    let of_cell = |cell: &CellResult| {
        let bills = cell.runs.iter().filter_map(|run| run.summary.figures.bill());
        let bill = Bill::mean(bills).filter(|_| cell.status() != RunStatus::Unstable).unwrap_or_default();
        let costs = (0..bill.pools.len()).map(|index| bill.item_of(index).map(BillItem::cost_per_day));
        Vec::from_iter(bill.pools.iter().cloned().zip(costs))
    };
    let rows = study.cells.iter().flat_map(|cell| of_cell(cell).into_iter().map(move |one| (cell, one)));
    let rows = of_cells(study, rows)
        .text("status", "The worst status among the replicates.", |(cell, _)| cell.status().name())
        .text("pool", "The name of the agents, the gate, the resource or the model.", |(_, (pool, _))| {
            pool.name.clone()
        })
        .number("machines_mean", "1", "Time-averaged number of machines that are paid.", |(_, (pool, _))| {
            Some(pool.machine_count)
        })
        .number(
            "busy_ratio",
            "1",
            "Fraction of the time of their slots that work holds.",
            |(_, (pool, _))| pool.busy_ratio,
        )
        .number("wait_s_mean", "s", "Mean wait for a slot.", |(_, (pool, _))| pool.wait_s_mean)
        .number("wait_s_p95", "s", "The 95th percentile of that wait.", |(_, (pool, _))| pool.wait_s_p95)
        .number("cost_per_day", "currency", "Cost of the machines in 24 hours.", |(_, (_, cost))| *cost);
    Some(rows.finish()).filter(|table| table.row_count() > 0)
}
