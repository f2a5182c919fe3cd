//! Runs one simulation: connects the swarm, the planes and the workload, and drives the event loop.
//!
//! # Design
//!
//! - **The event loop is compiled twice** (`planes.rs`). The *plain* loop omits workflows, problems, faults and resources,
//!   and a test checks that both give the same events. To keep builds short, both select the built-in planes through an
//!   enum, all runs share one recorder, and the code around the loop knows no plane's type. A user's own plane gets its
//!   own loop. Boxed payloads would cost 1.6 times as much.
//! - **Events do not allocate** once a run is warm, which a counting allocator tests. The exception is latency storage
//!   for more than 16 kinds and phases.
//! - **A pilot run detects the warm-up**, so that the real run measures an exact window.

mod agent_loads;
mod agent_time;
mod any_run;
mod availability;
mod backlog_record;
mod bill;
mod bill_record;
mod burst_record;
mod counters;
mod delays;
mod demands;
mod difference;
mod drain;
mod election_record;
mod enough_agents;
mod events;
mod fault_period;
mod groups;
mod headroom;
mod holder_record;
mod hosting_metrics;
mod latency_record;
mod learning_recorder;
mod ledger;
mod measurements;
mod model_metrics;
mod overdrawn;
mod own_demand;
mod paths;
mod period_records;
mod period_waits;
mod pilot;
mod planes;
mod queue_loads;
mod record_updates;
mod recorder;
mod request;
mod resources;
mod setback_record;
mod settling_record;
mod slowdown;
mod spans;
mod start_record;
mod summarize;
mod tail_record;
mod team_metrics;
mod trace;
mod unshared;
mod until_done;
mod watch;
mod without_faults;

pub use demands::stated_load;
pub use difference::{Difference, first_difference};
pub use pilot::run_pilot;
pub use planes::begin_with_recorder;
pub use request::{RunError, RunRequest, replicate_seed};
pub use summarize::{run, run_planes};
pub use trace::{Trace, TraceRequest, trace};
pub use until_done::is_stuck;
pub use watch::{Watched, WindowTasks, watch};
