//! Writes random systems as spans, as a job log and as load tests. All three give the same limit and verdict, or "unknown" where
//! a format lacks the evidence.

use std::path::Path;

use ceiling_answer::session::{RunSettings, Session};
use ceiling_experiment::run::Study;
use ceiling_import::{Import, Imported};
use ceiling_scenario::FilesIn;
use ceiling_scenario::document::Sources;
use ceiling_search::judge::{Sample, Support, judge};
use ceiling_testing::{sized, two_forms};

use crate::generator::{MIDNIGHT_S, Pool, Rng, Served, span};
use crate::helpers::Files;

/// Workers that serve random arrivals.
#[derive(Clone, Copy, Debug)]
struct Workers {
    seed: u64,
    count: usize,
    work_s: f64,
    sigma: f64,
}

impl Workers {
    fn capacity_hz(self) -> f64 {
        self.count as f64 / self.work_s
    }

    /// The arrival and the service of about 800 requests at this utilization.
    fn serve(self, utilization: f64) -> Vec<(f64, Served)> {
        let (mut rng, mut pool, rate_hz) =
            (Rng(self.seed), Pool::of(self.count), utilization * self.capacity_hz());
        let arrivals = rng.arrivals(rate_hz, 800.0 / rate_hz).into_iter();
        arrivals.map(|at_s| (at_s, pool.serve(at_s, rng.lognormal(self.work_s, self.sigma)))).collect()
    }

    fn spans(self, utilization: f64) -> Vec<String> {
        let request = |(number, (at_s, one)): (usize, (f64, Served))| {
            span(number, "r", "", "app", "POST /ask", at_s..one.end_s, false)
                + &span(number, "w", "r", "app", "execute_tool solve", one.start_s..one.end_s, false)
        };
        vec![self.serve(utilization).into_iter().enumerate().map(request).collect()]
    }

    fn job_log(self, utilization: f64) -> Vec<String> {
        let row = |(at_s, one): (f64, Served)| {
            let [queued, started, ended] = [at_s, one.start_s, one.end_s].map(|at_s| MIDNIGHT_S + at_s);
            format!("{queued:.3},{started:.3},{ended:.3}\n")
        };
        vec![
            "queued,started,ended\n".to_owned()
                + &self.serve(utilization).into_iter().map(row).collect::<String>(),
        ]
    }

    /// The summaries of a light test and of one at `utilization`.
    fn load_tests(self, utilization: f64) -> Vec<String> {
        let summary = |utilization: f64| {
            let all = self.serve(utilization);
            let (count, length_s) =
                (all.len() as f64, all.iter().map(|(_, one)| one.end_s).fold(0.0, f64::max));
            let mean_ms = 1e3 * all.iter().map(|(at_s, one)| one.end_s - at_s).sum::<f64>() / count;
            let (offered_hz, rate_hz) = (utilization * self.capacity_hz(), count / length_s);
            format!(
                r#"{{"completed":{count},"duration":{length_s},"request_rate":{offered_hz},"request_throughput":{rate_hz},"mean_e2el_ms":{mean_ms}}}"#
            )
        };
        vec![summary(0.05), summary(utilization)]
    }
}

/// The measured limit, and the verdict at `target_hz` if there is no other limit.
fn answer(texts: &[String], target_hz: f64) -> (Option<f64>, Support) {
    let files: Vec<(&str, &[u8])> = ["a", "b"].into_iter().zip(texts.iter().map(String::as_bytes)).collect();
    let Imported { scenario, system, .. } = Files::of(&files).imported(Import::default());
    let rate = system
        .more_work_setting(1.0)
        .and_then(|setting| Some(format!("{}={target_hz}/s", setting.split_once('=')?.0)));
    let sources =
        Sources::from_text("scenario", &scenario.text).with_override(&rate.expect("the arrivals are open"));
    let agents = format!("agents={:?}", system.agent_counts());
    let sources = sources.with_overrides([&agents, "replicates=3", "origin.no_other_limits=true"]);
    let tables = FilesIn::new("").with_table("times.csv", scenario.table.as_bytes());
    let study =
        Study::with_files(sources, Path::new("scenario.toml"), tables).expect("the scenario is valid");
    let (model, cell) = (
        &study.base().scenario,
        &Session::new(&study).run(&RunSettings::cells_of(&[])).expect("it runs").cells[0][0],
    );
    let sample = Sample {
        scenario: model,
        topology: 0,
        agent_count: cell.cell.agent_count,
        runs: &cell.runs,
        solo_throughput_hz: None,
    };
    (model.origin.written.measured.values().next().map(|size| size.get()), judge(sample).support())
}

#[test]
fn spans_job_logs_and_load_tests_of_one_system_agree() {
    two_forms!();
    for seed in 0..sized(2, 90) {
        let mut rng = Rng(seed + 1_000);
        let count = 3 + (12.0 * rng.uniform()) as usize;
        let workers =
            Workers { seed, count, work_s: 1.0 + 9.0 * rng.uniform(), sigma: 0.2 + 0.6 * rng.uniform() };
        let recorded = [0.85, 1.3, 0.1][seed as usize % 3];
        let (target, truth) = [(0.6, Support::Supported), (1.1, Support::Unsupported)][seed as usize % 2];
        let formats = [
            ("spans", workers.spans(recorded), recorded > 0.5, 0.0),
            ("job log", workers.job_log(recorded), recorded > 0.5, 0.0),
            // A summary shows only saturation, and its limit is a product of two means.
            ("load tests", workers.load_tests(recorded), recorded > 1.0, 0.12),
        ];
        for (format, texts, has_evidence, tolerance) in formats {
            let (limit, verdict) = answer(&texts, target * workers.capacity_hz());
            let case = format!("{format} of {workers:?} at {recorded}: {limit:?}, {verdict:?}");
            let is_right = |size: f64| (size - count as f64).abs() <= tolerance * count as f64;
            assert!(limit.map_or(!has_evidence, is_right), "{case}");
            assert!(verdict == truth || verdict == Support::Unknown && !has_evidence, "{case}");
        }
    }
}

#[test]
fn a_search_keeps_the_window_in_which_the_work_is_slow() {
    // Eight workers get a job every two seconds. It takes 3 s, or 6 s in the second of three periods.
    let (mut rng, mut pool) = (Rng(9), Pool::of(8));
    let row = |at_s: f64| {
        let mean_s = if (600.0..1_200.0).contains(&at_s) { 6.0 } else { 3.0 };
        crate::generator::job(at_s, pool.serve(at_s, rng.lognormal(mean_s, 0.3))) + "\n"
    };
    let rows: String = Rng(8).arrivals(0.5, 1_800.0).into_iter().map(row).collect();
    let Imported { scenario, .. } = crate::helpers::imported(format!("queued,started,ended,worker\n{rows}"));
    let sources =
        Sources::from_text("scenario", &scenario.text).with_overrides(["agents=[8]", "replicates=2"]);
    let tables = FilesIn::new("").with_table("times.csv", scenario.table.as_bytes());
    let study =
        Study::with_files(sources, Path::new("scenario.toml"), tables).expect("the scenario is valid");
    let (model, runs) = (
        &study.base().scenario,
        &Session::new(&study).run(&RunSettings::cells_of(&[])).expect("it runs").cells[0][0].runs,
    );
    let busiest = ceiling_experiment::run::fullest_resource(runs).expect("the workers are a limit");
    assert!((busiest.utilization / (0.5 * 6.0 / 8.0) - 1.0).abs() < 0.15, "{busiest:?}");
    assert_eq!(model.steady().as_searched(&model.ceiling).workload.phases.spans_ns().count(), 3);
}
