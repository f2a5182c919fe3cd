//! Agents in processes of their own that learn from each other: what they save by not solving alone.
//!
//! `./run redis` and `./run postgres` start a server for them; with `OUTCOMES_URL` they take one that runs, and should
//! find it without outcomes. The last agent comes when half of the work is done, and learns from what was published
//! before.
//!
//! The agents work in rounds, and the process that starts them is their barrier: nobody publishes before all have
//! asked. So what each of them knows, and with it the output, does not depend on how they are scheduled.

mod agent;

use std::error::Error;
use std::io::{BufRead as _, BufReader, Lines, Write as _};
use std::process::{Child, ChildStdin, ChildStdout, Command, ExitCode, Stdio};

use transports::Result;

use crate::agent::{AGENT_COUNT, ROUND_COUNT, Work};

/// The round in which the last agent comes.
const LATE_ROUND: u64 = ROUND_COUNT / 2;

/// An agent's process, and the pipes over which it is told to go on.
struct Member {
    agent: u64,
    process: Child,
    to: ChildStdin,
    from: Lines<BufReader<ChildStdout>>,
}

impl Member {
    fn start(agent: u64, first_round: u64) -> Result<Self> {
        let mut command = Command::new(std::env::current_exe()?);
        command.args([agent.to_string(), first_round.to_string()]);
        let mut process = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let to = process.stdin.take().ok_or("an agent has no input")?;
        let from = process.stdout.take().ok_or("an agent has no output")?;
        Ok(Member { agent, process, to, from: BufReader::new(from).lines() })
    }

    /// The next line that the agent writes.
    fn line(&mut self) -> Result<String> {
        let line = self.from.next().transpose()?;
        Ok(line.ok_or_else(|| format!("agent {} ended early", self.agent + 1))?)
    }
}

impl Drop for Member {
    /// Whoever is left when something breaks ends, too.
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Waits until all agents have come this far, and lets them go on.
fn meet(members: &mut [Member]) -> Result<()> {
    for member in &mut *members {
        member.line()?;
    }
    for member in members {
        writeln!(member.to)?;
    }
    Ok(())
}

/// All agents, from the first round to the last.
fn run() -> Result<Vec<Work>> {
    let mut members = Vec::new();
    for round in 0..ROUND_COUNT {
        for agent in 0..AGENT_COUNT {
            let first_round = if agent + 1 == AGENT_COUNT { LATE_ROUND } else { 0 };
            if round == first_round {
                members.push(Member::start(agent, first_round)?);
            }
        }
        // All have asked, and then all have told.
        meet(&mut members)?;
        meet(&mut members)?;
    }
    members.iter_mut().map(|member| Work::read(&member.line()?)).collect()
}

fn print(works: &[Work]) -> Result<()> {
    println!("{:<8} {:>7} {:>7} {:>12} {:>8} {:>8}", "", "solved", "reused", "of others", "in vain", "steps");
    for (index, Work { solved, reused, reused_of_others, reused_in_vain, steps }) in works.iter().enumerate()
    {
        let name = format!("agent {}", index + 1);
        println!("{name:<8} {solved:>7} {reused:>7} {reused_of_others:>12} {reused_in_vain:>8} {steps:>8}");
    }
    match works.iter().position(|work| work.reused_of_others == 0) {
        Some(index) => Err(format!("agent {} has learned from nobody", index + 1).into()),
        None => Ok(()),
    }
}

/// An error and what caused it, in one line.
fn told(error: &(dyn Error + 'static)) -> String {
    let causes = std::iter::successors(Some(error), |error| (*error).source());
    causes.map(ToString::to_string).collect::<Vec<_>>().join(": ")
}

fn main() -> ExitCode {
    let numbers: Vec<u64> = std::env::args().skip(1).filter_map(|word| word.parse().ok()).collect();
    let (name, end) = match numbers[..] {
        [agent, first_round] => (format!("agent {}", agent + 1), agent::live(agent, first_round)),
        _ => ("transports".to_owned(), run().and_then(|works| print(&works))),
    };
    match end {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{name}: {}", told(error.as_ref()));
            ExitCode::FAILURE
        }
    }
}
