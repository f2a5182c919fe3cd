//! The JSON requests that the page sends to the embedded simulator, and their responses.
//!
//! ```json
//! { "ask": "run", "text": "agents = [10, 100] …", "set": ["topology.coordination.hub.cores=4"] }
//! ```

use std::collections::BTreeMap;
use std::path::Path;

use ceiling_answer::basis::Depth;
use ceiling_answer::plan::PlanRequest;
use ceiling_answer::session::{FindRequest, Session, Watcher};
use ceiling_core::kernel::SimDuration;
use ceiling_experiment::run::{RunCache, Study, StudyError, Unobserved};
use ceiling_scenario::FilesIn;
use ceiling_scenario::document::Sources;
use serde::Deserialize;
use serde_json::{Value, json};

use super::animation::Animation;
use super::sliders::slider_parameters;
use super::vocabulary::vocabulary;
use super::{Shown, plan};
use crate::outputs::Results;
use crate::studies::CeilingStudy;

/// The fields of a request that state its scenario.
#[derive(Deserialize)]
struct ScenarioFields {
    /// The scenario, as TOML.
    text: String,
    /// Overrides, in the syntax of `--set`.
    #[serde(default)]
    set: Vec<String>,
    /// The tables that the scenario reads, by name.
    #[serde(default)]
    files: BTreeMap<String, String>,
}

/// The fields of a request that say what to do with its scenario.
#[derive(Deserialize)]
struct Question {
    ask: Ask,
    /// The index of the topology to animate.
    #[serde(default)]
    topology: usize,
    /// The number of agents to animate. The default is the scenario's first.
    agents: Option<u32>,
    /// The first and the last second to animate. By default, the animation chooses them.
    span_s: Option<[f64; 2]>,
    /// How far to examine an answer.
    #[serde(default)]
    depth: Depth,
    /// What a plan is asked.
    #[serde(default)]
    plan: PlanRequest,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Ask {
    /// Validate the scenario and summarize its contents.
    Check,
    /// List the most influential parameters.
    Numbers,
    /// Run the agent counts of the scenario.
    Run,
    /// Also run the searches that follow, as `ceiling run` does.
    Answer,
    /// Describe the metrics, for a page that no command writes.
    Vocabulary,
    /// Search for the ceiling of each topology.
    Find,
    /// Plan the capacity.
    Plan,
    /// Record a part of a run for the animation.
    Replay,
}

/// Handles a JSON request and returns a JSON response. On failure, the field `mistakes` has the errors as the CLI
/// prints them.
pub fn answer(question: &str) -> String {
    answer_with(question, Host::NONE)
}

/// Handles a request as [`answer`] does, with the means of a page.
pub fn answer_with(question: &str, host: Host<'_>) -> String {
    let response = || {
        let asked: Question = serde_json::from_str(question).map_err(|error| error.to_string())?;
        let fields: ScenarioFields = serde_json::from_str(question).map_err(|error| error.to_string())?;
        asked.answer(&fields.open().map_err(|error| error.to_string())?, host)
    };
    response().unwrap_or_else(|errors| json!({ "mistakes": errors })).to_string()
}

/// What a page gives its simulator. No answer depends on it.
#[derive(Clone, Copy)]
pub struct Host<'a> {
    /// The runs of earlier requests.
    pub cache: Option<&'a dyn RunCache>,
    /// The receiver of the progress of the runs.
    pub watcher: &'a dyn Watcher,
    /// The receiver of the purpose of the next runs.
    pub on_stage: &'a dyn Fn(&str),
}

impl<'a> Host<'a> {
    /// No cache, and no receivers.
    pub const NONE: Self = Host { cache: None, watcher: &Unobserved, on_stage: &|_| () };

    /// A session of `study` with these means.
    pub fn session(self, study: &'a Study) -> Session<'a> {
        Session::new(study).with_cache(self.cache).with_watcher(self.watcher)
    }
}

impl ScenarioFields {
    fn open(&self) -> Result<Study, StudyError> {
        let sources = Sources::from_text("scenario", &*self.text);
        let sources = self.set.iter().fold(sources, |sources, change| sources.with_override(change));
        let files = self
            .files
            .iter()
            .fold(FilesIn::new(""), |files, (name, text)| files.with_table(name, text.as_bytes()));
        Study::with_files(sources, Path::new("scenario.toml"), files)
    }
}

impl Question {
    fn answer(&self, study: &Study, host: Host<'_>) -> Result<Value, String> {
        match self.ask {
            Ask::Check => Ok(contents(study)),
            Ask::Numbers => Ok(json!({ "numbers": slider_parameters(study) })),
            Ask::Run => {
                let results = Results::run(study, &[]).map_err(|error| error.to_string())?;
                let runs = results.cells().iter().flatten().flat_map(|cell| &cell.runs);
                let digests: Vec<String> = runs.map(|run| format!("{:016x}", run.summary.digest)).collect();
                Ok(json!({ "results": Shown::of_runs(&results), "digests": digests }))
            }
            Ask::Answer => {
                let session = host.session(study).in_stage(self.depth);
                let results = Results::run_with_searches(&session).map_err(|error| error.to_string())?;
                Ok(json!({ "results": Shown::of_runs(&results) }))
            }
            Ask::Vocabulary => Ok(vocabulary()),
            Ask::Find => {
                let found =
                    host.session(study).with_cache(None).find(study.base(), &FindRequest::all(study.base()));
                let found = CeilingStudy::new(study.base(), found.map_err(|error| error.to_string())?);
                Ok(json!({ "results": Shown::from_search(&found) }))
            }
            Ask::Plan => {
                let planned = host.session(study).with_cache(None).plan_capacity(&self.plan, host.on_stage);
                Ok(plan::view(&planned.map_err(|error| error.to_string())?))
            }
            Ask::Replay => {
                let scenario = &study.base().scenario;
                let agent_count = self.agents.unwrap_or(scenario.agents.of_first_cell());
                Animation::of(scenario, self.topology, agent_count, self.span_s)
                    .map(|animation| json!(animation))
            }
        }
    }
}

fn contents(study: &Study) -> Value {
    let scenario = &study.base().scenario;
    let topologies: Vec<&str> = scenario.topologies.iter().map(|topology| topology.name.as_str()).collect();
    json!({
        "name": scenario.name,
        "agents": scenario.agents.of_cells(),
        "agents_as_needed": scenario.agents.are_as_needed(),
        "asks_for_count": scenario.agents.are_searched(),
        "replicates": scenario.replicate_count,
        "topologies": topologies,
        "has_coordinator": scenario.topologies.iter().any(|one| one.coordination.coordinator_count(1) > 0),
        "grows_with_agents": scenario.grows_with_agents() && !scenario.lasts_until_done(),
        "agents_min": scenario.agent_count_min(),
        "warm_up_s": scenario.horizon.warm_up.map(SimDuration::as_s),
        "resolved": study.base().as_toml(),
    })
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use ceiling_experiment::run::{MemoryCache, Observer, Piece};

    use super::*;

    const SUBAGENTS: &str = r#"agents = [12]
duration = "20 min"
warm_up = "0 s"
workload.arrivals.bursts = { count = 1, every = "2 min" }
topology = [{ name = "hub", coordination.hub = {} }]
model = [{ name = "large", concurrency = 8 }]
body = [
  { name = "parent", do = [{ call = "large", time = "30 s" }, { spawn = "child", count = 2 }] },
  { name = "child", do = [{ call = "large", time = "40 s" }] },
]
"#;

    fn ask(ask: &str) -> Value {
        let response = answer(&json!({ "ask": ask, "text": SUBAGENTS }).to_string());
        serde_json::from_str(&response).expect("a response is JSON")
    }

    #[test]
    fn a_replay_covers_several_requests_with_bodies_and_shows_their_model() {
        let replay = ask("replay");
        assert!(replay["seconds"].as_f64() > Some(300.0), "{}", replay["seconds"]);
        assert!(replay["services"].to_string().contains("model large"), "{}", replay["services"]);
    }

    /// A result takes the hub 50 ms and its database 200 ms, and an agent takes 10 s for a task.
    const SLOW_DATABASE: &str = r#"agents = [20]
replicates = 2
duration = "10 min"
warm_up = "1 min"
ceiling.precision = "5 %"
workload.task.solve.exponential.mean = "10 s"
workload.arrivals.closed.think = "0 s"
workload.result = { cpu = "50 ms", database_cpu = "200 ms" }
topology = [{ name = "hub", coordination.hub.cores = 1, database.cores = 1 }]
"#;

    #[test]
    fn the_tiles_name_the_bottleneck_whose_key_has_a_slider() {
        let [ran, sliders] = ["answer", "numbers"].map(|ask| {
            let response = answer(&json!({ "ask": ask, "text": SLOW_DATABASE }).to_string());
            serde_json::from_str::<Value>(&response).expect("a response is JSON")
        });
        let row = &ran["results"]["manifest"]["tiles"]["rows"][0];
        assert!(row["ceiling"][1].as_f64().is_some_and(|hz| (hz / 4.0 - 1.0).abs() < 0.05), "{row}");
        assert_eq!([&row["tiles"][1]["value"], &row["tiles"][2]["value"]], ["database CPU", "hub CPU"]);
        assert_eq!(row["bottleneck"]["key"], "topology[0].database.cores");
        assert_eq!(sliders["numbers"][0]["key"], row["bottleneck"]["key"]);
    }

    #[test]
    fn each_agent_count_has_its_verdict_and_its_bars() {
        let text = SLOW_DATABASE.replace("[20]", "[20, 80]");
        let response: Value =
            serde_json::from_str(&answer(&json!({ "ask": "run", "text": text }).to_string())).unwrap();
        let loads = &response["results"]["manifest"]["tiles"]["rows"][0]["loads"];
        assert_eq!([&loads[0]["is_supported"], &loads[1]["is_supported"]], [true, false]);
        let database = &loads[0]["bars"][1];
        assert_eq!(database["name"], "database CPU");
        assert!(
            database["ratio"].as_f64().is_some_and(|ratio| (ratio - 20.0 * 0.2 / 10.3).abs() < 0.02),
            "{database}"
        );
    }

    #[test]
    fn a_latency_that_no_load_meets_is_named_before_an_overload() {
        let set =
            ["agents=[80]", r#"ceiling.requirements=["peak utilization <= 80 %", "p95 latency <= 5 s"]"#];
        let response = answer(&json!({ "ask": "answer", "text": SLOW_DATABASE, "set": set }).to_string());
        let tiles = &serde_json::from_str::<Value>(&response).unwrap()["results"]["manifest"]["tiles"];
        assert_eq!(
            [0, 1].map(|index| &tiles["rows"][0]["tiles"][index]["value"]),
            ["none", "p95 latency <= 5 s"]
        );
        assert!(tiles["lines"][0]["text"].to_string().contains("No load meets the requirements"), "{tiles}");
    }

    #[derive(Default)]
    struct RunCounter(AtomicUsize);

    impl Observer for RunCounter {
        fn on_piece_started(&self, _piece: Piece) {
            self.0.fetch_add(1, Ordering::Relaxed);
        }
    }

    impl Watcher for RunCounter {}

    #[test]
    fn a_cache_spares_the_runs_of_an_unchanged_design_and_changes_no_answer() {
        let (cache, counter) = (MemoryCache::default(), RunCounter::default());
        let host = Host { cache: Some(&cache), watcher: &counter, ..Host::NONE };
        let request =
            |depth: &str| json!({ "ask": "answer", "depth": depth, "text": SLOW_DATABASE }).to_string();
        let run_counts = [(); 2].map(|()| {
            answer_with(&request("ceilings"), host);
            counter.0.swap(0, Ordering::Relaxed)
        });
        assert!(run_counts[0] > 2 && run_counts[1] == 0, "{run_counts:?}");
        assert_eq!(answer_with(&request("full"), host), answer(&request("full")));
    }

    #[test]
    fn the_actions_of_a_body_get_sliders() {
        let sliders = ask("numbers").to_string();
        assert!(
            sliders.contains("body[1].do[0].time") && sliders.contains(r#"["call","large"]"#),
            "{sliders}"
        );
    }

    #[test]
    fn the_work_for_each_result_has_one_slider_and_the_hosts_have_theirs() {
        let text = r#"agents = [20]
duration = "100 s"
warm_up = "10 s"
hosts = { count = 2, cores = 4 }
workload.result = { preset = "langgraph", history = 50 }
topology = [{ name = "hub", coordination.hub = {} }, { name = "alone", coordination.independent = {} }]
"#;
        let response = answer(&json!({ "ask": "numbers", "text": text }).to_string());
        let response: Value = serde_json::from_str(&response).expect("a response is JSON");
        let sliders = response["numbers"].as_array().expect("the scenario is valid");
        let paths: Vec<&str> = sliders.iter().filter_map(|slider| slider["path"].as_str()).collect();
        let of_result: Vec<&str> = paths.iter().copied().filter(|path| path.contains("result")).collect();
        assert_eq!(of_result, ["workload.result.cpu"]);
        assert!(paths.contains(&"hosts.cores") && paths.contains(&"hosts.count"), "{paths:?}");
    }
}
