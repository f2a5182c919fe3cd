//! The network: the delay of a message, and the backoff after a lost or rejected one.
//!
//! Jitter and loss are derived from the sender and its message number: ChaCha gives one key per sender, and a cheap
//! hash gives one draw per message. A transport without jitter and loss makes no draws.

use ceiling_core::kernel::SimDuration;
use ceiling_core::quantities::{Bandwidth, Bytes};
use ceiling_core::random::{Address, Purpose, Sampler, mixed, uniform};

/// The configuration of the network, which applies to all messages of a topology.
#[derive(Clone, Debug)]
pub struct Transport {
    /// The base delay of every message.
    pub latency: SimDuration,
    /// An additional delay, drawn for each message.
    pub jitter: Sampler,
    /// The bandwidth. With `None` the size of a message adds no delay.
    pub bandwidth: Option<Bandwidth>,
    /// The probability that a message is lost; less than 1.
    pub loss_ratio: f64,
    /// The backoff before a lost or rejected message is sent again.
    pub retry: Retry,
}

/// Exponential backoff. Retry k, counted from zero, waits min(`timeout` × `factor`^k, `max_delay`) × (1 + `jitter` × U),
/// where U is uniform between 0 and 1.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Retry {
    /// The delay before the first retry.
    pub timeout: SimDuration,
    /// The factor by which each further delay grows.
    pub factor: f64,
    /// The maximum delay, before jitter.
    pub max_delay: SimDuration,
    /// The maximum random addition to a delay, as a fraction of that delay.
    pub jitter: f64,
}

impl Retry {
    /// The delay before the retry number `attempt`, counted from zero. `chance` is a uniform draw between 0 and 1.
    pub(super) fn wait(&self, attempt: u16, chance: f64) -> SimDuration {
        let growth = libm::pow(self.factor, f64::from(attempt));
        let wait_s = (self.timeout.as_s() * growth).min(self.max_delay.as_s());
        SimDuration::from_s(wait_s * (1.0 + self.jitter * chance))
    }
}

/// The state of the network in a run.
#[derive(Clone, Debug)]
pub(super) struct Wire {
    transport: Transport,
    seed: u64,
    /// By sender: its random key and its number of draws. Empty if the transport makes no draws.
    senders: Vec<(u64, u64)>,
    /// The number of backoffs so far.
    backoff_count: u64,
    /// The probability that a message survives the network faults that are active now.
    outage_pass_ratio: f64,
    /// The delay of every message, if it depends on neither a draw nor the message's size.
    constant: Option<SimDuration>,
}

/// The result of sending one message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Delivery {
    /// The message arrives after this delay.
    Arrives(SimDuration),
    /// The message is lost.
    Lost,
}

impl Wire {
    /// Creates the network for `sender_count` senders. `has_loss_faults` says whether a fault may drop messages.
    pub(super) fn new(transport: Transport, seed: u64, sender_count: usize, has_loss_faults: bool) -> Self {
        let draws = !transport.jitter.is_constant() || transport.loss_ratio > 0.0 || has_loss_faults;
        let keys = (0..sender_count as u64).map(|sender| (Self::key(seed, sender), 0));
        let senders = if draws { keys.collect() } else { Vec::new() };
        let is_constant = !draws && transport.bandwidth.is_none();
        let constant = is_constant.then(|| transport.latency + transport.jitter.duration(0));
        Wire { transport, seed, senders, backoff_count: 0, outage_pass_ratio: 1.0, constant }
    }

    /// Starts or ends a fault that drops the fraction `loss_ratio` of all messages.
    pub(super) fn change_outage(&mut self, loss_ratio: f64, begins: bool) {
        let pass_ratio = 1.0 - loss_ratio;
        self.outage_pass_ratio *= if begins { pass_ratio } else { 1.0 / pass_ratio };
    }

    /// The delay of every message, if it depends on neither a draw nor the message's size.
    #[inline]
    pub(super) fn constant_delay(&self) -> Option<SimDuration> {
        self.constant
    }

    /// Determines the delay or the loss of the next message of `sender`.
    #[inline]
    pub(super) fn delivery(&mut self, sender: usize, bytes: u32) -> Delivery {
        match self.constant {
            Some(after) => Delivery::Arrives(after),
            None => self.draw_delivery(sender, bytes),
        }
    }

    #[inline(never)]
    fn draw_delivery(&mut self, sender: usize, bytes: u32) -> Delivery {
        let draw = self.next_draw(sender);
        let transport = &self.transport;
        let loss_ratio = transport.loss_ratio.max(1.0 - self.outage_pass_ratio);
        if draw.is_some_and(|draw| uniform(mixed(draw, 1)) < loss_ratio) {
            return Delivery::Lost;
        }
        let transfer = transport
            .bandwidth
            .map_or(SimDuration::ZERO, |bandwidth| bandwidth.transfer(Bytes::new(bytes.into())));
        let jitter = transport.jitter.duration(draw.unwrap_or_default());
        Delivery::Arrives(transport.latency + transfer + jitter)
    }

    /// The delay before the retry number `attempt`, counted from zero, of a message of `sender`.
    pub(super) fn backoff(&mut self, attempt: u16, sender: usize) -> SimDuration {
        self.backoff_count += 1;
        let (entity, index) = (sender as u64, self.backoff_count);
        let address = Address { seed: self.seed, purpose: Purpose::Retry, entity, index };
        self.transport.retry.wait(attempt, uniform(address.block().draw(0)))
    }

    /// The time after which a sender notices that a message has no answer.
    pub(super) fn timeout(&self) -> SimDuration {
        self.transport.retry.timeout
    }

    /// The random draw for the next message of `sender`; `None` if the transport makes no draws.
    fn next_draw(&mut self, sender: usize) -> Option<u64> {
        let (key, number) = self.senders.get_mut(sender)?;
        *number += 1;
        Some(mixed(*key, *number))
    }

    fn key(seed: u64, sender: u64) -> u64 {
        Address { seed, purpose: Purpose::Wire, entity: sender, index: 0 }.block().draw(0)
    }
}
