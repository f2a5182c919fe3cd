//! Words each thing that an answer does not know, and what would settle it.

use ceiling_answer::answer::{Gap, LoadTest, Narrowing, OpenQuotas, Unreached};
use ceiling_numbers::{counted, rough_percent, rounded};
use ceiling_scenario::TableColumn;
use ceiling_search::judge::{Extrapolation, NeedSubject, StoredCaveat, StoredHeading};
use serde::Serialize;

use crate::notation::Notation;
use crate::phrases::{ASSUMED_RETRIES, STATE_RETRIES, integer, sentence_case};
use crate::terms::Terms;
use crate::{basis, forecast, notes, scaling_table};

/// A [`Gap`] in words.
#[derive(Clone, Debug, Serialize)]
pub struct OpenQuestion {
    /// What is unknown.
    pub what: String,
    /// What would settle it.
    pub measure: String,
}

impl OpenQuestion {
    /// Words a gap as two sentences.
    pub fn sentences(gap: &Gap, terms: &Terms) -> OpenQuestion {
        let OpenQuestion { what, measure } = OpenQuestion::clauses(gap, terms);
        let [what, measure] =
            [what, measure].map(|clause| sentence_case(&clause.replace(char::is_control, " ")) + ".");
        OpenQuestion { what, measure }
    }

    /// Words a gap as two clauses.
    #[expect(clippy::too_many_lines, reason = "one arm for each kind of gap")]
    pub fn clauses(gap: &Gap, terms: &Terms) -> OpenQuestion {
        match gap {
            Gap::Peak => question(
                "the position of the peak is approximate, and real servers have collapsed with fewer sessions than such a model predicts",
                "confirm it with a load test of whole sessions",
            ),
            Gap::GuessedPrefill { server } => question(
                format!(
                    "the prefill cost of {server} is a guess, so it is unknown whether and where throughput collapses"
                ),
                "import a load test with uncached prompts",
            ),
            Gap::UnsizedKvCache { server } => question(
                format!(
                    "the KV cache of {server} has no size, so the scenario cannot collapse and may be too optimistic"
                ),
                "set `model.server.kv_tokens` to the \"GPU KV cache size\" or the `n_ctx` in the server's log",
            ),
            Gap::ExtrapolatedServer { distance } => {
                question(extrapolation(*distance), "import a heavier load test too")
            }
            Gap::ChanceMatches { threshold, outcome_count, ratio } => question(
                format!(
                    "at `knowledge.threshold` = {threshold}, unrelated problems match by chance (one of {} outcomes with \
                     probability {}), and such a reuse does not count as wrong",
                    integer(*outcome_count),
                    rough_percent(*ratio)
                ),
                "raise the threshold, or use `[workload.queries]`",
            ),
            Gap::UncheckedThreshold { cosine, checked: [lowest, highest] } => question(
                format!("reuse at `knowledge.threshold` = {cosine} is an extrapolation"),
                format!("use a cosine from {lowest} to {highest}, at which the queries follow real ones"),
            ),
            Gap::Imported { caveat } => imported(caveat),
            Gap::UnlimitedModels { peak_call_count } => question(
                format!(
                    "this assumes that the models have no limit, which the recording shows only up to {} at once",
                    counted(peak_call_count, "call")
                ),
                "set `provider.concurrency`, `provider.requests_per_minute` or `provider.tokens_per_minute`",
            ),
            Gap::UnpricedCache { model } => question(
                "the cost is too high if cached tokens are cheaper",
                format!("set `prices_per_million.cache_read` for the model `{model}`"),
            ),
            Gap::NoKnownLimit { peak_call_count } => question(
                format!(
                    "no limit of the models is known; the recording has up to {} at once",
                    counted(peak_call_count, "call")
                ),
                "look up the provider's limits, and pass them with `--set provider.concurrency=N`, \
                 `provider.requests_per_minute` or `provider.tokens_per_minute`",
            ),
            Gap::NoLimitSeen => {
                question("the recording shows no limit", "record the system at a higher load")
            }
            Gap::BeyondRecording { factor } => question(
                format!(
                    "the target is {} the recorded load, and a limit that the recording did not reach is not visible",
                    times(*factor)
                ),
                "look up the remaining limits of your provider, pools and workers, or record a load closer to the target",
            ),
            Gap::Unreached { unreached } => question(shortfall(unreached), way_to_reach(unreached)),
            Gap::MockedProvider { quotas } => question(
                format!(
                    "the probe's mock has no quota, so it cannot show if your provider allows {}",
                    open_quotas(*quotas).as_deref().unwrap_or("that load")
                ),
                "state its quota with `--set provider.requests_per_minute=N` and `--set provider.tokens_per_minute=N`, \
                 or pass `--no-other-limits` if it has none",
            ),
            Gap::UnexplainedFailures { ratio } => question(
                format!(
                    "{} of the requests of a load test failed, and the scenario has no limit that explains it",
                    rough_percent(*ratio)
                ),
                "repeat the load test at a load at which the requests succeed",
            ),
            Gap::MissedBacktest { errors } => {
                let missed =
                    errors.iter().map(|(metric, error)| format!("{metric} by {:+.0} %", 100.0 * error));
                question(
                    format!("the backtest misses the recorded {}", missed.collect::<Vec<_>>().join("; ")),
                    "record the system again, for longer and at a steady load",
                )
            }
            Gap::AssumedRetries => question(ASSUMED_RETRIES, STATE_RETRIES),
            Gap::Batches => question(
                "the work arrives in batches, and the mean utilization does not show how long they take",
                "set a requirement on the latency, such as `--require \"p99 latency < 1 h\"`",
            ),
            Gap::AssumedCount { agent_count } => question(
                format!(
                    "today's system is assumed to have {}, the first value of `agents`",
                    terms.count(*agent_count)
                ),
                "pass today's number with `--agents N`",
            ),
            Gap::AssumedValues { defaults } => question(
                format!("the ceiling rests on the default of {}", basis::keys_of(defaults)),
                "measure those values in your system, and set them",
            ),
            Gap::ExtrapolatedCpu => question(
                "the CPU time in `[[measured]]` is only extrapolated to the target",
                "measure it nearer to that load",
            ),
            Gap::TooClose { remedy } => question(
                "within the margin of error, the target may be on either side of the ceiling",
                narrowing(*remedy),
            ),
            Gap::Cost { cause } => notes::cost::missing(cause),
            Gap::ChangedSystem => question(
                "the changes to the scenario have no effect, because the measurements do not show what limits the system",
                "measure the changed system",
            ),
            Gap::NoRow { user_count } => question(
                "no row has the target load",
                format!("run a load test with {}", counted(user_count, "user")),
            ),
            Gap::NoUtilization { column } => question(
                "the table has no utilization, so the plan asks whether more users add throughput",
                by_column(*column),
            ),
            Gap::NoColumn { limit, column } => question(
                format!("the requirement \"{}\" has no column", crate::phrases::limit_label(limit)),
                by_column(*column),
            ),
        }
    }
}

/// A gap as a warning.
pub fn warning(gap: &Gap, terms: &Terms) -> String {
    let OpenQuestion { what, measure } = OpenQuestion::clauses(gap, terms);
    format!("Warning: {what}. {}.", sentence_case(&measure))
}

/// The sentence that recommends the measurement.
pub fn next_step(gap: &Gap, terms: &Terms) -> String {
    let measure = OpenQuestion::sentences(gap, terms).measure;
    // The remedy of an import is stored with a capital letter.
    let mut rest = measure.chars();
    let first: String = rest.next().into_iter().flat_map(char::to_lowercase).collect();
    format!("What would help most: {first}{}", rest.as_str())
}

/// Such as `410 calls and 300,000 tokens a minute`. Returns `None` if no quota is open.
pub fn open_quotas(quotas: OpenQuotas) -> Option<String> {
    let amounts = [(quotas.call_count, "calls"), (quotas.token_count, "tokens")];
    let amounts: Vec<String> = amounts
        .into_iter()
        .filter_map(|(count, noun)| Some(format!("{} {noun}", integer(rounded(count?.ceil(), 3)))))
        .collect();
    (!amounts.is_empty()).then(|| format!("{} a minute", amounts.join(" and ")))
}

/// Formats a factor: `1.2 ×`.
pub fn times(factor: f64) -> String {
    format!("{} ×", integer(rounded(factor, 3)))
}

pub(crate) fn question(what: impl Into<String>, measure: impl Into<String>) -> OpenQuestion {
    OpenQuestion { what: what.into(), measure: measure.into() }
}

fn imported(StoredCaveat { heading, what, remedy }: &StoredCaveat) -> OpenQuestion {
    let start = if *heading == StoredHeading::Assumed { "Assumed: " } else { "" };
    question(
        format!("{start}{what}"),
        remedy.as_deref().unwrap_or("check the import's warnings about its input"),
    )
}

fn extrapolation(Extrapolation { load_ratio, factor }: Extrapolation) -> String {
    format!(
        "at this load a server has {} times the most calls at once with which it was measured, so its latency may be {} \
         lower to {} higher (90 % interval)",
        Notation::Plain.number(load_ratio, 2),
        Notation::Percent.number(1.0 - 1.0 / factor, 2),
        Notation::Percent.number(factor - 1.0, 2)
    )
}

fn shortfall(Unreached { need, wanted_count, has_one_model, has_no_limit, .. }: &Unreached) -> String {
    let wanted = forecast::amount_of(need, *wanted_count, *has_one_model);
    let seen = match need.reached.floor() {
        0.0 => "the recording does not show that".to_owned(),
        count if *has_no_limit && need.subject == NeedSubject::Requests => {
            format!("it was seen to sustain only {count}")
        }
        count => format!("it was seen to handle only {}", integer(count)),
    };
    let start = if *has_no_limit { "no limit seen: " } else { "" };
    format!("{start}to keep a margin, the system must handle {wanted} at once, but {seen}")
}

fn way_to_reach(unreached: &Unreached) -> String {
    let test = match unreached.test {
        LoadTest::ProbeAtRate(hz) => probe(&format!("--rate {}", rounded(hz, 3))),
        LoadTest::ProbeWithUsers(count) => probe(&format!("--users {count}")),
        LoadTest::AfterProbe(count) => {
            format!("a probe with {count} clients has not shown more, so record the real system at that load")
        }
        LoadTest::Recording => "record or test the system at that load".to_owned(),
    };
    let check = match (unreached.has_no_limit, unreached.states_all_limits) {
        (true, true) => {
            "state a limit with `--workers`, `--pool` or `--set provider.concurrency=N`, without which `--no-other-limits` has no effect"
        }
        (true, false) => "state a limit with `--workers`, `--pool` or `--set provider.concurrency=N`",
        (false, _) => "pass `--no-other-limits` if the known limits are all",
    };
    format!("{test}, or {check}")
}

fn probe(target: &str) -> String {
    format!(
        "run `ceiling probe RECORDING {target} --url URL -- APPLICATION` against a mock model, and plan with both files"
    )
}

fn narrowing(remedy: Narrowing) -> String {
    match remedy {
        Narrowing::LoadTest => "run a load test at the target".to_owned(),
        Narrowing::Recording(count) => {
            format!("record {} requests, which halves the margin", integer(count as f64))
        }
        Narrowing::Runs => "narrow the margin with a longer `duration` or more `replicates`".to_owned(),
    }
}

fn by_column(column: TableColumn) -> String {
    let example = match column {
        TableColumn::Throughput => "throughput >= 10 /s".to_owned(),
        TableColumn::Makespan => "backlog done < 1 h".to_owned(),
        _ => format!("{} < 5 s", scaling_table::label(column)),
    };
    format!("state a requirement on a column, such as `--require \"{example}\"`")
}
