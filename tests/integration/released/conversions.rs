//! Checks that a frozen type either holds a whole scenario or refuses it.

use std::panic::{AssertUnwindSafe, catch_unwind};

use coordination_ceiling::plane::{Model, Simulation};
use coordination_ceiling::scenario::document::Sources;
use coordination_ceiling::scenario::{Loaded, LoadedSweep, NoFiles, StepFile};
use coordination_ceiling::session::Study;

const BASE: &str = r#"
agents = [6]
replicates = 1
duration = "200 s"
warm_up = "10 s"
topology = [{ name = "hub", coordination.hub.result = "10 ms" }]
"#;

const BODY: &str = "body = [{ name = 'agent', do = [{ tool = 'search', time = '1 s' }] }]";

fn sources(keys: &str) -> Sources {
    Sources::from_text("scenario", format!("{BASE}{keys}"))
}

fn load(keys: &str) -> Result<Loaded, String> {
    Loaded::from_sources(sources(keys), "scenario", &mut NoFiles).map_err(|errors| errors.render(false))
}

#[test]
fn a_newer_key_or_metric_is_an_error_that_names_it() {
    let cases = [
        (BODY, "the key `body`"),
        ("admission.max_in_progress = 3", "the key `admission`"),
        (
            "expect = [{ metric = 'p95 task latency', topology = 'hub', below = '9 s' }]",
            "`task_latency_s_p95`",
        ),
        (
            "sweep.axis = [{ key = 'agent.send', values = ['1 us', '2 us', '3 us'] }]\n\
             sweep.map = { metric = 'task_latency_s_p95' }",
            "`task_latency_s_p95`",
        ),
    ];
    for (keys, expected) in cases {
        let error = load(keys).expect_err(keys);
        assert!(error.contains("version 0.1.0 cannot hold") && error.contains(expected), "{error}");
        assert!(LoadedSweep::from_sources(sources(keys), "scenario", NoFiles).is_err(), "{keys}");
    }
}

#[test]
fn a_frozen_table_does_not_drop_a_newer_key() {
    assert!(toml::from_str::<StepFile>("name = 'draft'").is_ok());
    let error = toml::from_str::<StepFile>("name = 'draft'\nbody = 'agent'").expect_err("the key is newer");
    assert!(error.to_string().contains("the key `body`"), "{error}");
}

#[test]
fn a_study_runs_a_newer_scenario_but_does_not_show_it_as_an_older_one() {
    let study = Study::from_text(&format!("{BASE}{BODY}"), ".").expect("the scenario is valid");
    assert!(study.run().expect("the run succeeds").summary().row_count() > 0);
    assert!(study.find().is_err_and(|error| error.to_string().contains("cannot hold")));
    let panic = catch_unwind(AssertUnwindSafe(|| drop(study.first().clone()))).expect_err("the call panics");
    assert!(panic.downcast_ref::<String>().is_some_and(|message| message.contains("the key `body`")));
}

#[test]
fn a_limit_keeps_its_metric_on_the_way_through_a_frozen_type() {
    let keys = "ceiling.limits = ['p95 latency < 20 s']";
    let direct = Model::from_text(&format!("{BASE}{keys}")).expect("the scenario is valid");
    assert_eq!(Model::from(load(keys).expect("the limit converts").scenario).ceiling, direct.ceiling);
}

#[test]
fn a_provider_gives_the_same_run_on_the_way_through_a_frozen_type() {
    let keys = r#"
        workload.tokens = { input = 900, output = 100 }
        [provider]
        concurrency = 3
        slowdown = "10 %"
        queue_capacity = 1
        tokens_per_minute = 31_000
        requests_per_minute = 37
        failures = "10 %"
        hangs = "5 %"
        timeout = "9 s"
        retry = { max_attempts = 3 }
    "#;
    let digest = |model: &Model| {
        Simulation::new(model, "hub", 6).expect("the topology exists").run().expect("the run succeeds").digest
    };
    let scenario = load(keys).unwrap_or_else(|error| panic!("{error}")).scenario;
    let provider = scenario.provider.as_ref().expect("the scenario has a provider");
    assert_eq!(provider.requests.map(|limit| limit.per_minute), Some(37));
    let direct = Model::from_text(&format!("{BASE}{keys}")).expect("the scenario is valid");
    assert_eq!(digest(&Model::from(scenario)), digest(&direct));
}

/// The frozen result has no field for the check or the basis. The deciding default comes from the basis.
#[test]
fn a_search_keeps_its_check_and_its_basis_on_the_way_through_a_frozen_type() {
    let keys = "ceiling = { limits = ['mean latency < 12 s'], precision = '10 %' }";
    let study = Study::from_text(&format!("{}{keys}", BASE.replace("10 ms", "500 ms")), ".");
    let study = study.expect("the scenario is valid");
    let direct = study.find_ceilings().expect("the search succeeds").table().to_csv();
    let frozen = study.find().expect("the search succeeds");
    assert_eq!(coordination_ceiling::report::ceilings_csv(&frozen), direct);

    // Without its evaluations, the same result has lost them.
    let mut bare = frozen;
    bare.ceilings[0].found.evaluations.clear();
    let has_basis = |csv: Vec<u8>| String::from_utf8_lossy(&csv).contains("rests on the default");
    assert!(has_basis(direct) && !has_basis(coordination_ceiling::report::ceilings_csv(&bare)));
}
