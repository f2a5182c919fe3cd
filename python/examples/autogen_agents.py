"""AutoGen agents that learn from each other, with an outcome router as their memory.

Before each model call, the memory adds other agents' outcomes for similar problems to the context. A client
that replays fixed answers stands in for a real model.
"""

import asyncio

from autogen_agentchat.agents import AssistantAgent
from autogen_core import CancellationToken
from autogen_core.memory import (
    Memory,
    MemoryContent,
    MemoryMimeType,
    MemoryQueryResult,
    UpdateContextResult,
)
from autogen_core.model_context import ChatCompletionContext
from autogen_core.models import SystemMessage, UserMessage
from autogen_ext.models.replay import ReplayChatCompletionClient

import ceiling


class OutcomeMemory(Memory):
    """An AutoGen memory that is backed by a shared outcome router."""

    def __init__(self, agent: str, router: ceiling.OutcomeRouter) -> None:
        """Create the memory of `agent`. All agents share `router`."""
        self.agent = agent
        self.router = router

    async def update_context(self, model_context: ChatCompletionContext) -> UpdateContextResult:
        """Add the outcomes that match the last user message to the model's context."""
        messages = await model_context.get_messages()
        question = next((one.content for one in reversed(messages) if isinstance(one, UserMessage)), "")
        found = await self.query(str(question))
        for outcome in (one.content for one in found.results if isinstance(one.content, str)):
            await model_context.add_message(SystemMessage(content=f"Peers have found out: {outcome}"))
        return UpdateContextResult(memories=found)

    async def query(
        self,
        query: str | MemoryContent,
        cancellation_token: CancellationToken | None = None,  # noqa: ARG002
        **_kwargs: object,
    ) -> MemoryQueryResult:
        """Return the merged adjustments of the best matching outcomes."""
        question = query if isinstance(query, str) else query.content
        known = self.router.synthesize(question) if isinstance(question, str) else {}
        lines = [f"{name}: {value}" for name, value in known.get("synthesis", {}).items()]
        results = [MemoryContent(content=", ".join(lines), mime_type=MemoryMimeType.TEXT)] if lines else []
        return MemoryQueryResult(results=results)

    async def add(
        self,
        content: MemoryContent,
        cancellation_token: CancellationToken | None = None,  # noqa: ARG002
    ) -> None:
        """Publish the answer to a problem."""
        problem = str((content.metadata or {})["problem"])
        self.router.emit(self.agent, problem, "answered", 0.9, {"answer": str(content.content)})

    async def clear(self) -> None:
        """Do nothing, because the outcomes are shared with other agents."""

    async def close(self) -> None:
        """There is nothing to close."""


async def answers(problem: str) -> list[str]:
    """Ask two agents the same question, and return the messages that the second agent's model got."""
    router = ceiling.OutcomeRouter()
    prompts: list[str] = []
    for name, reply in (("analyst", "invoice 4711"), ("auditor", "invoice 4711, as the analyst says")):
        memory = OutcomeMemory(name, router)
        model = ReplayChatCompletionClient([reply])
        agent = AssistantAgent(name, model_client=model, memory=[memory])
        result = await agent.run(task=problem)
        answer = str(getattr(result.messages[-1], "content", ""))
        await memory.add(
            MemoryContent(content=answer, mime_type=MemoryMimeType.TEXT, metadata={"problem": problem})
        )
        prompts = [str(message.content) for call in model.create_calls for message in call["messages"]]
    return prompts


def main() -> None:
    """Print the messages that the second agent's model got."""
    for line in asyncio.run(answers("Which invoice of the last quarter was paid twice?")):
        print(line)


if __name__ == "__main__":
    main()
