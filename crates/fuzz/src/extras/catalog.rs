//! The scenario keys that neither `parts` nor `behavior` generates. A test checks all three against the JSON Schema.

use super::{Extra, extra};

/// Extras are applied in this order, so the rules of a row see the keys of the rows above it.
#[rustfmt::skip]
pub(super) const EXTRAS: &[Extra] = &[
    // The run.
    extra("", "", &[
        r#"name = "drawn""#, r#"question = "Does every property hold?""#,
        r#"title = "Every property holds""#,
        r#"require = ["abandoned <= 5 %"]"#,
        "budget.in_flight = $(4000000..8000000)",
    ]),
    extra("", "1/3", &[r#"warm_up = "auto""#]),
    extra("", "", &[r#"drain = "$(1..90) s""#]),
    extra("", "", &[
        r#"agent.cpu_per_kib = "$(0..200) us""#, r#"agent.step_cpu = "$(0..30) ms""#,
        r#"agent.mind_cpu_ratio = "$(0..100) %""#,
    ]),
    // Arrivals.
    extra("workload", "!backlog !phase -arrivals -task.solve -correlation.round", &[
        concat!(
            r#"arrivals.trace = { $(file = "trace.csv", format = "csv"|file = "azure_llm.csv", format = "azure_llm"|"#,
            r#"file = "burstgpt.csv", format = "burstgpt"|file = "mooncake.jsonl", format = "mooncake") }"#,
        ),
        "arrivals.trace.repeat = $(true|true|false)",
    ]),
    extra("trace", "", &["recorded_for = $(5..40)", "speed = $(0.5|1|3)", r#"quantum = "$(0..1000) ms""#]),
    extra("closed", "-clients_per_agent", &["agents_per_client = $(1..3)"]),
    extra("closed", "", &["think = $(time 1000)"]),
    extra("poisson", "-rate_per_agent", &[r#"rate = "$(1..12) /s""#]),
    extra("arrivals.gamma", "-rate_per_agent", &[r#"rate = "$(1..12) /s""#]),
    extra("bursts", "", &[r#"every = "$(2..9) s""#, r#"jitter = "$(0..2000) ms""#]),
    // A backlog excludes a warm-up. Without arrivals and a duration, a run lasts until the backlog is done.
    extra("", "1/2 !closed !trace", &[
        r#"workload.backlog = { jobs = $(scaled 200)$(|, deadline = "$(1..60) s") }"#, r#"warm_up = "$(auto|0 s)""#,
    ]),
    extra("", "1/3 !trace -workload.arrivals -workload.phase -duration -warm_up", &[
        r#"workload.backlog = { jobs = $(scaled 400)$(|, deadline = "$(10..300) s") }"#,
    ]),
    // Work.
    extra("workload", "!trace", &["task.solve = $(time $(100|1000))"]),
    extra("workload", "!tokens_per_minute", &[
        "tokens.input = $(number 1000)", "tokens.output = $(number 100)",
    ]),
    extra("workload", "tokens -task.solve", &[
        r#"tokens.base = "$(10..900) ms""#, r#"tokens.per_output = "$(0..5000) us""#,
        r#"tokens.per_input = "$(0..90) us""#,
    ]),
    extra("workload", "tokens", &["prices = { input_per_million = $(0..5), output_per_million = $(1..20) }"]),
    extra("workload", "tokens closed !step", &[
        concat!(
            r#"tokens.history = { per_turn = $(1..500), cached = "$(0..100) %", "#,
            "$(turns = $(1..9)|longest = $(600..3000), compacted = $(0..500)) }",
        ),
    ]),
    extra("workload", "!.kind", &[
        concat!(
            r#"kind = [{ name = "small", share = $(1..4), solve = $(time 100) }, "#,
            r#"{ name = "large", share = 1, priority = $(0..2), solve = $(time 1000) }]"#,
        ),
    ]),
    extra("workload.kind", "-solve", &["input = $(number 1000)", "output = $(number 10)"]),
    extra("workload.kind", "step", &[r#"begins_with = ["s0"]"#]),
    extra("workload.kind", "", &["max_in_progress = $(1..9)"]),
    extra("workload", ".kind", &["fair = true"]),
    extra("workload", "", &[r#"start_within = "$(1..5000) ms""#]),
    // Workflows.
    extra("role", "-share", &["count = $(1..3)"]),
    extra("role", "-count", &["share = $(1..4)"]),
    extra("workload.workflow", "", &[
        r#"context_bytes = "$(16..9000) B""#, r#"look_back_bytes = "$(16..9000) B""#,
    ]),
    extra("step", "!.gate !choose", &[
        concat!(
            "count = $({ uniform = { lower = 1, upper = $(2..12) } }|",
            "{ zipf = { items = $(2..8), exponent = 1, unit = 1 } }|{ empirical = { values = [1, 1, $(2..8)] } })",
        ),
    ]),
    extra("step", "!.gate !choose .after", &[
        "count = { uniform = { lower = 1, upper = $(2..12) } }", "output = $(number 100)",
    ]),
    extra("step", "!.gate .after", &[r#"reads = "$(before|all)""#, r#"cached = "$(0..100) %""#]),
    extra("step", "!.gate -solve", &["input = $(number 1000)", "output = $(number 100)"]),
    extra("step", "!.gate", &["solve = $(time $(100|1000))", r#"context_bytes = "$(16..9000) B""#]),
    extra("workflow.gate", "", &["staff = $(1..6)", "service = $(time 1000)"]),
    // Knowledge.
    extra("", "workload.problems !trace !knowledge.similarity !knowledge.networks -workload.problems", &[
        r#"workload.queries.preset = "$(support_desk|assistant|factual_questions|search_log)""#,
        "knowledge.threshold = $(0.7|0.85|0.95|1)",
    ]),
    extra("workload.queries", "", &[
        "texts = $(1..9000)", "spread = $(0..3)", "step = $(4..9)", "near = $(1..90)", "far = $(80..89)",
        "reach = $(30..60)", r#"stray = "$(0..30) %""#, "answers = $(1..90)", "sample = $(100..9000)",
    ]),
    extra("knowledge", "workload.tokens", &["outcome_tokens = $(1..200)"]),
    extra("knowledge", "", &[r#"scan = "$(0..900) ns""#]),
    extra("knowledge", "", &[
        r#"hit = "$(adapt|return)""#, r#"embedding = { time = "$(0..50) ms", price_per_million = $(0..9) }"#,
    ]),
    extra("knowledge", "-emit", &[r#"changes = "$(1..90) /min""#]),
    extra("knowledge", "-emit", &[r#"changes = "$(1..90) /min""#, r#"invalidate_after = "$(0..900) ms""#]),
    extra("knowledge", "!preempts !workflow.holds !spawn !recording", &[r#"coalesce = "$(none|identical|matching)""#]),
    extra("topology", "workload.problems !knowledge.quorum", &["memory = $(0..9)"]),
    extra("outcome_routing", "-split -split_above -bands", &[r#"route = "topic""#]),
    extra("outcome_routing", "", &[r#"growth = "$(0..9) %""#]),
    extra("knowledge", "", &[
        "similarity_weight = $(0..4)", "reuse_output_tokens = $(1..90)", r#"summary = "$(1..400) B""#,
    ]),
    extra("knowledge", "", &[
        "confidence_right = { beta = { alpha = $(1..9), beta = 1, scale = 1 } }",
        "confidence_wrong = $(0.5|{ uniform = { lower = 0, upper = 1 } })",
    ]),
    extra("knowledge", "", &["top_k = $(3..5)", "quorum = $(1..3)", "memory = $(3..99)"]),
    extra("networks", "", &[r#"cost = "$(0..900) ms""#]),
    extra("networks.network", "", &[r#"verify = { catches = "$(0..100) %", time = "$(0..500) ms" }"#]),
    // The provider, resources, records and faults.
    extra("provider", "tokens", &[
        "tokens_per_minute = $(200000..2000000)", "burst_tokens = $(20000..90000)",
    ]),
    extra("provider", ".requests_per_minute", &["burst_requests = $(1..30)"]),
    extra("provider", "", &["retry_after = $(time 1000)"]),
    extra("provider.retry", "", &[
        "factor = $(1..3)", r#"longest = "$(1..20) s""#, r#"jitter = "$(0..100) %""#,
    ]),
    extra("", "provider.timeout", &[
        r#"fault += { of = "provider", at = "$(0..9) s", lasts = $(time 1000), hangs = "$(1..90) %" }"#,
    ]),
    extra("resource", "", &[r#"memory = "8 GiB""#, r#"memory_per_agent = "$(1..8) GiB""#]),
    extra("resource", "!closed !workflow.holds -asks_again", &["kills = true"]),
    extra("resource", "!workflow.holds !kills", &[r#"max_wait = "$(50..4000) ms""#]),
    extra("", "1/4 resource !preempts", &[
        r#"fault += { of = "resource @resource", at = "$(0..9) s", lasts = $(time 1000), keeps_work = true }"#,
    ]),
    extra("", "1/20", &[r#"recovery = { of = "agents", stall = "$(1..30) s" }"#]),
    extra("record", "", &[r#"on_conflict = "$(overwrite|retry)""#]),
    extra("record", "-on_conflict", &[concat!(
        r#"retry = { $(|max_attempts = $(1..5), )wait = "$(0..900) ms", factor = $(1..3)"#,
        r#"$(|, max_delay = "$(1..9) s", jitter = "$(0..100) %") }"#,
    )]),
    // Pools, streams and attempts. A timetable changes within the first minute, which is as long as most runs last.
    extra("", "", &["agent.price_per_hour = $(0|0.5|3)"]),
    extra("", "1/2 !assignment !sharded_hub !hierarchy !peer !point_to_point !event_spine !scaling", &[concat!(
        r#"agent.scaling = { least = $(0|1|{ "0 s" = 1, "$(1..40) s" = 0 }), slots = 1, start = "$(0..9) s", every = "$(1..5) s", "#,
        r#"stop_after = "$(0..20) s"$(|, jobs_per_agent = 0.7|, oldest = "2 s") }"#,
    )]),
    extra("role", ".count !scaling !assignment !sharded_hub !hierarchy !peer !point_to_point !event_spine", &[
        r#"count = { "0 s" = $(1..2), "$(1..20) s" = $(0..1), "$(21..40) s" = 3 }"#,
    ]),
    extra("workflow.gate", "", &[r#"staff = { "0 s" = $(1..2), "$(1..20) s" = 0, "$(21..40) s" = 3 }"#]),
    extra("resource", "", &["price_per_hour = $(0..5)"]),
    extra("resource", "!.memory", &[r#"units = { "0 s" = $(1..4), "$(1..20) s" = $(0..2), "$(21..40) s" = 5 }"#]),
    extra("resource", "!.memory !kills !asks_again", &[
        "units = $(2|4|8)", r#"scaling = { least = $(0..1), slots = $(1..2), start = "$(0..9) s", every = "$(1..5) s", stop_after = "$(0..20) s" }"#,
    ]),
    extra("resource", "!.scaling", &[r#"start = "$(0..3000) ms""#]),
    extra("resource", "", &[r#"keep_for = "$(1..9000) ms""#]),
    extra("", "workload.kind !rate_per_agent !recorded_for !recording", &[concat!(
        r#"workload.kind += { name = "own", arrivals = { $(poisson = { rate = "$(1..5) /s" }|gamma = { rate = "$(1..5) /s", cv = 2 }|"#,
        r#"bursts = { count = $(1..40), at = "$(0..9) s"$(|, every = "$(5..20) s") }|trace = { file = "trace.csv", repeat = true }) }$(|, max_in_progress = $(1..9)) }"#,
    )]),
    extra("", "workload.kind !rate_per_agent !recorded_for !recording", &[concat!(
        r#"workload.kind += { name = "curved", arrivals.poisson.rate = "$(1..5) /s", "#,
        r#"phase = $([0.5, 1, 0.2]|[{ duration = "10 s", load = 2 }, { name = "calm", duration = "10 s", load = 0.2 }]) }"#,
    )]),
    extra("bursts", "", &[r#"at = "$(0..1900) ms""#]),
    extra("workload", "", &["task.max_attempts = $(1..3)"]),
    extra("workload", "", &[r#"task.repeat_duration = "$(same|new)""#]),
    // Coordination strategies.
    extra("hub", "", &["submit = $(time 1)", r#"handle = "$(0..900) us""#, r#"send = "$(0..900) us""#]),
    extra("hub", "!.supervisor", &[
        "result = $(time 10)", r#"per_agent = "$(0..300) us""#, r#"per_waiting = "$(0..50) us""#,
    ]),
    extra("hub", "", &[
        r#"submit_bytes = "$(16..9000) B""#, r#"result_bytes = "$(16..9000) B""#,
        r#"instruction_bytes = "$(16..9000) B""#, r#"heartbeat_bytes = "$(16..9000) B""#,
        r#"final_bytes = "$(16..9000) B""#,
    ]),
    extra("hub", "-result -per_agent", &[
        concat!(
            "supervisor = { prompt_tokens = $(0..2000), tokens_per_agent = $(0..50), ",
            r#"output_tokens = $(number 10), base = "$(1..50) ms", per_output = "1 ms", per_input = "2 us""#,
            "$(|, tokens_per_turn = $(1..90), longest = $(600..3000), compacted = $(0..500)) }",
        ),
    ]),
    extra("sharded_hub", "", &["points = $(1..200)", r#"transfer_bytes = "$(16..9000) B""#]),
    extra("hierarchy", "", &[
        "root_cores = $(1..4)", r#"summary_interval = "$(200..5000) ms""#, "summary = $(time 1)",
        "transfer = $(time 1)",
    ]),
    extra("hierarchy", "", &[
        r#"request_bytes = "$(16..9000) B""#, r#"grant_bytes = "$(16..9000) B""#,
        r#"summary_bytes = "$(16..9000) B""#, r#"transfer_bytes = "$(16..9000) B""#,
    ]),
    extra("point_to_point", "", &[
        r#"start_bytes = "$(16..9000) B""#, r#"poll_bytes = "$(16..9000) B""#,
        r#"reply_bytes = "$(16..9000) B""#, r#"final_bytes = "$(16..9000) B""#,
    ]),
    extra("peer", "", &[r#"hand_off_bytes = "$(16..9000) B""#, r#"final_bytes = "$(16..9000) B""#]),
    extra("event_spine", "-append -replication", &[r#"profile = "$(redis|postgres|pgvector|kafka)""#]),
    extra("event_spine", "", &[
        r#"handle = "$(0..900) us""#, r#"send = "$(0..900) us""#, r#"event_bytes = "$(16..9000) B""#,
        r#"ready_bytes = "$(16..9000) B""#, r#"final_bytes = "$(16..9000) B""#,
    ]),
    extra("event_spine", "record", &["orders_records = true"]),
    extra("work_queue", "", &[
        "put = $(time 1)", "done = $(time 1)", r#"handle = "$(0..900) us""#, r#"send = "$(0..900) us""#,
    ]),
    extra("work_queue", "", &[
        r#"job_bytes = "$(16..9000) B""#, r#"fetch_bytes = "$(16..9000) B""#,
        r#"done_bytes = "$(16..9000) B""#, r#"final_bytes = "$(16..9000) B""#,
    ]),
    extra("fetch.poll", "", &[r#"longest = "$(3..20) s""#]),
    extra("work_queue.scaling", "", &["counts_running = $(false|false|true)"]),
    // Learning strategies.
    extra("outcome_routing", "", &[r#"bands = "16x4""#]),
    extra("outcome_routing", "", &[
        "index_fanout = $(2..9)", r#"request_bytes = "$(16..9000) B""#,
        r#"index_entry_bytes = "$(16..9000) B""#,
    ]),
    extra("shared_store", "", &[
        r#"handle = "$(0..900) us""#, r#"send = "$(0..900) us""#, "queue_places = $(0..9)",
        r#"request_bytes = "$(16..9000) B""#,
    ]),
    extra("shared_store", "-insert -query -growth", &[r#"profile = "$(redis|postgres|pgvector)""#]),
    extra("gossip", "", &[r#"header_bytes = "$(16..9000) B""#]),
    // Where CPU time is spent.
    extra("", "workload", &[
        concat!(
            r#"workload.result = { $(cpu = $(time 5), database_cpu = "$(0..9) ms"|"#,
            r#"preset = "$(autogen|crewai|openai_agents|langgraph|langgraph_postgres|langgraph_agent|langgraph_agent_postgres|temporal)", history = $(1..90)$(||, calls = $(1..9))) }"#,
        ),
        r#"limits = { $(steps = $(1..8)|connections = $(1..8)|calls = $(2..9)|messages = $(60..3000)|step_time = "$(1..9) s") }"#,
    ]),
    extra("topology", "1/3", &[
        r#"color = "$(orange|blue|green|pink|yellow|sky|navy|wine|olive|violet)""#,
        r#"result = { $(cpu = $(time 5), database_cpu = "$(0..9) ms"|preset = "autogen", history = $(1..900)) }"#,
    ]),
    extra("", "!agent.mind_cpu_ratio", &["hosts = { cores = $(1..4)$(|, count = $(1..3)|, agents_each = $(2..9)) }"]),
    extra("hosts", "!serial !supervisor !discipline", &[r#"runs = "$(agents|everything|everything)""#]),
    extra("topology", "", &[
        r#"result = { cpu = $(time 5), database_cpu = $(time 20) }"#,
        r#"database = { cores = $(0.3|1|2.5)$(|, count = $(1..3)), durability = "$(sync|sync|async)" }"#,
    ]),
    extra("database", "hosts -count", &["per_host = true"]),
    extra("topology.result", ".database_cpu workflow", &[
        r#"cpu_growth = "$(0..900) us""#, r#"database_cpu_growth = "$(0..900) us""#,
    ]),
    extra("", "database", &[
        r#"fault += { of = "database", at = "$(0..9) s", lasts = $(time 1000)$(|, keeps_work = true|, speed = 0.5) }"#,
    ]),
    extra("", "closed !backlog !measured", &[concat!(
        r#"measured += { key = "$(agent.handle|workload.result.cpu)", topology = "drawn", agents = [$(1..5), $(6..40)], "#,
        r#"cpu = ["$(900..2000) us", "$(800..1000) us"], beyond = "$(cautious|optimistic)" }"#,
    )]),
    extra("", "poisson.rate !backlog !measured", &[
        r#"measured += { key = "agent.send", rates = ["$(1..9) /s"], cpu = ["$(1..900) us"] }"#,
        r#"range += { key = "agent.step_cpu", from = "$(1..50) us", to = "$(60..900) us" }"#,
    ]),
    // Silence, takeover and reconnecting.
    extra("topology", "fault", &[r#"takeover = "$(0|1|4|9) s""#, r#"grace = "$(0..9) s""#]),
    extra("", "1/2 !preempts", &[r#"fault += { of = "agents", share = "$(20|50|100) %", $(at = "$(0..9) s"|mtbf = "$(5..40) s"), lasts = $(time $(1000|5000))$(|, keeps_work = true|, cut_off = true) }"#]),
    extra("topology", "fault", &[r#"takeover = "$(0|1|4|9) s""#]),
    extra("hub", "", &["connect = $(time $(1|100))", r#"connection_bytes = "$(1..9000) B""#]),
    extra("peer", "", &["forwards = $(1|3|16)"]),
    // The network.
    extra("topology", "", &[
        r#"transport.latency = "$(0..20000) us""#, r#"transport.bandwidth = "$(1..200) MB/s""#,
    ]),
    extra("transport.retry", "", &[
        "factor = $(1..3)", r#"longest = "$(1..20) s""#, r#"jitter = "$(0..100) %""#,
    ]),
    // A scenario with `[ceiling]` is searched, which takes as long as dozens of runs.
    extra("", "1/4", &[
        r#"ceiling = { agents_max = $(60..200), precision = "$(10..25) %", events_max = 600000, stable = $(true|true|false) }"#,
    ]),
    extra("ceiling", "", &[
        r#"limits = [$("busiest resource <= $(30..90) %"|"mean task latency < $(1..20) s"|"efficiency >= 50 %")]"#,
    ]),
    // Sweeps.
    extra("", "1/3 !sweep", &[
        r#"sweep.axis = [{ key = "agent.step_cpu", values = ["1 ms", "2 ms", "9 ms"], label = "CPU" }]"#,
        concat!(
            r#"$(sweep.map = { metric = "mean task latency", contours = ["1 s"] }|sweep.skip = ["agent.step_cpu > 5 ms"]|"#,
            r#"sweep.only = ["agent.step_cpu < 5 ms"]|sweep.best = "throughput")"#,
        ),
        r#"expect += { metric = "throughput", topology = "drawn", above = "0.1 /s", at = { "agent.step_cpu" = "2 ms" } }"#,
    ]),
    extra("", "1/3 !sweep", &[
        r#"sweep.combine = "$(cartesian|zipped)""#,
        concat!(
            r#"sweep.axis += { key = ["agent.send", "agent.handle"], "#,
            r#"range = { from = "50 us", to = "1 ms", count = 2, scale = "$(linear|log)" } }"#,
        ),
        r#"sweep.axis += { key = "agent.step_cpu", range = { from = "1 ms", to = "3 ms", step = "2 ms" } }"#,
    ]),
    // Expectations and claims.
    extra("", "1/3", &[
        concat!(
            r#"expect += { says = "Work is fast", why = "Nothing is full", topology = "drawn", metric = "task latency", "#,
            r#"aggregation = "$(mean|p50|p90|p95|p99|max)", $(at_least|at_most|above|below) = "$(1..9) s" }"#,
        ),
    ]),
    extra("", "1/2 workload.kind !preempts", &[
        r#"expect += { metric = "mean task latency", topology = "drawn", of = "$(small|large)", below = "3 s" }"#,
    ]),
    extra("", "1/4", &[
        "agents += $(41..45)",
        concat!(
            r#"claim += { source = "A blog", quote = "It scales", topology = "drawn", metric = "mean task latency", "#,
            r#"aggregation = "slope", agents = { from = 1, to = 45 }, at_most = "0.5" }"#,
        ),
    ]),
    extra("", "1/4", &[r#"expect += { aggregation = "ceiling", topology = "drawn", at_least = "10" }"#]),
    extra("", "1/2 !independent", &[
        r#"topology += { name = "control", coordination = { independent = {} } }"#,
        concat!(
            r#"expect += { metric = "mean task latency", $(ratio = ["drawn", "control"], at_most = "2"|"#,
            r#"difference = ["drawn", "control"], at_most = "2 s"|"#,
            r#"difference = ["drawn", "control"], aggregation = "crossover", at_least = "10") }"#,
        ),
    ]),
];
