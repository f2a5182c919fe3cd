//! Finds a collector at the addresses that an exporter uses by default. It sends nothing to them.

use std::io::{self, ErrorKind};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use tokio::net::TcpSocket;

use super::OTLP_PORT;

/// The default port of OTLP over gRPC.
pub(super) const GRPC_PORT: u16 = 4317;

/// The default ports of OTLP on which a program of this machine listens.
pub(super) fn collector_ports() -> Vec<u16> {
    [OTLP_PORT, GRPC_PORT].into_iter().filter(|port| has_listener(*port)).collect()
}

/// Whether a program of this machine listens on `port`.
pub(in crate::cli) fn has_listener(port: u16) -> bool {
    // On macOS, only a socket with the same address conflicts.
    let addresses: [IpAddr; 4] = [
        Ipv4Addr::LOCALHOST.into(),
        Ipv4Addr::UNSPECIFIED.into(),
        Ipv6Addr::LOCALHOST.into(),
        Ipv6Addr::UNSPECIFIED.into(),
    ];
    let is_taken = |address| {
        bind(SocketAddr::new(address, port)).is_err_and(|error| error.kind() == ErrorKind::AddrInUse)
    };
    addresses.into_iter().any(is_taken)
}

/// The socket does not listen, so another recorder does not take it for a collector.
fn bind(address: SocketAddr) -> io::Result<()> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4() } else { TcpSocket::new_v6() }?;
    socket.set_reuseaddr(true)?;
    socket.bind(address)
}

#[cfg(test)]
mod tests {
    use std::net::TcpListener;

    use super::*;

    #[test]
    fn a_listener_is_found_without_a_connection() {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
        let port = listener.local_addr().expect("an address").port();
        assert!(has_listener(port));
        listener.set_nonblocking(true).expect("the test owns the socket");
        assert_eq!(listener.accept().expect_err("nothing has connected").kind(), ErrorKind::WouldBlock);
        drop(listener);
        assert!(!has_listener(port));
    }
}
