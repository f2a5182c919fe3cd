//! Tests of distributions: parsing, sampling and reproducibility.

mod golden;
mod parsing;
mod sampling;
mod tables;

use super::{Distribution, Measure, NoTables, Sampler};
use crate::kernel::SimDuration;
use crate::quantities::Number;
use crate::random::{Address, Purpose};

/// A TOML file with a single key, whose value is a distribution.
#[derive(Debug, PartialEq, serde::Serialize, serde::Deserialize)]
#[serde(deny_unknown_fields)]
struct Line<Q: Measure> {
    think: Distribution<Q>,
}

fn parse<Q: Measure + serde::Serialize + serde::de::DeserializeOwned>(value: &str) -> Distribution<Q> {
    let line: Line<Q> = toml::from_str(&format!("think = {value}")).unwrap_or_else(|error| panic!("{error}"));
    line.think
}

fn duration(value: &str) -> Distribution<SimDuration> {
    parse(value)
}

fn sampler(value: &str) -> Sampler {
    duration(value).sampler(&mut NoTables).unwrap_or_else(|error| panic!("{error}"))
}

fn numbers(value: &str) -> Sampler {
    parse::<Number>(value).sampler(&mut NoTables).unwrap_or_else(|error| panic!("{error}"))
}

/// 64 random bits, one for each `index`.
fn nth_draw(index: u64) -> u64 {
    let address = Address { seed: 20_240_601, purpose: Purpose::Task, entity: 1, index: index / 8 };
    address.block().draw((index % 8) as usize)
}
