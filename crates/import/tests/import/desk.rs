//! Desk: a real coordinator with 10, 20 and 40 researchers forecasts itself with 80.

use std::path::PathBuf;

use ceiling_import::Import;

fn recorded(size: u32) -> Vec<PathBuf> {
    let folder = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/data/measurements/desk");
    ["coordinator", "researchers"].map(|side| folder.join(format!("{side}_{size}.jsonl.gz"))).to_vec()
}

#[test]
fn eighty_researchers_are_forecast_from_up_to_forty() {
    let known: Vec<PathBuf> = [10, 20, 40].into_iter().flat_map(recorded).collect();
    let imported = Import::default().run(&known, &recorded(80), "desk.csv").expect("spans are read");
    let backtest = imported.backtest.expect("there is something to compare with");
    assert_eq!(backtest.agent_count, 80);
    for what in ["throughput", "latency, mean", "latency, median", "latency, p95"] {
        let one = backtest.comparisons.iter().find(|one| one.what == what).expect("it was compared");
        let limit = if matches!(what, "throughput" | "latency, mean") { 0.025 } else { 0.1 };
        assert!(one.error().abs() < limit, "{one:?}");
        assert!(one.half_width < 0.2 * one.forecast, "{one:?}");
        assert!(one.is_covered(), "{one:?}");
    }
}
