//! The table that gives each cause its key, and the values that may remove it.

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{Figures, MetricKey, Overhead, ResourceId, Server};
use ceiling_core::random::Sampler;
use ceiling_experiment::analysis::round_up;
use ceiling_model::swarm::Assignment;
use ceiling_model::workload::{ArrivalPlan, Bursts};
use ceiling_numbers::rounded;
use ceiling_scenario::{LimitedByDefault, Parameter, ScenarioFile, number_and_unit};
use ceiling_search::judge::measured::mean;

use super::cause::GapCause;
use super::flood;
use super::focus::Focus;

/// The keys of the longest time between two polls.
const POLL_KEYS: [&str; 4] = ["poll.max_delay", "poll.interval", "poll_interval", "pause"];

/// The key behind a cause.
pub(crate) struct Lever {
    pub(crate) key: String,
    /// Overrides that may remove the cause, the smallest change first. None changes the work or the design.
    pub(crate) cures: Vec<String>,
}

impl Lever {
    pub(crate) fn of(focus: &Focus<'_>, cause: &GapCause) -> Option<Lever> {
        let keys = Keys(focus);
        match cause {
            GapCause::Lost { burst: Some(_), .. } | GapCause::Delay { burst: Some(_), .. } => {
                Some(keys.of_arrivals())
            }
            GapCause::Lost { wait: Some((queue, _)), .. } => keys.of_size(queue),
            GapCause::Flood { kind, cause: Overhead::Queue(queue), .. } => {
                flood::lever(&flood::focus_of(focus, cause)?, kind, queue)
            }
            GapCause::Flood { .. } => None,
            GapCause::Lost { causes, .. } => keys.of_loss(causes.first()?),
            GapCause::Extra { cause, .. }
            | GapCause::Delay { cause, .. }
            | GapCause::Standstill { cause } => keys.of_overhead(cause),
            GapCause::Imbalance { resource, .. } => keys.of_imbalance(&resource.id),
            GapCause::UnevenRoute { route, sizes, .. } => {
                let index = keys.file().route.iter().position(|one| one.name == *route)?;
                let smallest = sizes.iter().copied().fold(f64::INFINITY, f64::min);
                let weights: Vec<String> =
                    sizes.iter().map(|size| rounded(size / smallest, 2).to_string()).collect();
                let key = keys.flag_key(&format!("route[{index}].weights"));
                Some(Lever { cures: vec![format!("{key}=[{}]", weights.join(","))], key })
            }
            GapCause::Fault { .. } => keys.of_overhead(&Overhead::Fault),
            GapCause::Shortage { quota, counts_max_tokens: true, .. } => {
                Some(keys.of_model(quota, "max_tokens"))
            }
            GapCause::Shortage { quota, .. } | GapCause::Allowance { quota } => keys.of_size(quota),
            GapCause::Component { component: MetricKey::PollGapMean, .. } => {
                Some(keys.scaled(&keys.of_strategy(&POLL_KEYS)?, &[0.25, 0.05]))
            }
            GapCause::Component { component: MetricKey::RetryMean, .. } => {
                Some(keys.of_topology("transport.retry", &[]))
            }
            GapCause::Component { .. } => None,
            GapCause::Fallback { .. } => Some(Lever::named("model.fallback")),
            GapCause::ColdStart { .. } => Lever::of_idle_agents(focus),
            GapCause::ShortPeak { .. } => Some(Lever::named("workload.phase")),
        }
    }

    /// The key that sizes a resource, with larger values.
    pub(crate) fn enlarging(focus: &Focus<'_>, id: &ResourceId) -> Option<Lever> {
        let keys = Keys(focus);
        let size = keys.file().keys().size_of(focus.observed.topology, id)?;
        let written: f64 = size.text.parse().ok()?;
        let sized = |factor: f64| {
            keys.file().keys().sized(focus.observed.topology, &size.path, round_up(factor * written, true))
        };
        Some(Lever { key: keys.flag_key(&size.path), cures: [1.5, 2.25].map(sized).into() })
    }

    /// The key that lets work wait while an agent is idle, if there is one.
    pub(super) fn of_idle_agents(focus: &Focus<'_>) -> Option<Lever> {
        let keys = Keys(focus);
        let topology = &focus.scenario().topologies[focus.observed.topology];
        let strategy = &keys.file().topology[focus.observed.topology].coordination;
        let own =
            |key: &str, values| keys.of_topology(&format!("coordination.{}.{key}", strategy.name()), values);
        let has_batches = keys.of_strategy(&["batch"]).is_some_and(|batch| batch.text != "1");
        let has_idle_assignment = strategy.assignments().contains(&Assignment::AnyIdle);
        Some(match () {
            () if topology.scaling.is_some() => own("scaling", &[]),
            () if keys.file().agent.scaling.is_some() => Lever::named("agent.scaling"),
            () if has_batches => own("batch", &["1"]),
            () if strategy.effects().chooses_at_random || keys.of_strategy(&["forwards"]).is_some() => {
                own("forwards", &["10", "100"])
            }
            () if topology.assignment != Assignment::AnyIdle => keys
                .of_topology("assignment", &[if has_idle_assignment { "any_idle" } else { "round_robin" }]),
            () if topology.binds_early() => keys.scaled(&keys.of_strategy(&["shards", "fan_out"])?, &[]),
            () => return None,
        })
    }

    /// Whether a wait of `time_s` for a free agent is too long for its next poll, so that the agent was not running.
    pub(super) fn is_cold_start(focus: &Focus<'_>, time_s: f64) -> bool {
        let keys = Keys(focus);
        let poll = keys.of_strategy(&POLL_KEYS).and_then(|one| one.text.parse::<SimDuration>().ok());
        focus.scenario().scales_agents(&focus.scenario().topologies[focus.observed.topology])
            && poll.is_none_or(|interval| time_s > interval.as_s())
    }

    fn named(key: &str) -> Lever {
        Lever { key: key.to_owned(), cures: Vec::new() }
    }
}

/// Looks up the keys of the topology in focus.
struct Keys<'a>(&'a Focus<'a>);

impl Keys<'_> {
    fn of_overhead(&self, cause: &Overhead) -> Option<Lever> {
        match cause {
            Overhead::FailedAttempts(model) => self.of_failed_attempts(model),
            Overhead::OversizedCalls(_) | Overhead::CanceledCalls(_) | Overhead::RecordedFailures => None,
            Overhead::SystemLimit { key, .. } => self.of_system_limit(key),
            Overhead::Timeout { key, time_ns, .. } => {
                let longer = |factor: f64| format!("{}s", rounded(factor * *time_ns as f64 / 1e9, 2));
                Some(self.with_values(key, &[&longer(2.0), &longer(5.0)]))
            }
            Overhead::Conflicts => {
                Some(self.scaled(&self.file_parameter(&format!("{}.count", self.contested_record()?))?, &[]))
            }
            Overhead::Duplicates => {
                let key = self.of_strategy(&["lease", "claim_gap", "claim_delay"])?;
                let is_lease = self.0.scenario().topologies[self.0.observed.topology]
                    .coordination
                    .lease_behind_duplicates()
                    .is_some();
                let claim = self.of_strategy(&["claim_gap", "claim_delay"]).filter(|_| !is_lease);
                Some(
                    claim
                        .map_or_else(|| self.scaled(&key, &[4.0, 20.0]), |claim| self.scaled(&claim, &[0.0])),
                )
            }
            Overhead::Fault => Some(self.of_faults()),
            Overhead::Queue(id) | Overhead::SpentQuota(id) => self.of_size(id),
            Overhead::IdleAgents(_) => Lever::of_idle_agents(self.0),
        }
    }

    fn of_system_limit(&self, key: &str) -> Option<Lever> {
        let limits = &self.0.scenario().topologies[self.0.observed.topology].default_limits;
        let limit = limits.iter().find(|limit| limit.of.key() == key)?;
        let unit = if limit.of == LimitedByDefault::StepTime { "s" } else { "" };
        let higher = [3.0, 20.0].map(|factor| format!("{}{unit}", round_up(factor * limit.max, true)));
        Some(self.with_values(key, &[&higher[0], &higher[1]]))
    }

    /// A `grace` only helps agents that are dropped for their silence.
    fn of_faults(&self) -> Lever {
        let faults = &self.0.scenario().faults;
        let drops_agents = self.0.measured.mean(MetricKey::FalseDeaths) > 0.0;
        match self.file_parameter(&self.in_topology("grace")).filter(|_| drops_agents) {
            Some(grace) => self.scaled(&grace, &[3.0, 10.0]),
            None => Lever::named(if faults.is_empty() { "topology.takeover" } else { "fault" }),
        }
    }

    /// A key of the model that has the limit `id`.
    fn of_model(&self, id: &ResourceId, key: &str) -> Lever {
        match id.server() {
            Some(Server::Model(name)) => self.with_values(&format!("{}.{key}", self.table_of(name)), &[]),
            _ => Lever::named(&format!("model.{key}")),
        }
    }

    /// Work that fails may succeed with more attempts, unless each of them times out.
    fn of_loss(&self, cause: &Overhead) -> Option<Lever> {
        let mut lever = self.of_overhead(cause)?;
        let table = match cause {
            Overhead::FailedAttempts(model) if !lever.key.ends_with(".timeout") => self.table_of(model),
            Overhead::Conflicts => self.contested_record()?,
            _ => return Some(lever),
        };
        lever.cures = self.with_values(&format!("{table}.retry.max_attempts"), &["6", "20"]).cures;
        Some(lever)
    }

    /// A hung call should time out soon after a healthy one would end. A call that only waits should not time out at all.
    fn of_failed_attempts(&self, name: &str) -> Option<Lever> {
        let scenario = self.0.scenario();
        let runs = self.0.measured;
        let models = scenario.called_models()?;
        let model = models.list.iter().find(|model| model.name == name)?;
        let table = self.table_of(name);
        let is_set = |key: &str| self.file_parameter(&format!("{table}.{key}")).is_some();
        let delay =
            runs.delays().into_iter().find(|one| one.cause == Overhead::FailedAttempts(name.to_owned()));
        let usual_s = delay.map_or(0.0, |delay| delay.square_s2 / delay.time_s);
        let Some(timeout_s) =
            model.timeout.as_ref().map(Sampler::mean).filter(|time_s| usual_s > time_s / 2.0)
        else {
            return Some(if is_set("failures") || scenario.faults.is_empty() {
                self.with_values(&format!("{table}.failures"), &[])
            } else {
                Lever::named("fault")
            });
        };
        let timeouts = |times_s: [f64; 2]| {
            times_s.map(|time_s| {
                format!("{}={}s", self.flag_key(&format!("{table}.timeout")), round_up(time_s, true))
            })
        };
        if !is_set("hangs") {
            return Some(Lever {
                cures: timeouts([4.0 * timeout_s, 20.0 * timeout_s]).into(),
                ..self.with_values(&format!("{table}.timeout"), &[])
            });
        }
        let uses = runs.figures(None).flat_map(Figures::models).filter(|one| one.name == name);
        let call_s = self.0.source.own_latency_s() / mean(uses.filter_map(|one| one.calls)).max(1.0);
        let cures = if call_s > 0.0 && 3.0 * call_s < timeout_s {
            timeouts([3.0 * call_s, 1.5 * call_s]).into()
        } else {
            Vec::new()
        };
        Some(Lever { cures, ..self.with_values(&format!("{table}.hangs"), &[]) })
    }

    fn of_imbalance(&self, id: &ResourceId) -> Option<Lever> {
        match id {
            ResourceId::Agents(_) if !self.0.scenario().classes.is_empty() => Lever::of_idle_agents(self.0),
            ResourceId::Coordinator(_) if let Some(points) = self.of_strategy(&["points"]) => {
                Some(self.with_values(&points.path, &["160", "1000"]))
            }
            ResourceId::Coordinator(_) | ResourceId::Agents(_) => {
                Some(self.scaled(&self.of_strategy(&["partitions", "fan_out"])?, &[]))
            }
            ResourceId::Host => Some(Lever::named("hosts")),
            ResourceId::Inbox if self.0.scenario().topologies[self.0.observed.topology].has_holders() => {
                Some(self.of_topology("learning", &[]))
            }
            _ => None,
        }
    }

    fn of_arrivals(&self) -> Lever {
        let workload = &self.0.scenario().workload;
        match workload.arrivals {
            ArrivalPlan::Bursts(Bursts { every: Some(every), .. }) => {
                let cures = vec![format!("workload.arrivals.bursts.jitter={}s", every.as_s())];
                Lever { cures, ..Lever::named("workload.arrivals.bursts") }
            }
            _ => {
                Lever::named(if workload.phases.is_empty() { "workload.arrivals" } else { "workload.phase" })
            }
        }
    }

    fn of_size(&self, id: &ResourceId) -> Option<Lever> {
        match self.file().keys().size_of(self.0.observed.topology, id) {
            Some(size) => Some(self.scaled(&size, &[])),
            None => matches!(id, ResourceId::Agents(_) | ResourceId::Workers).then(|| Lever::named("agents")),
        }
    }

    /// The table of the most utilized record that detects conflicts.
    fn contested_record(&self) -> Option<String> {
        let records = self
            .0
            .scenario()
            .workload
            .records
            .iter()
            .enumerate()
            .filter(|(_, record)| record.notices_conflicts);
        let loads = records.filter_map(|(index, record)| {
            Some((index, self.0.measured.resource(&ResourceId::Record(record.name.clone()))?))
        });
        let (index, _) = loads.max_by(|one, other| one.1.offered_ratio.total_cmp(&other.1.offered_ratio))?;
        Some(format!("record[{index}]"))
    }

    fn table_of(&self, model: &str) -> String {
        let index = self.file().model.iter().position(|one| one.name == model);
        index.map_or("provider".to_owned(), |index| format!("model[{index}]"))
    }

    /// The first of these keys of the coordination strategy that is above zero.
    fn of_strategy(&self, keys: &[&str]) -> Option<Parameter> {
        let all = self.file().keys().parameters(self.0.observed.topology);
        let own = || all.iter().filter(|one| one.label.starts_with("coordination."));
        keys.iter().find_map(|key| own().find(|one| one.path.ends_with(&format!(".{key}")))).cloned()
    }

    fn file_parameter(&self, path: &str) -> Option<Parameter> {
        self.file().keys().parameters(self.0.observed.topology).into_iter().find(|one| one.path == path)
    }

    fn of_topology(&self, key: &str, values: &[&str]) -> Lever {
        self.with_values(&self.in_topology(key), values)
    }

    fn in_topology(&self, key: &str) -> String {
        format!("topology[{}].{key}", self.0.observed.topology)
    }

    fn scaled(&self, parameter: &Parameter, factors: &[f64]) -> Lever {
        let key = self.flag_key(&parameter.path);
        let written = number_and_unit(&parameter.text);
        let cure =
            |factor: &f64| written.map(|(value, unit)| format!("{key}={}{unit}", rounded(factor * value, 2)));
        Lever { cures: factors.iter().filter_map(cure).collect(), key }
    }

    fn with_values(&self, path: &str, values: &[&str]) -> Lever {
        let key = self.flag_key(path);
        Lever { cures: values.iter().map(|value| format!("{key}={value}")).collect(), key }
    }

    fn flag_key(&self, path: &str) -> String {
        self.file().keys().flag_key(path)
    }

    fn file(&self) -> &ScenarioFile {
        &self.0.observed.loaded.file
    }
}
