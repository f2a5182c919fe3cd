//! Tests of the vector router, through the public API.

mod bytes;
mod public_data;
mod recall;
mod routing;
mod threshold;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use ceiling_outcome::{Match, Solution, VectorOutcome, VectorPolicy, VectorRouter};

fn router(cosine_min: f64) -> VectorRouter {
    router_with(|policy| policy.cosine_min = cosine_min).0
}

/// Returns a router with the threshold 0.85 unless `change` sets another, and a function that sets its clock.
fn router_with(change: impl FnOnce(&mut VectorPolicy)) -> (VectorRouter, impl Fn(u64)) {
    let mut policy = VectorPolicy::new(0.85);
    change(&mut policy);
    let now_ns = Arc::new(AtomicU64::new(0));
    let clock = Arc::clone(&now_ns);
    let router = VectorRouter::new(policy, move || clock.load(Ordering::Relaxed)).unwrap();
    (router, move |time_ns| now_ns.store(time_ns, Ordering::Relaxed))
}

fn emit(router: &VectorRouter, scope: &str, key: &str, vector: &[f32]) -> VectorOutcome {
    router.emit(scope, key, vector, Solution::new("agent", key, 0.9)).unwrap()
}

/// The keys of all matches, best first.
fn keys(router: &VectorRouter, scope: &str, vector: &[f32]) -> Vec<String> {
    router.nearest(scope, vector, usize::MAX).unwrap().iter().map(Match::key).map(str::to_owned).collect()
}

/// A vector in the plane that has this cosine with `at(1.0)`.
fn at(cosine: f32) -> [f32; 2] {
    [cosine, (1.0 - cosine * cosine).sqrt()]
}

/// SplitMix64.
struct Draws(u64);

impl Draws {
    fn uniform(&mut self) -> f64 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let value = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let value = (value ^ (value >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (value >> 11) as f64 / (1_u64 << 53) as f64
    }

    fn below(&mut self, end: usize) -> usize {
        (self.uniform() * end as f64) as usize
    }

    fn vector(&mut self, dimension: usize) -> Vec<f32> {
        (0..dimension).map(|_| self.uniform() as f32 - 0.5).collect()
    }
}
