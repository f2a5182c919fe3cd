//! Transports, measured: what an outcome costs the server, and how long a client waits.
//!
//! `benches/transports/run` starts the servers. One client asks at a time, over loopback: so nothing waits for anything else,
//! and the processor time of the server divided by the count of requests is what one request takes there. A delivery is
//! to a client that waits for it; what its publish takes is subtracted.

mod server;
mod store;

use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use ceiling_outcome::Policy;
use transports::{Result, Transport, connect};

use crate::server::Server;
use crate::store::{context, fill, packet};

/// How many outcomes the server has as it is asked.
const SIZES: [u64; 3] = [1_000, 10_000, 262_144];
const ROUND_COUNT: usize = 5;
const ROUND: Duration = Duration::from_secs(2);

/// What one operation took in one round, in microseconds.
struct Cost {
    cpu: f64,
    median: f64,
    p99: f64,
}

/// Repeats an operation that tells how long it took, in all rounds.
fn measured(server: &Server, mut operation: impl FnMut() -> Result<Duration>) -> Result<Vec<Cost>> {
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

/// One figure of all rounds, from the lowest to the highest.
fn sorted(costs: &[Cost], figure: fn(&Cost) -> f64) -> Vec<f64> {
    let mut figures: Vec<f64> = costs.iter().map(figure).collect();
    figures.sort_by(f64::total_cmp);
    figures
}

/// The middle of the rounds, and between what the processor time was.
fn print(name: &str, outcome_count: u64, costs: &[Cost]) {
    let cpu = sorted(costs, |cost| cost.cpu);
    let range = format!("{:.1} to {:.1}", cpu[0], cpu[cpu.len() - 1]);
    let figures: [fn(&Cost) -> f64; 3] = [|cost| cost.cpu, |cost| cost.median, |cost| cost.p99];
    let [cpu, median, p99] = figures.map(|figure| sorted(costs, figure)[ROUND_COUNT / 2]);
    println!("{name:<9} {outcome_count:>9} {cpu:>10.1} {range:>20} {median:>10.0} {p99:>10.0}");
}

/// Asks for problems that are known.
fn measure_look_up(server: &Server, transport: &mut dyn Transport, outcome_count: u64) -> Result<()> {
    let (mut asked_count, mut found_count) = (0, 0);
    let costs = measured(server, || {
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

/// Publishes further outcomes: first to nobody, and then to a reader that waits for each.
fn measure_publish_and_delivery(server: &Server, url: &str, transport: &mut dyn Transport) -> Result<()> {
    let outcome_count = SIZES[SIZES.len() - 1];
    let mut packets = (outcome_count..).map(packet);
    let mut next = || packets.next().ok_or("there is always another problem")?;
    let costs = measured(server, || {
        let packet = next()?;
        timed(|| transport.publish(&packet))
    })?;
    print("publish", outcome_count, &costs);
    let publish = sorted(&costs, |cost| cost.cpu)[ROUND_COUNT / 2];

    let deliveries = deliveries(connect(url)?)?;
    let mut costs = measured(server, || {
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

/// Tells of every outcome that a reader receives from now on, until it fails.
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
