//! The agents and the services of an animation, and the messages between them.

use std::collections::BTreeMap;

use ceiling_model::learning::LearningDescription;
use ceiling_model::swarm::{Kind, Occupation, ServedJob, StationId};
use ceiling_sim::Trace;
use serde::Serialize;

use super::window::{FRAME_COUNT, Window};

/// More messages than this are sampled.
const MESSAGE_COUNT_MAX: usize = 3_000;

/// The seconds from the first frame to the departure, the sender, the receiver, and whether the message is an outcome.
pub(super) type Message = (f64, Node, Node, bool);

/// The stations of one sort that are no agents, such as all shards.
#[derive(Debug, Serialize)]
pub(super) struct Service {
    pub(super) name: String,
    pub(super) station_count: u32,
    /// For each frame, the jobs in their queues, and the calls that wait for their quotas.
    pub(super) waiting: Vec<u32>,
    /// For each frame, the jobs that they serve.
    pub(super) served: Vec<u32>,
}

/// An agent or a service, by its index.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum Node {
    Agent(usize),
    Service(usize),
}

/// The node of each station, and the services, whose counts are still zero.
pub(super) fn nodes(trace: &Trace, jobs: &[&ServedJob]) -> (BTreeMap<u32, Node>, Vec<Service>) {
    let (mut nodes, mut services) = (BTreeMap::new(), Vec::<Service>::new());
    let stations = jobs.iter().flat_map(|job| [Some(job.station), job.sent.map(|(sender, _)| sender)]);
    for station in stations.flatten().filter(|station| *station != StationId::CLIENT) {
        nodes.entry(station.0).or_insert_with(|| {
            let name = trace.station(station);
            // The number in the name of a model or a tool is the user's.
            let numbered = name.split_once(' ').filter(|(sort, _)| !["model", "tool"].contains(sort));
            let sort = match numbered.and_then(|(sort, number)| Some((sort, number.parse().ok()?))) {
                Some(("inbox" | "mind", agent)) => return Node::Agent(agent),
                Some((sort, _)) => sort,
                None => name,
            };
            let index = services.iter().position(|service| service.name == sort).unwrap_or_else(|| {
                let (waiting, served) = (vec![0; FRAME_COUNT], vec![0; FRAME_COUNT]);
                services.push(Service { name: sort.to_owned(), station_count: 0, waiting, served });
                services.len() - 1
            });
            services[index].station_count += 1;
            Node::Service(index)
        });
    }
    (nodes, services)
}

pub(super) fn messages(
    trace: &Trace,
    jobs: &[&ServedJob],
    nodes: &BTreeMap<u32, Node>,
    window: Window,
) -> Vec<Message> {
    let route = |job: &ServedJob| {
        let (sender, at) = job.sent?;
        let (from, to) = (*nodes.get(&sender.0)?, *nodes.get(&job.station.0)?);
        (from != to).then_some((at.as_s() - window.from.as_s(), from, to, job.occupation))
    };
    let all: Vec<_> = jobs.iter().filter_map(|job| route(job)).collect();
    let kept_ratio = MESSAGE_COUNT_MAX as f64 / all.len().max(1) as f64;
    // Multiples of an irrational number sample evenly, whereas a stride could always hit the same kind of message.
    let is_kept = |index: usize| (index as f64 * std::f64::consts::SQRT_2).fract() < kept_ratio;
    let has_outcome =
        |kind: &str| LearningDescription::ALL.iter().any(|strategy| strategy.outcome_kinds.contains(&kind));
    let is_outcome = |occupation: Occupation| {
        matches!(occupation, Occupation::Handling(kind) if kind.0 >= Kind::LEARNING)
            && has_outcome(&trace.occupation(occupation))
    };
    let kept = all.into_iter().enumerate().filter(|(index, _)| is_kept(*index));
    kept.map(|(_, (at_s, from, to, occupation))| (at_s, from, to, is_outcome(occupation))).collect()
}
