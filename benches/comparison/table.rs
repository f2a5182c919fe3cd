//! Prints the results of a comparison as a Markdown table.

use super::Entrant;

/// Prints one row per entrant: its median event rate, and the median and range of the first entrant's speedup over it.
pub(crate) fn print_table(title: &str, entrants: &[Entrant]) {
    println!("\n{title}\n");
    println!("| simulator | million events/s | speedup of the first row | range |");
    println!("|---|---:|---:|---:|");
    for entrant in entrants {
        let ratios = sorted_ratios(&entrants[0], entrant);
        println!(
            "| {} | {:.2} | {:.2} × | {:.2} to {:.2} |",
            entrant.name,
            median(&sorted(entrant.rates_hz.clone())) / 1e6,
            median(&ratios),
            ratios[0],
            ratios[ratios.len() - 1],
        );
    }
}

/// Returns the speedup of `first` over `other` in each round, in ascending order.
fn sorted_ratios(first: &Entrant, other: &Entrant) -> Vec<f64> {
    let pairs = first.rates_hz.iter().zip(&other.rates_hz);
    sorted(pairs.map(|(first_hz, other_hz)| first_hz / other_hz).collect())
}

fn sorted(mut values: Vec<f64>) -> Vec<f64> {
    values.sort_by(f64::total_cmp);
    values
}

fn median(sorted: &[f64]) -> f64 {
    sorted[sorted.len() / 2]
}
