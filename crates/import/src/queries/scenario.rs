//! Writes a scenario that compares ways of sharing outcomes on the fitted queries.

use super::FittedQueries;
use crate::summary::GENERATED;

/// The keys that come before the fitted table.
const SETTINGS: &str = r#"
# Assumed: the agent counts. The hits grow with the number of queries in one lifetime of an outcome. Beyond ten times
# the sample, that growth is an extrapolation without an interval.
agents = [3, 10, 30, 100]
replicates = 3
duration = "40 min"
warm_up = "20 min"
"#;

const ASSUMED_TABLES: &str = r#"
# Assumed: each agent takes the next query at once.
[workload.arrivals.closed]
think = "0 s"

# Assumed: the time to answer a query from scratch.
[workload.task]
solve = "10 s"

[knowledge]
threshold = 0.85        # assumed: the lowest cosine of a hit
time_to_live = "10 min" # assumed: how long an answer stays valid
error_rate = 0          # assumed: an answer from scratch is right

# Each agent reuses only its own outcomes.
[[topology]]
name = "no sharing"
coordination.independent = {}

[[topology]]
name = "shared store"
coordination.independent = {}
learning.shared_store = {}

[[topology]]
name = "outcome routing"
coordination.independent = {}
learning.outcome_routing = { route = "index", mode = "pull" }
"#;

/// A key of `[workload.queries]`.
pub(super) struct FittedParameter {
    pub(super) key: &'static str,
    pub(super) value: f64,
    meaning: &'static str,
}

impl FittedQueries {
    /// The scenario, as TOML.
    pub fn scenario(&self) -> String {
        let caveat =
            |clause: &String| format!("\n[[origin.caveat]]\ntext = {:?}\n", format!("Warning: {clause}."));
        let caveats: String = self.warnings().iter().map(caveat).collect();
        let line = |FittedParameter { key, value, meaning }| {
            let assignment =
                if value < 1e5 { format!("{key} = {value}") } else { format!("{key} = {value:e}") };
            format!("{assignment:<17} # {meaning}\n")
        };
        let unknown = match (self.fit.mix.answers, self.fit.has_answer_count) {
            (None, _) => "# Unknown: wrong answers and redundant work. They need labels or judged pairs.\n",
            (Some(_), false) => "# Unknown: redundant work. It needs labels that the fit can reproduce.\n",
            (Some(_), true) => "",
        };
        format!(
            "{GENERATED} from embedded queries.\n# {}\n{SETTINGS}\n\
             # Fitted to the sample, for cosines from 0.75 to 0.95 with its embedding model.\n\
             [workload.queries]\n{}sample = {}\n{unknown}{caveats}{ASSUMED_TABLES}",
            self.headline(),
            self.parameters().into_iter().map(line).collect::<String>(),
            self.source.sample.query_count(),
        )
    }

    pub(super) fn parameters(&self) -> Vec<FittedParameter> {
        let mix = self.fit.mix;
        let mut all = Vec::new();
        let mut add = |key, value, meaning| all.push(FittedParameter { key, value, meaning });
        add("texts", mix.texts, "with more texts, fewer queries repeat");
        add("spread", mix.spread, "how unequal their popularity is");
        add("step", mix.step, "how fast similarity falls with distance");
        add("near", mix.near, "the unit of distance");
        add("far", mix.far, "the angle between unrelated queries");
        if let Some(answers) = mix.answers {
            add("reach", answers.reach, "the angle over which queries share an answer");
            add("stray", answers.stray, "the fraction of texts with another answer than their neighbors");
            if self.fit.has_answer_count {
                add("answers", answers.median, "with more answers, less work is redundant");
            }
        }
        all
    }
}
