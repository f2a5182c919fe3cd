//! Writes the scenario of a plain table: agents and a hub with one core, whose times are scaled to meet each row.
//!
//! The table gives only the total time, so its split is assumed. Up to the ceiling, the hub costs 1 ÷ the best throughput, and
//! the agents take the rest. Beyond it, the agents' time is fixed.

use ceiling_experiment::analysis::ScalingTable;
use ceiling_scenario::TableColumn;

use super::Writer;
use crate::common::ascending;

/// This many counts in each doubling keep the simulator's interpolation close.
const SIZES_PER_DOUBLING: f64 = 4.0;
/// A run simulates at most this many of the counts, so that its time does not grow with the square of the rows.
const RUN_SIZE_COUNT_MAX: usize = 24;
/// Without their number, a makespan is of this many jobs for each agent of the largest count.
const JOBS_PER_AGENT: f64 = 10.0;

impl Writer<'_> {
    pub(super) fn of_table(&mut self, table: &ScalingTable) {
        self.string("question", "How many agents does the measured system support?");
        let has_hub = self.system.why_no_scenario().is_none() && !table.has_failures();
        if has_hub {
            self.assumed_hub(table);
        } else {
            self.line("agents = [1]\nduration = \"1 min\"\n\n[[topology]]\nname = \"measured\"\ncoordination.independent = {}");
        }
        self.line("\n# `ceiling plan` answers from these rows, and not from runs.\n[origin]");
        if has_hub {
            self.line("assumed.\"topology.coordination.hub.cores\" = 1");
        }
        self.rows_and_caveats();
    }

    fn assumed_hub(&mut self, table: &ScalingTable) {
        let stated = [table.sizes(), &[2.0 * table.last_size(), 4.0 * table.last_size()]].concat();
        let sizes = with_steps(&stated);
        let (think_s, work) = think_and_work(table);
        let cycle_s = |size: &f64| work * table.cycle_at(*size).map_or(1.0, |all| all[1]);
        let rates: Vec<f64> = sizes.iter().map(|size| size / cycle_s(size)).collect();
        let (full, best) = (ScalingTable::first_near_best(&rates), rates.iter().copied().fold(0.0, f64::max));
        let hub_s = |index: usize| 1.0 / if index <= full { best } else { rates[index] };
        let stated_jobs = self.system.origin.table.as_ref().and_then(|file| file.jobs);
        let job_count =
            stated_jobs.map_or(JOBS_PER_AGENT * sizes[sizes.len() - 1], |count| count.get().into());
        let is_backlog = table.basis() == TableColumn::Makespan;
        let times_s = |index: usize| {
            let (size, fixed) = (sizes[index], index.min(full + 1));
            let (hub, own) = (hub_s(index), (cycle_s(&sizes[fixed]) - hub_s(fixed)).max(1e-3 * hub_s(fixed)));
            let waves_s = (job_count / size).ceil() * (own + hub) + (job_count - 1.0) % size * hub;
            let unscaled_s = if is_backlog {
                size * waves_s.max(job_count * hub + own)
            } else {
                (own + hub).max(size * hub)
            };
            let scale = cycle_s(&size) / unscaled_s;
            (scale * hub, (scale * own).max(1.0001 * think_s) - think_s)
        };
        let (hubs_s, owns_s): (Vec<f64>, Vec<f64>) = (0..sizes.len()).map(times_s).unzip();
        let task_s = 0.99 * owns_s.iter().copied().fold(f64::INFINITY, f64::min);
        self.line(format!(
            "# Counts above {} are forecasts. Times are constant, so percentiles are not modeled.",
            table.last_size()
        ));
        self.line(format!("agents = {:?}\nreplicates = 1", counts(&run_sizes(&stated))));
        if is_backlog {
            self.line(format!(
                "workload.backlog.jobs = {job_count}{}",
                if stated_jobs.is_some() { "" } else { "   # assumed" }
            ));
        } else {
            let longest_s = sizes.iter().map(cycle_s).fold(0.0, f64::max);
            self.string("duration", &seconds(60.0 * longest_s));
            self.string("warm_up", &seconds(3.0 * longest_s));
        }
        if think_s > 0.0 {
            self.string("workload.arrivals.closed.think", &seconds(think_s));
        }
        self.string("workload.task.solve", &seconds(task_s));
        self.line("agent = { send = \"0 s\", handle = \"0 s\" }\n\n[[topology]]\nname = \"measured\"\ntransport.latency = \"0 s\"");
        self.line("coordination.hub = { cores = 1, handle = \"0 s\", send = \"0 s\", result = \"1 ms\" }");
        let sends_s = owns_s.iter().map(|own_s| own_s - task_s).collect();
        for (key, all_s) in
            [("key = 'topology.coordination.hub.result'", hubs_s), ("key = 'agent.send'", sends_s)]
        {
            let times: Vec<String> = all_s.into_iter().map(seconds).collect();
            self.line(format!("\n[[measured]]\n{key}\nagents = {:?}\ncpu = {times:?}", counts(&sizes)));
        }
    }
}

/// Evenly spaced ones among the `stated` counts, with the first, the last row and the two forecasts.
fn run_sizes(stated: &[f64]) -> Vec<f64> {
    let (rows, forecasts) = stated.split_at(stated.len() - 2);
    let count = rows.len().min(RUN_SIZE_COUNT_MAX - forecasts.len());
    let chosen = (0..count).map(|step| rows[step * (rows.len() - 1) / (count - 1).max(1)]);
    chosen.chain(forecasts.iter().copied()).collect()
}

/// The `stated` counts, and others between them at equal ratios.
fn with_steps(stated: &[f64]) -> Vec<f64> {
    let span = stated[stated.len() - 1] / stated[0];
    let count = (SIZES_PER_DOUBLING * libm::log2(span)).ceil();
    let steps = (0..count as u32).map(|step| (stated[0] * libm::pow(span, f64::from(step) / count)).round());
    let mut sizes = ascending(steps.chain(stated.iter().copied()).collect());
    sizes.dedup();
    sizes
}

/// By Little's law at the smallest count: the pause between requests, and the units of throughput in one, such as tokens.
fn think_and_work(table: &ScalingTable) -> (f64, f64) {
    let tables = table.by_column();
    let first_s = |column: TableColumn| tables.get(&column)?.value_at(column, table.sizes()[0]);
    let first_s = first_s(TableColumn::LatencyMean).or(first_s(TableColumn::LatencyP50));
    let Some([_, latency_s, _]) = first_s.filter(|_| table.basis() == TableColumn::Throughput) else {
        return (0.0, 1.0);
    };
    let cycles: Vec<f64> = table.sizes().iter().zip(table.rates()).map(|(size, rate)| size / rate).collect();
    let ratio = latency_s / cycles[0];
    let pause_s = cycles.iter().fold(cycles[0] - latency_s, |pause_s, cycle| pause_s.min(0.999 * cycle));
    (if ratio < 2.0 / 3.0 { pause_s } else { 0.0 }, if ratio > 1.5 { ratio } else { 1.0 })
}

fn counts(sizes: &[f64]) -> Vec<u64> {
    sizes.iter().map(|size| *size as u64).collect()
}

fn seconds(time_s: f64) -> String {
    format!("{:.9} s", time_s.max(1e-9))
}
