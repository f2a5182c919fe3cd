//! All scopes of a router, with replacement, eviction, expiry and counts.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use super::outcome::{Match, VectorOutcome};
use super::policy::VectorPolicy;
use super::scope::Scope;
use super::statistics::Statistics;

/// The number of scopes without outcomes whose counts are always retained. Beyond it they may be dropped, so that a
/// scope per session does not exhaust the memory.
const EMPTY_SCOPE_COUNT: usize = 10_000;

#[derive(Debug)]
pub(super) struct Store {
    policy: VectorPolicy,
    /// No scope is empty.
    scopes: BTreeMap<Arc<str>, Scope>,
    /// The scopes in the order of eviction: the largest first, and then by their first turn.
    by_size: BTreeMap<(Reverse<usize>, Option<u64>), Arc<str>>,
    /// The expiry time, scope and key of each outcome that expires.
    by_expiry: BTreeSet<(u64, Arc<str>, Arc<str>)>,
    outcome_count: usize,
    next_turn: AtomicU64,
    counts: Mutex<Counts>,
}

#[derive(Debug, Default)]
struct Counts {
    total: Statistics,
    by_scope: BTreeMap<Box<str>, Statistics>,
}

impl Store {
    pub(super) fn new(policy: VectorPolicy) -> Self {
        Store {
            policy,
            scopes: BTreeMap::new(),
            by_size: BTreeMap::new(),
            by_expiry: BTreeSet::new(),
            outcome_count: 0,
            next_turn: AtomicU64::new(0),
            counts: Mutex::default(),
        }
    }

    pub(super) fn nearest(&self, scope: &str, vector: &[f32], count: usize, now_ns: u64) -> Vec<Match> {
        let is_alive = |outcome: &VectorOutcome| self.is_alive(outcome, now_ns);
        let search =
            |scope: &Scope| scope.nearest(vector, self.policy.cosine_min, count, self.turn(), is_alive);
        let matches = self.scopes.get(scope).map(search).unwrap_or_default();
        self.count(scope, |counts| {
            counts.lookup_count += 1;
            counts.hit_count += u64::from(!matches.is_empty());
        });
        matches
    }

    pub(super) fn get(&self, scope: &str, key: &str) -> Option<&VectorOutcome> {
        self.scopes.get(scope)?.get(key)
    }

    /// The stored copy of `outcome`, unless it was removed or replaced.
    pub(super) fn copy_of(&mut self, outcome: &VectorOutcome) -> Option<&mut VectorOutcome> {
        let stored = self.scopes.get_mut(outcome.scope())?.get_mut(outcome.key())?;
        (stored.content == outcome.content).then_some(stored)
    }

    /// The outcomes of one scope or of all, least recently used first.
    pub(super) fn outcomes(&self, scope: Option<&str>) -> Vec<VectorOutcome> {
        let mut outcomes: Vec<(u64, &VectorOutcome)> = match scope {
            Some(scope) => self.scopes.get(scope).into_iter().flat_map(Scope::outcomes).collect(),
            None => self.scopes.values().flat_map(Scope::outcomes).collect(),
        };
        outcomes.sort_unstable_by_key(|(turn, _)| *turn);
        outcomes.into_iter().map(|(_, outcome)| outcome.clone()).collect()
    }

    /// Stores an outcome from elsewhere, unless its key has a newer one. For a copy, only merges the feedback.
    pub(super) fn absorb(&mut self, outcome: VectorOutcome, now_ns: u64) -> bool {
        if let Some(stored) = self.copy_of(&outcome) {
            stored.feedback.merge(outcome.feedback);
            return false;
        }
        let is_newest =
            self.get(outcome.scope(), outcome.key()).is_none_or(|stored| outcome.supersedes(stored));
        is_newest && self.replace(outcome, now_ns)
    }

    /// Removes the outcome with the same key, and stores this one unless it has expired.
    pub(super) fn replace(&mut self, outcome: VectorOutcome, now_ns: u64) -> bool {
        self.remove(outcome.scope(), outcome.key());
        if !self.is_alive(&outcome, now_ns) {
            return false;
        }
        if self.outcome_count >= self.policy.capacity {
            self.evict();
        }
        self.by_expiry.extend(self.expiry(&outcome));
        self.outcome_count += 1;
        let (name, turn) = (Arc::clone(&outcome.content.scope), self.turn());
        self.change(&name, |scope| scope.insert(outcome, turn));
        true
    }

    fn evict(&mut self) {
        while let Some(name) = self.by_size.values().next().cloned() {
            if let Some(key) = self.change(&name, Scope::least_recent_or_requeue) {
                self.remove(&name, &key);
                return self.count(&name, |counts| counts.evicted_count += 1);
            }
        }
    }

    pub(super) fn remove_expired(&mut self, now_ns: u64) {
        while let Some((_, scope, key)) = self.by_expiry.first().filter(|first| first.0 <= now_ns).cloned() {
            assert!(self.remove(&scope, &key), "only stored outcomes wait for their expiry");
            self.count(&scope, |counts| counts.expired_count += 1);
        }
    }

    pub(super) fn remove(&mut self, scope: &str, key: &str) -> bool {
        let Some(outcome) = self.get(scope, key).cloned() else { return false };
        self.change(&outcome.content.scope, |scope| scope.remove(key));
        if let Some(expiry) = self.expiry(&outcome) {
            self.by_expiry.remove(&expiry);
        }
        self.outcome_count -= 1;
        true
    }

    /// Removes the outcomes and the counts of a scope, and returns the number of the outcomes.
    pub(super) fn remove_scope(&mut self, scope: &str) -> usize {
        self.counts().by_scope.remove(scope);
        self.outcomes(Some(scope)).iter().filter(|outcome| self.remove(scope, outcome.key())).count()
    }

    /// Changes a scope, which it creates or removes as needed, and updates its position in `by_size`.
    fn change<T>(&mut self, name: &Arc<str>, change: impl FnOnce(&mut Scope) -> T) -> T {
        let scope = self.scopes.entry(Arc::clone(name)).or_default();
        self.by_size.remove(&(Reverse(scope.len()), scope.first_turn()));
        let result = change(scope);
        if scope.len() == 0 {
            self.scopes.remove(name);
        } else {
            self.by_size.insert((Reverse(scope.len()), scope.first_turn()), Arc::clone(name));
        }
        result
    }

    pub(super) fn statistics(&self, scope: Option<&str>) -> Statistics {
        let counts = self.counts();
        let (counts, outcome_count) = match scope {
            Some(scope) => (
                counts.by_scope.get(scope).copied().unwrap_or_default(),
                self.scopes.get(scope).map_or(0, Scope::len),
            ),
            None => (counts.total, self.outcome_count),
        };
        Statistics { outcome_count: outcome_count as u64, ..counts }
    }

    /// Applies `add` to the counts of `scope`, and to the total.
    pub(super) fn count(&self, scope: &str, add: impl Fn(&mut Statistics)) {
        let Counts { total, by_scope } = &mut *self.counts();
        add(total);
        if let Some(counts) = by_scope.get_mut(scope) {
            return add(counts);
        }
        if by_scope.len() >= 2 * self.scopes.len() + EMPTY_SCOPE_COUNT {
            by_scope.retain(|name, _| self.scopes.contains_key(&**name));
        }
        add(by_scope.entry(scope.into()).or_default());
    }

    fn counts(&self) -> MutexGuard<'_, Counts> {
        self.counts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn turn(&self) -> u64 {
        self.next_turn.fetch_add(1, Relaxed)
    }

    fn is_alive(&self, outcome: &VectorOutcome, now_ns: u64) -> bool {
        self.expires_at_ns(outcome).is_none_or(|expires_at_ns| now_ns < expires_at_ns)
    }

    /// The outcome's entry in `by_expiry`.
    fn expiry(&self, outcome: &VectorOutcome) -> Option<(u64, Arc<str>, Arc<str>)> {
        Some((
            self.expires_at_ns(outcome)?,
            Arc::clone(&outcome.content.scope),
            Arc::clone(&outcome.content.key),
        ))
    }

    fn expires_at_ns(&self, outcome: &VectorOutcome) -> Option<u64> {
        let limits = [self.policy.time_to_live_ns, outcome.solution().time_to_live_ns];
        outcome.emitted_at_ns().checked_add(limits.into_iter().flatten().min()?)
    }
}
