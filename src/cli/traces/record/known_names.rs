//! Decides which names a recording may show: those that several traces share, and that contain no ID. Unless a
//! programmer has written the name, the traces must be of several users.
//!
//! The user is often stated only by a trace's root, which arrives last. So a trace counts once its root has arrived.

use std::collections::{BTreeSet, VecDeque};
use std::mem::take;

use ceiling_core::random::mixed;
use ceiling_import::{Alias, HiddenName, Identity, NameForm, words_of};

use super::recent::Recent;

/// A name is readable once it has occurred in this many traces.
const TRACE_COUNT_MIN: usize = 5;
/// A text needs this many users. Among this many users or sessions, a name that only one of them has is personal.
const SENDER_COUNT_MIN: usize = 3;
/// If the caller of a service records no spans, the root never arrives. Its trace counts after this time.
const ROOT_WAIT_NS: u64 = 30_000_000_000;
/// These bound the memory. A name that is forgotten has its alias again, until it has recurred.
const NAME_COUNT_MAX: usize = 50_000;
const TRACE_COUNT_MAX: usize = 20_000;
const ID_COUNT_MAX: usize = 500_000;
const TRACE_NAME_COUNT_MAX: usize = 200;
/// A shorter ID occurs in names by chance.
const ID_BYTES_MIN: usize = 3;
/// The words in IDs that identify no one.
const COMMON_WORDS: [&str; 12] = [
    "user",
    "customer",
    "client",
    "tenant",
    "account",
    "test",
    "demo",
    "guest",
    "anonymous",
    "default",
    "agent",
    "app",
];

/// Where a span stands in its trace.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Position {
    Root,
    /// The span of `probe`, which arrives before those of the application.
    Caller,
    /// The first span of a process, whose parent is in another.
    Entry,
    Inner,
}

/// What the recording has seen of names, traces and IDs.
pub(super) struct KnownNames {
    names: Recent<Alias, Evidence>,
    traces: Recent<u64, Trace>,
    /// The hashes of the IDs, and of the words in those of persons. Each says whether it also hides a declared name.
    ids: Recent<u64, bool>,
    /// The senders of all traces.
    senders: Senders,
    /// The traces that have changed since they were last counted.
    changed: BTreeSet<u64>,
    /// The traces that have an entry, each with the time at which it counts without a root.
    waiting: VecDeque<(u64, u64)>,
}

#[derive(Default)]
struct Trace {
    names: Vec<Alias>,
    /// The hash of the value that says best who has sent the request.
    sender: Option<(Identity, u64)>,
    is_complete: bool,
    has_caller: bool,
    has_entry: bool,
}

/// Where a name has occurred. Each list has distinct hashes, and ends at the number that is needed.
#[derive(Default)]
struct Evidence {
    text: String,
    form: NameForm,
    traces: Vec<u64>,
    senders: Senders,
}

impl Evidence {
    /// `all` has the senders of the whole recording.
    fn is_enough(&self, all: &Senders) -> bool {
        let Senders { users, sessions } = &self.senders;
        let (own, all) = if users.is_empty() { (sessions, &all.sessions) } else { (users, &all.users) };
        let is_personal = own.len() == 1 && all.len() == SENDER_COUNT_MIN;
        self.traces.len() == TRACE_COUNT_MIN
            && (users.len() == SENDER_COUNT_MIN || self.form >= NameForm::Code && !is_personal)
    }
}

/// The first few distinct users of some traces, and the sessions of those that state no user.
#[derive(Default)]
struct Senders {
    users: Vec<u64>,
    sessions: Vec<u64>,
}

impl Senders {
    fn add(&mut self, sender: Option<(Identity, u64)>) {
        match sender {
            Some((Identity::Session, session)) => add_distinct(&mut self.sessions, session, SENDER_COUNT_MIN),
            Some((_, user)) => add_distinct(&mut self.users, user, SENDER_COUNT_MIN),
            None => (),
        }
    }
}

impl KnownNames {
    pub(super) fn new() -> KnownNames {
        KnownNames {
            names: Recent::new(NAME_COUNT_MAX),
            traces: Recent::new(TRACE_COUNT_MAX),
            ids: Recent::new(ID_COUNT_MAX),
            senders: Senders::default(),
            changed: BTreeSet::new(),
            waiting: VecDeque::new(),
        }
    }

    /// Takes the names and the identities of a span of `trace`, or of its resource.
    pub(super) fn add(&mut self, trace: u64, names: &[HiddenName], identities: &[(Identity, String)]) {
        let own = self.traces.entry(trace);
        for name in names.iter().filter(|name| name.form > NameForm::Data) {
            let evidence = self.names.entry(name.alias);
            evidence.text.clone_from(&name.text);
            evidence.form = evidence.form.max(name.form);
            add_distinct(&mut own.names, name.alias, TRACE_NAME_COUNT_MAX);
        }
        for (identity, text) in identities {
            let sender = (*identity <= Identity::Session).then(|| (*identity, extended(0, text)));
            own.sender = own.sender.into_iter().chain(sender).min();
            for part in identifying_parts(*identity, text) {
                *self.ids.entry(extended(0, &part)) |= *identity != Identity::Server;
            }
        }
        self.changed.insert(trace);
    }

    /// Notes that a span of `trace` has arrived at the time `now_ns`.
    pub(super) fn add_position(&mut self, trace: u64, position: Position, now_ns: u64) {
        let own = self.traces.entry(trace);
        own.has_caller |= position == Position::Caller;
        own.has_entry |= position == Position::Entry;
        own.is_complete |= position == Position::Root || own.has_caller && own.has_entry;
        if !own.is_complete && position != Position::Inner && self.waiting.len() < TRACE_COUNT_MAX {
            self.waiting.push_back((now_ns + ROOT_WAIT_NS, trace));
        }
    }

    /// Counts the complete traces that have changed. Returns the names that have now recurred often enough.
    pub(super) fn count(&mut self, now_ns: u64) -> BTreeSet<Alias> {
        let due_count = self.waiting.partition_point(|(due_ns, _)| *due_ns <= now_ns);
        for (_, trace) in self.waiting.drain(..due_count) {
            self.traces.entry(trace).is_complete = true;
            self.changed.insert(trace);
        }
        let mut recurring = BTreeSet::new();
        for id in take(&mut self.changed) {
            let Some(trace) = self.traces.get(&id).filter(|trace| trace.is_complete) else { continue };
            self.senders.add(trace.sender);
            for alias in &trace.names {
                let evidence = self.names.entry(*alias);
                let was_enough = evidence.is_enough(&self.senders);
                add_distinct(&mut evidence.traces, id, TRACE_COUNT_MIN);
                evidence.senders.add(trace.sender);
                if evidence.is_enough(&self.senders) && !was_enough {
                    recurring.insert(*alias);
                }
            }
        }
        recurring
    }

    /// The text of a name, if it may be shown.
    pub(super) fn readable(&self, alias: Alias) -> Option<&str> {
        let evidence = self.names.get(&alias).filter(|evidence| evidence.is_enough(&self.senders))?;
        Some(&*evidence.text).filter(|text| !text.is_empty() && !self.has_id(text, evidence.form))
    }

    /// Whether any consecutive words of a name are an ID.
    fn has_id(&self, name: &str, form: NameForm) -> bool {
        let words = words_of(name);
        (0..words.len()).any(|first| {
            let mut hash = 0;
            words[first..].iter().any(|word| {
                hash = extended(hash, word);
                self.ids.get(&hash).is_some_and(|hides_all| *hides_all || form < NameForm::Declared)
            })
        })
    }
}

/// An ID without its punctuation. For a person or a group, also its words, apart from the domain of an email address.
fn identifying_parts(identity: Identity, id: &str) -> Vec<String> {
    let has_names = !matches!(identity, Identity::Session | Identity::Host | Identity::Server);
    let mut parts = words_of(id.split('@').next().filter(|_| has_names).unwrap_or(id));
    let whole = parts.concat();
    parts.retain(|_| has_names);
    parts.push(whole);
    parts.retain(|part| part.len() >= ID_BYTES_MIN && !COMMON_WORDS.contains(&part.as_str()));
    parts
}

/// The hash of a text that has `hash`, followed by `text`. It is never written.
fn extended(hash: u64, text: &str) -> u64 {
    text.bytes().fold(hash, |hash, byte| mixed(hash, byte.into()))
}

fn add_distinct<Item: PartialEq>(items: &mut Vec<Item>, item: Item, count_max: usize) {
    if items.len() < count_max && !items.contains(&item) {
        items.push(item);
    }
}

#[cfg(test)]
mod tests {
    use ceiling_import::Redaction;

    use super::*;

    fn hidden(text: &str) -> Vec<HiddenName> {
        let mut redaction = Redaction::new(&|text| extended(0, text));
        redaction.span_name(text);
        redaction.names
    }

    /// Whether `name` is readable after it has occurred in one trace with each of the lists of identities.
    fn is_readable(name: &str, traces: impl IntoIterator<Item = Vec<(Identity, String)>>) -> bool {
        let mut known = KnownNames::new();
        for (trace, identities) in (0..).zip(traces) {
            known.add(trace, &hidden(name), &identities);
            known.add_position(trace, Position::Root, 0);
            known.count(0);
        }
        known.readable(hidden(name)[0].alias).is_some()
    }

    #[test]
    fn a_name_from_code_needs_five_traces_and_a_text_also_three_users() {
        assert!(is_readable("plan", vec![Vec::new(); 5]) && !is_readable("plan", vec![Vec::new(); 4]));
        assert!(!is_readable("greet ann", vec![Vec::new(); 50]));
        for identity in [Identity::User, Identity::Person, Identity::Session] {
            let senders =
                |count: u32| (0..50).map(move |index| vec![(identity, format!("u{}", index % count))]);
            assert!((1..=3).all(|count| is_readable("plan", senders(count))));
            assert!(!is_readable("greet ann", senders(2)));
            assert_eq!(is_readable("greet ann", senders(3)), identity != Identity::Session);
        }
        let of_one_user =
            |index: u32| vec![(Identity::Session, format!("s{index}")), (Identity::User, "u".to_owned())];
        assert!(!is_readable("greet ann", (0..50).map(of_one_user)));
    }

    #[test]
    fn a_name_is_hidden_again_once_its_id_is_known() {
        let traces = |count| ["a", "b", "c", "d", "e", "ann"].into_iter().take(count);
        let is_shown = |count| {
            is_readable("greet ann", traces(count).map(|user| vec![(Identity::User, user.to_owned())]))
        };
        assert!(is_shown(5) && !is_shown(6));
    }

    #[test]
    fn the_first_label_of_a_host_hides_a_span_but_no_tool_that_calls_it() {
        let traces = |key: &str, host: &str| {
            let mut redaction = Redaction::new(&|_| 0);
            redaction.attribute(key, &host.into(), &mut Vec::new());
            vec![redaction.identities; 5]
        };
        for key in ["server.address", "host.name"] {
            assert!(!is_readable("connect db7", traces(key, "db7.corp.example")));
            assert!(is_readable("search", traces(key, "search.corp.example")));
        }
        let calls = traces("server.address", "https://app@quill:8443/v1");
        assert!(!is_readable("ping_quill", calls.clone()) && is_readable("execute_tool quill", calls));
    }

    #[test]
    fn a_name_with_a_known_id_is_never_readable() {
        let users = || ["ann.quill@shop.example", "user_2", "user_3"].repeat(9).into_iter();
        let traces = || users().map(|user| vec![(Identity::User, user.to_owned())]);
        assert!(!is_readable("notifyQuill", traces()) && !is_readable("greet user-2", traces()));
        assert!(is_readable("get_user", traces()) && is_readable("shop", traces()));
    }

    #[test]
    fn a_trace_of_a_probe_counts_once_the_application_has_sent_its_entry() {
        let mut known = KnownNames::new();
        let counts = [Position::Caller, Position::Entry].map(|position| {
            for trace in 0..5 {
                known.add(trace, &hidden("plan"), &[]);
                known.add_position(trace, position, 0);
            }
            known.count(0).len()
        });
        assert_eq!(counts, [0, 1]);
    }

    #[test]
    fn a_trace_without_a_root_counts_after_a_wait() {
        let mut known = KnownNames::new();
        for trace in 0..5 {
            known.add(trace, &hidden("plan"), &[]);
            known.add_position(trace, Position::Entry, 0);
        }
        assert_eq!([known.count(ROOT_WAIT_NS - 1).len(), known.count(ROOT_WAIT_NS).len()], [0, 1]);
    }
}
