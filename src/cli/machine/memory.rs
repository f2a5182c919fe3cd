//! Rejects work that would not fit in memory before it starts, and limits concurrent runs to the number that fits.

use std::num::NonZeroUsize;

use ceiling_experiment::run::{
    Cell, SweepPlan, TIMELINE_COMBINATIONS_MAX, address_space_bytes_max, physical_memory_bytes,
};
use ceiling_scenario::document::Sources;
use ceiling_scenario::{Loaded, SweepSize};
use indicatif::HumanBytes;

use super::clock::default_job_count;
use super::footprint::Footprint;
use crate::cli::files::input::Input;
use crate::cli::terminal::exit::{Failure, Outcome};
use crate::cli::terminal::output::eprint_text;

/// The resolved combinations of a sweep may use the memory that its results leave, divided by this.
const KEPT_COMBINATIONS_DIVISOR: u64 = 8;

/// Memory for one run's results, including its CSV rows, which is held until all files are written. Measured as 866 MB
/// for 100,000 runs of two agents.
pub(in crate::cli) const BYTES_PER_RUN: u64 = 8_700;

/// Additional memory for a run that has a timeline.
const BYTES_PER_TIMELINE: u64 = 24_000;

/// Address space of the program itself, and of each thread's stack and allocator arena.
const PROGRAM_ADDRESS_BYTES: u64 = 100 << 20;
const THREAD_ADDRESS_BYTES: u64 = 66 << 20;
const SEARCH_THREAD_ADDRESS_BYTES: u64 = 72 << 20;

/// The memory limits of this process, in bytes; `u64::MAX` where there is none.
#[derive(Clone, Copy, Debug)]
struct Limits {
    resident: u64,
    address_space: u64,
}

impl Limits {
    fn detect() -> Limits {
        Limits {
            resident: physical_memory_bytes().unwrap_or(u64::MAX),
            address_space: address_space_bytes_max().unwrap_or(u64::MAX),
        }
    }

    /// The number of concurrent runs with this footprint that fit in addition to `other_bytes`.
    fn concurrent_runs(self, run: Footprint, other_bytes: u64) -> usize {
        let by_resident = self.resident.saturating_sub(other_bytes) / run.resident.max(1);
        let free_addresses = self.address_space.saturating_sub(other_bytes + PROGRAM_ADDRESS_BYTES);
        let by_address_space = free_addresses / (run.address_space + THREAD_ADDRESS_BYTES);
        usize::try_from(by_resident.min(by_address_space)).unwrap_or(usize::MAX)
    }

    /// The number of concurrent runs of `cell` that fit in addition to `other_bytes`. Fails if not even one fits.
    fn check(self, loaded: &Loaded, cell: Cell, other_bytes: u64) -> Result<usize, Failure> {
        let run = Footprint::of(loaded, cell.topology, cell.agent_count);
        if let count @ 1.. = self.concurrent_runs(run, other_bytes) {
            return Ok(count);
        }
        let (limit, needed) = match run.resident + other_bytes {
            resident if resident > self.resident => (self.resident, resident),
            _ => {
                let fixed = other_bytes + PROGRAM_ADDRESS_BYTES + THREAD_ADDRESS_BYTES;
                (self.address_space, run.address_space + fixed)
            }
        };
        let message = format!(
            "a run with {} agents exceeds the {} of available memory: topology `{}` needs about {}",
            cell.agent_count,
            HumanBytes(limit),
            loaded.scenario.topologies[cell.topology].name,
            HumanBytes(needed)
        );
        Err(Failure::invalid(message).help(match self.agent_count_max(loaded, cell, other_bytes) {
            0 => "reduce the backlog, the bursts or the number of runs, or use a machine with more memory"
                .to_owned(),
            count => format!("about {count} agents fit; choose a smaller count with `--agents`"),
        }))
    }

    /// The largest agent count, up to that of `cell`, at which one run fits. Rounded down to two significant digits; 0
    /// if none fits.
    fn agent_count_max(self, loaded: &Loaded, cell: Cell, other_bytes: u64) -> u32 {
        let fits =
            |count: &u32| self.concurrent_runs(Footprint::of(loaded, cell.topology, *count), other_bytes) > 0;
        let smaller = |count: &u32| {
            let below = count.checked_sub(1).filter(|below| *below > 0)?;
            Some(below - below % 10_u32.pow(below.ilog10().saturating_sub(1)))
        };
        std::iter::successors(Some(cell.agent_count), smaller).find(fits).unwrap_or(0)
    }
}

/// Rejects a sweep whose results do not fit. Call this before validating its combinations, which can take minutes.
pub(in crate::cli) fn check_sweep(sources: &Sources, topologies: &[String]) -> Outcome {
    let Some(size) = SweepSize::of(sources) else { return Ok(()) };
    check_results(size.run_count(topologies), BYTES_PER_RUN).map(drop)
}

/// Returns the bytes that a plan's results need. Fails if they do not fit.
pub(in crate::cli) fn check_results_of(input: &Input, plan: &SweepPlan) -> Result<u64, Failure> {
    let scenario = &input.base().scenario;
    let largest = plan.cells().map(|cell| cell.cell.agent_count).max().unwrap_or(0);
    let has_timelines = plan.combination_count() <= TIMELINE_COMBINATIONS_MAX && !scenario.lasts_until_done();
    let timeline_count =
        plan.cells().filter(|cell| has_timelines && cell.cell.agent_count == largest).count() as u64;
    let cell_count = plan.cell_count() as u64;
    let runs = cell_count.saturating_mul(scenario.replicate_count.into());
    check_results(runs, BYTES_PER_RUN + timeline_count * BYTES_PER_TIMELINE / cell_count.max(1))
}

fn check_results(runs: u64, bytes_per_run: u64) -> Result<u64, Failure> {
    let limits = Limits::detect();
    let (needed, available) = (runs.saturating_mul(bytes_per_run), limits.resident.min(limits.address_space));
    if needed <= available {
        return Ok(needed);
    }
    let message = format!(
        "the results of {runs} runs need {} of memory, but only {} is available",
        HumanBytes(needed),
        HumanBytes(available)
    );
    let help = format!(
        "use fewer agent counts, replicates or swept values; at most {} runs fit",
        available / bytes_per_run
    );
    Err(Failure::invalid(message).help(help))
}

/// The number of runs that fit in memory at the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::cli) struct Capacity(usize);

impl Capacity {
    /// The capacity for all cells of `plan`. Fails if its results or one of its runs do not fit.
    pub(in crate::cli) fn for_plan(input: &Input, plan: &SweepPlan) -> Result<Capacity, Failure> {
        let (limits, result_bytes) = (Limits::detect(), check_results_of(input, plan)?);
        let spare_bytes = limits.resident.min(limits.address_space).saturating_sub(result_bytes);
        input.loaded.keep_up_to(spare_bytes / KEPT_COMBINATIONS_DIVISOR);
        let mut count = usize::MAX;
        for combination in 0..plan.combination_count() {
            let loaded = input.loaded.shared(combination);
            for index in plan.cells_of(combination) {
                count = count.min(limits.check(&loaded, plan.cell(index).cell, result_bytes)?);
            }
        }
        Ok(Capacity(count))
    }

    /// The capacity for runs of these topologies with `agent_count` agents. Fails if one does not fit.
    pub(in crate::cli) fn for_size(
        loaded: &Loaded,
        topologies: &[usize],
        agent_count: u32,
    ) -> Result<Capacity, Failure> {
        let limits = Limits::detect();
        // With more than one run at a time, each topology may be searched on a thread of its own.
        let search_bytes = if topologies.len() > 1 { SEARCH_THREAD_ADDRESS_BYTES } else { 0 };
        topologies.iter().try_fold(Capacity(usize::MAX), |Capacity(count), &topology| {
            limits.check(loaded, Cell { topology, agent_count }, 0)?;
            let run = Footprint::of(loaded, topology, agent_count);
            let run = Footprint { address_space: run.address_space + search_bytes, ..run };
            Ok(Capacity(count.min(limits.concurrent_runs(run, 0).max(1))))
        })
    }

    /// The capacity for a search over agent counts. Lowers the search limit to a count that fits.
    pub(in crate::cli) fn for_search(loaded: &mut Loaded, topologies: &[usize]) -> Result<Capacity, Failure> {
        let (limits, wanted) = (Limits::detect(), loaded.scenario.ceiling.agent_count_max);
        let largest = topologies.iter().fold(wanted, |agent_count, &topology| {
            limits.agent_count_max(loaded, Cell { topology, agent_count }, 0)
        });
        let largest = largest.max(loaded.scenario.agent_count_min().min(wanted));
        let capacity = Capacity::for_size(loaded, topologies, largest)?;
        if largest < wanted {
            // The lower limit can change the answer, so this note is printed even with `--quiet`.
            eprint_text(format_args!(
                "note: the search is limited to {largest} agents, because a run with {wanted} does \
                     not fit in memory"
            ));
            loaded.scenario.ceiling.agent_count_max = largest;
        }
        Ok(capacity)
    }

    /// The number of threads: `jobs` or one per core, capped at the number of runs that fit. It does not affect
    /// results.
    pub(in crate::cli) fn job_count(self, jobs: Option<NonZeroUsize>, is_quiet: bool) -> usize {
        let wanted = jobs.map_or_else(default_job_count, NonZeroUsize::get);
        if self.0 < wanted && !is_quiet {
            eprint_text(format_args!(
                "note: using {} of {wanted} threads, because more concurrent runs may not fit in memory",
                self.0
            ));
        }
        wanted.min(self.0)
    }
}

#[cfg(test)]
mod tests {
    use ceiling_scenario::NoFiles;

    use super::*;

    const OPEN: &str = "workload.arrivals.poisson.rate = '100 /s'";

    fn loaded(workload: &str, topology: &str) -> Loaded {
        let text = format!(
            "agents = [1]\nduration = '1 s'\nwarm_up = '0 s'\n{workload}\n[[topology]]\nname = 't'\n{topology}"
        );
        Loaded::from_sources(Sources::from_text("test", text), "test", &mut NoFiles).expect("it is valid")
    }

    #[test]
    fn estimates_are_within_a_quarter_of_the_measured_peaks() {
        let (hub, queue) = ("coordination.hub = {}", "coordination.work_queue = {}");
        // VmHWM and VmPeak of a release build with one thread, in MiB.
        let measured = [
            ("", hub, 1_000_000, 459, 802),
            ("", hub, 1_100_000, 588, 956),
            (OPEN, queue, 1_000_000, 404, 911),
            (OPEN, queue, 1_100_000, 526, 1_207),
            (OPEN, "coordination.independent = {}", 2_200_000, 358, 1_384),
            ("workload.arrivals.closed.clients_per_agent = 4", hub, 250_000, 314, 562),
            ("workload.backlog.jobs = 1000000", hub, 10, 520, 848),
        ];
        for (workload, topology, agent_count, resident, address_space) in measured {
            let run = Footprint::of(&loaded(workload, topology), 0, agent_count);
            let addresses = run.address_space + PROGRAM_ADDRESS_BYTES + THREAD_ADDRESS_BYTES;
            for (estimate, mib) in [(run.resident, resident), (addresses, address_space)] {
                assert!(
                    (estimate >> 20).abs_diff(mib) < mib / 4,
                    "{workload} {topology}: {run:?} for {mib} MiB"
                );
            }
        }
    }

    #[test]
    fn concurrency_is_limited_to_the_runs_that_fit_in_memory() {
        let limits = Limits { resident: u64::MAX, address_space: 2_000_000 << 10 };
        let hub = loaded("", "coordination.hub = {}");
        let count = |agent_count| limits.check(&hub, Cell { topology: 0, agent_count }, 0).ok();
        assert_eq!([1_000_000, 2_000_000, 4_000_000].map(count), [Some(2), Some(1), None]);
    }
}
