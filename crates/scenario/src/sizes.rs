//! Changes the key that sizes a pool. Its value may be a timetable, or have to be a whole number of machines.

use ceiling_core::stations::Timetable;
use ceiling_model::swarm::PoolOf;
use serde::Deserialize;
use toml::Value;

use crate::keys::Keys;
use crate::varied_key::value_at_path;

/// The keys whose value may be a timetable.
const TIMETABLE_KEYS: [&str; 6] = ["units", "staff", "concurrency", "replicas", "count", "least"];

impl Keys<'_> {
    /// The override that gives the size at `path` this `value` in a `topology`, rounded up to whole machines. A timetable scales
    /// as a whole, and has that value as its highest.
    pub fn sized(self, topology: usize, path: &str, value: f64) -> String {
        let step = self.size_step(topology, path);
        let value = if step > 1.0 { (value / step).ceil() * step } else { value };
        let text = self
            .timetable(path)
            .map_or(value.to_string(), |counts| counts.scaled_to(value as u32).to_string());
        format!("{}={text}", self.flag_key(path))
    }

    /// The slots of one machine, if the size at `path` counts them. Otherwise it is 1.
    pub fn size_step(self, topology: usize, path: &str) -> f64 {
        let scaling = match path.rsplit_once('.') {
            Some((table, "units" | "concurrency")) => Some(format!("{table}.scaling")),
            _ if path == "agents" || path.starts_with("role[") => self.scaling_of_agents(topology),
            _ => None,
        };
        let slots = scaling.and_then(|scaling| self.value(&format!("{scaling}.slots"))?.as_integer());
        slots.map_or(1.0, |count| count as f64)
    }

    /// The path of `scaling.least` of a pool that has an autoscaler in a `topology`, and whose size has this path.
    pub fn least_of(self, topology: usize, pool: PoolOf, size_path: &str) -> Option<String> {
        let scaling = match pool {
            PoolOf::Role(_) => self.scaling_of_agents(topology)?,
            _ => format!("{}.scaling", size_path.split_once('.')?.0),
        };
        self.value(&scaling).map(|_| scaling + ".least")
    }

    /// The count at `path`, or the highest of its timetable.
    pub fn count(self, path: &str) -> Option<u32> {
        Some(Timetable::deserialize(self.value(path)?).ok()?.highest())
    }

    /// The timetable at `path`, if the value there varies.
    pub fn timetable(self, path: &str) -> Option<Timetable> {
        let value = TIMETABLE_KEYS.contains(&path.rsplit('.').next()?).then(|| self.value(path))??;
        Timetable::deserialize(value).ok().filter(Timetable::varies)
    }

    fn scaling_of_agents(self, topology: usize) -> Option<String> {
        let own = format!(
            "topology[{topology}].coordination.{}.scaling",
            self.0.topology[topology].coordination.name()
        );
        [own, "agent.scaling".to_owned()].into_iter().find(|path| self.value(path).is_some())
    }

    fn value(self, path: &str) -> Option<Value> {
        value_at_path(&Value::Table(self.0.to_table()), path).cloned()
    }
}
