#!/bin/sh
# Runs the model server of the directory $1, with three slots and one thread.
MKL_NUM_THREADS=1 OMP_NUM_THREADS=1 exec "$1/mm/bin/llama-server" -m "$1/smol-q8.gguf" -t 1 -np 3 -c 1536 -ub 28 -fa off \
  --cache-ram 0 --metrics --host 127.0.0.1 --port 18080
