//! Fits and forecasts of real servers. `--nocapture` prints the errors that docs/validation.md lists.

use std::collections::BTreeMap;
use std::io::Read;

use ceiling_core::random::{mixed, uniform};
use ceiling_serving::fit::{CurvePoint, Experiment, Stage, Summary, fit, fit_curve, forecast_factor};
use ceiling_serving::{Arrival, FleetConfig, Prefix, Prompt, Router, Timing, replay};

use crate::assert_within;

type Row = BTreeMap<String, String>;

fn rows(name: &str) -> Vec<Row> {
    let path = ceiling_testing::public_data(&format!("servers/{name}"));
    let mut text = String::new();
    let file = std::fs::File::open(&path).unwrap_or_else(|error| panic!("{path}: {error}"));
    flate2::read::GzDecoder::new(file).read_to_string(&mut text).unwrap();
    csv::Reader::from_reader(text.as_bytes()).deserialize().map(Result::unwrap).collect()
}

fn number(row: &Row, column: &str) -> f64 {
    row[column].parse().unwrap()
}

/// The rates of llm-d's test, each with its duration. The first is the warm-up.
const STAGES: [(f64, f64); 10] = [
    (9., 30.),
    (3., 210.),
    (4., 180.),
    (5., 120.),
    (6., 120.),
    (8., 90.),
    (10., 70.),
    (12., 60.),
    (15., 50.),
    (20., 50.),
];

/// The first `stage_count` stages of llm-d's test with one router. The generator cycles through a shuffled list of 83
/// prefixes × 3 questions, and drains each stage.
fn llmd(name: &str, router: Router, stage_count: usize, weight: f64, seed: u64) -> Experiment {
    let rows = rows("llmd_routing.csv.gz");
    let mut prompts: Vec<u64> = (0..249).collect();
    prompts.sort_by_key(|prompt| mixed(seed, *prompt));
    let mut experiment = Experiment { router: Some(router), ..Experiment::default() };
    for (stage, (rate_hz, length_s)) in (0..).zip(STAGES).take(stage_count + 1) {
        let (first, mut due_s) = (experiment.arrivals.len(), 1e4 * f64::from(stage));
        for index in first..first + (rate_hz * length_s) as usize {
            due_s -= libm::log(uniform(mixed(!seed, index as u64))) / rate_hz;
            let key = prompts[index % prompts.len()];
            let (shared, context) =
                (Prefix { key: 1_000 + key / 3, tokens: 8_000 }, Prefix { key, tokens: 1_000 });
            experiment.arrivals.push(Arrival {
                due_s,
                prompt: Prompt { shared, context, ..Prompt::unique(9_000) },
                output_tokens: 1_000,
            });
        }
        let row = rows.iter().find(|row| row["router"] == name && number(row, "offered_qps") == rate_hz);
        experiment.stages.extend(row.map(|row| Stage {
            calls: first..experiment.arrivals.len(),
            summary: Summary {
                output_hz: Some(number(row, "output_tok_s")),
                // The throughput of this test adds up only if a token takes twice the reported time.
                token_s: Some(2.0 * number(row, "itl_mean_s")),
                first_token_s: Some(number(row, "ttft_mean_s")),
                first_token_p90_s: Some(number(row, "ttft_p90_s")),
                latency_s: None,
            },
            weight,
        }));
    }
    experiment
}

fn llmd_fleet() -> FleetConfig {
    FleetConfig { replica_count: 4, kv_tokens: Some(461_376), ..FleetConfig::unlimited(Timing::default()) }
}

#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn the_peaks_of_two_routers_are_forecast_from_a_third_and_one_uncached_stage_with_public_data() {
    let training =
        [llmd("precise", Router::PrefixAffinity, 9, 1.0, 1), llmd("random", Router::Random, 1, 3.0, 1)];
    let fitted = fit(&[llmd_fleet()], &training);
    println!("{fitted:?}");
    assert!(fitted.determines_prefill);
    for (name, router) in
        [("precise", Router::PrefixAffinity), ("random", Router::Random), ("load", Router::LeastLoaded)]
    {
        let peaks = [2, 3, 4].map(|seed| {
            let test = llmd(name, router, 9, 1.0, seed);
            let replayed = test.replay(&fitted.config);
            let simulated = |stage: &Stage| {
                Summary::of(&test.arrivals[stage.calls.clone()], &replayed[stage.calls.clone()])
            };
            let peak = |of: &dyn Fn(&Stage) -> Summary| {
                test.stages.iter().filter_map(|one| of(one).output_hz).fold(0.0, f64::max)
            };
            (peak(&simulated), peak(&|stage| stage.summary))
        });
        assert_within(name, peaks.iter().map(|(simulated, _)| simulated / 3.0).sum(), peaks[0].1, 0.25);
    }
}

#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn cached_prompts_do_not_determine_the_prefill_cost_with_public_data() {
    let fitted = fit(&[llmd_fleet()], &[llmd("precise", Router::PrefixAffinity, 9, 1.0, 1)]);
    assert!(!fitted.determines_prefill, "{fitted:?}");
}

/// The forecast is a simulation of the fitted server, with answers whose lengths vary by ± 20 %.
#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn the_highest_concurrency_of_a_curve_is_forecast_from_the_lowest_three_with_public_data() {
    let mut rows = rows("load_curves.csv.gz");
    rows.sort_by_key(|row| (number(row, "curve") as u32, number(row, "concurrency") as u32));
    let point = |row: &Row| CurvePoint {
        concurrency: number(row, "concurrency"),
        first_token_s: number(row, "ttft_ms") / 1e3,
        latency_s: number(row, "latency_ms") / 1e3,
    };
    let (mut errors, mut covered_count) = (Vec::new(), 0);
    for curve in rows.chunk_by(|one, other| one["curve"] == other["curve"]) {
        let (points, [input, output]) = (
            curve.iter().map(point).collect::<Vec<_>>(),
            ["input_tokens", "output_tokens"].map(|key| number(&curve[0], key)),
        );
        let (fitted, highest) = (fit_curve(&points[..3], input, output), points[points.len() - 1]);
        let client_count = highest.concurrency as usize;
        let arrival = |index| {
            let output_tokens = (output * (0.8 + 0.4 * uniform(mixed(1, index as u64)))).round() as u32;
            Arrival { due_s: 0.0, prompt: Prompt::unique(input as u32), output_tokens }
        };
        let arrivals: Vec<Arrival> = (0..20 * client_count).map(arrival).collect();
        let replayed = replay(&fitted.config, &arrivals, &[client_count as u32], 1);
        let steady = 5 * client_count..15 * client_count;
        let ratio =
            Summary::of(&arrivals[steady.clone()], &replayed[steady]).latency_s.unwrap() / highest.latency_s;
        errors.push((ratio - 1.0).abs());
        covered_count +=
            u32::from(ratio.max(1.0 / ratio) <= forecast_factor(highest.concurrency / points[2].concurrency));
    }
    errors.sort_by(f64::total_cmp);
    let (median, coverage) = (errors[errors.len() / 2], f64::from(covered_count) / errors.len() as f64);
    println!(
        "{} curves: median error {median:.3}, p90 {:.3}, coverage {coverage:.3}",
        errors.len(),
        errors[errors.len() * 9 / 10]
    );
    assert!(errors.len() == 230 && median < 0.15 && (0.85..=0.95).contains(&coverage));
}
