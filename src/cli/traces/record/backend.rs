//! A client of the application's own backend, with the headers, certificates and proxy that its exporter would use.

use std::fs;
use std::io::ErrorKind;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use ceiling_tables::reason;
use percent_encoding::percent_decode_str;
use rustls::crypto::ring;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::sign::CertifiedKey;
use ureq::http::header::RETRY_AFTER;
use ureq::http::{HeaderMap, HeaderName, HeaderValue, Request, Uri};
use ureq::tls::{Certificate, ClientCert, PrivateKey, RootCerts, TlsConfig};
use ureq::{Agent, Error, Proxy, ProxyProtocol, Timeout};

use super::endpoint::{self, USE_HTTP, cannot_forward, host, port};
use super::launch::Launch;
use crate::cli::terminal::exit::Failure;

/// The default timeout of an exporter.
const TIMEOUT_MIN: Duration = Duration::from_secs(10);
const TIMEOUT_MAX: Duration = Duration::from_secs(600);
/// A timeout is in milliseconds, but Python reads it as seconds. A smaller number than this can only mean seconds.
const TIMEOUT_MS_MIN: f64 = 100.0;
/// How long the start of a recording waits for the backend.
const CHECK_TIMEOUT: Duration = Duration::from_secs(2);
const TRUST: &str = "set OTEL_EXPORTER_OTLP_CERTIFICATE to the authority of the backend's certificate, which must not \
    have `CA:TRUE` itself, and OTEL_EXPORTER_OTLP_CLIENT_CERTIFICATE if the backend requires one";
/// The headers that belong to the connection with the receiver.
const HOP_HEADERS: [&str; 11] = [
    "accept-encoding",
    "connection",
    "content-length",
    "expect",
    "host",
    "http2-settings",
    "keep-alive",
    "proxy-authorization",
    "te",
    "transfer-encoding",
    "upgrade",
];

/// A receiver of OTLP/HTTP.
pub(super) struct Backend {
    url: Uri,
    headers: HeaderMap,
    agent: Agent,
    /// How long an export may take.
    pub(super) timeout: Duration,
}

/// Why the backend has not confirmed an export.
pub(super) struct SendError {
    pub(super) cause: String,
    /// If the export may be sent again: the least time until then.
    pub(super) retry_after: Option<Duration>,
}

impl Backend {
    /// The backend of the application's traces, if they have one. Fails if they cannot be forwarded to it.
    pub(super) fn of(launch: &Launch, receiver: SocketAddr) -> Result<Option<Backend>, Failure> {
        let Some(url) = endpoint::find(launch, receiver)? else { return Ok(None) };
        let timeout = timeout(launch);
        let config = Agent::config_builder()
            .http_status_as_error(false)
            // Another host must not get the keys.
            .max_redirects(0)
            .proxy(proxy(launch, &url)?)
            .timeout_connect(Some(timeout / 2))
            .timeout_global(Some(timeout))
            .tls_config(tls(launch, url.scheme_str() == Some("https"))?);
        let backend = Backend { url, headers: headers(launch), agent: config.build().new_agent(), timeout };
        backend.check()?;
        Ok(Some(backend))
    }

    /// Fails if the backend answers a request without data in a way that rules out exports. One that is down may recover.
    fn check(&self) -> Result<(), Failure> {
        let request = self.agent.options(&self.url).header("connection", "close");
        let (cause, remedy) = match request.config().timeout_global(Some(CHECK_TIMEOUT)).build().call() {
            Ok(response) if matches!(response.status().as_u16(), 307 | 308) => {
                ("redirects to another URL".to_owned(), USE_HTTP)
            }
            Err(Error::Protocol(_)) => {
                ("does not speak HTTP/1.1, so it may expect gRPC".to_owned(), USE_HTTP)
            }
            Err(error) if is_of_tls(&error) => (format!("fails with TLS ({})", described(&error)), TRUST),
            _ => return Ok(()),
        };
        Err(cannot_forward(&format!("{} {cause}", self.name()), remedy))
    }

    /// The host and the port. The rest of the URL may contain a key.
    pub(super) fn name(&self) -> String {
        format!("{}:{}", self.url.host().unwrap_or_default(), port(&self.url))
    }

    /// Sends an export once. The `headers` of the application replace those of its environment.
    pub(super) fn send(&self, headers: &HeaderMap, body: &[u8]) -> Result<(), SendError> {
        let mut sent = headers.clone();
        for name in HOP_HEADERS {
            sent.remove(name);
        }
        let mut request = Request::post(&self.url).body(body).expect("the URL is valid");
        request.headers_mut().clone_from(&self.headers);
        request.headers_mut().extend(sent);
        let mut response = self.agent.run(request).map_err(|error| {
            // A backend that is merely slow has the export already.
            let is_slow = matches!(error, Error::Timeout(phase) if phase != Timeout::Connect);
            let retry_after = (!is_slow && !is_of_tls(&error)).then_some(Duration::ZERO);
            SendError { cause: described(&error), retry_after }
        })?;
        // This frees the connection for the next export. The text may repeat a key or a prompt.
        let _ = response.body_mut().read_to_vec();
        if response.status().is_success() {
            return Ok(());
        }
        let status = response.status().as_u16();
        let wait_s = response.headers().get(RETRY_AFTER).and_then(|value| value.to_str().ok()?.parse().ok());
        Err(SendError {
            cause: format!("status {status}"),
            retry_after: matches!(status, 429 | 502..=504).then(|| Duration::from_secs(wait_s.unwrap_or(0))),
        })
    }
}

fn is_of_tls(error: &Error) -> bool {
    match error {
        Error::Io(error) => error.kind() == ErrorKind::InvalidData,
        _ => matches!(error, Error::Tls(_) | Error::Rustls(_)),
    }
}

fn described(error: &Error) -> String {
    match error {
        Error::Io(error) if error.kind() == ErrorKind::InvalidData => error.to_string(),
        Error::Io(error) => reason(error),
        Error::Timeout(_) => "no answer in time".to_owned(),
        // These may quote the URL or a header.
        Error::BadUri(_) | Error::Http(_) | Error::Protocol(_) => "invalid HTTP".to_owned(),
        _ => error.to_string(),
    }
}

fn timeout(launch: &Launch) -> Duration {
    let number = launch.option("TIMEOUT").and_then(|(_, text)| text.parse::<f64>().ok()).unwrap_or(0.0);
    let seconds = if number < TIMEOUT_MS_MIN { number } else { number / 1e3 };
    Duration::try_from_secs_f64(seconds).unwrap_or_default().clamp(TIMEOUT_MIN, TIMEOUT_MAX)
}

/// Like the SDKs, skips an invalid entry.
fn headers(launch: &Launch) -> HeaderMap {
    let decoded = |text: &str| percent_decode_str(text).collect::<Vec<u8>>().trim_ascii().to_vec();
    let header = |entry: &str| {
        let (name, value) = entry.split_once('=')?;
        Some((HeaderName::from_bytes(&decoded(name)).ok()?, HeaderValue::from_bytes(&decoded(value)).ok()?))
    };
    launch.option("HEADERS").iter().flat_map(|(_, list)| list.split(',')).filter_map(header).collect()
}

/// The proxy for the scheme of `url`. That of `ureq` ignores the scheme, and so could show the spans to another proxy.
fn proxy(launch: &Launch, url: &Uri) -> Result<Option<Proxy>, Failure> {
    let value = |name: &str| launch.value(name).or_else(|| launch.value(&name.to_uppercase()));
    let host = host(url).to_lowercase();
    let is_exempt = host == "localhost"
        || host.parse().is_ok_and(|address: IpAddr| address.is_loopback())
        || value("no_proxy").unwrap_or_default().split(',').any(|entry| covers(entry, &host, port(url)));
    let of_scheme = value(&format!("{}_proxy", url.scheme_str().unwrap_or_default()));
    let Some(text) = of_scheme.or(value("all_proxy")).filter(|_| !is_exempt) else { return Ok(None) };
    match Proxy::new(text) {
        Ok(proxy) if matches!(proxy.protocol(), ProxyProtocol::Http | ProxyProtocol::Https) => {
            Ok(Some(proxy))
        }
        _ => Err(cannot_forward("the proxy is not an HTTP proxy", "add the backend's host to NO_PROXY")),
    }
}

/// Whether an entry of `NO_PROXY` is `host`, one of its domains, or its network.
fn covers(entry: &str, host: &str, port: u16) -> bool {
    let entry = entry.trim().to_lowercase();
    if let Some((network, length)) = entry.split_once('/')
        && let (Ok(network), Ok(address)) = (network.parse::<Ipv4Addr>(), host.parse::<Ipv4Addr>())
    {
        return length
            .parse()
            .is_ok_and(|length: u32| (network.to_bits() ^ address.to_bits()).leading_zeros() >= length);
    }
    let domain = entry.trim_end_matches(&format!(":{port}")).trim_start_matches(['*', '.']);
    entry == "*" || host == domain || host.ends_with(&format!(".{domain}"))
}

/// Only a backend with TLS needs the files that the variables name.
fn tls(launch: &Launch, is_needed: bool) -> Result<TlsConfig, Failure> {
    #[expect(
        deprecated,
        reason = "`ring` lacks post-quantum key exchange, but is the only provider in this build"
    )]
    let provider = Arc::new(ring::default_provider());
    let config = TlsConfig::builder().unversioned_rustls_crypto_provider(Arc::clone(&provider));
    let file = |option: &str| launch.option(option).filter(|_| is_needed);
    let roots = match file("CERTIFICATE") {
        Some((name, path)) => RootCerts::new_with_certs(&converted(&certificates(&name, path)?)),
        None => RootCerts::PlatformVerifier,
    };
    let config = config.root_certs(roots);
    let Some((name, path)) = file("CLIENT_CERTIFICATE") else { return Ok(config.build()) };
    let chain = certificates(&name, path)?;
    // One file may have both the certificate and its key.
    let (name, path) = file("CLIENT_KEY").unwrap_or((name, path));
    let pem = read(&name, path)?;
    // `ureq` panics if the key is not that of the certificate.
    let is_paired = PrivateKeyDer::from_pem_slice(&pem)
        .is_ok_and(|key| CertifiedKey::from_der(chain.clone(), key, &provider).is_ok());
    let key = PrivateKey::from_pem(&pem).ok().filter(|_| is_paired);
    let key =
        key.ok_or_else(|| invalid_file(&name, path, "it has no usable key for the client's certificate"))?;
    Ok(config.client_cert(Some(ClientCert::new_with_certs(&converted(&chain), key))).build())
}

fn certificates(name: &str, path: &str) -> Result<Vec<CertificateDer<'static>>, Failure> {
    let all: Vec<_> = CertificateDer::pem_slice_iter(&read(name, path)?).flatten().collect();
    if all.is_empty() { Err(invalid_file(name, path, "it has no certificate")) } else { Ok(all) }
}

fn converted(certificates: &[CertificateDer<'_>]) -> Vec<Certificate<'static>> {
    certificates.iter().map(|der| Certificate::from_der(der).to_owned()).collect()
}

fn read(name: &str, path: &str) -> Result<Vec<u8>, Failure> {
    fs::read(path).map_err(|error| invalid_file(name, path, &reason(&error)))
}

fn invalid_file(name: &str, path: &str, cause: &str) -> Failure {
    // The variable may have the key itself in place of a path.
    let file = if path.contains("-----") { "a file" } else { path };
    cannot_forward(&format!("cannot read {file}: {cause}"), &format!("set {name} to the path of a PEM file"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_proxy_is_that_of_the_scheme_unless_the_host_is_exempt() {
        for (variables, url, expected) in [
            ("HTTPS_PROXY=secure http_proxy=plain", "https://a.test", Some("secure")),
            ("HTTPS_PROXY=secure", "http://a.test", None),
            ("ALL_PROXY=any NO_PROXY=b.test,10.1.0.0/16", "http://ab.test", Some("any")),
            ("ALL_PROXY=any NO_PROXY=b.test", "http://a.b.test", None),
            ("ALL_PROXY=any NO_PROXY=b.test,10.1.0.0/16", "http://10.1.2.3", None),
            ("ALL_PROXY=any", "http://[::1]:1", None),
        ] {
            let found = proxy(&Launch::of(variables, "app"), &Uri::from_static(url)).expect("a valid proxy");
            assert_eq!(found.as_ref().map(Proxy::host), expected, "{variables} {url}");
        }
    }

    #[test]
    fn a_timeout_is_read_in_the_unit_that_fits_it() {
        let seconds =
            |text: &str| timeout(&Launch::of(&format!("OTEL_EXPORTER_OTLP_TIMEOUT={text}"), "app")).as_secs();
        assert_eq!(["", "30", "30000", "500", "-1", "nan"].map(seconds), [10, 30, 30, 10, 10, 10]);
    }
}
