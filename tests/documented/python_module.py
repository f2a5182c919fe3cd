"""The names, signatures and fields that the Python module of 0.6.0 documents.

`python/tests/test_documented.py` checks them. A class has `__init__` only if a program creates it.
"""

# A field of a data class, in its position.
FIELD = "field"
PROPERTY = "property"


class Imported:
    scenario = PROPERTY
    report = PROPERTY

    def save(self, path, *, force=False): ...
    def _repr_html_(self): ...


class ImportedQueries:
    study = PROPERTY
    scenario = PROPERTY
    report = PROPERTY
    pairs = PROPERTY

    def judged(self, judgements): ...
    def save(self, path, *, force=False): ...
    def save_pairs(self, path, *, force=False): ...


class OutcomePacket:
    agent_id = PROPERTY
    problem_signature = PROPERTY
    decision_summary = PROPERTY
    confidence = PROPERTY
    adjustments = PROPERTY

    def __bytes__(self): ...


class OutcomeRouter:
    def __init__(self, *, capacity=100000, similarity=0.85, time_to_live=None, embed=None): ...
    def emit(self, agent_id, context, summary, confidence, adjustments=None): ...
    def synthesize(self, context, top_k=5): ...
    def peers(self, context, top_k=5): ...
    def feedback(self, packet, has_worked): ...
    def receive(self, packet): ...
    def __bool__(self): ...
    def __len__(self): ...


class Plan:
    report = PROPERTY
    verdict = PROPERTY
    answer = PROPERTY
    answers = PROPERTY
    checks = PROPERTY
    needs = PROPERTY
    unit = PROPERTY
    ceiling = PROPERTY
    capacity = PROPERTY
    bottleneck = PROPERTY
    cost_per_request = PROPERTY
    designs = PROPERTY
    recommended = PROPERTY

    def to_markdown(self): ...
    def to_junit(self): ...
    def to_html(self): ...
    def save(self, folder): ...
    def _repr_html_(self): ...


class QueryPair:
    id = FIELD
    indexes = FIELD
    texts = FIELD


class Results:
    answer = PROPERTY
    answers = PROPERTY
    tables = PROPERTY
    table = PROPERTY
    models = PROPERTY
    files = PROPERTY
    chart = PROPERTY

    def save(self, folder): ...
    def to_arrow(self): ...
    def to_pandas(self): ...
    def to_polars(self): ...
    def __arrow_c_stream__(self, requested_schema=None): ...
    def _repr_html_(self): ...


class RouterStatistics:
    outcome_count = FIELD
    lookup_count = FIELD
    hit_count = FIELD
    worked_count = FIELD
    failed_count = FIELD
    evicted_count = FIELD
    expired_count = FIELD
    hit_ratio = PROPERTY
    wrong_ratio = PROPERTY


class ScenarioError(ValueError):
    pass


class Study:
    name = PROPERTY
    question = PROPERTY
    topologies = PROPERTY
    agents = PROPERTY

    def __init__(self, scenario=None, /, *, changes=None, **tables): ...
    def changed(self, changes): ...
    def combinations(self): ...
    def to_toml(self): ...
    def run(
        self,
        agents=None,
        *,
        topologies=None,
        replicates=None,
        seed=None,
        precision=None,
        replicates_max=100,
        decisions=False,
        jobs=None,
        client=None,
        progress=None,
    ): ...
    def find(
        self,
        *,
        topologies=None,
        limits=None,
        precision=None,
        agents_max=None,
        over=None,
        knob=None,
        crossover=None,
        agents=None,
        jobs=None,
        progress=None,
        law=False,
    ): ...
    def explain(self, agents, *, topologies=None, sensitivity=True, jobs=None, progress=None): ...


class Table:
    columns = PROPERTY
    units = PROPERTY
    meanings = PROPERTY

    def to_dict(self): ...
    def to_arrow(self): ...
    def to_pandas(self): ...
    def to_polars(self): ...
    def to_csv(self): ...
    def __arrow_c_stream__(self, requested_schema=None): ...
    def __len__(self): ...
    def _repr_html_(self): ...


class Threshold:
    cosine = FIELD
    pair_count = FIELD
    hit_count = FIELD
    wrong_count = FIELD


class VectorOutcome:
    key = PROPERTY
    scope = PROPERTY
    agent_id = PROPERTY
    decision_summary = PROPERTY
    confidence = PROPERTY
    adjustments = PROPERTY
    emitted_at = PROPERTY

    def __bytes__(self): ...


class VectorRouter:
    def __init__(self, embed=None, *, cosine, capacity=100000, time_to_live=None, model=""): ...
    def emit(
        self,
        agent_id,
        context,
        summary,
        confidence,
        adjustments=None,
        *,
        scope="",
        vector=None,
        time_to_live=None,
    ): ...
    def lookup(self, context, *, scope=""): ...
    def peers(self, context, top_k=5, *, scope=""): ...
    def synthesize(self, context, top_k=5, *, scope=""): ...
    def feedback(self, match, has_worked): ...
    def delete(self, key, *, scope=""): ...
    def delete_scope(self, scope): ...
    def statistics(self, *, scope=None): ...
    def receive(self, message, *, scope=None): ...
    def save(self, path, *, scope=None): ...
    def load(self, path, *, scope=None): ...
    def __bool__(self): ...
    def __len__(self): ...


class Match(VectorOutcome):
    similarity = PROPERTY


def import_queries(queries, *, embed=None, embeddings=None, labels=None, columns=None): ...
def import_traces(
    traces,
    *,
    format=None,
    columns=None,
    zone=None,
    holdout=1 / 3,
    anonymous=False,
    limits=None,
    workers=None,
    pools=None,
    sampled=None,
    no_other_limits=False,
): ...
def pick_threshold(pairs, wrong_ratio, *, embed=None): ...
def plan(
    system,
    *,
    scale=None,
    users=None,
    rate=None,
    limits=None,
    changes=None,
    workers=None,
    pools=None,
    sampled=None,
    no_other_limits=False,
    topology=None,
    queries=None,
    jobs=None,
    progress=None,
    core_price=None,
): ...
