//! The plain names of limits. Result files have the names of the resources, such as `provider (calls)`.

use ceiling_core::metrics::{OwnQuota, ResourceId, ResourceLoad, Server, ServerLimit};
use ceiling_numbers::RateUnit;
use ceiling_wording::phrases;
use ceiling_wording::terms::Terms;

use crate::survey::Survey;

/// Whether the agents are the workers of a recorded system.
fn has_workers(survey: &Survey<'_>) -> bool {
    survey.runner.scenario().recording.is_some() && !survey.runner.is_closed()
}

/// The `label` of a resource's limit or size, in the words of the surveyed system.
pub(crate) fn in_system(survey: &Survey<'_>, resource: &ResourceLoad, label: String) -> String {
    if is_of_all_agents(resource) && has_workers(survey) { "workers".to_owned() } else { label }
}

pub(crate) fn is_of_all_agents(resource: &ResourceLoad) -> bool {
    matches!(resource.id, ResourceId::Agents(None) | ResourceId::Workers)
}

/// The name of a resource's limit: `calls at once`, `tokens per minute of large`.
pub(crate) fn of_limit(resource: &ResourceLoad) -> String {
    match &resource.id {
        ResourceId::Server(server, ServerLimit::Calls) => of_server("calls at once", "to", server),
        ResourceId::Server(server, ServerLimit::Slots) => of_server("batch slots", "of", server),
        ResourceId::Server(server, limit) => of_server(limit.label(), "of", server),
        ResourceId::Quota(server, OwnQuota::Budget) => of_server("daily budget", "of", server),
        ResourceId::Quota(server, quota) if quota.is_daily() => of_server(quota.label(), "of", server),
        ResourceId::Quota(server, quota) => of_server(&format!("{} per minute", quota.label()), "of", server),
        ResourceId::Agents(Some(role)) => format!("{role} agents"),
        ResourceId::Gate(name) => format!("staff of {name}"),
        ResourceId::Record(name) => format!("record {name}"),
        _ => phrases::resource(resource),
    }
}

/// The provider needs no name.
fn of_server(limit: &str, preposition: &str, server: &Server) -> String {
    match server {
        Server::Provider => limit.to_owned(),
        Server::Model(name) => format!("{limit} {preposition} {name}"),
    }
}

/// The name of the number that `key` sets for a resource: `calls at once`, `cores of the hub`.
pub(crate) fn of_size(resource: &ResourceLoad, key: &str) -> String {
    let station = resource.id.to_string().replace('_', " ");
    match (key.rsplit('.').next().unwrap_or(key), &resource.id) {
        ("agents", _) => "agents".to_owned(),
        ("cores", _) if resource.instance.is_some() => format!("cores per {station}"),
        (name, _) if name.ends_with("cores") && resource.instance.is_none() => {
            format!("cores of the {station}")
        }
        ("partitions", _) => "partitions".to_owned(),
        ("max_in_progress", _) => "requests in progress".to_owned(),
        ("max_sessions", _) => "sessions at once".to_owned(),
        (_, ResourceId::Pool { name, .. }) => format!("units of {name}"),
        ("replicas", ResourceId::Server(Server::Model(name), _)) => format!("replicas of {name}"),
        _ => of_limit(resource),
    }
}

/// The terms of a plan, in which limits have their plain names.
pub(crate) fn terms(survey: &Survey<'_>) -> Terms {
    let name_of = if has_workers(survey) { of_limit_with_workers } else { of_limit };
    let rate_unit = RateUnit::for_throughputs([survey.offered_hz(survey.target)].into_iter());
    // Those names do not mention a provider.
    Terms {
        name_of,
        rate_unit,
        has_requests: true,
        has_provider: false,
        ..Terms::of(survey.runner.scenario())
    }
}

fn of_limit_with_workers(resource: &ResourceLoad) -> String {
    if is_of_all_agents(resource) { "workers".to_owned() } else { of_limit(resource) }
}

#[cfg(test)]
mod tests {
    use ceiling_core::metrics::ResourceKind as Kind;

    use super::*;

    #[test]
    fn limits_have_plain_names() {
        let model = |name: &str| Server::Model(name.to_owned());
        for (kind, id, expected) in [
            (Kind::ProviderCalls, ResourceId::Server(Server::Provider, ServerLimit::Calls), "calls at once"),
            (
                Kind::ProviderRequests,
                ResourceId::Quota(Server::Provider, OwnQuota::Requests),
                "requests per minute",
            ),
            (
                Kind::ProviderCalls,
                ResourceId::Server(model("big (v2)"), ServerLimit::Calls),
                "calls at once to big (v2)",
            ),
            (
                Kind::ProviderTokens,
                ResourceId::Quota(model("big"), OwnQuota::InputTokens),
                "input tokens per minute of big",
            ),
            (
                Kind::ProviderTokens,
                ResourceId::Quota(model("big"), OwnQuota::TokensPerDay),
                "tokens per day of big",
            ),
            (Kind::ProviderCalls, ResourceId::Server(model("big"), ServerLimit::KvCache), "KV cache of big"),
            (Kind::ProviderTokens, ResourceId::SharedQuota("team (eu)".to_owned()), "quota team (eu)"),
            (Kind::Agents, ResourceId::Agents(Some("reviewer".to_owned())), "reviewer agents"),
            (Kind::Held, ResourceId::pool("record (main)"), "record (main)"),
            (Kind::Coordinator, ResourceId::Coordinator("hub".to_owned()), "hub CPU"),
        ] {
            assert_eq!(of_limit(&ResourceLoad::new(kind, id, 0.5)), expected);
        }
    }
}
