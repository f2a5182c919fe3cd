"""LangGraph agents that learn from each other through an outcome router.

Every agent is the same small graph: it asks what others have found out, decides only if that does not help, and tells.
A counting loop stands in for the model, so that the example shows what is saved.
"""

from typing import TypedDict

from langgraph.graph import END, START, StateGraph

import ceiling

PROBLEMS = {
    "find every invoice of the last quarter that was paid twice": 37,
    "plan how the library moves its rare maps to the vault": 58,
}


class State(TypedDict, total=False):
    """What a workflow knows."""

    agent: str
    problem: str
    answer: int
    steps: int


class Agents:
    """Agents of one team: the same graph, and one router for all."""

    def __init__(self) -> None:
        """Build the graph."""
        self.router = ceiling.OutcomeRouter()
        graph = StateGraph(State)
        graph.add_node("consult", self.consult)
        graph.add_node("decide", self.decide)
        graph.add_edge(START, "consult")
        graph.add_conditional_edges("consult", self.is_known, {True: END, False: "decide"})
        graph.add_edge("decide", END)
        self.graph = graph.compile()

    def consult(self, state: State) -> State:
        """Ask what others have found out about problems like this."""
        known = self.router.synthesize(state["problem"])
        return {"answer": known["synthesis"]["answer"], "steps": 1} if known else {"steps": 1}

    def is_known(self, state: State) -> bool:
        """Tell whether there is anything left to decide."""
        return "answer" in state

    def decide(self, state: State) -> State:
        """Search for the answer, and tell the others."""
        answer = next(
            number for number in range(100) if number == PROBLEMS[state["problem"].rstrip("!").lower()]
        )
        self.router.emit(state["agent"], state["problem"], "searched", 0.9, {"answer": answer})
        return {"answer": answer, "steps": state["steps"] + answer}

    def solve(self, agent: str, problem: str) -> State:
        """Let an agent work on a problem."""
        done = self.graph.invoke({"agent": agent, "problem": problem})
        return State(agent=agent, problem=problem, answer=done["answer"], steps=done["steps"])


def main() -> None:
    """Give two problems to two agents; the second one words them in its own way."""
    agents = Agents()
    for problem in PROBLEMS:
        for agent, words in (("agent 1", problem), ("agent 2", problem.capitalize() + "!")):
            done = agents.solve(agent, words)
            print(f"{agent}: {done['answer']} after {done['steps']} steps")


if __name__ == "__main__":
    main()
