//! Decides whether a variable has a credential that could be a provider's.
//!
//! No list of providers is complete, so every credential counts, unless its name shows that it is the application's own.

use std::borrow::Cow;

use ceiling_import::without_credentials;

/// What the application gets instead of a key. It is long enough for a secret that signs or encrypts.
pub(super) const PLACEHOLDER: &str = "ceiling-probe-placeholder-not-a-real-key";

/// The words that name a credential, also at the end of a longer word and in the plural.
const SECRET_ENDINGS: &str = "KEY TOKEN SECRET PASSWORD PASSWD PASSPHRASE CREDENTIAL AUTHORIZATION";
/// The words that name a credential only by themselves.
const SECRET_WORDS: &str = "AUTH OAUTH BEARER JWT PAT AK SK PASS PWD CRED CREDS COOKIE HEADERS APPID";
/// The last words of variables that only describe a credential, or whose random value is none.
const SETTING_WORDS: &str = "URL URI DSN ENDPOINT HOST HOSTNAME PORT DOMAIN SOCK DIR NAME USER USERNAME ID PREFIX \
    MODE TYPE METHOD PROVIDER BACKEND ALGORITHM ENCODING ISSUER AUDIENCE SCOPE SCOPES MODEL DEPLOYMENT BUCKET \
    VERSION RELEASE REVISION COMMIT SHA HASH TAG TRACEPARENT";
/// Databases and brokers, as words of a name and as schemes of a URL.
const STORE_WORDS: &str = "DB DATABASE DATASOURCE SQL SQLALCHEMY JDBC PG PGPASSWORD POSTGRES POSTGRESQL PGVECTOR MYSQL \
    MARIADB MSSQL SQLSERVER MONGO MONGODB REDIS REDISS VALKEY MEMCACHED CASSANDRA CLICKHOUSE NEO4J BOLT ELASTIC \
    ELASTICSEARCH OPENSEARCH MINIO RABBITMQ AMQP AMQPS KAFKA NATS BROKER CELERY";
/// The words of the secrets with which an application signs, encrypts, or checks its own clients.
const OWN_WORDS: &str = "APP AUTH SECRET PASSWORD PWD ADMIN ROOT INTERNAL BASIC JWT SESSION COOKIE CSRF SIGNING \
    ENCRYPTION FERNET WEBHOOK SSL TLS SSH GPG DJANGO FLASK RAILS NEXTAUTH";
/// The words that may accompany those, because they name no service.
const NEUTRAL_WORDS: &str = "PRIVATE PUBLIC MASTER ACCESS REFRESH BASE FILE PATH CONNECTION STRING";
/// A value with this many letters and digits in a row is a key, whatever its name.
const RANDOM_LENGTH_MIN: usize = 20;
/// A value that starts with a digit and is no longer than this is a quantity, such as `4096` or `15m`.
const QUANTITY_BYTES_MAX: usize = 7;

/// The value without its credential, or `None` if the application may have it as it is.
pub(super) fn replacement(name: &str, value: &str) -> Option<String> {
    let words = words_of(name);
    let last = words.last()?;
    // The exporter's variables and the proxy only say where traffic goes.
    let is_route = words[0] == "OTEL" || last == "PROXY";
    if is_route || is_plain(value) || is_of_store(&words, value) {
        return None;
    }
    let is_own = words.iter().any(|word| is_in(OWN_WORDS, word)) && names_no_service(&words);
    let is_secret = words.iter().any(|word| is_secret(word)) || is_random(value);
    if is_secret && !is_own && !is_in(SETTING_WORDS, last) {
        return Some(PLACEHOLDER.to_owned());
    }
    if value.starts_with('/') || last.ends_with("PATH") {
        return None;
    }
    // A key with a known prefix, or one inside a URL or JSON, which stays valid.
    match without_credentials("", value) {
        Cow::Owned(public) => Some(public),
        Cow::Borrowed(_) => None,
    }
}

/// The words of `acmeApiKey` or `ACME_API_KEY_2` in uppercase, without the numbers at their ends.
fn words_of(name: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut follows_lowercase = false;
    for character in name.chars() {
        if follows_lowercase && character.is_ascii_uppercase() {
            spaced.push(' ');
        }
        follows_lowercase = character.is_ascii_lowercase();
        spaced.push(character.to_ascii_uppercase());
    }
    let words = spaced.split(|one: char| !one.is_alphanumeric());
    let words = words.map(|word| word.trim_end_matches(char::is_numeric));
    words.filter(|word| !word.is_empty()).map(str::to_owned).collect()
}

fn is_plain(value: &str) -> bool {
    let is_quantity = value.len() <= QUANTITY_BYTES_MAX && value.starts_with(char::is_numeric);
    value.is_empty() || is_quantity || is_in("TRUE FALSE YES NO ON OFF", value)
}

/// Whether the variable opens a database, as `SHOP_DB_PASSWORD` does, but not `DB_EMBEDDING_KEY`.
fn is_of_store(words: &[String], value: &str) -> bool {
    let scheme = value.split_once("://").and_then(|(scheme, _)| scheme.split(['+', ':']).next());
    let is_password = words.last().is_some_and(|last| last == "PASSWORD");
    let store = words.iter().rposition(|word| is_in(STORE_WORDS, word));
    scheme.is_some_and(|scheme| is_in(STORE_WORDS, scheme))
        || store.is_some_and(|index| is_password || names_no_service(&words[index + 1..]))
}

fn names_no_service(words: &[String]) -> bool {
    let lists = [SECRET_ENDINGS, SECRET_WORDS, OWN_WORDS, NEUTRAL_WORDS, "URL URI DSN"];
    words.iter().all(|word| lists.iter().any(|list| is_in(list, word)))
}

fn is_secret(word: &str) -> bool {
    let singular = word.trim_end_matches('S');
    is_in(SECRET_WORDS, word) || SECRET_ENDINGS.split(' ').any(|ending| singular.ends_with(ending))
}

fn is_random(value: &str) -> bool {
    let is_token = value.chars().all(|one| one.is_ascii_alphanumeric() || "-_.+/=:,".contains(one));
    let is_random_run = |run: &str| {
        run.len() >= RANDOM_LENGTH_MIN && run.contains(char::is_numeric) && run.contains(char::is_alphabetic)
    };
    let is_location = value.starts_with(['/', '.']) || value.contains(":/");
    is_token && !is_location && value.split(|one: char| !one.is_ascii_alphanumeric()).any(is_random_run)
}

/// Whether `word` is among the words of `list`, in any case.
pub(super) fn is_in(list: &str, word: &str) -> bool {
    list.split(' ').any(|listed| listed.eq_ignore_ascii_case(word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_credential_of_an_unknown_provider_is_replaced_however_it_is_named() {
        let names = "ACME_API_KEY acme_api_key acmeApiKey Acme-Token ACME_APIKEY ACME_API_KEYS ACME_KEY_2 ACME_KEY2 \
            ACME_KEY_PROD ACME_KEY_FILE ACME_AUTH_TOKEN ACME_SECRET_KEY ACME_PASSWORD ACME_PAT ACME_SK ACME_JWT \
            ACME_CREDENTIALS ACME_APP_KEY APP_LLM_KEY APP_MODEL_KEY APP_API_KEY DB_EMBEDDING_KEY API_KEY TOKEN \
            AWS_SESSION_TOKEN AZURE_CLIENT_SECRET ANTHROPIC_CUSTOM_HEADERS";
        for name in names.split(' ') {
            assert_eq!(replacement(name, "invented").as_deref(), Some(PLACEHOLDER), "{name}");
        }
    }

    #[test]
    fn a_key_is_found_by_its_value() {
        for (name, value, rest) in [
            ("ACME", "0invented1invented2invented", ""),
            ("LLM", "sk-invented", ""),
            ("AUTH_TOKEN", "sk-ant-invented", ""),
            ("LLM_URL", "https://me:invented@llm.example.com/v1", "@llm.example.com/v1"),
            ("SEARCH_URL", "https://example.com/?api_key=invented&q=a", "&q=a"),
            ("MODELS", r#"[{"api_key": "invented", "model": "small"}]"#, r#"", "model": "small"}]"#),
        ] {
            let public = replacement(name, value).expect(name);
            assert!(!public.contains("invented") && public.ends_with(rest), "{public}");
        }
    }

    #[test]
    fn an_application_keeps_its_own_secrets_and_its_settings() {
        let names = "DB_PASSWORD PGPASSWORD SHOP_DB_READER_PASSWORD AZURE_POSTGRES_PASSWORD MYSQL_PWD REDIS_AUTH \
            NEO4J_PASSWORD SECRET_KEY SECRET_KEY_BASE DJANGO_SECRET_KEY JWT_SECRET sessionSecret AUTH_TOKEN \
            APP_AUTH_TOKEN ENCRYPTION_KEY SSL_KEY_FILE GIT_SHA AZURE_TENANT_ID OTEL_EXPORTER_OTLP_HEADERS";
        let secrets = names.split(' ').map(|name| (name, "0invented1invented2invented"));
        let settings = [
            ("DATABASE_URL", "postgres://app:invented@db/shop"),
            ("CHECKPOINTS", "postgresql+asyncpg://app:invented@db/shop"),
            ("https_proxy", "http://me:invented@proxy:3128"),
            ("OPENAI_BASE_URL", "http://127.0.0.1:4010/v1"),
            ("MODEL", "claude-3-5-sonnet-20241022"),
            ("MAX_TOKENS", "4096"),
            ("TOKEN_TTL", "15m"),
            ("REQUIRE_API_KEY", "False"),
            ("CACHE_KEY_PREFIX", "shop"),
            ("TIKTOKEN_CACHE_DIR", "cache"),
            ("PWD", "/home/me/sk-learn"),
            ("PATH", "bin:/nix/store/0invented1invented2invented/sk-learn"),
        ];
        for (name, value) in secrets.chain(settings) {
            assert_eq!(replacement(name, value), None, "{name}");
        }
    }
}
