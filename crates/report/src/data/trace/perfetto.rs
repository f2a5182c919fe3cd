//! Exports part of a run in the Trace Event Format (JSON), for ui.perfetto.dev and similar viewers. Stations become
//! tracks, messages become arrows, and queues become counters.

use std::collections::BTreeMap;
use std::fmt::Write;

use ceiling_core::kernel::SimTime;
use ceiling_model::swarm::{Occupation, Part, ServedJob, StationId};
use ceiling_sim::Trace;
use serde_json::{Value, json};

use super::labels::{ADMISSION_WAIT, incident_label, incident_place};
use super::{TraceLabels, address, parts};
use crate::studies::latency_components::stable_name;

/// The process ID of the traced task.
const TASK: u32 = 0;

/// Returns the trace as one JSON document.
pub fn perfetto_json(trace: &Trace) -> String {
    TraceLabels::default().perfetto_json(trace)
}

impl TraceLabels {
    /// Like [`perfetto_json`], with the names of steps and calls.
    pub fn perfetto_json(&self, trace: &Trace) -> String {
        let mut jobs: Vec<&ServedJob> = trace.jobs.iter().collect();
        jobs.sort_by_key(|job| (job.began_at, job.ended_at, job.station));
        let cores = cores(&jobs);
        let slices = jobs.iter().zip(&cores).map(|(job, core)| slice(trace, self, job, *core));
        let events = task(trace, self).into_iter().chain(stations(trace, &jobs)).chain(slices);
        // Serialize one event at a time. A single JSON value would take 30 times as much memory as the text.
        let first = named("process_name", TASK, 0, &address(trace.task.task));
        let mut text = format!(r#"{{"displayTimeUnit":"ms","traceEvents":[{first}"#);
        for event in events.chain(arrows(trace, &jobs, &cores)).chain(queues(&jobs)) {
            let _ = write!(text, ",{event}");
        }
        text + "]}\n"
    }
}

/// A time in microseconds, the unit of the format.
fn microseconds(at: SimTime) -> f64 {
    at.as_ns() as f64 / 1e3
}

/// The process ID of a station: each station is shown as a process, with a thread for each core.
fn process(station: StationId) -> u32 {
    station.0 + 1
}

fn named(event: &str, process: u32, thread: u32, name: &str) -> Value {
    json!({ "ph": "M", "name": event, "pid": process, "tid": thread, "args": { "name": name } })
}

/// One slice per segment of the task's latency, and a mark for each incident.
fn task(trace: &Trace, labels: &TraceLabels) -> Vec<Value> {
    let entries = parts(trace).enumerate().map(|(index, (began, entry))| {
        let name = match entry.station.zip(entry.occupation) {
            _ if labels.is_admission_wait(trace, index) => ADMISSION_WAIT,
            Some((station, job))
                if labels.callee(trace, station, job).is_some() && entry.part == Part::Decide =>
            {
                trace.station(station)
            }
            _ => stable_name(entry.part),
        };
        let mut slice = json!({
            "ph": "X", "pid": TASK, "tid": 0, "name": name,
            "ts": microseconds(began), "dur": (entry.until - began).as_ns() as f64 / 1e3,
        });
        if let Some(step) = labels.step(entry.step) {
            slice["args"] = json!({ "step_name": step });
        }
        slice
    });
    let instants = [trace.task.released_at].into_iter().chain(trace.entries.iter().map(|entry| entry.until));
    let marks = instants.enumerate().flat_map(|(entry_count, at)| {
        labels.incidents(trace, entry_count).into_iter().map(move |incident| {
            json!({
                "ph": "i", "s": "t", "pid": TASK, "tid": 0, "name": incident_label(incident), "ts": microseconds(at),
                "args": { "station": incident_place(trace, incident) },
            })
        })
    });
    entries.chain(marks).collect()
}

/// Metadata events that name the stations, and sort coordinators before agents.
fn stations(trace: &Trace, jobs: &[&ServedJob]) -> impl Iterator<Item = Value> {
    let stations: BTreeMap<u32, StationId> = jobs.iter().map(|job| (job.station.0, job.station)).collect();
    let is_agent_station = |name: &str| name.starts_with("inbox ") || name.starts_with("mind ");
    stations.into_values().flat_map(move |station| {
        let name = trace.station(station);
        let sort_index = if is_agent_station(name) { 2 } else { 1 };
        let order = json!({
            "ph": "M", "name": "process_sort_index", "pid": process(station), "tid": 0,
            "args": { "sort_index": sort_index },
        });
        [named("process_name", process(station), 0, name), order]
    })
}

/// Assigns each job to a core, so that the slices of one track do not overlap.
fn cores(jobs: &[&ServedJob]) -> Vec<u32> {
    let mut free_from: BTreeMap<u32, Vec<SimTime>> = BTreeMap::new();
    let core = |job: &&ServedJob| {
        let cores = free_from.entry(job.station.0).or_default();
        let free = cores.iter().position(|free_from| *free_from <= job.began_at);
        let core = free.unwrap_or(cores.len());
        match cores.get_mut(core) {
            Some(free_from) => *free_from = job.ended_at,
            None => cores.push(job.ended_at),
        }
        core as u32
    };
    jobs.iter().map(core).collect()
}

fn slice(trace: &Trace, labels: &TraceLabels, job: &ServedJob, core: u32) -> Value {
    let step = labels.step(job.step);
    let name = match step.filter(|_| job.occupation == Occupation::Decision) {
        Some(step) => step.to_owned(),
        None => labels.job(trace, job.station, job.occupation),
    };
    let mut slice = json!({
        "ph": "X", "pid": process(job.station), "tid": core, "name": name,
        "ts": microseconds(job.began_at), "dur": (job.ended_at - job.began_at).as_ns() as f64 / 1e3,
        "args": {
            "task": job.task.map(address),
            "step": job.step,
            "waited_s": (job.began_at - job.arrived_at).as_s(),
        },
    });
    if let Some(step) = step {
        slice["args"]["step_name"] = json!(step);
    }
    slice
}

/// An arrow for each message, from the job that sent it to the job that handled it, if both are in the trace.
fn arrows(trace: &Trace, jobs: &[&ServedJob], cores: &[u32]) -> impl Iterator<Item = Value> {
    // An arrow must start inside a slice, so jobs of zero length cannot be senders.
    let senders = jobs.iter().zip(cores).filter(|(job, _)| job.began_at < job.ended_at);
    let senders = senders.map(|(job, core)| ((job.station.0, job.ended_at), (*job, *core)));
    let senders: BTreeMap<(u32, SimTime), (&ServedJob, u32)> = senders.collect();
    let arrows = jobs.iter().zip(cores).enumerate().filter_map(move |(number, (job, core))| {
        let (sender, sender_core) = job.sent.and_then(|(station, at)| senders.get(&(station.0, at)))?;
        let name = trace.occupation(job.occupation);
        let end = |phase: &str, station, core: u32, at: f64| {
            json!({
                "ph": phase, "bp": "e", "cat": "message", "name": name, "id": number,
                "pid": process(station), "tid": core, "ts": at,
            })
        };
        Some([
            end("s", sender.station, *sender_core, microseconds(sender.ended_at) - 0.001),
            end("f", job.station, *core, microseconds(job.began_at)),
        ])
    });
    arrows.flatten()
}

/// A counter of waiting jobs for each station with a queue.
fn queues(jobs: &[&ServedJob]) -> impl Iterator<Item = Value> {
    let mut changes: BTreeMap<(u32, SimTime), i64> = BTreeMap::new();
    for job in jobs.iter().filter(|job| job.began_at > job.arrived_at) {
        *changes.entry((job.station.0, job.arrived_at)).or_default() += 1;
        *changes.entry((job.station.0, job.began_at)).or_default() -= 1;
    }
    let mut waiting: BTreeMap<u32, i64> = BTreeMap::new();
    let counter = move |((station, at), change): ((u32, SimTime), i64)| {
        let waiting = waiting.entry(station).or_default();
        *waiting += change;
        json!({
            "ph": "C", "pid": process(StationId(station)), "name": "waiting jobs", "ts": microseconds(at),
            "args": { "jobs": *waiting },
        })
    };
    changes.into_iter().map(counter)
}
