//! The command of an application, and the OpenTelemetry settings that it would have without the recorder.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;

use super::dotenv::dotenv_variables;

pub(in crate::cli) type Environment = BTreeMap<String, String>;

/// What the names of the exporter's variables start with.
pub(super) const OTLP: &str = "OTEL_EXPORTER_OTLP_";

/// How the user starts the application.
pub(super) struct Launch {
    /// The program and its arguments.
    words: Vec<OsString>,
    /// The variables that a leading `env` has assigned. They are not in `words`, where they would override ours.
    assigned: Environment,
    pub(super) environment: Environment,
    /// The default ports of OTLP that were in use at the start.
    collector_ports: Vec<u16>,
}

/// A setting that applies only after the start, so that the recorder can neither rely on it nor replace it.
pub(super) struct LateSetting {
    /// Where it stands, such as "the command".
    pub(super) source: String,
    pub(super) value: String,
}

impl Launch {
    /// `None` if `command` is empty.
    pub(super) fn new(command: &[OsString], mut environment: Environment) -> Option<Launch> {
        let (program, arguments) = command.split_first()?;
        let mut words = vec![program.clone()];
        let mut assigned = Environment::new();
        let mut is_prefix = Path::new(program).ends_with("env");
        for argument in arguments {
            let assignment = argument.to_str().and_then(|text| text.split_once('='));
            is_prefix &= assignment.is_some_and(|(name, _)| !name.starts_with('-'));
            match assignment.filter(|_| is_prefix) {
                Some((name, value)) => drop(assigned.insert(name.to_owned(), value.to_owned())),
                None => words.push(argument.clone()),
            }
        }
        environment.extend(assigned.clone());
        Some(Launch { words, assigned, environment, collector_ports: Vec::new() })
    }

    /// Adds the ports of the collectors on this machine.
    pub(super) fn with_collector_ports(self, collector_ports: Vec<u16>) -> Launch {
        Launch { collector_ports, ..self }
    }

    /// The command as the user has given it.
    pub(super) fn command(&self) -> Command {
        let mut command = Command::new(&self.words[0]);
        command.args(&self.words[1..]).envs(&self.assigned);
        command
    }

    /// Whether the command names `program`.
    pub(super) fn runs(&self, program: &str) -> bool {
        self.words.iter().any(|word| word.to_string_lossy().contains(program))
    }

    /// The value of a variable. An empty one counts as unset.
    pub(super) fn value(&self, name: &str) -> Option<&str> {
        self.environment.get(name).map(|value| value.trim()).filter(|value| !value.is_empty())
    }

    /// The value of a variable that selects one of several words, whose case does not matter.
    pub(super) fn choice(&self, name: &str) -> Option<String> {
        self.value(name).map(str::to_lowercase)
    }

    /// The name and the value of the variable that gives the exporter of traces its `option`, such as `HEADERS`.
    pub(super) fn option(&self, option: &str) -> Option<(String, &str)> {
        [format!("{OTLP}TRACES_{option}"), format!("{OTLP}{option}")]
            .into_iter()
            .find_map(|name| self.value(&name).map(|value| (name, value)))
    }

    /// The entries of `OTEL_TRACES_EXPORTER`.
    pub(super) fn exporters(&self) -> Vec<String> {
        let list = self.choice("OTEL_TRACES_EXPORTER").unwrap_or_default();
        list.split(',').map(str::trim).filter(|name| !name.is_empty()).map(str::to_owned).collect()
    }

    /// The port of a collector that gets the signals for which no variable has an endpoint.
    pub(super) fn collector_port(&self, receiver: SocketAddr) -> Option<u16> {
        self.collector_ports.iter().copied().find(|port| *port != receiver.port())
    }

    /// The values that the command, its shell scripts or `.env` give to the variable `name`.
    pub(super) fn late_settings(&self, name: &str) -> Vec<LateSetting> {
        let line = self.words.join(OsStr::new(" ")).to_string_lossy().into_owned();
        let scripts = line.split_whitespace().map(Path::new);
        let scripts = scripts.filter(|path| path.extension().is_some_and(|extension| extension == "sh"));
        let files = scripts.filter(|path| path.is_file());
        let texts =
            files.filter_map(|path| Some((path.display().to_string(), fs::read_to_string(path).ok()?)));
        let mut settings = Vec::new();
        for (source, text) in texts.chain([("the command".to_owned(), line.clone())]) {
            let values = values_in(&text, name).into_iter();
            settings.extend(values.map(|value| LateSetting { source: source.clone(), value }));
        }
        // A dotenv loader does not replace a variable.
        let loaded =
            dotenv_variables().remove(name).filter(|value| !value.is_empty() && self.value(name).is_none());
        settings.extend(
            loaded
                .map(|value| LateSetting { source: "a `.env` file".to_owned(), value: value.to_lowercase() }),
        );
        settings
    }
}

/// The values of `name` in a command or a script, in lowercase. It may be a variable, a property of Java such as
/// `-Dotel.traces.sampler=…`, or an option of `opentelemetry-instrument` such as `--traces_sampler …`.
fn values_in(text: &str, name: &str) -> Vec<String> {
    let variable = name.to_lowercase();
    let property = format!("-d{}", variable.replace('_', "."));
    let option = variable.replacen("otel_", "--", 1);
    let mut values = Vec::new();
    for line in text.to_lowercase().lines().filter(|line| !line.trim_start().starts_with('#')) {
        let line = line.replace(['"', '\''], "").replace(" = ", "=");
        let mut words = line.split([' ', '\t', ';', '(']);
        while let Some(word) = words.next() {
            let value = match word.split_once('=') {
                Some((key, value)) if key == variable || key == property || key == option => Some(value),
                None if word == option => words.next(),
                _ => None,
            };
            let is_passed_on =
                |value: &str| value.replace('{', "").starts_with("$otel_") && !value.contains(':');
            values.extend(value.filter(|value| !value.is_empty() && !is_passed_on(value)).map(str::to_owned));
        }
    }
    values
}

pub(in crate::cli) fn inherited_environment() -> Environment {
    let text = |text: OsString| text.to_string_lossy().into_owned();
    std::env::vars_os().map(|(name, value)| (text(name), text(value))).collect()
}

#[cfg(test)]
impl Launch {
    /// The launch of `command` with `variables`, which are assignments. Spaces separate the words of both.
    pub(super) fn of(variables: &str, command: &str) -> Launch {
        let pairs = variables.split(' ').filter_map(|pair| pair.split_once('='));
        let environment = pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        let command: Vec<OsString> = command.split(' ').map(OsString::from).collect();
        Launch::new(&command, environment).expect("the command has a program")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leading_env_assigns_variables() {
        let launch = Launch::of("A=1 B=1", "/usr/bin/env A=2 app B=2");
        assert_eq!([launch.value("A"), launch.value("B")], [Some("2"), Some("1")]);
        assert_eq!(launch.words, ["/usr/bin/env", "app", "B=2"]);
    }

    #[test]
    fn a_setting_is_found_in_each_spelling_but_not_where_it_is_only_read() {
        let text = "export OTEL_TRACES_SAMPLER=\"a\"; java -Dotel.traces.sampler=b\n# OTEL_TRACES_SAMPLER=no\n\
            run --traces_sampler c --traces_sampler_arg 1 $OTEL_TRACES_SAMPLER\nOTEL_TRACES_SAMPLER=${OTEL_TRACES_SAMPLER}";
        assert_eq!(values_in(text, "OTEL_TRACES_SAMPLER"), ["a", "b", "c"]);
    }
}
