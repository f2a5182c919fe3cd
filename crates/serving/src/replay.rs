//! Sends a list of calls to a fleet, as a load generator does.

use std::cmp::Reverse;
use std::collections::BinaryHeap;

use ceiling_core::kernel::{SimDuration, SimTime};
use ceiling_core::random::mixed;
use ceiling_core::stations::{Rank, Window};

use crate::call::{Prompt, Request};
use crate::config::FleetConfig;
use crate::fleet::{Fleet, Notice};

/// A call of a load generator.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Arrival {
    /// When the call is due.
    pub due_s: f64,
    /// The input.
    pub prompt: Prompt,
    /// The length of the answer.
    pub output_tokens: u32,
}

/// The times of a call, as its client measures them.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Replayed {
    /// When the call was sent.
    pub sent_s: f64,
    /// The time from sending to the first token.
    pub first_token_s: f64,
    /// The time from sending to the last token.
    pub latency_s: f64,
    /// The input tokens that were cached.
    pub hit_tokens: u32,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Event {
    Woken(u32),
    Answered,
}

/// Sends `arrivals`, which are in order of time, and returns their times. A call that is due waits in the client while
/// as many are in progress as its element of `concurrencies` says. The last element also applies to all later calls.
///
/// # Panics
/// If a call does not [fit](FleetConfig::fits).
pub fn replay(config: &FleetConfig, arrivals: &[Arrival], concurrencies: &[u32], seed: u64) -> Vec<Replayed> {
    let mut fleet = Fleet::new(*config, Window::new(SimTime::ZERO, SimTime::MAX));
    let mut replayed: Vec<Replayed> = Vec::with_capacity(arrivals.len());
    let mut events: BinaryHeap<Reverse<(SimTime, Event)>> = BinaryHeap::new();
    let mut now = SimTime::ZERO;
    let mut open_count = 0;
    loop {
        let concurrency = concurrencies.get(replayed.len()).or(concurrencies.last());
        let next = arrivals.get(replayed.len()).filter(|_| concurrency.is_none_or(|most| open_count < *most));
        let next = next.map(|arrival| (arrival, now.max(SimTime::ZERO + SimDuration::from_s(arrival.due_s))));
        if let Some((arrival, at)) =
            next.filter(|(_, at)| events.peek().is_none_or(|Reverse(event)| *at < event.0))
        {
            now = at;
            open_count += 1;
            let request = Request {
                id: replayed.len() as u32,
                prompt: arrival.prompt,
                output_tokens: arrival.output_tokens,
                rank: Rank::default(),
            };
            fleet.submit(now, request, mixed(seed, request.id.into()));
            replayed.push(Replayed { sent_s: now.as_s(), ..Replayed::default() });
        } else if let Some(Reverse((at, event))) = events.pop() {
            now = at;
            match event {
                Event::Woken(replica) => fleet.wake(now, replica),
                Event::Answered => open_count -= 1,
            }
        } else {
            fleet.close(now);
            return replayed;
        }
        while let Some(notice) = fleet.next_notice() {
            match notice {
                Notice::Wake(replica, at) => events.push(Reverse((at, Event::Woken(replica)))),
                Notice::Finished(served) => {
                    let call = &mut replayed[served.id as usize];
                    call.first_token_s = served.first_token_at.unwrap_or(served.ends_at).as_s() - call.sent_s;
                    (call.latency_s, call.hit_tokens) =
                        (served.ends_at.as_s() - call.sent_s, served.hit_tokens);
                    events.extend(concurrencies.first().map(|_| Reverse((served.ends_at, Event::Answered))));
                }
            }
        }
    }
}
