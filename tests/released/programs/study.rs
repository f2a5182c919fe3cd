//! Programs that run, search, judge and compare a study, with the types of d83aa13 written out.
//!
//! Several of them build or change a public value before passing it on. A function must use the value that it is
//! given, not the scenario text that the value came from.

use std::fs;

use coordination_ceiling::analysis::{
    Comparison, ComparisonVerdict, Gate, Pair, RecordedStudy, Verdict, closed_form_ceiling, predict,
    saturation,
};
use coordination_ceiling::experiment::{
    Cell, CellResult, Criterion, Evidence, FoundBeside, FoundCeiling, Plan, Sensitivity, SizeVerdict,
    execute, execute_replicates, find_ceiling, find_ceiling_beside, sensitivity,
};
use coordination_ceiling::metrics::Metric;
use coordination_ceiling::report::{
    self, CeilingRow, CeilingStudy, Dataset, Judged, OutputFile, Searched, SweepStudy, TestedScenario,
};
use coordination_ceiling::scenario::{
    Bound, Bounds, CeilingQuestion, Limit, Limited, Loaded, Measure, Relation, Scenario, Sizes, Statement,
    StatementKind, Subject, Variation,
};
use coordination_ceiling::session::{Results, Study, StudyError, ceiling_tables, execution, run_tables};

type Outcome = Result<(), Box<dyn std::error::Error>>;

const SCENARIO: &str = r#"
name = "released"
agents = [4, 8]
replicates = 3
duration = "120 s"
warm_up = "20 s"
agent = { send = "0 s", handle = "0 s" }
workload.task.solve = { exponential = { mean = "3 s" } }
ceiling = { limits = ["hub CPU <= 80 %"], stable = false, agents_max = 100, precision = "20 %" }

[[topology]]
name = "hub"
coordination.hub = { cores = 1, result = { exponential = { mean = "200 ms" } } }
transport.latency = "0 s"

[[expect]]
says = "the hub has headroom"
metric = "hub CPU"
topology = "hub"
agents = [8]
at_most = "90 %"

[[claim]]
says = "the hub is idle"
source = "a page"
metric = "hub CPU"
topology = "hub"
agents = [8]
at_most = "1 %"
"#;

fn study() -> Result<Study, StudyError> {
    Study::from_text(SCENARIO, ".")
}

fn has_file(files: &[OutputFile], name: &str) -> bool {
    files.iter().any(|file| file.name == name && !file.bytes.is_empty())
}

pub(crate) fn runs() -> Outcome {
    assert!(matches!(Study::from_text("agnets = 3", "."), Err(StudyError::Mistakes(_))));
    let study: Study = study()?;
    assert!(matches!(study.run_topologies(&["mesh".to_owned()]), Err(StudyError::Plan(_))));
    let results: Results<'_> = study.run()?;
    let (summary, runs): (Dataset, Dataset) = (results.summary(), results.runs());
    assert_eq!(runs.row_count(), 6);
    assert!(summary.columns().any(|column| column.name() == "half_width"));
    assert!(results.answer().contains("hub"));
    let cells: &[CellResult] = &results.cells()[0];
    assert_eq!(cells[1].runs[0].summary.digest, 10_385_249_360_669_126_756);

    let loaded: &Loaded = study.first();
    let first: report::Study<'_> = results.first();
    let by_hand = report::Study { loaded, cells };
    assert_eq!(report::summary_csv(&by_hand), summary.to_csv());
    assert_eq!(report::table(&by_hand), report::table(&first));
    let measured = by_hand.estimate(&cells[1], Metric::HubCpu).expect("there is a hub").mean;
    let scenario: &Scenario = &loaded.scenario;
    let predicted = predict(scenario, &scenario.topologies[0], 8).expect("a closed form").utilisation;
    assert!((measured / predicted - 1.0).abs() < 0.2, "{measured} against {predicted}");

    let plan: Plan<'_> = Plan::new(scenario, &[])?;
    assert_eq!((plan.run_count(), plan.cells[1]), (6, Cell { topology: 0, agent_count: 8 }));
    let last = execute_replicates(&plan, 2..3, &execution())?;
    assert_eq!(last[1].runs[0].summary, cells[1].runs[2].summary);

    let changed = Scenario { seed: 99, replicate_count: 2, ..scenario.clone() };
    let other = execute(&Plan { scenario: &changed, cells: plan.cells.clone() }, &execution())?;
    assert_eq!(other[1].runs.len(), 2);
    assert_ne!(other[1].runs[0].summary.digest, cells[1].runs[0].summary.digest);
    let mut renamed = Loaded { file: loaded.file.clone(), scenario: changed, statements: Vec::new() };
    renamed.scenario.topologies[0].name = "renamed".to_owned();
    assert!(report::table(&report::Study { loaded: &renamed, cells: &other }).contains("renamed"));
    Ok(())
}

pub(crate) fn statements() -> Outcome {
    let study = study()?;
    let results = study.run()?;
    let statements: &[Statement] = &study.first().statements;
    let Statement { kind, measure, subject, sizes, bounds, .. } = statements[0].clone();
    assert_eq!((kind, measure), (StatementKind::Expectation, Measure::Figure(Metric::HubCpu)));
    assert_eq!((subject, sizes), (Subject::Topology(0), Sizes::Each(vec![8])));
    assert_eq!(bounds, Bounds { lower: None, upper: Some(Bound { level: 0.9, is_strict: false }) });

    let own = Statement { measure: Measure::Figure(Metric::Throughput), ..statements[0].clone() };
    let cells = &results.cells()[0];
    let evidence: Vec<Evidence> = Evidence::of(&own, cells).expect("the cell was run");
    assert_eq!(evidence[0].values, cells[1].figures(Metric::Throughput));

    let sweep = SweepStudy { loaded: study.loaded(), results: results.cells(), searched: None };
    let judged: Vec<Judged<'_>> = sweep.judged();
    let verdicts: Vec<Verdict> = judged.iter().map(|one| one.judgement.verdict).collect();
    assert_eq!(verdicts, [Verdict::Holds, Verdict::DoesNotHold]);
    let statement: &Statement = judged[1].statement;
    assert_eq!(statement, &statements[1]);
    assert!(!judged[1].is_failure(), "a refuted claim is no failure");
    let csv: Vec<u8> = report::verdicts_csv(&judged, &["hub"]);
    assert_eq!(sweep.verdicts_csv().as_ref(), Some(&csv));
    assert_eq!(results.verdicts().map(|table| table.to_csv()).as_ref(), Some(&csv));
    let recorded: Vec<Judged<'_>> = Judged::recorded(statements, &csv).expect("the same statements");
    assert_eq!(recorded[1].judgement.verdict, Verdict::DoesNotHold);

    let by_hand = Judged { statement: &own, ..judged[0].clone() };
    assert!(String::from_utf8(report::verdicts_csv(&[by_hand], &["hub"]))?.contains("throughput"));
    let tested = TestedScenario { command: "ceiling run".to_owned(), topologies: vec!["hub"], judged };
    assert!(report::claims_markdown(&[tested]).is_some_and(|page| page.contains("he hub is idle")));

    assert_eq!(sweep.dataset(&report::summary).to_csv(), results.summary().to_csv());
    let mut cell_count = 0;
    sweep.visit(|_: &[String], one: &report::Study<'_>| cell_count += one.cells.len());
    assert_eq!(cell_count, 2);
    assert!(run_tables(&sweep, None).iter().any(|(name, _)| *name == "runs.csv"));
    Ok(())
}

pub(crate) fn ceilings() -> Outcome {
    let study = study()?;
    let loaded: &Loaded = study.first();
    let scenario: &Scenario = &loaded.scenario;
    let limit: Limit = Limit::from_text("hub CPU <= 80 %").expect("a valid limit");
    assert_eq!((limit.limited, limit.relation), (Limited::Metric(Metric::HubCpu), Relation::AtMost));
    assert_eq!((limit.figure(), limit.holds(0.8), limit.holds(0.9)), (Some(Metric::HubCpu), true, false));
    assert_eq!(scenario.ceiling.limits, std::slice::from_ref(&limit));

    let searched: CeilingStudy<'_> = study.find()?;
    let found: &FoundCeiling = &searched.ceilings[0].found;
    let mean = |found: &FoundCeiling| found.estimate.expect("the limit breaks").mean;
    let exact =
        closed_form_ceiling(scenario, &scenario.topologies[0], &scenario.ceiling).expect("a closed form");
    assert!((mean(found) / exact - 1.0).abs() < 0.3, "{} against {exact}", mean(found));
    assert!(saturation(scenario, &scenario.topologies[0]) > Some(exact));
    assert_eq!(found.broke_first, Some(Criterion::Limit(limit.clone())));
    assert_eq!([2, 90].map(|size| found.verdict_on(size)), [SizeVerdict::Holds, SizeVerdict::TooLarge]);
    assert!(has_file(&study.ceiling_files(&searched)?, "ceilings.csv"));

    let strict = Limit { level: 0.4, text: "a stricter limit".to_owned(), ..limit };
    let question = CeilingQuestion { limits: vec![strict.clone()], ..scenario.ceiling.clone() };
    let lower: FoundCeiling = find_ceiling(scenario, 0, &question, &execution())?;
    assert!(mean(&lower) < 0.7 * mean(found));
    assert_eq!(lower.broke_first, Some(Criterion::Limit(strict)));
    let rows = vec![CeilingRow { topology: 0, found: lower }];
    let by_hand = CeilingStudy { loaded, searched: Searched::Agents, ceilings: rows, crossovers: Vec::new() };
    assert!(String::from_utf8(report::ceilings_csv(&by_hand))?.contains("a stricter limit"));
    let (name, table): (&str, Dataset) = ceiling_tables(&by_hand).remove(0);
    assert_eq!((name, table.to_csv()), ("ceilings.csv", report::ceilings(&by_hand).to_csv()));

    let wider: Scenario = study.varied(loaded, "topology.hub.coordination.hub.cores=2").expect("a valid key");
    let beside = find_ceiling_beside(&wider, 0, &scenario.ceiling, found, &execution())?;
    assert!(matches!(beside, FoundBeside::Again(again) if mean(&again) > mean(found)));
    let parameters = loaded.file.parameters(0).into_iter().take(1).collect();
    let read = |variation: &Variation| study.varied(loaded, &variation.assignment);
    let Sensitivity { base, tried, .. } = sensitivity(scenario, 0, parameters, read, &execution())?;
    assert!(base.estimate.is_some() && tried.len() == 1);
    Ok(())
}

/// Runs a scenario, writes its files, and reads them back as `ceiling compare` does.
fn recorded(text: &str) -> Result<RecordedStudy, Box<dyn std::error::Error>> {
    let (study, folder) = (Study::from_text(text, ".")?, tempfile::tempdir()?);
    let results = study.run()?;
    let sweep = SweepStudy { loaded: study.loaded(), results: results.cells(), searched: None };
    let (files, _): (Vec<OutputFile>, Option<String>) = study.run_files(&sweep, None, None)?;
    assert!(has_file(&files, "manifest.json") && has_file(&files, "summary.csv"));
    for file in files {
        fs::write(folder.path().join(file.name), file.bytes)?;
    }
    Ok(report::recorded_studies(folder.path())?.remove(0).1)
}

pub(crate) fn comparison() -> Outcome {
    let (before, slower) = (recorded(SCENARIO)?, recorded(&SCENARIO.replace("200 ms", "400 ms"))?);
    let compare = |after: &RecordedStudy, increase_max: f64| {
        let pair: Pair = (String::new(), Some(before.clone()), Some(after.clone()));
        let metrics = vec![Metric::HubCpu];
        Comparison::of(&[pair], Gate { metrics, increase_max, deltas_min: Vec::new(), allows_missing: false })
    };
    assert_eq!(compare(&before, 0.1).verdict(), ComparisonVerdict::Identical);
    assert_eq!(compare(&slower, 5.0).verdict(), ComparisonVerdict::Within);
    let regressed: Comparison = compare(&slower, 0.1);
    assert_eq!(regressed.verdict(), ComparisonVerdict::Regressed);
    let gate: &Gate = &regressed.gate;
    assert_eq!(gate.metrics, [Metric::HubCpu]);
    assert!(regressed.changes().any(|change| change.metric == Metric::HubCpu));
    let lenient =
        Gate { metrics: Gate::usual_metrics(), deltas_min: vec![(Metric::HubCpu, 0.5)], ..Gate::default() };
    assert_eq!(lenient.delta_min(Metric::HubCpu), 0.5);
    Ok(())
}
