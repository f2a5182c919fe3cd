//! Writes the requests of a deck as the table that a scenario replays.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_model::workload::{OPTIONAL_COLUMNS, RECORDED_COLUMNS};

use super::deck::{Card, Deck};
use crate::common::sorted;
use crate::limits::Limit;
use crate::requests::{Label, Node, Requests};

const IN_MEMORY: &str = "writing to memory cannot fail";

/// For the name of each span whose limit applies per replica: their number, and the replica of each host that has run it.
type Replicas = BTreeMap<Label, (u32, BTreeMap<u32, u32>)>;
/// The fields of a row, from `span` to `output_tokens`.
type Fields = [String; 14];

/// Formats the deck as CSV. Requests, sessions and replicas are numbered, so no ID is written.
pub(crate) fn csv(requests: &Requests, deck: &Deck, limits: &[Limit]) -> String {
    let replicas = replicas(requests, deck, limits);
    let has_optional = !replicas.is_empty() || deck.cards.iter().any(|card| card.window > 0);
    let has_failures = deck.cards.iter().any(|card| deck.fails(card, requests));
    // The column of the failures is the last.
    let optional_count =
        if has_optional || has_failures { OPTIONAL_COLUMNS.len() - usize::from(!has_failures) } else { 0 };
    let mut writer = csv::Writer::from_writer(Vec::new());
    writer.write_record(RECORDED_COLUMNS.iter().chain(&OPTIONAL_COLUMNS[..optional_count])).expect(IN_MEMORY);
    let mut record = csv::ByteRecord::new();
    let sessions = (1_u32..).zip(deck.sessions());
    let cards = sessions.flat_map(|(session, cards)| cards.iter().map(move |card| (session, card)));
    for (number, (session, card)) in (1_u32..).zip(cards) {
        // Only the first row of a request has these.
        let mut think = card.think_ns.map(seconds).unwrap_or_default();
        let mut session = session.to_string();
        let mut window = (card.window + 1).to_string();
        let mut failed = if deck.fails(card, requests) { "1" } else { "" }.to_owned();
        for (fields, node) in rows(requests, card) {
            let think = std::mem::take(&mut think);
            let session = std::mem::take(&mut session);
            let window = std::mem::take(&mut window);
            let replica = node.and_then(|node| replica(&replicas, requests.node(node)));
            let optional = [
                window,
                replica.map(|number| number.to_string()).unwrap_or_default(),
                std::mem::take(&mut failed),
            ];
            let all = [number.to_string(), session, think].into_iter().chain(fields);
            record.clear();
            record.extend(all.chain(optional.into_iter().take(optional_count)));
            writer.write_byte_record(&record).expect(IN_MEMORY);
        }
    }
    String::from_utf8(writer.into_inner().expect(IN_MEMORY)).expect("the names are UTF-8")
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
    let node = requests.node(index);
    let first = requests.request_of(index).nodes.start;
    let number = |other: u32| (other - first + 1 + u32::from(is_delayed)).to_string();
    let count = |count: u32| if count == 0 { String::new() } else { count.to_string() };
    let below_root = |text: String| if index == first && !is_delayed { String::new() } else { text };
    let is_removed = requests.is_rejection(index) && node.own_ns == 0 && !node.is_queued;
    [
        number(index),
        below_root(if index == first { "1".to_owned() } else { number(node.parent) }),
        below_root((node.stage + 1).to_string()),
        requests.follows(index).map(number).unwrap_or_default(),
        count(node.is_background.into()),
        node.kind.name().to_owned(),
        if is_removed { "rejected call" } else { requests.labels.text(node.label) }.to_owned(),
        requests.labels.text(node.process).to_owned(),
        below_root(seconds(node.gap_ns)),
        seconds(node.own_ns),
        count(node.tokens.input),
        count(node.tokens.cache_write),
        count(node.tokens.cache_read),
        count(node.tokens.output),
    ]
}

fn replicas(requests: &Requests, deck: &Deck, limits: &[Limit]) -> Replicas {
    let mut all = Replicas::new();
    for limit in limits.iter().filter(|limit| limit.replica_count > 1) {
        let labels = limit.subject.labels();
        let mut periods = BTreeMap::<u32, (i64, i64)>::new();
        for node in deck.nodes(requests).filter(|one| labels.contains(&one.label)) {
            let (from_ns, until_ns) = periods.entry(node.host).or_insert((i64::MAX, i64::MIN));
            *from_ns = node.start_ns.min(*from_ns);
            *until_ns = node.end_ns.max(*until_ns);
        }
        // After a deployment, a new host succeeds the one that has ended first.
        let mut ends: BTreeSet<(i64, u32)> =
            (0..limit.replica_count).map(|index| (i64::MIN, index)).collect();
        let mut hosts = BTreeMap::new();
        for ((_, until_ns), host) in sorted(periods.into_iter().map(|(host, period)| (period, host))) {
            let (_, index) = ends.pop_first().expect("there are replicas");
            ends.insert((until_ns, index));
            hosts.insert(host, index);
        }
        all.extend(labels.iter().map(|label| (*label, (limit.replica_count, hosts.clone()))));
    }
    all
}

/// The replica of a node, counted from 1. If the deck has too few hosts, its requests take turns.
fn replica(replicas: &Replicas, node: &Node) -> Option<u32> {
    let (count, hosts) = replicas.get(&node.label)?;
    let index = if hosts.len() < *count as usize { node.request } else { hosts[&node.host] };
    Some(index % count + 1)
}

/// Formats nanoseconds as seconds, rounded to microseconds.
fn seconds(ns: i64) -> String {
    let us = (ns + 500) / 1_000;
    let mut text = format!("{}.{:06}", us / 1_000_000, us % 1_000_000);
    text.truncate(text.trim_end_matches('0').trim_end_matches('.').len());
    text
}
