//! Checks load balancing and circuit breakers.

use ceiling_core::metrics::MetricKey::*;
use ceiling_core::metrics::RunSummary;

use super::{answered, assert_metrics, with_two_models};

/// Runs `action` with the route `pool` over both models.
fn balanced(balancing: &str, action: &str, overrides: &[&str]) -> RunSummary {
    let text = format!(
        "route = [{{ name = 'pool', models = ['first', 'second'], balancing = '{balancing}' }}]\n\
         body = [{{ name = 'agent', prompt = 1000, do = [{action}] }}]"
    );
    with_two_models(&text, overrides)
}

const WEIGHTS: &str = "route.pool.weights=[3, 1]";

#[test]
fn round_robin_follows_the_weights_exactly() {
    let summary =
        balanced("round_robin", "{ count = 8, loop = [{ call = 'pool', output = 0 }] }", &[WEIGHTS]);
    assert_eq!(answered(&summary), [6, 2]);
}

/// The count is binomial, with a standard deviation of 27.
#[test]
fn random_balancing_follows_the_weights_on_average() {
    let counts =
        answered(&balanced("random", "{ count = 4000, loop = [{ call = 'pool', output = 0 }] }", &[WEIGHTS]));
    assert!(counts[0].abs_diff(3_000) <= 4 * 27 && counts[0] + counts[1] == 4_000, "{counts:?}");
}

#[test]
fn least_busy_balancing_avoids_a_slow_model() {
    let action = "{ count = 10, max_parallel = 2, parallel = [{ call = 'pool', output = 0 }] }";
    let summary = balanced("least_busy", action, &["model.second.time_to_first_token=100 s"]);
    assert_eq!(answered(&summary), [9, 1]);
}

#[test]
fn sticky_balancing_writes_a_context_to_only_one_cache() {
    let caches = ["model.first.cache.read_price_factor=0.1", "model.second.cache.read_price_factor=0.1"];
    let action = "{ count = 10, loop = [{ call = 'pool', output = 0 }] }";
    assert_metrics(&balanced("sticky", action, &caches), &[(CacheHits, 0.9)]);
    assert_metrics(&balanced("round_robin", action, &caches), &[(CacheHits, 0.8)]);
}

/// Makes ten calls in a row. The first model is down from the start for `outage`.
fn during_outage(outage: &str, overrides: &[&str]) -> RunSummary {
    let text = format!(
        "fault = [{{ of = 'model first', at = '0 s', duration = '{outage}' }}]\n\
         body = [{{ name = 'agent', do = [{{ tool = 'wait', time = '1 s' }}, \
         {{ count = 10, loop = [{{ call = 'first', output = 0 }}] }}] }}]"
    );
    with_two_models(&text, &[&["model.first.fallback=second"], overrides].concat())
}

#[test]
fn an_open_breaker_sends_calls_straight_to_the_fallback() {
    assert_metrics(&during_outage("60 s", &[]), &[(TaskLatencyMax, 11.0 + 10.0 * 0.05), (Fallbacks, 1.0)]);
    let summary = during_outage("60 s", &["model.first.breaker={ consecutive_failures = 3 }"]);
    assert_metrics(&summary, &[(TaskLatencyMax, 11.0 + 3.0 * 0.05), (Fallbacks, 1.0)]);
}

#[test]
fn a_breaker_stays_open_for_its_cooldown_although_the_model_is_back() {
    assert_eq!(answered(&during_outage("2 s", &[])), [9, 1]);
    let breaker = "model.first.breaker={ consecutive_failures = 1, cooldown = '5 s' }";
    assert_eq!(answered(&during_outage("2 s", &[breaker])), [5, 5]);
}
