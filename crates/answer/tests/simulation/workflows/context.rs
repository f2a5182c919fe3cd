//! The cost of getting the context of earlier steps to a later step, calculated by hand.

use ceiling_core::metrics::MetricKey;

use super::assert_close;
use crate::sweep::{Sweep, load};

/// Returns a chain of three 1 s steps, each at its own agent. The last two need the context of all earlier steps.
fn chain(mode: &str) -> String {
    let role = |name: &str| format!("[[role]]\nname = {name:?}\ncount = 1\n");
    let step = |name: &str, rest: &str| {
        format!("[[workload.workflow.step]]\nname = {name:?}\nrole = {name:?}\nsolve = \"1 s\"\n{rest}\n")
    };
    let look_back = format!("look_back = {mode:?}");
    role("a")
        + &role("b")
        + &role("c")
        + &step("a", "")
        + &step("b", &format!("after = [\"a\"]\n{look_back}"))
        + &step("c", &format!("after = [\"b\"]\n{look_back}"))
}

/// Runs the chain with arrivals so rare that workflows hardly ever overlap.
fn simulate(mode: &str, topology: &str) -> Sweep {
    let head = "replicates = 1\nagents = [3]\nduration = \"100000 s\"\nwarm_up = \"0 s\"\n\
        agent = { send = \"2 ms\", handle = \"1 ms\" }\nworkload.arrivals.poisson.rate = \"0.01 /s\"\n";
    let text = format!("{head}{}[[topology]]\nname = \"one\"\n{topology}\n", chain(mode));
    Sweep::of_text(&text, &["workload.workflow.context_bytes=1000 B"])
}

const WIRE: &str = "transport = { latency = \"100 ms\" }\n";

/// The coordination latency without `look_back`: the client's message (101 ms), two hand-offs (103 ms each) and the
/// answer (102 ms).
const HAND_OFFS_S: f64 = 0.101 + 2.0 * 0.103 + 0.102;

#[test]
fn parallel_look_back_waits_for_the_last_reply() {
    let sweep = simulate("parallel", &format!("{WIRE}coordination.peer = {{}}"));
    let mean = |metric| sweep.mean("one", 3, metric);
    // `b` queries `a`, which takes 206 ms: send 2, network 100, handle and reply 3, network 100, handle 1. `c` sends
    // its second query 2 ms after the first, so that reply arrives last.
    assert_close(mean(MetricKey::TaskLatencyP50), 3.0 + HAND_OFFS_S + 0.206 + 0.208);
    assert_close(mean(MetricKey::Messages), 4.0 + 2.0 * 3.0);
}

#[test]
fn serial_look_back_waits_for_each_reply_in_turn() {
    let sweep = simulate("serial", &format!("{WIRE}coordination.peer = {{}}"));
    // `c` queries `a` and then `b`. The job that handles the first reply sends the second query.
    let of_c = 0.002 + 0.100 + 0.003 + 0.100 + (0.001 + 0.002) + 0.100 + 0.003 + 0.100 + 0.001;
    assert_close(sweep.mean("one", 3, MetricKey::TaskLatencyP50), 3.0 + HAND_OFFS_S + 0.206 + of_c);
}

#[test]
fn carried_context_grows_with_each_step() {
    let wire = "transport = { latency = \"100 ms\", bandwidth = \"1 MB/s\" }\n";
    let peer =
        "context = \"carried\"\ncoordination.peer = { hand_off_bytes = \"500 B\", final_bytes = \"500 B\" }";
    let sweep = simulate("parallel", &format!("{wire}{peer}"));
    // The network transmits 1 byte per µs: 500 bytes from the client, 1,500 from `a`, 2,500 from `b` and 500 to the
    // client.
    assert_close(sweep.mean("one", 3, MetricKey::WireMean), 0.4 + 1e-6 * (500.0 + 1_500.0 + 2_500.0 + 500.0));
    assert_close(sweep.mean("one", 3, MetricKey::Messages), 4.0);
}

#[test]
fn independent_agents_get_context_without_messages() {
    let sweep = simulate("serial", "transport = { latency = \"100 ms\" }\ncoordination.independent = {}");
    assert_close(sweep.mean("one", 3, MetricKey::Messages), 0.0);
    let text = format!(
        "agents = [3]\nduration = \"9 s\"\n{}[[topology]]\nname = \"one\"\ncontext = \"carried\"\n\
         coordination.independent = {{}}\n",
        chain("serial")
    );
    let Err(report) = load(&text, &[]) else { panic!("`independent` should reject a carried context") };
    assert!(report.contains("`independent` does not support the context `carried`"), "{report}");
}
