"""`OutcomeRouter`: emitting, ranking, encoding and concurrent use."""

import asyncio
from concurrent.futures import ThreadPoolExecutor

import pytest

import ceiling

INVOICES = "find every invoice of the last quarter that was paid twice and say which customer to repay"


def test_emit_and_synthesize_have_the_documented_fields() -> None:
    router = ceiling.OutcomeRouter()
    assert router.synthesize(INVOICES) == {}
    packet = router.emit("agent_47", INVOICES, "joined on amount", 0.9, {"depth": 3, "tools": ["ledger"]})
    router.emit(agent_id="agent_12", context=INVOICES, summary="guessed", confidence=0.5)
    assert (packet.agent_id, packet.decision_summary, packet.confidence) == (
        "agent_47",
        "joined on amount",
        0.9,
    )
    assert packet.adjustments == {"depth": 3, "tools": ["ledger"]}
    assert len(packet.problem_signature) == 16
    known = router.synthesize(INVOICES, top_k=2)
    assert known == {"peer_confidence": 0.7, "synthesis": {"depth": 3, "tools": ["ledger"]}}
    assert router.synthesize(INVOICES, top_k=1)["peer_confidence"] == 0.9


def test_only_similar_problems_match() -> None:
    router = ceiling.OutcomeRouter()
    router.emit("agent", INVOICES, "", 0.9, {"depth": 3})
    assert router.synthesize(INVOICES.upper() + "!")["synthesis"] == {"depth": 3}
    assert router.synthesize("translate the manual of the pump into Finnish") == {}


def test_the_most_confident_outcome_wins_a_conflict_until_it_fails() -> None:
    router = ceiling.OutcomeRouter()
    sure = router.emit("one", INVOICES, "", 0.9, {"table": "orders"})
    router.emit("other", INVOICES, "", 0.7, {"table": "payments"})
    assert router.synthesize(INVOICES)["synthesis"] == {"table": "orders"}
    elsewhere = ceiling.OutcomeRouter()
    for packet in router.peers(INVOICES):
        elsewhere.receive(bytes(packet))
    for _ in range(3):
        known = router.feedback(sure, has_worked=False)
    elsewhere.receive(bytes(known))
    for one in (router, elsewhere):
        assert one.synthesize(INVOICES)["synthesis"] == {"table": "payments"}


def test_packets_round_trip_and_duplicates_are_ignored() -> None:
    here, there = ceiling.OutcomeRouter(), ceiling.OutcomeRouter()
    packet = bytes(
        here.emit("agent", INVOICES, "done", 0.9, {"depth": 3, "ratio": 0.5, "on": True, "by": "x"})
    )
    assert len(packet) <= 512
    assert there.receive(packet)
    assert not there.receive(packet)
    assert there.synthesize(INVOICES) == here.synthesize(INVOICES)
    with pytest.raises(ValueError, match="cannot encode"):
        bytes(here.emit("agent", INVOICES, "done", 0.9, {"tools": ["ledger"]}))
    with pytest.raises(ValueError, match="cannot encode"):
        bytes(here.emit("agent", INVOICES, "done", 0.9, {"order": 2**60 + 1}))
    with pytest.raises(ValueError, match="512"):
        bytes(here.emit("agent", INVOICES, "x" * 600, 0.9))


def test_capacity_is_respected_with_concurrent_emits() -> None:
    router = ceiling.OutcomeRouter(capacity=50)

    def run_agent(agent: int) -> None:
        for step in range(200):
            router.emit(f"agent {agent}", INVOICES, str(step), 0.5, {"step": step})
            assert router.synthesize(INVOICES)

    with ThreadPoolExecutor(8) as threads:
        list(threads.map(run_agent, range(8)))
    assert len(router) == 50


def test_the_router_works_in_coroutines() -> None:
    router = ceiling.OutcomeRouter()

    async def run_agent(agent: int) -> None:
        router.emit(f"agent {agent}", INVOICES, "", 0.5, {"agent": agent})
        await asyncio.sleep(0)
        assert router.synthesize(INVOICES)["peer_confidence"] == 0.5

    async def run_all() -> None:
        await asyncio.gather(*map(run_agent, range(20)))

    asyncio.run(run_all())
    assert len(router) == 20


def test_invalid_outcomes_are_rejected() -> None:
    router = ceiling.OutcomeRouter()
    assert router, "an empty router is truthy"
    for agent, confidence in (("agent", 1.7), ("agent", float("nan")), ("", 0.5)):
        with pytest.raises(ValueError, match=r"confidence|agent"):
            router.emit(agent, INVOICES, "", confidence)
    assert len(router) == 0


def test_embeddings_determine_similarity() -> None:
    meanings = {"pay": 0, "settle": 0, "bill": 1, "invoice": 1, "write": 2, "test": 3}

    def embed(text: str) -> list[float]:
        return [float(sum(meanings[word] == index for word in text.split())) for index in range(4)]

    router = ceiling.OutcomeRouter(embed=embed)
    router.emit("a", "pay bill", "done", 0.9, {"by": "card"})
    assert router.synthesize("settle invoice")["synthesis"] == {"by": "card"}
    assert router.synthesize("write test") == {}
    with pytest.raises(KeyError):
        router.synthesize("sing")
    with pytest.raises(ValueError, match="finite numbers"):
        ceiling.OutcomeRouter(embed=lambda _: [float("nan")]).synthesize("pay")
