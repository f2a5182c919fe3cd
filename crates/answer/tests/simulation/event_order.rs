//! Property test of the event log's ordering guarantees, observed through a recorder in randomized runs.

use std::collections::BTreeMap;

use ceiling_core::kernel::{QueueKind, SimTime, TieOrder};
use ceiling_model::swarm::{AgentId, Recorder, StationId, Task};
use ceiling_scenario::document::Sources;
use ceiling_scenario::{FilesIn, Loaded};
use ceiling_sim::{RunRequest, begin_with_recorder};
use proptest::prelude::*;

/// Records the order in which sequence numbers are assigned and handled, and which workflows complete.
#[derive(Default)]
pub(super) struct OrderLog {
    numbered: BTreeMap<u32, Vec<u64>>,
    handled: BTreeMap<u32, Vec<u64>>,
    completed: Vec<(u32, u32)>,
}

impl Recorder for OrderLog {
    fn on_numbered(&mut self, sequencer: StationId, number: u64) {
        self.numbered.entry(sequencer.0).or_default().push(number);
    }

    fn on_in_order(&mut self, member: AgentId, number: u64) {
        self.handled.entry(member.0).or_default().push(number);
    }

    fn on_completed(&mut self, _now: SimTime, task: &Task) {
        self.completed.push((task.client(), task.number()));
    }
}

fn run_and_observe(text: &str, tie_order: TieOrder) -> OrderLog {
    let loaded =
        Loaded::from_sources(Sources::from_text("in a test", text), "a test", &mut FilesIn::new("."));
    let scenario = loaded.unwrap_or_else(|errors| panic!("{errors}\n{text}")).scenario;
    let request = RunRequest {
        scenario: &scenario,
        topology: &scenario.topologies[0],
        agent_count: scenario.agents.of_first_cell(),
        replicate: 0,
        opens_at: SimTime::ZERO,
        timeline_bin_count: 0,
        logs_decisions: false,
        queue_kind: QueueKind::Auto,
        tie_order,
    };
    let mut run = begin_with_recorder(&request, OrderLog::default()).expect("the work can be read");
    run.finish().expect("the work can be read");
    run.into_recorder()
}

/// Builds a scenario with an event log over a network that reorders and drops messages. The workflow has one step for
/// each entry of `predecessors`, which is a bit mask of the earlier steps that it depends on.
fn scenario(agents: u32, partitions: u32, assignment: &str, predecessors: &[u64], loss: f64) -> String {
    let mut text = format!(
        "agents = [{agents}]\nduration = \"60 s\"\nwarm_up = \"0 s\"\nagent = {{ send = \"2 ms\", handle = \"3 ms\" }}\n\
         workload.task.solve = {{ exponential = {{ mean = \"500 ms\" }} }}\n\
         [[workload.workflow.gate]]\nname = \"people\"\nstaff = 2\nservice = \"200 ms\"\n\
         [[role]]\nname = \"few\"\ncount = 1\n[[role]]\nname = \"many\"\nshare = 1\n"
    );
    for (index, before) in predecessors.iter().enumerate() {
        let after: Vec<String> = (0..index)
            .filter(|other| before >> other & 1 == 1)
            .map(|other| format!("\"s{other}\""))
            .collect();
        let done_by = match index {
            2 => "gate = \"people\"",
            1 => "role = \"many\"",
            0 => "role = \"few\"",
            _ if before & 1 == 1 => "role = \"few\"",
            _ => "role = \"many\"",
        };
        text += &format!(
            "[[workload.workflow.step]]\nname = \"s{index}\"\nafter = [{}]\n{done_by}\n",
            after.join(", ")
        );
    }
    text + &format!(
        "[[topology]]\nname = \"log\"\nassignment = {assignment:?}\n\
         coordination.event_spine = {{ partitions = {partitions}, append = \"1 ms\" }}\n\
         transport = {{ jitter = {{ exponential = {{ mean = \"50 ms\" }} }}, loss = {loss}, \
         retry.timeout = \"100 ms\" }}\n"
    )
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 40, failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn sequence_numbers_have_no_gaps_and_every_inbox_handles_them_in_order(
        agents in 2_u32..30,
        partitions in 1_u32..5,
        is_late: bool,
        predecessors in proptest::collection::vec(any::<u64>(), 3..9),
        loss in prop_oneof![Just(0.0), Just(0.1)],
        shuffle: u64,
    ) {
        let assignment = if is_late { "any_idle" } else { "fixed" };
        let text = scenario(agents, partitions, assignment, &predecessors, loss);
        let mut run_and_observe = run_and_observe(&text, TieOrder::Shuffled(shuffle));
        prop_assert!(!run_and_observe.numbered.is_empty());
        for numbers in run_and_observe.numbered.values() {
            let expected: Vec<u64> = (1..=numbers.len() as u64).collect();
            prop_assert_eq!(numbers, &expected);
        }
        for numbers in run_and_observe.handled.values() {
            prop_assert!(numbers.is_sorted_by(|one, other| one < other), "{numbers:?}");
        }
        let completed_count = run_and_observe.completed.len();
        prop_assert!(completed_count > 0);
        run_and_observe.completed.sort_unstable();
        run_and_observe.completed.dedup();
        prop_assert_eq!(run_and_observe.completed.len(), completed_count, "a workflow was completed twice");
    }
}
