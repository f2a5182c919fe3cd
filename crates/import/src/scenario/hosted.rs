//! Writes a fitted server into the scenario.

use super::{Writer, exactly};
use crate::common::{duration, quoted};
use crate::limits::hosted::FittedServer;

impl Writer<'_> {
    /// Writes the `[model.server]` table of the model that was written last.
    pub(super) fn fitted_server(&mut self, server: &FittedServer) {
        let (config, known) = (server.fit.config, server.known);
        let write = |writer: &mut Self, key: &str, mean: f64, unit: &'static str, how: &str| {
            let estimate = exactly(mean, if how == "given" { 0 } else { server.call_count });
            writer.parameter(&format!("model.{}.server.{key}", server.name), estimate, unit, how);
            let value = if unit == "s" { quoted(&duration(mean)) } else { mean.to_string() };
            writer.line(format!("{key} = {value}"));
        };
        self.line(format!("[model.server]\nreplicas = {}", config.replica_count));
        for (key, value, given) in [
            ("kv_tokens", config.kv_tokens, known.kv_tokens),
            ("max_running", config.running_max, known.running_max),
        ] {
            let how = given.map_or("inferred from the calls that ran while others waited", |_| "given");
            value.into_iter().for_each(|value| write(self, key, value.into(), "1", how));
        }
        self.line("# These durations were fitted together. They trade off, and are no physical constants.");
        let source = |is_fitted| if is_fitted { "fitted" } else { "*assumed*: the data do not determine it" };
        let timing = config.timing;
        for (key, seconds, how) in [
            ("step", timing.step_s.max(1e-9), "fitted"),
            ("step_per_sqrt_call", timing.batch_s, "fitted"),
            ("step_per_1k_context", 1e3 * timing.context_s, source(server.fit.determines_context)),
            ("prefill_per_1k_tokens", 1e3 * timing.prefill_s, source(server.fit.determines_prefill)),
            ("delay", timing.delay_s, "fitted"),
        ] {
            write(self, key, if seconds < 0.5e-9 { 0.0 } else { seconds }, "s", how);
        }
        self.line(format!("measured_calls = {}", server.measured_calls()));
        self.flag("prefill_is_guessed", !server.fit.determines_prefill);
        self.line("");
        if known.replica_count.is_none() {
            let what = format!("`{}` has one replica", server.name);
            self.assume(what, "import again with `--set server.replicas=N`");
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
