//! Reads the JSON of Zipkin's API, version 2. Times are in microseconds, and all tags are strings.

use std::collections::{BTreeMap, BTreeSet};

use ceiling_core::random::mixed;
use serde_json::Value;

use super::{Parser, ReadOptions, Reader};
use crate::read::fields::{field, id, is_true, parent_id, scaled, string, text};
use crate::read::record::{Record, id_of};
use crate::read::vocabulary::{Attributes, Facts, Field, Origin, SourceSpan};

pub(super) const READER: &Reader = &Reader {
    // Without an endpoint, only the microseconds distinguish a span from a job.
    fits: |span, _| {
        span.get("traceId").and(span.get("id")).is_some() && span["timestamp"].as_f64() > Some(UNIX_US_MIN)
    },
    layouts: &[&["traceId", "id", "timestamp", "localEndpoint"]],
    ..Reader::new("zipkin", "Zipkin spans", |_| Box::<Zipkin>::default())
};

/// A larger timestamp is a Unix time in microseconds.
const UNIX_US_MIN: f64 = 1e14;

/// The two halves of a remote call may share an ID. The server's half gets its own, and becomes the client's child.
#[derive(Default)]
struct Zipkin {
    /// The index in the record of the file's first span.
    first: Option<usize>,
    /// The trace and the original ID of each server's half.
    shared: BTreeSet<(u64, u64)>,
}

fn server_id(id: u64) -> u64 {
    mixed(id, 1).max(1)
}

impl Parser for Zipkin {
    fn read(&mut self, span: &Value, _: &ReadOptions, record: &mut Record) {
        self.first.get_or_insert(record.spans.len());
        let tags = Attributes::read(field(span, &["tags"]));
        let scope = tags.text(&["otel.scope.name"]).unwrap_or_default();
        let origin = Origin::from_resource(&tags, &string(span, "localEndpoint.serviceName"), &scope, record);
        let mut facts = Facts::from_attributes(tags.clone());
        // The tag marks a failure even if it is empty.
        let error = tags.text(&["error"]).filter(|error| error != "false");
        facts.set(Field::Error, error.map(|error| error + " error"));
        facts.set(Field::Peer, text(span, &["remoteEndpoint.serviceName"]));
        // A trace ID of 128 bits is the same as its lower 64 bits.
        let trace = string(span, "traceId");
        let trace = id_of(trace.get(trace.len().saturating_sub(16)..).unwrap_or(&trace)).max(1);
        let own = id(span, &["id"]);
        let is_shared = is_true(span, &["shared"]);
        if is_shared {
            self.shared.insert((trace, own));
        }
        let start_ns = scaled(span, &["timestamp"], 1_000);
        SourceSpan {
            trace,
            id: if is_shared { server_id(own) } else { own },
            parent: parent_id(span, &["parentId"]),
            start_ns,
            end_ns: scaled(span, &["duration"], 1_000).and_then(|ns| Some(start_ns?.saturating_add(ns))),
            name: string(span, "name"),
            transport: string(span, "kind"),
            origin,
            facts,
            ..SourceSpan::default()
        }
        .add_entry(record);
    }

    fn finish(&mut self, record: &mut Record) {
        let Some(first) = self.first.filter(|_| !self.shared.is_empty()) else { return };
        let spans = &mut record.spans[first..];
        let ids: BTreeSet<(u64, u64)> = spans.iter().map(|span| (span.trace, span.id)).collect();
        let clients = self.shared.iter().filter(|client| ids.contains(client));
        let clients: BTreeMap<(u64, u64), u64> =
            clients.map(|(trace, id)| ((*trace, server_id(*id)), *id)).collect();
        for span in spans {
            if let Some(client) = clients.get(&(span.trace, span.id)) {
                span.parent = *client;
            } else if self.shared.contains(&(span.trace, span.parent)) {
                span.parent = server_id(span.parent);
            }
        }
    }
}
