//! The sentences about a table of measurements. They describe its shape, and name no cause.

use ceiling_experiment::analysis::{ScalingTable, TableShape};
use ceiling_numbers::{counted, rough_percent};
use ceiling_scenario::TableColumn;

use crate::phrases::integer;

/// Two counts within this ratio are stated as one.
const NEAR_RATIO: f64 = 0.9;

/// A task that takes this many times its shortest time is worth a sentence, even if that is too little for a forecast.
const NOTICED_FACTOR: f64 = 1.15;

/// The sentence on the count from which more of `noun`, such as `user`, add little.
pub fn ceiling(table: &ScalingTable, noun: &str) -> String {
    match table.ceiling() {
        (least, Some(most)) if least >= NEAR_RATIO * most || most == table.sizes()[0] => {
            format!("Throughput comes within a tenth of its peak with {}.", counted(most as u64, noun))
        }
        (least, Some(most)) => {
            format!("Throughput levels off between {} and {} {noun}s.", integer(least), integer(most))
        }
        (_, None) => {
            let size = table.sizes()[ScalingTable::first_near_best(&table.rates())];
            format!("Throughput grows up to at least the row with {} {noun}s.", integer(size))
        }
    }
}

/// The sentences on how the throughput ends.
pub fn shape(table: &ScalingTable, noun: &str) -> String {
    let last = format!("{} {noun}s", integer(table.last_size()));
    let slowdown = table.slowdown_at(table.last_size()).unwrap_or(1.0);
    let shape = match table.shape() {
        TableShape::Falling => {
            format!("With {last}, it is {} below its peak.", rough_percent(1.0 - table.last_to_best()))
        }
        TableShape::Flat => format!("It is flat up to {last}, and may fall later."),
        TableShape::Straight if slowdown < NOTICED_FACTOR => {
            return format!("The table hardly bends up to {last}, so it cannot show a limit.");
        }
        TableShape::Straight | TableShape::Bending => {
            format!("With {last}, each completes {} less than at best.", rough_percent(1.0 - 1.0 / slowdown))
        }
    };
    shape + " The table cannot show why."
}

/// The name of a column in a sentence.
pub fn label(column: TableColumn) -> &'static str {
    ["throughput", "makespan", "mean latency", "p50 latency", "p95 latency", "p99 latency"][column as usize]
}

/// States which row of a table a plan takes for today's load.
pub fn assumed_today(user_count: f64, has_failed: bool) -> String {
    let test = if has_failed { "first test that failed" } else { "largest test" };
    let count = crate::phrases::integer(user_count);
    format!("Today's users are assumed to be the {count} of the {test}. State yours with `--agents`.")
}
