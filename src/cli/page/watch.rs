//! `ceiling watch`: serves a scenario's results, and reruns it whenever the file is saved.
//!
//! The server listens only on the loopback interface and checks the `Host` header, so other sites that are open in the
//! browser cannot read the page.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use axum::Router;
use axum::body::Bytes;
use axum::extract::{RawQuery, Request, State};
use axum::http::StatusCode;
use axum::http::header::{CONTENT_TYPE, HOST};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{Html, IntoResponse, Response};
use axum::routing::get;
use ceiling_experiment::run::Study;
use ceiling_report::outputs::Results;
use ceiling_report::page::{Page, Shown};
use ceiling_scenario::document::Sources;
use clap::Args;
use serde_json::{Value, json};

use crate::cli::files::input::{overrides, read, with_overridden_limits};
use crate::cli::http;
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
    let (server, address) = http::listen(options.port)?;
    let port = address.port();
    let address = format!("http://127.0.0.1:{port}/");
    eprint(format_args!("{address} shows {}; press Ctrl-C to stop", options.scenario.display()));
    if options.open && open::that_detached(&address).is_err() {
        eprint_text("note: cannot start a browser");
    }
    let page = Page::playground(first.text()).watching().to_html();
    let latest: LatestUpdate = Arc::new(Mutex::new((0, json!({}))));
    let router = Router::new()
        .route("/", get(Html(Bytes::from(page))))
        .route("/results", get(update))
        .fallback((StatusCode::NOT_FOUND, "not found"))
        .layer(from_fn_with_state(port, guard))
        .with_state(Arc::clone(&latest));
    thread::scope(|threads| {
        threads.spawn(|| follow(options, &latest));
        server.serve(&router, |warning| eprint_text(format_args!("warning: {warning}")), |_| ());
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

/// Rejects a request for another host, and adds [`HEADERS`] to every response.
async fn guard(State(port): State<u16>, request: Request, next: Next) -> Response {
    let host = request.headers().get(HOST).and_then(|host| host.to_str().ok()).unwrap_or_default();
    if !["127.0.0.1", "localhost"].iter().any(|own| host.eq_ignore_ascii_case(&format!("{own}:{port}"))) {
        return (StatusCode::FORBIDDEN, HEADERS, "invalid Host header").into_response();
    }
    (HEADERS, next.run(request).await).into_response()
}

/// The latest update, or only its version if the page already has it.
async fn update(State(latest): State<LatestUpdate>, RawQuery(query): RawQuery) -> Response {
    let latest = latest.lock().unwrap_or_else(PoisonError::into_inner);
    let known = query.and_then(|query| query.split("after=").nth(1)?.parse::<u64>().ok());
    let mut update = if known == Some(latest.0) { json!({}) } else { latest.1.clone() };
    update["version"] = json!(latest.0);
    ([(CONTENT_TYPE, "application/json")], update.to_string()).into_response()
}
