//! Generates the values of a sweep axis from a `range` table.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Kind, Quantity, unit_scale};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::document::Mistake;
use crate::sweep::value::SweptValue;

/// The maximum number of values in a range.
const VALUES_MAX: f64 = 1e6;
/// Values are rounded to this many digits after the leading digit of their spacing.
const DECIMALS: i32 = 3;
/// Replaces `DECIMALS` if `step` is set. An explicit step is exact, so rounding only removes floating-point error.
const DECIMALS_OF_STEPS: i32 = 9;

/// A range of values that includes both ends. If the ends (and `step`) are integers, all values are integers. Write
/// `1.0` to get fractions.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Range")]
pub struct RangeFile {
    /// The first value: a number, or a quantity such as `"50 us"`.
    pub from: SweptValue,
    /// The last value, with the same type of unit as `from`. With `step`, the values stop at or before it.
    pub to: SweptValue,
    /// The number of values, at least 2. Set either this or `step`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub count: Option<NonZeroU32>,
    /// The difference between consecutive values. Set either this or `count`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub step: Option<SweptValue>,
    /// With `count`, the spacing of the values: `linear` or `log`. Default: `linear`.
    #[serde(default)]
    pub scale: RangeScale,
}

/// The spacing of the values in a range.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum RangeScale {
    /// Consecutive values have a constant difference.
    #[default]
    Linear,
    /// Consecutive values have a constant ratio.
    Log,
}

/// A validated range.
struct Sequence {
    from: f64,
    to: f64,
    kind: Kind,
    /// The unit of the values and its size in base units. Bare numbers have an empty unit of size 1.
    unit: (String, f64),
    count: u32,
    /// The difference (linear scale) or ratio (log scale) between consecutive values.
    spacing: f64,
    scale: RangeScale,
    is_integral: bool,
    decimals: i32,
}

impl RangeFile {
    /// Generates the values. The ends stay as written, and the values between them are rounded to about a thousandth of
    /// their spacing.
    ///
    /// # Errors
    /// Fails if the range, which is at `path` in the scenario, is invalid.
    pub(crate) fn values(&self, path: &str) -> Result<Vec<SweptValue>, Mistake> {
        let sequence = self.sequence(path)?;
        let mut values = vec![self.from.clone()];
        values.extend((1..sequence.count).map(|index| sequence.value(index)));
        if self.count.is_some() {
            values.pop();
            values.push(self.to.clone());
        }
        if let Some(index) = (1..values.len()).find(|index| values[*index] == values[index - 1]) {
            let message =
                format!("the range contains the value {:?} twice after rounding", values[index].text());
            let help = "use fewer values, or write the ends with decimals (`1.0`) to get fractions";
            return Err(Mistake::new(message).at(path).help(help));
        }
        Ok(values)
    }

    /// The value with this `index`, which may equal its neighbor. Returns `None` if the range is invalid.
    pub(crate) fn value(&self, index: u32) -> Option<SweptValue> {
        Some(self.sequence("").ok()?.value(index))
    }

    fn sequence(&self, path: &str) -> Result<Sequence, Mistake> {
        let at = |key: &str| format!("{path}.{key}");
        let (from, to, kind) = self.ends(path)?;
        if from >= to {
            let error = Mistake::new("`to` must be greater than `from`").at(at("to"));
            return Err(error.also(at("from"), "the range starts here").help("put the lower end in `from`"));
        }
        let unit = unit(&self.from, kind);
        let is_integral = [Some(&self.from), Some(&self.to), self.step.as_ref()];
        let is_integral = is_integral.into_iter().flatten().all(|value| value.written().is_integer());
        let sequence = |count: f64, spacing, decimals| {
            let scale = self.scale;
            let count = count as u32;
            Sequence { from, to, kind, unit: unit.clone(), count, spacing, scale, is_integral, decimals }
        };
        let (count, spacing, decimals) = match (self.count, &self.step) {
            (Some(count), None) => (f64::from(count.get()), self.spacing(from, to, count, path)?, DECIMALS),
            (None, Some(step)) => {
                let step = self.step(step, kind, path)?;
                (libm::floor((to - from) / step + 1e-9) + 1.0, step, DECIMALS_OF_STEPS)
            }
            (count, _) => {
                let found =
                    if count.is_some() { "both `count` and `step`" } else { "neither `count` nor `step`" };
                let help = "set exactly one of them, such as `count = 7`";
                return Err(Mistake::new(format!("the range has {found}")).at(path).help(help));
            }
        };
        if !(2.0..=VALUES_MAX).contains(&count) {
            let key = if self.count.is_some() { "count" } else { "step" };
            let message =
                if count < 2.0 { "the range has only one value" } else { "the range has too many values" };
            let help = format!("a range can have 2 to {VALUES_MAX} values");
            return Err(Mistake::new(message).at(at(key)).help(help));
        }
        Ok(sequence(count, spacing, decimals))
    }

    /// Returns `from` and `to` in base units, and their kind of quantity.
    fn ends(&self, path: &str) -> Result<(f64, f64, Kind), Mistake> {
        let ends = [("from", &self.from), ("to", &self.to)];
        for (key, end) in ends {
            if SweptValue::numbers(std::slice::from_ref(end)).is_none() {
                let message = format!("`{}` is neither a number nor a quantity", end.text());
                let help = "use a value such as 1 or \"50 us\"; to sweep names, list them in `values`";
                return Err(Mistake::new(message).at(format!("{path}.{key}")).help(help));
            }
        }
        match SweptValue::numbers(&[self.from.clone(), self.to.clone()]) {
            Some((numbers, kind)) => Ok((numbers[0], numbers[1], kind)),
            None => {
                let error = Mistake::new("`from` and `to` have incompatible units");
                let error =
                    error.at(format!("{path}.to")).also(format!("{path}.from"), "the range starts here");
                Err(error.help("use the same type of unit for both, such as two durations"))
            }
        }
    }

    /// Returns the difference or ratio between consecutive values of a range with `count` values.
    fn spacing(&self, from: f64, to: f64, count: NonZeroU32, path: &str) -> Result<f64, Mistake> {
        let gap_count = f64::from(count.get().saturating_sub(1).max(1));
        match self.scale {
            RangeScale::Linear => Ok((to - from) / gap_count),
            RangeScale::Log if from > 0.0 => Ok(libm::exp(libm::log(to / from) / gap_count)),
            RangeScale::Log => {
                let error = Mistake::new("a log scale must start above zero").at(format!("{path}.from"));
                Err(error.help("raise `from`, or set `scale = \"linear\"`"))
            }
        }
    }

    fn step(&self, step: &SweptValue, kind: Kind, path: &str) -> Result<f64, Mistake> {
        if self.scale == RangeScale::Log {
            let error = Mistake::new("`step` cannot be used with a log scale").at(format!("{path}.scale"));
            return Err(error.help("replace `step` with `count`"));
        }
        let reject =
            |message: String, help: &str| Err(Mistake::new(message).at(format!("{path}.step")).help(help));
        match step.number_of(kind) {
            Some(number) if number > 0.0 => Ok(number),
            Some(_) => reject("`step` must be above zero".to_owned(), "use a positive step"),
            None => reject(
                format!("the step `{}` does not match the unit of `from`", step.text()),
                "use the same unit as `from`",
            ),
        }
    }
}

impl Sequence {
    fn value(&self, index: u32) -> SweptValue {
        let (number, gap) = match self.scale {
            RangeScale::Linear => (self.from + f64::from(index) * self.spacing, self.spacing),
            RangeScale::Log => {
                let number = self.from * libm::pow(self.spacing, f64::from(index));
                (number, number * (self.spacing - 1.0))
            }
        };
        let number = number.min(self.to);
        if self.is_integral {
            return SweptValue::of(libm::round(number) as i64);
        }
        let (unit, scale) = &self.unit;
        let decimals = self.decimals - libm::floor(libm::log10(gap / scale)) as i32;
        let number = rounded(number / scale, decimals);
        match self.kind {
            Kind::Number | Kind::Positive | Kind::Count => SweptValue::of(number),
            Kind::Duration => {
                let text = format!("{number} {unit}");
                let shortest = SimDuration::from_text(&text).map(|duration| duration.to_string());
                SweptValue::of(shortest.unwrap_or(text))
            }
            _ => SweptValue::of(format!("{number} {unit}").trim_end().to_owned()),
        }
    }
}

/// Returns the unit of `value` and its size in base units.
fn unit(value: &SweptValue, kind: Kind) -> (String, f64) {
    let text = value.text();
    let unit = text.trim_start_matches(|character: char| {
        character.is_ascii_digit() || matches!(character, ' ' | '.' | '_' | '+' | '-' | 'e' | 'E')
    });
    (unit.trim().to_owned(), unit_scale(unit, kind).unwrap_or(1.0))
}

/// Rounds to `decimals` decimal places. A negative count rounds to tens, hundreds, and so on.
fn rounded(number: f64, decimals: i32) -> f64 {
    match usize::try_from(decimals) {
        Ok(decimals) => format!("{number:.decimals$}").parse().unwrap_or(number),
        Err(_) => {
            let power = libm::exp10(f64::from(-decimals));
            libm::round(number / power) * power
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(range: &str) -> Vec<String> {
        let range: RangeFile = toml::from_str(&range.replace(", ", "\n")).expect("a range");
        match range.values("range") {
            Ok(values) => values.iter().map(SweptValue::text).collect(),
            Err(error) => vec![error.message().to_owned()],
        }
    }

    #[test]
    fn a_log_scale_rounds_inner_values_and_keeps_the_ends_as_written() {
        let expected = ["50 us", "107.7 us", "232.1 us", "500 us", "1.077 ms", "2.321 ms", "5 ms"];
        assert_eq!(texts("from = '50 us', to = '5 ms', count = 7, scale = 'log'"), expected);
        assert_eq!(
            texts("from = 0.01, to = 100, count = 5, scale = 'log'"),
            ["0.01", "0.1", "1.0", "10.0", "100"]
        );
    }

    #[test]
    fn integer_ends_give_integer_values() {
        assert_eq!(
            texts("from = 1, to = 64, count = 7, scale = 'log'"),
            ["1", "2", "4", "8", "16", "32", "64"]
        );
        assert_eq!(texts("from = 1, to = 100, count = 4, scale = 'log'"), ["1", "5", "22", "100"]);
        assert_eq!(texts("from = 1, to = 10, step = 4"), ["1", "5", "9"]);
        assert_eq!(
            texts("from = 1, to = 4, count = 7"),
            ["the range contains the value \"2\" twice after rounding"]
        );
        assert_eq!(texts("from = 1.0, to = 2, count = 3"), ["1.0", "1.5", "2"]);
    }

    #[test]
    fn steps_do_not_accumulate_floating_point_error() {
        assert_eq!(texts("from = 0.1, to = 0.4, step = 0.1"), ["0.1", "0.2", "0.3", "0.4"]);
        assert_eq!(texts("from = '10 %', to = '40 %', step = '15 %'"), ["10 %", "25 %", "40 %"]);
        assert_eq!(texts("from = '1 ms', to = '2.5 ms', step = '0.75 ms'"), ["1 ms", "1.75 ms", "2.5 ms"]);
    }

    #[test]
    fn values_use_the_unit_of_from() {
        assert_eq!(
            texts("from = '1 KiB', to = '16 KiB', count = 5, scale = 'log'").join(" "),
            "1 KiB 2 KiB 4 KiB 8 KiB 16 KiB"
        );
        assert_eq!(
            texts("from = '1 /h', to = '2 /h', count = 4"),
            ["1 /h", "1.3333 /h", "1.6667 /h", "2 /h"]
        );
        assert_eq!(texts("from = '0 %', to = '100 %', count = 4"), ["0 %", "33.33 %", "66.67 %", "100 %"]);
    }

    #[test]
    fn invalid_ranges_are_rejected() {
        let message = |range: &str| texts(range).concat();
        assert_eq!(
            message("from = 'fast', to = 'slow', count = 3"),
            "`fast` is neither a number nor a quantity"
        );
        assert_eq!(message("from = '1 s', to = '1 B', count = 3"), "`from` and `to` have incompatible units");
        assert_eq!(message("from = 2, to = 2, count = 3"), "`to` must be greater than `from`");
        assert_eq!(message("from = 1, to = 2"), "the range has neither `count` nor `step`");
        assert_eq!(message("from = 1, to = 9, count = 3, step = 4"), "the range has both `count` and `step`");
        assert_eq!(
            message("from = 0, to = 9, count = 3, scale = 'log'"),
            "a log scale must start above zero"
        );
        assert_eq!(
            message("from = 1, to = 9, step = 4, scale = 'log'"),
            "`step` cannot be used with a log scale"
        );
        assert_eq!(
            message("from = 1, to = 9, step = '1 s'"),
            "the step `1 s` does not match the unit of `from`"
        );
        assert_eq!(message("from = 1, to = 9, step = 0"), "`step` must be above zero");
        assert_eq!(message("from = 1, to = 9, count = 1"), "the range has only one value");
        assert_eq!(message("from = 1, to = 9, step = 10"), "the range has only one value");
    }
}
