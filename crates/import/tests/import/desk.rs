//! Tests that recordings of a real coordinator with 10, 20 and 40 researchers forecast its behavior with 80.

use std::path::PathBuf;

use ceiling_import::Import;

fn recorded(size: u32) -> Vec<PathBuf> {
    let directory =
        std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/data/measurements/desk");
    ["coordinator", "researchers"].map(|side| directory.join(format!("{side}_{size}.jsonl.gz"))).to_vec()
}

#[test]
fn eighty_researchers_are_forecast_from_up_to_forty() {
    let training: Vec<PathBuf> = [10, 20, 40].into_iter().flat_map(recorded).collect();
    let imported = Import::default().run(&training, &recorded(80), "desk.csv").expect("spans are read");
    let backtest = imported.backtest.expect("there is something to compare with");
    assert_eq!(backtest.agent_count, 80);
    for metric in ["throughput", "latency, mean", "latency, median", "latency, p95"] {
        let comparison = backtest
            .comparisons
            .iter()
            .find(|comparison| comparison.what == metric)
            .expect("it was compared");
        let limit = if matches!(metric, "throughput" | "latency, mean") { 0.025 } else { 0.1 };
        assert!(comparison.error().abs() < limit, "{comparison:?}");
        assert!(comparison.half_width < 0.2 * comparison.forecast, "{comparison:?}");
        assert!(comparison.is_covered(), "{comparison:?}");
    }
}

#[test]
fn the_falling_cost_of_a_request_is_reported() {
    let files: Vec<PathBuf> = [10, 20, 40, 80].into_iter().flat_map(recorded).collect();
    let imported = Import::default().with_holdout(0.0).run(&files, &[], "desk.csv").expect("spans are read");
    let text = &imported.scenario.text;
    assert!(
        text.contains("the cost per request falls with load") && text.contains("coordinator CPU"),
        "{text}"
    );
}
