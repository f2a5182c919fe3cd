//! Tests the answers of the template `semantic_cache`.

use super::{NO_SEARCH, Sandbox};

const TEMPLATE: &str = include_str!("../../../scenarios/templates/semantic_cache.toml");

/// The template with a tenth of its time, and ten times its rate.
const QUICK: [&str; 14] = [
    "run",
    "scenario.toml",
    "--replicates",
    "2",
    "--set",
    "duration=7 h",
    "--set",
    "warm_up=3 h",
    "--set",
    "workload.arrivals.poisson.rate=2000/h",
    "--set",
    "knowledge.time_to_live=1 h",
    NO_SEARCH[0],
    NO_SEARCH[1],
];

fn number_after(text: &str, words: &str) -> f64 {
    let (_, rest) = text.split_once(words).unwrap_or_else(|| panic!("no {words:?} in {text}"));
    rest.split(' ').next().and_then(|number| number.parse().ok()).unwrap_or_else(|| panic!("{text}"))
}

#[test]
fn the_saving_is_the_price_of_the_calls_that_hits_replace() {
    let sandbox = Sandbox::with(TEMPLATE);
    let output = sandbox.ceiling(&QUICK);
    let (amount, percent) =
        (number_after(output.data(), "semantic cache: saves "), number_after(output.data(), " a day ("));
    // 48,000 requests a day cost 3,000 × 3 + 300 × 15 millionths each.
    assert!((amount / (48_000.0 * 0.0135) - percent / 100.0).abs() < 0.015, "{output:?}");
    assert!(
        (30.0..50.0).contains(&percent) && output.stdout.contains("of the answers are wrong"),
        "{output:?}"
    );
}

#[test]
fn a_daily_saving_names_its_basis_because_faster_users_ask_more_often() {
    let users = "workload.arrivals={ closed.think.exponential.mean = '30 s' }";
    let output = Sandbox::with(TEMPLATE).ceiling(&[&QUICK[..], &["--set", users]].concat());
    let words = output.data().split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(words.contains(" %) at equal throughput; "), "{words}");
}

#[test]
fn programs_get_the_saving_also_of_a_hit_that_a_model_adapts() {
    let more = ["--set", "knowledge.hit=adapt", "--format", "json"];
    let output = Sandbox::with(TEMPLATE).ceiling(&[&QUICK[..], &more].concat());
    let all: serde_json::Value = serde_json::from_str(output.data()).expect("the output is JSON");
    let [plain, cache] = [0, 1].map(|index| &all["answers"][index]["saving"]);
    // A hit saves only 250 output tokens, which are 28 % of the cost.
    let ratio = cache["ratio"].as_f64().unwrap_or_default();
    assert!(plain.is_null() && (0.3 * 0.28..0.5 * 0.28).contains(&ratio), "{cache}");
}

#[test]
fn a_sweep_names_the_best_setting_within_the_limit() {
    let sweep = "[[sweep.axis]]\nkey = 'knowledge.threshold'\nvalues = [0.7, 0.9, 0.97]\n";
    let sandbox = Sandbox::with([TEMPLATE, sweep].concat());
    let output = sandbox.ceiling(&QUICK);
    let words = output.data().split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(
        words.contains("5 %\" is knowledge.threshold = 0.9. It saves") && !words.contains("unequal"),
        "{words}"
    );
    assert!(words.contains("at equal throughput"), "{words}");
}

#[test]
fn the_saving_carries_the_range_of_a_price() {
    let range = "[[range]]\nkey = 'model.llm.prices_per_million.input'\nfrom = 1\nto = 9\n";
    let output =
        Sandbox::with([TEMPLATE, range].concat()).ceiling(&[&QUICK[..], &["--format", "json"]].concat());
    let all: serde_json::Value = serde_json::from_str(output.data()).expect("the output is JSON");
    let saving = &all["answers"][1]["saving"];
    for (end, call_cost) in [(0, 0.0075), (1, 0.0315)] {
        let factor =
            saving["range"][end].as_f64().zip(saving["amount"].as_f64()).map(|(end, amount)| end / amount);
        assert!(factor.is_some_and(|factor| (factor - call_cost / 0.0135).abs() < 0.01), "{saving}");
    }
}
