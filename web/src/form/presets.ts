/** The presets that the form offers, with their labels. */

export const FRAMEWORKS_WITH_DATABASE = {
  langgraph_postgres: "LangGraph supervisor, Postgres",
  langgraph_agent_postgres: "LangGraph agent, Postgres",
  temporal: "Temporal",
};

export const FRAMEWORKS = {
  ...FRAMEWORKS_WITH_DATABASE,
  langgraph: "LangGraph, no database",
  autogen: "AutoGen",
  crewai: "CrewAI",
  openai_agents: "OpenAI Agents SDK",
};

export const QUERIES = {
  factual_questions: "factual questions (rarely alike)",
  assistant: "requests to a voice assistant",
  support_desk: "questions to a support desk",
  search_log: "popular searches (often alike)",
};

/** The table of each sharing strategy. */
export const SHARING_TABLES: Record<string, object> = { shared_store: {}, outcome_routing: { route: "topic", mode: "pull" } };
