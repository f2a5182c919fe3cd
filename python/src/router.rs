//! An outcome router for agents written in Python.
//!
//! Within a process, adjustments stay the Python objects that the agent passed. They must fit in a packet only to be
//! sent to another process.

use std::collections::BTreeMap;
use std::sync::{Arc, PoisonError, RwLock};
use std::time::{SystemTime, UNIX_EPOCH};

use ceiling_core::random::mixed;
use coordination_ceiling::outcome::{
    self, Absorbed, Adjustment, AdjustmentRef, ContextHash, Outcome, OutcomeIndex, PacketError, PacketParts,
    Policy, Ranking, Record, Signature,
};
use pyo3::exceptions::PyValueError;
use pyo3::prelude::*;
use pyo3::types::{PyBool, PyBytes, PyDict, PyFloat, PyInt, PyString};

/// The outcome of one decision, as an agent shares it with others.
#[pyclass(frozen, module = "ceiling")]
pub(crate) struct OutcomePacket(StoredOutcome);

/// An outcome in the index.
#[derive(Clone)]
struct StoredOutcome {
    content: Arc<Content>,
    record: Record,
}

struct Content {
    number: u64,
    agent: String,
    signature: Signature,
    summary: String,
    confidence: f64,
    emitted_at_ns: u64,
    adjustments: Py<PyDict>,
    /// The encoded packet, or the reason why the outcome cannot be encoded.
    packet: Result<outcome::OutcomePacket, String>,
}

impl Outcome for StoredOutcome {
    fn number(&self) -> u64 {
        self.content.number
    }

    fn signature(&self) -> Signature {
        self.content.signature
    }

    fn confidence(&self) -> f64 {
        self.content.confidence
    }

    fn emitted_at_ns(&self) -> u64 {
        self.content.emitted_at_ns
    }

    fn time_to_live_ns(&self) -> Option<u64> {
        self.content.packet.as_ref().ok()?.time_to_live_ns()
    }

    fn record(&self) -> Record {
        self.record
    }

    fn recording(self, record: Record) -> Self {
        StoredOutcome { record, ..self }
    }
}

#[pymethods]
impl OutcomePacket {
    /// The ID of the agent that emitted the outcome.
    #[getter]
    fn agent_id(&self) -> &str {
        &self.0.content.agent
    }

    /// The problem's 64-bit signature, in hexadecimal. Signatures of similar problems differ in few bits.
    #[getter]
    fn problem_signature(&self) -> String {
        format!("{:016x}", self.0.content.signature.bits())
    }

    /// A summary of the decision and its result.
    #[getter]
    fn decision_summary(&self) -> &str {
        &self.0.content.summary
    }

    /// The agent's confidence, from 0 to 1.
    #[getter]
    fn confidence(&self) -> f64 {
        self.0.content.confidence
    }

    /// The lessons learned, as a dictionary of names and values.
    #[getter]
    fn adjustments(&self, py: Python<'_>) -> PyResult<Py<PyDict>> {
        Ok(self.0.content.adjustments.bind(py).copy()?.unbind())
    }

    /// Encodes the packet in at most 512 bytes, for `OutcomeRouter.receive` in another process.
    fn __bytes__<'py>(&self, py: Python<'py>) -> PyResult<Bound<'py, PyBytes>> {
        match &self.0.content.packet {
            Ok(packet) => Ok(PyBytes::new(py, packet.with_record(self.0.record).encoding())),
            Err(reason) => Err(PyValueError::new_err(reason.clone())),
        }
    }

    fn __repr__(&self) -> String {
        let Content { agent, summary, confidence, .. } = &*self.0.content;
        format!("<OutcomePacket of {agent}: {summary:?}, confidence {confidence}>")
    }
}

/// Shares outcomes among the agents of a process.
///
/// After a decision, an agent calls `emit`. Before the next one, it calls `synthesize` to learn from the outcomes of
/// similar problems. The router is thread-safe, and its calls do no I/O, so coroutines can use it.
///
/// The router stores up to `capacity` outcomes, and evicts the oldest first. A query matches outcomes whose problem has
/// a similarity of at least `similarity` (0 to 1) and that are at most `time_to_live` seconds old. The similarity
/// is the fraction of equal bits in two 64-bit signatures: of the words, or of the vectors that `embed` returns.
///
/// If you have an embedding function, use `VectorRouter(embed, cosine=...)` instead. It decides by the cosine, gives
/// far fewer wrong matches, and has scopes, deletion and saving.
#[pyclass(frozen, module = "ceiling")]
pub(crate) struct OutcomeRouter {
    policy: Policy,
    embed: Option<Py<PyAny>>,
    index: RwLock<OutcomeIndex<StoredOutcome>>,
}

/// Nanoseconds since the Unix epoch, which all processes share.
#[expect(clippy::disallowed_methods, reason = "real agents use the wall clock")]
pub(crate) fn now_ns() -> u64 {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(now.as_nanos()).unwrap_or(u64::MAX)
}

/// Validates a lifetime in seconds, and converts it.
pub(crate) fn time_to_live_ns(seconds: Option<f64>) -> PyResult<Option<u64>> {
    if seconds.is_some_and(|seconds| seconds.is_nan() || seconds <= 0.0) {
        return Err(PyValueError::new_err("`time_to_live` must be a positive number of seconds"));
    }
    Ok(seconds.map(|seconds| (seconds * 1e9) as u64))
}

/// Converts a Python value for a packet; `None` if packets do not support it.
pub(crate) fn to_adjustment<'a>(value: &'a Bound<'_, PyAny>) -> Option<AdjustmentRef<'a>> {
    if let Ok(flag) = value.cast::<PyBool>() {
        Some(AdjustmentRef::Flag(flag.is_true()))
    } else if let Ok(text) = value.cast::<PyString>() {
        text.to_str().ok().map(AdjustmentRef::Text)
    } else if value.cast::<PyInt>().is_ok() {
        // Packets store numbers as `f64`, which would round a larger integer.
        let whole = value.extract::<i64>().ok().filter(|whole| (*whole as f64).abs() < EXACT_INTEGER_MAX);
        whole.map(|whole| AdjustmentRef::Number(whole as f64))
    } else if value.cast::<PyFloat>().is_ok() {
        value.extract().ok().map(AdjustmentRef::Number)
    } else {
        None
    }
}

/// Builds an outcome's packet. The inner error says why it cannot be encoded. An invalid confidence or agent ID raises
/// an exception in either case.
fn packet(
    parts: &PacketParts<'_>,
    adjustments: &Bound<'_, PyDict>,
) -> PyResult<Result<outcome::OutcomePacket, String>> {
    let checked = outcome::OutcomePacket::from_parts(&PacketParts { summary: "", ..*parts });
    if let Err(error) = checked
        && !matches!(error, PacketError::TooLong { .. })
    {
        return Err(PyValueError::new_err(error.to_string()));
    }
    let pairs: Vec<(Bound<'_, PyAny>, Bound<'_, PyAny>)> = adjustments.iter().collect();
    let mut sendable = Vec::with_capacity(pairs.len());
    for (name, value) in &pairs {
        match (name.cast::<PyString>().ok().and_then(|name| name.to_str().ok()), to_adjustment(value)) {
            (Some(name), Some(value)) => sendable.push((name, value)),
            _ => {
                let reason = format!(
                    "cannot encode the adjustment {name}: it needs a string name, and a value that is \
                         a string, float, bool or integer below 2**53"
                );
                return Ok(Err(reason));
            }
        }
    }
    let whole = outcome::OutcomePacket::from_parts(&PacketParts { adjustments: &sendable, ..*parts });
    Ok(whole.map_err(|error| error.to_string()))
}

/// Every integer below this is exactly representable as `f64`.
const EXACT_INTEGER_MAX: f64 = (1_u64 << 53) as f64;

/// Converts adjustments to a dictionary. Whole numbers become `int`, so that they work as counts and indices.
pub(crate) fn adjustments_dict<'py>(
    py: Python<'py>,
    values: &BTreeMap<String, Adjustment>,
) -> PyResult<Bound<'py, PyDict>> {
    let adjustments = PyDict::new(py);
    for (name, value) in values {
        match value {
            Adjustment::Number(number) if number.fract() == 0.0 && number.abs() < EXACT_INTEGER_MAX => {
                adjustments.set_item(name, *number as i64)?;
            }
            Adjustment::Number(number) => adjustments.set_item(name, number)?,
            Adjustment::Text(text) => adjustments.set_item(name, text)?,
            Adjustment::Flag(is_set) => adjustments.set_item(name, is_set)?,
        }
    }
    Ok(adjustments)
}

impl OutcomeRouter {
    fn absorb(&self, stored: StoredOutcome) -> bool {
        let mut index = self.index.write().unwrap_or_else(PoisonError::into_inner);
        index.update(stored.number(), stored.record);
        let absorbed = index.absorb(stored, &self.policy);
        drop(index);
        !matches!(absorbed, Absorbed::Copy)
    }

    /// Computes a problem's signature from its words or its embedding.
    fn signature(&self, py: Python<'_>, context: &str) -> PyResult<Signature> {
        let Some(embed) = &self.embed else { return Ok(Signature::of_context(context)) };
        let embedding = embed.bind(py).call1((context,))?;
        let numbers = embedding.try_iter()?.map(|number| number?.extract::<f64>());
        let numbers = numbers.collect::<PyResult<Vec<f64>>>()?;
        if numbers.is_empty() || !numbers.iter().all(|number| number.is_finite()) {
            return Err(PyValueError::new_err("`embed` must return a non-empty sequence of finite numbers"));
        }
        Ok(Signature::of_embedding(numbers))
    }

    fn ranked(&self, py: Python<'_>, context: &str, top_k: i64) -> PyResult<Ranking<StoredOutcome>> {
        let top_k = usize::try_from(top_k).map_err(|_| PyValueError::new_err("`top_k` must be 0 or more"))?;
        let policy = Policy { top_k, ..self.policy };
        let signature = self.signature(py, context)?;
        let mut ranking = Ranking::new();
        let index = self.index.read().unwrap_or_else(PoisonError::into_inner);
        index.rank(signature, now_ns(), &policy, &mut ranking);
        Ok(ranking)
    }
}

#[pymethods]
impl OutcomeRouter {
    #[new]
    #[pyo3(signature = (*, capacity=100_000, similarity=0.85, time_to_live=None, embed=None))]
    fn new(
        capacity: usize,
        similarity: f64,
        time_to_live: Option<f64>,
        embed: Option<Py<PyAny>>,
    ) -> PyResult<Self> {
        if !(0.0..=1.0).contains(&similarity) {
            return Err(PyValueError::new_err("`similarity` must be between 0 and 1"));
        }
        let time_to_live_ns = time_to_live_ns(time_to_live)?;
        if capacity == 0 {
            return Err(PyValueError::new_err("`capacity` must be 1 or more"));
        }
        let policy = Policy { capacity, similarity_min: similarity, time_to_live_ns, ..Policy::default() };
        Ok(OutcomeRouter { policy, embed, index: RwLock::default() })
    }

    /// Stores the outcome of a decision, and returns its packet, which can be sent to other processes.
    #[pyo3(signature = (agent_id, context, summary, confidence, adjustments=None))]
    fn emit(
        &self,
        py: Python<'_>,
        agent_id: &str,
        context: &str,
        summary: &str,
        confidence: f64,
        adjustments: Option<Bound<'_, PyAny>>,
    ) -> PyResult<OutcomePacket> {
        let learned = PyDict::new(py);
        if let Some(adjustments) = adjustments {
            learned.update(adjustments.cast()?)?;
        }
        let signature = self.signature(py, context)?;
        let parts = PacketParts {
            agent: agent_id,
            context: ContextHash::of(context),
            signature,
            summary,
            confidence,
            emitted_at_ns: now_ns(),
            time_to_live_ns: None,
            adjustments: &[],
        };
        let packet = packet(&parts, &learned)?;
        let number = match &packet {
            Ok(packet) => packet.number(),
            // There is no encoding to hash, so derive the ID from the dictionary's address and the time.
            Err(_) => mixed(learned.as_ptr() as u64, parts.emitted_at_ns),
        };
        let content = Content {
            number,
            agent: agent_id.to_owned(),
            signature,
            summary: summary.to_owned(),
            confidence,
            emitted_at_ns: parts.emitted_at_ns,
            adjustments: learned.unbind(),
            packet,
        };
        let stored = StoredOutcome { content: Arc::new(content), record: Record::default() };
        self.absorb(stored.clone());
        Ok(OutcomePacket(stored))
    }

    /// Merges the `top_k` best outcomes of similar problems. Returns a dictionary with `peer_confidence` (their mean
    /// confidence) and `synthesis` (their adjustments), or an empty one if nothing matches. If adjustments conflict,
    /// the best-ranked outcome wins.
    #[pyo3(signature = (context, top_k=5))]
    fn synthesize<'py>(&self, py: Python<'py>, context: &str, top_k: i64) -> PyResult<Bound<'py, PyDict>> {
        let ranking = self.ranked(py, context, top_k)?;
        let result = PyDict::new(py);
        let Some(confidence) = ranking.confidence_mean() else { return Ok(result) };
        let merged = PyDict::new(py);
        for (_, stored) in ranking.iter() {
            for (name, value) in stored.content.adjustments.bind(py).iter() {
                // Outcomes are ranked best first, so the first value for a name wins.
                if !merged.contains(&name)? {
                    merged.set_item(name, value)?;
                }
            }
        }
        result.set_item("peer_confidence", confidence)?;
        result.set_item("synthesis", merged)?;
        Ok(result)
    }

    /// Returns the outcomes that `synthesize` would merge, best first.
    #[pyo3(signature = (context, top_k=5))]
    fn peers(&self, py: Python<'_>, context: &str, top_k: i64) -> PyResult<Vec<OutcomePacket>> {
        let ranking = self.ranked(py, context, top_k)?;
        Ok(ranking.iter().map(|(_, stored)| OutcomePacket(stored.clone())).collect())
    }

    /// Records whether reusing an outcome worked, which raises or lowers its rank. Returns the packet with its updated
    /// track record, which can be sent to other processes.
    fn feedback(&self, packet: &OutcomePacket, has_worked: bool) -> OutcomePacket {
        let number = packet.0.number();
        let mut index = self.index.write().unwrap_or_else(PoisonError::into_inner);
        let mut record = index.get(number).unwrap_or(&packet.0).record;
        record.note(has_worked);
        index.update(number, record);
        OutcomePacket(StoredOutcome { record, ..packet.0.clone() })
    }

    /// Stores an encoded packet from another process. Returns `False` if the router already has it.
    fn receive(&self, py: Python<'_>, packet: Vec<u8>) -> PyResult<bool> {
        let packet = outcome::OutcomePacket::decode(&packet);
        let packet = packet.map_err(|error| PyValueError::new_err(error.to_string()))?;
        let content = Content {
            number: packet.number(),
            agent: packet.agent().to_owned(),
            signature: packet.signature(),
            summary: packet.summary().to_owned(),
            confidence: packet.confidence(),
            emitted_at_ns: packet.emitted_at_ns(),
            adjustments: adjustments_dict(py, packet.adjustments())?.unbind(),
            packet: Ok(packet.with_record(Record::default())),
        };
        Ok(self.absorb(StoredOutcome { content: Arc::new(content), record: packet.record() }))
    }

    /// Always true, so that an empty router is not mistaken for `None`.
    fn __bool__(&self) -> bool {
        true
    }

    fn __len__(&self) -> usize {
        self.index.read().unwrap_or_else(PoisonError::into_inner).len()
    }
}
