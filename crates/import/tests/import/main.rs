//! Tests that an import recovers the known parameters of a recorded system, in every format.

mod calibration;
mod conformance;
mod correlation;
mod daily_load;
mod damaged;
mod definitions;
mod desk;
mod detection;
mod detectors;
mod false_limits;
mod formats;
mod generator;
mod helpers;
mod job_guesses;
mod job_logs;
mod known_system;
mod limits;
mod load_tests;
mod misreadings;
mod office_log;
mod one_answer;
#[path = "../../../queries/tests/queries/population.rs"]
mod population;
mod queries;
mod request_logs;
mod runs;
mod samples;
mod servers;
mod span_cases;
mod spans;
mod stragglers;
mod summary;
mod tools;
mod transcripts;
mod units;
