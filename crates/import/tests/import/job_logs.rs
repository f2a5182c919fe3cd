//! Tests that one job log gives the same results in the notations of people, programs and spreadsheets.

use std::fmt::Write;

use ceiling_import::{Import, ImportError, LeftOut};

use crate::helpers::{Files, found, imported};

/// A job's queue, start and end times, in seconds since 2026-06-02 10:00, and its worker.
type Job = (u32, u32, u32, u32);

/// Generates 300 jobs for three workers, some of which have to wait.
fn jobs() -> Vec<Job> {
    let (mut free_at, mut at) = ([0_u32; 3], 0);
    let job = |number: u32| {
        at += (number * 37) % 41;
        let worker = (0..3).min_by_key(|worker| free_at[*worker]).unwrap_or(0);
        let began = at.max(free_at[worker]);
        free_at[worker] = began + 20 + (number * 53) % 67;
        (at, began, free_at[worker], worker as u32)
    };
    (1..=300).map(job).collect()
}

/// Returns the hour, minute and second at `seconds` after 10:00. The log stays within one day.
fn clock(seconds: u32) -> (u32, u32, u32) {
    (10 + seconds / 3_600, seconds / 60 % 60, seconds % 60)
}

fn log(header: &str, row: impl Fn(Job) -> String) -> String {
    jobs().into_iter().fold(format!("{header}\n"), |mut text, job| {
        let _ = writeln!(text, "{}", row(job));
        text
    })
}

fn iso(seconds: u32) -> String {
    let (hour, minute, second) = clock(seconds);
    format!("2026-06-02T{hour:02}:{minute:02}:{second:02}Z")
}

fn clean() -> String {
    log("queued,started,ended,worker", |(queued, began, ended, worker)| {
        format!("{},{},{},w{worker}", iso(queued), iso(began), iso(ended))
    })
}

/// Returns the mean job duration and the arrival rate, both multiplied by 1,000 and rounded.
fn means(text: impl AsRef<[u8]>, import: Import) -> (i64, i64) {
    let imported = Files::of(&[("log.csv", text.as_ref())]).imported(import);
    let mean = |key: &str| (found(&imported, key).mean * 1_000.0).round() as i64;
    (mean("workload.workflow.step.worker.solve"), mean("workload.arrivals.rate"))
}

#[test]
fn all_notations_of_a_log_give_the_same_parameters() {
    let expected = means(clean(), Import::default());
    let mean_s = jobs().iter().map(|(_, began, ended, _)| f64::from(ended - began)).sum::<f64>() / 300.0;
    assert!((expected.0 as f64 / 1_000.0 - mean_s).abs() < 0.03 * mean_s, "{expected:?} and {mean_s}");
    let german = log("Erstellt;Beginn;Ende;Rechner", |(queued, began, ended, worker)| {
        let date = |seconds| {
            let (hour, minute, second) = clock(seconds);
            format!("02.06.2026 {hour:02}:{minute:02}:{second:02}")
        };
        format!("{};{};{};w{worker}", date(queued), date(began), date(ended))
    });
    let named = Import::default().with_column("queued", "Erstellt").expect("a column");
    assert_eq!(means(&german, named.clone()), expected);
    let titled = format!("Jobs of June;;;\r\n\r\n{}", german.replace('\n', "\r\n"));
    let utf_16: Vec<u8> = format!("\u{feff}{titled}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    assert_eq!(means(utf_16, named), expected);
    // Dates in which the day and the month are ambiguous.
    for (first, second) in [("02", "06"), ("06", "02")] {
        let slashed = log("created at,start time,end time,runner name", |(queued, began, ended, worker)| {
            let date = |seconds| {
                let (hour, minute, second_of) = clock(seconds);
                format!("{first}/{second}/2026 {hour:02}:{minute:02}:{second_of:02}")
            };
            format!("{},{},{},w{worker}", date(queued), date(began), date(ended))
        });
        assert_eq!(means(slashed, Import::default()), expected, "{first}/{second}");
    }
    let counted = log("arrival_s\twait_ms\tduration_s\tworker", |(queued, began, ended, worker)| {
        format!("{queued},5\t{}000,0\t{},0\tw{worker}", began - queued, ended - began)
    });
    assert_eq!(means(counted, Import::default()), expected);
    let epoch = log("submit_time,start,end,host", |(queued, began, ended, worker)| {
        let ms = |seconds: u32| 1_780_394_400_000 + u64::from(seconds) * 1_000;
        format!("{},{},{},w{worker}", ms(queued), ms(began), ms(ended))
    });
    assert_eq!(means(epoch, Import::default()), expected);
    let dated = log("Date,Queued,Started,Ended,Worker", |(queued, began, ended, worker)| {
        // Shift the log by twelve hours, so that it crosses midnight.
        let time = |seconds| {
            let (hour, minute, second) = clock(seconds);
            format!("{:02}:{minute:02}:{second:02}", (hour + 12) % 24)
        };
        let day = if clock(queued).0 < 12 { 2 } else { 3 };
        format!("2026-06-{day:02},{},{},{},w{worker}", time(queued), time(began), time(ended))
    });
    assert_eq!(means(dated, Import::default()), expected);
    // Dates that start with the day, and a clock skew of one second.
    let slashed = log("Date,Queued,Started,Ended,Worker", |(queued, began, ended, worker)| {
        let time = |seconds| {
            let (hour, minute, second) = clock(seconds);
            format!("{hour:02}:{minute:02}:{second:02}")
        };
        let before = if worker == 0 && began == queued { began.max(1) - 1 } else { began };
        format!("13/06/2026,{},{},{},{worker}", time(queued), time(before), time(ended))
    });
    let (solve_ms, rate) = means(slashed, Import::default());
    assert!((solve_ms - expected.0).abs() < 1_000 && rate == expected.1, "{solve_ms} {rate}");
    // A date column is ignored if the timestamps have their own dates.
    let twice_dated = clean().lines().enumerate().fold(String::new(), |text, (index, row)| {
        text + if index == 0 { "date," } else { "2026-06-07," } + row + "\n"
    });
    assert_eq!(means(twice_dated, Import::default()), expected);
}

#[test]
fn skipped_rows_are_counted_by_reason() {
    let clean = clean();
    let rows: Vec<&str> = clean.lines().collect();
    let with_outcomes: String = rows
        .iter()
        .enumerate()
        .map(|(index, row)| if index == 0 { format!("{row},status\n") } else { format!("{row},success\n") })
        .collect();
    let more = "2026-06-02T10:00:00Z,,,,cancelled\n2026-06-02T10:00:05Z,2026-06-02T10:00:09Z,,w9,running\n\
                2026-06-02T10:00:05Z,,,,queued\n2026-06-02T10:09:00Z,2026-06-02T10:08:00Z,2026-06-02T10:07:00Z,w9,success\n";
    let twice = with_outcomes.lines().nth(7).expect("a row");
    let imported = imported(format!("{with_outcomes}{more}{twice}\n"));
    let record = &imported.record;
    let counts: Vec<(LeftOut, u64)> =
        record.left_out.iter().map(|(reason, count)| (*reason, *count)).collect();
    assert_eq!(
        counts,
        [
            (LeftOut::Twice, 1),
            (LeftOut::Cancelled, 1),
            (LeftOut::NeverBegan, 1),
            (LeftOut::NeverEnded, 1),
            (LeftOut::Backwards, 1),
        ]
    );
    assert_eq!(record.read_count, 305);
}

#[test]
fn a_job_that_spans_the_end_of_daylight_saving_time_has_its_true_duration() {
    // The job runs from 02:30 to the second 02:10, which is 40 minutes later.
    let row = "2026-10-25 02:00:00,2026-10-25 02:30:00,2026-10-25 02:10:00,a\n";
    let log = format!("queued,started,ended,worker\n{row}{}", row.replace(":00,a", ":00,b"));
    let in_zone = Import::default().with_zone("Europe/Berlin").expect("a zone");
    let imported = Files::of(&[("log.csv", log.as_bytes())]).imported(in_zone);
    let solve = found(&imported, "workload.workflow.step.worker.solve");
    assert_eq!((solve.mean, solve.count), (2_400.0, 2));
}

#[test]
fn jobs_are_reconstructed_from_state_changes() {
    let expected = means(clean(), Import::default());
    let mut rows: Vec<(u32, String)> = Vec::new();
    for (number, (queued, began, ended, worker)) in jobs().into_iter().enumerate() {
        rows.push((queued, format!("{},{number},created,", iso(queued))));
        rows.push((began, format!("{},{number},started,w{worker}", iso(began))));
        rows.push((ended, format!("{},{number},finished,w{worker}", iso(ended))));
    }
    // The sort is stable, so within one second a job is created before it starts, and ends before the next job starts.
    rows.sort_by_key(|(at, _)| *at);
    let text =
        rows.iter().fold("timestamp,job_id,event,worker\n".to_owned(), |text, (_, row)| text + row + "\n");
    assert_eq!(means(text, Import::default()), expected);
}

#[test]
fn spreadsheet_day_counts_are_read_as_timestamps() {
    let expected = means(clean(), Import::default());
    let text = log("created;started;finished;worker", |(queued, began, ended, worker)| {
        let day = |seconds: u32| {
            let day = 46_175.0 + (f64::from(seconds) + 36_000.0) / 86_400.0;
            format!("{day:.9}").replace('.', ",")
        };
        format!("{};{};{};w{worker}", day(queued), day(began), day(ended))
    });
    assert_eq!(means(text, Import::default()), expected);
}

#[test]
fn jobs_are_read_from_json_objects() {
    let expected = means(clean(), Import::default());
    let lines: String = log("", |(queued, began, ended, worker)| {
        let [queued, began, ended] = [queued, began, ended].map(iso);
        format!(
            r#"{{"id":"{ended}{worker}","createdAt":"{queued}","startedAt":"{began}","completedAt":"{ended}","runner":"w{worker}"}}"#
        )
    });
    assert_eq!(means(lines.trim_start(), Import::default()), expected);
}

#[test]
fn a_repeated_hour_does_not_double_the_arrival_rate() {
    // One job per minute from 00:00 to 06:00 local time, during which the hour from 02:00 occurs twice.
    let rows = (0..7 * 60).map(|minute: u32| {
        let shown = if minute < 180 { minute } else { minute - 60 };
        let at = |second: u32| format!("2026-10-25 {:02}:{:02}:{second:02}", shown / 60, shown % 60);
        format!("{},{},{},w\n", at(0), at(1), at(31))
    });
    let text = rows.fold("created,started,finished,worker\n".to_owned(), |text, row| text + &row);
    let in_zone = Import::default().with_zone("Europe/Berlin").expect("a zone");
    let imported = Files::of(&[("log.csv", text.as_bytes())]).imported(in_zone);
    let rate_hz = found(&imported, "workload.arrivals.rate").mean;
    assert!((rate_hz * 60.0 - 1.0).abs() < 0.01, "{rate_hz}");
    assert!(!imported.scenario.text.contains("workload.phase"), "{}", imported.scenario.text);
}

#[test]
fn overlapping_jobs_on_one_host_count_as_several_workers() {
    let text = clean().replace(",w1\n", ",w0\n").replace(",w2\n", ",w0\n");
    assert_eq!(imported(text).system.agent_counts(), [3]);
}

#[test]
fn overlapping_logs_are_merged_without_duplicates() {
    let expected = means(clean(), Import::default());
    let clean = clean();
    let rows: Vec<&str> = clean.lines().collect();
    let part = |rows: &[&str]| format!("{}\n{}\n", "queued,started,ended,worker", rows.join("\n"));
    let (first, second) = (part(&rows[1..200]), part(&rows[120..]));
    let files = Files::of(&[("a.csv", first.as_bytes()), ("b.csv", second.as_bytes())]);
    let imported = files.imported(Import::default());
    let mean = |key: &str| (found(&imported, key).mean * 1_000.0).round() as i64;
    assert_eq!((mean("workload.workflow.step.worker.solve"), mean("workload.arrivals.rate")), expected);
}

#[test]
fn run_minutes_is_a_duration_and_not_a_run_id() {
    let expected = means(clean(), Import::default());
    let text = log("completed_at,wait_minutes,run_minutes,worker", |(queued, began, ended, worker)| {
        let minutes = |seconds: u32| format!("{:.6}", f64::from(seconds) / 60.0);
        format!("{},{},{},w{worker}", iso(ended), minutes(began - queued), minutes(ended - began))
    });
    assert_eq!(means(text, Import::default()), expected);
}

#[test]
fn durations_may_have_thousands_separators() {
    let expected = means(clean(), Import::default());
    for unit in ["", " ms"] {
        let text = log("created_at,started_at,duration_ms,worker", |(queued, began, ended, worker)| {
            format!("{},{},\"{},000{unit}\",w{worker}", iso(queued), iso(began), ended - began)
        });
        assert_eq!(means(&text, Import::default()), expected, "{unit}");
        let semicolons = text.replace(',', ";").replace(";000", ",000").replace('"', "");
        assert_eq!(means(semicolons, Import::default()), expected, "{unit}");
    }
}

#[test]
fn a_log_with_almost_no_usable_rows_is_rejected() {
    let text = log("created_at,started_at,duration_ms,worker", |(queued, began, _, worker)| {
        let lasted = if queued == jobs()[0].0 { "20000" } else { "x20000" };
        format!("{},{},{lasted},w{worker}", iso(queued), iso(began))
    });
    let files = Files::of(&[("log.csv", text.as_bytes())]);
    let error = Import::default().run(&files.paths, &[], "times.csv").expect_err("one usable job is too few");
    assert!(matches!(error, ImportError::HardlyUsed { .. }), "{error}");
    assert!(error.to_string().contains("durations such as `a00000` cannot be read"), "{error}");
}

#[test]
fn a_start_time_after_midnight_is_on_the_next_day() {
    let expected = means(clean(), Import::default());
    let text = log("Date;Queued;Started;Runtime;Worker", |(queued, began, ended, worker)| {
        let time = |seconds| {
            let (hour, minute, second) = clock(seconds);
            format!("{:02}:{minute:02}:{second:02}", (hour + 12) % 24)
        };
        let day = if clock(queued).0 < 12 { 2 } else { 3 };
        format!("{day:02}.06.2026;{};{};{} s;w{worker}", time(queued), time(began), ended - began)
    });
    assert_eq!(means(text, Import::default()), expected);
}

#[test]
fn a_log_without_queue_times_is_still_a_job_queue() {
    // A job of 20 to 86 s arrives about once a minute, and two workers alternate.
    let mut at = 0;
    let text = (1..=200_u32).fold("started,ended,worker\n".to_owned(), |text, number| {
        at += 45 + (number * 37) % 41;
        text + &format!("{},{},w{}\n", iso(at), iso(at + 20 + (number * 53) % 67), number % 2)
    });
    let files = Files::of(&[("log.csv", text.as_bytes())]);
    let imported = Import::default().run(&files.paths, &[], "times.csv").expect("it is a log");
    let sentence = imported.system.sentence();
    assert!(sentence.contains("jobs, served from a queue by 2 workers"), "{sentence}");
    assert!(!imported.scenario.assumptions.iter().any(|one| one.what.contains("model")));
    let compared = imported.backtest.expect("there is a holdout").comparisons;
    assert_eq!(compared.iter().map(|one| one.what).collect::<Vec<_>>(), ["throughput", "workers busy"]);
}

#[test]
fn a_canceled_job_counts_if_it_occupied_a_worker() {
    // The jobs are: completed, canceled while running, canceled while queued, and skipped.
    let jobs = [
        (0, 1, 11, "a", "success"),
        (20, 21, 51, "a", "cancelled"),
        (25, 25, 45, "", "cancelled"),
        (60, 61, 62, "", "skipped"),
    ];
    let (mut table, mut objects) = ("queued,started,ended,worker,status\n".to_owned(), String::new());
    for (queued, started, ended, worker, outcome) in jobs {
        let [queued, started, ended] = [queued, started, ended].map(iso);
        table += &format!("{queued},{started},{ended},{worker},{outcome}\n");
        objects += &format!(
            r#"{{"created_at":"{queued}","started_at":"{started}","completed_at":"{ended}","runner_name":"{worker}","conclusion":"{outcome}"}}"#
        );
    }
    for text in [table.replace("worker", "remark"), table, objects] {
        let files = Files::of(&[("log", text.as_bytes())]);
        let record = Import::default().record(&files.paths).expect("it is a log");
        let seconds: Vec<i64> = record.spans.iter().map(|span| span.seconds() as i64).collect();
        assert_eq!(seconds, [10, 30], "{text}");
    }
}
