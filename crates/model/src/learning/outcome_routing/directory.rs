//! Maps each band of a signature to its bucket and the bucket's holders.
//!
//! Both routes reach the same holders. With the DHT, a message is forwarded from agent to agent. With the index, each
//! agent knows all holders as of the last batch of changes that it handled. An agent with a stale index sends to the
//! bucket's former owner, which forwards the message.

use ceiling_core::kernel::NumberTable;
use ceiling_core::random::mixed;
use ceiling_outcome::Signature;

use super::bucket::Bucket;
use super::holders::Holders;
use super::overlay::Overlay;
use super::subscriptions::Subscriptions;
use crate::swarm::AgentId;
use crate::swarm::matcher::Matcher;
use crate::swarm::packet_queues::PacketQueues;

/// All buckets, found by signature and band.
#[derive(Clone, Debug, Default)]
pub(super) struct Directory {
    pub(super) overlay: Overlay,
    /// The number of agents that hold each bucket.
    pub(super) holder_count: usize,
    pub(super) buckets: Vec<Bucket>,
    /// The holders of all buckets, in the order of their queues. Most messages read nothing else of a bucket, and this
    /// list fits into the CPU cache.
    holders: Vec<AgentId>,
    /// By bucket: the number of packets and pulls since the last check for a split.
    pub(super) loads: Vec<u32>,
    /// By bucket: the subscriptions, which only its owner has.
    pub(super) subscriptions: Vec<Subscriptions>,
    /// Whether any bucket has been split.
    pub(super) has_splits: bool,
    /// The outcomes at each holder of each bucket: see [`Directory::queue`].
    pub(super) packets: PacketQueues,
    /// The index of each bucket, by its key.
    table: NumberTable,
    /// A shortcut for `table`. By band and value: one more than the index of the unsplit bucket, or 0 before its first
    /// use. Empty if the bands are too wide.
    roots: Vec<u32>,
    pub(super) band_count: u32,
    band_bits: u32,
    /// The lowest `band_bits` bits.
    value_mask: u64,
    /// Each agent's index version: the last batch that it handled. Empty if the index never changes or is not used.
    versions: Vec<u32>,
    /// The number of batches of changes sent.
    pub(super) batch: u32,
    /// The number of changes not yet sent.
    pub(super) change_count: u32,
    /// Reusable buffer for a bucket's holders.
    agents: Vec<AgentId>,
}

/// The widest band whose values are listed in `roots`.
const ROOT_BITS_MAX: u32 = 16;

/// A transfer of a bucket's contents from an existing holder to a new one.
#[derive(Clone, Copy, Debug)]
pub(super) struct HandOver {
    pub(super) bucket: usize,
    pub(super) from: AgentId,
    pub(super) to: AgentId,
}

impl Directory {
    /// A directory without buckets. `matcher` gives the capacity of a bucket.
    pub(super) fn new(overlay: Overlay, band_count: u32, holder_count: usize, matcher: &Matcher) -> Self {
        let band_bits = Signature::BITS / band_count;
        Directory {
            holder_count: holder_count.min(overlay.ids.count()),
            overlay,
            packets: PacketQueues::new(0, matcher),
            roots: vec![0; if band_bits <= ROOT_BITS_MAX { (band_count as usize) << band_bits } else { 0 }],
            band_count,
            band_bits,
            value_mask: u64::MAX >> (Signature::BITS - band_bits),
            ..Directory::default()
        }
    }

    /// The bucket of a signature in a band.
    #[inline(always)]
    pub(super) fn bucket(&mut self, signature: Signature, band: u32) -> usize {
        let mut bucket = self.root(signature, band);
        while self.has_splits && self.buckets[bucket].split_in_batch.is_some() {
            bucket = self.bucket_at(signature, band, self.buckets[bucket].depth + 1);
        }
        bucket
    }

    /// Like [`Directory::bucket`], but creates none.
    pub(super) fn existing_bucket(&self, signature: Signature, band: u32) -> Option<usize> {
        let mut buckets = (0..).map_while(|depth| self.table.get(self.key(signature, band, depth)));
        buckets
            .find(|bucket| self.buckets[*bucket as usize].split_in_batch.is_none())
            .map(|bucket| bucket as usize)
    }

    #[inline(always)]
    pub(super) fn owner(&self, bucket: usize) -> AgentId {
        self.holders[bucket * self.holder_count]
    }

    pub(super) fn holders(&self, bucket: usize) -> Holders<'_> {
        Holders(&self.holders[bucket * self.holder_count..][..self.holder_count])
    }

    /// The queue in `packets` in which `holder` stores the outcomes of a bucket; `None` if it does not hold the bucket.
    #[inline(always)]
    pub(super) fn queue(&self, bucket: usize, holder: AgentId) -> Option<usize> {
        let first = bucket * self.holder_count;
        match self.holders[first] == holder {
            true => Some(first),
            false if self.holder_count == 1 => None,
            false => self.replica_queue(bucket, holder),
        }
    }

    #[inline(never)]
    fn replica_queue(&self, bucket: usize, holder: AgentId) -> Option<usize> {
        Some(bucket * self.holder_count + self.holders(bucket).0.iter().position(|other| *other == holder)?)
    }

    /// The next hop of the DHT from `at` toward any holder of a bucket. `draw` chooses among those that `at` knows.
    pub(super) fn hop_to_any(&mut self, at: AgentId, bucket: usize, draw: u64) -> AgentId {
        let holders = Holders(&self.holders[bucket * self.holder_count..][..self.holder_count]);
        self.overlay.hop_to_any(at, self.buckets[bucket].key, holders, draw)
    }

    /// Hints that a message is about to be sent to the owner of a bucket.
    #[inline(always)]
    pub(super) fn prefetch_queue(&self, bucket: usize) {
        self.packets.prefetch(bucket * self.holder_count);
    }

    /// Whether an agent's index can be out of date.
    #[inline]
    pub(super) fn can_be_stale(&self) -> bool {
        !self.versions.is_empty()
    }

    /// The owner of a signature's bucket in `band`, according to the index of `sender`.
    pub(super) fn owner_known_to(&mut self, sender: AgentId, signature: Signature, band: u32) -> AgentId {
        let version = self.version(sender);
        let bucket = self.bucket_known_in(version, signature, band);
        let Bucket { owner_changed_in_batch, owner_before, .. } = self.buckets[bucket];
        if owner_changed_in_batch <= version { self.owner(bucket) } else { owner_before }
    }

    /// A holder of a signature's bucket in `band`, according to the index of `sender`. `draw` chooses among the
    /// holders. If they have changed since the sender's version, returns the owner that the sender knows.
    pub(super) fn holder_known_to(
        &mut self,
        sender: AgentId,
        signature: Signature,
        band: u32,
        draw: u64,
    ) -> AgentId {
        let version = self.version(sender);
        let bucket = self.bucket_known_in(version, signature, band);
        if self.buckets[bucket].holders_changed_in_batch <= version {
            return self.holders(bucket).drawn(draw);
        }
        self.owner_known_to(sender, signature, band)
    }

    /// A signature's bucket in `band`, according to the given version of the index.
    fn bucket_known_in(&mut self, version: u32, signature: Signature, band: u32) -> usize {
        let mut bucket = self.root(signature, band);
        while self.buckets[bucket].split_in_batch.is_some_and(|batch| batch <= version) {
            bucket = self.bucket_at(signature, band, self.buckets[bucket].depth + 1);
        }
        bucket
    }

    /// The last batch that `agent` has handled.
    fn version(&self, agent: AgentId) -> u32 {
        self.versions.get(agent.index()).copied().unwrap_or(self.batch)
    }

    /// Records that `agent` has handled `batch`.
    pub(super) fn update(&mut self, agent: AgentId, batch: u32) {
        let version = &mut self.versions[agent.index()];
        *version = (*version).max(batch);
    }

    /// Lets all agents know the changes at once, unless batches carry them.
    pub(super) fn publish_unless_tracked(&mut self) {
        if !self.can_be_stale() {
            self.batch += 1;
            self.change_count = 0;
        }
    }

    /// Starts tracking each agent's index version.
    pub(super) fn track_versions(&mut self, agent_count: u32) {
        self.versions = vec![0; agent_count as usize];
    }

    /// Moves every bucket to its new holders after the overlay changes. New holders get the contents from the first
    /// remaining holder. If no holder remains, the contents are lost. A new owner starts without subscriptions.
    /// Returns the number of bytes that former holders drop.
    pub(super) fn move_buckets(&mut self, hand_overs: &mut Vec<HandOver>) -> u32 {
        let Directory { overlay, packets, agents, holder_count, batch, change_count, .. } = self;
        let mut lost_bytes = 0;
        let all = self.buckets.iter_mut().zip(self.holders.chunks_mut(*holder_count));
        for (index, (bucket, before)) in all.enumerate() {
            overlay.holders(bucket.key, *holder_count, agents);
            if before == agents {
                continue;
            }
            let next_batch = *batch + 1;
            if agents[0] != before[0] {
                bucket.owner_before = before[0];
                bucket.owner_changed_in_batch = next_batch;
                self.subscriptions[index] = Subscriptions::new(agents[0]);
            }
            bucket.holders_changed_in_batch = next_batch;
            let source = agents.iter().find(|agent| before.contains(agent));
            let newcomers = agents.iter().filter(|agent| !before.contains(agent));
            // Without a new holder, the changed order counts as one change.
            *change_count += newcomers.clone().count().max(1) as u32;
            if let Some(from) = source {
                hand_overs.extend(newcomers.map(|to| HandOver { bucket: index, from: *from, to: *to }));
            }
            lost_bytes += move_packets(packets, index * *holder_count, before, agents);
        }
        lost_bytes
    }

    /// Splits each bucket whose load exceeds `load_max` in two, using one more signature bit, and resets all loads. A
    /// split bucket loses its contents. Returns the number of bytes dropped.
    pub(super) fn split_buckets(&mut self, load_max: u32) -> u32 {
        let mut lost_bytes = 0;
        for (index, bucket) in self.buckets.iter_mut().enumerate() {
            let can_split = self.band_bits + bucket.depth < Signature::BITS;
            if self.loads[index] > load_max && can_split && bucket.split_in_batch.is_none() {
                bucket.split_in_batch = Some(self.batch + 1);
                self.change_count += 2;
                self.has_splits = true;
                self.subscriptions[index] = Subscriptions::new(self.holders[index * self.holder_count]);
                let queues = index * self.holder_count..(index + 1) * self.holder_count;
                lost_bytes += queues.map(|queue| self.packets.clear(queue)).sum::<u32>();
            }
        }
        self.loads.fill(0);
        lost_bytes
    }

    /// The bucket of a signature in a band before any split.
    #[inline(always)]
    fn root(&mut self, signature: Signature, band: u32) -> usize {
        let value = signature.bits() >> (band * self.band_bits) & self.value_mask;
        let index = ((band as usize) << (self.band_bits % u32::BITS)) | value as usize;
        match self.roots.get(index) {
            Some(root) if *root > 0 => *root as usize - 1,
            _ => self.find_root(signature, band, index),
        }
    }

    #[inline(never)]
    fn find_root(&mut self, signature: Signature, band: u32, index: usize) -> usize {
        let bucket = self.bucket_at(signature, band, 0);
        self.roots.get_mut(index).into_iter().for_each(|root| *root = bucket as u32 + 1);
        bucket
    }

    /// Returns the bucket that the band's bits and `depth` further bits select, creating it on first use.
    #[inline(never)]
    fn bucket_at(&mut self, signature: Signature, band: u32, depth: u32) -> usize {
        let key = self.key(signature, band, depth);
        let Directory { overlay, buckets, packets, table, holder_count, agents, .. } = self;
        let index = table.get_or_insert_with(key, || {
            overlay.holders(key, *holder_count, agents);
            buckets.push(Bucket::new(key, band, depth, agents[0], overlay.predecessor_id(agents[0])));
            self.holders.extend_from_slice(agents);
            self.loads.push(0);
            self.subscriptions.push(Subscriptions::new(agents[0]));
            packets.add_queues(*holder_count);
            buckets.len() as u32 - 1
        });
        index as usize
    }

    /// The key of a bucket in the overlay: a hash of its bits, its band and its depth.
    fn key(&self, signature: Signature, band: u32, depth: u32) -> u64 {
        let rotated = signature.bits().rotate_right(band * self.band_bits);
        let bits = rotated & (u64::MAX >> (Signature::BITS - self.band_bits - depth));
        mixed(bits, u64::from(band * Signature::BITS + depth)).min(u64::MAX - 1)
    }
}

/// Rearranges the queues of a bucket, which begin at `first`, from the order of `holders` into that of `after`, and
/// updates `holders`. Former holders drop their outcomes, and new holders start empty. Returns the number of bytes
/// dropped.
fn move_packets(packets: &mut PacketQueues, first: usize, holders: &mut [AgentId], after: &[AgentId]) -> u32 {
    for (position, agent) in after.iter().enumerate() {
        if let Some(from) = holders.iter().position(|holder| holder == agent) {
            holders.swap(position, from);
            packets.swap(first + position, first + from);
        }
    }
    let replaced = (0..after.len()).filter(|position| holders[*position] != after[*position]);
    let dropped_bytes = replaced.map(|position| packets.clear(first + position)).sum();
    holders.copy_from_slice(after);
    dropped_bytes
}
