//! Writes the requests of a deck as the table that a scenario replays.

use ceiling_model::internal::RECORDED_COLUMNS;

use super::deck::Card;
use crate::requests::{Outcome, Requests};

/// Formats the sessions as CSV. Requests and sessions are numbered, so no ID is written.
pub(crate) fn csv<'d>(requests: &Requests, sessions: impl Iterator<Item = &'d [Card]>) -> String {
    let mut writer = csv::Writer::from_writer(Vec::new());
    writer.write_record(RECORDED_COLUMNS).expect("writing to memory cannot fail");
    let cards =
        (1_u32..).zip(sessions).flat_map(|(session, cards)| cards.iter().map(move |card| (session, card)));
    for (number, (session, card)) in (1_u32..).zip(cards) {
        for node in requests.nodes_of(card.request) {
            let is_root = requests.node(node).parent == node;
            let of_request = [
                number.to_string(),
                if is_root { session.to_string() } else { String::new() },
                card.think_ns.filter(|_| is_root).map(seconds).unwrap_or_default(),
            ];
            writer
                .write_record(of_request.into_iter().chain(fields(requests, node)))
                .expect("writing to memory cannot fail");
        }
    }
    String::from_utf8(writer.into_inner().expect("writing to memory cannot fail"))
        .expect("the names are UTF-8")
}

/// The fields from `span` onward.
fn fields(requests: &Requests, index: u32) -> impl Iterator<Item = String> {
    let (node, first) = (requests.node(index), requests.request_of(index).nodes.start);
    let number = |other: u32| (other - first + 1).to_string();
    let count = |count: u32| if count == 0 { String::new() } else { count.to_string() };
    let below_root = |text: String| if index == first { String::new() } else { text };
    let is_removed = node.outcome == Outcome::Rejected && node.own_ns == 0 && requests.is_leaf(index);
    let place = [
        number(index),
        below_root(number(node.parent)),
        below_root((node.stage + 1).to_string()),
        requests.follows(index).map(number).unwrap_or_default(),
        count(node.is_background.into()),
        node.kind.name().to_owned(),
        if is_removed { "rejected call" } else { requests.labels.text(node.label) }.to_owned(),
        requests.labels.text(node.process).to_owned(),
        below_root(seconds(node.gap_ns)),
        seconds(node.own_ns),
    ];
    let tokens = node.tokens;
    place.into_iter().chain([tokens.input, tokens.cache_write, tokens.cache_read, tokens.output].map(count))
}

/// Formats nanoseconds as seconds, rounded to microseconds.
fn seconds(ns: i64) -> String {
    let us = (ns + 500) / 1_000;
    format!("{}.{:06}", us / 1_000_000, us % 1_000_000).trim_end_matches('0').trim_end_matches('.').to_owned()
}
