//! Generates workflow graphs with joins, choices, human gates, rework and a deadline.

use proptest::prelude::*;

use super::record::Record;
use super::resource::Resource;
use super::values::duration;

/// A generated workflow.
#[derive(Clone, Debug)]
pub struct Workflow {
    /// The steps, in topological order.
    pub steps: Vec<Step>,
    /// The deadline.
    pub deadline_s: Option<u32>,
    /// The mean time between external changes to the workflow's context.
    pub changes_s: Option<u32>,
}

/// A generated step.
#[derive(Clone, Debug)]
pub struct Step {
    /// A bit mask of the direct predecessors. The lowest bit is the previous step in the list.
    pub before: u64,
    /// The index of the role that executes the step.
    pub role: usize,
    /// Whether the step is a human gate.
    pub is_human: bool,
    /// The values of `count` (parallel branches), `rounds` and `meets`.
    pub parts: Option<(u32, u32, &'static str)>,
    /// The number of predecessors that must finish before the step starts.
    pub quorum: Option<u32>,
    /// How the step requests the context of earlier steps.
    pub look_back: Option<&'static str>,
    /// Whether exactly one of two successors runs.
    pub chooses: bool,
    /// The step's rework loop, if any.
    pub rework: Option<Rework>,
    /// The step's duration, if it overrides that of the task.
    pub solve: Option<String>,
}

/// A loop that sends work back to an earlier step.
#[derive(Clone, Copy, Debug)]
pub struct Rework {
    /// The number of steps to go back.
    pub step_count: usize,
    /// The probability of rework, in percent.
    pub share_pct: u32,
    /// The maximum number of repetitions.
    pub at_most: u32,
}

const ROLES: [&str; 3] = ["author", "critic", "tester"];

impl Workflow {
    /// Whether any step requests the context of earlier steps.
    pub fn looks_back(&self) -> bool {
        self.steps.iter().any(|step| step.look_back.is_some())
    }

    /// Whether any step is a human gate.
    pub fn has_gate(&self) -> bool {
        self.steps.iter().any(|step| step.is_human)
    }

    /// Formats the workflow as TOML tables. Steps hold some of `resources`, and update `record`.
    pub fn text(&self, resources: &[Resource], record: Option<&Record>) -> String {
        let is_used = |role: &usize| self.steps.iter().any(|step| !step.is_human && step.role == *role);
        let roles: Vec<usize> = (0..ROLES.len()).filter(is_used).collect();
        let has_roles = roles.len() > 1;
        let roles = roles.iter().filter(|_| has_roles);
        let roles = roles.map(|role| format!("[[role]]\nname = \"{}\"\nshare = 1\n", ROLES[*role]));
        let gate = match self.has_gate() {
            true => "[[workload.workflow.gate]]\nname = \"people\"\nstaff = 2\nservice = \"600 ms\"\n",
            false => "",
        };
        let steps = (0..self.steps.len()).map(|index| {
            let held = Resource::text_of_step(resources, index, self.steps.len());
            let updated = record.map_or("", |record| record.text_of_step(index, self.steps.len()));
            self.step_text(index, has_roles) + &held + updated
        });
        format!("{}{gate}{}", roles.collect::<String>(), steps.collect::<String>())
    }

    /// Formats the workflow-level keys, which must precede all tables.
    pub fn text_of_whole(&self, resources: &[Resource]) -> String {
        let deadline = self.deadline_s.map(|s| format!("workload.workflow.deadline = \"{s} s\"\n"));
        let changes = self.changes_s.map(|s| format!("workload.workflow.changes = \"{} /h\"\n", 3600 / s));
        deadline.unwrap_or_default() + &changes.unwrap_or_default() + &Resource::text_of_whole(resources)
    }

    /// The direct predecessors of step `index`.
    fn before(&self, index: usize) -> Vec<usize> {
        let mask = self.steps[index].before;
        (0..index).filter(|before| mask >> (index - 1 - before) & 1 == 1).collect()
    }

    fn step_text(&self, index: usize, has_roles: bool) -> String {
        let step = &self.steps[index];
        let before = self.before(index);
        let mut lines = vec![format!("[[workload.workflow.step]]\nname = \"s{index}\"")];
        if !before.is_empty() {
            let names: Vec<String> = before.iter().map(|before| format!("\"s{before}\"")).collect();
            lines.push(format!("after = [{}]", names.join(", ")));
        }
        match (step.is_human, &step.solve) {
            (true, _) => lines.push("gate = \"people\"".to_owned()),
            (false, solve) => {
                lines.extend(has_roles.then(|| format!("role = \"{}\"", ROLES[step.role])));
                lines.extend(solve.iter().map(|solve| format!("solve = {solve}")));
            }
        }
        lines.extend(step.parts.filter(|_| !step.is_human).map(|(count, rounds, meets)| {
            format!("count = {count}\nrounds = {rounds}\nmeets = {meets}\nreads = \"all\"")
        }));
        // A quorum may be unreachable if an earlier `choose` can skip a predecessor.
        let is_reachable = !self.steps[..index].iter().any(|before| before.chooses);
        let quorum = step.quorum.filter(|_| is_reachable && !before.is_empty());
        lines.extend(quorum.map(|quorum| format!("quorum = {}", quorum.min(before.len() as u32))));
        lines.extend(step.look_back.map(|mode| format!("look_back = \"{mode}\"")));
        let mut successors =
            (index + 1..self.steps.len()).filter(|other| self.before(*other).contains(&index));
        if let (true, Some(one), Some(other)) = (step.chooses, successors.next(), successors.next()) {
            lines.push(format!("choose = {{ s{one} = \"30 %\", s{other} = \"70 %\" }}"));
        }
        lines.extend(step.rework.map(|Rework { step_count, share_pct, at_most }| {
            let to = index.saturating_sub(step_count);
            format!("rework = {{ to = \"s{to}\", share = \"{share_pct} %\", at_most = {at_most} }}")
        }));
        lines.join("\n") + "\n"
    }
}

prop_compose! {
    fn rework()(step_count in 0..3_usize, share_pct in 1..101_u32, at_most in 1..4_u32) -> Rework {
        Rework { step_count, share_pct, at_most }
    }
}

prop_compose! {
    fn step()(
        before in prop_oneof![3 => Just(1), 2 => any::<u64>()],
        role in 0..ROLES.len(),
        is_human in prop::bool::weighted(0.15),
        parts in prop::option::weighted(0.1, (
            1..5_u32,
            1..3_u32,
            prop::sample::select(&["\"all\"", "\"ring\"", "{ islands = 2 }"][..]),
        )),
        quorum in prop::option::weighted(0.2, 1..3_u32),
        look_back in prop::option::weighted(0.3, prop::sample::select(&["parallel", "serial"][..])),
        chooses in prop::bool::weighted(0.15),
        rework in prop::option::weighted(0.2, rework()),
        solve in prop::option::weighted(0.3, duration(400)),
    ) -> Step {
        Step { before, role, is_human, parts, quorum, look_back, chooses, rework, solve }
    }
}

prop_compose! {
    /// Generates a workflow of up to seven steps.
    pub fn workflow()(
        steps in prop::collection::vec(step(), 1..8),
        deadline_s in prop::option::of(1..30_u32),
        changes_s in prop::option::weighted(0.2, 1..30_u32),
    ) -> Workflow {
        Workflow { steps, deadline_s, changes_s }
    }
}
