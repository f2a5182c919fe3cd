//! Opens a port on the loopback interface.

use std::io::ErrorKind;
use std::net::{Ipv4Addr, SocketAddr, TcpListener};

use ceiling_tables::reason;

use crate::cli::terminal::exit::Failure;

/// Listens on `port`, or on any free port if it is 0.
pub(in crate::cli) fn listen(port: u16) -> Result<(TcpListener, SocketAddr), Failure> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, port));
    let listening = listener.and_then(|listener| listener.local_addr().map(|address| (listener, address)));
    listening.map_err(|error| {
        let help = match error.kind() {
            ErrorKind::AddrInUse => {
                "stop the program that uses the port, or choose another with `--port PORT`"
            }
            _ => "choose another port with `--port PORT`",
        };
        Failure::input_output(format!("cannot listen on 127.0.0.1:{port}: {}", reason(&error))).help(help)
    })
}
