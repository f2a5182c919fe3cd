//! The OTLP/HTTP server. An export is acknowledged only after it is on disk, or if the disk fails and it is forwarded.
//!
//! The memory is bounded: the bodies share a [`Budget`], and one thread decodes and writes them in turn.
//!
//! Status 503 with `Retry-After` means a failed write, or more than 160 MiB of exports or 512 connections. An export above
//! 64 MiB or about 300,000 attributes gets 413. A client that stalls for 30 s is disconnected.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, mpsc};
use std::thread;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, HttpBody};
use axum::extract::State;
use axum::http::header::{ALLOW, CONNECTION, CONTENT_ENCODING, CONTENT_TYPE, RETRY_AFTER};
use axum::http::request::Parts;
use axum::http::{HeaderName, Method, Response};
use ceiling_tables::reason;
use opentelemetry_proto::tonic::trace::v1::ResourceSpans;
use tokio::sync::oneshot;

use super::batch::Batch;
use super::body::{ReadError, read};
use super::budget::Budget;
use super::forwarder::Forwarder;
use super::otlp::{Encoding, Rejection};
use super::redaction::{Privacy, Redactor};
use super::tally::Tally;
use super::trace_file::TraceFile;
use super::{POLL_INTERVAL, otlp};
use crate::cli::http::Server;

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
    redactor: Mutex<Redactor>,
    observer: Option<Arc<dyn Observer>>,
    forwarder: Option<Arc<Forwarder>>,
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
    reply: oneshot::Sender<Result<usize, Rejection>>,
}

impl Receiver {
    pub(in crate::cli) fn start(
        server: Server,
        file: TraceFile,
        privacy: Privacy,
        observer: Option<Arc<dyn Observer>>,
        forwarder: Option<Arc<Forwarder>>,
    ) -> Arc<Receiver> {
        let (exports, queue) = mpsc::channel();
        let receiver = Arc::new(Receiver {
            redactor: Mutex::new(Redactor::new(privacy)),
            observer,
            forwarder,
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
            let router = Router::new().fallback(Receiver::answer).with_state(Arc::clone(&shared));
            let warned = Arc::clone(&shared);
            server.serve(
                &router,
                |warning| warned.tally().warn(warning),
                move |error| shared.tally().reject(why_invalid(error)),
            );
        });
        receiver
    }

    pub(super) fn tally(&self) -> MutexGuard<'_, Tally> {
        self.tally.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Writes spans of this process. The tally reports a failure.
    pub(in crate::cli) fn add_own(&self, resource: ResourceSpans) {
        let mut resources = vec![resource];
        self.redact(&mut resources);
        let _ = self.store(&mut resources);
    }

    fn redact(&self, resources: &mut Vec<ResourceSpans>) {
        self.redactor.lock().unwrap_or_else(PoisonError::into_inner).redact(resources);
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

    async fn answer(State(receiver): State<Arc<Receiver>>, head: Parts, body: Body) -> Response<Body> {
        receiver.open_count.fetch_add(1, Ordering::SeqCst);
        let result = receiver.export(&head, body).await;
        let encoding = encoding_of(&head).unwrap_or(Encoding::Protobuf);
        let response = Response::builder().header(CONTENT_TYPE, encoding.content_type());
        let response = match result {
            Ok(invalid_count) => response.body(encoding.success(invalid_count).into()),
            Err(Rejection { status, message }) => {
                // A browser or a health check sends no spans, so its failure is no loss.
                if head.method == Method::POST && other_signal(&head).is_none() && status != 503 {
                    receiver.tally().reject(&message);
                }
                let response = match status {
                    405 => response.header(ALLOW, "POST"),
                    503 => response.header(RETRY_AFTER, "1"),
                    _ => response,
                };
                response.status(status).header(CONNECTION, "close").body(encoding.failure(&message).into())
            }
        };
        receiver.open_count.fetch_sub(1, Ordering::SeqCst);
        response.expect("the status and the headers are valid")
    }

    /// Reads and stores an export. Returns the number of its spans that are invalid.
    async fn export(&self, head: &Parts, body: Body) -> Result<usize, Rejection> {
        let (encoding, is_gzip) = negotiate(head)?;
        let length = body.size_hint().exact();
        let mut reservation = self.budget.reservation();
        let body = read(body, &mut reservation).await;
        if let Some(signal) = other_signal(head) {
            body?;
            self.tally().other_signals.insert(signal);
            return Ok(0);
        }
        let body = body.inspect_err(|error| match error {
            ReadError::NoMemory => self.tally().defer(length),
            ReadError::Stopped => self.tally().warn("a client stopped in the middle of an export".to_owned()),
            ReadError::TooLarge | ReadError::InvalidChunk => (),
        })?;
        self.tally().deferred.remove(&length);
        if let Some(forwarder) = &self.forwarder {
            forwarder.push(&head.headers, &body);
        }
        let (reply, result) = oneshot::channel();
        let _ = self.exports.send(Export { body, encoding, is_gzip, reply });
        match result.await.unwrap_or_else(|_| Err(Rejection::new(500, "the export cannot be decoded"))) {
            // Retries would reach the backend twice, and hold up later spans. The tally reports the failed write.
            Err(Rejection { status: 503, .. }) if self.forwarder.is_some() => Ok(0),
            stored => stored,
        }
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
            self.redact(&mut resources);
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
                self.tally().add_unwritten(batch, reason(&error), self.forwarder.is_none());
                Err(Rejection::new(503, format!("cannot write the spans: {}", reason(&error))))
            }
        }
    }
}

fn why_invalid(error: &hyper::Error) -> &'static str {
    if error.is_parse_version_h2() {
        "the client uses gRPC or HTTP/2; use the OTLP/HTTP exporter"
    } else if error.is_parse_too_large() {
        "the headers are too long"
    } else {
        "the request is not valid HTTP/1.1; if the client uses TLS, use an http:// endpoint"
    }
}

/// Checks the path, the method and the content headers. Returns the encoding, and whether the body is compressed.
fn negotiate(head: &Parts) -> Result<(Encoding, bool), Rejection> {
    if head.uri.path() != "/v1/traces" && other_signal(head).is_none() {
        return Err(Rejection::new(404, "the path is unknown; send spans to /v1/traces"));
    }
    if head.method != Method::POST {
        return Err(Rejection::new(405, "the method must be POST"));
    }
    let encoding = encoding_of(head).ok_or_else(|| {
        Rejection::new(415, "Content-Type must be application/x-protobuf or application/json")
    })?;
    match header(head, &CONTENT_ENCODING).as_str() {
        "" | "identity" => Ok((encoding, false)),
        "gzip" => Ok((encoding, true)),
        _ => Err(Rejection::new(415, "the only compression is gzip")),
    }
}

fn encoding_of(head: &Parts) -> Option<Encoding> {
    Encoding::of(&header(head, &CONTENT_TYPE))
}

/// The value of a header in lowercase, which is empty if the request lacks it.
fn header(head: &Parts, name: &HeaderName) -> String {
    head.headers
        .get(name)
        .map(|value| String::from_utf8_lossy(value.as_bytes()).to_lowercase())
        .unwrap_or_default()
}

/// The name of the signal, if the request has metrics or logs. These are acknowledged and discarded.
fn other_signal(head: &Parts) -> Option<&'static str> {
    ["metrics", "logs"].into_iter().find(|signal| head.uri.path().strip_prefix("/v1/") == Some(signal))
}
