//! The command of an application, and the OpenTelemetry settings that it would have without the recorder.

use std::collections::BTreeMap;
use std::ffi::{OsStr, OsString};
use std::net::SocketAddr;
use std::path::Path;
use std::process::Command;

use super::dotenv::dotenv_variables;
use super::{assignments, scripts};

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

    /// Whether `setting` gives the variable `name` the value that it has already.
    pub(super) fn repeats(&self, name: &str, setting: &LateSetting) -> bool {
        self.choice(name).is_some_and(|value| value == setting.value)
    }

    /// The values that the command, its scripts, another variable such as `JAVA_OPTS`, or `.env` give to the variable `name`.
    pub(super) fn late_settings(&self, name: &str) -> Vec<LateSetting> {
        let in_script = |text: &str| assignments::in_script(text, name, self.value(name).is_some());
        let mut settings = Vec::new();
        let mut add = |source: &str, values: Vec<String>| {
            settings.extend(values.into_iter().map(|value| LateSetting { source: source.to_owned(), value }));
        };
        add("the command", in_script(&self.words.join(OsStr::new(" ")).to_string_lossy()));
        for script in scripts::of_command(&self.words, OsStr::new(self.value("PATH").unwrap_or_default())) {
            let values = if script.is_source() {
                assignments::in_source(&script.text, name)
            } else {
                in_script(&script.text)
            };
            add(&script.path.to_string_lossy(), values);
        }
        for (variable, text) in &self.environment {
            add(variable, in_script(text));
        }
        // A dotenv loader does not replace a variable.
        let loaded =
            dotenv_variables().remove(name).filter(|value| !value.is_empty() && self.value(name).is_none());
        add("a `.env` file", loaded.iter().map(|value| value.to_lowercase()).collect());
        settings
    }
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
    fn a_setting_is_found_in_each_file_that_the_command_runs() {
        let directory = tempfile::tempdir().unwrap();
        for (name, text) in [
            ("wrapper", "#!/bin/sh\nexport OTEL_X=wrapper"),
            ("outer", "#!/bin/sh\n. \"$(dirname \"$0\")/inner.sh\"; cat notes.md"),
            ("inner.sh", "OTEL_X=inner; ./outer"),
            ("notes.md", "OTEL_X=notes"),
            ("Makefile", "run:\n\tOTEL_X=make app"),
            ("package.json", r#"{"scripts": {"start": "OTEL_X=npm node app.js"}}"#),
            ("reader", "#!/usr/bin/env python3\nOTEL_X = os.getenv('OTEL_X')"),
            ("writer.py", "os.environ['OTEL_X'] = 'python'"),
        ] {
            std::fs::write(directory.path().join(name), text).unwrap();
        }
        let root = directory.path().to_str().unwrap();
        let values = |command: &[&str]| {
            let command: Vec<OsString> = command.iter().map(OsString::from).collect();
            let launch = Launch::new(&command, [("PATH".to_owned(), root.to_owned())].into()).unwrap();
            launch.late_settings("OTEL_X").into_iter().map(|setting| setting.value).collect::<Vec<_>>()
        };
        assert_eq!(values(&["wrapper"]), ["wrapper"]);
        assert_eq!(values(&["sh", "-c", "true && outer"]), ["inner"]);
        assert_eq!(values(&["make", "-C", root]), ["make"]);
        assert_eq!(values(&["npm", "--prefix", root, "start"]), ["npm"]);
        assert_eq!(values(&["python", &format!("{root}/writer.py")]), ["python"]);
        assert!(values(&["reader"]).is_empty());
    }
}
