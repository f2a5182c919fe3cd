//! Finds API keys, tokens and passwords in a text.

use std::ops::Range;

/// The starts of keys that no name shares.
const PREFIXES: &[&str] = &[
    "sk-",
    "sk_live_",
    "sk_test_",
    "rk_live_",
    "rk_test_",
    "pk_live_",
    "whsec_",
    "ghp_",
    "gho_",
    "ghu_",
    "ghs_",
    "ghr_",
    "github_pat_",
    "glpat-",
    "xoxa-",
    "xoxb-",
    "xoxp-",
    "xoxr-",
    "xoxs-",
    "xapp-",
    "ya29.",
    "gsk_",
    "nvapi-",
    "lsv2_",
    "tvly-",
    "dop_v1_",
    "shpat_",
    "pcsk_",
    "hvs.",
    "dckr_pat_",
    "AIza",
];
/// The starts of keys that names have too, as in `hf_hub_download`.
const SHARED_PREFIXES: &[&str] = &[
    "AKIA", "ASIA", "eyJ", "SG.", "hf_", "sk_", "r8_", "fw_", "ls__", "npm_", "pypi-", "xai-", "pplx-",
    "csk-", "key-", "api-", "pat-", "dapi",
];
/// The endings of a label whose value is a credential.
const LABELS: &[&str] = &[
    "password",
    "passwd",
    "pwd",
    "passphrase",
    "secret",
    "apikey",
    "api_key",
    "api-key",
    "secret_key",
    "access_key",
    "private_key",
    "_token",
    "-token",
    "authorization",
    "cookie",
];
/// The endings of a label whose value may also be a plain word, as in `token refresh`.
const SHARED_LABELS: [&str; 8] =
    ["token", "key", "auth", "pass", "credential", "credentials", "sig", "signature"];
/// The schemes of an `Authorization` header.
const SCHEMES: [&str; 3] = ["bearer", "basic", "token"];
/// The longest user and password in a URL.
const USER_BYTES_MAX: usize = 256;
/// After a shared prefix, this many letters and digits are a key.
const OPAQUE_LENGTH_MIN: usize = 20;
/// So are this many, unless all are lowercase letters.
const MIXED_LENGTH_MIN: usize = 12;
/// The prefix of a key is harmless if at most this many bytes follow it.
const HARMLESS_LENGTH_MAX: usize = 2;
/// The longest gap between a label and its value.
const GAP_BYTES_MAX: usize = 8;
/// The shortest value that is a credential because it is no word.
const VALUE_BYTES_MIN: usize = 6;
/// A text has mixed case if at least one in this many characters is of each case.
const CASE_DIVISOR: usize = 5;
/// A shorter run of letters and digits is never random.
const RANDOM_LENGTH_MIN: usize = 16;
/// A run with a digit is random if it is longer than this. One without needs at least this length.
const LONG_RUN_LENGTH: usize = 20;
/// A shorter run with a digit is random if it has this many changes; see [`change_count`].
const CHANGE_COUNT_MIN: usize = 5;
/// A random run of letters has a change in at least one in this many characters.
const RUN_CHANGE_DIVISOR: usize = 5;
/// The shortest token that is random as a whole, with its punctuation.
const RANDOM_TOKEN_LENGTH_MIN: usize = 24;
/// Such a token has a change in at least one in this many characters.
const TOKEN_CHANGE_DIVISOR: usize = 4;

/// The position of the first credential in a name. In a name, any random string counts as one.
pub(super) fn first_in_name(name: &str) -> Option<usize> {
    let random = tokens(name).find(|token| is_random(&name[token.clone()]));
    stated(name).chain(random).map(|range| range.start).min()
}

/// The credentials that a prefix, a label or a URL identifies. They may overlap, and are in no order.
pub(super) fn stated(text: &str) -> impl Iterator<Item = Range<usize>> {
    let mut previous = 0..0;
    let is_credential = move |token: &Range<usize>| {
        let label = std::mem::replace(&mut previous, token.clone());
        let gap = &text[label.end..token.start];
        let value = &text[token.clone()];
        has_prefix(value) || is_labeled(&text[label], gap, value)
    };
    tokens(text)
        .filter(is_credential)
        .chain(text.match_indices('@').filter_map(|(at, _)| user_before(text, at)))
}

/// Whether `label` names a credential, as `db.password` does.
pub(super) fn is_label(label: &str) -> bool {
    ends_with_any(label, LABELS)
}

/// The parts between whitespace, punctuation and the escape sequences of JSON.
fn tokens(text: &str) -> impl Iterator<Item = Range<usize>> {
    let bytes = text.as_bytes();
    let mut at = 0;
    let is_gap = |byte: u8| matches!(byte, 0..=b' ' | b'"' | b'&'..=b')' | b',' | b':'..=b'?' | b'['..=b']' | b'`' | b'{'..=b'}');
    std::iter::from_fn(move || {
        while is_gap(*bytes.get(at)?) {
            let is_escape =
                bytes[at] == b'\\' && matches!(bytes.get(at + 1), Some(b'n' | b'r' | b't' | b'\\'));
            at += 1 + usize::from(is_escape);
        }
        let start = at;
        at += 1;
        while at < bytes.len() && !is_gap(bytes[at]) {
            at += 1;
        }
        Some(start..at)
    })
}

fn has_prefix(token: &str) -> bool {
    let is_key = |part: &str| {
        let is_opaque = |rest: &str| {
            let run = rest.bytes().take(OPAQUE_LENGTH_MIN).take_while(u8::is_ascii_alphanumeric);
            let length = run.clone().count();
            let is_lowercase = run.clone().all(|byte| byte.is_ascii_lowercase());
            length >= OPAQUE_LENGTH_MIN || length >= MIXED_LENGTH_MIN && !is_lowercase
        };
        PREFIXES
            .iter()
            .any(|prefix| part.strip_prefix(prefix).is_some_and(|rest| rest.len() > HARMLESS_LENGTH_MAX))
            || SHARED_PREFIXES.iter().any(|prefix| part.strip_prefix(prefix).is_some_and(is_opaque))
    };
    // Plain words, which are most of a text, are no keys.
    if token.bytes().all(|byte| byte.is_ascii_lowercase()) {
        return false;
    }
    let starts =
        token.match_indices(|one: char| !one.is_ascii_alphanumeric()).map(|(at, mark)| at + mark.len());
    std::iter::once(0).chain(starts).any(|start| is_key(&token[start..]))
}

/// Whether `value` is a credential because it follows `label` and `gap`.
fn is_labeled(label: &str, gap: &str, value: &str) -> bool {
    let is_assigned = gap.contains([':', '=']);
    let is_literal = is_assigned && gap.contains('"') && !gap.ends_with(['"', '\'']);
    if gap.len() > GAP_BYTES_MAX || gap.contains([',', '{', '&', ';']) || is_literal {
        return false;
    }
    if SCHEMES.iter().any(|scheme| value.eq_ignore_ascii_case(scheme)) {
        return false;
    }
    let is_opaque = || value.len() >= VALUE_BYTES_MIN && !is_word(value);
    match label {
        _ if label.eq_ignore_ascii_case("bearer") => !["token", "tokens", "auth"].contains(&value),
        _ if label.eq_ignore_ascii_case("basic") => is_opaque(),
        _ if is_label(label) => is_assigned || label.starts_with('-') || is_opaque(),
        _ => ends_with_any(label, &SHARED_LABELS) && (gap == "=" || is_opaque()),
    }
}

fn ends_with_any(text: &str, endings: &[&str]) -> bool {
    let end = |length: usize| text.get(text.len().checked_sub(length)?..);
    endings.iter().any(|ending| end(ending.len()).is_some_and(|end| end.eq_ignore_ascii_case(ending)))
}

/// Whether a text has no digit or symbol, and no capital after its first letter.
fn is_word(text: &str) -> bool {
    let is_plain = |one: char| one.is_alphabetic() && !one.is_uppercase() || matches!(one, '_' | '-' | '.');
    text.chars().skip(1).all(is_plain)
}

/// The user and the password that end with the `@` at `at`, as in `postgres://app:secret@db` or `app:secret@db`.
fn user_before(text: &str, at: usize) -> Option<Range<usize>> {
    let before = &text[text.ceil_char_boundary(at.saturating_sub(USER_BYTES_MAX))..at];
    let word = before.rsplit(|one: char| one.is_whitespace() || matches!(one, '"' | '\'' | '\\')).next()?;
    let is_escape = before[..before.len() - word.len()].ends_with('\\') && word.starts_with(['n', 'r', 't']);
    let word = &word[usize::from(is_escape)..];
    let user = match word.rsplit_once("://") {
        Some((_, user)) if user.contains(':') || !user.contains('/') => user,
        // A model's revision follows an `@` too.
        None if word.contains(':') && !is_revision(&text[at + 1..]) => word,
        _ => return None,
    };
    (!user.is_empty()).then(|| at - user.len()..at)
}

fn is_revision(text: &str) -> bool {
    text.starts_with("latest") || text.bytes().take(4).take_while(u8::is_ascii_digit).count() == 4
}

/// Whether a token has a part that no person would write.
fn is_random(token: &str) -> bool {
    let is_mixed = |text: &str| {
        let count = |is_of_case: fn(&u8) -> bool| text.bytes().filter(is_of_case).count();
        CASE_DIVISOR * count(u8::is_ascii_uppercase).min(count(u8::is_ascii_lowercase)) >= text.len()
    };
    let is_random_run = |run: &str| {
        let length = run.len();
        if length < RANDOM_LENGTH_MIN {
            false
        } else if run.contains(|one: char| one.is_ascii_digit()) {
            length > LONG_RUN_LENGTH || change_count(run) >= CHANGE_COUNT_MIN
        } else {
            length >= LONG_RUN_LENGTH && is_mixed(run) && RUN_CHANGE_DIVISOR * change_count(run) >= length
        }
    };
    let is_encoded = ["%3d", "%40", "%20"].iter().any(|code| token.to_lowercase().contains(code));
    is_encoded
        || token.split(|one: char| !one.is_ascii_alphanumeric()).any(is_random_run)
        || token.len() >= RANDOM_TOKEN_LENGTH_MIN
            && is_mixed(token)
            && TOKEN_CHANGE_DIVISOR * change_count(token) >= token.len()
}

/// How often a capital follows a lowercase letter, or a digit and a letter meet.
fn change_count(text: &str) -> usize {
    let is_change = |pair: &&[u8]| {
        pair[0].is_ascii_lowercase() && pair[1].is_ascii_uppercase()
            || pair.iter().any(u8::is_ascii_digit) && pair.iter().any(u8::is_ascii_alphabetic)
    };
    text.as_bytes().windows(2).filter(is_change).count()
}
