//! Tests the rows Why and Fix on systems whose demands and causes are known by construction.

use serde_json::Value;

use super::{ROUGH, Sandbox};

const RATE: &str = "workload.arrivals.poisson.rate = '1 /s'\n";
/// A request makes two calls of 1,200 tokens and 2 s.
const TWO_CALLS: &str = "body = [{ name = 'a', do = [{ count = 2, loop = [{ call = 'llm', input = 1000, output = 200, time = '2 s' }] }] }]\n";
const ONE_CALL: &str = "body = [{ name = 'a', do = [{ call = 'llm', time = '10 s' }] }]\n";

/// The answer on the first topology.
struct Answer {
    sandbox: Sandbox,
    json: Value,
}

impl Answer {
    fn of(parts: &[&str]) -> Answer {
        Answer::in_sandbox(Sandbox::with(format!("replicates = 3\n{}", parts.concat())))
    }

    fn in_sandbox(sandbox: Sandbox) -> Answer {
        Answer { json: answer_of(&sandbox, &["run"]), sandbox }
    }

    fn note(&self, kind: &str) -> Option<&Value> {
        self.json["notes"].as_array().unwrap().iter().find(|note| note["kind"] == kind)
    }

    #[track_caller]
    fn assert_cause(&self, cause: impl Into<Value>, words: &str) {
        let why = self.note("why").unwrap_or_else(|| panic!("{}", self.json));
        assert!(
            why["values"]["cause"] == cause.into() && why["text"].as_str().unwrap().contains(words),
            "{why}"
        );
    }

    #[track_caller]
    fn assert_demand(&self, resource: &str, expected: f64) {
        let all = &self.json["demands"];
        let demand = all.as_array().unwrap().iter().find(|one| one["resource"] == resource);
        let amount = demand.and_then(|one| one["per_request"].as_f64());
        assert!(amount.is_some_and(|amount| (amount / expected - 1.0).abs() < 0.05), "{all}");
    }

    /// The load fails, and holds with the flags of the fix.
    #[track_caller]
    fn assert_fix_works(&self, start: &str) {
        let fix = self.note("fix").unwrap_or_else(|| panic!("{}", self.json));
        let flags = fix["values"]["flags"].as_str().unwrap();
        assert!(flags.starts_with(start) && self.json["verdict"] == "no", "{flags}");
        let words: Vec<&str> =
            ["run"].into_iter().chain(flags.split(' ').map(|word| word.trim_matches('\''))).collect();
        assert_eq!(answer_of(&self.sandbox, &words)["verdict"], "yes", "{flags}");
    }
}

fn answer_of(sandbox: &Sandbox, command: &[&str]) -> Value {
    let output =
        sandbox.ceiling(&[command, &["scenario.toml", "--quiet", "--format", "json"], &ROUGH].concat());
    serde_json::from_str::<Value>(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))["answers"][0]
        .take()
}

#[test]
fn a_load_within_its_quota_has_a_sum_but_no_cause_and_no_fix() {
    let answer = Answer::of(&[RATE, TWO_CALLS, "model = [{ name = 'llm', tokens_per_minute = 288_000 }]"]);
    answer.assert_cause(Value::Null, "uses 2,400 tokens of model llm in 2 calls");
    answer.assert_demand("model llm (tokens)", 2_400.0);
    assert!(answer.note("fix").is_none());
}

#[test]
fn an_overloaded_quota_has_the_demand_of_a_whole_request() {
    let model = "model = [{ name = 'llm', tokens_per_minute = 72_000, retry.max_attempts = 2 }]";
    let answer = Answer::of(&[RATE, TWO_CALLS, model]);
    answer.assert_demand("model llm (tokens)", 2_400.0);
    answer.assert_fix_works("--set model.llm.tokens_per_minute=");
}

/// The flags of the fix, which `run`, `find` and `plan` must share, and with which `run` must say yes.
#[track_caller]
fn common_fix(parts: &[&str]) -> String {
    let answer = Answer::of(parts);
    answer.assert_fix_works("--");
    let flags = &answer.note("fix").unwrap()["values"]["flags"];
    for command in ["find", "plan"] {
        let options = [command, "scenario.toml", "--quiet", "--format=json", "--out", command];
        let json: Value = serde_json::from_str(&answer.sandbox.ceiling(&options).stdout).unwrap();
        let notes = json["answers"][0]["notes"].as_array().unwrap();
        let fix = notes.iter().find(|note| note["kind"] == "fix").unwrap_or_else(|| panic!("{json}"));
        assert_eq!(&fix["values"]["flags"], flags, "{command}");
    }
    flags.as_str().unwrap().to_owned()
}

/// 1 /s × 10 s ÷ 80 % = 12.5 slots, and 60 /min ÷ 80 % = 75 calls a minute.
#[test]
fn every_command_raises_two_limits_to_the_same_least_sizes() {
    let model = "model = [{ name = 'llm', concurrency = 6, requests_per_minute = 50 }]";
    let flags = common_fix(&[RATE, ONE_CALL, model]);
    let sizes = ["13", "14"]
        .map(|slots| format!("--set model.llm.concurrency={slots} --set model.llm.requests_per_minute=80"));
    assert!(sizes.contains(&flags), "{flags}");
}

/// 30 users ÷ (10 s + 20 s) × 10 s ÷ 80 % = 12.5 slots. With 12, the users wait too little to stay within 80 %.
#[test]
fn closed_users_get_the_slots_of_the_load_that_they_send_without_waiting() {
    let rest = "agents = [30]\nworkload.arrivals.closed.think = '20 s'\nmodel = [{ name = 'llm', concurrency = 3 }]\n";
    assert_eq!(common_fix(&[rest, ONE_CALL]), "--set model.llm.concurrency=13");
}

/// 600 jobs × 10 s ÷ 10 agents are 10 min, so a deadline of 10.5 min needs 10.
#[test]
fn a_backlog_gets_the_agents_that_its_deadline_needs() {
    let rest =
        "agents = [3]\nworkload.backlog = { jobs = 600, deadline = '630 s' }\nmodel = [{ name = 'llm' }]\n";
    Answer::of(&[rest, ONE_CALL]).assert_fix_works("--agents 10");
}

#[test]
fn a_fix_lengthens_runs_that_are_too_short_for_a_yes() {
    let rest = "agents = [4]\nduration = '60 s'\nwarm_up = '5 s'\nmodel = [{ name = 'llm' }]\n";
    Answer::of(&[RATE, rest, ONE_CALL]).assert_fix_works("--agents 1");
}

#[test]
fn a_fix_quotes_a_name_with_a_dot() {
    let scenario = [RATE, ONE_CALL, "model = [{ name = 'llm', concurrency = 8 }]"].concat();
    Answer::of(&[&scenario.replace("llm", "gpt-4.1")])
        .assert_fix_works("--set 'model.\"gpt-4.1\".concurrency=");
}

#[test]
fn random_assignment_is_named_and_mended() {
    let topology = "agents = [100]\ntopology = [{ name = 'app', coordination.independent = {}, assignment = 'fixed' }]\n";
    let rest = "model = [{ name = 'llm' }]\nceiling.requirements = ['p99 latency < 15 s']";
    let answer = Answer::of(&[RATE, topology, ONE_CALL, rest]);
    answer.assert_cause("idle_agents", "`topology.assignment`");
    answer.assert_fix_works("--set topology.assignment=any_idle");
}

/// One call in 20 hangs for 120 s, which adds 6.3 s to the 10 s of a request.
#[test]
fn hung_calls_are_no_part_of_the_demand() {
    let model = "agents = [17]\nmodel = [{ name = 'llm', hangs = '5 %', timeout = '120 s' }]";
    let answer = Answer::of(&[RATE, ONE_CALL, model]);
    answer.assert_demand("agents", 10.0);
    answer.assert_cause("failed_attempts", "`model.llm.hangs`");
    answer.assert_fix_works("--set model.llm.timeout=");
}

#[test]
fn retries_that_fill_a_quota_are_named_instead_of_its_rejections() {
    let model = "model = [{ name = 'llm', failures = 0.5, requests_per_minute = 100, \
                 retry = { max_attempts = 30, wait = '100 ms', factor = 1 } }]";
    Answer::of(&[RATE, ONE_CALL, model]).assert_cause("failed_attempts", "`model.llm.failures`");
}

#[test]
fn calls_that_always_time_out_are_named_although_no_request_ends() {
    let answer = Answer::of(&[RATE, ONE_CALL, "agents = [20]\nmodel = [{ name = 'llm', timeout = '4 s' }]"]);
    answer.assert_cause("failed_attempts", "`model.llm.timeout`");
}

/// `ledger` is held for 1 s of work in 8 of 9 requests, and while they wait for the scans of the others.
#[test]
fn a_wait_inside_a_lock_is_no_part_of_its_demand() {
    let answer = Answer::of(&["workload.arrivals.poisson.rate = '0.55 /s'
resource = [{ name = 'ledger' }, { name = 'index' }]
[[body]]
name = 'a'
do = [{ one_of = [
  { weight = 8, holds = ['ledger'], do = [{ tool = 'prepare', time = '0.95 s' }, { tool = 'put', time = '50 ms', holds = ['index'] }] },
  { weight = 1, tool = 'scan', time = '8 s', holds = ['index'] },
] }]"]);
    answer.assert_demand("ledger", 8.0 / 9.0);
    answer.assert_cause("waiting_while_holding", "waiting for `index`");
}

#[test]
fn more_workers_lose_more_jobs_and_the_fix_has_fewer() {
    let backlog = "agents = [100]\nworkload.backlog = { jobs = 600, deadline = '1 h' }\n";
    let model = "model = [{ name = 'llm', tokens_per_minute = 150_000, retry.max_attempts = 3 }]";
    let answer = Answer::of(&[backlog, TWO_CALLS, model]);
    answer.assert_demand("model llm (tokens)", 2_400.0);
    answer.assert_cause("rejections", "`model.llm.tokens_per_minute`");
    answer.assert_fix_works("--agents ");
}

#[test]
fn a_no_says_what_a_fallback_answers() {
    let scenario = "workload.arrivals.poisson.rate = '8 /s'
model = [{ name = 'llm', requests_per_minute = 300, fallback = 'spare' }, { name = 'spare' }]
body = [{ name = 'agent', do = [{ call = 'llm', time = '1 s' }] }]";
    let output = Sandbox::with(scenario).ceiling(&["run", "scenario.toml"]);
    let text = output.data().split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(text.contains("does not support") && text.contains("fallback answers 3"), "{output:?}");
}

#[test]
fn half_done_requests_waste_the_quota_of_a_fallback() {
    let rest = "duration = '40 min'
model = [{ name = 'llm', fallback = 'spare' }, { name = 'spare', tokens_per_minute = 170_000, retry.max_attempts = 1 }]
fault = [{ of = 'model llm', at = '10 min', duration = '20 min' }]
ceiling.requirements = ['abandoned <= 1 % during the fault']";
    let answer = Answer::of(&[RATE, &TWO_CALLS.replace("count = 2", "count = 4"), rest]);
    answer.assert_demand("model spare (tokens)", 4_800.0);
    answer.assert_cause("rejections", "goes to requests that fail later");
    let text = answer.note("groups").unwrap()["text"].as_str().unwrap();
    assert!(text.contains("during the fault") && text.contains("otherwise, 0 % fail"), "{text}");
}

#[test]
fn an_outage_does_not_dilute_the_demand_on_its_model() {
    let rest = "duration = '40 min'
model = [{ name = 'llm', tokens_per_minute = 200_000, fallback = 'spare' }, { name = 'spare' }]
fault = [{ of = 'model llm', at = '10 min', duration = '20 min' }]";
    let answer = Answer::of(&[RATE, TWO_CALLS, rest]);
    answer.assert_demand("model llm (tokens)", 2_400.0);
    answer.assert_cause(Value::Null, "");
}

#[test]
fn a_saturated_model_of_a_route_has_the_demand_of_its_weight() {
    let rest = "route = [{ name = 'llm', models = ['a', 'b'] }]
model = [{ name = 'a', tokens_per_minute = 50_000 }, { name = 'b', tokens_per_minute = 400_000 }]";
    let answer = Answer::of(&[RATE, TWO_CALLS, rest]);
    answer.assert_demand("model a (tokens)", 1_200.0);
    assert!(answer.note("next_limit").is_none());
}

/// The mean is 1.5 requests/s, or 129,600 a day.
#[test]
fn a_daily_quota_averages_a_short_peak() {
    let rest = "model = [{ name = 'llm', tokens_per_day = 400_000_000 }]
workload.phase = [{ duration = '50 min', load = 1 }, { duration = '10 min', load = 4 }]";
    Answer::of(&[RATE, TWO_CALLS, rest]).assert_cause(Value::Null, "130,000 /day × 2,400");
}

#[test]
fn work_that_no_number_of_agents_can_hasten_is_named() {
    let rest = "agents = [10]\nceiling.requirements = ['p95 latency < 60 s']
workload.kind = [{ name = 'chat', share = 9, solve = '3 s' }, { name = 'report', share = 1, solve = '90 s' }]";
    let sandbox = Sandbox::with([RATE, rest].concat());
    let answer = Answer { json: answer_of(&sandbox, &["find"]), sandbox };
    answer.assert_cause("own_work", "spend 90 s");
    assert!(answer.note("fix").is_none());
}

/// The jobs take 2 s in the first half of the log, and 20 s in the second.
#[test]
fn an_overloaded_log_has_the_demand_of_its_busiest_window() {
    let scenario = "agents = [15]\nduration = '1 h'\nreplicates = 2
workload.arrivals.trace = { file = 'log.csv', format = 'csv', speed = 2, repeat = true }";
    let sandbox = Sandbox::with(scenario);
    let rows: Vec<String> =
        (0..1_200).map(|at| format!("{at},{}\n", if at < 600 { 2 } else { 20 })).collect();
    sandbox.write("log.csv", format!("arrival_s,work_s\n{}", rows.concat()));
    Answer::in_sandbox(sandbox).assert_demand("agents", 20.0);
}

/// Four calls hold at most 400 tokens of a cache of 20,000.
#[test]
fn a_storm_of_retries_is_not_blamed_on_an_empty_kv_cache() {
    let sandbox = Sandbox::with(
        "agents = [10, 20]\nreplicates = 3\nduration = '30 min'\nwarm_up = '2 min'
workload.arrivals.closed.think = '20 s'
[[model]]
name = 'small'
client = 'openai_sdk'
timeout = '8 s'
server = { replicas = 1, kv_tokens = 20_000, max_running = 4, step = '10 ms', step_per_sqrt_call = '27 ms', prefill_per_1k_tokens = '10 s' }
[[body]]
name = 'task'
shared_prompt = 10
prompt = 18
do = [{ count = 2, loop = [{ call = 'small', output = { uniform = { lower = 4, upper = 16 } } }] }]",
    );
    let output = sandbox.ceiling(&[&["find", "scenario.toml"], &ROUGH[..]].concat());
    let text = output.data();
    assert!(text.contains("makes 2 calls to `small`") && !text.contains("KV cache overflows"), "{text}");
}

const TENANTS: &str = "agents = [10]\ntopology = [{ name = 'q', coordination.work_queue = {} }]
workload.task.solve = { exponential = { mean = '5 s' } }
workload.kind = [{ name = 'bulk', share = 9 }, { name = 'chat' }]\n";

#[test]
fn a_flood_is_named_and_fair_turns_fix_it() {
    let rest = "ceiling.requirements = ['chat p95 latency <= 30 s']
workload.phase = [{ duration = '5 min', load = 4 }, { duration = '25 min', load = 1 }]";
    let answer = Answer::of(&[RATE, TENANTS, rest]);
    answer.assert_cause("flood", "`bulk` floods the queue");
    answer.assert_fix_works("--set workload.fair=true");
}

#[test]
fn a_tenant_can_be_protected_in_an_overload() {
    let answer = Answer::of(&["workload.arrivals.poisson.rate = '3 /s'\nduration = '1 h'\n", TENANTS]);
    assert_eq!(answer.note("protection").unwrap()["values"]["flags"], "--set workload.fair=true");
    let holds = |kind: &str, fair: &str| {
        let requirement = format!("{kind} p95 latency <= 30 s");
        let output =
            answer.sandbox.ceiling(&["run", "scenario.toml", "--set", fair, "--require", &requirement]);
        output.stdout.contains(&format!("✓ q: {requirement}"))
    };
    assert!(holds("chat", "workload.fair=true"));
    assert!(!holds("bulk", "workload.fair=true") && !holds("chat", "workload.fair=false"));
}

#[test]
fn a_timeout_is_named_even_if_it_ends_every_request() {
    let body =
        "agents = [5]\nbody = [{ name = 'a', do = [{ tool = 'build', time = '8 s', timeout = '5 s' }] }]";
    let answer = Answer::of(&[body]);
    answer.assert_cause("timeout", "the tool `build` exceeds its timeout of 5 s");
    answer.assert_fix_works("--set body.a.do.0.timeout=10s");
}

#[test]
fn the_wait_for_the_quota_of_a_tool_is_named() {
    let rest = "ceiling.requirements = ['p95 latency <= 3 s']
quota = [{ name = 'search', counts = 'requests', limit = 100, per = '1 min', burst = 1 }]
body = [{ name = 'a', do = [{ tool = 'search', time = '2 s', quota = 'search' }] }]";
    Answer::of(&[RATE, rest]).assert_cause("queue", "for quota search");
}

#[test]
fn fair_turns_also_fix_a_flood_at_a_pool() {
    let rest = "ceiling.requirements = ['chat p95 latency <= 30 s']
workload.phase = [{ duration = '5 min', load = 4 }, { duration = '25 min', load = 1 }]
workload.task = { solve = { exponential = { mean = '5 s' } }, holds = ['db'] }
workload.kind = [{ name = 'bulk', share = 9 }, { name = 'chat' }]
resource = [{ name = 'db', units = 10 }]";
    Answer::of(&[RATE, rest]).assert_fix_works("--set workload.fair=true");
}
