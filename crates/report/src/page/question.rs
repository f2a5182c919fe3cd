//! Question: what a page asks the simulator, and what it is told, both as JSON.
//!
//! ```json
//! { "ask": "run", "text": "agents = [10, 100] …", "set": ["topology.coordination.hub.cores=4"] }
//! ```

use std::path::Path;

use ceiling_scenario::document::Sources;
use serde::Deserialize;
use serde_json::{Value, json};

use super::Shown;
use super::numbers::numbers;
use super::replay::replay;
use crate::session::Study;

/// What a page asks about a scenario.
#[derive(Deserialize)]
struct Question {
    ask: Ask,
    /// The scenario.
    text: String,
    /// Changes of it, as `--set` takes them.
    #[serde(default)]
    set: Vec<String>,
    /// The topology that is replayed.
    #[serde(default)]
    topology: usize,
}

#[derive(Clone, Copy, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Ask {
    /// Which mistakes has it, and what is in it?
    Check,
    /// Which of its numbers matter most?
    Numbers,
    /// What do its swarms do?
    Run,
    /// How many agents does each topology carry?
    Find,
    /// What does each agent do, and when?
    Replay,
}

/// Answers a question. What cannot be answered has `mistakes`, as the terminal shows them.
pub fn answer(question: &str) -> String {
    let question = serde_json::from_str::<Question>(question).map_err(|error| error.to_string());
    let answer = question.and_then(|question| question.answer());
    answer.unwrap_or_else(|mistakes| json!({ "mistakes": mistakes })).to_string()
}

impl Question {
    fn answer(&self) -> Result<Value, String> {
        let sources = Sources::from_text("scenario", &*self.text);
        let sources = self.set.iter().fold(sources, |sources, change| sources.with_override(change));
        let study =
            Study::from_sources(sources, Path::new("scenario.toml")).map_err(|error| error.to_string())?;
        match self.ask {
            Ask::Check => Ok(contents(&study)),
            Ask::Numbers => Ok(json!({ "numbers": numbers(&study) })),
            Ask::Run => {
                let results = study.run().map_err(|error| error.to_string())?;
                let runs = results.cells().iter().flatten().flat_map(|cell| &cell.runs);
                let digests: Vec<String> = runs.map(|run| format!("{:016x}", run.summary.digest)).collect();
                Ok(json!({ "results": Shown::of_runs(&results), "digests": digests }))
            }
            Ask::Find => {
                let found = study.find_ceilings().map_err(|error| error.to_string())?;
                Ok(json!({ "results": Shown::from_search(&found.0) }))
            }
            Ask::Replay => replay(&study, self.topology),
        }
    }
}

fn contents(study: &Study) -> Value {
    let scenario = &study.base().scenario;
    let topologies: Vec<&str> = scenario.topologies.iter().map(|topology| topology.name.as_str()).collect();
    json!({
        "name": scenario.name,
        "agents": scenario.agent_counts,
        "replicates": scenario.replicate_count,
        "topologies": topologies,
        "resolved": study.base().as_toml(),
    })
}
