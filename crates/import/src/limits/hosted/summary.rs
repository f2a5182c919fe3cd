//! Describes a fitted server for the report, with the load test that would settle what is unknown.

use ceiling_numbers::rounded;
use ceiling_serving::fit::{Summary, forecast_factor};
use ceiling_serving::{Arrival, replay};

use super::FittedServer;
use super::evidence::{arrival, spread};
use crate::read::record::{Lengths, Tool};

/// A test of the prefill cost has prompts of at least this length.
const PROMPT_TOKENS_MIN: f64 = 8_000.0;
/// The length up to which `LONG_FACTOR` applies.
const LONG_TOKENS_MAX: f64 = 32_000.0;
/// The multiples of the measured concurrency that the report forecasts, up to `CLIENT_COUNT_MAX` clients.
const FORECAST_FACTORS: [f64; 3] = [2.0, 4.0, 8.0];
const CLIENT_COUNT_MAX: f64 = 10_000.0;
/// A test of the prefill cost has answers of at least this length.
const OUTPUT_TOKENS_MIN: f64 = 100.0;
/// A test of the cost of long contexts has prompts of this many times the measured length.
const LONG_FACTOR: f64 = 4.0;
/// Even beyond `LONG_TOKENS_MAX`, they have this many times that length.
const LONG_FACTOR_MIN: f64 = 1.5;
/// The calls of each client in a forecast.
const ROUND_COUNT: u64 = 20;
/// The first round that is measured, after the clients have started.
const STEADY_FROM_ROUND: usize = 5;
/// The round at which the measurement ends, before the clients finish.
const STEADY_UNTIL_ROUND: usize = 15;

impl Tool {
    /// A shell command that runs a test of uncached calls at each of the `concurrencies`. Each has a seed of its own,
    /// because a server would have cached the prompts of an earlier one.
    pub(crate) fn command(self, concurrencies: &str, input_tokens: f64, output_tokens: f64) -> String {
        let input = input_tokens.round();
        let output = output_tokens.round();
        let count = "$((20 + 8 * n))";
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
        let name = &self.name;
        let error_pct = 100.0 * self.fit.error_ratio;
        let mut text = format!(
            "Fitted the self-hosted model `{name}` to {} calls, with up to {} at once per replica. It typically misses \
             their times by {error_pct:.1} %.\n",
            self.call_count,
            self.measured_calls()
        );
        let Lengths { input, output, .. } = self.lengths;
        let longest = self.input_tokens_max;
        if !self.fit.determines_prefill {
            let command =
                self.tool.command("1 4 16", input.max(PROMPT_TOKENS_MIN), output.max(OUTPUT_TOKENS_MIN));
            text += &format!(
                "Warning: the data do not determine the prefill cost, as when prompts were cached, so a collapse cannot be forecast. Run this load \
                 test with uncached prompts as long as your real ones, and import it:\n  {command}\n"
            );
        }
        if !self.fit.determines_context {
            let command = self.tool.command(
                "1 4 16",
                (LONG_FACTOR * longest).min(LONG_TOKENS_MAX).max(LONG_FACTOR_MIN * longest),
                output,
            );
            text += &format!(
                "Warning: the data do not determine how contexts slow the decoding, so the scenario may decode longer ones \
                 too fast. To forecast those, also import this test:\n  {command}\n"
            );
        }
        if self.fit.config.kv_tokens.is_none() {
            text += "Warning: the size of the KV cache is unknown, so it never fills in the scenario. Look it up in the server's log (vLLM: \"GPU KV cache \
                     size\"; llama.cpp: `n_ctx`), and import again with `--set server.kv_tokens=N`.\n";
        }
        text
    }

    /// The rows of a table with the latency of closed loops beyond the measured load.
    pub(crate) fn forecasts(&self) -> Vec<Vec<String>> {
        let config = &self.fit.config;
        let measured = self.measured_call_count * f64::from(config.replica_count);
        let row = |factor: f64| {
            let clients = (factor * measured).round().max(factor);
            let client_count = (clients <= CLIENT_COUNT_MAX).then_some(clients as usize)?;
            let calls = (0..ROUND_COUNT * client_count as u64).map(|index| spread(self.lengths, index));
            let arrivals: Vec<Arrival> = calls.map(|lengths| arrival(0.0, lengths)).collect();
            if !arrivals.iter().all(|call| config.fits(call.prompt.tokens, call.output_tokens)) {
                return None;
            }
            let replayed = replay(config, &arrivals, &[client_count as u32], 1);
            let steady = STEADY_FROM_ROUND * client_count..STEADY_UNTIL_ROUND * client_count;
            let latency_s = Summary::of(&arrivals[steady.clone()], &replayed[steady]).latency_s?;
            let text = |ratio: f64| format!("{} s", rounded(ratio * latency_s, 3));
            let lower = text(1.0 / forecast_factor(factor));
            let mean = text(1.0);
            let upper = text(forecast_factor(factor));
            Some(vec![client_count.to_string(), mean, format!("{lower} to {upper}")])
        };
        FORECAST_FACTORS.into_iter().filter_map(row).collect()
    }

    /// The latency of a lone call.
    pub(crate) fn idle_latency_s(&self, lengths: Lengths) -> f64 {
        self.fit.config.timing.closed_latency_s(1.0, lengths.input - lengths.cached, lengths.output)
    }

    pub(crate) fn measured_calls(&self) -> f64 {
        rounded(self.measured_call_count, 3).max(1.0)
    }
}
