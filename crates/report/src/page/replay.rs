//! Records the jobs of every station in a short run, for the page's animation.

use std::collections::BTreeMap;

use ceiling_core::kernel::{QueueKind, SimDuration, SimTime, TieOrder};
use ceiling_model::swarm::{Kind, Occupation, ServedJob, StationId};
use ceiling_sim::{RunRequest, Trace, TraceRequest, trace};
use ceiling_study::session::Study;
use serde_json::{Value, json};

/// The maximum number of jobs in a replay.
const JOB_COUNT_MAX: usize = 6_000;

/// The length of the replay, in mean step durations.
const TASK_COUNT: f64 = 6.0;

/// Returns the jobs at the start of the first replicate at the smallest agent count, with the stations that served
/// them.
///
/// # Errors
/// Fails if the topology does not exist, or if no task completes.
pub(super) fn replay(study: &Study, topology: usize) -> Result<Value, String> {
    let scenario = &study.base().scenario;
    let topology = scenario.topologies.get(topology).ok_or("there is no such topology")?;
    let step_s = match scenario.behavior.bodies {
        Some(_) => scenario.workload.step_s_max(),
        None => scenario.workload.task.solve_s_mean(),
    };
    let length_s = TASK_COUNT * step_s.max(0.01);
    let run = RunRequest {
        scenario,
        topology,
        agent_count: scenario.agent_counts[0],
        replicate: 0,
        opens_at: SimTime::ZERO,
        timeline_bin_count: 0,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order: TieOrder::Schedule,
    };
    let until = Some(SimTime::ZERO + SimDuration::from_s(length_s));
    let request = TraceRequest {
        run,
        task: None,
        finds_lost: false,
        from: Some(SimTime::ZERO),
        until,
        job_count_max: JOB_COUNT_MAX,
    };
    let trace = trace(&request).map_err(|error| error.to_string())?;
    let trace = trace.ok_or("no task completes in this run, so there is nothing to replay")?;
    Ok(to_json(&trace, run.agent_count, length_s))
}

/// Serializes the trace. Stations and job kinds are listed once, and jobs refer to them by index.
fn to_json(trace: &Trace, agent_count: u32, length_s: f64) -> Value {
    let mut stations = NameIndex::default();
    let mut kinds = NameIndex::default();
    let jobs = trace.jobs.iter().map(|job| {
        let station = stations.of(station_name(trace, job.station));
        let sent = job.sent.map(|(sender, at)| json!([stations.of(station_name(trace, sender)), at.as_s()]));
        let kind = kinds.of((trace.occupation(job.occupation), is_learning(job)));
        json!([station, kind, job.arrived_at.as_s(), job.began_at.as_s(), job.ended_at.as_s(), sent])
    });
    let jobs: Vec<Value> = jobs.collect();
    let kinds: Vec<Value> =
        kinds.names().into_iter().map(|(name, learns)| json!({ "name": name, "learns": learns })).collect();
    json!({ "seconds": length_s, "agents": agent_count, "stations": stations.names(), "kinds": kinds, "jobs": jobs })
}

fn station_name(trace: &Trace, station: StationId) -> String {
    trace.station(station).to_owned()
}

/// Returns `true` if the job sends or handles a learning message.
fn is_learning(job: &ServedJob) -> bool {
    matches!(job.occupation, Occupation::Handling(kind) | Occupation::Sending(kind) if kind.0 >= Kind::LEARNING)
}

/// Assigns indices to names, in order of first appearance.
struct NameIndex<Name>(BTreeMap<Name, usize>);

impl<Name> Default for NameIndex<Name> {
    fn default() -> Self {
        NameIndex(BTreeMap::new())
    }
}

impl<Name: Ord> NameIndex<Name> {
    fn of(&mut self, name: Name) -> usize {
        let next = self.0.len();
        *self.0.entry(name).or_insert(next)
    }

    fn names(self) -> Vec<Name> {
        let mut names: Vec<(usize, Name)> = self.0.into_iter().map(|(name, index)| (index, name)).collect();
        names.sort_by_key(|(index, _)| *index);
        names.into_iter().map(|(_, name)| name).collect()
    }
}
