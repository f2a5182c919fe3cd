//! Measures the matches that full buckets lose. It does not affect a run.
//!
//! Only the latest outcome of each group of similar problems is checked. The count is a lower bound.

use ceiling_core::kernel::NumberTable;
use ceiling_outcome::Outcome;

use super::OutcomeRouting;
use crate::swarm::matcher::Moment;
use crate::swarm::{Fabric, Packet, Ports, Problem, TaskId};

/// The latest published outcome of each group of similar problems.
#[derive(Clone, Debug, Default)]
pub(super) struct Published {
    indices: NumberTable,
    packets: Vec<Packet>,
}

impl OutcomeRouting {
    pub(super) fn note_published<P: Ports>(&mut self, packet: &Packet, fabric: &Fabric<P>) {
        let group =
            self.group(packet.problem(), fabric).filter(|_| self.pulls() && packet.record().is_empty());
        let (Some(group), Published { indices, packets }) = (group, &mut self.published) else { return };
        let index = indices.get_or_insert_with(group, || packets.len() as u32) as usize;
        match packets.get_mut(index) {
            Some(latest) => *latest = *packet,
            None => packets.push(*packet),
        }
    }

    /// Reports `task` if its pulls have found nothing, but would have with larger buckets.
    pub(super) fn check_evictions<P: Ports>(&self, task: TaskId, fabric: &mut Fabric<P>) {
        let problem = fabric.task(task).work.problem;
        let moment = Moment::informed(fabric.now().as_ns());
        let is_unmatched = |_: &u64| fabric.is_measuring() && !fabric.has_match(task);
        let Some(group) = self.group(problem, fabric).filter(is_unmatched) else { return };
        let neighbor_count = u64::from(self.matcher.radius().is_some());
        let is_lost = (group.saturating_sub(neighbor_count)..=group + neighbor_count).any(|group| {
            let latest =
                self.published.indices.get(group).map(|index| self.published.packets[index as usize]);
            latest.is_some_and(|packet| {
                self.matcher.score(&packet, problem, moment).is_some()
                    && self.is_evicted(&packet, problem, fabric)
            })
        });
        if is_lost {
            fabric.note_match_evicted();
        }
    }

    /// Whether a bucket that `packet` shares with `problem` is full of later packets.
    fn is_evicted<P: Ports>(&self, packet: &Packet, problem: Problem, fabric: &Fabric<P>) -> bool {
        let addresses = [packet.problem(), problem].map(|problem| self.address(problem, fabric));
        let (directory, packets) = (&self.directory, &self.directory.packets);
        (0..directory.band_count).any(|band| {
            let [bucket, other] = addresses.map(|address| directory.existing_bucket(address, band));
            let shared = bucket.filter(|_| bucket == other);
            let queue = shared.and_then(|bucket| directory.queue(bucket, directory.owner(bucket)));
            queue.is_some_and(|queue| {
                packets.len(queue) == self.matcher.policy.capacity
                    && packets
                        .packets(queue)
                        .next()
                        .is_none_or(|oldest| oldest.emitted_at() >= packet.emitted_at())
                    && packets.find(queue, packet).is_none()
            })
        })
    }

    /// A number that most matching problems share, or that differs by one for queries. `None` if no problem matches.
    #[inline]
    fn group<P: Ports>(&self, problem: Problem, fabric: &Fabric<P>) -> Option<u64> {
        let group = match self.matcher.radius() {
            Some(radius) => (problem.position() / radius.max(1.0)) as u64,
            None if problem.resembles_none() => return None,
            // Several generations of a family can be in use, and a byte of the signature distinguishes them.
            None => fabric.topic(problem) << 8 | problem.signature.bits() & 0xff,
        };
        Some(group.min(u64::MAX - 2))
    }
}
