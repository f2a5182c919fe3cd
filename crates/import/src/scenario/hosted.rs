//! Writes a fitted server into the scenario.

use super::{Parameter, Writer};
use crate::common::{duration, quoted};
use crate::limits::hosted::FittedServer;

impl Writer<'_> {
    /// Writes the `[model.server]` table of the model that was written last.
    pub(crate) fn fitted_server(&mut self, server: &FittedServer) {
        let (config, known) = (server.fit.config, server.known);
        let mut parameter = |key: &str, mean: f64, unit, how: &str| {
            let (key, how) = (format!("model.{}.server.{key}", server.name), how.to_owned());
            let count = if how == "given" { 0 } else { server.call_count };
            self.parameters.push(Parameter { key, mean, half_width: None, unit, count, how });
        };
        let mut lines = vec![format!("[model.server]\nreplicas = {}", config.replica_count)];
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
        self.line(lines.join("\n") + "\n");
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
