//! Generates scenarios whose load is near a limit, so that their verdict is not obvious.

use ceiling_core::random::{mixed, uniform};

/// The number of workflows in a run, roughly.
const WORKFLOW_COUNT: f64 = 500.0;

/// A generated scenario.
#[derive(Clone, Debug)]
pub(super) struct Generated {
    /// The scenario, as TOML.
    pub(super) text: String,
    /// An override, in the syntax of `--set`, that adds a limit which no run reaches.
    pub(super) unreached_limit: &'static str,
}

/// Generates scenario `number` of a seed. A few scenarios are invalid.
pub(super) fn generated(seed: u64, number: u64) -> Generated {
    let mut draft = Draft::new(mixed(seed, number));
    draft.add_arrivals();
    draft.add_work();
    draft.add_topology();
    draft.add_faults();
    draft.add_limits();
    let unreached_limit = draft.unreached_limit();
    Generated { text: draft.lines.join("\n") + "\n", unreached_limit }
}

/// A scenario while its lines are drawn.
struct Draft {
    key: u64,
    draw_count: u64,
    lines: Vec<String>,
    agent_count: u32,
    /// The mean duration of the main step.
    step_s: f64,
    /// The workflows per second, in the phase with load 1.
    rate_hz: f64,
    duration_s: f64,
    is_closed: bool,
}

impl Draft {
    fn new(key: u64) -> Draft {
        let lines = vec![format!("seed = {}", key % 1_000)];
        Draft {
            key,
            draw_count: 0,
            lines,
            agent_count: 0,
            step_s: 0.0,
            rate_hz: 0.0,
            duration_s: 0.0,
            is_closed: false,
        }
    }

    fn between(&mut self, low: f64, high: f64) -> f64 {
        self.draw_count += 1;
        low + (high - low) * uniform(mixed(self.key, self.draw_count))
    }

    fn chance(&mut self, probability: f64) -> bool {
        self.between(0.0, 1.0) < probability
    }

    fn one_of<T: Copy>(&mut self, options: &[T]) -> T {
        options[self.between(0.0, options.len() as f64) as usize]
    }

    fn has(&self, text: &str) -> bool {
        self.lines.iter().any(|line| line.contains(text))
    }

    /// A constant or exponential duration with this mean.
    fn duration(&mut self, mean_s: f64) -> String {
        match self.chance(0.5) {
            true => seconds(mean_s),
            false => format!("{{ exponential = {{ mean = {} }} }}", seconds(mean_s)),
        }
    }

    /// The service time that gives one server a random utilization.
    fn service_s(&mut self) -> f64 {
        self.between(0.05, 0.85) / self.rate_hz
    }

    fn add_arrivals(&mut self) {
        self.agent_count = self.between(6.0, 40.0) as u32;
        self.step_s = self.one_of(&[1.0, 3.0, 10.0]);
        self.is_closed = self.chance(0.25);
        let (agents, utilization) = (f64::from(self.agent_count), self.between(0.1, 0.8));
        self.rate_hz = utilization * agents / self.step_s;
        self.duration_s = (WORKFLOW_COUNT / self.rate_hz).max(50.0 * self.step_s).round();
        let arrivals = if self.is_closed {
            format!("closed.think = {}", self.duration(self.step_s * (1.0 / utilization - 1.0)))
        } else if self.chance(0.5) {
            format!("poisson.rate_per_agent = \"{:.5} /s\"", self.rate_hz / agents)
        } else {
            format!("poisson.rate = \"{:.4} /s\"", self.rate_hz)
        };
        let warm_up = if self.chance(0.2) { "\"auto\"".to_owned() } else { seconds(self.duration_s / 5.0) };
        self.lines.extend([
            format!("agents = [{}]", self.agent_count),
            format!("duration = {}", seconds(self.duration_s)),
            format!("warm_up = {warm_up}"),
            format!("workload.arrivals.{arrivals}"),
        ]);
        if !self.is_closed && self.chance(0.5) {
            let cycle_s = self.duration_s / self.one_of(&[1.0, 2.5, 5.0]);
            let (peak_s, load) = (cycle_s * self.one_of(&[0.02, 0.1, 0.3]), self.between(1.2, 4.0));
            self.lines.push(format!(
                "workload.phase = [{{ name = \"calm\", duration = {}, load = 0.6 }}, \
                 {{ name = \"peak\", duration = {}, load = {load:.2} }}]",
                seconds(cycle_s - peak_s),
                seconds(peak_s)
            ));
        }
    }

    /// Adds a task, a workflow with roles, or a body with a subagent, and perhaps a lock and a provider.
    fn add_work(&mut self) {
        let solve = self.duration(self.step_s);
        if self.chance(0.08) {
            return self.lines.push(format!(
                "body = [{{ name = \"lead\", do = [{{ tool = \"plan\", time = {solve} }}, {{ spawn = \"child\" }}] }}, \
                 {{ name = \"child\", do = [{{ tool = \"work\", time = {} }}] }}]",
                seconds(self.step_s / 10.0)
            ));
        }
        let mut lock = String::new();
        if self.chance(0.3) {
            lock = format!(", holds_for = {{ lock = {} }}", seconds(self.service_s()));
            self.lines.push("resource = [{ name = \"lock\", units = 1 }]".to_owned());
        }
        if self.chance(0.4) {
            let count = self.one_of(&[1, 2, 3]);
            let review_s = f64::from(count) * self.service_s();
            let review = self.duration(review_s);
            self.lines.extend([
                format!("role = [{{ name = \"reviewer\", count = {count} }}, {{ name = \"writer\", share = 1 }}]"),
                format!(
                    "workload.workflow.step = [{{ name = \"write\", role = \"writer\", solve = {solve}{lock} }}, \
                     {{ name = \"review\", role = \"reviewer\", solve = {review}, after = [\"write\"] }}]"
                ),
            ]);
        } else if self.chance(0.5) {
            self.lines
                .push(format!("workload.workflow.step = [{{ name = \"work\", solve = {solve}{lock} }}]"));
        } else {
            self.lines.push(format!("workload.task = {{ solve = {solve}{lock} }}"));
        }
        if self.chance(0.15) {
            let concurrency = (self.rate_hz * self.step_s / self.between(0.3, 1.0)).ceil();
            self.lines.push(format!("provider.concurrency = {concurrency}"));
        }
    }

    fn add_topology(&mut self) {
        let key = self.one_of(&["result", "result", "submit"]);
        let cost_s = self.service_s();
        let coordination = match self.one_of(&[0, 0, 0, 1, 1, 2, 3]) {
            0 => format!("hub = {{ cores = 1, {key} = {} }}", seconds(cost_s)),
            1 => format!(
                "sharded_hub = {{ shards = 3, hub = {{ cores = 1, {key} = {} }} }}",
                seconds(2.0 * cost_s)
            ),
            2 => format!("work_queue = {{ cores = 1, put = {} }}", seconds(cost_s / 2.0)),
            _ => "independent = {}".to_owned(),
        };
        let can_bind = self.has("workflow.step") && !coordination.starts_with("work_queue");
        let assignment = match can_bind && self.chance(0.5) {
            true => format!("assignment = \"{}\", ", self.one_of(&["fixed", "round_robin", "least_loaded"])),
            false => String::new(),
        };
        self.lines
            .push(format!("topology = [{{ name = \"system\", {assignment}coordination.{coordination} }}]"));
    }

    fn add_faults(&mut self) {
        if self.chance(0.55) {
            return;
        }
        let targets = ["\"agent 0\"", "\"agent 5\"", "\"agents\", share = \"25 %\"", "\"coordinator\""];
        let target = self.one_of(&targets[..if self.has("independent") { 3 } else { 4 }]);
        let effect = self.one_of(&["speed = 0.3", "speed = 0.6", "keeps_work = true"]);
        let at = seconds(self.duration_s * self.one_of(&[0.0, 0.4, 0.8]));
        let schedule = match self.one_of(&[0, 0, 1, 2]) {
            0 => format!("at = {at}"),
            1 => format!("at = {at}, duration = {}", seconds(self.duration_s * self.one_of(&[0.02, 0.15]))),
            _ => format!(
                "mtbf = {}, mttr = {}",
                seconds(self.duration_s / 8.0),
                seconds(self.duration_s / 40.0)
            ),
        };
        self.lines.push(format!("fault = [{{ of = {target}, {schedule}, {effect} }}]"));
    }

    fn add_limits(&mut self) {
        let latency = format!("\"p95 latency < {:.1} s\"", self.step_s * self.between(2.0, 12.0));
        let limits = match self.one_of(&[0, 0, 1, 2]) {
            0 => "\"peak utilization <= 80 %\"".to_owned(),
            1 => latency,
            _ => format!("\"peak utilization <= 90 %\", {latency}"),
        };
        self.lines.push(format!(
            "ceiling = {{ requirements = [{limits}], agents_max = 150, precision = 0.05, events_max = 400000 }}"
        ));
        if self.chance(0.12) {
            let event_count = self.between(2e3, 2e4).round();
            self.lines.push(format!("budget.events = {event_count}"));
        }
    }

    fn unreached_limit(&mut self) -> &'static str {
        let of_calls = if self.has("provider.") {
            "provider.requests_per_minute=1000000000"
        } else {
            "provider.concurrency=1000000"
        };
        self.one_of(&["admission.max_in_progress=1000000", "budget.in_flight=5000000", of_calls, of_calls])
    }
}

fn seconds(duration_s: f64) -> String {
    format!("\"{:.0} us\"", 1e6 * duration_s)
}
