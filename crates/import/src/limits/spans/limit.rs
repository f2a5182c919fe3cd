//! A limit of a recorded system, and the load that the requests put on it.

use ceiling_model::internal::{Counted, PROVIDER, RowKind};

use super::retries::Backoff;
use crate::common::quoted;
use crate::limits::token_fit::TokenFit;
use crate::requests::load::Load;
use crate::requests::{Label, Node, Requests};

/// Workers are the scenario's agents if they are busy for at least this fraction of the requests' time.
const WORKER_RATIO_MIN: f64 = 0.95;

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
    pub(crate) response: Response,
    /// Whether the recordings show different values.
    pub(crate) has_changed: bool,
    /// Whether it was given, but the recording exceeds it without waiting.
    pub(crate) is_exceeded: bool,
    /// The value that the recording shows, if another one was given.
    pub(crate) shown: Option<f64>,
    /// By request: the fraction of a second's supply that it needs.
    pub(crate) demands: Vec<f32>,
}

/// What a limit applies to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Subject {
    /// The calls of one model, or of all.
    Models {
        labels: Vec<Label>,
        are_all: bool,
    },
    Spans(Vec<Label>),
    /// The time from a span to the end of its parent.
    Opened(Label),
    /// The spans of `count` instances of a service. A request waits for a particular one if they are sticky.
    Workers {
        label: Label,
        count: u32,
        is_sticky: bool,
        are_agents: bool,
    },
    /// The gaps of a process.
    Cpu(Label),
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
    Queue,
    Step,
    Given,
}

/// What a caller does when it meets a limit.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Response {
    Wait,
    Retry(Backoff),
    /// After its attempts it calls `model`, whose durations vary by `cv` around `token_fit`.
    Fallback {
        backoff: Backoff,
        model: Label,
        token_fit: TokenFit,
        cv: f64,
    },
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

    pub(super) fn is_like(self, other: Supply) -> bool {
        self.key() == other.key()
    }
}

/// A name as part of a key. It needs quotes if it contains the separators of keys.
fn segment(name: &str) -> String {
    if name.contains(['.', '[', ']']) { quoted(name) } else { name.to_owned() }
}

/// What a call takes of a quota.
pub(super) fn charge(call: &Node, counts: Counted) -> f64 {
    match counts {
        Counted::Requests => 1.0,
        Counted::InputTokens => call.new_tokens() + f64::from(call.tokens.cache_read),
        Counted::OutputTokens => call.tokens.output.into(),
        Counted::Tokens | Counted::Cost => call.tokens.values().map(f64::from).iter().sum(),
    }
}

impl Limit {
    pub(super) fn new(subject: Subject, supply: Supply, count: usize) -> Limit {
        let (evidence, response) = (Evidence::Given, Response::Wait);
        Limit {
            subject,
            supply,
            evidence,
            count,
            slowdown: 0.0,
            response,
            has_changed: false,
            is_exceeded: false,
            shown: None,
            demands: Vec::new(),
        }
    }

    /// The number of workers, if they are the scenario's agents.
    pub(crate) fn worker_count(&self) -> Option<u32> {
        if let Subject::Workers { count, are_agents: true, .. } = self.subject { Some(count) } else { None }
    }

    /// Whether the `[provider]` table states the limit.
    pub(crate) fn is_of_provider(&self) -> bool {
        let is_partial =
            matches!(self.supply, Supply::PerMinute(Counted::InputTokens | Counted::OutputTokens, _));
        matches!(self.subject, Subject::Models { are_all: true, .. })
            && !is_partial
            && !matches!(self.response, Response::Fallback { .. })
    }

    /// The name of the resource in results, without a suffix such as `(calls)`. `names` are the texts of the labels.
    pub(crate) fn name(&self, names: &[String]) -> String {
        let text = |label: &Label| names[label.index()].as_str();
        match &self.subject {
            Subject::Models { .. } if self.is_of_provider() => PROVIDER.to_owned(),
            Subject::Models { labels, .. } => format!("model {}", text(&labels[0])),
            Subject::Spans(labels) if labels.len() > 3 => format!("pool of {} tools", labels.len()),
            Subject::Spans(labels) => {
                let mut all: Vec<&str> = labels.iter().map(text).collect();
                all.sort_unstable();
                format!(
                    "{} {}",
                    all.join(" and "),
                    if self.supply == Supply::Slots(1) { "lock" } else { "pool" }
                )
            }
            Subject::Opened(label) => format!("{} pool", text(label)),
            Subject::Workers { are_agents: true, .. } => "agents".to_owned(),
            Subject::Workers { label, .. } => format!("{} slots", text(label)),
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
            Subject::Workers { are_agents: true, .. } => "agents".to_owned(),
            _ => format!("resource.{}.units", segment(&self.name(names))),
        }
    }

    /// How the limit is known, as a clause.
    pub(crate) fn source(&self) -> &'static str {
        match (self.evidence, &self.subject, self.supply) {
            (Evidence::Given, ..) => "given",
            (Evidence::Rejections, _, Supply::Slots(_)) => {
                "calls were rejected while this many were in progress"
            }
            (Evidence::Rejections, ..) => "this much was accepted per minute between rejections",
            (Evidence::Plateau, Subject::Cpu(_), _) => "gaps between spans started when others ended",
            (Evidence::Plateau, Subject::Workers { .. }, _) => {
                "requests waited for the instances of a service"
            }
            (Evidence::Plateau, ..) => "at this concurrency, a span started only when another ended",
            (Evidence::Queue, Subject::Cpu(_), _) => "gaps between spans queued for one core",
            (Evidence::Queue, ..) => "calls waited for a slot inside their spans",
            (Evidence::Step, ..) => {
                "calls that started at this concurrency took longer, as with retries in the client"
            }
        }
    }

    pub(crate) fn sentence(&self, names: &[String]) -> String {
        let (key, amount) = (self.key(names), self.supply.amount());
        match self.evidence {
            Evidence::Given => match self.shown {
                Some(shown) => {
                    format!("Limit given: {key} = {amount}, although the recording shows {shown}.")
                }
                None if self.is_exceeded => {
                    format!("Limit given: {key} = {amount}, although the recording exceeds it.")
                }
                None => format!("Limit given: {key} = {amount}."),
            },
            _ => format!("Limit found: {key} = {amount} ({}).", self.source()),
        }
    }

    /// What a node needs of the limit: seconds of a slot, or an amount of the quota.
    fn demand(&self, requests: &Requests, lengths_ns: &[i64], index: u32) -> f64 {
        let node = requests.node(index);
        let is_outermost = || requests.ancestors(index).all(|above| requests.node(above).label != node.label);
        let length_ns = lengths_ns[index as usize];
        let time_ns = match &self.subject {
            Subject::Models { labels, .. } if node.kind == RowKind::Model && labels.contains(&node.label) => {
                match self.supply {
                    Supply::PerMinute(counts, _) => return charge(node, counts),
                    Supply::Slots(_) => length_ns,
                }
            }
            Subject::Spans(labels) if labels.contains(&node.label) && is_outermost() => length_ns,
            Subject::Workers { label, .. } if *label == node.label && is_outermost() => length_ns,
            Subject::Opened(label) if *label == node.label => {
                let parent = requests.node(node.parent);
                (lengths_ns[node.parent as usize] - (node.start_ns - parent.start_ns)).max(length_ns)
            }
            Subject::Cpu(process) => {
                let own_ns = if node.process == *process { node.own_ns } else { 0 };
                own_ns + if requests.node(node.parent).process == *process { node.gap_ns } else { 0 }
            }
            _ => 0,
        };
        time_ns as f64 / 1e9
    }

    /// The supply per second.
    fn rate(&self) -> f64 {
        match self.supply {
            Supply::Slots(count) => f64::from(count) / (1.0 + self.slowdown * f64::from(count - 1)),
            Supply::PerMinute(_, amount) => amount / 60.0,
        }
    }
}

/// Sets the demands of the limits, and decides whether workers become the scenario's agents.
pub(super) fn measure(requests: &Requests, load: &Load, limits: &mut [Limit]) {
    let lengths_ns = requests.lengths_ns();
    let total_s: f64 =
        requests.list.iter().map(|request| lengths_ns[request.nodes.start as usize] as f64 / 1e9).sum();
    let mut has_agents = load.is_closed();
    for limit in limits {
        let demand = |nodes: std::ops::Range<u32>| {
            nodes.map(|node| limit.demand(requests, &lengths_ns, node)).sum::<f64>()
        };
        limit.demands = requests
            .list
            .iter()
            .map(|request| (demand(request.nodes.clone()) / limit.rate()) as f32)
            .collect();
        let busy_ratio =
            limit.demands.iter().map(|demand| f64::from(*demand)).sum::<f64>() * limit.rate() / total_s;
        if let Subject::Workers { count, are_agents, .. } = &mut limit.subject {
            let runs_requests = (WORKER_RATIO_MIN..=1.0 + 1e-6).contains(&busy_ratio)
                && limit.supply == Supply::Slots(*count);
            *are_agents = runs_requests && !has_agents;
            has_agents |= *are_agents;
        }
    }
}
