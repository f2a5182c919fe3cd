//! Tests of parsing distributions, including the text and location of errors.

use super::super::{Distribution, Family};
use super::{Line, duration, parse, sampler};
use crate::kernel::SimDuration;
use crate::quantities::{Bytes, Number, split_help};

/// Examples of every inline form, in TOML.
pub(super) const ALL: [&str; 15] = [
    "\"1 s\"",
    "{ uniform = { lower = \"1 s\", upper = \"3 s\" } }",
    "{ exponential = { mean = \"1 s\" } }",
    "{ lognormal = { mean = \"9.75 s\", cv = 1.25 } }",
    "{ lognormal = { median = \"6.08 s\", sigma = 0.97 } }",
    "{ gamma = { mean = \"1 s\", cv = 1.1 } }",
    "{ gamma = { mean = \"1 s\", cv = 13 } }",
    "{ weibull = { scale = \"1 s\", shape = 0.7 } }",
    "{ pareto = { scale = \"1 s\", shape = 2.5 } }",
    "{ hyperexponential = { mean = \"1 s\", cv = 10 } }",
    "{ hyperexponential = { probabilities = [0.9, \"10 %\"], means = [\"1 s\", \"20 s\"] } }",
    "{ zipf = { items = 1000, exponent = 1.1, unit = \"10 ms\" } }",
    "{ beta = { alpha = 9, beta = 1, scale = \"1 s\" } }",
    "{ beta = { alpha = 5, beta = 5, scale = \"1 s\" } }",
    "{ empirical = { values = [\"4 s\", \"1 s\", \"2 s\", \"2 s\"] } }",
];

const TABLES: [&str; 2] = [
    "{ empirical = { file = \"calls.csv\", column = \"api_time\", unit = \"ms\", empty = \"skip\" } }",
    "{ empirical = { file = \"q.csv\", column = \"v\", unit = \"s\", form = \"quantiles\", probability_column = \"p\" } }",
];

/// Parses an invalid distribution of durations. Returns the text that the error points at, the message and the help.
fn parse_error(value: &str) -> (String, String, String) {
    let file = format!("think = {value}\n");
    let error = toml::from_str::<Line<SimDuration>>(&file).expect_err("must be rejected");
    let span = file[error.span().expect("the error has a span")].to_string();
    let (message, help) = split_help(error.message());
    (span, message.to_string(), help.unwrap_or_default().to_string())
}

#[test]
fn every_form_round_trips_through_toml() {
    for value in ALL.into_iter().chain(TABLES) {
        let line = Line { think: duration(value) };
        let text = toml::to_string(&line).expect("it can be written");
        let again: Line<SimDuration> =
            toml::from_str(&text).unwrap_or_else(|error| panic!("{text}: {error}"));
        assert_eq!(again, line, "{text}");
    }
}

#[test]
fn a_standard_table_parses_like_an_inline_table() {
    let text = "[think.lognormal]\nmean = \"9.75 s\"\ncv = 1.25\n";
    let line: Line<SimDuration> = toml::from_str(text).expect("a good file");
    assert_eq!(line.think, duration(ALL[3]));
    assert_eq!(duration("{ constant = \"1 s\" }"), duration("\"1 s\""));
}

#[test]
fn numbers_and_sizes_can_have_distributions() {
    assert_eq!(parse::<Number>("50"), Distribution::Constant(Number::new(50.0).expect("a number")));
    assert_eq!(parse::<Number>("2.5").to_string(), "2.5");
    assert_eq!(parse::<Bytes>("\"512 B\"").to_string(), "512 B");
    assert_eq!(
        parse::<Number>("{ lognormal = { mean = 400, cv = 2 } }").to_string(),
        "lognormal (mean 400, cv 2)"
    );
}

#[test]
fn a_number_without_a_unit_gets_unit_suggestions() {
    let expected = ("6", "`6` has no unit, but a duration needs one", "write \"6 s\", \"6 ms\" or \"6 us\"");
    let (span, message, help) = parse_error("6");
    assert_eq!((span.as_str(), message.as_str(), help.as_str()), expected);
    let (span, message, help) = parse_error("{ exponential = { mean = 6 } }");
    assert_eq!((span.as_str(), message.as_str(), help.as_str()), expected);
}

#[test]
fn an_unknown_family_suggests_the_closest_and_lists_all() {
    let (span, message, help) = parse_error("{ lognorml = { mean = \"1 s\", cv = 1 } }");
    assert_eq!((span.as_str(), message.as_str()), ("lognorml", "unknown distribution `lognorml`"));
    assert!(help.starts_with("did you mean `lognormal`? valid names: `constant`, `uniform`,"), "{help}");
    for name in Family::NAMES {
        assert!(help.contains(name), "{name}");
    }
}

#[test]
fn an_unknown_key_suggests_the_closest() {
    let (span, message, help) = parse_error("{ lognormal = { mena = \"1 s\", cv = 1 } }");
    assert_eq!((span.as_str(), message.as_str()), ("mena", "unknown key `mena`"));
    assert_eq!(help, "did you mean `mean`? valid names: `mean`, `cv`, `median` and `sigma`");
}

#[test]
fn an_invalid_key_combination_lists_the_valid_ones() {
    let (span, message, help) = parse_error("{ lognormal = { mean = \"1 s\", sigma = 1 } }");
    assert_eq!(span, "{ mean = \"1 s\", sigma = 1 }");
    assert_eq!(message, "`lognormal` cannot be defined by `mean` and `sigma`");
    assert_eq!(help, "set `mean` and `cv`, or set `median` and `sigma`");
    assert_eq!(parse_error("{ gamma = {} }").1, "`gamma` has no parameters");
}

#[test]
fn a_parameter_outside_its_family_gets_a_hint_to_move_it() {
    let (span, message, help) = parse_error("{ mean = \"1 s\", sigma = 2 }");
    assert_eq!((span.as_str(), message.as_str()), ("mean", "unknown distribution `mean`"));
    assert!(
        help.starts_with("put `mean` inside a distribution, such as { exponential = { mean = … } }"),
        "{help}"
    );
    let (span, message, help) = parse_error("{ gamma = { mean = \"1 s\", cv = 2 }, mean = 2 }");
    assert_eq!(
        (span.as_str(), message.as_str()),
        ("mean", "unexpected key `mean` next to the distribution `gamma`")
    );
    assert_eq!(help, "move `mean` inside the distribution: { gamma = { mean = … } }");
}

#[test]
fn a_family_without_a_parameter_table_gets_a_hint() {
    let (span, message, help) = parse_error("\"exponential\"");
    assert_eq!((span.as_str(), message.as_str()), ("\"exponential\"", "`exponential` is not a duration"));
    assert_eq!(help, "write \"250 ms\", or a distribution such as { exponential = { mean = \"250 ms\" } }");
    let (span, message, help) = parse_error("{ exponential = \"1 s\" }");
    assert_eq!((span.as_str(), help.as_str()), ("\"1 s\"", "set `mean`"));
    assert_eq!(message, "expected a table with the parameters of `exponential`, found text");
}

#[test]
fn parameter_constraints_are_checked_during_parsing() {
    for (value, expected) in [
        ("{ uniform = { lower = \"3 s\", upper = \"1 s\" } }", "`lower` (3 s) is greater than `upper` (1 s)"),
        (
            "{ hyperexponential = { mean = \"1 s\", cv = 0.5 } }",
            "`cv` of 0.5 is out of range for `hyperexponential`",
        ),
        ("{ gamma = { mean = \"1 s\", cv = 31 } }", "`cv` of 31 is out of range for `gamma`"),
        ("{ zipf = { items = 10000001, exponent = 1, unit = \"1 s\" } }", "`items` of 10000001 is too large"),
        ("{ zipf = { items = 2.5, exponent = 1, unit = \"1 s\" } }", "`2.5` is not a whole number"),
        (
            "{ hyperexponential = { probabilities = [1], means = [] } }",
            "`probabilities` has length 1 and `means` has length 0",
        ),
        (
            "{ hyperexponential = { probabilities = [0.5, 0.4], means = [\"1 s\", \"2 s\"] } }",
            "the probabilities add up to 0.9 instead of 1",
        ),
        ("{ empirical = { values = [] } }", "`values` is empty"),
        (
            "{ empirical = { file = \"x.csv\", column = \"a\" } }",
            "the column has no unit, but a duration needs one",
        ),
        (
            "{ empirical = { file = \"x.csv\", column = \"a\", unit = \"sek\" } }",
            "`sek` is not a valid unit for a duration",
        ),
        (
            "{ empirical = { file = \"x.csv\", column = \"a\", unit = \"s\", form = \"quantile\" } }",
            "unknown form `quantile`",
        ),
        (
            "{ empirical = { file = \"x.csv\", column = \"a\", unit = \"s\", form = \"quantiles\" } }",
            "a table of quantiles needs `probability_column`",
        ),
        ("{ beta = { alpha = 0.0001, beta = 1, scale = \"1 s\" } }", "`alpha` of 0.0001 is out of range"),
    ] {
        let (_, message, help) = parse_error(value);
        assert_eq!(message, expected);
        assert!(!help.is_empty(), "the error for {value} has no help");
    }
}

#[test]
fn every_family_accepts_zero_durations() {
    for value in ALL {
        let zero = ["1 s", "3 s", "9.75 s", "6.08 s", "20 s", "10 ms", "4 s", "2 s"]
            .iter()
            .fold(value.to_string(), |text, spelled| text.replace(&format!("\"{spelled}\""), "\"0 s\""));
        assert!(sampler(&zero).is_zero(), "{zero}");
        assert!(sampler(&zero).duration(u64::MAX).is_zero(), "{zero}");
    }
}

#[test]
fn the_schema_names_every_family_and_key() {
    let schema = schemars::schema_for!(Distribution<SimDuration>).to_value();
    let families = &schema["anyOf"][1]["properties"];
    for family in Family::ALL {
        for key in family.keys() {
            assert!(families[family.name()]["properties"][key].is_object(), "{} {key}", family.name());
        }
    }
}
