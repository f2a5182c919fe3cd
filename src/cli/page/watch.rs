//! `ceiling watch`: serves a scenario's results, and reruns it whenever the file is saved.
//!
//! The server listens only on the loopback interface and checks the `Host` header, so other sites that are open in the
//! browser cannot read the page.

use std::io::{BufRead, Write};
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;
use std::{io, thread};

use ceiling_report::outputs::Results;
use ceiling_report::page::{Page, Shown};
use ceiling_scenario::document::Sources;
use ceiling_study::run::Study;
use ceiling_tables::reason;
use clap::Args;
use serde_json::{Value, json};

use crate::cli::files::input::{overrides, read, with_overridden_limits};
use crate::cli::http;
use crate::cli::http::{Head, ReadError, Response};
use crate::cli::options::Changes;
use crate::cli::terminal::exit::Outcome;
use crate::cli::terminal::output::{eprint, eprint_text};

/// How often the scenario file is checked for changes.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// The headers that keep responses out of caches and away from other sites.
const HEADERS: [(&str, &str); 4] = [
    ("Cache-Control", "no-store"),
    ("X-Content-Type-Options", "nosniff"),
    ("X-Frame-Options", "DENY"),
    ("Cross-Origin-Resource-Policy", "same-origin"),
];
const PLAIN_TEXT: &str = "text/plain; charset=utf-8";

/// Options of `watch`.
#[derive(Args, Debug)]
pub(in crate::cli) struct WatchOptions {
    /// Scenario file.
    scenario: PathBuf,
    #[command(flatten)]
    changes: Changes,
    /// Listen on this port of 127.0.0.1. [default: any free port]
    #[arg(long, value_name = "PORT", default_value_t = 0, hide_default_value = true)]
    port: u16,
    /// Open the page in a browser.
    #[arg(long)]
    open: bool,
}

/// The latest update for the page, with a version number by which the page detects changes.
type LatestUpdate = Arc<Mutex<(u64, Value)>>;

/// Serves the page until the process is stopped.
pub(in crate::cli) fn watch(options: &WatchOptions) -> Outcome {
    let first = read(&options.scenario)?;
    let (listener, address) = http::listen(options.port)?;
    let port = address.port();
    let address = format!("http://127.0.0.1:{port}/");
    eprint(format_args!("{address} shows {}; press Ctrl-C to stop", options.scenario.display()));
    if options.open && open::that_detached(&address).is_err() {
        eprint_text("note: cannot start a browser");
    }
    let page = Page::playground(first.text()).watching().to_html();
    let latest: LatestUpdate = Arc::new(Mutex::new((0, json!({}))));
    thread::scope(|threads| {
        threads.spawn(|| follow(options, &latest));
        http::serve(
            &listener,
            |reader, writer| answer(reader, writer, |head| route(head, port, &page, &latest)),
            |error| eprint_text(format_args!("warning: cannot accept a connection: {}", reason(error))),
        );
    });
    Ok(())
}

/// Reruns the scenario whenever its text changes.
fn follow(options: &WatchOptions, latest: &LatestUpdate) {
    let publish = |update: Value| {
        let mut latest = latest.lock().unwrap_or_else(PoisonError::into_inner);
        *latest = (latest.0 + 1, update);
    };
    let mut known = None;
    loop {
        let sources = Sources::read(&options.scenario).map_err(|errors| errors.to_string());
        let text = sources.as_ref().map(|sources| sources.text().to_owned()).map_err(Clone::clone);
        if known.as_ref() != Some(&text) {
            publish(json!({ "status": "running …" }));
            let results = sources.and_then(|sources| results(options, sources));
            let mut update = results.unwrap_or_else(|errors| json!({ "status": errors }));
            update["text"] = json!(text.as_ref().ok());
            publish(update);
            known = Some(text);
        }
        thread::sleep(POLL_INTERVAL);
    }
}

/// Runs the scenario, and returns its results as JSON or an error message.
fn results(options: &WatchOptions, sources: Sources) -> Result<Value, String> {
    let changes = overrides(&options.changes).map_err(|failure| failure.message().to_owned())?;
    let sources = changes.iter().fold(sources, |sources, (flag, text)| sources.with_flag(flag, text));
    let study = Study::from_sources(sources, &options.scenario).map_err(|error| error.to_string())?;
    let study = with_overridden_limits(study).map_err(|failure| failure.message().to_owned())?;
    let results = Results::run(&study, &[]).map_err(|error| error.to_string())?;
    Ok(json!({ "results": Shown::of_runs(&results) }))
}

/// Answers one request, and returns whether the connection stays open.
fn answer(
    reader: &mut impl BufRead,
    writer: &mut impl Write,
    route: impl Fn(&Head) -> (u16, &'static str, String),
) -> io::Result<bool> {
    let ((status, content_type, body), head) = match Head::read(reader) {
        Ok(head) => (route(&head), Some(head)),
        Err(ReadError::Rejected(rejection)) => {
            ((rejection.status, PLAIN_TEXT, "invalid request".to_owned()), None)
        }
        Err(ReadError::Disconnected) => return Ok(false),
    };
    // No route reads a body, so no request can follow one.
    let keeps_alive = head.as_ref().is_some_and(|head| head.keeps_alive() && !head.has_body());
    let response = Response { status, content_type, headers: &HEADERS, body: body.as_bytes(), keeps_alive };
    let omits_body = head.is_some_and(|head| head.method == "HEAD");
    writer.write_all(&if omits_body { response.head().into_bytes() } else { response.to_bytes() })?;
    Ok(keeps_alive)
}

/// Returns the status, the content type and the body of the response.
fn route(head: &Head, port: u16, page: &str, latest: &LatestUpdate) -> (u16, &'static str, String) {
    let own = [format!("127.0.0.1:{port}"), format!("localhost:{port}")];
    if !head.header("host").is_some_and(|host| own.iter().any(|own| own == host)) {
        return (403, PLAIN_TEXT, "invalid Host header".to_owned());
    }
    match head.path.as_str() {
        "/" => (200, "text/html; charset=utf-8", page.to_owned()),
        "/results" => {
            let latest = latest.lock().unwrap_or_else(PoisonError::into_inner);
            let known = head.query.split("after=").nth(1).and_then(|known| known.parse::<u64>().ok());
            let mut update = if known == Some(latest.0) { json!({}) } else { latest.1.clone() };
            if let Value::Object(update) = &mut update {
                update.insert("version".to_owned(), json!(latest.0));
            }
            (200, "application/json", update.to_string())
        }
        _ => (404, PLAIN_TEXT, "not found".to_owned()),
    }
}
