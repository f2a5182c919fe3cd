//! Starts the recorded application, and passes signals on to it.

use std::ffi::{OsStr, c_int};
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

use super::launch::{Launch, inherited_environment};
use super::redirection;
use crate::cli::machine::interrupt;
use crate::cli::terminal::exit::Failure;
use crate::cli::terminal::output::eprint_text;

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
    /// A command that exports its traces, logs and metrics only to the receiver at `address`.
    pub(in crate::cli) fn command(program: &OsStr, address: SocketAddr) -> Command {
        let launch =
            Launch::new(&[program.to_owned()], inherited_environment()).expect("the command has a program");
        redirection::of_all_signals(&launch, address)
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
