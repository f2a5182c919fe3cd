//! Tests the five laws of the model (docs/explanation/model.md) on scenarios from the fuzzer.
//!
//! Each law keeps the drawn topology, network, hosts and message costs, and whatever else it can. It replaces the work with
//! a backlog for which the law gives an exact bound.

mod drawn;

use ceiling_core::metrics::{MetricKey, Payer, RunSummary};
use ceiling_testing::two_forms;
use rand::RngExt;

use self::drawn::{Drawn, Verdict, check, require, value};

/// The keys of the models, and of the reuse of outcomes.
const MODELS: [&str; 4] = ["provider", "model", "route", "quota"];
const REUSE: [&str; 3] = ["knowledge", "workload.problems", "workload.queries"];

#[test]
fn a_framework_pays_for_each_model_call() {
    two_forms!();
    check(1, |drawn| {
        let base =
            drawn.keeping(&[&MODELS[..], &REUSE, &["admission", "agent_class", "workload.tokens"]].concat());
        let mut base = base.without(&["result", "supervisor", "database", "per_waiting"]).with(
            "agents = [24]\nworkload.backlog.jobs = 3\ntopology.database.cores = 2\n\
             workload.result = { preset = 'langgraph_postgres', history = 800 }",
        );
        let call = format!("{{ call = '{}', time = '200 ms', output = 10 }}", base.callee());
        let count = base.random.random_range(2..7);
        let one = format!("{{ name = 'one', do = [{call}] }}");
        let step = |index: u32| format!("{{ name = 's{index}', body = 'one' }}");
        let steps: Vec<String> = (0..count).map(step).collect();
        let forms = [
            format!("body = [{one}]\nworkload.workflow.step = [{}]", steps.join(", ")),
            format!("body = [{{ name = 'all', do = [{{ count = {count}, loop = [{call}] }}] }}]"),
            format!("body = [{{ name = 'all', do = [{{ count = {count}, spawn = 'one' }}] }}, {one}]"),
            format!(
                "body = [{{ name = 'all', do = [{{ count = {count}, spawn = 'one', in_process = true }}] }}, {one}]"
            ),
            format!("body = [{{ name = 'all', do = [{{ post = 'one', to = 'one' }}] }}, {one}]"),
        ];
        let form = &forms[base.random.random_range(0..forms.len())];
        let with_preset = base.with(form).run()?;
        let without = base.with(form).with("workload.result.cpu = '0 s'").run()?;
        // The preset has 189 ms in the process and 459 ms in the database, for two calls.
        let call_count = value(&with_preset, MetricKey::ModelCalls).filter(|count| *count > 0.0)?;
        let database_s = with_preset.figures.cpu().cpu_s(&[Payer::Database]) / call_count;
        let process_s = added_cpu_s(&with_preset, &without) / call_count;
        let holds = (database_s / 0.2295 - 1.0).abs() < 0.01 && (process_s / 0.0945 - 1.0).abs() < 0.25;
        require(holds, format!("a call costs {process_s} s and {database_s} s in the database, with\n{form}"))
    });
}

/// The CPU time per task that `run` spends beyond `other`. Messages whose number differs depend on the length of a run,
/// as polls do.
fn added_cpu_s(run: &RunSummary, other: &RunSummary) -> f64 {
    let steady_s = |own: &RunSummary, other: &RunSummary| {
        let is_steady =
            |kind, count| other.traffic.iter().all(|one| one.kind != kind || one.messages_per_task == count);
        let steady = own.traffic.iter().filter(|one| is_steady(one.kind, one.messages_per_task));
        steady.filter_map(|one| one.cpu_s_per_task).sum::<f64>()
    };
    steady_s(run, other) - steady_s(other, run)
}

#[test]
fn posts_and_spawns_are_messages() {
    two_forms!();
    check(2, |drawn| {
        let mut base = drawn
            .keeping(&[&REUSE[..], &["inbox.delivery", "admission"]].concat())
            .without(&["scaling"])
            .with(
                "agents = [2]\nrole = [{ name = 'near', count = 1 }, { name = 'far', count = 1 }]\n\
             workload.backlog.jobs = 1\nworkload.workflow.step = [{ name = 'ask', role = 'near' }]",
            );
        let action = if base.random.random() { "post = 'answer', to = 'all'" } else { "spawn = 'answer'" };
        let has_cut = base.random.random();
        let base = base.with(&format!(
            "body = [{{ name = 'ask', do = [{{ tool = 't', time = '1 s' }}, {{ {action} }}] }}, {{ name = 'answer', role = 'far', do = [{{ tool = 't', time = '1 s' }}] }}]"
        ));
        if has_cut {
            let cut = base
                .with("fault = [{ of = 'agent 1', cut_off = true, at = '0 s', duration = '60 s' }]")
                .run()?;
            let latency_s = value(&cut, MetricKey::TaskLatencyMean)?;
            return require(latency_s >= 61.0, format!("{action} crosses a partition: {latency_s} s"));
        }
        // A strategy without messages has the CPU time of one process.
        let base = Some(base).filter(Drawn::has_messages)?;
        let run = base.with("agent.send = '100 ms'").run()?;
        let is_sent = |kinds: &[&str]| {
            let own = run.traffic.iter().filter(|one| kinds.contains(&one.kind));
            own.filter_map(|one| one.messages_per_task).sum::<f64>() >= 1.0
        };
        let holds = is_sent(&["post", "subagent_result"]) && value(&run, MetricKey::TaskLatencyMean)? >= 2.1;
        require(holds, format!("{action} is no message: {:?}", run.traffic))
    });
}

#[test]
fn an_invalidation_does_not_cross_a_partition() {
    two_forms!();
    check(3, |drawn| {
        let base = drawn.keeping(&[]).without(&["coordination", "assignment"]).with(
            "agents = [4]\nduration = '200 s'\nwarm_up = '20 s'\ntopology = { coordination.independent = {}, memory = 8 }\n\
             workload = { task.solve = '1 s', arrivals.closed.think = '1 s', problems = { count = 2, families = 2 } }\n\
             knowledge = { error_rate = 0, changes = '3 /min', invalidate_after = '1 ms', hit = 'return' }\n\
             fault = [{ of = 'agents', share = '100 %', cut_off = true, at = '0 s' }]",
        );
        let uninformed = value(&base.without(&["invalidate_after"]).run()?, MetricKey::StaleAnswers)?;
        let cut_off = value(&base.run()?, MetricKey::StaleAnswers).filter(|_| uninformed > 0.2)?;
        require(
            cut_off > 0.5 * uninformed,
            format!("{cut_off} are stale, and {uninformed} without invalidations"),
        )
    });
}

#[test]
fn a_policy_holds_at_every_queue_that_it_names() {
    two_forms!();
    check(4, |drawn| {
        let mut base = drawn.keeping(&[]).without(&["lease", "scaling", "learning"]);
        match base.random.random_range(0..4) {
            0 => subagents_follow_a_fixed_assignment(&base),
            1 => admission_follows_priority(&base),
            2 => kinds_take_turns(&base.with("admission.max_in_progress = 1")),
            _ => kinds_take_turns(&Some(base).filter(Drawn::knows_priority)?),
        }
    });
}

/// Eight specialists get 48 subagents at random. The chance that each gets six is 0.00001.
fn subagents_follow_a_fixed_assignment(base: &Drawn) -> Verdict {
    let run = base
        .with(
            "agents = [208]\nrole = [{ name = 'caller', count = 200 }, { name = 'specialist', count = 8 }]\n\
             topology.assignment = 'fixed'\nworkload.backlog.jobs = 48\nworkload.workflow.step = [{ name = 'ask', role = 'caller' }]\n\
             body = [{ name = 'ask', do = [{ spawn = 'answer' }] },\n\
                     { name = 'answer', role = 'specialist', do = [{ tool = 't', time = '30 s' }] }]",
        )
        .run()?;
    let done_s = value(&run, MetricKey::BacklogDoneMax)?;
    require(done_s >= 7.0 * 30.0, format!("the specialists share the work evenly: {done_s} s"))
}

/// One request runs at a time, so the urgent half of a backlog ends after about a third of the time of the other half.
fn admission_follows_priority(base: &Drawn) -> Verdict {
    let run = base
        .with(
            "agents = [3]\nadmission.max_in_progress = 1\nworkload.backlog.jobs = 60\nworkload.task.solve = '2 s'\n\
             workload.kind = [{ name = 'batch', share = 1 }, { name = 'chat', share = 1, priority = 9 }]",
        )
        .run()?;
    let [batch_s, chat_s] = [0, 1].map(|kind| run.groups[kind].value(MetricKey::TaskLatencyMean));
    require(chat_s? < 0.6 * batch_s?, format!("a chat takes {chat_s:?} s, and a batch job {batch_s:?} s"))
}

/// A tenth of a backlog has every other turn, so it is done after a fifth of the time. In order, it would wait as long as the rest.
fn kinds_take_turns(base: &Drawn) -> Verdict {
    let run = base
        .without(&["batch", "quota", "supervisor"])
        .with(
            "agents = [2]\nworkload.backlog.jobs = 200\nworkload.task.solve = '20 s'\nworkload.fair = true\n\
             workload.kind = [{ name = 'bulk', share = 9 }, { name = 'chat', share = 1 }]",
        )
        .run()?;
    let [bulk_s, chat_s] = [0, 1].map(|kind| run.groups[kind].value(MetricKey::TaskLatencyMean));
    require(chat_s? < 0.5 * bulk_s?, format!("a chat takes {chat_s:?} s, and a bulk job {bulk_s:?} s"))
}

/// Each round races a tool against subagents that would hold the only unit of a pool for an hour, and then needs that unit.
#[test]
fn canceled_work_frees_its_agents_and_units() {
    two_forms!();
    check(7, |drawn| {
        let mut base =
            drawn.keeping(&[]).without(&["lease", "scaling", "takeover", "claim_delay", "claim_gap"]);
        let slow = if base.random.random() { "spawn = 'slow'" } else { "spawn = 'slow', in_process = true" };
        let run = base
            .with(&format!(
                "agents = [8]\nworkload.backlog.jobs = 1\nresource = [{{ name = 'pool', units = 1 }}]\n\
                 body = [{{ name = 'ask', do = [{{ count = 3, loop = [\
                   {{ quorum = 1, parallel = [{{ tool = 't', time = '60 s' }}, {{ {slow}, count = 2 }}] }}, \
                   {{ tool = 't', time = '1 s', holds = ['pool'] }}] }}] }}, \
                   {{ name = 'slow', do = [{{ tool = 't', time = '1 h', holds = ['pool'] }}] }}]"
            ))
            .run()?;
        let latency_s = value(&run, MetricKey::DecideMean)? + value(&run, MetricKey::StationWaitMean)?;
        require((183.0..240.0).contains(&latency_s), format!("with {slow}, three rounds take {latency_s} s"))
    });
}

#[test]
fn work_keeps_its_size_when_it_is_repeated() {
    two_forms!();
    check(5, |drawn| {
        let mut base = drawn.keeping(&REUSE).without(&["supervisor", "networks"]).with(
            "agents = [12]\nworkload.backlog.jobs = 1\nworkload.task.solve = { lognormal = { mean = '20 s', cv = 2 } }",
        );
        // The time of a job that a false death has repeated is more than its size.
        let once = base.run().filter(|run| value(run, MetricKey::Redone) <= Some(0.0))?;
        let size_s = value(&once, MetricKey::DecideMean)?;
        let replaced = base.without(&["coordination", "assignment"]);
        let repeated = match base.random.random_range(0..3) {
            0 => replaced.with(&format!("topology.coordination.work_queue.lease = '{} s'", size_s / 4.0)),
            1 => replaced.with(&format!("topology.coordination.shared_list.claim_delay = '{size_s} s'")),
            _ => base.with(&format!(
                "fault = [{{ of = 'agents', share = '100 %', at = '{} s', duration = '1 s' }}]",
                size_s / 2.0
            )),
        };
        let latency_s = value(&repeated.run()?, MetricKey::TaskLatencyMean)?;
        require(latency_s >= size_s - 1e-6, format!("a job of {size_s} s is done after {latency_s} s"))
    });
}

#[test]
fn more_capacity_never_slows_a_task_on_an_idle_system() {
    two_forms!();
    check(6, |drawn| {
        let work = [
            "agents",
            "role",
            "gate",
            "body",
            "resource",
            "record",
            "inbox",
            "workload.workflow",
            "workload.task",
            "workload.tokens",
        ];
        let mut base =
            drawn.keeping(&[&MODELS[..], &REUSE, &work].concat()).with("workload.backlog.jobs = 1");
        if base.random.random() {
            let cores = f64::from(base.random.random_range(1..7)) / 2.0;
            base = base.without(&["result", "database"]).with(&format!(
                "topology = {{ result = {{ cpu = '1 ms', database_cpu = '1 s' }}, database.cores = {cores} }}"
            ));
        }
        let (key, larger) = base.with_more_capacity()?;
        let runs = [base.run()?, larger.run()?];
        // The copies that an expired lease starts are a load of their own, so that system is not idle.
        if runs.iter().any(|run| value(run, MetricKey::DuplicateJobs) > Some(0.0)) {
            return None;
        }
        let [before_s, after_s] = runs.map(|run| value(&run, MetricKey::TaskLatencyMean));
        // An earlier message can meet a heartbeat.
        require(
            after_s? <= 1.02 * before_s? + 0.02,
            format!("more `{key}` turn {before_s:?} s into {after_s:?} s in {}", base.table),
        )
    });
}
