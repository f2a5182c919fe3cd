//! Measures the server CPU time and client latency of publishing, delivering and looking up outcomes.
//!
//! `benches/transports/run` starts the servers. One client sends one request at a time over loopback, so there is no
//! queueing, and the server's CPU time divided by the number of requests is the cost per request. A delivery goes to a
//! client that is already waiting, and its CPU time excludes that of the publish.

mod server;
mod store;

use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use ceiling_outcome::Policy;
use transports::{Result, Transport, connect};

use crate::server::Server;
use crate::store::{context, fill, packet};

/// The numbers of stored outcomes at which look-ups are measured.
const SIZES: [u64; 3] = [1_000, 10_000, 262_144];
const ROUND_COUNT: usize = 5;
const ROUND: Duration = Duration::from_secs(2);

/// The cost of one operation in a round, in microseconds.
struct Cost {
    cpu: f64,
    median: f64,
    p99: f64,
}

/// Measures `operation`, which returns its own latency, for `ROUND_COUNT` rounds.
fn measure(server: &Server, mut operation: impl FnMut() -> Result<Duration>) -> Result<Vec<Cost>> {
    (0..ROUND_COUNT).map(|_| round(server, &mut operation)).collect()
}

#[expect(clippy::disallowed_methods, reason = "a benchmark reads the wall clock")]
fn round(server: &Server, operation: &mut impl FnMut() -> Result<Duration>) -> Result<Cost> {
    let (begun_at, cpu_before) = (Instant::now(), server.cpu()?);
    let mut times = Vec::new();
    while begun_at.elapsed() < ROUND {
        times.push(operation()?);
    }
    let cpu = (server.cpu()? - cpu_before).as_secs_f64() * 1e6 / times.len() as f64;
    times.sort_unstable();
    let [median, p99] = [50, 99].map(|percent| times[times.len() * percent / 100].as_secs_f64() * 1e6);
    Ok(Cost { cpu, median, p99 })
}

#[expect(clippy::disallowed_methods, reason = "a benchmark reads the wall clock")]
fn timed(operation: impl FnOnce() -> Result<()>) -> Result<Duration> {
    let begun_at = Instant::now();
    operation()?;
    Ok(begun_at.elapsed())
}

/// Returns one metric for all rounds, in ascending order.
fn sorted(costs: &[Cost], metric: fn(&Cost) -> f64) -> Vec<f64> {
    let mut values: Vec<f64> = costs.iter().map(metric).collect();
    values.sort_by(f64::total_cmp);
    values
}

/// Prints the median of each metric over the rounds, and the range of the CPU time.
fn print(name: &str, outcome_count: u64, costs: &[Cost]) {
    let cpu = sorted(costs, |cost| cost.cpu);
    let range = format!("{:.1} to {:.1}", cpu[0], cpu[cpu.len() - 1]);
    let metrics: [fn(&Cost) -> f64; 3] = [|cost| cost.cpu, |cost| cost.median, |cost| cost.p99];
    let [cpu, median, p99] = metrics.map(|metric| sorted(costs, metric)[ROUND_COUNT / 2]);
    println!("{name:<9} {outcome_count:>9} {cpu:>10.1} {range:>20} {median:>10.0} {p99:>10.0}");
}

/// Measures look-ups of problems that the server has stored.
fn measure_look_up(server: &Server, transport: &mut dyn Transport, outcome_count: u64) -> Result<()> {
    let (mut asked_count, mut found_count) = (0, 0);
    let costs = measure(server, || {
        let text = context(asked_count * 7_919 % outcome_count);
        asked_count += 1;
        timed(|| {
            let found = transport.look_up(&text, &Policy::default())?;
            found_count += u64::from(!found.is_empty());
            Ok(())
        })
    })?;
    print("look-up", outcome_count, &costs);
    println!("{:>19} found {:.1} %", "", 100.0 * found_count as f64 / asked_count as f64);
    Ok(())
}

/// Measures publishing new outcomes, first with no reader and then with a reader that waits for each one.
fn measure_publish_and_delivery(server: &Server, url: &str, transport: &mut dyn Transport) -> Result<()> {
    let outcome_count = SIZES[SIZES.len() - 1];
    let mut packets = (outcome_count..).map(packet);
    let mut next = || packets.next().ok_or("ran out of problems to publish")?;
    let costs = measure(server, || {
        let packet = next()?;
        timed(|| transport.publish(&packet))
    })?;
    print("publish", outcome_count, &costs);
    let publish = sorted(&costs, |cost| cost.cpu)[ROUND_COUNT / 2];

    let deliveries = deliveries(connect(url)?)?;
    let mut costs = measure(server, || {
        let packet = next()?;
        timed(|| {
            transport.publish(&packet)?;
            Ok(deliveries.recv()?)
        })
    })?;
    costs.iter_mut().for_each(|cost| cost.cpu -= publish);
    print("delivery", outcome_count, &costs);
    Ok(())
}

/// Returns a channel that gets one message for each new outcome that `reader` receives, until the reader fails.
fn deliveries(mut reader: Box<dyn Transport>) -> Result<mpsc::Receiver<()>> {
    while !reader.receive(Duration::ZERO)?.is_empty() {}
    let (received, deliveries) = mpsc::channel();
    thread::spawn(move || {
        while let Ok(packets) = reader.receive(Duration::from_secs(1)) {
            for _ in packets {
                if received.send(()).is_err() {
                    return;
                }
            }
        }
    });
    Ok(deliveries)
}

fn main() -> Result<()> {
    let server = Server::from_environment()?;
    let url = std::env::var("OUTCOMES_URL")?;
    let mut transport = connect(&url)?;
    println!("\n{}{}", server.version()?, store::extension(&url)?);
    let [name, outcomes, cpu, range, median, p99] = ["µs", "outcomes", "server CPU", "", "median", "p99"];
    println!("{name:<9} {outcomes:>9} {cpu:>10} {range:>20} {median:>10} {p99:>10}");
    let mut filled_count = 0;
    for size in SIZES {
        transport = fill(&url, filled_count..size)?;
        filled_count = size;
        measure_look_up(&server, transport.as_mut(), size)?;
    }
    measure_publish_and_delivery(&server, &url, transport.as_mut())
}
