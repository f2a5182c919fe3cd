//! The example scenarios that are bundled with the program.

use ceiling_core::quantities::closest;
use ceiling_wording::document::{Document, Table};

use crate::cli::terminal::exit::Failure;

/// A scenario from `scenarios/`.
#[derive(Clone, Copy)]
pub(in crate::cli) struct Example {
    pub(in crate::cli) name: &'static str,
    pub(in crate::cli) text: &'static str,
    /// The name and contents of the data file that the scenario reads, if any.
    pub(in crate::cli) table: Option<(&'static str, &'static str)>,
}

macro_rules! examples {
    ($directory:literal: $($name:literal)*) => {
        [$(Example {
            name: $name,
            text: include_str!(concat!("../../../", $directory, "/", $name, ".toml")),
            table: None,
        }),*]
    };
}

/// Templates of common systems, with placeholder numbers. Each runs in a few seconds.
const TEMPLATES: [Example; 18] = examples![
    "scenarios/templates":
    "react_agent" "supervisor" "subagents" "coding_agent" "self_hosted" "semantic_cache" "provider_stall"
    "orchestrator" "orchestrator_dies" "task_queue" "tenants" "debate" "group_chat" "coding_swarm"
    "merge_queue" "model_supervisor" "log_pipeline" "launch"
];

/// The main scenarios, in the order of scenarios/README.md.
const MAIN: [Example; 16] = examples![
    "scenarios":
    "coordination_ceiling" "ceiling_controls" "first_limit" "hub_ceiling" "framework_hub" "every_topology"
    "hub_against_outcome_routing" "store_against_routing" "kinds_of_queries" "stale_and_stampede"
    "push_or_pull" "event_spine_pipeline_llm" "swarm_without_hub" "retries_after_a_stall" "kv_collapse"
    "human_gate"
];

const OF_CLAIMS: [Example; 14] = examples![
    "scenarios/claims":
    "address_changes_mid_stream" "dead_holder" "event_spine_pipeline" "exact_or_similar" "fan_out_and_join"
    "hub_cpu" "hub_crash" "links_and_polls" "llm_supervisor" "new_output_form" "outcome_packet"
    "paths_and_hops" "polling_storm" "race_on_a_booking"
];

const FURTHER: [Example; 33] = examples![
    "scenarios/examples":
    "agent_churn" "article_hub" "azure_replay" "ceiling_recovery" "election_of_networks"
    "election_of_outcomes" "election_of_similarity" "hot_bucket" "how_much_repetition" "hybrid"
    "kv_collapse_joins" "loops_under_a_quota" "measured_hub" "mooncake_replay" "network_partition" "one_job"
    "one_process" "poisoned_outcomes" "polling_rate" "provider_limit" "rate_limit" "real_queries"
    "retry_storm" "routing_at_scale" "sequencer_failover" "shards_and_locks" "shards_and_trees"
    "shared_lock" "shared_store_is_a_hub" "smarter_with_size" "when_routing_wins" "where_they_cross"
    "workflows_across_hubs"
];

/// Examples that sample from a CSV file of the same name.
const WITH_TABLE: [Example; 2] = [
    Example {
        name: "identical_problem",
        text: include_str!("../../../scenarios/claims/identical_problem.toml"),
        table: Some((
            "data/identical_problem.csv",
            include_str!("../../../scenarios/claims/data/identical_problem.csv"),
        )),
    },
    Example {
        name: "desk",
        text: include_str!("../../../scenarios/examples/desk.toml"),
        table: Some(("data/desk.csv", include_str!("../../../scenarios/examples/data/desk.csv"))),
    },
];

pub(in crate::cli) fn all() -> impl Iterator<Item = Example> {
    TEMPLATES.into_iter().chain(MAIN).chain(OF_CLAIMS).chain(FURTHER).chain(WITH_TABLE)
}

/// The example with this name.
pub(in crate::cli) fn named(name: &str) -> Result<Example, Failure> {
    // Accept the file name as well as the example's name.
    let wanted = name.trim_end_matches(".toml");
    all().find(|example| example.name == wanted).ok_or_else(|| {
        let help = match closest(wanted, all().map(|example| example.name)) {
            Some(suggestion) => format!("did you mean `{suggestion}`?"),
            None => format!("run `ceiling init --example {ALL}` to list the examples"),
        };
        Failure::usage(format!("unknown example `{name}`")).help(help)
    })
}

/// Whether there is an example with exactly this name.
pub(in crate::cli) fn is_named(name: &str) -> bool {
    all().any(|example| example.name == name)
}

/// The name that lists the worked examples too.
pub(in crate::cli) const ALL: &str = "all";

/// A line for each template and, if `has_worked`, for each worked example: its name and its question.
pub(in crate::cli) fn listed(has_worked: bool) -> Document {
    let lines = |examples: Vec<Example>| {
        let row = |example: &Example| vec![example.name.to_owned(), question(example.text).to_owned()];
        Table::list(examples.iter().map(row), &[true])
    };
    let worked = match has_worked {
        true => {
            Document::prose("Worked examples:")
                + lines(all().skip(TEMPLATES.len()).collect())
                + Document::gap()
        }
        false => format!("`ceiling init --example {ALL}` also lists the worked examples.").into(),
    };
    Document::prose("Templates of common systems (replace the numbers with your own):")
        + lines(TEMPLATES.to_vec())
        + Document::gap()
        + worked
        + "Run `ceiling init --example NAME` to write NAME.toml."
}

fn question(text: &str) -> &str {
    let line = text.lines().find_map(|line| line.strip_prefix("question = "));
    line.unwrap_or_default().trim_matches('"')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_shipped_scenario_is_an_example_with_a_question() {
        let directories = ["scenarios", "scenarios/claims", "scenarios/examples", "scenarios/templates"]
            .map(std::fs::read_dir);
        let entries = directories.into_iter().flat_map(|directory| directory.expect("the repository has it"));
        let names = entries.flatten().map(|entry| entry.file_name().to_string_lossy().into_owned());
        let mut names: Vec<String> =
            names.filter_map(|name| Some(name.strip_suffix(".toml")?.to_owned())).collect();
        names.sort();
        let mut examples: Vec<&str> = all().map(|example| example.name).collect();
        examples.sort_unstable();
        assert_eq!(examples, names);
        assert!(all().all(|example| question(example.text).ends_with('?')));
    }

    #[test]
    fn the_react_template_has_at_most_20_lines() {
        let template = all().find(|example| example.name == "react_agent").expect("the template exists");
        assert!(template.text.lines().count() <= 20);
    }
}
