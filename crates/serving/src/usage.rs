//! What a replica has done in the measurement window.

/// The totals of one replica in the window. Levels are integrated over time in seconds.
#[derive(Clone, Copy, Debug, Default, PartialEq)]
pub struct Usage {
    /// The time spent on prefill.
    pub prefill_s: f64,
    /// The part of the decode steps that is due to each call and to its context. Like prefill, batching does not reduce it.
    pub decode_s: f64,
    /// The number of running calls.
    pub running_call_s: f64,
    /// The KV tokens of the running calls.
    pub pinned_token_s: f64,
    /// Like `pinned_token_s`, but the whole capacity while a call waits for memory.
    pub claimed_token_s: f64,
    /// The calls that started for the first time.
    pub started_count: u64,
    /// The cached tokens that were evicted.
    pub evicted_tokens: u64,
    /// The preemptions.
    pub preemption_count: u64,
}

impl Usage {
    /// The use of the compute, of the slots and of the KV cache, each as an amount times seconds.
    pub fn amounts_s(&self) -> [f64; 3] {
        [self.prefill_s + self.decode_s, self.running_call_s, self.claimed_token_s]
    }
}
