//! Lists the segments of one task's latency in chronological order. They add up to the task's latency.

use ceiling_core::kernel::SimTime;
use ceiling_model::swarm::{Fate, Incident, Occupation, Part, StationId, TraceEntry};
use ceiling_sim::Trace;
use ceiling_wording::document::{Document, Table};
use ceiling_wording::metrics::component_label;
use ceiling_wording::notation::Notation;

use crate::data::trace::labels::{ADMISSION_WAIT, incident_label, incident_place};
use crate::data::trace::{TraceLabels, address, latency_s, parts};

/// The name of a station for readers. In files, an agent's model slot is `mind N`.
fn station_label(name: &str) -> String {
    name.strip_prefix("mind ").map_or_else(|| name.to_owned(), |number| format!("agent {number}"))
}

impl TraceLabels {
    /// Formats the segments as a table with a total, followed by the outcomes that agents reused.
    pub fn table(&self, trace: &Trace) -> Document {
        let task = &trace.task;
        // Enough decimals for six significant digits of the latency.
        let decimals = (5 - libm::log10(latency_s(task).max(1e-9)).floor() as i32).clamp(0, 9) as usize;
        let start = |at: SimTime| format!("{:.decimals$} s", (at - task.released_at).as_s());
        let incidents = |entry_count: usize, at: SimTime| {
            let row = |incident| Row {
                start: start(at),
                station: incident_place(trace, incident).to_owned(),
                job: incident_label(incident).to_owned(),
                ..Row::default()
            };
            self.incidents(trace, entry_count).into_iter().map(row).collect::<Vec<Row>>()
        };
        let mut rows = incidents(0, task.released_at);
        for (index, (from, entry)) in parts(trace).enumerate() {
            let row = match self.is_admission_wait(trace, index) {
                true => Row {
                    component: ADMISSION_WAIT,
                    waiting_for: entry.behind.map(address).unwrap_or_default(),
                    ..Row::default()
                },
                false => self.row(trace, entry),
            };
            rows.push(Row { start: start(from), duration: seconds((entry.until - from).as_s()), ..row });
            rows.extend(incidents(index + 1, entry.until));
        }
        rows.push(Row { duration: seconds(latency_s(task)), component: "total", ..Row::default() });
        let header =
            ["start", "duration", "component", "step", "station", "job", "waiting for"].map(str::to_owned);
        let mut cells: Vec<Vec<String>> =
            [header].into_iter().chain(rows.into_iter().map(Row::cells)).map(Vec::from).collect();
        let mut is_text = vec![false, false, true, true, true, true, true];
        if !self.has_steps() {
            cells.iter_mut().for_each(|row| drop(row.remove(STEP_COLUMN)));
            is_text.remove(STEP_COLUMN);
        }
        Document::from(head(trace)) + Table::new(cells, &is_text) + reuses(trace)
    }

    /// The row of a segment, without its times.
    fn row(&self, trace: &Trace, entry: &TraceEntry) -> Row {
        let is_reply = entry.part == Part::Wire && self.is_subagent(entry.step);
        let station = |station| match station {
            StationId::CLIENT if is_reply => "parent".to_owned(),
            _ => station_label(trace.station(station)),
        };
        // Files keep the name `decision`.
        let job = |(station, job)| match job {
            Occupation::Decision => "step".to_owned(),
            _ => self.job(trace, station, job),
        };
        // The model or tool that ends a wait for an agent is not what the task waits for.
        let is_before_call =
            self.has_calls && entry.part == Part::WaitForAgent && entry.occupation == Some(Occupation::Call);
        let at = entry.station.filter(|_| !is_before_call);
        Row {
            component: component_label(entry.part),
            step: self.step(entry.step).unwrap_or_default().to_owned(),
            station: at.map(station).unwrap_or_default(),
            job: at.zip(entry.occupation).map(job).unwrap_or_default(),
            waiting_for: entry.behind.map(address).unwrap_or_default(),
            ..Row::default()
        }
    }
}

/// The index of the column that only a scenario with steps has.
const STEP_COLUMN: usize = 3;

#[derive(Default)]
struct Row {
    start: String,
    duration: String,
    component: &'static str,
    step: String,
    station: String,
    job: String,
    waiting_for: String,
}

impl Row {
    fn cells(self) -> [String; 7] {
        [
            self.start,
            self.duration,
            self.component.to_owned(),
            self.step,
            self.station,
            self.job,
            self.waiting_for,
        ]
    }
}

fn seconds(seconds: f64) -> String {
    Notation::Seconds.number(seconds, 3)
}

/// The sentence above the table.
fn head(trace: &Trace) -> String {
    let task = &trace.task;
    let arrived_s = task.released_at.as_s();
    let is_rejected = trace.incidents.iter().any(|traced| traced.incident == Incident::Rejected);
    let end = match task.fate {
        _ if is_rejected => ", and was rejected by admission control",
        Fate::Open => "",
        Fate::GivenUp => ", and was abandoned",
        Fate::Lost => ", and was lost",
        Fate::Overtaken => ", and was canceled by newer work",
    };
    let (address, took) = (address(task.task), seconds(latency_s(task)));
    format!("{address} arrived at {arrived_s:.3} s, took {took}{end}\n\n")
}

/// The lines below the table.
fn reuses(trace: &Trace) -> String {
    let reuses = trace.decisions.iter().filter_map(|decision| {
        let (originator, has_helped) = decision.reused?;
        let how = if has_helped { "reused" } else { "failed to reuse" };
        Some(format!("agent {} {how} an outcome of agent {}\n", decision.agent.0, originator.0))
    });
    let reuses: String = reuses.collect();
    if reuses.is_empty() { reuses } else { format!("\n{reuses}") }
}
