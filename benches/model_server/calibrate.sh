#!/bin/sh
# Records the agent under light load, tests its server, and imports both into the directory $1. It takes about 7 minutes.
set -e
here=$(cd "$(dirname "$0")" && pwd)
mkdir "$1"
cd "$1"
ceiling record --out light.jsonl.gz -- python "$here/load.py" 0.3 340
python "$here/load_test.py" --seed 1 > load_test.csv
ceiling import light.jsonl.gz load_test.csv --set server.replicas=1 --set server.max_running=3 --set server.kv_tokens=1536 \
  --set model.timeout=8s --set model.retry.max_attempts=3 --out app.toml > import.txt
