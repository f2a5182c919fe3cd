//! Accepts connections, and serves each in a thread with timeouts.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::Arc;
use std::thread;
use std::time::Duration;

use super::Response;

/// How long a client may stall in the middle of a request or a response.
const STALL_MAX: Duration = Duration::from_secs(30);
/// The pause after a connection could not be accepted.
const RETRY_DELAY: Duration = Duration::from_millis(25);
/// Further connections get the status 503, which bounds the memory of threads and headers.
const CONNECTION_COUNT_MAX: usize = 512;
const STACK_BYTES: usize = 256 << 10;

/// Serves until the process ends.
///
/// `answer` is called when a request has begun. It reads the request, writes the response, and returns whether the
/// connection stays open. `warn` is called if a connection cannot be accepted.
pub(in crate::cli) fn serve(
    listener: &TcpListener,
    answer: impl Fn(&mut BufReader<&TcpStream>, &mut &TcpStream) -> io::Result<bool> + Sync,
    warn: impl Fn(&io::Error),
) {
    let answer = &answer;
    // Each open connection holds a clone.
    let open = Arc::new(());
    thread::scope(|threads| {
        for stream in listener.incoming() {
            let serving = stream.and_then(|stream| {
                if Arc::strong_count(&open) > CONNECTION_COUNT_MAX {
                    return reject(&stream);
                }
                let counted = Arc::clone(&open);
                let serve = move || {
                    let _ = serve_connection(&stream, answer);
                    drop(counted);
                };
                thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(threads, serve).map(drop)
            });
            // Connections, descriptors or threads have run out. The client retries.
            if let Err(error) = serving {
                warn(&error);
                thread::sleep(RETRY_DELAY);
            }
        }
    });
}

fn reject(mut stream: &TcpStream) -> io::Result<()> {
    let headers = &[("Retry-After", "1")];
    let response =
        Response { status: 503, content_type: "text/plain", headers, body: &[], keeps_alive: false };
    stream.write_all(&response.to_bytes())?;
    stream.shutdown(Shutdown::Write)?;
    Err(io::Error::other(format!("{CONNECTION_COUNT_MAX} connections are open")))
}

fn serve_connection(
    mut stream: &TcpStream,
    answer: impl Fn(&mut BufReader<&TcpStream>, &mut &TcpStream) -> io::Result<bool>,
) -> io::Result<()> {
    stream.set_write_timeout(Some(STALL_MAX))?;
    let mut reader = BufReader::new(stream);
    loop {
        // An idle connection stays open: closing it could cross a request, which some clients would not repeat.
        stream.set_read_timeout(None)?;
        if reader.fill_buf()?.is_empty() {
            return Ok(());
        }
        stream.set_read_timeout(Some(STALL_MAX))?;
        if !answer(&mut reader, &mut stream)? {
            // Closing with unread input resets the connection, and the client might not see the response.
            stream.shutdown(Shutdown::Write)?;
            return io::copy(&mut reader, &mut io::sink()).map(drop);
        }
    }
}
