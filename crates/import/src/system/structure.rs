//! Summarizes what the requests consist of: their agents, models and tools, and the calls and tokens of each.

use std::collections::BTreeMap;

use ceiling_core::metrics::ByToken;
use ceiling_experiment::analysis::Estimate;
use ceiling_model::workload::RowKind;
use ceiling_numbers::{dot, nonnegative_least_squares, significant};
use ceiling_wording::document::Document;
use serde_json::{Value, json};

use super::deck::Deck;
use crate::common::{Occupancy, Sample, duration, grouped, table};
use crate::read::record::{Load as TestLoad, LoadTest};
use crate::requests::{Label, Node, Requests, WorkKind, Workload};

/// The most agents, models or tools that the report lists of each kind.
const ROW_COUNT_MAX: usize = 12;
/// Prices are derived from recorded costs if they reproduce them within this fraction.
const COST_ERROR_MAX: f64 = 0.01;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Structure {
    /// The numbers of all requests, of those that have failed, and of those that are replayed.
    pub(crate) request_count: usize,
    pub(crate) failed_count: usize,
    pub(crate) replayed_count: usize,
    pub(crate) session_count: usize,
    /// The number of model calls that a limit has rejected.
    pub(crate) rejected_count: usize,
    pub(crate) peak_call_count: u32,
    /// The latency of a request without waits, in seconds.
    pub(crate) latency: Estimate,
    pub(crate) latencies: Sample,
    /// The mean duration of a session.
    pub(crate) session_s: f64,
    pub(crate) parts: Vec<Part>,
    /// For a job log: the recorded durations of the jobs of each name in a run, or of all jobs.
    pub(crate) jobs: Vec<(String, Sample)>,
}

/// An agent, a model or a tool. The numbers are means per request.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Part {
    pub(crate) kind: RowKind,
    pub(crate) label: Label,
    pub(crate) name: String,
    count: f64,
    seconds: f64,
    tokens: ByToken<f64>,
    /// The prices per token that reproduce the recorded costs of a model.
    pub(crate) prices: Option<ByToken<f64>>,
}

impl Structure {
    pub(crate) fn summarize(workload: &Workload, deck: &Deck) -> Structure {
        let requests = &workload.requests;
        let lengths_ns = workload.requests.lengths_ns();
        let latency_s = |request: u32| requests.latency_ns(request, &lengths_ns) as f64 / 1e9;
        let latencies: Sample = deck.cards.iter().map(|card| latency_s(card.request)).collect();
        let thinks_s: f64 = deck.cards.iter().filter_map(|card| Some(card.think_ns? as f64 / 1e9)).sum();
        let is_real = |recording: u16| usize::from(recording) < workload.real().len();
        let used = || (0..).zip(&requests.list).filter(|(_, one)| one.recording.is_some_and(is_real));
        let calls = requests.indexed().filter(|(_, node)| node.kind == RowKind::Model);
        let calls =
            calls.filter_map(|(index, call)| Some((requests.request_of(index).recording?, call.times())));
        let peak_count =
            || grouped(calls).into_values().map(|all| Occupancy::new(all.into_iter()).peak()).max();
        let nodes = used().flat_map(|(_, request)| request.nodes.clone());
        let session_count = deck.sessions().count();
        let tests = &workload.tests;
        let of_tests =
            tests.iter().map(|test| test.whole.request_count() as usize).reduce(usize::saturating_add);
        let in_progress = |load: &TestLoad| (load.answers.rate_hz * load.answers.mean_s).ceil() as u32;
        let tested_count = tests.iter().flat_map(LoadTest::loads).map(in_progress).max();
        Structure {
            request_count: of_tests.unwrap_or_else(|| used().count()),
            failed_count: used().filter(|(index, _)| requests.has_failed(*index)).count(),
            replayed_count: deck.cards.len(),
            session_count,
            rejected_count: nodes.filter(|node| requests.is_rejection(*node)).count(),
            peak_call_count: tested_count.or_else(peak_count).unwrap_or(0),
            latency: latencies.mean().unwrap_or(Estimate { mean: 0.0, half_width: None, count: 0 }),
            session_s: (latencies.values().iter().sum::<f64>() + thinks_s) / session_count as f64,
            parts: parts(requests, deck, &lengths_ns),
            jobs: if workload.kind == WorkKind::Jobs { jobs(workload, deck) } else { Vec::new() },
            latencies,
        }
    }

    pub(crate) fn models(&self) -> impl Iterator<Item = &Part> {
        self.parts.iter().filter(|part| part.kind == RowKind::Model)
    }

    pub(crate) fn model(&self, label: Label) -> Option<&Part> {
        self.models().find(|model| model.label == label)
    }

    /// The cost of a request, if all models have prices.
    fn cost(&self) -> Option<f64> {
        let costs = self.models().map(|model| Some(dot(model.prices?.values(), model.tokens.values())));
        costs.sum::<Option<f64>>().filter(|cost| *cost > 0.0)
    }

    /// A table of the agents, models and tools, and a sentence with the totals of a request.
    pub(crate) fn text(&self) -> Document {
        let heading = ["", "", "per request", "mean time", "input tokens", "cached", "output tokens", ""];
        let kinds = self.parts.chunk_by(|one, next| one.kind == next.kind);
        let rows = kinds.flat_map(|parts| parts.iter().take(ROW_COUNT_MAX).map(Part::row));
        let total = |of: fn(&Part) -> f64| self.models().map(of).sum::<f64>();
        let cost = self.cost().map(|cost| format!(", and it costs {}", significant(cost, 3)));
        let calls = match self.models().next() {
            None => "no model calls".to_owned(),
            Some(_) => format!(
                "{} model calls with {:.0} input and {:.0} output tokens",
                significant(total(|model| model.count), 3),
                total(Part::input_tokens),
                total(|model| model.tokens.output)
            ),
        };
        let time = duration(ceiling_numbers::rounded(self.latency.mean, 3));
        let text =
            format!("A request makes {calls}. Without waits it takes {time}{}.\n", cost.unwrap_or_default());
        let text = Document::from(text);
        if self.parts.is_empty() {
            text
        } else {
            text + Document::gap() + table(&heading, rows, &[true, true])
        }
    }

    pub(crate) fn json(&self) -> Value {
        let part = |part: &Part| {
            json!({
                "kind": part.kind.name(), "name": part.name, "per_request": part.count, "mean_s": part.seconds / part.count,
                "input_tokens": part.input_tokens(), "cached_tokens": part.tokens.cache_read, "output_tokens": part.tokens.output,
            })
        };
        json!({
            "requests": self.request_count, "failed_requests": self.failed_count, "replayed_requests": self.replayed_count,
            "rejected_calls": self.rejected_count, "peak_calls": self.peak_call_count, "latency_s": self.latency.mean,
            "cost_per_request": self.cost(), "parts": self.parts.iter().map(part).collect::<Vec<Value>>(),
        })
    }
}

impl Part {
    /// All input tokens, including the cached ones.
    fn input_tokens(&self) -> f64 {
        self.tokens.input + self.tokens.cache_write + self.tokens.cache_read
    }

    pub(crate) fn has_tokens(&self) -> bool {
        self.input_tokens() + self.tokens.output > 0.0
    }

    fn row(&self) -> Vec<String> {
        let text =
            |count: f64| if self.kind == RowKind::Model { format!("{count:.0}") } else { String::new() };
        let tokens = [self.input_tokens(), self.tokens.cache_read, self.tokens.output].map(text);
        let time = duration(ceiling_numbers::rounded(self.seconds / self.count, 3));
        let first = [self.kind.name().to_owned(), self.name.clone(), significant(self.count, 3), time];
        first.into_iter().chain(tokens).chain([String::new()]).collect()
    }
}

/// The agents, models and tools of a deck, each kind in descending order of time.
fn parts(requests: &Requests, deck: &Deck, lengths_ns: &[i64]) -> Vec<Part> {
    let mut members: BTreeMap<(RowKind, Label), Vec<u32>> = BTreeMap::new();
    for card in &deck.cards {
        let nodes = requests.nodes_of(card.request);
        let lead = requests.list[card.request as usize].lead;
        // A lead that makes no call itself is only the name of the application.
        let is_own_call = |node: &u32| {
            requests.node(*node).kind == RowKind::Model
                && requests.ancestors(*node).all(|above| requests.node(above).kind != RowKind::Agent)
        };
        if lead != Label::NONE && nodes.clone().any(|node| is_own_call(&node)) {
            members.entry((RowKind::Agent, lead)).or_default().push(nodes.start);
        }
        for node in nodes.filter(|node| requests.node(*node).kind != RowKind::Span) {
            members.entry((requests.node(node).kind, requests.node(node).label)).or_default().push(node);
        }
    }
    let part = |((kind, label), nodes): ((RowKind, Label), Vec<u32>)| {
        let count = deck.cards.len() as f64;
        let calls = requests.select(&nodes);
        let add = |total: ByToken<f64>, call: &Node| total.zip(call.tokens, |sum, one| sum + f64::from(one));
        Part {
            kind,
            label,
            name: requests.labels.text(label).to_owned(),
            count: nodes.len() as f64 / count,
            seconds: nodes.iter().map(|node| lengths_ns[*node as usize] as f64 / 1e9).sum::<f64>() / count,
            tokens: calls.clone().fold(ByToken::default(), add).map(|total| total / count),
            prices: prices(calls).filter(|_| kind == RowKind::Model),
        }
    };
    let mut parts: Vec<Part> = members.into_iter().map(part).collect();
    parts.sort_by(|one, other| one.kind.cmp(&other.kind).then(other.seconds.total_cmp(&one.seconds)));
    parts
}

fn jobs(Workload { requests, are_runs, .. }: &Workload, deck: &Deck) -> Vec<(String, Sample)> {
    let name = |job: &Node| if *are_runs { requests.labels.text(job.label) } else { "worker" };
    let jobs = deck.nodes(requests).filter(|node| node.is_queued).map(|job| (name(job), job.recorded_s()));
    grouped(jobs).into_iter().map(|(name, seconds)| (name.to_owned(), Sample::from_iter(seconds))).collect()
}

/// The prices per token that reproduce the recorded costs of `calls`.
fn prices<'n>(calls: impl Iterator<Item = &'n Node> + Clone) -> Option<ByToken<f64>> {
    let points = calls.filter(|call| call.cost > 0.0).map(|call| {
        let ByToken { input, cache_write, cache_read, output } = call.tokens.map(f64::from);
        ([input, output, cache_read, cache_write], f64::from(call.cost))
    });
    let fitted = nonnegative_least_squares(points.clone());
    let total: f64 = points.clone().map(|(_, cost)| cost).sum();
    let error: f64 = points.map(|(tokens, cost)| (dot(fitted, tokens) - cost).abs()).sum();
    let [input, output, cache_read, cache_write] = fitted;
    let prices = ByToken { input, cache_write, cache_read, output };
    (total > 0.0 && error <= COST_ERROR_MAX * total).then_some(prices)
}
