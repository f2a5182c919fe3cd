# %% [markdown]
# # A sweep, plotted
# How long a task takes against the number of agents, for hubs of several sizes.

# %%
import matplotlib.pyplot as plt

import ceiling

study = ceiling.Study(
    agents=[10, 30, 100, 200, 300],
    replicates=3,
    duration="5 min",
    warm_up="1 min",
    workload={"task": {"solve": {"exponential": {"mean": "8 s"}}}},
    topology=[
        {"name": "hub", "coordination": {"hub": {"cores": 4, "result": {"exponential": {"mean": "200 ms"}}}}}
    ],
    sweep={"axis": [{"key": "topology.coordination.hub.cores", "values": [2, 4, 8]}]},
)
summary = study.run().to_pandas()
latency = summary[summary["metric"] == "task_latency_s_mean"]

# %%
figure, axes = plt.subplots(figsize=(7, 4))
for cores, rows in latency.groupby("topology.coordination.hub.cores"):
    axes.errorbar(rows["agents"], rows["mean"], yerr=rows["half_width"], marker="o", label=f"{cores} cores")
axes.set(xscale="log", yscale="log", xlabel="agents", ylabel="latency of a task (s)")
axes.legend(title="hub")
figure.savefig("latency.png", dpi=150, bbox_inches="tight")
