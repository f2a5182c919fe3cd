"""Runs the steps of action.yml as a runner would, with the Linux archive in $DIST. See packaging/test."""

import functools
import hashlib
import http.server
import os
import platform
import re
import shutil
import subprocess
import tarfile
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml

ROOT = Path(__file__).resolve().parent.parent
DIST = Path(os.environ["DIST"])
TARGET = f"{platform.machine()}-unknown-linux-gnu"
ARCHIVE = DIST / f"coordination-ceiling-{TARGET}.tgz"
ACTION = yaml.safe_load((ROOT / "action.yml").read_text())
INSTALL, RUN = ACTION["runs"]["steps"]
MANIFEST = (ROOT / "Cargo.toml").read_text()
# All that the action finds on the path: no Rust, and no other compiler.
TOOLS = "basename bash cat cp curl dirname env git gzip head mkdir mktemp realpath sed sha256sum tar uname"
SCENARIO = """\
agents = [10]
replicates = 3
duration = "60 s"
warm_up = "10 s"
[workload.task]
solve = { empirical = { file = "solve.csv", column = "seconds", unit = "s" } }
[workload.arrivals.closed]
think = { exponential = { mean = "1 s" } }
[workload.result]
cpu = "40 ms"
[[topology]]
name = "hub"
[topology.coordination.hub]
cores = 1
"""
FAILING_EXPECTATION = '[[expect]]\nmetric = "hub CPU"\ntopology = "hub"\nat_most = "0.1 %"\n'

Process = subprocess.CompletedProcess[str]


def manifest_value(key: str) -> str:
    (value,) = re.findall(rf'^{key} = "(.*)"$', MANIFEST, re.MULTILINE)
    return str(value)


def execute(*command: str | Path, cwd: Path, env: dict[str, str] | None = None) -> Process:
    return subprocess.run(
        command, cwd=cwd, env=env, text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False
    )


def expect(process: Process, code: int, text: str = "") -> str:
    assert process.returncode == code, process.stdout
    assert text in process.stdout
    return process.stdout


def documented_workflow() -> str:
    page = (ROOT / "docs/how-to/compare-in-ci.md").read_text()
    return page.split("## GitHub Actions")[1].split("```yaml\n")[1].split("```")[0]


class Job:
    """A job's workspace and environment."""

    def __init__(self, directory: Path) -> None:
        self.workspace = directory / "work space"
        self.summary = directory / "summary"
        self.added_path = directory / "path"
        self.context = {"github.action_repository": "", "github.action_ref": ""}
        self.event = {
            "github.event.merge_group.base_sha": "",
            "github.event.before": "",
            "github.event.repository.default_branch": "main",
        }
        for name in ["work space", "tools", "temp"]:
            (directory / name).mkdir()
        for tool in TOOLS.split():
            (directory / "tools" / tool).symlink_to(shutil.which(tool) or pytest.fail(f"{tool} is missing"))
        self.added_path.touch()
        self.environment = {
            "PATH": str(directory / "tools"),
            "HOME": str(directory),
            "GITHUB_ACTIONS": "true",
            "GITHUB_ACTION_PATH": str(ROOT),
            "GITHUB_PATH": str(self.added_path),
            "GITHUB_STEP_SUMMARY": str(self.summary),
            "RUNNER_OS": "Linux",
            "RUNNER_TEMP": str(directory / "temp"),
        }

    def step(self, step: dict[str, Any], **inputs: str) -> Process:
        given = {name.replace("_", "-"): value for name, value in inputs.items()}
        assert given.keys() <= ACTION["inputs"].keys()
        values = (
            self.event
            | self.context
            | {
                f"inputs.{name}": given.get(name, declared.get("default", ""))
                for name, declared in ACTION["inputs"].items()
            }
        )
        variables = {name: values[expression.strip("${} ")] for name, expression in step["env"].items()}
        return self.run("bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", step["run"], **variables)

    def run(self, *command: str, **variables: str) -> Process:
        path = ":".join([*self.added_path.read_text().splitlines(), self.environment["PATH"]])
        return execute(*command, cwd=self.workspace, env=self.environment | variables | {"PATH": path})

    def git(self, *arguments: str) -> str:
        return expect(self.run("git", "-c", "user.name=test", "-c", "user.email=test", *arguments), 0)

    def write(self, name: str, scenario: str = SCENARIO, solve_s: int = 1) -> None:
        path = self.workspace / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(scenario)
        path.with_name("solve.csv").write_text(f"seconds\n{solve_s}\n{2 * solve_s}\n")

    def check_out(self, *options: str) -> None:
        """Commit the workspace to `main` of a new origin, and continue in a clone with a later commit."""
        self.git("init", "--initial-branch=main")
        self.git("add", ".")
        self.git("commit", "--allow-empty", "--message=first")
        self.git("commit", "--allow-empty", "--message=second")
        self.git("switch", "--create", "change")
        self.git("commit", "--allow-empty", "--message=change")
        self.git("clone", *options, self.workspace.as_uri(), "../clone")
        self.workspace = self.workspace.with_name("clone")


@pytest.fixture
def bare_job(tmp_path: Path) -> Job:
    return Job(tmp_path)


@pytest.fixture(scope="session")
def installed(tmp_path_factory: pytest.TempPathFactory) -> Path:
    job = Job(tmp_path_factory.mktemp("install"))
    expect(job.step(INSTALL, archive=str(ARCHIVE)), 0, f"ceiling {manifest_value('version')}")
    return Path(job.added_path.read_text().strip())


@pytest.fixture
def job(bare_job: Job, installed: Path) -> Job:
    bare_job.added_path.write_text(f"{installed}\n")
    return bare_job


@pytest.fixture(scope="session")
def small_archive(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Package `true`, which downloads and unpacks faster than the real program."""
    directory = tmp_path_factory.mktemp("small")
    environment = os.environ | {"DIST": str(directory)}
    expect(execute(ROOT / "packaging/build", "archive", "/bin/true", cwd=directory, env=environment), 0)
    return directory / ARCHIVE.name


@pytest.fixture
def server(tmp_path: Path) -> Iterator[str]:
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=tmp_path)
    with http.server.HTTPServer(("127.0.0.1", 0), handler) as server:
        threading.Thread(target=server.serve_forever, args=[0.01]).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def use_action(job: Job, server: str, *, ref: str, version: str) -> None:
    """Make `job` use the action at `ref`, whose manifest has `version`."""
    directory = job.workspace.with_name("action")
    directory.mkdir()
    (directory / "Cargo.toml").write_text(MANIFEST.replace(manifest_value("version"), version))
    job.environment |= {"GITHUB_SERVER_URL": server, "GITHUB_ACTION_PATH": str(directory)}
    job.context = {"github.action_repository": "owner/name", "github.action_ref": ref}


@pytest.mark.parametrize(
    ("ref", "version"), [("v7.8.9", "7.8.0"), ("a" * 40, "7.8.9")], ids=["tag", "commit"]
)
def test_the_action_installs_its_own_release(
    bare_job: Job, server: str, small_archive: Path, tmp_path: Path, *, ref: str, version: str
) -> None:
    use_action(bare_job, server, ref=ref, version=version)
    expect(bare_job.step(INSTALL), 74, "use a released version")
    shutil.copytree(small_archive.parent, tmp_path / "owner/name/releases/download/v7.8.9")
    expect(bare_job.step(INSTALL), 0)
    expect(bare_job.run("ceiling"), 0)


@pytest.mark.parametrize("ref", ["main", "a" * 40], ids=["branch", "commit"])
def test_between_releases_the_action_needs_an_archive(
    bare_job: Job, server: str, small_archive: Path, tmp_path: Path, ref: str
) -> None:
    use_action(bare_job, server, ref=ref, version="7.9.0-dev")
    for tag in ["v7.8.9", "v7.9.0"]:
        shutil.copytree(small_archive.parent, tmp_path / "owner/name/releases/download" / tag)
    expect(bare_job.step(INSTALL), 2, "version 7.9.0-dev of this action is between releases")
    assert not bare_job.added_path.read_text()
    expect(bare_job.step(INSTALL, archive=str(small_archive)), 0)


def test_the_action_keeps_its_documented_inputs_and_outputs() -> None:
    documented = yaml.safe_load((ROOT / "tests/documented/action.yml").read_text())
    assert documented["outputs"].keys() <= ACTION.get("outputs", {}).keys()
    for name, declared in documented["inputs"].items():
        assert ACTION["inputs"][name].get("default") == declared.get("default"), name
    for name, declared in ACTION["inputs"].items():
        assert not declared.get("required") or documented["inputs"].get(name, {}).get("required"), name


def test_an_archive_is_installed_only_with_the_right_checksum(
    bare_job: Job, server: str, small_archive: Path, tmp_path: Path
) -> None:
    shutil.copy(small_archive, tmp_path / "a.tgz")
    url = f"{server}/a.tgz"
    expect(bare_job.step(INSTALL), 2, "set the input 'archive'")
    expect(bare_job.step(INSTALL, archive=url), 74, "no checksum file")
    for wrong in ["", "0" * 64]:
        (tmp_path / "a.tgz.sha256").write_text(wrong)
        expect(bare_job.step(INSTALL, archive=url), 65, "is expected")
    assert not bare_job.added_path.read_text()
    expect(
        bare_job.step(INSTALL, archive=url, sha256=hashlib.sha256(small_archive.read_bytes()).hexdigest()), 0
    )
    expect(bare_job.run("ceiling"), 0)


def test_the_archive_is_where_binstall_looks(small_archive: Path) -> None:
    values = {"repo": "REPOSITORY", "version": "1.2.3", "name": "coordination-ceiling", "target": TARGET}
    values |= {"bin": "ceiling", "binary-ext": "", "archive-suffix": f".{manifest_value('pkg-fmt')}"}

    def expanded(key: str) -> str:
        return re.sub(r"{ (\S+) }", lambda match: values[match[1]], manifest_value(key))

    assert expanded("pkg-url") == f"REPOSITORY/releases/download/v1.2.3/{small_archive.name}"
    with tarfile.open(small_archive) as archive:
        assert archive.getmember(expanded("bin-dir")).mode == 0o755
        assert {"LICENSE", "OFL.txt", "echarts-NOTICE.txt"} <= {
            Path(name).name for name in archive.getnames()
        }


def test_a_regression_against_a_baseline_fails(job: Job) -> None:
    job.write("a.toml")
    expect(job.step(RUN, scenario="a.toml", baseline="baseline"), 97)
    (job.workspace / "ceiling-results").rename(job.workspace / "baseline")
    # The results of another scenario must not make the comparison incomplete.
    job.write("b.toml")
    expect(job.step(RUN, scenario="b.toml", out="baseline", accept="true"), 0)
    expect(job.step(RUN, scenario="a.toml", baseline="baseline"), 0, "identical")
    job.write("a.toml", SCENARIO.replace("40 ms", "48 ms"))
    expect(job.step(RUN, scenario="a.toml", baseline="baseline/a"), 98)
    assert "regressed" in job.summary.read_text().lower()
    expect(job.step(RUN, scenario="a.toml", baseline="baseline", max_increase="90%"), 0)


@pytest.mark.parametrize("options", [["--depth=1"], []], ids=["shallow", "full"])
def test_a_regression_against_the_base_branch_fails(job: Job, options: list[str]) -> None:
    job.write("load/a.toml")
    job.check_out(*options)
    history = job.git("log")
    expect(job.step(RUN, scenario="load/a.toml", base="main", replicates="4"), 0, "identical")
    # Only a file that the scenario refers to changes.
    job.write("load/a.toml", solve_s=2)
    expect(job.step(RUN, scenario="load/a.toml", base="main"), 98)
    assert job.git("log") == history
    assert len(job.git("worktree", "list").splitlines()) == 1


def commit(job: Job, result: str) -> str:
    """Commit the scenario with this CPU time per result, and return the commit."""
    job.write("a.toml", SCENARIO.replace("40 ms", result))
    job.git("add", ".")
    job.git("commit", "--allow-empty", f"--message={result}")
    return job.git("rev-parse", "HEAD").strip()


def clone(job: Job, branch: str, *options: str) -> None:
    job.git("clone", f"--branch={branch}", *options, job.workspace.as_uri(), "../clone")
    job.workspace = job.workspace.with_name("clone")


@pytest.mark.parametrize("base", ["main", ""])
@pytest.mark.parametrize("options", [["--depth=1"], []], ids=["shallow", "full"])
def test_a_pull_request_is_compared_with_the_first_parent_of_its_merge(
    job: Job, base: str, options: list[str]
) -> None:
    job.git("init", "--initial-branch=main")
    commit(job, "40 ms")
    job.git("switch", "--create", "change")
    commit(job, "40 ms")
    job.git("switch", "--create", "merge", "main")
    job.git("merge", "--no-ff", "--no-edit", "change")
    merge = job.git("rev-parse", "HEAD").strip()
    job.git("switch", "main")
    faster = commit(job, "20 ms")
    clone(job, "merge", *options)
    job.environment |= {"GITHUB_EVENT_NAME": "pull_request", "GITHUB_BASE_REF": "main", "GITHUB_SHA": merge}
    job.event["github.event.before"] = faster
    expect(job.step(RUN, scenario="a.toml", base=base), 0, "identical")


@pytest.mark.parametrize(
    ("event", "field", "base"),
    [("push", "before", ""), ("push", "before", "main"), ("merge_group", "merge_group.base_sha", "")],
)
def test_a_push_or_a_merge_group_is_compared_with_what_it_builds_on(
    job: Job, *, event: str, field: str, base: str
) -> None:
    job.git("init", "--initial-branch=main")
    job.event[f"github.event.{field}"] = commit(job, "40 ms")
    commit(job, "60 ms")
    job.environment |= {"GITHUB_EVENT_NAME": event, "GITHUB_BASE_REF": "", "GITHUB_SHA": commit(job, "60 ms")}
    clone(job, "main", "--depth=1")
    output = expect(job.step(RUN, scenario="a.toml", base=base), 98, "set the input 'accept'")
    assert "help:" not in output
    output = expect(
        job.step(RUN, scenario="a.toml", base=base, accept="true", junit="reports"), 0, "accepted"
    )
    assert "::error" not in output
    assert "<failure" not in (job.workspace / "reports/compare.xml").read_text()


@pytest.mark.parametrize("event", ["pull_request", "push"])
def test_a_branch_is_compared_with_its_merge_base(job: Job, event: str) -> None:
    job.git("init", "--initial-branch=main")
    commit(job, "40 ms")
    for branch, result in [("same", "40 ms"), ("slower", "60 ms")]:
        job.git("switch", "--create", branch, "main")
        commit(job, result)
        commit(job, result)
    job.git("switch", "main")
    commit(job, "20 ms")
    job.git("tag", "v1")
    clone(job, "same", "--depth=1", "--no-single-branch")
    job.environment |= {"GITHUB_EVENT_NAME": event, "GITHUB_BASE_REF": "main", "GITHUB_SHA": "0" * 40}
    history = job.git("log")
    expect(job.step(RUN, scenario="a.toml"), 0, "identical")
    assert job.git("log") == history
    expect(job.step(RUN, scenario="a.toml", base="v1"), 98)
    job.git("switch", "slower")
    expect(job.step(RUN, scenario="a.toml"), 98)


def test_the_base_branch_is_never_compared_with_itself(job: Job) -> None:
    job.git("init", "--initial-branch=main")
    commit(job, "40 ms")
    job.environment |= {"GITHUB_EVENT_NAME": "schedule", "GITHUB_SHA": commit(job, "60 ms")}
    clone(job, "main", "--depth=1")
    expect(job.step(RUN, scenario="a.toml", base="main"), 98)
    job.environment["GITHUB_EVENT_NAME"] = "pull_request_target"
    expect(job.step(RUN, scenario="a.toml"), 97, "not the pull request")


def test_without_anything_to_check_the_action_fails(job: Job) -> None:
    job.write("a.toml")
    expect(job.step(RUN, scenario="a.toml"), 97, "there is no earlier commit")
    expect(job.step(RUN, scenario="a.toml", require="latency < 1 h"), 0, "::warning::not compared")
    expect(job.step(RUN, scenario="a.toml", require="latency < 1 ms", accept="true"), 99)
    job.environment["GITHUB_EVENT_NAME"] = "pull_request"
    expect(job.step(RUN, scenario="a.toml", require="latency < 1 h"), 97, "git cannot read the checkout")


def test_a_failed_requirement_fails_after_the_comparison(job: Job) -> None:
    job.write("a.toml")
    job.check_out()
    holds = "hub ceiling >= 5\n\n  hub latency <= 60 s\n"
    expect(job.step(RUN, scenario="a.toml", require=holds), 0)
    assert "hub latency <= 60 s" in job.summary.read_text().replace("&lt;", "<").replace("\\", "")
    fails = f"{holds}hub latency <= 1 ms"
    expect(job.step(RUN, scenario="a.toml", require=fails, base="main", junit="reports"), 99, "identical")
    # The bound on the latency also defines the ceiling, so both fail.
    assert (job.workspace / "reports/run.xml").read_text().count("<failure") == 2
    compared = (job.workspace / "reports/compare.xml").read_text()
    assert "<testcase" in compared
    assert "<failure" not in compared


def test_only_the_expectations_of_the_new_scenario_count(job: Job) -> None:
    job.write("a.toml", SCENARIO + FAILING_EXPECTATION)
    job.check_out()
    expect(job.step(RUN, scenario="a.toml", base="main"), 99, "identical")
    job.write("a.toml")
    assert "error" not in expect(job.step(RUN, scenario="a.toml", base="main"), 0, "identical")


def test_a_base_without_a_usable_scenario_is_reported(job: Job) -> None:
    job.write("broken.toml", "agents = [")
    job.check_out()
    job.write("broken.toml")
    job.write("new.toml")
    expect(job.step(RUN, scenario="new.toml", base="main", junit="reports"), 97, "::error::not compared")
    assert "<failure" in (job.workspace / "reports/compare.xml").read_text()
    accepted = job.step(RUN, scenario="new.toml", base="main", junit="reports", accept="true")
    expect(accepted, 0, "::warning::not compared")
    assert "<failure" not in (job.workspace / "reports/compare.xml").read_text()
    expect(job.step(RUN, scenario="broken.toml", base="main"), 65, "the scenario of 'main' does not run")
    expect(job.step(RUN, scenario="new.toml", base="absent", accept="true"), 97, "cannot fetch 'absent'")


@pytest.mark.parametrize(
    ("inputs", "message"),
    [
        ({"scenario": ""}, "is not a file"),
        ({"base": "main", "baseline": "old"}, "exclude each other"),
        ({"base": "main:other"}, "must be a branch"),
        ({"base": "--all"}, "must be a branch"),
        ({"baseline": "./old/a", "out": "old"}, "would overwrite the baseline"),
        ({"baseline": "old", "out": "old"}, "would overwrite the baseline"),
        ({"accept": "maybe"}, "must be true or false"),
        ({"replicates": "2 --seed 3"}, "invalid value"),
    ],
)
def test_invalid_inputs_are_usage_errors(job: Job, inputs: dict[str, str], message: str) -> None:
    job.write("a.toml")
    expect(job.step(RUN, **{"scenario": "a.toml"} | inputs), 2, message)


def test_inputs_never_run_as_code(job: Job) -> None:
    assert not any("${{" in step["run"] for step in [INSTALL, RUN])
    text = "-$(mkdir ran) `mkdir ran`; '\" *"
    job.write(f"{text}.toml")
    expect(job.step(RUN, scenario=f"{text}.toml", out=text, accept="true"), 0)
    assert (job.workspace / text / text / "manifest.json").is_file()
    assert job.step(INSTALL, archive=text, sha256=text).returncode == 74
    assert not (job.workspace / "ran").exists()


@pytest.mark.lint
def test_a_release_needs_the_simulator_of_exactly_its_version(tmp_path: Path) -> None:
    steps = yaml.safe_load((ROOT / ".github/workflows/release.yml").read_text())["jobs"]["build"]["steps"]
    (script,) = (step["run"] for step in steps if step.get("name") == "Check the tag")
    version = expect(execute("node", "web/simulator/version.mjs", cwd=ROOT), 0).strip()
    assert re.fullmatch(r"\d+\.\d+\.\d+(-\S+)?", version)

    (tmp_path / "Cargo.toml").write_text('version = "9.1.0"\n')
    (tmp_path / "web/simulator").mkdir(parents=True)
    environment = {**os.environ, "GITHUB_REF_NAME": "v9.1.0"}
    for simulator, code in (("9.1.0", 0), ("9.1.0-dev", 1), ("19.1.0", 1)):
        (tmp_path / "web/simulator/version.mjs").write_text(f'console.log("{simulator}");')
        expect(execute("bash", "-e", "-c", script, cwd=tmp_path, env=environment), code)


def test_the_documented_workflow_detects_a_regression(job: Job) -> None:
    steps = yaml.safe_load(documented_workflow())["jobs"]["ceiling"]["steps"]
    (given,) = [step["with"] for step in steps if "scenario" in step.get("with", {})]
    # The only expression is that of `accept`, which is false unless a change is marked.
    inputs = {name: "false" if "${{" in str(value) else str(value) for name, value in given.items()}
    job.write(inputs["scenario"])
    job.check_out("--depth=1")
    expect(job.step(RUN, **inputs), 0, "identical")
    job.write(inputs["scenario"], SCENARIO.replace("40 ms", "48 ms"))
    expect(job.step(RUN, **inputs), 98)


@pytest.mark.lint
def test_the_workflows_pass_actionlint(tmp_path: Path) -> None:
    # actionlint checks an action's metadata and inputs only where a workflow uses a local copy.
    shutil.copy(ROOT / "action.yml", tmp_path)
    workflows = shutil.copytree(ROOT / ".github/workflows", tmp_path / ".github/workflows")
    (workflows / "documented.yml").write_text(
        re.sub(r"uses: (?!actions/)\S+", "uses: ./", documented_workflow())
    )
    (tmp_path / ".git").mkdir()
    expect(execute("actionlint", "-verbose", cwd=tmp_path), 0, "Found 0 errors in 2 files")


@pytest.mark.lint
@pytest.mark.parametrize("step", [INSTALL, RUN], ids=["install", "run"])
def test_the_scripts_of_the_action_pass_shellcheck(step: dict[str, Any], tmp_path: Path) -> None:
    assert step.keys() == {"name", "shell", "env", "run"}, "`Job.step` implements only these keys"
    assert step["shell"] == "bash"
    (tmp_path / "script").write_text(step["run"])
    expect(execute("shellcheck", "--shell=bash", "script", cwd=tmp_path), 0)


@pytest.mark.release
def test_the_binary_is_static_and_stripped(installed: Path) -> None:
    headers = expect(execute("readelf", "--headers", "--dynamic", "ceiling", cwd=installed), 0, ".text")
    assert not re.search(r"INTERP|NEEDED|\.symtab|\.debug_info", headers)
