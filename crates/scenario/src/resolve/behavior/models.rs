//! Validates the models, and gives each its server and quotas.

use std::num::NonZeroU32;

use ceiling_core::kernel::SimDuration;
use ceiling_core::metrics::{ByToken, Server};
use ceiling_core::quantities::{Number, Share};
use ceiling_core::random::{Distribution, Sampler};
use ceiling_core::stations::{PoolSize, Timetable};
use ceiling_model::swarm::{
    CacheConfig, Counted, MONEY_UNITS, ModelConfig, Models, PROVIDER, PoolConfig, ServerConfig,
};
use ceiling_model::workload::TokenConfig;

use super::{Context, hosting, quotas, routes};
use crate::file::ScenarioFile;
use crate::file::body::BodyFile;
use crate::file::model::{ModelFile, TokenPricesFile};
use crate::presets::{Preset, Presets};
use crate::resolve::pools::WrittenPool;
use crate::resolve::provider::unlimited;
use crate::resolve::workload::token_config;

/// The largest price of a million tokens.
const PRICE_MAX: f64 = 1e9;
const RETRY_AFTER: Distribution<SimDuration> = Distribution::Constant(SimDuration::from_ms(1_000));
const REJECTION_TIME: SimDuration = SimDuration::from_ms(50);
const CACHE_LIFETIME: SimDuration = SimDuration::from_ms(300_000);

/// Builds the models. Returns `Some(None)` if the scenario needs none besides its `[provider]`, and `None` if an error
/// prevents them.
pub(super) fn models(context: &mut Context<'_>, provider: Option<&Models>) -> Option<Option<Models>> {
    let file = context.file;
    if !file.has_own_calls() && file.route.is_empty() && file.quota.is_empty() {
        return Some(None);
    }
    let names: Vec<&str> = file.model.iter().map(|model| model.name.as_str()).collect();
    let quota_names: Vec<&str> = file.quota.iter().map(|quota| quota.name.as_str()).collect();
    context.check_names("model", &names).and(context.check_names("quota", &quota_names))?;
    let shorthand = (provider.is_some() || names.is_empty()).then(|| shorthand(context, provider));
    let mut models = shorthand.clone().map_or_else(Models::default, |models| Models {
        list: Vec::new(),
        routes: Vec::new(),
        ..models
    });
    let first_shared = models.quotas.len() as u16;
    for (index, quota) in file.quota.iter().enumerate() {
        models.quotas.push(quotas::shared(context, index, quota));
    }
    for (index, written) in file.model.iter().enumerate() {
        let path = format!("model[{index}]");
        let mut model = model(context, &path, written);
        let shared = shorthand.as_ref().map(|one| &one.list[0]);
        if written.shares_provider(file) && shared.is_some() {
            check_server_keys(context, &path, written);
            model.timeout = model.timeout.or_else(|| models.default_timeout.clone());
        } else {
            model.server = models.servers.len() as u16;
            let mut own = server(context, &path, written, model.timeout.is_some());
            // In a recording, the provider's concurrency also limits each self-hosted model that has no limit of its own.
            let of_provider = provider.and_then(|provider| provider.servers[0].concurrency);
            own.concurrency = own.concurrency.or(of_provider.filter(|_| written.is_capped_by_provider(file)));
            models.servers.push(own);
        }
        // For a recording, the provider's quotas count the calls of all models.
        let applies = |index: &&u16| {
            file.recording.is_some()
                || (written.shares_provider(file)
                    && !written.replaces(models.quotas[usize::from(**index)].counts))
        };
        model.quotas.extend(shared.iter().flat_map(|shared| &shared.quotas).filter(applies));
        for quota in quotas::own(context, &path, written) {
            model.quotas.push(models.quotas.len() as u16);
            models.quotas.push(quota);
        }
        for (index, name) in written.quotas.iter().enumerate() {
            let quota = context.index_of("quota", &quota_names, name, &format!("{path}.quotas[{index}]"));
            model.quotas.extend(
                quota.map(|quota| first_shared + quota).filter(|_| !written.quotas[..index].contains(name)),
            );
        }
        if model.prices.is_none()
            && model.quotas.iter().any(|one| models.quotas[usize::from(*one)].counts == Counted::Cost)
        {
            context.reject(
                path,
                "a budget requires prices",
                "set `prices_per_million = { input = 3, output = 15 }`",
            );
        }
        models.list.push(model);
    }
    models
        .list
        .extend(shorthand.filter(|one| is_shorthand_called(context, one)).map(|mut one| one.list.remove(0)));
    routes::add_routes(context, &mut models)?;
    Some(Some(models))
}

/// The one list of a scenario: its `named` models, or else that of `[provider]`, with the prices of the workload.
pub(super) fn all(file: &ScenarioFile, named: Option<Models>, provider: Option<&Models>) -> Models {
    let default_prices = default_prices(file).map(|prices| {
        let input = prices.input.get();
        ByToken { input, cache_write: input, cache_read: input, output: prices.output.get() }
    });
    Models { default_prices, ..named.or_else(|| provider.cloned()).unwrap_or_default() }
}

/// The model that `[provider]` stands for. Without that table, it has no limits.
fn shorthand(context: &mut Context<'_>, provider: Option<&Models>) -> Models {
    let retry_after = context.sampler(PROVIDER, "retry_after", &RETRY_AFTER);
    let mut models = provider.cloned().unwrap_or_else(|| unlimited(retry_after));
    models.list[0].latency = token_config(&context.file.workload.tokens);
    models.list[0].prices = prices(context, "workload.prices", default_prices(context.file), [None, None]);
    models
}

/// Whether calls can go to the model that `[provider]` stands for. Reports a provider that has no effect.
fn is_shorthand_called(context: &mut Context<'_>, shorthand: &Models) -> bool {
    let file = context.file;
    let calls = file.body.iter().flat_map(BodyFile::all_actions).filter_map(|action| action.call.as_ref());
    let fallbacks = file.model.iter().filter_map(|model| model.fallback.as_ref());
    let of_routes = file.route.iter().flat_map(|route| route.models.iter().chain(&route.fallback));
    let is_called =
        file.model.is_empty() || calls.chain(fallbacks).chain(of_routes).any(|name| name == PROVIDER);
    let counts_all = file.recording.is_some() && !shorthand.quotas.is_empty();
    if !is_called
        && !counts_all
        && !file.model.iter().any(|model| model.shares_provider(file) || model.is_capped_by_provider(file))
    {
        let message = "`[provider]` has no effect: every model has its own limits";
        context.reject(PROVIDER, message, "set the limit in a `[[model]]`, such as `model.NAME.concurrency`");
    }
    is_called
}

impl ModelFile {
    fn is_capped_by_provider(&self, scenario: &ScenarioFile) -> bool {
        self.server.is_some() && self.concurrency.is_none() && scenario.recording.is_some()
    }

    /// Whether the model sets the key of the provider's quota on `counts` itself.
    fn replaces(&self, counts: Counted) -> bool {
        if counts == Counted::Requests { self.requests_per_minute } else { self.tokens_per_minute }.is_some()
    }

    /// The keys that describe a server, each with whether the model sets it.
    fn server_keys(&self) -> [(&'static str, bool); 7] {
        [
            ("price_per_hour", self.price_per_hour.is_some()),
            ("scaling", self.scaling.is_some()),
            ("queue_capacity", self.queue_capacity.is_some()),
            ("slowdown", self.slowdown.is_some()),
            ("retry_after", self.retry_after.is_some()),
            ("failures", self.failures.is_some()),
            ("hangs", self.hangs.is_some()),
        ]
    }

    /// Whether the model is served by the scenario's `[provider]`. A quota of its own does not change that, unless the
    /// model also describes a server.
    pub(crate) fn shares_provider(&self, scenario: &ScenarioFile) -> bool {
        let rates = [
            self.requests_per_minute,
            self.tokens_per_minute,
            self.input_tokens_per_minute,
            self.output_tokens_per_minute,
            self.requests_per_day,
            self.tokens_per_day,
        ];
        let has_quota =
            rates.iter().any(Option::is_some) || self.budget_per_day.is_some() || !self.quotas.is_empty();
        let has_server = has_quota && self.server_keys().iter().any(|(_, is_set)| *is_set);
        scenario.provider.is_some() && !has_server && self.concurrency.is_none() && self.server.is_none()
    }
}

/// Reports the keys of a server in a model that `[provider]` serves.
fn check_server_keys(context: &mut Context<'_>, path: &str, file: &ModelFile) {
    for (key, _) in file.server_keys().into_iter().filter(|(_, is_set)| *is_set) {
        let message = format!(
            "`{key}` has no effect: `{}` has no `concurrency`, `server` or quota of its own, so `[provider]` serves it",
            file.name
        );
        context.reject(
            format!("{path}.{key}"),
            message,
            format!("move `{key}` to `[provider]`, or set `concurrency` in the model"),
        );
    }
}

/// Builds a model, without its server and quotas.
fn model(context: &mut Context<'_>, path: &str, file: &ModelFile) -> ModelConfig {
    check_name(context, path, file);
    if file.cache.is_some() && context.file.recording.is_some() {
        let message = "`cache` has no effect: the recorded requests have their own cached tokens";
        context.reject(
            format!("{path}.cache"),
            message,
            "remove `cache`, and set `prices_per_million.cache_read`",
        );
    } else if file.cache.is_some() && context.file.body.is_empty() {
        context.reject(
            format!("{path}.cache"),
            "`cache` has no effect: only the calls of a body use it",
            "add a `[[body]]`, or remove `cache`",
        );
    }
    if file.rejection_time.is_some_and(SimDuration::is_zero) {
        let message = "`rejection_time` must be above zero, or a client could retry without time advancing";
        context.reject(format!("{path}.rejection_time"), message, "use a duration such as \"50 ms\"");
    }
    let (defaults, rules) = (&context.file.workload.tokens, file.accounting.unwrap_or_default());
    let of_api = TokenConfig {
        base_s: file.time_to_first_token.unwrap_or(defaults.base).as_s(),
        per_output_s: file.time_per_output_token.unwrap_or(defaults.per_output).as_s(),
        per_input_s: file.time_per_input_token.unwrap_or(defaults.per_input).as_s(),
    };
    let latency = file.server.as_ref().map_or(of_api, hosting::idle_latency);
    let factor = file.latency_cv.filter(|cv| cv.get() > 0.0).zip(Number::new(1.0));
    let factor = factor.map(|(cv, mean)| Distribution::Lognormal { mean, cv });
    let written_prices = file.prices_per_million.or(default_prices(context.file));
    let cache = file.cache.unwrap_or_default();
    check_cache_prices(context, path, file, written_prices);
    let factors = [cache.read_price_factor, cache.write_price_factor];
    let route = context.file.route.iter().filter(|route| route.models.contains(&file.name));
    let timeout = file.timeout.as_ref().or(route.clone().find_map(|route| route.timeout.as_ref()));
    let breaker = file.breaker.or(route.clone().find_map(|route| route.breaker));
    let client = client_of(context.file, file);
    let timeout = context.optional(path, "timeout", timeout);
    if timeout.as_ref().is_some_and(Sampler::is_zero) {
        context.reject(
            format!("{path}.timeout"),
            "`timeout` must be above zero",
            "use a duration such as \"600 s\"",
        );
    }
    let serves_abandoned = rules.serves_abandoned_calls.unwrap_or(false);
    ModelConfig {
        name: file.name.clone(),
        server: 0,
        quotas: Vec::new(),
        accounting: rules.resolved(),
        latency,
        latency_factor: context.optional(path, "latency_cv", factor.as_ref()),
        max_tokens: file.max_tokens.map(NonZeroU32::get),
        prices: prices(context, &format!("{path}.prices_per_million"), written_prices, factors),
        cache: file.cache.map(|cache| CacheConfig {
            lifetime: cache.lifetime.unwrap_or(CACHE_LIFETIME),
            tokens_min: cache.min_tokens.unwrap_or(0),
        }),
        breaker: breaker.map(|breaker| routes::breaker(context, path, breaker, client)),
        timeout,
        silence_max: client.and_then(|client| client.stream_timeout),
        rejection_time: file.rejection_time.unwrap_or(REJECTION_TIME),
        bills_failures: rules.bills_failures.unwrap_or(false),
        finishes_abandoned: rules
            .finishes_abandoned_calls
            .unwrap_or(file.server.is_none() || serves_abandoned),
        serves_abandoned,
    }
}

fn check_name(context: &mut Context<'_>, path: &str, file: &ModelFile) {
    if file.name == PROVIDER {
        let message = "the name `provider` is reserved for the `[provider]` table";
        context.reject(format!("{path}.name"), message, "use another name");
    }
}

/// The client library of a model, or else that of its first route that has one.
fn client_of(scenario: &ScenarioFile, model: &ModelFile) -> Option<&'static Preset> {
    let mut routes = scenario.route.iter().filter(|route| route.models.contains(&model.name));
    let name = model.client.as_ref().or_else(|| routes.find_map(|route| route.client.as_ref()))?;
    Presets::all().client.iter().find(|preset| preset.name == *name)
}

/// Reports a cache whose prices are unknown.
fn check_cache_prices(
    context: &mut Context<'_>,
    path: &str,
    file: &ModelFile,
    prices: Option<TokenPricesFile>,
) {
    let Some(prices) = prices.filter(|_| context.file.recording.is_none() && file.server.is_none()) else {
        return;
    };
    let cache_path = format!("{path}.cache");
    let Some(cache) = file.cache else { return };
    if cache.read_price_factor.is_none() && prices.cache_read.is_none() {
        let help = "set `prices_per_million.cache_read`, or `cache.read_price_factor`";
        context.reject(&cache_path, "the price of cached tokens is missing", help);
    }
    // A preset has no factor if the price depends on the model.
    let is_unknown = cache.write_price_factor.is_none() && prices.cache_write.is_none();
    let preset = Presets::all().provider.iter().find(|preset| file.preset.as_ref() == Some(&preset.name));
    if let Some(preset) = preset.filter(|_| is_unknown) {
        context.reject(
            cache_path,
            format!("the price of cache writes is missing: with `{}`, it depends on the model", preset.name),
            "set `prices_per_million.cache_write`, or `cache.write_price_factor` (1 for the input price)",
        );
    }
}

fn default_prices(file: &ScenarioFile) -> Option<TokenPricesFile> {
    let prices = file.workload.prices?;
    let (input, output) = (prices.input_per_million, prices.output_per_million);
    Some(TokenPricesFile { input, output, cache_read: None, cache_write: None })
}

/// Converts prices to money units per token. The factors give the prices of cache reads and writes that are not set.
fn prices(
    context: &mut Context<'_>,
    path: &str,
    file: Option<TokenPricesFile>,
    [read_factor, write_factor]: [Option<Number>; 2],
) -> Option<ByToken<u64>> {
    let file = file?;
    let of_cache = |price: Option<Number>, factor: Option<Number>| {
        price.map_or(file.input.get() * factor.map_or(1.0, Number::get), Number::get)
    };
    let per_million = ByToken {
        input: file.input.get(),
        cache_write: of_cache(file.cache_write, write_factor),
        cache_read: of_cache(file.cache_read, read_factor),
        output: file.output.get(),
    };
    if per_million.values().iter().any(|price| *price > PRICE_MAX) {
        context.reject(path, "a price is too large", format!("use at most {PRICE_MAX:e} per million tokens"));
    }
    Some(per_million.map(|price| (price.min(PRICE_MAX) * MONEY_UNITS / 1e6).round() as u64))
}

fn server(context: &mut Context<'_>, path: &str, file: &ModelFile, has_timeout: bool) -> ServerConfig {
    let ratio = |share: Option<Share>| share.map_or(0.0, Share::get);
    let (slowdown, failure_ratio, hang_ratio) =
        (ratio(file.slowdown), ratio(file.failures), ratio(file.hangs));
    let retry_after = context.sampler(path, "retry_after", file.retry_after.as_ref().unwrap_or(&RETRY_AFTER));
    let concurrency = file.concurrency.as_ref().map(|count| count.get().min(u32::MAX - 1));
    let duration_ns = context.file.duration.map_or(0, SimDuration::as_ns);
    let mut check = |is_wrong: bool, key: &str, message: &str, help: &str| {
        if is_wrong {
            context.reject(format!("{path}.{key}"), message, help);
        }
    };
    let needs_limit = "set `concurrency`, or remove this key";
    let is_unlimited = concurrency.is_none();
    check(
        is_unlimited && file.queue_capacity.is_some(),
        "queue_capacity",
        "without `concurrency`, calls never wait",
        needs_limit,
    );
    check(is_unlimited && slowdown > 0.0, "slowdown", "`slowdown` requires `concurrency`", needs_limit);
    check(
        failure_ratio + hang_ratio > 1.0,
        "hangs",
        "`failures` and `hangs` add up to more than 100 %",
        "lower one of them",
    );
    check(
        hang_ratio > 0.0 && !has_timeout,
        "hangs",
        "`hangs` requires a timeout, or callers would wait forever",
        "set `timeout = \"600 s\"`",
    );
    check(
        retry_after.is_zero(),
        "retry_after",
        "`retry_after` must be above zero",
        "use a duration such as \"1 s\"",
    );
    check(
        u64::from(concurrency.unwrap_or(0)).checked_mul(duration_ns).is_none(),
        "concurrency",
        "the busy time counter would overflow",
        "reduce `concurrency` or `duration`: their product can be at most 584 years",
    );
    ServerConfig {
        id: Server::Model(file.name.clone()),
        concurrency,
        slowdown,
        queue_capacity: file.queue_capacity,
        retry_after,
        failure_ratio,
        hang_ratio,
        hosting: hosting::hosting(context, path, file),
        pool: pool(context, path, file),
    }
}

/// The machines of a model: its replicas, or else its slots.
fn pool(context: &mut Context<'_>, path: &str, file: &ModelFile) -> PoolConfig {
    let slots = file.concurrency.as_ref().map(PoolSize::timetable);
    if file.server.is_some() && slots.is_some_and(Timetable::varies) {
        let message = "with a `server`, `concurrency` cannot be a timetable";
        context.reject(format!("{path}.concurrency"), message, "move the timetable to `server.replicas`");
    }
    let sized = match &file.server {
        Some(server) => WrittenPool {
            slot_count: Some(server.max_running.map_or(1, NonZeroU32::get)),
            ..WrittenPool::sized(path, "server.replicas", Some(&server.replicas))
        },
        None => WrittenPool::sized(path, "concurrency", slots),
    };
    let has_queue = file.queue_capacity != Some(0);
    WrittenPool { scaling: file.scaling.as_ref(), price_per_hour: file.price_per_hour, has_queue, ..sized }
        .resolve(context.findings)
}
