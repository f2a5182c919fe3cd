//! Decides how many clients run at each moment, and whether the requests so far show a limit.
//!
//! The finding decides when to stop. It is printed only if the import finds no limit in the spans.

use ceiling_numbers::significant;
use ceiling_wording::document::{Document, Table};

use super::clients::{BACKOFF, Sent};

/// The fraction of the duration at which each step ends. The last steps need the most requests.
const STEP_ENDS: [f64; 4] = [0.12, 0.27, 0.5, 1.0];
/// The first step has an eighth of the clients, and at most this many.
const FIRST_COUNT_MAX: f64 = 16.0;
/// The clients of a step start during this fraction of the duration, or during one latency if that is shorter.
const RAMP_RATIO: f64 = 0.06;
/// A step before the last ends early after this many successes, and the last one after twice as many.
const SUCCESS_COUNT: usize = 100;
/// The last step needs only [`SUCCESS_COUNT`] successes once it has run this long.
const HOLD_NS: u64 = 15_000_000_000;
/// Fewer requests say nothing about a step.
const SAMPLE_COUNT_MIN: usize = 3;
/// A step has met a limit if this fraction of its requests fails.
const FAILURE_RATIO: f64 = 0.02;
/// The load stops rising if throughput has gained less than this fraction of what the new clients should add.
const GAIN_RATIO: f64 = 0.25;
/// In the end, a latency of this many times the lowest step's shows a limit.
const SLOWDOWN: f64 = 1.25;
/// A difference between latencies counts if it has this many standard errors.
const ERROR_COUNT: f64 = 3.0;

/// What the requests show, with the number of clients that shows it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Finding {
    Waits(usize),
    Failures(usize),
    Supported(usize),
    Undecided,
}

/// The steps that are planned, and those that have begun.
pub(super) struct Steps {
    counts: Vec<usize>,
    duration_ns: u64,
    request_count_max: u64,
    begun: Vec<Step>,
    /// The limit at which the load has stopped rising.
    limit: Option<Finding>,
}

#[derive(Clone, Copy, Debug, Default)]
struct Step {
    client_count: usize,
    start_ns: u64,
    ramp_ns: u64,
    /// The counts of the requests that started in this step.
    request_count: usize,
    success_count: usize,
    failure_count: usize,
    /// The latency of the requests that started after the ramp of this step, and have not failed.
    latency: Latency,
}

#[derive(Clone, Copy, Debug, Default)]
struct Latency {
    count: usize,
    mean_s: f64,
    /// The variance of the mean.
    variance: f64,
    /// Whether some requests count only with their time so far.
    is_lower_bound: bool,
}

impl Steps {
    pub(super) fn new(client_count: usize, duration_s: f64, request_count_max: u64) -> Steps {
        let (last, gap_count) = (client_count as f64, (STEP_ENDS.len() - 1) as f64);
        let first = (last / 8.0).clamp(1.0, FIRST_COUNT_MAX);
        let count =
            |index: usize| (first * libm::pow(last / first, index as f64 / gap_count)).round() as usize;
        let mut counts: Vec<usize> = (0..STEP_ENDS.len()).map(count).collect();
        counts.dedup();
        let duration_ns = (duration_s * 1e9) as u64;
        Steps { counts, duration_ns, request_count_max, begun: Vec::new(), limit: None }
    }

    /// The number of clients of the last step that is planned.
    pub(super) fn client_count_max(&self) -> usize {
        self.counts.last().copied().unwrap_or(0)
    }

    /// The number of clients that should run at `now_ns`, or `None` if the load is complete. `warm_up_ns` is the
    /// latency of the first request.
    pub(super) fn advance(&mut self, log: &[Sent], now_ns: u64, warm_up_ns: u64) -> Option<usize> {
        self.measure(log, now_ns, false);
        self.limit = self.limit.or_else(|| self.hard_limit());
        let elapsed_ns = self.begun.first().map_or(0, |first| now_ns - first.start_ns);
        let is_last = self.limit.is_some() || self.begun.len() == self.counts.len();
        if elapsed_ns >= self.duration_ns || is_last && self.has_evidence(now_ns) {
            return None;
        }
        if !is_last && self.is_step_over(now_ns, elapsed_ns) {
            let ramp_ns = warm_up_ns.min((RAMP_RATIO * self.duration_ns as f64) as u64);
            let client_count = self.counts[self.begun.len()];
            self.begun.push(Step { client_count, start_ns: now_ns, ramp_ns, ..Step::default() });
        }
        let (step, earlier) = self.begun.split_last()?;
        let before = earlier.last().map_or(0, |previous| previous.client_count);
        let progress = ((now_ns - step.start_ns + 1) as f64 / step.ramp_ns as f64).min(1.0);
        Some(before + (progress * (step.client_count - before) as f64).ceil() as usize)
    }

    fn is_step_over(&self, now_ns: u64, elapsed_ns: u64) -> bool {
        let Some(step) = self.begun.last() else { return true };
        let has_enough = step.success_count >= SUCCESS_COUNT.max(3 * step.client_count)
            && now_ns - step.start_ns >= self.duration_ns / 20;
        has_enough
            || step.request_count as u64 >= self.request_count_max.div_ceil(6)
            || elapsed_ns as f64 >= STEP_ENDS[self.begun.len() - 1] * self.duration_ns as f64
    }

    fn has_evidence(&self, now_ns: u64) -> bool {
        self.begun.last().is_some_and(|step| {
            let held_ns = (now_ns - step.start_ns).saturating_sub(step.ramp_ns);
            let count = if held_ns >= HOLD_NS { SUCCESS_COUNT } else { 2 * SUCCESS_COUNT };
            held_ns >= self.duration_ns / 4 && step.success_count >= count.max(3 * step.client_count)
        })
    }

    /// Updates the measurements of each step. With `is_final`, no request will start or end anymore.
    pub(super) fn measure(&mut self, log: &[Sent], now_ns: u64, is_final: bool) {
        let mut previous_s = 0.0;
        for index in 0..self.begun.len() {
            let position = |at_ns: u64| log.partition_point(|sent| sent.start_ns < at_ns);
            let end = self.begun.get(index + 1).map_or(log.len(), |next| position(next.start_ns));
            let step = &mut self.begun[index];
            let all = &log[position(step.start_ns)..end];
            step.request_count = all.len();
            step.failure_count = all.iter().filter(|sent| has_failed(sent)).count();
            step.success_count = all.iter().filter(|sent| sent.end.is_some()).count() - step.failure_count;
            // The first step has no earlier load to leave behind.
            let steady_ns = step.start_ns + if index == 0 { 0 } else { step.ramp_ns };
            let steady = &log[position(steady_ns).min(end)..end];
            // Fast requests end first. To avoid that bias, a request counts only when all earlier ones have ended or are overdue.
            let overdue_ns = now_ns.saturating_sub((3e9 * previous_s) as u64);
            let is_ripe =
                |sent: &&Sent| is_final || sent.end.is_some() || index > 0 && sent.start_ns < overdue_ns;
            step.latency = Latency::of(steady.iter().take_while(is_ripe), now_ns);
            previous_s = if step.latency.count > 0 { step.latency.mean_s } else { f64::INFINITY };
        }
    }

    /// The first step at which requests fail, or from which throughput has not grown for two steps. One is not enough:
    /// clients that fall into lockstep gain little in a step, although the bottleneck is still far from saturated.
    fn hard_limit(&self) -> Option<Finding> {
        // Failures that the earlier steps have too, or that are few, may not depend on the load.
        let fails = |index: &usize| {
            let ended_count = |step: &Step| (step.failure_count + step.success_count) as f64;
            let (earlier, step) = (&self.begun[..*index], &self.begun[*index]);
            let earlier_count = earlier.iter().map(|step| step.failure_count).sum::<usize>() as f64;
            let expected =
                ended_count(step) * earlier_count / earlier.iter().map(ended_count).sum::<f64>().max(1.0);
            let least = if *index == 0 { 0.5 * ended_count(step) } else { 3.0 * expected };
            step.failure_count >= SAMPLE_COUNT_MIN
                && step.failure_count as f64 >= least.max(FAILURE_RATIO * ended_count(step))
        };
        let is_flat = |pair: &[Step]| {
            let growth = pair[1].client_count as f64 / pair[0].client_count as f64;
            let slowdown = SLOWDOWN.max(growth / (1.0 + GAIN_RATIO * (growth - 1.0)));
            pair[1].latency.exceeds(&pair[0].latency, slowdown)
        };
        let failures =
            (0..self.begun.len()).find(fails).map(|index| Finding::Failures(self.begun[index].client_count));
        let plateau = self.begun.windows(3).find(|three| three.windows(2).all(is_flat));
        failures.or(plateau.map(|three| Finding::Waits(three[1].client_count)))
    }

    pub(super) fn finding(&self) -> Finding {
        let Some((last, earlier)) = self.begun.split_last() else { return Finding::Undecided };
        let is_slower = earlier.iter().any(|step| last.latency.exceeds(&step.latency, SLOWDOWN));
        let has_baseline = earlier.is_empty() || earlier.iter().any(|step| step.latency.is_baseline());
        let is_complete = self.begun.len() == self.counts.len() && last.success_count >= last.client_count;
        match self.limit.or_else(|| self.hard_limit()) {
            Some(limit) => limit,
            None if is_slower => Finding::Waits(last.client_count),
            None if is_complete && has_baseline && last.latency.is_baseline() => {
                Finding::Supported(last.client_count)
            }
            None => Finding::Undecided,
        }
    }

    /// One row for each step. Its throughput follows from its clients and its latency, because a step is too short to
    /// count completions.
    pub(super) fn table(&self) -> Document {
        let mut rows = Vec::new();
        if !self.begun.is_empty() {
            // A trailing empty column keeps the numbers right-aligned.
            rows.push(["clients", "requests", "failed", "mean latency", "throughput", ""].map(str::to_owned));
        }
        for Step { client_count, request_count, success_count, failure_count, latency, .. } in &self.begun {
            let [mut mean, mut throughput] = ["-", "-"].map(str::to_owned);
            if latency.count > 0 {
                let [above, below] = if latency.is_lower_bound { ["> ", "< "] } else { ["", ""] };
                let pauses_s = *failure_count as f64 * BACKOFF.as_secs_f64();
                let cycle_s = latency.mean_s + pauses_s / (*success_count).max(1) as f64;
                mean = format!("{above}{} s", significant(latency.mean_s, 3));
                let below = if *failure_count > 0 { "< " } else { below };
                throughput = format!("{below}{} /s", significant(*client_count as f64 / cycle_s, 3));
            }
            let [clients, requests, failures] =
                [client_count, request_count, failure_count].map(usize::to_string);
            rows.push([clients, requests, failures, mean, throughput, String::new()]);
        }
        Table::new(rows, &[]).into()
    }
}

fn has_failed(sent: &Sent) -> bool {
    sent.end.as_ref().is_some_and(|(_, answer)| answer.error.is_some())
}

impl Latency {
    fn of<'l>(requests: impl Iterator<Item = &'l Sent>, now_ns: u64) -> Latency {
        let (mut latency, mut sum_s, mut squares) = (Latency::default(), 0.0, 0.0);
        for sent in requests.filter(|sent| !has_failed(sent)) {
            let end_ns = sent.end.as_ref().map_or(now_ns, |(end_ns, _)| *end_ns);
            let seconds = end_ns.saturating_sub(sent.start_ns) as f64 / 1e9;
            (sum_s, squares) = (sum_s + seconds, squares + seconds * seconds);
            latency.count += 1;
            latency.is_lower_bound |= sent.end.is_none();
        }
        let count = latency.count as f64;
        latency.mean_s = sum_s / count.max(1.0);
        latency.variance = (squares - sum_s * latency.mean_s).max(0.0) / (count * (count - 1.0)).max(1.0);
        latency
    }

    fn is_baseline(&self) -> bool {
        self.count >= SAMPLE_COUNT_MIN && !self.is_lower_bound
    }

    /// Whether the mean is `factor` times that of `other`, and the difference is no chance.
    fn exceeds(&self, other: &Latency, factor: f64) -> bool {
        self.count >= SAMPLE_COUNT_MIN
            && other.is_baseline()
            && self.mean_s >= factor * other.mean_s
            && self.mean_s - other.mean_s >= ERROR_COUNT * (self.variance + other.variance).sqrt()
    }
}

#[cfg(test)]
mod tests {
    use super::super::request::Reply;
    use super::*;

    const TICK_NS: u64 = 50_000_000;

    /// Probes a queue with `worker_count` workers, whose requests take 1 to 3 s. Returns the most clients too.
    fn probed(client_count: usize, worker_count: usize, duration_s: f64) -> (Finding, usize) {
        let mut steps = Steps::new(client_count, duration_s, 10_000);
        let (mut log, mut ends_ns) = (Vec::<Sent>::new(), Vec::new());
        let (mut free_ns, mut now_ns, mut count_max) = (vec![0; worker_count], 0, 0);
        while let Some(count) = steps.advance(&log, now_ns, 2_000_000_000) {
            for _ in log.iter().filter(|sent| sent.end.is_none()).count()..count {
                let free_ns = free_ns.iter_mut().min().expect("a worker");
                *free_ns = now_ns.max(*free_ns) + (20 + log.len() as u64 * 17 % 41) * TICK_NS;
                ends_ns.push(*free_ns);
                log.push(Sent { start_ns: now_ns, end: None });
            }
            (now_ns, count_max) = (now_ns + TICK_NS, count);
            for (sent, end_ns) in log.iter_mut().zip(&ends_ns).filter(|(_, end_ns)| **end_ns <= now_ns) {
                sent.end = Some((*end_ns, Reply::default()));
            }
        }
        log.iter_mut().zip(ends_ns).for_each(|(sent, end_ns)| sent.end = Some((end_ns, Reply::default())));
        steps.measure(&log, now_ns, true);
        (steps.finding(), count_max)
    }

    #[test]
    fn enough_workers_support_the_target() {
        for count in [1, 3, 24, 120] {
            assert_eq!(probed(count, count, 40.0), (Finding::Supported(count), count));
        }
    }

    #[test]
    fn a_limit_is_found_and_a_low_one_stops_the_rise() {
        assert_eq!(probed(120, 80, 40.0), (Finding::Waits(120), 120));
        assert!(matches!(probed(120, 12, 40.0), (Finding::Waits(_), _)));
        assert_eq!(probed(120, 12, 200.0), (Finding::Waits(30), 60));
    }
}
