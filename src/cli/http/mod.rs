//! The HTTP/1.1 server of `record`, `probe` and `watch`: an `axum` router on one thread, with limits and timeouts.
//!
//! It does without `axum::serve`, which limits neither the connections nor the time that a client may stall.

mod socket;

use std::io::{self, ErrorKind, Write};
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use ceiling_tables::reason;
use hyper::server::conn::http1;
use hyper_util::rt::TokioIo;
use hyper_util::service::TowerToHyperService;
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::{self, Runtime};

use self::socket::Socket;
use crate::cli::terminal::exit::Failure;

/// How long a client may stall in the middle of a request or a response.
pub(super) const STALL_MAX: Duration = Duration::from_secs(30);
/// The pause after a connection could not be accepted.
const RETRY_DELAY: Duration = Duration::from_millis(25);
const HEAD_BYTES_MAX: usize = 64 << 10;
const HEADER_COUNT_MAX: usize = 128;
/// Further connections get [`OVERLOADED`] at once, which bounds the memory of buffers.
const CONNECTION_COUNT_MAX: usize = 512;
const OVERLOADED: &[u8] =
    b"HTTP/1.1 503 Service Unavailable\r\nRetry-After: 1\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";

/// An open port on the loopback interface.
pub(super) struct Server {
    listener: TcpListener,
    runtime: Runtime,
}

/// Listens on `port`, or on any free port if it is 0.
pub(super) fn listen(port: u16) -> Result<(Server, SocketAddr), Failure> {
    Server::bind(port).map_err(|error| {
        let help = match error.kind() {
            ErrorKind::AddrInUse => {
                "stop the program that uses the port, or choose another with `--port PORT`"
            }
            _ => "choose another port with `--port PORT`",
        };
        Failure::input_output(format!("cannot listen on 127.0.0.1:{port}: {}", reason(&error))).help(help)
    })
}

impl Server {
    fn bind(port: u16) -> io::Result<(Server, SocketAddr)> {
        let runtime = runtime::Builder::new_current_thread().enable_all().build()?;
        let listener = runtime.block_on(TcpListener::bind((Ipv4Addr::LOCALHOST, port)))?;
        let address = listener.local_addr()?;
        Ok((Server { listener, runtime }, address))
    }

    /// Serves until the process ends. `warn` learns of a connection that cannot be accepted, and `on_invalid` of a
    /// request that is not HTTP/1.1, which never reaches the router.
    pub(super) fn serve(
        self,
        router: &Router,
        warn: impl Fn(String),
        on_invalid: impl Fn(&hyper::Error) + Send + Sync + 'static,
    ) {
        // Each open connection holds a clone.
        let on_invalid = Arc::new(on_invalid);
        self.runtime.block_on(async {
            loop {
                let error = match self.listener.accept().await {
                    Ok((stream, _)) if Arc::strong_count(&on_invalid) <= CONNECTION_COUNT_MAX => {
                        tokio::spawn(serve_connection(stream, router.clone(), Arc::clone(&on_invalid)));
                        continue;
                    }
                    Ok((stream, _)) => {
                        let _ = stream.into_std().and_then(|mut stream| stream.write_all(OVERLOADED));
                        format!("{CONNECTION_COUNT_MAX} connections are open")
                    }
                    Err(error) => reason(&error),
                };
                warn(format!("cannot accept a connection: {error}"));
                tokio::time::sleep(RETRY_DELAY).await;
            }
        });
    }
}

async fn serve_connection(stream: TcpStream, router: Router, on_invalid: Arc<impl Fn(&hyper::Error)>) {
    let mut socket = Socket::new(stream);
    let connection = http1::Builder::new()
        // This timeout would also close an idle connection.
        .header_read_timeout(None)
        // Nothing is read while a request is answered, so a slow answer is neither a stall nor canceled.
        .half_close(true)
        .max_buf_size(HEAD_BYTES_MAX)
        .max_header_size(HEAD_BYTES_MAX)
        .max_headers(HEADER_COUNT_MAX)
        .title_case_headers(true)
        .auto_date_header(false)
        .serve_connection(TokioIo::new(&mut socket), TowerToHyperService::new(router));
    if let Some(error) = connection.await.err().filter(hyper::Error::is_parse) {
        on_invalid(&error);
    }
    let _ = socket.close().await;
}
