//! Writes a fitted server into the scenario and the report, with the load test that would settle what is unknown.

use ceiling_numbers::rounded;
use ceiling_serving::fit::{Summary, forecast_factor};
use ceiling_serving::{Arrival, replay};

use super::FittedServer;
use super::evidence::{arrival, spread};
use crate::formatting::{duration, quoted};
use crate::generation::{Lengths, Tool};
use crate::scenario_text::{Parameter, Writer};

/// A test of the prefill cost has prompts of at least this length.
const PROMPT_TOKENS_MIN: f64 = 8_000.0;
/// A test of the cost of long contexts has four times the measured prompts, up to this length.
const LONG_TOKENS_MAX: f64 = 32_000.0;
/// The multiples of the measured concurrency that the report forecasts, up to `CLIENT_COUNT_MAX` clients.
const FORECAST_FACTORS: [f64; 3] = [2.0, 4.0, 8.0];
const CLIENT_COUNT_MAX: f64 = 10_000.0;

impl Tool {
    /// A shell command that runs a test of uncached calls at each of the `concurrencies`. Each has a seed of its own,
    /// because a server would have cached the prompts of an earlier one.
    pub(crate) fn command(self, concurrencies: &str, input_tokens: f64, output_tokens: f64) -> String {
        let (input, output, count) = (input_tokens.round(), output_tokens.round(), "$((20 + 8 * n))");
        let run = match self {
            Tool::Vllm => format!(
                "vllm bench serve --base-url URL --model MODEL --dataset-name random --random-input-len {input} \
                 --random-output-len {output} --ignore-eos --max-concurrency $n --num-prompts {count} --seed $RANDOM \
                 --percentile-metrics ttft,tpot,e2el --save-result --save-detailed"
            ),
            Tool::GuideLlm => format!(
                "guidellm run --backend kind=openai_http,target=URL,model=MODEL --profile kind=concurrent,streams=$n \
                 --data kind=synthetic_text,prompt_tokens={input},output_tokens={output} --constraint \
                 kind=max_requests,count={count} --seed kind=static,value=$RANDOM --output kind=json,path=uncached_$n.json"
            ),
            Tool::AiPerf => format!(
                "aiperf profile -m MODEL --url URL --endpoint-type chat --streaming --concurrency $n --isl {input} --osl \
                 {output} --extra-inputs ignore_eos:true --request-count {count} --num-dataset-entries {count} \
                 --random-seed $RANDOM --artifact-dir uncached_$n"
            ),
        };
        format!("for n in {concurrencies}; do {run}; done")
    }
}

impl FittedServer {
    /// The first lines of the report: the quality of the fit, and what it leaves unknown.
    pub(crate) fn headline(&self) -> String {
        let (name, error_pct) = (&self.name, 100.0 * self.fit.error_ratio);
        let mut text = format!(
            "Fitted the self-hosted model `{name}` to {} calls, with up to {} at once per replica. It typically misses \
             their times by {error_pct:.1} %.\n",
            self.call_count,
            self.measured_calls()
        );
        if !self.fit.determines_prefill {
            text += &format!(
                "Warning: the data do not determine the prefill cost, as when prompts were cached, so a collapse cannot be forecast. Run this load \
                 test with uncached prompts as long as your real ones, and import it:\n  {}\n",
                self.tool.command(
                    "1 4 16",
                    self.lengths.input.max(PROMPT_TOKENS_MIN),
                    self.lengths.output.max(100.0)
                )
            );
        }
        if !self.fit.determines_context {
            text += &format!(
                "Warning: the data do not determine how contexts slow the decoding, so the scenario may decode longer ones \
                 too fast. To forecast those, also import this test:\n  {}\n",
                self.tool.command(
                    "1 4 16",
                    (4.0 * self.input_tokens_max).min(LONG_TOKENS_MAX).max(1.5 * self.input_tokens_max),
                    self.lengths.output
                )
            );
        }
        if self.fit.config.kv_tokens.is_none() {
            text += "Warning: the size of the KV cache is unknown, so the scenario cannot collapse. Look up \"GPU KV cache \
                     size\" in the server's log, and import again with `--set server.kv_tokens=N`.\n";
        }
        text
    }

    /// The rows of a table with the latency of closed loops beyond the measured load. The first is the heading.
    pub(crate) fn forecasts(&self) -> Vec<Vec<String>> {
        let measured = self.measured_call_count * f64::from(self.fit.config.replica_count);
        let row = |factor: f64| {
            let client_count = Some((factor * measured).round().max(factor))
                .filter(|count| *count <= CLIENT_COUNT_MAX)? as usize;
            let arrivals: Vec<Arrival> = (0..20 * client_count as u64)
                .map(|index| arrival(0.0, spread(self.lengths, index)))
                .collect();
            arrivals
                .iter()
                .all(|call| self.fit.config.fits(call.prompt.tokens, call.output_tokens))
                .then_some(())?;
            let (replayed, steady) = (
                replay(&self.fit.config, &arrivals, Some(client_count as u32), 1),
                5 * client_count..15 * client_count,
            );
            let latency_s = Summary::of(&arrivals[steady.clone()], &replayed[steady]).latency_s?;
            let [lower, mean, upper] = [1.0 / forecast_factor(factor), 1.0, forecast_factor(factor)]
                .map(|ratio| format!("{} s", rounded(ratio * latency_s, 3)));
            Some(vec![client_count.to_string(), mean, format!("{lower} to {upper}")])
        };
        let heading = ["calls at once", "forecast latency", "90 % interval"].map(str::to_owned).to_vec();
        std::iter::once(heading).chain(FORECAST_FACTORS.into_iter().filter_map(row)).collect()
    }

    /// The latency of a lone call.
    pub(crate) fn idle_latency_s(&self, lengths: Lengths) -> f64 {
        self.fit.config.timing.closed_latency_s(1.0, lengths.input - lengths.cached, lengths.output)
    }

    fn measured_calls(&self) -> f64 {
        rounded(self.measured_call_count, 3).max(1.0)
    }
}

impl Writer<'_> {
    /// Writes the `[model.server]` table of the model that was written last.
    pub(crate) fn fitted_server(&mut self, server: &FittedServer) {
        let (config, known) = (server.fit.config, server.known);
        let mut parameter = |key: &str, mean: f64, unit, how: &str| {
            let (key, how) = (format!("model.{}.server.{key}", server.name), how.to_owned());
            let count = if how == "given" { 0 } else { server.call_count };
            self.parameters.push(Parameter { key, mean, half_width: None, unit, count, how });
        };
        let mut lines = vec![format!("\n[model.server]\nreplicas = {}", config.replica_count)];
        for (key, value, given) in [
            ("kv_tokens", config.kv_tokens, known.kv_tokens),
            ("max_running", config.running_max, known.running_max),
        ] {
            let Some(value) = value else { continue };
            parameter(
                key,
                value.into(),
                "1",
                if given.is_some() {
                    "given"
                } else {
                    "inferred from the calls that ran while others waited"
                },
            );
            lines.push(format!("{key} = {value}"));
        }
        lines.push(
            "# These durations were fitted together. They trade off, and are no physical constants."
                .to_owned(),
        );
        let source = |is_fitted| if is_fitted { "fitted" } else { "*assumed*: the data do not determine it" };
        let timing = config.timing;
        for (key, seconds, how) in [
            ("step", timing.step_s.max(1e-9), "fitted"),
            ("step_per_sqrt_call", timing.batch_s, "fitted"),
            ("step_per_1k_context", 1e3 * timing.context_s, source(server.fit.determines_context)),
            ("prefill_per_1k_tokens", 1e3 * timing.prefill_s, source(server.fit.determines_prefill)),
            ("delay", timing.delay_s, "fitted"),
        ] {
            let seconds = if seconds < 0.5e-9 { 0.0 } else { seconds };
            parameter(key, seconds, "s", how);
            lines.push(format!("{key} = {}", quoted(&duration(seconds))));
        }
        lines.push(format!("measured_calls = {}", server.measured_calls()));
        lines.extend((!server.fit.determines_prefill).then(|| "prefill_is_guessed = true".to_owned()));
        self.line(lines.join("\n"));
        if known.replica_count.is_none() {
            self.assume(
                format!("`{}` has one replica", server.name),
                "import again with `--set server.replicas=N`",
            );
        }
        if config.kv_tokens != known.kv_tokens || config.running_max != known.running_max {
            self.assume(
                "the waits were for the inferred limit; a limit on calls and one on memory look alike at one length",
                "import again with `--set server.kv_tokens=N` and `--set server.max_running=N`",
            );
        }
        self.assume(
            "no prompt was cached unless the input says so, and longer prompts cost as much per token",
            "test with fresh random prompts at two lengths, one as long as your real ones",
        );
    }
}
