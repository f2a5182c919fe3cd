//! The keys of models, quotas, routes, bodies, inboxes, sessions, recordings and admission control.
//!
//! These keys depend on each other, so a scenario tries all rows in order, each with its own probability.

use super::{Extra, extra};

const MODEL: &str = concat!(
    r#"model += { name = "large", time_to_first_token = "$(10..600) ms", "#,
    r#"time_per_output_token = "$(0..5000) us", time_per_input_token = "$(0..90) us" }"#,
);

const RETRY: &str = r#"retry = { $(|max_attempts = $(1..5), )wait = "$(50..900) ms" }"#;

#[rustfmt::skip]
const BACKOFF: &[&str] = &[
    "factor = $(1..3)", r#"max_delay = "$(1..20) s""#, r#"jitter = "$(0..100) %""#,
    r#"negative_jitter = "$(0..90) %""#, "heeds_retry_after = $(true|false)",
    r#"max_retry_after = "$(100..9000) ms""#, "stops_at_long_retry_after = $(true|false)",
];

const BREAKER: &str = concat!(
    r#"breaker = { cooldown = "$(100..9000) ms", probes = $(true|false), $(consecutive_failures = $(1..5)|"#,
    r#"opens_on_rate_limit = true|failure_ratio = "$(5..60) %", min_attempts = $(1..9), window = "$(1..20) s") }"#,
);

const CLIENT: &str = r#"client = "$(openai_sdk|anthropic_sdk|google_sdk|litellm)""#;

const SERVER: &str = concat!(
    "server = { $(||caches_answers = $(true|false), )",
    r#"replicas = $(1..4), step = "$(100..5000) us", prefill_per_1k_tokens = "$(0..90) ms"$(|, delay = "$(1..90) ms")"#,
    r#"$(|, step_per_sqrt_call = "$(1..500) us", step_per_call = "40 us", step_per_1k_context = "$(1..50) us")"#,
    "$(|, max_running = $(1..9))",
    r#"$(|, kv_tokens = $(12000..20000))$(|, router = "$(random|least_loaded|prefix_affinity)")"#,
    "$(||, measured_calls = $(1..9), prefill_is_guessed = $(true|false)) }",
);

const CAVEAT: &str = concat!(
    r#"caveat += { text = "Warning: the evidence is drawn.", underestimates = $(true|false)"#,
    r#"$(|, fails = "$(reproduces|consistent|complete|at_the_peak|reached)")$(|, passes_up_to = 2) }"#,
);

const SANDBOX: &str = r#"resource += { name = "sandbox", units = $(1..12)$(|||, asks_again = $(time 100)) }"#;

const TIMEOUT: &str = r#"timeout = "$($(20..900) ms|$(1..20) s)""#;

/// A body that starts with the keys in `$head` and makes one model call.
macro_rules! body {
    ($head:literal) => {
        concat!("body += { ", $head, r#", do = [{ call = "@callee", output = $(number 10) }] }"#)
    };
}

/// A number of iterations, copies or subagents, between two texts.
macro_rules! counted {
    ($before:literal, $after:literal) => {
        concat!(
            $before,
            "$(count = $(1..3)|count = $(number 1)|count = { uniform = { lower = 0, upper = 3 } }|",
            "mean = $(1..2), max = $(2..6)|mean = 1.5, min = 1)",
            $after,
        )
    };
}

/// The rules of a row see the keys of the rows above it.
#[rustfmt::skip]
pub(super) const BEHAVIOR: &[Extra] = &[
    // Models. Only the first has a fallback, so that fallbacks form no cycle.
    extra("", "3/4", &[MODEL]),
    extra("model", "1/3", &[r#"fallback = "small""#]),
    extra("", "model.fallback", &[r#"model += { name = "small", time_to_first_token = "200 ms", time_per_output_token = "1 ms" }"#]),
    extra("", "1/2 model", &[r#"model += { name = "twin", time_to_first_token = "400 ms", time_per_output_token = "2 ms" }"#]),
    extra("", "3/4 model -provider", &[]),
    extra("workload", "model !trace", &["tokens.input = $(number 1000)", "tokens.output = $(number 100)"]),
    extra("workload", "2/3 model -task.solve", &[]),
    extra("model", "1/3", &[r#"preset = "$(anthropic|openai|azure_openai|bedrock|gemini)""#]),
    extra("model", "1/6", &[CLIENT]),
    extra("model", "1/3", &["latency_cv = 0.$(0..9)"]),
    extra("model", "1/3", &["max_tokens = $(150..2000)"]),
    extra("model", "1/2", &[
        concat!(
            r#"cache = { lifetime = "$(100..20000) ms", min_tokens = $(0..1500), read_price_factor = 0.1"#,
            "$(|, write_price_factor = 1.25) }",
        ),
    ]),
    extra("model", "2/3", &[
        "prices_per_million = { input = $(1..5), output = $(0..20)$(|, cache_read = 0.3, cache_write = 6) }",
    ]),
    extra("model", "1/2 !.prices_per_million", &["prices_per_million = { input = 1, output = 4 }"]),
    // Their limits and failures.
    extra("model", "1/2", &["concurrency = $(1..30)"]),
    extra("model", "1/3 .concurrency", &["queue_capacity = $(0..5)"]),
    extra("model", "1/4 .concurrency", &[r#"slowdown = "$(1..50) %""#]),
    extra("model", "1/5", &["requests_per_minute = $(30..1500)"]),
    extra("model", "1/5", &["tokens_per_minute = $(20000..2000000)"]),
    extra("model", "1/6", &["input_tokens_per_minute = $(20000..2000000)", "output_tokens_per_minute = $(4000..90000)"]),
    extra("model", "1/8", &["$(requests_per_day = $(100..9000)|tokens_per_day = $(100000..9000000))"]),
    extra("model", "1/8 .prices_per_million", &["budget_per_day = $(1..20)"]),
    extra("model", "1/2", &[
        concat!(
            "accounting = { counts_cached_tokens = $(true|false), counts_rejected_requests = $(true|false), ",
            r#"output_weight = $(0..5), max_tokens_rule = "$(ignored|reserved|charged|minimum)", "#,
            r#"resets_each_minute = $(true|false), resets_each_day = $(true|false), request_window = "$(1|10|60) s", "#,
            "bills_failures = $(true|false), finishes_abandoned_calls = $(true|false), ",
            "serves_abandoned_calls = $(true|false) }",
        ),
    ]),
    extra("model", "1/4", &["retry_after = $(time 1000)", r#"rejection_time = "$(1..300) ms""#]),
    extra("model", "1/3", &[r#"failures = "$(1..30) %""#]),
    extra("model", "1/3", &["timeout = $(time 1000)"]),
    extra("model", "1/2 .timeout", &[r#"hangs = "$(1..20) %""#]),
    extra("model", "1/3", &[RETRY]),
    extra("model", "1/4", &[BREAKER]),
    // A shared quota.
    extra("model", "1/4", &[r#"quotas = ["shared"]"#]),
    extra("model", "1/2 quotas", &[r#"quotas = ["shared"]"#]),
    extra("", "quotas", &[
        concat!(
            r#"quota += { name = "shared", per = "$(1..20) s", $(counts = "requests", limit = $(5..200)|"#,
            r#"counts = "$(tokens|input_tokens)", limit = $(9000..200000)|counts = "output_tokens", limit = $(2000..20000)) }"#,
        ),
    ]),
    extra("quota", "1/3 prices_per_million", &[r#"counts = "cost""#, "limit = 0.$(1..9)"]),
    extra("quota", "1/3", &["resets = true"]),
    extra("quota", "1/3 !.resets", &["burst = $(9000..90000)"]),
    extra("quota", "1/4 !.resets !.burst -per", &[]),
    // A route.
    extra("", "1/2 model", &[
        r#"route += { name = "pool", models = [@every_model], balancing = "$(random|round_robin|least_busy|sticky)" }"#,
    ]),
    extra("route", "1/3", &["weights = [@weights]"]),
    extra("route", "1/4", &[CLIENT]),
    extra("route", "1/3", &[RETRY]),
    extra("route", "1/4", &["timeout = $(time 1000)"]),
    extra("route", "1/3", &[BREAKER]),
    extra("route", "1/3", &[r#"fallback = "@model""#]),
    extra("model.retry", "1/2", BACKOFF),
    extra("route.retry", "1/2", BACKOFF),
    extra("", "1/4 model !provider", &[
        concat!(
            r#"fault += { of = "model @model", $(at = "$(0..9) s", duration = $(time 1000)|"#,
            r#"mtbf = "$(2..30) s", mttr = "$(1..5) s")$(|, keeps_work = true|, failures = "$(1..100) %") }"#,
        ),
    ]),
    // Bodies.
    extra("", "1/4 !step workload.kind", &[body!(r#"name = "@kind""#)]),
    extra("", "3/4 !step !body", &[body!(r#"name = "main""#)]),
    extra("", "3/4 step", &[body!(r#"name = "@step""#)]),
    extra("", "1/2 step body", &[body!(r#"name = "@step""#)]),
    extra("body", "1/2 !trace", &[counted!(r#"do += { spawn = "helper", result = $(number 100), "#, " }")]),
    extra("", "spawn !role", &[body!(r#"name = "helper""#)]),
    extra("", "spawn role", &[body!(r#"name = "helper", role = "@role""#)]),
    extra("body", "1/4 spawn", &[r#"do += { spawn = "helper", max_depth = $(1..3), probability = "$(1..60) %" }"#]),
    extra("do", "1/3 .spawn", &["in_process = true"]),
    extra("do", "1/3 .spawn", &["max_running = $(1..4)"]),
    extra("do", "1/4 .spawn", &["max_parallel = $(1..2)"]),
    extra("do", "1/3 .spawn", &["background = true"]),
    extra("body", "1/2", &[counted!("do += { loop = [{ @leaf }, { @leaf }], ", " }")]),
    extra("body", "1/4", &[counted!("do += { parallel = [{ @leaf }, { do = [{ @leaf }, { @leaf }] }], ", " }")]),
    extra("do", "1/3 .parallel", &["max_parallel = $(1..3)"]),
    extra("do", "1/3 .parallel", &["background = true"]),
    extra("body", "1/4", &["do += { one_of = [{ @leaf, weight = $(1..5) }, { loop = [{ @leaf }], count = 2 }] }"]),
    extra("body", "2/3 background", &["do += { join = true }"]),
    extra("body", "1/2", &["do += { @leaf }"]),
    extra("do", "1/4 .call", &["input = $(number 1000)"]),
    extra("do", "1/4 .call", &["max_tokens = $(150..500)"]),
    extra("do", "1/4 .call", &["time = $(time 100)"]),
    extra("do", "1/4", &[r#"holds = ["sandbox"]"#]),
    extra("loop", "1/4", &[r#"holds = ["sandbox"]"#]),
    extra("", "do.holds", &[SANDBOX]),
    extra("", "loop.holds !do.holds", &[SANDBOX]),
    extra("do", "1/5 resource !.holds", &[r#"holds = ["@resource"]"#]),
    // Quorums, timeouts and the quota of a tool.
    extra("do", "1/2 .parallel", &["quorum = $(1..2)"]),
    extra("do", "1/3 .spawn .result -mean", &["count = $(2..4)", "quorum = $(1..2)"]),
    extra("do", "1/3", &[TIMEOUT]),
    extra("do", "1/4 .spawn", &[TIMEOUT]),
    extra("parallel", "1/3", &[TIMEOUT]),
    extra("loop", "1/6", &[TIMEOUT]),
    extra("body", "1/4", &[r#"do += { tool = "search", time = $(time 100), quota = "searches"$(||, timeout = "2 s") }"#]),
    extra("", "do.quota", &[
        r#"quota += { name = "searches", counts = "requests", limit = $(1..60), per = "$(1..20) s"$(|, resets = true|, burst = 1) }"#,
    ]),
    extra("body", "2/3", &["prompt = $(number 1000)"]),
    extra("body", "1/3", &["shared_prompt = $(0..1200)"]),
    extra("body", "1/3", &["continues_session = true"]),
    extra("body", "1/3", &["compact = { above = $(1300..3000), to = $(0..1200)$(|, summary = $(1..200)) }"]),
    extra("body", "1/4", &["prompt_per_agent = true"]),
    // Posts. A cycle has a budget, so that the run has results.
    extra("body", "1/3 !trace", &[
        r#"do += { post = "reply"$(|, to = "$(all|one|next)")$(|, tokens = $(number 100)), probability = "$(5..60) %" }"#,
    ]),
    extra("do", "1/3 .post role", &[r#"to = "@role""#]),
    extra("", "post", &[concat!(
        r#"body += { name = "reply", do = [{ call = "@callee", output = $(number 10) }, "#,
        r#"{ post = "reply", to = "$(sender|one|next|all)", probability = "$(0..70) %" }] }"#,
    )]),
    extra("", "post", &[r#"inbox = { max_turns = $(1..12), delivery = "$(one|batch)" }"#]),
    extra("inbox", "1/2", &["capacity = $(0..5)", r#"when_full = "$(drop|cancel)""#]),
    // A server determines the duration of its calls.
    extra("model", concat!(
        "1/2 !provider !trace !solve !do.time -time_to_first_token -time_per_output_token -time_per_input_token ",
        "-latency_cv -slowdown -cache",
    ), &[SERVER]),
    // The machines of a model.
    extra("model", "1/5", &["price_per_hour = $(0..5)"]),
    extra("model", "1/6 .concurrency !.server !phase", &[r#"concurrency = { "0 s" = $(1..4), "$(1..20) s" = $(0..2), "$(21..40) s" = 5 }"#]),
    extra("model", "1/4 .concurrency !.server !.queue_capacity", &[
        "concurrency = $(2|4|8)", r#"scaling = { least = $(0..1), slots = $(1..2), start = "$(0..9) s", stop_after = "$(0..20) s" }"#,
    ]),
    extra("model.server", "1/6 !phase", &[r#"replicas = { "0 s" = $(1..2), "$(1..20) s" = $(0..1), "$(21..40) s" = 3 }"#]),
    extra("model", "1/4 .server !.queue_capacity", &[
        "server.replicas = $(1..3)", r#"scaling = { least = $(0..1), start = "$(0..9) s", every = "$(1..5) s", stop_after = "$(0..20) s" }"#,
    ]),
    // Sessions and admission control.
    extra("", "2/3 closed continues_session", &["session = { $(turns = $(1..9)|mean_turns = $(1..9)) }"]),
    extra("", "1/3 !closed !bursts !trace !backlog", &[
        "session = { $(turns = $(number 10)|mean_turns = $(1..9))$(|, think = $(time 1000)) }",
    ]),
    extra("", "1/4", &["admission.max_in_progress = $(1..30)"]),
    extra("workload.kind", "1/2", &["max_in_progress = $(1..9)"]),
    extra("workload", "1/2 .kind", &["fair = true"]),
    extra("admission", "1/2 session -max_in_progress", &["max_sessions = $(1..30)"]),
    extra("admission", "1/2", &["queue_capacity = $(0..9)"]),
    extra("admission", "1/2", &[r#"max_wait = "$(10..9000) ms""#]),
    extra("closed", "admission.queue_capacity", &["think = $(time 1000)"]),
];

/// The rows of a recording, which replaces models and bodies.
#[rustfmt::skip]
pub(super) const RECORDING: &[Extra] = &[
    extra("", "!body !model !route !quota !session !role !workload.workflow !trace !workload.kind", &[
        r#"recording = { file = "requests.csv", peak_calls = $(0..40) }"#, r#"model += { name = "recorded" }"#,
    ]),
    extra("recording", "1/3", &[r#"model = "recorded""#]),
    extra("recording", "!closed", &["assumed_agents = $(1..40)"]),
    extra("recording", "1/2", &[r#"caveat += { text = "Assumed: it is drawn."$(|, about = "provider"|, overestimates = true|, has_failures = true) }"#]),
    extra("recording", "1/2", &[
        "load = $(1..40)",
        "repetition = { requests = 100, identical = $(0..50), similar = $(0..50), similarity = 0.9, relative_calls = 1, relative_tokens = 0.5 }",
    ]),
    extra("", "1/2 !recording", &[
        r#"origin = { $(agents = $(1..40)|rate = "$(1..9) /s"), caveat = [{ text = "Warning: it is drawn." }] }"#,
    ]),
    extra("", "2/3 recording", &[
        r#"resource += { name = "slots", units = $(1..12) }"#, r#"recording.$(holds.search|holds.helper|opens.connect|cpu.app) = "slots""#,
    ]),
    extra("recording", "1/2 .holds", &["replicas.slots = $(1..4)"]),
    extra("recording", "1/2 !closed", &[r#"workers = [$("lead"|"helper"|"search", "log"|"helper", "fetch")]"#]),
    extra("recording", "1/4", &["jobs = true"]),
    extra("recording", "workload.phase", &["windows = [$(1..2), $(1..2)]"]),
    // Closed-loop users can have phases only with windows, and only at their full load.
    extra("", "1/3 recording !workload.phase !workload.backlog !bursts", &[
        r#"workload.phase = [{ duration = "$(1..20) s", load = 1 }, { duration = "5 s", load = 1 }]"#,
        "recording.windows = [$(1..2), $(1..2)]",
    ]),
    extra("recording", "1/2", &[CAVEAT]),
    extra("", "1/3 recording", &["origin.no_other_limits = $(true|false)"]),
    extra("origin", "1/2", &[
        r#"$(measured|assumed) = { "provider.concurrency" = $(1..40) }"#, r#"frameworks = ["fastapi"]"#, r#"timeline = "timeline.csv""#,
        "reached = { requests = $(0..40), sustained = $(0..20), calls = { search = $(0..40) } }",
        "reached.real_calls = { search = $(0..40) }",
        "reached.probe_clients = $(1..40)",
    ]),
    extra("origin", "1/2", &[CAVEAT]),
    extra("origin", "1/2", &[
        "table = { agents = [1, 8], columns.makespan_s = [$(9..20), $(1..9)], jobs = 16, is_reproduced = true }",
        "table.fails_from = 16", "table.unclear_from = 8", r#"uncertainty = { "provider.concurrency" = 0.1 }"#,
    ]),
];
