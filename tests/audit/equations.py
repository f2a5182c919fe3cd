"""Multiplies out the equations that an answer prints."""

from __future__ import annotations

import re

TOLERANCE = 0.03
SECONDS = {"µs": 1e-6, "ms": 1e-3, "s": 1, "min": 60, "h": 3600, "day": 86400, "d": 86400}
TIME = "(?:" + "|".join(SECONDS) + r")\b"
NUMBER = r"\d(?:[\d,]*\d)?(?:\.\d+)?"
QUANTITY = rf"({NUMBER})(?: (%)| per ({NUMBER}) ({TIME})| [a-z]*/({TIME})| ({TIME})| [a-z]+)?"
TIMES = "\N{MULTIPLICATION SIGN}"
EQUATION = re.compile(rf"{QUANTITY}(?: [{TIMES}÷] {QUANTITY})+(?: = {QUANTITY})+")
DURATION = rf"{NUMBER} {TIME}"
HOLDING_TIME = re.compile(rf"holds `[^`]*` for ({DURATION})")
TERM = rf"(?:{NUMBER} (?:% cold|starts?) {TIMES} {DURATION}|{DURATION} kept)"
ADDITION = re.compile(rf"Those {DURATION} are ({DURATION} of work(?: \+ {TERM})+)")
"""It divides the last holding time before it."""


def equations(text: str) -> list[str]:
    return [match[0] for match in EQUATION.finditer(" ".join(text.split()))]


def false_equations(text: str) -> list[str]:
    """The equations whose sides differ. The whole text is one if it has an operator outside any equation."""
    text = " ".join(text.split())
    unread = [text] if re.search(f"[{TIMES}÷]", ADDITION.sub("", EQUATION.sub("", text))) else []
    additions = [match[0] for match in ADDITION.finditer(text) if not _adds_up(match)]
    return unread + additions + [equation for equation in equations(text) if not _holds(equation)]


def _adds_up(addition: re.Match[str]) -> bool:
    totals = HOLDING_TIME.findall(addition.string[: addition.start()])
    sum_s = sum(map(_product, addition[1].split(" + ")))
    return bool(totals) and abs(sum_s - _product(totals[-1])) <= TOLERANCE * sum_s


def _holds(equation: str) -> bool:
    left, *results = map(_product, equation.split(" = "))
    return all(abs(left - result) <= TOLERANCE * result for result in results)


def _product(side: str) -> float:
    """The value in seconds and plain numbers."""
    product = 1.0
    for divides, number, percent, count, period, rate, time in re.findall(rf"(÷ )?{QUANTITY}", side):
        value = float(number.replace(",", "")) * SECONDS.get(time, 1) / (100 if percent else 1)
        value /= SECONDS.get(rate or period, 1) * float(count.replace(",", "") or 1)
        product *= 1 / value if divides else value
    return product
