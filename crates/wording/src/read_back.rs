//! Words what `ceiling check` has understood, as rows and as JSON. A short run gives only two digits.

mod product;

use ceiling_answer::answer::{Calls, Demand};
use ceiling_answer::session::{LoneRequest, Omitted, ReadBack};
use ceiling_core::metrics::{ResourceId, SizeUnit, StatedLoad};
use ceiling_core::quantities::listed;
use ceiling_model::swarm::Assignment;
use ceiling_model::workload::{ArrivalPlan, Bursts};
use ceiling_numbers::{RateUnit, counted, rough_percent, rounded};
use ceiling_scenario::Scenario;
use serde::Serialize;

use crate::document::{Document, LabeledText};
use crate::phrases::{integer, sentence_case};
use crate::terms::Terms;
use crate::why::DemandRecord;
use crate::why::quantities::{number, precise, rough, size, time, time_with};

const LABELS: [&str; 6] = ["Load", "Request", "Pools", "Prices", "Uses", "Omitted"];

/// The row `Uses` has this many limits, the tightest ones.
const LIMIT_COUNT_MAX: usize = 6;
/// It omits CPUs below this utilization.
const CPU_RATIO_MIN: f64 = 0.001;
/// A smaller sample may be off by over a tenth.
const SAMPLE_COUNT_MIN: f64 = 200.0;

/// A [`ReadBack`] in JSON.
#[derive(Debug, Serialize)]
pub struct ReadBackRecord {
    topology: String,
    load: LoadRecord,
    request: Option<RequestRecord>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    kinds: Vec<KindRecord>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pools: Vec<String>,
    uses: Vec<UseRecord>,
    omitted: Vec<&'static str>,
}

#[derive(Debug, Serialize)]
struct KindRecord {
    name: String,
    request: Option<RequestRecord>,
}

#[derive(Debug, Serialize)]
struct LoadRecord {
    text: String,
    agents: Option<u32>,
    rate_hz: Option<f64>,
    clients: Option<f64>,
    jobs: Option<u32>,
    waits_for_busy_agents: bool,
}

#[derive(Debug, Serialize)]
struct RequestRecord {
    sample_count: u64,
    latency_s: Option<f64>,
    subagents: f64,
    tool_calls: f64,
    models: Vec<CallsRecord>,
    failed_attempts: f64,
    cost: Option<f64>,
    failed_ratio: f64,
}

#[derive(Debug, Serialize)]
struct CallsRecord {
    name: String,
    calls: Option<f64>,
    input_tokens: f64,
    output_tokens: f64,
}

#[derive(Debug, Serialize)]
struct UseRecord {
    #[serde(flatten)]
    demand: DemandRecord,
    utilization: Option<f64>,
}

/// The rows for `all` topologies of a scenario. A row that they share stands once.
pub fn rows(scenario: &Scenario, all: &[ReadBack]) -> Document {
    let terms = &Terms::of(scenario);
    let of_topology = |one: &ReadBack| {
        [
            load(scenario, one, terms),
            requests(scenario, one, terms),
            pools(scenario, one),
            product::prices(scenario),
            uses(one, terms),
            omitted(one),
        ]
    };
    let texts: Vec<[String; 6]> = all.iter().map(of_topology).collect();
    let mut result = Document::default();
    for (index, label) in LABELS.into_iter().enumerate() {
        let is_shared = texts.iter().all(|own| own[index] == texts[0][index]);
        let own = all.iter().zip(&texts).filter(|(_, own)| !own[index].is_empty());
        let named: String = own
            .map(|(one, own)| format!("In `{}`: {}\n", one.topology, own[index].replace('\n', " ")))
            .collect();
        let text = if is_shared { texts[0][index].clone() } else { named };
        result += Document::labeled(label, LabeledText::new(text));
    }
    if all.len() < scenario.topologies.len() {
        result += format!("  This describes the first {} topologies.\n", all.len());
    }
    result
}

fn load(scenario: &Scenario, read: &ReadBack, terms: &Terms) -> String {
    let workload = &scenario.workload;
    let work = terms.work();
    let listed = match scenario.agents.stated().len() {
        ..=1 => String::new(),
        count => format!(" (one of {count} counts)"),
    };
    let agents = read.agent_count.map(|count| format!(", for {}{listed}", counted(count, "agent")));
    let agents = agents.unwrap_or_default();
    if scenario.has_streams() {
        let served = (!agents.is_empty() && !scenario.grows_with_agents())
            .then(|| format!("\nThis is the whole load{}.", &agents[1..]));
        return product::streams(scenario, read.agent_count.unwrap_or(1)) + &served.unwrap_or_default();
    }
    let mut sentences = vec![match read.load {
        StatedLoad::Rate { peak_hz } => {
            let shape = match &workload.arrivals {
                ArrivalPlan::Bursts(Bursts { count, every: Some(every), .. }) => {
                    format!(", in bursts of {} every {}", integer(*count), time(every.as_s()))
                }
                ArrivalPlan::Trace(_) => " on average in the log".to_owned(),
                _ => workload.phases.peak().map(|(phase, _)| product::in_peak(phase)).unwrap_or_default(),
            };
            format!("{}{shape}{agents}", rate(peak_hz, 3, work))
        }
        StatedLoad::Clients { count, think_s } => {
            let has_own_agents = read.agent_count.is_none_or(|own| f64::from(own) == count);
            let clients = if has_own_agents {
                counted(count, terms.noun()) + &listed
            } else {
                counted(count, "client") + &agents
            };
            let pause = if think_s > 0.0 {
                format!("after a pause of {}", time(think_s))
            } else {
                "without a pause".to_owned()
            };
            let rate = read
                .request
                .as_ref()
                .and_then(|one| one.rate_hz)
                .map(|hz| format!(": {} if none waits", rate(hz, 2, work)));
            let each = if count == 1.0 { "It" } else { "Each" };
            format!("{clients}. {each} starts its next {work} {pause}{}", rate.unwrap_or_default())
        }
        StatedLoad::Jobs { count } => format!("{} at once{agents}", counted(count, "job")),
    }];
    sentences.extend(ignored_columns(&workload.arrivals));
    if let Some(backlog) = workload.backlog {
        sentences.extend(
            (!scenario.is_one_job())
                .then(|| format!("A backlog of {} waits at the start", counted(backlog.job_count, "job"))),
        );
        sentences
            .extend(backlog.deadline.map(|deadline| format!("The deadline is {}", time(deadline.as_s()))));
    }
    sentences.extend(
        scenario.agents.are_searched().then(|| format!("A run searches for the number of {}s", terms.noun())),
    );
    sentences.extend(read.early_binding.map(|rule| {
        let agent =
            if rule == Assignment::Fixed { "a random agent" } else { "an agent that is chosen in advance" };
        format!(
            "Each {} waits for {agent}, even if others are idle",
            if workload.graph.is_a_task_alone() { work } else { "step" }
        )
    }));
    sentences.join(". ") + "."
}

/// Names the columns of a replayed log, if it has any that are ignored.
fn ignored_columns(arrivals: &ArrivalPlan) -> Option<String> {
    let ArrivalPlan::Trace(trace) = arrivals else { return None };
    let columns = &trace.scanned.columns;
    let [used, ignored] = [&columns.used, &columns.ignored]
        .map(|names| listed(&names.iter().map(String::as_str).collect::<Vec<&str>>(), "and"));
    (!ignored.is_empty()).then(|| format!("The replay uses {used} of the log, and ignores {ignored}"))
}

fn pools(scenario: &Scenario, read: &ReadBack) -> String {
    product::pools(scenario, &read.topology, read.agent_count.unwrap_or(scenario.agents.of_first_cell()))
}

fn requests(scenario: &Scenario, read: &ReadBack, terms: &Terms) -> String {
    let kinds = scenario.workload.kinds.0.iter().zip(&read.kinds);
    let of_kinds = kinds
        .map(|(kind, own)| format!("`{}`: {}", kind.name, request(own.as_ref(), terms).replace('\n', " ")));
    of_kinds
        .reduce(|all, next| format!("{all}\n{next}"))
        .unwrap_or_else(|| request(read.request.as_ref(), terms))
}

fn request(request: Option<&LoneRequest>, terms: &Terms) -> String {
    let Some(request) = request else {
        return format!("No {} has ended in a short run. `ceiling run` shows why.", terms.work());
    };
    let some = |count: f64, noun| (count > 0.0).then(|| counted(rounded(count, 2), noun));
    let parts: Vec<String> =
        [some(request.subagent_count, "subagent"), some(request.tool_call_count, "tool call")]
            .into_iter()
            .flatten()
            .collect();
    let with = if parts.is_empty() { String::new() } else { format!(", with {}", parts.join(" and ")) };
    let mut first = match request.latency_s {
        0.0 => "Alone, none completes.".to_owned(),
        time_s => format!("Alone, about {}{with}.", time_with(time_s, 2)),
    };
    first.extend(request.cost.map(|cost| format!(" It costs {}.", rough(cost))));
    if request.failed_attempt_count > 0.0 {
        let count = rough(request.failed_attempt_count);
        first +=
            &format!(" On average, {count} failed attempts add {}.", time_with(request.failed_attempts_s, 2));
    }
    if request.failed_ratio >= 0.005 {
        first += &format!(" {} fail.", rough_percent(request.failed_ratio));
    }
    if request.sample_count < SAMPLE_COUNT_MIN {
        first += &format!(" The sample has only {}.", number(request.sample_count));
    }
    [first].into_iter().chain(request.calls.iter().map(calls)).collect::<Vec<_>>().join("\n")
}

fn calls(Calls { model, count, input_tokens, output_tokens, .. }: &Calls) -> String {
    let tokens = (input_tokens + output_tokens > 0.0)
        .then(|| format!("{} input and {} output tokens", rough(*input_tokens), rough(*output_tokens)));
    let parts: Vec<String> =
        count.map(|count| counted(rounded(count, 2), "call")).into_iter().chain(tokens).collect();
    format!("`{model}`: {}.", if parts.is_empty() { "no tokens".to_owned() } else { parts.join(", with ") })
}

fn uses(read: &ReadBack, terms: &Terms) -> String {
    let (demands, rate_hz) = demands(read);
    let of_limit = |demand: &Demand| {
        let used = match (&read.request, read.load) {
            (Some(request), StatedLoad::Jobs { count }) => format!(
                "all jobs take at least {} with {}",
                time_with((count / demand.capacity_hz()).max(request.latency_s), 2),
                size(demand.size)
            ),
            _ => {
                let ratio = utilization(demand, rate_hz?);
                let percent =
                    if ratio < 1.0 { rough(100.0 * ratio) } else { integer((100.0 * ratio).round()) };
                format!("{} of {}, or {percent} %", rough(ratio * demand.size.count), size(demand.size))
            }
        };
        let name = terms.resource(&demand.resource);
        Some(format!(
            "{}: {used}.",
            if matches!(demand.resource.id, ResourceId::Pool { .. }) {
                format!("`{name}`")
            } else {
                sentence_case(&name)
            }
        ))
    };
    let matters = |demand: &&Demand| {
        demand.size.unit != SizeUnit::Cores
            || rate_hz.is_none_or(|hz| hz / demand.capacity_hz() >= CPU_RATIO_MIN)
    };
    demands.iter().filter(matters).take(LIMIT_COUNT_MAX).filter_map(of_limit).collect::<Vec<_>>().join("\n")
}

/// The demands on the limits, and the rate that multiplies them. Those of streams are for one second.
fn demands(read: &ReadBack) -> (&[Demand], Option<f64>) {
    read.request
        .as_ref()
        .map_or((&read.peak_demands, Some(1.0)), |request| (&request.demands, request.rate_hz))
}

fn omitted(read: &ReadBack) -> String {
    let parts: Vec<&str> = read.omitted.iter().map(|part| names(*part).1).collect();
    if parts.is_empty() { String::new() } else { format!("These numbers leave out {}.", parts.join("; ")) }
}

/// The name in JSON, and the words.
fn names(part: Omitted) -> (&'static str, &'static str) {
    match part {
        Omitted::Faults => ("faults", "faults, and what a fallback takes over"),
        Omitted::Duplicates => ("duplicates", "jobs that several agents do"),
        Omitted::Reuse => ("reuse", "reuse"),
        Omitted::SharedPrompts => {
            ("shared_prompts", "how the cache hits on a `shared_prompt` depend on the load")
        }
        Omitted::Posts => ("posts", "the posts of other requests"),
        Omitted::Heartbeats => ("heartbeats", "CPU time, because heartbeats or polls add to it"),
        Omitted::CpuOfLargeSwarm => ("cpu", "CPU time, because only a run simulates so many agents"),
        Omitted::SelfHosted => ("self_hosted", "the limits of self-hosted models"),
        Omitted::Machines => ("machines", "the waits for machines, and their cost"),
        Omitted::Batches => ("batches", "what a batch uses"),
        Omitted::SpentQuota => ("spent_quota", "quotas that are never restored"),
    }
}

fn utilization(demand: &Demand, peak_hz: f64) -> f64 {
    demand.peak_ratio * peak_hz / demand.capacity_hz()
}

fn rate(rate_hz: f64, digit_count: usize, work: &str) -> String {
    let unit = RateUnit::fitting(rate_hz);
    counted(rounded(rate_hz * unit.seconds(), digit_count), work) + unit.symbol()
}

impl ReadBackRecord {
    /// The record of one topology of `scenario`.
    pub fn of(scenario: &Scenario, read: &ReadBack) -> ReadBackRecord {
        let (stated_hz, clients) = match read.load {
            StatedLoad::Rate { peak_hz } => (Some(peak_hz), None),
            StatedLoad::Clients { count, .. } => (None, Some(count)),
            StatedLoad::Jobs { .. } => (None, None),
        };
        let rate_hz = stated_hz.or(read.request.as_ref().and_then(|request| request.rate_hz));
        let of_demand = |demand: &Demand| UseRecord {
            demand: DemandRecord::of(demand),
            utilization: demands(read).1.map(|hz| precise(utilization(demand, hz))),
        };
        ReadBackRecord {
            topology: read.topology.clone(),
            load: LoadRecord {
                text: load(scenario, read, &Terms::of(scenario)),
                agents: read.agent_count,
                rate_hz,
                clients,
                jobs: scenario.workload.backlog.map(|backlog| backlog.job_count),
                waits_for_busy_agents: read.early_binding.is_some(),
            },
            request: read.request.as_ref().map(RequestRecord::of),
            kinds: scenario
                .workload
                .kinds
                .0
                .iter()
                .zip(&read.kinds)
                .map(|(kind, own)| KindRecord {
                    name: kind.name.clone(),
                    request: own.as_ref().map(RequestRecord::of),
                })
                .collect(),
            pools: pools(scenario, read).lines().map(str::to_owned).collect(),
            uses: demands(read).0.iter().map(of_demand).collect(),
            omitted: read.omitted.iter().map(|part| names(*part).0).collect(),
        }
    }
}

impl RequestRecord {
    fn of(request: &LoneRequest) -> RequestRecord {
        let of_model = |one: &Calls| CallsRecord {
            name: one.model.clone(),
            calls: one.count,
            input_tokens: one.input_tokens,
            output_tokens: one.output_tokens,
        };
        RequestRecord {
            sample_count: request.sample_count as u64,
            latency_s: Some(request.latency_s).filter(|time_s| *time_s > 0.0),
            subagents: request.subagent_count,
            tool_calls: request.tool_call_count,
            models: request.calls.iter().map(of_model).collect(),
            failed_attempts: request.failed_attempt_count,
            cost: request.cost,
            failed_ratio: request.failed_ratio,
        }
    }
}
