# %% [markdown]
# # From a job log to a what-if
# All that is known of this team of agents is when its jobs were queued, started and ended.

# %%
import numpy as np
import pandas as pd

import ceiling

random = np.random.default_rng(7)
count, workers = 2_000, 4
queued = np.cumsum(random.exponential(10, count))
work = random.exponential(30, count)
free = np.zeros(workers)
started = np.empty(count)
for job in range(count):
    worker = free.argmin()
    started[job] = max(queued[job], free[worker])
    free[worker] = started[job] + work[job]
epoch = pd.Timestamp("2026-03-02 08:00", tz="UTC")
times = {"queued": queued, "started": started, "ended": started + work}
jobs = pd.DataFrame({name: epoch + pd.to_timedelta(seconds, unit="s") for name, seconds in times.items()})

# %%
imported = ceiling.import_traces(jobs)
imported

# %% [markdown]
# What if there were more agents? And how many does it take?

# %%
study = imported.study
print(study.run([4, 5, 8]).answer)
print(study.find().answer)
