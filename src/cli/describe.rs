//! Commands that describe the program: `completions`, `man` and `exit-codes`.

use std::io;

use clap::{Command, CommandFactory};
use clap_complete::Shell;
use clap_mangen::Man;

use crate::cli::arguments::Arguments;
use crate::cli::terminal::exit::{CODES, Failure, Outcome};
use crate::cli::terminal::output::print;

/// `ceiling completions`.
pub(super) fn completions(shell: Shell) -> Outcome {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut Arguments::command(), "ceiling", &mut script);
    print(&String::from_utf8_lossy(&script))
}

/// `ceiling man`: one page that covers all commands.
pub(super) fn man() -> Outcome {
    print(&page().map_err(|error| Failure::internal(format!("cannot render the man page: {error}")))?)
}

fn page() -> io::Result<String> {
    let mut command = Arguments::command();
    command.build();
    let mut page = Vec::new();
    Man::new(command.clone()).render(&mut page)?;
    for subcommand in command.get_subcommands().filter(|subcommand| subcommand.get_name() != "help") {
        page.extend(chapter(subcommand)?);
    }
    let page = String::from_utf8_lossy(&page).replace(".SH EXTRA", ".SH EXAMPLE");
    Ok(without_other_pages(&page.replace(".SS EXTRA", ".SS EXAMPLE")))
}

/// Rewrites references such as `ceiling-run(1)`, because commands are sections of this page and have no pages of their
/// own.
fn without_other_pages(page: &str) -> String {
    let line = |line: &str| match line.strip_prefix("ceiling\\-").and_then(|rest| rest.strip_suffix("(1)")) {
        Some(subcommand) => format!("ceiling {subcommand}\n"),
        None => format!("{line}\n"),
    };
    page.lines().map(line).collect()
}

/// Renders a command as one section. The sections of its standalone page become subsections.
fn chapter(subcommand: &Command) -> io::Result<Vec<u8>> {
    let page = Man::new(subcommand.clone());
    let mut sections = Vec::new();
    page.render_synopsis_section(&mut sections)?;
    page.render_description_section(&mut sections)?;
    page.render_options_section(&mut sections)?;
    page.render_extra_section(&mut sections)?;
    let sections = String::from_utf8_lossy(&sections).replace("\n.SH ", "\n.SS ");
    Ok(format!(".SH \"CEILING {}\"\n{sections}", subcommand.get_name().to_uppercase()).into_bytes())
}

/// `ceiling exit-codes`.
pub(super) fn exit_codes() -> Outcome {
    print(&format!("{CODES}\n"))
}
