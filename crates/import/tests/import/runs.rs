//! Tests that related jobs are grouped into workflows, with their dependencies, kinds and scheduler delay.

use ceiling_import::Import;

use crate::generator::{MIDNIGHT_S, Pool, Rng, Served, in_turns, job};
use crate::helpers::{Files, assert_near, first_request, forecast, found, imported};

type Stages = &'static [&'static [(&'static str, f64)]];

const RELEASE: Stages = &[&[("build", 60.0)], &[("test", 120.0), ("lint", 30.0)], &[("deploy", 20.0)]];
const BACKUP: Stages = &[&[("dump", 40.0)], &[("upload", 80.0)]];

/// Generates an Airflow log of two pipelines on six workers. Each stage is queued 5 s after the previous stage ends.
fn airflow() -> String {
    let (mut rng, mut pool) = (Rng(4), Pool::of(6));
    let mut text = "dag_id,run_id,task_id,queued_dttm,start_date,end_date,hostname\n".to_owned();
    in_turns(&rng.arrivals(0.02, 30_000.0), |number, stage, at_s| {
        // A backup run has the same run ID as the preceding release run.
        let (dag, run, stages) =
            if number % 4 == 3 { ("backup", number - 1, BACKUP) } else { ("release", number, RELEASE) };
        let ends_s = stages.get(stage)?.iter().map(|(name, mean_s)| {
            let served = pool.serve(at_s, rng.lognormal(*mean_s, 0.4));
            text += &format!("{dag},{run},{name},{}\n", job(at_s, served));
            served.end_s
        });
        Some(ends_s.fold(0.0, f64::max) + 5.0)
    });
    text
}

#[test]
fn pipelines_that_share_workers_keep_their_mix_order_and_delays() {
    let imported = forecast(&airflow());
    for (name, mean_s) in [RELEASE, BACKUP].concat().concat() {
        assert_near(&imported, &format!("workload.workflow.step.{name}.solve"), mean_s, 0.1);
    }
    let count = |name: &str| found(&imported, &format!("workload.workflow.step.{name}.solve")).count as f64;
    assert!((count("dump") / (count("dump") + count("build")) - 0.25).abs() < 0.01);
    assert_eq!(imported.system.agent_counts(), [6]);
    let mut jobs = first_request(&imported, &["name", "stage", "gap_s"]);
    jobs.sort();
    assert_eq!(jobs, ["build 1 0", "deploy 3 5", "lint 2 5", "run  ", "test 2 5"]);
}

#[test]
fn parent_jobs_define_runs_and_a_retry_is_a_further_job() {
    let mut text = "id,parent_id,name,state,queued,started,ended,worker\n".to_owned();
    for run in 0..40 {
        let times = |from_s: f64| {
            let at_s = f64::from(run) * 100.0 + from_s;
            job(at_s, Served { start_s: at_s, end_s: at_s + 10.0, worker: 0 })
        };
        text += &format!("a{run},,fetch,ok,{}\nb{run},a{run},parse,ok,{}\n", times(0.0), times(10.0));
        text +=
            &format!("c{run},b{run},store,{},{}\n", if run % 2 == 0 { "failed" } else { "ok" }, times(20.0));
        if run % 2 == 0 {
            text += &format!("d{run},b{run},store,ok,{}\n", times(60.0));
        }
    }
    let imported = imported(text);
    assert!(imported.system.sentence().starts_with("40 runs of 3.5 jobs"), "{}", imported.system.sentence());
    assert_near(&imported, "workload.workflow.step.store.solve", 10.0, 0.02);
}

#[test]
fn github_files_with_one_run_each_are_merged() {
    let listed = |run: u32| {
        let jobs = [(0, "build"), (1, "test")].map(|(index, name)| {
            let (id, at_s) = (2 * run + index, MIDNIGHT_S + f64::from(600 * run + 60 * index));
            let end_s = at_s + 60.0;
            format!(r#"{{"id":{id},"run_id":{run},"name":"{name}","created_at":{at_s},"started_at":{at_s},"completed_at":{end_s},"runner_name":"one"}}"#)
        });
        (format!("{run}.json"), format!(r#"{{"jobs":[{}]}}"#, jobs.join(",")))
    };
    let runs: Vec<(String, String)> = (1..=20).map(listed).collect();
    let files: Vec<(&str, &[u8])> =
        runs.iter().map(|(name, text)| (name.as_str(), text.as_bytes())).collect();
    let sentence = Files::of(&files).imported(Import::default()).system.sentence();
    assert_eq!(
        sentence,
        "20 runs of 2 jobs, served from a queue by 1 worker; the mean arrival rate is 6.000 /h."
    );
}

#[test]
fn runs_are_kept_even_if_all_differ() {
    let row = |number: u32| {
        let at_s = f64::from(number) * 20.0;
        format!(
            "{},job {number},{}\n",
            number / 3,
            job(at_s, Served { start_s: at_s, end_s: at_s + 10.0, worker: 0 })
        )
    };
    let imported = imported(format!(
        "run_id,name,queued,started,ended,worker\n{}",
        (0..90).map(row).collect::<String>()
    ));
    assert!(imported.system.sentence().starts_with("30 runs of 3 jobs"), "{}", imported.system.sentence());
}
