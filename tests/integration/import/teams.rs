//! Forecasts real LLM teams of three to five agents from measurements of teams of one and two.
//!
//! The teams work in rounds: all agents start their turn together, and the slowest turn ends the round. The logs of
//! two-agent teams give the distribution of turn durations, and the correlation between turns in the same round.

use std::collections::BTreeMap;
use std::fmt::Write;
use std::io::Read;

use ceiling_core::metrics::MetricKey::TaskLatencyMean;
use ceiling_core::random::normal_quantile;
use ceiling_testing::in_repository;
use flate2::read::MultiGzDecoder;

use crate::sweep::Sweep;

const EVENTS: &str = "traces/llm_teams_events.csv.gz";
const RUNS: &str = "traces/llm_teams_runs.csv.gz";

/// A team configuration: the model, the mode and the number of agents.
type Team = (String, String, u32);

/// Totals over all runs of a team configuration.
#[derive(Clone, Debug, Default)]
struct Runs {
    /// For each round of all runs, the duration of each agent's turn.
    turns_s: Vec<Vec<f64>>,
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
    let mut round_start_s = 0.0;
    for row in decompressed(EVENTS).lines().skip(1) {
        let fields: Vec<&str> = row.split(',').collect();
        let Some(runs) = team_of.get(fields[0]).and_then(|team| teams.get_mut(team)) else { continue };
        let time_s = || fields[2].parse::<f64>().expect("a time");
        match fields[1] {
            "round_start" => {
                round_start_s = time_s();
                runs.turns_s.push(Vec::new());
            }
            "agent_reply" => {
                runs.turns_s.last_mut().expect("a round has started").push(time_s() - round_start_s);
            }
            _ => (),
        }
    }
    teams
}

impl Runs {
    fn sorted_turns_s(&self) -> Vec<f64> {
        let mut turns_s = self.turns_s.concat();
        turns_s.sort_by(f64::total_cmp);
        turns_s
    }

    fn mean_turn_s(&self) -> f64 {
        mean(&self.turns_s.concat())
    }

    /// A round is as long as its slowest turn.
    fn mean_round_s(&self) -> f64 {
        let slowest_s = |turns_s: &Vec<f64>| turns_s.iter().copied().fold(0.0, f64::max);
        mean(&self.turns_s.iter().map(slowest_s).collect::<Vec<_>>())
    }

    /// The correlation of the two turns of a round. It is that of their normal scores, which is how a scenario applies it.
    fn correlation(&self) -> f64 {
        let sorted_s = self.sorted_turns_s();
        let score = |turn_s: f64| {
            let below = sorted_s.partition_point(|other_s| *other_s < turn_s);
            let up_to = sorted_s.partition_point(|other_s| *other_s <= turn_s);
            normal_quantile((below + up_to) as f64 / 2.0 / sorted_s.len() as f64)
        };
        let products: Vec<f64> = self.turns_s.iter().map(|pair| score(pair[0]) * score(pair[1])).collect();
        let squares: Vec<f64> = sorted_s.iter().map(|turn_s| score(*turn_s) * score(*turn_s)).collect();
        (mean(&products) / mean(&squares)).max(0.0)
    }
}

fn mean(values: &[f64]) -> f64 {
    values.iter().sum::<f64>() / values.len() as f64
}

/// Simulates the mean duration of a round of `size` agents, in seconds, using the turns of the teams of two in `known`.
fn round_s(known: &Runs, size: u32) -> f64 {
    let values: Vec<String> =
        known.sorted_turns_s().iter().map(|turn_s| format!("\"{turn_s:.3} s\"")).collect();
    let correlation = known.correlation();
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
        let size_s = f64::from(*size);
        let (measured_s, forecast_s) = (runs.mean_round_s(), round_s(of(2), *size));
        let rounds = f64::midpoint(of(1).rounds / of(1).count, of(2).rounds / of(2).count);
        writeln!(
            table,
            "{model},{mode},{size},{measured_s:.2},{forecast_s:.2},{:.3},{:.3},{:.1},{:.1},{:.0},{:.0}",
            measured_s / runs.mean_turn_s(),
            forecast_s / of(2).mean_turn_s(),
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
