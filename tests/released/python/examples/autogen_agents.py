"""AutoGen agents that learn from each other: an outcome router as their memory.

Before an agent's model is called, the memory adds what others have found out about problems like this. A model that
replays given answers stands in for a real one.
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
    """What an agent remembers, and what others have told."""

    def __init__(self, agent: str, router: ceiling.OutcomeRouter) -> None:
        """Share `router` with the memories of others."""
        self.agent = agent
        self.router = router

    async def update_context(self, model_context: ChatCompletionContext) -> UpdateContextResult:
        """Add to the model's context what applies to its last question."""
        messages = await model_context.get_messages()
        asked = next((one.content for one in reversed(messages) if isinstance(one, UserMessage)), "")
        found = await self.query(str(asked))
        for told in (one.content for one in found.results if isinstance(one.content, str)):
            await model_context.add_message(SystemMessage(content=f"Peers have found out: {told}"))
        return UpdateContextResult(memories=found)

    async def query(
        self,
        query: str | MemoryContent,
        cancellation_token: CancellationToken | None = None,  # noqa: ARG002
        **_kwargs: object,
    ) -> MemoryQueryResult:
        """Return what the best outcomes say together."""
        asked = query if isinstance(query, str) else query.content
        known = self.router.synthesize(asked) if isinstance(asked, str) else {}
        told = [f"{name}: {value}" for name, value in known.get("synthesis", {}).items()]
        results = [MemoryContent(content=", ".join(told), mime_type=MemoryMimeType.TEXT)] if told else []
        return MemoryQueryResult(results=results)

    async def add(
        self,
        content: MemoryContent,
        cancellation_token: CancellationToken | None = None,  # noqa: ARG002
    ) -> None:
        """Tell the others how a problem was decided."""
        problem = str((content.metadata or {})["problem"])
        self.router.emit(self.agent, problem, "answered", 0.9, {"answer": str(content.content)})

    async def clear(self) -> None:
        """Outcomes belong to all agents: none clears them."""

    async def close(self) -> None:
        """There is nothing to close."""


async def answers(problem: str) -> list[str]:
    """Ask two agents the same, and return what the model of the second one was told."""
    router = ceiling.OutcomeRouter()
    told: list[str] = []
    for name, reply in (("analyst", "invoice 4711"), ("auditor", "invoice 4711, as the analyst says")):
        memory = OutcomeMemory(name, router)
        model = ReplayChatCompletionClient([reply])
        agent = AssistantAgent(name, model_client=model, memory=[memory])
        result = await agent.run(task=problem)
        answer = str(getattr(result.messages[-1], "content", ""))
        await memory.add(
            MemoryContent(content=answer, mime_type=MemoryMimeType.TEXT, metadata={"problem": problem})
        )
        told = [str(message.content) for call in model.create_calls for message in call["messages"]]
    return told


def main() -> None:
    """Print what the second agent's model was told."""
    for line in asyncio.run(answers("Which invoice of the last quarter was paid twice?")):
        print(line)


if __name__ == "__main__":
    main()
