"""The module opens the files that earlier releases have written."""

from pathlib import Path

import pytest

import ceiling

STORED = Path(__file__).parents[2] / "tests/stored"
SHORT = {"replicates": 2, "duration": "100 s", "warm_up": "10 s", "ceiling.precision": 0.2}

# In the scope "shop" of the stored router, "clerk" has solved "refund". In the scope "desk", "guard" has solved
# "login", whose reuse has failed for [0, 1, 3]. The message and the packet have the outcome of "refund".
ROUTERS = STORED / "0.3.0/routers"
VECTORS = {"refund": [3.0, 4.0, 0.0], "money back": [3.0, 4.0, 1.0], "login": [0.0, 0.0, 1.0]}
ADJUSTMENTS = {"table": "ledger", "limit": 2.5, "is_urgent": True}


def new_router(model: str = "toy") -> ceiling.VectorRouter:
    return ceiling.VectorRouter(VECTORS.__getitem__, cosine=0.9, capacity=10, model=model)


def test_every_stored_scenario_opens() -> None:
    scenarios = [path for path in STORED.rglob("*.toml") if path.name != "invalid.toml"]
    assert scenarios
    for path in scenarios:
        assert ceiling.Study(path).topologies, path


def test_a_stored_plan_is_repeated() -> None:
    assert ceiling.plan(STORED / "0.2.0/plan/plan.toml", scale=2, changes=SHORT).ceiling


def test_a_stored_probe_gives_its_limit() -> None:
    files = [STORED / "0.3.0" / name for name in ["traces.jsonl.gz", "probe.jsonl.gz"]]
    plan = ceiling.plan(files, scale=10, changes=SHORT)
    assert (4, "measured") in [(limit["value"], limit["source"]) for limit in plan.report["limits"]]
    assert [answer["caveats"] for answer in plan.answers] == [[]]


def test_a_stored_timeline_takes_later_limits_and_stored_queries() -> None:
    plan = ceiling.plan(
        STORED / "0.3.0/imported/shop.toml",
        scale=2,
        workers=20,
        pools={"search": 5},
        no_other_limits=True,
        queries=STORED / "0.3.0/queries/fitted.toml",
        changes=SHORT,
    )
    assert {20, 5} <= {limit["value"] for limit in plan.report["limits"]}
    assert plan.report["sharing"]


@pytest.mark.parametrize(
    "table", ["0.4.0/imported/load.toml", "0.5.0/imported/failed.toml", "0.6.0/imported/load.toml"]
)
def test_a_stored_table_is_planned(table: str) -> None:
    assert ceiling.plan(STORED / table, users=30, limits=["p95 latency < 7 s"]).verdict == "no"


def test_stored_judgements_are_read() -> None:
    fit = ceiling.import_queries(STORED / "0.3.0/scenarios/queries.jsonl.gz")
    judged = fit.judged(STORED / "0.3.0/queries/fitted_pairs.csv")
    assert judged.report["evidence"] == "pairs"


def test_a_saved_router_has_its_outcomes_scopes_and_feedback() -> None:
    router = new_router()
    assert router.load(ROUTERS / "router.bin") == len(router) == 2
    match = router.lookup("money back", scope="shop")
    assert match is not None
    assert (match.key, match.scope, match.agent_id) == ("refund", "shop", "clerk")
    assert (match.decision_summary, match.confidence) == ("joined on amount", 0.75)
    assert match.adjustments == ADJUSTMENTS
    assert match.similarity == pytest.approx(5 / 26**0.5)
    assert router.lookup("refund", scope="desk") is None
    assert router.lookup("login", scope="desk") is not None
    assert router.lookup([0.0, 1.0, 3.0], scope="desk") is None
    with pytest.raises(ValueError, match="cannot load"):
        new_router("other").load(ROUTERS / "router.bin")


def test_a_saved_message_is_received() -> None:
    router = new_router()
    assert router.receive((ROUTERS / "message.bin").read_bytes())
    assert router.synthesize("refund", scope="shop")["synthesis"] == ADJUSTMENTS


def test_a_saved_packet_is_received() -> None:
    router = ceiling.OutcomeRouter()
    assert router.receive((ROUTERS / "packet.bin").read_bytes())
    assert router.synthesize("refund an order")["synthesis"] == ADJUSTMENTS
