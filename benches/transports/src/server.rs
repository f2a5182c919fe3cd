//! Reads the CPU time and version of the server process.

use std::fs;
use std::process::Command;
use std::time::Duration;

use transports::Result;

/// Clock ticks per second in /proc, which is the same on all common systems.
const TICKS_PER_S: u32 = 100;

/// The server that `with-server` has started.
pub struct Server {
    id: u32,
}

impl Server {
    pub fn from_environment() -> Result<Self> {
        let id =
            std::env::var("SERVER_PID").map_err(|_| "SERVER_PID is not set; use benches/transports/run")?;
        Ok(Server { id: id.parse()? })
    }

    /// Returns the total CPU time of the server and its child processes, including those that have exited.
    pub fn cpu(&self) -> Result<Duration> {
        let mut ticks = 0;
        for entry in fs::read_dir("/proc")? {
            // The process may have exited since the directory was read.
            let Ok(stat) = fs::read_to_string(entry?.path().join("stat")) else { continue };
            // The ID is followed by the process name in parentheses, which may contain any character.
            let Some((id, rest)) =
                stat.split_once(" (").zip(stat.rsplit_once(") ")).map(|(one, two)| (one.0, two.1))
            else {
                continue;
            };
            let numbers: Vec<u64> = rest.split(' ').map(|field| field.parse().unwrap_or(0)).collect();
            if id.parse() == Ok(self.id) || numbers.get(1) == Some(&self.id.into()) {
                ticks += numbers.iter().skip(11).take(4).sum::<u64>();
            }
        }
        Ok(Duration::from_secs(ticks) / TICKS_PER_S)
    }

    /// Returns the output of the server's `--version`.
    pub fn version(&self) -> Result<String> {
        let output = Command::new(format!("/proc/{}/exe", self.id)).arg("--version").output()?;
        Ok(String::from_utf8_lossy(&output.stdout).trim().to_owned())
    }
}
