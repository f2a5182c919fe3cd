//! Generates resources (locks and pools) that are held by a whole workflow, a step, or part of a step.

use proptest::prelude::*;

use super::values::duration;

/// A generated resource.
#[derive(Clone, Debug)]
pub struct Resource {
    /// The scope for which a unit is held.
    pub need: Need,
    /// The number of units.
    pub unit_count: u32,
    /// The delay before retrying when no unit is free. With `None`, work queues instead.
    pub asks_again: Option<String>,
    /// A bit mask of the steps that hold the resource. At least one step always does.
    pub holders: u64,
}

/// The scope for which a resource is held. Resources are acquired in the order of these variants, which prevents
/// deadlocks.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    /// A whole workflow, or a whole single-step task.
    Workflow,
    /// A whole step.
    Step,
    /// A part of a step, with this duration.
    Part(String),
}

impl Resource {
    /// Formats `resources` as TOML tables, named `r0`, `r1` and so on.
    pub fn text(resources: &[Resource]) -> String {
        let tables = resources.iter().enumerate().map(|(index, resource)| {
            let asks_again = resource.asks_again.iter().map(|rest| format!("asks_again = {rest}\n"));
            let units = resource.unit_count;
            format!("[[resource]]\nname = \"r{index}\"\nunits = {units}\n{}", asks_again.collect::<String>())
        });
        tables.collect()
    }

    /// The `holds` and `holds_for` lines of a single-step task.
    pub fn text_of_task(resources: &[Resource]) -> String {
        let throughout = names(resources, |resource| !matches!(resource.need, Need::Part(_)));
        lines("workload.task.", &throughout, &parts(resources, |_| true))
    }

    /// The `holds` line of a whole workflow.
    pub fn text_of_whole(resources: &[Resource]) -> String {
        let throughout = names(resources, |resource| resource.need == Need::Workflow);
        lines("workload.workflow.", &throughout, &[])
    }

    /// The `holds` and `holds_for` lines for step `index` of `step_count`.
    pub fn text_of_step(resources: &[Resource], index: usize, step_count: usize) -> String {
        let holds = |resource: &Resource| {
            let (index, step_count) = (index as u64, step_count as u64);
            resource.holders >> index & 1 == 1 || resource.holders % step_count == index
        };
        let throughout = names(resources, |resource| resource.need == Need::Step && holds(resource));
        lines("", &throughout, &parts(resources, holds))
    }
}

fn lines(path: &str, throughout: &[String], parts: &[String]) -> String {
    let mut text = String::new();
    if !throughout.is_empty() {
        text += &format!("{path}holds = [{}]\n", throughout.join(", "));
    }
    if !parts.is_empty() {
        text += &format!("{path}holds_for = {{ {} }}\n", parts.join(", "));
    }
    text
}

fn names(resources: &[Resource], is_selected: impl Fn(&Resource) -> bool) -> Vec<String> {
    let selected = resources.iter().enumerate().filter(|(_, resource)| is_selected(resource));
    selected.map(|(index, _)| format!("\"r{index}\"")).collect()
}

fn parts(resources: &[Resource], is_selected: impl Fn(&Resource) -> bool) -> Vec<String> {
    let selected = resources.iter().enumerate().filter(|(_, resource)| is_selected(resource));
    let parts = selected.filter_map(|(index, resource)| match &resource.need {
        Need::Part(time) => Some(format!("r{index} = {time}")),
        _ => None,
    });
    parts.collect()
}

prop_compose! {
    /// Generates a resource with up to eight units.
    pub fn resource()(
        need in prop_oneof![Just(Need::Step), duration(100).prop_map(Need::Part), Just(Need::Workflow)],
        unit_count in 1..9_u32,
        asks_again in prop::option::weighted(0.3, duration(200)),
        holders in any::<u64>(),
    ) -> Resource {
        Resource { need, unit_count, asks_again, holders }
    }
}
