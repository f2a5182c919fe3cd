"""`VectorRouter` and `pick_threshold`: matches, scopes, files, messages and invalid input."""

import itertools
import math
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import numpy as np
import pytest

import ceiling

EMBEDDINGS = {
    "I lost my card": [0.8, 0.6, 0.0],
    "my card is gone": [0.6, 0.8, 0.0],
    "close my account": [0.0, 0.0, 1.0],
}
LOST, GONE, CLOSE = EMBEDDINGS


def new_router(**options: Any) -> ceiling.VectorRouter:  # noqa: ANN401
    return ceiling.VectorRouter(EMBEDDINGS.__getitem__, **{"cosine": 0.85, **options})


def keys(router: ceiling.VectorRouter, context: str, scope: str = "") -> list[str]:
    return [match.key for match in router.peers(context, scope=scope)]


def test_a_match_has_its_similarity_key_and_solution() -> None:
    router = new_router()
    assert router
    assert router.lookup(GONE) is None
    router.emit("agent 47", LOST, "order a new one", 0.9, {"form": "card", "days": 3, "is_free": True})
    match = router.lookup(GONE)
    assert match is not None
    assert match.key == LOST
    assert match.similarity == pytest.approx(0.96)
    assert (match.agent_id, match.decision_summary, match.confidence) == ("agent 47", "order a new one", 0.9)
    assert match.adjustments == {"form": "card", "days": 3, "is_free": True}
    assert router.lookup(CLOSE) is None


def test_the_most_similar_outcome_wins_a_conflict() -> None:
    router = new_router()
    assert router.synthesize(GONE) == {}
    router.emit("one", LOST, "", 1.0, {"form": "card", "days": 3})
    router.emit("other", GONE, "", 0.5, {"form": "theft"})
    known = router.synthesize(GONE)
    assert [match.key for match in known.pop("matches")] == [GONE, LOST]
    assert known == {"peer_confidence": 0.75, "synthesis": {"form": "theft", "days": 3}}


def test_any_sequence_of_numbers_is_a_vector() -> None:
    router = ceiling.VectorRouter(cosine=1.0)
    router.emit("agent", "key", "", 0.9, vector=[3, 4])
    vectors: list[Any] = [(6.0, 8.0), iter([3, 4]), np.array([3, 9, 4])[::2], np.array([3, 4], np.float16)]
    assert all(router.lookup(vector) for vector in vectors)
    with pytest.raises(TypeError, match="set `embed`"):
        router.lookup("key")


def test_a_scope_has_its_own_outcomes_and_statistics() -> None:
    router = new_router()
    router.emit("agent", LOST, "", 0.9, scope="acme")
    router.emit("agent", GONE, "", 0.9, scope="globex")
    assert [keys(router, LOST, scope) for scope in ("acme", "globex", "")] == [[LOST], [GONE], []]
    assert router.statistics(scope="acme").hit_ratio == 1
    assert router.statistics().hit_ratio == 2 / 3
    assert not router.delete(LOST, scope="globex")
    assert router.delete_scope("globex") == 1
    assert router.statistics(scope="globex").hit_ratio is None
    assert router.delete(LOST, scope="acme")
    assert (len(router), keys(router, LOST, "acme")) == (0, [])


def test_the_statistics_count_feedback_evictions_and_expiries() -> None:
    router = new_router(capacity=1)
    router.emit("agent", LOST, "", 0.9)
    [match] = router.peers(GONE)
    for has_worked in (True, True, True, False):
        router.feedback(match, has_worked)
    assert (keys(router, GONE), keys(router, LOST)) == ([], [LOST])
    router.emit("agent", CLOSE, "", 0.9, time_to_live=0.001)
    time.sleep(0.01)
    assert router.feedback(match, has_worked=True) is None
    assert router.statistics() == ceiling.RouterStatistics(
        outcome_count=0,
        lookup_count=3,
        hit_count=2,
        worked_count=4,
        failed_count=1,
        evicted_count=1,
        expired_count=1,
    )
    assert router.statistics().wrong_ratio == 0.2


def test_a_saved_router_loads_with_its_scopes(tmp_path: Path) -> None:
    router, path = new_router(), tmp_path / "outcomes"
    router.emit("agent", LOST, "", 0.9, scope="acme")
    router.emit("agent", GONE, "", 0.9, scope="globex")
    router.save(path)
    assert path.stat().st_mode & 0o777 == 0o600
    loaded = new_router()
    assert (loaded.load(path, scope="acme"), loaded.load(str(path)), loaded.load(path)) == (1, 1, 0)
    assert keys(loaded, LOST, "globex") == [GONE]
    path.chmod(0o640)
    router.save(path, scope="acme")
    assert (new_router().load(path), path.stat().st_mode & 0o777) == (1, 0o640)
    assert list(tmp_path.iterdir()) == [path]


def test_a_router_does_not_replace_a_file_of_another_type(tmp_path: Path) -> None:
    path = tmp_path / "notes.txt"
    path.write_text("mine")
    with pytest.raises(FileExistsError, match="not a saved router"):
        new_router().save(path)
    assert path.read_text() == "mine"


def test_a_foreign_or_damaged_file_adds_nothing(tmp_path: Path) -> None:
    router, path = new_router(model="small"), tmp_path / "outcomes"
    router.emit("agent", LOST, "", 0.9)
    router.save(path)
    with pytest.raises(ValueError, match='from the model "small"'):
        new_router(model="large").load(path)
    saved, loaded = path.read_bytes(), new_router(model="small")
    damaged = {"truncated": saved[:-1], "corrupted": saved.replace(b"lost", b"last"), "not a saved": b"{}"}
    for message, content in damaged.items():
        path.write_bytes(content)
        with pytest.raises(ValueError, match=f"cannot load .*outcomes: .*{message}"):
            loaded.load(path)
    assert len(loaded) == 0


def test_an_outcome_travels_to_another_router() -> None:
    message, elsewhere = bytes(new_router().emit("agent", LOST, "", 0.9, scope="acme")), new_router()
    with pytest.raises(ValueError, match='scope "globex"'):
        elsewhere.receive(message, scope="globex")
    assert (elsewhere.receive(message), elsewhere.receive(bytearray(message))) == (True, False)
    assert keys(elsewhere, GONE, "acme") == [LOST]
    with pytest.raises(ValueError, match="is a packet"):
        elsewhere.receive(bytes(ceiling.OutcomeRouter().emit("agent", LOST, "", 0.9)))


@pytest.mark.parametrize(
    ("vector", "error", "message"),
    [
        ([1.0, 0.0], ValueError, "has 2 numbers, but the others have 3"),
        ([1.0, math.nan, 0.0], ValueError, "NaN or infinite at index 1"),
        ([1.0, 0.0, math.inf], ValueError, "NaN or infinite at index 2"),
        ([0.0, 0.0, 0.0], ValueError, "is zero"),
        ([], ValueError, "1 to 65536 numbers"),
        (itertools.repeat(1.0), ValueError, "1 to 65536 numbers"),
        (np.ones((1, 3)), ValueError, r"shape \(1, 3\)"),
        ([[1.0, 0.0, 0.0]], TypeError, "flat sequence"),
        (b"abc", TypeError, "not bytes"),
    ],
)
def test_an_invalid_vector_changes_nothing(vector: list[float], error: type[Exception], message: str) -> None:
    router = new_router()
    router.emit("agent", LOST, "", 0.9)
    before = router.statistics()
    with pytest.raises(error, match=message):
        router.emit("agent", LOST, "", 0.9, vector=vector)
    with pytest.raises(error, match=message):
        router.lookup(vector)
    assert router.statistics() == before


def test_invalid_settings_and_solutions_are_rejected() -> None:
    for name, value in {"cosine": math.nan, "capacity": -1, "time_to_live": 0}.items():
        with pytest.raises(ValueError, match=name):
            new_router(**{name: value})
    with pytest.raises(ValueError, match="confidence"):
        new_router().emit("agent", LOST, "", 1.5)
    with pytest.raises(TypeError, match="adjustment 'tools'"):
        new_router().emit("agent", LOST, "", 0.9, {"tools": ["ledger"]})  # type: ignore[dict-item]


def test_equal_vectors_match_and_respect_the_capacity() -> None:
    router = ceiling.VectorRouter(cosine=0.85, capacity=500)
    for index in range(1_000):
        router.emit("agent", str(index), "", 0.9, vector=[1.0] * 8)
    assert len(router) == 500
    assert [match.similarity for match in router.peers([1.0] * 8)] == [1.0] * 5


def test_threads_find_only_their_own_scopes() -> None:
    router = ceiling.VectorRouter(cosine=0.99)
    vectors = np.random.default_rng(1).standard_normal((300, 32))

    def found_scopes(scope: str) -> list[str]:
        scopes: list[str] = []
        for index, vector in enumerate(vectors):
            router.emit("agent", str(index), "", 0.9, scope=scope, vector=vector)
            scopes += [match.scope for match in router.peers(vector, scope=scope)]
        return scopes

    with ThreadPoolExecutor(4) as pool:
        assert list(pool.map(found_scopes, "abcd")) == [[scope] * 300 for scope in "abcd"]


def test_a_threshold_is_picked_from_similarities_vectors_or_texts() -> None:
    pairs = [(index / 1000, index >= 850) for index in range(700, 1000)]
    assert ceiling.pick_threshold(pairs, 0.05) == ceiling.Threshold(
        cosine=0.847, pair_count=300, hit_count=153, wrong_count=3
    )
    texts = [(LOST, GONE, True), (LOST, CLOSE, False)] * 100
    picked = ceiling.pick_threshold(texts, 0.05, embed=EMBEDDINGS.__getitem__)
    vectors = [(EMBEDDINGS[one], EMBEDDINGS[other], is_same) for one, other, is_same in texts]
    assert ceiling.pick_threshold(vectors, 0.05) == picked
    router = new_router(cosine=picked.cosine)
    router.emit("agent", LOST, "", 0.9)
    assert (keys(router, GONE), keys(router, CLOSE)) == ([LOST], [])


@pytest.mark.parametrize(
    ("pairs", "message"),
    [
        ([(0.9, True)] * 58, "at least 59"),
        ([(0.9, True), (0.9, False)] * 100, "show no threshold"),
        ([(0.9, "no")], "pair at index 0"),
        ([(0.9, True), (math.nan, True)], "pair at index 1"),
    ],
)
def test_unsuitable_pairs_give_no_threshold(pairs: list[tuple[float, bool]], message: str) -> None:
    with pytest.raises(ValueError, match=message):
        ceiling.pick_threshold(pairs, 0.05)
