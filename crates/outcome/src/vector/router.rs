//! The thread-safe router that matches problems by the cosine of their embeddings.

use std::fmt;
use std::sync::{Arc, OnceLock, RwLock, RwLockWriteGuard};

use super::error::RouterError;
use super::outcome::{Content, Feedback, Match, Solution, VectorOutcome};
use super::policy::VectorPolicy;
use super::statistics::Statistics;
use super::store::Store;
use super::{format, unit};

/// A thread-safe store that finds the outcomes of similar problems by the cosine of their embeddings. Clones share the
/// same store, and lookups run in parallel.
///
/// Each outcome belongs to a *scope*, such as a tenant, and only lookups in that scope find it. Without tenants, pass
/// `""`. A scope has one outcome for each *key*, which is usually the text of the problem. The first stored vector sets
/// the dimension for all scopes. Vectors need not have length 1.
///
/// Bit sketches select the candidates, and the exact cosine decides. So a match is never below the threshold. In a
/// scope of 256 or more outcomes, a lookup may miss 1 % of the outcomes that are just above it.
///
/// ```
/// use ceiling_outcome::{Solution, VectorPolicy, VectorRouter};
///
/// let router = VectorRouter::new(VectorPolicy::new(0.85), || 0)?;
/// let solution = Solution::new("agent 47", "order a new card in the app", 0.9).with("form", "card");
/// let outcome = router.emit("acme", "I lost my card", &[0.8, 0.6, 0.0], solution)?;
///
/// let found = router.lookup("acme", &[0.6, 0.8, 0.0])?.expect("the cosine is 0.96");
/// assert_eq!(found.key(), "I lost my card");
/// assert!((found.similarity() - 0.96).abs() < 1e-6);
/// assert_eq!(router.lookup("globex", &[0.6, 0.8, 0.0])?, None);
///
/// // Another process receives one outcome, or loads them all.
/// let elsewhere = VectorRouter::new(VectorPolicy::new(0.85), || 0)?;
/// assert!(elsewhere.receive(&outcome.encode(), Some("acme"))?);
/// assert_eq!(elsewhere.load(&router.save(None), None)?, 0, "nothing is new");
/// # Ok::<(), ceiling_outcome::RouterError>(())
/// ```
#[derive(Clone)]
pub struct VectorRouter {
    shared: Arc<Shared>,
}

struct Shared {
    policy: VectorPolicy,
    model: Arc<str>,
    clock: Box<dyn Fn() -> u64 + Send + Sync>,
    /// Set before the first outcome is stored.
    dimension: OnceLock<usize>,
    store: RwLock<Store>,
}

const UNPOISONED: &str = "no thread panics while holding the lock";

impl VectorRouter {
    /// The maximum number of numbers in a vector.
    pub const DIMENSION_MAX: usize = 65_536;

    /// Creates an empty router. `clock` returns the time in nanoseconds. Routers that exchange or save outcomes should
    /// use the same clock, such as Unix time.
    ///
    /// # Errors
    ///
    /// Returns an error if the threshold is not from 0 to 1, or the capacity is zero.
    pub fn new(
        policy: VectorPolicy,
        clock: impl Fn() -> u64 + Send + Sync + 'static,
    ) -> Result<Self, RouterError> {
        if !(0.0..=1.0).contains(&policy.cosine_min) {
            return Err(RouterError::ThresholdOutOfRange(policy.cosine_min));
        }
        if policy.capacity == 0 {
            return Err(RouterError::NoCapacity);
        }
        let (model, store) = (policy.model.as_str().into(), RwLock::new(Store::new(policy.clone())));
        let shared = Shared { policy, model, clock: Box::new(clock), dimension: OnceLock::new(), store };
        Ok(VectorRouter { shared: Arc::new(shared) })
    }

    /// Stores the solution of the problem `key`, whose embedding is `vector`, and replaces an earlier one. Returns the
    /// outcome, so that you can [encode](VectorOutcome::encode) it for other processes.
    ///
    /// # Errors
    ///
    /// Returns an error if the solution is invalid, or the vector is zero, not finite or of another dimension.
    pub fn emit(
        &self,
        scope: &str,
        key: &str,
        vector: &[f32],
        mut solution: Solution,
    ) -> Result<VectorOutcome, RouterError> {
        solution.check()?;
        // The encoding does not distinguish these two, and a copy must equal its original.
        solution.time_to_live_ns = solution.time_to_live_ns.filter(|limit| *limit != u64::MAX);
        let vector = unit::normalized(vector)?;
        self.fix_dimension(vector.len())?;
        let (mut store, now_ns) = self.write();
        // Other routers retain the later outcome, so this one must be later even if the clocks disagree.
        let earliest_ns = store.get(scope, key).map_or(0, |old| old.emitted_at_ns().saturating_add(1));
        let (model, emitted_at_ns) = (Arc::clone(&self.shared.model), now_ns.max(earliest_ns));
        let content =
            Content { model, scope: scope.into(), key: key.into(), vector, solution, emitted_at_ns };
        let outcome = VectorOutcome { content: Arc::new(content), feedback: Feedback::NONE };
        store.replace(outcome.clone(), now_ns);
        Ok(outcome)
    }

    /// The most similar outcome in `scope`, or `None` if none reaches the threshold.
    ///
    /// # Errors
    ///
    /// Returns an error if the vector is zero, not finite or of another dimension.
    pub fn lookup(&self, scope: &str, vector: &[f32]) -> Result<Option<Match>, RouterError> {
        Ok(self.nearest(scope, vector, 1)?.pop())
    }

    /// Up to `count` outcomes in `scope` that reach the threshold, the most similar first. Confidence and feedback
    /// break ties.
    ///
    /// # Errors
    ///
    /// Returns the same errors as [`Self::lookup`].
    pub fn nearest(&self, scope: &str, vector: &[f32], count: usize) -> Result<Vec<Match>, RouterError> {
        let vector = unit::normalized(vector)?;
        let now_ns = (self.shared.clock)();
        let store = self.shared.store.read().expect(UNPOISONED);
        if let Some(dimension) = self.shared.dimension.get() {
            unit::check_dimension(*dimension, vector.len())?;
        }
        Ok(store.nearest(scope, &vector, count, now_ns))
    }

    /// Reports whether the reuse of a match worked. After a failure, the outcome matches only problems that are more
    /// similar than this one was. So an outcome that fails for its own problem never matches again.
    ///
    /// Returns the updated outcome to send to other processes, or `None` if it is no longer stored.
    pub fn feedback(&self, reused: &Match, has_worked: bool) -> Option<VectorOutcome> {
        let (mut store, _) = self.write();
        store.count(reused.outcome.scope(), |counts| {
            counts.worked_count += u64::from(has_worked);
            counts.failed_count += u64::from(!has_worked);
        });
        let stored = store.copy_of(&reused.outcome)?;
        stored.feedback.note(reused.similarity, has_worked);
        Some(stored.clone())
    }

    /// Removes the outcome of `key`, and returns `true` if there was one. Other routers retain their copies.
    pub fn delete(&self, scope: &str, key: &str) -> bool {
        self.write().0.remove(scope, key)
    }

    /// Removes the outcomes and the statistics of `scope`, and returns the number of the outcomes.
    pub fn delete_scope(&self, scope: &str) -> usize {
        self.write().0.remove_scope(scope)
    }

    /// The counts of one scope, or with `None` of the whole router. If more than 10,000 scopes have no outcomes, their
    /// own counts may restart at zero.
    pub fn statistics(&self, scope: Option<&str>) -> Statistics {
        self.write().0.statistics(scope)
    }

    /// Stores the result of [`VectorOutcome::encode`] in the outcome's own scope. With `Some(scope)`, rejects an
    /// outcome of any other scope. The content is trusted: access control is up to the transport.
    ///
    /// Returns `false` if the outcome has expired, or if the router has it or a newer one for its key. The feedback of
    /// a duplicate is still merged.
    ///
    /// # Errors
    ///
    /// Returns an error if the message is invalid, or has another model, dimension or scope.
    pub fn receive(&self, message: &[u8], scope: Option<&str>) -> Result<bool, RouterError> {
        let outcomes = format::decode(&self.shared.model, message)?;
        match (outcomes.as_slice(), scope) {
            ([outcome], Some(scope)) if outcome.scope() != scope => {
                Err(RouterError::OtherScope(scope.to_owned()))
            }
            ([_], _) => Ok(self.absorb(outcomes)? == 1),
            _ => Err(RouterError::NotOneOutcome(outcomes.len())),
        }
    }

    /// Encodes the outcomes of one scope, or with `None` of all, with a version and a checksum. It includes their
    /// feedback and order of use, but neither the policy nor the statistics.
    pub fn save(&self, scope: Option<&str>) -> Vec<u8> {
        let outcomes = self.write().0.outcomes(scope);
        format::encode(&self.shared.model, &outcomes)
    }

    /// Adds the outcomes that [`Self::save`] has encoded, as if each was received: those of one scope, or with `None`
    /// all. Returns the number of new outcomes, including any that were evicted again.
    ///
    /// # Errors
    ///
    /// Returns an error, and adds nothing, if the input is foreign, truncated or corrupted, or has another model or
    /// dimension.
    pub fn load(&self, saved: &[u8], scope: Option<&str>) -> Result<usize, RouterError> {
        let mut outcomes = format::decode(&self.shared.model, saved)?;
        outcomes.retain(|outcome| scope.is_none_or(|scope| outcome.scope() == scope));
        self.absorb(outcomes)
    }

    /// The number of outcomes in all scopes.
    pub fn len(&self) -> usize {
        self.statistics(None).outcome_count as usize
    }

    /// Returns `true` if no scope has an outcome.
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// The router's policy.
    pub fn policy(&self) -> &VectorPolicy {
        &self.shared.policy
    }

    /// Stores outcomes of one dimension, and returns the number of new ones. Lookups can run between them.
    fn absorb(&self, outcomes: Vec<VectorOutcome>) -> Result<usize, RouterError> {
        if let Some(first) = outcomes.first() {
            self.fix_dimension(first.vector().len())?;
        }
        let absorb = |outcome| {
            let (mut store, now_ns) = self.write();
            usize::from(store.absorb(outcome, now_ns))
        };
        Ok(outcomes.into_iter().map(absorb).sum())
    }

    fn fix_dimension(&self, dimension: usize) -> Result<(), RouterError> {
        unit::check_dimension(*self.shared.dimension.get_or_init(|| dimension), dimension)
    }

    /// Locks the store, and removes the expired outcomes. Also returns the time.
    fn write(&self) -> (RwLockWriteGuard<'_, Store>, u64) {
        let now_ns = (self.shared.clock)();
        let mut store = self.shared.store.write().expect(UNPOISONED);
        store.remove_expired(now_ns);
        (store, now_ns)
    }
}

impl fmt::Debug for VectorRouter {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = formatter.debug_struct("VectorRouter");
        fields.field("policy", self.policy()).field("outcomes", &self.len()).finish_non_exhaustive()
    }
}
