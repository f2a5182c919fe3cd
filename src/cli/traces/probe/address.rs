//! Decides whether a host is this machine, and resolves the address of a probe once.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, ToSocketAddrs};

use crate::cli::terminal::exit::Failure;

/// The addresses of `host`. Fails if any is not loopback, unless that is allowed. Connects to none.
pub(super) fn resolve(host: &str, port: u16, allows_remote: bool) -> Result<Vec<SocketAddr>, Failure> {
    let bare = host.trim_matches(['[', ']']);
    let addresses: Vec<SocketAddr> = if is_localhost(bare) {
        vec![(Ipv4Addr::LOCALHOST, port).into(), (Ipv6Addr::LOCALHOST, port).into()]
    } else {
        (bare, port).to_socket_addrs().map(Iterator::collect).unwrap_or_default()
    };
    let is_local = !addresses.is_empty() && addresses.iter().all(|address| is_own(address.ip()));
    match (is_local || allows_remote, addresses.is_empty()) {
        (false, _) => Err(remote(host)),
        (true, true) => Err(Failure::usage(format!("cannot resolve {host}")).help("check the URL")),
        (true, false) => Ok(addresses),
    }
}

pub(super) fn remote(host: &str) -> Failure {
    Failure::usage(format!("{host} is not a loopback address"))
        .help("run the application on 127.0.0.1; if you may load that host, add `--allow-remote`")
}

/// The host in a URL, or in `host:port`.
pub(super) fn host_of(url: &str) -> String {
    let rest = url.trim().split_once("://").map_or(url.trim(), |(_, rest)| rest);
    let authority = rest.split(['/', '?', '#']).next().unwrap_or_default();
    let host = authority.rsplit('@').next().unwrap_or_default();
    let host = match host.strip_prefix('[') {
        Some(bracketed) => bracketed.split(']').next(),
        None if host.parse::<Ipv6Addr>().is_ok() => Some(host),
        None => host.split(':').next(),
    };
    host.unwrap_or_default().trim_end_matches('.').to_lowercase()
}

/// Whether the name of a host shows that it is this machine. Does not resolve it.
pub(super) fn is_loopback(host: &str) -> bool {
    is_localhost(host) || host.parse().is_ok_and(is_own)
}

fn is_localhost(host: &str) -> bool {
    host.rsplit('.').next().is_some_and(|last| last.eq_ignore_ascii_case("localhost"))
}

/// Servers print 0.0.0.0 as their address, and a connection to it stays on this machine.
fn is_own(address: IpAddr) -> bool {
    address.to_canonical().is_loopback() || address.is_unspecified()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_this_machine_is_loopback() {
        for url in ["http://LOCALHOST:1/a", "127.0.0.2:80", "http://[::1]:1", "::1", "http://a:b@127.0.0.1"] {
            assert!(is_loopback(&host_of(url)), "{url}");
        }
        for url in ["http://127.0.0.1@example.com", "localhost.example.com", "192.0.2.1/127.0.0.1", ""] {
            assert!(!is_loopback(&host_of(url)), "{url}");
        }
    }
}
