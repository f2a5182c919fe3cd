//! Validates posts and the inboxes that hold them.

use std::collections::BTreeSet;
use std::num::NonZeroU32;

use ceiling_core::quantities::listed;
use ceiling_model::swarm::{InboxConfig, Post, Receivers};

use super::Context;
use super::bodies::path_of;
use crate::file::body::ActionFile;

/// The values of `to` that name no role.
const RECEIVERS: [(&str, Receivers); 4] = [
    ("all", Receivers::All),
    ("one", Receivers::One),
    ("next", Receivers::Next),
    ("sender", Receivers::Sender),
];

/// Builds the action at `path`, which posts to the body `name`.
pub(super) fn post(context: &mut Context<'_>, path: &str, file: &ActionFile, name: &str) -> Option<Post> {
    let scenario = context.file;
    let bodies: Vec<&str> = scenario.body.iter().map(|body| body.name.as_str()).collect();
    let roles: Vec<&str> = scenario.role.iter().map(|role| role.name.as_str()).collect();
    let tokens = context.optional(path, "tokens", file.tokens.as_ref());
    let body = context.index_of("body", &bodies, name, &format!("{path}.post"))?;
    let (written, of_body) =
        (file.to.as_deref().unwrap_or("all"), scenario.body[usize::from(body)].role.as_deref());
    let index = |name: &str| roles.iter().position(|role| *role == name).map(|index| index as u16);
    if let Some((_, to)) = RECEIVERS.into_iter().find(|(word, _)| *word == written) {
        return Some(Post { body, role: of_body.and_then(index), to, tokens });
    }
    let at = format!("{path}.to");
    if index(written).is_none() {
        let names: Vec<&str> = RECEIVERS.iter().map(|(word, _)| *word).chain(roles.iter().copied()).collect();
        context.reject(
            at,
            format!("`{written}` names no receivers"),
            format!("use {}", listed(&names, "or")),
        );
    } else if let Some(role) = of_body.filter(|role| *role != written) {
        let message = format!("only agents of the role `{role}` run the body `{name}`");
        context.reject(at, message, format!("post to a body that `{written}` can run, or remove `to`"));
    }
    Some(Post { body, role: index(written), to: Receivers::All, tokens })
}

/// Validates the `[inbox]` table, and what the turns do.
pub(super) fn inbox(context: &mut Context<'_>) -> InboxConfig {
    let file = context.file.inbox.unwrap_or_default();
    if context.file.inbox.is_some() && context.file.posts().next().is_none() {
        let help =
            "add an action such as `{ post = \"reply\", to = \"all\" }` to a `[[body]]`, or remove the table";
        context.reject("inbox", "`[inbox]` has no effect: no body posts", help);
    }
    if file.when_full.is_some() && file.capacity.is_none() {
        let message = "`when_full` has no effect: without `capacity`, an inbox is never full";
        context.reject("inbox.when_full", message, "set `capacity`, or remove this key");
    }
    check_spawns(context);
    InboxConfig {
        delivery: file.delivery,
        capacity: file.capacity,
        when_full: file.when_full.unwrap_or_default(),
        turn_count_max: file.max_turns.map(NonZeroU32::get),
        batches_requests: context.file.workload.backlog.is_none()
            && !context.findings.is_written("workload.workflow"),
    }
}

/// Reports subagents that a turn would start through the coordination strategy, which does not know of turns.
fn check_spawns(context: &mut Context<'_>) {
    let file = context.file;
    let index_of = |name: Option<&String>| file.body.iter().position(|body| Some(&body.name) == name);
    let mut pending: Vec<usize> = file.posts().filter_map(|action| index_of(action.post.as_ref())).collect();
    let mut seen = BTreeSet::new();
    while let Some(index) = pending.pop() {
        let body = &file.body[index];
        if !seen.insert(index) {
            continue;
        }
        pending.extend(body.all_actions().filter_map(|action| index_of(action.spawn.as_ref())));
        let is_coordinated = |action: &ActionFile| action.coordinated_spawn().is_some();
        if let Some(path) = path_of(&format!("body[{index}].do"), &body.actions, &is_coordinated) {
            let message = "a turn that a post causes cannot start subagents on other agents";
            context.reject(path, message, "set `in_process = true`, or wake other agents with `post`");
        }
    }
}
