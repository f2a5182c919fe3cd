# shellcheck shell=bash
# What packaging/build and packaging/test share. They also run in the Bash 3.2 of macOS, and in Git Bash on Windows.

root=$(realpath "$(dirname "$0")/..")
case $(uname -s) in
  Linux) system=unknown-linux-gnu ;;
  Darwin) system=apple-darwin ;;
  MINGW* | MSYS*) system=pc-windows-msvc ;;
  *) echo "error: releases are built on Linux, macOS and Windows, not on $(uname -s)" >&2 && exit 2 ;;
esac

# Installs a dependency group of pyproject.toml in target/packaging, and puts its programs on the path.
use_python_group() {
  local python=python3 scripts=bin
  [ "$system" != pc-windows-msvc ] || python=python scripts=Scripts
  export VIRTUAL_ENV=$root/target/packaging
  if [ ! -x "$VIRTUAL_ENV/$scripts/uv" ]; then
    "$python" -m venv "$VIRTUAL_ENV"
    "$VIRTUAL_ENV/$scripts/pip" install --quiet uv
  fi
  PATH=$VIRTUAL_ENV/$scripts:$PATH
  uv pip install --quiet --directory "$root" --group "$1"
}
