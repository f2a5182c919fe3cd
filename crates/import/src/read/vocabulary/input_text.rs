//! Finds what a user has asked in the input of a span. The text is used only to measure repetition.
//!
//! System prompts, earlier turns and the keys of JSON are excluded, because they would make all requests look similar.

use serde_json::{Map, Value};

use super::attributes::Attributes;
use crate::read::fields::field;
use crate::read::repair::json_of;

const ATTRIBUTES: [&str; 9] = [
    "ai.prompt",
    "user_prompt",
    "input.value",
    "gen_ai.input.messages",
    "traceloop.entity.input",
    "mlflow.spanInputs",
    "langfuse.observation.input",
    "pydantic_ai.all_messages",
    "gen_ai.prompt",
];
/// The prefix and the infix of messages that are flattened into numbered attributes.
const NUMBERED: [(&str, &str); 2] = [("llm.input_messages", ".message"), ("gen_ai.prompt", "")];
/// What instrumentations write in place of a hidden input.
const PLACEHOLDERS: [&str; 4] = ["__REDACTED__", "[REDACTED]", "<redacted>", "null"];
/// The keys whose values are not the problem: those that describe a message, say who asks, or hold the context.
const IGNORED_KEYS: &[&str] = &[
    "role",
    "type",
    "timestamp",
    "metadata",
    "config",
    "tags",
    "lc",
    "request_id",
    "run_id",
    "trace_id",
    "thread_id",
    "session_id",
    "conversation_id",
    "user_id",
    "instructions",
    "system",
    "system_prompt",
    "tools",
    "history",
    "chat_history",
];
/// The starts of structured text. If it is not valid JSON, it is truncated or a Python literal.
const STRUCTURED: [&str; 6] = ["{\"", "{'", "[{", "[[", "[\"", "['"];

pub(super) fn span_text(own: Option<&Value>, attributes: &Attributes<'_>) -> Option<String> {
    match attributes.get(&ATTRIBUTES) {
        Some(input) => value_text(&input),
        None => own.and_then(value_text).or_else(|| numbered(attributes)),
    }
}

/// The text of the last message from the user in `input`, or else all its text.
pub(super) fn value_text(input: &Value) -> Option<String> {
    let encoded = input.as_str().filter(|text| text.starts_with(['[', '{']));
    let parsed: Option<Value> = encoded.and_then(|text| json_of(text.as_bytes()).ok());
    if parsed.is_none() && encoded.is_some_and(|text| STRUCTURED.iter().any(|start| text.starts_with(start)))
    {
        return None;
    }
    let input = parsed.as_ref().unwrap_or(input);
    let mut text = String::new();
    append_text(last_from_user(input).unwrap_or(input), &mut text);
    Some(text).filter(|text| !PLACEHOLDERS.iter().any(|hidden| text.trim().eq_ignore_ascii_case(hidden)))
}

fn numbered(attributes: &Attributes<'_>) -> Option<String> {
    let of_user = |(prefix, infix): &(&str, &str)| {
        let part = |index: usize, key: &str| attributes.get(&[&format!("{prefix}.{index}{infix}.{key}")]);
        let roles = (0..).map_while(|index| Some((index, part(index, "role")?)));
        value_text(&*part(roles.filter(|(_, role)| is_user(role)).last()?.0, "content")?)
    };
    if !attributes.has_prefix(&NUMBERED.map(|(prefix, _)| prefix)) {
        return None;
    }
    NUMBERED.iter().find_map(of_user)
}

fn is_user(role: &Value) -> bool {
    matches!(role.as_str(), Some("user" | "human"))
}

fn last_from_user(value: &Value) -> Option<&Value> {
    match value {
        Value::Array(list) => match &list[..] {
            [role, content] if is_user(role) => Some(content),
            _ => list.iter().rev().find_map(last_from_user),
        },
        Value::Object(map) if ["role", "type"].iter().any(|key| map.get(*key).is_some_and(is_user)) => {
            field(value, &["content", "parts", "data.content", "text"])
                .filter(|content| !is_tool_result(content))
        }
        Value::Object(map) => contents(map).rev().find_map(last_from_user),
        _ => None,
    }
}

/// Some providers return the results of tools in messages from the user.
fn is_tool_result(content: &Value) -> bool {
    matches!(content[0]["type"].as_str(), Some("tool_result" | "tool_call_response"))
}

fn contents(map: &Map<String, Value>) -> impl DoubleEndedIterator<Item = &Value> {
    map.iter().filter(|(key, _)| !IGNORED_KEYS.contains(&key.as_str())).map(|(_, value)| value)
}

fn append_text(value: &Value, text: &mut String) {
    match value {
        // Python writes an object as its address, such as `<app.Agent object at 0x7f…>`.
        Value::String(own) if own.starts_with('<') && own.contains(" object at 0x") => (),
        Value::String(own) => text.extend([own, " "]),
        Value::Number(number) => *text += &format!("{number} "),
        Value::Array(list) => list.iter().for_each(|inner| append_text(inner, text)),
        Value::Object(map) => contents(map).for_each(|inner| append_text(inner, text)),
        Value::Bool(_) | Value::Null => (),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn text(attributes: &Value) -> Option<String> {
        span_text(None, &Attributes::read(Some(attributes))).map(|text| text.trim().to_owned())
    }

    #[test]
    fn the_question_is_found_in_each_layout() {
        let chat = json!([{ "role": "system", "content": "Be brief" }, { "role": "user", "content": "why" }]);
        let parts = json!([{ "role": "user", "parts": [{ "type": "text", "content": "why" }] }]);
        let graph = json!({ "messages": [{ "type": "human", "data": { "content": "why", "id": "7" } }] });
        for attributes in [
            json!({ "input.value": "why" }),
            json!({ "input.value": chat.to_string() }),
            json!({ "input.value": r#"{"input": "why", "chat_history": [{"role": "user", "content": "hi"}]}"# }),
            json!({ "input.value": r#"{"instructions": "Be brief", "input": "why"}"# }),
            json!({ "gen_ai.input.messages": parts.to_string() }),
            json!({ "input.value": graph.to_string() }),
            json!({ "input.value": r#"{"messages": [["user", "why"]]}"# }),
            json!({ "traceloop.entity.input": r#"{"inputs": {"question": "why", "thread_id": 3}}"# }),
            json!({ "gen_ai.prompt.0.role": "system", "gen_ai.prompt.1.role": "user", "gen_ai.prompt.1.content": "why" }),
        ] {
            assert_eq!(text(&attributes).as_deref(), Some("why"), "{attributes}");
        }
    }

    #[test]
    fn a_hidden_or_truncated_input_is_no_input() {
        assert_eq!(text(&json!({ "input.value": r#"[{"role": "system", "content": "Be br"# })), None);
        assert_eq!(
            text(&json!({ "input.value": r#"{"args": ["<app.Agent object at 0x7f>"]}"# })).as_deref(),
            Some("")
        );
        assert_eq!(text(&json!({ "input.value": "__REDACTED__" })), None);
        assert_eq!(text(&json!({ "gen_ai.operation.name": "chat" })), None);
    }
}
