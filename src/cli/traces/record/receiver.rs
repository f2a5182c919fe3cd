//! The OTLP/HTTP server. An export is acknowledged only after it is on disk.
//!
//! The memory is bounded: the bodies share a [`Budget`], and one thread decodes and writes them in turn.
//!
//! Status 503 with `Retry-After` means a failed write, or more than 160 MiB of exports or 512 connections. An export above
//! 64 MiB or about 300,000 attributes gets 413. A client that stalls for 30 s is disconnected.

use std::io::{BufRead, Write};
use std::net::TcpListener;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, mpsc};
use std::time::Duration;
use std::{io, thread};

use ceiling_import::RECORDED_ATTRIBUTE;
use ceiling_tables::reason;
use opentelemetry_proto::tonic::common::v1::any_value::Value as Typed;
use opentelemetry_proto::tonic::trace::v1::ResourceSpans;

use super::batch::Batch;
use super::budget::Budget;
use super::otlp::Encoding;
use super::redaction::{Privacy, attribute, redact};
use super::tally::Tally;
use super::trace_file::TraceFile;
use super::{POLL_INTERVAL, otlp};
use crate::cli::http;
use crate::cli::http::{Head, ReadError, Rejection, Response};

/// How long the end of a recording waits for the requests that have begun.
const GRACE: Duration = Duration::from_secs(2);

/// Sees and may change the spans of each export.
pub(in crate::cli) trait Observer: Send + Sync {
    /// Gets the spans with all their text.
    fn on_received(&self, resources: &mut [ResourceSpans]);
    /// Gets the spans as they will be written.
    fn on_redacted(&self, resources: &mut [ResourceSpans]);
}

/// The state that the connections share.
pub(in crate::cli) struct Receiver {
    privacy: Privacy,
    observer: Option<Arc<dyn Observer>>,
    /// `None` once the recording has ended.
    file: Mutex<Option<TraceFile>>,
    tally: Mutex<Tally>,
    /// The number of requests that have begun and have no response yet.
    open_count: AtomicUsize,
    budget: Budget,
    exports: mpsc::Sender<Export>,
}

/// The body of a request, on its way to the thread that decodes it.
struct Export {
    body: Vec<u8>,
    encoding: Encoding,
    is_gzip: bool,
    /// Receives the number of invalid spans.
    reply: mpsc::Sender<Result<usize, Rejection>>,
}

impl Receiver {
    pub(in crate::cli) fn start(
        listener: TcpListener,
        file: TraceFile,
        privacy: Privacy,
        observer: Option<Arc<dyn Observer>>,
    ) -> Arc<Receiver> {
        let (exports, queue) = mpsc::channel();
        let receiver = Arc::new(Receiver {
            privacy,
            observer,
            file: Mutex::new(Some(file)),
            tally: Mutex::default(),
            open_count: 0.into(),
            budget: Budget::default(),
            exports,
        });
        let decoder = Arc::clone(&receiver);
        thread::spawn(move || {
            for Export { body, encoding, is_gzip, reply } in queue {
                let _ = reply.send(decoder.decode_and_store(body, encoding, is_gzip));
            }
        });
        let shared = Arc::clone(&receiver);
        thread::spawn(move || {
            http::serve(
                &listener,
                |reader, writer| shared.answer_while_open(reader, writer),
                |error| shared.tally().warn(format!("cannot accept a connection: {}", reason(error))),
            );
        });
        receiver
    }

    pub(super) fn tally(&self) -> MutexGuard<'_, Tally> {
        self.tally.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Writes spans of this process. The tally reports a failure.
    pub(in crate::cli) fn add_own(&self, resource: ResourceSpans) {
        let _ = self.store(&mut [resource]);
    }

    /// Ends the recording, and returns the final counts. Later exports get the status 503.
    pub(in crate::cli) fn close(&self) -> Tally {
        for _ in 0..GRACE.as_millis() / POLL_INTERVAL.as_millis() {
            thread::sleep(POLL_INTERVAL);
            if self.open_count.load(Ordering::SeqCst) == 0 {
                break;
            }
        }
        drop(self.file.lock().unwrap_or_else(PoisonError::into_inner).take());
        let mut tally = self.tally();
        if self.open_count.load(Ordering::SeqCst) > 0 {
            tally.warn("the recording ended in the middle of an export".to_owned());
        }
        tally.rejected_count += std::mem::take(&mut tally.deferred).len() as u64;
        tally.clone()
    }

    /// Answers one request, and includes it in `open_count` meanwhile.
    fn answer_while_open(&self, reader: &mut impl BufRead, writer: &mut impl Write) -> io::Result<bool> {
        self.open_count.fetch_add(1, Ordering::SeqCst);
        let keeps_alive = self.answer(reader, writer);
        self.open_count.fetch_sub(1, Ordering::SeqCst);
        keeps_alive
    }

    /// Answers one request, and returns whether the connection stays open.
    fn answer(&self, reader: &mut impl BufRead, writer: &mut impl Write) -> io::Result<bool> {
        let (head, result) = match Head::read(reader) {
            Ok(head) => {
                let result = self.export(&head, reader, writer);
                (Some(head), result)
            }
            Err(error) => (None, Err(error)),
        };
        let encoding = head.as_ref().and_then(encoding_of).unwrap_or(Encoding::Protobuf);
        // A browser or a health check sends no spans, so its failure is no loss.
        let is_export =
            head.as_ref().is_none_or(|head| head.method == "POST" && other_signal(head).is_none());
        let (status, body) = match result {
            Ok(invalid_count) => (200, encoding.success(invalid_count)),
            Err(ReadError::Rejected(Rejection { status, message })) => {
                if is_export && status != 503 {
                    self.tally().reject(&message);
                }
                (status, encoding.failure(&message))
            }
            Err(ReadError::Disconnected) => {
                if is_export && head.is_some() {
                    self.tally().warn("a client stopped in the middle of an export".to_owned());
                }
                return Ok(false);
            }
        };
        let keeps_alive = status == 200 && head.as_ref().is_some_and(Head::keeps_alive);
        let body = if head.is_some_and(|head| head.method == "HEAD") { &[][..] } else { &body };
        let headers: &[_] = match status {
            405 => &[("Allow", "POST")],
            503 => &[("Retry-After", "1")],
            _ => &[],
        };
        let content_type = encoding.content_type();
        writer.write_all(&Response { status, content_type, headers, body, keeps_alive }.to_bytes())?;
        Ok(keeps_alive)
    }

    /// Reads and stores an export. Returns the number of its spans that are invalid.
    fn export(
        &self,
        head: &Head,
        reader: &mut impl BufRead,
        writer: &mut impl Write,
    ) -> Result<usize, ReadError> {
        let (encoding, is_gzip) = negotiate(head)?;
        let length = head.header("content-length").and_then(|length| length.parse().ok());
        let mut reservation = self.budget.reservation();
        let body = head.read_body(reader, writer, |bytes| {
            if reservation.grow(bytes) {
                return Ok(());
            }
            if other_signal(head).is_none() {
                self.tally().defer(length);
            }
            Err(Rejection::new(503, "too many exports arrive at once; send this one again"))
        })?;
        if let Some(signal) = other_signal(head) {
            self.tally().other_signals.insert(signal);
            return Ok(0);
        }
        self.tally().deferred.remove(&length);
        let (reply, result) = mpsc::channel();
        let _ = self.exports.send(Export { body, encoding, is_gzip, reply });
        Ok(result.recv().unwrap_or_else(|_| Err(Rejection::new(500, "the export cannot be decoded")))?)
    }

    fn decode_and_store(
        &self,
        mut body: Vec<u8>,
        encoding: Encoding,
        is_gzip: bool,
    ) -> Result<usize, Rejection> {
        if is_gzip {
            body = otlp::decompressed(&body)?;
        }
        let mut resources = encoding.decode(body)?;
        let invalid_count = otlp::remove_invalid(&mut resources);
        if let Some(observer) = self.observer.as_ref().filter(|_| !resources.is_empty()) {
            observer.on_received(&mut resources);
            // Removes the scopes that have become empty.
            otlp::remove_invalid(&mut resources);
        }
        if !resources.is_empty() {
            redact(&mut resources, self.privacy);
            mark_as_recorded(&mut resources);
            self.store(&mut resources)?;
        }
        if invalid_count > 0 {
            self.tally().reject(otlp::INVALID_IDS);
        }
        Ok(invalid_count)
    }

    fn store(&self, resources: &mut [ResourceSpans]) -> Result<(), Rejection> {
        self.observer.iter().for_each(|observer| observer.on_redacted(resources));
        let batch = &Batch::of(resources)?;
        // The lock is held until the batch is counted, so that the final counts match the file.
        let mut file = self.file.lock().unwrap_or_else(PoisonError::into_inner);
        let file = file.as_mut().ok_or_else(|| Rejection::new(503, "the recording has ended"))?;
        match file.append(&batch.lines) {
            Ok(()) => {
                self.tally().add(batch);
                Ok(())
            }
            Err(error) => {
                self.tally().add_unwritten(batch, reason(&error));
                Err(Rejection::new(503, format!("cannot write the spans: {}", reason(&error))))
            }
        }
    }
}

/// Lets an import know that no backend has sampled these spans.
fn mark_as_recorded(resources: &mut [ResourceSpans]) {
    for attributes in resources.iter_mut().map(|one| &mut one.resource.get_or_insert_default().attributes) {
        attributes.retain(|one| one.key != RECORDED_ATTRIBUTE);
        attributes.push(attribute(RECORDED_ATTRIBUTE.to_owned(), Typed::StringValue("true".to_owned())));
    }
}

/// Checks the path, the method and the content headers. Returns the encoding, and whether the body is compressed.
fn negotiate(head: &Head) -> Result<(Encoding, bool), Rejection> {
    if head.path != "/v1/traces" && other_signal(head).is_none() {
        return Err(Rejection::new(404, "the path is unknown; send spans to /v1/traces"));
    }
    if head.method != "POST" {
        return Err(Rejection::new(405, "the method must be POST"));
    }
    let encoding = encoding_of(head).ok_or_else(|| {
        Rejection::new(415, "Content-Type must be application/x-protobuf or application/json")
    })?;
    match head.header("content-encoding") {
        None | Some("" | "identity") => Ok((encoding, false)),
        Some("gzip") => Ok((encoding, true)),
        Some(_) => Err(Rejection::new(415, "the only compression is gzip")),
    }
}

fn encoding_of(head: &Head) -> Option<Encoding> {
    Encoding::of(head.header("content-type")?)
}

/// The name of the signal, if the request has metrics or logs. These are acknowledged and discarded.
fn other_signal(head: &Head) -> Option<&'static str> {
    ["metrics", "logs"].into_iter().find(|signal| head.path.strip_prefix("/v1/") == Some(signal))
}
