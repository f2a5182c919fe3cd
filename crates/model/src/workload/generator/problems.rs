//! The problems of a run's tasks, and the agents that are interested in them.

use ceiling_core::metrics::Propagation;
use ceiling_core::random::{Block, below};

use super::Generator;
use crate::swarm::{AgentId, Problem, Task};
use crate::workload::catalog::ProblemDraws;
use crate::workload::task_distributions::draw;
use crate::workload::{ArrivalPlan, Catalog, Pace};

impl Generator<'_> {
    /// The catalog, unless a trace names the problems instead.
    #[inline]
    pub(super) fn catalog_of_problems(&self) -> Option<&Catalog> {
        let has_own = matches!(&self.plan.arrivals, ArrivalPlan::Trace(trace) if trace.has_problems);
        self.plan.catalog.as_ref().filter(|_| !has_own)
    }

    /// The turnover step at which the problem of `task` was drawn.
    pub(super) fn turnover_step(&self, task: &Task, pace: Pace) -> u64 {
        let number = u64::from(task.number());
        match (task.client(), pace) {
            (Task::NO_CLIENT, Pace::PerClient) => self.round(number).into(),
            (Task::NO_CLIENT, Pace::PerSwarm) | (_, Pace::PerClient) => number,
            (client, Pace::PerSwarm) => {
                number * self.plan.arrivals.client_count(self.agent_count) + u64::from(client)
            }
        }
    }

    /// The problem of the `number`-th task of `client`, which is the `swarm_number`-th task overall.
    #[inline(always)]
    fn problem(&self, block: &Block, client: u64, number: u64, swarm_number: u64) -> Problem {
        let Some(catalog) = &self.plan.catalog else {
            return self
                .queries
                .as_ref()
                .map_or(Problem::NONE, |queries| queries.problem(block.draw(draw::PROBLEM)));
        };
        let step = match catalog.pace {
            Pace::PerClient => number,
            Pace::PerSwarm => swarm_number,
        };
        let draws = ProblemDraws {
            entry: block.draw(draw::PROBLEM),
            interest: block.draw(draw::INTEREST),
            key: block.draw(draw::KEY),
        };
        catalog.problem(self.seed, client, step, draws)
    }

    /// The problem of an open-loop arrival. Each agent has one notional client, and the arrival belongs to the client
    /// of the agent at which it starts.
    pub(super) fn arrival_problem(&self, block: &Block, number: u64) -> Problem {
        let client = below(block.draw(draw::KEY), self.agent_count.into());
        self.problem(block, client, self.round(number).into(), number)
    }

    /// The problem of the `number`-th task of a client, or of a step of its `number`-th workflow.
    #[inline(always)]
    pub(super) fn client_problem(&self, block: &Block, client: u32, number: u32) -> Problem {
        let (client, number) = (u64::from(client), u64::from(number));
        let client_count = self.plan.arrivals.client_count(self.agent_count);
        self.problem(block, client, number, number * client_count + client)
    }

    /// The `index`-th family that the clients of `agent` are interested in.
    pub(super) fn field(&self, agent: AgentId, index: u32) -> Option<u32> {
        let interests = &self.plan.catalog.as_ref()?.interests;
        let per_client = interests.field_count();
        let client_index = index.checked_div(per_client)?;
        let client = u64::from(agent.0) + u64::from(client_index) * u64::from(self.agent_count);
        (client_index < self.clients_per_agent())
            .then(|| interests.family(self.seed, client, index % per_client))
    }

    /// The number of agents that are sampled to measure how solutions spread.
    pub(super) fn observed_count(&self) -> u32 {
        self.agent_count.min(Propagation::OBSERVED_COUNT)
    }

    pub(super) fn is_observed(&self, agent: AgentId) -> bool {
        agent.0 < self.observed_count()
    }

    pub(super) fn has_field(&self, agent: AgentId, family: u32) -> bool {
        (0..).map_while(|index| self.field(agent, index)).any(|own| own == family)
    }

    /// Counts the observed agents interested in each family. Empty if all agents have the same interests.
    pub(super) fn count_interested(&self) -> Vec<u32> {
        let Some(catalog) = self.plan.catalog.as_ref().filter(|it| it.interests.are_specialized()) else {
            return Vec::new();
        };
        let mut counts = vec![0; catalog.family_count as usize];
        let mut own: Vec<u32> = Vec::new();
        for agent in (0..self.observed_count()).map(AgentId) {
            own.clear();
            own.extend((0..).map_while(|index| self.field(agent, index)));
            own.sort_unstable();
            own.dedup();
            own.iter().for_each(|family| counts[*family as usize] += 1);
        }
        counts
    }
}
