//! A limit of a recorded system, and the load that the requests put on it.

use std::collections::BTreeSet;

use ceiling_model::swarm::{Counted, PROVIDER};
use ceiling_model::workload::RowKind;

use super::token_fit::TokenFit;
use crate::common::{ImportCaveat, quoted, sorted};
use crate::requests::load::Load;
use crate::requests::{Label, Requests, Workload};

/// Workers run whole requests if they are busy for at least this fraction of the requests' time.
const WORKER_RATIO_MIN: f64 = 0.95;
/// The name of a pool lists at most this many spans.
const NAMED_COUNT_MAX: usize = 3;

/// A limit that was found or given.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Limit {
    pub(crate) subject: Subject,
    pub(crate) supply: Supply,
    pub(crate) evidence: Evidence,
    /// The number of spans that have met it.
    pub(crate) count: usize,
    /// The fraction by which each further call in service lengthens all calls.
    pub(crate) slowdown: f64,
    /// How callers repeat a call that it has rejected. If it is `None`, they wait.
    pub(crate) retry: Option<Backoff>,
    pub(crate) fallback: Option<Fallback>,
    /// The number of replicas between which the slots are divided.
    pub(crate) replica_count: u32,
    /// For a given limit: how the recording contradicts it, as a clause.
    pub(crate) conflict: Option<String>,
    /// Whether the conflict is that the system has handled more.
    pub(crate) is_exceeded: bool,
    /// Whether its spans stop all other work of their process.
    pub(crate) is_event_loop: bool,
    /// What its detector has assumed.
    pub(crate) remarks: Vec<ImportCaveat>,
    /// By request: the fraction of a second's supply that it needs.
    pub(crate) demands: Vec<f32>,
}

/// What a limit applies to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    /// The calls of one model, or of all.
    Models { labels: Vec<Label>, are_all: bool },
    /// The spans with these names.
    Spans(Vec<Label>),
    /// The time from a span to the end of its parent.
    Opened(Label),
    /// The spans that workers run. A request waits for a particular worker if they are sticky.
    Workers { labels: Vec<Label>, is_sticky: bool, placement: Placement },
    /// The gaps of a process.
    Cpu(Label),
}

/// How a scenario states workers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Placement {
    /// They are its agents, and each runs a whole request.
    Requests,
    /// They are its agents, and only some spans occupy one.
    Spans,
    /// They are a resource, because its agents are the users or other workers.
    Resource,
}

/// The size of a limit.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Supply {
    Slots(u32),
    PerMinute(Counted, f64),
}

/// How a limit is known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Evidence {
    Rejections,
    Plateau,
    Backlog,
    Queue,
    Step,
    Throughput,
    Given,
    /// It is a lower bound, for which no work was seen to wait.
    Assumed,
    /// It was found, but the scenario does not explain the recording.
    Suspected,
}

/// The model that a caller turns to after its attempts. Its durations vary by `cv` around `token_fit`.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Fallback {
    pub(crate) model: Label,
    pub(crate) token_fit: TokenFit,
    pub(crate) cv: f64,
}

/// An exponential backoff.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Backoff {
    /// The mean delay before the second attempt.
    pub(crate) first_s: f64,
    pub(crate) factor: f64,
    /// The number of attempts, if any call was abandoned.
    pub(crate) attempt_count_max: Option<u32>,
    /// Whether the attempts were inside one span, so that the policy is assumed.
    pub(crate) is_assumed: bool,
}

impl Subject {
    /// Keeps only the names among `used`. Returns whether any is left.
    pub(crate) fn retain(&mut self, used: &BTreeSet<Label>) -> bool {
        match self {
            Subject::Models { are_all: true, .. } => true,
            Subject::Models { labels, .. } | Subject::Spans(labels) | Subject::Workers { labels, .. } => {
                labels.retain(|label| used.contains(label));
                !labels.is_empty()
            }
            Subject::Opened(label) | Subject::Cpu(label) => used.contains(label),
        }
    }

    /// The names of the spans that it applies to.
    pub(crate) fn labels(&self) -> &[Label] {
        match self {
            Self::Models { labels, .. } | Self::Spans(labels) | Self::Workers { labels, .. } => labels,
            Self::Opened(label) => std::slice::from_ref(label),
            Self::Cpu(_) => &[],
        }
    }
}

impl Supply {
    pub(crate) fn amount(self) -> f64 {
        match self {
            Supply::Slots(count) => count.into(),
            Supply::PerMinute(_, amount) => amount.round(),
        }
    }

    /// The key of a model that sets it.
    pub(crate) fn key(self) -> &'static str {
        match self {
            Supply::Slots(_) => "concurrency",
            Supply::PerMinute(Counted::Requests, _) => "requests_per_minute",
            Supply::PerMinute(Counted::InputTokens, _) => "input_tokens_per_minute",
            Supply::PerMinute(Counted::OutputTokens, _) => "output_tokens_per_minute",
            Supply::PerMinute(..) => "tokens_per_minute",
        }
    }
}

/// A name as part of a key. It needs quotes if it contains the separators of keys.
fn segment(name: &str) -> String {
    if name.contains(['.', '[', ']']) { quoted(name) } else { name.to_owned() }
}

impl Limit {
    pub(super) fn new(subject: Subject, supply: Supply, evidence: Evidence, count: usize) -> Limit {
        Limit {
            subject,
            supply,
            evidence,
            count,
            slowdown: 0.0,
            retry: None,
            fallback: None,
            replica_count: 1,
            conflict: None,
            is_exceeded: false,
            is_event_loop: false,
            remarks: Vec::new(),
            demands: Vec::new(),
        }
    }

    pub(super) fn remark(&mut self, what: impl Into<String>, remedy: &str) {
        self.remarks.push(ImportCaveat::warning(what, remedy));
    }

    /// Notes that the system has handled more than this given limit allows.
    pub(super) fn exceed(&mut self, conflict: &str) {
        self.conflict = Some(conflict.to_owned());
        self.is_exceeded = true;
    }

    /// Whether its size is the scenario's `agents`.
    pub(crate) fn is_of_agents(&self) -> bool {
        matches!(self.subject, Subject::Workers { placement, .. } if placement != Placement::Resource)
    }

    /// Whether work was seen to wait for it, or to be rejected by it.
    pub(crate) fn is_measured(&self) -> bool {
        !matches!(self.evidence, Evidence::Given | Evidence::Assumed | Evidence::Suspected)
    }

    /// Whether it is no mere assumption, and the recording does not contradict it.
    pub(crate) fn is_confirmed(&self) -> bool {
        self.conflict.is_none() && self.evidence != Evidence::Assumed
    }

    pub(crate) fn mean_demand_s(&self) -> f64 {
        self.demands.iter().copied().map(f64::from).sum::<f64>() / self.demands.len() as f64
    }

    /// Whether it is a CPU of several cores that are too idle at `rate_hz` for any work to wait.
    pub(super) fn has_idle_cores(&self, rate_hz: f64) -> bool {
        let has_cores = matches!(self.subject, Subject::Cpu(_)) && self.supply != Supply::Slots(1);
        has_cores && rate_hz * self.mean_demand_s() < super::thresholds::CORES_UTILIZATION_MIN
    }

    /// Whether the `[provider]` table states the limit.
    pub(crate) fn is_of_provider(&self) -> bool {
        let is_partial =
            matches!(self.supply, Supply::PerMinute(Counted::InputTokens | Counted::OutputTokens, _));
        matches!(self.subject, Subject::Models { are_all: true, .. })
            && !is_partial
            && self.fallback.is_none()
    }

    /// The name of the resource in results, without a suffix such as `(calls)`. `names` are the texts of the labels.
    pub(crate) fn name(&self, names: &[String]) -> String {
        let text = |label: &Label| names[label.index()].as_str();
        match &self.subject {
            Subject::Models { .. } if self.is_of_provider() => PROVIDER.to_owned(),
            Subject::Models { labels, .. } => format!("model {}", text(&labels[0])),
            Subject::Spans(labels) if self.is_event_loop => format!("{} event loop", text(&labels[0])),
            Subject::Spans(labels) if self.replica_count > 1 => format!("{} concurrency", text(&labels[0])),
            Subject::Spans(labels) if labels.len() > NAMED_COUNT_MAX => {
                format!("pool of {} spans", labels.len())
            }
            Subject::Spans(labels) => {
                let noun = if self.supply == Supply::Slots(1) { "lock" } else { "pool" };
                format!("{} {noun}", sorted(labels.iter().map(text)).join(" and "))
            }
            Subject::Opened(label) => format!("{} pool", text(label)),
            _ if self.is_of_agents() => "agents".to_owned(),
            Subject::Workers { labels, .. } => format!("{} workers", text(&labels[0])),
            Subject::Cpu(process) => format!("{} CPU", text(process)),
        }
    }

    /// The scenario key that sets the limit.
    pub(crate) fn key(&self, names: &[String]) -> String {
        match &self.subject {
            Subject::Models { .. } if self.is_of_provider() => format!("{PROVIDER}.{}", self.supply.key()),
            Subject::Models { labels, .. } => {
                format!("model.{}.{}", segment(&names[labels[0].index()]), self.supply.key())
            }
            _ if self.is_of_agents() => "agents".to_owned(),
            _ => format!("resource.{}.units", segment(&self.name(names))),
        }
    }

    /// How the limit is known, as a clause.
    pub(crate) fn source(&self) -> &'static str {
        let is_cpu = matches!(self.subject, Subject::Cpu(_));
        let are_workers = matches!(self.subject, Subject::Workers { .. });
        let is_quota = matches!(self.supply, Supply::PerMinute(..));
        match self.evidence {
            Evidence::Given => "given",
            Evidence::Assumed => "*assumed*: a lower bound, for which no work was seen to wait",
            Evidence::Suspected => "*suspected*: the scenario does not explain the recording",
            Evidence::Backlog => "this many ran while others waited in their queue",
            Evidence::Throughput => "inferred from the throughput at the highest load",
            Evidence::Rejections if is_quota => "this much was accepted per minute between rejections",
            Evidence::Rejections => "calls were rejected while this many were in progress",
            Evidence::Plateau if is_cpu => "gaps between spans started when others ended",
            Evidence::Plateau if are_workers => "work waited until one of this many workers was free",
            Evidence::Plateau => "at this concurrency, a span started only when another ended",
            Evidence::Queue if is_cpu => "gaps between spans queued for one core",
            Evidence::Queue => "calls waited for a slot inside their spans",
            Evidence::Step => {
                "calls that started at this concurrency took longer, as with retries in the client"
            }
        }
    }

    pub(crate) fn sentence(&self, names: &[String]) -> String {
        let size = format!("{} = {}", self.key(names), self.supply.amount());
        match (self.evidence, &self.conflict) {
            (Evidence::Given, Some(conflict)) => format!("Limit given: {size}, although {conflict}."),
            (Evidence::Given, None) => format!("Limit given: {size}."),
            (Evidence::Assumed, _) => format!("Limit assumed: {size}; no work was seen to wait for it."),
            (Evidence::Suspected, _) => format!("Limit suspected: {size}; capacity unknown."),
            _ => format!("Limit found: {size} ({}).", self.source()),
        }
    }

    /// The nanoseconds for which a node holds a slot.
    fn held_ns(&self, requests: &Requests, lengths_ns: &[i64], index: u32) -> i64 {
        let node = requests.node(index);
        let labels = self.subject.labels();
        let length_ns = lengths_ns[index as usize];
        match &self.subject {
            Subject::Cpu(process) => {
                let own_ns = if node.process == *process { node.own_ns } else { 0 };
                own_ns + if requests.node(node.parent).process == *process { node.gap_ns } else { 0 }
            }
            _ if !labels.contains(&node.label) => 0,
            Subject::Opened(_) => {
                let parent = requests.node(node.parent);
                (lengths_ns[node.parent as usize] - (node.start_ns - parent.start_ns)).max(length_ns)
            }
            _ if requests.ancestors(index).any(|above| labels.contains(&requests.node(above).label)) => 0,
            _ => length_ns,
        }
    }

    /// By request: the seconds of a slot, or the amount of the quota, that it needs.
    fn amounts(&self, requests: &Requests, lengths_ns: &[i64]) -> Vec<f64> {
        let per_request = |amount: &dyn Fn(u32) -> f64| {
            requests.list.iter().map(|request| request.nodes.clone().map(amount).sum()).collect()
        };
        let Supply::PerMinute(counts, _) = self.supply else {
            return per_request(&|node| self.held_ns(requests, lengths_ns, node) as f64 / 1e9);
        };
        let charge = requests.charges(counts);
        per_request(&|index| {
            let node = requests.node(index);
            let is_call = node.kind == RowKind::Model || node.is_queued;
            if is_call && self.subject.labels().contains(&node.label) { charge(node) } else { 0.0 }
        })
    }

    /// The supply per second.
    fn rate(&self) -> f64 {
        match self.supply {
            Supply::Slots(count) => f64::from(count) / (1.0 + self.slowdown * f64::from(count - 1)),
            Supply::PerMinute(_, amount) => amount / 60.0,
        }
    }
}

/// Sets the demands of the limits, and decides how the scenario states workers.
pub(super) fn measure(workload: &Workload, load: &Load, limits: &mut [Limit]) {
    let requests = &workload.requests;
    let lengths_ns = workload.requests.lengths_ns();
    let latencies_ns =
        (0..requests.list.len() as u32).map(|request| requests.latency_ns(request, &lengths_ns) as f64);
    let total_s = latencies_ns.sum::<f64>() / 1e9;
    let mut has_agents = load.is_closed();
    // The workers that the user has given are the ones that `agents` means.
    limits.sort_by_key(|limit| {
        !(limit.evidence == Evidence::Given && matches!(limit.subject, Subject::Workers { .. }))
    });
    for limit in limits {
        let amounts = limit.amounts(requests, &lengths_ns);
        limit.demands = amounts.iter().map(|amount| (amount / limit.rate()) as f32).collect();
        if let Subject::Workers { placement, .. } = &mut limit.subject {
            let runs_requests =
                (WORKER_RATIO_MIN..=1.0 + 1e-6).contains(&(amounts.iter().sum::<f64>() / total_s));
            *placement = if has_agents {
                Placement::Resource
            } else if runs_requests && !workload.are_runs {
                Placement::Requests
            } else {
                Placement::Spans
            };
            has_agents = true;
        }
    }
}
