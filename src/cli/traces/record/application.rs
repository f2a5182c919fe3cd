//! Starts the recorded application with an environment that points to the receiver, and passes signals on to it.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString, c_int};
use std::io::{ErrorKind, IsTerminal};
use std::net::SocketAddr;
use std::os::unix::process::ExitStatusExt;
use std::process::Command;

use ceiling_tables::reason;
use rustix::process::{Pid, Signal, kill_process_group, test_kill_process_group};
use shared_child::SharedChild;
use shared_child::unix::SharedChildExt;
use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM, SIGXFSZ};
use signal_hook::iterator::SignalsInfo;
use signal_hook::iterator::exfiltrator::WithRawSiginfo;

use crate::cli::machine::interrupt;
use crate::cli::terminal::exit::Failure;
use crate::cli::terminal::output::eprint_text;

const EXPORTER_PREFIX: &str = "OTEL_EXPORTER_OTLP_";

/// Settings of the SDK that apply unless the user has set them.
const DEFAULTS: [(&str, &str); 3] = [
    // With the SDK's 5 s, the counts lag, and an application that is killed loses more spans.
    ("OTEL_BSP_SCHEDULE_DELAY", "1000"),
    // The SDK drops the spans that do not fit in its queue of 2,048.
    ("OTEL_BSP_MAX_QUEUE_SIZE", "16384"),
    // Some instrumentations write attributes for each message, which displace the token counts at the SDK's 128.
    ("OTEL_SPAN_ATTRIBUTE_COUNT_LIMIT", "4096"),
];

pub(in crate::cli) type Environment = BTreeMap<String, String>;

/// The running application.
pub(in crate::cli) struct Application(SharedChild);

/// The signals that have been sent to this process.
pub(in crate::cli) struct Interrupts(SignalsInfo<WithRawSiginfo>);

/// A request to stop.
#[derive(Clone, Copy, Debug)]
pub(in crate::cli) struct Interrupt {
    pub(in crate::cli) signal: c_int,
    is_from_terminal: bool,
}

impl Interrupts {
    pub(super) fn listen() -> Result<Self, Failure> {
        Interrupts::of(&[SIGINT, SIGTERM])
    }

    /// For an application in its own process group, which the end of the terminal does not reach.
    pub(in crate::cli) fn listen_with_hangup() -> Result<Self, Failure> {
        Interrupts::of(&[SIGINT, SIGTERM, SIGHUP])
    }

    fn of(signals: &[c_int]) -> Result<Self, Failure> {
        // With a handler for SIGXFSZ, a write beyond `ulimit -f` fails instead of ending the process.
        let signals = SignalsInfo::new(signals.iter().chain(&[SIGXFSZ]))
            .map_err(|error| Failure::input_output(format!("cannot listen for signals: {error}")))?;
        interrupt::stop_exiting_silently();
        Ok(Interrupts(signals))
    }

    pub(in crate::cli) fn pending(&mut self) -> impl Iterator<Item = Interrupt> {
        self.0.pending().filter(|info| info.si_signo != SIGXFSZ).map(|info| Interrupt {
            signal: info.si_signo,
            // Linux gives a positive code to the signals that the kernel sends.
            is_from_terminal: match cfg!(target_os = "linux") {
                true => info.si_code > 0,
                false => info.si_signo == SIGINT && std::io::stdin().is_terminal(),
            },
        })
    }
}

impl Application {
    pub(super) fn start(
        program: &OsStr,
        arguments: &[OsString],
        address: SocketAddr,
    ) -> Result<Self, Failure> {
        warnings(&inherited_environment())
            .into_iter()
            .for_each(|warning| eprint_text(format_args!("warning: {warning}")));
        Application::spawn(Application::command(program, address).args(arguments))
    }

    /// A command that exports its spans to the receiver at `address`.
    pub(in crate::cli) fn command(program: &OsStr, address: SocketAddr) -> Command {
        let (inherited, mut command) = (inherited_environment(), Command::new(program));
        // Endpoints, headers and certificates are meant for the user's own backend.
        for name in inherited.keys().filter(|name| name.starts_with(EXPORTER_PREFIX)) {
            if !name.ends_with("_COMPRESSION") && !name.ends_with("_TIMEOUT") {
                command.env_remove(name);
            }
        }
        command.envs(variables(&inherited, address));
        command
    }

    pub(in crate::cli) fn spawn(command: &mut Command) -> Result<Self, Failure> {
        SharedChild::spawn(command).map(Application).map_err(|error| {
            // The exit codes are those of a shell.
            let (code, help) = match error.kind() {
                ErrorKind::NotFound => {
                    (127, "check the name and PATH; pass each argument as its own word after `--`")
                }
                _ => (
                    126,
                    "check that the file is executable, or name its interpreter, as in `-- python app.py`",
                ),
            };
            let message = format!("cannot start `{}`: {}", command.get_program().display(), reason(&error));
            Failure::usage(message).help(help).with_code(code)
        })
    }

    /// A terminal sends Ctrl-C to the application too, and a second signal would interrupt its flush.
    pub(super) fn forward(&self, interrupt: Interrupt) {
        if !interrupt.is_from_terminal
            && let Err(error) = self.0.send_signal(interrupt.signal)
        {
            eprint_text(format_args!(
                "warning: cannot pass the signal on to the command: {}",
                reason(&error)
            ));
        }
    }

    /// Sends `signal`, if any, to the process group that the application leads. Returns whether the group has a process.
    pub(in crate::cli) fn signal_group(&self, signal: Option<Signal>) -> bool {
        let Some(group) = i32::try_from(self.0.id()).ok().and_then(Pid::from_raw) else { return false };
        signal
            .map_or_else(|| test_kill_process_group(group), |signal| kill_process_group(group, signal))
            .is_ok()
    }

    /// The exit code as a shell reports it, or `None` while the application runs.
    pub(in crate::cli) fn exit_code(&self) -> Result<Option<u8>, Failure> {
        let status = self.0.try_wait().map_err(|error| {
            Failure::input_output(format!("cannot wait for the command: {}", reason(&error)))
        })?;
        Ok(status.map(|status| status.code().unwrap_or_else(|| 128 + status.signal().unwrap_or(0)) as u8))
    }
}

pub(in crate::cli) fn inherited_environment() -> Environment {
    let text = |text: OsString| text.to_string_lossy().into_owned();
    std::env::vars_os().map(|(name, value)| (text(name), text(value))).collect()
}

/// The variables to set for the application.
fn variables(inherited: &Environment, address: SocketAddr) -> Vec<(&'static str, String)> {
    let mut variables = vec![
        ("OTEL_TRACES_EXPORTER", "otlp".to_owned()),
        ("OTEL_EXPORTER_OTLP_ENDPOINT", format!("http://{address}")),
        ("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", format!("http://{address}/v1/traces")),
        ("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf".to_owned()),
        ("OTEL_EXPORTER_OTLP_TRACES_PROTOCOL", "http/protobuf".to_owned()),
    ];
    let unset = DEFAULTS.into_iter().filter(|(name, _)| !inherited.contains_key(*name));
    variables.extend(unset.map(|(name, value)| (name, value.to_owned())));
    // A proxy would see the prompts, and could not reach this address.
    if inherited
        .keys()
        .any(|name| matches!(&*name.to_lowercase(), "http_proxy" | "https_proxy" | "all_proxy"))
    {
        for (name, other) in [("no_proxy", "NO_PROXY"), ("NO_PROXY", "no_proxy")] {
            let hosts =
                [name, other].iter().filter_map(|name| inherited.get(*name)).find(|hosts| !hosts.is_empty());
            variables.push(match hosts {
                Some(hosts) if hosts == "*" => (name, hosts.clone()),
                Some(hosts) => (name, format!("{hosts},{}", address.ip())),
                None => (name, address.ip().to_string()),
            });
        }
    }
    variables
}

/// Describes the inherited settings that lose spans, and those that the recording replaces.
fn warnings(inherited: &Environment) -> Vec<&'static str> {
    let value = |name: &str| inherited.get(name).map_or(String::new(), |value| value.trim().to_lowercase());
    let samples_all = match value("OTEL_TRACES_SAMPLER").trim_start_matches("parentbased_") {
        "" | "always_on" => true,
        "traceidratio" => value("OTEL_TRACES_SAMPLER_ARG").parse().ok().is_none_or(|ratio: f64| ratio >= 1.0),
        _ => false,
    };
    let has_backend =
        inherited.keys().any(|name| name.starts_with(EXPORTER_PREFIX) && name.ends_with("ENDPOINT"));
    let warnings = [
        (
            value("OTEL_SDK_DISABLED") == "true",
            "OTEL_SDK_DISABLED is true, so the application will export no spans",
        ),
        (
            !samples_all,
            "OTEL_TRACES_SAMPLER drops traces, so the recorded load will be too low; set it to always_on",
        ),
        (
            has_backend,
            "the OTLP endpoint in the environment is replaced, and receives nothing during the recording",
        ),
    ];
    warnings.into_iter().filter_map(|(applies, warning)| applies.then_some(warning)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn environment(pairs: &[(&str, &str)]) -> Environment {
        pairs.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect()
    }

    #[test]
    fn the_receiver_is_exempt_from_a_proxy() {
        let no_proxy = |pairs: &[(&str, &str)]| {
            let variables = variables(&environment(pairs), SocketAddr::from(([127, 0, 0, 1], 4318)));
            let lists = variables.into_iter().filter(|(name, _)| name.eq_ignore_ascii_case("no_proxy"));
            lists.map(|(_, hosts)| hosts).collect::<Vec<_>>()
        };
        assert!(no_proxy(&[]).is_empty());
        assert_eq!(no_proxy(&[("HTTP_PROXY", "p")]), ["127.0.0.1"; 2]);
        assert_eq!(no_proxy(&[("all_proxy", "p"), ("NO_PROXY", "db")]), ["db,127.0.0.1"; 2]);
        assert_eq!(no_proxy(&[("http_proxy", "p"), ("no_proxy", "*")]), ["*"; 2]);
    }

    #[test]
    fn only_a_sampler_that_drops_traces_gets_a_warning() {
        let count = |sampler: &str, ratio: &str| {
            warnings(&environment(&[("OTEL_TRACES_SAMPLER", sampler), ("OTEL_TRACES_SAMPLER_ARG", ratio)]))
                .len()
        };
        assert_eq!([count("parentbased_always_on", ""), count("traceidratio", "1.0")], [0, 0]);
        assert_eq!([count("always_off", ""), count("parentbased_traceidratio", "0.1")], [1, 1]);
    }
}
