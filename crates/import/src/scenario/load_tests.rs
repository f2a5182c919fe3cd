//! Writes the scenario of a tested server. It replays requests of one call each.

use std::fmt::Write;

use ceiling_core::random::mixed;
use ceiling_model::internal::RECORDED_COLUMNS;
use ceiling_study::analysis::Estimate;

use super::{Parameter, Writer};
use crate::common::{duration, listed, quoted};
use crate::limits::hosted::TestFit;
use crate::limits::load_tests::Limit;
use crate::read::record::{FAILURE_RATIO_MIN, Lengths};
use crate::requests::load::Arrivals;
use crate::summary::GENERATED;
use crate::system::TestedServer;
use crate::system::replay::ASSUMED_AGENT_COUNT;

/// A run with open arrivals measures at least this many requests.
const REQUEST_COUNT: f64 = 3_000.0;
/// A run measures this many cycles of a closed-loop user.
const CYCLE_COUNT: f64 = 200.0;

impl Writer<'_> {
    /// Writes the scenario, and returns its table.
    pub(crate) fn tested_server(&mut self, server: &TestedServer, source: &str) -> String {
        let (system, seconds) = (self.system, &self.system.samples[0].seconds);
        self.line(format!("{GENERATED} from {source}.\n"));
        self.tested_load(seconds.mean_s());
        let how = match &server.limit {
            Some(limit) if limit.is_by_rejections => "response time of the answers at the lowest load",
            Some(_) => {
                "response time at the lowest load, scaled so that the slots give the measured throughput"
            }
            None => "response time of the answers at the highest load, including queueing in the server",
        };
        self.line(match server.fitted() {
            Some(_) => "[recording]\n# The requests have the tokens of the heaviest test.",
            None => "[recording]\n# The requests are interpolated between the quantiles of the test.",
        });
        let mean = Estimate { mean: seconds.mean_s(), half_width: None, count: server.answer_count };
        // Programs know the response time by this key.
        self.comment("workload.task.solve", mean, "s", how);
        self.line(format!("file = {}\npeak_calls = {}", quoted(self.table_name), server.peak_call_count));
        let load = system.scenario_rate_hz().or(system.agent_counts().last().copied().map(f64::from));
        self.line(format!("load = {}", ceiling_numbers::rounded(load.unwrap_or(1.0), 4)));
        if system.is_open() {
            self.line(format!("assumed_agents = {ASSUMED_AGENT_COUNT}"));
        }
        for doubt in &server.doubts {
            self.line(format!("\n[[recording.caveat]]\ntext = {}\noverestimates = true", quoted(doubt)));
        }
        // The warning about failures is the last.
        if server.unexplained_failure_ratio >= FAILURE_RATIO_MIN {
            self.line("has_failures = true");
        }
        match &server.limit {
            Some(limit) => self.server_limit(limit),
            None if server.fitted().is_some() => (),
            None => self.assume(
                "the server's response time does not depend on load",
                "import a light test together with one that saturates the server",
            ),
        }
        let model = server.fitted().map_or("server", |fitted| &fitted.name);
        self.line(format!("\n[[model]]\nname = {}", quoted(model)));
        let mut rows: Vec<(f64, Lengths)> =
            seconds.values().iter().map(|one| (*one, Lengths::default())).collect();
        match &server.hosted {
            TestFit::Fitted(fitted, calls) => {
                self.fitted_server(fitted);
                rows = calls.iter().map(|call| (fitted.idle_latency_s(*call), *call)).collect();
            }
            TestFit::TooFewLoads(tool, lengths) => self.assume(
                "the server neither batches calls nor has a KV cache; fitting those needs tests at three loads",
                tool.command("1 8 32", lengths.input, lengths.output),
            ),
            TestFit::Inapplicable => (),
        }
        self.line("\n[[topology]]\nname = \"recorded\"\ncoordination.independent = {}");
        table(model, &rows)
    }

    fn tested_load(&mut self, response_s: f64) {
        let system = self.system;
        let noun = if system.is_open() { "much load" } else { "many users" };
        self.line(format!("question = \"How {noun} can this system support, and what is the bottleneck?\""));
        let (cycle_s, measured_s) = match &system.arrivals {
            Arrivals::Closed { think, client_counts, .. } => {
                self.line(format!("# The numbers of users. The tests have {}.", listed(client_counts)));
                let cycle_s = response_s + think.mean_s();
                (cycle_s, CYCLE_COUNT * cycle_s)
            }
            Arrivals::Open { rate_hz, .. } => {
                self.line("# As many agents as the load needs. Any other value is a number of workers.");
                (response_s, (REQUEST_COUNT / rate_hz.mean).max(CYCLE_COUNT * response_s))
            }
        };
        let warm_up_s = (10.0 * cycle_s).clamp(0.01, 1e7);
        self.line(format!(
            "agents = {:?}\nreplicates = 10\nduration = {}\nwarm_up = {}\n",
            system.compared_counts(),
            quoted(&duration(warm_up_s + measured_s.clamp(1.0, 1e8))),
            quoted(&duration(warm_up_s))
        ));
        match &system.arrivals {
            Arrivals::Closed { think, how, .. } => {
                let (key, mean) = ("workload.arrivals.closed.think".to_owned(), think.mean_s());
                let (count, how) = (system.work_count, (*how).to_owned());
                self.line(format!(
                    "[workload.arrivals.closed]\n# {how}\nthink = {}\n",
                    quoted(&duration(mean))
                ));
                self.parameters.push(Parameter { key, mean, half_width: None, unit: "s", count, how });
            }
            Arrivals::Open { rate_hz, .. } => {
                self.line("[workload.arrivals.poisson]");
                self.comment("workload.arrivals.rate", *rate_hz, "1/s", "rate of the heaviest test");
                let hz = rate_hz.mean.max(1e-6);
                self.line(format!("rate = {}\n", quoted(&system.rate_unit(hz).format(hz))));
                self.assume(
                    "requests arrive at random (Poisson), even if the generator has spaced them evenly",
                    "import a log of real arrivals",
                );
            }
        }
    }

    fn server_limit(&mut self, limit: &Limit) {
        let &Limit { slot_count, slot_count_max, request_count, .. } = limit;
        if slot_count_max > slot_count {
            let text = format!(
                "The rejections fit {slot_count} to {slot_count_max} slots, and the scenario has the fewest. A test \
                 with more rejections narrows this range."
            );
            self.line(format!("\n[[recording.caveat]]\ntext = {}", quoted(&text)));
            self.assume(
                format!("the server has {slot_count} slots; its rejections also fit up to {slot_count_max}"),
                "import a heavier test, or look up the server's limit",
            );
        }
        let how = if limit.is_by_rejections {
            self.assume(
                "a concurrency limit caused the rejections, and not a quota; in the scenario, the excess waits",
                "look up the server's limits",
            );
            "inferred from the requests in service while others were rejected"
        } else {
            "inferred from the throughput at the highest load"
        };
        if limit.lacks_light_load {
            self.assume(
                "no request waited at the lowest load; otherwise the server has fewer and faster slots",
                "import a test with a single user too",
            );
        }
        if !limit.is_confirmed && limit.is_weak {
            let text = "The capacity is the highest measured throughput, but the server may not have been \
                        saturated. A heavier test shows whether it reaches more.";
            self.line(format!("\n[[recording.caveat]]\ntext = {}", quoted(text)));
        }
        if !limit.is_confirmed {
            self.assume(
                "the highest measured throughput is the capacity; a server that batches requests may reach more",
                "import a heavier test too, and see whether the throughput rises",
            );
        }
        self.line("\n[provider]");
        let slots = Estimate { mean: slot_count.into(), half_width: None, count: request_count };
        self.comment("provider.concurrency", slots, "1", how);
        self.line(format!("concurrency = {slot_count}"));
    }
}

/// Formats durations and their tokens as a table of recorded requests, in a fixed random order.
fn table(model: &str, rows: &[(f64, Lengths)]) -> String {
    let mut order: Vec<usize> = (0..rows.len()).collect();
    order.sort_by_key(|index| mixed(1, *index as u64));
    let mut text = RECORDED_COLUMNS.join(",");
    for (number, index) in (1_u32..).zip(order) {
        let (seconds, Lengths { input, cached, output }) = rows[index];
        let count = |tokens: f64| if tokens < 0.5 { String::new() } else { tokens.round().to_string() };
        let field = |column: &str| match column {
            "request" | "session" => number.to_string(),
            "span" => "1".to_owned(),
            "kind" => "model".to_owned(),
            "name" => model.to_owned(),
            "duration_s" => format!("{seconds:.6}"),
            "input_tokens" => count(input.round() - cached.round()),
            "cache_read_tokens" => count(cached),
            "output_tokens" => count(output),
            _ => String::new(),
        };
        let _ = write!(text, "\n{}", RECORDED_COLUMNS.map(field).join(","));
    }
    text + "\n"
}
