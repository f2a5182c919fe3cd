//! Runs agents in separate processes that share their outcomes, and prints how many answers they reuse.
//!
//! `./run redis` and `./run postgres` start a temporary server. To use an existing server, set `OUTCOMES_URL` and run
//! this program directly; the server should not contain any outcomes yet. The last agent joins halfway through, and
//! learns from the outcomes published earlier.
//!
//! The agents work in rounds, with the parent process as a barrier: no agent publishes until all have finished their
//! queries. This makes the output independent of process scheduling.

mod agent;

use std::error::Error;
use std::io::{BufRead as _, BufReader, Lines, Write as _};
use std::process::{Child, ChildStdin, ChildStdout, Command, ExitCode, Stdio};

use transports::Result;

use crate::agent::{AGENT_COUNT, ROUND_COUNT, Work};

/// The round in which the last agent joins.
const LATE_ROUND: u64 = ROUND_COUNT / 2;

/// An agent's child process, with the pipes that implement the barrier.
struct AgentProcess {
    agent: u64,
    process: Child,
    to: ChildStdin,
    from: Lines<BufReader<ChildStdout>>,
}

impl AgentProcess {
    fn start(agent: u64, first_round: u64) -> Result<Self> {
        let mut command = Command::new(std::env::current_exe()?);
        command.args([agent.to_string(), first_round.to_string()]);
        let mut process = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let to = process.stdin.take().ok_or("cannot open an agent's stdin")?;
        let from = process.stdout.take().ok_or("cannot open an agent's stdout")?;
        Ok(AgentProcess { agent, process, to, from: BufReader::new(from).lines() })
    }

    /// Reads the next line of the agent's output.
    fn line(&mut self) -> Result<String> {
        let line = self.from.next().transpose()?;
        Ok(line.ok_or_else(|| format!("agent {} exited early", self.agent + 1))?)
    }
}

impl Drop for AgentProcess {
    /// Kills the process, so that no agent keeps running after an error.
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Waits until all agents have reached the barrier, then lets them continue.
fn barrier(members: &mut [AgentProcess]) -> Result<()> {
    for member in &mut *members {
        member.line()?;
    }
    for member in members {
        writeln!(member.to)?;
    }
    Ok(())
}

/// Runs all rounds, and returns the work done by each agent.
fn run() -> Result<Vec<Work>> {
    let mut members = Vec::new();
    for round in 0..ROUND_COUNT {
        for agent in 0..AGENT_COUNT {
            let first_round = if agent + 1 == AGENT_COUNT { LATE_ROUND } else { 0 };
            if round == first_round {
                members.push(AgentProcess::start(agent, first_round)?);
            }
        }
        // The first barrier follows the queries, and the second follows the publishing.
        barrier(&mut members)?;
        barrier(&mut members)?;
    }
    members.iter_mut().map(|member| Work::read(&member.line()?)).collect()
}

fn print(works: &[Work]) -> Result<()> {
    println!(
        "{:<8} {:>7} {:>7} {:>12} {:>13} {:>8}",
        "", "solved", "reused", "from others", "failed reuse", "steps"
    );
    for (index, Work { solved, reused, reused_from_others, failed_reuses, steps }) in works.iter().enumerate()
    {
        let name = format!("agent {}", index + 1);
        println!("{name:<8} {solved:>7} {reused:>7} {reused_from_others:>12} {failed_reuses:>13} {steps:>8}");
    }
    match works.iter().position(|work| work.reused_from_others == 0) {
        Some(index) => Err(format!("agent {} did not reuse any answer from another agent", index + 1).into()),
        None => Ok(()),
    }
}

/// Formats an error and its causes on one line.
fn error_chain(error: &(dyn Error + 'static)) -> String {
    let causes = std::iter::successors(Some(error), |error| (*error).source());
    causes.map(ToString::to_string).collect::<Vec<_>>().join(": ")
}

fn main() -> ExitCode {
    let numbers: Vec<u64> = std::env::args().skip(1).filter_map(|arg| arg.parse().ok()).collect();
    let (name, result) = match numbers[..] {
        [agent, first_round] => (format!("agent {}", agent + 1), agent::run_agent(agent, first_round)),
        _ => ("transports".to_owned(), run().and_then(|works| print(&works))),
    };
    match result {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{name}: {}", error_chain(error.as_ref()));
            ExitCode::FAILURE
        }
    }
}
