//! Splits a header or a cell into words, and knows what each word means.

use ceiling_scenario::TableColumn;

/// The meaning of a word.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) enum Word {
    /// Clients that wait for one response at a time.
    Users,
    /// Cores or nodes, each of which may serve many requests at once.
    Machines,
    Requests,
    /// Tokens or calls, of which a request has several.
    Parts,
    Throughput,
    Rate,
    Offered,
    Latency,
    Time,
    Makespan,
    Statistic(TableColumn),
    Failure,
    Success,
    Status,
    /// What tells the repeats of one test apart.
    Repeat,
    Total,
    Per,
    Percent,
    Fraction,
    Thousand,
    /// A unit of time, with its seconds.
    Unit(f64),
    /// A word that changes no meaning.
    Filler,
    /// A word that changes the meaning of a time, but not that of a count or a rate.
    Qualifier,
    Unknown,
}

/// Each word also has its plural with `s`.
const VOCABULARY: [(&str, &[Word]); 37] = [
    (
        "user agent worker vu vuser client thread concurrency concurrent conc connection conn consumer session parallelism c n w",
        &[Word::Users],
    ),
    ("core processor processes rank node", &[Word::Machines]),
    (
        "request req task job query queries op operation transaction txn message msg response resp sample prompt sent",
        &[Word::Requests],
    ),
    ("token tok call", &[Word::Parts]),
    ("throughput", &[Word::Throughput]),
    ("rps qps", &[Word::Requests, Word::Per, Word::Unit(1.0)]),
    ("rpm qpm", &[Word::Requests, Word::Per, Word::Unit(60.0)]),
    ("rph qph", &[Word::Requests, Word::Per, Word::Unit(3_600.0)]),
    // `t` is a transaction or a token.
    ("tps", &[Word::Throughput, Word::Per, Word::Unit(1.0)]),
    ("tpm", &[Word::Throughput, Word::Per, Word::Unit(60.0)]),
    ("rate", &[Word::Rate]),
    ("offered target arrival", &[Word::Offered]),
    ("latency latencies lat rt", &[Word::Latency]),
    ("time duration", &[Word::Time]),
    ("makespan wall elapsed runtime", &[Word::Makespan]),
    ("mean avg average", &[Word::Statistic(TableColumn::LatencyMean)]),
    ("50 median med", &[Word::Statistic(TableColumn::LatencyP50)]),
    ("95", &[Word::Statistic(TableColumn::LatencyP95)]),
    ("99", &[Word::Statistic(TableColumn::LatencyP99)]),
    (
        "err* fail* timeout* timed reject* drop* throttl* abort* crash* exception unsuccessful incomplete refus* cancel* denied limited non lost loss ko oom xx 429 500 502 503 504 ❌ ✗",
        &[Word::Failure],
    ),
    (
        "succe* complet* succ ok pass* good* stable healthy done availab* uptime check ✅ ✓ ✔",
        &[Word::Success],
    ),
    ("status result outcome verdict", &[Word::Status]),
    ("run repeat repetition rep replicate trial round iteration seed", &[Word::Repeat]),
    ("total all sum overall aggregate* subtotal", &[Word::Total]),
    ("per /", &[Word::Per]),
    ("% pct percent percentage", &[Word::Percent]),
    ("ratio fraction", &[Word::Fraction]),
    ("k thousand", &[Word::Thousand]),
    ("ns", &[Word::Unit(1e-9)]),
    ("us µs μs usec microsecond", &[Word::Unit(1e-6)]),
    ("ms msec millis millisecond", &[Word::Unit(1e-3)]),
    ("s sec second", &[Word::Unit(1.0)]),
    ("m min minute", &[Word::Unit(60.0)]),
    ("h hr hour", &[Word::Unit(3_600.0)]),
    ("d day", &[Word::Unit(86_400.0)]),
    (
        "count number num no # of in p th percentile ile line http end to out clock grand achieved observed measured actual",
        &[Word::Filler],
    ),
    ("virtual active parallel simultaneous level load output generation model llm", &[Word::Qualifier]),
];

/// The meanings of the words of a text, in their order.
#[derive(Clone, Debug)]
pub(super) struct Words(pub(super) Vec<Word>);

impl Words {
    pub(super) fn of(text: &str) -> Words {
        Words(split(text).iter().flat_map(|word| meaning(word)).copied().collect())
    }

    pub(super) fn has(&self, word: Word) -> bool {
        self.0.contains(&word)
    }

    /// Whether each word is one of `allowed`, a filler or a unit of time.
    pub(super) fn has_only(&self, allowed: &[Word]) -> bool {
        self.0.iter().all(|word| matches!(word, Word::Filler | Word::Unit(_)) || allowed.contains(word))
    }

    /// The seconds of each unit of time.
    pub(super) fn units_s(&self) -> Vec<f64> {
        self.0
            .iter()
            .filter_map(|word| if let Word::Unit(unit_s) = word { Some(*unit_s) } else { None })
            .collect()
    }

    /// Whether a unit of time follows each `per`, unlike in `requests/s/user` and `requests/10s`.
    pub(super) fn divides_only_by_time(&self) -> bool {
        let is_of_time = |index: usize| matches!(self.0.get(index + 1), Some(Word::Unit(_)));
        (0..self.0.len()).all(|index| self.0[index] != Word::Per || is_of_time(index))
    }
}

/// The words in lowercase. A word also ends before a capital, and between letters and digits.
pub(super) fn split(text: &str) -> Vec<String> {
    let mut words: Vec<String> = Vec::new();
    let text = [("e2el", " latency "), ("e2e", " "), ("2xx", " ok "), ("<br>", " ")]
        .iter()
        .fold(text.to_owned(), |text, (old, new)| text.replace(old, new).replace(&old.to_uppercase(), new));
    let mut last = ' ';
    for one in text.chars() {
        let continues = last.is_numeric() && one.is_numeric()
            || last.is_alphabetic() && one.is_alphabetic() && !(last.is_lowercase() && one.is_uppercase());
        match words.last_mut().filter(|_| continues) {
            Some(word) => word.extend(one.to_lowercase()),
            None if one.is_whitespace() || "_-.,:*`'\"()[]\u{fe0f}↑↓".contains(one) => (),
            None => words.push(one.to_lowercase().collect()),
        }
        last = one;
    }
    words
}

/// A `*` in the vocabulary stands for any ending.
fn meaning(word: &str) -> &'static [Word] {
    let find = |word: &str| {
        let is_match =
            |known: &str| known.strip_suffix('*').map_or(known == word, |stem| word.starts_with(stem));
        VOCABULARY.iter().find(|(all, _)| all.split(' ').any(is_match))
    };
    find(word).or_else(|| find(word.strip_suffix('s')?)).map_or(&[Word::Unknown], |(_, meaning)| meaning)
}
