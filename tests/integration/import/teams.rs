//! Forecasts real LLM teams of three to five agents from measurements of teams of one and two.
//!
//! The teams work in rounds: all agents start their turn together, and the slowest turn ends the round. The logs of
//! two-agent teams give the distribution of turn durations, and the correlation between turns in the same round.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::io::Read;

use ceiling_core::metrics::MetricKey::TaskLatencyMean;
use ceiling_testing::in_repository;
use coordination_ceiling::import::{Import, Imported};
use flate2::read::MultiGzDecoder;

use super::Files;
use crate::sweep::Sweep;

const EVENTS: &str = "traces/llm_teams_events.csv.gz";
const RUNS: &str = "traces/llm_teams_runs.csv.gz";

/// A team configuration: the model, the mode and the number of agents.
type Team = (String, String, u32);

/// Totals over all runs of a team configuration.
#[derive(Clone, Debug, Default)]
struct Runs {
    /// The events of all runs, as CSV.
    events: String,
    count: f64,
    wall_s: f64,
    rounds: f64,
}

fn decompressed(path: &str) -> String {
    let file = std::fs::File::open(ceiling_testing::public_data(path)).expect("the data file exists");
    let mut text = String::new();
    MultiGzDecoder::new(file).read_to_string(&mut text).expect("the data file is gzipped UTF-8");
    text
}

/// Groups all runs by team configuration.
fn teams() -> BTreeMap<Team, Runs> {
    let mut teams: BTreeMap<Team, Runs> = BTreeMap::new();
    let mut team_of: BTreeMap<String, Team> = BTreeMap::new();
    for row in decompressed(RUNS).lines().skip(1) {
        let fields: Vec<&str> = row.split(',').collect();
        let number = |index: usize| fields[index].parse::<f64>().expect("a number");
        let team: Team = (fields[1].to_owned(), fields[2].to_owned(), number(5) as u32);
        let runs = teams.entry(team.clone()).or_default();
        runs.count += 1.0;
        runs.wall_s += number(8);
        runs.rounds += number(9);
        team_of.insert(fields[0].to_owned(), team);
    }
    for row in decompressed(EVENTS).lines().skip(1) {
        let (run, _) = row.split_once(',').expect("a row has fields");
        let Some(runs) = team_of.get(run).and_then(|team| teams.get_mut(team)) else { continue };
        if runs.events.is_empty() {
            runs.events = "run,type,t,round,agent,file,returncode,seconds\n".to_owned();
        }
        writeln!(runs.events, "{row}").expect("writing to a string cannot fail");
    }
    teams
}

fn imported(runs: &Runs) -> Imported {
    let columns = [("ended", "t"), ("worker", "agent"), ("parent", "run"), ("kind", "type")];
    let import = columns.iter().fold(Import::default(), |import, (column, name)| {
        import.with_column(column, name).expect("a column")
    });
    Files::of(&[("events.csv", runs.events.as_bytes())]).imported(import)
}

/// Simulates the mean duration of a round of `size` agents, in seconds, using the turn durations imported in `known`.
fn round_s(known: &Imported, size: u32) -> f64 {
    let (_, turns) = known.system.times().next().expect("turns were timed");
    let values: Vec<String> = (0..500)
        .map(|index| format!("\"{:.3} s\"", turns.quantile((f64::from(index) + 0.5) / 500.0)))
        .collect();
    let correlation = known.system.correlation.expect("rounds have two turns").mean;
    let mut text = format!(
        "agents = [{size}]\nreplicates = 4\nduration = \"200000 s\"\nwarm_up = \"100 s\"\n\
         workload.arrivals.closed.agents_per_client = {size}\nworkload.correlation.workflow = {correlation}\n"
    );
    for step in 0..size {
        let values = values.join(", ");
        write!(text, "[[workload.workflow.step]]\nname = \"{step}\"\nsolve = {{ empirical = {{ values = [{values}] }} }}\n")
            .expect("writing to a string cannot fail");
    }
    text += "[[topology]]\nname = \"team\"\nassignment = \"any_idle\"\ncoordination.independent = {}\n";
    Sweep::of_text(&text, &[]).mean("team", size, TaskLatencyMean)
}

fn table() -> String {
    let teams = teams();
    let mut table = String::from(
        "model,mode,agents,round_s_measured,round_s,barrier_measured,barrier,messages_measured,messages,wall_s_measured,wall_s\n",
    );
    for ((model, mode, size), runs) in teams.iter().filter(|((_, _, size), _)| *size > 2) {
        let of = |size: u32| &teams[&(model.clone(), mode.clone(), size)];
        let known = imported(of(2));
        let measured = imported(runs);
        let turn_s = |imported: &Imported| {
            let (_, turns) = imported.system.times().next().expect("turns were timed");
            turns.mean().expect("there are turns").mean
        };
        let size_s = f64::from(*size);
        // A round is as long as its slowest turn.
        let measured_s = measured.system.round_s().expect("rounds were timed");
        let forecast_s = round_s(&known, *size);
        let rounds = f64::midpoint(of(1).rounds / of(1).count, of(2).rounds / of(2).count);
        writeln!(
            table,
            "{model},{mode},{size},{measured_s:.2},{forecast_s:.2},{:.3},{:.3},{:.1},{:.1},{:.0},{:.0}",
            measured_s / turn_s(&measured),
            forecast_s / turn_s(&known),
            size_s * runs.rounds / runs.count,
            size_s * rounds,
            runs.wall_s / runs.count,
            rounds * forecast_s,
        )
        .expect("writing to a string cannot fail");
    }
    table
}

#[test]
#[ignore = "needs public data in CEILING_DATA"]
fn the_committed_forecasts_for_larger_teams_are_up_to_date_with_public_data() {
    let table = table();
    let path = in_repository("results/llm_teams.csv");
    if std::env::var_os("UPDATE_RESULTS").is_some() {
        std::fs::write(&path, &table).expect("results can be written");
    }
    let committed = std::fs::read_to_string(&path).unwrap_or_default();
    assert_eq!(committed, table, "run results/reproduce to regenerate results/llm_teams.csv");
}
