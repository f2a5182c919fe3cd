# %% [markdown]
# # A first ceiling
# An orchestrator with four cores hands work to agents and takes 200 ms of CPU for each of their results. How many
# agents does it carry?

# %%
import ceiling

study = ceiling.Study(
    question="How many agents does our orchestrator carry?",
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
# The same as a data frame, and where a task's time goes just below the ceiling:

# %%
ceilings = found.to_pandas()
print(ceilings[["topology", "ceiling", "half_width", "station"]])
print(study.explain(100, sensitivity=False))
