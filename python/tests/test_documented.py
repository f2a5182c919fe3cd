"""The module keeps the names, signatures and fields that the last release documents."""

import dataclasses
import inspect
import runpy
from collections.abc import Callable
from pathlib import Path

import pytest

import ceiling

DOCUMENTED = Path(__file__).parents[2] / "tests/documented"
MODULE = runpy.run_path(str(DOCUMENTED / "python_module.py"))
CLASSES = [name for name, item in MODULE.items() if inspect.isclass(item)]
FUNCTIONS = [name for name, item in MODULE.items() if inspect.isfunction(item)]


def parameters(function: Callable[..., object]) -> list[inspect.Parameter]:
    return [one for one in inspect.signature(function).parameters.values() if one.name != "self"]


def assert_takes_the_calls_of(documented: Callable[..., object], function: Callable[..., object]) -> None:
    """Allow a new parameter only if it has a default and moves no positional one."""
    unmatched = {one.name: (index, one) for index, one in enumerate(parameters(function))}
    for index, old in enumerate(parameters(documented)):
        position, new = unmatched.pop(old.name)
        assert (new.kind, new.default) == (old.kind, old.default), (documented, old)
        assert old.kind > old.POSITIONAL_OR_KEYWORD or position == index, (documented, old)
    assert all(new.default is not new.empty for _, new in unmatched.values()), documented


def test_the_documented_names_are_exported() -> None:
    assert {*CLASSES, *FUNCTIONS, "__version__"} <= set(ceiling.__all__)


@pytest.mark.parametrize("name", FUNCTIONS)
def test_a_function_keeps_its_signature(name: str) -> None:
    assert_takes_the_calls_of(MODULE[name], getattr(ceiling, name))


@pytest.mark.parametrize("name", CLASSES)
def test_a_class_keeps_its_bases_and_members(name: str) -> None:
    documented, owner = MODULE[name], getattr(ceiling, name)
    assert {base.__name__ for base in documented.__mro__} <= {base.__name__ for base in owner.__mro__}
    for member, item in vars(documented).items():
        if member == "__init__":
            assert_takes_the_calls_of(item, owner)
        elif inspect.isfunction(item):
            assert_takes_the_calls_of(item, getattr(owner, member))
        elif item == MODULE["PROPERTY"]:
            assert not callable(getattr(owner, member)), member
    if fields := [member for member, item in vars(documented).items() if item == MODULE["FIELD"]]:
        assert [field.name for field in dataclasses.fields(owner)][: len(fields)] == fields


def test_an_import_and_a_plan_have_their_study() -> None:
    imported = ceiling.import_traces(DOCUMENTED / "scenarios/traces.jsonl.gz")
    plan = ceiling.plan(DOCUMENTED / "scenarios/load.csv", users=10)
    assert isinstance(imported.study, ceiling.Study)
    assert isinstance(plan.study, ceiling.Study)
