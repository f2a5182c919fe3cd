"""Texts and an embedding function give the fit of the command, and the how-to runs with a real model."""

import json
import lzma
import os
import re
import subprocess
import sys
from collections.abc import Callable
from itertools import product
from pathlib import Path
from typing import Any

import numpy as np
import pandas as pd
import polars as pl
import pytest
from numpy.typing import NDArray

import ceiling

ROOT = Path(__file__).parents[2]
PAGE = (ROOT / "docs/how-to/fit-your-queries.md").read_text()

NUMBERS = np.random.default_rng(1).integers(0, [60, 2, 30], (500, 3))
TEXTS = [f"topic{topic} answer{answer} wording{wording}" for topic, answer, wording in NUMBERS]
LABELS = [text.rsplit(maxsplit=1)[0] for text in TEXTS]


def embed(text: str) -> NDArray[np.float64]:
    """Add a random vector for the topic, a shorter one for the answer, and another for the wording."""
    numbers = [int(number) for number in re.findall(r"\d+", text)]
    parts = [np.random.default_rng([size, *numbers[:size]]).normal(size=32) for size in (1, 2, 3)]
    return parts[0] + 0.4 * parts[1] + 0.3 * parts[2]


def test_texts_frames_and_files_give_the_same_scenario(tmp_path: Path) -> None:
    fit = ceiling.import_queries(TEXTS, embed=embed, labels=LABELS)
    assert fit.report["evidence"] == "labels"
    assert "wording" not in fit.scenario + str(fit) + json.dumps(fit.report)
    vectors = np.array([embed(text) for text in TEXTS])
    frame = pd.DataFrame({"text": TEXTS, "faq": LABELS, "embedding": list(vectors)})
    frame.to_parquet(tmp_path / "queries.parquet")
    tables: list[Any] = [frame, pl.read_parquet(tmp_path / "queries.parquet"), tmp_path / "queries.parquet"]
    others = [ceiling.import_queries(table, columns={"label": "faq"}) for table in tables]
    others.append(ceiling.import_queries(frame["text"], embeddings=vectors, labels=frame["faq"]))
    others.append(ceiling.import_queries(iter(TEXTS), embeddings=vectors, labels=[[one] for one in LABELS]))
    assert {other.scenario for other in others} == {fit.scenario}


def test_wrong_hits_are_unknown_until_pairs_are_judged(tmp_path: Path) -> None:
    fit = ceiling.import_queries(TEXTS, embed=embed, labels=[None, np.nan] * 250)
    assert [row["wrong_ratio"] for row in fit.report["thresholds"]] == [None] * 5
    assert "Wrong hits: unknown" in str(fit)
    assert all(pair.texts == tuple(TEXTS[index] for index in pair.indexes) for pair in fit.pairs)
    judgements = {pair: LABELS[pair.indexes[0]] == LABELS[pair.indexes[1]] for pair in fit.pairs}
    judged = fit.judged(judgements)
    wrong = judged.report["thresholds"][2]["wrong_ratio"]
    truth = ceiling.import_queries(TEXTS, embed=embed, labels=LABELS).report["thresholds"][2]["wrong_ratio"]
    assert wrong["low"] < truth["estimate"] < wrong["high"]

    path = tmp_path / "pairs.csv"
    fit.save_pairs(path)
    pd.read_csv(path).assign(same_answer=list(judgements.values())).to_csv(path)
    assert fit.judged(path).report == judged.report
    with pytest.raises(FileExistsError):
        fit.save_pairs(path)
    words: Any = dict.fromkeys(judgements, "no")
    with pytest.raises(TypeError, match="True or False"):
        fit.judged(words)


def test_each_different_text_of_the_sample_is_embedded_once() -> None:
    embedded = []

    def counting(text: str) -> NDArray[np.float64]:
        embedded.append(text)
        return embed(text)

    report = ceiling.import_queries(TEXTS * 400, embed=counting).report
    assert (report["rows"], report["sample"]) == (200_000, 10_000)
    assert sorted(embedded) == sorted(set(TEXTS))


@pytest.mark.parametrize(
    ("bad", "message"),
    [
        (lambda text: embed(text)[: 31 if text == TEXTS[3] else 32], "index 3: the embedding has 31 values"),
        (lambda text: embed(text) * np.nan, "index 0: value 1 of the embedding is NaN"),
        (lambda _: [1, 2], "all queries have the same embedding"),
        (lambda text: [embed(text)] * 3, "one vector of numbers"),
        (lambda _: None, "one vector of numbers"),
    ],
)
def test_bad_vectors_are_an_error(bad: Callable[[str], Any], message: str) -> None:
    with pytest.raises((TypeError, ValueError), match=message):
        ceiling.import_queries(TEXTS, embed=bad)


@pytest.mark.parametrize(
    ("queries", "options", "message"),
    [
        (TEXTS, {}, "either `embed` or `embeddings`"),
        ("queries.txt", {"embed": embed}, "a list or a column of texts"),
        ([*TEXTS, None], {"embed": embed}, "index 500 is a NoneType"),
        (TEXTS, {"embed": embed, "labels": LABELS[1:]}, "500 texts, but 499 labels"),
        (pd.DataFrame({"text": TEXTS}), {}, "the data frame: there is no column `embedding`"),
    ],
)
def test_bad_arguments_are_an_error(queries: list[str], options: dict[str, Any], message: str) -> None:
    with pytest.raises((TypeError, ValueError), match=message):
        ceiling.import_queries(queries, **options)


def test_the_fitted_scenario_runs_and_is_saved(tmp_path: Path) -> None:
    fit = ceiling.import_queries(TEXTS, embed=embed, labels=LABELS)
    assert "shared store" in str(ceiling.Study(fit.study, agents=[3]).run())
    assert fit.save(tmp_path / "mine.toml").topologies == fit.study.topologies
    with pytest.raises(FileExistsError):
        fit.save(tmp_path / "mine.toml")


def follow_the_how_to(texts: list[str], folder: Path) -> str:
    """Run the page's blocks in order, judge every pair as right, and return the output."""
    (folder / "queries.txt").write_text("\n".join(texts))
    script = ["import pathlib, re, subprocess, sys"]
    for language, block in re.findall(r"```(python|sh)\n(.*?)```", PAGE, re.DOTALL):
        if "--judged" in block:
            script += ["pairs = pathlib.Path('queries_pairs.csv')"]
            script += ["pairs.write_text(re.sub('(?m)^,', 'yes,', pairs.read_text()))"]
        command = f"subprocess.run([sys.executable, '-m', *{block.split()}], check=True)"
        script += [block if language == "python" else command]
    args = [sys.executable, "-c", "\n".join(script)]
    run = subprocess.run(args, cwd=folder, input="yes\n" * 50, capture_output=True, text=True, check=False)
    if "huggingface_hub.errors" in run.stderr:
        pytest.skip("the model cannot be downloaded here")
    assert run.returncode == 0, run.stderr
    assert (folder / "judged.toml").read_text() == (folder / "queries.toml").read_text()
    return run.stdout


def test_the_how_to_runs_with_a_real_model(tmp_path: Path) -> None:
    if data := os.environ.get("CEILING_DATA"):
        table = lzma.decompress((ROOT / data / "queries/banking77.tsv.xz").read_bytes()).decode()
        texts = [line.split("\t")[0] for line in table.split("\n")[:1000]]
    else:
        starts = ["How do I", "Can I", "I want to", "Please help me", "Is it possible to"]
        actions = ["cancel", "renew", "pay for", "find", "replace"]
        things = ["order", "card", "subscription", "flight", "insurance", "parking permit"]
        texts = [f"{start} {action} my {thing}" for start, action, thing in product(starts, actions, things)]
    printed = follow_the_how_to(texts, tmp_path)
    assert "Wrong hits: unknown" in printed
    assert "50 judged pairs" in printed
    # The model's arithmetic differs a little between processors.
    shown, found = (float(re.findall(r"0\.85, ([\d.]+) %", text)[0]) for text in (PAGE, printed))
    assert found == pytest.approx(shown, abs=2) if data else found > 30
