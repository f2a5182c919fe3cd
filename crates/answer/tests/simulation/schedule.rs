//! The order in which runs start, and the preliminary results that the small ones give.

use std::sync::Mutex;

use ceiling_answer::answer::Finding;
use ceiling_answer::session::{Preliminary, RunSettings, Runs, Session, Watcher};
use ceiling_experiment::run::{CellResult, Observer, Piece, Study};

const SCENARIO: &str = r#"
agents = [2, 4, 50, 100]
replicates = 2
duration = "60 s"
workload.task.solve = { exponential = { mean = "2 s" } }
topology = [
  { name = "hub", coordination.hub = { cores = 1, result = "20 ms" } },
  { name = "alone", coordination.independent = {} },
]
"#;

/// The work units in the order in which they have started.
#[derive(Default)]
struct Started(Mutex<Vec<Piece>>);

impl Observer for Started {
    fn on_piece_started(&self, piece: Piece) {
        self.0.lock().expect("no thread has panicked").push(piece);
    }
}

impl Watcher for Started {}

/// Runs a scenario. Returns its results, each preliminary result with the number of units that had started before it, and
/// all units.
fn run(
    text: &str,
    job_count: usize,
    settings: &RunSettings,
) -> (Runs, Vec<(usize, Preliminary)>, Vec<Piece>) {
    let study = Study::from_text(text, ".").expect("the scenario is valid");
    let (started, preliminary) = (Started::default(), Mutex::new(Vec::new()));
    let receive = |runs: &Preliminary| {
        let started_count = started.0.lock().expect("no thread has panicked").len();
        preliminary.lock().expect("no thread has panicked").push((started_count, runs.clone()));
    };
    let session = Session::new(&study).with_jobs(job_count).with_watcher(&started);
    let runs = session.with_preliminary(Some(&receive)).run(settings).expect("the runs succeed");
    let preliminary = preliminary.into_inner().expect("no thread has panicked");
    (runs, preliminary, started.0.into_inner().expect("no thread has panicked"))
}

fn texts<'a>(cells: impl IntoIterator<Item = &'a CellResult>) -> Vec<String> {
    cells.into_iter().map(|cell| format!("{cell:?}")).collect()
}

#[test]
fn small_cells_start_first_with_their_pilot_runs_and_then_the_largest() {
    let (_, preliminary, started) = run(SCENARIO, 1, &RunSettings::cells_of(&[]));
    let mut agent_counts: Vec<u32> = started.iter().map(|piece| piece.agent_count).collect();
    agent_counts.dedup();
    assert_eq!(agent_counts, [4, 2, 100, 50]);
    // Two agent counts of two topologies have two pilot runs and two runs each.
    assert_eq!(preliminary.iter().map(|(started_count, _)| *started_count).collect::<Vec<_>>(), [16]);
}

#[test]
fn preliminary_results_are_the_final_ones_of_the_small_cells() {
    let swept = format!("{SCENARIO}[[sweep.axis]]\nkey = 'agent.send'\nvalues = ['1 ms', '2 ms']\n");
    for (text, job_count) in [(SCENARIO, 1), (SCENARIO, 2), (&swept, 2)] {
        let (runs, preliminary, _) = run(text, job_count, &RunSettings::cells_of(&[]));
        let [(_, preliminary)] = &preliminary[..] else { panic!("{} results", preliminary.len()) };
        assert_eq!(preliminary.cells.len(), runs.cells.len());
        for (early, all) in preliminary.cells.iter().zip(&runs.cells) {
            assert_eq!(texts(early), texts(all.iter().filter(|cell| cell.cell.agent_count <= 4)));
        }
    }
}

#[test]
fn all_cells_are_preliminary_while_searches_follow() {
    let (runs, preliminary, _) = run(SCENARIO, 1, &RunSettings::default());
    let mut counts = runs.findings.combinations[0].all().iter().filter_map(Finding::counts);
    assert!(counts.any(|counts| counts.narrowed().is_some()));
    assert_eq!(preliminary.len(), 2);
    assert_eq!(texts(&preliminary[1].1.cells[0]), texts(&runs.cells[0]));
}

#[test]
fn a_single_agent_count_has_no_preliminary_results() {
    let text = SCENARIO.replace("[2, 4, 50, 100]", "[4]");
    assert!(run(&text, 2, &RunSettings::cells_of(&[])).1.is_empty());
}
