# %% [markdown]
# # A first ceiling
# An orchestrator with four cores assigns work to agents, and spends 200 ms of CPU on each result. How many
# agents does it support?

# %%
import ceiling

study = ceiling.Study(
    question="How many agents does our orchestrator support?",
    agents=[10, 100, 300],
    replicates=3,
    duration="5 min",
    warm_up="1 min",
    workload={"task": {"solve": {"exponential": {"mean": "8 s"}}}},
    topology=[
        {
            "name": "orchestrator",
            "coordination": {"hub": {"cores": 4, "result": {"exponential": {"mean": "200 ms"}}}},
        }
    ],
)

# %%
found = study.find()
found

# %% [markdown]
# The ceiling as a data frame, and a breakdown of task latency at 100 agents:

# %%
ceilings = found.to_pandas()
print(ceilings[["topology", "ceiling", "half_width", "station"]])
print(study.explain(100, sensitivity=False))
