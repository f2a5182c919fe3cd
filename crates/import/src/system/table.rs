//! Writes the requests of a deck as the table that a scenario replays.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_model::internal::{OPTIONAL_COLUMNS, RECORDED_COLUMNS};

use super::deck::{Card, Deck};
use crate::limits::Limit;
use crate::requests::{Label, Outcome, Requests};

/// The fields of a row, from `span` to `output_tokens`.
type Fields = [String; 14];

/// Formats the deck as CSV. Requests, sessions and replicas are numbered, so no ID is written.
pub(crate) fn csv(requests: &Requests, deck: &Deck, limits: &[Limit]) -> String {
    let replicas = Replicas::new(requests, deck, limits);
    let has_optional = !replicas.0.is_empty() || deck.cards.iter().any(|card| card.window > 0);
    let optional_count = if has_optional { OPTIONAL_COLUMNS.len() } else { 0 };
    let mut writer = csv::Writer::from_writer(Vec::new());
    writer
        .write_record(RECORDED_COLUMNS.iter().chain(&OPTIONAL_COLUMNS[..optional_count]))
        .expect("writing to memory cannot fail");
    let cards = (1_u32..)
        .zip(deck.sessions())
        .flat_map(|(session, cards)| cards.iter().map(move |card| (session, card)));
    for (number, (session, card)) in (1_u32..).zip(cards) {
        for (index, (fields, node)) in rows(requests, card).enumerate() {
            let of_root = |text: String| if index == 0 { text } else { String::new() };
            let of_request = [
                number.to_string(),
                of_root(session.to_string()),
                of_root(card.think_ns.map(seconds).unwrap_or_default()),
            ];
            let replica = node.and_then(|node| replicas.number(requests, node));
            let optional = [
                of_root((card.window + 1).to_string()),
                replica.map(|number| number.to_string()).unwrap_or_default(),
            ];
            let all = of_request.into_iter().chain(fields).chain(optional.into_iter().take(optional_count));
            writer.write_record(all).expect("writing to memory cannot fail");
        }
    }
    String::from_utf8(writer.into_inner().expect("writing to memory cannot fail"))
        .expect("the names are UTF-8")
}

/// The rows of a request, each with its node. A delay before the root gets a row around it.
fn rows(requests: &Requests, card: &Card) -> impl Iterator<Item = (Fields, Option<u32>)> {
    let nodes = requests.nodes_of(card.request);
    let is_delayed = seconds(requests.root(card.request).gap_ns) != "0";
    let around =
        ["1", "", "", "", "", "span", "queued request", "", "", "0", "", "", "", ""].map(str::to_owned);
    let own = nodes.map(move |node| (fields(requests, node, is_delayed), Some(node)));
    is_delayed.then_some((around, None)).into_iter().chain(own)
}

fn fields(requests: &Requests, index: u32, is_delayed: bool) -> Fields {
    let (node, first) = (requests.node(index), requests.request_of(index).nodes.start);
    let number = |other: u32| (other - first + 1 + u32::from(is_delayed)).to_string();
    let count = |count: u32| if count == 0 { String::new() } else { count.to_string() };
    let below_root = |text: String| if index == first && !is_delayed { String::new() } else { text };
    let is_removed = node.outcome == Outcome::Rejected && node.own_ns == 0 && requests.is_leaf(index);
    [
        number(index),
        below_root(if index == first { "1".to_owned() } else { number(node.parent) }),
        below_root((node.stage + 1).to_string()),
        requests.follows(index).map(number).unwrap_or_default(),
        count(node.is_background.into()),
        node.kind.name().to_owned(),
        if is_removed && !node.is_queued { "rejected call" } else { requests.labels.text(node.label) }
            .to_owned(),
        requests.labels.text(node.process).to_owned(),
        below_root(seconds(node.gap_ns)),
        seconds(node.own_ns),
        count(node.tokens.input),
        count(node.tokens.cache_write),
        count(node.tokens.cache_read),
        count(node.tokens.output),
    ]
}

/// For the name of each span whose limit applies per replica: their number, and the hosts that have run it.
struct Replicas(BTreeMap<Label, (u32, Vec<u32>)>);

impl Replicas {
    fn new(requests: &Requests, deck: &Deck, limits: &[Limit]) -> Replicas {
        let of_limit = |limit: &Limit| {
            let nodes = deck
                .cards
                .iter()
                .flat_map(|card| requests.nodes_of(card.request))
                .map(|node| requests.node(node));
            let labels = limit.subject.labels().to_vec();
            let hosts: BTreeSet<u32> =
                nodes.filter(|node| labels.contains(&node.label)).map(|node| node.host).collect();
            let known = (limit.replica_count, Vec::from_iter(hosts));
            labels.into_iter().map(move |label| (label, known.clone()))
        };
        Replicas(limits.iter().filter(|limit| limit.replica_count > 1).flat_map(of_limit).collect())
    }

    /// The replica of a node, counted from 1. If the deck has too few hosts, its requests take turns.
    fn number(&self, requests: &Requests, node: u32) -> Option<u32> {
        let node = requests.node(node);
        let (count, hosts) = self.0.get(&node.label)?;
        let index = if hosts.len() < *count as usize {
            node.request
        } else {
            hosts.partition_point(|host| *host < node.host) as u32
        };
        Some(index % count + 1)
    }
}

/// Formats nanoseconds as seconds, rounded to microseconds.
fn seconds(ns: i64) -> String {
    let us = (ns + 500) / 1_000;
    let mut text = format!("{}.{:06}", us / 1_000_000, us % 1_000_000);
    text.truncate(text.trim_end_matches('0').trim_end_matches('.').len());
    text
}
