//! Compares `ceiling find` for a hub with closed-loop clients against the M/M/c//N queue.

use ceiling_experiment::analysis::FiniteSource;
use ceiling_testing::in_repository;

/// A row of `ceilings.csv`.
struct Row {
    topology: String,
    ceiling: f64,
    half_width: f64,
    fields: Vec<(String, String)>,
}

impl Row {
    fn field(&self, name: &str) -> &str {
        let field = self.fields.iter().find(|(known, _)| known == name);
        field.map_or_else(|| panic!("there is no column {name}"), |(_, value)| value.as_str())
    }
}

/// Runs `ceiling find` on `scenarios/oracles/ceiling.toml`, with additional `arguments`.
fn find(arguments: &[&str]) -> Vec<Row> {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let mut command = crate::program();
    command.arg("find").arg(in_repository("scenarios/oracles/ceiling.toml")).args(arguments);
    command.args(["--quiet", "--format", "csv", "--out"]).arg(directory.path().join("out"));
    let output = command.output().expect("the program starts");
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let mut reader = csv::Reader::from_reader(output.stdout.as_slice());
    let names = reader.headers().expect("the CSV has a header").clone();
    let row = |record: csv::StringRecord| {
        let pairs = names.iter().zip(record.iter());
        let fields = pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        let row = Row { topology: String::new(), ceiling: 0.0, half_width: 0.0, fields };
        let number = |name: &str| row.field(name).parse().unwrap_or(f64::NAN);
        let (ceiling, half_width) = (number("ceiling"), number("half_width"));
        Row { topology: row.field("topology").to_owned(), ceiling, half_width, ..row }
    };
    reader.records().map(|record| row(record.expect("the row is valid CSV"))).collect()
}

/// Returns the N at which an M/M/c//N queue reaches 80 % utilization, interpolated linearly between integers.
fn theory(cores: u32, demand_s: f64, think_s: f64) -> f64 {
    let hub = FiniteSource { cores, demand_s, think_s };
    let utilization = |agents: u32| hub.solve(agents).utilisation;
    let above = (1..)
        .find(|agents| utilization(*agents) > 0.8)
        .expect("utilization exceeds 80 % at some agent count");
    f64::from(above) - (utilization(above) - 0.8) / (utilization(above) - utilization(above - 1))
}

/// Asserts that the ceiling is within 1 % of `theory`, and that its confidence interval is within ± 1 % and contains
/// `theory`.
fn assert_agrees(row: &Row, theory: f64) {
    let Row { topology, ceiling, half_width, .. } = row;
    let line = format!("{topology}: theory {theory:.2}, found {ceiling:.2} ± {half_width:.2}");
    println!("{line}");
    assert!((ceiling - theory).abs() <= 0.01 * theory, "more than 1 % off: {line}");
    assert!((ceiling - theory).abs() <= *half_width, "the theoretical value is outside the interval: {line}");
    assert!(*half_width <= 0.01 * ceiling, "the interval is wider than the requested precision: {line}");
}

#[test]
fn the_ceiling_of_a_closed_hub_matches_theory() {
    let rows = find(&[]);
    let published = [27.8, 207.4, 1_647.3];
    assert_eq!(rows.len(), published.len());
    for ((row, published), cores) in rows.iter().zip(published).zip([1, 8, 64]) {
        let theory = theory(cores, 0.195, 6.078);
        assert!((theory - published).abs() < 0.05, "{theory}");
        assert_agrees(row, theory);
        assert_eq!((row.field("broke_first"), row.field("station")), ("hub CPU <= 80 %", "hub"));
        let closed_form: f64 = row.field("closed_form").parse().expect("the closed form is a number");
        assert!((closed_form / theory - 1.0).abs() < 1e-9, "{closed_form}");
    }
}

#[test]
fn the_ceiling_follows_changes_in_demand_think_time_and_cores() {
    let demand = "topology.coordination.hub.result.exponential.mean=100 ms";
    let think = "workload.task.solve.exponential.mean=3 s";
    let cores = "topology.coordination.hub.cores=2";
    let cases =
        [(demand, theory(8, 0.1, 6.078)), (think, theory(8, 0.195, 3.0)), (cores, theory(2, 0.195, 6.078))];
    for (change, theory) in cases {
        let rows = find(&["--topology", "8 cores", "--set", change]);
        assert_agrees(&rows[0], theory);
    }
}

/// Searches for the number of cores that 1,000 agents need. With 38 cores, the hub's utilization is above 80 %.
#[test]
fn knob_finds_the_number_of_cores_needed() {
    let utilization =
        |cores: u32| FiniteSource { cores, demand_s: 0.195, think_s: 6.078 }.solve(1_000).utilisation;
    let theory = (1..).find(|cores| utilization(*cores) <= 0.8).expect("some number of cores is enough");
    let knob = "topology.coordination.hub.cores=1..256";
    let rows = find(&["--topology", "8 cores", "--agents", "1000", "--knob", knob]);
    let needed: f64 = rows[0].field("holds_at").parse().expect("the search finds a value");
    // Allow an error of one core (2.6 %), because sampling noise can move a result to the neighboring integer.
    assert!((needed - f64::from(theory)).abs() <= 1.0, "found {needed} cores, but theory predicts {theory}");
}

/// Searches for the think time at which 100 agents keep eight cores at 80 % utilization. Load rises as this value
/// falls.
#[test]
fn over_searches_a_key_for_which_smaller_values_mean_more_load() {
    let utilization =
        |think_s: f64| FiniteSource { cores: 8, demand_s: 0.195, think_s }.solve(100).utilisation;
    let (mut lower, mut upper) = (0.1, 10.0);
    for _ in 0..60 {
        let middle = (lower + upper) / 2.0;
        *(if utilization(middle) > 0.8 { &mut lower } else { &mut upper }) = middle;
    }
    let over = "workload.task.solve.exponential.mean";
    let rows = find(&["--topology", "8 cores", "--agents", "100", "--over", over]);
    assert_agrees(&rows[0], lower);
    assert_eq!(rows[0].field("unit"), "s");
}
