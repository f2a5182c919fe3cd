//! Judges a name by its words: whether all are of a known vocabulary, and whether a programmer may have written them.

/// A name with more words is a sentence.
const WORD_COUNT_MAX: usize = 4;
/// A longer text is of no vocabulary.
const KNOWN_BYTES_MAX: usize = 100;
/// The words that occur in requests, but hardly in the names of steps.
const SENTENCE_WORDS: &str = "i i'm me my mine we our us you your he his him she her they their the this that am is are \
    was were has have do does did can could not please hi hello hey dear thanks what where when who why how which about \
    mr mrs ms dr ich mein meine bitte der die das je mon ma mes le la les yo mi mis el los meu minha";
/// The families of public models. A number or a size alone does not show that a name is that of a model.
const FAMILIES: &str = "gpt chatgpt claude gemini gemma llama qwen qwq mistral mixtral ministral codestral devstral \
    magistral pixtral deepseek glm kimi minimax grok phi nemotron nova titan command embedding embed sonar granite olmo";
/// The other words in the names of public models and their vendors.
const MODEL_WORDS: &str = "openai azure anthropic google models meta mistralai ai amazon aws bedrock vertex cohere \
    microsoft nvidia moonshotai xai openrouter groq together ollama chat us eu apac global mini nano micro lite small \
    medium large pro max plus turbo flash preview latest exp instruct it base oss codex coder code vision vl audio \
    realtime search text ada opus sonnet haiku instant thinking reasoner reasoning fast distill scout maverick air \
    next premier versatile english multilingual fp bf int awq gptq gguf";
/// The words in the names of instrumentations, providers, samplers, kinds of spans and types of errors.
const TECHNICAL_WORDS: &str = "opentelemetry openinference instrumentation sdk python ai langchain langgraph llama index \
    crewai autogen agents pydantic mcp fastapi celery temporal temporalio sqlalchemy httpx aiohttp gunicorn flask django \
    requests client server openai anthropic azure az aws amazon bedrock gcp google gen genai gemini vertex vertexai \
    cohere mistral groq deepseek ollama inference messages responses parentbased traceidratio always on off const \
    probabilistic ratelimiting remote chain task prompt span event unknown parser guardrail evaluator create invoke \
    execute agent tool call workflow llm chat model completion generation generate stream text object embed many do \
    process publish send receive settle error exception timeout timed out rate limit api status connection connect \
    read write pool lost not started unreachable value key type runtime cancelled canceled internal bad request found \
    permission denied authentication overloaded unavailable service http os io validation other exit";
/// The other words of which programmers compose the names of steps, in the singular. None is a common name of a person.
const STEP_WORDS: &str = "a an the to from for of in with and by all new first final next main sub pre post \
    access acquire action add aggregate analysis analyze answer app apply approval approve assemble assistant audio auth \
    authenticate backend batch billing body browse browser build cache calculate catalog check checkout checkpoint chunk \
    classification classify clean close code collect commit compose compress compute config content context conversation \
    convert cpu crawl created crew critic critique customer data database db decide decode delegate delete detect dispatch \
    doc document download draft edit email embedding encode end engine enqueue enrich entity eval evaluate evaluation \
    execution export external extract extraction fetch file filter find finish flow format function gateway get gpu grade \
    graph graphql grpc handle handler handoff history image ingest init input insert intent inventory invoice item job \
    json kafka kb knowledge list load local localhost lock log login lookup loop memory merge message metadata moderate \
    moderation mongo mongodb mysql node notify ocr open order output page parse payment persist pipeline plan planner \
    planning policy poll postgres postgresql prepare product profile put query question queue rag rank reason reasoning \
    record redis refine reflect release render reply report rerank reranker research resolve response result retrieval \
    retrieve retriever retry review rewrite round route router routing rpc run safety sandbox save scan schedule score \
    scrape search select semantic session setup shell similarity slot speech split sql stage start state step storage \
    store submit summarize summary supervisor support sync synthesize table team template test think ticket token \
    tokenize transaction transcribe transform translate triage turn update upload upsert usage user validate vector verify \
    wait web webhook work worker www";
/// What instrumentations put before the name of a table or an agent.
const OPERATION_WORDS: [&str; 8] =
    ["SELECT", "INSERT", "INSERT INTO", "UPDATE", "DELETE", "CALL", "handoff to", "goto"];

/// The words of a name in lowercase. A word ends at punctuation, before a capital, and between letters and digits.
pub fn words_of(name: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    let mut previous = ' ';
    for character in name.chars() {
        let continues = previous.is_alphanumeric()
            && previous.is_numeric() == character.is_numeric()
            && !(previous.is_lowercase() && character.is_uppercase());
        match words.last_mut() {
            _ if !character.is_alphanumeric() => (),
            Some(word) if continues => word.extend(character.to_lowercase()),
            _ => words.push(character.to_lowercase().collect()),
        }
        previous = character;
    }
    words
}

/// Whether a name may come from a program's code. It is no sentence, does not end in a proper noun as `call Ann` does,
/// and has at most `digit_count_max` digits.
pub(crate) fn may_be_code(name: &str, digit_count_max: usize) -> bool {
    let words: Vec<&str> = name.split_whitespace().collect();
    let is_of_sentence =
        |word: &&str| word.ends_with(['.', ',', '!', ':']) || is_in(SENTENCE_WORDS, &word.to_lowercase());
    let is_capitalized = |word: &str| {
        let mut characters = word.chars();
        characters.next().is_some_and(char::is_uppercase) && characters.all(char::is_lowercase)
    };
    let has_proper_noun =
        words.windows(2).any(|pair| pair[0].starts_with(char::is_lowercase) && is_capitalized(pair[1]));
    name.chars().filter(|character| character.is_numeric()).count() <= digit_count_max
        && (words.len() == 1
            || words.len() <= WORD_COUNT_MAX && !has_proper_noun && !words.iter().any(is_of_sentence))
}

/// Whether a name is one identifier, as `lookup_invoice` and `Crew.kickoff` are.
pub(crate) fn is_identifier(name: &str) -> bool {
    name.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"_-.:".contains(&byte))
}

/// Whether a name is an operation and an identifier, as `SELECT documents` and `handoff to tech` are.
pub(crate) fn is_operation(name: &str) -> bool {
    name.rsplit_once(' ').is_some_and(|(start, last)| OPERATION_WORDS.contains(&start) && is_identifier(last))
}

/// Whether a text has only numbers and words that are common in programs, as `vector search` does.
pub(crate) fn is_common(text: &str) -> bool {
    let is_known = |word: &str| is_in(STEP_WORDS, word) || is_joined(word);
    let is_plural = |word: &str| {
        let singular = |(ending, own)| Some(format!("{}{own}", word.strip_suffix(ending)?));
        [("s", ""), ("ies", "y")].into_iter().filter_map(singular).any(|word| is_known(&word))
    };
    words_of(text).iter().all(|word| word.starts_with(char::is_numeric) || is_known(word) || is_plural(word))
}

/// Whether a name has only the words and versions of a public model, as `openai/gpt-4o-2024-08-06` does.
pub(crate) fn is_public_model(name: &str) -> bool {
    let Some(words) = plain_words(name) else { return false };
    let is_version = |word: &str| {
        word.bytes().all(|byte| byte.is_ascii_digit()) && (word.len() <= 4 || is_date(word))
            || word.len() == 1
    };
    let is_of_o_series = words.windows(2).any(|pair| pair[0] == "o" && matches!(&*pair[1], "1" | "3" | "4"));
    (is_of_o_series || words.iter().any(|word| is_in(FAMILIES, word)))
        && words.iter().all(|word| is_version(word) || is_in(FAMILIES, word) || is_in(MODEL_WORDS, word))
}

/// Whether a text has only technical words, as `openai.RateLimitError` does.
pub(crate) fn is_technical(text: &str) -> bool {
    let has_only_known = |words: Vec<String>| words.iter().all(|word| is_joined(word));
    plain_words(text).is_some_and(has_only_known)
}

/// Whether a word is a technical one, or an abbreviation and such a word, as in `APITimeoutError`.
fn is_joined(word: &str) -> bool {
    let after = |start: &str| word.strip_prefix(start).is_some_and(|rest| is_in(TECHNICAL_WORDS, rest));
    ["", "api", "http", "os", "io"].into_iter().any(after)
}

/// Splits the name of a model before a date at its end, such as `-2024-08-06`.
pub(crate) fn split_date(name: &str) -> (&str, &str) {
    let split = |length: usize| {
        let (stem, date) = name.split_at_checked(name.len().checked_sub(length)?)?;
        (!stem.is_empty() && date.starts_with('-') && is_date(&date.replace('-', ""))).then_some((stem, date))
    };
    split("-2024-08-06".len()).or_else(|| split("-20240806".len())).unwrap_or((name, ""))
}

fn is_date(digits: &str) -> bool {
    digits.len() == 8 && digits.starts_with("202") && digits.bytes().all(|byte| byte.is_ascii_digit())
}

/// The words of a short text in ASCII. Capitals within a known word do not split it, as in `DeepSeek`.
fn plain_words(text: &str) -> Option<Vec<String>> {
    let is_known = |word: &str| [FAMILIES, MODEL_WORDS, TECHNICAL_WORDS].iter().any(|list| is_in(list, word));
    let split = |part: &str| match words_of(&part.to_lowercase()) {
        words if words.first().is_some_and(|word| is_known(word)) => words,
        _ => words_of(part),
    };
    (text.len() <= KNOWN_BYTES_MAX && text.bytes().all(|byte| byte.is_ascii_graphic()))
        .then(|| text.split(|character: char| !character.is_alphanumeric()).flat_map(split).collect())
}

fn is_in(list: &str, word: &str) -> bool {
    let is_gap =
        |at: Option<usize>| at.and_then(|at| list.as_bytes().get(at)).is_none_or(|byte| *byte == b' ');
    !word.is_empty()
        && list.match_indices(word).any(|(at, _)| is_gap(at.checked_sub(1)) && is_gap(Some(at + word.len())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_model_is_public_only_if_all_its_words_are() {
        let public = "openai/gpt-4o-2024-08-06 o3-mini us.anthropic.claude-3-5-sonnet-20241022-v2:0 llama3.1:8b \
            Qwen/Qwen3-235B-A22B-Instruct-2507-FP8 deepseek-ai/DeepSeek-R1 claude-sonnet-4@20250514";
        for name in public.split(' ') {
            assert!(is_public_model(name), "{name}");
        }
        for name in ["gpt-4o-ann", "ft:gpt-4o:acme:ann", "ann/llama-3", "max", "gpt-4815162342", "555-0100"] {
            assert!(!is_public_model(name), "{name}");
        }
    }

    #[test]
    fn sentences_numbers_and_proper_nouns_are_no_code() {
        for name in
            ["lookup_invoice", "handoff to tech", "Senior Research Analyst", "step 12", "call ChatOpenAI"]
        {
            assert!(may_be_code(name, 2), "{name}");
        }
        for name in ["cancel my order", "call Ann", "order_4711", "book a table for two", "Hello, world"] {
            assert!(!may_be_code(name, 2), "{name}");
        }
    }

    #[test]
    fn the_type_of_an_error_is_technical_unless_it_has_another_word() {
        assert!(is_technical("openai.APITimeoutError") && is_technical("ValueError"));
        assert!(!is_technical("AnnNotFoundError") && !is_technical("error_4711"));
    }
}
