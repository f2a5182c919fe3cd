//! The top-level help, which lists the commands in groups.
//!
//! clap has a single heading for all subcommands, so the list is part of a help template. No command is hidden, which
//! keeps completions, the man page and `ceiling help <COMMAND>` complete.

use std::ffi::OsString;
use std::fmt::Write;

use clap::{ArgMatches, Command, CommandFactory};

use super::arguments::Arguments;

/// The headings and their commands, in the order of the help. Only `help --all` shows more than the first.
const GROUPS: [(&str, &[&str]); 6] = [
    ("Commands", &["init", "run", "find", "compare", "reproduce", "record", "probe", "plan"]),
    ("More questions", &["explain", "trace", "import"]),
    ("Scenarios and results", &["check", "show", "list", "report", "watch"]),
    ("Batch systems", &["cell", "merge"]),
    ("Checking the simulator", &["verify", "fuzz", "coverage"]),
    ("Shell and editor", &["completions", "man", "schema", "exit-codes"]),
];

/// The definition of the command line, whose help has the first group.
pub(super) fn command() -> Command {
    with_groups(&GROUPS[..1])
}

/// Parses `args`. `help --all` prints all commands and exits.
pub(super) fn matches(args: &[OsString]) -> ArgMatches {
    let has = |words: &[&str]| args.iter().skip(1).any(|arg| words.iter().any(|word| arg == word));
    match args.len() == 3 && has(&["--all", "-a"]) && has(&["help", "--help", "-h"]) {
        true => with_groups(&GROUPS).get_matches_from([&args[0], &"--help".into()]),
        false => command().try_get_matches_from(args).unwrap_or_else(|error| {
            if error.use_stderr() {
                super::files::reports::fail_unparsed(args);
            }
            error.exit()
        }),
    }
}

fn with_groups(groups: &[(&str, &[&str])]) -> Command {
    let command = Arguments::command();
    let (groups, header) = (grouped_commands(&command, groups), command.get_styles().get_header());
    let template = format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{groups}\
         {header}Options:{header:#}\n{{options}}{{after-help}}"
    );
    command.help_template(template)
}

/// Lists each group's commands under its heading, with the names and summaries that `command` defines.
fn grouped_commands(command: &Command, groups: &[(&str, &[&str])]) -> String {
    let (header, literal) = (command.get_styles().get_header(), command.get_styles().get_literal());
    let width = command.get_subcommands().map(|subcommand| subcommand.get_name().len()).max().unwrap_or(0);
    let mut text = String::new();
    for (heading, names) in groups {
        let _ = writeln!(text, "{header}{heading}:{header:#}");
        for subcommand in names.iter().filter_map(|name| command.find_subcommand(name)) {
            let name = subcommand.get_name();
            let summary = subcommand.get_about().map(ToString::to_string).unwrap_or_default();
            let _ = writeln!(text, "  {literal}{name:<width$}{literal:#}  {summary}");
        }
        text.push('\n');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_command_is_in_exactly_one_group() {
        let command = command();
        let mut defined: Vec<&str> = command.get_subcommands().map(Command::get_name).collect();
        let mut grouped: Vec<&str> = GROUPS.iter().flat_map(|(_, names)| *names).copied().collect();
        defined.sort_unstable();
        grouped.sort_unstable();
        assert_eq!(grouped, defined);
    }

    #[test]
    fn every_way_to_ask_for_help_lists_the_groups() {
        let groups = anstream::adapter::strip_str(&grouped_commands(&command(), &GROUPS[..1])).to_string();
        assert!(groups.starts_with("Commands:\n  init "), "{groups}");
        for args in [&["ceiling"][..], &["ceiling", "-h"], &["ceiling", "--help"], &["ceiling", "help"]] {
            let help = command().try_get_matches_from(args).expect_err("clap returns the help").to_string();
            assert!(help.contains(&groups) && !help.contains("explain"), "{args:?}: {help}");
        }
    }

    #[test]
    fn the_help_of_a_command_does_not_list_the_groups() {
        let help = command().try_get_matches_from(["ceiling", "help", "run"]);
        let help = help.expect_err("clap returns the help").to_string();
        assert!(help.contains("--replicates") && !help.contains("Commands:"), "{help}");
    }

    /// clap does not wrap the text of a template.
    #[test]
    fn summaries_fit_in_80_columns() {
        let groups = anstream::adapter::strip_str(&grouped_commands(&command(), &GROUPS)).to_string();
        assert_eq!(groups.lines().find(|line| line.chars().count() > 80), None);
    }
}
