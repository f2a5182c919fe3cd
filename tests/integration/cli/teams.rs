//! Teams on one job: the bill of repeated work, the speed-up, and posts that do not end.

use super::{NO_SEARCH, Sandbox};

const TOKENS: &str = "workload.tokens = { input = 1000, output = 100 }\n\
                      workload.prices = { input_per_million = 1, output_per_million = 10 }\n";

/// Eight jobs of 10 s, each with the cost 0.002.
fn job(more: &str) -> Sandbox {
    Sandbox::with(format!(
        "agents = [2, 8, 16]\nreplicates = 2\nworkload.backlog.jobs = 8\nworkload.task.solve = '10 s'\n{more}\n\
         topology = [{{ name = 'list', coordination.shared_list = {{}} }}]\n"
    ))
}

/// The answer of `run`, on one line.
fn answer(sandbox: &Sandbox, options: &[&str]) -> String {
    let output = sandbox.ceiling(&[&["run", "scenario.toml", "--quiet", "--verbose"], options].concat());
    output.stdout.split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
fn assert_says(answer: &str, parts: &[&str]) {
    parts.iter().for_each(|part| assert!(answer.contains(part), "{part:?} is not in:\n{answer}"));
}

#[test]
fn the_speed_up_is_relative_to_one_agent_even_if_that_count_is_not_listed() {
    let expected = [
        "8 agents are 8.00 times as fast as 1, for 1.00 times the cost (0.0160 in total).",
        "16 agents are 1.00 times as fast as 8",
        "Time of 16 agents: 50 % useful, 50 % waiting.",
    ];
    assert_says(&answer(&job(TOKENS), &[]), &expected);
}

/// In each round one write succeeds, so eight agents make 8 + 7 + … + 1 attempts.
#[test]
fn every_attempt_after_a_conflict_is_billed_and_counts_as_redone() {
    let sandbox =
        job(&format!("{TOKENS}workload.task.updates = 'file'\nrecord = [{{ name = 'file', retry = {{}} }}]"));
    let expected = ["for 4.50 times the cost (0.0720 in total)", "44 % redone, 44 % waiting"];
    assert_says(&answer(&sandbox, &["--agents", "8"]), &expected);
}

/// All eight agents take the same job, eight times.
#[test]
fn duplicate_claims_are_billed_and_count_as_duplicated() {
    let list = "topology.coordination.shared_list={ claim_delay = '1 s', choices = 1 }";
    let expected = ["1.00 times as fast as 1, for 8.00 times the cost", "% duplicated"];
    let found = answer(&job(TOKENS), &["--agents", "8", "--set", list]);
    assert_says(&found, &expected);
}

#[test]
fn prices_without_tokens_say_what_is_missing() {
    let prices = "workload.prices = { input_per_million = 1, output_per_million = 10 }\n";
    assert_says(
        &answer(&job(prices), &[]),
        &["The cost is unknown, because token counts are missing for the tasks."],
    );
    let steps =
        "workload.workflow.step = [{ name = 'plan', input = 9 }, { name = 'edit', after = ['plan'] }]";
    let expected = ["The cost is incomplete, because token counts are missing for step `edit`."];
    assert_says(&answer(&job(&format!("{prices}{steps}")), &[]), &expected);
}

/// A manager reads 0, 100 and 200 tokens of history in the three rounds of each chat.
#[test]
fn a_supervisors_history_ends_with_its_conversation() {
    let sandbox = Sandbox::with(
        "agents = [2]\nreplicates = 1\nworkload.backlog.jobs = 10\n\
         workload.prices = { input_per_million = 1000, output_per_million = 0 }\n\
         workload.workflow.step = [{ name = 'speak', rounds = 3, input = 0, output = 0 }]\n\
         [[topology]]\nname = 'chat'\ncoordination.hub.supervisor = \
         { prompt_tokens = 0, tokens_per_agent = 0, tokens_per_turn = 100, max_tokens = 100000 }\n",
    );
    assert_says(&answer(&sandbox, &[]), &["(3.00 in total)"]);
}

const ROOM: &str = "agents = [4]\nreplicates = 3\nduration = '2 h'\nwarm_up = '1 min'\n\
                    workload.arrivals.poisson.rate = '60 /h'\n\
                    body = [{ name = 'turn', do = [{ cpu = '1 s' }, { post = 'turn', probability = 0.1 }] }]\n\
                    topology = [{ name = 'room', coordination.peer = {} }]\n";

#[test]
fn a_search_finds_the_largest_room_whose_posts_die_out() {
    let found = Sandbox::with(ROOM).ceiling(&["find", "scenario.toml", "--quiet"]).stdout;
    let found = found.split_whitespace().collect::<Vec<_>>().join(" ");
    assert_says(&found, &["room: supports 10 agents, but not 11. At 11 agents, the posts never die out"]);
}

#[test]
fn posts_that_never_end_are_reported_without_running_to_the_event_budget() {
    let ring = "agents = [3]\nreplicates = 1\nworkload.backlog.jobs = 1\n\
                body = [{ name = 'turn', do = [{ cpu = '1 s' }, { post = 'turn' }] }]\n\
                topology = [{ name = 'room', coordination.peer = {} }]\n";
    let sandbox = Sandbox::with(ring);
    assert_says(
        &answer(&sandbox, &[]),
        &["the posts never die out, because each turn causes 2 more", "inbox.max_turns"],
    );
}

#[test]
fn keys_of_posts_and_retries_that_cannot_work_are_errors() {
    for (assignment, message) in [
        ("body.turn.do[1].to=everyone", "`everyone` names no receivers"),
        ("body.turn.do[1].post=trun", "there is no body `trun`"),
        ("inbox.when_full=cancel", "`when_full` has no effect"),
        (
            "body.turn.do=[{ cpu = '1 s' }, { post = 'turn' }, { spawn = 'turn', max_depth = 1 }]",
            "cannot start subagents",
        ),
        (
            "workload.arrivals={ bursts = { count = 2, every = '1 s', jitter = '2 s' } }",
            "`jitter` is longer than `every`",
        ),
    ] {
        let output = Sandbox::with(ROOM).ceiling(&["check", "scenario.toml", "--set", assignment]);
        assert!(output.stderr.contains(message), "{assignment}: {}", output.stderr);
    }
}

/// The first job wakes the next agent for 80 s. The second arrives after 60 s, when two agents are idle.
#[test]
fn work_does_not_wait_at_an_agent_that_is_in_a_turn() {
    let planes = ["shared_list", "hub", "independent", "event_spine", "work_queue"]
        .map(|plane| format!("{{ name = '{plane}', coordination.{plane} = {{}} }}"));
    let sandbox = Sandbox::with(format!(
        "replicates = 1\nagents = [3]\nduration = '100 s'\nwarm_up = '0 s'\nadmission.max_in_progress = 3\n\
         workload = {{ start_within = '1 s', arrivals.bursts = {{ count = 1, every = '60 s' }} }}\n\
         body = [{{ name = 'job', do = [{{ cpu = '1 s' }}, {{ post = 'turn', to = 'next' }}] }},\n\
         {{ name = 'turn', do = [{{ cpu = '80 s' }}] }}]\ntopology = [{}]\n",
        planes.join(", ")
    ));
    assert_eq!(values(&sandbox, &[], "late_starts_ratio"), [0.0; 5]);
}

/// The mean of a metric in each cell.
fn values(sandbox: &Sandbox, options: &[&str], metric: &str) -> Vec<f64> {
    let output =
        sandbox.ceiling(&[&["run", "scenario.toml", "--format", "csv"][..], &NO_SEARCH, options].concat());
    let mut reader = csv::Reader::from_reader(output.stdout.as_bytes());
    let header = reader.headers().unwrap().clone();
    let column = |name: &str| header.iter().position(|one| one == name).unwrap();
    let rows = reader.records().map(Result::unwrap).filter(|row| &row[column("metric")] == metric);
    rows.map(|row| (row[column("mean")].parse::<f64>().unwrap() * 1e3).round() / 1e3).collect()
}

/// All three agents run the fourth job, and finish it as the backlog ends.
#[test]
fn duplicates_that_end_with_the_backlog_are_billed() {
    let queue = "topology.list.coordination={ work_queue.claim_gap = '1 s' }";
    let options = ["--agents", "3", "--set", queue, "--set", "workload.backlog.jobs=4"];
    assert_eq!(values(&job(TOKENS), &options, "relative_cost"), [1.5]);
    assert_eq!(values(&job(TOKENS), &options, "duplicated_time_ratio"), [0.333]);
}

#[test]
fn a_crashed_agent_claims_no_job() {
    // Agent 1 is idle when it crashes, and the next to be offered the job that arrives after 60 s.
    let sandbox = Sandbox::with(
        "agents = [2]\nreplicates = 1\nduration = '100 s'\nwarm_up = '0 s'\ndrain = '2000 s'\n\
         workload = { arrivals.bursts = { count = 1, every = '60 s' }, task.solve = '10 s' }\n\
         fault = [{ of = 'agent 1', at = '20 s', duration = '1000 s' }]\n\
         topology = [{ name = 'list', coordination.shared_list = {} }]\n",
    );
    assert_eq!(values(&sandbox, &[], "task_latency_s_max"), [10.0]);
}

#[test]
fn a_batch_does_not_handle_the_jobs_of_a_backlog() {
    let sandbox = Sandbox::with(
        "agents = [1]\nreplicates = 1\nworkload.backlog.jobs = 5\ninbox.delivery = 'batch'\n\
         body = [{ name = 'job', do = [{ cpu = '10 s' }, { post = 'job', to = 'one' }] }]\n\
         topology = [{ name = 'room', coordination.independent = {} }]\n",
    );
    assert_eq!(values(&sandbox, &[], "backlog_done_s_max"), [50.0]);
}

/// The fourth post finds the inbox full. The receiver handles the first three, from 1 s on.
#[test]
fn the_earlier_messages_of_a_canceled_request_are_still_handled() {
    let sandbox = Sandbox::with(
        "agents = [2]\nreplicates = 1\nworkload.backlog.jobs = 1\ninbox = { capacity = 2, when_full = 'cancel' }\n\
         body = [{ name = 'job', do = [{ count = 5, loop = [{ cpu = '1 s' }, { post = 'turn' }] }] },\n\
         { name = 'turn', do = [{ cpu = '10 s' }] }]\ntopology = [{ name = 'list', coordination.shared_list = {} }]\n",
    );
    assert_eq!(values(&sandbox, &[], "backlog_done_s_max"), [31.0]);
}
