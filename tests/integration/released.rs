//! Backward compatibility: command lines, scenarios, columns and programs that worked with a released version must
//! still work.
//!
//! `tests/released` holds small scenarios, command lines with their recorded results, and programs written against the
//! released library, among them its examples. Those of 0.1.0 are at its top, and a later release has a directory for what
//! it added, with the data that it wrote in `stored`. Add files there as needed, but never change one to make a test pass.

mod baselines;
mod commands;
mod conversions;
mod examples;
mod expectations;
mod re_exports;
mod reachable;
mod routers;
mod version;

#[path = "../released/programs/before_release.rs"]
mod before_release;
#[path = "../released/programs/experiment.rs"]
mod experiment;
#[path = "../released/programs/fabric_signatures.rs"]
mod fabric_signatures;
#[path = "../released/programs/import.rs"]
mod import;
#[path = "../released/programs/planes.rs"]
mod planes;
#[path = "../released/programs/recorder.rs"]
mod recorder;
#[path = "../released/programs/router.rs"]
mod router;
#[path = "../released/programs/search.rs"]
mod search;
#[path = "../released/programs/signatures.rs"]
mod signatures;
#[path = "../released/programs/study.rs"]
mod study;
#[path = "../released/programs/traits.rs"]
mod traits;
// Names the whole public API of d83aa13. The test is that it compiles.
#[path = "../released/surface.rs"]
#[rustfmt::skip]
mod surface;
// Names the documented API of cad36a51.
#[path = "../released/0.2.0/surface.rs"]
#[rustfmt::skip]
mod surface_0_2_0;
// Names the documented API of 9e41e0d2.
#[path = "../released/0.3.0/surface.rs"]
#[rustfmt::skip]
mod surface_0_3_0;
// Names the documented API of 82884665.
#[path = "../released/0.4.0/surface.rs"]
#[rustfmt::skip]
mod surface_0_4_0;
// Names the documented API of 72dea8e3.
#[path = "../released/0.5.0/surface.rs"]
#[rustfmt::skip]
mod surface_0_5_0;

#[test]
fn a_released_program_can_run_experiments() {
    experiment::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_released_program_can_search_for_ceilings() {
    search::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_program_with_routers_still_works() {
    router::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn planes_written_outside_the_crate_still_run() {
    planes::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_recorder_written_outside_the_crate_still_records() {
    recorder::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_plane_written_before_the_release_still_runs() {
    before_release::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_released_program_can_import_recordings() {
    import::main().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_study_still_runs() {
    study::runs().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_study_still_evaluates_its_checks() {
    study::statements().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_study_still_finds_ceilings() {
    study::ceilings().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn recorded_studies_are_still_compared() {
    study::comparison().unwrap_or_else(|error| panic!("{error}"));
}

#[test]
fn a_varied_scenario_can_have_another_question() {
    let text = "agents = [2]\nduration = \"1 min\"\ntopology = [{ name = \"hub\", coordination.hub = {} }]";
    let study = coordination_ceiling::session::Study::from_text(text, ".").unwrap();
    let varied = study.varied(study.first(), "ceiling.agents_max=77").unwrap();
    assert_eq!(varied.ceiling.agent_count_max, 77);
}
