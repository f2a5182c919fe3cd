//! Valid sample files for each reader. Most are written by the program itself.

use std::fs;
use std::io::Write;
use std::path::Path;
use std::sync::Mutex;

use ceiling_core::kernel::TieOrder;
use ceiling_experiment::cache::{Opening, Origin, RunStore};
use ceiling_experiment::run::{
    CellResult, Enough, Execution, Keeping, Key, Observer, RunCache, SweepPlan, execute_sweep,
};
use ceiling_model::workload::trace::TraceFormat;
use ceiling_report::report::{OutputFile, SweepStudy, with_manifest};
use ceiling_scenario::document::Sources;
use ceiling_scenario::{LoadedSweep, NoFiles};
use ceiling_search::judge::assess;
use flate2::Compression;
use flate2::write::GzEncoder;

use super::reading::PROGRAM;

/// A short scenario with problems, a sweep, and a topology name that a spreadsheet would interpret as a formula.
const SCENARIO: &str = r#"
agents = [2, 3]
replicates = 2
duration = "60 s"
warm_up = "10 s"
workload.task.solve = { exponential = { mean = "2 s" } }
workload.problems = { count = 20, families = 5 }

[[topology]]
name = "hub, 1 core"
coordination.hub = { cores = 1, result = { exponential = { mean = "195 ms" } } }
learning.hub_memory = {}

[[topology]]
name = "=peers"
coordination.peer = {}

[[sweep.axis]]
key = "agent.handle"
values = ["50 us", "5 ms"]
"#;

/// Collects the cache entries of finished runs.
#[derive(Default)]
struct CacheEntries(Mutex<Vec<(Key, Vec<u8>)>>);

impl Observer for CacheEntries {}

impl RunCache for CacheEntries {
    fn kept(&self, _key: &Key) -> Option<Vec<u8>> {
        None
    }

    fn keep(&self, key: &Key, bytes: &[u8]) {
        self.0.lock().expect("no thread panicked").push((*key, bytes.to_vec()));
    }
}

/// Returns the self-contained scenarios in the repository at `package`. Replay scenarios are excluded, because they get
/// their trace from the command line.
pub(crate) fn scenarios(package: &Path) -> Vec<Vec<u8>> {
    let directories = [
        "scenarios",
        "scenarios/oracles",
        "tests/stored/0.1.0/scenarios",
        "crates/answer/tests/simulation/systems/known",
        "crates/answer/tests/simulation/systems/reported",
    ];
    let entries = directories
        .iter()
        .flat_map(|directory| fs::read_dir(package.join(directory)).expect("the directory exists"));
    let mut paths: Vec<_> = entries.map(|entry| entry.expect("the entry can be read").path()).collect();
    let is_self_contained =
        |name: &str| name.ends_with(".toml") && !name.ends_with("_replay.toml") && name != "invalid.toml";
    paths.retain(|path| path.file_name().is_some_and(|name| is_self_contained(&name.to_string_lossy())));
    paths.sort();
    paths.iter().map(|path| fs::read(path).expect("the scenario can be read")).collect()
}

/// Returns a trace with a few rows that spans more than the warm-up of the scenarios.
pub(crate) fn trace(format: TraceFormat) -> &'static str {
    match format {
        TraceFormat::AzureLlm => {
            "TIMESTAMP,ContextTokens,GeneratedTokens\r\n2023-11-16 18:17:03.9799600,4808,10\r\n\
             2023-11-16 18:17:04.0319600,3180,8\r\n2024-05-10 00:00:00.009930+00:00,110,27\r\n"
        }
        TraceFormat::Burstgpt => {
            "Timestamp,Session ID,Elapsed time,Model,Request tokens,Response tokens,Total tokens,Log Type\n\
             5,,1.5,ChatGPT,472,18,490,Conversation log\n45,a,2,GPT-4,1087,0,1087,API log\n\
             118,,9.25,GPT-4,417,276,693,\"API log\"\n"
        }
        TraceFormat::Csv => "arrival_s;problem;work_s\n0,5;1;6,08\n0,75;2;1.234,5\n\n12;1;9,75\n;;\n",
        TraceFormat::Mooncake => {
            "{\"timestamp\": 0, \"input_length\": 6758, \"output_length\": 500, \"hash_ids\": [0, 1, 2]}\n\
             {\"timestamp\": 3000000, \"hash_ids\": [0, 1, 7], \"input_length\": 1300, \"output_length\": 9, \"x\": {}}\n"
        }
    }
}

/// Returns traces and other tables, each as UTF-8, as UTF-16 and gzipped.
pub(crate) fn tables() -> Vec<Vec<u8>> {
    let columns = [
        "request,session,think_s,span,parent,stage,after,background,kind,name,process,gap_s,duration_s,input_tokens,\
         cache_write_tokens,cache_read_tokens,output_tokens\n1,1,2.5,1,,,,,span,lead,app,,0.1,,,,\n\
         1,,,2,1,1,,,model,m,,0.01,1.5,900,,100,50\n1,,,3,1,1,2,1,tool,log,,0,2,,,,\n",
        "agent,seconds,note\na,7.34,\"one, two\"\nb,,\"two\nlines\"\nc,2.5e1,\n",
        "Export of 31.01.2026\t\n\nNote\tSeconds\n\"x\"\t1.234,5\n\t0,25\ny\t3,5\n",
        "arrival_s,input_tokens,output_tokens\n2026-01-31T10:00:00Z,1200,30\n2026-01-31T10:00:01.5Z,7,31\n",
        "arrival_s|work\n1700158623970|0.5\n1700158624970|0.25\n",
    ];
    let texts: Vec<&str> = TraceFormat::ALL.map(trace).into_iter().chain(columns).collect();
    let utf_16 = |text: &&str| format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    let gzipped = |text: &&str| {
        let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
        encoder.write_all(text.as_bytes()).expect("writing to memory cannot fail");
        encoder.finish().expect("writing to memory cannot fail")
    };
    let plain = texts.iter().map(|text| text.as_bytes().to_vec());
    plain.chain(texts.iter().map(utf_16)).chain(texts.iter().map(gzipped)).collect()
}

/// Returns `manifest.json` and `runs.csv`, separated by a zero byte. One sample's manifest has the hash of the table,
/// and the other's does not.
pub(crate) fn results() -> Vec<Vec<u8>> {
    let loaded = loaded();
    let results = executed(&loaded, None);
    let study = SweepStudy::of_cells(&loaded, &results);
    let runs = study.runs_csv();
    let table = OutputFile { name: "runs.csv".to_owned(), bytes: runs.clone() };
    let files = with_manifest(&study.first(), &[], None, vec![table]);
    let manifest = files.last().expect("the manifest is the last file").bytes.clone();
    let without_hash = br#"{"scenario": "hub", "seed": 1, "version": "0.1.0"}"#.to_vec();
    [manifest, without_hash].map(|manifest| [manifest, vec![0], runs.clone()].concat()).to_vec()
}

/// Returns one cache file for each run, and one with a finished cell.
pub(crate) fn run_cache() -> Vec<Vec<u8>> {
    let records = CacheEntries::default();
    executed(&loaded(), Some(&records));
    let records = records.0.into_inner().expect("no thread panicked");
    let origin = Origin {
        plan: [7; 32],
        scenario: "scenario.toml".to_owned(),
        directory: "..".to_owned(),
        text: "seed = 1".to_owned(),
        changes: vec![("--".to_owned(), "seed=2".to_owned())],
        topologies: vec!["hub".to_owned()],
        logs_decisions: true,
    };
    let runs = records.iter().map(|(key, run)| cache_file(|store| store.keep(key, run)));
    runs.chain([cache_file(|store| store.finish_cell(&origin, 3))]).collect()
}

/// Returns the bytes of a cache file that `fill` has added entries to.
fn cache_file(fill: impl FnOnce(&RunStore)) -> Vec<u8> {
    let directory = tempfile::tempdir().expect("a temporary directory");
    let opened =
        RunStore::open(directory.path(), PROGRAM, Opening::Resume).expect("the directory is writable");
    fill(&opened.store);
    fs::read(directory.path().join("0001.segment")).expect("the segment was just written")
}

fn loaded() -> LoadedSweep {
    let loaded = LoadedSweep::from_sources(Sources::from_text("sample", SCENARIO), "sample", NoFiles);
    loaded.unwrap_or_else(|errors| panic!("{errors}"))
}

fn executed(loaded: &LoadedSweep, records: Option<&CacheEntries>) -> Vec<Vec<CellResult>> {
    let execution = Execution {
        job_count: 1,
        is_reversed: false,
        tie_order: TieOrder::Schedule,
        logs_decisions: true,
        clock: || 0,
        observer: &CacheEntries::default(),
        keeping: records.map(|keeper| Keeping { keeper, files: &[] }),
    };
    let plan = SweepPlan::new(loaded, &[]).expect("no topology filter is given");
    execute_sweep(loaded, &plan, &execution, Enough { assess, precision: None }, None)
        .expect("the runs are short")
}

/// Returns a small recording in each import format.
pub(crate) fn records() -> Vec<Vec<u8>> {
    let otlp = |number: u32| {
        let at = |ms: u32| format!("17975306{:02}{ms:03}000000", number % 60);
        format!(
            r#"{{"resourceSpans":[{{"resource":{{"attributes":[{{"key":"service.name","value":{{"stringValue":"lead"}}}}]}},"scopeSpans":[{{"spans":[{{"traceId":"t{number}","spanId":"a","name":"invoke_workflow w","startTimeUnixNano":"{}","endTimeUnixNano":"{}"}},{{"traceId":"t{number}","spanId":"b","parentSpanId":"a","name":"invoke_agent helper","startTimeUnixNano":"{}","endTimeUnixNano":"{}","attributes":[{{"key":"gen_ai.usage.output_tokens","value":{{"intValue":"90"}}}}]}}]}}]}}]}}"#,
            at(100),
            at(900),
            at(120),
            at(800 + number % 50)
        )
    };
    let otlp: String = (0..8).map(|number| otlp(number) + "\n").collect();
    let console = r#"{
    "name": "chat m", "context": {"trace_id": "0x1", "span_id": "0x2"}, "parent_id": null,
    "start_time": "2026-12-17T18:04:01.844248Z", "end_time": "2026-12-17T18:04:02.844248Z",
    "attributes": {"gen_ai.agent.name": "writer", "gen_ai.usage.input_tokens": 5}
}"#;
    let mlflow = r#"{"info":{"trace_id":"tr-0"},"data":{"spans":[{"trace_id":"D==","span_id":"Z=","start_time_unix_nano":1797530758845745028,"end_time_unix_nano":1797530758869988545,"attributes":{"mlflow.spanType":"\"CHAT_MODEL\"","mlflow.chat.tokenUsage":"{\"input_tokens\": 100, \"output_tokens\": 180}"}}]}}"#;
    let langfuse = r#"{"id":"o","trace_id":"t","parent_observation_id":"","type":"GENERATION","name":"planner","start_time":"2024-05-29 13:46:19.963000","end_time":"2024-05-29 13:46:24.113000","usage_details":{"input":500,"output":120}}"#;
    let langsmith = r#"[{"id":"r","trace_id":"r","run_type":"chain","name":"graph","start_time":"2024-05-29T13:46:19","end_time":"2024-05-29T13:46:29"},{"id":"s","trace_id":"r","parent_run_id":"r","run_type":"llm","name":"writer","start_time":"2024-05-29T13:46:20","end_time":"2024-05-29T13:46:28"}]"#;
    let claude = r#"{"type":"user","timestamp":"2026-05-21T08:53:30Z","sessionId":"s","message":{"content":"do it"}}
{"type":"assistant","timestamp":"2026-05-21T08:53:33Z","sessionId":"s","requestId":"q","message":{"content":[{"type":"tool_use","id":"u","name":"Task","input":{"subagent_type":"scout"}}],"usage":{"input_tokens":2,"output_tokens":2}}}
{"type":"user","timestamp":"2026-05-21T08:53:40Z","sessionId":"s","message":{"content":[{"type":"tool_result","tool_use_id":"u"}]}}
{"type":"assistant","timestamp":"2026-05-21T08:53:44Z","sessionId":"s","requestId":"r","message":{"content":[]}}
"#;
    let jobs = "queued;started;ended;worker\n02.06.2026 10:00:00;02.06.2026 10:00:09;02.06.2026 10:01:00;a\n\
                02.06.2026 10:00:01;02.06.2026 10:01:00;02.06.2026 10:02:30;a\n";
    let github = r#"{"total_count":1,"jobs":[{"id":21,"run_id":5,"name":"test","status":"completed","conclusion":"success","created_at":"2026-06-02T10:00:00Z","started_at":"2026-06-02T10:13:19Z","completed_at":"2026-06-02T10:20:55Z","runner_name":"hive-3"}]}"#;
    let k6 = "metric_name,timestamp,metric_value,name\nhttp_req_duration,1595325560,221.899,x\nvus,1595325561,5,\n";
    let locust = "Type,Name,Request Count,Failure Count,Average Response Time,Requests/s,50%,95%,100%\n\
                  GET,/a,48,0,9.8,6.4,5,26,110\n,Aggregated,48,0,9.8,6.4,5,26,110\n";
    let vllm = r#"{"completed":100,"max_concurrency":8,"request_throughput":4.0,"mean_e2el_ms":1900.0,"median_e2el_ms":1800.0,"p99_e2el_ms":4000.0}"#;
    let texts = [&*otlp, console, mlflow, langfuse, langsmith, claude, jobs, github, k6, locust, vllm];
    texts.map(|text| text.as_bytes().to_vec()).to_vec()
}
