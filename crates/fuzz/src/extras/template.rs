//! TOML with placeholders for random values. Placeholders may be nested.
//!
//! | placeholder | value |
//! | --- | --- |
//! | `$(1..5)` | a whole number from 1 to 5 |
//! | `$(scaled 50)` | a whole number from 1 to 50, scaled by the same factor as the run duration |
//! | `$(a\|b\|c)` | one of the alternatives |
//! | `$(time 10)` | a distribution of any family with a mean of about 10 ms |
//! | `$(number 100)` | a unitless distribution with a mean of about 100 |
//!
//! The mean is 1, 10, 100 or 1000, since `values.csv` has a column for each of these.

use ceiling_core::random::mixed;

/// The random number generator for one extra.
pub(super) struct Dice {
    seed: u64,
    count: u64,
    /// The factor by which the run duration was scaled.
    times: f64,
}

impl Dice {
    pub(super) fn new(seed: u64, times: f64) -> Dice {
        Dice { seed, count: 0, times }
    }

    pub(super) fn below(&mut self, bound: u64) -> u64 {
        self.count += 1;
        mixed(self.seed, self.count) % bound
    }

    fn pick<'a, T>(&mut self, alternatives: &'a [T]) -> &'a T {
        &alternatives[self.below(alternatives.len() as u64) as usize]
    }
}

/// Replaces all placeholders, the innermost first.
pub(super) fn expanded(template: &str, dice: &mut Dice) -> String {
    let mut text = template.to_owned();
    while let Some(start) = text.rfind("$(") {
        let end = start + text[start..].find(')').expect("a placeholder is closed");
        let value = value(&text[start + 2..end], dice);
        text.replace_range(start..=end, &value);
    }
    text
}

fn value(placeholder: &str, dice: &mut Dice) -> String {
    let whole = |text: &str| text.parse::<u64>().expect("a placeholder has whole numbers");
    if placeholder.contains('|') {
        (*dice.pick(&placeholder.split('|').collect::<Vec<&str>>())).to_owned()
    } else if let Some(mean) = placeholder.strip_prefix("time ") {
        distribution(whole(mean), Some("ms"), dice)
    } else if let Some(mean) = placeholder.strip_prefix("number ") {
        distribution(whole(mean), None, dice)
    } else if let Some(max) = placeholder.strip_prefix("scaled ") {
        libm::ceil((1 + dice.below(whole(max))) as f64 * dice.times).to_string()
    } else {
        let (min, max) = placeholder.split_once("..").expect("any other placeholder is a range");
        (whole(min) + dice.below(whole(max) - whole(min) + 1)).to_string()
    }
}

/// Every syntax for a distribution. `MEAN`, `HALF` and `TWICE` stand for values, and `FILE` for the data file and its
/// unit.
const DISTRIBUTIONS: [&str; 17] = [
    "MEAN",
    "{ constant = MEAN }",
    "{ uniform = { lower = HALF, upper = TWICE } }",
    "{ exponential = { mean = MEAN } }",
    "{ lognormal = { mean = MEAN, cv = 0.8 } }",
    "{ lognormal = { median = MEAN, sigma = 0.6 } }",
    "{ gamma = { mean = MEAN, cv = 1.5 } }",
    "{ weibull = { scale = MEAN, shape = 1.5 } }",
    "{ pareto = { scale = HALF, shape = 2.5 } }",
    "{ hyperexponential = { mean = MEAN, cv = 1.5 } }",
    "{ hyperexponential = { probabilities = [0.7, 0.3], means = [HALF, TWICE] } }",
    "{ zipf = { items = 5, exponent = 1, unit = HALF } }",
    "{ beta = { alpha = 2, beta = 2, scale = TWICE } }",
    "{ empirical = { values = [HALF, MEAN, TWICE] } }",
    r#"{ empirical = { FILE, column = "COLUMN", form = "values", empty = "error" } }"#,
    r#"{ empirical = { FILE, column = "COLUMN", form = "quantiles", probability_column = "p" } }"#,
    r#"{ empirical = { FILE, column = "gaps", empty = "skip" } }"#,
];

fn distribution(mean: u64, unit: Option<&str>, dice: &mut Dice) -> String {
    let times = |factor: f64| {
        let number = factor * mean as f64;
        unit.map_or_else(|| number.to_string(), |unit| format!("\"{number} {unit}\""))
    };
    let unit = unit.map_or_else(String::new, |unit| format!(", unit = \"{unit}\""));
    dice.pick(&DISTRIBUTIONS)
        .replace("MEAN", &times(1.0))
        .replace("HALF", &times(0.5))
        .replace("TWICE", &times(2.0))
        .replace("COLUMN", &format!("m{mean}"))
        .replace("FILE", &format!("file = \"values.csv\"{unit}"))
}
