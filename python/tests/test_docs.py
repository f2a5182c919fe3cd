"""The code blocks of docs/how-to/use-python.md run unchanged, in order."""

import re
import subprocess
import sys
from pathlib import Path

ROOT = Path(__file__).parents[2]


def test_every_block_runs(starter: Path, tmp_path: Path) -> None:
    page = (ROOT / "docs/how-to/use-python.md").read_text()
    blocks = re.findall(r"```python\n(.*?)```", page, re.DOTALL)
    assert len(blocks) >= 6
    lines = "".join(blocks).splitlines(keepends=True)
    body = "".join(f"    {line}" for line in lines)
    script = tmp_path / "page.py"
    # Dask workers import the script when they start.
    script.write_text(f'if __name__ == "__main__":\n{body}')
    (tmp_path / "scenario.toml").write_text(starter.read_text())
    run = subprocess.run(
        [sys.executable, str(script)], cwd=tmp_path, capture_output=True, text=True, check=False
    )
    assert run.returncode == 0, run.stderr
    assert (tmp_path / "results/own/summary.csv").exists()
    assert (tmp_path / "mine.toml").exists()
