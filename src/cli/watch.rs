//! `ceiling watch`: the page of a scenario, with new results whenever the file is saved.
//!
//! The page is served to this machine alone, and only under the address that is printed: other pages in the browser
//! cannot read it.

use std::io::Cursor;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, PoisonError};
use std::thread;
use std::time::Duration;

use ceiling_report::page::{Page, Shown};
use ceiling_report::session::Study;
use ceiling_scenario::document::Sources;
use clap::Args;
use serde_json::{Value, json};
use tiny_http::{Header, Request, Response, Server};

use super::arguments::Changes;
use super::exit::{Failure, Outcome};
use super::input::{overrides, read};
use super::output::tell;

/// How often the file is looked at.
const LOOKED_EVERY: Duration = Duration::from_millis(200);

/// Options of `watch`.
#[derive(Args, Debug)]
pub(super) struct WatchOptions {
    /// Scenario file.
    scenario: PathBuf,
    #[command(flatten)]
    changes: Changes,
    /// The port on 127.0.0.1; any free one if left out.
    #[arg(long, value_name = "PORT", default_value_t = 0, hide_default_value = true)]
    port: u16,
    /// Shows the page in the browser.
    #[arg(long)]
    open: bool,
}

/// What the page is told: it counts up, so that the page knows what is new.
type News = Arc<Mutex<(u64, Value)>>;

/// Serves the page until the program is ended.
pub(super) fn watch(options: &WatchOptions) -> Outcome {
    let first = read(&options.scenario)?;
    let server = Server::http(("127.0.0.1", options.port))
        .map_err(|error| Failure::input_output(format!("127.0.0.1:{}: {error}", options.port)))?;
    let port = server.server_addr().to_ip().map_or(options.port, |address| address.port());
    let address = format!("http://127.0.0.1:{port}/");
    tell(format_args!("{address} shows {}; Ctrl-C ends it", options.scenario.display()));
    if options.open && open::that_detached(&address).is_err() {
        tell("note: no browser could be started");
    }
    let page = Page::playground(first.text()).watching().to_html();
    let news: News = Arc::new(Mutex::new((0, json!({}))));
    thread::scope(|threads| {
        threads.spawn(|| follow(options, &news));
        for request in server.incoming_requests() {
            let response = respond(&request, port, &page, &news);
            // A browser that has gone away needs no answer.
            request.respond(response).ok();
        }
    });
    Ok(())
}

/// Runs the scenario whenever its text is another one.
fn follow(options: &WatchOptions, news: &News) {
    let publish = |told: Value| {
        let mut news = news.lock().unwrap_or_else(PoisonError::into_inner);
        *news = (news.0 + 1, told);
    };
    let mut known = None;
    loop {
        let sources = Sources::read(&options.scenario).map_err(|mistakes| mistakes.to_string());
        let text = sources.as_ref().map(|sources| sources.text().to_owned()).map_err(Clone::clone);
        if known.as_ref() != Some(&text) {
            publish(json!({ "status": "running …" }));
            let results = sources.and_then(|sources| results(options, sources));
            let mut told = results.unwrap_or_else(|mistakes| json!({ "status": mistakes }));
            told["text"] = json!(text.as_ref().ok());
            publish(told);
            known = Some(text);
        }
        thread::sleep(LOOKED_EVERY);
    }
}

/// The results, or what is wrong.
fn results(options: &WatchOptions, sources: Sources) -> Result<Value, String> {
    let changes = overrides(&options.changes).map_err(|failure| failure.message().to_owned())?;
    let sources = changes.iter().fold(sources, |sources, (flag, text)| sources.with_flag(flag, text));
    let study = Study::from_sources(sources, &options.scenario).map_err(|error| error.to_string())?;
    let results = study.run().map_err(|error| error.to_string())?;
    Ok(json!({ "results": Shown::of_runs(&results) }))
}

fn respond(request: &Request, port: u16, page: &str, news: &News) -> Response<Cursor<Vec<u8>>> {
    let host = request.headers().iter().find(|header| header.field.equiv("Host"));
    let own = [format!("127.0.0.1:{port}"), format!("localhost:{port}")];
    if !host.is_some_and(|host| own.iter().any(|own| own == host.value.as_str())) {
        return Response::from_string("not for this host").with_status_code(403);
    }
    let (body, kind) = match request.url().split('?').next() {
        Some("/") => (page.to_owned(), "text/html; charset=utf-8"),
        Some("/results") => {
            let news = news.lock().unwrap_or_else(PoisonError::into_inner);
            let known = request.url().split("after=").nth(1).and_then(|known| known.parse::<u64>().ok());
            let mut told = if known == Some(news.0) { json!({}) } else { news.1.clone() };
            if let Value::Object(told) = &mut told {
                told.insert("version".to_owned(), json!(news.0));
            }
            (told.to_string(), "application/json")
        }
        _ => return Response::from_string("there is nothing here").with_status_code(404),
    };
    let headers = [
        ("Content-Type", kind),
        ("Cache-Control", "no-store"),
        ("X-Content-Type-Options", "nosniff"),
        ("X-Frame-Options", "DENY"),
        ("Cross-Origin-Resource-Policy", "same-origin"),
    ];
    headers.into_iter().fold(Response::from_string(body), |response, (name, value)| {
        response.with_header(Header::from_bytes(name, value).expect("names and values are plain text"))
    })
}
